//! The input of a search: one key's history, cut off after a given number of returns.

use std::collections::BTreeMap;

use crate::operation::{Action, History, Operation};
use crate::pieces::Pieces;
use crate::value::{ValueId, Values};

/// The precondition that a call's response imposes on the key's value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Precondition {
    /// The call does not read the key, so any value is acceptable.
    Anything,
    Is(ValueId),
    IsNot(ValueId),
}

/// How a call changes the key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Effect<'a> {
    Nothing,
    Set(ValueId),
    Append(&'a [u8]),
}

impl Effect<'_> {
    /// Returns the value that replaces the key's value, or `None` for a read or an append.
    pub(crate) const fn written_value(self) -> Option<ValueId> {
        match self {
            Self::Set(id) => Some(id),
            Self::Nothing | Self::Append(_) => None,
        }
    }
}

/// A timestamp later than any event.
pub(crate) const NEVER: u64 = u64::MAX;

/// An operation as represented in the search. Operations that cannot affect the result are omitted.
#[derive(Debug, Clone)]
pub(crate) struct Call<'a> {
    /// The operation's position in the history.
    pub(crate) position: usize,
    pub(crate) precondition: Precondition,
    pub(crate) effect: Effect<'a>,
    /// The call's index in return order, or `None` if it did not return within the prefix being
    /// checked. A call that returned must be part of the linearization.
    pub(crate) returned: Option<usize>,
    /// The invocation time.
    pub(crate) from: u64,
    /// The return time, or [`NEVER`]. Calls invoked later must be ordered after this one.
    pub(crate) until: u64,
    /// Calls by the same client that returned at the instant this one was invoked, and so must
    /// precede it.
    pub(crate) after: Vec<usize>,
    /// Whether another call by the same client must follow this one, that is, lists it in `after`.
    pub(crate) precedes: bool,
}

impl Call<'_> {
    /// Whether this call returned within the prefix being checked, so that every linearization must
    /// contain it.
    pub(crate) const fn is_mandatory(&self) -> bool {
        self.returned.is_some()
    }

    /// Whether the search must place this call, either because it is mandatory or because another
    /// call by the same client must follow it.
    pub(crate) const fn is_required(&self) -> bool {
        self.is_mandatory() || self.precedes
    }

    /// Whether this call's response is independent of the key's value, as for a put, an append or a
    /// delete.
    pub(crate) fn is_blind(&self) -> bool {
        self.precondition == Precondition::Anything
    }

    /// Whether this call leaves the key unchanged.
    pub(crate) fn is_read(&self) -> bool {
        self.effect == Effect::Nothing
    }
}

/// The calls in the prefix of one key's history that a search must linearize.
#[derive(Debug)]
pub(crate) struct Problem<'a> {
    /// The calls, sorted by invocation time.
    pub(crate) calls: Vec<Call<'a>>,
    pub(crate) values: Values<'a>,
    /// The value of the key before the first call.
    pub(crate) first: ValueId,
}

/// A group of calls by one client that all returned at the same instant.
#[derive(Debug, Default)]
struct ClientReturns {
    at: u64,
    /// The call with a nonzero duration. There is at most one, since a client's calls do not
    /// overlap.
    long: Option<usize>,
    /// The zero-duration calls, whose relative order is unknown.
    short: Vec<usize>,
}

impl<'a> Problem<'a> {
    /// Returns the positions of the completed operations in return order.
    pub(crate) fn return_order(history: &History, operations: &[usize]) -> Vec<usize> {
        let all = history.operations();
        let mut completed: Vec<usize> = operations
            .iter()
            .copied()
            .filter(|&position| all[position].returned.is_some())
            .collect();
        // The sort is stable, so ties stay in invocation order.
        completed.sort_by_key(|&position| all[position].returned);
        completed
    }

    /// Builds the search problem for the first `cut` returns of one key. `operations` must be
    /// sorted by `Operation::sort_key`.
    pub(crate) fn new(
        history: &'a History,
        operations: &[usize],
        returns: &[usize],
        cut: usize,
    ) -> Self {
        let all = history.operations();
        let end = match cut {
            cut if cut == returns.len() => NEVER,
            0 => 0,
            cut => all[returns[cut - 1]].returned.unwrap_or(NEVER),
        };
        let invoked_count = operations.partition_point(|&position| all[position].invoked <= end);
        let operations = &operations[..invoked_count];
        let values = intern_values(history, operations);
        let mut problem = Self {
            calls: Vec::with_capacity(operations.len()),
            first: values.id(history.normalize_value(None)),
            values,
        };
        let return_index: BTreeMap<usize, usize> =
            returns[..cut].iter().enumerate().map(|(index, &position)| (position, index)).collect();
        let mut ended: BTreeMap<u64, ClientReturns> = BTreeMap::new();
        for &position in operations {
            let returned = return_index.get(&position).copied();
            if let Some(call) = problem.build_call(history, position, returned) {
                problem.calls.push(call);
                let operation = &all[position];
                problem.order_after_predecessors(
                    operation,
                    ended.entry(operation.client).or_default(),
                );
            }
        }
        problem
    }

    /// Converts an operation to a call, or returns `None` if it cannot affect the result.
    fn build_call(
        &self,
        history: &'a History,
        position: usize,
        returned: Option<usize>,
    ) -> Option<Call<'a>> {
        let operation = &history.operations()[position];
        let has_response = operation.returned.is_some();
        let id_of = |value: Option<&[u8]>| self.values.id(history.normalize_value(value));
        let (precondition, effect) = match &operation.action {
            Action::Get { .. } if !has_response => return None,
            Action::Get { value } => (Precondition::Is(id_of(value.as_deref())), Effect::Nothing),
            Action::Put { value } => (Precondition::Anything, Effect::Set(id_of(Some(value)))),
            Action::Append { value } => (Precondition::Anything, Effect::Append(value)),
            Action::Delete => (Precondition::Anything, Effect::Set(id_of(None))),
            Action::CompareAndSet { expected, value, ok } => {
                let expected = id_of(expected.as_deref());
                let value = id_of(Some(value));
                if has_response && !ok {
                    (Precondition::IsNot(expected), Effect::Nothing)
                } else if expected != value {
                    (Precondition::Is(expected), Effect::Set(value))
                } else if has_response {
                    (Precondition::Is(expected), Effect::Nothing)
                } else {
                    return None;
                }
            }
        };
        let until = if returned.is_some() { operation.returned.unwrap_or(NEVER) } else { NEVER };
        Some(Call {
            position,
            precondition,
            effect,
            returned,
            from: operation.invoked,
            until,
            after: Vec::new(),
            precedes: false,
        })
    }

    /// Preserves a client's program order when timestamps are equal. The most recently added call
    /// must follow each call of the same client that returned at its invocation time.
    fn order_after_predecessors(&mut self, operation: &Operation, ended: &mut ClientReturns) {
        let index = self.calls.len() - 1;
        let is_short = operation.returned == Some(operation.invoked);
        if ended.at == operation.invoked {
            let after = if is_short || ended.short.is_empty() {
                ended.long.into_iter().collect()
            } else {
                std::mem::take(&mut ended.short)
            };
            for &before in &after {
                let before = &mut self.calls[before];
                before.precedes = true;
                before.until = operation.invoked;
            }
            self.calls[index].after = after;
        }
        let Some(at) = operation.returned else {
            return;
        };
        if ended.at != at {
            *ended = ClientReturns { at, ..ClientReturns::default() };
        }
        if is_short {
            ended.short.push(index);
        } else {
            ended.long = Some(index);
        }
    }
}

fn intern_values<'a>(history: &'a History, operations: &[usize]) -> Values<'a> {
    let mut pieces = Vec::new();
    let mut named = vec![history.normalize_value(None)];
    for &position in operations {
        match &history.operations()[position].action {
            Action::Get { value } => named.push(history.normalize_value(value.as_deref())),
            Action::Put { value } => named.push(history.normalize_value(Some(value))),
            Action::Append { value } => pieces.push(value.as_slice()),
            Action::Delete => {}
            Action::CompareAndSet { expected, value, .. } => {
                named.push(history.normalize_value(expected.as_deref()));
                named.push(history.normalize_value(Some(value)));
            }
        }
    }
    Values::new(named.into_iter().flatten().collect(), Pieces::new(pieces))
}

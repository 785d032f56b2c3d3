//! The history of one key up to a cut, prepared for a search.

use std::collections::BTreeMap;

use crate::operation::{Action, History, Operation};
use crate::pieces::Pieces;
use crate::value::{Name, Values};

/// The value that the key must have for the answer of a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Needs {
    /// The call is blind: it does not read the key.
    Anything,
    Is(Name),
    IsNot(Name),
}

/// How a call changes the key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Effect<'a> {
    Nothing,
    Set(Name),
    Append(&'a [u8]),
}

/// An instant that never comes.
pub(crate) const NEVER: u64 = u64::MAX;

/// An operation in a search. Operations that can never matter are left out.
#[derive(Debug, Clone)]
pub(crate) struct Call<'a> {
    /// Its position in the history.
    pub(crate) position: usize,
    pub(crate) needs: Needs,
    pub(crate) effect: Effect<'a>,
    /// Its number among the returns before the cut. If it has one, it must be in the order.
    pub(crate) returned: Option<usize>,
    /// The instant of its invocation.
    pub(crate) from: u64,
    /// The instant of its return, or [`NEVER`]. Calls that were invoked later must come after it.
    pub(crate) until: u64,
    /// Calls of the same client that returned at the instant at which this one was invoked. They
    /// must come before it.
    pub(crate) after: Vec<usize>,
    /// Whether this call is in `after` of another one.
    pub(crate) precedes: bool,
}

impl Call<'_> {
    /// Whether every order must contain it.
    pub(crate) const fn must(&self) -> bool {
        self.returned.is_some()
    }

    /// Whether it is not optional: it must be in the order, or another call can only come after it.
    pub(crate) const fn counts(&self) -> bool {
        self.must() || self.precedes
    }

    pub(crate) fn is_blind(&self) -> bool {
        self.needs == Needs::Anything
    }

    /// Whether it changes nothing.
    pub(crate) fn is_read(&self) -> bool {
        self.effect == Effect::Nothing
    }
}

/// The calls of one key up to a cut.
#[derive(Debug)]
pub(crate) struct Problem<'a> {
    /// In the order of their invocations.
    pub(crate) calls: Vec<Call<'a>>,
    pub(crate) values: Values<'a>,
    /// The value of the key before the first call.
    pub(crate) first: Name,
}

/// The calls of one client that ended at the same instant.
#[derive(Debug, Default)]
struct Ended {
    at: u64,
    /// The call that began earlier. A client's calls do not overlap, so there is at most one.
    long: Option<usize>,
    /// The calls that took no time. Their order is unknown.
    short: Vec<usize>,
}

impl<'a> Problem<'a> {
    /// The positions of the operations that returned, in the order of their returns.
    pub(crate) fn returns(history: &History, operations: &[usize]) -> Vec<usize> {
        let all = history.operations();
        let mut returned: Vec<(u64, usize)> = operations
            .iter()
            .filter_map(|&position| Some((all[position].returned?, position)))
            .collect();
        // The sort is stable, and the operations are in the order of their invocations.
        returned.sort_by_key(|&(instant, _)| instant);
        returned.into_iter().map(|(_, position)| position).collect()
    }

    /// The problem of ordering the first `cut` of these returns of one key. The operations must be
    /// in the order of `Operation::rank`.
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
        let begun = operations.partition_point(|&position| all[position].invoked <= end);
        let operations = &operations[..begun];
        let values = name_values(history, operations);
        let mut problem = Self {
            calls: Vec::with_capacity(operations.len()),
            first: values.name(history.value(None)),
            values,
        };
        let number_of: BTreeMap<usize, usize> = returns[..cut]
            .iter()
            .enumerate()
            .map(|(number, &position)| (position, number))
            .collect();
        let mut ended: BTreeMap<u64, Ended> = BTreeMap::new();
        for &position in operations {
            let returned = number_of.get(&position).copied();
            if let Some(call) = problem.call(history, position, returned) {
                problem.calls.push(call);
                problem.order(
                    &all[position],
                    ended.entry(all[position].client).or_default(),
                );
            }
        }
        problem
    }

    /// The call for an operation; `None` if it can never matter.
    fn call(
        &self,
        history: &'a History,
        position: usize,
        returned: Option<usize>,
    ) -> Option<Call<'a>> {
        let operation = &history.operations()[position];
        let known = operation.returned.is_some();
        let name = |value: &'a Option<Vec<u8>>| self.values.name(history.value(value.as_deref()));
        let written = |value: &'a Vec<u8>| self.values.name(history.value(Some(value)));
        let (needs, effect) = match &operation.action {
            Action::Get { value } if known => (Needs::Is(name(value)), Effect::Nothing),
            Action::Get { .. } => return None,
            Action::Put { value } => (Needs::Anything, Effect::Set(written(value))),
            Action::Append { value } => (Needs::Anything, Effect::Append(value)),
            Action::Delete => (Needs::Anything, Effect::Set(name(&None))),
            Action::CompareAndSet {
                expected,
                value,
                ok,
            } => {
                let expected = name(expected);
                let value = written(value);
                match (known, *ok) {
                    (true, false) => (Needs::IsNot(expected), Effect::Nothing),
                    (false, _) if expected == value => return None,
                    (true, true) if expected == value => (Needs::Is(expected), Effect::Nothing),
                    _ => (Needs::Is(expected), Effect::Set(value)),
                }
            }
        };
        let until = if returned.is_some() {
            operation.returned.unwrap_or(NEVER)
        } else {
            NEVER
        };
        Some(Call {
            position,
            needs,
            effect,
            returned,
            from: operation.invoked,
            until,
            after: Vec::new(),
            precedes: false,
        })
    }

    /// Sets which calls of the same client must come before the last call, although they returned
    /// at the instant of its invocation.
    fn order(&mut self, operation: &Operation, ended: &mut Ended) {
        let number = self.calls.len() - 1;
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
            self.calls[number].after = after;
        }
        let Some(at) = operation.returned else {
            return;
        };
        if ended.at != at {
            *ended = Ended {
                at,
                ..Ended::default()
            };
        }
        if is_short {
            ended.short.push(number);
        } else {
            ended.long = Some(number);
        }
    }
}

fn name_values<'a>(history: &'a History, operations: &[usize]) -> Values<'a> {
    let mut pieces = Vec::new();
    let mut named = vec![history.value(None)];
    for &position in operations {
        match &history.operations()[position].action {
            Action::Get { value } => named.push(history.value(value.as_deref())),
            Action::Put { value } => named.push(history.value(Some(value))),
            Action::Append { value } => pieces.push(value.as_slice()),
            Action::Delete => {}
            Action::CompareAndSet {
                expected, value, ..
            } => {
                named.push(history.value(expected.as_deref()));
                named.push(history.value(Some(value)));
            }
        }
    }
    Values::new(named.into_iter().flatten().collect(), Pieces::new(pieces))
}

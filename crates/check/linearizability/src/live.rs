//! Checks a history incrementally, one key at a time, using Lowe's just-in-time linearization
//! ("Testing for linearizability", 2017).
//!
//! Each key has a set of *configurations*. A configuration is a possible value of the key together
//! with the pending operations that have already taken effect. An operation takes effect only when
//! a response requires it. If a response eliminates every configuration, the history is not
//! linearizable.
//!
//! For example, after `put 1` has returned and while `put 2` is pending, there is one
//! configuration: the key holds 1. The response `get → 2` requires the pending put, which leaves
//! only "the key holds 2, `put 2` took effect".
//!
//! A put abandoned by its client can take effect at any later time, so it stays pending forever.
//! Each such put would double the number of configurations, so it is *parked* until an operation
//! can observe its value.
//!
//! A key's initial value may be unknown, in which case the first read determines it.
//!
//! The reported operation is not always the faulty one: an earlier response may have been wrong.

mod parking;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use serde::{Deserialize, Serialize};

use super::Action;

/// Maximum number of pending operations per key. Abandoned puts do not count while they are parked
/// (set aside until a response could depend on them).
pub const MAX_PENDING: usize = 12;
/// Maximum number of abandoned puts per key that are parked, that is, set aside until a response
/// could depend on them.
const MAX_PARKED: usize = 4_096;
/// Maximum number of configurations examined per response.
const MAX_CONFIGURATIONS: usize = 20_000;
/// Maximum number of recent operations that an `Order` keeps for use in violation reports.
const MAX_ORDER_LEN: usize = 12;

/// The value of a key, or `None` if the key does not exist.
type Value = Option<Vec<u8>>;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum State {
    Is(Value),
    /// The unknown initial value.
    Initial,
    /// The unknown initial value with bytes appended to it.
    InitialAppended,
}

/// A pending operation.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct PendingOp {
    id: u64,
    /// The requested action. Its response fields are placeholders until the operation returns.
    request: Action,
    /// Whether the client has stopped waiting. A response may still arrive.
    is_abandoned: bool,
    /// Number of operations invoked on the key before this one.
    seq: u64,
}

/// A put or delete that took effect and replaced the key's value. Any pending put can be linearized
/// just before such a write without changing the resulting value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Overwrite {
    id: u64,
    /// Number of operations that had been invoked on the key when this write took effect.
    invoked: u64,
}

/// A possible state of a key that is consistent with all responses so far.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Configuration {
    state: State,
    /// Bitset of the pending operations that have taken effect, indexed like `Key::pending`.
    done: u16,
    /// The states that each pending read may have observed, keyed by its index in `Key::pending`.
    seen: BTreeMap<usize, BTreeSet<State>>,
    /// The latest put or delete that took effect.
    overwrite: Option<Overwrite>,
}

/// The most recent operations of a linearization that produces a given configuration.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct Order {
    newest: VecDeque<u64>,
    earlier: u64,
}

impl Order {
    fn push(&mut self, id: u64) {
        while self.newest.len() >= MAX_ORDER_LEN {
            self.newest.pop_front();
            self.earlier += 1;
        }
        self.newest.push_back(id);
    }

    fn insert_before(&mut self, later: u64, id: u64) {
        match self.newest.iter().position(|other| *other == later) {
            Some(at) => self.newest.insert(at, id),
            None => self.earlier += 1,
        }
    }
}

type Configurations = BTreeMap<Configuration, Order>;

/// The pending operations and configurations of one key.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct Key {
    pending: Vec<Option<PendingOp>>,
    /// Abandoned puts that are kept out of `pending` and the configurations until a response could
    /// depend on them.
    parked: Vec<PendingOp>,
    configurations: Configurations,
    /// Number of operations invoked so far.
    invoked: u64,
}

/// An operation whose response cannot be linearized.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unexplained {
    /// The key that the operation accessed.
    pub key: Vec<u8>,
    /// The operation's ID, as passed to `LiveHistory::invoke`.
    pub operation: u64,
    /// The most recent operations of a linearization of all earlier responses, oldest first.
    pub order: Vec<u64>,
    /// Number of earlier operations omitted from `order`.
    pub earlier: u64,
}

/// The current verdict on a live history.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LiveVerdict {
    /// All responses so far are linearizable.
    Linearizable,
    /// A key had too many concurrent operations and is no longer checked. All other responses are
    /// linearizable.
    Undecided {
        /// The first key that exceeded the limit.
        key: Vec<u8>,
    },
    /// A response cannot be linearized.
    Broken(Unexplained),
}

/// A history that is checked while it is being recorded. Each operation has a unique `id`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct LiveHistory {
    is_fresh: bool,
    keys: BTreeMap<Vec<u8>, Key>,
    /// Keys that are no longer checked.
    unchecked_keys: BTreeSet<Vec<u8>>,
    /// The key of each pending operation.
    key_of: BTreeMap<u64, Vec<u8>>,
    checked_count: u64,
    verdict: LiveVerdict,
}

impl LiveHistory {
    /// Creates an empty history. If `is_fresh` is true, no key exists initially. Otherwise the
    /// initial values are unknown.
    #[must_use]
    pub fn new(is_fresh: bool) -> Self {
        Self {
            is_fresh,
            keys: BTreeMap::new(),
            unchecked_keys: BTreeSet::new(),
            key_of: BTreeMap::new(),
            checked_count: 0,
            verdict: LiveVerdict::Linearizable,
        }
    }

    /// Returns the verdict on the responses seen so far.
    #[must_use]
    pub const fn verdict(&self) -> &LiveVerdict {
        &self.verdict
    }

    /// Returns the number of operations checked so far.
    #[must_use]
    pub const fn checked_count(&self) -> u64 {
        self.checked_count
    }

    /// Records an invocation. Call this when the request is first sent, not on retries.
    pub fn invoke(&mut self, id: u64, key: &[u8], request: Action) {
        if self.has_violation() || self.unchecked_keys.contains(key) {
            return;
        }
        let state = if self.is_fresh {
            State::Is(None)
        } else {
            State::Initial
        };
        let key_state = self
            .keys
            .entry(key.to_vec())
            .or_insert_with(|| Key::new(state));
        match key_state.invoke(id, request) {
            Some(()) => drop(self.key_of.insert(id, key.to_vec())),
            None => self.stop_checking(key.to_vec()),
        }
    }

    /// Checks the response to operation `id`. `response` is the action with its response fields
    /// set.
    pub fn complete(&mut self, id: u64, response: &Action) {
        self.finish_operation(id, |key, slot| key.complete(slot, response));
    }

    /// Removes an operation that definitely had no effect and never will.
    pub fn cancel(&mut self, id: u64) {
        self.finish_operation(id, Key::cancel);
    }

    /// Records that the client stopped waiting. The operation may take effect at any time, or
    /// never. A late response is still checked if the operation can modify the key.
    pub fn abandon(&mut self, id: u64) {
        if let Some(key) = self.key_of.get(&id)
            && let Some(key_state) = self.keys.get_mut(key)
            && let Some(slot) = key_state.slot_of(id)
        {
            key_state.abandon(slot);
        }
    }

    fn finish_operation(&mut self, id: u64, check: impl FnOnce(&mut Key, usize) -> CheckResult) {
        if self.has_violation() {
            return;
        }
        let Some(key) = self.key_of.remove(&id) else {
            return;
        };
        let Some(key_state) = self.keys.get_mut(&key) else {
            return;
        };
        if key_state.unpark_puts(|put| put.id == id).is_none() {
            return self.stop_checking(key);
        }
        // An abandoned operation may already have been removed by `retire_abandoned_operations`.
        let Some(slot) = key_state.slot_of(id) else {
            return;
        };
        self.checked_count += 1;
        match check(key_state, slot) {
            CheckResult::Consistent => {}
            CheckResult::LimitExceeded => self.stop_checking(key),
            CheckResult::Broken(order) => {
                self.verdict = LiveVerdict::Broken(Unexplained {
                    key,
                    operation: id,
                    order: order.newest.into(),
                    earlier: order.earlier,
                });
            }
        }
    }

    const fn has_violation(&self) -> bool {
        matches!(self.verdict, LiveVerdict::Broken(_))
    }

    fn stop_checking(&mut self, key: Vec<u8>) {
        self.keys.remove(&key);
        self.key_of.retain(|_, other| *other != key);
        if self.verdict == LiveVerdict::Linearizable {
            self.verdict = LiveVerdict::Undecided { key: key.clone() };
        }
        self.unchecked_keys.insert(key);
    }
}

enum CheckResult {
    Consistent,
    LimitExceeded,
    Broken(Order),
}

impl Key {
    fn new(state: State) -> Self {
        let configuration = Configuration {
            state,
            done: 0,
            seen: BTreeMap::new(),
            overwrite: None,
        };
        Self {
            pending: vec![None; MAX_PENDING],
            parked: Vec::new(),
            invoked: 0,
            configurations: Configurations::from([(configuration, Order::default())]),
        }
    }

    /// Adds a pending operation. Returns `None` if that would exceed [`MAX_PENDING`].
    fn invoke(&mut self, id: u64, request: Action) -> Option<()> {
        if is_read_modify_write(&request) {
            self.unpark_puts(|_| true)?;
        }
        let slot = self.pending.iter().position(Option::is_none)?;
        if is_get_or_compare_and_set(&request) {
            self.update_configurations(|configuration| {
                configuration
                    .seen
                    .insert(slot, BTreeSet::from([configuration.state.clone()]));
            });
        }
        self.pending[slot] = Some(PendingOp {
            id,
            request,
            is_abandoned: false,
            seq: self.invoked,
        });
        self.invoked += 1;
        Some(())
    }

    fn slot_of(&self, id: u64) -> Option<usize> {
        let has_id =
            |pending: &Option<PendingOp>| pending.as_ref().is_some_and(|pending| pending.id == id);
        self.pending.iter().position(has_id)
    }

    fn update_configurations(&mut self, update: impl Fn(&mut Configuration)) {
        let configurations = std::mem::take(&mut self.configurations).into_iter();
        self.configurations = configurations
            .map(|(mut configuration, order)| {
                update(&mut configuration);
                (configuration, order)
            })
            .collect();
    }

    fn complete(&mut self, slot: usize, response: &Action) -> CheckResult {
        let Some(pending) = self.pending[slot].clone() else {
            return CheckResult::Consistent;
        };
        if let Action::Get { value: Some(read) } = response {
            let is_read =
                |put: &PendingOp| matches!(&put.request, Action::Put { value } if value == read);
            if self.unpark_puts(is_read).is_none() {
                return CheckResult::LimitExceeded;
            }
        }
        let mut next = self.configurations.clone();
        let mut visited: BTreeSet<Configuration> = BTreeSet::new();
        let mut surviving = Configurations::new();
        while let Some((configuration, order)) = next.pop_first() {
            if !visited.insert(configuration.clone()) {
                continue;
            }
            if visited.len() > MAX_CONFIGURATIONS {
                return CheckResult::LimitExceeded;
            }
            if let Some((mut consistent, is_certain)) = configuration.match_response(slot, response)
            {
                let mut order = order.clone();
                if !can_modify_key(response) {
                    order.push(pending.id);
                }
                consistent.clear_slot(slot);
                surviving.entry(consistent).or_insert(order);
                if is_certain {
                    continue;
                }
            }
            for (other, pending) in self.pending.iter().enumerate() {
                let Some(pending) = pending
                    .as_ref()
                    .filter(|_| configuration.done & slot_mask(other) == 0)
                else {
                    continue;
                };
                if let Some(successor) = configuration.apply_pending(other, pending, self.invoked) {
                    let mut order = order.clone();
                    order.push(pending.id);
                    next.entry(successor).or_insert(order);
                }
            }
        }
        self.retire_operation(slot, surviving)
    }

    /// Removes the operation at `slot` from `pending` and keeps only the configurations in
    /// `surviving`.
    fn retire_operation(&mut self, slot: usize, surviving: Configurations) -> CheckResult {
        let before = std::mem::replace(&mut self.configurations, surviving);
        self.pending[slot] = None;
        if !self.configurations.is_empty() {
            self.retire_abandoned_operations();
            return CheckResult::Consistent;
        }
        let order = before.into_values().next();
        CheckResult::Broken(order.unwrap_or_default())
    }

    /// Removes from `pending` each abandoned operation that has taken effect in every
    /// configuration.
    fn retire_abandoned_operations(&mut self) {
        let all = self
            .configurations
            .keys()
            .fold(u16::MAX, |all, configuration| all & configuration.done);
        for slot in 0..MAX_PENDING {
            let is_abandoned = matches!(&self.pending[slot], Some(pending) if pending.is_abandoned);
            if is_abandoned && all & slot_mask(slot) != 0 {
                self.pending[slot] = None;
                self.update_configurations(|configuration| configuration.clear_slot(slot));
            }
        }
        self.park_abandoned_puts();
    }

    fn cancel(&mut self, slot: usize) -> CheckResult {
        let configurations = self.configurations.clone().into_iter();
        let unaffected =
            configurations.filter(|(configuration, _)| configuration.done & slot_mask(slot) == 0);
        let surviving = unaffected.map(|(mut configuration, order)| {
            configuration.clear_slot(slot);
            (configuration, order)
        });
        let surviving = surviving.collect();
        self.retire_operation(slot, surviving)
    }

    fn abandon(&mut self, slot: usize) {
        let Some(pending) = &mut self.pending[slot] else {
            return;
        };
        pending.is_abandoned = true;
        // An abandoned read does not constrain the order.
        if !can_modify_key(&pending.request) {
            self.pending[slot] = None;
        }
        self.update_configurations(|configuration| {
            configuration.seen.remove(&slot);
        });
        self.retire_abandoned_operations();
    }
}

const fn slot_mask(slot: usize) -> u16 {
    1 << slot
}

/// Whether an operation's response depends on the key's value.
const fn is_get_or_compare_and_set(request: &Action) -> bool {
    matches!(request, Action::Get { .. } | Action::CompareAndSet { .. })
}

/// Whether an operation's effect depends on the key's value.
const fn is_read_modify_write(request: &Action) -> bool {
    matches!(
        request,
        Action::Append { .. } | Action::CompareAndSet { .. }
    )
}

/// Whether an operation can modify the key. A failed compare-and-set cannot.
const fn can_modify_key(request: &Action) -> bool {
    !matches!(
        request,
        Action::Get { .. } | Action::CompareAndSet { ok: false, .. }
    )
}

impl Configuration {
    /// Clears the state of the operation at `slot`.
    fn clear_slot(&mut self, slot: usize) {
        self.done &= !slot_mask(slot);
        self.seen.remove(&slot);
    }

    /// Returns this configuration, with a flag, if it is consistent with the response of the
    /// operation at `slot`.
    ///
    /// The returned flag is `false` if the match relies on an assumption about the key's unknown
    /// initial value. Other configurations may then also be consistent, so the search must
    /// continue.
    fn match_response(&self, slot: usize, response: &Action) -> Option<(Self, bool)> {
        let is_done = self.done & slot_mask(slot) != 0;
        let certain = || (self.clone(), true);
        if can_modify_key(response) {
            return is_done.then(certain);
        }
        if is_done {
            return None;
        }
        // The read was abandoned and the values that it could have observed were discarded, so any
        // response is accepted.
        let Some(seen) = self.seen.get(&slot) else {
            return Some(certain());
        };
        match response {
            Action::Get { value } => {
                if seen.contains(&State::Is(value.clone()))
                    || seen.contains(&State::InitialAppended)
                {
                    return Some(certain());
                }
                let before = seen.contains(&State::Initial);
                before.then(|| (self.with_initial_value(value), false))
            }
            Action::CompareAndSet { expected, .. } => {
                let other = |state: &State| *state != State::Is(expected.clone());
                seen.iter().any(other).then(certain)
            }
            _ => None,
        }
    }

    /// Returns this configuration with `value` substituted for the unknown initial value.
    fn with_initial_value(&self, value: &Value) -> Self {
        let substitute = |state: &State| match state {
            State::Initial => State::Is(value.clone()),
            other => other.clone(),
        };
        let seen = self.seen.iter();
        let seen = seen.map(|(slot, seen)| (*slot, seen.iter().map(substitute).collect()));
        Self {
            state: substitute(&self.state),
            done: self.done,
            seen: seen.collect(),
            overwrite: self.overwrite,
        }
    }

    /// Applies the pending operation at `slot`, or returns `None` if it cannot take effect here.
    /// `invoked` is the number of operations invoked on the key so far.
    fn apply_pending(&self, slot: usize, pending: &PendingOp, invoked: u64) -> Option<Self> {
        let mut configuration = self.clone();
        let state = match &pending.request {
            Action::Get { .. } => return None,
            Action::Put { value } => State::Is(Some(value.clone())),
            Action::Delete => State::Is(None),
            Action::Append { value } => match &configuration.state {
                State::Is(current) => {
                    let mut appended = current.clone().unwrap_or_default();
                    appended.extend_from_slice(value);
                    State::Is(Some(appended))
                }
                State::Initial | State::InitialAppended => State::InitialAppended,
            },
            Action::CompareAndSet {
                expected, value, ..
            } => {
                match &configuration.state {
                    State::Is(current) if current != expected => return None,
                    State::Initial => configuration = configuration.with_initial_value(expected),
                    State::Is(_) | State::InitialAppended => {}
                }
                State::Is(Some(value.clone()))
            }
        };
        if !is_read_modify_write(&pending.request) {
            let id = pending.id;
            configuration.overwrite = Some(Overwrite { id, invoked });
        }
        configuration.done |= slot_mask(slot);
        for seen in configuration.seen.values_mut() {
            seen.insert(state.clone());
        }
        configuration.state = state;
        Some(configuration)
    }
}

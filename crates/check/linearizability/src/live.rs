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

/// Maximum number of pending operations per key, excluding parked puts.
pub const OPEN_MAX: usize = 12;
/// Maximum number of parked puts per key.
const PARKED_MAX: usize = 4_096;
/// Maximum number of configurations examined per response.
const CONFIGURATIONS_MAX: usize = 20_000;
/// Number of most recent operations kept in each order.
const ORDER_RETAINED: usize = 12;

/// The value of a key, or `None` if the key does not exist.
type Value = Option<Vec<u8>>;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum State {
    Is(Value),
    /// The unknown initial value.
    Before,
    /// The unknown initial value with bytes appended to it.
    Grown,
}

/// A pending operation.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct Open {
    name: u64,
    /// The request. Its response fields are not yet meaningful.
    ask: Action,
    /// Whether the client has stopped waiting. A response may still arrive.
    is_given_up: bool,
    /// Number of operations invoked on the key before this one.
    nth: u64,
}

/// A put or delete that took effect, hiding any put placed just before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Overwrite {
    name: u64,
    /// Number of operations invoked on the key when it took effect.
    invoked: u64,
}

/// A possible state of a key that is consistent with all responses so far.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Configuration {
    state: State,
    /// Bitset of the pending operations that have taken effect, indexed like `Key::open`.
    done: u16,
    /// The states that each pending read may have observed, keyed by its index in `Key::open`.
    seen: BTreeMap<usize, BTreeSet<State>>,
    /// The latest put or delete that took effect.
    overwrite: Option<Overwrite>,
}

/// The most recent operations of an order that leads to a configuration.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct Order {
    newest: VecDeque<u64>,
    earlier: u64,
}

impl Order {
    fn push(&mut self, name: u64) {
        while self.newest.len() >= ORDER_RETAINED {
            self.newest.pop_front();
            self.earlier += 1;
        }
        self.newest.push_back(name);
    }

    fn insert_before(&mut self, later: u64, name: u64) {
        match self.newest.iter().position(|other| *other == later) {
            Some(at) => self.newest.insert(at, name),
            None => self.earlier += 1,
        }
    }
}

type Configurations = BTreeMap<Configuration, Order>;

/// The pending operations and configurations of one key.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct Key {
    open: Vec<Option<Open>>,
    /// Abandoned puts that no response has needed and that no configuration has applied.
    parked: Vec<Open>,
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

/// A history that is checked while it is being recorded. Each operation has a unique ID, `name`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct LiveHistory {
    is_fresh: bool,
    keys: BTreeMap<Vec<u8>, Key>,
    /// Keys that are no longer checked.
    lost: BTreeSet<Vec<u8>>,
    /// The key of each pending operation.
    key_of: BTreeMap<u64, Vec<u8>>,
    judged: u64,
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
            lost: BTreeSet::new(),
            key_of: BTreeMap::new(),
            judged: 0,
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
    pub const fn judged(&self) -> u64 {
        self.judged
    }

    /// Records an invocation. Call this when the request is first sent, not on retries.
    pub fn invoke(&mut self, name: u64, key: &[u8], ask: Action) {
        if self.is_over() || self.lost.contains(key) {
            return;
        }
        let state = if self.is_fresh {
            State::Is(None)
        } else {
            State::Before
        };
        let known = self
            .keys
            .entry(key.to_vec())
            .or_insert_with(|| Key::new(state));
        match known.invoke(name, ask) {
            Some(()) => drop(self.key_of.insert(name, key.to_vec())),
            None => self.stop_checking(key.to_vec()),
        }
    }

    /// Checks the response to operation `name`. `answered` is the action with its response fields
    /// set.
    pub fn answer(&mut self, name: u64, answered: &Action) {
        self.judge(name, |key, place| key.answer(place, answered));
    }

    /// Removes an operation that definitely had no effect and never will.
    pub fn cancel(&mut self, name: u64) {
        self.judge(name, Key::cancel);
    }

    /// Records that the client stopped waiting. The operation may take effect at any time, or
    /// never. A late response is still checked if the operation can modify the key.
    pub fn give_up(&mut self, name: u64) {
        if let Some(key) = self.key_of.get(&name)
            && let Some(known) = self.keys.get_mut(key)
            && let Some(place) = known.place_of(name)
        {
            known.give_up(place);
        }
    }

    fn judge(&mut self, name: u64, judge: impl FnOnce(&mut Key, usize) -> CheckResult) {
        if self.is_over() {
            return;
        }
        let Some(key) = self.key_of.remove(&name) else {
            return;
        };
        let Some(known) = self.keys.get_mut(&key) else {
            return;
        };
        if known.unpark(|put| put.name == name).is_none() {
            return self.stop_checking(key);
        }
        // An abandoned operation may already have been retired.
        let Some(place) = known.place_of(name) else {
            return;
        };
        self.judged += 1;
        match judge(known, place) {
            CheckResult::Explained => {}
            CheckResult::TooMany => self.stop_checking(key),
            CheckResult::Broken(order) => {
                self.verdict = LiveVerdict::Broken(Unexplained {
                    key,
                    operation: name,
                    order: order.newest.into(),
                    earlier: order.earlier,
                });
            }
        }
    }

    const fn is_over(&self) -> bool {
        matches!(self.verdict, LiveVerdict::Broken(_))
    }

    fn stop_checking(&mut self, key: Vec<u8>) {
        self.keys.remove(&key);
        self.key_of.retain(|_, other| *other != key);
        if self.verdict == LiveVerdict::Linearizable {
            self.verdict = LiveVerdict::Undecided { key: key.clone() };
        }
        self.lost.insert(key);
    }
}

enum CheckResult {
    Explained,
    TooMany,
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
            open: vec![None; OPEN_MAX],
            parked: Vec::new(),
            invoked: 0,
            configurations: Configurations::from([(configuration, Order::default())]),
        }
    }

    /// Adds a pending operation. Returns `None` if that would exceed [`OPEN_MAX`].
    fn invoke(&mut self, name: u64, ask: Action) -> Option<()> {
        if is_read_modify_write(&ask) {
            self.unpark(|_| true)?;
        }
        let place = self.open.iter().position(Option::is_none)?;
        if reads_value(&ask) {
            self.change(|configuration| {
                configuration
                    .seen
                    .insert(place, BTreeSet::from([configuration.state.clone()]));
            });
        }
        self.open[place] = Some(Open {
            name,
            ask,
            is_given_up: false,
            nth: self.invoked,
        });
        self.invoked += 1;
        Some(())
    }

    fn place_of(&self, name: u64) -> Option<usize> {
        let is_it = |open: &Option<Open>| open.as_ref().is_some_and(|open| open.name == name);
        self.open.iter().position(is_it)
    }

    fn change(&mut self, change: impl Fn(&mut Configuration)) {
        let configurations = std::mem::take(&mut self.configurations).into_iter();
        self.configurations = configurations
            .map(|(mut configuration, order)| {
                change(&mut configuration);
                (configuration, order)
            })
            .collect();
    }

    fn answer(&mut self, place: usize, answered: &Action) -> CheckResult {
        let Some(open) = self.open[place].clone() else {
            return CheckResult::Explained;
        };
        if let Action::Get { value: Some(read) } = answered {
            let is_read = |put: &Open| matches!(&put.ask, Action::Put { value } if value == read);
            if self.unpark(is_read).is_none() {
                return CheckResult::TooMany;
            }
        }
        let mut next = self.configurations.clone();
        let mut looked_at: BTreeSet<Configuration> = BTreeSet::new();
        let mut left = Configurations::new();
        while let Some((configuration, order)) = next.pop_first() {
            if !looked_at.insert(configuration.clone()) {
                continue;
            }
            if looked_at.len() > CONFIGURATIONS_MAX {
                return CheckResult::TooMany;
            }
            if let Some((mut explained, is_sure)) = configuration.explains(place, answered) {
                let mut order = order.clone();
                if !mutates(answered) {
                    order.push(open.name);
                }
                explained.settle(place);
                left.entry(explained).or_insert(order);
                if is_sure {
                    continue;
                }
            }
            for (other, open) in self.open.iter().enumerate() {
                let Some(open) = open
                    .as_ref()
                    .filter(|_| configuration.done & bit(other) == 0)
                else {
                    continue;
                };
                if let Some(further) = configuration.with(other, open, self.invoked) {
                    let mut order = order.clone();
                    order.push(open.name);
                    next.entry(further).or_insert(order);
                }
            }
        }
        self.settle(place, left)
    }

    /// Retires the operation at `place` and keeps only the configurations in `left`.
    fn settle(&mut self, place: usize, left: Configurations) -> CheckResult {
        let before = std::mem::replace(&mut self.configurations, left);
        self.open[place] = None;
        if !self.configurations.is_empty() {
            self.close();
            return CheckResult::Explained;
        }
        let order = before.into_values().next();
        CheckResult::Broken(order.unwrap_or_default())
    }

    /// Retires each abandoned operation that has taken effect in every configuration.
    fn close(&mut self) {
        let all = self
            .configurations
            .keys()
            .fold(u16::MAX, |all, configuration| all & configuration.done);
        for place in 0..OPEN_MAX {
            let is_given_up = matches!(&self.open[place], Some(open) if open.is_given_up);
            if is_given_up && all & bit(place) != 0 {
                self.open[place] = None;
                self.change(|configuration| configuration.settle(place));
            }
        }
        self.park();
    }

    fn cancel(&mut self, place: usize) -> CheckResult {
        let configurations = self.configurations.clone().into_iter();
        let innocent =
            configurations.filter(|(configuration, _)| configuration.done & bit(place) == 0);
        let left = innocent.map(|(mut configuration, order)| {
            configuration.settle(place);
            (configuration, order)
        });
        let left = left.collect();
        self.settle(place, left)
    }

    fn give_up(&mut self, place: usize) {
        let Some(open) = &mut self.open[place] else {
            return;
        };
        open.is_given_up = true;
        // An abandoned read does not constrain the order.
        if !mutates(&open.ask) {
            self.open[place] = None;
        }
        self.change(|configuration| {
            configuration.seen.remove(&place);
        });
        self.close();
    }
}

const fn bit(place: usize) -> u16 {
    1 << place
}

/// Whether an operation's response depends on the key's value.
const fn reads_value(ask: &Action) -> bool {
    matches!(ask, Action::Get { .. } | Action::CompareAndSet { .. })
}

/// Whether an operation's effect depends on the key's value.
const fn is_read_modify_write(ask: &Action) -> bool {
    matches!(ask, Action::Append { .. } | Action::CompareAndSet { .. })
}

/// Whether an operation can modify the key. A failed compare-and-set cannot.
const fn mutates(ask: &Action) -> bool {
    !matches!(
        ask,
        Action::Get { .. } | Action::CompareAndSet { ok: false, .. }
    )
}

impl Configuration {
    /// Clears the state of the operation at `place`.
    fn settle(&mut self, place: usize) {
        self.done &= !bit(place);
        self.seen.remove(&place);
    }

    /// Returns this configuration if it is consistent with the response of the operation at
    /// `place`.
    ///
    /// The flag is false if that requires an assumption about the key's unknown initial value.
    /// Other configurations may then also be consistent, so the search must continue.
    fn explains(&self, place: usize, answered: &Action) -> Option<(Self, bool)> {
        let is_done = self.done & bit(place) != 0;
        let sure = || (self.clone(), true);
        if mutates(answered) {
            return is_done.then(sure);
        }
        if is_done {
            return None;
        }
        // `give_up` discarded the states this read could observe, so any response is valid.
        let Some(seen) = self.seen.get(&place) else {
            return Some(sure());
        };
        match answered {
            Action::Get { value } => {
                if seen.contains(&State::Is(value.clone())) || seen.contains(&State::Grown) {
                    return Some(sure());
                }
                let before = seen.contains(&State::Before);
                before.then(|| (self.with_first_value(value), false))
            }
            Action::CompareAndSet { expected, .. } => {
                let other = |state: &State| *state != State::Is(expected.clone());
                seen.iter().any(other).then(sure)
            }
            _ => None,
        }
    }

    /// Returns this configuration with `value` substituted for the unknown initial value.
    fn with_first_value(&self, value: &Value) -> Self {
        let tell = |state: &State| match state {
            State::Before => State::Is(value.clone()),
            other => other.clone(),
        };
        let seen = self.seen.iter();
        let seen = seen.map(|(place, seen)| (*place, seen.iter().map(tell).collect()));
        Self {
            state: tell(&self.state),
            done: self.done,
            seen: seen.collect(),
            overwrite: self.overwrite,
        }
    }

    /// Applies the pending operation at `place`, or returns `None` if it cannot take effect here.
    /// `invoked` is the number of operations invoked on the key so far.
    fn with(&self, place: usize, open: &Open, invoked: u64) -> Option<Self> {
        let mut configuration = self.clone();
        let state = match &open.ask {
            Action::Get { .. } => return None,
            Action::Put { value } => State::Is(Some(value.clone())),
            Action::Delete => State::Is(None),
            Action::Append { value } => match &configuration.state {
                State::Is(held) => {
                    let mut whole = held.clone().unwrap_or_default();
                    whole.extend_from_slice(value);
                    State::Is(Some(whole))
                }
                State::Before | State::Grown => State::Grown,
            },
            Action::CompareAndSet {
                expected, value, ..
            } => {
                match &configuration.state {
                    State::Is(held) if held != expected => return None,
                    State::Before => configuration = configuration.with_first_value(expected),
                    State::Is(_) | State::Grown => {}
                }
                State::Is(Some(value.clone()))
            }
        };
        if !is_read_modify_write(&open.ask) {
            let name = open.name;
            configuration.overwrite = Some(Overwrite { name, invoked });
        }
        configuration.done |= bit(place);
        for seen in configuration.seen.values_mut() {
            seen.insert(state.clone());
        }
        configuration.state = state;
        Some(configuration)
    }
}

//! Judges a history while it happens, one key at a time. This is Lowe's "just-in-time"
//! linearizability ("Testing for linearizability", 2017).
//!
//! For each key it keeps a set of *configurations*. Each is a possible value of the key, with the
//! open operations that already took effect. An operation takes effect only when an answer needs
//! it. If an answer leaves no configuration, no order explains the history.
//!
//! For example, after `put 1` was answered and while `put 2` is open, there is one configuration:
//! the key holds 1. An answer `get → 2` needs the open put, so only "the key holds 2, `put 2` took
//! effect" is left.
//!
//! A put that its client has given up can take effect at any later time, so it stays open for ever.
//! Each one would double the configurations. So it is *parked* until an operation can show its
//! value.
//!
//! The value of a key can be unknown at the start. The first answer that reads the key shows it.
//!
//! The operation whose answer fits no order is not always the wrong one. An earlier answer can be
//! wrong.

mod parking;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use serde::{Deserialize, Serialize};

use super::Action;

/// At most this many operations of one key can be open, besides parked puts.
pub const OPEN_MAX: usize = 12;
/// At most this many puts of one key are parked.
const PARKED_MAX: usize = 4_096;
/// At most this many configurations are examined for one answer.
const CONFIGURATIONS_MAX: usize = 20_000;
/// How many of the newest operations of an order are remembered.
const ORDER_KEPT: usize = 12;

/// The value of a key; `None` if it is absent.
type Value = Option<Vec<u8>>;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum State {
    Is(Value),
    /// The unknown value from before the history.
    Before,
    /// The unknown value from before the history, with bytes appended to it.
    Grown,
}

/// An operation without an answer so far.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct Open {
    name: u64,
    /// The request. Its answer fields have no meaning yet.
    ask: Action,
    /// Whether the client no longer waits for the answer. It can still arrive.
    is_given_up: bool,
    /// How many operations of the key were invoked before it.
    nth: u64,
}

/// A put or a delete that took effect. It hides any put just before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Overwrite {
    name: u64,
    /// How many operations of the key were invoked by then.
    invoked: u64,
}

/// One possible state of a key that explains all answers so far.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Configuration {
    state: State,
    /// The open operations that took effect: one bit for each place (index) in `Key::open`.
    done: u16,
    /// The states that each open read may have seen, by its index in `Key::open`.
    seen: BTreeMap<usize, BTreeSet<State>>,
    /// The latest put or delete that took effect.
    overwrite: Option<Overwrite>,
}

/// The end of an order that leads to a configuration.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct Order {
    newest: VecDeque<u64>,
    earlier: u64,
}

impl Order {
    fn push(&mut self, name: u64) {
        while self.newest.len() >= ORDER_KEPT {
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

/// The open operations and configurations of one key.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct Key {
    open: Vec<Option<Open>>,
    /// Given-up puts that no answer needs so far. They have not taken effect in any configuration.
    parked: Vec<Open>,
    configurations: Configurations,
    /// How many operations were invoked.
    invoked: u64,
}

/// An operation whose answer fits no order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unexplained {
    /// The key.
    pub key: Vec<u8>,
    /// The operation.
    pub operation: u64,
    /// The end of an order that explains all earlier answers. The operation that took effect last
    /// is the last one.
    pub order: Vec<u64>,
    /// How many earlier operations are omitted from `order`.
    pub earlier: u64,
}

/// The verdict about a live history so far.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LiveVerdict {
    /// All answers so far can be explained.
    Linearizable,
    /// Too many operations of this key were open at once, so it is no longer judged. All other
    /// answers can be explained.
    Undecided {
        /// The first such key.
        key: Vec<u8>,
    },
    /// An answer cannot be explained.
    Broken(Unexplained),
}

/// A history that is still being recorded. Each operation has a unique name.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct LiveHistory {
    is_fresh: bool,
    keys: BTreeMap<Vec<u8>, Key>,
    /// Keys that are no longer judged.
    lost: BTreeSet<Vec<u8>>,
    /// The key of each open operation.
    key_of: BTreeMap<u64, Vec<u8>>,
    judged: u64,
    verdict: LiveVerdict,
}

impl LiveHistory {
    /// An empty history. If it `is_fresh`, every key is absent at first. Otherwise their values are
    /// unknown.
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

    /// The verdict so far.
    #[must_use]
    pub const fn verdict(&self) -> &LiveVerdict {
        &self.verdict
    }

    /// The number of judged operations.
    #[must_use]
    pub const fn judged(&self) -> u64 {
        self.judged
    }

    /// Adds an operation when it is sent for the first time.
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
            None => self.lose(key.to_vec()),
        }
    }

    /// Judges the answer of an operation. `answered` is the operation with its answer.
    pub fn answer(&mut self, name: u64, answered: &Action) {
        self.judge(name, |key, place| key.answer(place, answered));
    }

    /// Removes an operation that certainly had no effect and never will.
    pub fn cancel(&mut self, name: u64) {
        self.judge(name, Key::cancel);
    }

    /// The client no longer waits for the answer. The operation can take effect at any time, or
    /// never. A late answer still counts if the operation can change the key.
    pub fn give_up(&mut self, name: u64) {
        if let Some(key) = self.key_of.get(&name)
            && let Some(known) = self.keys.get_mut(key)
            && let Some(place) = known.place_of(name)
        {
            known.give_up(place);
        }
    }

    fn judge(&mut self, name: u64, judge: impl FnOnce(&mut Key, usize) -> Judged) {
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
            return self.lose(key);
        }
        // After `give_up`, the operation may have ended.
        let Some(place) = known.place_of(name) else {
            return;
        };
        self.judged += 1;
        match judge(known, place) {
            Judged::Explained => {}
            Judged::TooMany => self.lose(key),
            Judged::Broken(order) => {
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

    fn lose(&mut self, key: Vec<u8>) {
        self.keys.remove(&key);
        self.key_of.retain(|_, other| *other != key);
        if self.verdict == LiveVerdict::Linearizable {
            self.verdict = LiveVerdict::Undecided { key: key.clone() };
        }
        self.lost.insert(key);
    }
}

enum Judged {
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

    /// Adds an operation. Returns `None` if more than [`OPEN_MAX`] would be open.
    fn invoke(&mut self, name: u64, ask: Action) -> Option<()> {
        if builds_on_value(&ask) {
            self.unpark(|_| true)?;
        }
        let place = self.open.iter().position(Option::is_none)?;
        if looks(&ask) {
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

    fn answer(&mut self, place: usize, answered: &Action) -> Judged {
        let Some(open) = self.open[place].clone() else {
            return Judged::Explained;
        };
        if let Action::Get { value: Some(read) } = answered {
            let is_read = |put: &Open| matches!(&put.ask, Action::Put { value } if value == read);
            if self.unpark(is_read).is_none() {
                return Judged::TooMany;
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
                return Judged::TooMany;
            }
            if let Some((mut explained, is_sure)) = configuration.explains(place, answered) {
                let mut order = order.clone();
                if !acts(answered) {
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

    /// Ends the operation at `place` and keeps the configurations that are `left`.
    fn settle(&mut self, place: usize, left: Configurations) -> Judged {
        let before = std::mem::replace(&mut self.configurations, left);
        self.open[place] = None;
        if !self.configurations.is_empty() {
            self.close();
            return Judged::Explained;
        }
        let order = before.into_values().next();
        Judged::Broken(order.unwrap_or_default())
    }

    /// Ends each operation that took effect in every configuration and whose client no longer
    /// waits.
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

    fn cancel(&mut self, place: usize) -> Judged {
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
        // A read without an answer does not matter.
        if !acts(&open.ask) {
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

/// Whether the answer of an operation depends on the value of the key.
const fn looks(ask: &Action) -> bool {
    matches!(ask, Action::Get { .. } | Action::CompareAndSet { .. })
}

/// Whether the effect of an operation depends on the value of the key.
const fn builds_on_value(ask: &Action) -> bool {
    matches!(ask, Action::Append { .. } | Action::CompareAndSet { .. })
}

/// Whether an operation can change the key. A compare-and-set that failed cannot.
const fn acts(ask: &Action) -> bool {
    !matches!(
        ask,
        Action::Get { .. } | Action::CompareAndSet { ok: false, .. }
    )
}

impl Configuration {
    /// Ends the operation at `place`.
    fn settle(&mut self, place: usize) {
        self.done &= !bit(place);
        self.seen.remove(&place);
    }

    /// This configuration, if it explains the answer of the operation at `place`.
    ///
    /// The second value is false if this needs an assumption about the unknown first value of the
    /// key. Then other configurations can explain the answer, too, and the search continues.
    fn explains(&self, place: usize, answered: &Action) -> Option<(Self, bool)> {
        let is_done = self.done & bit(place) != 0;
        let sure = || (self.clone(), true);
        if acts(answered) {
            return is_done.then(sure);
        }
        if is_done {
            return None;
        }
        // `give_up` has deleted the states that this read could find. So any answer fits.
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

    /// This configuration, if the unknown first value of the key was `value`.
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

    /// The configuration after the open operation at `place` took effect. Returns `None` if it
    /// cannot take effect here. `invoked` counts the key's operations so far.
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
        if !builds_on_value(&open.ask) {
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

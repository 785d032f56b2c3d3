//! The pending operations and configurations of one key.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{
    Action, Time, Unexplained, Value,
    configuration::{Block, Configuration, State, Version, Zone},
    explain::{Explanation, Read, Reader, Search},
};

/// A response does not fork configurations if their total size would exceed this many blocks.
const MAX_FORKED_BLOCKS: usize = 16_384;
/// The size of a configuration without its blocks, expressed as a number of blocks.
const CONFIGURATION_OVERHEAD: usize = 16;
/// The size that each pending read adds, because it will have to search every configuration.
const READER_OVERHEAD: usize = 8;

/// The result of checking one response.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ResponseCheck {
    Consistent,
    /// The response was accepted, but does not constrain later responses.
    Skipped,
    Undecided,
    Broken,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct PendingOperation {
    id: u64,
    request: Action,
}

/// How one configuration accounts for a response.
enum Explained {
    /// An earlier response already revealed that this compare-and-set took effect.
    AlreadyApplied,
    /// The configuration forks into one copy per explanation. Without any, it is dropped.
    By(Vec<Explanation>),
}

impl Explained {
    /// The number of configurations that replace this one.
    const fn copies(&self) -> usize {
        match self {
            Self::AlreadyApplied => 1,
            Self::By(explanations) => explanations.len(),
        }
    }
}

/// The operations that have not returned, indexed so that a response examines few of them.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Pending {
    all: BTreeMap<Time, PendingOperation>,
    /// Puts and deletes, by the value that they write.
    overwrites: BTreeSet<(Value, Time)>,
    /// Appends and compare-and-sets.
    modifiers: BTreeSet<Time>,
    /// Gets and compare-and-sets whose clients are still waiting.
    readers: BTreeSet<Time>,
}

impl Pending {
    fn insert(&mut self, invoked: Time, id: u64, request: Action) {
        if matches!(request, Action::Get { .. } | Action::CompareAndSet { .. }) {
            self.readers.insert(invoked);
        }
        match &request {
            Action::Get { .. } => false,
            Action::Put { value } => self.overwrites.insert((Some(value.clone()), invoked)),
            Action::Delete => self.overwrites.insert((None, invoked)),
            Action::Append { .. } | Action::CompareAndSet { .. } => self.modifiers.insert(invoked),
        };
        self.all.insert(invoked, PendingOperation { id, request });
    }

    /// Removes an operation and returns its ID.
    fn remove(&mut self, invoked: Time) -> Option<u64> {
        let PendingOperation { id, request } = self.all.remove(&invoked)?;
        self.readers.remove(&invoked);
        match request {
            Action::Put { value } => self.overwrites.remove(&(Some(value), invoked)),
            Action::Delete => self.overwrites.remove(&(None, invoked)),
            _ => self.modifiers.remove(&invoked),
        };
        Some(id)
    }

    pub(super) fn id_of(&self, invoked: Time) -> Option<u64> {
        self.all.get(&invoked).map(|operation| operation.id)
    }

    pub(super) fn modifiers(&self) -> impl Iterator<Item = (Time, &Action)> {
        self.modifiers.iter().map(|invoked| (*invoked, &self.all[invoked].request))
    }

    /// Returns the puts and deletes that write one of `values`, or all of them for `None`.
    pub(super) fn overwrites(&self, values: Option<&BTreeSet<Value>>) -> Vec<&(Value, Time)> {
        let Some(values) = values else {
            return self.overwrites.iter().collect();
        };
        values
            .iter()
            .flat_map(|value| self.overwrites.range((value.clone(), 0)..(value.clone(), Time::MAX)))
            .collect()
    }
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Key {
    now: Time,
    pending: Pending,
    /// Never empty.
    configurations: Vec<Configuration>,
    /// Reads invoked before this time cannot be checked, because blocks have been pruned.
    horizon: Time,
    next_prune: Time,
    /// Whether a write that may still take effect was dropped.
    has_evicted: bool,
}

impl Key {
    pub(super) fn new(is_fresh: bool) -> Self {
        let initial = if is_fresh { State::Is(None) } else { State::Unknown };
        Self {
            now: 0,
            pending: Pending::default(),
            configurations: vec![Configuration::new(initial)],
            horizon: 0,
            next_prune: 0,
            has_evicted: false,
        }
    }

    pub(super) fn invoke(&mut self, id: u64, request: Action) -> Time {
        self.now += 1;
        self.pending.insert(self.now, id, request);
        self.now
    }

    pub(super) fn complete(&mut self, invoked: Time, response: &Action) -> ResponseCheck {
        let Some(id) = self.pending.remove(invoked) else {
            return ResponseCheck::Consistent;
        };
        self.now += 1;
        let zone = Zone::of_operation(invoked, self.now);
        let reader = |value: &Value, is_equal, written| Reader {
            id,
            read: Read { zone, value: value.clone(), is_equal },
            written,
        };
        let outcome = match response {
            Action::Put { value } => self.write(id, zone, &State::Is(Some(value.clone()))),
            Action::Delete => self.write(id, zone, &State::Is(None)),
            Action::Append { value } => self.write(id, zone, &State::Appended(value.clone())),
            Action::Get { value } => self.read(&reader(value, true, None)),
            Action::CompareAndSet { expected, value, ok: true } => {
                let written = State::Is(Some(value.clone()));
                self.read(&reader(expected, true, Some(written)))
            }
            Action::CompareAndSet { expected, .. } => match self.rule_out(invoked) {
                ResponseCheck::Consistent => self.read(&reader(expected, false, None)),
                outcome => outcome,
            },
        };
        if self.now >= self.next_prune {
            self.prune();
        }
        outcome
    }

    pub(super) fn cancel(&mut self, invoked: Time) -> ResponseCheck {
        self.pending.remove(invoked);
        self.rule_out(invoked)
    }

    /// Stops waiting for a response. A write stays pending, and the length of its value is
    /// returned. A get is removed.
    pub(super) fn abandon(&mut self, invoked: Time) -> Option<usize> {
        self.pending.readers.remove(&invoked);
        match &self.pending.all.get(&invoked)?.request {
            Action::Get { .. } => {
                self.pending.remove(invoked);
                None
            }
            Action::Delete => Some(0),
            Action::Put { value }
            | Action::Append { value }
            | Action::CompareAndSet { value, .. } => Some(value.len()),
        }
    }

    /// Drops an abandoned write to save memory.
    pub(super) fn evict(&mut self, invoked: Time) {
        self.pending.remove(invoked);
        for configuration in &mut self.configurations {
            self.has_evicted |= !configuration.take_applied(invoked);
        }
    }

    /// Reports `operation` together with a linearization of the responses before it.
    pub(super) fn witness(&self, key: Vec<u8>, operation: u64) -> Unexplained {
        let order = self.configurations[0].order();
        Unexplained { key, operation, order: order.newest, earlier: order.earlier }
    }

    /// Removes a pending get without recording what it observed. Returns whether `value` is known
    /// to have no explanation.
    pub(super) fn remove_stale_read(&mut self, invoked: Time, value: Value) -> bool {
        self.pending.remove(invoked);
        self.now += 1;
        let read = Read { zone: Zone::of_operation(invoked, self.now), value, is_equal: true };
        let mut search = Search::new(&self.pending, &read);
        let is_unexplained = self
            .configurations
            .iter()
            .all(|configuration| search.run(configuration, true).is_empty());
        is_unexplained && !search.is_exhausted() && !self.has_evicted
    }

    /// Records a write that has returned. This cannot cause a conflict, because no operation has
    /// been invoked since.
    fn write(&mut self, id: u64, zone: Zone, state: &State) -> ResponseCheck {
        for configuration in &mut self.configurations {
            if !configuration.take_applied(zone.last_invocation) {
                let versions = vec![Version::new(state.clone(), Some(id))];
                configuration.insert(Block { zone, versions });
            }
        }
        ResponseCheck::Consistent
    }

    /// Checks what `reader` observed, and records it if the limits allow.
    fn read(&mut self, reader: &Reader) -> ResponseCheck {
        let invoked = reader.read.zone.last_invocation;
        if invoked < self.horizon {
            self.skip_read(reader);
            return ResponseCheck::Skipped;
        }
        let mut search = Search::new(&self.pending, &reader.read);
        let explained: Vec<Explained> = self
            .configurations
            .iter()
            .map(|configuration| {
                if configuration.is_applied(invoked) {
                    Explained::AlreadyApplied
                } else {
                    Explained::By(search.run(configuration, reader.written.is_none()))
                }
            })
            .collect();
        let outcome = self.classify(&explained, search.is_exhausted());
        match outcome {
            ResponseCheck::Consistent => self.fork(explained, reader),
            ResponseCheck::Skipped | ResponseCheck::Undecided => self.skip_read(reader),
            ResponseCheck::Broken => {}
        }
        outcome
    }

    /// Decides whether a response is a violation, and whether there is room to record it.
    /// `explained` has one item per configuration.
    fn classify(&self, explained: &[Explained], is_search_exhausted: bool) -> ResponseCheck {
        let count: usize = explained.iter().map(Explained::copies).sum();
        if count == 0 {
            return if is_search_exhausted { ResponseCheck::Undecided } else { self.violation() };
        }
        let overhead = CONFIGURATION_OVERHEAD + READER_OVERHEAD * self.pending.readers.len();
        let size: usize = self
            .configurations
            .iter()
            .zip(explained)
            .map(|(configuration, found)| found.copies() * (configuration.blocks.len() + overhead))
            .sum();
        let is_too_large = count > self.configurations.len() && size > MAX_FORKED_BLOCKS;
        if is_search_exhausted || is_too_large {
            ResponseCheck::Skipped
        } else {
            ResponseCheck::Consistent
        }
    }

    /// Replaces each configuration with one copy for each of its explanations.
    fn fork(&mut self, explained: Vec<Explained>, reader: &Reader) {
        let before = std::mem::take(&mut self.configurations);
        for (mut configuration, found) in before.into_iter().zip(explained) {
            let Explained::By(explanations) = found else {
                configuration.take_applied(reader.read.zone.last_invocation);
                self.configurations.push(configuration);
                continue;
            };
            // `repeat_n` does not clone for the last item, so an unambiguous read copies nothing.
            let copies = std::iter::repeat_n(configuration, explanations.len());
            for (mut copy, explanation) in copies.zip(explanations) {
                copy.record(explanation, &self.pending, reader);
                self.configurations.push(copy);
            }
        }
    }

    /// Ignores what an operation observed, which turns a compare-and-set into a put.
    fn skip_read(&mut self, reader: &Reader) {
        if let Some(state) = &reader.written {
            self.write(reader.id, reader.read.zone, state);
        }
    }

    /// Drops the configurations in which the operation invoked at `invoked` modified the key.
    fn rule_out(&mut self, invoked: Time) -> ResponseCheck {
        if self.configurations.iter().all(|configuration| configuration.is_applied(invoked)) {
            return self.violation();
        }
        self.configurations.retain(|configuration| !configuration.is_applied(invoked));
        ResponseCheck::Consistent
    }

    const fn violation(&self) -> ResponseCheck {
        if self.has_evicted { ResponseCheck::Undecided } else { ResponseCheck::Broken }
    }

    /// Drops obsolete blocks and redundant configurations. The interval between calls grows with
    /// the number of blocks, so the amortized cost per operation is constant.
    fn prune(&mut self) {
        let oldest_reader = self.pending.readers.first().copied();
        self.horizon = oldest_reader.unwrap_or(self.now + 1);
        let mut kept: Vec<Configuration> = Vec::new();
        for mut configuration in std::mem::take(&mut self.configurations) {
            configuration.prune(self.horizon);
            if !kept.iter().any(|other| self.subsumes(other, &configuration)) {
                kept.retain(|other| !self.subsumes(&configuration, other));
                kept.push(configuration);
            }
        }
        self.next_prune = self.now + (kept[0].blocks.len() / 2 + kept.len() / 8) as Time;
        self.configurations = kept;
    }

    /// Whether `a` allows every future that `b` allows. This holds if they differ only in puts and
    /// deletes that were overwritten in `b` and are still available in `a`.
    fn subsumes(&self, a: &Configuration, b: &Configuration) -> bool {
        let is_optional = |write: &Time| !self.pending.modifiers.contains(write);
        a.applied.iter().all(|write| b.is_applied(*write))
            && a.blocks == b.blocks
            && b.applied.iter().all(|write| a.is_applied(*write) || is_optional(write))
    }

    #[cfg(test)]
    pub(super) fn block_count(&self) -> usize {
        self.configurations.iter().map(|configuration| configuration.blocks.len()).sum()
    }
}

//! The pending operations and configurations of one key.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{
    Action, Time, Unexplained, Value,
    configuration::{Block, Configuration, State, Version, Zone},
    explain::{Read, Search},
};

/// A response does not fork configurations if their total size would exceed this many blocks.
const MAX_FORKED_BLOCKS: usize = 16_384;
/// The size of a configuration without its blocks, expressed as a number of blocks.
const CONFIGURATION_OVERHEAD: usize = 16;
/// The size that each pending read adds, because it will have to search every configuration.
const READER_OVERHEAD: usize = 8;

/// The result of checking one response.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    Consistent,
    /// The response was accepted, but does not constrain later responses.
    Skipped,
    Undecided,
    Broken,
}

/// The operations that have not returned, indexed so that a response examines few of them.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Pending {
    /// The ID and request of each operation.
    all: BTreeMap<Time, (u64, Action)>,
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
        self.all.insert(invoked, (id, request));
    }

    /// Removes an operation and returns its ID.
    fn remove(&mut self, invoked: Time) -> Option<u64> {
        let (id, request) = self.all.remove(&invoked)?;
        self.readers.remove(&invoked);
        match request {
            Action::Put { value } => self.overwrites.remove(&(Some(value), invoked)),
            Action::Delete => self.overwrites.remove(&(None, invoked)),
            _ => self.modifiers.remove(&invoked),
        };
        Some(id)
    }

    pub(super) fn id_of(&self, invoked: Time) -> Option<u64> {
        self.all.get(&invoked).map(|(id, _)| *id)
    }

    pub(super) fn modifiers(&self) -> impl Iterator<Item = (Time, &Action)> {
        let modifiers = self.modifiers.iter();
        modifiers.map(|invoked| (*invoked, &self.all[invoked].1))
    }

    /// Returns the puts and deletes that write one of `values`, or all of them for `None`.
    pub(super) fn overwrites(&self, values: Option<&BTreeSet<Value>>) -> Vec<&(Value, Time)> {
        let Some(values) = values else {
            return self.overwrites.iter().collect();
        };
        let range = |value: &Value| (value.clone(), 0)..(value.clone(), Time::MAX);
        let ranges = values.iter().map(range);
        ranges.flat_map(|it| self.overwrites.range(it)).collect()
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

    pub(super) fn complete(&mut self, invoked: Time, response: &Action) -> Outcome {
        let Some(id) = self.pending.remove(invoked) else {
            return Outcome::Consistent;
        };
        self.now += 1;
        let zone = Zone::of_operation(invoked, self.now);
        let read = |value: &Value, is_equal| Read { zone, value: value.clone(), is_equal };
        let holds = |value: &Vec<u8>| State::Is(Some(value.clone()));
        let outcome = match response {
            Action::Put { value } => self.write(id, zone, &holds(value)),
            Action::Delete => self.write(id, zone, &State::Is(None)),
            Action::Append { value } => self.write(id, zone, &State::Appended(value.clone())),
            Action::Get { value } => self.read(id, &read(value, true), None),
            Action::CompareAndSet { expected, value, ok: true } => {
                self.read(id, &read(expected, true), Some(&holds(value)))
            }
            Action::CompareAndSet { expected, .. } => match self.rule_out(invoked) {
                Outcome::Consistent => self.read(id, &read(expected, false), None),
                outcome => outcome,
            },
        };
        if self.now >= self.next_prune {
            self.prune();
        }
        outcome
    }

    pub(super) fn cancel(&mut self, invoked: Time) -> Outcome {
        self.pending.remove(invoked);
        self.rule_out(invoked)
    }

    /// Stops waiting for a response. A write stays pending, and the length of its value is
    /// returned. A get is removed.
    pub(super) fn abandon(&mut self, invoked: Time) -> Option<usize> {
        self.pending.readers.remove(&invoked);
        match &self.pending.all.get(&invoked)?.1 {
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
        let mut all = self.configurations.iter();
        all.all(|it| search.run(it, true).is_empty()) && !search.is_exhausted() && !self.has_evicted
    }

    /// Records a write that has returned. This cannot cause a conflict, because no operation has
    /// been invoked since.
    fn write(&mut self, id: u64, zone: Zone, state: &State) -> Outcome {
        for configuration in &mut self.configurations {
            if !configuration.take_applied(zone.last_invocation) {
                let versions = vec![Version::new(state.clone(), Some(id))];
                configuration.insert(Block { zone, versions });
            }
        }
        Outcome::Consistent
    }

    /// Replaces each configuration with one for each explanation of `read`. `written` is the new
    /// value if the operation is a successful compare-and-set.
    fn read(&mut self, id: u64, read: &Read, written: Option<&State>) -> Outcome {
        let invoked = read.zone.last_invocation;
        if invoked < self.horizon {
            return self.skip_read(id, read, written, Outcome::Skipped);
        }
        let overhead = CONFIGURATION_OVERHEAD + READER_OVERHEAD * self.pending.readers.len();
        let mut search = Search::new(&self.pending, read);
        let (mut explanations, mut count, mut size) = (Vec::new(), 0, 0);
        for configuration in &self.configurations {
            // An earlier response may already have revealed the compare-and-set.
            let is_new = !configuration.is_applied(invoked);
            let found = is_new.then(|| search.run(configuration, written.is_none()));
            let copies = found.as_ref().map_or(1, Vec::len);
            count += copies;
            size += copies * (configuration.blocks.len() + overhead);
            explanations.push(found);
        }
        let is_too_large = count > self.configurations.len() && size > MAX_FORKED_BLOCKS;
        let outcome = match (count, search.is_exhausted()) {
            (0, true) => Outcome::Undecided,
            (0, false) => self.violation(),
            (_, is_exhausted) if is_exhausted || is_too_large => Outcome::Skipped,
            _ => Outcome::Consistent,
        };
        if outcome == Outcome::Broken {
            return outcome;
        }
        if outcome != Outcome::Consistent {
            return self.skip_read(id, read, written, outcome);
        }
        let before = std::mem::take(&mut self.configurations);
        for (mut configuration, found) in before.into_iter().zip(explanations) {
            let Some(found) = found else {
                configuration.take_applied(invoked);
                self.configurations.push(configuration);
                continue;
            };
            // `repeat_n` does not clone for the last item, so an unambiguous read copies nothing.
            let copies = std::iter::repeat_n(configuration, found.len());
            for (mut copy, explanation) in copies.zip(found) {
                copy.record(explanation, &self.pending, (id, read, written));
                self.configurations.push(copy);
            }
        }
        outcome
    }

    /// Ignores what an operation observed, which turns a compare-and-set into a put.
    fn skip_read(
        &mut self,
        id: u64,
        read: &Read,
        written: Option<&State>,
        outcome: Outcome,
    ) -> Outcome {
        if let Some(state) = written {
            self.write(id, read.zone, state);
        }
        outcome
    }

    /// Drops the configurations in which the operation invoked at `invoked` modified the key.
    fn rule_out(&mut self, invoked: Time) -> Outcome {
        if self.configurations.iter().all(|it| it.is_applied(invoked)) {
            return self.violation();
        }
        self.configurations.retain(|it| !it.is_applied(invoked));
        Outcome::Consistent
    }

    const fn violation(&self) -> Outcome {
        if self.has_evicted { Outcome::Undecided } else { Outcome::Broken }
    }

    /// Drops obsolete blocks and redundant configurations. The interval between calls grows with
    /// the number of blocks, so the amortized cost per operation is constant.
    fn prune(&mut self) {
        let oldest_reader = self.pending.readers.first().copied();
        self.horizon = oldest_reader.unwrap_or(self.now + 1);
        let mut kept: Vec<Configuration> = Vec::new();
        for mut configuration in std::mem::take(&mut self.configurations) {
            configuration.prune(self.horizon);
            if !kept.iter().any(|it| self.subsumes(it, &configuration)) {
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
            && b.applied.iter().all(|it| a.is_applied(*it) || is_optional(it))
    }

    #[cfg(test)]
    pub(super) fn block_count(&self) -> usize {
        self.configurations.iter().map(|it| it.blocks.len()).sum()
    }
}

//! Generates realistic histories: synchronous clients, a network that stalls, and a correct store.

use std::collections::BTreeMap;

use super::random::{Random, apply};
use crate::{Action, Operation};

/// Parameters for generating a history.
pub(super) struct Recording {
    pub(super) clients: usize,
    pub(super) operations: usize,
    /// Percentage of operations that stall until a partition heals.
    pub(super) stalled: usize,
    /// Percentage of operations that time out. They may take effect later, or never.
    pub(super) lost: usize,
    /// Resolution of the recorded clock, in units of simulated time.
    pub(super) tick: u64,
    /// Generates a key and an action from the client ID and the number of operations so far.
    pub(super) ask: fn(&mut Random, usize, usize) -> (usize, Action),
}

/// A scheduled event. Operations are identified by their position.
#[derive(Clone, Copy)]
enum Next {
    Ask { client: usize },
    Effect(usize),
    Answer { position: usize, client: usize },
}

struct Telling<'a> {
    recording: &'a Recording,
    random: &'a mut Random,
    agenda: BTreeMap<(u64, usize), Next>,
    planned: usize,
    told: Vec<Operation>,
    keys: Vec<usize>,
    held: BTreeMap<usize, Option<Vec<u8>>>,
}

impl Recording {
    pub(super) fn tell(&self, seed: u64) -> Vec<Operation> {
        let mut random = Random::new(seed);
        let mut telling = Telling {
            recording: self,
            random: &mut random,
            agenda: BTreeMap::new(),
            planned: 0,
            told: Vec::new(),
            keys: Vec::new(),
            held: BTreeMap::new(),
        };
        for client in 0..self.clients {
            telling.plan(0, 5, Next::Ask { client });
        }
        while let Some(((now, _), next)) = telling.agenda.pop_first() {
            telling.happen(now, next);
        }
        telling.told
    }
}

impl Telling<'_> {
    /// Schedules an event after a random delay of at most `within`.
    fn plan(&mut self, now: u64, within: usize, next: Next) -> u64 {
        let at = now + 1 + self.random.below(within) as u64;
        self.planned += 1;
        self.agenda.insert((at, self.planned), next);
        at
    }

    fn happen(&mut self, now: u64, next: Next) {
        match next {
            Next::Ask { client } => self.ask(now, client),
            Next::Effect(position) => {
                let held = self.held.entry(self.keys[position]).or_default();
                apply(&mut self.told[position], held);
            }
            Next::Answer { position, client } => {
                self.told[position].returned = Some(now / self.recording.tick);
                self.plan(now, 5, Next::Ask { client });
            }
        }
    }

    fn ask(&mut self, now: u64, client: usize) {
        if self.told.len() == self.recording.operations {
            return;
        }
        let position = self.told.len();
        let asked = self.keys.len();
        let (key, action) = (self.recording.ask)(self.random, client, asked);
        self.keys.push(key);
        self.told.push(Operation {
            client: client as u64,
            key: format!("{key}").into_bytes(),
            action,
            invoked: now / self.recording.tick,
            returned: None,
        });
        if self.random.percent(self.recording.lost) {
            if self.random.percent(50) {
                self.plan(now, 1_000, Next::Effect(position));
            }
            // As in Jepsen, a new client replaces one whose operation has an unknown outcome.
            let client = client + self.recording.clients;
            self.plan(now + 100, 5, Next::Ask { client });
            return;
        }
        let stalls = self.random.percent(self.recording.stalled);
        let within = if stalls { 400 } else { 20 };
        let effect = self.plan(now, within, Next::Effect(position));
        self.plan(effect, within, Next::Answer { position, client });
    }
}

/// Mimics the 6.824 key-value lab tests: unique appends, reads and occasional puts. Keys start
/// empty.
pub(super) fn lab(random: &mut Random, client: usize, asked: usize) -> (usize, Action) {
    let value = format!("x {client} {asked} y").into_bytes();
    let action = match random.below(20) {
        0 => Action::Put { value },
        1..10 => Action::Append { value },
        _ => Action::Get { value: None },
    };
    (random.below(10), action)
}

/// Like `lab`, on one key.
pub(super) fn lab_key(random: &mut Random, client: usize, asked: usize) -> (usize, Action) {
    (0, lab(random, client, asked).1)
}

/// Like `lab_key`, without puts.
pub(super) fn lab_appends(random: &mut Random, client: usize, asked: usize) -> (usize, Action) {
    let value = format!("x {client} {asked} y").into_bytes();
    let action = match random.below(2) {
        0 => Action::Append { value },
        _ => Action::Get { value: None },
    };
    (0, action)
}

/// Like Jepsen's test of a register: reads, writes and compare-and-sets of five values.
pub(super) fn register(random: &mut Random, _: usize, _: usize) -> (usize, Action) {
    let mut value = || random.below(5).to_string().into_bytes();
    let (expected, value) = (Some(value()), value());
    let action = match random.below(3) {
        0 => Action::Get { value: None },
        1 => Action::Put { value },
        _ => Action::CompareAndSet {
            expected,
            value,
            ok: false,
        },
    };
    (0, action)
}

/// Reads and writes of a hundred values.
pub(super) fn hundred(random: &mut Random, _: usize, _: usize) -> (usize, Action) {
    let value = random.below(100).to_string().into_bytes();
    let action = match random.below(2) {
        0 => Action::Get { value: None },
        _ => Action::Put { value },
    };
    (0, action)
}

/// Replaces the response of a get in the second half with a provably stale one. Returns the get's
/// position, or `None` if no candidate was found.
pub(super) fn plant_stale_read(operations: &mut [Operation], random: &mut Random) -> Option<usize> {
    let reads: Vec<usize> = (0..operations.len())
        .filter(|&position| {
            let Operation {
                action, returned, ..
            } = &operations[position];
            returned.is_some() && matches!(action, Action::Get { value: Some(_) })
        })
        .collect();
    for _ in 0..1_000 {
        let new = reads[reads.len() / 2 + random.below(reads.len() / 2)];
        let old = reads[random.below(reads.len())];
        if is_over(operations, old, new) {
            operations[new].action = operations[old].action.clone();
            return Some(new);
        }
    }
    None
}

/// Whether the value read by `old` was definitely overwritten before `new` was invoked, by a write
/// that follows both `old` and every put of that value.
fn is_over(operations: &[Operation], old: usize, new: usize) -> bool {
    let (old, new) = (&operations[old], &operations[new]);
    let Action::Get { value: Some(value) } = &old.action else {
        return false;
    };
    let puts_it = |operation: &&Operation| {
        operation.key == old.key
            && matches!(&operation.action, Action::Put { value: other } if other == value)
    };
    let ends = operations
        .iter()
        .filter(puts_it)
        .map(|put| put.returned.unwrap_or(u64::MAX));
    let end = ends.chain(old.returned).max().unwrap_or(u64::MAX);
    old.key == new.key
        && operations.iter().any(|operation| {
            operation.key == new.key
                && operation.invoked > end
                && operation
                    .returned
                    .is_some_and(|returned| returned < new.invoked)
                && matches!(
                    &operation.action,
                    Action::Put { .. } | Action::Append { .. }
                )
                && !puts_it(&operation)
        })
}

/// Removes one append from the response of a get in the second half, keeping a later append.
/// Returns the get's position, or `None` if no candidate was found.
pub(super) fn plant_lost_append(
    operations: &mut [Operation],
    random: &mut Random,
) -> Option<usize> {
    for _ in 0..1_000 {
        let half = operations.len() / 2;
        let position = half + random.below(half);
        let Action::Get { value: Some(value) } = &operations[position].action else {
            continue;
        };
        let starts: Vec<usize> = (0..value.len()).filter(|&at| value[at] == b'x').collect();
        if starts.len() < 3 || operations[position].returned.is_none() {
            continue;
        }
        let piece = 1 + random.below(starts.len() - 2);
        let (lost, rest) = value[starts[piece]..].split_at(starts[piece + 1] - starts[piece]);
        let time = |piece: &[u8]| {
            let appends = |operation: &&Operation| match &operation.action {
                Action::Append { value } => piece.starts_with(value),
                _ => false,
            };
            operations
                .iter()
                .find(appends)
                .expect("somebody appended it")
        };
        let came_first = |returned| returned < time(rest).invoked;
        if time(lost).returned.is_some_and(came_first) {
            let seen = [&value[..starts[piece]], rest].concat();
            operations[position].action = Action::Get { value: Some(seen) };
            return Some(position);
        }
    }
    None
}

//! Generates realistic histories: synchronous clients, a network that stalls, and a correct store.

use std::collections::BTreeMap;

use super::random::{Random, apply_to_value};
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
    pub(super) request: fn(&mut Random, usize, usize) -> (usize, Action),
}

/// A scheduled event. Operations are identified by their position.
#[derive(Clone, Copy)]
enum Event {
    Invoke { client: usize },
    Effect(usize),
    Return { position: usize, client: usize },
}

struct Generator<'a> {
    recording: &'a Recording,
    random: &'a mut Random,
    queue: BTreeMap<(u64, usize), Event>,
    next_seq: usize,
    history: Vec<Operation>,
    keys: Vec<usize>,
    current: BTreeMap<usize, Option<Vec<u8>>>,
}

impl Recording {
    pub(super) fn generate(&self, seed: u64) -> Vec<Operation> {
        let mut random = Random::new(seed);
        let mut generator = Generator {
            recording: self,
            random: &mut random,
            queue: BTreeMap::new(),
            next_seq: 0,
            history: Vec::new(),
            keys: Vec::new(),
            current: BTreeMap::new(),
        };
        for client in 0..self.clients {
            generator.schedule(0, 5, Event::Invoke { client });
        }
        while let Some(((now, _), event)) = generator.queue.pop_first() {
            generator.handle_event(now, event);
        }
        generator.history
    }
}

impl Generator<'_> {
    /// Schedules an event after a random delay of at most `within`.
    fn schedule(&mut self, now: u64, within: usize, event: Event) -> u64 {
        let at = now + 1 + self.random.gen_below(within) as u64;
        self.next_seq += 1;
        self.queue.insert((at, self.next_seq), event);
        at
    }

    fn handle_event(&mut self, now: u64, event: Event) {
        match event {
            Event::Invoke { client } => self.invoke(now, client),
            Event::Effect(position) => {
                let current = self.current.entry(self.keys[position]).or_default();
                apply_to_value(&mut self.history[position], current);
            }
            Event::Return { position, client } => {
                self.history[position].returned = Some(now / self.recording.tick);
                self.schedule(now, 5, Event::Invoke { client });
            }
        }
    }

    fn invoke(&mut self, now: u64, client: usize) {
        if self.history.len() == self.recording.operations {
            return;
        }
        let position = self.history.len();
        let count = self.keys.len();
        let (key, action) = (self.recording.request)(self.random, client, count);
        self.keys.push(key);
        self.history.push(Operation {
            client: client as u64,
            key: format!("{key}").into_bytes(),
            action,
            invoked: now / self.recording.tick,
            returned: None,
        });
        if self.random.gen_bool_percent(self.recording.lost) {
            if self.random.gen_bool_percent(50) {
                self.schedule(now, 1_000, Event::Effect(position));
            }
            // As in Jepsen, a new client replaces one whose operation has an unknown outcome.
            let client = client + self.recording.clients;
            self.schedule(now + 100, 5, Event::Invoke { client });
            return;
        }
        let stalls = self.random.gen_bool_percent(self.recording.stalled);
        let within = if stalls { 400 } else { 20 };
        let effect = self.schedule(now, within, Event::Effect(position));
        self.schedule(effect, within, Event::Return { position, client });
    }
}

/// Mimics the 6.824 key-value lab tests: unique appends, reads and occasional puts. Keys start
/// empty.
pub(super) fn kv_lab_request(random: &mut Random, client: usize, count: usize) -> (usize, Action) {
    let value = format!("x {client} {count} y").into_bytes();
    let action = match random.gen_below(20) {
        0 => Action::Put { value },
        1..10 => Action::Append { value },
        _ => Action::Get { value: None },
    };
    (random.gen_below(10), action)
}

/// Generates the same requests as `kv_lab_request`, but all for one key.
pub(super) fn single_key_request(
    random: &mut Random,
    client: usize,
    count: usize,
) -> (usize, Action) {
    (0, kv_lab_request(random, client, count).1)
}

/// Generates an append or a get, always for the same key.
pub(super) fn append_or_get_request(
    random: &mut Random,
    client: usize,
    count: usize,
) -> (usize, Action) {
    let value = format!("x {client} {count} y").into_bytes();
    let action = match random.gen_below(2) {
        0 => Action::Append { value },
        _ => Action::Get { value: None },
    };
    (0, action)
}

/// Generates a get, a put or a compare-and-set over five distinct values, as in Jepsen's register
/// test.
pub(super) fn jepsen_register_request(random: &mut Random, _: usize, _: usize) -> (usize, Action) {
    let mut value = || random.gen_below(5).to_string().into_bytes();
    let (expected, value) = (Some(value()), value());
    let action = match random.gen_below(3) {
        0 => Action::Get { value: None },
        1 => Action::Put { value },
        _ => Action::CompareAndSet { expected, value, ok: false },
    };
    (0, action)
}

/// Generates a get or a put of one of 100 distinct values, always for the same key.
pub(super) fn get_or_put_request(random: &mut Random, _: usize, _: usize) -> (usize, Action) {
    let value = random.gen_below(100).to_string().into_bytes();
    let action = match random.gen_below(2) {
        0 => Action::Get { value: None },
        _ => Action::Put { value },
    };
    (0, action)
}

/// Picks a get in the second half of the history and replaces its response with a provably stale
/// value. Returns the get's position, or `None` if no candidate was found.
pub(super) fn inject_stale_read(
    operations: &mut [Operation],
    random: &mut Random,
) -> Option<usize> {
    let reads: Vec<usize> = (0..operations.len())
        .filter(|&position| {
            let Operation { action, returned, .. } = &operations[position];
            returned.is_some() && matches!(action, Action::Get { value: Some(_) })
        })
        .collect();
    for _ in 0..1_000 {
        let new = reads[reads.len() / 2 + random.gen_below(reads.len() / 2)];
        let old = reads[random.gen_below(reads.len())];
        if is_overwritten_between_reads(operations, old, new) {
            operations[new].action = operations[old].action.clone();
            return Some(new);
        }
    }
    None
}

/// Whether the value that the get `old` read was definitely overwritten before the get `new` was
/// invoked. The overwriting operation must follow both `old` and every put of that value.
fn is_overwritten_between_reads(operations: &[Operation], old: usize, new: usize) -> bool {
    let (old, new) = (&operations[old], &operations[new]);
    let Action::Get { value: Some(value) } = &old.action else {
        return false;
    };
    let puts_value = |operation: &&Operation| {
        operation.key == old.key
            && matches!(&operation.action, Action::Put { value: other } if other == value)
    };
    let ends = operations.iter().filter(puts_value).map(|put| put.returned.unwrap_or(u64::MAX));
    let end = ends.chain(old.returned).max().unwrap_or(u64::MAX);
    old.key == new.key
        && operations.iter().any(|operation| {
            operation.key == new.key
                && operation.invoked > end
                && operation.returned.is_some_and(|returned| returned < new.invoked)
                && matches!(&operation.action, Action::Put { .. } | Action::Append { .. })
                && !puts_value(&operation)
        })
}

/// Simulates a lost append: picks a get in the second half of the history and removes one appended
/// string from its response, while keeping a later one. Returns the get's position, or `None` if no
/// candidate was found.
pub(super) fn inject_lost_append(
    operations: &mut [Operation],
    random: &mut Random,
) -> Option<usize> {
    for _ in 0..1_000 {
        let half = operations.len() / 2;
        let position = half + random.gen_below(half);
        let Action::Get { value: Some(value) } = &operations[position].action else {
            continue;
        };
        let starts: Vec<usize> = (0..value.len()).filter(|&at| value[at] == b'x').collect();
        if starts.len() < 3 || operations[position].returned.is_none() {
            continue;
        }
        let piece = 1 + random.gen_below(starts.len() - 2);
        let (lost, rest) = value[starts[piece]..].split_at(starts[piece + 1] - starts[piece]);
        let time = |piece: &[u8]| {
            let appends = |operation: &&Operation| match &operation.action {
                Action::Append { value } => piece.starts_with(value),
                _ => false,
            };
            operations.iter().find(appends).expect("the piece should come from an append")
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

//! Generates random histories against a correct store, and corrupts them.

use crate::{Action, Operation};

/// A seeded RNG: `SplitMix64` (Steele, Lea and Flood, 2014).
pub(super) struct Random(u64);

impl Random {
    pub(super) fn new(seed: u64) -> Self {
        Self(seed.wrapping_mul(0xd134_2543_de82_ef95))
    }

    pub(super) fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    pub(super) fn gen_below(&mut self, end: usize) -> usize {
        let end = end as u64;
        usize::try_from(self.next() % end).expect("value should fit in usize")
    }

    pub(super) fn gen_bool_percent(&mut self, chance: usize) -> bool {
        self.gen_below(100) < chance
    }
}

/// Parameters for generating a random history.
pub(super) struct RandomHistory {
    pub(super) operations: usize,
    pub(super) clients: usize,
    pub(super) keys: usize,
    /// Number of distinct values to write. More values make the search easier.
    pub(super) values: usize,
    /// Percentage of operations that get no response.
    pub(super) lost: usize,
    /// Maximum time between two events.
    pub(super) max_pause: usize,
    /// Percentage of operations that are appends. The same percentage applies to deletes and to
    /// compare-and-sets. The rest are gets and puts.
    pub(super) others: usize,
}

/// The values to write in histories with few distinct values. They are chosen so that appending one
/// to another can produce a third.
const SMALL_VALUE_SET: [&str; 4] = ["0", "", "1", "01"];

/// A pending operation.
struct PendingOp {
    position: usize,
    applied: bool,
}

impl RandomHistory {
    /// Returns random parameters for a history of at most eight operations on one key, with few
    /// distinct values.
    pub(super) fn small(random: &mut Random) -> Self {
        Self {
            operations: 1 + random.gen_below(8),
            clients: 1 + random.gen_below(4),
            keys: 1,
            values: 1 + random.gen_below(SMALL_VALUE_SET.len()),
            lost: [0, 20, 50][random.gen_below(3)],
            max_pause: random.gen_below(3),
            others: [0, 10, 20][random.gen_below(3)],
        }
    }

    /// Generates a history of random clients against a correct store.
    pub(super) fn generate(&self, random: &mut Random) -> Vec<Operation> {
        let mut history: Vec<Operation> = Vec::new();
        let mut current: Vec<Option<Vec<u8>>> = vec![None; self.keys];
        let mut pending: Vec<Option<PendingOp>> = (0..self.clients).map(|_| None).collect();
        let mut abandoned: Vec<usize> = Vec::new();
        let mut keys: Vec<usize> = Vec::new();
        let mut now = 0;
        while history.len() < self.operations || pending.iter().any(Option::is_some) {
            now += random.gen_below(self.max_pause + 1) as u64;
            if !abandoned.is_empty() && random.gen_bool_percent(10) {
                let position = abandoned.swap_remove(random.gen_below(abandoned.len()));
                apply_to_value(&mut history[position], &mut current[keys[position]]);
            }
            let client = random.gen_below(self.clients);
            match pending[client].take() {
                None if history.len() < self.operations => {
                    let key = random.gen_below(self.keys);
                    history.push(self.random_operation(client, key, now, random));
                    keys.push(key);
                    pending[client] =
                        Some(PendingOp { position: history.len() - 1, applied: false });
                }
                None => {}
                Some(op) if !op.applied && random.gen_bool_percent(self.lost) => {
                    abandoned.push(op.position);
                }
                Some(op) if !op.applied => {
                    apply_to_value(&mut history[op.position], &mut current[keys[op.position]]);
                    pending[client] = Some(PendingOp { applied: true, ..op });
                }
                Some(op) => history[op.position].returned = Some(now),
            }
        }
        history
    }

    fn random_operation(
        &self,
        client: usize,
        key: usize,
        now: u64,
        random: &mut Random,
    ) -> Operation {
        let value = self.random_value(random);
        let others = self.others;
        let action = match random.gen_below(100) {
            roll if roll < others => Action::Append { value },
            roll if roll < 2 * others => Action::Delete,
            roll if roll < 3 * others => Action::CompareAndSet {
                expected: random.gen_bool_percent(80).then(|| self.random_value(random)),
                value,
                ok: false,
            },
            roll if roll < 50 + others => Action::Put { value },
            _ => Action::Get { value: None },
        };
        Operation {
            client: client as u64,
            key: format!("key {key}").into_bytes(),
            action,
            invoked: now,
            returned: None,
        }
    }

    fn random_value(&self, random: &mut Random) -> Vec<u8> {
        let number = random.gen_below(self.values);
        match SMALL_VALUE_SET.get(number) {
            Some(value) if self.values <= SMALL_VALUE_SET.len() => value.as_bytes().to_vec(),
            _ => number.to_string().into_bytes(),
        }
    }
}

/// Applies the operation to `current` and fills in its response.
pub(super) fn apply_to_value(operation: &mut Operation, current: &mut Option<Vec<u8>>) {
    match &mut operation.action {
        Action::Get { value } => value.clone_from(current),
        Action::Put { value } => *current = Some(value.clone()),
        Action::Append { value } => current.get_or_insert_default().extend_from_slice(value),
        Action::Delete => *current = None,
        Action::CompareAndSet { expected, value, ok } => {
            *ok = current == expected;
            if *ok {
                *current = Some(value.clone());
            }
        }
    }
}

/// Changes the response or the effect of one operation. The history stays well-formed but may no
/// longer be linearizable.
pub(super) fn inject_error(operations: &mut [Operation], random: &mut Random) {
    let others = [None, Some(""), Some("0"), Some("1"), Some("01"), Some("7")];
    let other = others[random.gen_below(others.len())];
    let other = other.map(|value| value.as_bytes().to_vec());
    let victim = random.gen_below(operations.len());
    let action = &mut operations[victim].action;
    match action {
        Action::Get { value } => *value = other,
        Action::CompareAndSet { ok, .. } if random.gen_bool_percent(50) => *ok = !*ok,
        Action::CompareAndSet { expected, .. } => *expected = other,
        Action::Put { value } | Action::Append { value } => {
            *value = other.unwrap_or_else(|| b"2".to_vec());
        }
        Action::Delete => *action = Action::Get { value: other },
    }
}

/// Generates up to seven operations with random responses.
pub(super) fn history_with_random_responses(random: &mut Random) -> Vec<Operation> {
    let random_history = RandomHistory {
        operations: 1 + random.gen_below(7),
        values: 1 + random.gen_below(SMALL_VALUE_SET.len()),
        others: 16,
        ..RandomHistory::small(random)
    };
    let mut operations = random_history.generate(random);
    for operation in &mut operations {
        let values = [None, Some(""), Some("0"), Some("1"), Some("01"), Some("11")];
        let value = values[random.gen_below(values.len())];
        match &mut operation.action {
            Action::Get { value: answer } => *answer = value.map(Into::into),
            Action::CompareAndSet { ok, .. } => *ok = random.gen_bool_percent(50),
            _ => {}
        }
    }
    operations
}

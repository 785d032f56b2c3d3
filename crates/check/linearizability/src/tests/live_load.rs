//! Tests the incremental checker with about 1,000 concurrent operations on one key.

use std::collections::VecDeque;

use super::live::clear_response_fields;
use super::random::{Random, apply_to_value};
use crate::{Action, LiveHistory, LiveVerdict, Operation};

/// Operations invoked per round. Each returns four rounds later.
const BURST: u64 = 250;

/// A correct store that executes operations in bursts.
struct Load {
    live: LiveHistory,
    random: Random,
    value: Option<Vec<u8>>,
    next_id: u64,
    /// The operations of the last rounds, oldest first. `Operation::client` holds the ID.
    rounds: VecDeque<Vec<Operation>>,
    /// Abandoned operations that have not taken effect yet.
    delayed: Vec<Operation>,
    read_percent: usize,
}

impl Load {
    fn new(is_fresh: bool, read_percent: usize) -> Self {
        Self {
            live: LiveHistory::new(is_fresh),
            random: Random::new(5),
            value: (!is_fresh).then(|| b"old".to_vec()),
            next_id: 0,
            rounds: VecDeque::from(vec![Vec::new(); 4]),
            delayed: Vec::new(),
            read_percent,
        }
    }

    /// Returns a get or a unique put, or occasionally a command that a user might enter.
    fn random_action(&mut self) -> Action {
        let value = b"x".to_vec();
        let cas = |expected| Action::CompareAndSet { expected, value: b"x".to_vec(), ok: true };
        match self.random.gen_below(5_000) {
            0 => Action::Delete,
            1 => Action::Append { value },
            2 => Action::Put { value },
            3 => cas(None),
            4 => cas(self.value.clone()),
            _ if self.random.gen_bool_percent(self.read_percent) => Action::Get { value: None },
            _ => Action::Put { value: self.next_id.to_string().into_bytes() },
        }
    }

    fn shuffle(&mut self, operations: &mut [Operation]) {
        for last in 1..operations.len() {
            operations.swap(last, self.random.gen_below(last + 1));
        }
    }

    /// Invokes one burst, executes an earlier one and completes the oldest. If `is_lost`, the new
    /// operations are abandoned and may take effect in any later round.
    fn run_round(&mut self, is_lost: bool) {
        let mut burst = Vec::new();
        for _ in 0..BURST {
            let (id, action) = (self.next_id, self.random_action());
            self.next_id += 1;
            self.live.invoke(id, b"k", clear_response_fields(&action));
            let operation = super::operation(id, action, 0, None);
            if is_lost {
                self.live.abandon(id);
                self.delayed.push(operation);
            } else {
                burst.push(operation);
            }
        }
        self.shuffle(&mut burst);
        self.rounds.push_back(burst);
        for operation in &mut self.rounds[2] {
            apply_to_value(operation, &mut self.value);
            if self.random.gen_below(200) == 0
                && let Some(mut late) = self.delayed.pop()
            {
                apply_to_value(&mut late, &mut self.value);
            }
        }
        let mut done = self.rounds.pop_front().unwrap_or_default();
        self.shuffle(&mut done);
        for operation in done {
            self.live.complete(operation.client, &operation.action);
        }
    }
}

#[test]
fn stays_decided_and_small_under_load() {
    for (is_fresh, read_percent) in [(true, 0), (true, 50), (false, 50), (true, 95)] {
        let mut load = Load::new(is_fresh, read_percent);
        for round in 0..60 {
            load.run_round((20..23).contains(&round));
            assert_eq!(load.live.verdict(), &LiveVerdict::Linearizable);
        }
        assert!(load.live.size() < 10_000, "{}", load.live.size());
        // Ambiguous reads may be skipped. An unknown initial value makes all early reads ambiguous.
        let expected = if is_fresh { 13_000 } else { 12_000 };
        let checked = load.live.checked_count();
        assert!(checked > expected, "only {checked} checked");
    }
}

#[test]
fn detects_stale_read_under_load() {
    let mut load = Load::new(true, 50);
    (0..20).for_each(|round| load.run_round(round == 10));
    let stale = Action::Get { value: load.value.clone() };
    (0..8).for_each(|_| load.run_round(false));
    load.live.invoke(u64::MAX, b"k", clear_response_fields(&stale));
    load.live.complete(u64::MAX, &stale);
    let LiveVerdict::Broken(unexplained) = load.live.verdict() else {
        panic!("expected a violation, got {:?}", load.live.verdict());
    };
    assert_eq!(unexplained.operation, u64::MAX);
    assert_eq!(unexplained.order.len(), 12);
}

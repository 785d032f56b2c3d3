//! Injects recorder and store errors into a correct history, one kind at a time.

use super::random::{Random, RandomHistory};
use super::{append, blocked, check_operations, delete, get, lost, put, swap};
use crate::{Operation, Verdict};

/// The client of the injected operations. All others have smaller numbers.
const OURS: u64 = 100;

/// Surrounds `plant` with 300 correct operations on each side, all on the same key. Returns the
/// history and the position of the first injected operation.
fn surround(plant: &[Operation], seed: u64) -> (Vec<Operation>, usize) {
    let random_history = RandomHistory {
        operations: 300,
        clients: 5,
        keys: 1,
        values: 20,
        lost: 0,
        pause_max: 3,
        others: 10,
    };
    let mut random = Random::new(seed);
    let mut operations = Vec::new();
    let mut now = 0;
    let mut first = 0;
    let before = random_history.tell(&mut random);
    // This delete makes the later operations independent of the key's earlier value.
    let mut after = vec![delete(OURS, 0, 1)];
    for mut operation in random_history.tell(&mut random) {
        operation.invoked += 2;
        operation.returned = operation.returned.map(|returned| returned + 2);
        after.push(operation);
    }
    for (number, part) in [&before, plant, &after].into_iter().enumerate() {
        if number == 1 {
            first = operations.len();
        }
        let begin = now;
        for operation in part {
            let mut operation = operation.clone();
            operation.key = b"k".to_vec();
            operation.invoked += begin;
            operation.returned = operation.returned.map(|returned| returned + begin);
            now = now.max(operation.returned.unwrap_or(0) + 1);
            operations.push(operation);
        }
    }
    (operations, first)
}

/// Asserts that `right` is linearizable and that operation `culprit` of `wrong` cannot be placed,
/// when each is embedded in a longer history.
fn caught(right: &[Operation], wrong: &[Operation], culprit: usize) {
    for seed in 0..20 {
        let (operations, _) = surround(right, seed);
        let verdict = check_operations(&operations).verdict;
        assert!(
            matches!(verdict, Verdict::Linearizable { .. }),
            "{verdict:?}"
        );
        let (operations, first) = surround(wrong, seed);
        let report = check_operations(&operations);
        assert_eq!(
            blocked(&report),
            Some((first + culprit, true)),
            "{report:?}"
        );
    }
}

#[test]
fn detects_stale_read() {
    let history = |seen| {
        [
            put(OURS, "a", 0, 1),
            put(OURS, "b", 2, 4),
            get(101, Some(seen), 5, 6),
        ]
    };
    caught(&history("b"), &history("a"), 2);
    // While the second write is pending, a read may return either value. Once a read has returned
    // the new value, the old one is stale.
    let history = |first, second| {
        [
            put(OURS, "a", 0, 1),
            put(OURS, "b", 2, 9),
            get(101, Some(first), 3, 4),
            get(102, Some(second), 5, 6),
        ]
    };
    caught(&history("a", "b"), &history("b", "a"), 3);
    caught(&history("a", "a"), &history("b", "a"), 3);
}

#[test]
fn detects_lost_write() {
    let history = |value| {
        [
            delete(OURS, 0, 1),
            put(OURS, "a", 2, 3),
            get(OURS, value, 4, 5),
        ]
    };
    caught(&history(Some("a")), &history(None), 2);
    // A write with an unknown outcome may be lost.
    let unknown = |value| {
        [
            delete(OURS, 0, 1),
            lost(put(OURS, "a", 2, 3)),
            get(OURS, value, 4, 5),
        ]
    };
    caught(&unknown(None), &history(None), 2);
    caught(&unknown(Some("a")), &history(None), 2);
}

#[test]
fn detects_duplicated_append() {
    let history = |value| {
        [
            put(OURS, "a", 0, 1),
            append(OURS, "b", 2, 3),
            get(OURS, Some(value), 4, 5),
        ]
    };
    caught(&history("ab"), &history("abb"), 2);
    caught(&history("ab"), &history("a"), 2);
    caught(&history("ab"), &history("ba"), 2);
    // Two concurrent appends can take effect in either order, but each only once.
    let history = |value| {
        [
            put(OURS, "a", 0, 1),
            append(OURS, "b", 2, 5),
            lost(append(101, "c", 2, 5)),
            get(OURS, Some(value), 6, 7),
        ]
    };
    caught(&history("acb"), &history("abbc"), 3);
    caught(&history("ab"), &history("ac"), 3);
}

#[test]
fn detects_value_never_written() {
    let history = |value| [put(OURS, "a", 0, 1), get(OURS, Some(value), 2, 3)];
    caught(&history("a"), &history("nowhere"), 1);
    // A value cannot be read before its write was sent.
    let history = |from| {
        [
            put(OURS, "a", 0, 1),
            get(OURS, Some("early"), 5, 6),
            put(101, "early", from, 20),
        ]
    };
    caught(&history(4), &history(7), 1);
}

#[test]
fn detects_wrong_compare_and_set_result() {
    let history = |expected, ok| {
        [
            put(OURS, "a", 0, 1),
            swap(OURS, (expected, "b"), ok, 2, 3),
            put(OURS, "c", 4, 5),
        ]
    };
    caught(&history(Some("a"), true), &history(Some("x"), true), 1);
    caught(&history(Some("x"), false), &history(Some("a"), false), 1);
    caught(&history(None, false), &history(None, true), 1);
    // A compare-and-set that failed changed nothing.
    let history = |ok, value| {
        [
            put(OURS, "a", 0, 1),
            swap(OURS, (Some(if ok { "a" } else { "x" }), "b"), ok, 2, 3),
            get(OURS, Some(value), 4, 5),
        ]
    };
    caught(&history(true, "b"), &history(false, "b"), 2);
    // Only one of two compare-and-sets with the same expected value can succeed.
    let both = |first, second| {
        [
            put(OURS, "a", 0, 1),
            swap(OURS, (Some("a"), "b"), first, 2, 5),
            swap(101, (Some("a"), "c"), second, 2, 6),
        ]
    };
    caught(&both(false, true), &both(true, true), 2);
    caught(&both(true, false), &both(false, false), 1);
}

#[test]
fn detects_resurrected_value() {
    let history = |value| {
        [
            put(OURS, "a", 0, 1),
            delete(OURS, 2, 3),
            get(101, value, 4, 5),
        ]
    };
    caught(&history(None), &history(Some("a")), 2);
    // A write without a response may take effect after the delete, but only once.
    let history = |last| {
        [
            lost(put(OURS, "a", 0, 1)),
            get(101, Some("a"), 2, 3),
            delete(101, 4, 5),
            get(101, last, 6, 7),
        ]
    };
    caught(&history(None), &history(Some("a")), 3);
}

#[test]
fn detects_misordered_timestamps() {
    let history = |invoked, returned| {
        [
            put(OURS, "a", 0, 1),
            put(101, "b", invoked, returned),
            get(OURS, Some("a"), 5, 6),
            get(OURS, Some("b"), 10, 11),
        ]
    };
    caught(&history(7, 8), &history(2, 3), 2);
    caught(&history(2, 5), &history(2, 4), 2);
}

#[test]
fn equal_timestamps_order_only_same_client() {
    let history = |client| [put(OURS, "a", 0, 5), get(client, None, 5, 9)];
    let began = |client| [&[delete(client, 0, 0)], &history(client)[..]].concat();
    assert!(blocked(&check_operations(&began(101))).is_none());
    assert_eq!(blocked(&check_operations(&began(OURS))), Some((2, true)));
}

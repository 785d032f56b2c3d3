//! Tests that the checker detects each kind of store bug or recording error when it is injected
//! into a correct history.

use super::random::{Random, RandomHistory};
use super::{
    append, cas, check_operations, delete, get, put, unplaceable_operation, without_response,
};
use crate::{Operation, Verdict};

/// The client of the injected operations. All generated clients have smaller IDs.
const INJECTED_CLIENT: u64 = 100;

/// Surrounds `injected` with 300 correct operations on each side, all on the same key. Returns the
/// history and the position of the first injected operation.
fn embed_in_history(injected: &[Operation], seed: u64) -> (Vec<Operation>, usize) {
    let random_history = RandomHistory {
        operations: 300,
        clients: 5,
        keys: 1,
        values: 20,
        lost: 0,
        max_pause: 3,
        others: 10,
    };
    let mut random = Random::new(seed);
    let mut operations = Vec::new();
    let mut now = 0;
    let mut first = 0;
    let before = random_history.generate(&mut random);
    // This delete makes the later operations independent of the key's earlier value.
    let mut after = vec![delete(INJECTED_CLIENT, 0, 1)];
    for mut operation in random_history.generate(&mut random) {
        operation.invoked += 2;
        operation.returned = operation.returned.map(|returned| returned + 2);
        after.push(operation);
    }
    for (number, part) in [&before, injected, &after].into_iter().enumerate() {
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

/// Asserts that `valid` is linearizable and that operation `culprit` of `invalid` cannot be placed,
/// when each is embedded in a longer history.
fn assert_detected(valid: &[Operation], invalid: &[Operation], culprit: usize) {
    for seed in 0..20 {
        let (operations, _) = embed_in_history(valid, seed);
        let verdict = check_operations(&operations).verdict;
        assert!(matches!(verdict, Verdict::Linearizable { .. }), "{verdict:?}");
        let (operations, first) = embed_in_history(invalid, seed);
        let report = check_operations(&operations);
        assert_eq!(unplaceable_operation(&report), Some((first + culprit, true)), "{report:?}");
    }
}

#[test]
fn detects_stale_read() {
    let history = |seen| {
        [
            put(INJECTED_CLIENT, "a", 0, 1),
            put(INJECTED_CLIENT, "b", 2, 4),
            get(101, Some(seen), 5, 6),
        ]
    };
    assert_detected(&history("b"), &history("a"), 2);
    // While the second write is pending, a read may return either value. Once a read has returned
    // the new value, the old one is stale.
    let history = |first, second| {
        [
            put(INJECTED_CLIENT, "a", 0, 1),
            put(INJECTED_CLIENT, "b", 2, 9),
            get(101, Some(first), 3, 4),
            get(102, Some(second), 5, 6),
        ]
    };
    assert_detected(&history("a", "b"), &history("b", "a"), 3);
    assert_detected(&history("a", "a"), &history("b", "a"), 3);
}

#[test]
fn detects_lost_write() {
    let history = |value| {
        [
            delete(INJECTED_CLIENT, 0, 1),
            put(INJECTED_CLIENT, "a", 2, 3),
            get(INJECTED_CLIENT, value, 4, 5),
        ]
    };
    assert_detected(&history(Some("a")), &history(None), 2);
    // A write with an unknown outcome may be lost.
    let unknown = |value| {
        [
            delete(INJECTED_CLIENT, 0, 1),
            without_response(put(INJECTED_CLIENT, "a", 2, 3)),
            get(INJECTED_CLIENT, value, 4, 5),
        ]
    };
    assert_detected(&unknown(None), &history(None), 2);
    assert_detected(&unknown(Some("a")), &history(None), 2);
}

#[test]
fn detects_duplicated_append() {
    let history = |value| {
        [
            put(INJECTED_CLIENT, "a", 0, 1),
            append(INJECTED_CLIENT, "b", 2, 3),
            get(INJECTED_CLIENT, Some(value), 4, 5),
        ]
    };
    assert_detected(&history("ab"), &history("abb"), 2);
    assert_detected(&history("ab"), &history("a"), 2);
    assert_detected(&history("ab"), &history("ba"), 2);
    // Two concurrent appends can take effect in either order, but each only once.
    let history = |value| {
        [
            put(INJECTED_CLIENT, "a", 0, 1),
            append(INJECTED_CLIENT, "b", 2, 5),
            without_response(append(101, "c", 2, 5)),
            get(INJECTED_CLIENT, Some(value), 6, 7),
        ]
    };
    assert_detected(&history("acb"), &history("abbc"), 3);
    assert_detected(&history("ab"), &history("ac"), 3);
}

#[test]
fn detects_value_never_written() {
    let history =
        |value| [put(INJECTED_CLIENT, "a", 0, 1), get(INJECTED_CLIENT, Some(value), 2, 3)];
    assert_detected(&history("a"), &history("nowhere"), 1);
    // A value cannot be read before its write was sent.
    let history = |from| {
        [
            put(INJECTED_CLIENT, "a", 0, 1),
            get(INJECTED_CLIENT, Some("early"), 5, 6),
            put(101, "early", from, 20),
        ]
    };
    assert_detected(&history(4), &history(7), 1);
}

#[test]
fn detects_wrong_compare_and_set_result() {
    let history = |expected, ok| {
        [
            put(INJECTED_CLIENT, "a", 0, 1),
            cas(INJECTED_CLIENT, (expected, "b"), ok, 2, 3),
            put(INJECTED_CLIENT, "c", 4, 5),
        ]
    };
    assert_detected(&history(Some("a"), true), &history(Some("x"), true), 1);
    assert_detected(&history(Some("x"), false), &history(Some("a"), false), 1);
    assert_detected(&history(None, false), &history(None, true), 1);
    // A compare-and-set that failed changed nothing.
    let history = |ok, value| {
        [
            put(INJECTED_CLIENT, "a", 0, 1),
            cas(INJECTED_CLIENT, (Some(if ok { "a" } else { "x" }), "b"), ok, 2, 3),
            get(INJECTED_CLIENT, Some(value), 4, 5),
        ]
    };
    assert_detected(&history(true, "b"), &history(false, "b"), 2);
    // Only one of two compare-and-sets with the same expected value can succeed.
    let both = |first, second| {
        [
            put(INJECTED_CLIENT, "a", 0, 1),
            cas(INJECTED_CLIENT, (Some("a"), "b"), first, 2, 5),
            cas(101, (Some("a"), "c"), second, 2, 6),
        ]
    };
    assert_detected(&both(false, true), &both(true, true), 2);
    assert_detected(&both(true, false), &both(false, false), 1);
}

#[test]
fn detects_read_of_deleted_value() {
    let history = |value| {
        [put(INJECTED_CLIENT, "a", 0, 1), delete(INJECTED_CLIENT, 2, 3), get(101, value, 4, 5)]
    };
    assert_detected(&history(None), &history(Some("a")), 2);
    // A write without a response may take effect after the delete, but only once.
    let history = |last| {
        [
            without_response(put(INJECTED_CLIENT, "a", 0, 1)),
            get(101, Some("a"), 2, 3),
            delete(101, 4, 5),
            get(101, last, 6, 7),
        ]
    };
    assert_detected(&history(None), &history(Some("a")), 3);
}

#[test]
fn detects_read_that_contradicts_real_time_order() {
    let history = |invoked, returned| {
        [
            put(INJECTED_CLIENT, "a", 0, 1),
            put(101, "b", invoked, returned),
            get(INJECTED_CLIENT, Some("a"), 5, 6),
            get(INJECTED_CLIENT, Some("b"), 10, 11),
        ]
    };
    assert_detected(&history(7, 8), &history(2, 3), 2);
    assert_detected(&history(2, 5), &history(2, 4), 2);
}

#[test]
fn equal_timestamps_imply_order_only_within_one_client() {
    let history = |client| [put(INJECTED_CLIENT, "a", 0, 5), get(client, None, 5, 9)];
    let after_delete = |client| [&[delete(client, 0, 0)], &history(client)[..]].concat();
    assert!(unplaceable_operation(&check_operations(&after_delete(101))).is_none());
    assert_eq!(
        unplaceable_operation(&check_operations(&after_delete(INJECTED_CLIENT))),
        Some((2, true))
    );
}

//! Tests of history validation and verdict contents.

use super::brute::replay;
use super::{append, check_operations, delete, get, lost, operation, put, swap};
use crate::{Action, Budget, History, HistoryError, KeyOrder, Operation, Verdict, check};

#[test]
fn empty_history_is_linearizable() {
    let report = check_operations(&[]);
    let witness = Vec::new();
    assert_eq!(report.verdict, Verdict::Linearizable { witness });
    assert_eq!((report.steps, report.remembered), (0, 0));
}

#[test]
fn rejects_overlapping_operations_of_one_client() {
    let error = |operations: &[_]| History::new(operations.to_vec()).expect_err("no history");
    let overlap = error(&[put(2, "a", 0, 9), put(1, "b", 7, 9), put(1, "a", 5, 8)]);
    let wanted = HistoryError::Overlap {
        client: 1,
        operation: 1,
        earlier: 2,
        invoked: 7,
        busy: 8,
    };
    assert_eq!(overlap, wanted);
    let twice = error(&[put(1, "a", 5, 8), put(1, "a", 5, 8)]);
    assert!(matches!(twice, HistoryError::Overlap { operation: 1, .. }));
    let late = error(&[put(1, "a", 5, 8), lost(put(1, "a", 7, 0))]);
    assert!(matches!(late, HistoryError::Overlap { operation: 1, .. }));
}

#[test]
fn client_may_continue_after_timeout_or_at_return() {
    let operations = [
        put(1, "c", 9, 9),
        lost(put(1, "a", 3, 0)),
        put(1, "b", 3, 5),
        get(1, Some("a"), 5, 9),
        get(1, Some("c"), 9, 9),
    ];
    assert!(matches!(
        check_operations(&operations).verdict,
        Verdict::Linearizable { .. }
    ));
}

#[test]
fn rejects_return_before_invocation() {
    let error = History::new(vec![put(1, "a", 0, 1), put(2, "b", 5, 4)]).expect_err("no history");
    assert!(matches!(
        error,
        HistoryError::ReturnedFirst { operation: 1, .. }
    ));
    let words = "it returned at 4, before it was invoked at 5";
    assert_eq!(error.to_string(), words);
}

#[test]
fn witness_has_one_order_per_key() {
    let mut operations = vec![
        put(1, "1", 0, 1),
        put(1, "2", 2, 3),
        get(2, Some("1"), 0, 9),
    ];
    operations[1].key = b"a".to_vec();
    let Verdict::Linearizable { witness } = check_operations(&operations).verdict else {
        panic!("it is linearizable");
    };
    let order = |key: &[u8], order: &[usize]| KeyOrder {
        key: key.to_vec(),
        order: order.to_vec(),
    };
    assert_eq!(witness, [order(b"a", &[1]), order(b"k", &[0, 2])]);
}

#[test]
fn longest_prefix_includes_all_earlier_returns() {
    let operations = [
        put(1, "a", 0, 10),
        put(2, "b", 0, 20),
        get(3, Some("b"), 1, 5),
        get(3, Some("a"), 6, 11),
        get(4, Some("b"), 12, 15),
        put(5, "z", 13, 30),
    ];
    let Verdict::NotLinearizable {
        key,
        prefix,
        blocked,
        longest,
    } = check_operations(&operations).verdict
    else {
        panic!("b was seen, then a, then b again");
    };
    assert_eq!((key.as_slice(), blocked, longest), (&b"k"[..], 4, true));
    assert_eq!(prefix, [1, 2, 0, 3]);
    replay(&operations, &prefix, |position| {
        [0, 2, 3].contains(&position)
    });
}

#[test]
fn pending_operation_must_match_later_response() {
    // The compare-and-set's later response shows that it failed, so the get cannot have read its
    // value.
    let operations = [
        put(1, "a", 0, 1),
        swap(2, (Some("x"), "b"), false, 2, 9),
        get(3, Some("b"), 3, 4),
    ];
    let Verdict::NotLinearizable { blocked, .. } = check_operations(&operations).verdict else {
        panic!("nobody put b");
    };
    assert_eq!(blocked, 2);
}

#[test]
fn response_of_unknown_outcome_is_ignored() {
    let asked = Action::CompareAndSet {
        expected: None,
        value: b"a".to_vec(),
        ok: false,
    };
    let answer = |value| {
        let nonsense = lost(get(3, Some("nonsense"), 0, 0));
        let asked = operation(1, asked.clone(), 0, None);
        check_operations(&[nonsense, asked, get(2, value, 5, 6)]).verdict
    };
    for value in [None, Some("a")] {
        assert!(matches!(answer(value), Verdict::Linearizable { .. }));
    }
    assert!(matches!(answer(Some("b")), Verdict::NotLinearizable { .. }));
}

#[test]
fn prefix_is_not_longest_if_budget_runs_out() {
    let mut operations = vec![put(0, "start", 0, 1)];
    for number in 0..200 {
        let at = 10 * number;
        operations.push(put(1, &number.to_string(), 10 + at, 12 + at));
        operations.push(get(1, Some(&number.to_string()), 13 + at, 15 + at));
    }
    operations.push(get(1, Some("nobody"), 5_000, 5_001));
    operations.push(delete(1, 5_002, 5_003));
    let history = History::new(operations).expect("a history");
    let short = Budget {
        steps: 1_000,
        remembered: 100,
    };
    let Verdict::NotLinearizable {
        blocked, longest, ..
    } = check(&history, short).verdict
    else {
        panic!("nobody put it");
    };
    assert!(!longest && blocked >= 401, "{blocked}");
    let Verdict::NotLinearizable {
        blocked, longest, ..
    } = check(&history, Budget::default()).verdict
    else {
        panic!("nobody put it");
    };
    assert!(longest && blocked == 401, "{blocked}");
}

#[test]
fn simultaneous_zero_duration_calls_are_unordered() {
    let read = get(1, Some("a"), 5, 5);
    let write = put(1, "a", 5, 5);
    let fine = |operations: &[Operation]| {
        matches!(
            check_operations(operations).verdict,
            Verdict::Linearizable { .. }
        )
    };
    assert!(fine(&[read.clone(), write.clone()]));
    assert!(fine(&[write.clone(), read.clone()]));
    // A longer operation comes before the instantaneous ones if it ended at their instant, and
    // after them if it began then.
    let before = [put(1, "b", 0, 5), read.clone()];
    assert!(!fine(&before) && fine(&[&before[..], std::slice::from_ref(&write)].concat()));
    let after = [get(1, None, 5, 9), write, read];
    assert!(!fine(&after) && fine(&after[1..]));
}

#[test]
fn missing_key_can_equal_empty_value() {
    let operations = |first, last| {
        [
            get(1, first, 0, 1),
            append(1, "", 2, 3),
            swap(1, (None, "a"), true, 4, 5),
            delete(1, 6, 7),
            swap(1, (Some(""), ""), true, 8, 9),
            get(1, last, 10, 11),
        ]
    };
    for first in [None, Some("")] {
        for last in [None, Some("")] {
            let history = History::new(operations(first, last).to_vec()).expect("a history");
            let strict = check(&history, Budget::default()).verdict;
            assert!(matches!(strict, Verdict::NotLinearizable { .. }));
            let verdict = check(&history.with_absent_as_empty(true), Budget::default()).verdict;
            assert!(matches!(verdict, Verdict::Linearizable { .. }));
        }
    }
}

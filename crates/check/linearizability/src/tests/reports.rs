//! Tests of history validation and verdict contents.

use super::brute::assert_valid_order;
use super::{append, cas, check_operations, delete, get, operation, put, without_response};
use crate::{Action, Budget, History, HistoryError, KeyOrder, Operation, Verdict, check};

#[test]
fn empty_history_is_linearizable() {
    let report = check_operations(&[]);
    let witness = Vec::new();
    assert_eq!(report.verdict, Verdict::Linearizable { witness });
    assert_eq!((report.steps, report.cache_size), (0, 0));
}

#[test]
fn rejects_overlapping_operations_of_one_client() {
    let error = |operations: &[_]| History::new(operations.to_vec()).expect_err("must fail");
    let overlap = error(&[put(2, "a", 0, 9), put(1, "b", 7, 9), put(1, "a", 5, 8)]);
    let expected = HistoryError::Overlap {
        client: 1,
        operation: 1,
        earlier: 2,
        invoked: 7,
        earlier_returned: 8,
    };
    assert_eq!(overlap, expected);
    let twice = error(&[put(1, "a", 5, 8), put(1, "a", 5, 8)]);
    assert!(matches!(twice, HistoryError::Overlap { operation: 1, .. }));
    let late = error(&[put(1, "a", 5, 8), without_response(put(1, "a", 7, 0))]);
    assert!(matches!(late, HistoryError::Overlap { operation: 1, .. }));
}

#[test]
fn client_may_start_operation_once_previous_returns_or_times_out() {
    let operations = [
        put(1, "c", 9, 9),
        without_response(put(1, "a", 3, 0)),
        put(1, "b", 3, 5),
        get(1, Some("a"), 5, 9),
        get(1, Some("c"), 9, 9),
    ];
    assert!(matches!(check_operations(&operations).verdict, Verdict::Linearizable { .. }));
}

#[test]
fn rejects_return_before_invocation() {
    let error = History::new(vec![put(1, "a", 0, 1), put(2, "b", 5, 4)]).expect_err("must fail");
    assert!(matches!(error, HistoryError::ReturnedBeforeInvoked { operation: 1, .. }));
    let expected = "operation returned at 4 but was invoked at 5";
    assert_eq!(error.to_string(), expected);
}

#[test]
fn linearizable_verdict_has_one_order_per_key() {
    let mut operations = vec![put(1, "1", 0, 1), put(1, "2", 2, 3), get(2, Some("1"), 0, 9)];
    operations[1].key = b"a".to_vec();
    let Verdict::Linearizable { witness } = check_operations(&operations).verdict else {
        panic!("expected a linearizable history");
    };
    let order = |key: &[u8], order: &[usize]| KeyOrder { key: key.to_vec(), order: order.to_vec() };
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
    let Verdict::NotLinearizable { key, prefix, blocked, longest } =
        check_operations(&operations).verdict
    else {
        panic!("reading b, a, b should be a violation");
    };
    assert_eq!((key.as_slice(), blocked, longest), (&b"k"[..], 4, true));
    assert_eq!(prefix, [1, 2, 0, 3]);
    assert_valid_order(&operations, &prefix, |position| [0, 2, 3].contains(&position));
}

#[test]
fn pending_operation_must_match_later_response() {
    // The compare-and-set's later response shows that it failed, so the get cannot have read its
    // value.
    let operations =
        [put(1, "a", 0, 1), cas(2, (Some("x"), "b"), false, 2, 9), get(3, Some("b"), 3, 4)];
    let Verdict::NotLinearizable { blocked, .. } = check_operations(&operations).verdict else {
        panic!("reading b should be a violation");
    };
    assert_eq!(blocked, 2);
}

#[test]
fn result_field_is_ignored_if_operation_never_returned() {
    let request = Action::CompareAndSet { expected: None, value: b"a".to_vec(), ok: false };
    let verdict_for = |value| {
        let nonsense = without_response(get(3, Some("nonsense"), 0, 0));
        let request = operation(1, request.clone(), 0, None);
        check_operations(&[nonsense, request, get(2, value, 5, 6)]).verdict
    };
    for value in [None, Some("a")] {
        assert!(matches!(verdict_for(value), Verdict::Linearizable { .. }));
    }
    assert!(matches!(verdict_for(Some("b")), Verdict::NotLinearizable { .. }));
}

#[test]
fn prefix_is_not_marked_longest_if_budget_runs_out() {
    let mut operations = vec![put(0, "start", 0, 1)];
    for number in 0..200 {
        let at = 10 * number;
        operations.push(put(1, &number.to_string(), 10 + at, 12 + at));
        operations.push(get(1, Some(&number.to_string()), 13 + at, 15 + at));
    }
    operations.push(get(1, Some("unwritten"), 5_000, 5_001));
    operations.push(delete(1, 5_002, 5_003));
    let history = History::new(operations).expect("history should be valid");
    let short = Budget { steps: 1_000, cache_size: 100 };
    let Verdict::NotLinearizable { blocked, longest, .. } = check(&history, short).verdict else {
        panic!("reading an unwritten value should be a violation");
    };
    assert!(!longest && blocked >= 401, "{blocked}");
    let Verdict::NotLinearizable { blocked, longest, .. } =
        check(&history, Budget::default()).verdict
    else {
        panic!("reading an unwritten value should be a violation");
    };
    assert!(longest && blocked == 401, "{blocked}");
}

#[test]
fn simultaneous_zero_duration_calls_are_unordered() {
    let read = get(1, Some("a"), 5, 5);
    let write = put(1, "a", 5, 5);
    let is_ok = |operations: &[Operation]| {
        matches!(check_operations(operations).verdict, Verdict::Linearizable { .. })
    };
    assert!(is_ok(&[read.clone(), write.clone()]));
    assert!(is_ok(&[write.clone(), read.clone()]));
    // An operation with a nonzero duration precedes the zero-duration operations at its return
    // time, and follows those at its invocation time.
    let before = [put(1, "b", 0, 5), read.clone()];
    assert!(!is_ok(&before) && is_ok(&[&before[..], std::slice::from_ref(&write)].concat()));
    let after = [get(1, None, 5, 9), write, read];
    assert!(!is_ok(&after) && is_ok(&after[1..]));
}

#[test]
fn absent_as_empty_treats_missing_key_as_empty_value() {
    let operations = |first, last| {
        [
            get(1, first, 0, 1),
            append(1, "", 2, 3),
            cas(1, (None, "a"), true, 4, 5),
            delete(1, 6, 7),
            cas(1, (Some(""), ""), true, 8, 9),
            get(1, last, 10, 11),
        ]
    };
    for first in [None, Some("")] {
        for last in [None, Some("")] {
            let history =
                History::new(operations(first, last).to_vec()).expect("history should be valid");
            let strict = check(&history, Budget::default()).verdict;
            assert!(matches!(strict, Verdict::NotLinearizable { .. }));
            let verdict = check(&history.with_absent_as_empty(true), Budget::default()).verdict;
            assert!(matches!(verdict, Verdict::Linearizable { .. }));
        }
    }
}

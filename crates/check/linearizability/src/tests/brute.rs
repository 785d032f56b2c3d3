//! A brute-force reference checker that tries every order consistent with real time. It shares no
//! code with the search.

use std::collections::BTreeMap;

use super::check_operations;
use super::random::{Random, RandomHistory, inject_error};
use crate::key_checker::Usage;
use crate::problem::Problem;
use crate::search::{SearchResult, Strategy, search_with_strategies};
use crate::{Action, Budget, History, Operation, Verdict, check};

/// The sort key for one client's operations. Two zero-duration operations at the same instant have
/// equal keys, since their order is unknown.
fn sort_key(operation: &Operation) -> (u64, Option<u64>) {
    (operation.invoked, operation.returned)
}

fn must_precede(operations: &[Operation], first: usize, second: usize) -> bool {
    let (a, b) = (&operations[first], &operations[second]);
    let Some(returned) = a.returned else {
        return false;
    };
    let same_client = a.client == b.client && returned == b.invoked && sort_key(a) < sort_key(b);
    returned < b.invoked || same_client
}

/// Returns the key's value after the operation, or `None` if its response contradicts `current`.
fn apply_operation(operation: &Operation, current: Option<&[u8]>) -> Option<Option<Vec<u8>>> {
    let known = operation.returned.is_some();
    let same = || Some(current.map(<[u8]>::to_vec));
    match &operation.action {
        Action::Get { value } if known && value.as_deref() != current => None,
        Action::Get { .. } => same(),
        Action::Put { value } => Some(Some(value.clone())),
        Action::Append { value } => Some(Some([current.unwrap_or_default(), value].concat())),
        Action::Delete => Some(None),
        Action::CompareAndSet { expected, value, ok } => {
            let found = expected.as_deref() == current;
            match (known && found != *ok, found) {
                (true, _) => None,
                (false, true) => Some(Some(value.clone())),
                (false, false) => same(),
            }
        }
    }
}

/// Whether a linearization exists that contains every operation marked in `required`. It may also
/// contain any of the other operations.
fn has_valid_order(
    operations: &[Operation],
    required: &[bool],
    placed: &mut [bool],
    current: Option<&[u8]>,
) -> bool {
    let all = || 0..operations.len();
    if all().all(|position| placed[position] || !required[position]) {
        return true;
    }
    all().any(|position| {
        let is_blocked =
            all().any(|other| !placed[other] && must_precede(operations, other, position));
        if placed[position] || is_blocked {
            return false;
        }
        let Some(next) = apply_operation(&operations[position], current) else {
            return false;
        };
        placed[position] = true;
        let found = has_valid_order(operations, required, placed, next.as_deref());
        placed[position] = false;
        found
    })
}

/// Returns the positions of the completed operations in return order.
fn return_order(operations: &[Operation]) -> Vec<usize> {
    let known = |position: &usize| operations[*position].returned.is_some();
    let mut returns: Vec<usize> = (0..operations.len()).filter(known).collect();
    let order = |&position: &usize| {
        let operation = &operations[position];
        (operation.returned, operation.invoked, position)
    };
    returns.sort_by_key(order);
    returns
}

/// Whether the first `cut` returns of one key are linearizable.
fn is_prefix_linearizable(operations: &[Operation], cut: usize) -> bool {
    let mut required = vec![false; operations.len()];
    for &position in &return_order(operations)[..cut] {
        required[position] = true;
    }
    let mut placed = vec![false; operations.len()];
    has_valid_order(operations, &required, &mut placed, None)
}

/// Whether a history of one key is linearizable.
pub(super) fn is_linearizable(operations: &[Operation]) -> bool {
    is_prefix_linearizable(operations, return_order(operations).len())
}

/// Returns the position of the first operation that cannot be linearized.
fn first_violation(operations: &[Operation]) -> usize {
    let returns = return_order(operations);
    let fails = |cut: &usize| !is_prefix_linearizable(operations, *cut);
    let cut = (1..=returns.len()).find(fails).expect("some cut should be non-linearizable");
    returns[cut - 1]
}

/// Panics unless `order` is a valid single-key linearization with all `required` operations.
pub(super) fn assert_valid_order(
    operations: &[Operation],
    order: &[usize],
    required: impl Fn(usize) -> bool,
) {
    let mut index_of = BTreeMap::new();
    let mut current: Option<Vec<u8>> = None;
    for (number, &position) in order.iter().enumerate() {
        assert_eq!(index_of.insert(position, number), None, "{position} appears twice");
        current = apply_operation(&operations[position], current.as_deref())
            .expect("response should match the key's value");
    }
    for position in 0..operations.len() {
        let placed = index_of.get(&position);
        assert!(placed.is_some() || !required(position), "{position} is missing");
        for other in 0..operations.len() {
            if must_precede(operations, other, position) && placed.is_some() {
                let first = index_of.get(&other);
                assert!(first.is_some() && first < placed, "{other} must precede {position}");
            }
        }
    }
}

/// Asserts that the checker's verdict on a single-key history matches the brute-force result.
fn assert_matches_brute_force(operations: &[Operation], linearizable: bool) {
    match check_operations(operations).verdict {
        Verdict::Linearizable { witness } => {
            assert!(linearizable, "{operations:?}");
            assert!(witness.len() <= 1);
            for key in &witness {
                assert_valid_order(operations, &key.order, |position| {
                    operations[position].returned.is_some()
                });
            }
        }
        Verdict::NotLinearizable { prefix, blocked, longest, .. } => {
            assert!(!linearizable && longest, "{operations:?}");
            let expected = first_violation(operations);
            assert_eq!(blocked, expected, "{operations:?}");
            let returns = return_order(operations);
            let cut = returns.iter().position(|&position| position == blocked);
            let before = &returns[..cut.expect("blocked operation should have returned")];
            assert_valid_order(operations, &prefix, |position| before.contains(&position));
        }
        Verdict::Unknown { .. } => panic!("no verdict for a small history: {operations:?}"),
    }
}

/// Asserts that the checker agrees with brute force on `count` linearizable and `count`
/// non-linearizable histories, generated from the seeds after `seed`.
fn compare_with_brute_force(count: u32, mut seed: u64) {
    let (mut valid, mut invalid, mut open, mut ties) = (0, 0, 0, 0);
    while valid < count || invalid < count {
        seed += 1;
        let mut random = Random::new(seed);
        let mut operations = RandomHistory::small(&mut random).generate(&mut random);
        if valid < count {
            assert!(is_linearizable(&operations), "{operations:?}");
            assert_matches_brute_force(&operations, true);
            valid += 1;
        }
        for _ in 0..8 {
            inject_error(&mut operations, &mut random);
            if invalid < count && !is_linearizable(&operations) {
                assert_matches_brute_force(&operations, false);
                invalid += 1;
                break;
            }
        }
        let unknown = |operation: &Operation| operation.returned.is_none();
        open += u32::from(operations.iter().any(unknown));
        let tied = |a: &Operation| operations.iter().any(|b| a.returned == Some(b.invoked));
        ties += u32::from(operations.iter().any(tied));
    }
    assert!(open > count / 5 * 2, "{open} histories have unknown outcomes");
    assert!(ties > count / 5 * 2, "only {ties} histories have ties");
}

#[test]
fn verdict_matches_brute_force() {
    compare_with_brute_force(10_000, 0);
}

#[test]
fn each_strategy_matches_brute_force() {
    for seed in 0..20_000 {
        let mut random = Random::new(2 << 40 | seed);
        let operations = super::random::history_with_random_responses(&mut random);
        let history = History::new(operations.clone()).expect("history should be valid");
        let (_, all) = history.keys().next().expect("history should have one key");
        let returns = Problem::return_order(&history, all);
        let problem = Problem::new(&history, all, &returns, returns.len());
        for strategy in [Strategy::DepthFirst, Strategy::BreadthFirst] {
            let found = search_with_strategies(
                &[strategy],
                &problem,
                Budget::default(),
                &mut Usage::default(),
            );
            match found {
                SearchResult::Order(order) => assert_valid_order(&operations, &order, |position| {
                    operations[position].returned.is_some()
                }),
                SearchResult::NoOrder { failing_cut, .. } => assert!(
                    !is_prefix_linearizable(&operations, failing_cut),
                    "{strategy:?} wrongly rejected {operations:?}"
                ),
                SearchResult::OutOfBudget { .. } => {
                    panic!("no verdict for a small history: {operations:?}")
                }
            }
        }
    }
}

#[test]
fn verdict_matches_brute_force_on_random_responses() {
    let (mut valid, mut invalid) = (0, 0);
    for seed in 0..40_000 {
        let mut random = Random::new(1 << 40 | seed);
        let operations = super::random::history_with_random_responses(&mut random);
        let linearizable = is_linearizable(&operations);
        assert_matches_brute_force(&operations, linearizable);
        valid += u32::from(linearizable);
        invalid += u32::from(!linearizable);
    }
    assert!(valid > 5_000 && invalid > 5_000, "{valid} valid, {invalid} invalid");
}

/// Rewrites a history so that a missing key is represented by the empty value.
fn replace_missing_with_empty(operations: &[Operation]) -> Vec<Operation> {
    let mut operations = operations.to_vec();
    for Operation { action, .. } in &mut operations {
        match action {
            Action::Get { value: current } | Action::CompareAndSet { expected: current, .. } => {
                current.get_or_insert_default();
            }
            Action::Delete => *action = Action::Put { value: Vec::new() },
            Action::Put { .. } | Action::Append { .. } => {}
        }
    }
    operations
}

#[test]
fn missing_key_as_empty_matches_brute_force() {
    let (mut valid, mut invalid) = (0, 0);
    for seed in 0..20_000 {
        let operations =
            super::random::history_with_random_responses(&mut Random::new(1 << 41 | seed));
        let required: Vec<bool> =
            operations.iter().map(|operation| operation.returned.is_some()).collect();
        let mut placed = vec![false; operations.len()];
        let plain = replace_missing_with_empty(&operations);
        let linearizable = has_valid_order(&plain, &required, &mut placed, Some(&[]));
        let history = History::new(operations).expect("history should be valid");
        let history = history.with_absent_as_empty(true);
        let verdict = check(&history, Budget::default()).verdict;
        let actual = matches!(verdict, Verdict::Linearizable { .. });
        assert_eq!(actual, linearizable, "{:?}", history.operations());
        valid += u32::from(linearizable);
        invalid += u32::from(!linearizable);
    }
    assert!(valid > 2_000 && invalid > 2_000, "{valid} valid, {invalid} invalid");
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn verdict_matches_brute_force_on_many_seeds() {
        compare_with_brute_force(40_000, 1 << 32);
    }
}

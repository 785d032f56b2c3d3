//! A brute-force reference checker that tries every order consistent with real time. It shares no
//! code with the search.

use std::collections::BTreeMap;

use super::check_operations;
use super::random::{Random, RandomHistory, plant};
use crate::key_checker::Usage;
use crate::problem::Problem;
use crate::search::{Found, Strategy, search_in};
use crate::{Action, Budget, History, Operation, Verdict, check};

/// The sort key for one client's operations. Two zero-duration operations at the same instant have
/// equal keys, since their order is unknown.
fn rank(operation: &Operation) -> (u64, Option<u64>) {
    (operation.invoked, operation.returned)
}

fn comes_before(operations: &[Operation], first: usize, second: usize) -> bool {
    let (a, b) = (&operations[first], &operations[second]);
    let Some(returned) = a.returned else {
        return false;
    };
    let same_client = a.client == b.client && returned == b.invoked && rank(a) < rank(b);
    returned < b.invoked || same_client
}

/// Returns the key's value after the operation, or `None` if its response contradicts `held`.
fn effect(operation: &Operation, held: Option<&[u8]>) -> Option<Option<Vec<u8>>> {
    let known = operation.returned.is_some();
    let same = || Some(held.map(<[u8]>::to_vec));
    match &operation.action {
        Action::Get { value } if known && value.as_deref() != held => None,
        Action::Get { .. } => same(),
        Action::Put { value } => Some(Some(value.clone())),
        Action::Append { value } => Some(Some([held.unwrap_or_default(), value].concat())),
        Action::Delete => Some(None),
        Action::CompareAndSet {
            expected,
            value,
            ok,
        } => {
            let found = expected.as_deref() == held;
            match (known && found != *ok, found) {
                (true, _) => None,
                (false, true) => Some(Some(value.clone())),
                (false, false) => same(),
            }
        }
    }
}

/// Whether there is an order of all operations in `must` and any of the others.
fn can_be_ordered(
    operations: &[Operation],
    must: &[bool],
    placed: &mut [bool],
    held: Option<&[u8]>,
) -> bool {
    let all = || 0..operations.len();
    if all().all(|position| placed[position] || !must[position]) {
        return true;
    }
    all().any(|position| {
        let waits = all().any(|other| !placed[other] && comes_before(operations, other, position));
        if placed[position] || waits {
            return false;
        }
        let Some(next) = effect(&operations[position], held) else {
            return false;
        };
        placed[position] = true;
        let found = can_be_ordered(operations, must, placed, next.as_deref());
        placed[position] = false;
        found
    })
}

/// Returns the positions of the completed operations in return order.
fn returns(operations: &[Operation]) -> Vec<usize> {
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
fn cut_can_be_ordered(operations: &[Operation], cut: usize) -> bool {
    let mut must = vec![false; operations.len()];
    for &position in &returns(operations)[..cut] {
        must[position] = true;
    }
    let mut placed = vec![false; operations.len()];
    can_be_ordered(operations, &must, &mut placed, None)
}

/// Whether a history of one key is linearizable.
pub(super) fn is_linearizable(operations: &[Operation]) -> bool {
    cut_can_be_ordered(operations, returns(operations).len())
}

/// Returns the position of the first operation that cannot be linearized.
fn first_break(operations: &[Operation]) -> usize {
    let returns = returns(operations);
    let breaks = |cut: &usize| !cut_can_be_ordered(operations, *cut);
    let cut = (1..=returns.len()).find(breaks).expect("some cut breaks");
    returns[cut - 1]
}

/// Panics unless `order` is a valid single-key linearization that includes everything in `must`.
pub(super) fn replay(operations: &[Operation], order: &[usize], must: impl Fn(usize) -> bool) {
    let mut turn = BTreeMap::new();
    let mut held: Option<Vec<u8>> = None;
    for (number, &position) in order.iter().enumerate() {
        assert_eq!(turn.insert(position, number), None, "{position} comes once");
        held = effect(&operations[position], held.as_deref()).expect("the answer fits");
    }
    for position in 0..operations.len() {
        let placed = turn.get(&position);
        assert!(placed.is_some() || !must(position), "{position} is missing");
        for other in 0..operations.len() {
            if comes_before(operations, other, position) && placed.is_some() {
                let first = turn.get(&other);
                assert!(
                    first.is_some() && first < placed,
                    "{other}, then {position}"
                );
            }
        }
    }
}

/// Compares the verdict on a history of one key with brute force.
fn agrees(operations: &[Operation], linearizable: bool) {
    match check_operations(operations).verdict {
        Verdict::Linearizable { witness } => {
            assert!(linearizable, "{operations:?}");
            assert!(witness.len() <= 1);
            for key in &witness {
                replay(operations, &key.order, |position| {
                    operations[position].returned.is_some()
                });
            }
        }
        Verdict::NotLinearizable {
            prefix,
            blocked,
            longest,
            ..
        } => {
            assert!(!linearizable && longest, "{operations:?}");
            let wanted = first_break(operations);
            assert_eq!(blocked, wanted, "{operations:?}");
            let returns = returns(operations);
            let cut = returns.iter().position(|&position| position == blocked);
            let before = &returns[..cut.expect("it returned")];
            replay(operations, &prefix, |position| before.contains(&position));
        }
        Verdict::Unknown { .. } => panic!("eight operations are few: {operations:?}"),
    }
}

/// Compares `count` linearizable and `count` non-linearizable histories with brute force, using the
/// seeds after `seed`.
fn agrees_on(count: u32, mut seed: u64) {
    let (mut right, mut wrong, mut open, mut ties) = (0, 0, 0, 0);
    while right < count || wrong < count {
        seed += 1;
        let mut random = Random::new(seed);
        let mut operations = RandomHistory::small(&mut random).tell(&mut random);
        if right < count {
            assert!(is_linearizable(&operations), "{operations:?}");
            agrees(&operations, true);
            right += 1;
        }
        for _ in 0..8 {
            plant(&mut operations, &mut random);
            if wrong < count && !is_linearizable(&operations) {
                agrees(&operations, false);
                wrong += 1;
                break;
            }
        }
        let unknown = |operation: &Operation| operation.returned.is_none();
        open += u32::from(operations.iter().any(unknown));
        let tied = |a: &Operation| operations.iter().any(|b| a.returned == Some(b.invoked));
        ties += u32::from(operations.iter().any(tied));
    }
    assert!(
        open > count / 5 * 2,
        "{open} histories have unknown outcomes"
    );
    assert!(ties > count / 5 * 2, "{ties} histories have equal instants");
}

#[test]
fn matches_brute_force() {
    agrees_on(10_000, 0);
}

#[test]
#[ignore = "further seeds"]
fn matches_brute_force_on_more_seeds() {
    agrees_on(40_000, 1 << 32);
}

#[test]
fn each_strategy_matches_brute_force() {
    for seed in 0..20_000 {
        let mut random = Random::new(2 << 40 | seed);
        let operations = super::random::noise(&mut random);
        let history = History::new(operations.clone()).expect("a history");
        let (_, all) = history.keys().next().expect("one key");
        let returns = Problem::returns(&history, all);
        let problem = Problem::new(&history, all, &returns, returns.len());
        for way in [Strategy::Deep, Strategy::Wide] {
            let found = search_in(&[way], &problem, Budget::default(), &mut Usage::default());
            match found {
                Found::Order(order) => replay(&operations, &order, |position| {
                    operations[position].returned.is_some()
                }),
                Found::Nothing { broken, .. } => assert!(
                    !cut_can_be_ordered(&operations, broken),
                    "{way:?} finds no order of {operations:?}"
                ),
                Found::Budget { .. } => panic!("seven operations are few: {operations:?}"),
            }
        }
    }
}

#[test]
fn matches_brute_force_on_random_responses() {
    let (mut right, mut wrong) = (0, 0);
    for seed in 0..40_000 {
        let mut random = Random::new(1 << 40 | seed);
        let operations = super::random::noise(&mut random);
        let linearizable = is_linearizable(&operations);
        agrees(&operations, linearizable);
        right += u32::from(linearizable);
        wrong += u32::from(!linearizable);
    }
    assert!(
        right > 5_000 && wrong > 5_000,
        "{right} right, {wrong} wrong"
    );
}

/// Rewrites a history so that a missing key is represented by the empty value.
fn without_absence(operations: &[Operation]) -> Vec<Operation> {
    let mut operations = operations.to_vec();
    for Operation { action, .. } in &mut operations {
        match action {
            Action::Get { value: held } | Action::CompareAndSet { expected: held, .. } => {
                held.get_or_insert_default();
            }
            Action::Delete => *action = Action::Put { value: Vec::new() },
            Action::Put { .. } | Action::Append { .. } => {}
        }
    }
    operations
}

#[test]
fn missing_key_as_empty_matches_brute_force() {
    let (mut right, mut wrong) = (0, 0);
    for seed in 0..20_000 {
        let operations = super::random::noise(&mut Random::new(1 << 41 | seed));
        let must: Vec<bool> = operations
            .iter()
            .map(|operation| operation.returned.is_some())
            .collect();
        let mut placed = vec![false; operations.len()];
        let plain = without_absence(&operations);
        let linearizable = can_be_ordered(&plain, &must, &mut placed, Some(&[]));
        let history = History::new(operations).expect("a history");
        let history = history.with_absent_as_empty(true);
        let verdict = check(&history, Budget::default()).verdict;
        let says = matches!(verdict, Verdict::Linearizable { .. });
        assert_eq!(says, linearizable, "{:?}", history.operations());
        right += u32::from(linearizable);
        wrong += u32::from(!linearizable);
    }
    assert!(
        right > 2_000 && wrong > 2_000,
        "{right} right, {wrong} wrong"
    );
}

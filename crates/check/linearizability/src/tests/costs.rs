//! Performance tests. Cost is measured in steps because wall-clock time depends on the machine.

use super::random::{Random, RandomHistory, inject_error};
use super::{append, cas, check_operations, get, put, unplaceable_operation, without_response};
use crate::key_checker::Usage;
use crate::problem::Problem;
use crate::search::{SearchResult, search};
use crate::{Action, Budget, History, Operation, Verdict, check};

fn large_history_params(values: usize, lost: usize) -> RandomHistory {
    RandomHistory {
        operations: 10_000,
        clients: 10,
        keys: 10,
        values,
        lost,
        max_pause: 2,
        others: 5,
    }
}

/// Generates a linearizable history in which all clients' operations are concurrent.
fn concurrent_history(
    clients: usize,
    values: usize,
    others: usize,
    random: &mut Random,
) -> Vec<Operation> {
    let random_history = RandomHistory {
        operations: clients,
        clients: 1,
        keys: 1,
        values,
        lost: 0,
        max_pause: 1,
        others,
    };
    let mut operations = random_history.generate(random);
    for (client, operation) in operations.iter_mut().enumerate() {
        operation.client = client as u64;
        operation.key = b"k".to_vec();
        operation.invoked = random.gen_below(10) as u64;
        operation.returned = Some(1_000 + random.gen_below(10) as u64);
    }
    let mut shuffled = Vec::new();
    while !operations.is_empty() {
        shuffled.push(operations.swap_remove(random.gen_below(operations.len())));
    }
    shuffled
}

fn check_with_budget(operations: Vec<Operation>, steps: u64, cache_size: usize) -> Verdict {
    let budget = Budget { steps, cache_size };
    let report = check(&History::new(operations).expect("history should be valid"), budget);
    assert!(report.cache_size <= cache_size, "{report:?}");
    // The search can exceed its budget slightly, because it does not check the budget while it
    // scans concurrent calls or copies an order.
    assert!(report.steps <= steps + 1_000, "{report:?}");
    report.verdict
}

#[test]
fn large_history_takes_few_steps() {
    for seed in 0..10 {
        for (lost, values) in [(0, 1_000), (0, 5), (1, 50), (5, 1_000)] {
            let operations = large_history_params(values, lost).generate(&mut Random::new(seed));
            let report = check_operations(&operations);
            let is_ok = matches!(report.verdict, Verdict::Linearizable { .. });
            assert!(is_ok, "seed {seed}: {:?}", report.verdict);
            let max_steps = if lost == 0 { 150_000 } else { 500_000 };
            assert!(report.steps < max_steps, "seed {seed}: {} steps", report.steps);
            assert!(report.cache_size < 20_000, "{} cached configurations", report.cache_size);
        }
    }
}

#[test]
fn stale_read_in_large_history_is_found_in_few_steps() {
    let mut found = 0;
    for seed in 0..20 {
        let mut random = Random::new(seed);
        let mut operations = large_history_params(1_000, 0).generate(&mut random);
        let read = |operation: &Operation| {
            let value = matches!(operation.action, Action::Get { value: Some(_) });
            value && operation.key == b"key 3"
        };
        let reads: Vec<usize> =
            (0..operations.len()).filter(|&position| read(&operations[position])).collect();
        // Make a late read return the value of a much earlier read.
        let (old, new) = (reads[50], reads[200 + random.gen_below(150)]);
        operations[new].action = operations[old].action.clone();
        let report = check_operations(&operations);
        assert!(report.steps < 1_000_000, "{} steps", report.steps);
        if let Some((_, longest)) = unplaceable_operation(&report) {
            assert!(longest);
            found += 1;
        }
    }
    // Allow one miss, because the stale value may have been written again by chance.
    assert!(found >= 19, "{found} of 20 were found");
}

#[test]
fn concurrent_operations_stay_within_budget() {
    let (mut decided, mut undecided) = (0, 0);
    for seed in 0..60 {
        let mut random = Random::new(seed);
        let values = [2, 5, 1_000][random.gen_below(3)];
        let others = [0, 3, 15][random.gen_below(3)];
        let mut operations = concurrent_history(100, values, others, &mut random);
        match check_with_budget(operations.clone(), 300_000, 10_000) {
            Verdict::Linearizable { .. } => decided += 1,
            Verdict::NotLinearizable { .. } => {
                panic!("seed {seed}: expected a linearizable history")
            }
            Verdict::Unknown { .. } => undecided += 1,
        }
        // No operation wrote this value.
        operations.push(get(100, Some("unwritten"), 0, 1_005));
        match check_with_budget(operations, 300_000, 10_000) {
            Verdict::Linearizable { .. } => panic!("seed {seed}: expected a violation"),
            Verdict::NotLinearizable { .. } => decided += 1,
            Verdict::Unknown { .. } => undecided += 1,
        }
    }
    assert!(decided >= 80, "{decided} of 120 were decided, {undecided} were not");
}

#[test]
fn concurrent_compare_and_sets_stay_within_budget() {
    // Two calls write each value, and two calls expect it. Adding a third call that expects one of
    // the values makes the history non-linearizable. No pruning rule detects this, so the checker
    // must search.
    let name = |number: usize| (number % 50).to_string();
    let mut operations = vec![put(1_000, "0", 0, 1)];
    for client in 0..100 {
        let (from, to) = (name(client), name(client + 1));
        operations.push(cas(client as u64, (Some(&from), &to), true, 2, 100));
    }
    assert!(matches!(
        check_with_budget(operations.clone(), 1_000_000, 10_000),
        Verdict::Linearizable { .. } | Verdict::Unknown { .. }
    ));
    operations.push(cas(200, (Some("7"), "9"), true, 2, 100));
    assert!(matches!(
        check_with_budget(operations, 1_000_000, 10_000),
        Verdict::NotLinearizable { .. } | Verdict::Unknown { .. }
    ));
}

#[test]
fn concurrent_appends_take_few_steps() {
    let mut operations: Vec<Operation> =
        (0..100).map(|client| append(client, &format!("{client} "), 0, 10)).collect();
    let expected: String = (0..100).rev().map(|client| format!("{client} ")).collect();
    operations.push(get(100, Some(&expected), 11, 12));
    let report = check_operations(&operations);
    assert!(matches!(report.verdict, Verdict::Linearizable { .. }));
    assert!(report.steps < 100_000, "{} steps", report.steps);
    operations[100] = get(100, Some(&expected.replace("50 ", "50 50 ")), 11, 12);
    let report = check_operations(&operations);
    assert_eq!(unplaceable_operation(&report), Some((100, true)));
    assert!(report.steps < 1_000_000, "{} steps", report.steps);
}

#[test]
fn unread_timed_out_puts_take_few_steps() {
    let mut operations = Vec::new();
    for number in 0..300_u64 {
        operations.push(without_response(put(number, &format!("lost {number}"), number, 0)));
        operations.push(put(1_000, &number.to_string(), 10 * number, 10 * number + 4));
        let value = number.to_string();
        operations.push(get(1_000, Some(&value), 10 * number + 5, 10 * number + 9));
    }
    let report = check_operations(&operations);
    assert!(matches!(report.verdict, Verdict::Linearizable { .. }));
    assert!(report.steps < 1_000_000, "{} steps", report.steps);
    operations.push(get(1_000, Some("7"), 5_000, 5_001));
    let report = check_operations(&operations);
    assert_eq!(unplaceable_operation(&report), Some((900, true)));
    assert!(report.steps < 20_000_000, "{} steps", report.steps);
}

#[test]
fn exhausted_budget_returns_unknown() {
    let mut random = Random::new(7);
    let operations = large_history_params(50, 1).generate(&mut random);
    let unknown = |verdict| matches!(verdict, Verdict::Unknown { .. });
    assert!(unknown(check_with_budget(operations.clone(), 0, 10)));
    assert!(unknown(check_with_budget(operations.clone(), 5_000, 10)));
    // Without the configuration cache, the search is slower but still correct.
    let verdict = check_with_budget(operations, 50_000_000, 0);
    assert!(matches!(verdict, Verdict::Linearizable { .. }));
}

#[test]
fn expensive_key_does_not_mask_violation() {
    let mut operations = concurrent_history(100, 2, 15, &mut Random::new(3));
    operations.push(get(100, Some("unwritten"), 0, 1_005));
    let easy = operations.len();
    for mut operation in [put(201, "1", 0, 1), get(201, Some("2"), 2, 3)] {
        operation.key = b"easy".to_vec();
        operations.push(operation);
    }
    let history = History::new(operations).expect("history should be valid");
    let budget = Budget { steps: 2_000, cache_size: 100 };
    assert_eq!(unplaceable_operation(&check(&history, budget)), Some((easy + 1, true)));
}

/// Generates a highly concurrent single-key history with unique values, plus timed-out writes that
/// are never read.
fn history_with_timed_out_writes(seed: u64) -> Vec<Operation> {
    let mut random = Random::new(seed);
    let random_history = RandomHistory {
        operations: 400,
        clients: 6,
        keys: 1,
        values: 1_000_000,
        lost: 0,
        max_pause: 3,
        others: 5,
    };
    let mut operations = random_history.generate(&mut random);
    for nth in 0..24 {
        let value = format!("lost {nth}").into_bytes();
        let action = match nth % 3 {
            0 => Action::Put { value },
            1 => Action::Append { value },
            _ => Action::Delete,
        };
        let invoked = operations[random.gen_below(200)].invoked;
        operations.push(Operation {
            client: 1_000 + nth,
            key: operations[0].key.clone(),
            action,
            invoked,
            returned: None,
        });
    }
    operations
}

#[test]
fn unread_timed_out_writes_in_busy_history_take_few_steps() {
    for seed in 0..20 {
        let report = check_with_budget(history_with_timed_out_writes(seed), 2_000_000, 100_000);
        let is_ok = matches!(report, Verdict::Linearizable { .. });
        assert!(is_ok, "seed {seed}: {report:?}");
    }
}

#[test]
fn concurrent_appends_and_unread_put_take_few_steps() {
    let mut operations: Vec<Operation> =
        (0..12).map(|client| append(client, &format!("{client} "), 0, 10)).collect();
    let seen: String = (0..12).rev().map(|client| format!("{client} ")).collect();
    operations.push(get(12, Some(&seen), 11, 12));
    for write in [put(12, "x", 13, 14), without_response(put(13, "y", 0, 0))] {
        operations.push(write);
        let report = check_operations(&operations);
        assert!(matches!(report.verdict, Verdict::Linearizable { .. }));
        assert!(report.steps < 1_000, "{} steps", report.steps);
    }
}

#[test]
fn overwritten_appends_take_few_steps() {
    // Twenty appends are concurrent with the put. The get shows that two came after it.
    let mut operations: Vec<Operation> =
        (0..20).map(|client| append(client, &format!("{client} "), 0, 10)).collect();
    operations.push(put(20, "x ", 0, 10));
    operations.push(get(21, Some("x 7 3 "), 11, 12));
    let report = check_operations(&operations);
    assert!(matches!(report.verdict, Verdict::Linearizable { .. }));
    assert!(report.steps < 2_000, "{} steps", report.steps);
    operations[21] = get(21, Some("x 7 3 7 "), 11, 12);
    let report = check_operations(&operations);
    assert_eq!(unplaceable_operation(&report), Some((21, true)));
    assert!(report.steps < 20_000, "{} steps", report.steps);
}

#[test]
fn sequential_appends_take_linear_steps() {
    let count = 40_000_u64;
    let mut operations: Vec<Operation> = (0..count)
        .map(|number| append(1, &format!("{number:07} "), 2 * number, 2 * number + 1))
        .collect();
    let seen: String = (0..count).map(|number| format!("{number:07} ")).collect();
    operations.push(get(1, Some(&seen), 2 * count, 2 * count + 1));
    let report = check_operations(&operations);
    assert!(matches!(report.verdict, Verdict::Linearizable { .. }));
    assert!(report.steps < 20 * count, "{} steps", report.steps);
}

#[test]
fn search_setup_scales_to_many_values_with_common_prefix() {
    let mut operations = vec![get(0, Some("v"), 0, 1)];
    for number in 1..100_000 {
        let at = 2 * number;
        operations.push(append(1, "v", at, at));
        operations.push(put(2, &format!("v{number}"), at, at));
    }
    assert!(matches!(check_with_budget(operations, 0, 10), Verdict::Unknown { .. }));
}

#[test]
fn prefix_search_finds_violation_if_full_search_exceeds_budget() {
    let budget = Budget { steps: 500, cache_size: 1_000 };
    let mut found = 0;
    for seed in 0..2_000 {
        let mut random = Random::new(seed);
        let random_history = RandomHistory {
            operations: 30,
            clients: 6,
            keys: 1,
            values: 3,
            lost: 20,
            max_pause: 2,
            others: 10,
        };
        let mut operations = random_history.generate(&mut random);
        inject_error(&mut operations, &mut random);
        let history = History::new(operations).expect("history should be valid");
        let (_, all) = history.keys().next().expect("history should have one key");
        let returns = Problem::return_order(&history, all);
        let whole = Problem::new(&history, all, &returns, returns.len());
        let is_open = matches!(
            search(&whole, budget, &mut Usage::default()),
            SearchResult::OutOfBudget { .. }
        );
        found += u32::from(is_open && unplaceable_operation(&check(&history, budget)).is_some());
    }
    assert!(found > 0, "no violation was found by a shorter cut");
}

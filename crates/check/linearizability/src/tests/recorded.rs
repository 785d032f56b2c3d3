//! Tests on large, realistic histories: the cost of checking them, and finding one wrong response
//! among thousands.

use super::brute::assert_valid_order;
use super::random::Random;
use super::recordings::{
    Recording, append_or_get_request, get_or_put_request, inject_lost_append, inject_stale_read,
    jepsen_register_request, kv_lab_request, single_key_request,
};
use super::{check_operations, unplaceable_operation};
use crate::{Operation, Report, Verdict};

const BASELINE_WORKLOAD: Recording = Recording {
    clients: 10,
    operations: 2_000,
    stalled: 2,
    lost: 0,
    tick: 1,
    request: kv_lab_request,
};

/// Returns the workloads, each with its limit on the average steps per operation.
fn workloads() -> Vec<(&'static str, Recording, u64)> {
    let with_requests = |request| Recording { request, ..BASELINE_WORKLOAD };
    let many_clients =
        |request| Recording { clients: 50, operations: 5_000, ..with_requests(request) };
    vec![
        ("ten clients on ten keys", BASELINE_WORKLOAD, 20),
        ("fifty clients on ten keys", many_clients(kv_lab_request), 50),
        (
            "fifty clients on ten keys, with partitions and timeouts",
            Recording { stalled: 20, lost: 2, ..many_clients(kv_lab_request) },
            50,
        ),
        (
            "fifty clients on ten keys, with a coarse clock",
            Recording { tick: 20, ..many_clients(kv_lab_request) },
            50,
        ),
        ("ten clients on one key", with_requests(single_key_request), 100),
        ("appends of fifty clients on one key", many_clients(append_or_get_request), 200),
        (
            "a register of twenty clients",
            Recording { clients: 20, operations: 20_000, ..with_requests(get_or_put_request) },
            200,
        ),
    ]
}

/// Returns the average number of steps per operation.
fn steps_per_operation(report: &Report, operations: &[Operation]) -> u64 {
    report.steps / operations.len() as u64
}

#[test]
fn realistic_histories_are_checked_in_few_steps() {
    for (name, recording, max_steps) in workloads() {
        for seed in 0..3 {
            let operations = recording.generate(seed);
            let report = check_operations(&operations);
            let is_ok = matches!(report.verdict, Verdict::Linearizable { .. });
            assert!(is_ok, "{name}, seed {seed}: {:?}", report.verdict);
            let steps = steps_per_operation(&report, &operations);
            assert!(steps < max_steps, "{name}, seed {seed}: {steps} steps each");
        }
    }
}

#[test]
fn wrong_response_is_found_in_few_steps() {
    type Injector = fn(&mut [Operation], &mut Random) -> Option<usize>;
    let injectors: [Injector; 2] = [inject_stale_read, inject_lost_append];
    for (name, recording, max_steps) in workloads() {
        let mut found = 0;
        for seed in 0..2 {
            let mut operations = recording.generate(seed);
            let inject = injectors[usize::try_from(seed % 2).expect("index is 0 or 1")];
            let Some(culprit) = inject(&mut operations, &mut Random::new(seed)) else {
                continue;
            };
            let report = check_operations(&operations);
            let steps = steps_per_operation(&report, &operations);
            assert!(steps < 10 * max_steps, "{name}, seed {seed}: {steps} steps each");
            let (blocked, longest) =
                unplaceable_operation(&report).expect("the wrong response should be detected");
            assert!(longest, "{name}, seed {seed}: prefix may not be the longest");
            // All operations that returned before the wrong one are correct.
            let end = |position: usize| operations[position].returned;
            assert!(end(blocked) <= end(culprit), "{name}, seed {seed}: {blocked}, {culprit}");
            found += 1;
        }
        assert!(found >= 1, "{name}: no error was injected");
    }
}

#[test]
fn jepsen_register_with_timeouts_takes_few_steps() {
    for (clients, operations, lost) in [(5, 200, 20), (10, 200, 10), (10, 2_000, 5)] {
        for seed in 0..10 {
            let recording = Recording {
                clients,
                operations,
                lost,
                request: jepsen_register_request,
                ..BASELINE_WORKLOAD
            };
            let operations = recording.generate(seed);
            let report = check_operations(&operations);
            let Verdict::Linearizable { witness } = &report.verdict else {
                panic!("{clients} clients, seed {seed}: {:?}", report.verdict);
            };
            assert_valid_order(&operations, &witness[0].order, |position| {
                operations[position].returned.is_some()
            });
            let steps = steps_per_operation(&report, &operations);
            assert!(steps < 500, "{clients} clients, seed {seed}: {steps} steps each");
        }
    }
}

//! Tests on large, realistic histories: the cost of checking them, and finding one wrong response
//! among thousands.

use super::brute::replay;
use super::random::Random;
use super::recordings::{
    Recording, hundred, lab, lab_appends, lab_key, plant_lost_append, plant_stale_read, register,
};
use super::{blocked, check_operations};
use crate::{Operation, Report, Verdict};

const CALM: Recording = Recording {
    clients: 10,
    operations: 2_000,
    stalled: 2,
    lost: 0,
    tick: 1,
    ask: lab,
};

/// Returns the workloads, each with its limit on the average steps per operation.
fn recordings() -> Vec<(&'static str, Recording, u64)> {
    let of = |ask| Recording { ask, ..CALM };
    let crowd = |ask| Recording {
        clients: 50,
        operations: 5_000,
        ..of(ask)
    };
    vec![
        ("ten clients on ten keys", CALM, 20),
        ("fifty clients on ten keys", crowd(lab), 50),
        (
            "fifty clients on ten keys, with partitions and timeouts",
            Recording {
                stalled: 20,
                lost: 2,
                ..crowd(lab)
            },
            50,
        ),
        (
            "fifty clients on ten keys, with a coarse clock",
            Recording {
                tick: 20,
                ..crowd(lab)
            },
            50,
        ),
        ("ten clients on one key", of(lab_key), 100),
        (
            "appends of fifty clients on one key",
            crowd(lab_appends),
            200,
        ),
        (
            "a register of twenty clients",
            Recording {
                clients: 20,
                operations: 20_000,
                ..of(hundred)
            },
            200,
        ),
    ]
}

/// Returns the average number of steps per operation.
fn steps(report: &Report, operations: &[Operation]) -> u64 {
    report.steps / operations.len() as u64
}

#[test]
fn linearizable_recordings_take_few_steps() {
    for (name, recording, steps_max) in recordings() {
        for seed in 0..3 {
            let operations = recording.tell(seed);
            let report = check_operations(&operations);
            let fine = matches!(report.verdict, Verdict::Linearizable { .. });
            assert!(fine, "{name}, seed {seed}: {:?}", report.verdict);
            let steps = steps(&report, &operations);
            assert!(steps < steps_max, "{name}, seed {seed}: {steps} steps each");
        }
    }
}

#[test]
fn wrong_response_is_found_in_few_steps() {
    type Plant = fn(&mut [Operation], &mut Random) -> Option<usize>;
    let plants: [Plant; 2] = [plant_stale_read, plant_lost_append];
    for (name, recording, steps_max) in recordings() {
        let mut found = 0;
        for seed in 0..2 {
            let mut operations = recording.tell(seed);
            let plant = plants[usize::try_from(seed % 2).expect("it is 0 or 1")];
            let Some(culprit) = plant(&mut operations, &mut Random::new(seed)) else {
                continue;
            };
            let report = check_operations(&operations);
            let steps = steps(&report, &operations);
            assert!(
                steps < 10 * steps_max,
                "{name}, seed {seed}: {steps} steps each"
            );
            let (blocked, longest) = blocked(&report).expect("one answer is wrong");
            assert!(longest, "{name}, seed {seed}: another may be the first");
            // All operations that returned before the wrong one are correct.
            let end = |position: usize| operations[position].returned;
            assert!(
                end(blocked) <= end(culprit),
                "{name}, seed {seed}: {blocked}, {culprit}"
            );
            found += 1;
        }
        assert!(found >= 1, "{name}: nothing was planted");
    }
}

#[test]
fn register_with_timeouts_takes_few_steps() {
    for (clients, operations, lost) in [(5, 200, 20), (10, 200, 10), (10, 2_000, 5)] {
        for seed in 0..10 {
            let recording = Recording {
                clients,
                operations,
                lost,
                ask: register,
                ..CALM
            };
            let operations = recording.tell(seed);
            let report = check_operations(&operations);
            let Verdict::Linearizable { witness } = &report.verdict else {
                panic!("{clients} clients, seed {seed}: {:?}", report.verdict);
            };
            replay(&operations, &witness[0].order, |position| {
                operations[position].returned.is_some()
            });
            let steps = steps(&report, &operations);
            assert!(
                steps < 500,
                "{clients} clients, seed {seed}: {steps} steps each"
            );
        }
    }
}

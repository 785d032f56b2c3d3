//! Tests the symptom finder's demos: on a cluster with the same configuration as in the web UI,
//! each demo's steps show an effect with the injected bug and none without it.
//!
//! To run a single demo:
//! `DEMO=log_not_compacted cargo test -p scenario bugs:: -- --nocapture`.

// Unlike the library, tests may access the environment and print.
#![allow(clippy::disallowed_methods, clippy::print_stdout)]

use std::{collections::BTreeSet, ops::RangeInclusive};

use cluster::{
    Server,
    replay::{Goal, Playback},
};
use frames::{Frame, OperationState, ProcessStatus};
use mutants::RULE_REGISTRIES;
use scenario::{
    Condition,
    bug::{
        BugRun, SETTLE_MS, current_leader, find_alternative_schedule, first_difference,
        record_demo, run_until_bug_is_visible,
    },
};
use symptoms::{Demo, Library};
use types::{
    disk::{Row, RowKey},
    time::VirtualTime,
    verdict::Violation,
};

use crate::support::map_on_two_threads;

/// The number of seeds as `(fast, total)`. The default test runs the first `fast` seeds, and the
/// slow, ignored test runs the rest.
const SEED_COUNTS: (u64, u64) = (2, 5);

/// Summarizes the effects that a user could see on the page.
fn visible_effects(run: &mut BugRun) -> BTreeSet<String> {
    let mut seen = BTreeSet::new();
    if let Some(violation) = run.sim.conductor().violation() {
        let message = violation.to_string();
        seen.insert(message.split(' ').next().unwrap_or_default().to_owned());
    }
    let frame = run.frame();
    if current_leader(&frame).is_none() {
        seen.insert("no leader".to_owned());
    }
    let (mut done, mut failed, mut open) = (0, 0, 0);
    for operation in &frame.operations {
        match &operation.state {
            OperationState::Done { .. } => done += 1,
            OperationState::Open | OperationState::Unknown { .. } => open += 1,
            OperationState::Failed { .. } | OperationState::NeverSent { .. } => failed += 1,
        }
    }
    seen.insert(format!("operations done, failed, unanswered: {done}, {failed}, {open}"));
    seen.insert(format!("membership {}", frame.region.epoch.conf_ver));
    if frame.region.epoch.conf_ver > 1 {
        // A peer that misses its removal starts an election.
        seen.insert(format!("term {} after a membership change", frame.regions[0].term));
    }
    let commit = frame.stores.iter().map(|store| store.commit).max().unwrap_or_default();
    for store in &frame.stores {
        let is_member = frame.region.peer_on(store.id).is_some();
        let is_running = matches!(store.status, ProcessStatus::Up | ProcessStatus::Late);
        if matches!(store.status, ProcessStatus::Stopped(_)) {
            seen.insert("a store stopped".to_owned());
        } else if is_running && store.peer.is_some() != is_member {
            seen.insert("extra or missing peer".to_owned());
        } else if is_running && is_member && store.applied < commit {
            seen.insert("lagging store".to_owned());
        }
    }
    let first = frame.stores.iter().map(|store| store.truncated.index).max();
    if first.unwrap_or_default().get() * 2 < commit.get() {
        seen.insert("uncompacted log".to_owned());
    }
    for store in frame.stores.iter().filter(|store| store.peer.is_none()) {
        let disk = run.sim.disk(store.id).map(raftstore::image::MemoryDisk::image);
        let rows = disk.into_iter().flat_map(|image| image.rows);
        let is_left = |row: &Row| matches!(row.key, RowKey::ApplyState { .. });
        if rows.filter(is_left).count() > 0 {
            seen.insert("leftover row of a removed peer".to_owned());
        }
    }
    seen
}

fn run_demo_and_collect_effects(demo: &Demo, has_bug: bool, seed: u64) -> BTreeSet<String> {
    let mut run = BugRun::new(demo, has_bug, seed, RULE_REGISTRIES, SETTLE_MS);
    for step in &demo.steps {
        run.run_step(*step);
    }
    run.sim.run_ms(SETTLE_MS);
    visible_effects(&mut run)
}

#[test]
fn every_demo_reproduces_its_bug() {
    assert_demos_reproduce_bugs(1..=SEED_COUNTS.0);
}

fn assert_demos_reproduce_bugs(seeds: RangeInclusive<u64>) {
    let library = Library::read().unwrap_or_else(|error| panic!("{error}"));
    let only = std::env::var("DEMO").ok();
    let is_selected = |bug: &&str| only.as_ref().is_none_or(|only| only == bug);
    let bugs: Vec<&str> = library.bugs_with_demo().filter(is_selected).collect();
    let results = map_on_two_threads(bugs, |bug| {
        let demo = library.demo(bug).expect("listed demo should exist");
        assert!(mutants::static_bug_name(&demo.bug).is_some(), "unknown bug {}", demo.bug);
        let shown = seeds.clone().map(|seed| {
            let (with, without) = (
                run_demo_and_collect_effects(demo, true, seed),
                run_demo_and_collect_effects(demo, false, seed),
            );
            let effect: Vec<String> = with.difference(&without).cloned().collect();
            effect.join(", ")
        });
        (bug, shown.collect::<Vec<String>>())
    });
    let line = |(bug, shown): &(&str, Vec<String>)| format!("{bug}: {}\n", shown.join(" | "));
    let lines: String = results.iter().map(line).collect();
    let is_missed = |(_, shown): &&(&str, Vec<String>)| shown.iter().any(String::is_empty);
    let missed: String = results.iter().filter(is_missed).map(line).collect();
    assert!(missed.is_empty(), "no effect in some run:\n{missed}\nall:\n{lines}");
}

#[test]
fn demo_recording_includes_violation() {
    let library = Library::read().unwrap_or_else(|error| panic!("{error}"));
    let bugs: Vec<&str> = library.bugs_with_demo().collect();
    let fired = map_on_two_threads(bugs, |bug| {
        let demo = library.demo(bug).expect("listed demo should exist");
        let (recording, violation) = run_until_bug_is_visible(demo, true, RULE_REGISTRIES)
            .unwrap_or_else(|error| panic!("{error}"));
        let end = recording.segments.last().expect("empty recording").end;
        if let Some(violation) = &violation {
            assert!(end.seq >= violation.moment.event.seq, "{bug}");
            assert!(end.now >= violation.moment.at, "{bug}");
        }
        violation.is_some()
    });
    let count = fired.iter().filter(|fired| **fired).count();
    assert!(count * 3 > fired.len(), "only {count} of {} demos violate an invariant", fired.len());
}

/// Returns the last frame of the demo's recording and its violation, if any.
fn last_frame(demo: &Demo, has_bug: bool) -> (Frame, Option<Violation>) {
    let shown = run_until_bug_is_visible(demo, has_bug, RULE_REGISTRIES);
    let (recording, violation) = shown.unwrap_or_else(|error| panic!("{error}"));
    let mut playback = Playback::<Server>::new(recording, RULE_REGISTRIES);
    let end = playback.span().1;
    let result = playback.seek(Goal::Time(end));
    result.unwrap_or_else(|error| panic!("{error}"));
    (playback.frame(None).expect("invalid position"), violation)
}

/// Returns the demo's expected effects that are not visible in its last frame.
fn missing_effects(demo: &Demo) -> Vec<String> {
    let (frame, violation) = last_frame(demo, true);
    if let Some(violation) = violation {
        // The page highlights this store and this log entry.
        let has_store = frame.stores.iter().any(|store| store.id == violation.store);
        let mut logs = frame.stores.iter().map(|store| store.last.index);
        let is_marked = logs.any(|last| last >= violation.index);
        return if has_store && is_marked { Vec::new() } else { vec![violation.to_string()] };
    }
    let sees = demo.sees.iter().cloned().map(Condition::try_from);
    let sees: Vec<Condition> = sees.collect::<Result<_, _>>().expect("invalid condition");
    let missing = sees.iter().filter(|condition| !condition.holds(&frame));
    let mut missing: Vec<String> = missing.map(|condition| condition.text.clone()).collect();
    if frame.stores.iter().all(|store| store.id.get() != demo.store) {
        missing.push("the store to inspect does not exist".to_owned());
    }
    let (correct, _) = last_frame(demo, false);
    if sees.iter().all(|condition| condition.holds(&correct)) {
        missing.push("the effect also appears without the bug".to_owned());
    }
    missing
}

/// Bugs whose effect (a wrong region epoch or disk row) is visible only in the inspector.
const INSPECTOR_ONLY_BUGS: [&str; 2] = ["conf_change_reapplied", "apply_state_not_deleted"];

#[test]
fn last_demo_frame_shows_described_effect() {
    let library = Library::read().unwrap_or_else(|error| panic!("{error}"));
    let is_shown = |bug: &&str| {
        let is_fatal = library.demo(bug).is_some_and(|demo| demo.is_fatal);
        !is_fatal && !INSPECTOR_ONLY_BUGS.contains(bug)
    };
    let bugs: Vec<&str> = library.bugs_with_demo().filter(is_shown).collect();
    let lines = map_on_two_threads(bugs, |bug| {
        let missing = missing_effects(library.demo(bug).expect("listed demo should exist"));
        (!missing.is_empty()).then(|| format!("{bug}: {missing:?}"))
    });
    let lines: Vec<String> = lines.into_iter().flatten().collect();
    assert!(lines.is_empty(), "effects are not visible:\n{}", lines.join("\n"));
}

/// Samples a frame of the run every 100 virtual milliseconds.
fn sample_frames(demo: &Demo, has_bug: bool) -> Vec<Frame> {
    let recording = record_demo(demo, has_bug, RULE_REGISTRIES);
    let recording = recording.unwrap_or_else(|error| panic!("{error}"));
    let mut playback = Playback::<Server>::new(recording, RULE_REGISTRIES);
    let (begin, end) = playback.span();
    let times = (begin.get()..=end.get()).step_by(100_000);
    let frame = |now| {
        let result = playback.seek(Goal::Time(VirtualTime::new(now)));
        result.unwrap_or_else(|error| panic!("{error}"));
        playback.frame(None)
    };
    times.filter_map(frame).collect()
}

#[test]
fn buggy_run_diverges_only_after_injection() {
    let library = Library::read().unwrap_or_else(|error| panic!("{error}"));
    let bugs: Vec<&str> = library.bugs_with_demo().collect();
    let found = map_on_two_threads(bugs, |bug| {
        let demo = library.demo(bug).expect("listed demo should exist");
        let with_bug = std::panic::catch_unwind(|| sample_frames(demo, true));
        assert_eq!(with_bug.is_err(), demo.is_fatal, "{bug}");
        let difference = first_difference(&with_bug.ok()?, &sample_frames(demo, false));
        Some((bug, difference.map(|item| item.at.get())))
    });
    let found: Vec<_> = found.into_iter().flatten().collect();
    // The bug is injected after two seconds.
    let is_early = |(_, at): &&(&str, Option<u64>)| at.is_some_and(|at| at < 2_000_000);
    assert_eq!(found.iter().find(is_early), None);
    // The comparison does not include disk writes, so a few bugs produce no difference here.
    let same = found.iter().filter(|(_, at)| at.is_none()).count();
    assert!(same * 10 < found.len(), "{found:?}");
}

#[test]
fn alternative_schedule_violates_same_invariant() {
    let library = Library::read().unwrap_or_else(|error| panic!("{error}"));
    let bugs: Vec<&str> = library.bugs_with_demo().collect();
    let results = map_on_two_threads(bugs, |bug| {
        let demo = library.demo(bug).expect("listed demo should exist");
        let run = |demo| {
            run_until_bug_is_visible(demo, true, RULE_REGISTRIES)
                .expect("failed to record the demo")
        };
        let (first, Some(violation)) = run(demo) else {
            return (bug, None);
        };
        let invariant = violation.invariant;
        let Some(other) = find_alternative_schedule(demo, invariant, RULE_REGISTRIES) else {
            return (bug, Some(false));
        };
        let (second, found) = run(&other);
        assert_eq!(found.map(|item| item.invariant), Some(invariant), "{bug}");
        assert_ne!(first.segments[0].end, second.segments[0].end, "{bug}");
        // The search is deterministic.
        let next = find_alternative_schedule(&other, invariant, RULE_REGISTRIES);
        assert_eq!(next, find_alternative_schedule(&other, invariant, RULE_REGISTRIES));
        println!("{bug}: seed {}, {:?} of {:?}", other.seed, other.steps, demo.steps);
        (bug, Some(true))
    });
    let all = results.iter().filter(|(_, found)| found.is_some()).count();
    let without = results.iter().filter(|(_, found)| *found == Some(false));
    let without: Vec<&str> = without.map(|(bug, _)| *bug).collect();
    assert!(without.len() * 5 < all, "no other schedule for {without:?} ({all} demos in total)");
}

mod nightly {
    use super::*;

    #[test]
    #[ignore = "slow: more seeds"]
    fn every_demo_reproduces_its_bug_on_many_seeds() {
        assert_demos_reproduce_bugs(SEED_COUNTS.0 + 1..=SEED_COUNTS.1);
    }
}

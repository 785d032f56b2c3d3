//! Tests for the choice of the root cause, and for rollbacks of the applied index.

use trace_check::TraceOutcome;

use crate::support::en;
use crate::support::{Trace, new_cluster};

const NOT_RESTORED: &str = "A server does not restore its applied index";
const STALE_SNAPSHOT: &str = "A server installs a stale snapshot";

/// Returns the summaries of the root cause and the later violations.
fn summaries(outcome: &TraceOutcome) -> Vec<String> {
    let all = outcome.broken.iter().chain(&outcome.later);
    all.map(|violation| en(&violation.summary())).collect()
}

/// Returns a trace in which S0 leads, and S1 has applied all five entries.
fn five_applied_entries() -> Trace {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    for index in 1..=5 {
        trace.commit_new_entry(0, &[1, 2]);
        trace.update_server(1, ("raft.go:4", "applier"), |server| server.applied = Some(index));
        trace.apply_command(1, index, 100);
    }
    trace
}

/// Returns a trace in which S1 takes a snapshot at entry 3 and restarts with this applied index.
fn restart_after_snapshot(applied: usize) -> Trace {
    let mut trace = five_applied_entries();
    trace.emit_event(r#""snapshot":3,"by":1"#);
    for id in 0..3 {
        trace.update_server(id, ("raft.go:400", "Snapshot"), |server| server.snapshot = 3);
    }
    trace.commit_new_entry(0, &[1, 2]);
    trace.restart(1, |server| server.applied = Some(applied));
    trace.exchange_append(0, 1);
    trace
}

#[test]
fn discarded_entry_applied_after_restart_blames_the_restart() {
    let mut trace = restart_after_snapshot(0);
    trace.apply_command(1, 1, 104);
    let (title, _, moments) = trace.explanation();
    assert_eq!(title, "S1 had applied up to 3 but restarts with applied index 0");
    assert_eq!(moments, ["S1 restarts", "S1 resumes with applied index 0"]);
    assert_eq!(trace.blamed_line(""), None);
    let differ = "Two servers apply different commands at the same index";
    assert_eq!(summaries(&trace.outcome()), [NOT_RESTORED, differ]);
}

#[test]
fn allows_applied_index_to_be_raised_late() {
    // The service reads the snapshot itself.
    let mut lazy = restart_after_snapshot(0);
    lazy.apply_command(1, 4, 100);
    let mut delivered = restart_after_snapshot(0);
    delivered.apply_snapshot(1, 3);
    delivered.apply_command(1, 4, 100);
    let mut delivered_as_entry = restart_after_snapshot(0);
    delivered_as_entry.apply_command(1, 3, 100);
    for trace in [restart_after_snapshot(0), lazy, delivered, delivered_as_entry] {
        trace.assert_no_violation();
    }
}

#[test]
fn allows_replay_of_entries_that_are_still_in_the_log() {
    let mut trace = five_applied_entries();
    trace.emit_event(r#""snapshot":3,"by":1"#);
    trace.restart(1, |server| server.applied = Some(0));
    trace.exchange_append(0, 1);
    trace.apply_command(1, 1, 100);
    trace.assert_no_violation();
}

#[test]
fn rollback_is_pending_until_a_new_entry_is_applied() {
    let pending = |trace: &Trace| trace.outcome().rollback.map(|found| en(&found.summary()));
    let mut trace = restart_after_snapshot(0);
    assert_eq!(pending(&trace).as_deref(), Some(NOT_RESTORED));
    assert_eq!(pending(&restart_after_snapshot(3)), None);
    trace.apply_command(1, 4, 100);
    assert_eq!(pending(&trace), None);
}

/// Returns a trace in which `function` of S1 installs a snapshot at entry 2, and keeps the commit
/// index and the later entries.
fn stale_install(function: &str, applied: usize) -> Trace {
    let mut trace = five_applied_entries();
    let rpc = trace.send_request((0, 1), "InstallSnapshot", r#""Term":1"#);
    trace.update_server(1, ("raft.go:520", function), |server| {
        (server.snapshot, server.applied) = (2, Some(applied));
    });
    trace.respond(rpc, r#""Term":1"#);
    trace
}

#[test]
fn duplicate_apply_after_stale_snapshot_blames_the_install() {
    for function in ["InstallSnapshot", "CondInstallSnapshot"] {
        let mut trace = stale_install(function, 2);
        trace.apply_command(1, 3, 100);
        let (title, line, moments) = trace.explanation();
        assert_eq!(title, "S1 rolls back to a snapshot that ends at 2 after reaching entry 5");
        assert_eq!(line, format!("raft.go:520 {function}"));
        assert_eq!(moments[1], "S1 replaces its log with a snapshot that ends at 2");
        let again = "A server applies an entry twice";
        assert_eq!(summaries(&trace.outcome()), [STALE_SNAPSHOT, again]);
    }
}

#[test]
fn allows_stale_snapshot_that_does_no_harm() {
    let mut replayed = stale_install("InstallSnapshot", 2);
    replayed.apply_snapshot(1, 2);
    (3..=5).for_each(|index| replayed.apply_command(1, index, 100));
    replayed.assert_no_violation();
    // A snapshot that only compacts the log does not explain a later duplicate.
    let mut compacted = stale_install("InstallSnapshot", 5);
    compacted.apply_command(1, 5, 100);
    assert_eq!(summaries(&compacted.outcome()), ["A server applies an entry twice"]);
}

/// Appends a put, and a later get that misses it.
fn add_stale_read(trace: &mut Trace) {
    for line in [
        r#""ask":1,"client":1,"call":"Put","key":"x","value":"a""#,
        r#""answer":1"#,
        r#""ask":2,"client":2,"call":"Get","key":"x""#,
        r#""answer":2,"value":"""#,
    ] {
        trace.wait(1).emit_event(line);
    }
}

/// The trace does not show whether the service installed the snapshot.
#[test]
fn stale_read_is_not_blamed_on_stale_snapshot() {
    let mut trace = five_applied_entries();
    trace.apply_snapshot(1, 2);
    trace.commit_new_entry(0, &[1, 2]);
    trace.apply_command(1, 6, 100);
    add_stale_read(&mut trace);
    assert_eq!(summaries(&trace.outcome()), ["A client reads stale data"]);
    let violation = trace.violation().expect("expected a violation");
    assert!(en(&violation.advice()).contains("not the mistake"));
}

#[test]
fn earliest_violation_is_reported_with_each_later_kind_once() {
    let mut trace = five_applied_entries();
    trace.wait(5).apply_command(1, 5, 100);
    for id in [1, 2] {
        trace.wait(5).update_server(id, ("raft.go:9", "ticker"), |server| server.term = 0);
    }
    add_stale_read(&mut trace);
    let expected =
        ["A server applies an entry twice", "A term decreases", "A client reads stale data"];
    assert_eq!(summaries(&trace.outcome()), expected);
}

#[test]
fn minor_violation_does_not_hide_stale_read() {
    let mut trace = new_cluster(3);
    trace.emit_event(r#""responds":1,"flaw":"second""#);
    add_stale_read(&mut trace);
    assert_eq!(summaries(&trace.outcome()), ["A client reads stale data"]);
}

#[test]
fn early_reply_without_a_restart_does_not_hide_stale_read() {
    let mut trace = five_applied_entries();
    trace.propose(0);
    let rpc = trace.send_append(0, 1, 5);
    trace.update_server(1, ("raft.go:9", "AppendEntries"), |server| server.log.push(1));
    trace.emit_event(&format!(r#""rpc":{rpc},"is":"unsaved""#));
    trace.respond(rpc, r#""Term":1,"Success":true"#);
    assert_eq!(summaries(&trace.outcome()), ["A server replies before persisting new entries"]);
    add_stale_read(&mut trace);
    assert_eq!(summaries(&trace.outcome())[0], "A client reads stale data");
}

fn save_applied(trace: &mut Trace, index: usize, commit: &str) {
    let line = format!(r#""wrote":1,"incarnation":1,"index":{index},{commit}"rows":1"#);
    trace.wait(1).emit_event(&line);
}

fn save_epoch(trace: &mut Trace, conf: u32) {
    trace.emit_event(&format!(
        r#""region":1,"incarnation":1,"version":1,"conf":{conf},"members":[1,2],"removed":false"#
    ));
}

/// Returns a TinyKV trace in which S2 leads, and store 1 has applied all five entries.
fn store_with_five_entries() -> Trace {
    let mut trace = new_cluster(3);
    trace.members = Some(vec![1, 2]);
    trace.elect(2, &[1]);
    (0..5).for_each(|_| trace.commit_new_entry(2, &[1]));
    save_epoch(&mut trace, 3);
    save_applied(&mut trace, 5, r#""commit":5,"#);
    trace
}

fn restarted_store(applied: usize) -> Trace {
    let mut trace = store_with_five_entries();
    trace.restart(1, |server| (server.commit, server.applied) = (5, Some(applied)));
    trace
}

#[test]
fn every_symptom_of_ignored_config_applied_blames_new_raft() {
    let symptoms: [fn(&mut Trace); 4] = [
        |trace| save_applied(trace, 1, r#""commit":5,"#),
        |trace| trace.emit_event(r#""wrote":1,"incarnation":1,"commit":5,"rows":1"#),
        |trace| save_epoch(trace, 2),
        |trace| save_epoch(trace, 4),
    ];
    for symptom in symptoms {
        let mut trace = restarted_store(0);
        symptom(&mut trace);
        let outcome = trace.outcome();
        assert_eq!((&*summaries(&outcome)[0], outcome.later.len()), (NOT_RESTORED, 1));
        let advice = en(&outcome.broken.expect("expected a violation").advice());
        assert!(advice.contains("`Config.Applied`"), "{advice}");

        let mut restored = restarted_store(5);
        symptom(&mut restored);
        assert_ne!(summaries(&restored.outcome())[0], NOT_RESTORED);
    }
    assert!(restarted_store(0).outcome().rollback.is_some());
}

#[test]
fn replayed_membership_change_blames_the_restart() {
    let root_cause = |applied| {
        let mut trace = store_with_five_entries();
        let region = r#""version":1,"conf":5,"members":[1,2],"stores":[1,2],"removed":false"#;
        trace.emit_event(&format!(r#""region":1,"incarnation":1,{region}"#));
        trace.restart(1, |server| (server.commit, server.applied) = (5, Some(applied)));
        trace.members = Some(vec![1]);
        trace.campaign(1);
        trace.wait(3_000).campaign(1);
        summaries(&trace.outcome()).remove(0)
    };
    assert_eq!(root_cause(0), NOT_RESTORED);
    assert_eq!(root_cause(5), "Raft and the region disagree on the members");
}

#[test]
fn allows_store_to_skip_applied_entries_itself() {
    let mut trace = restarted_store(0);
    trace.assert_no_violation();
    trace.commit_new_entry(2, &[1]);
    assert!(trace.outcome().rollback.is_none());
    save_epoch(&mut trace, 4);
    let own_bug = "An epoch increases without a membership change";
    assert_eq!(summaries(&trace.outcome()), [own_bug]);
}

#[test]
fn snapshot_that_lowers_saved_index_is_stale() {
    let install = |index, conf| {
        let mut trace = store_with_five_entries();
        trace.send_request((2, 1), "MsgSnapshot", r#""Term":1"#);
        save_epoch(trace.wait(1), conf);
        trace.emit_event(&format!(r#""wrote":1,"incarnation":1,"index":{index},"rows":0"#));
        trace
    };
    let stale = install(3, 2);
    assert_eq!(summaries(&stale.outcome()), [STALE_SNAPSHOT]);
    install(5, 3).assert_no_violation();
    install(9, 5).assert_no_violation();
}

#[test]
fn advice_mentions_locks_only_in_the_mit_labs() {
    let advice = |members| {
        let mut trace = new_cluster(3);
        trace.members = members;
        trace.campaign(1);
        trace.wait(5).update_server(1, ("raft.go:9", "Step"), |server| server.term = 0);
        en(&trace.violation().expect("expected a violation").advice())
    };
    assert_eq!(advice(None), "The term must never decrease.");
    assert!(advice(Some(vec![1, 2])).contains("`becomeFollower`"));
}

/// Returns a trace in which S1 has voted for S2, which lacks a committed entry.
fn vote_for_outdated_log() -> Trace {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1]);
    trace.campaign(2);
    trace.request_vote(2, 1, true);
    trace
}

#[test]
fn old_vote_explains_neither_a_failure_nor_a_stale_read() {
    let mut trace = vote_for_outdated_log();
    assert!(trace.outcome().can_explain_failure(1_000_000));
    assert!(!trace.outcome().can_explain_failure(60_000_000));
    add_stale_read(trace.wait(60_000));
    assert_eq!(summaries(&trace.outcome())[0], "A client reads stale data");
}

#[test]
fn vote_loses_data_once_the_outdated_candidate_leads() {
    let mut trace = vote_for_outdated_log();
    let before = trace.outcome();
    trace.wait(60_000).elect(2, &[1]);
    let after = trace.outcome();
    assert_eq!(after.broken, before.broken);
    assert!(after.loses_data() && !before.loses_data());
}

#[test]
fn term_that_decreased_long_ago_does_not_explain_a_failure() {
    let mut trace = new_cluster(3);
    trace.campaign(1);
    trace.wait(5).update_server(1, ("raft.go:9", "Step"), |server| server.term = 0);
    assert!(trace.outcome().can_explain_failure(1_000_000));
    assert!(!trace.outcome().can_explain_failure(60_000_000));
}

#[test]
fn recent_vote_does_not_explain_a_wrong_epoch() {
    let mut trace = vote_for_outdated_log();
    save_epoch(trace.wait(1), 3);
    save_epoch(trace.wait(1), 2);
    assert_eq!(summaries(&trace.outcome())[0], "A region's epoch decreases");
}

/// Makes store 1 write the data of entry 5 after marking that entry as applied.
fn save_data_late(trace: &mut Trace) {
    save_applied(trace, 5, r#""commit":5,"#);
    trace.wait(1).emit_event(r#""wrote":1,"incarnation":1,"commit":5,"rows":1"#);
}

#[test]
fn late_data_does_not_hide_the_vote_that_elects_an_outdated_leader() {
    let mut trace = vote_for_outdated_log();
    let vote = trace.outcome().broken;
    save_data_late(&mut trace);
    trace.wait(1).elect(2, &[1]);
    assert_eq!(trace.outcome().broken, vote);
}

#[test]
fn late_data_explains_a_stale_read_but_not_a_damaged_log() {
    let keeps_blame = |damage: fn(&mut Trace)| {
        let mut trace = five_applied_entries();
        save_data_late(&mut trace);
        let late_data = trace.violation().expect("expected a violation");
        damage(trace.wait(60_000));
        trace.violation() == Some(late_data)
    };
    assert!(keeps_blame(add_stale_read));
    assert!(!keeps_blame(|trace| {
        trace.update_server(1, ("raft.go:9", "Step"), |server| server.log.truncate(2));
    }));
}

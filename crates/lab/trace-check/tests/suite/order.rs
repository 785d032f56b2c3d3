//! Tests for violations whose description or blamed source line depends on the order of events.

use crate::support::en;
use crate::support::{Trace, new_cluster};

/// Returns a trace in which S0 is the leader of term 1, every server has three entries, and S0 has
/// applied `count` of them.
fn trace_with_applied_entries(count: usize) -> Trace {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    for _ in 0..3 {
        trace.commit_new_entry(0, &[1, 2]);
    }
    for index in 1..=count {
        trace.apply_command(0, index, 100);
    }
    trace
}

const STALE_SNAPSHOT_TITLE: &str =
    "S0 rolls back to a snapshot that ends at 2 after reaching entry 3";
const LATE_SNAPSHOT_TITLE: &str =
    "The service of S0 receives a snapshot that ends at 2 after reaching entry 3";
const OUT_OF_ORDER_MESSAGE: &str = "server 0 apply out of order, expected index 3, got 4";

#[test]
fn snapshot_installed_after_newer_entries_is_stale() {
    let mut trace = trace_with_applied_entries(3);
    trace.wait(5).apply_snapshot(0, 2);
    trace.update_server(0, ("raft.go:520", "InstallSnapshot"), |server| server.snapshot = 2);
    trace.print_output(OUT_OF_ORDER_MESSAGE);
    let (title, line, _) = trace.explanation();
    assert_eq!((title.as_str(), line.as_str()), (STALE_SNAPSHOT_TITLE, "InstallSnapshot"));
}

#[test]
fn snapshot_reapplied_after_newer_entry_is_stale() {
    let mut trace = trace_with_applied_entries(0);
    trace.update_server(0, ("raft.go:520", "InstallSnapshot"), |server| server.snapshot = 2);
    trace.apply_snapshot(0, 2);
    trace.apply_command(0, 3, 100);
    trace.wait(5).apply_snapshot(0, 2);
    trace.print_output(OUT_OF_ORDER_MESSAGE);
    assert_eq!(trace.explanation().0, LATE_SNAPSHOT_TITLE);
}

#[test]
fn old_entry_applied_after_snapshot_blames_snapshot_handler() {
    let mut trace = trace_with_applied_entries(1);
    let sets_applied = |trace: &mut Trace, line: &str| {
        let incarnation = trace.servers[0].incarnation;
        let by = format!(r#"{{"applied":"{line}"}}"#);
        trace.emit_event(&format!(
            r#""id":0,"incarnation":{incarnation},"term":1,"vote":0,"applied":3,"by":{by}"#
        ));
    };
    sets_applied(&mut trace, "raft.go:520 InstallSnapshot");
    trace.apply_snapshot(0, 3);
    sets_applied(&mut trace, "raft.go:700 applier");
    trace.apply_command(0, 2, 100);
    trace.print_output("server 0 apply out of order, expected index 4, got 2");
    assert_eq!(trace.explanation().1, "raft.go:520 InstallSnapshot");
}

#[test]
fn reordered_entry_after_restart_is_not_a_duplicate() {
    let mut trace = trace_with_applied_entries(1);
    trace.restart(0, |server| server.snapshot = 1);
    trace.apply_snapshot(0, 3);
    trace.apply_command(0, 2, 100);
    trace.print_output("server 0 apply out of order, expected index 4, got 2");
    let title = trace.explanation().0;
    assert!(title.contains("snapshot") && !title.contains("again"), "{title}");
}

#[test]
fn commit_decrease_by_append_is_not_blamed_on_snapshot() {
    let mut trace = trace_with_applied_entries(0);
    trace.update_server(1, ("raft.go:250", "AppendEntries"), |server| server.commit = 3);
    trace.wait(5).apply_snapshot(1, 2);
    let rpc = trace.send_append(0, 1, 3);
    trace.update_server(1, ("raft.go:250", "AppendEntries"), |server| server.commit = 2);
    trace.respond(rpc, r#""Term":1,"Success":true"#);
    assert_eq!(trace.explanation().0, "The commit index of S1 decreases from 3 to 2");
}

#[test]
fn delayed_snapshot_delivery_is_not_stale() {
    let mut trace = trace_with_applied_entries(0);
    trace.update_server(1, ("raft.go:520", "InstallSnapshot"), |server| server.snapshot = 2);
    trace.wait(5).apply_snapshot(1, 2);
    trace.update_server(1, ("raft.go:865", "applier"), |server| server.commit = 2);
    assert_eq!(trace.explanation().0, "The commit index of S1 decreases from 3 to 2");
}

#[test]
fn rejected_candidate_in_vote_field_is_not_a_vote() {
    let mut trace = new_cluster(5);
    trace.campaign(0);
    trace.request_vote(0, 2, true);
    trace.campaign(1);
    trace.request_vote(1, 0, false);
    trace.update_server(0, ("raft.go:177", "setVotedFor"), |server| server.vote = 1);
    trace.assert_no_violation();
}

#[test]
fn double_vote_is_reported_in_order_despite_delayed_response() {
    let mut trace = new_cluster(3);
    trace.campaign(0);
    trace.campaign(2);
    let slow = trace.send_vote_request(0, 1);
    trace.update_server(1, ("raft.go:187", "RequestVote"), |server| {
        (server.term, server.vote) = (1, 0);
    });
    trace.emit_event(&format!(r#""rpc":{slow},"is":"answered""#));
    trace.request_vote(2, 1, true);
    trace.emit_event(&format!(
        r#""rpc":{slow},"is":"back","reply":{{"Term":1,"VoteGranted":true}}"#
    ));
    let title = "S1 votes twice in term 1: for S0, then for S2";
    assert_eq!(trace.explanation().0, title);
    let advice = en(&trace.violation().expect("expected a violation").advice());
    assert!(advice.starts_with("Grant a vote only if you"), "{advice}");
}

#[test]
fn term_lost_in_restart_is_not_reported_as_lost_vote() {
    let mut trace = trace_with_applied_entries(0);
    let incarnation = trace.servers[1].incarnation;
    trace.emit_event(&format!(r#""saved":1,"incarnation":{incarnation},"term":1,"vote":0"#));
    trace.restart(1, |server| server.term = 0);
    let (title, line, _) = trace.explanation();
    let expected = "S1 persisted its state in term 1 but restarted in term 0";
    assert_eq!((title.as_str(), line.as_str()), (expected, ""));
}

#[test]
fn server_that_never_led_is_not_described_as_deposed() {
    let mut trace = trace_with_applied_entries(0);
    trace.wait(5).send_append(1, 2, 3);
    trace.update_server(1, ("raft.go:100", "ticker"), |server| server.term = 2);
    let (_, _, moments) = trace.explanation();
    let expected =
        ["A vote request from S0 sets the term to 1", "S1 sends a message as the leader of term 1"];
    assert_eq!(moments, expected);
}

#[test]
fn blames_only_the_follower_that_lost_the_entry() {
    let mut trace = new_cluster(5);
    trace.elect(0, &[1, 2, 3, 4]);
    trace.commit_new_entry(0, &[1, 2, 3, 4]);
    trace.elect(4, &[0, 1, 2, 3]);
    trace.elect(0, &[1, 2, 3]);
    trace.propose(0);
    trace.exchange_append(0, 1);
    trace.exchange_append(0, 2);
    let rpc = trace.send_append(0, 1, 1);
    trace.update_server(1, ("raft.go:94", "AppendEntries"), |server| server.log.truncate(1));
    trace.respond(rpc, r#""Term":3,"Success":true"#);
    // Neither the old leader S4, which has conflicting entries, nor S2, which keeps the entry,
    // should be blamed.
    (0..2).for_each(|_| trace.propose(4));
    trace.propose(0);
    trace.exchange_append(0, 2);
    trace.set_commit(0, 2);
    trace.restart(1, |_| {});
    let (_, line, moments) = trace.explanation();
    assert_eq!((&*line, moments.len()), ("raft.go:94 AppendEntries", 2));
    let advice = en(&trace.violation().expect("expected a violation").advice());
    assert!(advice.starts_with("Truncate the log only"), "{advice}");
}

#[test]
fn term_decrease_blames_term_assignment() {
    let mut trace = trace_with_applied_entries(0);
    trace.update_server(1, ("raft.go:100", "ticker"), |server| server.term = 5);
    trace.wait(5);
    trace.update_server(1, ("raft.go:643", "AppendEntries"), |server| server.term = 4);
    trace.update_server(1, ("raft.go:177", "setVote"), |server| server.vote = 2);
    assert_eq!(trace.explanation().1, "raft.go:643 AppendEntries");
}

#[test]
fn blames_neither_append_if_term_starts_at_two_indexes() {
    let mut trace = trace_with_applied_entries(0);
    trace.update_server(2, ("raft.go:100", "ticker"), |server| server.term = 3);
    trace.update_server(2, ("raft.go:660", "AppendEntries"), |server| server.log.push(2));
    trace.wait(5);
    trace.update_server(1, ("raft.go:100", "ticker"), |server| server.term = 3);
    trace.update_server(1, ("raft.go:673", "AppendEntries"), |server| {
        server.log.extend([1, 2]);
    });
    trace.update_server(1, ("raft.go:177", "setVote"), |server| server.vote = 2);
    let violation = trace.violation().expect("expected a violation");
    let lines = violation.moments.iter().filter_map(|moment| Some(moment.code.as_ref()?.line));
    assert!(lines.eq([660, 673]));
    assert_eq!(violation.location(), None);
}

#[test]
fn reports_truncation_even_if_server_becomes_leader() {
    let mut trace = trace_with_applied_entries(0);
    let rpc = trace.send_append(0, 1, 1);
    trace.update_server(1, ("raft.go:94", "AppendEntries"), |server| server.log.truncate(1));
    trace.respond(rpc, r#""Term":1,"Success":true"#);
    trace.wait(5).campaign(1);
    trace.become_leader(1);
    assert_eq!(trace.explanation().1, "raft.go:94 AppendEntries");
}

#[test]
fn truncation_is_not_blamed_once_entry_is_restored() {
    let mut trace = new_cluster(5);
    trace.elect(0, &[1, 2, 3, 4]);
    trace.commit_new_entry(0, &[1, 2, 3, 4]);
    trace.propose(0);
    trace.exchange_append(0, 1);
    let rpc = trace.send_append(0, 1, 1);
    trace.update_server(1, ("raft.go:94", "AppendEntries"), |server| server.log.truncate(1));
    trace.respond(rpc, r#""Term":1,"Success":true"#);
    trace.exchange_append(0, 1);
    trace.set_commit(0, 2);
    assert_eq!(trace.explanation().1, "raft.go:350 advanceCommit");
}

#[test]
fn reordered_snapshots_mark_no_line() {
    let mut trace = trace_with_applied_entries(0);
    trace.update_server(1, ("raft.go:520", "InstallSnapshot"), |server| server.snapshot = 3);
    trace.send_request((0, 1), "InstallSnapshot", r#""Term":1"#);
    trace.apply_snapshot(1, 3);
    trace.apply_snapshot(1, 2);
    trace.apply_command(1, 4, 100);
    trace.print_output("server 1 apply out of order, expected index 3, got 4");
    let moments = [3, 2].map(|index| format!("S1 applies a snapshot that ends at {index}"));
    let title = LATE_SNAPSHOT_TITLE.replace("S0", "S1");
    assert_eq!(trace.explanation(), (title, String::new(), moments.into()));
}

#[test]
fn harmless_stale_snapshot_does_not_mask_violation() {
    let mut trace = trace_with_applied_entries(3);
    (1..=3).for_each(|index| trace.apply_command(1, index, 100));
    trace.apply_snapshot(1, 2);
    trace.apply_command(1, 3, 100);
    trace.apply_snapshot(0, 2);
    trace.apply_command(0, 4, 100);
    trace.print_output(OUT_OF_ORDER_MESSAGE);
    assert_eq!(trace.explanation().0, LATE_SNAPSHOT_TITLE);
}

#[test]
fn unrecorded_votes_are_listed_in_send_order() {
    let mut trace = new_cluster(3);
    let granted = r#""Term":1,"VoteGranted":true"#;
    trace.campaign(0);
    trace.campaign(2);
    let slow = trace.send_vote_request(0, 1);
    trace.update_server(1, ("raft.go:180", "RequestVote"), |server| server.term = 1);
    trace.emit_event(&format!(r#""rpc":{slow},"is":"answered""#));
    trace.update_server(1, ("raft.go:240", "AppendEntries"), |server| server.log.push(1));
    let quick = trace.wait(5).send_vote_request(2, 1);
    trace.respond(quick, granted);
    trace.emit_event(&format!(r#""rpc":{slow},"is":"back","reply":{{{granted}}}"#));
    assert_eq!(trace.explanation().2, ["S1 votes for S0", "S1 votes for S2"]);
}

#[test]
fn blames_vote_when_leader_votes_for_another_server() {
    let mut trace = new_cluster(5);
    trace.update_server(0, ("raft.go:210", "startElection"), |server| server.term = 1);
    trace.campaign(4);
    (1..=2).for_each(|voter| trace.request_vote(0, voter, true));
    trace.become_leader(0);
    trace.exchange_append(0, 1);
    trace.request_vote(4, 0, true);
    let (_, line, moments) = trace.explanation();
    assert_eq!(line, "raft.go:187 RequestVote");
    assert_eq!(moments, ["S0 is leader in term 1", "S0 votes for S4"]);
}

#[test]
fn blames_commit_decrease_if_commit_and_applied_share_field() {
    let mut trace = trace_with_applied_entries(0);
    let incarnation = trace.servers[0].incarnation;
    for index in [1, 0, 1] {
        trace.wait(5).emit_event(&format!(
            "\"id\":0,\"incarnation\":{incarnation},\"term\":1,\"commit\":{index},\
             \"applied\":{index},\
             \"by\":{{\"commit\":\"raft.go:59{index} AppendEntries\"}}"
        ));
        if index == 1 {
            trace.apply_command(0, 1, 100);
        }
    }
    let (_, line, moments) = trace.explanation();
    assert_eq!(line, "raft.go:590 AppendEntries");
    assert_eq!(moments[1], "S0 lowers its commit index to before the first entry");
}

#[test]
fn leader_that_reenters_its_term_has_still_won_it() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.elect(1, &[0, 2]);
    trace.commit_new_entry(1, &[0, 2]);
    for term in [1, 2] {
        trace.update_server(1, ("raft.go:9", "Step"), |server| {
            (server.term, server.leads) = (term, false);
        });
    }
    trace.wait(10).send_append(1, 2, 0);
    trace.wait(10).campaign(1);
    let outcome = trace.outcome();
    let mut violations = outcome.broken.iter().chain(&outcome.later);
    assert!(violations.all(|violation| !en(&violation.title()).contains("without winning")));
}

//! Tests the description, blamed source line and event list of violations in small clusters.

use trace_check::{Code, TraceChecker};
use types::verdict::Invariant;

use crate::support::{Trace, assert_explanation, new_cluster, outline};
use crate::support::{en, zh};

/// Returns a five-server trace in which a heartbeat from leader S0 clears the vote of S3.
fn cleared_vote_trace() -> Trace {
    let mut trace = new_cluster(5);
    trace.elect(0, &[1, 3]);
    trace.campaign(4);
    trace.servers[4].term = 1;
    let rpc = trace.send_append(0, 3, 0);
    trace.update_server(3, ("raft.go:241", "AppendEntries"), |server| {
        server.vote = -1;
    });
    trace.respond(rpc, "\"Term\":1,\"Success\":true");
    trace
}

#[test]
fn cleared_vote_is_reported_after_second_vote() {
    let mut trace = cleared_vote_trace();
    trace.assert_no_violation();
    trace.wait(10).request_vote(4, 3, true);
    trace.wait(10);
    assert_explanation(
        &trace,
        "S3 votes twice in term 1: for S0, then for S4",
        "raft.go:241 AppendEntries",
        &["S3 votes for S0", "A heartbeat from S0 clears its vote", "S3 votes for S4"],
    );
    let violation = trace.violation().expect("expected a violation");
    assert_eq!(violation.rule, Invariant::OneVotePerTerm);
    assert_eq!(en(&violation.summary()), "A server votes twice in one term");
    assert_eq!(zh(&violation.summary()), "一个节点在同一任期投了两次票");
    let blamed = violation.blamed_moment().expect("expected a blamed moment");
    assert_eq!(en(&blamed.title()), "A heartbeat from S0 clears its vote");
    let proofs = violation.moments.iter().map(|moment| moment.is_proof);
    assert_eq!(proofs.collect::<Vec<_>>(), [true, false, true]);
}

#[test]
fn blames_vote_cleared_in_handler_that_granted_it() {
    let vote_after_response = |via: &str| {
        let mut trace = new_cluster(5);
        trace.campaign(0);
        trace.campaign(4);
        let rpc = trace.send_vote_request(0, 3);
        trace.servers[3].term = 1;
        let incarnation = trace.servers[3].incarnation;
        trace.emit_event(&format!(
            "\"id\":3,\"incarnation\":{incarnation},\"term\":1,\"vote\":-1,\
             \"leads\":false,\"commit\":0,\
            \"last\":0,\"log\":[],\"at\":\"raft.go:190\",\"in\":\"RequestVote\",\
            \"by\":{{\"term\":\"raft.go:180\",\"vote\":\"raft.go:148\"}},\"via\":{{{via}}}"
        ));
        trace.respond(rpc, "\"Term\":1,\"VoteGranted\":true");
        trace.wait(10).request_vote(4, 3, true);
        trace
    };
    assert_explanation(
        &vote_after_response("\"vote\":\"raft.go:188\""),
        "S3 votes twice in term 1: for S0, then for S4",
        "raft.go:148 ",
        &["S3 votes for S0", "A vote request from S0 clears its vote", "S3 votes for S4"],
    );
    // Without the call stack, the vote may have been cleared correctly for the new term, so the
    // checker blames the handler for not recording the new vote.
    let unclear = vote_after_response("").explanation();
    assert_eq!(unclear.1, "raft.go:187 RequestVote");
}

#[test]
fn missing_step_down_blames_term_change() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.campaign(1);
    let rpc = trace.send_vote_request(1, 0);
    trace.update_server(0, ("raft.go:180", "RequestVote"), |server| server.term = 2);
    trace.respond(rpc, "\"Term\":2,\"VoteGranted\":false");
    trace.assert_no_violation();
    trace.send_append(0, 2, 0);
    trace.wait(10);
    assert_explanation(
        &trace,
        "S0, the leader in term 1, moves to term 2 without stepping down",
        "raft.go:180 RequestVote",
        &["S0 is leader in term 1", "A vote request from S1 carries term 2, but S0 remains leader"],
    );
}

#[test]
fn detects_leader_elected_with_stale_votes() {
    let mut trace = new_cluster(5);
    trace.campaign(0);
    trace.request_vote(0, 1, true);
    let late = trace.send_vote_request(0, 2);
    trace.update_server(2, ("raft.go:187", "RequestVote"), |server| {
        (server.term, server.vote) = (1, 0);
    });
    trace.campaign(0);
    trace.request_vote(0, 1, true);
    trace.respond(late, "\"Term\":1,\"VoteGranted\":true");
    trace.become_leader(0);
    trace.exchange_append(0, 1);
    assert_explanation(
        &trace,
        "S0 becomes leader in term 2 with at most 2 of 5 votes",
        "raft.go:219 startElection",
        &["S0 receives a reply from S2 to a request from term 1", "S0 is leader in term 2"],
    );
}

#[test]
fn detects_vote_for_outdated_log() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1]);
    trace.campaign(2);
    trace.request_vote(2, 1, true);
    assert_explanation(
        &trace,
        "S1 votes for a candidate whose log ends at term 0, index 0, although its own \
         ends at term 1, index 1",
        "raft.go:187 RequestVote",
        &["S2 requests votes. Its log is empty", "S1 votes for S2"],
    );
}

#[test]
fn detects_stale_append_truncating_committed_entries() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    let late = trace.send_append(0, 2, 0);
    trace.commit_new_entry(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2]);
    trace.update_server(2, ("raft.go:261", "AppendEntries"), |server| {
        server.log.clear();
    });
    trace.respond(late, "\"Term\":1,\"Success\":true");
    trace.wait(10);
    trace.send_append(0, 1, 2);
    assert_explanation(
        &trace,
        "S2 loses entry 1, which it had committed",
        "raft.go:261 AppendEntries",
        &["S2 commits entry 1", "A heartbeat from S0 removes entry 1 from S2"],
    );
}

#[test]
fn detects_commit_of_old_term_entry() {
    let mut trace = new_cluster(5);
    trace.elect(0, &[1, 2]);
    trace.propose(0);
    trace.exchange_append(0, 1);
    trace.elect(1, &[2, 3]);
    trace.exchange_append(1, 2);
    trace.set_commit(1, 1);
    // Another goroutine of the leader appends an entry right after the commit.
    trace.propose(1);
    trace.wait(10).exchange_append(1, 2);
    let (title, line, _) = trace.explanation();
    assert_eq!(title, "S1, the leader in term 2, commits up to entry 1, which is from term 1");
    assert_eq!(line, "raft.go:350 advanceCommit");
}

#[test]
fn commit_without_quorum_blames_lost_entry() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2]);
    trace.propose(0);
    let late = trace.send_append(0, 1, 1);
    trace.exchange_append(0, 1);
    trace.update_server(1, ("raft.go:261", "AppendEntries"), |server| {
        server.log.truncate(1);
    });
    trace.respond(late, "\"Term\":1,\"Success\":true");
    trace.set_commit(0, 2);
    trace.wait(10);
    assert_explanation(
        &trace,
        "S0 commits entry 2, which only 1 of 3 servers have",
        "raft.go:261 AppendEntries",
        &["An append from S0 removes entry 2 from S1", "S0 commits entry 2"],
    );
}

#[test]
fn detects_commit_based_on_stale_response() {
    let mut trace = new_cluster(5);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2, 3, 4]);
    trace.propose(0);
    trace.propose(0);
    let late = trace.send_append(0, 1, 1);
    trace.update_server(1, ("raft.go:240", "AppendEntries"), |server| {
        server.log = vec![1, 1, 1];
    });
    trace.elect(2, &[3, 4]);
    trace.commit_new_entry(2, &[0, 1, 3, 4]);
    trace.elect(0, &[1, 2]);
    trace.propose(0);
    trace.respond(late, "\"Term\":1,\"Success\":true");
    trace.set_commit(0, 3);
    trace.wait(10);
    assert_explanation(
        &trace,
        "S0 receives a reply from term 1 and commits entry 3, which only 1 of 5 servers have",
        "raft.go:350 advanceCommit",
        &["S0 receives a reply from S1 to a request from term 1", "S0 commits entry 3"],
    );
}

#[test]
fn detects_state_lost_in_restart() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.restart(1, |server| server.vote = -1);
    assert_explanation(
        &trace,
        "S1 voted for S0 in term 1 but lost the vote on restart",
        "raft.go:187 RequestVote",
        &["S1 votes for S0", "S1 restarts", "S1 no longer has this vote in term 1"],
    );

    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2]);
    trace.restart(1, |server| server.log.clear());
    let (title, line, _) = trace.explanation();
    assert_eq!(title, "S1 accepted entry 1 from term 1 but lost it on restart");
    assert_eq!(line, "raft.go:240 AppendEntries");

    let mut trace = new_cluster(3);
    trace.elect(0, &[1]);
    trace.exchange_append(0, 2);
    trace.restart(2, |server| (server.term, server.vote) = (0, -1));
    let (title, ..) = trace.explanation();
    assert_eq!(title, "S2 was in term 1 but restarted in term 0");
}

#[test]
fn detects_response_sent_before_state_is_persisted() {
    let saved = |trace: &mut Trace, id: usize, vote: i64, last: u64| {
        let (incarnation, term) = (trace.servers[id].incarnation, trace.servers[id].term);
        let of = u64::from(last > 0);
        trace.emit_event(&format!(
            "\"saved\":{id},\"incarnation\":{incarnation},\"term\":{term},\
             \"vote\":{vote},\"last\":{last},\
             \"of\":{of}"
        ));
    };
    let mut trace = new_cluster(3);
    trace.campaign(0);
    trace.servers[1].term = 1;
    saved(&mut trace, 1, -1, 0);
    trace.request_vote(0, 1, true);
    // An implementation that only votes in new terms does not need to persist the vote.
    trace.assert_no_violation();
    trace.update_server(2, ("raft.go:180", "RequestVote"), |server| server.term = 1);
    trace.request_vote(0, 2, true);
    trace.wait(10);
    assert_explanation(
        &trace,
        "S1 votes for S0 in term 1 and replies without persisting the vote",
        "raft.go:187 RequestVote",
        &["S1 votes for S0", "S1 sends S0 a success reply before persisting its state"],
    );

    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    saved(&mut trace, 1, 0, 0);
    trace.propose(0);
    trace.exchange_append(0, 1);
    let (title, line, _) = trace.explanation();
    assert_eq!(title, "S1 accepts entry 1 from term 1 and replies without persisting it");
    assert_eq!(line, "raft.go:240 AppendEntries");

    // Some implementations persist after releasing the lock but before responding.
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    saved(&mut trace, 1, 0, 0);
    trace.propose(0);
    let rpc = trace.send_append(0, 1, 0);
    trace.update_server(1, ("raft.go:240", "AppendEntries"), |server| {
        server.log.push(1);
    });
    saved(&mut trace, 1, 0, 1);
    trace.respond(rpc, "\"Term\":1,\"Success\":true");
    trace.assert_no_violation();
}

#[test]
fn detects_stale_snapshot_install() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    for _ in 0..4 {
        trace.commit_new_entry(0, &[1, 2]);
    }
    let args = "\"Term\":1,\"LastIncludedIndex\":2";
    let rpc = trace.send_request((0, 1), "InstallSnapshot", args);
    trace.update_server(1, ("raft.go:520", "InstallSnapshot"), |server| {
        (server.snapshot, server.commit) = (2, 2);
        server.log.truncate(2);
    });
    trace.respond(rpc, "\"Term\":1");
    let (title, line, _) = trace.explanation();
    assert_eq!(title, "S1 rolls back to a snapshot that ends at 2 after reaching entry 4");
    assert_eq!(line, "raft.go:520 InstallSnapshot");
}

#[test]
fn detects_duplicate_skipped_and_divergent_applies() {
    let applied = || {
        let mut trace = new_cluster(3);
        trace.elect(0, &[1, 2]);
        trace.commit_new_entry(0, &[1, 2]);
        trace.commit_new_entry(0, &[1, 2]);
        trace.apply_command(0, 1, 100);
        trace.apply_command(0, 2, 101);
        trace
    };
    let mut twice = applied();
    twice.apply_command(0, 2, 101);
    assert_eq!(twice.explanation().0, "S0 applies entry 2 again after applying up to 2");
    let mut gap = applied();
    gap.apply_command(1, 2, 101);
    assert_eq!(gap.explanation().0, "S1 applies entry 2 but skips entry 1");
    let mut differ = applied();
    differ.apply_command(1, 1, 7);
    assert_eq!(differ.explanation().0, "S0 and S1 apply different commands at index 1");
}

#[test]
fn blames_snapshot_install_if_snapshot_is_applied_late() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    for _ in 0..3 {
        trace.commit_new_entry(0, &[1, 2]);
    }
    let rpc = trace.send_request((0, 1), "InstallSnapshot", "\"Term\":1,\"LastIncludedIndex\":2");
    trace.update_server(1, ("raft.go:520", "InstallSnapshot"), |server| {
        server.snapshot = 2;
    });
    trace.respond(rpc, "\"Term\":1");
    trace.apply_command(1, 3, 102);
    trace.apply_snapshot(1, 2);
    trace.assert_no_violation();
    trace.print_output("server 1 apply out of order, expected index 1, got 3");
    let (title, line, _) = trace.explanation();
    assert_eq!(title, "S1 applies entry 3 before the snapshot that ends at 2");
    assert_eq!(line, "InstallSnapshot");
}

/// Emits a state line for leader S0 in which the source location `line` sets the applied index.
fn emit_applied_index(trace: &mut Trace, applied: u64, line: &str) {
    let incarnation = trace.servers[0].incarnation;
    trace.emit_event(&format!(
        "\"id\":0,\"incarnation\":{incarnation},\"term\":1,\"vote\":0,\"leads\":true,\"commit\":2,\
        \"applied\":{applied},\"last\":2,\"log\":[[1,1]],\"by\":{{\"applied\":\"{line}\"}}"
    ));
}

#[test]
fn blames_applied_index_decrease_while_entry_is_in_flight() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2]);
    emit_applied_index(&mut trace, 1, "raft.go:911");
    emit_applied_index(&mut trace, 0, "raft.go:301");
    trace.apply_command(0, 1, 100);
    emit_applied_index(&mut trace, 1, "raft.go:911");
    trace.wait(5).apply_command(0, 1, 100);
    let (title, line, _) = trace.explanation();
    assert_eq!(title, "S0 applies entry 1 again after applying up to 1");
    assert_eq!(line, "raft.go:301 ");
}

#[test]
fn blames_applied_index_decrease_hidden_in_critical_section() {
    for is_sent_locked in [false, true] {
        let mut trace = new_cluster(3);
        trace.elect(0, &[1, 2]);
        trace.commit_new_entry(0, &[1, 2]);
        trace.commit_new_entry(0, &[1, 2]);
        emit_applied_index(&mut trace, 1, "raft.go:580");
        trace.apply_command(0, 1, 100);
        if is_sent_locked {
            trace.wait(5).apply_command(0, 1, 100);
        }
        emit_applied_index(&mut trace, 2, "raft.go:580\",\"back\":\"raft.go:574");
        trace.apply_command(0, 1, 100);
        let (_, line, moments) = trace.explanation();
        assert_eq!(line.trim(), "raft.go:574", "{moments:?}");
    }
}

#[test]
fn duplicate_apply_under_lock_blames_next_state_line() {
    for is_first_locked in [false, true] {
        let mut trace = new_cluster(3);
        trace.elect(0, &[1, 2]);
        trace.commit_new_entry(0, &[1, 2]);
        trace.commit_new_entry(0, &[1, 2]);
        if is_first_locked {
            trace.apply_command(0, 1, 100);
            emit_applied_index(&mut trace, 1, "raft.go:355");
        } else {
            emit_applied_index(&mut trace, 1, "raft.go:355");
            trace.apply_command(0, 1, 100);
        }
        trace.wait(5).apply_command(0, 1, 100);
        emit_applied_index(&mut trace, 2, "raft.go:855");
        let (title, line, _) = trace.explanation();
        assert_eq!(title, "S0 applies entry 1 again after applying up to 1");
        assert_eq!(line.trim(), "raft.go:855", "{is_first_locked}");
    }
}

#[test]
fn old_entry_after_snapshot_is_reported_only_if_tester_fails() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    for _ in 0..3 {
        trace.commit_new_entry(0, &[1, 2]);
    }
    trace.apply_command(0, 1, 100);
    trace.apply_snapshot(0, 3);
    trace.apply_command(0, 2, 101);
    // In the 2021 labs, a service may reject a snapshot.
    trace.assert_no_violation();
    trace.print_output("apply error: server 0 apply out of order, expected index 4, got 2");
    assert_eq!(trace.explanation().0, "S0 applies entry 2 after a snapshot that ends at 3");
}

#[test]
fn blames_snapshot_install_if_entry_is_applied_first() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2]);
    trace.apply_command(2, 1, 100);
    for _ in 0..3 {
        trace.commit_new_entry(0, &[1]);
    }
    let args = "\"Term\":1,\"LastIncludedIndex\":3";
    let rpc = trace.send_request((0, 2), "InstallSnapshot", args);
    trace.update_server(2, ("raft.go:520", "InstallSnapshot"), |server| {
        (server.log, server.snapshot, server.commit) = (vec![1; 3], 3, 3);
    });
    trace.respond(rpc, "\"Term\":1");
    trace.exchange_append(0, 2);
    trace.apply_command(2, 4, 103);
    assert_explanation(
        &trace,
        "S2 applies entry 4 before the snapshot that ends at 3",
        "raft.go:520 InstallSnapshot",
        &["S2 replaces its log with a snapshot that ends at 3", "S2 applies entry 4"],
    );
}

#[test]
fn detects_append_from_deposed_leader() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2]);
    trace.elect(1, &[0, 2]);
    trace.send_append(0, 2, 0);
    trace.assert_no_violation();
    trace.wait(10).commit_new_entry(1, &[0, 2]);
    let (title, _, moments) = trace.explanation();
    assert_eq!(title, "S0 acts as leader in term 2 without winning that election");
    assert_eq!(moments[0], "A vote request from S1 makes S0 step down");
}

#[test]
fn detects_entries_modified_before_send() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2]);
    let args = "\"Term\":1,\"PrevLogIndex\":0,\"Entries\":[[1,1],[1,2]]";
    trace.send_request((0, 2), "AppendEntries", args);
    let (title, _, moments) = trace.explanation();
    assert_eq!(title, "S0 sends an entry from term 2 as the leader of term 1");
    // The entry is not in any state line yet, so the send is the only event listed.
    assert_eq!(moments, ["S0 sends a message as the leader of term 1"]);
}

#[test]
fn resolves_function_names_from_outline() {
    let mut trace = cleared_vote_trace();
    trace.wait(10).request_vote(4, 3, true);
    let mut violation = trace.violation().expect("expected a violation");
    violation.resolve_locations(&outline(r#"{"name":"reset","first":1,"last":300}"#));
    let line = violation.location().expect("expected a blamed line");
    assert_eq!((line.line, line.function.as_str()), (241, "reset"));
    assert_eq!(line.callers, Vec::<String>::new());
    assert_ne!(*line, Code::default());
}

#[test]
fn malformed_lines_do_not_panic() {
    let mut trace = cleared_vote_trace();
    trace.wait(10).request_vote(4, 3, true);
    let huge = "18446744073709551615";
    let mut checker = TraceChecker::new();
    for line in trace.lines() {
        for cut in [line.len() / 3, line.len() / 2, line.len() - 1] {
            checker.check_line(&line.as_bytes()[..cut]);
        }
        for digit in ["0", "1", "3", "4"] {
            for number in [huge, "-1", "63", "64", "null", "[]", "{}"] {
                let changed = line.replacen(&format!(":{digit}"), &format!(":{number}"), 2);
                checker.check_line(changed.as_bytes());
            }
        }
        checker.check_line(&[b"{\"us\":1,\"rpc\":1,\"x\":".as_slice(), &[b'['; 10_000]].concat());
        checker.check_line(line.as_bytes());
    }
    // Any verdict is acceptable as long as the checker does not panic.
    let _ = checker.finish();
}

#[test]
fn unordered_log_is_ignored_until_last_index_is_confirmed() {
    let rest = |candidate: usize| {
        let mut trace = new_cluster(3);
        trace.elect(0, &[1, 2]);
        trace.commit_new_entry(0, &[1, 2]);
        trace.elect(1, &[0, 2]);
        trace.propose(1);
        let rpc = trace.send_append(1, 2, 1);
        trace.update_server(2, ("raft.go:240", "AppendEntries"), |server| {
            server.log = vec![1, 2, 1, 1];
        });
        trace.respond(rpc, "\"Term\":2,\"Success\":true");
        trace.campaign(candidate);
        trace.request_vote(candidate, 0, false);
        trace.wait(10);
        trace.update_server(2, ("raft.go:350", "AppendEntries"), |server| {
            server.commit = 2;
        });
        trace.wait(10);
        trace
    };
    rest(1).assert_no_violation();
    assert_eq!(
        rest(2).explanation().0,
        "The entries of term 1 start at index 1 on S0 but at 3 on S2"
    );
}

#[test]
fn leader_in_vote_field_is_not_a_vote() {
    let mut trace = new_cluster(5);
    trace.campaign(0);
    trace.campaign(4);
    trace.request_vote(0, 3, true);
    let late = trace.send_vote_request(4, 3);
    trace.request_vote(4, 1, true);
    trace.request_vote(4, 2, true);
    trace.become_leader(4);
    let rpc = trace.send_append(4, 3, 0);
    trace.update_server(3, ("raft.go:241", "AppendEntries"), |server| {
        server.vote = 4;
    });
    trace.respond(rpc, "\"Term\":1,\"Success\":true");
    trace.respond(late, "\"Term\":1,\"VoteGranted\":true");
    trace.assert_no_violation();
}

/// Returns a trace in which S0, as leader of term 2, receives a response from term 1.
fn stale_response_trace() -> Trace {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.propose(0);
    let late = trace.send_append(0, 1, 0);
    trace.elect(0, &[1, 2]);
    trace.respond(late, "\"Term\":1,\"Success\":true");
    trace
}

#[test]
fn stale_response_blames_match_index_update() {
    let mut trace = stale_response_trace();
    trace.assert_no_violation();
    let incarnation = trace.servers[0].incarnation;
    trace.emit_event(&format!(
        "\"counted\":1,\"of\":1,\"by\":0,\"incarnation\":{incarnation},\"term\":2,\"match\":1,\
        \"at\":\"raft.go:320\",\"in\":\"sendEntries\""
    ));
    assert_explanation(
        &trace,
        "S0, the leader in term 2, counts a reply from S1 to a request from term 1",
        "raft.go:320 sendEntries",
        &[
            "S0 receives a reply from S1 to a request from term 1",
            "S0 sets the match index of S1 to 1",
        ],
    );
}

#[test]
fn detects_timer_reset_when_rejecting_vote_in_same_term() {
    let refuse = |is_newer: bool| {
        let mut trace = new_cluster(3);
        trace.elect(0, &[1, 2]);
        trace.campaign(1);
        if !is_newer {
            trace.campaign(2);
        }
        let rpc = trace.send_vote_request(1, 2);
        let incarnation = trace.servers[2].incarnation;
        trace.emit_event(&format!(
            "\"timer\":2,\"incarnation\":{incarnation},\"at\":\"raft.go:142\",\
             \"in\":\"RequestVote\""
        ));
        trace.respond(rpc, "\"Term\":2,\"VoteGranted\":false");
        trace
    };
    assert_explanation(
        &refuse(false),
        "S2 refuses to vote for S1 in term 2 but resets its election timer",
        "raft.go:142 RequestVote",
        &["S2 resets its election timer", "S2 refuses to vote for S1"],
    );
    refuse(true).assert_no_violation();
}

#[test]
fn blames_vote_reset_if_second_vote_is_in_same_critical_section() {
    let mut trace = new_cluster(3);
    trace.campaign(0);
    trace.campaign(1);
    trace.request_vote(0, 2, true);
    let rpc = trace.send_vote_request(1, 2);
    let incarnation = trace.servers[2].incarnation;
    trace.emit_event(&format!(
        "\"id\":2,\"incarnation\":{incarnation},\"term\":1,\"vote\":1,\"leads\":false,\
         \"in\":\"RequestVote\",\"by\":{{\"vote\":\"raft.go:187\",\"clear\":\"raft.go:180\"}}"
    ));
    trace.respond(rpc, "\"Term\":1,\"VoteGranted\":true");
    let (title, line, _) = trace.explanation();
    assert_eq!(title, "S2 votes twice in term 1: for S0, then for S1");
    assert_eq!(line, "raft.go:180 RequestVote");
}

#[test]
fn detects_entry_applied_before_snapshot_on_restart() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    for _ in 0..3 {
        trace.commit_new_entry(0, &[1, 2]);
    }
    trace.restart(1, |server| server.snapshot = 2);
    trace.apply_command(1, 3, 102);
    trace.print_output("server 1 apply out of order, expected index 1, got 3");
    let title = "S1 applies entry 3 before the snapshot that ends at 2";
    assert_eq!(trace.explanation().0, title);
}

#[test]
fn outcome_does_not_depend_on_key_order() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.restart(1, |server| server.vote = -1);
    let sort_keys = |line: &String| {
        let fields: std::collections::BTreeMap<&str, serde_json::Value> =
            serde_json::from_str(line).expect("valid JSON");
        serde_json::to_string(&fields).expect("valid JSON")
    };
    let sorted: Vec<_> = trace.lines().iter().map(sort_keys).collect();
    assert!(!sorted[0].starts_with(r#"{"us""#), "{}", sorted[0]);
    assert!(trace.violation().is_some());
    assert_eq!(crate::support::check_trace(&sorted), trace.outcome());
}

//! False positive tests: every trace here can come from a correct implementation.

use crate::support::{Trace, check_trace, new_cluster};

/// Returns a trace in which S0 is leader of term 1 and two entries are committed.
fn healthy_trace() -> Trace {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2]);
    trace
}

#[test]
fn allows_correct_run_with_crashes() {
    let mut trace = healthy_trace();
    trace.restart(1, |_| {});
    trace.exchange_append(0, 1);
    trace.elect(2, &[1]);
    trace.request_vote(2, 0, true);
    trace.commit_new_entry(2, &[0, 1]);
    trace.restart(2, |_| {});
    trace.elect(1, &[0, 2]);
    trace.commit_new_entry(1, &[0, 2]);
    for id in 0..3 {
        for index in 1..=4 {
            trace.apply_command(id, index, 100 + index as u64);
        }
    }
    trace.assert_no_violation();
}

#[test]
fn ignores_events_from_stopped_incarnation() {
    let mut trace = healthy_trace();
    let old = trace.servers[1].clone();
    trace.restart(1, |_| {});
    // The old incarnation's goroutines are still running and start an election.
    let new = std::mem::replace(&mut trace.servers[1], old);
    trace.campaign(1);
    trace.apply_command(1, 7, 1);
    trace.servers[1] = new;
    trace.wait(10).exchange_append(0, 1);
    trace.assert_no_violation();
}

#[test]
fn allows_losing_unacknowledged_state_in_crash() {
    let mut trace = healthy_trace();
    trace.campaign(2);
    trace.restart(2, |server| (server.term, server.vote) = (1, 0));
    // The state in a response that was never delivered may also be lost in a crash.
    trace.campaign(0);
    trace.send_vote_request(0, 1);
    trace.update_server(1, ("raft.go:187", "RequestVote"), |server| {
        (server.term, server.vote) = (2, 0);
    });
    trace.restart(1, |server| (server.term, server.vote) = (1, 0));
    trace.assert_no_violation();
}

#[test]
fn allows_vote_cleared_before_crash() {
    let mut trace = healthy_trace();
    let rpc = trace.send_append(0, 1, 0);
    trace.update_server(1, ("raft.go:240", "AppendEntries"), |server| {
        server.vote = -1;
    });
    trace.respond(rpc, "\"Term\":1,\"Success\":true");
    trace.restart(1, |_| {});
    trace.assert_no_violation();
}

#[test]
fn allows_vote_cleared_while_response_in_flight() {
    let mut trace = new_cluster(3);
    trace.campaign(0);
    let late = trace.send_vote_request(0, 1);
    trace.update_server(1, ("raft.go:187", "RequestVote"), |server| {
        (server.term, server.vote) = (1, 0);
    });
    trace.emit_event(&format!("\"rpc\":{late},\"is\":\"answered\""));
    trace.request_vote(0, 2, true);
    trace.become_leader(0);
    let heartbeat = trace.send_append(0, 1, 0);
    trace.update_server(1, ("raft.go:240", "AppendEntries"), |server| {
        server.vote = -1;
    });
    trace.respond(heartbeat, "\"Term\":1,\"Success\":true");
    let reply = "\"reply\":{\"Term\":1,\"VoteGranted\":true}";
    trace.emit_event(&format!("\"rpc\":{late},\"is\":\"back\",{reply}"));
    trace.restart(1, |_| {});
    trace.assert_no_violation();
}

#[test]
fn allows_heartbeat_to_store_leader_as_vote() {
    let mut trace = new_cluster(5);
    trace.campaign(4);
    trace.request_vote(4, 3, true);
    trace.campaign(0);
    trace.request_vote(0, 3, false);
    trace.request_vote(0, 1, true);
    trace.request_vote(0, 2, true);
    trace.become_leader(0);
    trace.exchange_append(0, 1);
    let rpc = trace.send_append(0, 3, 0);
    trace.update_server(3, ("raft.go:241", "AppendEntries"), |server| {
        server.vote = 0;
    });
    trace.respond(rpc, "\"Term\":1,\"Success\":true");
    trace.wait(10);
    trace.assert_no_violation();
}

#[test]
fn ignores_partial_state_updates() {
    // If the server does not hold a lock, raftkit can observe the new term with the old role.
    let mut trace = healthy_trace();
    trace.campaign(1);
    trace.request_vote(1, 2, true);
    trace.update_server(0, ("raft.go:180", "RequestVote"), |server| server.term = 2);
    trace.update_server(0, ("raft.go:181", "RequestVote"), |server| {
        server.leads = false;
    });
    trace.become_leader(1);
    trace.exchange_append(1, 0);
    trace.exchange_append(1, 2);
    // The vote is updated before the term.
    trace.wait(10);
    trace.campaign(0);
    let rpc = trace.send_vote_request(0, 2);
    trace.update_server(2, ("raft.go:187", "RequestVote"), |server| server.vote = 0);
    trace.update_server(2, ("raft.go:188", "RequestVote"), |server| server.term = 3);
    trace.respond(rpc, "\"Term\":3,\"VoteGranted\":true");
    // The log is truncated and immediately restored.
    trace.wait(10);
    trace.update_server(2, ("raft.go:250", "AppendEntries"), |server| {
        server.log.clear();
    });
    trace.update_server(2, ("raft.go:251", "AppendEntries"), |server| {
        server.log = vec![1, 1];
    });
    trace.assert_no_violation();
}

#[test]
fn allows_one_based_vote_encoding() {
    let mut trace = new_cluster(3);
    for id in 0..3 {
        trace.update_server(id, ("raft.go:1", "Make"), |server| server.vote = 0);
    }
    for (candidate, voter, term) in [(0, 1, 1), (1, 2, 2), (2, 0, 3)] {
        trace.update_server(candidate, ("raft.go:210", "startElection"), |server| {
            (server.term, server.vote, server.leads) = (term, candidate as i64 + 1, false);
        });
        let rpc = trace.send_vote_request(candidate, voter);
        trace.update_server(voter, ("raft.go:180", "RequestVote"), |server| {
            (server.term, server.vote, server.leads) = (term, 0, false);
        });
        trace.update_server(voter, ("raft.go:187", "RequestVote"), |server| {
            server.vote = candidate as i64 + 1;
        });
        trace.respond(rpc, "\"VoteGranted\":true");
        trace.become_leader(candidate);
        trace.send_append(candidate, voter, 0);
        trace.wait(10);
    }
    trace.assert_no_violation();
}

#[test]
fn delayed_request_does_not_imply_self_vote() {
    let mut trace = new_cluster(3);
    // Candidates do not record their own vote.
    for id in [2, 1] {
        trace.update_server(id, ("raft.go:269", "isAlive"), |server| server.term = 1);
    }
    let late = trace.send_vote_request(2, 1);
    trace.request_vote(2, 0, true);
    trace.become_leader(2);
    trace.exchange_append(2, 1);
    trace.update_server(1, ("requestvote.go:59", "RequestVote"), |server| {
        server.vote = 2;
    });
    trace.respond(late, "\"Term\":1,\"VoteGranted\":true");
    // The vote for S2 must not be mistaken for a one-based self-vote of S1.
    trace.request_vote(1, 2, false);
    trace.update_server(1, ("raft.go:269", "isAlive"), |server| server.term = 2);
    trace.request_vote(1, 0, true);
    trace.become_leader(1);
    trace.exchange_append(1, 0);
    trace.wait(10);
    trace.assert_no_violation();
}

#[test]
fn allows_lost_vote_if_every_vote_enters_new_term() {
    let mut trace = new_cluster(3);
    trace.campaign(0);
    trace.request_vote(0, 1, true);
    let incarnation = trace.servers[1].incarnation;
    trace.emit_event(&format!(
        "\"saved\":1,\"incarnation\":{incarnation},\"term\":1,\"vote\":0,\"last\":0,\"of\":0"
    ));
    trace.restart(1, |server| server.vote = -1);
    trace.assert_no_violation();
}

#[test]
fn allows_match_index_update_from_stale_snapshot_response() {
    // A snapshot only contains committed entries, which are never lost.
    let mut trace = healthy_trace();
    let args = "\"Term\":1,\"LastIncludedIndex\":1";
    let late = trace.send_request((0, 1), "InstallSnapshot", args);
    trace.elect(0, &[1, 2]);
    trace.respond(late, "\"Term\":1");
    let incarnation = trace.servers[0].incarnation;
    trace.emit_event(&format!(
        "\"counted\":1,\"of\":1,\"by\":0,\"incarnation\":{incarnation},\"term\":2,\"match\":1,\
        \"at\":\"raft.go:320\",\"in\":\"sendSnapshot\""
    ));
    trace.wait(10);
    trace.assert_no_violation();
}

#[test]
fn allows_stale_match_index_within_snapshot() {
    let mut trace = healthy_trace();
    trace.update_server(0, ("raft.go:400", "Snapshot"), |server| server.snapshot = 1);
    let ignored = trace.send_append(0, 1, 2);
    trace.elect(0, &[1, 2]);
    trace.respond(ignored, "\"Term\":1,\"Success\":true");
    let incarnation = trace.servers[0].incarnation;
    trace.emit_event(&format!(
        "\"counted\":1,\"of\":1,\"by\":0,\"incarnation\":{incarnation},\"term\":2,\"match\":1"
    ));
    trace.assert_no_violation();
}

#[test]
fn allows_voter_term_change_before_response_arrives() {
    let mut trace = new_cluster(5);
    trace.campaign(4);
    trace.request_vote(4, 0, true);
    let late = trace.send_vote_request(4, 3);
    trace.update_server(3, ("raft.go:442", "RequestVote"), |server| {
        (server.term, server.vote) = (1, 4);
    });
    trace.emit_event(&format!("\"rpc\":{late},\"is\":\"answered\""));
    // The vote field still holds the old vote.
    trace.update_server(3, ("raft.go:453", "RequestVote"), |server| server.term = 2);
    let reply = "\"reply\":{\"Term\":1,\"VoteGranted\":true}";
    trace.emit_event(&format!("\"rpc\":{late},\"is\":\"back\",{reply}"));
    trace.become_leader(4);
    trace.send_append(4, 0, 0);
    trace.wait(10);
    trace.assert_no_violation();
}

#[test]
fn allows_rejected_candidate_in_vote_field() {
    let mut trace = new_cluster(5);
    trace.campaign(0);
    trace.campaign(1);
    let rpc = trace.send_vote_request(0, 3);
    trace.update_server(3, ("raft.go:187", "RequestVote"), |server| {
        (server.term, server.vote) = (1, 0);
    });
    trace.respond(rpc, "\"Term\":1,\"VoteGranted\":true");
    let rpc = trace.send_vote_request(1, 3);
    trace.update_server(3, ("raft.go:187", "RequestVote"), |server| server.vote = 1);
    trace.respond(rpc, "\"Term\":1,\"VoteGranted\":false");
    trace.wait(10);
    trace.assert_no_violation();
}

#[test]
fn ignores_unconfirmed_log_indexes() {
    let mut trace = healthy_trace();
    // After a snapshot, the indexes that raftkit infers can be wrong until a leader's `Start` call
    // confirms them.
    trace.update_server(1, ("raft.go:500", "Snapshot"), |server| server.snapshot = 1);
    trace.update_server(1, ("raft.go:240", "AppendEntries"), |server| {
        server.log = vec![1, 1, 1, 2];
    });
    trace.wait(10);
    trace.update_server(2, ("raft.go:240", "AppendEntries"), |server| {
        server.log = vec![1, 1, 2, 2];
    });
    trace.wait(10);
    trace.assert_no_violation();
    trace.emit_event("\"shift\":1,\"snapshots\":1");
    trace.wait(10);
    trace.assert_no_violation();
}

#[test]
fn groups_and_tests_are_checked_separately() {
    let mut one = new_cluster(3);
    one.elect(0, &[1, 2]);
    let mut other = new_cluster(3);
    other.elect(1, &[0, 2]);
    let lines = other.lines().iter();
    let renamed = lines.map(|line| {
        let line = line.replace("\"rpc\":", "\"rpc\":10");
        line.replacen(',', ",\"group\":1,", 1)
    });
    let mixed: Vec<String> = one.lines().iter().cloned().chain(renamed).collect();
    assert_eq!(check_trace(&mixed).broken, None);
    let next = ["=== RUN   TestReElection2A".to_owned()];
    let tests = one.lines().iter().chain(&next).chain(other.lines()).cloned();
    assert_eq!(check_trace(&tests.collect::<Vec<_>>()).broken, None);
}

#[test]
fn delayed_state_lines_disable_quorum_check() {
    let mut trace = healthy_trace();
    trace.propose(0);
    let rpc = trace.send_append(0, 1, 2);
    trace.respond(rpc, "\"Term\":1,\"Success\":true");
    trace.update_server(1, ("raft.go:700", "applier"), |server| server.log.push(1));
    trace.set_commit(0, 3);
    trace.wait(10);
    trace.assert_no_violation();
}

#[test]
fn allows_apply_before_commit_is_reported() {
    let mut trace = healthy_trace();
    trace.apply_command(0, 1, 100);
    trace.apply_command(0, 2, 101);
    trace.propose(0);
    trace.exchange_append(0, 1);
    trace.apply_command(0, 3, 102);
    trace.set_commit(0, 3);
    trace.wait(10);
    trace.assert_no_violation();
}

#[test]
fn allows_snapshot_to_skip_entries() {
    let mut trace = healthy_trace();
    trace.apply_command(0, 1, 100);
    trace.apply_command(0, 2, 101);
    trace.commit_new_entry(0, &[1]);
    trace.commit_new_entry(0, &[1]);
    trace.update_server(0, ("raft.go:500", "Snapshot"), |server| server.snapshot = 3);
    let rpc = trace.send_request((0, 2), "InstallSnapshot", "\"Term\":1,\"LastIncludedIndex\":3");
    trace.update_server(2, ("raft.go:520", "InstallSnapshot"), |server| {
        (server.log, server.snapshot, server.commit) = (vec![1; 3], 3, 3);
    });
    trace.respond(rpc, "\"Term\":1");
    trace.apply_command(2, 1, 100);
    trace.apply_snapshot(2, 3);
    trace.commit_new_entry(0, &[1, 2]);
    trace.apply_command(2, 4, 103);
    trace.restart(2, |_| {});
    trace.apply_command(2, 4, 103);
    trace.assert_no_violation();
}

#[test]
fn allows_custom_snapshot_apply_message() {
    let mut trace = healthy_trace();
    (0..3).for_each(|_| trace.commit_new_entry(0, &[1, 2]));
    trace.apply_command(2, 1, 100);
    trace.update_server(2, ("raft.go:520", "Install"), |server| server.snapshot = 3);
    let mut without = trace.clone();
    trace.emit_event("\"apply\":2,\"incarnation\":3,\"is\":{\"CommandValid\":false}");
    trace.apply_command(2, 4, 103);
    trace.assert_no_violation();
    without.apply_command(2, 4, 103);
    assert!(without.violation().is_some());
}

#[test]
fn allows_snapshot_relative_commit_index() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    for _ in 0..4 {
        trace.commit_new_entry(0, &[1, 2]);
    }
    trace.wait(10);
    trace.update_server(1, ("raft.go:232", "Snapshot"), |server| {
        (server.snapshot, server.commit) = (3, 1);
    });
    trace.wait(10).exchange_append(0, 2);
    trace.assert_no_violation();
}

#[test]
fn allows_leader_to_resume_after_restart() {
    let mut trace = healthy_trace();
    trace.restart(0, |server| server.leads = true);
    trace.exchange_append(0, 1);
    trace.exchange_append(0, 2);
    trace.assert_no_violation();
}

#[test]
fn allows_delayed_message_from_former_leader() {
    let mut trace = healthy_trace();
    trace.campaign(1);
    trace.request_vote(1, 2, true);
    // raftkit cannot always read the role, so S1 is never reported as leader.
    let server = &trace.servers[1];
    let (incarnation, term) = (server.incarnation, server.term);
    trace.emit_event(&format!(
        "\"id\":1,\"incarnation\":{incarnation},\"term\":{term},\"vote\":1,\"commit\":2,\"last\":2,\
         \"log\":[[1,1]]"
    ));
    trace.exchange_append(1, 0);
    trace.elect(0, &[1, 2]);
    let late = "\"Term\":2,\"LeaderId\":1,\"PrevLogIndex\":2,\"Entries\":[]";
    trace.send_request((1, 2), "AppendEntries", late);
    trace.wait(10).commit_new_entry(0, &[1, 2]);
    trace.assert_no_violation();
}

#[test]
fn allows_inferred_commit_index_at_old_term_entry() {
    let mut trace = new_cluster(5);
    trace.emit_event(r#""kit":{"term":"term","vote":"vote","log":"log"}"#);
    trace.elect(0, &[1, 2]);
    trace.propose(0);
    trace.exchange_append(0, 1);
    trace.elect(1, &[2, 3]);
    trace.propose(1);
    trace.exchange_append(1, 2);
    trace.exchange_append(1, 0);
    // The leader commits both entries at once, and its service receives them one at a time.
    trace.set_commit(1, 1);
    trace.wait(1).set_commit(1, 2);
    trace.assert_no_violation();
    // raftkit corrects the inferred commit index once it knows the snapshot's last index.
    trace.wait(1).set_commit(1, 1);
    trace.wait(1).propose(1);
    trace.assert_no_violation();
}

#[test]
fn previous_log_is_discarded_when_log_becomes_unreadable() {
    let mut trace = healthy_trace();
    trace.propose(0);
    // S1 has received an entry from term 2, and raftkit miscounts its log.
    let incarnation = trace.servers[1].incarnation;
    trace.emit_event(&format!(
        "\"id\":1,\"incarnation\":{incarnation},\"term\":3,\"vote\":1,\"leads\":false,\"last\":2,\
         \"log\":[[-1,1],[2,2]]"
    ));
    (trace.servers[1].term, trace.servers[1].log) = (3, vec![1, 1, 2]);
    trace.request_vote(1, 0, true);
    trace.assert_no_violation();
}

#[test]
fn allows_resuming_from_persisted_applied_index() {
    let mut trace = healthy_trace();
    trace.apply_command(1, 1, 101);
    trace.kill_server(1);
    trace.servers[1].incarnation = 9;
    trace.emit_event(r#""start":1,"incarnation":9,"of":3"#);
    trace.emit_event(
        r#""id":1,"incarnation":9,"term":1,"commit":2,"applied":1,"last":2,"log":[[1,1]]"#,
    );
    trace.wait(10).apply_command(1, 2, 102);
    trace.assert_no_violation();
    // In newer testers, the service loses its state on restart.
    trace.print_output("apply error: server 1 apply out of order, expected index 1, got 2");
    assert_eq!(trace.explanation().0, "S1 applies entry 2 but skips entry 1");
}

#[test]
fn allows_timer_reset_for_candidate_already_voted_for() {
    let mut trace = new_cluster(3);
    trace.campaign(1);
    trace.request_vote(1, 2, true);
    let again = trace.send_vote_request(1, 2);
    let incarnation = trace.servers[2].incarnation;
    trace.emit_event(&format!(
        "\"timer\":2,\"incarnation\":{incarnation},\"at\":\"raft.go:142\",\"in\":\"RequestVote\""
    ));
    trace.respond(again, "\"Term\":1,\"VoteGranted\":false");
    trace.assert_no_violation();
}

#[test]
fn allows_old_term_commit_if_entry_is_on_all_servers() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.propose(0);
    trace.exchange_append(0, 1);
    trace.elect(1, &[2]);
    trace.exchange_append(1, 2);
    trace.set_commit(1, 1);
    trace.propose(1);
    trace.wait(10).exchange_append(1, 2);
    trace.assert_no_violation();
}

#[test]
fn allowed_old_term_commits_do_not_hide_a_violation() {
    let mut trace = new_cluster(5);
    for index in 1..=20 {
        trace.elect(0, &[1, 2]);
        trace.propose(0);
        trace.exchange_append(0, 1);
        trace.elect(1, &[2, 3]);
        trace.exchange_append(1, 0);
        if index < 20 {
            trace.exchange_append(1, 4);
        }
        trace.assert_no_violation();
        trace.set_commit(1, index);
        trace.wait(10);
    }
    assert!(trace.explanation().0.contains("commits up to entry 20"));
}

#[test]
fn pre_vote_is_not_a_self_vote() {
    let mut trace = new_cluster(3);
    trace.campaign(1);
    // The handler delegates to an event loop, so S0 appears to set this vote on its own.
    let request = trace.send_vote_request(1, 0);
    trace.update_server(0, ("raft.go:293", "loop"), |server| {
        (server.term, server.vote) = (1, 1);
    });
    trace.respond(request, "\"Term\":1,\"VoteGranted\":true");
    for to in [1, 2] {
        trace.send_request((0, to), "RequestVote", "\"Term\":1,\"PreVote\":true");
    }
    trace.assert_no_violation();
}

#[test]
fn vote_request_without_term_uses_voter_term() {
    let mut trace = new_cluster(3);
    trace.campaign(1);
    let request = trace.send_request((1, 0), "RequestVote", "\"Epoch\":1");
    trace.update_server(0, ("raft.go:187", "RequestVote"), |server| {
        (server.term, server.vote) = (1, 1);
    });
    trace.campaign(0);
    trace.send_vote_request(0, 2);
    trace.respond(request, "\"VoteGranted\":true");
    trace.assert_no_violation();
}

#[test]
fn ignores_tester_apply_error_with_pre_restart_index() {
    let mut trace = healthy_trace();
    trace.apply_command(1, 1, 101);
    trace.apply_command(1, 2, 102);
    trace.restart(1, |_| {});
    trace.apply_command(1, 1, 101);
    trace.print_output("apply error: server 1 apply out of order, expected index 3, got 1");
    trace.assert_no_violation();
}

#[test]
fn allows_overwrite_of_entry_committed_in_later_term() {
    let mut trace = new_cluster(5);
    trace.elect(1, &[0, 2, 3, 4]);
    trace.commit_new_entry(1, &[0, 2, 3, 4]);
    trace.propose(1);
    trace.exchange_append(1, 0);
    trace.elect(4, &[2, 3]);
    trace.propose(4);
    trace.campaign(0);
    trace.elect(0, &[2, 3]);
    trace.commit_new_entry(0, &[2, 3]);
    trace.exchange_append(4, 1);
    trace.wait(5).assert_no_violation();
}

#[test]
fn storing_restarted_leader_in_vote_field_is_not_a_violation() {
    let mut trace = new_cluster(3);
    trace.campaign(2);
    trace.send_vote_request(2, 0);
    trace.elect(0, &[1]);
    let lost = trace.send_vote_request(0, 2);
    trace.emit_event(&format!(r#""rpc":{lost},"is":"lost""#));
    trace.restart(0, |_| {});
    trace.update_server(2, ("raft.go:240", "AppendEntries"), |server| server.vote = 0);
    trace.wait(5).assert_no_violation();
}

#[test]
fn delayed_vote_request_is_not_checked_against_newer_log() {
    let mut trace = healthy_trace();
    trace.propose(0);
    trace.exchange_append(0, 1);
    trace.exchange_append(0, 2);
    trace.campaign(2);
    trace.update_server(2, ("raft.go:240", "AppendEntries"), |server| {
        server.term = 3;
        server.log.truncate(2);
    });
    let args = r#""Term":2,"CandidateId":2,"LastLogIndex":3,"LastLogTerm":1"#;
    let rpc = trace.send_request((2, 1), "RequestVote", args);
    trace.update_server(1, ("raft.go:187", "RequestVote"), |server| {
        (server.term, server.vote) = (2, 2);
    });
    trace.respond(rpc, r#""Term":2,"VoteGranted":true"#);
    trace.assert_no_violation();
}

#[test]
fn truncation_is_not_reported_as_unpersisted_entry() {
    let mut trace = healthy_trace();
    trace.propose(0);
    trace.exchange_append(0, 1);
    let incarnation = trace.servers[1].incarnation;
    trace.emit_event(&format!(
        r#""saved":1,"incarnation":{incarnation},"term":1,"vote":0,"last":3,"of":1"#
    ));
    let rpc = trace.send_append(0, 1, 2);
    trace.update_server(1, ("raft.go:94", "AppendEntries"), |server| server.log.truncate(2));
    trace.respond(rpc, r#""Term":1,"Success":true"#);
    trace.assert_no_violation();
}

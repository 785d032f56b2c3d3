//! Tests the deviations from Figure 2 that explain a later failure.

use trace_check::TraceChecker;

use crate::support::en;
use crate::support::{Server, Trace, new_cluster};

const HANDLER: (&str, &str) = ("raft.go:240", "AppendEntries");

/// S0 leads term 1. All servers have committed entries 1 and 2, and only S0 has entries 3 and 4.
fn cluster() -> Trace {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    (0..2).for_each(|_| trace.commit_new_entry(0, &[1, 2]));
    (0..2).for_each(|_| trace.propose(0));
    trace
}

/// Sends S1 an append from S0 with `count` entries after the entry `previous`, which is an index
/// and a term. S1 makes `change` and replies.
fn append(trace: &mut Trace, previous: (u64, u64), count: u64, change: fn(&mut Server), ok: bool) {
    let ((index, of), Server { term, commit, .. }) = (previous, trace.servers[0].clone());
    let entries = if count > 0 { format!("[{count},1]") } else { String::new() };
    let args = format!(
        "\"Term\":{term},\"PreLogIndex\":{index},\"PreLogTerm\":{of},\"Entries\":[{entries}],\
        \"LeaderCommit\":{commit}"
    );
    let rpc = trace.wait(50).send_request((0, 1), "AppendEntries", &args);
    trace.update_server(1, HANDLER, change);
    trace.respond(rpc, &format!("\"Term\":{},\"Success\":{ok}", trace.servers[1].term));
}

/// Returns the deviation that is reported after `step` has run `times` times.
fn deviation_after(mut trace: Trace, times: usize, step: impl Fn(&mut Trace)) -> String {
    (0..times).for_each(|_| step(&mut trace));
    let deviation = trace.outcome().deviation;
    deviation.map(|violation| en(&violation.title())).unwrap_or_default()
}

#[test]
fn conforming_cluster_has_no_deviation() {
    let step = |trace: &mut Trace| {
        let leader = trace.servers[0].term as usize % 3;
        trace.wait(10).restart((leader + 2) % 3, |_| {});
        trace.wait(300).kill_server((leader + 2) % 3);
        trace.campaign(leader);
        trace.start_server((leader + 2) % 3);
        let others = [(leader + 1) % 3, (leader + 2) % 3];
        others.iter().for_each(|id| trace.request_vote(leader, *id, true));
        trace.become_leader(leader);
        trace.commit_new_entry(leader, &others);
    };
    let mut trace = cluster();
    trace.commit_new_entry(0, &[1, 2]);
    assert_eq!(deviation_after(trace, 6, step), "");
}

#[test]
fn one_wrong_append_is_enough_if_it_damages_a_log() {
    let after = |previous, count, change| {
        deviation_after(cluster(), 1, |trace| append(trace, previous, count, change, true))
    };
    assert_eq!(after((2, 1), 2, |server| server.log.extend([1, 1])), "");
    assert_eq!(
        after((3, 1), 1, |server| server.log.push(1)),
        "S1 stores entries from S0 although it lacks the preceding entry, 3 from term 1"
    );
    assert_eq!(
        after((2, 1), 2, |server| server.log.push(1)),
        "S1 acknowledges entry 4 from term 1 to S0 but does not store it"
    );
    assert_eq!(
        after((2, 1), 1, |server| server.log.extend([1, 1])),
        "S0 sends entries up to 3, but the log of S1 grows to 4"
    );
    assert_eq!(
        after((2, 1), 3, |server| server.log.extend([1, 1, 1])),
        "S0 sends S1 entry 5 from term 1, but its own log has no such entry"
    );
}

#[test]
fn append_below_commit_index_need_not_be_stored() {
    assert_eq!(deviation_after(cluster(), 5, |trace| append(trace, (1, 1), 3, |_| {}, true)), "");
}

#[test]
fn reports_entries_from_stale_leader() {
    let mut trace = cluster();
    trace.wait(500).campaign(1);
    assert_eq!(
        deviation_after(trace, 1, |trace| append(
            trace,
            (2, 1),
            1,
            |server| server.log.push(1),
            true
        )),
        "S1 is in term 2 but stores entries that S0 sent in term 1"
    );
}

#[test]
fn rejections_are_blamed_on_the_side_that_is_wrong() {
    let after = |times, previous| {
        deviation_after(cluster(), times, |trace| {
            append(trace, previous, 1, |_| {}, false);
        })
    };
    assert_eq!(after(2, (2, 1)), "", "two occurrences can be a race");
    assert_eq!(
        after(5, (2, 1)),
        "S1 rejects the entries that S0 sends after entry 2, although that entry matches"
    );
    assert_eq!(after(8, (3, 1)), "S0 keeps sending the entries after 3, which S1 has rejected");
    assert_eq!(
        after(5, (2, 7)),
        "S0 sends S1 an append that follows entry 2 from term 7, but its own log has no such entry"
    );
}

#[test]
fn races_on_different_servers_do_not_add_up() {
    let after = |followers: &[usize]| {
        deviation_after(cluster(), 1, |trace| {
            for follower in followers {
                let rpc = trace.wait(50).send_append(0, *follower, 2);
                trace.respond(rpc, r#""Term":1,"Success":false"#);
            }
        })
    };
    assert_eq!(after(&[1, 2, 1, 2]), "");
    assert_eq!(
        after(&[1, 2, 2, 2]),
        "S2 rejects the entries that S0 sends after entry 2, although that entry matches"
    );
}

#[test]
fn old_delays_do_not_explain_a_failure() {
    let mut trace = cluster();
    (0..8).for_each(|_| append(&mut trace, (3, 1), 1, |_| {}, false));
    assert_eq!(deviation_after(trace, 1, |trace| trace.wait(4_000).exchange_append(0, 1)), "");
}

#[test]
fn reports_backoff_by_one_entry() {
    let after = |step: usize| {
        let mut trace = cluster();
        (0..40).for_each(|_| trace.propose(0));
        for index in (10..40).rev().step_by(step) {
            append(&mut trace, (index, 1), 1, |_| {}, false);
        }
        deviation_after(trace, 0, |_| {})
    };
    assert!(after(1).starts_with("S0 has gone back by one entry 12 times in a row"));
    assert_eq!(after(2), "");
}

#[test]
fn reports_heartbeats_that_change_nothing() {
    assert_eq!(
        deviation_after(cluster(), 5, |trace| append(trace, (2, 1), 0, |_| {}, true)),
        "S0 sends S1 only heartbeats, although S1 lacks entry 3"
    );
    let mut trace = cluster();
    trace.exchange_append(0, 1);
    trace.set_commit(0, 4);
    assert_eq!(
        deviation_after(trace, 5, |trace| append(trace, (4, 1), 0, |_| {}, true)),
        "S1 accepts an append in which S0 has committed entry 4, but its commit index stays at 2"
    );
}

#[test]
fn reports_rejection_of_up_to_date_candidate_only() {
    let after = |candidate, voter| {
        let mut trace = cluster();
        trace.wait(2_000).restart(0, |_| {});
        deviation_after(trace, 4, |trace| {
            trace.wait(300).campaign(candidate);
            trace.request_vote(candidate, voter, false);
        })
    };
    assert!(after(1, 2).starts_with("S2 refuses to vote for S1 in term 2, although"));
    assert_eq!(after(1, 0), "");
}

#[test]
fn reports_rejected_vote_before_the_log_is_implemented() {
    let mut checker = TraceChecker::new();
    for term in 1..5 {
        let state = |id| format!(r#""id":{id},"incarnation":1,"term":{term},"vote":{id}"#);
        let rpc = |rest: &str| format!(r#""rpc":{term},{rest}"#);
        let request = format!(r#""from":0,"to":1,"call":"RequestVote","args":{{"Term":{term}}}"#);
        let reply = format!(r#""is":"back","reply":{{"Term":{term},"VoteGranted":false}}"#);
        let (arrival, response) = (rpc(r#""is":"there""#), rpc(r#""is":"answered""#));
        for line in [state(0), rpc(&request), arrival, state(1), response, rpc(&reply)] {
            checker.check_line(format!(r#"{{"us":{term},{line}}}"#).as_bytes());
        }
    }
    let deviation = checker.finish().deviation.expect("the votes were due");
    assert!(en(&deviation.title()).starts_with("S1 refuses to vote for S0"));
}

#[test]
fn deviation_outranks_an_earlier_transient_violation_if_the_cluster_is_stuck() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[2]);
    trace.elect(1, &[2]);
    trace.update_server(0, HANDLER, |server| server.leads = true);
    trace.wait(5).send_append(0, 2, 0);
    // S2 adopts each term, so its recent leader is no reason to refuse.
    for _ in 0..3 {
        trace.wait(100).campaign(1);
        trace.request_vote(1, 2, false);
    }
    let blames_refusal = |is_stuck| {
        let mut outcome = trace.outcome();
        outcome.blame_failure(None, is_stuck);
        let root = outcome.broken.expect("the trace has a violation");
        en(&root.title()).starts_with("S2 refuses")
    };
    assert_eq!([false, true].map(blames_refusal), [false, true]);
}

#[test]
fn reports_wrong_last_log_term() {
    let step = |trace: &mut Trace| {
        trace.wait(500).campaign(1);
        trace.send_request((1, 2), "RequestVote", r#""Term":2,"LastLogIndex":2,"LastLogTerm":2"#);
    };
    let title = deviation_after(cluster(), 1, step);
    assert!(title.starts_with("S1 requests a vote from S2 with last log term 2"));
}

#[test]
fn reports_leader_that_ignores_higher_term_in_reply() {
    let mut trace = cluster();
    trace.wait(500).campaign(1);
    assert_eq!(
        deviation_after(trace, 20, |trace| append(trace, (2, 1), 1, |_| {}, false)),
        "S0 receives term 2 from S1 but stays in term 1"
    );
}

#[test]
fn reports_needless_elections() {
    let after = |ms, offset| {
        deviation_after(new_cluster(3), 5, |trace| {
            let next = (trace.servers[0].term * offset % 3) as usize;
            trace.wait(ms).elect(next, &[(next + 1) % 3, (next + 2) % 3]);
        })
    };
    assert_eq!(
        after(50, 1),
        "S1 starts an election only 53 ms after a request from its leader, S0"
    );
    assert_eq!(
        after(400, 1),
        "S1 starts an election because its leader, S0, has sent it nothing for 404 ms"
    );
    assert_eq!(after(400, 0), "S0 starts an election although it is the leader of term 1");
}

#[test]
fn deviation_replaces_the_log_damage_that_follows() {
    let mut trace = cluster();
    append(&mut trace, (2, 1), 2, |server| server.log.push(1), true);
    trace.assert_no_violation();
    trace.set_commit(0, 4);
    assert_eq!(trace.explanation().1, "AppendEntries");
    let later = trace.outcome().consequences;
    assert_eq!(en(&later[0].summary()), "A leader commits an entry without a majority");
}

#[test]
fn old_election_violation_does_not_hide_later_failure() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[2]);
    trace.elect(1, &[2]);
    let is_kept = |ms: u64| {
        let mut outcome = trace.outcome();
        outcome.blame_failure(Some(trace.us + ms * 1_000), false);
        outcome.broken.is_some()
    };
    assert!(is_kept(1_000) && !is_kept(4_000));
}

#[test]
fn deviation_that_began_before_a_violation_is_the_root_cause() {
    let mut trace = cluster();
    (0..4).for_each(|_| trace.wait(300).elect(0, &[1, 2]));
    trace.update_server(1, HANDLER, |server| server.leads = true);
    trace.wait(5).send_append(1, 2, 0);
    let mut outcome = trace.outcome();
    outcome.blame_failure(None, false);
    let all = outcome.broken.iter().chain(&outcome.consequences);
    let all: Vec<_> = all.map(|violation| en(&violation.summary())).collect();
    assert!(all.len() > 1 && all[0] == "A leader starts an election", "{all:?}");
}

/// Some solutions never set `Success` in the reply to a heartbeat.
#[test]
fn rejected_heartbeats_without_a_mismatch_are_ignored() {
    for previous in [(0, 0), (2, 1)] {
        assert_eq!(
            deviation_after(cluster(), 8, |trace| append(trace, previous, 0, |_| {}, false)),
            ""
        );
    }
}

#[test]
fn reports_snapshot_that_is_resent_after_its_reply() {
    let mut trace = cluster();
    (0..2).for_each(|id| trace.update_server(id, HANDLER, |server| server.snapshot = 1));
    let step = |trace: &mut Trace| {
        let rpc = trace.wait(50).send_request((0, 1), "InstallSnapshot", r#""Term":1"#);
        trace.respond(rpc, r#""Term":1"#);
    };
    assert_eq!(deviation_after(trace.clone(), 3, step), "");
    assert_eq!(
        deviation_after(trace, 5, step),
        "S0 keeps sending S1 the snapshot that ends at 1, which S1 has acknowledged"
    );
}

#[test]
fn leader_that_loses_an_entry_after_sending_it_sent_the_right_one() {
    let step = |trace: &mut Trace| {
        let rpc = trace.send_append(0, 1, 2);
        trace.update_server(1, HANDLER, |server| server.log.extend([1, 1]));
        trace.update_server(0, HANDLER, |server| server.log.truncate(3));
        trace.respond(rpc, r#""Term":1,"Success":true"#);
    };
    assert_eq!(deviation_after(cluster(), 1, step), "");
}

#[test]
fn leader_that_steps_down_with_its_old_vote_does_not_campaign() {
    let step = |trace: &mut Trace| {
        trace.wait(50).update_server(0, HANDLER, |server| {
            server.term += 1;
            server.leads = false;
        });
        trace.wait(300).elect(0, &[1, 2]);
    };
    assert_eq!(deviation_after(cluster(), 5, step), "");
}

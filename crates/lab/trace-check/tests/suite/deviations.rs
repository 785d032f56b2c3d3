//! Tests the deviations from Figure 2 that explain a later failure.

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
fn reports_wrong_last_log_term() {
    let step = |trace: &mut Trace| {
        trace.wait(500).campaign(1);
        trace.send_request((1, 2), "RequestVote", r#""Term":2,"LastLogIndex":2,"LastLogTerm":2"#);
    };
    let title = deviation_after(cluster(), 1, step);
    assert!(title.starts_with("S1 requests a vote from S2 with last log term 2"));
}

#[test]
fn deviation_replaces_the_log_damage_that_follows() {
    let mut trace = cluster();
    append(&mut trace, (2, 1), 2, |server| server.log.push(1), true);
    trace.assert_no_violation();
    trace.set_commit(0, 4);
    assert_eq!(trace.explanation().1, "AppendEntries");
    let later = trace.outcome().later;
    assert_eq!(en(&later[0].summary()), "A leader commits an entry without a majority");
}

#[test]
fn old_election_violation_does_not_hide_later_failure() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[2]);
    trace.elect(1, &[2]);
    let is_kept = |ms: u64| trace.outcome().can_explain_failure(trace.us + ms * 1_000);
    assert!(is_kept(1_000) && !is_kept(4_000));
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
fn slow_backoff_is_not_a_deviation() {
    let mut trace = cluster();
    (0..40).for_each(|_| trace.propose(0));
    for index in (10..40).rev() {
        append(&mut trace, (index, 1), 1, |_| {}, false);
    }
    assert_eq!(trace.outcome().deviation, None);
}

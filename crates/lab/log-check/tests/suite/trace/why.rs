//! Tests *Why?* explanations: every sentence cites trace lines, and anything unproven is reported
//! as unknown.

use log_check::trace::why::{Question, Topic, explain};

use super::support::{Trace, new_cluster};
use crate::support::en;

/// Returns the summary, followed by each reason with its source location.
fn explanation_lines(trace: &Trace, store: u32, topic: Topic) -> Vec<String> {
    let question = Question { topic, region: 1, store, us: trace.us };
    let answer = explain(&trace.to_bytes(), question);
    let mut text = vec![en(&answer.summary)];
    for reason in answer.reasons {
        let is_in_trace = |line: &String| trace.lines().contains(line);
        assert!(!reason.evidence.is_empty() && reason.evidence.iter().all(is_in_trace));
        let code = reason.code.map(|code| format!(" {}:{}", code.file, code.line));
        text.push(en(&reason.sentence) + &code.unwrap_or_default());
    }
    text
}

fn assert_contains(text: &[String], sentence: &str) {
    assert!(text.iter().any(|line| line == sentence), "{text:#?}");
}

#[test]
fn leader_explanation_flags_voter_with_newer_log() {
    let mut trace = new_cluster(5);
    trace.elect(4, &[0, 1]);
    trace.propose(4);
    trace.wait(300).campaign(2);
    trace.wait(300).elect(2, &[0, 4]);
    let text = explanation_lines(&trace, 2, Topic::Role);
    assert_eq!(text[0], "S2 is leader because S0 and S4 voted for it.");
    assert_contains(&text, "S0 votes for S2. raft.go:187");
    let suspicious = "S4 votes for S2, although its log is more up to date. It ends with entry 1 \
        from term 1, while the log of S2 ends with entry 0 from term 0. raft.go:187";
    assert_contains(&text, suspicious);
    assert_contains(&text, "S2 becomes the leader of term 2. raft.go:219");
}

#[test]
fn leader_explanation_cites_stale_vote_if_no_quorum() {
    let mut trace = new_cluster(3);
    trace.campaign(0);
    let old = trace.send_vote_request(0, 1);
    trace.wait(300).campaign(0);
    trace.request_vote(0, 2, false);
    trace.respond(old, "\"Term\":1,\"VoteGranted\":true");
    trace.become_leader(0);
    let text = explanation_lines(&trace, 0, Topic::Role);
    assert_eq!(
        text[0],
        "S0 is leader in term 2 with at most 1 of 3 votes, which is not a majority."
    );
    let late = "A vote from S1 arrives, but it is for term 1. The trace does not show whether it \
        is counted.";
    assert_contains(&text, late);
}

#[test]
fn votes_are_reported_as_unknown_if_response_is_unrecognized() {
    let mut trace = new_cluster(3);
    trace.campaign(0);
    let rpc = trace.send_vote_request(0, 1);
    trace.respond(rpc, "\"Term\":1,\"Status\":7");
    trace.become_leader(0);
    let text = explanation_lines(&trace, 0, Topic::Role);
    assert_eq!(text[0], "S0 is leader in term 1. The trace does not show which votes it counted.");
}

#[test]
fn explains_outcome_of_each_vote_request() {
    let mut trace = new_cluster(5);
    trace.campaign(1);
    trace.request_vote(1, 2, true);
    trace.emit_event(r#""link":[0,4],"up":false,"at":"test_test.go:62""#);
    trace.campaign(0);
    trace.request_vote(0, 2, false);
    trace.request_vote(0, 3, false);
    trace.emit_event(r#""rpc":99,"from":0,"to":4,"call":"RequestVote","args":{"Term":1}"#);
    let text = explanation_lines(&trace, 0, Topic::Role);
    assert_eq!(text[0], "S0 is requesting votes in term 1. It has 1 vote, including its own.");
    assert_contains(&text, "S2 rejects S0: it has voted for S1 in this term.");
    assert_contains(&text, "S3 rejects S0. The reason is unknown.");
    assert_contains(&text, "S0 receives no reply from S4: the link is down. test_test.go:62");
}

#[test]
fn in_flight_vote_is_inferred_from_voter_state() {
    let mut trace = new_cluster(3);
    trace.campaign(0);
    trace.request_vote(0, 1, true);
    let back = trace.lines().iter().rposition(|line| line.contains(r#""is":"back""#));
    let text = trace.lines()[..back.expect("trace should contain a response")].join("\n");
    let question = Question { topic: Topic::Vote, region: 1, store: 1, us: trace.us };
    let answer = explain(text.as_bytes(), question);
    assert_eq!(en(&answer.reasons[0].sentence), "S1 votes for S0.");
}

#[test]
fn second_vote_cites_first_vote() {
    let mut trace = new_cluster(3);
    trace.campaign(0);
    trace.campaign(1);
    trace.request_vote(0, 2, true);
    trace.request_vote(1, 2, true);
    let text = explanation_lines(&trace, 2, Topic::Vote);
    assert_eq!(text[0], "In term 1, S2 voted for S0 and S1.");
    let second = "S2 votes for S1, although it has voted for S0 in this term. raft.go:187";
    assert_contains(&text, second);
}

#[test]
fn explains_follower_stale_leader_and_crashed_server() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.wait(300).elect(1, &[2]);
    let text = explanation_lines(&trace, 2, Topic::Role);
    assert!(text[0].starts_with("S2 follows S1"), "{text:#?}");
    assert_contains(&text, "S2 adopts term 2 from a request sent by S1. raft.go:187");
    let old = explanation_lines(&trace, 0, Topic::Role).pop().unwrap_or_default();
    assert!(old.contains("No message with a newer term has reached S0"), "{old}");
    trace.kill_server(2);
    assert_contains(&explanation_lines(&trace, 2, Topic::Role), "S2 crashes.");
}

#[test]
fn explains_committed_and_uncommitted_entries() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1]);
    trace.propose(0);
    trace.kill_server(1);
    trace.emit_event(r#""rpc":99,"from":0,"to":1,"call":"AppendEntries","args":{"Term":1}"#);
    let text = explanation_lines(&trace, 0, Topic::Commit);
    assert_eq!(text[0], "S0 cannot commit entry 2, which is only on S0.");
    let commits = "S0, the leader in term 1, commits entry 1 from term 1, which is on S0 and S1.";
    assert_contains(&text, &format!("{commits} raft.go:350"));
    assert_contains(&text, "S0 receives no reply: S1 is down.");
    let takes = "S1 sets its commit index to 1 while handling a request from S0. raft.go:240";
    assert_contains(&explanation_lines(&trace, 1, Topic::Commit), takes);
}

#[test]
fn explanation_ignores_later_lines_and_unknown_servers() {
    let mut trace = new_cluster(3);
    let before = trace.us;
    trace.wait(300).elect(0, &[1]);
    trace.us = before;
    let text = explanation_lines(&trace, 0, Topic::Role);
    assert_eq!(
        text[0],
        "S0 is in term 0 and has not received a message from a leader in that term."
    );
    let text = explanation_lines(&trace, 7, Topic::Vote);
    assert_eq!(text, ["The trace has no state for S7 before this point."]);
}

//! Tests the evidence for a violation: what a server receives, changes, persists and sends.

use trace_check::{Applied, Effect, Evidence, Subject, TracedMessage, extract_evidence};

use crate::support::{Trace, new_cluster};

fn collect_evidence(trace: &Trace) -> Vec<Evidence> {
    let violation = trace.violation().expect("expected a violation");
    let all = extract_evidence(&trace.to_bytes(), &violation.moments).into_iter();
    all.map(|one| one.expect("each moment should have evidence")).collect()
}

fn format_message(message: Option<&TracedMessage>) -> String {
    let message = message.expect("expected a message");
    let fields = message.fields.iter();
    let fields = fields.map(|(name, value)| format!(" {name}={value}"));
    let fields = fields.collect::<Vec<_>>().concat();
    format!("{} S{}{fields}", message.call, message.other)
}

fn format_changes(evidence: &Evidence) -> Vec<String> {
    let changes = evidence.changes.iter();
    changes.map(|change| format!("{} {}>{}", change.name, change.from, change.to)).collect()
}

#[test]
fn vote_evidence_has_request_state_change_and_response() {
    let mut trace = new_cluster(3);
    trace.campaign(0);
    trace.campaign(2);
    trace.request_vote(0, 1, true);
    trace.request_vote(2, 1, true);
    let [first, second] = &collect_evidence(&trace)[..] else {
        panic!("expected two moments");
    };
    assert_eq!(format_changes(first), ["term 0>1", "vote -1>0"]);
    assert_eq!(format_changes(second), ["vote 0>2"]);
    let request = "RequestVote S2 Term=1 LastLogIndex=0 LastLogTerm=0";
    assert_eq!(format_message(second.received.as_ref()), request);
    let answer = "RequestVote S2 Term=1 VoteGranted=true";
    assert_eq!(format_message(second.sent.as_ref()), answer);
}

#[test]
fn evidence_shows_vote_changed_twice_in_one_step() {
    let mut trace = new_cluster(3);
    trace.campaign(0);
    trace.campaign(2);
    trace.request_vote(0, 1, true);
    let rpc = trace.send_vote_request(2, 1);
    trace.emit_event(concat!(
        r#""id":1,"incarnation":2,"term":1,"vote":2,"leads":false,"commit":0,"last":0,"log":[],"#,
        r#""in":"RequestVote","by":{"vote":"raft.go:187","clear":"raft.go:170"}"#
    ));
    trace.respond(rpc, r#""Term":1,"VoteGranted":true"#);
    assert_eq!(format_changes(&collect_evidence(&trace)[1]), ["vote 0>… → 2"]);
}

#[test]
fn lost_entry_is_highlighted_in_old_log() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1]);
    trace.commit_new_entry(0, &[1]);
    let rpc = trace.send_request(
        (0, 1),
        "AppendEntries",
        r#""Term":1,"PrevLogIndex":0,"Entries":[[1,1]]"#,
    );
    trace.update_server(1, ("raft.go:240", "AppendEntries"), |server| {
        server.log.truncate(1);
    });
    trace.respond(rpc, r#""Term":1,"Success":true"#);
    let lost = collect_evidence(&trace).pop().expect("expected a moment");
    let entries = lost.received.and_then(|message| message.entries);
    let runs = [entries, lost.old_log, lost.log].map(|log| log.expect("expected entries").runs);
    assert_eq!(runs, [[(1, 1, 1)], [(1, 2, 1)], [(1, 1, 1)]]);
    assert_eq!(lost.subject, Subject::Log);
}

#[test]
fn shows_persisted_vote_only_while_it_differs_from_memory() {
    let mut trace = new_cluster(3);
    trace.campaign(0);
    let incarnation = trace.servers[1].incarnation;
    let saved =
        |vote| format!(r#""saved":1,"incarnation":{incarnation},"term":1,"vote":{vote},"last":0"#);
    trace.emit_event(&saved(-1));
    trace.update_server(1, ("raft.go:111", "AppendEntries"), |server| {
        server.term = 1;
    });
    trace.request_vote(0, 1, true);
    trace.wait(1).emit_event(&saved(0));
    let all = collect_evidence(&trace);
    let on_disk = &all[0].saved;
    assert_eq!((&*on_disk[0].name, &*on_disk[0].value), ("vote", "-1"));
    assert!(all.iter().all(|moment| moment.saved == *on_disk));
    // Both events refer to the same RPC, so the request and the response are each shown only once.
    let messages =
        all.iter().map(|evidence| (evidence.received.is_some(), evidence.sent.is_some()));
    assert_eq!(messages.collect::<Vec<_>>(), [(true, false), (false, true)]);
}

#[test]
fn apply_evidence_includes_neighboring_entries() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2]);
    trace.commit_new_entry(0, &[1, 2]);
    for index in [1, 1, 2] {
        trace.wait(1).apply_command(0, index, 100);
    }
    let Some(Effect::Applies(all, 1)) = collect_evidence(&trace).pop().and_then(|last| last.effect)
    else {
        panic!("expected the second apply message");
    };
    let index = |message| match message {
        Applied::Command { index, .. } => index,
        _ => 0,
    };
    assert_eq!(all.into_iter().map(index).collect::<Vec<_>>(), [1, 1, 2]);
}

#[test]
fn highlights_sent_entry_absent_from_state_lines() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.send_request(
        (0, 1),
        "AppendEntries",
        r#""Term":1,"PrevLogIndex":0,"Entries":[[2,1],[1,3]]"#,
    );
    let [sends] = &collect_evidence(&trace)[..] else {
        panic!("expected one moment, got {:?}", trace.explanation());
    };
    assert_eq!(sends.subject, Subject::Sent);
}

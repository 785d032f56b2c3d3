//! Tests the evidence for a violation: what a server receives, changes, persists and sends.

use log_check::trace::{Applied, Effect, Evidence, FieldHistory, Subject, TracedMessage, evidence};

use super::support::{Trace, cluster};

fn facts(trace: &Trace) -> Vec<Evidence> {
    let broken = trace.broken().expect("a broken rule");
    let all = evidence(&trace.text(), &broken.moments).into_iter();
    all.map(|one| one.expect("its line is found")).collect()
}

fn said(message: Option<&TracedMessage>) -> String {
    let message = message.expect("a message");
    let fields = message.fields.iter();
    let fields = fields.map(|(name, value)| format!(" {name}={value}"));
    let fields = fields.collect::<Vec<_>>().concat();
    format!("{} S{}{fields}", message.call, message.other)
}

fn changes(evidence: &Evidence) -> Vec<String> {
    let changes = evidence.changes.iter();
    changes
        .map(|it| format!("{} {}>{}", it.name, it.from, it.to))
        .collect()
}

#[test]
fn vote_shows_request_change_and_response() {
    let mut trace = cluster(3);
    trace.campaign(0);
    trace.campaign(2);
    trace.ask(0, 1, true);
    trace.ask(2, 1, true);
    let [first, second] = &facts(&trace)[..] else {
        panic!("not two moments");
    };
    assert_eq!(changes(first), ["term 0>1", "vote -1>0"]);
    assert_eq!(changes(second), ["vote 0>2"]);
    let request = "RequestVote S2 Term=1 LastLogIndex=0 LastLogTerm=0";
    assert_eq!(said(second.received.as_ref()), request);
    let answer = "RequestVote S2 Term=1 VoteGranted=true";
    assert_eq!(said(second.sent.as_ref()), answer);
}

#[test]
fn vote_shows_intermediate_value_under_one_lock() {
    let mut trace = cluster(3);
    trace.campaign(0);
    trace.campaign(2);
    trace.ask(0, 1, true);
    let rpc = trace.ask_only(2, 1);
    trace.line(concat!(
        r#""id":1,"life":2,"term":1,"vote":2,"leads":false,"commit":0,"last":0,"log":[],"#,
        r#""in":"RequestVote","by":{"vote":"raft.go:187","clear":"raft.go:170"}"#
    ));
    trace.answer(rpc, r#""Term":1,"VoteGranted":true"#);
    assert_eq!(changes(&facts(&trace)[1]), ["vote 0>… → 2"]);
}

#[test]
fn lost_entry_is_highlighted_in_old_log() {
    let mut trace = cluster(3);
    trace.elect(0, &[1, 2]);
    trace.replicate(0, &[1]);
    trace.replicate(0, &[1]);
    let rpc = trace.send(
        (0, 1),
        "AppendEntries",
        r#""Term":1,"PrevLogIndex":0,"Entries":[[1,1]]"#,
    );
    trace.set(1, ("raft.go:240", "AppendEntries"), |server| {
        server.log.truncate(1);
    });
    trace.answer(rpc, r#""Term":1,"Success":true"#);
    let lost = facts(&trace).pop().expect("a moment");
    let entries = lost.received.and_then(|message| message.entries);
    let runs = [entries, lost.old_log, lost.log].map(|log| log.expect("entries").runs);
    assert_eq!(runs, [[(1, 1, 1)], [(1, 2, 1)], [(1, 1, 1)]]);
    assert_eq!((lost.subject, lost.entry), (Subject::Log, Some(2)));
}

#[test]
fn shows_persisted_vote_only_while_it_differs() {
    let mut trace = cluster(3);
    trace.campaign(0);
    let life = trace.servers[1].life;
    let saved = |vote| format!(r#""saved":1,"life":{life},"term":1,"vote":{vote},"last":0"#);
    trace.line(&saved(-1));
    trace.set(1, ("raft.go:111", "AppendEntries"), |server| {
        server.term = 1;
    });
    trace.ask(0, 1, true);
    let unsaved_us = trace.us;
    trace.wait(1).line(&saved(0));
    let history = FieldHistory::read(&trace.text());
    let on_disk = history.saved(1, unsaved_us);
    assert_eq!((&*on_disk[0].name, &*on_disk[0].value), ("vote", "-1"));
    assert_eq!(history.saved(1, trace.us), []);
    let all = facts(&trace);
    assert!(all.iter().all(|moment| moment.saved == on_disk));
    // Both moments share a step, and each message is shown only once.
    let messages = all
        .iter()
        .map(|it| (it.received.is_some(), it.sent.is_some()));
    assert_eq!(messages.collect::<Vec<_>>(), [(true, false), (false, true)]);
}

#[test]
fn applied_entry_shows_neighboring_entries() {
    let mut trace = cluster(3);
    trace.elect(0, &[1, 2]);
    trace.replicate(0, &[1, 2]);
    trace.replicate(0, &[1, 2]);
    for index in [1, 1, 2] {
        trace.wait(1).apply(0, index, 100);
    }
    let Some(Effect::Applies(all, 1)) = facts(&trace).pop().and_then(|last| last.effect) else {
        panic!("it is not the second message");
    };
    let index = |message| match message {
        Applied::Command { index, .. } => index,
        _ => 0,
    };
    assert_eq!(all.into_iter().map(index).collect::<Vec<_>>(), [1, 1, 2]);
}

#[test]
fn omits_entry_missing_from_sender_states() {
    let mut trace = cluster(3);
    trace.elect(0, &[1, 2]);
    trace.send(
        (0, 1),
        "AppendEntries",
        r#""Term":1,"PrevLogIndex":0,"Entries":[[2,1],[1,3]]"#,
    );
    let [sends] = &facts(&trace)[..] else {
        panic!("not one moment: {:?}", trace.explanation());
    };
    assert_eq!((sends.subject, sends.entry), (Subject::Sent, Some(3)));
}

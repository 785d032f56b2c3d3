//! Tests that a failure points to the code in which the fix belongs.

use trace_check::{Code, locate_sender};

use crate::support::{Server, Trace, line_number, new_cluster, source_files};

const PERSISTENCE: &str = "func (rf *Raft) persist() {
    rf.persister.Save(rf.encode(), nil)
}
func (rf *Raft) encode() []byte {
    e.Encode(rf.currentTerm)
    e.Encode(rf.votedFor)
    e.Encode(rf.log)
    e.Encode(rf.lastIncludedTerm)
}
func (rf *Raft) readPersist(data []byte) {
}
func Make() *Raft {
    rf.votedFor = -1
    rf.readPersist(persister.ReadRaftState())
    go rf.ticker()
}
";

/// Returns a trace in which S1 votes, accepts an entry, and loses state in a restart.
fn lossy_restart(is_saved: bool, members: Option<Vec<usize>>, lose: fn(&mut Server)) -> Trace {
    let mut trace = new_cluster(3);
    trace.members = members;
    trace.elect(2, &[0, 1]);
    // A vote in a term that the voter had already entered must be persisted on its own.
    trace.campaign(2);
    trace.update_server(1, ("raft.go:9", "Step"), |server| (server.term, server.vote) = (2, -1));
    trace.request_vote(2, 1, true);
    trace.become_leader(2);
    trace.commit_new_entry(2, &[0, 1]);
    if is_saved {
        trace.emit_event(r#""saved":1,"incarnation":2,"term":2,"vote":2,"last":1,"of":2"#);
    }
    trace.restart(1, lose);
    trace
}

/// The line that encodes a part of the state, and a function that discards that part.
type Loss = (&'static str, fn(&mut Server));

const LOSSES: [Loss; 3] = [
    ("e.Encode(rf.currentTerm)", |server| server.term = 0),
    ("e.Encode(rf.votedFor)", |server| server.vote = -1),
    ("e.Encode(rf.log)", |server| server.log.clear()),
];

#[test]
fn lost_state_blames_persist_only_if_it_omits_the_field() {
    for (encode, lose) in LOSSES {
        let trace = lossy_restart(true, None, lose);
        assert!(trace.blamed_line(PERSISTENCE).contains(") readPersist("), "{encode}");
        let omitted = PERSISTENCE.replace(encode, &format!("// {encode}"));
        assert!(trace.blamed_line(&omitted).contains(") persist("), "{encode}");
    }
}

#[test]
fn state_that_is_never_saved_blames_empty_persist() {
    let skeleton = PERSISTENCE.replace("rf.persister.Save", "// rf.persister.Save");
    for (_, lose) in LOSSES {
        assert!(lossy_restart(false, None, lose).blamed_line(&skeleton).contains(") persist("));
    }
}

#[test]
fn missing_call_to_persist_blames_the_assignment() {
    let trace = lossy_restart(false, None, |server| server.vote = -1);
    let violation = trace.diagnose(PERSISTENCE, None).broken;
    assert_eq!(violation.and_then(|violation| Some(violation.location()?.line)), Some(187));
}

#[test]
fn persist_that_encodes_a_struct_is_not_blamed() {
    let fields = LOSSES.map(|(encode, _)| encode).join("\n    ");
    let source = PERSISTENCE.replace(&fields, "e.Encode(rf.durable)");
    let trace = lossy_restart(true, None, |server| server.vote = -1);
    assert!(trace.blamed_line(&source).contains(") readPersist("));
}

#[test]
fn state_overwritten_after_restore_blames_the_assignment() {
    let source = PERSISTENCE.replace("go rf.ticker()", "rf.votedFor = none");
    let trace = lossy_restart(true, None, |server| server.vote = -1);
    assert_eq!(trace.blamed_line(&source), "rf.votedFor = none");
}

#[test]
fn lost_tinykv_state_blames_the_store_or_the_constructor() {
    let source = "func newRaft() {\n}\nfunc newLog() {\n}\nfunc SaveReadyState() {\n}\n";
    let blamed =
        |is_saved, lose| lossy_restart(is_saved, Some(vec![0, 1, 2]), lose).blamed_line(source);
    assert_eq!(blamed(false, |server| server.term = 0), "func SaveReadyState() {");
    assert_eq!(blamed(true, |server| server.term = 0), "func newRaft() {");
    assert_eq!(blamed(true, |server| server.log.clear()), "func newLog() {");
}

const SENDERS: &str = "func (r *Raft) send(m pb.Message) {
    r.msgs = append(r.msgs, m)
}
func (r *Raft) sendAppend(to uint64) {
    r.send(pb.Message{MsgType: pb.MessageType_MsgAppend, To: to})
}
func (r *Raft) tick() {
    if r.State == StateLeader {
        r.sendAppend(peer)
    }
}
func (r *Raft) handleResponse(m pb.Message) {
    r.sendAppend(m.From)
}
";

/// Returns a trace in which a follower sends an append. `stack` has a part of each line on the
/// sender's stack, innermost first.
fn append_from_follower(source: &str, stack: &[&str]) -> Trace {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    let lines = stack.iter().map(|text| format!("raft.go:{}", line_number(source, text)));
    let lines: Vec<String> = lines.collect();
    let request = r#""call":"MsgAppend","args":{"Term":1}"#;
    let (at, via) = (&lines[0], lines[1..].join(" "));
    trace.wait(5).emit_event(&format!(
        r#""rpc":99,"from":1,"to":2,{request},"at":"{at}","via":{{"at":"{via}"}}"#
    ));
    trace.update_server(1, ("raft.go:100", "tick"), |server| server.term = 2);
    trace
}

#[test]
fn shared_send_helper_blames_its_caller() {
    let two_unguarded = format!("{SENDERS}func (r *Raft) retry() {{\n\tr.sendAppend(1)\n}}\n");
    let trace = append_from_follower(&two_unguarded, &["r.msgs", "r.send(", "(m.From)"]);
    assert_eq!(trace.blamed_line(&two_unguarded), "r.sendAppend(m.From)");
    // Without a stack, the caller is known only if it is the only one that omits the check.
    let trace = append_from_follower(SENDERS, &["r.msgs"]);
    assert_eq!(trace.blamed_line(SENDERS), "r.sendAppend(m.From)");
    assert!(trace.blamed_line(&two_unguarded).starts_with("r.send(pb"));
}

#[test]
fn send_helper_that_locks_is_blamed_itself() {
    let source = SENDERS.replace("    r.send(", "    r.mu.Lock()\n    r.send(");
    let trace = append_from_follower(&source, &["r.msgs", "r.send(", "(m.From)"]);
    assert!(trace.blamed_line(&source).starts_with("r.send(pb"));
}

#[test]
fn sender_of_flood_is_the_caller_of_the_helper() {
    let code = Code {
        file: "raft.go".to_owned(),
        line: 2,
        function: String::new(),
        callers: vec!["raft.go:5".to_owned(), "raft.go:13".to_owned()],
    };
    let sender = locate_sender(Some(code), "MsgAppend", &source_files(SENDERS));
    assert_eq!(sender.expect("expected a sender").function, "handleResponse");
}

#[test]
fn invalid_response_blames_the_caller_that_built_it() {
    let source = "func (d *handler) respond(p *proposal, resp *Response) {\n\tif p != nil {\n\
        \t\tp.cb.Done(resp)\n\t}\n}\nfunc (d *handler) put() {\n\td.respond(p, &Response{})\n}\n";
    let mut trace = new_cluster(3);
    trace.emit_event(r#""responds":1,"flaw":"header","at":"raft.go:3","via":{"at":"raft.go:7"}"#);
    assert_eq!(trace.blamed_line(source), "d.respond(p, &Response{})");
}

#[test]
fn deferred_write_blames_the_defer_statement() {
    let source = "func apply() {\n\tdefer wb.Write(db)\n\tif done {\n\t\treturn\n\t}\n}\n";
    for line in [4, 6] {
        let mut trace = new_cluster(3);
        trace.emit_event(&format!(
            r#""wrote":1,"incarnation":1,"index":9,"commit":8,"rows":0,"at":"raft.go:{line}""#
        ));
        assert_eq!(trace.blamed_line(source), "defer wb.Write(db)");
    }
}

#[test]
fn stall_has_a_hint_in_the_code_that_should_act() {
    let source = "func Make() {\n}\nfunc (rf *Raft) ticker() {\n}\n\
        func (rf *Raft) onReply() {\n\tif rf.matchIndex[i] >= n {\n\t}\n}\n";
    let hint = |trace: &Trace| {
        let stall = trace.outcome().standstill.expect("expected a stall");
        stall.find_hint(&source_files(source)).map(|code| code.function)
    };
    let mut idle = new_cluster(3);
    idle.wait(3_000).emit_event(r#""net":"Reliable","on":true"#);
    assert_eq!(hint(&idle).as_deref(), Some("ticker"));
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.propose(0);
    trace.wait(2_000).exchange_append(0, 1);
    assert_eq!(hint(&trace).as_deref(), Some("onReply"));
}

#[test]
fn lost_state_ignores_method_of_another_type() {
    let source = format!("func (l *Logger) persist() {{\n}}\n{PERSISTENCE}");
    let trace = lossy_restart(true, None, LOSSES[1].1);
    let source = source.replace(LOSSES[1].0, "");
    assert!(trace.blamed_line(&source).contains("*Raft) persist("));
}

#[test]
fn unrecorded_vote_has_a_hint_in_the_vote_handler() {
    let mut trace = new_cluster(3);
    trace.campaign(0);
    trace.campaign(1);
    trace.update_server(2, ("raft.go:1", "RequestVote"), |server| server.term = 1);
    for candidate in [0, 1] {
        let rpc = trace.send_vote_request(candidate, 2);
        trace.respond(rpc, r#""Term":1,"VoteGranted":true"#);
    }
    let files = source_files("func Make() {\n}\nfunc (rf *Raft) RequestVote() {\n}\n");
    let hint = trace.violation().and_then(|violation| violation.find_hint(&files));
    assert_eq!(hint.expect("expected a hint").function, "RequestVote");
}

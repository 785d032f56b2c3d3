//! Tests that a failure marks only a line that the trace shows running.

use crate::support::{Server, Trace, new_cluster};

/// Returns a trace in which S1 votes, accepts an entry, and loses state in a restart.
fn lossy_restart(is_saved: bool, lose: fn(&mut Server)) -> Trace {
    let mut trace = new_cluster(3);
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

#[test]
fn state_that_is_saved_but_not_restored_marks_no_line() {
    let losses: [fn(&mut Server); 3] =
        [|server| server.term = 0, |server| server.vote = -1, |server| server.log.clear()];
    for lose in losses {
        assert_eq!(lossy_restart(true, lose).blamed_line(""), None);
    }
}

#[test]
fn missing_call_to_persist_blames_the_assignment() {
    assert_eq!(lossy_restart(false, |server| server.vote = -1).blamed_line(""), Some(187));
}

#[test]
fn wrapper_that_sends_a_request_blames_its_caller() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    let request = r#""call":"MsgAppend","args":{"Term":1}"#;
    trace.wait(5).emit_event(&format!(
        r#""rpc":99,"from":1,"to":2,{request},"at":"raft.go:2","via":{{"at":"raft.go:13"}}"#
    ));
    trace.update_server(1, ("raft.go:100", "tick"), |server| server.term = 2);
    let wrapper = r#"{"name":"send","first":1,"last":3,"assignments":[2]}"#;
    assert_eq!(trace.blamed_line(wrapper), Some(13));
    let guarded = r#"{"name":"send","first":1,"last":3,"conditions":[1]}"#;
    assert_eq!(trace.blamed_line(guarded), Some(2));
}

#[test]
fn invalid_response_blames_the_caller_that_built_it() {
    let mut trace = new_cluster(3);
    trace.emit_event(r#""responds":1,"flaw":"header","at":"raft.go:3","via":{"at":"raft.go:7"}"#);
    let respond = r#"{"name":"respond","first":1,"last":5,"conditions":[2],"forwards":[3]}"#;
    assert_eq!(trace.blamed_line(respond), Some(7));
}

#[test]
fn deferred_write_blames_the_defer_statement() {
    let mut trace = new_cluster(3);
    trace.emit_event(r#""wrote":1,"incarnation":1,"index":9,"commit":8,"rows":0,"at":"raft.go:6""#);
    assert_eq!(trace.blamed_line(r#"{"name":"apply","first":1,"last":6,"defers":[2]}"#), Some(2));
}

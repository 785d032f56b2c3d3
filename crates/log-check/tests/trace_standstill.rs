//! What stands still, if no rule is broken.

#[path = "support/trace.rs"]
mod support;

use support::{Trace, cluster};
use symptoms::Lang;

fn still(trace: &Trace) -> (String, String) {
    trace.accuses_nobody();
    let still = trace.outcome().standstill.expect("something stands still");
    (still.title(Lang::En), still.detail(Lang::En))
}

#[test]
fn voters_that_never_ask_are_named() {
    let mut trace = cluster(3);
    trace.elect(0, &[1, 2]);
    trace.replicate(0, &[1]);
    trace.wait(100).kill(0);
    for _ in 0..12 {
        trace.wait(300).stand(2);
        trace.ask(2, 1, false);
    }
    let (title, detail) = still(&trace);
    assert_eq!(title, "Nobody leads");
    assert_eq!(
        detail,
        "S2 asks for votes in 12 terms. S1 refuses, and never asks. A refused request must not \
         restart the election timer."
    );
}

#[test]
fn who_is_cut_off_asks_in_vain_and_says_nothing_of_voters() {
    let mut trace = cluster(5);
    trace.elect(0, &[1, 2]);
    trace.replicate(0, &[1]);
    let cut = |trace: &mut Trace, id: usize| {
        for other in (0..5).filter(|other| *other != id) {
            trace.line(&format!("\"link\":[{id},{other}],\"up\":false"));
            trace.line(&format!("\"link\":[{other},{id}],\"up\":false"));
        }
    };
    trace.wait(100).kill(0);
    cut(&mut trace, 4);
    for round in 0..24 {
        trace.wait(150).stand(4);
        trace.ask_only(4, 1);
        if round % 2 == 0 {
            trace.stand(2);
            trace.ask(2, 1, false);
        }
    }
    // The tester ends the test.
    (1..4).for_each(|id| cut(&mut trace, id));
    trace.wait(20).kill(1);
    let (_, detail) = still(&trace);
    assert!(
        detail.starts_with("S2 asks for votes in 12 terms. S1 refuses, and never asks."),
        "{detail}"
    );
}

fn refused_leader() -> Trace {
    let mut trace = cluster(3);
    trace.elect(0, &[1, 2]);
    trace.replicate(0, &[1, 2]);
    trace.command(0);
    for _ in 0..20 {
        for follower in [1, 2] {
            let rpc = trace.append_only(0, follower, 2);
            trace.answer(rpc, "\"Term\":1,\"Success\":false");
        }
        trace.wait(100);
    }
    trace.kill(0);
    trace
}

#[test]
fn a_request_that_is_always_refused_is_marked_where_it_is_made() {
    let source = "func (rf *Raft) AppendEntries(args *AppendArgs, reply *Reply) {\n}\n\
        func (rf *Raft) replicate() {\n\targs := AppendArgs{}\n}\n";
    let mut still = refused_leader().outcome().standstill.expect("a standstill");
    still.name_code(&[("raft.go".to_owned(), source.to_owned())]);
    let line = still.line().map(|code| (code.line, code.function.as_str()));
    assert_eq!(line, Some((4, "replicate")));
}

#[test]
fn a_leader_whose_entries_are_refused_is_named_with_the_index_that_stays() {
    let (title, detail) = still(&refused_leader());
    assert_eq!(title, "S0 leads and commits nothing");
    assert_eq!(
        detail,
        "S1, S2 refuse what it sends, 20 times. The entry before it stays 2."
    );
}

#[test]
fn a_run_that_goes_on_has_no_standstill() {
    let mut trace = cluster(3);
    trace.elect(0, &[1, 2]);
    for index in 1..20 {
        trace.wait(200).replicate(0, &[1, 2]);
        for id in 0..3 {
            trace.apply(id, index, 100 + index as u64);
        }
    }
    trace.accuses_nobody();
    assert_eq!(trace.outcome().standstill, None);
}

#[test]
fn a_leader_that_is_cut_off_leads_nobody() {
    let mut trace = cluster(3);
    trace.elect(0, &[1, 2]);
    trace.replicate(0, &[1, 2]);
    for other in [1, 2] {
        trace.line(&format!("\"link\":[0,{other}],\"up\":false"));
    }
    trace.command(0);
    trace.wait(5_000).kill(1);
    let (title, detail) = still(&trace);
    assert_eq!(title, "Nobody leads");
    assert_eq!(detail, "No server asks for votes.");
}

#[test]
fn a_group_without_elections_is_named() {
    let mut trace = cluster(3);
    trace.elect(0, &[1, 2]);
    trace.wait(100).kill(0);
    trace.wait(5_000).kill(1);
    let (_, detail) = still(&trace);
    assert_eq!(detail, "No server asks for votes.");
}

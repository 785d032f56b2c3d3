//! Tests of the table of the last messages.

use lab_protocol::{
    report::{MessageRow, Messages},
    view::Span,
};

use super::*;

fn request(rpc: u64, from: u32, to: u32, call: &str) -> String {
    let args = r#""args":{"PrevLogIndex":2},"at":"raft.go:7""#;
    format!(r#""rpc":{rpc},"from":{from},"to":{to},"call":"{call}",{args}"#)
}

fn step(rpc: u64, step: &str) -> String {
    format!(r#""rpc":{rpc},"is":"{step}""#)
}

/// An append from S0 to S1, and its reply.
fn exchange(rpc: u64, is_success: bool) -> [String; 3] {
    let reply = format!(r#"{},"reply":{{"Term":1,"Success":{is_success}}}"#, step(rpc, "back"));
    [request(rpc, 0, 1, "AppendEntries"), step(rpc, "there"), reply]
}

fn join(spans: &[Span]) -> String {
    let locale = trace_check::locale(Lang::En);
    let format = |span: &Span| match span {
        Span::Plain(text) | Span::Strong(text) => locale.format_arg(text),
        Span::Field { name, value, .. } => format!("{name} {value}"),
        other => panic!("unexpected {other:?}"),
    };
    spans.iter().map(format).collect::<Vec<_>>().join("; ")
}

/// The messages of a run that elects S0, has these `lines`, and fails at `end_ms`.
fn messages(lines: &[Vec<String>], end_ms: u64) -> Option<Messages> {
    let fatal = r#""fatal":true,"at":"config.go:9""#.to_owned();
    let lines = [at_ms(0, election(0)), lines.concat(), at_ms(end_ms, [fatal])].concat();
    read_timed(&lines).messages
}

fn rows(lines: &[Vec<String>], end_ms: u64) -> Vec<MessageRow> {
    messages(lines, end_ms).map(|messages| messages.rows).unwrap_or_default()
}

fn summaries(rows: &[MessageRow]) -> Vec<String> {
    let locale = trace_check::locale(Lang::En);
    let summarize = |row: &MessageRow| {
        let route = locale.format_arg(&row.route).replace("\u{a0}→\u{a0}", " → ");
        format!("{route} {}: {}", row.call, join(&row.fates))
    };
    rows.iter().map(summarize).collect()
}

#[test]
fn messages_are_counted_since_the_last_event() {
    let lost = |rpc| at_ms(rpc * 16, [request(rpc, 0, 1, "InstallSnapshot"), step(rpc, "lost")]);
    let rows = rows(&(1..=3_060).map(lost).collect::<Vec<_>>(), 49_000);
    assert_eq!(summaries(&rows), ["S0 → S1 InstallSnapshot: 3\u{2009}060 lost"]);
    assert_eq!((rows[0].location.as_deref(), rows[0].last_us), (Some("raft.go:7"), 48_960_000));
}

#[test]
fn each_fate_is_counted_separately() {
    let send = |rpc| request(rpc, 0, 1, "AppendEntries");
    let lines = [
        at_ms(100, exchange(1, true)),
        at_ms(100, [send(2), step(2, "there"), step(2, "answered"), step(2, "lost")]),
        at_ms(100, [send(3), step(3, "there"), send(4), send(5), step(5, "lost")]),
        at_ms(100, [exchange(6, false), exchange(7, false)].concat()),
    ];
    let rows = rows(&lines, 110);
    let expected = "1 lost; 1 not delivered; 1 delivered without a reply; 1 delivered; \
        2 answered (Success: false); 1 answered (Success: true)";
    assert_eq!(join(&rows[0].fates), expected);
    assert_eq!(join(&rows[0].rejection), "Last request:; PrevLogIndex 2; Reply:; Term 1");
}

#[test]
fn blocked_call_and_silent_route_are_shown_although_they_are_old() {
    let lines = [
        at_ms(100, [exchange(1, true), exchange(2, true)].concat()),
        at_ms(200, [r#""link":[0,2],"up":false"#.into(), request(3, 0, 2, "AppendEntries")]),
        at_ms(7_000, [state(1, 2, 1, false, 0)]),
    ];
    let rows = rows(&lines, 7_200);
    let expected = [
        "S0 → S1 AppendEntries: 1 answered (Success: true)",
        "S0 → S2 AppendEntries: 1 not delivered, still waiting after 7 seconds",
    ];
    assert_eq!(summaries(&rows), expected);
    assert!(rows[0].is_earlier && !rows[0].is_cut && rows[0].rejection.is_empty());
    assert!(!rows[1].is_earlier && rows[1].is_cut);
}

#[test]
fn slow_loss_shows_how_long_the_call_blocked() {
    let lines = [at_ms(100, [request(1, 0, 1, "AppendEntries")]), at_ms(900, [step(1, "lost")])];
    assert_eq!(join(&rows(&lines, 5_000)[0].fates), "1 lost, blocking for up to 800 ms");
}

#[test]
fn line_that_sends_several_types_is_replaced_by_its_caller() {
    let via = |line, caller| format!(r#"{line},"via":{{"at":"{caller}"}}"#);
    let append = via(request(1, 0, 1, "AppendEntries"), "raft.go:20");
    let vote = via(request(2, 0, 1, "RequestVote"), "raft.go:30");
    let locations = |lines: Vec<String>| -> Vec<String> {
        rows(&[at_ms(100, lines)], 110).into_iter().filter_map(|row| row.location).collect()
    };
    assert_eq!(locations(vec![append.clone()]), ["raft.go:7"]);
    assert_eq!(locations(vec![append, vote]), ["raft.go:20", "raft.go:30"]);
}

#[test]
fn killed_server_is_not_shown_as_waiting() {
    let lines = [at_ms(100, [request(1, 0, 1, "AppendEntries"), crash(0)])];
    assert_eq!(rows(&lines, 5_000), []);
}

#[test]
fn tinykv_peer_never_waits_and_region_with_losses_comes_first() {
    let in_region = |id, line| format!(r#""group":{id},{line}"#);
    let lines = [
        in_region(1, format!(r#"{},"peers":[1,2]"#, state(1, 1, 1, false, 0))),
        in_region(1, request(1, 1, 2, "MsgHeartbeat")),
        in_region(1, step(1, "there")),
        in_region(7, request(2, 1, 18, "MsgSnapshot")),
    ];
    let expected = [
        "Region 7: S1 → S2 MsgSnapshot: 1 not delivered",
        "Region 1: S1 → S2 MsgHeartbeat: 1 delivered",
    ];
    assert_eq!(summaries(&rows(&[at_ms(100, lines)], 4_000)), expected);
}

#[test]
fn violation_has_no_message_table() {
    let run = SavedRun::read(EXAMPLE_RUN).expect("the example should parse");
    assert_eq!(read(&run.result, &Program::default()).messages, None);
}

#[test]
fn losses_on_cut_links_share_a_row() {
    let cut = (1..4).map(|to| format!(r#""link":[0,{to}],"up":false"#));
    let lost = |to: u32| {
        let rpc = u64::from(10 - to);
        at_ms(rpc * 100, [request(rpc, 0, to, "AppendEntries"), step(rpc, "lost")])
    };
    let lines = [at_ms(100, exchange(1, true)), at_ms(200, cut), lost(4), lost(3), lost(2)];
    let rows = rows(&lines, 1_000);
    let expected = [
        "S0 → S4 AppendEntries: 1 lost",
        "S0 → S1 AppendEntries: 1 answered (Success: true)",
        "S0 → S2, S3 AppendEntries: 2 lost",
    ];
    assert_eq!(summaries(&rows), expected);
    assert_eq!(rows[2].last_us, 800_000);
}

#[test]
fn route_cannot_wrap_at_its_arrow() {
    let rows = rows(&[at_ms(100, exchange(1, true))], 110);
    for lang in [Lang::En, Lang::Zh] {
        assert_eq!(trace_check::locale(lang).format_arg(&rows[0].route), "S0\u{a0}→\u{a0}S1");
    }
}

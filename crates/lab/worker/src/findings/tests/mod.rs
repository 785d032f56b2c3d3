//! Tests of the events and the tables of a report.

mod messages;

use i18n::Lang;
use lab::{SavedRun, Schedule};
use lab_protocol::report::Role::{self, Candidate, Down, Follower, Leader, Starting};

use super::*;
use crate::tests::EXAMPLE_RUN;

/// The report of a failed test whose trace has these lines, one second apart.
fn read_lines(lines: &[String]) -> Findings {
    let timed = (1..).zip(lines).flat_map(|(second, line)| at_ms(second * 1_000, [line.clone()]));
    read_timed(&timed.collect::<Vec<_>>())
}

/// Completes `lines` with a timestamp.
fn at_ms(ms: u64, lines: impl IntoIterator<Item = String>) -> Vec<String> {
    lines.into_iter().map(|fields| format!("{{\"us\":{},{fields}}}\n", ms * 1_000)).collect()
}

fn read_timed(lines: &[String]) -> Findings {
    let result = RunResult {
        lines: lines.concat().into_bytes(),
        cause: Some(Cause::Failed { wording: 0 }),
        ..RunResult::hung(Schedule::default(), 0)
    };
    read(&result, &Program::default())
}

fn start(server: u32, incarnation: u64) -> String {
    format!(r#""start":{server},"incarnation":{incarnation},"of":2"#)
}

fn crash(server: u32) -> String {
    format!(r#""kill":{server},"incarnation":1"#)
}

fn state(server: u32, term: u64, vote: i64, leads: bool, commit: u64) -> String {
    let rest = format!(r#""term":{term},"vote":{vote},"leads":{leads},"commit":{commit}"#);
    format!(r#""id":{server},"incarnation":1,{rest}"#)
}

/// S0 and S1 both campaign in term 1, and S0 wins. Their votes are stored plus `offset`.
fn election(offset: i64) -> Vec<String> {
    vec![
        start(0, 1),
        start(1, 1),
        state(0, 0, offset - 1, false, 0),
        state(1, 0, offset - 1, false, 0),
        state(0, 1, offset, false, 0),
        state(1, 1, offset + 1, false, 0),
        state(0, 1, offset, true, 0),
    ]
}

fn roles(event: &ReportEvent) -> Vec<Role> {
    event.groups.iter().flat_map(|group| &group.servers).map(|row| row.role).collect()
}

fn final_roles(lines: &[String]) -> Vec<Role> {
    roles(read_lines(lines).events.last().expect("every report has an event"))
}

fn titles(findings: &Findings) -> Vec<String> {
    let locale = trace_check::locale(Lang::En);
    findings.events.iter().map(|event| locale.format_arg(&event.title)).collect()
}

#[test]
fn example_opens_at_guilty_line_with_state_after_each_event() {
    let run = SavedRun::read(EXAMPLE_RUN).expect("the example should parse");
    let findings = read(&run.result, &Program::default());
    assert_eq!((findings.initial_event, &findings.quote), (1, &None));
    assert_eq!(roles(&findings.events[0])[2], Candidate);
    assert_eq!(roles(&findings.events[1])[2], Leader);
    let voter = &findings.events[0].groups[0].servers[0];
    assert_eq!((voter.is_subject, voter.term, voter.commit), (true, Some(1), Some(0)));
}

#[test]
fn failure_without_violation_lists_last_events() {
    for offset in [0, 1] {
        let mut lines = election(offset);
        lines.extend([state(0, 1, offset, true, 1), state(0, 1, offset, true, 2), crash(1)]);
        let findings = read_lines(&lines);
        let expected = [
            "S0 starts an election in term 1",
            "S1 starts an election in term 1",
            "S0 becomes the leader in term 1",
            "S0 commits entry 2",
            "S1 crashed",
            "The run ends",
        ];
        assert_eq!(titles(&findings), expected);
        assert_eq!(roles(&findings.events[0]), [Candidate, Follower]);
        assert_eq!(roles(&findings.events[findings.initial_event]), [Leader, Down]);
    }
}

#[test]
fn candidate_follows_once_leader_reaches_it() {
    let mut lines = election(0);
    lines.push(r#""rpc":1,"from":0,"to":1,"call":"AppendEntries","args":{"Term":1}"#.into());
    assert_eq!(final_roles(&lines), [Leader, Candidate]);
    lines.push(r#""rpc":1,"is":"there""#.into());
    assert_eq!(final_roles(&lines), [Leader, Follower]);
}

#[test]
fn killed_incarnation_does_not_change_table() {
    let mut lines = election(0);
    lines.extend([crash(1), state(1, 2, 1, true, 0)]);
    assert_eq!(final_roles(&lines), [Leader, Down]);
    lines.extend([start(1, 2), state(1, 3, 1, true, 0), crash(1)]);
    assert_eq!(final_roles(&lines), [Leader, Starting]);
}

#[test]
fn cleanup_after_failure_is_not_reported() {
    let mut lines = election(0);
    lines.extend([r#""fatal":true,"at":"config.go:9""#.into(), crash(0), crash(1)]);
    assert_eq!(final_roles(&lines), [Leader, Candidate]);
    assert!(!titles(&read_lines(&lines)).concat().contains("crashed"));
}

#[test]
fn shutdown_without_earlier_fatal_call_is_not_reported() {
    let cut = r#""link":[0,1],"up":false"#.to_owned();
    for after in [None, Some(r#""fatal":true,"at":"config.go:9""#.to_owned())] {
        let mut lines = at_ms(0, election(0));
        lines.extend(at_ms(9_000, [cut.clone(), crash(0)]));
        lines.extend(at_ms(9_050, [crash(1)].into_iter().chain(after)));
        let findings = read_timed(&lines);
        assert_eq!(roles(&findings.events[findings.initial_event]), [Leader, Candidate]);
        assert!(!titles(&findings).concat().contains("crashed"));
        assert_eq!(findings.notes, [t(key!("events-shutdown"))]);
    }
}

#[test]
fn crash_long_before_shutdown_is_reported() {
    let lines = [at_ms(0, election(0)), at_ms(2_000, [crash(0)]), at_ms(9_000, [crash(1)])];
    let findings = read_timed(&lines.concat());
    assert_eq!(roles(&findings.events[findings.initial_event]), [Down, Candidate]);
}

#[test]
fn event_shows_its_own_group_and_end_shows_all() {
    let in_group = |id| election(0).into_iter().map(move |line| format!(r#""group":{id},{line}"#));
    let findings = read_lines(&in_group(1).chain(in_group(7)).collect::<Vec<_>>());
    assert_eq!(titles(&findings)[5], "Region 7: S0 becomes the leader in term 1");
    assert_eq!(findings.events[5].groups.len(), 1);
    assert_eq!(findings.events[6].groups.len(), 2);
}

#[test]
fn server_that_keeps_its_vote_in_an_adopted_term_is_no_candidate() {
    let request = r#""rpc":1,"from":0,"to":1,"call":"RequestVote","args":{"Term":1}"#;
    let by_request = [&request.replace(":1}", ":2}"), r#""rpc":1,"is":"there""#];
    let by_reply = [
        &request.replace(r#"0,"to":1"#, r#"1,"to":0"#),
        r#""rpc":1,"is":"back","reply":{"Term":2}"#,
    ];
    for heard in [by_request, by_reply] {
        let mut lines = election(0);
        lines.extend(heard.map(str::to_owned));
        lines.extend([state(1, 2, 1, false, 0), state(1, 3, 1, false, 0)]);
        let expected =
            ["S0 becomes the leader in term 1", "S1 starts an election in term 3", "The run ends"];
        assert_eq!(titles(&read_lines(&lines))[2..], expected);
    }
}

#[test]
fn failing_test_may_be_any_test() {
    let text = trace_check::locale(Lang::En).format_arg(&t(key!("run-fails")));
    assert_eq!(text, "A test fails here:");
}

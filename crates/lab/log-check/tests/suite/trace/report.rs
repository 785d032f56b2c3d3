//! Tests `check-log` reports on traces that are interleaved with test output.

use std::collections::BTreeMap;

use log_check::Verdict;
use types::verdict::Invariant;

use super::support::new_cluster;
use crate::support::{check_log_text, en};

#[test]
fn trace_report_lists_events_with_source_lines() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.assert_no_violation();
    let clean = check_log_text(&trace.lines().join("\n"));
    assert_eq!((clean.verdict, clean.proof), (Verdict::Clean, None));
    let headline = en(&clean.headline);
    let checked = headline.strip_prefix("No violations found. Checked: ");
    assert!(checked.is_some_and(|it| it.starts_with("3 servers, 1 term, ")), "{checked:?}");
    let failed = trace.lines().join("\n") + "\n--- FAIL: TestPersist12C (4.2s)\n";
    assert_eq!(check_log_text(&failed).verdict, Verdict::Inconclusive);

    trace.restart(1, |server| server.vote = -1);
    trace.print_output("--- PASS: TestPersist12C (4.2s)");
    let report = check_log_text(&trace.lines().join("\n"));
    let proof = report.proof.expect("expected a violation");
    assert_eq!(proof.invariant, Invariant::PersistBeforePromise);
    assert_eq!(en(&proof.what), "S1 voted for S0 in term 1 but lost the vote on restart");
    assert_eq!(
        en(&proof.cause),
        "Persist the term, vote and log before you reply or request votes, and restore them on \
         startup."
    );
    let steps = &report.sections[0];
    assert_eq!(en(&steps.title), "Step by step");
    assert_eq!(en(&steps.lines[0]), "0.002 s  S1 votes for S0  (raft.go:187 RequestVote)");
}

#[test]
fn trace_without_states_has_no_verdict() {
    let lines = new_cluster(3).lines().join("\n");
    let starts: Vec<_> = lines.lines().filter(|line| line.contains("\"start\":")).collect();
    assert_eq!(starts.len(), 3);
    assert_eq!(check_log_text(&starts.join("\n")).verdict, Verdict::NoData);
}

#[test]
fn report_does_not_depend_on_key_order() {
    let mut trace = new_cluster(3);
    trace.elect(0, &[1, 2]);
    trace.restart(1, |server| server.vote = -1);
    let sort_keys = |line: &String| {
        let fields: BTreeMap<&str, serde_json::Value> =
            serde_json::from_str(line).expect("valid JSON");
        serde_json::to_string(&fields).expect("valid JSON")
    };
    let sorted: Vec<_> = trace.lines().iter().map(sort_keys).collect();
    assert!(!sorted[0].starts_with(r#"{"us""#), "{}", sorted[0]);
    let expected = check_log_text(&trace.lines().join("\n"));
    assert!(expected.proof.is_some());
    assert_eq!(check_log_text(&sorted.join("\n")), expected);
}

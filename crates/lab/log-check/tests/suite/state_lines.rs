//! State line tests: a violation of each invariant, and cases that must not be reported.

use log_check::LoggedRun;
use types::codec;

use super::support::{check_log_text, dedent, find_violation, violation_title};

/// An election whose votes prove that all three servers belong to one group.
const ELECTION_LOG: &str = r#"
{"id":0,"life":1,"term":1,"vote":0,"leads":false,"commit":0,"last":0,"log":[[0,0]]}
{"id":1,"life":1,"term":1,"vote":0,"leads":false,"commit":0,"last":0,"log":[[0,0]]}
{"id":2,"life":1,"term":1,"vote":0,"leads":false,"commit":0,"last":0,"log":[[0,0]]}
{"id":0,"life":1,"term":1,"vote":0,"leads":true,"commit":0,"last":0,"log":[[0,0]]}
"#;

fn log_after_election(more: &str) -> String {
    dedent(ELECTION_LOG) + &dedent(more)
}

#[test]
fn detects_two_leaders_in_one_term() {
    let log = log_after_election(r#"{"id":1,"life":1,"term":1,"leads":true}"#);
    assert_eq!(find_violation(&log), Some(("R1", vec![4, 5])));
    // No vote links server 7 to the others, so it may belong to another Raft group, as is common in
    // TinyKV logs.
    let other = log_after_election(r#"{"id":7,"life":1,"term":1,"vote":7,"leads":true}"#);
    assert_eq!(find_violation(&other), None);
}

#[test]
fn detects_double_and_cleared_votes() {
    let twice = log_after_election(r#"{"id":1,"life":1,"term":1,"vote":2}"#);
    assert_eq!(find_violation(&twice), Some(("R9", vec![2, 5])));
    assert_eq!(violation_title(&twice), "S1 votes twice in term 1: for S0, then for S2");
    let forgotten = log_after_election(r#"{"id":1,"life":1,"term":1,"vote":-1}"#);
    assert_eq!(violation_title(&forgotten), "S1 clears its vote for S0 while still in term 1");
    // A new term allows a new vote, and after a restart the persisted vote is unknown.
    let next = log_after_election(r#"{"id":1,"life":1,"term":2,"vote":2}"#);
    assert_eq!(find_violation(&next), None);
    let restart = log_after_election(r#"{"id":1,"life":2,"term":1,"vote":2}"#);
    assert_eq!(find_violation(&restart), None);
}

#[test]
fn detects_leader_that_voted_for_another_server() {
    let log = log_after_election(r#"{"id":2,"life":1,"term":1,"leads":true}"#);
    assert_eq!(violation_title(&log), "S0 and S2 are both leaders in term 1");
    let log = log_after_election(
        r#"{"id":2,"life":1,"term":2,"vote":1}
           {"id":2,"life":1,"term":2,"leads":true}"#,
    );
    assert_eq!(find_violation(&log), Some(("R9", vec![5, 6])));
    assert_eq!(violation_title(&log), "S2 is leader in term 2 despite voting for S1 in that term");
}

#[test]
fn detects_leader_truncating_its_log() {
    let log = log_after_election(
        r#"{"id":0,"life":1,"term":3,"leads":true,"commit":1,"last":6,"log":[[0,0],[1,1],[4,3]]}
           {"id":0,"life":1,"term":3,"leads":true,"commit":1,"last":5,"log":[[0,0],[1,1],[4,3]]}"#,
    );
    assert_eq!(find_violation(&log), Some(("R2", vec![5, 6])));
    assert!(violation_title(&log).contains("its own entry 6"), "{}", violation_title(&log));
}

#[test]
fn detects_term_starting_at_two_indexes() {
    let log = log_after_election(
        r#"{"id":0,"life":1,"term":3,"leads":true,"commit":1,"last":6,"log":[[0,0],[1,1],[4,3]]}
           {"id":1,"life":1,"term":3,"leads":false,"commit":1,"last":6,"log":[[0,0],[1,1],[6,3]]}"#,
    );
    assert_eq!(find_violation(&log), Some(("R3", vec![5, 6])));
    // After a snapshot, the entry before the log may be a placeholder of any term.
    let snapshot = log_after_election(
        r#"{"id":0,"life":1,"term":3,"leads":true,"commit":1,"last":6,"log":[[0,0],[1,1],[4,3]]}
           {"id":1,"life":1,"term":3,"leads":false,"commit":5,"last":6,"log":[[5,0],[6,3]]}"#,
    );
    assert_eq!(find_violation(&snapshot), None);
}

#[test]
fn detects_leader_missing_committed_entry() {
    let log = log_after_election(
        r#"{"id":0,"life":1,"term":1,"leads":true,"commit":3,"last":3,"log":[[0,0],[1,1]]}
           {"id":1,"life":1,"term":2,"leads":true,"commit":1,"last":2,"log":[[0,0],[1,1]]}"#,
    );
    assert_eq!(find_violation(&log), Some(("R4", vec![5, 6])));
    assert!(
        violation_title(&log).starts_with("S1 is leader in term 2 but is missing entry 3"),
        "{}",
        violation_title(&log)
    );
}

#[test]
fn detects_changed_or_lost_committed_entries() {
    let log = log_after_election(
        r#"{"id":1,"life":1,"term":3,"commit":4,"last":4,"log":[[0,0],[1,1],[3,2]]}
           {"id":2,"life":1,"term":3,"commit":3,"last":4,"log":[[0,0],[1,1]]}"#,
    );
    assert_eq!(find_violation(&log), Some(("R7", vec![5, 6])));
    let lost = log_after_election(
        r#"{"id":1,"life":1,"term":3,"commit":5,"last":5,"log":[[0,0],[1,1],[3,2]]}
           {"id":1,"life":1,"term":3,"commit":5,"last":4,"log":[[0,0],[1,1],[3,2]]}"#,
    );
    assert_eq!(violation_title(&lost), "S1 loses entry 5, which it had committed");
    let replaced = log_after_election(
        r#"{"id":1,"life":1,"term":3,"commit":4,"last":4,"log":[[0,0],[1,1],[3,2]]}
           {"id":1,"life":1,"term":4,"commit":4,"last":4,"log":[[0,0],[1,1],[3,3]]}"#,
    );
    assert_eq!(
        violation_title(&replaced),
        "S1 overwrites committed entry 3 (term 2) with an entry from term 3"
    );
}

#[test]
fn report_links_to_demo_of_matching_bug() {
    let bug = |lines: &str| {
        let proof = check_log_text(&log_after_election(lines)).proof.expect("expected a violation");
        proof.demos[0].bug.clone()
    };
    let votes_of_others = bug(r#"{"id":2,"life":1,"term":2,"vote":1}
           {"id":2,"life":1,"term":2,"leads":true}"#);
    assert_eq!(votes_of_others, "stale_votes_counted");
    let second_vote = bug(r#"{"id":2,"life":1,"term":2,"vote":1}
           {"id":2,"life":1,"term":2,"vote":0}"#);
    assert_eq!(second_vote, "vote_cleared_in_same_term");
    let replaced = bug(r#"{"id":1,"life":1,"term":3,"commit":4,"last":4,"log":[[0,0],[1,1],[3,2]]}
           {"id":1,"life":1,"term":4,"commit":4,"last":4,"log":[[0,0],[1,1],[3,3]]}"#);
    assert_eq!(replaced, "append_after_step_down");
}

#[test]
fn detects_commit_of_old_term_entry() {
    let log = log_after_election(
        r#"{"id":0,"life":1,"term":4,"leads":true,"commit":1,"last":3,"log":[[0,0],[1,1],[2,2]]}
           {"id":0,"life":1,"term":4,"leads":true,"commit":2,"last":3,"log":[[0,0],[1,1],[2,2]]}"#,
    );
    assert_eq!(find_violation(&log), Some(("R11", vec![5, 6])));
}

#[test]
fn detects_decreasing_term_and_commit_index() {
    let log = log_after_election(r#"{"id":0,"life":1,"term":0,"leads":true,"commit":0}"#);
    assert_eq!(find_violation(&log), Some(("R8", vec![4, 5])));
    let commit = log_after_election(
        r#"{"id":1,"life":1,"term":1,"commit":5,"last":9,"log":[[0,0],[1,1]]}
           {"id":1,"life":1,"term":1,"commit":3,"last":9,"log":[[0,0],[1,1]]}"#,
    );
    assert_eq!(find_violation(&commit), Some(("R8", vec![5, 6])));
    // A commit index of 0 with the same incarnation ID may be a restart, because Go can reuse the
    // old server's memory address.
    let restart = log_after_election(
        r#"{"id":1,"life":1,"term":1,"commit":5,"last":9,"log":[[0,0],[1,1]]}
           {"id":1,"life":1,"term":1,"commit":0,"last":9,"log":[[0,0],[1,1]]}"#,
    );
    assert_eq!(find_violation(&restart), None);
}

#[test]
fn detects_commit_or_applied_index_out_of_range() {
    let log = log_after_election(
        r#"{"id":1,"life":1,"term":1,"commit":2,"last":3,"log":[[0,0],[1,1]]}
           {"id":1,"life":1,"term":1,"commit":5,"last":3,"log":[[0,0],[1,1]]}"#,
    );
    assert_eq!(find_violation(&log), Some(("R10", vec![5, 6])));
    let applied = log_after_election(
        r#"{"id":1,"life":1,"term":1,"commit":2,"applied":2,"last":3,"log":[[0,0],[1,1]]}
           {"id":1,"life":1,"term":1,"commit":2,"applied":3,"last":3,"log":[[0,0],[1,1]]}"#,
    );
    assert_eq!(find_violation(&applied), Some(("R10", vec![5, 6])));
}

#[test]
fn detects_state_machine_divergence() {
    let log = log_after_election(
        r#"{"id":1,"life":1,"term":1,"commit":2,"applied":2,"sum":"ab"}
           {"id":2,"life":1,"term":1,"commit":2,"applied":2,"sum":"ac"}"#,
    );
    assert_eq!(find_violation(&log), Some(("R5", vec![5, 6])));
}

#[test]
fn allows_snapshot_relative_indexes() {
    // Indexes are relative to the snapshot, which covers entries 1 to 10.
    let log = log_after_election(
        r#"{"id":0,"life":1,"term":3,"leads":true,"commit":10,"last":24,"log":[[0,0],[1,1],[8,3]]}
           {"id":0,"life":1,"term":3,"leads":true,"commit":10,"last":14,"log":[[0,3]]}
           {"id":1,"life":1,"term":3,"commit":10,"last":24,"log":[[0,0],[1,1],[8,3]]}"#,
    );
    assert_eq!(find_violation(&log), None);
    let placeholder = log_after_election(
        r#"{"id":0,"life":1,"term":1,"leads":true,"commit":10,"last":24,"log":[[0,0],[1,1]]}
           {"id":0,"life":1,"term":1,"leads":true,"commit":10,"last":14,"log":[[0,0],[1,1]]}"#,
    );
    assert_eq!(find_violation(&placeholder), None);
}

#[test]
fn tests_in_one_file_are_checked_separately() {
    let next = ELECTION_LOG.replace("\"life\":1", "\"life\":2").replace("\"vote\":0", "\"vote\":1");
    let next = next.replace("\"id\":0", "\"id\":9").replace("\"id\":1", "\"id\":0");
    let next = next.replace("\"id\":9", "\"id\":1");
    let log = |between: &str| dedent(ELECTION_LOG) + between + &dedent(&next);
    for between in [
        "xx  ... Passed --   3.1  3   58   16304    0\n",
        "--- FAIL: TestInitialElection3A (5.01s)\n",
        "=== RUN   TestReElection3A\n",
        "ok  \tlab/raft\t3.1s\n",
    ] {
        assert_eq!(find_violation(&log(between)), None, "{between}");
    }
    // If a server keeps logging after its test has ended, those lines are ignored.
    let late = log("  ... Passed --\n") + &dedent(r#"{"id":0,"life":1,"term":1,"leads":true}"#);
    assert_eq!(find_violation(&late), None);
}

#[test]
fn new_run_starts_when_all_servers_restart_without_state() {
    let blank = |incarnation: u32| {
        (0..3).map(move |id| {
            format!(
                "{{\"id\":{id},\"life\":{incarnation},\"term\":0,\"vote\":-1,\"leads\":false,\
                 \"commit\":0,\"last\":0,\"log\":[[0,0]]}}\n"
            )
        })
    };
    let second =
        ELECTION_LOG.replace("\"life\":1", "\"life\":2").replace("\"vote\":0", "\"vote\":2");
    let second = second.replace(
        "\"id\":0,\"life\":2,\"term\":1,\"vote\":2,\"leads\":true",
        "\"id\":2,\"life\":2,\"term\":1,\"vote\":2,\"leads\":true",
    );
    let log = dedent(ELECTION_LOG) + &blank(2).collect::<String>() + &dedent(&second);
    assert_eq!(find_violation(&log), None);
}

#[test]
fn duplicate_server_names_are_not_a_violation() {
    let other = r#"
        {"id":0,"life":8,"term":1,"vote":1,"leads":false,"commit":0,"last":0,"log":[[0,0]]}
        {"id":1,"life":8,"term":1,"vote":1,"leads":true,"commit":0,"last":0,"log":[[0,0]]}
        {"id":1,"life":1,"term":1,"vote":0,"leads":false,"commit":1,"last":1,"log":[[0,0],[1,1]]}"#;
    assert_eq!(find_violation(&log_after_election(other)), None);
}

#[test]
fn allows_vote_left_over_from_previous_term() {
    // The implementation stores the vote's term separately and never clears the vote.
    let log = log_after_election(
        r#"{"id":1,"life":1,"term":2,"vote":0}
           {"id":1,"life":1,"term":2,"vote":2}"#,
    );
    assert_eq!(find_violation(&log), None);
    let twice = log + &dedent(r#"{"id":1,"life":1,"term":2,"vote":0}"#);
    assert_eq!(find_violation(&twice), Some(("R9", vec![6, 7])));
}

#[test]
fn converts_log_to_trace_and_marks_proof_lines() {
    let log = dedent(
        r#"{"us":10,"id":0,"life":1,"term":1,"vote":0,"leads":true,"last":2,"log":[[0,0],[1,1]]}
           {"us":20,"id":1,"life":1,"term":1,"vote":0,"last":1,"log":[[0,0],[1,1]]}
           {"us":30,"id":2,"life":1,"term":2,"vote":1,"last":1,"log":[[0,0],[1,1]]}
           {"us":40,"id":2,"life":1,"term":2,"leads":true,"last":2,"log":[[0,0],[1,1],[2,2]]}
           {"us":90,"id":0,"life":1,"term":2,"vote":1,"last":2,"log":[[0,0],[1,1]]}"#,
    );
    let run = decode_run_from_report(&log);
    assert!(run.has_times && run.names.is_empty());
    let moments = run.moments.iter();
    let moments = moments.map(|moment| (moment.quote.line, moment.server, moment.us));
    assert!(moments.eq([(3, 2, Some(30)), (4, 2, Some(40))]), "{run:?}");
    // The vote carries over within the term, and the index 0 sentinel is omitted.
    let wins = r#"{"us":40,"id":2,"life":1,"term":2,"leads":true,"vote":1,"last":2,"log":[[1,1],"#;
    let trace = String::from_utf8_lossy(&run.lines);
    assert!(trace.contains(wins), "{trace}");
}

#[test]
fn lines_without_timestamps_are_spaced_one_ms_apart() {
    let run = decode_run_from_report(&log_after_election(r#"{"id":0,"life":2,"term":3}"#));
    assert!(!run.has_times && run.moments.is_empty());
    assert_eq!(run.end_us, 5_000);
    let trace = String::from_utf8_lossy(&run.lines);
    assert!(trace.contains(r#"{"us":5000,"start":0,"life":2"#), "{trace}");
}

#[test]
fn assigns_numeric_server_ids_and_rebases_timestamps() {
    let run = decode_run_from_report(&dedent(
        r#"{"us":1700000000000000,"id":"b","life":1,"term":1,"vote":"b"}
           {"us":1700000000000007,"id":"a","life":1,"term":1,"vote":"b"}"#,
    ));
    assert_eq!((run.names.join(" "), run.end_us), ("a b".to_owned(), 7));
    let trace = String::from_utf8_lossy(&run.lines);
    assert!(trace.contains(r#""id":1,"life":1,"term":1,"leads":false,"vote":2"#));
}

fn decode_run_from_report(log: &str) -> LoggedRun {
    codec::decode(&check_log_text(log).run.expect("report should have a run"))
        .expect("run should decode")
}

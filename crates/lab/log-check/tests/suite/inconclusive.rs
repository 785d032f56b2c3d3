//! Tests on inconclusive logs, which must neither pass nor report a violation.

use log_check::{Report, Verdict};

use super::support::{check_log_text, dedent, en, find_violation, zh};

/// Free-form debug output that describes two leaders in one term.
const FREE_FORM_LOG: &str = "
    === RUN   TestReElection3A
    Test (3A): election after network failure ...
    000100 LEAD S0 becomes leader in term 2
    000110 LEAD S1 becomes leader in term 2
    S1 became leader at term 2
    --- FAIL: TestReElection3A (5.01s)
        config.go:400: term 2 has 2 (>1) leaders
";

/// State lines of a correct election between two servers.
const CLEAN_LOG: &str = r#"
{"id":0,"life":"a","term":1,"vote":0,"leads":false,"commit":0,"last":0,"log":[[0,0]]}
{"id":1,"life":"b","term":1,"vote":0,"leads":false,"commit":0,"last":0,"log":[[0,0]]}
{"id":0,"life":"a","term":1,"vote":0,"leads":true,"commit":0,"last":0,"log":[[0,0]]}
"#;

/// Asserts that a report is inconclusive and recommends raftkit.
fn assert_inconclusive(report: &Report) {
    assert_eq!(report.proof, None);
    let is_unclear = matches!(report.verdict, Verdict::Inconclusive | Verdict::NoData);
    assert!(is_unclear, "{report:?}");
    let kit = report.kit.as_ref().map(en).unwrap_or_default();
    assert!(kit.contains("Run your own Raft"), "{report:?}");
    assert!(!en(&report.headline).contains("No violations"), "{report:?}");
}

fn lines_in_not_checked_section(report: &Report) -> Vec<String> {
    let mut sections = report.sections.iter();
    let section = sections.find(|section| en(&section.title) == "Not checked");
    section.map(|section| section.lines.iter().map(en).collect()).unwrap_or_default()
}

#[test]
fn report_recommends_raftkit_for_free_form_log() {
    let report = check_log_text(&dedent(FREE_FORM_LOG));
    assert_eq!(report.verdict, Verdict::NoData);
    assert_inconclusive(&report);
    // The tester's error line is still extracted, so that it can be matched against known symptoms.
    let reason = report.reason.expect("expected a failure reason");
    assert_eq!(reason, "config.go:400: term 2 has 2 (>1) leaders");
    assert!(report.kit.is_some_and(|kit| zh(&kit).contains("运行自己的 Raft")));
}

#[test]
fn clean_report_summarizes_what_was_checked() {
    let clean = check_log_text(&dedent(CLEAN_LOG));
    assert_eq!((clean.verdict, clean.kit), (Verdict::Clean, None));
    assert_eq!(
        en(&clean.headline),
        "No violations found. Checked: 2 servers, 1 term, 3 state lines"
    );
    let passed = "--- PASS: TestA (1.0s)\n";
    let next = CLEAN_LOG.replace(":\"a\"", ":\"c\"").replace(":\"b\"", ":\"d\"");
    let two = check_log_text(&(dedent(CLEAN_LOG) + passed + &dedent(&next) + passed));
    assert_eq!(
        en(&two.headline),
        "No violations found. Checked: 2 tests, 4 servers, 2 terms, 6 state lines"
    );
}

#[test]
fn failed_test_makes_log_inconclusive() {
    for end in [
        "--- FAIL: TestBasicAgree3B (5.01s)",
        "  ... Passed --\n--- FAIL: TestBasicAgree3B (5.01s)",
        "2026/01/05 10:00:02 apply error: commit index=2 server=1 9 != server=0 8\nexit status 1",
        "panic: test timed out after 10m0s",
        "FAIL\tlab/raft\t3.1s",
        // The failing test has no server output.
        "--- PASS: TestBasicAgree3B (5.01s)\n=== RUN   TestBackup3B\n--- FAIL: TestBackup3B (1s)",
        "  ... Passed --\nTest (3B): leader backs up ...\n--- FAIL: TestBackup3B (1s)",
    ] {
        let report = check_log_text(&format!("{}{end}\n", dedent(CLEAN_LOG)));
        assert_eq!(report.verdict, Verdict::Inconclusive, "{end}");
        assert_inconclusive(&report);
    }
}

/// Two leaders in one term, with no votes logged.
const TWO_LEADERS_LOG: &str = r#"
{"id":0,"life":"a","term":2,"leads":true}
{"id":1,"life":"b","term":2,"leads":true}
"#;

#[test]
fn two_leaders_are_inconclusive_if_group_is_unknown() {
    let open = check_log_text(&dedent(TWO_LEADERS_LOG));
    assert_inconclusive(&open);
    let unchecked = lines_in_not_checked_section(&open);
    assert!(unchecked[0].contains("S0 and S1 are both leaders in term 2"), "{unchecked:?}");
    let lab = "Test (3A): initial election ...\n".to_owned() + &dedent(TWO_LEADERS_LOG);
    assert_eq!(find_violation(&lab), Some(("R1", vec![2, 3])));
    let failed = dedent(TWO_LEADERS_LOG) + "--- FAIL: TestInitialElection3A (5.01s)\n";
    assert_inconclusive(&check_log_text(&failed));
}

#[test]
fn unlabeled_tinykv_regions_are_not_a_violation() {
    // Both regions start at the same index and term but commit different entries. The leader of the
    // second region logs nothing.
    let log = dedent(
        r#"
        {"id":8,"life":"c","term":7,"vote":9,"commit":9,"last":9,"log":[[5,5],[6,7]]}
        {"id":1,"life":"a","term":6,"vote":1,"leads":true,"commit":8,"last":8,"log":[[5,5],[6,6]]}
        {"id":2,"life":"b","term":6,"vote":1,"commit":5,"last":8,"log":[[5,5],[6,6]]}
        {"id":2,"life":"b","term":8,"vote":2,"leads":true,"commit":8,"last":8,"log":[[5,5],[6,6]]}
        "#,
    );
    let report = check_log_text(&log);
    assert_eq!(report.proof, None);
    assert_inconclusive(&report);
    let of_first = |line: &str| line.contains("\"id\":1") || line.contains("\"id\":2");
    let named = log.lines().map(|line| {
        let region = if of_first(line) { 1 } else { 2 };
        line.replace('}', &format!(",\"group\":{region}}}")) + "\n"
    });
    let named = super::support::check_log_text(&named.collect::<String>());
    assert_eq!((named.verdict, named.proof), (Verdict::Clean, None));
}

#[test]
fn multi_group_tests_are_not_checked() {
    let report = check_log_text(&("Test: static shards ...\n".to_owned() + &dedent(CLEAN_LOG)));
    assert_inconclusive(&report);
    assert!(lines_in_not_checked_section(&report)[0].contains("several Raft groups"));
}

#[test]
fn parallel_tests_are_not_checked() {
    let [first, second, third] =
        [0, 1, 2].map(|nth| dedent(CLEAN_LOG).lines().nth(nth).map(str::to_owned));
    let other =
        |line: &Option<String>| line.as_deref().unwrap_or_default().replace("vote\":0", "vote\":1");
    let own = |line: &Option<String>| line.clone().unwrap_or_default();
    // Simulate two processes whose servers have the same memory addresses, and therefore the same
    // incarnation IDs.
    let lines = [own(&first), other(&first), own(&second), other(&second), own(&third)].join("\n");
    assert!(
        find_violation(&lines).is_some(),
        "without test markers, the lines should count as one run"
    );
    for header in [
        "=== RUN   TestA\n=== RUN   TestB\n",
        "=== RUN   TestA\n=== PAUSE TestA\n=== CONT  TestA\n",
        "Test (3A): initial election ...\nTest (3A): initial election ...\n",
    ] {
        let report = check_log_text(&format!("{header}{lines}\n"));
        assert_inconclusive(&report);
        assert!(lines_in_not_checked_section(&report)[0].contains("two tests"), "{header}");
    }
}

#[test]
fn reports_lines_without_incarnation() {
    let log = dedent(CLEAN_LOG).replace("\"life\":\"a\",", "").replace("\"life\":\"b\",", "");
    let report = check_log_text(&log);
    assert_inconclusive(&report);
    let remarks = report.sections.last().expect("expected a remarks section");
    assert_eq!(
        remarks.lines.iter().map(en).collect::<Vec<_>>(),
        ["3 state lines have no `life` field and were not checked"]
    );
}

/// Returns the log of one test with a correct election. `nth` makes its name and incarnation IDs
/// unique.
fn build_single_test_log(nth: usize, result: &str) -> String {
    let states = dedent(CLEAN_LOG).replace("\"life\":\"", &format!("\"life\":\"{nth}"));
    format!("=== RUN   Test{nth}\n{states}--- {result}: Test{nth} (1.0s)\n")
}

#[test]
fn skipped_test_is_not_listed_as_passed() {
    let report =
        check_log_text(&(build_single_test_log(0, "PASS") + &build_single_test_log(1, "SKIP")));
    let mut lines = report.sections.iter().flat_map(|section| &section.lines).map(en);
    let skipped =
        lines.find(|line| line.starts_with("Test1")).expect("skipped test should be listed");
    assert!(skipped.contains("no result"), "{skipped}");
}

#[test]
fn tests_beyond_the_limit_make_the_log_inconclusive() {
    let passed: String = (0..500).map(|nth| build_single_test_log(nth, "PASS")).collect();
    assert_eq!(check_log_text(&passed).verdict, Verdict::Clean);
    assert_inconclusive(&check_log_text(&(passed + &build_single_test_log(500, "FAIL"))));
}

#[test]
fn unchecked_test_makes_the_log_inconclusive() {
    let shards = "Test: static shards ...\n".to_owned() + &dedent(CLEAN_LOG);
    assert_inconclusive(&check_log_text(&(build_single_test_log(0, "PASS") + &shards)));
}

#[test]
fn unread_files_make_the_log_inconclusive() {
    let mut check = log_check::LogCheck::new();
    for nth in 0..=log_check::MAX_FILES {
        if check.start_file("raft.log") {
            check.read(build_single_test_log(nth, "PASS").as_bytes());
        }
    }
    assert_inconclusive(&check.report(&mut |_| Vec::new()));
}

//! Tests for the causes and locations of whole runs, and for the order of their bugs.

use i18n::Lang;
use trace_check::locale;
use wasi_host::End;

use crate::{Bug, Cause, Observer, Program, RunResult, Schedule, Search, Verdict};

const RAFT: &str = "func (rf *Raft) applier() {
    assert(rf.commitIndex >= 0)
    rf.applyCh <- rf.entry(7)
}
func assert(ok bool) {
    log.Fatalf(\"failed\")
}
func (rf *Raft) entry(index int) Entry {
    return rf.log[index]
}
func (kv *KVServer) serve() {
    for message := range kv.applyCh {
    }
}
";

fn program() -> Program {
    let mut program = Program::with_files(&[
        ("raft.go", RAFT),
        ("config.go", "func (cfg *config) one() {\n\tcfg.t.Fatalf(\"no\")\n}\n"),
        ("server.go", "func (rs *rfsrv) applier() {\n\tlog.Fatalf(\"no\")\n}\n"),
        ("test_test.go", "\nfunc TestA(t *testing.T) {\n\tcfg.one()\n}\n"),
    ]);
    program.tests = vec!["TestA".to_owned()];
    let outlines = &mut program.outline.0;
    outlines.entry("server.go".to_owned()).or_default().is_tester = true;
    let raft = outlines.entry("raft.go".to_owned()).or_default();
    raft.functions[2].lookups = vec![9];
    raft.fields.insert("Entry.term".to_owned(), 5);
    program
}

fn run(number: u32, output: &str) -> RunResult {
    let program = program();
    let mut observer = Observer::new(&program, Schedule { test: 0, number }, false);
    observer.read(output.as_bytes());
    observer.finish(&End::Exit(1), 10)
}

fn en(message: &i18n::Message) -> String {
    locale(Lang::En).translate(message)
}

fn summary(cause: &Cause) -> String {
    let place = cause.code().and_then(trace::Code::known_place);
    en(&cause.kind()) + &place.map(|place| format!(" ({place})")).unwrap_or_default()
}

/// Describes the failure of a run and its location.
fn describe(result: &RunResult) -> String {
    let cause = result.cause.as_ref().expect("run should fail");
    match result.context.fallback_location(cause) {
        Some((code, label)) => format!("{}:{} {}", code.file, code.line, en(&label)),
        None => summary(cause),
    }
}

fn fatal(at: &str, function: &str, via: &str) -> String {
    format!(r#"{{"us":1,"fatal":1,"at":"{at}","in":"{function}","via":{{"at":"{via}"}}}}"#) + "\n"
}

/// Formats a panic whose stack has these functions and locations.
fn panic_at(frames: &[(&str, &str)]) -> String {
    let frame = |(function, at): &(&str, &str)| format!("{function}(0x1)\n\t/lab/{at} +0x1\n");
    let frames: String = frames.iter().map(frame).collect();
    format!("panic: oh\n\ngoroutine 7 [running]:\npanic({{0x1}})\n\truntime/panic.go:7\n{frames}")
}

fn student_panic() -> String {
    panic_at(&[("raft.(*Raft).entry", "raft.go:9"), ("raft.(*Raft).applier", "raft.go:3")])
}

#[test]
fn student_fatal_call_is_a_crash_at_the_caller_of_assert() {
    let output = fatal("raft.go:6", "assert", "raft.go:2 config.go:2") + "2024/01/01 failed\n";
    for number in [1, 2] {
        let result = run(number, &output);
        assert_eq!(describe(&result), "A server exits with a fatal error (raft.go:2)");
        assert_eq!(result.reason.as_deref(), Some("2024/01/01 failed"));
        let code = result.cause.as_ref().and_then(Cause::code);
        assert!(code.is_some_and(|code| code.callers.is_empty()));
    }
}

#[test]
fn tester_fatal_call_is_not_blamed_on_the_student() {
    let failed = fatal("config.go:2", "one", "test_test.go:3") + "--- FAIL: TestA\n";
    assert_eq!(describe(&run(1, &failed)), "test_test.go:3 TestA (a test fails here)");
    let exited = fatal("config.go:2", "one", "");
    assert_eq!(describe(&run(1, &exited)), "config.go:2 one (a test fails here)");
    let apply_error = fatal("server.go:2", "applier", "") + "apply error: out of order\n";
    for output in [failed, exited, apply_error] {
        assert_eq!(run(2, &output).cause, None, "delays can cause this failure");
    }
}

#[test]
fn tester_panic_prefers_a_line_that_can_be_quoted() {
    let scheduler = ("tinykv/kv/test_raftstore.(*Scheduler).check", "scheduler.go:376");
    let logger = ("tinykv/log.Panicf", "log_log.go:9");
    let alone = run(1, &panic_at(&[logger, scheduler]));
    assert_eq!(describe(&alone), "scheduler.go:376 check (a test fails here)");
    let in_test = run(1, &panic_at(&[scheduler, ("raft.TestA", "test_test.go:3")]));
    assert_eq!(describe(&in_test), "test_test.go:3 TestA (a test fails here)");
}

#[test]
fn failed_assertion_is_located_from_its_message() {
    let result = run(1, "    test_test.go:3: term = 1, want 2\n--- FAIL: TestA\n");
    assert_eq!(describe(&result), "test_test.go:3 TestA (a test fails here)");
}

#[test]
fn panic_in_accessor_points_to_its_caller() {
    let stack = panic_at(&[
        ("raft.(*Raft).entry", "raft.go:9"),
        ("raft.(*Raft).applier", "raft.go:3"),
        ("raft.(*KVServer).raftkitserve", "raft.go:13"),
        ("raft.(*KVServer).serve", "raft.go:12"),
    ]);
    let parent = "created by raft.(*KVServer).serve in goroutine 1\n\t/lab/raft.go:12 +0x1\n";
    assert_eq!(describe(&run(1, &stack)), "A server panics (raft.go:9)");
    let stack = stack.replace("panic: oh", "panic: index out of range [7]");
    let cause = run(1, &(stack + parent)).cause.expect("run should fail");
    let code = cause.code().expect("panic should have a line");
    assert_eq!((code.line, &code.callers[..]), (3, &["raft.go:13".to_owned()][..]));
}

const STALE_READ: &str = r#"{"us":101,"ask":1,"client":1,"call":"Put","key":"x","value":"a"}
{"us":102,"answer":1}
{"us":103,"ask":2,"client":2,"call":"Get","key":"x"}
{"us":104,"answer":2,"value":""}
"#;
const TERM_DECREASES: &str = r#"{"us":1,"start":0,"incarnation":1,"of":3}
{"us":2,"id":0,"incarnation":1,"term":2}
{"us":3,"id":0,"incarnation":1,"term":1,"by":{"term":"raft.go:2"}}
"#;
const EARLY_APPLY: &str = r#"{"us":9,"wrote":0,"index":9,"commit":8,"rows":0,"at":"raft.go:3"}
"#;
const SECOND_RESPONSE: &str = r#"{"us":9,"responds":0,"flaw":"second","at":"raft.go:3"}
"#;

/// The events that precede the failure of a run with this output.
fn lead_up(output: &str) -> Vec<String> {
    run(1, output).context.lead_up.iter().map(|event| en(&event.text)).collect()
}

const RESTART_AND_SNAPSHOT: &str = r#"{"us":4,"start":1,"incarnation":2,"of":3}
{"us":5,"start":1,"incarnation":3,"of":3}
{"us":6,"snapshot":4,"by":1}
{"us":7,"snapshot":9,"by":1}
"#;

#[test]
fn stale_read_mentions_restart_but_marks_no_line() {
    let output = [RESTART_AND_SNAPSHOT, STALE_READ].concat();
    assert_eq!(describe(&run(1, &output)), "A client reads stale data");
    let snapshot = "The service of S1 takes a snapshot that ends at 9.";
    assert_eq!(lead_up(&output), ["S1 restarts.", snapshot]);
}

#[test]
fn violation_does_not_borrow_the_line_of_a_later_panic() {
    let output = [STALE_READ, &student_panic()].concat();
    assert_eq!(describe(&run(1, &output)), "A client reads stale data");
}

#[test]
fn events_after_a_violation_are_not_mentioned() {
    let restarts = RESTART_AND_SNAPSHOT.replace(r#""start":1"#, r#""start":0"#);
    assert!(lead_up(&[TERM_DECREASES, &restarts].concat()).is_empty());
}

#[test]
fn stale_snapshot_is_mentioned_without_being_blamed() {
    let delivery = |index| {
        let message = format!(r#"{{"SnapshotValid":true,"SnapshotIndex":{index}}}"#);
        format!(r#"{{"us":1,"apply":1,"incarnation":1,"is":{message}}}"#) + "\n"
    };
    let output = delivery(5) + &delivery(2) + STALE_READ;
    assert_eq!(describe(&run(1, &output)), "A client reads stale data");
    assert!(lead_up(&output)[1].ends_with("ends at 2, although it has already reached entry 5."));
}

/// Returns the bugs that a search finds in runs with these outputs.
fn search(outputs: &[&str]) -> Vec<Bug> {
    let mut search = Search::new(&program(), None);
    for (number, output) in (1..).step_by(2).zip(outputs) {
        search.record(run(number, output), 1);
    }
    search.progress().bugs.clone()
}

fn kinds(bugs: &[Bug]) -> Vec<String> {
    bugs.iter().map(|bug| en(&bug.cause.kind())).collect()
}

/// Records a run of `test` that fails with `output`.
fn record(search: &mut Search, test: u16, number: u32, output: &str) {
    search.record(RunResult { schedule: Schedule { test, number }, ..run(number, output) }, 1);
}

fn search_with_tests(tests: &[&str]) -> Search {
    let tests = tests.iter().map(|name| (*name).to_owned()).collect();
    Search::new(&Program { tests, ..program() }, None)
}

#[test]
fn lost_data_comes_first_and_then_failures_without_delays_in_the_order_of_the_lab() {
    let mut search = search_with_tests(&["TestC2C", "TestB2B", "TestA2A", "TestGeneratedFaults2A"]);
    record(&mut search, 3, 1, EARLY_APPLY);
    record(&mut search, 2, 2, STALE_READ);
    record(&mut search, 0, 1, TERM_DECREASES);
    record(&mut search, 1, 1, &student_panic());
    let expected = [
        "A client reads stale data",
        "A server panics",
        "A term decreases",
        "A persisted applied index exceeds the commit index",
    ];
    assert_eq!(kinds(&search.progress().bugs), expected);
}

#[test]
fn only_failure_of_course_test_without_delays_fails_here() {
    let mut search = search_with_tests(&["TestA2A", "TestGeneratedFaults2A"]);
    record(&mut search, 1, 1, &student_panic());
    record(&mut search, 0, 2, &student_panic());
    assert_eq!(search.progress().bugs[0].describe_scope().key, "scope-extra");
    record(&mut search, 0, 3, &student_panic());
    assert_eq!(search.progress().bugs[0].describe_scope().key, "scope-fails-here");
}

#[test]
fn panic_inside_the_kit_is_inconclusive() {
    let kit = ("raftkit/internal/inspect.(*Field).ReadValue", "field.go:72");
    let student = ("raft.(*Raft).entry", "raft.go:9");
    let verdict = |frames: &[_]| run(1, &panic_at(frames)).verdict();
    assert_eq!(verdict(&[kit, student]), Verdict::Inconclusive);
    assert_eq!(verdict(&[student, kit]), Verdict::Failed);
}

#[test]
fn panic_without_a_message_has_a_location() {
    let output = student_panic().replace("panic: oh", "panic: ");
    assert_eq!(describe(&run(1, &output)), "A server panics (raft.go:9)");
}

#[test]
fn generated_run_continues_after_harmless_violation() {
    let (program, schedule) = (program(), Schedule::default());
    let mut observer = Observer::new(&program, schedule, false);
    observer.read(SECOND_RESPONSE.as_bytes());
    assert!(!observer.has_violation());
    observer.read(EARLY_APPLY.as_bytes());
    assert!(observer.has_violation());
}

#[test]
fn violations_with_same_advice_are_one_bug_only_on_a_known_line() {
    // Both violations break the rule for membership changes.
    let bug_count = |at: &str| {
        let saved = |conf, stores| {
            let peers = format!(r#""members":{stores},"stores":{stores}"#);
            let region = format!(r#""version":1,"conf":{conf},{peers},"removed":false"#);
            format!(r#"{{"us":{conf},"group":1,"region":1,{region}{at}}}"#) + "\n"
        };
        search(&[&saved(1, "[1,1]"), &(saved(1, "[1]") + &saved(2, "[1]"))]).len()
    };
    assert_eq!((bug_count(r#","at":"raft.go:3""#), bug_count("")), (1, 2));
}

/// A trace in which the leader S0 starts three elections.
fn leader_campaigns() -> String {
    let state = |nth: u64| {
        let (us, term, leads) = (nth * 1_000, 1 + nth / 2, nth % 2 == 1);
        let request = format!(r#""from":0,"to":1,"call":"RequestVote","args":{{"Term":{term}}}"#);
        let state = format!(r#""id":0,"incarnation":1,"term":{term},"vote":0,"leads":{leads}"#);
        format!("{{\"us\":{us},{state}}}\n{{\"us\":{us},\"rpc\":{nth},{request}}}\n")
    };
    (0..7).map(state).collect()
}

#[test]
fn needless_elections_are_not_blamed_for_a_failed_test() {
    let result = run(1, &(leader_campaigns() + "Fatal: no agreement\n--- FAIL: TestA\n"));
    assert_eq!(describe(&result), "A test fails");
    assert_eq!(result.reason.as_deref(), Some("Fatal: no agreement"));
}

#[test]
fn unexplained_failure_is_titled_with_the_message_of_the_test() {
    let bugs = search(&["Fatal: no agreement\n--- FAIL: TestA\n"]);
    assert_eq!(en(&bugs[0].title()), "Fatal: no agreement");
}

#[test]
fn recurring_violation_is_located_in_the_function_that_fails_now() {
    let program = program();
    let mut before = Search::new(&program, None);
    before.record(run(1, TERM_DECREASES), 1);
    let mut after = Search::new(&program, Some((&program, &before)));
    after.record(run(1, &TERM_DECREASES.replace("raft.go:2", "raft.go:12")), 1);
    let progress = after.progress();
    let earlier = progress.earlier.iter().flatten().next().expect("the first build had a bug");
    let code = progress.recurrence(earlier).and_then(|bug| bug.cause.code());
    assert_eq!(code.map(|code| code.line), Some(12));
}

#[test]
fn harmless_violation_is_not_blamed_for_a_failed_test() {
    let output = [SECOND_RESPONSE, "--- FAIL: TestA\n"].concat();
    assert_eq!(describe(&run(1, &output)), "A test fails");
    assert!(run(1, &output).unblamed.is_some());
    assert!(describe(&run(2, &output)).starts_with("A store responds to the same request twice"));
}

#[test]
fn failed_tests_are_grouped_by_the_wording_of_their_messages() {
    let mut search = search_with_tests(&["TestA2A", "TestB2B", "TestC2C"]);
    record(&mut search, 0, 1, "Fatal: expected one leader, got none\n--- FAIL: TestA\n");
    record(&mut search, 1, 1, "Fatal: one(100) failed to reach agreement\n--- FAIL: TestB\n");
    record(&mut search, 2, 1, "Fatal: one(7) failed to reach agreement\n--- FAIL: TestC\n");
    let bugs = &search.progress().bugs;
    assert!(bugs.iter().map(|bug| bug.tests.len()).eq([1, 2]));
    assert_ne!(bugs[1].tests[0].reason, bugs[1].tests[1].reason);
}

#[test]
fn same_violation_is_one_bug_that_lists_its_lines() {
    let bugs = search(&[TERM_DECREASES, &TERM_DECREASES.replace("raft.go:2", "raft.go:9")]);
    let last_lines = bugs.iter().filter_map(|bug| Some(en(&bug.describe_evidence().last()?)));
    assert!(last_lines.eq(["Other runs show this at raft.go:9."]));
}

#[test]
fn exceeded_limit_is_reported_only_without_delays() {
    let output = "    test_test.go:3: too many RPC bytes; got 9, expected 5\n--- FAIL: TestA\n";
    let cause = run(1, output).cause.expect("run should fail");
    assert_eq!(en(&cause.kind()), "The servers send too many bytes");
    assert_eq!(run(2, output).cause, None);
}

#[test]
fn blocked_goroutine_explains_only_a_stall() {
    let kind = |number, us: u64, state: &str| {
        let output = format!(
            "{{\"us\":1,\"start\":0,\"incarnation\":1,\"of\":3}}\n\
             {{\"us\":{us},\"id\":0,\"incarnation\":1,\"term\":0}}\n\
             {{\"us\":{us},\"blocked\":0,\"state\":\"{state}\",\"at\":\"raft.go:3\"}}\n\
             --- FAIL: TestA\n"
        );
        run(number, &output).cause.map(|cause| summary(&cause))
    };
    let blocked = Some("A blocked goroutine stalls the cluster (raft.go:3)".to_owned());
    assert_eq!(kind(1, 5_000_000, "chan send"), blocked);
    assert_eq!(kind(1, 5_000_000, "vote replies"), blocked);
    assert_ne!(kind(1, 5_000_000, "sync.Mutex.Lock"), blocked);
    assert_ne!(kind(1, 2, "chan send"), blocked);
    assert_eq!(kind(2, 5_000_000, "chan send"), None);
}

#[test]
fn index_returned_twice_explains_failed_test() {
    let kind = |(second, peers): (u64, &str)| {
        let start = |index| format!("{{\"us\":1,\"command\":{index},\"to\":0,\"in\":1}}\n");
        let state = format!("{{\"us\":1,\"id\":0,\"incarnation\":1,\"term\":1{peers}}}\n");
        let output = state + &start(1) + &start(second) + "--- FAIL: TestA\n";
        en(&run(1, &output).cause.expect("run should fail").kind())
    };
    let (reused, failed) = ("A leader gives two commands the same index", "A test fails");
    let tinykv = (1, r#","peers":[1]"#);
    assert_eq!([(1, ""), (2, ""), tinykv].map(kind), [reused, failed, failed]);
}

#[test]
fn lowercase_field_is_blamed_only_if_test_fails() {
    let program = program();
    let cause = |end: &str, code| {
        let mut observer = Observer::new(&program, Schedule { test: 0, number: 1 }, false);
        let warning = "labgob error: lower-case field term of Entry in RPC will break your Raft";
        observer.read(format!("{warning}\n--- {end}: TestA\n").as_bytes());
        let cause = observer.finish(&End::Exit(code), 10).cause;
        cause.map(|cause| summary(&cause))
    };
    let expected = "A message or the persisted state has a lowercase field (raft.go:5)";
    assert_eq!(cause("FAIL", 1).as_deref(), Some(expected));
    assert_eq!(cause("PASS", 0), None);
}

#[test]
fn tinykv_unit_tests_are_grouped_by_topic() {
    let tests = [
        "TestVoter2AB",
        "TestLeaderCycle2AA",
        "TestAllServerStepdown2AA",
        "TestSplitVote2AA",
        "TestRawNodeRestart2AC",
    ];
    let program = Program {
        course: "tinykv".to_owned(),
        tests: tests.map(str::to_owned).into(),
        ..Program::with_files(&[("raft_test.go", "")])
    };
    let mut search = Search::new(&program, None);
    for schedule in (0..5).map(|test| Schedule { test, number: 1 }) {
        let mut observer = Observer::new(&program, schedule, false);
        observer.read(b"    raft_test.go:9: state = 1, want 0\n");
        observer.read(b"    raft_test.go:12: msgs = [], want [1]\n--- FAIL: TestA\n");
        let result = observer.finish(&End::Exit(1), 0);
        assert_eq!(result.reason.as_deref(), Some("raft_test.go:9: state = 1, want 0"));
        search.record(result, 1);
    }
    let describe = |bug: &Bug| format!("{} ({})", en(&bug.cause.kind()), bug.tests.len());
    let bugs: Vec<_> = search.progress().bugs.iter().map(describe).collect();
    assert_eq!(
        bugs,
        [
            "Unit test failed: elections (2)",
            "Unit test failed: term handling (1)",
            "Unit test failed: voting (1)",
            "Unit test failed: RawNode (1)",
        ]
    );
}

/// Summarizes the cause of a TinyKV unit test that breaks `rules` and then prints `end`.
fn unit_test_causes(test: &str, rules: &[&str], end: &str) -> Vec<String> {
    let program = Program {
        course: "tinykv".to_owned(),
        tests: vec![test.to_owned()],
        files: [("raft.go", RAFT), ("raft_test.go", "")]
            .map(|(name, text)| (name.to_owned(), text.to_owned()))
            .into(),
        ..Program::default()
    };
    let mut observer = Observer::new(&program, Schedule::default(), false);
    for rule in rules {
        let line = format!(r#"{{"us":1,"breaks":"{rule}","during":"Step","in":"Step"}}"#);
        observer.read(line.as_bytes());
    }
    observer.read(end.as_bytes());
    let result = observer.finish(&End::Exit(u32::from(!end.contains("PASS"))), 0);
    result.cause.iter().map(summary).collect()
}

#[test]
fn election_test_that_compares_logs_relies_on_votes_and_replication() {
    for rule in ["votes-response", "replication-progress"] {
        let expected = [en(&i18n::Message::computed(format!("contract-{rule}")))];
        for test in [
            "TestLeaderElectionOverwriteNewerLogs2AB",
            "TestDuelingCandidates2AB",
            "TestCandidateConcede2AB",
            "TestOldMessages2AB",
        ] {
            assert_eq!(unit_test_causes(test, &[rule], "--- FAIL: TestA\n"), expected, "{test}");
        }
    }
}

#[test]
fn broken_rule_explains_only_a_failed_unit_test() {
    let describe = |rules: &[&str], end: &str| unit_test_causes("TestVoter2AB", rules, end);
    let (rules, failed) = (["terms-old", "votes-response"], "--- FAIL: TestA\n");
    assert!(describe(&rules, "--- PASS: TestA\n").is_empty());
    assert_eq!(describe(&rules, failed), ["A peer does not respond to a vote request"]);
    assert_eq!(
        describe(&["terms-old", "restart-peers"], &student_panic()),
        ["A new peer does not know the members of its group"]
    );
    assert_eq!(describe(&rules[..1], &student_panic()), ["A server panics (raft.go:9)"]);
    assert_eq!(describe(&["replication-progress"], failed), ["Unit test failed: voting"]);
    assert_eq!(describe(&["other"], failed), ["Unit test failed: voting"]);
}

#[test]
fn old_or_unrelated_deviation_is_only_a_note() {
    let reused_index = r#"{"us":1,"id":0,"incarnation":1,"term":1}
{"us":1,"command":1,"to":0,"in":1}
{"us":1,"command":1,"to":0,"in":1}"#;
    let program = program();
    for (message, end_ms) in [("no agreement", 60_000), ("too many RPC bytes; got 9", 10)] {
        let mut observer = Observer::new(&program, Schedule { test: 0, number: 1 }, false);
        let output = format!("{reused_index}\n    test_test.go:3: {message}\n--- FAIL: TestA\n");
        observer.read(output.as_bytes());
        let result = observer.finish(&End::Exit(1), end_ms);
        assert_eq!(describe(&result), "test_test.go:3 TestA (a test fails here)");
        assert!(result.unblamed.is_some(), "{message}");
    }
}

#[test]
fn lowercase_field_is_not_blamed_for_an_exceeded_limit() {
    let output = "labgob error: lower-case field term of Entry in RPC will break your Raft\n    \
        test_test.go:3: too many RPC bytes; got 9, expected 5\n--- FAIL: TestA\n";
    assert_eq!(kinds(&search(&[output])), ["The servers send too many bytes"]);
}

#[test]
fn lowercase_field_explains_a_rejected_snapshot() {
    let warning = "labgob error: lower-case field term of Entry in RPC will break your Raft\n";
    let failure = "    test_test.go:3: nil snapshot\n--- FAIL: TestA\n";
    assert!(matches!(run(1, failure).cause, Some(Cause::TesterCheck(_))));
    assert!(matches!(run(1, &[warning, failure].concat()).cause, Some(Cause::UnexportedField(_))));
}

#[test]
fn panics_of_the_tester_are_grouped_by_their_wording() {
    let stack = panic_at(&[("raft.TestA", "test_test.go:3")]);
    let outputs = ["request timeout", "key 1 is not in region", "key 2 is not in region"]
        .map(|message| stack.replace("panic: oh", &format!("panic: {message}")));
    let bugs = search(&outputs.each_ref().map(String::as_str));
    assert!(bugs.iter().map(|bug| bug.tests[0].runs).eq([1, 2]));
}

#[test]
fn first_message_belongs_to_the_quoted_line() {
    let mut search = search_with_tests(&["TestA2A", "TestB2B"]);
    for (test, number, line) in [(0, 1, 4), (1, 1, 3), (1, 3, 2)] {
        let mut result = run(1, &format!("    test_test.go:{line}: no leader\n--- FAIL: TestA\n"));
        result.schedule = Schedule { test, number };
        result.length.ms = line;
        search.record(result, 1);
    }
    let bug = &search.progress().bugs[0];
    assert_eq!(bug.context.fallback_location(&bug.cause).map(|(code, _)| code.line), Some(2));
    assert_eq!(bug.tests[0].reason.as_deref(), Some("test_test.go:2: no leader"));
}

#[test]
fn colored_fatal_log_keeps_its_values() {
    let output =
        "00:00:06 test_test.go:3: \x1b[0;31m[fatal] wrong value\nwant:ab\ngot: a\n\x1b[0m\n";
    assert_eq!(run(1, output).reason.as_deref(), Some("[fatal] wrong value\nwant:ab\ngot: a"));
}

#[test]
fn failure_line_before_a_panic_does_not_make_a_second_card() {
    let panic = panic_at(&[("tinykv/kv/test_raftstore.(*Cluster).Request", "cluster.go:3")]);
    let bugs = search(&[&panic, &format!("    test_test.go:46: failure\n{panic}")]);
    assert_eq!(kinds(&bugs), ["A test fails"]);
}

#[test]
fn retry_loop_is_one_bug_wherever_it_times_out() {
    let timeout = |frames: &[_]| {
        let frames = [frames, &[("raft.TestA", "test_test.go:3")]].concat();
        panic_at(&frames).replace("panic: oh", "panic: test timed out after 2m10s")
    };
    let call = ("6.5840/labrpc.(*ClientEnd).Call", "labrpc.go:114");
    let [first, second] = ["raft.go:2", "raft.go:3"].map(|line| ("raft.(*Raft).applier", line));
    let bugs = search(&[&timeout(&[call, first]), &timeout(&[second])]);
    let details: Vec<_> = bugs.iter().map(|bug| en(&bug.cause.detail())).collect();
    assert_eq!(details, ["raft.go:2 applier is still retrying or waiting for an RPC."]);
}

#[test]
fn tinykv_peer_restarts_only_after_its_store_has_stopped() {
    let program = Program { course: "tinykv".to_owned(), ..program() };
    let restarts = |between: &str| {
        let start = r#"{"us":4,"start":1,"incarnation":2,"of":3}"#;
        let mut observer = Observer::new(&program, Schedule { test: 0, number: 1 }, false);
        observer.read([start, between, start, STALE_READ].join("\n").as_bytes());
        observer.finish(&End::Exit(1), 10).context.lead_up.len()
    };
    assert_eq!(["", r#"{"us":4,"kill":1,"incarnation":2}"#].map(restarts), [0, 1]);
}

#[test]
fn raft_test_that_delays_only_slow_down_is_inconclusive() {
    let timeout = "panic: test timed out after 5m0s\n";
    let slow = [r#"{"us":1,"command":1,"to":0,"in":1}"#, timeout].join("\n");
    assert_eq!(run(2, &slow).verdict(), Verdict::Inconclusive);
    assert_eq!(run(1, &slow).verdict(), Verdict::Failed);
    assert_eq!(run(2, timeout).verdict(), Verdict::Failed);
}

#[test]
fn catalog_query_names_the_stall_or_else_quotes_the_test() {
    let query = |us: u64| {
        let output = format!(
            "{{\"us\":1,\"start\":0,\"incarnation\":1,\"of\":3}}\n\
             {{\"us\":{us},\"id\":0,\"incarnation\":1,\"term\":0}}\n\
             Fatal: my own message\n--- FAIL: TestA\n"
        );
        search(&[&output])[0].catalog_query(&program())
    };
    assert_eq!(query(5_000_000).as_deref(), Some("mit/elections-stop TestA"));
    assert_eq!(query(2).as_deref(), Some("--- FAIL: TestA\nFatal: my own message"));
}

#[test]
fn catalog_query_quotes_only_unexplained_failures_of_the_course() {
    let query = |test: &str, output: &str| {
        let program = Program { tests: vec![test.to_owned()], ..program() };
        search(&[output])[0].catalog_query(&program)
    };
    let panic = panic_at(&[("tinykv/kv/test_raftstore.(*Cluster).Request", "cluster.go:83")]);
    let timeout = query("TestA", &panic.replace("panic: oh", "panic: request timeout"));
    assert_eq!(timeout.as_deref(), Some("--- FAIL: TestA\npanic: request timeout"));
    let rpcs =
        query("TestA", &format!("Fatal: too many RPCs {}\n--- FAIL: TestA\n", "9".repeat(500)));
    let rpcs = rpcs.expect("no query");
    assert!(rpcs.contains("too many RPCs") && rpcs.len() < 300, "{rpcs}");
    assert_eq!(query("TestGeneratedFaults2A", "Fatal: no\n--- FAIL: TestA\n"), None);
    assert_eq!(query("TestA", &student_panic()), None);
}

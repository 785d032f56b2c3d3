//! Tests for the order of runs, and for how their results add up.

use super::{coverage::MIN_RUNS_PER_TEST, *};
use crate::Crash;

fn program_with_tests(tests: &[&str]) -> Program {
    Program { tests: tests.iter().map(|name| (*name).to_owned()).collect(), ..Program::default() }
}

fn make_result(schedule: Schedule, cause: Option<Cause>) -> RunResult {
    RunResult { has_passed: cause.is_none(), cause, ..RunResult::hung(schedule, 1_000) }
}

fn panic_cause(message: &str) -> Cause {
    Cause::Crash(Crash::Panic { message: message.to_owned(), code: None })
}

/// Executes `count` runs, with durations given by `ms`.
fn execute_runs(search: &mut Search, count: u32, ms: impl Fn(Schedule) -> u64) -> Vec<Schedule> {
    let run_one = |_| {
        let schedule = search.next_run().expect("a run should be planned");
        search.record(make_result(schedule, None), ms(schedule));
        schedule
    };
    (0..count).map(run_one).collect()
}

#[test]
fn each_test_runs_once_then_gets_equal_time() {
    let mut search = Search::new(&program_with_tests(&["A", "B", "C"]), None);
    let ms = |schedule: Schedule| [100, 900, 300][usize::from(schedule.test)];
    let runs = execute_runs(&mut search, 300, ms);
    let first: Vec<u16> = runs.iter().take(3).map(|run| run.test).collect();
    assert_eq!(first, [0, 1, 2]);
    let spent: Vec<u64> = search.tests.iter().map(|test| test.spent_ms).collect();
    let (least, most) = (spent.iter().min(), spent.iter().max());
    assert!(most.zip(least).is_some_and(|(most, least)| most - least <= 900), "{spent:?}");
}

#[test]
fn generated_tests_do_not_wait_for_slow_first_pass() {
    let tests = ["A", "B", "C", "TestGeneratedFaults2B"];
    let mut search = Search::new(&program_with_tests(&tests), None);
    let runs = execute_runs(&mut search, 7, |run| if run.test == 3 { 100 } else { 400 });
    let order: Vec<u16> = runs.iter().map(|run| run.test).collect();
    assert_eq!(order, [0, 3, 3, 1, 3, 3, 2]);
}

#[test]
fn raftkit_test_runs_only_after_other_tests_pass() {
    let tests = ["TestBasic2B", "TestSplit3B", "TestPowerFails"];
    let mut search = Search::new(&program_with_tests(&tests), None);
    let runs = execute_runs(&mut search, 6, |_| 10);
    let order: Vec<u16> = runs.iter().map(|run| run.test).collect();
    assert_eq!(order, [0, 1, 2, 0, 1, 2]);
    let mut search = Search::new(&program_with_tests(&tests), None);
    for _ in 0..6 {
        let schedule = search.next_run().expect("a run should be planned");
        assert_ne!(schedule.test, 2);
        search.record(make_result(schedule, Some(panic_cause("x"))), 10);
    }
}

#[test]
fn tinykv_runs_short_tests_first_then_alternates_list_ends() {
    let mut program = program_with_tests(&["A", "B", "TestOneSplit3B", "D"]);
    "tinykv".clone_into(&mut program.course);
    let runs = execute_runs(&mut Search::new(&program, None), 4, |_| 10);
    let order: Vec<u16> = runs.iter().map(|run| run.test).collect();
    assert_eq!(order, [2, 0, 3, 1]);
}

#[test]
fn slow_mit_tests_run_last() {
    let program = program_with_tests(&["TestFigure82C", "TestSnapshotBasic2D"]);
    let first = Search::new(&program, None).next_run();
    assert_eq!(first.map(|run| run.test), Some(1));
}

#[test]
fn half_of_the_tests_begin_with_delays() {
    let mut search = Search::new(&program_with_tests(&["A", "B"]), None);
    let runs = execute_runs(&mut search, 8, |_| 1);
    let delays = |runs: &[Schedule]| runs.iter().filter(|run| run.has_delays()).count();
    assert_eq!((delays(&runs[..2]), delays(&runs)), (1, 4));
    let mut numbers: Vec<u32> = runs.iter().map(|run| run.number).collect();
    numbers.sort_unstable();
    assert_eq!(numbers, [1, 1, 2, 2, 3, 3, 4, 4]);
}

#[test]
fn workers_get_different_runs() {
    let mut search = Search::new(&program_with_tests(&["A", "B"]), None);
    let runs: Vec<_> = (0..6).filter_map(|_| search.next_run()).collect();
    let mut different = runs.clone();
    different.sort_unstable();
    different.dedup();
    assert_eq!(different.len(), 6);
    search.requeue(runs[2]);
    assert_eq!(search.next_run(), Some(runs[2]));
}

#[test]
fn search_stops_after_planned_runs_and_can_be_extended() {
    let mut search = Search::new(&program_with_tests(&["A"]), None);
    execute_runs(&mut search, INITIAL_RUNS, |_| 1);
    assert_eq!(search.next_run(), None);
    search.extend(2);
    execute_runs(&mut search, 2, |_| 1);
    assert_eq!(search.next_run(), None);
    assert_eq!(search.progress().virtual_ms, u64::from(INITIAL_RUNS + 2) * 1_000);
}

#[test]
fn runs_with_same_cause_are_grouped() {
    let mut search = Search::new(&program_with_tests(&["A", "B"]), None);
    for _ in 0..8 {
        let schedule = search.next_run().expect("a run should be planned");
        let cause = match (schedule.test, schedule.number) {
            (0, 1) => Some(Cause::failed(None)),
            (_, 2..) => Some(panic_cause("index out of range")),
            _ => None,
        };
        search.record(make_result(schedule, cause), 10);
    }
    let bugs = &search.progress().bugs;
    assert_eq!(bugs.len(), 2);
    assert_eq!(bugs[1].tests.len(), 2);
    assert_eq!(bugs[1].tests[0].schedules, [2, 3, 4]);
}

#[test]
fn shortening_prefers_fewer_faults_then_less_time() {
    let mut search = Search::new(&program_with_tests(&["A", "B"]), None);
    search.set_planned_runs(4);
    let run_all = |search: &mut Search| {
        while let Some(schedule) = search.next_run() {
            assert!(!search.plan_shorter_runs(), "a run is still in progress");
            let (faults, ms) = match (schedule.test, schedule.number) {
                (0, _) => (2, 10),
                (_, 17) => (1, 400),
                _ => (1, 900),
            };
            let mut result = make_result(schedule, Some(panic_cause("x")));
            result.length = Length { faults, ms };
            search.record(result, 10);
        }
        search.progress().bugs[0].shortest.1
    };
    assert_eq!(run_all(&mut search), Schedule { test: 1, number: 2 });
    assert!(search.plan_shorter_runs() && search.progress().is_shortening);
    let shortest = run_all(&mut search);
    assert_eq!((shortest.test, shortest.number), (1, 17));
    assert!(!search.plan_shorter_runs() && !search.progress().is_shortening);
}

#[test]
fn new_build_reruns_failures_first() {
    let old = program_with_tests(&["A", "B"]);
    let mut search = Search::new(&old, None);
    for _ in 0..8 {
        let schedule = search.next_run().expect("a run should be planned");
        let fails = schedule == Schedule { test: 1, number: 3 };
        search.record(make_result(schedule, fails.then(|| panic_cause("x"))), 10);
    }
    let new = program_with_tests(&["B", "C"]);
    let mut next = Search::new(&new, Some((&old, &search)));
    let runs = execute_runs(&mut next, 6, |_| 10);
    assert_eq!(runs[0], Schedule { test: 0, number: 3 });
    let repeats = runs.iter().filter(|run| **run == runs[0]);
    assert_eq!(repeats.count(), 1);
}

#[test]
fn skipped_tests_neither_run_nor_count() {
    let mut search = Search::new(&program_with_tests(&["A", "B", "TestPowerFails"]), None);
    search.skip_tests([0].into());
    let runs = execute_runs(&mut search, INITIAL_RUNS, |_| 1);
    assert!(runs.iter().all(|run| run.test != 0));
    assert_eq!(search.progress().verdict(), Verdict::Passed);
    search.skip_tests([1, 2].into());
    assert_eq!(search.next_run().map(|run| run.test), Some(0));
    search.skip_tests([0, 1, 2].into());
    assert_eq!(search.next_run(), None);
}

#[test]
fn unfinished_first_run_does_not_attract_other_workers() {
    let mut search = Search::new(&program_with_tests(&["A", "B"]), None);
    let unfinished = search.next_run().expect("a run should be planned");
    let runs = execute_runs(&mut search, 20, |_| 100);
    assert!(runs.iter().all(|run| run.test != unfinished.test));
}

#[test]
fn slow_run_adds_worker_for_other_tests() {
    let mut search = Search::new(&program_with_tests(&["A", "B"]), None);
    let [slow, _, queued] = [(); 3].map(|()| search.next_run().expect("a run is planned"));
    search.requeue(queued);
    search.mark_slow(slow);
    assert_eq!((search.extra_workers(), queued.test), (1, slow.test));
    let runs = execute_runs(&mut search, 5, |_| FIRST_RUN_MS);
    assert!(runs.iter().all(|run| run.test != slow.test));
    search.record(make_result(slow, None), 1);
    assert_eq!(search.extra_workers(), 0);
    assert_eq!(search.next_run(), Some(queued));
}

fn inconclusive_result(schedule: Schedule) -> RunResult {
    RunResult { has_passed: false, ..make_result(schedule, None) }
}

#[test]
fn power_failure_test_waits_while_a_test_is_inconclusive() {
    let mut search = Search::new(&program_with_tests(&["TestBasic2B", "TestPowerFails"]), None);
    for _ in 0..4 {
        let schedule = search.next_run().expect("a run should be planned");
        assert_eq!(schedule.test, 0);
        search.record(inconclusive_result(schedule), 10);
    }
}

#[test]
fn test_that_does_not_pass_is_rerun_first_without_delays() {
    let failed: fn(Schedule) -> RunResult = |run| make_result(run, Some(panic_cause("x")));
    for result in [inconclusive_result, failed] {
        let mut search = Search::new(&program_with_tests(&["A", "B", "C"]), None);
        execute_runs(&mut search, 1, |_| 1);
        let delayed = search.next_run().expect("a run should be planned");
        search.record(result(delayed), 1_000);
        let runs = execute_runs(&mut search, 2, |_| 1);
        assert_eq!(runs[0], Schedule { test: 1, number: 1 });
        assert_eq!(runs[1].test, 2);
    }
}

#[test]
fn slow_test_gets_its_minimum_beside_a_trivial_one() {
    let program = program_with_tests(&["TestInitQuery", "TestUnreliable"]);
    let mut search = Search::new(&program, None);
    execute_runs(&mut search, INITIAL_RUNS, |run| [1, 60_000][usize::from(run.test)]);
    assert_eq!(search.next_run(), None);
    assert_eq!(search.progress().fewest_passes(), MIN_RUNS_PER_TEST);
    let note = search.progress().notes(&program).next().expect("an all-clear has a note");
    let note = trace_check::locale(i18n::Lang::En).translate(&note);
    assert!(note.contains("TestUnreliable passed the fewest schedules: 10."), "{note}");
}

#[test]
fn plan_grows_to_fit_the_minimum_unless_its_size_was_chosen() {
    let fewest_passes = |planned: Option<u32>| {
        let mut search = Search::new(&program_with_tests(&["A"; 100]), None);
        if let Some(runs) = planned {
            search.set_planned_runs(runs);
        }
        while let Some(run) = search.next_run() {
            search.record(make_result(run, None), u64::from(run.test));
        }
        search.progress().fewest_passes()
    };
    assert_eq!([None, Some(350)].map(fewest_passes), [MIN_RUNS_PER_TEST, 3]);
}

#[test]
fn test_that_fails_under_delays_gets_its_minimum_without_them() {
    let mut search = Search::new(&program_with_tests(&["A", "B"]), None);
    while let Some(run) = search.next_run() {
        let has_passed = run.test == 0 || !run.has_delays();
        let result = RunResult { has_passed, ..make_result(run, None) };
        search.record(result, [1, 60_000][usize::from(run.test)]);
    }
    assert_eq!(search.progress().fewest_passes(), MIN_RUNS_PER_TEST);
}

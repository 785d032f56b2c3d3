use frames::action::Action;
use i18n::Lang;
use types::{
    id::{RegionId, StoreId},
    scheduler::OperatorRequest,
};
use wasi_host::{End, Settings};

use super::*;
use crate::{Executor, Machine, RunResult, Search, ToRunner};

const MIT_TESTS: &str = r#""tests":["TestA2A","TestB2B","TestC2C","TestD2D"],"faults":true"#;

fn program(fields: &str) -> Program {
    let section = format!(r#"{{"kit":1,"go":"","folder":"raft","files":{{}},{fields}}}"#);
    Program::read(section.as_bytes()).expect("section should parse")
}

fn generated_parts(fields: &str) -> Vec<String> {
    let tests = program(fields).tests;
    let parts = tests.iter().filter_map(|test| test.strip_prefix(GENERATED_TEST_PREFIX));
    parts.map(str::to_owned).collect()
}

#[test]
fn only_started_parts_get_a_generated_test() {
    assert_eq!(generated_parts(MIT_TESTS), ["2A", "2B", "2C", "2D"]);
    let no_persistence = format!(r#"{MIT_TESTS},"skeleton":["C"]"#);
    assert_eq!(generated_parts(&no_persistence), ["2A", "2B"]);
    assert!(generated_parts(r#""tests":["TestA2A"]"#).is_empty());
    let old_edition = r#""tests":["TestInitialElection"],"faults":true"#;
    assert_eq!(generated_parts(old_edition), ["A", "B", "C"]);
    let tinykv = r#""course":"tinykv","faults":true,"tests":["TestA2B","TestB2C","TestC3B"]"#;
    assert_eq!(generated_parts(tinykv), ["2B", "2C", "3B"]);
    let no_members = format!(r#"{tinykv},"skeleton":["3A"]"#);
    assert_eq!(generated_parts(&no_members), ["2B", "2C"]);
}

#[test]
fn plans_stay_within_their_part() {
    let kind = |(_, action): (u64, Action)| match action {
        Action::Set { name, .. } if name == "reorder_permille" => Some("reorder"),
        Action::Set { name, .. } if name == plan::SNAPSHOT_INTERVAL => Some("snapshot"),
        Action::Set { name, .. } if name == plan::DROPPED_KIND => Some("drop"),
        Action::Admin { .. } => Some("snapshot"),
        Action::Crash { .. } => Some("crash"),
        Action::Submit { .. } => Some("request"),
        Action::Operator { .. } => Some("operator"),
        _ => None,
    };
    for (part, expected) in [
        (Part::Election, "reorder"),
        (Part::Log, "reorder request"),
        (Part::Persistence, "crash reorder request"),
        (Part::Snapshots, "crash reorder request snapshot"),
        (Part::TinykvStore, "crash request"),
        (Part::TinykvSnapshots, "crash drop request snapshot"),
        (Part::TinykvRegions, "crash drop operator request snapshot"),
    ] {
        let steps = (1..50).flat_map(|number| Plan::generate(part, number).steps);
        let kinds: std::collections::BTreeSet<&str> = steps.filter_map(kind).collect();
        assert_eq!(Vec::from_iter(kinds).join(" "), expected, "{part:?}");
    }
}

/// Servers that are led by S2. If `is_buggy`, they panic when S2 restarts after a command.
#[derive(Debug, Default)]
struct FakeCluster {
    is_buggy: bool,
    now_us: u64,
    orders: Vec<(u64, String)>,
    output: String,
    end: Option<End>,
}

impl Machine for FakeCluster {
    fn start(&mut self, settings: &Settings) {
        (self.now_us, self.orders, self.end) = (0, Vec::new(), None);
        let has_five = ("RAFTKIT_SERVERS".to_owned(), "5".to_owned());
        let size = if settings.environment.contains(&has_five) { 5 } else { 3 };
        let start = |id| format!(r#"{{"us":0,"start":{id},"incarnation":{},"of":{size}}}"#, id + 1);
        let leader = r#"{"us":0,"id":2,"incarnation":3,"term":0,"leads":true}"#.to_owned();
        self.output = Vec::from_iter((0..size).map(start).chain([leader])).join("\n") + "\n";
    }

    fn step(&mut self, us: u32) -> Option<End> {
        self.now_us += u64::from(us);
        self.end.clone()
    }

    fn send_orders(&mut self, lines: &str) -> Option<End> {
        let has_command = self.orders.iter().any(|(_, order)| order.starts_with("command"));
        if self.is_buggy && has_command && lines.contains("restart 2") {
            let steps = self.orders.len();
            let delay = format!(r#"{{"us":{},"delays":2,"what":"apply"}}"#, self.now_us + 500);
            self.output = format!("{delay}\npanic: lost the log after {steps} steps\n");
            self.end = Some(End::Exit(2));
        } else if lines.contains("finish") {
            self.output += "--- PASS: TestFaultPlan\n";
            self.end = Some(End::Exit(0));
        }
        self.orders.push((self.now_us, lines.to_owned()));
        None
    }

    fn now_us(&self) -> u64 {
        self.now_us
    }

    fn take_output(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.output).into_bytes()
    }
}

const PERSISTENCE_TEST: u16 = 6;

fn execute(machine: &mut FakeCluster, request: ToRunner) -> RunResult {
    let (program, on_progress) = (&program(MIT_TESTS), |_| {});
    Executor { machine, program, on_progress }.execute(request)
}

/// Runs 20 generated schedules of the persistence part.
fn search(is_buggy: bool, earlier: Option<&Search>) -> Search {
    let program = program(MIT_TESTS);
    let mut search = Search::new(&program, earlier.map(|search| (&program, search)));
    search.skip_tests((0..8).filter(|test| *test != PERSISTENCE_TEST).collect());
    search.set_planned_runs(20);
    let mut machine = FakeCluster { is_buggy, ..FakeCluster::default() };
    while let Some(schedule) = search.next_run() {
        let result = execute(&mut machine, search.request(schedule, false));
        search.record(result, 1);
    }
    search
}

#[test]
fn search_shrinks_each_bug_without_counting_a_run() {
    let search = search(true, None);
    let progress = search.progress();
    assert_eq!((progress.runs, progress.planned, progress.bugs.len()), (20, 20, 1));
    let story = progress.bugs[0].story().expect("the bug should be shrunk");
    let locale = trace_check::locale(Lang::En);
    let steps = Vec::from_iter(story.steps().map(|(_, step)| locale.translate(&step)));
    assert_eq!((steps.len(), story.plan.servers), (4, 3), "{steps:?}");
    assert!(steps.iter().any(|step| step.contains("apply channel of S2 is delayed")), "{steps:?}");
    let reason = progress.bugs[0].tests[0].reason.as_deref();
    assert_eq!(reason, Some("panic: lost the log after 2 steps"));
    assert!(steps.contains(&"S2 crashes.".to_owned()), "{steps:?}");
    let shown = search.request(progress.bugs[0].shortest.1, true);
    assert_eq!((shown.plan.as_ref(), shown.shrink), (Some(&story.plan), false));
}

#[test]
fn next_build_reruns_shrunk_plan_and_then_full_plan() {
    let old = search(true, None);
    let (program, bug) = (program(MIT_TESTS), &old.progress().bugs[0]);
    let mut new = Search::new(&program, Some((&program, &old)));
    let schedule = new.next_run().expect("a rerun should be planned");
    let rerun = |is_buggy| {
        let mut machine = FakeCluster { is_buggy, ..FakeCluster::default() };
        let result = execute(&mut machine, new.request(schedule, false));
        (result.has_passed, result.story.map(|story| story.plan))
    };
    assert_eq!(rerun(true), (false, bug.story().map(|story| story.plan.clone())));
    let full = Plan::generate(Part::Persistence, schedule.number);
    assert_eq!(rerun(false), (true, Some(full)));
    let fixed = search(false, Some(&old));
    let (progress, earlier) = (fixed.progress(), fixed.progress().earlier.iter().flatten());
    let statuses = Vec::from_iter(earlier.map(|bug| progress.status(bug)));
    assert!(matches!(statuses[..], [crate::BugStatus::Fixed(_)]), "{statuses:?}");
}

#[test]
fn every_step_of_a_plan_is_described() {
    for (part, number) in
        (1..30).flat_map(|number| [(Part::Snapshots, number), (Part::TinykvRegions, number)])
    {
        let plan = Plan::generate(part, number);
        let (steps, recovery_us) = (plan.steps.clone(), None);
        let story = Story { plan, steps, events: Vec::new(), recovery_us };
        assert_eq!(story.steps().count(), story.steps.len());
    }
}

/// Returns the commands for `steps`, in a cluster whose region 7 is on two of three stores.
fn orders_for_region(steps: Vec<(u64, Action)>) -> String {
    let mut driver =
        Driver::new(Plan { servers: 3, steps, ..Plan::generate(Part::TinykvRegions, 1) });
    let saved = |conf, stores| {
        let epoch = format!(r#""version":1,"conf":{conf},"removed":false"#);
        format!(r#"{{"us":0,"group":7,"region":1,{epoch},"stores":{stores}}}"#)
    };
    let start = r#"{"us":0,"group":7,"start":1,"incarnation":1,"of":3}"#.to_owned();
    let is_up = |store| format!(r#"{{"us":0,"store":{store},"up":true}}"#);
    // A lagging store saves an older configuration last.
    let lines = [start, saved(2, "[1,2]"), saved(1, "[1,2,3]")];
    for line in lines.into_iter().chain([1, 2, 3].map(is_up)) {
        driver.observe(&trace::Timed::parse(line.as_bytes()).expect("line should parse"));
    }
    let mut machine = FakeCluster::default();
    for _ in 0..50 {
        let us = driver.act(&mut machine);
        machine.step(us);
    }
    Vec::from_iter(machine.orders.into_iter().map(|(_, order)| order)).join("\n")
}

#[test]
fn membership_change_targets_server_on_which_it_has_effect() {
    let (region, store) = (RegionId::new(0), StoreId::new(2));
    let requests = [
        OperatorRequest::AddPeer { region, store },
        OperatorRequest::RemovePeer { region, store },
        OperatorRequest::RemovePeer { region, store: StoreId::new(3) },
    ];
    let steps = requests.map(|request| (0, Action::Operator { request }));
    let orders = orders_for_region(steps.into());
    let orders = orders.lines().filter_map(|order| order.strip_suffix("  "));
    assert_eq!(
        Vec::from_iter(orders),
        ["operation add 7 3", "operation remove 7 2", "operation remove 7 1"]
    );
}

#[test]
fn lost_server_never_restarts_and_blocks_membership_changes() {
    let (region, store) = (RegionId::new(0), StoreId::new(2));
    let (name, value) = (plan::LOST_SERVER.to_owned(), store.get());
    let request = OperatorRequest::RemovePeer { region, store };
    let steps = [
        Action::Crash { store },
        Action::Set { name, value },
        Action::Start { store },
        Action::Operator { request },
    ];
    let orders = orders_for_region(Vec::from(steps.map(|action| (0, action))));
    let verbs = ["crash 2", "restart", "operation", "finish"].map(|verb| orders.contains(verb));
    assert_eq!(verbs, [true, false, false, true], "{orders}");
}

//! Honest and forged links. The simulator makes them, and not the check's own host.

use cluster::{
    ClusterConfig, Conductor, ENGINE_VERSION, ExternalInput, MemoryHost, Position, RecordedInput,
    Recording, Server, replay,
};
use i18n::Lang;
use mutants::RULE_REGISTRIES;
use protocol::{
    link::fragment,
    submissions::{File, Report, Status, Task},
};
use scenario::{Changes, Line, Run, Scenario};
use submissions::{
    Ending, Exercise, Outcome, Played, Refusal, Submission, Unchecked, read_list, report,
};
use types::{action::Action, id::StoreId, io::Stop, permission::Permission, time::VirtualTime};

const WEEK: &str = r#"
settings = { stores = 3, seed = 7 }
goal = "leads(S2) or leads(S3); always up(S1)"
allow = "partition client"
before = ["campaign S1", "leads(S1)", "run 100.5 ms"]
after = ["run 300 ms", "pause S3", "for 20 ms: leads(S1)", "run 10 ms", "resume S3"]
"#;
const SOLUTION: [&str; 3] = ["run 20.25 ms", "partition S1 | S2 S3", "leads(S2|S3)"];
const OTHER_RUN: Outcome = Outcome::Refused(Refusal::OtherRun);
const OTHER_START: Outcome = Outcome::Refused(Refusal::OtherStart);

fn task(file: &str, goal: &str) -> Task {
    let (name, bytes) = ("week5.toml".to_owned(), file.into());
    Task {
        file: Some(File { name, bytes }),
        goal: goal.to_owned(),
        ..Task::default()
    }
}

fn embed(attributes: &str) -> Task {
    Task {
        embed: attributes.to_owned(),
        ..Task::default()
    }
}

fn go_on(run: &mut Run, lines: &[&str]) {
    for line in lines {
        let line = Line::try_from((*line).to_owned()).expect("a line");
        run.carry_out(&line).expect("it is possible");
    }
}

/// The run of a student who gets this file and does these lines.
fn student(file: &str, lines: &[&str]) -> Run {
    let scenario = Scenario::read("file", file).expect("a scenario");
    let settings = scenario.settings(&Changes::new()).expect("settings");
    let mut run = Run::new(settings, RULE_REGISTRIES);
    for line in &scenario.before {
        run.carry_out(line).expect("it is possible");
    }
    go_on(&mut run, lines);
    run
}

fn recorded(file: &str, lines: &[&str]) -> Recording {
    student(file, lines).recording().expect("a recording")
}

fn submission(name: &str, recording: &Recording) -> Submission {
    Submission {
        name: name.to_owned(),
        runs: vec![fragment(&recording.encode_link())],
    }
}

fn check(task: &Task, recording: &Recording) -> Outcome {
    let exercise = Exercise::open(task).expect("an exercise");
    exercise.check(&submission("Ada", recording), &|| false)
}

fn week(recording: &Recording) -> Outcome {
    check(&task(WEEK, ""), recording)
}

#[track_caller]
fn played(outcome: Outcome) -> Played {
    match outcome {
        Outcome::Played(played) => played,
        other => panic!("{other:?}"),
    }
}

#[track_caller]
fn forbidden(outcome: Outcome) -> (String, Permission) {
    match outcome {
        Outcome::Refused(Refusal::Forbidden {
            action, permission, ..
        }) => (action, permission),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_solution_counts_from_the_moment_that_it_reaches_the_goal() {
    let mut run = student(WEEK, &SOLUTION);
    let at = run.frame().now;
    let first = played(week(&run.recording().expect("a recording")));
    assert_eq!((&first.ending, first.at), (&Ending::Reached, at));
    assert_eq!(first.actions, ["partition S1 | S2 S3"]);
    go_on(&mut run, &["run 1 s", "heal", "run 1 s"]);
    assert_eq!(played(week(&run.recording().expect("a recording"))), first);
}

#[test]
fn a_run_without_the_goal_says_what_is_missing_or_what_broke() {
    let idle = played(week(&recorded(WEEK, &["put a = 1", "run 2 s"])));
    let missing = vec!["leads(S2) or leads(S3)".to_owned()];
    assert_eq!(idle.ending, Ending::Lacks(missing));
    assert_eq!(idle.leaders[0].0, StoreId::new(1));
    let mut lenient = task(WEEK, "");
    lenient.allow = "crash restart".to_owned();
    // No time passes while it is down.
    let lines = ["crash S1", "restart S1", "leads(S2|S3)"];
    let broke = played(check(&lenient, &recorded(WEEK, &lines)));
    assert_eq!(broke.ending, Ending::Broke(vec!["up(S1)".to_owned()]));
    assert_eq!(broke.actions, ["crash S1"]);
}

#[test]
fn a_duration_is_reached_between_two_events() {
    let mut run = student(WEEK, &["partition S1 | S2 S3"]);
    let due = run.frame().now.plus(50_000);
    go_on(&mut run, &["run 1 s"]);
    let goal = task(WEEK, "for 50 ms: partition(S1 | S2 S3)");
    let result = played(check(&goal, &run.recording().expect("a recording")));
    assert_eq!((result.ending, result.at), (Ending::Reached, due));
}

#[test]
fn single_steps_and_past_moments_can_be_submitted() {
    let mut run = student(WEEK, &SOLUTION[..2]);
    let begin = run.frame().now;
    // None of them ends a write. The simulator would record such a step unlike an embed.
    (0..7).for_each(|_| run.sim_mut().step());
    go_on(&mut run, &["put a = 1", "leads(S2|S3)"]);
    let reached = run.frame().now;
    go_on(&mut run, &["run 200 ms"]);
    let recording = run.recording().expect("a recording");
    let mut playback = replay::Playback::<Server>::new(recording, RULE_REGISTRIES);
    let moments = (begin.get()..reached.get() + 200_000).step_by(23_456);
    for at in moments.map(VirtualTime::new).chain([reached]) {
        playback.go(replay::Goal::Time(at)).expect("a moment");
        let result = played(week(&playback.excerpt().expect("a moment")));
        assert_eq!(result.ending == Ending::Reached, at >= reached, "{at}");
    }
    let early = replay::Goal::Time(VirtualTime::new(50_000));
    playback.go(early).expect("a moment");
    let early = week(&playback.excerpt().expect("a moment"));
    assert_eq!(early, Outcome::Refused(Refusal::EndsEarly));
}

/// Older embeds could take an action between the answers of a round.
#[test]
fn a_crash_in_the_middle_of_a_round_counts_before_and_after_the_answer() {
    const FILE: &str = "settings = { stores = 3 }";
    let store = StoreId::new(2);
    let crash = ExternalInput::Act(Action::Crash { store });
    let hashes = [
        vec![crash.clone()],
        vec![ExternalInput::AnswerCame(store), crash],
    ]
    .map(|inputs| {
        // In this round all stores start.
        let mut recording = recorded(FILE, &["up(S1 S2 S3)"]);
        let segment = &mut recording.segments[0];
        let (seq, now, closed) = (segment.end.seq, segment.end.now, false);
        let at = Position { seq, closed, now };
        let inputs = inputs.into_iter().map(|input| RecordedInput { at, input });
        segment.inputs.extend(inputs);
        segment.answers.clear();
        let mut playback = replay::Playback::<Server>::new(recording, RULE_REGISTRIES);
        playback.go(replay::Goal::End).expect("it replays");
        let link = playback.excerpt().expect("a moment");
        let result = played(check(&task(FILE, "down(S2)"), &link));
        assert_eq!(result.ending, Ending::Reached);
        link.segments[0].end.run_hash
    });
    assert_ne!(hashes[0], hashes[1]);
}

/// The link of an embed that fills S1's disk after `answers` answers of the first round, in which
/// every store writes. S1 then restarts from that disk.
fn filled_mid_round(file: &str, answers: usize) -> Recording {
    let scenario = Scenario::read("file", file).expect("a scenario");
    let settings = scenario.settings(&Changes::new()).expect("settings");
    let workload = None;
    let mut conductor = Conductor::create(ClusterConfig { settings, workload });
    let mut host = MemoryHost::<Server>::new(RULE_REGISTRIES);
    let next = |conductor: &mut Conductor| conductor.next(VirtualTime::new(1_000_000));
    host.open_round(&mut conductor, next);
    for _ in 0..answers {
        let (store, report) = host.next_report().expect("an answer");
        host.deliver(&mut conductor, store, report);
    }
    assert!(conductor.is_round_open());
    let store = StoreId::new(1);
    for action in [
        Action::FillDisk { store, full: true },
        Action::Crash { store },
        Action::Start { store },
        Action::FillDisk { store, full: false },
    ] {
        conductor.act(action).expect("a valid action");
        host.settle(&mut conductor);
        host.close_round(&mut conductor);
    }
    while host.open_round(&mut conductor, next) {
        host.close_round(&mut conductor);
    }
    Recording::decode(&conductor.take_chunk()).expect("a recording")
}

#[test]
fn disk_filled_mid_round_counts_before_and_after_the_write() {
    const FILE: &str = "settings = { stores = 3 }";
    let hashes = [0, 1].map(|answers| {
        let link = filled_mid_round(FILE, answers);
        played(check(&task(FILE, "regions = 99"), &link));
        link.segments[0].end.run_hash
    });
    assert_ne!(hashes[0], hashes[1]);
}

#[test]
fn loaded_cycle_cannot_restore_a_write_to_a_full_disk() {
    const FILE: &str = "settings = { stores = 3 }";
    // The write survives in this run. Claim that the disk was already full before the round.
    let mut forged = filled_mid_round(FILE, 1);
    let inputs = &mut forged.segments[0].inputs;
    let is_action = |it: &RecordedInput| matches!(it.input, ExternalInput::Act(_));
    let fill = inputs.iter().position(is_action).expect("an action");
    inputs[fill].at = inputs[fill - 1].at;
    assert_eq!(check(&task(FILE, "regions = 99"), &forged), OTHER_RUN);
}

#[test]
fn what_the_scenario_does_after_its_moment_is_not_the_students_doing() {
    let after = ["run 300.001 ms", "pause S3", "run 30 ms", "resume S3"];
    let result = played(week(&recorded(WEEK, &[&after[..], &SOLUTION].concat())));
    assert_eq!((result.ending, result.actions.len()), (Ending::Reached, 1));
    let pause = ("pause S3".to_owned(), Permission::Pause);
    let early = ["run 300 ms", "pause S3"];
    assert_eq!(forbidden(week(&recorded(WEEK, &early))), pause);
    let after_own_action = ["put a = 1", "run 300.001 ms", "pause S3"];
    assert_eq!(forbidden(week(&recorded(WEEK, &after_own_action))), pause);
    let short = ["run 300.001 ms", "pause S3", "run 29 ms", "resume S3"];
    assert_eq!(forbidden(week(&recorded(WEEK, &short))).0, "resume S3");
    let other = ["run 300.001 ms", "pause S2"];
    assert_eq!(forbidden(week(&recorded(WEEK, &other))).0, "pause S2");
}

#[test]
fn an_exercise_can_begin_at_another_moment_with_plain_settings_or_with_a_link() {
    let mut later = task(&WEEK.replace("for 20 ms: leads(S1)", "run 20 ms"), "");
    later.embed = "at=0.6".to_owned();
    let after = ["run 300.001 ms", "pause S3", "run 30 ms", "resume S3"];
    let lines = [&after[..], &["run 300 ms"], &SOLUTION].concat();
    assert_eq!(
        played(check(&later, &recorded(WEEK, &lines))).actions.len(),
        1
    );
    assert_eq!(check(&later, &recorded(WEEK, &SOLUTION)), OTHER_START);

    let plain = embed(
        r#"<script src="embed.js"></script>
        <raft-playground id=a stores="3" election-ticks='12' paused goal="leaders &gt;= 1" />"#,
    );
    let file = r#"settings = { stores = 3, election_ticks = 12, scheduler = "on" }"#;
    let result = played(check(&plain, &recorded(file, &["leaders = 1"])));
    assert_eq!(result.ending, Ending::Reached);

    let start = &submission("", &recorded(WEEK, &["crash S2", "run 1 s"])).runs[0];
    let linked = embed(&format!(
        "link='https://a.b/{start}' goal=up(S2) allow=restart"
    ));
    let lines = ["crash S2", "run 1 s", "restart S2", "up(S2)"];
    let result = played(check(&linked, &recorded(WEEK, &lines)));
    assert_eq!((result.ending, result.actions.len()), (Ending::Reached, 1));
    assert_eq!(check(&linked, &recorded(WEEK, &["run 2 s"])), OTHER_START);
}

#[test]
fn a_forbidden_action_counts_against_a_link_also_after_the_goal() {
    for (line, permission) in [
        ("campaign S2", Permission::Campaign),
        ("set election_ticks = 20", Permission::Settings),
        ("inject longer_log_wins into S2", Permission::Bugs),
    ] {
        let lines = [&SOLUTION[..], &[line]].concat();
        let found = forbidden(week(&recorded(WEEK, &lines)));
        assert_eq!(found, (line.to_owned(), permission));
    }
}

#[test]
fn another_start_does_not_count() {
    let seed = week(&recorded(&WEEK.replace("seed = 7", "seed = 8"), &SOLUTION));
    let (name, found, wanted) = ("seed", "8".to_owned(), "7".to_owned());
    let setting = Refusal::Setting {
        name,
        found,
        wanted,
    };
    assert_eq!(seed, Outcome::Refused(setting));
    for (honest, forged) in [
        ("\"campaign S1\", \"leads(S1)\"", "\"campaign S2\""),
        ("\"campaign S1\", \"leads(S1)\",", ""),
        ("\"campaign S1\"", "\"run 1 ms\", \"campaign S1\""),
        // An allowed action, but within the prepared part.
        ("\"leads(S1)\",", "\"leads(S1)\", \"put a = 1\","),
    ] {
        let file = WEEK.replace(honest, forged);
        assert_eq!(
            week(&recorded(&file, &["run 1 s"])),
            OTHER_START,
            "{forged}"
        );
    }
    let mut with_bug = recorded(WEEK, &SOLUTION);
    with_bug.segments[0].saved.stores[1].rules = Some("longer_log_wins".to_owned());
    assert_eq!(week(&with_bug), OTHER_START);
    let mut run = student(WEEK, &[]);
    run.sim_mut().reload();
    go_on(&mut run, &["leaders = 1"]);
    let mut reloaded = run.recording().expect("a recording");
    assert_eq!(week(&reloaded), OTHER_START);
    reloaded.segments.remove(0);
    assert_eq!(week(&reloaded), OTHER_START);
}

/// Each of these links replays without a complaint, and shows the goal.
#[test]
fn late_answers_dead_processes_and_a_clock_that_jumps_are_not_believed() {
    let replays = |forged: &Recording| replay::replay(forged).expect("the link opens");
    let mut run = student(WEEK, &[]);
    run.sim_mut().set_stuck(StoreId::new(1), true);
    go_on(&mut run, &["leads(S2|S3)"]);
    let late = run.recording().expect("a recording");
    replays(&late);
    assert_eq!(week(&late), OTHER_RUN);

    let mut jumps = recorded(WEEK, &SOLUTION[..2]);
    jumps.segments[0].end.now = VirtualTime::new(9_000_000);
    replays(&jumps);
    assert_eq!(check(&task(WEEK, "for 5 s: leads(S1)"), &jumps), OTHER_RUN);

    let mut died = recorded(WEEK, &SOLUTION[..2]);
    let at = died.segments[0].inputs.last().expect("an action").at;
    let message = String::new();
    let input = ExternalInput::Died(StoreId::new(1), Stop::Panic { message });
    died.segments[0].inputs.push(RecordedInput { at, input });
    replays(&died);
    let result = played(check(&task(WEEK, "down(S1)"), &died));
    assert_eq!(result.ending, Ending::Lacks(vec!["down(S1)".to_owned()]));
}

#[test]
fn a_forged_end_does_not_count_and_an_endless_run_is_not_played() {
    let forged = |forge: fn(&mut cluster::Segment)| {
        let mut recording = recorded(WEEK, &SOLUTION);
        forge(&mut recording.segments[0]);
        week(&recording)
    };
    assert_eq!(forged(|it| it.end.run_hash ^= 1), OTHER_RUN);
    assert_eq!(forged(|it| it.end.seq += 50), OTHER_RUN);
    assert_eq!(forged(|it| it.end.now = cluster::INSTANT_MAX), OTHER_RUN);
    assert_eq!(forged(|it| drop(it.inputs.pop())), OTHER_RUN);
    let too_long = Outcome::Unchecked(Unchecked::TooLong);
    assert_eq!(forged(|it| it.end.seq = 1 << 40), too_long);
    let flood = |it: &mut cluster::Segment| {
        let last = it.inputs.last().expect("an action").clone();
        it.inputs.resize(30_000, last);
    };
    assert_eq!(forged(flood), too_long);
    let newer = Outcome::Unchecked(Unchecked::OtherEngine(ENGINE_VERSION + 1));
    assert_eq!(forged(|it| it.engine_version += 1), newer);
    let exercise = Exercise::open(&task(WEEK, "")).expect("an exercise");
    let long = submission("", &recorded(WEEK, &["run 10 s"]));
    assert_eq!(exercise.check(&long, &|| true), too_long);
}

#[test]
fn an_engine_is_named_also_if_its_layout_is_unknown() {
    let mut recording = recorded(WEEK, &[]);
    recording.segments[0].engine_version = 300;
    let mut bytes = recording.encode();
    bytes[4] += 1;
    let exercise = Exercise::open(&task(WEEK, "")).expect("an exercise");
    let outcome = exercise.check(&read_list(&fragment(&bytes))[0], &|| false);
    assert_eq!(outcome, Outcome::Unchecked(Unchecked::OtherEngine(300)));
}

#[test]
fn a_mistake_in_the_exercise_is_named() {
    let lesson = include_str!("../../../../www/scenarios/lessons/three-of-five.toml");
    for (task, words) in [
        (embed("stores=3"), "no goal"),
        (embed("goal='leads('"), "the goal"),
        (embed("goal=whole allow=crush"), "crush"),
        (embed("goal=whole stors=3"), "stors"),
        (embed("goal=whole scenario=week5.toml"), "week5.toml"),
        (embed("goal=whole disks=real"), "real disks"),
        (embed("goal=whole scenario=minority at=soon"), "soon"),
        (task("\nbefore = [\"crush S1\"]", "whole"), "line 2"),
        (
            task("before = [\"down(S1) within 1 s\"]", "whole"),
            "line 1",
        ),
        (task(lesson, "whole"), "lesson"),
    ] {
        let error = Exercise::open(&task).expect_err(words).to_string();
        assert!(error.contains(words), "{error}");
    }
}

#[test]
fn a_list_is_read_as_spreadsheets_and_people_write_it() {
    let list = "\u{feff}Name,Link\r\nAda, https://a.b/?x=1,2#run=AA.\r\n\
        \"Doe, \"\"Jo\"\"\";https://a.b/#run=BB;late\n\n\
        Li\t李\tjavascript:alert(1)#run=CC\nhttps://a.b/#run=DD Bob\n\
        Eve,\"#run=EE\nAda,#run=FF\"\n\"Max: https://a.b/\n\n";
    let list = read_list(list);
    let found: Vec<(&str, String)> = list
        .iter()
        .map(|it| (&*it.name, it.runs.concat()))
        .collect();
    let wanted = [
        ("Ada", "#run=AA"),
        ("Doe, \"Jo\"", "#run=BB"),
        ("", ""),
        ("Li, 李", "#run=CC"),
        ("Bob", "#run=DD"),
        ("Eve", "#run=EE#run=FF"),
        ("\"Max", ""),
    ];
    assert_eq!(found, wanted.map(|(name, run)| (name, run.to_owned())));
}

#[test]
fn the_table_keeps_the_order_names_copies_and_has_no_formula() {
    let solved = submission("", &recorded(WEEK, &SOLUTION)).runs.remove(0);
    let longer = [&SOLUTION[..], &["run 1 s", "heal"]].concat();
    let copied = submission("", &recorded(WEEK, &longer)).runs.remove(0);
    let idle = submission("", &recorded(WEEK, &["run 1 s"])).runs.remove(0);
    let cut = &solved[..55];
    let list =
        format!("=1+1,{solved}\n\n\"a\tb\x1b\",{copied}\nIda,{idle}\nIvo,{idle}\nCut,{cut}\nNone");
    let exercise = Exercise::open(&task(WEEK, "")).expect("an exercise");
    let locale = report::locale(Lang::En);
    let row = |one: &Submission| report::row(one, &exercise.check(one, &|| false), &locale);
    let rows = read_list(&list).iter().map(row).collect();
    let Report {
        summary,
        rows,
        table,
        ..
    } = report::report(&exercise, rows, &locale);
    assert_eq!(summary, "2 of 6 reached the goal, 2 not checked");
    assert_eq!((rows[1].status, &rows[5].run), (Status::Empty, &None));
    let lines = table.lines().map(|line| line.split('\t').collect());
    let lines: Vec<Vec<&str>> = lines.collect();
    assert!(lines.iter().all(|cells| cells.len() == 4), "{table}");
    let column = |nth: usize| lines.iter().map(|cells| cells[nth]).collect::<Vec<_>>();
    let names = ["Name", "'=1+1", "", "a b", "Ida", "Ivo", "Cut", "None"];
    assert_eq!(column(0), names);
    assert_eq!(column(1)[1..5], ["Reached", "", "Reached", "Not reached"]);
    let stories = column(3);
    assert!(stories[1].contains("same moments as a b"), "{table}");
    assert!(stories[3].ends_with("same moments as =1+1."), "{table}");
    assert!(stories[5].ends_with("No actions."), "{table}");
    assert!(stories[6].contains("cut off after 50"), "{table}");
}

//! Plays lessons as the page does, on a live cluster at 60 frames per second.

// Unlike the library, tests may read files and print.
#![allow(clippy::disallowed_methods, clippy::print_stdout)]

use std::{fs, path::Path};

use frames::{ProcessStatus, action::Action};
use mutants::RULE_REGISTRIES;
use protocol::{
    ClusterName, DiskKind, FromConductor, RequestId, Run as Pace, ScriptFailure, ToConductor,
    lesson::{LessonView, Press, StepState, Task},
};
use scenario::{Run, Scenario, Script, ScriptStep};
use teach_worker::{LessonPlayer, Reaction};
use types::{id::StoreId, settings::Settings, store::Command};

/// Real time between two frames, in microseconds.
const FRAME_US: u64 = 16_667;
/// Maximum number of frames to wait for a single step (two minutes of real time).
const MAX_FRAMES: usize = 7_200;

/// A headless stand-in for the page: a cluster and a lesson player.
struct Page {
    player: LessonPlayer,
    run: Run,
    /// A script to run before the next frame.
    script: Option<Script>,
    /// How many actions the player has sent.
    action_count: usize,
    speed_permille: u64,
    is_running: bool,
    real_ms: u64,
    view: Option<LessonView>,
    failure: Option<String>,
}

impl Page {
    fn open(id: &str, step: usize) -> Self {
        Self::open_from_source(read_lesson(id), step)
    }

    fn open_from_source((file, text): (String, String), step: usize) -> Self {
        let (player, begin) =
            LessonPlayer::open(&file, &text, step).unwrap_or_else(|error| panic!("{error}"));
        let mut page = Self {
            player,
            run: Run::new(Settings::default(), RULE_REGISTRIES),
            script: None,
            action_count: 0,
            speed_permille: 1_000,
            is_running: false,
            real_ms: 0,
            view: None,
            failure: None,
        };
        page.apply_reactions(begin);
        page
    }

    fn on_message(&mut self, message: &FromConductor) {
        let reactions = self.player.on_message(message);
        self.apply_reactions(reactions);
    }

    fn press(&mut self, press: Press) {
        let reactions = self.player.press(press);
        self.apply_reactions(reactions);
    }

    fn apply_reactions(&mut self, reactions: Vec<Reaction>) {
        for reaction in reactions {
            match reaction {
                Reaction::Show(view) => self.view = Some(*view),
                Reaction::Fail(reason) => self.failure = Some(reason),
                Reaction::Send(message) => self.send(*message),
            }
        }
    }

    fn send(&mut self, message: ToConductor) {
        match message {
            ToConductor::Reset { settings, .. } => {
                self.run = Run::new(settings, RULE_REGISTRIES);
                (self.script, self.is_running) = (None, true);
                self.notify_opened();
            }
            ToConductor::Act { id, action } => {
                self.action_count += 1;
                self.act(id, action);
            }
            ToConductor::Run(Pace::Play) => self.is_running = true,
            ToConductor::Run(Pace::Speed(speed)) => self.speed_permille = speed.into(),
            ToConductor::Run(Pace::Pause) => self.is_running = false,
            ToConductor::Script { lines, .. } => {
                self.script = Some(Script::read(lines).expect("invalid script"));
            }
            other => panic!("unexpected message {other:?}"),
        }
    }

    fn notify_opened(&mut self) {
        self.on_message(&FromConductor::Opened {
            cluster: ClusterName::try_from("lesson".to_owned()).expect("invalid name"),
            resumed: false,
            disks: DiskKind::Simulated,
        });
    }

    fn run_script(&mut self, mut script: Script) -> anyhow::Result<()> {
        self.is_running = false;
        loop {
            let frame = self.run.frame();
            match script.next(&frame)? {
                ScriptStep::Act(actions) => {
                    for action in actions {
                        self.run.sim_mut().act(action)?;
                    }
                }
                ScriptStep::Advance(until) => drop(self.run.sim_mut().advance(until)),
                ScriptStep::End => return Ok(()),
            }
        }
    }

    /// Performs an action and notifies the player. The player attributes the action to the reader
    /// if `id` is outside its own range of request IDs.
    fn act(&mut self, id: RequestId, action: Action) {
        let result = self.run.sim_mut().act(action);
        self.on_message(&FromConductor::Acted { id, result });
    }

    fn view(&self) -> &LessonView {
        self.view.as_ref().expect("no view has been emitted yet")
    }

    /// Advances virtual time by one frame, unless paused.
    fn advance_time(&mut self) {
        if self.is_running {
            let passed = FRAME_US * self.speed_permille / 1_000;
            let sim = self.run.sim_mut();
            let until = sim.conductor().now().plus(passed);
            sim.run_until(until);
        }
    }

    fn deliver_frame(&mut self) {
        if let Some(script) = self.script.take() {
            let result =
                self.run_script(script).map_err(|error| ScriptFailure::Line(error.to_string()));
            self.on_message(&FromConductor::Scripted(result.map(|()| false)));
        }
        let mut frame = self.run.frame();
        frame.pace.running = self.is_running;
        self.real_ms += FRAME_US / 1_000;
        frame.pace.real_ms = self.real_ms;
        self.on_message(&FromConductor::Frame(Box::new(frame)));
        self.advance_time();
    }

    /// Delivers frames until `predicate` returns `true`.
    fn wait_until(&mut self, predicate: impl Fn(&LessonView) -> bool) {
        for _ in 0..MAX_FRAMES {
            if predicate(self.view()) {
                return;
            }
            self.deliver_frame();
        }
        let LessonView { step, state, .. } = self.view();
        let (step, state) = (*step, *state);
        let frame = self.run.frame();
        let (operations, stores) = (&frame.operations, &frame.stores);
        panic!("timed out at step {step}, {state:?}, {operations:?}, {stores:#?}");
    }

    fn wait_for_step(&mut self, step: usize) {
        self.wait_until(|view| view.step == step && view.state != StepState::Preparing);
        assert!(!has_step_timed_out(self.view()), "step {step} cannot be reached");
    }
}

const fn has_step_timed_out(view: &LessonView) -> bool {
    matches!(view.state, StepState::Open { is_late: true, .. })
}

fn read_lesson(id: &str) -> (String, String) {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../www/scenarios/lessons");
    let file = dir.join(format!("{id}.toml"));
    let text = fs::read_to_string(&file).unwrap_or_else(|error| panic!("{file:?}: {error}"));
    (id.to_owned(), text)
}

fn lesson_ids() -> Vec<String> {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../www/scenarios/lessons");
    let entries = fs::read_dir(dir).expect("failed to list the lessons");
    let names = entries.map(|entry| entry.expect("failed to read a directory entry").file_name());
    let names = names.map(|name| name.to_string_lossy().into_owned());
    names.filter_map(|name| name.strip_suffix(".toml").map(str::to_owned)).collect()
}

#[test]
fn every_lesson_plays_to_completion() {
    for id in lesson_ids() {
        println!("{id}");
        let mut page = Page::open(&id, 0);
        for step in 0..page.view().steps {
            page.wait_for_step(step);
            println!("  {step}: {:?}", page.view().state);
            let press = match page.view().state {
                StepState::Open { .. } => Press::DoIt,
                _ => Press::Next,
            };
            page.press(press);
            // A step that precedes a cluster restart waits for the reader to see the result.
            page.wait_until(|view| view.step != step || view.state == StepState::Reading);
            if page.view().step == step && step + 1 < page.view().steps {
                page.press(Press::Next);
            }
        }
    }
}

#[test]
fn every_lesson_completes_one_task_at_a_time() {
    for id in lesson_ids() {
        let mut page = Page::open(&id, 0);
        for step in 0..page.view().steps - 1 {
            println!("{id} {step}");
            page.wait_for_step(step);
            let is_over = |view: &LessonView| view.step != step || view.state == StepState::Reading;
            while !is_over(page.view()) {
                page.press(Press::Task(page.view().tasks_done));
                page.wait_until(|view| is_over(view) || view.is_task_ready);
            }
            if page.view().step == step {
                page.press(Press::Next);
            }
        }
    }
}

#[test]
fn cluster_pauses_between_tasks() {
    let mut page = Page::open("majority-quorum", 3);
    page.wait_for_step(3);
    let tasks = &page.view().tasks;
    assert!(matches!(tasks[..], [Task::Crash(_), Task::Submit { .. }]), "{tasks:?}");
    page.press(Press::Task(0));
    page.wait_until(|view| view.is_task_ready);
    assert_eq!((page.view().tasks_done, page.action_count), (1, 1));
    assert!(!page.is_running);
}

#[test]
fn repeated_press_does_not_perform_the_next_task() {
    let mut page = Page::open("majority-quorum", 3);
    page.wait_for_step(3);
    for _ in 0..2 {
        page.press(Press::Task(0));
        page.wait_until(|view| view.is_task_ready);
    }
    assert_eq!((page.view().tasks_done, page.action_count), (1, 1));
}

#[test]
fn reader_can_finish_remaining_tasks_by_hand() {
    let mut page = Page::open("majority-quorum", 3);
    page.wait_for_step(3);
    page.press(Press::Task(0));
    page.wait_until(|view| view.is_task_ready);
    page.act(1, Action::Submit { command: Command::put("drink", "juice"), via: None });
    assert!(!page.view().is_task_ready);
    page.wait_for_step(4);
}

#[test]
fn steps_inside_follow_the_lessons_action_and_not_the_readers() {
    let mut page = Page::open("inside-write", 1);
    page.wait_for_step(1);
    page.act(1, Action::Submit { command: Command::put("y", "2"), via: None });
    page.press(Press::Next);
    page.wait_for_step(2);
    let latest = page.run.frame().operations.pop().expect("the lesson has written a value");
    assert_eq!(latest.command, Command::put("x", "1"));
}

#[test]
fn every_step_can_be_skipped_or_opened_directly() {
    for id in lesson_ids() {
        println!("{id}");
        let mut page = Page::open(&id, 0);
        let steps = page.view().steps;
        for step in 0..steps {
            page.wait_for_step(step);
            page.press(Press::Next);
        }
        for step in 0..steps {
            let mut page = Page::open(&id, step);
            page.wait_for_step(step);
            println!("  step {step} is ready after {} ms", page.real_ms);
        }
    }
}

#[test]
fn manual_action_completes_step() {
    let mut page = Page::open("partition", 0);
    page.wait_for_step(0);
    assert!(!page.is_running, "the cluster should be paused while the user reads");
    let ids = |ids: &[u64]| ids.iter().copied().map(StoreId::new).collect();
    page.act(1, Action::Partition { groups: vec![ids(&[5, 3, 4]), ids(&[2, 1])] });
    page.wait_for_step(1);
}

#[test]
fn stuck_step_times_out_and_can_be_retried() {
    let mut page = Page::open("majority-quorum", 0);
    page.wait_for_step(0);
    let store = StoreId::new(1);
    page.act(1, Action::Crash { store });
    (page.speed_permille, page.is_running) = (10_000, true);
    page.wait_until(has_step_timed_out);
    page.press(Press::Go(0));
    page.wait_for_step(0);
    page.press(Press::DoIt);
    page.wait_for_step(1);
}

#[test]
fn step_times_out_promptly_after_wrong_actions() {
    let mut page = Page::open("majority-quorum", 3);
    page.wait_for_step(3);
    let acted_ms = page.real_ms;
    // The step requires crashing S3 first.
    let command = Command::put("drink", "juice");
    page.act(1, Action::Submit { command, via: None });
    for _ in 0..240 {
        page.deliver_frame();
    }
    let store = StoreId::new(3);
    page.act(2, Action::Crash { store });
    page.wait_until(has_step_timed_out);
    let waited_ms = page.real_ms - acted_ms;
    assert!(waited_ms < 25_000, "{waited_ms} ms");
}

#[test]
fn reader_action_during_setup_restarts_setup_script() {
    let mut page = Page::open("majority-quorum", 4);
    assert_eq!(page.view().state, StepState::Preparing);
    let store = StoreId::new(1);
    page.act(1, Action::Crash { store });
    assert_eq!(page.view().state, StepState::Preparing);
    page.wait_for_step(4);
}

#[test]
fn skipping_step_cancels_pending_actions() {
    let mut page = Page::open("partition", 2);
    page.wait_for_step(2);
    page.press(Press::DoIt);
    page.deliver_frame();
    assert_eq!(page.action_count, 0, "no action should be sent before a leader exists");
    page.press(Press::Next);
    page.wait_for_step(3);
    (page.speed_permille, page.is_running) = (1_000, true);
    for _ in 0..120 {
        page.deliver_frame();
    }
    assert_eq!(page.action_count, 0);
}

#[test]
fn skip_runs_step_even_after_reader_action() {
    let mut page = Page::open("partition", 0);
    page.wait_for_step(0);
    page.press(Press::Next);
    let store = StoreId::new(5);
    page.act(1, Action::Crash { store });
    page.wait_for_step(1);
    let frame = page.run.frame();
    assert_eq!(frame.cut.len(), 2, "the skipped step should partition the network");
    assert!(frame.stores.iter().all(|store| store.status == ProcessStatus::Up));
}

#[test]
fn step_restarts_after_external_cluster_reset() {
    let mut page = Page::open("majority-quorum", 3);
    page.wait_for_step(3);
    page.run = Run::new(Settings::default(), RULE_REGISTRIES);
    page.notify_opened();
    assert_eq!(page.view().state, StepState::Preparing);
    page.wait_for_step(3);
}

#[test]
fn failing_script_is_reported_and_can_be_retried() {
    let (file, text) = read_lesson("majority-quorum");
    let never = text.replacen("\"leads(S1)\"", "\"leads(S2)\"", 1);
    assert_ne!(text, never);
    let mut page = Page::open_from_source((file, never), 0);
    page.wait_until(has_step_timed_out);
    let failure = page.failure.take().expect("the failure should be reported");
    assert!(failure.contains("leads(S2)"), "{failure}");
    page.press(Press::Go(0));
    assert_eq!(page.view().state, StepState::Preparing);
    page.wait_until(has_step_timed_out);
}

#[test]
fn answer_stays_visible_for_two_steps_after_question() {
    let mut page = Page::open("majority-quorum", 2);
    page.wait_for_step(2);
    page.press(Press::Answer(1));
    for step in 2..6 {
        page.wait_for_step(step);
        let prediction = page.view().prediction.as_ref();
        assert_eq!(prediction.is_some(), step < 5, "{step}");
        page.press(Press::Next);
    }
}

#[test]
fn open_rejects_scenarios_and_missing_files() {
    assert!(Scenario::read("a scenario", "before = []").is_ok());
    let error =
        LessonPlayer::open("a scenario", "before = []", 0).expect_err("a scenario is not a lesson");
    assert!(error.to_string().contains("not a lesson"), "{error}");
    for answer in ["", "<!doctype html><title>Not found</title>"] {
        let error = LessonPlayer::open("lessons/three-of-six.toml", answer, 0);
        let error = error.expect_err("the lesson should not exist").to_string();
        let expected = r#"lesson "three-of-six" does not exist"#;
        assert!(error.starts_with(expected), "{error}");
    }
}

//! Plays lessons as the page does, on a live cluster at 60 frames per second.

// Unlike the library, tests may read files and print.
#![allow(clippy::disallowed_methods, clippy::print_stdout)]

use std::{fs, path::Path};

use mutants::RULE_REGISTRIES;
use protocol::{
    AskId, ClusterName, DiskKind, FromConductor, Run as Pace, ToConductor,
    lesson::{LessonView, Press, StepState},
};
use scenario::{LessonPlayer, Reaction, Run, Scenario, Script, Todo};
use types::{action::Action, frame::Life, id::StoreId, settings::Settings, store::Command};

/// Real time between two frames, in microseconds.
const FRAME_US: u64 = 16_667;
/// Frame limit for a single step (two minutes).
const FRAMES_MAX: usize = 7_200;

/// A headless stand-in for the page: a cluster and a lesson player.
struct Page {
    player: LessonPlayer,
    run: Run,
    /// A script to run before the next frame.
    script: Option<Script>,
    /// How many actions the player has sent.
    acts: usize,
    speed_permille: u64,
    is_running: bool,
    real_ms: u64,
    view: Option<LessonView>,
    refusal: Option<String>,
}

impl Page {
    fn open(id: &str, step: usize) -> Self {
        Self::open_text(lesson(id), step)
    }

    fn open_text((file, text): (String, String), step: usize) -> Self {
        let (player, begin) =
            LessonPlayer::open(&file, &text, step).unwrap_or_else(|error| panic!("{error}"));
        let mut page = Self {
            player,
            run: Run::new(Settings::default(), RULE_REGISTRIES),
            script: None,
            acts: 0,
            speed_permille: 1_000,
            is_running: false,
            real_ms: 0,
            view: None,
            refusal: None,
        };
        page.carry_out(begin);
        page
    }

    fn on_message(&mut self, message: &FromConductor) {
        let follows = self.player.on_message(message);
        self.carry_out(follows);
    }

    fn press(&mut self, press: Press) {
        let follows = self.player.press(press);
        self.carry_out(follows);
    }

    fn carry_out(&mut self, reactions: Vec<Reaction>) {
        for reaction in reactions {
            match reaction {
                Reaction::Show(view) => self.view = Some(*view),
                Reaction::Refuse(reason) => self.refusal = Some(reason),
                Reaction::Tell(message) => self.send(*message),
            }
        }
    }

    fn send(&mut self, message: ToConductor) {
        match message {
            ToConductor::Renew { settings, .. } => {
                self.run = Run::new(settings, RULE_REGISTRIES);
                (self.script, self.is_running) = (None, true);
                self.opened();
            }
            ToConductor::Act { ask, action } => {
                self.acts += 1;
                self.act(ask, action);
            }
            ToConductor::Run(Pace::Play) => self.is_running = true,
            ToConductor::Run(Pace::Speed(speed)) => self.speed_permille = speed.into(),
            ToConductor::Run(Pace::Pause) => self.is_running = false,
            ToConductor::Script { lines, .. } => {
                self.script = Some(Script::read(lines).expect("readable lines"));
            }
            other => panic!("no lesson needs {other:?}"),
        }
    }

    fn opened(&mut self) {
        self.on_message(&FromConductor::Opened {
            cluster: ClusterName::try_from("lesson".to_owned()).expect("a name"),
            resumed: false,
            disks: DiskKind::Simulated,
        });
    }

    fn carry_out_script(&mut self, mut script: Script) -> Result<(), String> {
        self.is_running = false;
        loop {
            let frame = self.run.frame();
            match script.next(&frame)? {
                Todo::Act(actions) => {
                    for action in actions {
                        let acted = self.run.sim_mut().act(action);
                        acted.map_err(|misuse| misuse.to_string())?;
                    }
                }
                Todo::Pass(until) => drop(self.run.sim_mut().advance(until)),
                Todo::End => return Ok(()),
            }
        }
    }

    /// Performs an action. The reader's actions use small `ask` IDs.
    fn act(&mut self, ask: AskId, action: Action) {
        let result = self.run.sim_mut().act(action);
        self.on_message(&FromConductor::Acted { ask, result });
    }

    fn view(&self) -> &LessonView {
        self.view
            .as_ref()
            .expect("the player shows something first")
    }

    /// Advances virtual time by one frame, unless paused.
    fn pass(&mut self) {
        if self.is_running {
            let passed = FRAME_US * self.speed_permille / 1_000;
            let sim = self.run.sim_mut();
            let until = sim.conductor().now().plus(passed);
            sim.run_until(until);
        }
    }

    fn show_frame(&mut self) {
        if let Some(script) = self.script.take() {
            let result = self.carry_out_script(script);
            self.on_message(&FromConductor::Scripted(result.map(|()| false)));
        }
        let mut frame = self.run.frame();
        frame.pace.running = self.is_running;
        self.real_ms += FRAME_US / 1_000;
        frame.pace.real_ms = self.real_ms;
        self.on_message(&FromConductor::Frame(Box::new(frame)));
        self.pass();
    }

    /// Delivers frames until `wanted` returns `true`.
    fn wait(&mut self, wanted: impl Fn(&LessonView) -> bool) {
        for _ in 0..FRAMES_MAX {
            if wanted(self.view()) {
                return;
            }
            self.show_frame();
        }
        let LessonView { step, state, .. } = self.view();
        let (step, state) = (*step, *state);
        let frame = self.run.frame();
        let (operations, stores) = (&frame.operations, &frame.stores);
        panic!("in vain: step {step}, {state:?}, {operations:?}, {stores:#?}");
    }

    fn is_ready(&mut self, step: usize) {
        self.wait(|view| view.step == step && view.state != StepState::Preparing);
        assert!(!is_late(self.view()), "step {step} cannot be reached");
    }
}

const fn is_late(view: &LessonView) -> bool {
    matches!(view.state, StepState::Open { is_late: true, .. })
}

fn lesson(id: &str) -> (String, String) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../www/scenarios/lessons");
    let file = folder.join(format!("{id}.toml"));
    let text = fs::read_to_string(&file).unwrap_or_else(|error| panic!("{file:?}: {error}"));
    (id.to_owned(), text)
}

fn lessons() -> Vec<String> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../www/scenarios/lessons");
    let entries = fs::read_dir(folder).expect("the lessons");
    let names = entries.map(|entry| entry.expect("an entry").file_name());
    let names = names.map(|name| name.to_string_lossy().into_owned());
    names
        .filter_map(|name| name.strip_suffix(".toml").map(str::to_owned))
        .collect()
}

#[test]
fn every_lesson_plays_to_completion() {
    for id in lessons() {
        println!("{id}");
        let mut page = Page::open(&id, 0);
        for step in 0..page.view().steps {
            page.is_ready(step);
            println!("  {step}: {:?}", page.view().state);
            let press = match page.view().state {
                StepState::Open { .. } => Press::DoIt,
                _ => Press::Next,
            };
            page.press(press);
            // A step that precedes a cluster restart waits for the reader to see the result.
            page.wait(|view| view.step != step || view.state == StepState::Reading);
            if page.view().step == step && step + 1 < page.view().steps {
                page.press(Press::Next);
            }
        }
    }
}

#[test]
fn automatic_actions_are_listed_until_next_step_ends() {
    let mut page = Page::open("three-of-five", 3);
    page.is_ready(3);
    page.press(Press::DoIt);
    page.is_ready(4);
    let done = &page.view().done;
    assert!(
        matches!(done[..], [Action::Crash { .. }, Action::Submit { .. }]),
        "{done:?}"
    );
    page.press(Press::Next);
    page.is_ready(5);
    assert_eq!(page.view().done, []);
}

#[test]
fn every_step_can_be_skipped_or_opened_directly() {
    for id in lessons() {
        println!("{id}");
        let mut page = Page::open(&id, 0);
        let steps = page.view().steps;
        for step in 0..steps {
            page.is_ready(step);
            page.press(Press::Next);
        }
        for step in 0..steps {
            let mut page = Page::open(&id, step);
            page.is_ready(step);
            println!("  step {step} is ready after {} ms", page.real_ms);
        }
    }
}

#[test]
fn manual_action_completes_step() {
    let mut page = Page::open("partition", 0);
    page.is_ready(0);
    assert!(!page.is_running, "nobody reads against the clock");
    let ids = |ids: &[u64]| ids.iter().copied().map(StoreId::new).collect();
    page.act(
        1,
        Action::Partition {
            groups: vec![ids(&[5, 3, 4]), ids(&[2, 1])],
        },
    );
    page.is_ready(1);
}

#[test]
fn stuck_step_times_out_and_can_be_retried() {
    let mut page = Page::open("three-of-five", 0);
    page.is_ready(0);
    let store = StoreId::new(1);
    page.act(1, Action::Crash { store });
    (page.speed_permille, page.is_running) = (10_000, true);
    page.wait(is_late);
    page.press(Press::Go(0));
    page.is_ready(0);
    page.press(Press::DoIt);
    page.is_ready(1);
}

#[test]
fn wrong_actions_time_out_promptly() {
    let mut page = Page::open("three-of-five", 3);
    page.is_ready(3);
    let acted_ms = page.real_ms;
    // The step requires crashing S3 first.
    let command = Command::put("drink", "juice");
    page.act(1, Action::Submit { command, via: None });
    for _ in 0..240 {
        page.show_frame();
    }
    let store = StoreId::new(3);
    page.act(2, Action::Crash { store });
    page.wait(is_late);
    let waited_ms = page.real_ms - acted_ms;
    assert!(waited_ms < 25_000, "{waited_ms} ms");
}

#[test]
fn action_during_setup_restarts_setup() {
    let mut page = Page::open("three-of-five", 4);
    assert_eq!(page.view().state, StepState::Preparing);
    let store = StoreId::new(1);
    page.act(1, Action::Crash { store });
    assert_eq!(page.view().state, StepState::Preparing);
    page.is_ready(4);
}

#[test]
fn skipping_step_cancels_pending_actions() {
    let mut page = Page::open("partition", 2);
    page.is_ready(2);
    page.press(Press::DoIt);
    page.show_frame();
    assert_eq!(page.acts, 0, "it waits for a leader");
    page.press(Press::Next);
    page.is_ready(3);
    (page.speed_permille, page.is_running) = (1_000, true);
    for _ in 0..120 {
        page.show_frame();
    }
    assert_eq!(page.acts, 0);
}

#[test]
fn action_during_skip_still_applies_skipped_step() {
    let mut page = Page::open("partition", 0);
    page.is_ready(0);
    page.press(Press::Next);
    let store = StoreId::new(5);
    page.act(1, Action::Crash { store });
    page.is_ready(1);
    let frame = page.run.frame();
    assert_eq!(frame.cut.len(), 2, "the step is a partition");
    assert!(frame.stores.iter().all(|store| store.life == Life::Up));
}

#[test]
fn step_restarts_after_external_cluster_reset() {
    let mut page = Page::open("three-of-five", 3);
    page.is_ready(3);
    page.run = Run::new(Settings::default(), RULE_REGISTRIES);
    page.opened();
    assert_eq!(page.view().state, StepState::Preparing);
    page.is_ready(3);
}

#[test]
fn failing_script_is_reported_and_can_be_retried() {
    let (file, text) = lesson("three-of-five");
    let never = text.replacen("\"leads(S1)\"", "\"leads(S2)\"", 1);
    assert_ne!(text, never);
    let mut page = Page::open_text((file, never), 0);
    page.wait(is_late);
    let refusal = page.refusal.take().expect("the line is named");
    assert!(refusal.contains("leads(S2)"), "{refusal}");
    page.press(Press::Go(0));
    assert_eq!(page.view().state, StepState::Preparing);
    page.wait(is_late);
}

#[test]
fn prediction_is_shown_for_two_more_steps() {
    let mut page = Page::open("three-of-five", 2);
    page.is_ready(2);
    page.press(Press::Answer(1));
    for step in 2..6 {
        page.is_ready(step);
        let prediction = page.view().prediction.as_ref();
        assert_eq!(prediction.is_some(), step < 5, "{step}");
        page.press(Press::Next);
    }
}

#[test]
fn open_rejects_scenes_and_missing_files() {
    assert!(Scenario::read("a scene", "before = []").is_ok());
    let refused = LessonPlayer::open("a scene", "before = []", 0).expect_err("it has no steps");
    assert!(refused.to_string().contains("not a lesson"), "{refused}");
    for answer in ["", "<!doctype html><title>Not found</title>"] {
        let refused = LessonPlayer::open("lessons/three-of-six.toml", answer, 0);
        let refused = refused.expect_err("no lesson has this name").to_string();
        let wanted = r#"lesson "three-of-six" does not exist"#;
        assert!(refused.starts_with(wanted), "{refused}");
    }
}

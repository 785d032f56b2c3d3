//! The stages of a run: the positions that *Back* and *Next* move between.

use frames::steps::Step;
use i18n::message;
use protocol::{
    Goal,
    course::{CourseRun, CourseTest},
    figure::{FigureStage, FigureStages, Panel},
    lesson::{CorrectRun, Text},
};
use types::{
    id::{RegionId, StoreId},
    time::VirtualTime,
};

use crate::{
    run::{Player, Session, SessionChange, history::History, player::Cursor},
    text::Message,
};

/// The least and the most time that *Play* gives a stage to be read, in real milliseconds.
const MIN_READING_MS: f64 = 3_000.0;
const MAX_READING_MS: f64 = 12_000.0;

/// The time to read one English word and find its subject on the stage, in real milliseconds.
const MS_PER_WORD: f64 = 350.0;

/// A position in a run, with what to say and to show there.
#[derive(Debug, Clone, PartialEq)]
pub struct Stage {
    pub(crate) at: VirtualTime,
    /// The exact position. Several stages can have the same one.
    pub(crate) goal: Goal,
    /// `None` leaves the caption to the narrator.
    pub(crate) text: Option<StageText>,
    pub(crate) store: Option<StoreId>,
    pub(crate) region: Option<RegionId>,
    pub(crate) panel: Option<Panel>,
}

#[derive(Debug, Clone, PartialEq)]
pub enum StageText {
    /// An author's caption, with the letter that the stage has in a printed figure.
    Authored { label: Option<String>, caption: Text },
    /// A step of an operation, or of the replay of a challenge.
    Step { title: Message, note: Option<Message> },
}

/// Where the displayed moment lies among the stages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StagePosition {
    /// The index of the stage that the run is at or is moving toward.
    pub current: Option<usize>,
    pub count: usize,
    pub has_previous: bool,
    pub has_next: bool,
}

impl Stage {
    const fn new(at: VirtualTime) -> Self {
        Self { at, goal: Goal::Time(at), text: None, store: None, region: None, panel: None }
    }

    pub(crate) fn of_step(step: &Step, region: RegionId, text: StageText) -> Self {
        let moment = step.moment;
        Self {
            at: moment.shown_at.unwrap_or(moment.at),
            goal: Goal::Step(moment),
            text: Some(text),
            store: step.store,
            region: Some(region),
            panel: None,
        }
    }

    pub(super) fn all_of_figure(stages: &FigureStages) -> Vec<Self> {
        stages
            .all
            .iter()
            .zip(&stages.times)
            .map(|(stage, at)| Self {
                text: StageText::of_figure(stage),
                store: stage.store,
                panel: stage.panel,
                ..Self::new(*at)
            })
            .collect()
    }

    /// A stage at the end of each step that the test has reached.
    pub(super) fn all_of_test(test: &CourseTest, run: &CourseRun, end: VirtualTime) -> Vec<Self> {
        // The next step's actions happen at its start, and seeking to that time would include them.
        let ends = run.step_starts.iter().skip(1).map(|start| start.prev()).chain([end]);
        test.steps
            .iter()
            .zip(ends)
            .map(|(step, at)| {
                let text = StageText::Authored { label: None, caption: step.text.clone() };
                Self { text: Some(text), ..Self::new(at) }
            })
            .collect()
    }

    /// The start of the user's moves, the moment at which the restored rule acts, and the end.
    pub(super) fn all_of_correct_run(run: &CorrectRun, end: VirtualTime) -> Vec<Self> {
        let titled =
            |at, title| Self { text: Some(StageText::Step { title, note: None }), ..Self::new(at) };
        let mut stages = vec![titled(run.start, message!("challenge-stage-start"))];
        if let Some(moment) = run.rule_moment {
            let title = message!("challenge-stage-rule", store = moment.store.to_string());
            stages.retain(|start| start.at < moment.at);
            stages.push(Self { store: Some(moment.store), ..titled(moment.at, title) });
        }
        stages.push(titled(end, message!("challenge-stage-end")));
        stages
    }

    /// A stage for each important event of a run that has no author, and one for its end.
    pub(super) fn all_of_history(history: &History, end: VirtualTime) -> Vec<Self> {
        let mut times: Vec<_> = history.headlines().map(|line| line.at).chain([end]).collect();
        times.sort();
        times.dedup();
        times.into_iter().map(Self::new).collect()
    }

    /// How long *Play* stays at the stage, in real milliseconds.
    pub(super) fn reading_ms(&self) -> f64 {
        match &self.text {
            None => 0.0,
            Some(StageText::Step { note: None, .. }) => MIN_READING_MS,
            Some(StageText::Step { note: Some(_), .. }) => 2.0 * MIN_READING_MS,
            Some(StageText::Authored { caption, .. }) => {
                // An untranslated caption can be Chinese, with about two characters per word.
                let is_chinese = |ch: &char| matches!(ch, '\u{4e00}'..='\u{9fff}');
                let chinese_words = caption.en.chars().filter(is_chinese).count() / 2;
                let words = (caption.en.split_whitespace().count() + chinese_words) as f64;
                (words * MS_PER_WORD).clamp(MIN_READING_MS, MAX_READING_MS)
            }
        }
    }
}

impl StageText {
    pub(super) fn of_figure(stage: &FigureStage) -> Option<Self> {
        let text = Self::Authored { label: stage.label.clone(), caption: stage.caption.clone() };
        (!stage.caption.en.is_empty()).then_some(text)
    }
}

impl Session {
    /// Returns `None` if the displayed run has no stages.
    pub fn stage_position(&self) -> Option<StagePosition> {
        match self.staged_player() {
            Some(player) => Some(StagePosition {
                current: player.current_stage(),
                count: player.stages().len(),
                has_previous: player.previous_stage().is_some(),
                has_next: player.next_stage().is_some(),
            }),
            None => self.figure_position(),
        }
    }

    /// The text of the stage that the run is at or is moving toward.
    pub fn stage_text(&self) -> Option<StageText> {
        let current = self.stage_position()?.current?;
        match self.staged_player() {
            Some(player) => player.stages()[current].text.clone(),
            None => StageText::of_figure(self.figure_stages()?.all.get(current)?),
        }
    }

    /// Whether an author has written captions for the displayed run.
    pub fn has_authored_stages(&self) -> bool {
        let is_authored = |stage: &Stage| matches!(stage.text, Some(StageText::Authored { .. }));
        self.figure_stages().is_some()
            || self.recording().is_some_and(|recording| recording.stages.iter().any(is_authored))
    }

    /// Whether any stage of the displayed run is about the timeline.
    pub fn needs_timeline(&self) -> bool {
        self.needs_panel(Panel::Timeline)
    }

    /// Whether any stage of the displayed run is about `panel`.
    pub(crate) fn needs_panel(&self, panel: Panel) -> bool {
        match self.recording() {
            Some(recording) => recording.stages.iter().any(|stage| stage.panel == Some(panel)),
            None => self.startup.stages.all.iter().any(|stage| stage.panel == Some(panel)),
        }
    }

    fn staged_player(&self) -> Option<&Player> {
        self.player().filter(|player| !player.stages().is_empty())
    }

    pub(crate) fn show_previous_stage(&mut self) {
        match self.staged_player().map(Player::previous_stage) {
            Some(Some(index)) => self.show_stage(index),
            Some(None) => {}
            None => self.show_previous_figure_stage(),
        }
    }

    pub(crate) fn show_next_stage(&mut self) {
        match self.staged_player().map(Player::next_stage) {
            Some(Some(index)) => self.show_stage(index),
            Some(None) => {}
            None => self.show_next_figure_stage(),
        }
    }

    /// Stops playing, and jumps to a stage. Does nothing if there is no such stage.
    pub(crate) fn show_stage(&mut self, index: usize) {
        self.stop_playing();
        self.arrive_at_stage(index);
    }

    pub(super) fn arrive_at_stage(&mut self, index: usize) {
        let Some(stage) = self.player().and_then(|player| player.stages().get(index)).cloned()
        else {
            return;
        };
        self.queue_seek(stage.goal, stage.region);
        self.point_out_stage(index, &stage);
    }

    /// Makes `stage` the current one, and shows its store and its panel.
    pub(super) fn point_out_stage(&mut self, index: usize, stage: &Stage) {
        if let Some(player) = self.player_mut() {
            player.cursor = Some(Cursor { index, has_arrived: true });
        }
        self.selected = stage.store.or(self.selected);
        self.changes.extend(stage.panel.map(SessionChange::Panel));
    }

    /// Makes the steps of an operation the stages of the displayed run, and shows one of them.
    pub(crate) fn show_steps(&mut self, steps: Vec<Stage>, index: usize) {
        self.leave_present();
        if let Some(player) = self.player_mut() {
            player.steps = steps;
        }
        self.show_stage(index);
    }

    /// Restores the stages of a recording, or else returns to the present.
    pub(crate) fn close_steps(&mut self) {
        self.stop_playing();
        match self.player_mut() {
            Some(player) if player.recording.is_some() => {
                player.steps.clear();
                player.cursor = None;
            }
            _ => self.go_live(),
        }
    }
}

//! Guides a reader through a lesson on a live cluster.
//!
//! The player is a state machine without a clock. Its inputs are conductor messages and button
//! presses, and its outputs are views to display and messages for the conductor. To jump to a step,
//! it recreates the cluster and has the conductor run the scripts of all earlier steps.

use std::collections::VecDeque;

use protocol::{
    AskId, FromConductor, Run, ToConductor,
    lesson::{Lesson, LessonView, Press, StepState, Text},
};
use types::{
    action::Action,
    frame::Frame,
    time::{US_PER_MS, VirtualTime},
};

use crate::{
    Changes, DEFAULT_TIMEOUT_MS, LessonStep, Line, Progress, ReadError, Scenario,
    condition::limit_us, file::line_in_step,
};

/// Default playback speed, slow enough to follow messages. In permille of real time.
const WATCHING_SPEED: u32 = 50;
/// Playback speed while only waiting for time to pass.
const WAITING_SPEED: u32 = 1_000;
/// Time after a reader's action at which an unfinished step speeds up, because individual messages
/// are no longer of interest. In virtual microseconds.
const WATCHED_US: u64 = 400 * US_PER_MS;
/// Timeout multiplier for lines that run while the reader watches, to allow for late frames.
const TIMEOUT_FACTOR: u64 = 3;
/// Number of subsequent steps for which a prediction remains visible.
const PREDICTION_STEPS: usize = 2;

/// Start of the player's request ID range. The page uses lower IDs, and the page's scripts use IDs
/// from twice this value.
const FIRST_REQUEST_ID: AskId = 0x4000_0000;

/// An output of a [`LessonPlayer`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reaction {
    /// Display this view.
    Show(Box<LessonView>),
    /// Send this message to the conductor.
    Tell(Box<ToConductor>),
    /// A script line failed on a fresh cluster. The message includes the file name and line number.
    Refuse(String),
}

/// The state of a lesson in progress.
#[derive(Debug)]
pub struct LessonPlayer {
    /// The file's name and contents, for error messages.
    file: (String, String),
    /// Whether the running script started on a fresh cluster, so a failure is not due to the
    /// reader.
    is_script_whole: bool,
    scenario: Scenario,
    lesson: Lesson,
    /// The 0-based index of the current step.
    step: usize,
    mode: Mode,
    /// The remaining lines to run on the reader's behalf.
    todo: VecDeque<Line>,
    /// Progress of the line or step being waited for.
    progress: Progress,
    /// When the current line or the reader's step started waiting.
    since: Option<VirtualTime>,
    /// Whether the step has exceeded the timeout of its conditions.
    is_late: bool,
    /// Whether the step is complete but stays on screen, because the next step would replace the
    /// cluster before the reader sees the result.
    is_finished: bool,
    /// The index of the question's step and of the chosen answer.
    prediction: Option<(usize, usize)>,
    /// The step last performed on the reader's behalf, and its actions.
    done: (usize, Vec<Action>),
    /// Number of pending `Renew` requests. While it is nonzero, messages come from an old cluster.
    renewals: u32,
    /// IDs of the last action sent and the last one acknowledged. While they differ, frames do not
    /// reflect all actions.
    last_ask: AskId,
    last_answer: AskId,
    /// The speed last sent to the conductor, or `None` while paused.
    speed: Option<u32>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Mode {
    /// The conductor is running a script.
    Preparing(Then),
    /// The player is performing the task while the reader watches.
    Doing,
    /// Waiting for the reader. Once the reader has acted, the script can only run on a new cluster.
    Reading { has_acted: bool },
}

/// What to do when a script completes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Then {
    /// Wait for the reader.
    Read,
    /// Perform the step on the reader's behalf.
    Do,
    /// Advance to the next step, because this one was skipped.
    Next,
}

impl LessonPlayer {
    /// Parses a lesson and returns the player with the reactions that start it at `step` (0-based).
    ///
    /// # Errors
    ///
    /// Returns [`ReadError`] if the file is missing, invalid or not a lesson.
    pub fn open(file: &str, text: &str, step: usize) -> Result<(Self, Vec<Reaction>), ReadError> {
        // Some servers respond with an HTML page when the file does not exist.
        if text.is_empty() || text.starts_with('<') {
            if file.contains("://") {
                let address = file.to_owned();
                return Err(ReadError::NotLoaded { address });
            }
            let name = file.trim_start_matches("lessons/");
            let name = name.trim_end_matches(".toml").to_owned();
            return Err(ReadError::Missing { name });
        }
        let scenario = Scenario::read(file, text)?;
        let lesson = scenario.lesson.clone();
        let lesson =
            lesson.ok_or_else(|| ReadError::at(file, text, 0, "this is a scene, not a lesson"))?;
        let mut player = Self {
            file: (file.to_owned(), text.to_owned()),
            is_script_whole: false,
            scenario,
            lesson,
            step: 0,
            mode: Mode::Preparing(Then::Read),
            todo: VecDeque::new(),
            progress: Progress::default(),
            since: None,
            is_late: false,
            is_finished: false,
            prediction: None,
            done: (0, Vec::new()),
            renewals: 0,
            last_ask: FIRST_REQUEST_ID,
            last_answer: FIRST_REQUEST_ID,
            speed: None,
        };
        let begin = player.go(step, Then::Read);
        Ok((player, begin))
    }

    /// Handles a message from the conductor to the page.
    pub fn on_message(&mut self, message: &FromConductor) -> Vec<Reaction> {
        let mut out = Vec::new();
        match message {
            FromConductor::Opened { .. } => match self.renewals.checked_sub(1) {
                Some(left) => self.renewals = left,
                // The reader reset the cluster, or the worker restarted.
                None => return self.go(self.step, Then::Read),
            },
            FromConductor::Scripted(result) if self.renewals == 0 => {
                let is_whole = self.is_script_whole;
                self.prepared(result.is_ok(), &mut out);
                if let (Err(reason), true) = (result, is_whole) {
                    out.push(Reaction::Refuse(format!("{}, {reason}", self.file.0)));
                }
            }
            FromConductor::Acted { ask, .. }
                if (FIRST_REQUEST_ID..2 * FIRST_REQUEST_ID).contains(ask) =>
            {
                self.last_answer = *ask;
            }
            FromConductor::Acted { result: Ok(_), .. } => self.reader_acted(&mut out),
            FromConductor::Frame(frame)
                if self.renewals == 0 && self.last_answer == self.last_ask =>
            {
                self.observe(frame, &mut out);
            }
            _ => {}
        }
        out
    }

    /// Handles a button press.
    pub fn press(&mut self, press: Press) -> Vec<Reaction> {
        let mut out = Vec::new();
        let Mode::Reading { has_acted } = self.mode else {
            return match press {
                Press::Go(step) => self.go(step, Then::Read),
                Press::Next if self.mode == Mode::Doing => self.go(self.step + 1, Then::Read),
                _ => out,
            };
        };
        let is_open = self.is_late || !self.is_finished && !self.now().until.is_empty();
        match press {
            Press::Go(step) => return self.go(step, Then::Read),
            Press::Answer(answer) if answer < self.now().answers.len() => {
                self.prediction = Some((self.step, answer));
                self.show(&mut out);
            }
            Press::Answer(_) => {}
            Press::Next if !is_open => self.next(&mut out),
            Press::Next if has_acted => return self.go(self.step + 1, Then::Read),
            Press::Next => {
                let lines = whole(self.now());
                self.prepare(lines, Vec::new(), Then::Next, &mut out);
            }
            Press::DoIt if !is_open => {}
            Press::DoIt if has_acted => return self.go(self.step, Then::Do),
            Press::DoIt => self.do_it(&mut out),
        }
        out
    }

    fn now(&self) -> &LessonStep {
        &self.scenario.steps[self.step]
    }

    /// Recreates the cluster and runs it to the start of `step`.
    fn go(&mut self, step: usize, then: Then) -> Vec<Reaction> {
        self.step = step.min(self.scenario.steps.len() - 1);
        self.done.1.clear();
        let steps = &self.scenario.steps[..=self.step];
        let first = steps.iter().rposition(|step| step.restart.is_some());
        let none = Changes::new();
        let changes = first.and_then(|first| steps[first].restart.as_ref());
        let settings = self.scenario.settings(changes.unwrap_or(&none));
        let settings = settings.expect("they were checked when the file was read");
        let mut lines: Vec<String> = self.scenario.before.iter().map(Line::text).collect();
        let mut line_numbers = self.scenario.line_numbers.clone();
        for (nth, step) in steps.iter().enumerate().skip(first.unwrap_or_default()) {
            lines.extend(step.setup.iter().map(Line::text));
            if nth < self.step {
                lines.extend(whole(step));
            }
            let new = lines[line_numbers.len()..].iter();
            line_numbers.extend(new.map(|line| line_in_step(&self.file.1, nth, line)));
        }
        self.renewals += 1;
        self.last_answer = self.last_ask;
        let renew = ToConductor::Renew {
            settings,
            is_paused: true,
        };
        let mut out = vec![Reaction::Tell(Box::new(renew))];
        self.prepare(lines, line_numbers, then, &mut out);
        out
    }

    /// Has the conductor run a script. The cluster is paused before and after it. `line_numbers` is
    /// empty unless the script starts on a fresh cluster.
    fn prepare(
        &mut self,
        lines: Vec<String>,
        line_numbers: Vec<u32>,
        then: Then,
        out: &mut Vec<Reaction>,
    ) {
        self.is_script_whole = !line_numbers.is_empty();
        self.todo.clear();
        self.speed = None;
        self.set_mode(Mode::Preparing(then), out);
        let script = ToConductor::Script {
            lines,
            sequel: Vec::new(),
            line_numbers,
            at: None,
        };
        out.push(Reaction::Tell(Box::new(script)));
    }

    /// Handles the end of a script. `is_there` is whether it succeeded.
    fn prepared(&mut self, is_there: bool, out: &mut Vec<Reaction>) {
        let Mode::Preparing(then) = self.mode else {
            return;
        };
        match then {
            _ if !is_there => self.give_up(out),
            Then::Read => self.wait_for_reader(out),
            Then::Do => self.do_it(out),
            Then::Next => self.next(out),
        }
    }

    /// Advances to the next step, if there is one.
    fn next(&mut self, out: &mut Vec<Reaction>) {
        let Some(next) = self.scenario.steps.get(self.step + 1) else {
            return;
        };
        if next.restart.is_some() {
            out.extend(self.go(self.step + 1, Then::Read));
            return;
        }
        let setup: Vec<String> = next.setup.iter().map(Line::text).collect();
        self.step += 1;
        if setup.is_empty() {
            self.wait_for_reader(out);
        } else {
            self.prepare(setup, Vec::new(), Then::Read, out);
        }
    }

    /// Pauses the cluster and waits for the reader.
    fn wait_for_reader(&mut self, out: &mut Vec<Reaction>) {
        self.run(None, out);
        // Set the speed now so that messages can be followed if the reader presses Play.
        let speed = ToConductor::Run(Run::Speed(self.watching_speed()));
        out.push(Reaction::Tell(Box::new(speed)));
        self.set_mode(Mode::Reading { has_acted: false }, out);
    }

    fn do_it(&mut self, out: &mut Vec<Reaction>) {
        self.todo = self.now().todo.iter().cloned().collect();
        self.done = (self.step, Vec::new());
        self.set_mode(Mode::Doing, out);
        self.run(Some(self.watching_speed()), out);
    }

    fn set_mode(&mut self, mode: Mode, out: &mut Vec<Reaction>) {
        (self.mode, self.since) = (mode, None);
        (self.is_late, self.is_finished) = (false, false);
        self.progress = Progress::default();
        self.show(out);
    }

    /// Handles an action from the page's own controls by running the cluster until the step ends.
    fn reader_acted(&mut self, out: &mut Vec<Reaction>) {
        let is_open = !self.is_finished && !self.now().until.is_empty();
        match &mut self.mode {
            Mode::Reading { has_acted } if is_open => {
                *has_acted = true;
                self.since = None;
                self.run(Some(self.watching_speed()), out);
            }
            // The action invalidated the running script, so start over.
            Mode::Preparing(Then::Next) => out.extend(self.go(self.step + 1, Then::Read)),
            Mode::Preparing(then) => {
                let then = *then;
                out.extend(self.go(self.step, then));
            }
            // After the last step, run the cluster so that the reader can experiment.
            Mode::Reading { .. } if self.step + 1 == self.scenario.steps.len() => {
                self.run(Some(WAITING_SPEED), out);
            }
            Mode::Reading { .. } | Mode::Doing => {}
        }
    }

    fn observe(&mut self, frame: &Frame, out: &mut Vec<Reaction>) {
        while let Some(line) = self.todo.front() {
            let is_done = match line {
                Line::Do(instruction) => {
                    let actions = instruction.actions(frame);
                    let is_there = !actions.is_empty();
                    for action in actions {
                        self.done.1.push(action.clone());
                        self.last_ask += 1;
                        let ask = self.last_ask;
                        out.push(Reaction::Tell(Box::new(ToConductor::Act { ask, action })));
                    }
                    is_there
                }
                Line::Run(us) => {
                    let since = self.since.get_or_insert(frame.now);
                    frame.now.since(*since) >= *us
                }
                Line::Wait(conditions) => self.progress.have_held(conditions, frame),
            };
            if !is_done {
                if self.is_stuck(frame) {
                    self.give_up(out);
                }
                return;
            }
            let acted = matches!(self.todo.pop_front(), Some(Line::Do(_)));
            (self.progress, self.since) = (Progress::default(), None);
            // Consecutive actions use the same frame, because no time passes between them.
            if acted && !matches!(self.todo.front(), Some(Line::Do(_))) {
                return;
            }
        }
        match self.mode {
            Mode::Preparing(_) => {}
            Mode::Doing => self.set_mode(Mode::Reading { has_acted: true }, out),
            Mode::Reading { .. } => self.follow(frame, out),
        }
    }

    /// Returns whether the first pending line has timed out.
    fn is_stuck(&mut self, frame: &Frame) -> bool {
        let limit_us = match self.todo.front() {
            Some(Line::Run(_)) | None => return false,
            Some(Line::Do(_)) => DEFAULT_TIMEOUT_MS * US_PER_MS,
            Some(Line::Wait(conditions)) => limit_us(conditions),
        };
        let since = *self.since.get_or_insert(frame.now);
        frame.now.since(since) > TIMEOUT_FACTOR * limit_us
    }

    /// Stops a script that cannot complete the step. The reader can retry.
    fn give_up(&mut self, out: &mut Vec<Reaction>) {
        self.todo.clear();
        self.run(None, out);
        self.set_mode(Mode::Reading { has_acted: true }, out);
        self.is_late = true;
        self.show(out);
    }

    /// Checks whether the step has completed or timed out.
    fn follow(&mut self, frame: &Frame, out: &mut Vec<Reaction>) {
        let until = &self.scenario.steps[self.step].until;
        if until.is_empty() || self.is_finished {
            return;
        }
        if self.progress.have_held(until, frame) {
            let next = self.scenario.steps.get(self.step + 1);
            if next.is_some_and(|next| next.restart.is_some()) {
                self.is_finished = true;
                self.run(None, out);
                self.show(out);
            } else {
                self.next(out);
            }
            return;
        }
        if !frame.pace.running {
            return;
        }
        let only_time_is_missing = until.iter().all(|condition| condition.holds(frame));
        let limit = limit_us(until);
        let since = *self.since.get_or_insert(frame.now);
        let is_late = frame.now.since(since) > limit;
        if only_time_is_missing || frame.now.since(since) > WATCHED_US {
            self.run(Some(WAITING_SPEED.max(self.watching_speed())), out);
        }
        if is_late && !self.is_late {
            self.is_late = true;
            self.show(out);
        }
    }

    fn watching_speed(&self) -> u32 {
        self.now().speed.unwrap_or(WATCHING_SPEED)
    }

    /// Runs the cluster at `speed`, or pauses it on `None`. Sends nothing if `speed` is unchanged,
    /// which preserves any speed that the reader has chosen in the meantime.
    fn run(&mut self, speed: Option<u32>, out: &mut Vec<Reaction>) {
        if self.speed == speed {
            return;
        }
        let runs = match speed {
            Some(speed) => vec![Run::Speed(speed), Run::Play],
            None => vec![Run::Pause],
        };
        self.speed = speed;
        let tell = |run| Reaction::Tell(Box::new(ToConductor::Run(run)));
        out.extend(runs.into_iter().map(tell));
    }

    fn show(&self, out: &mut Vec<Reaction>) {
        let now = self.now();
        let state = match self.mode {
            Mode::Preparing(_) => StepState::Preparing,
            Mode::Reading { .. } if self.is_finished => StepState::Reading,
            Mode::Reading { .. } if now.until.is_empty() && !self.is_late => StepState::Reading,
            Mode::Reading { .. } | Mode::Doing => StepState::Open {
                is_done_for_you: self.mode == Mode::Doing,
                is_late: self.is_late,
            },
        };
        out.push(Reaction::Show(Box::new(LessonView {
            lesson: self.lesson.clone(),
            steps: self.scenario.steps.len(),
            step: self.step,
            text: now.text.clone(),
            state,
            answers: now.answers.clone(),
            prediction: self.prediction(),
            done: self.done_before(),
        })));
    }

    /// Returns the actions performed on the reader's behalf in this step or the previous one.
    fn done_before(&self) -> Vec<Action> {
        let (step, actions) = &self.done;
        let is_shown = (*step..=step + 1).contains(&self.step);
        let actions = actions.iter().filter(|_| is_shown);
        actions.cloned().collect()
    }

    /// Returns the reader's prediction if it was made within the last `PREDICTION_STEPS` steps.
    fn prediction(&self) -> Option<Text> {
        let (step, answer) = self.prediction?;
        let is_shown = (step..=step + PREDICTION_STEPS).contains(&self.step);
        is_shown.then(|| self.scenario.steps[step].answers[answer].text.clone())
    }
}

/// Returns the script for skipping a step: its task, then its end conditions. Linearizability
/// conditions are omitted because that checker catches up on its own.
fn whole(step: &LessonStep) -> Vec<String> {
    let todo = step.todo.iter().map(Line::text);
    let until = step.until.iter().filter(|one| !one.tests_linearizability());
    let until = until.map(|condition| condition.text.as_str());
    let until = until.collect::<Vec<_>>().join("; ");
    todo.chain((!until.is_empty()).then_some(until)).collect()
}

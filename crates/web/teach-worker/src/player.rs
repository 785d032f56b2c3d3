//! Guides a reader through a lesson on a live cluster.
//!
//! The player is a state machine without a clock. Its inputs are conductor messages and button
//! presses, and its outputs are views to display and messages for the conductor. To jump to a step,
//! it recreates the cluster and has the conductor run the scripts of all earlier steps.

use std::collections::VecDeque;

use frames::Frame;
use protocol::{
    FromConductor, RequestId, Run, ToConductor,
    lesson::{Answer, LessonView, Press, StepState},
};
use scenario::{
    ConditionTracker, DEFAULT_TIMEOUT_MS, LessonFile, LessonStep, Line, ReadError, max_timeout_us,
};
use types::time::{US_PER_MS, VirtualTime};

/// Default playback speed, in permille of real time. It is slow enough for the reader to follow
/// individual messages.
const DEFAULT_SPEED: u32 = 50;
/// Playback speed while the step is only waiting for time to pass, in permille of real time.
const FAST_FORWARD_SPEED: u32 = 1_000;
/// Delay between the reader's action and fast-forwarding an unfinished step, in virtual
/// microseconds. By then, individual messages are no longer of interest.
const FAST_FORWARD_AFTER_US: u64 = 400 * US_PER_MS;
/// Multiplier for the timeout of script lines that run while the reader watches. These lines are
/// checked only once per frame, so they need more time.
const TIMEOUT_FACTOR: u64 = 3;
/// Number of steps after a question during which the reader's answer remains visible.
const ANSWER_VISIBLE_STEPS: usize = 2;

/// The lesson player uses the request IDs in `FIRST_REQUEST_ID..2 * FIRST_REQUEST_ID`. Lower IDs
/// belong to the page's controls, and higher IDs belong to the page's scripts.
const FIRST_REQUEST_ID: RequestId = 0x4000_0000;

/// An output of a [`LessonPlayer`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reaction {
    /// Display this view.
    Show(Box<LessonView>),
    /// Send this message to the conductor.
    Send(Box<ToConductor>),
    /// A script line failed on a fresh cluster. The message includes the file name and line number.
    Fail(String),
}

impl Reaction {
    fn send(message: ToConductor) -> Self {
        Self::Send(Box::new(message))
    }
}

/// The state of a lesson in progress.
#[derive(Debug)]
pub struct LessonPlayer {
    file: LessonFile,
    /// Whether the running script started on a fresh cluster. If so, the reader's actions cannot
    /// have caused it to fail.
    is_script_from_start: bool,
    /// Who has acted on the cluster since it was created.
    history: History,

    /// The 0-based index of the current step.
    step: usize,
    mode: Mode,
    /// The remaining script lines to run on the reader's behalf.
    pending_lines: VecDeque<Line>,
    /// Tracks how long the conditions of the current line or step have held.
    tracker: ConditionTracker,
    /// The virtual time at which the player started waiting for the current line or step.
    since: Option<VirtualTime>,
    /// Whether the current step has timed out, or its script has failed.
    is_late: bool,
    /// Whether the step is complete but stays on screen, because the next step would replace the
    /// cluster before the reader sees the result.
    is_finished: bool,
    prediction: Option<Prediction>,
    /// The number of the current step's tasks that the player has performed.
    tasks_done: usize,
    /// Number of pending `Reset` requests. While it is nonzero, messages come from an old cluster.
    pending_resets: u32,
    /// IDs of the last action sent and the last one acknowledged. While they differ, frames do not
    /// reflect all actions.
    last_request_id: RequestId,
    last_acked_id: RequestId,
    /// The speed last sent to the conductor, or `None` while paused.
    speed: Option<u32>,
}

/// The reader's answer to a question. Both indexes are 0-based.
#[derive(Debug, Clone, Copy)]
struct Prediction {
    step: usize,
    answer: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Mode {
    /// The conductor is running a script.
    Preparing(Then),
    /// The player is running the step's solution while the reader watches.
    Doing(Extent),
    /// The solution is paused until the reader asks for its next task.
    BetweenTasks,
    /// The player is waiting for the reader. If `has_acted` is set, the cluster has changed since
    /// the step began, so it must be recreated before the step's script can run.
    Reading { has_acted: bool },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum History {
    Scripted,
    WithReaderActions,
}

/// How much of a solution to run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Extent {
    All,
    /// Pause once this many tasks are done and another one is due.
    Tasks(usize),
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
    /// Parses a lesson and starts it at `step` (0-based). Returns the player and the initial
    /// reactions for the caller to apply.
    ///
    /// # Errors
    ///
    /// Returns [`ReadError`] if the file is missing, invalid or not a lesson.
    pub fn open(file: &str, text: &str, step: usize) -> Result<(Self, Vec<Reaction>), ReadError> {
        let mut player = Self {
            file: LessonFile::read(file, text)?,
            is_script_from_start: false,
            history: History::Scripted,
            step: 0,
            mode: Mode::Preparing(Then::Read),
            pending_lines: VecDeque::new(),
            tracker: ConditionTracker::default(),
            since: None,
            is_late: false,
            is_finished: false,
            prediction: None,
            tasks_done: 0,
            pending_resets: 0,
            last_request_id: FIRST_REQUEST_ID,
            last_acked_id: FIRST_REQUEST_ID,
            speed: None,
        };
        let reactions = player.jump_to(step, Then::Read);
        Ok((player, reactions))
    }

    /// Handles a message from the conductor to the page.
    pub fn on_message(&mut self, message: &FromConductor) -> Vec<Reaction> {
        let mut out = Vec::new();
        match message {
            FromConductor::Opened { .. } => match self.pending_resets.checked_sub(1) {
                Some(left) => self.pending_resets = left,
                // The reader reset the cluster, or the worker restarted.
                None => return self.jump_to(self.step, Then::Read),
            },
            FromConductor::Scripted(result) if self.pending_resets == 0 => {
                let is_from_start = self.is_script_from_start;
                self.on_script_finished(result.is_ok(), &mut out);
                if is_from_start && let Err(reason) = result {
                    out.push(Reaction::Fail(format!("{}, {reason}", self.file.name)));
                }
            }
            FromConductor::Acted { id, .. }
                if (FIRST_REQUEST_ID..2 * FIRST_REQUEST_ID).contains(id) =>
            {
                self.last_acked_id = *id;
            }
            FromConductor::Acted { result: Ok(_), .. } => self.on_reader_action(&mut out),
            FromConductor::Frame(frame)
                if self.pending_resets == 0 && self.last_acked_id == self.last_request_id =>
            {
                self.on_frame(frame, &mut out);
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
                Press::Go(step) => self.jump_to(step, Then::Read),
                Press::Next if matches!(self.mode, Mode::Doing(_) | Mode::BetweenTasks) => {
                    self.jump_to(self.step + 1, Then::Read)
                }
                Press::Task(nth) if self.mode == Mode::BetweenTasks && nth == self.tasks_done => {
                    self.run_solution(Extent::Tasks(self.tasks_done + 1), &mut out);
                    out
                }
                Press::DoIt if self.mode == Mode::BetweenTasks => {
                    self.run_solution(Extent::All, &mut out);
                    out
                }
                _ => out,
            };
        };
        let is_open = self.is_late || self.is_task_open();
        match press {
            Press::Go(step) => return self.jump_to(step, Then::Read),
            Press::Answer(answer) if answer < self.current_step().answers.len() => {
                self.prediction = Some(Prediction { step: self.step, answer });
                self.emit_view(&mut out);
            }
            Press::Answer(_) => {}
            Press::Next if !is_open => self.advance_to_next_step(&mut out),
            Press::Next if has_acted => return self.jump_to(self.step + 1, Then::Read),
            Press::Next => {
                let lines = self.current_step().script_for_skipping();
                self.run_script(lines, Vec::new(), Then::Next, &mut out);
            }
            Press::DoIt if !is_open => {}
            Press::DoIt if has_acted => return self.jump_to(self.step, Then::Do),
            Press::DoIt => self.perform_step(Extent::All, &mut out),
            Press::Task(0) if self.is_task_ready() => self.perform_step(Extent::Tasks(1), &mut out),
            Press::Task(_) => {}
        }
        out
    }

    fn current_step(&self) -> &LessonStep {
        &self.file.steps()[self.step]
    }

    /// Whether the current step has a task that is not complete yet.
    fn is_task_open(&self) -> bool {
        !self.is_finished && !self.current_step().until.is_empty()
    }

    fn is_task_ready(&self) -> bool {
        match self.mode {
            Mode::Reading { has_acted } => !has_acted && self.is_task_open(),
            Mode::BetweenTasks => true,
            Mode::Preparing(_) | Mode::Doing(_) => false,
        }
    }

    /// Recreates the cluster and runs it to the start of `step`.
    fn jump_to(&mut self, step: usize, then: Then) -> Vec<Reaction> {
        self.step = step.min(self.file.steps().len() - 1);
        self.tasks_done = 0;
        let script = self.file.script_up_to(self.step);
        self.history = History::Scripted;
        self.pending_resets += 1;
        self.last_acked_id = self.last_request_id;
        let reset = ToConductor::Reset { settings: script.settings, is_paused: true };
        let mut out = vec![Reaction::send(reset)];
        self.run_script(script.lines, script.line_numbers, then, &mut out);
        out
    }

    /// Asks the conductor to run a script. The cluster is paused before and after it.
    /// `line_numbers` is empty unless the script starts on a fresh cluster.
    fn run_script(
        &mut self,
        lines: Vec<String>,
        line_numbers: Vec<u32>,
        then: Then,
        out: &mut Vec<Reaction>,
    ) {
        self.is_script_from_start = !line_numbers.is_empty();
        self.pending_lines.clear();
        self.speed = None;
        self.set_mode(Mode::Preparing(then), out);
        let script = ToConductor::Script {
            lines,
            sequel: Vec::new(),
            line_numbers,
            at: None,
            stages: Vec::new(),
        };
        out.push(Reaction::send(script));
    }

    /// Handles the end of a script: continues the lesson if it `succeeded`, and aborts otherwise.
    fn on_script_finished(&mut self, succeeded: bool, out: &mut Vec<Reaction>) {
        let Mode::Preparing(then) = self.mode else {
            return;
        };
        match then {
            _ if !succeeded => self.abort_script(out),
            Then::Read => self.wait_for_reader(out),
            Then::Do => self.perform_step(Extent::All, out),
            Then::Next => self.advance_to_next_step(out),
        }
    }

    /// Advances to the next step, if there is one.
    fn advance_to_next_step(&mut self, out: &mut Vec<Reaction>) {
        let Some(next) = self.file.steps().get(self.step + 1) else {
            return;
        };
        // The page shows the steps of the latest action, which must be the one in the text.
        let needs_own_action = next.inside.is_some() && self.history != History::Scripted;
        if next.restart.is_some() || needs_own_action {
            out.extend(self.jump_to(self.step + 1, Then::Read));
            return;
        }
        let setup: Vec<String> = next.setup.iter().map(Line::text).collect();
        self.step += 1;
        self.tasks_done = 0;
        if setup.is_empty() {
            self.wait_for_reader(out);
        } else {
            self.run_script(setup, Vec::new(), Then::Read, out);
        }
    }

    /// Pauses the cluster and waits for the reader.
    fn wait_for_reader(&mut self, out: &mut Vec<Reaction>) {
        self.set_speed(None, out);
        // Set the speed now so that messages can be followed if the reader presses Play.
        out.push(Reaction::send(ToConductor::Run(Run::Speed(self.step_speed()))));
        self.set_mode(Mode::Reading { has_acted: false }, out);
    }

    fn perform_step(&mut self, extent: Extent, out: &mut Vec<Reaction>) {
        self.pending_lines = self.current_step().solution.iter().cloned().collect();
        self.run_solution(extent, out);
    }

    fn run_solution(&mut self, extent: Extent, out: &mut Vec<Reaction>) {
        self.set_mode(Mode::Doing(extent), out);
        self.set_speed(Some(self.step_speed()), out);
    }

    fn set_mode(&mut self, mode: Mode, out: &mut Vec<Reaction>) {
        self.mode = mode;
        self.is_late = false;
        self.is_finished = false;
        self.reset_wait();
        self.emit_view(out);
    }

    fn reset_wait(&mut self) {
        self.since = None;
        self.tracker = ConditionTracker::default();
    }

    /// Handles an action that the reader performed in the UI. If the step is waiting for the
    /// reader, resumes the cluster so that the step can complete.
    fn on_reader_action(&mut self, out: &mut Vec<Reaction>) {
        self.history = History::WithReaderActions;
        let is_open = self.is_task_open();
        match &mut self.mode {
            Mode::Reading { has_acted } if is_open => {
                *has_acted = true;
                self.since = None;
                self.emit_view(out);
                self.set_speed(Some(self.step_speed()), out);
            }
            // The reader finishes the step by hand.
            Mode::BetweenTasks => {
                self.pending_lines.clear();
                self.set_mode(Mode::Reading { has_acted: true }, out);
                self.set_speed(Some(self.step_speed()), out);
            }
            // The action invalidated the running script, so start over.
            Mode::Preparing(Then::Next) => out.extend(self.jump_to(self.step + 1, Then::Read)),
            Mode::Preparing(then) => {
                let then = *then;
                out.extend(self.jump_to(self.step, then));
            }
            // After the last step, run the cluster so that the reader can experiment.
            Mode::Reading { .. } if self.step + 1 == self.file.steps().len() => {
                self.set_speed(Some(FAST_FORWARD_SPEED), out);
            }
            Mode::Reading { .. } | Mode::Doing(_) => {}
        }
    }

    fn on_frame(&mut self, frame: &Frame, out: &mut Vec<Reaction>) {
        if self.mode == Mode::BetweenTasks {
            return;
        }
        while let Some(line) = self.pending_lines.front() {
            let is_task = matches!(line, Line::Do(_));
            if is_task && self.mode == Mode::Doing(Extent::Tasks(self.tasks_done)) {
                self.set_speed(None, out);
                self.set_mode(Mode::BetweenTasks, out);
                return;
            }
            let is_done = match line {
                Line::Do(instruction) => {
                    let actions = instruction.actions(frame);
                    let has_target = !actions.is_empty();
                    for action in actions {
                        self.last_request_id += 1;
                        let id = self.last_request_id;
                        out.push(Reaction::send(ToConductor::Act { id, action }));
                    }
                    has_target
                }
                Line::Run(us) => {
                    let since = self.since.get_or_insert(frame.now);
                    frame.now.since(*since) >= *us
                }
                Line::Wait(conditions) => self.tracker.all_satisfied(conditions, frame),
            };
            if !is_done {
                if self.has_timed_out(frame) {
                    self.abort_script(out);
                }
                return;
            }
            self.pending_lines.pop_front();
            self.reset_wait();
            if is_task {
                self.tasks_done += 1;
                self.emit_view(out);
            }
            // Consecutive actions use the same frame, because no time passes between them.
            if is_task && !matches!(self.pending_lines.front(), Some(Line::Do(_))) {
                return;
            }
        }
        match self.mode {
            Mode::Preparing(_) | Mode::BetweenTasks => {}
            Mode::Doing(_) => self.set_mode(Mode::Reading { has_acted: true }, out),
            Mode::Reading { .. } => self.update_step_progress(frame, out),
        }
    }

    /// Returns whether the first pending line has timed out.
    fn has_timed_out(&mut self, frame: &Frame) -> bool {
        let timeout_us = match self.pending_lines.front() {
            Some(Line::Run(_)) | None => return false,
            Some(Line::Do(_)) => DEFAULT_TIMEOUT_MS * US_PER_MS,
            Some(Line::Wait(conditions)) => max_timeout_us(conditions),
        };
        let since = *self.since.get_or_insert(frame.now);
        frame.now.since(since) > TIMEOUT_FACTOR * timeout_us
    }

    /// Stops a script that cannot complete the step. The reader can retry.
    fn abort_script(&mut self, out: &mut Vec<Reaction>) {
        self.pending_lines.clear();
        self.set_speed(None, out);
        self.set_mode(Mode::Reading { has_acted: true }, out);
        self.is_late = true;
        self.emit_view(out);
    }

    /// Completes the current step if its end conditions hold in `frame`. Otherwise, speeds up
    /// playback after `FAST_FORWARD_AFTER_US`, or immediately if the step only needs time to pass.
    /// Marks the step as timed out once its timeout has elapsed.
    fn update_step_progress(&mut self, frame: &Frame, out: &mut Vec<Reaction>) {
        let until = &self.file.steps()[self.step].until;
        if until.is_empty() || self.is_finished {
            return;
        }
        if self.tracker.all_satisfied(until, frame) {
            let next = self.file.steps().get(self.step + 1);
            if next.is_some_and(|next| next.restart.is_some()) {
                self.is_finished = true;
                self.set_speed(None, out);
                self.emit_view(out);
            } else {
                self.advance_to_next_step(out);
            }
            return;
        }
        if !frame.pace.running {
            return;
        }
        let only_needs_time = until.iter().all(|condition| condition.holds(frame));
        let limit = max_timeout_us(until);
        let since = *self.since.get_or_insert(frame.now);
        let is_late = frame.now.since(since) > limit;
        if only_needs_time || frame.now.since(since) > FAST_FORWARD_AFTER_US {
            self.set_speed(Some(FAST_FORWARD_SPEED.max(self.step_speed())), out);
        }
        if is_late && !self.is_late {
            self.is_late = true;
            self.emit_view(out);
        }
    }

    fn step_speed(&self) -> u32 {
        self.current_step().speed.unwrap_or(DEFAULT_SPEED)
    }

    /// Runs the cluster at `speed`, or pauses it if `speed` is `None`. Sends nothing if `speed` is
    /// unchanged, which preserves any speed that the reader has chosen in the meantime.
    fn set_speed(&mut self, speed: Option<u32>, out: &mut Vec<Reaction>) {
        if self.speed == speed {
            return;
        }
        self.speed = speed;
        let commands = match speed {
            Some(speed) => vec![Run::Speed(speed), Run::Play],
            None => vec![Run::Pause],
        };
        out.extend(commands.into_iter().map(ToConductor::Run).map(Reaction::send));
    }

    fn emit_view(&self, out: &mut Vec<Reaction>) {
        let current = self.current_step();
        let state = match self.mode {
            Mode::Preparing(_) => StepState::Preparing,
            Mode::Reading { .. } if self.is_finished => StepState::Reading,
            Mode::Reading { .. } if current.until.is_empty() && !self.is_late => StepState::Reading,
            Mode::Reading { .. } | Mode::BetweenTasks => {
                StepState::Open { is_scripted: false, is_late: self.is_late }
            }
            Mode::Doing(_) => StepState::Open { is_scripted: true, is_late: self.is_late },
        };
        out.push(Reaction::Show(Box::new(LessonView {
            lesson: self.file.lesson.clone(),
            steps: self.file.steps().len(),
            step: self.step,
            text: current.text.clone(),
            state,
            answers: current.answers.clone(),
            prediction: self.visible_answer(),
            tasks: current.tasks(),
            tasks_done: self.tasks_done,
            is_task_ready: self.is_task_ready(),
            inside: current.inside.clone().filter(|_| state == StepState::Reading),
        })));
    }

    /// Returns the reader's answer to the last question, if that question is at most
    /// `ANSWER_VISIBLE_STEPS` steps before the current step.
    fn visible_answer(&self) -> Option<Answer> {
        let Prediction { step, answer } = self.prediction?;
        let is_shown = (step..=step + ANSWER_VISIBLE_STEPS).contains(&self.step);
        is_shown.then(|| self.file.steps()[step].answers[answer].clone())
    }
}

//! Leads a reader through a lesson on a live cluster.
//!
//! The player receives the messages of the conductor and the clicks of the reader. It replies with
//! what to show and what to send to the conductor. It has no clock. To go to a step it restarts the
//! cluster and gives the conductor a script of all earlier steps, which takes a moment.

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
    Changes, LIMIT_MS, LessonStep, Line, Progress, ReadError, Scenario, condition::limit_us,
    file::line_in_step,
};

/// The speed at which messages can be followed, unless a step names another one.
const WATCHING_SPEED: u32 = 50;
/// The speed while only time has to pass.
const WAITING_SPEED: u32 = 1_000;
/// If a step is not over so long after an action of the reader, the messages on the stage hardly
/// matter any more, in virtual microseconds.
const WATCHED_US: u64 = 400 * US_PER_MS;
/// How much longer than its limit an instruction may wait while the reader watches, because frames
/// may be late.
const SLACK: u64 = 3;
/// For how many steps a prediction stays.
const PREDICTION_STEPS: usize = 2;

/// Where the names of the player's actions begin. Those of the page are below, those of scripts in
/// the page from twice as many on.
const FIRST_ASK: AskId = 0x4000_0000;

/// What follows from what a [`LessonPlayer`] hears.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reaction {
    /// To be shown from now on.
    Show(Box<LessonView>),
    /// To be told the conductor.
    Tell(Box<ToConductor>),
    /// A line of the file fails in a new cluster. The reason names the file and the line.
    Refuse(String),
}

/// A lesson that is being read.
#[derive(Debug)]
pub struct LessonPlayer {
    /// The name and the text of the file, for errors.
    file: (String, String),
    /// Whether the script that runs began in a new cluster. Then the reader has not made it fail.
    is_script_whole: bool,
    scenario: Scenario,
    lesson: Lesson,
    /// The step that is shown, counted from 0.
    step: usize,
    mode: Mode,
    /// What is still to be done for the reader, who watches.
    todo: VecDeque<Line>,
    /// Of the line or step that is waited for.
    progress: Progress,
    /// Since when a line lets time pass, or the reader's step goes on.
    since: Option<VirtualTime>,
    /// Whether the step goes on for longer than its conditions allow.
    is_late: bool,
    /// Whether the step is over, and the next one would replace the cluster. The reader sees the
    /// result first.
    is_finished: bool,
    /// The question's step and the answer that was chosen.
    prediction: Option<(usize, usize)>,
    /// The step that was done for the reader, and its actions.
    done: (usize, Vec<Action>),
    /// How many clusters are not open yet that the player has asked for. Until then, everything
    /// comes from an older one.
    renewals: u32,
    /// The name of the last action, and of the last one that the conductor has answered. Frames
    /// between the two do not show all of them.
    last_ask: AskId,
    last_answer: AskId,
    /// The speed that was sent last; absent while time stands.
    speed: Option<u32>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Mode {
    /// The conductor carries out a script.
    Preparing(Then),
    /// The cluster does what the reader was asked to do, to be watched.
    Doing,
    /// It is the reader's turn. After an action of the reader, only a new cluster can run the
    /// script.
    Reading { has_acted: bool },
}

/// What follows a script.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Then {
    /// The reader reads the step.
    Read,
    /// The step is done for the reader.
    Do,
    /// The next step begins, because this one was skipped.
    Next,
}

impl LessonPlayer {
    /// Reads a lesson, and says how to begin at a step, counted from 0.
    ///
    /// # Errors
    ///
    /// [`ReadError`], also for a scene.
    pub fn open(file: &str, text: &str, step: usize) -> Result<(Self, Vec<Reaction>), ReadError> {
        // Some servers answer with a page of theirs if there is no such file.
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
            lesson.ok_or_else(|| ReadError::at(file, text, 0, "this is a scene and no lesson"))?;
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
            last_ask: FIRST_ASK,
            last_answer: FIRST_ASK,
            speed: None,
        };
        let begin = player.go(step, Then::Read);
        Ok((player, begin))
    }

    /// Hears what the conductor tells the page.
    pub fn on_message(&mut self, message: &FromConductor) -> Vec<Reaction> {
        let mut out = Vec::new();
        match message {
            FromConductor::Opened { .. } => match self.renewals.checked_sub(1) {
                Some(left) => self.renewals = left,
                // The reader has reset the cluster, or its worker had to start again.
                None => return self.go(self.step, Then::Read),
            },
            FromConductor::Scripted(result) if self.renewals == 0 => {
                let is_whole = self.is_script_whole;
                self.prepared(result.is_ok(), &mut out);
                if let (Err(reason), true) = (result, is_whole) {
                    out.push(Reaction::Refuse(format!("{}, {reason}", self.file.0)));
                }
            }
            FromConductor::Acted { ask, .. } if (FIRST_ASK..2 * FIRST_ASK).contains(ask) => {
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

    /// Hears what the reader presses.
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

    /// Starts the cluster anew and goes to the beginning of a step.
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

    /// Lets the conductor carry out a script. Time stands before and after it. Only a script that
    /// begins in a new cluster has `line_numbers`.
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

    /// The script is over.
    fn prepared(&mut self, is_there: bool, out: &mut Vec<Reaction>) {
        let Mode::Preparing(then) = self.mode else {
            return;
        };
        match then {
            _ if !is_there => self.give_up(out),
            Then::Read => self.let_read(out),
            Then::Do => self.do_it(out),
            Then::Next => self.next(out),
        }
    }

    /// The step is over.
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
            self.let_read(out);
        } else {
            self.prepare(setup, Vec::new(), Then::Read, out);
        }
    }

    /// Time stands, and it is the reader's turn.
    fn let_read(&mut self, out: &mut Vec<Reaction>) {
        self.run(None, out);
        // If the reader presses play, messages can be followed.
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

    /// The reader did something with the page's own controls: time passes until the step is over.
    fn reader_acted(&mut self, out: &mut Vec<Reaction>) {
        let is_open = !self.is_finished && !self.now().until.is_empty();
        match &mut self.mode {
            Mode::Reading { has_acted } if is_open => {
                *has_acted = true;
                self.since = None;
                self.run(Some(self.watching_speed()), out);
            }
            // The script does not lead to the step any more.
            Mode::Preparing(Then::Next) => out.extend(self.go(self.step + 1, Then::Read)),
            Mode::Preparing(then) => {
                let then = *then;
                out.extend(self.go(self.step, then));
            }
            // Afterwards the reader tries something else, and wants to see what comes of it.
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
            // No time passes between two actions, so both see the same frame.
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

    /// Whether the first line has waited for too long.
    fn is_stuck(&mut self, frame: &Frame) -> bool {
        let limit_us = match self.todo.front() {
            Some(Line::Run(_)) | None => return false,
            Some(Line::Do(_)) => LIMIT_MS * US_PER_MS,
            Some(Line::Wait(conditions)) => limit_us(conditions),
        };
        let since = *self.since.get_or_insert(frame.now);
        frame.now.since(since) > SLACK * limit_us
    }

    /// The script cannot reach the step. The reader may start it again.
    fn give_up(&mut self, out: &mut Vec<Reaction>) {
        self.todo.clear();
        self.run(None, out);
        self.set_mode(Mode::Reading { has_acted: true }, out);
        self.is_late = true;
        self.show(out);
    }

    /// Looks whether the step is over, or will never be.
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

    /// Lets time pass at a speed, or stand. A speed that a person chose meanwhile stays until the
    /// next change.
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

    /// What the script did for the reader, and the reader sees now.
    fn done_before(&self) -> Vec<Action> {
        let (step, actions) = &self.done;
        let is_shown = (*step..=step + 1).contains(&self.step);
        let actions = actions.iter().filter(|_| is_shown);
        actions.cloned().collect()
    }

    /// What the reader predicted a short while ago.
    fn prediction(&self) -> Option<Text> {
        let (step, answer) = self.prediction?;
        let is_shown = (step..=step + PREDICTION_STEPS).contains(&self.step);
        is_shown.then(|| self.scenario.steps[step].answers[answer].text.clone())
    }
}

/// A step that is not shown: what is to be done, and its end. The checker of the clients' history
/// follows by itself.
fn whole(step: &LessonStep) -> Vec<String> {
    let todo = step.todo.iter().map(Line::text);
    let until = step.until.iter().filter(|one| !one.is_of_history());
    let until = until.map(|condition| condition.text.as_str());
    let until = until.collect::<Vec<_>>().join("; ");
    todo.chain((!until.is_empty()).then_some(until)).collect()
}

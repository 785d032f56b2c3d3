//! A script that a cluster carries out as fast as it can. The caller checks the cluster after each
//! round, so no action comes too late for the messages in flight.

use std::collections::VecDeque;

use types::{
    action::Action,
    frame::Frame,
    time::{US_PER_MS, VirtualTime},
};

use crate::{Line, Progress, condition::limit_us};

/// How long time passes between two looks at a cluster where nothing happens.
const LOOK_US: u64 = 50 * US_PER_MS;

/// The lines that are still to do.
#[derive(Debug, Clone)]
pub struct Script {
    lines: VecDeque<Line>,
    /// Where its last lines are in their file, counted from 1.
    line_numbers: Vec<u32>,
    /// How many lines follow the one that [`Script::next`] has looked at last.
    following: usize,
    /// Since when the first line waits.
    since: Option<VirtualTime>,
    progress: Progress,
}

/// What to do next.
#[derive(Debug, PartialEq, Eq)]
pub enum Todo {
    /// Carry out these actions, and look again.
    Act(Vec<Action>),
    /// Take the next round up to this instant, and look again.
    Pass(VirtualTime),
    /// Everything is done.
    End,
}

impl Script {
    /// Reads the lines.
    ///
    /// # Errors
    ///
    /// What is wrong with the first unreadable line.
    pub fn read(lines: Vec<String>) -> Result<Self, String> {
        let lines = lines.into_iter().map(Line::try_from);
        let lines: Result<_, _> = lines.collect();
        Ok(Self {
            lines: lines.map_err(|error| error.to_string())?,
            line_numbers: Vec::new(),
            following: 0,
            since: None,
            progress: Progress::default(),
        })
    }

    /// Reads what follows a moment. It begins a microsecond later, because what people do at an
    /// instant belongs to it.
    ///
    /// # Errors
    ///
    /// What is wrong with the first unreadable line.
    pub fn sequel(lines: Vec<String>) -> Result<Self, String> {
        let mut script = Self::read(lines)?;
        script.lines.push_front(Line::Run(1));
        Ok(script)
    }

    /// The script with the numbers that its lines have in their file.
    #[must_use]
    pub fn numbered(self, line_numbers: &[u32]) -> Self {
        let line_numbers = line_numbers.to_vec();
        Self {
            line_numbers,
            ..self
        }
    }

    /// The start of a message about the line that [`Script::next`] has looked at last: `line 7: `.
    /// Empty if the lines have no numbers.
    #[must_use]
    pub fn place(&self) -> String {
        let number = self.line_numbers.iter().rev().nth(self.following);
        number.map_or_else(String::new, |number| format!("line {number}: "))
    }

    /// Looks at the cluster, and says what to do next.
    ///
    /// # Errors
    ///
    /// The line that is impossible, or that did not come about.
    pub fn next(&mut self, frame: &Frame) -> Result<Todo, String> {
        loop {
            let since = *self.since.get_or_insert(frame.now);
            self.following = self.lines.len().saturating_sub(1);
            let until = match self.lines.front() {
                None => return Ok(Todo::End),
                Some(Line::Do(instruction)) => {
                    let actions = instruction.actions(frame);
                    if actions.is_empty() {
                        return Err(format!("{:?} finds nothing to do", instruction.text));
                    }
                    self.pop();
                    return Ok(Todo::Act(actions));
                }
                Some(Line::Run(us)) => Some(since.plus(*us)),
                Some(line @ Line::Wait(conditions)) => {
                    let end = since.plus(limit_us(conditions));
                    let holds = self.progress.have_held(conditions, frame);
                    if !holds && frame.now >= end {
                        return Err(format!("{:?} did not come about", line.text()));
                    }
                    (!holds).then(|| frame.now.plus(LOOK_US).min(end))
                }
            };
            if let Some(until) = until.filter(|until| frame.now < *until) {
                return Ok(Todo::Pass(until));
            }
            self.pop();
        }
    }

    /// This script, and then the lines of another one.
    #[must_use]
    pub fn followed_by(mut self, other: Option<Self>) -> Self {
        self.lines.extend(other.into_iter().flat_map(|it| it.lines));
        self
    }

    /// Whether the next line does something.
    #[must_use]
    pub fn is_at_action(&self) -> bool {
        matches!(self.lines.front(), Some(Line::Do(_)))
    }

    /// Whether the next line waits for time or for conditions.
    #[must_use]
    pub fn waits(&self) -> bool {
        matches!(self.lines.front(), Some(Line::Run(_) | Line::Wait(_)))
    }

    /// Follows a run that somebody else drives: passes the lines that have waited long enough, up
    /// to the next action. No line times out. Returns when time alone ends the current wait.
    pub fn pass_waits(&mut self, frame: &Frame) -> Option<VirtualTime> {
        loop {
            let since = *self.since.get_or_insert(frame.now);
            match self.lines.front()? {
                Line::Do(_) => return None,
                Line::Run(us) if frame.now < since.plus(*us) => return Some(since.plus(*us)),
                Line::Wait(all) if !self.progress.have_held(all, frame) => {
                    return self.progress.due_after(all, frame.now);
                }
                Line::Run(_) | Line::Wait(_) => self.pop(),
            }
        }
    }

    fn pop(&mut self) {
        self.lines.pop_front();
        (self.since, self.progress) = (None, Progress::default());
    }
}

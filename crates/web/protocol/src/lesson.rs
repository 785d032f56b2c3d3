//! Messages between the page and the lesson worker.
//!
//! The worker parses a lesson file and observes a live cluster. The page forwards messages between
//! the worker and the conductor without decoding them.

use frames::action::Action;
use serde::{Deserialize, Serialize};
pub use teach_types::challenge::{Challenge, ChallengeEntry, CorrectRun};
pub use teach_types::lesson::{
    Answer, Chapter, Entry, GoalResult, Index, Inside, Lesson, Path, Task, Text,
};

use crate::{RequestId, ScriptFailure, course::CourseTest, scenario::ScenarioFile};

/// A message from the page to the lesson worker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToLesson {
    /// Starts a lesson.
    Open {
        /// The file name, for error messages.
        file: String,
        /// The content of the file.
        text: String,
        /// The first step to show, 0-based.
        step: usize,
    },
    /// Parses an instructor's scenario file.
    Read {
        /// The file's URL, or `None` for a local file.
        address: Option<String>,
        /// The content of the file, or `None` if loading failed.
        text: Option<String>,
    },
    /// Parses the list of lessons from the content of `scenarios/index.toml`.
    List(String),
    /// Parses a file of course tests.
    Tests {
        /// The file name, for error messages.
        file: String,
        /// The content of the file.
        text: String,
    },
    /// A message from the conductor: an encoded [`FromConductor`](crate::FromConductor).
    Conductor(Vec<u8>),
    /// The reader pressed a button.
    Press(Press),
    /// Runs a scenario script command, sent by the page that embeds the playground.
    Line {
        /// Returned in [`FromLesson::Line`].
        id: RequestId,
        /// The script command, for example `crash S2`.
        line: String,
    },
    /// Sets the goal of an embedded challenge, as semicolon-separated conditions.
    Goal(String),
}

/// A button that the reader can press during a lesson.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Press {
    /// Go to the next step. If the current step is incomplete, its script runs first at full speed.
    Next,
    /// "Do it for me": run the current step's script while the reader watches.
    DoIt,
    /// Perform the task with this 0-based index if it is the next one, and pause before the one
    /// after it.
    Task(usize),
    /// Choose the answer with this 0-based index.
    Answer(usize),
    /// Go to the start of the step with this 0-based index, which may be the current step.
    Go(usize),
}

/// A message from the lesson worker to the page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromLesson {
    /// A file is invalid. The error message includes the file name, the line and the field.
    Refused(String),
    /// The scenario parsed in response to [`ToLesson::Read`].
    File(Box<ScenarioFile>),
    /// The list of all lessons.
    Index(Index),
    /// The course tests of a file.
    Tests(Vec<CourseTest>),
    /// The updated lesson state for the page to render.
    Show(Box<LessonView>),
    /// A message for the conductor: an encoded [`ToConductor`](crate::ToConductor).
    Conductor(Vec<u8>),
    /// The result of a [`ToLesson::Line`].
    Line {
        /// The id from [`ToLesson::Line`].
        id: RequestId,
        /// The actions to execute (empty if the line only waited), or why the line was rejected.
        result: Result<Vec<Action>, ScriptFailure>,
    },
    /// The result of a [`ToLesson::Goal`].
    Goal(GoalResult),
    /// The 0-based positions of the goal's conditions that hold. Sent whenever they change, until
    /// the goal is decided.
    Progress(Vec<usize>),
}

/// A lesson as the page shows it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonView {
    /// The title and the description of the lesson.
    pub lesson: Lesson,
    /// The number of steps.
    pub steps: usize,
    /// The current step, 0-based.
    pub step: usize,
    /// The text of the current step.
    pub text: Text,
    /// The state of the step.
    pub state: StepState,
    /// The answers to choose from; empty if there is no question.
    pub answers: Vec<Answer>,
    /// The answer that the reader chose in this step or a recent one, if any.
    pub prediction: Option<Answer>,
    /// What the step asks the reader to do, in order.
    pub tasks: Vec<Task>,
    /// How many of the tasks the player has performed.
    pub tasks_done: usize,
    /// Whether [`Press::Task`] performs the next task. It does not while the script waits for the
    /// cluster, or after the reader has acted through other controls.
    pub is_task_ready: bool,
    /// The step of the latest operation to show beside the text.
    pub inside: Option<Inside>,
}

impl LessonView {
    /// The answer that the reader chose to this step's question.
    #[must_use]
    pub fn chosen_answer(&self) -> Option<&Answer> {
        self.prediction.as_ref().filter(|answer| self.answers.contains(answer))
    }
}

/// The state of a step.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum StepState {
    /// The lesson's setup script is advancing the cluster to the start of the step.
    Preparing,
    /// Waiting for the reader to read the text and answer any question. [`Press::Next`] continues.
    Reading,
    /// Waiting for the reader to act or for the cluster to progress. The step ends automatically.
    Open {
        /// Whether the script is currently performing the step.
        is_scripted: bool,
        /// Whether the step is taking longer than expected, so the reader may want to restart it.
        is_late: bool,
    },
}

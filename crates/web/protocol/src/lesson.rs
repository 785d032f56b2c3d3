//! Messages between the page and the lesson worker.
//!
//! The worker parses a lesson file and observes a live cluster. The page forwards messages between
//! the worker and the conductor without decoding them.

use std::fmt;

use serde::{
    Deserialize, Deserializer, Serialize,
    de::{Error, MapAccess, Visitor, value::MapAccessDeserializer},
};
use types::action::Action;

use crate::{RequestId, course::CourseTest, scenario::ScenarioFile};

/// Text in English and Chinese. If a file provides only one language, as `text = "…"` or
/// `text.zh = "…"`, it is used for both.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Text {
    /// English.
    pub en: String,
    /// Simplified Chinese.
    pub zh: String,
}

impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match deserializer.is_human_readable() {
            true => deserializer.deserialize_any(TextVisitor),
            false => Deserialize::deserialize(deserializer).map(|(en, zh)| Self { en, zh }),
        }
    }
}

struct TextVisitor;

impl<'de> Visitor<'de> for TextVisitor {
    type Value = Text;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a string or an `en`/`zh` table")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Text, E> {
        let (en, zh) = (text.to_owned(), text.to_owned());
        Ok(Text { en, zh })
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Text, A::Error> {
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct Languages {
            en: Option<String>,
            zh: Option<String>,
        }
        let Languages { en, zh } = Deserialize::deserialize(MapAccessDeserializer::new(map))?;
        match (en, zh) {
            (Some(en), Some(zh)) => Ok(Text { en, zh }),
            (Some(single), None) | (None, Some(single)) => self.visit_str(&single),
            (None, None) => Err(Error::missing_field("en")),
        }
    }
}

/// The description of a lesson.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    /// The display title.
    pub title: Text,
    /// The main idea of the lesson.
    pub summary: Text,
    /// Estimated duration in minutes.
    pub minutes: u64,
    /// Whether the Raft logs are shown when the lesson starts.
    #[serde(default)]
    pub logs: bool,
    /// Further reading.
    pub reading: Text,
    /// A follow-up exercise.
    pub follow_up: Text,
}

/// All lessons, as `scenarios/index.toml` lists them. A lesson's file is
/// `scenarios/lessons/<id>.toml`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Index {
    /// The lessons, grouped by subject. Later chapters build on earlier ones.
    pub chapters: Vec<Chapter>,
    /// Learning paths: recommended sequences of lessons for different audiences.
    pub paths: Vec<Path>,
}

/// Lessons about one subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Chapter {
    /// The subject.
    pub title: Text,
    /// The chapter's lessons, in order.
    pub lessons: Vec<Entry>,
}

/// A lesson's entry in the [`Index`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// The lesson's file name without `.toml`.
    pub id: String,
    /// The display title.
    pub title: Text,
    /// Estimated duration in minutes.
    pub minutes: u64,
    /// Further reading.
    pub reading: Text,
}

/// A learning path: a recommended sequence of lessons for one audience.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Path {
    /// The intended audience.
    pub audience: Text,
    /// The ids of the lessons, in order.
    pub lessons: Vec<String>,
}

/// One of the choices in a multiple-choice question.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Answer {
    /// The text of this choice.
    pub text: Text,
    /// Feedback shown when the reader chooses this answer.
    pub feedback: Text,
    /// Whether this answer is correct.
    #[serde(default)]
    pub correct: bool,
}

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
    /// Parses an instructor's scenario or playlist file.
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
    /// Sets the goal of an embedded exercise, as semicolon-separated conditions.
    Goal(String),
}

/// A button that the reader can press during a lesson.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Press {
    /// Go to the next step. If the current step is incomplete, its script runs first at full speed.
    Next,
    /// "Do it for me": run the current step's script while the reader watches.
    DoIt,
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
    /// The playlist chapters from a [`ToLesson::Read`], as scenario IDs and file URLs.
    Playlist(Vec<String>),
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
        result: Result<Vec<Action>, String>,
    },
    /// The result of a [`ToLesson::Goal`].
    Goal(GoalResult),
}

/// Whether the reader reached the goal of an embedded exercise.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum GoalResult {
    /// Every condition holds.
    Reached,
    /// A condition that must always hold was violated. The reader has to start a new cluster.
    Missed,
    /// The goal could not be parsed. Contains the reason.
    Unreadable(String),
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
    pub prediction: Option<Text>,
    /// The actions that [`Press::DoIt`] executed in this step or the previous one.
    pub done: Vec<Action>,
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

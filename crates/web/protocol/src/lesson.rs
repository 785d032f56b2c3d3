//! The messages between the page and the lesson worker.
//!
//! The worker reads the file of a lesson and follows a live cluster. The page passes messages
//! between the worker and the conductor without reading them.

use std::fmt;

use serde::{
    Deserialize, Deserializer, Serialize,
    de::{Error, MapAccess, Visitor, value::MapAccessDeserializer},
};
use types::action::Action;

use crate::{AskId, course::CourseTest, scene::ScenarioFile};

/// A text in both languages. If a file has only one, as `text = "…"` or `text.zh = "…"`, it stands
/// for both.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Text {
    /// English.
    pub en: String,
    /// 简体中文.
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
        f.write_str("a text, or texts for `en` and `zh`")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Text, E> {
        let (en, zh) = (text.to_owned(), text.to_owned());
        Ok(Text { en, zh })
    }

    fn visit_map<A: MapAccess<'de>>(self, table: A) -> Result<Text, A::Error> {
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct Languages {
            en: Option<String>,
            zh: Option<String>,
        }
        let Languages { en, zh } = Deserialize::deserialize(MapAccessDeserializer::new(table))?;
        match (en, zh) {
            (Some(en), Some(zh)) => Ok(Text { en, zh }),
            (Some(only), None) | (None, Some(only)) => self.visit_str(&only),
            (None, None) => Err(Error::missing_field("en")),
        }
    }
}

/// The description of a lesson.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    /// Its name.
    pub title: Text,
    /// The main idea of the lesson.
    pub idea: Text,
    /// Its duration in minutes.
    pub minutes: u64,
    /// Whether the reader needs the logs, so that they are visible from the start.
    #[serde(default)]
    pub logs: bool,
    /// Where the reader finds more about it.
    pub paper: Text,
    /// An exercise for afterwards.
    pub alone: Text,
}

/// All lessons, as `scenarios/index.toml` lists them. A lesson's file is
/// `scenarios/lessons/<id>.toml`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Index {
    /// The lessons by subject. Later ones build on earlier ones.
    pub chapters: Vec<Chapter>,
    /// Selected lessons for different kinds of readers.
    pub paths: Vec<Path>,
}

/// Lessons about one subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Chapter {
    /// The subject.
    pub title: Text,
    /// Its lessons, in order.
    pub lessons: Vec<Entry>,
}

/// A lesson in the list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// Its id.
    pub id: String,
    /// Its name.
    pub title: Text,
    /// Its duration in minutes.
    pub minutes: u64,
    /// Where to read about it.
    pub paper: Text,
}

/// Selected lessons for one kind of reader.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Path {
    /// A description of the reader.
    pub who: Text,
    /// The ids of the lessons, in order.
    pub lessons: Vec<String>,
}

/// An answer to a question.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Answer {
    /// The answer.
    pub text: Text,
    /// The reply to a reader who chooses it.
    pub reply: Text,
    /// Whether it is correct.
    #[serde(default)]
    pub right: bool,
}

/// A message from the page to the lesson worker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToLesson {
    /// Starts a lesson.
    Open {
        /// The name of its file, for error messages.
        file: String,
        /// The content of the file.
        text: String,
        /// The first step to show, counted from 0.
        step: usize,
    },
    /// A lecturer's file: a scenario or a playlist.
    Read {
        /// Where it is from; absent if the user dropped it or chose it.
        address: Option<String>,
        /// Absent if it did not load.
        text: Option<String>,
    },
    /// The text of `scenarios/index.toml`.
    List(String),
    /// A file of course tests.
    Tests {
        /// Its name, for error messages.
        file: String,
        /// The content of the file.
        text: String,
    },
    /// A message from the conductor: an encoded [`FromConductor`](crate::FromConductor).
    Heard(Vec<u8>),
    /// The reader pressed a button.
    Press(Press),
    /// The page around an embed asks for something, in a line as in a script.
    Line {
        /// Returned in [`FromLesson::Line`].
        ask: AskId,
        /// For example `crash S2`.
        line: String,
    },
    /// What the reader of an embed should reach: conditions, with semicolons between them.
    Goal(String),
}

/// A button of a lesson.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Press {
    /// Go to the next step. If the present step is not done, its script first does it at full
    /// speed.
    Next,
    /// "Do it for me": the script does the present step while the reader watches.
    DoIt,
    /// Choose an answer to the question, counted from 0.
    Answer(usize),
    /// Go to the start of a step, counted from 0. This also restarts the present step.
    Go(usize),
}

/// A message from the lesson worker to the page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromLesson {
    /// A file cannot be used. The reason names the file, the line and the field.
    Refused(String),
    /// The scenario of a [`ToLesson::Read`].
    File(Box<ScenarioFile>),
    /// The chapters of the playlist of a [`ToLesson::Read`]: ids of scenes, and addresses of files.
    Playlist(Vec<String>),
    /// The list of all lessons.
    Index(Index),
    /// The course tests of a file.
    Tests(Vec<CourseTest>),
    /// What to show from now on.
    Show(Box<LessonView>),
    /// A message for the conductor: an encoded [`ToConductor`](crate::ToConductor).
    Tell(Vec<u8>),
    /// What a [`ToLesson::Line`] led to.
    Line {
        /// The id from [`ToLesson::Line`].
        ask: AskId,
        /// The actions to carry out; none if the line only waited. Or why it was refused.
        result: Result<Vec<Action>, String>,
    },
    /// The result of a [`ToLesson::Goal`].
    Goal(GoalResult),
}

/// Whether the reader of an embed reached the goal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum GoalResult {
    /// Every condition holds.
    Reached,
    /// A condition broke that must always hold. Only a new cluster can reach the goal.
    Missed,
    /// The text is no goal, for this reason.
    Unreadable(String),
}

/// A lesson as the page shows it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonView {
    /// The title and the description of the lesson.
    pub lesson: Lesson,
    /// The number of steps.
    pub steps: usize,
    /// The step that is shown, counted from 0.
    pub step: usize,
    /// What to read.
    pub text: Text,
    /// The state of the step.
    pub state: StepState,
    /// The answers to choose from; empty if there is no question.
    pub answers: Vec<Answer>,
    /// The answer that the reader chose, in this step or shortly before; absent if there is none.
    pub prediction: Option<Text>,
    /// What [`Press::DoIt`] did in this step, or in the one before.
    pub done: Vec<Action>,
}

/// The state of a step.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum StepState {
    /// The script brings the cluster to the start of the step.
    Preparing,
    /// The reader reads, and chooses an answer if there is a question. [`Press::Next`] continues.
    Reading,
    /// The reader must do something, or wait for the cluster. The step then ends by itself.
    Open {
        /// Whether the script is doing the step now.
        is_done_for_you: bool,
        /// Whether the step takes longer than it should. The reader may want to restart it.
        is_late: bool,
    },
}

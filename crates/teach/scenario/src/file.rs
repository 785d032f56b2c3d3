//! The scenario file format: settings, scripts and lesson steps.

use std::{collections::BTreeMap, fmt};

use protocol::lesson::{Answer, Lesson, Text};
use serde::{
    Deserialize, Deserializer,
    de::{DeserializeSeed, Error, MapAccess, Visitor},
};
use toml::Spanned;
use types::{
    permission::{self, Permission},
    settings::{SettingError, SettingSpec, Settings},
};

use crate::{Condition, Goal, Line};

/// A scripted run. With a goal it is an exercise, and with steps it is a lesson.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Scenario {
    /// Overrides of the default settings.
    #[serde(default, deserialize_with = "deserialize_changes")]
    pub settings: Changes,
    /// The heading shown above the cluster diagram.
    pub title: Option<Text>,
    /// A sentence shown below the title that tells the reader what to observe or do.
    pub caption: Option<Text>,
    /// The source text of a valid [`Goal`]. A scenario with a goal is an exercise.
    pub goal: Option<String>,
    /// The reader's permissions, in the format of [`Permission::parse_list`]. `None` allows
    /// everything.
    pub allow: Option<String>,
    /// The script that runs before the cluster is displayed.
    #[serde(default)]
    pub before: Vec<Line>,
    /// The script that runs once the `before` script has finished. The UI plays it back while the
    /// reader watches.
    #[serde(default)]
    pub after: Vec<Line>,
    /// Lesson metadata, or `None` if this is not a lesson.
    pub lesson: Option<Lesson>,
    /// The steps of the lesson, in order.
    #[serde(default)]
    pub steps: Vec<LessonStep>,
    /// The 1-based line numbers of the lines in `before`, followed by those in `after`.
    #[serde(skip)]
    pub line_numbers: Vec<u32>,
}

/// A scenario's scripts with their source spans.
#[derive(Deserialize)]
struct SpannedScripts {
    #[serde(default)]
    before: Vec<Spanned<String>>,
    #[serde(default)]
    after: Vec<Spanned<String>>,
}

/// Returns the 1-based line number of byte offset `at`.
fn line_number_at(text: &str, at: usize) -> u32 {
    let before = text.bytes().take(at);
    before.fold(1, |line, byte| line + u32::from(byte == b'\n'))
}

/// Setting overrides, keyed by setting name. As in URL parameters, a value is either a number or
/// the name of a choice.
pub type Changes = BTreeMap<String, String>;

/// A lesson step: an explanation, a task or a question.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LessonStep {
    /// The text shown to the reader.
    pub text: Text,
    /// If set, the cluster is recreated with these additional setting overrides at the start of the
    /// step, and the scenario's `before` script runs again.
    #[serde(default, deserialize_with = "deserialize_restart")]
    pub restart: Option<Changes>,
    /// The script that runs automatically before the step is shown.
    #[serde(default)]
    pub setup: Vec<Line>,
    /// A script that performs the reader's task, used when the reader skips the step or asks for a
    /// demonstration.
    #[serde(default)]
    pub solution: Vec<Line>,
    /// Playback speed, in permille of real time. Defaults to 50.
    pub speed: Option<u32>,
    /// The step ends when all of these conditions hold, whether as a result of the reader's actions
    /// or of the script.
    #[serde(default)]
    pub until: Vec<Condition>,
    /// Test-only assertions that are checked after the step's script has run. They may include
    /// instructions, which do not affect later steps.
    #[serde(default)]
    pub expect: Vec<Line>,
    /// The possible answers if this step is a multiple-choice question. Exactly one is correct.
    #[serde(default)]
    pub answers: Vec<Answer>,
}

/// Deserializes setting overrides so that an error points to the invalid setting.
pub(crate) fn deserialize_changes<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Changes, D::Error> {
    struct ChangesVisitor;
    impl<'de> Visitor<'de> for ChangesVisitor {
        type Value = Changes;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("settings, such as { stores = 3 }")
        }

        fn visit_map<A: MapAccess<'de>>(self, mut table: A) -> Result<Changes, A::Error> {
            let mut changes = Changes::new();
            while let Some(Name(spec)) = table.next_key()? {
                let value = table.next_value_seed(Value(spec))?;
                changes.insert(spec.name.to_owned(), value);
            }
            Ok(changes)
        }
    }
    deserializer.deserialize_map(ChangesVisitor)
}

/// Like `deserialize_changes`, for an optional table.
fn deserialize_restart<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<Changes>, D::Error> {
    deserialize_changes(deserializer).map(Some)
}

/// A validated setting name.
struct Name(&'static SettingSpec);

impl<'de> Deserialize<'de> for Name {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        SettingSpec::by_name(&name).map(Name).map_err(Error::custom)
    }
}

/// Deserializes and validates a value for the given setting.
struct Value(&'static SettingSpec);

impl Value {
    fn parse_and_validate<E: Error>(self, text: &str) -> Result<String, E> {
        let value = self.0.parse(text).map_err(E::custom)?;
        let set = self.0.set(&mut Settings::default(), value);
        set.map_err(E::custom)?;
        Ok(text.to_owned())
    }
}

impl<'de> DeserializeSeed<'de> for Value {
    type Value = String;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<String, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl Visitor<'_> for Value {
    type Value = String;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a whole number or the name of a choice")
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<String, E> {
        self.parse_and_validate(&value.to_string())
    }

    fn visit_str<E: Error>(self, value: &str) -> Result<String, E> {
        self.parse_and_validate(value)
    }
}

/// An error loading or parsing a scenario file.
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// A built-in lesson was not found, or the network request failed.
    #[error("lesson {name:?} does not exist or could not be loaded")]
    Missing {
        /// The lesson ID.
        name: String,
    },
    /// A file could not be loaded from its URL.
    #[error(
        "{address} could not be loaded. If it is on a different site from the playground, that \
         site must send Access-Control-Allow-Origin."
    )]
    NotLoaded { address: String },
    /// The file is invalid.
    #[error("{file}, line {line}: {problem}")]
    Invalid {
        /// The name of the file.
        file: String,
        /// The 1-based line number of the error.
        line: u32,
        /// A description of the error.
        problem: String,
    },
}

impl ReadError {
    /// Creates an error at byte offset `at` of the file.
    pub(crate) fn at(file: &str, text: &str, at: usize, problem: impl fmt::Display) -> Self {
        Self::Invalid {
            file: file.to_owned(),
            line: line_number_at(text, at),
            problem: problem.to_string(),
        }
    }

    /// Converts a TOML parse error.
    pub(crate) fn from_toml_error(file: &str, text: &str, error: &toml::de::Error) -> Self {
        let at = error.span().map_or(0, |span| span.start);
        Self::at(file, text, at, error.message())
    }
}

/// The location of a validation error.
enum Location {
    /// A top-level key.
    Key(&'static str),
    Lesson,
    /// A step, by 0-based index.
    Step(usize),
    /// The `restart` table of a step.
    Restart(usize),
    /// A script line, given by its step index and its text. The index is `None` for a line in a
    /// top-level script.
    Line(Option<usize>, String),
}

impl Location {
    /// Returns the byte offset of this location in `text`.
    fn byte_offset_in(&self, text: &str) -> usize {
        let after = |from: usize, wanted: &str| from + text[from..].find(wanted).unwrap_or(0);
        let step = |index: usize| {
            let mut steps = text.match_indices("[[steps]]");
            steps.nth(index).map_or(0, |(at, _)| at)
        };
        match self {
            Self::Key(key) => {
                let lines = text.split_inclusive('\n');
                let before = lines.take_while(|line| !line.trim_start().starts_with(key));
                let at = before.map(str::len).sum();
                if at < text.len() { at } else { after(0, key) }
            }
            Self::Lesson => text.find("[lesson]").unwrap_or_else(|| step(0)),
            Self::Step(index) => step(*index),
            Self::Restart(index) => after(step(*index), "restart"),
            Self::Line(index, line) => after(index.map_or(0, step), line),
        }
    }
}

/// Returns the line number in the file `text` at which the script line `line` of step `step`
/// appears. If the line is not found, returns the line number at which the step starts.
pub(crate) fn line_number_in_step(text: &str, step: usize, line: &str) -> u32 {
    line_number_at(text, Location::Line(Some(step), line.to_owned()).byte_offset_in(text))
}

impl Scenario {
    /// Parses and validates a scenario file.
    ///
    /// # Errors
    ///
    /// Returns a [`ReadError`] with the file name and line number if the file is invalid.
    pub fn read(file: &str, text: &str) -> Result<Self, ReadError> {
        let to_read_error = |error| ReadError::from_toml_error(file, text, &error);
        let mut scenario: Self = toml::from_str(text).map_err(to_read_error)?;
        let SpannedScripts { before, after } = toml::from_str(text).map_err(to_read_error)?;
        let lines = before.iter().chain(&after);
        scenario.line_numbers = lines.map(|line| line_number_at(text, line.span().start)).collect();
        scenario.validate().map_err(|(part, problem)| {
            ReadError::at(file, text, part.byte_offset_in(text), problem)
        })?;
        Ok(scenario)
    }

    /// Checks the constraints that span multiple fields.
    fn validate(&self) -> Result<(), (Location, String)> {
        if self.lesson.is_some() == self.steps.is_empty() {
            let problem = "a lesson needs both `lesson` and `steps`";
            return Err((Location::Lesson, problem.to_owned()));
        }
        if self.lesson.is_some() && !self.after.is_empty() {
            let problem = "a lesson cannot have `after`; use `steps` instead";
            return Err((Location::Lesson, problem.to_owned()));
        }
        let stores = |changes: &Changes, part| match self.settings(changes) {
            Ok(settings) => Ok(settings.stores),
            Err(error) => Err((part, error.to_string())),
        };
        let mut count = stores(&Changes::new(), Location::Key("settings"))?;
        self.check_goal_and_permissions(count)?;
        check_stores_exist(None, self.before.iter().chain(&self.after), count)?;
        for (index, step) in self.steps.iter().enumerate() {
            if let Some(problem) = step.validation_error() {
                return Err((Location::Step(index), problem.to_owned()));
            }
            if let Some(changes) = &step.restart {
                count = stores(changes, Location::Restart(index))?;
                check_stores_exist(None, &self.before, count)?;
            }
            let until = step.until.iter().cloned();
            let until: Vec<Line> = until.map(|condition| Line::Wait(vec![condition])).collect();
            let lines = step.setup.iter().chain(&step.solution).chain(&until);
            check_stores_exist(Some(index), lines.chain(&step.expect), count)?;
        }
        Ok(())
    }

    fn check_goal_and_permissions(&self, stores: u64) -> Result<(), (Location, String)> {
        let invalid = |key, problem| Err((Location::Key(key), problem));
        let allowed = self.allow.as_deref().map(Permission::parse_list);
        if allowed == Some(None) {
            return invalid("allow", format!("valid values are {}", permission::VALID_NAMES));
        }
        let goal = match self.goal.as_deref().map(Goal::read) {
            None => return Ok(()),
            Some(Err(problem)) => return invalid("goal", problem),
            Some(Ok(goal)) => goal,
        };
        if self.lesson.is_some() {
            return invalid("goal", "a lesson cannot have `goal`; use `until` instead".to_owned());
        }
        let may_add = allowed.flatten();
        let may_add = may_add.is_none_or(|all| all.contains(&Permission::Stores));
        match goal.stores().iter().find(|store| store.get() > stores) {
            Some(store) if !may_add => invalid("goal", format!("there is no {store}")),
            _ => Ok(()),
        }
    }

    /// Returns the scenario's settings with `changes` applied on top.
    ///
    /// # Errors
    ///
    /// Returns [`SettingError`] if the result is invalid. This cannot happen for a parsed scenario
    /// and the overrides of one of its steps.
    pub fn settings(&self, changes: &Changes) -> Result<Settings, SettingError> {
        let mut settings = Settings::default();
        for (name, value) in self.settings.iter().chain(changes) {
            let spec = SettingSpec::by_name(name)?;
            spec.set(&mut settings, spec.parse(value)?)?;
        }
        // Validate only at the end, because lowering a maximum may also require lowering the
        // minimum.
        settings.validate()
    }
}

impl LessonStep {
    fn validation_error(&self) -> Option<&'static str> {
        let correct = self.answers.iter().filter(|answer| answer.correct).count();
        if !self.answers.is_empty() && correct != 1 {
            Some("exactly one answer must be correct")
        } else if !self.answers.is_empty() && !self.solution.is_empty() {
            Some("a question cannot have `solution`; move it to the next step")
        } else if !self.solution.is_empty() && self.until.is_empty() {
            Some("`solution` needs `until`")
        } else {
            None
        }
    }
}

/// Checks that no line refers to a store ID above `count`. Scripts cannot add stores.
fn check_stores_exist<'a>(
    step: Option<usize>,
    lines: impl IntoIterator<Item = &'a Line>,
    count: u64,
) -> Result<(), (Location, String)> {
    for line in lines {
        if let Some(store) = line.stores().iter().find(|store| store.get() > count) {
            let problem = format!("{:?}: there is no {store}", line.text());
            return Err((Location::Line(step, line.text()), problem));
        }
    }
    Ok(())
}

//! What a scenario's file holds: settings, a script, and for lessons the steps with their texts.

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

/// A prepared run, and what there is to learn from it.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Scenario {
    /// Settings that differ from the usual ones, by name.
    #[serde(default, deserialize_with = "read_changes")]
    pub settings: Changes,
    /// The heading above the stage.
    pub title: Option<Text>,
    /// A sentence below the title: what to notice, or the task.
    pub caption: Option<Text>,
    /// What makes an exercise of it: the text of a valid [`Goal`].
    pub goal: Option<String>,
    /// What the reader may do: a valid text for [`Permission::read_all`]. Absent for everything.
    pub allow: Option<String>,
    /// What happens before the run is shown.
    #[serde(default)]
    pub before: Vec<Line>,
    /// How a scene goes on after the moment that it is about. The page plays it.
    #[serde(default)]
    pub after: Vec<Line>,
    /// What makes a lesson of it; absent in a scene.
    pub lesson: Option<Lesson>,
    /// The steps of the lesson, in order.
    #[serde(default)]
    pub steps: Vec<LessonStep>,
    /// Where each line of `before` and then of `after` is in the file, counted from 1.
    #[serde(skip)]
    pub line_numbers: Vec<u32>,
}

/// The scripts of a scene as they are written.
#[derive(Deserialize)]
struct Written {
    #[serde(default)]
    before: Vec<Spanned<String>>,
    #[serde(default)]
    after: Vec<Spanned<String>>,
}

/// The number of the line with this byte of a text, counted from 1.
fn line_at(text: &str, at: usize) -> u32 {
    let before = text.bytes().take(at);
    before.fold(1, |line, byte| line + u32::from(byte == b'\n'))
}

/// Changed settings, by name; values as in links, so that choices can be named.
pub type Changes = BTreeMap<String, SettingText>;

/// A step of a lesson: something to read, to do, or to predict.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LessonStep {
    /// What to read.
    pub text: Text,
    /// Present where the cluster starts anew before this step: what differs from the settings of
    /// the scenario. `before` happens again.
    #[serde(default, deserialize_with = "read_restart")]
    pub restart: Option<Changes>,
    /// What happens by itself before the step is shown.
    #[serde(default)]
    pub setup: Vec<Line>,
    /// What the reader is asked to do.
    #[serde(default)]
    pub todo: Vec<Line>,
    /// How fast time passes while the reader watches, in thousandths of real time; 50 unless said.
    pub speed: Option<u32>,
    /// The step ends when all of these hold, whether the reader or the script caused it.
    #[serde(default)]
    pub until: Vec<Condition>,
    /// What must be so after the step when its script did it, for tests alone. It may do something
    /// to find out; the steps after it do not notice.
    #[serde(default)]
    pub expect: Vec<Line>,
    /// A question's answers; one of them is right.
    #[serde(default)]
    pub answers: Vec<Answer>,
}

/// The value of a setting: a number, or the name of a choice.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SettingText(pub String);

/// Reads settings. An error has the place of the setting that is wrong.
pub(crate) fn read_changes<'de, D: Deserializer<'de>>(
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

/// The same for a table that can be absent.
fn read_restart<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Changes>, D::Error> {
    read_changes(deserializer).map(Some)
}

/// The name of a setting.
struct Name(&'static SettingSpec);

impl<'de> Deserialize<'de> for Name {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct NameVisitor;
        impl Visitor<'_> for NameVisitor {
            type Value = Name;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("the name of a setting")
            }

            fn visit_str<E: Error>(self, text: &str) -> Result<Name, E> {
                SettingSpec::named(text).map(Name).map_err(E::custom)
            }
        }
        deserializer.deserialize_str(NameVisitor)
    }
}

/// The value of this setting.
struct Value(&'static SettingSpec);

impl Value {
    fn check<E: Error>(self, text: &str) -> Result<SettingText, E> {
        let value = self.0.parse(text).map_err(E::custom)?;
        let set = self.0.set(&mut Settings::default(), value);
        set.map_err(E::custom)?;
        Ok(SettingText(text.to_owned()))
    }
}

impl<'de> DeserializeSeed<'de> for Value {
    type Value = SettingText;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<SettingText, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl Visitor<'_> for Value {
    type Value = SettingText;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a whole number or the name of a choice")
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<SettingText, E> {
        self.check(&value.to_string())
    }

    fn visit_str<E: Error>(self, value: &str) -> Result<SettingText, E> {
        self.check(value)
    }
}

/// A file that cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// The server had no such file, or the network failed.
    #[error("there is no lesson {name:?}, or it did not load")]
    Missing {
        /// The id of the lesson.
        name: String,
    },
    /// The same for a file at any address.
    #[error(
        "{address} did not load. If it is on another site than the playground, that site must \
         send Access-Control-Allow-Origin."
    )]
    NotLoaded { address: String },
    /// A mistake in the file.
    #[error("{file}, line {line}: {problem}")]
    Mistake {
        /// The name of the file.
        file: String,
        /// The line with the mistake, counted from 1.
        line: u32,
        /// What is wrong there.
        problem: String,
    },
}

impl ReadError {
    /// A mistake at this byte of the file.
    pub(crate) fn at(file: &str, text: &str, at: usize, problem: impl fmt::Display) -> Self {
        Self::Mistake {
            file: file.to_owned(),
            line: line_at(text, at),
            problem: problem.to_string(),
        }
    }

    /// What the parser refuses.
    pub(crate) fn toml(file: &str, text: &str, error: &toml::de::Error) -> Self {
        let at = error.span().map_or(0, |span| span.start);
        Self::at(file, text, at, error.message())
    }
}

/// Where a scenario has a mistake.
enum Location {
    /// A key at the top of the file.
    Key(&'static str),
    Lesson,
    /// A step, counted from 0.
    Step(usize),
    /// The settings of a step.
    Restart(usize),
    /// This line, in a step or before all of them.
    Line(Option<usize>, String),
}

impl Location {
    /// Where it begins in the text of the file.
    fn find(&self, text: &str) -> usize {
        let after = |from: usize, wanted: &str| from + text[from..].find(wanted).unwrap_or(0);
        let step = |nth: usize| {
            let mut steps = text.match_indices("[[steps]]");
            steps.nth(nth).map_or(0, |(at, _)| at)
        };
        match self {
            Self::Key(key) => {
                let lines = text.split_inclusive('\n');
                let before = lines.take_while(|line| !line.trim_start().starts_with(key));
                let at = before.map(str::len).sum();
                if at < text.len() { at } else { after(0, key) }
            }
            Self::Lesson => text.find("[lesson]").unwrap_or_else(|| step(0)),
            Self::Step(nth) => step(*nth),
            Self::Restart(nth) => after(step(*nth), "restart"),
            Self::Line(nth, line) => after(nth.map_or(0, step), line),
        }
    }
}

/// The number of the line in a file that has this line of a step, or else the start of the step.
pub(crate) fn line_in_step(text: &str, step: usize, line: &str) -> u32 {
    line_at(text, Location::Line(Some(step), line.to_owned()).find(text))
}

impl Scenario {
    /// Reads the text of a file.
    ///
    /// # Errors
    ///
    /// [`ReadError`] names the file and the line.
    pub fn read(file: &str, text: &str) -> Result<Self, ReadError> {
        let mistake = |error| ReadError::toml(file, text, &error);
        let mut scenario: Self = toml::from_str(text).map_err(mistake)?;
        let Written { before, after } = toml::from_str(text).map_err(mistake)?;
        let lines = before.iter().chain(&after);
        scenario.line_numbers = lines.map(|line| line_at(text, line.span().start)).collect();
        scenario
            .check_parts()
            .map_err(|(part, problem)| ReadError::at(file, text, part.find(text), problem))?;
        Ok(scenario)
    }

    /// Checks what no single field shows.
    fn check_parts(&self) -> Result<(), (Location, String)> {
        if self.lesson.is_some() == self.steps.is_empty() {
            let problem = "a lesson has both `lesson` and `steps`";
            return Err((Location::Lesson, problem.to_owned()));
        }
        if self.lesson.is_some() && !self.after.is_empty() {
            let problem = "a lesson has steps in place of `after`";
            return Err((Location::Lesson, problem.to_owned()));
        }
        let stores = |changes: &Changes, part| match self.settings(changes) {
            Ok(settings) => Ok(settings.stores),
            Err(error) => Err((part, error.to_string())),
        };
        let mut count = stores(&Changes::new(), Location::Key("settings"))?;
        self.check_exercise(count)?;
        check_stores(None, self.before.iter().chain(&self.after), count)?;
        for (nth, step) in self.steps.iter().enumerate() {
            if let Some(problem) = step.problem() {
                return Err((Location::Step(nth), problem.to_owned()));
            }
            if let Some(changes) = &step.restart {
                count = stores(changes, Location::Restart(nth))?;
                check_stores(None, &self.before, count)?;
            }
            let until = step.until.iter().cloned();
            let until: Vec<Line> = until.map(|one| Line::Wait(vec![one])).collect();
            let lines = step.setup.iter().chain(&step.todo).chain(&until);
            check_stores(Some(nth), lines.chain(&step.expect), count)?;
        }
        Ok(())
    }

    fn check_exercise(&self, stores: u64) -> Result<(), (Location, String)> {
        let wrong = |key, problem| Err((Location::Key(key), problem));
        let allowed = self.allow.as_deref().map(Permission::read_all);
        if allowed == Some(None) {
            return wrong("allow", format!("the words are {}", permission::WORDS));
        }
        let goal = match self.goal.as_deref().map(Goal::read) {
            None => return Ok(()),
            Some(Err(problem)) => return wrong("goal", problem),
            Some(Ok(goal)) => goal,
        };
        if self.lesson.is_some() {
            return wrong("goal", "a lesson has `until` in place of `goal`".to_owned());
        }
        let may_add = allowed.flatten();
        let may_add = may_add.is_none_or(|all| all.contains(&Permission::Stores));
        match goal.stores().iter().find(|store| store.get() > stores) {
            Some(store) if !may_add => wrong("goal", format!("there is no {store}")),
            _ => Ok(()),
        }
    }

    /// The settings of its cluster, with later changes.
    ///
    /// # Errors
    ///
    /// [`SettingError`]; never for one that was read from a file, with the changes of its steps.
    pub fn settings(&self, changes: &Changes) -> Result<Settings, SettingError> {
        let mut settings = Settings::default();
        for (name, value) in self.settings.iter().chain(changes) {
            let spec = SettingSpec::named(name)?;
            spec.set(&mut settings, spec.parse(&value.0)?)?;
        }
        // Only all of them together must fit: a smaller maximum needs its smaller minimum.
        settings.validate()
    }
}

impl LessonStep {
    fn problem(&self) -> Option<&'static str> {
        let right = self.answers.iter().filter(|answer| answer.right).count();
        if !self.answers.is_empty() && right != 1 {
            Some("exactly one answer must be right")
        } else if !self.answers.is_empty() && !self.todo.is_empty() {
            Some("a question comes before the step that decides it, with nothing to do")
        } else if !self.todo.is_empty() && self.until.is_empty() {
            Some("`todo` needs `until`")
        } else {
            None
        }
    }
}

/// Checks that lines name no store above `count`. No line adds one.
fn check_stores<'a>(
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

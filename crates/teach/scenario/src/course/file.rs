//! Parses course test files. Most tests in a course differ only in their faults, so the file
//! defines the shared steps once.

use protocol::{
    course::{CourseBug, CourseStep, CourseTest},
    lesson::Text,
};
use serde::Deserialize;

use crate::{Changes, ReadError, file::deserialize_changes};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    /// The name of the course.
    course: String,
    /// Groups of equivalent test name suffixes, such as `2A` and `3A`. Each group starts with the
    /// suffix used in this file, followed by those used in other editions of the course.
    #[serde(default)]
    labs: Vec<Vec<String>>,
    /// Settings for all tests.
    #[serde(default, deserialize_with = "deserialize_changes")]
    settings: Changes,
    /// The template for tests that set `clients`.
    rounds: Rounds,
    tests: Vec<TestTemplate>,
}

/// A template for tests that run concurrent clients for several rounds.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Rounds {
    count: usize,
    checks: Text,
    steps: Vec<StepTemplate>,
    /// The faults that a test can enable.
    faults: Vec<Fault>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Fault {
    name: String,
    #[serde(default, deserialize_with = "deserialize_changes")]
    settings: Changes,
    text: Text,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct TestTemplate {
    name: String,
    #[serde(default, deserialize_with = "deserialize_changes")]
    settings: Changes,
    /// Number of clients. If set, the test is generated from the `rounds` template.
    clients: Option<u32>,
    /// Names of faults defined in [`Rounds`].
    #[serde(default)]
    faults: Vec<String>,
    checks: Option<Text>,
    #[serde(default)]
    steps: Vec<StepTemplate>,
    bug: Option<CourseBug>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StepTemplate {
    en: String,
    zh: String,
    #[serde(rename = "do")]
    lines: Vec<String>,
    /// Number of times to repeat the step's script.
    #[serde(default = "default_repeat_count")]
    times: usize,
    /// If set, the step is included only when this fault is enabled.
    only: Option<String>,
}

const fn default_repeat_count() -> usize {
    1
}

/// Parses a course test file.
///
/// # Errors
///
/// Returns a [`ReadError`] with the file name and line number if the file is invalid.
pub fn parse_tests(name: &str, text: &str) -> Result<Vec<CourseTest>, ReadError> {
    let file: File =
        toml::from_str(text).map_err(|error| ReadError::from_toml_error(name, text, &error))?;
    let tests = file.tests.iter().map(|test| {
        test.to_course_test(&file).map_err(|problem| {
            let at = text.find(&format!("{:?}", test.name)).unwrap_or(0);
            ReadError::at(name, text, at, format!("{}: {problem}", test.name))
        })
    });
    tests.collect()
}

impl TestTemplate {
    fn to_course_test(&self, file: &File) -> Result<CourseTest, String> {
        let mut settings = file.settings.clone();
        let (checks, steps) = match (self.clients, &self.checks) {
            (None, Some(checks)) => {
                (checks.clone(), self.steps.iter().map(|step| step.to_step(&[])).collect())
            }
            (Some(clients), None) => {
                let (count, Text { en, zh }) = (clients.to_string(), &file.rounds.checks);
                let mut checks = fill_text(en, zh, &[("clients", count.as_str())]);
                for name in &self.faults {
                    let fault = file.rounds.faults.iter().find(|fault| fault.name == *name);
                    let fault = fault.ok_or_else(|| format!("unknown fault {name:?}"))?;
                    settings.extend(fault.settings.clone());
                    checks.en = format!("{} {}", checks.en, fault.text.en);
                    checks.zh.push_str(&fault.text.zh);
                }
                (checks, self.expand_rounds(clients, &file.rounds))
            }
            _ => return Err("specify either `clients`, or `checks` and `steps`".to_owned()),
        };
        settings.extend(self.settings.clone());
        let other_names = file.labs.iter().find_map(|labs| {
            let (lab, others) = labs.split_first()?;
            let name = self.name.strip_suffix(lab.as_str())?;
            Some(others.iter().map(|lab| format!("{name}{lab}")).collect())
        });
        Ok(CourseTest {
            name: self.name.clone(),
            other_names: other_names.unwrap_or_default(),
            course: file.course.clone(),
            checks,
            settings: settings.into_iter().collect(),
            steps,
            bug: self.bug.clone(),
        })
    }

    fn expand_rounds(&self, clients: u32, rounds: &Rounds) -> Vec<CourseStep> {
        let (clients, faults) = (clients.to_string(), self.faults.join(" "));
        let is_wanted = |step: &&StepTemplate| {
            let only = step.only.as_ref();
            only.is_none_or(|only| self.faults.contains(only))
        };
        let all = (1..=rounds.count).flat_map(|round| {
            let round = round.to_string();
            let steps = rounds.steps.iter().filter(is_wanted);
            let values = [
                ("clients", clients.as_str()),
                ("faults", faults.as_str()),
                ("round", round.as_str()),
            ];
            steps.map(|step| step.to_step(&values)).collect::<Vec<_>>()
        });
        all.collect()
    }
}

impl StepTemplate {
    fn to_step(&self, values: &[(&str, &str)]) -> CourseStep {
        let lines = std::iter::repeat_n(&self.lines, self.times).flatten();
        CourseStep {
            text: fill_text(&self.en, &self.zh, values),
            lines: lines.map(|line| fill(line, values)).collect(),
        }
    }
}

/// Substitutes values for placeholders such as `{round}`.
fn fill(text: &str, values: &[(&str, &str)]) -> String {
    values
        .iter()
        .fold(text.to_owned(), |text, (name, value)| text.replace(&format!("{{{name}}}"), value))
}

fn fill_text(en: &str, zh: &str, values: &[(&str, &str)]) -> Text {
    let (en, zh) = (fill(en, values), fill(zh, values));
    Text { en, zh }
}

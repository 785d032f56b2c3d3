//! The tests of TinyKV and MIT 6.824 that the playground can run and replay.

use serde::{Deserialize, Serialize};
use types::time::VirtualTime;

use crate::lesson::Text;

/// A course test, with the data needed to run and explain it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CourseTest {
    /// The test's name in the course, for example `TestBasicConfChange3B`.
    pub name: String,
    /// The test's names in other years of the course. They differ only in the lab number.
    pub other_names: Vec<String>,
    /// The course that the test belongs to.
    pub course: String,
    /// What the test checks.
    pub checks: Text,
    /// Non-default cluster settings, as name-value pairs.
    pub settings: Vec<(String, String)>,
    /// The steps, in order.
    pub steps: Vec<CourseStep>,
    /// An injected bug that makes the test fail, or `None` if none is known.
    pub bug: Option<CourseBug>,
}

impl CourseTest {
    /// The name followed by the lab numbers of other years, for example `TestFigure82C / 3C`.
    #[must_use]
    pub fn title(&self) -> String {
        let other_labs =
            self.other_names.iter().filter_map(|name| name.get(name.len().saturating_sub(2)..));
        std::iter::once(self.name.as_str()).chain(other_labs).collect::<Vec<_>>().join(" / ")
    }
}

/// A step of a course test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CourseStep {
    /// A description of what the step does and what it checks.
    pub text: Text,
    /// The script for this step. See `tests/course-tests.md` for the syntax.
    pub lines: Vec<String>,
}

/// An injected bug that makes a course test fail.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CourseBug {
    /// The name of the bug.
    pub name: String,
    /// The seed with which the test fails.
    pub seed: u64,
    /// The failing step, 1-based.
    pub step: usize,
}

/// The outcome of a course test.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct CourseRun {
    /// Start time of each step. Steps after a failure are omitted.
    pub step_starts: Vec<VirtualTime>,
    /// Why the last step failed, in English, or `None` if the test passed.
    pub failure: Option<String>,
}

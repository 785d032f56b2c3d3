//! The tests of TinyKV and MIT 6.824 that the page can play.

use serde::{Deserialize, Serialize};
use types::time::VirtualTime;

use crate::lesson::Text;

/// A test of a course, with all that is needed to carry it out and to explain it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CourseTest {
    /// Its name in the course, for example `TestBasicConfChange3B`.
    pub name: String,
    /// Its names in other years of the course, which differ in the number of the lab.
    pub other_names: Vec<String>,
    /// The course.
    pub course: String,
    /// What it checks.
    pub checks: Text,
    /// The settings of its cluster that differ from the default ones: name and value.
    pub settings: Vec<(String, String)>,
    /// Its steps, in order.
    pub steps: Vec<CourseStep>,
    /// An injected bug with which it fails; absent if none is known.
    pub bug: Option<CourseBug>,
}

impl CourseTest {
    /// Its name with the labs of other years: `TestFigure82C / 3C`.
    #[must_use]
    pub fn title(&self) -> String {
        let lab = |name: &String| name.get(name.len().saturating_sub(2)..).map(str::to_owned);
        let labs = self.other_names.iter().filter_map(lab);
        let all: Vec<String> = std::iter::once(self.name.clone()).chain(labs).collect();
        all.join(" / ")
    }
}

/// A step of a course test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CourseStep {
    /// What happens, and what is checked.
    pub text: Text,
    /// The same for the machine; `docs/reference/course-tests.md` lists the lines.
    pub lines: Vec<String>,
}

/// An injected bug with which a course test fails.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CourseBug {
    /// The name of the bug.
    pub name: String,
    /// The seed with which the test fails.
    pub seed: u64,
    /// The step that fails, counted from 1.
    pub step: usize,
}

/// How a course test went.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct CourseRun {
    /// When each step began. There are fewer than the test has if it failed.
    pub begins: Vec<VirtualTime>,
    /// Why the last of these steps failed, in English, as tests print it; absent if none did.
    pub failure: Option<String>,
}

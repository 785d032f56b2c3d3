//! Generated fault schedules. Each part of a lab gets one extra test, whose runs follow a random
//! [`Plan`] instead of the course's tester.

mod commands;
mod driver;
mod plan;
mod story;

pub(crate) use self::driver::Driver;
pub use self::plan::Plan;
pub use self::story::Story;

use serde::{Deserialize, Serialize};

use crate::{Program, part_name};

/// The name of a generated test, without the name of its part.
pub const GENERATED_TEST_PREFIX: &str = "TestGeneratedFaults";

/// A part of a lab, which determines the steps that a plan may contain. Each part includes the
/// earlier parts of its course.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Part {
    Election,
    Log,
    Persistence,
    Snapshots,
    TinykvStore,
    TinykvSnapshots,
    TinykvRegions,
}

impl Part {
    /// The parts of the program's course in order, with the suffixes of their names. MIT renumbers
    /// its labs, so those parts are identified by their letter.
    fn all(program: &Program) -> &'static [(Self, &'static str)] {
        if program.is_tinykv() {
            &[(Self::TinykvStore, "2B"), (Self::TinykvSnapshots, "2C"), (Self::TinykvRegions, "3B")]
        } else {
            &[
                (Self::Election, "A"),
                (Self::Log, "B"),
                (Self::Persistence, "C"),
                (Self::Snapshots, "D"),
            ]
        }
    }

    const fn is_tinykv(self) -> bool {
        matches!(self, Self::TinykvStore | Self::TinykvSnapshots | Self::TinykvRegions)
    }
}

impl Program {
    /// Adds a generated test for each part, up to the first part that the student has not started.
    pub(crate) fn add_generated_tests(&mut self) {
        if !self.can_generate {
            return;
        }
        let names: Vec<String> = Part::all(self)
            .iter()
            .map_while(|(_, suffix)| self.generated_test_name(suffix))
            .collect();
        self.tests.extend(names);
    }

    /// The name of the generated test for the part with this suffix, or `None` if the lab has no
    /// such part or the student has not started it.
    fn generated_test_name(&self, suffix: &str) -> Option<String> {
        // TinyKV's 3B builds on 3A, which has no generated test of its own.
        let is_unstarted =
            self.skeleton.iter().any(|part| part == suffix || (suffix == "3B" && part == "3A"));
        if is_unstarted {
            return None;
        }
        // Until 2017, the Raft lab had no snapshots, and its test names had no part.
        let is_old_part = suffix != "D" && self.test_index("TestInitialElection").is_some();
        let name = self
            .tests
            .iter()
            .map(|test| part_name(test))
            .find(|name| name.ends_with(suffix))
            .or(is_old_part.then_some(suffix))?;
        Some(format!("{GENERATED_TEST_PREFIX}{name}"))
    }

    /// The part that the test with this index covers, or `None` unless it is a generated test.
    pub(crate) fn generated_part(&self, test: u16) -> Option<Part> {
        if !self.can_generate {
            return None;
        }
        let name = self.test_name(test)?.strip_prefix(GENERATED_TEST_PREFIX)?;
        let (part, _) = Part::all(self).iter().find(|(_, suffix)| name.ends_with(suffix))?;
        Some(*part)
    }
}

#[cfg(test)]
mod tests;

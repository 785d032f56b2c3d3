//! Generated fault schedules. Each part of a lab gets one extra test, whose runs follow a random
//! [`Plan`] instead of the course's tester.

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
        match program.is_tinykv() {
            true => &[
                (Self::TinykvStore, "2B"),
                (Self::TinykvSnapshots, "2C"),
                (Self::TinykvRegions, "3B"),
            ],
            false => &[
                (Self::Election, "A"),
                (Self::Log, "B"),
                (Self::Persistence, "C"),
                (Self::Snapshots, "D"),
            ],
        }
    }

    const fn is_tinykv(self) -> bool {
        matches!(self, Self::TinykvStore | Self::TinykvSnapshots | Self::TinykvRegions)
    }
}

impl Program {
    /// Adds a generated test for each part, up to the first part that the student has not started.
    pub(crate) fn add_generated_tests(&mut self) {
        let test_name = |(_, suffix): &(Part, &str)| {
            let is_missing = |part: &String| part == suffix || *suffix == "3B" && part == "3A";
            let mut names = self.tests.iter().map(|test| part_name(test));
            // Until 2017, the Raft lab had no snapshots, and its test names had no part.
            let is_old = *suffix != "D" && self.tests.iter().any(|it| it == "TestInitialElection");
            let name = names.find(|name| name.ends_with(suffix));
            let name = name.or(is_old.then_some(suffix))?;
            let is_started = self.can_generate && !self.skeleton.iter().any(is_missing);
            is_started.then(|| format!("{GENERATED_TEST_PREFIX}{name}"))
        };
        let names: Vec<String> = Part::all(self).iter().map_while(test_name).collect();
        self.tests.extend(names);
    }

    /// The part that the test with this index covers, or `None` unless it is a generated test.
    pub(crate) fn generated_part(&self, test: u16) -> Option<Part> {
        let name = self.test_name(test)?.strip_prefix(GENERATED_TEST_PREFIX)?;
        let mut parts = Part::all(self).iter().filter(|_| self.can_generate);
        parts.find_map(|(part, suffix)| name.ends_with(suffix).then_some(*part))
    }
}

#[cfg(test)]
mod tests;

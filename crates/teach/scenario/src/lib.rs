//! Scenarios: prepared runs. Each is a file in `www/scenarios/` with the settings of a cluster and
//! what happens to it. Scenes lead to the moment that they are about; lessons go on from there, in
//! steps with texts. `docs/scenarios.md` tells how to write one.
//!
//! [`Condition`] and [`Instruction`] need only a frame of the page. [`Run`] carries out a scenario
//! in the simulator, and [`check()`] is the test of it in CI.

pub mod bug;
mod check;
mod condition;
pub mod course;
mod file;
mod goal;
mod instruction;
mod lecture;
mod player;
mod requests;
mod run;
mod script;
mod words;
mod written;

pub use check::{CheckError, Place, check};
pub use condition::{Condition, LIMIT_MS, Progress};
pub use file::{Changes, LessonStep, ReadError, Scenario, SettingText};
pub use goal::Goal;
pub use instruction::{Instruction, Line};
pub use lecture::read_for_page;
pub use player::{LessonPlayer, Reaction};
pub use requests::Requests;
pub use run::{Run, RunError, run};
pub use script::{Script, Todo};
pub use words::WordError;
pub use written::{line_of, write};

/// The scenes that come with the page, in the order in which they are offered: id and file.
pub const SCENES: [(&str, &str); 9] = [
    (
        "election",
        include_str!("../../../../www/scenarios/election.toml"),
    ),
    (
        "split-vote",
        include_str!("../../../../www/scenarios/split-vote.toml"),
    ),
    (
        "minority",
        include_str!("../../../../www/scenarios/minority.toml"),
    ),
    (
        "longest-log",
        include_str!("../../../../www/scenarios/longest-log.toml"),
    ),
    (
        "figure-7",
        include_str!("../../../../www/scenarios/figure-7.toml"),
    ),
    (
        "figure-8",
        include_str!("../../../../www/scenarios/figure-8.toml"),
    ),
    (
        "joint",
        include_str!("../../../../www/scenarios/joint.toml"),
    ),
    (
        "snapshot",
        include_str!("../../../../www/scenarios/snapshot.toml"),
    ),
    (
        "region-split",
        include_str!("../../../../www/scenarios/region-split.toml"),
    ),
];

impl Scenario {
    /// A scene that comes with the page.
    ///
    /// # Panics
    ///
    /// When its file is no scenario, which a test forbids.
    #[must_use]
    pub fn named(id: &str) -> Option<Self> {
        let (_, text) = SCENES.iter().find(|(name, _)| *name == id)?;
        Some(Self::read(id, text).expect("a test reads every file"))
    }
}

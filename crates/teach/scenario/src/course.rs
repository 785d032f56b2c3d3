//! Tests of TinyKV and MIT 6.824, carried out so that they can be watched.
//!
//! The files in `www/scenarios/course/` name the steps of each test and say in lines what happens
//! in them. `docs/course-tests.md` lists these lines.

mod clients;
mod file;
mod lines;
mod runner;

use cluster::{Recording, RuleRegistries};
use protocol::course::{CourseRun, CourseTest};
use types::{
    settings::{SettingError, SettingSpec, Settings},
    time::VirtualTime,
    verdict::Violation,
};

pub use file::read;

use crate::{Run, RunError};
use runner::Runner;

/// A course test that was carried out.
#[derive(Debug)]
pub struct Shown {
    /// The run. It ends where the test does.
    pub recording: Recording,
    /// How the test went.
    pub run: CourseRun,
    /// The first invariant violation. The test went on after it.
    pub violation: Option<Violation>,
    /// The cluster as the test left it.
    pub cluster: Run,
}

/// Carries out a test, with its bug or with the correct rules.
///
/// # Errors
///
/// [`RunError`] if its settings are invalid, or if it cannot be recorded.
pub fn show(
    test: &CourseTest,
    has_bug: bool,
    rule_registries: RuleRegistries,
) -> Result<Shown, RunError> {
    let seed = test.bug.as_ref().map_or(1, |bug| bug.seed);
    let bug = test.bug.as_ref().filter(|_| has_bug);
    let bug = bug.map(|bug| bug.name.as_str());
    show_with(test, bug, seed, rule_registries)
}

/// Carries out a test with any injected bug and seed.
///
/// # Errors
///
/// As [`show`].
pub fn show_with(
    test: &CourseTest,
    bug: Option<&str>,
    seed: u64,
    rule_registries: RuleRegistries,
) -> Result<Shown, RunError> {
    let settings = settings(test, seed)?;
    let mut runner = Runner::new(settings, rule_registries, bug);
    let (mut begins, mut failure) = (Vec::<VirtualTime>::new(), None);
    for step in &test.steps {
        begins.push(runner.begin_step());
        let mut lines = step.lines.iter();
        let carried_out = lines.try_for_each(|line| runner.carry_out(line));
        if let Err(why) = carried_out.and_then(|()| runner.end_step()) {
            failure = Some(why);
            break;
        }
    }
    let violation = runner.run.sim_mut().conductor().violation().cloned();
    Ok(Shown {
        recording: runner.run.recording()?,
        run: CourseRun { begins, failure },
        violation,
        cluster: runner.run,
    })
}

fn settings(test: &CourseTest, seed: u64) -> Result<Settings, SettingError> {
    let mut settings = Settings::default();
    for (name, value) in &test.settings {
        let spec = SettingSpec::named(name)?;
        spec.set(&mut settings, spec.parse(value)?)?;
    }
    settings.seed = seed;
    settings.validate()
}

//! Runs the tests of TinyKV and MIT 6.824 and records them for playback.
//!
//! The files in `www/scenarios/course/` define each test as a list of scripted steps. See
//! `tests/course-tests.md` for the script syntax.

mod clients;
mod disks;
mod failure;
mod faults;
mod file;
mod lines;
mod runner;

use cluster::{Recording, RuleRegistries};
use teach_types::course::{CourseRun, CourseTest};
use types::{
    settings::{SettingError, SettingSpec, Settings},
    verdict::Violation,
};

pub use file::parse_tests;

use crate::{Run, RunError};
use runner::Runner;

/// The result of running a course test.
#[derive(Debug)]
pub struct TestRun {
    /// The recording, up to the end of the test.
    pub recording: Recording,
    /// The start time of each step, and the failure if there was one.
    pub run: CourseRun,
    /// The first invariant violation. A violation does not stop the test.
    pub violation: Option<Violation>,
    /// The cluster in its final state.
    pub cluster: Run,
}

/// Runs a test with or without its associated bug.
///
/// # Errors
///
/// Returns [`RunError`] if the test's settings are invalid or the run cannot be recorded.
pub fn run_test(
    test: &CourseTest,
    has_bug: bool,
    rule_registries: RuleRegistries,
) -> Result<TestRun, RunError> {
    let seed = test.bug.as_ref().map_or(1, |bug| bug.seed);
    let bug = test.bug.as_ref().filter(|_| has_bug).map(|bug| bug.name.as_str());
    run_test_with_bug_and_seed(test, bug, seed, rule_registries)
}

/// Runs a test with the given injected bug and seed.
///
/// # Errors
///
/// See [`run_test`].
pub fn run_test_with_bug_and_seed(
    test: &CourseTest,
    bug: Option<&str>,
    seed: u64,
    rule_registries: RuleRegistries,
) -> Result<TestRun, RunError> {
    let settings = settings_for_test(test, seed)?;
    let mut runner = Runner::new(settings, rule_registries, bug);
    let mut run = CourseRun::default();
    for step in &test.steps {
        run.step_starts.push(runner.begin_step());
        let result = step.lines.iter().try_for_each(|line| runner.execute(line));
        if let Err(failure) = result.and_then(|()| runner.end_step()) {
            run.failure = Some(failure.to_string());
            break;
        }
    }
    let violation = runner.run.sim_mut().conductor().violation().cloned();
    Ok(TestRun { recording: runner.run.recording()?, run, violation, cluster: runner.run })
}

fn settings_for_test(test: &CourseTest, seed: u64) -> Result<Settings, SettingError> {
    let mut settings = Settings::default();
    for (name, value) in &test.settings {
        let spec = SettingSpec::by_name(name)?;
        spec.set(&mut settings, spec.parse(value)?)?;
    }
    settings.seed = seed;
    settings.validate()
}

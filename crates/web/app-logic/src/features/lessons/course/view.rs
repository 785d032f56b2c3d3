//! What the page shows of the open course test.

use protocol::lesson::Text;
use types::time::VirtualTime;

use crate::Model;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TestView {
    /// The test's position in the list of all tests.
    pub nth: usize,
    pub name: String,
    pub title: String,
    /// What the test checks.
    pub checks: Text,
    /// The name of an injected bug that fails the test.
    pub bug: Option<String>,
    /// Whether this run has that bug.
    pub has_bug: bool,
    /// Whether the run is still being computed.
    pub is_running: bool,
    pub steps: Vec<TestStep>,
    /// The position of the step at the displayed time.
    pub current: Option<usize>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TestStep {
    pub text: Text,
    /// `None` if the run has not reached this step.
    pub start: Option<VirtualTime>,
    /// The test's message, if it fails at this step.
    pub failure: Option<String>,
}

impl TestView {
    /// Returns `None` if no course test is shown.
    #[must_use]
    pub fn new(model: &Model) -> Option<Self> {
        let (open, test) = model.course.shown_test(&model.session)?;
        let steps = test.steps.iter().enumerate().map(|(position, step)| TestStep {
            text: step.text.clone(),
            start: open.run.as_ref().and_then(|run| run.step_starts.get(position).copied()),
            failure: open.failure_at(position).map(str::to_owned),
        });
        Some(Self {
            nth: open.nth,
            name: test.name.clone(),
            title: test.title(),
            checks: test.checks.clone(),
            bug: test.bug.as_ref().map(|bug| bug.name.clone()),
            has_bug: open.has_bug,
            is_running: open.run.is_none(),
            steps: steps.collect(),
            current: model.course.current_test_step(&model.session),
        })
    }
}

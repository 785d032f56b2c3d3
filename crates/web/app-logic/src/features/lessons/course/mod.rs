//! The state of the course test list and of the open test.

pub(crate) mod update;
mod view;

use protocol::course::{CourseRun, CourseTest};
use symptoms::Course;
use types::time::VirtualTime;

use crate::{
    Model,
    features::{challenges::shows_challenge, lessons::shows_lesson},
    session::Session,
};

pub use self::{
    update::{FILES as COURSE_FILES, PlayTest},
    view::{TestStep, TestView},
};

/// The state of the course tests.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct CourseTests {
    /// The tests from the files loaded so far.
    pub all: Vec<CourseTest>,
    /// The number of test files loaded so far.
    pub(crate) files: usize,
    /// Whether the test files have been requested from the server.
    pub(crate) is_requested: bool,
    /// The open test, if any.
    pub open: Option<OpenTest>,
}

/// The course test that is shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OpenTest {
    /// The test's index in [`CourseTests::all`].
    pub nth: usize,
    /// Whether the test runs with its bug injected.
    pub has_bug: bool,
    /// The result, or `None` while the test is running.
    pub run: Option<Box<CourseRun>>,
}

impl OpenTest {
    /// The failure message, if the test failed at this zero-based step.
    #[must_use]
    pub fn failure_at(&self, step: usize) -> Option<&str> {
        let run = self.run.as_ref().filter(|run| run.step_starts.len() == step + 1)?;
        run.failure.as_deref()
    }
}

impl CourseTests {
    /// The course test that is shown instead of the live run.
    #[must_use]
    pub fn shown_test<'a>(
        &'a self,
        session: &'a Session,
    ) -> Option<(&'a OpenTest, &'a CourseTest)> {
        let open = self.open.as_ref()?;
        let is_shown = session.past.is_some() || open.run.is_none();
        self.all.get(open.nth).filter(|_| is_shown).map(|test| (open, test))
    }

    /// The position of the first test of `course` that fails with this injected bug.
    #[must_use]
    pub fn find_test_for_bug(&self, bug: &str, course: Course) -> Option<usize> {
        let has_bug = |test: &CourseTest| test.bug.as_ref().is_some_and(|known| known.name == bug);
        self.all.iter().position(|test| test.course == course.name() && has_bug(test))
    }

    /// The zero-based index of the course test step that is running at the displayed time.
    #[must_use]
    pub fn current_test_step(&self, session: &Session) -> Option<usize> {
        let run = self.shown_test(session)?.0.run.as_ref()?;
        let now = session.frame.as_ref()?.now;
        let step = run.step_starts.iter().rposition(|begin| *begin <= now);
        // Attribute the startup time before the first step to step 0.
        Some(step.unwrap_or(0))
    }

    /// The start time of the failing step, or `None` if the shown test passed.
    pub(crate) fn failed_step_start(&self, session: &Session) -> Option<VirtualTime> {
        let run = self.shown_test(session)?.0.run.as_ref()?;
        run.step_starts.last().copied().filter(|_| run.failure.is_some())
    }
}

/// Whether the panel of a lesson, a challenge or a course test is beside the stage.
#[must_use]
pub fn has_side_panel(model: &Model) -> bool {
    let is_possible = !model.presenter.on && !model.session.setup.embed;
    shows_lesson(model)
        || shows_challenge(model)
        || is_possible && model.course.shown_test(&model.session).is_some()
}

//! The list of lessons, and the open lesson.

pub mod course;
pub mod files;
mod tasks;
pub(crate) mod update;

use std::rc::Rc;

use protocol::lesson::{Entry, Index, LessonView, StepState, Text};

use crate::Model;

pub use self::{
    tasks::{TaskButton, TaskState},
    update::LessonMsg,
};

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Lessons {
    /// All lessons, or `None` until the index has been fetched.
    pub index: Option<Index>,
    /// The open lesson, as reported by its worker.
    pub open: Option<Rc<LessonView>>,
    /// The error from loading the index or the lesson, if any.
    pub failure: Option<String>,
    /// Whether the reader has asked for the toolbar, which a lesson does not need.
    pub shows_controls: bool,
    /// Whether the lesson named in the URL has started.
    pub(crate) has_started: bool,
}

impl Lessons {
    /// All lessons, in the order of the list.
    pub fn all(&self) -> impl Iterator<Item = &Entry> {
        let chapters = self.index.iter().flat_map(|index| &index.chapters);
        chapters.flat_map(|chapter| &chapter.lessons)
    }
}

impl Model {
    /// Returns the translation of `text` for the page's language.
    #[must_use]
    pub fn text<'a>(&self, text: &'a Text) -> &'a str {
        self.appearance.lang.pick(&text.en, &text.zh)
    }

    /// Whether the page shows the panel of a lesson.
    #[must_use]
    pub fn shows_lesson(&self) -> bool {
        self.session.setup.lesson.is_some() && !self.presenter.on
    }

    /// Whether the lesson is shown and is running the setup for its next step.
    #[must_use]
    pub fn is_preparing_step(&self) -> bool {
        let open = self.lessons.open.as_ref().filter(|_| self.shows_lesson());
        open.is_some_and(|view| view.state == StepState::Preparing)
    }

    /// The lesson after the open one.
    #[must_use]
    pub fn next_lesson(&self) -> Option<&Entry> {
        let open = self.session.setup.lesson.as_deref()?;
        self.lessons.all().skip_while(|lesson| lesson.id != open).nth(1)
    }
}

/// Lesson fixtures and tests.
#[cfg(test)]
pub(crate) mod tests {
    use protocol::lesson::Lesson;

    use super::*;
    use crate::{commands::tests::open_page, fixtures::frame};

    pub(crate) fn with_lesson_step(step: StepState) -> Model {
        let text = || Text { en: String::new(), zh: String::new() };
        let mut state = open_page(frame(1_000));
        state.session.setup.lesson = Some("partition".to_owned());
        state.lessons.open = Some(Rc::new(LessonView {
            lesson: Lesson {
                title: text(),
                summary: text(),
                minutes: 3,
                logs: false,
                reading: text(),
                follow_up: text(),
            },
            steps: 6,
            step: 3,
            text: text(),
            state: step,
            answers: Vec::new(),
            prediction: None,
            tasks: Vec::new(),
            tasks_done: 0,
            is_task_ready: false,
        }));
        state
    }

    #[test]
    fn is_preparing_step_is_true_only_during_setup() {
        assert!(with_lesson_step(StepState::Preparing).is_preparing_step());
        assert!(!with_lesson_step(StepState::Reading).is_preparing_step());
    }
}

//! The heading of a run that is shown instead of the user's cluster.

use crate::{Model, features::challenges::shows_challenge, text::Locale};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RunTitle {
    /// The ID of a built-in scenario.
    Scenario(String),
    /// The title in a scenario file.
    File(String),
    /// The name of a course's test.
    CourseTest(String),
    /// The demo of an injected bug, whose name may be the answer to a quiz.
    Bug,
    Recording,
}

impl RunTitle {
    /// The titles of the open playlist's chapters.
    #[must_use]
    pub fn of_chapters(model: &Model) -> Vec<Self> {
        model
            .files
            .chapters
            .iter()
            .map(|chapter| match &chapter.file {
                Some(file) => Self::File(model.appearance.text(&file.title).to_owned()),
                None => Self::Scenario(chapter.name.clone()),
            })
            .collect()
    }

    #[must_use]
    pub fn text(&self, locale: &Locale) -> String {
        match self {
            Self::Scenario(id) => locale.t(&format!("scenario-{id}")),
            Self::File(title) | Self::CourseTest(title) => title.clone(),
            Self::Bug | Self::Recording => locale.t("run-recording"),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Heading {
    pub title: RunTitle,
    /// Whether the run is a chapter of a playlist.
    pub has_chapters: bool,
    /// The URL of the user's cluster if the run is an exercise, or `None` for a recording.
    pub exit_url: Option<String>,
}

impl Heading {
    /// Returns `None` for the user's own cluster, and for a challenge, whose panel names the run.
    #[must_use]
    pub fn new(model: &Model) -> Option<Self> {
        if shows_challenge(model) {
            return None;
        }
        let is_recording = model.session.shows_recording();
        let title = if let Some(file) = model.session.shown_file() {
            RunTitle::File(model.appearance.text(&file.title).to_owned())
        } else if !is_recording || model.session.external.is_some() {
            return None;
        } else if let Some(id) = model.session.scenario.built_in {
            RunTitle::Scenario(id.to_owned())
        } else if model.bugs.shown_bug.is_some() {
            RunTitle::Bug
        } else if let Some((_, test)) = model.course.shown_test(&model.session) {
            RunTitle::CourseTest(test.title())
        } else {
            RunTitle::Recording
        };
        Some(Self {
            title,
            has_chapters: is_recording && !model.files.chapters.is_empty(),
            exit_url: (!is_recording).then(|| model.session.setup.lesson_url(None)),
        })
    }
}

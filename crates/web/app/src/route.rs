//! The pages of the application.

use app_logic::{Model, features::lessons::course::has_side_panel};

/// The page that is shown. The URL's query selects it, because static hosts cannot route paths.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Route {
    Playground,
    /// A lesson, a challenge or a course test, beside the cluster.
    Lesson,
    /// The cluster embedded in a course page.
    Figure,
    /// The cluster enlarged for a lecture.
    Presenter,
    /// *Run your own Raft*.
    Lab,
    /// The instructor's checker for homework.
    Submissions,
}

impl Route {
    /// Returns the page for the current state of `model`.
    #[must_use]
    pub fn of(model: &Model) -> Self {
        if model.session.setup.submissions {
            Self::Submissions
        } else if model.presenter.on {
            Self::Presenter
        } else if model.session.setup.lab {
            Self::Lab
        } else if model.session.setup.embed {
            Self::Figure
        } else if has_side_panel(model) {
            Self::Lesson
        } else {
            Self::Playground
        }
    }

    /// The value of the `data-route` attribute.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}

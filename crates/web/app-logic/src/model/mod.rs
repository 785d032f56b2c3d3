//! All of the page's state, and what is derived from it. [`crate::update`] changes it.

pub(crate) mod effect;
pub(crate) mod event;
pub mod forms;
pub mod layer;
pub(crate) mod msg;
pub(crate) mod overlay;
pub mod page;
pub mod reload;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod update;
pub mod window;

use types::{action::Action, view::FactBody};

use crate::{
    Overlay,
    cluster::Cluster,
    features::{
        bugs::ShownDemo,
        caption::report::Report,
        checks::Findings,
        client::ClientForm,
        embed::Host,
        events::feed::{Filter, What},
        inspector::Inspector,
        lab::Lab,
        lessons::{Lessons, course::CourseTests, files::Files},
        presenter::Presenter,
        settings::appearance::{Appearance, Lang, Theme},
        side_panel::SidePanel,
        stage::{Stage, ring::Ring},
        timeline::TimelineView,
    },
    model::{forms::Dialogs, reload::Reload, window::Window},
    session::{Phase, Session, setup::Setup},
};

/// All of the page's state.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Model {
    pub session: Session,
    /// The state of *Run your own Raft*, which is preserved while the cluster is shown.
    pub lab: Lab,
    pub timeline: TimelineView,
    pub findings: Findings,
    /// The result of the user's latest action, until the user closes it.
    pub(crate) report: Option<Report>,
    pub demo: ShownDemo,
    pub appearance: Appearance,
    pub guide: crate::features::guide::Guide,
    /// Whether the scheduler and the run statistics are shown.
    pub details: bool,
    /// The size of the window.
    pub window: Window,
    pub stage: Stage,
    /// The dialog or menu that is open.
    pub overlay: Option<Overlay>,
    pub dialogs: Dialogs,
    pub side_panel: SidePanel,
    pub event_filter: Filter,
    pub client: ClientForm,
    pub inspector: Inspector,
    /// The list of lessons, and the open lesson.
    pub lessons: Lessons,
    pub course: CourseTests,
    pub presenter: Presenter,
    /// The connection to the host page of an embed.
    pub host: Host,
    /// Custom scenario and playlist files.
    pub files: Files,
    /// The state to restore after a reload.
    pub(crate) reload: Reload,
}

impl Model {
    /// Whether the user is still guessing the bug, in which case the UI must not reveal it.
    #[must_use]
    pub fn is_guessing_bug(&self) -> bool {
        let bug = self.demo.shown_bug.as_ref().filter(|_| self.session.past.is_some());
        bug.is_some_and(|bug| !bug.guesses.is_empty())
    }

    /// Whether the event feed line `what` would reveal the bug that the user is guessing.
    #[must_use]
    pub fn reveals_bug(&self, what: &What) -> bool {
        let names_bug = match what {
            What::Action(action) => matches!(action, Action::Rule { .. }),
            What::Fact(fact) => matches!(fact.fact.body, FactBody::RulesChanged { .. }),
            _ => false,
        };
        names_bug && self.is_guessing_bug()
    }

    /// The state of a page that has just loaded.
    #[must_use]
    pub fn new(setup: Setup, theme: Theme, lang: Lang) -> Self {
        let model = Self {
            session: Session::new(setup),
            appearance: Appearance { theme, lang, ..Appearance::default() },
            ..Self::default()
        };
        model.apply_url_options()
    }

    /// The displayed cluster. See [`Session::cluster`].
    #[must_use]
    pub fn cluster(&self) -> Cluster<'_> {
        self.session.cluster()
    }

    /// Opens the symptom finder if the URL has a symptom or a bug.
    fn apply_url_options(mut self) -> Self {
        let symptom = self.session.setup.symptom.clone();
        let symptom = symptom.or_else(|| self.session.setup.bug.clone());
        if let Some(text) = symptom.filter(|_| self.session.phase != Phase::BadUrl) {
            self.dialogs.finder.text = text;
            self.overlay = Some(Overlay::Finder);
        }
        self
    }

    /// The order of the stores on the ring, updated to match the displayed frame.
    #[must_use]
    pub fn ring_order(&self) -> Ring {
        let mut ring = self.stage.ring.clone();
        ring.sync(&self.cluster().stores());
        ring
    }
}

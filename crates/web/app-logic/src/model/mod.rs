//! The page's state, and the flows that involve several features.
//!
//! A feature changes only its own state and the [`Session`]. For anything else it returns an
//! `Intent`, which the functions in this module carry out.

pub(crate) mod actions;
pub(crate) mod conductor;
pub(crate) mod effect;
pub(crate) mod event;
pub(crate) mod intent;
pub(crate) mod jobs;
pub mod layer;
pub mod lifecycle;
pub(crate) mod msg;
pub(crate) mod navigation;
pub(crate) mod overlay;
pub mod reload;
pub(crate) mod runs;
#[cfg(test)]
pub(crate) mod tests;
pub(crate) mod update;

use crate::{
    Effect, Event, Overlay,
    cluster::Cluster,
    features::{
        bugs::Bugs,
        challenges::Attempt,
        client::ClientForm,
        embed::Host,
        events::Filter,
        finder::Finder,
        guide::Guide,
        inspector::Inspector,
        lab::Lab,
        lessons::{Lessons, course::CourseTests, files::Files},
        playback::Playback,
        presenter::Presenter,
        regions::Regions,
        search::Search,
        settings::{
            SettingsDialog,
            appearance::{Appearance, Lang, Theme},
        },
        share::Share,
        side_panel::SidePanel,
        stage::Stage,
        steps::Stepper,
        timeline::TimelineView,
        why::WhyDialog,
    },
    model::{
        reload::{Reload, update::finish_restore},
        update::handle_event,
    },
    session::{Phase, Session, setup::Setup},
};

/// The session, and the state of each feature.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Model {
    pub session: Session,
    pub appearance: Appearance,
    pub attempt: Attempt,
    pub bugs: Bugs,
    pub client: ClientForm,
    pub course: CourseTests,
    pub events: Filter,
    pub files: Files,
    pub finder: Finder,
    pub guide: Guide,
    pub host: Host,
    pub inspector: Inspector,
    pub lab: Lab,
    pub lessons: Lessons,
    pub playback: Playback,
    pub presenter: Presenter,
    pub regions: Regions,
    pub reload: Reload,
    pub search: Search,
    pub settings: SettingsDialog,
    pub share: Share,
    pub side_panel: SidePanel,
    pub stage: Stage,
    pub steps: Stepper,
    pub timeline: TimelineView,
    pub why: WhyDialog,
}

impl Model {
    /// The state of a page that has just loaded. If the URL has a symptom or a bug, the symptom
    /// finder is open.
    #[must_use]
    pub fn new(setup: Setup, theme: Theme, lang: Lang) -> Self {
        let symptom = setup.symptom.clone().or_else(|| setup.bug.clone());
        let mut model = Self {
            session: Session::new(setup),
            appearance: Appearance { theme, lang, ..Appearance::default() },
            ..Self::default()
        };
        if let Some(text) = symptom
            && model.session.phase != Phase::BadUrl
        {
            model.finder.text = text;
            model.session.overlay = Some(Overlay::Finder);
        }
        model
    }

    /// The displayed cluster. See [`Session::cluster`].
    #[must_use]
    pub fn cluster(&self) -> Cluster<'_> {
        self.session.cluster()
    }

    /// Handles an event at real time `real_ms`, in milliseconds, and returns the effects to
    /// perform.
    pub fn update(&mut self, event: Event, real_ms: f64) -> Vec<Effect> {
        let mut effects = handle_event(self, event, real_ms);
        // Send this first, because the lab worker needs the selected server to handle a seek.
        if let Some(change) = self.lab.sync_lab_worker(&self.session, &self.stage) {
            effects.insert(0, change);
        }
        effects.extend(finish_restore(self));
        effects.extend(self.reload.autosave_exercise(&mut self.session, real_ms));
        effects
    }
}

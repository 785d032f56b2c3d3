//! Everything that the page displays, for reading.

use crate::{
    Overlay,
    cluster::Cluster,
    features::{
        bugs::Bugs,
        challenges::Attempt,
        client::ClientForm,
        clusters::Clusters,
        embed::Host,
        events::Filter,
        finder::Finder,
        guide::Guide,
        inspector::Inspector,
        lessons::{Lessons, course::CourseTests},
        presenter::Presenter,
        regions::Regions,
        request::Context,
        script::Editor,
        search::Search,
        settings::{SettingsDialog, appearance::Appearance},
        share::Share,
        side_panel::SidePanel,
        steps::Stepper,
        timeline::TimelineView,
    },
    run::{Session, memory::Memory},
};

/// The session, and the state of each feature. Views are functions of it.
///
/// Only the [`Model`](crate::Model) has a mutable `Page`, and it never lends that to a feature.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Page {
    pub session: Session,
    /// The dialog or menu that is open.
    pub overlay: Option<Overlay>,
    /// The real time of the latest event, in milliseconds.
    pub(crate) real_ms: f64,
    pub(crate) memory: Memory,
    pub appearance: Appearance,
    pub attempt: Attempt,
    pub bugs: Bugs,
    pub client: ClientForm,
    pub clusters: Clusters,
    pub course: CourseTests,
    pub events: Filter,
    pub finder: Finder,
    pub guide: Guide,
    pub host: Host,
    pub inspector: Inspector,
    pub lessons: Lessons,
    pub presenter: Presenter,
    pub regions: Regions,
    pub script: Editor,
    pub search: Search,
    pub settings: SettingsDialog,
    pub share: Share,
    pub side_panel: SidePanel,
    pub stage: crate::features::stage::Stage,
    pub steps: Stepper,
    pub timeline: TimelineView,
}

impl Page {
    /// The displayed cluster. See [`Session::cluster`].
    pub fn cluster(&self) -> Cluster<'_> {
        self.session.cluster()
    }

    pub const fn context(&self) -> Context<'_> {
        Context {
            session: &self.session,
            overlay: self.overlay.as_ref(),
            lang: self.appearance.lang,
            real_ms: self.real_ms,
        }
    }
}

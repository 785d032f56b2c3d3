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

use std::rc::Rc;

use types::{
    action::Action,
    frame::{Frame, StoreFrame},
    id::StoreId,
    raft::{LogIndex, Role},
    settings::Settings,
    verdict::Violation,
    view::FactBody,
};

use crate::{
    Overlay,
    cluster::{is_alive, is_majority},
    features::{
        bugs::ShownDemo,
        caption::report::Report,
        checks::Findings,
        client::ClientForm,
        embed::Host,
        events::feed::{Filter, What},
        inspector::Inspector,
        lab::{Lab, run::LabRun},
        lessons::{Lessons, course::CourseTests, files::Files},
        presenter::Presenter,
        settings::appearance::{Appearance, Lang, Theme},
        side_panel::{Dock, SidePanel},
        stage::{
            Stage,
            geometry::{Geometry, Room},
            ring::Ring,
        },
    },
    model::{forms::Dialogs, reload::Reload, window::Window},
    session::{
        Phase, Storage,
        history::History,
        notices::{PageNotice, ShownNotice},
        past::Past,
        requests::Requests,
        setup::Setup,
        speed::SpeedMonitor,
    },
};

/// All of the page's state.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Model {
    /// The parsed URL parameters.
    pub setup: Setup,
    /// The state of the connection to the conductor.
    pub phase: Phase,
    pub requests: Requests,
    pub storage: Storage,
    /// The displayed frame: the newest one, or a past one while the user views history.
    pub frame: Option<Rc<Frame>>,
    /// The playback state, if a past state is displayed instead of the present.
    pub past: Option<Past>,
    /// The run of the user's own Raft implementation, if it is shown instead of the cluster.
    pub lab_run: Option<LabRun>,
    /// The state of *Run your own Raft*, which is preserved while the cluster is shown.
    pub lab: Lab,
    pub history: History,
    pub findings: Findings,
    /// The result of the user's latest action, until the user closes it.
    pub(crate) report: Option<Report>,
    pub demo: ShownDemo,
    pub appearance: Appearance,
    /// Whether the welcome message, which is shown on a first visit, is still open.
    pub welcome: bool,
    /// Whether the scheduler and the run statistics are shown.
    pub details: bool,
    /// The size of the window.
    pub window: Window,
    pub stage: Stage,
    /// The dialog or menu that is open.
    pub overlay: Option<Overlay>,
    pub dialogs: Dialogs,
    pub dock: Dock,
    pub side_panel: SidePanel,
    pub event_filter: Filter,
    pub client: ClientForm,
    pub inspector: Inspector,
    /// The list of lessons, and the open lesson.
    pub lessons: Lessons,
    pub course: CourseTests,
    /// The notices that the user has not closed.
    pub notices: Vec<ShownNotice>,
    pub presenter: Presenter,
    /// The connection to the host page of an embed.
    pub host: Host,
    /// Custom scenario and playlist files.
    pub files: Files,
    /// The state to restore after a reload.
    pub(crate) reload: Reload,
    /// Measures whether virtual time reaches the requested speed.
    pub(crate) speed_monitor: SpeedMonitor,
    pub(crate) next_notice: u64,
}

impl Model {
    /// Whether the user is still guessing the bug, in which case the UI must not reveal it.
    #[must_use]
    pub fn is_guessing_bug(&self) -> bool {
        let bug = self.demo.shown_bug.as_ref().filter(|_| self.past.is_some());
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
        let state = Self {
            phase: Phase::initial(&setup),
            setup,
            appearance: Appearance { theme, lang, ..Appearance::default() },
            requests: Requests { next_id: 1, ..Requests::default() },
            next_notice: 1,
            ..Self::default()
        };
        state.apply_url_options()
    }

    /// Reports ignored URL parameters, and opens the symptom finder if the URL has a symptom or a
    /// bug.
    fn apply_url_options(mut self) -> Self {
        if !self.setup.ignored.is_empty() {
            self.notify(PageNotice::Ignored(self.setup.ignored.clone()));
        }
        let symptom = self.setup.symptom.clone();
        let symptom = symptom.or_else(|| self.setup.bug.clone());
        if let Some(text) = symptom.filter(|_| self.phase != Phase::BadUrl) {
            self.dialogs.finder.text = text;
            self.overlay = Some(Overlay::Finder);
        }
        self
    }

    /// The current settings, or those that the cluster will start with.
    #[must_use]
    pub fn settings(&self) -> Settings {
        match &self.frame {
            Some(frame) => self.with_pending_settings(frame.settings),
            None => self.setup.settings,
        }
    }

    /// The ids of all stores, known even before the first frame.
    #[must_use]
    pub fn stores(&self) -> Vec<StoreId> {
        match &self.frame {
            Some(frame) => frame.stores.iter().map(|store| store.id).collect(),
            None => (1..=self.setup.settings.stores).map(StoreId::new).collect(),
        }
    }

    /// The store's state in the shown frame.
    #[must_use]
    pub fn store(&self, id: StoreId) -> Option<&StoreFrame> {
        let frame = self.frame.as_ref()?;
        frame.stores.iter().find(|store| store.id == id)
    }

    /// The invariant violation that caused the simulation to pause, if any.
    #[must_use]
    pub fn pausing_violation(&self) -> Option<&Violation> {
        let violation = self.findings.violation.as_deref()?;
        let frame = self.frame.as_ref()?;
        let is_current = !frame.pace.running && frame.now <= violation.moment.at;
        (is_current && self.phase == Phase::Open && self.past.is_none()).then_some(violation)
    }

    /// The groups of the network partition. There are fewer than two if there is no partition.
    #[must_use]
    pub fn active_partition(&self) -> &[Vec<StoreId>] {
        let pending = self.find_pending_action(|action| match action {
            Action::Partition { groups } => Some(groups.as_slice()),
            Action::Heal => Some(&[]),
            _ => None,
        });
        let shown = || self.frame.as_ref().map_or(&[][..], |frame| &frame.cut);
        pending.unwrap_or_else(shown)
    }

    /// The stage's geometry.
    #[must_use]
    pub fn geometry(&self) -> Geometry {
        let (width, height) = self.window.stage;
        let is_bare = self.presenter.on || self.lab_run.is_some();
        // While a past state is shown, the playback bar covers the bottom of the stage.
        let bar = match (&self.past, self.window.small) {
            _ if is_bare => 0.0,
            (None, _) => 0.0,
            (Some(_), false) => 46.0,
            (Some(_), true) => 54.0,
        };
        let height = height - bar;
        // In an embed, a partition leaves no space for store cards beside the dials.
        let is_partitioned = self.active_partition().len() > 1;
        let min_width = if is_partitioned { 900.0 } else { 560.0 };
        let room = Room {
            width,
            height,
            small: self.is_stage_small() || self.setup.embed && width < min_width,
            has_tools: !is_bare,
        };
        Geometry::new(room, self.ring_order().order(), self.active_partition())
    }

    /// The order of the stores on the ring, updated to match the displayed frame.
    #[must_use]
    pub fn ring_order(&self) -> Ring {
        let mut ring = self.stage.ring.clone();
        ring.sync(&self.stores());
        ring
    }

    /// The leader with the highest term among the stores that are alive.
    #[must_use]
    pub fn leader(&self) -> Option<&StoreFrame> {
        let frame = self.frame.as_ref()?;
        frame
            .stores
            .iter()
            .filter(|store| store.peer.is_some())
            .filter(|store| store.role == Role::Leader && is_alive(&store.status))
            .max_by_key(|store| store.term)
    }

    /// The highest commit index of any store.
    #[must_use]
    pub fn commit_index(&self) -> LogIndex {
        let stores = self.frame.iter().flat_map(|frame| &frame.stores);
        stores.map(|store| store.commit).max().unwrap_or_default()
    }

    /// The number of voters of the shown region among `stores`.
    #[must_use]
    pub fn count_voters(&self, stores: &[StoreId]) -> usize {
        let Some(region) = self.region() else {
            return stores.len();
        };
        let votes =
            |store: &&StoreId| region.peer_on(**store).is_some() && !self.is_learner(**store);
        stores.iter().filter(votes).count()
    }

    /// Whether the running voters among `stores` form a quorum.
    #[must_use]
    pub fn has_quorum(&self, stores: &[StoreId]) -> bool {
        match self.running_joint_voter_counts(stores) {
            Some(sets) => sets.iter().all(|(votes, total)| is_majority(*votes, *total)),
            None => self.count_running_voters(stores) >= self.quorum(),
        }
    }

    /// The number of running voters of the shown region among `stores`.
    #[must_use]
    pub fn count_running_voters(&self, stores: &[StoreId]) -> usize {
        let mut running = stores.to_vec();
        running.retain(|store| self.is_up(*store));
        self.count_voters(&running)
    }

    /// The quorum size.
    #[must_use]
    pub fn quorum(&self) -> usize {
        self.voter_count() / 2 + 1
    }

    /// The number of voters in the shown region.
    #[must_use]
    pub fn voter_count(&self) -> usize {
        self.voting_stores().len()
    }

    /// The stores with a voter of the shown region, sorted by id. May include removed stores.
    #[must_use]
    pub fn voting_stores(&self) -> Vec<StoreId> {
        let Some(region) = self.region() else {
            return self.stores();
        };
        let mut stores: Vec<StoreId> = region.peers.iter().map(|peer| peer.store).collect();
        stores.retain(|store| !self.is_learner(*store));
        stores.sort();
        stores
    }
}

//! Starts the conductor, and opens, resets and leaves its cluster.

use frames::action::Action;
use protocol::{ClusterName, DiskKind, Query};
use types::settings::Settings;

use crate::{
    Effect, Model, Overlay, Page,
    features::{
        challenges::ChallengeMsg, clusters::ClustersMsg, lessons::LessonMsg, settings::LifecycleMsg,
    },
    model::view::Views,
    run::{
        Displayed, Origin, Phase, RunId, Storage,
        opening::{self, DeferredAction, Resumed},
        opens_sandbox,
        queries::Purpose,
        setup::{Setup, default_settings},
    },
};

impl Model {
    pub(super) fn on_loaded(&mut self) {
        self.restore_tab();
        if !opening::on_loaded(&mut self.page.session) {
            self.requests.clear();
        }
    }

    /// The role that the conductor's web worker starts in: `continued`, `simulated` or `conductor`.
    pub fn worker_role(&self) -> &'static str {
        opening::worker_role(&self.session)
    }

    pub(super) fn manage_cluster(&mut self, msg: LifecycleMsg) {
        let Page { session, overlay, .. } = &mut self.page;
        let address = &session.address;
        match msg {
            LifecycleMsg::Reset { .. } if matches!(session.origin, Origin::Figure(_)) => {
                self.reset_figure();
            }
            LifecycleMsg::Reset { use_url_settings } => {
                session.go_live();
                // A scenario's script may have changed the settings.
                let uses_url = use_url_settings || session.origin.is_scripted();
                let settings =
                    if uses_url { session.address.settings } else { session.cluster().settings() };
                self.reset_cluster(settings);
            }
            LifecycleMsg::Replace(settings) => {
                session.go_live();
                self.reset_cluster(*settings);
            }
            LifecycleMsg::KeepSettings => {
                session.address.settings = session.cluster().settings();
                session.address.is_new = false;
                session.update_url();
            }
            LifecycleMsg::OpenAlternate => {
                let url = address.url(&address.alternate_cluster_name(), address.settings);
                self.request(Effect::Navigate(url));
            }
            LifecycleMsg::OpenPlainUrl => {
                let url = address.url(&address.named, default_settings());
                self.request(Effect::Navigate(url));
            }
            LifecycleMsg::TakeOver => opening::open(session, true),
            LifecycleMsg::Restart if session.saved_moves.is_some() => {
                opening::resume(session, Some(Resumed::Moves));
            }
            LifecycleMsg::Restart => session.restart_worker(),
            LifecycleMsg::Visit(setup) => self.visit(*setup),
            LifecycleMsg::Reload => {
                session.storage.is_abandoned = true;
                session.effects.extend([Effect::StopWorker, Effect::Reload]);
            }
            LifecycleMsg::SaveRecording => {
                *overlay = None;
                session.query(Purpose::Recording, Query::Recording);
            }
            LifecycleMsg::SaveDisks => {
                *overlay = None;
                session.query(Purpose::Disks, Query::Disks);
            }
        }
    }

    /// Opens a lesson, a challenge or a copy beside the user's cluster. Anything else needs a
    /// reload.
    pub(super) fn navigate(&mut self, url: String) {
        if opens_sandbox(&url) && !self.session.setup.embed {
            self.page.session.open_sandbox(Setup::from_query(&url));
        } else {
            self.request(Effect::Navigate(url));
        }
    }

    /// Opens the cluster that the replay worker has made from the displayed moment.
    pub(super) fn open_copy(&mut self, cluster: &ClusterName, purpose: Purpose) {
        let session = &self.session;
        if let (Purpose::Copy(actions), Some(settings)) =
            (purpose, session.settings_for_continuation())
        {
            let url = session.address.without_challenge().with_real_disks().url(cluster, settings);
            self.forget_view(&RunId::Cluster(cluster.clone()));
            self.navigate(url);
            self.defer(actions);
        }
    }

    /// Performs `actions` once the cluster that is opening has replayed its history.
    pub(super) fn defer(&mut self, actions: Vec<Action>) {
        let deferred = |action| DeferredAction { action, purpose: Purpose::Act };
        self.page.session.deferred.actions.extend(actions.into_iter().map(deferred));
    }

    /// Returns to the stage at which an embed's figure opens.
    fn reset_figure(&mut self) {
        let Page { session, overlay, .. } = &mut self.page;
        *overlay = None;
        if let Some(first) = session.recording().map(|figure| figure.first_waypoint) {
            session.close_steps();
            session.show_waypoint(first);
        } else {
            opening::resume(session, None);
        }
    }

    pub(super) fn on_opened(&mut self, cluster: ClusterName, disks: DiskKind, resumed: bool) {
        let session = &mut self.page.session;
        session.phase = Phase::Open;
        if self.views.pending.as_ref().is_some_and(|view| view.was_deleted(&disks, resumed)) {
            session.report_deleted_storage();
        }
        session.storage = Storage { disks: Some(disks), resumed, ..Storage::default() };
        session.time.shows_map = false;
        session.on_script_progress(None);
        session.clear_live_run();
        self.request(ChallengeMsg::Restarted);
        self.request(LessonMsg::Start);
        opening::on_opened(&mut self.page.session);
        self.page.session.set_cluster_name(cluster);
        if self.overlay == Some(Overlay::Clusters) {
            self.request(ClustersMsg::Refresh);
        }
    }

    /// Wipes every disk and restarts the cluster with `settings`.
    fn reset_cluster(&mut self, settings: Settings) {
        let Page { session, overlay, guide, stage, .. } = &mut self.page;
        *overlay = None;
        if !matches!(session.displayed, Displayed::Sandbox(_)) {
            guide.done.clear();
            stage.mode = None;
        }
        session.clear_live_run();
        session.selected = None;
        session.storage.resumed = false;
        self.views = Views::default();
        self.forget_moves();
        opening::reset(&mut self.page.session, settings);
    }
}

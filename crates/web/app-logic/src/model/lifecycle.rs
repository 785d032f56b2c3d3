//! Starts the conductor, and opens, resets and leaves its cluster.

use frames::action::Action;
use protocol::{
    ClusterName, DiskKind, OtherRun, Query, ToConductor, UNSAVED_COPY, shared_figure::LinkPayload,
};
use types::settings::Settings;

use crate::{
    Effect, Model, Page,
    features::{
        challenges::ChallengeMsg, lessons::LessonMsg, search::SearchMsg, settings::LifecycleMsg,
    },
    run::{
        DeferredAction, Phase, Session, Storage,
        queries::Purpose,
        setup::{Setup, default_settings},
    },
};

impl Model {
    pub(super) fn on_loaded(&mut self) {
        let setup = &self.page.session.setup;
        if setup.submissions || self.session.phase == Phase::BadUrl {
            return;
        }
        if setup.cluster.as_str() == UNSAVED_COPY && setup.is_sandbox() {
            // The copy ended with the page that made it.
            let home = setup.lesson_url(None);
            self.page.session.effects.push(Effect::ReplaceUrl(home));
            return self.page.session.go_home();
        }
        let symptom = setup.symptom.clone();
        self.request(Effect::StartWorker);
        self.requests.extend(symptom.map(|text| SearchMsg::Lookup(text).into()));
    }

    /// The role with which the conductor's worker is started. See `Setup::worker_role`.
    pub fn worker_role(&self) -> &'static str {
        let is_continued =
            self.reload.replays_challenge || self.session.startup.unsaved_copy.is_some();
        if is_continued { "continued" } else { self.session.setup.worker_role() }
    }

    pub(super) fn manage_cluster(&mut self, msg: LifecycleMsg) {
        let Page { session, overlay, .. } = &mut self.page;
        let setup = &session.setup;
        match msg {
            LifecycleMsg::Reset { .. } if session.startup.figure.is_some() => self.reset_figure(),
            LifecycleMsg::Reset { use_url_settings } => {
                session.go_live();
                // A scenario's script may have changed the settings.
                let uses_url = use_url_settings || session.startup.script.is_some();
                let settings =
                    if uses_url { session.setup.settings } else { session.cluster().settings() };
                self.reset_cluster(settings);
            }
            LifecycleMsg::Replace(settings) => {
                session.go_live();
                self.reset_cluster(*settings);
            }
            LifecycleMsg::KeepSettings => {
                session.setup.settings = session.cluster().settings();
                session.setup.is_new = false;
                session.update_url();
            }
            LifecycleMsg::OpenAlternate => {
                let url = setup.url(&setup.alternate_cluster_name(), setup.settings);
                self.request(Effect::Navigate(url));
            }
            LifecycleMsg::OpenPlainUrl => {
                let url = setup.url(&setup.named, default_settings());
                self.request(Effect::Navigate(url));
            }
            LifecycleMsg::TakeOver => self.open_cluster(true),
            LifecycleMsg::Restart => session.restart_worker(),
            LifecycleMsg::Reload => {
                session.storage.is_abandoned = true;
                session.effects.extend([Effect::StopWorker, Effect::Reload]);
            }
            LifecycleMsg::Choose(cluster) => {
                if let Some((_, chosen)) = &mut session.storage.full {
                    *chosen = cluster;
                }
            }
            LifecycleMsg::Delete => {
                if let Some(cluster) =
                    session.storage.full.as_mut().and_then(|(_, chosen)| chosen.take())
                {
                    session.send(ToConductor::Delete(cluster));
                }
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
        if Setup::from_query(&url).is_sandbox() && !self.session.setup.embed {
            self.page.session.open_sandbox(url);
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
            self.navigate(
                session.setup.without_challenge().with_real_disks().url(cluster, settings),
            );
            self.defer(actions);
        }
    }

    /// Continues an embed in place, from the end of `recording`.
    pub(super) fn continue_embed(&mut self, recording: Vec<u8>, actions: Vec<Action>) {
        let session = &mut self.page.session;
        if session.startup.figure.is_some() {
            // The URL still describes the figure, to which *Reset* returns.
            session.startup.unsaved_copy = Some(recording);
            session.startup.is_ready = false;
        } else {
            session.setup.run = Some(OtherRun::Recording(recording));
            session.setup.options.scenario = None;
            session.startup.script = None;
        }
        session.restart_worker();
        self.defer(actions);
    }

    fn defer(&mut self, actions: Vec<Action>) {
        let deferred = |action| DeferredAction { action, purpose: Purpose::Act };
        self.page.session.startup.actions.extend(actions.into_iter().map(deferred));
    }

    /// Returns to the stage at which an embed's figure opens.
    fn reset_figure(&mut self) {
        let Page { session, overlay, .. } = &mut self.page;
        *overlay = None;
        if let Some(first) = session.recording().map(|figure| figure.first_waypoint) {
            session.close_steps();
            session.show_waypoint(first);
        } else {
            session.startup.unsaved_copy = None;
            session.startup.is_ready = false;
            session.restart_worker();
        }
    }

    pub(super) fn on_worker_exit(&mut self, error: String) {
        if self.is_replaying_challenge() {
            return self.abandon_challenge(error);
        }
        let session = &mut self.page.session;
        if session.setup.continues_recording() && !session.startup.is_ready {
            // A store in the recorded run may have crashed the worker.
            self.abandon_recording(error);
            return self.page.session.restart_worker();
        }
        match session.phase {
            Phase::Elsewhere | Phase::TakenOver | Phase::CannotOpen(_) | Phase::Died(_) => {}
            Phase::Booting => session.phase = Phase::NoWorker(error),
            _ => session.phase = Phase::Died(error),
        }
        session.effects.push(Effect::StopWorker);
    }

    pub(super) fn open_cluster(&mut self, take_over: bool) {
        self.page.session.phase = Phase::Opening;
        self.mark_run_loading();
        if self.fetch_required_file() {
            return;
        }
        let Session { setup, startup, .. } = &mut self.page.session;
        startup.figure = startup.find_figure(setup);
        let Session { setup, startup, .. } = &self.session;
        let recording = match &setup.run {
            _ if self.reload.replays_challenge => {
                self.reload.challenge.clone().map(|run| run.recording)
            }
            Some(OtherRun::Recording(run))
                if setup.continues_recording() && startup.figure.is_none() =>
            {
                Some(LinkPayload::decode(run).recording)
            }
            _ => startup.unsaved_copy.clone(),
        };
        let open = ToConductor::Open {
            cluster: setup.cluster.clone(),
            settings: setup.settings,
            take_over,
            is_paused: self.starts_paused(),
            recording,
        };
        self.page.session.send(open);
    }

    pub(super) fn on_opened(&mut self, cluster: ClusterName, disks: DiskKind, resumed: bool) {
        let session = &mut self.page.session;
        session.phase = Phase::Open;
        // The conductor cannot tell a deleted cluster from one that never existed.
        let was_deleted = self.reload.pending.as_ref().is_some_and(|view| {
            view.shows_deletion || (view.is_saved && disks == DiskKind::IndexedDb && !resumed)
        });
        if was_deleted {
            session.report_deleted_storage();
        }
        session.storage = Storage { disks: Some(disks), resumed, ..Storage::default() };
        session.on_script_progress(None);
        session.clear_live_run();
        self.request(ChallengeMsg::Restarted);
        if self.session.setup.lesson.is_some() {
            self.page.session.carry_over_speed();
            self.request(LessonMsg::Start);
        } else {
            self.start_up();
        }
        self.page.session.set_cluster_name(cluster);
    }

    /// Wipes every disk and restarts the cluster with `settings`.
    fn reset_cluster(&mut self, settings: Settings) {
        let Page { session, overlay, guide, stage, .. } = &mut self.page;
        *overlay = None;
        if !session.setup.is_sandbox() {
            guide.done.clear();
            stage.mode = None;
        }
        session.clear_live_run();
        session.selected = None;
        session.storage.resumed = false;
        session.setup.settings = settings;
        session.startup.is_ready = false;
        session.queries.discard(&Purpose::Autosave);
        session.queries.discard(&Purpose::Undo);
        let url_has_settings =
            !session.setup.url_settings.is_empty() || std::mem::take(&mut session.setup.is_new);
        if std::mem::take(&mut self.reload).replays_challenge {
            // The current worker would replay the saved run again.
            return session.restart_worker();
        }
        let is_paused = self.starts_paused();
        self.page.session.send(ToConductor::Reset { settings, is_paused });
        if url_has_settings {
            self.page.session.update_url();
        }
    }
}

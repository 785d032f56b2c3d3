//! Handles messages from the conductor, the worker that runs the cluster. These include lifecycle
//! events, frames and query responses.

use std::rc::Rc;

use protocol::{
    Answer, BUILD, ClusterName, DiskKind, FromConductor, Notice, OtherRun, QueryError, RequestId,
    ToConductor,
};
use types::{
    action::{Action, ActionOutcome, Misuse},
    export,
    frame::{Frame, ProcessStatus, StoreFrame},
    scheduler::OperatorRequest,
    time::US_PER_MS,
};

use crate::{
    Effect, Model, Overlay,
    cluster::stalls::Stalls,
    features::{checks, side_panel::Tab, timeline::viewport::Viewport},
    session::{
        Phase, Session, history::Lateness, notices::PageNotice, past::ScenarioPart,
        requests::Purpose,
    },
};

/// How long a store must lag behind virtual time before it is shown as late, in real milliseconds.
const STORE_LAG_THRESHOLD_MS: f64 = 1_000.0;

impl Model {
    /// The effects to perform when the page has just loaded.
    pub fn initial_effects(&mut self) -> Vec<Effect> {
        match self.session.phase {
            _ if self.session.setup.submissions => Vec::new(),
            // The worker may have started before the URL was parsed.
            Phase::BadUrl => vec![Effect::StopWorker],
            _ if self.overlay == Some(Overlay::Finder) => {
                let query = self.query_finder();
                std::iter::once(Effect::StartWorker).chain(query).collect()
            }
            _ if self.session.setup.lab => vec![Effect::StartWorker, self.first_lab_request()],
            _ => vec![Effect::StartWorker],
        }
    }

    pub(crate) fn restart_worker(&mut self) -> Vec<Effect> {
        self.session.phase = Phase::Booting;
        self.session.requests.queries.clear();
        self.session.requests.pending_actions.clear();
        self.session.past = None;
        if self.reload.pending.is_some() {
            // Drop the old frame, so that the view state is restored only once the new worker sends
            // a frame.
            self.session.frame = None;
        }
        self.inspector.clear();
        vec![Effect::StartWorker]
    }

    pub(crate) fn on_worker_exit(&mut self, error: String) -> Vec<Effect> {
        if self.is_replaying_exercise() {
            return self.abandon_exercise(error);
        }
        if self.session.setup.continues_recording() && !self.session.startup.is_ready {
            // A store in the recorded run may have crashed the worker.
            self.abandon_recording(error);
            return self.restart_worker();
        }
        match self.session.phase {
            Phase::Elsewhere
            | Phase::TakenOver
            | Phase::WrongBuild
            | Phase::CannotOpen(_)
            | Phase::Died(_) => {}
            Phase::Booting => self.session.phase = Phase::NoWorker(error),
            _ => self.session.phase = Phase::Died(error),
        }
        vec![Effect::StopWorker]
    }

    pub(crate) fn on_conductor_message(
        &mut self,
        message: FromConductor,
        real_ms: f64,
    ) -> Vec<Effect> {
        let answer = self.respond_to_host(&message);
        let mut effects = self.handle_message(message, real_ms);
        effects.extend(answer);
        effects
    }

    fn handle_message(&mut self, message: FromConductor, real_ms: f64) -> Vec<Effect> {
        match message {
            FromConductor::Hello { build } if build == BUILD => {
                // Clear the takeover flag after its first use, so that another tab can reclaim the
                // cluster.
                let take_over = std::mem::take(&mut self.session.setup.take_over);
                self.open_cluster(take_over)
            }
            FromConductor::Hello { .. } | FromConductor::WrongBuild { .. } => {
                self.session.phase = Phase::WrongBuild;
                vec![Effect::StopWorker]
            }
            FromConductor::Opened { cluster, disks, resumed } => {
                self.on_opened(cluster, disks, resumed)
            }
            FromConductor::StorageFull(usage) => {
                self.session.storage.full = usage.map(|usage| (usage, None));
                Vec::new()
            }
            FromConductor::OpenElsewhere => {
                if self.session.setup.advance_embed_slot()
                    || self.session.setup.give_up_saved_cluster()
                {
                    return self.restart_worker();
                }
                self.session.phase = Phase::Elsewhere;
                Vec::new()
            }
            FromConductor::TakenOver => {
                self.session.phase = Phase::TakenOver;
                vec![Effect::StopWorker]
            }
            FromConductor::Frame(frame) => self.on_frame(*frame, real_ms),
            FromConductor::Acted { id, result } => {
                self.on_action_result(id, result);
                Vec::new()
            }
            FromConductor::Answer { id, result } => self.on_query_result(id, result),
            FromConductor::Replay { id, result } => self.on_replay_result(id, result, real_ms),
            FromConductor::ReplayAt(now) => {
                self.session.requests.job_at = self.session.pending_job().map(|_| now);
                Vec::new()
            }
            FromConductor::Violated(violation) => {
                self.session.violation = Some(Rc::from(violation));
                self.side_panel.open(Tab::Checks);
                Vec::new()
            }
            FromConductor::Fatal { message } => self.on_worker_exit(message),
            FromConductor::Scripted(result) if self.session.setup.lesson.is_none() => {
                self.on_script_finished(result)
            }
            // During a lesson, the lesson worker handles the script's result.
            FromConductor::Scripted(_) => Vec::new(),
            FromConductor::Notice(Notice::CannotOpen(error)) => {
                self.session.phase = Phase::CannotOpen(error);
                Vec::new()
            }
            FromConductor::Notice(notice) => {
                self.session.notify(PageNotice::Notice(notice));
                Vec::new()
            }
        }
    }

    fn on_opened(&mut self, cluster: ClusterName, disks: DiskKind, resumed: bool) -> Vec<Effect> {
        self.session.phase = Phase::Open;
        self.session.storage.disks = Some(disks);
        self.session.storage.full = None;
        self.session.storage.resumed = resumed;
        self.reset_run_state();
        let mut effects = match self.session.setup.lesson {
            Some(_) if self.session.setup.test.is_none() => self.start_lesson(),
            _ => self.start_embed(),
        };
        if self.session.setup.test.is_some() {
            effects.extend(self.fetch_tests());
        }
        effects.extend(self.session.set_cluster_name(cluster));
        effects
    }

    /// Clears the state of the previous run.
    pub(crate) fn reset_run_state(&mut self) {
        self.close_report();
        self.session.history.feed.reset();
        self.session.history.timeline.reset();
        self.session.history.stalls = Stalls::default();
        self.timeline.viewport = Viewport::default();
        self.session.requests.draining.clear();
        self.session.requests.pending_actions.clear();
        self.session.violation = None;
        self.findings.why = None;
        self.dialogs.finder.guide = None;
    }

    pub(crate) fn open_cluster(&mut self, take_over: bool) -> Vec<Effect> {
        self.session.phase = Phase::Opening;
        self.mark_run_loading();
        if let Some(fetch) = self.fetch_required_file() {
            return vec![fetch];
        }
        let recording = match &self.session.setup.run {
            Some(OtherRun::Recording(run)) if self.session.setup.continues_recording() => {
                Some(run.clone())
            }
            _ if self.reload.replays_exercise => {
                self.reload.exercise.clone().map(|run| run.recording)
            }
            _ => None,
        };
        vec![Effect::send(ToConductor::Open {
            build: BUILD.to_owned(),
            cluster: self.session.setup.cluster.clone(),
            settings: self.session.setup.settings,
            take_over,
            is_paused: self.starts_paused(),
            recording,
        })]
    }

    /// Drops references to removed stores, and selects the leader if no store is selected.
    fn update_selections_for_current_stores(&mut self) {
        let stores = self.cluster().stores();
        self.stage.ring.sync(&stores);
        let tool = &mut self.stage.partition;
        for chosen in [&mut tool.far_side, &mut tool.voters] {
            chosen.retain(|store| stores.contains(store));
        }
        if self.stage.selected.take_if(|store| !stores.contains(store)).is_some() {
            self.inspector.clear();
        }
        self.client.via.take_if(|store| !stores.contains(store));
        self.client.replica.take_if(|(store, _)| !stores.contains(store));
        if self.stage.selected.is_none() {
            self.stage.selected = self.cluster().leader().map(|store| store.id);
        }
    }

    fn on_frame(&mut self, frame: Frame, real_ms: f64) -> Vec<Effect> {
        let Some(frame) = self.session.stash_live_frame(frame) else {
            return Vec::new();
        };
        self.session.drop_applied_actions();
        self.session.track_late_stores(&frame, real_ms);
        self.session.monitor_speed(&frame, real_ms);
        let is_other_run = self
            .session
            .live_frame()
            .is_some_and(|last| last.event.segment != frame.event.segment || last.now > frame.now);
        if is_other_run {
            self.session.past = None;
            self.reset_run_state();
        }
        if !is_other_run
            && self.session.live_frame().is_some_and(|last| checks::has_new_finding(last, &frame))
        {
            self.side_panel.open(Tab::Checks);
        }
        if frame.pace.running && self.session.startup.part == Some(ScenarioPart::Subject) {
            self.session.startup.part = Some(ScenarioPart::After);
        }
        self.session.validate_url_region(&frame);
        self.session.notify_planned_crashes(&frame);
        self.session.report_admin_results(&frame);
        self.session.history.record(&frame);
        if let Some(previous) = self.session.live_frame().cloned() {
            self.guide.record(&previous, &frame);
        }
        self.dialogs.forms.settings.drop_unchanged(frame.settings);
        let frame = Rc::new(frame);
        let mut effects = Vec::from_iter(self.follow_report(&frame));
        if let Some(past) = &mut self.session.past {
            past.live = frame;
            return effects;
        }
        self.session.frame = Some(frame);
        if self.session.phase == Phase::Opening {
            self.session.phase = Phase::Open;
        }
        if self.selected_message().is_some_and(|key| self.cluster().message(key).is_none()) {
            self.overlay = None;
        }
        self.session.clear_blocked_operator_notices();
        self.update_selections_for_current_stores();
        effects.extend(self.report_ready());
        let is_playback = !self.session.setup.continues_recording();
        if let Some(run) = self.session.setup.run.take_if(|_| is_playback) {
            effects.extend(self.open_run(run));
            return effects;
        }
        let recording = self.session.setup.options.recording.take_if(|_| is_playback);
        effects.extend(self.pause_for_lab());
        effects.extend(self.play_test_from_url());
        effects.extend(self.fetch_file_from_url());
        if let Some(url) = recording {
            self.session.new_request(Purpose::OpenRun);
            effects.push(Effect::FetchRecording(url));
        }
        effects.extend(self.isolate_removed_leader(real_ms));
        effects.extend(self.retry_deferred_demo(real_ms));
        effects.extend(self.poll_inspector(real_ms));
        effects.extend(self.pause_at_new_headline());
        effects.extend(self.report_state_to_host());
        effects
    }

    fn on_action_result(&mut self, id: RequestId, result: Result<ActionOutcome, Misuse>) {
        let purpose = self.session.requests.queries.remove(&id);
        self.session.acknowledge_action(id, result.is_ok());
        self.report_action_result(id, &result);
        self.reload.request = None;
        match (purpose, result) {
            (Some(Purpose::Submit), Err(misuse)) => self.client.error = Some(misuse),
            (Some(Purpose::Setting(name)), Err(misuse)) => {
                self.dialogs.forms.settings.discard(name);
                self.session.notify(PageNotice::Misuse(misuse));
            }
            (_, Err(misuse)) => self.session.notify(PageNotice::Misuse(misuse)),
            (_, Ok(_)) => {}
        }
    }

    pub(crate) fn on_query_result(
        &mut self,
        id: RequestId,
        result: Result<Answer, QueryError>,
    ) -> Vec<Effect> {
        let cluster = self.session.setup.cluster.as_str();
        let file =
            |extension: &str, bytes| Effect::Save { name: format!("{cluster}.{extension}"), bytes };
        match (self.session.requests.queries.remove(&id), result) {
            (Some(Purpose::Recording), Ok(Answer::Recording(bytes))) => {
                vec![file("raftrec", bytes)]
            }
            (Some(Purpose::Disks), Ok(Answer::Disks(disks))) => {
                vec![file("raftdisks", export::encode(&disks))]
            }
            (Some(Purpose::Recording | Purpose::Disks), Err(error)) => {
                self.session.notify(PageNotice::NoFile(error));
                Vec::new()
            }
            (Some(purpose @ (Purpose::RowsBefore | Purpose::RowsAfter)), result) => {
                match (&mut self.report, result) {
                    (Some(report), Ok(Answer::Rows(rows))) if purpose == Purpose::RowsBefore => {
                        report.disks.push(rows);
                    }
                    (Some(report), Ok(Answer::Rows(rows))) => report.count_rows(&rows),
                    // The report omits the rows of a disk that cannot be read.
                    _ => {}
                }
                Vec::new()
            }
            (_, result) => {
                let is_transient = match &result {
                    Err(QueryError::Unresponsive { store }) => self.cluster().is_up(*store),
                    _ => false,
                };
                let is_down = result.is_err() && !is_transient;
                if self.inspector.on_response(id, result, is_transient)
                    && is_down
                    && self.session.past.is_some()
                {
                    // Clear the inspector, because its data may be from after the shown moment.
                    self.inspector.view = None;
                }
                Vec::new()
            }
        }
    }

    pub(crate) fn act(&mut self, action: Action) -> Vec<Effect> {
        self.overlay = None;
        self.send_action(action, Purpose::Act)
    }

    /// Sends an action to the cluster. Open dialogs and menus stay open.
    pub(crate) fn send_action(&mut self, action: Action, purpose: Purpose) -> Vec<Effect> {
        if self.session.phase != Phase::Open || self.session.is_preparing_scenario() {
            return Vec::new();
        }
        if !self.session.allows(&action) {
            self.session.notify(PageNotice::NotAllowed);
            return match purpose {
                Purpose::HostAct(host) => {
                    vec![Effect::RejectHostRequest(host, PageNotice::NotAllowed)]
                }
                _ => Vec::new(),
            };
        }
        let is_for_own_servers = self.session.can_act_on_external_run();
        if self.session.is_read_only() && !is_for_own_servers {
            self.session.notify(PageNotice::InThePast);
            return Vec::new();
        }
        let mut effects = match is_for_own_servers {
            true => Vec::new(),
            false if self.session.shows_state_before_reload() => self.go_live(),
            false => self.cancel_view_jobs(),
        };
        // After a user action, the run no longer follows the scenario's script.
        self.session.startup.part = None;
        if let Some(now) = self.session.frame.as_ref().map(|frame| frame.now) {
            let blocked = self.cluster().blocked_links().to_vec();
            self.session.history.feed.record_action(now, &action, &blocked);
            self.session.history.timeline.add_marks(&self.session.history.feed);
        }
        let url_update = match &action {
            Action::Set { name, value } => self.session.update_url_setting(name, *value),
            Action::Operator { request } => {
                self.session.track_draining(request);
                if let Err(reason) = self.cluster().ensure_scheduler_can_act() {
                    self.session.notify(PageNotice::Waits(reason));
                }
                None
            }
            _ => None,
        };
        if matches!(purpose, Purpose::HostAct(_)) {
            self.close_report();
        }
        // Reads and settings show their results in their forms.
        let is_write = matches!(&action, Action::Submit { command, .. } if command.is_write());
        let is_reported = purpose == Purpose::Act || purpose == Purpose::Submit && is_write;
        let id = self.session.new_request(purpose);
        if is_reported {
            effects.extend(self.start_report(id, &action));
        }
        self.session.add_pending_action(id, &action);
        let send = Effect::send(ToConductor::Act { id, action });
        let send = std::iter::once(send).chain(url_update);
        effects.into_iter().chain(send).collect()
    }
}

impl Session {
    /// Tracks stores that lag behind virtual time. Brief lag is normal on a busy machine, so the
    /// stage shows only persistent lag, and the feed reports only lag that exceeds the election
    /// timeout.
    fn track_late_stores(&mut self, frame: &Frame, real_ms: f64) {
        let (now, settings) = (frame.now, frame.settings);
        let timeout = settings.election_ticks * settings.tick_ms * US_PER_MS;
        let is_late = |store: &&StoreFrame| store.status == ProcessStatus::Late;
        let late = || frame.stores.iter().filter(is_late).map(|store| store.id);
        for store in late() {
            self.history.late_stores.entry(store).or_insert(Lateness {
                since: now,
                since_real_ms: real_ms,
                is_shown: false,
                is_reported: false,
            });
        }
        for (store, late) in &mut self.history.late_stores {
            if !late.is_reported && now.since(late.since) >= timeout {
                late.is_reported = true;
                self.history.feed.record_unresponsive_store(late.since, *store);
            }
            late.is_shown = real_ms - late.since_real_ms >= STORE_LAG_THRESHOLD_MS;
        }
        self.history.late_stores.retain(|store, _| late().any(|late| late == *store));
    }

    /// Allocates a request id and records the request's purpose.
    pub(crate) fn new_request(&mut self, purpose: Purpose) -> RequestId {
        let id = self.requests.next_id;
        // Test hooks use the upper half of the id range.
        self.requests.next_id = (id + 1) & 0x7fff_ffff;
        self.requests.queries.insert(id, purpose);
        id
    }

    /// Tracks which stores the scheduler is draining, because frames do not report it.
    fn track_draining(&mut self, request: &OperatorRequest) {
        match request {
            OperatorRequest::TakeOffline { store } => drop(self.requests.draining.insert(*store)),
            OperatorRequest::BringOnline { store } => drop(self.requests.draining.remove(store)),
            _ => {}
        }
    }
}

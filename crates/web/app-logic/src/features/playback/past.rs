//! Handles time travel, branches, recordings, share links and *Why?* queries.

use std::rc::Rc;

use protocol::{
    BUILT_IN_SCENARIOS, Goal, OtherRun, Query, ReplayError, ReplayJob, ReplayResult, RequestId,
    Run, ToConductor,
};
use types::{
    action::Action,
    frame::{Frame, Pace, TimelineItem, WhyTopic},
    id::RegionId,
    settings::{SettingSpec, TABLE},
    store::ReadMode,
    time::VirtualTime,
};

use crate::{
    Effect, Model, Overlay,
    features::{
        bugs::{ShownBug, comparison::Comparison},
        side_panel::Tab,
        stage::Tool,
        timeline::{
            update::scale_speed,
            viewport::{TYPICAL_WIDTH, Viewport},
        },
        why::Why,
    },
    session::{
        Phase, Session,
        notices::PageNotice,
        past::{LiveRun, Past},
        requests::Purpose,
        speed::Speed,
    },
};

/// The initial playback speed, in thousandths of real time. Scenarios use the slower
/// `SCENARIO_SPEED`.
const DEFAULT_SPEED: u32 = 1_000;
const SCENARIO_SPEED: u32 = 100;

/// A user action that navigates the run's history or opens another run.
#[derive(Debug, Clone, PartialEq)]
pub enum PastMsg {
    /// Seeks to another point in the run.
    GoTo(Goal),
    /// Seeks to a time on the scrubber. The end of a live run is the present.
    Scrub(VirtualTime),
    /// Returns to the present.
    GoLive,
    /// Continues from the shown moment in a new cluster with the same state.
    Branch,
    /// Starts a new cluster from copies of the stores' disks. Each store runs in its own worker.
    OnRealDisks,
    /// Opens another run.
    Open(OtherRun),
    /// Runs the shown demo again with its bug toggled on or off.
    SwitchBug,
    /// Compares the run of an injected bug with the same run without it.
    Compare,
    /// Seeks both compared runs to this time.
    CompareAt(VirtualTime),
    /// Closes the comparison and returns to the run with the bug.
    EndCompare,
    /// Searches for another schedule on which the bug violates the same invariant.
    OtherSchedule,
    /// Answers the quiz about which bug the shown run has, using the option at this index.
    Guess(usize),
    /// Explains why the selected store has its role.
    Why,
    /// Sends a *Why?* query about this topic.
    WhyTopic(WhyTopic),
    /// Creates a share link that opens the run at the displayed time.
    Share,
    /// Saves the run as a scenario, up to the displayed time.
    SaveScenario,
    /// Opens a scenario from the contents of its file.
    OpenScenario(String),
    /// Cancels the jobs of the replay worker.
    Cancel,
    /// Exports a part of the page as an image.
    Picture(Picture),
    /// Copies this text to the clipboard.
    Copy(String),
}

/// A request to export a part of the page as an image.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Picture {
    /// The id of the DOM element to export.
    pub part: &'static str,
    /// The format: `svg` or `png`.
    pub format: &'static str,
}

impl Model {
    pub(crate) fn update_past(&mut self, msg: PastMsg) -> Vec<Effect> {
        let mut effects = match msg {
            // These messages either cancel all jobs themselves or leave the view unchanged.
            PastMsg::GoLive
            | PastMsg::Open(_)
            | PastMsg::SwitchBug
            | PastMsg::OpenScenario(_)
            | PastMsg::CompareAt(_)
            | PastMsg::EndCompare
            | PastMsg::OtherSchedule
            | PastMsg::Guess(_)
            | PastMsg::Picture(_)
            | PastMsg::Copy(_)
            | PastMsg::Cancel => Vec::new(),
            _ => self.cancel_view_jobs(),
        };
        effects.extend(self.handle_past_msg(msg));
        effects
    }

    fn handle_past_msg(&mut self, msg: PastMsg) -> Vec<Effect> {
        match msg {
            PastMsg::GoTo(goal) => self.go_to(goal),
            PastMsg::Scrub(at) => self.scrub_to(at),
            PastMsg::GoLive => self.go_live(),
            PastMsg::Branch => self.create_branch(),
            PastMsg::OnRealDisks => self.run_on_real_disks(),
            PastMsg::Open(run) => self.open_run(run),
            PastMsg::SwitchBug => self.toggle_bug(),
            PastMsg::Compare => self.request_comparison(),
            PastMsg::CompareAt(at) => {
                if let Some(comparison) = &mut self.demo.comparison {
                    comparison.seek_to(at);
                }
                Vec::new()
            }
            PastMsg::EndCompare => {
                self.demo.comparison = None;
                Vec::new()
            }
            PastMsg::Guess(nth) => {
                if let Some(bug) = &mut self.demo.shown_bug {
                    bug.guess(nth);
                }
                Vec::new()
            }
            PastMsg::Why => match self.stage.selected {
                Some(store) => self.send_why_query(WhyTopic::Role(store)),
                None => Vec::new(),
            },
            PastMsg::WhyTopic(topic) => self.send_why_query(topic),
            PastMsg::OtherSchedule => self.request_other_schedule(),
            PastMsg::Share => self.create_share_link(),
            PastMsg::SaveScenario => self.save_scenario(),
            PastMsg::OpenScenario(text) => self.open_scenario(text),
            PastMsg::Cancel => self.cancel_jobs(),
            PastMsg::Picture(picture) => vec![Effect::Picture(picture)],
            PastMsg::Copy(text) => {
                self.dialogs.share.copied = Some(text.clone());
                vec![Effect::Copy(text)]
            }
        }
    }

    /// Returns to the present and starts virtual time.
    pub(crate) fn resume_live_run(&mut self) -> Vec<Effect> {
        if let Some(past) = &mut self.session.past {
            past.resumes = true;
        }
        self.go_live()
    }

    pub(crate) fn go_to(&mut self, goal: Goal) -> Vec<Effect> {
        self.seek_and_show_region(goal, None)
    }

    /// Seeks to `goal` and shows `region`, or keeps the current region for `None`.
    pub(crate) fn seek_and_show_region(
        &mut self,
        goal: Goal,
        region: Option<RegionId>,
    ) -> Vec<Effect> {
        self.demo.comparison = None;
        let Some(frame) = self.session.frame.clone().filter(|_| self.session.phase == Phase::Open)
        else {
            return Vec::new();
        };
        let region = region.unwrap_or(frame.region.id);
        if let Some(past) = self.session.past.as_mut().filter(|past| past.pending_seek.is_some()) {
            past.next = Some(goal);
            return Vec::new();
        }
        if self.session.past.is_some() {
            return self.session.request_seek(goal, region).into_iter().collect();
        }
        let resumes = self.session.is_running();
        let pause = if resumes { self.session.run(Run::Pause) } else { Vec::new() };
        self.overlay = None;
        self.timeline.viewport.pin_right_edge(frame.now);
        // A step or a search is relative to the present, so the replay must go there first.
        let (first, next) = match goal {
            Goal::Time(_) | Goal::Event(_) | Goal::Moment(_) => (goal, None),
            _ => (Goal::Event(frame.event), Some(goal)),
        };
        self.session.past = Some(Past {
            begin: VirtualTime::ZERO,
            subject: None,
            played_ms: None,
            speed: None,
            replay_end: None,
            live: frame,
            resumes,
            pending_seek: None,
            next,
            own: None,
        });
        let seek = self.session.request_seek(first, region);
        pause.into_iter().chain(seek).collect()
    }

    fn scrub_to(&mut self, at: VirtualTime) -> Vec<Effect> {
        let is_at_end = self.session.live_frame().is_some_and(|live| at >= live.now);
        if is_at_end && !self.session.shows_recording() {
            self.go_live()
        } else {
            self.go_to(Goal::Time(at))
        }
    }

    /// Shows the end of a recording.
    pub(crate) fn go_to_end(&mut self) -> Vec<Effect> {
        let Some(end) = self.session.past.as_ref().map(|past| past.live.now) else {
            return Vec::new();
        };
        self.timeline.viewport.set_right_edge(end);
        self.go_to(Goal::Time(end))
    }

    /// Returns to the present.
    pub(crate) fn go_live(&mut self) -> Vec<Effect> {
        if self.session.external.is_some() {
            return self.close_lab_run();
        }
        self.demo.comparison = None;
        let mut effects = match self.session.has_pending_view_job() {
            true => self.terminate_replay_worker(),
            false => Vec::new(),
        };
        let Some(past) = self.session.past.take() else {
            return effects;
        };
        self.session.frame = Some(past.live);
        self.session.notices.retain(|notice| notice.what != PageNotice::InThePast);
        self.timeline.viewport = Viewport::default();
        self.inspector.clear();
        if let Some(own) = past.own {
            self.session.violation = own.violation;
            (self.session.frame, self.session.history.feed) = (own.frame, own.feed);
            (self.session.history.timeline, self.stage.ring) = (own.timeline, own.ring);
            self.findings.why = None;
            self.select_tool(Tool::Select);
            self.stage.selected = self.cluster().leader().map(|store| store.id);
            effects.push(Effect::send(ToConductor::EndWatch));
        }
        if past.resumes {
            effects.extend(self.session.run(Run::Play));
        }
        effects
    }

    /// Starts or pauses playback of the shown recording. If the end has been reached, playback
    /// restarts from the beginning.
    pub(crate) fn toggle_playback(&mut self, real_ms: f64) -> Vec<Effect> {
        let (is_playing, is_live) =
            (self.session.is_playing_recording(), self.session.is_external_run_live());
        let (Some(past), Some(frame)) = (&mut self.session.past, &self.session.frame) else {
            return Vec::new();
        };
        past.played_ms = (!is_playing).then_some(real_ms);
        let is_at_end = frame.now >= past.live.now && !is_live;
        let begin = past.begin;
        match (is_playing, is_at_end) {
            (true, _) => Vec::new(),
            (false, true) => self.go_to(Goal::Time(begin)),
            (false, false) => vec![Effect::AdvancePlayback],
        }
    }

    /// Advances playback according to the real time that has elapsed since the previous call.
    pub(crate) fn advance_playback(&mut self, real_ms: f64) -> Vec<Effect> {
        let (speed, is_live) =
            (f64::from(self.session.speed()), self.session.is_external_run_live());
        let is_auto = self.session.is_auto_speed();
        let (Some(past), Some(frame)) = (&mut self.session.past, &self.session.frame) else {
            return Vec::new();
        };
        let Some(last_ms) = past.played_ms.filter(|_| past.pending_seek.is_none()) else {
            return Vec::new();
        };
        past.played_ms = Some(real_ms);
        // Clamp the step so that a busy computer slows playback down instead of skipping ahead.
        let elapsed_us = (real_ms - last_ms).clamp(16.0, 300.0) * speed;
        let next = frame.now.plus(elapsed_us as u64);
        let end = self.session.external.as_ref().and_then(|run| run.until);
        let end = end.or(past.replay_end);
        let end = end.unwrap_or(if is_live { next } else { past.live.now });
        // The automatic speed holds only until the next event, which may send a message.
        let next_event = frame.pace.next_event.filter(|at| is_auto && *at > frame.now);
        let next = next.min(end).min(next_event.unwrap_or(end));
        self.go_to(match self.session.external {
            // Step through individual messages only below real-time speed.
            Some(_) if speed < 1_000.0 => Goal::Toward(next),
            _ => Goal::Time(next),
        })
    }

    /// Creates and opens a new cluster that continues the run from the displayed time.
    fn create_branch(&mut self) -> Vec<Effect> {
        let (Some(frame), Some(settings)) =
            (&self.session.frame, self.session.settings_for_continuation())
        else {
            return Vec::new();
        };
        let changed = TABLE.iter().filter(|spec| spec.get(&settings) != spec.get(&frame.settings));
        let set = |spec: &SettingSpec| Action::Set {
            name: spec.name.to_owned(),
            value: spec.get(&settings),
        };
        // If lease reads are enabled, do not change the settings, because outstanding leases rely
        // on the old election timeout.
        let may_change = settings.read_mode != ReadMode::Lease;
        let actions = changed.filter(|_| may_change).map(set).collect();
        let job = match self.session.setup.embed {
            // An embed saves nothing and continues in place.
            true => ReplayJob::Share { is_live: false },
            false => ReplayJob::Branch { actions },
        };
        vec![self.session.request_job(Purpose::Branch, job)]
    }

    /// Creates and opens a new cluster from copies of the stores' disks at the displayed time.
    fn run_on_real_disks(&mut self) -> Vec<Effect> {
        let Some(settings) = self.session.settings_for_continuation() else {
            return Vec::new();
        };
        let job = ReplayJob::OnRealDisks {
            stem: self.session.setup.cluster_name_prefix(),
            settings: Box::new(settings),
            is_live: self.session.past.is_none(),
        };
        vec![self.session.request_job(Purpose::Branch, job)]
    }

    fn on_branch_created(&mut self, result: ReplayResult) -> Vec<Effect> {
        if !result.link.is_empty() {
            self.session.setup.run = Some(OtherRun::Recording(result.link));
            (self.session.setup.options.scenario, self.session.startup.script) = (None, None);
            return self.restart_worker();
        }
        let Some((cluster, settings)) =
            result.cluster.zip(self.session.settings_for_continuation())
        else {
            return Vec::new();
        };
        let setup = self.session.setup.with_real_disks();
        vec![Effect::Navigate(setup.url(&cluster, settings))]
    }

    /// Returns to the present and clears the shown run's metadata before another run opens.
    pub(crate) fn close_shown_run(&mut self) -> Vec<Effect> {
        let effects = self.go_live();
        (self.session.scenario.built_in, self.demo.shown_bug, self.demo.opened_from) =
            (None, None, None);
        (self.course.open, self.session.scenario.file) = (None, None);
        self.select_tool(Tool::Select);
        effects
    }

    /// Opens a recording, scenario, bug demo or course test in place of the live run.
    pub(crate) fn open_run(&mut self, run: OtherRun) -> Vec<Effect> {
        if self.session.setup.embed {
            // An embed cannot switch to another run.
            self.session.notify(PageNotice::NotAllowed);
            return Vec::new();
        }
        if self.session.phase != Phase::Open || self.session.frame.is_none() {
            return Vec::new();
        }
        let opened_from = match self.overlay.take() {
            // Toggling the bug reopens the run, so remember which dialog first opened it.
            None if self.session.shows_recording() => self.demo.opened_from.take(),
            overlay => overlay.filter(|overlay| *overlay == Overlay::Finder),
        };
        let mut effects = self.leave_lab_page();
        effects.extend(self.close_shown_run());
        self.demo.opened_from = opened_from;
        self.session.scenario.built_in = match &run {
            OtherRun::BuiltIn(id) => BUILT_IN_SCENARIOS.into_iter().find(|scenario| scenario == id),
            _ => None,
        };
        self.demo.shown_bug = match &run {
            OtherRun::Bug { demo, has_bug } => {
                self.dialogs.finder.expanded_cause().map(|cause| ShownBug {
                    title: cause.title.clone(),
                    effect: demo.effect.clone(),
                    demo: demo.clone(),
                    has_bug: *has_bug,
                    guesses: Vec::new(),
                    is_guessed: false,
                    is_linked: self.session.setup.bug.take().is_some(),
                })
            }
            _ => None,
        };
        let id = self.session.new_request(Purpose::OpenRun);
        effects.push(Effect::send(ToConductor::Watch { id, run }));
        effects
    }

    fn request_comparison(&mut self) -> Vec<Effect> {
        let Some(demo) = self.demo.shown_bug.as_ref().map(|bug| bug.demo.clone()) else {
            return Vec::new();
        };
        // Stop playback, which would otherwise continue behind the comparison.
        if let Some(past) = &mut self.session.past {
            past.played_ms = None;
        }
        vec![self.session.request_job(Purpose::Compare, ReplayJob::Compare { demo })]
    }

    fn toggle_bug(&mut self) -> Vec<Effect> {
        let Some(mut bug) = self.demo.shown_bug.clone() else {
            return Vec::new();
        };
        bug.has_bug = !bug.has_bug;
        let effects = self.open_run(OtherRun::Bug { demo: bug.demo.clone(), has_bug: bug.has_bug });
        self.demo.shown_bug = Some(bug);
        effects
    }

    /// Shows the last moment of a recording from a file, with its whole history on the timeline.
    /// Users usually save a recording right after the event that matters.
    fn show_recording(
        &mut self,
        mut frames: Vec<Frame>,
        actions: &[TimelineItem],
        real_ms: f64,
    ) -> Vec<Effect> {
        let Some(begin) = frames.first().map(|first| first.now) else {
            return vec![Effect::send(ToConductor::EndWatch)];
        };
        let frame = self.session.frame.clone();
        let pace = frame.as_ref().map(|frame| frame.pace.clone());
        let mut pace = pace.unwrap_or_default();
        pace.running = false;
        // Scripted runs have long stretches of heartbeats, which the automatic speed does not skip.
        let is_scripted = self.session.has_scenario()
            || self.course.open.is_some()
            || self.demo.shown_bug.is_some()
            || self.session.external.is_some();
        pace.is_auto = self.session.is_auto_speed() && !is_scripted;
        pace.requested_permille = match self.session.has_scenario() {
            true => SCENARIO_SPEED,
            false => DEFAULT_SPEED,
        };
        let resumes = self.session.is_running();
        let own = LiveRun {
            frame,
            feed: std::mem::take(&mut self.session.history.feed),
            timeline: std::mem::take(&mut self.session.history.timeline),
            ring: std::mem::take(&mut self.stage.ring),
            violation: self.session.violation.take(),
        };
        self.session.load_history(&frames, actions);
        let mut last = frames.pop().expect("there is a first frame");
        last.pace = pace;
        (self.stage.selected, self.findings.why) = (None, None);
        self.inspector.clear();
        self.timeline.viewport.set_right_edge(last.now);
        let length = last.now.since(begin);
        match self.session.has_scenario() {
            true => self.timeline.viewport.fit(length, TYPICAL_WIDTH),
            false => self.timeline.viewport.zoom_in_to_fit(length, TYPICAL_WIDTH),
        }
        let last = Rc::new(last);
        self.session.frame = Some(last.clone());
        self.stage.selected = self.cluster().leader().map(|store| store.id);
        self.session.past = Some(Past {
            begin,
            subject: None,
            played_ms: None,
            speed: None,
            replay_end: None,
            live: last,
            resumes,
            pending_seek: None,
            next: None,
            own: Some(Box::new(own)),
        });
        let pause = resumes.then(|| Effect::send(ToConductor::Run(Run::Pause)));
        pause.into_iter().chain(self.poll_inspector(real_ms)).collect()
    }

    /// Handles the result of a replay job.
    pub(crate) fn on_replay_result(
        &mut self,
        id: RequestId,
        result: Result<ReplayResult, ReplayError>,
        real_ms: f64,
    ) -> Vec<Effect> {
        self.session.requests.job_at = None;
        if let Ok(ReplayResult { answer: Some(answer), .. }) = result {
            return self.on_query_result(id, answer);
        }
        match (self.session.requests.queries.remove(&id), result) {
            (Some(Purpose::Compare | Purpose::Branch | Purpose::Scenario), Err(error)) => {
                self.session.notify(PageNotice::NoMoment(error));
            }
            (Some(Purpose::Share), result) => self.on_link_created(result),
            (Some(Purpose::Exercise), Ok(result)) => self.on_exercise_saved(result.link),
            (Some(Purpose::Compare), Ok(result)) if self.demo.shown_bug.is_some() => {
                let comparison = result.compared.map(|runs| Comparison::new(*runs, self));
                self.demo.comparison = comparison.map(Box::new);
            }
            (Some(Purpose::Branch), Ok(result)) => return self.on_branch_created(result),
            (Some(Purpose::OpenRun), result) => return self.on_run_opened(result, real_ms),
            (Some(Purpose::ReloadFrames), Ok(result)) => self.on_frames_reloaded(result),
            (Some(Purpose::Schedule), result) => return self.on_schedule_found(result, real_ms),
            (Some(Purpose::Scenario), Ok(ReplayResult { link: bytes, .. })) => {
                let name = format!("{}.toml", self.session.setup.cluster.as_str());
                return vec![Effect::Save { name, bytes }];
            }
            (Some(Purpose::Why), result) => {
                self.on_why_result(id, result.map(|result| result.happenings));
            }
            (Some(Purpose::Moment), result) => return self.on_seek_result(id, result, real_ms),
            _ => {}
        }
        Vec::new()
    }

    /// Shows a recording that was opened, or a notice if that failed.
    pub(crate) fn on_run_opened(
        &mut self,
        result: Result<ReplayResult, ReplayError>,
        real_ms: f64,
    ) -> Vec<Effect> {
        let result = match result {
            Ok(result) => result,
            Err(error) => {
                self.course.open = None;
                self.session.notify(PageNotice::NoRecording(error));
                if self.session.external.is_some() {
                    return self.close_lab_run();
                }
                return vec![Effect::send(ToConductor::EndWatch)];
            }
        };
        let mut effects = self.show_recording(result.frames, &result.happenings, real_ms);
        if let Some(moment) = result.frame {
            if let Some(past) = &mut self.session.past {
                past.subject = Some(moment.now);
            }
            self.show_moment(*moment);
            self.stage.selected = self.cluster().leader().map(|store| store.id);
            self.fit_timeline_to_key_moments();
            if let Some(at) = self.session.setup.options.at.take() {
                effects.extend(self.go_to(Goal::Time(at)));
            }
            if self.session.is_log_scenario() {
                self.side_panel.open(Tab::Logs);
            }
        }
        if self.session.past.is_some()
            && let Some(violation) = result.violation
        {
            self.session.violation = Some(Rc::from(violation));
            // A course test has a panel of its own, which shows the failure.
            if result.test.is_none() {
                self.side_panel.open(Tab::Checks);
            }
        }
        if let Some(open) = &mut self.course.open {
            open.run = result.test;
        }
        if let Some(bug) = self.demo.shown_bug.clone().filter(|_| self.session.past.is_some()) {
            effects.extend(self.start_bug_run(&bug, &result.happenings, real_ms));
        }
        if self.session.past.is_some() && self.course.open.is_some()
            || self.session.is_external_run_live()
        {
            effects.extend(self.toggle_playback(real_ms));
        }
        if let Some(step) = self.failed_step_start() {
            effects.extend(self.go_to(Goal::Time(step)));
        }
        effects.extend(self.restore_playback_position());
        effects
    }

    /// Shows the requested moment, and requests the next one if another seek is queued.
    fn on_seek_result(
        &mut self,
        id: RequestId,
        result: Result<ReplayResult, ReplayError>,
        real_ms: f64,
    ) -> Vec<Effect> {
        let Some(past) = self.session.past.as_mut().filter(|past| past.pending_seek == Some(id))
        else {
            return Vec::new();
        };
        past.pending_seek = None;
        let next = past.next.take();
        match result {
            Ok(result) => {
                if let Some(frame) = result.frame {
                    self.session.on_external_frame(&frame, result.violation);
                    self.show_moment(*frame);
                    self.session.pause_after_key_moments();
                }
                let region = self.session.frame.as_ref().map(|frame| frame.region.id);
                let next = next.zip(region);
                let next = next.and_then(|(next, region)| self.session.request_seek(next, region));
                let advance =
                    self.session.is_playing_recording().then_some(Effect::AdvancePlayback);
                let next = next.or(advance).into_iter();
                next.chain(self.poll_inspector(real_ms)).collect()
            }
            Err(error) => self.on_seek_failed(error, next),
        }
    }

    pub(crate) fn show_moment(&mut self, mut frame: Frame) {
        let is_live = self.session.is_external_run_live();
        let Some(past) = &mut self.session.past else {
            return;
        };
        let chosen = past.speed.unwrap_or(Speed::of(&past.live.pace));
        let speed = chosen.permille(&frame.pace);
        frame.pace = Pace {
            is_auto: chosen == Speed::Auto,
            requested_permille: speed,
            auto_permille: frame.pace.auto_permille,
            next_event: frame.pace.next_event,
            ..past.live.pace
        };
        if frame.now >= past.replay_end.unwrap_or(past.live.now) && !is_live {
            past.played_ms = None;
        }
        frame.pace.running = past.played_ms.is_some();
        frame.checks = past.live.checks.clone();
        let end = past.live.now;
        let scale_speed = scale_speed(self);
        self.timeline.viewport.scroll_into_view(frame.now, end, scale_speed, TYPICAL_WIDTH);
        self.session.frame = Some(Rc::new(frame));
    }

    /// Sends a *Why?* query.
    fn send_why_query(&mut self, topic: WhyTopic) -> Vec<Effect> {
        let Some(region) = self.session.frame.as_ref().map(|frame| frame.region.id) else {
            return Vec::new();
        };
        let store = match topic {
            WhyTopic::Role(store)
            | WhyTopic::Vote(store)
            | WhyTopic::Entry(store, _)
            | WhyTopic::Report(store, _)
            | WhyTopic::Cut(store) => self.cluster().store(store).cloned(),
            WhyTopic::Operation(_) | WhyTopic::NoLeader => None,
        };
        self.overlay = None;
        let id = self.session.new_request(Purpose::Why);
        self.findings.why =
            Some(Why { topic, store: store.map(Box::new), reasons: None, request_id: id });
        let job = ReplayJob::Why { topic, region, is_live: self.session.past.is_none() };
        vec![Effect::send(ToConductor::Replay { id, job })]
    }

    pub(crate) fn on_why_result(
        &mut self,
        id: RequestId,
        result: Result<Vec<TimelineItem>, ReplayError>,
    ) {
        let Some(why) = self.findings.why.as_mut().filter(|why| why.request_id == id) else {
            return;
        };
        match result {
            Ok(reasons) => why.reasons = Some(reasons),
            Err(error) => {
                self.findings.why = None;
                self.session.notify(PageNotice::NoMoment(error));
            }
        }
    }
}

impl Session {
    pub(crate) fn request_seek(&mut self, to: Goal, region: RegionId) -> Option<Effect> {
        let id = self.new_request(Purpose::Moment);
        self.past.as_mut()?.pending_seek = Some(id);
        let job = ReplayJob::Go { to, region };
        Some(Effect::send(ToConductor::Replay { id, job }))
    }

    /// Fills the timeline with the history of a run.
    pub(crate) fn load_history(&mut self, frames: &[Frame], actions: &[TimelineItem]) {
        let mut actions = actions.iter().peekable();
        let mut blocked = Vec::new();
        for frame in frames {
            while let Some(TimelineItem::Act { at, action, .. }) = actions
                .next_if(|next| matches!(next, TimelineItem::Act { at, .. } if *at <= frame.now))
            {
                self.history.feed.record_action(*at, action, &blocked);
                if let Action::Block { ways } = action {
                    blocked.clone_from(ways);
                }
            }
            blocked.clone_from(&frame.blocked);
            self.history.feed.record(frame);
            self.history.timeline.record(frame);
            self.history.timeline.add_marks(&self.history.feed);
        }
    }

    /// Saves `frame` for later and returns `None` if a recording is shown in place of the live run.
    /// Otherwise returns `frame` for the caller to display.
    pub(crate) fn stash_live_frame(&mut self, frame: Frame) -> Option<Frame> {
        let own = self.past.as_mut().and_then(|past| past.own.as_mut());
        let Some(own) = own else {
            return Some(frame);
        };
        own.feed.record(&frame);
        own.timeline.record(&frame);
        own.timeline.add_marks(&own.feed);
        own.frame = Some(Rc::new(frame));
        None
    }

    /// Builds the effect that sends `query`. It goes to the replay worker while a past moment is
    /// shown, and to the live cluster otherwise.
    pub(crate) fn build_query_effect(&self, id: RequestId, query: Query) -> Effect {
        Effect::send(if self.past.is_some() {
            let job = ReplayJob::Query(query);
            ToConductor::Replay { id, job }
        } else {
            ToConductor::Query { id, query }
        })
    }
}

#[cfg(test)]
mod tests;

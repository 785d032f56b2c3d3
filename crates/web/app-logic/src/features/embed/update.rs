//! Handles an embed's startup, its visibility and requests from the host page.

use protocol::{
    FromConductor, Goal, OtherRun, ReplayError, ReplayJob, RequestId, Run, ToConductor,
    lesson::{GoalResult, LessonView, StepState, ToLesson},
    scenario::ScenarioScript,
};
use serde_json::{Value, json};
use types::{action::Action, time::VirtualTime};

use crate::{
    Effect, Model,
    features::{
        embed::host::{self, HostCommand, Rejection, Request},
        share::update::encode_link,
    },
    session::{Phase, notices::PageNotice, past::ScenarioPart, requests::Purpose, speed::Speed},
};

/// The default speed for a scenario, in thousandths of real time. Slow enough to follow messages.
const SCENARIO_SPEED: u32 = 100;

impl Model {
    /// Fetches the recording or scenario file that is needed before the cluster can open. Returns
    /// `None` if no file is needed.
    pub(crate) fn fetch_required_file(&mut self) -> Option<Effect> {
        let options = &self.session.setup.options;
        if self.session.setup.continues_recording() {
            let recording = options.recording.clone();
            let recording = recording.filter(|_| self.session.setup.run.is_none());
            return recording.map(Effect::FetchRecording);
        }
        if self.session.startup.script.is_some() || !self.session.setup.is_scenario_live() {
            return None;
        }
        match options.file.clone() {
            Some(address) => Some(self.fetch_file(address)),
            None => options.scenario.map(Effect::FetchScenario),
        }
    }

    /// Marks the run as loading while an embed's cluster replays its recording.
    pub(crate) fn mark_run_loading(&mut self) {
        let is_continued = self.session.setup.continues_recording() || self.reload.replays_exercise;
        if is_continued && !self.session.is_opening_run() {
            self.session.new_request(Purpose::OpenRun);
        }
    }

    /// Handles the download of the recording named in the URL. The standalone page shows the
    /// recording, whereas an embed resumes the cluster from the recording's end.
    pub(crate) fn on_recording_loaded(&mut self, result: Result<Vec<u8>, String>) -> Vec<Effect> {
        let is_continued = self.session.setup.continues_recording();
        match result {
            Ok(recording) if is_continued => {
                self.session.setup.run = Some(OtherRun::Recording(recording))
            }
            Ok(recording) => return self.open_run(OtherRun::Recording(recording)),
            Err(reason) => self.abandon_recording(reason),
        }
        match is_continued {
            true => self.open_cluster(false),
            false => Vec::new(),
        }
    }

    /// Discards a recording that cannot be loaded or replayed, and notifies the user. Also drops
    /// the exercise goal, which does not apply to the fallback cluster.
    pub(crate) fn abandon_recording(&mut self, reason: String) {
        let options = &mut self.session.setup.options;
        (self.session.setup.run, options.recording, options.goal) = (None, None, None);
        self.session.requests.discard(&Purpose::OpenRun);
        self.session.notify(PageNotice::NoRecording(ReplayError::Recording { reason }));
    }

    /// Handles the loaded scenario file and opens its cluster.
    pub(crate) fn on_scenario_loaded(&mut self, text: &str) -> Vec<Effect> {
        let Some(script) = ScenarioScript::parse(text) else {
            // The file is invalid, so open the cluster without a scenario.
            self.session.setup.options.scenario = None;
            self.report_host_error("cannot read the scenario file");
            return self.open_cluster(false);
        };
        self.session.setup.settings = script.settings;
        self.session.startup.script = Some(script);
        self.open_cluster(false)
    }

    /// Whether the cluster should open paused. A cluster with a scenario always does, so that no
    /// events occur before the scenario's script runs.
    pub(crate) fn starts_paused(&self) -> bool {
        self.session.startup.script.is_some()
            || self.session.setup.options.is_paused
            || self.reload.was_paused()
    }

    /// Runs the scenario's script on a new cluster, or starts immediately if there is none.
    pub(crate) fn start_embed(&mut self) -> Vec<Effect> {
        (self.session.startup.is_ready, self.session.startup.is_reached) = (false, None);
        self.mark_run_loading();
        match &self.session.startup.script {
            _ if self.reload.replays_exercise => Vec::new(),
            Some(script) => vec![Effect::send(ToConductor::Script {
                lines: script.lines.clone(),
                sequel: script.sequel.clone(),
                line_numbers: script.line_numbers.clone(),
                at: self.session.setup.options.at,
            })],
            // Wait for the conductor to finish replaying the recording.
            None if self.session.setup.continues_recording() => Vec::new(),
            None => self.start_with_url_options(),
        }
    }

    /// Starts the cluster after the scenario's script has finished. `result` is `Ok(true)` if the
    /// cluster is past the scenario's key moment.
    pub(crate) fn on_script_finished(&mut self, result: Result<bool, String>) -> Vec<Effect> {
        if self.session.setup.cluster.is_branch() {
            self.reload.is_replayed = true;
            return match self.reload.was_paused() {
                true => Vec::new(),
                false => self.session.run(Run::Play),
            };
        }
        let is_after = result == Ok(true);
        match result {
            Ok(_) => {
                self.session.requests.discard(&Purpose::OpenRun);
                self.session.startup.part = Some(match self.session.setup.options.at {
                    _ if is_after => ScenarioPart::After,
                    Some(_) => ScenarioPart::Before,
                    None => ScenarioPart::Subject,
                });
            }
            Err(reason) if self.is_replaying_exercise() => return self.abandon_exercise(reason),
            Err(reason) if self.session.setup.continues_recording() => {
                self.abandon_recording(reason)
            }
            Err(reason) => self.abandon_scenario(&reason),
        }
        match self.session.startup.is_ready {
            // The cluster was already started by an earlier result from the same script.
            true => Vec::new(),
            false => self.start_with_url_options(),
        }
    }

    /// Reports which line of the scenario failed, and drops the goal that depended on it.
    fn abandon_scenario(&mut self, reason: &str) {
        self.session.setup.options.goal = None;
        let name = self.session.startup.file.as_ref().map_or("scenario", |file| &file.name);
        self.session.notify(PageNotice::File(format!("{name}, {reason}")));
    }

    /// Applies the region, speed, goal and pause state from the URL, and marks the embed as ready.
    fn start_with_url_options(&mut self) -> Vec<Effect> {
        let options = self.start_options();
        let restored = self.reload.exercise.as_ref().filter(|_| self.reload.replays_exercise);
        self.session.startup.is_reached = restored.and_then(|run| run.is_reached);
        let ready = self.mark_ready();
        let mut effects = Vec::new();
        if let Some(region) = options.region {
            effects.push(Effect::send(ToConductor::Show(region)));
        }
        // A scenario scripts its pauses, and the automatic speed would not skip them.
        let is_watched = options.scenario.is_some()
            || (self.session.startup.file.is_some() && options.goal.is_none());
        let default = if is_watched { Speed::Fixed(SCENARIO_SPEED) } else { Speed::Auto };
        effects.extend(self.session.run(options.speed.unwrap_or(default).into()));
        let run = match options.until {
            Some(until) => Run::Until(until),
            None if options.is_paused => Run::Pause,
            None => Run::Play,
        };
        if self.host.is_hidden {
            effects.extend(self.session.run(Run::Pause));
            self.session.requests.deferred_run = (run != Run::Pause).then_some(run);
        } else if run != Run::Play || self.session.setup.is_scenario_live() || self.starts_paused()
        {
            effects.extend(self.session.run(run));
        }
        if let Some(goal) = options.goal.filter(|_| self.session.startup.is_reached.is_none()) {
            effects.push(Effect::Lesson(Box::new(ToLesson::Goal(goal))));
        }
        effects.extend(ready);
        effects
    }

    /// Marks the embed as ready for requests from the host page.
    fn mark_ready(&mut self) -> Option<Effect> {
        self.host.last_report = None;
        let was_ready = std::mem::replace(&mut self.session.startup.is_ready, true);
        self.host.is_ready_pending |= self.session.setup.embed && !was_ready;
        self.report_ready()
    }

    /// Sends the pending `ready` event to the host page. Waits for the first frame, because the
    /// reported state would otherwise have no stores.
    pub(crate) fn report_ready(&mut self) -> Option<Effect> {
        let can_report = self.session.startup.is_ready && self.session.frame.is_some();
        let is_due = can_report && std::mem::take(&mut self.host.is_ready_pending);
        is_due.then(|| Effect::PostToHost(self.format_event("ready", &json!({}))))
    }

    /// Pauses virtual time while the embed is not visible.
    pub(crate) fn set_visible(&mut self, is_visible: bool) -> Vec<Effect> {
        self.host.is_hidden = !is_visible;
        match (is_visible, self.session.requests.deferred_run.take()) {
            (true, Some(run)) => self.session.run(run),
            (false, None) if self.session.is_running() && self.session.past.is_none() => {
                let until = self.session.requests.awaited;
                let pause = self.session.run(Run::Pause);
                self.session.requests.deferred_run = Some(until.map_or(Run::Play, Run::Until));
                pause
            }
            (_, saved) => {
                self.session.requests.deferred_run = saved;
                Vec::new()
            }
        }
    }

    /// Handles a message from the host page.
    pub(crate) fn on_host_message(&mut self, message: &str, real_ms: f64) -> Vec<Effect> {
        let Some(request) = host::parse_request(message) else {
            return Vec::new();
        };
        match (self.host.limiter.acquire(real_ms), request) {
            (Ok(()), Ok(request)) => self.execute_host_request(request),
            (Ok(()), Err(Rejection { id, reason })) => match id {
                Some(id) => self.reject_request(id, reason),
                None => self.report_host_error(reason),
            },
            (Err(is_first), request) => {
                const REASON: &str = "too many requests per second";
                if is_first {
                    self.report_host_error(REASON);
                }
                let id = match request {
                    Ok(request) => Some(request.id),
                    Err(rejection) => rejection.id,
                };
                let answer = id.map(|id| Effect::PostToHost(host::error_response(id, REASON)));
                answer.into_iter().collect()
            }
        }
    }

    /// Shows a notice for an invalid request from the host page.
    fn report_host_error(&mut self, reason: &str) -> Vec<Effect> {
        // Show only the latest error, so that notices do not cover the stage.
        self.session.notices.retain(|notice| !matches!(notice.what, PageNotice::Host(_)));
        self.session.notify(PageNotice::Host(reason.to_owned()));
        Vec::new()
    }

    pub(crate) fn reject_request(&mut self, id: RequestId, reason: &str) -> Vec<Effect> {
        self.report_host_error(reason);
        vec![Effect::RejectHostRequest(id, PageNotice::Host(reason.to_owned()))]
    }

    fn execute_host_request(&mut self, Request { id, command }: Request) -> Vec<Effect> {
        if let HostCommand::InView(is_visible) = command {
            return self.set_visible(is_visible);
        }
        if self.session.phase != Phase::Open || !self.session.startup.is_ready {
            return self.reject_request(id, "the cluster is not ready");
        }
        let mut effects = match command {
            HostCommand::State => {
                let state = self.state_json();
                return vec![Effect::PostToHost(host::response(id, state))];
            }
            HostCommand::InView(_) => return Vec::new(),
            HostCommand::Link(at) => return self.request_share_link(id, at),
            HostCommand::Line(line) => {
                let mut effects = self.go_live();
                let line = ToLesson::Line { id, line };
                effects.push(Effect::Lesson(Box::new(line)));
                return effects;
            }
            HostCommand::Go(at) => self.go_to(Goal::Time(at)),
            HostCommand::GoLive => self.go_live(),
            HostCommand::Run(run) => {
                let mut effects = self.go_live();
                effects.extend(self.session.run(run));
                effects
            }
        };
        effects.push(Effect::PostToHost(host::response(id, Value::Null)));
        effects
    }

    fn request_share_link(
        &mut self,
        host_request: RequestId,
        at: Option<VirtualTime>,
    ) -> Vec<Effect> {
        let Some(frame) = self.session.frame.clone() else {
            return self.reject_request(host_request, "the cluster is not open");
        };
        let region = frame.region.id;
        let mut effects = Vec::new();
        let go = |to| ReplayJob::Go { to, region };
        if let Some(at) = at {
            effects.push(self.session.request_job(Purpose::Act, go(Goal::Time(at))));
        }
        let is_live = at.is_none() && self.session.past.is_none();
        let job = ReplayJob::Share { is_live };
        effects.push(self.session.request_job(Purpose::HostLink(host_request), job));
        if at.is_some() && self.session.past.is_some() {
            // Seek back to the shown moment, because later replay jobs assume that position.
            effects.push(self.session.request_job(Purpose::Act, go(Goal::Event(frame.event))));
        }
        effects
    }

    /// Responds to the host page if `message` completes one of its requests.
    pub(crate) fn respond_to_host(&mut self, message: &FromConductor) -> Vec<Effect> {
        let (FromConductor::Acted { id, .. } | FromConductor::Replay { id, .. }) = message else {
            return Vec::new();
        };
        let answer = match (self.session.requests.queries.get(id), message) {
            (Some(Purpose::HostAct(host_request)), FromConductor::Acted { result, .. }) => {
                match result {
                    Ok(_) => Effect::PostToHost(host::response(*host_request, Value::Null)),
                    Err(misuse) => {
                        Effect::RejectHostRequest(*host_request, PageNotice::Misuse(misuse.clone()))
                    }
                }
            }
            (Some(Purpose::HostLink(host_request)), FromConductor::Replay { result, .. }) => {
                match result {
                    Ok(result) => match encode_link(&result.link) {
                        Some(link) => Effect::SendLinkToHost(*host_request, link),
                        None => Effect::RejectHostRequest(*host_request, PageNotice::TooLong),
                    },
                    Err(error) => Effect::RejectHostRequest(
                        *host_request,
                        PageNotice::NoMoment(error.clone()),
                    ),
                }
            }
            _ => return Vec::new(),
        };
        vec![answer]
    }

    /// Sends the cluster's state to the host page if it changed.
    pub(crate) fn report_state_to_host(&mut self) -> Option<Effect> {
        if !self.session.setup.embed || !self.session.startup.is_ready {
            return None;
        }
        let report = self.state_json();
        if self.host.last_report.as_ref() == Some(&report) {
            return None;
        }
        let event = self.format_event("state", &report);
        self.host.last_report = Some(report);
        Some(Effect::PostToHost(event))
    }

    /// Reports to the host page which quiz answer the reader chose, and whether it is correct.
    pub(crate) fn report_quiz_answer(&self, nth: usize) -> Option<Effect> {
        let view = self.lessons.open.as_ref().filter(|_| self.session.setup.embed)?;
        let is_correct = view.answers.get(nth)?.correct;
        let detail = json!({ "step": view.step + 1, "answer": nth + 1, "correct": is_correct });
        Some(Effect::PostToHost(self.format_event("answer", &detail)))
    }

    /// Notifies the host page when the lesson moves to another step.
    pub(crate) fn report_lesson_step(&mut self, view: &LessonView) -> Vec<Effect> {
        if view.state == StepState::Preparing {
            self.host.step = None;
            self.session.startup.is_ready = false;
            return Vec::new();
        }
        if self.host.step.replace(view.step) == Some(view.step) {
            return Vec::new();
        }
        let detail = json!({ "step": view.step + 1, "steps": view.steps });
        let event = Effect::PostToHost(self.format_event("step", &detail));
        let event = self.session.setup.embed.then_some(event);
        self.mark_ready().into_iter().chain(event).collect()
    }

    /// Handles the lesson worker's verdict on the goal of an exercise.
    pub(crate) fn on_goal_result(&mut self, result: &GoalResult) -> Vec<Effect> {
        if let GoalResult::Unreadable(reason) = result {
            return self.report_host_error(reason);
        }
        let is_reached = *result == GoalResult::Reached;
        self.session.startup.is_reached = Some(is_reached);
        let detail = json!({ "reached": is_reached });
        vec![Effect::PostToHost(self.format_event("goal", &detail))]
    }

    /// Executes the actions of one request. The result of the last one becomes the response.
    pub(crate) fn execute_host_actions(
        &mut self,
        host_request: RequestId,
        mut actions: Vec<Action>,
    ) -> Vec<Effect> {
        let Some(last) = actions.pop() else {
            return vec![Effect::PostToHost(host::response(host_request, Value::Null))];
        };
        let earlier = actions.into_iter();
        let mut effects: Vec<Effect> =
            earlier.flat_map(|action| self.send_action(action, Purpose::Act)).collect();
        effects.extend(self.send_action(last, Purpose::HostAct(host_request)));
        effects
    }
}

#[cfg(test)]
mod tests {
    use types::until::UntilEvent;

    use super::*;
    use crate::{Event, commands::tests::open_page, fixtures::frame};

    fn sent_run_commands(effects: Vec<Effect>) -> Vec<Run> {
        let run = |effect| match effect {
            Effect::Send(message) => match *message {
                ToConductor::Run(run) => Some(run),
                _ => None,
            },
            _ => None,
        };
        effects.into_iter().filter_map(run).collect()
    }

    #[test]
    fn embed_pauses_when_hidden_and_resumes_when_visible() {
        let mut state = open_page(frame(1_000));
        let until = Run::Until(UntilEvent::Leader.anywhere());
        state.session.run(until);
        assert_eq!(sent_run_commands(state.set_visible(false)), [Run::Pause]);
        assert_eq!(sent_run_commands(state.set_visible(false)), []);
        assert_eq!(sent_run_commands(state.set_visible(true)), [until]);
        assert_eq!(sent_run_commands(state.set_visible(true)), []);
    }

    #[test]
    fn paused_embed_stays_paused_when_visible() {
        let mut state = open_page(frame(1_000));
        // The host page can pause while the embed is out of view.
        state.set_visible(false);
        state.update(Event::Host("raft-playground/1 7 pause".to_owned()), 0.0);
        assert_eq!(sent_run_commands(state.set_visible(true)), []);
        state.session.run(Run::Play);
        state.session.run(Run::Pause);
        assert_eq!(sent_run_commands(state.set_visible(false)), []);
        assert_eq!(sent_run_commands(state.set_visible(true)), []);
    }

    #[test]
    fn embed_cannot_open_another_run() {
        let mut state = open_page(frame(1_000));
        state.session.setup.embed = true;
        let scenario = OtherRun::BuiltIn("figure-8".to_owned());
        assert_eq!(state.open_run(scenario), []);
        assert_eq!(state.session.notices.len(), 1);
    }

    #[test]
    fn invalid_host_requests_get_replies_but_only_one_notice() {
        let mut state = open_page(frame(1_000));
        let mut request = |line: &str, real_ms: f64| {
            let message = format!("raft-playground/1 7 {line}");
            let effects = state.update(Event::Host(message), real_ms);
            (effects.len(), state.session.notices.len())
        };
        assert_eq!(request("state", 0.0), (1, 0));
        assert_eq!(request("pause", 0.0), (2, 0));
        assert_eq!(request("speed 99", 0.0), (1, 1));
        for _ in 0..500 {
            assert_eq!(request("go never", 0.0), (1, 1));
        }
        assert_eq!(request("state", 2_000.0), (1, 1));
    }

    #[test]
    fn embed_sets_goal_only_if_replay_succeeds() {
        for result in [Ok(true), Err("corrupt recording".to_owned())] {
            let mut state = open_page(frame(1_000));
            let pairs = [("embed", "1"), ("recording", "a"), ("goal", "leads(S1)")];
            let pairs = pairs.map(|(name, text)| (name.to_owned(), text.to_owned()));
            state.session.setup = crate::session::setup::Setup::from_pairs(pairs);
            assert_eq!(state.open_cluster(false), [Effect::FetchRecording("a".to_owned())]);
            let opened = state.update(Event::Recording(Ok(vec![7])), 0.0);
            let Some(Effect::Send(message)) = opened.first() else {
                panic!("{opened:?}");
            };
            let recording = Some(vec![7]);
            assert!(matches!(&**message, ToConductor::Open { recording: sent, .. }
                if *sent == recording));
            state.session.phase = Phase::Open;
            assert_eq!(state.start_embed(), []);
            let is_replayed = result.is_ok();
            let effects = state.on_script_finished(result);
            let sets_goal = |effect: &Effect| matches!(effect, Effect::Lesson(_));
            assert_eq!(effects.iter().any(sets_goal), is_replayed);
            assert_eq!(state.session.notices.len(), usize::from(!is_replayed));
            assert_eq!(sent_run_commands(effects).last(), Some(&Run::Play));
        }
    }

    #[test]
    fn embed_is_ready_after_first_frame() {
        let mut state = open_page(frame(1_000));
        state.session.setup.embed = true;
        let first = state.session.frame.take();
        let is_host_event = |effect: &Effect| matches!(effect, Effect::PostToHost(_));
        assert!(!state.start_embed().iter().any(is_host_event));
        state.session.frame = first;
        assert!(state.report_ready().as_ref().is_some_and(is_host_event));
        assert_eq!(state.report_ready(), None);
    }

    #[test]
    fn scenario_applies_settings_and_script_before_playing() {
        let mut state = open_page(frame(1_000));
        state.session.setup.embed = true;
        state.session.setup.options.scenario = Some("figure-8");
        assert_eq!(state.open_cluster(false), [Effect::FetchScenario("figure-8")]);
        let text = "settings = { stores = 3 }\nbefore = [\n  \"campaign S1\",\n]\n\n\
            after = [\n  \"crash S1\",\n]\n";
        let opened = state.on_scenario_loaded(text);
        assert!(matches!(&opened[..], [Effect::Send(open)]
            if matches!(**open, ToConductor::Open { is_paused: true, .. })));
        assert_eq!(state.session.setup.settings.stores, 3);
        let script = ToConductor::Script {
            lines: vec!["campaign S1".to_owned()],
            sequel: vec!["crash S1".to_owned()],
            line_numbers: Vec::new(),
            at: None,
        };
        assert_eq!(state.start_embed(), [Effect::send(script)]);
        assert!(!state.session.startup.is_ready);
        state.session.phase = Phase::Open;
        assert_eq!(sent_run_commands(state.on_script_finished(Ok(false))).last(), Some(&Run::Play));
        assert!(state.session.startup.is_ready);
    }
}

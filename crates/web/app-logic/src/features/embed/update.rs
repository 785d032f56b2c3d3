//! Handles an embed's startup, its visibility and requests from the host page.

use frames::action::{Action, ActionOutcome, Misuse};
use protocol::{
    FetchError, FromConductor, Goal, OtherRun, ReplayError, ReplayJob, RequestId, Run,
    ScriptFailure, ToConductor,
    figure::{FigureStages, remaining_lines},
    lesson::{GoalResult, LessonView, StepState, ToLesson},
    scenario::ScenarioScript,
};
use serde_json::{Value, json};
use types::time::VirtualTime;

use crate::{
    Effect, Model,
    features::{
        challenges::open_challenge,
        embed::{
            Host,
            host::{self, HostCommand, Rejection, Request, format_event, state_json},
        },
        lessons::{Lessons, files::Files},
        share::update::encode_link,
    },
    model::{
        actions::send_action,
        lifecycle::open_cluster,
        navigation::{go_live, go_to},
        reload::{Reload, update::abandon_exercise},
        runs::open_run,
    },
    session::{
        Phase, Session, notices::PageNotice, past::ScenarioPart, requests::Purpose, speed::Speed,
    },
};

/// The default speed for a scenario, in thousandths of real time. Slow enough to follow messages.
const SCENARIO_SPEED: u32 = 100;

impl Host {
    /// Runs the scenario's script on a new cluster, or starts immediately if there is none.
    pub(crate) fn start_embed(&mut self, session: &mut Session, reload: &Reload) -> Vec<Effect> {
        session.startup.is_ready = false;
        session.startup.is_reached = None;
        mark_run_loading(session, reload);
        let script = session.startup.script.as_ref().filter(|_| !reload.replays_exercise);
        let all = script.map(|script| script.stages.clone()).unwrap_or_default();
        session.startup.stages = FigureStages { all, times: Vec::new() };
        match &session.startup.script {
            _ if reload.replays_exercise => Vec::new(),
            Some(script) => vec![Effect::send(ToConductor::Script {
                lines: script.lines.clone(),
                sequel: script.sequel.clone(),
                line_numbers: script.line_numbers.clone(),
                at: session.setup.options.at,
                stages: remaining_lines(&script.stages),
            })],
            // Wait for the conductor to finish replaying the recording.
            None if session.setup.continues_recording() => Vec::new(),
            None => self.start_with_url_options(session, reload),
        }
    }

    /// Applies the region, speed, goal and pause state from the URL, and marks the embed as ready.
    fn start_with_url_options(&mut self, session: &mut Session, reload: &Reload) -> Vec<Effect> {
        let options = reload.start_options(session);
        let restored = reload.exercise.as_ref().filter(|_| reload.replays_exercise);
        session.startup.is_reached = restored.and_then(|run| run.is_reached);
        let ready = self.mark_ready(session);
        let mut effects = Vec::new();
        if let Some(region) = options.region {
            effects.push(Effect::send(ToConductor::Show(region)));
        }
        // A scenario scripts its pauses, and the automatic speed would not skip them.
        let is_watched = options.scenario.is_some()
            || (session.startup.file.is_some() && options.goal.is_none());
        // The automatic speed would rush to an election timeout while the user is thinking.
        let is_slow = is_watched || open_challenge(session).is_some();
        let default = if is_slow { Speed::Fixed(SCENARIO_SPEED) } else { Speed::Auto };
        effects.extend(session.run(options.speed.unwrap_or(default).into()));
        // Playing would replace the first caption before the reader has read it.
        let waits_for_reader =
            session.setup.embed && session.startup.script.is_some() && !options.invites_action();
        let run = match options.until {
            Some(until) => Run::Until(until),
            None if options.is_paused || waits_for_reader => Run::Pause,
            None => Run::Play,
        };
        if self.is_hidden {
            effects.extend(session.run(Run::Pause));
            session.requests.deferred_run = (run != Run::Pause).then_some(run);
        } else if run != Run::Play
            || session.setup.is_scenario_live()
            || starts_paused(session, reload)
        {
            effects.extend(session.run(run));
        }
        if let Some(goal) = options.goal.filter(|_| session.startup.is_reached.is_none()) {
            effects.push(Effect::Lesson(Box::new(ToLesson::Goal(goal))));
        }
        effects.extend(ready);
        effects
    }

    /// Marks the embed as ready for requests from the host page.
    fn mark_ready(&mut self, session: &mut Session) -> Option<Effect> {
        self.last_report = None;
        let was_ready = std::mem::replace(&mut session.startup.is_ready, true);
        self.is_ready_pending |= session.setup.embed && !was_ready;
        self.report_ready(session)
    }

    /// Sends the pending `ready` event to the host page. Waits for the first frame, because the
    /// reported state would otherwise have no stores.
    pub(crate) fn report_ready(&mut self, session: &Session) -> Option<Effect> {
        let can_report = session.startup.is_ready && session.frame.is_some();
        let is_due = can_report && std::mem::take(&mut self.is_ready_pending);
        is_due.then(|| Effect::PostToHost(format_event(session, "ready", &json!({}))))
    }

    /// Pauses virtual time while the embed is not visible.
    fn set_visible(&mut self, session: &mut Session, is_visible: bool) -> Vec<Effect> {
        self.is_hidden = !is_visible;
        match (is_visible, session.requests.deferred_run.take()) {
            (true, Some(run)) => session.run(run),
            (false, None) if session.is_running() && session.past.is_none() => {
                let until = session.requests.awaited;
                let pause = session.run(Run::Pause);
                session.requests.deferred_run = Some(until.map_or(Run::Play, Run::Until));
                pause
            }
            (_, saved) => {
                session.requests.deferred_run = saved;
                Vec::new()
            }
        }
    }

    /// Sends the cluster's state to the host page if it changed.
    pub(crate) fn report_state_to_host(&mut self, session: &Session) -> Option<Effect> {
        if !session.setup.embed || !session.startup.is_ready {
            return None;
        }
        let report = state_json(session);
        if self.last_report.as_ref() == Some(&report) {
            return None;
        }
        let event = format_event(session, "state", &report);
        self.last_report = Some(report);
        Some(Effect::PostToHost(event))
    }

    /// Notifies the host page when the lesson moves to another step.
    pub(crate) fn report_lesson_step(
        &mut self,
        session: &mut Session,
        view: &LessonView,
    ) -> Vec<Effect> {
        if view.state == StepState::Preparing {
            self.step = None;
            session.startup.is_ready = false;
            return Vec::new();
        }
        if self.step.replace(view.step) == Some(view.step) {
            return Vec::new();
        }
        let detail = json!({ "step": view.step + 1, "steps": view.steps });
        let event = Effect::PostToHost(format_event(session, "step", &detail));
        let event = session.setup.embed.then_some(event);
        self.mark_ready(session).into_iter().chain(event).collect()
    }
}

/// Fetches the recording or scenario file that is needed before the cluster can open. Returns
/// `None` if no file is needed.
pub(crate) fn fetch_required_file(session: &Session, files: &mut Files) -> Option<Effect> {
    let options = &session.setup.options;
    if session.setup.continues_recording() {
        return options
            .recording
            .clone()
            .filter(|_| session.setup.run.is_none())
            .map(Effect::FetchRecording);
    }
    if session.startup.script.is_some() || !session.setup.is_scenario_live() {
        return None;
    }
    match options.file.clone() {
        Some(address) => Some(files.fetch_file(address)),
        None => options.scenario.map(Effect::FetchScenario),
    }
}

/// Marks the run as loading while an embed's cluster replays its recording.
pub(crate) fn mark_run_loading(session: &mut Session, reload: &Reload) {
    let is_continued = session.setup.continues_recording() || reload.replays_exercise;
    if is_continued && !session.is_opening_run() {
        session.new_request(Purpose::OpenRun);
    }
}

/// Handles the download of the recording named in the URL. The standalone page shows the
/// recording, whereas an embed resumes the cluster from the recording's end.
pub(crate) fn on_recording_loaded(
    model: &mut Model,
    result: Result<Vec<u8>, FetchError>,
) -> Vec<Effect> {
    let is_continued = model.session.setup.continues_recording();
    match result {
        Ok(recording) if is_continued => {
            model.session.setup.run = Some(OtherRun::Recording(recording));
        }
        Ok(recording) => return open_run(model, OtherRun::Recording(recording)),
        Err(error) => abandon_recording(&mut model.session, error.to_string()),
    }
    if is_continued { open_cluster(model, false) } else { Vec::new() }
}

/// Discards a recording that cannot be loaded or replayed, and notifies the user. Also drops
/// the exercise goal, which does not apply to the fallback cluster.
pub(crate) fn abandon_recording(session: &mut Session, reason: String) {
    let options = &mut session.setup.options;
    session.setup.run = None;
    options.recording = None;
    options.goal = None;
    session.requests.discard(&Purpose::OpenRun);
    session.notify(PageNotice::NoRecording(ReplayError::Recording { reason }));
}

/// Handles the loaded scenario file and opens its cluster.
pub(crate) fn on_scenario_loaded(model: &mut Model, text: &str) -> Vec<Effect> {
    let Some(script) = ScenarioScript::parse(text) else {
        // The file is invalid, so open the cluster without a scenario.
        model.session.setup.options.scenario = None;
        report_host_error(&mut model.session, "cannot read the scenario file");
        return open_cluster(model, false);
    };
    model.session.setup.settings = script.settings;
    model.session.startup.script = Some(script);
    open_cluster(model, false)
}

/// Whether the cluster should open paused. A cluster with a scenario always does, so that no
/// events occur before the scenario's script runs.
pub(crate) fn starts_paused(session: &Session, reload: &Reload) -> bool {
    session.startup.script.is_some() || session.setup.options.is_paused || reload.was_paused()
}

/// Starts the cluster after the scenario's script has finished. `result` is `Ok(true)` if the
/// cluster is past the scenario's key moment.
pub(crate) fn on_script_finished(
    model: &mut Model,
    result: Result<bool, ScriptFailure>,
) -> Vec<Effect> {
    if model.session.setup.cluster.is_branch() {
        model.reload.is_replayed = true;
        return if model.reload.was_paused() { Vec::new() } else { model.session.run(Run::Play) };
    }
    let is_after = result == Ok(true);
    match result {
        Ok(_) => {
            model.session.requests.discard(&Purpose::OpenRun);
            model.session.startup.part = Some(match model.session.setup.options.at {
                _ if is_after => ScenarioPart::After,
                Some(_) => ScenarioPart::Before,
                None => ScenarioPart::Subject,
            });
        }
        Err(error) if model.reload.is_replaying_exercise(&model.session) => {
            return abandon_exercise(model, error.to_string());
        }
        Err(error) if model.session.setup.continues_recording() => {
            abandon_recording(&mut model.session, error.to_string());
        }
        Err(error) => abandon_scenario(&mut model.session, &error.to_string()),
    }
    if model.session.startup.is_ready {
        // The cluster was already started by an earlier result from the same script.
        Vec::new()
    } else {
        model.host.start_with_url_options(&mut model.session, &model.reload)
    }
}

/// Reports which line of the scenario failed, and drops the goal that depended on it.
fn abandon_scenario(session: &mut Session, reason: &str) {
    session.setup.options.goal = None;
    let name = session.startup.file.as_ref().map_or("scenario", |file| &file.name);
    session.notify(PageNotice::File(format!("{name}, {reason}")));
}

/// Handles a message from the host page.
pub(crate) fn on_host_message(model: &mut Model, message: &str, real_ms: f64) -> Vec<Effect> {
    let Some(request) = host::parse_request(message) else {
        return Vec::new();
    };
    match (model.host.limiter.acquire(real_ms), request) {
        (Ok(()), Ok(request)) => execute_host_request(model, request),
        (Ok(()), Err(Rejection { id, reason })) => match id {
            Some(id) => reject_request(&mut model.session, id, &reason.to_string()),
            None => report_host_error(&mut model.session, &reason.to_string()),
        },
        (Err(is_first), request) => {
            const REASON: &str = "too many requests per second";
            if is_first {
                report_host_error(&mut model.session, REASON);
            }
            let id = match request {
                Ok(request) => Some(request.id),
                Err(rejection) => rejection.id,
            };
            id.map(|id| Effect::PostToHost(host::error_response(id, REASON))).into_iter().collect()
        }
    }
}

/// Shows a notice for an invalid request from the host page.
fn report_host_error(session: &mut Session, reason: &str) -> Vec<Effect> {
    // Show only the latest error, so that notices do not cover the stage.
    session.notices.retain(|notice| !matches!(notice.what, PageNotice::Host(_)));
    session.notify(PageNotice::Host(reason.to_owned()));
    Vec::new()
}

pub(crate) fn reject_request(session: &mut Session, id: RequestId, reason: &str) -> Vec<Effect> {
    report_host_error(session, reason);
    vec![Effect::RejectHostRequest(id, PageNotice::Host(reason.to_owned()))]
}

fn execute_host_request(model: &mut Model, Request { id, command }: Request) -> Vec<Effect> {
    if let HostCommand::InView(is_visible) = command {
        return model.host.set_visible(&mut model.session, is_visible);
    }
    if model.session.phase != Phase::Open || !model.session.startup.is_ready {
        return reject_request(&mut model.session, id, "the cluster is not ready");
    }
    let mut effects = match command {
        HostCommand::State => {
            let state = state_json(&model.session);
            return vec![Effect::PostToHost(host::response(id, state))];
        }
        HostCommand::InView(_) => return Vec::new(),
        HostCommand::Link(at) => return request_share_link(&mut model.session, id, at),
        HostCommand::Line(line) => {
            let mut effects = go_live(model);
            let line = ToLesson::Line { id, line };
            effects.push(Effect::Lesson(Box::new(line)));
            return effects;
        }
        HostCommand::Go(at) => go_to(model, Goal::Time(at)),
        HostCommand::GoLive => go_live(model),
        HostCommand::Run(run) => {
            let mut effects = go_live(model);
            effects.extend(model.session.run(run));
            effects
        }
    };
    effects.push(Effect::PostToHost(host::response(id, Value::Null)));
    effects
}

fn request_share_link(
    session: &mut Session,
    host_request: RequestId,
    at: Option<VirtualTime>,
) -> Vec<Effect> {
    let Some(frame) = session.frame.clone() else {
        return reject_request(session, host_request, "the cluster is not open");
    };
    let region = frame.region.id;
    let mut effects = Vec::new();
    let go = |to| ReplayJob::Go { to, region };
    if let Some(at) = at {
        effects.push(session.request_job(Purpose::Act, go(Goal::Time(at))));
    }
    let is_live = at.is_none() && session.past.is_none();
    let job = ReplayJob::Share { is_live };
    effects.push(session.request_job(Purpose::HostLink(host_request), job));
    if at.is_some() && session.past.is_some() {
        // Seek back to the shown moment, because later replay jobs assume that position.
        effects.push(session.request_job(Purpose::Act, go(Goal::Event(frame.event))));
    }
    effects
}

/// Responds to the host page if `message` completes one of its requests.
pub(crate) fn respond_to_host(session: &mut Session, message: &FromConductor) -> Vec<Effect> {
    let (FromConductor::Acted { id, .. } | FromConductor::Replay { id, .. }) = message else {
        return Vec::new();
    };
    let answer = match (session.requests.queries.get(id), message) {
        (Some(&Purpose::HostAct(host_request)), FromConductor::Acted { result, .. }) => {
            return respond_to_action(session, host_request, result).into_iter().collect();
        }
        (Some(Purpose::HostLink(host_request)), FromConductor::Replay { result, .. }) => {
            match result {
                Ok(result) => match encode_link(&result.link) {
                    Some(link) => Effect::SendLinkToHost(*host_request, link),
                    None => Effect::RejectHostRequest(*host_request, PageNotice::TooLong),
                },
                Err(error) => {
                    Effect::RejectHostRequest(*host_request, PageNotice::NoMoment(error.clone()))
                }
            }
        }
        _ => return Vec::new(),
    };
    vec![answer]
}

/// A request with several actions fails with the first one that fails, or succeeds with the last.
fn respond_to_action(
    session: &mut Session,
    host_request: RequestId,
    result: &Result<ActionOutcome, Misuse>,
) -> Option<Effect> {
    let purpose = Purpose::HostAct(host_request);
    if let Err(misuse) = result {
        session.requests.discard(&purpose);
        return Some(Effect::RejectHostRequest(host_request, PageNotice::Misuse(misuse.clone())));
    }
    // The action that has just finished still counts as pending.
    let pending = session.requests.queries.values().filter(|other| **other == purpose);
    (pending.count() == 1).then(|| Effect::PostToHost(host::response(host_request, Value::Null)))
}

/// Reports to the host page which quiz answer the reader chose, and whether it is correct.
pub(crate) fn report_quiz_answer(
    session: &Session,
    lessons: &Lessons,
    nth: usize,
) -> Option<Effect> {
    let view = lessons.open.as_ref().filter(|_| session.setup.embed)?;
    let is_correct = view.answers.get(nth)?.correct;
    let detail = json!({ "step": view.step + 1, "answer": nth + 1, "correct": is_correct });
    Some(Effect::PostToHost(format_event(session, "answer", &detail)))
}

/// Handles the lesson worker's verdict on the goal of an exercise.
pub(crate) fn on_goal_result(session: &mut Session, result: &GoalResult) -> Vec<Effect> {
    if let GoalResult::Unreadable(reason) = result {
        return report_host_error(session, reason);
    }
    let is_reached = *result == GoalResult::Reached;
    session.startup.is_reached = Some(is_reached);
    let detail = json!({ "reached": is_reached });
    vec![Effect::PostToHost(format_event(session, "goal", &detail))]
}

/// Executes the actions of one request, unless one of them is not allowed.
pub(crate) fn execute_host_actions(
    model: &mut Model,
    host_request: RequestId,
    actions: Vec<Action>,
) -> Vec<Effect> {
    if actions.is_empty() {
        return vec![Effect::PostToHost(host::response(host_request, Value::Null))];
    }
    if !actions.iter().all(|action| model.session.allows(action)) {
        model.session.notify(PageNotice::NotAllowed);
        return vec![Effect::RejectHostRequest(host_request, PageNotice::NotAllowed)];
    }
    let purpose = Purpose::HostAct(host_request);
    let effects = actions
        .into_iter()
        .flat_map(|action| send_action(model, action, purpose.clone()))
        .collect();
    if model.session.requests.is_pending(&purpose) {
        effects
    } else {
        reject_request(&mut model.session, host_request, "the cluster cannot be changed now")
    }
}

#[cfg(test)]
mod tests {
    use frames::until::UntilEvent;
    use types::id::StoreId;

    use super::*;
    use crate::{
        Event, commands::tests::open_page, fixtures::frame, model::conductor::on_conductor_message,
    };

    /// What the host page is sent if it asks to crash two stores, and the crashes have `results`.
    fn responses_to_crashes(results: [Result<ActionOutcome, Misuse>; 2]) -> Vec<Effect> {
        let mut model = open_page(frame(1_000));
        let crashes = [1, 2].map(|n| Action::Crash { store: StoreId::new(n) });
        let first_id = model.session.requests.next_id;
        execute_host_actions(&mut model, 7, crashes.into());
        (first_id..)
            .zip(results)
            .map(|(id, result)| FromConductor::Acted { id, result })
            .flat_map(|message| on_conductor_message(&mut model, message, 0.0))
            .filter(|effect| {
                matches!(effect, Effect::PostToHost(_) | Effect::RejectHostRequest(..))
            })
            .collect()
    }

    #[test]
    fn action_that_cannot_be_sent_is_rejected() {
        let mut model = open_page(frame(1_000));
        model.session.phase = Phase::Opening;
        let effects = execute_host_actions(&mut model, 7, vec![Action::Heal]);
        assert!(matches!(effects[..], [Effect::RejectHostRequest(7, _)]), "{effects:?}");
    }

    #[test]
    fn request_with_several_actions_gets_one_response() {
        let misuse = Misuse::NotRunning { store: StoreId::new(1) };
        let done = || Ok(ActionOutcome::Done);
        let failed = || Err(misuse.clone());
        let success = [Effect::PostToHost(host::response(7, Value::Null))];
        assert_eq!(responses_to_crashes([done(), done()]), success);

        let rejection = [Effect::RejectHostRequest(7, PageNotice::Misuse(misuse.clone()))];
        for results in [[failed(), done()], [done(), failed()], [failed(), failed()]] {
            assert_eq!(responses_to_crashes(results), rejection);
        }
    }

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
        let mut model = open_page(frame(1_000));
        let until = Run::Until(UntilEvent::Leader.anywhere());
        model.session.run(until);
        assert_eq!(
            sent_run_commands(model.host.set_visible(&mut model.session, false)),
            [Run::Pause]
        );
        assert_eq!(sent_run_commands(model.host.set_visible(&mut model.session, false)), []);
        assert_eq!(sent_run_commands(model.host.set_visible(&mut model.session, true)), [until]);
        assert_eq!(sent_run_commands(model.host.set_visible(&mut model.session, true)), []);
    }

    #[test]
    fn paused_embed_stays_paused_when_visible() {
        let mut model = open_page(frame(1_000));
        // The host page can pause while the embed is out of view.
        model.host.set_visible(&mut model.session, false);
        model.update(Event::Host("raft-playground/1 7 pause".to_owned()), 0.0);
        assert_eq!(sent_run_commands(model.host.set_visible(&mut model.session, true)), []);
        model.session.run(Run::Play);
        model.session.run(Run::Pause);
        assert_eq!(sent_run_commands(model.host.set_visible(&mut model.session, false)), []);
        assert_eq!(sent_run_commands(model.host.set_visible(&mut model.session, true)), []);
    }

    #[test]
    fn embed_cannot_open_another_run() {
        let mut model = open_page(frame(1_000));
        model.session.setup.embed = true;
        let scenario = OtherRun::BuiltIn("figure-8".to_owned());
        assert_eq!(open_run(&mut model, scenario), []);
        assert_eq!(model.session.notices.len(), 1);
    }

    #[test]
    fn invalid_host_requests_get_replies_but_only_one_notice() {
        let mut model = open_page(frame(1_000));
        let mut request = |line: &str, real_ms: f64| {
            let message = format!("raft-playground/1 7 {line}");
            let effects = model.update(Event::Host(message), real_ms);
            (effects.len(), model.session.notices.len())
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
        for result in [Ok(true), Err(ScriptFailure::Replay("corrupt recording".to_owned()))] {
            let mut model = open_page(frame(1_000));
            let pairs = [("embed", "1"), ("recording", "a"), ("goal", "leads(S1)")];
            let pairs = pairs.map(|(name, text)| (name.to_owned(), text.to_owned()));
            model.session.setup = crate::session::setup::Setup::from_pairs(pairs);
            assert_eq!(open_cluster(&mut model, false), [Effect::FetchRecording("a".to_owned())]);
            let opened = model.update(Event::Recording(Ok(vec![7])), 0.0);
            let Some(Effect::Send(message)) = opened.first() else {
                panic!("{opened:?}");
            };
            let recording = Some(vec![7]);
            assert!(matches!(&**message, ToConductor::Open { recording: sent, .. }
                if *sent == recording));
            model.session.phase = Phase::Open;
            assert_eq!(model.host.start_embed(&mut model.session, &model.reload), []);
            let is_replayed = result.is_ok();
            let effects = on_script_finished(&mut model, result);
            let sets_goal = |effect: &Effect| matches!(effect, Effect::Lesson(_));
            assert_eq!(effects.iter().any(sets_goal), is_replayed);
            assert_eq!(model.session.notices.len(), usize::from(!is_replayed));
            assert_eq!(sent_run_commands(effects).last(), Some(&Run::Play));
        }
    }

    #[test]
    fn embed_is_ready_after_first_frame() {
        let mut model = open_page(frame(1_000));
        model.session.setup.embed = true;
        let first = model.session.frame.take();
        let is_host_event = |effect: &Effect| matches!(effect, Effect::PostToHost(_));
        assert!(
            !model.host.start_embed(&mut model.session, &model.reload).iter().any(is_host_event)
        );
        model.session.frame = first;
        assert!(model.host.report_ready(&model.session).as_ref().is_some_and(is_host_event));
        assert_eq!(model.host.report_ready(&model.session), None);
    }

    #[test]
    fn scenario_applies_settings_and_script_then_waits() {
        let mut model = open_page(frame(1_000));
        model.session.setup.embed = true;
        model.session.setup.options.scenario = Some("figure-8");
        assert_eq!(open_cluster(&mut model, false), [Effect::FetchScenario("figure-8")]);
        let text = "settings = { stores = 3 }\nbefore = [\n  \"campaign S1\",\n]\n\n\
            after = [\n  \"crash S1\",\n]\n";
        let opened = on_scenario_loaded(&mut model, text);
        assert!(matches!(&opened[..], [Effect::Send(open)]
            if matches!(**open, ToConductor::Open { is_paused: true, .. })));
        assert_eq!(model.session.setup.settings.stores, 3);
        let script = ToConductor::Script {
            lines: vec!["campaign S1".to_owned()],
            sequel: vec!["crash S1".to_owned()],
            line_numbers: Vec::new(),
            at: None,
            stages: Vec::new(),
        };
        assert_eq!(
            model.host.start_embed(&mut model.session, &model.reload),
            [Effect::send(script)]
        );
        assert!(!model.session.startup.is_ready);
        model.session.phase = Phase::Open;
        assert_eq!(
            sent_run_commands(on_script_finished(&mut model, Ok(false))).last(),
            Some(&Run::Pause)
        );
        assert!(model.session.startup.is_ready);
    }
}

//! Shows runs of the user's own servers on the stage, for *Run your own Raft*.

use bytes::Bytes;
use frames::action::Action;
use lab_protocol::Watch;
use protocol::{FromConductor, Goal, ReplayError, ReplayJob, ReplayResult, RequestId};
use types::{
    id::StoreId,
    store::{ColumnFamily, Command},
    time::VirtualTime,
};

use crate::{
    Effect, Model,
    model::{
        actions::act,
        conductor::on_conductor_message,
        navigation::{go_to, show_moment},
        runs::close_shown_run,
    },
    session::{Phase, Session, external::ExternalRun, requests::Purpose, speed::Speed},
};

/// Minimum playback time for a run's key moments, in real seconds.
const MIN_PLAYBACK_SECS: u64 = 5;
/// The available playback speeds, in thousandths of real time.
const SPEEDS: [u32; 3] = [10, 100, 1_000];
/// The timeline zooms in on runs that are shorter than this many microseconds.
const ZOOM_THRESHOLD_US: u64 = 480_000;
/// Minimum timeline width, in pixels.
const MIN_TIMELINE_WIDTH: f64 = 480.0;
/// The initially visible time span for servers that run without a test, in microseconds.
const LIVE_SPAN_US: u64 = 5_000_000;
/// The initial text of the command field. It is a number because the course tests use numbers as
/// commands.
const INITIAL_COMMAND_TEXT: &str = "101";

/// Opens a run that the lab worker has sent.
pub(crate) fn open_lab_run(
    model: &mut Model,
    watch: Watch,
    result: Result<ReplayResult, ReplayError>,
    real_ms: f64,
) -> Vec<Effect> {
    if !model.session.setup.lab {
        return Vec::new();
    }
    let mut effects = close_shown_run(model);
    let id = model.session.new_request(Purpose::OpenRun);
    INITIAL_COMMAND_TEXT.clone_into(&mut model.lab.command);
    model.session.external = Some(ExternalRun {
        request_id: id,
        can_act: watch.is_live || watch.schedule.is_some(),
        is_live: watch.is_live,
        moments: watch.moments,
        entry: watch.entry,
        first: watch.at,
        phase: std::mem::replace(&mut model.session.phase, Phase::Open),
        until: None,
    });
    effects.extend(on_conductor_message(model, FromConductor::Replay { id, result }, real_ms));
    effects
}

/// Seeks to `at`. If `server` is given, selects it and shows the state right after its step.
pub(crate) fn seek_lab_run(
    model: &mut Model,
    at: VirtualTime,
    server: Option<StoreId>,
) -> Vec<Effect> {
    let Some(past) = model.session.past.as_mut().filter(|_| model.session.external.is_some())
    else {
        return Vec::new();
    };
    past.played_ms = None;
    model.stage.selected = server.or(model.stage.selected);
    go_to(model, server.map_or(Goal::Time(at), |server| Goal::AfterStep(at, server)))
}

pub(crate) fn play_key_moments(model: &mut Model, real_ms: f64) -> Vec<Effect> {
    let (Some(run), Some(past)) = (&mut model.session.external, &mut model.session.past) else {
        return Vec::new();
    };
    let (begin, _) = run.span();
    run.until = run.moments.iter().map(|moment| moment.at).max();
    past.played_ms = Some(real_ms);
    let begin = begin.max(past.begin);
    go_to(model, Goal::Time(begin))
}

/// Handles a response from the worker that serves the run.
pub(crate) fn on_lab_run_response(
    model: &mut Model,
    answer: FromConductor,
    real_ms: f64,
) -> Vec<Effect> {
    // One worker serves all runs, so a response may belong to a run that is already closed.
    let is_stale = |run: &ExternalRun| request_id_of(&answer).is_some_and(|id| id < run.request_id);
    if model.session.external.as_ref().is_none_or(is_stale) {
        return Vec::new();
    }
    let has_acted = matches!(&answer, FromConductor::Acted { result: Ok(_), .. });
    let mut effects = on_conductor_message(model, answer, real_ms);
    if has_acted {
        effects.extend(reload_frames(&mut model.session));
    }
    effects
}

/// Requests the run's frames again, because a user action discards all frames after it.
fn reload_frames(session: &mut Session) -> Option<Effect> {
    let now = session.frame.as_ref()?.now;
    let run = session.external.as_mut()?;
    run.is_live = true;
    run.until = None;
    run.entry = 0;
    run.moments.retain(|moment| moment.at <= now);
    Some(session.request_job(Purpose::ReloadFrames, ReplayJob::Frames))
}

/// Rebuilds the history from the frames that were reloaded after a user action, and shows the
/// state right after that action.
pub(crate) fn on_frames_reloaded(model: &mut Model, result: ReplayResult) {
    model.session.drop_applied_actions();
    model.session.history.feed.reset();
    model.session.history.timeline.reset();
    model.session.load_history(&result.frames, &result.happenings);
    if let Some(frame) = result.frame {
        model.session.extend_run(&frame);
        show_moment(model, *frame);
    }
}

/// Submits the typed command to the latest leader. A numeric command is then incremented.
pub(crate) fn send_command(model: &mut Model) -> Vec<Effect> {
    if model.session.external.is_none() || model.lab.command.is_empty() {
        return Vec::new();
    }
    let command = Command::Put {
        cf: ColumnFamily::Default,
        key: model.lab.command.clone().into(),
        value: Bytes::new(),
    };
    if let Ok(number) = model.lab.command.parse::<u32>() {
        model.lab.command = number.saturating_add(1).to_string();
    }
    act(model, Action::Submit { command, via: None })
}

/// Calls `update` with the built-in cluster's connection phase temporarily restored. While a
/// run of the user's servers is shown, the phase is otherwise overridden with `Phase::Open`.
pub(crate) fn with_cluster_phase<T>(model: &mut Model, update: impl FnOnce(&mut Model) -> T) -> T {
    model.session.swap_cluster_phase();
    let result = update(model);
    model.session.swap_cluster_phase();
    result
}

/// Fits the timeline to the run's key moments and picks a speed slow enough to follow them.
pub(crate) fn fit_timeline_to_key_moments(model: &mut Model) {
    let Some((begin, end)) = model.session.external.as_ref().map(ExternalRun::span) else {
        return;
    };
    let is_live = model.session.is_external_run_live();
    let length = if is_live { LIVE_SPAN_US } else { end.since(begin) };
    let moment = model.session.shown_key_moment().and_then(|moment| moment.server);
    model.stage.selected = moment.or(model.stage.selected);
    if let Some(past) = &mut model.session.past {
        model.timeline.viewport.set_right_edge(end.min(past.live.now));
        // `fit` sets the scale for long runs, and `zoom_in_to_fit` for short ones.
        model.timeline.viewport.fit(length, MIN_TIMELINE_WIDTH);
        if length < ZOOM_THRESHOLD_US {
            model.timeline.viewport.zoom_in_to_fit(length, MIN_TIMELINE_WIDTH);
        }
        let permille = length / (MIN_PLAYBACK_SECS * 1_000);
        let speed = SPEEDS.into_iter().rev().find(|speed| u64::from(*speed) <= permille);
        past.speed = Some(Speed::Fixed(speed.unwrap_or(SPEEDS[0])));
    }
}

const fn request_id_of(message: &FromConductor) -> Option<RequestId> {
    match message {
        FromConductor::Replay { id, .. } | FromConductor::Acted { id, .. } => Some(*id),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use frames::action::ActionOutcome;
    use lab_protocol::{FromLab, StageRequest, ToLab};
    use protocol::{OtherRun, ToConductor};

    use super::*;
    use crate::{
        Event, Msg,
        commands::{self, DisabledReason},
        features::{
            lab::LabMsg,
            playback::TimeMsg,
            settings::appearance::{Lang, Theme},
            stage::Tool,
        },
        fixtures::frame,
        model::runs::open_run,
        session::setup::Setup,
    };

    fn sent_messages(effects: Vec<Effect>) -> Vec<ToConductor> {
        let sent = effects.into_iter().filter_map(|effect| match effect {
            Effect::Send(message) => Some(*message),
            _ => None,
        });
        sent.collect()
    }

    fn dispatch(model: &mut Model, msg: Msg) -> Vec<ToConductor> {
        sent_messages(model.update(Event::Msg(msg), 0.0))
    }

    fn receive(model: &mut Model, message: FromConductor) -> Vec<ToConductor> {
        sent_messages(receive_lab_reply(model, FromLab::Conductor(Box::new(message))))
    }

    fn receive_lab_reply(model: &mut Model, reply: FromLab) -> Vec<Effect> {
        model.update(Event::Lab(Ok(vec![reply])), 0.0)
    }

    fn open_run_from_lab(
        model: &mut Model,
        watch: Watch,
        frames: &[u64],
        shown: u64,
    ) -> Vec<Effect> {
        let FromConductor::Replay { result, .. } = replay_result_message(0, frames, shown) else {
            unreachable!("expected a replay result");
        };
        receive_lab_reply(model, FromLab::Watch(watch, Box::new(result)))
    }

    /// A replay result with frames at the times in `frames`, showing the frame at `shown`.
    fn replay_result_message(id: RequestId, frames: &[u64], shown: u64) -> FromConductor {
        let result = Ok(ReplayResult {
            frames: frames.iter().map(|now| frame(*now)).collect(),
            frame: Some(Box::new(frame(shown))),
            ..ReplayResult::default()
        });
        FromConductor::Replay { id, result }
    }

    /// A page that shows a run of the user's servers at its second key moment.
    fn page_with_lab_run(schedule: Option<(u16, u32)>) -> Model {
        let mut model = Model::new(Setup::default(), Theme::Auto, Lang::En);
        model.session.phase = Phase::Open;
        model.session.setup.lab = true;
        let watch = Watch { at: VirtualTime::new(2_000), entry: 7, schedule, ..Watch::default() };
        open_run_from_lab(&mut model, watch, &[1_000, 2_000, 3_000], 2_000);
        model
    }

    #[test]
    fn user_action_discards_later_frames_and_resumes_run() {
        let mut model = page_with_lab_run(Some((3, 7)));
        let store = model.cluster().stores()[0];
        let crash = Msg::Run(commands::CRASH.on(store));
        let requests = dispatch(&mut model, crash);
        let [ToConductor::Act { id, action }] = &requests[..] else {
            panic!("expected an action, got {requests:?}");
        };
        assert_eq!(*action, Action::Crash { store });
        let result = Ok(ActionOutcome::Done);
        let requests = receive(&mut model, FromConductor::Acted { id: *id, result });
        let [ToConductor::Replay { id, job: ReplayJob::Frames }] = requests[..] else {
            panic!("expected a frames request, got {requests:?}");
        };
        receive(&mut model, replay_result_message(id, &[1_000, 2_000], 2_001));
        let end = |model: &Model| model.session.past.as_ref().map(|past| past.live.now);
        assert_eq!(end(&model), model.session.frame.as_ref().map(|frame| frame.now));
        // Playback continues past the end of the run.
        model.update(Event::Msg(Msg::Time(TimeMsg::PlayOrPause)), 0.0);
        let requests = sent_messages(model.update(Event::AdvancePlayback, 100.0));
        let [ToConductor::Replay { id, .. }] = requests[..] else {
            panic!("expected a seek, got {requests:?}");
        };
        receive(&mut model, replay_result_message(id, &[], 2_100));
        assert!(model.session.is_playing_recording());
        assert_eq!(end(&model), model.session.frame.as_ref().map(|frame| frame.now));
    }

    #[test]
    fn entry_is_marked_only_near_key_moments() {
        let mut model = page_with_lab_run(None);
        Rc::make_mut(model.session.frame.as_mut().expect("a frame")).now = VirtualTime::new(2_000);
        assert_eq!(model.session.key_moment_log_index().map(types::raft::LogIndex::get), Some(7));
        model.session.frame = Some(Rc::new(frame(3_000_000)));
        assert_eq!(model.session.key_moment_log_index(), None);
    }

    #[test]
    fn unsupported_commands_are_disabled() {
        let reason = |model: &Model, command: commands::Command| command.availability(model).err();
        let crash = commands::CRASH.on(StoreId::new(1));
        let fill_disk = commands::FILL_DISK.on(StoreId::new(1));
        let model = page_with_lab_run(None);
        assert_eq!(reason(&model, crash), Some(DisabledReason::InThePast));
        let model = page_with_lab_run(Some((3, 7)));
        assert_eq!(reason(&model, crash), None);
        assert_eq!(reason(&model, fill_disk), Some(DisabledReason::OwnServers));
        // Only TinyKV has regions.
        let (mut model, split) = (model, commands::SPLIT.command());
        assert_eq!(reason(&model, split), Some(DisabledReason::OwnServers));
        let shown = Rc::make_mut(model.session.frame.as_mut().expect("a frame"));
        shown.scheduler = Some(frames::ProcessStatus::Up);
        assert_eq!(reason(&model, split), None);
    }

    #[test]
    fn only_held_messages_can_be_delivered() {
        let mut model = page_with_lab_run(Some((3, 7)));
        let mut deliver = |held| {
            let message = frames::MessageFrame { held, ..crate::fixtures::message(1, 100, 2_000) };
            let command = commands::DELIVER.on(crate::cluster::messages::key(&message));
            Rc::make_mut(model.session.frame.as_mut().expect("a frame")).messages = vec![message];
            command.availability(&model).err()
        };
        assert_eq!(deliver(None), Some(DisabledReason::OwnServers));
        let (since, by) = (VirtualTime::ZERO, frames::HoldReason::User);
        assert_eq!(deliver(Some(frames::Held { since, by })), None);
    }

    #[test]
    fn numeric_command_increments_after_submit() {
        let mut model = page_with_lab_run(Some((3, 7)));
        let requests = dispatch(&mut model, Msg::Lab(LabMsg::SendCommand));
        let is_command = |message: &ToConductor| {
            matches!(message, ToConductor::Act { action: Action::Submit {
                command: Command::Put { key, .. }, ..
            }, .. } if key == INITIAL_COMMAND_TEXT)
        };
        assert!(matches!(&requests[..], [message] if is_command(message)), "{requests:?}");
        let next = Some(model.lab.command);
        assert_eq!(next.as_deref(), Some("102"));
    }

    fn close_run_from_lab(model: &mut Model) {
        receive_lab_reply(model, FromLab::Close);
    }

    #[test]
    fn late_response_for_closed_run_is_ignored() {
        let mut model = page_with_lab_run(None);
        let requests = dispatch(&mut model, LabMsg::Seek(1_000, None).into());
        let [ToConductor::Replay { id, .. }] = requests[..] else {
            panic!("expected a seek, got {requests:?}");
        };
        close_run_from_lab(&mut model);
        assert!(!model.session.is_opening_run() && !model.session.shows_external_run());
        open_run_from_lab(&mut model, Watch::default(), &[5_000], 5_000);
        receive(&mut model, replay_result_message(id, &[], 1_000));
        assert!(model.session.shows_external_run());
        assert_eq!(model.session.frame.map(|frame| frame.now), Some(frame(5_000).now));
    }

    #[test]
    fn selection_is_sent_to_worker_before_seek() {
        let mut model = page_with_lab_run(None);
        model.stage.selected = None;
        model.lab.sync_lab_worker(&model.session, &model.stage);
        let effects = model.update(Event::Msg(LabMsg::Seek(1_000, Some(2)).into()), 0.0);
        let select = StageRequest::Select(Some(StoreId::new(2)));
        assert_eq!(effects[0], Effect::Lab(ToLab::Stage(0, select)));
    }

    #[test]
    fn run_received_after_leaving_lab_is_closed() {
        let mut model = page_with_lab_run(None);
        dispatch(&mut model, LabMsg::Leave.into());
        let watch = Watch { run: 4, ..Watch::default() };
        let effects = open_run_from_lab(&mut model, watch, &[5_000], 5_000);
        assert_eq!(effects, [Effect::Lab(ToLab::Stage(4, StageRequest::Close))]);
    }

    #[test]
    fn closing_run_clears_pending_actions_and_tool() {
        let mut model = page_with_lab_run(Some((3, 7)));
        let store = model.cluster().stores()[0];
        dispatch(&mut model, Msg::Run(commands::CRASH.on(store)));
        model.stage.select_tool(model.session.cluster(), Tool::Partition);
        close_run_from_lab(&mut model);
        assert_eq!(model.session.requests.pending_actions, []);
        assert_eq!(model.stage.partition.tool, Tool::Select);
    }

    #[test]
    fn lab_run_replaces_an_open_scenario() {
        let mut model = commands::tests::open_page(frame(9_000));
        let opened = sent_messages(open_run(&mut model, OtherRun::BuiltIn("figure-8".to_owned())));
        let [ToConductor::Watch { id, .. }] = opened[..] else {
            panic!("expected a scenario request, got {opened:?}");
        };
        let scenario = Box::new(replay_result_message(id, &[1_000], 1_000));
        model.update(Event::Conductor(scenario), 0.0);
        dispatch(&mut model, Msg::Lab(LabMsg::Open(None)));
        open_run_from_lab(&mut model, Watch::default(), &[5_000], 5_000);
        assert!(model.session.shows_external_run() && !model.session.has_scenario());
        close_run_from_lab(&mut model);
        assert_eq!(model.session.frame.map(|frame| frame.now), Some(frame(9_000).now));
    }
}

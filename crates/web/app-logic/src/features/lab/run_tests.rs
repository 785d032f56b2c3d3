//! Tests of a student's runs on the stage.

use frames::{
    WhyTopic,
    action::{Action, ActionOutcome},
    steps::Subject,
};
use lab_protocol::{FromLab, StageRequest, ToLab, Watch};
use protocol::{FromConductor, OtherRun, ReplayJob, ReplayResult, RequestId, ToConductor};
use types::{id::StoreId, raft::LogIndex, store::Command, time::VirtualTime};

use crate::{
    Effect, Event, Model, Msg,
    commands::{self, DisabledReason, all_commands, tests::open_page},
    features::{
        lab::LabMsg,
        playback::PlayerMsg,
        stage::{StageMsg, Tool},
        steps::StepsMsg,
        why::WhyMsg,
    },
    fixtures::frame,
    testing::{frame_mut, open_run, page_at_url, recorded_run, shown_time},
};

/// The messages that the lab worker handles in place of the conductor.
fn sent_messages(effects: Vec<Effect>) -> Vec<ToConductor> {
    let sent = effects.into_iter().filter_map(|effect| match effect {
        Effect::Lab(ToLab::Stage(_, StageRequest::Conductor(message))) => Some(*message),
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

fn open_run_from_lab(model: &mut Model, watch: Watch, frames: &[u64], shown: u64) -> Vec<Effect> {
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
    let mut model = page_at_url("lab=1");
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
    let end = |model: &Model| model.session.newest_frame().map(|frame| frame.now);
    assert_eq!(end(&model), model.session.frame().map(|frame| frame.now));
    // Playback continues past the end of the run.
    model.update(Event::Msg(Msg::Player(PlayerMsg::PlayOrPause)), 0.0);
    let requests = sent_messages(model.update(Event::AdvancePlayback, 100.0));
    let [ToConductor::Replay { id, .. }] = requests[..] else {
        panic!("expected a seek, got {requests:?}");
    };
    receive(&mut model, replay_result_message(id, &[], 2_100));
    assert!(model.session.is_playing());
    assert_eq!(end(&model), model.session.frame().map(|frame| frame.now));
}

#[test]
fn entry_is_marked_only_near_key_moments() {
    let mut model = page_with_lab_run(None);
    frame_mut(&mut model).now = VirtualTime::new(2_000);
    assert_eq!(model.session.key_moment_log_index().map(LogIndex::get), Some(7));
    frame_mut(&mut model).now = VirtualTime::new(3_000_000);
    assert_eq!(model.session.key_moment_log_index(), None);
}

#[test]
fn unsupported_commands_are_disabled() {
    let reason = |model: &Model, command: commands::Command| command.availability(model).err();
    let crash = commands::CRASH.on(StoreId::new(1));
    let fill_disk = commands::FILL_DISK.on(StoreId::new(1));
    let model = page_with_lab_run(None);
    assert_eq!(reason(&model, crash), Some(DisabledReason::Unsupported));
    let model = page_with_lab_run(Some((3, 7)));
    assert_eq!(reason(&model, crash), None);
    assert_eq!(reason(&model, fill_disk), Some(DisabledReason::Unsupported));
    // Only TinyKV has regions.
    let (mut model, split) = (model, commands::SPLIT.command());
    assert_eq!(reason(&model, split), Some(DisabledReason::Unsupported));
    let shown = frame_mut(&mut model);
    shown.scheduler = Some(frames::ProcessStatus::Up);
    assert_eq!(reason(&model, split), None);
}

#[test]
fn only_held_messages_can_be_delivered() {
    let mut model = page_with_lab_run(Some((3, 7)));
    let mut deliver = |held| {
        let message = frames::MessageFrame { held, ..crate::fixtures::message(1, 100, 2_000) };
        let command = commands::DELIVER.on(crate::cluster::messages::key(&message));
        frame_mut(&mut model).messages = vec![message];
        command.availability(&model).err()
    };
    assert_eq!(deliver(None), Some(DisabledReason::Unsupported));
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
            }, .. } if key == "101")
    };
    assert!(matches!(&requests[..], [message] if is_command(message)), "{requests:?}");
    assert_eq!(model.lab.command, "102");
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
    assert!(!model.session.is_opening_run() && model.session.trace().is_none());
    open_run_from_lab(&mut model, Watch::default(), &[5_000], 5_000);
    receive(&mut model, replay_result_message(id, &[], 1_000));
    assert!(model.session.trace().is_some());
    assert_eq!(model.session.frame().map(|frame| frame.now), Some(frame(5_000).now));
}

#[test]
fn selection_is_sent_to_worker_before_seek() {
    let mut model = page_with_lab_run(None);
    model.session.selected = None;
    dispatch(&mut model, LabMsg::Sync.into());
    let effects = model.update(Event::Msg(LabMsg::Seek(1_000, Some(2)).into()), 0.0);
    let select = StageRequest::Select(Some(StoreId::new(2)));
    assert_eq!(effects[0], Effect::Lab(ToLab::Stage(0, select)));
}

#[test]
fn run_received_after_leaving_lab_is_closed() {
    let mut model = page_with_lab_run(None);
    dispatch(&mut model, PlayerMsg::GoHome.into());
    let watch = Watch { run: 4, ..Watch::default() };
    let effects = open_run_from_lab(&mut model, watch, &[5_000], 5_000);
    assert_eq!(effects, [Effect::Lab(ToLab::Stage(4, StageRequest::Close))]);
}

#[test]
fn closing_run_clears_pending_actions_and_tool() {
    let mut model = page_with_lab_run(Some((3, 7)));
    let store = model.cluster().stores()[0];
    dispatch(&mut model, Msg::Run(commands::CRASH.on(store)));
    dispatch(&mut model, StageMsg::SelectTool(Tool::Partition).into());
    assert!(model.cluster().is_down(store));
    close_run_from_lab(&mut model);
    assert_eq!(model.cluster().find_pending_action(Some), None);
    assert_eq!(model.stage.partition.tool, Tool::Select);
}

#[test]
fn lab_run_replaces_an_open_scenario() {
    let mut model = open_page(frame(9_000));
    open_run(&mut model, OtherRun::Recording(Vec::new()), recorded_run());
    dispatch(&mut model, Msg::Lab(LabMsg::Open(None)));
    open_run_from_lab(&mut model, Watch::default(), &[5_000], 5_000);
    assert!(model.session.trace().is_some());
    close_run_from_lab(&mut model);
    assert_eq!(shown_time(&model), 9_000);
}

#[test]
fn trace_offers_only_what_its_servers_can_do() {
    let offered = |model: &Model| -> Vec<_> {
        all_commands(&[StoreId::new(2)])
            .into_iter()
            .filter(|command| command.store().is_some())
            .filter(|command| {
                !command.availability(model).is_err_and(DisabledReason::hides_command)
            })
            .map(|command| command.id())
            .collect()
    };
    assert_eq!(offered(&page_with_lab_run(None)), [""; 0]);
    let model = page_with_lab_run(Some((3, 7)));
    assert_eq!(offered(&model), ["crash", "start", "isolate", "mute", "deafen"]);
    let simulator = commands::SCHEDULER_COMMANDS.iter().copied().chain([
        &commands::WORKLOAD,
        &commands::MERGE,
        &commands::ADD_STORE,
        &commands::CHANGE_VOTERS,
        &commands::RESET,
        &commands::WHY,
        &commands::STEPS,
        &commands::CONTINUE_FROM_PAST,
    ]);
    for command in simulator {
        let availability = command.command().availability(&model);
        assert_eq!(availability, Err(DisabledReason::Unsupported), "{}", command.id);
    }
}

#[test]
fn log_entry_of_a_trace_has_no_explanation_and_no_steps() {
    let mut model = page_with_lab_run(Some((3, 7)));
    let topic = WhyTopic::Entry(StoreId::new(1), LogIndex::new(7));
    for msg in [WhyMsg::Ask(topic).into(), StepsMsg::Open(Subject::LatestAction).into()] {
        assert_eq!(model.update(Event::Msg(msg), 0.0), []);
    }
    assert!(model.why.query.is_none() && !model.steps.is_open());
    assert_eq!(model.session.notices, []);
}

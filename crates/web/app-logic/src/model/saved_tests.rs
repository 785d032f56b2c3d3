//! Tests of what the browser remembers: views, the moves of challenges, and lessons.

use frames::{
    Frame, Pace,
    action::{Action, ActionOutcome},
};
use protocol::{
    Answer, DiskKind, FromConductor, Goal, Query, ReplayError, ReplayJob, ReplayMoment,
    ReplayResult, Run, ScriptFailure, ToConductor,
    lesson::{FromLesson, Progress, StepState},
    scenario::ScenarioScript,
};
use types::{
    event::EventId,
    id::{RegionId, StoreId},
    time::VirtualTime,
};

use super::{HistoryEntry, moves::SavedMoves, view::View};
use crate::{
    Effect, Event, Model, Msg, Overlay, Preferences,
    commands::{self, tests::dispatch_actions},
    features::{
        challenges::{ChallengeMsg, ChallengeView, start_over},
        embed::HostMsg,
        guide,
        inspector::Section,
        lessons::tests::with_lesson_step,
        map::StageMode,
        playback::PlayerMsg,
        settings::LifecycleMsg,
        side_panel::Tab,
    },
    fixtures::frame,
    run::{
        Origin, RunId,
        memory::{Lifetime, Memory, WORK_VERSION, tab_key, work_key},
        notices::PageNotice,
        setup::Setup,
        speed::Speed,
    },
    testing::{self, dispatch, page_at_url, receive_hello, sent},
};

const S3: StoreId = StoreId::new(3);
const CHALLENGE_URL: &str = "cluster=challenge&disks=simulated&scenario=a.toml&goal=connected";
const SCRIPT: &str = "before = ['campaign S1']";

/// A page that the browser has reloaded with `memory`.
fn reload(query: &str, memory: &Memory) -> Model {
    let preferences = Preferences {
        memory: memory.clone(),
        history_state: Some(Vec::new()),
        ..Preferences::default()
    };
    Model::new(Setup::from_query(query), preferences)
}

fn receive(model: &mut Model, message: FromConductor) -> Vec<ToConductor> {
    sent(&testing::receive(model, message))
}

/// Opens the cluster, and returns the effects up to its first frame.
fn open_with_effects(model: &mut Model, resumed: bool, first: Frame) -> Vec<Effect> {
    let (cluster, disks) = (model.session.address.cluster.clone(), DiskKind::IndexedDb);
    let mut effects = receive_hello(model);
    if effects.contains(&Effect::StartWorker) {
        effects = receive_hello(model);
    }
    effects.extend(testing::receive(model, FromConductor::Opened { cluster, resumed, disks }));
    effects.extend(testing::receive_frame(model, first));
    effects
}

fn open_cluster(model: &mut Model, resumed: bool, first: Frame) -> Vec<ToConductor> {
    sent(&open_with_effects(model, resumed, first))
}

/// A first visit, whose cluster has stayed at `frame`.
fn visit(frame: Frame) -> Model {
    let mut model = page_at_url("");
    open_cluster(&mut model, false, frame.clone());
    testing::receive_frame(&mut model, frame);
    model
}

fn paused_frame(now: u64) -> Frame {
    let mut frame = frame(now);
    frame.pace.running = false;
    frame
}

/// The first frame after a reload of a cluster that was paused at `now`.
fn first_frame_after_reload(now: u64) -> Frame {
    let event = EventId { segment: 2, seq: 0 };
    Frame { event, ..paused_frame(now) }
}

fn find_seek(messages: &[ToConductor]) -> Option<(u32, &ReplayJob)> {
    messages.iter().find_map(|message| match message {
        ToConductor::Replay { id, job: job @ ReplayJob::Go { .. }, .. } => Some((*id, job)),
        _ => None,
    })
}

#[test]
fn reload_restores_paused_moment_and_accepts_commands() {
    let mut before = paused_frame(5_000);
    (before.pace.requested_permille, before.region.id) = (100, RegionId::new(4));
    let mut old = visit(before.clone());
    old.session.selected = Some(S3);
    old.side_panel.tab = Some(Tab::Data);
    old.inspector.sections.insert(Section::Raft);
    old.guide.done.push(guide::Step::Write);
    dispatch(&mut old, Msg::StageMode(StageMode::Map));

    let mut model = reload("", &old.memory);
    let messages = open_cluster(&mut model, true, first_frame_after_reload(5_000));
    assert!(matches!(messages[0], ToConductor::Open { is_paused: true, .. }));
    assert!(messages.contains(&ToConductor::Run(Run::Speed(100))));
    assert!(messages.contains(&ToConductor::Show(before.region.id)));
    assert!(!messages.contains(&ToConductor::Run(Run::Play)));
    let (id, go) = find_seek(&messages).expect("the page requests the moment");
    let to = Goal::Moment(ReplayMoment { event: before.event, now: Some(before.now) });
    assert_eq!(*go, ReplayJob::Go { to, region: before.region.id });
    assert_eq!((model.session.selected(), model.side_panel.tab), (Some(S3), Some(Tab::Data)));
    assert!(model.inspector.is_open(Section::Raft));
    assert_eq!(model.guide.done, [guide::Step::Write]);
    assert_eq!(model.stage.mode, Some(StageMode::Map));

    let result = Ok(ReplayResult::Frame(Box::new(before)));
    receive(&mut model, FromConductor::Replay { id, result });
    assert!(model.session.shows_state_before_reload());
    let crash = dispatch_actions(&mut model, Msg::Run(commands::CRASH.on(S3)));
    assert_eq!(crash, [Action::Crash { store: S3 }]);
    assert!(model.session.is_present());
}

/// Receives a frame in which the cluster has paused, and which the picture has yet to reach.
fn pause_ahead_of_picture(model: &mut Model, now: u64) -> Vec<ToConductor> {
    model.update(Event::Motion(true), 0.0);
    let mut paused = paused_frame(now);
    paused.pace.last_change = paused.now;
    let messages = receive(model, FromConductor::Frame(Box::new(paused)));
    assert!(model.session.has_backlog());
    messages
}

#[test]
fn view_has_pause_that_picture_had_not_reached() {
    let mut model = visit(frame(1_000));
    pause_ahead_of_picture(&mut model, 5_000);
    let moment = View::of(&model).and_then(|view| view.moment);
    assert_eq!(moment.map(|moment| moment.now), Some(VirtualTime::new(5_000)));
}

#[test]
fn replaying_copy_saves_default_speed() {
    let old = visit(Frame { pace: Pace::default(), ..frame(1_000) });
    let messages = open_cluster(&mut reload("", &old.memory), true, frame(5_000));
    assert!(messages.contains(&ToConductor::Run(Run::AutoSpeed)));
}

#[test]
fn tab_that_was_taken_over_reloads_running() {
    let mut old = visit(frame(1_000));
    receive(&mut old, FromConductor::TakenOver);
    let messages = open_cluster(&mut reload("", &old.memory), true, frame(5_000));
    assert!(matches!(messages[0], ToConductor::Open { is_paused: false, .. }));
    assert!(!messages.contains(&ToConductor::Run(Run::Pause)));
}

#[test]
fn view_of_another_run_is_not_restored() {
    let memory = &visit(paused_frame(5_000)).memory;
    let later = first_frame_after_reload(9_000_000);
    let messages = open_cluster(&mut reload("", memory), true, later);
    assert_eq!(find_seek(&messages), None, "another tab has run the cluster");
    let messages = open_cluster(&mut reload("", memory), false, frame(0));
    assert!(messages.contains(&ToConductor::Run(Run::Play)), "a new cluster should start running");
    for query in ["embed=1&disks=real", "cluster=other"] {
        let messages = open_cluster(&mut reload(query, memory), true, frame(5_000));
        assert!(matches!(messages[0], ToConductor::Open { is_paused: false, .. }), "{query}");
    }
}

#[test]
fn invalid_view_is_clamped() {
    let mut old = visit(paused_frame(5_000));
    let mut view = View::of(&old).expect("a position");
    (view.speed, view.selected) = (Speed::Fixed(u32::MAX), Some(StoreId::new(1 << 50)));
    view.moment.as_mut().expect("a moment").now = VirtualTime::new(1 << 50);
    old.memory.put(tab_key("view cluster default"), &view);
    let mut model = reload("", &old.memory);
    let messages = open_cluster(&mut model, true, first_frame_after_reload(5_000));
    assert!(messages.contains(&ToConductor::Run(Run::Speed(10_000))));
    assert_eq!((find_seek(&messages), model.session.selected()), (None, Some(StoreId::new(1))));
}

#[test]
fn persistence_is_requested_only_on_a_return_to_data() {
    let mut with_data = frame(5_000);
    with_data.regions.push(frames::RegionFrame { size: Some(2), ..testing::region_frame() });
    let asks = |query: &str, resumed, first: &Frame| {
        let mut model = page_at_url(query);
        let mut effects = open_with_effects(&mut model, resumed, first.clone());
        effects.extend(testing::receive_frame(&mut model, first.clone()));
        effects.iter().filter(|effect| **effect == Effect::PersistStorage).count()
    };
    assert_eq!(asks("", true, &with_data), 1);
    assert_eq!(asks("", false, &with_data), 0, "a first visit");
    assert_eq!(asks("", true, &frame(5_000)), 0, "no data");
    assert_eq!(asks("embed=1&disks=real", true, &with_data), 0);
}

#[test]
fn lesson_step_is_kept_in_the_url() {
    let mut model = with_lesson_step(StepState::Reading);
    let mut view = Box::new(model.lessons.open.as_deref().expect("a lesson").clone());
    view.step = 2;
    let effects = model.update(Event::Lesson(FromLesson::Show(view)), 0.0);
    let url = "?cluster=default&lesson=partition&step=3".to_owned();
    assert!(effects.contains(&Effect::ReplaceUrl(url)), "{effects:?}");
}

/// Opens the challenge whose file is `script`, up to the end of its script or of its replay.
fn open_challenge(memory: &Memory, script: &str) -> (Model, Vec<ToConductor>) {
    let mut model = reload(CHALLENGE_URL, memory);
    model.session.origin = Origin::Script(ScenarioScript::parse(script).expect("a valid script"));
    let messages = open_cluster(&mut model, false, paused_frame(5_000));
    (model, messages)
}

fn start_challenge(memory: &Memory, script: &str) -> Model {
    let (mut model, _) = open_challenge(memory, script);
    receive(&mut model, FromConductor::Scripted(Ok(false)));
    model
}

/// Answers the request for the moves among `messages`, and returns the effects.
fn record(model: &mut Model, messages: &[ToConductor], recording: Vec<u8>) -> Vec<Effect> {
    let request = messages.iter().find_map(|message| match message {
        ToConductor::Query { id, query: Query::Moves } => Some(*id),
        _ => None,
    });
    let (id, result) =
        (request.expect("the page asks for the moves"), Ok(Answer::Recording(recording)));
    testing::receive(model, FromConductor::Answer { id, result })
}

fn make_move(model: &mut Model, recording: Vec<u8>) -> Vec<Effect> {
    let messages = receive(model, FromConductor::Acted { id: 0, result: Ok(ActionOutcome::Done) });
    record(model, &messages, recording)
}

/// What a new tab finds after one hint and one move.
fn memory_with_move() -> Memory {
    let mut model = start_challenge(&Memory::default(), SCRIPT);
    dispatch(&mut model, ChallengeMsg::Hint);
    lasting_entries(make_move(&mut model, vec![7])).into_iter().collect()
}

fn lasting_entries(effects: Vec<Effect>) -> Vec<(String, String)> {
    let entries = effects.into_iter().filter_map(|effect| match effect {
        Effect::Store { key, value } => Some((key, value?)),
        _ => None,
    });
    entries.filter(|(key, _)| Lifetime::of(key) == Some(Lifetime::Browser)).collect()
}

fn view(model: &Model) -> ChallengeView {
    ChallengeView::new(model).expect("a challenge is open")
}

#[test]
fn challenge_continues_in_a_new_tab_until_the_user_starts_over() {
    let (mut model, messages) = open_challenge(&memory_with_move(), SCRIPT);
    assert_eq!(model.worker_role(), "continued");
    assert!(matches!(&messages[0], ToConductor::Open { recording: Some(run), .. } if *run == [7]));
    assert!(!messages.iter().any(|message| matches!(message, ToConductor::Script { .. })));
    let messages = receive(&mut model, FromConductor::Scripted(Ok(true)));
    assert!(messages.contains(&ToConductor::Run(Run::Speed(100))), "{messages:?}");
    assert_eq!((view(&model).restored_moves, model.attempt.hints), (1, 1));

    let start_over = start_over(&model);
    dispatch(&mut model, start_over);
    assert_eq!(model.overlay, Some(Overlay::Confirm(commands::RESET.command())));
    assert!(model.session.saved_moves.is_some());
    dispatch(&mut model, Msg::Confirm(commands::RESET.command()));
    assert_eq!((model.worker_role(), view(&model).restored_moves), ("simulated", 0));
    let next = start_challenge(&model.memory, SCRIPT);
    assert_eq!((next.worker_role(), next.attempt.hints), ("simulated", 0));
}

#[test]
fn win_outlasts_the_tab() {
    let mut model = start_challenge(&Memory::default(), SCRIPT);
    make_move(&mut model, vec![7]);
    let effects =
        dispatch(&mut model, ChallengeMsg::Observed(protocol::lesson::GoalResult::Reached));
    let memory =
        lasting_entries(record(&mut model, &sent(&effects), vec![8])).into_iter().collect();
    assert!(start_challenge(&memory, SCRIPT).session.can_submit());
}

#[test]
fn moves_are_not_restored_into_an_edited_challenge() {
    let role = |script| start_challenge(&memory_with_move(), script).worker_role();
    assert_eq!(role("before = ['campaign S2']"), "simulated");
    assert_eq!(role("settings = { stores = 3 }\nbefore = ['campaign S1']"), "simulated");
    assert_eq!(role("caption = 'A new text'\nbefore = ['campaign S1']"), "continued");
}

#[test]
fn leaving_waits_for_the_last_move() {
    let mut model = start_challenge(&Memory::default(), SCRIPT);
    let messages = sent(&dispatch(&mut model, Msg::Act(Action::Crash { store: S3 })));
    let Some(ToConductor::Act { id, .. }) = messages.last() else { panic!("{messages:?}") };
    assert!(!dispatch(&mut model, PlayerMsg::GoHome).contains(&Effect::StartWorker));
    let acted = FromConductor::Acted { id: *id, result: Ok(ActionOutcome::Done) };
    let messages = receive(&mut model, acted);
    assert!(model.session.is_challenge());
    assert_eq!(lasting_entries(record(&mut model, &messages, vec![7])).len(), 1);
    assert!(!model.session.is_away());
}

#[test]
fn second_attempt_to_leave_does_not_wait() {
    let mut model = start_challenge(&Memory::default(), SCRIPT);
    dispatch(&mut model, Msg::Act(Action::Crash { store: S3 }));
    dispatch(&mut model, PlayerMsg::GoHome);
    dispatch(&mut model, PlayerMsg::GoHome);
    assert!(!model.session.is_away());
}

#[test]
fn embed_reloads_only_for_another_url() {
    let mut model = page_at_url("embed=1");
    for (query, effects) in [("embed=1", vec![]), ("embed=1&stores=3", vec![Effect::Reload])] {
        let entry = HistoryEntry { setup: Setup::from_query(query), state: None };
        assert_eq!(model.update(Event::Navigated(Box::new(entry)), 0.0), effects);
    }
}

#[test]
fn explore_refuses_a_run_that_no_url_can_hold() {
    let mut model = testing::open_page_at_url("embed=1", frame(1_000));
    let request = dispatch(&mut model, HostMsg::Explore);
    let effects = testing::answer(&mut model, &request, ReplayResult::Link(vec![7; 400_000]));
    assert!(effects.contains(&Effect::FinishExplore(None)));
    assert_eq!(model.session.notices[0].what, PageNotice::TooLong);
}

#[test]
fn restarted_worker_keeps_the_moves() {
    let mut model = start_challenge(&Memory::default(), SCRIPT);
    make_move(&mut model, vec![7]);
    dispatch(&mut model, LifecycleMsg::Restart);
    let messages = sent(&receive_hello(&mut model));
    assert!(matches!(&messages[0], ToConductor::Open { recording: Some(run), .. } if *run == [7]));
}

#[test]
fn pause_of_challenge_is_saved_before_picture_reaches_it() {
    let mut model = start_challenge(&Memory::default(), SCRIPT);
    make_move(&mut model, vec![7]);
    let messages = pause_ahead_of_picture(&mut model, 9_000);
    assert_eq!(lasting_entries(record(&mut model, &messages, vec![8])).len(), 1);
}

#[test]
fn idle_tab_does_not_replace_the_moves_of_another() {
    let mut model = start_challenge(&Memory::default(), SCRIPT);
    let (key, _) = lasting_entries(make_move(&mut model, vec![7])).remove(0);
    model.update(Event::StoredElsewhere { key, value: Some("other".to_owned()) }, 0.0);
    let messages = pause_ahead_of_picture(&mut model, 9_000);
    assert_eq!(lasting_entries(record(&mut model, &messages, vec![8])), []);
    let effects = dispatch(&mut model, ChallengeMsg::Hint);
    assert_eq!(lasting_entries(effects).len(), 1);
}

#[test]
fn challenge_says_if_its_moves_are_not_saved() {
    let mut model = start_challenge(&Memory::default(), SCRIPT);
    let (key, _) = lasting_entries(make_move(&mut model, vec![7])).remove(0);
    assert!(!view(&model).is_unsaved);
    model.update(Event::NotStored(key), 0.0);
    assert!(view(&model).is_unsaved);

    let mut model = start_challenge(&Memory::default(), SCRIPT);
    assert_eq!(lasting_entries(make_move(&mut model, vec![7; 300_001])), []);
    assert!(view(&model).is_unsaved);
}

#[test]
fn oldest_challenges_give_way_to_the_budget() {
    let mut memory = Memory::default();
    let scripts = [1, 2, 3].map(|store| format!("before = ['campaign S{store}']"));
    for script in &scripts {
        let mut model = start_challenge(&memory, script);
        make_move(&mut model, vec![7; 300_000]);
        memory = model.memory.clone();
    }
    let restored = scripts.map(|script| view(&start_challenge(&memory, &script)).restored_moves);
    assert_eq!(restored, [0, 1, 1]);
}

#[test]
fn only_the_cancel_button_gives_up_replaying_the_moves() {
    let cancels = |msg: Msg| {
        let (mut model, _) = open_challenge(&memory_with_move(), SCRIPT);
        sent(&dispatch(&mut model, msg)).contains(&ToConductor::EndReplay)
    };
    assert!(!cancels(Msg::Close));
    assert!(!cancels(PlayerMsg::Back.into()));
    assert!(!cancels(PlayerMsg::GoLive.into()));
    assert!(cancels(PlayerMsg::Cancel.into()));
}

#[test]
fn challenge_restarts_and_keeps_a_run_that_it_cannot_replay() {
    let damaged = ReplayError::Recording { reason: "damaged".to_owned() };
    let refused = FromConductor::Scripted(Err(ScriptFailure::Replay(damaged)));
    for event in [Event::Conductor(Box::new(refused)), Event::ConductorExited("panic".to_owned())] {
        let (mut model, _) = open_challenge(&memory_with_move(), SCRIPT);
        assert_eq!(model.update(event, 0.0), [Effect::StartWorker]);
        assert_eq!((model.worker_role(), model.session.notices.len()), ("simulated", 1));
        open_cluster(&mut model, false, paused_frame(5_000));
        receive(&mut model, FromConductor::Scripted(Ok(false)));
        assert_eq!(view(&model).restored_moves, 0);
        assert_eq!(view(&start_challenge(&model.memory, SCRIPT)).restored_moves, 1);
    }
}

#[test]
fn stored_work_is_unchanged() {
    let schema = format_schema::Schema::default().with::<SavedMoves>().with::<Progress>();
    schema.with::<crate::features::script::Draft>().assert_unchanged("work", WORK_VERSION);
    // Users have these keys in their browsers, so they must never change.
    let challenge = start_challenge(&Memory::default(), SCRIPT).session.id.clone();
    assert_eq!(
        challenge.as_ref().map(work_key).as_deref(),
        Some("work-1 challenge 068586771d0a99da")
    );
    assert_eq!(work_key(&RunId::Lesson("partition".to_owned())), "work-1 lesson partition");
}

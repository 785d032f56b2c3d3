//! Tests for restoring the view state and challenges after a page reload.

use frames::{Frame, Pace, action::Action};
use protocol::{
    DiskKind, FromConductor, ReplayResult, Run, ToConductor,
    lesson::{FromLesson, StepState},
    scenario::ScenarioScript,
};
use types::{
    event::EventId,
    id::{RegionId, StoreId},
    time::VirtualTime,
};

use super::*;
use crate::{
    Effect, Event, Msg,
    commands::{
        self,
        tests::{dispatch_actions, open_page},
    },
    features::{
        guide, inspector::Section, lessons::tests::with_lesson_step, playback::PlayerMsg,
        side_panel::Tab,
    },
    fixtures::frame,
    run::{Origin, speed::Speed},
    testing::{page_at_url, receive_hello, sent},
};

const S3: StoreId = StoreId::new(3);
const CHALLENGE_URL: &str = "cluster=challenge&disks=simulated&scenario=a.toml&goal=connected";

fn load_page(query: &str, view: Option<ViewState>) -> Model {
    let mut model = page_at_url(query);
    if let Some(view) = view {
        model.restore_view_state(ViewState::decode(&view.encode()).expect("a valid text"));
    }
    model
}

fn receive(model: &mut Model, message: FromConductor) -> Vec<ToConductor> {
    sent(&model.update(Event::Conductor(Box::new(message)), 0.0))
}

/// Opens the cluster, and returns what the page sends up to its first frame.
fn open_cluster(model: &mut Model, resumed: bool, first: Frame) -> Vec<ToConductor> {
    let (cluster, disks) = (model.session.address.cluster.clone(), DiskKind::IndexedDb);
    let mut messages = sent(&receive_hello(model));
    messages.extend(receive(model, FromConductor::Opened { cluster, resumed, disks }));
    messages.extend(receive(model, FromConductor::Frame(Box::new(first))));
    messages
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

fn find_replay_job(messages: &[ToConductor]) -> Option<(u32, &ReplayJob)> {
    messages.iter().find_map(|message| match message {
        ToConductor::Replay { id, job: job @ (ReplayJob::Go { .. } | ReplayJob::Share { .. }) } => {
            Some((*id, job))
        }
        _ => None,
    })
}

#[test]
fn reload_keeps_progress_through_the_guide() {
    let mut old = open_page(frame(1_000));
    old.guide.done.push(guide::Step::Write);
    assert_eq!(load_page("", old.view_state()).guide.done, [guide::Step::Write]);
}

#[test]
fn reload_restores_paused_moment_and_accepts_commands() {
    let mut before = paused_frame(5_000);
    (before.pace.requested_permille, before.region.id) = (100, RegionId::new(4));
    let mut old = open_page(before.clone());
    old.session.selected = Some(S3);
    old.side_panel.tab = Some(Tab::Data);
    old.inspector.sections.insert(Section::Raft);

    let mut model = load_page("", old.view_state());
    let messages = open_cluster(&mut model, true, first_frame_after_reload(5_000));
    assert!(matches!(messages[0], ToConductor::Open { is_paused: true, .. }));
    assert!(messages.contains(&ToConductor::Run(Run::Speed(100))));
    assert!(messages.contains(&ToConductor::Show(before.region.id)));
    assert!(!messages.contains(&ToConductor::Run(Run::Play)));
    let (id, go) = find_replay_job(&messages).expect("the page requests the moment");
    let to = Goal::Moment(ReplayMoment { event: before.event, now: Some(before.now) });
    assert_eq!(*go, ReplayJob::Go { to, region: before.region.id });
    assert_eq!((model.session.selected(), model.side_panel.tab), (Some(S3), Some(Tab::Data)));
    assert!(model.inspector.is_open(Section::Raft));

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
fn reload_restores_pause_that_picture_had_not_reached() {
    let mut old = open_page(frame(1_000));
    pause_ahead_of_picture(&mut old, 5_000);
    let moment = old.view_state().and_then(|view| view.moment);
    assert_eq!(moment.map(|moment| moment.now), Some(VirtualTime::new(5_000)));
}

#[test]
fn replaying_copy_shows_and_saves_default_speed() {
    let replayed = |now| Frame { pace: Pace::default(), ..frame(now) };
    let mut old = open_page(replayed(1_000));
    // Until its second frame, the page shows the speed that it requested at startup.
    receive(&mut old, FromConductor::Frame(Box::new(replayed(2_000))));
    assert_eq!(old.session.chosen_speed(), Speed::Auto);
    let messages = open_cluster(&mut load_page("", old.view_state()), true, frame(5_000));
    assert!(messages.contains(&ToConductor::Run(Run::AutoSpeed)));
}

#[test]
fn saved_state_of_another_run_is_not_restored() {
    let view = open_page(paused_frame(5_000)).view_state();
    let messages =
        open_cluster(&mut load_page("", view.clone()), true, first_frame_after_reload(9_000_000));
    assert_eq!(find_replay_job(&messages), None, "another tab has run the cluster");
    let messages = open_cluster(&mut load_page("", view.clone()), false, frame(0));
    assert!(messages.contains(&ToConductor::Run(Run::Play)), "a new cluster should start running");
    assert_eq!(load_page("embed=1", view).view_state(), None);
}

#[test]
fn invalid_saved_state_is_rejected_or_clamped() {
    let mut view = open_page(paused_frame(5_000)).view_state().expect("a place");
    let text = view.encode();
    for end in 0..text.len() {
        assert_eq!(ViewState::decode(&text[..end]), None);
    }
    (view.speed, view.selected) = (Speed::Fixed(u32::MAX), Some(StoreId::new(1 << 50)));
    view.moment.as_mut().expect("a moment").now = VirtualTime::new(1 << 50);
    let mut model = load_page("", Some(view));
    let messages = open_cluster(&mut model, true, first_frame_after_reload(5_000));
    assert!(messages.contains(&ToConductor::Run(Run::Speed(10_000))));
    assert_eq!(
        (find_replay_job(&messages), model.session.selected()),
        (None, Some(StoreId::new(1)))
    );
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

fn open_challenge(view: Option<ViewState>) -> (Model, Vec<ToConductor>) {
    let mut model = load_page(CHALLENGE_URL, view);
    let script = ScenarioScript::parse("before = ['campaign S1']");
    model.session.origin = Origin::Script(script.expect("a valid script"));
    let messages = open_cluster(&mut model, false, paused_frame(5_000));
    (model, messages)
}

fn saved_state_of_solved_challenge() -> Option<ViewState> {
    let (mut model, _) = open_challenge(None);
    receive(&mut model, FromConductor::Scripted(Ok(false)));
    let result = Ok(frames::action::ActionOutcome::Done);
    let messages = receive(&mut model, FromConductor::Acted { id: 0, result });
    let (id, _) = find_replay_job(&messages).expect("the page requests the recording");
    let result = Ok(ReplayResult::Link(vec![7]));
    receive(&mut model, FromConductor::Replay { id, result });
    let mut view = model.view_state()?;
    view.challenge.as_mut()?.standing.verdict =
        Some(protocol::challenge::ChallengeVerdict::Won(None));
    Some(view)
}

#[test]
fn pause_of_challenge_is_saved_before_picture_reaches_it() {
    let (mut model, _) = open_challenge(None);
    receive(&mut model, FromConductor::Scripted(Ok(false)));
    let result = Ok(frames::action::ActionOutcome::Done);
    let messages = receive(&mut model, FromConductor::Acted { id: 0, result });
    let (id, _) = find_replay_job(&messages).expect("the page requests the recording");
    receive(&mut model, FromConductor::Replay { id, result: Ok(ReplayResult::Link(vec![7])) });

    let messages = pause_ahead_of_picture(&mut model, 9_000);
    let job = find_replay_job(&messages).map(|(_, job)| job);
    assert_eq!(job, Some(&ReplayJob::Share { is_live: true }));
}

#[test]
fn challenge_continues_after_a_reload_until_it_is_reset() {
    let (mut model, messages) = open_challenge(saved_state_of_solved_challenge());
    assert_eq!(model.worker_role(), "continued");
    assert!(matches!(&messages[0], ToConductor::Open { recording: Some(run), .. } if *run == [7]));
    assert!(!messages.iter().any(|message| matches!(message, ToConductor::Script { .. })));
    receive(&mut model, FromConductor::Scripted(Ok(true)));
    assert!(model.session.can_submit());

    let effects = model.update(Event::Msg(Msg::Confirm(commands::RESET.command())), 0.0);
    assert_eq!(effects, [Effect::StartWorker]);
    assert_eq!((model.worker_role(), &model.session.saved_moves), ("simulated", &None));
}

#[test]
fn only_the_cancel_button_gives_up_the_moves_of_a_challenge() {
    let cancels = |msg: Msg| {
        let (mut model, _) = open_challenge(saved_state_of_solved_challenge());
        sent(&model.update(Event::Msg(msg), 0.0)).contains(&ToConductor::EndReplay)
    };
    assert!(!cancels(Msg::Close));
    assert!(!cancels(PlayerMsg::Back.into()));
    assert!(!cancels(PlayerMsg::GoLive.into()));
    assert!(cancels(PlayerMsg::Cancel.into()));
}

#[test]
fn challenge_restarts_if_its_saved_run_is_damaged() {
    let damaged = protocol::ReplayError::Recording { reason: "damaged".to_owned() };
    let refused = FromConductor::Scripted(Err(protocol::ScriptFailure::Replay(damaged)));
    for event in [Event::Conductor(Box::new(refused)), Event::ConductorExited("panic".to_owned())] {
        let (mut model, _) = open_challenge(saved_state_of_solved_challenge());
        assert_eq!(model.update(event, 0.0), [Effect::StartWorker]);
        assert_eq!((model.worker_role(), model.session.notices.len()), ("simulated", 1));
    }
}

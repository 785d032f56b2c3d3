//! Tests of time travel and recordings.

use std::rc::Rc;

use frames::action::Action;
use protocol::{Compared, FromConductor, ReplayError, RequestId, Run, ToConductor};
use types::{id::StoreId, time::VirtualTime};

use super::*;
use crate::{
    Event, Msg,
    commands::all_commands,
    features::{
        bugs::{BugMsg, ShownBug},
        playback::TimeMsg,
        presenter::PresenterMsg,
        settings::appearance::{Lang, Theme},
        timeline::{TimelineMsg, viewport::ViewportChange},
        why::WhyMsg,
    },
    fixtures::frame,
    session::{Phase, notices::PageNotice, past::ScenarioPart, setup::Setup},
};

fn page_at_time(now: u64) -> Model {
    let mut model = Model::new(Setup::default(), Theme::Auto, Lang::En);
    model.session.phase = Phase::Open;
    receive(&mut model, FromConductor::Frame(Box::new(frame(now))));
    model
}

fn receive(model: &mut Model, message: FromConductor) -> Vec<ToConductor> {
    sent_messages(model.update(Event::Conductor(Box::new(message)), 0.0))
}

fn dispatch(model: &mut Model, msg: Msg) -> Vec<ToConductor> {
    sent_messages(model.update(Event::Msg(msg), 0.0))
}

fn sent_messages(effects: Vec<Effect>) -> Vec<ToConductor> {
    let sent = effects.into_iter().filter_map(|effect| match effect {
        Effect::Send(message) => Some(*message),
        _ => None,
    });
    sent.collect()
}

fn seek_goals(sent: &[ToConductor]) -> Vec<(RequestId, Goal)> {
    let goal = |message: &ToConductor| match message {
        ToConductor::Replay { id, job: ReplayJob::Go { to, .. } } => Some((*id, *to)),
        _ => None,
    };
    sent.iter().filter_map(goal).collect()
}

/// A replay result for the moment at `now`.
fn seek_result(id: RequestId, now: u64) -> FromConductor {
    let result = Ok(ReplayResult { frame: Some(Box::new(frame(now))), ..ReplayResult::default() });
    FromConductor::Replay { id, result }
}

fn shown_time(model: &Model) -> u64 {
    model.session.frame.as_ref().expect("a frame is shown").now.get()
}

const fn time_goal(now: u64) -> Goal {
    Goal::Time(VirtualTime::new(now))
}

#[test]
fn seek_pauses_cluster_and_go_live_resumes() {
    let mut model = page_at_time(9_000);
    let sent = dispatch(&mut model, Msg::Past(PastMsg::GoTo(time_goal(4_000))));
    assert_eq!(sent[0], ToConductor::Run(Run::Pause));
    let seeks = seek_goals(&sent);
    assert_eq!(seeks[0].1, time_goal(4_000));
    receive(&mut model, seek_result(seeks[0].0, 4_000));
    assert_eq!(shown_time(&model), 4_000);
    // A frame of the live run does not change what is shown.
    receive(&mut model, FromConductor::Frame(Box::new(frame(9_500))));
    assert_eq!(shown_time(&model), 4_000);
    let sent = dispatch(&mut model, Msg::Past(PastMsg::GoLive));
    assert_eq!(shown_time(&model), 9_500);
    assert!(sent.contains(&ToConductor::Run(Run::Play)), "{sent:?}");
}

#[test]
fn only_latest_queued_seek_runs() {
    let mut model = page_at_time(9_000);
    let seeks = seek_goals(&dispatch(&mut model, Msg::Past(PastMsg::GoTo(time_goal(1_000)))));
    for target in [2_000, 3_000, 4_000] {
        let sent = dispatch(&mut model, Msg::Past(PastMsg::GoTo(time_goal(target))));
        assert_eq!(seek_goals(&sent), []);
    }
    let next = seek_goals(&receive(&mut model, seek_result(seeks[0].0, 1_000)));
    assert_eq!(next.len(), 1);
    assert_eq!(next[0].1, time_goal(4_000));
}

#[test]
fn step_back_starts_from_current_event() {
    let mut model = page_at_time(9_000);
    let event = model.session.frame.as_ref().expect("a frame is shown").event;
    let first = seek_goals(&dispatch(&mut model, Msg::Past(PastMsg::GoTo(Goal::Back))));
    assert_eq!(first[0].1, Goal::Event(event));
    let next = seek_goals(&receive(&mut model, seek_result(first[0].0, 9_000)));
    assert_eq!(next[0].1, Goal::Back);
}

#[test]
fn cluster_is_read_only_while_viewing_past() {
    let mut model = page_at_time(9_000);
    let seeks = seek_goals(&dispatch(&mut model, Msg::Past(PastMsg::GoTo(time_goal(4_000)))));
    receive(&mut model, seek_result(seeks[0].0, 4_000));
    let store = StoreId::new(1);
    let sent = dispatch(&mut model, Msg::Act(Action::Crash { store }));
    assert_eq!(sent, []);
    assert!(model.session.notices.iter().any(|notice| notice.what == PageNotice::InThePast));
}

#[test]
fn read_only_shortcuts_work_while_viewing_past() {
    let mut model = page_at_time(9_000);
    let seeks = seek_goals(&dispatch(&mut model, Msg::Past(PastMsg::GoTo(time_goal(4_000)))));
    receive(&mut model, seek_result(seeks[0].0, 4_000));
    let shortcut = |key: &str| {
        let mut all = all_commands(model.stage.selected.as_slice()).into_iter();
        let command = all.find(|command| command.view(&model).shortcut == key)?;
        command.availability(&model).ok()
    };
    assert_eq!(shortcut(","), Some(Msg::Past(PastMsg::GoTo(Goal::Back))));
    assert_eq!(shortcut("."), Some(Msg::Time(TimeMsg::Step)));
    assert_eq!(shortcut("Y"), Some(Msg::Why(WhyMsg::AskAboutSelected)));
    assert_eq!(shortcut("K"), None);
}

#[test]
fn failed_seek_notifies_and_stays_live() {
    let mut model = page_at_time(9_000);
    let seeks = seek_goals(&dispatch(&mut model, Msg::Past(PastMsg::GoTo(time_goal(4_000)))));
    let reason = "another engine".to_owned();
    let result = Err(ReplayError::Diverged { reason });
    let id = seeks[0].0;
    receive(&mut model, FromConductor::Replay { id, result });
    assert!(model.session.past.is_none());
    assert_eq!(shown_time(&model), 9_000);
    assert_eq!(model.session.notices.len(), 1);
}

/// A page that shows a scenario lasting from 1,000 to 901,000 µs.
fn page_with_scenario() -> Model {
    page_with_scenario_at(901_000)
}

/// Like `page_with_scenario`, but opened at `moment`.
fn page_with_scenario_at(moment: u64) -> Model {
    let mut model = page_at_time(9_000);
    let run = OtherRun::BuiltIn("election".to_owned());
    let sent = dispatch(&mut model, Msg::Past(PastMsg::Open(run)));
    let [ToConductor::Watch { id, .. }] = sent[..] else {
        panic!("{sent:?}");
    };
    let FromConductor::Replay { result, .. } = seek_result(id, moment) else {
        panic!("expected a replay result");
    };
    let frames = vec![frame(1_000), frame(901_000)];
    let result = result.map(|result| ReplayResult { frames, ..result });
    receive(&mut model, FromConductor::Replay { id, result });
    model
}

#[test]
fn recording_plays_to_end_and_stays_open() {
    let mut model = page_with_scenario();
    assert_eq!(shown_time(&model), 901_000);
    let play = Msg::Time(TimeMsg::PlayOrPause);
    let seeks = seek_goals(&dispatch(&mut model, play));
    assert_eq!(seeks[0].1, time_goal(1_000));
    let started = Event::Conductor(Box::new(seek_result(seeks[0].0, 1_000)));
    assert!(model.update(started, 0.0).contains(&Effect::AdvancePlayback));
    assert!(model.session.is_running());
    // Scenarios play at 0.1×, so 100 ms of real time advance the run by 10 ms.
    let seeks = seek_goals(&sent_messages(model.update(Event::AdvancePlayback, 100.0)));
    assert_eq!(seeks[0].1, time_goal(11_000));
    let end = Event::Conductor(Box::new(seek_result(seeks[0].0, 901_000)));
    assert!(!model.update(end, 200.0).contains(&Effect::AdvancePlayback));
    assert!(!model.session.is_running());
    assert_eq!(shown_time(&model), 901_000);
    assert!(model.session.past.is_some());
}

#[test]
fn scenario_opens_and_plays_from_key_moment() {
    let mut model = page_with_scenario_at(400_000);
    assert_eq!(shown_time(&model), 400_000);
    let play = Event::Msg(Msg::Time(TimeMsg::PlayOrPause));
    assert!(model.update(play, 0.0).contains(&Effect::AdvancePlayback));
    let seeks = seek_goals(&sent_messages(model.update(Event::AdvancePlayback, 100.0)));
    assert_eq!(seeks[0].1, time_goal(410_000), "a tenth of real time");
}

#[test]
fn scrubbing_to_end_stays_in_recording() {
    let mut model = page_with_scenario();
    dispatch(&mut model, Msg::Past(PastMsg::Scrub(VirtualTime::new(901_000))));
    assert!(model.session.shows_recording());
}

#[test]
fn jump_to_end_stays_in_recording() {
    let mut model = page_with_scenario();
    let seeks = seek_goals(&dispatch(&mut model, Msg::Past(PastMsg::GoTo(time_goal(1_000)))));
    receive(&mut model, seek_result(seeks[0].0, 1_000));
    let end = Msg::Timeline(TimelineMsg::Viewport(ViewportChange::Live));
    let seeks = seek_goals(&dispatch(&mut model, end));
    assert_eq!(seeks[0].1, time_goal(901_000));
    assert!(model.session.shows_recording());
}

#[test]
fn recording_speed_is_independent_of_cluster() {
    let mut model = page_with_scenario();
    assert_eq!(model.session.speed(), 100, "scenarios have their own speed");
    assert_eq!(dispatch(&mut model, Msg::Time(TimeMsg::Speed(500))), []);
    assert_eq!(model.session.speed(), 500);
    dispatch(&mut model, Msg::Past(PastMsg::GoLive));
    assert_eq!(model.session.speed(), 1_000);
}

#[test]
fn escape_does_not_close_recording() {
    let mut model = page_with_scenario();
    dispatch(&mut model, Msg::Close);
    assert!(model.session.shows_recording());
    dispatch(&mut model, Msg::Past(PastMsg::GoLive));
    assert!(!model.session.shows_recording());
}

#[test]
fn branch_from_scenario_restores_default_timeouts() {
    let mut model = page_with_scenario();
    let defaults = model.cluster().settings();
    let frame = Rc::make_mut(model.session.frame.as_mut().expect("a frame"));
    frame.settings.election_ticks = 1_000;
    frame.settings.client_timeout_ms = 60_000;
    assert_eq!(model.session.settings_for_continuation(), Some(defaults));
    // Settings that the user chose for their own cluster are kept.
    dispatch(&mut model, Msg::Past(PastMsg::GoLive));
    let frame = Rc::make_mut(model.session.frame.as_mut().expect("a frame"));
    frame.settings.election_ticks = 1_000;
    let kept = model.session.settings_for_continuation().expect("a frame");
    assert_eq!(kept.election_ticks, 1_000);
}

#[test]
fn scenario_part_changes_with_playback_position() {
    let mut model = page_with_scenario_at(400_000);
    assert_eq!(model.session.scenario_part(), Some(ScenarioPart::Subject));
    assert_eq!(model.session.scenario_and_time(), Some(("election", None)));
    let seeks = seek_goals(&dispatch(&mut model, Msg::Past(PastMsg::GoTo(time_goal(500_000)))));
    receive(&mut model, seek_result(seeks[0].0, 500_000));
    assert_eq!(model.session.scenario_part(), Some(ScenarioPart::After));
    let moment = Some("0.500000".to_owned());
    assert_eq!(model.session.scenario_and_time(), Some(("election", moment)));
}

#[test]
fn presenter_next_button_keeps_finished_scenario_open() {
    let mut model = page_with_scenario_at(400_000);
    model.update(Event::Msg(PresenterMsg::Enter.into()), 0.0);
    for to in [901_000, 400_000, 901_000] {
        let step = match to {
            400_000 => PresenterMsg::Previous,
            _ => PresenterMsg::Next,
        };
        let seeks = seek_goals(&sent_messages(model.update(Event::Msg(step.into()), 0.0)));
        assert_eq!(seeks[0].1, time_goal(to));
        receive(&mut model, seek_result(seeks[0].0, to));
    }
    assert_eq!(model.update(Event::Msg(PresenterMsg::Next.into()), 0.0), []);
    assert!(model.session.shows_recording());
}

/// A replay result for a newly opened run.
fn replay_result(id: RequestId) -> FromConductor {
    let frames = vec![frame(1_000), frame(901_000)];
    let result = Ok(ReplayResult { frames, ..ReplayResult::default() });
    FromConductor::Replay { id, result }
}

#[test]
fn run_loaded_after_navigating_away_is_ignored() {
    let scenario = || Msg::Past(PastMsg::Open(OtherRun::Scenario(String::new())));
    let crash = Action::Crash { store: StoreId::new(1) };
    let navigations = [
        ("Escape", Msg::Close),
        ("the present", Msg::Past(PastMsg::GoLive)),
        ("a crash", Msg::Act(crash)),
        ("an earlier moment", Msg::Past(PastMsg::GoTo(time_goal(4_000)))),
        ("a question", Msg::Why(WhyMsg::AskAboutSelected)),
        ("another run", scenario()),
    ];
    let mut replaced = Vec::new();
    for (name, msg) in navigations {
        let mut model = page_at_time(9_000);
        let sent = dispatch(&mut model, scenario());
        let [ToConductor::Watch { id, .. }] = sent[..] else {
            panic!("{sent:?}");
        };
        let ends = dispatch(&mut model, msg);
        receive(&mut model, replay_result(id));
        if model.session.shows_recording() || !ends.contains(&ToConductor::EndWatch) {
            replaced.push(name);
        }
    }
    assert_eq!(replaced, [""; 0]);
}

#[test]
fn playback_does_not_close_comparison() {
    let mut model = page_with_scenario_at(400_000);
    model.bugs.shown_bug = Some(ShownBug {
        title: String::new(),
        effect: String::new(),
        demo: symptoms::Library::read()
            .expect("valid catalog")
            .demo("commit_quorum_too_small")
            .expect("the bug has a demo")
            .clone()
            .into(),
        has_bug: true,
        guesses: Vec::new(),
        is_guessed: false,
        is_linked: false,
    });
    model.update(Event::Msg(Msg::Time(TimeMsg::PlayOrPause)), 0.0);
    let sent = dispatch(&mut model, Msg::Bug(BugMsg::Compare));
    let [ToConductor::Replay { id, .. }] = sent[..] else {
        panic!("{sent:?}");
    };
    let compared = Compared { runs: [vec![frame(1_000)], vec![frame(1_000)]], difference: None };
    let result = Ok(ReplayResult { compared: Some(compared.into()), ..ReplayResult::default() });
    receive(&mut model, FromConductor::Replay { id, result });
    model.update(Event::AdvancePlayback, 100.0);
    assert!(model.bugs.comparison.is_some());
}

use frames::{action::Action, permission::Permission};
use protocol::{
    FromConductor, ScriptFailure, ToConductor,
    lesson::{FromLesson, Text},
    scenario::{ScenarioFile, ScenarioScript},
};
use types::{id::StoreId, settings::Settings};

use crate::{
    Effect, Model,
    features::{playback::PlaybackMsg, settings::LifecycleMsg},
    fixtures::frame,
    run::notices::PageNotice,
    testing::{
        dispatch, open_page_at_url, page_at_url, receive, receive_frame, receive_hello,
        receive_opened,
    },
};

use crate::{Event, Msg};

const URL: &str = "https://uni.example/a b.toml";

fn challenge_file() -> ScenarioFile {
    let (en, zh) = ("Week 5".to_owned(), "第 5 周".to_owned());
    ScenarioFile {
        address: Some(URL.to_owned()),
        name: "a b.toml".to_owned(),
        text: "the text".to_owned(),
        title: Text { en, zh },
        caption: None,
        goal: Some("leads(S2)".to_owned()),
        challenge: None,
        instructions_hash: 0,
        source: None,
        allowed: Some(vec![Permission::Crash]),
        script: Some(ScenarioScript {
            settings: Settings { stores: 3, election_ticks: 999, ..Settings::default() },
            lines: vec!["set election_ticks = 10".to_owned()],
            sequel: Vec::new(),
            line_numbers: vec![7],
            stages: Vec::new(),
        }),
    }
}

fn receive_from_lesson(model: &mut Model, message: FromLesson) -> Vec<Effect> {
    model.update(Event::Lesson(message), 0.0)
}

fn embed_page(more: &str) -> Model {
    let mut model = page_at_url(&format!("embed=1&scenario={URL}&{more}"));
    assert_eq!(receive_hello(&mut model), [Effect::FetchFile(URL.to_owned())]);
    model
}

#[test]
fn embed_options_override_scenario_file() {
    for (more, goal, allow) in
        [("", "leads(S2)", "crash"), ("goal=connected&allow=none", "connected", "none")]
    {
        let mut model = embed_page(more);
        receive_from_lesson(&mut model, FromLesson::File(Box::new(challenge_file())));
        let address = &model.session.address;
        assert_eq!(model.session.goal.as_deref(), Some(goal));
        assert_eq!(address.allow_parameter().as_deref(), Some(allow));
    }
}

#[test]
fn reset_restores_settings_from_scenario_file() {
    let mut model = embed_page("");
    receive_from_lesson(&mut model, FromLesson::File(Box::new(challenge_file())));
    receive_opened(&mut model);
    receive_frame(&mut model, frame(1_000));
    let reset = Msg::Lifecycle(LifecycleMsg::Reset { use_url_settings: false });
    let settings = challenge_file().script.expect("a scenario").settings;
    let expected = Effect::send(ToConductor::Reset { settings, is_paused: true });
    assert!(model.update(Event::Msg(reset), 0.0).contains(&expected));
}

#[test]
fn input_is_ignored_while_challenge_is_resetting() {
    let mut model = embed_page("");
    receive_from_lesson(&mut model, FromLesson::File(Box::new(challenge_file())));
    receive_opened(&mut model);
    receive_frame(&mut model, frame(1_000));
    receive(&mut model, FromConductor::Scripted(Ok(false)));
    let accepts_input = |model: &mut Model| {
        let crash = Action::Crash { store: StoreId::new(1) };
        [PlaybackMsg::Step.into(), Msg::Act(crash)].map(|msg| !dispatch(model, msg).is_empty())
    };
    assert_eq!(accepts_input(&mut model), [true; 2]);
    model.update(Event::Msg(Msg::Lifecycle(LifecycleMsg::Reset { use_url_settings: false })), 0.0);
    assert_eq!(accepts_input(&mut model), [false; 2]);
    receive(&mut model, FromConductor::Scripted(Ok(false)));
    assert_eq!(accepts_input(&mut model), [true; 2]);
}

#[test]
fn goal_is_dropped_if_file_is_rejected_or_script_fails() {
    let mut rejected = embed_page("goal=connected");
    let opened = receive_from_lesson(&mut rejected, FromLesson::failure("line 3"));
    assert!(matches!(opened[..], [Effect::Send(_)]), "{opened:?}");
    let mut failed = embed_page("");
    receive_from_lesson(&mut failed, FromLesson::File(Box::new(challenge_file())));
    receive_opened(&mut failed);
    let failure = ScriptFailure::Line(Text::untranslated("line 7: no"));
    receive(&mut failed, FromConductor::Scripted(Err(failure)));
    for (model, reason) in [(rejected, "line 3"), (failed, "a b.toml, line 7: no")] {
        assert_eq!(model.session.goal, None);
        let notice = model.session.notices.last().map(|notice| &notice.what);
        assert_eq!(notice, Some(&PageNotice::File(Text::untranslated(reason))));
    }
}

#[test]
fn challenge_opens_in_its_own_cluster() {
    let mut model = open_page_at_url(&format!("scenario={URL}"), frame(1_000));
    assert_eq!(receive_frame(&mut model, frame(2_000)), [], "the file is fetched once");
    let url = "?cluster=challenge&disks=simulated&scenario=https://uni.example/a%20b.toml";
    let effects = receive_from_lesson(&mut model, FromLesson::File(Box::new(challenge_file())));
    assert!(
        effects.contains(&Effect::ReplaceUrl(url.to_owned()))
            && effects.contains(&Effect::StartWorker),
        "{effects:?}"
    );
    assert_eq!(receive_hello(&mut model), [Effect::FetchFile(URL.to_owned())]);
    receive_from_lesson(&mut model, FromLesson::File(Box::new(challenge_file())));
    assert!(model.session.is_challenge());
    assert_eq!(model.session.address.lesson_url(None), "?cluster=default");
}

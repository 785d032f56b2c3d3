use frames::{action::Action, permission::Permission};
use protocol::{
    Run, ToConductor,
    lesson::{FromLesson, Text},
    scenario::ScenarioScript,
};
use types::{id::StoreId, settings::Settings};

use super::*;
use crate::{
    Event, Msg,
    commands::tests::open_page,
    features::{embed::update::on_script_finished, settings::ClusterMsg},
    fixtures::frame,
    model::{actions::act, lifecycle::open_cluster},
    session::setup::Setup,
};

const URL: &str = "https://uni.example/a b.toml";

fn page_with_query(query: &str) -> Model {
    let pairs = query.split('&').filter_map(|pair| pair.split_once('='));
    let mut model = open_page(frame(1_000));
    model.session.setup = Setup::from_pairs(pairs.map(|(name, text)| (name.into(), text.into())));
    assert_eq!(model.session.setup.errors, []);
    model.files.is_requested = false;
    model
}

fn exercise_file() -> ScenarioFile {
    let (en, zh) = ("Week 5".to_owned(), "第 5 周".to_owned());
    ScenarioFile {
        address: Some(URL.to_owned()),
        name: "a b.toml".to_owned(),
        text: "the text".to_owned(),
        title: Text { en, zh },
        caption: None,
        goal: Some("leads(S2)".to_owned()),
        challenge: None,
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

fn receive(model: &mut Model, message: FromLesson) -> Vec<Effect> {
    model.update(Event::Lesson(message), 0.0)
}

fn embed_page(more: &str) -> Model {
    let mut model = page_with_query(&format!("embed=1&scenario={URL}&{more}"));
    assert_eq!(open_cluster(&mut model, false), [Effect::FetchFile(URL.to_owned())]);
    model
}

#[test]
fn embed_options_override_scenario_file() {
    for (more, goal, allow) in
        [("", "leads(S2)", "crash"), ("goal=connected&allow=none", "connected", "none")]
    {
        let mut model = embed_page(more);
        receive(&mut model, FromLesson::File(Box::new(exercise_file())));
        let options = &model.session.setup.options;
        assert_eq!(options.goal.as_deref(), Some(goal));
        assert_eq!(options.allow_parameter().as_deref(), Some(allow));
    }
}

#[test]
fn reset_restores_settings_from_scenario_file() {
    let mut model = embed_page("");
    receive(&mut model, FromLesson::File(Box::new(exercise_file())));
    model.session.phase = Phase::Open;
    let reset = Msg::Cluster(ClusterMsg::Reset { use_url_settings: false });
    let settings = exercise_file().script.expect("a scenario").settings;
    let expected = Effect::send(ToConductor::Reset { settings, is_paused: true });
    assert_eq!(model.update(Event::Msg(reset), 0.0).first(), Some(&expected));
}

#[test]
fn input_is_ignored_while_exercise_is_resetting() {
    let mut model = embed_page("");
    receive(&mut model, FromLesson::File(Box::new(exercise_file())));
    model.session.phase = Phase::Open;
    on_script_finished(&mut model, Ok(false));
    let accepts_input = |model: &mut Model| {
        let crash = Action::Crash { store: StoreId::new(1) };
        [model.session.run(Run::Step), act(model, crash)].map(|effects| !effects.is_empty())
    };
    assert_eq!(accepts_input(&mut model), [true; 2]);
    model.update(Event::Msg(Msg::Cluster(ClusterMsg::Reset { use_url_settings: false })), 0.0);
    assert_eq!(accepts_input(&mut model), [false; 2]);
    on_script_finished(&mut model, Ok(false));
    assert_eq!(accepts_input(&mut model), [true; 2]);
}

#[test]
fn goal_is_dropped_if_file_is_rejected_or_script_fails() {
    let mut rejected = embed_page("goal=connected");
    let opened = receive(&mut rejected, FromLesson::Refused("line 3".to_owned()));
    assert!(matches!(opened[..], [Effect::Send(_)]), "{opened:?}");
    let mut failed = embed_page("");
    receive(&mut failed, FromLesson::File(Box::new(exercise_file())));
    on_script_finished(&mut failed, Err(protocol::ScriptFailure::Line("line 7: no".to_owned())));
    for (model, reason) in [(rejected, "line 3"), (failed, "a b.toml, line 7: no")] {
        assert_eq!(model.session.setup.options.goal, None);
        let notice = model.session.notices.last().map(|notice| &notice.what);
        assert_eq!(notice, Some(&PageNotice::File(reason.to_owned())));
    }
}

#[test]
fn exercise_opens_in_its_own_cluster() {
    let mut model = page_with_query(&format!("scenario={URL}"));
    assert!(
        model.files.fetch_file_from_url(&model.session).is_some()
            && model.files.fetch_file_from_url(&model.session).is_none()
    );
    let query = "cluster=exercise&disks=simulated&scenario=https://uni.example/a%20b.toml";
    let effects = receive(&mut model, FromLesson::File(Box::new(exercise_file())));
    assert_eq!(effects, [Effect::Redirect(format!("?{query}"))]);
    let mut model = page_with_query(query);
    assert!(matches!(open_cluster(&mut model, false)[..], [Effect::FetchFile(_)]));
    receive(&mut model, FromLesson::File(Box::new(exercise_file())));
    assert_eq!(model.session.setup.lesson_url(None), "?cluster=default");
}

#[test]
fn playlist_starts_only_if_all_files_are_valid() {
    for is_invalid in [false, true] {
        let mut model = page_with_query("playlist=week5.toml&step=2");
        model.files.fetch_file_from_url(&model.session);
        let names = vec!["election".to_owned(), URL.to_owned()];
        let fetches = receive(&mut model, FromLesson::Playlist(names));
        assert_eq!(fetches, [Effect::FetchFile(URL.to_owned())]);
        let mut file = exercise_file();
        file.script.take_if(|_| is_invalid);
        let effects = receive(&mut model, FromLesson::File(Box::new(file)));
        assert_eq!(model.presenter.on, !is_invalid);
        assert_eq!(model.session.notices.len(), usize::from(is_invalid));
        let url = "?cluster=default&playlist=week5.toml&step=2".to_owned();
        assert_eq!(effects.contains(&Effect::ReplaceUrl(url)), !is_invalid);
    }
}

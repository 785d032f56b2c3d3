//! Fetches and plays the course tests from TinyKV and MIT 6.824.

use protocol::{OtherRun, course::CourseTest};

use crate::{
    Effect, Model, Overlay,
    features::{
        lessons::course::{CourseTests, OpenTest},
        search::Search,
    },
    model::runs::open_run,
};

/// The files with course tests, in `scenarios/course/`.
pub const FILES: [&str; 2] = ["tinykv.toml", "mit6824.toml"];

/// A request to play a course test.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PlayTest {
    /// The index of the test in the list of course tests.
    pub nth: usize,
    /// Whether to inject the bug that the test is meant to catch.
    pub has_bug: bool,
}

impl CourseTests {
    /// Requests the list of course tests, unless it has already been requested.
    pub(crate) fn fetch_tests(&mut self) -> Option<Effect> {
        let is_requested = std::mem::replace(&mut self.is_requested, true);
        (!is_requested).then_some(Effect::FetchTests)
    }
}

pub(crate) fn on_tests_loaded(model: &mut Model, tests: Vec<CourseTest>) -> Vec<Effect> {
    model.course.all.extend(tests);
    model.course.files += 1;
    play_test_from_url(model)
}

/// Plays the test named in the URL once the cluster and the test list are available. If no test
/// has that name, opens the search dialog to suggest similar ones.
pub(crate) fn play_test_from_url(model: &mut Model) -> Vec<Effect> {
    let Some(name) = model.session.setup.test.clone().filter(|_| model.session.frame.is_some())
    else {
        return Vec::new();
    };
    let tests = &model.course.all;
    let has_name = |test: &CourseTest| test.name == name;
    let had_name = |test: &CourseTest| test.other_names.contains(&name);
    let nth = tests.iter().position(has_name);
    if let Some(nth) = nth.or_else(|| tests.iter().position(had_name)) {
        model.session.setup.test = None;
        let has_bug = false;
        return play_test(model, PlayTest { nth, has_bug });
    }
    if model.course.files == FILES.len() {
        model.session.setup.test = None;
        model.session.overlay = Some(Overlay::Search);
        model.search = Search { text: name };
    }
    Vec::new()
}

pub(crate) fn play_test(model: &mut Model, PlayTest { nth, has_bug }: PlayTest) -> Vec<Effect> {
    let Some(test) = model.course.all.get(nth).cloned().map(Box::new) else {
        return Vec::new();
    };
    let effects = open_run(model, OtherRun::Test { test, has_bug });
    if !effects.is_empty() {
        model.side_panel.tab = None;
        model.course.open = Some(OpenTest { nth, has_bug, run: None });
    }
    effects
}

#[cfg(test)]
mod tests {
    use protocol::{
        DiskKind, FromConductor, Goal, ReplayResult, ToConductor,
        course::CourseRun,
        lesson::{FromLesson, Text},
    };
    use types::time::VirtualTime;

    use super::*;
    use crate::{
        Event, Msg,
        features::{
            playback::PastMsg,
            search::SearchMsg,
            settings::appearance::{Lang, Theme},
        },
        fixtures::frame,
        session::{Phase, setup::Setup},
    };

    fn course_test(name: &str) -> CourseTest {
        let text = || Text { en: String::new(), zh: String::new() };
        CourseTest {
            name: name.to_owned(),
            other_names: vec![name.replace("2B", "3B")],
            course: "TinyKV".to_owned(),
            checks: text(),
            settings: Vec::new(),
            steps: Vec::new(),
            bug: None,
        }
    }

    fn page_with_url_test(url_test: Option<&str>) -> Model {
        let pairs = url_test.map(|name| ("test".to_owned(), name.to_owned()));
        let mut model = Model::new(Setup::from_pairs(pairs), Theme::Auto, Lang::En);
        model.session.phase = Phase::Open;
        model
    }

    fn receive_frame(model: &mut Model) -> Vec<Effect> {
        let frame = FromConductor::Frame(Box::new(frame(9_000)));
        model.update(Event::Conductor(Box::new(frame)), 0.0)
    }

    fn receive_tests(model: &mut Model, names: &[&str]) -> Vec<Effect> {
        let tests = names.iter().map(|name| course_test(name)).collect();
        model.update(Event::Lesson(FromLesson::Tests(tests)), 0.0)
    }

    fn played_test(effects: &[Effect]) -> Option<&str> {
        effects.iter().find_map(|effect| match effect {
            Effect::Send(message) => match &**message {
                ToConductor::Watch { run: OtherRun::Test { test, .. }, .. } => {
                    Some(test.name.as_str())
                }
                _ => None,
            },
            _ => None,
        })
    }

    #[test]
    fn tests_are_fetched_if_url_names_one() {
        for url_test in [Some("TestBasic2B"), None] {
            let mut model = page_with_url_test(url_test);
            let opened = FromConductor::Opened {
                cluster: model.session.setup.cluster.clone(),
                resumed: false,
                disks: DiskKind::IndexedDb,
            };
            let effects = model.update(Event::Conductor(Box::new(opened)), 0.0);
            assert_eq!(effects.contains(&Effect::FetchTests), url_test.is_some());
        }
    }

    #[test]
    fn test_named_in_url_plays_regardless_of_load_order() {
        let mut model = page_with_url_test(Some("TestBasic2B"));
        assert_eq!(played_test(&receive_frame(&mut model)), None);
        let effects = receive_tests(&mut model, &["TestUnreliable2B", "TestBasic2B"]);
        assert_eq!(played_test(&effects), Some("TestBasic2B"));
        let shown = model.course.shown_test(&model.session).map(|(_, test)| test.name.as_str());
        assert_eq!(shown, Some("TestBasic2B"));

        // The lab number in a test's name varies between editions of the course.
        let mut model = page_with_url_test(Some("TestBasic3B"));
        assert_eq!(played_test(&receive_tests(&mut model, &["TestBasic2B"])), None);
        assert_eq!(played_test(&receive_frame(&mut model)), Some("TestBasic2B"));
        assert_eq!(played_test(&receive_frame(&mut model)), None, "only once");
    }

    /// A replay result for a test that failed in its second step.
    fn failed_test_event(id: protocol::RequestId) -> Event {
        let step_starts = vec![VirtualTime::new(1_000), VirtualTime::new(500_000)];
        let frames = vec![frame(1_000), frame(901_000)];
        let result = ReplayResult {
            test: Some(Box::new(CourseRun {
                step_starts,
                failure: Some("request timeout".to_owned()),
            })),
            frames,
            ..ReplayResult::default()
        };
        let result = Ok(result);
        Event::Conductor(Box::new(FromConductor::Replay { id, result }))
    }

    fn watch_request_id(effects: &[Effect]) -> Option<protocol::RequestId> {
        effects.iter().find_map(|effect| match effect {
            Effect::Send(message) => match **message {
                ToConductor::Watch { id, .. } => Some(id),
                _ => None,
            },
            _ => None,
        })
    }

    #[test]
    fn failed_test_playback_starts_at_failing_step() {
        let mut model = page_with_url_test(Some("TestBasic2B"));
        receive_frame(&mut model);
        let id = watch_request_id(&receive_tests(&mut model, &["TestBasic2B"]))
            .expect("test should start");
        model.update(failed_test_event(id), 0.0);
        let next = model.session.past.as_ref().and_then(|past| past.next);
        assert_eq!(next, Some(Goal::Time(VirtualTime::new(500_000))));
        assert!(model.session.is_playing_recording());
        let (open, _) = model.course.shown_test(&model.session).expect("test should stay open");
        let failures = [open.failure_at(0), open.failure_at(1)];
        assert_eq!(failures, [None, Some("request timeout")]);
    }

    #[test]
    fn course_test_closed_while_loading_is_not_shown() {
        let mut model = page_with_url_test(Some("TestBasic2B"));
        receive_frame(&mut model);
        let id = watch_request_id(&receive_tests(&mut model, &["TestBasic2B"]))
            .expect("test should start");
        model.update(Event::Msg(Msg::Past(PastMsg::GoLive)), 0.0);
        assert!(model.course.shown_test(&model.session).is_none());
        model.update(failed_test_event(id), 0.0);
        assert!(model.session.past.is_none());
    }

    #[test]
    fn unknown_url_test_opens_search_after_loading() {
        let mut model = page_with_url_test(Some("TestBasic"));
        receive_frame(&mut model);
        receive_tests(&mut model, &["TestBasic2B"]);
        assert_eq!(model.session.overlay, None);
        receive_tests(&mut model, &["TestBasic3A"]);
        assert_eq!(model.session.overlay, Some(Overlay::Search));
        assert_eq!(model.search.text, "TestBasic");
    }

    #[test]
    fn search_dialog_fetches_course_tests_once() {
        let mut model = page_with_url_test(None);
        let mut type_text = |text: &str| {
            let msg = Msg::Search(SearchMsg::Type(text.to_owned()));
            let effects = model.update(Event::Msg(msg), 0.0);
            effects.contains(&Effect::FetchTests)
        };
        assert_eq!([type_text("T"), type_text("Te"), type_text("Tes")], [false, true, false]);
    }
}

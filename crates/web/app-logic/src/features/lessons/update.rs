//! Handles lesson messages. The lesson worker observes the cluster and decides what the panel
//! shows.

use protocol::lesson::{FromLesson, Press, StepState, ToLesson};

use crate::{
    Effect, Model, Overlay,
    features::{
        challenges::pause_at_goal,
        embed::update::{execute_host_actions, on_goal_result, reject_request, report_quiz_answer},
        lessons::{
            Lessons,
            course::update::on_tests_loaded,
            files::update::{on_file_loaded, on_playlist_loaded, reject_file},
            is_preparing_step, shows_lesson,
        },
        timeline::viewport::TYPICAL_WIDTH,
    },
    model::intent::carry_out,
    session::Session,
};

/// A user action on lessons.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LessonMsg {
    /// Opens the lesson at this index in the lesson list.
    Open(usize),
    /// Shows or hides the toolbar.
    ToggleControls,
    /// Forwards a button press in the lesson panel to the lesson worker.
    Press(Press),
}

impl Lessons {
    pub(crate) fn update(&mut self, msg: LessonMsg, session: &Session) -> Vec<Effect> {
        match msg {
            LessonMsg::Open(nth) => {
                let lesson = self.all().nth(nth);
                lesson
                    .map(|lesson| session.setup.lesson_url(Some(&lesson.id)))
                    .map(Effect::Navigate)
                    .into_iter()
                    .collect()
            }
            LessonMsg::ToggleControls => {
                self.shows_controls = !self.shows_controls;
                Vec::new()
            }
            LessonMsg::Press(press) => {
                let answer = match press {
                    Press::Answer(nth) => report_quiz_answer(session, self, nth),
                    _ => None,
                };
                let press = Effect::Lesson(Box::new(ToLesson::Press(press)));
                std::iter::once(press).chain(answer).collect()
            }
        }
    }

    pub(crate) fn fetch_index(&self) -> Vec<Effect> {
        match self.index {
            Some(_) => Vec::new(),
            None => vec![Effect::FetchLessons],
        }
    }
}

/// Starts the URL's lesson once its cluster is open. Runs only once, because a lesson opens new
/// clusters itself.
pub(crate) fn start_lesson(model: &mut Model) -> Vec<Effect> {
    if !shows_lesson(model) || std::mem::replace(&mut model.lessons.has_started, true) {
        return Vec::new();
    }
    let lesson = model.session.setup.lesson.clone().unwrap_or_default();
    let step = model.session.setup.step;
    let mut effects = model.lessons.fetch_index();
    effects.push(Effect::FetchLesson(lesson, step));
    effects
}

/// Zooms the timeline to the period since the current leader was elected. Lessons run so slowly
/// that the default scale would show only the last few heartbeats.
fn zoom_to_last_election(model: &mut Model) {
    let (Some(frame), Some(leader)) = (&model.session.frame, model.cluster().leader()) else {
        return;
    };
    if let Some(begin) = model.session.history.timeline.last_elected_at(frame.region.id, leader.id)
    {
        let length = frame.now.since(begin);
        model.timeline.viewport.fit(length + length / 4, TYPICAL_WIDTH);
    }
}

/// Handles a message from the lesson worker.
pub(crate) fn on_lesson_message(
    model: &mut Model,
    message: FromLesson,
    real_ms: f64,
) -> Vec<Effect> {
    match message {
        FromLesson::Show(view) => {
            model.lessons.failure = None;
            let requested = std::mem::replace(&mut model.session.setup.step, view.step);
            if requested >= view.steps {
                model.session.report_invalid_parameter(
                    "step",
                    requested + 1,
                    format!("1 … {}", view.steps),
                );
            }
            let mut effects = model.host.report_lesson_step(&mut model.session, &view);
            let was_preparing = is_preparing_step(model);
            let has_moved = model.lessons.open.as_ref().is_some_and(|last| last.step != view.step);
            let shown = model.lessons.open.as_ref().and_then(|last| last.inside.as_ref());
            let is_acting = matches!(view.state, StepState::Open { is_scripted: true, .. });
            if has_moved || is_acting || shown != view.inside.as_ref() {
                let intents = model.steps.follow_lesson(&mut model.session, view.inside.clone());
                effects.extend(carry_out(model, intents, real_ms));
            }
            // The last step suggests something to try. An embed could not hide the toolbar again.
            let has_reached_end = has_moved && view.step + 1 == view.steps;
            model.lessons.shows_controls |= has_reached_end && !model.session.setup.embed;
            model.lessons.open = Some(view.into());
            effects.extend(model.session.update_url().filter(|_| has_moved));
            if was_preparing && !is_preparing_step(model) {
                // A selection would draw attention to a store that the text may not mention.
                model.stage.selected = None;
                zoom_to_last_election(model);
            }
            return effects;
        }
        FromLesson::Tests(tests) => return on_tests_loaded(model, tests),
        FromLesson::Line { id, result } => match result {
            Ok(actions) => return execute_host_actions(model, id, actions),
            Err(error) => return reject_request(&mut model.session, id, &error.to_string()),
        },
        FromLesson::Goal(result) => {
            let mut effects = on_goal_result(&mut model.session, &result);
            effects.extend(pause_at_goal(&mut model.session));
            return effects;
        }
        FromLesson::Progress(met_conditions) => model.attempt.met_conditions = met_conditions,
        FromLesson::Index(index) => model.lessons.index = Some(index),
        FromLesson::File(file) => return on_file_loaded(model, *file),
        FromLesson::Playlist(names) => return on_playlist_loaded(model, names),
        FromLesson::Refused(reason) if model.files.awaited > 0 => {
            return reject_file(model, reason);
        }
        FromLesson::Refused(reason) => {
            model.lessons.failure = Some(reason);
            // Open the list of tests, which shows why the test in the URL cannot be played.
            if model.session.setup.test.take().is_some() {
                model.session.overlay = Some(Overlay::Scenarios);
            }
        }
        // This message was already forwarded to the conductor.
        FromLesson::Conductor(_) => {}
    }
    Vec::new()
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use frames::RegionFrame;
    use protocol::{
        DiskKind, FromConductor,
        lesson::{Chapter, Entry, Index, LessonView, Text},
    };
    use types::id::RegionId;

    use super::*;
    use crate::{
        Event,
        features::{
            lessons::tests::with_lesson_step,
            settings::appearance::{Lang, Theme},
        },
        fixtures::frame,
        session::{
            notices::PageNotice,
            setup::{Setup, SetupError},
        },
    };

    fn open_view(model: &Model) -> Box<LessonView> {
        Box::new(model.lessons.open.as_deref().expect("a lesson is open").clone())
    }

    #[test]
    fn lesson_named_in_url_starts_only_once() {
        let pairs = [("lesson", "partition"), ("step", "3")];
        let pairs = pairs.map(|(name, text)| (name.to_owned(), text.to_owned()));
        let mut model = Model::new(Setup::from_pairs(pairs), Theme::Auto, Lang::En);
        let mut opened = || {
            let cluster = model.session.setup.cluster.clone();
            let message =
                FromConductor::Opened { cluster, resumed: false, disks: DiskKind::IndexedDb };
            model.update(Event::Conductor(Box::new(message)), 0.0)
        };
        let fetch = Effect::FetchLesson("partition".to_owned(), 2);
        assert_eq!(opened(), [Effect::FetchLessons, fetch]);
        assert_eq!(opened(), []);
    }

    #[test]
    fn unknown_step_and_region_are_reported() {
        let mut model = with_lesson_step(StepState::Reading);
        let view = open_view(&model);
        model.session.setup.step = 98;
        on_lesson_message(&mut model, FromLesson::Show(view.clone()), 0.0);
        on_lesson_message(&mut model, FromLesson::Show(view), 0.0);
        model.session.startup.is_ready = true;
        let mut frame = frame(1_000);
        frame.regions.push(RegionFrame {
            region: frame.region.clone(),
            leader: None,
            term: frame.stores[0].term,
            size: None,
            learners: Vec::new(),
            is_frozen: false,
            replicas: Vec::new(),
            joint: None,
        });
        for region in [frame.region.id, RegionId::new(4)] {
            model.session.setup.options.region = Some(region);
            model.session.validate_url_region(&frame);
        }
        let named = model.session.notices.iter().map(|notice| match &notice.what {
            PageNotice::Value(SetupError::Choice { name, text, .. }) => format!("{name}={text}"),
            other => panic!("{other:?}"),
        });
        assert_eq!(named.collect::<Vec<_>>(), ["step=99", "region=4"]);
    }

    #[test]
    fn lesson_opens_by_index() {
        let text = |en: &str| Text { en: en.to_owned(), zh: String::new() };
        let entry = |id: &str| Entry {
            id: id.to_owned(),
            title: text(id),
            minutes: 5,
            reading: text("figure 8"),
        };
        let chapter = |id| Chapter { title: text("a subject"), lessons: vec![entry(id)] };
        let mut model = Model::new(Setup::default(), Theme::Auto, Lang::En);
        model.lessons.index = Some(Index {
            chapters: vec![chapter("partition"), chapter("commit-rule")],
            paths: Vec::new(),
            challenges: Vec::new(),
        });
        let url = model.session.setup.lesson_url(Some("commit-rule"));
        let open = model.lessons.update(LessonMsg::Open(1), &model.session);
        assert_eq!(open, [Effect::Navigate(url)]);
        assert_eq!(model.lessons.update(LessonMsg::Open(2), &model.session), []);
    }

    #[test]
    fn timeline_fits_time_since_election() {
        let mut model = with_lesson_step(StepState::Preparing);
        let now = Rc::new(frame(3_001_000));
        model.session.frame = Some(now);
        let mut view = open_view(&model);
        on_lesson_message(&mut model, FromLesson::Show(view.clone()), 0.0);
        assert!(model.timeline.viewport.is_default(), "script is still running");
        view.state = StepState::Reading;
        on_lesson_message(&mut model, FromLesson::Show(view), 0.0);
        // The leader was elected three seconds ago.
        let scale = model.timeline.viewport.scale(50);
        assert!(scale * 3.0 < TYPICAL_WIDTH, "{scale} pixels per second");
    }

    #[test]
    fn lesson_url_names_separate_lesson_cluster() {
        let setup = Setup::default();
        let url = setup.lesson_url(Some("partition"));
        assert!(url.starts_with("?cluster=lesson"), "{url}");
        assert!(url.ends_with("&lesson=partition"), "{url}");
        assert!(!setup.lesson_url(None).contains("lesson"));
    }
}

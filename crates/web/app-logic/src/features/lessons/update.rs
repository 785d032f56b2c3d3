//! Handles lesson messages. The lesson worker observes the cluster and decides what the panel
//! shows.

use protocol::lesson::{FromLesson, Press, ToLesson};

use crate::{Effect, Model, Overlay, features::timeline::viewport::TYPICAL_WIDTH};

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

impl Model {
    pub(crate) fn update_lesson(&mut self, msg: LessonMsg) -> Vec<Effect> {
        match msg {
            LessonMsg::Open(nth) => {
                let lesson = self.lessons.all().nth(nth);
                let url = lesson.map(|lesson| self.session.setup.lesson_url(Some(&lesson.id)));
                url.map(Effect::Navigate).into_iter().collect()
            }
            LessonMsg::ToggleControls => {
                self.lessons.shows_controls = !self.lessons.shows_controls;
                Vec::new()
            }
            LessonMsg::Press(press) => {
                let answer = match press {
                    Press::Answer(nth) => self.report_quiz_answer(nth),
                    _ => None,
                };
                let press = Effect::Lesson(Box::new(ToLesson::Press(press)));
                std::iter::once(press).chain(answer).collect()
            }
        }
    }

    pub(crate) fn fetch_lessons(&self) -> Vec<Effect> {
        match self.lessons.index {
            Some(_) => Vec::new(),
            None => vec![Effect::FetchLessons],
        }
    }

    /// Starts the URL's lesson once its cluster is open. Runs only once, because a lesson opens new
    /// clusters itself.
    pub(crate) fn start_lesson(&mut self) -> Vec<Effect> {
        if !self.shows_lesson() || std::mem::replace(&mut self.lessons.has_started, true) {
            return Vec::new();
        }
        let lesson = self.session.setup.lesson.clone().unwrap_or_default();
        let step = self.session.setup.step;
        let mut effects = self.fetch_lessons();
        effects.push(Effect::FetchLesson(lesson, step));
        effects
    }

    /// Zooms the timeline to the period since the current leader was elected. Lessons run so slowly
    /// that the default scale would show only the last few heartbeats.
    fn zoom_to_last_election(&mut self) {
        let (Some(frame), Some(leader)) = (&self.session.frame, self.cluster().leader()) else {
            return;
        };
        if let Some(begin) =
            self.session.history.timeline.last_elected_at(frame.region.id, leader.id)
        {
            let length = frame.now.since(begin);
            self.timeline.viewport.fit(length + length / 4, TYPICAL_WIDTH);
        }
    }

    /// Handles a message from the lesson worker.
    pub(crate) fn on_lesson_message(&mut self, message: FromLesson) -> Vec<Effect> {
        match message {
            FromLesson::Show(view) => {
                self.lessons.failure = None;
                let requested = std::mem::replace(&mut self.session.setup.step, view.step);
                if self.lessons.open.is_none() && requested >= view.steps {
                    self.session.report_invalid_parameter(
                        "step",
                        requested + 1,
                        format!("1 … {}", view.steps),
                    );
                }
                let mut effects = self.report_lesson_step(&view);
                let was_preparing = self.is_preparing_step();
                let has_moved =
                    self.lessons.open.as_ref().is_some_and(|last| last.step != view.step);
                self.lessons.open = Some(view.into());
                effects.extend(self.session.update_url().filter(|_| has_moved));
                if was_preparing && !self.is_preparing_step() {
                    self.zoom_to_last_election();
                }
                return effects;
            }
            FromLesson::Tests(tests) => return self.on_tests_loaded(tests),
            FromLesson::Line { id, result } => match result {
                Ok(actions) => return self.execute_host_actions(id, actions),
                Err(reason) => return self.reject_request(id, &reason),
            },
            FromLesson::Goal(result) => return self.on_goal_result(&result),
            FromLesson::Index(index) => self.lessons.index = Some(index),
            FromLesson::File(file) => return self.on_file_loaded(*file),
            FromLesson::Playlist(names) => return self.on_playlist_loaded(names),
            FromLesson::Refused(reason) if self.files.awaited > 0 => {
                return self.reject_file(reason);
            }
            FromLesson::Refused(reason) => {
                self.lessons.failure = Some(reason);
                // Open the list of tests, which shows why the test in the URL cannot be played.
                if self.session.setup.test.take().is_some() {
                    self.overlay = Some(Overlay::Scenarios);
                }
            }
            // This message was already forwarded to the conductor.
            FromLesson::Conductor(_) => {}
        }
        Vec::new()
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use protocol::{
        DiskKind, FromConductor,
        lesson::{Chapter, Entry, Index, LessonView, StepState, Text},
    };
    use types::{frame::RegionFrame, id::RegionId};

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
        let mut state = Model::new(Setup::from_pairs(pairs), Theme::Auto, Lang::En);
        let mut opened = || {
            let cluster = state.session.setup.cluster.clone();
            let message =
                FromConductor::Opened { cluster, resumed: false, disks: DiskKind::IndexedDb };
            state.update(Event::Conductor(Box::new(message)), 0.0)
        };
        let fetch = Effect::FetchLesson("partition".to_owned(), 2);
        assert_eq!(opened(), [Effect::FetchLessons, fetch]);
        assert_eq!(opened(), []);
    }

    #[test]
    fn unknown_step_and_region_are_reported() {
        let mut state = with_lesson_step(StepState::Reading);
        let view = open_view(&state);
        state.session.setup.step = 98;
        state.on_lesson_message(FromLesson::Show(view.clone()));
        state.on_lesson_message(FromLesson::Show(view));
        state.session.startup.is_ready = true;
        let mut frame = frame(1_000);
        frame.regions.push(RegionFrame {
            region: frame.region.clone(),
            leader: None,
            term: frame.stores[0].term,
            size: None,
            learners: Vec::new(),
            is_frozen: false,
            joint: None,
        });
        for region in [frame.region.id, RegionId::new(4)] {
            state.session.setup.options.region = Some(region);
            state.session.validate_url_region(&frame);
        }
        let named = state.session.notices.iter().map(|notice| match &notice.what {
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
        let mut state = Model::new(Setup::default(), Theme::Auto, Lang::En);
        state.lessons.index = Some(Index {
            chapters: vec![chapter("partition"), chapter("commit-rule")],
            paths: Vec::new(),
        });
        let url = state.session.setup.lesson_url(Some("commit-rule"));
        let open = state.update_lesson(LessonMsg::Open(1));
        assert_eq!(open, [Effect::Navigate(url)]);
        assert_eq!(state.update_lesson(LessonMsg::Open(2)), []);
    }

    #[test]
    fn timeline_fits_time_since_election() {
        let mut state = with_lesson_step(StepState::Preparing);
        let now = Rc::new(frame(3_001_000));
        state.session.frame = Some(now);
        let mut view = open_view(&state);
        state.on_lesson_message(FromLesson::Show(view.clone()));
        assert!(state.timeline.viewport.is_default(), "script is still running");
        view.state = StepState::Reading;
        state.on_lesson_message(FromLesson::Show(view));
        // The leader was elected three seconds ago.
        let scale = state.timeline.viewport.scale(50);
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

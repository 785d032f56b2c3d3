//! Handles messages from the lesson worker.

use std::rc::Rc;

use protocol::{
    Notice,
    lesson::{FromLesson, GoalResult, LessonView, StepState},
};

use crate::{
    Model,
    features::{
        challenges::ChallengeMsg,
        embed::HostMsg,
        lessons::{LessonMsg, course::CourseMsg},
    },
    run::notices::PageNotice,
};

impl Model {
    pub(super) fn on_lesson_message(&mut self, message: FromLesson) {
        match message {
            FromLesson::Show(view) => self.on_lesson_view(*view),
            FromLesson::Index(index) => self.request(LessonMsg::Index(index)),
            FromLesson::Tests(tests) => self.request(CourseMsg::Loaded(tests)),
            FromLesson::Line { id, result } => self.request(HostMsg::Parsed(id, result)),
            FromLesson::Progress(met_conditions) => {
                self.request(ChallengeMsg::Progress(met_conditions));
            }
            FromLesson::Goal(GoalResult::Unreadable(reason)) => {
                self.page.session.notify(PageNotice::Host(reason));
            }
            FromLesson::Goal(result) => self.request(ChallengeMsg::Observed(result)),
            FromLesson::File(file) => self.on_file_loaded(*file),
            FromLesson::Refused(reason) if self.awaits_file => self.reject_file(reason),
            FromLesson::Refused(reason) => {
                self.request(LessonMsg::Failed(reason));
                self.request(CourseMsg::Interrupted);
            }
            // The runtime has already forwarded this to the conductor.
            FromLesson::Conductor(_) => {}
        }
    }

    fn on_lesson_view(&mut self, view: LessonView) {
        let session = &mut self.page.session;
        let requested = std::mem::replace(&mut session.setup.step, view.step);
        if requested >= view.steps {
            session.report_invalid_parameter("step", requested + 1, format!("1 … {}", view.steps));
        }
        if requested != view.step {
            session.update_url();
        }
        // The lesson's text explains the failures that its script causes.
        session.notices.retain(|notice| {
            !matches!(
                notice.what,
                PageNotice::AdminFailed(..) | PageNotice::Notice(Notice::StoreStopped { .. })
            )
        });
        session.startup.is_ready = view.state != StepState::Preparing;
        self.request(LessonMsg::Show(Rc::new(view)));
    }
}

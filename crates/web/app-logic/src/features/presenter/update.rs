//! Handles navigation between headlines and chapters in the presenter view.

use protocol::{Goal, Run};

use crate::{
    Effect,
    features::{
        lessons::files::Files,
        presenter::{Presenter, PresenterMsg, headlines, presenter_step_times},
    },
    model::intent::Intent,
    session::Session,
};

impl Presenter {
    pub(crate) fn update(
        &mut self,
        msg: PresenterMsg,
        session: &mut Session,
        files: &Files,
    ) -> Vec<Intent> {
        let now = session.frame.as_ref().map(|frame| frame.now).unwrap_or_default();
        let has_chapters = !files.chapters.is_empty();
        let chapter = files.chapter;
        match msg {
            PresenterMsg::Chapter(nth) => vec![Intent::OpenChapter(nth)],
            PresenterMsg::Next | PresenterMsg::Previous
                if has_chapters && session.is_opening_run() =>
            {
                Vec::new()
            }
            PresenterMsg::Next | PresenterMsg::Previous
                if has_chapters && !session.shows_recording() =>
            {
                vec![Intent::OpenChapter(chapter)]
            }
            PresenterMsg::Enter | PresenterMsg::Leave => {
                let on = msg == PresenterMsg::Enter;
                *self = Presenter { on, until: None };
                session.overlay = None;
                Vec::new()
            }
            PresenterMsg::Previous => {
                let times = presenter_step_times(session);
                let shown = times.iter().copied().filter(|at| *at <= now).max();
                let before = times.into_iter().filter(|at| shown.is_some_and(|shown| *at < shown));
                match (before.max(), chapter.checked_sub(1)) {
                    (Some(at), _) => vec![Intent::Seek(Goal::Time(at))],
                    (None, Some(earlier)) => vec![Intent::OpenChapter(earlier)],
                    (None, None) => Vec::new(),
                }
            }
            PresenterMsg::Next if session.past.is_some() => {
                let next = presenter_step_times(session).into_iter().filter(|at| *at > now).min();
                match next {
                    Some(at) => vec![Intent::Seek(Goal::Time(at))],
                    // Without a next chapter this does nothing, so an extra key press cannot close
                    // a recording.
                    None if session.shows_recording() => {
                        vec![Intent::OpenChapter(chapter + 1)]
                    }
                    None => vec![Intent::GoLive],
                }
            }
            PresenterMsg::Next => {
                let newest = headlines(session).next();
                self.until = Some(newest.map_or(0, |line| line.number));
                vec![Intent::Run(Run::Play)]
            }
        }
    }

    /// Pauses virtual time once a new headline event appears after the presenter has pressed
    /// *Next*.
    pub(crate) fn pause_at_new_headline(&mut self, session: &mut Session) -> Vec<Effect> {
        let newest = headlines(session).next().map(|line| line.number);
        match self.until {
            Some(until) if newest.is_some_and(|newest| newest > until) => {
                self.until = None;
                session.run(Run::Pause)
            }
            _ => Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use frames::action::Action;
    use protocol::ToConductor;
    use types::{id::StoreId, time::VirtualTime};

    use super::*;
    use crate::{
        Event, Model, Msg,
        commands::{
            shortcuts::{Focus, KeyPress, msg_for_key},
            tests::open_page,
        },
        features::playback::TimeMsg,
        fixtures::frame,
    };

    fn press_key(key: &str, model: &Model) -> Option<Msg> {
        let press = KeyPress {
            key: key.to_owned(),
            modified: false,
            alt: false,
            held: false,
            focus: Focus::Page,
        };
        msg_for_key(&press, model)
    }

    /// A page in the presenter view, after a store was crashed and restarted.
    fn page_in_presenter_view() -> Model {
        let mut model = open_page(frame(9_000));
        let store = StoreId::new(1);
        for (at, action) in [(2_000, Action::Crash { store }), (5_000, Action::Start { store })] {
            model.session.history.feed.record_action(VirtualTime::new(at), &action, &[]);
        }
        model.update(Event::Msg(PresenterMsg::Enter.into()), 0.0);
        model
    }

    #[test]
    fn page_up_seeks_to_previous_headline() {
        let mut model = page_in_presenter_view();
        assert_eq!(press_key("PageUp", &model), Some(Msg::Presenter(PresenterMsg::Previous)));
        assert_eq!(headlines(&model.session).next().map(|line| line.at.get()), Some(5_000));
        model.update(Event::Msg(PresenterMsg::Previous.into()), 0.0);
        assert!(model.session.past.is_some());
    }

    #[test]
    fn next_button_plays_until_new_headline() {
        let mut model = page_in_presenter_view();
        let sent = model.update(Event::Msg(PresenterMsg::Next.into()), 0.0);
        assert_eq!(sent, [Effect::send(ToConductor::Run(Run::Play))]);
        assert_eq!(model.presenter.pause_at_new_headline(&mut model.session), []);
        let crash = Action::Crash { store: StoreId::new(2) };
        model.session.history.feed.record_action(VirtualTime::new(9_500), &crash, &[]);
        let sent = model.presenter.pause_at_new_headline(&mut model.session);
        assert_eq!(sent, [Effect::send(ToConductor::Run(Run::Pause))]);
        assert_eq!(model.presenter.pause_at_new_headline(&mut model.session), []);
    }

    #[test]
    fn presenter_keys_apply_only_in_presenter_view() {
        let mut model = page_in_presenter_view();
        assert_eq!(press_key("b", &model), Some(Msg::Time(TimeMsg::PlayOrPause)));
        model.update(Event::Msg(PresenterMsg::Leave.into()), 0.0);
        assert_eq!(press_key("b", &model), None);
        assert_eq!(press_key("f", &model), Some(Msg::Presenter(PresenterMsg::Enter)));
    }
}

//! Handles navigation between headlines and chapters in the presenter view.

use protocol::{Goal, Run};

use crate::{
    Effect, Model,
    features::presenter::{Present, Presenter},
};

impl Model {
    pub(crate) fn update_presenter(&mut self, msg: Present) -> Vec<Effect> {
        if msg != Present::Leave {
            self.findings.why = None;
        }
        let now = self.session.frame.as_ref().map(|frame| frame.now);
        let now = now.unwrap_or_default();
        let (has_chapters, chapter) = (!self.files.chapters.is_empty(), self.files.chapter);
        match msg {
            Present::Chapter(nth) => self.open_chapter(nth),
            Present::Next | Present::Previous if has_chapters && self.session.is_opening_run() => {
                Vec::new()
            }
            Present::Next | Present::Previous
                if has_chapters && !self.session.shows_recording() =>
            {
                self.open_chapter(chapter)
            }
            Present::Enter | Present::Leave => {
                let on = msg == Present::Enter;
                self.presenter = Presenter { on, until: None };
                self.overlay = None;
                Vec::new()
            }
            Present::Previous => {
                let shown = self.presenter_step_times().filter(|at| *at <= now).max();
                let before = self.presenter_step_times();
                let before = before.filter(|at| shown.is_some_and(|shown| *at < shown));
                match (before.max(), chapter.checked_sub(1)) {
                    (Some(at), _) => self.go_to(Goal::Time(at)),
                    (None, Some(earlier)) => self.open_chapter(earlier),
                    (None, None) => Vec::new(),
                }
            }
            Present::Next if self.session.past.is_some() => {
                let next = self.presenter_step_times().filter(|at| *at > now).min();
                match next {
                    Some(at) => self.go_to(Goal::Time(at)),
                    // Without a next chapter this does nothing, so an extra key press cannot close
                    // a recording.
                    None if self.session.shows_recording() => self.open_chapter(chapter + 1),
                    None => self.go_live(),
                }
            }
            Present::Next => {
                let newest = self.headlines().next();
                self.presenter.until = Some(newest.map_or(0, |line| line.number));
                self.session.run(Run::Play)
            }
        }
    }

    /// Pauses virtual time once a new headline event appears after the presenter has pressed
    /// *Next*.
    pub(crate) fn pause_at_new_headline(&mut self) -> Vec<Effect> {
        let newest = self.headlines().next().map(|line| line.number);
        match self.presenter.until {
            Some(until) if newest.is_some_and(|newest| newest > until) => {
                self.presenter.until = None;
                self.session.run(Run::Pause)
            }
            _ => Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::ToConductor;
    use types::{action::Action, id::StoreId, time::VirtualTime};

    use super::*;
    use crate::{
        Msg,
        commands::{
            shortcuts::{Focus, KeyPress, msg_for_key},
            tests::open_page,
        },
        features::playback::TimeMsg,
        fixtures::frame,
    };

    fn press_key(key: &str, state: &Model) -> Option<Msg> {
        let press = KeyPress {
            key: key.to_owned(),
            modified: false,
            alt: false,
            held: false,
            focus: Focus::Page,
        };
        msg_for_key(&press, state)
    }

    /// A page in the presenter view, after a store was crashed and restarted.
    fn page_in_presenter_view() -> Model {
        let mut state = open_page(frame(9_000));
        let store = StoreId::new(1);
        for (at, action) in [(2_000, Action::Crash { store }), (5_000, Action::Start { store })] {
            state.session.history.feed.record_action(VirtualTime::new(at), &action, &[]);
        }
        state.update_presenter(Present::Enter);
        state
    }

    #[test]
    fn page_up_seeks_to_previous_headline() {
        let mut state = page_in_presenter_view();
        assert_eq!(press_key("PageUp", &state), Some(Msg::Presenter(Present::Previous)));
        assert_eq!(state.headlines().next().map(|line| line.at.get()), Some(5_000));
        state.update_presenter(Present::Previous);
        assert!(state.session.past.is_some());
    }

    #[test]
    fn next_button_plays_until_new_headline() {
        let mut state = page_in_presenter_view();
        let sent = state.update_presenter(Present::Next);
        assert_eq!(sent, [Effect::send(ToConductor::Run(Run::Play))]);
        assert_eq!(state.pause_at_new_headline(), []);
        let crash = Action::Crash { store: StoreId::new(2) };
        state.session.history.feed.record_action(VirtualTime::new(9_500), &crash, &[]);
        let sent = state.pause_at_new_headline();
        assert_eq!(sent, [Effect::send(ToConductor::Run(Run::Pause))]);
        assert_eq!(state.pause_at_new_headline(), []);
    }

    #[test]
    fn presenter_keys_apply_only_in_presenter_view() {
        let mut state = page_in_presenter_view();
        assert_eq!(press_key("b", &state), Some(Msg::Time(TimeMsg::PlayOrPause)));
        state.update_presenter(Present::Leave);
        assert_eq!(press_key("b", &state), None);
        assert_eq!(press_key("f", &state), Some(Msg::Presenter(Present::Enter)));
    }
}

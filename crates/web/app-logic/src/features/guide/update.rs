//! Closes the welcome card after the user's first action.

use crate::{
    Effect, Model, Msg, Overlay,
    features::{inspector::StoreMsg, search::SearchMsg},
    model::{layer::Layer, page::PageMsg},
};

impl Model {
    /// Closes the welcome card if `msg` is the user's first action.
    pub(crate) fn dismiss_welcome(&mut self, msg: &Msg) -> Option<Effect> {
        if !self.welcome || self.session.setup.embed || !self.should_dismiss_welcome(msg) {
            return None;
        }
        self.welcome = false;
        Some(Effect::DismissWelcome)
    }

    /// Whether `msg` should dismiss the welcome card. Changes of speed and appearance do not.
    fn should_dismiss_welcome(&self, msg: &Msg) -> bool {
        match msg {
            Msg::Close => self.top_layer() == Some(Layer::Welcome),
            Msg::Open(overlay) => !matches!(
                overlay,
                Overlay::ClusterMenu | Overlay::Search | Overlay::Settings | Overlay::Shortcuts
            ),
            Msg::Time(_) => false,
            Msg::Store(msg) => !matches!(msg, StoreMsg::Select(None)),
            Msg::Network(_) => true,
            Msg::Page(msg) => matches!(msg, PageMsg::ShowVerdict(_) | PageMsg::ToggleVerdict(_)),
            Msg::Search(msg) => !matches!(msg, SearchMsg::Type(_)),
            _ => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use types::{
        frame::{Frame, ProcessStatus},
        id::StoreId,
    };

    use super::*;
    use crate::{
        Event,
        commands::{self, tests::open_page},
        features::{guide::FirstStep, playback::TimeMsg},
        fixtures::frame,
    };

    const S1: StoreId = StoreId::new(1);

    fn first_visit_page(frame: Frame) -> Model {
        let mut state = open_page(frame);
        state.welcome = true;
        state
    }

    fn dispatch(state: &mut Model, msg: Msg) -> Vec<Effect> {
        state.update(Event::Msg(msg), 0.0)
    }

    #[test]
    fn welcome_card_suggests_available_action() {
        assert_eq!(first_visit_page(frame(1_000)).suggested_first_step(), FirstStep::Crash(S1));
        let mut paused = frame(1_000);
        paused.pace.running = false;
        assert_eq!(first_visit_page(paused).suggested_first_step(), FirstStep::Play);
        let mut lost = frame(1_000);
        for store in &mut lost.stores[..3] {
            store.status = ProcessStatus::Crashed;
        }
        assert_eq!(first_visit_page(lost).suggested_first_step(), FirstStep::Restart(S1));
    }

    #[test]
    fn welcome_card_closes_only_on_action_or_escape() {
        for msg in [Msg::Run(commands::CRASH.on(S1)), Msg::Close] {
            let mut state = first_visit_page(frame(1_000));
            assert!(dispatch(&mut state, msg.clone()).contains(&Effect::DismissWelcome));
            assert!(!state.shows_welcome(), "{msg:?}");
        }
        let mut state = first_visit_page(frame(1_000));
        for msg in [
            Msg::Time(TimeMsg::PlayOrPause),
            Msg::Time(TimeMsg::Speed(100)),
            Msg::Store(StoreMsg::Select(None)),
            Msg::Open(Overlay::Settings),
            Msg::Page(PageMsg::NextTheme),
            Msg::Close,
        ] {
            dispatch(&mut state, msg.clone());
            assert!(state.shows_welcome(), "{msg:?}");
        }
    }
}

//! The captions of an embedded figure's stages.

use crate::{Page, run::Player};

/// The captions of a figure's stages, and the position among them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StagesView {
    pub captions: Vec<StageCaption>,
    /// The index of the caption that describes the displayed moment.
    pub current: usize,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StageCaption {
    pub label: Option<String>,
    pub text: String,
}

impl StagesView {
    /// Returns `None` if no stage describes the displayed moment.
    #[must_use]
    pub fn new(page: &Page) -> Option<Self> {
        let has_steps = page.session.player().is_some_and(Player::has_steps);
        let stages = page.session.figure_stages().filter(|_| !has_steps)?;
        let current = stages.index_at(page.session.frame()?.now)?;
        let captions = stages
            .all
            .iter()
            .map(|stage| StageCaption {
                label: stage.label.clone(),
                text: page.appearance.text(&stage.caption).to_owned(),
            })
            .collect();
        Some(Self { captions, current })
    }
}

#[cfg(test)]
mod tests {
    use frames::action::Action;
    use protocol::{FromConductor, Goal, ToConductor, scenario::ScenarioScript};
    use types::{id::StoreId, time::VirtualTime};

    use super::*;
    use crate::{
        Event, Model, Msg,
        features::playback::PlayerMsg,
        fixtures::frame,
        testing::{
            dispatch, finish_seek, page_at_url, receive_frame, receive_opened, sent, sent_seek,
            shown_time,
        },
    };

    const FIGURE: &str = "before = []\nstages = [{ caption = 'one' }, \
        { caption = 'two', script = ['run 1 ms'] }, { caption = 'three', script = ['run 1 ms'] }]";

    /// A paused figure that has reached its stages at `times`, and shows the time `now`.
    fn figure(times: &[u64], now: u64) -> Model {
        let mut paused = frame(now);
        paused.pace.running = false;
        let mut model = page_at_url("embed=1");
        model.session.startup.script = ScenarioScript::parse(FIGURE);
        receive_opened(&mut model);
        receive_frame(&mut model, paused);
        let reached = times.iter().map(|at| FromConductor::StageReached(VirtualTime::new(*at)));
        for message in reached.chain([FromConductor::Scripted(Ok(false))]) {
            model.update(Event::Conductor(Box::new(message)), 0.0);
        }
        model
    }

    /// The time to which `msg` seeks.
    fn seek(mut model: Model, msg: PlayerMsg) -> Option<u64> {
        match sent_seek(&dispatch(&mut model, msg))?.goal {
            Goal::Time(at) => Some(at.get()),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn caption_is_that_of_the_current_or_next_stage() {
        let current = |times, now| StagesView::new(&figure(times, now)).map(|view| view.current);
        assert_eq!(current(&[10], 5), None);
        assert_eq!(current(&[10], 10), Some(0));
        assert_eq!(current(&[10], 11), Some(1));
        assert_eq!(current(&[10, 20, 30], 20), Some(1));
        assert_eq!(current(&[10, 20, 30], 31), None);
    }

    #[test]
    fn back_and_next_seek_to_reached_stages() {
        assert_eq!(seek(figure(&[10, 20, 30], 20), PlayerMsg::Back), Some(10));
        assert_eq!(seek(figure(&[10, 20, 30], 20), PlayerMsg::Next), Some(30));
        assert_eq!(dispatch(&mut figure(&[10], 10), PlayerMsg::Back), []);
        assert_eq!(dispatch(&mut figure(&[10, 20, 30], 30), PlayerMsg::Next), []);
    }

    #[test]
    fn next_runs_the_script_to_a_new_stage() {
        assert_eq!(
            sent(&dispatch(&mut figure(&[10], 10), PlayerMsg::Next)),
            [ToConductor::SkipToStage]
        );
    }

    #[test]
    fn play_replays_reached_stages_and_starts_over_at_the_end() {
        let period = |times, now| {
            let mut model = figure(times, now);
            let effects = dispatch(&mut model, PlayerMsg::PlayOrPause);
            sent_seek(&effects)?;
            finish_seek(&mut model, effects);
            let start = shown_time(&model);
            let effects = model.update(Event::AdvancePlayback, 100.0);
            finish_seek(&mut model, effects);
            assert!(!model.session.is_playing());
            Some(start..shown_time(&model))
        };
        assert_eq!(period(&[10, 20], 10), Some(10..20));
        assert_eq!(period(&[10, 20], 20), None);
        assert_eq!(period(&[10, 20, 30], 30), Some(10..20));
    }

    #[test]
    fn action_of_the_reader_ends_the_stages() {
        let mut model = figure(&[10], 10);
        dispatch(&mut model, Msg::Act(Action::Crash { store: StoreId::new(1) }));
        assert_eq!(StagesView::new(&model), None);
    }
}

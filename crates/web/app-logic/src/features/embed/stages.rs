//! Moves a figure from stage to stage. The live cluster runs each stage once, and stages that it
//! has already reached are replayed.

use protocol::{Goal, ToConductor};

use crate::{Effect, Model, model::intent::Intent, session::Session};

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
    pub fn new(model: &Model) -> Option<Self> {
        let stages = model.session.figure_stages()?;
        let current = stages.index_at(model.session.frame.as_ref()?.now)?;
        let captions = stages
            .all
            .iter()
            .map(|stage| StageCaption {
                label: stage.label.clone(),
                text: model.appearance.text(&stage.caption).to_owned(),
            })
            .collect();
        Some(Self { captions, current })
    }
}

/// Shows the previous stage.
pub(crate) fn go_back(session: &Session) -> Option<Vec<Intent>> {
    let time = session.figure_stages()?.time_before(session.frame.as_ref()?.now)?;
    Some(stop_replay_and(session, Intent::Seek(Goal::Time(time))))
}

/// Shows the next stage at once.
pub(crate) fn go_forward(session: &mut Session) -> Option<Vec<Intent>> {
    let now = session.frame.as_ref()?.now;
    let stages = session.figure_stages().filter(|stages| stages.has_stage_after(now))?;
    if let Some(time) = stages.time_after(now) {
        return Some(stop_replay_and(session, Intent::Seek(Goal::Time(time))));
    }
    if let Some(past) = &mut session.past {
        past.resumes = false;
    }
    Some(vec![Intent::GoLive, Intent::Effect(Effect::send(ToConductor::SkipToStage))])
}

/// Replays the run up to the next stage, starting over after the last one. Returns `None` if *Play*
/// has its usual effect, because the live cluster has yet to reach the next stage.
pub(crate) fn replay(session: &Session) -> Option<Intent> {
    if session.is_running() || session.shows_recording() {
        return None;
    }
    let frame = session.frame.as_ref()?;
    let stages = session.figure_stages()?;
    let start =
        if stages.has_stage_after(frame.now) { frame.now } else { *stages.times.first()? };
    Some(Intent::ReplaySlowly { region: frame.region.id, start, end: stages.time_after(start)? })
}

fn stop_replay_and(session: &Session, intent: Intent) -> Vec<Intent> {
    let stop = session.is_playing_recording().then_some(Intent::TogglePlayback);
    stop.into_iter().chain([intent]).collect()
}

#[cfg(test)]
mod tests {
    use frames::action::Action;
    use protocol::{FromConductor, scenario::ScenarioScript};
    use types::{id::StoreId, time::VirtualTime};

    use super::*;
    use crate::{Event, commands::tests::open_page, fixtures::frame};

    const FIGURE: &str = "before = []\nstages = [{ caption = 'one' }, \
        { caption = 'two', script = ['run 1 ms'] }, { caption = 'three', script = ['run 1 ms'] }]";

    /// A paused figure that has reached its stages at `times`, and shows the time `now`.
    fn figure(times: &[u64], now: u64) -> Model {
        let mut paused = frame(now);
        paused.pace.running = false;
        let mut model = open_page(paused);
        model.session.setup.embed = true;
        model.session.startup.script = ScenarioScript::parse(FIGURE);
        model.host.start_embed(&mut model.session, &model.reload);
        let reached = times.iter().map(|at| FromConductor::StageReached(VirtualTime::new(*at)));
        for message in reached.chain([FromConductor::Scripted(Ok(false))]) {
            model.update(Event::Conductor(Box::new(message)), 0.0);
        }
        model
    }

    fn seek(at: u64) -> Vec<Intent> {
        vec![Intent::Seek(Goal::Time(VirtualTime::new(at)))]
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
        let mut model = figure(&[10, 20, 30], 20);
        assert_eq!(go_back(&model.session), Some(seek(10)));
        assert_eq!(go_forward(&mut model.session), Some(seek(30)));
        assert_eq!(go_back(&figure(&[10], 10).session), None);
        assert_eq!(go_forward(&mut figure(&[10, 20, 30], 30).session), None);
    }

    #[test]
    fn next_runs_the_script_to_a_new_stage() {
        let skip = Intent::Effect(Effect::send(ToConductor::SkipToStage));
        assert_eq!(go_forward(&mut figure(&[10], 10).session), Some(vec![Intent::GoLive, skip]));
    }

    #[test]
    fn play_replays_reached_stages_and_starts_over_at_the_end() {
        let period = |times, now| match replay(&figure(times, now).session)? {
            Intent::ReplaySlowly { start, end, .. } => Some(start.get()..end.get()),
            other => panic!("{other:?}"),
        };
        assert_eq!(period(&[10, 20], 10), Some(10..20));
        assert_eq!(period(&[10, 20], 20), None);
        assert_eq!(period(&[10, 20, 30], 30), Some(10..20));
    }

    #[test]
    fn action_of_the_reader_ends_the_stages() {
        let mut model = figure(&[10], 10);
        model.session.record_action(&Action::Crash { store: StoreId::new(1) });
        assert_eq!(StagesView::new(&model), None);
    }
}

//! The panel that lists the steps of a generated run.

use lab::Story;
use lab_protocol::view::{self, Panel, Step, Text};
use trace::Code;

use super::new_step;
use crate::state::ShownRun;

/// Builds the panel. `label` names the run in the text that the user can copy.
pub(super) fn story_panel(shown: &ShownRun, story: &Story, label: Option<Text>) -> Panel {
    let is_past = |(us, _): &(u64, _)| Some(*us) <= shown.stage_us;
    let current = story.steps().take_while(is_past).count().checked_sub(1);
    let steps = story.steps().enumerate().map(|(nth, (us, title))| Step {
        is_selected: Some(nth) == current,
        ..new_step(title.into(), Some(us), None)
    });
    let mut text = Vec::from_iter(label);
    text.push(story.title().into());
    text.extend(story.lines().map(Text::from));
    if let Some(cause) = &shown.cause {
        text.push(cause.title().into());
        text.extend(cause.code().and_then(Code::known_place).map(Text::from));
    }
    text.extend(shown.result.as_ref().and_then(|run| run.reason.clone()).map(Text::from));
    Panel::Story(view::Story { title: story.title().into(), steps: steps.collect(), text })
}

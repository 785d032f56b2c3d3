//! Divides a run into the stages of a figure.

use cluster::replay::{Goal, Playback};
use mutants::RULE_REGISTRIES;
use protocol::{FigureDraft, ReplayError, shared_figure::MAX_STAGES};

use super::{no_position_error, seek};

/// A stage ends just before the next action, so it shows the result that the author waited for.
pub(super) fn draft(playback: &mut Playback) -> Result<FigureDraft, ReplayError> {
    let recording = playback.recording_up_to_position().ok_or_else(no_position_error)?;
    let link = recording.encode_link();
    let mut excerpt = Playback::new(recording, RULE_REGISTRIES);
    let (begin, end) = excerpt.span();
    let actions = excerpt.actions();

    let mut times: Vec<_> =
        actions.iter().filter(|action| action.at > begin).map(|action| action.at.prev()).collect();
    if times.is_empty() {
        times.push(begin);
    }
    times.push(end);
    times.dedup();

    let mut frames = Vec::new();
    for at in &times[times.len().saturating_sub(MAX_STAGES)..] {
        seek(&mut excerpt, Goal::Time(*at))?;
        frames.extend(excerpt.frame(None));
    }
    Ok(FigureDraft { link, frames, actions })
}

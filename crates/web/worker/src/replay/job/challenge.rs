//! The jobs of a challenge. They use the submission checker, so that the page agrees with it.

use cluster::{
    ExternalInput, Recording, Segment,
    replay::{self, Goal, Playback},
};
use mutants::RULE_REGISTRIES;
use protocol::{ReplayError, challenge::Judgment, submissions::Task};
use scenario::challenge::CorrectReplay;
use submissions::PreparedChallenge;

use super::{no_position_error, prepare_error, seek, unreadable};

pub(super) fn judge(playback: &Playback, task: &Task) -> Result<Judgment, ReplayError> {
    let segment = last_segment(&playback.encode_recording())?;
    let challenge = open(task)?;
    let played =
        challenge.check_run(&segment, &|| false).map_err(|_| ReplayError::OtherChallenge)?;
    Ok(played.into())
}

pub(super) fn replay_without_bug(
    recording: &[u8],
    task: &Task,
) -> Result<CorrectReplay, ReplayError> {
    let segment = last_segment(recording)?;
    let challenge = open(task)?;
    challenge.moves(&segment, segment.end.now).replay_without_bug().map_err(prepare_error)
}

/// Returns the run up to its last action, without that action.
pub(super) fn undo(playback: &Playback) -> Result<Recording, ReplayError> {
    let mut segment = last_segment(&playback.encode_recording())?;
    while let Some(recorded) = segment.inputs.pop() {
        segment.end.seq = recorded.at.seq;
        segment.end.now = recorded.at.now;
        if matches!(recorded.input, ExternalInput::Act(_)) {
            break;
        }
    }
    // Only a replay has the run's hash at the new end.
    let mut shorter = Playback::new(Recording { segments: vec![segment] }, RULE_REGISTRIES);
    seek(&mut shorter, Goal::End)?;
    shorter.recording_up_to_position().ok_or_else(no_position_error)
}

fn open(task: &Task) -> Result<PreparedChallenge, ReplayError> {
    PreparedChallenge::open(task).map_err(|error| ReplayError::Challenge(error.reason()))
}

fn last_segment(recording: &[u8]) -> Result<Segment, ReplayError> {
    let mut recording = replay::decode_link(recording, RULE_REGISTRIES).map_err(unreadable)?;
    recording.segments.pop().ok_or_else(no_position_error)
}

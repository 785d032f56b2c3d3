//! Challenges: exercises in which Raft lacks one rule, and the user wins by causing a violation.

mod view;

use protocol::{
    OtherRun, ReplayJob, Run,
    lesson::{Challenge, CorrectRun},
};
use types::time::US_PER_MS;

pub use self::view::{ChallengeState, ChallengeView, Milestone};
use crate::{
    Effect, Model,
    model::{navigation::toggle_playback, runs::open_run},
    session::{Session, requests::Purpose, setup::Setup, speed::Speed},
};

/// The real time that the replay of a long attempt should take, in milliseconds.
const REPLAY_MS: u64 = 15_000;
/// The range of the replay's speed, in thousandths of real time.
const MIN_REPLAY_SPEED: u32 = 100;
const MAX_REPLAY_SPEED: u32 = 10_000;

/// The user's attempt at the open challenge.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Attempt {
    /// The number of hints that the user has asked for.
    pub(crate) hints: usize,
    /// The 0-based positions of the goal's conditions that hold in the live run.
    pub(crate) met_conditions: Vec<usize>,
    /// The outcome of the most recently opened run, if that is a replay without the bug.
    pub(crate) correct_run: Option<Box<CorrectRun>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChallengeMsg {
    /// Reveals the next hint.
    Hint,
    /// Replays the user's moves on correct Raft.
    Replay,
}

impl Attempt {
    pub(crate) fn update(&mut self, msg: ChallengeMsg, session: &mut Session) -> Vec<Effect> {
        match msg {
            ChallengeMsg::Hint => {
                self.hints += 1;
                Vec::new()
            }
            ChallengeMsg::Replay if session.shows_recording() => Vec::new(),
            ChallengeMsg::Replay => {
                vec![session.request_job(Purpose::Moves, ReplayJob::Share { is_live: true })]
            }
        }
    }
}

/// The challenge that the live cluster runs, if any.
#[must_use]
pub fn open_challenge(session: &Session) -> Option<&Challenge> {
    let file = session.startup.file.as_ref()?;
    // The texts describe the file's goal, which the URL can replace.
    file.challenge.as_ref().filter(|_| session.setup.options.goal == file.goal)
}

/// Whether the page shows the panel of a challenge. An embed shows it as a plain exercise.
#[must_use]
pub fn shows_challenge(model: &Model) -> bool {
    open_challenge(&model.session).is_some() && !model.session.setup.embed && !model.presenter.on
}

/// The URL of the built-in challenge `id`.
#[must_use]
pub fn challenge_url(setup: &Setup, id: &str) -> String {
    setup.without_exercise().exercise_url(&file_address(id))
}

fn file_address(id: &str) -> String {
    format!("scenarios/challenges/{id}.toml")
}

/// Resumes a challenge after the conductor has paused it at a violation, because the goal is the
/// damage that follows.
pub(crate) fn continue_after_violation(session: &mut Session) -> Vec<Effect> {
    let is_undecided = open_challenge(session).is_some() && session.startup.is_reached.is_none();
    if is_undecided && session.is_running() { session.run(Run::Play) } else { Vec::new() }
}

/// Pauses a challenge that is decided, so that its result stays on the stage.
pub(crate) fn pause_at_goal(session: &mut Session) -> Vec<Effect> {
    let is_decided = open_challenge(session).is_some() && session.startup.is_reached.is_some();
    if is_decided { session.run(Run::Pause) } else { Vec::new() }
}

/// Opens the user's moves, which `recording` holds, as a run without the bug.
pub(crate) fn on_moves_recorded(model: &mut Model, recording: Vec<u8>) -> Vec<Effect> {
    let goal = model.session.setup.options.goal.clone().unwrap_or_default();
    // They are about the run with the bug, and would seem to be about the replay.
    model.session.notices.clear();
    open_run(model, OtherRun::WithoutBug { recording, goal })
}

/// Plays the run that has just opened if it is a replay without the bug. The time that the user
/// spent thinking is part of it, so a longer run plays faster.
pub(crate) fn play_correct_run(model: &mut Model, real_ms: f64) -> Vec<Effect> {
    let (Some(_), Some(past)) = (&model.attempt.correct_run, &mut model.session.past) else {
        return Vec::new();
    };
    let length_ms = past.live.now.since(past.begin) / US_PER_MS;
    let speed = u32::try_from(length_ms * 1_000 / REPLAY_MS).unwrap_or(MAX_REPLAY_SPEED);
    past.speed = Some(Speed::Fixed(speed.clamp(MIN_REPLAY_SPEED, MAX_REPLAY_SPEED)));
    toggle_playback(model, real_ms)
}

#[cfg(test)]
mod tests;

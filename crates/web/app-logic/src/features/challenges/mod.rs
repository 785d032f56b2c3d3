//! Challenges: the user has a goal to reach, often on a Raft that lacks one rule.

mod view;

use protocol::{OtherRun, ReplayJob};

use crate::{
    Page,
    features::{
        playback::PlayerMsg,
        request::{Context, Request, Requests},
    },
    run::{queries::Purpose, setup::Setup},
};

pub use self::view::{ChallengeState, ChallengeView, Milestone};

/// The user's attempt at the open challenge.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Attempt {
    /// The number of hints that the user has asked for.
    hints: usize,
    /// The 0-based positions of the goal's conditions that hold in the live run.
    met_conditions: Vec<usize>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ChallengeMsg {
    /// Reveals the next hint.
    Hint,
    /// Replays the user's moves on correct Raft.
    Replay,
    /// The replay worker has returned the user's moves as a recording.
    Recorded(Vec<u8>),
    /// The conditions at these positions hold now.
    Progress(Vec<usize>),
    /// Another challenge, or none, has been opened.
    Reset,
}

impl Attempt {
    pub(crate) fn update(&mut self, msg: ChallengeMsg, context: &Context, requests: &mut Requests) {
        match msg {
            ChallengeMsg::Hint => self.hints += 1,
            ChallengeMsg::Replay if context.session.shows_recording() => {}
            ChallengeMsg::Replay => {
                requests.push(Request::Job(Purpose::Moves, ReplayJob::Share { is_live: true }));
            }
            ChallengeMsg::Recorded(recording) => {
                let goal = context.session.setup.options.goal.clone().unwrap_or_default();
                requests.push(PlayerMsg::Open(OtherRun::WithoutBug { recording, goal }));
            }
            ChallengeMsg::Progress(met_conditions) => self.met_conditions = met_conditions,
            ChallengeMsg::Reset => *self = Self::default(),
        }
    }
}

/// Whether the page shows the panel of a challenge. An embed shows the task in its caption.
pub fn shows_challenge(page: &Page) -> bool {
    page.session.is_challenge() && page.session.setup.is_sandbox() && !page.presenter.on
}

/// The URL of the built-in challenge `id`.
pub fn challenge_url(setup: &Setup, id: &str) -> String {
    setup.without_challenge().challenge_url(&file_address(id))
}

fn file_address(id: &str) -> String {
    format!("scenarios/challenges/{id}.toml")
}

#[cfg(test)]
mod tests;

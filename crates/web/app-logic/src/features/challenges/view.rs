//! What the panel of a challenge shows.

use frames::permission::Permission;
use protocol::lesson::Text;
use types::id::StoreId;

use super::{challenge_url, file_address, open_challenge};
use crate::Model;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChallengeView {
    pub title: Text,
    pub rule: Text,
    pub task: Option<Text>,
    pub explanation: Text,
    pub state: ChallengeState,
    pub milestones: Vec<Milestone>,
    /// The hints that the user has asked for.
    pub hints: Vec<Text>,
    pub hints_left: usize,
    /// The stores that get a button to start an election.
    pub candidates: Vec<StoreId>,
    /// The URL of the next built-in challenge.
    pub next_url: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChallengeState {
    Playing,
    Won,
    /// The user's moves are shown on correct Raft.
    Replaying {
        /// Whether they end without a violation and short of the goal.
        is_harmless: bool,
        skipped_moves: usize,
    },
}

/// One condition of the goal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Milestone {
    pub text: Text,
    /// Whether the condition holds in the live run, or at the end of the replay.
    pub is_met: bool,
}

impl ChallengeView {
    /// Returns `None` if no challenge is open.
    #[must_use]
    pub fn new(model: &Model) -> Option<Self> {
        let Model { session, attempt, .. } = model;
        let challenge = open_challenge(session)?;
        let file = session.startup.file.as_ref()?;
        let correct_run = attempt.correct_run.as_ref().filter(|_| session.shows_recording());
        let state = match correct_run {
            Some(run) => ChallengeState::Replaying {
                is_harmless: run.passes_checks
                    && run.met_conditions.len() < challenge.progress.len(),
                skipped_moves: run.skipped_moves,
            },
            None if session.startup.is_reached == Some(true) => ChallengeState::Won,
            None => ChallengeState::Playing,
        };
        let met_conditions = correct_run.map_or(&attempt.met_conditions, |run| &run.met_conditions);
        let milestones = challenge.progress.iter().enumerate().map(|(position, text)| Milestone {
            text: text.clone(),
            is_met: state == ChallengeState::Won || met_conditions.contains(&position),
        });
        let may_campaign = session.setup.options.allows(Permission::Campaign);
        Some(Self {
            title: file.title.clone(),
            rule: challenge.rule.clone(),
            task: file.caption.clone(),
            explanation: challenge.explanation.clone(),
            state,
            milestones: milestones.collect(),
            hints: challenge.hints.iter().take(attempt.hints).cloned().collect(),
            hints_left: challenge.hints.len().saturating_sub(attempt.hints),
            candidates: if may_campaign { model.cluster().stores() } else { Vec::new() },
            next_url: file.address.as_deref().and_then(|address| next_url(model, address)),
        })
    }
}

fn next_url(model: &Model, address: &str) -> Option<String> {
    let challenges = &model.lessons.index.as_ref()?.challenges;
    let next = challenges.iter().skip_while(|entry| file_address(&entry.id) != address).nth(1)?;
    Some(challenge_url(&model.session.setup, &next.id))
}

//! The welcome card for first-time visitors, which suggests an action based on the cluster's state.

pub(crate) mod update;

use types::id::StoreId;

use crate::{Model, session::Phase};

/// The action that the welcome card suggests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FirstStep {
    /// Wait for the stores to elect a leader.
    Wait,
    /// Start virtual time.
    Play,
    /// Crash this leader.
    Crash(StoreId),
    /// Restart this store, because the others do not form a quorum.
    Restart(StoreId),
}

impl Model {
    /// Whether the page shows the welcome card.
    #[must_use]
    pub fn shows_welcome(&self) -> bool {
        let is_usable = matches!(self.session.phase, Phase::Booting | Phase::Opening | Phase::Open);
        let is_unobstructed = self.findings.verdict.is_none()
            && self.session.past.is_none()
            && self.session.setup.lesson.is_none();
        self.welcome && is_usable && !self.session.setup.is_scenario_live() && is_unobstructed
    }

    /// The action that the welcome card should suggest in the current state.
    #[must_use]
    pub fn suggested_first_step(&self) -> FirstStep {
        let is_down = |store: &StoreId| self.cluster().is_down(*store);
        if self.session.phase == Phase::Open && !self.session.is_running() {
            return FirstStep::Play;
        }
        if !self.cluster().has_quorum(&self.cluster().stores())
            && let Some(store) = self.cluster().voting_stores().into_iter().find(is_down)
        {
            return FirstStep::Restart(store);
        }
        match self.cluster().leader() {
            Some(leader) => FirstStep::Crash(leader.id),
            None => FirstStep::Wait,
        }
    }
}

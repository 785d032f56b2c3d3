//! Holds back a membership change or a leadership transfer until the peers that it relies on are
//! known to be [usable](super::usable).
//!
//! The leader appends a probe entry. Each peer then either persists it or soon counts as down, so a
//! request is held for at most a few election timeouts.

use serde::Serialize;
use types::{
    admin::{AdminError, AdminReply, AdminState},
    event::EventId,
    id::{PeerId, StoreId},
    raft::{ConfChange, LogIndex, SingleChange},
    scheduler::OperatorStep,
    store::{PeerMeta, Proposal},
};

use super::{Peer, PeerContext, usable::Usability};

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(super) enum GuardedStep {
    /// Multiple steps require joint consensus.
    Change { steps: Vec<OperatorStep>, jointly: bool },
    /// A transfer blocks writes, so the scheduler must not try one that cannot succeed.
    Transfer { to: PeerMeta },
}

#[derive(Debug, Clone, Serialize)]
pub(super) struct HeldStep {
    step: GuardedStep,
    /// The event that delivered the user's request, or `None` for a scheduler's step.
    request: Option<EventId>,
    /// The leader's last index when the step arrived.
    tested_after: LogIndex,
    conf_ver: u64,
}

/// The result of an attempt to start a guarded step.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum StepAttempt {
    Started,
    Held,
}

impl Peer {
    /// Starts `step`, or holds it. If a user's step fails later, the leader sends another reply.
    pub(super) fn start_guarded_step(
        &mut self,
        step: GuardedStep,
        request: Option<EventId>,
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), AdminError> {
        if request.is_none() {
            // The scheduler repeats its current step, which replaces any earlier one.
            self.held_steps.retain(|held| held.request.is_some() || held.step == step);
            let is_held = self.held_steps.iter().any(|held| held.request.is_none());
            if is_held || self.raft.has_pending_conf_change() {
                return Ok(());
            }
        }
        self.observe_members(ctx.ticks);
        let conf_ver = self.region.epoch.conf_ver;
        let tested_after = self.raft.log().last_index();
        let held = HeldStep { step, request, tested_after, conf_ver };
        if self.attempt_step(&held, ctx)? == StepAttempt::Held {
            self.propose_internal(&Proposal::Probe)?;
            self.held_steps.push(held);
        }
        Ok(())
    }

    pub(super) fn retry_held_steps(&mut self, ctx: &mut PeerContext<'_>) {
        for held in std::mem::take(&mut self.held_steps) {
            match (self.attempt_step(&held, ctx), held.request) {
                (Ok(StepAttempt::Held), _) => self.held_steps.push(held),
                (Err(error), Some(request)) => {
                    let state = AdminState::Failed(error);
                    ctx.output.admin_replies.push(AdminReply { request, state });
                }
                (Ok(StepAttempt::Started), _) | (Err(_), None) => {}
            }
        }
    }

    fn attempt_step(
        &mut self,
        held: &HeldStep,
        ctx: &mut PeerContext<'_>,
    ) -> Result<StepAttempt, AdminError> {
        self.check_leader()?;
        if held.conf_ver != self.region.epoch.conf_ver {
            return Err(AdminError::RegionChanged);
        }
        let to = match &held.step {
            GuardedStep::Change { steps, jointly } => {
                return self.attempt_change(steps, *jointly, held.tested_after, ctx);
            }
            GuardedStep::Transfer { to } => *to,
        };
        if !self.raft.conf_state().is_voter(to.id) {
            return Err(AdminError::NotVoter);
        }
        match self.usability(to.id, held.tested_after, ctx) {
            Usability::Usable => self.transfer_leader(to.id).map(|()| StepAttempt::Started),
            Usability::Unknown => Ok(StepAttempt::Held),
            Usability::Unusable => Err(AdminError::PeerDown(to.store)),
        }
    }

    /// Why [`Peer::quorum_after`] has found `steps` unsafe.
    pub(super) fn unsafe_change_error(
        &self,
        steps: &[OperatorStep],
        change: &ConfChange,
        ctx: &PeerContext<'_>,
    ) -> AdminError {
        let added: Vec<StoreId> = steps
            .iter()
            .filter_map(|step| match step {
                OperatorStep::AddPeer { peer } => Some(peer.store),
                _ => None,
            })
            .collect();
        let kept = self.known_voters_after(change);
        let up = kept.iter().filter(|peer| !self.is_down(**peer, ctx)).count();
        let needs_new_peers = up + added.len() >= raft::quorum::majority(kept.len() + added.len());
        match added.first() {
            Some(store) if needs_new_peers => AdminError::EmptyVoter(*store),
            _ => AdminError::UnsafeChange,
        }
    }

    /// The voters after `change`, without the peers that it adds.
    fn known_voters_after(&self, change: &ConfChange) -> Vec<PeerId> {
        let members = self.raft.conf_state();
        let mut voters = members.voters.clone();
        for change in &change.changes {
            voters.retain(|voter| *voter != change.peer());
            if let SingleChange::AddVoter(peer) = *change
                && members.contains(peer)
            {
                voters.push(peer);
            }
        }
        voters
    }

    /// Whether a quorum of the voters would be usable after `change` (TiKV: `check_conf_change`).
    /// Otherwise the change could commit, for example with the vote of the peer that it removes,
    /// and leave a region that cannot commit anything else.
    ///
    /// Peers that `change` adds are not counted. They cannot have persisted anything yet, and
    /// counting them as unusable would prevent a user from replacing a failed peer. The scheduler
    /// adds learners instead; see [`Self::run_scheduler_step`].
    pub(super) fn quorum_after(
        &self,
        change: &ConfChange,
        tested_after: LogIndex,
        ctx: &PeerContext<'_>,
    ) -> Usability {
        let members = self.raft.conf_state();
        let voters = self.known_voters_after(change);
        let count = |wanted: Usability| {
            voters.iter().filter(|id| self.usability(**id, tested_after, ctx) == wanted).count()
        };
        let quorum = raft::quorum::majority(voters.len());
        let usable = count(Usability::Usable);
        // A joint change can replace every voter with a new peer.
        if voters.is_empty() || usable >= quorum {
            Usability::Usable
        } else if usable + count(Usability::Unknown) < quorum {
            Usability::Unusable
        } else if voters == members.voters {
            // The change itself can commit only if this quorum is usable.
            Usability::Usable
        } else {
            Usability::Unknown
        }
    }
}

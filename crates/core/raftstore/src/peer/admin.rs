//! Administrative commands from users, and operator steps from the scheduler.

use bytes::Bytes;
use raft::{ConfChangeError, ProposeError, TransferError};
use types::{
    admin::{AdminError, AdminState, LeaderActivity},
    codec,
    event::EventId,
    id::{PeerId, StoreId},
    raft::{LogPosition, Role},
    scheduler::{OperatorStep, ToScheduler, VoterChange},
    store::{AdminCommand, PeerMeta, Proposal, Split},
};

use super::{Peer, PeerContext, guard::GuardedStep};

impl Peer {
    /// Starts an admin command. Returns [`AdminState::Pending`] if it completes asynchronously.
    pub(crate) fn handle_admin_command(
        &mut self,
        command: &AdminCommand,
        ctx: &mut PeerContext<'_>,
    ) -> Result<AdminState, AdminError> {
        match command {
            AdminCommand::Campaign => return self.campaign().map(|()| AdminState::Done),
            AdminCommand::ForgetLeader => {
                self.raft.forget_leader();
                return Ok(AdminState::Done);
            }
            AdminCommand::TransferLeader { to } => self.transfer_leader(*to),
            AdminCommand::CompactLog { keep } if ctx.options.dialect.own_compaction => {
                // 6.824: a server takes its own snapshot, whatever its role, and tells nobody.
                self.compaction_point(*keep).map(|to| self.compact_to(to))
            }
            AdminCommand::CompactLog { keep } => self.propose_compaction(*keep),
            AdminCommand::SendSnapshot { to } => self.force_snapshot(*to, ctx),
            AdminCommand::Step(step) => self.run_operator_step(step, Some(ctx.cause), ctx),
            AdminCommand::ChangeJointly(steps) => {
                self.start_conf_change(Vec::new(), steps.clone(), true, ctx)
            }
            AdminCommand::AddVoter { store } => self.add_voter(*store, ctx),
            AdminCommand::ChangeVoters { voters } => self.change_voters(voters, ctx),
            AdminCommand::Split { key, new_region, new_peers } => self.propose_split(Split {
                epoch: self.region.epoch,
                key: key.clone(),
                new_region: *new_region,
                new_peers: new_peers.clone(),
            }),
        }?;
        Ok(AdminState::Pending)
    }

    /// Starts a step that the scheduler has sent. See [`FromScheduler::Step`] for `is_automatic`.
    ///
    /// [`FromScheduler::Step`]: types::scheduler::FromScheduler::Step
    pub(crate) fn run_scheduler_step(
        &mut self,
        step: &OperatorStep,
        is_automatic: bool,
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), AdminError> {
        match *step {
            // Nothing shows yet that the leader can use a store that the scheduler chose, and an
            // unusable voter enlarges the quorum (thesis, section 4.2.1).
            OperatorStep::AddPeer { peer } if is_automatic => {
                self.run_operator_step(&OperatorStep::AddLearner { peer }, None, ctx)
            }
            OperatorStep::TransferLeader { to } => {
                self.start_guarded_step(GuardedStep::Transfer { to }, None, ctx)
            }
            OperatorStep::Split { key: None } => {
                let result = self.run_operator_step(step, None, ctx);
                // An entry that is not applied yet may add a key before the scheduler retries.
                let has_backlog = self.applied < self.raft.log().last_index();
                if result == Err(AdminError::TooFewKeys) && !has_backlog {
                    let (region, epoch) = (self.region.id, self.region.epoch);
                    ctx.output.to_scheduler.push(ToScheduler::TooFewKeys { region, epoch });
                }
                result
            }
            _ => self.run_operator_step(step, None, ctx),
        }
    }

    /// Starts one step, such as adding a peer or transferring leadership. `request` is the event
    /// that delivered the user's request, or `None` for a scheduler's step.
    fn run_operator_step(
        &mut self,
        step: &OperatorStep,
        request: Option<EventId>,
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), AdminError> {
        match step {
            OperatorStep::AddPeer { .. }
            | OperatorStep::AddLearner { .. }
            | OperatorStep::PromoteLearner { .. }
            | OperatorStep::RemovePeer { .. } => {
                let change = GuardedStep::Change { steps: vec![step.clone()], jointly: false };
                self.start_guarded_step(change, request, ctx)
            }
            OperatorStep::TransferLeader { to } => self.transfer_leader(to.id),
            // The store starts a merge, because it involves two peers.
            OperatorStep::Merge { .. } => Err(AdminError::Unsupported),
            OperatorStep::Split { key: Some(key) } => self.request_split(key.clone(), ctx),
            OperatorStep::Split { key: None } => {
                self.check_leader()?;
                let middle = self
                    .data
                    .find_split_key(self.data.bytes() / 2)
                    .ok_or(AdminError::TooFewKeys)?;
                self.request_split(middle, ctx)
            }
        }
    }

    pub(super) fn check_leader(&self) -> Result<(), AdminError> {
        match self.raft.role() {
            Role::Leader => Ok(()),
            _ => Err(AdminError::NotLeader(self.meta.store)),
        }
    }

    /// Checks that this peer is the leader and is neither merging nor in a joint configuration.
    pub(super) fn check_stable_leader(&self) -> Result<(), AdminError> {
        self.check_leader()?;
        self.check_not_merging()?;
        if self.raft.conf_state().is_joint() {
            return Err(AdminError::Busy);
        }
        Ok(())
    }

    fn campaign(&mut self) -> Result<(), AdminError> {
        if self.raft.role() == Role::Leader {
            return Err(AdminError::NoChange);
        }
        if !self.raft.conf_state().is_voter(self.meta.id) {
            return Err(AdminError::NotVoter);
        }
        self.raft.campaign();
        Ok(())
    }

    pub(super) fn transfer_leader(&mut self, to: PeerId) -> Result<(), AdminError> {
        // A transfer to the current leader cancels any pending transfer, so pass it to Raft too.
        self.raft.transfer_leader(to).map_err(|error| match error {
            TransferError::NotAVoter { .. } => AdminError::NotVoter,
            TransferError::NoLeader => AdminError::Busy,
        })?;
        if self.raft.leader() == Some(to) {
            return Err(AdminError::NoChange);
        }
        Ok(())
    }

    fn force_snapshot(&mut self, to: PeerId, ctx: &PeerContext<'_>) -> Result<(), AdminError> {
        self.check_leader()?;
        self.check_not_merging()?;
        if self.raft.transferee().is_some() {
            return Err(AdminError::Busy);
        }
        if to == self.meta.id {
            return Err(AdminError::IsLeader(self.meta.store));
        }
        let follower = self.region.peer(to).ok_or(AdminError::RegionChanged)?;
        if self.is_down(to, ctx) {
            return Err(AdminError::PeerDown(follower.store));
        }
        self.raft.force_snapshot(to);
        Ok(())
    }

    /// Asks the scheduler to allocate IDs for a split at `key`.
    pub(super) fn request_split(
        &self,
        key: Bytes,
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), AdminError> {
        self.check_stable_leader()?;
        if key <= self.region.start || !self.region.contains(&key) {
            return Err(AdminError::BadSplitKey);
        }
        ctx.output.to_scheduler.push(ToScheduler::AskSplit { region: self.region.clone(), key });
        Ok(())
    }

    pub(crate) fn propose_split(&mut self, split: Split) -> Result<(), AdminError> {
        self.check_stable_leader()?;
        if !self.can_split(&split) {
            return Err(AdminError::BadSplitKey);
        }
        // The scheduler repeats a step until it has taken effect, with new IDs each time.
        let is_same = |pending| match pending {
            Proposal::Split(other) => other.epoch == split.epoch && other.key == split.key,
            _ => false,
        };
        if self.has_pending_proposal(is_same) {
            return Ok(());
        }
        self.propose_internal(&Proposal::Split(split))
    }

    fn add_voter(&mut self, store: StoreId, ctx: &mut PeerContext<'_>) -> Result<(), AdminError> {
        self.check_stable_leader()?;
        if self.region.peer_on(store).is_some() {
            return Err(AdminError::HasPeer(store));
        }
        self.start_conf_change(vec![store], Vec::new(), false, ctx)
    }

    fn change_voters(
        &mut self,
        voters: &[StoreId],
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), AdminError> {
        self.check_stable_leader()?;
        let members = self.raft.conf_state();
        let mut steps = Vec::new();
        for &peer in &self.region.peers {
            let is_voter = members.is_voter(peer.id);
            let should_vote = voters.contains(&peer.store);
            if should_vote && !is_voter {
                steps.push(OperatorStep::PromoteLearner { peer });
            } else if is_voter && !should_vote {
                steps.push(OperatorStep::RemovePeer { peer });
            }
        }
        let mut added = voters.to_vec();
        added.retain(|store| self.region.peer_on(*store).is_none());
        self.start_conf_change(added, steps, true, ctx)
    }

    /// Proposes a membership change. If it adds peers, asks the scheduler for their IDs first.
    fn start_conf_change(
        &mut self,
        added: Vec<StoreId>,
        steps: Vec<OperatorStep>,
        jointly: bool,
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), AdminError> {
        if added.is_empty() {
            let change = GuardedStep::Change { steps, jointly };
            return self.start_guarded_step(change, Some(ctx.cause), ctx);
        }
        let change = VoterChange {
            request: ctx.cause,
            region: self.region.id,
            conf_ver: self.region.epoch.conf_ver,
            added,
            steps,
            jointly,
        };
        ctx.output.to_scheduler.push(ToScheduler::AskPeerIds(change));
        Ok(())
    }

    /// Proposes a change whose new peers were allocated consecutive IDs starting at `first`.
    pub(crate) fn propose_change_with_ids(
        &mut self,
        change: &VoterChange,
        first: PeerId,
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), AdminError> {
        if change.conf_ver != self.region.epoch.conf_ver {
            return Err(AdminError::RegionChanged);
        }
        let added = (0..).zip(&change.added).map(|(nth, &store)| OperatorStep::AddPeer {
            peer: PeerMeta { id: first.plus(nth), store },
        });
        let steps = added.chain(change.steps.iter().cloned()).collect();
        let step = GuardedStep::Change { steps, jointly: change.jointly };
        self.start_guarded_step(step, Some(change.request), ctx)
    }

    /// Proposes an internal command, such as a split or a log compaction.
    pub(super) fn propose_internal(&mut self, proposal: &Proposal) -> Result<(), AdminError> {
        self.raft
            .propose(codec::encode(proposal).into())
            .map_err(|error| self.to_admin_error(&error))?;
        self.last_internal =
            LogPosition { index: self.raft.log().last_index(), term: self.raft.term() };
        Ok(())
    }

    /// Reports when the peer becomes an idle leader, or stops being one.
    pub(crate) fn report_activity(&mut self, ctx: &mut PeerContext<'_>) {
        let idle_term = self.is_idle_leader(ctx).then(|| self.raft.term());
        if std::mem::replace(&mut self.idle_term, idle_term) != idle_term {
            ctx.output.leader_activity.push(LeaderActivity { region: self.region.id, idle_term });
        }
    }

    fn is_idle_leader(&self, ctx: &PeerContext<'_>) -> bool {
        if self.check_stable_leader().is_err() || self.is_blocked() {
            return false;
        }

        let (log, term) = (self.raft.log(), self.raft.term());
        let has_own_entry = log.term(self.applied) == Some(term);
        // Without a no-op, only a client makes the leader commit an entry of its own.
        let has_no_backlog =
            !ctx.options.dialect.no_op_on_election && self.applied == log.last_index();
        let has_proposal =
            self.last_internal.term == term && self.last_internal.index > self.applied;
        (has_own_entry || has_no_backlog)
            && !has_proposal
            && !self.raft.has_pending_conf_change()
            && self.raft.transferee().is_none()
            && self.held_steps.is_empty()
            && self.merge.is_idle()
    }

    pub(super) const fn to_admin_error(&self, error: &ProposeError) -> AdminError {
        match error {
            ProposeError::NotLeader { .. } | ProposeError::Removed => {
                AdminError::NotLeader(self.meta.store)
            }
            ProposeError::Transferring { .. }
            | ProposeError::TooMuchUncommitted { .. }
            | ProposeError::ChangePending { .. }
            | ProposeError::BadChange(ConfChangeError::StillJoint) => AdminError::Busy,
            ProposeError::BadChange(_) => AdminError::UnsafeChange,
        }
    }
}

//! Proposes client commands and membership changes to Raft.

use raft::ProposeError;
use types::{
    admin::AdminError,
    codec,
    id::PeerId,
    raft::{ConfChange, LogIndex, LogPosition, Role, SingleChange, Transition},
    scheduler::OperatorStep,
    store::{BusyReason, ChangeContext, PeerMeta, Proposal, ReadMode, ReplyError, Request},
    view::FactBody,
};

use super::{Effect, LargeCommand, Peer, PeerContext, guard::StepAttempt, usable::Usability};
use crate::{Bug, apply, refused::Refused};

/// The size in bytes above which a retried command reuses its pending log entry instead of being
/// appended again.
const LARGE_COMMAND_BYTES: usize = 4 << 10;

impl Peer {
    /// Proposes a request, or starts a read.
    ///
    /// # Errors
    ///
    /// Returns the error to send to the client. The initial checks run in TinyKV's order: leader,
    /// epoch, key.
    pub(crate) fn propose(
        &mut self,
        request: &Request,
        is_busy: bool,
        ctx: &mut PeerContext<'_>,
    ) -> Result<(), ReplyError> {
        if self.raft.role() != Role::Leader {
            return Err(self.not_leader_error(self.raft.leader()));
        }
        if self.region.epoch.version < request.epoch.version {
            self.append_no_op();
        }
        apply::check_request(&self.region, request)?;
        if !self.may_serve() {
            return Err(ReplyError::ServerIsBusy { reason: BusyReason::Merging });
        }
        if is_busy {
            return Err(ReplyError::ServerIsBusy { reason: BusyReason::DirtyData });
        }
        // A leader can confirm a read only after committing an entry in its own term. In the 6.824
        // dialect, a new leader does not append a no-op entry, so reads go through the log until it
        // has appended an entry.
        let has_own_entry = self.raft.log().last().term == self.raft.term();
        let bypasses_log = ctx.options.read_mode != ReadMode::Log && has_own_entry;
        if !request.command.is_write() && bypasses_log {
            return self.request_read_index(request);
        }
        if let Some(at) = self.find_pending_large_command(request) {
            // Replace the earlier request ID, because the client only waits for its latest attempt.
            self.pending.insert(at, request.id);
            return Ok(());
        }
        let data: bytes::Bytes = codec::encode(&Proposal::Request(request.clone())).into();
        let is_large = data.len() > LARGE_COMMAND_BYTES;
        let at = self.raft.propose(data).map_err(|error| self.to_reply_error(error))?;
        self.pending.insert(at, request.id);
        if is_large && let Some(seq) = request.session {
            self.large_commands.insert(request.id.client, LargeCommand { seq, at });
        }
        ctx.push_fact(self.region.id, FactBody::Proposed { request: request.id, at });
        Ok(())
    }

    /// If `request` retries a large command that is still pending, returns the log position of the
    /// original, so that it is not appended again. Otherwise duplicates could pile up. For example,
    /// if replication takes 2 s and the client retries every second, duplicates would accumulate
    /// without bound.
    fn find_pending_large_command(&self, request: &Request) -> Option<LogPosition> {
        let LargeCommand { seq, at } = *self.large_commands.get(&request.id.client)?;
        let is_same = request.session == Some(seq) && self.pending.contains_key(&at);
        let is_in_log = || self.raft.log().term(at.index) == Some(at.term);
        (is_same && is_in_log()).then_some(at)
    }

    /// Appends an empty entry, so that the leader can commit the entries of earlier terms.
    ///
    /// Called when a request carries a newer epoch than the leader's, which means that other stores
    /// have applied a split that this leader has not yet committed. In the 6.824 dialect, a new
    /// leader does not append a no-op entry. Without this call, the split would never commit,
    /// because every new request fails the epoch check.
    pub(super) fn append_no_op(&mut self) {
        // This fails during a leadership transfer, in which case the next leader appends the entry.
        self.raft.propose_no_op().ok();
    }

    /// Converts a Raft proposal error into a client error.
    fn to_reply_error(&self, error: ProposeError) -> ReplyError {
        match error {
            ProposeError::NotLeader { leader } => self.not_leader_error(leader),
            ProposeError::Transferring { to } => self.not_leader_error(Some(to)),
            ProposeError::Removed => self.not_leader_error(None),
            ProposeError::TooMuchUncommitted { .. }
            | ProposeError::ChangePending { .. }
            | ProposeError::BadChange(_) => {
                ReplyError::ServerIsBusy { reason: BusyReason::Uncommitted }
            }
        }
    }

    /// Returns the response to a [leader lookup](types::store::RequestKind::LeaderLookup).
    pub(crate) fn lookup_response(&self) -> ReplyError {
        match self.raft.role() {
            Role::Leader => ReplyError::EpochNotMatch { current: vec![self.region.clone()] },
            _ => self.not_leader_error(self.raft.leader()),
        }
    }

    /// A region that is frozen for a merge serves nothing, not even reads, because the target may
    /// already be accepting writes for its keys.
    pub(super) fn may_serve(&self) -> bool {
        self.merge.prepared.is_none()
    }

    pub(super) fn not_leader_error(&self, leader: Option<PeerId>) -> ReplyError {
        let leader = leader.and_then(|id| self.region.peer(id));
        ReplyError::NotLeader { region: self.region.id, leader }
    }

    /// Proposes a membership change that arrived after entry `tested_after`, if that is known to be
    /// safe.
    pub(super) fn attempt_change(
        &mut self,
        steps: &[OperatorStep],
        jointly: bool,
        tested_after: LogIndex,
        ctx: &mut PeerContext<'_>,
    ) -> Result<StepAttempt, AdminError> {
        self.check_not_merging()?;
        let is_in_effect = steps.iter().all(|step| self.is_step_in_effect(step));
        // The scheduler resends a step until a heartbeat shows the result.
        if is_in_effect && !self.rules.injects(Bug::ConfChangeProposedAgain) {
            return Err(AdminError::NoChange);
        }
        let change = self.build_conf_change(steps, jointly).ok_or(AdminError::RegionChanged)?;
        if self.removes_last_voter(&change) {
            return Err(AdminError::NoSuccessor);
        }
        match self.quorum_after(&change, tested_after, ctx) {
            Usability::Usable => {}
            Usability::Unknown => return Ok(StepAttempt::Held),
            Usability::Unusable => {
                ctx.effects.push(Effect::Refused(Refused::UnsafeChange));
                return Err(self.unsafe_change_error(steps, &change, ctx));
            }
        }
        // If the leader of a two-peer region removes itself and the other peer misses the commit,
        // that peer needs a vote from a removed peer. Transferring leadership first avoids this. A
        // joint change may remove both peers, so it relies on the removed peer's tombstone to
        // report the commit index instead.
        if !jointly && let Some(other) = self.required_transferee(&change) {
            self.raft.transfer_leader(other.id).map_err(|_| AdminError::NoSuccessor)?;
            return Err(AdminError::TransferredFirst(other.store));
        }
        self.raft.propose_conf_change(&change).map_err(|error| self.to_admin_error(&error))?;
        Ok(StepAttempt::Started)
    }

    /// Whether `change` would destroy the region and its data. TinyKV allows that.
    fn removes_last_voter(&self, change: &ConfChange) -> bool {
        let is_removed = |voter: &PeerId| change.changes.contains(&SingleChange::Remove(*voter));
        let adds_voter =
            change.changes.iter().any(|single| matches!(single, SingleChange::AddVoter(_)));
        !adds_voter && self.raft.conf_state().voters.iter().all(is_removed)
    }

    /// Whether the current membership already reflects `step`.
    fn is_step_in_effect(&self, step: &OperatorStep) -> bool {
        let members = self.raft.conf_state();
        match *step {
            OperatorStep::AddPeer { peer } | OperatorStep::PromoteLearner { peer } => {
                members.is_voter(peer.id)
            }
            OperatorStep::AddLearner { peer } => members.contains(peer.id),
            OperatorStep::RemovePeer { peer } => !members.contains(peer.id),
            OperatorStep::TransferLeader { .. }
            | OperatorStep::Split { .. }
            | OperatorStep::Merge { .. } => false,
        }
    }

    /// Returns the peer that must become leader before `change` is proposed. This is needed only if
    /// the region has two peers and `change` removes this one.
    fn required_transferee(&self, change: &ConfChange) -> Option<PeerMeta> {
        let me = self.meta.id;
        let removes_me = change.changes.contains(&SingleChange::Remove(me));
        if !(self.rules.must_transfer_leader_first)(self.region.peers.len(), removes_me) {
            return None;
        }
        self.region.peers.iter().copied().find(|peer| peer.id != me)
    }

    fn build_conf_change(&self, steps: &[OperatorStep], jointly: bool) -> Option<ConfChange> {
        let mut change = ConfChange {
            transition: if jointly { Transition::JointImplicit } else { Transition::Auto },
            ..ConfChange::default()
        };
        let mut added = Vec::new();
        for step in steps {
            let single = match *step {
                OperatorStep::AddPeer { peer } => {
                    added.push(peer);
                    SingleChange::AddVoter(peer.id)
                }
                OperatorStep::AddLearner { peer } => {
                    added.push(peer);
                    SingleChange::AddLearner(peer.id)
                }
                OperatorStep::PromoteLearner { peer } => SingleChange::AddVoter(peer.id),
                OperatorStep::RemovePeer { peer } => SingleChange::Remove(peer.id),
                OperatorStep::TransferLeader { .. }
                | OperatorStep::Split { .. }
                | OperatorStep::Merge { .. } => continue,
            };
            change.changes.push(single);
        }
        if change.changes.is_empty() || !added.iter().all(|peer| self.can_add_peer(*peer)) {
            return None;
        }
        change.context = codec::encode(&ChangeContext { epoch: self.region.epoch, added }).into();
        Some(change)
    }

    /// Whether `peer` has valid IDs and does not conflict with a member of the region. A different
    /// member with the same ID or on the same store is a conflict.
    pub(super) fn can_add_peer(&self, peer: PeerMeta) -> bool {
        let on_store = self.region.peer_on(peer.store);
        let has_valid_ids = peer.id != PeerId::ZERO && peer.store != types::id::StoreId::SCHEDULER;
        let same = self.region.peer(peer.id);
        has_valid_ids
            && on_store.is_none_or(|on_store| on_store == peer)
            && same.is_none_or(|same| same == peer)
    }
}

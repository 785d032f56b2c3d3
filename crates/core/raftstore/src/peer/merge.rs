//! A peer's part in a region merge: the source's leader checks the replicas and proposes
//! `PrepareMerge`, and all peers apply the merge entries. The steps that involve both regions are
//! in `store/merge.rs`.

use serde::Serialize;
use types::{
    admin::{AdminError, AdminReply, AdminState},
    event::EventId,
    id::{PeerId, RegionId},
    io::Stop,
    merge::{Merge, MergeMessage},
    raft::{Entry, LogIndex},
    store::{PeerMessage, PeerMeta, Proposal, Region, RegionEpoch},
    time::ClockRate,
    view::RegionChange,
};

use super::{Effect, Peer, PeerContext, decode_proposal, decode_request};
use crate::{apply, data::Data, rows::PeerState, sessions::Sessions};

/// How long the leader waits for all replicas to be ready, in minimum election timeouts.
const CHECK_ELECTION_TIMEOUTS: u64 = ClockRate::MAX_DRIFT_FACTOR;

/// The maximum size of the log tail in a merge entry, in bytes.
const MAX_MERGE_TAIL_BYTES: usize = 256 << 10;

/// The state of a peer as the source of a merge.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct MergeState {
    /// The index of the applied `PrepareMerge` entry, which stays in the log while this is set.
    pub(crate) prepared: Option<LogIndex>,
    check: Option<Box<ReplicaCheck>>,
    /// The tick at which unanswered messages and dropped proposals are retried.
    retry_at: u64,
}

impl MergeState {
    pub(super) const fn is_idle(&self) -> bool {
        self.prepared.is_none() && self.check.is_none()
    }
}

/// The leader's check that every store has persisted the current epochs of both regions. It
/// guarantees that a store that applies `CommitMerge` has a source peer that lacks only client
/// commands, and no splits, membership changes or other merges.
#[derive(Debug, Clone, Serialize)]
struct ReplicaCheck {
    /// The source's epoch.
    epoch: RegionEpoch,
    target: Region,
    /// The event that delivered the user's request, or `None` for a scheduler's step.
    request: Option<EventId>,
    ready: Vec<PeerId>,
    deadline: u64,
}

/// The last log index that a snapshot covers, and the region's epoch at that index.
pub(super) struct SnapshotPoint {
    pub(super) index: LogIndex,
    pub(super) epoch: RegionEpoch,
}

impl Peer {
    pub(super) const fn check_not_merging(&self) -> Result<(), AdminError> {
        match self.merge.prepared {
            Some(_) => Err(AdminError::Busy),
            None => Ok(()),
        }
    }

    /// Validates a request to merge into the region of the local peer `target`, and returns that
    /// region.
    pub(crate) fn validate_merge(&self, target: Option<&Self>) -> Result<Region, AdminError> {
        self.check_stable_leader()?;
        if self.region.end.is_empty() {
            return Err(AdminError::NotAdjacent);
        }
        let target =
            target.filter(|target| target.is_initialized()).ok_or(AdminError::NotAligned)?;
        if !self.region.is_left_neighbor_of(&target.region) {
            return Err(AdminError::NotAdjacent);
        }
        if !self.merge.is_idle() || target.merge.prepared.is_some() {
            return Err(AdminError::Busy);
        }
        if target.raft.conf_state().is_joint() {
            return Err(AdminError::Busy);
        }
        let is_voter = |peer: &Self, store| {
            peer.region
                .peer_on(store)
                .is_some_and(|member| peer.raft.conf_state().is_voter(member.id))
        };
        let mut stores = self.region.peers.iter().map(|peer| peer.store);
        let is_aligned = self.region.is_aligned_with(&target.region)
            && stores.all(|store| is_voter(self, store) == is_voter(target, store));
        if !is_aligned {
            return Err(AdminError::NotAligned);
        }
        Ok(target.region.clone())
    }

    pub(crate) fn start_replica_check(
        &mut self,
        target: Region,
        request: Option<EventId>,
        ctx: &PeerContext<'_>,
    ) {
        assert!(
            self.merge.is_idle(),
            "{}: a merge into {} starts during {:?}",
            self.region.id,
            target.id,
            self.merge
        );
        self.merge.retry_at = 0;
        self.merge.check = Some(Box::new(ReplicaCheck {
            epoch: self.region.epoch,
            target,
            request,
            ready: Vec::new(),
            deadline: ctx.ticks + CHECK_ELECTION_TIMEOUTS * u64::from(ctx.options.election_ticks),
        }));
    }

    /// Records that the store of `from` has persisted the target at this epoch, and the source at
    /// its current epoch.
    pub(crate) fn on_replica_ready(&mut self, from: PeerId, target: RegionId, epoch: RegionEpoch) {
        if let Some(check) = &mut self.merge.check
            && check.target.id == target
            && check.target.epoch == epoch
            && !check.ready.contains(&from)
        {
            check.ready.push(from);
        }
    }

    /// Advances this peer's merge, if it has one.
    pub(super) fn drive_merge(&mut self, ctx: &mut PeerContext<'_>) {
        if self.merge.is_idle() {
            return;
        }
        let is_due = ctx.ticks >= self.merge.retry_at;
        if is_due {
            self.merge.retry_at = ctx.ticks + u64::from(ctx.options.heartbeat_ticks);
        }
        if let Some(check) = self.merge.check.take() {
            match (self.try_prepare_merge(&check), check.request) {
                (Err(AdminError::PeerDown(_)), _) if ctx.ticks < check.deadline => {
                    if is_due {
                        self.send_replica_checks(&check, ctx);
                    }
                    self.merge.check = Some(check);
                }
                (Err(error), Some(request)) => {
                    let state = AdminState::Failed(error);
                    ctx.output.admin_replies.push(AdminReply { request, state });
                }
                _ => {}
            }
        }
        if is_due && self.merge.prepared.is_some() {
            ctx.effects.push(Effect::ResolveMerge);
        }
    }

    fn send_replica_checks(&self, check: &ReplicaCheck, ctx: &mut PeerContext<'_>) {
        let Region { id: target, epoch, .. } = check.target;
        for to in self.region.peers.iter().filter(|peer| !check.ready.contains(&peer.id)) {
            if *to == self.meta {
                ctx.effects.push(Effect::CheckOwnReplica { target, epoch });
            } else {
                self.send_merge_message(*to, MergeMessage::Check { target, epoch }, ctx);
            }
        }
    }

    /// Proposes `PrepareMerge` if all replicas are ready.
    fn try_prepare_merge(&mut self, check: &ReplicaCheck) -> Result<(), AdminError> {
        self.check_leader()?;
        if self.region.epoch != check.epoch {
            return Err(AdminError::RegionChanged);
        }
        let log = self.raft.log();
        let matched = |peer: &PeerMeta| {
            self.raft
                .progress()
                .find(|progress| progress.id() == peer.id)
                .map_or(log.persisted(), raft::progress::Progress::matched)
        };
        let mut base = log.last_index();
        let mut slowest = self.meta.store;
        for peer in &self.region.peers {
            if !check.ready.contains(&peer.id) {
                return Err(AdminError::PeerDown(peer.store));
            }
            if matched(peer) < base {
                base = matched(peer);
                slowest = peer.store;
            }
        }
        let tail = || log.entries(base.next(), log.last_index());
        let bytes: usize = tail().map(|entry| entry.data.len()).sum();
        if base < log.truncated().index || bytes > MAX_MERGE_TAIL_BYTES {
            return Err(AdminError::PeerDown(slowest));
        }
        let merge = Merge {
            source: self.region.clone(),
            target: check.target.clone(),
            prepare: log.last_index().next(),
            tail: tail().cloned().collect(),
        };
        self.propose_internal(&Proposal::PrepareMerge(Box::new(merge)))
    }

    /// Whether an unapplied entry of the current term matches. An entry from an earlier term does
    /// not count, because it may not commit without a new entry.
    pub(super) fn has_pending_proposal(&self, matches: impl Fn(Proposal) -> bool) -> bool {
        let log = self.raft.log();
        log.entries(self.applied.next(), log.last_index()).any(|entry| {
            entry.term == self.raft.term() && decode_proposal(entry).is_some_and(&matches)
        })
    }

    /// Proposes `CommitMerge` or `RollbackMerge` on a leader, unless the proposal is pending. Other
    /// peers do nothing.
    pub(crate) fn propose_once(&mut self, proposal: &Proposal) {
        if !self.has_pending_proposal(|pending| pending == *proposal) {
            // A failed proposal is retried at `retry_at`.
            self.propose_internal(proposal).ok();
        }
    }

    /// Rolls back the merge prepared at `prepare`, or asks the leader to do so.
    pub(crate) fn request_rollback(&mut self, prepare: LogIndex, ctx: &mut PeerContext<'_>) {
        match self.raft.leader().and_then(|id| self.region.peer(id)) {
            Some(leader) if leader == self.meta => {
                self.propose_once(&Proposal::RollbackMerge { prepare });
            }
            Some(leader) => {
                self.send_merge_message(leader, MergeMessage::WantRollback { prepare }, ctx);
            }
            None => {}
        }
    }

    pub(crate) fn send_merge_message(
        &self,
        to: PeerMeta,
        message: MergeMessage,
        ctx: &mut PeerContext<'_>,
    ) {
        let message = self.build_message_to(to, PeerMessage::Merge(message));
        ctx.output.messages.push(message);
    }

    /// The merge for which this peer is frozen.
    pub(crate) fn prepared_merge(&self) -> Option<Box<Merge>> {
        match decode_proposal(self.raft.log().entry(self.merge.prepared?)?)? {
            Proposal::PrepareMerge(merge) => Some(merge),
            _ => None,
        }
    }

    /// The index and epoch of a snapshot taken now. A frozen region has the same data as just
    /// before `PrepareMerge`, so its snapshot ends there and the receiver gets that entry from the
    /// log. Snapshots therefore contain no merge state.
    pub(super) fn snapshot_point(&self) -> SnapshotPoint {
        let mut epoch = self.region.epoch;
        let Some(prepare) = self.merge.prepared else {
            return SnapshotPoint { index: self.applied, epoch };
        };
        epoch.version = epoch.version.saturating_sub(1);
        SnapshotPoint { index: prepare.prev(), epoch }
    }

    /// Freezes the region. The new `version` invalidates all commands that are already proposed.
    pub(super) fn apply_prepare_merge(&mut self, merge: &Merge, ctx: &mut PeerContext<'_>) {
        let is_valid = merge.source == self.region
            && merge.prepare == self.applied
            && self.region.is_left_neighbor_of(&merge.target);
        if is_valid {
            self.merge.prepared = Some(merge.prepare);
            self.merge.retry_at = 0;
            self.region.epoch.version += 1;
            self.persist_merge_step(RegionChange::PrepareMerge, ctx);
        }
    }

    pub(super) fn apply_rollback_merge(&mut self, prepare: LogIndex, ctx: &mut PeerContext<'_>) {
        if self.merge.prepared.take_if(|own| *own == prepare).is_some() {
            self.region.epoch.version += 1;
            self.persist_merge_step(RegionChange::RollbackMerge, ctx);
        }
    }

    /// Blocks the target until the store has passed it the source's state.
    pub(super) fn apply_commit_merge(&mut self, merge: Box<Merge>, ctx: &mut PeerContext<'_>) {
        let is_current =
            (self.rules.is_merge_target_current)(merge.target.epoch, self.region.epoch);
        if is_current && merge.source.is_left_neighbor_of(&self.region) {
            // Report the earlier entries now, because blocking emits Raft's facts about them. The
            // invariant checker also adds this hash to the source's.
            self.report_data_hash(self.applied.prev(), ctx);
            self.is_blocked = true;
            ctx.effects.push(Effect::CommitMerge(merge));
        }
    }

    /// Takes the source's data and sessions as of `PrepareMerge`. Commands that this peer has not
    /// applied come from its own log and then from the merge's tail, because its group may no
    /// longer have a quorum.
    pub(crate) fn take_merged_state(&mut self, merge: &Merge) -> Result<(Data, Sessions), Stop> {
        if let Some(installing) = self.installing.take() {
            self.applied = self.raft.log().truncated().index;
            (self.data, self.sessions) = installing.into_parts();
            self.data.mark_all_dirty();
        }
        let mut data = std::mem::take(&mut self.data);
        let mut sessions = std::mem::take(&mut self.sessions);
        let base = merge.tail.first().map_or(merge.prepare, |entry| entry.index).prev();
        let own = self.raft.log().entries(self.applied.next(), base);
        let entries: Vec<&Entry> = own.chain(&merge.tail).collect();
        let mut reached = self.applied;
        for entry in entries {
            if entry.index != reached.next() {
                continue;
            }
            reached = entry.index;
            if let Some(request) = decode_request(entry) {
                // A rejected command has no effect, as on the peers that applied it from the log.
                apply::execute_request_once(
                    self.rules,
                    &merge.source,
                    &mut data,
                    &mut sessions,
                    &request,
                )
                .ok();
            }
        }
        if reached.next() < merge.prepare {
            let reason = format!("its log ends at {reached}, before its merge");
            return Err(Stop::InconsistentDisk { region: self.region.id, reason });
        }
        Ok((data, sessions))
    }

    /// Extends the target by the range, data and sessions of the source.
    pub(crate) fn absorb(
        &mut self,
        source: &Region,
        data: Data,
        sessions: &Sessions,
        ctx: &mut PeerContext<'_>,
    ) {
        assert!(
            source.is_left_neighbor_of(&self.region),
            "{source:?} is not the left neighbor of {:?}",
            self.region
        );
        assert!(self.is_blocked, "{} continued before it absorbed {}", self.region.id, source.id);
        self.data.absorb(data);
        self.sessions.absorb(sessions);
        self.region.start = source.start.clone();
        // Among overlapping regions, the higher `version` must always be the newer one.
        let frozen_version = source.epoch.version.saturating_add(1);
        self.region.epoch.version = self.region.epoch.version.max(frozen_version).saturating_add(1);
        self.persist_merge_step(RegionChange::CommitMerge, ctx);
    }

    fn persist_merge_step(&mut self, by: RegionChange, ctx: &mut PeerContext<'_>) {
        let mut ops = self.flush_all();
        let state =
            self.merge.prepared.map_or(PeerState::Normal, |prepare| PeerState::Merging { prepare });
        ops.push(self.storage.region_state_op(self.region_state(state)));
        self.stage_barrier(ops, ctx);
        self.report_applied(ctx);
        self.report_region_change(by, ctx);
        self.tasks.schedule_heartbeat_now();
    }
}

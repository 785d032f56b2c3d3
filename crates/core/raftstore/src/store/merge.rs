//! The steps of a region merge that involve both local peers: the source and the target.
//!
//! A region always merges into its right neighbor. A split never changes a region's start key, so
//! the target's start key shows whether the merge has committed, whatever happened afterward. See
//! `docs/internals/merge.md`.

use types::{
    admin::AdminError,
    event::EventId,
    id::{PeerId, RegionId, StoreId},
    io::{Output, Stop},
    merge::{Merge, MergeMessage},
    store::{PeerMeta, Proposal, Region, RegionEpoch, StoreMessage},
    view::FactBody,
};

use super::{Store, lifecycle::Removal};
use crate::{
    Bug,
    peer::{Effect, Peer},
    rows::{PeerState, RegionState},
    rules::RollbackCheck,
};

impl Store {
    /// Starts merging `source` into `target`. `request` is the event that delivered the user's
    /// request, or `None` for a scheduler's step.
    pub(super) fn start_merge(
        &mut self,
        source: RegionId,
        target: RegionId,
        request: Option<EventId>,
        output: &mut Output,
    ) -> Result<Result<(), AdminError>, Stop> {
        let peer = self.peers.get(&source).ok_or(AdminError::NoPeer(self.id));
        let target = match peer.and_then(|peer| peer.validate_merge(self.peers.get(&target))) {
            Ok(target) => target,
            Err(error) => return Ok(Err(error)),
        };
        self.with_peer(source, output, |peer, ctx| {
            peer.start_replica_check(target, request, ctx);
            peer.process_readys(ctx)
        })
        .map(Ok)
    }

    /// Whether the local peer of `region` is at `epoch`, both in memory and on disk.
    pub(super) fn has_persisted(&self, region: RegionId, epoch: RegionEpoch) -> bool {
        self.peers.get(&region).is_some_and(|peer| peer.region.epoch == epoch && !peer.is_blocked())
    }

    /// Performs the replica check for the store of the source's leader.
    pub(super) fn check_own_replica(
        &mut self,
        source: RegionId,
        target: RegionId,
        epoch: RegionEpoch,
        output: &mut Output,
    ) -> Result<(), Stop> {
        if !self.has_persisted(target, epoch) {
            return Ok(());
        }
        self.with_peer(source, output, |peer, ctx| {
            peer.on_replica_ready(peer.meta.id, target, epoch);
            peer.process_readys(ctx)
        })
    }

    pub(super) fn on_merge_message(
        &mut self,
        envelope: &StoreMessage,
        message: MergeMessage,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let source = envelope.region;
        let from = envelope.from;
        let is_ready = match message {
            MergeMessage::Merged { target } => return self.on_merged(source, target, output),
            MergeMessage::Check { target, epoch } => self.has_persisted(target, epoch),
            MergeMessage::Ready { .. } | MergeMessage::WantRollback { .. } => false,
        };
        if !self.has_persisted(source, envelope.epoch) {
            return Ok(());
        }
        self.with_peer(source, output, |peer, ctx| {
            match message {
                MergeMessage::Check { target, epoch } if is_ready => {
                    peer.send_merge_message(from, MergeMessage::Ready { target, epoch }, ctx);
                }
                MergeMessage::Ready { target, epoch } => {
                    peer.on_replica_ready(from.id, target, epoch);
                }
                MergeMessage::WantRollback { prepare } if peer.merge.prepared == Some(prepare) => {
                    peer.propose_once(&Proposal::RollbackMerge { prepare });
                }
                _ => {}
            }
            peer.process_readys(ctx)
        })
    }

    /// Tries to end the merge of a frozen source: proposes `CommitMerge` if this store leads the
    /// target, or requests a rollback if the merge can no longer commit.
    pub(super) fn resolve_merge(
        &mut self,
        source: RegionId,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let Some(merge) = self.peers.get(&source).and_then(Peer::prepared_merge) else {
            return Ok(());
        };
        let target = merge.target.id;
        let mut rolls_back = (self.rules.should_roll_back_merge)(&self.rollback_check(&merge));
        if self.rules.injects(Bug::MergeRolledBackWithoutProof) {
            rolls_back = !self.is_leader_of(target);
        }
        if rolls_back {
            return self.with_peer(source, output, |peer, ctx| {
                peer.request_rollback(merge.prepare, ctx);
                peer.process_readys(ctx)
            });
        }
        if !self.is_leader_of(target) {
            return Ok(());
        }
        self.with_peer(target, output, |peer, ctx| {
            peer.propose_once(&Proposal::CommitMerge(merge));
            peer.process_readys(ctx)
        })
    }

    /// Collects what this store has applied of the merge's target.
    fn rollback_check(&self, merge: &Merge) -> RollbackCheck {
        let Merge { source, target, .. } = merge;
        let (region, has_changed) =
            match (self.peers.get(&target.id), self.tombstones.get(&target.id)) {
                (Some(peer), _) => (&peer.region, peer.region.epoch != target.epoch),
                // A tombstone's epoch may come from a message, but its `conf_state` was applied.
                (None, Some(RegionState { state, region, conf_state, .. })) => {
                    let is_merged = matches!(state, PeerState::Merged { .. });
                    let is_same_member = |id: &PeerId| target.peer(*id).is_some();
                    let has_same_members = !conf_state.is_joint()
                        && conf_state.voters.iter().all(is_same_member)
                        && target.peers.iter().all(|peer| conf_state.contains(peer.id));
                    (region, is_merged || !has_same_members)
                }
                (None, None) => (target, false),
            };
        RollbackCheck { has_changed, is_adjacent: source.is_left_neighbor_of(region) }
    }

    /// Applies `CommitMerge`. The source's tombstone and the target's new range are staged for the
    /// same disk write.
    pub(super) fn commit_merge(
        &mut self,
        target: RegionId,
        merge: &Merge,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let Region { id, start, end, .. } = &merge.source;
        let has_range = |peer: &&mut Peer| {
            peer.owned_region().is_some_and(|owned| owned.start == *start && owned.end == *end)
        };
        // The replica check rules this out, unless the store has lost data since.
        let missing = || Stop::InconsistentDisk {
            region: target,
            reason: format!("it merges with {id}, which is not on this store"),
        };
        let source = self.peers.get_mut(id).filter(has_range).ok_or_else(missing)?;
        let (data, sessions) = source.take_merged_state(merge)?;
        self.destroy_merged_peer(*id, target, true, output);
        self.with_peer(target, output, |peer, ctx| {
            let before = peer.region.clone();
            peer.absorb(&merge.source, data, &sessions, ctx);
            let after = peer.region.clone();
            ctx.effects.push(Effect::RegionUpdated { before, after });
            Ok(())
        })
    }

    /// Returns the local source peer that `snapshot` replaces, if the snapshot skips a
    /// `CommitMerge`. It can skip only one, because the next merge needs this store's replica
    /// check.
    pub(super) fn source_covered_by(&self, before: &Region, snapshot: &Region) -> Option<RegionId> {
        let owner = self.ranges.find(&snapshot.start)?;
        let source = self.peers.get(&owner)?.owned_region()?;
        let is_covered = source.start == snapshot.start && source.is_left_neighbor_of(before);
        is_covered.then_some(source.id)
    }

    /// Handles another store's report that `source` was merged. The local peer is kept for as long
    /// as the local target can still apply `CommitMerge`, which needs the source's data.
    fn on_merged(
        &mut self,
        source: RegionId,
        target: RegionId,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let owned = |id| self.peers.get(&id).and_then(Peer::owned_region);
        match (owned(source), owned(target)) {
            (None, _) => Ok(()),
            (Some(left), Some(right)) if left.is_left_neighbor_of(right) => {
                // In the 6.824 dialect, a new leader commits `CommitMerge` only with a new entry.
                self.with_peer(target, output, |peer, ctx| {
                    peer.raft.propose_no_op().ok();
                    peer.process_readys(ctx)
                })
            }
            (Some(_), _) => {
                self.destroy_merged_peer(source, target, false, output);
                Ok(())
            }
        }
    }

    /// Destroys the source peer of a committed merge. Its data rows are kept if the target takes
    /// them over.
    pub(super) fn destroy_merged_peer(
        &mut self,
        source: RegionId,
        target: RegionId,
        keeps_data: bool,
        output: &mut Output,
    ) {
        let Some(region) = self.peers.get(&source).and_then(Peer::owned_region).cloned() else {
            return;
        };
        self.peer_context(output).push_fact(source, FactBody::Merged { target });
        self.remove_peer(source, region, Removal::Merged { target, keeps_data }, output);
    }

    /// Asks `stores` whether the local peer of `region` was removed. The peer may have missed both
    /// its removal and a later merge, in which case only the last members' tombstones show this.
    pub(super) fn probe_stores(
        &mut self,
        region: RegionId,
        stores: &[StoreId],
        output: &mut Output,
    ) -> Result<(), Stop> {
        // No peer has ID zero, so only the receiving store itself can respond.
        let recipients: Vec<PeerMeta> =
            stores.iter().map(|&store| PeerMeta { id: PeerId::ZERO, store }).collect();
        self.with_peer(region, output, |peer, ctx| {
            if peer.may_be_stale() && !peer.is_blocked() {
                peer.probe_membership(&recipients, ctx);
            }
            Ok(())
        })
    }
}

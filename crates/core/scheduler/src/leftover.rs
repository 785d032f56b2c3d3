//! Completes or undoes the work of operators that ended early.
//!
//! Only operators add learners, so a learner in a region without an operator is left over, whatever
//! interrupted the operator. A user's request to add or move a replica is persisted, so that a
//! restart does not undo it.

use types::{id::RegionId, io::Output, scheduler::OperatorReason, store::PeerMeta};

use crate::{
    inherit, operator::Operator, operators::LatestOperator, region::RegionInfo, repair,
    scheduler::Scheduler, steps,
};

/// Whether to remove `peer`, which was added by a canceled operator and may never receive any data.
/// Returns `true` if the peer is a learner or if removing it shrinks the quorum. For example, going
/// from four voters to three lowers the quorum from three to two, but going from three voters to
/// two leaves it at two.
fn should_remove_orphan(info: &RegionInfo, peer: PeerMeta) -> bool {
    info.is_learner(peer.id) || info.voters().count().is_multiple_of(2)
}

impl Scheduler {
    /// Marks the replica added by the region's running operator for later removal, if the region
    /// has enough other replicas. Call this before the operator is canceled or replaced. `next` is
    /// the peer that the replacement operator adds, and is never marked.
    pub(crate) fn mark_orphan_peer(&mut self, region: RegionId, next: Option<PeerMeta>) {
        let added_peer = self.operators.get(region).and_then(Operator::added_peer);
        let Some(added_peer) = added_peer.filter(|peer| next != Some(*peer)) else {
            return;
        };
        let peers = self.cluster.map().get(region).map(|info| &info.region.peers);
        let others = peers.into_iter().flatten().filter(|peer| **peer != added_peer);
        if others.count() >= self.max_replicas() {
            self.orphan_peers.insert(region, added_peer);
        }
    }

    /// Makes `child` inherit the operator of `parent` after a split. If the operator was moving a
    /// replica, the child has both the old and the new replica, and gets an operator that completes
    /// the move. If the parent's new replica is marked for removal, so is the child's.
    pub(crate) fn inherit_operator(
        &mut self,
        parent: RegionId,
        child: &RegionInfo,
        output: &mut Output,
    ) {
        let Some(LatestOperator { steps, reason, is_aborted }) =
            self.operators.latest_operator(parent)
        else {
            return;
        };
        if is_aborted {
            if let Some(added_peer) = inherit::find_inherited_peer(&steps, child)
                && self.orphan_peers.get(&parent).is_some()
            {
                self.orphan_peers.insert(child.id(), added_peer);
            }
        } else if let Some(steps) = inherit::plan_child_steps(&self.plan_context(), &steps, child) {
            self.start_operator(child, reason, steps, output);
        }
    }

    fn max_replicas(&self) -> usize {
        usize::try_from(self.options.max_replicas).unwrap_or(usize::MAX)
    }

    /// Starts an operator that removes the replica added by a canceled operator, or a learner that
    /// repair will not promote. The leader may add the replica after the cancellation, so this runs
    /// on every heartbeat. Does nothing while the region has another operator.
    pub(crate) fn remove_leftover_peer(&mut self, info: &RegionInfo, output: &mut Output) {
        if self.operators.get(info.id()).is_some() {
            return;
        }
        let orphan = self.take_orphan_peer(info).filter(|peer| should_remove_orphan(info, *peer));
        let ctx = self.plan_context();
        let mut learners = info.learners.iter().filter_map(|id| info.region.peer(*id));
        let leftover =
            orphan.or_else(|| learners.find(|peer| !repair::needs_learner(&ctx, info, *peer)));
        if let Some(peer) = leftover
            && let Some(steps) = steps::plan_remove_peer(&ctx, info, peer.store, None)
        {
            self.start_operator(info, OperatorReason::RemoveExtra, steps, output);
        }
    }

    /// Takes the region's marked replica once it is a member.
    fn take_orphan_peer(&mut self, info: &RegionInfo) -> Option<PeerMeta> {
        let peer = self.orphan_peers.get(&info.id())?;
        info.region.peer(peer.id)?;
        self.orphan_peers.remove(&info.id())
    }
}

//! Builds the step sequences for adding, removing and moving replicas.

use types::{
    id::{PeerId, StoreId},
    scheduler::{OperatorStep, SchedulerOptions},
    store::PeerMeta,
    time::StoreTime,
};

use crate::{backoff::LeaderLink, cluster::Cluster, region::RegionInfo};

/// The cluster state needed to plan steps.
#[derive(Debug, Clone, Copy)]
pub struct PlanContext<'a> {
    pub cluster: &'a Cluster,
    pub options: &'a SchedulerOptions,
    /// The current time on the scheduler's clock.
    pub now: StoreTime,
}

impl PlanContext<'_> {
    /// Whether `store` can receive a replica or a leader.
    #[must_use]
    pub fn can_be_target(&self, store: StoreId) -> bool {
        self.cluster
            .stores()
            .get(store)
            .is_some_and(|store| store.can_be_target(self.options, self.now))
    }

    /// The time at which `store` becomes unreachable if it sends no more messages, or `None` if the
    /// store is unknown.
    #[must_use]
    pub fn unreachable_at(&self, store: StoreId) -> Option<StoreTime> {
        let last_seen_at = self.cluster.stores().get(store)?.last_seen_at;
        let silence_us = self.options.disconnected_us.min(self.options.store_down_us);
        Some(last_seen_at.saturating_plus(silence_us))
    }

    /// Whether `peer` can become the region's leader: it is a usable voter on a reachable store
    /// that is not offline.
    #[must_use]
    pub fn can_lead(&self, info: &RegionInfo, peer: PeerMeta) -> bool {
        let is_voter = info.region.peer(peer.id) == Some(peer) && !info.is_learner(peer.id);
        is_voter && info.is_usable(peer.id) && self.can_be_target(peer.store)
    }

    /// The end of the region's latest backoff from `target`. A choice that cannot wait takes the
    /// store with the lowest value, and so tries each store in turn.
    #[must_use]
    pub fn backoff_end(&self, info: &RegionInfo, target: StoreId) -> Option<StoreTime> {
        let link = LeaderLink { leader: info.leader_store()?, target };
        self.cluster.backoffs().end(link, self.now)
    }

    /// Whether optional work, such as balancing, must leave `target` alone for now.
    #[must_use]
    pub fn is_backing_off(&self, info: &RegionInfo, target: StoreId) -> bool {
        self.backoff_end(info, target).is_some_and(|end| self.now < end)
    }

    /// The best follower to take over from the region's leader, other than those in `failed`. It is
    /// pending only if all of them are, as in the first heartbeat of a new leader.
    #[must_use]
    pub fn best_successor(&self, info: &RegionInfo, failed: &[PeerMeta]) -> Option<PeerMeta> {
        info.followers()
            .filter(|peer| !info.is_down(peer.id) && self.can_be_target(peer.store))
            .filter(|peer| !failed.contains(peer))
            .min_by_key(|peer| (info.is_pending(peer.id), self.backoff_end(info, peer.store)))
    }
}

/// Returns the steps that add a peer. If `options.via_learner` is set, the peer joins as a learner
/// and is then promoted.
#[must_use]
pub fn plan_add_peer(options: &SchedulerOptions, peer: PeerMeta) -> Vec<OperatorStep> {
    if options.via_learner {
        vec![OperatorStep::AddLearner { peer }, OperatorStep::PromoteLearner { peer }]
    } else {
        vec![OperatorStep::AddPeer { peer }]
    }
}

/// Returns the steps that remove the peer on store `from`. If it is the leader, leadership is first
/// transferred to a usable follower, or else to the peer that the operator has `added`, or else to
/// a pending follower: a new leader reports every follower as pending until that follower
/// responds. Returns `None` if `from` has no peer or there is no successor.
#[must_use]
pub fn plan_remove_peer(
    ctx: &PlanContext<'_>,
    info: &RegionInfo,
    from: StoreId,
    added: Option<PeerMeta>,
) -> Option<Vec<OperatorStep>> {
    let peer = info.region.peer_on(from)?;
    let mut steps = Vec::new();
    if info.leader_store() == Some(from) {
        let follower = ctx.best_successor(info, &[]);
        let usable = follower.filter(|to| ctx.can_lead(info, *to));
        let to = usable.or(added).or(follower)?;
        steps.push(OperatorStep::TransferLeader { to });
    }
    steps.push(OperatorStep::RemovePeer { peer });
    Some(steps)
}

/// Returns the steps that move a replica from store `from` to store `to`, with peer ID `new`
/// (TinyKV: `CreateMovePeerOperator`). The new replica is added first, so the region is never
/// under-replicated. Returns `None` if `from` has no replica or `to` already has one.
#[must_use]
pub fn plan_move_peer(
    ctx: &PlanContext<'_>,
    info: &RegionInfo,
    from: StoreId,
    to: StoreId,
    new: PeerId,
) -> Option<Vec<OperatorStep>> {
    if info.region.peer_on(to).is_some() {
        return None;
    }
    let peer = PeerMeta { id: new, store: to };
    let mut steps = plan_add_peer(ctx.options, peer);
    steps.extend(plan_remove_peer(ctx, info, from, Some(peer))?);
    Some(steps)
}

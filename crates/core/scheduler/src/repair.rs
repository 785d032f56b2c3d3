//! Replica repair (TinyKV: `ReplicaChecker`): keeps each region at the configured number of
//! replicas, on stores that are neither down nor offline.

use types::{
    id::StoreId,
    scheduler::{OperatorReason, StoreHealth, StoreState},
    store::PeerMeta,
};

use crate::{region::RegionInfo, steps::PlanContext};

/// The maximum number of concurrent repairs (TinyKV: `ReplicaScheduleLimit`).
pub const MAX_REPAIRS: usize = 64;
/// The number of regions checked per patrol (TinyKV: `patrolScanRegionLimit`).
pub const SCAN_BATCH_SIZE: usize = 128;
/// The operator reasons that count toward [`MAX_REPAIRS`].
pub const REPAIR_REASONS: [OperatorReason; 5] = [
    OperatorReason::ReplaceDown,
    OperatorReason::ReplaceOffline,
    OperatorReason::AddMissing,
    OperatorReason::RemoveExtra,
    OperatorReason::PromoteLearner,
];

/// A repair that a region needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Repair {
    /// Move a replica off a store that is down or offline.
    Replace { from: StoreId, to: StoreId, reason: OperatorReason },
    /// Add a replica to an under-replicated region.
    Add { to: StoreId },
    /// Remove a replica from an over-replicated region.
    Remove { from: StoreId, reason: OperatorReason },
    /// Promote a learner to a voter.
    Promote { peer: PeerMeta },
}

impl Repair {
    /// The reason recorded in the operator for this repair.
    #[must_use]
    pub const fn reason(&self) -> OperatorReason {
        match self {
            Self::Replace { reason, .. } | Self::Remove { reason, .. } => *reason,
            Self::Add { .. } => OperatorReason::AddMissing,
            Self::Promote { .. } => OperatorReason::PromoteLearner,
        }
    }
}

/// Returns the most urgent repair for a region, if any. In order of priority:
///
/// - Replace a replica on a down store, then one on an offline store. If the region has too many
///   replicas, just remove it.
/// - Promote a leftover learner.
/// - Add a missing replica.
/// - Remove an extra replica.
#[must_use]
pub fn plan_repair(ctx: &PlanContext<'_>, info: &RegionInfo) -> Option<Repair> {
    plan_replica_replacement(ctx, info, OperatorReason::ReplaceDown, is_down)
        .or_else(|| plan_replica_replacement(ctx, info, OperatorReason::ReplaceOffline, is_offline))
        .or_else(|| plan_learner_promotion(ctx, info))
        .or_else(|| plan_replica_addition(ctx, info))
        .or_else(|| plan_voter_removal(ctx, info))
}

fn is_down(ctx: &PlanContext<'_>, store: StoreId) -> bool {
    ctx.cluster
        .stores()
        .get(store)
        .is_some_and(|store| store.health(ctx.options, ctx.now) == StoreHealth::Down)
}

fn is_offline(ctx: &PlanContext<'_>, store: StoreId) -> bool {
    ctx.cluster.stores().get(store).is_some_and(|store| store.state == StoreState::Offline)
}

fn plan_replica_replacement(
    ctx: &PlanContext<'_>,
    info: &RegionInfo,
    reason: OperatorReason,
    is_bad: fn(&PlanContext<'_>, StoreId) -> bool,
) -> Option<Repair> {
    let from = info.region.peers.iter().find(|peer| is_bad(ctx, peer.store))?.store;
    if info.region.peers.len() as u64 > ctx.options.max_replicas {
        return Some(Repair::Remove { from, reason });
    }
    let to = best_target_store(ctx, info)?;
    Some(Repair::Replace { from, to, reason })
}

fn plan_learner_promotion(ctx: &PlanContext<'_>, info: &RegionInfo) -> Option<Repair> {
    if info.voters().count() as u64 >= ctx.options.max_replicas {
        return None;
    }
    let peer = info
        .region
        .peers
        .iter()
        .find(|peer| info.is_learner(peer.id) && !info.is_pending(peer.id))?;
    Some(Repair::Promote { peer: *peer })
}

fn plan_replica_addition(ctx: &PlanContext<'_>, info: &RegionInfo) -> Option<Repair> {
    if info.region.peers.len() as u64 >= ctx.options.max_replicas {
        return None;
    }
    best_target_store(ctx, info).map(|to| Repair::Add { to })
}

/// Plans the removal of a voter if the region has too many. Learners are not counted, because a
/// learner may be about to replace a voter.
fn plan_voter_removal(ctx: &PlanContext<'_>, info: &RegionInfo) -> Option<Repair> {
    if info.voters().count() as u64 <= ctx.options.max_replicas {
        return None;
    }
    let worst = info.voters().max_by_key(|peer| {
        let is_unreachable = !ctx.can_be_target(peer.store);
        let is_follower = info.leader != Some(*peer);
        let size = ctx.cluster.map().store_status(peer.store).region_size;
        let is_pending = info.is_pending(peer.id);
        (is_unreachable, is_pending, size, is_follower, peer.store)
    })?;
    Some(Repair::Remove { from: worst.store, reason: OperatorReason::RemoveExtra })
}

/// The reachable store with the least data that has no replica of the region.
fn best_target_store(ctx: &PlanContext<'_>, info: &RegionInfo) -> Option<StoreId> {
    ctx.cluster
        .stores()
        .iter()
        .filter(|store| info.region.peer_on(store.id).is_none() && ctx.can_be_target(store.id))
        .min_by_key(|store| (store.status.region_size, store.id))
        .map(|store| store.id)
}

//! The region balancer (TinyKV 3C), which moves replicas from the fullest store to the emptiest.

use types::{
    id::{RegionId, StoreId},
    scheduler::OperatorReason,
};

use crate::{
    operators::{Operators, SizeChanges},
    region::RegionInfo,
    rng::Rng,
    rules::{MoveCheck, MoveVerdict, Rules},
    steps::PlanContext,
};

/// The maximum number of concurrent replica moves (TinyKV: `RegionScheduleLimit`).
pub const MAX_REPLICA_MOVES: usize = 2_048;

/// A planned move of one replica between stores.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Move {
    pub region: RegionId,
    /// The store that loses the replica.
    pub from: StoreId,
    /// The store that gains the replica.
    pub to: StoreId,
}

/// Plans the next move, or returns `None` if no move improves the balance. Sources are tried from
/// fullest to emptiest, and the target is the emptiest store without a replica of the region.
/// Stores that are down or offline are excluded.
#[must_use]
pub fn plan_move(
    ctx: &PlanContext<'_>,
    rules: &Rules,
    operators: &Operators,
    rng: &mut Rng,
) -> Option<Move> {
    if operators.running_count(&[OperatorReason::BalanceRegion]) >= MAX_REPLICA_MOVES {
        return None;
    }
    let mut stores: Vec<(u64, StoreId)> = ctx
        .cluster
        .stores()
        .iter()
        .filter(|store| store.is_schedulable(ctx.options, ctx.now))
        .map(|store| {
            let SizeChanges { incoming, outgoing } =
                operators.pending_size_changes(ctx.cluster, store.id);
            let size = store.status.region_size.saturating_add(incoming);
            (size.saturating_sub(outgoing), store.id)
        })
        .collect();
    stores.sort();
    stores.iter().rev().find_map(|(source, from)| {
        let info = pick_region(ctx, operators, rng, *from)?;
        let is_target =
            |store: StoreId| info.region.peer_on(store).is_none() && ctx.can_be_target(store);
        let (target, to) = stores.iter().find(|(_, store)| is_target(*store))?;
        let check = MoveCheck { source: *source, target: *target, region: info.balance_size() };
        let should_move = (rules.check_replica_move)(&check) == MoveVerdict::Worth;
        should_move.then_some(Move { region: info.id(), from: *from, to: *to })
    })
}

/// Picks a random region on `store`, preferring pending peers, then followers, then leaders. Skips
/// regions with the wrong number of replicas, which `repair` handles.
fn pick_region<'a>(
    ctx: &PlanContext<'a>,
    operators: &Operators,
    rng: &mut Rng,
    store: StoreId,
) -> Option<&'a RegionInfo> {
    let map = ctx.cluster.map();
    let store_regions = map.regions_on(store)?;
    let is_free = |id: &RegionId| {
        map.get(*id).is_some_and(|info| {
            info.region.peers.len() as u64 == ctx.options.max_replicas
                && info.leader.is_some()
                && ctx.cluster.has_heartbeat_from(*id)
                && operators.get(*id).is_none()
        })
    };
    let mut pick_free = |regions: &mut dyn Iterator<Item = RegionId>| {
        let free: Vec<RegionId> = regions.filter(is_free).collect();
        map.get(rng.pick(&free)?)
    };
    pick_free(&mut store_regions.pending_regions())
        .or_else(|| pick_free(&mut store_regions.followers()))
        .or_else(|| pick_free(&mut store_regions.leaders()))
}

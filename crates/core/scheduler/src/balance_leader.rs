//! The leader balancer, which transfers leadership from stores with many leaders to stores with
//! few.

use types::{
    id::{RegionId, StoreId},
    scheduler::OperatorReason,
    store::PeerMeta,
};

use crate::{operators::Operators, region::RegionInfo, rng::Rng, rules::Rules, steps::PlanContext};

/// The maximum number of concurrent leader transfers (TinyKV: `LeaderScheduleLimit`).
pub const MAX_LEADER_TRANSFERS: usize = 4;

/// A planned leadership transfer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Transfer {
    pub region: RegionId,
    /// The follower that becomes the leader.
    pub to: PeerMeta,
}

/// Plans the next leader transfer, or returns `None` if no transfer improves the balance. Stores
/// are ranked by leader count. The planner first tries a transfer from the store with the most
/// leaders, and then a transfer to the store with the fewest. If neither is possible, it continues
/// with the next store from each end of the ranking.
#[must_use]
pub fn plan_transfer(
    ctx: &PlanContext<'_>,
    rules: &Rules,
    operators: &Operators,
    rng: &mut Rng,
) -> Option<Transfer> {
    if operators.running_count(&[OperatorReason::BalanceLeader]) >= MAX_LEADER_TRANSFERS {
        return None;
    }
    let mut stores: Vec<_> = ctx
        .cluster
        .stores()
        .iter()
        .filter(|store| store.can_be_target(ctx.options, ctx.now))
        .collect();
    stores.sort_by_key(|store| (store.status.leaders, store.id));
    stores.iter().rev().zip(&stores).find_map(|(most, fewest)| {
        plan_transfer_from(ctx, rules, operators, rng, most.id)
            .or_else(|| plan_transfer_to(ctx, rules, operators, rng, fewest.id))
    })
}

fn plan_transfer_from(
    ctx: &PlanContext<'_>,
    rules: &Rules,
    operators: &Operators,
    rng: &mut Rng,
    from: StoreId,
) -> Option<Transfer> {
    let led: Vec<RegionId> = ctx.cluster.map().regions_on(from)?.leaders().collect();
    let info = pick_region(ctx, operators, rng, led)?;
    let mut followers: Vec<PeerMeta> = info.followers().collect();
    followers.sort_by_key(|peer| (leader_count(ctx, peer.store), peer.store));
    let to = followers.into_iter().find(|to| {
        let should_transfer =
            (rules.should_transfer_leader)(leader_count(ctx, from), leader_count(ctx, to.store));
        should_transfer && ctx.can_lead(info, *to)
    })?;
    Some(Transfer { region: info.id(), to })
}

fn plan_transfer_to(
    ctx: &PlanContext<'_>,
    rules: &Rules,
    operators: &Operators,
    rng: &mut Rng,
    to: StoreId,
) -> Option<Transfer> {
    let followed: Vec<RegionId> = ctx.cluster.map().regions_on(to)?.followers().collect();
    let info = pick_region(ctx, operators, rng, followed)?;
    let from = info.leader_store()?;
    let should_transfer =
        (rules.should_transfer_leader)(leader_count(ctx, from), leader_count(ctx, to));
    let to = info.region.peer_on(to)?;
    (should_transfer && ctx.can_lead(info, to)).then_some(Transfer { region: info.id(), to })
}

fn leader_count(ctx: &PlanContext<'_>, store: StoreId) -> u64 {
    ctx.cluster.stores().get(store).map_or(0, |store| store.status.leaders)
}

/// Picks a random region whose peers are all healthy and that has no operator.
fn pick_region<'a>(
    ctx: &PlanContext<'a>,
    operators: &Operators,
    rng: &mut Rng,
    regions: Vec<RegionId>,
) -> Option<&'a RegionInfo> {
    let map = ctx.cluster.map();
    let is_free = |id: &RegionId| {
        let is_healthy = map.get(*id).is_some_and(RegionInfo::is_healthy);
        is_healthy && ctx.cluster.has_heartbeat_from(*id) && operators.get(*id).is_none()
    };
    let free: Vec<RegionId> = regions.into_iter().filter(is_free).collect();
    map.get(rng.pick(&free)?)
}

//! The leader balancer, which transfers leadership from stores with many leaders to stores with
//! few.

use std::collections::VecDeque;

use types::{
    id::{RegionId, StoreId},
    scheduler::{OperatorReason, OperatorStep},
    sorted::{SortedMap, SortedSet},
    store::PeerMeta,
};

use crate::{
    cluster_map::StoreRegions, operators::Operators, region::RegionInfo, rules::Rules,
    steps::PlanContext,
};

/// The maximum number of concurrent leader transfers (TinyKV: `LeaderScheduleLimit`).
pub const MAX_LEADER_TRANSFERS: usize = 4;

/// A planned leadership transfer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Transfer {
    pub region: RegionId,
    /// The follower that becomes the leader.
    pub to: PeerMeta,
}

/// Plans the next leader transfer, or returns `None` if the placement allows no better balance.
///
/// The regions of a busy store may have no follower on an idle one. The planner therefore searches
/// for the shortest chain of transfers between the two, and starts with the last transfer. Each
/// store in between gives up a leader before it gains one.
#[must_use]
pub fn plan_transfer(
    ctx: &PlanContext<'_>,
    rules: &Rules,
    operators: &Operators,
) -> Option<Transfer> {
    if operators.running_count(&[OperatorReason::BalanceLeader]) >= MAX_LEADER_TRANSFERS {
        return None;
    }
    let counts = leader_counts(ctx, operators);
    let fewest = *counts.values().min()?;
    let levels: SortedSet<u64> = counts.values().copied().collect();
    let levels =
        levels.iter().rev().filter(|count| (rules.should_transfer_leader)(**count, fewest));
    for &count in levels {
        let sources = counts.iter().filter(|(_, other)| **other == count);
        let mut queue: VecDeque<StoreId> = sources.map(|(store, _)| *store).collect();
        let mut visited: SortedSet<StoreId> = queue.iter().copied().collect();
        while let Some(from) = queue.pop_front() {
            let transfers = possible_transfers(ctx, operators, from);
            let count_on = |store: &StoreId| counts.get(store).copied().unwrap_or(0);
            if let Some((to, transfer)) = transfers.iter().min_by_key(|(to, _)| count_on(to))
                && (rules.should_transfer_leader)(count, count_on(to))
            {
                return Some(*transfer);
            }
            queue.extend(transfers.keys().copied().filter(|to| visited.insert(*to)));
        }
    }
    None
}

/// How many regions each available store will lead once the running operators have finished.
fn leader_counts(ctx: &PlanContext<'_>, operators: &Operators) -> SortedMap<StoreId, u64> {
    let stores = ctx.cluster.stores().iter().filter(|store| ctx.can_be_target(store.id));
    let mut counts: SortedMap<StoreId, u64> =
        stores.map(|store| (store.id, store.status.leaders)).collect();
    for operator in operators.running() {
        let Some(OperatorStep::TransferLeader { to }) = operator.remaining_steps().first() else {
            continue;
        };
        let from = ctx.cluster.map().get(operator.region()).and_then(RegionInfo::leader_store);
        if let Some(count) = from.and_then(|from| counts.get_mut(&from)) {
            *count = count.saturating_sub(1);
        }
        if let Some(count) = counts.get_mut(&to.store) {
            *count += 1;
        }
    }
    counts
}

/// One transfer for each store that can take over a region from `from`.
fn possible_transfers(
    ctx: &PlanContext<'_>,
    operators: &Operators,
    from: StoreId,
) -> SortedMap<StoreId, Transfer> {
    let map = ctx.cluster.map();
    let mut transfers = SortedMap::new();
    let led = map.regions_on(from).into_iter().flat_map(StoreRegions::leaders);
    for info in led.filter_map(|id| map.get(id)) {
        let region = info.id();
        let is_free = ctx.cluster.has_heartbeat_from(region) && operators.get(region).is_none();
        if !is_free || !info.has_quorum() {
            continue;
        }
        for to in info.followers() {
            if ctx.can_lead(info, to) && !ctx.is_backing_off(info, to.store) {
                transfers.entry(to.store).or_insert(Transfer { region, to });
            }
        }
    }
    transfers
}

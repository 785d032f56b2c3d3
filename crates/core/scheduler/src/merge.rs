//! Merge operators (PD: `MergeChecker` and `CreateMergeRegionOperator`).
//!
//! The source's replicas must first move to the target's stores. Each operator moves at most one
//! replica and ends with the merge step. If the regions are still misaligned at that step, the next
//! operator replaces it, so canceling and inheriting an operator work as for any other move.

use types::{
    admin::AdminError,
    id::{RegionId, StoreId},
    io::Output,
    scheduler::{OperatorEnd, OperatorReason, OperatorStep},
    store::PeerMeta,
};

use crate::{operator::Operator, region::RegionInfo, scheduler::Scheduler, steps};

/// The maximum number of concurrent automatic merges (PD: `merge-schedule-limit`).
const MAX_MERGES: usize = 8;

/// A store of `target` on which either region has a peer that is down.
fn down_store_of_target(source: &RegionInfo, target: &RegionInfo) -> Option<StoreId> {
    let is_down = |info: &RegionInfo, store| {
        info.region.peer_on(store).is_some_and(|peer| info.is_down(peer.id))
    };
    let mut stores = target.region.peers.iter().map(|peer| peer.store);
    stores.find(|store| is_down(source, *store) || is_down(target, *store))
}

impl Scheduler {
    /// Plans the next replica change that aligns `source` with `target`, followed by the merge.
    pub(crate) fn plan_merge(
        &mut self,
        source: &RegionInfo,
        target: RegionId,
    ) -> Result<Vec<OperatorStep>, AdminError> {
        let right = self.cluster.map().get(target).cloned().ok_or(AdminError::Busy)?;
        if !source.region.is_left_neighbor_of(&right.region) {
            return Err(AdminError::NotAdjacent);
        }
        source.leader.ok_or(AdminError::Busy)?;
        if !source.learners.is_empty() || !right.learners.is_empty() {
            return Err(AdminError::Busy);
        }
        let ctx = self.plan_context();
        let mut stores = right.region.peers.iter().map(|peer| peer.store);
        let is_unreachable = |store: &_| ctx.unreachable_at(*store).is_none_or(|at| at <= ctx.now);
        if let Some(store) = stores.find(is_unreachable) {
            return Err(AdminError::PeerDown(store));
        }
        if let Some(store) = down_store_of_target(source, &right) {
            return Err(AdminError::PeerDown(store));
        }
        // Unusable replicas go first, because the quorum may need the others until then.
        let only_in = |one: &RegionInfo, other: &RegionInfo| {
            let peers = one.region.peers.iter();
            let extra = peers.filter(|peer| other.region.peer_on(peer.store).is_none());
            extra.min_by_key(|peer| one.is_usable(peer.id)).map(|peer| peer.store)
        };
        let mut plan = Vec::new();
        let mut added = None;
        if let Some(store) = only_in(&right, source) {
            let id = self.allocate_peer_id().ok_or(AdminError::Busy)?;
            added = Some(PeerMeta { id, store });
            plan = steps::plan_add_peer(&self.options, PeerMeta { id, store });
        }
        if let Some(from) = only_in(source, &right) {
            let removal = steps::plan_remove_peer(&self.plan_context(), source, from, added);
            plan.extend(removal.ok_or(AdminError::NoSuccessor)?);
        }
        plan.push(OperatorStep::Merge { target });
        Ok(plan)
    }

    /// Continues or starts the merge of a region after its heartbeat.
    pub(crate) fn check_merge(&mut self, info: &RegionInfo, output: &mut Output) {
        let Some(operator) = self.operators.get(info.id()) else {
            if let Some(target) = self.find_merge_target(info)
                && let Ok(plan) = self.plan_merge(info, target)
            {
                self.start_operator(info, OperatorReason::MergeSmall, plan, output);
            }
            return;
        };
        let [OperatorStep::Merge { target }] = *operator.remaining_steps() else {
            return;
        };
        // The target is briefly missing from the map after it splits.
        let Some(right) = self.cluster.map().get(target) else {
            return;
        };
        let reason = operator.reason();
        let is_frozen = operator.has_version_changed(info);
        let is_adjacent = info.region.is_left_neighbor_of(&right.region);
        if is_adjacent && (is_frozen || info.region.is_aligned_with(&right.region)) {
            return;
        }
        match self.plan_merge(info, target) {
            Ok(plan) => {
                let request = self.operators.get_mut(info.id()).and_then(Operator::take_request);
                self.operators.end_operator(info.id(), OperatorEnd::Finished);
                let next = Operator::new(info, reason, plan, &self.options, self.now);
                self.register_and_dispatch_operator(info, next.with_request(request), output);
            }
            Err(_) => {
                self.operators.end_operator(info.id(), OperatorEnd::Superseded);
            }
        }
    }

    /// Returns the right neighbor of `info` if the two regions should be merged automatically.
    fn find_merge_target(&self, info: &RegionInfo) -> Option<RegionId> {
        let limit = self.options.merge_max_bytes;
        if limit == 0 || !self.is_prepared || info.region.end.is_empty() {
            return None;
        }
        let right = self.cluster.map().find(&info.region.end)?;
        if info.approximate_size + right.approximate_size > limit {
            return None;
        }
        // Splits from before a restart are not recorded.
        if self.now.since(self.started) < self.options.split_merge_interval_us {
            return None;
        }
        if self.operators.running_count(&[OperatorReason::MergeSmall]) >= MAX_MERGES {
            return None;
        }
        let ctx = self.plan_context();
        if right.region.peers.iter().any(|peer| ctx.is_backing_off(info, peer.store)) {
            return None;
        }
        (self.is_settled(info) && self.is_settled(right)).then(|| right.id())
    }

    /// Whether the region is healthy, and neither changing nor recently resized.
    fn is_settled(&self, info: &RegionInfo) -> bool {
        let id = info.id();
        if !info.is_healthy() || !self.cluster.has_heartbeat_from(id) {
            return false;
        }
        let ctx = self.plan_context();
        let is_reachable = info.region.peers.iter().all(|peer| ctx.can_be_target(peer.store));
        let was_resized = self.recently_resized.iter().any(|(resized, _)| *resized == id);
        let has_operator = self
            .operators
            .running()
            .any(|operator| operator.region() == id || operator.merge_target() == Some(id));
        is_reachable && !was_resized && !has_operator
    }

    /// Records a heartbeat for the merge cooldown. `before` is the region's previous state.
    pub(crate) fn track_resize(&mut self, before: Option<&RegionInfo>, info: &RegionInfo) {
        let now = self.now;
        let interval = self.options.split_merge_interval_us;
        let expired = self.recently_resized.partition_point(|(_, at)| now.since(*at) >= interval);
        self.recently_resized.drain(..expired);
        if before.is_none_or(|before| before.epoch().version != info.epoch().version) {
            self.recently_resized.push((info.id(), now));
        }
    }

    /// Finishes the merge operator of `evicted` if `info` is its target, which now covers it.
    pub(crate) fn finish_merge(&mut self, evicted: &RegionInfo, info: &RegionInfo) {
        let target = self.operators.get(evicted.id()).and_then(Operator::merge_target);
        if target == Some(info.id()) && info.region.contains(&evicted.region.start) {
            self.operators.end_operator(evicted.id(), OperatorEnd::Finished);
        }
    }
}

//! Tracks running operators (at most one per region) and recently ended ones.

use std::collections::VecDeque;

use serde::Serialize;
use types::{
    admin::AdminReply,
    id::{RegionId, StoreId, WriteSeq},
    scheduler::{FromScheduler, OperatorEnd, OperatorReason, OperatorStep, OperatorView},
    sorted::SortedMap,
    time::StoreTime,
};

use crate::{
    operator::{NextAction, Operator},
    region::RegionInfo,
    rules::Rules,
    steps::PlanContext,
};

/// The number of ended operators kept for display.
const MAX_ENDED_OPERATORS: usize = 32;

/// All operators (TinyKV: `OperatorController`).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct Operators {
    running: SortedMap<RegionId, Operator>,
    ended: VecDeque<OperatorView>,
    /// Responses to the user requests of operators that have just ended.
    replies: Vec<AdminReply>,
    /// The regions in which an operator that is persisted has just started or ended.
    changed: Vec<RegionId>,
}

/// The plan of a region's running or most recently ended operator.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LatestOperator {
    pub steps: Vec<OperatorStep>,
    pub reason: OperatorReason,
    /// Whether the operator ended before it finished.
    pub is_aborted: bool,
}

/// The bytes that running operators will still move to and from a store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SizeChanges {
    pub incoming: u64,
    pub outgoing: u64,
}

impl Operators {
    /// Returns the region's running operator, if any.
    #[must_use]
    pub fn get(&self, region: RegionId) -> Option<&Operator> {
        self.running.get(&region)
    }

    pub(crate) fn get_mut(&mut self, region: RegionId) -> Option<&mut Operator> {
        self.running.get_mut(&region)
    }

    /// The running operators, sorted by region.
    pub fn running(&self) -> impl Iterator<Item = &Operator> {
        self.running.values()
    }

    /// The most recently ended operators, oldest first.
    pub fn ended(&self) -> impl Iterator<Item = &OperatorView> {
        self.ended.iter()
    }

    /// The number of running operators created for any of `reasons`.
    #[must_use]
    pub fn running_count(&self, reasons: &[OperatorReason]) -> usize {
        self.running.values().filter(|operator| reasons.contains(&operator.reason())).count()
    }

    /// The earliest time at which a running operator expires, assuming no further input.
    #[must_use]
    pub fn next_deadline(&self, ctx: &PlanContext<'_>) -> Option<StoreTime> {
        let ends = self.running.values().map(|operator| {
            let unreachable_at = operator.target().and_then(|peer| ctx.unreachable_at(peer.store));
            unreachable_at.map_or(operator.deadline(), |at| at.min(operator.deadline()))
        });
        ends.min()
    }

    /// Starts an operator, canceling the region's existing one, if any.
    pub fn start(&mut self, operator: Operator) {
        let region = operator.region();
        let operator = match self.running.get(&region).cloned() {
            Some(other) => operator.with_replaced_steps(other),
            None => operator,
        };
        self.end_operator(region, OperatorEnd::Canceled);
        if operator.adds_requested_peer() {
            self.changed.push(region);
        }
        self.running.insert(region, operator);
    }

    /// Keeps the operator of `region` running while the region is missing from the map. This
    /// happens after a split, if the new region reports first.
    pub fn mark_awaiting_split_report(&mut self, region: RegionId) {
        if let Some(operator) = self.running.get_mut(&region) {
            operator.set_awaits_split_report(true);
        }
    }

    /// Returns the steps and reason of the region's running or most recently ended operator.
    #[must_use]
    pub fn latest_operator(&self, region: RegionId) -> Option<LatestOperator> {
        if let Some(operator) = self.running.get(&region) {
            return Some(LatestOperator {
                steps: operator.steps().to_vec(),
                reason: operator.reason(),
                is_aborted: false,
            });
        }
        let last = self.ended.iter().rfind(|view| view.region == region)?;
        let is_aborted = last.end != Some(OperatorEnd::Finished);
        Some(LatestOperator { steps: last.steps.clone(), reason: last.reason, is_aborted })
    }

    /// Ends a region's operator with the outcome `end`. Returns `false` if the region has no
    /// operator.
    pub fn end_operator(&mut self, region: RegionId, end: OperatorEnd) -> bool {
        let Some(mut operator) = self.running.remove(&region) else {
            return false;
        };
        if operator.adds_requested_peer() {
            self.changed.push(region);
        }
        let state = operator.result(end);
        self.replies.extend(operator.take_request().map(|request| AdminReply { request, state }));
        if self.ended.len() == MAX_ENDED_OPERATORS {
            self.ended.pop_front();
        }
        self.ended.push_back(operator.view(Some(end)));
        true
    }

    /// Releases the operators that the write `seq` has persisted, and returns their regions.
    pub(crate) fn on_durable(&mut self, seq: WriteSeq) -> Vec<RegionId> {
        let mut saved = Vec::new();
        for (region, operator) in self.running.iter_mut() {
            if operator.unsaved_until.take_if(|until| *until <= seq).is_some() {
                saved.push(*region);
            }
        }
        saved
    }

    pub(crate) fn take_replies(&mut self) -> Vec<AdminReply> {
        std::mem::take(&mut self.replies)
    }

    pub(crate) fn take_changed(&mut self) -> Vec<RegionId> {
        std::mem::take(&mut self.changed)
    }

    /// Advances the region's operator after a heartbeat. Returns the message to send to the leader
    /// if a step remains.
    pub fn advance_operator(
        &mut self,
        info: &RegionInfo,
        rules: &Rules,
        now: StoreTime,
    ) -> Option<(StoreId, FromScheduler)> {
        let operator = self.running.get_mut(&info.id())?;
        operator.set_awaits_split_report(false);
        match operator.next_action(info, rules, now) {
            NextAction::Send(_) if operator.unsaved_until.is_some() => None,
            // The patrol is about to cancel the operator, so the step would outlive it.
            NextAction::Send(OperatorStep::RemovePeer { peer }) if info.needs_for_quorum(peer) => {
                None
            }
            NextAction::Send(step) => {
                let message = FromScheduler::Step {
                    region: info.id(),
                    epoch: info.epoch(),
                    step,
                    is_automatic: operator.is_automatic(),
                };
                info.leader_store().map(|store| (store, message))
            }
            // Do not end a timed-out operator here. The periodic patrol cancels it and also removes
            // the replica that it added. See [`Operators::operators_to_cancel`].
            NextAction::End(OperatorEnd::TimedOut) => None,
            NextAction::End(end) => {
                self.end_operator(info.id(), end);
                None
            }
        }
    }

    /// Returns the operators to cancel: those that timed out, whose region no longer exists, or
    /// whose current step targets an unreachable store or relies on a peer that is down.
    ///
    /// Like PD, this scheduler cancels an operator whose target is unreachable. TinyKV waits for
    /// the timeout instead, which can leave the region with a member that has no data, or with a
    /// leader that rejects writes during a leadership transfer.
    #[must_use]
    pub fn operators_to_cancel(&self, ctx: &PlanContext<'_>) -> Vec<(RegionId, OperatorEnd)> {
        let expired = self.running.values().filter_map(|operator| {
            let region = operator.region();
            let unreachable_at = operator.target().and_then(|peer| ctx.unreachable_at(peer.store));
            let info = ctx.cluster.map().get(region);
            if info.is_none() && !operator.awaits_split_report() {
                Some((region, OperatorEnd::RegionGone))
            } else if ctx.now >= operator.deadline() {
                Some((region, OperatorEnd::TimedOut))
            } else if unreachable_at.is_some_and(|at| ctx.now >= at) {
                Some((region, OperatorEnd::Unreachable))
            } else {
                Some((region, operator.blocked_by_down_peers(info?, ctx.options)?))
            }
        });
        expired.collect()
    }

    /// Returns how many bytes the running operators will still add to `store`, and how many they
    /// will still remove from it (PD: `OpInfluence`). TinyKV ignores this, but store sizes change
    /// only when a move completes, so without it the balancer would start too many moves at once.
    #[must_use]
    pub fn pending_size_changes(&self, ctx: &PlanContext<'_>, store: StoreId) -> SizeChanges {
        let mut incoming = 0_u64;
        let mut outgoing = 0_u64;
        for operator in self.running.values() {
            let Some(info) = ctx.cluster.map().get(operator.region()) else {
                continue;
            };
            let size = info.balance_size().saturating_add(ctx.options.replica_overhead_bytes);
            for step in operator.remaining_steps() {
                match step {
                    OperatorStep::AddPeer { peer } | OperatorStep::AddLearner { peer }
                        if peer.store == store && info.region.peer(peer.id).is_none() =>
                    {
                        incoming = incoming.saturating_add(size);
                    }
                    OperatorStep::RemovePeer { peer }
                        if peer.store == store && info.region.peer(peer.id).is_some() =>
                    {
                        outgoing = outgoing.saturating_add(size);
                    }
                    _ => {}
                }
            }
        }
        SizeChanges { incoming, outgoing }
    }
}

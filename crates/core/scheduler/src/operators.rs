//! The operators in progress, at most one for each region, and the latest finished ones.

use std::collections::VecDeque;

use serde::Serialize;
use types::{
    admin::{AdminError, AdminReply, AdminState},
    event::EventId,
    id::{RegionId, StoreId},
    scheduler::{FromScheduler, OperatorEnd, OperatorReason, OperatorStep, OperatorView},
    sorted::SortedMap,
    time::StoreTime,
};

use crate::{
    cluster::Cluster,
    operator::{NextAction, Operator},
    region::RegionInfo,
    rules::Rules,
    steps::PlanContext,
};

/// How many finished operators are kept for the page.
const ENDED_MAX: usize = 32;

/// All operators (TinyKV: `OperatorController`).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct Operators {
    running: SortedMap<RegionId, Operator>,
    ended: VecDeque<OperatorView>,
    /// Responses to the user requests of operators that have just ended.
    replies: Vec<AdminReply>,
}

impl Operators {
    #[must_use]
    pub fn get(&self, region: RegionId) -> Option<&Operator> {
        self.running.get(&region)
    }

    /// The running operators, sorted by region.
    pub fn running(&self) -> impl Iterator<Item = &Operator> {
        self.running.values()
    }

    /// The latest finished operators, oldest first.
    pub fn ended(&self) -> impl Iterator<Item = &OperatorView> {
        self.ended.iter()
    }

    /// How many operators run for one of these reasons.
    #[must_use]
    pub fn count(&self, reasons: &[OperatorReason]) -> usize {
        let running = self.running.values();
        running.filter(|it| reasons.contains(&it.reason())).count()
    }

    /// When the next operator must be cancelled, if nothing changes until then.
    #[must_use]
    pub fn next_deadline(&self, ctx: &PlanContext<'_>) -> Option<StoreTime> {
        let ends = self.running.values().map(|operator| {
            let receiver = operator.receiver();
            let silent_at = receiver.and_then(|store| ctx.out_of_reach_at(store));
            silent_at.map_or(operator.deadline(), |at| at.min(operator.deadline()))
        });
        ends.min()
    }

    /// Starts an operator. If the region already has one, that one is cancelled.
    pub fn start(&mut self, operator: Operator) {
        let region = operator.region();
        let operator = match self.running.get(&region).cloned() {
            Some(other) => operator.replacing(other),
            None => operator,
        };
        self.end(region, OperatorEnd::CalledOff);
        self.running.insert(region, operator);
    }

    /// Keeps the operator of `region` running while the region is missing from the map. This
    /// happens after a split, if the new region reports first.
    pub fn await_split_report(&mut self, region: RegionId) {
        if let Some(operator) = self.running.get_mut(&region) {
            operator.set_awaits_split_report(true);
        }
    }

    /// The steps and the reason of the region's latest operator, and whether it was cancelled.
    #[must_use]
    pub fn latest_steps(
        &self,
        region: RegionId,
    ) -> Option<(Vec<OperatorStep>, OperatorReason, bool)> {
        if let Some(operator) = self.running.get(&region) {
            return Some((operator.steps().to_vec(), operator.reason(), false));
        }
        let last = self.ended.iter().rfind(|view| view.region == region)?;
        let is_given_up = last.end != Some(OperatorEnd::Finished);
        Some((last.steps.clone(), last.reason, is_given_up))
    }

    /// Ends a region's operator. Returns `false` if it has none.
    pub fn end(&mut self, region: RegionId, end: OperatorEnd) -> bool {
        let Some(mut operator) = self.running.remove(&region) else {
            return false;
        };
        let state = match end {
            OperatorEnd::Finished => AdminState::Done,
            OperatorEnd::TimedOut => AdminState::Failed(AdminError::TimedOut),
            OperatorEnd::OutOfReach => AdminState::Failed(AdminError::TargetUnreachable),
            OperatorEnd::CalledOff => AdminState::Failed(AdminError::Canceled),
            OperatorEnd::Overtaken | OperatorEnd::RegionGone => {
                AdminState::Failed(AdminError::RegionChanged)
            }
        };
        let requests = operator.take_requests().into_iter();
        self.replies
            .extend(requests.map(|request| AdminReply { request, state }));
        if self.ended.len() == ENDED_MAX {
            self.ended.pop_front();
        }
        self.ended.push_back(operator.view(Some(end)));
        true
    }

    /// Detaches the user requests from a region's operator, so that its successor can adopt them.
    pub(crate) fn take_requests(&mut self, region: RegionId) -> Vec<EventId> {
        let operator = self.running.get_mut(&region);
        operator.map(Operator::take_requests).unwrap_or_default()
    }

    pub(crate) fn take_replies(&mut self) -> Vec<AdminReply> {
        std::mem::take(&mut self.replies)
    }

    /// Handles a heartbeat of a region with an operator. Returns the message for its leader, if a
    /// step is not done yet.
    pub fn dispatch(
        &mut self,
        info: &RegionInfo,
        rules: &Rules,
        now: StoreTime,
    ) -> Option<(StoreId, FromScheduler)> {
        let operator = self.running.get_mut(&info.id())?;
        operator.set_awaits_split_report(false);
        match operator.next_action(info, rules, now) {
            NextAction::Send(step) => {
                let message = FromScheduler::Step {
                    region: info.id(),
                    epoch: info.epoch(),
                    step,
                };
                info.leader_store().map(|store| (store, message))
            }
            // The patrol ends a timed-out operator, and also removes the replica that it added. See
            // [`Operators::expired`].
            NextAction::End(OperatorEnd::TimedOut) => None,
            NextAction::End(end) => {
                self.end(info.id(), end);
                None
            }
        }
    }

    /// The operators to cancel: their time is over, their region is gone, or their current step
    /// needs a store that is out of reach.
    ///
    /// PD cancels in the last case, too. TinyKV waits until the time is over. Meanwhile the region
    /// may have a member without data, or a leader that accepts no writes because of a leadership
    /// transfer.
    #[must_use]
    pub fn expired(&self, ctx: &PlanContext<'_>) -> Vec<(RegionId, OperatorEnd)> {
        let expired = self.running.values().filter_map(|operator| {
            let region = operator.region();
            let receiver = operator.receiver();
            let silent_at = receiver.and_then(|store| ctx.out_of_reach_at(store));
            if ctx.cluster.map().get(region).is_none() && !operator.awaits_split_report() {
                Some((region, OperatorEnd::RegionGone))
            } else if ctx.now >= operator.deadline() {
                Some((region, OperatorEnd::TimedOut))
            } else {
                let is_silent = silent_at.is_some_and(|at| ctx.now >= at);
                is_silent.then_some((region, OperatorEnd::OutOfReach))
            }
        });
        expired.collect()
    }

    /// How many bytes the running operators will still add to a store, and remove from it (PD:
    /// `OpInfluence`). TinyKV ignores this. But sizes change only when a move is done, so a
    /// balancer would start too many moves at once.
    #[must_use]
    pub fn influence(&self, cluster: &Cluster, store: StoreId) -> (u64, u64) {
        let (mut comes, mut goes) = (0_u64, 0_u64);
        for operator in self.running.values() {
            let Some(info) = cluster.map().get(operator.region()) else {
                continue;
            };
            for step in operator.left() {
                match step {
                    OperatorStep::AddPeer { peer } | OperatorStep::AddLearner { peer }
                        if peer.store == store && info.region.peer(peer.id).is_none() =>
                    {
                        comes = comes.saturating_add(info.weight());
                    }
                    OperatorStep::RemovePeer { peer }
                        if peer.store == store && info.region.peer(peer.id).is_some() =>
                    {
                        goes = goes.saturating_add(info.weight());
                    }
                    _ => {}
                }
            }
        }
        (comes, goes)
    }
}

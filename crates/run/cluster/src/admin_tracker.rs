//! The life cycle of administrative requests.
//!
//! A request's *owner*, the scheduler or a store, accepts or refuses it and then executes it. The
//! conductor delivers requests in turn (`conductor/admin.rs`), names obstacles, and infers most
//! results from what the stores report (`conductor/outcomes.rs`).

use frames::{
    AdminGoal,
    action::{Action, AdminOperation},
};
use serde::{Deserialize, Serialize};
use types::{
    admin::{ADMIN_TIMEOUT_MS, AdminError, AdminId, AdminState},
    event::EventId,
    id::{RegionId, StoreId},
    raft::{LogIndex, Term},
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, Region},
    time::{US_PER_MS, VirtualTime},
};

use crate::projection::Projection;

/// The number of finished requests retained for display.
const MAX_FINISHED_REQUESTS: usize = 16;

/// How far a request has come (PD: `OpStatus`). [`Phase::can_become`] has the transitions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) enum Phase {
    /// On its way to its owner.
    Sent,
    /// Held back until the earlier requests for its region have ended.
    Waiting,
    /// Its owner has it, and has not responded yet.
    Delivered,
    Running,
    /// Its owner keeps trying, but a fault is in the way.
    Blocked(AdminError),
    /// Its owner has died or given up. What the owner has started can still take effect.
    Abandoned(AdminError),
    Done,
    Failed(AdminError),
}

impl Phase {
    /// Any request can end, and an end is final. A leader that is busy with an earlier request
    /// sends a later one back to `Waiting`.
    const fn can_become(self, next: Self) -> bool {
        match (self, next) {
            (Self::Done | Self::Failed(_), _) => false,
            (_, Self::Done | Self::Failed(_))
            | (Self::Sent | Self::Delivered | Self::Running, Self::Waiting)
            | (Self::Sent | Self::Waiting, Self::Delivered)
            | (Self::Delivered | Self::Blocked(_), Self::Running)
            | (Self::Running | Self::Blocked(_), Self::Blocked(_))
            | (Self::Delivered | Self::Running | Self::Blocked(_), Self::Abandoned(_)) => true,
            _ => false,
        }
    }

    /// The state that the page shows.
    pub(crate) const fn state(self) -> AdminState {
        match self {
            Self::Waiting => AdminState::Waiting,
            Self::Sent | Self::Delivered | Self::Running => AdminState::Pending,
            Self::Blocked(cause) | Self::Abandoned(cause) => AdminState::Interrupted(cause),
            Self::Done => AdminState::Done,
            Self::Failed(error) => AdminState::Failed(error),
        }
    }
}

/// The open administrative requests, and the most recent finished ones.
#[derive(Debug, Clone, Default, Serialize)]
pub struct AdminTracker {
    /// In submission order.
    requests: Vec<TrackedRequest>,
    last_id: AdminId,
}

#[derive(Debug, Clone, Serialize)]
pub(crate) struct TrackedRequest {
    pub(crate) id: AdminId,
    pub(crate) action: Action,
    phase: Phase,
    /// When the state that the user sees last changed.
    updated_at: VirtualTime,
    /// `None` until the request is delivered.
    pub(crate) start: Option<RequestStart>,
}

/// The state in which a request was delivered, against which its effect shows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RequestStart {
    /// The event that the owner's responses refer to.
    pub(crate) delivery: EventId,
    /// When the request was delivered, moved forward by each period in which it was blocked.
    pub(crate) at: VirtualTime,
    /// The newest version that any store had reported, if the request is about a known region.
    pub(crate) region: Option<Region>,
    /// The term of the leader that executes the request. For a transfer, that of the newest leader.
    pub(crate) term: Term,
    /// The ends of the executing leader's log.
    pub(crate) truncated: LogIndex,
    pub(crate) last: LogIndex,
}

/// What *Step by step* follows of a request.
#[derive(Debug, Clone, Copy)]
pub(crate) struct AdminStatus {
    pub(crate) state: AdminState,
    /// The event that delivered the request, or `None` while it is in flight.
    pub(crate) delivery: Option<EventId>,
}

impl AdminTracker {
    pub(crate) fn submit(&mut self, action: Action, phase: Phase, now: VirtualTime) -> AdminId {
        while self.requests.len() - self.open().count() > MAX_FINISHED_REQUESTS
            && let Some(oldest) = self.requests.iter().position(|request| !request.is_open())
        {
            self.requests.remove(oldest);
        }

        self.last_id = self.last_id.next();
        let id = self.last_id;
        self.requests.push(TrackedRequest { id, action, phase, updated_at: now, start: None });
        id
    }

    /// All tracked requests, oldest first.
    pub(crate) fn operations(&self) -> impl Iterator<Item = AdminOperation> {
        self.requests.iter().map(|request| AdminOperation {
            id: request.id,
            action: request.action.clone(),
            region: request.start.as_ref().and_then(|start| start.region.clone()).map(Box::new),
            state: request.phase.state(),
            updated_at: request.updated_at,
        })
    }

    /// The ID of the request that was submitted last.
    pub(crate) const fn last_id(&self) -> AdminId {
        self.last_id
    }

    /// Returns `None` if the request is no longer tracked.
    pub(crate) fn status(&self, id: AdminId) -> Option<AdminStatus> {
        let request = self.requests.iter().find(|request| request.id == id)?;
        Some(AdminStatus { state: request.phase.state(), delivery: request.delivery() })
    }

    /// Whether the request has reached its owner. The page does not show this.
    #[must_use]
    pub fn is_delivered(&self, id: AdminId) -> bool {
        self.status(id).is_some_and(|status| status.delivery.is_some())
    }

    /// The requests that have reached their owners at `now`.
    pub(crate) fn delivered_at(
        &mut self,
        now: VirtualTime,
    ) -> impl Iterator<Item = &mut TrackedRequest> {
        let is_new = move |start: &RequestStart| start.at == now;
        self.requests.iter_mut().filter(move |request| request.start.as_ref().is_some_and(is_new))
    }

    pub(crate) fn get(&self, id: AdminId) -> &TrackedRequest {
        self.requests.iter().find(|request| request.id == id).expect("an open request is tracked")
    }

    pub(crate) fn get_mut(&mut self, id: AdminId) -> &mut TrackedRequest {
        self.requests
            .iter_mut()
            .find(|request| request.id == id)
            .expect("an open request is tracked")
    }

    /// The requests that have not ended, oldest first.
    pub(crate) fn open(&self) -> impl Iterator<Item = &TrackedRequest> {
        self.requests.iter().filter(|request| request.is_open())
    }

    /// The open requests whose turn comes before that of `request`. Two requests to stores may
    /// overlap, because a leader decides for itself what it accepts, and an injected bug can change
    /// that.
    pub(crate) fn ahead_of(
        &self,
        request: &TrackedRequest,
    ) -> impl Iterator<Item = &TrackedRequest> {
        let takes_turns =
            |either: &TrackedRequest| either.is_for_scheduler() || either.phase == Phase::Waiting;
        self.open().filter(move |earlier| {
            earlier.precedes(request) && (takes_turns(earlier) || takes_turns(request))
        })
    }

    /// Whether an earlier request for the same region was open when `request` was sent.
    pub(crate) fn has_overlapped(&self, request: &TrackedRequest) -> bool {
        self.requests.iter().any(|earlier| {
            earlier.precedes(request)
                && (earlier.phase.state().is_pending() || earlier.updated_at > request.updated_at)
        })
    }

    pub(crate) fn on_process_end(&mut self, process: StoreId, now: VirtualTime) {
        for request in self.requests.iter_mut().filter(|request| request.owner() == process) {
            request.advance(Phase::Abandoned(AdminError::down(process)), now);
        }
    }
}

impl TrackedRequest {
    pub(crate) const fn phase(&self) -> Phase {
        self.phase
    }

    /// Moves on to `next`, unless the current phase cannot become it.
    pub(crate) fn advance(&mut self, next: Phase, now: VirtualTime) {
        if !self.phase.can_become(next) {
            return;
        }
        if next.state() != self.phase.state() {
            let blocked_us = self.blocked_us(now);
            if let Some(start) = &mut self.start {
                start.at = start.at.plus(blocked_us);
            }
            self.updated_at = now;
        }
        if next == Phase::Waiting {
            self.start = None;
        }
        self.phase = next;
    }

    /// The store that the request is addressed to, or the scheduler.
    pub(crate) const fn owner(&self) -> StoreId {
        match self.action {
            Action::Admin { store, .. } => store,
            _ => StoreId::SCHEDULER,
        }
    }

    pub(crate) fn is_for_scheduler(&self) -> bool {
        self.owner() == StoreId::SCHEDULER
    }

    pub(crate) fn delivery(&self) -> Option<EventId> {
        Some(self.start.as_ref()?.delivery)
    }

    /// Returns `None` before the delivery, and if the owner's response is the whole result.
    pub(crate) fn goal(&self) -> Option<AdminGoal> {
        AdminGoal::of(&self.action, self.start.as_ref()?.region.as_ref()?)
    }

    /// Whether an operator in the request's region can be its own. A transfer can outlive its
    /// operator, and later requests do not wait for it.
    pub(crate) fn may_have_operator(&self) -> bool {
        let is_transfer = matches!(self.goal(), Some(AdminGoal::Leader(_)));
        self.is_for_scheduler() && !(is_transfer && matches!(self.phase, Phase::Abandoned(_)))
    }

    /// A snapshot ends at an entry that the leader appends for it. Entries that the leader appended
    /// just before it, in the same round, are part of the log at the request's start.
    pub(crate) fn include_concurrent_entries(&mut self, projection: &Projection) {
        let owner =
            self.action.region().and_then(|region| projection.replica_on(region, self.owner()));
        if let (Some(AdminGoal::Snapshot(_)), Some(owner), Some(start)) =
            (self.goal(), owner, &mut self.start)
        {
            start.last = start.last.max(owner.last.index.prev());
        }
    }

    /// Whether the request has waited, or has run unblocked, for [`ADMIN_TIMEOUT_MS`].
    pub(crate) fn is_overdue(&self, now: VirtualTime) -> bool {
        let since = self.start.as_ref().map_or(self.updated_at, |start| start.at);
        now.since(since) >= ADMIN_TIMEOUT_MS * US_PER_MS + self.blocked_us(now)
    }

    /// How long the current obstacle has been in the way.
    fn blocked_us(&self, now: VirtualTime) -> u64 {
        match self.phase {
            Phase::Blocked(_) => now.since(self.updated_at),
            _ => 0,
        }
    }

    /// The regions that the request needs for itself. Elections and cancellations take no turn,
    /// because they are meant to interrupt.
    pub(crate) fn regions(&self) -> Vec<RegionId> {
        match &self.action {
            Action::Admin { request, .. } => match request.command {
                AdminCommand::Campaign | AdminCommand::ForgetLeader => Vec::new(),
                AdminCommand::Step(OperatorStep::Merge { target }) => vec![request.region, target],
                _ => vec![request.region],
            },
            Action::Operator { request: OperatorRequest::Cancel { .. } } => Vec::new(),
            Action::Operator { request: OperatorRequest::Merge { region, target } } => {
                vec![*region, *target]
            }
            action => action.region().into_iter().collect(),
        }
    }

    const fn is_open(&self) -> bool {
        !self.phase.state().is_final()
    }

    fn precedes(&self, later: &Self) -> bool {
        self.id < later.id && self.regions().iter().any(|region| later.regions().contains(region))
    }
}

#[cfg(test)]
mod tests {
    use types::store::AdminRequest;

    use super::*;

    const NOW: VirtualTime = VirtualTime::ZERO;

    fn compact() -> Action {
        let command = AdminCommand::CompactLog { keep: 0 };
        Action::Admin {
            store: StoreId::new(1),
            request: AdminRequest { region: RegionId::new(1), command },
        }
    }

    fn split(region: u64) -> Action {
        Action::Operator {
            request: OperatorRequest::Split { region: RegionId::new(region), key: None },
        }
    }

    #[test]
    fn requests_take_turns_unless_both_go_to_stores() {
        let mut tracker = AdminTracker::default();
        let ahead = [compact(), compact(), split(2), split(1), compact()].map(|action| {
            let id = tracker.submit(action, Phase::Sent, NOW);
            tracker.ahead_of(tracker.get(id)).count()
        });
        assert_eq!(ahead, [0, 0, 0, 2, 1]);
    }

    #[test]
    fn only_time_without_an_obstacle_counts_toward_the_timeout() {
        let at = |seconds: u64| NOW.plus(seconds * 1_000 * US_PER_MS);
        let mut tracker = AdminTracker::default();
        let id = tracker.submit(compact(), Phase::Running, NOW);
        let request = tracker.get_mut(id);
        request.start = Some(RequestStart {
            delivery: EventId::default(),
            at: NOW,
            region: None,
            term: Term::ZERO,
            truncated: LogIndex::ZERO,
            last: LogIndex::ZERO,
        });
        request.advance(Phase::Blocked(AdminError::NoQuorum), at(15));
        request.advance(Phase::Blocked(AdminError::SchedulerUnavailable), at(50));
        assert!(!request.is_overdue(at(100)));
        request.advance(Phase::Running, at(100));
        assert!(!request.is_overdue(at(104)) && request.is_overdue(at(105)));
        request.advance(Phase::Blocked(AdminError::TimedOut), at(105));
        assert!(request.is_overdue(at(200)));
    }

    #[test]
    fn abandoned_request_can_only_end_and_an_end_is_final() {
        let cause = AdminError::NoQuorum;
        let ends = [Phase::Done, Phase::Failed(cause)];
        for next in [Phase::Waiting, Phase::Running, Phase::Blocked(cause)].into_iter().chain(ends)
        {
            assert_eq!(Phase::Abandoned(cause).can_become(next), ends.contains(&next));
            assert!(ends.iter().all(|end| !end.can_become(next)));
        }
    }
}

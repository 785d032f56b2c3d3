//! The life cycle of administrative requests: waiting, running, and then done, failed or
//! interrupted.
//!
//! A request is reported as done if and only if it took effect. One that is
//! [interrupted](AdminState::Interrupted) stays tracked until its outcome is known, and is then
//! corrected. The conductor decides this in `conductor/outcomes.rs`.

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

/// The number of finished requests retained for display.
const MAX_FINISHED_REQUESTS: usize = 16;

/// How long after one request is done the next may start, in virtual microseconds. The scheduler
/// needs this time to learn of the change, and would otherwise plan for the old region.
const TURN_GAP_US: u64 = 50_000;

#[derive(Debug, Clone, Default)]
pub(crate) struct AdminTracker {
    /// The tracked requests, in submission order.
    requests: Vec<TrackedRequest>,
    last_id: AdminId,
}

#[derive(Debug, Clone)]
pub(crate) struct TrackedRequest {
    pub(crate) operation: AdminOperation,
    /// When the request was submitted, or last had to wait for its turn.
    started_at: VirtualTime,
    /// The event that delivered the request, or `None` while it is in flight or waiting.
    delivery: Option<EventId>,
    /// Whether the recipient has started to process the request. Until then, it can be withdrawn.
    is_handed_over: bool,
    /// Whether the request was sent to a store while an earlier one for its region was running.
    overlaps_earlier: bool,
    /// Whether a store has refused the request because of an earlier one, so that it is sent again.
    is_retry: bool,
    /// `None` until the request is handed over, and for requests that only need a response.
    pub(crate) progress: Option<Progress>,
}

/// What the conductor knows about a request that its recipient has started.
#[derive(Debug, Clone)]
pub(crate) struct Progress {
    pub(crate) goal: AdminGoal,
    pub(crate) start: RequestStart,
    /// `None` while the region has no working leader.
    pub(crate) steady: Option<SteadyPeriod>,
}

/// The state in which a request started, against which its effect shows. The term and the indexes
/// are the recipient's, or zero for the scheduler.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RequestStart {
    /// The newest version that any store had reported.
    pub(crate) region: Region,
    pub(crate) term: Term,
    pub(crate) truncated: LogIndex,
    pub(crate) last: LogIndex,
}

impl Progress {
    /// Returns `None` if `action` only needs a response.
    pub(crate) fn new(action: &Action, start: RequestStart) -> Option<Self> {
        Some(Self { goal: AdminGoal::of(action, &start.region)?, start, steady: None })
    }
}

/// A period in which one leader has had a quorum, and has received no step from the scheduler.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SteadyPeriod {
    pub(crate) since: VirtualTime,
    pub(crate) term: Term,
    /// The leader's last index at the start of the period.
    pub(crate) last: LogIndex,
}

/// How far a request has come.
#[derive(Debug, Clone, Copy)]
pub(crate) struct AdminStatus {
    pub(crate) state: AdminState,
    /// The event that delivered the request, or `None` while it is in flight.
    pub(crate) delivery: Option<EventId>,
}

impl AdminTracker {
    pub(crate) fn submit(&mut self, action: Action, now: VirtualTime) -> AdminId {
        let is_finished = |request: &TrackedRequest| {
            request.state(now) != AdminState::Pending && !request.is_queued()
        };
        let finished = self.requests.iter().filter(|request| is_finished(request)).count();
        let mut surplus = finished.saturating_sub(MAX_FINISHED_REQUESTS);
        self.requests.retain(|request| {
            let is_dropped = surplus > 0 && is_finished(request);
            surplus -= usize::from(is_dropped);
            !is_dropped
        });
        let overlaps_earlier = self.requests.iter().any(|earlier| {
            earlier.state(now) == AdminState::Pending && earlier.shares_region_with(&action)
        });
        self.last_id = self.last_id.next();
        let id = self.last_id;
        let state = AdminState::Pending;
        let mut request = TrackedRequest {
            operation: AdminOperation { id, action, state, is_waiting: false, updated_at: now },
            started_at: now,
            delivery: None,
            is_handed_over: false,
            overlaps_earlier,
            is_retry: false,
            progress: None,
        };
        request.operation.is_waiting =
            self.requests.iter().any(|earlier| request.waits_for(earlier, now));
        self.requests.push(request);
        id
    }

    /// All tracked requests as of `now`, oldest first.
    pub(crate) fn operations(&self, now: VirtualTime) -> impl Iterator<Item = AdminOperation> {
        self.requests.iter().map(move |request| {
            let mut operation = request.operation.clone();
            if request.state(now) != operation.state {
                operation.state = request.state(now);
                operation.updated_at = request.deadline();
            }
            operation
        })
    }

    /// The ID of the request that was submitted last.
    pub(crate) const fn last_id(&self) -> AdminId {
        self.last_id
    }

    /// How far a request has come, or `None` if it is no longer tracked.
    pub(crate) fn status(&self, id: AdminId, now: VirtualTime) -> Option<AdminStatus> {
        let request = self.get(id)?;
        Some(AdminStatus { state: request.state(now), delivery: request.delivery })
    }

    pub(crate) fn get(&self, id: AdminId) -> Option<&TrackedRequest> {
        self.requests.iter().find(|request| request.operation.id == id)
    }

    pub(crate) fn get_mut(&mut self, id: AdminId) -> Option<&mut TrackedRequest> {
        self.requests.iter_mut().find(|request| request.operation.id == id)
    }

    /// The request that `event` delivered, or `None` for the conductor's own requests.
    pub(crate) fn delivered_by(&mut self, event: EventId) -> Option<&mut TrackedRequest> {
        self.requests.iter_mut().find(|request| request.delivery == Some(event))
    }

    /// The requests whose outcome is not known yet.
    pub(crate) fn unresolved(&self) -> impl Iterator<Item = &TrackedRequest> {
        self.requests.iter().filter(|request| !request.operation.state.is_final())
    }

    /// Returns whether request `id` must wait for an earlier one, and marks it accordingly.
    pub(crate) fn wait_for_turn(&mut self, id: AdminId, now: VirtualTime) -> bool {
        let Some(position) = self.requests.iter().position(|request| request.operation.id == id)
        else {
            return false;
        };
        let (earlier, rest) = self.requests.split_at_mut(position);
        let request = &mut rest[0];
        if request.operation.is_waiting {
            request.started_at = now;
        }
        request.operation.is_waiting = earlier.iter().any(|other| request.waits_for(other, now));
        request.operation.is_waiting
    }

    pub(crate) fn mark_delivered(&mut self, id: AdminId, event: EventId) {
        if let Some(request) = self.get_mut(id) {
            request.delivery = Some(event);
        }
    }

    /// Fails the requests that `process` had received when it exited, unless they are under way.
    pub(crate) fn on_process_end(&mut self, process: StoreId, now: VirtualTime) {
        for request in &mut self.requests {
            let is_lost = request.delivery.is_some() && request.progress.is_none();
            if is_lost && request.recipient() == process {
                request.report(AdminState::Failed(AdminError::down(process)), now);
            }
        }
    }

    /// Records that the scheduler is still working on `region`.
    pub(crate) fn on_scheduler_step(&mut self, region: RegionId) {
        for progress in self.requests.iter_mut().filter_map(|request| request.progress.as_mut()) {
            if progress.start.region.id == region {
                progress.steady = None;
            }
        }
    }
}

impl TrackedRequest {
    /// The store that the request is addressed to, or the scheduler.
    pub(crate) const fn recipient(&self) -> StoreId {
        match self.operation.action {
            Action::Admin { store, .. } => store,
            _ => StoreId::SCHEDULER,
        }
    }

    pub(crate) fn is_for_scheduler(&self) -> bool {
        self.recipient() == StoreId::SCHEDULER
    }

    /// Whether the request has waited for its turn, so that its recipient may no longer be right.
    pub(crate) fn has_waited(&self) -> bool {
        self.started_at > self.operation.updated_at
    }

    pub(crate) fn state(&self, now: VirtualTime) -> AdminState {
        match self.operation.state {
            AdminState::Pending if now < self.deadline() => AdminState::Pending,
            AdminState::Pending if self.is_handed_over => {
                AdminState::Interrupted(AdminError::TimedOut)
            }
            AdminState::Pending => AdminState::Failed(AdminError::Expired),
            state => state,
        }
    }

    /// Records that the recipient is about to process the request. Returns `false` if the request
    /// has expired, in which case it must not be processed.
    pub(crate) fn hand_over(&mut self, now: VirtualTime) -> bool {
        self.apply_timeout(now);
        self.is_handed_over = self.operation.state == AdminState::Pending;
        self.is_handed_over
    }

    /// Ends the request, or corrects its result. An interruption keeps its first cause.
    pub(crate) fn report(&mut self, state: AdminState, now: VirtualTime) {
        self.apply_timeout(now);
        let is_news = match self.operation.state {
            AdminState::Pending => state != AdminState::Pending,
            AdminState::Interrupted(_) => state.is_final(),
            AdminState::Done | AdminState::Failed(_) => false,
        };
        if is_news {
            self.operation.state = state;
            self.operation.is_waiting = false;
            self.operation.updated_at = now;
        }
    }

    /// Makes the request wait for its turn instead of failing, if `result` says that an earlier one
    /// was in its way. Returns whether it must be sent again.
    pub(crate) fn retry_after(&mut self, result: AdminState, now: VirtualTime) -> bool {
        let is_in_the_way = matches!(
            result,
            AdminState::Failed(
                AdminError::ChangeInProgress
                    | AdminError::TransferInProgress
                    | AdminError::MergeInProgress
                    | AdminError::RegionChanged
            )
        );
        let may_retry = self.overlaps_earlier && !self.is_retry && !self.is_for_scheduler();
        if !is_in_the_way || !may_retry || self.state(now) != AdminState::Pending {
            return false;
        }
        self.is_retry = true;
        self.operation.is_waiting = true;
        self.delivery = None;
        self.is_handed_over = false;
        self.progress = None;
        true
    }

    /// Corrects the reason of a refusal that the scheduler has based on outdated members.
    pub(crate) fn explain_refusal(&self, result: AdminState) -> AdminState {
        let Some(progress) = self.progress.as_ref().filter(|_| self.is_for_scheduler()) else {
            return result;
        };
        let has_peer = |store| progress.start.region.peer_on(store).is_some();
        let is_outdated = match result {
            AdminState::Failed(AdminError::HasPeer(store)) => !has_peer(store),
            AdminState::Failed(AdminError::NoPeer(store)) => has_peer(store),
            _ => false,
        };
        if is_outdated { AdminState::Failed(AdminError::SchedulerNotReady) } else { result }
    }

    fn apply_timeout(&mut self, now: VirtualTime) {
        if self.state(now) != self.operation.state {
            self.operation.state = self.state(now);
            self.operation.updated_at = self.deadline();
        }
    }

    const fn deadline(&self) -> VirtualTime {
        self.started_at.plus(ADMIN_TIMEOUT_MS * US_PER_MS)
    }

    /// Whether the request is among the inputs that wait for a paused or late process.
    fn is_queued(&self) -> bool {
        let is_open = self.operation.state == AdminState::Pending;
        is_open && self.delivery.is_some() && !self.is_handed_over
    }

    /// The scheduler runs one operator per region, and gives it up if anything else changes the
    /// region. Two requests to stores may overlap, because a leader decides for itself what it
    /// accepts, and an injected bug can change that.
    fn waits_for(&self, earlier: &Self, now: VirtualTime) -> bool {
        let is_running = match earlier.state(now) {
            AdminState::Pending => true,
            AdminState::Done => now.since(earlier.operation.updated_at) < TURN_GAP_US,
            AdminState::Failed(_) | AdminState::Interrupted(_) => false,
        };
        let takes_turns = self.is_for_scheduler()
            || earlier.is_for_scheduler()
            || earlier.operation.is_waiting
            || self.is_retry;
        is_running && takes_turns && earlier.shares_region_with(&self.operation.action)
    }

    fn shares_region_with(&self, action: &Action) -> bool {
        let own = changed_regions(&self.operation.action);
        changed_regions(action).iter().any(|region| own.contains(region))
    }
}

/// The regions that `action` needs for itself. Elections and cancellations take no turn, because
/// they are meant to interrupt.
fn changed_regions(action: &Action) -> Vec<RegionId> {
    match action {
        Action::Admin { request, .. } => match request.command {
            AdminCommand::Campaign | AdminCommand::ForgetLeader => Vec::new(),
            AdminCommand::Step(OperatorStep::Merge { target }) => vec![request.region, target],
            _ => vec![request.region],
        },
        Action::Operator { request: OperatorRequest::Cancel { .. } } => Vec::new(),
        Action::Operator { request: OperatorRequest::Merge { region, target } } => {
            vec![*region, *target]
        }
        _ => action.region().into_iter().collect(),
    }
}

#[cfg(test)]
mod tests {
    use types::store::AdminRequest;

    use super::*;

    const R1: RegionId = RegionId::new(1);
    const S1: StoreId = StoreId::new(1);
    const NOW: VirtualTime = VirtualTime::ZERO;

    fn compact() -> Action {
        let command = AdminCommand::CompactLog { keep: 0 };
        Action::Admin { store: S1, request: AdminRequest { region: R1, command } }
    }

    fn split(region: RegionId) -> Action {
        Action::Operator { request: OperatorRequest::Split { region, key: None } }
    }

    #[test]
    fn requests_take_turns_unless_both_go_to_stores() {
        let waits = |first, second| {
            let mut tracker = AdminTracker::default();
            tracker.submit(first, NOW);
            let id = tracker.submit(second, NOW);
            tracker.wait_for_turn(id, NOW)
        };
        assert!(waits(split(R1), split(R1)));
        assert!(waits(split(R1), compact()));
        assert!(waits(compact(), split(R1)));
        assert!(!waits(compact(), compact()));
        assert!(!waits(split(R1), split(RegionId::new(2))));
    }

    #[test]
    fn only_an_interruption_is_corrected() {
        let interrupted = AdminState::Interrupted(AdminError::NoQuorum);
        let failed = AdminState::Failed(AdminError::NoChange);
        let after = |states: [AdminState; 2]| {
            let mut tracker = AdminTracker::default();
            let id = tracker.submit(compact(), NOW);
            let request = tracker.get_mut(id).expect("the request is tracked");
            states.into_iter().for_each(|state| request.report(state, NOW));
            request.state(NOW)
        };
        assert_eq!(after([interrupted, AdminState::Done]), AdminState::Done);
        assert_eq!(after([interrupted, AdminState::Interrupted(AdminError::Busy)]), interrupted);
        assert_eq!(after([failed, AdminState::Done]), failed);
    }
}

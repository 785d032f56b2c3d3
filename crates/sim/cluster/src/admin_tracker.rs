//! Tracks each administrative request until it completes or fails.
//!
//! Stores and the scheduler respond when they accept or reject a request. A store may lose its
//! leadership, or its peer, before an accepted request takes effect, so completion is detected from
//! the facts of all stores.
//!
//! A request that is reported as failed never takes effect afterward, unless its error says that it
//! [may](AdminError::may_take_effect). In particular, a request that is still waiting for a paused
//! process at its deadline is withdrawn.

use frames::action::{Action, AdminOperation};
use types::{
    admin::{ADMIN_TIMEOUT_MS, AdminError, AdminId, AdminReply, AdminState},
    event::EventId,
    id::StoreId,
    raft::{ConfState, RaftFact, Role, TransferEnd},
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, Region, RegionEpoch},
    time::{US_PER_MS, VirtualTime},
    view::{Fact, FactBody, RegionChange},
};

/// The number of finished requests retained for display.
const MAX_FINISHED_REQUESTS: usize = 16;

#[derive(Debug, Clone, Default)]
pub(crate) struct AdminTracker {
    /// The tracked requests, in submission order.
    requests: Vec<TrackedRequest>,
    last_id: AdminId,
}

#[derive(Debug, Clone)]
struct TrackedRequest {
    operation: AdminOperation,
    /// The event that delivered the request, or `None` while it is in flight.
    delivery: Option<EventId>,
    /// Whether the recipient has started to process the request. Until then, it can be withdrawn.
    is_handed_over: bool,
    /// The newest known version of the region when the request was accepted. Facts about this or
    /// an older version come from lagging peers and do not complete the request.
    accepted_in: Option<Region>,
}

/// How far a request has come.
#[derive(Debug, Clone, Copy)]
pub(crate) struct AdminStatus {
    pub(crate) state: AdminState,
    /// `false` for a request that has timed out but can still complete.
    pub(crate) is_final: bool,
    /// The event that delivered the request, or `None` while it is in flight.
    pub(crate) delivery: Option<EventId>,
}

impl AdminTracker {
    /// Restores the tracker after a reload, marking the `pending` requests as interrupted.
    pub(crate) fn resume(pending: Vec<Action>, now: VirtualTime) -> Self {
        let mut tracker = Self::default();
        for action in pending {
            let id = tracker.submit(action, now);
            tracker.fail_request(id, AdminError::Interrupted, now);
        }
        tracker
    }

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
        self.last_id = self.last_id.next();
        self.requests.push(TrackedRequest {
            operation: AdminOperation {
                id: self.last_id,
                action,
                state: AdminState::Pending,
                updated_at: now,
            },
            delivery: None,
            is_handed_over: false,
            accepted_in: None,
        });
        self.last_id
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
        let request = self.requests.iter().find(|request| request.operation.id == id)?;
        Some(AdminStatus {
            state: request.state(now),
            is_final: request.operation.state != AdminState::Pending,
            delivery: request.delivery,
        })
    }

    pub(crate) fn mark_delivered(&mut self, id: AdminId, event: EventId) {
        if let Some(request) = self.pending_mut().find(|request| request.operation.id == id) {
            request.delivery = Some(event);
        }
    }

    /// Records that the recipient is about to process the request that `event` delivered. Returns
    /// `false` if the request has expired, in which case it must not be processed.
    pub(crate) fn hand_over(&mut self, event: EventId, now: VirtualTime) -> bool {
        let Some(request) = self.pending_mut().find(|request| request.delivery == Some(event))
        else {
            // The conductor's own requests are not tracked.
            return true;
        };
        match request.state(now) {
            AdminState::Pending => request.is_handed_over = true,
            expired => request.finish(expired, now),
        }
        request.is_handed_over
    }

    pub(crate) fn fail_request(&mut self, id: AdminId, error: AdminError, now: VirtualTime) {
        if let Some(request) = self.pending_mut().find(|request| request.operation.id == id) {
            request.finish(AdminState::Failed(error), now);
        }
    }

    /// Handles the reply that accepts or rejects a request. `newest` looks up the newest known
    /// version of the request's region.
    pub(crate) fn on_reply(
        &mut self,
        reply: AdminReply,
        now: VirtualTime,
        newest: impl FnOnce(&Action) -> Option<Region>,
    ) {
        let matches_reply = |request: &&mut TrackedRequest| request.delivery == Some(reply.request);
        match (self.pending_mut().find(matches_reply), reply.state) {
            (None, _) => {}
            (Some(request), AdminState::Pending) => {
                request.accepted_in = newest(&request.operation.action);
            }
            (Some(request), state) => request.finish(state, now),
        }
    }

    pub(crate) fn on_fact(&mut self, store: StoreId, fact: &Fact, now: VirtualTime) {
        for request in self.pending_mut() {
            if let Some(state) = request.outcome_from_fact(store, fact) {
                request.finish(state, now);
            }
        }
    }

    /// Updates the pending requests after a store or the scheduler exits. Requests can be lost,
    /// because an exiting process drops its unprocessed inputs and the scheduler also drops its
    /// running operators.
    pub(crate) fn on_process_end(&mut self, process: StoreId, now: VirtualTime) {
        for request in self.pending_mut().filter(|request| request.delivery.is_some()) {
            let error = match request.operation.action {
                Action::Operator { .. } if process == StoreId::SCHEDULER => AdminError::Interrupted,
                Action::Admin { store, .. } if store != process => continue,
                Action::Admin { store, .. } if !request.is_handed_over => {
                    AdminError::StoreDown(store)
                }
                // A crash can discard the response but keep the disk write with the proposal.
                Action::Admin { .. } if request.accepted_in.is_none() => AdminError::Interrupted,
                _ => continue,
            };
            request.finish(AdminState::Failed(error), now);
        }
    }

    /// The requests without a final result. This includes those past their deadline, which can
    /// still complete.
    fn pending_mut(&mut self) -> impl Iterator<Item = &mut TrackedRequest> {
        self.requests.iter_mut().filter(|request| request.operation.state == AdminState::Pending)
    }
}

impl TrackedRequest {
    const fn deadline(&self) -> VirtualTime {
        self.operation.updated_at.plus(ADMIN_TIMEOUT_MS * US_PER_MS)
    }

    /// Whether the request is among the inputs that wait for a paused or late process.
    fn is_queued(&self) -> bool {
        let is_open = self.operation.state == AdminState::Pending;
        is_open && self.delivery.is_some() && !self.is_handed_over
    }

    fn state(&self, now: VirtualTime) -> AdminState {
        match self.operation.state {
            AdminState::Pending if now < self.deadline() => AdminState::Pending,
            AdminState::Pending if self.is_handed_over => AdminState::Failed(AdminError::TimedOut),
            AdminState::Pending => AdminState::Failed(AdminError::Expired),
            state => state,
        }
    }

    fn finish(&mut self, state: AdminState, now: VirtualTime) {
        let is_repeat = matches!(state, AdminState::Failed(_)) && now >= self.deadline();
        // After the deadline, the request has already been reported as timed out. Keep that error
        // instead of reporting a second failure.
        if is_repeat {
            self.operation.state = self.state(now);
            self.operation.updated_at = self.deadline();
        } else {
            self.operation.state = state;
            self.operation.updated_at = now;
        }
    }

    /// Returns the request's final state if `fact`, reported by `store`, shows that the request has
    /// completed or failed.
    fn outcome_from_fact(&self, store: StoreId, fact: &Fact) -> Option<AdminState> {
        let before = self.accepted_in.as_ref()?;
        if fact.region != before.id {
            return None;
        }
        if let Some(state) = merge_outcome(&self.operation.action, before.epoch, &fact.body) {
            return Some(state);
        }
        let is_done = match (&self.operation.action, &fact.body) {
            (
                action,
                FactBody::RegionChanged {
                    region,
                    members,
                    by: RegionChange::Split | RegionChange::Membership | RegionChange::Snapshot,
                },
            ) => is_region_change_applied(action, before.epoch, region, members),
            (Action::Admin { store: target, request }, FactBody::PeerRemoved { peer }) => {
                let is_needed = match request.command {
                    AdminCommand::CompactLog { .. } => store == *target,
                    AdminCommand::SendSnapshot { to } => store == *target || to == *peer,
                    _ => false,
                };
                return is_needed.then_some(AdminState::Failed(AdminError::RegionChanged));
            }
            (Action::Admin { store: target, request }, FactBody::Raft(fact)) => {
                return raft_command_outcome(
                    &request.command,
                    before,
                    store == *target,
                    store,
                    fact,
                );
            }
            _ => false,
        };
        is_done.then_some(AdminState::Done)
    }
}

/// Returns the final state of a request if `fact` ends a merge of its region, or prevents the merge
/// that `action` requests. `before` is the region's epoch when the request was accepted.
fn merge_outcome(action: &Action, before: RegionEpoch, fact: &FactBody) -> Option<AdminState> {
    let is_direct = matches!(action, Action::Admin { .. });
    let requested = match action {
        Action::Admin { request, .. } => match request.command {
            AdminCommand::Step(OperatorStep::Merge { target }) => Some(target),
            _ => None,
        },
        Action::Operator { request: OperatorRequest::Merge { target, .. } } => Some(*target),
        _ => None,
    };
    let error = match fact {
        FactBody::Merged { target } if requested == Some(*target) => return Some(AdminState::Done),
        FactBody::Merged { .. } => AdminError::RegionChanged,
        FactBody::RegionChanged { region, by, .. }
            if requested.is_some() && region.epoch > before =>
        {
            match by {
                // The scheduler tries again after the rollback of a merge that preceded its own.
                RegionChange::RollbackMerge
                    if !is_direct && region.epoch.version == before.version + 1 =>
                {
                    return None;
                }
                RegionChange::RollbackMerge => AdminError::MergeRolledBack,
                // `PrepareMerge` is a no-op at the new epoch. Only the scheduler proposes it again.
                RegionChange::Split | RegionChange::Membership | RegionChange::CommitMerge
                    if is_direct =>
                {
                    AdminError::RegionChanged
                }
                _ => return None,
            }
        }
        _ => return None,
    };
    Some(AdminState::Failed(error))
}

/// Whether `region` and `members` show that the split or membership change in `action` has taken
/// effect. `before` is the region's epoch when the request was accepted.
fn is_region_change_applied(
    action: &Action,
    before: RegionEpoch,
    region: &Region,
    members: &ConfState,
) -> bool {
    let is_split_at = |key: &Option<bytes::Bytes>| {
        region.epoch.version > before.version && key.as_ref().is_none_or(|key| region.end == *key)
    };
    let command = match action {
        Action::Admin { request, .. } => &request.command,
        // Detect the split from the region's epoch and end key. The scheduler's reply may come much
        // later, because it can wait for a peer move that continues after the split.
        Action::Operator { request: OperatorRequest::Split { key, .. } } => {
            return is_split_at(key);
        }
        _ => return false,
    };
    let has_changed = region.epoch.conf_ver > before.conf_ver && !members.is_joint();
    let is_voter =
        |store: &StoreId| region.peer_on(*store).is_some_and(|peer| members.is_voter(peer.id));
    match command {
        AdminCommand::Step(OperatorStep::Split { key }) => is_split_at(key),
        AdminCommand::Step(OperatorStep::RemovePeer { peer }) => {
            has_changed && !members.contains(peer.id)
        }
        AdminCommand::Step(OperatorStep::PromoteLearner { peer }) => {
            has_changed && members.is_voter(peer.id)
        }
        AdminCommand::AddVoter { store } => has_changed && is_voter(store),
        AdminCommand::ChangeVoters { voters } => {
            has_changed && voters.len() == members.voters.len() && voters.iter().all(is_voter)
        }
        _ => false,
    }
}

/// Returns the final state of a leader transfer, compaction or snapshot command, or `None` if
/// `fact` does not determine it. `store` reported the fact, and `is_target` is true if the command
/// was sent to that store.
fn raft_command_outcome(
    command: &AdminCommand,
    region: &Region,
    is_target: bool,
    store: StoreId,
    fact: &RaftFact,
) -> Option<AdminState> {
    let is_on_store = |id| region.peer(id).is_some_and(|peer| peer.store == store);
    let transferee = match command {
        AdminCommand::TransferLeader { to } => Some(*to),
        AdminCommand::Step(OperatorStep::TransferLeader { to }) => Some(to.id),
        _ => None,
    };
    let is_done = match (command, fact) {
        (AdminCommand::CompactLog { .. }, RaftFact::Compacted { .. }) => is_target,
        (AdminCommand::SendSnapshot { to }, RaftFact::SnapshotRestored { .. }) => is_on_store(*to),
        (_, RaftFact::RoleChanged { role: Role::Leader, .. }) => {
            transferee.is_some_and(is_on_store)
        }
        (_, RaftFact::TransferEnded { to, end }) if transferee == Some(*to) => {
            return Some(AdminState::Failed(match end {
                // This is not a failure: the old leader steps down when the transferee starts its
                // election.
                TransferEnd::Deposed => return None,
                TransferEnd::TimedOut => AdminError::TimedOut,
                TransferEnd::Canceled => AdminError::Canceled,
                TransferEnd::Removed => AdminError::NotVoter,
            }));
        }
        _ => false,
    };
    is_done.then_some(AdminState::Done)
}

#[cfg(test)]
mod tests {
    use types::{id::RegionId, store::AdminRequest};

    use super::*;

    /// The error of a request whose store crashes before it responds.
    fn error_after_crash(is_handed_over: bool) -> AdminState {
        let store = StoreId::new(1);
        let now = VirtualTime::ZERO;
        let event = EventId::default();
        let request = AdminRequest { region: RegionId::new(1), command: AdminCommand::Campaign };
        let mut tracker = AdminTracker::default();
        let id = tracker.submit(Action::Admin { store, request }, now);
        tracker.mark_delivered(id, event);
        if is_handed_over {
            assert!(tracker.hand_over(event, now));
        }
        tracker.on_process_end(store, now);
        tracker.operations(now).next().expect("the request is tracked").state
    }

    #[test]
    fn crash_leaves_the_result_unknown_only_if_the_store_saw_the_request() {
        let store_down = AdminError::StoreDown(StoreId::new(1));
        assert_eq!(error_after_crash(false), AdminState::Failed(store_down));
        assert_eq!(error_after_crash(true), AdminState::Failed(AdminError::Interrupted));
    }
}

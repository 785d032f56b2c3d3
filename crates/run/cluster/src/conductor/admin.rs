//! Validates and delivers administrative requests, and reports them to the [`AdminTracker`].
//!
//! [`AdminTracker`]: crate::admin_tracker::AdminTracker

use frames::{
    AdminGoal,
    action::{Action, ActionError},
};
use types::{
    admin::{AdminError, AdminId, AdminReply, AdminState},
    id::{RegionId, StoreId},
    scheduler::{OperatorRequest, OperatorStep},
    sorted::SortedSet,
    store::{AdminCommand, MAX_KEY_BYTES},
};

use super::{Conductor, actions::check_length, outcomes::Attempt};
use crate::{
    admin_tracker::{Phase, RequestStart, TrackedRequest},
    queue::Event,
    saved::{MAX_PENDING_ADMIN, SavedRequest},
};

/// What happens to a request when it is due.
#[derive(Debug, Clone, Copy)]
pub(super) enum Turn {
    Deliver(StoreId),
    Wait,
    /// Wait, while the scheduler stops this region's blocked operator.
    Replace(RegionId),
    Refuse(AdminError),
}

impl Conductor {
    pub(super) fn check_admin_command(
        &self,
        store: StoreId,
        command: &AdminCommand,
    ) -> Result<(), ActionError> {
        self.check_store_exists(store)?;
        self.check_membership_change_allowed(command.is_membership_change())?;
        if command.has_preallocated_ids() {
            return Err(ActionError::NamesNewIds);
        }
        match command {
            AdminCommand::AddVoter { store } => self.check_store_exists(*store),
            AdminCommand::ChangeVoters { voters } => {
                voters.iter().try_for_each(|store| self.check_store_exists(*store))?;
                let distinct: SortedSet<_> = voters.iter().collect();
                if voters.is_empty() || distinct.len() != voters.len() {
                    return Err(ActionError::BadVoters);
                }
                Ok(())
            }
            AdminCommand::Step(OperatorStep::Split { key: Some(key) }) => {
                check_length(key, MAX_KEY_BYTES)
            }
            _ => Ok(()),
        }
    }

    pub(super) fn check_operator_request(
        &self,
        request: &OperatorRequest,
    ) -> Result<(), ActionError> {
        self.check_scheduler_exists()?;
        self.check_membership_change_allowed(request.is_membership_change())?;
        match request {
            OperatorRequest::Split { key: Some(key), .. } => check_length(key, MAX_KEY_BYTES),
            _ => Ok(()),
        }
    }

    fn check_store_exists(&self, store: StoreId) -> Result<(), ActionError> {
        if store == StoreId::SCHEDULER {
            return Err(ActionError::NoSuchStore { store });
        }
        self.require_slot(store).map(drop)
    }

    pub(super) fn check_membership_change_allowed(
        &self,
        is_change: bool,
    ) -> Result<(), ActionError> {
        if is_change && self.settings.dialect().fixed_membership {
            return Err(ActionError::FixedMembership);
        }
        Ok(())
    }

    /// Tracks an [`Action::Admin`] or [`Action::Operator`], and sends it to its recipient.
    pub(super) fn submit_request(&mut self, action: Action) {
        let id = self.admin.submit(action.clone(), Phase::Sent, self.now);
        if self.admin.ahead_of(self.admin.get(id)).next().is_some() {
            self.advance_request(id, Phase::Waiting);
        }
        self.projection.on_action_request(id);
        self.send_request(id, action);
    }

    fn send_request(&mut self, id: AdminId, action: Action) {
        self.schedule_with_client_latency(match action {
            Action::Admin { store, request } => {
                Event::Admin { id, store, request: Box::new(request) }
            }
            Action::Operator { request } => {
                Event::Operator { id: Some(id), request: Box::new(request) }
            }
            other => unreachable!("not an administrative request: {other:?}"),
        });
    }

    /// Decides what happens to a request that is due at its owner.
    pub(super) fn admit_request(&mut self, id: AdminId) -> Turn {
        let turn = self.turn_of(self.admin.get(id));
        let request = self.admin.get_mut(id);
        match turn {
            Turn::Wait | Turn::Replace(_) => request.advance(Phase::Waiting, self.now),
            Turn::Refuse(error) => request.advance(Phase::Failed(error), self.now),
            Turn::Deliver(owner) => {
                if let Action::Admin { store, .. } = &mut request.action {
                    *store = owner;
                }
                request.advance(Phase::Delivered, self.now);
                let start = self.request_start(&self.admin.get(id).action);
                self.admin.get_mut(id).start = Some(start);
            }
        }
        turn
    }

    fn turn_of(&self, request: &TrackedRequest) -> Turn {
        let region = request.regions().first().and_then(|region| self.region_state(*region));
        let leader = region.as_ref().and_then(|region| {
            region
                .leader
                .filter(|leader| self.is_up(*leader) && !region.without_quorum.contains(leader))
        });
        // The leader may have changed while the request waited.
        let follows_leader =
            request.phase() == Phase::Waiting && !request.is_for_scheduler() && region.is_some();
        if !follows_leader && let Some(error) = self.absence(request.owner()) {
            return Turn::Refuse(error);
        }
        let Some(region) = region else {
            return Turn::Deliver(request.owner());
        };
        if request.regions().iter().any(|region| self.projection.is_merged_away(*region)) {
            return Turn::Refuse(AdminError::RegionChanged);
        }
        if request.is_overdue(self.now) {
            return Turn::Refuse(if region.has_quorum() {
                AdminError::TimedOut
            } else {
                AdminError::NoQuorum
            });
        }

        let mut ahead = self.admin.ahead_of(request);
        if let Some(turn) = ahead.find_map(|earlier| self.turn_behind(earlier, leader.is_some())) {
            return turn;
        }

        // The scheduler must plan against the region as it is now.
        let is_known = |region: &RegionId| {
            self.projection.newest_region(*region).is_none()
                || self.projection.is_known_to_scheduler(*region)
        };
        let is_outdated = request.is_for_scheduler() && !request.regions().iter().all(is_known);
        match leader {
            _ if !follows_leader && !is_outdated => Turn::Deliver(request.owner()),
            Some(leader) if follows_leader => Turn::Deliver(leader),
            Some(leader) if !self.network.are_connected(leader, StoreId::SCHEDULER) => {
                Turn::Refuse(AdminError::SchedulerUnavailable)
            }
            _ if region.has_quorum() => Turn::Wait,
            _ => Turn::Refuse(AdminError::NoQuorum),
        }
    }

    /// What a request does about the open request `earlier`, or `None` if it may overtake it.
    fn turn_behind(&self, earlier: &TrackedRequest, has_leader: bool) -> Option<Turn> {
        let attempt = Attempt::new(self, earlier);
        if attempt.as_ref().is_some_and(Attempt::awaits_new_entry) {
            return None;
        }
        let is_blocked = attempt.is_some_and(|attempt| attempt.obstacle().is_some());
        // Without a leader, the later request would get no further.
        if !is_blocked || !has_leader {
            return Some(Turn::Wait);
        }

        let region = earlier.action.region()?;
        let has_operator = earlier.may_have_operator() && self.projection.has_operator(region);
        let changes_region = !matches!(
            earlier.goal()?,
            AdminGoal::Leader(_) | AdminGoal::Snapshot(_) | AdminGoal::Compacted
        );
        if has_operator && self.is_responsive(StoreId::SCHEDULER) {
            Some(Turn::Replace(region))
        } else if !has_operator && !changes_region {
            None
        } else if !earlier.is_for_scheduler() {
            Some(Turn::Wait)
        } else {
            // A scheduler that restarts drops an operator whose region has changed.
            self.is_alive(StoreId::SCHEDULER).then_some(Turn::Wait)
        }
    }

    fn request_start(&self, action: &Action) -> RequestStart {
        let region = action.region().and_then(|region| self.projection.newest_region(region));
        // The owner may be a deposed leader, which works on the request in its own term and log.
        let leader = region.and_then(|region| match action.store() {
            Some(owner) => self.projection.replica_on(region.id, owner),
            None => self.projection.leader_of(region.id),
        });
        let term = match region {
            Some(region) if matches!(AdminGoal::of(action, region), Some(AdminGoal::Leader(_))) => {
                self.projection.newest_leader_term(region.id)
            }
            _ => leader.map(|leader| leader.term).unwrap_or_default(),
        };
        RequestStart {
            delivery: self.event,
            at: self.now,
            region: region.cloned(),
            term,
            truncated: leader.map(|leader| leader.truncated.index).unwrap_or_default(),
            last: leader.map(|leader| leader.last.index).unwrap_or_default(),
        }
    }

    /// Moves a request on. One that a leader has refused because of an earlier one is sent again.
    pub(super) fn advance_request(&mut self, id: AdminId, phase: Phase) {
        let request = self.admin.get(id);
        let was_too_early =
            matches!(phase, Phase::Failed(AdminError::Busy | AdminError::RegionChanged))
                && request.phase().state() == AdminState::Pending
                && !request.is_for_scheduler()
                && self.admin.has_overlapped(request);
        if was_too_early {
            self.send_request(id, request.action.clone());
        }
        self.admin
            .get_mut(id)
            .advance(if was_too_early { Phase::Waiting } else { phase }, self.now);
    }

    pub(super) fn on_admin_reply(&mut self, reply: AdminReply) {
        let Some(request) =
            self.admin.open().find(|request| request.delivery() == Some(reply.request))
        else {
            return;
        };
        let phase = match (reply.state, request.phase()) {
            (AdminState::Waiting | AdminState::Pending, _) => Phase::Running,
            (AdminState::Done, _) => Phase::Done,
            (AdminState::Failed(error), _) => Phase::Failed(error),
            // The owner sees only that time has run out, and not the fault that is the reason.
            (
                AdminState::Interrupted(AdminError::TimedOut | AdminError::TooFewKeys),
                Phase::Blocked(cause),
            )
            | (AdminState::Interrupted(cause), _) => Phase::Abandoned(cause),
        };
        self.advance_request(request.id, phase);
    }

    /// The open requests, for [`Conductor::restore_admin_requests`].
    pub(super) fn saved_requests(&self) -> Vec<SavedRequest> {
        let save = |request: &TrackedRequest| SavedRequest {
            action: request.action.clone(),
            start: request.start.clone().unwrap_or_else(|| self.request_start(&request.action)),
        };
        self.admin.open().take(MAX_PENDING_ADMIN).map(save).collect()
    }

    /// A reload has ended every owner. Even a request that was waiting may have started after the
    /// cluster was last saved.
    pub(super) fn restore_admin_requests(&mut self, open: &[SavedRequest]) {
        for SavedRequest { action, start } in open {
            let id =
                self.admin.submit(action.clone(), Phase::Abandoned(AdminError::Reloaded), self.now);
            self.admin.get_mut(id).start = Some(start.clone());
        }
    }
}

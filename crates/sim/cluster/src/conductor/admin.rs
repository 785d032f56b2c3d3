//! Validates and delivers administrative requests, and reports them to the [`AdminTracker`].
//!
//! [`AdminTracker`]: crate::admin_tracker::AdminTracker

use frames::{
    AdminGoal,
    action::{Action, AdminOperation, Misuse},
};
use types::{
    admin::{AdminError, AdminId, AdminReply, AdminState},
    id::StoreId,
    io::{Delivered, Input},
    scheduler::{OperatorRequest, OperatorStep, VoterChange},
    sorted::SortedSet,
    store::{AdminCommand, MAX_KEY_BYTES},
};

use super::{Conductor, actions::check_length};
use crate::{
    admin_tracker::{Progress, RequestStart, TrackedRequest},
    queue::Event,
    saved::{MAX_PENDING_ADMIN, SavedRequest},
};

impl Conductor {
    pub(super) fn check_admin_command(
        &self,
        store: StoreId,
        command: &AdminCommand,
    ) -> Result<(), Misuse> {
        self.check_store_exists(store)?;
        self.check_membership_change_allowed(command.is_membership_change())?;
        if command.has_preallocated_ids() {
            return Err(Misuse::NamesNewIds);
        }
        match command {
            AdminCommand::AddVoter { store } => self.check_store_exists(*store),
            AdminCommand::ChangeVoters { voters } => {
                voters.iter().try_for_each(|store| self.check_store_exists(*store))?;
                let distinct: SortedSet<_> = voters.iter().collect();
                if voters.is_empty() || distinct.len() != voters.len() {
                    return Err(Misuse::BadVoters);
                }
                Ok(())
            }
            AdminCommand::Step(OperatorStep::Split { key: Some(key) }) => {
                check_length(key, MAX_KEY_BYTES)
            }
            _ => Ok(()),
        }
    }

    pub(super) fn check_operator_request(&self, request: &OperatorRequest) -> Result<(), Misuse> {
        self.check_scheduler_exists()?;
        self.check_membership_change_allowed(request.is_membership_change())?;
        match request {
            OperatorRequest::Split { key: Some(key), .. } => check_length(key, MAX_KEY_BYTES),
            _ => Ok(()),
        }
    }

    fn check_store_exists(&self, store: StoreId) -> Result<(), Misuse> {
        if store == StoreId::SCHEDULER {
            return Err(Misuse::NoSuchStore { store });
        }
        self.require_slot(store).map(drop)
    }

    pub(super) fn check_membership_change_allowed(&self, is_change: bool) -> Result<(), Misuse> {
        if is_change && self.settings.dialect().fixed_membership {
            return Err(Misuse::FixedMembership);
        }
        Ok(())
    }

    /// Tracks an [`Action::Admin`] or [`Action::Operator`], and sends it to its recipient.
    pub(super) fn submit_request(&mut self, action: Action) {
        let id = self.admin.submit(action.clone(), self.now);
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

    /// The pending requests, for [`Conductor::restore_admin_requests`].
    pub(super) fn saved_requests(&self) -> Vec<SavedRequest> {
        let save = |request: &TrackedRequest| {
            let action = request.operation.action.clone();
            let start = match &request.progress {
                Some(progress) => Some(progress.start.clone()),
                None => self.request_start(&action),
            };
            SavedRequest { action, start }
        };
        self.admin
            .unresolved()
            .filter(|request| request.state(self.now) == AdminState::Pending)
            .take(MAX_PENDING_ADMIN)
            .map(save)
            .collect()
    }

    /// Interrupts the requests that were pending before a reload. Even one that was waiting may
    /// have started after the cluster was last saved.
    pub(super) fn restore_admin_requests(&mut self, pending: &[SavedRequest]) {
        for SavedRequest { action, start } in pending {
            let id = self.admin.submit(action.clone(), self.now);
            let request = self.admin.get_mut(id).expect("the request was just submitted");
            // A region that was merged away is not saved.
            request.progress = start
                .clone()
                .filter(|start| self.projection.newest_region(start.region.id).is_some())
                .and_then(|start| Progress::new(action, start));
            let state = match request.progress {
                Some(_) => AdminState::Interrupted(AdminError::Reloaded),
                None => AdminState::Failed(AdminError::Reloaded),
            };
            request.report(state, self.now);
        }
    }

    /// Readdresses a request that has waited for its turn to the current leader, and returns it.
    pub(super) fn follow_leader(&mut self, id: AdminId) -> Option<StoreId> {
        let tracked = self.admin.get_mut(id).filter(|request| request.has_waited())?;
        let Action::Admin { store, request } = &mut tracked.operation.action else {
            return None;
        };
        *store = self.projection.leader_of(request.region)?.id;
        Some(*store)
    }

    /// Starts tracking the effect of a request immediately before its recipient processes it, or
    /// withdraws the request if it must not run anymore. A paused store can receive a request long
    /// after it was sent.
    pub(super) fn review_input(&mut self, delivered: &mut Delivered) {
        if !matches!(delivered.input, Input::Admin(_) | Input::Operator(_)) {
            return;
        }
        let Some(request) = self.admin.delivered_by(delivered.event) else {
            return;
        };
        let AdminOperation { id, action, .. } = request.operation.clone();
        if !request.hand_over(self.now) {
            delivered.input = Input::Wake;
            return;
        }
        let progress = self.request_start(&action).and_then(|start| Progress::new(&action, start));
        if let Some(error) = progress.as_ref().and_then(|progress| self.refusal(&action, progress))
        {
            self.report_request(id, AdminState::Failed(error));
            delivered.input = Input::Wake;
        } else {
            self.admin.get_mut(id).expect("the request is tracked").progress = progress;
        }
    }

    /// Why a request cannot start, although its recipient may not know that yet. A leader notices a
    /// crash only after an election timeout, and the scheduler learns the members from a leader.
    fn refusal(&self, action: &Action, progress: &Progress) -> Option<AdminError> {
        match (action, &progress.goal) {
            (_, &AdminGoal::Snapshot(store)) if !self.is_alive(store) => {
                Some(AdminError::StoreDown(store))
            }
            (Action::Operator { .. }, _)
                if self.projection.is_merged_away(progress.start.region.id) =>
            {
                Some(AdminError::RegionChanged)
            }
            (
                Action::Operator { .. },
                &(AdminGoal::NoPeer(store) | AdminGoal::Moved { from: store, .. }),
            ) if progress.start.region.peer_on(store).is_none() => Some(AdminError::NoPeer(store)),
            _ => None,
        }
    }

    fn request_start(&self, action: &Action) -> Option<RequestStart> {
        let region = self.projection.newest_region(action.region()?)?;
        let owner = match action {
            Action::Admin { store, .. } => self.projection.replica_on(region.id, *store),
            _ => None,
        };
        Some(RequestStart {
            region: region.clone(),
            term: owner.map(|owner| owner.term).unwrap_or_default(),
            truncated: owner.map(|owner| owner.truncated.index).unwrap_or_default(),
            last: owner.map(|owner| owner.last.index).unwrap_or_default(),
        })
    }

    /// Records the result of a request, or sends it again if an earlier one was in its way.
    pub(super) fn report_request(&mut self, id: AdminId, result: AdminState) {
        let Some(request) = self.admin.get_mut(id) else {
            return;
        };
        if request.retry_after(result, self.now) {
            let action = request.operation.action.clone();
            self.send_request(id, action);
        } else {
            request.report(result, self.now);
        }
    }

    pub(super) fn on_admin_reply(&mut self, reply: AdminReply) {
        if let Some(request) = self.admin.delivered_by(reply.request) {
            let id = request.operation.id;
            let state = match request.explain_refusal(reply.state) {
                AdminState::Interrupted(error @ AdminError::UnsafeChange)
                    if !self.is_change_under_way(id) =>
                {
                    AdminState::Failed(error)
                }
                state => state,
            };
            self.report_request(id, state);
        }
    }

    /// Fails a membership change because the request for its new peer IDs, or the response, was
    /// lost.
    pub(super) fn on_peer_id_request_failed(&mut self, change: &VoterChange, error: AdminError) {
        let state = AdminState::Failed(error);
        self.on_admin_reply(AdminReply { request: change.request, state });
    }
}

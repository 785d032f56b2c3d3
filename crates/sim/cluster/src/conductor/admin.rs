//! Validates and delivers administrative requests, and reports them to the [`AdminTracker`].
//!
//! [`AdminTracker`]: crate::admin_tracker::AdminTracker

use frames::action::{Action, Misuse};
use types::{
    admin::{AdminError, AdminReply, AdminState},
    event::EventId,
    id::StoreId,
    io::{Delivered, Input},
    scheduler::{OperatorRequest, OperatorStep, VoterChange},
    sorted::SortedSet,
    store::{AdminCommand, AdminRequest, MAX_KEY_BYTES},
};

use super::{Conductor, actions::check_length};
use crate::queue::Event;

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

    pub(super) fn send_admin_request(&mut self, store: StoreId, request: AdminRequest) {
        let action = Action::Admin { store, request: request.clone() };
        let id = self.admin.submit(action, self.now);
        self.projection.on_action_request(id);
        self.schedule_with_client_latency(Event::Admin { id, store, request: Box::new(request) });
    }

    pub(super) fn send_operator_request(&mut self, request: OperatorRequest) {
        let action = Action::Operator { request: request.clone() };
        let id = self.admin.submit(action, self.now);
        self.projection.on_action_request(id);
        self.schedule_with_client_latency(Event::Operator {
            id: Some(id),
            request: Box::new(request),
        });
    }

    /// Checks an input immediately before its recipient processes it, and withdraws it if it is an
    /// administrative request that must not run anymore. A paused store can receive a request long
    /// after it was validated.
    pub(super) fn review_input(&mut self, delivered: &mut Delivered) {
        let event = delivered.event;
        let is_withdrawn = match &mut delivered.input {
            Input::Admin(_) | Input::Operator(_) if !self.admin.hand_over(event, self.now) => true,
            Input::Admin(request) => {
                let review = self.review_admin_request(request);
                if let Err(error) = review {
                    self.reject_admin_request(event, error);
                }
                review.is_err()
            }
            _ => false,
        };
        if is_withdrawn {
            delivered.input = Input::Wake;
        }
    }

    fn review_admin_request(&self, request: &AdminRequest) -> Result<(), AdminError> {
        match &request.command {
            // The leader notices a crash only after an election timeout.
            AdminCommand::SendSnapshot { to } => {
                let region = self.projection.newest_region(request.region);
                match region.and_then(|region| region.peer(*to)) {
                    Some(peer) if self.check_store_is_alive(peer.store).is_err() => {
                        Err(AdminError::StoreDown(peer.store))
                    }
                    _ => Ok(()),
                }
            }
            _ => Ok(()),
        }
    }

    fn reject_admin_request(&mut self, request: EventId, error: AdminError) {
        self.on_admin_reply(AdminReply { request, state: AdminState::Failed(error) });
    }

    pub(super) fn on_admin_reply(&mut self, reply: AdminReply) {
        self.admin.on_reply(reply, self.now, |action| {
            self.projection.newest_region(action.region()?).cloned()
        });
    }

    /// Fails a membership change because the request for its new peer IDs, or the response, was
    /// lost.
    pub(super) fn on_peer_id_request_failed(&mut self, change: &VoterChange, error: AdminError) {
        self.reject_admin_request(change.request, error);
    }
}

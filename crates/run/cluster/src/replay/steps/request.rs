//! The request whose steps are traced.

use bytes::Bytes;
use frames::{OperationState, action::Action, steps::StepKind};
use raft::decode_conf_change;
use types::{
    admin::{AdminError, AdminId, AdminState},
    codec,
    id::{OperationId, StoreId},
    raft::{Entry, EntryKind, LogPosition},
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, ChangeContext, Proposal},
};

use crate::{admin_tracker::AdminStatus, conductor::Conductor};

#[derive(Debug)]
pub(super) enum Request {
    Operation {
        id: OperationId,
        state: OperationState,
    },
    Admin {
        id: AdminId,
        kind: AdminKind,
        status: AdminStatus,
    },
    /// A log entry that no action of the user accounts for.
    Entry(LogPosition),
    Crash(StoreId),
    /// A crash that waits for the store to reach a chosen point.
    PlannedCrash(StoreId),
    Restart(StoreId),
}

/// What an administrative request does to its region.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum AdminKind {
    Compaction,
    Snapshot {
        to: Option<StoreId>,
    },
    Membership,
    Split {
        key: Option<Bytes>,
    },
    Merge,
    /// Starts an election, in order to transfer leadership.
    Election,
    Other,
}

impl Request {
    /// The request of `action`, which `conductor` has just executed.
    pub(super) fn after(action: &Action, conductor: &Conductor) -> Self {
        match *action {
            Action::Submit { .. } => {
                let id = conductor.newest_ui_operation().expect("an operation was submitted");
                Self::Operation { id, state: OperationState::Open }
            }
            Action::Crash { store } => Self::Crash(store),
            Action::CrashAt { store, .. } => Self::PlannedCrash(store),
            Action::Start { store } => Self::Restart(store),
            _ => Self::Admin {
                id: conductor.admin_requests().last_id(),
                kind: AdminKind::of(action, conductor),
                status: AdminStatus { state: AdminState::Pending, delivery: None },
            },
        }
    }

    /// Copies the request's state from the conductor, which forgets old requests.
    pub(super) fn refresh(&mut self, conductor: &Conductor) {
        match self {
            Self::Operation { id, state } => {
                if let Some(current) = conductor.ui_client().operation_state(*id) {
                    state.clone_from(current);
                }
            }
            Self::Admin { id, status, .. } => {
                if let Some(current) = conductor.admin_requests().status(*id) {
                    *status = current;
                }
            }
            Self::Entry(_) | Self::Crash(_) | Self::PlannedCrash(_) | Self::Restart(_) => {}
        }
    }

    /// Ends an unfinished request as a reload does. `resumed` is the conductor after the reload.
    pub(super) fn interrupt(&mut self, resumed: &Conductor) {
        match self {
            Self::Operation { state: OperationState::Open, .. } => self.refresh(resumed),
            Self::Admin { status, .. } if status.state.is_pending() => {
                status.state = AdminState::Interrupted(AdminError::Reloaded);
            }
            _ => {}
        }
    }

    /// Whether the request has timed out, so that only a late response can still decide it.
    pub(super) fn has_timed_out(&self) -> bool {
        match self {
            Self::Operation { state, .. } => matches!(state, OperationState::Unknown { .. }),
            Self::Admin { status, .. } => matches!(status.state, AdminState::Interrupted(_)),
            Self::Entry(_) | Self::Crash(_) | Self::PlannedCrash(_) | Self::Restart(_) => false,
        }
    }

    pub(super) const fn admin_kind(&self) -> Option<&AdminKind> {
        match self {
            Self::Admin { kind, .. } => Some(kind),
            _ => None,
        }
    }

    /// Whether a leader has appended `entry` to carry out this request. A client's entries are
    /// recognized by their request ID instead.
    pub(super) fn owns(&self, entry: &Entry) -> bool {
        match self {
            Self::Entry(at) => entry.position() == *at,
            Self::Admin { kind, status, .. } => {
                // After a timeout, a matching entry is more likely to be another request's.
                let is_pending = status.state.is_pending();
                status.delivery.is_some() && is_pending && kind.is_carried_out_by(entry)
            }
            Self::Operation { .. } | Self::Crash(_) | Self::PlannedCrash(_) | Self::Restart(_) => {
                false
            }
        }
    }

    /// The last step, which states the result.
    pub(super) fn ending(&self) -> Option<StepKind> {
        match self {
            Self::Operation { state, .. } => Some(StepKind::OperationEnded(state.clone())),
            Self::Admin { status, .. } => Some(StepKind::RequestEnded(status.state)),
            Self::Entry(_) | Self::Crash(_) | Self::PlannedCrash(_) | Self::Restart(_) => None,
        }
    }
}

impl AdminKind {
    fn of(action: &Action, conductor: &Conductor) -> Self {
        match action {
            Action::Admin { request, .. } => match &request.command {
                AdminCommand::CompactLog { .. } => Self::Compaction,
                AdminCommand::SendSnapshot { to } => {
                    Self::Snapshot { to: conductor.projection().store_of(*to) }
                }
                AdminCommand::Step(OperatorStep::Split { key }) => Self::Split { key: key.clone() },
                AdminCommand::Step(OperatorStep::Merge { .. }) => Self::Merge,
                AdminCommand::Campaign
                | AdminCommand::TransferLeader { .. }
                | AdminCommand::Step(OperatorStep::TransferLeader { .. }) => Self::Election,
                command if command.is_membership_change() => Self::Membership,
                _ => Self::Other,
            },
            Action::Operator { request } => match request {
                OperatorRequest::AddPeer { .. }
                | OperatorRequest::RemovePeer { .. }
                | OperatorRequest::MovePeer { .. } => Self::Membership,
                OperatorRequest::Split { key, .. } => Self::Split { key: key.clone() },
                OperatorRequest::Merge { .. } => Self::Merge,
                OperatorRequest::TransferLeader { .. } => Self::Election,
                _ => Self::Other,
            },
            _ => Self::Other,
        }
    }

    fn is_carried_out_by(&self, entry: &Entry) -> bool {
        match (self, entry.kind) {
            // After a transfer, the new leader's no-op comes first.
            (Self::Membership, EntryKind::ConfChange | EntryKind::NoOp) => true,
            // A follower accepts only a snapshot that is ahead of it, so the leader adds an entry.
            (Self::Snapshot { .. }, EntryKind::NoOp) => true,
            (_, EntryKind::ConfChange | EntryKind::NoOp) => false,
            (_, EntryKind::Normal) => match (self, decode_proposal(entry)) {
                (Self::Split { key }, Some(Proposal::Split(split))) => {
                    key.as_ref().is_none_or(|key| *key == split.key)
                }
                (Self::Compaction, Some(Proposal::CompactLog { .. }))
                | (Self::Membership, Some(Proposal::Probe))
                | (
                    Self::Merge,
                    Some(
                        Proposal::PrepareMerge(_)
                        | Proposal::CommitMerge(_)
                        | Proposal::RollbackMerge { .. },
                    ),
                ) => true,
                _ => false,
            },
        }
    }
}

pub(super) fn decode_proposal(entry: &Entry) -> Option<Proposal> {
    (entry.kind == EntryKind::Normal).then(|| codec::decode(&entry.data).ok())?
}

/// The stores on which a membership change adds a peer.
pub(super) fn added_stores(entry: &Entry) -> Vec<StoreId> {
    decode_conf_change(entry)
        .and_then(|change| codec::decode::<ChangeContext>(&change.context).ok())
        .map(|context| context.added.iter().map(|peer| peer.store).collect())
        .unwrap_or_default()
}

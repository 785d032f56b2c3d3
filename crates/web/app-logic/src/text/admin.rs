//! The text of administrative requests and of their errors.

use frames::action::AdminOperation;
use i18n::{key, message};
use types::{
    admin::{AdminError, AdminState},
    id::{RegionId, StoreId},
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, PeerMeta},
};

use crate::text::{
    Message,
    format::{display_bytes, join_stores},
    variants::{self, store_message},
};

/// Describes an admin command sent to a peer.
pub(crate) fn describe_admin_command(command: &AdminCommand, store: StoreId) -> Message {
    match command {
        AdminCommand::TransferLeader { .. } => store_message(key!("done-transfer"), store),
        AdminCommand::ChangeJointly(_) => store_message(key!("done-change-peers"), store),
        AdminCommand::CompactLog { keep } => {
            message!(store_message(key!("done-compact"), store), keep = *keep as usize)
        }
        AdminCommand::Campaign => store_message(key!("done-campaign"), store),
        AdminCommand::ForgetLeader => store_message(key!("done-forget-leader"), store),
        AdminCommand::Step(step) => self::describe_operator_step(step, store),
        AdminCommand::AddVoter { store: on } => {
            message!(store_message(key!("done-add-voter"), store), on = on.to_string())
        }
        AdminCommand::ChangeVoters { voters } => {
            message!(
                store_message(key!("done-change-voters"), store),
                voters = join_stores(voters, ", ")
            )
        }
        AdminCommand::Split { key, .. } => {
            message!(store_message(key!("done-split"), store), key = display_bytes(key))
        }
        AdminCommand::SendSnapshot { .. } => store_message(key!("done-send-snapshot"), store),
    }
}

/// Describes a request sent to the scheduler.
pub(crate) fn describe_operator_request(request: &OperatorRequest) -> Message {
    let about = |key, region: &RegionId| message!(key, region = region.to_string());
    let on = |key, region: &RegionId, store: &StoreId| {
        message!(about(key, region), store = store.to_string())
    };
    match request {
        OperatorRequest::AddPeer { region, store } => on(key!("done-operator-add"), region, store),
        OperatorRequest::RemovePeer { region, store } => {
            on(key!("done-operator-remove"), region, store)
        }
        OperatorRequest::MovePeer { region, from, to } => {
            message!(on(key!("done-operator-move"), region, to), from = from.to_string())
        }
        OperatorRequest::TransferLeader { region, to } => {
            on(key!("done-operator-transfer"), region, to)
        }
        OperatorRequest::Split { region, key: Some(key) } => {
            message!(about(key!("done-operator-split"), region), key = display_bytes(key))
        }
        OperatorRequest::Split { region, key: None } => {
            about(key!("done-operator-split-halves"), region)
        }
        OperatorRequest::Merge { region, target } => {
            message!(about(key!("done-operator-merge"), region), target = target.to_string())
        }
        OperatorRequest::Stop { region } | OperatorRequest::Cancel { region } => {
            about(key!("done-operator-cancel"), region)
        }
        OperatorRequest::TakeOffline { store } => {
            store_message(key!("done-operator-offline"), *store)
        }
        OperatorRequest::BringOnline { store } => {
            store_message(key!("done-operator-online"), *store)
        }
    }
}

/// Describes an operator step sent to a peer.
fn describe_operator_step(step: &OperatorStep, store: StoreId) -> Message {
    let about = |key, peer: &PeerMeta| {
        message!(store_message(key, store), peer = peer.id.to_string(), on = peer.store.to_string())
    };
    match step {
        OperatorStep::AddPeer { peer } | OperatorStep::AddLearner { peer } => {
            about(key!("done-add-peer"), peer)
        }
        OperatorStep::PromoteLearner { peer } => about(key!("done-promote-peer"), peer),
        OperatorStep::RemovePeer { peer } => about(key!("done-remove-peer"), peer),
        OperatorStep::TransferLeader { .. } => store_message(key!("done-transfer"), store),
        OperatorStep::Split { key: Some(key) } => {
            message!(store_message(key!("done-split"), store), key = display_bytes(key))
        }
        OperatorStep::Split { key: None } => store_message(key!("done-split-halves"), store),
        OperatorStep::Merge { target } => {
            message!(store_message(key!("done-merge"), store), target = target.to_string())
        }
    }
}

/// Says what was requested, why it did not happen, and whether it still can. Empty for a request
/// that is pending or done.
pub(crate) fn describe_failure(operation: &AdminOperation) -> Vec<Message> {
    let request = variants::describe_action(&operation.action);
    match operation.state {
        AdminState::Failed(error) => vec![message!("admin-failed", request), describe_error(error)],
        AdminState::Interrupted(error) => {
            vec![message!("admin-interrupted", request), describe_error(error)]
        }
        AdminState::Waiting | AdminState::Pending | AdminState::Done => Vec::new(),
    }
}

pub(crate) fn describe_error(error: AdminError) -> Message {
    match error {
        AdminError::StoreDown(store) => store_message(key!("admin-store-down"), store),
        AdminError::SchedulerUnavailable => message!("admin-scheduler-unavailable"),
        AdminError::NoPeer(store) => store_message(key!("admin-no-peer"), store),
        AdminError::HasPeer(store) => store_message(key!("admin-has-peer"), store),
        AdminError::NotLeader(store) => store_message(key!("admin-not-leader"), store),
        AdminError::NotVoter => message!("admin-not-voter"),
        AdminError::NoChange => message!("admin-no-change"),
        AdminError::Busy => message!("admin-busy"),
        AdminError::UnsafeChange => message!("admin-unsafe-change"),
        AdminError::PeerDown(store) => store_message(key!("admin-peer-down"), store),
        AdminError::TransferredFirst(store) => {
            store_message(key!("admin-transferred-first"), store)
        }
        AdminError::NoSuccessor => message!("admin-no-successor"),
        AdminError::BadSplitKey => message!("admin-bad-split-key"),
        AdminError::TooFewKeys => message!("admin-too-few-keys"),
        AdminError::NothingToCompact => message!("admin-nothing-to-compact"),
        AdminError::Unsupported => message!("admin-unsupported"),
        AdminError::RegionChanged => message!("admin-region-changed"),
        AdminError::Replaced => message!("admin-replaced"),
        AdminError::Paused(store) => store_message(key!("admin-paused"), store),
        AdminError::IsLeader(store) => store_message(key!("admin-is-leader"), store),
        AdminError::HalfMoved(store) => store_message(key!("admin-half-moved"), store),
        AdminError::EmptyVoter(store) => store_message(key!("admin-empty-voter"), store),
        AdminError::DiskFull(store) => store_message(key!("admin-disk-full"), store),
        AdminError::CutOff(store) => store_message(key!("admin-cut-off"), store),
        AdminError::NoQuorum => message!("admin-no-quorum"),
        AdminError::TransferFailed(store) => store_message(key!("admin-transfer-failed"), store),
        AdminError::SnapshotLost(store) => store_message(key!("admin-snapshot-lost"), store),
        AdminError::Reloaded => message!("admin-reloaded"),
        AdminError::TimedOut => message!("admin-timed-out"),
        AdminError::NotAdjacent => message!("admin-not-adjacent"),
        AdminError::NotAligned => message!("admin-not-aligned"),
    }
}

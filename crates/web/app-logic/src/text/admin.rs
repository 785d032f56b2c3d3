//! The text of administrative requests and of their errors.

use frames::action::Action;
use types::{
    admin::AdminError,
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
        AdminCommand::TransferLeader { .. } => store_message("done-transfer", store),
        AdminCommand::ChangePeers { .. } | AdminCommand::ChangeJointly(_) => {
            store_message("done-change-peers", store)
        }
        AdminCommand::CompactLog { keep } => {
            store_message("done-compact", store).with("keep", *keep as usize)
        }
        AdminCommand::Recover(_) => store_message("done-force-config", store),
        AdminCommand::Campaign => store_message("done-campaign", store),
        AdminCommand::ForgetLeader => store_message("done-forget-leader", store),
        AdminCommand::Step(step) => self::describe_operator_step(step, store),
        AdminCommand::AddVoter { store: on } => {
            store_message("done-add-voter", store).with("on", on.to_string())
        }
        AdminCommand::ChangeVoters { voters } => {
            store_message("done-change-voters", store).with("voters", join_stores(voters, ", "))
        }
        AdminCommand::Split { key, .. } => {
            store_message("done-split", store).with("key", display_bytes(key))
        }
        AdminCommand::SendSnapshot { .. } => store_message("done-send-snapshot", store),
    }
}

/// Describes a request sent to the scheduler.
pub(crate) fn describe_operator_request(request: &OperatorRequest) -> Message {
    let about = |key, region: &RegionId| Message::new(key).with("region", region.to_string());
    let on = |key, region: &RegionId, store: &StoreId| {
        about(key, region).with("store", store.to_string())
    };
    match request {
        OperatorRequest::AddPeer { region, store } => on("done-operator-add", region, store),
        OperatorRequest::RemovePeer { region, store } => on("done-operator-remove", region, store),
        OperatorRequest::MovePeer { region, from, to } => {
            on("done-operator-move", region, to).with("from", from.to_string())
        }
        OperatorRequest::TransferLeader { region, to } => on("done-operator-transfer", region, to),
        OperatorRequest::Split { region, key: Some(key) } => {
            about("done-operator-split", region).with("key", display_bytes(key))
        }
        OperatorRequest::Split { region, key: None } => about("done-operator-split-halves", region),
        OperatorRequest::Merge { region, target } => {
            about("done-operator-merge", region).with("target", target.to_string())
        }
        OperatorRequest::Cancel { region } => about("done-operator-cancel", region),
        OperatorRequest::TakeOffline { store } => store_message("done-operator-offline", *store),
        OperatorRequest::BringOnline { store } => store_message("done-operator-online", *store),
    }
}

/// Describes an operator step sent to a peer.
fn describe_operator_step(step: &OperatorStep, store: StoreId) -> Message {
    let about = |key, peer: &PeerMeta| {
        store_message(key, store)
            .with("peer", peer.id.to_string())
            .with("on", peer.store.to_string())
    };
    match step {
        OperatorStep::AddPeer { peer } | OperatorStep::AddLearner { peer } => {
            about("done-add-peer", peer)
        }
        OperatorStep::PromoteLearner { peer } => about("done-promote-peer", peer),
        OperatorStep::RemovePeer { peer } => about("done-remove-peer", peer),
        OperatorStep::TransferLeader { .. } => store_message("done-transfer", store),
        OperatorStep::Split { key: Some(key) } => {
            store_message("done-split", store).with("key", display_bytes(key))
        }
        OperatorStep::Split { key: None } => store_message("done-split-halves", store),
        OperatorStep::Merge { target } => {
            store_message("done-merge", store).with("target", target.to_string())
        }
    }
}

/// The notice for a failed request: what was requested, and why it failed.
pub(crate) fn describe_failure(action: &Action, error: AdminError) -> Vec<Message> {
    let outcome = if error.may_take_effect() {
        Message::new("admin-unconfirmed")
    } else {
        Message::new("admin-rejected")
    };
    let request = variants::describe_action(action);
    vec![outcome.with("request", request), describe_error(error)]
}

pub(crate) fn describe_error(error: AdminError) -> Message {
    match error {
        AdminError::StoreDown(store) => store_message("admin-store-down", store),
        AdminError::SchedulerUnavailable => Message::new("admin-scheduler-unavailable"),
        AdminError::SchedulerNotReady => Message::new("admin-scheduler-not-ready"),
        AdminError::NoPeer(store) => store_message("admin-no-peer", store),
        AdminError::HasPeer(store) => store_message("admin-has-peer", store),
        AdminError::NotLeader(store) => store_message("admin-not-leader", store),
        AdminError::NoLeader => Message::new("admin-no-leader"),
        AdminError::NotVoter => Message::new("admin-not-voter"),
        AdminError::NoChange => Message::new("admin-no-change"),
        AdminError::ChangeInProgress => Message::new("admin-change-in-progress"),
        AdminError::TransferInProgress => Message::new("admin-transfer-in-progress"),
        AdminError::Busy => Message::new("admin-busy"),
        AdminError::UnsafeChange | AdminError::UnsafeStep => Message::new("admin-unsafe-change"),
        AdminError::PeerDown(store) => store_message("admin-peer-down", store),
        AdminError::TransferredFirst(store) => store_message("admin-transferred-first", store),
        AdminError::NoSuccessor => Message::new("admin-no-successor"),
        AdminError::BadSplitKey => Message::new("admin-bad-split-key"),
        AdminError::TooFewKeys => Message::new("admin-too-few-keys"),
        AdminError::NothingToCompact => Message::new("admin-nothing-to-compact"),
        AdminError::SurvivorChanged(store) => store_message("admin-survivor-changed", store),
        AdminError::QuorumRestored => Message::new("admin-quorum-restored"),
        AdminError::Superseded => Message::new("admin-superseded"),
        AdminError::Expired => Message::new("admin-expired"),
        AdminError::NoOperator => Message::new("admin-no-operator"),
        AdminError::Unsupported => Message::new("admin-unsupported"),
        AdminError::RegionChanged => Message::new("admin-region-changed"),
        AdminError::TargetUnreachable => Message::new("admin-target-unreachable"),
        AdminError::Canceled => Message::new("admin-canceled"),
        AdminError::Interrupted => Message::new("admin-interrupted"),
        AdminError::TimedOut => Message::new("admin-timed-out"),
        AdminError::NotAdjacent => Message::new("admin-not-adjacent"),
        AdminError::NotAligned => Message::new("admin-not-aligned"),
        AdminError::MergeInProgress => Message::new("admin-merge-in-progress"),
        AdminError::ReplicaBehind(store) => store_message("admin-replica-behind", store),
        AdminError::MergeRolledBack => Message::new("admin-merge-rolled-back"),
    }
}

//! The text of administrative requests and of their errors.

use types::{
    action::Action,
    admin::AdminError,
    id::{RegionId, StoreId},
    scheduler::{OperatorRequest, OperatorStep},
    store::{AdminCommand, PeerMeta},
};

use super::{
    Arg, Sentence,
    format::shown,
    variants::{self, named},
};

/// What the user asked a peer to do.
pub(super) fn command(command: &AdminCommand, store: StoreId) -> Sentence {
    match command {
        AdminCommand::TransferLeader { to } => {
            named("done-transfer", store).with("peer", to.to_string())
        }
        AdminCommand::ChangePeers { .. } | AdminCommand::ChangeJointly(_) => {
            named("done-change-peers", store)
        }
        AdminCommand::CompactLog { keep } => {
            named("done-compact", store).with("keep", keep.to_string())
        }
        AdminCommand::Campaign => named("done-campaign", store),
        AdminCommand::ForgetLeader => named("done-forget-leader", store),
        AdminCommand::Step(step) => self::step(step, store),
        AdminCommand::AddVoter { store: on } => {
            named("done-add-voter", store).with("on", on.to_string())
        }
        AdminCommand::ChangeVoters { voters } => {
            let voters: Vec<String> = voters.iter().map(ToString::to_string).collect();
            named("done-change-voters", store).with("voters", voters.join(", "))
        }
        AdminCommand::Split { key, .. } => named("done-split", store).with("key", shown(key)),
        AdminCommand::SendSnapshot { to } => {
            named("done-send-snapshot", store).with("peer", to.to_string())
        }
    }
}

/// What the user asked the scheduler to do.
pub(super) fn operator(request: &OperatorRequest) -> Sentence {
    let about = |key, region: &RegionId| Sentence::plain(key).with("region", region.to_string());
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
        OperatorRequest::Split {
            region,
            key: Some(key),
        } => about("done-operator-split", region).with("key", shown(key)),
        OperatorRequest::Split { region, key: None } => about("done-operator-split-halves", region),
        OperatorRequest::Cancel { region } => about("done-operator-cancel", region),
        OperatorRequest::TakeOffline { store } => named("done-operator-offline", *store),
        OperatorRequest::BringOnline { store } => named("done-operator-online", *store),
    }
}

/// An operator step that the user asked a peer for.
fn step(step: &OperatorStep, store: StoreId) -> Sentence {
    let about = |key, peer: &PeerMeta| {
        named(key, store)
            .with("peer", peer.id.to_string())
            .with("on", peer.store.to_string())
    };
    match step {
        OperatorStep::AddPeer { peer } | OperatorStep::AddLearner { peer } => {
            about("done-add-peer", peer)
        }
        OperatorStep::PromoteLearner { peer } => about("done-promote-peer", peer),
        OperatorStep::RemovePeer { peer } => about("done-remove-peer", peer),
        OperatorStep::TransferLeader { to } => {
            named("done-transfer", store).with("peer", to.id.to_string())
        }
        OperatorStep::Split { key: Some(key) } => {
            named("done-split", store).with("key", shown(key))
        }
        OperatorStep::Split { key: None } => named("done-split-halves", store),
    }
}

/// The notice for a failed request: what was requested, and why it failed.
pub(super) fn failure(action: &Action, error: AdminError) -> Vec<Sentence> {
    let outcome = if error.may_take_effect() {
        Sentence::plain("admin-unconfirmed")
    } else {
        Sentence::plain("admin-rejected")
    };
    let request = Arg::List(vec![variants::action(action)]);
    vec![outcome.with("request", request), reason(error)]
}

fn reason(error: AdminError) -> Sentence {
    match error {
        AdminError::StoreDown(store) => named("admin-store-down", store),
        AdminError::SchedulerUnavailable => Sentence::plain("admin-scheduler-unavailable"),
        AdminError::SchedulerNotReady => Sentence::plain("admin-scheduler-not-ready"),
        AdminError::NoPeer(store) => named("admin-no-peer", store),
        AdminError::HasPeer(store) => named("admin-has-peer", store),
        AdminError::NotLeader(store) => named("admin-not-leader", store),
        AdminError::NoLeader => Sentence::plain("admin-no-leader"),
        AdminError::NotVoter => Sentence::plain("admin-not-voter"),
        AdminError::NoChange => Sentence::plain("admin-no-change"),
        AdminError::ChangeInProgress => Sentence::plain("admin-change-in-progress"),
        AdminError::TransferInProgress => Sentence::plain("admin-transfer-in-progress"),
        AdminError::Busy => Sentence::plain("admin-busy"),
        AdminError::UnsafeChange => Sentence::plain("admin-unsafe-change"),
        AdminError::TransferredFirst(store) => named("admin-transferred-first", store),
        AdminError::NoSuccessor => Sentence::plain("admin-no-successor"),
        AdminError::BadSplitKey => Sentence::plain("admin-bad-split-key"),
        AdminError::TooFewKeys => Sentence::plain("admin-too-few-keys"),
        AdminError::NothingToCompact => Sentence::plain("admin-nothing-to-compact"),
        AdminError::NoOperator => Sentence::plain("admin-no-operator"),
        AdminError::Unsupported => Sentence::plain("admin-unsupported"),
        AdminError::RegionChanged => Sentence::plain("admin-region-changed"),
        AdminError::TargetUnreachable => Sentence::plain("admin-target-unreachable"),
        AdminError::Canceled => Sentence::plain("admin-canceled"),
        AdminError::Interrupted => Sentence::plain("admin-interrupted"),
        AdminError::TimedOut => Sentence::plain("admin-timed-out"),
    }
}

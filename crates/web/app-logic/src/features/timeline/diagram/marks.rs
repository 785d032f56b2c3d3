//! Icons that mark the user's actions and major events.

use frames::action::Action;
use types::{
    id::StoreId,
    raft::RaftFact,
    scheduler::{OperatorRequest, OperatorStep},
    store::AdminCommand,
    view::{FactBody, RegionChange},
};

use super::{DiagramSource, Projection};
use crate::{
    commands,
    run::history::feed::{Line, What},
    text::{Message, facts, variants},
};

/// The y coordinate of marks that concern the whole cluster.
const CLUSTER_Y: f64 = 25.0;

#[derive(Debug, Clone, PartialEq)]
pub struct Mark {
    /// The number of the event, which is unique within a run.
    pub number: u64,
    pub x: f64,
    pub y: f64,
    /// Whether the user caused the event.
    pub is_action: bool,
    pub store: Option<StoreId>,
    pub icon: &'static str,
    pub text: Message,
}

pub(super) fn marks(source: &DiagramSource<'_>, projection: &Projection) -> Vec<Mark> {
    source
        .history
        .timeline
        .marks()
        .iter()
        .filter(|line| projection.is_drawn(line.at))
        .filter_map(|line| mark(line, source, projection))
        .collect()
}

fn mark(line: &Line, source: &DiagramSource<'_>, projection: &Projection) -> Option<Mark> {
    let region = match &line.what {
        What::Action(action) => action.region(),
        What::Fact(fact) => fact.fact.affected_region(),
        _ => None,
    };
    if region.is_some_and(|region| region != source.frame.region.id) {
        return None;
    }
    let (store, icon) = match &line.what {
        What::Action(Action::Rule { .. }) if source.hides_bug => return None,
        What::Action(action) => (action_store(action), action_icon(action)),
        What::Fact(fact) => (Some(fact.store), fact_icon(&fact.fact.body)),
        _ => (None, "partition"),
    };
    Some(Mark {
        number: line.number,
        x: projection.x(line.at),
        y: store.map_or(Some(CLUSTER_Y), |store| projection.y(store))?,
        is_action: !matches!(line.what, What::Fact(_)),
        store,
        icon,
        text: describe(&line.what, source)?,
    })
}

fn describe(what: &What, source: &DiagramSource<'_>) -> Option<Message> {
    Some(match what {
        What::Action(action) => variants::describe_action(action),
        What::Links { blocked, unblocked } => variants::describe_link_change(blocked, unblocked),
        What::Fact(fact) => facts::describe(fact, source.frame, &source.history.feed.peers),
        What::Skipped(_) | What::Late(_) | What::Reloaded => return None,
    })
}

/// The store in whose row an action is marked.
fn action_store(action: &Action) -> Option<StoreId> {
    let Action::Operator { request } = action else {
        return action.store();
    };
    match *request {
        OperatorRequest::AddPeer { store, .. }
        | OperatorRequest::RemovePeer { store, .. }
        | OperatorRequest::MovePeer { to: store, .. }
        | OperatorRequest::TransferLeader { to: store, .. }
        | OperatorRequest::TakeOffline { store }
        | OperatorRequest::BringOnline { store } => Some(store),
        OperatorRequest::Split { .. }
        | OperatorRequest::Stop { .. }
        | OperatorRequest::Cancel { .. }
        | OperatorRequest::Merge { .. } => None,
    }
}

fn action_icon(action: &Action) -> &'static str {
    match action {
        Action::Resume { .. } => "play",
        Action::Rule { .. } => "shieldx",
        Action::Drift { .. } | Action::CrashAt { .. } => "hourglass",
        Action::Workload(_) => "client",
        Action::AddStore => "plus",
        Action::Heal => "heal",
        Action::Partition { .. } | Action::Block { .. } | Action::Link { .. } => "partition",
        Action::Admin { request, .. } => admin_icon(&request.command),
        Action::Operator { request } => operator_icon(request),
        _ => commands::store_command_for_action(action)
            .map_or("settings", |(command, _)| command.icon),
    }
}

const fn operator_icon(request: &OperatorRequest) -> &'static str {
    match request {
        OperatorRequest::AddPeer { .. } => "plus",
        OperatorRequest::RemovePeer { .. }
        | OperatorRequest::Stop { .. }
        | OperatorRequest::Cancel { .. } => "x",
        OperatorRequest::MovePeer { .. } => "move",
        OperatorRequest::TransferLeader { .. } => "transfer",
        OperatorRequest::Split { .. } => "split",
        OperatorRequest::Merge { .. } => "merge",
        OperatorRequest::TakeOffline { .. } => "download",
        OperatorRequest::BringOnline { .. } => "check",
    }
}

fn fact_icon(body: &FactBody) -> &'static str {
    match body {
        FactBody::Raft(RaftFact::SnapshotRestored { .. }) => "snapshot",
        FactBody::Crashed(_) => "power",
        FactBody::RegionChanged { by: RegionChange::CommitMerge, .. } => "merge",
        FactBody::RegionChanged { by: RegionChange::Split, .. } => "split",
        _ => "client",
    }
}

const fn admin_icon(command: &AdminCommand) -> &'static str {
    match command {
        AdminCommand::TransferLeader { .. } => "transfer",
        AdminCommand::Campaign => "bolt",
        AdminCommand::Step(OperatorStep::Merge { .. }) => "merge",
        AdminCommand::CompactLog { .. } => "compact",
        AdminCommand::SendSnapshot { .. } => "snapshot",
        AdminCommand::Step(OperatorStep::Split { .. }) => "split",
        _ => "client",
    }
}

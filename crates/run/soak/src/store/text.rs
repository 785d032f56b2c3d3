//! Formats operations and peers for failure reports.

use linearizability::{Action, Operation};
use types::{
    id::{PeerId, StoreId},
    raft::{ConfState, Role},
    view::PeerView,
};

/// Formats an operation as one line.
pub(super) fn format_operation(operation: &Operation) -> String {
    let Operation { client, action, invoked, returned, .. } = operation;
    let end = returned.map_or_else(|| "unknown".to_owned(), |instant| instant.to_string());
    format!("client {client}, {invoked} to {end} us: {}", format_action(action))
}

fn format_action(action: &Action) -> String {
    use Action::{Append, CompareAndSet, Delete, Get, Put};
    let text = |value: &Vec<u8>| String::from_utf8_lossy(value).into_owned();
    let formatted = |value: &Option<Vec<u8>>| value.as_ref().map_or("nothing".to_owned(), text);
    match action {
        Get { value } => format!("get returned {}", formatted(value)),
        Put { value } => format!("put {}", text(value)),
        Append { value } => format!("append {}", text(value)),
        Delete => "delete".to_owned(),
        CompareAndSet { expected, value, ok } => {
            format!("compare-and-set {} to {}: {ok}", formatted(expected), text(value))
        }
    }
}

/// Returns a suffix for the peer's membership role, or an empty string for a plain voter.
fn role_suffix(members: &ConfState, peer: PeerId) -> &'static str {
    let incoming = members.voters.contains(&peer);
    let outgoing = members.outgoing.contains(&peer);
    match (incoming, outgoing) {
        (false, false) => " (learner)",
        (false, true) => " (outgoing)",
        (true, false) if members.is_joint() => " (incoming)",
        (true, _) => "",
    }
}

/// Formats a peer's current state as one line.
pub(super) fn format_peer(store: StoreId, view: &PeerView, members: &ConfState) -> String {
    let epoch = view.region.epoch;
    let peers: Vec<String> = view
        .region
        .peers
        .iter()
        .map(|peer| format!("{} on {}{}", peer.id, peer.store, role_suffix(members, peer.id)))
        .collect();
    let leader = match (view.role, view.leader) {
        (Role::Leader, _) => String::new(),
        (_, None) => " without a leader".to_owned(),
        (_, Some(leader)) => format!(" of {leader}"),
    };
    let hibernating = if view.is_hibernating { ", hibernating" } else { "" };
    format!(
        "{} on {store}: {}, {:?}{leader} in {}{hibernating}; log {} to {}, commit {}, applied {}; \
         epoch {epoch} of {}; {:?}",
        view.region.id,
        view.peer,
        view.role,
        view.hard_state.term,
        view.truncated,
        view.last,
        view.hard_state.commit,
        view.applied,
        peers.join(", "),
        view.snapshot,
    )
}

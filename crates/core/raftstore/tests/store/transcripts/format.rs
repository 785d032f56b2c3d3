//! The notation of the transcripts. `8@T6` is the entry at index 8, from term 6.

use bytes::Bytes;
use types::{
    raft::{ConfState, RaftFact, Role},
    store::Region,
    view::{Fact, FactBody, PeerView, RegionChange},
};

pub(super) fn text(bytes: &Bytes) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

pub(super) fn region(region: &Region) -> String {
    let (start, end) = (text(&region.start), text(&region.end));
    format!("{} [{start:?}, {end:?}) epoch={}", region.id, region.epoch)
}

/// Lists the stores of the voters and of the learners.
fn members(region: &Region, members: &ConfState) -> String {
    let mut voters = Vec::new();
    let mut learners = Vec::new();
    for peer in &region.peers {
        let list = if members.is_voter(peer.id) { &mut voters } else { &mut learners };
        list.push(peer.store.to_string());
    }
    if learners.is_empty() {
        format!("voters={}", voters.join(","))
    } else {
        format!("voters={} learners={}", voters.join(","), learners.join(","))
    }
}

/// Describes a fact, or returns `None` if it changes neither a region nor its leader.
pub(super) fn fact(fact: &Fact) -> Option<String> {
    let id = fact.region;
    Some(match &fact.body {
        FactBody::Started { region, .. } if region.peers.is_empty() => {
            format!("creates an empty peer of {id}")
        }
        FactBody::RegionChanged { region: changed, members: conf_state, by } => {
            let cause = match by {
                RegionChange::Membership => "membership change".to_owned(),
                other => format!("{other:?}"),
            };
            format!("applies {cause}: {} {}", region(changed), members(changed, conf_state))
        }
        FactBody::Merged { target } => format!("hands {id} over to {target}"),
        FactBody::PeerRemoved { .. } => format!("destroys its peer of {id}"),
        FactBody::Raft(RaftFact::RoleChanged { role: Role::Leader, term, .. }) => {
            format!("leads {id} in {term}")
        }
        FactBody::Raft(RaftFact::Compacted { to }) => format!("compacts {id} up to {to}"),
        FactBody::Raft(RaftFact::SnapshotSent { last, .. }) => {
            format!("sends a snapshot of {id} at {last}")
        }
        _ => return None,
    })
}

pub(super) fn peer(peer: &PeerView) -> String {
    let pairs: Vec<String> =
        peer.data.iter().map(|(_, key, value)| format!("{}={}", text(key), text(value))).collect();
    format!("{} applied={} {{{}}}", region(&peer.region), peer.applied, pairs.join(", "))
}

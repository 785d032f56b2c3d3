//! Finds lagging TinyKV followers that prevent the leader from committing its next entry.

use i18n::{Arg, Message, key, message};
use serde::{Deserialize, Serialize};

use crate::cluster::Cluster;
use crate::outcome::server_name;
use crate::symptom::Symptom;

/// A leader, and the followers that lack the entry after its commit index.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Lagging {
    leader: u32,
    index: u64,
    followers: Vec<(u32, Lag)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Lag {
    /// The store never created the peer.
    NoPeer,
    /// The store destroyed the peer.
    Removed,
    /// The peer's last index, which is 0 until a new peer receives its snapshot.
    LogEnds(u64),
}

impl Cluster {
    /// Returns the followers that lack the entry after the leader's commit index, or `None` if a
    /// majority may already have that entry.
    pub(crate) fn lagging_followers(&self, leader: usize) -> Option<Lagging> {
        let state = self.servers[leader].state.as_ref()?;
        let members = state.members?;
        let index = state.commit?.checked_add(1)?;
        let lag = |id: u32| match self.servers.get(id as usize).filter(|peer| peer.incarnation > 0)
        {
            None => Some(Lag::NoPeer),
            Some(peer) if peer.is_removed => Some(Lag::Removed),
            Some(peer) => peer.state.as_ref()?.last.filter(|last| *last < index).map(Lag::LogEnds),
        };
        let followers: Vec<_> = (0..u64::BITS)
            .filter(|id| members.contains(*id as usize))
            .filter_map(|id| Some((id, lag(id)?)))
            .collect();
        let is_needed = followers.len() * 2 >= members.count.max(1) && !self.has_unchecked;
        is_needed.then_some(Lagging { leader: u32::try_from(leader).ok()?, index, followers })
    }
}

impl Lagging {
    pub(crate) fn symptom(&self) -> Symptom {
        let has = |lag| self.followers.iter().any(|(_, other)| *other == lag);
        if has(Lag::NoPeer) {
            Symptom::NewPeerMissing
        } else if has(Lag::LogEnds(0)) {
            Symptom::SnapshotNeverArrives
        } else {
            Symptom::NothingCommitted
        }
    }

    /// Returns a message that names the leader and the entry that it cannot commit.
    pub(crate) fn title(&self) -> Message {
        message!("stall-lagging", leader = server_name(self.leader), index = self.index)
    }

    /// Returns one sentence about each lagging follower.
    pub(crate) fn detail(&self) -> Message {
        let follower = |&(id, lag): &(u32, Lag)| {
            let message = match lag {
                Lag::NoPeer => message!("stall-lagging-no-peer"),
                Lag::Removed => message!("stall-lagging-removed"),
                Lag::LogEnds(0) => message!("stall-lagging-no-snapshot"),
                Lag::LogEnds(last) => message!("stall-lagging-log-ends", last),
            };
            message!(message, store = server_name(id))
        };
        let sentences = self.followers.iter().map(follower);
        message!("text-verbatim", text = Arg::join(key!("text-sentences"), sentences))
    }
}

//! Decides which peers a leader can rely on.
//!
//! A peer is usable for a request if it has persisted an entry that was appended after the request
//! arrived. Earlier entries say nothing about a fault since then, and responding to heartbeats is
//! not enough, because a store with a full disk does that too. The leader therefore
//! [probes its peers](super::guard).

use raft::progress::{Progress, ProgressState};
use serde::Serialize;
use types::{
    id::{PeerId, StoreId},
    raft::{LogIndex, Role, Term},
    scheduler::DownPeer,
    sorted::SortedMap,
};

use super::{Peer, PeerContext};

/// How long a peer may take to persist an entry, in minimum election timeouts. It has only one
/// timeout to respond to a heartbeat, which needs no disk write.
const PERSIST_ELECTION_TIMEOUTS: u64 = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Usability {
    Usable,
    /// The peer has not persisted a new entry yet, but is not overdue either.
    Unknown,
    /// The peer is down or needs a snapshot.
    Unusable,
}

/// What a leader has observed of the members, including itself, during its term.
#[derive(Debug, Clone, Default, Serialize)]
pub(super) struct MemberActivity {
    term: Term,
    members: SortedMap<PeerId, Activity>,
}

/// All times are in ticks of the store's clock.
#[derive(Debug, Clone, Copy, Serialize)]
struct Activity {
    /// The last index that the member has persisted.
    matched: LogIndex,
    /// Since when the member has lacked entries without making progress.
    behind_since: Option<u64>,
    /// When the member last responded, or when the leader began to send it messages.
    responded_at: u64,
}

impl Activity {
    const fn new(matched: LogIndex, ticks: u64) -> Self {
        Self { matched, behind_since: None, responded_at: ticks }
    }

    fn observe(&mut self, matched: LogIndex, last: LogIndex, ticks: u64) {
        if matched > self.matched {
            self.matched = matched;
            self.behind_since = None;
        }
        if matched < last {
            self.behind_since.get_or_insert(ticks);
        }
    }

    /// For how many ticks the leader has waited for the member, or `None` if it is not overdue.
    fn down_ticks(&self, ctx: &PeerContext<'_>) -> Option<u64> {
        let timeout = u64::from(ctx.options.election_ticks);
        let silent = ctx.ticks.saturating_sub(self.responded_at);
        let behind = self.behind_since.map_or(0, |since| ctx.ticks.saturating_sub(since));
        let is_down = silent > timeout || behind > PERSIST_ELECTION_TIMEOUTS * timeout;
        is_down.then_some(silent.max(behind))
    }
}

impl Peer {
    /// Records the progress of the members. Must run after every input to Raft.
    pub(super) fn observe_members(&mut self, ticks: u64) {
        let MemberActivity { term, members } = &mut self.activity;
        let is_leader = self.raft.role() == Role::Leader;
        if !is_leader || *term != self.raft.term() {
            *term = self.raft.term();
            members.clear();
        }
        if !is_leader {
            return;
        }
        let last = self.raft.log().last_index();
        let persisted = self.raft.log().persisted();
        let own = members.entry(self.meta.id).or_insert(Activity::new(persisted, ticks));
        own.observe(persisted, last, ticks);
        own.responded_at = ticks;
        for follower in self.raft.progress() {
            let new = Activity::new(LogIndex::ZERO, ticks);
            members.entry(follower.id()).or_insert(new).observe(follower.matched(), last, ticks);
        }
    }

    pub(super) fn forget_removed_members(&mut self) {
        self.activity.members.retain(|id, _| self.raft.conf_state().contains(*id));
    }

    /// Records a response to an append or a heartbeat. Other messages do not show that the leader
    /// reaches their sender.
    pub(crate) fn record_response(&mut self, from: PeerId, ticks: u64) {
        if let Some(activity) = self.activity.members.get_mut(&from) {
            activity.responded_at = ticks;
        }
    }

    /// Records a request for a snapshot chunk. It counts as progress, because a follower sends none
    /// while an earlier chunk waits for its disk.
    pub(super) fn record_chunk_request(&mut self, from: PeerId) {
        if let Some(activity) = self.activity.members.get_mut(&from) {
            activity.behind_since = None;
        }
    }

    /// A hibernating leader sends no heartbeats, so it goes by when each store last responded to
    /// the leaders that stay awake.
    pub(crate) fn adopt_store_responses(
        &mut self,
        responses: &SortedMap<StoreId, u64>,
        ticks: u64,
    ) {
        if !self.is_hibernating() {
            return;
        }
        for peer in &self.region.peers {
            let at = if *peer == self.meta { Some(&ticks) } else { responses.get(&peer.store) };
            if let (Some(at), Some(activity)) = (at, self.activity.members.get_mut(&peer.id)) {
                activity.responded_at = activity.responded_at.max(*at);
            }
        }
    }

    pub(super) fn is_down(&self, peer: PeerId, ctx: &PeerContext<'_>) -> bool {
        self.activity.members.get(&peer).is_some_and(|activity| activity.down_ticks(ctx).is_some())
    }

    pub(super) fn down_peers(&self, ctx: &PeerContext<'_>) -> Vec<DownPeer> {
        let down = self.activity.members.iter().filter_map(|(id, activity)| {
            let down_us = activity.down_ticks(ctx)?.saturating_mul(ctx.options.tick_us);
            self.region.peer(*id).map(|peer| DownPeer { id: peer.id, down_us })
        });
        down.collect()
    }

    /// Whether a request can rely on the member `peer`. `tested_after` is the last index that the
    /// leader had when the request arrived.
    pub(super) fn usability(
        &self,
        peer: PeerId,
        tested_after: LogIndex,
        ctx: &PeerContext<'_>,
    ) -> Usability {
        if self.is_down(peer, ctx) {
            return Usability::Unusable;
        }
        let truncated = self.raft.log().truncated().index;
        let is_behind_log =
            |follower: &&Progress| follower.id() == peer && follower.matched() < truncated;
        match self.raft.progress().find(is_behind_log).map(Progress::state) {
            Some(ProgressState::Snapshot { .. }) => return Usability::Unusable,
            // A new leader does not know the match index yet.
            Some(_) => return Usability::Unknown,
            None => {}
        }
        match self.activity.members.get(&peer) {
            Some(activity) if activity.matched > tested_after => Usability::Usable,
            _ => Usability::Unknown,
        }
    }
}

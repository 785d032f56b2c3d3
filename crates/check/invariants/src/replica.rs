//! The checker's model of one peer. In-memory state is derived from the peer's facts, and on-disk
//! state from the host's reports.

use types::raft::{EntryBrief, HardState, LogIndex, LogPosition, ProgressKind, Role, Term};
use types::{
    id::{Incarnation, PeerId, StoreId},
    sorted::SortedMap,
};

use crate::checks::membership::AppliedConfig;
use crate::mirror::LogMirror;
use crate::violation::{FailedCheck, Invariant, failure};

/// The persisted state of one peer.
#[derive(Debug, Clone, Default)]
pub(crate) struct Disk {
    pub(crate) hard_state: HardState,
    pub(crate) log: LogMirror,
    /// The applied index of the state machine on disk.
    pub(crate) applied: LogIndex,
}

/// The replication progress that a leader last reported for a follower.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FollowerView {
    pub(crate) kind: ProgressKind,
    /// Number of non-empty appends sent to the follower since the leader last reported its
    /// progress.
    pub(crate) appends: u64,
}

/// The observed state of one peer.
#[derive(Debug, Clone)]
pub(crate) struct Replica {
    pub(crate) store: StoreId,
    pub(crate) peer: PeerId,
    pub(crate) incarnation: Incarnation,
    pub(crate) term: Term,
    /// The candidate that this peer voted for in `term`. The vote may not be persisted yet.
    pub(crate) vote: Option<PeerId>,
    pub(crate) role: Role,
    pub(crate) leader: Option<PeerId>,
    /// Votes received as a candidate, and whether each was granted.
    pub(crate) votes: Vec<(PeerId, bool)>,
    pub(crate) log: LogMirror,
    /// The lowest index from which the in-memory log was truncated, or `None` if the on-disk log
    /// has caught up with all truncations.
    pub(crate) cut: Option<LogIndex>,
    pub(crate) commit: LogIndex,
    pub(crate) applied: LogIndex,
    /// The index of the latest snapshot restored since the process started.
    pub(crate) restored: LogIndex,
    pub(crate) applied_config: AppliedConfig,
    pub(crate) disk: Disk,
    /// Whether the disk write that creates this peer is still pending.
    pub(crate) awaits_creation: bool,
    pub(crate) follower_views: SortedMap<PeerId, FollowerView>,
}

/// The state that a peer loaded from disk at startup, as reported by its store.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Start<'a> {
    pub(crate) incarnation: Incarnation,
    pub(crate) peer: PeerId,
    pub(crate) hard_state: HardState,
    pub(crate) truncated: LogPosition,
    pub(crate) entries: &'a [EntryBrief],
    pub(crate) applied: LogIndex,
}

impl Start<'_> {
    pub(crate) fn last(&self) -> LogPosition {
        self.entries.last().map_or(self.truncated, entry_position)
    }

    /// Returns the term at `index`, or `None` outside the range from the truncated index to the
    /// last index.
    pub(crate) fn term(&self, index: LogIndex) -> Option<Term> {
        if index == self.truncated.index {
            return Some(self.truncated.term);
        }
        let distance = index.get().checked_sub(self.truncated.index.get() + 1)?;
        let entry = self.entries.get(usize::try_from(distance).ok()?)?;
        Some(entry.term)
    }
}

impl Replica {
    /// Whether the on-disk log matches the in-memory log up to `to`.
    pub(crate) fn is_durable(&self, to: LogIndex) -> bool {
        let disk = &self.disk.log;
        match self.log.position(to) {
            Some(at) => disk.has_entry(at),
            None => disk.has_index(to),
        }
    }

    /// Creates the model of a newly started peer, assuming that its disk holds exactly the reported
    /// state.
    pub(crate) fn from_start(
        store: StoreId,
        start: &Start<'_>,
        applied_config: AppliedConfig,
    ) -> Self {
        let mut log = LogMirror::new(start.truncated);
        for &entry in start.entries {
            log.push(entry);
        }
        Self {
            store,
            peer: start.peer,
            incarnation: start.incarnation,
            term: start.hard_state.term,
            vote: start.hard_state.vote,
            role: Role::Follower,
            leader: None,
            votes: Vec::new(),
            disk: Disk { hard_state: start.hard_state, log: log.clone(), applied: start.applied },
            log,
            cut: None,
            commit: start.hard_state.commit,
            applied: start.applied,
            restored: LogIndex::ZERO,
            applied_config,
            awaits_creation: false,
            follower_views: SortedMap::new(),
        }
    }

    /// Truncates the in-memory log, starting at `from`.
    pub(crate) fn truncate(&mut self, from: LogIndex) {
        self.log.truncate_from(from);
        self.cut = Some(self.cut.map_or(from, |cut| cut.min(from)));
    }

    /// Clears the pending truncation index `cut` once the on-disk log has caught up with the
    /// in-memory log. By the log matching property, the two are equal if they have the same last
    /// entry.
    pub(crate) fn on_disk_write(&mut self) {
        if self.disk.log.last() == self.log.last() {
            self.cut = None;
        }
    }

    /// Whether the peer has an empty log and no commits, as when it was created in response to a
    /// Raft message and has not received a snapshot yet.
    pub(crate) fn is_uninitialized(&self) -> bool {
        self.log.last().index == LogIndex::ZERO && self.commit == LogIndex::ZERO
    }

    pub(crate) fn is_leader(&self) -> bool {
        self.role == Role::Leader
    }

    /// Whether the peer has reported that it is the leader of `term`.
    pub(crate) fn is_leader_in(&self, term: Term) -> bool {
        self.is_leader() && self.term == term
    }

    /// Returns the applied index or the index of the last restored snapshot, whichever is higher.
    pub(crate) fn effective_applied_index(&self) -> LogIndex {
        self.applied.max(self.restored)
    }

    pub(crate) fn on_down(&mut self) {
        self.reset_term_state();
        self.leader = None;
    }

    /// Resets per-term state. `leader` is kept because a follower reports no change if the same
    /// peer is reelected.
    pub(crate) fn reset_term_state(&mut self) {
        self.role = Role::Follower;
        self.votes.clear();
        self.follower_views.clear();
    }

    /// Builds a [`FailedCheck`] for `invariant` at `index`, using this peer's current term.
    pub(crate) fn failure(
        &self,
        invariant: Invariant,
        index: LogIndex,
        message: impl Into<String>,
    ) -> FailedCheck {
        failure(invariant, self.term, index, message)
    }
}

pub(crate) fn entry_position(entry: &EntryBrief) -> LogPosition {
    LogPosition { index: entry.index, term: entry.term }
}

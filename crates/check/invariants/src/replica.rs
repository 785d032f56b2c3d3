//! The checker's model of one peer: its memory from its facts, its disk from its host's reports.

use types::id::{Incarnation, PeerId, StoreId};
use types::raft::{EntryBrief, HardState, LogIndex, LogPosition, ProgressKind, Role, Term};
use types::sorted::SortedMap;

use crate::checks::membership::AppliedConfig;
use crate::mirror::LogMirror;
use crate::violation::{FailedCheck, Invariant, failure};

/// What a store has on disk for one group.
#[derive(Debug, Clone, Default)]
pub(crate) struct Disk {
    pub(crate) hard_state: HardState,
    pub(crate) log: LogMirror,
    /// The applied index of the state machine on disk.
    pub(crate) applied: LogIndex,
}

/// What a leader last reported about a follower.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FollowerView {
    pub(crate) kind: ProgressKind,
    /// How many appends with entries were sent since that report.
    pub(crate) appends: u64,
}

/// One peer, as far as it was observed.
#[derive(Debug, Clone)]
pub(crate) struct Replica {
    pub(crate) store: StoreId,
    pub(crate) peer: PeerId,
    pub(crate) incarnation: Incarnation,
    pub(crate) term: Term,
    /// The candidate that got its vote in `term`. The vote may not be on disk yet.
    pub(crate) vote: Option<PeerId>,
    pub(crate) role: Role,
    pub(crate) leader: Option<PeerId>,
    /// The votes that it has counted as a candidate.
    pub(crate) votes: Vec<(PeerId, bool)>,
    pub(crate) log: LogMirror,
    /// The lowest index deleted from the log in memory since that log last equaled the one on disk.
    pub(crate) cut: Option<LogIndex>,
    pub(crate) commit: LogIndex,
    pub(crate) applied: LogIndex,
    /// The last entry of the latest snapshot that replaced its log, since the process started.
    pub(crate) restored: LogIndex,
    pub(crate) applied_config: AppliedConfig,
    pub(crate) disk: Disk,
    /// Whether the disk write that creates this peer is not done yet.
    pub(crate) awaits_creation: bool,
    pub(crate) follower_views: SortedMap<PeerId, FollowerView>,
}

/// What a store reports about a peer when it starts.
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
        self.entries.last().map_or(self.truncated, position)
    }

    /// The term at `index`. Known from the last compacted entry to the last one.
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
    /// Whether the disk has the same log as the memory, up to `to`.
    pub(crate) fn is_durable(&self, to: LogIndex) -> bool {
        let disk = &self.disk.log;
        match self.log.term(to) {
            Some(term) => disk.holds(LogPosition { index: to, term }),
            None => disk.covers(to),
        }
    }

    /// A peer that has just started. Its disk is assumed to have exactly what it reported.
    pub(crate) fn start(store: StoreId, start: &Start<'_>, applied_config: AppliedConfig) -> Self {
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
            disk: Disk {
                hard_state: start.hard_state,
                log: log.clone(),
                applied: start.applied,
            },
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

    /// Deletes all entries from `from` on from its log in memory.
    pub(crate) fn cut(&mut self, from: LogIndex) {
        self.log.cut(from);
        self.cut = Some(self.cut.map_or(from, |cut| cut.min(from)));
    }

    /// Called after a disk write. If the logs in memory and on disk have the same last entry, they
    /// are equal (Log Matching).
    pub(crate) fn written(&mut self) {
        if self.disk.log.last() == self.log.last() {
            self.cut = None;
        }
    }

    /// Whether the peer is empty: a message created it, and it has no snapshot yet.
    pub(crate) fn is_blank(&self) -> bool {
        self.log.last().index == LogIndex::ZERO && self.commit == LogIndex::ZERO
    }

    pub(crate) fn leads(&self) -> bool {
        self.role == Role::Leader
    }

    /// Whether it has reported that it leads `term`.
    pub(crate) fn leads_in(&self, term: Term) -> bool {
        self.leads() && self.term == term
    }

    /// The applied index, including snapshots.
    pub(crate) fn reached(&self) -> LogIndex {
        self.applied.max(self.restored)
    }

    pub(crate) fn end(&mut self) {
        self.end_term();
        self.leader = None;
    }

    /// The term has ended. `leader` stays: if the same peer is elected again, the follower reports
    /// no change.
    pub(crate) fn end_term(&mut self) {
        self.role = Role::Follower;
        self.votes.clear();
        self.follower_views.clear();
    }

    /// A failed check of this peer, in its current term.
    pub(crate) fn failure(
        &self,
        invariant: Invariant,
        index: LogIndex,
        message: impl Into<String>,
    ) -> FailedCheck {
        failure(invariant, self.term, index, message)
    }
}

pub(crate) fn position(entry: &EntryBrief) -> LogPosition {
    LogPosition {
        index: entry.index,
        term: entry.term,
    }
}

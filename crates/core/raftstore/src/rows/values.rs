//! The value types stored in rows.

use serde::{Deserialize, Serialize};
use types::{
    codec::{self, DecodeError},
    id::{PeerId, RegionId, StoreId},
    raft::{
        ConfState, Entry, EntryBrief, EntryKind, HardState, LogIndex, LogPosition, Message, Term,
    },
    store::{CommandResult, PeerMeta, Region},
};

/// The identity of a disk. `version` must remain the first field in every format version.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreIdent {
    /// The format version of all rows on the disk.
    pub version: u32,
    /// The store that owns the disk.
    pub store: StoreId,
}

/// A peer's persistent Raft state (TinyKV: `RaftLocalState`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RaftState {
    /// The current term, vote and commit index (paper, figure 2).
    pub hard_state: HardState,
    /// The last log entry.
    pub last: LogPosition,
}

/// How far a peer has applied and compacted its log (TinyKV: `RaftApplyState`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApplyState {
    /// The data rows contain the effects of all entries up to this index.
    pub applied: LogIndex,
    /// The last compacted entry.
    pub truncated: LogPosition,
    /// A chained hash of all entries up to `truncated`: each entry is hashed with the previous
    /// hash.
    pub truncated_hash: u64,
}

/// The stages of a peer's lifecycle (TinyKV: `PeerState`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum PeerState {
    /// The peer has a key range and serves requests.
    Normal,
    /// The peer was created by a message and is waiting for its first snapshot. TinyKV does not
    /// persist such a peer, which could therefore vote twice in one term after a restart.
    Uninitialized,
    /// The peer was removed. Only a message with a newer epoch can recreate a peer for this region.
    Tombstone {
        /// The peer's term and vote, so that a recreated peer with the same ID cannot vote twice in
        /// one term.
        vote_state: HardState,
        /// The last entry that the peer knew to be committed. It is sent to candidates that still
        /// request this peer's vote, so that they can commit the change that removed it.
        committed: LogPosition,
    },
    /// A snapshot is being installed: its pairs are copied from the snapshot's rows to the data
    /// rows.
    Applying,
    /// The peer is frozen as the source of a merge.
    Merging {
        /// The index of the `PrepareMerge` entry, which describes the merge.
        prepare: LogIndex,
    },
    /// The tombstone of a merged region. No peer of the region is ever created again.
    Merged {
        /// The region that took over the range.
        target: RegionId,
    },
}

impl PeerState {
    /// Whether the peer owns a key range.
    #[must_use]
    pub const fn has_range(self) -> bool {
        matches!(self, Self::Normal | Self::Applying | Self::Merging { .. })
    }

    /// Whether the peer was destroyed.
    #[must_use]
    pub const fn is_tombstone(self) -> bool {
        matches!(self, Self::Tombstone { .. } | Self::Merged { .. })
    }
}

/// A region's metadata as persisted on one store (TinyKV: `RegionLocalState`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionState {
    /// The stage of the peer's lifecycle.
    pub state: PeerState,
    /// The region as of the applied index. For an uninitialized peer, only the ID is known.
    pub region: Region,
    /// The peer on this store.
    pub peer: PeerId,
    /// The voters and learners at the applied index.
    pub conf_state: ConfState,
}

/// The metadata of a snapshot that is being received or installed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SnapshotOrigin {
    /// The peer that serves the snapshot.
    pub from: PeerMeta,
    /// The Raft message that carried the snapshot header.
    pub message: Message,
}

/// The last operation of a client in a region, and its result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session {
    /// The sequence number that the client assigned to the operation.
    pub seq: u64,
    /// The cached result, returned again if the client retries the operation.
    pub result: CommandResult,
}

/// An immutable run of consecutive log entries, stored in one row. If the next run starts before
/// this one ends, a new leader has overwritten the overlapping entries.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogRun {
    /// The entries, in index order. A run has at least one entry.
    pub entries: Vec<Entry>,
}

/// A zero-copy view of a [`LogRun`]. Keep its fields in sync with that type.
#[derive(Deserialize)]
struct BorrowedRun<'a> {
    #[serde(borrow)]
    entries: Vec<BorrowedEntry<'a>>,
}

/// A zero-copy view of an [`Entry`]. Keep its fields in sync with that type.
#[derive(Deserialize)]
struct BorrowedEntry<'a> {
    term: Term,
    index: LogIndex,
    kind: EntryKind,
    #[serde(borrow, rename = "data")]
    _data: &'a [u8],
}

/// Why the entries of a log row do not form a log.
#[derive(Debug, thiserror::Error)]
pub(crate) enum LogRunError {
    #[error("the row has no entries")]
    Empty,
    #[error("entry {before} is followed by entry {after}")]
    NotConsecutive { before: LogIndex, after: LogIndex },
    #[error("the term drops from {before} to {after} at entry {index}")]
    TermDecreases { before: Term, after: Term, index: LogIndex },
}

impl LogRun {
    /// The index of the first entry.
    #[must_use]
    pub fn first(&self) -> Option<LogIndex> {
        self.entries.first().map(|entry| entry.index)
    }

    /// The index of the last entry.
    #[must_use]
    pub fn last(&self) -> Option<LogIndex> {
        self.entries.last().map(|entry| entry.index)
    }

    /// Decodes the index, term and kind of each entry in a run without copying the commands.
    ///
    /// # Errors
    ///
    /// Returns [`DecodeError`] if `bytes` is not an encoded run.
    pub fn decode_entry_metadata(bytes: &[u8]) -> Result<Vec<EntryBrief>, DecodeError> {
        let run: BorrowedRun = codec::decode_borrowed(bytes)?;
        Ok(run
            .entries
            .iter()
            .map(|entry| EntryBrief { index: entry.index, term: entry.term, kind: entry.kind })
            .collect())
    }

    /// Checks that the run is non-empty, with consecutive indexes and non-decreasing terms.
    ///
    /// # Errors
    ///
    /// Returns a user-facing description of the problem.
    pub(crate) fn check(&self) -> Result<(), LogRunError> {
        if self.entries.is_empty() {
            return Err(LogRunError::Empty);
        }
        for pair in self.entries.windows(2) {
            let (before, after) = (&pair[0], &pair[1]);
            if after.index.since(before.index) != 1 {
                return Err(LogRunError::NotConsecutive {
                    before: before.index,
                    after: after.index,
                });
            }
            if after.term < before.term {
                return Err(LogRunError::TermDecreases {
                    before: before.term,
                    after: after.term,
                    index: after.index,
                });
            }
        }
        Ok(())
    }
}

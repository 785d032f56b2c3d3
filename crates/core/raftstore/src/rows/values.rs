//! The contents of rows.

use serde::{Deserialize, Serialize};
use types::{
    codec::{self, DecodeError},
    id::{PeerId, StoreId},
    raft::{
        ConfState, Entry, EntryBrief, EntryKind, HardState, LogIndex, LogPosition, Message, Term,
    },
    store::{CommandResult, PeerMeta, Region},
};

/// The identity of a disk. `version` stays the first field in every layout.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreIdent {
    /// The layout of all rows of the disk.
    pub version: u32,
    pub store: StoreId,
}

/// TinyKV's `RaftLocalState`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RaftState {
    pub hard_state: HardState,
    /// The last log entry.
    pub last: LogPosition,
}

/// TinyKV's `RaftApplyState`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApplyState {
    /// The data rows contain the effects of all entries up to this index.
    pub applied: LogIndex,
    /// The last compacted entry.
    pub truncated: LogPosition,
    /// A hash over all entries up to `truncated`. Each entry is hashed together with the hash
    /// before.
    pub truncated_hash: u64,
}

/// TinyKV's `PeerState`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum PeerState {
    Normal,
    /// The peer was created by a message and waits for its first snapshot. TinyKV does not store
    /// such a peer. After a restart it could vote twice in one term.
    Uninitialised,
    /// The peer was removed. Only a message with a newer epoch creates a peer of this region again.
    Tombstone {
        /// Its term and vote. If a peer with the same id is created again, it must not vote twice
        /// in one term.
        vote_state: HardState,
        /// The last entry that it knew to be committed. Other peers may need this: the change that
        /// removed this peer may be uncommitted in their logs, and then they still ask for its
        /// vote.
        committed: LogPosition,
    },
    /// A snapshot is being installed: its pairs are copied from the snapshot's rows to the data
    /// rows.
    Applying,
}

/// TinyKV's `RegionLocalState`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionState {
    pub state: PeerState,
    /// The region at the applied index. For an uninitialised peer, only its id is known.
    pub region: Region,
    /// The peer on this store.
    pub peer: PeerId,
    /// The voters and learners at the applied index.
    pub conf_state: ConfState,
}

/// The description of a snapshot that is being received or installed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SnapshotOrigin {
    /// The peer that has the snapshot.
    pub from: PeerMeta,
    /// Raft's message with the snapshot's head.
    pub message: Message,
}

/// The last operation of a client in a region, and its result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session {
    /// The sequence number that the client gave the operation.
    pub seq: u64,
    pub result: CommandResult,
}

/// A run of log entries with consecutive indexes, in one row. It never changes. If the next run
/// begins before the end of this one, a new leader has replaced the entries from there on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogRun {
    /// At least one.
    pub entries: Vec<Entry>,
}

/// A [`LogRun`] that is decoded without a copy of its commands. It has the same fields.
#[derive(Deserialize)]
struct BorrowedRun<'a> {
    #[serde(borrow)]
    entries: Vec<BorrowedEntry<'a>>,
}

/// Has the same fields as [`Entry`].
#[derive(Deserialize)]
struct BorrowedEntry<'a> {
    term: Term,
    index: LogIndex,
    kind: EntryKind,
    #[serde(borrow, rename = "data")]
    _data: &'a [u8],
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

    /// Decodes index, term and kind of a run's entries, without a copy of their commands.
    ///
    /// # Errors
    ///
    /// [`DecodeError`] if the bytes are not a run.
    pub fn briefs(bytes: &[u8]) -> Result<Vec<EntryBrief>, DecodeError> {
        let run: BorrowedRun = codec::decode_borrowed(bytes)?;
        let brief = |entry: &BorrowedEntry| EntryBrief {
            index: entry.index,
            term: entry.term,
            kind: entry.kind,
        };
        Ok(run.entries.iter().map(brief).collect())
    }

    /// Checks that there are entries, that their indexes are consecutive, and that their terms
    /// never decrease.
    ///
    /// # Errors
    ///
    /// A text for users.
    pub(crate) fn check(&self) -> Result<(), String> {
        if self.entries.is_empty() {
            return Err("a run without entries".to_owned());
        }
        for pair in self.entries.windows(2) {
            let (before, after) = (&pair[0], &pair[1]);
            if after.index.since(before.index) != 1 {
                let (b, a) = (before.index, after.index);
                return Err(format!("entry {b} is followed by entry {a}"));
            }
            if after.term < before.term {
                let (b, a, index) = (before.term, after.term, after.index);
                return Err(format!("the term falls from {b} to {a} at entry {index}"));
            }
        }
        Ok(())
    }
}

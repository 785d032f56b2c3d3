//! The decoded contents of a disk, grouped by region.

use std::collections::BTreeMap;

use bytes::Bytes;
use types::{
    disk::{DiskImage, Row, RowKey},
    id::{ClientId, RegionId, WriteSeq},
    io::Stop,
    raft::{Entry, LogIndex, LogPosition},
    sorted::SortedMap,
    store::ColumnFamily,
};

use crate::rows::{
    self, ApplyState, Content, LogRun, RaftState, RegionState, Session, SnapshotOrigin, StoreIdent,
};

/// The rows of one region, excluding its key-value data.
#[derive(Debug, Clone, Default)]
pub(crate) struct RegionRows {
    pub(crate) runs: SortedMap<LogIndex, LogRun>,
    pub(crate) raft: Option<RaftState>,
    pub(crate) apply: Option<ApplyState>,
    pub(crate) region: Option<RegionState>,
    pub(crate) sessions: SortedMap<ClientId, Session>,
    pub(crate) snapshot: Option<SnapshotOrigin>,
    /// Snapshot chunks, keyed by zero-based index.
    pub(crate) chunks: SortedMap<u32, Bytes>,
}

/// The decoded rows of a disk.
#[derive(Debug, Clone, Default)]
pub(crate) struct Contents {
    pub(crate) ident: Option<StoreIdent>,
    pub(crate) last_write: Option<WriteSeq>,
    pub(crate) regions: SortedMap<RegionId, RegionRows>,
    pub(crate) data: BTreeMap<(ColumnFamily, Bytes), Bytes>,
}

impl Contents {
    /// Decodes every row, starting with the store identity because it holds the format version.
    ///
    /// # Errors
    ///
    /// Fails on the first corrupt row.
    pub(crate) fn read(image: &DiskImage) -> Result<Self, Stop> {
        let mut contents = Self::default();
        let is_ident = |row: &&Row| row.key == RowKey::StoreIdent;
        for row in image.rows.iter().filter(is_ident) {
            contents.add_row(row)?;
        }
        for row in image.rows.iter().filter(|row| !is_ident(row)) {
            contents.add_row(row)?;
        }
        Ok(contents)
    }

    /// Decodes a row and adds it to the contents.
    ///
    /// # Errors
    ///
    /// Fails if the row is corrupt.
    pub(crate) fn add_row(&mut self, row: &Row) -> Result<(), Stop> {
        let content = rows::decode(row)?;
        match (&row.key, content) {
            (RowKey::StoreIdent, Content::StoreIdent(ident)) => self.ident = Some(ident),
            (RowKey::LastWrite, Content::LastWrite(seq)) => self.last_write = Some(seq),
            (RowKey::RaftLog { region: id, first }, Content::RaftLog(run)) => {
                self.region_mut(*id).runs.insert(*first, run);
            }
            (RowKey::RaftState { region: id }, Content::RaftState(state)) => {
                self.region_mut(*id).raft = Some(state);
            }
            (RowKey::ApplyState { region: id }, Content::ApplyState(state)) => {
                self.region_mut(*id).apply = Some(state);
            }
            (RowKey::RegionState { region: id }, Content::RegionState(state)) => {
                self.region_mut(*id).region = Some(*state);
            }
            (RowKey::Session { region: id, client }, Content::Session(session)) => {
                self.region_mut(*id).sessions.insert(*client, session);
            }
            // Only the scheduler's disk has these rows.
            (RowKey::Scheduler(_), Content::Scheduler(_)) => {}
            (RowKey::Data { cf, key }, Content::Data(value)) => {
                self.data.insert((*cf, key.clone()), value);
            }
            (RowKey::Snapshot { region: id, .. }, Content::SnapshotOrigin(origin)) => {
                self.region_mut(*id).snapshot = Some(*origin);
            }
            (RowKey::Snapshot { region: id, part }, Content::SnapshotChunk(bytes)) => {
                self.region_mut(*id).chunks.insert(part - 1, bytes);
            }
            (key, _) => unreachable!("{key:?} does not match its content"),
        }
        Ok(())
    }

    fn region_mut(&mut self, id: RegionId) -> &mut RegionRows {
        self.regions.entry(id).or_default()
    }
}

/// An inconsistency among the rows of a region.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Inconsistency {
    #[error("its {0} row is missing")]
    Missing(&'static str),
    /// Entries are missing between two log rows, or before the first one.
    #[error("entries {from} to {to} are missing")]
    Gap { from: LogIndex, to: LogIndex },
    /// The log does not end at the position recorded in the Raft state.
    #[error("the log ends at {found}, but the raft state has {expected}")]
    End { found: LogPosition, expected: LogPosition },
    /// An entry has a lower term than its predecessor.
    #[error("the term decreases at entry {0}")]
    TermDecreases(LogIndex),
    /// The last entry has a higher term than the hard state.
    #[error("the log ends in {last}, but the hard state has {term}")]
    TermAhead { last: types::raft::Term, term: types::raft::Term },
    #[error("applied {applied} is above last index {last}")]
    AppliedAboveLast { applied: LogIndex, last: LogIndex },
    #[error("applied {applied} is above commit {commit}")]
    AppliedAboveCommit { applied: LogIndex, commit: LogIndex },
    #[error("commit {commit} is above last index {last}")]
    CommitAboveLast { commit: LogIndex, last: LogIndex },
    /// The truncated index is beyond the applied index.
    #[error("truncated {truncated} is above applied {applied}")]
    TruncatedAboveApplied { truncated: LogIndex, applied: LogIndex },
}

/// Rebuilds the log after `truncated` from its rows, each of which holds a run of consecutive
/// entries. If two runs overlap, the later one wins, because a new leader overwrote those entries.
/// For example, runs 6–10 and 8–9 yield the log 6, 7, 8, 9.
///
/// # Errors
///
/// Fails if entries are missing, terms decrease, or the log does not end at `last`.
pub(crate) fn join_log_runs(
    runs: &SortedMap<LogIndex, LogRun>,
    truncated: LogPosition,
    last: LogPosition,
) -> Result<Vec<Entry>, Inconsistency> {
    let mut entries: Vec<Entry> = Vec::new();
    let mut end = truncated;
    let mut starts = runs.keys().skip(1);
    for (first, run) in runs {
        let next = starts.next();
        if first.since(end.index) > 1 {
            return Err(Inconsistency::Gap { from: end.index.next(), to: first.prev() });
        }
        let valid = |entry: &&Entry| next.is_none_or(|next| entry.index < *next);
        for entry in run.entries.iter().take_while(valid) {
            if entry.index <= truncated.index {
                continue;
            }
            if entry.term < end.term {
                return Err(Inconsistency::TermDecreases(entry.index));
            }
            end = LogPosition { index: entry.index, term: entry.term };
            entries.push(entry.clone());
        }
    }
    if end == last { Ok(entries) } else { Err(Inconsistency::End { found: end, expected: last }) }
}

/// Cross-checks the indexes and terms in the Raft and apply states. Returns every inconsistency.
pub(crate) fn find_state_inconsistencies(
    raft: &RaftState,
    apply: &ApplyState,
) -> Vec<Inconsistency> {
    let mut found = Vec::new();
    let last = raft.last.index;
    let commit = raft.hard_state.commit;
    let applied = apply.applied;
    let truncated = apply.truncated.index;
    if applied > last {
        found.push(Inconsistency::AppliedAboveLast { applied, last });
    }
    if applied > commit {
        found.push(Inconsistency::AppliedAboveCommit { applied, commit });
    }
    if commit > last {
        found.push(Inconsistency::CommitAboveLast { commit, last });
    }
    if truncated > applied {
        found.push(Inconsistency::TruncatedAboveApplied { truncated, applied });
    }
    if raft.last.term > raft.hard_state.term {
        found.push(Inconsistency::TermAhead { last: raft.last.term, term: raft.hard_state.term });
    }
    found
}

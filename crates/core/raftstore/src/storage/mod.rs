//! A peer's persistent state: TinyKV's `PeerStorage`, with multiple entries per log row.
//!
//! Readys are batched here until the store's next write. A write has at most one log row per
//! region, always accompanied by the Raft state, so the term, vote, commit index and log are
//! persisted atomically.

use serde::Serialize;
use types::{
    disk::{Row, RowKey, RowOp},
    event::EventId,
    id::RegionId,
    io::Stop,
    raft::{Dialect, Entry, HardState, LogIndex, LogPosition, Message, Term},
    sorted::SortedSet,
    store::Region,
};

use crate::{
    Bug,
    contents::{self, Inconsistency, RegionRows},
    peer::snapshot,
    rows::{self, ApplyState, Content, LogRun, PeerState, RaftState, RegionState},
    rules::{CORRECT, Rules},
    sessions,
};

/// A new region's log starts after this position, as if 5 entries of term 5 had been compacted
/// (TinyKV's `RaftInitLogIndex` and `RaftInitLogTerm`). This forces any peer that joins later to
/// start from a snapshot.
pub(crate) const INITIAL_LOG_POSITION: LogPosition =
    LogPosition { index: LogIndex::new(5), term: Term::new(5) };

/// The changes batched for the next write.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct PendingWrite {
    /// The sequence number of the last Ready in this batch, or zero if the batch has none.
    number: u64,
    /// Whether the term or vote changed. A change to the commit index alone needs no write.
    vote: bool,
    /// New entries, which overwrite the log starting at the first entry's index.
    entries: Vec<Entry>,
    /// Messages that may be sent after the write is durable.
    messages: Vec<Message>,
    /// The event that caused the first Ready in this batch.
    cause: EventId,
    /// The applied index and the rows of a split, membership change or snapshot. The peer is
    /// blocked until they are durable.
    barrier: Option<Barrier>,
    /// Row operations that no outgoing message waits for, such as snapshot chunks. They are placed
    /// first in the write.
    rows: Vec<RowOp>,
}

#[derive(Debug, Clone, Serialize)]
struct Barrier {
    applied: LogIndex,
    ops: Vec<RowOp>,
}

/// The peer's part of the store's in-flight write, which has been issued but is not yet durable.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct InFlight {
    /// Whether this is the peer's first write. The peer sends nothing until it is durable.
    pub(crate) creates: bool,
    /// The number of the last Ready in the write, or zero if it contains none.
    pub(crate) number: u64,
    /// Messages that may be sent after the write is durable.
    pub(crate) messages: Vec<Message>,
    /// The applied index that the write persists, if any.
    pub(crate) flushes: Option<LogIndex>,
    /// The event that caused the first Ready in the write.
    pub(crate) cause: EventId,
    pub(crate) is_barrier: bool,
}

/// Tracks a peer's on-disk state and builds its writes.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct PeerStorage {
    #[serde(skip)]
    rules: &'static Rules,
    region: RegionId,
    /// The hard state as of the most recent Ready. It may not be on disk yet.
    hard_state: HardState,
    /// The position of the last log entry as of the most recent Ready.
    last: LogPosition,
    /// The applied index as of the last flush and the truncated position as of the last compaction.
    /// The truncated position may not be on disk yet.
    apply: ApplyState,
    /// The commit index in the most recently written Raft state.
    written_commit: LogIndex,
    /// The first index of every log row, including rows in the in-flight write.
    runs: SortedSet<LogIndex>,
    /// Whether the log was compacted since the last flush, so that rows up to `apply.truncated` may
    /// need to be deleted.
    is_compacted: bool,
    pending: PendingWrite,
}

impl PeerStorage {
    /// Adds a Ready to the next write. `entries` overwrite the log starting at their first index.
    /// `messages` are held until the write is durable.
    pub(crate) fn add_ready(
        &mut self,
        number: u64,
        hard_state: Option<HardState>,
        entries: Vec<Entry>,
        messages: &mut Vec<Message>,
        event: EventId,
    ) {
        self.assert_next_ready(number);
        let pending = &mut self.pending;
        if pending.number == 0 {
            pending.cause = event;
        }
        pending.number = number;
        pending.messages.append(messages);
        if let Some(new) = hard_state {
            let old = self.hard_state;
            assert!(new.term >= old.term, "{}: {new:?} overwrites {old:?}", self.region);
            pending.vote |= new.term != old.term || new.vote != old.vote;
            self.hard_state = new;
        }
        let (Some(first), Some(last)) = (entries.first(), entries.last()) else {
            return;
        };
        assert!(
            first.index <= self.last.index.next() && first.index > self.apply.truncated.index,
            "{}: a Ready appends at {} to a log of ({}, {}]",
            self.region,
            first.index,
            self.apply.truncated.index,
            self.last.index
        );
        self.last.index = last.index;
        if !self.rules.injects(Bug::LastTermNotUpdated) {
            self.last.term = last.term;
        }
        let keep = pending.entries.partition_point(|entry| entry.index < first.index);
        pending.entries.truncate(keep);
        pending.entries.extend(entries);
    }

    /// Returns the row operations for all batched changes, or `None` if there is nothing to write.
    /// If `flush` is given, its applied index and data are written atomically with the Raft state,
    /// so the applied index on disk never exceeds the commit index.
    pub(crate) fn build_write(
        &mut self,
        flush: Option<(LogIndex, Vec<RowOp>)>,
        event: EventId,
    ) -> Option<(Vec<RowOp>, InFlight)> {
        let mut pending = std::mem::take(&mut self.pending);
        // Several Readys are merged into one write. If the term changed between them, the earlier
        // term's state is never persisted, so the messages that depend on it must not be sent.
        let term = self.hard_state.term;
        pending.messages.retain(|message| message.term >= term);
        let has_no_ready = pending.number == 0;
        let is_barrier = pending.barrier.is_some();
        let mut ops = pending.rows;
        let mut flushes = flush.as_ref().map(|(applied, _)| *applied);
        if let Some(barrier) = pending.barrier {
            ops.extend(barrier.ops);
            flushes = flushes.max(Some(barrier.applied));
        }
        let has_entries = !pending.entries.is_empty();
        if has_entries {
            self.push_log_ops(pending.entries, &mut ops);
        }
        let is_above_commit = flushes > Some(self.written_commit);
        if has_entries || pending.vote || is_barrier || is_above_commit {
            ops.push(self.raft_state_op());
            self.written_commit = self.hard_state.commit;
        }
        if let Some((applied, data)) = flush {
            assert!(
                applied <= self.last.index && applied <= self.written_commit,
                "{}: a flush of {applied} with last index {} and commit {}",
                self.region,
                self.last.index,
                self.written_commit
            );
            ops.extend(self.flush_ops(applied, data));
        }
        if ops.is_empty() && has_no_ready {
            return None;
        }
        let in_flight = InFlight {
            creates: false,
            number: pending.number,
            messages: pending.messages,
            flushes,
            cause: if has_no_ready && !is_barrier { event } else { pending.cause },
            is_barrier,
        };
        Some((ops, in_flight))
    }

    fn push_log_ops(&mut self, entries: Vec<Entry>, ops: &mut Vec<RowOp>) {
        let region = self.region;
        let first = entries[0].index;
        let last = entries[entries.len() - 1].index;
        // Otherwise the store could not load the row after a restart.
        assert_eq!(
            last.since(first) + 1,
            entries.len() as u64,
            "{region}: entries {first} to {last} have a gap"
        );
        assert_eq!(last, self.last.index, "{region}: the log row must end the log");
        let from =
            if self.rules.injects(Bug::StaleEntriesNotDeleted) { last.next() } else { first };
        if self.runs.last().is_some_and(|last| *last >= from) {
            self.runs.retain(|first| *first < from);
            ops.push(RowOp::DeleteRange {
                from: RowKey::RaftLog { region, first: from },
                to: RowKey::RaftLog { region: region.next(), first: LogIndex::ZERO },
            });
        }
        self.runs.insert(first);
        let run = Content::RaftLog(LogRun { entries });
        ops.push(put_row_op(RowKey::RaftLog { region, first }, &run));
    }

    /// Creates the storage for a new cluster's first region.
    pub(crate) fn bootstrap(region: RegionId, dialect: &Dialect) -> Self {
        let vote_state = HardState::default();
        if dialect.empty_log_at_start {
            Self::uninitialized(region, vote_state)
        } else {
            Self::new_region(region, vote_state)
        }
    }

    /// Creates the storage for a new region, starting at [`INITIAL_LOG_POSITION`]. If a message
    /// created an uninitialized peer before this store applied the split, `vote_state` holds that
    /// peer's term and vote.
    pub(crate) fn new_region(region: RegionId, vote_state: HardState) -> Self {
        let is_newer = vote_state.term > INITIAL_LOG_POSITION.term;
        let hard_state = HardState {
            term: vote_state.term.max(INITIAL_LOG_POSITION.term),
            vote: vote_state.vote.filter(|_| is_newer),
            commit: INITIAL_LOG_POSITION.index,
        };
        let apply = ApplyState {
            applied: INITIAL_LOG_POSITION.index,
            truncated: INITIAL_LOG_POSITION,
            truncated_hash: 0,
        };
        Self {
            rules: &CORRECT,
            region,
            hard_state,
            last: INITIAL_LOG_POSITION,
            apply,
            written_commit: INITIAL_LOG_POSITION.index,
            runs: SortedSet::new(),
            is_compacted: false,
            pending: PendingWrite::default(),
        }
    }

    /// Creates the storage for a peer created by a message, which has only a term and a vote.
    pub(crate) fn uninitialized(region: RegionId, vote_state: HardState) -> Self {
        let hard_state = HardState { commit: LogIndex::ZERO, ..vote_state };
        Self {
            rules: &CORRECT,
            region,
            hard_state,
            last: LogPosition::default(),
            apply: ApplyState {
                applied: LogIndex::ZERO,
                truncated: LogPosition::default(),
                truncated_hash: 0,
            },
            written_commit: LogIndex::ZERO,
            runs: SortedSet::new(),
            is_compacted: false,
            pending: PendingWrite::default(),
        }
    }

    /// Returns the operations that write a new region's initial rows.
    pub(crate) fn bootstrap_ops(&self, state: RegionState) -> Vec<RowOp> {
        vec![self.raft_state_op(), self.apply_state_op(), self.region_state_op(state)]
    }

    /// Returns the operations that delete the peer's non-data rows and write its tombstone.
    pub(crate) fn destroy_ops(&self, tombstone: RegionState) -> Vec<RowOp> {
        let region = self.region;
        let mut ops = vec![self.delete_log_op(), RowOp::Delete(RowKey::RaftState { region })];
        if !self.rules.injects(Bug::ApplyStateNotDeleted) {
            ops.push(RowOp::Delete(RowKey::ApplyState { region }));
        }
        ops.push(sessions::delete_all_op(region));
        ops.push(snapshot::delete_rows_op(region));
        ops.push(self.region_state_op(tombstone));
        ops
    }

    fn delete_log_op(&self) -> RowOp {
        let key = |region| RowKey::RaftLog { region, first: LogIndex::ZERO };
        RowOp::DeleteRange { from: key(self.region), to: key(self.region.next()) }
    }

    /// Resets the log to a snapshot, discarding any batched entries.
    pub(crate) fn reset(&mut self, last: LogPosition, prefix_hash: u64) {
        self.pending.entries.clear();
        self.runs.clear();
        self.last = last;
        self.apply =
            ApplyState { applied: last.index, truncated: last, truncated_hash: prefix_hash };
        self.is_compacted = false;
    }

    /// Returns the operations that start a snapshot installation by deleting the old log and
    /// sessions. The caller adds the new rows.
    pub(crate) fn snapshot_reset_ops(&self) -> Vec<RowOp> {
        vec![self.delete_log_op(), sessions::delete_all_op(self.region), self.apply_state_op()]
    }

    /// Compacts the log up to `truncated`. The next flush atomically deletes the rows and persists
    /// `truncated`.
    pub(crate) fn compact(&mut self, truncated: LogPosition, truncated_hash: u64) {
        self.apply.truncated = truncated;
        self.apply.truncated_hash = truncated_hash;
        self.is_compacted = true;
    }

    /// Adds `ops` to the next write as a barrier, which blocks the peer until they are durable.
    /// `applied` is the applied index that they persist.
    pub(crate) fn stage_barrier(&mut self, applied: LogIndex, ops: Vec<RowOp>, event: EventId) {
        assert!(self.pending.barrier.is_none(), "{}: a barrier is already staged", self.region);
        if self.pending.number == 0 {
            self.pending.cause = event;
        }
        self.pending.barrier = Some(Barrier { applied, ops });
    }

    /// Returns the operations that flush the data with the applied index and delete compacted log
    /// rows.
    pub(crate) fn flush_ops(&mut self, applied: LogIndex, data: Vec<RowOp>) -> Vec<RowOp> {
        self.apply.applied = applied;
        let mut ops = data;
        ops.push(self.apply_state_op());
        if std::mem::take(&mut self.is_compacted) {
            let after = self.apply.truncated.index.next();
            // A log row can only be deleted if all its entries are compacted.
            let keep = self.runs.iter().rfind(|first| **first <= after).copied();
            let first_kept = keep.filter(|_| after <= self.last.index).unwrap_or(after);
            if self.runs.first().is_some_and(|first| *first < first_kept) {
                self.runs.retain(|first| *first >= first_kept);
                let key = |first| RowKey::RaftLog { region: self.region, first };
                ops.push(RowOp::DeleteRange { from: key(LogIndex::ZERO), to: key(first_kept) });
            }
        }
        ops
    }

    /// Loads the storage and the log from the rows of a region.
    ///
    /// # Errors
    ///
    /// [`Stop::InconsistentDisk`] if rows are missing or contradict each other.
    pub(crate) fn load(region: RegionId, rows: &RegionRows) -> Result<(Self, Vec<Entry>), Stop> {
        let stop =
            |reason: Inconsistency| Stop::InconsistentDisk { region, reason: reason.to_string() };
        let missing = |name| stop(Inconsistency::Missing(name));
        let state = rows.region.as_ref().map(|state| state.state);
        if state == Some(PeerState::Uninitialized) {
            let vote_state = rows.raft.map(|raft| raft.hard_state).unwrap_or_default();
            return Ok((Self::uninitialized(region, vote_state), Vec::new()));
        }
        let raft = rows.raft.ok_or_else(|| missing("raft state"))?;
        let apply = rows.apply.ok_or_else(|| missing("apply state"))?;
        let entries =
            contents::join_log_runs(&rows.runs, apply.truncated, raft.last).map_err(stop)?;
        if let Some(reason) = contents::find_state_inconsistencies(&raft, &apply).into_iter().next()
        {
            return Err(stop(reason));
        }
        let storage = Self {
            rules: &CORRECT,
            region,
            hard_state: raft.hard_state,
            last: raft.last,
            apply,
            written_commit: raft.hard_state.commit,
            runs: rows.runs.keys().copied().collect(),
            is_compacted: false,
            pending: PendingWrite::default(),
        };
        Ok((storage, entries))
    }

    pub(crate) const fn set_rules(&mut self, rules: &'static Rules) {
        self.rules = rules;
    }

    pub(crate) const fn hard_state(&self) -> HardState {
        self.hard_state
    }

    /// Returns the applied index as of the last flush and the truncated position as of the last
    /// compaction.
    pub(crate) const fn apply_state(&self) -> ApplyState {
        self.apply
    }

    /// Records a hard state in which only the commit index changed, which needs no write.
    pub(crate) fn set_commit(&mut self, hard_state: HardState) {
        self.hard_state = hard_state;
    }

    /// Holds back messages until the next write is durable. Returns `false`, leaving `messages`
    /// untouched, if no Ready is batched.
    pub(crate) fn hold_messages(&mut self, number: u64, messages: &mut Vec<Message>) -> bool {
        self.assert_next_ready(number);
        let pending = &mut self.pending;
        if pending.number == 0 {
            return false;
        }
        pending.number = number;
        pending.messages.append(messages);
        true
    }

    /// Readys must be batched in order, because a write is reported by its last Ready's number.
    fn assert_next_ready(&self, number: u64) {
        let newest = self.pending.number;
        assert!(number > newest, "{}: Ready {number} is batched after {newest}", self.region);
    }

    /// Whether a Ready or a barrier is waiting for the next write.
    pub(crate) const fn needs_urgent_write(&self) -> bool {
        self.pending.number > 0 || self.has_barrier()
    }

    /// Whether a barrier is staged for the next write.
    pub(crate) const fn has_barrier(&self) -> bool {
        self.pending.barrier.is_some()
    }

    /// Appends rows to the staged barrier, if there is one.
    pub(crate) fn extend_barrier(&mut self, more: Vec<RowOp>) {
        if let Some(Barrier { ops, .. }) = &mut self.pending.barrier {
            ops.extend(more);
        }
    }

    /// Removes the key-value pairs in the range of `region` from the staged barrier.
    pub(crate) fn unstage_pairs(&mut self, region: &Region) {
        if let Some(Barrier { ops, .. }) = &mut self.pending.barrier {
            ops.retain(|op| match op {
                RowOp::Put(Row { key: RowKey::Data { key, .. }, .. }) => !region.contains(key),
                _ => true,
            });
        }
    }

    /// Queues row operations for the next write. No outgoing message waits for them to be durable.
    pub(crate) fn queue_rows(&mut self, rows: Vec<RowOp>) {
        self.pending.rows.extend(rows);
    }

    /// Whether rows from `queue_rows` are queued for the next write.
    pub(crate) fn has_queued_rows(&self) -> bool {
        !self.pending.rows.is_empty()
    }

    /// Removes and returns the rows of the staged barrier.
    pub(crate) fn take_barrier(&mut self) -> Vec<RowOp> {
        self.pending.barrier.take().map(|barrier| barrier.ops).unwrap_or_default()
    }

    /// Whether the log was compacted since the last flush, so that the next flush must persist the
    /// compaction.
    pub(crate) const fn has_unflushed_compaction(&self) -> bool {
        self.is_compacted
    }

    fn raft_state_op(&self) -> RowOp {
        let state = RaftState { hard_state: self.hard_state, last: self.last };
        let key = RowKey::RaftState { region: self.region };
        put_row_op(key, &Content::RaftState(state))
    }

    pub(crate) fn region_state_op(&self, state: RegionState) -> RowOp {
        let key = RowKey::RegionState { region: self.region };
        put_row_op(key, &Content::RegionState(Box::new(state)))
    }

    fn apply_state_op(&self) -> RowOp {
        let key = RowKey::ApplyState { region: self.region };
        put_row_op(key, &Content::ApplyState(self.apply))
    }
}

pub(crate) fn put_row_op(key: RowKey, content: &Content) -> RowOp {
    RowOp::Put(rows::encode(key, content))
}

#[cfg(test)]
mod tests;

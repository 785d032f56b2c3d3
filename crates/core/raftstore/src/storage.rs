//! The rows of one peer: TinyKV's `PeerStorage`, with several entries in each log row.
//!
//! Readys are collected here until the store writes. A write has at most one log row for each
//! region, and always its Raft state. So term, vote, commit index and log are written together.

use serde::Serialize;
use types::{
    disk::{RowKey, RowOp},
    event::EventId,
    id::RegionId,
    io::Stop,
    raft::{Dialect, Entry, HardState, LogIndex, LogPosition, Message, Term},
    sorted::SortedSet,
};

use crate::{
    contents::{self, Contradiction, RegionRows},
    peer::snapshot,
    rows::{self, ApplyState, Content, LogRun, PeerState, RaftState, RegionState},
    rules::{CORRECT, Flush, OwnRow, Rules},
    sessions,
};

/// The log of a new region starts after this position, as if 5 entries of term 5 had been compacted
/// (TinyKV's `RaftInitLogIndex` and `RaftInitLogTerm`). So a peer that joins later needs a
/// snapshot.
pub(crate) const INITIAL: LogPosition = LogPosition {
    index: LogIndex::new(5),
    term: Term::new(5),
};

/// Everything that waits for the next write.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Collected {
    /// The number of the last collected Ready. Zero if there is none.
    number: u64,
    /// Whether term or vote changed. If only the commit index changed, no write is necessary.
    vote: bool,
    /// New entries. They replace the log from the first one's index on.
    entries: Vec<Entry>,
    /// Messages that may be sent after the write is durable.
    messages: Vec<Message>,
    /// The event that caused the first collected Ready.
    cause: EventId,
    /// The rows of a barrier, and the applied index that they contain. The region continues only
    /// after they are durable.
    barrier: Option<(LogIndex, Vec<RowOp>)>,
    /// Rows that no message waits for. They come before all others in the write.
    rows: Vec<RowOp>,
}

/// The peer's part of the open write: the disk write that has started but is not durable yet.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct InFlight {
    /// Whether this is the first write of the peer. Until it is durable, the peer sends nothing.
    pub(crate) creates: bool,
    /// The number of its last Ready. Zero if it only writes applied data.
    pub(crate) number: u64,
    /// Messages that may be sent after the write is durable.
    pub(crate) messages: Vec<Message>,
    /// The applied index that it writes.
    pub(crate) flushes: Option<LogIndex>,
    /// The event that caused its first Ready.
    pub(crate) cause: EventId,
    pub(crate) is_barrier: bool,
}

/// The rows of one peer on the disk.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct PeerStorage {
    #[serde(skip)]
    rules: &'static Rules,
    region: RegionId,
    /// The hard state after the last Ready. It may not be on disk yet.
    hard_state: HardState,
    /// The last log entry after the last Ready.
    last: LogPosition,
    /// The applied index of the last flush, and the last compaction, which may not be on disk yet.
    apply: ApplyState,
    /// The commit index in the last row of the Raft state.
    written_commit: LogIndex,
    /// The first indexes of all log rows, including those in the open write.
    runs: SortedSet<LogIndex>,
    /// Whether there may be log rows up to `apply.truncated` that must be deleted.
    is_compacted: bool,
    collected: Collected,
}

impl PeerStorage {
    /// The storage of a new cluster's first region.
    pub(crate) fn bootstrap(region: RegionId, dialect: &Dialect) -> Self {
        let vote_state = HardState::default();
        if dialect.empty_log_at_start {
            Self::uninitialised(region, vote_state)
        } else {
            Self::new_region(region, vote_state)
        }
    }

    /// The storage of a new region, which starts at [`INITIAL`]. A message may have created its
    /// peer before the split did. Then `vote_state` has the term and vote of that peer.
    pub(crate) fn new_region(region: RegionId, vote_state: HardState) -> Self {
        let is_newer = vote_state.term > INITIAL.term;
        let hard_state = HardState {
            term: vote_state.term.max(INITIAL.term),
            vote: vote_state.vote.filter(|_| is_newer),
            commit: INITIAL.index,
        };
        let apply = ApplyState {
            applied: INITIAL.index,
            truncated: INITIAL,
            truncated_hash: 0,
        };
        Self {
            rules: &CORRECT,
            region,
            hard_state,
            last: INITIAL,
            apply,
            written_commit: INITIAL.index,
            runs: SortedSet::new(),
            is_compacted: false,
            collected: Collected::default(),
        }
    }

    /// The storage of a peer that a message has created. It only has a term and a vote.
    pub(crate) fn uninitialised(region: RegionId, vote_state: HardState) -> Self {
        let hard_state = HardState {
            commit: LogIndex::ZERO,
            ..vote_state
        };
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
            collected: Collected::default(),
        }
    }

    /// The first rows of a new region.
    pub(crate) fn bootstrap_ops(&self, state: RegionState) -> Vec<RowOp> {
        vec![
            self.raft_state_op(),
            self.apply_state_op(),
            self.region_state_op(state),
        ]
    }

    /// Operations that delete all rows of the peer except its data, and write its tombstone.
    pub(crate) fn removal(&self, tombstone: RegionState) -> Vec<RowOp> {
        let region = self.region;
        let own = [
            (OwnRow::RaftLog, self.log_removal()),
            (
                OwnRow::RaftState,
                RowOp::Delete(RowKey::RaftState { region }),
            ),
            (
                OwnRow::ApplyState,
                RowOp::Delete(RowKey::ApplyState { region }),
            ),
            (OwnRow::Session, sessions::removal(region)),
            (OwnRow::Snapshot, snapshot::removal(region)),
        ];
        let deleted = own
            .into_iter()
            .filter(|(row, _)| (self.rules.is_deleted_with_peer)(*row));
        let mut ops: Vec<RowOp> = deleted.map(|(_, op)| op).collect();
        ops.push(self.region_state_op(tombstone));
        ops
    }

    fn log_removal(&self) -> RowOp {
        let key = |region| RowKey::RaftLog {
            region,
            first: LogIndex::ZERO,
        };
        RowOp::DeleteRange {
            from: key(self.region),
            to: key(self.region.next()),
        }
    }

    /// A snapshot replaces the log, also the collected entries.
    pub(crate) fn reset(&mut self, last: LogPosition, prefix_hash: u64) {
        self.collected.entries.clear();
        self.runs.clear();
        self.last = last;
        self.apply = ApplyState {
            applied: last.index,
            truncated: last,
            truncated_hash: prefix_hash,
        };
        self.is_compacted = false;
    }

    /// The first operations for a new snapshot: they delete the old log and sessions. The caller
    /// adds the new rows.
    pub(crate) fn reset_ops(&self) -> Vec<RowOp> {
        vec![
            self.log_removal(),
            sessions::removal(self.region),
            self.apply_state_op(),
        ]
    }

    /// Compacts the log up to `truncated`. The next flush deletes the rows, and writes `truncated`
    /// at the same time.
    pub(crate) fn compact(&mut self, truncated: LogPosition, truncated_hash: u64) {
        self.apply.truncated = truncated;
        self.apply.truncated_hash = truncated_hash;
        self.is_compacted = true;
    }

    /// Starts a barrier: the region continues only after these rows are durable. They contain the
    /// applied index `applied`.
    pub(crate) fn stage(&mut self, applied: LogIndex, ops: Vec<RowOp>, event: EventId) {
        assert!(
            self.collected.barrier.is_none(),
            "{}: a second barrier while one waits",
            self.region
        );
        if self.collected.number == 0 {
            self.collected.cause = event;
        }
        self.collected.barrier = Some((applied, ops));
    }

    /// The operations of a flush: they write the data with the applied index, and delete compacted
    /// log rows.
    pub(crate) fn flush_ops(
        &mut self,
        by: Flush,
        applied: LogIndex,
        data: Vec<RowOp>,
    ) -> Vec<RowOp> {
        self.apply.applied = applied;
        let mut ops = data;
        if (self.rules.writes_applied_index)(by) {
            ops.push(self.apply_state_op());
        }
        if std::mem::take(&mut self.is_compacted) {
            let after = self.apply.truncated.index.next();
            // A run can only be deleted if all its entries are compacted.
            let keep = self.runs.iter().rfind(|first| **first <= after).copied();
            let first_kept = keep.unwrap_or(after);
            if self.runs.first().is_some_and(|first| *first < first_kept) {
                self.runs.retain(|first| *first >= first_kept);
                let key = |first| RowKey::RaftLog {
                    region: self.region,
                    first,
                };
                let (from, to) = (key(LogIndex::ZERO), key(first_kept));
                ops.push(RowOp::DeleteRange { from, to });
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
        let stop = |reason: Contradiction| Stop::InconsistentDisk {
            region,
            reason: reason.to_string(),
        };
        let missing = |name| stop(Contradiction::Missing(name));
        let state = rows.region.as_ref().map(|state| state.state);
        if state == Some(PeerState::Uninitialised) {
            let vote_state = rows.raft.map(|raft| raft.hard_state).unwrap_or_default();
            return Ok((Self::uninitialised(region, vote_state), Vec::new()));
        }
        let raft = rows.raft.ok_or_else(|| missing("raft state"))?;
        let apply = rows.apply.ok_or_else(|| missing("apply state"))?;
        let entries = contents::join_runs(&rows.runs, apply.truncated, raft.last).map_err(stop)?;
        if let Some(reason) = contents::check_states(&raft, &apply).into_iter().next() {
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
            collected: Collected::default(),
        };
        Ok((storage, entries))
    }

    pub(crate) const fn set_rules(&mut self, rules: &'static Rules) {
        self.rules = rules;
    }

    pub(crate) const fn hard_state(&self) -> HardState {
        self.hard_state
    }

    /// The last index of the log after the last Ready.
    pub(crate) const fn last_index(&self) -> LogIndex {
        self.last.index
    }

    /// The applied index of the last flush, and the last compaction.
    pub(crate) const fn apply_state(&self) -> ApplyState {
        self.apply
    }

    /// Takes a hard state in which only the commit index may be new. This needs no write.
    pub(crate) fn set_commit(&mut self, hard_state: HardState) {
        self.hard_state = hard_state;
    }

    /// Collects a Ready for the next write. `entries` replace the log from the first of them on.
    /// `messages` may be sent after the write is durable.
    pub(crate) fn collect(
        &mut self,
        number: u64,
        hard_state: Option<HardState>,
        entries: Vec<Entry>,
        messages: &mut Vec<Message>,
        event: EventId,
    ) {
        let collected = &mut self.collected;
        if collected.number == 0 {
            collected.cause = event;
        }
        collected.number = number;
        collected.messages.append(messages);
        if let Some(new) = hard_state {
            let old = self.hard_state;
            collected.vote |= new.term != old.term || new.vote != old.vote;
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
        self.last = (self.rules.end_of_log)(self.last, last.position());
        let keep = collected
            .entries
            .partition_point(|entry| entry.index < first.index);
        collected.entries.truncate(keep);
        collected.entries.extend(entries);
    }

    /// Holds back messages until the next write is durable. Returns false if no Ready is collected,
    /// so that they need not wait.
    pub(crate) fn hold_messages(&mut self, number: u64, messages: &mut Vec<Message>) -> bool {
        let collected = &mut self.collected;
        if collected.number == 0 {
            return false;
        }
        collected.number = number;
        collected.messages.append(messages);
        true
    }

    /// Whether messages or a barrier wait for the next write.
    pub(crate) const fn is_urgent(&self) -> bool {
        self.collected.number > 0 || self.has_barrier()
    }

    /// Whether a barrier waits for the next write.
    pub(crate) const fn has_barrier(&self) -> bool {
        self.collected.barrier.is_some()
    }

    /// Adds rows to the end of a barrier that waits for the next write.
    pub(crate) fn extend_barrier(&mut self, more: Vec<RowOp>) {
        if let Some((_, ops)) = &mut self.collected.barrier {
            ops.extend(more);
        }
    }

    /// Adds rows that no message waits for.
    pub(crate) fn add_rows(&mut self, rows: Vec<RowOp>) {
        self.collected.rows.extend(rows);
    }

    /// Whether rows from `add_rows` wait for the next write.
    pub(crate) fn has_rows(&self) -> bool {
        !self.collected.rows.is_empty()
    }

    /// Removes the rows of a barrier that waits for the next write.
    pub(crate) fn take_barrier(&mut self) -> Vec<RowOp> {
        let barrier = self.collected.barrier.take();
        barrier.map(|(_, ops)| ops).unwrap_or_default()
    }

    /// Whether the next flush deletes log rows.
    pub(crate) const fn is_compacted(&self) -> bool {
        self.is_compacted
    }

    /// The row operations for everything that is collected, or `None` if there is nothing to write.
    /// `flush` adds the applied index and its data. They share one write with the Raft state, so
    /// the applied index on disk never exceeds the commit index.
    pub(crate) fn write(
        &mut self,
        flush: Option<(LogIndex, Vec<RowOp>)>,
        event: EventId,
    ) -> Option<(Vec<RowOp>, InFlight)> {
        let mut collected = std::mem::take(&mut self.collected);
        // Several Readys become one write. If the term has changed between them, the promises of
        // the earlier term never reach the disk, so they must not be sent.
        let term = self.hard_state.term;
        collected.messages.retain(|message| message.term >= term);
        let has_no_ready = collected.number == 0;
        let is_barrier = collected.barrier.is_some();
        let mut ops = collected.rows;
        let barrier = collected.barrier.map(|(applied, rows)| {
            ops.extend(rows);
            applied
        });
        let flushes = flush.as_ref().map(|(applied, _)| *applied).max(barrier);
        let has_entries = !collected.entries.is_empty();
        if has_entries {
            self.log_ops(collected.entries, &mut ops);
        }
        let is_above_commit = flushes > Some(self.written_commit);
        if has_entries || collected.vote || is_barrier || is_above_commit {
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
            let flush = self.flush_ops(Flush::Data, applied, data);
            ops.extend(flush);
        }
        if ops.is_empty() && has_no_ready {
            return None;
        }
        let in_flight = InFlight {
            creates: false,
            number: collected.number,
            messages: collected.messages,
            flushes,
            cause: if has_no_ready && !is_barrier {
                event
            } else {
                collected.cause
            },
            is_barrier,
        };
        Some((ops, in_flight))
    }

    fn log_ops(&mut self, entries: Vec<Entry>, ops: &mut Vec<RowOp>) {
        let region = self.region;
        let first = entries[0].index;
        let last = entries[entries.len() - 1].index;
        let from = (self.rules.deletes_log_from)(first, last);
        if self.runs.last().is_some_and(|last| *last >= from) {
            self.runs.retain(|first| *first < from);
            ops.push(RowOp::DeleteRange {
                from: RowKey::RaftLog {
                    region,
                    first: from,
                },
                to: RowKey::RaftLog {
                    region: region.next(),
                    first: LogIndex::ZERO,
                },
            });
        }
        self.runs.insert(first);
        let run = Content::RaftLog(LogRun { entries });
        ops.push(put(RowKey::RaftLog { region, first }, &run));
    }

    fn raft_state_op(&self) -> RowOp {
        let state = RaftState {
            hard_state: self.hard_state,
            last: self.last,
        };
        let key = RowKey::RaftState {
            region: self.region,
        };
        put(key, &Content::RaftState(state))
    }

    pub(crate) fn region_state_op(&self, state: RegionState) -> RowOp {
        let key = RowKey::RegionState {
            region: self.region,
        };
        put(key, &Content::RegionState(Box::new(state)))
    }

    fn apply_state_op(&self) -> RowOp {
        let key = RowKey::ApplyState {
            region: self.region,
        };
        put(key, &Content::ApplyState(self.apply))
    }
}

pub(crate) fn put(key: RowKey, content: &Content) -> RowOp {
    RowOp::Put(rows::encode(key, content))
}

#[cfg(test)]
mod tests;

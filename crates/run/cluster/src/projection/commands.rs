//! Summarizes the commands in the stores' logs.
//!
//! Facts do not contain commands, so they come from the rows that the stores write. A row is
//! decoded only when a frame shows it, because most rows are never shown under load.

use std::collections::VecDeque;

use bytes::Bytes;
use frames::{EntrySummary, MAX_FRAME_ENTRIES};
use raftstore::rows::LogRun;
use types::{
    codec,
    id::{PeerId, StoreId},
    raft::{ConfChange, Entry, EntryKind, LogIndex, LogPosition, SingleChange},
    sorted::SortedMap,
    store::{ChangeContext, Command, Proposal},
};

/// The number of characters of a key or value that a summary keeps.
const MAX_TEXT_CHARS: usize = 16;

type StoreOfPeer = SortedMap<PeerId, StoreId>;

/// The newest rows of one peer's log.
#[derive(Debug, Clone, Default)]
pub(super) struct LogTail {
    rows: VecDeque<LogRow>,
}

#[derive(Debug, Clone)]
struct LogRow {
    first: LogIndex,
    /// The encoded row, until `summaries` replaces it.
    encoded: Option<Bytes>,
    summaries: Vec<(LogPosition, EntrySummary)>,
}

impl LogTail {
    /// Adds a row, which replaces the rows that start at `first` or later.
    pub(super) fn push(&mut self, first: LogIndex, encoded: Bytes) {
        while self.rows.back().is_some_and(|row| row.first >= first) {
            self.rows.pop_back();
        }
        self.rows.push_back(LogRow { first, encoded: Some(encoded), summaries: Vec::new() });
        while self.rows.get(1).is_some_and(|row| first.since(row.first) >= MAX_FRAME_ENTRIES as u64)
        {
            self.rows.pop_front();
        }
    }

    /// The summary of the entry at `position`, if a row has that entry.
    pub(super) fn summary(
        &mut self,
        position: LogPosition,
        store_of: &StoreOfPeer,
    ) -> Option<EntrySummary> {
        let row = self.rows.iter_mut().rfind(|row| row.first <= position.index)?;
        if let Some(encoded) = row.encoded.take() {
            let run: LogRun = codec::decode(&encoded).ok()?;
            let newest = run.entries.iter().rev().take(MAX_FRAME_ENTRIES);
            row.summaries = newest
                .filter_map(|entry| Some((entry.position(), summarize(entry, store_of)?)))
                .collect();
        }
        row.summaries.iter().find(|(at, _)| *at == position).map(|(_, summary)| summary.clone())
    }
}

pub(crate) fn summarize(entry: &Entry, store_of: &StoreOfPeer) -> Option<EntrySummary> {
    Some(match entry.kind {
        EntryKind::NoOp => EntrySummary::NoOp,
        EntryKind::ConfChange => summarize_change(&raft::decode_conf_change(entry)?, store_of),
        EntryKind::Normal => match codec::decode(&entry.data).ok()? {
            Proposal::Request(request) => summarize_command(&request.command),
            Proposal::CompactLog { to } => EntrySummary::Compact { to: to.index },
            Proposal::Split(split) => {
                EntrySummary::Split { key: excerpt(&split.key), new_region: split.new_region }
            }
            Proposal::PrepareMerge(merge) => EntrySummary::PrepareMerge { target: merge.target.id },
            Proposal::CommitMerge(merge) => EntrySummary::CommitMerge { source: merge.source.id },
            Proposal::Probe => EntrySummary::Probe,
            Proposal::RollbackMerge { .. } => EntrySummary::RollbackMerge,
        },
    })
}

fn summarize_command(command: &Command) -> EntrySummary {
    let key = excerpt(command.key());
    match command {
        Command::Put { value, .. } => EntrySummary::Put { key, value: excerpt(value) },
        Command::Delete { .. } => EntrySummary::Delete { key },
        Command::Append { value, .. } => EntrySummary::Append { key, value: excerpt(value) },
        Command::CompareAndSet { new, .. } => {
            EntrySummary::CompareAndSet { key, value: excerpt(new) }
        }
        Command::Get { .. } | Command::ReplicaRead { scan: None, .. } => EntrySummary::Get { key },
        Command::Scan { .. } | Command::ReplicaRead { .. } => EntrySummary::Scan { start: key },
        Command::Batch { changes } => EntrySummary::Batch { changes: changes.len() },
    }
}

fn summarize_change(change: &ConfChange, store_of: &StoreOfPeer) -> EntrySummary {
    let single = match change.changes[..] {
        _ if change.is_leave_joint() => return EntrySummary::LeaveJoint,
        [single] if !change.is_enter_joint() => single,
        _ => return EntrySummary::EnterJoint,
    };
    let context: Option<ChangeContext> = codec::decode(&change.context).ok();
    let added =
        context.iter().flat_map(|context| &context.added).find(|new| new.id == single.peer());
    let store = added.map(|new| new.store).or_else(|| store_of.get(&single.peer()).copied());
    store.map_or(EntrySummary::ConfChange, |store| match single {
        SingleChange::AddVoter(_) => EntrySummary::AddVoter(store),
        SingleChange::AddLearner(_) => EntrySummary::AddLearner(store),
        SingleChange::Remove(_) => EntrySummary::Remove(store),
    })
}

fn excerpt(bytes: &[u8]) -> String {
    let enough = bytes.len().min((MAX_TEXT_CHARS + 1) * size_of::<char>());
    let mut text = String::from_utf8_lossy(&bytes[..enough]).into_owned();
    if let Some((end, _)) = text.char_indices().nth(MAX_TEXT_CHARS) {
        text.replace_range(end.., "…");
    }
    text
}

//! raft-rs with the fastest storage and `Ready` loop that we found.
//!
//! - The `RawNode` uses custom storage without the lock of `MemStorage`.
//! - Entries are moved from the `Ready` into storage, whereas `MemStorage` clones them.
//! - A batch is a single hand-built `MsgPropose`, which generates one append per follower. In
//!   contrast, `propose` generates one per command or, with `batch_append`, scans the pending
//!   messages for each command.
//! - The default codec shares an entry's payload between its clones, as our core does.
//! - `skip_bcast_commit` is set, as in TiKV. A follower then learns the commit index from the next
//!   append or heartbeat, which halves the messages of a single proposal.

mod disk;

use raft_rs::eraftpb::{ConfState, Entry, EntryType, HardState, Message, MessageType, Snapshot};
use raft_rs::{
    Config, Error, GetEntriesContext, INVALID_INDEX, RaftState, RawNode, Result, StateRole,
    Storage, StorageError,
};

use crate::core::{
    Applied, Core, ELECTION_TICKS, HEARTBEAT_TICKS, MAX_APPEND_BYTES, MAX_INFLIGHT_APPENDS,
    move_messages,
};
use disk::Disk;

/// A raft-rs peer.
pub struct RaftRs {
    node: RawNode<LogStorage>,
}

/// The storage that raft-rs reads from.
struct LogStorage {
    disk: Disk<Entry, HardState>,
    truncated_term: u64,
    voters: Vec<u64>,
}

impl Storage for LogStorage {
    fn initial_state(&self) -> Result<RaftState> {
        let voters = ConfState::from((self.voters.clone(), Vec::new()));
        Ok(RaftState::new(self.disk.state.clone(), voters))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        if low <= self.disk.truncated_index() {
            return Err(Error::Store(StorageError::Compacted));
        }
        let mut entries: Vec<Entry> = self.disk.entries(low, high).cloned().collect();
        raft_rs::util::limit_size(&mut entries, max_size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        if index == self.disk.truncated_index() {
            return Ok(self.truncated_term);
        }
        if index < self.disk.truncated_index() {
            return Err(Error::Store(StorageError::Compacted));
        }
        if index > self.disk.last_index() {
            return Err(Error::Store(StorageError::Unavailable));
        }
        let entry = self.disk.entries(index, index + 1).next();
        Ok(entry.map_or(0, |entry| entry.term))
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.disk.truncated_index() + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.disk.last_index())
    }

    fn snapshot(&self, _: u64, _: u64) -> Result<Snapshot> {
        Err(Error::Store(StorageError::SnapshotTemporarilyUnavailable))
    }
}

impl Core for RaftRs {
    type Message = Message;
    type Host = ();

    fn new(id: u64, voters: u64, _seed: u64) -> Self {
        let storage =
            LogStorage { disk: Disk::default(), truncated_term: 0, voters: (1..=voters).collect() };
        Self { node: new_node(id, storage) }
    }

    fn campaign(&mut self) {
        self.node.campaign().expect("failed to campaign");
    }

    fn is_leader(&self) -> bool {
        self.node.raft.state == StateRole::Leader
    }

    fn propose(&mut self, mut batch: impl ExactSizeIterator<Item = Vec<u8>>) {
        if batch.len() == 1 {
            let data = batch.next().expect("batch has one command");
            self.node.propose(Vec::new(), data).expect("the leader should accept proposals");
            return;
        }
        let entry = |data: Vec<u8>| Entry { data: data.into(), ..Entry::default() };
        let mut message = Message {
            from: self.node.raft.id,
            entries: batch.map(entry).collect(),
            ..Message::default()
        };
        message.set_msg_type(MessageType::MsgPropose);
        self.node.step(message).expect("the leader should accept proposals");
    }

    fn tick(&mut self) {
        self.node.tick();
    }

    fn step(&mut self, message: Message) {
        self.node.step(message).expect("failed to step message");
    }

    // The steps follow the order given in the raft-rs documentation.
    fn drain(&mut self, (): &mut (), out: &mut Vec<Message>, applied: &mut Applied) {
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            move_messages(&mut ready.take_messages(), out);
            apply(&ready.take_committed_entries(), applied);
            let entries = ready.take_entries();
            let disk = &mut self.node.mut_store().disk;
            if let Some(first) = entries.first() {
                disk.write(first.index, entries);
            }
            if let Some(state) = ready.hs() {
                disk.state = state.clone();
            }
            move_messages(&mut ready.take_persisted_messages(), out);
            let mut light = self.node.advance(ready);
            if let Some(commit) = light.commit_index() {
                self.node.mut_store().disk.state.commit = commit;
            }
            move_messages(&mut light.take_messages(), out);
            apply(&light.take_committed_entries(), applied);
            self.node.advance_apply();
        }
    }

    fn recipient(message: &Message) -> u64 {
        message.to
    }

    fn compact(&mut self, keep: u64) {
        let storage = self.node.mut_store();
        if let Some(entry) = storage.disk.compact(keep) {
            storage.truncated_term = entry.term;
        }
    }
}

/// Creates a node on `storage`. There is no seed, because raft-rs draws its election timeouts from
/// the system RNG.
fn new_node(id: u64, storage: LogStorage) -> RawNode<LogStorage> {
    let config = Config {
        id,
        election_tick: ELECTION_TICKS as usize,
        heartbeat_tick: HEARTBEAT_TICKS as usize,
        max_size_per_msg: MAX_APPEND_BYTES,
        max_inflight_msgs: MAX_INFLIGHT_APPENDS,
        skip_bcast_commit: true,
        ..Config::default()
    };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    RawNode::new(&config, storage, &logger).expect("config should be valid")
}

/// Applies the command entries, skipping each leader's initial empty entry.
fn apply(entries: &[Entry], applied: &mut Applied) {
    for entry in entries {
        assert!(entry.index > INVALID_INDEX, "entries are numbered from 1");
        if entry.get_entry_type() == EntryType::EntryNormal && !entry.data.is_empty() {
            applied.apply(entry.index, &entry.data);
        }
    }
}

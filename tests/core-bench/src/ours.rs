//! Implements `Core` for our Raft crate.

use std::collections::VecDeque;

use bytes::Bytes;
use raft::{Config, Limits, RawNode, Ready, Restored};
use types::id::PeerId;
use types::raft::{Entries, EntryKind, HardState, LogIndex, Message, Role};

use crate::core::{
    Applied, Core, ELECTION_TICKS, HEARTBEAT_TICKS, MAX_APPEND_BYTES, MAX_INFLIGHT_APPENDS,
    move_messages,
};

/// In-memory storage for the hard state and the log. The log is kept in the batches of entries that
/// `Ready` provides.
#[derive(Debug, Default)]
struct Disk {
    batches: VecDeque<Entries>,
    /// The total number of entries in all batches.
    count: usize,
    truncated: u64,
    state: HardState,
}

impl Disk {
    /// Appends a batch, first truncating any entries at or after its first index.
    fn write(&mut self, batch: Entries) {
        let first = batch[0].index;
        while let Some(last) = self.batches.pop_back_if(|last| last[last.len() - 1].index >= first)
        {
            self.count -= last.len();
            let kept = last.iter().take_while(|entry| entry.index < first).count();
            if kept > 0 {
                self.count += kept;
                self.batches.push_back(last.slice(0..kept));
                break;
            }
        }
        self.count += batch.len();
        self.batches.push_back(batch);
    }

    /// Removes all except the last `keep` entries.
    fn compact(&mut self, keep: u64) {
        while let Some(first) = self.batches.front_mut() {
            let excess = self.count.saturating_sub(keep as usize);
            if excess == 0 {
                break;
            }
            let removed = excess.min(first.len());
            self.truncated = first[removed - 1].index.get();
            self.count -= removed;
            if removed == first.len() {
                self.batches.pop_front();
            } else {
                *first = first.slice(removed..first.len());
            }
        }
    }
}

/// A peer of our Raft core. `TRACE` is [`Config::trace`], which every store sets.
#[derive(Debug)]
pub struct Ours<const TRACE: bool> {
    node: RawNode,
    disk: Disk,
}

impl<const TRACE: bool> Core for Ours<TRACE> {
    type Message = Message;
    type Host = Ready;

    fn new(id: u64, voters: u64, seed: u64) -> Self {
        let voters = (1..=voters).map(PeerId::new).collect();
        let config = Config {
            election_ticks: ELECTION_TICKS,
            heartbeat_ticks: HEARTBEAT_TICKS,
            limits: Limits {
                in_flight_appends: MAX_INFLIGHT_APPENDS,
                append_bytes: MAX_APPEND_BYTES as usize,
                ..Limits::default()
            },
            seed,
            trace: TRACE,
            ..Config::new(PeerId::new(id), voters)
        };
        let node = RawNode::new(config, Restored::default()).expect("config should be valid");
        Self { node, disk: Disk::default() }
    }

    fn campaign(&mut self) {
        self.node.campaign();
    }

    fn is_leader(&self) -> bool {
        self.node.role() == Role::Leader
    }

    fn propose(&mut self, batch: impl ExactSizeIterator<Item = Vec<u8>>) {
        for data in batch {
            self.node.propose(Bytes::from(data)).expect("the leader should accept proposals");
        }
    }

    fn tick(&mut self) {
        self.node.advance_ticks(1);
    }

    fn step(&mut self, message: Message) {
        self.node.step(message).expect("failed to step message");
    }

    fn drain(&mut self, ready: &mut Ready, out: &mut Vec<Message>, applied: &mut Applied) {
        while self.node.ready_into(ready) {
            move_messages(&mut ready.messages, out);
            if let Some(state) = ready.hard_state {
                self.disk.state = state;
            }
            if !ready.entries.is_empty() {
                self.disk.write(std::mem::take(&mut ready.entries));
            }
            move_messages(&mut ready.messages_after_persist, out);
            self.node.persisted(ready.number);
            for entry in &ready.committed {
                if entry.kind == EntryKind::Normal {
                    applied.apply(entry.index.get(), &entry.data);
                }
            }
            if let Some(last) = ready.committed.last() {
                self.node.applied(last.index);
            }
        }
    }

    fn recipient(message: &Message) -> u64 {
        message.to.get()
    }

    fn compact(&mut self, keep: u64) {
        self.disk.compact(keep);
        let to = LogIndex::new(self.disk.truncated);
        self.node.compact(to).expect("compacted entries should be applied");
    }
}

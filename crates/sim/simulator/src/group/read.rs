//! `ReadIndex` reads (thesis, section 6.4). A leader or follower requests a read index, waits until
//! it has applied that index, and then reads from its map.

use raft::{ReadError, ReadState};
use serde::Serialize;
use types::{
    io::Output,
    raft::{LogIndex, ReadId},
    store::{Command, Reply, Request},
};

use super::GroupNode;

/// A read request that is waiting for its read index to be confirmed and applied.
#[derive(Debug, Clone, Serialize)]
pub(super) struct PendingRead {
    request: Request,
    /// The tick of the last attempt.
    sent_tick: u64,
    /// The number of attempts.
    attempts: u32,
    /// The index that must be applied before replying, once it is known.
    index: Option<LogIndex>,
}

/// Maximum number of attempts before a read request is rejected.
const MAX_READ_ATTEMPTS: u32 = 4;

impl GroupNode {
    pub(super) fn start_read(&mut self, request: &Request, output: &mut Output) {
        let id = ReadId(self.next_read);
        match self.raft.read_index(id) {
            Ok(()) => {
                self.next_read += 1;
                let read = PendingRead {
                    request: request.clone(),
                    sent_tick: self.ticks,
                    attempts: 1,
                    index: None,
                };
                self.reads.insert(id, read);
            }
            Err(ReadError::NoLeader | ReadError::TooMany { .. }) => {
                self.reply_not_leader(request.id, None, output);
            }
        }
    }

    pub(super) fn record_read_indexes(&mut self, reads: &[ReadState]) {
        for read in reads {
            if let Some(pending) = self.reads.get_mut(&read.id) {
                pending.index.get_or_insert(read.index);
            }
        }
    }

    /// Retries read index requests that got no response within an election timeout, reusing their
    /// IDs. A read has no side effects, so it is safe to reject at any time.
    pub(super) fn retry_reads(&mut self, output: &mut Output) {
        let due = self.ticks.saturating_sub(self.election_ticks);
        let expired: Vec<ReadId> = self
            .reads
            .iter()
            .filter(|(_, read)| read.index.is_none() && read.sent_tick <= due)
            .map(|(id, _)| *id)
            .collect();
        for id in expired {
            let Some(mut read) = self.reads.remove(&id) else {
                continue;
            };
            if read.attempts < MAX_READ_ATTEMPTS && self.raft.read_index(id).is_ok() {
                read.sent_tick = self.ticks;
                read.attempts += 1;
                self.reads.insert(id, read);
            } else {
                self.reply_not_leader(read.request.id, self.raft.leader(), output);
            }
        }
    }

    pub(super) fn next_read_retry_tick(&self) -> Option<u64> {
        self.reads
            .values()
            .filter(|read| read.index.is_none())
            .map(|read| read.sent_tick + self.election_ticks)
            .min()
    }

    /// Replies to the read requests whose read index has been applied.
    pub(super) fn serve_reads(&mut self, output: &mut Output) {
        let applied = self.state.index();
        let ready =
            self.reads.extract_if(.., |_, read| read.index.is_some_and(|index| index <= applied));
        for (_, read) in ready {
            if let Command::Get { cf, key } = read.request.command {
                output
                    .replies
                    .push(Reply { id: read.request.id, result: Ok(self.state.get(cf, key)) });
            }
        }
    }
}

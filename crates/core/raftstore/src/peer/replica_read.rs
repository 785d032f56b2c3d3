//! Follower reads and stale reads, which any initialized peer serves, including a learner.
//!
//! Unlike a leader's reads, follower reads survive leader changes. A read index stays valid once a
//! leader has confirmed it, and until then the peer resends its request to the current leader.

use raft::ReadState;
use serde::Serialize;
use types::{
    raft::{LogIndex, ReadId},
    replica_read::NotReady,
    store::{BusyReason, CommandResult, Reply, ReplyError, Request, RequestId},
};

use super::{Peer, PeerContext};
use crate::apply;

/// How long a peer waits for a read index before it resends the request, in heartbeat intervals.
const RETRY_HEARTBEATS: u64 = 2;
/// How long a follower read may take, in minimum election timeouts. It allows for one election.
const TIMEOUT_ELECTIONS: u64 = 4;

/// Follower reads awaiting a reply, oldest first.
#[derive(Debug, Clone, Default, Serialize)]
pub(super) struct ReplicaReads(Vec<PendingRead>);

#[derive(Debug, Clone, Serialize)]
struct PendingRead {
    request: Request,
    id: ReadId,
    /// `None` until a leader has confirmed the read.
    index: Option<LogIndex>,
    /// The tick at which the peer next checks the read and, if needed, requests its index.
    retry_at: u64,
    /// The tick at which the read fails.
    expires_at: u64,
}

impl ReplicaReads {
    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Records a read index. Ignores duplicates and responses to reads that have already ended.
    pub(super) fn confirm(&mut self, state: ReadState) {
        if let Some(read) = self.0.iter_mut().find(|read| read.id == state.id) {
            read.index.get_or_insert(state.index);
        }
    }

    pub(super) fn next_retry_tick(&self) -> Option<u64> {
        self.0.iter().map(|read| read.retry_at).min()
    }

    /// Removes all reads and returns their request IDs.
    pub(super) fn take_all(&mut self) -> Vec<RequestId> {
        self.0.drain(..).map(|read| read.request.id).collect()
    }
}

impl Peer {
    /// Reads the applied state immediately.
    pub(crate) fn read_stale(&mut self, request: &Request) -> Result<CommandResult, ReplyError> {
        // A peer that restarts during an installation has its new range but none of its data.
        if !self.is_initialized() || self.installing.is_some() {
            return Err(not_ready(NotReady::AwaitingSnapshot));
        }
        apply::execute_request(self.rules, &self.region, &mut self.data, request)
    }

    /// Queues a follower read for [`Peer::request_replica_read_indexes`].
    pub(crate) fn start_follower_read(
        &mut self,
        request: &Request,
        ctx: &PeerContext<'_>,
    ) -> Result<(), ReplyError> {
        if !self.is_initialized() {
            return Err(not_ready(NotReady::AwaitingSnapshot));
        }
        // A peer with an older version than the request's applies the missing split on its way to
        // the read index.
        if self.region.epoch.version >= request.epoch.version {
            apply::check_request(&self.region, request)?;
        }
        self.replica_reads.0.push(PendingRead {
            request: request.clone(),
            id: request.id.read_id(),
            index: None,
            retry_at: ctx.ticks,
            expires_at: ctx.ticks + TIMEOUT_ELECTIONS * u64::from(ctx.options.election_ticks),
        });
        Ok(())
    }

    /// Serves the follower reads whose index has been applied, and fails those that have expired.
    /// The epoch and range are checked when the read is served, because a split or
    /// `PrepareMerge` may have been applied in the meantime.
    pub(super) fn serve_replica_reads(&mut self, ctx: &mut PeerContext<'_>) {
        let may_serve = self.may_serve();
        self.replica_reads.0.retain(|read| {
            let is_applied = |index| (self.rules.is_read_index_applied)(index, self.applied);
            let result = match read.index {
                Some(index) if is_applied(index) && !may_serve => {
                    Err(ReplyError::ServerIsBusy { reason: BusyReason::Merging })
                }
                Some(index) if !self.is_blocked && is_applied(index) => {
                    apply::execute_request(self.rules, &self.region, &mut self.data, &read.request)
                }
                _ if ctx.ticks < read.expires_at => return true,
                Some(_) => Err(not_ready(NotReady::Lagging)),
                None => Err(not_ready(NotReady::NoReadIndex)),
            };
            ctx.output.replies.push(Reply { id: read.request.id, result });
            false
        });
    }

    /// Requests the read indexes that are new or overdue.
    pub(super) fn request_replica_read_indexes(&mut self, ctx: &PeerContext<'_>) {
        for read in &mut self.replica_reads.0 {
            if read.retry_at <= ctx.ticks {
                let interval = RETRY_HEARTBEATS * u64::from(ctx.options.heartbeat_ticks);
                read.retry_at = read.expires_at.min(ctx.ticks + interval);
                if read.index.is_none() {
                    // Without a leader this fails, which is handled like a lost message.
                    self.raft.read_index(read.id).ok();
                }
            }
        }
        // A leader defers reads until it commits an entry in its term. In the 6.824 dialect it does
        // not append one when it is elected, and a follower cannot fall back to the log.
        if self.raft.waiting_read_count() > 0 {
            self.append_no_op();
        }
    }
}

const fn not_ready(reason: NotReady) -> ReplyError {
    ReplyError::ReplicaNotReady { reason }
}

//! ReadIndex and lease reads, which do not go through the log.

use raft::{ReadError, ReadState};
use serde::Serialize;
use types::{
    raft::{LogIndex, ReadId, Role},
    sorted::SortedMap,
    store::{BusyReason, Reply, ReplyError, Request, RequestId},
};

use super::{Peer, PeerContext};
use crate::apply;

/// Reads awaiting a reply.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Reads {
    /// Reads that Raft has not confirmed yet.
    unconfirmed: SortedMap<ReadId, Request>,
    /// Confirmed reads waiting for their read index to be applied.
    confirmed: SortedMap<(LogIndex, ReadId), Request>,
}

impl Reads {
    pub(super) fn is_empty(&self) -> bool {
        self.unconfirmed.is_empty() && self.confirmed.is_empty()
    }

    /// Removes all reads and returns their request IDs.
    pub(super) fn take_all(&mut self) -> Vec<RequestId> {
        let unconfirmed = std::mem::take(&mut self.unconfirmed).into_values();
        let confirmed = std::mem::take(&mut self.confirmed).into_values();
        unconfirmed.chain(confirmed).map(|request| request.id).collect()
    }
}

impl Peer {
    /// Asks Raft for a read index (thesis, section 6.4).
    pub(super) fn request_read_index(&mut self, request: &Request) -> Result<(), ReplyError> {
        let id = request.id.read_id();
        self.raft.read_index(id).map_err(|error| match error {
            ReadError::NoLeader => self.not_leader_error(None),
            ReadError::TooMany { .. } => {
                ReplyError::ServerIsBusy { reason: BusyReason::Uncommitted }
            }
        })?;
        self.reads.unconfirmed.insert(id, request.clone());
        Ok(())
    }

    /// Moves the reads that Raft has confirmed to the queue ordered by read index.
    pub(super) fn on_reads_confirmed(&mut self, states: impl Iterator<Item = ReadState>) {
        for state in states {
            self.replica_reads.confirm(state);
            if let Some(request) = self.reads.unconfirmed.remove(&state.id) {
                self.reads.confirmed.insert((state.index, state.id), request);
            }
        }
    }

    /// Serves the reads whose index has been applied. If the peer is no longer the leader, rejects
    /// the rest so that clients retry at the new leader.
    pub(super) fn serve_reads(&mut self, ctx: &mut PeerContext<'_>) {
        if self.reads.is_empty() {
            return;
        }
        while let Some(((index, _), _)) = self.reads.confirmed.first_key_value()
            && *index <= self.applied
            && let Some((_, request)) = self.reads.confirmed.pop_first()
        {
            let result = apply::execute_request(self.rules, &self.region, &mut self.data, &request);
            ctx.output.replies.push(Reply { id: request.id, result });
        }
        if self.raft.role() != Role::Leader {
            for id in self.reads.take_all() {
                ctx.reject_request(id, self.not_leader_error(self.raft.leader()));
            }
        }
    }
}

//! R14 for follower reads: when a replica responds, it has applied every entry that was committed
//! when the request arrived. The check uses only the request and the reply, so it also covers how
//! the replica matches read indexes to reads.

use types::id::{RegionId, StoreId};
use types::raft::LogIndex;
use types::replica_read::Consistency;
use types::store::{Reply, Request, RequestId};

use crate::replica::Replica;
use crate::violation::{CheckResult, Invariant};

/// The unanswered follower reads. A store answers each one unless it goes down.
#[derive(Debug, Clone, Default)]
pub(crate) struct FollowerReads(Vec<FollowerRead>);

#[derive(Debug, Clone, Copy)]
pub(crate) struct FollowerRead {
    store: StoreId,
    request: RequestId,
    pub(crate) region: RegionId,
    /// The group's commit index when the request arrived.
    commit: LogIndex,
}

impl FollowerReads {
    pub(crate) fn on_request(&mut self, store: StoreId, request: &Request, commit: LogIndex) {
        if request.command.consistency() == Some(Consistency::Linearizable) {
            self.0.push(FollowerRead {
                store,
                request: request.id,
                region: request.region,
                commit,
            });
        }
    }

    /// Removes the read that `reply` answers, and returns it if it succeeded.
    pub(crate) fn take_served(&mut self, reply: &Reply) -> Option<FollowerRead> {
        let at = self.0.iter().position(|read| read.request == reply.id)?;
        let read = self.0.swap_remove(at);
        reply.result.is_ok().then_some(read)
    }

    pub(crate) fn on_down(&mut self, store: StoreId) {
        self.0.retain(|read| read.store != store);
    }
}

impl FollowerRead {
    pub(crate) fn check_applied(&self, replica: &Replica) -> CheckResult {
        let applied = replica.applied;
        let commit = self.commit;
        if applied >= commit {
            return Ok(());
        }
        let message = format!(
            "a follower read was served at {applied}, but {commit} was committed when it arrived"
        );
        Err(replica.failure(Invariant::ReadSafety, commit, message))
    }
}

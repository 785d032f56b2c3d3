//! The client's side of follower reads and stale reads.

use types::{
    id::{OperationId, StoreId},
    store::{Command, ReplyError},
};

use super::{Client, Operation, rejection::Rejection};

/// How often a read is resent to a replica that lags behind the client's cached epoch.
const MAX_EPOCH_RETRIES: u32 = 3;

impl Operation {
    /// Whether this is a read from a chosen replica that the replica cannot serve. Another store
    /// could, but that is the caller's choice.
    pub(super) fn is_refused_by_replica(&self, rejection: &Rejection) -> bool {
        let is_final = match rejection {
            Rejection::Error(ReplyError::EpochNotMatch { .. }) => {
                self.rejections >= self.rejections_at_search + MAX_EPOCH_RETRIES
            }
            Rejection::Error(_) | Rejection::ConnectionRefused => true,
        };
        is_final && self.frame.via.is_some() && self.command().consistency().is_some()
    }
}

impl Client {
    /// If `error` is a replica read's epoch mismatch, caches the reported regions and returns
    /// `true`. Unlike for other commands, the error does not imply that its sender is the leader.
    pub(super) fn update_route_from_replica(
        &mut self,
        id: OperationId,
        error: &ReplyError,
    ) -> bool {
        let is_replica_read = self
            .operations
            .get(&id)
            .is_some_and(|operation| operation.command().consistency().is_some());
        if !is_replica_read {
            return false;
        }
        let ReplyError::EpochNotMatch { current } = error else {
            return false;
        };
        for region in current {
            self.routes.update(region.clone());
        }
        true
    }

    /// Turns the workload's share of reads into reads from a random replica.
    pub(super) fn choose_replica(&mut self, command: Command) -> (Command, Option<StoreId>) {
        let choice = self.generator.as_mut().and_then(|generator| {
            let find_peers = || Some(&self.routes.find(command.key())?.region.peers[..]);
            generator.choose_replica(&command, find_peers)
        });
        match choice {
            Some((store, consistency)) => (command.with_consistency(consistency), Some(store)),
            None => (command, None),
        }
    }
}

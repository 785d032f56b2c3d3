//! Routes follower reads and stale reads to the local peer.

use types::{
    io::{Output, Stop},
    replica_read::Consistency,
    store::{Reply, ReplyError, Request},
};

use super::Store;

impl Store {
    pub(super) fn handle_replica_read(
        &mut self,
        request: &Request,
        consistency: Consistency,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let region = request.region;
        let mut result = None;
        match (self.peers.get_mut(&region), consistency) {
            // The client's route may predate the region that has the key on this store.
            (None, _) if self.ranges.find(request.command.key()).is_some() => {
                result = Some(Err(ReplyError::EpochNotMatch { current: Vec::new() }));
            }
            (None, _) => result = Some(Err(ReplyError::RegionNotFound { region })),
            (Some(peer), Consistency::Stale) => result = Some(peer.read_stale(request)),
            // Only an accepted read wakes the peer. A follower that wakes without contacting its
            // hibernating leader would start an election.
            (Some(_), Consistency::Linearizable) => {
                self.with_peer_no_wake(region, output, |peer, ctx| {
                    if let Err(error) = peer.start_follower_read(request, ctx) {
                        result = Some(Err(error));
                        return Ok(());
                    }
                    peer.wake(ctx.ticks);
                    peer.process_readys(ctx)
                })?;
            }
        }
        if let Some(result) = result {
            let result = result.map_err(|error| self.add_key_owner_to_error(error, request));
            output.replies.push(Reply { id: request.id, result });
        }
        Ok(())
    }
}

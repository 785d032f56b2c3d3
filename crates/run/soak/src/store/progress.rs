//! Checks the replication progress that leaders track for their followers (invariant R15).

use cluster::Server;
use invariants::{FollowerProgress, Observation, ProgressLimits, ProgressReport};
use raft::progress::Progress;
use raftstore::Store;
use types::{id::StoreId, raft::Role};

use super::{Reason, SoakRun};

impl SoakRun {
    /// Checks the progress that leaders on this store record for their followers.
    pub(super) fn check_follower_progress(&mut self, store: StoreId) -> Result<(), Reason> {
        let moment = self.moment();
        let running = self.sim.server(store).and_then(Server::store);
        let groups = running.into_iter().flat_map(Store::groups);
        for (region, raft) in groups.filter(|(_, raft)| raft.role() == Role::Leader) {
            let seen: Vec<FollowerProgress> = raft.progress().map(follower_progress).collect();
            for entry in raft.log().entries(raft.commit().next(), raft.log().last_index()) {
                self.largest_entry_bytes = self.largest_entry_bytes.max(entry.data.len() as u64);
            }
            let limits = raft.limits();
            let report = ProgressReport {
                region: region.id,
                leader: raft.id(),
                term: raft.term(),
                limits: ProgressLimits {
                    in_flight_appends: limits.in_flight_appends as u64,
                    in_flight_bytes: limits.in_flight_bytes as u64,
                    // A single entry is sent even if it exceeds the limit.
                    append_bytes: self.largest_entry_bytes.max(limits.append_bytes as u64),
                },
                seen: &seen,
            };
            self.checker
                .observe(moment, store, Observation::Progress(report))
                .map_err(Reason::Violation)?;
        }
        Ok(())
    }
}

fn follower_progress(follower: &Progress) -> FollowerProgress {
    FollowerProgress {
        peer: follower.id(),
        matched: follower.matched(),
        next: follower.next(),
        kind: follower.kind(),
        in_flight: follower.in_flight() as u64,
        in_flight_bytes: follower.in_flight_bytes() as u64,
    }
}

//! Counts what happened in a run. A run in which nothing happens proves nothing.

use serde::{Deserialize, Serialize};

/// What a checker has seen. Tests require minimum counts, to show that their runs cover enough.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Counts {
    pub observations: u64,
    /// Starts of a store that had run before.
    pub restarts: u64,
    /// How often a peer became candidate.
    pub elections: u64,
    /// How often a peer became leader.
    pub leaders: u64,
    /// Elections that were won by another store than the previous one.
    pub leader_changes: u64,
    /// How often a follower deleted entries that conflicted with its leader's.
    pub truncations: u64,
    /// Commits by counting replicas.
    pub commits: u64,
    pub compactions: u64,
    /// Snapshots that replaced a follower's log.
    pub snapshots: u64,
    /// Membership changes. Each is counted once for the group, not for each peer.
    pub conf_changes: u64,
    /// Changes to a joint configuration.
    pub joint_phases: u64,
    /// Joint configurations in which a leader was elected.
    pub joint_leader_changes: u64,
    /// Leadership transfers after which the transferee became leader.
    pub transfers_completed: u64,
    /// Leadership transfers that ended after an election timeout.
    pub transfers_aborted: u64,
    /// Leadership transfers that were cancelled, or whose transferee was removed.
    pub transfers_cancelled: u64,
    /// Reads that were confirmed by a round of heartbeats.
    pub reads_by_round: u64,
    /// Reads that were confirmed by a lease.
    pub reads_by_lease: u64,
}

impl Counts {
    pub(crate) fn add(&mut self, other: &Self) {
        let pairs = [
            (&mut self.observations, other.observations),
            (&mut self.restarts, other.restarts),
            (&mut self.elections, other.elections),
            (&mut self.leaders, other.leaders),
            (&mut self.leader_changes, other.leader_changes),
            (&mut self.truncations, other.truncations),
            (&mut self.commits, other.commits),
            (&mut self.compactions, other.compactions),
            (&mut self.snapshots, other.snapshots),
            (&mut self.conf_changes, other.conf_changes),
            (&mut self.joint_phases, other.joint_phases),
            (&mut self.joint_leader_changes, other.joint_leader_changes),
            (&mut self.transfers_completed, other.transfers_completed),
            (&mut self.transfers_aborted, other.transfers_aborted),
            (&mut self.transfers_cancelled, other.transfers_cancelled),
            (&mut self.reads_by_round, other.reads_by_round),
            (&mut self.reads_by_lease, other.reads_by_lease),
        ];
        for (own, more) in pairs {
            *own += more;
        }
    }
}

//! Event counters, used to verify that a run exercised the code under test.

/// Counts of the events a checker has observed. Tests assert minimums to ensure enough coverage.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Counts {
    pub observations: u64,
    /// Number of times a peer restarted.
    pub restarts: u64,
    /// Number of times a peer became a candidate.
    pub elections: u64,
    /// Number of times a peer became the leader.
    pub leaders: u64,
    /// Elections won by a store other than the previous leader's.
    pub leader_changes: u64,
    /// Truncations of conflicting entries by followers.
    pub truncations: u64,
    /// Commit index advances that a leader made by counting replicas.
    pub commits: u64,
    pub compactions: u64,
    /// Snapshots that replaced a follower's log.
    pub snapshots: u64,
    /// Membership changes, counted once per group rather than per peer.
    pub conf_changes: u64,
    /// Number of times a group entered a joint configuration.
    pub joint_phases: u64,
    /// Number of times a group elected at least one leader while in a joint configuration.
    pub joint_leader_changes: u64,
    /// Leadership transfers after which the transferee became leader.
    pub transfers_completed: u64,
    /// Leadership transfers that timed out.
    pub transfers_aborted: u64,
    /// Leadership transfers that were canceled or whose transferee was removed.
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

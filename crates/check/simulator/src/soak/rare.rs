//! Rare events that a long soak must cover.

use serde::Serialize;

use super::Profile;

macro_rules! events {
    ($($(#[$doc:meta])* $event:ident: $where:ident;)*) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
        #[serde(rename_all = "kebab-case")]
        #[derive(strum::Display, strum::VariantArray)]
        #[strum(serialize_all = "kebab-case")]
        pub enum RareEvent {
            $($(#[$doc])* $event,)*
        }

        impl RareEvent {
            const fn scope(self) -> Scope {
                match self { $(Self::$event => Scope::$where,)* }
            }
        }
    };
}

/// The kinds of runs in which an event can happen.
enum Scope {
    Everywhere,
    /// Runs with clients.
    Clients,
    /// Single-region clusters.
    Stores,
    /// Multi-region clusters.
    Regions,
    Groups,
    /// Runs with membership changes: raw groups and multi-region clusters.
    Members,
}

events! {
    /// Leadership moved to a different store.
    LeaderChange: Everywhere;
    /// A follower deleted entries that conflicted with the leader's log.
    Truncation: Everywhere;
    /// A term had two or more candidates and no leader.
    SplitVote: Everywhere;
    /// A crash lost unpersisted entries.
    EntriesLost: Everywhere;
    /// A store restarted from its disk.
    Restart: Everywhere;
    /// A client timed out waiting for a response.
    UnknownOutcome: Clients;
    /// A response arrived after its client had timed out.
    LateOutcome: Clients;
    /// A store could not persist log entries, a vote or a snapshot because its disk was full.
    DiskFull: Clients;
    /// A store found a corrupt row when it started, and stayed down.
    CorruptRow: Clients;
    /// A machine with a wiped disk rejoined as a new store.
    WipedReturn: Clients;
    /// Faults ended on only some of the stores, which had to converge without the others.
    LeanCore: Clients;
    BareQuorum: Stores;
    SnapshotInstall: Groups;
    /// A group entered a joint configuration.
    JointPhase: Members;
    /// A leader was elected during a joint configuration.
    JointLeaderChange: Members;
    /// A leadership transfer's target became leader in a later term.
    TransferCompleted: Members;
    /// A transfer was aborted after an election timeout.
    TransferAborted: Members;
    /// The leader confirmed a read index with a round of heartbeats.
    ReadByRound: Members;
    /// The leader served a read under its lease, without a round of heartbeats.
    ReadByLease: Members;
    /// A store received a duplicate of an operation that a client retried within its session.
    SessionRetry: Regions;
    Split: Regions;
    /// The leader changed after some stores, but not all, had applied a split.
    SplitLeaderChange: Regions;
    /// A store installed a snapshot of a region.
    StoreSnapshot: Regions;
    PeerRemoved: Regions;
    Membership: Regions;
    Compaction: Regions;
    /// The scheduler finished an operator: a sequence of steps that changes a region.
    OperatorFinished: Regions;
}

impl RareEvent {
    /// Whether this event can occur in runs of `profile`.
    #[must_use]
    pub const fn applies_to(self, profile: Profile) -> bool {
        match self.scope() {
            Scope::Everywhere => profile.has_clients() || profile.has_raw_groups(),
            Scope::Clients => profile.has_clients(),
            Scope::Stores => profile.has_single_region(),
            Scope::Regions => profile.has_multi_region(),
            Scope::Groups => profile.has_raw_groups(),
            Scope::Members => profile.has_raw_groups() || profile.has_multi_region(),
        }
    }
}

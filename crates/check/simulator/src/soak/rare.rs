//! Rare events that a soak must contain.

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
    /// Clusters with one region.
    Stores,
    /// Clusters with many regions.
    Regions,
    Groups,
    /// Runs in which members change: raw groups, and clusters with many regions.
    Members,
}

events! {
    /// Leadership moved to a different store.
    LeaderChange: Everywhere;
    /// A follower deleted entries that conflicted with the leader's log.
    Truncation: Everywhere;
    /// A term had two or more candidates and no leader.
    SplitVote: Everywhere;
    /// A crash lost entries that were not on disk yet.
    EntriesLost: Everywhere;
    /// A store restarted from its disk.
    Restart: Everywhere;
    /// A client gave up before an answer came.
    UnknownOutcome: Clients;
    /// An answer came after its client had given up.
    LateOutcome: Clients;
    /// A full disk refused to write entries, a vote or a snapshot.
    DiskFull: Clients;
    /// A store found a corrupt row when it started, and stayed down.
    CorruptRow: Clients;
    /// A machine with a wiped disk came back as a new store.
    WipedReturn: Clients;
    /// Only some of the stores (the core) were healed.
    LeanCore: Clients;
    BareQuorum: Stores;
    SnapshotInstall: Groups;
    /// A group entered a joint configuration.
    JointPhase: Members;
    /// A leader was elected during a joint configuration.
    JointLeaderChange: Members;
    /// The transferee led in a later term.
    TransferCompleted: Members;
    /// A transfer was aborted after an election timeout.
    TransferAborted: Members;
    /// A round of heartbeats confirmed a read.
    ReadByRound: Members;
    /// A lease confirmed a read.
    ReadByLease: Members;
    /// A store received an operation of a session for the second time.
    SessionRetry: Regions;
    Split: Regions;
    /// A leader changed between the first and the last store that applied a split.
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
    /// Whether it can happen in runs of `profile`.
    #[must_use]
    pub const fn is_of(self, profile: Profile) -> bool {
        match self.scope() {
            Scope::Everywhere => profile.has_clients() || profile.has_groups(),
            Scope::Clients => profile.has_clients(),
            Scope::Stores => profile.has_stores(),
            Scope::Regions => profile.has_regions(),
            Scope::Groups => profile.has_groups(),
            Scope::Members => profile.has_groups() || profile.has_regions(),
        }
    }
}

//! Rare events that a soak must contain.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::Profile;

macro_rules! events {
    ($($(#[$doc:meta])* $event:ident: $name:literal, $where:ident;)*) => {
        #[derive(
            Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
        )]
        pub enum RareEvent {
            $($(#[$doc])* $event,)*
        }

        impl RareEvent {
            pub const ALL: [Self; [$(Self::$event),*].len()] = [$(Self::$event),*];

            /// The stable name, in reports.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self { $(Self::$event => $name,)* }
            }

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
    LeaderChange: "leader changes", Everywhere;
    /// A follower deleted entries that conflicted with the leader's log.
    Truncation: "truncations", Everywhere;
    /// A term had two or more candidates and no leader.
    SplitVote: "votes split", Everywhere;
    /// A crash lost entries that were not on disk yet.
    EntriesLost: "crashes that lost entries", Everywhere;
    /// A store restarted from its disk.
    Restart: "restarts", Everywhere;
    /// A client gave up before an answer came.
    UnknownOutcome: "unknown outcomes", Clients;
    /// An answer came after its client had given up.
    LateOutcome: "unknown outcomes settled late", Clients;
    /// A full disk refused to write entries, a vote or a snapshot.
    DiskFull: "writes refused by full disks", Clients;
    /// A store found a corrupt row when it started, and stayed down.
    CorruptRow: "corrupt rows found at a start", Clients;
    /// A machine with a wiped disk came back as a new store.
    WipedReturn: "wiped machines that came back", Clients;
    /// Only some of the stores (the core) were healed.
    LeanCore: "cores smaller than the cluster", Clients;
    BareQuorum: "cores that were a bare quorum", Stores;
    SnapshotInstall: "snapshot installs", Groups;
    /// A group entered a joint configuration.
    JointPhase: "joint phases", Members;
    /// A leader was elected during a joint configuration.
    JointLeaderChange: "joint phases with a leader change", Members;
    /// The transferee led in a later term.
    TransferCompleted: "transfers completed", Members;
    /// A transfer was aborted after an election timeout.
    TransferAborted: "transfers aborted", Members;
    /// A round of heartbeats confirmed a read.
    ReadByRound: "reads confirmed by a round", Members;
    /// A lease confirmed a read.
    ReadByLease: "reads confirmed by a lease", Members;
    /// A store received an operation of a session for the second time.
    SessionRetry: "operations sent again under their session", Regions;
    Split: "splits", Regions;
    /// A leader changed between the first and the last store that applied a split.
    SplitLeaderChange: "leader changes during a split", Regions;
    /// A store installed a snapshot of a region.
    StoreSnapshot: "snapshot installs of stores", Regions;
    PeerRemoved: "peers removed", Regions;
    Membership: "membership changes", Regions;
    Compaction: "logs compacted", Regions;
    /// The scheduler finished an operator: a sequence of steps that changes a region.
    OperatorFinished: "operators of the scheduler finished", Regions;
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

impl fmt::Display for RareEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

//! The models to search, and their bounds.

use types::id::PeerId;
use types::raft::{Preset, SingleChange};

pub(crate) const PEERS: [PeerId; 3] = [P1, P2, P3];
const P1: PeerId = PeerId::new(1);
const P2: PeerId = PeerId::new(2);
const P3: PeerId = PeerId::new(3);

/// The position of `peer` in [`PEERS`].
pub(crate) fn position_of(peer: PeerId) -> usize {
    peer.get() as usize - 1
}

/// A group of three peers, and what may happen to it.
#[derive(Debug, Clone, Copy)]
pub struct Model {
    pub name: &'static str,
    pub preset: Preset,
    /// Enables pre-vote alone. With the leader stickiness of the `etcd` preset, most elections
    /// would need more timeouts than the search can afford.
    pub pre_vote: bool,
    /// The initial voters. The other peers run too, but are not members yet.
    pub voters: &'static [PeerId],
    pub start: Start,
    /// The membership changes from which a leader may choose. A change with several steps uses
    /// joint consensus.
    pub changes: &'static [&'static [SingleChange]],
    pub bounds: Bounds,
}

/// The state in which the search begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Start {
    /// All disks are empty.
    Empty,
    /// P1 leads term 1, and all messages and writes of its election are complete.
    Elected,
}

/// How often each event may happen in one run, on any peer and at any time. Deliveries and disk
/// writes need no bound, because only these events cause them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Bounds {
    /// Election timeouts.
    pub timeouts: u8,
    /// Heartbeat timeouts of a leader.
    pub heartbeats: u8,
    pub proposals: u8,
    /// Membership changes, not counting the entry that leaves a joint configuration.
    pub changes: u8,
    /// ReadIndex requests.
    pub reads: u8,
    pub crashes: u8,
    /// Deliveries that leave a copy of the message in flight.
    pub duplicates: u8,
}

impl Bounds {
    pub const NONE: Self = Self {
        timeouts: 0,
        heartbeats: 0,
        proposals: 0,
        changes: 0,
        reads: 0,
        crashes: 0,
        duplicates: 0,
    };
}

/// Two elections from empty disks. Without no-op entries, the logs stay empty.
const ELECTION: Model = Model {
    name: "election",
    preset: Preset::Mit6824,
    pre_vote: false,
    voters: &PEERS,
    start: Start::Empty,
    changes: &[],
    bounds: Bounds { timeouts: 2, crashes: 1, ..Bounds::NONE },
};

/// Two elections, whose leaders replicate conflicting no-op entries.
const TWO_TERMS: Model = Model {
    name: "two-terms",
    preset: Preset::TinyKv,
    bounds: Bounds { timeouts: 2, ..Bounds::NONE },
    ..ELECTION
};

const REPLICATION: Model = Model {
    name: "replication",
    preset: Preset::TinyKv,
    pre_vote: false,
    voters: &PEERS,
    start: Start::Elected,
    changes: &[],
    bounds: Bounds { proposals: 1, heartbeats: 1, crashes: 1, ..Bounds::NONE },
};

/// A proposal races with an election.
const FAILOVER: Model = Model {
    name: "failover",
    bounds: Bounds { timeouts: 1, proposals: 1, ..Bounds::NONE },
    ..REPLICATION
};

/// Without a no-op entry, a new leader's first append can end before a follower's stale entries.
const FAILOVER_6824: Model = Model { name: "failover-6824", preset: Preset::Mit6824, ..FAILOVER };

/// An election starts with a pre-vote and deposes a leader, and one message arrives twice.
const PRE_VOTE: Model = Model {
    name: "pre-vote",
    pre_vote: true,
    bounds: Bounds { timeouts: 1, duplicates: 1, ..Bounds::NONE },
    ..REPLICATION
};

const READS: Model = Model {
    name: "reads",
    bounds: Bounds { timeouts: 1, reads: 1, ..Bounds::NONE },
    ..REPLICATION
};

/// P3 joins as a voter, as a learner, or in place of the leader.
const MEMBERSHIP: Model = Model {
    name: "membership",
    voters: &[P1, P2],
    changes: &[
        &[SingleChange::AddVoter(P3)],
        &[SingleChange::AddLearner(P3)],
        &[SingleChange::AddVoter(P3), SingleChange::Remove(P1)],
    ],
    bounds: Bounds { timeouts: 1, changes: 1, crashes: 1, ..Bounds::NONE },
    ..REPLICATION
};

/// The first leader is removed from a group of three.
const REMOVAL: Model = Model {
    name: "removal",
    changes: &[&[SingleChange::Remove(P1)]],
    bounds: Bounds { timeouts: 1, changes: 1, ..Bounds::NONE },
    ..REPLICATION
};

/// The models of the test suite.
pub const SMALL: &[Model] = &[
    ELECTION,
    REPLICATION,
    MEMBERSHIP,
    READS,
    FAILOVER,
    TWO_TERMS,
    REMOVAL,
    FAILOVER_6824,
    PRE_VOTE,
];

/// The models to search on demand.
pub const LARGE: &[Model] = &[
    Model { bounds: Bounds { crashes: 1, ..FAILOVER.bounds }, ..FAILOVER },
    Model { bounds: Bounds { crashes: 1, ..TWO_TERMS.bounds }, ..TWO_TERMS },
    Model { bounds: Bounds { proposals: 1, ..ELECTION.bounds }, ..ELECTION },
    Model { bounds: Bounds { crashes: 1, ..REMOVAL.bounds }, ..REMOVAL },
    Model {
        changes: &[&[SingleChange::AddVoter(P3)]],
        bounds: Bounds { timeouts: 2, changes: 1, ..Bounds::NONE },
        ..MEMBERSHIP
    },
    Model {
        preset: Preset::Mit6824,
        bounds: Bounds { proposals: 1, ..PRE_VOTE.bounds },
        ..PRE_VOTE
    },
];

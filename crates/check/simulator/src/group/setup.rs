//! The configuration of the peers of a raw group: Raft alone, without stores and regions.

use raft::{CORRECT, Config, Instrumented, Lease, Limits, Rules};
use serde::Serialize;
use types::{
    id::PeerId,
    io::BootConfig,
    raft::{ConfState, HardState, LogIndex, LogPosition, Term},
    time::StoreTime,
};

use super::state::State;

/// The configuration of all peers of a raw group. The Raft dialect comes from the settings of the
/// cluster.
#[derive(Debug, Clone)]
pub struct GroupSetup {
    /// How many stores are members at first: those with the lowest ids. The peers on the others can
    /// be added later. `None` makes all of them members.
    pub first_voters: Option<u64>,
    /// Where the log of the first members starts. If members change, this must be after (0, 0), for
    /// example (5, 5) as in TinyKV. Then a peer that is added later needs a snapshot, which tells
    /// it the members.
    pub log_start: LogPosition,
    /// Present if leases confirm reads.
    pub lease: Option<Lease>,
    pub limits: Limits,
    pub host_options: HostOptions,
    pub rules: &'static Rules,
}

/// How the host uses Raft. Raft must work with any values; random ones test more orders of events.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct HostOptions {
    /// Whether gets use [`raft::RawNode::read_index`], also on followers. Otherwise they go through
    /// the log.
    pub reads_by_index: bool,
    /// The most entries that are applied at once. `None` is no limit.
    pub apply_at_once: Option<u64>,
    /// How many disk writes include the state machine, in thousandths.
    pub flush_permille: u64,
    /// How many snapshots are not ready when Raft asks for them, in thousandths.
    pub not_ready_permille: u64,
}

impl Default for GroupSetup {
    fn default() -> Self {
        Self {
            first_voters: None,
            log_start: LogPosition::default(),
            lease: None,
            limits: Limits::default(),
            host_options: HostOptions {
                reads_by_index: false,
                apply_at_once: None,
                flush_permille: 0,
                not_ready_permille: 0,
            },
            rules: &CORRECT,
        }
    }
}

impl GroupSetup {
    /// Where the log of a new region starts in TinyKV.
    pub const TINYKV_LOG_START: LogPosition = LogPosition {
        index: LogIndex::new(5),
        term: Term::new(5),
    };

    /// The first members of the group, out of all peers of the cluster.
    #[must_use]
    pub fn first_members(&self, peers: impl Iterator<Item = PeerId>) -> ConfState {
        let most = self
            .first_voters
            .and_then(|most| usize::try_from(most).ok());
        ConfState::of_voters(peers.take(most.unwrap_or(usize::MAX)).collect())
    }

    /// The state of a peer with an empty disk.
    pub(super) fn initial_state(&self, config: &BootConfig, own: PeerId) -> (HardState, State) {
        let peers = config.first_region.peers.iter();
        let members = self.first_members(peers.map(|peer| peer.id));
        if !members.contains(own) {
            return (HardState::default(), State::default());
        }
        let hard_state = HardState {
            term: self.log_start.term,
            vote: None,
            commit: self.log_start.index,
        };
        let state = State {
            applied: self.log_start,
            conf_state: members,
            ..State::default()
        };
        (hard_state, state)
    }

    pub(super) fn raft_config(&self, config: &BootConfig, own: PeerId, now: StoreTime) -> Config {
        let options = &config.options;
        // The first members come with the restored state.
        Config {
            election_ticks: options.election_ticks,
            heartbeat_ticks: options.heartbeat_ticks,
            lease: self.lease,
            limits: self.limits,
            seed: config.seed,
            clock_us: now.get(),
            ..Config::dialect(&options.dialect, own, Vec::new())
        }
    }

    /// Reports all facts, because the checker needs them.
    pub(super) const fn instrumentation(&self) -> Instrumented {
        Instrumented {
            rules: self.rules,
            trace: true,
        }
    }
}

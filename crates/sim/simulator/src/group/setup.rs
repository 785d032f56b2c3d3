//! Configuration for raw groups, which run Raft without stores or regions.

use raft::{CORRECT, Config, Instrumented, Lease, Limits, Rules};
use serde::Serialize;
use types::{
    id::PeerId,
    io::BootConfig,
    raft::{ConfState, HardState, LogIndex, LogPosition, Term},
    time::StoreTime,
};

use super::state::State;

/// Configuration shared by all peers of a raw group. The Raft dialect comes from the cluster
/// settings.
#[derive(Debug, Clone)]
pub struct GroupSetup {
    /// Number of initial voters, taken from the stores with the lowest IDs. The others can be added
    /// later. `None` makes every store a voter.
    pub first_voters: Option<u64>,
    /// The position at which the initial members' logs start. If the membership can change, this
    /// must be after (0, 0), for example (5, 5) as in TinyKV. That forces a new peer to receive a
    /// snapshot, from which it learns the membership.
    pub log_start: LogPosition,
    /// The lease configuration, or `None` to disable lease reads.
    pub lease: Option<Lease>,
    pub limits: Limits,
    pub host_options: HostOptions,
    pub rules: &'static Rules,
}

/// Options for how the host drives Raft. Raft must be correct for any values, and randomizing them
/// covers more interleavings.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize)]
pub struct HostOptions {
    /// Whether leaders and followers serve reads with [`raft::RawNode::read_index`]. Otherwise
    /// reads go through the log.
    pub reads_by_index: bool,
    /// Maximum number of entries applied per batch, or `None` for no limit.
    pub apply_at_once: Option<u64>,
    /// Probability that a disk write also persists the state machine, in thousandths.
    pub flush_permille: u64,
    /// Probability that a snapshot is unavailable when Raft requests it, in thousandths.
    pub not_ready_permille: u64,
}

impl Default for GroupSetup {
    fn default() -> Self {
        Self {
            first_voters: None,
            log_start: LogPosition::default(),
            lease: None,
            limits: Limits::default(),
            host_options: HostOptions::default(),
            rules: &CORRECT,
        }
    }
}

impl GroupSetup {
    /// Where the log of a new region starts in TinyKV.
    pub const TINYKV_LOG_START: LogPosition =
        LogPosition { index: LogIndex::new(5), term: Term::new(5) };

    /// Selects the initial membership from all peers in the cluster.
    #[must_use]
    pub fn initial_members(&self, peers: impl Iterator<Item = PeerId>) -> ConfState {
        let count = self.first_voters.and_then(|count| usize::try_from(count).ok());
        ConfState::from_voters(peers.take(count.unwrap_or(usize::MAX)).collect())
    }

    /// The state of a peer with an empty disk.
    pub(super) fn initial_state(&self, config: &BootConfig, own: PeerId) -> (HardState, State) {
        let members = self.initial_members(config.first_region.peers.iter().map(|peer| peer.id));
        if !members.contains(own) {
            return (HardState::default(), State::default());
        }
        let hard_state =
            HardState { term: self.log_start.term, vote: None, commit: self.log_start.index };
        let state = State { applied: self.log_start, conf_state: members, ..State::default() };
        (hard_state, state)
    }

    pub(super) fn raft_config(&self, config: &BootConfig, own: PeerId, now: StoreTime) -> Config {
        let options = &config.options;
        // The initial membership comes from the restored state.
        Config {
            election_ticks: options.election_ticks,
            heartbeat_ticks: options.heartbeat_ticks,
            lease: self.lease,
            limits: self.limits,
            seed: config.seed,
            clock_us: now.get(),
            ..Config::from_dialect(&options.dialect, own, Vec::new())
        }
    }

    /// Returns the Raft instrumentation with tracing enabled, because the invariant checker needs
    /// every fact that Raft emits.
    pub(super) const fn instrumentation(&self) -> Instrumented {
        Instrumented { rules: self.rules, trace: true }
    }
}

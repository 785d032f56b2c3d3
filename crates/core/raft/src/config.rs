//! Peer configuration, and the state restored from disk at startup.

use serde::Serialize;
use types::id::PeerId;
use types::raft::{ConfState, Dialect, Entry, HardState, LogIndex, LogPosition, Preset};

use crate::error::ConfigError;
use crate::log::extend_prefix_hash;
use crate::membership::Membership;
use crate::node::Ready;

/// The largest term or index accepted from a message or from disk: 2^52. `Term` and `LogIndex` can
/// hold values about twice as large, so adding to an accepted value never overflows.
pub const MAX_TERM_OR_INDEX: u64 = 1 << 52;

/// Limits on memory use and message size.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Limits {
    /// Maximum number of non-empty appends in flight to one follower; at least 1. Values above 1
    /// enable pipelining.
    pub in_flight_appends: usize,
    /// Maximum bytes of entries in flight to one follower. This is a soft limit: the last append
    /// may exceed it.
    pub in_flight_bytes: usize,
    /// Maximum number of entries per append; at least 1.
    pub append_entries: usize,
    /// Maximum bytes of entries per append. A single entry that exceeds the limit is still sent.
    pub append_bytes: usize,
    /// Maximum total bytes of uncommitted entries. The leader rejects proposals that would exceed
    /// the limit, unless there are no uncommitted bytes.
    pub uncommitted_bytes: usize,
    /// Maximum bytes of committed entries per Ready. A single entry that exceeds the limit is still
    /// returned.
    pub committed_bytes: usize,
    /// Maximum number of reads waiting for a quorum to confirm leadership.
    pub waiting_reads: usize,
}

impl Limits {
    /// The default limits, usable in `const` contexts.
    pub const DEFAULT: Self = Self {
        in_flight_appends: 64,
        in_flight_bytes: 8 << 20,
        append_entries: 256,
        append_bytes: 1 << 20,
        uncommitted_bytes: 64 << 20,
        committed_bytes: 4 << 20,
        waiting_reads: 4_096,
    };
}

impl Default for Limits {
    fn default() -> Self {
        Self::DEFAULT
    }
}

/// Settings for lease reads, which the leader serves without a heartbeat round (thesis, section
/// 6.4.1). Lease reads are safe only if clock drift between stores is bounded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Lease {
    /// Lease duration, in microseconds on the leader's clock. The lease starts when the leader
    /// sends a heartbeat round and becomes valid once a quorum responds. Must be shorter than
    /// `refusal_us` by at least the maximum clock drift.
    pub duration_us: u64,
    /// How long a peer withholds its vote after startup or after a message from its leader, in
    /// microseconds on its own clock. Usually the minimum election timeout. Does not apply to a
    /// leadership transfer.
    pub refusal_us: u64,
}

/// The configuration of one peer. Start from [`Config::new`] or [`Config::from_preset`].
#[derive(Debug, Clone, Serialize)]
pub struct Config {
    /// The ID of this peer. Must not be zero.
    pub id: PeerId,
    /// The initial voters of the group, in any order. Ignored if a membership is restored from disk
    /// ([`Restored::conf_state`]).
    ///
    /// A peer that joins later gets the same list as the initial peers, because it replays all
    /// membership changes in the log. The list is empty for a peer that starts from a snapshot.
    pub voters: Vec<PeerId>,
    /// The minimum election timeout T, in ticks. Each timeout is chosen at random from [T, 2T-1]. T
    /// must be greater than `heartbeat_ticks`; a ratio of 10 tolerates a few lost heartbeats
    /// without triggering an election.
    pub election_ticks: u32,
    /// The heartbeat interval, in ticks; at least 1.
    pub heartbeat_ticks: u32,
    /// Whether a new leader appends a no-op entry (paper, section 8). TinyKV requires it and MIT
    /// 6.824 forbids it. Without it, entries from earlier terms are committed only with the next
    /// proposal.
    pub no_op_on_election: bool,
    /// Whether heartbeats are empty appends, which also run the log consistency check (paper,
    /// figure 2; MIT 6.824). Otherwise they are a separate message type (TinyKV, etcd).
    pub heartbeat_as_append: bool,
    /// Enables pre-vote: a peer checks that it could win an election before it increments its term
    /// (thesis, section 9.6).
    pub pre_vote: bool,
    /// Enables check quorum: the leader steps down if no quorum responds within an election
    /// timeout. Followers then also ignore vote requests while their leader is active (thesis,
    /// sections 4.2.3 and 6.2).
    pub check_quorum: bool,
    /// Whether a leader that is no longer a voter steps down (etcd: `StepDownOnRemoval`). In
    /// TinyKV, the store destroys the peer instead.
    pub step_down_on_removal: bool,
    /// Enables lease reads. Without a valid lease, reads fall back to a heartbeat round. The leader
    /// also steps down when it loses its quorum, as with `check_quorum`.
    pub lease: Option<Lease>,
    pub limits: Limits,
    /// The RNG seed for election timeouts. Must differ between the peers of a group, or they will
    /// campaign at the same time.
    pub seed: u64,
    /// The peer's clock at startup, in microseconds. Used only for leases.
    pub clock_us: u64,
    /// Whether the peer emits [`Ready::facts`] and computes prefix hashes. Stores always do.
    /// Tracing changes no decision, but a Ready that contains only facts still gets a sequence
    /// number.
    #[serde(skip)]
    pub trace: bool,
}

impl Config {
    /// Creates a configuration with TinyKV's defaults: an election timeout of 10 to 19 ticks, a
    /// heartbeat every tick, and a no-op entry on election. Tracing is enabled.
    #[must_use]
    pub fn new(id: PeerId, voters: Vec<PeerId>) -> Self {
        Self {
            id,
            voters,
            election_ticks: 10,
            heartbeat_ticks: 1,
            no_op_on_election: true,
            heartbeat_as_append: false,
            pre_vote: false,
            check_quorum: false,
            step_down_on_removal: false,
            lease: None,
            limits: Limits::default(),
            seed: 0,
            clock_us: 0,
            trace: true,
        }
    }

    /// Like [`Config::new`], but with the options of `preset`.
    #[must_use]
    pub fn from_preset(preset: Preset, id: PeerId, voters: Vec<PeerId>) -> Self {
        Self::from_dialect(&preset.dialect(), id, voters)
    }

    /// Like [`Config::new`], but with the options of `dialect`, which captures the differences
    /// between TinyKV, MIT 6.824 and etcd. Ignores `fixed_membership`, `own_compaction` and
    /// `empty_log_at_start`, which are implemented by the host.
    #[must_use]
    pub fn from_dialect(dialect: &Dialect, id: PeerId, voters: Vec<PeerId>) -> Self {
        Self {
            no_op_on_election: dialect.no_op_on_election,
            heartbeat_as_append: dialect.heartbeat_as_append,
            pre_vote: dialect.pre_vote,
            check_quorum: dialect.check_quorum,
            step_down_on_removal: dialect.step_down_on_removal,
            ..Self::new(id, voters)
        }
    }

    /// Validates the configuration.
    ///
    /// # Errors
    ///
    /// Returns [`ConfigError`] if the ID, voters, timeouts, limits or lease are invalid.
    pub fn validate(&self) -> Result<(), ConfigError> {
        if self.id == PeerId::ZERO {
            return Err(ConfigError::ZeroPeer);
        }
        Membership::new(ConfState::from_voters(self.voters.clone()))?;
        check_timing(self.election_ticks, self.heartbeat_ticks)?;
        if self.limits.in_flight_appends == 0 || self.limits.append_entries == 0 {
            return Err(ConfigError::ZeroAppendLimit);
        }
        match self.lease {
            Some(lease) if lease.duration_us > lease.refusal_us => {
                Err(ConfigError::LeaseTooLong { lease })
            }
            _ => Ok(()),
        }
    }
}

/// Checks that 1 <= heartbeat < election <= 2^31 - 1. The maximum timeout is nearly twice
/// `election_ticks` and must fit in 32 bits.
pub(crate) const fn check_timing(
    election_ticks: u32,
    heartbeat_ticks: u32,
) -> Result<(), ConfigError> {
    let longest = u32::MAX / 2;
    if heartbeat_ticks == 0 || election_ticks <= heartbeat_ticks || election_ticks > longest {
        return Err(ConfigError::Ticks { election_ticks, heartbeat_ticks });
    }
    Ok(())
}

/// The state that a peer loads from disk at startup. The default represents an empty disk.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Restored {
    pub hard_state: HardState,
    /// The last compacted entry: (0, 0) if nothing has been compacted, and (5, 5) for a new TinyKV
    /// region.
    pub truncated: LogPosition,
    /// The prefix hash ([`extend_prefix_hash`]) up to `truncated`; zero if nothing has been
    /// compacted.
    pub truncated_hash: u64,
    /// The entries after `truncated`, without gaps.
    pub entries: Vec<Entry>,
    /// The index of the last entry applied to the state machine. The peer returns committed entries
    /// starting at the next index.
    pub applied: LogIndex,
    /// The membership as of `applied`. `None` for an empty disk, in which case [`Config::voters`]
    /// is used.
    pub conf_state: Option<ConfState>,
}

impl Restored {
    /// Checks that truncated <= applied <= commit <= last, that the entries have no gaps, and that
    /// their terms never decrease or exceed the current term. State written by this crate always
    /// passes.
    ///
    /// # Errors
    ///
    /// Returns [`ConfigError`] if a check fails, or if the term or last index exceeds
    /// `MAX_TERM_OR_INDEX`.
    pub fn validate(&self) -> Result<(), ConfigError> {
        let mut before = self.truncated;
        for entry in &self.entries {
            let follows = before.index.get().checked_add(1) == Some(entry.index.get());
            if !follows || entry.term < before.term {
                return Err(ConfigError::BrokenLog { before, after: entry.position() });
            }
            before = entry.position();
        }
        let commit = self.hard_state.commit;
        let ordered = self.truncated.index <= self.applied
            && self.applied <= commit
            && commit <= before.index;
        if !ordered {
            return Err(ConfigError::IndexesOutOfOrder {
                truncated: self.truncated.index,
                applied: self.applied,
                commit,
                last: before.index,
            });
        }
        let term = self.hard_state.term;
        if before.term > term {
            return Err(ConfigError::TermBehindLog { term, last: before });
        }
        if term.get() > MAX_TERM_OR_INDEX || before.index.get() > MAX_TERM_OR_INDEX {
            return Err(ConfigError::TooLarge { term, index: before.index });
        }
        Ok(())
    }

    /// Persists a Ready, so that tests and examples can use this value as in-memory storage (etcd:
    /// `MemoryStorage`).
    pub fn write(&mut self, ready: &Ready) {
        if let Some(hard_state) = ready.hard_state {
            self.hard_state = hard_state;
        }
        if let Some(snapshot) = &ready.snapshot {
            *self = Self {
                hard_state: self.hard_state,
                truncated: snapshot.last,
                truncated_hash: snapshot.prefix_hash,
                entries: Vec::new(),
                applied: snapshot.last.index,
                conf_state: Some(snapshot.conf_state.clone()),
            };
        }
        if let Some(first) = ready.entries.first() {
            self.entries.retain(|entry| entry.index < first.index);
            self.entries.extend(ready.entries.iter().cloned());
        }
    }

    /// Deletes the entries up to `to`, like [`crate::RawNode::compact`].
    pub fn compact(&mut self, to: LogIndex) {
        let compacted = self.entries.partition_point(|entry| entry.index <= to);
        for entry in self.entries.drain(..compacted) {
            self.truncated = entry.position();
            self.truncated_hash = extend_prefix_hash(self.truncated_hash, &entry);
        }
    }
}

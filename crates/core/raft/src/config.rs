//! The configuration of a peer, and the state that it loads from disk.

use serde::Serialize;
use types::id::PeerId;
use types::raft::{ConfState, Dialect, Entry, HardState, LogIndex, LogPosition, Preset};

use crate::error::ConfigError;
use crate::log::chain_entry;
use crate::membership::Membership;
use crate::node::Ready;

/// The largest term or index that a peer accepts from a message or a disk: 2^52. Their types hold
/// numbers about twice as large, so adding to an accepted number never overflows.
pub const ACCEPTED_MAX: u64 = 1 << 52;

/// Limits on memory and on the size of messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Limits {
    /// How many appends with entries may be in flight to one follower; at least 1. Above 1, appends
    /// are pipelined.
    pub in_flight_appends: usize,
    /// A follower gets no further append while this many bytes of entries are in flight to it. The
    /// last append may exceed this limit.
    pub in_flight_bytes: usize,
    /// The most entries in one append; at least 1.
    pub append_entries: usize,
    /// The most bytes of entries in one append. A single larger entry is still sent.
    pub append_bytes: usize,
    /// A leader refuses proposals that would make its uncommitted entries larger than this, in
    /// bytes. If nothing is uncommitted, it accepts a proposal of any size.
    pub uncommitted_bytes: usize,
    /// The most bytes of committed entries in one Ready. A single larger entry is still handed out.
    pub committed_bytes: usize,
    /// How many reads may wait until a quorum confirms the leader.
    pub waiting_reads: usize,
}

impl Limits {
    /// The default, as a constant.
    pub const USUAL: Self = Self {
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
        Self::USUAL
    }
}

/// Lease reads: the leader answers reads without a round of heartbeats (thesis, section 6.4.1).
/// They are safe only if the clocks of the stores run at nearly the same speed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Lease {
    /// How long a lease lasts, in microseconds of the leader's clock. It starts when the leader
    /// sends a round of heartbeats, and holds if a quorum answers. It must be shorter than
    /// `refusal_us` by the largest clock drift.
    pub duration_us: u64,
    /// How long a peer refuses to vote after it heard from its leader, and after it started, in
    /// microseconds of its own clock. Usually the shortest election timeout. A vote that the leader
    /// asked for (a leadership transfer) is not refused.
    pub refusal_us: u64,
}

#[derive(Debug, Clone, Serialize)]
pub struct Config {
    /// Must not be zero.
    pub id: PeerId,
    /// The voters with which the group began, in any order. Ignored if the disk already holds a
    /// membership ([`Restored::conf_state`]).
    ///
    /// A peer that joins later gets the same list as the first peers, because it then applies all
    /// membership changes in the log. The list is empty for a peer that will start from a snapshot.
    pub voters: Vec<PeerId>,
    /// The shortest election timeout T, in ticks. Each timeout is drawn from [T, 2T-1]. T must be
    /// larger than `heartbeat_ticks`. If T is ten times as large, a few lost heartbeats start no
    /// election.
    pub election_ticks: u32,
    /// Ticks between two heartbeats of a leader; at least 1.
    pub heartbeat_ticks: u32,
    /// Whether a new leader appends an empty entry (paper, section 8). TinyKV demands it, MIT 6.824
    /// forbids it. Without it, entries of earlier terms commit only together with the next
    /// proposal.
    pub no_op_on_election: bool,
    /// Whether a heartbeat is an empty append, which also checks the log (paper, figure 2; MIT
    /// 6.824). Otherwise it is a message of its own (TinyKV, etcd).
    pub heartbeat_as_append: bool,
    /// Whether a peer asks the others if it could win before it increases its term (thesis, section
    /// 9.6).
    pub pre_vote: bool,
    /// Whether a leader steps down if it has heard from no quorum for an election timeout.
    /// Followers then also refuse votes while they hear from their leader (thesis, sections 4.2.3
    /// and 6.2).
    pub check_quorum: bool,
    /// Whether a leader that is no longer a voter steps down (etcd: `StepDownOnRemoval`). In
    /// TinyKV, the store destroys it instead.
    pub step_down_on_removal: bool,
    /// Enables lease reads. While there is no lease, reads use a round of heartbeats. A leader with
    /// leases steps down without a quorum, as with `check_quorum`.
    pub lease: Option<Lease>,
    pub limits: Limits,
    /// The seed for election timeouts. It must differ between the peers of a group, or they
    /// campaign at the same time.
    pub seed: u64,
    /// The peer's clock when it starts, in microseconds. Only leases use it.
    pub clock_us: u64,
}

impl Config {
    /// The defaults of TinyKV: an election after 10 to 19 ticks, a heartbeat every tick, and an
    /// empty entry on election.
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
        }
    }

    /// As [`Config::new`], with the choices of a preset.
    #[must_use]
    pub fn preset(preset: Preset, id: PeerId, voters: Vec<PeerId>) -> Self {
        Self::dialect(&preset.dialect(), id, voters)
    }

    /// As [`Config::new`], with a dialect: the choices in which TinyKV, MIT 6.824 and etcd differ.
    /// Ignores `fixed_membership`, `own_compaction` and `sessions`, which concern the host.
    #[must_use]
    pub fn dialect(dialect: &Dialect, id: PeerId, voters: Vec<PeerId>) -> Self {
        Self {
            no_op_on_election: dialect.no_op_on_election,
            heartbeat_as_append: dialect.heartbeat_as_append,
            pre_vote: dialect.pre_vote,
            check_quorum: dialect.check_quorum,
            step_down_on_removal: dialect.step_down_on_removal,
            ..Self::new(id, voters)
        }
    }

    pub(crate) const fn timing(&self) -> (u32, u32) {
        (self.election_ticks, self.heartbeat_ticks)
    }

    /// Checks that the fields fit together.
    pub fn validate(&self) -> Result<(), ConfigError> {
        if self.id == PeerId::ZERO {
            return Err(ConfigError::ZeroPeer);
        }
        Membership::new(ConfState::of_voters(self.voters.clone()))?;
        check_timing(self.election_ticks, self.heartbeat_ticks)?;
        if self.limits.in_flight_appends == 0 || self.limits.append_entries == 0 {
            return Err(ConfigError::NothingInFlight);
        }
        match self.lease {
            Some(lease) if lease.duration_us > lease.refusal_us => {
                Err(ConfigError::LeaseTooLong { lease })
            }
            _ => Ok(()),
        }
    }
}

/// Checks 1 <= heartbeat < election <= 2^31 - 1. The longest timeout is nearly twice as long and
/// must fit into 32 bits.
pub(crate) const fn check_timing(
    election_ticks: u32,
    heartbeat_ticks: u32,
) -> Result<(), ConfigError> {
    let longest = u32::MAX / 2;
    if heartbeat_ticks == 0 || election_ticks <= heartbeat_ticks || election_ticks > longest {
        return Err(ConfigError::Ticks {
            election_ticks,
            heartbeat_ticks,
        });
    }
    Ok(())
}

/// The state that a peer loads from its disk when it starts. The default is an empty disk.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Restored {
    pub hard_state: HardState,
    /// The last entry that was compacted. (0, 0) if the log is complete, and (5, 5) in a new region
    /// of TinyKV.
    pub truncated: LogPosition,
    /// The prefix hash ([`chain_entry`]) up to `truncated`; zero at (0, 0).
    pub truncated_hash: u64,
    /// The entries after `truncated`, without gaps.
    pub entries: Vec<Entry>,
    /// The last entry that the state machine has applied. The peer hands out committed entries from
    /// the next one on.
    pub applied: LogIndex,
    /// The membership after all entries up to `applied`. `None` on an empty disk; then
    /// [`Config::voters`] is used.
    pub conf_state: Option<ConfState>,
}

impl Restored {
    /// Checks that truncated <= applied <= commit <= last, that the entries have no gaps, and that
    /// their terms never decrease or exceed the current term. A disk that this crate wrote always
    /// passes.
    pub fn validate(&self) -> Result<(), ConfigError> {
        let mut before = self.truncated;
        for entry in &self.entries {
            let follows = before.index.get().checked_add(1) == Some(entry.index.get());
            if !follows || entry.term < before.term {
                return Err(ConfigError::BrokenLog {
                    before,
                    after: entry.position(),
                });
            }
            before = entry.position();
        }
        let commit = self.hard_state.commit;
        let ordered = self.truncated.index <= self.applied
            && self.applied <= commit
            && commit <= before.index;
        if !ordered {
            return Err(ConfigError::Disorder {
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
        if term.get() > ACCEPTED_MAX || before.index.get() > ACCEPTED_MAX {
            return Err(ConfigError::TooLarge {
                term,
                index: before.index,
            });
        }
        Ok(())
    }

    #[must_use]
    pub fn last(&self) -> LogPosition {
        self.entries.last().map_or(self.truncated, Entry::position)
    }

    /// Writes a Ready. With this, tests and examples can use this value as the peer's disk (etcd:
    /// `MemoryStorage`). Returns whether it overwrote entries.
    pub fn write(&mut self, ready: &Ready) -> bool {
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
        let Some(first) = ready.entries.first() else {
            return false;
        };
        let before = self.entries.len();
        self.entries.retain(|entry| entry.index < first.index);
        let overwrites = self.entries.len() < before;
        self.entries.extend(ready.entries.iter().cloned());
        overwrites
    }

    /// Deletes the entries up to `to`, like [`crate::RawNode::compact`].
    pub fn compact(&mut self, to: LogIndex) {
        let kept = self.entries.partition_point(|entry| entry.index <= to);
        for entry in self.entries.drain(..kept) {
            self.truncated = entry.position();
            self.truncated_hash = chain_entry(self.truncated_hash, &entry);
        }
    }
}

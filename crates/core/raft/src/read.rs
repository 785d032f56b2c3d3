//! Linearizable reads that bypass the log: ReadIndex and lease reads (thesis, section 6.4). A read
//! completes once a quorum confirms leadership, or immediately if the leader holds a lease.

use std::collections::VecDeque;

use serde::Serialize;
use types::id::PeerId;
use types::raft::{LogIndex, MessageBody, RaftFact, ReadEvidence, ReadId};

use crate::Bug;
use crate::config::Lease;
use crate::error::ReadError;
use crate::peer::Peer;
use crate::rules::LeaseCheck;

/// A read that may be served once `index` is applied.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct ReadState {
    /// The ID that the host passed to `read_index`.
    pub id: ReadId,
    pub index: LogIndex,
}

/// A read waiting for a quorum to acknowledge a heartbeat round.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
struct WaitingRead {
    from: PeerId,
    id: ReadId,
    index: LogIndex,
    /// The heartbeat round that must be acknowledged.
    round: u64,
}

/// A read that waits for the leader to commit an entry in its own term.
#[derive(Debug, Clone, Copy, Serialize)]
struct DeferredRead {
    from: PeerId,
    id: ReadId,
}

/// A heartbeat round that can extend the lease once a quorum acknowledges it.
#[derive(Debug, Clone, Copy, Serialize)]
struct SentRound {
    round: u64,
    /// The send time, in microseconds on the local clock.
    sent_us: u64,
}

/// Maximum number of heartbeat rounds tracked for leases. Older rounds are dropped even if they
/// have not been acknowledged.
const MAX_TRACKED_ROUNDS: usize = 64;

/// A peer's pending reads and lease state.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Reads {
    /// The number of the last heartbeat round that this leader sent in its term.
    round: u64,
    /// Recent rounds, oldest first.
    sent_rounds: VecDeque<SentRound>,
    /// Reads waiting for a heartbeat round, ordered by round.
    waiting: VecDeque<WaitingRead>,
    deferred: Vec<DeferredRead>,
    lease_until_us: Option<u64>,
    is_lease_released: bool,
    /// Confirmed reads to return to the host.
    confirmed: Vec<ReadState>,
}

impl Reads {
    /// Drops pending reads and the lease on a leadership change. Confirmed reads are kept.
    pub(crate) fn reset(&mut self) {
        let confirmed = std::mem::take(&mut self.confirmed);
        *self = Self { confirmed, ..Self::default() };
    }

    pub(crate) fn release_lease(&mut self) {
        self.is_lease_released = true;
        self.lease_until_us = None;
    }

    /// Invalidates the lease after a membership change, because the peers that confirmed it may no
    /// longer form a quorum.
    pub(crate) fn suspend_lease(&mut self) {
        self.lease_until_us = None;
        self.sent_rounds.clear();
    }

    pub(crate) fn push_confirmed(&mut self, id: ReadId, index: LogIndex) {
        self.confirmed.push(ReadState { id, index });
    }

    pub(crate) fn has_confirmed_reads(&self) -> bool {
        !self.confirmed.is_empty()
    }

    pub(crate) fn take_confirmed(&mut self, out: &mut Vec<ReadState>) {
        crate::node::move_into(&mut self.confirmed, out);
    }

    /// Whether a read is waiting for a round that has not been sent yet.
    pub(crate) fn needs_heartbeat_round(&self) -> bool {
        self.waiting.back().is_some_and(|read| read.round > self.round)
    }

    /// Whether heartbeats must carry round numbers. Only pending reads and leases need them.
    pub(crate) fn needs_round_numbers(&self, lease: Option<Lease>) -> bool {
        lease.is_some() || !self.waiting.is_empty()
    }

    pub(crate) fn pending_count(&self) -> usize {
        self.waiting.len() + self.deferred.len()
    }
}

impl Peer {
    /// Starts a read requested by the host.
    pub(crate) fn read_index(&mut self, id: ReadId) -> Result<(), ReadError> {
        if self.is_leader() {
            return self.start_leader_read(self.id, id);
        }
        let leader = self.leader.ok_or(ReadError::NoLeader)?;
        self.report_fact(|peer| RaftFact::ReadAsked {
            from: peer.id,
            id,
            commit: peer.hard_state.commit,
        });
        self.send(leader, MessageBody::ReadIndex { id });
        Ok(())
    }

    /// Starts a read on the leader, on behalf of the host or a follower.
    pub(crate) fn start_leader_read(&mut self, from: PeerId, id: ReadId) -> Result<(), ReadError> {
        let limit = self.config.limits.waiting_reads;
        if self.reads.pending_count() >= limit {
            return Err(ReadError::TooMany { limit });
        }
        self.report_fact(|peer| RaftFact::ReadAsked { from, id, commit: peer.hard_state.commit });
        if (self.rules.may_serve_reads)(self.commit_term(), self.term()) {
            self.confirm_or_queue_read(from, id);
        } else {
            self.reads.deferred.push(DeferredRead { from, id });
        }
        Ok(())
    }

    /// Starts the reads that were deferred until an entry was committed in the current term.
    pub(crate) fn start_deferred_reads(&mut self) {
        if !self.reads.deferred.is_empty()
            && (self.rules.may_serve_reads)(self.commit_term(), self.term())
        {
            for DeferredRead { from, id } in std::mem::take(&mut self.reads.deferred) {
                self.confirm_or_queue_read(from, id);
            }
        }
    }

    fn confirm_or_queue_read(&mut self, from: PeerId, id: ReadId) {
        self.assert_leader("confirm a read");
        let index = self.hard_state.commit;
        let mut check = LeaseCheck {
            now_us: self.clock_us,
            until_us: self.reads.lease_until_us,
            is_given_up: self.reads.is_lease_released,
        };
        if self.rules.injects(Bug::LeaseIgnoresClockDrift)
            && let Some(lease) = self.config.lease
        {
            let margin_us = lease.refusal_us - lease.duration_us;
            check.until_us = check.until_us.map(|us| us.saturating_add(margin_us));
        }
        if self.config.lease.is_some() && (self.rules.holds_lease)(&check) {
            let evidence = ReadEvidence::Lease {
                now_us: check.now_us,
                until_us: self.reads.lease_until_us.unwrap_or_default(),
            };
            self.confirm_read(from, id, index, |_| evidence);
        } else {
            let round = (self.rules.required_read_round)(self.reads.round);
            if self.is_bug_free
                && let Some(newest) = self.reads.waiting.back()
            {
                assert!(newest.round <= round, "a read of round {round} follows {newest:?}");
            }
            self.reads.waiting.push_back(WaitingRead { from, id, index, round });
            self.confirm_reads_and_extend_lease();
        }
    }

    fn confirm_read(
        &mut self,
        from: PeerId,
        id: ReadId,
        index: LogIndex,
        evidence: impl FnOnce(&Self) -> ReadEvidence,
    ) {
        self.report_fact(|peer| RaftFact::ReadConfirmed {
            from,
            id,
            index,
            evidence: evidence(peer),
        });
        if from == self.id {
            self.reads.push_confirmed(id, index);
        } else {
            self.send(from, MessageBody::ReadIndexResponse { id, index });
        }
    }

    /// Starts a heartbeat round and returns its number, or zero if no read or lease needs one.
    pub(crate) fn start_heartbeat_round(&mut self) -> u64 {
        if !self.reads.needs_round_numbers(self.config.lease) {
            return 0;
        }
        self.reads.round += 1;
        if self.config.lease.is_some() {
            let sent = SentRound { round: self.reads.round, sent_us: self.clock_us };
            self.reads.sent_rounds.push_back(sent);
            if self.reads.sent_rounds.len() > MAX_TRACKED_ROUNDS {
                self.reads.sent_rounds.pop_front();
            }
        }
        self.reads.round
    }

    /// Confirms the pending reads whose heartbeat round has been acknowledged by a quorum, and
    /// extends the lease.
    pub(crate) fn confirm_reads_and_extend_lease(&mut self) {
        if !self.reads.needs_round_numbers(self.config.lease) {
            return;
        }
        // `quorum_value` operates on log indexes, so wrap the round number in one.
        let own = LogIndex::new(self.reads.round);
        let answered = self.quorum_value(own, |follower| LogIndex::new(follower.acked_round)).get();
        if let Some(lease) = self.config.lease {
            self.extend_lease(answered, lease);
        }
        while let Some(read) = self.reads.waiting.pop_front_if(|read| read.round <= answered) {
            self.confirm_read(read.from, read.id, read.index, |peer| ReadEvidence::Round {
                needed: read.round,
                answered: peer.values_by_voter(peer.reads.round, |follower| follower.acked_round),
            });
        }
    }

    fn extend_lease(&mut self, acked: u64, lease: Lease) {
        let mut sent_us = None;
        while let Some(sent) = self.reads.sent_rounds.pop_front_if(|sent| sent.round <= acked) {
            sent_us = Some(sent.sent_us);
        }
        if let Some(sent) = sent_us
            && !self.reads.is_lease_released
        {
            let now = self.clock_us;
            assert!(sent <= now, "{}: a lease cannot start at {sent} us at {now} us", self.id);
            self.reads.lease_until_us = Some(sent.saturating_add(lease.duration_us));
        }
    }

    /// The lease expiry time, in microseconds on the local clock, or `None` if there is no lease.
    pub(crate) fn lease_until_us(&self) -> Option<u64> {
        self.reads.lease_until_us.filter(|_| self.is_leader())
    }
}

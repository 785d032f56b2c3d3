//! Linearizable reads without a log entry: ReadIndex and lease reads (thesis, section 6.4). A read
//! gets an index once a quorum has confirmed the leader, or at once while the leader has a lease.

use std::collections::VecDeque;

use serde::Serialize;
use types::id::PeerId;
use types::raft::{LogIndex, MessageBody, RaftFact, ReadEvidence, ReadId};

use crate::config::Lease;
use crate::error::ReadError;
use crate::instrumentation::Instrumentation;
use crate::peer::Peer;
use crate::rules::LeaseCheck;

/// A read that may be served once `index` is applied.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct ReadState {
    /// The id that the host chose.
    pub id: ReadId,
    pub index: LogIndex,
}

/// A read that waits until a quorum answers a round of heartbeats.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
struct WaitingRead {
    from: PeerId,
    id: ReadId,
    index: LogIndex,
    /// The round that must be answered.
    round: u64,
}

/// How many rounds are remembered while leases are on. The leader forgets older ones, even if they
/// are not answered yet.
const ROUNDS_KEPT: usize = 64;

/// The reads and the lease of one peer.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Reads {
    /// The last round of heartbeats that this leader sent in its term.
    round: u64,
    /// The newest rounds, and when each was sent, in microseconds of this peer's clock.
    sent_us: VecDeque<(u64, u64)>,
    /// Reads that wait for a round, in the order of rounds.
    waiting: VecDeque<WaitingRead>,
    /// Reads that came before an entry of the leader's term was committed.
    early: Vec<(PeerId, ReadId)>,
    lease_until_us: Option<u64>,
    is_lease_given_up: bool,
    /// Answers for this peer's host.
    answers: Vec<ReadState>,
}

impl Reads {
    /// Drops reads and lease when a leadership begins or ends. Answers for this peer's host stay.
    pub(crate) fn reset(&mut self) {
        let answers = std::mem::take(&mut self.answers);
        *self = Self {
            answers,
            ..Self::default()
        };
    }

    pub(crate) fn give_up_lease(&mut self) {
        self.is_lease_given_up = true;
        self.lease_until_us = None;
    }

    /// Ends the lease because the voters changed. The quorum that confirmed it may no longer be a
    /// quorum.
    pub(crate) fn suspend_lease(&mut self) {
        self.lease_until_us = None;
        self.sent_us.clear();
    }

    pub(crate) fn answer(&mut self, id: ReadId, index: LogIndex) {
        self.answers.push(ReadState { id, index });
    }

    pub(crate) fn has_answers(&self) -> bool {
        !self.answers.is_empty()
    }

    pub(crate) fn take_answers(&mut self, out: &mut Vec<ReadState>) {
        crate::node::move_all(&mut self.answers, out);
    }

    /// Whether a read waits for a round that was not sent yet.
    pub(crate) fn needs_round(&self) -> bool {
        self.waiting
            .back()
            .is_some_and(|read| read.round > self.round)
    }

    /// Whether a read or a lease needs to know which round a follower answers.
    pub(crate) fn needs_round_numbers(&self, lease: Option<Lease>) -> bool {
        lease.is_some() || !self.waiting.is_empty()
    }

    pub(crate) fn count(&self) -> usize {
        self.waiting.len() + self.early.len()
    }
}

impl<O: Instrumentation> Peer<O> {
    /// Starts a read for this peer's host.
    pub(crate) fn read_index(&mut self, id: ReadId) -> Result<(), ReadError> {
        if self.leads() {
            return self.ask_read(self.id, id);
        }
        let leader = self.leader.ok_or(ReadError::NoLeader)?;
        self.report(|peer| RaftFact::ReadAsked {
            from: peer.id,
            id,
            commit: peer.hard_state.commit,
        });
        self.send(leader, MessageBody::ReadIndex { id }, false);
        Ok(())
    }

    /// Starts a read as leader, for its own host or for a follower.
    pub(crate) fn ask_read(&mut self, from: PeerId, id: ReadId) -> Result<(), ReadError> {
        let limit = self.config.limits.waiting_reads;
        if self.reads.count() >= limit {
            return Err(ReadError::TooMany { limit });
        }
        self.report(|peer| RaftFact::ReadAsked {
            from,
            id,
            commit: peer.hard_state.commit,
        });
        if rule!(
            self.instrumentation,
            may_answer_reads(self.commit_term(), self.term())
        ) {
            self.start_read(from, id);
        } else {
            self.reads.early.push((from, id));
        }
        Ok(())
    }

    /// Starts the reads that waited until an entry of the current term was committed.
    pub(crate) fn start_early_reads(&mut self) {
        if !self.reads.early.is_empty()
            && rule!(
                self.instrumentation,
                may_answer_reads(self.commit_term(), self.term())
            )
        {
            for (from, id) in std::mem::take(&mut self.reads.early) {
                self.start_read(from, id);
            }
        }
    }

    fn start_read(&mut self, from: PeerId, id: ReadId) {
        let index = self.hard_state.commit;
        let check = LeaseCheck {
            now_us: self.clock_us,
            until_us: self.reads.lease_until_us,
            margin_us: self
                .config
                .lease
                .map_or(0, |lease| lease.refusal_us - lease.duration_us),
            is_given_up: self.reads.is_lease_given_up,
        };
        if self.config.lease.is_some() && rule!(self.instrumentation, holds_lease(&check)) {
            let evidence = ReadEvidence::Lease {
                now_us: check.now_us,
                until_us: check.until_us.unwrap_or_default(),
            };
            self.confirm_read(from, id, index, |_| evidence);
        } else {
            let round = rule!(self.instrumentation, read_waits_for(self.reads.round));
            self.reads.waiting.push_back(WaitingRead {
                from,
                id,
                index,
                round,
            });
            self.confirm_rounds();
        }
    }

    fn confirm_read(
        &mut self,
        from: PeerId,
        id: ReadId,
        index: LogIndex,
        evidence: impl FnOnce(&Self) -> ReadEvidence,
    ) {
        self.report(|peer| RaftFact::ReadConfirmed {
            from,
            id,
            index,
            evidence: evidence(peer),
        });
        if from == self.id {
            self.reads.answer(id, index);
        } else {
            self.send(from, MessageBody::ReadIndexResponse { id, index }, false);
        }
    }

    /// The number of the next round of heartbeats. Zero if neither a read nor a lease needs it.
    pub(crate) fn next_round(&mut self) -> u64 {
        if !self.reads.needs_round_numbers(self.config.lease) {
            return 0;
        }
        self.reads.round += 1;
        if self.config.lease.is_some() {
            let sent = (self.reads.round, self.clock_us);
            self.reads.sent_us.push_back(sent);
            if self.reads.sent_us.len() > ROUNDS_KEPT {
                self.reads.sent_us.pop_front();
            }
        }
        self.reads.round
    }

    /// Answers the reads whose round a quorum has answered, and extends the lease.
    pub(crate) fn confirm_rounds(&mut self) {
        if !self.reads.needs_round_numbers(self.config.lease) {
            return;
        }
        // `quorum_of` computes with indexes, so a round is passed as one.
        let own = LogIndex::new(self.reads.round);
        let answered = self
            .quorum_of(own, |follower| LogIndex::new(follower.answered_round))
            .get();
        if let Some(lease) = self.config.lease {
            self.extend_lease(answered, lease);
        }
        while let Some(read) = self.reads.waiting.front().copied() {
            if read.round > answered {
                break;
            }
            self.reads.waiting.pop_front();
            self.confirm_read(read.from, read.id, read.index, |peer| ReadEvidence::Round {
                needed: read.round,
                answered: peer.by_voter(peer.reads.round, |follower| follower.answered_round),
            });
        }
    }

    fn extend_lease(&mut self, answered: u64, lease: Lease) {
        let mut sent_us = None;
        while let Some((_, sent)) = self
            .reads
            .sent_us
            .pop_front_if(|(round, _)| *round <= answered)
        {
            sent_us = Some(sent);
        }
        if let Some(sent) = sent_us.filter(|_| !self.reads.is_lease_given_up) {
            self.reads.lease_until_us = Some(sent.saturating_add(lease.duration_us));
        }
    }

    /// When the lease ends, in microseconds of this peer's clock. `None` without a lease.
    pub(crate) fn lease_until_us(&self) -> Option<u64> {
        self.reads.lease_until_us.filter(|_| self.leads())
    }
}

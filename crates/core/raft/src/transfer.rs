//! Leadership transfer (thesis, section 3.10).

use serde::Serialize;
use types::id::PeerId;
use types::raft::{MessageBody, RaftFact, TransferEnd, TransferReason};

use crate::error::TransferError;
use crate::peer::Peer;
use crate::progress::Progress;

/// A leadership transfer in progress.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct Transfer {
    pub(crate) to: PeerId,
    /// Whether `TimeoutNow` was sent.
    pub(crate) is_timeout_now_sent: bool,
}

impl Peer {
    /// Starts a leadership transfer. A follower forwards the request to its leader. If `to` is the
    /// leader itself, any transfer in progress is canceled.
    pub(crate) fn transfer_leader(&mut self, to: PeerId) -> Result<(), TransferError> {
        if !self.is_leader() {
            let leader = self.leader.ok_or(TransferError::NoLeader)?;
            self.send(leader, MessageBody::TransferLeader { transferee: to });
            return Ok(());
        }
        if to == self.id {
            self.end_transfer(TransferEnd::Canceled);
            return Ok(());
        }
        if !self.membership.is_voter(to) {
            return Err(TransferError::NotAVoter { to });
        }
        if self.transfer.is_some_and(|transfer| transfer.to == to) {
            return Ok(());
        }
        self.start_transfer(to, TransferReason::Requested);
        Ok(())
    }

    /// `to` must be another voter.
    fn start_transfer(&mut self, to: PeerId, reason: TransferReason) {
        self.end_transfer(TransferEnd::Canceled);
        self.transfer = Some(Transfer { to, is_timeout_now_sent: false });
        self.timer.reset();
        self.report_fact(|_| RaftFact::TransferStarted { to, reason });
        let at = self.transferee_position(to);
        self.followers[at].request_append();
        self.maybe_send_timeout_now();
    }

    /// Transfers leadership if the leader's disk has stalled for an election timeout while a voter
    /// has persisted later entries. A leader can apply only entries it has persisted, so it cannot
    /// serve requests in this state.
    ///
    /// After a failed transfer, the leader accepts entries for another election timeout, so that an
    /// unusable transferee falls behind. Without new entries, it tries the voters in turn.
    pub(crate) fn transfer_leader_if_disk_stalls(&mut self, ticks: u32) {
        let voters = self.followers.iter().filter(|follower| follower.voter_sets.incoming);
        let newest = voters.clone().map(Progress::matched).max().unwrap_or_default();
        if !self.is_leader() || newest <= self.log.persisted() {
            self.disk_stalled_ticks = 0;
            return;
        }
        if self.transfer.is_some() {
            return;
        }
        let attempts = self.disk_stalled_ticks / self.config.election_ticks;
        self.disk_stalled_ticks = self.disk_stalled_ticks.saturating_add(ticks);
        if self.disk_stalled_ticks / self.config.election_ticks == attempts {
            return;
        }
        let mut best: Vec<PeerId> =
            voters.filter(|voter| voter.matched() == newest).map(Progress::id).collect();
        best.sort();
        self.start_transfer(best[attempts as usize % best.len()], TransferReason::DiskStalled);
    }

    /// Sends `TimeoutNow` once the transferee has caught up. The transferee may be elected before
    /// this leader's lease expires, so the lease is disabled for the rest of the term.
    pub(crate) fn maybe_send_timeout_now(&mut self) {
        let Some(Transfer { to, is_timeout_now_sent: false }) = self.transfer else {
            return;
        };
        let matched = self.followers[self.transferee_position(to)].matched();
        if (self.rules.may_send_timeout_now)(matched, self.log.last_index()) {
            self.reads.release_lease();
            // Send the commit index before `TimeoutNow`. Otherwise the transferee could discover a
            // committed membership change during its election and have to step down.
            self.send_appends();
            self.send(to, MessageBody::TimeoutNow);
            self.transfer = Some(Transfer { to, is_timeout_now_sent: true });
        }
    }

    /// The position of `transferee` in `self.followers`. The transferee is a voter, and a transfer
    /// ends when the leader steps down or removes it.
    fn transferee_position(&self, transferee: PeerId) -> usize {
        self.find_follower_position(transferee)
            .unwrap_or_else(|| panic!("{} has no progress for transferee {transferee}", self.id))
    }

    pub(crate) fn end_transfer(&mut self, end: TransferEnd) {
        if let Some(Transfer { to, .. }) = self.transfer.take() {
            self.report_fact(|_| RaftFact::TransferEnded { to, end });
        }
    }
}

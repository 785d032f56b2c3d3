//! Rejects messages that no correct peer would send. All checks run before any state changes.

use types::id::PeerId;
use types::raft::{
    AppendResult, Entry, LogIndex, LogPosition, Message, MessageBody, MessageKind, Snapshot, Term,
};

use crate::config::MAX_TERM_OR_INDEX;
use crate::error::StepError;
use crate::membership::Membership;
use crate::peer::Peer;

impl Peer {
    /// Checks the sender and recipient IDs, the numeric ranges and the order of the entries. These
    /// checks do not need the log.
    pub(crate) fn validate_message(&self, message: &Message) -> Result<(), StepError> {
        let from = message.from;
        let kind = message.body.kind();
        if message.to != self.id || from == self.id || from == PeerId::ZERO {
            return Err(StepError::Misaddressed { id: self.id, from, to: message.to });
        }
        if kind.is_response() && !self.membership.contains(from) {
            return Err(StepError::UnknownPeer { from, kind });
        }
        if message.term == Term::ZERO || max_term_index_or_round(message) > MAX_TERM_OR_INDEX {
            return Err(StepError::OutOfRange { from, kind });
        }
        match &message.body {
            MessageBody::Append { prev, entries, .. } => check_entries(message, *prev, entries),
            MessageBody::Snapshot { snapshot } => self.check_snapshot(message, snapshot),
            _ => Ok(()),
        }
    }

    fn check_snapshot(&self, message: &Message, snapshot: &Snapshot) -> Result<(), StepError> {
        let Message { from, term, .. } = *message;
        let last = snapshot.last;
        if last.term > term || last.term == Term::ZERO || last.index == LogIndex::ZERO {
            return Err(StepError::ImpossibleSnapshot { from, term, last });
        }
        let membership = Membership::new(snapshot.conf_state.clone())
            .map_err(|error| StepError::BadSnapshot { from, error })?;
        if membership.contains(self.id) {
            Ok(())
        } else {
            Err(StepError::NotInSnapshot { from, last })
        }
    }

    /// Checks a message from the current or a later term against the local log.
    pub(crate) fn validate_against_log(&self, message: &Message) -> Result<(), StepError> {
        let Message { from, term, .. } = *message;
        let is_leader_of_term = self.is_leader() && term == self.term();
        if is_leader_of_term && is_leader_message(message.body.kind()) {
            return Err(StepError::RivalLeader { from, term });
        }
        let last = self.log.last_index();
        match &message.body {
            MessageBody::Append { prev, entries, .. } => {
                self.check_against_committed(from, *prev)?;
                entries
                    .iter()
                    .take_while(|entry| entry.index <= self.hard_state.commit)
                    .try_for_each(|entry| self.check_against_committed(from, entry.position()))
            }
            MessageBody::PreVote { commit, .. }
            | MessageBody::PreVoteResponse { commit, .. }
            | MessageBody::RequestVote { commit, .. }
            | MessageBody::RequestVoteResponse { commit, .. } => {
                self.check_against_committed(from, *commit)
            }
            MessageBody::Snapshot { snapshot } => self.check_against_committed(from, snapshot.last),
            MessageBody::Heartbeat { commit, .. } if *commit > last => {
                Err(StepError::CommitBeyondLog { from, commit: *commit, last })
            }
            MessageBody::AppendResponse { result: AppendResult::Matched { index } }
                if is_leader_of_term && *index > last =>
            {
                Err(StepError::MatchBeyondLog { from, index: *index, last })
            }
            _ => Ok(()),
        }
    }

    /// Rejects a position that conflicts with a committed entry (paper, figure 3: State Machine
    /// Safety).
    fn check_against_committed(&self, from: PeerId, theirs: LogPosition) -> Result<(), StepError> {
        let index = theirs.index;
        let commit = self.hard_state.commit;
        match self.log.term(index) {
            Some(ours) if index <= commit && ours != theirs.term => {
                Err(StepError::CommittedOverwritten {
                    from,
                    index,
                    theirs: theirs.term,
                    ours,
                    commit,
                })
            }
            _ => Ok(()),
        }
    }
}

/// Whether only leaders send messages of this kind.
pub(crate) fn is_leader_message(kind: MessageKind) -> bool {
    matches!(kind, MessageKind::Append | MessageKind::Heartbeat | MessageKind::Snapshot)
}

/// Returns the largest term, index or heartbeat round in a message. These values are incremented
/// later, so they must not be close to overflowing.
fn max_term_index_or_round(message: &Message) -> u64 {
    let max_field = |at: LogPosition| at.index.get().max(at.term.get());
    let body_max = match &message.body {
        MessageBody::PreVote { last, commit } | MessageBody::RequestVote { last, commit, .. } => {
            max_field(*last).max(commit.index.get())
        }
        MessageBody::PreVoteResponse { commit, .. }
        | MessageBody::RequestVoteResponse { commit, .. } => max_field(*commit),
        MessageBody::Append { prev, entries, commit } => {
            let end = entries.last().map_or(0, |last| last.index.get());
            max_field(*prev).max(commit.get()).max(end)
        }
        MessageBody::AppendResponse { result } => match result {
            AppendResult::Matched { index } => index.get(),
            AppendResult::Rejected { refused, hint } => max_field(*hint).max(refused.get()),
            AppendResult::Stale => 0,
        },
        MessageBody::Heartbeat { commit, round } => commit.get().max(next_round(*round)),
        MessageBody::HeartbeatResponse { commit, last, round } => {
            commit.get().max(last.get()).max(next_round(*round))
        }
        MessageBody::Snapshot { snapshot } => max_field(snapshot.last),
        MessageBody::ReadIndexResponse { index, .. } => index.get(),
        MessageBody::TimeoutNow
        | MessageBody::TransferLeader { .. }
        | MessageBody::ReadIndex { .. } => 0,
    };
    body_max.max(message.term.get())
}

fn next_round(round: u64) -> u64 {
    round.saturating_add(1)
}

fn check_entries(message: &Message, prev: LogPosition, entries: &[Entry]) -> Result<(), StepError> {
    let mut before = prev;
    for entry in entries {
        let after = entry.position();
        let follows = before.index.get().checked_add(1) == Some(after.index.get());
        if !follows || after.term < before.term || after.term > message.term {
            return Err(StepError::BrokenEntries {
                from: message.from,
                term: message.term,
                before,
                after,
            });
        }
        before = after;
    }
    Ok(())
}

//! Snapshots for followers that need compacted entries (paper, section 7).

use bytes::Bytes;
use types::id::PeerId;
use types::raft::{
    AppendResult, CommitEvidence, EntryKind, LogIndex, LogPosition, Message, MessageBody, RaftFact,
    Snapshot,
};

use crate::Bug;
use crate::error::{CompactError, SnapshotError, StepError};
use crate::membership::Membership;
use crate::peer::Peer;
use crate::rules::{SnapshotCheck, SnapshotVerdict};

// Sending snapshots, on the leader.

impl Peer {
    pub(crate) fn compact(&mut self, to: LogIndex) -> Result<(), CompactError> {
        let applied = self.applied.min(self.log.persisted());
        if to > applied {
            return Err(CompactError::NotApplied { to, applied });
        }
        if to > self.log.truncated().index {
            self.log.compact(to);
            let to = self.log.truncated();
            self.report_fact(|_| RaftFact::Compacted { to });
        }
        Ok(())
    }

    /// Requests a snapshot from the host for `self.followers[at]`, whose next entry has been
    /// compacted.
    pub(crate) fn request_snapshot(&mut self, at: usize) {
        self.followers[at].become_snapshot();
        let to = self.followers[at].id();
        self.report_follower_progress(at);
        if !self.snapshots_wanted.contains(&to) {
            self.snapshots_wanted.push(to);
        }
    }

    pub(crate) fn send_snapshot(
        &mut self,
        to: PeerId,
        snapshot: Snapshot,
    ) -> Result<(), SnapshotError> {
        let at = self
            .find_follower_position(to)
            .filter(|&at| self.followers[at].is_awaiting_snapshot())
            .ok_or(SnapshotError::NotWanted { to })?;
        let last = snapshot.last;
        let truncated = self.log.truncated();
        if last.index < truncated.index {
            return Err(SnapshotError::TooOld { last, truncated });
        }
        if last.index > self.applied || self.log.term(last.index) != Some(last.term) {
            return Err(SnapshotError::NotInLog { last });
        }
        self.assert_leader("send a snapshot");
        self.followers[at].on_snapshot_sent(last.index);
        self.snapshots_wanted.retain(|&other| other != to);
        self.report_fact(|_| RaftFact::SnapshotSent { to, last });
        self.report_follower_progress(at);
        let snapshot = Box::new(snapshot);
        self.send(to, MessageBody::Snapshot { snapshot });
        Ok(())
    }

    /// Forces a snapshot for a follower; see [`crate::RawNode::force_snapshot`]. Pauses replication
    /// to the follower and appends a no-op entry, so that the snapshot includes an entry that the
    /// follower has not committed.
    pub(crate) fn force_snapshot(&mut self, to: PeerId) {
        if self.check_accepts_proposals().is_err() {
            return;
        }
        if let Some(at) = self.find_follower_position(to)
            && !self.followers[at].is_awaiting_snapshot()
        {
            self.followers[at].force_snapshot_after(self.log.last_index());
            self.report_follower_progress(at);
            self.append_as_leader(EntryKind::NoOp, Bytes::new());
        }
    }

    /// Requests a snapshot for `self.followers[at]` again if the host has not provided one. A
    /// forced snapshot is requested only after the no-op entry from `force_snapshot` is applied.
    pub(crate) fn retry_snapshot_request(&mut self, at: usize) {
        let follower = &self.followers[at];
        let to = follower.id();
        let can_generate = follower.min_snapshot_index() <= self.applied;
        if follower.is_awaiting_snapshot() && can_generate && !self.snapshots_wanted.contains(&to) {
            self.snapshots_wanted.push(to);
        }
    }

    /// Called on each heartbeat, for the forced snapshots whose no-op entry is not applied yet.
    /// Replicates the entry to a follower that the quorum may need, and eventually aborts the
    /// snapshot, so that normal replication resumes.
    pub(crate) fn tick_forced_snapshots(&mut self) {
        for at in 0..self.followers.len() {
            let follower = &mut self.followers[at];
            if !follower.is_awaiting_snapshot() || follower.min_snapshot_index() <= self.applied {
                continue;
            }
            let to = follower.id();
            if !follower.tick_forced_snapshot(self.hard_state.commit) {
                self.report_snapshot(to, false);
            } else if follower.is_probing() {
                self.report_follower_progress(at);
            }
        }
    }

    /// Moves a follower out of the snapshot state. `arrived` is false if the snapshot was lost or
    /// could not be generated.
    pub(crate) fn report_snapshot(&mut self, to: PeerId, arrived: bool) {
        if let Some(at) = self.find_follower_position(to) {
            self.followers[at].leave_snapshot_state(arrived);
            self.snapshots_wanted.retain(|&other| other != to);
            self.report_follower_progress(at);
        }
    }
}

// Receiving snapshots, on a follower.

impl Peer {
    /// Whether the message is a snapshot that would replace the log and the state machine.
    pub(crate) fn would_restore_snapshot(&self, message: &Message) -> Result<bool, StepError> {
        let MessageBody::Snapshot { snapshot } = &message.body else {
            return Ok(false);
        };
        self.validate_message(message)?;
        if message.term < self.term() {
            return Ok(false);
        }
        self.validate_against_log(message)?;
        Ok(self.snapshot_verdict(snapshot.last) == SnapshotVerdict::Restore)
    }

    fn snapshot_verdict(&self, last: LogPosition) -> SnapshotVerdict {
        (self.rules.decide_snapshot_restore)(&SnapshotCheck {
            last,
            commit: self.hard_state.commit,
            own_term: self.log.term(last.index),
            own_last: self.log.last_index(),
        })
    }

    /// Handles a snapshot from the leader, and responds with the match index.
    pub(crate) fn handle_snapshot(&mut self, from: PeerId, snapshot: Box<Snapshot>) {
        self.on_leader_contact(from);
        let last = snapshot.last;
        match self.snapshot_verdict(last) {
            SnapshotVerdict::Stale => {}
            SnapshotVerdict::FastForward => self.commit_to_snapshot_index(last),
            SnapshotVerdict::Restore => self.restore(snapshot),
        }
        let result = AppendResult::Matched { index: self.hard_state.commit };
        self.send(from, MessageBody::AppendResponse { result });
    }

    fn commit_to_snapshot_index(&mut self, last: LogPosition) {
        self.hard_state.commit = self.hard_state.commit.max(last.index);
        self.report_commit(|_| CommitEvidence::Leader {
            leader_commit: last.index,
            matched: last.index,
        });
    }

    /// Replaces the log and membership with the snapshot's. The snapshot covers all locally
    /// committed entries; uncommitted ones are discarded.
    fn restore(&mut self, snapshot: Box<Snapshot>) {
        let common_index = self.hard_state.commit;
        let Snapshot { last, prefix_hash, .. } = *snapshot;
        if self.is_bug_free {
            assert!(
                last.index > common_index,
                "{} restores a snapshot at {last} with commit {common_index}",
                self.id
            );
        }
        self.writes.truncate_from(common_index.next());
        self.log.reset(last, prefix_hash, common_index);
        self.applying = last.index;
        self.report_fact(|_| RaftFact::SnapshotRestored { last, prefix_hash });
        let mut members = snapshot.conf_state.clone();
        if self.rules.injects(Bug::SnapshotMembershipIgnored) {
            members = self.membership.state().clone();
        }
        if let Ok(membership) = Membership::new(members) {
            self.set_membership(membership);
        }
        self.snapshot = Some(snapshot);
        self.commit_to_snapshot_index(last);
    }
}

//! Snapshots of the state machine in memory. They are installed in the same write as the hard
//! state, and count as lost if no answer comes.

use raft::progress::ProgressState;
use types::{event::EventId, id::PeerId, io::Output, raft::Snapshot, view::FactBody};

use super::{GroupNode, disk::Batch, state::State};

/// A snapshot counts as lost after this many minimum election timeouts.
const LOST_AFTER: u64 = 2;

// The leader.

impl GroupNode {
    /// Provides the snapshots that Raft asks for. At random, a snapshot is "not ready": the host
    /// reports a failure or ignores the request. Raft asks again in both cases.
    pub(super) fn provide_snapshots(&mut self, wanted: &[PeerId]) {
        for &to in wanted {
            if self.rng.happens(self.host_options.not_ready_permille) {
                if self.rng.happens(500) {
                    self.raft.report_snapshot(to, false);
                }
            } else if self.raft.send_snapshot(to, self.state.snapshot()).is_ok() {
                self.snapshots_sent.insert(to, self.ticks);
            }
        }
    }

    /// Reports snapshots as lost that were not acknowledged in time.
    pub(super) fn give_up_snapshots(&mut self) {
        let is_sent = |state| matches!(state, ProgressState::Snapshot { last: Some(_) });
        let sent = self
            .raft
            .progress()
            .filter(|follower| is_sent(follower.state()));
        let open: Vec<PeerId> = sent.map(raft::progress::Progress::id).collect();
        self.snapshots_sent.retain(|to, _| open.contains(to));
        let (now, patience) = (self.ticks, LOST_AFTER * self.election_ticks);
        let is_lost = |since: &u64| now.saturating_sub(*since) >= patience;
        for to in open {
            if self.snapshots_sent.get(&to).is_some_and(is_lost) {
                self.snapshots_sent.remove(&to);
                self.raft.report_snapshot(to, false);
            }
        }
    }

    pub(super) fn snapshot_deadline(&self) -> Option<u64> {
        let since = self.snapshots_sent.values().min()?;
        Some(since + LOST_AFTER * self.election_ticks)
    }

    /// Decides at random whether this write also saves the state machine.
    pub(super) fn maybe_flush(&mut self, batch: &mut Batch) {
        let by_chance = self.rng.happens(self.host_options.flush_permille);
        batch.flush |= by_chance && batch.snapshot.is_none();
    }
}

// The follower.

impl GroupNode {
    /// Takes a snapshot from the leader, to write it next. It replaces everything that waits to be
    /// written or applied.
    pub(super) fn receive_snapshot(&mut self, snapshot: &Snapshot) {
        let Some(state) = State::of_snapshot(snapshot) else {
            self.illegal_message = Some("a snapshot holds no map".to_owned());
            return;
        };
        self.queue.clear();
        self.next_batch.entries.clear();
        self.next_batch.flush = false;
        self.next_batch.snapshot = Some(state);
    }

    /// Whether a received snapshot is not on disk yet. Until it is, the log starts at the snapshot,
    /// but the state machine in memory is still the old one.
    pub(super) fn has_pending_snapshot(&self) -> bool {
        let has_one = |batch: &Batch| batch.snapshot.is_some();
        has_one(&self.next_batch) || self.open_batch.as_ref().is_some_and(has_one)
    }

    /// The snapshot is on disk, and now replaces the state machine.
    pub(super) fn install(&mut self, state: State, cause: EventId, output: &mut Output) {
        let to = state.index();
        self.waiting.retain(|index, _| *index > to);
        self.state = state;
        self.raft.applied(to);
        let body = FactBody::Applied {
            to,
            data_hash: self.state.data_hash(),
        };
        self.report(cause, body, output);
    }
}

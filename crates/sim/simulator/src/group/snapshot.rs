//! Snapshots of the in-memory state machine. A snapshot is installed in the same write as the hard
//! state, and is considered lost if it is not acknowledged in time.

use raft::progress::ProgressState;
use types::{event::EventId, id::PeerId, io::Output, raft::Snapshot, view::FactBody};

use super::{GroupNode, disk::Batch, state::State};

/// How long a leader waits for a snapshot to be acknowledged before treating it as lost, in
/// multiples of the minimum election timeout.
const SNAPSHOT_ACK_TIMEOUT_MULTIPLIER: u64 = 2;

// Leader side.

impl GroupNode {
    /// Provides the snapshots that Raft requested for the peers in `wanted`. To exercise Raft's
    /// retries, some requests are randomly failed or ignored.
    pub(super) fn provide_snapshots(&mut self, wanted: &[PeerId]) {
        for &to in wanted {
            if self.rng.chance(self.host_options.not_ready_permille) {
                if self.rng.chance(500) {
                    self.raft.report_snapshot(to, false);
                }
            } else if self.raft.send_snapshot(to, self.state.snapshot()).is_ok() {
                self.snapshots_sent.insert(to, self.ticks);
            }
        }
    }

    /// Reports a failure for each snapshot that was not acknowledged in time.
    pub(super) fn expire_snapshots(&mut self) {
        let is_sent = |state| matches!(state, ProgressState::Snapshot { last: Some(_) });
        let open: Vec<PeerId> = self
            .raft
            .progress()
            .filter(|follower| is_sent(follower.state()))
            .map(raft::progress::Progress::id)
            .collect();
        self.snapshots_sent.retain(|to, _| open.contains(to));
        let now = self.ticks;
        let time_limit = SNAPSHOT_ACK_TIMEOUT_MULTIPLIER * self.election_ticks;
        let is_lost = |since: &u64| now.saturating_sub(*since) >= time_limit;
        for to in open {
            if self.snapshots_sent.get(&to).is_some_and(is_lost) {
                self.snapshots_sent.remove(&to);
                self.raft.report_snapshot(to, false);
            }
        }
    }

    pub(super) fn next_snapshot_expiry_tick(&self) -> Option<u64> {
        let since = self.snapshots_sent.values().min()?;
        Some(since + SNAPSHOT_ACK_TIMEOUT_MULTIPLIER * self.election_ticks)
    }

    /// Decides at random whether this write also saves the state machine.
    pub(super) fn maybe_flush_state_machine(&mut self, batch: &mut Batch) {
        let is_chosen = self.rng.chance(self.host_options.flush_permille);
        batch.flush |= is_chosen && batch.snapshot.is_none();
    }
}

// Follower side.

impl GroupNode {
    /// Queues a received snapshot for the next write, discarding all pending writes and unapplied
    /// entries.
    pub(super) fn receive_snapshot(&mut self, snapshot: &Snapshot) {
        let Some(state) = State::from_snapshot(snapshot) else {
            self.illegal_message = Some("invalid snapshot data".to_owned());
            return;
        };
        self.queue.clear();
        self.next_batch.entries.clear();
        self.next_batch.flush = false;
        self.next_batch.snapshot = Some(state);
    }

    /// Whether a received snapshot is waiting to be persisted. Until then, the log starts at the
    /// snapshot but the in-memory state machine is still the old one.
    pub(super) fn has_pending_snapshot(&self) -> bool {
        let has_snapshot = |batch: &Batch| batch.snapshot.is_some();
        has_snapshot(&self.next_batch) || self.open_batch.as_ref().is_some_and(has_snapshot)
    }

    /// Replaces the state machine with a persisted snapshot.
    pub(super) fn install_snapshot(&mut self, state: State, cause: EventId, output: &mut Output) {
        let to = state.index();
        self.waiting.retain(|index, _| *index > to);
        self.state = state;
        self.raft.applied(to);
        let body = FactBody::Applied { to, data_hash: self.state.data_hash() };
        self.report_fact(cause, body, output);
    }
}

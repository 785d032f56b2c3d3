//! The leader's per-follower replication progress and flow control.

use std::collections::VecDeque;

use serde::Serialize;
use types::id::PeerId;
use types::raft::{LogIndex, ProgressKind};

use crate::config::Limits;
use crate::membership::VoterSets;

/// How a leader replicates to a follower (etcd: `tracker.StateType`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub enum ProgressState {
    /// The leader does not yet know where the logs match. It sends one append at a time and waits
    /// for the append response or a heartbeat response.
    Probe {
        /// Whether an append is in flight.
        waiting: bool,
    },
    /// The logs match. Appends are pipelined, subject to [`Limits::in_flight_appends`] and
    /// [`Limits::in_flight_bytes`].
    Replicate,
    /// The follower needs a snapshot, either because the entries that it is missing were compacted
    /// or because the host called [`crate::RawNode::force_snapshot`].
    Snapshot {
        /// The last index of the snapshot that was sent, or `None` until the host provides one.
        last: Option<LogIndex>,
    },
}

/// The maximum interval between retransmissions, counted in heartbeat responses.
const MAX_RETRANSMIT_INTERVAL: u32 = 8;

/// Retransmission timer for data that a follower appears to be missing.
///
/// On a slow link, heartbeats overtake entries, so the data may just be delayed, and retransmitting
/// it would congest the link. Each retransmission therefore doubles the interval, as in TCP (RFC
/// 6298). If the follower makes progress without a retransmission, the interval is recomputed from
/// the measured delay.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
struct RetransmitTimer {
    /// Heartbeat responses since the last retransmission or the follower's last progress.
    waited: u32,
    /// The leader retransmits when `waited` reaches this value.
    interval: u32,
    /// Whether the leader has retransmitted since the follower last made progress.
    is_retransmitted: bool,
}

impl Default for RetransmitTimer {
    fn default() -> Self {
        Self { waited: 0, interval: 1, is_retransmitted: false }
    }
}

impl RetransmitTimer {
    /// Counts a heartbeat response. Returns `true` if a retransmission is due.
    fn tick(&mut self) -> bool {
        self.waited += 1;
        let is_due = self.waited >= self.interval;
        if is_due {
            self.waited = 0;
            self.interval = MAX_RETRANSMIT_INTERVAL.min(2 * self.interval);
            self.is_retransmitted = true;
        }
        is_due
    }

    /// Stops the timer. Called when the follower makes progress or is up to date.
    fn stop(&mut self) {
        if !self.is_retransmitted {
            self.interval = MAX_RETRANSMIT_INTERVAL.min(2 * self.waited + 1);
        }
        self.waited = 0;
        self.is_retransmitted = false;
    }
}

/// A snapshot requested with `force_snapshot`. It must include the no-op entry at `index`, and the
/// follower must not commit that entry first, or it would ignore the snapshot.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
struct ForcedSnapshot {
    index: LogIndex,
    /// The number of heartbeats for which the snapshot has waited for the entry to be applied.
    heartbeats: u8,
    /// Whether the follower is kept from receiving the entry at all.
    is_withheld: bool,
}

impl ForcedSnapshot {
    /// After this many heartbeats, the leader assumes that the quorum needs the follower, and sends
    /// it the entry.
    const WITHHOLD_HEARTBEATS: u8 = 2;
    /// After this many heartbeats, the leader gives up and resumes replication.
    const TIMEOUT_HEARTBEATS: u8 = 30;
}

/// An append that the follower has not acknowledged yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
struct InFlightAppend {
    /// The index of the last entry.
    end: LogIndex,
    bytes: usize,
}

/// The indexes that a follower should have reached when it responds to a heartbeat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct ExpectedIndexes {
    pub(crate) last: LogIndex,
    pub(crate) commit: LogIndex,
}

/// The replication progress of one follower, as tracked by the leader. `matched` and `next` are
/// matchIndex and nextIndex in figure 2 of the Raft paper. `matched < next` always holds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Progress {
    id: PeerId,
    matched: LogIndex,
    next: LogIndex,
    state: ProgressState,
    /// Oldest first. Empty while probing.
    in_flight: VecDeque<InFlightAppend>,
    in_flight_bytes: usize,
    /// Whether the current probe is a retransmission.
    is_retransmitted: bool,
    /// Whether there are new entries or a new commit index to send.
    append_requested: bool,
    /// Whether one empty append may be sent even though the in-flight window is full. If the
    /// in-flight appends were lost, the follower rejects the empty one, and the leader resends
    /// them.
    may_send_empty: bool,
    /// Decides when to retransmit an append that may be lost.
    retransmit: RetransmitTimer,
    /// Whether the follower has responded since the last quorum check.
    recently_active: bool,
    forced: Option<ForcedSnapshot>,
    /// The last index sent before the newest heartbeat, and the leader's commit index at that time.
    sent_before_heartbeat: Option<ExpectedIndexes>,
    /// The latest heartbeat round that the follower acknowledged.
    pub(crate) acked_round: u64,
    /// The voter sets that contain the follower.
    pub(crate) voter_sets: VoterSets,
}

impl Progress {
    pub(crate) fn new(id: PeerId, next: LogIndex, voter_sets: VoterSets) -> Self {
        Self {
            id,
            matched: LogIndex::ZERO,
            next,
            state: ProgressState::Probe { waiting: false },
            in_flight: VecDeque::new(),
            in_flight_bytes: 0,
            is_retransmitted: false,
            append_requested: true,
            may_send_empty: false,
            retransmit: RetransmitTimer::default(),
            recently_active: true,
            forced: None,
            sent_before_heartbeat: None,
            acked_round: 0,
            voter_sets,
        }
    }

    #[must_use]
    pub fn id(&self) -> PeerId {
        self.id
    }

    /// The highest index of the leader's log that the follower is known to have persisted.
    #[must_use]
    pub fn matched(&self) -> LogIndex {
        self.matched
    }

    /// The index of the next entry to send. Always greater than [`Progress::matched`].
    #[must_use]
    pub fn next(&self) -> LogIndex {
        self.next
    }

    #[must_use]
    pub fn state(&self) -> ProgressState {
        self.state
    }

    /// The replication state without its associated data.
    #[must_use]
    pub fn kind(&self) -> ProgressKind {
        match self.state {
            ProgressState::Probe { .. } => ProgressKind::Probe,
            ProgressState::Replicate => ProgressKind::Replicate,
            ProgressState::Snapshot { .. } => ProgressKind::Snapshot,
        }
    }

    /// The number of appends that have been sent but not yet acknowledged.
    #[must_use]
    pub fn in_flight(&self) -> usize {
        match self.state {
            ProgressState::Probe { waiting } => usize::from(waiting),
            ProgressState::Replicate | ProgressState::Snapshot { .. } => self.in_flight.len(),
        }
    }

    /// The total bytes of in-flight entries, excluding probes.
    #[must_use]
    pub fn in_flight_bytes(&self) -> usize {
        self.in_flight_bytes
    }

    /// Whether the follower is in the incoming or the outgoing voter set.
    #[must_use]
    pub fn is_voter(&self) -> bool {
        self.voter_sets.incoming || self.voter_sets.outgoing
    }

    pub(crate) fn mark_active(&mut self) {
        self.recently_active = true;
    }

    /// Returns and clears the `recently_active` flag.
    pub(crate) fn take_recently_active(&mut self) -> bool {
        std::mem::take(&mut self.recently_active)
    }

    /// Requests an append in the next Ready, even if there are no entries to send.
    pub(crate) fn request_append(&mut self) {
        self.append_requested = true;
    }

    /// Whether an append has been requested and flow control allows sending it now.
    pub(crate) fn is_append_due(&self, limits: &Limits) -> bool {
        self.append_requested && (self.may_send_empty || self.may_send(limits))
    }

    /// Whether flow control allows sending a non-empty append now.
    pub(crate) fn may_send(&self, limits: &Limits) -> bool {
        match self.state {
            ProgressState::Probe { waiting } => !waiting,
            ProgressState::Replicate => !self.is_window_full(limits),
            ProgressState::Snapshot { .. } => false,
        }
    }

    fn is_window_full(&self, limits: &Limits) -> bool {
        self.in_flight.len() >= limits.in_flight_appends
            || (!self.in_flight.is_empty() && self.in_flight_bytes >= limits.in_flight_bytes)
    }

    /// Records a sent append. `end` is its last index, or `None` if it was empty.
    pub(crate) fn on_append_sent(&mut self, end: Option<LogIndex>, bytes: usize) {
        self.append_requested = false;
        self.may_send_empty = false;
        match (&mut self.state, end) {
            (ProgressState::Probe { waiting }, _) => {
                *waiting = true;
                self.is_retransmitted = true;
            }
            (ProgressState::Replicate, Some(end)) => {
                assert!(
                    end >= self.next,
                    "an append to {} ends at {end}, before next index {}",
                    self.id,
                    self.next
                );
                self.in_flight.push_back(InFlightAppend { end, bytes });
                self.in_flight_bytes += bytes;
                self.next = end.next();
            }
            (ProgressState::Replicate, None) => {}
            (ProgressState::Snapshot { last }, _) => {
                panic!("an append was sent to {}, which waits for snapshot {last:?}", self.id);
            }
        }
    }

    /// Records that the follower's log matches up to `index`. `truncated` is the leader's last
    /// compacted index. Returns `true` if the match index advanced.
    pub(crate) fn on_append_acked(&mut self, index: LogIndex, truncated: LogIndex) -> bool {
        if index < self.matched {
            return false;
        }
        let advanced = index > self.matched;
        if advanced {
            self.retransmit.stop();
        }
        self.matched = index;
        let unsent = self.next;
        self.next = unsent.max(index.next());
        while let Some(append) = self.in_flight.pop_front_if(|append| append.end <= index) {
            self.in_flight_bytes -= append.bytes;
        }
        assert!(
            !self.in_flight.is_empty() || self.in_flight_bytes == 0,
            "{} bytes are in flight to {} without an append",
            self.in_flight_bytes,
            self.id
        );
        match self.state {
            ProgressState::Probe { .. } => self.become_replicate(index),
            ProgressState::Snapshot { last } => {
                // As in etcd, replication resumes once the follower needs no compacted entries,
                // even if it installed an older snapshot. If the snapshot is forced, replication
                // resumes only after an acknowledgment that must be the one for that snapshot.
                let required = match self.forced {
                    Some(forced) if forced.is_withheld => last.unwrap_or(unsent),
                    Some(forced) => last.unwrap_or(unsent).max(forced.index.next()),
                    None => last.unwrap_or(unsent).min(truncated),
                };
                if index >= required {
                    self.forced = None;
                    self.become_replicate(index);
                }
                return advanced;
            }
            ProgressState::Replicate => {}
        }
        if let Some(forced) = self.forced
            && index >= forced.index
        {
            self.become_snapshot();
            self.forced = Some(forced);
        }
        advanced
    }

    fn become_replicate(&mut self, index: LogIndex) {
        assert!(self.in_flight.is_empty(), "appends were pipelined too early: {self:?}");
        self.state = ProgressState::Replicate;
        self.next = index.next();
        self.retransmit = RetransmitTimer::default();
    }

    /// Whether a rejection is still relevant. `refused` is the `prev` index of the rejected append.
    /// A stale rejection must not undo later acknowledgments.
    pub(crate) fn is_rejection_current(&self, refused: LogIndex) -> bool {
        match self.state {
            ProgressState::Probe { .. } => refused.next() == self.next,
            ProgressState::Replicate => refused > self.matched,
            ProgressState::Snapshot { .. } => false,
        }
    }

    /// Enters the probe state at `next` after the follower rejected the append whose `prev` index
    /// was `refused`. Returns `false` if the next index did not decrease. In that case the same
    /// append would be rejected again, so the next probe waits for a heartbeat response.
    pub(crate) fn probe_after_rejection(&mut self, refused: LogIndex, next: LogIndex) -> bool {
        let has_moved = next <= refused;
        self.become_probe(next, !has_moved);
        has_moved
    }

    fn become_probe(&mut self, next: LogIndex, waiting: bool) {
        self.next = next;
        self.in_flight.clear();
        self.in_flight_bytes = 0;
        self.state = ProgressState::Probe { waiting };
        self.is_retransmitted = false;
        self.append_requested = true;
        self.may_send_empty = false;
        self.retransmit = RetransmitTimer::default();
    }

    /// Enters the snapshot state because the follower needs compacted entries.
    pub(crate) fn become_snapshot(&mut self) {
        self.become_probe(self.next, false);
        self.append_requested = false;
        self.forced = None;
        self.state = ProgressState::Snapshot { last: None };
    }

    /// Enters the snapshot state even though the follower does not need a snapshot. `last` is the
    /// highest index that the follower may have. The snapshot must end after it, because a follower
    /// ignores a snapshot of entries that it already has.
    pub(crate) fn force_snapshot_after(&mut self, last: LogIndex) {
        self.next = last.next();
        self.become_snapshot();
        self.forced = Some(ForcedSnapshot { index: last.next(), heartbeats: 0, is_withheld: true });
    }

    /// The index that a snapshot for this follower must include.
    #[must_use]
    pub fn min_snapshot_index(&self) -> LogIndex {
        self.forced.map_or(self.next, |forced| forced.index)
    }

    /// Limits `last` to the entries that the follower may receive before its forced snapshot.
    pub(crate) fn limit_last_index(&self, last: LogIndex) -> LogIndex {
        self.forced.map_or(last, |forced| last.min(forced.index))
    }

    /// Limits `commit` to the entries that the follower may commit before its forced snapshot.
    pub(crate) fn limit_commit_index(&self, commit: LogIndex) -> LogIndex {
        self.forced.map_or(commit, |forced| commit.min(forced.index.prev()))
    }

    /// Whether the follower's `commit` index shows that the snapshot in flight has arrived. Its
    /// acknowledgment can be lost, and proves nothing if it already had the last entry.
    pub(crate) fn has_received_snapshot(&self, commit: LogIndex) -> bool {
        matches!(self.state, ProgressState::Snapshot { last: Some(last) } if last <= commit)
    }

    /// Whether this follower needs a snapshot that the host has not provided yet.
    #[must_use]
    pub fn is_awaiting_snapshot(&self) -> bool {
        self.state == ProgressState::Snapshot { last: None }
    }

    /// Advances a forced snapshot that waits for its entry by one heartbeat. The follower may leave
    /// the snapshot state until it has acknowledged that entry. Returns `false` on timeout.
    pub(crate) fn tick_forced_snapshot(&mut self, commit: LogIndex) -> bool {
        let Some(forced) = &mut self.forced else {
            return false;
        };
        forced.heartbeats += 1;
        let is_needed =
            forced.heartbeats > ForcedSnapshot::WITHHOLD_HEARTBEATS && commit < forced.index;
        if forced.heartbeats >= ForcedSnapshot::TIMEOUT_HEARTBEATS {
            return false;
        }
        if forced.is_withheld && is_needed {
            forced.is_withheld = false;
            self.become_probe(self.next, false);
        }
        true
    }

    /// Records that a snapshot up to `last` was sent. No further appends or snapshots are sent
    /// until it is delivered or reported lost. Otherwise every message from a slow follower would
    /// cause another snapshot.
    pub(crate) fn on_snapshot_sent(&mut self, last: LogIndex) {
        assert!(self.is_awaiting_snapshot(), "a snapshot at {last} was sent to {self:?}");
        self.state = ProgressState::Snapshot { last: Some(last) };
        self.next = last.max(self.matched).next();
    }

    /// Leaves the snapshot state after the snapshot was delivered, was lost, or could not be
    /// generated. Probing waits for the next heartbeat response, which gives the follower time to
    /// acknowledge the snapshot and avoids resending a lost one immediately.
    pub(crate) fn leave_snapshot_state(&mut self, arrived: bool) {
        if let ProgressState::Snapshot { last } = self.state {
            let after = last.filter(|_| arrived).map_or(LogIndex::ZERO, LogIndex::next);
            self.forced = None;
            self.become_probe(after.max(self.matched.next()), true);
        }
    }

    /// Records the leader's commit index and the last index sent to the follower, as of the
    /// heartbeat that was just sent.
    pub(crate) fn on_heartbeat_sent(&mut self, commit: LogIndex) {
        self.sent_before_heartbeat = Some(ExpectedIndexes { last: self.next.prev(), commit });
    }

    /// Returns the last index and commit index that the follower should have reached by the time it
    /// responds to a heartbeat. The leader retransmits if the follower is behind them.
    ///
    /// In the replicate state, these are the values recorded when the heartbeat was sent, because
    /// later appends may still be in flight. In other states, they are `last` and `commit`.
    pub(crate) fn expected_follower_indexes(
        &self,
        last: LogIndex,
        commit: LogIndex,
    ) -> ExpectedIndexes {
        let current = ExpectedIndexes { last, commit };
        match self.state {
            ProgressState::Replicate => self.sent_before_heartbeat.unwrap_or(current),
            ProgressState::Probe { .. } | ProgressState::Snapshot { .. } => current,
        }
    }

    /// Updates the retransmission timer on a heartbeat response. `is_needed` is true if the
    /// follower is behind. Returns `false` if the leader must keep waiting before it retransmits.
    pub(crate) fn tick_retransmit_timer(&mut self, is_needed: bool) -> bool {
        if is_needed {
            self.retransmit.tick()
        } else {
            self.retransmit.stop();
            true
        }
    }

    /// Handles a heartbeat response: allows another probe, or one empty append if the window is
    /// full.
    pub(crate) fn on_heartbeat_response(&mut self, limits: &Limits) {
        match &mut self.state {
            ProgressState::Probe { waiting } => *waiting = false,
            ProgressState::Replicate => self.may_send_empty = self.is_window_full(limits),
            ProgressState::Snapshot { .. } => {}
        }
    }

    /// Whether the next append must be empty because the window is full.
    pub(crate) fn must_send_empty(&self, limits: &Limits) -> bool {
        self.may_send_empty && !self.may_send(limits)
    }

    pub(crate) const fn is_probing(&self) -> bool {
        matches!(self.state, ProgressState::Probe { .. })
    }

    /// Whether the next append repeats an earlier probe.
    pub(crate) const fn is_probe_retransmitted(&self) -> bool {
        self.is_probing() && self.is_retransmitted
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn new_progress(next: u64) -> Progress {
        let voter_sets = VoterSets { incoming: true, outgoing: false };
        Progress::new(PeerId::new(2), LogIndex::new(next), voter_sets)
    }

    fn limits_with_small_window() -> Limits {
        Limits { in_flight_bytes: 1_000, ..Limits::default() }
    }

    fn log_index(index: u64) -> LogIndex {
        LogIndex::new(index)
    }

    #[test]
    fn probe_state_allows_one_append_at_a_time() {
        let mut progress = new_progress(5);
        assert!(progress.is_append_due(&limits_with_small_window()));
        progress.on_append_sent(Some(log_index(7)), 1);
        progress.request_append();
        assert!(!progress.is_append_due(&limits_with_small_window()));
        assert_eq!(progress.next(), log_index(5), "a probe must not advance next");
        progress.on_heartbeat_response(&limits_with_small_window());
        assert!(progress.is_append_due(&limits_with_small_window()));
    }

    #[test]
    fn replicate_state_pipelines_appends_until_window_is_full() {
        let mut progress = new_progress(1);
        assert!(progress.on_append_acked(log_index(1), log_index(0)));
        for index in 2..2 + limits_with_small_window().in_flight_appends as u64 {
            assert!(progress.may_send(&limits_with_small_window()));
            progress.on_append_sent(Some(log_index(index)), 1);
            assert_eq!(progress.next(), log_index(index + 1));
        }
        assert!(!progress.may_send(&limits_with_small_window()));
        progress.on_append_acked(log_index(2), log_index(0));
        assert!(progress.may_send(&limits_with_small_window()));
    }

    #[test]
    fn heartbeat_response_allows_one_empty_append() {
        let mut progress = new_progress(1);
        progress.on_append_acked(log_index(1), log_index(0));
        for index in 2..2 + limits_with_small_window().in_flight_appends as u64 {
            progress.on_append_sent(Some(log_index(index)), 1);
        }
        progress.request_append();
        assert!(!progress.is_append_due(&limits_with_small_window()));
        progress.on_heartbeat_response(&limits_with_small_window());
        assert!(
            progress.is_append_due(&limits_with_small_window())
                && progress.must_send_empty(&limits_with_small_window())
        );
        progress.on_append_sent(None, 0);
        progress.request_append();
        assert!(
            !progress.is_append_due(&limits_with_small_window()),
            "only one empty append per response"
        );
        assert_eq!(progress.in_flight(), limits_with_small_window().in_flight_appends);
    }

    #[test]
    fn append_carries_entries_once_window_reopens() {
        let limits = limits_with_small_window();
        let mut progress = new_progress(1);
        progress.on_append_acked(log_index(1), log_index(0));
        progress.on_append_sent(Some(log_index(2)), 1_000);
        progress.on_heartbeat_response(&limits);
        assert!(progress.must_send_empty(&limits));
        progress.on_append_acked(log_index(2), log_index(0));
        assert!(!progress.must_send_empty(&limits));
    }

    #[test]
    fn retransmission_backs_off_after_follower_was_up_to_date() {
        let mut progress = new_progress(1);
        progress.tick_retransmit_timer(false);
        let due: Vec<u32> = (1..=23).filter(|_| progress.tick_retransmit_timer(true)).collect();
        assert_eq!(due, [1, 3, 7, 15, 23]);
    }

    #[test]
    fn window_is_limited_by_bytes() {
        let mut progress = new_progress(1);
        progress.on_append_acked(log_index(1), log_index(0));
        progress.on_append_sent(Some(log_index(2)), 999);
        assert!(progress.may_send(&limits_with_small_window()));
        progress.on_append_sent(Some(log_index(3)), 1);
        assert!(!progress.may_send(&limits_with_small_window()));
        progress.on_append_acked(log_index(2), log_index(0));
        assert_eq!(progress.in_flight_bytes(), 1);
        assert!(progress.may_send(&limits_with_small_window()));
    }

    #[test]
    fn replication_pauses_while_snapshot_is_in_flight() {
        let mut progress = new_progress(3);
        progress.become_snapshot();
        progress.on_snapshot_sent(log_index(9));
        progress.request_append();
        progress.on_heartbeat_response(&limits_with_small_window());
        assert!(!progress.is_append_due(&limits_with_small_window()));
        progress.on_append_acked(log_index(8), log_index(9));
        assert_eq!(progress.kind(), ProgressKind::Snapshot, "the snapshot is still in flight");
        progress.on_append_acked(log_index(9), log_index(9));
        assert_eq!(progress.kind(), ProgressKind::Replicate);
        assert_eq!(progress.next(), log_index(10));
    }

    #[test]
    fn probe_after_failed_snapshot_waits_for_heartbeat_response() {
        let mut progress = new_progress(3);
        progress.become_snapshot();
        progress.leave_snapshot_state(false);
        assert!(!progress.is_append_due(&limits_with_small_window()));
        progress.on_heartbeat_response(&limits_with_small_window());
        assert!(progress.is_append_due(&limits_with_small_window()));
        assert_eq!(progress.next(), log_index(1));
    }

    #[test]
    fn stale_ack_does_not_lower_match_index() {
        let mut progress = new_progress(1);
        assert!(progress.on_append_acked(log_index(9), log_index(0)));
        assert!(!progress.on_append_acked(log_index(4), log_index(0)));
        assert_eq!((progress.matched(), progress.next()), (log_index(9), log_index(10)));
    }

    #[test]
    fn stale_rejection_is_detected() {
        let mut progress = new_progress(10);
        assert!(progress.is_rejection_current(log_index(9)));
        assert!(!progress.is_rejection_current(log_index(8)));
        progress.on_append_acked(log_index(9), log_index(0));
        assert!(!progress.is_rejection_current(log_index(9)));
        assert!(progress.is_rejection_current(log_index(10)));
    }

    #[test]
    fn rejection_clears_in_flight_appends() {
        let mut progress = new_progress(1);
        progress.on_append_acked(log_index(1), log_index(0));
        progress.on_append_sent(Some(log_index(2)), 1);
        progress.on_append_sent(Some(log_index(3)), 1);
        assert!(progress.probe_after_rejection(log_index(2), log_index(2)));
        assert_eq!((progress.in_flight(), progress.next()), (0, log_index(2)));
        assert!(progress.is_append_due(&limits_with_small_window()));
    }

    #[test]
    fn probe_pauses_when_next_index_cannot_decrease() {
        let mut progress = new_progress(6);
        progress.on_append_sent(None, 0);
        assert!(!progress.probe_after_rejection(log_index(5), log_index(6)));
        assert!(!progress.is_append_due(&limits_with_small_window()));
        progress.on_heartbeat_response(&limits_with_small_window());
        assert!(progress.is_append_due(&limits_with_small_window()));
    }
}

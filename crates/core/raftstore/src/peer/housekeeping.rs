//! Periodic peer tasks: log compaction, split checks, region heartbeats and stale peer checks.

use serde::Serialize;
use types::{
    admin::AdminError,
    id::PeerId,
    raft::{Entry, LogIndex, LogPosition, Message, MessageBody, Role},
    scheduler::{RegionHeartbeat, ToScheduler},
    store::{PeerMessage, PeerMeta, Proposal, ReadMode},
    time::ClockRate,
};

use super::{Effect, Peer, PeerContext, decode_proposal};
use crate::Bug;

/// The factor by which the log may exceed its size limit while a follower catches up after a
/// snapshot. Applies only when peers compact their logs independently, as in MIT 6.824.
const LOG_LIMIT_FACTOR: u64 = 4;
/// How many bytes of entries a `CompactLog` command may leave in the log for a follower that is
/// catching up after a snapshot. The region's data size is used instead if it is larger.
pub(super) const MAX_RETAINED_LOG_BYTES: u64 = 64 << 10;
/// How long a peer goes without a leader before it checks whether it was removed, in minimum
/// election timeouts. A peer still waiting for its first snapshot is destroyed instead. The value
/// allows for clock drift: even a leader with the slowest clock sends a heartbeat within this time.
const STALE_PEER_ELECTION_TIMEOUTS: u64 = ClockRate::MAX_DRIFT_FACTOR;

/// When each task is due next, in ticks of the store's clock.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct TaskSchedule {
    compact_at: u64,
    split_check_at: u64,
    heartbeat_at: u64,
    /// Whether the peer was leader at the last check.
    was_leader: bool,
    /// The tick of the last message from the group or the last stale peer check; initially zero. A
    /// voter counts only messages from the leader, because removed peers can still campaign.
    last_contact: u64,
    /// Whether the peer has asked the scheduler to validate its membership and has had no contact
    /// with its group since then.
    is_validating: bool,
}

impl TaskSchedule {
    /// Makes the next region heartbeat due immediately.
    pub(super) const fn schedule_heartbeat_now(&mut self) {
        self.heartbeat_at = 0;
    }

    /// Resets the schedule when the peer wakes from hibernation.
    pub(super) const fn reset_after_hibernation(&mut self, ticks: u64) {
        self.schedule_heartbeat_now();
        self.record_leader_contact(ticks);
    }

    const fn record_leader_contact(&mut self, ticks: u64) {
        self.last_contact = ticks;
        self.is_validating = false;
    }

    /// The tick of the next region heartbeat.
    pub(super) const fn next_heartbeat_tick(&self) -> u64 {
        self.heartbeat_at
    }

    /// Sets the tick of the next region heartbeat.
    pub(super) const fn schedule_heartbeat(&mut self, tick: u64) {
        self.heartbeat_at = tick;
    }
}

impl Peer {
    pub(super) fn run_periodic_tasks(&mut self, ctx: &mut PeerContext<'_>) {
        self.check_snapshot_transfers(ctx);
        self.run_pending_compaction();
        self.maybe_compact_locally(ctx);
        self.drive_merge(ctx);
        self.retry_held_steps(ctx);
        let is_leader = self.raft.role() == Role::Leader;
        if is_leader && !self.tasks.was_leader {
            self.tasks.schedule_heartbeat_now();
        }
        self.tasks.was_leader = is_leader;
        if !is_leader {
            self.check_stale_peer(ctx);
            return;
        }
        self.tasks.record_leader_contact(ctx.ticks);
        if ctx.ticks >= self.tasks.compact_at {
            self.tasks.compact_at = ctx.ticks + 1;
            self.maybe_propose_compaction(ctx);
        }
        if ctx.ticks >= self.tasks.split_check_at {
            self.tasks.split_check_at = ctx.ticks + u64::from(ctx.options.split_check_ticks);
            self.maybe_request_split(ctx);
        }
        if ctx.ticks >= self.tasks.heartbeat_at {
            self.tasks.heartbeat_at = ctx.ticks + u64::from(ctx.options.region_heartbeat_ticks);
            self.send_region_heartbeat(ctx);
        }
    }

    /// Records that Raft accepted a message from `from`.
    pub(crate) fn record_contact(&mut self, from: PeerMeta, ctx: &PeerContext<'_>) {
        self.sending.record_contact(from.id, ctx.ticks);
        let is_voter = self.raft.conf_state().is_voter(self.meta.id);
        if !is_voter || self.raft.leader() == Some(from.id) {
            self.tasks.record_leader_contact(ctx.ticks);
        }
    }

    /// Whether this peer may have been removed from the region without being notified. Always true
    /// for a leader. For any other peer, true if it asked the scheduler to validate its membership
    /// and has had no contact with its group since.
    pub(crate) fn may_be_stale(&self) -> bool {
        self.raft.role() == Role::Leader || self.tasks.is_validating
    }

    /// Checks whether this peer was removed after a long period without a leader, like TiKV's stale
    /// peer check. It always asks the scheduler, because every member it knows of may have left the
    /// region. A voter also detects its removal from the responses to its vote requests. A learner
    /// never campaigns, so it sends a PreVote to elicit such a response.
    ///
    /// A peer still waiting for its first snapshot is destroyed. Its tombstone preserves its term
    /// and vote, and the next message from its group recreates it.
    fn check_stale_peer(&mut self, ctx: &mut PeerContext<'_>) {
        let timeout = STALE_PEER_ELECTION_TIMEOUTS * u64::from(ctx.options.election_ticks);
        if self.tasks.last_contact == 0 {
            self.tasks.record_leader_contact(ctx.ticks);
        }
        if ctx.ticks.saturating_sub(self.tasks.last_contact) < timeout {
            return;
        }
        self.tasks.record_leader_contact(ctx.ticks);
        if !self.is_initialized() {
            self.is_blocked = true;
            let region = self.region.clone();
            ctx.effects.push(Effect::Removed { region });
            return;
        }
        self.tasks.is_validating = true;
        ctx.output.to_scheduler.push(ToScheduler::ValidatePeer {
            region: self.region.id,
            epoch: self.region.epoch,
            peer: self.meta,
        });
        if !self.raft.conf_state().is_voter(self.meta.id) {
            self.probe_membership(&self.region.peers, ctx);
        }
    }

    /// Sends a PreVote to `members`. If a member knows a newer configuration without this peer, it
    /// replies with a tombstone message.
    pub(crate) fn probe_membership(&self, members: &[PeerMeta], ctx: &mut PeerContext<'_>) {
        for to in members.iter().copied().filter(|to| to.id != self.meta.id) {
            let message = Message {
                from: self.meta.id,
                to: to.id,
                term: self.raft.term().next(),
                body: MessageBody::PreVote {
                    last: self.raft.log().last(),
                    commit: LogPosition::default(),
                },
            };
            let message = self.build_message_to(to, PeerMessage::Raft(message));
            ctx.output.messages.push(message);
        }
    }

    /// Returns the highest index, at most `to`, up to which the log may be compacted.
    ///
    /// A follower fetching a large snapshot over a slow link needs the entries that follow it.
    /// Without them, it would immediately need another snapshot and never catch up. However, a new
    /// snapshot is cheaper once those entries exceed both `bytes` and the size of the region's
    /// data.
    pub(super) fn max_compactable_index(&self, to: LogIndex, bytes: u64) -> LogIndex {
        // A frozen peer reads its merge from the `PrepareMerge` entry.
        let to = self.merge.prepared.map_or(to, |prepare| to.min(prepare.prev()));
        let needed = self.log_retention_index().filter(|needed| *needed < to);
        let is_worth_retaining = |needed: &LogIndex| {
            let entries = self.raft.log().entries(needed.next(), to);
            let total: u64 = entries.map(|entry| entry.data.len() as u64).sum();
            total <= bytes.max(self.data.bytes())
        };
        needed.filter(is_worth_retaining).unwrap_or(to)
    }

    /// Compacts this peer's log once it reaches the size limit, as in MIT 6.824. The log may exceed
    /// the limit while a follower is catching up after a snapshot.
    fn maybe_compact_locally(&mut self, ctx: &PeerContext<'_>) {
        let limit = ctx.options.max_raft_state_bytes;
        let log = self.raft.log();
        let is_limited = limit > 0 || self.rules.injects(Bug::UnlimitedLogCompacted);
        if !ctx.options.dialect.own_compaction
            || !is_limited
            || self.applied <= log.truncated().index
        {
            return;
        }
        let entries = log.entries(log.first_index(), log.last_index());
        let bytes: u64 = entries.map(|entry| entry.data.len() as u64).sum();
        if !(self.rules.is_log_too_large)(bytes, limit) {
            return;
        }
        let index =
            self.max_compactable_index(self.applied, LOG_LIMIT_FACTOR.saturating_mul(limit));
        if index > log.truncated().index
            && let Some(term) = log.term(index)
        {
            self.compact_to(LogPosition { index, term });
        }
    }

    /// Proposes a log compaction once enough entries are applied. As in TinyKV, the leader does not
    /// wait for lagging followers.
    fn maybe_propose_compaction(&mut self, ctx: &PeerContext<'_>) {
        let limit = ctx.options.log_gc_entries;
        let first = self.raft.log().first_index();
        if ctx.options.dialect.own_compaction || limit == 0 || self.applied.since(first) < limit {
            return;
        }
        // A compaction is an entry too. With a low limit, each would cause the next one forever.
        let is_compaction =
            |entry: &Entry| matches!(decode_proposal(entry), Some(Proposal::CompactLog { .. }));
        if !self.raft.log().entries(first.next(), self.applied).all(is_compaction) {
            // A failed proposal is retried on the next tick.
            self.propose_compaction(1).ok();
        }
    }

    /// Proposes to compact the log, except for the last `keep` applied entries.
    pub(super) fn propose_compaction(&mut self, keep: u64) -> Result<(), AdminError> {
        self.check_leader()?;
        let to = self.compaction_point(keep)?;
        self.propose_internal(&Proposal::CompactLog { to })
    }

    /// The last entry to drop, so that `keep` applied entries stay.
    pub(super) fn compaction_point(&self, keep: u64) -> Result<LogPosition, AdminError> {
        let index = LogIndex::new(self.applied.get().saturating_sub(keep));
        let index = self.max_compactable_index(index, MAX_RETAINED_LOG_BYTES);
        let log = self.raft.log();
        if index <= log.truncated().index {
            return Err(AdminError::NothingToCompact);
        }
        let term = log.term(index).ok_or(AdminError::NothingToCompact)?;
        Ok(LogPosition { index, term })
    }

    fn maybe_request_split(&self, ctx: &mut PeerContext<'_>) {
        let limit = ctx.options.region_max_bytes;
        if limit > 0
            && self.data.bytes() > limit
            && let Some(key) = self.data.find_split_key(ctx.options.region_split_bytes)
        {
            // A failed request is retried on the next check.
            self.request_split(key, ctx).ok();
        }
    }

    pub(super) fn send_region_heartbeat(&self, ctx: &mut PeerContext<'_>) {
        let truncated = self.raft.log().truncated().index;
        let pending: Vec<PeerId> = self
            .raft
            .progress()
            .filter(|follower| follower.matched() < truncated)
            .map(raft::progress::Progress::id)
            .collect();
        let heartbeat = RegionHeartbeat {
            region: self.region.clone(),
            leader: self.meta,
            term: self.raft.term(),
            pending,
            down: self.down_peers(ctx),
            learners: self.raft.conf_state().learners.clone(),
            approximate_size: Some(self.data.bytes()),
        };
        ctx.output.to_scheduler.push(ToScheduler::Region(heartbeat));
    }
}

/// Whether this read mode requires a leader lease.
pub(crate) const fn needs_lease(mode: ReadMode) -> bool {
    matches!(mode, ReadMode::Lease)
}

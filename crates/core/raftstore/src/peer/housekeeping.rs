//! Periodic peer tasks: log compaction, split checks, region heartbeats and stale peer checks.

use serde::Serialize;
use types::{
    admin::AdminError,
    id::PeerId,
    raft::{LogIndex, LogPosition, Message, MessageBody, Role},
    scheduler::{RegionHeartbeat, ToScheduler},
    store::{PeerMessage, PeerMeta, Proposal, ReadMode},
    time::ClockRate,
};

use super::{Effect, Peer, PeerContext};

/// In the MIT 6.824 dialect, the log may grow to this multiple of its size limit while a follower
/// needs the entries after a snapshot.
const LIMIT_FACTOR: u64 = 4;
/// In the other dialects, the bytes of entries that compaction may retain for such a follower.
pub(super) const RETAINED_LOG_BYTES: u64 = 64 << 10;
/// The number of minimum election timeouts without a leader after which a peer checks whether it
/// was removed. A peer still waiting for its first snapshot is destroyed instead. The heartbeat
/// interval is shorter than one election timeout, so this tolerates a leader with the slowest
/// clock.
const STALE_PEER_TIMEOUT: u64 = ClockRate::DRIFT_MAX;

/// When each task is due next, in ticks of the store's clock.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Duties {
    compact: u64,
    check_size: u64,
    report: u64,
    /// Whether the peer was leader at the last check.
    led: bool,
    /// The tick of the last message from the group or the last stale peer check; initially zero. A
    /// voter counts only messages from the leader, because removed peers can still campaign.
    heard: u64,
    /// Whether the peer asked the scheduler if it was removed, and has had no contact since.
    asked: bool,
}

impl Duties {
    /// Makes the next region heartbeat due immediately.
    pub(super) const fn report_now(&mut self) {
        self.report = 0;
    }

    /// Resets the schedule when the peer wakes from hibernation.
    pub(super) const fn wake_up(&mut self, ticks: u64) {
        self.report_now();
        self.record_leader_contact(ticks);
    }

    const fn record_leader_contact(&mut self, ticks: u64) {
        self.heard = ticks;
        self.asked = false;
    }

    /// The tick of the next region heartbeat.
    pub(super) const fn next_report(&self) -> u64 {
        self.report
    }

    /// Sets the tick of the next region heartbeat.
    pub(super) const fn report_at(&mut self, tick: u64) {
        self.report = tick;
    }
}

impl Peer {
    pub(super) fn run_periodic_tasks(&mut self, ctx: &mut PeerContext<'_>) {
        self.watch_snapshots(ctx);
        self.compact_committed();
        self.compact_local(ctx);
        let leads = self.raft.role() == Role::Leader;
        if leads && !self.duties.led {
            self.duties.report_now();
        }
        self.duties.led = leads;
        if !leads {
            self.check_stale_peer(ctx);
            return;
        }
        self.duties.record_leader_contact(ctx.ticks);
        if ctx.ticks >= self.duties.compact {
            self.duties.compact = ctx.ticks + 1;
            self.maybe_propose_compaction(ctx);
        }
        if ctx.ticks >= self.duties.check_size {
            self.duties.check_size = ctx.ticks + u64::from(ctx.options.split_check_ticks);
            self.check_size(ctx);
        }
        if ctx.ticks >= self.duties.report {
            self.duties.report = ctx.ticks + u64::from(ctx.options.region_heartbeat_ticks);
            self.report(ctx);
        }
    }

    /// Records that Raft accepted a message from `from`.
    pub(crate) fn record_contact(&mut self, from: PeerMeta, ctx: &PeerContext<'_>) {
        self.sending.record_contact(from.id, ctx.ticks);
        self.heard_at.insert(from.id, ctx.ticks);
        let is_voter = self.raft.conf_state().is_voter(self.name.id);
        if !is_voter || self.raft.leader() == Some(from.id) {
            self.duties.record_leader_contact(ctx.ticks);
        }
    }

    /// Whether this peer may have been removed without being notified. True for a leader, and for a
    /// peer that has had no contact with its group since it asked the scheduler about its removal.
    pub(crate) fn may_be_stale(&self) -> bool {
        self.raft.role() == Role::Leader || self.duties.asked
    }

    /// Checks whether this peer was removed after a long period without a leader, like TiKV's stale
    /// peer check. It always asks the scheduler, because every member it knows of may have left the
    /// region. A voter also detects its removal from the responses to its vote requests. A learner
    /// never campaigns, so it sends a PreVote to elicit such a response.
    ///
    /// A peer still waiting for its first snapshot is destroyed. Its tombstone preserves its term
    /// and vote, and the next message from its group recreates it.
    fn check_stale_peer(&mut self, ctx: &mut PeerContext<'_>) {
        let timeout = STALE_PEER_TIMEOUT * u64::from(ctx.options.election_ticks);
        if self.duties.heard == 0 {
            self.duties.record_leader_contact(ctx.ticks);
        }
        if ctx.ticks.saturating_sub(self.duties.heard) < timeout {
            return;
        }
        self.duties.record_leader_contact(ctx.ticks);
        if !self.is_initialized() {
            self.is_blocked = true;
            let region = self.region.clone();
            ctx.effects.push(Effect::Removed { region });
            return;
        }
        self.duties.asked = true;
        ctx.output.to_scheduler.push(ToScheduler::ValidatePeer {
            region: self.region.id,
            epoch: self.region.epoch,
            peer: self.name,
        });
        if !self.raft.conf_state().is_voter(self.name.id) {
            self.probe_membership(&self.region.peers, ctx);
        }
    }

    /// Sends a PreVote to `members`. If a member knows a newer configuration without this peer, it
    /// replies with a tombstone message.
    pub(crate) fn probe_membership(&self, members: &[PeerMeta], ctx: &mut PeerContext<'_>) {
        for to in members.iter().copied().filter(|to| to.id != self.name.id) {
            let message = Message {
                from: self.name.id,
                to: to.id,
                term: self.raft.term().next(),
                body: MessageBody::PreVote {
                    last: self.raft.log().last(),
                    commit: LogPosition::default(),
                },
            };
            let message = self.message_to(to, PeerMessage::Raft(message));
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
        let needed = self.log_needed_after().filter(|needed| *needed < to);
        let is_short = |needed: &LogIndex| {
            let entries = self.raft.log().entries(needed.next(), to);
            let long: u64 = entries.map(|entry| entry.data.len() as u64).sum();
            long <= bytes.max(self.data.bytes())
        };
        needed.filter(is_short).unwrap_or(to)
    }

    /// MIT 6.824: each server compacts its own log at a size limit. The log may exceed the limit
    /// while a follower needs the entries after a snapshot.
    fn compact_local(&mut self, ctx: &PeerContext<'_>) {
        let limit = ctx.options.max_raft_state_bytes;
        let log = self.raft.log();
        // Skip measuring the log if there is no limit.
        let is_limited = (self.rules.is_too_long)(u64::MAX, limit);
        if !ctx.options.dialect.own_compaction
            || !is_limited
            || self.applied <= log.truncated().index
        {
            return;
        }
        let entries = log.entries(log.first_index(), log.last_index());
        let bytes: u64 = entries.map(|entry| entry.data.len() as u64).sum();
        if !(self.rules.is_too_long)(bytes, limit) {
            return;
        }
        let index = self.max_compactable_index(self.applied, LIMIT_FACTOR.saturating_mul(limit));
        if index > log.truncated().index
            && let Some(term) = log.term(index)
        {
            self.compact_to(LogPosition { index, term });
        }
    }

    /// TinyKV: the leader proposes compacting the applied entries, even if followers are behind.
    fn maybe_propose_compaction(&mut self, ctx: &PeerContext<'_>) {
        let limit = ctx.options.log_gc_entries;
        let first = self.raft.log().first_index();
        if !ctx.options.dialect.own_compaction && limit > 0 && self.applied.since(first) >= limit {
            // A failed proposal is retried on the next tick.
            self.propose_compaction(1).ok();
        }
    }

    /// Proposes to compact the log, except for the last `keep` applied entries.
    pub(super) fn propose_compaction(&mut self, keep: u64) -> Result<(), AdminError> {
        self.check_leader()?;
        let index = LogIndex::new(self.applied.get().saturating_sub(keep));
        let index = self.max_compactable_index(index, RETAINED_LOG_BYTES);
        let log = self.raft.log();
        let term = log.term(index).filter(|_| index > log.truncated().index);
        let term = term.ok_or(AdminError::NothingToCompact)?;
        let to = LogPosition { index, term };
        self.propose_internal(&Proposal::CompactLog { to })
    }

    fn check_size(&self, ctx: &mut PeerContext<'_>) {
        let limit = ctx.options.region_max_bytes;
        if limit > 0
            && self.data.bytes() > limit
            && let Some(key) = self.data.find_split_key(ctx.options.region_split_bytes)
        {
            // A failed request is retried on the next check.
            self.ask_split(key, ctx).ok();
        }
    }

    pub(super) fn report(&self, ctx: &mut PeerContext<'_>) {
        let truncated = self.raft.log().truncated().index;
        let is_pending = |follower: &&raft::progress::Progress| follower.matched() < truncated;
        let pending = self.raft.progress().filter(is_pending);
        let pending: Vec<PeerId> = pending.map(raft::progress::Progress::id).collect();
        let heartbeat = RegionHeartbeat {
            region: self.region.clone(),
            leader: self.name,
            term: self.raft.term(),
            pending,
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

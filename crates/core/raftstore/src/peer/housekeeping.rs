//! Periodic work of a peer: compaction, size checks, heartbeats to the scheduler, and the question
//! whether it was removed.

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

/// In the dialect of MIT 6.824, the log may grow to this many times its size limit while a follower
/// needs the entries after a snapshot.
const LIMIT_FACTOR: u64 = 4;
/// In the other dialects, compaction may keep this many bytes of entries for such a follower.
pub(super) const KEPT_BYTES: u64 = 64 << 10;
/// After this many minimum election timeouts without a leader, a peer asks whether it was removed.
/// A peer that still waits for its first snapshot is destroyed instead. The leader's heartbeat
/// interval is shorter than one election timeout, so this allows for the slowest leader's clock.
const ISOLATED_AFTER: u64 = ClockRate::DRIFT_MAX;

/// When each task is due next, in ticks of the store's clock.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Duties {
    compact: u64,
    check_size: u64,
    report: u64,
    /// Whether the peer was leader at the last check.
    led: bool,
    /// The tick at which the peer last heard from its group or asked whether it was removed; at
    /// first zero. A voter counts only the leader's messages, because removed peers can still
    /// campaign.
    heard: u64,
    /// Whether the peer asked the scheduler if it was removed, and has had no contact since.
    asked: bool,
}

impl Duties {
    /// The next region heartbeat is due at once.
    pub(super) const fn report_now(&mut self) {
        self.report = 0;
    }

    /// The peer hibernated until now.
    pub(super) const fn wake_up(&mut self, ticks: u64) {
        self.report_now();
        self.note_leader_contact(ticks);
    }

    const fn note_leader_contact(&mut self, ticks: u64) {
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
    pub(super) fn do_duties(&mut self, ctx: &mut PeerContext<'_>) {
        self.watch_snapshots(ctx);
        self.compact_agreed();
        self.compact_own(ctx);
        let leads = self.raft.role() == Role::Leader;
        if leads && !self.duties.led {
            self.duties.report_now();
        }
        self.duties.led = leads;
        if !leads {
            self.ask_if_isolated(ctx);
            return;
        }
        self.duties.note_leader_contact(ctx.ticks);
        if ctx.ticks >= self.duties.compact {
            self.duties.compact = ctx.ticks + 1;
            self.ask_to_compact(ctx);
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

    /// Notes a message of the group that Raft has accepted.
    pub(crate) fn heard(&mut self, from: PeerMeta, ctx: &PeerContext<'_>) {
        self.sending.heard(from.id, ctx.ticks);
        self.heard_at.insert(from.id, ctx.ticks);
        let is_voter = self.raft.conf_state().is_voter(self.name.id);
        if !is_voter || self.raft.leader() == Some(from.id) {
            self.duties.note_leader_contact(ctx.ticks);
        }
    }

    /// Whether this peer may have been removed without knowing it. True for a leader, and for a
    /// peer that asked the scheduler about its removal and has had no contact with its group since.
    pub(crate) fn is_in_doubt(&self) -> bool {
        self.raft.role() == Role::Leader || self.duties.asked
    }

    /// A peer that has no leader for long asks whether it was removed, like TiKV's check for stale
    /// peers. It always asks the scheduler, because all members that it knows may have left the
    /// region. A voter also learns of its removal from the replies to its vote requests. A learner
    /// never campaigns, so it sends a PreVote to get such a reply.
    ///
    /// A peer that waits for its first snapshot is destroyed. Its tombstone keeps its term and
    /// vote, and the next message of its group creates it again.
    fn ask_if_isolated(&mut self, ctx: &mut PeerContext<'_>) {
        let patience = ISOLATED_AFTER * u64::from(ctx.options.election_ticks);
        if self.duties.heard == 0 {
            self.duties.note_leader_contact(ctx.ticks);
        }
        if ctx.ticks.saturating_sub(self.duties.heard) < patience {
            return;
        }
        self.duties.note_leader_contact(ctx.ticks);
        if !self.is_initialised() {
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
            self.ask_whether_removed(&self.region.peers, ctx);
        }
    }

    /// Sends a PreVote to `members`. If a member knows a newer configuration without this peer, it
    /// replies with a tombstone message.
    pub(crate) fn ask_whether_removed(&self, members: &[PeerMeta], ctx: &mut PeerContext<'_>) {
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

    /// How far the log may be compacted if it is applied up to `to`.
    ///
    /// A follower that fetches a large snapshot over a slow link still needs the entries after it.
    /// Without them it needs the next snapshot at once, and never catches up. But another snapshot
    /// is cheaper if these entries exceed both `bytes` and the size of the region's data.
    pub(super) fn droppable(&self, to: LogIndex, bytes: u64) -> LogIndex {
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
    fn compact_own(&mut self, ctx: &PeerContext<'_>) {
        let limit = ctx.options.max_raft_state_bytes;
        let log = self.raft.log();
        // Without a limit, the length need not be measured.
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
        let index = self.droppable(self.applied, LIMIT_FACTOR.saturating_mul(limit));
        if index > log.truncated().index
            && let Some(term) = log.term(index)
        {
            self.compact_to(LogPosition { index, term });
        }
    }

    /// TinyKV: a leader proposes to compact what it has applied, even if followers are behind.
    fn ask_to_compact(&mut self, ctx: &PeerContext<'_>) {
        let limit = ctx.options.log_gc_entries;
        let first = self.raft.log().first_index();
        if !ctx.options.dialect.own_compaction && limit > 0 && self.applied.since(first) >= limit {
            // A failed proposal is repeated at the next tick.
            self.propose_compaction(1).ok();
        }
    }

    /// Proposes to compact the log, except for the last `keep` applied entries.
    pub(super) fn propose_compaction(&mut self, keep: u64) -> Result<(), AdminError> {
        self.check_leader()?;
        let index = LogIndex::new(self.applied.get().saturating_sub(keep));
        let index = self.droppable(index, KEPT_BYTES);
        let log = self.raft.log();
        let term = log.term(index).filter(|_| index > log.truncated().index);
        let term = term.ok_or(AdminError::NothingToCompact)?;
        let to = LogPosition { index, term };
        self.propose_own(&Proposal::CompactLog { to })
    }

    fn check_size(&self, ctx: &mut PeerContext<'_>) {
        let limit = ctx.options.region_max_bytes;
        if limit > 0
            && self.data.bytes() > limit
            && let Some(key) = self.data.key_beyond(ctx.options.region_split_bytes)
        {
            // A failed request is repeated at the next check.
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

/// Whether a read of this mode needs a lease.
pub(crate) const fn needs_lease(mode: ReadMode) -> bool {
    matches!(mode, ReadMode::Lease)
}

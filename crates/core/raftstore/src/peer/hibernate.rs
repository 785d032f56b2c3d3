//! Hibernation of idle regions, which lets a store host many regions (TiKV's Hibernate Region).
//!
//! The leader of an idle region asks its followers to hibernate. A follower that is also idle
//! agrees and suspends its election timer for as long as its store receives messages from the
//! leader's store. Once all followers agree, the leader may stop sending heartbeats. Any message
//! other than a keepalive wakes a peer. Hibernation only stops timers, so it does not affect
//! safety.

use raft::progress::Progress;
use serde::Serialize;
use types::{
    id::{PeerId, StoreId},
    raft::{LogPosition, Message, MessageBody, Role, Term},
    sorted::SortedSet,
    store::{HibernateMessage, PeerMessage, PeerMeta},
};

use super::{Effect, Peer, PeerContext};

/// How long a region must be idle before its leader asks to hibernate, in minimum election
/// timeouts.
const IDLE_ELECTION_TIMEOUTS: u64 = 2;
/// The factor by which hibernation lengthens the interval between region heartbeats to the
/// scheduler.
const HIBERNATE_HEARTBEAT_FACTOR: u64 = 64;

#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub(crate) enum HibernateState {
    /// The peer is not hibernating, so its timers run normally.
    #[default]
    Awake,
    /// The leader has asked its followers to hibernate. Its timers are still running.
    Requesting {
        /// The tick at which the leader last sent a hibernation request.
        at: u64,
        /// The followers that agreed to hibernate.
        agreed: SortedSet<PeerId>,
    },
    /// A hibernating leader. It sends no heartbeats.
    Leading,
    /// A hibernating follower. Holds the ID of its leader's store.
    Following(StoreId),
}

/// The start of an idle period, which lasts while the term and the last entry are unchanged.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize)]
pub(super) struct IdleSince {
    term: Term,
    last: LogPosition,
    /// The tick at which the region became idle.
    since: u64,
}

impl IdleSince {
    fn is_at(&self, term: Term, last: LogPosition) -> bool {
        self.term == term && self.last == last
    }
}

impl Peer {
    /// Whether the peer's timers are suspended.
    pub(crate) const fn is_hibernating(&self) -> bool {
        matches!(self.hibernate_state, HibernateState::Leading | HibernateState::Following(_))
    }

    /// Returns the leader's store if this is a hibernating follower. The follower wakes if that
    /// store stops sending messages.
    pub(crate) const fn hibernation_leader_store(&self) -> Option<StoreId> {
        match self.hibernate_state {
            HibernateState::Following(store) => Some(store),
            HibernateState::Awake | HibernateState::Requesting { .. } | HibernateState::Leading => {
                None
            }
        }
    }

    /// Wakes the peer from hibernation and resumes its timers where they left off.
    pub(crate) fn wake(&mut self, ticks: u64) {
        if self.hibernate_state != HibernateState::Awake {
            self.hibernate_state = HibernateState::Awake;
            self.idle.since = ticks;
            self.tasks.reset_after_hibernation(ticks);
        }
    }

    /// Puts the leader into hibernation, which stops its Raft heartbeats.
    pub(crate) fn start_hibernation(&mut self, ctx: &PeerContext<'_>) {
        self.hibernate_state = HibernateState::Leading;
        self.postpone_region_heartbeat(ctx);
    }

    /// Wakes a peer whose region is no longer idle.
    pub(crate) fn wake_if_not_idle(&mut self, ticks: u64) {
        let is_idle =
            self.idle.is_at(self.raft.term(), self.raft.log().last()) && self.has_no_pending_work();
        if self.is_hibernating() && !is_idle {
            self.wake(ticks);
        }
    }

    /// Wakes a follower whose leader's store is unresponsive, and asks the leader to resume
    /// heartbeats.
    pub(crate) fn wake_and_notify_leader(&mut self, ctx: &mut PeerContext<'_>) {
        self.wake(ctx.ticks);
        if let Some(leader) = self.raft.leader().and_then(|id| self.find_peer(id)) {
            self.send_hibernate_message(leader, HibernateMessage::WakeUp, ctx);
        }
    }

    /// Sends a hibernating leader's heartbeat to the scheduler.
    pub(crate) fn send_hibernation_heartbeat(&mut self, ctx: &mut PeerContext<'_>) {
        self.postpone_region_heartbeat(ctx);
        self.send_region_heartbeat(ctx);
    }

    fn postpone_region_heartbeat(&mut self, ctx: &PeerContext<'_>) {
        let interval = HIBERNATE_HEARTBEAT_FACTOR * u64::from(ctx.options.region_heartbeat_ticks);
        self.tasks.schedule_heartbeat(ctx.ticks + interval);
    }

    /// The tick of a hibernating leader's next region heartbeat, or `None` for any other peer.
    pub(crate) fn hibernation_deadline(&self) -> Option<u64> {
        (self.hibernate_state == HibernateState::Leading).then(|| self.tasks.next_heartbeat_tick())
    }

    /// On a leader, checks whether the region can hibernate and, if so, sends the followers a
    /// hibernation request along with the next heartbeat.
    pub(super) fn maybe_request_hibernation(&mut self, ctx: &mut PeerContext<'_>) {
        if !ctx.is_hibernation_enabled {
            self.end_hibernation(ctx);
            return;
        }
        if self.is_hibernating() {
            return;
        }
        let term = self.raft.term();
        let last = self.raft.log().last();
        let is_idle = self.raft.role() == Role::Leader
            && self.has_no_pending_work()
            && self.is_fully_replicated();
        if !is_idle || !self.idle.is_at(term, last) {
            self.idle = IdleSince { term, last, since: ctx.ticks };
            self.hibernate_state = HibernateState::Awake;
            return;
        }
        let idle_ticks = IDLE_ELECTION_TIMEOUTS * u64::from(ctx.options.election_ticks);
        if ctx.ticks.saturating_sub(self.idle.since) < idle_ticks {
            return;
        }
        self.request_hibernation(ctx);
        if let HibernateState::Requesting { agreed, .. } = &self.hibernate_state
            && agreed.len() == self.raft.progress().len()
        {
            ctx.effects.push(Effect::MayHibernate);
        }
    }

    /// Wakes a leader and its followers. Called when the store has too few peers for hibernation to
    /// be enabled.
    fn end_hibernation(&mut self, ctx: &mut PeerContext<'_>) {
        let hibernating_peers: Vec<PeerId> = match &self.hibernate_state {
            HibernateState::Awake | HibernateState::Following(_) => return,
            HibernateState::Requesting { agreed, .. } => agreed.iter().copied().collect(),
            HibernateState::Leading => self.raft.progress().map(Progress::id).collect(),
        };
        self.wake(ctx.ticks);
        for to in hibernating_peers.into_iter().filter_map(|id| self.find_peer(id)) {
            self.send_hibernate_message(to, HibernateMessage::WakeUp, ctx);
        }
    }

    fn request_hibernation(&mut self, ctx: &mut PeerContext<'_>) {
        let (requested_at, agreed) = match &self.hibernate_state {
            HibernateState::Requesting { at, agreed } => (Some(*at), agreed.clone()),
            HibernateState::Awake | HibernateState::Leading | HibernateState::Following(_) => {
                (None, SortedSet::new())
            }
        };
        let sends_heartbeats = self.raft.timer().heartbeat_elapsed() == 0;
        if !sends_heartbeats || requested_at == Some(ctx.ticks) {
            return;
        }
        let message = HibernateMessage::Ask { term: self.idle.term, last: self.idle.last };
        let others: Vec<PeerId> = self.raft.progress().map(Progress::id).collect();
        for id in others.into_iter().filter(|id| !agreed.contains(id)) {
            if let Some(to) = self.find_peer(id) {
                self.send_hibernate_message(to, message.clone(), ctx);
            }
        }
        self.hibernate_state = HibernateState::Requesting { at: ctx.ticks, agreed };
    }

    pub(crate) fn handle_hibernate_message(
        &mut self,
        from: PeerMeta,
        message: &HibernateMessage,
        ctx: &mut PeerContext<'_>,
    ) {
        match *message {
            HibernateMessage::Ask { term, last } => {
                self.hibernate_if_idle(from, term, last, ctx);
            }
            HibernateMessage::Agree { term, last } => {
                if let HibernateState::Requesting { agreed, .. } = &mut self.hibernate_state
                    && self.idle.is_at(term, last)
                    && self.raft.progress().any(|peer| peer.id() == from.id)
                {
                    agreed.insert(from.id);
                }
            }
            HibernateMessage::WakeUp => self.wake(ctx.ticks),
        }
    }

    /// Handles the leader's hibernation request. The follower agrees and hibernates if it has no
    /// pending work and its term and last entry match the leader's.
    fn hibernate_if_idle(
        &mut self,
        leader: PeerMeta,
        term: Term,
        last: LogPosition,
        ctx: &mut PeerContext<'_>,
    ) {
        let follows = self.raft.role() == Role::Follower && self.raft.leader() == Some(leader.id);
        let has_same_log = self.raft.term() == term && self.raft.log().last() == last;
        if !follows || !has_same_log || !self.has_no_pending_work() {
            return;
        }
        self.idle = IdleSince { term, last, since: ctx.ticks };
        self.hibernate_state = HibernateState::Following(leader.store);
        self.send_hibernate_message(leader, HibernateMessage::Agree { term, last }, ctx);
    }

    /// Whether the peer has no outstanding work: the whole log is committed, applied and persisted,
    /// and no request or snapshot is pending.
    fn has_no_pending_work(&self) -> bool {
        let log = self.raft.log();
        let last = log.last_index();
        let is_done = self.raft.commit() == last && self.applied == last && log.persisted() == last;
        let is_written =
            !self.is_blocked && self.in_flight.is_none() && !self.has_unwritten_changes();
        let has_no_writes = self.waiting.is_empty() && self.pending.is_empty();
        let has_no_reads = self.reads.is_empty() && self.replica_reads.is_empty();
        let has_no_snapshots =
            self.receiving.is_none() && self.installing.is_none() && self.sending.is_idle();
        let has_no_tasks =
            has_no_writes && has_no_reads && has_no_snapshots && self.merge.is_idle();
        is_done && is_written && has_no_tasks
    }

    /// Whether all followers have the leader's whole log, and no leadership transfer or joint
    /// configuration is in progress.
    fn is_fully_replicated(&self) -> bool {
        let last = self.raft.log().last_index();
        let is_stable =
            self.raft.transferee().is_none() && self.raft.conf_state().outgoing.is_empty();
        is_stable && self.raft.progress().all(|peer| peer.matched() == last)
    }

    fn send_hibernate_message(
        &self,
        to: PeerMeta,
        message: HibernateMessage,
        ctx: &mut PeerContext<'_>,
    ) {
        let message = self.build_message_to(to, PeerMessage::Hibernate(message));
        ctx.output.messages.push(message);
    }
}

/// Whether a message is only a liveness signal, which does not wake a hibernating peer.
pub(crate) fn is_keepalive(message: &Message) -> bool {
    match &message.body {
        MessageBody::Heartbeat { .. } | MessageBody::HeartbeatResponse { .. } => true,
        MessageBody::Append { entries, .. } => entries.is_empty(),
        MessageBody::AppendResponse { .. } => true,
        _ => false,
    }
}

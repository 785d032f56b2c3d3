//! A peer: its `RawNode`, storage, data and pending client requests.
//!
//! * [`ready`]: processes Readys and holds back messages until their writes are durable.
//! * [`propose`], [`read`]: accept commands; [`apply`]: applies them when they are committed.
//! * [`replica_read`]: follower reads and stale reads.
//! * [`change`], [`split`], [`snapshot`]: change the region itself. These are barriers: their rows
//!   must be on disk before the region continues.
//! * [`merge`]: merges the region into its neighbor. Each step is a barrier too.
//! * [`usable`], [`guard`]: which peers a leader can rely on, and the steps that depend on it.
//! * [`housekeeping`]: periodic tasks.
//! * [`mod@hibernate`]: hibernation of idle regions.

mod admin;
mod apply;
mod change;
mod guard;
mod hibernate;
mod housekeeping;
mod merge;
mod propose;
mod read;
mod ready;
mod replica_read;
pub(crate) mod snapshot;
mod split;
mod usable;

use std::collections::VecDeque;

use raft::{RawNode, Ready};
use serde::Serialize;
use types::{
    codec,
    disk::{Row, RowKey, RowOp},
    event::EventId,
    id::{ClientId, PeerId, RegionId},
    io::{Output, StoreOptions},
    merge::Merge,
    raft::{ConfState, Entry, EntryKind, HardState, LogIndex, LogPosition, Term},
    sorted::SortedMap,
    store::{
        PeerMessage, PeerMeta, Proposal, Region, RegionEpoch, Reply, ReplyError, Request,
        RequestId, StoreMessage,
    },
    time::StoreTime,
    view::{Fact, FactBody, SnapshotState},
};

use crate::{
    Bug,
    data::Data,
    refused::Refused,
    rows::{PeerState, RegionState},
    rules::Rules,
    sessions::Sessions,
    storage::{InFlight, PeerStorage},
    ticks::TickCounter,
};

pub(crate) use self::hibernate::is_keepalive;
use self::hibernate::{HibernateState, IdleSince};
use self::{
    guard::HeldStep,
    housekeeping::TaskSchedule,
    merge::MergeState,
    read::Reads,
    replica_read::ReplicaReads,
    snapshot::{Installing, Receiving, Sending},
    usable::MemberActivity,
};
pub(crate) use self::{housekeeping::needs_lease, ready::can_create_peer};

/// The parts of the store that a peer uses while it handles an input.
pub(crate) struct PeerContext<'a> {
    pub(crate) output: &'a mut Output,
    /// The ID of the event being handled. Emitted trace facts record it as their cause.
    pub(crate) cause: EventId,
    /// The event that reported a disk write as durable, if the peer was waiting for that write.
    pub(crate) waited_for: Option<EventId>,
    /// The time on the store's clock.
    pub(crate) now: StoreTime,
    /// The current time (`now`) in whole ticks.
    pub(crate) ticks: u64,
    pub(crate) clock: TickCounter,
    pub(crate) options: StoreOptions,
    /// Whether the store's peer count exceeds the hibernation threshold.
    pub(crate) is_hibernation_enabled: bool,
    /// See [`Store::report_readys`](crate::Store::report_readys).
    pub(crate) reports_readys: bool,
    /// State changes that the store must process after the peer has handled the input.
    pub(crate) effects: Vec<Effect>,
}

impl PeerContext<'_> {
    pub(crate) fn push_fact(&mut self, region: RegionId, body: FactBody) {
        self.output.facts.push(Fact {
            cause: self.cause,
            waited_for: self.waited_for,
            region,
            body,
        });
    }

    fn reject_request(&mut self, id: RequestId, error: ReplyError) {
        self.output.replies.push(Reply { id, result: Err(error) });
    }
}

/// A peer state change that the store must handle.
#[derive(Debug)]
pub(crate) enum Effect {
    /// The region's range, epoch or members changed.
    RegionUpdated {
        /// For an uninitialized peer, this region has no peers and covers no keys.
        before: Region,
        after: Region,
    },
    /// A split created a new region.
    Split(Box<Child>),
    /// The region is idle and its followers are hibernating, so the leader may stop its heartbeats.
    MayHibernate,
    /// The peer was removed. `region` is the region after the removal.
    Removed { region: Region },
    /// The peer has received all chunks of a snapshot.
    SnapshotReceived,
    /// The peer rejected a request from the scheduler or the user.
    Refused(Refused),
    /// The leader of a merge's source needs to know whether its own store has persisted `target`.
    CheckOwnReplica { target: RegionId, epoch: RegionEpoch },
    /// The peer is frozen for a merge, which the store must commit or roll back.
    ResolveMerge,
    /// The peer is applying `CommitMerge` and needs the state of the source.
    CommitMerge(Box<Merge>),
}

/// The region created by a split.
#[derive(Debug)]
pub(crate) struct Child {
    pub(crate) region: Region,
    pub(crate) conf_state: ConfState,
    pub(crate) data: Data,
    pub(crate) sessions: Sessions,
    /// Whether the new peer on this store campaigns immediately. As in TinyKV, it does so if this
    /// store leads the parent region.
    pub(crate) campaigns: bool,
}

/// A running election timer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
struct ElectionTimer {
    /// The tick of the last reset.
    started: u64,
    timeout_ticks: u32,
}

/// The last reported state of the election timer, or `None` if it is stopped.
type ReportedTimer = Option<ElectionTimer>;

/// A large command's sequence number in its client's session, and its position in the log.
#[derive(Debug, Clone, Copy, Serialize)]
struct LargeCommand {
    seq: u64,
    at: LogPosition,
}

/// The replica of a region on this store.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Peer {
    /// The region as of the applied index. Its peer list is empty while this peer is uninitialized.
    pub(crate) region: Region,
    pub(crate) meta: PeerMeta,
    #[serde(skip)]
    pub(crate) rules: &'static Rules,
    pub(crate) raft: RawNode,
    pub(crate) storage: PeerStorage,
    pub(crate) data: Data,
    pub(crate) sessions: Sessions,
    pub(crate) applied: LogIndex,
    /// The applied index on disk. Later entries are reapplied after a crash.
    pub(crate) flushed: LogIndex,
    /// The index up to which the log may be compacted. Sending a snapshot can defer the compaction.
    compact_index: LogIndex,
    /// Committed entries that cannot be applied until the pending split, membership change or
    /// snapshot is durable.
    waiting: VecDeque<Entry>,
    /// Proposed requests awaiting a reply. They are kept when this peer steps down, because a new
    /// leader may still commit them.
    pending: SortedMap<LogPosition, RequestId>,
    /// The sequence number and log position of each client's last large command, used to avoid
    /// appending it again on a retry.
    large_commands: SortedMap<ClientId, LargeCommand>,
    /// The term of the last applied entry. All requests from earlier terms have been answered.
    replied_term: Term,
    reads: Reads,
    replica_reads: ReplicaReads,
    in_flight: Option<InFlight>,
    /// Whether the peer is waiting for a barrier (a split, membership change or snapshot) to become
    /// durable.
    is_blocked: bool,
    /// Peers that have sent messages but are not in the local view of the region's membership.
    other_peers: SortedMap<PeerId, PeerMeta>,
    activity: MemberActivity,
    held_steps: Vec<HeldStep>,
    /// The position of the last command that this peer has proposed for itself.
    last_internal: LogPosition,
    /// What the peer has last reported in a [`types::admin::LeaderActivity`].
    idle_term: Option<Term>,
    sending: Sending,
    pub(crate) receiving: Option<Box<Receiving>>,
    installing: Option<Box<Installing>>,
    tasks: TaskSchedule,
    pub(crate) merge: MergeState,
    hibernate_state: HibernateState,
    idle: IdleSince,
    timer: Option<ReportedTimer>,
    /// The store tick up to which this peer's Raft timers have been advanced.
    pub(crate) ticked: u64,
    /// A drained Ready, kept to reuse its allocations.
    #[serde(skip)]
    spare_ready: Option<Box<Ready>>,
}

/// The state with which a peer starts.
pub(crate) struct InitialState {
    pub(crate) region: Region,
    pub(crate) storage: PeerStorage,
    pub(crate) data: Data,
    pub(crate) sessions: Sessions,
}

impl Peer {
    /// Creates a peer that resumes applying entries after `applied`.
    pub(crate) fn new(
        meta: PeerMeta,
        rules: &'static Rules,
        raft: RawNode,
        state: InitialState,
        applied: LogIndex,
        ticks: u64,
    ) -> Self {
        let region = state.region.id;
        assert_eq!(raft.id(), meta.id, "{region}: Raft runs as another peer");
        assert_eq!(raft.applied_index(), applied, "{region}: Raft resumes at another index");
        assert_eq!(raft.hard_state(), state.storage.hard_state(), "{region}: initial hard state");
        let mut storage = state.storage;
        storage.set_rules(rules);
        Self {
            region: state.region,
            meta,
            rules,
            raft,
            storage,
            data: state.data,
            sessions: state.sessions,
            applied,
            flushed: applied,
            compact_index: LogIndex::ZERO,
            waiting: VecDeque::new(),
            pending: SortedMap::new(),
            large_commands: SortedMap::new(),
            replied_term: Term::ZERO,
            reads: Reads::default(),
            replica_reads: ReplicaReads::default(),
            in_flight: None,
            is_blocked: false,
            other_peers: SortedMap::new(),
            activity: MemberActivity::default(),
            held_steps: Vec::new(),
            last_internal: LogPosition::default(),
            idle_term: None,
            sending: Sending::default(),
            receiving: None,
            installing: None,
            tasks: TaskSchedule::default(),
            merge: MergeState::default(),
            hibernate_state: HibernateState::default(),
            idle: IdleSince::default(),
            timer: None,
            ticked: ticks,
            spare_ready: None,
        }
    }

    pub(crate) fn set_rules(&mut self, rules: &'static Rules) {
        self.rules = rules;
        self.raft.set_rules(rules.raft);
        self.storage.set_rules(rules);
    }

    /// Holds back all messages until the store's bootstrap write is durable.
    pub(crate) fn hold_messages_until_bootstrapped(&mut self, event: EventId) {
        self.in_flight = Some(InFlight {
            creates: true,
            number: 0,
            messages: Vec::new(),
            flushes: None,
            cause: event,
            is_barrier: false,
        });
    }

    /// Whether the peer has a key range. A peer created by a message has none until its first
    /// snapshot.
    pub(crate) fn is_initialized(&self) -> bool {
        !self.region.peers.is_empty()
    }

    /// The number of proposed requests that await a reply.
    pub(crate) const fn pending_request_count(&self) -> usize {
        self.pending.len()
    }

    /// The peer's snapshot status, for display in the UI.
    pub(crate) fn snapshot_state(&self) -> SnapshotState {
        if let Some(installing) = &self.installing {
            installing.state()
        } else if let Some(receiving) = &self.receiving {
            receiving.state()
        } else {
            self.sending.state()
        }
    }

    /// Whether the peer is waiting for a split, membership change or snapshot to become durable. A
    /// blocked peer neither applies entries nor sends messages.
    pub(crate) const fn is_blocked(&self) -> bool {
        self.is_blocked
    }

    /// The term and vote, which must be preserved even if the peer is destroyed.
    pub(crate) fn vote_state(&self) -> HardState {
        self.raft.hard_state()
    }

    /// The position of the last entry known to be committed.
    pub(crate) fn committed_position(&self) -> LogPosition {
        let index = self.raft.commit();
        let term = self.raft.log().term(index).unwrap_or_default();
        LogPosition { index, term }
    }

    /// Remembers which store `peer` is on, so that its messages can be answered even if it is not a
    /// known member.
    pub(crate) fn cache_peer(&mut self, peer: PeerMeta) {
        if self.region.peer(peer.id).is_none() {
            self.other_peers.insert(peer.id, peer);
        }
    }

    /// Looks up the store of `peer` among the members and the cached senders.
    fn find_peer(&self, peer: PeerId) -> Option<PeerMeta> {
        self.region.peer(peer).or_else(|| self.other_peers.get(&peer).copied())
    }

    /// Builds a message from this peer, tagged with the current epoch.
    fn build_message_to(&self, to: PeerMeta, body: PeerMessage) -> StoreMessage {
        StoreMessage {
            region: self.region.id,
            epoch: self.region.epoch,
            from: self.meta,
            to,
            range: None,
            body,
        }
    }

    /// Builds the value of the region state row.
    pub(crate) fn region_state(&self, state: PeerState) -> RegionState {
        RegionState {
            state,
            region: self.region.clone(),
            peer: self.meta.id,
            conf_state: self.raft.conf_state().clone(),
        }
    }

    /// Adds `ops` to the next write as a barrier, which blocks the peer until they are durable.
    pub(crate) fn stage_barrier(&mut self, ops: Vec<RowOp>, ctx: &PeerContext<'_>) {
        self.storage.stage_barrier(self.applied, ops, ctx.cause);
        self.is_blocked = true;
    }

    /// Returns the row operations that flush all applied data.
    fn flush_all(&mut self) -> Vec<RowOp> {
        let ops = self.take_dirty_rows();
        let mut ops = self.storage.flush_ops(self.applied, ops);
        if self.rules.injects(Bug::RegionChangeWithoutAppliedIndex) {
            ops.retain(|op| !matches!(op, RowOp::Put(Row { key: RowKey::ApplyState { .. }, .. })));
        }
        ops
    }

    /// Removes and returns the pending request with the lowest log index, if that index is at most
    /// `to`.
    fn pop_pending_request(&mut self, to: LogIndex) -> Option<(LogPosition, RequestId)> {
        let (first, _) = self.pending.first_key_value()?;
        if first.index > to {
            return None;
        }
        self.pending.pop_first()
    }

    /// Fails the pending requests up to `to`, whose results this peer can no longer determine.
    pub(crate) fn fail_pending_requests(&mut self, to: LogIndex, ctx: &mut PeerContext<'_>) {
        let region = self.region.id;
        while let Some((_, id)) = self.pop_pending_request(to) {
            ctx.reject_request(id, ReplyError::Undetermined { region });
        }
    }

    /// Fails all pending requests before the peer is destroyed.
    pub(crate) fn fail_all_pending_requests(&mut self, ctx: &mut PeerContext<'_>) {
        let region = self.region.id;
        self.fail_pending_requests(self.raft.log().last_index(), ctx);
        for id in [self.reads.take_all(), self.replica_reads.take_all()].concat() {
            ctx.reject_request(id, ReplyError::RegionNotFound { region });
        }
    }
}

/// Decodes the command in a normal entry. Returns `None` for other kinds or malformed data.
pub(crate) fn decode_proposal(entry: &Entry) -> Option<Proposal> {
    match entry.kind {
        EntryKind::Normal => codec::decode(&entry.data).ok(),
        EntryKind::NoOp | EntryKind::ConfChange => None,
    }
}

/// The client's request in an entry, if there is one.
pub(crate) fn decode_request(entry: &Entry) -> Option<Request> {
    match decode_proposal(entry) {
        Some(Proposal::Request(request)) => Some(request),
        _ => None,
    }
}

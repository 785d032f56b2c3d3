//! One peer: its `RawNode`, its rows, its data, and the clients that wait for it.
//!
//! * [`ready`]: takes Readys out of Raft, and holds back what must wait for the disk.
//! * [`propose`], [`read`]: accept commands; [`apply`]: applies them when they are committed.
//! * [`change`], [`split`], [`snapshot`]: change the region itself. These are barriers: their rows
//!   must be on disk before the region continues.
//! * [`housekeeping`]: periodic work of a peer.
//! * [`mod@hibernate`]: idle regions.

mod admin;
mod apply;
mod change;
mod hibernate;
mod housekeeping;
mod propose;
mod read;
mod ready;
pub(crate) mod snapshot;
mod split;

use std::collections::{BTreeMap, VecDeque};

use raft::{Instrumented, RawNode, Ready};
use serde::Serialize;
use types::{
    codec,
    event::EventId,
    id::{ClientId, PeerId, RegionId},
    io::{Output, StoreOptions},
    raft::{ConfState, Entry, EntryKind, HardState, LogIndex, LogPosition, Term},
    sorted::SortedMap,
    store::{
        PeerMessage, PeerMeta, Proposal, Region, Reply, ReplyError, Request, RequestId,
        StoreMessage,
    },
    time::StoreTime,
    view::{Fact, FactBody, SnapshotState},
};

use crate::{
    data::Data,
    refused::Refused,
    rows::{PeerState, RegionState},
    rules::{Flush, Rules},
    sessions::Sessions,
    storage::{InFlight, PeerStorage},
    ticks::TickCounter,
};

pub(crate) use self::hibernate::is_keepalive;
use self::hibernate::{HibernateState, IdleSince};
use self::{
    housekeeping::Duties,
    read::Reads,
    snapshot::{Installing, Receiving, Sending},
};
pub(crate) use self::{housekeeping::needs_lease, ready::can_create};

/// The parts of the store that a peer uses while it handles an input.
pub(crate) struct PeerContext<'a> {
    pub(crate) output: &'a mut Output,
    /// Facts name this event as their cause.
    pub(crate) cause: EventId,
    /// If the peer waited for a write, the event that reported the write as durable.
    pub(crate) waited_for: Option<EventId>,
    /// The time on the store's clock.
    pub(crate) now: StoreTime,
    /// `now` in whole ticks.
    pub(crate) ticks: u64,
    pub(crate) clock: TickCounter,
    pub(crate) options: StoreOptions,
    /// Whether the store has so many peers that idle ones hibernate.
    pub(crate) is_crowded: bool,
    /// Changes that the store handles after the peer returns.
    pub(crate) effects: Vec<Effect>,
}

impl PeerContext<'_> {
    pub(crate) fn fact(&mut self, region: RegionId, body: FactBody) {
        self.output.facts.push(Fact {
            cause: self.cause,
            waited_for: self.waited_for,
            region,
            body,
        });
    }

    fn refuse(&mut self, id: RequestId, error: ReplyError) {
        let result = Err(error);
        self.output.replies.push(Reply { id, result });
    }
}

/// A change of a peer that the store must know about.
#[derive(Debug)]
pub(crate) enum Effect {
    /// The region's range, epoch or members changed.
    RegionUpdated {
        /// An uninitialised peer has a region without peers, which covers no keys.
        before: Region,
        after: Region,
    },
    /// A split created a new region.
    Split(Box<Child>),
    /// The region is idle and its followers hibernate, so the leader could stop its heartbeats.
    MayHibernate,
    /// The peer was removed. This is the region without it.
    Removed { region: Region },
    /// The peer has received all chunks of a snapshot.
    Arrived,
    /// The peer refused a request of the scheduler or of a person.
    Refused(Refused),
}

/// The new region of a split.
#[derive(Debug)]
pub(crate) struct Child {
    pub(crate) region: Region,
    pub(crate) conf_state: ConfState,
    pub(crate) data: Data,
    pub(crate) sessions: Sessions,
    /// Whether the new peer on this store campaigns at once. As in TinyKV, it does if this store
    /// leads the old region.
    pub(crate) campaigns: bool,
}

/// The last fact about the election timer: the tick of its last reset, and its length in ticks.
/// Absent if the timer is stopped.
type ReportedTimer = Option<(u64, u32)>;

/// The replica of a region on this store.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Peer {
    /// The region after all applied entries. It has no peers while this peer is uninitialised.
    pub(crate) region: Region,
    pub(crate) name: PeerMeta,
    #[serde(skip)]
    pub(crate) rules: &'static Rules,
    pub(crate) raft: RawNode<Instrumented>,
    pub(crate) storage: PeerStorage,
    pub(crate) data: Data,
    pub(crate) sessions: Sessions,
    pub(crate) applied: LogIndex,
    /// The applied index on the disk. After a crash, the later entries are applied again.
    pub(crate) flushed: LogIndex,
    /// The log may be compacted up to here. While a snapshot is sent, this may have to wait.
    compact_index: LogIndex,
    /// Committed entries that wait for a barrier.
    waiting: VecDeque<Entry>,
    /// Requests in the log that have no reply yet. They stay here if this peer loses the
    /// leadership, because a new leader may still commit them.
    pending: BTreeMap<LogPosition, RequestId>,
    /// The last long command of each client with a session: its number and its place in the log.
    long_commands: SortedMap<ClientId, (u64, LogPosition)>,
    /// The term of the last applied entry. Requests of earlier terms have all got a reply.
    answered_term: Term,
    reads: Reads,
    in_flight: Option<InFlight>,
    /// Whether the peer waits until a barrier is durable.
    is_blocked: bool,
    /// Peers that are not members of the region as it is known here, but have sent messages.
    other_peers: SortedMap<PeerId, PeerMeta>,
    /// The tick of each member's last message.
    heard_at: SortedMap<PeerId, u64>,
    sending: Sending,
    pub(crate) receiving: Option<Box<Receiving>>,
    installing: Option<Box<Installing>>,
    duties: Duties,
    hibernate_state: HibernateState,
    idle: IdleSince,
    timer: Option<ReportedTimer>,
    /// The last tick that Raft knows of.
    pub(crate) ticked: u64,
    /// A used Ready, whose allocations are used again.
    #[serde(skip)]
    spare: Option<Box<Ready>>,
}

/// The state with which a peer starts.
pub(crate) struct InitialState {
    pub(crate) region: Region,
    pub(crate) storage: PeerStorage,
    pub(crate) data: Data,
    pub(crate) sessions: Sessions,
}

impl Peer {
    /// Creates a peer. It applies the entries after `applied`.
    pub(crate) fn new(
        name: PeerMeta,
        rules: &'static Rules,
        raft: RawNode<Instrumented>,
        state: InitialState,
        (applied, ticks): (LogIndex, u64),
    ) -> Self {
        let mut storage = state.storage;
        storage.set_rules(rules);
        Self {
            region: state.region,
            name,
            rules,
            raft,
            storage,
            data: state.data,
            sessions: state.sessions,
            applied,
            flushed: applied,
            compact_index: LogIndex::ZERO,
            waiting: VecDeque::new(),
            pending: BTreeMap::new(),
            long_commands: SortedMap::new(),
            answered_term: Term::ZERO,
            reads: Reads::default(),
            in_flight: None,
            is_blocked: false,
            other_peers: SortedMap::new(),
            heard_at: SortedMap::new(),
            sending: Sending::default(),
            receiving: None,
            installing: None,
            duties: Duties::default(),
            hibernate_state: HibernateState::default(),
            idle: IdleSince::default(),
            timer: None,
            ticked: ticks,
            spare: None,
        }
    }

    pub(crate) fn set_rules(&mut self, rules: &'static Rules) {
        self.rules = rules;
        self.raft.set_rules(rules.raft);
        self.storage.set_rules(rules);
    }

    /// Holds back all messages until the first write of the disk is durable.
    pub(crate) fn wait_for_bootstrap(&mut self, event: EventId) {
        self.in_flight = Some(InFlight {
            creates: true,
            number: 0,
            messages: Vec::new(),
            flushes: None,
            cause: event,
            is_barrier: false,
        });
    }

    /// Whether the peer has a range of keys. A peer that a message has created has none before its
    /// first snapshot.
    pub(crate) fn is_initialised(&self) -> bool {
        !self.region.peers.is_empty()
    }

    /// The state of its snapshots, for the page.
    pub(crate) fn snapshot_state(&self) -> SnapshotState {
        let installing = self.installing.as_ref().map(|own| own.state());
        let receiving = || self.receiving.as_ref().map(|own| own.state());
        let own = installing.or_else(receiving);
        own.unwrap_or_else(|| self.sending.state())
    }

    /// Whether the peer waits for a barrier. Until then it applies nothing and sends nothing.
    pub(crate) const fn is_blocked(&self) -> bool {
        self.is_blocked
    }

    /// Its term and vote, which it must never forget.
    pub(crate) fn vote_state(&self) -> HardState {
        self.raft.hard_state()
    }

    /// The last entry that it knows to be committed.
    pub(crate) fn committed(&self) -> LogPosition {
        let index = self.raft.commit();
        let term = self.raft.log().term(index).unwrap_or_default();
        LogPosition { index, term }
    }

    /// Remembers the store of a sender, so that this peer can reply.
    pub(crate) fn remember_peer(&mut self, peer: PeerMeta) {
        if self.region.peer(peer.id).is_none() {
            self.other_peers.insert(peer.id, peer);
        }
    }

    /// Looks up the store of `peer`, among the members and the remembered senders.
    fn address(&self, peer: PeerId) -> Option<PeerMeta> {
        let known = || self.other_peers.get(&peer).copied();
        self.region.peer(peer).or_else(known)
    }

    /// A message from this peer, with the present epoch.
    fn message_to(&self, to: PeerMeta, body: PeerMessage) -> StoreMessage {
        StoreMessage {
            region: self.region.id,
            epoch: self.region.epoch,
            from: self.name,
            to,
            range: None,
            body,
        }
    }

    /// The content of the region's row.
    pub(crate) fn region_state(&self, state: PeerState) -> RegionState {
        RegionState {
            state,
            region: self.region.clone(),
            peer: self.name.id,
            conf_state: self.raft.conf_state().clone(),
        }
    }

    /// Starts a barrier: the region continues only after these rows are durable.
    pub(crate) fn stage(&mut self, ops: Vec<types::disk::RowOp>, ctx: &PeerContext<'_>) {
        self.storage.stage(self.applied, ops, ctx.cause);
        self.is_blocked = true;
    }

    /// The rows with all applied data that is not on the disk yet.
    fn flush_all(&mut self) -> Vec<types::disk::RowOp> {
        let mut ops = self.data.flush();
        ops.extend(self.sessions.flush(self.region.id));
        self.storage.flush_ops(Flush::Barrier, self.applied, ops)
    }

    /// Replies to the requests up to `to`, because this peer cannot learn their results any more.
    pub(crate) fn give_up_requests(&mut self, to: LogIndex, ctx: &mut PeerContext<'_>) {
        let region = self.region.id;
        while let Some(first) = self.pending.first_entry() {
            if first.key().index > to {
                break;
            }
            let id = first.remove();
            if let Some(error) = (self.rules.final_reply)(region) {
                ctx.refuse(id, error);
            }
        }
    }

    /// Replies to all waiting requests before the peer is destroyed.
    pub(crate) fn leave(&mut self, ctx: &mut PeerContext<'_>) {
        let region = self.region.id;
        self.give_up_requests(self.raft.log().last_index(), ctx);
        for id in self.reads.give_up() {
            ctx.refuse(id, ReplyError::RegionNotFound { region });
        }
    }
}

/// The command of a normal entry. `None` if the entry is of another kind, or unreadable.
pub(crate) fn read_proposal(entry: &Entry) -> Option<Proposal> {
    match entry.kind {
        EntryKind::Normal => codec::decode(&entry.data).ok(),
        EntryKind::NoOp | EntryKind::ConfChange => None,
    }
}

/// The client's request in an entry, if there is one.
pub(crate) fn read_request(entry: &Entry) -> Option<Request> {
    match read_proposal(entry) {
        Some(Proposal::Request(request)) => Some(request),
        _ => None,
    }
}

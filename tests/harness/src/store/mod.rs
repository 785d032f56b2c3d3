//! Runs stores in one loop with in-memory disks and a shared message queue. Every output is checked
//! to ensure that no message is sent before the state that it depends on is durable.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use bytes::Bytes;
use raftstore::{
    RuleRegistry, Store, audit,
    image::MemoryDisk,
    rows::{self, ApplyState, Content, RaftState, RegionState},
};
use types::{
    disk::{DiskImage, DiskWrite, Row, RowKey, RowOp},
    event::EventId,
    id::{ClientId, Incarnation, PeerId, RegionId, StoreId, WriteSeq},
    io::{BootConfig, Delivered, Envelope, Input, Output, Stop, StoreOptions},
    raft::{AppendResult, LogIndex, Message, MessageBody, Role},
    scheduler::{OperatorStep, ToScheduler},
    settings::Settings,
    store::{
        AdminCommand, AdminRequest, ColumnFamily, Command, CommandResult, PeerMessage, PeerMeta,
        Region, RegionEpoch, Reply, ReplyError, Request, RequestId, StoreMessage,
    },
    time::StoreTime,
    view::{Fact, PeerView},
};

#[cfg(feature = "invariants")]
pub mod merge;
#[cfg(feature = "invariants")]
pub mod observer;
mod regions;

pub const R1: RegionId = RegionId::new(1);
/// The region that a split of R1 creates.
pub const R2: RegionId = RegionId::new(2);
pub const TICK_US: u64 = 50_000;

pub fn to_bytes(text: &str) -> Bytes {
    Bytes::copy_from_slice(text.as_bytes())
}

pub fn peer(n: u64) -> PeerMeta {
    PeerMeta { id: PeerId::new(n), store: StoreId::new(n) }
}

pub fn region(stores: u64) -> Region {
    Region {
        id: R1,
        start: Bytes::new(),
        end: Bytes::new(),
        epoch: RegionEpoch { conf_ver: 1, version: 1 },
        peers: (1..=stores).map(peer).collect(),
    }
}

pub fn config(store: u64, stores: u64, incarnation: u64) -> BootConfig {
    let settings = Settings { scheduler: true, ..Settings::default() };
    BootConfig {
        store: StoreId::new(store),
        incarnation: Incarnation::new(incarnation),
        seed: store * 1_000 + incarnation,
        first_region: region(stores),
        has_consecutive_region_ids: false,
        rules: None,
        options: StoreOptions {
            tick_us: TICK_US,
            heartbeat_ticks: 2,
            election_ticks: 10,
            dialect: types::raft::Preset::TinyKv.dialect(),
            ..settings.store_options()
        },
        scheduler: settings.scheduler_options(),
    }
}

pub fn put(key: &str, value: &str) -> Command {
    Command::put(to_bytes(key), to_bytes(value))
}

/// Builds a (column family, key, value) tuple in the default column family, as in `PeerView::data`.
pub fn pair(key: &str, value: &str) -> (ColumnFamily, Bytes, Bytes) {
    (ColumnFamily::Default, to_bytes(key), to_bytes(value))
}

pub fn get(key: &str) -> Command {
    Command::get(to_bytes(key))
}

pub fn request(seq: u64, command: Command) -> Request {
    Request {
        id: RequestId { client: ClientId::new(1), seq },
        region: R1,
        epoch: region(1).epoch,
        command,
        session: None,
    }
}

/// A test server: its disk and, unless the server is down, its running store.
pub struct Node {
    pub id: StoreId,
    pub store: Option<Store>,
    pub disk: MemoryDisk,
    /// Every write that reached the disk.
    pub writes: Vec<DiskWrite>,
    in_flight: Option<Arc<DiskWrite>>,
    /// Whether the disk is stalled and completes no writes.
    pub disk_stalls: bool,
    /// Returns `true` for the row operations that a faulty disk drops from every write. By default,
    /// no operation is dropped.
    pub drops_op: fn(&RowOp) -> bool,
    wake_at: StoreTime,
    incarnation: u64,
}

impl Node {
    pub fn view(&self) -> PeerView {
        let view = self.store.as_ref().expect("store should be up").view();
        view.peers.into_iter().next().expect("store has no peer")
    }

    /// Persists the in-flight write without notifying the store.
    pub fn persist_write(&mut self) {
        if let Some(write) = self.in_flight.take() {
            let mut write = Arc::unwrap_or_clone(write);
            write.ops.retain(|op| !(self.drops_op)(op));
            self.disk.apply(&write);
            self.writes.push(write);
        }
    }

    pub fn pending_write(&self) -> Option<&DiskWrite> {
        self.in_flight.as_deref()
    }

    pub const fn wake_at(&self) -> StoreTime {
        self.wake_at
    }

    pub fn raft_state(&self) -> Option<RaftState> {
        self.raft_state_of(R1)
    }

    pub fn raft_state_of(&self, region: RegionId) -> Option<RaftState> {
        match self.row(RowKey::RaftState { region })? {
            Content::RaftState(state) => Some(state),
            other => panic!("{other:?}"),
        }
    }

    pub fn region_state(&self, region: RegionId) -> Option<RegionState> {
        match self.row(RowKey::RegionState { region })? {
            Content::RegionState(state) => Some(*state),
            other => panic!("{other:?}"),
        }
    }

    pub fn row(&self, key: RowKey) -> Option<Content> {
        let value = self.disk.rows().get(&key)?.clone();
        Some(rows::decode(&Row { key, value }).expect("row should decode"))
    }

    /// Returns a view of this store's peer of `region`, or `None` if the store is down or has no
    /// such peer.
    pub fn peer(&self, region: RegionId) -> Option<PeerView> {
        let view = self.store.as_ref()?.view();
        view.peers.into_iter().find(|peer| peer.region.id == region)
    }
}

pub struct TestEnv {
    pub nodes: Vec<Node>,
    queue: VecDeque<(StoreId, Input)>,
    pub now: u64,
    event: EventId,
    /// Stores that are partitioned from all others.
    pub isolated: BTreeSet<StoreId>,
    pub replies: Vec<(StoreId, Reply)>,
    pub facts: Vec<(StoreId, Fact)>,
    /// The encoded outputs of all stores, in order.
    pub trace: Vec<Vec<u8>>,
    next_request: u64,
    /// The number of replicas of the first region.
    replicas: u64,
    /// All messages to the scheduler, newest last.
    pub to_scheduler: Vec<(StoreId, ToScheduler)>,
    pub options: StoreOptions,
    /// The rule registry and the name of the bug to inject into stores that start from now on.
    pub rules: Option<(RuleRegistry, &'static str)>,
    /// The callback that receives every store event.
    observer: Option<Observer>,
    /// The number of completed writes.
    pub writes_done: u64,
    /// The sequence numbers of the writes whose completion caused a store to send a message or
    /// reply.
    pub writes_with_messages: BTreeSet<u64>,
    /// The planned crash, if any.
    pub crash: Option<CrashPlan>,
    /// Modifies or drops messages in flight.
    pub intercept: Option<Intercept>,
}

/// A hook that may modify a message in flight. Returning `false` drops the message.
pub type Intercept = Box<dyn FnMut(&mut StoreMessage) -> bool>;

/// A callback invoked for each store event.
pub type Observer = Box<dyn FnMut(StoreTime, EventId, StoreId, StoreEvent<'_>)>;

/// An event reported to an observer.
#[derive(Debug, Clone, Copy)]
pub enum StoreEvent<'a> {
    /// A client's request arrived.
    Request(&'a Request),
    /// The store produced an output.
    Output(&'a Output),
    /// A write was persisted.
    Written(&'a DiskWrite),
    /// The store's process exited.
    Down,
}

/// A plan to crash and restart the store that performs the `nth` write. Writes are counted across
/// all stores.
#[derive(Debug, Clone, Copy)]
pub struct CrashPlan {
    pub nth: u64,
    pub point: CrashPoint,
}

/// When a crash happens relative to a write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum CrashPoint {
    /// The write is lost.
    BeforeWrite,
    /// The write is persisted, but the messages that waited for it are never sent.
    AfterWrite,
    /// The write is persisted, and the messages that waited for it are sent.
    AfterMessages,
}

impl CrashPoint {
    pub const ALL: [Self; 3] = [Self::BeforeWrite, Self::AfterWrite, Self::AfterMessages];
}

impl TestEnv {
    pub fn new(stores: u64) -> Self {
        Self::with_options(stores, stores, config(1, 1, 1).options)
    }

    pub fn with_options(stores: u64, replicas: u64, options: StoreOptions) -> Self {
        Self::with_observer(stores, replicas, options, None)
    }

    /// Like [`TestEnv::with_options`], but also reports every event to `observer`.
    pub fn with_observer(
        stores: u64,
        replicas: u64,
        options: StoreOptions,
        observer: Option<Observer>,
    ) -> Self {
        let node = |n| Node {
            id: StoreId::new(n),
            store: None,
            disk: MemoryDisk::new(),
            writes: Vec::new(),
            in_flight: None,
            disk_stalls: false,
            drops_op: |_| false,
            wake_at: StoreTime::ZERO,
            incarnation: 0,
        };
        let mut env = Self {
            nodes: (1..=stores).map(node).collect(),
            queue: VecDeque::new(),
            now: 1,
            event: EventId { segment: 1, seq: 0 },
            isolated: BTreeSet::new(),
            replies: Vec::new(),
            facts: Vec::new(),
            trace: Vec::new(),
            next_request: 1,
            replicas,
            to_scheduler: Vec::new(),
            options,
            rules: None,
            observer,
            writes_done: 0,
            writes_with_messages: BTreeSet::new(),
            crash: None,
            intercept: None,
        };
        for n in 1..=stores {
            env.start(n);
        }
        env
    }

    pub fn node(&mut self, n: u64) -> &mut Node {
        &mut self.nodes[n as usize - 1]
    }

    fn next_event(&mut self) -> EventId {
        self.event = self.event.next();
        self.event
    }

    pub fn start(&mut self, n: u64) {
        self.try_start(n).expect("store should boot");
    }

    /// Starts a store from its disk, returning the error if it fails to boot.
    pub fn try_start(&mut self, n: u64) -> Result<(), Stop> {
        let (event, now) = (self.next_event(), StoreTime::new(self.now));
        let (replicas, options) = (self.replicas, self.options);
        let (rule_registry, rules) = self.rules.unzip();
        let node = self.node(n);
        node.incarnation += 1;
        let config = BootConfig {
            options,
            rules: rules.map(str::to_owned),
            ..config(n, replicas, node.incarnation)
        };
        let (rule_registry, image) = (rule_registry.unwrap_or_default(), node.disk.image());
        let mut output = Output::default();
        let store =
            Store::boot_with_registry(&config, rule_registry, &image, now, event, &mut output)?;
        node.store = Some(store);
        self.handle_output(n, output);
        Ok(())
    }

    fn notify_observer(&mut self, n: u64, store_event: StoreEvent<'_>) {
        let (now, event) = (StoreTime::new(self.now), self.event);
        if let Some(observer) = &mut self.observer {
            observer(now, event, StoreId::new(n), store_event);
        }
    }

    /// Persists a store's in-flight write and reports it to the observer. The store is not
    /// notified.
    fn persist_write_and_notify_observer(&mut self, n: u64) {
        self.node(n).persist_write();
        if self.observer.is_some()
            && let Some(write) = self.node(n).writes.last().cloned()
        {
            self.notify_observer(n, StoreEvent::Written(&write));
        }
    }

    /// Crashes a store. Its in-flight write is persisted only if `keep_write` is set.
    pub fn crash(&mut self, n: u64, keep_write: bool) {
        let was_up = self.node(n).store.take().is_some();
        if keep_write && self.node(n).pending_write().is_some() {
            self.persist_write_and_notify_observer(n);
        }
        if was_up {
            self.notify_observer(n, StoreEvent::Down);
        }
        let node = self.node(n);
        node.in_flight = None;
        let id = node.id;
        self.queue.retain(|(to, input)| *to != id || !matches!(input, Input::Durable(_)));
    }

    /// Delivers one input to a store immediately.
    pub fn deliver(&mut self, n: u64, input: Input) {
        self.deliver_all(n, vec![input]);
    }

    pub fn deliver_all(&mut self, n: u64, inputs: Vec<Input>) {
        let inputs = inputs.into_iter().map(|input| Delivered { event: self.next_event(), input });
        let inputs: Vec<Delivered> = inputs.collect();
        if self.node(n).store.is_some() {
            for delivered in &inputs {
                if let Input::Request(request) = &delivered.input {
                    self.notify_observer(n, StoreEvent::Request(request));
                }
            }
        }
        let now = StoreTime::new(self.now);
        let Some(store) = &mut self.node(n).store else {
            return;
        };
        let mut output = Output::default();
        store.handle(&Envelope { now, inputs }, &mut output);
        assert_eq!(output.stop, None::<Stop>);
        self.handle_output(n, output);
    }

    fn handle_output(&mut self, n: u64, output: Output) {
        self.notify_observer(n, StoreEvent::Output(&output));
        self.check_output(n, &output);
        self.trace.push(types::codec::encode(&output));
        let node = self.node(n);
        let id = node.id;
        node.wake_at = output.wake_at.expect("wake_at should be set");
        if let Some(write) = output.write {
            assert!(node.in_flight.is_none(), "two writes in flight");
            assert_eq!(write.seq, node.disk.last_write().next());
            node.in_flight = Some(write);
            self.queue.push_back((id, Input::Durable(WriteSeq::ZERO)));
        }
        for mut message in output.messages {
            let lost = self.isolated.contains(&id) || self.isolated.contains(&message.to.store);
            let intercept = self.intercept.as_mut().filter(|_| !lost);
            let is_allowed = intercept.is_none_or(|intercept| intercept(&mut message));
            if !lost && is_allowed {
                let to = message.to.store;
                self.queue.push_back((to, Input::Message(message)));
            }
        }
        let to_scheduler = output.to_scheduler.into_iter();
        self.to_scheduler.extend(to_scheduler.map(|message| (id, message)));
        let replies = output.replies.into_iter().map(|reply| (id, reply));
        self.replies.extend(replies);
        self.facts.extend(output.facts.into_iter().map(|fact| (id, fact)));
    }

    /// Checks that every vote, acknowledgment and applied entry is backed by durable state.
    fn check_output(&mut self, n: u64, output: &Output) {
        let node = self.node(n);
        for message in &output.messages {
            let PeerMessage::Raft(inner) = &message.body else {
                continue;
            };
            let is_rejection = matches!(
                inner.body,
                MessageBody::PreVoteResponse { granted: false, .. }
                    | MessageBody::RequestVoteResponse { granted: false, .. }
            );
            // A removed peer has no rows left and rejects every vote.
            if is_rejection && node.peer(message.region).is_none() {
                continue;
            }
            let disk = node.raft_state_of(message.region);
            let disk = disk.expect("peer sent a message before its first write");
            let durable = disk.hard_state;
            let (term, to) = (inner.term, inner.to);
            let is_allowed = match &inner.body {
                MessageBody::RequestVote { last, .. } => {
                    durable.term == term
                        && durable.vote == Some(inner.from)
                        && (disk.last.term, disk.last.index) >= (last.term, last.index)
                }
                MessageBody::RequestVoteResponse { granted: true, .. } => {
                    durable.term == term && durable.vote == Some(to)
                }
                MessageBody::AppendResponse { result: AppendResult::Matched { index } } => {
                    durable.term >= term && disk.last.index >= *index
                }
                // Heartbeats, appends and rejections do not depend on durable state.
                _ => true,
            };
            assert!(is_allowed, "{message:?} is not backed by durable state {disk:?}");
        }
        if let Some(store) = &node.store {
            assert!(store.is_range_map_consistent(), "S{n}");
            for peer in store.view().peers {
                assert!(peer.applied <= peer.persisted, "{peer:?}");
            }
        }
    }

    /// Completes a store's in-flight write, or crashes the store if a crash is planned for it.
    pub fn complete_write(&mut self, n: u64) {
        if self.node(n).pending_write().is_some() {
            self.writes_done += 1;
            if let Some(plan) = self.crash.filter(|plan| plan.nth == self.writes_done) {
                self.crash = None;
                self.crash_at(n, plan);
                return;
            }
            let sent = self.message_and_reply_count();
            self.persist_write_and_notify_store(n);
            if self.message_and_reply_count() > sent {
                self.writes_with_messages.insert(self.writes_done);
            }
        }
    }

    fn persist_write_and_notify_store(&mut self, n: u64) {
        self.persist_write_and_notify_observer(n);
        let seq = self.node(n).disk.last_write();
        self.deliver(n, Input::Durable(seq));
    }

    /// The number of messages in flight plus the number of replies so far.
    fn message_and_reply_count(&self) -> usize {
        let is_message = |(_, input): &&(StoreId, Input)| matches!(input, Input::Message(_));
        self.queue.iter().filter(is_message).count() + self.replies.len()
    }

    /// Crashes a store at `plan.point` of its in-flight write, then restarts the store.
    fn crash_at(&mut self, n: u64, plan: CrashPlan) {
        match plan.point {
            CrashPoint::BeforeWrite => self.crash(n, false),
            CrashPoint::AfterWrite => self.crash(n, true),
            CrashPoint::AfterMessages => {
                self.persist_write_and_notify_store(n);
                self.crash(n, false);
            }
        }
        self.start(n);
    }

    /// Delivers queued inputs, including any that they trigger, until none are deliverable.
    pub fn settle(&mut self) {
        self.settle_until(|_| false);
    }

    /// Like [`TestEnv::settle`], but stops as soon as `is_done` returns `true`.
    pub fn settle_until(&mut self, mut is_done: impl FnMut(&mut Self) -> bool) {
        let mut stalled = VecDeque::new();
        while !is_done(self)
            && let Some((to, input)) = self.queue.pop_front()
        {
            let n = to.get();
            match input {
                Input::Durable(_) if self.node(n).disk_stalls => stalled.push_back((to, input)),
                Input::Durable(_) => self.complete_write(n),
                _ if self.isolated.contains(&to) => {}
                input => self.deliver(n, input),
            }
        }
        self.queue.append(&mut stalled);
    }

    /// Advances virtual time, waking each store at its requested time.
    pub fn run_ms(&mut self, ms: u64) {
        let end = self.now + ms * 1_000;
        loop {
            self.settle();
            let up = self.nodes.iter().filter(|node| node.store.is_some());
            let Some((at, id)) = up.map(|node| (node.wake_at, node.id)).min() else {
                break;
            };
            if at.get() > end {
                break;
            }
            self.now = self.now.max(at.get());
            self.deliver(id.get(), Input::Wake);
        }
        self.now = end;
    }

    /// Returns the ID of the store whose peer is the leader with the highest term.
    pub fn leader(&self) -> Option<u64> {
        let views = self.nodes.iter().filter(|node| node.store.is_some());
        let views = views.map(|node| (node.id, node.view()));
        let leaders = views.filter(|(_, view)| view.role == Role::Leader);
        let newest = leaders.max_by_key(|(_, view)| view.hard_state.term);
        newest.map(|(id, _)| id.get())
    }

    pub fn wait_for_leader(&mut self) -> u64 {
        for _ in 0..100 {
            self.run_ms(100);
            if let Some(leader) = self.leader() {
                return leader;
            }
        }
        panic!("no leader within ten seconds");
    }

    /// Submits a command to a store and returns the request ID.
    pub fn submit(&mut self, n: u64, command: Command) -> RequestId {
        let request = request(self.next_request, command);
        self.next_request += 1;
        let id = request.id;
        self.deliver(n, Input::Request(request));
        id
    }

    pub fn replies_to(&self, id: RequestId) -> Vec<&Reply> {
        let replies = self.replies.iter().map(|(_, reply)| reply);
        replies.filter(|reply| reply.id == id).collect()
    }

    /// Submits a command to a store, drains the queue, and returns the single reply.
    pub fn call(&mut self, n: u64, command: Command) -> Reply {
        let id = self.submit(n, command);
        self.settle();
        let responses = self.replies_to(id);
        assert_eq!(responses.len(), 1, "{responses:?}");
        responses[0].clone()
    }

    pub fn disk_images(&self) -> Vec<(StoreId, DiskImage)> {
        let images = self.nodes.iter();
        images.map(|node| (node.id, node.disk.image())).collect()
    }

    /// Builds the first heartbeat from the leader of R1 to `to`, which makes the receiving store
    /// create that peer.
    pub fn first_heartbeat(&mut self, to: PeerMeta) -> StoreMessage {
        let leader = self.wait_for_leader_of(R1);
        let region = self.region_on(leader, R1);
        let body = MessageBody::Heartbeat { commit: LogIndex::ZERO, round: 0 };
        let term = self.node(leader).view().hard_state.term.get();
        StoreMessage {
            epoch: region.epoch,
            range: Some((region.start, region.end)),
            to,
            ..Self::store_message(leader, to.id.get(), term, body)
        }
    }

    pub fn store_message(from: u64, to: u64, term: u64, body: MessageBody) -> StoreMessage {
        StoreMessage {
            region: R1,
            epoch: region(1).epoch,
            from: peer(from),
            to: peer(to),
            range: None,
            body: PeerMessage::Raft(Message {
                from: PeerId::new(from),
                to: PeerId::new(to),
                term: types::raft::Term::new(term),
                body,
            }),
        }
    }
}

/// Unwraps the Raft message in a store message.
pub fn unwrap_raft(message: &StoreMessage) -> &Message {
    message.body.raft().expect("expected a Raft message")
}

/// Like `unwrap_raft`, but returns a mutable reference.
pub fn unwrap_raft_mut(message: &mut StoreMessage) -> &mut Message {
    match &mut message.body {
        PeerMessage::Raft(inner) => inner,
        other => panic!("{other:?}"),
    }
}

/// Edits the row at `key` and recomputes its checksum.
pub fn edit_row(image: &mut DiskImage, key: &RowKey, change: impl FnOnce(&mut Content)) {
    let row = image.rows.iter_mut().find(|row| row.key == *key);
    let row = row.expect("row should exist");
    let mut content = rows::decode(row).expect("row should decode");
    change(&mut content);
    *row = rows::encode(key.clone(), &content);
}

/// Edits the Raft state of the first region.
pub fn edit_raft_state(image: &mut DiskImage, change: impl FnOnce(&mut RaftState)) {
    edit_row(image, &RowKey::RaftState { region: R1 }, |content| match content {
        Content::RaftState(state) => change(state),
        other => panic!("{other:?}"),
    });
}

/// Edits the apply state of the first region.
pub fn edit_apply_state(image: &mut DiskImage, change: impl FnOnce(&mut ApplyState)) {
    edit_row(image, &RowKey::ApplyState { region: R1 }, |content| match content {
        Content::ApplyState(state) => change(state),
        other => panic!("{other:?}"),
    });
}

//! A host for raw Raft groups, with membership changes, snapshots, leadership transfer and reads,
//! but no regions. It tests Raft in isolation and shows that the simulator does not depend on
//! stores.
//!
//! The state machine is an in-memory map. Only persisted entries are applied. The map is
//! periodically written as one row, together with the membership at its applied index.

mod admin;
mod apply;
mod disk;
mod read;
mod setup;
mod snapshot;
mod state;
pub mod trial;

use std::{
    collections::{BTreeMap, VecDeque},
    sync::Arc,
};

use bytes::Bytes;
use raft::{Instrumented, ProposeError, RawNode, Ready, StepError};
use serde::Serialize;
use types::{
    admin::{AdminReply, AdminState},
    codec,
    disk::DiskImage,
    event::EventId,
    id::{Cycle, PeerId},
    io::{BootConfig, Envelope, Input, Output, Stop},
    raft::{Entry, EntryBrief, HardState, LogIndex, Message, ReadId, Role, Term},
    store::{
        ColumnFamily, Command, PeerMessage, PeerMeta, Region, Reply, ReplyError, Request,
        RequestId, StoreMessage,
    },
    time::StoreTime,
    view::{Fact, FactBody},
};

use cluster::{Node, rng::Rng};
use disk::{Batch, LogStart};
use read::PendingRead;
use state::State;

pub use setup::{GroupSetup, HostOptions};

/// One peer of a raw group.
#[derive(Debug, Clone, Serialize)]
pub struct GroupNode {
    own: PeerMeta,
    region: Region,
    raft: RawNode<Instrumented>,
    host_options: HostOptions,
    rng: Rng,
    tick_us: u64,
    election_ticks: u64,
    ticks: u64,
    state: State,
    /// Entries to apply, in order.
    queue: VecDeque<Entry>,
    /// Proposals waiting to be applied, with the term in which each was proposed.
    waiting: BTreeMap<LogIndex, (Term, RequestId)>,
    reads: BTreeMap<ReadId, PendingRead>,
    /// The next read ID. The upper 32 bits hold the incarnation, so IDs are unique across restarts.
    next_read: u64,
    /// For each follower with an unacknowledged snapshot, the tick at which it was sent.
    snapshots_sent: BTreeMap<PeerId, u64>,
    /// The most recent hard state received in a `Ready`.
    hard_state: HardState,
    /// The position at which the persisted log will start once the state machine is next written to
    /// disk.
    log_start: LogStart,
    written: Cycle,
    open_batch: Option<Batch>,
    next_batch: Batch,
    /// The error from the first received message that no correct peer would send.
    illegal_message: Option<String>,
}

impl Node for GroupNode {
    type Setup = GroupSetup;

    fn boot(
        config: &BootConfig,
        setup: &Self::Setup,
        image: &DiskImage,
        now: StoreTime,
        event: EventId,
        output: &mut Output,
    ) -> Result<Self, Stop> {
        output.clear();
        let region = config.first_region.clone();
        let inconsistent = |reason: String| Stop::InconsistentDisk { region: region.id, reason };
        let peer = region
            .peer_on(config.store)
            .ok_or_else(|| inconsistent(format!("{} has no peer", config.store)))?;
        let (initial_hard_state, initial_state) = setup.initial_state(config, peer.id);
        let found = disk::load(image, initial_hard_state, initial_state)?;
        let restored = found.restored;
        let started = FactBody::Started {
            incarnation: config.incarnation,
            region: Box::new(region.clone()),
            peer: peer.id,
            hard_state: restored.hard_state,
            truncated: restored.truncated,
            entries: restored.entries.iter().map(EntryBrief::from).collect(),
            applied: restored.applied,
        };
        let hard_state = restored.hard_state;
        let log_start = LogStart { truncated: restored.truncated, hash: restored.truncated_hash };
        let raft_config = setup.raft_config(config, peer.id, now);
        let raft = RawNode::with_instrumentation(raft_config, restored, setup.instrumentation())
            .map_err(|error| inconsistent(error.to_string()))?;
        let mut node = Self {
            own: peer,
            region,
            raft,
            host_options: setup.host_options,
            rng: Rng::new(&("group", config.seed)),
            tick_us: config.options.tick_us,
            election_ticks: u64::from(config.options.election_ticks),
            ticks: now.get() / config.options.tick_us,
            state: found.state,
            queue: VecDeque::new(),
            waiting: BTreeMap::new(),
            reads: BTreeMap::new(),
            next_read: config.incarnation.get() << 32,
            snapshots_sent: BTreeMap::new(),
            hard_state,
            log_start,
            written: found.written,
            open_batch: None,
            next_batch: Batch::default(),
            illegal_message: None,
        };
        node.report_fact(event, started, output);
        node.process_ready(event, output);
        Ok(node)
    }

    fn handle(&mut self, envelope: &Envelope, output: &mut Output) {
        output.clear();
        self.raft.set_clock(envelope.now.get());
        self.advance_ticks(envelope.now, output);
        let mut cause = EventId::default();
        for delivered in &envelope.inputs {
            cause = delivered.event;
            match &delivered.input {
                Input::Wake => {}
                Input::Message(message) => {
                    if let PeerMessage::Raft(message) = &message.body {
                        self.step(message.clone());
                    }
                }
                Input::Request(request) => self.handle_request(request, output),
                Input::Durable(cycle) => self.on_write_persisted(*cycle, cause, output),
                Input::Admin(request) => {
                    self.handle_admin(&request.command);
                    // A raw group only passes a command to Raft, and does not follow it up.
                    let reply = AdminReply { request: cause, state: AdminState::Done };
                    output.admin_replies.push(reply);
                }
                // A raw group cannot switch its Raft rules at runtime.
                Input::Rules(_) => {}
                // A raw group has no scheduler, and its settings are fixed.
                Input::Options(_)
                | Input::FromScheduler(_)
                | Input::ToScheduler { .. }
                | Input::FindRoute(_)
                | Input::Operator(_)
                | Input::SchedulerOptions(_) => {}
            }
        }
        self.process_ready(cause, output);
    }

    fn state_hash(&self) -> u64 {
        codec::hash_of(self)
    }
}

impl GroupNode {
    #[must_use]
    pub const fn raft(&self) -> &RawNode<Instrumented> {
        &self.raft
    }

    #[must_use]
    pub const fn data(&self) -> &BTreeMap<(ColumnFamily, Bytes), Bytes> {
        &self.state.data
    }

    /// Returns the error from the first received message that no correct peer would send.
    #[must_use]
    pub fn illegal_message(&self) -> Option<&str> {
        self.illegal_message.as_deref()
    }

    fn report_fact(&self, cause: EventId, body: FactBody, output: &mut Output) {
        output.facts.push(Fact { cause, waited_for: None, region: self.region.id, body });
    }

    /// Advances Raft by the ticks that have elapsed since the previous call. A removed leader is
    /// not ticked: it still responds but sends no heartbeats, so the others can elect a new leader.
    /// TinyKV would destroy such a peer.
    fn advance_ticks(&mut self, now: StoreTime, output: &mut Output) {
        let ticks = now.get() / self.tick_us;
        let elapsed = ticks.saturating_sub(self.ticks);
        self.ticks = self.ticks.max(ticks);
        if elapsed == 0 {
            return;
        }
        if !self.is_removed_leader() {
            self.raft.advance_ticks(u32::try_from(elapsed).unwrap_or(u32::MAX));
        }
        self.retry_reads(output);
        self.expire_snapshots();
    }

    fn is_removed_leader(&self) -> bool {
        self.raft.role() == Role::Leader && !self.raft.conf_state().contains(self.own.id)
    }

    /// Passes a message to Raft, and drops it if Raft rejects it. The first rejection that
    /// indicates a faulty sender is saved in `illegal_message`.
    fn step(&mut self, message: Message) {
        let Err(error) = self.raft.step(message) else {
            return;
        };
        match error {
            StepError::UnknownPeer { .. } | StepError::NotInSnapshot { .. } => {}
            _ if self.illegal_message.is_some() => {}
            error => self.illegal_message = Some(error.to_string()),
        }
    }

    fn handle_request(&mut self, request: &Request, output: &mut Output) {
        let is_current_epoch = request.epoch.version == self.region.epoch.version;
        if !is_current_epoch && self.raft.role() != Role::Leader {
            self.reply_not_leader(request.id, self.raft.leader(), output);
        } else if !is_current_epoch {
            let error = ReplyError::EpochNotMatch { current: vec![self.region.clone()] };
            output.replies.push(Reply { id: request.id, result: Err(error) });
        } else if self.host_options.reads_by_index && matches!(request.command, Command::Get { .. })
        {
            self.start_read(request, output);
        } else {
            self.propose(request, output);
        }
    }

    fn propose(&mut self, request: &Request, output: &mut Output) {
        let leader = match self.raft.propose(Bytes::from(codec::encode(request))) {
            Ok(at) => {
                self.waiting.insert(at.index, (at.term, request.id));
                return;
            }
            Err(ProposeError::NotLeader { leader }) => leader,
            Err(ProposeError::Transferring { to }) => Some(to),
            Err(_) => None,
        };
        self.reply_not_leader(request.id, leader, output);
    }

    fn reply_not_leader(&self, id: RequestId, leader: Option<PeerId>, output: &mut Output) {
        let error = ReplyError::NotLeader {
            region: self.region.id,
            leader: leader.and_then(|id| self.region.peer(id)),
        };
        output.replies.push(Reply { id, result: Err(error) });
    }

    fn on_write_persisted(&mut self, cycle: Cycle, cause: EventId, output: &mut Output) {
        assert_eq!(cycle, self.written, "{}: unexpected write cycle", self.own.store);
        let mut batch = self.open_batch.take().expect("no write in flight");
        let installed = batch.snapshot.take();
        let flushes = batch.flushes;
        self.finish_batch(batch, output);
        if let Some(state) = installed {
            self.install_snapshot(state, cause, output);
        }
        if let Some(to) = flushes {
            self.report_fact(cause, FactBody::Flushed { to }, output);
        }
    }

    /// Notifies Raft that `batch` is persisted, and sends the messages that waited for it. If the
    /// term changed within the batch, votes and acknowledgments from the earlier term were never
    /// persisted and are dropped.
    fn finish_batch(&mut self, batch: Batch, output: &mut Output) {
        if batch.ready > 0 {
            self.raft.persisted(batch.ready);
        }
        for message in batch.messages_after {
            if message.term >= batch.hard_state.term {
                self.send_message(message, output);
            }
        }
    }

    fn send_message(&self, message: Message, output: &mut Output) {
        if let Some(from) = self.region.peer(message.from)
            && let Some(to) = self.region.peer(message.to)
        {
            output.messages.push(StoreMessage {
                region: self.region.id,
                epoch: self.region.epoch,
                from,
                to,
                range: None,
                body: PeerMessage::Raft(message),
            });
        }
    }

    /// Drains Raft's pending work: sends messages, applies entries, and starts a write if none is
    /// in flight.
    ///
    /// Entries are applied only when no `Ready` is left, because a snapshot in a `Ready` discards
    /// the queued entries and Raft already uses that snapshot's configuration.
    fn process_ready(&mut self, cause: EventId, output: &mut Output) {
        let mut budget = self.host_options.apply_at_once.unwrap_or(u64::MAX);
        loop {
            if let Some(ready) = self.raft.ready() {
                self.handle_ready(ready, cause, output);
                continue;
            }
            if self.apply_queued_entries(&mut budget, cause, output) {
                continue;
            }
            if self.open_batch.is_some() || !self.start_batch(output) {
                break;
            }
        }
        self.serve_reads(output);
        output.wake_at = self.next_wake_time();
    }

    fn handle_ready(&mut self, ready: Ready, cause: EventId, output: &mut Output) {
        self.next_batch.is_needed |= ready.must_persist();
        self.next_batch.ready = ready.number;
        for raft in ready.facts {
            self.report_fact(cause, FactBody::Raft(raft), output);
        }
        self.hard_state = ready.hard_state.unwrap_or(self.hard_state);
        if let Some(snapshot) = ready.snapshot {
            self.receive_snapshot(&snapshot);
        }
        if let Some(first) = ready.entries.first() {
            self.next_batch.entries.retain(|entry| entry.index < first.index);
            self.next_batch.entries.extend(ready.entries);
        }
        self.next_batch.messages_after.extend(ready.messages_after_persist);
        for message in ready.messages {
            self.send_message(message, output);
        }
        self.queue.extend(ready.committed);
        self.record_read_indexes(&ready.reads);
        self.provide_snapshots(&ready.snapshots_wanted);
    }

    /// Starts writing the next batch, or completes it immediately if it has nothing to persist.
    /// Returns whether there was a batch.
    fn start_batch(&mut self, output: &mut Output) -> bool {
        if self.next_batch.ready == 0 && !self.next_batch.is_needed {
            return false;
        }
        let mut batch = std::mem::take(&mut self.next_batch);
        if batch.is_needed {
            self.maybe_flush_state_machine(&mut batch);
            output.write = Some(Arc::new(self.build_write(&mut batch)));
            self.open_batch = Some(batch);
        } else {
            batch.hard_state = self.hard_state;
            self.finish_batch(batch, output);
        }
        true
    }

    /// Returns the time at which this peer must next run, unless an input arrives earlier.
    fn next_wake_time(&self) -> Option<StoreTime> {
        let timer = (!self.is_removed_leader())
            .then(|| self.ticks + u64::from(self.raft.ticks_to_deadline()));
        let backlog = (!self.queue.is_empty()).then(|| self.ticks + 1);
        let others =
            [timer, backlog, self.next_read_retry_tick(), self.next_snapshot_expiry_tick()];
        let next = others.into_iter().flatten().min()?;
        Some(StoreTime::new(next.max(self.ticks + 1) * self.tick_us))
    }
}

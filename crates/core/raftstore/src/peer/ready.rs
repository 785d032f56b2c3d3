//! Processes Readys and holds back messages until their writes are durable.

use raft::Ready;
use types::{
    disk::RowOp,
    event::EventId,
    io::Stop,
    raft::{Entry, LogIndex, Message, MessageBody, MessageKind, Role},
    store::{PeerMessage, StoreMessage},
    time::StoreTime,
    view::{FactBody, ReadyReport},
};

use super::{ElectionTimer, Peer, PeerContext};
use crate::Bug;

impl Peer {
    /// Processes all pending Readys, unless the peer is blocked on a barrier.
    ///
    /// # Errors
    ///
    /// Fails if a committed entry cannot be applied.
    pub(crate) fn process_readys(&mut self, ctx: &mut PeerContext<'_>) -> Result<(), Stop> {
        let mut ready = self.spare_ready.take().unwrap_or_default();
        self.observe_members(ctx.ticks);
        self.request_replica_read_indexes(ctx);
        while !self.is_blocked && self.raft.ready_into(&mut ready) {
            self.handle_ready(&mut ready, ctx)?;
        }
        if !self.is_blocked {
            self.serve_reads(ctx);
            self.run_periodic_tasks(ctx);
            self.provide_snapshots(ctx);
            self.fetch_next_chunk(ctx);
            self.maybe_request_hibernation(ctx);
        }
        // The periodic tasks can produce more Readys, for example by proposing a compaction.
        while !self.is_blocked && self.raft.ready_into(&mut ready) {
            self.handle_ready(&mut ready, ctx)?;
        }
        self.spare_ready = Some(ready);
        self.serve_replica_reads(ctx);
        if self.is_blocked {
            // Raft keeps running while the peer is blocked, but its next Ready is deferred. Emit
            // its trace facts now, before they become stale.
            self.report_raft_facts(ctx);
        }
        self.report_election_timer(ctx);
        Ok(())
    }

    /// Processes one Ready, leaving it empty so that its allocations can be reused.
    fn handle_ready(&mut self, ready: &mut Ready, ctx: &mut PeerContext<'_>) -> Result<(), Stop> {
        for fact in ready.facts.drain(..) {
            ctx.push_fact(self.region.id, FactBody::Raft(fact));
        }
        if ctx.reports_readys {
            ctx.push_fact(self.region.id, FactBody::Ready(Box::new(report_ready(ready))));
        }
        match &mut self.in_flight {
            Some(in_flight) if in_flight.creates => {
                in_flight.messages.append(&mut ready.messages);
            }
            _ => self.send_messages(&mut ready.messages, ctx),
        }
        if let Some(snapshot) = ready.snapshot.take() {
            self.start_install(&snapshot, ctx)?;
        }
        let number = ready.number;
        let must_persist = ready.must_persist();
        let held = &mut ready.messages_after_persist;
        if must_persist {
            self.storage.add_ready(
                number,
                ready.hard_state,
                std::mem::take(&mut ready.entries).to_vec(),
                held,
                ctx.cause,
            );
        } else {
            assert!(
                ready.entries.is_empty(),
                "{}: Ready {number} has {} entries but needs no write",
                self.region.id,
                ready.entries.len()
            );
            if let Some(hard_state) = ready.hard_state {
                let stored = self.storage.hard_state();
                assert!(
                    hard_state.term == stored.term && hard_state.vote == stored.vote,
                    "{}: Ready {number} changes {stored:?} to {hard_state:?} without a write",
                    self.region.id
                );
                self.storage.set_commit(hard_state);
            }
            if !self.storage.hold_messages(number, held) {
                self.send_after_in_flight_write(number, held, ctx);
            }
        }
        self.on_reads_confirmed(ready.reads.drain(..));
        self.queue_snapshot_requests(ready.snapshots_wanted.drain(..));
        self.apply_committed_entries(&std::mem::take(&mut ready.committed), ctx)
    }

    /// Returns the peer's row operations for the next write. If `flush` is set, they include the
    /// applied data that is not yet on disk.
    pub(crate) fn prepare_write(&mut self, flush: bool, event: EventId) -> Vec<RowOp> {
        let is_behind = self.applied > self.storage.apply_state().applied;
        let has_changes = is_behind || self.storage.has_unflushed_compaction();
        let should_flush = flush && !self.is_blocked && has_changes;
        let flush = should_flush.then(|| (self.applied, self.take_dirty_rows()));
        let Some((ops, in_flight)) = self.storage.build_write(flush, event) else {
            return Vec::new();
        };
        assert!(self.in_flight.is_none(), "{}: a write is already in flight", self.region.id);
        self.in_flight = Some(in_flight);
        ops
    }

    /// Handles completion of the in-flight write and sends the messages held back for it.
    ///
    /// # Errors
    ///
    /// See [`Peer::process_readys`].
    pub(crate) fn on_durable(&mut self, ctx: &mut PeerContext<'_>) -> Result<(), Stop> {
        let Some(mut in_flight) = self.in_flight.take() else {
            return Ok(());
        };
        ctx.cause = in_flight.cause;
        assert!(
            self.is_blocked || !in_flight.is_barrier,
            "{}: the peer continued to {} before its barrier was durable",
            self.region.id,
            self.applied
        );
        if in_flight.number > 0 {
            self.raft.persisted(in_flight.number);
        }
        self.send_messages(&mut in_flight.messages, ctx);
        if let Some(to) = in_flight.flushes.filter(|to| *to > self.flushed) {
            self.flushed = to;
            ctx.push_fact(self.region.id, FactBody::Flushed { to });
        }
        if in_flight.is_barrier && !self.install_next_batch(ctx) {
            self.is_blocked = false;
            self.finish_install(ctx);
            self.apply_queued_entries(ctx)?;
        }
        self.process_readys(ctx)
    }

    /// Sets Raft's clock to `now_us` and, unless the peer is hibernating, ticks Raft up to `ticks`.
    pub(crate) fn advance_clock(&mut self, ticks: u64, now_us: u64) {
        self.raft.set_clock(now_us);
        let elapsed = ticks.saturating_sub(self.ticked);
        self.ticked = self.ticked.max(ticks);
        if elapsed > 0 && !self.is_hibernating() {
            self.raft.advance_ticks(u32::try_from(elapsed).unwrap_or(u32::MAX));
        }
    }

    /// Sends the messages of a Ready that writes nothing. The messages are held back only if the
    /// in-flight write contains earlier Readys or creates the peer.
    fn send_after_in_flight_write(
        &mut self,
        number: u64,
        held: &mut Vec<Message>,
        ctx: &mut PeerContext<'_>,
    ) {
        match &mut self.in_flight {
            Some(in_flight) if in_flight.creates || in_flight.number > 0 => {
                in_flight.number = number;
                in_flight.messages.append(held);
            }
            _ => {
                self.raft.persisted(number);
                self.send_messages(held, ctx);
            }
        }
    }

    fn send_messages(&self, messages: &mut Vec<Message>, ctx: &mut PeerContext<'_>) {
        for message in messages.drain(..) {
            if self.rules.injects(Bug::VoteRequestsNotSent)
                && message.body.kind() == MessageKind::RequestVote
            {
                continue;
            }
            let Some(to) = self.find_peer(message.to) else {
                continue;
            };
            let creates = self.is_initialized()
                && can_create_peer(&message.body)
                && !self.is_append_for_existing_peer(&message, ctx);
            let range = creates.then(|| (self.region.start.clone(), self.region.end.clone()));
            ctx.output.messages.push(StoreMessage {
                range,
                ..self.build_message_to(to, PeerMessage::Raft(message))
            });
        }
    }

    /// Whether `message` is an append that must not create its target peer. The only appends that
    /// may create one are those that serve as heartbeats (`heartbeat_as_append`) to a follower with
    /// no known match index.
    fn is_append_for_existing_peer(&self, message: &Message, ctx: &PeerContext<'_>) -> bool {
        let is_matched = || {
            self.raft
                .progress()
                .find(|follower| follower.id() == message.to)
                .is_none_or(|follower| follower.matched() > LogIndex::ZERO)
        };
        let is_append = matches!(message.body, MessageBody::Append { .. });
        is_append && (!ctx.options.dialect.heartbeat_as_append || is_matched())
    }

    fn report_election_timer(&mut self, ctx: &mut PeerContext<'_>) {
        let timer = self.raft.timer();
        let is_running = !self.is_hibernating() && self.raft.role() != Role::Leader;
        let current = is_running.then(|| ElectionTimer {
            started: ctx.ticks.saturating_sub(u64::from(timer.elapsed())),
            timeout_ticks: timer.timeout(),
        });
        if self.timer == Some(current) {
            return;
        }
        self.timer = Some(current);
        let body = match current {
            None => FactBody::TimerStopped,
            Some(ElectionTimer { started, timeout_ticks }) => FactBody::TimerReset {
                started: ctx.clock.time_of_tick(started),
                deadline: ctx.clock.time_of_tick(started + u64::from(timeout_ticks)),
            },
        };
        ctx.push_fact(self.region.id, body);
    }

    pub(super) fn take_dirty_rows(&mut self) -> Vec<RowOp> {
        let mut ops = self.data.flush();
        ops.extend(self.sessions.flush(self.region.id));
        ops
    }

    /// Whether the peer has Raft state, applied data or a compaction that still needs a disk write.
    pub(crate) fn has_unwritten_changes(&self) -> bool {
        let is_behind = self.applied > self.storage.apply_state().applied;
        let has_rows = self.storage.needs_urgent_write() || self.storage.has_queued_rows();
        has_rows || is_behind || self.storage.has_unflushed_compaction()
    }

    /// Whether the in-flight write includes rows from this peer.
    pub(crate) fn has_in_flight_write(&self) -> bool {
        self.in_flight.is_some()
    }

    /// The number of ticks until the peer's next timer fires.
    pub(crate) fn ticks_to_deadline(&self, election_ticks: u32) -> u64 {
        let raft = u64::from(self.raft.ticks_to_deadline());
        let fetch = self.ticks_to_chunk_retry(u64::from(election_ticks));
        let read =
            self.replica_reads.next_retry_tick().map(|tick| tick.saturating_sub(self.ticked));
        [fetch, read].into_iter().flatten().fold(raft, u64::min)
    }

    /// When the next snapshot generation step is due. `None` if there is none or the peer is
    /// blocked.
    pub(crate) fn generation_step_deadline(&self) -> Option<StoreTime> {
        self.sending.generation_step_deadline().filter(|_| !self.is_blocked)
    }
}

fn report_ready(ready: &Ready) -> ReadyReport {
    let kinds = |messages: &[Message]| messages.iter().map(|message| message.body.kind()).collect();
    ReadyReport {
        hard_state: ready.hard_state,
        entries: ready.entries.iter().map(Entry::position).collect(),
        snapshot: ready.snapshot.as_ref().map(|snapshot| snapshot.last),
        committed: ready.committed.iter().map(Entry::position).collect(),
        messages: kinds(&ready.messages),
        messages_after_persist: kinds(&ready.messages_after_persist),
    }
}

/// Whether a message may create its target peer (TinyKV's `IsInitialMsg`): a vote request, or a
/// heartbeat to a follower with no known match index. Only the sender knows whether an append
/// serves as such a heartbeat, so it marks those appends by attaching the region's range.
pub(crate) const fn can_create_peer(body: &MessageBody) -> bool {
    match body {
        MessageBody::PreVote { .. }
        | MessageBody::RequestVote { .. }
        | MessageBody::Append { .. } => true,
        MessageBody::Heartbeat { commit, .. } => commit.get() == 0,
        _ => false,
    }
}

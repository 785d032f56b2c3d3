//! Runs rounds. A round dequeues all events that are due at one instant, delivers the resulting
//! inputs to the stores, and applies their outputs.

use frames::{LossReason, PendingIo};
use types::{
    admin::AdminId,
    event::EventId,
    id::{StoreId, WriteSeq},
    io::{Delivered, Envelope, Input, Output},
    scheduler::{OperatorRequest, ToScheduler},
    sorted::SortedMap,
    store::Request,
    time::VirtualTime,
    view::CrashMoment,
};

use super::{Conductor, OpenRound, PendingOutput, admin::Turn, expect_slot};
use crate::{
    fingerprint,
    queue::{Event, Flight, Key},
    recording::ExternalInput,
    round::{Delivery, Next, Round, StoreRequest},
    slot::{Load, ProcessState, Slot},
};

/// The request being assembled for one store in the next round.
enum PendingRequest {
    Boot(EventId),
    Inputs(Vec<Delivered>),
}

type PendingRequests = SortedMap<StoreId, PendingRequest>;

impl Conductor {
    /// Returns the host's next step, considering only events due at or before `until`.
    pub fn next(&mut self, until: VirtualTime) -> Next {
        if self.round.is_some() {
            return Next::Held(self.pending_outputs());
        }
        match self.queue.first() {
            Some((key, _)) if key.due <= until => {
                let last = self.queue.last_key_due_by(key.due).unwrap_or(key);
                self.process_events(last)
            }
            first => {
                let next_at = first.map(|(key, _)| key.due);
                self.now = self.now.max(until);
                Next::Idle { next_at }
            }
        }
    }

    /// Processes exactly one event, advancing the clock to its time. The call is recorded, because
    /// a store may respond differently to one event than to a batch.
    pub fn step_one(&mut self) -> Next {
        if self.round.is_some() {
            return Next::Held(self.pending_outputs());
        }
        let Some((key, _)) = self.queue.first() else {
            return Next::Idle { next_at: None };
        };
        let blockers = self.blocking_io_up_to(key);
        if blockers.is_empty() {
            self.record_input(ExternalInput::Step);
        }
        self.process_events(key)
    }

    /// Whether the cluster is idle: only store messages and timers are scheduled, no client is
    /// waiting, no replica is being replaced, and no stop event is set.
    #[must_use]
    pub fn is_idle(&self) -> bool {
        let is_routine = |event: &Event| {
            matches!(
                event,
                Event::Wake { .. }
                    | Event::Message(_)
                    | Event::ToScheduler { .. }
                    | Event::FromScheduler { .. }
            )
        };
        // The scheduler replaces the replicas of a store that is down for a long time.
        let repairs = self.settings.repair && !self.slots.values().all(Slot::is_alive);
        !repairs && !self.projection.has_stop_event() && self.queue.events().all(is_routine)
    }

    #[must_use]
    pub const fn is_round_open(&self) -> bool {
        self.round.is_some()
    }

    /// The store outputs that the open round is still waiting for.
    #[must_use]
    pub fn pending_outputs(&self) -> Vec<PendingIo> {
        self.round
            .iter()
            .flat_map(|round| round.pending.iter())
            .filter(|(_, pending)| pending.output.is_none())
            .map(|(store, _)| PendingIo::Output { store: *store })
            .collect()
    }

    /// Processes the events up to `last`, which are all due at the same instant. If any of them
    /// needs a disk load or write that the host has not finished, processes none and returns
    /// [`Next::Held`].
    fn process_events(&mut self, last: Key) -> Next {
        let blockers = self.blocking_io_up_to(last);
        self.now = self.now.max(last.due);
        if !blockers.is_empty() {
            return Next::Held(blockers);
        }
        self.last_change = self.now;
        let mut pending_requests = PendingRequests::default();
        // An event can cancel a later one in this round; for example, stopping a store cancels its
        // timer. Newly scheduled events sort after `last`.
        while let Some((key, event)) = self.queue.pop_up_to(last) {
            self.event = self.event.next();
            let name = (self.event, key.due, event.name());
            self.run_hash = fingerprint::chain(self.run_hash, &name);
            self.handle_event(event, &mut pending_requests);
        }
        let deliveries = self.open_round(pending_requests);
        Next::Round(Round { deliveries })
    }

    /// The disk loads and writes that the host must finish before the events up to `last` can run.
    fn blocking_io_up_to(&self, last: Key) -> Vec<PendingIo> {
        self.queue.events_up_to(last).filter_map(|event| self.blocking_io_for(event)).collect()
    }

    fn blocking_io_for(&self, event: &Event) -> Option<PendingIo> {
        match *event {
            Event::Boot { store } => match self.slots[&store].state {
                ProcessState::Starting(Load::Due { loaded: false, .. }) => {
                    Some(PendingIo::Load { store })
                }
                _ => None,
            },
            Event::Durable { store, seq } => {
                let missing = !self.completed_writes.contains(&(store, seq));
                missing.then_some(PendingIo::Disk { store, seq })
            }
            _ => None,
        }
    }

    fn handle_event(&mut self, event: Event, pending_requests: &mut PendingRequests) {
        match event {
            Event::Boot { store } if self.is_compacting() => self.postpone_boot(store),
            Event::Boot { store } => self.boot_store(store, pending_requests),
            Event::Wake { store } => {
                self.slot_mut(store).timer = None;
                self.deliver_input(store, Input::Wake, pending_requests);
            }
            Event::Message(flight) => self.deliver_message(*flight, pending_requests),
            Event::Durable { store, seq } => self.finish_write(store, seq, pending_requests),
            Event::LateOutput { store, output } => {
                self.merge_late_output(store, output, pending_requests);
            }
            Event::Request { request, .. } if self.try_drop_client_message(request.id, false) => {}
            Event::Request { store, request } => {
                self.deliver_request(store, *request, pending_requests);
            }
            Event::Reply { .. }
            | Event::Refused { .. }
            | Event::Route { .. }
            | Event::Retry { .. }
            | Event::Deadline { .. }
            | Event::NextOperation { .. } => self.handle_client_event(event),
            Event::Options { store } => self.send_options(store, pending_requests),
            Event::Resumed { store } => {
                let waiting = self.end_pause(store);
                if !waiting.is_empty() {
                    pending_requests.insert(store, PendingRequest::Inputs(waiting));
                }
            }
            Event::Admin { id, .. } | Event::Operator { id: Some(id), .. } => {
                self.deliver_admin_request(id, event, pending_requests);
            }
            Event::ToScheduler { .. }
            | Event::FromScheduler { .. }
            | Event::FindRoute { .. }
            | Event::Operator { .. } => self.handle_scheduler_event(event, pending_requests),
            // Skip a store that is down. It receives the injected bug in its boot configuration
            // when it restarts.
            Event::Rules { store } => {
                if self.is_up(store) {
                    let rules = self.slots[&store].rules.clone();
                    self.deliver_input(store, Input::Rules(rules), pending_requests);
                }
            }
        }
    }

    fn deliver_admin_request(
        &mut self,
        id: AdminId,
        event: Event,
        pending_requests: &mut PendingRequests,
    ) {
        let turn = if self.waits_for_write(id) { Turn::Wait } else { self.admit_request(id) };
        match (turn, event) {
            (Turn::Refuse(_), _) => {}
            (Turn::Deliver(store), Event::Admin { request, .. }) => {
                self.deliver_input(store, Input::Admin(*request), pending_requests);
            }
            (Turn::Deliver(_), event) => self.handle_scheduler_event(event, pending_requests),
            (Turn::Wait, event) => {
                self.postpone(event);
            }
            (Turn::Replace(region), event) => {
                let stop = Input::Operator(OperatorRequest::Stop { region });
                self.deliver_input(StoreId::SCHEDULER, stop, pending_requests);
                self.postpone(event);
            }
        }
    }

    /// Delivers a client's request, or refuses the connection if the store is down.
    fn deliver_request(
        &mut self,
        store: StoreId,
        request: Request,
        pending_requests: &mut PendingRequests,
    ) {
        if !self.is_up(store) {
            self.schedule_with_client_latency(Event::Refused { store, request: request.id });
            return;
        }
        self.counter.on_request(&request);
        self.notify_monitor(|invariant_monitor, moment| {
            invariant_monitor.on_request(moment, store, &request);
        });
        self.deliver_input(store, Input::Request(request), pending_requests);
    }

    /// Notifies a store that its write is durable, unless a planned crash triggers first.
    fn finish_write(
        &mut self,
        store: StoreId,
        seq: WriteSeq,
        pending_requests: &mut PendingRequests,
    ) {
        self.completed_writes.remove(&(store, seq));
        self.notify_monitor(|invariant_monitor, moment| {
            invariant_monitor.on_durable(moment, store, seq);
        });
        self.slot_mut(store).write = None;
        self.projection.on_durable(store, seq, self.now);
        self.review_write(store);
        if self.is_crash_due_after_write(store) {
            pending_requests.remove(&store);
            self.crash_as_planned(store);
        } else {
            self.deliver_input(store, Input::Durable(seq), pending_requests);
        }
    }

    /// Handles client replies and timers.
    fn handle_client_event(&mut self, event: Event) {
        let id = self.event;
        match event {
            Event::Reply { reply, .. } if self.try_drop_client_message(reply.id, true) => {}
            Event::Reply { from, reply } => {
                let client = reply.id.client;
                self.with_client(client, |client, ctx| client.on_reply(from, *reply, ctx));
            }
            Event::Refused { store, request } => {
                self.with_client(request.client, |client, ctx| {
                    client.on_connection_refused(store, request, ctx);
                });
            }
            Event::Retry { client, operation } => {
                self.with_client(client, |client, ctx| client.retry(operation, ctx));
            }
            Event::Deadline { client, operation } => {
                self.with_client(client, |client, ctx| client.on_deadline(operation, ctx));
            }
            Event::NextOperation { client } => {
                self.with_client(client, |client, ctx| client.start_next_operation(id, ctx));
            }
            Event::Route { reply } => {
                let client = reply.id.client;
                self.with_client(client, |client, ctx| client.on_route_reply(*reply, ctx));
            }
            other => unreachable!("not a client event: {other:?}"),
        }
    }

    /// Handles messages to and from the scheduler.
    fn handle_scheduler_event(&mut self, event: Event, pending_requests: &mut PendingRequests) {
        let scheduler = StoreId::SCHEDULER;
        match event {
            Event::ToScheduler { from, message } => {
                if self.try_reach_scheduler(from) {
                    if let ToScheduler::Region(heartbeat) = &*message {
                        self.projection.on_heartbeat_delivered(heartbeat);
                    }
                    let input = Input::ToScheduler { from, message: *message };
                    self.deliver_input(scheduler, input, pending_requests);
                }
            }
            Event::FromScheduler { to, message } => {
                if self.network.is_blocked(scheduler, to) {
                    self.counter.fault_counts.scheduler_unreached += 1;
                } else if self.is_up(to) {
                    self.deliver_input(to, Input::FromScheduler(*message), pending_requests);
                }
            }
            Event::FindRoute { request } => {
                if self.try_reach_scheduler(scheduler) {
                    self.deliver_input(scheduler, Input::FindRoute(*request), pending_requests);
                }
            }
            Event::Operator { request, .. } => {
                if self.try_reach_scheduler(scheduler) {
                    self.deliver_input(scheduler, Input::Operator(*request), pending_requests);
                }
            }
            other => unreachable!("not a scheduler event: {other:?}"),
        }
    }

    /// Returns whether a message from `from` can reach the scheduler, and counts the message as
    /// lost if not. As in TinyKV's tests, a partition does not separate stores from the scheduler.
    fn try_reach_scheduler(&mut self, from: StoreId) -> bool {
        let scheduler = StoreId::SCHEDULER;
        if self.network.is_blocked(from, scheduler) {
            self.counter.fault_counts.scheduler_unreached += 1;
            return false;
        }
        let is_up = self.is_up(scheduler);
        self.counter.fault_counts.scheduler_missed += u64::from(!is_up);
        is_up
    }

    /// Sends the current options to a running store. A store that is down receives them on restart.
    fn send_options(&mut self, store: StoreId, pending_requests: &mut PendingRequests) {
        if !self.is_up(store) {
            return;
        }
        let input = if store == StoreId::SCHEDULER {
            Input::SchedulerOptions(self.settings.scheduler_options())
        } else {
            Input::Options(self.settings.store_options())
        };
        self.deliver_input(store, input, pending_requests);
    }

    fn boot_store(&mut self, store: StoreId, pending_requests: &mut PendingRequests) {
        self.slot_mut(store).state = ProcessState::Starting(Load::Booting);
        pending_requests.insert(store, PendingRequest::Boot(self.event));
    }

    /// Delivers a message unless the link is cut or the receiver is down. A starting store counts
    /// as down until it has responded to its boot request.
    fn deliver_message(&mut self, flight: Flight, pending_requests: &mut PendingRequests) {
        let frame = flight.frame;
        if self.network.is_cut(frame.from, frame.to) {
            self.drop_message(frame, LossReason::Cut);
        } else if self.is_up(frame.to) {
            self.counter.on_arrived(&frame);
            self.deliveries.on_arrived(&frame, self.event);
            self.deliver_input(frame.to, Input::Message(flight.message), pending_requests);
            self.projection.on_arrived(frame, self.now);
        } else {
            self.drop_message(frame, LossReason::Down);
        }
    }

    /// Whether the store exists and is running.
    pub(super) fn is_up(&self, store: StoreId) -> bool {
        self.slots.get(&store).is_some_and(|slot| slot.state == ProcessState::Up)
    }

    /// Adds an input to those that the store receives in this round. If the store is paused or its
    /// last output is overdue, queues the input instead.
    fn deliver_input(
        &mut self,
        store: StoreId,
        input: Input,
        pending_requests: &mut PendingRequests,
    ) {
        let delivered = Delivered { event: self.event, input };
        let slot = self.slot_mut(store);
        if let Some(pause) = &mut slot.pause {
            pause.waiting.push(delivered);
            self.counter.fault_counts.paused += 1;
            return;
        }
        if let Some(late) = &mut slot.late {
            late.waiting.push(delivered);
            return;
        }
        match pending_requests
            .entry(store)
            .or_insert_with(|| PendingRequest::Inputs(self.buffers.take_inputs()))
        {
            PendingRequest::Inputs(inputs) => inputs.push(delivered),
            PendingRequest::Boot(_) => unreachable!("{store} received input before booting"),
        }
    }

    /// Applies a store's overdue output, and then delivers the inputs that were queued in the
    /// meantime.
    fn merge_late_output(
        &mut self,
        store: StoreId,
        output: Box<Output>,
        pending_requests: &mut PendingRequests,
    ) {
        let slot = self.slot_mut(store);
        let incarnation = slot.incarnation;
        let mut waiting = slot.late.take().map(|late| late.waiting).unwrap_or_default();
        if let Some(pause) = &mut slot.pause {
            waiting.append(&mut pause.waiting);
            pause.waiting = std::mem::take(&mut waiting);
        }
        self.apply_output(store, incarnation, self.event, output);
        if self.slots[&store].is_alive() && !waiting.is_empty() {
            pending_requests.insert(store, PendingRequest::Inputs(waiting));
        }
    }

    /// Starts a round. Returns `pending_requests` as deliveries for the host to send to the stores.
    fn open_round(&mut self, pending_requests: PendingRequests) -> Vec<Delivery> {
        let mut round = OpenRound::default();
        let mut deliveries = self.buffers.take_deliveries();
        for (store, pending_request) in pending_requests {
            let slot = self.slot_mut(store);
            // Decide whether a vote triggers a crash before the store runs, so that the host can
            // still discard the store's write.
            let moment = slot.planned_crash.map(|planned| planned.moment);
            slot.crashes_at_vote = moment == Some(CrashMoment::BeforeVote);
            let incarnation = slot.incarnation;
            let now = self.store_time(store);
            let (event, request) = match pending_request {
                PendingRequest::Boot(event) => {
                    let config = Box::new(self.boot_config(store, incarnation));
                    (event, StoreRequest::Boot { config, now, event })
                }
                PendingRequest::Inputs(inputs) => {
                    let last = inputs.last().expect("an envelope has an input");
                    (last.event, StoreRequest::Handle(Envelope { now, inputs }))
                }
            };
            let pending = PendingOutput { incarnation, event, output: None };
            round.pending.insert(store, pending);
            deliveries.push(Delivery { store, incarnation, request });
        }
        self.round = (!deliveries.is_empty()).then_some(round);
        deliveries
    }

    /// Accepts a store's output for the open round. The last output closes the round, and all
    /// outputs are then merged in store ID order. A late store's output is forwarded to
    /// [`Conductor::submit_late_output`].
    ///
    /// Returns `false` if no output was expected, for example after a crash.
    pub fn submit_output(&mut self, store: StoreId, output: impl Into<Box<Output>>) -> bool {
        let output = output.into();
        let pending = self.round.as_mut().and_then(|round| round.pending.get_mut(&store));
        match pending {
            Some(pending) if pending.output.is_none() => {
                pending.output = Some(output);
                self.close_round_if_complete();
                true
            }
            _ => self.submit_late_output(store, output),
        }
    }

    /// Closes the round if all outputs have arrived.
    pub(super) fn close_round_if_complete(&mut self) {
        let Some(round) = self
            .round
            .take_if(|round| round.pending.values().all(|pending| pending.output.is_some()))
        else {
            return;
        };
        for (store, pending) in round.pending {
            let output = pending.output.expect("all outputs arrived");
            self.apply_output(store, pending.incarnation, pending.event, output);
        }
        self.review_requests();
    }

    pub(super) fn slot_mut(&mut self, store: StoreId) -> &mut Slot {
        expect_slot(&mut self.slots, store)
    }
}

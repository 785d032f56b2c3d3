//! A cluster client, which locates leaders and sends operations to them.
//!
//! * Each attempt at an operation gets a new [`RequestId`]. Only one attempt is in flight at a
//!   time.
//! * Any [`ReplyError`] other than `Undetermined` or `SessionAhead` means that the attempt had no
//!   effect. The client retries at the hinted leader, or backs off and tries the next store. Errors
//!   caused by the command itself are final.
//! * If no reply arrives by the deadline, the result is unknown. The client does not retry, because
//!   the operation could take effect twice. A late reply still resolves it.
//! * The client asks all stores for the leader ([`search`]) before using a store that has not
//!   responded recently, and whenever its cached route keeps failing.
//! * With sessions (`Settings::sessions`), operations are numbered and run one at a time. Like the
//!   MIT 6.824 clerk, the client retries until it gets a reply, and the operation takes effect
//!   once. After the deadline, the next operation may start. Stores reject the old operation once
//!   they have applied a later one.
//! * If the deadline passes and no attempt can still take effect, the operation ends as *never
//!   sent*.
//! * A scan reads regions sequentially, each at a different time, like a TiKV raw scan.

mod attempts;
mod rejection;
mod replica_read;
mod routes;
mod search;

use std::ops::Bound::{Excluded, Unbounded};

use bytes::Bytes;
use frames::{MAX_FRAME_OPERATIONS, OperationFrame, OperationState};
use serde::Serialize;
use types::{
    event::EventId,
    id::{ClientId, OperationId, RegionId, StoreId},
    refusal::AttemptReply,
    scheduler::{RouteReply, RouteRequest},
    settings::Settings,
    sorted::SortedMap,
    store::{Command, CommandResult, Region, RegionEpoch, Reply, ReplyError, Request, RequestId},
    time::VirtualTime,
};

use self::{
    attempts::Attempts,
    rejection::Rejection,
    routes::Routes,
    search::{LeaderSearch, has_replied_recently, suggests_key_moved},
};
use crate::{
    network::sample_client_latency,
    queue::{Event, Key, Queue, after_ms},
    rng::Rng,
    slot::Slot,
    workload::{History, HistoryEvent, OperationGenerator},
};

/// The linear backoff increment between attempts, in milliseconds.
const BACKOFF_STEP_MS: u64 = 20;
/// The maximum backoff between attempts, in milliseconds.
const MAX_BACKOFF_MS: u64 = 200;
/// The number of rejections after which the client stops following hints and searches for the
/// leader.
const REJECTIONS_BEFORE_LEADER_SEARCH: u32 = 6;
/// How long a multi-region scan keeps retrying each region after the first, in milliseconds. The
/// value is TinyKV's request timeout.
const SCAN_REGION_TIMEOUT_MS: u64 = 5_000;

/// The parts of the conductor that a client uses.
pub(crate) struct ClientContext<'a> {
    pub(crate) now: VirtualTime,
    pub(crate) segment: u32,
    pub(crate) settings: &'a Settings,
    /// All stores and the scheduler. A client knows their addresses, but not their state.
    pub(crate) stores: &'a SortedMap<StoreId, Slot>,
    pub(crate) queue: &'a mut Queue,
    pub(crate) rng: &'a mut Rng,
    pub(crate) history: &'a mut History,
    /// The latency of an operation that was just acknowledged. Set only for the user's workload.
    pub(crate) latency_us: Option<u64>,
}

impl ClientContext<'_> {
    /// Combines the counter value `nth` with the segment number, so that the result is unique
    /// across reloads. Counters restart at 1 in each segment, because their last values may not
    /// have been saved if the browser tab crashed.
    fn unique_sequence_number(&self, nth: u64) -> u64 {
        (u64::from(self.segment) << 32) | nth
    }
}

#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct Client {
    id: ClientId,
    routes: Routes,
    /// When each store last replied. A store is removed when it refuses a connection or times out,
    /// and added back on its next reply.
    last_reply_at: SortedMap<StoreId, VirtualTime>,
    requests: u64,
    last_operation: u64,
    /// The last operation number that was saved before this segment. Higher numbers may have been
    /// used but not saved.
    earlier_operations: u64,
    operations: SortedMap<OperationId, Operation>,
    /// Maps each request that has no reply yet to its operation, even if that operation has timed
    /// out.
    pub(crate) unanswered: SortedMap<RequestId, OperationId>,
    /// Generates operations automatically. `None` if a user or a test submits them.
    generator: Option<OperationGenerator>,
    /// Whether operations are added to the history for checking. This does not affect the run.
    #[serde(skip)]
    is_recorded: bool,
    #[serde(skip)]
    pub(crate) attempts: Attempts,
}

#[derive(Debug, Clone, Serialize)]
struct Operation {
    frame: OperationFrame,
    /// The target region of the last attempt, and its cached epoch.
    region: RegionId,
    epoch: RegionEpoch,
    /// The end key of the region that the last attempt targeted.
    region_end: Bytes,
    scan: Option<Scan>,
    search: LeaderSearch,
    in_flight: Option<RequestId>,
    /// Whether a store reported the outcome of an attempt as undetermined.
    is_undetermined: bool,
    /// Whether the operation is still in progress although its deadline has passed.
    is_overdue: bool,
    deadline: Option<Key>,
    retry: Option<Key>,
    rejections: u32,
    /// The number of `rejections` that do not count toward the next leader search: those before the
    /// last search, and those that reported a newer region epoch.
    rejections_at_search: u32,
}

impl Operation {
    fn new(frame: OperationFrame) -> Self {
        Self {
            frame,
            region: RegionId::ZERO,
            epoch: RegionEpoch::default(),
            region_end: Bytes::new(),
            scan: None,
            search: LeaderSearch::default(),
            in_flight: None,
            is_undetermined: false,
            is_overdue: false,
            deadline: None,
            retry: None,
            rejections: 0,
            rejections_at_search: 0,
        }
    }
}

/// The state of a scan that spans multiple regions.
#[derive(Debug, Clone, Serialize)]
struct Scan {
    /// The key-value pairs read from earlier regions.
    found: Vec<(Bytes, Bytes)>,
    /// The command for the remaining range.
    rest: Command,
    /// Until this time, the client retries the current region after a timeout. Retrying is safe,
    /// because a scan only reads.
    until: VirtualTime,
}

impl Operation {
    const fn is_open(&self) -> bool {
        matches!(self.frame.state, OperationState::Open)
    }

    const fn is_resolved(&self) -> bool {
        !matches!(self.frame.state, OperationState::Open | OperationState::Unknown { .. })
    }

    /// The backoff before the next attempt, in milliseconds.
    fn backoff_ms(&self) -> u64 {
        (BACKOFF_STEP_MS * u64::from(self.rejections)).min(MAX_BACKOFF_MS)
    }

    /// The command for the next attempt. For a scan, it covers only the remaining range.
    fn command(&self) -> &Command {
        self.scan.as_ref().map_or(&self.frame.command, |scan| &scan.rest)
    }

    /// Adds the result of one attempt to the operation. Returns the complete result, or `None` if
    /// the operation is a scan that must continue in the next region.
    fn add_result(&mut self, result: CommandResult, now: VirtualTime) -> Option<CommandResult> {
        let CommandResult::Scan { pairs } = result else {
            return Some(result);
        };
        let count = u32::try_from(pairs.len()).unwrap_or(u32::MAX);
        let rest = remaining_scan_command(self.command(), &self.region_end, count);
        let mut found = self.scan.take().map(|scan| scan.found).unwrap_or_default();
        found.extend(pairs);
        match rest {
            None => Some(CommandResult::Scan { pairs: found }),
            Some(rest) => {
                let until = after_ms(now, SCAN_REGION_TIMEOUT_MS);
                self.scan = Some(Scan { found, rest, until });
                None
            }
        }
    }
}

impl Client {
    /// Creates a client whose route cache contains only `region`.
    pub(crate) fn new(id: ClientId, region: Region, generator: Option<OperationGenerator>) -> Self {
        Self::with_routes(id, Routes::with_region(region), generator)
    }

    fn with_routes(id: ClientId, routes: Routes, generator: Option<OperationGenerator>) -> Self {
        Self { id, routes, is_recorded: generator.is_some(), generator, ..Self::default() }
    }

    /// Creates a client for the user's workload, with a copy of this client's routes.
    pub(crate) fn for_workload(&self, id: ClientId, generator: OperationGenerator) -> Self {
        Self::with_routes(id, self.routes.clone(), Some(generator))
    }

    /// Stops generating operations if this client belongs to the user's workload.
    pub(crate) fn stop_workload(&mut self) {
        if let Some(generator) = &mut self.generator
            && generator.is_user_workload()
        {
            generator.stop();
        }
    }

    /// Whether this client belongs to the user's workload and has no open operation.
    pub(crate) fn is_finished(&self) -> bool {
        self.is_user_workload() && self.oldest_open_operation().is_none()
    }

    fn is_user_workload(&self) -> bool {
        self.generator.as_ref().is_some_and(OperationGenerator::is_user_workload)
    }

    /// Starts recording this client's operations in the history. Workload clients always record.
    pub(crate) fn enable_history(&mut self) {
        self.is_recorded = true;
    }

    /// Restores the operations of an earlier segment. That segment's messages are lost, so any open
    /// operation is marked as having an unknown result.
    pub(crate) fn restore(
        &mut self,
        operations: Vec<OperationFrame>,
        last_operation: u64,
        now: VirtualTime,
    ) {
        self.last_operation = last_operation;
        self.earlier_operations = last_operation;
        for mut frame in operations {
            let id = frame.id;
            if frame.state == OperationState::Open {
                frame.state = OperationState::Unknown { since: now };
            }
            self.operations.insert(id, Operation::new(frame));
        }
    }

    pub(crate) const fn last_operation(&self) -> u64 {
        self.last_operation
    }

    /// Iterates over the most recent operations and all unfinished ones, oldest first.
    pub(crate) fn operations(&self) -> impl DoubleEndedIterator<Item = &OperationFrame> {
        self.operations.values().map(|operation| &operation.frame)
    }

    /// Allows the operation to be sent to any store, even if it was submitted for a specific one.
    pub(crate) fn allow_any_store(&mut self, operation: OperationId) {
        if let Some(operation) = self.operations.get_mut(&operation) {
            operation.frame.via = None;
        }
    }

    /// Returns the state of an operation, or `None` if it is no longer tracked.
    pub(crate) fn operation_state(&self, operation: OperationId) -> Option<&OperationState> {
        Some(&self.operations.get(&operation)?.frame.state)
    }

    /// Starts an operation. With sessions, the operation is queued until the previous one ends. If
    /// the previous one is already past its deadline, it ends immediately with an unknown result.
    pub(crate) fn submit(
        &mut self,
        command: Command,
        via: Option<StoreId>,
        ctx: &mut ClientContext<'_>,
    ) -> OperationId {
        self.last_operation += 1;
        let id = OperationId::new(self.last_operation);
        let operation = Operation::new(OperationFrame {
            id,
            command,
            via,
            asked: None,
            sendings: 0,
            submitted: ctx.now,
            state: OperationState::Open,
        });
        self.operations.insert(id, operation);
        match self.oldest_open_operation() {
            Some(earlier) if earlier != id && has_session(ctx) => {
                if self.operations[&earlier].is_overdue {
                    self.finish(earlier, OperationState::Unknown { since: ctx.now }, ctx);
                }
            }
            _ => self.send_with_deadline(id, ctx),
        }
        self.evict_finished_operations();
        id
    }

    /// Returns the oldest open operation. With sessions, this is the only operation that the client
    /// may send.
    fn oldest_open_operation(&self) -> Option<OperationId> {
        self.operations.iter().find(|(_, operation)| operation.is_open()).map(|(id, _)| *id)
    }

    fn send(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let operation = self.operations.get_mut(&id).expect("open operation is tracked");
        let Some(cached) = self.routes.find(operation.command().key()) else {
            self.wait_for_route(id, ctx);
            return;
        };
        let store = operation.frame.via.unwrap_or_else(|| cached.target_store());
        operation.region = cached.region.id;
        operation.epoch = cached.region.epoch;
        operation.region_end = cached.region.end.clone();
        let needs_leader_search = !has_replied_recently(&self.last_reply_at, store, ctx)
            || operation.rejections
                >= operation.rejections_at_search + REJECTIONS_BEFORE_LEADER_SEARCH;
        if operation.frame.via.is_none() && needs_leader_search {
            self.start_leader_search(id, ctx);
            return;
        }
        let is_scan = matches!(*operation.command().plain(), Command::Scan { .. });
        assert!(
            operation.in_flight.is_none() || is_scan || has_session(ctx),
            "{id} could take effect twice"
        );
        self.requests += 1;
        let request = Request {
            id: RequestId { client: self.id, seq: ctx.unique_sequence_number(self.requests) },
            region: cached.region.id,
            epoch: cached.region.epoch,
            command: operation.command().clone(),
            // Stores require increasing sequence numbers, but the last number used before a reload
            // may not have been saved. Each segment therefore has its own range.
            session: has_session(ctx)
                .then(|| ctx.unique_sequence_number(id.get() - self.earlier_operations)),
        };
        operation.frame.asked = Some(store);
        operation.frame.sendings += 1;
        self.attempts.on_request(id, store, &request);
        if self.is_recorded && operation.frame.sendings == 1 {
            ctx.history.push(HistoryEvent::Invoked {
                client: self.id,
                operation: id,
                at: ctx.now,
                command: operation.frame.command.clone(),
            });
        }
        operation.in_flight = Some(request.id);
        if is_scan {
            // An earlier attempt may have targeted a region with a different end key, so its reply
            // would not match the range being read now.
            self.unanswered.retain(|_, operation| *operation != id);
        }
        self.unanswered.insert(request.id, id);
        let latency = sample_client_latency(ctx.settings, ctx.rng);
        let due = after_ms(ctx.now, latency);
        ctx.queue.push(due, Event::Request { store, request: Box::new(request) });
    }

    /// Handles a reply from a store.
    pub(crate) fn on_reply(&mut self, from: StoreId, reply: Reply, ctx: &mut ClientContext<'_>) {
        self.last_reply_at.insert(from, ctx.now);
        self.record_reply(from, &reply);
        let Some(id) = self.take_operation_for_request(reply.id) else {
            self.on_lookup_response(from, &reply, ctx);
            return;
        };
        match reply.result {
            Ok(result) => {
                let Some(operation) = self.operations.get_mut(&id) else {
                    return;
                };
                if operation.command().consistency().is_none() {
                    self.routes.on_success(operation.region, from);
                }
                let at = ctx.now;
                match operation.add_result(result, at) {
                    Some(result) => self.finish(id, OperationState::Done { at, result }, ctx),
                    None => self.continue_scan(id, ctx),
                }
            }
            Err(error) => {
                if !self.update_route_from_replica(id, &error) {
                    self.update_route(id, from, &error);
                }
                if suggests_key_moved(&error)
                    && let Some(operation) = self.operations.get(&id)
                {
                    let key = operation.command().key().clone();
                    self.query_scheduler(key, ctx);
                }
                self.on_rejection(id, Rejection::Error(error), ctx);
            }
        }
    }

    /// Reads the next region of a scan with a fresh deadline. Does nothing if the scan has already
    /// ended.
    fn continue_scan(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        if operation.frame.state != OperationState::Open {
            return;
        }
        operation.in_flight = None;
        let timers = [operation.deadline.take(), operation.retry.take()];
        for key in timers.into_iter().flatten() {
            ctx.queue.remove(key);
        }
        self.send_with_deadline(id, ctx);
    }

    /// Handles a request that reached `store` while its process was down.
    pub(crate) fn on_connection_refused(
        &mut self,
        store: StoreId,
        request: RequestId,
        ctx: &mut ClientContext<'_>,
    ) {
        self.last_reply_at.remove(&store);
        self.attempts.on_reply(request, AttemptReply::Unreachable);
        let Some(id) = self.take_operation_for_request(request) else {
            self.on_leader_reported(store, request, None, ctx);
            return;
        };
        self.try_next_store(id, store);
        self.on_rejection(id, Rejection::ConnectionRefused, ctx);
    }

    fn take_operation_for_request(&mut self, request: RequestId) -> Option<OperationId> {
        let id = self.unanswered.remove(&request)?;
        let operation = self.operations.get_mut(&id)?;
        if operation.in_flight == Some(request) {
            operation.in_flight = None;
        }
        Some(id)
    }

    fn update_route(&mut self, id: OperationId, from: StoreId, error: &ReplyError) {
        let Some(region) = self.operations.get(&id).map(|operation| operation.region) else {
            return;
        };
        match error {
            ReplyError::NotLeader { leader: Some(peer), .. } if peer.store != from => {
                self.routes.set_leader(region, peer.store);
            }
            ReplyError::EpochNotMatch { current } => {
                self.routes.on_epoch_not_match(region, from, current);
            }
            ReplyError::ServerIsBusy { .. } => {}
            // Only the leader that proposed the command returns these errors, so it is probably
            // still the leader.
            ReplyError::ValueTooLong { .. } | ReplyError::SessionAhead { .. } => {
                self.routes.set_leader(region, from);
            }
            ReplyError::NotLeader { .. }
            | ReplyError::KeyNotInRegion { .. }
            | ReplyError::RegionNotFound { .. }
            | ReplyError::Undetermined { .. }
            | ReplyError::ReplicaNotReady { .. }
            | ReplyError::StaleCommand { .. } => self.routes.try_next_store(region, from),
        }
    }

    fn try_next_store(&mut self, id: OperationId, store: StoreId) {
        if let Some(operation) = self.operations.get(&id) {
            self.routes.try_next_store(operation.region, store);
        }
    }

    /// Schedules the next attempt in `ms` milliseconds, replacing any scheduled retry.
    fn schedule_send_in_ms(&mut self, id: OperationId, ms: u64, ctx: &mut ClientContext<'_>) {
        let event = Event::Retry { client: self.id, operation: id };
        if let Some(operation) = self.operations.get_mut(&id) {
            let next = ctx.queue.push(after_ms(ctx.now, ms), event);
            if let Some(earlier) = operation.retry.replace(next) {
                ctx.queue.remove(earlier);
            }
        }
    }

    /// Sends an operation that is waiting for its next attempt. First cancels its backoff timer and
    /// ends its leader search, because either could otherwise send it a second time.
    pub(crate) fn retry(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        if let Some(key) = operation.retry.take() {
            ctx.queue.remove(key);
        }
        if operation.is_open() {
            self.end_leader_search(id, ctx);
            self.send(id, ctx);
        }
    }

    /// Handles the expiry of an operation's deadline. A multi-region scan or a session operation
    /// may get a new deadline. Any other operation ends as unknown or never sent.
    pub(crate) fn on_deadline(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        operation.deadline = None;
        let is_in_flight = operation.in_flight.is_some();
        let is_scanning = operation.scan.as_ref().is_some_and(|scan| ctx.now < scan.until);
        let is_undetermined = operation.is_undetermined;
        let is_searching = operation.search.has_started();
        if is_in_flight && let Some(store) = operation.frame.asked {
            self.last_reply_at.remove(&store);
            self.routes.on_timeout(operation.region, store);
        }
        let may_take_effect = is_undetermined || self.unanswered.values().any(|open| *open == id);
        let mut later = self.operations.range((Excluded(id), Unbounded));
        let has_queued_next = has_session(ctx) && later.any(|(_, operation)| operation.is_open());
        // A leader search in progress also keeps a session operation open, because the operation
        // may still succeed once the leader is found.
        let is_undecided = may_take_effect || is_searching;
        let can_keep_waiting = is_scanning || (has_session(ctx) && is_undecided);
        if can_keep_waiting && !has_queued_next {
            if let Some(operation) = self.operations.get_mut(&id) {
                operation.is_overdue = true;
            }
            if is_in_flight {
                self.send_with_deadline(id, ctx);
            } else {
                // The next attempt is already scheduled.
                self.reset_deadline(id, ctx);
            }
        } else if may_take_effect {
            self.finish(id, OperationState::Unknown { since: ctx.now }, ctx);
        } else {
            // The cached route failed, so make the next operation start with a leader search.
            self.last_reply_at.clear();
            self.finish(id, OperationState::NeverSent { at: ctx.now }, ctx);
        }
    }

    /// Resets an operation's deadline and sends it. Used for a first attempt, for the next part of
    /// a scan, and for a retry within a session, which the stores deduplicate.
    fn send_with_deadline(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        self.reset_deadline(id, ctx);
        self.send(id, ctx);
    }

    /// Resets the deadline to one full timeout from now.
    fn reset_deadline(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let due = after_ms(ctx.now, ctx.settings.client_timeout_ms);
        let event = Event::Deadline { client: self.id, operation: id };
        if let Some(operation) = self.operations.get_mut(&id) {
            let next = ctx.queue.push(due, event);
            if let Some(earlier) = operation.deadline.replace(next) {
                ctx.queue.remove(earlier);
            }
        }
    }

    /// Handles a key with no cached route by querying the scheduler and retrying after a delay.
    /// Also asks the stores if there is no scheduler or half of the timeout has elapsed.
    fn wait_for_route(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get(&id) else {
            return;
        };
        let key = operation.command().key().clone();
        let scheduler_ms = ctx.settings.client_timeout_ms / 2;
        let is_overdue = ctx.now >= after_ms(operation.frame.submitted, scheduler_ms);
        if is_overdue || !ctx.settings.scheduler {
            self.start_leader_search(id, ctx);
        } else {
            self.schedule_send_in_ms(id, MAX_BACKOFF_MS.min(scheduler_ms), ctx);
        }
        self.query_scheduler(key, ctx);
    }

    /// Asks the scheduler for the region of a key, if the cluster has a scheduler.
    fn query_scheduler(&mut self, key: Bytes, ctx: &mut ClientContext<'_>) {
        if !ctx.settings.scheduler {
            return;
        }
        self.requests += 1;
        let id = RequestId { client: self.id, seq: ctx.unique_sequence_number(self.requests) };
        let request = Box::new(RouteRequest { id, key });
        let due = after_ms(ctx.now, sample_client_latency(ctx.settings, ctx.rng));
        ctx.queue.push(due, Event::FindRoute { request });
    }

    /// Handles the scheduler's route reply and immediately sends the operations that were waiting
    /// for it.
    pub(crate) fn on_route_reply(&mut self, reply: RouteReply, ctx: &mut ClientContext<'_>) {
        let Some(route) = reply.route else {
            return;
        };
        let region = route.region.id;
        let start = route.region.start.clone();
        // Ignore the reported leader if the reported region is older than the cached one.
        let is_newer = self.routes.update(route.region);
        if is_newer && let Some(leader) = route.leader {
            self.routes.set_leader_if_unknown(region, leader.store);
        }
        let is_waiting = |operation: &Operation| {
            let has_no_route = operation.retry.is_some() && operation.region == RegionId::ZERO;
            let is_in_region = self
                .routes
                .find(operation.command().key())
                .is_some_and(|cached| cached.region.start == start);
            operation.is_open() && has_no_route && is_in_region
        };
        let waiting: Vec<OperationId> = self
            .operations
            .iter()
            .filter(|(_, operation)| is_waiting(operation))
            .map(|(id, _)| *id)
            .collect();
        for id in waiting {
            self.retry(id, ctx);
        }
    }

    /// Ends an operation with `state`. A late reply may still replace an unknown result. With
    /// sessions, the client then sends its next queued operation.
    fn finish(&mut self, id: OperationId, state: OperationState, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        let was_open = operation.is_open();
        // With a session, each attempt can get a reply. The history has only the first result.
        let was_resolved = operation.is_resolved();
        for key in [operation.deadline.take(), operation.retry.take()].into_iter().flatten() {
            ctx.queue.remove(key);
        }
        operation.frame.state = state.clone();
        if let (Some(generator), OperationState::Done { result, .. }) =
            (&mut self.generator, &state)
        {
            generator.cache_result(&operation.frame.command, result);
            let latency_us = ctx.now.since(operation.frame.submitted);
            ctx.latency_us = generator.is_user_workload().then_some(latency_us);
        }
        let is_resolved = operation.is_resolved();
        if self.is_recorded && operation.frame.sendings > 0 && !was_resolved {
            ctx.history.push(HistoryEvent::Returned {
                client: self.id,
                operation: id,
                at: ctx.now,
                state,
            });
        }
        let is_closed_loop = self
            .generator
            .as_ref()
            .is_some_and(|generator| generator.max_open_operations().is_none());
        if was_open && is_closed_loop {
            self.schedule_next_operation(ctx);
        }
        if was_open
            && has_session(ctx)
            && let Some(next) = self.oldest_open_operation()
        {
            self.send_with_deadline(next, ctx);
        }
        // The page does not list a workload's operations, and it may have a thousand clients.
        if is_resolved && self.is_user_workload() {
            self.evict_operation(id);
        }
        self.evict_finished_operations();
    }

    /// Schedules the next operation after a random delay, if the client belongs to a workload.
    pub(crate) fn schedule_next_operation(&mut self, ctx: &mut ClientContext<'_>) {
        if let Some(generator) = &mut self.generator {
            let due = after_ms(ctx.now, generator.next_think_time_ms());
            ctx.queue.push(due, Event::NextOperation { client: self.id });
        }
    }

    /// Starts a workload client's next operation.
    pub(crate) fn start_next_operation(&mut self, event: EventId, ctx: &mut ClientContext<'_>) {
        let Some(generator) =
            self.generator.as_mut().filter(|generator| !generator.is_done(ctx.now))
        else {
            return;
        };
        let command = generator.generate_command(self.id, event);
        if let Some(open_max) = generator.max_open_operations() {
            self.schedule_next_operation(ctx);
            let open = self.operations.values().filter(|operation| operation.is_open()).count();
            if open as u64 >= u64::from(open_max) {
                ctx.history.shed += 1;
                return;
            }
        }
        let (command, via) = self.choose_replica(command);
        self.submit(command, via, ctx);
    }

    /// Drops old finished operations, keeping the newest [`MAX_FRAME_OPERATIONS`] and all open
    /// ones.
    fn evict_finished_operations(&mut self) {
        if self.operations.len() <= MAX_FRAME_OPERATIONS {
            return;
        }
        let Some((oldest_shown, _)) = self.operations.iter().rev().nth(MAX_FRAME_OPERATIONS - 1)
        else {
            return;
        };
        let finished: Vec<OperationId> = self
            .operations
            .range(..*oldest_shown)
            .filter(|(_, operation)| !operation.is_open())
            .map(|(id, _)| *id)
            .collect();
        for id in finished {
            self.evict_operation(id);
        }
    }

    fn evict_operation(&mut self, id: OperationId) {
        self.operations.remove(&id);
        self.unanswered.retain(|_, operation| *operation != id);
    }
}

/// Returns the command that continues `scan` in the next region, or `None` if the scan is complete.
/// The region just read ends at `region_end` and returned `found` key-value pairs.
fn remaining_scan_command(scan: &Command, region_end: &Bytes, found: u32) -> Option<Command> {
    let Command::Scan { cf, end, limit, .. } = &*scan.plain() else {
        return None;
    };
    let is_last = region_end.is_empty() || (!end.is_empty() && region_end >= end);
    let limit = limit.saturating_sub(found);
    let rest = Command::Scan { cf: *cf, start: region_end.clone(), end: end.clone(), limit };
    (!is_last && limit > 0).then(|| match scan.consistency() {
        Some(consistency) => rest.with_consistency(consistency),
        None => rest,
    })
}

fn has_session(ctx: &ClientContext<'_>) -> bool {
    ctx.settings.has_sessions()
}

#[cfg(test)]
mod tests;

//! A client of the cluster: it finds the leader and sends its operations.
//!
//! * Each attempt to send an operation has a new [`RequestId`]. Only one attempt is open at a time.
//! * A [`ReplyError`] means that the attempt had no effect, except `Undetermined` and
//!   `SessionAhead`. The client then tries the leader that the error names, or after a pause the
//!   next store. Errors of the command itself are final.
//! * Without an answer until the deadline, the result is unknown. The client does not repeat the
//!   operation, because it could take effect twice. A late answer still settles it.
//! * The client asks all stores for the leader ([`search`]) before it trusts a store that was
//!   silent for long, and whenever its cached route keeps failing.
//! * With sessions (`Settings::sessions`) operations are numbered, and only one is open at a time.
//!   The client repeats it until it is answered, like the clerk of MIT 6.824, and it takes effect
//!   once. After the deadline the next operation begins. Stores refuse the old one once they have
//!   applied a later one.
//! * If the time is up and no attempt can take effect any more, the operation ends as *never sent*.
//! * A scan reads one region after the other, each at its own time, as in TiKV's raw scans.

mod refusal;
mod routes;
mod search;

use std::ops::Bound::{Excluded, Unbounded};

use bytes::Bytes;
use serde::Serialize;
use types::{
    action::OperationId,
    event::EventId,
    frame::{OPERATIONS_SHOWN, OperationFrame, OperationState},
    id::{ClientId, RegionId, StoreId},
    scheduler::{RouteReply, RouteRequest},
    settings::Settings,
    sorted::SortedMap,
    store::{Command, CommandResult, Region, RegionEpoch, Reply, ReplyError, Request, RequestId},
    time::VirtualTime,
};

use self::{
    refusal::Refusal,
    routes::Routes,
    search::{LeaderSearch, answered_recently, may_have_moved},
};
use crate::{
    network::draw_client_latency,
    queue::{Event, Key, Queue, after_ms},
    rng::Rng,
    slot::Slot,
    workload::{History, HistoryEvent, OperationGenerator},
};

/// The pause before each further attempt grows by this much, in milliseconds.
const PAUSE_STEP_MS: u64 = 20;
/// The longest pause before another attempt, in milliseconds.
const PAUSE_MAX_MS: u64 = 200;
/// After this many refusals, the client stops following hints and searches for the leader.
const REFUSALS_PER_SEARCH: u32 = 6;
/// How long a scan tries to read one more region, in milliseconds (TinyKV: the timeout of a
/// request).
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
    /// Set when an open operation ends: the store that got its last attempt, if there was one.
    pub(crate) ended: Option<Option<StoreId>>,
    /// The latency of an operation that was just acknowledged. Set only for the user's workload.
    pub(crate) latency_us: Option<u64>,
}

impl ClientContext<'_> {
    /// A number that no earlier segment has used. The client counts `nth` from 1 in each segment,
    /// because its last count may not be saved when the tab crashes.
    fn unique_number(&self, nth: u64) -> u64 {
        (u64::from(self.segment) << 32) | nth
    }
}

#[derive(Debug, Clone, Serialize)]
pub(crate) struct Client {
    id: ClientId,
    routes: Routes,
    /// When each store answered last. A store is missing if it refused the connection or did not
    /// answer before the deadline, until it answers again.
    answered_at: SortedMap<StoreId, VirtualTime>,
    requests: u64,
    last_operation: u64,
    /// The saved number of the last operation of earlier segments. The real one may be higher.
    earlier_operations: u64,
    operations: SortedMap<OperationId, Operation>,
    /// Attempts without an answer, also those of operations that the client has given up.
    pub(crate) unanswered: SortedMap<RequestId, OperationId>,
    /// Chooses the operations. Absent if a user or a test does it.
    generator: Option<OperationGenerator>,
    /// Whether its operations are added to the history for a checker. This does not influence the
    /// run.
    #[serde(skip)]
    is_recorded: bool,
}

#[derive(Debug, Clone, Serialize)]
struct Operation {
    frame: OperationFrame,
    /// The region of the last attempt, and the epoch that the client knew.
    region: RegionId,
    epoch: RegionEpoch,
    /// The end key of that region.
    region_end: Bytes,
    scan: Option<Scan>,
    search: LeaderSearch,
    in_flight: Option<RequestId>,
    /// Whether a store replied that it does not know if an attempt takes effect.
    is_undetermined: bool,
    /// Whether its deadline has passed while it stays open.
    is_overdue: bool,
    deadline: Option<Key>,
    retry: Option<Key>,
    refusals: u32,
    /// The refusals that do not count toward the next leader search.
    refusals_at_search: u32,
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
            refusals: 0,
            refusals_at_search: 0,
        }
    }
}

/// A scan that continues after its first region.
#[derive(Debug, Clone, Serialize)]
struct Scan {
    /// The pairs of the earlier regions.
    found: Vec<(Bytes, Bytes)>,
    /// The part that is not read yet.
    rest: Command,
    /// Until this time, the client retries the current region after a timeout. A repeated read does
    /// no harm.
    until: VirtualTime,
}

impl Operation {
    fn is_open(&self) -> bool {
        self.frame.state == OperationState::Open
    }

    /// The pause before the next attempt, in milliseconds.
    fn pause_ms(&self) -> u64 {
        (PAUSE_STEP_MS * u64::from(self.refusals)).min(PAUSE_MAX_MS)
    }

    /// The command of the next attempt. For a scan, it is the part that is not read yet.
    fn command(&self) -> &Command {
        let scan = self.scan.as_ref();
        scan.map_or(&self.frame.command, |scan| &scan.rest)
    }

    /// Returns the whole result. Returns `None` if this is one part of a scan and the next region
    /// must be read, too.
    fn add_result(&mut self, result: CommandResult, now: VirtualTime) -> Option<CommandResult> {
        let CommandResult::Scan { pairs } = result else {
            return Some(result);
        };
        let count = u32::try_from(pairs.len()).unwrap_or(u32::MAX);
        let rest = rest_of_scan(self.command(), &self.region_end, count);
        let scan = self.scan.take();
        let mut found = scan.map(|scan| scan.found).unwrap_or_default();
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
    /// Creates a client that knows only `region`.
    pub(crate) fn new(id: ClientId, region: Region, generator: Option<OperationGenerator>) -> Self {
        Self::with_routes(id, Routes::of(region), generator)
    }

    fn with_routes(id: ClientId, routes: Routes, generator: Option<OperationGenerator>) -> Self {
        Self {
            id,
            routes,
            answered_at: SortedMap::new(),
            requests: 0,
            last_operation: 0,
            earlier_operations: 0,
            operations: SortedMap::new(),
            unanswered: SortedMap::new(),
            is_recorded: generator.is_some(),
            generator,
        }
    }

    /// Creates a client for the user's workload, with a copy of this client's routes.
    pub(crate) fn for_workload(&self, id: ClientId, generator: OperationGenerator) -> Self {
        Self::with_routes(id, self.routes.clone(), Some(generator))
    }

    /// If this client belongs to the user's workload, it starts no more operations.
    pub(crate) fn stop_workload(&mut self) {
        if let Some(generator) = self.generator.as_mut().filter(|it| it.is_user_workload()) {
            generator.stop();
        }
    }

    /// Whether this client belongs to the user's workload and has no open operation.
    pub(crate) fn is_finished(&self) -> bool {
        let generator = self.generator.as_ref();
        generator.is_some_and(OperationGenerator::is_user_workload) && self.first_open().is_none()
    }

    /// Adds its operations to the history from now on. Clients of a workload always do so.
    pub(crate) fn record(&mut self) {
        self.is_recorded = true;
    }

    /// Takes over the operations of an earlier segment. All messages of that segment are lost. So
    /// open operations never get an answer, and their result is unknown.
    pub(crate) fn restore(
        &mut self,
        operations: Vec<OperationFrame>,
        last_operation: u64,
        now: VirtualTime,
    ) {
        (self.last_operation, self.earlier_operations) = (last_operation, last_operation);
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

    /// The newest operations and all open ones, oldest first.
    pub(crate) fn operations(&self) -> impl DoubleEndedIterator<Item = &OperationFrame> {
        self.operations.values().map(|operation| &operation.frame)
    }

    /// Lets the client send an operation to any store, not only to the store in `via`.
    pub(crate) fn allow_any_store(&mut self, operation: OperationId) {
        if let Some(operation) = self.operations.get_mut(&operation) {
            operation.frame.via = None;
        }
    }

    /// The state of an operation. Absent if the client has forgotten it.
    pub(crate) fn operation_state(&self, operation: OperationId) -> Option<&OperationState> {
        Some(&self.operations.get(&operation)?.frame.state)
    }

    /// Starts an operation and sends it. In a session, it waits until the earlier operation ends.
    /// An earlier operation whose deadline has passed ends now.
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
        match self.first_open().filter(|_| has_session(ctx)) {
            Some((earlier, is_overdue)) if earlier != id => {
                if is_overdue {
                    self.settle(earlier, OperationState::Unknown { since: ctx.now }, ctx);
                }
            }
            _ => self.send_with_deadline(id, ctx),
        }
        self.forget_old();
        id
    }

    /// The first open operation, and whether its deadline has passed. A session sends only this
    /// one.
    fn first_open(&self) -> Option<(OperationId, bool)> {
        let mut all = self.operations.iter();
        let (id, first) = all.find(|(_, operation)| operation.is_open())?;
        Some((*id, first.is_overdue))
    }

    fn send(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let operation = self
            .operations
            .get_mut(&id)
            .expect("an open operation is kept");
        let Some(known) = self.routes.find(operation.command().key()) else {
            self.wait_for_route(id, ctx);
            return;
        };
        let store = operation.frame.via.unwrap_or_else(|| known.store());
        (operation.region, operation.epoch) = (known.region.id, known.region.epoch);
        operation.region_end = known.region.end.clone();
        let is_doubtful = !answered_recently(&self.answered_at, store, ctx)
            || operation.refusals >= operation.refusals_at_search + REFUSALS_PER_SEARCH;
        if operation.frame.via.is_none() && is_doubtful {
            self.search_leader(id, ctx);
            return;
        }
        self.requests += 1;
        let request = Request {
            id: RequestId {
                client: self.id,
                seq: ctx.unique_number(self.requests),
            },
            region: known.region.id,
            epoch: known.region.epoch,
            command: operation.command().clone(),
            // Stores refuse numbers that are not higher than the last one. The saved number may be
            // too low. So each segment counts from 1 again and has its own range.
            session: has_session(ctx)
                .then(|| ctx.unique_number(id.get() - self.earlier_operations)),
        };
        operation.frame.asked = Some(store);
        operation.frame.sendings += 1;
        if self.is_recorded && operation.frame.sendings == 1 {
            ctx.history.push(HistoryEvent::Invoked {
                client: self.id,
                operation: id,
                at: ctx.now,
                command: operation.frame.command.clone(),
            });
        }
        operation.in_flight = Some(request.id);
        if matches!(request.command, Command::Scan { .. }) {
            // An earlier attempt may have read a region with another end key. Its answer would not
            // fit the part that is read now.
            self.unanswered.retain(|_, operation| *operation != id);
        }
        self.unanswered.insert(request.id, id);
        let latency = draw_client_latency(ctx.settings, ctx.rng);
        let due = after_ms(ctx.now, latency);
        let request = Box::new(request);
        ctx.queue.push(due, Event::Request { store, request });
    }

    /// Takes a reply from a store.
    pub(crate) fn reply(&mut self, from: StoreId, reply: Reply, ctx: &mut ClientContext<'_>) {
        self.answered_at.insert(from, ctx.now);
        let Some(id) = self.take_attempt(reply.id) else {
            self.on_search_answer(from, &reply, ctx);
            return;
        };
        match reply.result {
            Ok(result) => {
                let Some(operation) = self.operations.get_mut(&id) else {
                    return;
                };
                self.routes.on_success(operation.region, from);
                let at = ctx.now;
                match operation.add_result(result, at) {
                    Some(result) => self.settle(id, OperationState::Done { at, result }, ctx),
                    None => self.continue_scan(id, ctx),
                }
            }
            Err(error) => {
                self.learn_route(id, from, &error);
                if may_have_moved(&error)
                    && let Some(operation) = self.operations.get(&id)
                {
                    let key = operation.command().key().clone();
                    self.find_route(key, ctx);
                }
                self.refused(id, Refusal::Error(error), ctx);
            }
        }
    }

    /// Reads the next region of a scan, with a new deadline. Does nothing if the client has given
    /// the scan up.
    fn continue_scan(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        if operation.frame.state != OperationState::Open {
            return;
        }
        operation.in_flight = None;
        let waits = [operation.deadline.take(), operation.retry.take()];
        for key in waits.into_iter().flatten() {
            ctx.queue.remove(key);
        }
        self.send_with_deadline(id, ctx);
    }

    /// A request reached `store`, but its process does not run.
    pub(crate) fn connection_refused(
        &mut self,
        store: StoreId,
        request: RequestId,
        ctx: &mut ClientContext<'_>,
    ) {
        self.answered_at.remove(&store);
        let Some(id) = self.take_attempt(request) else {
            self.on_leader_named(store, request, None, ctx);
            return;
        };
        self.try_next_store(id, store);
        self.refused(id, Refusal::ConnectionRefused, ctx);
    }

    fn take_attempt(&mut self, request: RequestId) -> Option<OperationId> {
        let id = self.unanswered.remove(&request)?;
        let operation = self.operations.get_mut(&id)?;
        if operation.in_flight == Some(request) {
            operation.in_flight = None;
        }
        Some(id)
    }

    fn learn_route(&mut self, id: OperationId, from: StoreId, error: &ReplyError) {
        let Some(region) = self.operations.get(&id).map(|operation| operation.region) else {
            return;
        };
        match error {
            ReplyError::NotLeader {
                leader: Some(peer), ..
            } if peer.store != from => {
                self.routes.set_leader(region, peer.store);
            }
            ReplyError::EpochNotMatch { current } => {
                self.routes.on_epoch_not_match(region, from, current);
            }
            ReplyError::ServerIsBusy { .. } => {}
            // Only the leader that proposed the command returns these errors, so it probably still
            // leads.
            ReplyError::ValueTooLong { .. } | ReplyError::SessionAhead { .. } => {
                self.routes.set_leader(region, from);
            }
            ReplyError::NotLeader { .. }
            | ReplyError::KeyNotInRegion { .. }
            | ReplyError::RegionNotFound { .. }
            | ReplyError::Undetermined { .. }
            | ReplyError::StaleCommand { .. } => self.routes.try_next_store(region, from),
        }
    }

    fn try_next_store(&mut self, id: OperationId, store: StoreId) {
        if let Some(operation) = self.operations.get(&id) {
            self.routes.try_next_store(operation.region, store);
        }
    }

    /// Schedules the next attempt in `ms` milliseconds. This replaces an earlier schedule.
    fn send_after(&mut self, id: OperationId, ms: u64, ctx: &mut ClientContext<'_>) {
        let (client, operation) = (self.id, id);
        let event = Event::Retry { client, operation };
        if let Some(operation) = self.operations.get_mut(&id) {
            let next = ctx.queue.push(after_ms(ctx.now, ms), event);
            if let Some(earlier) = operation.retry.replace(next) {
                ctx.queue.remove(earlier);
            }
        }
    }

    /// The pause before another attempt is over.
    pub(crate) fn retry(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        if let Some(key) = operation.retry.take() {
            ctx.queue.remove(key);
        }
        if operation.is_open() {
            self.end_search(id, ctx);
            self.send(id, ctx);
        }
    }

    /// The deadline of an operation has passed. A scan or a session may continue. Otherwise the
    /// operation ends.
    pub(crate) fn deadline(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        operation.deadline = None;
        let (asked, is_in_flight) = (operation.frame.asked, operation.in_flight.is_some());
        let scan = operation.scan.as_ref();
        let is_scanning = scan.is_some_and(|scan| ctx.now < scan.until);
        let (region, is_undetermined) = (operation.region, operation.is_undetermined);
        let is_searching = operation.search.has_begun();
        if let Some(store) = asked.filter(|_| is_in_flight) {
            self.answered_at.remove(&store);
            self.routes.on_timeout(region, store);
        }
        let may_take_effect = is_undetermined || self.unanswered.values().any(|open| *open == id);
        let mut later = self.operations.range((Excluded(id), Unbounded));
        let next_waits = has_session(ctx) && later.any(|(_, operation)| operation.is_open());
        // While the client searches the leader, no store has refused the operation.
        let is_undecided = may_take_effect || is_searching;
        if (is_scanning || has_session(ctx) && is_undecided) && !next_waits {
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
            self.settle(id, OperationState::Unknown { since: ctx.now }, ctx);
        } else {
            // The cached route led nowhere, so the next operation begins with a search.
            self.answered_at.clear();
            self.settle(id, OperationState::NeverSent { at: ctx.now }, ctx);
        }
    }

    /// Sends an operation with a new deadline. This may be the first attempt, the next part of a
    /// scan, or a repetition in a session. In a session, only the first copy to arrive takes
    /// effect.
    fn send_with_deadline(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        self.reset_deadline(id, ctx);
        self.send(id, ctx);
    }

    /// Replaces the deadline by one that is a whole timeout from now.
    fn reset_deadline(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let due = after_ms(ctx.now, ctx.settings.client_timeout_ms);
        let (client, operation) = (self.id, id);
        let event = Event::Deadline { client, operation };
        if let Some(operation) = self.operations.get_mut(&id) {
            let next = ctx.queue.push(due, event);
            let earlier = operation.deadline.replace(next);
            earlier.and_then(|key| ctx.queue.remove(key));
        }
    }

    /// The client knows no region for the key. It asks the scheduler and tries again after a pause.
    /// If there is no scheduler, or half of the timeout has passed, it asks the stores, too.
    fn wait_for_route(&mut self, id: OperationId, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get(&id) else {
            return;
        };
        let key = operation.command().key().clone();
        let scheduler_ms = ctx.settings.client_timeout_ms / 2;
        let is_overdue = ctx.now >= after_ms(operation.frame.submitted, scheduler_ms);
        if is_overdue || !ctx.settings.scheduler {
            self.search_leader(id, ctx);
        } else {
            self.send_after(id, PAUSE_MAX_MS.min(scheduler_ms), ctx);
        }
        self.find_route(key, ctx);
    }

    /// Asks the scheduler for the region of a key, if the cluster has a scheduler.
    fn find_route(&mut self, key: Bytes, ctx: &mut ClientContext<'_>) {
        if !ctx.settings.scheduler {
            return;
        }
        self.requests += 1;
        let id = RequestId {
            client: self.id,
            seq: ctx.unique_number(self.requests),
        };
        let request = RouteRequest { id, key };
        let due = after_ms(ctx.now, draw_client_latency(ctx.settings, ctx.rng));
        let request = Box::new(request);
        ctx.queue.push(due, Event::FindRoute { request });
    }

    /// Takes the scheduler's answer. Sends the operations that wait for it at once.
    pub(crate) fn routed(&mut self, reply: RouteReply, ctx: &mut ClientContext<'_>) {
        let Some(route) = reply.route else {
            return;
        };
        let (region, start) = (route.region.id, route.region.start.clone());
        // If the region is outdated, its leader is, too.
        let is_news = self.routes.learn(route.region);
        let leader = route.leader.map(|leader| leader.store);
        let leader = leader.filter(|_| is_news);
        if let Some(leader) = leader {
            self.routes.set_leader_if_unknown(region, leader);
        }
        let waits = |operation: &Operation| {
            let is_open = operation.frame.state == OperationState::Open;
            let key = operation.command().key();
            let held = self.routes.find(key);
            is_open
                && operation.retry.is_some()
                && operation.region == RegionId::ZERO
                && held.is_some_and(|known| known.region.start == start)
        };
        let waiting = self.operations.iter();
        let waiting: Vec<OperationId> = waiting
            .filter(|(_, operation)| waits(operation))
            .map(|(id, _)| *id)
            .collect();
        for id in waiting {
            let operation = self.operations.get_mut(&id);
            if let Some(key) = operation.and_then(|operation| operation.retry.take()) {
                ctx.queue.remove(key);
            }
            self.send(id, ctx);
        }
    }

    /// Sets the result of an operation. An unknown result may change later. A session then sends
    /// its next operation.
    fn settle(&mut self, id: OperationId, state: OperationState, ctx: &mut ClientContext<'_>) {
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        let was_open = operation.frame.state == OperationState::Open;
        ctx.ended = was_open.then_some(operation.frame.asked).or(ctx.ended);
        for key in [operation.deadline.take(), operation.retry.take()]
            .into_iter()
            .flatten()
        {
            ctx.queue.remove(key);
        }
        operation.frame.state = state.clone();
        if let (Some(generator), OperationState::Done { result, .. }) =
            (&mut self.generator, &state)
        {
            generator.learn(&operation.frame.command, result);
            let latency_us = ctx.now.since(operation.frame.submitted);
            ctx.latency_us = generator.is_user_workload().then_some(latency_us);
        }
        if self.is_recorded && operation.frame.sendings > 0 {
            ctx.history.push(HistoryEvent::Returned {
                client: self.id,
                operation: id,
                at: ctx.now,
                state,
            });
        }
        let waits = |generator: &OperationGenerator| generator.open_max().is_none();
        if was_open && self.generator.as_ref().is_some_and(waits) {
            self.schedule_next_operation(ctx);
        }
        if let Some((next, _)) = self.first_open().filter(|_| was_open && has_session(ctx)) {
            self.send_with_deadline(next, ctx);
        }
        self.forget_old();
    }

    /// Draws the time of the next operation, if the client belongs to a workload.
    pub(crate) fn schedule_next_operation(&mut self, ctx: &mut ClientContext<'_>) {
        if let Some(generator) = &mut self.generator {
            let due = after_ms(ctx.now, generator.draw_pause());
            ctx.queue.push(due, Event::Think { client: self.id });
        }
    }

    /// Starts the next operation of a workload's client.
    pub(crate) fn start_next_operation(&mut self, event: EventId, ctx: &mut ClientContext<'_>) {
        let generator = self.generator.as_mut();
        let Some(generator) = generator.filter(|generator| !generator.is_done(ctx.now)) else {
            return;
        };
        let command = generator.draw_command(self.id, event);
        if let Some(open_max) = generator.open_max() {
            self.schedule_next_operation(ctx);
            let states = self
                .operations
                .values()
                .map(|operation| &operation.frame.state);
            let open = states
                .filter(|state| **state == OperationState::Open)
                .count();
            if open as u64 >= u64::from(open_max) {
                ctx.history.shed += 1;
                return;
            }
        }
        self.submit(command, None, ctx);
    }

    /// Drops settled operations, but keeps the newest [`OPERATIONS_SHOWN`] and all open ones.
    fn forget_old(&mut self) {
        if self.operations.len() <= OPERATIONS_SHOWN {
            return;
        }
        let Some((oldest_shown, _)) = self.operations.iter().rev().nth(OPERATIONS_SHOWN - 1) else {
            return;
        };
        let older = self.operations.range(..*oldest_shown);
        let settled = older.filter(|(_, operation)| operation.frame.state != OperationState::Open);
        let old: Vec<OperationId> = settled.map(|(id, _)| *id).collect();
        for id in old {
            self.operations.remove(&id);
            self.unanswered.retain(|_, operation| *operation != id);
        }
    }
}

/// The part of a scan that is left after a region that ends at `region_end` and returned `found`
/// pairs. Absent if the scan is complete.
fn rest_of_scan(scan: &Command, region_end: &Bytes, found: u32) -> Option<Command> {
    let Command::Scan { cf, end, limit, .. } = scan else {
        return None;
    };
    let is_last = region_end.is_empty() || !end.is_empty() && region_end >= end;
    let limit = limit.saturating_sub(found);
    (!is_last && limit > 0).then(|| Command::Scan {
        cf: *cf,
        start: region_end.clone(),
        end: end.clone(),
        limit,
    })
}

fn has_session(ctx: &ClientContext<'_>) -> bool {
    ctx.settings.has_sessions()
}

#[cfg(test)]
mod tests;

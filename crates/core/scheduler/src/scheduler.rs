//! `Scheduler::handle`, the entry point of the scheduler.

use std::sync::Arc;

use raftstore::rows::Content;
use serde::Serialize;
use types::{
    admin::{AdminError, AdminReply, AdminState},
    codec,
    disk::{DiskWrite, RowKey, RowOp},
    event::EventId,
    id::{Incarnation, PeerId, RegionId, StoreId, WriteSeq},
    io::{Delivered, Envelope, Input, Output},
    scheduler::{
        FromScheduler, OperatorEnd, OperatorReason, OperatorRequest, OperatorStep, RegionHeartbeat,
        Route, RouteReply, RouteRequest, SchedulerOptions, StoreState, ToScheduler, VoterChange,
    },
    sorted::{SortedMap, SortedSet},
    store::{PeerMeta, Region, RegionEpoch},
    time::StoreTime,
    view::{Fact, FactBody},
};

use crate::{
    cluster::Cluster,
    heartbeat,
    ids::Ids,
    manual,
    operator::Operator,
    operators::Operators,
    patrol::PatrolTimers,
    refused::Refused,
    region::RegionInfo,
    region_ids::RegionIds,
    rng::Rng,
    rows::{self, RegionRow, StoreRow},
    rules::{CORRECT, RuleRegistry, Rules},
    steps::PlanContext,
};

/// The maximum number of pending splits to track. The limit is needed because the scheduler is not
/// notified when a split is abandoned.
const MAX_PENDING_SPLITS: usize = 64;

/// The minimum interval between patrols, in microseconds.
pub const MIN_PATROL_INTERVAL_US: u64 = 1_000;

/// The scheduler state machine. See the crate documentation for an overview.
#[derive(Debug, Clone, Serialize)]
pub struct Scheduler {
    pub(crate) id: StoreId,
    pub(crate) incarnation: Incarnation,
    pub(crate) options: SchedulerOptions,
    /// The name of the injected bug, or `None` for the correct rules.
    pub(crate) rules: Option<String>,
    #[serde(skip)]
    pub(crate) table: &'static Rules,
    #[serde(skip)]
    pub(crate) rule_registry: RuleRegistry<Rules>,
    pub(crate) now: StoreTime,
    pub(crate) started: StoreTime,
    /// The time of the last message from any store.
    pub(crate) last_seen_at: StoreTime,
    pub(crate) cluster: Cluster,
    pub(crate) ids: Ids,
    /// `None` if regions get their IDs from `ids`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) region_ids: Option<RegionIds>,
    pub(crate) operators: Operators,
    /// Replicas that a canceled operator may have added. When such a replica appears in a region
    /// heartbeat, `remove_leftover_peer` decides whether to remove it.
    pub(crate) orphan_peers: SortedMap<RegionId, PeerMeta>,
    /// Maps the child region of each requested split to its parent. An entry is removed when the
    /// child sends its first heartbeat.
    pub(crate) split_parents: SortedMap<RegionId, RegionId>,
    /// The regions whose `version` changed too recently for an automatic merge, oldest first.
    pub(crate) recently_resized: Vec<(RegionId, StoreTime)>,
    pub(crate) rng: Rng,
    pub(crate) timers: PatrolTimers,
    /// Whether repair and balancing may start: enough regions have reported, or enough time has
    /// passed.
    pub(crate) is_prepared: bool,
    /// Regions that changed since their row was written, including removed ones.
    pub(crate) changed_regions: SortedSet<RegionId>,
    /// Stores that changed since their row was written.
    pub(crate) changed_stores: SortedSet<StoreId>,
    /// The sequence number of the last disk write that was started.
    pub(crate) written: WriteSeq,
    /// The sequence number of the last durable disk write. At most one write is in progress.
    pub(crate) durable: WriteSeq,
    pub(crate) refused: SortedMap<Refused, u64>,
}

/// Raises `max_replicas` and `patrol_us` to their minimum values if they are too low.
pub(crate) fn clamp_options(options: SchedulerOptions) -> SchedulerOptions {
    SchedulerOptions {
        max_replicas: options.max_replicas.max(1),
        patrol_us: options.patrol_us.max(MIN_PATROL_INTERVAL_US),
        ..options
    }
}

/// Reports that the scheduler's record of a region is now `region`.
pub(crate) fn report_record(region: &Region, output: &mut Output) {
    let body = FactBody::Recorded(Box::new(region.clone()));
    let cause = EventId::default();
    output.facts.push(Fact { cause, waited_for: None, region: region.id, body });
}

impl Scheduler {
    /// Handles all inputs that arrive at the same time, and fills `output`. The caller can send the
    /// resulting messages immediately, without waiting for the disk write.
    pub fn handle(&mut self, envelope: &Envelope, output: &mut Output) {
        output.clear();
        // Keep time monotonic even if the clock moves backward.
        self.now = self.now.max(envelope.now);
        for delivered in &envelope.inputs {
            if let Err(refused) = self.handle_input(delivered, output) {
                *self.refused.entry(refused).or_default() += 1;
            }
        }
        self.patrol(output);
        self.finish_output(Vec::new(), output);
    }

    /// A hash of the complete state, for comparing replays.
    #[must_use]
    pub fn state_hash(&self) -> u64 {
        codec::hash_of(self)
    }

    /// The number of rejected inputs, by reason.
    #[must_use]
    pub const fn refusal_counts(&self) -> &SortedMap<Refused, u64> {
        &self.refused
    }

    /// The last reported state of all regions and stores.
    #[must_use]
    pub const fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// The running and recently ended operators.
    #[must_use]
    pub const fn operators(&self) -> &Operators {
        &self.operators
    }

    /// The ID allocator.
    #[must_use]
    pub const fn ids(&self) -> &Ids {
        &self.ids
    }

    /// The name of the injected bug, or `None` if no bug is injected.
    #[must_use]
    pub fn injected_bug(&self) -> Option<&str> {
        self.rules.as_deref()
    }

    /// Whether the scheduler may repair and balance replicas. It starts to do so once enough
    /// regions have sent a heartbeat, or after a timeout.
    #[must_use]
    pub const fn is_prepared(&self) -> bool {
        self.is_prepared
    }

    fn handle_input(&mut self, delivered: &Delivered, output: &mut Output) -> Result<(), Refused> {
        match &delivered.input {
            Input::Wake => Ok(()),
            Input::Durable(seq) => self.on_durable(*seq, output),
            Input::ToScheduler { from, message } => self.handle_message(*from, message, output),
            Input::FindRoute(request) => {
                output.routes.push(self.find_route(request));
                Ok(())
            }
            Input::Operator(request) => {
                self.handle_operator_request(delivered.event, request, output)
            }
            Input::SchedulerOptions(options) => {
                self.options = clamp_options(*options);
                self.timers = PatrolTimers::starting_at(self.now);
                Ok(())
            }
            Input::Rules(name) => self.select_rules(name.as_deref()),
            Input::Message(_)
            | Input::Request(_)
            | Input::Admin(_)
            | Input::Options(_)
            | Input::FromScheduler(_) => Err(Refused::StoreInput),
        }
    }

    /// Switches to the named rules, or to the correct ones if `name` is `None`.
    pub(crate) fn select_rules(&mut self, name: Option<&str>) -> Result<(), Refused> {
        self.table = match name {
            Some(name) => self.rule_registry.find(name).ok_or(Refused::UnknownRules)?,
            None => &CORRECT,
        };
        self.rules = name.map(str::to_owned);
        Ok(())
    }

    fn on_durable(&mut self, seq: WriteSeq, output: &mut Output) -> Result<(), Refused> {
        if seq != self.written || self.written == self.durable {
            return Err(Refused::UnknownWrite);
        }
        self.durable = seq;
        self.ids.on_durable();
        if let Some(region_ids) = &mut self.region_ids {
            region_ids.on_durable();
        }
        for region in self.operators.on_durable(seq) {
            if let Some(info) = self.cluster.map().get(region) {
                let step = self.operators.advance_operator(info, self.table, self.now);
                output.from_scheduler.extend(step);
            }
        }
        Ok(())
    }

    fn handle_message(
        &mut self,
        from: StoreId,
        message: &ToScheduler,
        output: &mut Output,
    ) -> Result<(), Refused> {
        if from == StoreId::SCHEDULER || from.get() > self.ids.max_id() {
            return Err(Refused::OutOfRange);
        }
        self.ids.skip_past(from.get());
        let silence_us = self.now.since(self.last_seen_at);
        self.last_seen_at = self.now;
        if silence_us >= self.options.disconnected_us {
            // No store has reached the scheduler for a while, so the scheduler itself was probably
            // partitioned. Do not count this period as store downtime.
            self.cluster.stores_mut().exclude_downtime(silence_us);
        }
        if self.cluster.stores().get(from).is_none() {
            self.changed_stores.insert(from);
        }
        let store = self.cluster.stores_mut().get_or_add(from, self.now);
        store.last_seen_at = self.now;
        match message {
            ToScheduler::Store(heartbeat) => {
                store.reported = Some(*heartbeat);
                Ok(())
            }
            ToScheduler::Region(heartbeat) => self.handle_region_heartbeat(from, heartbeat, output),
            ToScheduler::AskSplit { region, key } => {
                self.handle_ask_split(from, region, key, output)
            }
            ToScheduler::AskPeerIds(change) => self.handle_ask_peer_ids(from, change, output),
            ToScheduler::TooFewKeys { region, epoch } => {
                self.handle_too_few_keys(from, *region, *epoch, output)
            }
            ToScheduler::ValidatePeer { region, epoch, peer } => {
                if peer.store != from {
                    return Err(Refused::UnknownMember);
                }
                self.notify_if_removed(*region, *epoch, *peer, output);
                Ok(())
            }
        }
    }

    /// Notifies `peer` of its removal if the scheduler knows a membership that is newer than
    /// `epoch` and excludes the peer. The epoch check prevents a peer that is still joining from
    /// being treated as removed. For an unknown region, the peer must ask the other stores.
    fn notify_if_removed(
        &self,
        region: RegionId,
        epoch: RegionEpoch,
        peer: PeerMeta,
        output: &mut Output,
    ) {
        let Some(info) = self.cluster.map().get(region) else {
            let stores = self
                .cluster
                .stores()
                .iter()
                .map(|store| store.id)
                .filter(|store| *store != peer.store)
                .collect();
            let message = FromScheduler::RegionUnknown { region, stores };
            output.from_scheduler.push((peer.store, message));
            return;
        };
        let known = &info.region;
        if known.epoch.conf_ver > epoch.conf_ver && known.peer(peer.id).is_none() {
            let message = FromScheduler::Removed { region: known.clone(), peer: peer.id };
            output.from_scheduler.push((peer.store, message));
        }
    }

    fn handle_region_heartbeat(
        &mut self,
        from: StoreId,
        report: &RegionHeartbeat,
        output: &mut Output,
    ) -> Result<(), Refused> {
        heartbeat::validate_heartbeat(report, from, self.ids.max_id())?;
        self.skip_ids_used_by_region(&report.region);
        let info = RegionInfo::from(report);
        let previous_term = self.cluster.leader_term(info.id());
        let Ok(displaced) =
            self.cluster.process_region_heartbeat(self.table, info.clone(), report.term, self.now)
        else {
            // A leader that was removed while partitioned keeps sending stale heartbeats. Respond
            // with a removal notice so that it can destroy itself.
            self.notify_if_removed(report.region.id, report.region.epoch, report.leader, output);
            return Err(Refused::StaleHeartbeat);
        };
        if displaced.before.as_ref().is_none_or(|before| before.region != info.region) {
            report_record(&info.region, output);
        }
        self.track_resize(displaced.before.as_ref(), &info);
        if !displaced.before.is_some_and(|before| before.has_same_persisted_state(&info)) {
            self.changed_regions.insert(info.id());
        }
        let parent = self.split_parents.remove(&info.id());
        for evicted in displaced.evicted {
            self.changed_regions.insert(evicted.id());
            self.finish_merge(&evicted, &info);
            if parent == Some(evicted.id()) {
                // The evicted region is the parent of a split. Its next heartbeat will report its
                // smaller range.
                self.operators.mark_awaiting_split_report(evicted.id());
            } else {
                self.orphan_peers.remove(&evicted.id());
            }
        }
        if let Some(parent) = parent {
            self.inherit_operator(parent, &info, output);
        }
        if previous_term.is_some_and(|term| term < report.term)
            && let Some(operator) = self.operators.get_mut(info.id())
        {
            operator.expire_transfer(self.now);
        }
        let step = self.operators.advance_operator(&info, self.table, self.now);
        output.from_scheduler.extend(step);
        self.remove_leftover_peer(&info, output);
        self.check_merge(&info, output);
        Ok(())
    }

    pub(crate) fn skip_ids_used_by_region(&mut self, region: &Region) {
        self.ids.skip_past(region.id.get());
        if let Some(region_ids) = &mut self.region_ids {
            region_ids.skip_past(region.id);
        }
        for peer in &region.peers {
            self.ids.skip_past(peer.id.get());
            self.ids.skip_past(peer.store.get());
        }
    }

    fn handle_ask_split(
        &mut self,
        from: StoreId,
        region: &Region,
        key: &bytes::Bytes,
        output: &mut Output,
    ) -> Result<(), Refused> {
        heartbeat::validate_region(region, self.ids.max_id())?;
        let known = self.cluster.map().get(region.id).ok_or(Refused::UnknownRegion)?.epoch();
        let epoch = region.epoch;
        if epoch.is_stale(known) {
            return Err(Refused::StaleEpoch);
        }
        if !region.contains(key) || *key == region.start {
            return Err(Refused::BadSplitKey);
        }
        self.skip_ids_used_by_region(region);
        let peers = region.peers.len() as u64;
        let first = self.ids.allocate(self.table, 1 + peers).ok_or(Refused::NoIds)?;
        let new_peers = (first + 1..=first + peers).map(PeerId::new);
        let new_region = match &mut self.region_ids {
            Some(region_ids) => region_ids.allocate(region).ok_or(Refused::NoIds)?,
            None => RegionId::new(first),
        };
        if self.split_parents.len() == MAX_PENDING_SPLITS {
            self.split_parents.pop_first();
        }
        self.split_parents.insert(new_region, region.id);
        let response = FromScheduler::SplitIds {
            region: region.id,
            epoch,
            key: key.clone(),
            new_region,
            new_peers: new_peers.collect(),
        };
        match &mut self.region_ids {
            Some(region_ids) => region_ids.hold(new_region, from, response),
            None => output.from_scheduler.push((from, response)),
        }
        Ok(())
    }

    /// Ends the operator that tries to split `region` in half.
    fn handle_too_few_keys(
        &mut self,
        from: StoreId,
        region: RegionId,
        epoch: RegionEpoch,
        output: &mut Output,
    ) -> Result<(), Refused> {
        let info = self.cluster.map().get(region).ok_or(Refused::UnknownRegion)?;
        if info.leader_store() != Some(from) {
            return Err(Refused::BadLeader);
        }
        if info.epoch() != epoch {
            return Err(Refused::StaleEpoch);
        }
        let steps = self.operators.get(region).map(Operator::remaining_steps);
        if let Some([OperatorStep::Split { key: None }, ..]) = steps {
            self.abandon_step(region, OperatorEnd::TooFewKeys, output);
        }
        Ok(())
    }

    fn handle_ask_peer_ids(
        &mut self,
        from: StoreId,
        change: &VoterChange,
        output: &mut Output,
    ) -> Result<(), Refused> {
        if change.added.len() > heartbeat::MAX_PEERS {
            return Err(Refused::TooManyPeers);
        }
        let Some(first) = self.ids.allocate(self.table, change.added.len() as u64) else {
            output.admin_replies.push(AdminReply {
                request: change.request,
                state: AdminState::Failed(AdminError::Busy),
            });
            return Err(Refused::NoIds);
        };
        let message = FromScheduler::PeerIds { change: change.clone(), first: PeerId::new(first) };
        output.from_scheduler.push((from, message));
        Ok(())
    }

    fn find_route(&self, request: &RouteRequest) -> RouteReply {
        let info = self.cluster.map().find(&request.key);
        let route = info.map(|info| Route { region: info.region.clone(), leader: info.leader });
        RouteReply { id: request.id, route }
    }

    /// Handles a user's request and responds with whether it was accepted. If the request starts an
    /// operator, a second response follows when the operator ends.
    fn handle_operator_request(
        &mut self,
        event: EventId,
        request: &OperatorRequest,
        output: &mut Output,
    ) -> Result<(), Refused> {
        let result = match *request {
            OperatorRequest::TakeOffline { store } => {
                self.set_store_state(store, StoreState::Offline)
            }
            OperatorRequest::BringOnline { store } => self.set_store_state(store, StoreState::Up),
            OperatorRequest::Cancel { region } => self.handle_cancel_request(region, output),
            OperatorRequest::Stop { region } => {
                self.operators.end_operator(region, OperatorEnd::Canceled);
                Ok(AdminState::Done)
            }
            _ => self.start_manual_operator(event, request, output),
        };
        output
            .admin_replies
            .push(AdminReply { request: event, state: result.unwrap_or_else(AdminState::Failed) });
        result.map(drop).map_err(|_| Refused::InvalidRequest)
    }

    fn handle_cancel_request(
        &mut self,
        region: RegionId,
        output: &mut Output,
    ) -> Result<AdminState, AdminError> {
        self.operators.get(region).ok_or(AdminError::NoChange)?;
        self.mark_orphan_peer(region, None);
        self.operators.end_operator(region, OperatorEnd::Canceled);
        if let Some(info) = self.cluster.map().get(region).cloned() {
            self.remove_leftover_peer(&info, output);
        }
        Ok(AdminState::Done)
    }

    fn start_manual_operator(
        &mut self,
        event: EventId,
        request: &OperatorRequest,
        output: &mut Output,
    ) -> Result<AdminState, AdminError> {
        let region = request.region().ok_or(AdminError::Unsupported)?;
        let info = self.cluster.map().get(region).cloned().ok_or(AdminError::Busy)?;
        let new = manual::needs_peer_id(request).then(|| self.allocate_peer_id());
        let mut steps = match *request {
            OperatorRequest::Merge { target, .. } => self.plan_merge(&info, target)?,
            _ => manual::plan_steps(&self.plan_context(), &info, request, new.flatten())?,
        };
        // A split does not cancel a running replica move. The move continues in both regions after
        // the split.
        if matches!(request, OperatorRequest::Split { .. })
            && let Some(running) = self.operators.get(region)
            && running.merge_target().is_none()
        {
            let moves =
                running.steps().iter().filter(|step| !matches!(step, OperatorStep::Split { .. }));
            steps.extend(moves.cloned());
        }
        let operator = Operator::new(&info, OperatorReason::Manual, steps, &self.options, self.now);
        self.register_and_dispatch_operator(&info, operator.with_request(Some(event)), output);
        Ok(AdminState::Pending)
    }

    fn set_store_state(
        &mut self,
        store: StoreId,
        state: StoreState,
    ) -> Result<AdminState, AdminError> {
        let known = self.cluster.stores_mut().get_mut(store).ok_or(AdminError::Busy)?;
        known.state = state;
        self.changed_stores.insert(store);
        Ok(AdminState::Done)
    }

    /// Starts an operator and sends its first step. The step is resent on each region heartbeat
    /// until it completes.
    pub(crate) fn start_operator(
        &mut self,
        info: &RegionInfo,
        reason: OperatorReason,
        steps: Vec<OperatorStep>,
        output: &mut Output,
    ) {
        let operator = Operator::new(info, reason, steps, &self.options, self.now);
        self.register_and_dispatch_operator(info, operator, output);
    }

    pub(crate) fn register_and_dispatch_operator(
        &mut self,
        info: &RegionInfo,
        mut operator: Operator,
        output: &mut Output,
    ) {
        operator.unsaved_until = operator.adds_requested_peer().then(|| self.written.next());
        self.mark_orphan_peer(info.id(), operator.added_peer());
        self.operators.start(operator);
        let step = self.operators.advance_operator(info, self.table, self.now);
        output.from_scheduler.extend(step);
    }

    /// The cluster state, the options and the local time that planning uses.
    #[must_use]
    pub const fn plan_context(&self) -> PlanContext<'_> {
        PlanContext { cluster: &self.cluster, options: &self.options, now: self.now }
    }

    /// Adds the next disk write, the next wake-up time and any operator responses to `output`.
    pub(crate) fn finish_output(&mut self, first: Vec<RowOp>, output: &mut Output) {
        output.write = self.build_next_write(first).map(Arc::new);
        output.from_scheduler.extend(self.region_ids.iter_mut().flat_map(RegionIds::release));
        output.wake_at = self.wake_at();
        output.admin_replies.extend(self.operators.take_replies());
        let for_requests = self.operators.running().filter(|operator| {
            matches!(operator.reason(), OperatorReason::Manual | OperatorReason::RemoveExtra)
        });
        output.busy_regions.extend(for_requests.map(Operator::region));
    }

    /// Builds the next disk write, unless one is in progress. It contains all changes since the
    /// last write, so the persisted rows are always consistent.
    fn build_next_write(&mut self, first: Vec<RowOp>) -> Option<DiskWrite> {
        if self.written != self.durable {
            return None;
        }
        let mut ops = first;
        ops.extend(self.ids.reserve_next_block().map(rows::put_ids_op));
        let next_region = self.region_ids.as_mut().and_then(RegionIds::start_write);
        ops.extend(next_region.map(rows::put_region_ids_op));
        self.changed_regions.extend(self.operators.take_changed());
        for id in std::mem::take(&mut self.changed_regions) {
            ops.push(match self.cluster.map().get(id).cloned() {
                Some(info) => {
                    let requested = self.operators.get(id).and_then(Operator::to_saved);
                    rows::put_region_op(&RegionRow { info, requested })
                }
                None => rows::delete_region_op(id),
            });
        }
        for id in std::mem::take(&mut self.changed_stores) {
            if let Some(store) = self.cluster.stores().get(id) {
                ops.push(rows::put_store_op(StoreRow { store: id, state: store.state }));
            }
        }
        if ops.is_empty() {
            return None;
        }
        self.written = self.written.next();
        let seq = self.written;
        ops.push(rows::put_meta_op(RowKey::LastWrite, &Content::LastWrite(seq)));
        Some(DiskWrite { seq, ops })
    }
}

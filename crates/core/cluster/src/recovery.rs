//! Works out the consequences of unsafe recoveries: which writes they lose or commit, and how they
//! appear in the client history.

mod ledger;

use bytes::Bytes;
use types::{
    action::OperationId,
    frame::OperationState,
    id::{ClientId, RegionId, StoreId},
    raft::LogPosition,
    recovery::{RecoveredState, RecoveryReport},
    sorted::SortedSet,
    store::{Change, Command, CommandResult, Region, Reply, Request},
    time::VirtualTime,
    view::{Fact, FactBody},
};

use self::ledger::{
    Damage, Ledger, MAX_DETAILED_WRITES, Write, is_affected, is_kept, is_same_operation,
};
use crate::{
    projection::Projection,
    workload::{History, HistoryEvent},
};

/// The client to which the history attributes the changes that recoveries make.
const RECOVERY_CLIENT: ClientId = ClientId::ZERO;
/// The number of requests after which the ledger is pruned.
const PRUNE_INTERVAL: u64 = 256;
const MAX_REPORTS: usize = 64;

#[derive(Debug, Clone, Default)]
pub(crate) struct RecoveryTracker {
    /// The generation of the last recovery that was requested in this segment.
    pub(crate) generation: u64,
    /// The stores whose disks were corrupted since they last ran.
    pub(crate) corrupted: SortedSet<StoreId>,
    /// The operations whose results a recovery has invalidated.
    pub(crate) invalidated: Vec<(ClientId, OperationId)>,
    /// Whether writes were acknowledged before the tracker was created.
    is_resumed: bool,
    /// The first write that each region acknowledged after a reload. A survivor that has applied it
    /// has all writes from before the reload.
    first_writes: Vec<(RegionId, u64, LogPosition)>,
    ledger: Ledger,
    requests: u64,
    /// The recoveries that their survivors have not persisted yet.
    unconfirmed: Vec<(StoreId, RecoveredState)>,
    confirmed: Vec<(RecoveredState, RecoveryReport)>,
    repeatable: Vec<Request>,
    last_operation: OperationId,
}

impl RecoveryTracker {
    pub(crate) fn new(segment: u32) -> Self {
        Self {
            // Recoveries from before a reload are unknown while their stores are down, so each
            // segment has its own range of generations.
            generation: u64::from(segment.min(1 << 20) - 1) * 100,
            is_resumed: segment > 1,
            ..Self::default()
        }
    }

    pub(crate) fn reports(&self) -> impl DoubleEndedIterator<Item = &RecoveryReport> {
        self.confirmed.iter().map(|(_, report)| report)
    }

    /// The stores that are persisting a recovery of `region`.
    pub(crate) fn recovering_stores(&self, region: RegionId) -> impl Iterator<Item = StoreId> {
        let all = self.unconfirmed.iter();
        let all = all.filter(move |(_, it)| it.plan.regions.iter().any(|it| it.id == region));
        all.map(|(store, _)| *store)
    }

    pub(crate) fn on_request(&mut self, request: &Request, projection: &Projection) {
        if request.is_probe() {
            return;
        }
        self.ledger.on_request(request);
        self.requests += 1;
        if !self.requests.is_multiple_of(PRUNE_INTERVAL) {
            return;
        }
        let outdated = projection.outdated_replicas();
        self.ledger.prune(&|region, epoch, key, at| {
            // A replica that has missed a split can be the survivor for both halves.
            let is_missed = outdated.iter().any(|(it, _)| {
                it.epoch.generation() == epoch.generation()
                    && it.epoch.version < epoch.version
                    && it.contains(key)
            });
            let is_everywhere = !is_missed && at.index <= projection.flushed_everywhere(region);
            !self.unconfirmed.iter().any(|(_, it)| it.plan.source.contains(key))
                && (is_everywhere || projection.is_superseded(epoch, key))
        });
    }

    /// Records a store's reply, and returns whether a recovery has invalidated its result.
    pub(crate) fn on_reply(&mut self, reply: &Reply, projection: &Projection) -> bool {
        let (Some(write), Ok(result)) = (self.ledger.take_request(reply), &reply.result) else {
            return false;
        };
        let request = &write.request;
        let is_superseded = |(_, key): (_, &Bytes)| projection.is_superseded(request.epoch, key);
        let is_stale = request.command.keys().any(is_superseded);
        let is_repeated = self.repeatable.iter().any(|it| is_same_operation(it, request));
        if self.is_resumed && !result.has_written() {
            // The result may show a write from before the reload.
            self.ledger.add_untracked_keys(&request.command);
        }
        if result.has_written() && self.ledger.is_first_acknowledgment(request) {
            match is_stale {
                true => self.on_stale_write(write),
                false => self.on_write(write),
            }
        }
        is_stale || is_repeated
    }

    fn on_write(&mut self, write: Write) {
        let group = (write.request.region, write.request.epoch.generation());
        if self.is_resumed && !self.first_writes.iter().any(|it| (it.0, it.1) == group) {
            self.first_writes.extend(write.at.map(|at| (group.0, group.1, at)));
        }
        self.ledger.add_acknowledged(write);
    }

    /// Records a write that old replicas acknowledged after a recovery.
    fn on_stale_write(&mut self, write: Write) {
        let mut all = self.confirmed.iter_mut();
        let Some((state, report)) = all.find(|(it, _)| is_affected(it, &write.request)) else {
            return;
        };
        if is_kept(state, &write) {
            let committed = &mut report.committed;
            committed.listed.retain(|it| !is_same_operation(it, &write.request));
            committed.count = committed.listed.len() as u64;
            return;
        }
        report.lost.count += 1;
        if report.lost.listed.len() > 2 * MAX_DETAILED_WRITES {
            report.lost.listed.drain(..MAX_DETAILED_WRITES);
        }
        report.lost.listed.push(write.request);
    }

    /// Observes a fact before the projection does.
    pub(crate) fn on_fact(
        &mut self,
        (store, fact): (StoreId, &Fact),
        projection: &Projection,
        history: &mut History,
        now: VirtualTime,
    ) {
        match &fact.body {
            FactBody::Proposed { request, at } => self.ledger.on_proposed(*request, *at),
            FactBody::Recovering(state) => self.unconfirmed.push((store, (**state).clone())),
            FactBody::PeerRemoved { .. } if !self.confirmed.is_empty() => {
                let outdated = projection.outdated_replicas();
                let own = outdated.iter().find(|it| (it.0.id, it.1.id) == (fact.region, store));
                for (_, report) in &mut self.confirmed {
                    let replaces = |old: &Region| {
                        report.regions.iter().any(|it| it.supersedes(old.epoch, &old.start))
                    };
                    if own.is_some_and(|(old, _)| replaces(old))
                        && !report.tombstoned.contains(&store)
                    {
                        report.tombstoned.push(store);
                    }
                }
            }
            FactBody::Started { region, .. } | FactBody::RegionChanged { region, .. } => {
                self.corrupted.remove(&store);
                // After a crash, the epoch on disk shows whether the recovery was persisted.
                let is_decided = |(on, it): &(StoreId, RecoveredState)| {
                    *on == store && it.plan.source.id == region.id && !region.peers.is_empty()
                };
                if let Some(found) = self.unconfirmed.iter().position(is_decided) {
                    let (_, state) = self.unconfirmed.remove(found);
                    let is_current = !projection.is_superseded(region.epoch, &region.start);
                    if state.plan.regions.contains(region) && is_current {
                        self.confirm(store, state, history, now);
                    }
                }
            }
            _ => {}
        }
    }

    fn confirm(
        &mut self,
        survivor: StoreId,
        mut state: RecoveredState,
        history: &mut History,
        at: VirtualTime,
    ) {
        let Damage { lost, committed, is_exact, keys, repeatable } = self.ledger.assess(&state);
        // To the linearizability checker, a recovery is one write that sets the damaged keys to the
        // survivor's values. All other keys, and all later operations, are checked as usual.
        let data = std::mem::take(&mut state.data);
        let changes = keys.into_iter().map(|(cf, key)| {
            let found = data.binary_search_by(|it| (it.cf, &it.key).cmp(&(cf, &key)));
            let value = found.ok().and_then(|found| data[found].value.clone());
            Change { cf, key, value }
        });
        let (changes, result) = (changes.collect::<Vec<_>>(), CommandResult::Batch);
        if !changes.is_empty() {
            let done = OperationState::Done { at, result };
            self.record_operation(Command::Batch { changes }, done, history, at);
        }
        for request in repeatable {
            let unknown = OperationState::Unknown { since: at };
            self.record_operation(request.command.clone(), unknown, history, at);
            self.repeatable.push(request);
        }
        let source = &state.plan.source;
        let has_earlier_writes = self.first_writes.iter().any(|(region, generation, at)| {
            (*region, *generation) == (source.id, source.epoch.generation())
                && at.index <= state.applied
        });
        let is_known = !self.is_resumed || has_earlier_writes && state.plan.regions.len() == 1;
        let report = RecoveryReport {
            regions: state.plan.regions.clone(),
            survivor,
            lost,
            committed,
            is_exact: is_exact && is_known,
            ..RecoveryReport::default()
        };
        if self.confirmed.len() == MAX_REPORTS {
            self.confirmed.remove(0);
        }
        self.confirmed.push((state, report));
    }

    fn record_operation(
        &mut self,
        command: Command,
        state: OperationState,
        history: &mut History,
        at: VirtualTime,
    ) {
        self.last_operation = self.last_operation.next();
        let (client, operation) = (RECOVERY_CLIENT, self.last_operation);
        history.push(HistoryEvent::Invoked { client, operation, at, command });
        history.push(HistoryEvent::Returned { client, operation, at, state });
    }

    /// Replaces the invalidated results in `history` with unknown outcomes.
    pub(crate) fn mask_results(&mut self, history: &mut History) {
        for event in &mut history.events {
            if let HistoryEvent::Returned { client, operation, at, state } = event
                && matches!(state, OperationState::Done { .. })
                && let Some(found) =
                    self.invalidated.iter().position(|it| *it == (*client, *operation))
            {
                self.invalidated.remove(found);
                *state = OperationState::Unknown { since: *at };
            }
        }
    }
}

//! Works out the consequences of unsafe recoveries: which writes they lose or commit, and how they
//! appear in the client history.

mod history;
mod ledger;
mod ui_writes;

use bytes::Bytes;
use frames::recovery::{RecoveryReport, Writes};
use serde::{Deserialize, Serialize};
use types::{
    admin::{AdminReply, AdminState},
    event::EventId,
    id::{ClientId, RegionId, StoreId},
    raft::LogIndex,
    recovery::{RecoveredState, RecoveryPlan},
    sorted::{SortedMap, SortedSet},
    store::{Change, CommandResult, Region, RegionEpoch, Reply, Request},
    time::VirtualTime,
    view::{Fact, FactBody},
};

pub(crate) use self::ui_writes::UiWrites;
use self::{
    history::{Correction, HistoryEditor},
    ledger::{KeySet, Ledger, MAX_DETAILED_WRITES, Write, is_affected, is_kept, is_same_operation},
};
use crate::{
    UI_CLIENT, client::Client, projection::Projection, saved::SavedDamage, workload::History,
};

/// The number of requests after which the ledger is pruned.
const PRUNE_INTERVAL: u64 = 256;
const MAX_REPORTS: usize = 64;
/// The maximum number of reports in a frame, and in the saved cluster.
pub(crate) const MAX_SHOWN_REPORTS: usize = 8;
/// The maximum number of writes that those reports list for each count.
const MAX_SHOWN_WRITES: usize = 20;

pub(crate) fn newest_writes(writes: &Writes) -> Writes {
    let first = writes.listed.len().saturating_sub(MAX_SHOWN_WRITES);
    Writes { count: writes.count, listed: writes.listed[first..].to_vec() }
}

/// A recovery that a store has received. Until the store reports the result, or starts again after
/// a crash, the new regions may or may not exist.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct StartedRecovery {
    pub(crate) survivor: StoreId,
    /// The event that delivered the request.
    pub(crate) request: EventId,
    pub(crate) regions: Vec<Region>,
}

impl StartedRecovery {
    pub(crate) fn overlaps(&self, other: &Region) -> bool {
        self.regions.iter().any(|region| region.overlaps(other))
    }

    /// Whether the recovery takes over some keys of `old`.
    pub(crate) fn replaces(&self, old: &Region) -> bool {
        self.regions
            .iter()
            .any(|region| region.epoch.generation > old.epoch.generation && region.overlaps(old))
    }
}

/// A state that a survivor has reported, but not persisted yet.
#[derive(Debug, Clone)]
struct Unconfirmed {
    survivor: StoreId,
    state: RecoveredState,
}

/// A recovery that its survivor has persisted.
#[derive(Debug, Clone)]
struct Confirmed {
    /// The recovered state, without its data.
    state: RecoveredState,
    report: RecoveryReport,
    /// Whether the recovery happened before a reload.
    is_restored: bool,
}

impl Confirmed {
    /// Restores a saved recovery. Its state has no log, so it keeps no write that old replicas
    /// acknowledge from now on.
    fn restore(report: &RecoveryReport) -> Option<Self> {
        let source = Region { epoch: RegionEpoch::default(), ..report.regions.first()?.clone() };
        let state = RecoveredState {
            plan: RecoveryPlan { source, regions: report.regions.clone() },
            applied: LogIndex::ZERO,
            applied_hash: 0,
            overwritten: Vec::new(),
            forced: Vec::new(),
            sessions: Vec::new(),
            data: Vec::new(),
        };
        Some(Self { state, report: report.clone(), is_restored: true })
    }
}

/// The first write that a Raft group acknowledged after a reload. A survivor that has applied it
/// has all writes from before the reload.
#[derive(Debug, Clone, Copy)]
struct FirstWrite {
    region: RegionId,
    generation: u64,
    index: LogIndex,
}

/// The parts of the conductor that the tracker uses when a recovery completes.
pub(crate) struct RecoveryContext<'a> {
    pub(crate) projection: &'a Projection,
    pub(crate) clients: &'a SortedMap<ClientId, Client>,
    pub(crate) history: &'a mut History,
    pub(crate) now: VirtualTime,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct RecoveryTracker {
    pub(crate) started: Vec<StartedRecovery>,
    /// The stores whose disks were corrupted since they last ran.
    pub(crate) corrupted: SortedSet<StoreId>,
    /// Whether the queue contains an `Event::NotifySuperseded`.
    pub(crate) are_notices_scheduled: bool,
    pub(crate) ui_writes: UiWrites,
    /// Whether writes were acknowledged before the tracker was created.
    is_resumed: bool,
    first_writes: Vec<FirstWrite>,
    /// The keys whose values clients have observed since a reload.
    observed_keys: KeySet,
    ledger: Ledger,
    requests: u64,
    unconfirmed: Vec<Unconfirmed>,
    confirmed: Vec<Confirmed>,
    editor: HistoryEditor,
}

impl RecoveryTracker {
    /// Creates the tracker for a segment. `started` are the undecided recoveries of earlier ones.
    pub(crate) fn new(segment: u32, started: Vec<StartedRecovery>, damage: &SavedDamage) -> Self {
        Self {
            started,
            is_resumed: segment > 1,
            ui_writes: damage.ui_writes.clone(),
            confirmed: damage.reports.iter().filter_map(Confirmed::restore).collect(),
            ..Self::default()
        }
    }

    pub(crate) fn reports_of_segment(&self) -> impl Iterator<Item = &RecoveryReport> {
        let current = self.confirmed.iter().filter(|recovery| !recovery.is_restored);
        current.map(|recovery| &recovery.report)
    }

    pub(crate) fn reports(&self) -> impl DoubleEndedIterator<Item = &RecoveryReport> {
        self.confirmed.iter().map(|recovery| &recovery.report)
    }

    /// Drops the undecided recoveries of a store that has reported its disk, or has lost it.
    pub(crate) fn forget_recoveries_on(&mut self, store: StoreId) {
        self.started.retain(|recovery| recovery.survivor != store);
        self.unconfirmed.retain(|recovery| recovery.survivor != store);
    }

    /// Drops a recovery that its survivor has rejected.
    pub(crate) fn on_admin_reply(&mut self, reply: AdminReply) {
        if let AdminState::Failed(_) = reply.state {
            self.started.retain(|recovery| recovery.request != reply.request);
        }
    }

    pub(crate) fn on_request(&mut self, request: &Request, projection: &Projection) {
        if request.is_probe() {
            return;
        }
        let is_late =
            request.command.keys().all(|(_, key)| projection.is_superseded(request.epoch, key));
        self.ledger.on_request(request, is_late);
        self.requests += 1;
        if self.requests.is_multiple_of(PRUNE_INTERVAL) {
            self.prune_ledger(projection);
        }
    }

    fn prune_ledger(&mut self, projection: &Projection) {
        let outdated = projection.outdated_replicas();
        self.ledger.prune(&|write| {
            // A replica that has missed a split or a recovery can still become the survivor.
            let may_be_missed = outdated.iter().any(|replica| replica.region.contains(write.key))
                || self
                    .unconfirmed
                    .iter()
                    .any(|recovery| recovery.state.plan.source.contains(write.key));
            let is_everywhere = write.at.index <= projection.flushed_everywhere(write.region);
            !may_be_missed && (is_everywhere || projection.is_superseded(write.epoch, write.key))
        });
    }

    /// Records a store's reply before `client` receives it.
    pub(crate) fn on_reply(
        &mut self,
        reply: &Reply,
        client: Option<&Client>,
        projection: &Projection,
    ) {
        let (Some(write), Ok(result)) = (self.ledger.take_request(reply), &reply.result) else {
            return;
        };
        let request = &write.request;
        let is_stale =
            accessed_keys(request, result).any(|key| projection.is_superseded(request.epoch, key));
        if self.is_resumed {
            let cf = request.command.keys().map(|(cf, _)| cf).next().unwrap_or_default();
            self.observed_keys.add_command(&request.command);
            self.observed_keys.extend(scanned_keys(result).map(|key| (cf, key.clone())));
        }
        if let Some(operation) = client.and_then(|client| client.unresolved_operation(reply.id))
            && let Some(correction) = self.correction_for(&write, is_stale)
        {
            self.editor.correct(request.id.client, operation, correction);
        }
        if result.has_written() && self.ledger.is_first_acknowledgment(request) {
            if request.id.client == UI_CLIENT
                && let Some(&operation) = client.and_then(|client| client.unanswered.get(&reply.id))
            {
                let is_lost = is_stale && !self.is_kept_by_recovery(&write);
                self.ui_writes.push(operation, &write, is_lost);
            }
            if is_stale {
                self.on_stale_write(write);
            } else {
                self.on_write(write);
            }
        }
    }

    /// How the history must change a successful response to `write`, if at all. `is_stale` is set
    /// if the response comes from a replica that a recovery has replaced.
    fn correction_for(&self, write: &Write, is_stale: bool) -> Option<Correction> {
        if write.is_late && write.request.session.is_none() {
            // Only a session would let the client send the operation to the new generation too.
            Some(Correction::NoEffect)
        } else if is_stale || self.editor.is_result_unreliable(&write.request) {
            Some(Correction::Unknown)
        } else {
            None
        }
    }

    fn on_write(&mut self, write: Write) {
        let region = write.request.region;
        let generation = write.request.epoch.generation;
        if self.is_resumed
            && self.first_write(region, generation).is_none()
            && let Some(at) = write.at
        {
            self.first_writes.push(FirstWrite { region, generation, index: at.index });
        }
        self.ledger.add_acknowledged(write);
    }

    fn first_write(&self, region: RegionId, generation: u64) -> Option<&FirstWrite> {
        self.first_writes
            .iter()
            .find(|first| first.region == region && first.generation == generation)
    }

    /// Whether the recovery that replaced the group of `write` has its effect.
    fn is_kept_by_recovery(&self, write: &Write) -> bool {
        let mut states = self.confirmed.iter().map(|recovery| &recovery.state);
        states
            .find(|state| is_affected(state, &write.request))
            .is_some_and(|state| is_kept(state, write))
    }

    /// Records a write that old replicas acknowledged after a recovery.
    fn on_stale_write(&mut self, write: Write) {
        // One of those replicas can become the survivor of a later recovery.
        self.ledger.add_untracked_keys(&write.request.command);
        let recovery =
            self.confirmed.iter_mut().find(|recovery| is_affected(&recovery.state, &write.request));
        let Some(Confirmed { state, report, .. }) = recovery else {
            return;
        };
        if is_kept(state, &write) {
            let committed = &mut report.committed;
            committed.listed.retain(|request| !is_same_operation(request, &write.request));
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
    pub(crate) fn on_fact(&mut self, store: StoreId, fact: &Fact, ctx: &mut RecoveryContext<'_>) {
        match &fact.body {
            FactBody::Proposed { request, at } => self.ledger.on_proposed(*request, *at),
            FactBody::Recovering(state) => {
                self.unconfirmed.push(Unconfirmed { survivor: store, state: (**state).clone() });
            }
            FactBody::PeerRemoved { .. } => {
                if let Some(replica) = ctx.projection.replica_on(fact.region, store) {
                    self.on_replica_destroyed(store, replica.region);
                }
            }
            FactBody::Started { region, .. } | FactBody::RegionChanged { region, .. } => {
                self.corrupted.remove(&store);
                self.on_region_reported(store, region, ctx);
            }
            _ => {}
        }
    }

    fn on_replica_destroyed(&mut self, store: StoreId, region: &Region) {
        for Confirmed { report, .. } in &mut self.confirmed {
            if report.replaces(region) && !report.tombstoned.contains(&store) {
                report.tombstoned.push(store);
            }
        }
    }

    /// Confirms the recovery that has created `region` on `store`, if there is one. The store
    /// reports the region once the recovery is durable, or when it starts after a crash.
    fn on_region_reported(
        &mut self,
        store: StoreId,
        region: &Region,
        ctx: &mut RecoveryContext<'_>,
    ) {
        self.started
            .retain(|recovery| recovery.survivor != store || !recovery.regions.contains(region));
        let position = self.unconfirmed.iter().position(|recovery| {
            recovery.survivor == store && recovery.state.plan.regions.contains(region)
        });
        if let Some(position) = position {
            let recovery = self.unconfirmed.remove(position);
            if !ctx.projection.is_superseded(region.epoch, &region.start) {
                self.confirm(recovery, ctx);
            }
        }
    }

    fn confirm(&mut self, recovery: Unconfirmed, ctx: &mut RecoveryContext<'_>) {
        let Unconfirmed { survivor, mut state } = recovery;
        let data = std::mem::take(&mut state.data);
        let source = &state.plan.source;
        let is_from_old_generation = ctx.projection.is_superseded(source.epoch, &source.start);
        let has_known_past = !self.is_resumed
            || (!is_from_old_generation && self.has_writes_from_before_reload(&state));
        if is_from_old_generation {
            self.ledger.stop_tracking_keys();
        }
        self.ui_writes.on_recovery(&state);
        let mut damage = self.ledger.assess(&state);
        if is_from_old_generation || !has_known_past {
            // The survivor's values may come from writes that are not in the history.
            damage.keys.extend(data.iter().map(|pair| (pair.cf, pair.key.clone())));
            damage.keys.extend(self.observed_keys.iter().cloned());
        }
        self.editor.distrust_recorded_results(&state.sessions);
        self.editor.record_recovery(
            recovered_values(&state.plan, &damage.keys, &data),
            &damage,
            ctx,
        );
        let report = RecoveryReport {
            regions: state.plan.regions.clone(),
            survivor,
            lost: damage.lost,
            committed: damage.committed,
            is_exact: damage.is_exact && has_known_past,
            ..RecoveryReport::default()
        };
        if self.confirmed.len() == MAX_REPORTS {
            self.confirmed.remove(0);
        }
        self.confirmed.push(Confirmed { state, report, is_restored: false });
    }

    fn has_writes_from_before_reload(&self, state: &RecoveredState) -> bool {
        let source = &state.plan.source;
        let first = self.first_write(source.id, source.epoch.generation);
        state.plan.regions.len() == 1 && first.is_some_and(|first| first.index <= state.applied)
    }

    /// Corrects the results in `history` that recoveries have invalidated or anticipated.
    pub(crate) fn correct_history(&mut self, history: &mut History) {
        self.editor.apply_corrections(history);
    }
}

fn scanned_keys(result: &CommandResult) -> impl Iterator<Item = &Bytes> {
    let pairs = match result {
        CommandResult::Scan { pairs } => &pairs[..],
        _ => &[],
    };
    pairs.iter().map(|(key, _)| key)
}

fn accessed_keys<'a>(
    request: &'a Request,
    result: &'a CommandResult,
) -> impl Iterator<Item = &'a Bytes> {
    request.command.keys().map(|(_, key)| key).chain(scanned_keys(result))
}

/// The values in `data`, which is sorted, of those `keys` that `plan` recovers.
fn recovered_values(plan: &RecoveryPlan, keys: &KeySet, data: &[Change]) -> Vec<Change> {
    keys.iter()
        .filter(|(_, key)| plan.contains(key))
        .map(|(cf, key)| {
            let position = data.binary_search_by(|pair| (&pair.cf, &pair.key).cmp(&(cf, key)));
            let value = position.ok().and_then(|position| data[position].value.clone());
            Change { cf: *cf, key: key.clone(), value }
        })
        .collect()
}

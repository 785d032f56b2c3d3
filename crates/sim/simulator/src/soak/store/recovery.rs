//! Crashes majorities, recovers the regions, and checks the reported damage against the data.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use cluster::{HostEvent, Observed, rng::Rng, sim::ScriptStep};
use frames::{action::Action, recovery::RecoveryReport};
use types::{
    event::EventId,
    id::{ClientId, StoreId},
    raft::LogIndex,
    recovery::RecoveredState,
    store::{AdminCommand, ColumnFamily, Command, CommandResult, Region, Request, RequestId},
    time::{US_PER_MS, VirtualTime},
    view::FactBody,
};

use super::{Plan, RareEvent, Reason, SeedReport, SoakRun};

/// Probability that a seed tests recovery, in thousandths.
const RECOVERY_PERMILLE: u64 = 250;

impl Plan {
    /// Adds episodes in which one or two stores fall behind and all others crash. The crashed
    /// stores return later, often while they still cannot reach the survivors.
    pub(super) fn add_quorum_losses(&mut self, seed: u64) {
        let mut rng = Rng::new(&("quorum loss", seed));
        let settings = self.config.cluster.settings;
        self.recovers = rng.chance(RECOVERY_PERMILLE) && !settings.dialect().fixed_membership;
        if !self.recovers {
            return;
        }
        // A recovery can leave a region with a single replica, so every store has to be healed.
        self.core = (1..=settings.stores).map(StoreId::new).collect();
        self.core.retain(|store| !self.lost_disks.contains(store));
        for _ in 0..rng.between(1, 3) {
            let mut lost: Vec<StoreId> = (1..=settings.stores).map(StoreId::new).collect();
            let kept = (0..rng.between(1, 2)).map(|_| lost.remove(rng.index(lost.len())));
            let groups = vec![kept.collect(), lost.clone()];
            let cut = rng.between(1_000, self.until.get() / US_PER_MS - 6_000);
            let crash = cut + rng.below(1_000);
            let restart = crash + rng.between(100, 2_500);
            let heal = crash + rng.below(4_500);
            self.schedule_action(cut, Action::Partition { groups });
            self.schedule_action(heal, Action::Heal);
            for store in lost {
                self.schedule_action(crash, Action::Crash { store });
                self.schedule_action(restart, Action::Start { store });
            }
        }
        self.config.script.sort_by_key(|(at, _)| *at);
    }

    fn schedule_action(&mut self, at_ms: u64, action: Action) {
        self.config.script.push((VirtualTime::new(at_ms * US_PER_MS), ScriptStep::Act(action)));
    }
}

/// A write request that reached a store.
struct Attempt {
    request: Request,
    index: Option<LogIndex>,
    is_acknowledged: bool,
}

/// The writes that a store acknowledged in one output.
#[derive(Default)]
struct Acknowledgments {
    event: EventId,
    requests: Vec<RequestId>,
}

/// How a recovery report contradicts what the host observed.
#[derive(Debug, thiserror::Error)]
enum ReportError {
    #[error("no store began this recovery")]
    NotStarted,
    #[error("the write {0:?} is listed as lost, but it was never acknowledged")]
    LostButUnacknowledged(RequestId),
    #[error("the write {0:?} is listed as unacknowledged, but it was acknowledged")]
    CommittedButAcknowledged(RequestId),
    #[error("{key:?} is {value:?}, but the last kept write is {last:?}")]
    WrongValue { key: Bytes, value: Option<Bytes>, last: Option<Box<Request>> },
}

/// Everything that the host observed about writes and recoveries.
pub(super) struct Recoveries {
    rng: Rng,
    attempts: BTreeMap<RequestId, Attempt>,
    states: Vec<RecoveredState>,
    /// Every reported version of the recovered regions and their descendants, oldest first.
    pub(super) regions: Vec<Region>,
    has_split_brain: bool,
    /// Each store's latest output with acknowledgments.
    latest: BTreeMap<StoreId, Acknowledgments>,
    /// The acknowledgments that a crash may have discarded before they were sent.
    unsent: BTreeSet<RequestId>,
}

/// The value that `command` writes or appends to a key: `Some(None)` for a delete.
fn written_value<'a>(
    command: &'a Command,
    cf: ColumnFamily,
    key: &Bytes,
) -> Option<Option<&'a Bytes>> {
    command.keys().find(|written| *written == (cf, key))?;
    Some(match command {
        Command::Put { value, .. } | Command::Append { value, .. } => Some(value),
        Command::CompareAndSet { new, .. } => Some(new),
        Command::Batch { changes } => {
            changes.iter().rfind(|change| change.cf == cf && change.key == *key)?.value.as_ref()
        }
        _ => None,
    })
}

/// Whether `written` is the last part of `value`. Workloads write unique values.
fn is_last_write(value: Option<&Bytes>, written: Option<&Bytes>) -> bool {
    match (value, written) {
        (Some(value), Some(written)) => {
            value == written || written.starts_with(b"+") && value.ends_with(written)
        }
        (value, written) => value == written,
    }
}

impl Recoveries {
    pub(super) fn new(seed: u64) -> Self {
        Self {
            rng: Rng::new(&("recovery", seed)),
            attempts: BTreeMap::new(),
            states: Vec::new(),
            regions: Vec::new(),
            has_split_brain: false,
            latest: BTreeMap::new(),
            unsent: BTreeSet::new(),
        }
    }

    pub(super) fn record(&mut self, observed: &[Observed]) {
        for Observed { store, event, host_event, .. } in observed {
            match host_event {
                HostEvent::Request(request)
                    if request.command.is_write() && !request.is_probe() =>
                {
                    let request = Request::clone(request);
                    let attempt = Attempt { request, index: None, is_acknowledged: false };
                    self.attempts.insert(attempt.request.id, attempt);
                }
                HostEvent::Reply(reply)
                    if reply.result.as_ref().is_ok_and(CommandResult::has_written) =>
                {
                    self.record_acknowledgment(*store, *event, reply.id);
                }
                HostEvent::Down => {
                    self.unsent.extend(self.latest.remove(store).unwrap_or_default().requests);
                }
                HostEvent::Fact(fact) => match &fact.body {
                    FactBody::Proposed { request, at } => {
                        if let Some(attempt) = self.attempts.get_mut(request) {
                            attempt.index = Some(at.index);
                        }
                    }
                    FactBody::Recovering(state) => self.states.push((**state).clone()),
                    // A survivor that crashes during its recovery reports the result in `Started`.
                    FactBody::Started { region, .. } | FactBody::RegionChanged { region, .. }
                        if region.epoch.generation > 0 && !region.peers.is_empty() =>
                    {
                        self.regions.push((**region).clone());
                    }
                    _ => {}
                },
                _ => {}
            }
        }
    }

    fn record_acknowledgment(&mut self, store: StoreId, event: EventId, request: RequestId) {
        if let Some(attempt) = self.attempts.get_mut(&request) {
            attempt.is_acknowledged = true;
        }
        let latest = self.latest.entry(store).or_default();
        if latest.event != event {
            *latest = Acknowledgments { event, requests: Vec::new() };
        }
        latest.requests.push(request);
    }

    fn is_acknowledged(&self, request: RequestId) -> bool {
        self.attempts.get(&request).is_some_and(|attempt| attempt.is_acknowledged)
    }

    /// Groups by key the attempts that were sent to the predecessors of the `recovered` regions.
    fn attempts_by_key(
        &self,
        recovered: &[Region],
    ) -> BTreeMap<(ColumnFamily, &Bytes), Vec<&Attempt>> {
        let mut by_key: BTreeMap<_, Vec<&Attempt>> = BTreeMap::new();
        for attempt in self.attempts.values() {
            for (cf, key) in attempt.request.command.keys() {
                if recovered.iter().any(|region| region.supersedes(attempt.request.epoch, key)) {
                    by_key.entry((cf, key)).or_default().push(attempt);
                }
            }
        }
        by_key
    }

    /// Checks a report against the recovered values, without using the survivor's log. Each key
    /// must end with the last acknowledged write that is not reported as lost, or with a write
    /// whose place in the order is `uncertain`. It must not end with a lost write.
    fn check(
        &self,
        report: &RecoveryReport,
        uncertain: &BTreeSet<RequestId>,
    ) -> Result<(), ReportError> {
        let state = self
            .states
            .iter()
            .rfind(|state| state.plan.regions == report.regions)
            .ok_or(ReportError::NotStarted)?;
        let is_certain = |id| self.is_acknowledged(id) && !uncertain.contains(&id);
        let lost: BTreeSet<RequestId> = report.lost.listed.iter().map(|write| write.id).collect();
        if let Some(id) = lost.iter().find(|id| !self.is_acknowledged(**id)) {
            return Err(ReportError::LostButUnacknowledged(*id));
        }
        if let Some(write) = report.committed.listed.iter().find(|write| is_certain(write.id)) {
            return Err(ReportError::CommittedButAcknowledged(write.id));
        }

        for ((cf, key), attempts) in self.attempts_by_key(&report.regions) {
            let value = state
                .data
                .iter()
                .find(|pair| pair.cf == cf && pair.key == *key)
                .and_then(|pair| pair.value.as_ref());
            let explains_value = |attempt: &Attempt| {
                written_value(&attempt.request.command, cf, key)
                    .is_some_and(|written| is_last_write(value, written))
            };
            let (certain, others): (Vec<&Attempt>, Vec<&Attempt>) =
                attempts.into_iter().partition(|attempt| is_certain(attempt.request.id));
            let last_kept = certain
                .into_iter()
                .filter(|attempt| !lost.contains(&attempt.request.id))
                .max_by_key(|attempt| (attempt.request.epoch.range_version(), attempt.index));
            let is_explained = last_kept.map_or(value.is_none(), explains_value)
                || others.into_iter().any(explains_value);
            if !is_explained {
                return Err(ReportError::WrongValue {
                    key: key.clone(),
                    value: value.cloned(),
                    last: last_kept.map(|attempt| Box::new(attempt.request.clone())),
                });
            }
        }
        Ok(())
    }
}

impl SoakRun {
    /// Recovers some of the regions that have no quorum, and sometimes crashes the survivor while
    /// it does so.
    pub(super) fn maybe_recover(&mut self) {
        if !self.plan.recovers {
            return;
        }
        if !self.is_multi_region() && self.recoveries.rng.chance(200) {
            self.add_random_voter();
        }
        let frame = self.sim.conductor_mut().frame().recovery;
        self.recoveries.has_split_brain |=
            frame.reports.iter().any(|report| report.rival.is_some());
        for outage in frame.outages {
            let recovers = self.recoveries.rng.chance(200);
            let crashes = self.recoveries.rng.chance(100);
            let delay_ms = self.recoveries.rng.below(30);
            let Some(store) = outage.survivor.filter(|_| recovers) else {
                continue;
            };
            if self.try_act(Action::Recover { region: outage.region }) && crashes {
                self.sim.run_ms(delay_ms);
                self.chosen_steps.push((self.now(), None));
                self.act(Action::Crash { store });
                self.act(Action::Start { store });
            }
        }
    }

    /// Replicates a recovered region again, as an operator must if there is no scheduler.
    fn add_random_voter(&mut self) {
        let leaders = self.region_leaders();
        let stores = self.store_ids();
        let leader = self.recoveries.rng.pick(&leaders);
        let store = self.recoveries.rng.pick(&stores);
        if let (Some(leader), Some(store)) = (leader, store) {
            self.send_admin_command(
                leader.store,
                leader.region.id,
                AdminCommand::AddVoter { store },
            );
        }
    }

    /// Recovers every region that has no quorum.
    pub(super) fn recover_all(&mut self) {
        if self.plan.recovers {
            for outage in self.sim.conductor_mut().frame().recovery.outages {
                self.act(Action::Recover { region: outage.region });
            }
        }
    }

    pub(super) fn check_recovery_reports(&self) -> Result<(), Reason> {
        // A session can execute a write at any of its attempts.
        let mut sessions: BTreeMap<(ClientId, u64), Vec<RequestId>> = BTreeMap::new();
        for Attempt { request, index, is_acknowledged } in self.recoveries.attempts.values() {
            if let Some(seq) = request.session.filter(|_| index.is_some() || *is_acknowledged) {
                sessions.entry((request.id.client, seq)).or_default().push(request.id);
            }
        }
        let mut uncertain: BTreeSet<RequestId> =
            sessions.into_values().filter(|attempts| attempts.len() > 1).flatten().collect();
        uncertain.extend(&self.recoveries.unsent);
        for report in self.sim.conductor().recovery_reports() {
            if report.lost.count == report.lost.listed.len() as u64 {
                self.recoveries.check(report, &uncertain).map_err(|error| Reason::History {
                    region: report.regions.first().map(|region| region.id),
                    what: format!("the recovery report is wrong: {error}"),
                    trace: vec![format!("{report:?}")],
                })?;
            }
            uncertain.extend(report.lost.listed.iter().map(|write| write.id));
        }
        Ok(())
    }

    pub(super) fn add_recovery_counts(&self, report: &mut SeedReport) {
        for recovery in self.sim.conductor().recovery_reports() {
            report.add_event_count(RareEvent::Recovery, 1);
            report.add_event_count(RareEvent::RecoveryLostWrite, recovery.lost.count);
            report.add_event_count(RareEvent::RecoveryCommittedWrite, recovery.committed.count);
            report.add_event_count(RareEvent::RecoveryTombstone, recovery.tombstoned.len() as u64);
        }
        report.add_event_count(RareEvent::SplitBrain, self.recoveries.has_split_brain.into());
    }
}

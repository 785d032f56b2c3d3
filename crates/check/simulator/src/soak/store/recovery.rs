//! Crashes majorities, recovers the regions, and checks the reported damage against the data.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use cluster::{HostEvent, Observed, rng::Rng, sim::ScriptStep};
use types::{
    action::Action,
    event::EventId,
    id::{ClientId, StoreId},
    raft::LogIndex,
    recovery::{RecoveredState, RecoveryReport},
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
            let mut steps = vec![(cut, Action::Partition { groups }), (heal, Action::Heal)];
            for store in lost {
                steps
                    .extend([(crash, Action::Crash { store }), (restart, Action::Start { store })]);
            }
            let step = |(ms, action)| (VirtualTime::new(ms * US_PER_MS), ScriptStep::Act(action));
            self.config.script.extend(steps.into_iter().map(step));
        }
        self.config.script.sort_by_key(|(at, _)| *at);
    }
}

/// A write request that reached a store.
struct Attempt {
    request: Request,
    index: Option<LogIndex>,
    is_acknowledged: bool,
}

/// Everything that the host observed about writes and recoveries.
pub(super) struct Recoveries {
    rng: Rng,
    attempts: BTreeMap<RequestId, Attempt>,
    states: Vec<RecoveredState>,
    /// Every reported version of the recovered regions and their descendants, oldest first.
    pub(super) regions: Vec<Region>,
    has_split_brain: bool,
    /// Each store's latest output with acknowledgments, and the requests that it acknowledged.
    latest: BTreeMap<StoreId, (EventId, Vec<RequestId>)>,
    /// The acknowledgments that a crash may have discarded before they were sent.
    unsent: BTreeSet<RequestId>,
}

/// The value that `command` writes or appends to a key: `Some(None)` for a delete.
fn written_value<'a>(
    command: &'a Command,
    cf: ColumnFamily,
    key: &Bytes,
) -> Option<Option<&'a Bytes>> {
    command.keys().find(|it| *it == (cf, key))?;
    Some(match command {
        Command::Put { value, .. } | Command::Append { value, .. } => Some(value),
        Command::CompareAndSet { new, .. } => Some(new),
        Command::Batch { changes } => {
            changes.iter().rfind(|it| (it.cf, &it.key) == (cf, key))?.value.as_ref()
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
        let rng = Rng::new(&("recovery", seed));
        Self {
            rng,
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
                    self.attempts.entry(reply.id).and_modify(|it| it.is_acknowledged = true);
                    let latest = self.latest.entry(*store).or_default();
                    if std::mem::replace(&mut latest.0, *event) != *event {
                        latest.1.clear();
                    }
                    latest.1.push(reply.id);
                }
                HostEvent::Down => {
                    self.unsent.extend(self.latest.remove(store).unwrap_or_default().1);
                }
                HostEvent::Fact(fact) => match &fact.body {
                    FactBody::Proposed { request, at } => {
                        self.attempts.entry(*request).and_modify(|it| it.index = Some(at.index));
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

    /// Checks a report against the recovered values, without using the survivor's log. Each key
    /// must end with the last acknowledged write that is not reported as lost, or with a write
    /// whose place in the order is `uncertain`. It must not end with a lost write.
    fn check(
        &self,
        report: &RecoveryReport,
        uncertain: &BTreeSet<RequestId>,
    ) -> Result<(), String> {
        let state = self.states.iter().rfind(|it| it.plan.regions == report.regions);
        let data = &state.ok_or("no store began this recovery")?.data;
        let lost: BTreeSet<RequestId> = report.lost.listed.iter().map(|it| it.id).collect();
        let is_acknowledged = |id| self.attempts.get(id).is_some_and(|it| it.is_acknowledged);
        let mut committed = report.committed.listed.iter();
        if !lost.iter().all(is_acknowledged)
            || committed.any(|it| is_acknowledged(&it.id) && !uncertain.contains(&it.id))
        {
            return Err("a write is in the wrong list".to_owned());
        }
        let mut by_key: BTreeMap<_, Vec<&Attempt>> = BTreeMap::new();
        for attempt in self.attempts.values() {
            for (cf, key) in attempt.request.command.keys() {
                if report.regions.iter().any(|it| it.supersedes(attempt.request.epoch, key)) {
                    by_key.entry((cf, key)).or_default().push(attempt);
                }
            }
        }
        for ((cf, key), attempts) in by_key {
            let value = data.iter().find(|it| (it.cf, &it.key) == (cf, key));
            let value = value.and_then(|it| it.value.as_ref());
            let is_last = |it: &&Attempt| {
                written_value(&it.request.command, cf, key)
                    .is_some_and(|it| is_last_write(value, it))
            };
            let (certain, others): (Vec<&Attempt>, Vec<&Attempt>) = attempts
                .into_iter()
                .partition(|it| it.is_acknowledged && !uncertain.contains(&it.request.id));
            let kept = certain.into_iter().filter(|it| !lost.contains(&it.request.id));
            let last = kept.max_by_key(|it| (it.request.epoch.range_version(), it.index));
            if !last.map_or(value.is_none(), |it| is_last(&it)) && !others.iter().any(is_last) {
                let last = last.map(|it| &it.request);
                return Err(format!("{key:?} is {value:?}, but the last kept write is {last:?}"));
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
        self.recoveries.has_split_brain |= frame.reports.iter().any(|it| it.rival.is_some());
        for outage in frame.outages {
            let (region, rng) = (outage.region, &mut self.recoveries.rng);
            let (recovers, crashes, delay_ms) = (rng.chance(200), rng.chance(100), rng.below(30));
            let Some(store) = outage.survivor.filter(|_| recovers) else {
                continue;
            };
            if self.try_act(Action::Recover { region }) && crashes {
                self.sim.run_ms(delay_ms);
                self.chosen_steps.push((self.now(), None));
                self.act(Action::Crash { store });
                self.act(Action::Start { store });
            }
        }
    }

    /// Replicates a recovered region again, as an operator must if there is no scheduler.
    fn add_random_voter(&mut self) {
        let (leaders, stores) = (self.region_leaders(), self.store_ids());
        let rng = &mut self.recoveries.rng;
        if let (Some(leader), Some(store)) = (rng.pick(&leaders), rng.pick(&stores)) {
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
            sessions.into_values().filter(|it| it.len() > 1).flatten().collect();
        uncertain.extend(&self.recoveries.unsent);
        for report in self.sim.conductor().recovery_reports() {
            if report.lost.count == report.lost.listed.len() as u64 {
                self.recoveries.check(report, &uncertain).map_err(|what| Reason::History {
                    region: report.regions.first().map(|it| it.id),
                    what: format!("the recovery report is wrong: {what}"),
                    trace: vec![format!("{report:?}")],
                })?;
            }
            uncertain.extend(report.lost.listed.iter().map(|it| it.id));
        }
        Ok(())
    }

    pub(super) fn add_recovery_counts(&self, report: &mut SeedReport) {
        for it in self.sim.conductor().recovery_reports() {
            report.add_event_count(RareEvent::Recovery, 1);
            report.add_event_count(RareEvent::RecoveryLostWrite, it.lost.count);
            report.add_event_count(RareEvent::RecoveryCommittedWrite, it.committed.count);
            report.add_event_count(RareEvent::RecoveryTombstone, it.tombstoned.len() as u64);
        }
        report.add_event_count(RareEvent::SplitBrain, self.recoveries.has_split_brain.into());
    }
}

//! Generates and shrinks the steps of a run, using the simulator's planner and shrinker.

use cluster::{rng::Rng, sim::ScriptStep};
use serde::{Deserialize, Serialize};
use simulator::{
    FaultKind, FaultTiming, random_script,
    shrink::{Reproduction, Step, list_steps, shrink_keeping_times},
};
use types::{
    action::Action,
    id::{RegionId, StoreId},
    scheduler::OperatorRequest,
    settings::Settings,
    store::{AdminCommand, AdminRequest, ColumnFamily, Command},
    time::{US_PER_MS, VirtualTime},
};

use super::Part;

/// In a plan, this ID stands for whichever server is the leader when the step runs. Such steps stay
/// meaningful when the shrinker removes earlier ones. In [`Action::Submit`], it stands for a leader
/// that has been superseded.
pub(super) const LEADER: StoreId = StoreId::ZERO;
/// The keys of TinyKV's clients. They are few, so that requests conflict.
pub(super) const KEYS: [&str; 4] = ["a", "b", "c", "d"];
/// The setting for the number of entries between the snapshots of a 6.824 service.
pub(super) const SNAPSHOT_INTERVAL: &str = "snapshot_interval";
/// The maximum message delay outside latency faults.
pub(super) const BASE_LATENCY_MS: u64 = 2;

/// The first step waits for the first election.
const START_MS: u64 = 1_000;
const END_MS: u64 = 9_000;
/// Maximum number of candidate runs per shrink. TinyKV's runs take several times as long.
const SHRINK_RUNS: u32 = 400;
const TINYKV_SHRINK_RUNS: u32 = 150;

/// The steps of a generated run. A plan and a program determine the run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Plan {
    pub(super) part: Part,
    pub(super) seed: u32,
    pub(super) servers: u32,
    /// Each step with the pause before it in microseconds. Servers are numbered from 1, and a
    /// region ID is an index into the regions that exist when the step runs.
    pub(super) steps: Vec<(u64, Action)>,
    /// The number of steps before shrinking, or `None` if this plan has not been shrunk.
    pub(super) shrunk_from: Option<usize>,
}

impl Plan {
    /// Generates the plan with this [`Schedule::number`](crate::Schedule::number).
    pub(crate) fn generate(part: Part, number: u32) -> Self {
        let mut rng = Rng::new(&("generated", part, number));
        let servers = match part {
            Part::TinykvRegions => rng.between(3, 5),
            _ if rng.chance(300) => 5,
            _ => 3,
        };
        let mut script = random_faults(part, servers, &mut rng);
        script.extend(random_requests(part, servers, &mut rng));
        let (steps, _) = list_steps(&script, &[], VirtualTime::new(END_MS * US_PER_MS));
        let run = Reproduction {
            seed: number.into(),
            stores: servers,
            steps,
            rest_us: None,
        };
        Self::from_reproduction(part, &run, None)
    }

    fn from_reproduction(part: Part, run: &Reproduction, shrunk_from: Option<usize>) -> Self {
        let step = |step: &Step| match &step.script_step {
            Some(ScriptStep::Act(action)) => Some((step.pause_us.unwrap_or(0), action.clone())),
            _ => None,
        };
        Self {
            part,
            seed: (run.seed & u64::from(u32::MAX)) as u32,
            servers: u32::try_from(run.stores).unwrap_or(u32::MAX),
            steps: run.steps.iter().filter_map(step).collect(),
            shrunk_from,
        }
    }

    /// Removes steps and servers for as long as `fails` holds. The run failed before the end of its
    /// first `needed` steps.
    pub(crate) fn shrink(&self, needed: usize, mut fails: impl FnMut(&Self) -> bool) -> Self {
        let step = |(pause_us, action): &(u64, Action)| Step {
            pause_us: Some(*pause_us),
            script_step: Some(action.clone().into()),
        };
        let start = Reproduction {
            seed: self.seed.into(),
            stores: self.servers.into(),
            steps: self.steps.iter().take(needed).map(step).collect(),
            rest_us: None,
        };
        let before = self.shrunk_from.or(Some(start.steps.len()));
        let plan = |run: &Reproduction| Self::from_reproduction(self.part, run, before);
        let budget = match self.part.is_tinykv() {
            true => TINYKV_SHRINK_RUNS,
            false => SHRINK_RUNS,
        };
        let size =
            |run: &Reproduction| fails(&plan(run)).then(|| run.steps.len() as u64 + run.stores);
        shrink_keeping_times(start, budget, size).map_or_else(|| self.clone(), |it| plan(&it.run))
    }
}

/// Plans the faults that the part's course tests can also produce. Each run enables a random subset
/// of them, because some faults hide the effects of others.
fn random_faults(part: Part, servers: u64, rng: &mut Rng) -> Vec<(VirtualTime, ScriptStep)> {
    use FaultKind::{Crash, Duplicate, Latency, Loss, OneWay, Partition, Reorder};
    let can_crash = !matches!(part, Part::Election | Part::Log);
    let optional = [
        Partition, OneWay, Loss, Duplicate, Latency, Reorder, Crash, Crash,
    ];
    let mut kinds = vec![Partition];
    kinds.extend(optional.into_iter().filter(|kind| match kind {
        Crash => can_crash && rng.chance(600),
        // TinyKV delivers messages in order.
        Reorder => !part.is_tinykv() && rng.chance(600),
        _ => rng.chance(500),
    }));
    let settings = Settings {
        stores: servers,
        replicas: servers,
        latency_ms_max: BASE_LATENCY_MS,
        ..Settings::default()
    };
    let timing = FaultTiming {
        start_ms: START_MS,
        interval_ms: (100, 1_200),
        duration_ms: (100, 2_500),
        // The limits of the delay profiles in `schedule.rs`.
        extra_latency_ms: if part.is_tinykv() { 10 } else { 98 },
        drift_permille: 0,
    };
    let until = VirtualTime::new(END_MS * US_PER_MS);
    let mut script = random_script(rng.below(u32::MAX.into()), &settings, until, &kinds, timing);
    // Most bugs need a change of leader, which faults on random servers cause too rarely.
    for (_, step) in &mut script {
        match step {
            ScriptStep::Act(Action::Crash { store }) if rng.chance(400) => *store = LEADER,
            ScriptStep::Act(Action::Partition { groups }) if rng.chance(500) => {
                let ally = StoreId::new(rng.between(1, servers));
                let ally = (servers > 3 && rng.chance(500)).then_some(ally);
                *groups = vec![[LEADER].into_iter().chain(ally).collect()];
            }
            _ => {}
        }
    }
    script
}

/// Plans the requests of clients and of TinyKV's scheduler. Many follow the previous request within
/// milliseconds, so that they are proposed before it is applied.
fn random_requests(part: Part, servers: u64, rng: &mut Rng) -> Vec<(VirtualTime, ScriptStep)> {
    let mut script = Vec::new();
    if part == Part::Snapshots {
        let (name, value) = (SNAPSHOT_INTERVAL.to_owned(), rng.between(2, 5));
        script.push((VirtualTime::ZERO, Action::Set { name, value }.into()));
    }
    let mut removed = Vec::new();
    let mut ms = START_MS;
    while part != Part::Election && ms < END_MS {
        let value = (script.len() + 1).to_string();
        let action = match part {
            Part::TinykvSnapshots if rng.chance(250) => compaction(RegionId::new(0)),
            Part::TinykvRegions if rng.chance(400) => random_operation(servers, &mut removed, rng),
            _ => Action::Submit {
                command: random_command(part, value, rng),
                via: rng.chance(300).then_some(LEADER),
            },
        };
        script.push((VirtualTime::new(ms * US_PER_MS), action.into()));
        ms += match rng.chance(400) {
            true => rng.between(1, 20),
            false => rng.between(50, 500),
        };
    }
    script
}

/// A 6.824 command is represented as a put without a value, as in manual control.
fn random_command(part: Part, value: String, rng: &mut Rng) -> Command {
    let (cf, key) = (ColumnFamily::Default, KEYS[rng.index(KEYS.len())].into());
    let put = |key, value| Command::Put { cf, key, value };
    match rng.below(10) {
        _ if !part.is_tinykv() => put(value.into(), "".into()),
        0..6 => put(key, value.into()),
        6..9 => Command::Get { cf, key },
        _ => Command::Delete { cf, key },
    }
}

const fn compaction(region: RegionId) -> Action {
    let (store, command) = (LEADER, AdminCommand::CompactLog { keep: 0 });
    let request = AdminRequest { region, command };
    Action::Admin { store, request }
}

/// Picks a region operation. `removed` lists the peers that earlier steps have removed, which are
/// the only ones that can be added.
fn random_operation(servers: u64, removed: &mut Vec<(RegionId, StoreId)>, rng: &mut Rng) -> Action {
    let region = RegionId::new(if rng.chance(600) { 0 } else { rng.below(3) });
    let store = StoreId::new(rng.between(1, servers));
    let request = match rng.below(10) {
        0..2 => return compaction(region),
        2..4 => OperatorRequest::Split {
            region,
            key: Some(KEYS[1 + rng.index(KEYS.len() - 1)].into()),
        },
        4..6 => OperatorRequest::TransferLeader { region, to: store },
        _ if !removed.is_empty() && rng.chance(600) => {
            let (region, store) = removed.remove(0);
            OperatorRequest::AddPeer { region, store }
        }
        _ => {
            removed.push((region, store));
            OperatorRequest::RemovePeer { region, store }
        }
    };
    Action::Operator { request }
}

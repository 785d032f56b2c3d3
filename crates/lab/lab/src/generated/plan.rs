//! Generates and shrinks the steps of a run, using the simulator's planner and shrinker.

use cluster::{rng::Rng, simulator::ScriptStep};
use faults::{
    FaultKind, FaultTiming, random_script,
    shrink::{Reproduction, Step, list_steps, shrink_keeping_times},
};
use frames::action::Action;
use serde::{Deserialize, Serialize};
use types::{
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
/// The setting that drops all TinyKV messages of one of the [`MESSAGE_KINDS`], or none if it is 0.
pub(super) const DROPPED_KIND: &str = "dropped_kind";
/// TinyKV's number and name for each type of message that a plan can drop.
pub(super) const MESSAGE_KINDS: [(u64, &str); 4] = [
    (3, "MsgAppend"),
    (4, "MsgAppendResponse"),
    (7, "MsgSnapshot"),
    (TIMEOUT_NOW, "MsgTimeoutNow"),
];
const TIMEOUT_NOW: u64 = 12;
/// As a [`DROPPED_KIND`], any message without entries that would advance a commit index.
pub(super) const COMMITS: u64 = 100;
/// The setting that crashes a TinyKV store for the rest of the run. The value is the store.
pub(super) const LOST_SERVER: &str = "lost_server";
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
    /// The IDs that the course gives its servers.
    pub(super) fn server_ids(&self) -> impl Iterator<Item = StoreId> + use<> {
        let first = u64::from(self.part.is_tinykv());
        (first..).take(self.servers as usize).map(StoreId::new)
    }

    /// Generates the plan with this [`Schedule::number`](crate::Schedule::number).
    pub(crate) fn generate(part: Part, number: u32) -> Self {
        let mut rng = Rng::new(&("generated", part, number));
        let servers = if part == Part::TinykvRegions && rng.chance(200) {
            4
        } else if rng.chance(300) {
            5
        } else {
            3
        };
        let mut script = random_faults(part, servers, &mut rng);
        script.extend(random_requests(part, &mut rng));
        script.extend(random_operations(part, servers, &mut rng));
        let (steps, _) = list_steps(&script, &[], VirtualTime::new(END_MS * US_PER_MS));
        let run = Reproduction { seed: number.into(), stores: servers, steps };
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
        };
        let shrunk_from = self.shrunk_from.unwrap_or(start.steps.len());
        let to_plan =
            |run: &Reproduction| Self::from_reproduction(self.part, run, Some(shrunk_from));
        let budget = if self.part.is_tinykv() { TINYKV_SHRINK_RUNS } else { SHRINK_RUNS };
        let size_if_failing =
            |run: &Reproduction| fails(&to_plan(run)).then(|| run.steps.len() as u64 + run.stores);
        match shrink_keeping_times(start, budget, size_if_failing) {
            Some(shrunk) => to_plan(&shrunk.run),
            None => self.clone(),
        }
    }
}

/// Plans the faults that the part's course tests can also produce. Each run enables a random subset
/// of them, because some faults hide the effects of others.
fn random_faults(part: Part, servers: u64, rng: &mut Rng) -> Vec<(VirtualTime, ScriptStep)> {
    use FaultKind::{Crash, Duplicate, Latency, Loss, OneWay, Partition, Reorder};
    let can_crash = !matches!(part, Part::Election | Part::Log);
    let optional = [Partition, OneWay, Loss, Duplicate, Latency, Reorder, Crash, Crash];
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
    // Region operations take several rounds, so half of their plans have few other faults.
    let has_few_faults = part == Part::TinykvRegions && rng.chance(500);
    let timing = FaultTiming {
        start_ms: START_MS,
        interval_ms: if has_few_faults { (1_500, 4_000) } else { (100, 1_200) },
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
                let mut minority = vec![LEADER];
                if servers > 3 && rng.chance(500) {
                    minority.push(ally);
                }
                *groups = vec![minority];
            }
            _ => {}
        }
    }
    script
}

/// Plans the requests of clients. Many follow the previous request within milliseconds, so that
/// they are proposed before it is applied.
fn random_requests(part: Part, rng: &mut Rng) -> Vec<(VirtualTime, ScriptStep)> {
    let mut script = Vec::new();
    if part == Part::Snapshots {
        script.push(at(0, set(SNAPSHOT_INTERVAL, rng.between(2, 5))));
    }
    let mut ms = START_MS;
    while part != Part::Election && ms < END_MS {
        let command = random_command(part, (script.len() + 1).to_string(), rng);
        let via = rng.chance(300).then_some(LEADER);
        script.push(at(ms, Action::Submit { command, via }));
        ms += if rng.chance(400) { rng.between(1, 20) } else { rng.between(50, 500) };
    }
    script
}

fn at(ms: u64, action: Action) -> (VirtualTime, ScriptStep) {
    (VirtualTime::new(ms * US_PER_MS), action.into())
}

fn set(name: &str, value: u64) -> Action {
    Action::Set { name: name.to_owned(), value }
}

/// A 6.824 command is represented as a put without a value.
fn random_command(part: Part, value: String, rng: &mut Rng) -> Command {
    let cf = ColumnFamily::Default;
    let key = KEYS[rng.index(KEYS.len())].into();
    let choice = rng.below(10);
    if !part.is_tinykv() {
        return Command::Put { cf, key: value.into(), value: "".into() };
    }
    match choice {
        0..6 => Command::Put { cf, key, value: value.into() },
        6..9 => Command::Get { cf, key },
        _ => Command::Delete { cf, key },
    }
}

/// Plans TinyKV's region operations. Most bugs need a fault during an operation, so
/// an operation may be repeated, lose one type of message, or race with a burst of requests.
fn random_operations(part: Part, servers: u64, rng: &mut Rng) -> Vec<(VirtualTime, ScriptStep)> {
    let mut script = Vec::new();
    let mut ms = START_MS + rng.below(500);
    // A majority must make progress on its own. Membership changes could leave a region without
    // one, so the driver ignores them once a server is lost.
    if part == Part::TinykvRegions && rng.chance(200) {
        let lost = StoreId::new(rng.between(1, servers));
        script.push(at(START_MS, set(LOST_SERVER, lost.get())));
        // The scheduler does not notice at once, so its last operator may target that server.
        let request = OperatorRequest::TransferLeader { region: RegionId::new(0), to: lost };
        script.push(at(END_MS, Action::Operator { request }));
    }
    while matches!(part, Part::TinykvSnapshots | Part::TinykvRegions) && ms < END_MS {
        let (action, critical_kind) = random_operation(part, servers, rng);
        let next_ms = ms + rng.between(300, 1_200);
        if rng.chance(500) {
            let (any_kind, _) = MESSAGE_KINDS[rng.index(MESSAGE_KINDS.len())];
            let kind = critical_kind.filter(|_| rng.chance(750));
            script.push(at(ms - 1, set(DROPPED_KIND, kind.unwrap_or(any_kind))));
            script.push(at((next_ms - 2).min(END_MS), set(DROPPED_KIND, 0)));
        }
        let copies = if rng.chance(250) { 2 } else { 1 };
        script.extend((0..copies).map(|nth| at(ms + 2 * nth, action.clone())));
        // The scheduler sends an operator with its next heartbeat response, within 100 ms.
        let burst = if rng.chance(400) { 8 } else { 0 };
        for nth in 0..burst {
            let command = random_command(part, format!("{ms}.{nth}"), rng);
            script.push(at(ms + 3 + 15 * nth, Action::Submit { command, via: None }));
        }
        ms = next_ms;
    }
    script
}

/// Picks a region operation, and the [`DROPPED_KIND`] that is most likely to break it.
fn random_operation(part: Part, servers: u64, rng: &mut Rng) -> (Action, Option<u64>) {
    let region = RegionId::new(if rng.chance(700) { 0 } else { rng.below(3) });
    let store = StoreId::new(rng.between(1, servers));
    let choice = rng.below(11);
    if choice < 2 || part != Part::TinykvRegions {
        let request = AdminRequest { region, command: AdminCommand::CompactLog { keep: 0 } };
        return (Action::Admin { store: LEADER, request }, None);
    }
    let (request, critical_kind) = match choice {
        2..4 => {
            let key = Some(KEYS[1 + rng.index(KEYS.len() - 1)].into());
            (OperatorRequest::Split { region, key }, Some(COMMITS))
        }
        4..6 => {
            let request = OperatorRequest::TransferLeader { region, to: store };
            (request, Some(TIMEOUT_NOW))
        }
        6..8 => (OperatorRequest::AddPeer { region, store }, None),
        _ => {
            let store = if rng.chance(500) { LEADER } else { store };
            (OperatorRequest::RemovePeer { region, store }, Some(COMMITS))
        }
    };
    (Action::Operator { request }, critical_kind)
}

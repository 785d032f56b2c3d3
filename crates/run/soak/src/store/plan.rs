//! Derives a store run from its seed: the cluster, its clients, its faults, and the stores to heal.

use cluster::{
    ClientLoop, ClusterConfig, KeyChoice, WorkloadPlan,
    rng::Rng,
    simulator::{HostConfig, ScriptStep, SimulationConfig},
};
use faults::{FaultKind, FaultTiming, max_lost_stores, random_script, shrink::Step};
use frames::action::Action;
use strum::VariantArray;
use types::{
    id::{MAX_SAFE, StoreId},
    raft::Preset,
    settings::Settings,
    store::{Command, MAX_VALUE_BYTES, ReadMode},
    time::{US_PER_MS, VirtualTime},
};

use super::operator::RegionCommand;
use crate::{InjectedBug, Profile};

/// Probability that a seed enables a given kind of fault, in thousandths (swarm testing).
const ENABLE_FAULT_PERMILLE: u64 = 600;
/// Probability that a seed enables a given fault of the simulated host, in thousandths.
const ENABLE_HOST_FAULT_PERMILLE: u64 = 250;
/// Probability that the healing phase heals every store whose disk is intact, in thousandths.
const HEAL_ALL_PERMILLE: u64 = 400;

/// The key for large values. It sorts before all client keys.
const LARGE_VALUE_KEY: &str = "a long value";

/// The random choices of a store run, generated from its seed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Plan {
    /// [`Profile::Store`] for one region, [`Profile::MultiRaft`] for many.
    pub(super) profile: Profile,
    pub(super) config: SimulationConfig,
    /// When the faults end.
    pub(super) until: VirtualTime,
    /// The enabled single-message faults.
    pub(super) message_faults: Vec<FaultKind>,
    /// The commands that the operator chooses from.
    pub(super) region_commands: Vec<RegionCommand>,
    /// The stores whose disks are corrupted or wiped.
    pub(super) lost_disks: Vec<StoreId>,
    /// The stores that are healed at the end: at least a quorum.
    pub(super) core: Vec<StoreId>,
    /// The fault that remains on the stores outside `core` until the end.
    pub(super) lasting_fault: LastingFault,
    pub(super) clients: WorkloadPlan,
    /// A fixed list of faults, instead of random ones.
    pub(super) fixed_steps: Option<Vec<Step>>,
}

/// A permanent fault for the stores that are not healed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LastingFault {
    /// The stores are crashed.
    Crashed,
    /// The stores are running but partitioned from the core.
    CutOff,
    /// The stores are running, but their disks are full.
    DiskFull,
    /// The stores receive messages but cannot send to the core.
    CannotSend,
}

impl Plan {
    pub(super) fn generate(seed: u64, profile: Profile) -> Self {
        let has_many_regions = profile == Profile::MultiRaft;
        let purpose = if has_many_regions { "multiraft" } else { "soak" };
        let mut rng = Rng::new(&(purpose, seed));
        let mut settings = random_settings(seed, &mut rng);
        if has_many_regions {
            settings = multi_region_settings(settings, &mut rng);
            settings.hibernate_above = random_hibernation_threshold(seed);
        } else {
            settings.read_mode = pick_random(&ReadMode::ALL, &mut rng);
            settings = with_flow_control_for(seed, settings);
        }
        let until = VirtualTime::new(rng.between(16_000, 28_000) * US_PER_MS);
        let (message_faults, kinds): (Vec<FaultKind>, Vec<FaultKind>) =
            random_fault_kinds(profile, &mut rng)
                .into_iter()
                .partition(|kind| FaultKind::MESSAGE_FAULTS.contains(kind));
        let timing = FaultTiming {
            start_ms: 500,
            interval_ms: (50, rng.between(300, 1_500)),
            duration_ms: (20, rng.between(500, 2_500)),
            extra_latency_ms: rng.between(20, 150),
            drift_permille: 300,
        };
        let host = random_host_config(seed, &mut rng);
        let mut clients = random_workload(seed, until, &mut rng);
        if has_many_regions {
            clients.keys = to_u32(rng.between(20, 60));
        }
        let region_commands = random_region_commands(seed, profile, &mut rng);
        let mut script = random_script(seed, &settings, until, &kinds, timing);
        add_large_writes(&settings, &mut script, &mut rng);
        let lost_disks = lost_disks(script.iter().map(|(_, script_step)| script_step));
        let (core, mut lasting_fault) = choose_stores_to_heal(&settings, &lost_disks, &mut rng);
        if !has_many_regions && rng.chance(500) {
            lasting_fault =
                if rng.chance(500) { LastingFault::DiskFull } else { LastingFault::CannotSend };
        }
        Self {
            profile,
            config: SimulationConfig {
                cluster: ClusterConfig { settings, workload: Some(clients) },
                script,
                host,
            },
            until,
            message_faults,
            region_commands,
            lost_disks,
            core,
            lasting_fault,
            clients,
            fixed_steps: None,
        }
    }

    /// Generates the plan for a seed. With an injected Raft bug, the plan uses the dialect that
    /// exposes the bug.
    pub(crate) fn for_seed(seed: u64, profile: Profile, bug: Option<InjectedBug>) -> Self {
        let mut plan = Self::generate(seed, profile);
        if let Some(preset) = bug.and_then(|bug| bug.preset) {
            plan.config.cluster.settings.preset = preset;
        }
        plan
    }
}

fn random_settings(seed: u64, rng: &mut Rng) -> Settings {
    let latency_ms_min = rng.between(1, 8);
    let disk_ms_min = rng.between(0, 3);
    Settings {
        seed: seed & MAX_SAFE,
        preset: pick_random(&Preset::PROTOCOLS, rng),
        stores: rng.between(3, 7),
        tick_ms: rng.between(10, 30),
        heartbeat_ticks: rng.between(2, 4),
        election_ticks: rng.between(8, 14),
        latency_ms_min,
        latency_ms_max: latency_ms_min + rng.below(15),
        disk_ms_min,
        disk_ms_max: disk_ms_min + rng.below(10),
        client_timeout_ms: rng.between(500, 3_000),
        ..Settings::default()
    }
}

/// Enables a random subset of the faults, except for those that the host injects by itself.
fn random_fault_kinds(profile: Profile, rng: &mut Rng) -> Vec<FaultKind> {
    let mut kinds = FaultKind::VARIANTS.to_vec();
    kinds.retain(|kind| {
        let is_enabled = rng.chance(ENABLE_FAULT_PERMILLE);
        is_enabled && profile.has_fault(*kind) && !FaultKind::HOST_FAULTS.contains(kind)
    });
    kinds
}

fn random_region_commands(seed: u64, profile: Profile, rng: &mut Rng) -> Vec<RegionCommand> {
    let mut commands = if profile == Profile::MultiRaft {
        RegionCommand::FOR_MANY_REGIONS.to_vec()
    } else {
        [RegionCommand::FOR_ONE_REGION, RegionCommand::AGAINST_LEADERS].concat()
    };
    commands.retain(|_| rng.chance(ENABLE_FAULT_PERMILLE));
    // A merge has more steps for faults to interrupt than any other command.
    if commands.contains(&RegionCommand::Merge) {
        commands.extend([RegionCommand::Merge; 3]);
    }
    // A separate RNG keeps the other faults of the seeds in `failed-seeds.txt` unchanged.
    if profile == Profile::MultiRaft && Rng::new(&("leader faults", seed)).chance(250) {
        commands.extend(RegionCommand::AGAINST_LEADERS);
    }
    commands
}

fn pick_random<T: Copy>(all: &[T], rng: &mut Rng) -> T {
    all[rng.index(all.len())]
}

/// Adds a scheduler and lowers the region size limit so that regions split continuously.
fn multi_region_settings(settings: Settings, rng: &mut Rng) -> Settings {
    let max = (settings.stores - 1) / 2 * 2 + 1;
    let is_wide = rng.chance(200);
    let region_max_bytes = rng.between(150, 600);
    Settings {
        scheduler: true,
        replicas: if is_wide { max.min(5) } else { 3 },
        sessions: rng.chance(600).into(),
        balance_region: rng.chance(600),
        balance_leader: rng.chance(600),
        repair: rng.chance(700),
        via_learner: rng.chance(100),
        store_down_ms: rng.between(1_000, 4_000),
        region_max_bytes,
        region_split_bytes: region_max_bytes * 2 / 3,
        split_check_ticks: rng.between(1, 6),
        region_heartbeat_ticks: rng.between(1, 4),
        store_heartbeat_ticks: rng.between(2, 10),
        read_mode: pick_random(&ReadMode::ALL, rng),
        log_gc_entries: rng.between(10, 200),
        max_raft_state_bytes: if rng.chance(300) { rng.between(500, 4_000) } else { 0 },
        snapshot_chunk_bytes: rng.between(30, 600),
        merge_max_bytes: if rng.chance(500) { region_max_bytes } else { 0 },
        split_merge_interval_ms: rng.between(0, 2_000),
        ..settings
    }
}

/// The clients never fill the default flow control window, so three in four seeds get a small one.
/// The seeds take turns, so that even a short soak has each kind.
const fn with_flow_control_for(seed: u64, settings: Settings) -> Settings {
    match seed % 4 {
        0 => settings,
        1 => Settings { in_flight_appends: 1, ..settings },
        2 => Settings { in_flight_bytes: 100, ..settings },
        _ => Settings { in_flight_appends: 3, in_flight_bytes: 600, ..settings },
    }
}

/// Half of the seeds hibernate idle regions as soon as a store has a few peers.
fn random_hibernation_threshold(seed: u64) -> u64 {
    // A separate RNG keeps the faults of the seeds in `failed-seeds.txt` unchanged.
    let mut rng = Rng::new(&("hibernation", seed));
    if rng.chance(500) { rng.between(1, 3) } else { 0 }
}

fn random_workload(seed: u64, until: VirtualTime, rng: &mut Rng) -> WorkloadPlan {
    // A separate RNG keeps the faults of the seeds in `failed-seeds.txt` unchanged.
    let mut reads_rng = Rng::new(&("replica reads", seed));
    let has_replica_reads = reads_rng.chance(ENABLE_FAULT_PERMILLE);
    let mut share = |max| {
        let share = rng.between(0, max);
        let is_enabled = rng.chance(ENABLE_FAULT_PERMILLE);
        if is_enabled { to_u32(share) } else { 0 }
    };
    let delete_permille = share(100);
    let append_permille = share(250);
    let scan_permille = share(80);
    let compare_and_set_permille = share(200);
    let batch_permille = share(80);
    let family_permille = share(300);
    let open_max = to_u32(rng.between(2, 4));
    let is_open = rng.chance(250);
    let is_zipf = rng.chance(400);
    WorkloadPlan {
        clients: to_u32(rng.between(3, 6)),
        keys: to_u32(rng.between(2, 10)),
        key_choice: if is_zipf { KeyChoice::Zipf } else { KeyChoice::Uniform },
        client_loop: if is_open { ClientLoop::Open { open_max } } else { ClientLoop::Closed },
        // An open-loop client must not send faster than the cluster can respond.
        think_ms_max: to_u32(rng.between(10, 60)) * if is_open { 4 } else { 1 },
        put_permille: to_u32(rng.between(150, 350)),
        delete_permille,
        append_permille,
        scan_permille,
        compare_and_set_permille,
        batch_permille,
        family_permille,
        replica_read_permille: to_u32(reads_rng.between(50, 500)) * u32::from(has_replica_reads),
        until: Some(until),
    }
}

fn random_host_config(seed: u64, rng: &mut Rng) -> HostConfig {
    let unreliable = HostConfig::unreliable(seed);
    let mut draw = |permille| {
        let is_enabled = rng.chance(ENABLE_HOST_FAULT_PERMILLE);
        if is_enabled { permille } else { 0 }
    };
    HostConfig {
        late_outputs_permille: draw(unreliable.late_outputs_permille),
        late_disks_permille: draw(unreliable.late_disks_permille),
        late_loads_permille: draw(unreliable.late_loads_permille),
        crashes_permille: draw(unreliable.crashes_permille),
        observe: true,
        catch_panics: true,
        ..HostConfig::new(seed)
    }
}

/// Adds a large write to each bandwidth fault. Replicating that write can occupy a link for longer
/// than an election timeout. No client uses its key.
fn add_large_writes(
    settings: &Settings,
    script: &mut Vec<(VirtualTime, ScriptStep)>,
    rng: &mut Rng,
) {
    let timeout_ms = settings.election_ticks * settings.tick_ms;
    let limits: Vec<_> = script
        .iter()
        .filter_map(|(at, script_step)| match script_step {
            ScriptStep::Act(Action::Set { name, value })
                if name == "bytes_per_ms" && *value > 0 =>
            {
                Some((*at, *value))
            }
            _ => None,
        })
        .collect();
    for (at, bytes_per_ms) in limits {
        let size = rng.between(1, 3 * timeout_ms * bytes_per_ms).min(MAX_VALUE_BYTES);
        let bytes = usize::try_from(size).expect("size fits in usize");
        let command = Command::put(LARGE_VALUE_KEY, vec![0; bytes]);
        script.push((at, ScriptStep::Act(Action::Submit { command, via: None })));
    }
    script.sort_by_key(|(at, _)| *at);
}

/// The stores whose disks are corrupted or wiped by these steps.
pub(super) fn lost_disks<'a>(steps: impl Iterator<Item = &'a ScriptStep>) -> Vec<StoreId> {
    let lost_disk = |script_step: &ScriptStep| match script_step {
        ScriptStep::Act(Action::CorruptRow { store, .. } | Action::Wipe { store, .. }) => {
            Some(*store)
        }
        _ => None,
    };
    let mut lost_disks: Vec<StoreId> = steps.filter_map(lost_disk).collect();
    lost_disks.sort_unstable();
    lost_disks.dedup();
    lost_disks
}

/// Chooses the stores to heal, and the permanent fault for the other stores. The healed stores all
/// have intact disks and form at least a quorum.
fn choose_stores_to_heal(
    settings: &Settings,
    lost_disks: &[StoreId],
    rng: &mut Rng,
) -> (Vec<StoreId>, LastingFault) {
    let mut core: Vec<StoreId> = (1..=settings.stores).map(StoreId::new).collect();
    core.retain(|store| !lost_disks.contains(store));
    let heals_all = rng.chance(HEAL_ALL_PERMILLE);
    // A region must keep its quorum, wherever its replicas are.
    let quorum = settings.stores - max_lost_stores(settings);
    let size = rng.between(quorum, settings.stores);
    let lasting_fault = if rng.chance(500) { LastingFault::Crashed } else { LastingFault::CutOff };
    if !heals_all {
        while core.len() > usize::try_from(size).expect("store count fits") {
            core.remove(rng.index(core.len()));
        }
    }
    (core, lasting_fault)
}

fn to_u32(number: u64) -> u32 {
    u32::try_from(number).expect("value fits in u32")
}

//! Derives a trial from its seed: group size, timing, host options, and a random subset of faults
//! and operator steps (swarm testing).

use cluster::{
    ClusterConfig,
    rng::Rng,
    sim::{HostConfig, ScriptStep, SimulationConfig},
};
use frames::action::Action;
use raft::{Lease, Limits};
use types::{
    id::StoreId,
    raft::{LogPosition, Preset},
    settings::{Override, Settings},
    time::{ClockRate, US_PER_MS, VirtualTime},
};

use super::Trial;
use crate::{
    FaultKind, FaultTiming,
    group::{GroupSetup, HostOptions},
    random_script,
};

/// How long the script injects faults, in virtual time.
const FAULT_PHASE_MS: u64 = 60_000;
/// Upper bound on the virtual time before healing. It exceeds `FAULT_PHASE_MS` because a group that
/// spends a long time without a quorum needs more time to exchange enough messages.
pub(super) const MAX_DURATION_MS: u64 = 10 * FAULT_PHASE_MS;

/// The random choices of a trial, generated from its seed.
pub(super) struct TrialPlan {
    pub(super) config: SimulationConfig,
    pub(super) setup: GroupSetup,
    /// The steps to choose from. A step that is listed several times is more likely.
    pub(super) step_kinds: Vec<StepKind>,
    pub(super) step_pause_ms: (u64, u64),
    pub(super) submit_pause_ms: (u64, u64),
    /// Fraction of commands that are writes, in thousandths. With few writes, a briefly partitioned
    /// store stays up to date.
    pub(super) write_permille: u64,
}

/// A step of the simulated operator.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum StepKind {
    /// Changes the membership or leaves a joint configuration.
    Change,
    Transfer,
    /// Transfers leadership to a peer that is cut off in one direction.
    TransferToUnreachable,
    Compact,
    Campaign,
    Forget,
    /// Crashes and restarts the leader.
    CrashLeader,
    /// Blocks the links between the leader and one other store. All other links work.
    CutFromLeader,
}

/// Each step with its probability of being enabled (in thousandths) and its weight in `step_kinds`.
/// Membership changes are never enabled for MIT 6.824.
const STEP_WEIGHTS: [(StepKind, u64, u64); 8] = [
    (StepKind::Change, 800, 5),
    (StepKind::Transfer, 700, 3),
    (StepKind::TransferToUnreachable, 500, 2),
    (StepKind::Compact, 850, 5),
    (StepKind::Campaign, 500, 1),
    (StepKind::Forget, 300, 1),
    (StepKind::CrashLeader, 600, 2),
    (StepKind::CutFromLeader, 600, 3),
];

impl TrialPlan {
    pub(super) fn generate(trial: &Trial) -> Self {
        let mut rng = Rng::new(&("trial", trial.seed, trial.preset));
        let settings = random_settings(trial, &mut rng);
        let kinds = random_fault_kinds(trial, &mut rng);
        let longest = rng.between(300, 1_500);
        let timing = FaultTiming {
            start_ms: 100,
            interval_ms: (20, rng.between(100, 500)),
            duration_ms: (5, longest),
            extra_latency_ms: rng.between(5, 80),
            // Leases tolerate a clock rate difference of less than 10%.
            drift_permille: 40,
        };
        let until = VirtualTime::new(FAULT_PHASE_MS * US_PER_MS);
        let mut host = if rng.chance(300) {
            HostConfig::unreliable(trial.seed)
        } else {
            HostConfig::new(trial.seed)
        };
        host.observe = true;
        host.catch_panics = true;
        let mut config = SimulationConfig {
            cluster: ClusterConfig { settings, workload: None },
            script: random_script(trial.seed, &settings, until, &kinds, timing),
            host,
        };
        if trial.has_wide_drift {
            config.script.extend(random_drift_script(trial, &settings));
            config.script.sort_by_key(|(at, _)| *at);
        }
        let setup = random_group_setup(trial, &settings, &mut rng);
        let step_kinds = random_step_kinds(trial.preset, &mut rng);
        let step_pause = rng.between(60, 300);
        let submit_pause = rng.between(8, 30);
        let reads_mostly = if setup.lease.is_some() { 700 } else { 150 };
        let write_permille = if rng.chance(reads_mostly) { 20 } else { 700 };
        Self {
            config,
            setup,
            step_kinds,
            step_pause_ms: (10, step_pause),
            submit_pause_ms: (1, submit_pause),
            write_permille,
        }
    }
}

fn random_fault_kinds(trial: &Trial, rng: &mut Rng) -> Vec<FaultKind> {
    let mut kinds: Vec<FaultKind> =
        FaultKind::BASIC.into_iter().filter(|_| rng.chance(600)).collect();
    // Use a separate RNG for `GROUP_FAULTS`, so that choosing them does not affect the trial's
    // other random choices.
    let mut machine_rng = Rng::new(&("machines", trial.seed, trial.preset));
    let has_more = machine_rng.chance(400);
    kinds.extend(
        FaultKind::GROUP_FAULTS.into_iter().filter(|_| machine_rng.chance(500) && has_more),
    );
    // Few groups install a snapshot, so `SnapshotCrash` is enabled more often than other faults.
    if machine_rng.chance(500) && !kinds.contains(&FaultKind::SnapshotCrash) {
        kinds.push(FaultKind::SnapshotCrash);
    }
    kinds
}

fn random_settings(trial: &Trial, rng: &mut Rng) -> Settings {
    let latency_ms_min = rng.between(1, 3);
    Settings {
        seed: trial.seed & types::id::MAX_SAFE,
        preset: trial.preset,
        stores: rng.between(3, 6),
        tick_ms: 10,
        heartbeat_ticks: rng.between(2, 4),
        election_ticks: rng.between(8, 14),
        latency_ms_min,
        latency_ms_max: latency_ms_min + rng.below(10),
        disk_ms_min: rng.below(3),
        disk_ms_max: 3 + rng.below(12),
        client_timeout_ms: rng.between(200, 800),
        // A raw group has no sessions.
        sessions: Override::Off,
        ..Settings::default()
    }
}

/// Generates periodic random clock rate changes for all stores until the faults end.
fn random_drift_script(trial: &Trial, settings: &Settings) -> Vec<(VirtualTime, ScriptStep)> {
    let mut rng = Rng::new(&("clocks", trial.seed));
    let mut script = Vec::new();
    for ms in (0..FAULT_PHASE_MS).step_by(300).chain([FAULT_PHASE_MS]) {
        for store in (1..=settings.stores).map(StoreId::new) {
            let random_rate = if rng.chance(500) { ClockRate::HALF } else { ClockRate::DOUBLE };
            let rate = if ms == FAULT_PHASE_MS { ClockRate::NORMAL } else { random_rate };
            let step = ScriptStep::Act(Action::Drift { store, rate });
            script.push((VirtualTime::new(ms * US_PER_MS), step));
        }
    }
    script
}

fn random_group_setup(trial: &Trial, settings: &Settings, rng: &mut Rng) -> GroupSetup {
    let changes = trial.preset != Preset::Mit6824;
    let first = rng.between(3, settings.stores.min(5));
    let apply_at_once = rng.between(1, 8);
    let host_options = HostOptions {
        reads_by_index: rng.chance(700) || trial.preset == Preset::Etcd,
        apply_at_once: rng.chance(400).then_some(apply_at_once),
        flush_permille: rng.below(60),
        not_ready_permille: rng.below(500),
    };
    let refusal_us = settings.election_ticks * settings.tick_ms * US_PER_MS;
    let lease = Lease {
        duration_us: if trial.has_wide_drift { refusal_us / 4 } else { refusal_us / 10 * 9 },
        refusal_us,
    };
    let has_lease = rng.chance(500) && trial.preset == Preset::Etcd || trial.has_wide_drift;
    let limits = if rng.chance(400) {
        Limits {
            in_flight_appends: as_usize(rng.between(1, 4)),
            in_flight_bytes: as_usize(rng.between(100, 2_000)),
            append_entries: as_usize(rng.between(1, 8)),
            append_bytes: as_usize(rng.between(50, 600)),
            committed_bytes: as_usize(rng.between(50, 1_000)),
            uncommitted_bytes: as_usize(rng.between(300, 20_000)),
            ..Limits::default()
        }
    } else {
        Limits::default()
    };
    GroupSetup {
        first_voters: changes.then_some(first),
        log_start: if changes { GroupSetup::TINYKV_LOG_START } else { LogPosition::default() },
        lease: has_lease.then_some(lease),
        limits,
        host_options,
        rules: trial.rules,
    }
}

fn random_step_kinds(preset: Preset, rng: &mut Rng) -> Vec<StepKind> {
    let mut step_kinds = Vec::new();
    for (kind, permille, times) in STEP_WEIGHTS {
        let is_enabled = rng.chance(permille);
        if is_enabled && (kind != StepKind::Change || preset != Preset::Mit6824) {
            step_kinds.extend((0..times).map(|_| kind));
        }
    }
    step_kinds
}

fn as_usize(number: u64) -> usize {
    usize::try_from(number).unwrap_or(usize::MAX)
}

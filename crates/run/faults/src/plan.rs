//! Generates the fault schedule of a run from its seed.

use cluster::{
    rng::Rng,
    simulator::{CrashPoint, ScriptStep},
};
use frames::action::{Action, Identity};
use types::{
    id::StoreId,
    link::{LatencyShape, LinkPlan},
    quorum::tolerated_failures,
    settings::Settings,
    sorted::SortedMap,
    time::{ClockRate, US_PER_MS, VirtualTime},
};

use crate::FaultKind;

/// The frequency and duration of faults. Each pair is a `(min, max)` range.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FaultTiming {
    /// When the first fault begins.
    pub start_ms: u64,
    /// Time between the starts of consecutive faults.
    pub interval_ms: (u64, u64),
    pub duration_ms: (u64, u64),
    /// Maximum latency that a fault adds to the network or to disks.
    pub extra_latency_ms: u64,
    /// Maximum clock rate error, in thousandths. Must not exceed 500.
    pub drift_permille: u64,
}

impl FaultTiming {
    /// Timing suited to the default cluster settings.
    pub const DEFAULT: Self = Self {
        start_ms: 1_000,
        interval_ms: (150, 1_500),
        duration_ms: (20, 3_000),
        extra_latency_ms: 200,
        drift_permille: 300,
    };
}

/// Probability that a partition has three groups instead of two, in thousandths.
const THREE_WAY_PARTITION_PERMILLE: u64 = 300;

/// Generates a time-ordered script of faults of the given kinds. The script is fixed before the run
/// starts and does not depend on the cluster's state.
///
/// Every fault starts before `until` and is reverted, possibly after `until`. Only corrupted and
/// wiped disks are permanent, and a quorum always keeps its disks.
#[must_use]
pub fn random_script(
    seed: u64,
    settings: &Settings,
    until: VirtualTime,
    kinds: &[FaultKind],
    timing: FaultTiming,
) -> Vec<(VirtualTime, ScriptStep)> {
    let mut planner = Planner {
        rng: Rng::new(&("faults", seed)),
        third_group: Rng::new(&("third group", seed)),
        settings,
        timing,
        // Randomize the limit, so that not every seed loses the maximum number of disks.
        disks_to_lose: Rng::new(&("doomed", seed)).below(max_lost_stores(settings) + 1),
        until,
        down_until: SortedMap::new(),
        script: Vec::new(),
    };
    let mut at = VirtualTime::new(timing.start_ms * US_PER_MS);
    while at < until
        && let Some(kind) = planner.rng.pick(kinds)
    {
        planner.add_fault(kind, at);
        let (min, max) = timing.interval_ms;
        at = at.plus(planner.rng.between(min, max) * US_PER_MS);
    }
    planner.script.sort_by_key(|(at, _)| *at);
    planner.script
}

/// Returns how many stores can be lost while every region keeps a quorum, for any replica
/// placement.
#[must_use]
pub fn max_lost_stores(settings: &Settings) -> u64 {
    tolerated_failures(settings.stores.min(settings.replicas) as usize) as u64
}

struct Planner<'a> {
    rng: Rng,
    /// The RNG for three-way partitions. It is separate so that they do not affect the other random
    /// choices of the plan.
    third_group: Rng,
    settings: &'a Settings,
    timing: FaultTiming,
    /// For each store, the time at which its latest planned outage ends.
    down_until: SortedMap<StoreId, VirtualTime>,
    /// Remaining number of disks that may be corrupted or wiped without losing a quorum.
    disks_to_lose: u64,
    until: VirtualTime,
    script: Vec<(VirtualTime, ScriptStep)>,
}

/// The action that starts a fault, and the action that ends it.
type Reversible = [Action; 2];

const fn crash(store: StoreId) -> Reversible {
    [Action::Crash { store }, Action::Start { store }]
}

const fn pause(store: StoreId) -> Reversible {
    [Action::Pause { store }, Action::Resume { store }]
}

fn block(links: Vec<(StoreId, StoreId)>) -> Reversible {
    [links, Vec::new()].map(|links| Action::Block { links })
}

fn set(name: &str, values: [u64; 2]) -> Reversible {
    values.map(|value| Action::Set { name: name.to_owned(), value })
}

impl Planner<'_> {
    fn add_fault(&mut self, kind: FaultKind, at: VirtualTime) {
        let (min, max) = self.timing.duration_ms;
        let end = at.plus(self.rng.between(min, max) * US_PER_MS);
        let [start, revert] = match kind {
            FaultKind::Crash => {
                let store = self.random_store();
                let down_until = self.down_until.entry(store).or_default();
                if *down_until >= at {
                    return;
                }
                *down_until = end;
                crash(store)
            }
            FaultKind::Partition => {
                let groups = self.random_partition();
                [Action::Partition { groups }, Action::Heal]
            }
            FaultKind::Loss => set("loss_permille", [self.rng.between(1, 300), 0]),
            FaultKind::Duplicate => set("duplicate_permille", [self.rng.between(1, 400), 0]),
            FaultKind::Reorder => set("reorder_permille", [self.rng.between(1, 400), 0]),
            FaultKind::Bandwidth => set("bytes_per_ms", [self.rng.between(1, 40), 0]),
            FaultKind::Latency => self.add_latency("latency_ms_max", self.settings.latency_ms_max),
            FaultKind::Disk => self.add_latency("disk_ms_max", self.settings.disk_ms_max),
            FaultKind::OneWay => block(self.random_links_to_block()),
            FaultKind::Pause => pause(self.random_store()),
            FaultKind::Drift => self.random_clock_drift(),
            FaultKind::WideDrift => {
                let store = self.random_store();
                let rate = if self.rng.chance(500) { ClockRate::HALF } else { ClockRate::DOUBLE };
                [rate, ClockRate::NORMAL].map(|rate| Action::Drift { store, rate })
            }
            FaultKind::DiskFull => {
                let store = self.random_store();
                [true, false].map(|full| Action::FillDisk { store, full })
            }
            FaultKind::LinkPlan => {
                let plan = self.random_link_plan();
                self.override_random_link(plan)
            }
            FaultKind::Clog => self.override_random_link(LinkPlan {
                clogged: true,
                ..LinkPlan::from_settings(self.settings)
            }),
            FaultKind::SchedulerUnreachable => block(self.random_scheduler_links()),
            FaultKind::SchedulerRestart => {
                if self.rng.chance(600) {
                    crash(StoreId::SCHEDULER)
                } else {
                    pause(StoreId::SCHEDULER)
                }
            }
            FaultKind::CorruptRow => return self.corrupt_or_wipe_disk(at, true),
            FaultKind::Wipe => return self.corrupt_or_wipe_disk(at, false),
            FaultKind::CrashBeforeWrite => return self.crash_at(at, CrashPoint::BeforeWrite),
            FaultKind::CrashAfterWrite => return self.crash_at(at, CrashPoint::AfterWrite),
            FaultKind::CrashAfterMessages => return self.crash_at(at, CrashPoint::AfterMessages),
            FaultKind::SnapshotCrash => return self.crash_at(at, CrashPoint::InSnapshotInstall),
            FaultKind::SplitCrash => return self.crash_at(at, CrashPoint::BetweenSplitSteps),
            // These faults cannot be planned in advance. They are injected during the run, either
            // by the simulated host or into individual in-flight messages.
            FaultKind::HoldMessage
            | FaultKind::DropMessage
            | FaultKind::DelayMessage
            | FaultKind::DoubleMessage
            | FaultKind::CrashInRound
            | FaultKind::LateAnswer
            | FaultKind::LateDisk
            | FaultKind::LateStart => return,
        };
        self.schedule_action(at, start);
        self.schedule_action(end, revert);
    }

    fn schedule_action(&mut self, at: VirtualTime, action: Action) {
        self.script.push((at, ScriptStep::Act(action)));
    }

    fn crash_at(&mut self, at: VirtualTime, point: CrashPoint) {
        let store = self.random_store();
        self.script.push((at, ScriptStep::CrashAt { store, point }));
    }

    fn random_store(&mut self) -> StoreId {
        StoreId::new(self.rng.between(1, self.settings.stores))
    }

    fn override_random_link(&mut self, plan: LinkPlan) -> Reversible {
        let from = self.random_store();
        let step = self.rng.between(1, self.settings.stores - 1);
        let to = StoreId::new((from.get() - 1 + step) % self.settings.stores + 1);
        [Some(plan), None].map(|plan| Action::Link { from, to, plan })
    }

    fn random_link_plan(&mut self) -> LinkPlan {
        let longest = self.settings.latency_ms_max;
        let has_long_tail = self.rng.chance(500);
        LinkPlan {
            latency_ms_max: longest + self.rng.below(self.timing.extra_latency_ms + 1),
            latency_shape: if has_long_tail {
                LatencyShape::LongTail
            } else {
                LatencyShape::Uniform
            },
            loss_permille: self.rng.below(200),
            duplicate_permille: self.rng.below(300),
            reorder_permille: self.rng.below(300),
            ..LinkPlan::from_settings(self.settings)
        }
    }

    fn random_clock_drift(&mut self) -> Reversible {
        let store = self.random_store();
        let max = self.timing.drift_permille;
        let ahead = self.rng.between(1_000 - max, 1_000 + max);
        let rate =
            ClockRate { numer: u32::try_from(ahead).expect("rate fits in u32"), denom: 1_000 };
        [rate, ClockRate::NORMAL].map(|rate| Action::Drift { store, rate })
    }

    /// Corrupts or wipes a disk in the last third of the run. A wiped store rejoins with a new ID,
    /// so other planned faults do not target it.
    fn corrupt_or_wipe_disk(&mut self, at: VirtualTime, is_corrupted: bool) {
        let at_us = self.until.get() - self.until.since(at) / 3;
        let at = VirtualTime::new(at_us / US_PER_MS * US_PER_MS);
        let store = self.random_store();
        let nth = self.rng.below(1_000);
        let wiped_ms = self.rng.between(20, 2_000);
        let is_wiped = self.rng.chance(500) || !is_corrupted;
        let down_until = self.down_until.entry(store).or_default();
        if self.disks_to_lose == 0 || *down_until >= at {
            return;
        }
        self.disks_to_lose -= 1;
        *down_until = VirtualTime::new(types::id::MAX_SAFE);
        self.schedule_action(at, Action::Crash { store });
        let after = |ms: u64| at.plus(ms * US_PER_MS);
        if is_corrupted {
            self.schedule_action(after(1), Action::CorruptRow { store, nth });
            self.schedule_action(after(10), Action::Start { store });
        }
        if is_wiped {
            self.schedule_action(
                after(10 + wiped_ms),
                Action::Wipe { store, identity: Identity::New },
            );
        }
    }

    /// Splits the stores into two, or sometimes three, random non-empty groups.
    fn random_partition(&mut self) -> Vec<Vec<StoreId>> {
        let mut stores: Vec<StoreId> = (1..=self.settings.stores).map(StoreId::new).collect();
        for last in (1..stores.len()).rev() {
            stores.swap(last, self.rng.index(last + 1));
        }
        let mut rest = stores.split_off(1 + self.rng.index(stores.len() - 1));
        let mut groups = vec![stores];
        if rest.len() > 1 && self.third_group.chance(THREE_WAY_PARTITION_PERMILLE) {
            groups.push(rest.split_off(1 + self.third_group.index(rest.len() - 1)));
        }
        groups.push(rest);
        groups
    }

    /// Picks one-way links to block: all from one store, all to one store, or a single link.
    fn random_links_to_block(&mut self) -> Vec<(StoreId, StoreId)> {
        let target = self.random_store();
        let others = (1..=self.settings.stores).map(StoreId::new).filter(|store| *store != target);
        match self.rng.below(3) {
            0 => others.map(|other| (target, other)).collect(),
            1 => others.map(|other| (other, target)).collect(),
            _ => {
                let to = self.rng.pick(&others.collect::<Vec<_>>());
                Vec::from_iter(to.map(|to| (target, to)))
            }
        }
    }

    /// Picks the one-way links to block: those to the scheduler, those from it, or both.
    fn random_scheduler_links(&mut self) -> Vec<(StoreId, StoreId)> {
        let scheduler = StoreId::SCHEDULER;
        let (to_scheduler, from_scheduler) = match self.rng.below(3) {
            0 => (true, false),
            1 => (false, true),
            _ => (true, true),
        };
        let mut links = Vec::new();
        for store in (1..=self.settings.stores).map(StoreId::new) {
            if to_scheduler {
                links.push((store, scheduler));
            }
            if from_scheduler {
                links.push((scheduler, store));
            }
        }
        links
    }

    /// Raises the maximum latency in the setting `name` above its `initial` value.
    fn add_latency(&mut self, name: &str, initial: u64) -> Reversible {
        let extra = self.rng.between(1, self.timing.extra_latency_ms);
        set(name, [initial + extra, initial])
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use strum::VariantArray;

    use super::*;

    fn sample_plans() -> impl Iterator<Item = (Settings, Vec<(VirtualTime, ScriptStep)>)> {
        (0..2_000).map(|seed| {
            let stores = 3 + seed % 7;
            let settings = Settings {
                stores,
                replicas: [3, 5, stores][usize::try_from(seed % 3).expect("index fits")]
                    .min(stores),
                scheduler: seed % 2 == 1,
                ..Settings::default()
            };
            let until = VirtualTime::new(20_000 * US_PER_MS);
            let timing = FaultTiming { interval_ms: (20, 200), ..FaultTiming::DEFAULT };
            let plan = random_script(seed, &settings, until, FaultKind::VARIANTS, timing);
            (settings, plan)
        })
    }

    /// Returns the stores that the plan leaves unusable: down, paused, or with a full or lost disk.
    fn unusable_stores(plan: &[(VirtualTime, ScriptStep)]) -> BTreeSet<StoreId> {
        let (mut down, mut paused, mut full) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
        let mut without_disk = BTreeSet::new();
        for (_, script_step) in plan {
            let ScriptStep::Act(action) = script_step else {
                // After a `CrashAt`, the host restarts the store.
                continue;
            };
            match action {
                Action::Crash { store } => drop(down.insert(*store)),
                Action::Start { store } => drop(down.remove(store)),
                Action::Pause { store } => drop(paused.insert(*store)),
                Action::Resume { store } => drop(paused.remove(store)),
                Action::FillDisk { store, full: true } => drop(full.insert(*store)),
                Action::FillDisk { store, .. } => drop(full.remove(store)),
                Action::CorruptRow { store, .. } | Action::Wipe { store, .. } => {
                    without_disk.insert(*store);
                }
                _ => {}
            }
        }
        let mut lost = without_disk;
        lost.extend(down.into_iter().chain(paused).chain(full));
        lost
    }

    #[test]
    fn plan_never_permanently_loses_quorum() {
        let mut max_lost = 0;
        for (settings, plan) in sample_plans() {
            let lost = unusable_stores(&plan).len();
            let quorum = settings.replicas / 2 + 1;
            let spare = usize::try_from(settings.replicas - quorum).expect("store count fits");
            assert!(lost <= spare, "{lost} of {settings:?}");
            max_lost = max_lost.max(lost);
        }
        assert!(max_lost >= 2, "too few disks were lost: {max_lost}");
    }

    #[test]
    fn plan_ends_with_all_links_restored() {
        for (_, plan) in sample_plans() {
            let last = |is_wanted: fn(&Action) -> bool| {
                let mut actions =
                    plan.iter().rev().filter_map(|(_, script_step)| match script_step {
                        ScriptStep::Act(action) => Some(action),
                        ScriptStep::CrashAt { .. } => None,
                    });
                actions.find(|action| is_wanted(action)).cloned()
            };
            let cut = last(|action| matches!(action, Action::Partition { .. } | Action::Heal));
            assert!(!matches!(cut, Some(Action::Partition { .. })), "{cut:?}");
            let block = last(|action| matches!(action, Action::Block { .. }));
            let is_open = block.is_none_or(|block| block == Action::Block { links: Vec::new() });
            assert!(is_open, "a link is still blocked");
        }
    }

    #[test]
    fn partitions_cover_all_stores_in_2_or_3_groups() {
        let mut cuts = [0; 2];
        for (settings, plan) in sample_plans() {
            for (_, script_step) in plan {
                let ScriptStep::Act(Action::Partition { groups }) = script_step else {
                    continue;
                };
                let mut stores: Vec<StoreId> = groups.iter().flatten().copied().collect();
                stores.sort_unstable();
                let all: Vec<StoreId> = (1..=settings.stores).map(StoreId::new).collect();
                assert!(stores == all && groups.iter().all(|group| !group.is_empty()));
                cuts[groups.len() - 2] += 1;
            }
        }
        assert!(cuts[0] > cuts[1] && cuts[1] > 1_000, "{cuts:?}");
    }
}

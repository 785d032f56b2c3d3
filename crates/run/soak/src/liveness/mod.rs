//! A liveness run: faults accumulate and are never healed, but always leave each region a connected
//! majority. Like the liveness mode of TigerBeetle's simulator, it finds stalls that healing hides.
//!
//! * [`faults`]: the faults, and which stores they leave usable.
//! * [`steps`]: injects faults and sends requests.
//! * [`checks`]: what must hold, and how soon.

mod checks;
mod faults;
mod steps;

use cluster::{
    Server,
    rng::Rng,
    simulator::{Simulation, SimulationConfig},
};
use faults::Faults;
use frames::{RegionFrame, action::Action};
use types::{
    id::{RegionId, StoreId},
    raft::Preset,
    settings::Settings,
};

use super::{Activity, Failure, Profile, SeedReport, failure::Location};

use crate::RequestOracle;

/// The number of faults and requests in a run.
const STEP_COUNT: u64 = 6;

/// An unmet expectation.
#[derive(Debug)]
struct Stall {
    region: Option<RegionId>,
    what: String,
}

struct LivenessRun<'a> {
    sim: Simulation,
    oracle: RequestOracle,
    rng: Rng,
    stores: Vec<StoreId>,
    faults: Faults,
    /// The store that is being drained.
    offline: Option<StoreId>,
    acknowledged: u64,
    /// The actions so far, for the trace of a failure.
    trace: Vec<String>,
    report: &'a mut SeedReport,
}

pub(super) fn run(seed: u64, report: &mut SeedReport) {
    let mut rng = Rng::new(&(seed, "liveness"));
    let mut config = SimulationConfig::without_faults(seed);
    let settings = random_settings(seed, &mut rng);
    config.cluster.settings = settings;
    let mut sim = Simulation::new(config);
    sim.conductor_mut().stop_recording();
    sim.conductor_mut().ignore_data();
    sim.conductor_mut().enable_invariant_checks();
    let Settings { stores, replicas, repair, via_learner, hibernate_above, .. } = settings;
    let mut run = LivenessRun {
        sim,
        oracle: RequestOracle::default(),
        rng,
        stores: (1..=stores).map(StoreId::new).collect(),
        faults: Faults::default(),
        offline: None,
        acknowledged: 0,
        trace: vec![format!(
            "stores {stores}, replicas {replicas}, repair {repair}, via_learner {via_learner}, \
             hibernate_above {hibernate_above}"
        )],
        report,
    };
    let result = run.run_steps();
    run.finish(result);
}

fn random_settings(seed: u64, rng: &mut Rng) -> Settings {
    // The 6.824 preset has no membership changes.
    let presets = [Preset::Raft, Preset::TinyKv, Preset::Etcd, Preset::Etcd];
    let stores = rng.between(3, 7);
    Settings {
        seed,
        stores,
        preset: presets[rng.index(presets.len())],
        scheduler: true,
        replicas: if stores >= 5 && rng.chance(300) { 5 } else { 3 },
        repair: rng.chance(600),
        via_learner: rng.chance(500),
        hibernate_above: rng.below(2),
        store_down_ms: rng.between(5, 10) * 1_000,
        log_gc_entries: if rng.chance(300) { 5 } else { 1_000 },
        ..Settings::default()
    }
}

impl LivenessRun<'_> {
    fn run_steps(&mut self) -> Result<(), Stall> {
        self.create_regions()?;
        for _ in 0..STEP_COUNT {
            self.take_random_step()?;
            // A write wakes its region and exposes full disks, so some steps go without.
            if self.rng.chance(400) {
                self.check_writes()?;
            }
            let pause_ms = self.rng.pick(&[0, 0, 1_000, 3_000, 8_000]).unwrap_or_default();
            self.run_ms(pause_ms)?;
        }
        self.check_writes()?;
        self.check_repairs()?;
        self.check_writes()
    }

    fn act(&mut self, action: Action) {
        self.trace.push(format!("{}: {action:?}", self.sim.conductor().now()));
        if let Err(error) = self.sim.act(action) {
            panic!("{error}: {:?}", self.trace);
        }
    }

    fn settings(&self) -> Settings {
        *self.sim.conductor().settings()
    }

    fn regions(&mut self) -> Vec<RegionFrame> {
        self.sim.conductor_mut().frame().regions
    }

    fn finish(mut self, result: Result<(), Stall>) {
        let regions = self.regions();
        let conductor = self.sim.conductor();
        let activity = Activity {
            virtual_us: conductor.now().get(),
            leader_us: 0,
            acknowledged: self.acknowledged,
        };
        self.report.activity.insert(Profile::Liveness, activity);
        self.report.events += conductor.event().seq;
        self.report.run_hash = conductor.run_hash();
        let what = match (conductor.violation(), result) {
            (Some(violation), _) => violation.to_string(),
            (None, Err(Stall { region, what })) => {
                let what = format!("{what}, with {:?}", self.faults);
                Location::in_region(region).format_line("R17 liveness", conductor.moment(), what)
            }
            (None, Ok(())) => return,
        };
        self.trace.extend(regions.iter().map(|region| format!("{region:?}")));
        if let Some(scheduler) = self.sim.server(StoreId::SCHEDULER).and_then(Server::scheduler) {
            let operators = scheduler.operators();
            let running = operators.running().map(|operator| operator.view(None));
            let all = operators.ended().cloned().chain(running);
            self.trace.extend(all.map(|operator| format!("{operator:?}")));
        }
        self.report.failures.push(Failure {
            seed: self.report.seed,
            profile: Profile::Liveness,
            what: format!("{what} (preset {})", conductor.settings().preset.name()),
            trace: self.trace,
        });
    }
}

/// The stores of the region's voters.
fn voters(frame: &RegionFrame) -> Vec<StoreId> {
    let peers = frame.region.peers.iter();
    peers.filter(|peer| !frame.learners.contains(&peer.id)).map(|peer| peer.store).collect()
}

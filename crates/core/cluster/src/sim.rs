//! The simulated host: a cluster with processes and disks in memory.
//!
//! A seed determines everything. The [`Conductor`] is the same as in the page. The host draws
//! random numbers where a real host is unpredictable: which writes of a crashed store reached the
//! disk, and, if wanted, which answers, disks and starts are late.

mod event_log;
mod host;
mod script_step;

use raftstore::image::MemoryDisk;
use types::{
    action::{Acted, Action, MessageAction, Misuse},
    codec,
    frame::{Holder, MessageFrame},
    id::StoreId,
    link::OwnLink,
    settings::Settings,
    time::{ClockRate, US_PER_MS, VirtualTime},
};

pub use host::{HostConfig, HostCounts};
pub use script_step::{CrashPoint, ScriptStep};

use crate::{
    conductor::{ClusterConfig, Conductor},
    host_event::Observed,
    node::{Node, check_rules},
    replay::SegmentEnd,
    saved::SavedCluster,
};
use host::SimulatedHost;

/// The settings that [`Simulation::heal`] sets back, because faults change them.
const HEALED: [&str; 6] = [
    "loss_permille",
    "duplicate_permille",
    "reorder_permille",
    "latency_ms_max",
    "disk_ms_max",
    "bytes_per_ms",
];

/// Everything that determines a run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SimulationConfig {
    pub cluster: ClusterConfig,
    /// Ordered by time.
    pub script: Vec<(VirtualTime, ScriptStep)>,
    pub host: HostConfig,
}

impl SimulationConfig {
    /// A cluster of default settings with `seed`, without faults or clients.
    #[must_use]
    pub fn without_faults(seed: u64) -> Self {
        let settings = Settings {
            seed,
            ..Settings::default()
        };
        Self {
            cluster: ClusterConfig {
                settings,
                workload: None,
            },
            script: Vec::new(),
            host: HostConfig::new(seed),
        }
    }
}

/// A running simulation.
#[derive(Debug, Clone)]
pub struct Simulation<N: Node> {
    conductor: Conductor,
    host: SimulatedHost<N>,
    /// The remaining steps, the next one last.
    script: Vec<(VirtualTime, ScriptStep)>,
    recording: Vec<u8>,
}

impl<N: Node> Simulation<N> {
    /// Starts the cluster. The nodes have their default setup.
    ///
    /// # Panics
    ///
    /// If the settings are invalid.
    #[must_use]
    pub fn new(config: SimulationConfig) -> Self {
        Self::with_setup(config, N::Setup::default())
    }

    /// Starts the cluster. All nodes get `setup`.
    ///
    /// # Panics
    ///
    /// If the settings are invalid.
    #[must_use]
    pub fn with_setup(config: SimulationConfig, setup: impl Into<N::Setup>) -> Self {
        let mut script = config.script;
        script.reverse();
        let mut simulation = Self {
            conductor: Conductor::create(config.cluster),
            host: SimulatedHost::new(config.host, setup.into()),
            script,
            recording: Vec::new(),
        };
        simulation.host.carry_out(&mut simulation.conductor);
        simulation
    }

    /// Runs the cluster and the script until the time `until`.
    pub fn run_until(&mut self, until: VirtualTime) {
        while self.advance(until) {}
    }

    /// Runs the next step of the script, or the next round of events, up to the time `until`.
    /// Returns false if there is none. Then the clock shows `until`.
    pub fn advance(&mut self, until: VirtualTime) -> bool {
        let next = self.script.last().map(|(at, _)| *at);
        let next = next.filter(|at| *at <= until);
        if self
            .host
            .advance(&mut self.conductor, next.unwrap_or(until))
        {
            return true;
        }
        match next.and_then(|_| self.script.pop()) {
            Some((_, script_step)) => {
                self.act_as_planned(script_step);
                true
            }
            None => false,
        }
    }

    /// Ends the rest of the script, late events, random crashes and crash points.
    pub fn end_faults(&mut self) {
        self.script.clear();
        self.host.end_faults();
    }

    /// Calls [`Simulation::end_faults`] and undoes all faults that can be undone. `usual` has the
    /// settings without faults. Crashed stores stay crashed.
    pub fn heal(&mut self, usual: &Settings) {
        self.end_faults();
        let mut actions = vec![Action::Heal];
        for name in HEALED {
            let value = usual.get(name).expect("a setting of the table");
            let name = name.to_owned();
            actions.push(Action::Set { name, value });
        }
        let saved = self.conductor.saved();
        for OwnLink { from, to, .. } in saved.links {
            let plan = None;
            actions.push(Action::Link { from, to, plan });
        }
        let by_hand = |frame: &MessageFrame| frame.held.is_some_and(|held| held.by == Holder::Hand);
        let messages = self.conductor.frame().messages;
        for frame in messages.into_iter().filter(by_hand) {
            actions.push(Action::Message {
                id: frame.id,
                duplicate: frame.duplicate,
                action: MessageAction::Release,
            });
        }
        for store in saved.stores {
            let (store, rate) = (store.id, ClockRate::TRUE);
            actions.push(Action::Resume { store });
            actions.push(Action::Drift { store, rate });
            let full = false;
            actions.push(Action::FillDisk { store, full });
        }
        for action in actions {
            // Some of them are impossible: for example, only a paused store can be resumed.
            drop(self.act(action));
        }
    }

    /// Runs a step of the script. An impossible action changes nothing: for example, a store that
    /// has stopped by itself cannot be crashed.
    fn act_as_planned(&mut self, script_step: ScriptStep) {
        match script_step {
            ScriptStep::Act(action) => drop(self.act(action)),
            ScriptStep::CrashAt { store, point } => self.crash_at(store, point),
        }
    }

    /// Crashes a store the next time that it reaches `point`.
    pub fn crash_at(&mut self, store: StoreId, point: CrashPoint) {
        self.host.crash_at(store, point);
    }

    /// Runs for `ms` milliseconds of virtual time.
    pub fn run_ms(&mut self, ms: u64) {
        self.run_until(self.conductor.now().plus(ms * US_PER_MS));
    }

    /// Runs in steps of 5 ms until `done` returns true, but at most for `ms` milliseconds. Returns
    /// the last result of `done`.
    pub fn run_while_not(&mut self, ms: u64, done: impl Fn(&mut Self) -> bool) -> bool {
        let end = self.conductor.now().plus(ms * US_PER_MS);
        while !done(self) {
            if self.conductor.now() >= end {
                return false;
            }
            self.run_ms(5);
        }
        true
    }

    /// Runs one event.
    pub fn step(&mut self) {
        self.host.step(&mut self.conductor);
    }

    /// While `stuck` is true, the store does not answer, as if in an endless loop. The conductor
    /// then treats the store as late.
    pub fn set_stuck(&mut self, store: StoreId, stuck: bool) {
        self.host.set_stuck(store, stuck);
    }

    /// Carries out an action.
    ///
    /// # Errors
    ///
    /// [`Misuse`] if the action is impossible, or names rules that the nodes do not know. Then
    /// nothing has changed.
    pub fn act(&mut self, action: Action) -> Result<Acted, Misuse> {
        check_rules::<N>(self.host.setup(), &action)?;
        let acted = self.conductor.act(action);
        self.host.carry_out(&mut self.conductor);
        acted
    }

    /// Does the same as a reload of the page: ends all processes, and continues the saved cluster
    /// in its next segment.
    pub fn reload(&mut self) {
        self.reload_from(self.conductor.saved());
    }

    /// Like [`Simulation::reload`], but with an earlier saved state. This happens when the tab
    /// crashes before the last state is saved.
    pub fn reload_from(&mut self, saved: SavedCluster) {
        self.recording.extend(self.conductor.take_chunk());
        self.host.crash_all(&self.conductor);
        self.conductor = Conductor::resume(saved);
        self.host.carry_out(&mut self.conductor);
    }

    pub fn recording(&mut self) -> &[u8] {
        self.recording.extend(self.conductor.take_chunk());
        &self.recording
    }

    #[must_use]
    pub const fn conductor(&self) -> &Conductor {
        &self.conductor
    }

    /// For frames and histories, whose methods need a mutable conductor. Use
    /// [`Simulation::act`] for actions, because the host must carry out their effects.
    pub const fn conductor_mut(&mut self) -> &mut Conductor {
        &mut self.conductor
    }

    /// Absent if the store has no running process.
    #[must_use]
    pub fn node(&self, store: StoreId) -> Option<&N> {
        self.host.node(store)
    }

    /// Absent if the store was never started.
    #[must_use]
    pub fn disk(&self, store: StoreId) -> Option<&MemoryDisk> {
        self.host.disk(store)
    }

    /// The events since the last call, if [`HostConfig::observe`] is set.
    pub fn take_observed(&mut self) -> Vec<Observed> {
        self.host.event_log_mut().take()
    }

    #[must_use]
    pub const fn counts(&self) -> HostCounts {
        self.host.counts()
    }

    /// The hash of everything that influences the run: stores, disks, the conductor with its queue
    /// and clients, the host, the script, and all random number generators. If two simulations have
    /// the same setup and the same hash, they continue in the same way.
    #[must_use]
    pub fn state_hash(&self) -> u64 {
        codec::hash_of(&(&self.conductor, &self.host, &self.script))
    }

    /// The hashes of this moment. A replay that ends here has the same ones.
    #[must_use]
    pub fn end(&self) -> SegmentEnd {
        SegmentEnd::new(&self.conductor, |store| self.node(store))
    }
}

//! A native stand-in for the conductor's worker. It answers no queries, which only the inspector
//! and downloads need.

use std::collections::VecDeque;

use anyhow::Result;
use cluster::{
    Server,
    replay::Playback,
    sim::{Simulation, SimulationConfig},
};
use protocol::{
    ClusterName, DiskKind, FromConductor, OtherRun, ReplayError, ReplayJob, ReplayResult, Run,
    ScriptFailure, ToConductor,
};
use scenario::{Script, ScriptStep};
use types::settings::Settings;
use worker::wire::JobRecording;

#[derive(Default)]
pub(super) struct ConductorWorker {
    /// The messages that the page has not received yet.
    pub(super) outbox: VecDeque<FromConductor>,
    /// `None` until the page has opened a cluster.
    pub(super) sim: Option<Simulation<Server>>,
    pub(super) is_running: bool,
    name: Option<ClusterName>,
    playback: Option<Playback<Server>>,
    /// The run that the replay jobs are about, unless that is the cluster.
    watched: Option<OtherRun>,
}

impl ConductorWorker {
    pub(super) fn start() -> Self {
        let hello = FromConductor::Hello;
        Self { outbox: VecDeque::from([hello]), ..Self::default() }
    }

    pub(super) fn paused(sim: Simulation<Server>) -> Self {
        Self { sim: Some(sim), ..Self::default() }
    }

    pub(super) fn fork(&self) -> Self {
        Self {
            sim: self.sim.clone(),
            is_running: self.is_running,
            name: self.name.clone(),
            ..Self::default()
        }
    }

    /// A running cluster always keeps up with real time.
    pub(super) fn wait_ms(&mut self, ms: u64) {
        if self.is_running {
            self.changing_sim().run_ms(ms);
            self.send_frame();
        }
    }

    pub(super) fn handle(&mut self, message: ToConductor) {
        match message {
            ToConductor::Open { cluster, settings, is_paused, .. } => {
                let is_copy = cluster.is_copy();
                self.name = Some(cluster);
                self.create_cluster(settings, is_paused);
                // Only a browser can save a copy, so a new cluster takes its place.
                if is_copy {
                    self.finish_script(Ok(true));
                }
            }
            ToConductor::Reset { settings, is_paused } => self.create_cluster(settings, is_paused),
            ToConductor::Act { id, action } => {
                let result = self.changing_sim().act(action);
                self.outbox.push_back(FromConductor::Acted { id, result });
                self.send_frame();
            }
            ToConductor::Run(run) => {
                match run {
                    Run::Play | Run::Until(_) => self.is_running = true,
                    Run::Pause => self.is_running = false,
                    Run::Step => self.changing_sim().step(),
                    Run::Speed(_) | Run::AutoSpeed => {}
                }
                self.send_frame();
            }
            ToConductor::Show(region) => {
                self.sim().conductor_mut().select_region(region);
                self.send_frame();
            }
            ToConductor::Script { lines, .. } => {
                let result = self.run_script(lines).map(|()| false);
                self.finish_script(result.map_err(|error| ScriptFailure::Line(error.to_string())));
            }
            ToConductor::Replay { id, job } => {
                let result = self.run_job(&job);
                self.outbox.push_back(FromConductor::Replay { id, result });
            }
            ToConductor::Watch { id, run } => {
                let result = self.open_run(run);
                self.outbox.push_back(FromConductor::Replay { id, result });
            }
            ToConductor::EndWatch => (self.watched, self.playback) = (None, None),
            ToConductor::EndReplay => self.playback = None,
            _ => {}
        }
    }

    const fn sim(&mut self) -> &mut Simulation<Server> {
        self.sim.as_mut().expect("a cluster is open")
    }

    /// Returns the cluster, and makes the next replay job read its recording again.
    fn changing_sim(&mut self) -> &mut Simulation<Server> {
        if self.watched.is_none() {
            self.playback = None;
        }
        self.sim()
    }

    fn create_cluster(&mut self, settings: Settings, is_paused: bool) {
        let mut config = SimulationConfig::without_faults(settings.seed);
        config.cluster.settings = settings;
        config.host.catch_panics = true;
        self.sim = Some(Simulation::with_setup(config, mutants::RULE_REGISTRIES));
        self.changing_sim().conductor_mut().enable_invariant_checks();
        self.is_running = !is_paused;
        let cluster = self.name.clone().expect("the page has named the cluster");
        let opened = FromConductor::Opened { cluster, resumed: false, disks: DiskKind::IndexedDb };
        self.outbox.push_back(opened);
        self.send_frame();
    }

    fn send_frame(&mut self) {
        let mut frame = self.sim().conductor_mut().frame();
        frame.pace.running = self.is_running;
        self.outbox.push_back(FromConductor::Frame(Box::new(frame)));
    }

    fn run_script(&mut self, lines: Vec<String>) -> Result<()> {
        let mut script = Script::read(lines)?;
        let sim = self.changing_sim();
        loop {
            match script.next(&sim.conductor_mut().frame())? {
                ScriptStep::Act(actions) => {
                    for action in actions {
                        sim.act(action)?;
                    }
                }
                ScriptStep::Advance(until) => drop(sim.advance(until)),
                ScriptStep::End => return Ok(()),
            }
        }
    }

    fn finish_script(&mut self, result: Result<bool, ScriptFailure>) {
        self.is_running = false;
        self.send_frame();
        self.outbox.push_back(FromConductor::Scripted(result));
    }

    fn open_run(&mut self, run: OtherRun) -> Result<ReplayResult, ReplayError> {
        self.watched = Some(run.clone());
        worker::run_job(&ReplayJob::Open(run), &JobRecording::Known, &mut self.playback, |_| {})
    }

    fn run_job(&mut self, job: &ReplayJob) -> Result<ReplayResult, ReplayError> {
        let mut recording = JobRecording::Known;
        if self.playback.is_none() {
            match self.watched.clone() {
                Some(run) => drop(self.open_run(run)?),
                None => recording = JobRecording::Other(self.sim().recording().to_vec()),
            }
        }
        let mut result = worker::run_job(job, &recording, &mut self.playback, |_| {})?;
        if matches!(job, ReplayJob::Copy { .. }) {
            let name = ClusterName::try_from("copy-2".to_owned()).expect("a valid name");
            result.cluster = Some(Box::new(name));
        }
        Ok(result)
    }
}

//! A native stand-in for the conductor's worker. It answers no queries, which only the inspector
//! and downloads need.

use std::collections::VecDeque;

use anyhow::Result;
use cluster::{
    HistoryChecker, Server,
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
    /// The task of a lesson that is running.
    task: Option<Script>,
    /// The speed of tasks in thousandths of real time, or `None` for the automatic one.
    speed_permille: Option<u32>,
    /// Only a cluster that a lesson or the user has reset checks its history.
    history: Option<HistoryChecker>,
    has_reported_violation: bool,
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

    /// A running cluster keeps up with real time, except that a lesson's task follows the speed.
    pub(super) fn wait_ms(&mut self, ms: u64) {
        if self.is_running && self.task.is_some() {
            self.play_task(ms);
        } else if self.is_running {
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
            ToConductor::Reset { settings, is_paused } => {
                self.history = Some(HistoryChecker::new(true));
                self.create_cluster(settings, is_paused);
                self.sim().conductor_mut().enable_ui_client_history();
            }
            ToConductor::Act { id, action } => {
                self.task = None;
                let result = self.changing_sim().act(action);
                self.outbox.push_back(FromConductor::Acted { id, result });
                self.send_frame();
            }
            ToConductor::Run(run) => {
                match run {
                    Run::Play | Run::Until(_) => self.is_running = true,
                    Run::Pause => self.is_running = false,
                    Run::Step => self.changing_sim().step(),
                    Run::Speed(permille) => self.speed_permille = Some(permille),
                    Run::AutoSpeed => self.speed_permille = None,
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
            ToConductor::PlayScript(lines) => {
                self.task = Some(Script::read(lines).expect("valid lines"));
                self.is_running = true;
                self.play_task(0);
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
        self.task = None;
        self.has_reported_violation = false;
        let cluster = self.name.clone().expect("the page has named the cluster");
        let opened = FromConductor::Opened { cluster, resumed: false, disks: DiskKind::IndexedDb };
        self.outbox.push_back(opened);
        self.send_frame();
    }

    fn send_frame(&mut self) {
        let mut frame = self.sim().conductor_mut().frame();
        frame.pace.running = self.is_running;
        if let (Some(checker), Some(sim)) = (&mut self.history, &mut self.sim) {
            for event in sim.conductor_mut().take_history().events {
                checker.observe(&event);
            }
            frame.checks.history = checker.check();
        }
        if let Some(violation) = self.sim().conductor().violation().cloned()
            && !std::mem::replace(&mut self.has_reported_violation, true)
        {
            self.outbox.push_back(FromConductor::Violated(Box::new(violation)));
        }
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

    fn play_task(&mut self, real_ms: u64) {
        let mut task = self.task.take().expect("a task is running");
        match self.follow_clock(&mut task, real_ms) {
            Ok(true) => self.finish_script(Ok(false)),
            Ok(false) => {
                self.task = Some(task);
                self.send_frame();
            }
            Err(error) => self.finish_script(Err(ScriptFailure::Line(error.to_string()))),
        }
    }

    /// Runs `script` for `real_ms` of real time, and returns whether it has finished.
    fn follow_clock(&mut self, script: &mut Script, real_ms: u64) -> Result<bool> {
        let fixed_speed = self.speed_permille;
        let sim = self.changing_sim();
        let mut left_ms = real_ms;
        loop {
            let frame = sim.conductor_mut().frame();
            match script.next_at_any_speed(&frame)? {
                ScriptStep::Act(actions) => {
                    for action in actions {
                        sim.act(action)?;
                    }
                }
                ScriptStep::Advance(_) if left_ms == 0 => return Ok(false),
                ScriptStep::Advance(until) => {
                    let permille = u64::from(fixed_speed.unwrap_or(frame.pace.auto_permille));
                    sim.advance(until.min(frame.now.plus(left_ms * permille)));
                    left_ms -= sim.conductor().now().since(frame.now).div_ceil(permille);
                }
                ScriptStep::End => return Ok(true),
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

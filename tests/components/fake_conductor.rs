//! A fake conductor worker. It runs the real engine, but synchronously and only in virtual time.

use cluster::{
    HistoryChecker, Recording, Server,
    sim::{Simulation, SimulationConfig},
};
use frames::Pace;
use mutants::RULE_REGISTRIES;
use protocol::{Answer, DiskKind, FromConductor, Query, QueryError, Run, ToConductor};
use types::settings::Settings;

use crate::fake_replay::FakeReplay;

/// Answers the page's messages. Scripts are ignored, and so are replay jobs unless `replays` is
/// set. A copy starts as a new cluster.
pub(crate) struct FakeConductor {
    pub(crate) sim: Simulation<Server>,
    pub(crate) pace: Pace,
    /// The highest speed that frames report as reached, in thousandths of real time.
    pub(crate) max_permille: u32,
    pub(crate) replays: bool,
    replay: FakeReplay,
    /// Whether the cluster is a copy that has yet to report that it is ready.
    is_continuing: bool,
    history: HistoryChecker,
    is_violated: bool,
}

impl FakeConductor {
    pub(crate) fn new(settings: Settings, is_paused: bool) -> Self {
        let mut config = SimulationConfig::without_faults(settings.seed);
        config.cluster.settings = settings;
        let mut sim = Simulation::with_setup(config, RULE_REGISTRIES);
        sim.conductor_mut().enable_invariant_checks();
        sim.conductor_mut().enable_ui_client_history();
        sim.run_ms(0);
        let pace = Pace { running: !is_paused, requested_permille: 1_000, ..Pace::default() };
        Self {
            sim,
            pace,
            max_permille: u32::MAX,
            replays: false,
            replay: FakeReplay::default(),
            is_continuing: false,
            history: HistoryChecker::new(true),
            is_violated: false,
        }
    }

    pub(crate) fn handle(&mut self, message: ToConductor) -> Option<FromConductor> {
        match message {
            ToConductor::Open { cluster, settings, is_paused, .. } => {
                *self = Self::new(settings, is_paused);
                self.is_continuing = cluster.is_copy();
                return Some(FromConductor::Opened {
                    cluster,
                    resumed: false,
                    disks: DiskKind::Simulated,
                });
            }
            ToConductor::Act { id, action } => {
                let result = self.sim.act(action);
                return Some(FromConductor::Acted { id, result });
            }
            // Ignore hash queries, because the inspector's Store tab can render without hashes.
            ToConductor::Query { query: Query::Hashes, .. } => {}
            ToConductor::Query { id, query } => {
                let result = self.answer_query(query);
                return Some(FromConductor::Answer { id, result });
            }
            ToConductor::Replay { id, job } if self.replays => {
                let live = Recording::decode(self.sim.recording()).expect("the recording is valid");
                return Some(FromConductor::Replay { id, result: Ok(self.replay.run(job, live)?) });
            }
            ToConductor::Watch { id, run } if self.replays => {
                return Some(FromConductor::Replay { id, result: Ok(self.replay.open(run)) });
            }
            ToConductor::EndWatch => self.replay = FakeReplay::default(),
            ToConductor::Run(run) => self.apply_run_command(run),
            ToConductor::Show(region) => self.sim.conductor_mut().select_region(region),
            _ => {}
        }
        None
    }

    /// Advances virtual time by `ms` milliseconds, but stops early if a [`Run::Until`] condition is
    /// met.
    pub(crate) fn run_ms(&mut self, ms: u64) {
        let end = self.sim.conductor().now().plus(ms * 1_000);
        while self.sim.advance(end) {
            if self.sim.conductor_mut().take_stop_event_reached() {
                return self.apply_run_command(Run::Pause);
            }
        }
    }

    fn apply_run_command(&mut self, run: Run) {
        let (running, until) = match run {
            Run::Play => (true, None),
            Run::Until(until) => (true, Some(until)),
            Run::Pause => (false, None),
            Run::Step => return self.sim.step(),
            Run::Speed(permille) => {
                (self.pace.is_auto, self.pace.requested_permille) = (false, permille);
                return;
            }
            Run::AutoSpeed => return self.pace.is_auto = true,
        };
        self.pace.running = running;
        self.sim.conductor_mut().set_stop_event(until);
    }

    fn answer_query(&mut self, query: Query) -> Result<Answer, QueryError> {
        match query {
            Query::Store(store) => {
                let running = self.sim.node(store).and_then(Server::store);
                let view = running.ok_or(QueryError::Unresponsive { store })?.view();
                Ok(Answer::Store(Box::new(view)))
            }
            Query::Rows(store) => {
                let disk = self.sim.disk(store);
                let image = disk.ok_or(QueryError::NoSuchStore { store })?.image();
                Ok(Answer::Rows(scheduler::rows_view(store, image)))
            }
            Query::Recording => Ok(Answer::Recording(self.sim.recording().to_vec())),
            Query::Hashes | Query::Disks => panic!("component tests do not support {query:?}"),
        }
    }

    /// Returns the next frame, preceded by the first violation if one has just occurred.
    pub(crate) fn take_updates(&mut self) -> Vec<FromConductor> {
        let conductor = self.sim.conductor_mut();
        let violation = conductor.violation().filter(|_| !self.is_violated).cloned();
        self.is_violated |= violation.is_some();
        self.pace.running &= !conductor.take_stop_event_reached() && violation.is_none();
        for event in conductor.take_history().events {
            self.history.observe(&event);
        }
        let history = self.history.check();
        conductor.record_history_check(&history);
        let mut frame = conductor.frame();
        frame.checks.history = history;
        self.pace.auto_permille = frame.pace.auto_permille;
        if self.pace.is_auto {
            self.pace.requested_permille = frame.pace.auto_permille;
        }
        let reached = self.pace.requested_permille.min(self.max_permille);
        frame.pace =
            Pace { actual_permille: reached * u32::from(self.pace.running), ..self.pace.clone() };
        let violated = violation.map(|violation| FromConductor::Violated(Box::new(violation)));
        let frame = FromConductor::Frame(Box::new(frame));
        let ready =
            std::mem::take(&mut self.is_continuing).then_some(FromConductor::Scripted(Ok(true)));
        violated.into_iter().chain([frame]).chain(ready).collect()
    }
}

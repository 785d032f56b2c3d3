//! Runs the replay worker's jobs without a worker.

use cluster::{replay::Playback, simulator::Simulation};
use protocol::{COPY_PREFIX, ClusterName, OtherRun, ReplayError, ReplayJob, ReplayResult};
use worker::wire::JobRecording;

#[derive(Default)]
pub(crate) struct Replay {
    playback: Option<Playback>,
    /// Whether the jobs are about another run than the cluster.
    is_watching: bool,
    /// The recording of the cluster that `playback` has read.
    recording: Vec<u8>,
}

impl Replay {
    pub(crate) fn watch(&mut self, run: OtherRun) -> Result<ReplayResult, ReplayError> {
        self.is_watching = true;
        worker::run_job(&ReplayJob::Open(run), &JobRecording::Known, &mut self.playback, |_| {})
    }

    pub(crate) fn run_job(
        &mut self,
        job: &ReplayJob,
        sim: &mut Simulation,
    ) -> Result<ReplayResult, ReplayError> {
        let mut update = JobRecording::Known;
        if !self.is_watching && self.recording != sim.recording() {
            self.recording = sim.recording().to_vec();
            update = JobRecording::Other(self.recording.clone());
        }
        let result = worker::run_job(job, &update, &mut self.playback, |_| {})?;
        // Only a browser can save a copy.
        if matches!(job, ReplayJob::Copy { .. }) {
            let name = ClusterName::try_from(format!("{COPY_PREFIX}-2")).expect("a valid name");
            return Ok(ReplayResult::Saved(name));
        }
        Ok(result)
    }
}

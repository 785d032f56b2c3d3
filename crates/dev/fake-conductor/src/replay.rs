//! Runs the replay worker's jobs without a worker.

use std::collections::BTreeMap;

use cluster::{replay::Playback, simulator::Simulation};
use protocol::{COPY_PREFIX, ClusterName, JobRun, ReplayError, ReplayJob, ReplayResult};
use worker::wire::JobRecording;

#[derive(Default)]
pub(crate) struct Replay {
    pub(crate) runs: BTreeMap<JobRun, Option<Playback>>,
    /// The recording of the cluster that its playback has read.
    recording: Vec<u8>,
}

impl Replay {
    pub(crate) fn run_job(
        &mut self,
        run: JobRun,
        job: &ReplayJob,
        sim: &mut Simulation,
    ) -> Result<ReplayResult, ReplayError> {
        let mut update = JobRecording::Known;
        if run == JobRun::Cluster && self.recording != sim.recording() {
            self.recording = sim.recording().to_vec();
            update = JobRecording::Other(self.recording.clone());
        }
        let result = worker::run_job(job, &update, self.runs.entry(run).or_default(), |_| {})?;
        // Only a browser can save a copy.
        if matches!(job, ReplayJob::Copy { .. }) {
            let name = ClusterName::try_from(format!("{COPY_PREFIX}-2")).expect("a valid name");
            return Ok(ReplayResult::Saved(name));
        }
        Ok(result)
    }
}

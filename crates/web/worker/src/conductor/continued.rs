//! Resumes a cluster from a recording. The recording is replayed to its end, and the live cluster
//! inherits the leader, timers, logs and in-flight messages.
//!
//! This is used by embeds with a recording, and each time a copy is opened. It is a separate
//! module because few pages need it.

use std::rc::Rc;

use cluster::{
    Recording, RecordingError,
    replay::{Continuation, Continued, Divergence},
};
use gloo_timers::future::TimeoutFuture;
use mutants::RULE_REGISTRIES;
use protocol::{FromConductor, OpenError, Run, ScriptFailure, ToConductor};
use types::settings::Settings;
use wasm_bindgen_futures::spawn_local;

use super::{ConductorWorker, PAGE, Phase, live::Live, open::ClusterHandle};
use crate::disk::DiskError;

/// Approximate maximum number of frames sent during the replay.
const MAX_FRAMES: u64 = 200;
/// Minimum interval between frames sent during the replay, in virtual microseconds.
const MIN_FRAME_INTERVAL_US: u64 = 100_000;
/// Interval at which the replay yields to handle page messages, in real microseconds.
const YIELD_INTERVAL_US: u64 = 30_000;

/// Why a recording could not be replayed to its end.
#[derive(Debug, thiserror::Error)]
enum ResumeError {
    #[error(transparent)]
    Unreadable(#[from] RecordingError),
    #[error(transparent)]
    Diverged(#[from] Divergence),
    #[error("it was canceled")]
    Canceled,
}

/// Resumes a cluster from `recording`. If the replay fails and there is no saved cluster to
/// preserve, falls back to a new cluster with `settings`.
pub(super) fn resume_from_recording(
    host: Rc<ConductorWorker>,
    handle: Rc<ClusterHandle>,
    recording: Rc<[u8]>,
    settings: Settings,
) {
    spawn_local(async move {
        handle.notify_opened(false);
        match replay_to_end(&host, &recording).await {
            Ok(run) => {
                let mut live = Live::from_replayed_run(&host, Rc::clone(&handle), run);
                if let Err(error) = live.replace_recording().await {
                    return host.report_open_failure(handle, error.into());
                }
                host.enter_live_phase(live);
                host.with_live(|live| live.notify_script_result(Ok(true)));
            }
            // Do not fall back: a new cluster would overwrite the saved one.
            Err(error) if handle.db.is_some() => {
                host.report_open_failure(handle, OpenError::Corrupt { reason: error.to_string() });
            }
            Err(error) => {
                host.recording.take();
                host.create_cluster(handle, settings).await;
                let error = ScriptFailure::Replay(error.to_string());
                host.with_live(|live| live.notify_script_result(Err(error)));
            }
        }
    });
}

/// Replays a recording to its end, sending frames along the way. The page can cancel the replay.
async fn replay_to_end(host: &ConductorWorker, recording: &[u8]) -> Result<Continued, ResumeError> {
    let mut run = Continuation::new(Recording::decode_any(recording)?, RULE_REGISTRIES)?;
    let (begin, end) = run.progress();
    let interval = (end.since(begin) / MAX_FRAMES).max(MIN_FRAME_INTERVAL_US);
    let mut last_yield_us = port::real_us();
    loop {
        let now = run.progress().0;
        // Send a frame after each action, because the page detects store starts and crashes only by
        // comparing frames.
        let mut next_frame_at = now.plus(interval);
        if let Some(action_at) = run.next_action_at() {
            next_frame_at = next_frame_at.min(action_at.max(now.plus(1)));
        }
        run = run.advance(next_frame_at)?;
        if run.progress().0 >= end {
            return Ok(run.finish());
        }
        PAGE.send(&FromConductor::Frame(Box::new(run.frame())));
        if port::real_us() >= last_yield_us + YIELD_INTERVAL_US {
            TimeoutFuture::new(0).await;
            if host.has_queued_message(&ToConductor::EndReplay) {
                return Err(ResumeError::Canceled);
            }
            last_yield_us = port::real_us();
        }
    }
}

impl ConductorWorker {
    /// Returns whether the page has sent `message` while the cluster was opening.
    fn has_queued_message(&self, message: &ToConductor) -> bool {
        match &*self.phase.borrow() {
            Phase::Opening(backlog) => backlog.contains(message),
            Phase::Waiting | Phase::Failed(_) | Phase::Live(_) | Phase::TakenOver => false,
        }
    }
}

impl Live {
    /// Creates a paused live cluster from the final state of a replayed run. Its stores continue to
    /// run in this worker.
    fn from_replayed_run(
        host: &Rc<ConductorWorker>,
        handle: Rc<ClusterHandle>,
        run: Continued,
    ) -> Self {
        let mut live = Self::new(Rc::downgrade(host), handle, run.conductor);
        live.apply_run_command(Run::Pause);
        live.autosave.prepend_segments(run.earlier);
        live.memory = run.host;
        live
    }

    /// Rewrites a copy's saved recording, because the replay changed its chunk boundaries.
    async fn replace_recording(&mut self) -> Result<(), DiskError> {
        let Some(db) = self.handle.writable_db().cloned() else {
            return Ok(());
        };
        self.flush_chunk();
        let chunks = self.autosave.chunks.make_contiguous();
        db.create(&self.conductor.saved_state(), chunks).await
    }
}

//! Opens a cluster that goes on with a recorded run: it replays the recording to its end and takes
//! the run over there, with its leader, timers, logs, and messages in flight.
//!
//! Embeds with a recording do this, and branches each time that they are opened. It is in a module
//! of its own, because few pages need it.

use std::rc::Rc;

use cluster::{
    Recording, Server,
    replay::{Continuation, Continued},
};
use gloo_timers::future::TimeoutFuture;
use mutants::RULE_REGISTRIES;
use protocol::{FromConductor, OpenError, Run, ToConductor};
use types::settings::Settings;
use wasm_bindgen_futures::spawn_local;

use super::{ConductorWorker, PAGE, Phase, live::Live, open::ClusterHandle};
use crate::disk::DiskError;

/// At most about this many frames show the run on the way to its end.
const FRAMES: u64 = 200;
/// The least virtual time between two of them, in microseconds.
const FRAMES_APART_US: u64 = 100_000;
/// The page is heard after this time, in real microseconds.
const TURN_US: u64 = 30_000;

/// Goes on with a recording in place of a new cluster. If that is impossible, a new one with these
/// settings is created.
pub(super) fn open(
    host: Rc<ConductorWorker>,
    handle: Rc<ClusterHandle>,
    recording: Rc<[u8]>,
    settings: Settings,
) {
    spawn_local(async move {
        handle.tell_opened(false);
        match replay(&host, &recording).await {
            Ok(run) if !host.is_over() => {
                let mut live = Live::take_over(&host, Rc::clone(&handle), run);
                if let Err(error) = live.replace_recording().await {
                    let reason = error.to_string();
                    return host.shut(handle, OpenError::Browser { reason });
                }
                if host.is_over() {
                    return;
                }
                host.go_live(live);
                host.with_live(|live| live.tell_scripted(Ok(true)));
            }
            Ok(_) => {}
            // A new cluster would replace the saved one.
            Err(reason) if handle.db.is_some() => host.shut(handle, OpenError::Corrupt { reason }),
            Err(reason) => {
                host.recording.take();
                host.create(handle, settings).await;
                host.with_live(|live| live.tell_scripted(Err(reason)));
            }
        }
    });
}

/// Replays a recording to its end, and shows the run meanwhile. The page can end that.
async fn replay(host: &ConductorWorker, recording: &[u8]) -> Result<Continued<Server>, String> {
    let recording = Recording::decode_any(recording).map_err(|error| error.to_string())?;
    let run = Continuation::new(recording, RULE_REGISTRIES);
    let mut run = run.map_err(|error| error.to_string())?;
    let (begin, end) = run.progress();
    let apart = (end.since(begin) / FRAMES).max(FRAMES_APART_US);
    let mut turn_us = port::real_us();
    loop {
        let now = run.progress().0;
        // Only frames tell the page when a store started or crashed.
        let action = run.next_action().map(|at| at.max(now.plus(1)));
        let next = now.plus(apart);
        let next = action.map_or(next, |action| next.min(action));
        run = run.advance(next).map_err(|error| error.to_string())?;
        if run.progress().0 >= end {
            return Ok(run.finish());
        }
        PAGE.send(&FromConductor::Frame(Box::new(run.frame())));
        if port::real_us() >= turn_us + TURN_US {
            TimeoutFuture::new(0).await;
            if host.has_heard(&ToConductor::EndReplay) {
                return Err("it was cancelled".to_owned());
            }
            turn_us = port::real_us();
        }
    }
}

impl ConductorWorker {
    /// Whether the page has sent this since the cluster began to open.
    fn has_heard(&self, message: &ToConductor) -> bool {
        match &*self.phase.borrow() {
            Phase::Opening(backlog) => backlog.contains(message),
            Phase::Waiting | Phase::Shut(_) | Phase::Live(_) | Phase::Over => false,
        }
    }
}

impl Live {
    /// Takes a run over. Its stores run in this worker from now on.
    fn take_over(
        host: &Rc<ConductorWorker>,
        handle: Rc<ClusterHandle>,
        run: Continued<Server>,
    ) -> Self {
        let mut live = Self::new(Rc::downgrade(host), handle, run.conductor);
        live.run(Run::Pause);
        live.autosave.begin_after(run.earlier);
        live.memory = run.host;
        live
    }

    /// Saves the recording of a branch anew, because the replay has cut it into other chunks.
    async fn replace_recording(&mut self) -> Result<(), DiskError> {
        let Some(db) = self.handle.saves_to().cloned() else {
            return Ok(());
        };
        self.keep_chunk();
        let chunks = self.autosave.chunks.make_contiguous();
        db.create(&self.conductor.saved(), chunks).await
    }
}

//! The conductor's handle to the replay worker. The worker is started on demand, can be terminated
//! at any time, and never blocks the cluster.

use std::{collections::VecDeque, rc::Weak};

use bytes::Bytes;
use cluster::{History, HistoryEvent};
use port::Client;
use protocol::{AskId, FromConductor, OtherRun, ReplayError, ReplayJob};
use types::sorted::SortedSet;
use types::verdict::{HistoryCheck, HistoryVerdict};
use wasm_bindgen::JsValue;

use super::{ConductorWorker, PAGE};
use crate::wire::{FromReplay, JobRecording, ToReplay};

/// Maximum number of client history events buffered for the replay worker. If the checker falls
/// further behind, checking stops.
const HISTORY_MAX: usize = 1 << 16;
/// Number of worker failures after which history checking stops.
const FAILURES_MAX: u32 = 3;

/// Request ID of [`ReplayJob::Follow`]. The page's IDs are greater.
const FOLLOW: AskId = 0;
/// How often the replay worker catches up with the run, in real microseconds.
const FOLLOW_US: u64 = 5_000_000;

/// Memory usage above which the replay worker evicts keyframes, in bytes.
const MEMORY_MAX: u32 = 150 << 20;
/// Lower limit for simulated clusters, since a page can embed many. The baseline usage is 4 MB.
const MEMORY_MAX_SIMULATED: u32 = 12 << 20;

/// The replay worker and its jobs.
pub(super) struct ReplayWorker {
    host: Weak<ConductorWorker>,
    is_simulated: bool,
    running: Option<Client<ToReplay, FromReplay>>,
    recording: Loaded,
    /// The run displayed instead of this cluster, if any. A restarted worker reopens it.
    file: Option<OtherRun>,
    /// Time of the next catch-up, in real microseconds.
    follow_us: u64,
    /// Jobs waiting for the recording, which can only be read between rounds.
    wanted: VecDeque<(AskId, ReplayJob)>,
    jobs: SortedSet<AskId>,
    /// The last checker state saved by a worker. A restarted worker resumes from it.
    judge: Option<Bytes>,
    /// The client history since that state was saved, or since the start of this segment.
    history: Vec<HistoryEvent>,
    is_fresh: bool,
    /// Whether the history has a gap and therefore cannot be checked.
    is_torn: bool,
    failures: u32,
    /// Number of events in `history` that the worker has checked.
    judged: usize,
    /// Whether a batch of events is being checked.
    is_judging: bool,
    check: HistoryCheck,
}

/// The recording that the worker has loaded.
#[derive(Debug, PartialEq, Eq)]
enum Loaded {
    None,
    /// This cluster's recording is being read. Jobs wait until that completes.
    Reading(NewChunks),
    /// This cluster's recording, except for the newest chunks.
    Own(NewChunks),
    /// A file, a link or a prepared run.
    File,
}

/// Chunks of this cluster's recording not yet sent to the worker.
#[derive(Debug, PartialEq, Eq)]
struct NewChunks {
    /// Sequence number of the first chunk.
    next: u32,
    chunks: Vec<Bytes>,
}

impl NewChunks {
    /// Drains the chunks into an incremental update for the worker.
    fn take(&mut self) -> JobRecording {
        let next = self.next;
        let chunks = std::mem::take(&mut self.chunks);
        self.next += chunks.len() as u32;
        match chunks.is_empty() {
            true => JobRecording::Known,
            false => JobRecording::Continued {
                next,
                chunks: chunks.concat(),
            },
        }
    }
}

impl ReplayWorker {
    /// Creates the handle without starting a worker. `is_fresh` means that the cluster is new, so
    /// its history starts from empty stores.
    pub(super) fn new(host: Weak<ConductorWorker>, is_fresh: bool, is_simulated: bool) -> Self {
        Self {
            host,
            is_simulated,
            running: None,
            recording: Loaded::None,
            file: None,
            follow_us: 0,
            wanted: VecDeque::new(),
            jobs: SortedSet::new(),
            judge: None,
            history: Vec::new(),
            is_fresh,
            is_torn: false,
            failures: 0,
            judged: 0,
            is_judging: false,
            check: HistoryCheck::default(),
        }
    }

    /// Returns the current result of the linearizability check.
    pub(super) fn check(&self) -> HistoryCheck {
        let mut check = self.check.clone();
        check.behind = self.history.len().saturating_sub(self.judged) as u64;
        let is_settled = matches!(check.verdict, HistoryVerdict::Broken(_));
        if !is_settled && (self.is_torn || self.failures >= FAILURES_MAX) {
            check.verdict = HistoryVerdict::Unwatched;
        }
        check
    }

    /// Queues a job.
    pub(super) fn want(&mut self, ask: AskId, job: ReplayJob) {
        self.wanted.push_back((ask, job));
    }

    /// Periodically has the worker catch up with the run, so that seeks start from a nearby
    /// keyframe. Before the first seek, this happens only if the worker is already running and
    /// the cluster is not simulated, since a page can embed many simulated clusters.
    pub(super) fn follow(&mut self, real: u64) {
        let can_follow = match self.recording {
            Loaded::Own(_) => true,
            Loaded::None => !self.is_simulated && self.running.is_some() && self.file.is_none(),
            Loaded::Reading(_) | Loaded::File => false,
        };
        let is_idle = self.jobs.is_empty() && self.wanted.is_empty();
        if can_follow && is_idle && real >= self.follow_us {
            self.follow_us = real + FOLLOW_US;
            self.want(FOLLOW, ReplayJob::Follow);
        }
    }

    /// Opens another run.
    pub(super) fn open(&mut self, ask: AskId, run: OtherRun) {
        self.jobs.insert(ask);
        self.file = Some(run.clone());
        self.recording = Loaded::File;
        let (job, recording) = match run {
            OtherRun::Recording(recording) => (ReplayJob::Film, JobRecording::Other(recording)),
            OtherRun::Bug { demo, has_bug } => {
                (ReplayJob::Bug { demo, has_bug }, JobRecording::Known)
            }
            OtherRun::Test { test, has_bug } => {
                (ReplayJob::Test { test, has_bug }, JobRecording::Known)
            }
            // Another worker shows such runs.
            OtherRun::Trace { .. } | OtherRun::Servers { .. } => {
                self.end_watch();
                return self.refuse(
                    ask,
                    "it was not recorded by the playground's own stores".to_owned(),
                );
            }
            OtherRun::Scene(id) => (ReplayJob::Scene(id), JobRecording::Known),
            OtherRun::Scenario(text) => (ReplayJob::Scenario(text), JobRecording::Known),
        };
        self.send_job(ask, job, recording);
    }

    /// Switches the worker back to this cluster's recording.
    pub(super) fn end_watch(&mut self) {
        self.file = None;
        self.recording = Loaded::None;
    }

    /// Buffers a new chunk of this cluster's recording if the worker has the preceding ones.
    pub(super) fn continue_recording(&mut self, chunk: &Bytes) {
        if let Loaded::Reading(new) | Loaded::Own(new) = &mut self.recording {
            new.chunks.push(chunk.clone());
        }
    }

    /// Returns whether jobs can start without reading this cluster's recording.
    pub(super) const fn has_recording(&self) -> bool {
        matches!(self.recording, Loaded::Own(_) | Loaded::File) || self.file.is_some()
    }

    /// Marks this cluster's recording as being read, up to but excluding chunk `next`.
    pub(super) fn read_recording(&mut self, next: u32) {
        let chunks = Vec::new();
        self.recording = Loaded::Reading(NewChunks { next, chunks });
    }

    /// Dequeues the next job, if one can start now.
    pub(super) fn next_job(&mut self) -> Option<(AskId, ReplayJob)> {
        if matches!(self.recording, Loaded::Reading(_)) {
            return None;
        }
        let next = self.wanted.pop_front()?;
        self.jobs.insert(next.0);
        Some(next)
    }

    /// Starts a job on the worker's loaded recording, sending any new chunks with it.
    pub(super) fn begin_job(&mut self, ask: AskId, job: ReplayJob) {
        if self.recording == Loaded::None
            && let Some(run) = self.file.clone()
        {
            self.open(FOLLOW, run);
        }
        let recording = match &mut self.recording {
            Loaded::Own(new) => new.take(),
            _ => JobRecording::Known,
        };
        self.send_job(ask, job, recording);
    }

    /// Starts a job after this cluster's recording has been read.
    pub(super) fn begin_own(&mut self, ask: AskId, job: ReplayJob, recording: Vec<u8>) {
        // The job may have been canceled in the meantime.
        let is_wanted = self.jobs.contains(&ask);
        match std::mem::replace(&mut self.recording, Loaded::None) {
            Loaded::Reading(new) if is_wanted => {
                self.recording = Loaded::Own(new);
                self.send_job(ask, job, JobRecording::Other(recording));
            }
            Loaded::Reading(_) => {}
            other => {
                self.recording = other;
                self.refuse(ask, "another run was opened in the meantime".to_owned());
            }
        }
    }

    fn send_job(&mut self, ask: AskId, job: ReplayJob, recording: JobRecording) {
        let say = ToReplay::Job {
            ask,
            job,
            recording,
        };
        self.send(&say);
    }

    /// Fails a job whose recording cannot be read.
    pub(super) fn refuse(&mut self, ask: AskId, reason: String) {
        if matches!(self.recording, Loaded::Reading(_)) {
            self.recording = Loaded::None;
        }
        if self.jobs.remove(&ask) && ask != FOLLOW {
            answer_error(ask, ReplayError::Recording { reason });
        }
    }

    /// Appends events to the client history and sends the unchecked ones to the worker.
    ///
    /// Only one batch is in flight at a time. Each response wakes the conductor, so a busy
    /// conductor would otherwise produce messages faster than it handles them and delay the page's.
    pub(super) fn watch(&mut self, history: History) {
        self.is_torn |= history.skipped > 0 || self.history.len() > HISTORY_MAX;
        if self.is_torn {
            self.history.clear();
            return;
        }
        self.history.extend(history.events);
        if self.is_judging || self.judged == self.history.len() || self.failures >= FAILURES_MAX {
            return;
        }
        self.is_judging = true;
        let events = self.history[self.judged..].to_vec();
        self.send(&ToReplay::History(events));
    }

    /// Terminates the worker and fails its jobs. A new worker is started on demand.
    pub(super) fn end(&mut self, reason: &str) {
        self.running = None;
        self.recording = Loaded::None;
        (self.judged, self.is_judging) = (0, false);
        for ask in std::mem::take(&mut self.jobs) {
            let reason = reason.to_owned();
            answer_error(ask, ReplayError::Ended { reason });
        }
    }

    pub(super) fn on_message(&mut self, message: FromReplay) {
        match message {
            FromReplay::Announce { .. } => {}
            FromReplay::Done {
                ask,
                answer,
                is_unusable,
                demo: found,
            } => {
                if is_unusable && matches!(self.recording, Loaded::Own(_)) {
                    self.recording = Loaded::None;
                }
                // The new schedule replaces the displayed run.
                if let (Some(OtherRun::Bug { demo, .. }), Some(found)) = (&mut self.file, found) {
                    *demo = found;
                }
                if self.jobs.remove(&ask) && ask != FOLLOW {
                    PAGE.send_encoded(&answer);
                }
            }
            FromReplay::At(now) => PAGE.send(&FromConductor::ReplayAt(now)),
            FromReplay::Judged {
                taken,
                check,
                judge,
            } => {
                self.judged += taken as usize;
                self.is_judging = false;
                self.check = check;
                if judge.is_some() && !self.is_torn {
                    self.judge = judge;
                    self.history.drain(..self.judged);
                    self.judged = 0;
                }
            }
        }
    }

    /// Handles a failure of the worker.
    pub(super) fn fail(&mut self, reason: &str) {
        self.failures += 1;
        self.end(reason);
    }

    /// Sends a message. Starts the worker if it is not running.
    pub(super) fn send(&mut self, message: &ToReplay) {
        match self.running.take().map_or_else(|| self.start(), Ok) {
            Ok(worker) => self.running.insert(worker).send(message),
            Err(error) => {
                port::log(&format!("the replay worker did not start: {error}"));
                self.failures = FAILURES_MAX;
                self.end(&error.to_string());
            }
        }
    }

    fn start(&self) -> Result<Client<ToReplay, FromReplay>, port::Error> {
        let host = self.host.clone();
        let worker = port::spawn_child("replay", &JsValue::NULL)?;
        let worker = Client::new(worker, move |message| {
            if let Some(host) = host.upgrade() {
                host.on_replay_message(message);
            }
        });
        worker.send(&ToReplay::Begin {
            is_fresh: self.is_fresh,
            judge: self.judge.clone(),
            memory_max: match self.is_simulated {
                true => MEMORY_MAX_SIMULATED,
                false => MEMORY_MAX,
            },
        });
        Ok(worker)
    }
}

fn answer_error(ask: AskId, error: ReplayError) {
    let result = Err(error);
    PAGE.send(&FromConductor::Replay { ask, result });
}

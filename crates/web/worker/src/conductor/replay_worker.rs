//! The conductor's side of the replay worker. The worker starts when there is a job for it, may end
//! at any time, and never holds up the cluster.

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

/// At most this many events of the clients' history are kept for the next replay worker. If the
/// check is further behind, it ends.
const HISTORY_MAX: usize = 1 << 16;
/// After this many failures, no replay worker is started to check the history.
const FAILURES_MAX: u32 = 3;

/// The id of [`ReplayJob::Follow`]. The ids of the page begin above it.
const FOLLOW: AskId = 0;
/// How often the replay worker catches up with the run, in real microseconds.
const FOLLOW_US: u64 = 5_000_000;

/// How much memory the replay's program may have before it forgets known moments, in bytes.
const MEMORY_MAX: u32 = 150 << 20;
/// The same for a simulated cluster: a page may have many. Without any moment it has 4 MB.
const MEMORY_MAX_SIMULATED: u32 = 12 << 20;

/// The replay worker and its jobs.
pub(super) struct ReplayWorker {
    host: Weak<ConductorWorker>,
    is_simulated: bool,
    running: Option<Client<ToReplay, FromReplay>>,
    recording: Loaded,
    /// The run that is shown instead of this cluster. If a worker ends, the next one opens it
    /// again.
    file: Option<OtherRun>,
    /// When it catches up with the run next, in real microseconds.
    follow_us: u64,
    /// Jobs that wait for the recording. It can only be read between two rounds.
    wanted: VecDeque<(AskId, ReplayJob)>,
    jobs: SortedSet<AskId>,
    /// The judge that a worker saved last. The next worker goes on with it.
    judge: Option<Bytes>,
    /// The clients' history since then, or since the beginning of this segment.
    history: Vec<HistoryEvent>,
    is_fresh: bool,
    /// Whether a part of the history is missing, so that it cannot be checked.
    is_torn: bool,
    failures: u32,
    /// How many events of the history the worker has checked.
    judged: usize,
    /// Whether it is checking more of them.
    is_judging: bool,
    check: HistoryCheck,
}

/// The recording that the worker has loaded.
#[derive(Debug, PartialEq, Eq)]
enum Loaded {
    None,
    /// That of this cluster is being read. Jobs wait for it.
    Reading(NewChunks),
    /// That of this cluster, except for its newest chunks.
    Own(NewChunks),
    /// A file, a link or a prepared run.
    File,
}

/// The chunks of this cluster's recording that the worker does not have yet.
#[derive(Debug, PartialEq, Eq)]
struct NewChunks {
    /// The number of the first one.
    next: u32,
    chunks: Vec<Bytes>,
}

impl NewChunks {
    /// What the worker needs to continue its recording.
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
    /// Starts no worker yet. `is_fresh` says whether the cluster is new, so that its history starts
    /// with empty stores.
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

    /// The result of the linearizability check so far.
    pub(super) fn check(&self) -> HistoryCheck {
        let mut check = self.check.clone();
        check.behind = self.history.len().saturating_sub(self.judged) as u64;
        let is_settled = matches!(check.verdict, HistoryVerdict::Broken(_));
        if !is_settled && (self.is_torn || self.failures >= FAILURES_MAX) {
            check.verdict = HistoryVerdict::Unwatched;
        }
        check
    }

    /// Adds a job.
    pub(super) fn want(&mut self, ask: AskId, job: ReplayJob) {
        self.wanted.push_back((ask, job));
    }

    /// Lets the worker catch up with the run from time to time. Looks back then start from a moment
    /// close by. Before the first look back it does so only if it runs anyway, and never for a
    /// simulated cluster, of which a page may have many.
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
                return self.refuse(ask, "it is a run of other servers".to_owned());
            }
            OtherRun::Scene(id) => (ReplayJob::Scene(id), JobRecording::Known),
            OtherRun::Scenario(text) => (ReplayJob::Scenario(text), JobRecording::Known),
        };
        self.send_job(ask, job, recording);
    }

    /// The replay worker's jobs are about this cluster again.
    pub(super) fn end_watch(&mut self) {
        self.file = None;
        self.recording = Loaded::None;
    }

    /// Keeps a new chunk of this cluster's recording for a worker that has the ones before.
    pub(super) fn continue_recording(&mut self, chunk: &Bytes) {
        if let Loaded::Reading(new) | Loaded::Own(new) = &mut self.recording {
            new.chunks.push(chunk.clone());
        }
    }

    /// Whether jobs can begin without reading this cluster's recording.
    pub(super) const fn has_recording(&self) -> bool {
        matches!(self.recording, Loaded::Own(_) | Loaded::File) || self.file.is_some()
    }

    /// This cluster's recording is being read, up to the chunk before `next`.
    pub(super) fn read_recording(&mut self, next: u32) {
        let chunks = Vec::new();
        self.recording = Loaded::Reading(NewChunks { next, chunks });
    }

    /// The next job that can start now.
    pub(super) fn next_job(&mut self) -> Option<(AskId, ReplayJob)> {
        if matches!(self.recording, Loaded::Reading(_)) {
            return None;
        }
        let next = self.wanted.pop_front()?;
        self.jobs.insert(next.0);
        Some(next)
    }

    /// Starts a job on the recording that the worker has, and tells it what is new there.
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

    /// Starts a job on this cluster's recording, which was read.
    pub(super) fn begin_own(&mut self, ask: AskId, job: ReplayJob, recording: Vec<u8>) {
        // The job may have been cancelled meanwhile.
        let is_wanted = self.jobs.contains(&ask);
        match std::mem::replace(&mut self.recording, Loaded::None) {
            Loaded::Reading(new) if is_wanted => {
                self.recording = Loaded::Own(new);
                self.send_job(ask, job, JobRecording::Other(recording));
            }
            Loaded::Reading(_) => {}
            other => {
                self.recording = other;
                self.refuse(ask, "another run was opened meanwhile".to_owned());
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

    /// Answers a job whose recording cannot be read.
    pub(super) fn refuse(&mut self, ask: AskId, reason: String) {
        if matches!(self.recording, Loaded::Reading(_)) {
            self.recording = Loaded::None;
        }
        if self.jobs.remove(&ask) && ask != FOLLOW {
            answer_error(ask, ReplayError::Recording { reason });
        }
    }

    /// Adds events to the clients' history, and lets the worker check what is new.
    ///
    /// It gets more only when it has answered. Each answer wakes the conductor, and a busy one
    /// would make more messages in that time than it reads. The page's would wait behind them.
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

    /// Ends the worker, and with it its jobs. A new one starts when there is work for it.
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
                // Another schedule takes the place of the run that is shown.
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

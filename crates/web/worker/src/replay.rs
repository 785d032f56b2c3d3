//! The replay worker. It replays recordings, seeks in them and checks histories, all in memory, so
//! the conductor can terminate it at any time without losing data.

use std::cell::Cell;

use cluster::{
    HistoryEvent, HistoryJudge, Recording, Server,
    replay::{Goal, Playback, SeekError, SegmentEnd},
};
use js_sys::{ArrayBuffer, WebAssembly::Memory};
use mutants::RULE_REGISTRIES;
use protocol::{
    Answer, BRANCH, ClusterName, Compared, Hashes, Query, QueryError, ReplayError, ReplayJob,
    ReplayMoment, ReplayResult, StoreHash, course::CourseRun,
};
use scenario::{Scenario, bug};
use symptoms::Demo;
use types::{codec, frame::Frame, id::RegionId, time::VirtualTime, verdict::Violation};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;

use crate::{
    disk::DiskError,
    stored_clusters::{NewCluster, save_new},
    wire::{FromReplay, JobRecording, ToReplay},
};

/// Maximum number of frames in the overview of a recording.
const OVERVIEW_FRAMES: u64 = 400;
/// Number of events between saves of the checker state. The conductor can drop earlier events.
const SAVED_AFTER: usize = 2_048;
/// Interval between progress reports, in real microseconds.
const REPORT_US: u64 = 200_000;

const CONDUCTOR: port::Server<ToReplay, FromReplay> = port::Server::NEW;

thread_local! {
    /// Number of events checked since the checker state was last saved.
    static UNSAVED: Cell<usize> = const { Cell::new(0) };
    static REPORTED_US: Cell<u64> = const { Cell::new(0) };
}

/// Reports job progress to the page, at most once per `REPORT_US`.
fn report(now: VirtualTime) {
    let real = port::real_us();
    if real >= REPORTED_US.get() + REPORT_US {
        REPORTED_US.set(real);
        CONDUCTOR.send(&FromReplay::At(now));
    }
}

/// Starts the replay worker.
pub(crate) fn run() {
    port::on_panic(port::fail);
    port::memory::collect_garbage_every(crate::MESSAGES_KEPT);
    let (mut judge, mut playback, mut memory) = (HistoryJudge::new(true), None, u32::MAX);
    CONDUCTOR.serve(move |message| {
        if let ToReplay::Begin { memory_max, .. } = message {
            memory = memory_max;
        }
        on_message(message, &mut judge, &mut playback);
        limit(&mut memory, &mut playback);
    });
    CONDUCTOR.send(&FromReplay::Announce {
        build: crate::BUILD.to_owned(),
    });
}

/// Evicts half of the keyframes if memory exceeds `most`, then raises the limit to 25% above the
/// current size. WebAssembly memory never shrinks, but freed memory is reused.
fn limit(most: &mut u32, playback: &mut Option<Playback<Server>>) {
    let memory: Memory = wasm_bindgen::memory().unchecked_into();
    let bytes = memory
        .buffer()
        .unchecked_into::<ArrayBuffer>()
        .byte_length();
    if bytes > *most {
        *most = bytes.saturating_add(bytes / 4);
        playback.as_mut().map(Playback::thin_keyframes);
    }
}

fn on_message(
    message: ToReplay,
    judge: &mut HistoryJudge,
    playback: &mut Option<Playback<Server>>,
) {
    match message {
        ToReplay::Job {
            ask,
            job,
            recording,
        } => {
            let result = work(&job, &recording, playback);
            let new = playback
                .as_ref()
                .and_then(|playback| new_cluster(job, playback));
            let done = move |result| CONDUCTOR.send(&FromReplay::done(ask, result));
            match (result, new) {
                (Ok(_), Some(new)) => spawn_local(async move { done(save(new).await) }),
                (result, _) => done(result),
            }
        }
        ToReplay::Begin {
            is_fresh,
            judge: saved,
            ..
        } => {
            *judge = match saved {
                Some(saved) => codec::decode(&saved).expect("this program has encoded it"),
                None => HistoryJudge::new(is_fresh),
            };
        }
        ToReplay::History(events) => CONDUCTOR.send(&check_history(judge, &events)),
        ToReplay::BusyLoop { ms } => {
            let end = port::real_us() + u64::from(ms) * 1_000;
            while port::real_us() < end {
                std::hint::spin_loop();
            }
        }
        ToReplay::Panic => panic!("a test asked the replay to panic"),
    }
}

fn check_history(judge: &mut HistoryJudge, events: &[HistoryEvent]) -> FromReplay {
    for event in events {
        judge.take(event);
    }
    let unsaved = UNSAVED.get() + events.len();
    let is_due = unsaved >= SAVED_AFTER;
    UNSAVED.set(if is_due { 0 } else { unsaved });
    FromReplay::Judged {
        taken: events.len() as u64,
        check: judge.check(),
        judge: is_due.then(|| codec::encode(judge).into()),
    }
}

/// Builds the cluster that a job should save, or returns `None` if the job does not save one.
fn new_cluster(job: ReplayJob, run: &Playback<Server>) -> Option<Result<NewCluster, ReplayError>> {
    let new = match job {
        ReplayJob::OnRealDisks { stem, settings, .. } => run.saved().map(|(mut saved, disks)| {
            saved.settings = *settings;
            NewCluster {
                stem,
                saved,
                disks,
                recording: None,
            }
        }),
        ReplayJob::Branch { actions } => {
            run.excerpt()
                .zip(run.saved())
                .map(|(run, (saved, _))| NewCluster {
                    stem: ClusterName::try_from(BRANCH.to_owned()).expect("a valid name"),
                    saved,
                    disks: Vec::new(),
                    recording: Some(run.followed_by(actions).encode()),
                })
        }
        _ => return None,
    };
    Some(new.ok_or_else(no_position))
}

async fn save(new: Result<NewCluster, ReplayError>) -> Result<ReplayResult, ReplayError> {
    let cluster = save_new(new?).await.map_err(|error| unsaved(&error))?;
    Ok(ReplayResult {
        cluster: Some(Box::new(cluster)),
        ..ReplayResult::default()
    })
}

/// Results from running a scene, a bug demo or a course test.
#[derive(Default)]
struct Findings {
    /// The bug demo that was opened.
    demo: Option<Box<Demo>>,
    /// The first invariant violation.
    violation: Option<Box<Violation>>,
    /// The result of a course test.
    test: Option<Box<CourseRun>>,
    /// The key moment of a scene.
    moment: Option<Goal>,
}

/// Loads or generates the recording for a job.
fn open(
    job: &ReplayJob,
    recording: &JobRecording,
    playback: &mut Option<Playback<Server>>,
) -> Result<Findings, ReplayError> {
    let unreadable = |reason: String| ReplayError::Recording { reason };
    let impossible = |reason: String| {
        let reason = reason.trim_end().to_owned();
        ReplayError::Prepared { reason }
    };
    match recording {
        JobRecording::Known => {}
        JobRecording::Other(bytes) => {
            let recording = Recording::decode_any(bytes);
            let recording = recording.map_err(|error| unreadable(error.to_string()))?;
            *playback = Some(Playback::new(recording, RULE_REGISTRIES));
        }
        JobRecording::Continued { next, chunks } => {
            let known = playback.take();
            let known =
                known.ok_or_else(|| unreadable("no recording is open to continue".to_owned()))?;
            let continued = known.continued(*next, chunks);
            *playback = Some(continued.map_err(|error| unreadable(error.to_string()))?);
        }
    }
    if let ReplayJob::Scene(_) | ReplayJob::Scenario(_) = job {
        let (recording, moment) = prepared(job).map_err(impossible)?;
        *playback = Some(Playback::new(recording, RULE_REGISTRIES));
        return Ok(Findings {
            moment: Some(moment),
            ..Findings::default()
        });
    }
    if let ReplayJob::Test { test, has_bug } = job {
        let shown = scenario::course::show(test, *has_bug, RULE_REGISTRIES);
        let shown = shown.map_err(|error| impossible(error.to_string()))?;
        *playback = Some(Playback::new(shown.recording, RULE_REGISTRIES));
        return Ok(Findings {
            violation: shown.violation.map(Box::new),
            test: Some(Box::new(shown.run)),
            ..Findings::default()
        });
    }
    let (demo, has_bug) = match job {
        ReplayJob::Bug { demo, has_bug } => (demo.clone(), *has_bug),
        ReplayJob::OtherSchedule { demo, invariant } => {
            let found = bug::other_schedule(demo, *invariant, RULE_REGISTRIES);
            (Box::new(found.ok_or(ReplayError::NoSchedule)?), true)
        }
        _ => return Ok(Findings::default()),
    };
    if has_bug && demo.is_fatal {
        let reason = "its bug makes a store panic, which only a live cluster survives";
        return Err(impossible(reason.to_owned()));
    }
    let shown = bug::show(&demo, has_bug, RULE_REGISTRIES);
    let (recording, violation) = shown.map_err(|error| impossible(error.to_string()))?;
    *playback = Some(Playback::new(recording, RULE_REGISTRIES));
    Ok(Findings {
        demo: Some(demo),
        violation: violation.map(Box::new),
        ..Findings::default()
    })
}

fn work(
    job: &ReplayJob,
    recording: &JobRecording,
    playback: &mut Option<Playback<Server>>,
) -> Result<ReplayResult, ReplayError> {
    let found = open(job, recording, playback)?;
    let playback = playback.as_mut().ok_or_else(|| ReplayError::Recording {
        reason: "no recording is open".to_owned(),
    })?;
    match *job {
        ReplayJob::Replay(moment) => {
            go(playback, exactly(moment))?;
            let end = playback.hashes().ok_or_else(no_position)?;
            Ok(ReplayResult {
                hashes: Some(hashes(&end)),
                ..shown(playback, None)
            })
        }
        ReplayJob::Go { to, region } => {
            go(playback, goal(to))?;
            Ok(shown(playback, Some(region)))
        }
        ReplayJob::Why {
            topic,
            region,
            is_live,
        } => {
            catch_up(playback, is_live)?;
            let happenings = playback.why(topic, region).map_err(to_replay_error)?;
            Ok(ReplayResult {
                happenings,
                ..ReplayResult::default()
            })
        }
        ReplayJob::Share { is_live } | ReplayJob::Write { is_live } => {
            catch_up(playback, is_live)?;
            let excerpt = playback.excerpt().ok_or_else(no_position)?;
            Ok(ReplayResult {
                link: shared(job, &excerpt),
                ..ReplayResult::default()
            })
        }
        // The caller saves the new cluster.
        ReplayJob::OnRealDisks { is_live, .. } => {
            catch_up(playback, is_live).map(|()| ReplayResult::default())
        }
        ReplayJob::Branch { .. } => Ok(ReplayResult::default()),
        ReplayJob::Follow => follow(playback).map(|()| ReplayResult::default()),
        ReplayJob::Film
        | ReplayJob::Scene(_)
        | ReplayJob::Scenario(_)
        | ReplayJob::Bug { .. }
        | ReplayJob::OtherSchedule { .. }
        | ReplayJob::Test { .. } => overview_result(playback, found),
        ReplayJob::Compare { ref demo } => Ok(ReplayResult {
            compared: Some(Box::new(compare(demo)?)),
            ..ReplayResult::default()
        }),
        ReplayJob::Look(query) => Ok(ReplayResult {
            answer: Some(answer_query(playback, query)),
            ..ReplayResult::default()
        }),
    }
}

/// Returns the frames and user actions of the whole run. For a scene, also seeks to its key moment.
fn overview_result(
    playback: &mut Playback<Server>,
    found: Findings,
) -> Result<ReplayResult, ReplayError> {
    let film = sample_frames(playback)?;
    let mut frame = None;
    if let Some(moment) = found.moment {
        go(playback, moment)?;
        frame = playback.frame(None).map(Box::new);
    }
    Ok(ReplayResult {
        frame,
        demo: found.demo,
        violation: found.violation,
        test: found.test,
        film,
        happenings: playback.actions(),
        ..ReplayResult::default()
    })
}

/// Encodes a run for sharing, as a scenario file or as a link payload.
fn shared(job: &ReplayJob, run: &Recording) -> Vec<u8> {
    match job {
        ReplayJob::Write { .. } => scenario::write(run, RULE_REGISTRIES).into_bytes(),
        _ => run.encode_link(),
    }
}

const fn goal(to: protocol::Goal) -> Goal {
    match to {
        protocol::Goal::Time(now)
        | protocol::Goal::Toward(now)
        | protocol::Goal::AfterStep(now, _) => Goal::Time(now),
        protocol::Goal::Event(event) => Goal::Event { event, now: None },
        protocol::Goal::Moment(moment) => exactly(moment),
        protocol::Goal::Back => Goal::Back,
        protocol::Goal::Forward => Goal::Forward,
        protocol::Goal::Search { until, is_later } => Goal::Search { until, is_later },
    }
}

const fn exactly(ReplayMoment { event, now }: ReplayMoment) -> Goal {
    Goal::Event { event, now }
}

/// Seeks to the end of the recording if the job targets the live state.
fn catch_up(playback: &mut Playback<Server>, is_live: bool) -> Result<(), ReplayError> {
    if is_live {
        go(playback, Goal::End)?;
    }
    Ok(())
}

fn follow(playback: &mut Playback<Server>) -> Result<(), ReplayError> {
    go(playback, Goal::End)?;
    playback.discard_compared_hashes();
    Ok(())
}

fn go(playback: &mut Playback<Server>, goal: Goal) -> Result<(), ReplayError> {
    playback.go(goal).map_err(to_replay_error)
}

fn to_replay_error(error: SeekError) -> ReplayError {
    match error {
        SeekError::NoSuchEvent { event } => ReplayError::NoSuchEvent { event },
        SeekError::NotFound { until, is_later } => ReplayError::NotFound { until, is_later },
        SeekError::Diverged(divergence) => ReplayError::Diverged {
            reason: divergence.to_string(),
        },
    }
}

fn no_position() -> ReplayError {
    ReplayError::Recording {
        reason: "no point in time was selected".to_owned(),
    }
}

/// Returns the frame at the current position, focused on `region` if it existed at that time.
fn shown(playback: &mut Playback<Server>, region: Option<RegionId>) -> ReplayResult {
    ReplayResult {
        frame: playback.frame(region).map(Box::new),
        ..ReplayResult::default()
    }
}

/// Runs the scenario of a job and records it.
fn prepared(job: &ReplayJob) -> Result<(Recording, Goal), String> {
    let scenario = match job {
        ReplayJob::Scenario(text) => {
            Scenario::read("the file", text).map_err(|error| error.to_string())?
        }
        ReplayJob::Scene(id) => {
            Scenario::named(id).ok_or_else(|| format!("unknown scene {id:?}"))?
        }
        _ => return Err("this is not a scenario".to_owned()),
    };
    scenario::run(&scenario, RULE_REGISTRIES, report).map_err(|error| error.to_string())
}

fn unsaved(error: &DiskError) -> ReplayError {
    ReplayError::Unsaved {
        reason: error.to_string(),
    }
}

/// Samples a frame every 100 virtual milliseconds, or less often to stay near `OVERVIEW_FRAMES`.
fn sample_frames(playback: &mut Playback<Server>) -> Result<Vec<Frame>, ReplayError> {
    let (begin, end) = playback.span();
    let apart = (end.since(begin) / OVERVIEW_FRAMES).max(100_000);
    let mut film = Vec::new();
    let mut now = begin;
    loop {
        go(playback, Goal::Time(now))?;
        report(now);
        film.extend(playback.frame(None));
        if now >= end && !playback.matches_recording() {
            let reason = "another run came out of it".to_owned();
            return Err(ReplayError::Diverged { reason });
        }
        if now >= end {
            return Ok(film);
        }
        now = now.plus(apart).min(end);
    }
}

/// Runs a demo with and without its bug and finds the first difference.
fn compare(demo: &Demo) -> Result<Compared, ReplayError> {
    let sample = |has_bug| {
        let run = scenario::bug::record(demo, has_bug, RULE_REGISTRIES);
        let recording = run.map_err(|error| ReplayError::Prepared {
            reason: error.to_string(),
        })?;
        sample_frames(&mut Playback::new(recording, RULE_REGISTRIES))
    };
    let (with_bug, without) = (sample(true)?, sample(false)?);
    Ok(Compared {
        difference: scenario::bug::first_difference(&with_bug, &without),
        films: [with_bug, without],
    })
}

/// Answers a query as a live store or its database would.
fn answer_query(playback: &Playback<Server>, query: Query) -> Result<Answer, QueryError> {
    match query {
        Query::Store(store) => {
            let node = playback.node(store).and_then(Server::store);
            let node = node.ok_or(QueryError::Silent { store })?;
            Ok(Answer::Store(Box::new(node.view())))
        }
        Query::Rows(store) => {
            let image = playback.disk(store);
            let image = image.ok_or(QueryError::NoSuchStore { store })?;
            Ok(Answer::Rows(scheduler::rows_view(store, image)))
        }
        Query::Hashes => {
            let end = playback.hashes();
            let end = end.ok_or_else(|| QueryError::Disk {
                reason: no_position().to_string(),
            })?;
            Ok(Answer::Hashes(hashes(&end)))
        }
        Query::Recording => Ok(Answer::Recording(playback.recording())),
        Query::Disks => {
            let saved = playback.saved();
            Ok(Answer::Disks(
                saved.map(|(_, disks)| disks).unwrap_or_default(),
            ))
        }
    }
}

fn hashes(end: &SegmentEnd) -> Hashes {
    let stores = end.stores.iter().map(|store| StoreHash {
        store: store.store,
        incarnation: store.incarnation,
        state: store.state,
    });
    Hashes {
        event: end.event,
        now: end.now,
        run: end.run,
        conductor: end.conductor,
        stores: stores.collect(),
    }
}

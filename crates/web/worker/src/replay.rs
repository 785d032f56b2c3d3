//! The replay worker. It replays recordings, seeks in them and checks histories, all in memory, so
//! the conductor can terminate it at any time without losing data.

use std::{cell::Cell, fmt::Display};

use cluster::{
    HistoryChecker, HistoryEvent, Recording, Server,
    replay::{Divergence, Goal, Playback, SeekError, SegmentEnd},
};
use frames::Frame;
use js_sys::{ArrayBuffer, WebAssembly::Memory};
use mutants::RULE_REGISTRIES;
use protocol::{
    Answer, BRANCH_PREFIX, ClusterName, Compared, Hashes, OtherRun, Query, QueryError, ReplayError,
    ReplayJob, ReplayMoment, ReplayResult, StoreHash, course::CourseRun, lesson::CorrectRun,
};
use scenario::{Line, Scenario, bug, challenge, course};
use symptoms::Demo;
use types::{codec, time::VirtualTime, verdict::Violation};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;

use crate::{
    stored_clusters::{NewCluster, save_new_cluster},
    wire::{FromReplay, JobRecording, ToReplay},
};

/// Maximum number of frames in the overview of a recording.
const MAX_OVERVIEW_FRAMES: u64 = 400;
/// Minimum number of events between saves of the checker state. After each save, the conductor can
/// discard the events that the saved state covers.
const MIN_CHECKPOINT_EVENTS: usize = 2_048;
/// Maximum number of events between saves, which bounds the conductor's buffer.
const MAX_CHECKPOINT_EVENTS: usize = 16_384;
/// A larger state is saved less often, so that saving costs about this many bytes per event.
const CHECKPOINT_BYTES_PER_EVENT: usize = 16;
/// Interval between progress reports, in real microseconds.
const REPORT_INTERVAL_US: u64 = 200_000;

const CONDUCTOR: port::Server<ToReplay, FromReplay> = port::Server::NEW;

thread_local! {
    /// Number of events to check before the checker state is saved again.
    static EVENTS_UNTIL_CHECKPOINT: Cell<usize> = const { Cell::new(MIN_CHECKPOINT_EVENTS) };
    static LAST_REPORT_US: Cell<u64> = const { Cell::new(0) };
}

/// Reports job progress to the page, at most once per `REPORT_INTERVAL_US`.
fn report_progress(now: VirtualTime) {
    let real = port::real_us();
    if real >= LAST_REPORT_US.get() + REPORT_INTERVAL_US {
        LAST_REPORT_US.set(real);
        CONDUCTOR.send(&FromReplay::At(now));
    }
}

/// Starts the replay worker.
pub(crate) fn run() {
    port::set_panic_hook(port::report_failure);
    let mut checker = HistoryChecker::new(true);
    let mut playback = None;
    let mut memory_limit = u32::MAX;
    CONDUCTOR.serve(move |message| {
        if let ToReplay::Begin { max_memory, .. } = message {
            memory_limit = max_memory;
        }
        on_message(message, &mut checker, &mut playback);
        enforce_memory_limit(&mut memory_limit, &mut playback);
    });
    CONDUCTOR.send(&FromReplay::Announce { build: crate::BUILD.to_owned() });
}

/// Evicts half of the keyframes if memory exceeds `limit`, then raises the limit to 25% above the
/// current size. WebAssembly memory never shrinks, but freed memory is reused.
fn enforce_memory_limit(limit: &mut u32, playback: &mut Option<Playback<Server>>) {
    let memory: Memory = wasm_bindgen::memory().unchecked_into();
    let bytes = memory.buffer().unchecked_into::<ArrayBuffer>().byte_length();
    if bytes > *limit {
        *limit = bytes.saturating_add(bytes / 4);
        if let Some(playback) = playback {
            playback.thin_keyframes();
        }
    }
}

fn on_message(
    message: ToReplay,
    checker: &mut HistoryChecker,
    playback: &mut Option<Playback<Server>>,
) {
    match message {
        ToReplay::Job { id, job, recording } => {
            let result = run_job(&job, &recording, playback);
            let new = playback.as_ref().and_then(|playback| build_cluster_to_save(job, playback));
            let done = move |result| CONDUCTOR.send(&FromReplay::done(id, result));
            match (result, new) {
                (Ok(_), Some(new)) => spawn_local(async move { done(save_cluster(new).await) }),
                (result, _) => done(result),
            }
        }
        ToReplay::Begin { is_fresh, checker: saved, .. } => {
            *checker = match saved {
                Some(saved) => codec::decode(&saved).expect("invalid checker state"),
                None => HistoryChecker::new(is_fresh),
            };
        }
        ToReplay::History(events) => CONDUCTOR.send(&check_history(checker, &events)),
        ToReplay::BusyLoop { ms } => crate::spin_for_ms(ms),
        ToReplay::Panic => panic!("a test asked the replay to panic"),
    }
}

fn check_history(checker: &mut HistoryChecker, events: &[HistoryEvent]) -> FromReplay {
    for event in events {
        checker.observe(event);
    }
    let mut events_left = EVENTS_UNTIL_CHECKPOINT.get().saturating_sub(events.len());
    let mut checkpoint = None;
    if events_left == 0 {
        let state = codec::encode(checker);
        events_left = (state.len() / CHECKPOINT_BYTES_PER_EVENT)
            .clamp(MIN_CHECKPOINT_EVENTS, MAX_CHECKPOINT_EVENTS);
        checkpoint = Some(state.into());
    }
    EVENTS_UNTIL_CHECKPOINT.set(events_left);
    FromReplay::Checked { taken: events.len() as u64, check: checker.check(), checker: checkpoint }
}

/// Builds the cluster that a job should save, or returns `None` if the job does not save one.
fn build_cluster_to_save(
    job: ReplayJob,
    run: &Playback<Server>,
) -> Option<Result<NewCluster, ReplayError>> {
    let new = match job {
        ReplayJob::OnRealDisks { stem, settings, .. } => {
            run.saved_state_and_disks().map(|(mut saved, disks)| {
                saved.settings = *settings;
                NewCluster { stem, saved, disks, recording: None }
            })
        }
        ReplayJob::Branch { actions } => run
            .recording_up_to_position()
            .zip(run.saved_state_and_disks())
            .map(|(run, (saved, _))| NewCluster {
                stem: ClusterName::try_from(BRANCH_PREFIX.to_owned()).expect("a valid name"),
                saved,
                disks: Vec::new(),
                recording: Some(run.append_actions(actions).encode()),
            }),
        _ => return None,
    };
    Some(new.ok_or_else(no_position_error))
}

async fn save_cluster(new: Result<NewCluster, ReplayError>) -> Result<ReplayResult, ReplayError> {
    let cluster = save_new_cluster(new?)
        .await
        .map_err(|error| ReplayError::Unsaved { reason: error.to_string() })?;
    Ok(ReplayResult { cluster: Some(Box::new(cluster)), ..ReplayResult::default() })
}

/// Results from running a scenario, a bug demo or a course test.
#[derive(Default)]
struct Findings {
    /// The bug demo that was opened.
    demo: Option<Box<Demo>>,
    /// The first invariant violation.
    violation: Option<Box<Violation>>,
    /// The result of a course test.
    test: Option<Box<CourseRun>>,
    /// The result of a challenge's moves without its bug.
    correct_run: Option<Box<CorrectRun>>,
    /// The position of the scenario's key moment, where playback pauses.
    moment: Option<Goal>,
    stages: protocol::figure::FigureStages,
}

/// Brings `playback` up to date with the recording that the conductor sent along with a job.
fn update_recording(
    recording: &JobRecording,
    playback: &mut Option<Playback<Server>>,
) -> Result<(), ReplayError> {
    match recording {
        JobRecording::Known => {}
        JobRecording::Other(bytes) => {
            let recording = Recording::decode_any(bytes).map_err(unreadable)?;
            *playback = Some(Playback::new(recording, RULE_REGISTRIES));
        }
        JobRecording::Continued { next, chunks } => {
            let known =
                playback.take().ok_or_else(|| unreadable("no recording is open to continue"))?;
            *playback = Some(known.append_chunks(*next, chunks).map_err(unreadable)?);
        }
    }
    Ok(())
}

/// Decodes or generates the recording of `run`.
fn record_run(run: &OtherRun, found: &mut Findings) -> Result<Recording, ReplayError> {
    let scenario = match run {
        OtherRun::Scenario(text) => Scenario::read("the file", text).map_err(prepare_error)?,
        OtherRun::BuiltIn(id) => Scenario::built_in(id)
            .ok_or_else(|| prepare_error(format!("unknown scenario {id:?}")))?,
        OtherRun::Recording(bytes) => return Recording::decode_any(bytes).map_err(unreadable),
        OtherRun::Bug { demo, has_bug } => return record_demo(demo, *has_bug, found),
        OtherRun::Test { test, has_bug } => {
            let result =
                course::run_test(test, *has_bug, RULE_REGISTRIES).map_err(prepare_error)?;
            found.violation = result.violation.map(Box::new);
            found.test = Some(Box::new(result.run));
            return Ok(result.recording);
        }
        OtherRun::WithoutBug { recording, goal } => {
            let recording = Recording::decode_any(recording).map_err(unreadable)?;
            let replay = challenge::replay_without_bug(&recording, goal, RULE_REGISTRIES)
                .map_err(prepare_error)?;
            found.moment = Some(replay.start);
            found.correct_run = Some(Box::new(replay.outcome));
            return Ok(replay.recording);
        }
    };
    let (recording, moment) =
        scenario::run(&scenario, RULE_REGISTRIES, report_progress).map_err(prepare_error)?;
    found.moment = Some(moment);
    let frames = scenario::run_stages(&scenario, RULE_REGISTRIES).map_err(prepare_error)?;
    found.stages.times = frames.iter().map(|frame| frame.now).collect();
    found.stages.all = scenario.stages.iter().map(|stage| stage.map(Line::text)).collect();
    Ok(recording)
}

fn record_demo(demo: &Demo, has_bug: bool, found: &mut Findings) -> Result<Recording, ReplayError> {
    if has_bug && demo.is_fatal {
        let reason = "a bug that makes a store panic needs a live cluster";
        return Err(prepare_error(reason));
    }
    let (recording, violation) =
        bug::run_until_bug_is_visible(demo, has_bug, RULE_REGISTRIES).map_err(prepare_error)?;
    found.demo = Some(Box::new(demo.clone()));
    found.violation = violation.map(Box::new);
    Ok(recording)
}

fn unreadable(reason: impl Display) -> ReplayError {
    ReplayError::Recording { reason: reason.to_string() }
}

fn prepare_error(reason: impl Display) -> ReplayError {
    let reason = reason.to_string().trim_end().to_owned();
    ReplayError::Prepared { reason }
}

fn run_job(
    job: &ReplayJob,
    recording: &JobRecording,
    playback: &mut Option<Playback<Server>>,
) -> Result<ReplayResult, ReplayError> {
    update_recording(recording, playback)?;
    let mut found = Findings::default();
    let other_run = match job {
        ReplayJob::Open(run) => Some(record_run(run, &mut found)?),
        ReplayJob::OtherSchedule { demo, invariant } => {
            let demo = bug::find_alternative_schedule(demo, *invariant, RULE_REGISTRIES)
                .ok_or(ReplayError::NoSchedule)?;
            Some(record_demo(&demo, true, &mut found)?)
        }
        _ => None,
    };
    let playback = match other_run {
        Some(recording) => playback.insert(Playback::new(recording, RULE_REGISTRIES)),
        None => playback.as_mut().ok_or_else(|| unreadable("no recording is open"))?,
    };

    // Nothing waits for a background catch-up, so it reports no progress.
    playback.set_progress_callback(match job {
        ReplayJob::Follow => |_| {},
        _ => report_progress,
    });
    let mut result = ReplayResult::default();
    match *job {
        ReplayJob::Replay(moment) => {
            seek(playback, moment_to_seek_goal(moment))?;
            let end = playback.hashes().ok_or_else(no_position_error)?;
            result.hashes = Some(to_hashes(&end));
            result.frame = playback.frame(None).map(Box::new);
        }
        ReplayJob::Go { to, region } => {
            seek(playback, to_seek_goal(to))?;
            result.frame = playback.frame(Some(region)).map(Box::new);
        }
        ReplayJob::Why { topic, region, is_live } => {
            seek_to_end_if_live(playback, is_live)?;
            result.happenings = playback.explain(topic, region).map_err(to_replay_error)?;
        }
        ReplayJob::Steps { ref subject, region, is_live } => {
            seek_to_end_if_live(playback, is_live)?;
            result.steps = Some(playback.steps(subject, region).map_err(to_replay_error)?.into());
        }
        ReplayJob::CrashAt { point, ref subject, region } => {
            let branch = playback.crash_at(point, subject, region).map_err(to_replay_error)?;
            result.branch = Some(branch.into());
        }
        ReplayJob::Share { is_live } | ReplayJob::Write { is_live } => {
            seek_to_end_if_live(playback, is_live)?;
            let excerpt = playback.recording_up_to_position().ok_or_else(no_position_error)?;
            result.link = encode_for_sharing(job, &excerpt);
        }
        // The caller saves the new cluster.
        ReplayJob::OnRealDisks { is_live, .. } => seek_to_end_if_live(playback, is_live)?,
        ReplayJob::Branch { .. } => {}
        ReplayJob::Follow => catch_up_with_recording(playback)?,
        ReplayJob::Frames | ReplayJob::Open(_) | ReplayJob::OtherSchedule { .. } => {
            return build_overview(playback, found);
        }
        ReplayJob::Compare { ref demo } => result.compared = Some(compare_demo_runs(demo)?.into()),
        ReplayJob::Query(query) => result.answer = Some(Box::new(answer_query(playback, query))),
    }
    Ok(result)
}

/// Returns the frames and user actions of the whole run. For a scenario, also seeks to its key
/// moment.
fn build_overview(
    playback: &mut Playback<Server>,
    found: Findings,
) -> Result<ReplayResult, ReplayError> {
    let frames = sample_frames(playback)?;
    let mut frame = None;
    if let Some(moment) = found.moment {
        seek(playback, moment)?;
        frame = playback.frame(None).map(Box::new);
    }
    Ok(ReplayResult {
        frame,
        stages: Box::new(found.stages),
        demo: found.demo,
        violation: found.violation,
        test: found.test,
        correct_run: found.correct_run,
        frames,
        happenings: playback.actions(),
        ..ReplayResult::default()
    })
}

/// Encodes a run for sharing, as a scenario file or as a link payload.
fn encode_for_sharing(job: &ReplayJob, run: &Recording) -> Vec<u8> {
    match job {
        ReplayJob::Write { .. } => scenario::export_recording(run, RULE_REGISTRIES).into_bytes(),
        _ => run.encode_link(),
    }
}

const fn to_seek_goal(to: protocol::Goal) -> Goal {
    match to {
        protocol::Goal::Time(now)
        | protocol::Goal::Toward(now)
        | protocol::Goal::AfterStep(now, _) => Goal::Time(now),
        protocol::Goal::Event(event) => Goal::Event { event, now: None },
        protocol::Goal::Moment(moment) => moment_to_seek_goal(moment),
        protocol::Goal::Step(moment) => Goal::Step(moment),
        protocol::Goal::Back => Goal::Back,
        protocol::Goal::Forward => Goal::Forward,
        protocol::Goal::Search { until, is_later } => Goal::Search { until, is_later },
    }
}

const fn moment_to_seek_goal(ReplayMoment { event, now }: ReplayMoment) -> Goal {
    Goal::Event { event, now }
}

/// Seeks to the end of the recording if the job targets the live state.
fn seek_to_end_if_live(playback: &mut Playback<Server>, is_live: bool) -> Result<(), ReplayError> {
    if is_live {
        seek(playback, Goal::End)?;
    }
    Ok(())
}

fn catch_up_with_recording(playback: &mut Playback<Server>) -> Result<(), ReplayError> {
    seek(playback, Goal::End)?;
    playback.discard_compared_hashes();
    Ok(())
}

fn seek(playback: &mut Playback<Server>, goal: Goal) -> Result<(), ReplayError> {
    playback.seek(goal).map_err(to_replay_error)
}

fn to_replay_error(error: SeekError) -> ReplayError {
    match error {
        SeekError::NoSuchEvent { event } => ReplayError::NoSuchEvent { event },
        SeekError::NotFound { until, is_later } => ReplayError::NotFound { until, is_later },
        SeekError::BranchTooLong => ReplayError::BranchTooLong,
        SeekError::NoSuchSubject => ReplayError::NoSuchSubject,
        SeekError::Diverged(Divergence::EngineMismatch { found, known, .. }) => {
            ReplayError::OtherEngine { found, known }
        }
        SeekError::Diverged(divergence) => ReplayError::Diverged { reason: divergence.to_string() },
    }
}

fn no_position_error() -> ReplayError {
    unreadable("no point in time was selected")
}

/// Samples a frame every 100 virtual milliseconds, or less often to stay near
/// `MAX_OVERVIEW_FRAMES`.
fn sample_frames(playback: &mut Playback<Server>) -> Result<Vec<Frame>, ReplayError> {
    let (begin, end) = playback.span();
    let interval = (end.since(begin) / MAX_OVERVIEW_FRAMES).max(100_000);
    let mut frames = Vec::new();
    let mut now = begin;
    loop {
        seek(playback, Goal::Time(now))?;
        report_progress(now);
        frames.extend(playback.frame(None));
        if now >= end {
            break;
        }
        now = now.plus(interval).min(end);
    }
    if !playback.matches_recording() {
        return Err(ReplayError::Diverged { reason: "the run hash differs".to_owned() });
    }
    Ok(frames)
}

/// Runs a demo with and without its bug and finds the first difference.
fn compare_demo_runs(demo: &Demo) -> Result<Compared, ReplayError> {
    let sample = |has_bug| {
        let run = scenario::bug::record_demo(demo, has_bug, RULE_REGISTRIES);
        let recording = run.map_err(|error| ReplayError::Prepared { reason: error.to_string() })?;
        sample_frames(&mut Playback::new(recording, RULE_REGISTRIES))
    };
    let with_bug = sample(true)?;
    let without = sample(false)?;
    Ok(Compared {
        difference: scenario::bug::first_difference(&with_bug, &without),
        runs: [with_bug, without],
    })
}

/// Answers a query as a live store or its database would.
fn answer_query(playback: &Playback<Server>, query: Query) -> Result<Answer, QueryError> {
    match query {
        Query::Store(store) => {
            let node = playback
                .node(store)
                .and_then(Server::store)
                .ok_or(QueryError::Unresponsive { store })?;
            Ok(Answer::Store(Box::new(node.view())))
        }
        Query::Rows(store) => {
            let image = playback.disk(store).ok_or(QueryError::NoSuchStore { store })?;
            Ok(Answer::Rows(scheduler::rows_view(store, image)))
        }
        Query::Hashes => {
            let end = playback
                .hashes()
                .ok_or_else(|| QueryError::Disk { reason: no_position_error().to_string() })?;
            Ok(Answer::Hashes(to_hashes(&end)))
        }
        Query::Recording => Ok(Answer::Recording(playback.encode_recording())),
        Query::Disks => {
            let saved = playback.saved_state_and_disks();
            Ok(Answer::Disks(saved.map(|(_, disks)| disks).unwrap_or_default()))
        }
    }
}

fn to_hashes(end: &SegmentEnd) -> Hashes {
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

#[cfg(test)]
mod tests {
    use types::ENGINE_VERSION;

    use super::*;

    #[test]
    fn recording_of_other_engine_names_both_versions() {
        let file = include_bytes!("../../../../tests/fixtures/run.recording");
        let mut recording = Recording::decode(file).expect("the fixture is a recording");
        for segment in &mut recording.segments {
            segment.engine_version = 7;
        }
        let result = seek(&mut Playback::new(recording, RULE_REGISTRIES), Goal::End);
        assert_eq!(result, Err(ReplayError::OtherEngine { found: 7, known: ENGINE_VERSION }));
    }
}

//! What happens between a URL and the first frame.
//!
//! The URL's [`Content`] gives the cluster its [`Origin`], and [`Opening`] says how far it has got.
//! The model calls these functions as the answers arrive:
//!
//! 1. `on_loaded` starts the conductor's worker, in the role that the origin needs.
//! 2. `on_hello` asks the worker to open the cluster. If the origin is still a download, that comes
//!    first, and `on_file`, `on_scenario` or `on_recording` replaces it with the real origin.
//!    With the origin, the run has an ID, and the model restores what is saved under it.
//! 3. `on_opened` runs the origin's script or loads its figure. A recording is already replaying.
//! 4. `on_script_finished` or `finish_figure` ends that, and `start` applies the URL's speed,
//!    region and pause. The cluster is ready. A lesson prepares its steps itself
//!    (`on_lesson_step`).
//! 5. With the first frame, a full page plays the URL's [`NamedRun`] on top of its cluster.
//!
//! `reset` returns to step 3. `resume` returns to step 2, to continue a run of the user.

use std::rc::Rc;

use frames::action::Action;
use protocol::{
    FetchError, OtherRun, ReplayError, Run, ScriptFailure, ToConductor, UNSAVED_COPY,
    lesson::Text,
    lesson::{LessonView, StepState},
    scenario::{ScenarioFile, ScenarioScript},
    shared_figure::LinkPayload,
};
use types::{id::RegionId, settings::Settings, time::VirtualTime};

use crate::{
    Effect,
    run::{
        Content, NamedRun, Phase, RunId, Session, SessionChange, SharedView, Source, Standing,
        notices::PageNotice,
        options::Options,
        queries::Purpose,
        setup::{DEFAULT_CLUSTER, known_name},
        speed::Speed,
    },
};

/// The default speed for a scenario, in thousandths of real time. Slow enough to follow messages.
const SCENARIO_SPEED: u32 = 100;

/// How far the cluster has got toward the state that the URL asks for. [`Phase`] describes the
/// connection: a cluster that loses its worker keeps this state until it has been opened again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Opening {
    /// The first worker has yet to start.
    #[default]
    Starting,
    /// The origin is being downloaded.
    Fetching,
    /// The conductor is opening or resetting the cluster.
    Connecting,
    /// The script of a scenario, or of a lesson's step, is running.
    Scripting,
    /// The conductor is replaying the recording that the cluster continues.
    Replaying,
    /// The replay worker is bringing an embed's figure to its first position.
    LoadingFigure,
    Ready,
}

/// What the cluster starts from, and what *Reset* returns to.
#[derive(Debug, Clone, PartialEq, Default)]
pub enum Origin {
    /// A saved cluster, or else a new one with the URL's settings.
    #[default]
    Cluster,
    /// A saved copy, which the conductor loads itself.
    Copy,
    /// Unknown until this effect has fetched a file.
    Download(Effect),
    /// The lesson with this ID or URL, at this step, counted from 0.
    Lesson { id: String, step: usize },
    /// A new cluster on which this script has run.
    Script(ScenarioScript),
    /// The end of this recording, or payload of a share link.
    Recording(Vec<u8>),
    /// An embed shows this run in the player. Its cluster is idle until the reader acts.
    Figure(OtherRun),
}

/// A run of the user that the cluster continues, instead of starting at its origin.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Resumed {
    /// The saved moves of the challenge.
    Moves,
    /// A copy that exists only as this recording, such as a figure that the reader has taken over.
    UnsavedCopy(Vec<u8>),
}

/// What has to wait for the cluster, or for a run on top of it.
#[derive(Debug, Clone, PartialEq, Default)]
pub(crate) struct Deferred {
    /// The run to play after the next frame.
    pub(crate) run: Option<NamedRun>,
    /// Where to open the next run in the player.
    pub(crate) at: Option<VirtualTime>,
    /// The label or the number of the stage at which to open the next run.
    pub(crate) stage: Option<String>,
    /// What to select in the run of a share link.
    pub(crate) view: SharedView,
    /// The region to show whenever the cluster starts, until it turns out not to exist.
    pub(crate) region: Option<RegionId>,
    /// Set while the view state from before a reload is being restored.
    pub(crate) restored: Option<Restored>,
    /// Set while a cluster takes over from a figure.
    pub(crate) takeover: Option<Takeover>,
    /// What the user wanted to try in a copy.
    pub(crate) actions: Vec<DeferredAction>,
}

/// What a reload keeps of the cluster. It takes precedence over the URL.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Restored {
    pub(crate) is_paused: bool,
    pub(crate) speed: Speed,
    pub(crate) region: RegionId,
}

/// What a cluster keeps of the player whose figure it continues.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub(crate) struct Takeover {
    /// `None` for the automatic speed, which follows the figure's stages.
    pub(crate) speed: Option<Speed>,
    pub(crate) was_playing: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct DeferredAction {
    pub(crate) action: Action,
    pub(crate) purpose: Purpose,
}

impl Opening {
    /// Whether the cluster has reached its origin, and is the user's to change.
    pub const fn is_ready(self) -> bool {
        matches!(self, Self::Ready)
    }
}

impl Origin {
    pub(super) fn of_url(session: &Session) -> Self {
        match session.setup.content.clone() {
            Content::Cluster | Content::Challenge(None) | Content::Submissions => Self::Cluster,
            Content::Copy => Self::Copy,
            Content::Lesson(id) => {
                Self::Lesson { id, step: session.setup.options.step.unwrap_or(0) }
            }
            Content::Challenge(Some(url)) | Content::File(url) => {
                Self::Download(Effect::FetchFile(url))
            }
            // The replay worker contains the built-in figures.
            Content::Scenario(id) if prefers_figure(session) => Self::Figure(OtherRun::BuiltIn(id)),
            Content::Scenario(id) => Self::Download(Effect::FetchScenario(id)),
            Content::Recording(url) => Self::Download(Effect::FetchRecording(url)),
            Content::Link(payload) => Self::of_link(payload, session),
        }
    }

    fn of_link(payload: Vec<u8>, session: &Session) -> Self {
        if prefers_figure(session)
            && LinkPayload::decode(&payload).is_ok_and(|link| link.figure.is_some())
        {
            return Self::Figure(OtherRun::Recording(payload));
        }
        Self::Recording(payload)
    }

    /// The ID or URL of the lesson.
    pub fn lesson(&self) -> Option<&str> {
        if let Self::Lesson { id, .. } = self { Some(id) } else { None }
    }

    /// Whether an author has decided what happens in the run.
    pub(crate) const fn is_scripted(&self) -> bool {
        matches!(self, Self::Script(_) | Self::Figure(_))
    }

    /// Whether the run was recorded elsewhere, so that its replay may be slow, or fail.
    const fn is_foreign(&self) -> bool {
        matches!(self, Self::Recording(_) | Self::Figure(OtherRun::Recording(_)))
            || matches!(self, Self::Download(Effect::FetchRecording(_)))
    }
}

impl Session {
    /// The script of the cluster's scenario, unless that is a built-in figure.
    pub(crate) fn script(&self) -> Option<&ScenarioScript> {
        match &self.origin {
            Origin::Script(script) => Some(script),
            Origin::Figure(_) => self.file.as_ref()?.script.as_ref(),
            _ => None,
        }
    }

    /// Whether the player shows an embed's figure, which has no present to return to.
    pub fn shows_figure(&self) -> bool {
        matches!((&self.origin, self.source()), (Origin::Figure(_), Some(Source::Scenario(_))))
    }

    /// Whether the cluster is still being prepared for its scenario. A step or an action now would
    /// change the starting state.
    pub(crate) fn is_preparing_scenario(&self) -> bool {
        self.script().is_some() && !self.opening.is_ready()
    }
}

/// An embed shows a run with stages in the player. A goal or a stop condition needs a running
/// cluster instead.
fn prefers_figure(session: &Session) -> bool {
    session.setup.embed && !session.is_challenge() && session.setup.options.until.is_none()
}

/// Starts the conductor's worker. Returns `false` if the URL has no cluster that could be opened.
pub(crate) fn on_loaded(session: &mut Session) -> bool {
    if session.setup.content == Content::Submissions || session.phase == Phase::BadUrl {
        return false;
    }
    if session.address.cluster.as_str() == UNSAVED_COPY {
        // The copy ended with the page that made it.
        session.go_home();
        return false;
    }
    session.effects.push(Effect::StartWorker);
    true
}

/// Only the replay worker's program can continue a recording. It can also be the idle conductor of
/// a figure, which saves one download.
pub(crate) fn worker_role(session: &Session) -> &'static str {
    match &session.origin {
        origin if origin.is_foreign() || session.resumed.is_some() => "continued",
        Origin::Copy | Origin::Figure(OtherRun::BuiltIn(_)) => "continued",
        _ if session.is_simulated() => "simulated",
        _ => "conductor",
    }
}

pub(crate) fn on_hello(session: &mut Session) {
    // Take over only once, so that another tab can reclaim the cluster.
    open(session, session.setup.options.take_over && session.opening == Opening::Starting);
}

/// Asks the conductor to open the cluster, or else fetches what that needs.
pub(crate) fn open(session: &mut Session, take_over: bool) {
    session.phase = Phase::Opening;
    if session.id.is_none() && !matches!(session.origin, Origin::Download(_)) {
        session.id = RunId::of_cluster(session);
        if session.id.is_some() {
            return session.changes.push(SessionChange::Identified { take_over });
        }
    }
    show_replay_progress(session);
    if matches!(session.opening, Opening::Starting | Opening::Fetching) {
        session.opening = Opening::Connecting;
    }
    let recording = match (&session.resumed, &session.origin) {
        (_, Origin::Download(fetch)) => {
            if matches!(fetch, Effect::FetchFile(_) | Effect::FetchScenario(_)) {
                session.queries.add(Purpose::File);
            }
            session.opening = Opening::Fetching;
            return session.effects.push(fetch.clone());
        }
        (Some(Resumed::Moves), _) => session.saved_moves.clone().map(|run| run.recording),
        (Some(Resumed::UnsavedCopy(recording)), _) => Some(recording.clone()),
        (None, Origin::Recording(payload)) => Some(payload.clone()),
        (None, _) => None,
    };
    session.send(ToConductor::Open {
        cluster: session.address.cluster.clone(),
        former: session.address.former_cluster(),
        settings: session.address.settings,
        take_over,
        is_paused: starts_paused(session),
        recording,
    });
}

/// A cluster with a scenario always opens paused, so that no events occur before its script runs.
fn starts_paused(session: &Session) -> bool {
    let was_paused = session.deferred.restored.is_some_and(|restored| restored.is_paused);
    session.origin.is_scripted() || session.setup.options.is_paused || was_paused
}

fn show_replay_progress(session: &mut Session) {
    let purpose = if session.resumed == Some(Resumed::Moves) {
        // Unlike a run that is loading, only *Cancel* gives this up.
        session.queries.discard(&Purpose::OpenRun);
        Purpose::Resume
    } else if session.origin.is_foreign() || session.origin == Origin::Copy {
        Purpose::OpenRun
    } else {
        return;
    };
    if !session.queries.is_pending(&purpose) {
        session.queries.add(purpose);
    }
}

/// Opens the cluster with its file. If that is invalid, it gets neither a scenario nor a goal.
pub(crate) fn on_file(session: &mut Session, file: Option<ScenarioFile>) {
    let origin = std::mem::take(&mut session.origin);
    let (Origin::Download(Effect::FetchFile(url)), Some(file)) = (origin, file) else {
        session.goal = None;
        return open(session, false);
    };
    // The URL takes precedence over the file.
    session.goal = session.goal.take().or(file.goal.clone());
    session.address.allowed = session.address.allowed.take().or(file.allowed.clone());
    if let Some(script) = file.script.clone() {
        session.address.settings = script.settings;
        session.origin = if prefers_figure(session) && script.stages.len() > 1 {
            Origin::Figure(OtherRun::Scenario(file.text.clone()))
        } else {
            Origin::Script(script)
        };
        session.file = Some(Rc::new(file));
    } else {
        session.origin = Origin::Lesson { id: url, step: session.setup.options.step.unwrap_or(0) };
    }
    open(session, false);
}

/// Opens an embed's cluster with the script of a built-in figure.
pub(crate) fn on_scenario(session: &mut Session, script: ScenarioScript) {
    session.queries.discard(&Purpose::File);
    session.address.settings = script.settings;
    session.origin = Origin::Script(script);
    open(session, false);
}

/// An embed continues the recording that has been downloaded, whereas a full page plays it.
pub(crate) fn on_recording(session: &mut Session, result: Result<Vec<u8>, FetchError>) {
    if !session.is_opening_run() {
        // The user has canceled the download.
        return;
    }
    match result {
        Ok(recording) if session.setup.embed => {
            session.origin = Origin::of_link(recording, session);
        }
        Ok(recording) => {
            session.stop_opening_run();
            session.open_run(OtherRun::Recording(recording), Source::Shared);
        }
        Err(error) => {
            abandon_recording(session, ReplayError::Recording { reason: error.to_string() });
        }
    }
    if session.setup.embed {
        open(session, false);
    }
}

/// Another tab has the cluster. An embed tries its next one.
pub(crate) fn on_open_elsewhere(session: &mut Session) {
    if session.address.advance_embed_slot() {
        return session.restart_worker();
    }
    on_unavailable(session, Phase::Elsewhere);
}

/// Blocks the page with `phase`. A page that only plays a run, such as a share link, makes do with
/// a cluster in memory instead.
pub(crate) fn on_unavailable(session: &mut Session, phase: Phase) {
    let is_saved = session.origin == Origin::Copy || !session.is_simulated();
    if session.deferred.run.is_none() || !is_saved {
        session.phase = phase;
        return;
    }
    session.address.simulated = Some(true);
    session.id = None;
    if session.origin == Origin::Copy {
        session.origin = Origin::Cluster;
        session.address.cluster = known_name(DEFAULT_CLUSTER);
    }
    session.restart_worker();
}

/// Brings the cluster that the conductor has opened or reset to its origin.
pub(crate) fn on_opened(session: &mut Session) {
    show_replay_progress(session);
    session.challenge = Standing::default();
    session.stop = None;
    match session.origin.clone() {
        Origin::Lesson { .. } => session.carry_over_speed(),
        Origin::Copy => session.opening = Opening::Replaying,
        Origin::Recording(_) => session.opening = Opening::Replaying,
        _ if session.resumed.is_some() => session.opening = Opening::Replaying,
        Origin::Script(ScenarioScript { lines, sequel, line_numbers, .. }) => {
            session.opening = Opening::Scripting;
            let at = session.setup.options.at;
            session.send(ToConductor::Script { lines, sequel, line_numbers, at });
        }
        Origin::Figure(run) => {
            session.opening = Opening::LoadingFigure;
            session.load_run(run, Source::Scenario(None));
        }
        Origin::Cluster | Origin::Download(_) => start(session),
    }
}

/// Starts the cluster after its script, or the recording that it continues, has finished.
pub(crate) fn on_script_finished(session: &mut Session, result: Result<(), ScriptFailure>) {
    let was_resuming = session.resumed == Some(Resumed::Moves) && !session.opening.is_ready();
    session.queries.discard(&Purpose::Resume);
    match (&session.origin, result) {
        // The lesson worker handles the result.
        (Origin::Lesson { .. }, _) => return,
        // A script reports again when it passes the scenario's first stage.
        (Origin::Script(_), Ok(())) if session.opening.is_ready() => {}
        (_, Ok(())) => {
            session.stop_opening_run();
        }
        (_, Err(error)) if was_resuming => {
            return abandon_moves(session, replay_error(error));
        }
        (origin, Err(error)) if origin.is_foreign() => {
            abandon_recording(session, replay_error(error));
        }
        (_, Err(ScriptFailure::Stopped(stop))) => {
            session.goal = None;
            session.stop = Some(*stop);
            session.run(Run::Pause);
        }
        (_, Err(ScriptFailure::Canceled)) => {
            session.goal = None;
            session.notify(PageNotice::ScriptCanceled);
        }
        (_, Err(error)) => {
            // The goal depends on the rest of the script.
            session.goal = None;
            let name = session.file.as_ref().map_or("scenario", |file| &file.name);
            session.notify(PageNotice::File(Text::untranslated(&format!("{name}, {error}"))));
        }
    }
    if !session.opening.is_ready() {
        start(session);
    }
}

fn replay_error(failure: ScriptFailure) -> ReplayError {
    match failure {
        ScriptFailure::Replay(error) => error,
        other => ReplayError::Recording { reason: other.to_string() },
    }
}

/// Starts an embed whose figure has reached its first position, or has failed to.
pub(crate) fn finish_figure(session: &mut Session) {
    let is_busy = session.is_opening_run() || session.is_seeking();
    if session.opening == Opening::LoadingFigure && !is_busy {
        start(session);
    }
}

/// Follows the lesson worker, which prepares each step itself.
pub(crate) fn on_lesson_step(session: &mut Session, view: &LessonView) {
    let Origin::Lesson { step, .. } = &mut session.origin else {
        return;
    };
    let requested = std::mem::replace(step, view.step);
    if requested >= view.steps {
        session.report_invalid_parameter("step", requested + 1, format!("1 … {}", view.steps));
    }
    if requested != view.step {
        session.update_url();
    }
    let is_preparing = view.state == StepState::Preparing;
    session.opening = if is_preparing { Opening::Scripting } else { Opening::Ready };
}

/// Marks the cluster as ready, and applies the region, speed and pause from the URL.
fn start(session: &mut Session) {
    session.opening = Opening::Ready;
    session.changes.push(SessionChange::Ready);
    let has_moves = session.resumed == Some(Resumed::Moves);
    let saved = session.saved_moves.as_ref().filter(|_| has_moves);
    session.challenge = Standing { verdict: None, moves: saved.map_or(0, |run| run.moves) };

    let Options { mut is_paused, mut speed, mut until, .. } = session.setup.options;
    let mut region = session.deferred.region;
    if let Some(restored) = session.deferred.restored {
        speed = Some(restored.speed);
        if session.storage.resumed || session.is_challenge() || session.origin == Origin::Copy {
            is_paused = restored.is_paused;
            until = None;
            region = Some(restored.region);
        }
    }
    if let Some(region) = region {
        session.show_region(region);
    }

    // The automatic speed would not skip a script's pauses, and in a challenge it would rush to an
    // election timeout while the user is thinking.
    let is_scripted = session.origin.is_scripted();
    let is_slow = is_scripted && session.is_present();
    let default = if is_slow { Speed::Fixed(SCENARIO_SPEED) } else { Speed::Auto };
    let takeover = session.deferred.takeover.take().unwrap_or_default();
    session.run(takeover.speed.or(speed).unwrap_or(default).into());

    // Playing would replace the first caption before the reader has read it.
    let waits_for_reader = session.setup.embed && is_scripted && !session.invites_action();
    let run = match until {
        _ if session.stop.is_some() => Run::Pause,
        Some(until) => Run::Until(until),
        None if takeover.was_playing => Run::Play,
        None if is_paused || waits_for_reader => Run::Pause,
        None => Run::Play,
    };
    // Any other cluster has been running since it opened.
    let may_replay = session.setup.embed
        || matches!(session.setup.content, Content::Challenge(_) | Content::Copy);
    if run != Run::Play || may_replay || starts_paused(session) {
        session.run_when_visible(run);
    }
}

/// Wipes every disk, and returns the cluster to its origin with `settings`.
pub(crate) fn reset(session: &mut Session, settings: Settings) {
    session.opening = Opening::Connecting;
    session.address.settings = settings;
    session.deferred.restored = None;
    let has_url_settings =
        !session.address.url_settings.is_empty() || std::mem::take(&mut session.address.is_new);
    if session.resumed == Some(Resumed::Moves) {
        // The current worker would replay the saved run again.
        return resume(session, None);
    }
    session.send(ToConductor::Reset { settings, is_paused: starts_paused(session) });
    if has_url_settings {
        session.update_url();
    }
}

/// Opens the cluster in a new worker, which continues `run`, or else starts at the origin.
pub(crate) fn resume(session: &mut Session, run: Option<Resumed>) {
    session.resumed = run;
    session.opening = Opening::Connecting;
    session.restart_worker();
}

/// Continues an embed in place, from the end of `recording`.
pub(crate) fn continue_embed(session: &mut Session, recording: Vec<u8>) {
    if let Origin::Figure(_) = session.origin {
        // *Reset* still returns to the figure.
        return resume(session, Some(Resumed::UnsavedCopy(recording)));
    }
    session.origin = Origin::Recording(recording);
    session.restart_worker();
}

/// A store in a recorded run may have crashed the worker, so the cluster opens without that run.
pub(crate) fn on_worker_exit(session: &mut Session, error: String) {
    if session.resumed == Some(Resumed::Moves) && !session.opening.is_ready() {
        return abandon_moves(session, ReplayError::Recording { reason: error });
    }
    if session.origin.is_foreign() && !session.opening.is_ready() {
        abandon_recording(session, ReplayError::Recording { reason: error });
        return session.restart_worker();
    }
    match session.phase {
        Phase::Elsewhere | Phase::TakenOver | Phase::CannotOpen(_) | Phase::Died(_) => {}
        Phase::Booting => session.phase = Phase::NoWorker(error),
        _ => session.phase = Phase::Died(error),
    }
    session.effects.push(Effect::StopWorker);
}

/// Starts the challenge from its beginning, because its saved run cannot be replayed. The browser
/// keeps that run until the next move.
fn abandon_moves(session: &mut Session, error: ReplayError) {
    session.saved_moves = None;
    session.deferred.restored = None;
    session.changes.push(SessionChange::MovesLost);
    session.notify(PageNotice::NoRecording(error));
    resume(session, None);
}

/// Reports a recording that cannot be loaded or replayed, and drops the goal that is about it.
fn abandon_recording(session: &mut Session, error: ReplayError) {
    if session.origin.is_foreign() {
        session.origin = Origin::Cluster;
    }
    session.goal = None;
    session.stop_opening_run();
    session.notify(PageNotice::NoRecording(error));
}

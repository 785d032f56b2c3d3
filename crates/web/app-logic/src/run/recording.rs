//! A run that is displayed instead of the cluster, and where it comes from.

use std::rc::Rc;

use frames::Frame;
use protocol::{
    BUILT_IN_SCENARIOS, OtherRun, Overview, RequestId,
    course::{CourseRun, CourseTest},
    figure::FigureStages,
    lesson::{CorrectRun, Text},
    link::{MAX_LENGTH, encode_fragment},
    script::{ScriptSource, ScriptStop},
};
use types::{codec, id::StoreId, time::VirtualTime};

use crate::{
    cluster::stalls::Stalls,
    run::{
        RunId, RunState, Session, Waypoint,
        history::History,
        setup::SetupError,
        url::{time_value, url_param},
    },
};

/// The size up to which a history entry contains its run, in bytes. Firefox allows 16 MB.
const MAX_HISTORY_STATE_BYTES: usize = 8 << 20;

#[derive(Debug, Clone, PartialEq)]
pub struct Recording {
    pub source: Source,
    pub(crate) key: RecordingKey,
    /// The title that the run's author gave it.
    pub title: Option<Text>,
    /// For a figure: its script and its link.
    pub(crate) script: Option<ScriptSource>,
    /// The line that has failed. The last waypoint is there.
    pub(crate) stop: Option<ScriptStop>,
    pub(crate) stages: FigureStages,
    pub(crate) stage_frames: Rc<[Frame]>,
    pub(crate) begin: VirtualTime,
    pub(crate) waypoints: Vec<Waypoint>,
    /// The index of the waypoint at which the run opens.
    pub(crate) first_waypoint: usize,
    pub(crate) run: RunState,
    /// The store that was selected in the cluster before the recording replaced it.
    pub(super) cluster_selection: Option<StoreId>,
}

/// The ways to refer to a recording.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct RecordingKey {
    /// For the replay worker.
    pub(crate) request: RequestId,
    pub(crate) id: RunId,
    /// What follows the URL of the cluster. It is empty for a recording too long for a link.
    pub(crate) url: String,
    /// The encoded run, unless it is too large. With it, a history entry also reopens what no URL
    /// can name, such as a dropped file.
    pub(crate) history_state: Rc<[u8]>,
}

impl RecordingKey {
    pub(super) fn new(request: RequestId, run: &OtherRun) -> Self {
        let url = match run {
            OtherRun::BuiltIn(id) => url_param("scenario", Some(id)),
            OtherRun::Bug { bug, .. } => url_param("bug", Some(bug)),
            OtherRun::Test { test, .. } => url_param("test", Some(&test.name)),
            OtherRun::Recording(run) if run.len() <= MAX_LENGTH => encode_fragment(run),
            _ => String::new(),
        };
        let state = Some(codec::encode(run)).filter(|run| run.len() <= MAX_HISTORY_STATE_BYTES);
        let history_state = state.unwrap_or_default().into();
        Self { request, id: RunId::of_recording(run), url, history_state }
    }
}

/// Where a recording comes from. That determines its waypoints, and nothing else about the player.
#[derive(Debug, Clone, PartialEq)]
pub enum Source {
    /// A share link or a file.
    Shared,
    /// A figure from a link, or a scenario, with its ID if it is built in.
    Scenario(Option<&'static str>),
    /// The demo of an injected bug, or the same run on correct Raft.
    Bug { bug: String, has_bug: bool },
    CourseTest {
        test: Box<CourseTest>,
        has_bug: bool,
        /// `None` until the test has run.
        outcome: Option<Box<CourseRun>>,
    },
    /// The user's moves in a challenge on correct Raft, with their outcome once it is known.
    WithoutBug(Option<Box<CorrectRun>>),
    /// *Crash here*, with the waypoints of the crash and the restart.
    Crash(Vec<Waypoint>),
}

impl Source {
    pub(crate) fn of(run: &OtherRun) -> Self {
        match run {
            OtherRun::Recording(_) => Self::Shared,
            OtherRun::BuiltIn(id) => {
                Self::Scenario(BUILT_IN_SCENARIOS.into_iter().find(|known| known == id))
            }
            OtherRun::Scenario(_) => Self::Scenario(None),
            OtherRun::Bug { bug, has_bug } => Self::Bug { bug: bug.clone(), has_bug: *has_bug },
            OtherRun::Test { test, has_bug } => {
                Self::CourseTest { test: test.clone(), has_bug: *has_bug, outcome: None }
            }
            OtherRun::WithoutBug { .. } => Self::WithoutBug(None),
        }
    }

    /// Whether the run is derived from the displayed one, so that it opens inside a sandbox.
    pub(crate) const fn is_derived(&self) -> bool {
        matches!(self, Self::WithoutBug(_) | Self::Crash(_))
    }
}

impl Recording {
    /// Returns `None` if the overview has no frames.
    pub(crate) fn new(
        mut source: Source,
        mut key: RecordingKey,
        mut overview: Overview,
        cluster_selection: Option<StoreId>,
    ) -> Option<Self> {
        let begin = overview.frames.first()?.now;
        let mut history = History::of_frames(&overview.frames, &overview.actions);
        let newest = overview.frames.pop()?;
        // An author's script holds replicas back on purpose.
        if source != Source::Shared {
            history.stalls = Stalls::default();
        }
        if source == Source::Shared && !overview.stages.all.is_empty() {
            source = Source::Scenario(None);
        }
        let mut waypoints = match &mut source {
            Source::Scenario(_) | Source::Bug { .. } => Waypoint::all_of_figure(&overview.stages),
            Source::CourseTest { test, outcome, .. } => {
                *outcome = overview.test;
                Waypoint::all_of_test(test, outcome.as_deref()?, newest.now)
            }
            Source::Crash(waypoints) => std::mem::take(waypoints),
            Source::WithoutBug(outcome) => {
                *outcome = overview.correct_run;
                Waypoint::all_of_correct_run(outcome.as_deref()?, newest.now)
            }
            Source::Shared => Waypoint::all_of_history(&history, newest.now),
        };
        if overview.stop.is_some() {
            waypoints.push(Waypoint::of_stop(&overview.stages, newest.now));
        }
        let last_waypoint = waypoints.len().saturating_sub(1);
        let first_waypoint = match &source {
            _ if overview.stop.is_some() => last_waypoint,
            // Users save a run right after the event that matters.
            Source::Shared => last_waypoint,
            Source::CourseTest { outcome: Some(run), .. } if run.failure.is_some() => last_waypoint,
            // This is where the rule acts.
            Source::WithoutBug(_) => last_waypoint.saturating_sub(1),
            _ => 0,
        };
        if let Some(script) = overview.script.as_ref().filter(|_| key.url.is_empty()) {
            key.url.clone_from(&script.link);
        }
        let violation = overview.violation.map(Rc::from);
        let run = RunState { newest: Some(Rc::new(newest)), history, violation };
        Some(Self {
            source,
            key,
            title: overview.stages.title.clone(),
            script: overview.script,
            stop: overview.stop,
            stages: overview.stages,
            stage_frames: overview.stage_frames.into(),
            begin,
            waypoints,
            first_waypoint,
            run,
            cluster_selection,
        })
    }

    /// The index of the waypoint of the stage with this label or number.
    pub(super) fn find_stage(&self, name: &str) -> Result<usize, SetupError> {
        self.stages.find(name).ok_or_else(|| {
            let labels: Vec<_> =
                (0..self.stages.all.len()).map(|at| self.stages.label(at)).collect();
            let (text, choices) = (name.to_owned(), labels.join(", "));
            SetupError::Choice { name: "stage".to_owned(), text, choices }
        })
    }
}

impl Session {
    /// The source of the displayed recording.
    pub fn source(&self) -> Option<&Source> {
        self.recording().map(|recording| &recording.source)
    }

    /// The ID of the displayed scenario, if it is built in.
    pub fn built_in_scenario(&self) -> Option<&'static str> {
        match self.source()? {
            Source::Scenario(id) => *id,
            _ => None,
        }
    }

    /// The displayed time of a recording in seconds, or `None` where the recording opens anyway.
    pub fn time_parameter(&self) -> Option<String> {
        let recording = self.recording()?;
        let now = self.frame()?.now;
        let is_default = recording
            .waypoints
            .get(recording.first_waypoint)
            .is_some_and(|waypoint| waypoint.at == now);
        (!is_default).then(|| time_value(now))
    }
}

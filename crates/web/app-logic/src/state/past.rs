//! The moment of the past that is shown instead of the present.

use std::{cmp::Ordering, rc::Rc};

use protocol::{AskId, Goal};
use types::{frame::Frame, settings::Settings, time::VirtualTime, verdict::Violation};

use super::{Purpose, State, feed::Feed, ring::Ring, timeline::Timeline};

/// Elections that wait longer than this are held back for a prepared run.
const SLOW_ELECTION_MS: u64 = 10_000;

/// A part of a scene.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScenePart {
    /// What led to the moment that it is about.
    Before,
    /// The moment that it is about.
    Subject,
    /// How it goes on.
    After,
}

/// A moment of the past that is shown instead of the present.
#[derive(Debug, Clone, PartialEq)]
pub struct Past {
    /// The first moment of a recording or a prepared run.
    pub(crate) begin: VirtualTime,
    /// The moment that a scene is about.
    pub(crate) subject: Option<VirtualTime>,
    /// When the last step of the playback happened, in real milliseconds; absent while it is
    /// paused.
    pub(crate) played_ms: Option<f64>,
    /// The speed that the user chose for the playback, in thousandths of real time.
    pub(crate) speed: Option<u32>,
    /// The newest frame of the live run.
    pub live: Rc<Frame>,
    /// Whether the live run continues when the user returns to the present.
    pub(crate) resumes: bool,
    /// The query for a moment that has no answer yet.
    pub(crate) asked: Option<AskId>,
    /// The moment to ask for after that answer. Only the newest request counts.
    pub(crate) next: Option<Goal>,
    /// The page's own run; present while a recording from a file is shown.
    pub(crate) own: Option<Box<LiveRun>>,
}

/// What the page knows of its own run, and shows again after the recording.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct LiveRun {
    pub(crate) frame: Option<Rc<Frame>>,
    pub(crate) feed: Feed,
    pub(crate) timeline: Timeline,
    pub(crate) ring: Ring,
    pub(crate) violation: Option<Rc<Violation>>,
}

impl Past {
    /// Whether it is a recording from a file.
    #[must_use]
    pub const fn is_file(&self) -> bool {
        self.own.is_some()
    }
}

impl State {
    /// Whether a recording or a prepared run is being played.
    #[must_use]
    pub fn plays_past(&self) -> bool {
        self.past
            .as_ref()
            .is_some_and(|past| past.played_ms.is_some())
    }

    /// Whether a recording or a prepared run is shown instead of the page's own cluster.
    #[must_use]
    pub fn shows_recording(&self) -> bool {
        self.past.as_ref().is_some_and(Past::is_file)
    }

    /// Whether the shown run has a heading of its own: a scene, an injected bug or a course test.
    #[must_use]
    pub fn has_run_heading(&self) -> bool {
        let is_named = self.has_scene() || self.shown_bug.is_some();
        let has_step = !self.window.small && self.test_step().is_some();
        self.shows_recording() && self.comparison.is_none() && (is_named || has_step)
    }

    /// How the shown moment relates to the one that the scene is about; absent without a scene.
    #[must_use]
    pub fn scene_part(&self) -> Option<ScenePart> {
        if self.host.part.is_some() && !self.shows_recording() {
            return self.host.part;
        }
        let (past, frame) = (self.past.as_ref()?, self.frame.as_ref()?);
        let subject = past.subject.filter(|_| self.has_scene())?;
        Some(match frame.now.cmp(&subject) {
            Ordering::Less => ScenePart::Before,
            Ordering::Equal => ScenePart::Subject,
            Ordering::Greater => ScenePart::After,
        })
    }

    /// The shown scene, and the shown moment in seconds; the moment is absent if it is the one that
    /// the scene is about.
    #[must_use]
    pub fn scene_moment(&self) -> Option<(&'static str, Option<String>)> {
        let (scene, part) = (self.scene?, self.scene_part()?);
        let now = self.frame.as_ref()?.now.get();
        let at = || format!("{}.{:06}", now / 1_000_000, now % 1_000_000);
        Some((scene, (part != ScenePart::Subject).then(at)))
    }

    /// The settings of a cluster that continues from the shown moment. Prepared runs often hold
    /// elections back, and nobody waits a minute for a leader.
    #[must_use]
    pub fn settings_to_continue(&self) -> Option<Settings> {
        let mut settings = self.frame.as_ref()?.settings;
        let timeout_ms = settings.election_ticks * settings.tick_ms;
        if self.shows_recording() && timeout_ms > SLOW_ELECTION_MS {
            let usual = Settings::default();
            settings.election_ticks = usual.election_ticks;
            settings.client_timeout_ms = usual.client_timeout_ms;
        }
        Some(settings)
    }

    /// Whether a scene is shown that compares logs.
    #[must_use]
    pub fn is_about_logs(&self) -> bool {
        let is_it = |scene| ["longest-log", "figure-7", "figure-8"].contains(&scene);
        self.shows_recording() && self.scene.is_some_and(is_it)
    }

    /// Whether the dock is folded. A low window has it folded until the user needs it.
    #[must_use]
    pub fn is_folded(&self) -> bool {
        let lesson = self.lessons.open.as_ref();
        let needs_logs = self.is_about_logs() || lesson.is_some_and(|view| view.lesson.logs);
        let is_low = self.window.low && !needs_logs;
        self.dock.folded.unwrap_or(is_low)
    }

    /// The newest frame of the live run, even while the past is shown.
    #[must_use]
    pub fn live_frame(&self) -> Option<&Rc<Frame>> {
        let past = self.past.as_ref().map(|past| &past.live);
        past.or(self.frame.as_ref())
    }

    /// Whether the page waits for another run, and still shows the one before.
    #[must_use]
    pub fn is_opening_run(&self) -> bool {
        self.queries
            .values()
            .any(|purpose| *purpose == Purpose::Film)
    }

    /// Whether the page waits for another moment.
    #[must_use]
    pub fn is_moving(&self) -> bool {
        self.past.as_ref().is_some_and(|past| past.asked.is_some())
    }
}

//! What the playback bar shows.

use types::time::VirtualTime;

use super::scrubber::{Scrubber, segments};
use crate::{Model, features::lessons::is_preparing_step, session::Phase};

/// Whether time runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum RunStatus {
    Live,
    Replay,
    Paused,
    Loading,
    Stopped,
}

impl RunStatus {
    #[must_use]
    pub fn new(model: &Model) -> Self {
        match model.session.phase {
            Phase::Booting | Phase::Opening => Self::Loading,
            Phase::Open if is_preparing_step(model) || model.session.is_opening_run() => {
                Self::Loading
            }
            Phase::Open if !model.session.is_running() => Self::Paused,
            Phase::Open if model.session.past.is_some() => Self::Replay,
            Phase::Open => Self::Live,
            _ => Self::Stopped,
        }
    }

    /// The identifier used in HTML attributes and locale keys.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// What is shown instead of the present.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PastKind {
    /// An earlier moment of the live run.
    Rewound,
    /// The moment at which the cluster was paused before the page was reloaded.
    BeforeReload,
    Recording,
    /// A run of another implementation, which the page cannot continue.
    Trace,
}

/// The displayed moment, while it is not the present.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PastView {
    pub kind: PastKind,
    pub now: VirtualTime,
    /// How long before the end of the run the moment is.
    pub before_end_us: u64,
    pub is_seeking: bool,
}

impl PastView {
    #[must_use]
    pub fn new(model: &Model) -> Option<Self> {
        let past = model.session.past.as_ref()?;
        let now = model.session.frame.as_ref()?.now;
        let kind = if model.session.external.is_some() {
            PastKind::Trace
        } else if past.is_recording() {
            PastKind::Recording
        } else if model.session.shows_state_before_reload() {
            PastKind::BeforeReload
        } else {
            PastKind::Rewound
        };
        let before_end_us = past.live.now.since(now);
        Some(Self { kind, now, before_end_us, is_seeking: model.session.is_seeking() })
    }
}

impl Scrubber {
    #[must_use]
    pub fn new(model: &Model) -> Self {
        let now = model.session.frame.as_ref().map(|frame| frame.now).unwrap_or_default();
        let begin = model.session.past.as_ref().map(|past| past.begin).unwrap_or_default();
        let end = model.session.live_frame().map_or(now, |frame| frame.now.max(now));
        let leaderships = model
            .session
            .frame
            .as_ref()
            .map(|frame| model.session.history.timeline.leaderships(frame.region.id))
            .unwrap_or_default();
        let key_moments = model
            .session
            .external
            .iter()
            .flat_map(|run| &run.moments)
            .map(|moment| moment.at)
            .chain(model.session.past.as_ref().and_then(|past| past.subject))
            .collect();
        Self {
            begin,
            end,
            now,
            segments: segments(&leaderships, begin, end),
            key_moments,
            is_growing: !model.session.shows_recording() || model.session.is_external_run_live(),
        }
    }
}

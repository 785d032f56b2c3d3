//! What the playback bar shows.

use types::time::VirtualTime;

use super::scrubber::{Scrubber, segments};
use crate::{
    Page,
    features::lessons::is_preparing_step,
    run::{Displayed, Opening, Player},
};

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
    pub fn new(page: &Page) -> Self {
        let session = &page.session;
        if !session.is_open() {
            if session.phase.is_blocked() { Self::Stopped } else { Self::Loading }
        } else if is_preparing_step(page)
            || session.is_opening_run()
            || session.opening == Opening::Replaying
        {
            Self::Loading
        } else if !session.is_running() {
            Self::Paused
        } else if session.is_present() {
            Self::Live
        } else {
            Self::Replay
        }
    }

    /// The identifier used in HTML attributes and locale keys.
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
}

/// The displayed moment, while it is not the present.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PastView {
    pub kind: PastKind,
    pub now: VirtualTime,
    /// How long before the end of the run the moment is.
    pub before_end_us: u64,
    pub is_seeking: bool,
    pub can_copy: bool,
    /// Whether the present is not the user's own cluster, to which the top bar leads.
    pub has_own_present: bool,
}

impl PastView {
    pub fn new(page: &Page) -> Option<Self> {
        let session = &page.session;
        let now = session.player()?.frame.now;
        let kind = if session.shows_recording() {
            PastKind::Recording
        } else if session.shows_state_before_reload() {
            PastKind::BeforeReload
        } else {
            PastKind::Rewound
        };
        Some(Self {
            kind,
            now,
            before_end_us: session.newest_frame()?.now.since(now),
            is_seeking: session.is_seeking(),
            can_copy: session.allows_copy(),
            has_own_present: session.setup.embed
                || matches!(session.displayed(), Displayed::Sandbox(_)),
        })
    }
}

impl Scrubber {
    #[must_use]
    pub fn new(page: &Page) -> Self {
        let now = page.session.frame().map(|frame| frame.now).unwrap_or_default();
        let begin = page.session.player().map(Player::begin).unwrap_or_default();
        let end = page.session.newest_frame().map_or(now, |frame| frame.now.max(now));
        let leaderships = page
            .session
            .frame()
            .map(|frame| page.session.history().timeline.leaderships(frame.region.id))
            .unwrap_or_default();
        let waypoints = page
            .session
            .player()
            .into_iter()
            .flat_map(Player::waypoints)
            .filter(|waypoint| waypoint.text.is_some())
            .map(|waypoint| waypoint.at)
            .collect();
        let known_since = page.session.history().known_since.unwrap_or(begin);
        let is_resumed = page.session.storage.resumed && !page.session.shows_recording();
        Self {
            begin,
            end,
            now,
            segments: segments(&leaderships, known_since.clamp(begin, end.max(begin)), end),
            reloaded_at: (is_resumed && known_since > begin).then_some(known_since),
            waypoints,
            is_growing: !page.session.shows_recording(),
        }
    }
}

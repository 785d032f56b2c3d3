//! State for viewing past moments and recordings.

use std::rc::Rc;

use frames::Frame;
use protocol::{Goal, ReplayJob, RequestId, ToConductor};
use types::{
    id::RegionId,
    settings::Settings,
    time::{US_PER_MS, VirtualTime},
    verdict::Violation,
};

use crate::{
    Effect,
    session::{
        Session,
        history::{feed::Feed, timeline::Timeline},
        requests::Purpose,
        speed::Speed,
    },
};

/// Election timeouts above this limit are assumed to be set by a script to suppress elections.
const MAX_NORMAL_ELECTION_TIMEOUT_MS: u64 = 10_000;

/// Where a point in time lies relative to a scenario's key moment, which is the time at which the
/// scenario opens by default.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScenarioPart {
    /// Before the scenario's key moment.
    Before,
    /// The key moment.
    Subject,
    /// After the key moment.
    After,
}

/// The playback state while a past state or a recording is displayed instead of the present.
#[derive(Debug, Clone, PartialEq)]
pub struct Past {
    /// The start time of a recording or a prepared run.
    pub(crate) begin: VirtualTime,
    /// The key moment of a scenario.
    pub(crate) subject: Option<VirtualTime>,
    /// The real time of the last playback step in milliseconds, or `None` while paused.
    pub(crate) played_ms: Option<f64>,
    /// The speed that the user chose for the playback.
    pub(crate) speed: Option<Speed>,
    /// The time at which the slow replay of an action stops, or `None` if none was started.
    pub(crate) replay_end: Option<VirtualTime>,
    /// The newest frame of the live run.
    pub live: Rc<Frame>,
    /// Whether the live run continues when the user returns to the present.
    pub(crate) resumes: bool,
    /// The pending seek request.
    pub(crate) pending_seek: Option<RequestId>,
    /// The next seek target. Only the latest one is kept.
    pub(crate) next: Option<Goal>,
    /// The page's own run, saved while a recording is shown.
    pub(crate) stashed: Option<Box<StashedRun>>,
}

/// The state of the page's own run, restored when the recording is closed.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct StashedRun {
    pub(crate) frame: Option<Rc<Frame>>,
    pub(crate) feed: Feed,
    pub(crate) timeline: Timeline,
    pub(crate) violation: Option<Rc<Violation>>,
}

impl Past {
    /// Whether a recorded run is shown, rather than the past of the page's own cluster.
    #[must_use]
    pub const fn is_recording(&self) -> bool {
        self.stashed.is_some()
    }

    /// Whether the play and speed controls apply to the playback instead of the live cluster.
    pub(crate) const fn is_playback(&self) -> bool {
        self.is_recording() || self.replay_end.is_some()
    }
}

impl Session {
    /// Whether a recording, a prepared run or the slow replay of an action is being played.
    #[must_use]
    pub fn is_playing_recording(&self) -> bool {
        self.past.as_ref().is_some_and(|past| past.played_ms.is_some())
    }

    /// Whether a recording or a prepared run is shown instead of the page's own cluster.
    #[must_use]
    pub fn shows_recording(&self) -> bool {
        self.past.as_ref().is_some_and(Past::is_recording)
    }

    /// The settings for a new cluster that continues from the displayed state. Prepared runs often
    /// suppress elections with a very long timeout. In that case the election and client timeouts
    /// are reset to their defaults.
    #[must_use]
    pub fn settings_for_continuation(&self) -> Option<Settings> {
        let mut settings = self.frame.as_ref()?.settings;
        let timeout_ms = settings.election_ticks * settings.tick_ms;
        if self.shows_recording() && timeout_ms > MAX_NORMAL_ELECTION_TIMEOUT_MS {
            let defaults = Settings::default();
            settings.election_ticks = defaults.election_ticks;
            settings.client_timeout_ms = defaults.client_timeout_ms;
        }
        Some(settings)
    }

    /// The newest frame of the live run, even while the past is shown.
    #[must_use]
    pub fn live_frame(&self) -> Option<&Rc<Frame>> {
        self.past.as_ref().map(|past| &past.live).or(self.frame.as_ref())
    }

    /// Whether another run is loading. The previous one is still shown.
    #[must_use]
    pub fn is_opening_run(&self) -> bool {
        self.requests.is_pending(&Purpose::OpenRun)
    }

    /// Whether a seek is pending.
    #[must_use]
    pub fn is_seeking(&self) -> bool {
        self.past.as_ref().is_some_and(|past| past.pending_seek.is_some())
    }

    pub(crate) fn request_seek(&mut self, to: Goal, region: RegionId) -> Option<Effect> {
        let id = self.new_request(Purpose::Moment);
        self.past.as_mut()?.pending_seek = Some(id);
        let job = ReplayJob::Go { to, region };
        Some(Effect::send(ToConductor::Replay { id, job }))
    }

    /// Saves `frame` for later and returns `None` if a recording is shown in place of the live run.
    /// Otherwise returns `frame` for the caller to display.
    pub(crate) fn stash_live_frame(&mut self, frame: Frame) -> Option<Frame> {
        let stashed = self.past.as_mut().and_then(|past| past.stashed.as_mut());
        let Some(stashed) = stashed else {
            return Some(frame);
        };
        stashed.feed.record(&frame);
        stashed.timeline.record(&frame);
        stashed.timeline.add_marks(&stashed.feed);
        stashed.frame = Some(Rc::new(frame));
        None
    }

    /// Whether the page shows the state just before a reload, and the cluster has not run since.
    /// The present is not shown because the reload restarted every store, which leaves no leader
    /// and no messages in flight.
    #[must_use]
    pub fn shows_state_before_reload(&self) -> bool {
        let (Some(past), Some(frame)) = (&self.past, &self.frame) else {
            return false;
        };
        !past.is_recording()
            && frame.event.segment < past.live.event.segment
            && is_same_instant(frame.now, past.live.now)
    }

    /// Whether a past state is displayed, in which case commands cannot change the cluster.
    #[must_use]
    pub fn is_read_only(&self) -> bool {
        self.past.is_some() && !self.shows_state_before_reload()
    }
}

/// Whether `now` is equal to `then` or less than a millisecond later. The tolerance is needed
/// because stores restart at the next whole millisecond after a reload.
pub(crate) fn is_same_instant(then: VirtualTime, now: VirtualTime) -> bool {
    then <= now && now.since(then) < US_PER_MS
}

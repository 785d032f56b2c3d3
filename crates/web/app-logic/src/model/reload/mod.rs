//! The view state (layout, selection and shown moment) that is restored after a page reload.

pub(crate) mod update;

use std::collections::BTreeSet;

use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};
use protocol::DiskKind;
use serde::{Deserialize, Serialize};
use types::{
    codec,
    event::EventId,
    id::{RegionId, StoreId},
    time::{US_PER_MS, VirtualTime},
};

use crate::{
    Model,
    features::{inspector::Section, side_panel::SidePanel},
    session::{Session, speed::Speed},
};

/// The view state to restore after a reload. It is read from browser storage, so it is untrusted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    pub(crate) layout: Layout,
    pub(crate) selected: Option<StoreId>,
    pub(crate) is_presenting: bool,
    /// Whether the cluster is paused. This field, `speed`, `region` and `now` describe the page's
    /// own cluster, even while a recording is shown.
    pub(crate) is_paused: bool,
    pub(crate) speed: Speed,
    pub(crate) region: RegionId,
    pub(crate) now: VirtualTime,
    /// The displayed point in time, or `None` if the user was watching the running cluster.
    pub(crate) moment: Option<ShownMoment>,
    pub(crate) exercise: Option<ExerciseRun>,
}

/// The panels and tabs that are open.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Layout {
    pub(crate) side_panel: SidePanel,
    pub(crate) sections: BTreeSet<Section>,
    pub(crate) details: bool,
}

/// Identifies the displayed frame, so that it can be shown again after a reload.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ShownMoment {
    pub(crate) event: EventId,
    pub(crate) now: VirtualTime,
    pub(crate) region: RegionId,
    /// The recording that the moment belongs to, or `None` for the page's own cluster.
    pub(crate) recording: Option<ShownRecording>,
}

/// Identifies the displayed recording, such as a scenario or a run opened from a share link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ShownRecording {
    /// The id of a built-in scenario. Other runs are reopened only if the URL names them.
    pub(crate) scenario: Option<String>,
    /// The hash of the run at its last frame, which identifies the recording.
    pub(crate) run_hash: u64,
    /// The playback speed that the user chose.
    pub(crate) speed: Option<Speed>,
}

/// The saved run of an exercise. An exercise's disks are not persisted, so the page replays this
/// recording after a reload.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ExerciseRun {
    pub(crate) recording: Vec<u8>,
    /// The outcome at the end of the recording: `Some(true)` if the goal was reached, `Some(false)`
    /// if it was missed, or `None` if undecided.
    pub(crate) is_reached: Option<bool>,
}

/// Tracks restoring the view state after a reload, and saving an exercise for the next reload.
#[derive(Debug, Clone, PartialEq, Default)]
pub(crate) struct Reload {
    /// The view state to restore as soon as the cluster is ready.
    pub(crate) pending: Option<Place>,
    /// The moment to show as soon as its recording is open.
    pub(crate) moment: Option<ShownMoment>,
    /// The newest saved run of the exercise.
    pub(crate) exercise: Option<ExerciseRun>,
    /// Whether the conductor's worker begins by replaying `exercise`.
    pub(crate) replays_exercise: bool,
    /// Whether a cluster that was branched from a past state has finished replaying its history.
    pub(crate) is_replayed: bool,
    /// The last request for the exercise's recording, or `None` if the user has acted since.
    pub(crate) request: Option<SaveRequest>,
    /// The outcome of the exercise when `request` was sent. See [`ExerciseRun::is_reached`].
    pub(crate) is_reached: Option<bool>,
}

/// The state of an exercise when the page requested its recording.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct SaveRequest {
    pub(crate) moment: (EventId, VirtualTime),
    pub(crate) real_ms: f64,
}

impl Reload {
    /// Whether the view state that is being restored was saved while the cluster was paused.
    pub(crate) fn was_paused(&self) -> bool {
        self.pending.as_ref().is_some_and(|place| place.is_paused)
    }
}

impl Place {
    /// Encodes the view state as a string for browser storage.
    #[must_use]
    pub fn encode(&self) -> String {
        BASE64_URL_SAFE_NO_PAD.encode(codec::encode(self))
    }

    /// Reads the result of [`Place::encode`]. Returns `None` for any other text.
    #[must_use]
    pub fn decode(text: &str) -> Option<Self> {
        codec::decode(&BASE64_URL_SAFE_NO_PAD.decode(text).ok()?).ok()
    }
}

/// Whether `now` is equal to `then` or less than a millisecond later. The tolerance is needed
/// because stores restart at the next whole millisecond after a reload.
pub(crate) fn is_same_instant(then: VirtualTime, now: VirtualTime) -> bool {
    then <= now && now.since(then) < US_PER_MS
}

impl Model {
    /// The view state to restore after a reload. Returns `None` for embeds, which always start as
    /// configured.
    #[must_use]
    pub fn view_state(&self) -> Option<Place> {
        if self.session.setup.embed || self.reload.pending.is_some() {
            return self.reload.pending.clone();
        }
        let frame = self.session.frame.as_ref()?;
        let recording = self.session.past.as_ref().filter(|past| past.is_recording());
        let own = match recording.and_then(|past| past.own.as_ref()) {
            Some(own) => own.frame.as_ref()?,
            None => self.session.live_frame()?,
        };
        let is_running = match recording {
            Some(past) => past.resumes,
            None => self.session.past.is_none() && own.pace.running,
        };
        let is_paused = !is_running && !self.lab.resumes_cluster;
        let moment = ShownMoment {
            event: frame.event,
            now: frame.now,
            region: frame.region.id,
            recording: recording.map(|past| ShownRecording {
                scenario: self.session.scenario.built_in.map(str::to_owned),
                run_hash: past.live.run_hash,
                speed: past.speed,
            }),
        };
        Some(Place {
            layout: Layout {
                side_panel: self.side_panel,
                sections: self.inspector.sections.clone(),
                details: self.details,
            },
            selected: self.stage.selected,
            is_presenting: self.presenter.on,
            is_paused,
            speed: Speed::of(&own.pace),
            region: own.region.id,
            now: own.now,
            moment: (is_paused || recording.is_some()).then_some(moment),
            exercise: self.reload.exercise.clone(),
        })
    }

    /// The role with which the conductor's worker is started. See `Setup::worker_role`.
    #[must_use]
    pub fn worker_role(&self) -> &'static str {
        match self.reload.replays_exercise {
            true => "continued",
            false => self.session.setup.worker_role(),
        }
    }
}

impl Session {
    /// Whether the cluster is persisted in browser storage and therefore survives a reload.
    #[must_use]
    pub fn is_cluster_persisted(&self) -> bool {
        match self.storage.disks {
            Some(DiskKind::Memory { .. }) => false,
            _ => !self.setup.is_simulated() || self.setup.cluster.is_branch(),
        }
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

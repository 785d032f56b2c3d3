//! The view state (layout, selection and shown moment) that is restored after a page reload.

pub(crate) mod update;

use std::collections::BTreeSet;

use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};
use serde::{Deserialize, Serialize};
use types::{
    codec,
    event::EventId,
    id::{RegionId, StoreId},
    time::VirtualTime,
};

use crate::features::map::StageMode;

pub use self::update::restore_view_state;
use crate::{
    Model,
    features::{guide, inspector::Section, side_panel::SidePanel},
    session::{Session, speed::Speed},
};

/// The view state to restore after a reload. It is read from browser storage, so it is untrusted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ViewState {
    pub(crate) layout: Layout,
    pub(crate) selected: Option<StoreId>,
    pub(crate) is_presenting: bool,
    /// The steps of the guide that the user has completed.
    pub(crate) guide: Vec<guide::Step>,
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
    pub(crate) stage: Option<StageMode>,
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
pub struct Reload {
    /// The view state to restore as soon as the cluster is ready.
    pub(crate) pending: Option<ViewState>,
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
        self.pending.as_ref().is_some_and(|saved| saved.is_paused)
    }

    /// The role with which the conductor's worker is started. See `Setup::worker_role`.
    #[must_use]
    pub fn worker_role(&self, session: &Session) -> &'static str {
        if self.replays_exercise { "continued" } else { session.setup.worker_role() }
    }
}

impl ViewState {
    /// Encodes the view state as a string for browser storage.
    #[must_use]
    pub fn encode(&self) -> String {
        BASE64_URL_SAFE_NO_PAD.encode(codec::encode(self))
    }

    /// Reads the result of [`ViewState::encode`]. Returns `None` for any other text.
    #[must_use]
    pub fn decode(text: &str) -> Option<Self> {
        codec::decode(&BASE64_URL_SAFE_NO_PAD.decode(text).ok()?).ok()
    }
}

/// The view state to restore after a reload. Returns `None` for embeds, which always start as
/// configured.
#[must_use]
pub fn view_state(model: &Model) -> Option<ViewState> {
    if model.session.setup.embed || model.reload.pending.is_some() {
        return model.reload.pending.clone();
    }
    let frame = model.session.frame.as_ref()?;
    let recording = model.session.past.as_ref().filter(|past| past.is_recording());
    let live = match recording.and_then(|past| past.stashed.as_ref()) {
        Some(stashed) => stashed.frame.as_ref()?,
        None => model.session.live_frame()?,
    };
    let is_running = match recording {
        Some(past) => past.resumes,
        None => model.session.past.is_none() && live.pace.running,
    };
    let is_paused = !is_running && !model.lab.resumes_cluster;
    let moment = ShownMoment {
        event: frame.event,
        now: frame.now,
        region: frame.region.id,
        recording: recording.map(|past| ShownRecording {
            scenario: model.session.scenario.built_in.map(str::to_owned),
            run_hash: past.live.run_hash,
            speed: past.speed,
        }),
    };
    Some(ViewState {
        layout: Layout {
            side_panel: model.side_panel,
            sections: model.inspector.sections.clone(),
            details: model.appearance.details,
            stage: model.stage.mode,
        },
        selected: model.stage.selected,
        is_presenting: model.presenter.on,
        guide: model.guide.done.clone(),
        is_paused,
        speed: Speed::of(&live.pace),
        region: live.region.id,
        now: live.now,
        moment: (is_paused || recording.is_some()).then_some(moment),
        exercise: model.reload.exercise.clone(),
    })
}

//! The view state (layout, selection and shown moment) that is restored after a page reload.

mod update;

use std::collections::BTreeSet;

use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};
use serde::{Deserialize, Serialize};
use types::{
    codec,
    event::EventId,
    id::{RegionId, StoreId},
    time::VirtualTime,
};

use crate::{
    Model,
    features::{guide, inspector::Section, map::StageMode, side_panel::SidePanel},
    run::{ChallengeRun, Standing, history::feed::SavedAction, speed::Speed},
};

/// The view state to restore after a reload. It is read from browser storage, so it is untrusted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ViewState {
    pub(crate) layout: Layout,
    pub(crate) selected: Option<StoreId>,
    pub(crate) is_presenting: bool,
    /// Whether the cluster was in browser storage.
    pub(crate) is_saved: bool,
    /// Whether the notice about deleted storage was open.
    pub(crate) shows_deletion: bool,
    /// The steps of the guide that the user has completed.
    pub(crate) guide: Vec<guide::Step>,
    pub(crate) actions: Vec<SavedAction>,
    /// Whether the cluster is paused. This field, `speed`, `region` and `now` describe the page's
    /// own cluster, even while a recording is shown.
    pub(crate) is_paused: bool,
    pub(crate) speed: Speed,
    pub(crate) region: RegionId,
    pub(crate) now: VirtualTime,
    /// The displayed point in time, or `None` if the user was watching the running cluster.
    pub(crate) moment: Option<ShownMoment>,
    pub(crate) challenge: Option<ChallengeRun>,
}

/// The panels and tabs that are open.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Layout {
    pub(crate) side_panel: SidePanel,
    pub(crate) sections: BTreeSet<Section>,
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
    pub(crate) speed: Speed,
}

/// Tracks restoring the view state after a reload, and saving a challenge for the next reload.
#[derive(Debug, Clone, PartialEq, Default)]
pub(super) struct Reload {
    /// The view state to restore as soon as the cluster is ready.
    pub(crate) pending: Option<ViewState>,
    /// The moment to show as soon as its recording is open.
    pub(crate) moment: Option<ShownMoment>,
    /// The last request for the challenge's recording, or `None` if the user has acted since.
    pub(crate) request: Option<SaveRequest>,
    /// The standing when `request` was sent.
    pub(crate) standing: Standing,
}

/// The state of a challenge when the page requested its recording.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct SaveRequest {
    pub(crate) moment: (EventId, VirtualTime),
    pub(crate) real_ms: f64,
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

impl Model {
    /// The view state to restore after a reload. An embed has one only for a challenge.
    pub fn view_state(&self) -> Option<ViewState> {
        let session = &self.session;
        if session.setup.embed && !session.is_challenge() || self.reload.pending.is_some() {
            return self.reload.pending.clone();
        }
        // The picture may still be catching up, and a pause would then be restored as the past.
        let frame = session.target_frame()?;
        let live = session.live.newest.as_ref()?;
        let recording = match (session.player(), session.newest_frame()) {
            (Some(player), Some(newest)) if session.shows_recording() => Some(ShownRecording {
                scenario: session.built_in_scenario().map(str::to_owned),
                run_hash: newest.run_hash,
                speed: player.speed,
            }),
            _ => None,
        };
        // The past is restored, so the cluster must not run away from it.
        let is_rewound = !session.is_present() && recording.is_none();
        let is_paused = is_rewound || !session.resumes_at_home();
        let has_moment = is_paused || recording.is_some();
        let moment =
            ShownMoment { event: frame.event, now: frame.now, region: frame.region.id, recording };
        Some(ViewState {
            layout: Layout {
                side_panel: self.side_panel,
                sections: self.inspector.sections.clone(),
                stage: self.stage.mode,
            },
            selected: session.selected(),
            is_presenting: self.presenter.on,
            is_saved: session.is_cluster_persisted(),
            shows_deletion: session.shows_deleted_storage(),
            guide: self.guide.done.clone(),
            actions: session.live.history.feed.saved_actions(),
            is_paused,
            speed: Speed::of(&live.pace),
            region: live.region.id,
            now: live.now,
            moment: has_moment.then_some(moment),
            challenge: session.saved_moves.clone(),
        })
    }
}

//! The update contract. A feature changes only its own state:
//!
//! ```ignore
//! fn update(&mut self, msg: FeatureMsg, context: &Context, requests: &mut Requests)
//! ```
//!
//! It reads the rest of the page from the [`Context`], and asks for any other change by pushing a
//! `Request`.

use frames::action::Action;
use protocol::{
    OtherRun, Query, ReplayJob, RequestId, Run, ToConductor, challenge::ChallengeVerdict,
};
use types::{
    id::{RegionId, StoreId},
    time::VirtualTime,
};

use crate::{
    Effect, Msg, Overlay,
    features::{
        script::Draft,
        settings::appearance::{Lang, Theme},
    },
    run::{Session, Source, Waypoint, notices::PageNotice, queries::Purpose},
};

/// What an update may read besides the feature's own state.
#[derive(Debug, Clone, Copy)]
pub struct Context<'a> {
    /// The displayed run, the position in it, and the selection.
    pub session: &'a Session,
    /// The open dialog or menu.
    pub overlay: Option<&'a Overlay>,
    pub lang: Lang,
    /// Real milliseconds since the page was loaded.
    pub real_ms: f64,
}

/// A change outside of the feature that asks for it.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Request {
    Effect(Effect),
    /// Passes a message to the feature that owns it.
    Msg(Msg),
    /// Opens a dialog or menu, or closes the open one.
    Overlay(Option<Overlay>),
    Notify(PageNotice),
    /// Ends the attempt at the challenge.
    Decide(ChallengeVerdict),
    /// Closes the open dialog, and sends an action to the cluster.
    Act(Action),
    /// Sends an action, and leaves the dialog open.
    Send(Action, Purpose),
    /// Starts, pauses or steps the cluster, or changes the speed.
    Run(Run),
    /// Pauses what is displayed, although the user has not asked for it.
    Pause,
    /// Reads from the displayed cluster. The purpose decides which feature gets the answer.
    Query(Purpose, Query),
    /// Lists or deletes saved clusters, which needs no open one.
    Storage(ToConductor),
    /// Starts a job of the replay worker. It replaces a pending job with the same purpose.
    Job(Purpose, ReplayJob),
    /// Ignores the answers to the pending requests with this purpose.
    Discard(Purpose),
    /// Marks a store on the stage, without opening the inspector.
    Select(Option<StoreId>),
    ShowRegion(RegionId),
    /// Opens a run whose source says more than the run itself.
    Open(OtherRun, Source),
    /// Makes the steps of an operation the player's waypoints, and shows the one with this index.
    ShowSteps(Vec<Waypoint>, usize),
    CloseSteps,
    StopPlaying,
    /// Keeps the cluster paused when the player closes.
    StayPaused,
    /// Pauses or resumes an embed that has left or entered the viewport.
    SetVisible(bool),
    /// Asks for a link on behalf of the host page, to this time or else to the displayed one.
    HostLink(RequestId, Option<VirtualTime>),
    /// Saves the draft of a script under this key, or removes it.
    SaveDraft(String, Option<Draft>),
    /// Updates the language and the theme in the URL, if it names them.
    UrlAppearance(Lang, Theme),
}

/// The requests of one update. The model carries them out in order, each with all that it leads to.
#[derive(Debug, Default)]
pub(crate) struct Requests(pub(crate) Vec<Request>);

impl Requests {
    pub(crate) fn push(&mut self, request: impl Into<Request>) {
        self.0.push(request.into());
    }

    pub(crate) fn close_overlay(&mut self) {
        self.push(Request::Overlay(None));
    }
}

impl From<Effect> for Request {
    fn from(effect: Effect) -> Self {
        Self::Effect(effect)
    }
}

impl<M: Into<Msg>> From<M> for Request {
    fn from(msg: M) -> Self {
        Self::Msg(msg.into())
    }
}

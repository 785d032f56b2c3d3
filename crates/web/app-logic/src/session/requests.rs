//! Requests to the conductor whose results the page is waiting for.

use std::collections::{BTreeMap, HashSet};

use frames::until::Until;
use protocol::{Query, ReplayJob, RequestId, Run, ToConductor};
use types::{id::StoreId, scheduler::OperatorRequest, time::VirtualTime};

use crate::{
    Effect,
    session::{
        Session,
        pending_actions::{PendingAction, PendingSpeed},
    },
};

/// The requests that are in progress.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Requests {
    /// Pending queries and their purposes.
    pub queries: BTreeMap<RequestId, Purpose>,
    /// The replay worker's progress in virtual time, if it has reported any.
    pub job_at: Option<VirtualTime>,
    /// Actions that were sent but are not yet reflected in a frame.
    pub(crate) pending_actions: Vec<PendingAction>,
    /// The speed that the page has requested but that no frame reflects yet.
    pub(crate) pending_speed: PendingSpeed,
    /// The stores that the scheduler is draining.
    pub(crate) draining: HashSet<StoreId>,
    /// The event at which virtual time pauses next.
    pub(crate) awaited: Option<Until>,
    /// The run mode to request once the page is visible again. A newer request replaces it.
    pub(crate) deferred_run: Option<Run>,
    pub(crate) next_id: RequestId,
}

impl Requests {
    /// Whether a request with this purpose is waiting for its result.
    pub(crate) fn is_pending(&self, purpose: &Purpose) -> bool {
        self.queries.values().any(|other| other == purpose)
    }

    /// Stops waiting for the requests with this purpose, so that their results are ignored.
    pub(crate) fn discard(&mut self, purpose: &Purpose) {
        self.queries.retain(|_, other| other != purpose);
    }
}

/// Why the page sent a query to the conductor.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Purpose {
    /// To submit a command from the client form.
    Submit,
    /// To change the named setting from the settings form.
    Setting(&'static str),
    /// To perform any other action.
    Act,
    /// To refresh the inspector.
    Inspect,
    /// To fetch the recording and save it as a file.
    Recording,
    /// To fetch the disk contents and save them as a file.
    Disks,
    /// To show a past state of the cluster.
    Moment,
    /// To compare a run with an injected bug and the same run without it.
    Compare,
    /// To answer a *Why?* query.
    Why,
    /// To list the steps of an operation, or to crash a store at one of them.
    Steps,
    /// To open a recording from a file.
    OpenRun,
    /// To reload the frames of a run after the user has changed it.
    ReloadFrames,
    /// To create a share link for the displayed time.
    Share,
    /// To save an exercise's run so that it survives a page reload.
    Exercise,
    /// To fetch the moves of a challenge, and replay them without its bug.
    Moves,
    /// To save a run as a scenario.
    Scenario,
    /// To find another sequence of events that triggers an injected bug.
    Schedule,
    /// To start a new cluster from a past state.
    Branch,
    /// An action requested by the host page, with its request id.
    HostAct(RequestId),
    /// A link requested by the host page, with its request id.
    HostLink(RequestId),
}

impl Session {
    /// Allocates a request id and records the request's purpose.
    pub(crate) fn new_request(&mut self, purpose: Purpose) -> RequestId {
        let id = self.requests.next_id;
        // Test hooks use the upper half of the id range.
        self.requests.next_id = (id + 1) & 0x7fff_ffff;
        self.requests.queries.insert(id, purpose);
        id
    }

    /// Tracks which stores the scheduler is draining, because frames do not report it.
    pub(crate) fn track_draining(&mut self, request: &OperatorRequest) {
        match request {
            OperatorRequest::TakeOffline { store } => drop(self.requests.draining.insert(*store)),
            OperatorRequest::BringOnline { store } => drop(self.requests.draining.remove(store)),
            _ => {}
        }
    }

    /// Builds the effect that sends `query`. It goes to the replay worker while a past moment is
    /// shown, and to the live cluster otherwise.
    pub(crate) fn build_query_effect(&self, id: RequestId, query: Query) -> Effect {
        Effect::send(if self.past.is_some() {
            let job = ReplayJob::Query(query);
            ToConductor::Replay { id, job }
        } else {
            ToConductor::Query { id, query }
        })
    }
}

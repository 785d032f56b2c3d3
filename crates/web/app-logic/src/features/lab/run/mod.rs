//! State for showing a run of the user's own Raft servers in place of the built-in cluster.

pub(crate) mod update;

use protocol::{RequestId, lab::KeyMoment};
use types::{id::StoreId, raft::LogIndex, time::VirtualTime};

use crate::{Model, session::Phase};

#[derive(Debug, Clone, PartialEq)]
pub struct LabRun {
    /// The id of the request that opened the run. This request and all later ones are dropped when
    /// the run closes.
    pub(crate) request_id: RequestId,
    /// The points in time that are highlighted to explain the run, called key moments.
    pub moments: Vec<KeyMoment>,
    /// The index of the log entry that the key moments refer to, or 0 if there is none.
    pub(crate) entry: u64,
    /// Whether the user can perform actions, such as a crash, on the servers in this run.
    pub(crate) can_act: bool,
    /// Whether the servers are still running under the user's control. If so, playback continues
    /// past the last recorded frame.
    pub(crate) is_live: bool,
    /// The server command that the user is typing.
    pub command: String,
    /// The virtual time that is shown first when the run opens.
    pub(crate) first: VirtualTime,
    /// The saved connection phase of the built-in cluster. While this run is shown, the page's
    /// phase is overridden with `Phase::Open`.
    pub(crate) phase: Phase,
    /// The time at which playback pauses, or `None` to play to the end.
    pub(crate) until: Option<VirtualTime>,
}

impl Model {
    /// The key moment at the shown time, if any.
    #[must_use]
    pub fn shown_key_moment(&self) -> Option<&KeyMoment> {
        let (run, frame) = (self.lab_run.as_ref()?, self.frame.as_ref()?);
        run.moments.iter().rfind(|moment| moment.at == frame.now)
    }

    /// The log index that the key moments refer to, or `None` if the shown time is not near them.
    #[must_use]
    pub fn key_moment_log_index(&self) -> Option<LogIndex> {
        let (run, frame) = (self.lab_run.as_ref()?, self.frame.as_ref()?);
        let (begin, end) = run.span();
        (run.entry > 0 && begin <= frame.now && frame.now <= end).then(|| LogIndex::new(run.entry))
    }

    /// Whether the shown key moment is evidence that `server` violated an invariant.
    pub(crate) fn is_violating_server(&self, server: StoreId) -> bool {
        let moment = self.shown_key_moment().filter(|moment| moment.is_proof);
        moment.is_some_and(|moment| moment.server == Some(server))
    }

    /// Whether the stage shows a run of the user's own servers.
    #[must_use]
    pub fn shows_lab_run(&self) -> bool {
        self.lab_run.is_some() && self.shows_recording()
    }

    /// Whether the user can perform actions, such as a crash, on their own servers in the shown
    /// run.
    #[must_use]
    pub fn can_act_on_own_servers(&self) -> bool {
        self.shows_lab_run() && self.lab_run.as_ref().is_some_and(|run| run.can_act)
    }

    /// Whether the user's servers are still running, so that playback continues past the last
    /// recorded frame.
    #[must_use]
    pub fn has_live_servers(&self) -> bool {
        self.shows_lab_run() && self.lab_run.as_ref().is_some_and(|run| run.is_live)
    }
}

impl LabRun {
    /// The time range that covers all key moments, plus a margin.
    pub(crate) fn span(&self) -> (VirtualTime, VirtualTime) {
        let times = || self.moments.iter().map(|moment| moment.at);
        let first = times().min().unwrap_or(self.first);
        let last = times().max().unwrap_or(self.first);
        let margin = (last.since(first) / 4).max(MARGIN_US);
        let first = first.get().saturating_sub(margin);
        (VirtualTime::new(first), last.plus(margin))
    }
}

/// Minimum margin around the key moments, in microseconds.
const MARGIN_US: u64 = 20_000;

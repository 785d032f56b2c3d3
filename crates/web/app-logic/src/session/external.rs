//! A run that another worker serves in place of the conductor, such as a run of the user's own
//! servers. Features ask what the run can do, not where it comes from.

use std::rc::Rc;

use frames::Frame;
use protocol::{RequestId, lab::KeyMoment};
use types::{id::StoreId, raft::LogIndex, time::VirtualTime, verdict::Violation};

use crate::session::{Phase, Session};

#[derive(Debug, Clone, PartialEq)]
pub struct ExternalRun {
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
    /// The virtual time that is shown first when the run opens.
    pub(crate) first: VirtualTime,
    /// The saved connection phase of the built-in cluster. While this run is shown, the page's
    /// phase is overridden with `Phase::Open`.
    pub(crate) phase: Phase,
    /// The time at which playback pauses, or `None` to play to the end.
    pub(crate) until: Option<VirtualTime>,
}

impl ExternalRun {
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

impl Session {
    /// The key moment at the shown time, if any.
    #[must_use]
    pub fn shown_key_moment(&self) -> Option<&KeyMoment> {
        let run = self.external.as_ref()?;
        let frame = self.frame.as_ref()?;
        run.moments.iter().rfind(|moment| moment.at == frame.now)
    }

    /// The log index that the key moments refer to, or `None` if the shown time is not near them.
    #[must_use]
    pub fn key_moment_log_index(&self) -> Option<LogIndex> {
        let run = self.external.as_ref()?;
        let frame = self.frame.as_ref()?;
        let (begin, end) = run.span();
        (run.entry > 0 && begin <= frame.now && frame.now <= end).then(|| LogIndex::new(run.entry))
    }

    /// Whether the shown key moment is evidence that `server` violated an invariant.
    pub(crate) fn is_violating_server(&self, server: StoreId) -> bool {
        self.shown_key_moment()
            .filter(|moment| moment.is_proof)
            .is_some_and(|moment| moment.server == Some(server))
    }

    /// Whether the stage shows a run of the user's own servers.
    #[must_use]
    pub fn shows_external_run(&self) -> bool {
        self.external.is_some() && self.shows_recording()
    }

    /// Whether the user can perform actions, such as a crash, on their own servers in the shown
    /// run.
    #[must_use]
    pub fn can_act_on_external_run(&self) -> bool {
        self.shows_external_run() && self.external.as_ref().is_some_and(|run| run.can_act)
    }

    /// Whether the user's servers are still running, so that playback continues past the last
    /// recorded frame.
    #[must_use]
    pub fn is_external_run_live(&self) -> bool {
        self.shows_external_run() && self.external.as_ref().is_some_and(|run| run.is_live)
    }

    /// Makes `frame` the new end of the run. Does nothing unless the user's servers are still
    /// running.
    pub(crate) fn extend_run(&mut self, frame: &Frame) {
        if !self.is_external_run_live() {
            return;
        }
        if let Some(past) = &mut self.past {
            let mut live = frame.clone();
            live.pace = past.live.pace.clone();
            past.live = Rc::new(live);
        }
    }

    /// Handles a frame from manually controlled servers, and pauses on a new violation.
    pub(crate) fn on_external_frame(&mut self, frame: &Frame, violation: Option<Box<Violation>>) {
        let end = self.past.as_ref().map(|past| past.live.now);
        if self.is_external_run_live() && end.is_some_and(|end| frame.now > end) {
            self.history.feed.record(frame);
            self.history.timeline.record(frame);
            self.history.timeline.add_marks(&self.history.feed);
            self.extend_run(frame);
        }
        let Some(violation) = violation else {
            return;
        };
        // The servers can keep running, so report each violation only once.
        if self.violation.as_deref() != Some(&*violation) {
            self.violation = Some(Rc::from(violation));
            if let Some(past) = &mut self.past {
                past.played_ms = None;
            }
        }
    }

    /// Pauses playback once it has reached the last key moment.
    pub(crate) fn pause_after_key_moments(&mut self) {
        let now = self.frame.as_ref().map(|frame| frame.now);
        if let (Some(run), Some(past)) = (&mut self.external, &mut self.past)
            && run.until.take_if(|until| now >= Some(*until)).is_some()
        {
            past.played_ms = None;
        }
    }

    pub(crate) fn swap_cluster_phase(&mut self) {
        if let Some(run) = &mut self.external {
            std::mem::swap(&mut run.phase, &mut self.phase);
        }
    }
}

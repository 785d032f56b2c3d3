//! The report on the user's latest action: the cluster's state before the action, and its state
//! once the action has taken effect.

use std::rc::Rc;

use frames::{Frame, OperationState, RegionFrame, StoreFrame, action::Action};
use protocol::RequestId;
use types::{
    admin::AdminState,
    disk::RowKey,
    id::{RegionId, StoreId},
    raft::{LogIndex, RaftFact, Role},
    scheduler::OperatorRequest,
    store::AdminCommand,
    time::VirtualTime,
    view::{FactBody, RowsView},
};

use crate::{
    cluster::is_alive,
    features::{
        caption::{Reporter, leadership::are_connected},
        inspector::changes::RowChanges,
        side_panel::Tab,
    },
    session::{Session, notices::PageNotice, options::Part},
};

/// How long the report follows the cluster after an admin request has completed, in virtual
/// microseconds. The stores flush the result to their disks during this time.
const FLUSH_WINDOW_US: u64 = 500_000;
/// How long the report follows the cluster after any other action, in virtual microseconds. This
/// covers an election with a split vote at the default timeouts.
const ELECTION_WINDOW_US: u64 = 3_000_000;
/// How long before the first frame after an action its replay starts, in real milliseconds.
const REPLAY_LEAD_MS: u64 = 100;

/// How far the action of a [`Report`] has progressed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Progress {
    /// The conductor has not accepted the action.
    Sent,
    /// No frame shows the action as complete yet.
    Accepted,
    /// The action is complete, and the report follows its consequences until this time.
    Settling(VirtualTime),
    /// The report no longer changes.
    Final,
}

/// What the user's latest action has changed.
#[derive(Debug, Clone, PartialEq)]
pub struct Report {
    pub(crate) request: RequestId,
    pub(crate) action: Action,
    pub(crate) progress: Progress,
    /// Why the action was rejected or did not complete.
    pub failure: Option<PageNotice>,
    /// The region that the action targets, or else the one that was shown.
    pub(crate) region: RegionId,
    pub(crate) before: Rc<Frame>,
    /// The newest frame that the report has followed, or `None` until a frame shows the action.
    pub(crate) after: Option<Rc<Frame>>,
    /// The time of the first frame after the action was sent. The conductor does not report the
    /// exact time of an action.
    pub(crate) at: Option<VirtualTime>,
    /// The time of the last notable consequence.
    pub(crate) end: VirtualTime,
    /// The store that has installed a snapshot, and the snapshot's last index.
    pub(crate) snapshot: Option<(StoreId, LogIndex)>,
    /// A store that has deleted conflicting entries, and the first deleted index.
    pub(crate) overwritten: Option<(StoreId, LogIndex)>,
    /// The stores' rows from just before the action.
    pub(crate) disks: Vec<RowsView>,
    /// How the rows of [`Report::subject`] had changed when the report became final.
    pub(crate) rows: Option<RowCounts>,
}

/// The number of rows that an action has changed on one disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RowCounts {
    /// Deleted, added and changed rows.
    pub(crate) all: [usize; 3],
    /// The deleted rows of the region's Raft log.
    pub(crate) deleted_from_log: usize,
}

impl Report {
    pub(crate) fn new(request: RequestId, action: Action, before: Rc<Frame>) -> Self {
        Self {
            request,
            progress: Progress::Sent,
            failure: None,
            region: action.region().unwrap_or(before.region.id),
            action,
            after: None,
            at: None,
            end: before.now,
            before,
            snapshot: None,
            overwritten: None,
            disks: Vec::new(),
            rows: None,
        }
    }

    /// Whether the action is a request whose outcome [`Frame::admin`] lists.
    pub(crate) const fn is_admin(&self) -> bool {
        matches!(
            self.action,
            Action::Admin { .. } | Action::Operator { .. } | Action::Recover { .. }
        )
    }

    /// Whether the action is a write of the client.
    pub(crate) fn is_write(&self) -> bool {
        matches!(&self.action, Action::Submit { command, .. } if command.is_write())
    }

    /// Whether a frame shows the action, or it was rejected.
    pub(crate) const fn is_shown_by_frame(&self) -> bool {
        self.after.is_some() || self.failure.is_some()
    }

    /// The time of the newest frame that the report has followed. Later events are not its result.
    pub(crate) fn last_followed(&self) -> VirtualTime {
        self.after.as_ref().unwrap_or(&self.before).now
    }

    /// Whether `listed`, from [`Frame::admin`], is the request that carries out the action.
    fn is_request(&self, listed: &Action) -> bool {
        match (&self.action, listed) {
            // The conductor turns a recovery into a request to the survivor.
            (Action::Recover { region }, Action::Admin { request, .. }) => {
                request.region == *region && matches!(request.command, AdminCommand::Recover(_))
            }
            (action, _) => action == listed,
        }
    }

    /// Follows a frame of the live run. Returns `true` if the report has just become final.
    pub(crate) fn record(&mut self, frame: &Rc<Frame>) -> bool {
        self.at.get_or_insert(frame.now);
        if matches!(self.progress, Progress::Sent | Progress::Final) {
            return false;
        }
        for fact in frame.facts.iter().filter(|fact| fact.fact.region == self.region) {
            match fact.fact.body {
                FactBody::Raft(RaftFact::SnapshotRestored { last, .. }) => {
                    if self.snapshot.is_none() || Some(fact.store) == self.subject() {
                        self.snapshot = Some((fact.store, last.index));
                    }
                }
                FactBody::Raft(RaftFact::ConflictsDeleted { from }) => {
                    self.overwritten.get_or_insert((fact.store, from));
                }
                FactBody::Raft(RaftFact::RoleChanged { .. }) | FactBody::RegionChanged { .. } => {}
                _ => continue,
            }
            self.end = fact.at;
        }
        if self.is_write()
            && let Some(OperationState::Done { at, .. }) =
                frame.operations.last().map(|operation| &operation.state)
        {
            self.end = self.end.max(*at);
        }
        // A frame has the Raft state of only one region, and the user may have selected another.
        let is_merged = self.region_in(frame).is_none();
        if self.progress == Progress::Accepted || frame.region.id == self.region || is_merged {
            self.after = Some(Rc::clone(frame));
        }
        if self.progress == Progress::Accepted {
            self.check_completion(frame);
        }
        let is_final = matches!(self.progress, Progress::Settling(end) if frame.now >= end);
        if is_final {
            self.progress = Progress::Final;
        }
        is_final
    }

    fn check_completion(&mut self, frame: &Frame) {
        if !self.is_admin() {
            self.progress = Progress::Settling(frame.now.plus(ELECTION_WINDOW_US));
            return;
        }
        // The user may have made the same request before, so take the newest one.
        let Some(request) = frame.admin.iter().rfind(|request| self.is_request(&request.action))
        else {
            return;
        };
        self.end = self.end.max(request.updated_at);
        self.failure = match request.state {
            AdminState::Pending => None,
            // Keep following the request, because it can still complete after a timeout.
            AdminState::Failed(error) => {
                let action = request.action.clone();
                Some(PageNotice::AdminFailed(request.id, action, error))
            }
            AdminState::Done => {
                self.progress = Progress::Settling(request.updated_at.plus(FLUSH_WINDOW_US));
                None
            }
        };
    }

    /// Compares the rows that a store has now with those that it had before the action.
    pub(crate) fn count_rows(&mut self, now: &RowsView) {
        let Some(before) = self.disk(now.store) else {
            return;
        };
        let changes = RowChanges::new(before, now);
        let in_log = changes
            .deleted()
            .filter(|key| matches!(key, RowKey::RaftLog { region, .. } if *region == self.region));
        self.rows = Some(RowCounts { deleted_from_log: in_log.count(), all: changes.counts() });
    }

    pub(crate) fn disk(&self, store: StoreId) -> Option<&RowsView> {
        self.disks.iter().find(|disk| disk.store == store)
    }

    /// The time at which a replay of the action starts.
    pub(crate) fn start(&self) -> VirtualTime {
        let lead_us = REPLAY_LEAD_MS * u64::from(self.before.pace.requested_permille.max(1_000));
        let at = self.at.unwrap_or(self.before.now);
        VirtualTime::new(at.get().saturating_sub(lead_us))
    }

    /// The store that the action affects most directly.
    pub(crate) fn subject(&self) -> Option<StoreId> {
        let region = self.region_in(&self.before);
        match &self.action {
            Action::Admin { request, .. }
                if let AdminCommand::SendSnapshot { to } = request.command =>
            {
                Some(region?.region.peer(to)?.store)
            }
            Action::Operator {
                request:
                    OperatorRequest::AddPeer { store, .. }
                    | OperatorRequest::RemovePeer { store, .. }
                    | OperatorRequest::MovePeer { to: store, .. },
            } => Some(*store),
            Action::Recover { region } => {
                self.before
                    .recovery
                    .outages
                    .iter()
                    .find(|outage| outage.region == *region)?
                    .survivor
            }
            action => action.store().or(region?.leader),
        }
    }

    pub(crate) fn region_in<'a>(&self, frame: &'a Frame) -> Option<&'a RegionFrame> {
        frame.regions.iter().find(|entry| entry.region.id == self.region)
    }

    /// The state of the region's peer on `store`, or `None` if `frame` shows another region.
    pub(crate) fn peer_in<'a>(&self, frame: &'a Frame, store: StoreId) -> Option<&'a StoreFrame> {
        let found = frame.stores.iter().find(|peer| peer.id == store);
        found.filter(|peer| peer.peer.is_some() && frame.region.id == self.region)
    }

    /// The store that the action has asked to start an election, while it waits for votes.
    pub(crate) fn candidate_in<'a>(&self, frame: &'a Frame) -> Option<&'a StoreFrame> {
        let Action::Admin { store, request } = &self.action else {
            return None;
        };
        let peer = self.peer_in(frame, *store)?;
        let is_waiting = matches!(peer.role, Role::Candidate | Role::PreCandidate);
        (request.command == AdminCommand::Campaign && is_waiting).then_some(peer)
    }

    /// The store that was the leader before the action and is now a running follower.
    pub(crate) fn deposed_leader(&self) -> Option<StoreId> {
        let has_role = |frame: &Frame, store, role| {
            let peer = self.peer_in(frame, store);
            peer.is_some_and(|peer| peer.role == role && is_alive(&peer.status))
        };
        let after = self.after.as_ref()?;
        self.before.stores.iter().map(|peer| peer.id).find(|store| {
            has_role(&self.before, *store, Role::Leader) && has_role(after, *store, Role::Follower)
        })
    }

    /// After a fault was repaired: the store that lagged most among those that have caught up, its
    /// old commit index, and the commit index that it had to reach.
    pub(crate) fn caught_up(&self) -> Option<(StoreId, LogIndex, LogIndex)> {
        let after = self.after.as_ref()?;
        let target = self.before.stores.iter().map(|peer| peer.commit).max()?;
        let old = self
            .before
            .stores
            .iter()
            .filter(|old| {
                let new = self.peer_in(after, old.id);
                self.reconnects(old.id)
                    && old.peer.is_some()
                    && old.commit < target
                    && new.is_some_and(|peer| peer.commit >= target)
            })
            .min_by_key(|old| old.commit)?;
        Some((old.id, old.commit, target))
    }

    /// Whether the action brings `store` back. Other followers are often one message behind, too.
    fn reconnects(&self, store: StoreId) -> bool {
        match self.action {
            Action::Start { store: target } | Action::Resume { store: target } => target == store,
            Action::Heal => self
                .before
                .stores
                .iter()
                .max_by_key(|other| other.commit)
                .is_some_and(|ahead| !are_connected(&self.before, ahead.id, store)),
            _ => false,
        }
    }

    /// The store and the inspector tab that show the action's changes best, if it made any.
    pub(crate) fn changed_store(&self) -> Option<(StoreId, Tab)> {
        if self.is_admin() {
            let store = self.subject().filter(|_| self.failure.is_none());
            return Some((store?, Tab::Disk));
        }
        let after = self.after.as_ref()?;
        let in_new_term = self
            .before
            .stores
            .iter()
            .filter_map(|old| self.peer_in(after, old.id).filter(|new| new.term > old.term))
            .max_by_key(|new| new.role == Role::Leader);
        let store = self.caught_up().map(|(store, ..)| store).or(self.deposed_leader());
        Some((store.or(in_new_term.map(|new| new.id))?, Tab::Store))
    }
}

impl Reporter {
    /// The report that the caption shows. There is none for a time before the action.
    #[must_use]
    pub fn shown_report<'a>(&'a self, session: &'a Session) -> Option<&'a Report> {
        let report = self.report.as_ref()?;
        let frame = session.frame.as_ref()?;
        let is_covered = session.setup.lab || session.shows_recording();
        let is_earlier = session.past.is_some() && frame.now < report.start();
        (!is_covered && !is_earlier).then_some(report)
    }

    /// Whether the inspector can show what the reported action has changed.
    #[must_use]
    pub fn can_show_changes(&self, session: &Session) -> bool {
        let has_inspector = !session.setup.embed || session.setup.options.shows(Part::Inspector);
        has_inspector && self.shown_report(session).and_then(Report::changed_store).is_some()
    }
}

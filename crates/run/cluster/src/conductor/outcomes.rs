//! Names what keeps an administrative request from finishing, and settles one on which nobody works
//! anymore.
//!
//! No timer decides a result. The scheduler reports the regions for which it has an operator, and
//! the winner of the newest election reports when it is idle. Once neither is at work and no step
//! is in flight, the region shows whether the request took effect. That is final once the leader
//! has an entry of its own term.

use frames::{AdminGoal, RegionFrame};
use types::{
    admin::AdminError,
    id::{RegionId, StoreId},
    io::Input,
    raft::{LogIndex, MessageKind, RaftFact, Role},
    scheduler::{FromScheduler, ToScheduler},
    store::{PeerMessage, Region, StoreMessage},
    view::{Fact, FactBody},
};

use super::Conductor;
use crate::{
    admin_tracker::{Phase, RequestStart, TrackedRequest},
    queue::Event,
};

const SCHEDULER: StoreId = StoreId::SCHEDULER;

/// A request that has been delivered, and its region then and now.
pub(super) struct Attempt<'a> {
    conductor: &'a Conductor,
    request: &'a TrackedRequest,
    start: &'a RequestStart,
    goal: AdminGoal,
    before: &'a Region,
    now: RegionFrame,
}

impl Conductor {
    /// Moves each request on to the phase that the cluster shows. Call it after anything happens.
    pub(super) fn review_requests(&mut self) {
        for request in self.admin.delivered_at(self.now) {
            request.include_concurrent_entries(&self.projection);
        }
        let next_phase =
            |request: &TrackedRequest| match (request.phase(), Attempt::new(self, request)) {
                (Phase::Sent | Phase::Waiting | Phase::Delivered, _) => None,
                (_, Some(attempt)) => Some((request.id, attempt.next_phase())),
                // The region, or the peer that the request names, no longer exists.
                (phase, None) => {
                    let cause = phase.state().error().unwrap_or(AdminError::RegionChanged);
                    Some((request.id, Phase::Failed(cause)))
                }
            };
        let phases: Vec<_> = self.admin.open().filter_map(next_phase).collect();
        for (id, phase) in phases {
            self.advance_request(id, phase);
        }
    }

    /// Ends the compactions and snapshots that `store` reports. They leave no trace in the region.
    pub(super) fn review_fact(&mut self, store: StoreId, fact: &Fact) {
        let is_result = |request: &&TrackedRequest| match &fact.body {
            _ if request.action.region() != Some(fact.region) => false,
            // A store that restarts shows whether its last write has reached the disk.
            FactBody::Started { truncated, .. } => {
                self.is_local_compaction_done(request, store, truncated.index)
            }
            _ if self.is_local_compaction(request) => false,
            // A compaction or a snapshot that reaches into a later term is that of another leader.
            FactBody::Raft(RaftFact::Compacted { to }) => {
                let is_own =
                    |start: &RequestStart| to.index > start.truncated && to.term <= start.term;
                request.goal() == Some(AdminGoal::Compacted)
                    && request.start.as_ref().is_some_and(is_own)
            }
            FactBody::Raft(RaftFact::SnapshotRestored { last, .. }) => {
                request.goal() == Some(AdminGoal::Snapshot(store))
                    && request.start.as_ref().is_some_and(|start| last.term <= start.term)
            }
            _ => false,
        };
        let done: Vec<_> = self.admin.open().filter(is_result).map(|request| request.id).collect();
        for id in done {
            self.advance_request(id, Phase::Done);
        }
    }

    /// Ends the local compactions that `store` has saved with the write that is now durable.
    pub(super) fn review_write(&mut self, store: StoreId) {
        let is_saved = |request: &&TrackedRequest| {
            let region = request.action.region();
            let truncated = region.and_then(|id| self.projection.written_truncation(id, store));
            truncated.is_some_and(|index| self.is_local_compaction_done(request, store, index))
        };
        let done: Vec<_> = self.admin.open().filter(is_saved).map(|request| request.id).collect();
        for id in done {
            self.advance_request(id, Phase::Done);
        }
    }

    /// Whether the request makes a store compact its own log, as in 6.824. No log entry records
    /// that, so it takes effect only when the store has saved it.
    fn is_local_compaction(&self, request: &TrackedRequest) -> bool {
        self.settings.dialect().own_compaction && request.goal() == Some(AdminGoal::Compacted)
    }

    /// `saved` is the truncated index on the disk of `store`.
    fn is_local_compaction_done(
        &self,
        request: &TrackedRequest,
        store: StoreId,
        saved: LogIndex,
    ) -> bool {
        self.is_local_compaction(request)
            && request.owner() == store
            && request.start.as_ref().is_some_and(|start| saved > start.truncated)
    }

    /// Why `process` cannot handle an input now.
    pub(super) fn absence(&self, process: StoreId) -> Option<AdminError> {
        if self.is_responsive(process) {
            None
        } else if self.is_up(process) && process != SCHEDULER {
            Some(AdminError::Paused(process))
        } else {
            Some(AdminError::down(process))
        }
    }

    /// The state of a region, with its quorum but without its replicas or a deposed leader.
    pub(super) fn region_state(&self, region: RegionId) -> Option<RegionFrame> {
        let leader = self.projection.leader_of(region);
        Some(RegionFrame {
            leader: leader.map(|leader| leader.id),
            term: leader.map(|leader| leader.term).unwrap_or_default(),
            without_quorum: self.stores_without_quorum(region),
            ..self.projection.region_frame(region)?
        })
    }
}

impl<'a> Attempt<'a> {
    pub(super) fn new(conductor: &'a Conductor, request: &'a TrackedRequest) -> Option<Self> {
        let start = request.start.as_ref()?;
        let before = start.region.as_ref()?;
        let now = conductor.region_state(before.id)?;
        Some(Self { conductor, request, start, goal: request.goal()?, before, now })
    }

    fn next_phase(&self) -> Phase {
        if self.conductor.projection.is_merged_away(self.before.id) {
            let is_goal = matches!(self.goal, AdminGoal::MergedInto(_));
            return if is_goal { Phase::Done } else { Phase::Failed(AdminError::RegionChanged) };
        }
        if !self.is_with_scheduler() {
            if self.has_taken_effect() {
                return Phase::Done;
            }
            if self.awaits_new_entry() {
                return Phase::Abandoned(self.failure());
            }
            if self.is_at_rest() {
                return Phase::Failed(self.failure());
            }
        }
        self.obstacle().map_or(Phase::Running, Phase::Blocked)
    }

    fn has_taken_effect(&self) -> bool {
        match self.goal {
            AdminGoal::Leader(store) => {
                self.conductor.projection.was_elected_after(self.before.id, store, self.start.term)
            }
            _ => self.goal.is_shown_by(self.before, &self.now),
        }
    }

    /// Whether the scheduler may yet continue the request, or undo it.
    fn is_with_scheduler(&self) -> bool {
        if !self.request.is_for_scheduler() {
            return false;
        }
        let Conductor { projection, slots, .. } = self.conductor;
        let is_up = self.conductor.is_up(SCHEDULER);
        // An operator that adds a replica is on disk, and may be undone when the replica appears.
        let has_last_word = || {
            is_up
                && slots[&SCHEDULER].write.is_none()
                && self.has_handled_inputs(SCHEDULER)
                && projection.is_known_to_scheduler(self.before.id)
        };
        self.request.may_have_operator() && projection.has_operator(self.before.id)
            || self.goal.new_member().is_some() && !has_last_word()
    }

    /// Whether the request stays open only until the leader commits an entry of its own term. A
    /// later request need not wait for it, and can provide that entry.
    pub(super) fn awaits_new_entry(&self) -> bool {
        self.may_be_in_older_log() && !self.is_with_scheduler() && self.is_at_rest()
    }

    /// Whether an earlier leader may have appended an entry for the request that can still commit.
    /// Only an entry of the current term rules that out (paper, figure 8), and without a no-op, the
    /// leader may have none.
    fn may_be_in_older_log(&self) -> bool {
        let is_replicated = !matches!(self.goal, AdminGoal::Leader(_) | AdminGoal::Snapshot(_))
            && !self.conductor.is_local_compaction(self.request);
        let leader = self.conductor.projection.leader_of(self.before.id);
        is_replicated
            && leader.is_some_and(|leader| {
                self.start.term < leader.term && leader.last.term < leader.term
            })
    }

    /// Whether nobody works on the request anymore, and none of its steps is in flight.
    fn is_at_rest(&self) -> bool {
        let conductor = self.conductor;
        let region = self.before.id;
        if conductor.is_local_compaction(self.request) {
            return !self.may_save_compaction();
        }
        let Some(leader) = conductor.projection.idle_leader(region) else {
            return false;
        };
        let is_under_way = match self.goal {
            // A follower commits no new entry before the snapshot, unless the leader has given up.
            AdminGoal::Snapshot(store) => {
                conductor.projection.replica_on(region, store).is_some_and(|follower| {
                    let is_member = self.now.region.peer_on(store).is_some();
                    is_member
                        && follower.term <= self.start.term
                        && follower.commit <= self.start.last
                })
            }
            AdminGoal::Leader(store) => self.may_take_over(store),
            // The scheduler may hold new IDs back until they are on its disk.
            _ => {
                self.needs_ids()
                    && conductor.is_up(SCHEDULER)
                    && (!self.has_handled_inputs(SCHEDULER)
                        || conductor.slots[&SCHEDULER].write.is_some())
            }
        };
        !is_under_way
            && !conductor.is_round_open()
            && self.has_handled_inputs(leader)
            && !conductor.queue.events().any(|event| carries_step(event, region))
    }

    /// Whether the owner has the compaction in memory, or is down and may have it on disk.
    fn may_save_compaction(&self) -> bool {
        let owner = self.request.owner();
        if !self.conductor.is_up(owner) {
            return self.conductor.slots.contains_key(&owner);
        }
        let replica = self.conductor.projection.replica_on(self.before.id, owner);
        replica.is_some_and(|replica| replica.truncated.index > self.start.truncated)
    }

    /// Whether the target of a transfer can still win, although the leader has stopped waiting.
    fn may_take_over(&self, store: StoreId) -> bool {
        let Conductor { projection, network, slots, .. } = self.conductor;
        let (Some(target), Some(slot)) =
            (projection.replica_on(self.before.id, store), slots.get(&store))
        else {
            return false;
        };
        let is_campaigning = self.conductor.is_up(store)
            && target.role == Role::Candidate
            && target.term == self.now.term.next();

        // A follower forwards the request to the leader, which then tells the target to campaign.
        let is_step = |message: &StoreMessage| {
            let kind = message.body.kind();
            let is_for_target = kind == MessageKind::TimeoutNow && message.to.store == store;
            message.region == self.before.id
                && (is_for_target || kind == MessageKind::TransferLeader)
                && matches!(&message.body, PeerMessage::Raft(raft) if raft.term == self.now.term)
        };
        let is_held = network.held_messages().any(|flight| is_step(&flight.message));
        let is_unread = slot.pause.iter().flat_map(|pause| &pause.waiting).any(
            |delivered| matches!(&delivered.input, Input::Message(message) if is_step(message)),
        );
        is_campaigning || is_held || is_unread || slot.late.is_some()
    }

    fn has_handled_inputs(&self, process: StoreId) -> bool {
        self.conductor.is_responsive(process) && self.conductor.slots[&process].late.is_none()
    }

    fn needs_ids(&self) -> bool {
        let is_new = |store: &StoreId| self.before.peer_on(*store).is_none();
        match &self.goal {
            AdminGoal::Split(_) => true,
            AdminGoal::Voters(voters) => voters.iter().any(is_new),
            goal => goal.new_member().as_ref().is_some_and(is_new),
        }
    }

    /// Why a request that has come to rest has not reached its goal.
    fn failure(&self) -> AdminError {
        let has_joined = |store| {
            self.before.peer_on(store).is_none()
                && AdminGoal::Voter(store).is_shown_by(self.before, &self.now)
        };
        match (&self.goal, self.request.phase().state().error()) {
            (&AdminGoal::Moved { to, .. }, _) if has_joined(to) => AdminError::HalfMoved(to),
            (&AdminGoal::Snapshot(store), _) if self.now.leader == Some(store) => {
                AdminError::IsLeader(store)
            }
            (&AdminGoal::Leader(store), _) if self.now.leader == Some(store) => {
                AdminError::NoChange
            }
            (_, Some(cause)) => cause,
            (&AdminGoal::Leader(store), _) => {
                self.obstacle().unwrap_or(AdminError::TransferFailed(store))
            }
            _ if self.now.region.epoch != self.before.epoch => AdminError::RegionChanged,
            _ if self.now.term != self.start.term => AdminError::NotLeader(self.request.owner()),
            (&AdminGoal::Snapshot(store), _) => AdminError::SnapshotLost(store),
            _ => AdminError::Busy,
        }
    }

    /// The fault that keeps the request from finishing, if any.
    pub(super) fn obstacle(&self) -> Option<AdminError> {
        let conductor = self.conductor;
        let owner = self.request.owner();
        let needed = self.needed_processes();
        let fault_of = |process| match conductor.is_disk_full(process) {
            true if process == SCHEDULER => self.needs_ids().then_some(AdminError::down(process)),
            is_full => is_full.then_some(AdminError::DiskFull(process)),
        };
        let fault =
            needed.iter().find_map(|&process| conductor.absence(process).or(fault_of(process)));
        if let Some(fault) = conductor.absence(owner).or(fault) {
            return Some(fault);
        }
        let timeout = self.request.is_overdue(conductor.now).then_some(AdminError::TimedOut);
        if conductor.is_local_compaction(self.request) {
            return fault_of(owner).or(timeout);
        }

        if !self.now.has_quorum() {
            return Some(AdminError::NoQuorum);
        }
        let has_quorum = |store: &StoreId| !self.now.without_quorum.contains(store);
        if !has_quorum(&owner) {
            return Some(AdminError::CutOff(owner));
        }

        let leader = self.now.leader.filter(has_quorum);
        let is_cut_off = |process: &StoreId| {
            leader.is_some_and(|leader| !conductor.network.are_connected(leader, *process))
        };
        match needed.into_iter().find(is_cut_off) {
            Some(SCHEDULER) => Some(AdminError::SchedulerUnavailable),
            Some(store) => Some(AdminError::CutOff(store)),
            None => timeout,
        }
    }

    /// The processes that the request needs, besides a quorum.
    fn needed_processes(&self) -> Vec<StoreId> {
        let mut needed = Vec::new();
        if self.request.is_for_scheduler() || self.needs_ids() && self.conductor.settings.scheduler
        {
            needed.push(SCHEDULER);
        }
        match &self.goal {
            AdminGoal::Leader(store) | AdminGoal::Snapshot(store) => needed.push(*store),
            // A merge waits for every replica until the source is frozen.
            AdminGoal::MergedInto(target) if !self.now.is_frozen => {
                let target = self.conductor.projection.newest_region(*target);
                needed
                    .extend(target.iter().flat_map(|target| &target.peers).map(|peer| peer.store));
            }
            // The scheduler waits until a new replica has its data.
            goal if self.request.is_for_scheduler() => needed.extend(goal.new_member()),
            _ => {}
        }
        needed
    }
}

/// Whether `event` can make the leader of a region start a change, or the scheduler end one.
fn carries_step(event: &Event, id: RegionId) -> bool {
    match event {
        Event::FromScheduler { message, .. } => match &**message {
            FromScheduler::Step { region, .. } | FromScheduler::SplitIds { region, .. } => {
                *region == id
            }
            FromScheduler::PeerIds { change, .. } => change.region == id,
            FromScheduler::Removed { .. } | FromScheduler::RegionUnknown { .. } => false,
        },
        Event::ToScheduler { message, .. } => match &**message {
            ToScheduler::AskSplit { region, .. } => region.id == id,
            ToScheduler::AskPeerIds(change) => change.region == id,
            ToScheduler::TooFewKeys { region, .. } => *region == id,
            _ => false,
        },
        Event::Message(flight) => {
            flight.frame.region == id
                && matches!(
                    flight.frame.kind,
                    MessageKind::TransferLeader | MessageKind::TimeoutNow
                )
        }
        _ => false,
    }
}

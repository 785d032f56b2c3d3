//! Decides how an administrative request ends: whether it has taken effect, what keeps it from
//! finishing, and when it can no longer take effect.
//!
//! The stores cannot say this, because the one that accepted a request may have crashed. The
//! conductor sees all of them, and the faults too.

use frames::{AdminGoal, RegionFrame, StoreFrame};
use types::{
    admin::{AdminError, AdminId, AdminState},
    id::{RegionId, StoreId},
    raft::{EntryKind, RaftFact, TransferEnd},
    scheduler::FromScheduler,
    time::US_PER_MS,
    view::{Fact, FactBody, RegionChange},
};

use super::Conductor;
use crate::{
    admin_tracker::{Progress, SteadyPeriod, TrackedRequest},
    queue::Event,
};

/// How long a region must be steady before an interrupted request has failed, in election timeouts
/// or region heartbeats, whichever is longer. By then, the leader has dropped any step that it was
/// holding, and the scheduler would have repeated one.
const STEADY_TIMEOUTS: u64 = 4;

/// A request that its recipient has started, and the current state of its region.
struct Running<'a> {
    request: &'a TrackedRequest,
    progress: &'a Progress,
    region: RegionFrame,
}

impl Running<'_> {
    const fn region_id(&self) -> RegionId {
        self.progress.start.region.id
    }

    /// The store on which the request depends. Any leader can carry out an operator, or complete a
    /// joint change.
    fn owner(&self) -> Option<StoreId> {
        let is_owned = !self.request.is_for_scheduler() && self.region.joint.is_none();
        is_owned.then(|| self.request.recipient())
    }
}

impl Conductor {
    /// Ends or corrects the requests whose outcome has changed. Call it after anything happens.
    pub(super) fn review_requests(&mut self) {
        let ids: Vec<AdminId> =
            self.admin.unresolved().map(|request| request.operation.id).collect();
        for id in ids {
            let Some(running) = self.running_request(id) else {
                continue;
            };
            let steady = self.steady_period(&running);
            let outcome = self.outcome(&running, steady);
            if let Some(progress) =
                self.admin.get_mut(id).and_then(|request| request.progress.as_mut())
            {
                progress.steady = steady;
            }
            self.report_request(id, outcome);
        }
    }

    /// Ends the requests that a store's fact decides.
    pub(super) fn review_fact(&mut self, store: StoreId, fact: &Fact) {
        let outcomes: Vec<_> = self
            .admin
            .unresolved()
            .filter_map(|request| Some((request.operation.id, fact_outcome(request, store, fact)?)))
            .collect();
        for (id, outcome) in outcomes {
            self.report_request(id, outcome);
        }
    }

    /// Whether the membership change of request `id` is on its way to the leader, in the leader's
    /// log, or already applied. It can then take effect although the scheduler has given it up.
    pub(super) fn is_change_under_way(&self, id: AdminId) -> bool {
        let Some(running) = self.running_request(id) else {
            return false;
        };
        let Running { progress, region, .. } = &running;
        let region_id = running.region_id();
        let is_sent = self.queue.events().any(|event| match event {
            Event::FromScheduler { message, .. } => {
                matches!(**message, FromScheduler::Step { region, .. } if region == region_id)
            }
            _ => false,
        });
        let is_proposed = self.projection.leader_of(region_id).is_some_and(|leader| {
            let mut unapplied = leader.entries.iter().filter(|entry| entry.index > leader.applied);
            unapplied.any(|entry| entry.kind == EntryKind::ConfChange)
        });
        is_sent || is_proposed || progress.goal.is_shown_by(&progress.start.region, region)
    }

    fn running_request(&self, id: AdminId) -> Option<Running<'_>> {
        let request = self.admin.get(id)?;
        let progress = request.progress.as_ref()?;
        let region = self.projection.region_frame(progress.start.region.id)?;
        Some(Running { request, progress, region })
    }

    fn outcome(&self, running: &Running<'_>, steady: Option<SteadyPeriod>) -> AdminState {
        let Running { request, progress, region } = running;
        let state = request.state(self.now);
        let is_shown = progress.goal.is_shown_by(&progress.start.region, region);
        if is_shown && self.is_effect_lasting(running, state) {
            return AdminState::Done;
        }
        if let Some(error) = self.lost_chance(running, steady) {
            return AdminState::Failed(state.error().unwrap_or(error));
        }
        let AdminState::Interrupted(cause) = state else {
            return match self.obstacle(running).or_else(|| self.lost_snapshot(running)) {
                // Only the scheduler's response is missing.
                Some(_) if is_shown && progress.goal.new_member().is_none() => AdminState::Done,
                Some(cause) => AdminState::Interrupted(cause),
                None => AdminState::Pending,
            };
        };
        // No store reports a merge that it applied between the last save and a reload.
        if self.projection.is_merged_away(running.region_id()) {
            let is_goal = matches!(progress.goal, AdminGoal::MergedInto(_));
            return if is_goal { AdminState::Done } else { AdminState::Failed(cause) };
        }
        let settings = &self.settings;
        let ticks = settings.election_ticks.max(settings.region_heartbeat_ticks);
        let wait_us = STEADY_TIMEOUTS * ticks * settings.tick_ms * US_PER_MS;
        let is_settled = steady.is_some_and(|steady| {
            self.now.since(steady.since) >= wait_us && self.has_applied(running, steady)
        });
        match (is_settled, is_shown) {
            (false, _) => state,
            (true, true) => AdminState::Done,
            (true, false) => AdminState::Failed(cause),
        }
    }

    /// Whether a request whose goal is shown is over. The scheduler reports the end of a running
    /// membership change or transfer itself, and removes a new replica that gets no data.
    fn is_effect_lasting(&self, running: &Running<'_>, state: AdminState) -> bool {
        let goal = &running.progress.goal;
        if !running.request.is_for_scheduler() || matches!(goal, AdminGoal::Split(_)) {
            return true;
        }
        let has_data = |store| self.projection.has_replica(running.region_id(), store);
        state != AdminState::Pending && goal.new_member().is_none_or(has_data)
    }

    /// Why a request to a store can never take effect, although it was not refused. Its entry
    /// applies only at the epoch for which it was proposed, and only its leader proposes it.
    fn lost_chance(
        &self,
        running: &Running<'_>,
        steady: Option<SteadyPeriod>,
    ) -> Option<AdminError> {
        let Running { progress, region, .. } = running;
        let owner = running.owner()?;
        let (before, now) = (progress.start.region.epoch, region.region.epoch);
        let is_outdated = match &progress.goal {
            AdminGoal::Split(_) => now != before,
            AdminGoal::Snapshot(store) => region.region.peer_on(*store).is_none(),
            goal => goal.changes_members() && now.conf_ver != before.conf_ver,
        };
        if is_outdated {
            return Some(AdminError::RegionChanged);
        }
        let steady = steady.filter(|steady| steady.term > progress.start.term)?;
        self.has_applied(running, steady).then_some(match progress.goal {
            AdminGoal::Leader(store) => AdminError::TransferFailed(store),
            _ => AdminError::LeaderChanged(owner),
        })
    }

    /// The fault that keeps a request from finishing, if any. A paused process is not one, because
    /// it continues where it stopped.
    fn obstacle(&self, running: &Running<'_>) -> Option<AdminError> {
        let region = running.region_id();
        let owner = running.owner();
        if let Some(owner) = owner.filter(|owner| !self.is_alive(*owner)) {
            return Some(AdminError::StoreDown(owner));
        }
        if self.needs_scheduler(running) && !self.is_alive(StoreId::SCHEDULER) {
            return Some(AdminError::SchedulerUnavailable);
        }
        let goal = &running.progress.goal;
        let changes_epoch = goal.changes_members() || matches!(goal, AdminGoal::Split(_));
        if running.region.is_frozen && changes_epoch && running.request.is_for_scheduler() {
            return Some(AdminError::MergeInProgress);
        }
        let targets = self.needed_stores(running);
        for store in targets.iter().copied() {
            if !self.is_alive(store) {
                return Some(AdminError::StoreDown(store));
            }
            if self.is_disk_full(store) {
                return Some(AdminError::DiskFull(store));
            }
        }
        let can_lead = |store: &StoreId| self.could_commit(region, *store);
        let mut members = running.region.region.peers.iter().map(|peer| peer.store);
        if !members.any(|store| can_lead(&store)) {
            // A leader whose disk is full can still hand over.
            let is_handover = matches!(running.progress.goal, AdminGoal::Leader(_))
                && running.region.leader.is_some_and(|leader| self.is_disk_full(leader));
            return (!is_handover).then_some(AdminError::NoQuorum);
        }
        if let Some(owner) = owner.filter(|owner| !can_lead(owner)) {
            return Some(AdminError::CutOff(owner));
        }
        let leader = owner.or(running.region.leader.filter(can_lead))?;
        if self.needs_scheduler(running) && !self.reaches_scheduler(leader) {
            return Some(AdminError::SchedulerUnavailable);
        }
        targets
            .into_iter()
            .find(|store| !self.are_connected(leader, *store))
            .map(AdminError::CutOff)
    }

    /// A follower commits no new entry before a requested snapshot, unless the leader has given up.
    fn lost_snapshot(&self, running: &Running<'_>) -> Option<AdminError> {
        let AdminGoal::Snapshot(store) = running.progress.goal else {
            return None;
        };
        let start = &running.progress.start;
        let follower = self.projection.replica_on(running.region_id(), store)?;
        let has_caught_up = follower.term == start.term && follower.commit > start.last;
        has_caught_up.then_some(AdminError::SnapshotLost(store))
    }

    /// The stores that the request needs, besides a quorum.
    fn needed_stores(&self, running: &Running<'_>) -> Vec<StoreId> {
        let region = running.region_id();
        match &running.progress.goal {
            AdminGoal::Leader(store) | AdminGoal::Snapshot(store) => vec![*store],
            // A merge waits for every replica until the source is frozen.
            AdminGoal::MergedInto(target) if !running.region.is_frozen => {
                let peers = self.projection.newest_region(*target).map(|target| &target.peers);
                peers.into_iter().flatten().map(|peer| peer.store).collect()
            }
            // The scheduler waits until a new replica has its data.
            goal if running.request.is_for_scheduler() => {
                let is_empty = |store: &StoreId| !self.projection.has_replica(region, *store);
                goal.new_member().filter(is_empty).into_iter().collect()
            }
            _ => Vec::new(),
        }
    }

    fn needs_scheduler(&self, running: &Running<'_>) -> bool {
        let needs_ids = matches!(running.progress.goal, AdminGoal::Split(_));
        running.request.is_for_scheduler() || needs_ids && self.settings.scheduler
    }

    /// Continues or starts the request's steady period, or returns `None` if anything that could
    /// still carry out the request is stopped.
    fn steady_period(&self, running: &Running<'_>) -> Option<SteadyPeriod> {
        let leader = self.projection.leader_of(running.region_id())?;
        let is_working = self.is_responsive(leader.id)
            && self.could_commit(running.region_id(), leader.id)
            && running.region.joint.is_none()
            && !running.region.is_frozen;
        // Only an operator that adds a replica survives a restart of the scheduler.
        let may_continue =
            self.is_alive(StoreId::SCHEDULER) || running.progress.goal.new_member().is_some();
        let is_scheduler_away =
            !self.is_responsive(StoreId::SCHEDULER) || !self.reaches_scheduler(leader.id);
        if !is_working || self.needs_scheduler(running) && may_continue && is_scheduler_away {
            return None;
        }
        let new = SteadyPeriod { since: self.now, term: leader.term, last: leader.last.index };
        Some(running.progress.steady.filter(|steady| steady.term == leader.term).unwrap_or(new))
    }

    /// Whether every entry from before the steady period has had its effect.
    fn has_applied(&self, running: &Running<'_>, steady: SteadyPeriod) -> bool {
        let region = running.region_id();
        let replica: Option<&StoreFrame> = match running.progress.goal {
            AdminGoal::Snapshot(store) => self.projection.replica_on(region, store),
            _ => self.projection.leader_of(region),
        };
        replica.is_some_and(|replica| replica.applied >= steady.last)
    }

    /// Whether `store` is connected to a quorum of voters that can write.
    fn could_commit(&self, region: RegionId, store: StoreId) -> bool {
        let counts = |other| self.are_connected(store, other) && !self.is_disk_full(other);
        self.is_alive(store) && self.projection.missing_voters(region, &counts).is_none()
    }

    fn are_connected(&self, first: StoreId, second: StoreId) -> bool {
        let is_cut = self.network.is_cut(first, second) || self.network.is_cut(second, first);
        self.is_alive(first) && self.is_alive(second) && !is_cut
    }

    fn reaches_scheduler(&self, store: StoreId) -> bool {
        let scheduler = StoreId::SCHEDULER;
        !self.network.is_blocked(store, scheduler) && !self.network.is_blocked(scheduler, store)
    }
}

/// The result of `request`, if a fact that `store` reported decides it.
fn fact_outcome(request: &TrackedRequest, store: StoreId, fact: &Fact) -> Option<AdminState> {
    let progress =
        request.progress.as_ref().filter(|progress| progress.start.region.id == fact.region)?;
    let before = progress.start.region.epoch;
    let error = match (&progress.goal, &fact.body) {
        (AdminGoal::MergedInto(goal), FactBody::Merged { target }) if goal == target => {
            return Some(AdminState::Done);
        }
        (AdminGoal::Compacted, FactBody::Raft(RaftFact::Compacted { to })) => {
            return (to.index > progress.start.truncated).then_some(AdminState::Done);
        }
        (AdminGoal::Snapshot(goal), FactBody::Raft(RaftFact::SnapshotRestored { .. })) => {
            return (*goal == store).then_some(AdminState::Done);
        }
        (AdminGoal::Leader(goal), FactBody::Raft(RaftFact::TransferEnded { to, end }))
            if !request.is_for_scheduler() && progress.start.region.peer(*to)?.store == *goal =>
        {
            // The transferee may have been asked to campaign, and can still win.
            return Some(AdminState::Interrupted(match end {
                TransferEnd::Deposed => return None,
                TransferEnd::TimedOut => AdminError::TransferFailed(*goal),
                TransferEnd::Canceled => AdminError::Canceled,
                TransferEnd::Removed => AdminError::NotVoter,
            }));
        }
        (_, FactBody::Merged { .. }) => AdminError::RegionChanged,
        (AdminGoal::MergedInto(_), FactBody::RegionChanged { region, by, .. })
            if region.epoch > before =>
        {
            let is_retried = request.is_for_scheduler();
            match by {
                // The scheduler tries again after the rollback of a merge that preceded its own.
                RegionChange::RollbackMerge
                    if is_retried
                        && region.epoch.version.checked_sub(1) == Some(before.version) =>
                {
                    return None;
                }
                RegionChange::RollbackMerge => AdminError::MergeRolledBack,
                // `PrepareMerge` is a no-op at the new epoch.
                RegionChange::Split | RegionChange::Membership | RegionChange::CommitMerge
                    if !is_retried =>
                {
                    AdminError::RegionChanged
                }
                _ => return None,
            }
        }
        _ => return None,
    };
    Some(AdminState::Failed(error))
}

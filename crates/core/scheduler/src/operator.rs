//! An operator: a sequence of steps for one region, with its progress and deadlines.

use serde::Serialize;
use types::{
    admin::{AdminError, AdminState},
    event::EventId,
    id::{RegionId, WriteSeq},
    scheduler::{OperatorEnd, OperatorReason, OperatorStep, OperatorView, SchedulerOptions},
    store::{PeerMeta, RegionEpoch},
    time::StoreTime,
};

use crate::{
    region::RegionInfo,
    rows::SavedOperator,
    rules::{ChangeCheck, Rules},
    steps::PlanContext,
};

/// A sequence of steps that change one region (TinyKV: `operator.Operator`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Operator {
    region: RegionId,
    /// The region's epoch when the operator was created.
    epoch: RegionEpoch,
    reason: OperatorReason,
    steps: Vec<OperatorStep>,
    /// The in-flight steps of the operators that this one replaced. The region's leader may still
    /// execute them.
    replaced_steps: Vec<OperatorStep>,
    /// The followers that failed to take over from the leader that this operator removes.
    failed_successors: Vec<PeerMeta>,
    /// The number of completed steps.
    done: u32,
    created_at: StoreTime,
    /// The deadline for the whole operator.
    overall_deadline: StoreTime,
    /// The timeout for a leadership transfer or split step, in microseconds.
    leader_step_us: u64,
    /// The deadline for the current step.
    deadline: StoreTime,
    /// Whether the region was split and only the new region has sent a heartbeat so far. The
    /// operator's region is then missing from the map, but the operator must keep running.
    awaits_split_report: bool,
    /// The user request that gets a response when this operator ends.
    request: Option<EventId>,
    /// The write that will persist the operator, if it is not durable yet. No step is sent before
    /// then, because a restart would forget a replica that it has added.
    pub(crate) unsaved_until: Option<WriteSeq>,
}

/// The action to take for an operator after a region heartbeat.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NextAction {
    /// Send this step to the region's leader, even if the step has already been sent.
    Send(OperatorStep),
    /// End the operator with this outcome.
    End(OperatorEnd),
}

impl Operator {
    /// Creates an operator based on the region's current state.
    #[must_use]
    pub fn new(
        info: &RegionInfo,
        reason: OperatorReason,
        steps: Vec<OperatorStep>,
        options: &SchedulerOptions,
        now: StoreTime,
    ) -> Self {
        let is_transfer = |step: &OperatorStep| matches!(step, OperatorStep::TransferLeader { .. });
        let timeout_us = if steps.iter().all(is_transfer) {
            options.leader_operator_us
        } else {
            options.region_operator_us
        };
        let overall_deadline = now.saturating_plus(timeout_us);
        let mut operator = Self {
            region: info.id(),
            epoch: info.epoch(),
            reason,
            steps,
            replaced_steps: Vec::new(),
            failed_successors: Vec::new(),
            done: 0,
            created_at: now,
            overall_deadline,
            leader_step_us: options.leader_operator_us,
            deadline: overall_deadline,
            awaits_split_report: false,
            request: None,
            unsaved_until: None,
        };
        operator.reset_step_deadline(now);
        operator
    }

    /// Continues an operator after a restart. It keeps the epoch for which it was planned, so that
    /// it ends if the membership has changed in the meantime.
    pub(crate) fn resume(
        saved: SavedOperator,
        info: &RegionInfo,
        options: &SchedulerOptions,
        now: StoreTime,
    ) -> Self {
        let operator = Self::new(info, OperatorReason::Manual, saved.steps, options, now);
        Self { epoch: saved.epoch, ..operator }
    }

    /// What to persist, or `None` if a restart may drop the operator.
    pub(crate) fn to_saved(&self) -> Option<SavedOperator> {
        self.adds_requested_peer()
            .then(|| SavedOperator { epoch: self.epoch, steps: self.steps.clone() })
    }

    /// The result for the user who requested the operator. The leader may still execute a step that
    /// it has received.
    pub(crate) fn result(&self, end: OperatorEnd) -> AdminState {
        AdminState::Interrupted(match (end, self.remaining_steps().first(), self.target()) {
            (OperatorEnd::Finished, ..) => return AdminState::Done,
            (OperatorEnd::Unsafe, ..) => AdminError::UnsafeChange,
            (OperatorEnd::TimedOut, Some(OperatorStep::TransferLeader { to }), _) => {
                AdminError::TransferFailed(to.store)
            }
            (OperatorEnd::TooFewKeys, ..)
            | (OperatorEnd::TimedOut, Some(OperatorStep::Split { key: None }), _) => {
                AdminError::TooFewKeys
            }
            (OperatorEnd::Unreachable, _, Some(target)) => AdminError::PeerDown(target.store),
            (OperatorEnd::TimedOut | OperatorEnd::Unreachable, ..) => AdminError::TimedOut,
            (OperatorEnd::Canceled, ..) => AdminError::Replaced,
            (OperatorEnd::Superseded | OperatorEnd::RegionGone, ..) => AdminError::RegionChanged,
        })
    }

    #[must_use]
    pub(crate) fn with_request(self, request: Option<EventId>) -> Self {
        Self { request, ..self }
    }

    pub(crate) const fn take_request(&mut self) -> Option<EventId> {
        self.request.take()
    }

    /// Records the current step of the replaced operator `other`, which the leader may still
    /// execute.
    #[must_use]
    pub fn with_replaced_steps(mut self, other: Self) -> Self {
        let last = other.remaining_steps().first().cloned();
        self.replaced_steps = other.replaced_steps;
        self.replaced_steps.extend(last);
        self
    }

    /// Sets the deadline for the next step. Three kinds of step have a shorter timeout:
    ///
    /// - A leadership transfer blocks writes, and the leader may be unable to reach the target.
    /// - A region with fewer than two keys cannot be split, and its leader does not report that
    ///   while it has a backlog. With a long timeout, it would split long after the request.
    /// - A merge waits for every replica, and would keep the region from being repaired.
    fn reset_step_deadline(&mut self, now: StoreTime) {
        self.deadline = match self.remaining_steps().first() {
            Some(
                OperatorStep::TransferLeader { .. }
                | OperatorStep::Split { .. }
                | OperatorStep::Merge { .. },
            ) => self.overall_deadline.min(now.saturating_plus(self.leader_step_us)),
            _ => self.overall_deadline,
        };
    }

    /// The region that the operator changes.
    #[must_use]
    pub const fn region(&self) -> RegionId {
        self.region
    }

    /// Whether the region still has to report its smaller range after a split.
    #[must_use]
    pub const fn awaits_split_report(&self) -> bool {
        self.awaits_split_report
    }

    /// Sets whether the region still has to report its smaller range after a split.
    pub const fn set_awaits_split_report(&mut self, awaits_split_report: bool) {
        self.awaits_split_report = awaits_split_report;
    }

    /// Why the operator was created.
    #[must_use]
    pub const fn reason(&self) -> OperatorReason {
        self.reason
    }

    /// Whether the scheduler chose the steps by itself. A user who requests a merge does not choose
    /// the moves that it needs.
    #[must_use]
    pub fn is_automatic(&self) -> bool {
        self.reason != OperatorReason::Manual || self.merge_target().is_some()
    }

    /// All steps in execution order, including completed ones.
    #[must_use]
    pub fn steps(&self) -> &[OperatorStep] {
        &self.steps
    }

    /// The deadline for the current step, after which the operator times out.
    #[must_use]
    pub const fn deadline(&self) -> StoreTime {
        self.deadline
    }

    /// The steps that have not completed, starting with the current one.
    #[must_use]
    pub fn remaining_steps(&self) -> &[OperatorStep] {
        self.steps.get(self.done as usize..).unwrap_or_default()
    }

    /// The peer that the current step adds, promotes or makes the leader.
    #[must_use]
    pub fn target(&self) -> Option<PeerMeta> {
        match self.remaining_steps().first()? {
            OperatorStep::AddPeer { peer }
            | OperatorStep::AddLearner { peer }
            | OperatorStep::PromoteLearner { peer }
            | OperatorStep::TransferLeader { to: peer } => Some(*peer),
            OperatorStep::RemovePeer { .. }
            | OperatorStep::Split { .. }
            | OperatorStep::Merge { .. } => None,
        }
    }

    /// The leader that the operator is about to remove, if the current step transfers leadership
    /// for that purpose. Any other peer will then do as the new leader.
    fn outgoing_leader(&self) -> Option<PeerMeta> {
        match self.remaining_steps() {
            [OperatorStep::TransferLeader { .. }, OperatorStep::RemovePeer { peer }, ..] => {
                Some(*peer)
            }
            _ => None,
        }
    }

    /// Gives the current step another successor after its transfer has failed. Returns `false` if
    /// the step is not such a transfer, or no other follower is left to try.
    pub(crate) fn try_next_successor(&mut self, ctx: &PlanContext<'_>, info: &RegionInfo) -> bool {
        if self.outgoing_leader().is_none() || ctx.now >= self.overall_deadline {
            return false;
        }
        self.failed_successors.extend(self.target());
        let Some(to) = ctx.best_successor(info, &self.failed_successors) else {
            return false;
        };
        self.steps[self.done as usize] = OperatorStep::TransferLeader { to };
        self.reset_step_deadline(ctx.now);
        true
    }

    /// Lets a transfer time out now, unless the user chose its target. Called after an election:
    /// a target that did not win may be unable to, and each further attempt would block writes.
    pub(crate) fn expire_transfer(&mut self, now: StoreTime) {
        let is_transfer =
            matches!(self.remaining_steps().first(), Some(OperatorStep::TransferLeader { .. }));
        if is_transfer && (self.is_automatic() || self.outgoing_leader().is_some()) {
            self.deadline = now;
        }
    }

    /// Why the peers that the leader reports as down rule out the current step, if they do.
    pub(crate) fn blocked_by_down_peers(
        &self,
        info: &RegionInfo,
        options: &SchedulerOptions,
    ) -> Option<OperatorEnd> {
        let grace_us = match self.remaining_steps().first()? {
            OperatorStep::RemovePeer { peer } => {
                return info.needs_for_quorum(*peer).then_some(OperatorEnd::Unsafe);
            }
            OperatorStep::TransferLeader { .. } => 0,
            // A new peer is silent while it installs its snapshot, and starting over is expensive.
            _ => options.disconnected_us.min(options.leader_operator_us),
        };
        let down_us = info.down_us(self.target()?.id)?;
        (down_us >= grace_us && info.has_quorum()).then_some(OperatorEnd::Unreachable)
    }

    /// Whether the operator adds or moves a replica at the user's request.
    pub(crate) fn adds_requested_peer(&self) -> bool {
        !self.is_automatic() && self.added_peer().is_some()
    }

    /// The region that the operator merges its own region into, if any.
    #[must_use]
    pub fn merge_target(&self) -> Option<RegionId> {
        match self.steps.last()? {
            OperatorStep::Merge { target } => Some(*target),
            _ => None,
        }
    }

    /// Whether the region's `version` has changed since the operator was created.
    pub(crate) fn has_version_changed(&self, info: &RegionInfo) -> bool {
        info.epoch().version != self.epoch.version
    }

    /// The replica that the operator adds, as voter or learner.
    #[must_use]
    pub fn added_peer(&self) -> Option<PeerMeta> {
        // The move before a merge step is complete, so a failed merge must not undo it.
        if let [OperatorStep::Merge { .. }] = self.remaining_steps() {
            return None;
        }
        self.steps.iter().find_map(|step| match step {
            OperatorStep::AddPeer { peer } | OperatorStep::AddLearner { peer } => Some(*peer),
            _ => None,
        })
    }

    /// Advances past the steps that a new region heartbeat shows as complete, and returns the next
    /// action.
    pub fn next_action(&mut self, info: &RegionInfo, rules: &Rules, now: StoreTime) -> NextAction {
        self.promote_if_added_as_learner(info);
        while self.remaining_steps().first().is_some_and(|step| self.is_step_done(step, info)) {
            self.done += 1;
            self.reset_step_deadline(now);
        }
        let Some(step) = self.remaining_steps().first().cloned() else {
            return NextAction::End(OperatorEnd::Finished);
        };
        if now >= self.deadline {
            return NextAction::End(OperatorEnd::TimedOut);
        }
        let check = ChangeCheck {
            first_conf_ver: self.epoch.conf_ver,
            conf_ver: info.epoch().conf_ver,
            own_changes: self.count_own_changes(info),
        };
        let is_superseded = match &step {
            // A split does not depend on the membership, so it can wait for a joint change to end.
            OperatorStep::Split { key } => {
                key.as_ref().is_some_and(|key| !info.region.contains(key))
            }
            // `PrepareMerge` increments the version once, and a rollback increments it again.
            OperatorStep::Merge { .. } if info.epoch().version > self.epoch.version + 1 => true,
            _ => is_impossible(&step, info) || (rules.is_operator_superseded)(&check),
        };
        if is_superseded {
            return NextAction::End(OperatorEnd::Superseded);
        }
        NextAction::Send(step)
    }

    /// Replaces the current step with two if the leader has added its voter as a learner, which it
    /// does for an automatic step.
    fn promote_if_added_as_learner(&mut self, info: &RegionInfo) {
        if let Some(&OperatorStep::AddPeer { peer }) = self.remaining_steps().first()
            && info.is_learner(peer.id)
        {
            let current = self.done as usize;
            self.steps[current] = OperatorStep::AddLearner { peer };
            self.steps.insert(current + 1, OperatorStep::PromoteLearner { peer });
        }
    }

    fn is_step_done(&self, step: &OperatorStep, info: &RegionInfo) -> bool {
        let is_member = |id| info.region.peer(id).is_some();
        match step {
            OperatorStep::AddPeer { peer } | OperatorStep::PromoteLearner { peer } => {
                is_member(peer.id) && info.is_usable(peer.id) && !info.is_learner(peer.id)
            }
            OperatorStep::AddLearner { peer } => is_member(peer.id) && info.is_usable(peer.id),
            OperatorStep::RemovePeer { peer } => !is_member(peer.id),
            OperatorStep::TransferLeader { to } => match self.outgoing_leader() {
                Some(outgoing) => info.leader != Some(outgoing),
                None => info.leader == Some(*to),
            },
            OperatorStep::Split { key: Some(key) } => info.region.end == *key,
            OperatorStep::Split { key: None } => info.epoch().version > self.epoch.version,
            // The source disappears, so only the target's heartbeat can show the result.
            OperatorStep::Merge { .. } => false,
        }
    }

    /// Counts the membership changes made by this operator and by the operators that it replaced.
    /// If the region's `conf_ver` has increased by more than this count, the operator is canceled.
    fn count_own_changes(&self, info: &RegionInfo) -> u64 {
        let is_member = |id| info.region.peer(id).is_some();
        // `None` for the steps that leave the membership as it is.
        let is_applied = |step: &OperatorStep| match step {
            OperatorStep::AddPeer { peer } | OperatorStep::AddLearner { peer } => {
                Some(is_member(peer.id))
            }
            OperatorStep::PromoteLearner { peer } => {
                Some(is_member(peer.id) && !info.is_learner(peer.id))
            }
            OperatorStep::RemovePeer { peer } => Some(!is_member(peer.id)),
            OperatorStep::TransferLeader { .. }
            | OperatorStep::Split { .. }
            | OperatorStep::Merge { .. } => None,
        };
        let own = self.steps.iter().filter_map(is_applied).take_while(|is_applied| *is_applied);
        let replaced = self.replaced_steps.iter().filter(|step| is_applied(step) == Some(true));
        (own.count() + replaced.count()) as u64
    }

    /// Returns a summary of the operator. `end` is `None` while it is running.
    #[must_use]
    pub fn view(&self, end: Option<OperatorEnd>) -> OperatorView {
        OperatorView {
            region: self.region,
            reason: self.reason,
            steps: self.steps.clone(),
            current: self.done,
            made_at: self.created_at,
            ends_at: self.deadline,
            end,
        }
    }
}

/// Whether the region's members rule out `step`. Counting changes does not show this, because the
/// step of a replaced operator counts as this operator's own change.
fn is_impossible(step: &OperatorStep, info: &RegionInfo) -> bool {
    match *step {
        OperatorStep::AddPeer { peer } | OperatorStep::AddLearner { peer } => {
            info.region.peer_on(peer.store).is_some_and(|other| other != peer)
        }
        OperatorStep::PromoteLearner { peer } | OperatorStep::TransferLeader { to: peer } => {
            info.region.peer(peer.id).is_none()
        }
        OperatorStep::RemovePeer { peer } => info.voters().all(|voter| voter == peer),
        OperatorStep::Split { .. } | OperatorStep::Merge { .. } => false,
    }
}

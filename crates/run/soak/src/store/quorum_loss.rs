//! Tells a quorum that the scheduler has destroyed from one that the faults have destroyed.
//!
//! The scheduler is at fault if a region had a quorum when one of its automatic steps was proposed,
//! and the result has none because of stores that had long been unreachable by then. A store that
//! fails just before the step, or after it, is a fault that nothing could have anticipated.

use std::collections::{BTreeMap, BTreeSet};

use cluster::{HostEvent, Observed};
use types::{
    id::{RegionId, StoreId},
    raft::{ConfState, EntryBrief, EntryKind, LogPosition, RaftFact},
    scheduler::OperatorStep,
    store::Region,
    time::{US_PER_MS, VirtualTime},
    view::{FactBody, RegionChange},
};

use super::{Reason, SoakRun, reason::StuckCause};

/// How long a leader can take to notice a failure during the fault phase, in which it may be paused
/// and messages may be delayed.
const DETECTION_US_WITH_FAULTS: u64 = 6_000 * US_PER_MS;
/// How long that can take after the fault phase, in minimum election timeouts.
const DETECTION_ELECTION_TIMEOUTS: u64 = 3;

#[derive(Debug, Default)]
pub(super) struct SchedulerChanges {
    /// When each store that is down, or is left out of the healing, became unreachable.
    unreachable_since: BTreeMap<StoreId, VirtualTime>,
    /// The stores that stay unreachable even while they run.
    unhealed: BTreeSet<StoreId>,
    healed_at: Option<VirtualTime>,
    /// The last membership change that was appended to each region's log.
    last_entries: BTreeMap<RegionId, LogPosition>,
    /// Those changes that are automatic steps, until a store applies them.
    proposed: BTreeMap<RegionId, ProposedStep>,
}

/// An automatic step, and the situation in which the leader proposed it.
#[derive(Debug)]
struct ProposedStep {
    step: OperatorStep,
    conf_ver: u64,
    had_quorum: bool,
    /// The stores whose failure the leader had had time to notice.
    long_unreachable: BTreeSet<StoreId>,
}

impl SchedulerChanges {
    /// Records the end of the fault phase. The `unhealed` stores are unreachable from now on.
    pub(super) fn on_heal(&mut self, unhealed: &[StoreId], now: VirtualTime) {
        self.healed_at = Some(now);
        for store in unhealed {
            self.unhealed.insert(*store);
            self.unreachable_since.entry(*store).or_insert(now);
        }
    }

    fn long_unreachable(&self, now: VirtualTime, election_timeout_us: u64) -> BTreeSet<StoreId> {
        let is_noticed = |since: VirtualTime| {
            let without_faults_us = self.healed_at.map_or(0, |at| now.since(at.max(since)));
            now.since(since) >= DETECTION_US_WITH_FAULTS
                || without_faults_us >= DETECTION_ELECTION_TIMEOUTS * election_timeout_us
        };
        self.unreachable_since
            .iter()
            .filter(|(_, since)| is_noticed(**since))
            .map(|(store, _)| *store)
            .collect()
    }
}

/// Whether the voters have a majority without the stores for which `is_unreachable` holds.
fn has_quorum(
    region: &Region,
    members: &ConfState,
    is_unreachable: impl Fn(StoreId) -> bool,
) -> bool {
    let reachable =
        region.peers.iter().filter(|peer| members.is_voter(peer.id) && !is_unreachable(peer.store));
    2 * reachable.count() > members.voters.len()
}

/// Whether `members` is the result of `step`.
fn is_result_of(step: &OperatorStep, members: &ConfState) -> bool {
    match step {
        OperatorStep::AddPeer { peer } | OperatorStep::PromoteLearner { peer } => {
            members.is_voter(peer.id)
        }
        OperatorStep::RemovePeer { peer } => !members.contains(peer.id),
        _ => false,
    }
}

impl SoakRun {
    /// Fails if an automatic step among the `observed` events has cost a region its quorum.
    pub(super) fn check_scheduler_keeps_quorums(
        &mut self,
        observed: &[Observed],
    ) -> Result<(), Reason> {
        let SchedulerChanges { unreachable_since, unhealed, .. } = &mut self.scheduler_changes;
        unreachable_since
            .retain(|store, _| unhealed.contains(store) || self.sim.server(*store).is_none());
        for Observed { store, at, host_event, .. } in observed {
            match host_event {
                HostEvent::Down => {
                    self.scheduler_changes.unreachable_since.entry(*store).or_insert(*at);
                }
                HostEvent::Fact(fact) => match &fact.body {
                    FactBody::Raft(RaftFact::Appended { entries, .. }) => {
                        self.on_entries_appended(*store, fact.region, entries);
                    }
                    FactBody::RegionChanged { region, members, by: RegionChange::Membership } => {
                        self.check_applied_change(region, members)?;
                    }
                    _ => {}
                },
                _ => {}
            }
        }
        Ok(())
    }

    fn on_entries_appended(&mut self, store: StoreId, region: RegionId, entries: &[EntryBrief]) {
        let Some(entry) = entries.iter().rfind(|entry| entry.kind == EntryKind::ConfChange) else {
            return;
        };
        let position = LogPosition { index: entry.index, term: entry.term };
        let last = self.scheduler_changes.last_entries.entry(region).or_default();
        if (position.term, position.index) <= (last.term, last.index) {
            return;
        }
        *last = position;
        // The leader is the first store to append an entry.
        match self.automatic_step(store, region) {
            Some(step) => self.scheduler_changes.proposed.insert(region, step),
            None => self.scheduler_changes.proposed.remove(&region),
        };
    }

    /// The step that the scheduler is running on its own initiative in `id`, as seen by `leader`.
    fn automatic_step(&self, leader: StoreId, id: RegionId) -> Option<ProposedStep> {
        let scheduler = self.scheduler()?;
        let operator = scheduler.operators().get(id).filter(|operator| operator.is_automatic())?;
        let (region, raft) = self.peers_on_store(leader).find(|(region, _)| region.id == id)?;
        let changes = &self.scheduler_changes;
        let is_unreachable = |store| changes.unreachable_since.contains_key(&store);
        Some(ProposedStep {
            step: operator.remaining_steps().first()?.clone(),
            conf_ver: region.epoch.conf_ver,
            had_quorum: has_quorum(region, raft.conf_state(), is_unreachable),
            long_unreachable: changes.long_unreachable(self.now(), self.election_timeout_us()),
        })
    }

    fn check_applied_change(&mut self, region: &Region, members: &ConfState) -> Result<(), Reason> {
        let Some(proposed) = self.scheduler_changes.proposed.get(&region.id) else {
            return Ok(());
        };
        let is_that_step = region.epoch.conf_ver == proposed.conf_ver + 1
            && !members.is_joint()
            && is_result_of(&proposed.step, members);
        let is_unreachable = |store| proposed.long_unreachable.contains(&store);
        if !is_that_step || !proposed.had_quorum || has_quorum(region, members, is_unreachable) {
            return Ok(());
        }
        let ProposedStep { step, long_unreachable, .. } = proposed;
        Err(Reason::Stuck {
            region: Some(region.id),
            cause: StuckCause::QuorumDestroyed,
            what: format!(
                "the scheduler's {step:?} cost the quorum, with {long_unreachable:?} down"
            ),
        })
    }
}

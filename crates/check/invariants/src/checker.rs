//! The top-level checker, which dispatches observations to the group and region checks.

use types::id::{RegionId, StoreId};
use types::raft::{ConfState, LogIndex};
use types::view::{FactBody, RegionChange};
use types::{event::EventId, sorted::SortedMap};

use crate::checks::follower_reads::FollowerReads;
use crate::counts::Counts;
use crate::group::Group;
use crate::observation::{Moment, Observation};
use crate::regions::views::ReportedPeer;
use crate::regions::{Regions, views};
use crate::violation::{FailedCheck, Violation};

/// Arguments to [`Checker::check_converged`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConvergenceInput<'a> {
    pub region: RegionId,
    /// Stores that are running and can reach each other, including those that host learners.
    pub stores: &'a [StoreId],
    /// The index of a write that was proposed after the faults ended.
    pub written: LogIndex,
}

/// Checks the invariants of any number of running Raft groups.
///
/// The cost of an observation is proportional to its entry count and the number of voters. Only a
/// peer start takes time proportional to the log length. Entries are discarded once every peer has
/// compacted them, both in memory and on disk, or has fallen far behind.
///
/// Only the first [`Violation`] is meaningful, since later ones may be caused by it.
#[derive(Debug, Clone, Default)]
pub struct Checker {
    groups: SortedMap<RegionId, Group>,
    /// For each running store, the event in which its process started. A peer that starts in a
    /// later event was created while the store was running.
    booted: SortedMap<StoreId, EventId>,
    /// The most recent peer removal. If a peer starts at the same place and in the same event, it
    /// replaces the removed peer and is not on disk yet.
    removed: Option<PeerEvent>,
    regions: Regions,
    follower_reads: FollowerReads,
    /// Whether the checker has observed the run since it began.
    has_full_history: bool,
}

/// Where and when a peer started or was removed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct PeerEvent {
    region: RegionId,
    store: StoreId,
    event: EventId,
}

impl Checker {
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Declares that the run is observed from the beginning, when a single region covered all keys.
    /// This enables the key coverage check (M1), which requires every region to be reported.
    pub fn assume_full_history(&mut self) {
        self.regions.assume_full_history();
        self.has_full_history = true;
    }

    /// Sets the initial membership of a group. Call this before reporting any observation for the
    /// group. Otherwise the first reported membership is accepted unchecked.
    pub fn bootstrap(&mut self, region: RegionId, membership: &ConfState) {
        self.groups.entry(region).or_default().bootstrap(membership);
    }

    /// Checks and records one observation.
    ///
    /// # Errors
    ///
    /// Returns a [`Violation`] if the observation violates an invariant.
    pub fn observe(
        &mut self,
        moment: Moment,
        store: StoreId,
        observation: Observation<'_>,
    ) -> Result<(), Box<Violation>> {
        let region = match observation {
            // No invariant needs these facts, and some are very frequent.
            Observation::Fact(fact)
                if matches!(
                    fact.body,
                    FactBody::TimerReset { .. }
                        | FactBody::RepairChecked { .. }
                        | FactBody::Recorded(_)
                        | FactBody::Dropped(_)
                ) =>
            {
                return Ok(());
            }
            Observation::Fact(fact) => fact.region,
            Observation::Disk(change) => change.region,
            Observation::Sent(message) => message.region,
            Observation::Progress(report) => report.region,
            Observation::Down => return self.on_down(moment, store),
            Observation::Data(_)
            | Observation::Request(_)
            | Observation::Reply(_)
            | Observation::RouteReply(_) => {
                self.check_follower_read(moment, store, observation)?;
                return self.observe_for_region_checks(moment, store, observation);
            }
        };
        self.bootstrap_after_split(observation);
        let group = self.groups.entry(region).or_default();
        self.regions
            .observe(moment.event, store, observation)
            .and_then(|()| group.observe(moment, store, observation))
            .map_err(|failure| build_violation(region, group, moment, store, failure))?;
        let Observation::Fact(fact) = observation else {
            return Ok(());
        };
        let here = Some(PeerEvent { region, store, event: moment.event });
        match fact.body {
            FactBody::Started { .. } => {
                // Only `Started` marks the start of a process. Disk writes can also complete while
                // a store is down.
                let booted = *self.booted.entry(store).or_insert(moment.event);
                if moment.event != booted || self.removed == here {
                    group.mark_creation_pending(store);
                }
            }
            FactBody::PeerRemoved { .. } => self.removed = here,
            _ => {}
        }
        Ok(())
    }

    /// A new region inherits its membership from the split. This is reliable only if the checker
    /// has observed the whole run. Otherwise, other stores may have applied the split and later
    /// membership changes before the checker started.
    fn bootstrap_after_split(&mut self, observation: Observation<'_>) {
        if let Observation::Fact(fact) = observation
            && let FactBody::RegionChanged { members, by: RegionChange::Split, .. } = &fact.body
            && self.has_full_history
            && !self.groups.contains_key(&fact.region)
        {
            self.bootstrap(fact.region, members);
        }
    }

    /// Discards the recorded state of a store whose disk changed without being reported to the
    /// checker. The caller must report the store's `Started` fact immediately afterward.
    pub fn discard_store(&mut self, store: StoreId) {
        self.regions.discard_store(store);
        self.booted.remove(&store);
        for group in self.groups.values_mut() {
            group.discard_store(store);
        }
    }

    /// Checks that every peer is a member of its region (M12) and that the latest regions cover all
    /// keys (M1). Call this after all faults have ended and the cluster has had time to recover
    /// with a reachable scheduler.
    ///
    /// # Errors
    ///
    /// Returns a [`Violation`] if M12 or M1 does not hold.
    pub fn check_regions_converged(
        &self,
        moment: Moment,
        peers: &[ReportedPeer],
    ) -> Result<(), Box<Violation>> {
        if let Some((peer, failure)) = views::find_leftover_peer(peers) {
            return Err(self.build_region_violation(moment, peer.store, peer.region, failure));
        }
        let mut newest: SortedMap<RegionId, &ReportedPeer> = SortedMap::new();
        for reported in peers {
            let version = |reported: &ReportedPeer| reported.shape.epoch.version;
            let known = newest.entry(reported.region).or_insert(reported);
            if version(known) < version(reported) {
                *known = reported;
            }
        }
        match views::find_gap_or_overlap(newest.values().map(|reported| &reported.shape)) {
            None => Ok(()),
            Some(failure) => {
                Err(self.build_region_violation(moment, StoreId::ZERO, RegionId::ZERO, failure))
            }
        }
    }

    /// Builds a violation for a failed multi-region check. It includes the trace of `region`, if
    /// the checker knows that region.
    fn build_region_violation(
        &self,
        moment: Moment,
        store: StoreId,
        region: RegionId,
        failure: FailedCheck,
    ) -> Box<Violation> {
        let empty = Group::default();
        let group = self.groups.get(&region).unwrap_or(&empty);
        build_violation(region, group, moment, store, failure)
    }

    fn check_follower_read(
        &mut self,
        moment: Moment,
        store: StoreId,
        observation: Observation<'_>,
    ) -> Result<(), Box<Violation>> {
        match observation {
            Observation::Request(request) => {
                if let Some(commit) = self.groups.get(&request.region).map(Group::commit_index) {
                    self.follower_reads.on_request(store, request, commit);
                }
            }
            Observation::Reply(reply) => {
                if let Some(read) = self.follower_reads.take_served(reply)
                    && let Some(group) = self.groups.get(&read.region)
                    && let Some(replica) = group.replica(store)
                {
                    read.check_applied(replica).map_err(|failure| {
                        build_violation(read.region, group, moment, store, failure)
                    })?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn observe_for_region_checks(
        &mut self,
        moment: Moment,
        store: StoreId,
        observation: Observation<'_>,
    ) -> Result<(), Box<Violation>> {
        self.regions
            .observe(moment.event, store, observation)
            .map_err(|failure| self.build_region_violation(moment, store, RegionId::ZERO, failure))
    }

    /// Checks that a group has recovered (R17) and left its joint configuration (R13). Call this
    /// after all faults have ended and the group has had time to recover.
    ///
    /// # Errors
    ///
    /// Returns a [`Violation`] describing the first unmet condition.
    pub fn check_converged(
        &self,
        moment: Moment,
        input: &ConvergenceInput<'_>,
    ) -> Result<(), Box<Violation>> {
        let store = input.stores.first().copied().unwrap_or_default();
        let Some(group) = self.groups.get(&input.region) else {
            return Ok(());
        };
        group
            .check_converged(input.stores, input.written)
            .map_err(|failure| build_violation(input.region, group, moment, store, failure))
    }

    /// Returns the counters summed over all groups.
    #[must_use]
    pub fn counts(&self) -> Counts {
        let mut counts = Counts::default();
        for group in self.groups.values() {
            counts.add(&group.counts());
        }
        counts
    }

    #[cfg(test)]
    pub(crate) fn only_group(&self) -> &Group {
        self.groups.values().next().expect("no group was observed")
    }

    #[cfg(test)]
    pub(crate) fn only_group_mut(&mut self) -> &mut Group {
        self.groups.values_mut().next().expect("no group was observed")
    }

    fn on_down(&mut self, moment: Moment, store: StoreId) -> Result<(), Box<Violation>> {
        self.observe_for_region_checks(moment, store, Observation::Down)?;
        self.follower_reads.on_down(store);
        self.booted.remove(&store);
        for (region, group) in self.groups.iter_mut() {
            group
                .observe(moment, store, Observation::Down)
                .map_err(|failure| build_violation(*region, group, moment, store, failure))?;
        }
        Ok(())
    }
}

fn build_violation(
    region: RegionId,
    group: &Group,
    moment: Moment,
    store: StoreId,
    failure: FailedCheck,
) -> Box<Violation> {
    Box::new(Violation {
        invariant: failure.invariant,
        store,
        region,
        term: failure.term,
        index: failure.index,
        moment,
        message: failure.message,
        trace: group.trace().steps(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{REGION, TestCluster, entry_brief, index, log_position, peer};
    use crate::trace::TraceEvent;
    use crate::violation::Invariant;
    use types::raft::{EntryKind, RaftFact, Role, RoleReason, Term, TransferEnd};
    use types::view::{Fact, FactBody};

    #[test]
    fn groups_are_checked_independently() {
        let mut cluster = TestCluster::settled();
        let leads = |region| Fact {
            cause: EventId::default(),
            waited_for: None,
            region,
            body: FactBody::Raft(RaftFact::RoleChanged {
                role: Role::Leader,
                leader: Some(peer(2)),
                term: Term::new(1),
                reason: RoleReason::Won,
            }),
        };
        let elsewhere = leads(RegionId::new(2));
        cluster
            .observe(2, Observation::Fact(&elsewhere))
            .expect("a group that never started is ignored");
        let here = leads(REGION);
        let violation = cluster
            .observe(2, Observation::Fact(&here))
            .expect_err("peer 1 already leads this term");
        assert_eq!((violation.region, violation.store), (REGION, StoreId::new(2)));
    }

    #[test]
    fn violation_includes_trace_and_time() {
        let mut cluster = TestCluster::settled();
        let invalid = RaftFact::ConflictsDeleted { from: index(2) };
        let violation = cluster.report_raft_fact(2, invalid).expect_err("the entry is committed");
        assert_eq!(violation.moment, cluster.moment());
        let last = violation.trace.last().expect("the trace should not be empty");
        assert_eq!(
            (last.store, last.seen),
            (StoreId::new(2), TraceEvent::ConflictsDeleted(index(2)))
        );
        let led = TraceEvent::Appended(log_position(3, 1));
        assert_eq!(violation.trace.iter().filter(|step| step.seen == led).count(), 3);
        assert_eq!(violation.to_string().lines().count(), 1);
    }

    fn report_transfer_start_or_end(cluster: &mut TestCluster, end: Option<TransferEnd>) {
        let to = peer(2);
        let started =
            RaftFact::TransferStarted { to, reason: types::raft::TransferReason::Requested };
        let fact = end.map_or(started, |end| RaftFact::TransferEnded { to, end });
        cluster.report_raft_fact(1, fact).expect("a transfer should pass");
    }

    #[test]
    fn transfers_are_counted_by_outcome() {
        let mut cluster = TestCluster::settled();
        report_transfer_start_or_end(&mut cluster, None);
        report_transfer_start_or_end(&mut cluster, Some(TransferEnd::TimedOut));
        report_transfer_start_or_end(&mut cluster, None);
        report_transfer_start_or_end(&mut cluster, Some(TransferEnd::Canceled));
        report_transfer_start_or_end(&mut cluster, None);
        report_transfer_start_or_end(&mut cluster, Some(TransferEnd::Deposed));
        assert_eq!(
            cluster.checker.counts().transfers_completed,
            0,
            "the transferee has not won yet"
        );
        cluster.elect(2, 2, &[1, 3]);
        let counts = cluster.checker.counts();
        assert_eq!((counts.transfers_aborted, counts.transfers_cancelled), (1, 1));
        assert_eq!(counts.transfers_completed, 1);
    }

    #[test]
    fn transfer_is_not_completed_if_other_peer_is_elected() {
        let mut cluster = TestCluster::settled();
        report_transfer_start_or_end(&mut cluster, None);
        report_transfer_start_or_end(&mut cluster, Some(TransferEnd::Deposed));
        cluster.elect(3, 2, &[1, 2]);
        assert_eq!(cluster.checker.counts().transfers_completed, 0);
    }

    #[test]
    fn long_correct_run_has_no_violations() {
        let mut cluster = TestCluster::settled();
        let (mut leader, mut term) = (1, 1);
        for round in 0..2_000_u64 {
            let others: Vec<u64> = (1..=3).filter(|id| *id != leader).collect();
            cluster.write_entry(leader, &others, EntryKind::Normal);
            if round % 10 == 9 {
                cluster.append(leader, EntryKind::Normal);
                cluster.persist(leader);
                let next = others[(round / 10 % 2) as usize];
                let voter = 6 - leader - next;
                term += 1;
                cluster.elect(next, term, &[voter]);
                cluster.append(next, EntryKind::NoOp);
                cluster.persist(next);
                cluster.restart(leader);
                cluster.follow_leader(leader, next, term);
                leader = next;
            }
            if round % 50 == 48 {
                (1..=3).for_each(|id| cluster.compact(id));
            }
        }
        let counts = cluster.checker.counts();
        assert!(counts.observations > 30_000 && counts.truncations > 150, "{counts:?}");
        assert_eq!((counts.leader_changes, counts.compactions), (200, 120));
        let input = ConvergenceInput {
            region: REGION,
            stores: &[1, 2, 3].map(StoreId::new),
            written: index(2_000),
        };
        let stuck = cluster
            .checker
            .check_converged(cluster.moment(), &input)
            .expect_err("the log has an uncommitted tail");
        assert_eq!(stuck.invariant, Invariant::Liveness);
        let others: Vec<u64> = (1..=3).filter(|id| *id != leader).collect();
        cluster.write_entry(leader, &others, EntryKind::Normal);
        cluster
            .checker
            .check_converged(cluster.moment(), &input)
            .expect("group should have converged");
        let invalid = entry_brief(1, 1, EntryKind::Normal);
        cluster
            .report_append(leader, &[invalid], 0)
            .expect_err("a leader must not overwrite its log");
    }

    #[test]
    fn unpersisted_replacement_peer_may_lose_state_in_crash() {
        let mut checker = Checker::new();
        let store = StoreId::new(7);
        let mut observe = |seq, observation: Observation<'_>| {
            let event = EventId { segment: 1, seq };
            let at = types::time::VirtualTime::new(seq);
            let result = checker.observe(Moment { at, event }, store, observation);
            result.expect("unexpected violation");
        };
        let fact =
            |body| Fact { cause: EventId::default(), waited_for: None, region: REGION, body };
        let started = |id, term| {
            fact(FactBody::Started {
                incarnation: types::id::Incarnation::new(1),
                peer: peer(id),
                region: Box::new(types::store::Region {
                    id: REGION,
                    start: bytes::Bytes::new(),
                    end: bytes::Bytes::new(),
                    epoch: types::store::RegionEpoch::default(),
                    peers: Vec::new(),
                }),
                hard_state: types::raft::HardState {
                    term: Term::new(term),
                    ..types::raft::HardState::default()
                },
                truncated: types::raft::LogPosition::default(),
                entries: Vec::new(),
                applied: index(0),
            })
        };
        observe(1, Observation::Fact(&started(3, 0)));
        observe(1, Observation::Fact(&fact(FactBody::PeerRemoved { peer: peer(3) })));
        observe(1, Observation::Fact(&started(4, 9)));
        observe(2, Observation::Down);
        observe(3, Observation::Fact(&started(4, 0)));
    }
}

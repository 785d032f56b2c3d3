//! The checker for all groups.

use types::event::EventId;
use types::id::{RegionId, StoreId};
use types::raft::{ConfState, LogIndex};
use types::sorted::SortedMap;
use types::view::{FactBody, RegionChange};

use crate::counts::Counts;
use crate::group::Group;
use crate::observation::{Moment, Observation};
use crate::regions::views::PeerSeen;
use crate::regions::{Regions, views};
use crate::violation::{FailedCheck, Violation};

/// The input of [`Checker::converged`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConvergenceInput<'a> {
    pub region: RegionId,
    /// The stores that run and can reach each other, including those with learners.
    pub stores: &'a [StoreId],
    /// The index of a write that was proposed after the faults ended.
    pub written: LogIndex,
}

/// Checks any number of groups while they run.
///
/// An observation costs time in proportion to its entries and to the number of voters, but not to
/// the length of the log. Only a start costs time for the whole log. The checker forgets entries
/// that all logs and disks have compacted.
///
/// Only the first [`Violation`] counts. Later ones may be its consequences.
#[derive(Debug, Clone, Default)]
pub struct Checker {
    groups: SortedMap<RegionId, Group>,
    /// For each running store, the event in which it started. A peer that starts in a later event
    /// was created while the store ran.
    booted: SortedMap<StoreId, EventId>,
    /// The last removed peer. If another peer of the same region starts on the same store in the
    /// same event, it has replaced the removed one, and its disk write is not done yet.
    removed: Option<(RegionId, StoreId, EventId)>,
    regions: Regions,
    /// Whether the checker has observed the run since it began.
    has_full_history: bool,
}

impl Checker {
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Tells the checker that it sees the run from the beginning, when one region had all keys.
    /// Only then does it check that the regions cover all keys (M1). Otherwise some regions may
    /// never have been reported.
    pub fn begin(&mut self) {
        self.regions.begin();
        self.has_full_history = true;
    }

    /// Sets the first members of a group. Call this before anything else about the group. Otherwise
    /// the first reported membership is accepted.
    pub fn bootstrap(&mut self, region: RegionId, membership: &ConfState) {
        self.groups.entry(region).or_default().bootstrap(membership);
    }

    /// Checks one observation and records it.
    ///
    /// # Errors
    ///
    /// The [`Violation`], if the observation breaks an invariant.
    pub fn observe(
        &mut self,
        moment: Moment,
        store: StoreId,
        observation: Observation<'_>,
    ) -> Result<(), Box<Violation>> {
        let region = match observation {
            // Timer resets are very frequent, and no invariant needs them.
            Observation::Fact(fact) if matches!(fact.body, FactBody::TimerReset { .. }) => {
                return Ok(());
            }
            Observation::Fact(fact) => fact.region,
            Observation::Disk(change) => change.region,
            Observation::Sent(message) => message.region,
            Observation::Progress(told) => told.region,
            Observation::Down => return self.down(moment, store),
            Observation::Data(_)
            | Observation::Asked(_)
            | Observation::Answered(_)
            | Observation::Routed(_) => return self.observe_store(moment, store, observation),
        };
        if let Observation::Fact(fact) = observation
            && let FactBody::RegionChanged {
                members,
                by: RegionChange::Split,
                ..
            } = &fact.body
            && self.has_full_history
            && !self.groups.contains_key(&region)
        {
            // A region from a split starts with the members that the split gave it. Without the
            // full history, other stores may have applied the split and later changes unobserved.
            self.bootstrap(region, members);
        }
        let group = self.groups.entry(region).or_default();
        let judgement = self.regions.observe(moment.event, store, observation);
        judgement.map_err(|failure| violation(region, group, moment, store, failure))?;
        let judgement = group.observe(moment, store, observation);
        judgement.map_err(|failure| violation(region, group, moment, store, failure))?;
        let Observation::Fact(fact) = observation else {
            return Ok(());
        };
        let here = Some((region, store, moment.event));
        match fact.body {
            FactBody::Started { .. } => {
                // Only `Started` marks the start of a process. Disk writes can also complete while
                // a store is down.
                let booted = *self.booted.entry(store).or_insert(moment.event);
                if moment.event != booted || self.removed == here {
                    group.await_creation(store);
                }
            }
            FactBody::PeerRemoved { .. } => self.removed = here,
            _ => {}
        }
        Ok(())
    }

    /// Forgets a store, because its disk has changed in a way that was not reported. The store's
    /// next `Started` must follow at once.
    pub fn forget_store(&mut self, store: StoreId) {
        self.regions.forget_store(store);
        self.booted.remove(&store);
        for group in self.groups.values_mut() {
            group.forget_store(store);
        }
    }

    /// Checks that every peer belongs to its region (M12), and that the newest regions cover all
    /// keys (M1). Call it when all faults have ended and the cluster had time to recover, with a
    /// reachable scheduler.
    ///
    /// # Errors
    ///
    /// The [`Violation`] of M12 or M1.
    pub fn regions_converged(
        &self,
        moment: Moment,
        peers: &[PeerSeen],
    ) -> Result<(), Box<Violation>> {
        if let Some((peer, failure)) = views::find_removed_peer(peers) {
            return Err(self.without_group(moment, (peer.store, peer.region), failure));
        }
        let mut newest: SortedMap<RegionId, &PeerSeen> = SortedMap::new();
        for seen in peers {
            let version = |seen: &PeerSeen| seen.shape.epoch.version;
            let known = newest.entry(seen.region).or_insert(seen);
            if version(known) < version(seen) {
                *known = seen;
            }
        }
        match views::find_gap(newest.values().map(|seen| &seen.shape)) {
            None => Ok(()),
            Some(failure) => {
                Err(self.without_group(moment, (StoreId::ZERO, RegionId::ZERO), failure))
            }
        }
    }

    /// A violation that does not belong to a single group.
    fn without_group(
        &self,
        moment: Moment,
        (store, region): (StoreId, RegionId),
        failure: FailedCheck,
    ) -> Box<Violation> {
        let nothing = Group::default();
        let group = self.groups.get(&region).unwrap_or(&nothing);
        violation(region, group, moment, store, failure)
    }

    fn observe_store(
        &mut self,
        moment: Moment,
        store: StoreId,
        observation: Observation<'_>,
    ) -> Result<(), Box<Violation>> {
        let judgement = self.regions.observe(moment.event, store, observation);
        judgement.map_err(|failure| self.without_group(moment, (store, RegionId::ZERO), failure))
    }

    /// Checks that a group has recovered (R17) and has left its joint configuration (R13). Call it
    /// when all faults have ended and the group had time to recover.
    ///
    /// # Errors
    ///
    /// A [`Violation`] that says what is missing.
    pub fn converged(
        &self,
        moment: Moment,
        input: &ConvergenceInput<'_>,
    ) -> Result<(), Box<Violation>> {
        let Some(group) = self.groups.get(&input.region) else {
            return Ok(());
        };
        let store = input.stores.first().copied().unwrap_or_default();
        let judgement = group.converged(input.stores, input.written);
        judgement.map_err(|failure| violation(input.region, group, moment, store, failure))
    }

    /// The sum over all groups.
    #[must_use]
    pub fn counts(&self) -> Counts {
        let mut counts = Counts::default();
        for group in self.groups.values() {
            counts.add(&group.counts());
        }
        counts
    }

    fn down(&mut self, moment: Moment, store: StoreId) -> Result<(), Box<Violation>> {
        self.observe_store(moment, store, Observation::Down)?;
        self.booted.remove(&store);
        for (region, group) in self.groups.iter_mut() {
            let judgement = group.observe(moment, store, Observation::Down);
            judgement.map_err(|failure| violation(*region, group, moment, store, failure))?;
        }
        Ok(())
    }
}

fn violation(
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
    use crate::test_cluster::{REGION, TestCluster, at, brief, index, peer};
    use crate::trace::Seen;
    use crate::violation::Invariant;
    use types::raft::{EntryKind, RaftFact, Role, RoleReason, Term, TransferEnd};
    use types::view::{Fact, FactBody};

    #[test]
    fn groups_are_judged_apart() {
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
            .expect("a group that never started");
        let here = leads(REGION);
        let violation = cluster
            .observe(2, Observation::Fact(&here))
            .expect_err("1 leads it");
        assert_eq!(
            (violation.region, violation.store),
            (REGION, StoreId::new(2))
        );
    }

    #[test]
    fn a_violation_carries_the_steps_that_led_there_and_the_moment() {
        let mut cluster = TestCluster::settled();
        let planted = RaftFact::ConflictsDeleted { from: index(2) };
        let violation = cluster.raft(2, planted).expect_err("it is committed");
        assert_eq!(violation.moment, cluster.moment());
        let last = violation.trace.last().expect("there are steps");
        assert_eq!(
            (last.store, last.seen),
            (StoreId::new(2), Seen::ConflictsDeleted(index(2)))
        );
        let led = Seen::Appended(at(3, 1));
        assert_eq!(
            violation
                .trace
                .iter()
                .filter(|step| step.seen == led)
                .count(),
            3
        );
        assert_eq!(violation.to_string().lines().count(), 1);
    }

    fn transfer(cluster: &mut TestCluster, end: Option<TransferEnd>) {
        let to = peer(2);
        let fact = end.map_or(RaftFact::TransferStarted { to }, |end| {
            RaftFact::TransferEnded { to, end }
        });
        cluster.raft(1, fact).expect("transfers break nothing");
    }

    #[test]
    fn a_transfer_is_counted_by_how_it_ends() {
        let mut cluster = TestCluster::settled();
        transfer(&mut cluster, None);
        transfer(&mut cluster, Some(TransferEnd::TimedOut));
        transfer(&mut cluster, None);
        transfer(&mut cluster, Some(TransferEnd::Cancelled));
        transfer(&mut cluster, None);
        transfer(&mut cluster, Some(TransferEnd::Deposed));
        assert_eq!(
            cluster.checker.counts().transfers_completed,
            0,
            "it has not won yet"
        );
        cluster.elect(2, 2, &[1, 3]);
        let counts = cluster.checker.counts();
        assert_eq!(
            (counts.transfers_aborted, counts.transfers_cancelled),
            (1, 1)
        );
        assert_eq!(counts.transfers_completed, 1);
    }

    #[test]
    fn a_leader_deposed_by_another_than_the_transferee_completes_no_transfer() {
        let mut cluster = TestCluster::settled();
        transfer(&mut cluster, None);
        transfer(&mut cluster, Some(TransferEnd::Deposed));
        cluster.elect(3, 2, &[1, 2]);
        assert_eq!(cluster.checker.counts().transfers_completed, 0);
    }

    #[test]
    fn a_long_honest_run_is_never_objected_to() {
        let mut cluster = TestCluster::settled();
        let (mut leader, mut term) = (1, 1);
        for round in 0..2_000_u64 {
            let others: Vec<u64> = (1..=3).filter(|id| *id != leader).collect();
            cluster.write(leader, &others, EntryKind::Normal);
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
        assert!(
            counts.observations > 30_000 && counts.truncations > 150,
            "{counts:?}"
        );
        assert_eq!((counts.leader_changes, counts.compactions), (200, 120));
        let input = ConvergenceInput {
            region: REGION,
            stores: &[1, 2, 3].map(StoreId::new),
            written: index(2_000),
        };
        let stuck = cluster
            .checker
            .converged(cluster.moment(), &input)
            .expect_err("a tail is left");
        assert_eq!(stuck.invariant, Invariant::Liveness);
        let others: Vec<u64> = (1..=3).filter(|id| *id != leader).collect();
        cluster.write(leader, &others, EntryKind::Normal);
        cluster
            .checker
            .converged(cluster.moment(), &input)
            .expect("all is written");
        let planted = brief(1, 1, EntryKind::Normal);
        cluster
            .appended(leader, &[planted], 0)
            .expect_err("a leader overwrites nothing");
    }

    #[test]
    fn a_peer_that_replaced_another_in_one_event_may_be_lost_before_its_write() {
        let mut checker = Checker::new();
        let store = StoreId::new(7);
        let mut observe = |seq, observation: Observation<'_>| {
            let event = EventId { segment: 1, seq };
            let at = types::time::VirtualTime::new(seq);
            let judged = checker.observe(Moment { at, event }, store, observation);
            judged.expect("nothing is wrong");
        };
        let fact = |body| Fact {
            cause: EventId::default(),
            waited_for: None,
            region: REGION,
            body,
        };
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
        observe(
            1,
            Observation::Fact(&fact(FactBody::PeerRemoved { peer: peer(3) })),
        );
        observe(1, Observation::Fact(&started(4, 9)));
        observe(2, Observation::Down);
        observe(3, Observation::Fact(&started(4, 0)));
    }
}

//! Metrics that the invariant checker does not track: time with a leader, split votes, and region
//! changes.

use std::collections::{BTreeMap, BTreeSet};

use types::{
    id::{RegionId, StoreId},
    raft::{MessageKind, RaftFact, Role, Term},
    store::Region,
    time::VirtualTime,
    view::{Fact, FactBody, RegionChange},
};

use cluster::{HostEvent, Observed};

/// Metrics computed from the observed events of all stores.
#[derive(Debug, Clone, Default)]
pub(crate) struct SoakMetrics {
    /// The region with the lowest keys. Leader uptime is measured only for this region.
    first: RegionId,
    /// The regions that were `first` until they were merged.
    former_firsts: BTreeSet<RegionId>,
    leaders: BTreeSet<StoreId>,
    since: VirtualTime,
    leader_us: u64,
    elections: BTreeMap<(RegionId, Term), Election>,
    /// Splits that some stores have not applied yet, keyed by the region ID and the region's
    /// version after the split.
    splits: BTreeMap<(RegionId, u64), PendingSplit>,
    /// Regions that a split created, with their first version.
    children: BTreeSet<(RegionId, u64)>,
    /// The peers that have applied `PrepareMerge` and not rolled back.
    frozen: BTreeSet<(StoreId, RegionId)>,
    counts: RegionCounts,
}

/// Counts of region changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct RegionCounts {
    /// Splits, counted once per split rather than per store.
    pub(crate) splits: u64,
    /// Number of splits during which a leader was elected after the first store applied the split
    /// and before the last store did.
    pub(crate) split_leader_changes: u64,
    /// Hibernation requests that a follower agreed to.
    pub(crate) hibernations: u64,
    /// Snapshots installed.
    pub(crate) snapshots: u64,
    /// Peers removed.
    pub(crate) removals: u64,
    /// Applications of `CommitMerge`, counted on every store.
    pub(crate) merges_committed: u64,
    /// Applications of `RollbackMerge`, counted on every store.
    pub(crate) merges_rolled_back: u64,
    /// Source peers that were destroyed, whether or not their store applied `CommitMerge`.
    pub(crate) merged_peers: u64,
    /// Source peers that were destroyed before they had applied `PrepareMerge`.
    pub(crate) lagging_sources: u64,
}

/// A split that some stores have not applied yet.
#[derive(Debug, Clone)]
struct PendingSplit {
    waiting_for: BTreeSet<StoreId>,
    had_election: bool,
}

/// The candidates in a term, and whether any of them became leader.
#[derive(Debug, Clone, Default)]
struct Election {
    candidates: BTreeSet<StoreId>,
    winner: Option<StoreId>,
}

impl SoakMetrics {
    /// Creates metrics for a cluster whose first region is `first`.
    pub(crate) fn new(first: RegionId) -> Self {
        Self { first, ..Self::default() }
    }

    /// Records new events, which must be in order.
    pub(crate) fn record(&mut self, observed: &[Observed]) {
        for Observed { store, at, host_event, .. } in observed {
            match host_event {
                HostEvent::Fact(fact) => self.record_fact(*store, fact, *at),
                HostEvent::Sent(message)
                    if message.body.kind() == MessageKind::HibernateResponse =>
                {
                    self.counts.hibernations += 1;
                }
                HostEvent::Down => self.update_leader_status(*store, false, *at),
                _ => {}
            }
        }
    }

    fn record_fact(&mut self, store: StoreId, fact: &Fact, at: VirtualTime) {
        match &fact.body {
            FactBody::Raft(RaftFact::RoleChanged { role, term, .. }) => {
                if fact.region == self.first {
                    self.update_leader_status(store, *role == Role::Leader, at);
                }
                self.record_role(store, fact.region, *role, *term);
            }
            FactBody::RegionChanged { region, by, .. } => match by {
                RegionChange::Split => self.record_split(store, region),
                RegionChange::Snapshot => self.counts.snapshots += 1,
                RegionChange::Membership => {}
                RegionChange::PrepareMerge => drop(self.frozen.insert((store, region.id))),
                RegionChange::CommitMerge => {
                    self.counts.merges_committed += 1;
                    if region.start.is_empty() && self.first != region.id {
                        self.follow_first_region(region.id, at);
                    }
                }
                RegionChange::RollbackMerge => {
                    self.counts.merges_rolled_back += 1;
                    self.frozen.remove(&(store, region.id));
                }
            },
            FactBody::PeerRemoved { .. } => self.counts.removals += 1,
            FactBody::Merged { .. } => {
                self.counts.merged_peers += 1;
                self.counts.lagging_sources +=
                    u64::from(!self.frozen.contains(&(store, fact.region)));
            }
            _ => {}
        }
    }

    /// Measures leader uptime for `target` from now on, unless it was merged itself.
    fn follow_first_region(&mut self, target: RegionId, at: VirtualTime) {
        if self.former_firsts.contains(&target) {
            return;
        }
        self.former_firsts.insert(std::mem::replace(&mut self.first, target));
        for store in self.leaders.clone() {
            self.update_leader_status(store, false, at);
        }
        let elected = self.elections.iter().filter(|((id, _), _)| *id == target);
        if let Some(leader) = elected.filter_map(|(_, election)| election.winner).next_back() {
            self.update_leader_status(leader, true, at);
        }
    }

    fn record_role(&mut self, store: StoreId, region: RegionId, role: Role, term: Term) {
        let election = self.elections.entry((region, term)).or_default();
        match role {
            Role::Candidate => {
                election.candidates.insert(store);
            }
            Role::Leader => {
                election.winner = Some(store);
                for ((id, _), split) in &mut self.splits {
                    if *id == region {
                        split.had_election = true;
                    }
                }
            }
            Role::Follower | Role::PreCandidate => {}
        }
    }

    /// Records a split applied by a store. The store reports both halves, but only the one that
    /// keeps the region ID is tracked, since the new region's first election is not a leader
    /// change.
    fn record_split(&mut self, store: StoreId, region: &Region) {
        let is_known = self.elections.keys().any(|(id, _)| *id == region.id);
        let key = (region.id, region.epoch.version);
        if !is_known {
            self.children.insert(key);
        }
        if self.children.contains(&key) {
            return;
        }
        let split = self.splits.entry(key).or_insert_with(|| {
            self.counts.splits += 1;
            PendingSplit {
                waiting_for: region.peers.iter().map(|peer| peer.store).collect(),
                had_election: false,
            }
        });
        split.waiting_for.remove(&store);
        if split.waiting_for.is_empty() {
            let had_election = split.had_election;
            self.splits.remove(&key);
            self.counts.split_leader_changes += u64::from(had_election);
        }
    }

    pub(crate) const fn region_counts(&self) -> RegionCounts {
        self.counts
    }

    fn update_leader_status(&mut self, store: StoreId, is_leader: bool, at: VirtualTime) {
        self.accumulate_leader_time(at);
        if is_leader {
            self.leaders.insert(store);
        } else {
            self.leaders.remove(&store);
        }
    }

    fn accumulate_leader_time(&mut self, at: VirtualTime) {
        if !self.leaders.is_empty() {
            self.leader_us += at.since(self.since);
        }
        self.since = self.since.max(at);
    }

    /// Returns how long the first region has had a leader, in total up to `now`, in microseconds.
    pub(crate) fn leader_us(&self, now: VirtualTime) -> u64 {
        let last = if self.leaders.is_empty() { 0 } else { now.since(self.since) };
        self.leader_us + last
    }

    /// Returns the number of terms with two or more candidates and no leader.
    pub(crate) fn split_votes(&self) -> u64 {
        let split = self
            .elections
            .values()
            .filter(|election| election.candidates.len() > 1 && election.winner.is_none())
            .count();
        u64::try_from(split).unwrap_or(u64::MAX)
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use types::{
        event::EventId,
        id::PeerId,
        raft::RoleReason,
        store::{PeerMeta, RegionEpoch},
    };

    use super::*;

    fn observed_event(store: u64, ms: u64, host_event: HostEvent) -> Observed {
        Observed {
            store: StoreId::new(store),
            at: VirtualTime::new(ms * 1_000),
            event: EventId::default(),
            host_event,
        }
    }

    fn role_change_event(store: u64, ms: u64, role: Role, term: u64) -> Observed {
        let body = FactBody::Raft(RaftFact::RoleChanged {
            role,
            leader: None,
            term: Term::new(term),
            reason: RoleReason::Started,
        });
        let fact =
            Fact { cause: EventId::default(), waited_for: None, region: RegionId::new(1), body };
        observed_event(store, ms, HostEvent::Fact(fact))
    }

    #[test]
    fn leader_time_counts_overlap_once_and_ends_on_crash() {
        let mut metrics = SoakMetrics::new(RegionId::new(1));
        metrics.record(&[
            role_change_event(1, 10, Role::Leader, 1),
            role_change_event(2, 20, Role::Leader, 2),
            role_change_event(1, 30, Role::Follower, 2),
            observed_event(2, 50, HostEvent::Down),
        ]);
        assert_eq!(metrics.leader_us(VirtualTime::new(90_000)), 40_000);
    }

    #[test]
    fn split_vote_needs_two_candidates_and_no_leader() {
        let mut metrics = SoakMetrics::new(RegionId::new(1));
        metrics.record(&[
            role_change_event(1, 10, Role::Candidate, 1),
            role_change_event(2, 11, Role::Candidate, 1),
            role_change_event(1, 20, Role::Candidate, 2),
            role_change_event(3, 30, Role::Candidate, 3),
            role_change_event(2, 31, Role::Candidate, 3),
            role_change_event(3, 40, Role::Leader, 3),
        ]);
        assert_eq!(metrics.split_votes(), 1);
    }

    fn split_event(store: u64, ms: u64) -> Observed {
        let peer = |n| PeerMeta { id: PeerId::new(n), store: StoreId::new(n) };
        let body = FactBody::RegionChanged {
            region: Box::new(Region {
                id: RegionId::new(1),
                start: Bytes::new(),
                end: Bytes::from_static(b"m"),
                epoch: RegionEpoch { conf_ver: 1, version: 2 },
                peers: (1..=3).map(peer).collect(),
            }),
            members: Box::default(),
            by: RegionChange::Split,
        };
        let fact =
            Fact { cause: EventId::default(), waited_for: None, region: RegionId::new(1), body };
        observed_event(store, ms, HostEvent::Fact(fact))
    }

    #[test]
    fn leader_change_is_counted_only_during_pending_split() {
        let counts = |elected_ms: u64| {
            let mut metrics = SoakMetrics::new(RegionId::new(1));
            let mut seen = vec![
                role_change_event(1, 10, Role::Leader, 1),
                role_change_event(2, elected_ms, Role::Leader, 2),
                split_event(1, 20),
                split_event(2, 30),
                split_event(3, 40),
            ];
            seen.sort_by_key(|observed| observed.at);
            metrics.record(&seen);
            metrics.region_counts()
        };
        for (elected_ms, changes) in [(15, 0), (25, 1), (35, 1), (45, 0)] {
            let counts = counts(elected_ms);
            let wanted = (1, changes);
            assert_eq!((counts.splits, counts.split_leader_changes), wanted);
        }
    }
}

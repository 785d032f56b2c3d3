//! M11: a merge joins a frozen source to an adjacent target on the same stores, and is never both
//! committed and rolled back. M15: the merged region has exactly the data of both.

use types::store::Region;
use types::view::{Fact, FactBody, RegionChange};
use types::{
    id::{RegionId, StoreId},
    sorted::SortedMap,
};

use super::{
    conserved::{RecentHashes, SplitHashes},
    region_failure,
};
use crate::violation::{CheckResult, Invariant};

/// The latest merge of each source region.
#[derive(Debug, Clone, Default)]
pub(super) struct Merges {
    by_source: SortedMap<RegionId, Attempt>,
    /// The source that each store has just destroyed for a target.
    destroyed: SortedMap<(StoreId, RegionId), RegionId>,
    /// Whether the run was observed from the beginning. If not, a merge may be prepared already.
    pub(super) sees_whole_run: bool,
}

#[derive(Debug, Clone)]
struct Attempt {
    /// The source as frozen by `PrepareMerge`.
    source: Region,
    data_hash: Option<u64>,
    outcome: Option<MergeOutcome>,
    /// The stores that have restored a snapshot of the source since. A snapshot from after a
    /// rollback changes the data before the store reports the new epoch.
    restored: Vec<StoreId>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum MergeOutcome {
    Committed,
    RolledBack,
}

fn unsafe_merge(message: String) -> CheckResult {
    Err(region_failure(Invariant::MergeSafety, message))
}

impl Merges {
    /// Checks and records a fact. `held` is the store's version of the fact's region before it.
    pub(super) fn on_fact(
        &mut self,
        store: StoreId,
        fact: &Fact,
        held: Option<&Region>,
        hashes: &SplitHashes,
    ) -> CheckResult {
        let id = fact.region;
        let attempt = self.by_source.get_mut(&id);
        match (&fact.body, attempt) {
            (FactBody::RegionChanged { region, by: RegionChange::PrepareMerge, .. }, _) => {
                self.on_prepare(region, hashes.last_two(store, id).map(|hashes| hashes.last));
                Ok(())
            }
            (FactBody::RegionChanged { region, by: RegionChange::CommitMerge, .. }, _) => {
                let source = self
                    .destroyed
                    .remove(&(store, id))
                    .and_then(|source| self.by_source.get(&source));
                match source.zip(held) {
                    Some((attempt, held)) => {
                        attempt.check_commit(held, region, hashes.last_two(store, id))
                    }
                    None => Ok(()),
                }
            }
            (
                FactBody::RegionChanged { region, by: RegionChange::RollbackMerge, .. },
                Some(attempt),
            ) if region.epoch.version > attempt.source.epoch.version => {
                attempt.end(MergeOutcome::RolledBack)
            }
            (FactBody::Merged { target }, Some(attempt)) => {
                self.destroyed.insert((store, *target), id);
                attempt.end(MergeOutcome::Committed)
            }
            (FactBody::Merged { target }, None) if self.sees_whole_run => {
                unsafe_merge(format!("{id} was merged into {target} without being prepared"))
            }
            (FactBody::Applied { to, data_hash }, Some(attempt))
                if held == Some(&attempt.source)
                    && !attempt.restored.contains(&store)
                    && attempt.data_hash.is_some_and(|frozen| frozen != *data_hash) =>
            {
                unsafe_merge(format!("{id} is frozen for a merge, but its data changed at {to}"))
            }
            _ => Ok(()),
        }
    }

    pub(super) fn on_snapshot(&mut self, store: StoreId, region: RegionId) {
        if let Some(attempt) = self.by_source.get_mut(&region) {
            attempt.restored.push(store);
        }
    }

    fn on_prepare(&mut self, source: &Region, data_hash: Option<u64>) {
        let known = self.by_source.get(&source.id);
        if known.is_none_or(|known| known.source.epoch.version < source.epoch.version) {
            let new =
                Attempt { source: source.clone(), data_hash, outcome: None, restored: Vec::new() };
            self.by_source.insert(source.id, new);
        }
    }
}

impl Attempt {
    fn end(&mut self, outcome: MergeOutcome) -> CheckResult {
        if *self.outcome.get_or_insert(outcome) == outcome {
            return Ok(());
        }
        unsafe_merge(format!("the merge of {} was both committed and rolled back", self.source.id))
    }

    /// Checks the target `before` and `after` the merge. `hashes` are its data hashes at those
    /// points.
    fn check_commit(
        &self,
        before: &Region,
        after: &Region,
        hashes: Option<RecentHashes>,
    ) -> CheckResult {
        let source = &self.source;
        let is_valid = source.is_left_neighbor_of(before)
            && source.is_aligned_with(before)
            && (&after.start, &after.end) == (&source.start, &before.end)
            && after.epoch.version > source.epoch.version.max(before.epoch.version);
        if !is_valid {
            return unsafe_merge(format!("{source:?} and {before:?} were merged into {after:?}"));
        }
        match (self.data_hash, hashes) {
            (Some(left), Some(RecentHashes { previous: Some(right), last: whole }))
                if left.wrapping_add(right) != whole =>
            {
                let message = format!(
                    "the data of {} and {} hashed to {left:x} and {right:x}; after the merge, it \
                     has {whole:x}",
                    source.id, after.id
                );
                Err(region_failure(Invariant::DataPreserved, message))
            }
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use types::raft::LogIndex;

    use super::*;
    use crate::observation::Observation;
    use crate::regions::{
        Regions,
        test_regions::{
            S1, event_id, fact, region, region_changed_fact, started_fact, violated_invariant,
        },
    };

    /// Merges regions with the data hashes 3 and 4, resulting in `merged` and `hash`.
    fn check_merge(merged: &Region, hash: u64) -> Option<Invariant> {
        let (source, target) = (region(1, "", "m", (1, 3)), region(2, "m", "", (1, 2)));
        let applied = |id, data_hash| fact(id, FactBody::Applied { to: LogIndex::ZERO, data_hash });
        let facts = [
            started_fact(&target),
            applied(source.id, 3),
            region_changed_fact(&source, RegionChange::PrepareMerge),
            fact(source.id, FactBody::Merged { target: target.id }),
            fact(source.id, FactBody::PeerRemoved { peer: source.peers[0].id }),
            applied(target.id, 4),
            applied(target.id, hash),
            region_changed_fact(merged, RegionChange::CommitMerge),
        ];
        let mut regions = Regions::default();
        let mut facts = facts.iter();
        violated_invariant(
            facts.try_for_each(|fact| regions.observe(event_id(1), S1, Observation::Fact(fact))),
        )
    }

    #[test]
    fn merged_region_needs_both_ranges_all_data_and_newer_version() {
        let merged = region(2, "", "", (1, 4));
        assert_eq!(check_merge(&merged, 7), None);
        assert_eq!(check_merge(&merged, 4), Some(Invariant::DataPreserved));
        for wrong in [region(2, "c", "", (1, 4)), region(2, "", "", (1, 3))] {
            assert_eq!(check_merge(&wrong, 7), Some(Invariant::MergeSafety));
        }
    }
}

//! Checks that a split is saved, and is the same on all stores.
//!
//! A store can create the new peer, save the two regions and save the applied index in any order,
//! and in any number of writes. The disk is therefore checked only once the split is certainly
//! over: the new peer applies an entry, the old peer applies a later one, or the store stops.

use trace::{StoreLine, store_of};

use super::{Conflict, RawLine, Region, StoreViolation, Stores};
use crate::cluster::Cluster;

/// A split that has created its new peer, and may still be saving the regions.
#[derive(Debug)]
pub(super) struct PendingSplit {
    /// The new region in memory.
    created: Region,
    /// The region that splits, or `None` if the saved regions do not identify it.
    old_region: Option<u32>,
    /// The commit index of that region, which is at least the index of the split.
    commit: Option<u64>,
}

impl Stores {
    /// Handles the creation of a peer with a new region.
    pub(crate) fn on_peer_created(
        &mut self,
        region: u32,
        line: &StoreLine<'_>,
        raw: RawLine,
        group: &mut Cluster,
    ) {
        let Some(created) = Region::new(&line.saved, raw).filter(|new| self.is_split(region, new))
        else {
            return;
        };
        let store = store_of(line.server);
        let first = self.first_splits.entry(region).or_insert_with(|| created.clone());
        if let Some(difference) = first.difference(&created)
            && store_of(first.raw.server) != store
        {
            let violation = StoreViolation::SplitsDiffer { region, difference };
            group.report_store_violation(violation, &first.raw, &created.raw);
        }
        let find_old = |is_match: fn(&Region, &Region) -> bool| {
            self.peers.iter().find(|((id, on), peer)| {
                let saved = peer.region.as_ref();
                *id != region && *on == store && saved.is_some_and(|old| is_match(old, &created))
            })
        };
        let old = find_old(Region::covers).or_else(|| find_old(Region::is_left_half_beside));
        let split = PendingSplit {
            old_region: old.map(|((id, _), _)| *id),
            commit: old.and_then(|(_, peer)| peer.commit),
            created,
        };
        self.pending_splits.insert((region, store), split);
    }

    /// Whether a split created the peer. Some stores also initialize a peer that is added later.
    fn is_split(&self, region: u32, created: &Region) -> bool {
        let Some(first) = self.first_splits.get(&region) else {
            return !self
                .peers
                .iter()
                .any(|((id, _), peer)| *id == region && peer.region.is_some());
        };
        first.conf == created.conf
            || created.own_peer_id().is_some_and(|id| first.peer_ids.contains(&id))
    }

    /// Whether two regions on `store` may overlap because they belong to an unfinished split.
    pub(super) fn are_splitting(&self, store: u32, one: u32, other: u32) -> bool {
        let origin = |region| {
            let split = self.pending_splits.get(&(region, store));
            split.and_then(|split| split.old_region).unwrap_or(region)
        };
        origin(one) == other || origin(other) == one || origin(one) == origin(other)
    }

    /// Checks the splits that are over because `region` has applied entry `index` on `store`.
    pub(super) fn finish_splits(
        &mut self,
        region: u32,
        store: u32,
        index: u64,
    ) -> Option<Conflict> {
        let finished: Vec<_> = self
            .pending_splits
            .iter()
            .filter(|((new, on), split)| {
                let is_later = split.commit.is_some_and(|commit| index > commit);
                *on == store && (*new == region || split.old_region == Some(region) && is_later)
            })
            .map(|(key, _)| *key)
            .collect();
        finished.into_iter().find_map(|key| self.check_split_is_saved(key))
    }

    /// Checks the split that created a peer which has now stopped.
    pub(super) fn interrupt_split(&mut self, key: (u32, u32)) -> Option<Conflict> {
        let split = self.pending_splits.get(&key)?;
        let old = split.old_region.and_then(|id| self.peers.get(&(id, key.1)));
        let applied = old.and_then(|peer| peer.applied.as_ref());
        if applied.zip(split.commit).is_some_and(|((index, _), commit)| *index >= commit) {
            return self.check_split_is_saved(key);
        }
        // The power may have failed during the split, which the store then applies again.
        self.pending_splits.remove(&key);
        None
    }

    fn check_split_is_saved(&mut self, key: (u32, u32)) -> Option<Conflict> {
        let PendingSplit { created, old_region, .. } = self.pending_splits.remove(&key)?;
        let (region, store) = key;
        let peer = self.peers.get(&key)?;
        if peer.server != created.raw.server || peer.removed.is_some() {
            return None;
        }
        let saved = peer.region.as_ref();
        let old =
            old_region.and_then(|id| Some((id, self.peers.get(&(id, store))?.region.as_ref()?)));
        let unsaved_old = old.filter(|(_, old)| old.covers(saved.unwrap_or(&created)));
        if let (Some(saved), None) = (saved, unsaved_old) {
            // The regions were allowed to overlap until now.
            let later = old.filter(|(_, old)| old.raw.us > saved.raw.us);
            let (id, last_saved) = later.unwrap_or((region, saved));
            return self.find_region_conflict((id, store), last_saved);
        }
        Some(Conflict {
            violation: StoreViolation::SplitNotSaved {
                region,
                is_new_saved: saved.is_some(),
                unsaved_old: unsaved_old.map(|(id, _)| id),
            },
            first: unsaved_old.map_or(&created.raw, |(_, old)| &old.raw).clone(),
            second: Some(created.raw),
        })
    }
}

//! M10: a disk holds no keys outside the ranges of its regions. A split, a snapshot or a peer
//! removal must delete the keys that no region covers anymore, and must not delete keys of another
//! region.

use std::collections::BTreeSet;

use types::store::Region;
use types::{
    id::{RegionId, StoreId},
    sorted::{SortedMap, SortedSet},
};

use super::region_failure;
use crate::observation::{DataChange, DataKey, DiskChange, PeerOnDisk};
use crate::violation::{CheckResult, Invariant};

/// The regions and the keys on each disk.
#[derive(Debug, Clone, Default)]
pub(super) struct DataRanges {
    disks: SortedMap<StoreId, StoreData>,
}

#[derive(Debug, Clone, Default)]
struct StoreData {
    regions: SortedMap<RegionId, Region>,
    keys: BTreeSet<DataKey>,
    /// Regions that the current transaction has changed.
    changed: SortedSet<RegionId>,
}

impl StoreData {
    fn owning_region(&self, (_, key): &DataKey) -> Option<RegionId> {
        self.regions.values().find(|region| region.contains(key)).map(|region| region.id)
    }
}

impl DataRanges {
    /// Records a region that `store` loaded at startup. Does nothing if the checker already tracks
    /// keys on that store's disk.
    pub(super) fn on_start(&mut self, store: StoreId, region: &Region) {
        let disk = self.disks.entry(store).or_default();
        if !region.peers.is_empty() && disk.keys.is_empty() {
            disk.regions.entry(region.id).or_insert_with(|| region.clone());
        }
    }

    /// Records how a transaction changed a region. The transaction's key changes are reported
    /// later, after all of its region changes.
    pub(super) fn on_disk_write(&mut self, store: StoreId, change: &DiskChange) {
        let disk = self.disks.entry(store).or_default();
        match &change.peer {
            Some(PeerOnDisk::Present { region, .. }) if !region.peers.is_empty() => {
                disk.regions.insert(region.id, region.clone());
            }
            Some(_) => {
                disk.regions.remove(&change.region);
            }
            None => return,
        }
        disk.changed.insert(change.region);
    }

    /// Checks that a write removes no keys of another region and writes only keys within the
    /// store's regions.
    pub(super) fn check_write(&mut self, store: StoreId, change: &DataChange) -> CheckResult {
        let disk = self.disks.entry(store).or_default();
        let changed = std::mem::take(&mut disk.changed);
        let mut gone = SortedSet::new();
        for (from, to) in &change.removed {
            let affected: Vec<DataKey> =
                disk.keys.range(from.clone()..to.clone()).cloned().collect();
            for key in affected {
                disk.keys.remove(&key);
                gone.insert(key);
            }
        }
        for key in &change.deleted {
            disk.keys.remove(key);
        }
        for key in &change.put {
            gone.remove(key);
            disk.keys.insert(key.clone());
        }
        let affected = gone.iter().find_map(|key| {
            disk.owning_region(key)
                .filter(|owner| !changed.contains(owner))
                .map(|owner| (key, owner))
        });
        if let Some((key, owner)) = affected {
            let message = format!("a range deletion removed {key:?}, which belongs to {owner}");
            return Err(region_failure(Invariant::DataInRange, message));
        }
        let is_stray = |key: &&DataKey| disk.owning_region(key).is_none();
        let stray = if changed.is_empty() {
            change.put.iter().find(is_stray)
        } else {
            disk.keys.iter().find(is_stray)
        };
        match stray {
            Some(key) => {
                let message = format!("the disk has {key:?}, which is not in any of its regions");
                Err(region_failure(Invariant::DataInRange, message))
            }
            None => Ok(()),
        }
    }

    pub(super) fn discard_state(&mut self, store: StoreId) {
        self.disks.remove(&store);
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use types::id::PeerId;
    use types::store::ColumnFamily;

    use super::super::test_regions::{S1, region, violated_invariant};
    use super::*;

    fn data_key(key: &'static str) -> DataKey {
        (ColumnFamily::Lock, Bytes::from_static(key.as_bytes()))
    }

    fn put_keys_change(keys: &[&'static str]) -> DataChange {
        DataChange { put: keys.iter().copied().map(data_key).collect(), ..DataChange::default() }
    }

    fn peer_disk_change(region: &Region) -> DiskChange {
        DiskChange {
            region: region.id,
            peer: Some(PeerOnDisk::Present { peer: PeerId::new(1), region: region.clone() }),
            ..DiskChange::default()
        }
    }

    /// Returns a disk with two regions split at "m", holding the keys "a" and "x".
    fn two_region_disk() -> DataRanges {
        let mut ranges = DataRanges::default();
        for region in [region(1, "", "m", (1, 2)), region(2, "m", "", (1, 2))] {
            ranges.on_disk_write(S1, &peer_disk_change(&region));
        }
        assert_eq!(ranges.check_write(S1, &put_keys_change(&["a", "x"])), Ok(()));
        ranges
    }

    #[test]
    fn detects_key_outside_regions_after_write_or_peer_removal() {
        let gone = DiskChange {
            region: RegionId::new(2),
            peer: Some(PeerOnDisk::Tombstone {
                peer: PeerId::new(1),
                epoch: types::store::RegionEpoch::default(),
            }),
            ..DiskChange::default()
        };
        let mut left_over = two_region_disk();
        left_over.on_disk_write(S1, &gone);
        let invalid = left_over.clone().check_write(S1, &DataChange::default());
        assert_eq!(violated_invariant(invalid), Some(Invariant::DataInRange));
        let removal =
            DataChange { removed: vec![(data_key("m"), data_key("zz"))], ..DataChange::default() };
        assert_eq!(left_over.check_write(S1, &removal), Ok(()));
        let invalid = left_over.check_write(S1, &put_keys_change(&["y"]));
        assert_eq!(violated_invariant(invalid), Some(Invariant::DataInRange));
    }

    #[test]
    fn detects_range_deletion_in_other_region() {
        let removal =
            DataChange { removed: vec![(data_key(""), data_key("zz"))], ..DataChange::default() };
        let mut ranges = two_region_disk();
        ranges.on_disk_write(S1, &peer_disk_change(&region(1, "", "m", (2, 2))));
        let invalid = ranges.check_write(S1, &removal);
        assert_eq!(violated_invariant(invalid), Some(Invariant::DataInRange));
    }
}

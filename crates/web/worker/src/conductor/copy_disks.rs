//! Finds the rows to save for a copy, whose disks are in memory.
//!
//! Its stores do not wait for the browser, so all disks are saved in one transaction. If they were
//! saved one by one, a reload could lose a write on a store that has acknowledged it.

use raftstore::image::MemoryDisk;
use types::{
    disk::{RowKey, RowValue},
    id::StoreId,
    sorted::SortedMap,
};

/// The disks of all stores at one instant. Clones share their rows.
pub(crate) type Disks = SortedMap<StoreId, MemoryDisk>;

/// A row to write, or to delete if it has no value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct RowChange {
    pub(super) store: StoreId,
    pub(super) key: RowKey,
    pub(super) value: Option<RowValue>,
}

/// Returns the changes that turn `saved` into `current`.
pub(crate) fn changed_rows(saved: &Disks, current: &Disks) -> Vec<RowChange> {
    let empty = MemoryDisk::new();
    let mut changes = Vec::new();
    let removed = saved.keys().filter(|store| !current.contains_key(store));
    for &store in current.keys().chain(removed) {
        let [before, after] =
            [saved, current].map(|disks| disks.get(&store).unwrap_or(&empty).rows());
        if before.ptr_eq(after) {
            continue;
        }
        for key in before.keys().filter(|key| !after.contains_key(key)) {
            changes.push(RowChange { store, key: key.clone(), value: None });
        }
        for (key, value) in after.iter().filter(|(key, value)| before.get(key) != Some(value)) {
            changes.push(RowChange { store, key: key.clone(), value: Some(value.clone()) });
        }
    }
    changes
}

#[cfg(test)]
mod tests {
    use types::{
        disk::{DiskImage, Row},
        store::ColumnFamily,
    };

    use super::*;

    fn row(key: &'static str, value: &'static str) -> Row {
        let key = RowKey::Data { cf: ColumnFamily::Default, key: key.into() };
        Row { key, value: RowValue { bytes: value.into(), crc: 0 } }
    }

    fn disk(store: u64, rows: &[Row]) -> (StoreId, MemoryDisk) {
        (StoreId::new(store), MemoryDisk::with_rows(&DiskImage { rows: rows.to_vec() }))
    }

    #[test]
    fn only_changed_rows_are_saved() {
        let (kept, deleted, changed) = (row("a", "1"), row("b", "1"), row("c", "2"));
        let saved = [
            disk(1, &[kept.clone(), deleted.clone(), row("c", "1")]),
            disk(2, std::slice::from_ref(&kept)),
        ];
        let current = [disk(1, &[kept.clone(), changed.clone()])];
        let change = |store, key, value| RowChange { store: StoreId::new(store), key, value };
        assert_eq!(
            changed_rows(&saved.into(), &current.into()),
            [
                change(1, deleted.key, None),
                change(1, changed.key, Some(changed.value)),
                change(2, kept.key, None)
            ]
        );
    }
}

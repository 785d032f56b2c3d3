//! The keys of a region beside the displayed one, so that a split moves no key out of sight.

use frames::{Frame, NeighborTable};
use i18n::message;
use types::{
    id::{RegionId, StoreId},
    sorted::SortedMap,
};

use super::{
    Cell, Column, Contents, column_family_prefix, display_bytes, display_excerpt, recency,
};
use crate::features::regions::region_color;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Neighbor {
    pub region: RegionId,
    /// The index of the region's color.
    pub color: usize,
    pub columns: Vec<Column>,
    /// The values of the replica that has applied the most.
    pub newest: Vec<Cell>,
    pub(super) is_before: bool,
    cells: SortedMap<StoreId, Vec<Cell>>,
}

impl Neighbor {
    pub(super) fn new(frame: &Frame, table: &NeighborTable) -> Option<Self> {
        let region = frame.regions.iter().find(|entry| entry.region.id == table.region)?;
        let replicas = &region.replicas;
        let newest = replicas.iter().max_by_key(|replica| recency(replica, replicas))?.store;
        let expected = &table.rows.iter().find(|row| row.store == newest)?.values;
        let mut cells: SortedMap<StoreId, Vec<Cell>> = SortedMap::new();
        for row in &table.rows {
            let values = row.values.iter().zip(expected).map(|(value, expected)| Cell {
                value: value.as_ref().map(display_excerpt),
                differs: value != expected,
            });
            cells.insert(row.store, values.collect());
        }
        let columns = table.keys.iter().map(|key| Column {
            prefix: column_family_prefix(key.cf),
            key: display_bytes(&key.key),
            is_latest: false,
        });
        Some(Self {
            region: table.region,
            color: region_color(frame, table.region),
            columns: columns.collect(),
            newest: cells[&newest].clone(),
            is_before: region.region.start < frame.region.start,
            cells,
        })
    }

    pub(super) fn has_replica(&self, store: StoreId) -> bool {
        self.cells.contains_key(&store)
    }

    /// What the row of `store` shows for this region.
    #[must_use]
    pub fn contents(&self, store: StoreId) -> Contents {
        match self.cells.get(&store) {
            None => Contents::Note(message!("log-no-replica")),
            Some(cells) if cells.is_empty() => Contents::Note(message!("data-no-keys")),
            Some(cells) => Contents::Cells(cells.clone()),
        }
    }
}

//! The rows and columns of the map, as plain data.

use std::rc::Rc;

use frames::{Frame, ProcessStatus, RegionFrame, StoreFrame};
use i18n::message;
use types::id::{RegionId, StoreId};

use super::{CellDetail, MapCell, ReplicaRole};
use crate::{
    cluster::is_alive,
    features::regions::{RegionStatus, describe_range, region_color},
    text::Message,
};

#[derive(Debug, Clone, PartialEq, Default)]
pub struct RegionGrid {
    /// The regions, in key order.
    pub columns: Rc<[MapColumn]>,
    /// The stores, sorted by ID.
    pub rows: Vec<Rc<MapRow>>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct MapColumn {
    pub region: RegionId,
    pub range: Message,
    pub status: RegionStatus,
    pub color: usize,
    pub detail: CellDetail,
    pub is_shown: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub struct MapRow {
    pub store: StoreId,
    pub status: ProcessStatus,
    pub replicas: usize,
    /// During a partition, the index of the store's side.
    pub side: Option<usize>,
    pub has_blocked_links: bool,
    pub cells: Vec<MapCell>,
}

impl RegionGrid {
    /// `detail` applies to all regions but the displayed one.
    #[must_use]
    pub fn new(frame: &Frame, detail: CellDetail) -> Self {
        let columns: Rc<[MapColumn]> =
            frame.regions.iter().map(|entry| MapColumn::new(frame, entry, detail)).collect();
        let rows =
            frame.stores.iter().map(|store| Rc::new(MapRow::new(frame, store, &columns))).collect();
        Self { columns, rows }
    }

    #[must_use]
    pub fn shown_region(&self) -> Option<RegionId> {
        self.columns.iter().find(|column| column.is_shown).map(|column| column.region)
    }

    /// The regions that can serve no request, in key order.
    #[must_use]
    pub fn without_quorum(&self) -> Vec<RegionId> {
        let stopped = self.columns.iter().filter(|column| column.status == RegionStatus::NoQuorum);
        stopped.map(|column| column.region).collect()
    }

    /// The roles that some cell has, for the legend.
    #[must_use]
    pub fn roles(&self) -> Vec<ReplicaRole> {
        use ReplicaRole::{Candidate, Follower, Leader, Learner, Missing, OnDisk, Pending};
        let replicas =
            || self.rows.iter().flat_map(|row| &row.cells).flat_map(|cell| &cell.replica);
        [Leader, Follower, Candidate, Learner, Pending, OnDisk, Missing]
            .into_iter()
            .filter(|role| replicas().any(|replica| replica.role == *role))
            .collect()
    }
}

impl MapColumn {
    fn new(frame: &Frame, entry: &RegionFrame, detail: CellDetail) -> Self {
        let region = entry.region.id;
        let is_shown = region == frame.region.id;
        Self {
            region,
            range: describe_range(&entry.region),
            status: RegionStatus::of(frame, entry),
            color: region_color(frame, region),
            detail: if is_shown { CellDetail::Keys } else { detail },
            is_shown,
        }
    }
}

impl MapRow {
    fn new(frame: &Frame, store: &StoreFrame, columns: &[MapColumn]) -> Self {
        let id = store.id;
        let is_alive = is_alive(&store.status);
        Self {
            store: id,
            status: store.status.clone(),
            replicas: frame.regions.iter().filter_map(|entry| entry.created_replica_on(id)).count(),
            side: frame.cut.iter().position(|side| side.contains(&id)),
            has_blocked_links: frame.blocked.iter().any(|(from, _)| *from == id),
            cells: frame
                .regions
                .iter()
                .zip(columns)
                .map(|(entry, column)| MapCell::new(frame, entry, column, id, is_alive))
                .collect(),
        }
    }

    /// The line below the store's name.
    #[must_use]
    pub fn summary(&self) -> Message {
        if self.status != ProcessStatus::Up {
            Message::new(crate::text::variants::process_state_key(&self.status))
        } else if self.has_blocked_links {
            message!("map-blocked")
        } else {
            message!("map-replicas", count = self.replicas)
        }
    }
}

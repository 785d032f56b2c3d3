//! Reads from the stores' rows what their facts do not report.

use frames::{EntrySummary, StoreFrame};
use raftstore::rows::{PeerState, RegionState};
use types::{
    codec,
    disk::{Row, RowKey},
    id::{RegionId, StoreId},
    raft::{LogIndex, LogPosition},
    store::Region,
};

use super::Projection;

impl Projection {
    /// Observes a row that `store` has loaded, or has begun to write.
    pub(crate) fn on_row(&mut self, store: StoreId, row: &Row) {
        match row.key {
            RowKey::RaftLog { region, first } => {
                self.logs.entry((region, store)).or_default().push(first, row.value.bytes.clone());
            }
            RowKey::RegionState { .. } => {
                if let Ok(RegionState { state: PeerState::Merging { .. }, region, .. }) =
                    codec::decode(&row.value.bytes)
                {
                    self.on_frozen(&region);
                }
            }
            _ => {}
        }
    }

    pub(super) fn on_frozen(&mut self, region: &Region) {
        self.frozen.insert((region.id, region.epoch));
    }

    /// Whether `region` is at the epoch of a `PrepareMerge`. A rollback starts a new epoch.
    pub(super) fn is_frozen(&self, region: &Region) -> bool {
        self.frozen.contains(&(region.id, region.epoch))
    }

    /// The commands of the entries in `frame`, which describes a peer of `region`.
    pub(super) fn summaries(
        &mut self,
        region: RegionId,
        frame: &StoreFrame,
    ) -> Vec<(LogIndex, EntrySummary)> {
        // An entry that waits for the store's disk may have reached another disk.
        let others = self.regions.get(&region).into_iter().flat_map(|view| view.peers.values());
        let sources: Vec<StoreId> = std::iter::once(frame)
            .chain(others.map(|peer| &peer.frame))
            .map(|source| source.id)
            .collect();
        let mut find = |position: LogPosition| {
            sources.iter().find_map(|store| {
                self.logs.get_mut(&(region, *store))?.summary(position, &self.store_of)
            })
        };
        frame
            .entries
            .iter()
            .map(|entry| LogPosition { index: entry.index, term: entry.term })
            .filter_map(|position| Some((position.index, find(position)?)))
            .collect()
    }
}

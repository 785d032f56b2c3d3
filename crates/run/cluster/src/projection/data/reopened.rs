//! Reads the disks of stores that are down when the cluster is reopened, and so report nothing.
//!
//! The result is only displayed. It stays out of the regions' views, so that the run does not
//! depend on it.

use raftstore::Store;
use types::{
    disk::{DiskImage, RowKey},
    event::EventId,
    id::{RegionId, StoreId},
    io::{BootConfig, Output},
    raft::RaftFact,
    time::{StoreClock, StoreTime},
    view::{Fact, FactBody},
};

use super::{PeerProjection, Projection, StoreData};

impl Projection {
    /// Learns what the store would load from `image`. A disk that it would reject stays unknown.
    pub(crate) fn on_disk_read(&mut self, config: &BootConfig, image: &DiskImage) {
        let store = config.store;
        // A store would bootstrap an empty disk.
        if self.data.is_ignored || image.rows.is_empty() {
            return;
        }
        let mut output = Output::default();
        let booted = Store::boot(config, image, StoreTime::ZERO, EventId::default(), &mut output);
        if booted.is_err() {
            return;
        }

        let mut data = StoreData::default();
        // The other facts are about what the store would do next, such as campaigning.
        let is_loaded = |fact: &&Fact| {
            matches!(
                fact.body,
                FactBody::Started { .. } | FactBody::Raft(RaftFact::ConfChanged { .. })
            )
        };
        for fact in output.facts.iter().filter(is_loaded) {
            let peer =
                data.reopened.entry(fact.region).or_insert_with(|| PeerProjection::new(store));
            peer.apply_fact(&fact.body, &StoreClock::default(), &self.store_of);
        }
        for row in &image.rows {
            data.disk.put(row);
        }
        data.revert_to_disk();
        self.data.stores.insert(store, data);
        for row in image.rows.iter().filter(|row| matches!(row.key, RowKey::RaftLog { .. })) {
            self.on_row(store, row);
        }
    }

    /// The peer of `region` on `store`, as the store has reported it or as its disk has it.
    pub(in crate::projection) fn displayed_peer(
        &self,
        region: RegionId,
        store: StoreId,
    ) -> Option<&PeerProjection> {
        match self.data.stores.get(&store).filter(|data| !data.reopened.is_empty()) {
            Some(data) => data.reopened.get(&region),
            None => self.regions.get(&region)?.peers.get(&store),
        }
    }
}

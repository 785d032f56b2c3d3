//! Attributes observations to the generations of a region, which unsafe recoveries create.

use bytes::Bytes;
use types::id::{RegionId, StoreId};
use types::sorted::SortedMap;
use types::store::{Region, RegionEpoch};
use types::view::FactBody;

use crate::observation::{DiskChange, Observation, PeerOnDisk};

#[derive(Debug, Clone, Default)]
pub(crate) struct Generations {
    /// The epoch and start key that each peer last reported.
    peers: SortedMap<(StoreId, RegionId), (RegionEpoch, Bytes)>,
    /// The regions that recoveries have created.
    recovered: Vec<Region>,
}

impl Generations {
    /// Records an observation, and returns the generation that it belongs to.
    pub(crate) fn attribute(&mut self, store: StoreId, id: RegionId, seen: Observation<'_>) -> u64 {
        match seen {
            // Messages and disk writes can be reported after their peer has been replaced.
            Observation::Sent(message) => return message.epoch.generation(),
            Observation::Disk(DiskChange {
                peer: Some(PeerOnDisk::Present { region, .. }),
                ..
            }) => {
                return region.epoch.generation();
            }
            Observation::Fact(fact) => match &fact.body {
                FactBody::Started { region, .. } | FactBody::RegionChanged { region, .. } => {
                    self.peers.insert((store, id), (region.epoch, region.start.clone()));
                }
                FactBody::Recovering(state) => {
                    self.recovered.extend_from_slice(&state.plan.regions);
                }
                _ => {}
            },
            _ => {}
        }
        self.of(store, id)
    }

    pub(crate) fn of(&self, store: StoreId, region: RegionId) -> u64 {
        self.peers.get(&(store, region)).map_or(0, |(epoch, _)| epoch.generation())
    }

    /// Whether a recovery has replaced the peer's group, so that it can be destroyed without a
    /// membership change.
    pub(crate) fn is_superseded(&self, store: StoreId, region: RegionId) -> bool {
        self.peers.get(&(store, region)).is_some_and(|(epoch, start)| {
            // After a merge and a split, the region may no longer contain the peer's start key.
            let replaces = |it: &Region| {
                it.supersedes(*epoch, if it.id == region { &it.start } else { start })
            };
            self.recovered.iter().any(replaces)
        })
    }
}

//! Attributes observations to the generations of a region, which unsafe recoveries create.

use bytes::Bytes;
use types::id::{RegionId, StoreId};
use types::sorted::SortedMap;
use types::store::{Region, RegionEpoch};
use types::view::FactBody;

use crate::observation::{DiskChange, Observation, PeerOnDisk};

#[derive(Debug, Clone, Default)]
pub(crate) struct Generations {
    peers: SortedMap<(StoreId, RegionId), LastReport>,
    /// The regions that recoveries have created, or have started to create.
    recovered: Vec<Region>,
}

/// What a peer last reported about its region.
#[derive(Debug, Clone)]
struct LastReport {
    epoch: RegionEpoch,
    start: Bytes,
}

impl Generations {
    /// Records an observation, and returns the generation that it belongs to.
    pub(crate) fn attribute(&mut self, store: StoreId, id: RegionId, seen: Observation<'_>) -> u64 {
        match seen {
            // Messages and disk writes can be reported after their peer has been replaced.
            Observation::Sent(message) => return message.epoch.generation,
            Observation::Disk(DiskChange {
                peer: Some(PeerOnDisk::Present { region, .. }),
                ..
            }) => {
                return region.epoch.generation;
            }
            Observation::Fact(fact) => match &fact.body {
                FactBody::Started { region, .. } | FactBody::RegionChanged { region, .. } => {
                    let report = LastReport { epoch: region.epoch, start: region.start.clone() };
                    self.peers.insert((store, id), report);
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
        self.peers.get(&(store, region)).map_or(0, |peer| peer.epoch.generation)
    }

    /// Whether a recovery has replaced the peer's group, so that it can be destroyed without a
    /// membership change.
    pub(crate) fn is_superseded(&self, store: StoreId, region: RegionId) -> bool {
        let Some(peer) = self.peers.get(&(store, region)) else {
            return false;
        };
        self.recovered.iter().any(|new| {
            // After a merge and a split, the region may no longer contain the peer's start key.
            let key = if new.id == region { &new.start } else { &peer.start };
            new.supersedes(peer.epoch, key)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::regions::test_regions::{S1, region, started_fact};

    #[test]
    fn recovery_supersedes_only_older_peers_of_its_keys() {
        let mut recovered = region(1, "", "m", (2, 2));
        recovered.epoch.generation = 1;
        let cases = [
            (region(1, "", "m", (1, 2)), true),
            (region(3, "c", "m", (1, 3)), true),
            (region(2, "m", "", (1, 2)), false),
            (recovered.clone(), false),
        ];
        for (peer, is_superseded) in cases {
            let recovered = vec![recovered.clone()];
            let mut generations = Generations { recovered, ..Generations::default() };
            generations.attribute(S1, peer.id, Observation::Fact(&started_fact(&peer)));
            assert_eq!(generations.is_superseded(S1, peer.id), is_superseded, "{peer:?}");
        }
    }
}

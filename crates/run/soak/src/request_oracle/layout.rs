//! The voters of each key range: as the stores have them, and as the results imply.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use cluster::simulator::Simulation;
use frames::AdminGoal;
use types::{
    id::{RegionId, StoreId},
    store::Region,
};

type Voters = BTreeSet<StoreId>;

/// The newest version of each region that any store has had in memory.
#[derive(Debug, Clone, Default)]
pub(super) struct Regions(BTreeMap<RegionId, Version>);

#[derive(Debug, Clone)]
struct Version {
    region: Region,
    voters: Voters,
}

impl Regions {
    pub(super) fn observe(&mut self, sim: &Simulation) {
        let stores = sim.conductor().stores().filter_map(|store| sim.server(store)?.store());
        for (region, raft) in stores.flat_map(raftstore::Store::groups) {
            if region.peers.is_empty()
                || self.get(region.id).is_some_and(|known| known.epoch >= region.epoch)
            {
                continue;
            }
            let voters = region
                .peers
                .iter()
                .filter(|peer| raft.conf_state().is_voter(peer.id))
                .map(|peer| peer.store)
                .collect();
            self.0.insert(region.id, Version { region: region.clone(), voters });
        }
    }

    pub(super) fn get(&self, id: RegionId) -> Option<&Region> {
        Some(&self.0.get(&id)?.region)
    }

    pub(super) fn layout(&self) -> Layout {
        let is_merged = |old: &Region| {
            self.0.values().any(|Version { region, .. }| {
                region.epoch.version > old.epoch.version && region.contains(&old.start)
            })
        };
        let current = self.0.values().filter(|version| !is_merged(&version.region));
        Layout(
            current.map(|version| (version.region.start.clone(), version.voters.clone())).collect(),
        )
    }
}

/// The voters of each range, by its start key.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Layout(BTreeMap<Bytes, Voters>);

impl Layout {
    /// Applies `goal` to the range that starts at `start`. Returns `None` if the goal does not
    /// determine the result.
    pub(super) fn after(mut self, start: &Bytes, goal: &AdminGoal) -> Option<Self> {
        let mut voters = self.0.remove(start)?;
        match goal {
            AdminGoal::Voter(store) => voters.extend([store]),
            AdminGoal::NoPeer(store) => voters.retain(|voter| voter != store),
            AdminGoal::Moved { from, to } => {
                voters.remove(from);
                voters.insert(*to);
            }
            AdminGoal::Voters(new) => voters = new.iter().copied().collect(),
            AdminGoal::Split(key) => {
                self.0.entry(key.clone()?).or_insert_with(|| voters.clone());
            }
            AdminGoal::MergedInto(_) => {
                let target = self.0.keys().find(|key| *key > start)?.clone();
                voters = self.0.remove(&target)?;
            }
            AdminGoal::Member(_)
            | AdminGoal::Leader(_)
            | AdminGoal::Compacted
            | AdminGoal::Snapshot(_) => {}
        }
        self.0.insert(start.clone(), voters);
        Some(self)
    }
}

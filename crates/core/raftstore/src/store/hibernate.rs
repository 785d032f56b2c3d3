//! Decides which regions of a store hibernate, and what wakes them.
//!
//! Idle regions hibernate once a store's peer count exceeds the configured threshold. Other stores
//! still need evidence that this one is alive, so a region hibernates only if regions with lower
//! IDs keep sending heartbeats to the same stores.

use serde::Serialize;
use types::{
    id::{RegionId, StoreId},
    io::{Output, Stop},
    raft::Role,
    sorted::{SortedMap, SortedSet},
    store::{HibernateMessage, PeerMeta, RegionEpoch},
};

use super::Store;
use crate::peer::Peer;

/// The hibernating regions of a store, and those that still send heartbeats.
#[derive(Debug, Clone, Default, Serialize)]
pub(super) struct HibernatingRegions {
    /// Hibernating followers grouped by their leader's store. `leader_store` is the reverse index.
    by_store: SortedMap<StoreId, SortedSet<RegionId>>,
    leader_store: SortedMap<RegionId, StoreId>,
    /// The tick of the last message from each store in `by_store`.
    last_contact: SortedMap<StoreId, u64>,
    /// The tick at which each store last responded to a local leader.
    pub(super) responses: SortedMap<StoreId, u64>,
    /// Followers that woke because their leader's store was unresponsive, grouped by that store.
    /// Their `WakeUp` messages may have been lost, so they are resent on that store's next message.
    unresponsive: SortedMap<StoreId, Vec<RegionId>>,
    /// Local leaders that are sending heartbeats. The epoch is used to detect membership changes.
    sending_heartbeats: SortedMap<RegionId, RegionEpoch>,
    /// The hibernating leaders.
    leading: SortedSet<RegionId>,
    /// Whether a region stopped sending heartbeats or changed their recipients, in which case
    /// hibernating leaders may need to wake.
    heartbeats_changed: bool,
}

impl HibernatingRegions {
    /// The earliest tick at which a store that hosts the leader of a hibernating follower is
    /// considered unresponsive, which happens `timeout` ticks after its last message.
    pub(super) fn liveness_deadline(&self, timeout: u64) -> Option<u64> {
        self.by_store.keys().map(|store| self.last_contact_with(*store) + timeout).min()
    }

    fn last_contact_with(&self, store: StoreId) -> u64 {
        self.last_contact.get(&store).copied().unwrap_or(0)
    }

    fn set_leader_store(&mut self, region: RegionId, leader_store: Option<StoreId>) {
        let before = match leader_store {
            Some(store) => self.leader_store.insert(region, store),
            None => self.leader_store.remove(&region),
        };
        if before == leader_store {
            return;
        }
        if let Some(before) = before
            && let Some(regions) = self.by_store.get_mut(&before)
        {
            regions.remove(&region);
            if regions.is_empty() {
                self.by_store.remove(&before);
            }
        }
        if let Some(store) = leader_store {
            self.by_store.entry(store).or_default().insert(region);
        }
    }

    /// Records whether a peer is hibernating and whether it is sending heartbeats.
    pub(super) fn update(&mut self, region: RegionId, peer: &Peer, is_hibernation_enabled: bool) {
        self.set_leader_store(region, peer.hibernation_leader_store());
        let is_leader = peer.raft.role() == Role::Leader;
        let sends_heartbeats = is_leader && !peer.is_hibernating() && !peer.is_blocked();
        let epoch = (sends_heartbeats && is_hibernation_enabled).then_some(peer.region.epoch);
        if is_leader && peer.is_hibernating() {
            self.leading.insert(region);
        } else {
            self.leading.remove(&region);
        }
        self.set_sending_heartbeats(region, epoch);
    }

    /// Stops tracking a destroyed peer.
    pub(super) fn remove_peer(&mut self, region: RegionId) {
        self.set_leader_store(region, None);
        self.set_sending_heartbeats(region, None);
        self.leading.remove(&region);
    }

    fn set_sending_heartbeats(&mut self, region: RegionId, epoch: Option<RegionEpoch>) {
        let before = match epoch {
            Some(epoch) => self.sending_heartbeats.insert(region, epoch),
            None => self.sending_heartbeats.remove(&region),
        };
        self.heartbeats_changed |= before.is_some() && before != epoch;
    }
}

impl Store {
    /// Whether the peer count exceeds the hibernation threshold.
    pub(super) fn is_hibernation_enabled(&self) -> bool {
        let above = self.options.hibernate_above;
        above > 0 && self.peers.len() as u64 > u64::from(above)
    }

    /// Records a message from `store`. Followers that woke because that store was unresponsive ask
    /// their leaders for heartbeats again.
    ///
    /// This is independent of the local peer count: followers hibernate when their leader's store
    /// exceeds the threshold, even if this one does not.
    pub(super) fn record_store_contact(
        &mut self,
        store: StoreId,
        output: &mut Output,
    ) -> Result<(), Stop> {
        if self.hibernating.by_store.contains_key(&store) {
            self.hibernating.last_contact.insert(store, self.ticks());
        }
        match self.hibernating.unresponsive.remove(&store) {
            Some(regions) => self.wake_followers_and_notify_leaders(regions, output),
            None => Ok(()),
        }
    }

    /// Records that `store` responded to a local leader. If it was down, the hibernating leaders
    /// report that it is back, instead of waiting for their next region heartbeat.
    pub(super) fn record_store_response(
        &mut self,
        store: StoreId,
        output: &mut Output,
    ) -> Result<(), Stop> {
        let ticks = self.ticks();
        let before = self.hibernating.responses.insert(store, ticks);
        if before.is_some_and(|at| ticks - at > u64::from(self.options.election_ticks)) {
            for region in self.hibernating.leading.clone() {
                self.with_peer_no_wake(region, output, |peer, ctx| {
                    if peer.region.peer_on(store).is_some() {
                        peer.send_hibernation_heartbeat(ctx);
                    }
                    Ok(())
                })?;
            }
        }
        Ok(())
    }

    fn wake_followers_and_notify_leaders(
        &mut self,
        regions: Vec<RegionId>,
        output: &mut Output,
    ) -> Result<(), Stop> {
        for region in regions {
            self.with_peer_no_wake(region, output, |peer, ctx| {
                peer.wake_and_notify_leader(ctx);
                peer.process_readys(ctx)
            })?;
        }
        Ok(())
    }

    pub(super) fn step_hibernate_message(
        &mut self,
        region: RegionId,
        from: PeerMeta,
        message: &HibernateMessage,
        output: &mut Output,
    ) -> Result<(), Stop> {
        // Record the contact first. If this message makes the follower hibernate, the liveness
        // timeout for the leader's store is measured from this tick.
        self.hibernating.last_contact.insert(from.store, self.ticks());
        self.with_peer_no_wake(region, output, |peer, ctx| {
            peer.cache_peer(from);
            peer.record_contact(from, ctx);
            peer.handle_hibernate_message(from, message, ctx);
            peer.process_readys(ctx)
        })
    }

    /// Stops a leader's heartbeats, if other regions send heartbeats to the same stores.
    pub(super) fn try_hibernate(&mut self, region: RegionId, output: &mut Output) {
        if !self.is_hibernation_enabled() || !self.is_covered_by_heartbeats(region) {
            return;
        }
        let ctx = self.peer_context(output);
        if let Some(peer) = self.peers.get_mut(&region) {
            peer.start_hibernation(&ctx);
        }
        self.hibernating.leading.insert(region);
        self.hibernating.sending_heartbeats.remove(&region);
        self.refresh_peer_bookkeeping(region);
    }

    /// Whether every other store with a peer of `region` receives heartbeats from a local leader
    /// with a lower region ID.
    fn is_covered_by_heartbeats(&self, region: RegionId) -> bool {
        let Some(peer) = self.peers.get(&region) else {
            return false;
        };
        let gets_heartbeats = |store: StoreId| {
            self.hibernating
                .sending_heartbeats
                .keys()
                .take_while(|id| **id < region)
                .filter_map(|id| self.peers.get(id))
                .any(|sender| sender.region.peer_on(store).is_some())
        };
        peer.region
            .peers
            .iter()
            .all(|member| member.store == self.id || gets_heartbeats(member.store))
    }

    /// Wakes followers whose leader's store is unresponsive, and leaders whose followers would
    /// otherwise receive no heartbeats from this store.
    pub(super) fn wake_regions(&mut self, output: &mut Output) -> Result<(), Stop> {
        let ticks = self.ticks();
        let timeout = u64::from(self.options.election_ticks);
        let liveness_deadline = self.hibernating.liveness_deadline(timeout);
        if liveness_deadline.is_some_and(|at| at <= ticks) {
            let unresponsive: Vec<StoreId> = self
                .hibernating
                .by_store
                .keys()
                .copied()
                .filter(|store| self.hibernating.last_contact_with(*store) + timeout <= ticks)
                .collect();
            for store in unresponsive {
                let followers = self.hibernating.by_store.get(&store);
                let regions: Vec<RegionId> = followers.into_iter().flatten().copied().collect();
                self.hibernating.unresponsive.insert(store, regions.clone());
                self.wake_followers_and_notify_leaders(regions, output)?;
            }
        }
        if std::mem::take(&mut self.hibernating.heartbeats_changed)
            || !self.is_hibernation_enabled()
        {
            for region in self.hibernating.leading.clone() {
                if !self.is_hibernation_enabled() {
                    self.with_peer_no_wake(region, output, Peer::process_readys)?;
                } else if !self.is_covered_by_heartbeats(region) {
                    self.with_peer(region, output, Peer::process_readys)?;
                }
            }
        }
        Ok(())
    }
}

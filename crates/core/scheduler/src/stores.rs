//! The scheduler's record of each store: its state, its load and its last heartbeat.

use serde::Serialize;
use types::{
    id::StoreId,
    scheduler::{SchedulerOptions, StoreHealth, StoreHeartbeat, StoreState, StoreStatus},
    sorted::SortedMap,
    time::StoreTime,
};

/// The scheduler's record of a store (TinyKV: `core.StoreInfo`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct StoreInfo {
    pub id: StoreId,
    /// The administrative state. `Offline` means that the store's replicas are being moved away.
    pub state: StoreState,
    /// When the scheduler last received a message from the store. Until the first message, this is
    /// the time at which the store was discovered or the scheduler started.
    pub last_seen_at: StoreTime,
    /// Statistics computed from region heartbeats. Must be updated whenever the region map changes.
    pub status: StoreStatus,
    /// The store's last heartbeat, or `None` if it has sent none since the scheduler started.
    pub reported: Option<StoreHeartbeat>,
}

impl StoreInfo {
    /// Creates a record for a store discovered at `now`.
    #[must_use]
    pub fn new(id: StoreId, now: StoreTime) -> Self {
        Self {
            id,
            state: StoreState::Up,
            last_seen_at: now,
            status: StoreStatus::default(),
            reported: None,
        }
    }

    /// Whether the store is connected, disconnected or down. This depends only on the time since
    /// its last message.
    #[must_use]
    pub fn health(&self, options: &SchedulerOptions, now: StoreTime) -> StoreHealth {
        let silent_us = now.since(self.last_seen_at);
        if silent_us >= options.store_down_us {
            StoreHealth::Down
        } else if silent_us >= options.disconnected_us {
            StoreHealth::Disconnected
        } else {
            StoreHealth::Connected
        }
    }

    /// Whether the store takes part in balancing: it is neither down nor offline (TinyKV 3C).
    #[must_use]
    pub fn is_schedulable(&self, options: &SchedulerOptions, now: StoreTime) -> bool {
        self.state == StoreState::Up && self.health(options, now) != StoreHealth::Down
    }

    /// Whether the store can receive a replica or a leader: it is reachable and not offline. TinyKV
    /// also selects unreachable stores, and then stalls waiting for them.
    #[must_use]
    pub fn can_be_target(&self, options: &SchedulerOptions, now: StoreTime) -> bool {
        self.state == StoreState::Up && self.health(options, now) == StoreHealth::Connected
    }
}

/// All stores known to the scheduler.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct Stores(SortedMap<StoreId, StoreInfo>);

impl Stores {
    /// Returns the store with this ID, if it is known.
    #[must_use]
    pub fn get(&self, id: StoreId) -> Option<&StoreInfo> {
        self.0.get(&id)
    }

    /// All stores, sorted by ID.
    pub fn iter(&self) -> impl Iterator<Item = &StoreInfo> {
        self.0.values()
    }

    /// Inserts or replaces a store.
    pub fn put(&mut self, store: StoreInfo) {
        self.0.insert(store.id, store);
    }

    pub(crate) fn get_mut(&mut self, id: StoreId) -> Option<&mut StoreInfo> {
        self.0.get_mut(&id)
    }

    /// Advances every store's `last_seen_at` by `us` microseconds, so that a period in which the
    /// scheduler was unreachable does not count as store downtime.
    pub(crate) fn exclude_downtime(&mut self, us: u64) {
        for store in self.0.values_mut() {
            store.last_seen_at = store.last_seen_at.saturating_plus(us);
        }
    }

    /// Returns the store with this ID, inserting it if necessary.
    pub(crate) fn get_or_add(&mut self, id: StoreId, now: StoreTime) -> &mut StoreInfo {
        self.0.entry(id).or_insert_with(|| StoreInfo::new(id, now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unresponsive_store_becomes_disconnected_then_down() {
        let options = SchedulerOptions::default();
        let store = StoreInfo::new(StoreId::new(1), StoreTime::new(5));
        let health = |us: u64| store.health(&options, StoreTime::new(5 + us));
        assert_eq!(health(19_999_999), StoreHealth::Connected);
        assert_eq!(health(20_000_000), StoreHealth::Disconnected);
        assert_eq!(health(1_799_999_999), StoreHealth::Disconnected);
        assert_eq!(health(1_800_000_000), StoreHealth::Down);
    }

    #[test]
    fn offline_store_is_excluded_from_scheduling() {
        let options = SchedulerOptions::default();
        let mut store = StoreInfo::new(StoreId::new(1), StoreTime::ZERO);
        assert!(store.can_be_target(&options, StoreTime::ZERO));
        store.state = StoreState::Offline;
        assert!(!store.can_be_target(&options, StoreTime::ZERO));
        assert!(!store.is_schedulable(&options, StoreTime::ZERO));
    }
}

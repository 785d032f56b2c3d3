//! The faults of a liveness run, none of which ever ends.

use std::collections::BTreeMap;

use frames::action::Action;
use types::id::StoreId;

use faults::FaultKind;

/// A fault that makes a store useless to every region.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum StoreFault {
    Crashed,
    Paused,
    FullDisk,
    /// Partitioned from the other stores. As with the next two, the scheduler stays reachable.
    CutOff,
    CannotSend,
    CannotReceive,
}

impl StoreFault {
    /// The faults that Raft tolerates without pre-vote and check quorum.
    pub(super) const BASIC: [Self; 5] =
        [Self::Crashed, Self::Paused, Self::FullDisk, Self::CutOff, Self::CannotSend];

    pub(super) const fn kind(self) -> FaultKind {
        match self {
            Self::Crashed => FaultKind::Crash,
            Self::Paused => FaultKind::Pause,
            Self::FullDisk => FaultKind::DiskFull,
            Self::CutOff => FaultKind::Partition,
            Self::CannotSend | Self::CannotReceive => FaultKind::OneWay,
        }
    }
}

/// One direction of a link between two stores that work otherwise.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct BlockedLink {
    pub(super) from: StoreId,
    pub(super) to: StoreId,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Faults {
    pub(super) stores: BTreeMap<StoreId, StoreFault>,
    pub(super) link: Option<BlockedLink>,
}

impl Faults {
    /// Whether the store can contribute to some quorum.
    pub(super) fn is_working(&self, store: StoreId) -> bool {
        !self.stores.contains_key(&store)
    }

    /// Whether the store belongs to the core: working stores that all reach each other.
    pub(super) fn is_in_core(&self, store: StoreId) -> bool {
        self.is_working(store) && self.link.is_none_or(|link| link.from != store)
    }

    /// Whether the store is usable for every working leader.
    pub(super) fn is_unaffected(&self, store: StoreId) -> bool {
        self.is_in_core(store) && self.link.is_none_or(|link| link.to != store)
    }

    /// The action that injects the fault of `store`, or the network faults for any other store.
    pub(super) fn action(&self, store: StoreId, all: &[StoreId]) -> Action {
        match self.stores.get(&store) {
            Some(StoreFault::Crashed) => Action::Crash { store },
            Some(StoreFault::Paused) => Action::Pause { store },
            Some(StoreFault::FullDisk) => Action::FillDisk { store, full: true },
            _ => {
                let mut links = Vec::new();
                for &from in all {
                    let blocked = all.iter().filter(|to| self.is_blocked(from, **to));
                    links.extend(blocked.map(|to| (from, *to)));
                }
                Action::Block { links }
            }
        }
    }

    fn is_blocked(&self, from: StoreId, to: StoreId) -> bool {
        use StoreFault::{CannotReceive, CannotSend, CutOff};
        let is_cut = matches!(self.stores.get(&from), Some(CutOff | CannotSend))
            || matches!(self.stores.get(&to), Some(CutOff | CannotReceive))
            || self.link == Some(BlockedLink { from, to });
        from != to && is_cut
    }
}

/// Whether more than half of `voters` satisfy `counts`.
pub(super) fn has_majority(voters: &[StoreId], counts: impl Fn(StoreId) -> bool) -> bool {
    2 * voters.iter().filter(|voter| counts(**voter)).count() > voters.len()
}

//! The kinds of runs.

use serde::Serialize;
use strum::{Display, EnumString, VariantArray};

use crate::FaultKind;

/// What a seed runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
#[derive(Display, EnumString, VariantArray)]
#[strum(serialize_all = "lowercase")]
pub enum Profile {
    /// A cluster of stores with their disks and clients.
    Store,
    /// A raw Raft group with membership changes, snapshots and transfers.
    Raft,
    /// A cluster with many regions and a scheduler: splits, moves, snapshots and transfers under
    /// every kind of fault.
    MultiRaft,
    /// A user who operates the page at random. It needs the page's logic, so `cargo xtask soak`
    /// runs it, not this crate.
    Page,
    /// All profiles except [`Profile::Page`].
    All,
}

impl Profile {
    /// Whether clusters of stores with one region are run.
    #[must_use]
    pub const fn has_stores(self) -> bool {
        matches!(self, Self::Store | Self::All)
    }

    /// Whether clusters of stores with many regions are run.
    #[must_use]
    pub const fn has_regions(self) -> bool {
        matches!(self, Self::MultiRaft | Self::All)
    }

    #[must_use]
    pub const fn has_clients(self) -> bool {
        self.has_stores() || self.has_regions()
    }

    /// The kinds of runs that have clients.
    pub fn runs_with_clients(self) -> impl Iterator<Item = Self> {
        let stores = self.has_stores().then_some(Self::Store);
        let regions = self.has_regions().then_some(Self::MultiRaft);
        stores.into_iter().chain(regions)
    }

    /// Whether raw groups are run.
    #[must_use]
    pub const fn has_groups(self) -> bool {
        matches!(self, Self::Raft | Self::All)
    }

    /// Whether runs of this profile have this kind of fault. The disks of raw groups are never
    /// corrupted or wiped. Clusters with one region have neither snapshots nor a scheduler.
    #[must_use]
    pub fn has_fault(self, kind: FaultKind) -> bool {
        let by_groups = FaultKind::BASIC.contains(&kind)
            || FaultKind::OF_HOSTS.contains(&kind)
            || FaultKind::OF_GROUPS.contains(&kind);
        let by_regions = kind != FaultKind::SnapshotCrash;
        let by_stores = by_regions && !FaultKind::OF_REGIONS.contains(&kind);
        self.has_groups() && by_groups
            || self.has_stores() && by_stores
            || self.has_regions() && by_regions
    }
}

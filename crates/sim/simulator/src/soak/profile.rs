//! Soak profiles, which select the kinds of runs.

use strum::{Display, EnumString, VariantArray};

use crate::FaultKind;

/// The kind of run to perform for each seed.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Display, EnumString, VariantArray, Default,
)]
#[strum(serialize_all = "lowercase")]
pub enum Profile {
    /// A cluster of stores with their disks and clients.
    Store,
    /// A raw Raft group with membership changes, snapshots and transfers.
    Raft,
    /// A multi-region cluster with a scheduler, covering splits, moves, snapshots and transfers
    /// under every kind of fault.
    MultiRaft,
    /// A cluster with a scheduler that must make progress while its faults last.
    Liveness,
    /// Random user actions in the web app. This depends on the app's logic, so it is run by
    /// `cargo xtask soak` rather than by this crate.
    Page,
    /// All profiles except [`Profile::Liveness`] and [`Profile::Page`].
    #[default]
    All,
}

impl Profile {
    /// Whether this profile runs single-region clusters.
    #[must_use]
    pub const fn has_single_region(self) -> bool {
        matches!(self, Self::Store | Self::All)
    }

    /// Whether this profile runs multi-region clusters.
    #[must_use]
    pub const fn has_multi_region(self) -> bool {
        matches!(self, Self::MultiRaft | Self::All)
    }

    #[must_use]
    pub const fn has_clients(self) -> bool {
        self.has_single_region() || self.has_multi_region()
    }

    /// Iterates over the included profiles that have a client workload.
    pub fn profiles_with_clients(self) -> impl Iterator<Item = Self> {
        let stores = self.has_single_region().then_some(Self::Store);
        let regions = self.has_multi_region().then_some(Self::MultiRaft);
        stores.into_iter().chain(regions)
    }

    /// Whether this profile runs raw groups.
    #[must_use]
    pub const fn has_raw_groups(self) -> bool {
        matches!(self, Self::Raft | Self::All)
    }

    /// Whether this profile can inject `kind`. Raw groups never have corrupted or wiped disks, and
    /// single-region clusters have no snapshots or scheduler.
    #[must_use]
    pub fn has_fault(self, kind: FaultKind) -> bool {
        let by_groups = FaultKind::BASIC.contains(&kind)
            || FaultKind::HOST_FAULTS.contains(&kind)
            || FaultKind::GROUP_FAULTS.contains(&kind);
        let by_regions = kind != FaultKind::SnapshotCrash;
        let by_stores = by_regions && !FaultKind::REGION_FAULTS.contains(&kind);
        match self {
            Self::Raft => by_groups,
            Self::Store => by_stores,
            Self::MultiRaft => by_regions,
            Self::All => by_groups || by_regions,
            Self::Liveness => FaultKind::LIVENESS_FAULTS.contains(&kind),
            Self::Page => false,
        }
    }
}

//! Soak profiles, which select the kinds of runs.

use strum::{Display, EnumString, VariantArray};

use faults::FaultKind;

/// The kind of run to perform for each seed.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Display, EnumString, VariantArray, Default,
)]
#[strum(serialize_all = "lowercase")]
pub enum Profile {
    /// One region, with faults and commands that target its leader.
    Store,
    /// A multi-region cluster with a scheduler, covering splits, moves, snapshots and transfers
    /// under every kind of fault.
    MultiRaft,
    /// A cluster with a scheduler that must make progress while its faults last.
    Liveness,
    /// Random user actions in the web app. This depends on the app's logic, so it is run by
    /// `cargo xtask soak` rather than by this crate.
    Page,
    /// Both [`Profile::Store`] and [`Profile::MultiRaft`].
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

    /// Whether this profile can inject `kind`.
    #[must_use]
    pub fn has_fault(self, kind: FaultKind) -> bool {
        match self {
            Self::Store => kind != FaultKind::Drift && !FaultKind::REGION_FAULTS.contains(&kind),
            Self::MultiRaft => kind != FaultKind::WideDrift,
            Self::All => true,
            Self::Liveness => FaultKind::LIVENESS_FAULTS.contains(&kind),
            Self::Page => false,
        }
    }
}

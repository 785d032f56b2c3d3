//! The kinds of runs.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::FaultKind;

/// What a seed runs.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
#[serde(rename_all = "lowercase")]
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
    #[default]
    All,
}

/// Future profiles, and the feature that each one needs.
const LATER: [(&str, &str); 1] = [(
    "transactions",
    "the transaction layer on the multi-raft store",
)];

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProfileError {
    #[error("the profile `{name}` is not there yet: it comes with {with}")]
    Later {
        name: &'static str,
        with: &'static str,
    },
    #[error("there is no profile `{name}`; there are: store, raft, multiraft, page, all")]
    Unknown { name: String },
}

impl Profile {
    pub const ALL: [Self; 5] = [
        Self::Store,
        Self::Raft,
        Self::MultiRaft,
        Self::Page,
        Self::All,
    ];

    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Store => "store",
            Self::Raft => "raft",
            Self::MultiRaft => "multiraft",
            Self::Page => "page",
            Self::All => "all",
        }
    }

    pub fn named(name: &str) -> Result<Self, ProfileError> {
        if let Some(profile) = Self::ALL.into_iter().find(|profile| profile.name() == name) {
            return Ok(profile);
        }
        let later = LATER.into_iter().find(|(later, _)| *later == name);
        Err(match later {
            Some((name, with)) => ProfileError::Later { name, with },
            None => ProfileError::Unknown {
                name: name.to_owned(),
            },
        })
    }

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

impl fmt::Display for Profile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_profile_is_found_by_its_name() {
        for profile in Profile::ALL {
            assert_eq!(Profile::named(profile.name()), Ok(profile));
        }
    }

    #[test]
    fn a_profile_that_comes_later_says_with_what() {
        let error = Profile::named("transactions").expect_err("not yet");
        assert_eq!(
            error.to_string(),
            "the profile `transactions` is not there yet: it comes with the transaction layer on \
             the multi-raft store"
        );
        let error = Profile::named("stores").expect_err("a typing error");
        assert!(
            error
                .to_string()
                .contains("store, raft, multiraft, page, all"),
            "{error}"
        );
    }
}

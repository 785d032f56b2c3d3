//! What has put a cluster's guarantees at risk, or has broken them.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use types::{
    id::StoreId,
    verdict::{Cause, Invariant, Moment},
};

/// A destructive action or a failed check. Unlike the checks, which start over, it survives a
/// reload.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Incident {
    pub moment: Moment,
    pub kind: IncidentKind,
}

/// What happened in an [`Incident`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum IncidentKind {
    Wipe {
        store: StoreId,
        /// The ID with which the store restarts. It is `store` if the ID was kept.
        replacement: StoreId,
    },
    Corrupted {
        store: StoreId,
    },
    Removed {
        store: StoreId,
    },
    BugInjected {
        store: StoreId,
        name: String,
    },
    Violation {
        invariant: Invariant,
        store: StoreId,
    },
    /// The history of `key` is not linearizable.
    NotLinearizable {
        key: Bytes,
        /// The user action that explains this, if any.
        cause: Option<Cause>,
    },
}

impl IncidentKind {
    /// The store whose disk the user has destroyed, if any.
    #[must_use]
    pub const fn lost_disk(&self) -> Option<StoreId> {
        match *self {
            Self::Wipe { store, .. } | Self::Corrupted { store } | Self::Removed { store } => {
                Some(store)
            }
            _ => None,
        }
    }
}

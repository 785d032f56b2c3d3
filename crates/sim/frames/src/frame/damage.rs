//! What has put a cluster's guarantees at risk, or has broken them.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use types::{
    id::{OperationId, StoreId},
    verdict::{Cause, Invariant, Moment},
};

use super::Frame;
use crate::action::Identity;

/// The damage since the cluster was created, apart from the reports of unsafe recoveries. Unlike
/// the checks, which start over, it survives a reload.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Damage {
    /// Oldest first.
    pub incidents: Vec<Incident>,
    /// The UI client's recent writes that were acknowledged, and then lost in an unsafe recovery.
    pub lost_operations: Vec<OperationId>,
}

/// A destructive action or a failed check.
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
        identity: Identity,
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

impl Frame {
    /// Whether an unsafe recovery has lost an acknowledged write of the UI client.
    #[must_use]
    pub fn is_lost(&self, operation: OperationId) -> bool {
        self.damage.lost_operations.contains(&operation)
    }
}

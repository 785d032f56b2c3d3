//! The state of the parts of the page that have no module of their own.

use std::rc::Rc;

use protocol::{ClusterName, DiskKind, StorageUse};
use types::{id::StoreId, until::Until, verdict::Violation};

use super::{
    finder::Finder,
    page::{Forms, PartitionTool, Share, Verdict},
    ring::Ring,
    why::Why,
};

/// The results that the side panel can show in place of the inspector.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Findings {
    /// The first invariant violation, if any.
    pub violation: Option<Rc<Violation>>,
    /// The current *Why?* query, if any.
    pub why: Option<Why>,
    /// The verdict whose details are open, if any.
    pub verdict: Option<Verdict>,
    /// The recovery reports that the user has dismissed. They reappear when they change.
    pub dismissed_reports: Vec<types::recovery::RecoveryReport>,
}

/// The selection and the arrangement of the stores on the stage.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Stage {
    /// The selected store, whose details the panels show.
    pub selected: Option<StoreId>,
    /// The active stage tool and its current selection.
    pub partition: PartitionTool,
    /// The order of the stores in their ring.
    pub ring: Ring,
}

/// The contents of the dialogs and menus.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Dialogs {
    /// What the user typed into the open dialog.
    pub forms: Forms,
    /// The state of the *Share* dialog.
    pub share: Share,
    /// The event selected in the last row of the *Run until…* menu. See `State::custom_until`.
    pub(crate) until: Option<Until>,
    /// The symptom finder.
    pub finder: Finder,
}

/// Where the cluster is stored.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Storage {
    /// Where the disks are stored, or `None` until the cluster is open.
    pub disks: Option<DiskKind>,
    /// Whether the cluster was restored from an earlier visit rather than newly created.
    pub resumed: bool,
    /// Set while browser storage is full: the storage usage, and the cluster that the user is about
    /// to delete, if any.
    pub full: Option<(StorageUse, Option<ClusterName>)>,
}

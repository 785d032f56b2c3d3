//! Where the cluster is stored, and what the user would lose with the page.

use protocol::{DiskKind, Notice, StorageUse};

use crate::run::{Content, Origin, Session, notices::PageNotice, opening::Resumed};

/// Where the cluster is stored.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Storage {
    /// Where the disks are stored, or `None` until the cluster is open.
    pub disks: Option<DiskKind>,
    /// Whether the cluster was restored from an earlier visit rather than newly created.
    pub resumed: bool,
    /// Set while browser storage is full.
    pub full: Option<StorageUse>,
    /// Whether the user has agreed to a reload that deletes unsaved data.
    pub(crate) is_abandoned: bool,
}

impl Session {
    /// Whether the whole cluster runs in one worker with in-memory disks. Prepared content resets
    /// its cluster without asking, so it gets no real disks, whatever the URL asks for.
    pub(crate) fn is_simulated(&self) -> bool {
        match &self.setup.content {
            Content::Copy | Content::Lesson(_) | Content::Scenario(_) | Content::File(_) => true,
            Content::Challenge(file) if file.is_some() || self.setup.goal.is_some() => true,
            _ => self.address.simulated.unwrap_or(self.setup.embed),
        }
    }

    /// Whether the cluster is persisted in browser storage and therefore survives a reload.
    #[must_use]
    pub fn is_cluster_persisted(&self) -> bool {
        match self.storage.disks {
            Some(DiskKind::Memory { .. }) => false,
            _ if self.origin == Origin::Copy => !self.is_unsaved_copy(),
            _ => !self.is_simulated(),
        }
    }

    /// Whether a reload would delete what the user has done. Lessons and challenges are restored.
    pub fn has_unsaved_data(&self) -> bool {
        [self, self.home_or_self()].into_iter().any(|session| {
            let newest = session.live.newest.as_ref();
            let has_acted = newest.is_some_and(|frame| frame.latest_action.is_some());
            let is_restored = session.origin.lesson().is_some() || session.is_challenge();
            has_acted && !is_restored && !session.is_cluster_persisted()
        })
    }

    /// Whether the displayed cluster is a copy that could not be saved. Leaving deletes it.
    pub(crate) const fn is_unsaved_copy(&self) -> bool {
        matches!(self.resumed, Some(Resumed::UnsavedCopy(_)))
    }

    /// Whether the browser should ask before it leaves the page, because the user's cluster should
    /// have been saved and is not. An embed must not hold up its host page.
    pub fn asks_before_leaving(&self) -> bool {
        let is_in_memory =
            matches!(self.home_or_self().storage.disks, Some(DiskKind::Memory { .. }));
        (self.is_unsaved_copy() || is_in_memory && self.has_unsaved_data())
            && !self.setup.embed
            && !self.storage.is_abandoned
    }

    /// Replaces the errors that the deletion has caused with their explanation.
    pub(crate) fn report_deleted_storage(&mut self) {
        // Only the notices about the URL still apply.
        self.notices.retain(|shown| matches!(shown.what, PageNotice::Value(_)));
        self.notify(PageNotice::Notice(Notice::StorageDeleted));
    }

    pub(crate) fn shows_deleted_storage(&self) -> bool {
        self.notices.iter().any(|shown| shown.what == PageNotice::Notice(Notice::StorageDeleted))
    }
}

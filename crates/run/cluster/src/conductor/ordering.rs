//! Keeps quick clicks on *Write*, *Compact* and *Restart* in order.
//!
//! At a speed that is slow enough to watch, these clicks are only a few virtual milliseconds apart.
//! The compaction would then miss the write, or the store would fetch the write before it is
//! compacted, and whether the store needs a snapshot would depend on the user's pace.

use frames::{
    OperationState,
    action::{Action, AdminOperation},
};
use types::{
    admin::AdminId,
    id::StoreId,
    store::{AdminCommand, AdminRequest},
};

use super::{Conductor, UI_CLIENT};
use crate::{
    queue::{Event, Key, after_ms},
    slot::{Load, ProcessState},
};

/// How long after its submission a compaction can wait or be waited for, in virtual microseconds.
const MAX_WAIT_US: u64 = 2_000_000;
/// The virtual time after which a postponed event is due again, in milliseconds.
const RETRY_MS: u64 = 10;

impl Conductor {
    /// Whether the request `id` is a compaction that must wait for an earlier write of the user.
    pub(super) fn waits_for_write(&self, id: AdminId) -> bool {
        self.ordered_compactions().filter(|request| request.id == id).any(|request| {
            self.clients[&UI_CLIENT].operations().any(|operation| {
                operation.state == OperationState::Open
                    && operation.command.is_write()
                    && operation.submitted <= request.updated_at
            })
        })
    }

    /// Whether a store that is about to boot must wait for a compaction.
    pub(super) fn is_compacting(&self) -> bool {
        self.ordered_compactions().next().is_some()
    }

    pub(super) fn postpone(&mut self, event: Event) -> Key {
        self.queue.push(after_ms(self.now, RETRY_MS), event)
    }

    pub(super) fn postpone_boot(&mut self, store: StoreId) {
        let boot = self.postpone(Event::Boot { store });
        self.slot_mut(store).state = ProcessState::Starting(Load::Due { boot, loaded: true });
    }

    /// The recent, pending requests to compact a whole log that can complete without another store.
    /// There are none under a workload, whose writes never end, or before the user's first request,
    /// so that the soaks still restart stores in the middle of a compaction.
    fn ordered_compactions(&self) -> impl Iterator<Item = AdminOperation> {
        self.admin.operations().filter(|operation| {
            let Action::Admin {
                request: AdminRequest { region, command: AdminCommand::CompactLog { keep: 0 } },
                ..
            } = operation.action
            else {
                return false;
            };
            operation.state.is_pending()
                && self.now.since(operation.updated_at) < MAX_WAIT_US
                && !self.has_workload()
                && self.clients[&UI_CLIENT].operations().next().is_some()
                && self.projection.missing_voters(region, &|store| self.is_up(store)).is_none()
        })
    }
}

//! Numbers regions consecutively, apart from the IDs of peers.

use serde::Serialize;
use types::{
    id::{RegionId, StoreId},
    scheduler::FromScheduler,
    sorted::SortedMap,
    store::{Region, RegionEpoch},
};

use crate::ids::MAX_OBSERVED_ID;

/// The maximum number of remembered splits, and of responses that wait for the disk.
const MAX_SPLITS: usize = 256;

/// The allocator of region IDs. Reserving a block of IDs would leave a gap after every restart, so
/// each ID is persisted before the response that contains it is sent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct RegionIds {
    next: RegionId,
    /// The value of `next` in the last write that was started.
    written: RegionId,
    /// The value of `next` on disk.
    durable: RegionId,
    /// Each region's last requested split. Only one split can apply at an epoch, so repeated
    /// requests share their ID.
    requested: SortedMap<RegionId, (RegionEpoch, RegionId)>,
    held: Vec<HeldResponse>,
}

/// A response that waits until its region ID is on disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
struct HeldResponse {
    id: RegionId,
    to: StoreId,
    message: FromScheduler,
}

impl RegionIds {
    pub(crate) const fn starting_at(next: RegionId) -> Self {
        Self { next, written: next, durable: next, requested: SortedMap::new(), held: Vec::new() }
    }

    /// Advances the counter past `id`, which is already in use.
    pub(crate) fn skip_past(&mut self, id: RegionId) {
        self.next = self.next.max(RegionId::new(id.get().min(MAX_OBSERVED_ID)).next());
    }

    /// The ID of the region that a split of `parent` creates, or `None` if there is none to give.
    pub(crate) fn allocate(&mut self, parent: &Region) -> Option<RegionId> {
        if self.held.len() == MAX_SPLITS || self.next.get() > MAX_OBSERVED_ID {
            return None;
        }
        if let Some(&(epoch, id)) = self.requested.get(&parent.id)
            && epoch == parent.epoch
        {
            return Some(id);
        }
        if self.requested.len() == MAX_SPLITS {
            self.requested.pop_first();
        }
        let id = self.next;
        self.next = id.next();
        self.requested.insert(parent.id, (parent.epoch, id));
        Some(id)
    }

    /// Holds `message` until `id` is on disk.
    pub(crate) fn hold(&mut self, id: RegionId, to: StoreId, message: FromScheduler) {
        self.held.push(HeldResponse { id, to, message });
    }

    /// Takes the responses that can be sent, with their recipients.
    pub(crate) fn release(&mut self) -> impl Iterator<Item = (StoreId, FromScheduler)> {
        let durable = self.durable;
        self.held.extract_if(.., move |held| held.id < durable).map(|held| (held.to, held.message))
    }

    /// Returns the counter if it has changed since the last write. The caller must persist it.
    pub(crate) fn start_write(&mut self) -> Option<RegionId> {
        let before = std::mem::replace(&mut self.written, self.next);
        (before != self.next).then_some(self.next)
    }

    pub(crate) const fn on_durable(&mut self) {
        self.durable = self.written;
    }
}

//! Compares a store's fields and rows with their values before the user's latest action.

use frames::{BeforeAction, StoreFrame};
use types::{
    disk::RowKey,
    raft::HardState,
    view::{PeerView, RowView, RowsView},
};

use crate::{Page, cluster::is_alive, features::inspector::row_text::is_listed};

/// A row before and after a change. A deleted row has no new value, and an added row no old one.
pub type RowChange<'a> = (Option<&'a RowView>, Option<&'a RowView>);

/// The rows that differ between two states of a disk: the deleted, the added and the changed ones,
/// each in key order.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct RowChanges<'a>(pub [Vec<RowChange<'a>>; 3]);

impl<'a> RowChanges<'a> {
    #[must_use]
    pub fn new(before: &'a RowsView, now: &'a RowsView) -> Self {
        let [mut deleted, mut added, mut changed] = Self::default().0;
        for old in before.rows.iter().filter(is_listed) {
            if find_row(now, &old.row.key).is_none() {
                deleted.push((Some(old), None));
            }
        }
        for new in now.rows.iter().filter(is_listed) {
            match find_row(before, &new.row.key) {
                None => added.push((None, Some(new))),
                Some(old) if old.row.value != new.row.value => changed.push((Some(old), Some(new))),
                Some(_) => {}
            }
        }
        Self([deleted, added, changed])
    }

    /// The numbers of deleted, added and changed rows.
    #[must_use]
    pub fn counts(&self) -> [usize; 3] {
        self.0.each_ref().map(Vec::len)
    }
}

/// The row of `disk` that has this key.
#[must_use]
pub fn find_row<'a>(disk: &'a RowsView, key: &RowKey) -> Option<&'a RowView> {
    let at = disk.rows.binary_search_by(|view| view.row.key.cmp(key));
    disk.rows.get(at.ok()?)
}

/// The rows that `store` had before the latest action, if the page read them at the time.
pub fn rows_before_action<'a>(page: &'a Page, store: &StoreFrame) -> Option<&'a RowsView> {
    let before = page.inspector.before.as_ref().filter(|_| !page.session.shows_recording())?;
    let latest = page.session.frame()?.latest_action.as_ref()?;
    let is_same = latest.action == before.action && latest.at >= before.at;
    before.disks.iter().find(|disk| is_same && disk.store == store.id)
}

/// The state of the displayed region before the latest action, if that action was about it.
fn before_action(page: &Page) -> Option<&BeforeAction> {
    let frame = page.session.frame()?;
    let report = frame.latest_action.as_ref()?;
    (report.region == frame.region.id).then_some(&report.before)
}

/// The state that the peer on `store` had before the latest action. Values that the frame does not
/// keep are copied from `store`, so they never appear as changed.
pub(super) fn store_before_action(page: &Page, store: &StoreFrame) -> Option<StoreFrame> {
    let old = before_action(page)?.peer_on(store.id).filter(|old| Some(old.peer) == store.peer)?;
    Some(StoreFrame {
        role: old.role,
        term: old.term,
        vote: old.vote,
        leader: old.leader,
        truncated: old.truncated,
        last: old.last,
        durable: old.durable,
        commit: old.commit,
        applied: old.applied,
        flushed: old.flushed,
        ..store.clone()
    })
}

/// The state of the `peer` that a store has reported, as it was before the latest action.
#[must_use]
pub fn peer_before_action(
    page: &Page,
    store: &StoreFrame,
    peer: &PeerView,
) -> Option<(StoreFrame, PeerView)> {
    // The last response of a store that is down can be older than the action.
    if !is_alive(&store.status) || store.peer != Some(peer.peer) {
        return None;
    }
    let before = before_action(page)?;
    let old = store_before_action(page, store)?;
    // The frame has only the newest version of the region, which this peer may not have applied.
    let newest = before.region.as_ref()?;
    let was_current = before.peer_on(store.id)?.epoch == newest.epoch;
    let peer_on = |store: Option<_>| Some(newest.peer_on(store?)?.id);
    let view = PeerView {
        region: if was_current { newest } else { &peer.region }.clone(),
        role: old.role,
        leader: peer_on(old.leader),
        hard_state: HardState { term: old.term, vote: peer_on(old.vote), commit: old.commit },
        truncated: old.truncated,
        last: old.last,
        persisted: old.durable,
        applied: old.applied,
        flushed: old.flushed,
        progress: Vec::new(),
        votes: Vec::new(),
        log: Vec::new(),
        data: Vec::new(),
        ..*peer
    };
    Some((old, view))
}

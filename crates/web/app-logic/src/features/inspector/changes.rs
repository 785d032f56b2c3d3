//! Compares a store's fields and rows with their values before the user's latest action.

use frames::StoreFrame;
use types::{
    disk::{FieldValue, RowKey},
    raft::HardState,
    view::{PeerView, RowView, RowsView},
};

use crate::{Model, cluster::is_alive, features::caption::report::Report};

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
        for old in &before.rows {
            if find_row(now, &old.row.key).is_none() {
                deleted.push((Some(old), None));
            }
        }
        for new in &now.rows {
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

    pub(crate) fn deleted(&self) -> impl Iterator<Item = &RowKey> {
        self.0[0].iter().filter_map(|(old, _)| Some(&(*old)?.row.key))
    }
}

/// The row of `disk` that has this key.
#[must_use]
pub fn find_row<'a>(disk: &'a RowsView, key: &RowKey) -> Option<&'a RowView> {
    let at = disk.rows.binary_search_by(|view| view.row.key.cmp(key));
    disk.rows.get(at.ok()?)
}

/// The report, if the displayed time is after its action.
fn report_to_compare(model: &Model) -> Option<&Report> {
    let report = model.caption.shown_report(&model.session)?;
    let is_after = model.session.frame.as_ref()?.now >= report.at?;
    (is_after && report.after.is_some()).then_some(report)
}

/// The rows that `store` had before the user's latest action, if they were read.
#[must_use]
pub fn rows_before_action<'a>(model: &'a Model, store: &StoreFrame) -> Option<&'a RowsView> {
    report_to_compare(model)?.disk(store.id)
}

/// The state that the peer on `store` had before the user's latest action.
pub(super) fn store_before_action<'a>(
    model: &'a Model,
    store: &StoreFrame,
) -> Option<&'a StoreFrame> {
    let report = report_to_compare(model)?;
    report.peer_in(&report.before, store.id).filter(|old| old.peer == store.peer)
}

/// The state that `store` and its `peer` had before the user's latest action. It is rebuilt
/// from the frame, because a store that was down could not be queried. Values that frames lack
/// are copied from `peer`, so they never appear as changed.
#[must_use]
pub fn peer_before_action<'a>(
    model: &'a Model,
    store: &StoreFrame,
    peer: &PeerView,
) -> Option<(&'a StoreFrame, PeerView)> {
    // The last response of a store that is down can be older than the action.
    let report = report_to_compare(model).filter(|_| is_alive(&store.status))?;
    let old = report.peer_in(&report.before, store.id).filter(|old| old.peer == Some(peer.peer))?;
    // A frame has only the newest version of the region. The disk shows whether this peer had
    // applied that version.
    let newest = &report.before.region;
    let epoch = FieldValue::Text(newest.epoch.to_string());
    let key = RowKey::RegionState { region: newest.id };
    let row = report.disk(store.id).and_then(|disk| find_row(disk, &key));
    let was_current = row.is_some_and(|row| row.fields.iter().any(|field| field.value == epoch));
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

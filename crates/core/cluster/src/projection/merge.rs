//! Finds the regions that an unsafe recovery must replace together, because they may be merging.
//!
//! If only one of them were replaced, the old replicas could return and commit the merge. The
//! merged region would then own some keys of the new generation and some of the old one.

use types::{
    id::{RegionId, StoreId},
    merge::MergeMessage,
    store::{PeerMessage, Region, RegionEpoch, StoreMessage},
};

use super::{Projection, RegionView};

/// The epochs for which a source's leader has started a replica check.
#[derive(Debug, Clone, Copy)]
pub(super) struct Attempt {
    source_epoch: RegionEpoch,
    target: RegionId,
    target_epoch: RegionEpoch,
}

impl Projection {
    /// Records `message` if it starts a merge. No store knows enough to replace this record: a
    /// survivor may have passed the check and then missed `PrepareMerge`.
    pub(crate) fn record_merge_check(&mut self, message: &StoreMessage) {
        if let PeerMessage::Merge(MergeMessage::Check { target, epoch }) = message.body
            && let Some(view) = self.regions.get_mut(&message.region)
            && view
                .merge
                .is_none_or(|it| (it.source_epoch, it.target_epoch) < (message.epoch, epoch))
        {
            view.merge = Some(Attempt { source_epoch: message.epoch, target, target_epoch: epoch });
        }
    }

    /// Returns the source and the target of the merge of `view`, if `store` has both unmerged, and
    /// the merge can still commit or has committed elsewhere. Both have their newest members.
    fn unfinished_merge(&self, view: &RegionView, store: StoreId) -> Option<[Region; 2]> {
        let attempt = view.merge?;
        let target = self.regions.get(&attempt.target)?;
        let left = view.member_on(store)?.region.as_ref()?;
        let right = target.member_on(store)?.region.as_ref()?;
        let (source, newest) = (&view.region, &target.region);
        // `PrepareMerge` increments the version once, and a rollback increments it again.
        let is_source_unchanged = source.epoch.conf_ver == attempt.source_epoch.conf_ver
            && source.epoch.version <= attempt.source_epoch.version + 1
            && (&source.start, &source.end) == (&left.start, &left.end);
        let is_committed = (&newest.start, &newest.end) == (&left.start, &right.end);
        let is_unfinished = is_source_unchanged
            && right.epoch == attempt.target_epoch
            && (newest.epoch == right.epoch || is_committed && !target.is_replaced);
        is_unfinished.then(|| {
            let mut unmerged = newest.clone();
            unmerged.start = right.start.clone();
            [source.clone(), unmerged]
        })
    }

    /// The regions that unfinished merges on `store` connect to `region`.
    pub(crate) fn merge_partners(&self, region: RegionId, store: StoreId) -> Vec<Region> {
        let views = self.regions.values();
        let merges: Vec<_> = views.filter_map(|view| self.unfinished_merge(view, store)).collect();
        let mut partners: Vec<Region> = Vec::new();
        loop {
            let is_known = |it: &Region| it.id == region || partners.iter().any(|p| p.id == it.id);
            let Some([left, right]) = merges.iter().find(|[a, b]| is_known(a) != is_known(b))
            else {
                return partners;
            };
            partners.push(if is_known(left) { right } else { left }.clone());
        }
    }
}

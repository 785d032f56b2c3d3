//! Finds the regions that an unsafe recovery must replace together, because they may be merging.
//!
//! If only one of them were replaced, the old replicas could return and commit the merge. The
//! merged region would then own some keys of the new generation and some of the old one.

use serde::{Deserialize, Serialize};
use types::{
    id::{RegionId, StoreId},
    merge::MergeMessage,
    store::{PeerMessage, Region, RegionEpoch, StoreMessage},
};

use super::Projection;

/// The epochs for which a source's leader has started a replica check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct MergeAttempt {
    pub(super) source: RegionId,
    source_epoch: RegionEpoch,
    target_epoch: RegionEpoch,
    target: RegionId,
}

/// The two sides of a merge, with their ranges from before it and their newest members.
struct UnfinishedMerge {
    source: Region,
    target: Region,
}

impl Projection {
    /// Records `message` if it starts a merge. No store knows enough to replace this record: a
    /// survivor may have passed the check and then missed `PrepareMerge`.
    pub(crate) fn record_merge_check(&mut self, message: &StoreMessage) {
        if let PeerMessage::Merge(MergeMessage::Check { target, epoch }) = message.body {
            let attempt = MergeAttempt {
                source: message.region,
                source_epoch: message.epoch,
                target_epoch: epoch,
                target,
            };
            let last = self.merges.entry(attempt.source).or_insert(attempt);
            *last = attempt.max(*last);
        }
    }

    /// Each region's last merge attempt, starting with the newest region.
    pub(crate) fn merge_attempts(&self) -> impl Iterator<Item = MergeAttempt> {
        self.merges.values().rev().copied()
    }

    /// Returns the merge of `attempt` if `store` has both regions unmerged, and the merge can still
    /// commit or has committed elsewhere.
    fn unfinished_merge(&self, attempt: &MergeAttempt, store: StoreId) -> Option<UnfinishedMerge> {
        let source_view = self.regions.get(&attempt.source)?;
        let target_view = self.regions.get(&attempt.target)?;
        let local_source = source_view.member_on(store)?.region.as_ref()?;
        let local_target = target_view.member_on(store)?.region.as_ref()?;
        let source = &source_view.region;
        let target = &target_view.region;

        // `PrepareMerge` increments the version once, and a rollback increments it again.
        let may_be_prepared =
            source.epoch.version.saturating_sub(1) <= attempt.source_epoch.version;
        let has_same_members =
            source.epoch.membership_version() == attempt.source_epoch.membership_version();
        let has_same_range = source.start == local_source.start && source.end == local_source.end;
        let is_source_unchanged = may_be_prepared && has_same_members && has_same_range;
        if !is_source_unchanged || local_target.epoch != attempt.target_epoch {
            return None;
        }

        let can_commit = target.epoch == local_target.epoch;
        let has_committed = target.start == local_source.start
            && target.end == local_target.end
            && !target_view.is_replaced;
        (can_commit || has_committed).then(|| UnfinishedMerge {
            source: source.clone(),
            target: Region { start: local_target.start.clone(), ..target.clone() },
        })
    }

    /// The regions that unfinished merges on `store` connect to `region`.
    pub(crate) fn merge_partners(&self, region: RegionId, store: StoreId) -> Vec<Region> {
        let merges: Vec<UnfinishedMerge> = self
            .merges
            .values()
            .filter_map(|attempt| self.unfinished_merge(attempt, store))
            .collect();
        let mut partners: Vec<Region> = Vec::new();
        loop {
            let is_connected = |side: &Region| {
                side.id == region || partners.iter().any(|partner| partner.id == side.id)
            };
            let next = merges.iter().find_map(|merge| {
                match (is_connected(&merge.source), is_connected(&merge.target)) {
                    (true, false) => Some(&merge.target),
                    (false, true) => Some(&merge.source),
                    _ => None,
                }
            });
            match next {
                Some(partner) => partners.push(partner.clone()),
                None => return partners,
            }
        }
    }
}

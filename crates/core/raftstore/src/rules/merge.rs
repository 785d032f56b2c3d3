//! Rules for region merges.

use types::store::RegionEpoch;

/// Whether a committed `CommitMerge` takes effect, given the target's epoch when the merge was
/// prepared. After any change, the regions may be misaligned and the source may have rolled back.
#[must_use]
pub fn is_merge_target_current(prepared: RegionEpoch, current: RegionEpoch) -> bool {
    prepared == current
}

/// The input of [`should_roll_back_merge`]: what one store has applied of a merge's target.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RollbackCheck {
    /// Whether the target has left the epoch that the merge was prepared for.
    pub has_changed: bool,
    /// Whether the target still starts where the source ends.
    pub is_adjacent: bool,
}

/// Whether a store has proof that a merge can never commit. A newer epoch alone is no proof,
/// because committing the merge also changes the epoch.
#[must_use]
pub fn should_roll_back_merge(check: &RollbackCheck) -> bool {
    check.has_changed && check.is_adjacent
}

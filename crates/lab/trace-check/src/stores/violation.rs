//! Violations of TinyKV store invariants.

use i18n::{Key, Message, key, message};
use serde::{Deserialize, Serialize};
use trace::ResponseFlaw;
use types::verdict::Invariant;

use super::region::Difference;
use crate::anomaly::UNKNOWN_CAUSE;

/// A violation of a store invariant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum StoreViolation {
    /// Two regions on one store have overlapping key ranges. `other` is the one that was persisted
    /// first.
    RegionsOverlap { region: u32, other: u32 },
    /// Two stores disagree about the keys or the members of a region in the same epoch.
    RegionsDiffer { region: u32, version: u64, conf: u64, difference: Difference },
    /// A region's epoch `(version, conf_ver)` decreases on a store.
    EpochDecreased { from: (u64, u64), to: (u64, u64) },
    /// A store persists an applied index above the commit index.
    AppliedEarly { index: u64, commit: u64 },
    /// The persisted applied index decreases. `is_apply` is false if the write initializes a peer
    /// or installs a snapshot.
    IndexDecreased { from: u64, to: u64, is_apply: bool },
    /// An entry is marked as applied on disk before its data is written.
    DataAfterIndex { index: u64 },
    /// A removed peer keeps applying entries.
    RemovedApplies,
    /// Two stores applied the same entries but have different data. `keys` holds their key counts.
    DataDiffer { index: u64, keys: (u64, u64) },
    /// After a restart, a store writes the data of entries that it had already marked as applied.
    AppliedAgain { index: u64 },
    /// A peer writes a key that another region owns.
    StrayKey { region: u32 },
    /// Two stores applied the same entries but persisted different epochs.
    EpochsDiffer { index: u64, epochs: [(u64, u64); 2] },
    /// A store sends an invalid response to a client.
    Responds(ResponseFlaw),
    /// `conf_ver` increases by one to `conf`, but nothing else changes.
    EpochWithoutChange { conf: u64 },
    /// A region has two peers on one store. `is_repeated` is set if they have the same ID.
    /// Otherwise the store may just as well have missed the removal of the first.
    PeersShareStore { region: u32, is_repeated: bool },
    /// A region's end key is not greater than its start key.
    EmptyRegion { region: u32 },
    /// The number of Raft members differs from that of the persisted region.
    MembersDiffer { counted: u64, saved: u64, source: MembersSource },
    /// After a snapshot, the persisted last index is below the applied index.
    LogBeforeSnapshot { index: u64, last: u64 },
    /// A snapshot lowers the persisted applied index.
    OldSnapshot { from: u64, to: u64 },
    /// `Advance` marks an entry as applied that no `Ready` contained.
    Skipped { index: u64 },
    /// A store has split off `region`, but has not saved both regions. `unsaved_old` is the region
    /// whose saved range still includes the new region.
    SplitNotSaved { region: u32, is_new_saved: bool, unsaved_old: Option<u32> },
    /// Two stores apply the same split, but create different regions.
    SplitsDiffer { region: u32, difference: Difference },
}

/// The kind of event that most recently required an update of the Raft membership.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum MembersSource {
    #[default]
    Start,
    Snapshot,
    Change,
}

impl MembersSource {
    const fn advice(self) -> Key {
        match self {
            Self::Start => key!("advice-store-members-of-disk"),
            Self::Snapshot => key!("advice-store-members-of-snapshot"),
            Self::Change => key!("advice-store-change-both"),
        }
    }
}

fn unsaved_split_title(region: u64, is_new_saved: bool, unsaved_old: Option<u64>) -> Message {
    match unsaved_old {
        None => message!("rule-store-unsaved-new", region),
        Some(old) if is_new_saved => message!("rule-store-unsaved-old", region, old),
        Some(old) => message!("rule-store-unsaved-split", region, old),
    }
}

impl StoreViolation {
    pub(crate) const fn invariant(self) -> Invariant {
        match self {
            Self::RegionsOverlap { .. } | Self::StrayKey { .. } => Invariant::DisjointRanges,
            Self::RegionsDiffer { .. }
            | Self::SplitsDiffer { .. }
            | Self::EpochWithoutChange { .. } => Invariant::EpochConsistency,
            Self::Responds(_) => Invariant::Linearizable,
            Self::PeersShareStore { .. } | Self::MembersDiffer { .. } => Invariant::Membership,
            Self::EmptyRegion { .. } | Self::SplitNotSaved { .. } => Invariant::SplitCoverage,
            Self::LogBeforeSnapshot { .. } => Invariant::AtomicSnapshot,
            Self::EpochDecreased { .. }
            | Self::IndexDecreased { .. }
            | Self::OldSnapshot { .. } => Invariant::Monotonic,
            Self::AppliedEarly { .. } | Self::DataAfterIndex { .. } | Self::Skipped { .. } => {
                Invariant::Order
            }
            Self::RemovedApplies => Invariant::RemovalPermanent,
            Self::DataDiffer { .. } | Self::AppliedAgain { .. } | Self::EpochsDiffer { .. } => {
                Invariant::StateMachineSafety
            }
        }
    }

    /// Describes this violation. The caller adds the two stores as `$server` and `$other`.
    pub(crate) fn title(self) -> Message {
        let id = |region: u32| u64::from(region);
        match self {
            Self::RegionsOverlap { region, other } => {
                message!("rule-store-overlap", region = id(region), second = id(other))
            }
            Self::RegionsDiffer { region, version, conf, difference } => {
                let difference = difference.title();
                message!("rule-store-mismatch", region = id(region), version, conf, difference)
            }
            Self::SplitsDiffer { region, difference } => {
                let difference = difference.title();
                message!("rule-store-other-split", region = id(region), difference)
            }
            Self::SplitNotSaved { region, is_new_saved, unsaved_old } => {
                unsaved_split_title(id(region), is_new_saved, unsaved_old.map(id))
            }
            Self::EpochDecreased { from, to } => message!(
                "rule-store-epoch",
                version = from.0,
                conf = from.1,
                new_version = to.0,
                new_conf = to.1
            ),
            Self::AppliedEarly { index, commit } => message!("rule-store-early", index, commit),
            Self::IndexDecreased { from, to, .. } => message!("rule-store-index", index = from, to),
            Self::OldSnapshot { from, to } => {
                message!("rule-store-stale-snapshot", index = from, to)
            }
            Self::DataAfterIndex { index } => message!("rule-store-late-data", index),
            Self::Skipped { index } => message!("rule-store-skipped", index),
            Self::RemovedApplies => message!("rule-store-removed"),
            Self::DataDiffer { index, keys } => {
                message!(key!("rule-store-other-data"), index, keys = keys.0, other_keys = keys.1)
            }
            Self::AppliedAgain { index } => message!("rule-store-again", index),
            Self::StrayKey { region } => {
                message!("rule-store-key-outside-region", region = id(region))
            }
            Self::EpochsDiffer { index, epochs } => message!(
                key!("rule-store-other-epoch"),
                index,
                version = epochs[0].0,
                conf = epochs[0].1,
                other_version = epochs[1].0,
                other_conf = epochs[1].1
            ),
            Self::Responds(ResponseFlaw::Second) => message!("rule-store-twice"),
            Self::Responds(ResponseFlaw::NoHeader) => message!("rule-store-no-header"),
            Self::Responds(ResponseFlaw::OtherResults) => message!("rule-store-other-results"),
            Self::Responds(ResponseFlaw::NoTxn) => message!("rule-store-no-txn"),
            Self::EpochWithoutChange { conf } => message!("rule-store-no-change", conf),
            Self::PeersShareStore { region, .. } => {
                message!("rule-store-two-peers", region = id(region))
            }
            Self::EmptyRegion { region } => message!("rule-store-empty", region = id(region)),
            Self::LogBeforeSnapshot { index, last } => {
                message!("rule-store-stale-log", index, last)
            }
            Self::MembersDiffer { counted, saved, .. } => {
                message!("rule-store-other-members", counted, saved)
            }
        }
    }

    /// Returns the message keys for a generic summary of this kind of violation and for advice on
    /// fixing it.
    pub(crate) const fn summary_keys(self) -> (Key, Key) {
        match self {
            Self::RegionsOverlap { .. } => (key!("summary-store-overlap"), UNKNOWN_CAUSE),
            Self::SplitsDiffer { .. } => (key!("summary-store-other-split"), UNKNOWN_CAUSE),
            Self::SplitNotSaved { .. } => {
                (key!("summary-store-unsaved-split"), key!("advice-store-save-split"))
            }
            Self::RegionsDiffer { .. } => (key!("summary-store-mismatch"), UNKNOWN_CAUSE),
            Self::EpochDecreased { .. } => {
                (key!("summary-store-epoch"), key!("advice-store-keep-epoch"))
            }
            Self::AppliedEarly { .. } => {
                (key!("summary-store-early"), key!("advice-store-apply-committed"))
            }
            Self::IndexDecreased { is_apply: false, .. } => {
                (key!("summary-store-index"), UNKNOWN_CAUSE)
            }
            Self::IndexDecreased { .. } => {
                (key!("summary-store-index"), key!("advice-store-apply-once"))
            }
            Self::OldSnapshot { .. } => {
                (key!("summary-stale-snapshot"), key!("advice-skip-stale-snapshot"))
            }
            Self::DataAfterIndex { .. } => {
                (key!("summary-store-late-data"), key!("advice-store-save-together"))
            }
            Self::Skipped { .. } => (key!("summary-applied-gap"), key!("advice-store-advance")),
            Self::RemovedApplies => {
                (key!("summary-store-removed"), key!("advice-store-stop-removed"))
            }
            Self::DataDiffer { .. } => (key!("summary-store-other-data"), UNKNOWN_CAUSE),
            Self::AppliedAgain { .. } => {
                (key!("summary-store-again"), key!("advice-store-apply-once"))
            }
            Self::StrayKey { .. } => {
                (key!("summary-store-key-outside-region"), key!("advice-store-check-key"))
            }
            Self::EpochsDiffer { .. } => (key!("summary-store-other-epoch"), UNKNOWN_CAUSE),
            Self::Responds(ResponseFlaw::Second) => {
                (key!("summary-store-twice"), key!("advice-store-respond-once"))
            }
            Self::Responds(ResponseFlaw::NoHeader) => {
                (key!("summary-store-incomplete"), key!("advice-store-set-header"))
            }
            Self::Responds(ResponseFlaw::OtherResults) => {
                (key!("summary-store-other-results"), key!("advice-store-match-proposal"))
            }
            Self::Responds(ResponseFlaw::NoTxn) => {
                (key!("summary-store-incomplete"), key!("advice-store-set-txn"))
            }
            Self::EpochWithoutChange { .. } => {
                (key!("summary-store-no-change"), key!("advice-store-skip-repeated"))
            }
            Self::PeersShareStore { is_repeated: false, .. } => {
                (key!("summary-store-two-peers"), UNKNOWN_CAUSE)
            }
            Self::PeersShareStore { .. } => {
                (key!("summary-store-two-peers"), key!("advice-store-skip-repeated"))
            }
            Self::EmptyRegion { .. } => {
                (key!("summary-store-empty"), key!("advice-store-check-split"))
            }
            Self::LogBeforeSnapshot { .. } => {
                (key!("summary-store-stale-log"), key!("advice-store-set-last"))
            }
            Self::MembersDiffer { source, .. } => {
                (key!("summary-store-other-members"), source.advice())
            }
        }
    }

    /// Describes the first or second of the two conflicting events. The message has the same
    /// arguments as [`Self::title`].
    pub(crate) fn event_title(self, is_first: bool) -> Message {
        let key = self.event_message_key(is_first).as_str().into();
        Message { key, ..self.title() }
    }

    const fn event_message_key(self, is_first: bool) -> Key {
        match (self, is_first) {
            (Self::RegionsOverlap { .. }, true) => key!("event-store-owns-other"),
            (Self::RegionsOverlap { .. }, false) => key!("event-store-owns"),
            (Self::SplitNotSaved { .. }, true) => key!("event-store-last-saves"),
            (Self::SplitNotSaved { .. } | Self::SplitsDiffer { .. }, _) => {
                key!("event-store-creates")
            }
            (Self::RegionsDiffer { .. }, _) => key!("event-store-saves-region"),
            (Self::EpochDecreased { .. }, true) => key!("event-store-saves-region"),
            (Self::EpochDecreased { .. }, false) => key!("event-store-has-stale-epoch"),
            (Self::AppliedEarly { .. } | Self::LogBeforeSnapshot { .. }, _) => {
                key!("event-store-saves-index")
            }
            (Self::IndexDecreased { .. } | Self::OldSnapshot { .. }, true) => {
                key!("event-store-saves-index")
            }
            (Self::IndexDecreased { .. } | Self::OldSnapshot { .. }, false) => {
                key!("event-store-saves-stale-index")
            }
            (Self::DataAfterIndex { .. } | Self::AppliedAgain { .. }, true) => {
                key!("event-store-saves-index")
            }
            (Self::DataAfterIndex { .. } | Self::AppliedAgain { .. }, false) => {
                key!("event-store-saves-data")
            }
            (Self::Skipped { .. }, _) => key!("rule-store-skipped"),
            (Self::RemovedApplies, true) => key!("event-store-is-removed"),
            (Self::RemovedApplies, false) => key!("event-store-still-saves"),
            (Self::DataDiffer { .. }, true) => key!("event-store-holds"),
            (Self::DataDiffer { .. }, false) => key!("event-store-holds-others"),
            (Self::StrayKey { .. }, _) => key!("event-store-saves-data"),
            (Self::EpochsDiffer { .. }, true) => key!("event-store-is-in-epoch"),
            (Self::EpochsDiffer { .. }, false) => key!("event-store-is-in-other-epoch"),
            (Self::Responds(ResponseFlaw::Second), false) => key!("event-store-responds-again"),
            (Self::Responds(_), _) => key!("event-store-responds"),
            (Self::EpochWithoutChange { .. }, true) => key!("event-store-saves-region"),
            (Self::EpochWithoutChange { .. }, false) => key!("event-store-saves-same-peers"),
            (Self::PeersShareStore { .. } | Self::EmptyRegion { .. }, _) => {
                key!("event-store-owns")
            }
            (Self::MembersDiffer { .. }, true) => key!("event-store-saves-region"),
            (Self::MembersDiffer { .. }, false) => key!("event-store-counts-peers"),
        }
    }
}

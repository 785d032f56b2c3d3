//! A region's metadata, as one trace line reports it.

use i18n::{Message, message};
use serde::{Deserialize, Serialize};
use trace::{Members, Saved, from_hex, store_of};

use super::{RawLine, StoreViolation};

/// A region on one store.
#[derive(Debug, Clone)]
pub(super) struct Region {
    pub(super) version: u64,
    pub(super) conf: u64,
    /// The hex-encoded start key.
    start: Box<str>,
    /// The hex-encoded exclusive end key, or empty if the region is unbounded.
    end: Box<str>,
    pub(super) peer_ids: Vec<u64>,
    /// The store of each peer, or `None` if the trace line lacks them.
    pub(super) store_ids: Option<Vec<u64>>,
    pub(super) raw: RawLine,
}

/// The part of a region that two stores disagree about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Difference {
    Range,
    Epoch,
    Peers,
}

/// A region's metadata, formatted for the events of a violation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RegionText {
    range: String,
    epoch: String,
    peers: String,
}

impl Region {
    /// Returns the region in `saved`, or `None` if it has none.
    pub(super) fn new(saved: &Saved<'_>, raw: RawLine) -> Option<Self> {
        let Saved::Region { version, conf, keys, members, stores, is_removed: false } = saved
        else {
            return None;
        };
        Some(Self {
            version: *version,
            conf: *conf,
            start: keys.0.into(),
            end: keys.1.into(),
            peer_ids: members.clone(),
            store_ids: stores.clone(),
            raw,
        })
    }

    /// Whether this region has all keys of `other`.
    pub(super) fn covers(&self, other: &Self) -> bool {
        let covers_end = self.end.is_empty() || !other.end.is_empty() && other.end <= self.end;
        self.start <= other.start && covers_end && self.overlaps(other)
    }

    /// Whether this region is what remains after `new` was split off its end.
    pub(super) fn is_left_half_beside(&self, new: &Self) -> bool {
        !self.end.is_empty() && self.end == new.start && self.version == new.version
    }

    pub(super) fn difference(&self, other: &Self) -> Option<Difference> {
        if self.start != other.start || self.end != other.end {
            Some(Difference::Range)
        } else if self.epoch() != other.epoch() {
            Some(Difference::Epoch)
        } else {
            (!self.has_same_members(other)).then_some(Difference::Peers)
        }
    }

    /// Returns the ID of the peer on the store that reported this region.
    pub(super) fn own_peer_id(&self) -> Option<u64> {
        let store = u64::from(store_of(self.raw.server));
        let position = self.store_ids.as_ref()?.iter().position(|id| *id == store)?;
        self.peer_ids.get(position).copied()
    }

    pub(super) fn overlaps(&self, other: &Self) -> bool {
        let ends_before = |one: &Self, next: &Self| !one.end.is_empty() && one.end <= next.start;
        !ends_before(self, other) && !ends_before(other, self)
    }

    /// Returns a violation if the key range is empty or two peers are on the same store.
    pub(super) fn validate(&self, region: u32) -> Option<StoreViolation> {
        if !self.end.is_empty() && self.end <= self.start {
            return Some(StoreViolation::EmptyRegion { region });
        }
        let stores = Members::from_ids(self.store_ids.as_ref()?);
        let is_shared = (stores.known.count_ones() as usize) < stores.count;
        let is_repeated = self.peer_ids.windows(2).any(|ids| ids[0] == ids[1]);
        is_shared.then_some(StoreViolation::PeersShareStore { region, is_repeated })
    }

    pub(super) fn has_same_members(&self, other: &Self) -> bool {
        self.peer_ids == other.peer_ids && self.store_ids == other.store_ids
    }

    pub(super) const fn epoch(&self) -> (u64, u64) {
        (self.version, self.conf)
    }
}

impl Difference {
    pub(super) fn title(self) -> Message {
        match self {
            Self::Range => message!("region-difference-range"),
            Self::Epoch => message!("region-difference-epoch"),
            Self::Peers => message!("region-difference-peers"),
        }
    }
}

impl RegionText {
    /// Formats the region in `saved`, or returns `None` if it has none.
    pub(crate) fn new(saved: &Saved<'_>) -> Option<Self> {
        let Saved::Region { version, conf, keys, members, stores, is_removed: false } = saved
        else {
            return None;
        };
        let quote = |key| format!("\"{}\"", from_hex(key).escape_ascii());
        let end = if keys.1.is_empty() { "∞".to_owned() } else { quote(keys.1) };
        let mut peers: Vec<_> = stores.as_ref()?.iter().zip(members).collect();
        peers.sort_unstable();
        let peers: Vec<_> = peers.iter().map(|(store, id)| format!("S{store}={id}")).collect();
        Some(Self {
            range: format!("[{}, {end})", quote(keys.0)),
            epoch: format!("{conf}/{version}"),
            peers: peers.join(" "),
        })
    }

    /// Appends these values to the description of `event`.
    pub(crate) fn append_to(&self, event: Message) -> Message {
        let Self { range, epoch, peers } = self.clone();
        message!("event-store-with-region", event, range, epoch, peers)
    }
}

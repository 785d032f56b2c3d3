//! Checks the region state that TinyKV stores persist.
//!
//! Each violation cites two lines that contradict each other regardless of what else happened.

pub(crate) mod region;
mod splits;
pub(crate) mod violation;

use std::collections::BTreeMap;

use trace::{Response, ResponseFlaw, Saved, StateLine, StoreLine, store_of};

use crate::anomaly::Anomaly;

use crate::cluster::{Cluster, Violation};

use self::{region::Region, splits::PendingSplit};

pub(crate) use self::region::RegionText;
use self::violation::MembersSource;
pub(crate) use self::violation::StoreViolation;

/// Maximum microseconds for which the Raft membership may differ from the persisted region. Some
/// stores apply entries in a separate goroutine, which persists the change first.
const MAX_MEMBERS_LAG_US: u64 = 2_000_000;

/// A raw trace line, with its timestamp and the peer that logged it.
#[derive(Debug, Clone)]
pub(crate) struct RawLine {
    us: u64,
    server: u32,
    text: Box<[u8]>,
}

impl RawLine {
    pub(crate) fn new(us: u64, server: u32, text: &[u8]) -> Self {
        let text = text.into();
        Self { us, server, text }
    }
}

/// A violation and the two lines that prove it.
#[derive(Debug)]
struct Conflict {
    violation: StoreViolation,
    first: RawLine,
    /// The second line, or `None` if that is the current line.
    second: Option<RawLine>,
}

impl Conflict {
    /// Creates a conflict between `first` and the current line.
    const fn new(violation: StoreViolation, first: RawLine) -> Self {
        Self { violation, first, second: None }
    }

    fn report(&self, current: &RawLine, group: &mut Cluster) {
        let second = self.second.as_ref().unwrap_or(current);
        group.report_store_violation(self.violation, &self.first, second);
    }
}

/// A store's persisted state for one region.
#[derive(Debug, Default)]
struct SavedPeer {
    server: u32,
    region: Option<Region>,
    /// The applied index and the line that reported it.
    applied: Option<(u64, RawLine)>,
    /// The highest commit index since the peer started.
    commit: Option<u64>,
    /// A newer epoch that another store had at the same applied index. It is a violation unless
    /// this peer saves its region before its next applied index.
    missed_epoch: Option<Conflict>,
    /// The line that reported the peer's removal.
    removed: Option<RawLine>,
    /// The applied index from which this peer's data is compared with other stores. After a start
    /// or a snapshot, the data can be ahead of the applied index, and replaying those writes is
    /// harmless.
    replays_until: u64,
    /// Whether the peer has restarted since it last persisted its applied index.
    has_restarted: bool,
    /// The likely cause if the Raft membership differs from the region.
    members_source: MembersSource,
    /// When the Raft membership started to differ, in microseconds.
    differs_since: Option<u64>,
    /// The rollback that made the peer replay old membership changes when the difference began.
    /// The difference is reported only later, when the replay is over.
    replay: Option<Violation>,
}

/// A summary of a region's data at one applied index, taken from the first store that reached that
/// index.
#[derive(Debug)]
struct Data {
    epoch: (u64, u64),
    digest: (u64, u64),
    raw: RawLine,
}

/// Maximum number of applied indexes for which data is kept per region.
const MAX_RETAINED_INDEXES: usize = 512;

/// The persisted state of all stores.
#[derive(Debug, Default)]
pub(crate) struct Stores {
    /// The persisted state of each peer, keyed by region and store.
    peers: BTreeMap<(u32, u32), SavedPeer>,
    /// The reference data that other stores are compared with, keyed by region and applied index.
    data: BTreeMap<u32, BTreeMap<u64, Data>>,
    /// Each region that a split has created, as it was on the first store that applied the split.
    first_splits: BTreeMap<u32, Region>,
    /// The splits that are not known to be saved, keyed by new region and store.
    pending_splits: BTreeMap<(u32, u32), PendingSplit>,
    /// The original response to a request that was answered twice. The next trace line reports the
    /// duplicate.
    first_response: Option<RawLine>,
    /// Whether the Raft progress map (`Prs`) differed from a region before any conf change or
    /// snapshot. If so, the implementation tracks members elsewhere, or populates `Prs` only on the
    /// leader.
    has_own_members: bool,
}

impl Stores {
    /// Returns the state of peer `server`, which replaces the region's previous peer on its store.
    fn peer_mut(&mut self, region: u32, server: u32) -> &mut SavedPeer {
        let peer = self.peers.entry((region, store_of(server))).or_default();
        if peer.server != server {
            *peer = SavedPeer { server, ..SavedPeer::default() };
        }
        peer
    }

    /// Handles a peer start. A peer that starts after a removal is treated as a new peer.
    pub(crate) fn on_start(&mut self, region: u32, server: u32, group: &Cluster) {
        if self.peer_mut(region, server).removed.is_some() {
            self.peers.remove(&(region, store_of(server)));
        }
        let peer = self.peer_mut(region, server);
        peer.replays_until = group.progress.highest_commit();
        peer.has_restarted = true;
        peer.commit = None;
        peer.members_source = MembersSource::Start;
        peer.differs_since = None;
    }

    /// Handles the stop of a peer, after which it cannot save anything that is still missing.
    pub(crate) fn on_stop(&mut self, region: u32, raw: &RawLine, group: &mut Cluster) {
        let key = (region, store_of(raw.server));
        let found = self.interrupt_split(key);
        if let Some(conflict) = found.or_else(|| self.peers.get_mut(&key)?.missed_epoch.take()) {
            conflict.report(raw, group);
        }
    }

    /// Compares the Raft membership with the persisted region.
    pub(crate) fn on_state(
        &mut self,
        region: u32,
        us: u64,
        state: &StateLine<'_>,
        text: &[u8],
        group: &mut Cluster,
    ) {
        let peer = self.peers.get_mut(&(region, store_of(state.server)));
        let Some(peer) = peer.filter(|peer| peer.server == state.server) else {
            return;
        };
        peer.commit = peer.commit.max(state.commit);
        if peer.differs_since.is_none() {
            let had_agreed = peer.members_source == MembersSource::Change;
            peer.replay = group.replay_in_progress(state.server).filter(|_| had_agreed);
        }
        let violation = peer.compare_members(us, state);
        let Some(Region { conf, raw, .. }) = &peer.region else {
            return;
        };
        let is_unchanged = *conf <= 1 && peer.members_source != MembersSource::Snapshot;
        // Raft can apply the first conf change before the region is persisted, which explains a
        // difference unless Raft has no members at all.
        let may_change = peer.members_source == MembersSource::Change
            && state.members.is_some_and(|members| members.count > 0);
        self.has_own_members |= is_unchanged && !may_change && peer.differs_since.is_some();
        if let Some(violation) = violation.filter(|_| !self.has_own_members) {
            group.violations.extend(peer.replay.take());
            group.report_store_violation(violation, raw, &RawLine::new(us, state.server, text));
        }
    }

    /// Reports an invalid response to a client. A valid response is only traced if a duplicate
    /// follows, so it is kept as evidence for that duplicate.
    pub(crate) fn on_response(
        &mut self,
        us: u64,
        line: &Response<'_>,
        text: &[u8],
        group: &mut Cluster,
    ) {
        let raw = RawLine::new(us.saturating_sub(line.ago), line.server, text);
        let Some(flaw) = line.flaw else {
            self.first_response = Some(raw);
            return;
        };
        let first =
            self.first_response.take().filter(|_| flaw == ResponseFlaw::Second).unwrap_or(raw);
        let second = RawLine::new(us, line.server, text);
        group.report_store_violation(StoreViolation::Responds(flaw), &first, &second);
    }

    /// Processes a write that a store made to disk for `region`.
    pub(crate) fn on_write(
        &mut self,
        region: u32,
        us: u64,
        line: &StoreLine<'_>,
        text: &[u8],
        group: &mut Cluster,
    ) {
        let key = (region, store_of(line.server));
        let raw = RawLine::new(us, line.server, text);
        let peer = self.peer_mut(region, line.server);
        let found = match line.saved {
            Saved::Region { is_removed: true, .. } => {
                peer.region = None;
                peer.missed_epoch = None;
                peer.removed = Some(raw);
                None
            }
            Saved::Region { .. } => {
                Region::new(&line.saved, raw).and_then(|new| self.on_region_saved(key, new))
            }
            Saved::Applied { .. } => self.on_applied(key, line, raw, group),
        };
        if let Some(conflict) = found {
            conflict.report(&RawLine::new(us, line.server, text), group);
        }
    }

    fn on_region_saved(&mut self, key: (u32, u32), new: Region) -> Option<Conflict> {
        let found = self.peers.get_mut(&key)?.take_and_compare_region(key.0, &new);
        let found = found.or_else(|| self.find_region_conflict(key, &new));
        let peer = self.peers.get_mut(&key)?;
        peer.region = Some(new);
        peer.missed_epoch = None;
        found
    }

    /// Processes a write of the applied index or data.
    fn on_applied(
        &mut self,
        key: (u32, u32),
        line: &StoreLine<'_>,
        raw: RawLine,
        group: &Cluster,
    ) -> Option<Conflict> {
        let Saved::Applied { index, commit, rows, digest, has_strays, last } = line.saved else {
            return None;
        };
        // A write without a commit index initializes a peer or installs a snapshot.
        if let Some(index) = index.filter(|_| commit.is_some()) {
            let overdue = self.finish_splits(key.0, key.1, index);
            let overdue = overdue.or_else(|| self.peers.get_mut(&key)?.missed_epoch.take());
            if overdue.is_some() {
                return overdue;
            }
        }
        if has_strays {
            return Some(Conflict::new(StoreViolation::StrayKey { region: key.0 }, raw));
        }
        if let Some((index, last)) = index.zip(last) {
            return Some(Conflict::new(StoreViolation::LogBeforeSnapshot { index, last }, raw));
        }
        let peer = self.peers.get_mut(&key)?;
        if commit.is_none() {
            peer.replays_until = group.progress.highest_commit();
        }
        // Use the higher commit index, so that a decrease during an apply is not misreported as an
        // early apply.
        let commit = commit.map(|commit| commit.max(peer.commit.unwrap_or(0)));
        let found = peer.check_apply_write(index, commit, rows, raw.clone());
        let installs = commit.is_none() && group.has_received_snapshot(line.server);
        let found = found.map(|conflict| match conflict.violation {
            // An index of 0 means that the store does not take the index from the snapshot at all.
            StoreViolation::IndexDecreased { from, to, .. } if installs && to > 0 => {
                Conflict::new(StoreViolation::OldSnapshot { from, to }, conflict.first)
            }
            _ => conflict,
        });
        found.or_else(|| self.compare_data(key, index?, digest?, raw))
    }

    /// Compares a peer's region epoch and data digest with those of the first peer that reached the
    /// applied index `index`.
    fn compare_data(
        &mut self,
        key: (u32, u32),
        index: u64,
        digest: (u64, u64),
        raw: RawLine,
    ) -> Option<Conflict> {
        let peer = self.peers.get(&key)?;
        let region = peer.region.as_ref().filter(|_| index >= peer.replays_until);
        let epoch = region?.epoch();
        let known = self.data.entry(key.0).or_default();
        if known.len() > MAX_RETAINED_INDEXES {
            known.pop_first();
        }
        let first = known.entry(index).or_insert_with(|| Data { epoch, digest, raw: raw.clone() });
        if first.epoch == epoch {
            let violation = StoreViolation::DataDiffer { index, keys: (first.digest.0, digest.0) };
            return (first.digest != digest).then(|| Conflict::new(violation, first.raw.clone()));
        }
        // Some stores save the region just after the applied index.
        let server = if epoch < first.epoch { raw.server } else { first.raw.server };
        let behind = self.peers.get_mut(&(key.0, store_of(server)))?;
        if behind.region.as_ref()?.epoch() == epoch.min(first.epoch) {
            behind.missed_epoch = Some(Conflict {
                violation: StoreViolation::EpochsDiffer { index, epochs: [first.epoch, epoch] },
                first: first.raw.clone(),
                second: Some(raw),
            });
        }
        None
    }

    /// Checks a region against its replicas on other stores and against the other regions on its
    /// store.
    fn find_region_conflict(&self, key: (u32, u32), new: &Region) -> Option<Conflict> {
        self.peers.iter().find_map(|((region, store), peer)| {
            let other = peer.region.as_ref()?;
            let violation = match (*region == key.0, *store == key.1) {
                (true, false) if new.epoch() == other.epoch() => {
                    let (version, conf) = new.epoch();
                    let difference = new.difference(other)?;
                    StoreViolation::RegionsDiffer { region: key.0, version, conf, difference }
                }
                (false, true)
                    if new.overlaps(other) && !self.are_splitting(*store, key.0, *region) =>
                {
                    StoreViolation::RegionsOverlap { region: key.0, other: *region }
                }
                _ => return None,
            };
            Some(Conflict { violation, first: other.raw.clone(), second: Some(new.raw.clone()) })
        })
    }
}

impl SavedPeer {
    /// Takes the previously persisted region metadata out of `self` and compares it with the newly
    /// persisted metadata.
    fn take_and_compare_region(&mut self, id: u32, new: &Region) -> Option<Conflict> {
        let old = self.region.take();
        self.differs_since = None;
        if let Some(violation) = new.validate(id) {
            return Some(Conflict::new(violation, new.raw.clone()));
        }
        let old = old?;
        if new.version < old.version || new.conf < old.conf {
            let violation = StoreViolation::EpochDecreased { from: old.epoch(), to: new.epoch() };
            return Some(Conflict::new(violation, old.raw));
        }
        // If `conf_ver` increases by exactly one, the members must differ. A larger increase can
        // come from a snapshot that skips two changes that cancel out.
        let is_one_change = new.version == old.version && new.conf - old.conf == 1;
        let violation = StoreViolation::EpochWithoutChange { conf: new.conf };
        (is_one_change && new.has_same_members(&old)).then_some(Conflict::new(violation, old.raw))
    }

    fn compare_members(&mut self, us: u64, state: &StateLine<'_>) -> Option<StoreViolation> {
        // raftkit reports no log while a snapshot is pending.
        if state.last.is_none() {
            self.members_source = MembersSource::Snapshot;
            self.differs_since = None;
            return None;
        }
        let counted = state.members?.count as u64;
        let saved = self.region.as_ref()?.store_ids.as_ref()?.len() as u64;
        if counted == saved {
            self.members_source = MembersSource::Change;
            self.differs_since = None;
            return None;
        }
        let lag = us.saturating_sub(*self.differs_since.get_or_insert(us));
        let source = self.members_source;
        let violation = StoreViolation::MembersDiffer { counted, saved, source };
        // Report an empty membership after a snapshot immediately, because it cannot be a temporary
        // delay.
        let has_no_members =
            counted == 0 && source == MembersSource::Snapshot && state.last > Some(0);
        (lag > MAX_MEMBERS_LAG_US || has_no_members).then_some(violation)
    }

    /// Checks a write of the applied index or data against the previously persisted state.
    fn check_apply_write(
        &mut self,
        index: Option<u64>,
        commit: Option<u64>,
        rows: u64,
        raw: RawLine,
    ) -> Option<Conflict> {
        if let Some(removed) = &self.removed {
            return Some(Conflict::new(StoreViolation::RemovedApplies, removed.clone()));
        }
        let Some(index) = index else {
            // The store wrote data without updating the applied index. If every committed entry is
            // already marked as applied, the data must belong to one of those entries.
            let (index, first) = self.applied.as_ref()?;
            let violation = if self.has_restarted {
                StoreViolation::AppliedAgain { index: *index }
            } else {
                StoreViolation::DataAfterIndex { index: *index }
            };
            return (rows > 0 && *index >= commit?)
                .then(|| Conflict::new(violation, first.clone()));
        };
        self.has_restarted = false;
        let before = self.applied.replace((index, raw.clone()));
        if let Some(commit) = commit.filter(|commit| *commit < index) {
            return Some(Conflict::new(StoreViolation::AppliedEarly { index, commit }, raw));
        }
        let (from, first) = before.filter(|(from, _)| *from > index)?;
        let is_apply = commit.is_some();
        Some(Conflict::new(StoreViolation::IndexDecreased { from, to: index, is_apply }, first))
    }
}

impl Cluster {
    fn has_received_snapshot(&self, server: u32) -> bool {
        self.servers.get(server as usize).is_some_and(|server| server.has_received_snapshot)
    }

    /// Records a store violation proved by two lines.
    pub(crate) fn report_store_violation(
        &mut self,
        violation: StoreViolation,
        first: &RawLine,
        second: &RawLine,
    ) {
        let one = first.server as usize;
        let other = second.server as usize;
        let us = second.us;
        if let StoreViolation::DataAfterIndex { index: late } = violation {
            // Drop any data mismatch at this index, because the comparison ran before all of the
            // data was written.
            self.violations.retain(|found| match found.anomaly {
                Anomaly::Store(StoreViolation::DataDiffer { index, .. }) => index != late,
                _ => true,
            });
        }
        if let StoreViolation::OldSnapshot { .. } = violation {
            // The same write saves the snapshot's old region, which is traced first.
            let steps = &self.steps;
            self.violations.retain(|found| {
                let step = steps.get(found.steps.1);
                !matches!(found.anomaly, Anomaly::Store(_))
                    || step.is_none_or(|step| (step.us, step.server) != (us, other))
            });
        }
        let earlier = self.steps.push(first.us, one, 0, None, &first.text);
        let later = if first.us == us && first.text == second.text {
            earlier
        } else {
            self.steps.push(us, other, 0, None, &second.text)
        };
        self.report_violation(Anomaly::Store(violation), (earlier, later), (one, other));
    }
}

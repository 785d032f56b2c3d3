//! The rules of TinyKV's stores: what they save about regions, and what of it cannot be right.
//!
//! Each rule names two lines that cannot both be right, whatever else happened.

mod violation;

use std::collections::BTreeMap;

use trace::{Members, Response, ResponseFlaw, Saved, State, StoreLine, store_of};

use crate::finding::Broken;

use self::violation::MembersSource;
use super::cluster::Cluster;

pub(crate) use self::violation::StoreViolation;

/// A Raft may count other members than its saved region for so many microseconds. Some stores apply
/// entries in another goroutine, which saves a change first.
const MEMBERS_LAG_MAX: u64 = 2_000_000;

/// A region as a store has saved it.
#[derive(Debug)]
struct Region {
    version: u64,
    conf: u64,
    /// The first key, and the one after the last: hexadecimal digits. No end is empty.
    keys: (Box<str>, Box<str>),
    /// The ids of its peers, and their stores.
    members: (Vec<u64>, Option<Vec<u64>>),
    /// The stores of its peers; absent in traces of older kits.
    stores: Option<Members>,
    told: Told,
}

/// A line that was read.
#[derive(Debug, Clone)]
struct Told {
    us: u64,
    text: Box<[u8]>,
}

/// What a store has on its disk about a region.
#[derive(Debug, Default)]
struct SavedPeer {
    /// The number of the peer.
    server: u32,
    region: Option<Region>,
    /// The applied index, and the line that told it.
    applied: Option<(u64, Told)>,
    /// The line that told its removal.
    removed: Option<Told>,
    /// After a start or a snapshot, its data can be ahead of its index until it reaches this one.
    /// Applying a write twice does no harm.
    replays_until: u64,
    /// Whether it has started again since it saved its applied index.
    has_restarted: bool,
    /// What is to blame if its Raft has other members than the region.
    members_source: MembersSource,
    /// Since when its Raft has other members, in microseconds.
    differs_since: Option<u64>,
}

/// What the first store held in a region when it had applied an entry.
#[derive(Debug)]
struct Data {
    server: u32,
    epoch: (u64, u64),
    digest: (u64, u64),
    told: Told,
}

/// The data of so many applied indexes of a region are remembered.
const INDEXES_MAX: usize = 512;

/// What all stores have on their disks.
#[derive(Debug, Default)]
pub(super) struct Stores {
    /// By region and store.
    peers: BTreeMap<(u32, u32), SavedPeer>,
    /// By region and applied index.
    data: BTreeMap<u32, BTreeMap<u64, Data>>,
    /// The first response to the request whose second one the next line tells.
    first_response: Option<Told>,
    /// Whether `Prs` has differed from a region before any change or snapshot. Then the solution
    /// keeps its members elsewhere: some fill `Prs` only in a leader.
    has_own_members: bool,
}

impl Region {
    fn overlaps(&self, other: &Self) -> bool {
        let ends_before = |one: &Self, next: &Self| {
            let end = &*one.keys.1;
            !end.is_empty() && end <= &*next.keys.0
        };
        !ends_before(self, other) && !ends_before(other, self)
    }

    /// What is wrong with it, whatever other stores have.
    fn flaw(&self, region: u32) -> Option<StoreViolation> {
        let (start, end) = &self.keys;
        if !end.is_empty() && end <= start {
            return Some(StoreViolation::EmptyRegion { region });
        }
        let stores = self.stores?;
        let is_shared = (stores.known.count_ones() as usize) < stores.count;
        is_shared.then_some(StoreViolation::PeersShareStore { region })
    }

    const fn epoch(&self) -> (u64, u64) {
        (self.version, self.conf)
    }
}

impl Stores {
    /// A peer starts. If it was removed before, this is another one.
    pub(super) fn start(&mut self, (region, server): (u32, u32), group: &Cluster) {
        let peer = self.peers.entry((region, store_of(server))).or_default();
        if peer.removed.is_some() || peer.server != server {
            *peer = SavedPeer {
                server,
                ..SavedPeer::default()
            };
        }
        peer.replays_until = group.progress.highest_commit();
        peer.has_restarted = true;
        (peer.members_source, peer.differs_since) = (MembersSource::Start, None);
    }

    /// Compares the members of a Raft with those of its saved region.
    pub(super) fn state(
        &mut self,
        (region, us): (u32, u64),
        state: &State<'_>,
        text: &[u8],
        group: &mut Cluster,
    ) {
        let peer = self.peers.get_mut(&(region, store_of(state.server)));
        let Some(peer) = peer.filter(|peer| peer.server == state.server) else {
            return;
        };
        let violation = peer.compare_members(us, state);
        let Some(Region {
            conf, told: saved, ..
        }) = &peer.region
        else {
            return;
        };
        let is_unchanged = *conf <= 1 && peer.members_source != MembersSource::Snapshot;
        // The first change reaches the Raft before the disk, but it leaves somebody there.
        let may_change = peer.members_source == MembersSource::Change
            && state.members.is_some_and(|members| members.count > 0);
        self.has_own_members |= is_unchanged && !may_change && peer.differs_since.is_some();
        if let Some(violation) = violation.filter(|_| !self.has_own_members) {
            let first = (&*saved.text, saved.us, state.server);
            group.store_violation(violation, first, (text, us, state.server));
        }
    }

    /// Takes in a wrong response, or the first one of two.
    pub(super) fn response(
        &mut self,
        us: u64,
        line: &Response<'_>,
        text: &[u8],
        group: &mut Cluster,
    ) {
        let told = Told {
            us: us.saturating_sub(line.ago),
            text: text.into(),
        };
        let Some(flaw) = line.flaw else {
            self.first_response = Some(told);
            return;
        };
        let first = self.first_response.take();
        let first = first
            .filter(|_| flaw == ResponseFlaw::Second)
            .unwrap_or(told);
        let first = (&*first.text, first.us, line.server);
        group.store_violation(
            StoreViolation::Responds(flaw),
            first,
            (text, us, line.server),
        );
    }

    /// Takes in what a store saves. `region` is the group of the line.
    pub(super) fn take(
        &mut self,
        (region, us): (u32, u64),
        line: &StoreLine<'_>,
        text: &[u8],
        group: &mut Cluster,
    ) {
        let place = (region, store_of(line.server));
        let told = Told {
            us,
            text: text.into(),
        };
        let peer = self.peers.entry(place).or_default();
        if peer.server != line.server {
            // It replaces the peer that the region had here before.
            *peer = SavedPeer {
                server: line.server,
                ..SavedPeer::default()
            };
        }
        let found = match line.saved {
            Saved::Region { is_removed, .. } if is_removed => {
                (peer.region, peer.removed) = (None, Some(told));
                None
            }
            Saved::Region {
                version,
                conf,
                keys,
                ref members,
                ref stores,
                ..
            } => {
                let new = Region {
                    version,
                    conf,
                    keys: (keys.0.into(), keys.1.into()),
                    members: (members.clone(), stores.clone()),
                    stores: stores.as_deref().map(Members::of),
                    told,
                };
                let found = peer
                    .leave_region(region, &new)
                    .map(|(violation, first)| (violation, first, line.server));
                let found = found.or_else(|| self.conflict(place, &new));
                self.peers.entry(place).or_default().region = Some(new);
                found
            }
            Saved::Applied { .. } => self.take_applied(place, line, told, group),
        };
        if let Some((violation, first, server)) = found {
            let second = (text, us, line.server);
            group.store_violation(violation, (&first.text, first.us, server), second);
        }
    }

    /// Takes in an applied index or data. The third value is the peer of the first line.
    fn take_applied(
        &mut self,
        place: (u32, u32),
        line: &StoreLine<'_>,
        told: Told,
        group: &Cluster,
    ) -> Option<(StoreViolation, Told, u32)> {
        let Saved::Applied {
            index,
            commit,
            rows,
            digest,
            has_strays,
            last,
        } = line.saved
        else {
            return None;
        };
        if has_strays {
            return Some((
                StoreViolation::StrayKey { region: place.0 },
                told,
                line.server,
            ));
        }
        if let Some((index, last)) = index.zip(last) {
            return Some((
                StoreViolation::LogBeforeSnapshot { index, last },
                told,
                line.server,
            ));
        }
        let peer = self.peers.get_mut(&place)?;
        if commit.is_none() {
            peer.replays_until = group.progress.highest_commit();
        }
        // If the commit index falls while an entry is applied, that is the violation.
        let commit = commit.map(|commit| commit.max(group.told_commit(line.server)));
        let found = peer.applies(index, commit, rows, told.clone());
        let found = found.map(|(violation, first)| (violation, first, line.server));
        found.or_else(|| self.compare_data(place, index?, digest?, told))
    }

    /// Compares epoch and data with those of the first peer that applied the same entries.
    fn compare_data(
        &mut self,
        place: (u32, u32),
        index: u64,
        digest: (u64, u64),
        told: Told,
    ) -> Option<(StoreViolation, Told, u32)> {
        let peer = self.peers.get(&place)?;
        let region = peer.region.as_ref().filter(|_| index >= peer.replays_until);
        let epoch = region?.epoch();
        let known = self.data.entry(place.0).or_default();
        if known.len() > INDEXES_MAX {
            known.pop_first();
        }
        let first = known.entry(index).or_insert(Data {
            server: peer.server,
            epoch,
            digest,
            told,
        });
        let keys = (first.digest.0, digest.0);
        let epochs = [first.epoch, epoch];
        let violation = match (first.epoch == epoch, first.digest == digest) {
            (true, true) => return None,
            (true, false) => StoreViolation::DataDiffer { index, keys },
            (false, _) => StoreViolation::EpochsDiffer { index, epochs },
        };
        Some((violation, first.told.clone(), first.server))
    }

    /// Compares a region with those that other stores have, and with the others on its store. The
    /// third value is the peer of the first line.
    fn conflict(&self, place: (u32, u32), new: &Region) -> Option<(StoreViolation, Told, u32)> {
        self.peers.iter().find_map(|((region, store), peer)| {
            let other = peer.region.as_ref()?;
            let differs = new.keys != other.keys || new.members != other.members;
            let violation = match (*region == place.0, *store == place.1) {
                (true, false) if new.epoch() == other.epoch() && differs => {
                    let (version, conf) = new.epoch();
                    StoreViolation::RegionsDiffer { version, conf }
                }
                (false, true) if new.overlaps(other) => StoreViolation::RegionsOverlap {
                    region: place.0,
                    other: *region,
                },
                _ => return None,
            };
            Some((violation, other.told.clone(), peer.server))
        })
    }
}

impl SavedPeer {
    /// Forgets the saved region, and compares it with the one that replaces it.
    fn leave_region(&mut self, id: u32, new: &Region) -> Option<(StoreViolation, Told)> {
        let old = self.region.take();
        self.differs_since = None;
        if let Some(violation) = new.flaw(id) {
            return Some((violation, new.told.clone()));
        }
        let old = old?;
        let (from, to) = (old.epoch(), new.epoch());
        if new.version < old.version || new.conf < old.conf {
            return Some((StoreViolation::EpochFell { from, to }, old.told));
        }
        // A snapshot can skip two changes that undo each other, but not one.
        let is_one_change = new.version == old.version && new.conf - old.conf == 1;
        let violation = StoreViolation::EpochWithoutChange { conf: new.conf };
        (is_one_change && new.members == old.members).then_some((violation, old.told))
    }

    fn compare_members(&mut self, us: u64, state: &State<'_>) -> Option<StoreViolation> {
        // The kit tells no log while a snapshot waits to be saved.
        if state.last().is_none() {
            (self.members_source, self.differs_since) = (MembersSource::Snapshot, None);
            return None;
        }
        let region = self.region.as_ref()?;
        let (counted, saved) = (state.members?.count as u64, region.stores?.count as u64);
        if counted == saved {
            (self.members_source, self.differs_since) = (MembersSource::Change, None);
            return None;
        }
        let lag = us.saturating_sub(*self.differs_since.get_or_insert(us));
        let source = self.members_source;
        let violation = StoreViolation::MembersDiffer {
            counted,
            saved,
            source,
        };
        // No lag explains a Raft that has a snapshot and knows nobody.
        let knows_nobody =
            counted == 0 && source == MembersSource::Snapshot && state.last() > Some(0);
        (lag > MEMBERS_LAG_MAX || knows_nobody).then_some(violation)
    }

    /// Compares an applied index and data with what was saved before.
    fn applies(
        &mut self,
        index: Option<u64>,
        commit: Option<u64>,
        rows: u64,
        told: Told,
    ) -> Option<(StoreViolation, Told)> {
        if let Some(removed) = &self.removed {
            return Some((StoreViolation::RemovedApplies, removed.clone()));
        }
        let Some(index) = index else {
            // Nobody applies more than is committed. So if all of it counts as applied, these data
            // belong to an entry that does, too.
            let (index, first) = self.applied.as_ref()?;
            let violation = match self.has_restarted {
                true => StoreViolation::AppliedAgain { index: *index },
                false => StoreViolation::DataAfterIndex { index: *index },
            };
            return (rows > 0 && *index >= commit?).then(|| (violation, first.clone()));
        };
        self.has_restarted = false;
        let before = self.applied.replace((index, told.clone()));
        if let Some(commit) = commit.filter(|commit| *commit < index) {
            return Some((StoreViolation::AppliedEarly { index, commit }, told));
        }
        let (from, first) = before.filter(|(from, _)| *from > index)?;
        Some((StoreViolation::IndexFell { from, to: index }, first))
    }
}

impl Cluster {
    /// The commit index in the newest state of a peer; 0 without one.
    fn told_commit(&self, server: u32) -> u64 {
        let server = usize::try_from(server).ok();
        let now = server.and_then(|server| self.servers.get(server)?.now());
        now.and_then(|now| now.commit).unwrap_or(0)
    }

    /// Two lines about what stores have saved cannot both be right.
    fn store_violation(
        &mut self,
        violation: StoreViolation,
        (first, first_us, one): (&[u8], u64, u32),
        (second, us, other): (&[u8], u64, u32),
    ) {
        let server = |id: u32| usize::try_from(id).unwrap_or(usize::MAX);
        let (one, other) = (server(one), server(other));
        if let StoreViolation::DataAfterIndex { index: late } = violation {
            // The data were compared before all of them were written.
            self.violations.retain(|found| match found.broken {
                Broken::Store(StoreViolation::DataDiffer { index, .. }) => index != late,
                _ => true,
            });
        }
        let earlier = self.steps.push((first_us, one), 0, None, first);
        let later = match first_us == us && first == second {
            true => earlier,
            false => self.steps.push((us, other), 0, None, second),
        };
        self.violation(Broken::Store(violation), (earlier, later), (one, other));
    }
}

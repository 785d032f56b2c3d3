//! The rules of TinyKV's stores: what they save about regions, and what of it cannot be right.
//!
//! Each rule names two lines that cannot both be right, whatever else happened.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use symptoms::Lang;
use types::verdict::Invariant;

use crate::finding::Broken;
use crate::texts::{Text, texts};

use super::cluster::Cluster;
use super::line::{Saved, StoreLine};
use super::outcome::store_of;

/// A broken rule of a store.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum StoreFault {
    /// Two regions on one store own the same key. `other` is the region of the first line.
    RegionsOverlap { region: u32, other: u32 },
    /// Two stores disagree about the keys or the members of a region in the same epoch.
    RegionsDiffer { version: u64, conf: u64 },
    /// An epoch falls on a store: version and configuration version.
    EpochFell { from: (u64, u64), to: (u64, u64) },
    /// A store saves that it has applied an entry which is not committed.
    AppliedEarly { index: u64, commit: u64 },
    /// The applied index on the disk falls.
    IndexFell { from: u64, to: u64 },
    /// An entry counts as applied on the disk, and its data come later.
    DataAfterIndex { index: u64 },
    /// A removed peer goes on to apply.
    RemovedApplies,
    /// Two stores have applied the same entries, and hold other data: so many keys each.
    DataDiffer { index: u64, keys: (u64, u64) },
    /// After a restart, a store saves data of entries that it had saved as applied.
    AppliedAgain { index: u64 },
    /// A peer writes a key that another region owns.
    StrayKey { region: u32 },
    /// Two stores have applied the same entries, and have saved these epochs.
    EpochsDiffer { index: u64, epochs: [(u64, u64); 2] },
}

impl StoreFault {
    pub(crate) const fn invariant(self) -> Invariant {
        match self {
            Self::RegionsOverlap { .. } | Self::StrayKey { .. } => Invariant::RangesApart,
            Self::RegionsDiffer { .. } => Invariant::EpochNamesShape,
            Self::EpochFell { .. } | Self::IndexFell { .. } => Invariant::Monotonic,
            Self::AppliedEarly { .. } | Self::DataAfterIndex { .. } => Invariant::Order,
            Self::RemovedApplies => Invariant::GoneForGood,
            Self::DataDiffer { .. } | Self::AppliedAgain { .. } | Self::EpochsDiffer { .. } => {
                Invariant::StateMachineSafety
            }
        }
    }

    /// What happened in a run.
    pub(crate) const fn title(self) -> Text {
        match self {
            Self::RegionsOverlap { .. } => OVERLAP,
            Self::RegionsDiffer { .. } => DIFFER,
            Self::EpochFell { .. } => EPOCH,
            Self::AppliedEarly { .. } => EARLY,
            Self::IndexFell { .. } => INDEX,
            Self::DataAfterIndex { .. } => LATE_DATA,
            Self::RemovedApplies => REMOVED,
            Self::DataDiffer { .. } => OTHER_DATA,
            Self::AppliedAgain { .. } => AGAIN,
            Self::StrayKey { .. } => STRAY,
            Self::EpochsDiffer { .. } => OTHER_EPOCH,
        }
    }

    /// What all runs of one bug have in common, and what to change.
    pub(super) const fn kind(self) -> (Text, Text) {
        match self {
            Self::RegionsOverlap { .. } => (KIND_OVERLAP, NO_OVERLAP),
            Self::RegionsDiffer { .. } => (KIND_DIFFER, SAME_ON_ALL),
            Self::EpochFell { .. } => (KIND_EPOCH, KEEP_EPOCH),
            Self::AppliedEarly { .. } => (KIND_EARLY, APPLY_COMMITTED),
            Self::IndexFell { .. } => (KIND_INDEX, APPLY_ONCE),
            Self::DataAfterIndex { .. } => (KIND_LATE_DATA, SAVE_TOGETHER),
            Self::RemovedApplies => (KIND_REMOVED, STOP_REMOVED),
            Self::DataDiffer { .. } => (KIND_OTHER_DATA, SAME_DATA),
            Self::AppliedAgain { .. } => (KIND_AGAIN, START_AT_APPLIED),
            Self::StrayKey { .. } => (KIND_STRAY, CHECK_KEY),
            Self::EpochsDiffer { .. } => (KIND_OTHER_EPOCH, SAME_CHANGES),
        }
    }

    /// The values of the title, after the two stores.
    pub(crate) fn values(self) -> Vec<String> {
        let numbers: &[u64] = match self {
            Self::RegionsOverlap { region, other } => &[region.into(), other.into()],
            Self::RegionsDiffer { version, conf } => &[version, conf],
            Self::EpochFell { from, to } => &[from.0, from.1, to.0, to.1],
            Self::AppliedEarly { index, commit } => &[index, commit],
            Self::IndexFell { from, to } => &[from, to],
            Self::DataAfterIndex { index } | Self::AppliedAgain { index } => &[index],
            Self::RemovedApplies => &[],
            Self::DataDiffer { index, keys } => &[index, keys.0, keys.1],
            Self::StrayKey { region } => &[region.into()],
            Self::EpochsDiffer {
                index,
                epochs: [a, b],
            } => &[index, a.0, a.1, b.0, b.1],
        };
        numbers.iter().map(ToString::to_string).collect()
    }

    /// What the first or the second of its two lines says.
    pub(super) fn say(self, store: &str, is_first: bool, lang: Lang) -> String {
        let mut values = vec![store.to_owned(), String::new()];
        values.extend(self.values());
        let values: Vec<&str> = values.iter().map(String::as_str).collect();
        self.moment(is_first).with(lang, &values)
    }

    /// The same with {0} for the store.
    const fn moment(self, is_first: bool) -> Text {
        match (self, is_first) {
            (Self::RegionsOverlap { .. }, true) => OWNS_OTHER,
            (Self::RegionsOverlap { .. }, false) => OWNS,
            (Self::RegionsDiffer { .. }, _) => SAVES_REGION,
            (Self::EpochFell { .. }, true) => HAS_EPOCH,
            (Self::EpochFell { .. }, false) => HAS_OLD_EPOCH,
            (Self::AppliedEarly { .. }, _) => SAVES_INDEX,
            (Self::IndexFell { .. }, true) => SAVES_INDEX,
            (Self::IndexFell { .. }, false) => SAVES_OLD_INDEX,
            (Self::DataAfterIndex { .. } | Self::AppliedAgain { .. }, true) => SAVES_INDEX,
            (Self::DataAfterIndex { .. } | Self::AppliedAgain { .. }, false) => SAVES_DATA,
            (Self::RemovedApplies, true) => IS_REMOVED,
            (Self::RemovedApplies, false) => STILL_SAVES,
            (Self::DataDiffer { .. }, true) => HOLDS,
            (Self::DataDiffer { .. }, false) => HOLDS_OTHERS,
            (Self::StrayKey { .. }, _) => SAVES_DATA,
            (Self::EpochsDiffer { .. }, true) => IS_IN_EPOCH,
            (Self::EpochsDiffer { .. }, false) => IS_IN_OTHER_EPOCH,
        }
    }
}

/// A region as a store has saved it.
#[derive(Debug)]
struct Region {
    version: u64,
    conf: u64,
    /// The first key, and the one after the last: hexadecimal digits. No end is empty.
    keys: (Box<[u8]>, Box<[u8]>),
    /// The ids of its peers, and their stores.
    members: Box<[u8]>,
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
}

impl Region {
    fn overlaps(&self, other: &Self) -> bool {
        let ends_before = |one: &Self, next: &Self| {
            let end = &*one.keys.1;
            !end.is_empty() && end <= &*next.keys.0
        };
        !ends_before(self, other) && !ends_before(other, self)
    }

    const fn epoch(&self) -> (u64, u64) {
        (self.version, self.conf)
    }
}

impl Stores {
    /// A peer starts. If it was removed before, this is another one.
    pub(super) fn start(&mut self, (region, server): (u32, u32), group: &Cluster) {
        let peer = self.peers.entry((region, store_of(server))).or_default();
        if peer.removed.is_some() {
            *peer = SavedPeer::default();
        }
        peer.replays_until = group.progress.highest_commit();
        peer.has_restarted = true;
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
                members,
                stores,
                ..
            } => {
                let new = Region {
                    version,
                    conf,
                    keys: (keys.0.into(), keys.1.into()),
                    members: [members, stores].concat().into(),
                    told,
                };
                let old = peer.region.take();
                let found = epoch_fell(old, &new).map(|(fault, first)| (fault, first, line.server));
                let found = found.or_else(|| self.conflict(place, &new));
                self.peers.entry(place).or_default().region = Some(new);
                found
            }
            Saved::Applied { has_strays, .. } if has_strays => {
                Some((StoreFault::StrayKey { region }, told, line.server))
            }
            Saved::Applied {
                index,
                commit,
                rows,
                digest,
                ..
            } => {
                if commit.is_none() {
                    peer.replays_until = group.progress.highest_commit();
                }
                // If the commit index falls while an entry is applied, that is the fault.
                let commit = commit.map(|commit| commit.max(group.told_commit(line.server)));
                let found = peer.applies(index, commit, rows, told.clone());
                let found = found.map(|(fault, first)| (fault, first, line.server));
                found.or_else(|| self.compare_data(place, index?, digest?, told))
            }
        };
        if let Some((fault, first, server)) = found {
            let second = (text, us, line.server);
            group.store_fault(fault, (&first.text, first.us, server), second);
        }
    }

    /// Compares epoch and data with those of the first peer that applied the same entries.
    fn compare_data(
        &mut self,
        place: (u32, u32),
        index: u64,
        digest: (u64, u64),
        told: Told,
    ) -> Option<(StoreFault, Told, u32)> {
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
        let fault = match (first.epoch == epoch, first.digest == digest) {
            (true, true) => return None,
            (true, false) => StoreFault::DataDiffer { index, keys },
            (false, _) => StoreFault::EpochsDiffer { index, epochs },
        };
        Some((fault, first.told.clone(), first.server))
    }

    /// Compares a region with those that other stores have, and with the others on its store. The
    /// third value is the peer of the first line.
    fn conflict(&self, place: (u32, u32), new: &Region) -> Option<(StoreFault, Told, u32)> {
        self.peers.iter().find_map(|((region, store), peer)| {
            let other = peer.region.as_ref()?;
            let differs = new.keys != other.keys || new.members != other.members;
            let fault = match (*region == place.0, *store == place.1) {
                (true, false) if new.epoch() == other.epoch() && differs => {
                    let (version, conf) = new.epoch();
                    StoreFault::RegionsDiffer { version, conf }
                }
                (false, true) if new.overlaps(other) => StoreFault::RegionsOverlap {
                    region: place.0,
                    other: *region,
                },
                _ => return None,
            };
            Some((fault, other.told.clone(), peer.server))
        })
    }
}

fn epoch_fell(old: Option<Region>, new: &Region) -> Option<(StoreFault, Told)> {
    let old = old.filter(|old| new.version < old.version || new.conf < old.conf)?;
    let (from, to) = (old.epoch(), new.epoch());
    Some((StoreFault::EpochFell { from, to }, old.told))
}

impl SavedPeer {
    /// Compares an applied index and data with what was saved before.
    fn applies(
        &mut self,
        index: Option<u64>,
        commit: Option<u64>,
        rows: u64,
        told: Told,
    ) -> Option<(StoreFault, Told)> {
        if let Some(removed) = &self.removed {
            return Some((StoreFault::RemovedApplies, removed.clone()));
        }
        let Some(index) = index else {
            // Nobody applies more than is committed. So if all of it counts as applied, these data
            // belong to an entry that does, too.
            let (index, first) = self.applied.as_ref()?;
            let fault = match self.has_restarted {
                true => StoreFault::AppliedAgain { index: *index },
                false => StoreFault::DataAfterIndex { index: *index },
            };
            return (rows > 0 && *index >= commit?).then(|| (fault, first.clone()));
        };
        self.has_restarted = false;
        let before = self.applied.replace((index, told.clone()));
        if let Some(commit) = commit.filter(|commit| *commit < index) {
            return Some((StoreFault::AppliedEarly { index, commit }, told));
        }
        let (from, first) = before.filter(|(from, _)| *from > index)?;
        Some((StoreFault::IndexFell { from, to: index }, first))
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
    fn store_fault(
        &mut self,
        fault: StoreFault,
        (first, first_us, one): (&[u8], u64, u32),
        (second, us, other): (&[u8], u64, u32),
    ) {
        let server = |id: u32| usize::try_from(id).unwrap_or(usize::MAX);
        let (one, other) = (server(one), server(other));
        if let StoreFault::DataAfterIndex { index: late } = fault {
            // The data were compared before all of them were written.
            self.faults.retain(|found| match found.broken {
                Broken::Store(StoreFault::DataDiffer { index, .. }) => index != late,
                _ => true,
            });
        }
        let earlier = self.steps.push((first_us, one), 0, None, first);
        let later = match first_us == us && first == second {
            true => earlier,
            false => self.steps.push((us, other), 0, None, second),
        };
        self.fault(Broken::Store(fault), (earlier, later), (one, other));
    }
}

texts! {
    OVERLAP: "{0} keeps regions {2} and {3}, which own the same keys",
        "{0} 同时保存了 Region {2} 和 {3}，它们拥有相同的键";
    DIFFER: "{0} and {1} disagree about a region in epoch {2}, {3}",
        "{0} 和 {1} 对 epoch {2}、{3} 中的 Region 说法不一";
    EPOCH: "the epoch on {0} falls from {2}, {3} to {4}, {5}", "{0} 上的 epoch 从 {2}、{3} 倒退到 {4}、{5}";
    EARLY: "{0} applies entry {2}, and has committed only up to {3}", "{0} 应用了条目 {2}，却只提交到 {3}";
    INDEX: "the applied index that {0} has saved falls from {2} to {3}",
        "{0} 保存的应用索引从 {2} 倒退到 {3}";
    LATE_DATA: "{0} saves that it has applied entry {2}, and saves the data later",
        "{0} 先保存了“已应用条目 {2}”，之后才保存数据";
    REMOVED: "{0} applies entries for a peer that was removed", "{0} 为已移除的 peer 应用了条目";
    OTHER_DATA: "{0} and {1} have both applied entry {2}, and hold different data",
        "{0} 和 {1} 都已应用条目 {2}，保存的数据却不同";
    AGAIN: "{0} has applied up to entry {2}, restarts, and applies some of them again",
        "{0} 已应用到条目 {2}，重启后又应用了其中一些条目";
    OTHER_EPOCH: "{0} and {1} have both applied entry {2}, and have saved different epochs",
        "{0} 和 {1} 都已应用条目 {2}，保存的 epoch 却不同";
    STRAY: "{0} applies entries of region {2}, and writes a key of another region",
        "{0} 应用 Region {2} 的条目时，写入了另一个 Region 的键";

    KIND_OVERLAP: "Two regions on a store own the same keys", "同一个 store 上有两个 Region 拥有相同的键";
    KIND_DIFFER: "Two stores disagree about a region in the same epoch",
        "两个 store 对同一 epoch 的 Region 说法不一";
    KIND_EPOCH: "The epoch of a region falls", "Region 的 epoch 倒退";
    KIND_EARLY: "A store applies an entry before it is committed", "store 应用了尚未提交的条目";
    KIND_INDEX: "A saved applied index falls", "已保存的应用索引倒退";
    KIND_LATE_DATA: "A store saves the applied index before the data", "store 先保存应用索引，后保存数据";
    KIND_REMOVED: "A removed peer still applies entries", "已移除的 peer 仍在应用条目";
    KIND_OTHER_DATA: "Two stores hold different data after the same entries",
        "两个 store 应用了相同的条目，数据却不同";
    KIND_AGAIN: "A store applies entries again after a restart", "store 重启后重复应用条目";
    KIND_OTHER_EPOCH: "Two stores have different epochs after the same entries",
        "两个 store 应用了相同的条目，epoch 却不同";
    KIND_STRAY: "A peer writes a key of another region", "peer 写入了另一个 Region 的键";

    NO_OVERLAP: "Save both regions of a split together. Keep `storeMeta` up to date, and refuse \
        snapshots that overlap another region.",
        "把拆分出的两个 Region 一起保存。保持 `storeMeta` 最新，并拒绝与其他 Region 重叠的快照。";
    SAME_ON_ALL: "Take keys and peers from the command, in its order. Raise the epoch with each \
        change.",
        "按命令中的顺序取得键和 peer，并在每次变更时增加 epoch。";
    KEEP_EPOCH: "Skip a command whose epoch is older than the region.", "跳过 epoch 比 Region 更旧的命令。";
    APPLY_COMMITTED: "Apply only what `CommittedEntries` has.", "只应用 `CommittedEntries` 中的条目。";
    APPLY_ONCE: "Apply each entry once, and never save a lower index. After a restart, begin after \
        `Config.Applied`.",
        "每个条目只应用一次，不要保存更小的索引。重启后从 `Config.Applied` 之后开始。";
    START_AT_APPLIED: "In `newRaft`, take the applied index from `Config.Applied`.",
        "在 `newRaft` 中，从 `Config.Applied` 取得应用索引。";
    SAVE_TOGETHER: "Write an applied index in the same `WriteBatch` as the data of its entry, and \
        never before.",
        "把应用索引与该条目的数据写入同一个 `WriteBatch`，不要提前写入。";
    STOP_REMOVED: "After `destroyPeer`, skip the other entries, and write nothing more.",
        "调用 `destroyPeer` 之后，跳过其余条目，不再写入任何内容。";
    SAME_DATA: "Apply every committed entry on every store, in order. With a snapshot, wait until \
        `RegionTaskApply` has replaced the data, and clear only the keys of this region.",
        "在每个 store 上按顺序应用每个已提交的条目。应用快照时，等待 `RegionTaskApply` 替换完数据，并且只清除\
        本 Region 的键。";
    SAME_CHANGES: "Carry out each split and each change of the members once on every store, and \
        save the region together with the applied index.",
        "每次拆分和成员变更都要在每个 store 上恰好执行一次，并把 Region 与应用索引一起保存。";
    CHECK_KEY: "Check the key again when you apply the entry. A split can come between.",
        "应用条目时再次检查键，因为其间可能发生了拆分。";

    OWNS_OTHER: "{0} saves region {3}", "{0} 保存 Region {3}";
    OWNS: "{0} saves region {2}", "{0} 保存 Region {2}";
    SAVES_REGION: "{0} saves the region", "{0} 保存该 Region";
    HAS_EPOCH: "{0} saves epoch {2}, {3}", "{0} 保存 epoch {2}、{3}";
    HAS_OLD_EPOCH: "{0} saves epoch {4}, {5}", "{0} 保存 epoch {4}、{5}";
    SAVES_INDEX: "{0} saves that entry {2} is applied", "{0} 保存“已应用条目 {2}”";
    SAVES_OLD_INDEX: "{0} saves that entry {3} is applied", "{0} 保存“已应用条目 {3}”";
    SAVES_DATA: "{0} saves data", "{0} 保存数据";
    HOLDS: "{0} has applied entry {2}. Keys in the region: {3}", "{0} 已应用条目 {2}。Region 中的键数：{3}";
    HOLDS_OTHERS: "{0} has applied entry {2}, and has other data. Keys in the region: {4}",
        "{0} 已应用条目 {2}，数据却不同。Region 中的键数：{4}";
    IS_IN_EPOCH: "{0} has applied entry {2}, and has epoch {3}, {4}",
        "{0} 已应用条目 {2}，epoch 为 {3}、{4}";
    IS_IN_OTHER_EPOCH: "{0} has applied entry {2}, and has epoch {5}, {6}",
        "{0} 已应用条目 {2}，epoch 为 {5}、{6}";
    IS_REMOVED: "{0} saves that the peer is removed", "{0} 保存“该 peer 已移除”";
    STILL_SAVES: "{0} saves an applied index or data", "{0} 保存应用索引或数据";
}

#[cfg(test)]
mod tests {
    #[test]
    fn both_languages_have_every_text_and_the_same_values() {
        crate::texts::check(super::ALL);
    }
}

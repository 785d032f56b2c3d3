//! The broken rules of TinyKV's stores, and their texts.

use i18n::Lang;
use serde::{Deserialize, Serialize};
use trace::ResponseFlaw;
use types::verdict::Invariant;

use crate::texts::{Text, texts};

/// A broken rule of a store.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum StoreViolation {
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
    /// A store responds to a client in a way that the client cannot use.
    Responds(ResponseFlaw),
    /// The configuration version rises by one to `conf`, and nothing else changes.
    EpochWithoutChange { conf: u64 },
    /// A region has two peers on one store.
    PeersShareStore { region: u32 },
    /// A region does not end after its start.
    EmptyRegion { region: u32 },
    /// A Raft counts another number of members than its saved region has.
    MembersDiffer {
        counted: u64,
        saved: u64,
        source: MembersSource,
    },
    /// After a snapshot, the saved last index lies before the applied one.
    LogBeforeSnapshot { index: u64, last: u64 },
}

/// Where a Raft should have got its newest members.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum MembersSource {
    #[default]
    Start,
    Snapshot,
    Change,
}

impl StoreViolation {
    /// The function of the course in which something is missing. Empty if a line is to blame.
    pub(crate) const fn function(self) -> &'static str {
        match self {
            Self::MembersDiffer { source, .. } => match source {
                MembersSource::Start => "newRaft",
                MembersSource::Snapshot => "handleSnapshot",
                MembersSource::Change => "",
            },
            Self::LogBeforeSnapshot { .. } => "ApplySnapshot",
            _ => "",
        }
    }

    pub(crate) const fn invariant(self) -> Invariant {
        match self {
            Self::RegionsOverlap { .. } | Self::StrayKey { .. } => Invariant::RangesApart,
            Self::RegionsDiffer { .. } | Self::EpochWithoutChange { .. } => {
                Invariant::EpochNamesShape
            }
            Self::Responds(_) => Invariant::Linearizable,
            Self::PeersShareStore { .. } | Self::MembersDiffer { .. } => Invariant::Membership,
            Self::EmptyRegion { .. } => Invariant::SplitTiles,
            Self::LogBeforeSnapshot { .. } => Invariant::InstallWhole,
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
            Self::Responds(ResponseFlaw::Second) => TWICE,
            Self::Responds(ResponseFlaw::NoHeader) => NO_HEADER,
            Self::Responds(ResponseFlaw::OtherResults) => OTHER_RESULTS,
            Self::Responds(ResponseFlaw::NoTxn) => NO_TXN,
            Self::EpochWithoutChange { .. } => NO_CHANGE,
            Self::PeersShareStore { .. } => TWO_PEERS,
            Self::EmptyRegion { .. } => EMPTY,
            Self::LogBeforeSnapshot { .. } => OLD_LOG,
            Self::MembersDiffer { .. } => OTHER_MEMBERS,
        }
    }

    /// What all runs of one bug have in common, and what to change.
    pub(crate) const fn kind(self) -> (Text, Text) {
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
            Self::Responds(ResponseFlaw::Second) => (KIND_TWICE, ANSWER_ONCE),
            Self::Responds(ResponseFlaw::NoHeader) => (KIND_INCOMPLETE, SET_HEADER),
            Self::Responds(ResponseFlaw::OtherResults) => (KIND_OTHER_RESULTS, MATCH_PROPOSAL),
            Self::Responds(ResponseFlaw::NoTxn) => (KIND_INCOMPLETE, SET_TXN),
            Self::EpochWithoutChange { .. } => (KIND_NO_CHANGE, SKIP_REPEATED),
            Self::PeersShareStore { .. } => (KIND_TWO_PEERS, SKIP_REPEATED),
            Self::EmptyRegion { .. } => (KIND_EMPTY, CHECK_SPLIT),
            Self::LogBeforeSnapshot { .. } => (KIND_OLD_LOG, SET_LAST),
            Self::MembersDiffer { source, .. } => match source {
                MembersSource::Start => (KIND_OTHER_MEMBERS, MEMBERS_OF_DISK),
                MembersSource::Snapshot => (KIND_OTHER_MEMBERS, MEMBERS_OF_SNAPSHOT),
                MembersSource::Change => (KIND_OTHER_MEMBERS, CHANGE_BOTH),
            },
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
            Self::RemovedApplies | Self::Responds(_) => &[],
            Self::EpochWithoutChange { conf } => &[conf],
            Self::LogBeforeSnapshot { index, last } => &[index, last],
            Self::MembersDiffer { counted, saved, .. } => &[counted, saved],
            Self::DataDiffer { index, keys } => &[index, keys.0, keys.1],
            Self::StrayKey { region }
            | Self::PeersShareStore { region }
            | Self::EmptyRegion { region } => &[region.into()],
            Self::EpochsDiffer {
                index,
                epochs: [a, b],
            } => &[index, a.0, a.1, b.0, b.1],
        };
        numbers.iter().map(ToString::to_string).collect()
    }

    /// What the first or the second of its two lines says.
    pub(crate) fn say(self, store: &str, is_first: bool, lang: Lang) -> String {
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
            (Self::AppliedEarly { .. } | Self::LogBeforeSnapshot { .. }, _) => SAVES_INDEX,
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
            (Self::Responds(ResponseFlaw::Second), false) => ANSWERS_AGAIN,
            (Self::Responds(_), _) => ANSWERS,
            (Self::EpochWithoutChange { .. }, true) => SAVES_REGION,
            (Self::EpochWithoutChange { .. }, false) => SAVES_SAME_PEERS,
            (Self::PeersShareStore { .. } | Self::EmptyRegion { .. }, _) => OWNS,
            (Self::MembersDiffer { .. }, true) => HAS_PEERS,
            (Self::MembersDiffer { .. }, false) => COUNTS_PEERS,
        }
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
    TWICE: "{0} answers one request twice", "{0} 对同一个请求回复了两次";
    NO_HEADER: "{0} answers without a header", "{0} 的回复没有 header";
    OTHER_RESULTS: "{0} answers with results that do not fit the request", "{0} 回复的结果与请求不符";
    NO_TXN: "{0} answers a scan, and has not set its transaction", "{0} 回复了扫描请求，却没有设置事务";
    NO_CHANGE: "{0} raises ConfVer to {2}, and the peers stay the same",
        "{0} 把 ConfVer 增加到 {2}，peer 却没有变化";
    TWO_PEERS: "{0} saves region {2} with two peers on one store",
        "{0} 保存的 Region {2} 在同一个 store 上有两个 peer";
    EMPTY: "{0} saves region {2} with an empty range", "{0} 保存的 Region {2} 范围为空";
    OLD_LOG: "after a snapshot, {0} has applied entry {2}, and its saved log ends at {3}",
        "应用快照后，{0} 已应用条目 {2}，保存的日志却止于 {3}";
    OTHER_MEMBERS: "{0} counts other members than it has saved: {2} in Raft, {3} in the region",
        "{0} 使用的成员与保存的不同：Raft 中有 {2} 个，Region 中有 {3} 个";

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
    KIND_TWICE: "A store answers one request twice", "store 对同一个请求回复两次";
    KIND_INCOMPLETE: "An answer is incomplete", "回复不完整";
    KIND_OTHER_RESULTS: "An answer does not fit its request", "回复与请求不符";
    KIND_NO_CHANGE: "An epoch rises without a change", "没有变更，epoch 却增加了";
    KIND_TWO_PEERS: "A region has two peers on one store", "Region 在同一个 store 上有两个 peer";
    KIND_OLD_LOG: "A snapshot leaves the old last index behind", "快照留下了旧的最后索引";
    KIND_EMPTY: "A region has an empty range", "Region 的范围为空";
    KIND_OTHER_MEMBERS: "A Raft and its region have different members", "Raft 与其 Region 的成员不同";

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
    ANSWER_ONCE: "Return after `Done`, and remove the proposal. If the client has given up, a \
        second `Done` blocks the store for ever.",
        "调用 `Done` 之后立即返回，并删除该 proposal。如果客户端已经放弃，第二次 `Done` 会永远阻塞 store。";
    SET_HEADER: "Give each response a `Header`, as `newCmdResp` does.",
        "像 `newCmdResp` 那样，给每个回复设置 `Header`。";
    MATCH_PROPOSAL: "Answer only the proposal with the index and the term of the entry. Give one \
        result for each command, with its `CmdType`.",
        "只回复索引和任期都与该条目相同的 proposal。每条命令对应一个结果，并设置其 `CmdType`。";
    SET_TXN: "For `CmdType_Snap`, set `cb.Txn` before you call `Done`.",
        "对于 `CmdType_Snap`，先设置 `cb.Txn`，再调用 `Done`。";
    SKIP_REPEATED: "The scheduler repeats its requests. When you apply a change, skip it if the \
        region has it already.",
        "调度器会重复发送请求。应用变更时，如果 Region 已经包含该变更，就跳过它。";
    CHECK_SPLIT: "When you apply a split, check its epoch, and that its key lies after the start \
        and before the end.",
        "应用拆分时，检查其 epoch，并确认拆分键位于起点之后、终点之前。";
    SET_LAST: "Take `LastIndex` and `LastTerm` from the snapshot, and save `RaftLocalState`. \
        Otherwise the store cannot restart.",
        "从快照取得 `LastIndex` 和 `LastTerm`，并保存 `RaftLocalState`。否则 store 无法重启。";
    MEMBERS_OF_DISK: "In `newRaft`, fill `Prs` from the `ConfState` of the storage.",
        "在 `newRaft` 中，用 storage 的 `ConfState` 填充 `Prs`。";
    MEMBERS_OF_SNAPSHOT: "Replace `Prs` by the `ConfState` of the snapshot, and save its region.",
        "用快照的 `ConfState` 替换 `Prs`，并保存快照的 Region。";
    CHANGE_BOTH: "For each change, call `ApplyConfChange` and save the region. If you skip a \
        change, skip both.",
        "每次变更都要调用 `ApplyConfChange` 并保存 Region。如果跳过某次变更，两者都要跳过。";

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
    ANSWERS: "{0} answers a client", "{0} 回复客户端";
    ANSWERS_AGAIN: "{0} answers the same request again", "{0} 再次回复同一个请求";
    SAVES_SAME_PEERS: "{0} saves the same peers with ConfVer {2}", "{0} 以 ConfVer {2} 保存相同的 peer";
    HAS_PEERS: "{0} saves the region. Peers: {3}", "{0} 保存该 Region。peer 数：{3}";
    COUNTS_PEERS: "The Raft of {0} goes on. Members: {2}", "{0} 的 Raft 继续运行。成员数：{2}";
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

//! The followers of a TinyKV for which a leader waits, because without them no majority has its
//! next entry.

use i18n::Lang;
use serde::{Deserialize, Serialize};

use crate::texts::{Text, texts};

use super::cluster::Cluster;
use super::outcome::name;

/// A leader, and the followers that lack the entry after its commit index.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Lagging {
    leader: u32,
    index: u64,
    followers: Vec<(u32, Lag)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum Lag {
    /// Its store has never made it.
    NoPeer,
    /// Its store has destroyed it.
    Removed,
    /// Its last index; 0 until a new peer has its snapshot.
    LogEnds(u64),
}

impl Cluster {
    /// Absent if a majority may have the entry.
    pub(super) fn lagging(&self, leader: usize) -> Option<Lagging> {
        let state = self.servers[leader].state.as_ref()?;
        let (members, index) = (state.members?, state.commit?.checked_add(1)?);
        let lag = |id: u32| match self.servers.get(id as usize).filter(|it| it.life > 0) {
            None => Some(Lag::NoPeer),
            Some(server) if server.is_removed => Some(Lag::Removed),
            Some(server) => {
                let last = server.state.as_ref()?.last;
                last.filter(|last| *last < index).map(Lag::LogEnds)
            }
        };
        let ids = (0..u64::BITS).filter(|id| members.has(*id as usize));
        let followers: Vec<_> = ids.filter_map(|id| Some((id, lag(id)?))).collect();
        let is_needed = followers.len() * 2 >= members.count.max(1) && !self.has_unjudged;
        is_needed.then_some(Lagging {
            leader: u32::try_from(leader).ok()?,
            index,
            followers,
        })
    }
}

impl Lagging {
    /// What happened in this run, and the details.
    pub(super) fn say(&self, lang: Lang) -> (String, String) {
        let follower = |(id, lag): &(u32, Lag)| match lag {
            Lag::NoPeer => NO_PEER.with(lang, &[&name(*id)]),
            Lag::Removed => REMOVED.with(lang, &[&name(*id)]),
            Lag::LogEnds(0) => NO_SNAPSHOT.with(lang, &[&name(*id)]),
            Lag::LogEnds(last) => LOG_ENDS.with(lang, &[&name(*id), &last.to_string()]),
        };
        let mut detail: String = self.followers.iter().map(follower).collect();
        detail += match self.followers.iter().any(|(_, lag)| *lag == Lag::NoPeer) {
            true => CREATE_PEER.plain(lang),
            false => CATCH_UP.plain(lang),
        };
        let values = [&*name(self.leader), &self.index.to_string()];
        (TITLE.with(lang, &values), detail)
    }
}

texts! {
    KIND: "A leader waits for followers that do not catch up", "Leader 在等待一直没有追上的 Follower";
    TITLE: "{0} leads, and no majority gets entry {1}", "{0} 是 Leader，但多数节点一直没有得到条目 {1}";

    NO_PEER: "{0} has not made its peer. ", "{0} 还没有创建它的 peer。";
    REMOVED: "{0} has destroyed its peer. ", "{0} 已销毁它的 peer。";
    NO_SNAPSHOT: "{0} waits for its first snapshot. ", "{0} 在等待它的第一个快照。";
    LOG_ENDS: "The log of {0} ends at entry {1}. ", "{0} 的日志止于条目 {1}。";

    CREATE_PEER: "A store makes a peer for a heartbeat with `Commit` 0, unless `regionRanges` has \
        an overlapping region.",
        "store 收到 `Commit` 为 0 的心跳时才会创建 peer，且 `regionRanges` 中不能有重叠的 Region。";
    CATCH_UP: "Look at what the leader sends after a refusal, a heartbeat or a snapshot.",
        "请检查 Leader 在被拒绝、心跳或快照之后发送了什么。";
}

#[cfg(test)]
mod tests {
    #[test]
    fn both_languages_have_every_text_and_the_same_values() {
        crate::texts::check(super::ALL);
    }
}

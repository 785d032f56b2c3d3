//! Regions of a TinyKV in which no request of a client succeeds. The tester then gives up with a
//! `request timeout`.

use std::collections::BTreeMap;

use i18n::Lang;
use serde::{Deserialize, Serialize};
use trace::{Unserved, store_of};

use crate::texts::{Text, texts};

use super::cluster::Cluster;
use super::outcome::{Standstill, Still, name};

/// A client waits at most five seconds for an answer. After a longer silence, in microseconds,
/// clients have left the region: a split gave their keys to another one.
const SILENCE_MAX: u64 = 7_000_000;

/// How the requests to a region fail.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Outage {
    region: u32,
    store: u32,
    times: u64,
    /// Empty if the store does not answer.
    error: String,
    /// The store with the newest leader of the region.
    leader: Option<u32>,
}

/// The outages that last, by region: when each began, and when it was last told.
#[derive(Debug, Default)]
pub(super) struct Outages(BTreeMap<u32, (u64, u64, Outage)>);

impl Outages {
    pub(super) fn take(&mut self, region: u32, us: u64, line: &Unserved<'_>) {
        let outage = Outage {
            region,
            store: line.store,
            times: line.times,
            error: line.error.to_owned(),
            leader: None,
        };
        let since = us.saturating_sub(line.since);
        self.0.insert(region, (since, us, outage));
    }

    pub(super) fn end(&mut self, region: u32) {
        self.0.remove(&region);
    }

    /// Explains the oldest outage: by the Raft of its region if that stands still, and else by what
    /// the clients get.
    pub(super) fn standstill(&self, groups: &BTreeMap<u32, Cluster>) -> Option<Standstill> {
        let now = groups.values().map(|group| group.now).max()?;
        let lasting = self.0.values();
        let lasting = lasting.filter(|(_, told, _)| told.saturating_add(SILENCE_MAX) >= now);
        let (since_us, _, outage) = lasting.min_by_key(|(since, ..)| *since)?;
        let group = groups.get(&outage.region)?;
        group.standstill().or_else(|| {
            let leader = group.progress.newest_leader();
            let leader = leader.filter(|_| !group.has_unjudged);
            let leader = leader.and_then(|id| u32::try_from(id).ok()).map(store_of);
            Some(Standstill {
                since_us: *since_us,
                moments: Vec::new(),
                still: Still::Unserved(Outage {
                    leader,
                    ..outage.clone()
                }),
                code: None,
            })
        })
    }
}

impl Outage {
    /// What all runs of one bug have in common.
    pub(super) const fn kind(&self) -> Text {
        match self.error.is_empty() {
            true => KIND_SILENT,
            false => KIND_REFUSES,
        }
    }

    /// What happened in this run, and the details.
    pub(super) fn say(&self, lang: Lang) -> (String, String) {
        let (title, detail) = match (self.error.is_empty(), self.leader) {
            (false, _) => (REFUSES, SAME_ERROR),
            (true, Some(leader)) if leader == self.store => (SILENT, LEADER_SILENT),
            (true, Some(_)) => (SILENT, OTHER_LEADS),
            (true, None) => (SILENT, NO_ANSWERS),
        };
        let (region, times) = (self.region.to_string(), self.times.to_string());
        let (store, leader) = (name(self.store), self.leader.map(name).unwrap_or_default());
        let values = [&*store, &region, &times, &self.error, &leader];
        (title.with(lang, &values), detail.with(lang, &values))
    }
}

texts! {
    KIND_SILENT: "A store does not answer its clients", "store 不回复客户端";
    KIND_REFUSES: "A store refuses its clients again and again", "store 反复拒绝客户端";
    SILENT: "{0} does not answer the clients of region {1}", "{0} 不回复 Region {1} 的客户端";
    REFUSES: "{0} refuses the clients of region {1}", "{0} 拒绝 Region {1} 的客户端";

    NO_ANSWERS: "Requests without an answer: {2}.", "没有得到回复的请求数：{2}。";
    LEADER_SILENT: "{0} is the newest leader. Requests without an answer: {2}. Propose each \
        request, and call `Done` when its entry is applied or replaced.",
        "{0} 是最新的 Leader。没有得到回复的请求数：{2}。请提议每个请求，并在其条目被应用或被替换时调用 `Done`。";
    OTHER_LEADS: "{4} is the newest leader, but clients still ask {0}. Requests without an answer: \
        {2}.",
        "{4} 是最新的 Leader，但客户端仍在请求 {0}。没有得到回复的请求数：{2}。";
    SAME_ERROR: "No request succeeds. Answers with `{3}`: {2}.", "没有请求成功。回复 `{3}` 的次数：{2}。";
}

#[cfg(test)]
mod tests {
    #[test]
    fn both_languages_have_every_text_and_the_same_values() {
        crate::texts::check(super::ALL);
    }
}

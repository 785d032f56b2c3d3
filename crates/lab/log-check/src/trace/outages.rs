//! Regions of a TinyKV in which no request of a client succeeds. The tester then gives up with a
//! `request timeout`.

use std::collections::BTreeMap;

use i18n::Message;
use serde::{Deserialize, Serialize};
use trace::{Unserved, store_of};

use crate::describe::message;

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
    pub(super) const fn kind(&self) -> &'static str {
        match self.error.is_empty() {
            true => "summary-stall-store-unresponsive",
            false => "summary-stall-store-rejects",
        }
    }

    /// What happened in this run.
    pub(super) fn title(&self) -> Message {
        let key = match self.error.is_empty() {
            true => "stall-store-unresponsive",
            false => "stall-store-rejects",
        };
        message!(
            key,
            store = name(self.store),
            region = self.region.to_string()
        )
    }

    /// How often requests failed, and why.
    pub(super) fn detail(&self) -> Message {
        let detail = match (self.error.is_empty(), self.leader) {
            (false, _) => message!("stall-store-same-error", error = self.error.as_str()),
            (true, Some(leader)) if leader == self.store => {
                message!("stall-store-leader-unresponsive")
            }
            (true, Some(leader)) => message!("stall-store-other-leads", leader = name(leader)),
            (true, None) => message!("stall-store-no-responses"),
        };
        detail
            .with("store", name(self.store))
            .with("times", self.times.to_string())
    }
}

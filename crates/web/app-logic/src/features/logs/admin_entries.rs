//! Which log entries split a region or compacted its log. Frames do not include the payloads of
//! entries, so this is derived from what stores report when they apply them.

use types::{
    frame::FactFrame,
    id::RegionId,
    raft::{LogIndex, RaftFact},
    view::{FactBody, RegionChange},
};

/// Maximum number of entries kept.
const MAX_ENTRIES: usize = 64;

/// An administrative command in a log entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AdminEntry {
    Split,
    Compact,
}

/// The most recently applied administrative entries. They are committed, so a region and an index
/// identify each of them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct AdminEntries(Vec<(RegionId, LogIndex, AdminEntry)>);

impl AdminEntries {
    /// The command of a region's entry at `index`, if it is known to be administrative.
    #[must_use]
    pub fn get(&self, region: RegionId, index: LogIndex) -> Option<AdminEntry> {
        let mut entries = self.0.iter();
        let found = entries.find(|entry| (entry.0, entry.1) == (region, index));
        found.map(|entry| entry.2)
    }

    pub(crate) fn record(&mut self, facts: &[FactFrame]) {
        for (at, fact) in facts.iter().enumerate() {
            let region = fact.fact.region;
            let applied = |other: &FactFrame| match other.fact.body {
                FactBody::Applied { to, .. }
                    if (other.store, other.fact.region) == (fact.store, region)
                        && other.fact.cause == fact.fact.cause =>
                {
                    Some(to)
                }
                _ => None,
            };
            let (index, kind) = match fact.fact.body {
                // A store reports the split entry as applied just before it reports the split.
                FactBody::RegionChanged { by: RegionChange::Split, .. } => {
                    (facts[..at].last().and_then(applied), AdminEntry::Split)
                }
                // The entry is somewhere after `to` among those that were just applied, so its
                // index is certain only if there is a single such entry.
                FactBody::Raft(RaftFact::Compacted { to }) => {
                    let is_next = |index: &LogIndex| index.since(to.index) == 1;
                    let index = facts.iter().filter_map(applied).find(is_next);
                    (index, AdminEntry::Compact)
                }
                _ => continue,
            };
            if let Some(index) = index.filter(|index| self.get(region, *index).is_none()) {
                self.0.insert(0, (region, index, kind));
                self.0.truncate(MAX_ENTRIES);
            }
        }
    }
}

//! Tracks a group's progress. It does not affect the verdict, but it helps explain stalls, which
//! cause most test failures.

use std::collections::{BTreeMap, BTreeSet};

use crate::claim::Claim;
use crate::place::Place;

/// The position and timestamp of a log line.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct LineStamp {
    /// Timestamp in microseconds, or `None` if the line has none.
    pub(crate) us: Option<u64>,
    pub(crate) place: Place,
}

impl LineStamp {
    /// Returns the microseconds elapsed since `earlier`.
    pub(crate) fn since(self, earlier: Self) -> Option<u64> {
        self.us?.checked_sub(earlier.us?)
    }
}

/// The progress of one group.
#[derive(Debug, Default)]
pub(crate) struct Progress {
    /// The highest commit index, and when it was first seen.
    pub(crate) commit: Option<(u64, LineStamp)>,
    /// When a leader was last seen.
    pub(crate) led: Option<LineStamp>,
    /// The most recent line.
    pub(crate) end: LineStamp,
    /// All terms seen so far.
    terms: BTreeSet<u64>,
    /// The last log index that each server reported most recently.
    logs: BTreeMap<usize, u64>,
}

impl Progress {
    pub(super) fn record_claim(&mut self, server: usize, claim: &Claim<'_>, place: Place) {
        let now = LineStamp { us: claim.us, place };
        self.end = now;
        if self.terms.last() != claim.term.as_ref() {
            self.terms.extend(claim.term.filter(|term| *term > 0));
        }
        if claim.leads == Some(true) {
            self.led = Some(now);
        }
        let best = self.commit.map(|(commit, _)| commit);
        if let Some(commit) = claim.commit.filter(|commit| Some(*commit) > best) {
            self.commit = Some((commit, now));
        }
        self.logs.extend(claim.last.map(|last| (server, last)));
    }

    /// Returns the number of distinct terms seen.
    pub(crate) fn term_count(&self) -> usize {
        self.terms.len()
    }

    /// Returns the servers whose last index is below the highest commit index, with that last
    /// index.
    pub(crate) fn lagging_servers(&self) -> impl Iterator<Item = (usize, u64)> {
        let commit = self.commit.map_or(0, |(commit, _)| commit);
        let logs = self.logs.iter().map(|(server, last)| (*server, *last));
        logs.filter(move |(_, last)| *last < commit)
    }
}

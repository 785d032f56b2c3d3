//! How far a group came. This is observed, never judged: most tests fail because nothing goes on.

use types::sorted::SortedSet;

use crate::claim::Claim;
use crate::place::Place;

/// The line that told something, and its time.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Sighting {
    /// Absent if the line tells no time.
    pub(crate) us: Option<u64>,
    pub(crate) place: Place,
}

impl Sighting {
    /// The time from `earlier` to this moment, in microseconds.
    pub(crate) fn since(self, earlier: Self) -> Option<u64> {
        self.us?.checked_sub(earlier.us?)
    }
}

/// How far a group came.
#[derive(Debug, Default)]
pub(crate) struct Progress {
    /// The highest commit index, and when it was first seen.
    pub(crate) commit: Option<(u64, Sighting)>,
    /// When a leader was last seen.
    pub(crate) led: Option<Sighting>,
    /// The newest line.
    pub(crate) end: Sighting,
    /// Every term that a line told.
    terms: SortedSet<u64>,
    /// The newest end of the log of each server.
    logs: Vec<Option<u64>>,
}

impl Progress {
    pub(super) fn take(&mut self, server: usize, claim: &Claim<'_>, place: Place) {
        let now = Sighting {
            us: claim.us,
            place,
        };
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
        if claim.last.is_some() {
            let size = self.logs.len().max(server + 1);
            self.logs.resize(size, None);
            self.logs[server] = claim.last;
        }
    }

    /// How many different terms were seen.
    pub(crate) fn terms(&self) -> usize {
        self.terms.len()
    }

    /// The servers whose log ends before the last commit, and where it ends.
    pub(crate) fn behind(&self) -> impl Iterator<Item = (usize, u64)> {
        let commit = self.commit.map_or(0, |(commit, _)| commit);
        let logs = self.logs.iter().enumerate();
        let logs = logs.filter_map(|(server, last)| Some((server, (*last)?)));
        logs.filter(move |(_, last)| *last < commit)
    }
}

//! The sequence of server states. Used only for playback, never for the verdict.

use std::rc::Rc;

use crate::claim::Claim;
use crate::place::Place;

use super::progress::Sighting;

/// Maximum changes kept per group. Until there is a finding, the older half is evicted when full.
const CHANGES_MAX: usize = 1_000;
/// Maximum terms kept per log. The stage displays fewer entries than this.
const TERMS_MAX: usize = 64;

/// The state of a server accumulated from its lines. Fields not yet reported are `None`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct KnownState {
    /// The incarnation number.
    pub(crate) starts: u32,
    pub(crate) term: u64,
    /// Index of the candidate in the group. May refer to a placeholder for "no vote".
    pub(crate) vote: Option<usize>,
    pub(crate) leads: bool,
    pub(crate) commit: Option<u64>,
    pub(crate) applied: Option<u64>,
    /// The terms of the log, and its last index.
    pub(crate) log: Option<(TermStarts, u64)>,
}

/// The first index and term of each span of entries. Shared between states while unchanged.
type TermStarts = Rc<[(u64, u64)]>;

/// A line that changes the known state of a server.
#[derive(Debug, Clone)]
pub(crate) struct StateChange {
    pub(crate) server: usize,
    pub(crate) at: Sighting,
    pub(crate) state: KnownState,
}

/// The state changes of a group, in input order.
#[derive(Debug, Default)]
pub(crate) struct Timeline {
    pub(crate) changes: Vec<StateChange>,
    newest: Vec<Option<KnownState>>,
    /// The first change that was dropped because the timeline was full.
    end: Option<Place>,
    /// Whether any line lacked a timestamp.
    lacks_time: bool,
    /// Whether lines came from several files.
    has_files: bool,
}

/// Context about a line's server that the checker adds to the claim.
#[derive(Debug, Clone, Copy)]
pub(super) struct Author {
    pub(super) server: usize,
    pub(super) starts: u32,
    pub(super) vote: Option<usize>,
}

impl Timeline {
    /// Records a claim. Once there is a finding, old changes are no longer evicted.
    pub(super) fn take(&mut self, by: Author, claim: &Claim<'_>, place: Place, has_finding: bool) {
        if self.end.is_some() {
            return;
        }
        self.lacks_time |= claim.us.is_none();
        let first = self.changes.first();
        self.has_files |= first.is_some_and(|first| first.at.place.file != place.file);
        let size = self.newest.len().max(by.server + 1);
        self.newest.resize(size, None);
        let before = self.newest[by.server].as_ref();
        let state = KnownState::after(before, by, claim);
        let Some(state) = state.filter(|state| Some(state) != before) else {
            return;
        };
        match (self.changes.len() >= CHANGES_MAX, has_finding) {
            (true, true) => return self.end = Some(place),
            (true, false) => self.forget_half(),
            (false, _) => {}
        }
        self.newest[by.server] = Some(state.clone());
        let (server, us) = (by.server, claim.us);
        let at = Sighting { us, place };
        self.changes.push(StateChange { server, at, state });
    }

    /// Evicts the older half, keeping each server's last state from that half.
    fn forget_half(&mut self) {
        let newer = self.changes.split_off(CHANGES_MAX / 2);
        let mut states: Vec<StateChange> = Vec::new();
        for change in self.changes.drain(..).rev() {
            if states.iter().all(|state| state.server != change.server) {
                states.push(change);
            }
        }
        states.reverse();
        self.changes = states;
        self.changes.extend(newer);
    }

    /// Returns the change that produced a server's state at `place`, or `None` if it was dropped.
    pub(crate) fn change_at(&self, server: usize, place: Place) -> Option<&StateChange> {
        let is_it = |change: &&StateChange| change.server == server && change.at.place <= place;
        let change = self.changes.iter().rfind(is_it);
        change.filter(|_| self.end.is_none_or(|end| place < end))
    }

    /// Orders changes by timestamp if possible, otherwise by line number. Returns `None` if
    /// timestamps are missing and the lines come from several files.
    pub(crate) const fn axis(&self) -> Option<Axis> {
        match (self.lacks_time, self.has_files) {
            (false, _) => Some(Axis::Time),
            (true, false) => Some(Axis::Lines),
            (true, true) => None,
        }
    }
}

impl KnownState {
    /// Merges a claim into the previous state. etcd and TiKV lines report only some fields.
    fn after(before: Option<&Self>, by: Author, claim: &Claim<'_>) -> Option<Self> {
        let term = claim.term.or(before.map(|before| before.term))?;
        let of_life = before.filter(|before| before.starts == by.starts);
        let of_term = of_life.filter(|before| before.term == term);
        let log = before.and_then(|before| before.log.clone());
        let terms = || {
            let runs = claim.log.runs(u64::MAX).map(|run| (run.from, run.term));
            runs.skip(claim.log.terms.len().saturating_sub(TERMS_MAX))
        };
        let log = match log {
            _ if !claim.log.is_told() => log,
            Some((old, _)) if terms().eq(old.iter().copied()) => Some((old, claim.log.last)),
            _ => Some((terms().collect(), claim.log.last)),
        };
        Some(Self {
            starts: by.starts,
            term,
            vote: by.vote.or(of_term.and_then(|before| before.vote)),
            leads: claim.leads.unwrap_or(of_term.is_some_and(|it| it.leads)),
            commit: claim.commit.or(of_life.and_then(|before| before.commit)),
            applied: claim.applied.or(of_life.and_then(|before| before.applied)),
            log,
        })
    }
}

/// The sort key for the changes of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Axis {
    Time,
    Lines,
}

impl Axis {
    /// Returns a line's time in microseconds. Without timestamps, each line counts as 1 ms.
    pub(crate) fn us(self, line: Sighting) -> u64 {
        match self {
            Self::Time => line.us.unwrap_or_default(),
            Self::Lines => u64::from(line.place.line) * 1_000,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(line: u32) -> Place {
        Place {
            line,
            ..Place::default()
        }
    }

    const fn by(server: usize) -> Author {
        Author {
            server,
            starts: 0,
            vote: None,
        }
    }

    fn timeline(lines: u32, has_finding: bool) -> Timeline {
        let mut timeline = Timeline::default();
        for number in 1..=lines {
            let claim = Claim {
                term: Some(number.into()),
                ..Claim::default()
            };
            // The second server logs only once.
            let server = usize::from(number == 2);
            timeline.take(by(server), &claim, line(number), has_finding);
        }
        timeline
    }

    #[test]
    fn evicts_old_changes_until_first_finding() {
        let term = |timeline: &Timeline, server, number| {
            let change = timeline.change_at(server, line(number));
            change.map(|change| change.state.term)
        };
        let long = timeline(5_000, false);
        assert!(long.changes.len() <= CHANGES_MAX);
        assert_eq!(term(&long, 0, 5_000), Some(5_000));
        assert_eq!((term(&long, 0, 3), term(&long, 1, 3)), (None, Some(2)));
        let found = timeline(5_000, true);
        assert_eq!(
            (term(&found, 0, 3), term(&found, 0, 5_000)),
            (Some(3), None)
        );
    }

    #[test]
    fn skips_unchanged_states() {
        let mut timeline = Timeline::default();
        for leads in [Some(false), None, Some(true), None, Some(true)] {
            let claim = Claim {
                term: Some(3),
                leads,
                ..Claim::default()
            };
            timeline.take(by(0), &claim, Place::default(), false);
        }
        let roles = timeline.changes.iter().map(|one| one.state.leads);
        assert_eq!(roles.collect::<Vec<_>>(), [false, true]);
        assert_eq!(timeline.axis(), Some(Axis::Lines));
    }
}

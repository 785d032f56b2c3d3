//! The sequence of server states. Used only for playback, never for the verdict.

use trace::ServerState;

use crate::claim::Claim;
use crate::place::Place;

use super::LogLine;
use super::progress::LineStamp;

/// Maximum number of state changes kept per group. At this limit, the older half is evicted. Once a
/// violation has been found, new changes are dropped instead.
const MAX_CHANGES: usize = 1_000;
/// Maximum number of terms kept per log, which is more than the playback view can display.
const MAX_TERMS: usize = 64;

/// A line that changes the known state of a server.
#[derive(Debug, Clone, Default)]
pub(crate) struct StateChange {
    pub(crate) server: usize,
    /// The incarnation number.
    pub(crate) incarnation: u32,
    pub(crate) at: LineStamp,
    /// The last known state. Its vote is an index into the group's servers, and may refer to a
    /// placeholder for "no vote".
    pub(crate) state: ServerState,
}

/// The state changes of a group, in input order.
#[derive(Debug, Default)]
pub(crate) struct Timeline {
    pub(crate) changes: Vec<StateChange>,
    newest: Vec<Option<StateChange>>,
    /// The first change that was dropped because the timeline was full.
    end: Option<Place>,
    /// Whether any line lacked a timestamp.
    lacks_time: bool,
    /// Whether lines came from several files.
    has_multiple_files: bool,
}

impl Timeline {
    /// Records the state change in `claim`, if any. `vote` is its vote as an index in the group. If
    /// `has_finding` is true, old changes are not evicted, so that the events leading up to the
    /// violation are kept.
    pub(super) fn record_claim(
        &mut self,
        by: LogLine,
        vote: Option<usize>,
        claim: &Claim<'_>,
        has_finding: bool,
    ) {
        if self.end.is_some() {
            return;
        }
        self.lacks_time |= claim.us.is_none();
        let first = self.changes.first();
        self.has_multiple_files |= first.is_some_and(|first| first.at.place.file != by.place.file);
        let size = self.newest.len().max(by.server + 1);
        self.newest.resize(size, None);
        let newest = &mut self.newest[by.server];
        let Some(term) = claim.term.or(newest.as_ref().map(|it| it.state.term)) else {
            return;
        };
        let has_started = newest.as_ref().map(|it| it.incarnation) != Some(by.incarnation);
        let newest = newest.get_or_insert_default();
        if has_started {
            (newest.server, newest.incarnation) = (by.server, by.incarnation);
            newest.state.clear_volatile_state();
            newest.state.vote = None;
        }
        if !merge_claim(&mut newest.state, term, vote, claim) && !has_started {
            return;
        }
        (newest.at.us, newest.at.place) = (claim.us, by.place);
        let change = newest.clone();
        match (self.changes.len() >= MAX_CHANGES, has_finding) {
            (true, true) => return self.end = Some(by.place),
            (true, false) => self.evict_older_half(),
            (false, _) => {}
        }
        self.changes.push(change);
    }

    /// Evicts the older half, keeping each server's last state from that half.
    fn evict_older_half(&mut self) {
        let newer = self.changes.split_off(MAX_CHANGES / 2);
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
        let is_match = |change: &&StateChange| change.server == server && change.at.place <= place;
        let change = self.changes.iter().rfind(is_match);
        change.filter(|_| self.end.is_none_or(|end| place < end))
    }

    /// Returns how to order the changes: by timestamp if every line has one, otherwise by line
    /// number. Returns `None` if timestamps are missing and the lines come from several files.
    pub(crate) const fn time_axis(&self) -> Option<Axis> {
        match (self.lacks_time, self.has_multiple_files) {
            (false, _) => Some(Axis::Time),
            (true, false) => Some(Axis::Lines),
            (true, true) => None,
        }
    }
}

/// Merges a claim into the last known state and returns whether the state changed. Lines from etcd
/// and TiKV report only some fields, so an omitted vote or role keeps its previous value until the
/// term changes.
fn merge_claim(known: &mut ServerState, term: u64, vote: Option<usize>, claim: &Claim<'_>) -> bool {
    let mut state = claim.state(term);
    let is_same_term = known.term == term;
    let vote = vote.and_then(|vote| i64::try_from(vote).ok());
    state.vote = vote.or(known.vote.filter(|_| is_same_term));
    state.leads.get_or_insert(is_same_term && known.is_leader());
    let terms = || {
        let runs = claim.log.spans(u64::MAX).map(|run| (run.from, run.term));
        runs.skip(claim.log.terms.len().saturating_sub(MAX_TERMS))
    };
    let last = claim.log.last;
    let is_known = || known.last == Some(last) && terms().eq(known.log.terms.iter().copied());
    let has_new_log = claim.log.is_known() && !is_known();
    state.last = has_new_log.then_some(last);
    if has_new_log {
        (state.log.terms, state.log.last) = (terms().collect(), last);
    }
    let values = |it: &ServerState| (it.term, it.vote, it.leads, it.commit, it.applied);
    let before = values(known);
    known.update(state);
    has_new_log || values(known) != before
}

/// The sort key for the changes of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Axis {
    Time,
    Lines,
}

impl Axis {
    /// Returns a line's time in microseconds. Without timestamps, each line counts as 1 ms.
    pub(crate) fn time_us(self, line: LineStamp) -> u64 {
        match self {
            Self::Time => line.us.unwrap_or_default(),
            Self::Lines => u64::from(line.place.line) * 1_000,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn place_at(line: u32) -> Place {
        Place { line, ..Place::default() }
    }

    fn line_at(server: usize, number: u32) -> LogLine {
        LogLine { server, incarnation: 0, place: place_at(number), grade: crate::Grade::Definite }
    }

    fn build_timeline(lines: u32, has_finding: bool) -> Timeline {
        let mut timeline = Timeline::default();
        for number in 1..=lines {
            let claim = Claim { term: Some(number.into()), ..Claim::default() };
            // The second server logs only once.
            let server = usize::from(number == 2);
            timeline.record_claim(line_at(server, number), None, &claim, has_finding);
        }
        timeline
    }

    #[test]
    fn evicts_old_changes_until_first_finding() {
        let term = |timeline: &Timeline, server, number| {
            let change = timeline.change_at(server, place_at(number));
            change.map(|change| change.state.term)
        };
        let long = build_timeline(5_000, false);
        assert!(long.changes.len() <= MAX_CHANGES);
        assert_eq!(term(&long, 0, 5_000), Some(5_000));
        assert_eq!((term(&long, 0, 3), term(&long, 1, 3)), (None, Some(2)));
        let found = build_timeline(5_000, true);
        assert_eq!((term(&found, 0, 3), term(&found, 0, 5_000)), (Some(3), None));
    }

    #[test]
    fn skips_unchanged_states() {
        let mut timeline = Timeline::default();
        for leads in [Some(false), None, Some(true), None, Some(true)] {
            let claim = Claim { term: Some(3), leads, ..Claim::default() };
            timeline.record_claim(line_at(0, 0), None, &claim, false);
        }
        let roles = timeline.changes.iter().map(|one| one.state.is_leader());
        assert_eq!(roles.collect::<Vec<_>>(), [false, true]);
        assert_eq!(timeline.time_axis(), Some(Axis::Lines));
    }
}

//! Checks on log entries. Logs are represented by their terms alone, because index and term
//! uniquely identify an entry.

use trace::{Log, TermSpan};

use super::{Claim, StateChecker, Witness};
use crate::anomaly::Anomaly;

/// A log index, and a line that shows the entry there.
#[derive(Debug, Clone, Copy)]
struct SeenIndex {
    index: u64,
    witness: Witness,
}

/// The first index of a term. A single leader appends the term's entries consecutively, so they
/// start at the same index in every log that contains the preceding entry.
#[derive(Debug, Clone, Copy)]
pub(super) struct TermStart {
    /// The term's first index, if it was seen directly after an entry of another term.
    first: Option<SeenIndex>,
    /// The smallest index that is known to have the term.
    lowest: SeenIndex,
}

impl TermStart {
    /// Returns the earlier observation that contradicts `span`, which has the same term.
    fn find_conflict(&self, span: TermSpan) -> Option<SeenIndex> {
        let contradicts_first = self.first.filter(|first| {
            first.index > span.from || span.starts_term && first.index != span.from
        });
        let starts_too_late = span.starts_term && self.lowest.index < span.from;
        contradicts_first.or(starts_too_late.then_some(self.lowest))
    }
}

/// A range of committed entries from one term.
#[derive(Debug, Clone, Copy)]
pub(super) struct CommittedRange {
    from: u64,
    to: u64,
    term: u64,
    witness: Witness,
    /// The term of the witness. The entries were committed in this term or earlier.
    witness_term: u64,
}

/// The commit index that a leader reached in its term.
#[derive(Debug, Clone, Copy)]
pub(super) struct LeaderCommit {
    term: u64,
    commit: u64,
    witness: Witness,
}

/// Returns the first entry of `before` that the log in `claim` has overwritten or deleted.
fn first_lost_index(before: &Claim, claim: &Claim) -> Option<u64> {
    let first_deleted = claim.last.filter(|last| Some(*last) < before.last).map(|last| last + 1);
    before.log.first_conflict(&claim.log).or(first_deleted)
}

impl StateChecker {
    /// Checks the log in `claim` against all earlier states. `before` is the server's previous one.
    pub(super) fn check_log(&mut self, before: Option<&Claim>, claim: &Claim) {
        let has_changed = before.is_none_or(|before| {
            before.commit != claim.commit || before.last != claim.last || before.log != claim.log
        });
        if has_changed {
            if let Some(before) = before {
                self.check_committed_not_lost(before, claim);
            }
            for span in claim.log.spans(u64::MAX) {
                self.check_term_start(span, self.witness_of(claim));
            }
            for span in claim.log.spans(claim.commit.unwrap_or(0)) {
                self.check_committed_unchanged(span, claim);
            }
        }
        if !claim.is_leader {
            return;
        }
        let same_leader = before.filter(|before| before.is_leader && before.term == claim.term);
        if let Some(before) = same_leader {
            self.check_leader_log(before, claim);
        }
        if has_changed || same_leader.is_none() {
            self.check_leader_completeness(claim);
        }
        self.record_leader_commit(claim);
    }

    /// Checks log matching (R3): the entries of a term start at the same index in every log.
    fn check_term_start(&mut self, span: TermSpan, witness: Witness) {
        let seen = SeenIndex { index: span.from, witness };
        let start =
            self.term_starts.entry(span.term).or_insert(TermStart { first: None, lowest: seen });
        let conflict = start.find_conflict(span);
        if span.starts_term {
            start.first.get_or_insert(seen);
        }
        if seen.index < start.lowest.index {
            start.lowest = seen;
        }
        if let Some(other) = conflict {
            let at = if other.witness.step <= witness.step {
                (other.index, seen.index)
            } else {
                (seen.index, other.index)
            };
            self.report(Anomaly::TermBeginsTwice { term: span.term, at }, other.witness, witness);
        }
    }

    /// Checks that committed entries never change on any server (R7), and records the entries of
    /// `span` that were not known to be committed.
    fn check_committed_unchanged(&mut self, span: TermSpan, claim: &Claim) {
        let witness = self.witness_of(claim);
        let mut position = self.committed.partition_point(|range| range.to < span.from);
        let mut index = span.from;
        while index <= span.to {
            let next = self.committed.get(position).copied();
            if let Some(known) = next.filter(|range| range.from <= index) {
                if known.term != span.term {
                    self.report_committed_conflict(index, known, span.term, witness);
                    return;
                }
                index = known.to + 1;
                position += 1;
                continue;
            }
            let to = next.map_or(span.to, |next| span.to.min(next.from - 1));
            let new = CommittedRange {
                from: index,
                to,
                term: span.term,
                witness,
                witness_term: claim.term,
            };
            let previous = self.committed[..position].last_mut().filter(|previous| {
                previous.to + 1 == index && previous.term == span.term && previous.from >= span.from
            });
            if let Some(previous) = previous {
                // This line covers the whole extended range, so it can be the range's witness.
                *previous = CommittedRange { from: previous.from, ..new };
            } else {
                self.committed.insert(position, new);
                position += 1;
            }
            index = to + 1;
        }
    }

    /// Reports that `witness` has committed an entry of `term` at `index`, which is in `known`.
    fn report_committed_conflict(
        &mut self,
        index: u64,
        known: CommittedRange,
        term: u64,
        witness: Witness,
    ) {
        let terms = if known.witness.step <= witness.step {
            (known.term, term)
        } else {
            (term, known.term)
        };
        let anomaly = if known.witness.server == witness.server {
            Anomaly::CommittedReplaced { index, terms }
        } else {
            Anomaly::CommittedTwice { index, terms }
        };
        self.report(anomaly, known.witness, witness);
    }

    /// Checks that a server never loses an entry that was committed in its current term or earlier
    /// (R7). An entry committed in a later term is exempt, because a leader from an earlier term
    /// may still overwrite it (Figure 8 of the Raft paper).
    fn check_committed_not_lost(&mut self, before: &Claim, claim: &Claim) {
        let Some(first_lost) = first_lost_index(before, claim) else {
            return;
        };
        let lost = self.committed.iter().find_map(|range| {
            let index = range.from.max(first_lost);
            let had_entry = index <= range.to && before.log.term(index) == Some(range.term);
            let must_keep = claim.term >= range.witness_term || before.commit >= Some(index);
            (had_entry && must_keep).then_some(SeenIndex { index, witness: range.witness })
        });
        let Some(SeenIndex { index, witness: committer }) = lost else {
            return;
        };
        if before.commit >= Some(index) {
            self.report_transition(Anomaly::CommittedLost { index }, before, claim);
            return;
        }
        let anomaly = if committer.server == claim.server {
            Anomaly::CommittedLost { index }
        } else {
            Anomaly::OthersCommittedLost { index, by: committer.server }
        };
        self.report(anomaly, committer, self.witness_of(claim));
    }

    /// Checks that a leader only appends to its log (R2) and only advances its commit index to
    /// entries from its own term (R11).
    fn check_leader_log(&mut self, before: &Claim, claim: &Claim) {
        let term = claim.term;
        if let Some(index) = first_lost_index(before, claim) {
            self.report_transition(Anomaly::LeaderChangedLog { term, index }, before, claim);
        }
        if let Some((old_commit, index)) = before.commit.zip(claim.commit)
            && index > old_commit
            && let Some(of) = claim.log.term(index).filter(|of| *of < term)
        {
            self.report_transition(Anomaly::OldTermCommitted { term, index, of }, before, claim);
        }
    }

    /// Checks leader completeness (R4): a leader has every entry that an earlier leader committed.
    fn check_leader_completeness(&mut self, claim: &Claim) {
        let end = self.leader_commits.partition_point(|known| known.term < claim.term);
        let (Some(&earlier), Some(last)) = (self.leader_commits[..end].last(), claim.last) else {
            return;
        };
        let missing = if last < earlier.commit {
            Some(last + 1)
        } else {
            self.find_committed_conflict(&claim.log, earlier.commit)
        };
        if let Some(index) = missing {
            let anomaly = Anomaly::LeaderLacksCommitted {
                term: claim.term,
                index,
                leader: claim.server,
                before: earlier.witness.server,
            };
            self.report(anomaly, earlier.witness, self.witness_of(claim));
        }
    }

    /// Returns the first index, up to `to`, at which `log` conflicts with a committed entry.
    fn find_committed_conflict(&self, log: &Log, to: u64) -> Option<u64> {
        self.committed.iter().find_map(|range| {
            let from = range.from.max(log.first() + 1);
            log.spans(to.min(range.to))
                .find(|span| span.to >= from && span.term != range.term)
                .map(|span| span.from.max(from))
        })
    }

    fn record_leader_commit(&mut self, claim: &Claim) {
        let &Claim { term, commit: Some(commit), .. } = claim else {
            return;
        };
        let witness = self.witness_of(claim);
        let commits = &mut self.leader_commits;
        let end = commits.partition_point(|known| known.term <= term);
        if commits[..end].last().is_some_and(|known| known.commit >= commit) {
            return;
        }
        commits.retain(|known| known.term < term || known.commit > commit);
        let position = commits.partition_point(|known| known.term <= term);
        commits.insert(position, LeaderCommit { term, commit, witness });
    }
}

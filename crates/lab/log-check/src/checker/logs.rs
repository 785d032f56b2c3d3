//! Checks on log entries. Logs are represented by their terms alone, because index and term
//! uniquely identify an entry.

use trace::{Log, ServerState, TermSpan};

use crate::claim::Claim;
use crate::finding::Anomaly;

use super::{Group, LogLine};

/// The first index of a term. A single leader appends the term's entries consecutively, so they
/// start at the same index in every log that contains the preceding entry.
#[derive(Debug, Clone, Copy)]
pub(super) struct TermStart {
    /// The term's first index, if it was seen directly after an entry of another term.
    first: Option<(u64, LogLine)>,
    /// The smallest index that is known to have the term.
    known: (u64, LogLine),
}

/// A range of committed entries from one term, and the line that reports it.
#[derive(Debug, Clone, Copy)]
pub(super) struct Committed {
    from: u64,
    to: u64,
    term: u64,
    line: LogLine,
    /// The server's term in that line. The entries were committed in this term or earlier.
    line_term: u64,
}

/// The commit index that a leader reached in its term. `Group::leader_commits` holds these in
/// increasing order of both term and commit index.
#[derive(Debug, Clone, Copy)]
pub(super) struct LeaderCommit {
    term: u64,
    commit: u64,
    line: LogLine,
}

/// Returns the first entry of `before` that the log in `claim` has overwritten or deleted.
fn first_lost_index(before: &ServerState, claim: &Claim<'_>) -> Option<u64> {
    let shorter = claim.last.filter(|last| Some(*last) < before.last);
    let changed = before.log.first_conflict(&claim.log);
    changed.or(shorter.map(|last| last + 1))
}

impl Group {
    /// Checks the log reported by a line against all earlier lines.
    pub(super) fn check_log(
        &mut self,
        term: u64,
        before: Option<&ServerState>,
        claim: &Claim<'_>,
        line: LogLine,
    ) {
        let is_new = before.is_none_or(|state| {
            (state.commit, state.last) != (claim.commit, claim.last) || state.log != claim.log
        });
        if let Some(before) = before.filter(|_| is_new && self.is_traced) {
            self.check_committed_not_lost(term, before, claim, line);
        }
        if is_new && claim.log.is_known() {
            self.counts.logs += 1;
            for span in claim.log.spans(u64::MAX) {
                self.check_term_start(span, line);
            }
            for span in claim.log.spans(claim.commit.unwrap_or(0)) {
                self.check_committed_unchanged(span, line, term);
            }
        }
        if claim.leads == Some(true) {
            let before = before.filter(|state| state.is_leader() && state.term == term);
            if let Some(state) = before {
                self.check_leader_log(state, claim, line);
            }
            if is_new || before.is_none() {
                self.check_leader_completeness(term, claim, line);
            }
            if let Some(commit) = claim.commit {
                self.record_leader_commit(term, commit, line);
            }
        }
        if let (Some(applied), Some(sum)) = (claim.applied, claim.sum) {
            self.check_applied_data(applied, sum, line);
        }
    }

    /// Checks log matching (R3): the entries of a term start at the same index in every log.
    fn check_term_start(&mut self, span: TermSpan, line: LogLine) {
        let start = self
            .term_starts
            .entry(span.term)
            .or_insert(TermStart { first: None, known: (span.from, line) });
        let other = match start.first {
            Some((first, _)) if first > span.from || span.starts_term && first != span.from => {
                start.first
            }
            _ if span.starts_term && start.known.0 < span.from => Some(start.known),
            _ => None,
        };
        if span.starts_term && start.first.is_none() {
            start.first = Some((span.from, line));
        }
        if span.from < start.known.0 {
            start.known = (span.from, line);
        }
        if let Some((first, earlier)) = other {
            let at = match earlier.place <= line.place {
                true => (first, span.from),
                false => (span.from, first),
            };
            let term = span.term;
            self.report_line_pair(Anomaly::TermBeginsTwice { term, at }, earlier, line);
        }
    }

    /// Checks that committed entries never change on any server (R7).
    fn check_committed_unchanged(&mut self, span: TermSpan, line: LogLine, line_term: u64) {
        let mut at = self.committed.partition_point(|known| known.to < span.from);
        let mut next = span.from;
        while next <= span.to {
            let known = self.committed.get(at).copied();
            if let Some(known) = known.filter(|known| known.from <= next) {
                if known.term != span.term {
                    let terms = match known.line.place <= line.place {
                        true => (known.term, span.term),
                        false => (span.term, known.term),
                    };
                    let index = next;
                    let anomaly = match known.line.server == line.server {
                        true => Anomaly::CommittedReplaced { index, terms },
                        false => Anomaly::CommittedTwice { index, terms },
                    };
                    self.report_line_pair(anomaly, known.line, line);
                    return;
                }
                next = known.to + 1;
                at += 1;
                continue;
            }
            let to = known.map_or(span.to, |known| span.to.min(known.from - 1));
            self.counts.commits += to - next + 1;
            let grows = at.checked_sub(1).map(|last| &mut self.committed[last]);
            let grows = grows.filter(|last| {
                last.to + 1 == next && last.term == span.term && last.from >= span.from
            });
            if let Some(last) = grows {
                // Extend the previous committed range. Use this log line as its evidence, because
                // the line covers the whole range.
                (last.to, last.line, last.line_term) = (to, line, line_term);
            } else {
                let (from, term) = (next, span.term);
                self.committed.insert(at, Committed { from, to, term, line, line_term });
                at += 1;
            }
            next = to + 1;
        }
    }

    /// Checks that a server never loses an entry that was committed in its current term or earlier
    /// (R7). Only used for raftkit traces. An entry committed in a later term is exempt, because a
    /// leader from an earlier term may still overwrite it (Figure 8 of the Raft paper).
    fn check_committed_not_lost(
        &mut self,
        term: u64,
        before: &ServerState,
        claim: &Claim<'_>,
        line: LogLine,
    ) {
        let Some(lost) = first_lost_index(before, claim) else {
            return;
        };
        let known = self.committed.iter().find_map(|known| {
            let index = known.from.max(lost);
            let had = before.log.term(index) == Some(known.term);
            let counts = term >= known.line_term || before.commit >= Some(index);
            (index <= known.to && had && counts).then_some((index, known.line))
        });
        let Some((index, committed)) = known else {
            return;
        };
        if before.commit >= Some(index) {
            self.report_transition(Anomaly::CommittedLost { index }, line);
        } else if committed.server == line.server {
            self.report_line_pair(Anomaly::CommittedLost { index }, committed, line);
        } else {
            let by = committed.server;
            self.report_line_pair(Anomaly::OthersCommittedLost { index, by }, committed, line);
        }
    }

    /// Checks that a leader only appends to its log (R2) and only advances its commit index to
    /// entries from its own term (R11).
    fn check_leader_log(&mut self, before: &ServerState, claim: &Claim<'_>, line: LogLine) {
        let term = before.term;
        if let Some(index) = first_lost_index(before, claim) {
            self.report_transition(Anomaly::LeaderChangedLog { term, index }, line);
        }
        if let Some(index) = claim.commit.filter(|commit| Some(*commit) > before.commit)
            && before.commit.is_some()
            && let Some(of) = claim.log.term(index).filter(|of| *of < term)
        {
            let anomaly = Anomaly::OldTermCommitted { term, index, of };
            self.report_transition(anomaly, line);
        }
    }

    /// Checks leader completeness (R4): a leader has every entry that an earlier leader committed.
    fn check_leader_completeness(&mut self, term: u64, claim: &Claim<'_>, line: LogLine) {
        let after = self.leader_commits.partition_point(|known| known.term < term);
        let known = self.leader_commits[..after].last().copied();
        let (Some(known), Some(last)) = (known, claim.last) else {
            return;
        };
        let wrong = || self.find_committed_conflict(&claim.log, known.commit, line.server);
        let index = match last < known.commit {
            true => Some(last + 1),
            false => wrong(),
        };
        if let Some(index) = index {
            let anomaly = Anomaly::LeaderLacksCommitted {
                term,
                index,
                leader: line.server,
                before: known.line.server,
            };
            self.report_line_pair(anomaly, known.line, line);
        }
    }

    /// Returns the first index, up to `to`, at which the log of `server` conflicts with a committed
    /// entry.
    fn find_committed_conflict(&self, log: &Log, to: u64, server: usize) -> Option<u64> {
        self.committed.iter().find_map(|known| {
            let from = known.from.max(log.first() + 1);
            let mut spans = log.spans(to.min(known.to));
            let wrong = spans.find(|span| span.to >= from && span.term != known.term)?;
            // Ignore the conflict if the entry may have been committed by another Raft group.
            let is_ours = self.are_in_same_group(known.line.server, server);
            is_ours.then(|| wrong.from.max(from))
        })
    }

    fn record_leader_commit(&mut self, term: u64, commit: u64, line: LogLine) {
        let at = self.leader_commits.partition_point(|known| known.term <= term);
        let before = self.leader_commits[..at].last();
        if before.is_some_and(|known| known.commit >= commit) {
            return;
        }
        let commits = &mut self.leader_commits;
        commits.retain(|known| known.term < term || known.commit > commit);
        let at = commits.partition_point(|known| known.term <= term);
        commits.insert(at, LeaderCommit { term, commit, line });
    }

    /// Checks state machine safety (R5): servers with the same applied index have the same
    /// checksum.
    fn check_applied_data(&mut self, applied: u64, sum: u64, line: LogLine) {
        match self.sums.get(&applied).copied() {
            Some((other, first)) if other != sum => {
                self.report_line_pair(Anomaly::DataDiffer { applied }, first, line);
            }
            Some(_) => {}
            None => {
                self.counts.sums += 1;
                self.sums.insert(applied, (sum, line));
            }
        }
    }
}

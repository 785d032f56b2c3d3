//! Checks on log entries. Logs are represented by their terms alone, because index and term
//! uniquely identify an entry.

use trace::{Log, ServerState, TermSpan};

use crate::claim::Claim;
use crate::finding::Broken;

use super::{Group, LogLine};

/// The first index of a term. A single leader appends the term's entries consecutively, so they
/// start at the same index in every log that contains the preceding entry.
#[derive(Debug, Clone, Copy)]
pub(super) struct TermBegin {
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
    seen: LogLine,
    /// The server's term in that line. The entries were committed in this term or earlier.
    seen_in: u64,
}

/// A leader's commit index in its term. In `leader_commits`, it increases with the term.
#[derive(Debug, Clone, Copy)]
pub(super) struct LeaderCommit {
    term: u64,
    commit: u64,
    seen: LogLine,
}

impl Group {
    /// Checks the log reported by a line against all earlier lines.
    pub(super) fn logs(
        &mut self,
        term: u64,
        before: Option<&ServerState>,
        claim: &Claim<'_>,
        seen: LogLine,
    ) {
        let is_new = before.is_none_or(|state| {
            (state.commit, state.last) != (claim.commit, claim.last) || state.log != claim.log
        });
        if let Some(before) = before.filter(|_| is_new && self.is_traced) {
            self.committed_lost(term, before, claim, seen);
        }
        if is_new && claim.log.is_known() {
            self.counts.logs += 1;
            for run in claim.log.runs(u64::MAX) {
                self.term_begins(run, seen);
            }
            for run in claim.log.runs(claim.commit.unwrap_or(0)) {
                self.commits(run, seen, term);
            }
        }
        if claim.leads == Some(true) {
            let before = before.filter(|state| state.is_leader() && state.term == term);
            if let Some(state) = before {
                self.leads_on(state, claim, seen);
            }
            if is_new || before.is_none() {
                self.has_committed(term, claim, seen);
            }
            if let Some(commit) = claim.commit {
                self.leader_commits(term, commit, seen);
            }
        }
        if let (Some(applied), Some(sum)) = (claim.applied, claim.sum) {
            self.applied_data(applied, sum, seen);
        }
    }

    /// R3: the entries of a term start at the same index in every log.
    fn term_begins(&mut self, run: TermSpan, seen: LogLine) {
        let begin = self.begins.entry(run.term).or_insert(TermBegin {
            first: None,
            known: (run.from, seen),
        });
        let other = match begin.first {
            Some((first, _)) if first > run.from || run.is_whole && first != run.from => {
                begin.first
            }
            _ if run.is_whole && begin.known.0 < run.from => Some(begin.known),
            _ => None,
        };
        if run.is_whole && begin.first.is_none() {
            begin.first = Some((run.from, seen));
        }
        if run.from < begin.known.0 {
            begin.known = (run.from, seen);
        }
        if let Some((first, earlier)) = other {
            let at = match earlier.place <= seen.place {
                true => (first, run.from),
                false => (run.from, first),
            };
            let term = run.term;
            self.report_pair(Broken::TermBeginsTwice { term, at }, earlier, seen);
        }
    }

    /// R7: committed entries never change on any server.
    fn commits(&mut self, run: TermSpan, seen: LogLine, seen_in: u64) {
        let mut at = self.committed.partition_point(|known| known.to < run.from);
        let mut next = run.from;
        while next <= run.to {
            let known = self.committed.get(at).copied();
            if let Some(known) = known.filter(|known| known.from <= next) {
                if known.term != run.term {
                    let terms = match known.seen.place <= seen.place {
                        true => (known.term, run.term),
                        false => (run.term, known.term),
                    };
                    let index = next;
                    let broken = match known.seen.server == seen.server {
                        true => Broken::CommittedReplaced { index, terms },
                        false => Broken::CommittedTwice { index, terms },
                    };
                    self.report_pair(broken, known.seen, seen);
                    return;
                }
                next = known.to + 1;
                at += 1;
                continue;
            }
            let to = known.map_or(run.to, |known| run.to.min(known.from - 1));
            self.counts.commits += to - next + 1;
            let grows = at.checked_sub(1).map(|last| &mut self.committed[last]);
            let grows = grows.filter(|last| {
                last.to + 1 == next && last.term == run.term && last.from >= run.from
            });
            if let Some(last) = grows {
                // This line covers the whole range.
                (last.to, last.seen, last.seen_in) = (to, seen, seen_in);
            } else {
                let (from, term) = (next, run.term);
                self.committed.insert(
                    at,
                    Committed {
                        from,
                        to,
                        term,
                        seen,
                        seen_in,
                    },
                );
                at += 1;
            }
            next = to + 1;
        }
    }

    /// R7 for traces: a server never loses an entry that was committed in its current term or
    /// earlier. A leader from an earlier term may still overwrite it (Figure 8 of the paper).
    fn committed_lost(
        &mut self,
        term: u64,
        before: &ServerState,
        claim: &Claim<'_>,
        seen: LogLine,
    ) {
        let shorter = before.last.zip(claim.last).filter(|(was, is)| is < was);
        let shorter = shorter.map(|(_, last)| last + 1);
        let changed = before.log.conflict(&claim.log);
        let Some(lost) = changed.into_iter().chain(shorter).min() else {
            return;
        };
        let known = self.committed.iter().find_map(|known| {
            let index = known.from.max(lost);
            let had = before.log.term(index) == Some(known.term);
            let counts = term >= known.seen_in || before.commit >= Some(index);
            (index <= known.to && had && counts).then_some((index, known.seen))
        });
        let Some((index, committed)) = known else {
            return;
        };
        if before.commit >= Some(index) {
            self.transition(Broken::CommittedLost { index }, seen);
        } else if committed.server == seen.server {
            self.report_pair(Broken::CommittedLost { index }, committed, seen);
        } else {
            let by = committed.server;
            self.report_pair(Broken::OthersCommittedLost { index, by }, committed, seen);
        }
    }

    /// R2 and R11: a leader only appends to its log and only commits entries from its own term.
    fn leads_on(&mut self, before: &ServerState, claim: &Claim<'_>, seen: LogLine) {
        let term = before.term;
        let lost = before.last.zip(claim.last).filter(|(was, is)| is < was);
        let lost = lost.map(|(_, last)| last + 1);
        let changed = before.log.conflict(&claim.log);
        if let Some(index) = changed.or(lost) {
            self.transition(Broken::LeaderChangedLog { term, index }, seen);
        }
        if let Some(index) = claim.commit.filter(|commit| Some(*commit) > before.commit)
            && before.commit.is_some()
            && let Some(of) = claim.log.term(index).filter(|of| *of < term)
        {
            let broken = Broken::OldTermCommitted { term, index, of };
            self.transition(broken, seen);
        }
    }

    /// R4: a leader has every entry that an earlier leader committed.
    fn has_committed(&mut self, term: u64, claim: &Claim<'_>, seen: LogLine) {
        let after = self
            .leader_commits
            .partition_point(|known| known.term < term);
        let known = self.leader_commits[..after].last().copied();
        let (Some(known), Some(last)) = (known, claim.last) else {
            return;
        };
        let wrong = || self.wrong_committed(&claim.log, known.commit, seen.server);
        let index = match last < known.commit {
            true => Some(last + 1),
            false => wrong(),
        };
        if let Some(index) = index {
            let broken = Broken::LeaderLacksCommitted {
                term,
                index,
                leader: seen.server,
                before: known.seen.server,
            };
            self.report_pair(broken, known.seen, seen);
        }
    }

    /// Returns the first committed index up to `to` at which the log of `server` conflicts.
    fn wrong_committed(&self, log: &Log, to: u64, server: usize) -> Option<u64> {
        self.committed.iter().find_map(|known| {
            let from = known.from.max(log.first() + 1);
            let mut runs = log.runs(to.min(known.to));
            let wrong = runs.find(|run| run.to >= from && run.term != known.term)?;
            // Another group may have committed it.
            let is_ours = self.belong_together(known.seen.server, server);
            is_ours.then(|| wrong.from.max(from))
        })
    }

    fn leader_commits(&mut self, term: u64, commit: u64, seen: LogLine) {
        let at = self
            .leader_commits
            .partition_point(|known| known.term <= term);
        let before = self.leader_commits[..at].last();
        if before.is_some_and(|known| known.commit >= commit) {
            return;
        }
        self.leader_commits
            .insert(at, LeaderCommit { term, commit, seen });
        let mut nth = 0;
        self.leader_commits.retain(|known| {
            nth += 1;
            let is_other = nth - 1 != at;
            !(is_other && known.term >= term && known.commit <= commit)
        });
    }

    /// R5: applying the same entries produces the same state.
    fn applied_data(&mut self, applied: u64, sum: u64, seen: LogLine) {
        match self.sums.get(&applied).copied() {
            Some((other, first)) if other != sum => {
                self.report_pair(Broken::DataDiffer { applied }, first, seen);
            }
            Some(_) => {}
            None => {
                self.counts.sums += 1;
                self.sums.insert(applied, (sum, seen));
            }
        }
    }
}

//! Checks that a server's indexes are monotonic and correctly ordered.
//!
//! Also detects implementations that renumber entries after a snapshot, whose logs would otherwise
//! look corrupt.

use trace::{Log, ServerState};

use crate::claim::{Claim, Source};
use crate::finding::{Anomaly, Grade};

use super::{Group, LogLine};

impl Group {
    /// Checks a line's indexes against each other and against the server's previous line.
    pub(super) fn check_indexes(
        &mut self,
        before: Option<&ServerState>,
        claim: &Claim<'_>,
        line: LogLine,
    ) {
        if !self.is_traced {
            self.is_renumbered |= before.is_some_and(|state| is_renumbered(state, claim));
            // Index 0 precedes the first entry, so its term must be 0.
            self.is_renumbered |= matches!(claim.log.terms.first(), Some((0, 1..)));
        }
        let Some(commit) = claim.commit else {
            return;
        };
        if let Some(state) = before
            && let Some(from) = state.commit.filter(|from| *from > commit)
            && claim.source == Source::State
            && !self.is_renumbered
        {
            self.report_transition(Anomaly::CommitDecreased { from, to: commit }, line);
        }
        if let Some(last) = claim.last.filter(|last| *last < commit) {
            self.check_commit_beyond_log(before, claim, (commit, last), line);
        }
        if !self.is_traced {
            self.check_applied_index(before, claim, commit, line);
        }
    }

    /// Handles a commit index beyond the end of the log: either reports a violation, or concludes
    /// that the implementation renumbers its entries.
    fn check_commit_beyond_log(
        &mut self,
        before: Option<&ServerState>,
        claim: &Claim<'_>,
        (commit, last): (u64, u64),
        line: LogLine,
    ) {
        let anomaly = Anomaly::CommitBeyondLog { commit, last };
        if claim.source == Source::Core {
            self.report_single_line(anomaly, line);
            return;
        }
        if self.is_traced {
            // Do not report a violation if the log became shorter, because another check reports
            // the lost entries.
            if before.is_some_and(|state| state.commit <= state.last && state.last <= Some(last)) {
                self.report_transition(anomaly, line);
            }
            return;
        }
        // The logged value itself may be wrong, so this is only a possible violation.
        let line = LogLine { grade: Grade::Possible, ..line };
        match before {
            Some(state) if state.last.is_some() && state.commit > state.last => {}
            // The log is unchanged, so the commit index advanced too far.
            Some(state) if state.last == claim.last && state.log == claim.log && last > 0 => {
                self.report_transition(anomaly, line);
            }
            Some(state)
                if state.last > Some(last) && have_common_term_start(&state.log, &claim.log) =>
            {
                let index = last + 1;
                self.report_transition(Anomaly::CommittedLost { index }, line);
            }
            _ => self.is_renumbered = true,
        }
    }

    /// Reports an applied index above the commit index. Installing a snapshot can briefly cause
    /// this, so the check requires the log's first index to be unchanged.
    fn check_applied_index(
        &mut self,
        before: Option<&ServerState>,
        claim: &Claim<'_>,
        commit: u64,
        line: LogLine,
    ) {
        let Some(applied) = claim.applied.filter(|applied| *applied > commit) else {
            return;
        };
        let is_same = |state: &ServerState| {
            state.applied <= state.commit
                && state.log.is_known()
                && claim.log.is_known()
                && state.log.first() == claim.log.first()
        };
        if before.is_some_and(is_same) && claim.last >= claim.applied {
            let anomaly = Anomaly::AppliedBeyondCommit { applied, commit };
            self.report_transition(anomaly, line);
        }
    }
}

/// Whether some term starts at the same index in both logs, ignoring their first entries.
fn have_common_term_start(before: &Log, now: &Log) -> bool {
    let own = now.terms.iter().skip(1);
    let mut own = own.filter(|(from, _)| *from > now.first() + 1);
    own.any(|start| before.terms.iter().skip(1).any(|other| other == start))
}

/// Whether the indexes decreased while the entries stayed the same, which means that they are
/// relative to a snapshot.
fn is_renumbered(state: &ServerState, claim: &Claim<'_>) -> bool {
    let (before, now) = (&state.log, &claim.log);
    if claim.source != Source::State || !before.is_known() || !now.is_known() {
        return false;
    }
    let decreased =
        |from: Option<u64>, to: Option<u64>| from?.checked_sub(to?).filter(|by| *by > 0);
    let by = decreased(state.last, claim.last);
    if by.is_some() && by == decreased(state.commit, claim.commit) {
        return true;
    }
    if before.first() != now.first() || have_common_term_start(before, now) {
        return false;
    }
    let end = |log: &Log| log.terms.last().map(|(_, term)| *term);
    if by.is_some() && end(before) == end(now) {
        return true;
    }
    let whole = |log: &Log| log.spans(u64::MAX).find(|span| span.starts_term);
    match (whole(before), whole(now)) {
        (Some(before), Some(now)) => before.term == now.term && before.from > now.from,
        _ => false,
    }
}

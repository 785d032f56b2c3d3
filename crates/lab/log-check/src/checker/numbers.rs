//! Checks that a server's indexes are monotonic and correctly ordered.
//!
//! Also detects implementations that renumber entries after a snapshot, whose logs would otherwise
//! look corrupt.

use trace::{Log, ServerState};

use crate::claim::{Claim, Source};
use crate::finding::{Broken, Grade};

use super::{Group, LogLine};

impl Group {
    /// Checks a line's indexes against each other and against the server's previous line.
    pub(super) fn numbers(
        &mut self,
        before: Option<&ServerState>,
        claim: &Claim<'_>,
        seen: LogLine,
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
            self.transition(Broken::CommitFell { from, to: commit }, seen);
        }
        if let Some(last) = claim.last.filter(|last| *last < commit) {
            self.beyond_log(before, claim, (commit, last), seen);
        }
        if !self.is_traced {
            self.applied(before, claim, commit, seen);
        }
    }

    /// Handles a commit index beyond the end of the log.
    fn beyond_log(
        &mut self,
        before: Option<&ServerState>,
        claim: &Claim<'_>,
        (commit, last): (u64, u64),
        seen: LogLine,
    ) {
        let broken = Broken::CommitBeyondLog { commit, last };
        if claim.source == Source::Core {
            self.report_single(broken, seen);
            return;
        }
        if self.is_traced {
            // A truncated log is a different violation.
            if before.is_some_and(|state| state.commit <= state.last && state.last <= Some(last)) {
                self.transition(broken, seen);
            }
            return;
        }
        // The logged value itself may be wrong, so this is only a possible violation.
        let seen = LogLine {
            grade: Grade::LooksBroken,
            ..seen
        };
        match before {
            Some(state) if state.last.is_some() && state.commit > state.last => {}
            // The log is unchanged, so the commit index advanced too far.
            Some(state) if state.last == claim.last && state.log == claim.log && last > 0 => {
                self.transition(broken, seen);
            }
            Some(state) if state.last > Some(last) && have_common_term(&state.log, &claim.log) => {
                let index = last + 1;
                self.transition(Broken::CommittedLost { index }, seen);
            }
            _ => self.is_renumbered = true,
        }
    }

    /// Reports an applied index above the commit index. Installing a snapshot can briefly cause
    /// this, so the check requires the log's first index to be unchanged.
    fn applied(
        &mut self,
        before: Option<&ServerState>,
        claim: &Claim<'_>,
        commit: u64,
        seen: LogLine,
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
            let broken = Broken::AppliedBeyondCommit { applied, commit };
            self.transition(broken, seen);
        }
    }
}

/// Whether some term starts at the same index in both logs, ignoring their first entries.
fn have_common_term(before: &Log, now: &Log) -> bool {
    let own = now.terms.iter().skip(1);
    let mut own = own.filter(|(from, _)| *from > now.first() + 1);
    own.any(|begin| before.terms.iter().skip(1).any(|other| other == begin))
}

/// Whether the indexes decreased while the entries stayed the same, which means that they are
/// relative to a snapshot.
fn is_renumbered(state: &ServerState, claim: &Claim<'_>) -> bool {
    let (before, now) = (&state.log, &claim.log);
    if claim.source != Source::State || !before.is_known() || !now.is_known() {
        return false;
    }
    let fell = |from: Option<u64>, to: Option<u64>| from?.checked_sub(to?).filter(|by| *by > 0);
    let by = fell(state.last, claim.last);
    if by.is_some() && by == fell(state.commit, claim.commit) {
        return true;
    }
    if before.first() != now.first() || have_common_term(before, now) {
        return false;
    }
    let end = |log: &Log| log.terms.last().map(|(_, term)| *term);
    if by.is_some() && end(before) == end(now) {
        return true;
    }
    let whole = |log: &Log| log.runs(u64::MAX).find(|run| run.is_whole);
    match (whole(before), whole(now)) {
        (Some(before), Some(now)) => before.term == now.term && before.from > now.from,
        _ => false,
    }
}

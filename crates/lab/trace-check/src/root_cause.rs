//! Chooses the root cause among the violations of a run.

use crate::anomaly::Anomaly;

use crate::TraceChecker;
use crate::cluster::{Cluster, Violation};
use crate::outcome::{TraceOutcome, TraceViolation};
use crate::outline::Outline;

impl Cluster {
    /// Whether a violation is proved. It is not if it depends on unconfirmed log indexes.
    pub(crate) const fn is_certain(&self, violation: &Violation) -> bool {
        let uses_indexes = match violation.anomaly {
            // The up-to-date check only compares indexes if the last terms are equal.
            Anomaly::VotedForOlderLog { own, candidate } => own.0 == candidate.0,
            anomaly => anomaly.depends_on_indexes(),
        };
        !uses_indexes || self.is_confirmed[0] && (!violation.has_snapshot || self.is_confirmed[1])
    }

    fn certain_violations(&self) -> impl Iterator<Item = &Violation> {
        let unsaved = self.unsaved_vote.iter().filter(|_| self.votes_in_known_terms);
        self.violations.iter().chain(unsaved).filter(|violation| self.is_certain(violation))
    }

    /// Returns the earliest violation. One that is often harmless is returned only if there is no
    /// other, so that it cannot hide an unrelated bug.
    pub(crate) fn root_violation(&self) -> Option<&Violation> {
        self.certain_violations().min_by_key(|violation| {
            let (first, second) = violation.steps;
            (violation.anomaly.severity_rank(), first.max(second))
        })
    }
}

impl TraceChecker {
    /// Adds the violations that follow the root cause to `outcome`, and the observations that
    /// may explain a failure.
    pub(crate) fn add_related_violations(&self, outcome: &mut TraceOutcome) {
        outcome.rollback =
            self.groups.values().find_map(|group| Some(group.explain(&group.pending_rollback()?)));
        outcome.deviation = self.suspect_deviation(None);
        // A stored violation is either about the clients, or from servers that no longer exist.
        let Some(root) = outcome.broken.as_ref().filter(|_| self.violation.is_none()) else {
            return;
        };
        let mut later: Vec<_> = self
            .groups
            .values()
            .flat_map(|group| group.certain_violations().map(|violation| group.explain(violation)))
            .chain(self.shards.violation.clone())
            .filter(|violation| violation.end_us() >= root.end_us())
            .collect();
        later.sort_by_key(TraceViolation::end_us);
        let client = self.requests.check_linearizability();
        if root.is_often_harmless() && client.is_some() {
            outcome.broken = client;
            return;
        }
        for violation in later.into_iter().chain(client) {
            let is_same = |known: &TraceViolation| known.summary() == violation.summary();
            let is_new = !is_same(root) && !outcome.later.iter().any(is_same);
            if is_new {
                outcome.later.push(violation);
            }
        }
        let next = outcome
            .later
            .iter()
            .filter(|later| !later.is_early_reply() && !later.is_often_harmless())
            .find(|later| !later.is_transient() || root.is_early_reply());
        let unrelated = next.filter(|next| !root.can_cause(next));
        let deviation = self.suspect_deviation(Some(unrelated.unwrap_or(root)));
        if let Some(cause) = deviation.or(unrelated.cloned()) {
            let damage = outcome.broken.replace(cause);
            outcome.later.splice(..0, damage);
        }
    }

    fn suspect_deviation(&self, damage: Option<&TraceViolation>) -> Option<TraceViolation> {
        self.groups.values().find_map(|group| group.suspect_deviation(damage)).cloned()
    }
}

impl TraceOutcome {
    /// Whether the violations can have caused a failure at `failure_us`. A frequent violation that
    /// merely came earlier must neither take the blame for a failure nor hide it.
    #[must_use]
    pub fn can_explain_failure(&self, failure_us: u64) -> bool {
        self.broken
            .iter()
            .chain(&self.later)
            .filter(|violation| !violation.is_minor())
            .any(|violation| violation.is_false_election() || !violation.is_over_at(failure_us))
    }

    /// Whether the reported violation loses data, or can have caused a later one that does.
    #[must_use]
    pub fn loses_data(&self) -> bool {
        self.broken.as_ref().is_some_and(|root| {
            root.loses_data()
                || self.later.iter().any(|later| later.loses_data() && root.can_cause(later))
        })
    }

    /// Resolves the source locations of the findings that can be reported.
    pub fn resolve_locations(&mut self, outline: &Outline) {
        for violation in self.broken.iter_mut().chain(&mut self.deviation) {
            violation.resolve_locations(outline);
        }
        if let Some(code) = self.standstill.as_mut().and_then(|stall| stall.code.as_mut()) {
            outline.name_function(code);
        }
    }
}

//! Verdicts for runs, tests and groups of tests, shared by the page and `check-raft`.

use i18n::{Message, key};
use serde::{Deserialize, Serialize};

use crate::{RunResult, SearchProgress, TestCount};

/// The outcome of a run, a test or a group of tests. Variants are ordered by severity, and a group
/// takes the most severe verdict of its members.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// At least one run passed, and no run showed a bug.
    Passed,
    /// No run has finished.
    NotRun,
    /// The runs show neither that the test passes nor that it fails.
    Inconclusive,
    /// A run failed or violated an invariant.
    Failed,
}

impl Verdict {
    /// Returns the most severe of `verdicts`, or [`Verdict::NotRun`] if there are none.
    #[must_use]
    pub fn combine(verdicts: impl IntoIterator<Item = Self>) -> Self {
        verdicts.into_iter().max().unwrap_or(Self::NotRun)
    }
}

/// Why the failure of a test need not mean a bug.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum InconclusiveReason {
    Skipped,
    KitPanic,
    /// The test failed under injected delays.
    Delays,
    /// The sandbox ended the run, for example because of a flood or of its memory limit.
    SandboxLimit,
}

impl InconclusiveReason {
    /// States the reason in one sentence.
    #[must_use]
    pub fn describe(self) -> Message {
        Message::new(match self {
            Self::Skipped => key!("doubt-skipped"),
            Self::KitPanic => key!("doubt-kit-panic"),
            Self::Delays => key!("doubt-delays"),
            Self::SandboxLimit => key!("doubt-sandbox-limit"),
        })
    }
}

impl RunResult {
    /// Whether the test failed on its own terms, without injected delays or a limit of the sandbox.
    #[must_use]
    pub const fn fails_without_delays(&self) -> bool {
        !self.has_passed && self.inconclusive.is_none()
    }

    /// The verdict of this run, which is never [`Verdict::NotRun`].
    #[must_use]
    pub const fn verdict(&self) -> Verdict {
        match (&self.cause, self.has_passed) {
            (Some(_), _) => Verdict::Failed,
            (None, true) => Verdict::Passed,
            (None, false) => Verdict::Inconclusive,
        }
    }
}

impl TestCount {
    /// The verdict over all finished runs of the test.
    #[must_use]
    pub const fn verdict(self) -> Verdict {
        if self.failed + self.broken > 0 {
            Verdict::Failed
        } else if self.passed > 0 {
            Verdict::Passed
        } else if self.inconclusive > 0 {
            Verdict::Inconclusive
        } else {
            Verdict::NotRun
        }
    }
}

impl SearchProgress {
    /// The verdict over all selected tests.
    #[must_use]
    pub fn verdict(&self) -> Verdict {
        Verdict::combine(self.selected_tests().map(|(_, test)| test.verdict()))
    }

    /// The number of selected tests with this verdict.
    #[must_use]
    pub fn count(&self, verdict: Verdict) -> usize {
        self.selected_tests().filter(|(_, test)| test.verdict() == verdict).count()
    }
}

#[cfg(test)]
mod tests {
    use super::{Verdict::*, *};

    #[test]
    fn passed_verdict_requires_a_passing_run() {
        for ((passed, failed, broken, inconclusive), verdict) in [
            ((0, 0, 0, 0), NotRun),
            ((0, 0, 0, 3), Inconclusive),
            ((1, 0, 0, 3), Passed),
            ((9, 1, 0, 0), Failed),
            ((9, 0, 1, 0), Failed),
        ] {
            let count = TestCount { passed, failed, broken, inconclusive, ..TestCount::default() };
            assert_eq!(count.verdict(), verdict, "{count:?}");
        }
    }

    #[test]
    fn group_passes_only_if_every_test_passes() {
        assert_eq!(Verdict::combine([]), NotRun);
        assert_eq!(Verdict::combine([Passed, Passed]), Passed);
        assert_eq!(Verdict::combine([Passed, NotRun]), NotRun);
        assert_eq!(Verdict::combine([Inconclusive, NotRun]), Inconclusive);
        assert_eq!(Verdict::combine([Inconclusive, Failed]), Failed);
    }
}

//! Orders the bugs of a search so that causes come before their consequences.

use std::cmp::Reverse;

use i18n::Message;

use crate::part::TestOrder;
use crate::{Bug, BugTest, Cause, Crash, TestCount, Waiting};

/// Sorts after every part and every test.
const LAST: usize = usize::MAX;

impl BugTest {
    const fn failed(&self) -> u32 {
        self.runs - self.passed
    }

    /// Whether the test usually fails, often because of this bug, and even without injected delays.
    /// `count` has the results of all its runs.
    fn is_blocked(&self, count: &TestCount) -> bool {
        let usually_fails = count.failed >= 2 * (count.passed + count.broken);
        let is_frequent_cause = 4 * self.failed() >= count.failed;
        usually_fails && is_frequent_cause && self.recorded_runs().any(|run| !run.has_delays())
    }
}

impl Bug {
    /// Describes the failures that follow this bug, and names the bug that it follows if that
    /// comes earlier in `all`.
    #[must_use]
    pub fn related_failures(&self, all: &[Self]) -> Vec<Message> {
        let follows = all
            .iter()
            .take_while(|other| other.first != self.first)
            .find(|other| other.precedes(self))
            .map(|bug| bug.cause.follows_note());
        follows.into_iter().chain(self.context.describe_consequences()).collect()
    }

    /// Whether `other` follows this bug in some run, and never the other way around. A bug cannot
    /// explain one that fails far more runs on its own.
    fn precedes(&self, other: &Self) -> bool {
        self.context.leads_to(&other.cause)
            && !other.context.leads_to(&self.cause)
            && other.failed_runs() <= 2 * self.failed_runs().max(1)
    }

    fn failed_runs(&self) -> u32 {
        self.tests.iter().map(BugTest::failed).sum()
    }

    /// Whether the bug may do no damage at all.
    fn is_minor(&self) -> bool {
        match &self.cause {
            Cause::Rule(violation) => {
                violation.is_minor()
                    || (violation.is_often_harmless() && self.context.consequences.is_empty())
            }
            cause => matches!(cause, Cause::DataRace(_)),
        }
    }

    /// Whether most runs of the course's tests that have this bug pass anyway. Such a violation is
    /// also present in runs that fail for other reasons.
    fn is_mostly_harmless(&self, tests: &[TestOrder]) -> bool {
        let passed: u32 = self.course_tests(tests).map(|(test, _)| test.passed).sum();
        let failed: u32 = self.course_tests(tests).map(|(test, _)| test.failed()).sum();
        passed >= failed
    }

    /// The tests that expose this bug, each with its position in the lab.
    fn ordered_tests(&self, tests: &[TestOrder]) -> impl Iterator<Item = (&BugTest, TestOrder)> {
        self.tests.iter().filter_map(|test| Some((test, *tests.get(usize::from(test.test))?)))
    }

    /// Like [`Self::ordered_tests`], but without generated tests.
    fn course_tests(&self, tests: &[TestOrder]) -> impl Iterator<Item = (&BugTest, TestOrder)> {
        self.ordered_tests(tests).filter(|(_, order)| !order.is_generated)
    }

    /// The part and the index of the first test that usually fails, and often because of this bug.
    /// The student sees that failure with `go test` too, and is most likely working on it. Both are
    /// [`LAST`] if there is no such test.
    fn blocked_test(
        &self,
        bugs: &[Self],
        tests: &[TestOrder],
        counts: &[TestCount],
    ) -> (usize, usize) {
        let is_crash = matches!(self.cause, Cause::Crash(_));
        if !is_crash && (self.cause == Cause::Failed || self.is_mostly_harmless(tests)) {
            return (LAST, LAST);
        }
        // A frequent violation comes first in most runs, and is then recorded instead of a crash.
        let hides_crash = |other: &&Self| {
            is_crash && other.context.leads_to(&self.cause) && other.is_mostly_harmless(tests)
        };
        // One failed run is too small a sample, and unit tests are ordered by topic.
        let is_unit_test = matches!(self.cause, Cause::UnitTest(_));
        let position = |test: &BugTest| {
            if is_unit_test || test.failed() < 2 { LAST } else { usize::from(test.test) }
        };
        bugs.iter()
            .filter(hides_crash)
            .chain([self])
            .flat_map(|bug| bug.course_tests(tests))
            .filter(|(test, _)| {
                counts.get(usize::from(test.test)).is_some_and(|count| test.is_blocked(count))
            })
            .map(|(test, order)| (order.part, position(test)))
            .min()
            .unwrap_or((LAST, LAST))
    }

    /// Whether the cause points at a particular mistake, as opposed to a lack of progress.
    fn is_specific(&self) -> bool {
        match &self.cause {
            Cause::Crash(Crash::Timeout(all)) => all.iter().any(Waiting::waits_for_lock),
            Cause::Crash(_) => self.cause.code().is_some() || self.context.has_hint(),
            cause => cause.rank() <= Cause::Hang.rank(),
        }
    }

    /// Sort key for bugs that never occur in the same run. Students solve a lab part by part, and
    /// first want to know why a test of the course fails. Bugs in later parts are often just
    /// missing code.
    fn sort_key(&self, tests: &[TestOrder]) -> impl Ord + use<> {
        let explained_part = self
            .course_tests(tests)
            .filter(|(test, _)| self.is_specific() && 2 * test.passed < test.runs)
            .map(|(_, order)| order.part)
            .min()
            .unwrap_or(LAST);
        let exposed_part = self
            .ordered_tests(tests)
            .filter(|(test, _)| !self.is_minor() || test.failed() > 0)
            .map(|(_, order)| order.part)
            .min()
            .unwrap_or(LAST);
        let kind = match &self.cause {
            // A violation that does no damage must not displace a crash, but it can explain a
            // stall.
            Cause::Rule(_) if self.is_minor() => (Cause::Hang.rank(), 1),
            Cause::Rule(violation) => (self.cause.rank(), violation.distance()),
            Cause::UnitTest(topic) => (self.cause.rank(), *topic as u8),
            cause => (cause.rank(), 0),
        };
        // A crash in a generated run probably also fails a test that has not run yet.
        let crashes = self
            .context
            .consequences
            .iter()
            .chain([&self.cause])
            .any(|cause| matches!(cause, Cause::Crash(_)) && cause.code().is_some());
        let is_likely = explained_part != LAST || crashes;
        (explained_part, !is_likely, exposed_part, kind, Reverse(self.tests.len()))
    }
}

/// Sorts `bugs` by the first part that they block. Then each comes after the bugs that precede it
/// in a run. The rest are sorted by the first test that they block, and informative bugs come
/// first. Equal bugs keep their order.
pub(crate) fn rank_bugs(bugs: &mut [Bug], tests: &[TestOrder], counts: &[TestCount]) {
    for start in 0..bugs.len() {
        let rest = &bugs[start..];
        let key = |nth: &usize| {
            let bug = &rest[*nth];
            let (part, test) = bug.blocked_test(bugs, tests, counts);
            let follows_another = rest.iter().any(|other| {
                other.precedes(bug) && other.blocked_test(bugs, tests, counts).0 == part
            });
            (part, follows_another, test, bug.sort_key(tests))
        };
        let next = (0..rest.len()).min_by_key(key).unwrap_or(0);
        bugs[start..=start + next].rotate_right(1);
    }
}

//! Orders the bugs of a search so that causes come before their consequences.

use std::cmp::Reverse;

use i18n::Message;

use crate::part::TestOrder;
use crate::{Bug, BugTest, Cause, Crash, TestCount, Waiting};

impl BugTest {
    const fn failed(&self) -> u32 {
        self.runs - self.passed
    }
}

impl Bug {
    /// Describes the failures that follow this bug, and names the bug that it follows if that
    /// comes earlier in `all`.
    #[must_use]
    pub fn related_failures(&self, all: &[Self]) -> Vec<Message> {
        let mut above = all.iter().take_while(|other| other.first != self.first);
        let cause = above.find(|other| other.precedes(self));
        let follows = cause.map(|bug| bug.cause.follows_note());
        let followed_by = self.context.describe_consequences();
        follows.into_iter().chain(followed_by).collect()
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
                    || violation.is_often_harmless() && self.context.consequences.is_empty()
            }
            cause => matches!(cause, Cause::DataRace(_)),
        }
    }

    /// Whether most runs of the course's tests that have this bug pass anyway. Such a violation is
    /// also present in runs that fail for other reasons.
    fn is_mostly_harmless(&self, tests: &[TestOrder]) -> bool {
        let is_course_test = |it: &&BugTest| {
            let order = tests.get(usize::from(it.test));
            order.is_some_and(|order| !order.is_generated)
        };
        let all = self.tests.iter().filter(is_course_test);
        all.clone().map(|it| it.passed).sum::<u32>() >= all.map(BugTest::failed).sum()
    }

    /// The part and the index of the first test that usually fails, and often because of this bug.
    /// The student sees that failure with `go test` too, and is most likely working on it. Both are
    /// `usize::MAX` if there is no such test.
    fn blocked_test(
        &self,
        bugs: &[Self],
        tests: &[TestOrder],
        counts: &[TestCount],
    ) -> (usize, usize) {
        // A frequent violation comes first in most runs, and is then recorded instead of a crash.
        let is_crash = matches!(self.cause, Cause::Crash(_));
        let hides = |it: &&Self| {
            is_crash && it.context.leads_to(&self.cause) && it.is_mostly_harmless(tests)
        };
        let all = bugs.iter().filter(hides).chain([self]);
        let all = all.flat_map(|bug| &bug.tests).filter_map(|it| {
            let nth = usize::from(it.test);
            let order = tests.get(nth).filter(|order| !order.is_generated)?;
            Some((it, order.part, counts.get(nth)?))
        });
        let is_harmful = is_crash || self.cause != Cause::Failed && !self.is_mostly_harmless(tests);
        let blocked = all.filter(|(it, _, count)| {
            let usually_fails = count.failed >= 2 * (count.passed + count.broken);
            let occurs_without_delays = it.recorded_runs().any(|run| !run.has_delays());
            is_harmful && occurs_without_delays && usually_fails && 4 * it.failed() >= count.failed
        });
        // One failed run is too small a sample, and unit tests are ordered by topic.
        let position = |it: &BugTest| match self.cause {
            Cause::UnitTest(_) => usize::MAX,
            _ if it.failed() < 2 => usize::MAX,
            _ => it.test.into(),
        };
        let first = blocked.map(|(it, part, _)| (part, position(it))).min();
        first.unwrap_or((usize::MAX, usize::MAX))
    }

    /// Sort key for bugs that never occur in the same run. Students solve a lab part by part, and
    /// first want to know why a test of the course fails. Bugs in later parts are often just
    /// missing code.
    fn sort_key(&self, tests: &[TestOrder]) -> impl Ord + use<> {
        let first_part = |counts: &dyn Fn(&BugTest, &TestOrder) -> bool| {
            let all = self.tests.iter();
            let all = all.filter_map(|it| Some((it, tests.get(usize::from(it.test))?)));
            let parts = all.filter(|(it, order)| counts(it, order));
            parts.map(|(_, order)| order.part).min().unwrap_or(usize::MAX)
        };
        let is_specific = match &self.cause {
            Cause::Crash(Crash::Timeout(all)) => all.iter().any(Waiting::waits_for_lock),
            Cause::Crash(_) => self.cause.code().is_some() || self.context.has_hint(),
            cause => cause.rank() <= Cause::Hang.rank(),
        };
        let explained =
            first_part(&|it, order| is_specific && !order.is_generated && 2 * it.passed < it.runs);
        let exposed = first_part(&|it, _| !self.is_minor() || it.passed < it.runs);
        let kind = match &self.cause {
            // A violation that does no damage must not displace a crash, but it can explain a
            // stall.
            Cause::Rule(_) if self.is_minor() => (Cause::Hang.rank(), 1),
            Cause::Rule(violation) => (self.cause.rank(), violation.distance()),
            Cause::UnitTest(topic) => (self.cause.rank(), *topic as u8),
            cause => (cause.rank(), 0),
        };
        // A crash in a generated run probably also fails a test that has not run yet.
        let mut failures = self.context.consequences.iter().chain([&self.cause]);
        let crashes = failures.any(|it| matches!(it, Cause::Crash(_)) && it.code().is_some());
        let is_likely = explained < usize::MAX || crashes;
        (explained, !is_likely, exposed, kind, Reverse(self.tests.len()))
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
            let blocked_test = |it: &Bug| it.blocked_test(bugs, tests, counts);
            let (part, test) = blocked_test(bug);
            let is_cause = |it: &Bug| it.precedes(bug) && blocked_test(it).0 == part;
            (part, rest.iter().any(is_cause), test, bug.sort_key(tests))
        };
        let next = (0..rest.len()).min_by_key(key).unwrap_or(0);
        bugs[start..=start + next].rotate_right(1);
    }
}

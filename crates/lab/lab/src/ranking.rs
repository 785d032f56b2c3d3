//! Orders the bugs of a search, and relates them to each other.

use i18n::{Message, key, message};

use crate::{Bug, BugTest, Program, Schedule, part::TestOrder};

impl Bug {
    /// Whether the bug has failed one of the course's tests as written.
    #[must_use]
    pub fn fails_as_written(&self) -> bool {
        self.tests.iter().any(|test| test.failed_as_written > 0)
    }

    /// Describes what preceded and followed this bug, and whether `go test` shows it. `all` has the
    /// bugs of the same search.
    #[must_use]
    pub fn observations(&self, all: &[Self], program: &Program) -> Vec<Message> {
        let Schedule { test, number } = self.shrunk.as_ref().map_or(self.first, |run| run.schedule);
        let lead_up = self.context.lead_up.iter().map(|event| {
            message!(
                "before-example",
                test = program.test_name(test).unwrap_or_default(),
                number = number.to_string(),
                event = event.describe()
            )
        });
        let follows =
            all.iter().find(|other| other.precedes(self)).map(|bug| bug.cause.follows_note());
        let scope =
            if self.fails_as_written() { key!("scope-as-written") } else { key!("scope-extra") };
        lead_up
            .chain(follows)
            .chain(self.context.describe_consequences())
            .chain([Message::new(scope)])
            .collect()
    }

    /// Whether `other` follows this bug in some run, and never the other way around.
    fn precedes(&self, other: &Self) -> bool {
        self.context.leads_to(&other.cause) && !other.context.leads_to(&self.cause)
    }
}

/// Bugs that fail the course's tests as written come first, and both groups follow the order of
/// the tests in the lab.
pub(crate) fn rank_bugs(bugs: &mut [Bug], order: &[TestOrder]) {
    let position = |test: &BugTest| {
        let part = order.get(usize::from(test.test)).map(|order| order.part);
        (test.failed_as_written == 0, part, test.test)
    };
    bugs.sort_by_key(|bug| bug.tests.iter().map(position).min());
}

//! Orders the bugs of a search so that causes come before their consequences.

use i18n::Message;

use crate::{Bug, Cause};

impl Bug {
    /// Describes the failures that follow this bug, and names the bug among `all` that it follows.
    #[must_use]
    pub fn related_failures(&self, all: &[Self]) -> Vec<Message> {
        let cause = all.iter().find(|other| other.precedes(self));
        let follows = cause.map(|bug| bug.cause.follows_note());
        let followed_by = self.context.describe_consequences();
        follows.into_iter().chain(followed_by).collect()
    }

    /// Whether `other` follows this bug in some run, and never the other way around.
    fn precedes(&self, other: &Self) -> bool {
        self.context.leads_to(&other.cause) && !other.context.leads_to(&self.cause)
    }

    /// Sort key for bugs that never occur in the same run.
    fn sort_key(&self) -> (u8, u8) {
        match &self.cause {
            // A violation that does no damage must not displace a crash, but it can explain a
            // stall.
            Cause::Rule(violation)
                if violation.is_minor()
                    || violation.is_often_harmless() && self.context.consequences.is_empty() =>
            {
                (Cause::Hang.rank(), 1)
            }
            Cause::Rule(violation) => (self.cause.rank(), violation.distance()),
            cause => (cause.rank(), 0),
        }
    }
}

/// Sorts `bugs` so that each comes after the bugs that precede it in a run, and otherwise by how
/// informative it is. Equal bugs keep their order.
pub(crate) fn rank_bugs(bugs: &mut [Bug]) {
    for start in 0..bugs.len() {
        let rest = &mut bugs[start..];
        let key = |nth: &usize| {
            let bug = &rest[*nth];
            (rest.iter().any(|it| it.precedes(bug)), bug.sort_key())
        };
        let next = (0..rest.len()).min_by_key(key).unwrap_or(0);
        rest[..=next].rotate_right(1);
    }
}

//! The parts of a lab, which the courses encode in the names of their tests.

use std::collections::BTreeSet;

use crate::{GENERATED_TEST_PREFIX, Program};

/// The position of a test in its lab.
#[derive(Debug, Clone, Copy)]
pub(crate) struct TestOrder {
    /// Increases with the order in which students solve the parts. Tests without a part come last.
    pub(crate) part: usize,
    pub(crate) is_generated: bool,
}

/// The part suffix of a test name, for example `3A`. TinyKV divides 2A into `2AA` to `2AC`.
#[must_use]
pub fn part_suffix(test: &str) -> &str {
    let ends = |length: usize| {
        let at = test.len().checked_sub(length)?;
        let mut bytes = test.as_bytes()[at..].iter();
        let is_digit = matches!(bytes.next(), Some(b'1'..=b'9'));
        (is_digit && bytes.all(u8::is_ascii_uppercase)).then(|| &test[at..])
    };
    ends(2).or_else(|| ends(3)).unwrap_or_default()
}

/// The part that a test belongs to: `3A` for `TestReElection3A`. Empty if the name has no suffix.
#[must_use]
pub fn part_name(test: &str) -> &str {
    let suffix = part_suffix(test);
    &suffix[..suffix.len().min(2)]
}

impl Program {
    /// Whether the part with this name is still the course's skeleton.
    #[must_use]
    pub fn is_skeleton(&self, part: &str) -> bool {
        self.skeleton.iter().any(|it| part.ends_with(it))
    }

    /// The indexes of the tests that need a part that the student has not started.
    #[must_use]
    pub fn unstarted_tests(&self) -> BTreeSet<u16> {
        let tests = (0..).zip(&self.tests);
        let tests = tests.filter(|(_, name)| self.is_skeleton(part_name(name)));
        let mut tests: BTreeSet<u16> = tests.map(|(nth, _)| nth).collect();
        // The kit's own test needs all parts.
        tests.extend(self.kit_test_index().filter(|_| !tests.is_empty()));
        tests
    }

    /// The position of each test in the lab.
    pub(crate) fn test_order(&self) -> Vec<TestOrder> {
        let suffixes = || self.tests.iter().map(|test| part_suffix(test));
        let order = |test: &String| TestOrder {
            part: match part_suffix(test) {
                "" => self.tests.len(),
                own => suffixes().filter(|it| !it.is_empty() && *it < own).count(),
            },
            is_generated: test.starts_with(GENERATED_TEST_PREFIX),
        };
        self.tests.iter().map(order).collect()
    }
}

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
    let letters = test.bytes().rev().take_while(u8::is_ascii_uppercase).count();
    let has_digit = matches!(test.bytes().rev().nth(letters), Some(b'1'..=b'9'));
    if has_digit && (1..=2).contains(&letters) { &test[test.len() - letters - 1..] } else { "" }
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
        self.skeleton.iter().any(|suffix| part.ends_with(suffix))
    }

    /// The indexes of the tests that need a part that the student has not started.
    #[must_use]
    pub fn unstarted_tests(&self) -> BTreeSet<u16> {
        let mut tests: BTreeSet<u16> = (0..)
            .zip(&self.tests)
            .filter(|(_, name)| self.is_skeleton(part_name(name)))
            .map(|(index, _)| index)
            .collect();
        // The kit's own test needs all parts.
        if !tests.is_empty() {
            tests.extend(self.kit_test_index());
        }
        tests
    }

    /// Whether the test with this index is the course's, rather than one that the playground adds.
    #[must_use]
    pub fn is_course_test(&self, test: u16) -> bool {
        self.test_name(test).is_some_and(|name| !name.starts_with(GENERATED_TEST_PREFIX))
            && self.kit_test_index() != Some(test)
    }

    /// The position of each test in the lab.
    pub(crate) fn test_order(&self) -> Vec<TestOrder> {
        self.tests
            .iter()
            .map(|test| TestOrder {
                part: self.part_position(part_suffix(test)),
                is_generated: test.starts_with(GENERATED_TEST_PREFIX),
            })
            .collect()
    }

    /// The number of tests that come before the part with this suffix.
    fn part_position(&self, suffix: &str) -> usize {
        if suffix.is_empty() {
            return self.tests.len();
        }
        self.tests
            .iter()
            .map(|test| part_suffix(test))
            .filter(|other| !other.is_empty() && *other < suffix)
            .count()
    }
}

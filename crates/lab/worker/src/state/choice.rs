//! The user's choice of the tests to run.

use std::collections::BTreeSet;

use lab::{Program, part_name};

use super::{Part, group_tests_by_part};

/// Maximum number of labs whose choice is remembered.
const MAX_LABS: usize = 16;

/// A set of tests that the user can choose.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Choice {
    /// All tests except those of the parts that are still the skeleton's.
    Started,
    All,
    Part(String),
    Test(String),
}

impl Choice {
    /// The choices for `program`: the default first, and each part before its tests.
    pub(crate) fn options(program: &Program) -> Vec<Self> {
        let mut options = vec![Self::Started, Self::All];
        for Part { name, tests, .. } in group_tests_by_part(program) {
            if !name.is_empty() && tests.len() > 1 {
                options.push(Self::Part(name));
            }
            options.extend(tests.iter().map(|test| program.tests[*test].clone()).map(Self::Test));
        }
        options
    }

    /// The indexes of the tests that do not run.
    pub(crate) fn skipped_tests(&self, program: &Program) -> BTreeSet<u16> {
        let unstarted = program.unstarted_tests();
        let is_skipped = |(nth, test): &(u16, &String)| match self {
            Self::Started => unstarted.contains(nth),
            Self::All => false,
            Self::Part(name) => part_name(test) != name,
            Self::Test(name) => *test != name,
        };
        (0..).zip(&program.tests).filter(is_skipped).map(|(nth, _)| nth).collect()
    }

    /// The stored form. Test names start with `Test`, and part names do not.
    fn key(&self) -> &str {
        match self {
            Self::Started => "",
            Self::All => "all",
            Self::Part(name) | Self::Test(name) => name,
        }
    }
}

/// The choice for each lab as the page stores it: lines of `directory/choice`, latest first.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Choices(pub String);

impl Choices {
    /// The choice for `program`, or the default if the program does not have the chosen tests.
    pub(crate) fn get(&self, program: &Program) -> Choice {
        let prefix = format!("{}/", program.dir);
        let key = self.0.lines().find_map(|line| line.strip_prefix(&prefix));
        Choice::options(program)
            .into_iter()
            .find(|choice| Some(choice.key()) == key)
            .unwrap_or(Choice::Started)
    }

    pub(crate) fn set(&mut self, program: &Program, choice: &Choice) {
        let prefix = format!("{}/", program.dir);
        let others: Vec<&str> =
            self.0.lines().filter(|line| !line.starts_with(&prefix)).take(MAX_LABS - 1).collect();
        self.0 = format!("{prefix}{}\n{}", choice.key(), others.join("\n"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn program(dir: &str, skeleton: &[&str]) -> Program {
        let tests = ["TestA3A", "TestB3A", "TestC3C", "TestOwn", "TestPowerFails"];
        Program {
            dir: dir.to_owned(),
            tests: tests.map(str::to_owned).into(),
            skeleton: skeleton.iter().map(|part| (*part).to_owned()).collect(),
            ..Program::default()
        }
    }

    #[test]
    fn only_default_skips_skeleton_parts() {
        let skipped = |choice: Choice| Vec::from_iter(choice.skipped_tests(&program("", &["C"])));
        assert_eq!(skipped(Choice::Started), [2, 4]);
        assert!(skipped(Choice::All).is_empty());
        assert_eq!(skipped(Choice::Part("3A".to_owned())), [2, 3, 4]);
        assert_eq!(skipped(Choice::Test("TestC3C".to_owned())), [0, 1, 3, 4]);
        assert!(Choice::Started.skipped_tests(&program("", &[])).is_empty());
    }

    #[test]
    fn choice_is_kept_per_lab_while_its_tests_exist() {
        let (mut raft, service) = (program("raft", &[]), program("kvraft", &[]));
        let mut choices = Choices("garbage".to_owned());
        choices.set(&service, &Choice::All);
        for choice in Choice::options(&raft) {
            choices.set(&raft, &choice);
            assert_eq!(choices.get(&raft), choice);
        }
        assert_eq!(choices.get(&service), Choice::All);
        raft.tests.pop();
        assert_eq!(choices.get(&raft), Choice::Started);
    }
}

//! Groups tests into lab parts by name.

use i18n::{Key, key};
use lab::{Program, part_name, part_suffix};

/// The tests of one part of the lab.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Part {
    /// The part's name, for example `3A`. Empty for tests that belong to no part.
    pub name: String,
    /// The locale key of the part's title, if known.
    pub title: Option<Key>,
    /// Indexes of the part's tests in the program.
    pub tests: Vec<usize>,
}

/// Name prefix of the first test in the Raft lab. It distinguishes that lab from later labs, which
/// reuse the same part names.
const FIRST_RAFT_TEST: &str = "TestInitialElection";

/// Name prefix of the test that identifies the snapshot part of a key/value service lab.
const SNAPSHOT_TEST: &str = "TestSnapshotRPC";

/// The name of a test without its part: `ReElection` for `TestReElection3A`.
pub(crate) fn short_test_name(test: &str) -> &str {
    let name = test.strip_suffix(part_suffix(test)).unwrap_or(test);
    let name = name.strip_prefix("Test").unwrap_or(name);
    if name.is_empty() { test } else { name }
}

/// The parts of the lab, ordered by their first test. Tests without a part come last.
pub(crate) fn group_tests_by_part(program: &Program) -> Vec<Part> {
    let added = program.kit_test_index().map(usize::from);
    let mut parts: Vec<Part> = Vec::new();
    for (nth, test) in program.tests.iter().enumerate().filter(|(nth, _)| Some(*nth) != added) {
        let name = part_name(test);
        if let Some(part) = parts.iter_mut().find(|part| part.name == name) {
            part.tests.push(nth);
            continue;
        }
        let title = title_key(program, name);
        parts.push(Part { name: name.to_owned(), title, tests: vec![nth] });
    }
    parts.sort_by_key(|part| part.name.is_empty());
    if let Some(added) = added {
        parts.push(Part {
            name: "+".to_owned(),
            title: Some(key!("part-beyond")),
            tests: vec![added],
        });
    }
    parts
}

/// The locale key of the title of the part with this name, if the part is known.
fn title_key(program: &Program, name: &str) -> Option<Key> {
    let Some(letter) = name.chars().last() else {
        return Some(key!("part-other"));
    };
    if program.is_tinykv() {
        return project_title_key(name);
    }
    let find_test = |prefix| program.tests.iter().find(|test| test.starts_with(prefix));
    if find_test(FIRST_RAFT_TEST).is_none() {
        let is_snapshot_part = part_name(find_test(SNAPSHOT_TEST)?) == name;
        return Some(if is_snapshot_part { key!("part-snapshots") } else { key!("part-service") });
    }
    match letter {
        'A' => Some(key!("part-election")),
        'B' => Some(key!("part-log")),
        'C' => Some(key!("part-persistence")),
        'D' => Some(key!("part-snapshots")),
        _ => None,
    }
}

/// The locale key of a TinyKV project's title.
fn project_title_key(name: &str) -> Option<Key> {
    match name {
        "2A" => Some(key!("project-raft")),
        "2B" => Some(key!("project-store")),
        "2C" => Some(key!("part-snapshots")),
        "3A" => Some(key!("project-members")),
        "3B" => Some(key!("project-regions")),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn group_test_names(tests: &[&str]) -> Vec<(String, Option<&'static str>, Vec<usize>)> {
        group_test_names_for_course("", tests)
    }

    fn group_test_names_for_course(
        course: &str,
        tests: &[&str],
    ) -> Vec<(String, Option<&'static str>, Vec<usize>)> {
        let program = Program {
            course: course.to_owned(),
            tests: tests.iter().map(|test| (*test).to_owned()).collect(),
            ..Program::default()
        };
        let part = |part: Part| (part.name, part.title.map(Key::as_str), part.tests);
        group_tests_by_part(&program).into_iter().map(part).collect()
    }

    #[test]
    fn tests_are_grouped_by_part_suffix() {
        let found = group_test_names(&[
            "TestInitialElection3A",
            "TestMine",
            "TestBackup3B",
            "TestReElection3A",
        ]);
        let expected = [
            ("3A".to_owned(), Some("part-election"), vec![0, 3]),
            ("3B".to_owned(), Some("part-log"), vec![2]),
            (String::new(), Some("part-other"), vec![1]),
        ];
        assert_eq!(found, expected);
    }

    #[test]
    fn unknown_lab_parts_have_no_title() {
        let found = group_test_names(&["TestBasic4A", "TestSpeed4A"]);
        assert_eq!(found, [("4A".to_owned(), None, vec![0, 1])]);
    }

    #[test]
    fn tinykv_projects_have_titles() {
        let tests = [
            "TestPowerFails",
            "TestDifferentDBPath",
            "TestLeaderCycle2AA",
            "TestProposal2AB",
            "TestBasic2B",
        ];
        let expected = [
            ("2A".to_owned(), Some("project-raft"), vec![2, 3]),
            ("2B".to_owned(), Some("project-store"), vec![4]),
            (String::new(), Some("part-other"), vec![1]),
            ("+".to_owned(), Some("part-beyond"), vec![0]),
        ];
        assert_eq!(group_test_names_for_course("tinykv", &tests), expected);
    }

    #[test]
    fn service_parts_are_recognized_in_all_editions() {
        for (first, second) in [("3A", "3B"), ("4B", "4C")] {
            let tests = [
                format!("TestBasic{first}"),
                format!("TestSpeed{first}"),
                format!("TestSnapshotRPC{second}"),
                format!("TestSnapshotSize{second}"),
            ];
            let tests = tests.each_ref().map(String::as_str);
            let expected = [
                (first.to_owned(), Some("part-service"), vec![0, 1]),
                (second.to_owned(), Some("part-snapshots"), vec![2, 3]),
            ];
            assert_eq!(group_test_names(&tests), expected);
        }
    }

    #[test]
    fn short_test_name_strips_prefix_and_part() {
        for (test, short) in [
            ("TestFigure8Unreliable3C", "Figure8Unreliable"),
            ("TestFigure8", "Figure8"),
            ("TestLeaderCycle2AA", "LeaderCycle"),
            ("Test", "Test"),
            ("Test选举", "选举"),
        ] {
            assert_eq!(short_test_name(test), short);
        }
    }
}

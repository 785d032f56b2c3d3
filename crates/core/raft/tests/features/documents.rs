//! Checks that the tests named in the tables in `docs/` exist.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

const CRATE_DIR: &str = env!("CARGO_MANIFEST_DIR");

fn read_reference_page(name: &str) -> String {
    let path = Path::new(CRATE_DIR).join("../../../docs/reference").join(name);
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn collect_source_files(dir: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(dir).expect("failed to read directory") {
        let path = entry.expect("failed to read directory entry").path();
        if path.is_dir() {
            collect_source_files(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            found.push(path);
        }
    }
}

/// The module path of a source file. `main.rs`, `lib.rs` and `mod.rs` add no name of their own.
fn module_path(root: &Path, file: &Path) -> Vec<String> {
    let inside = file.strip_prefix(root).expect("file is outside the root");
    let inside = inside.with_extension("");
    let parts = inside.iter().map(|part| part.to_string_lossy().into_owned());
    parts.filter(|part| !["main", "lib", "mod"].contains(&part.as_str())).collect()
}

/// Returns the tests in a source file, with their module paths. Relies on rustfmt formatting: a
/// module's closing brace has the same indentation as its first line.
fn parse_tests(module: &[String], source: &str) -> Vec<String> {
    let mut inner: Vec<(usize, String)> = Vec::new();
    let mut is_test = false;
    let mut tests = Vec::new();
    for line in source.lines() {
        let code = line.trim_start();
        let indent = line.len() - code.len();
        if code == "}" && inner.last().is_some_and(|(at, _)| *at == indent) {
            inner.pop();
        } else if let Some(name) =
            code.strip_prefix("mod ").and_then(|rest| rest.strip_suffix(" {"))
        {
            inner.push((indent, name.to_owned()));
        } else if code == "#[test]" {
            is_test = true;
        } else if let Some(rest) = code.strip_prefix("fn ").filter(|_| is_test) {
            let name = rest.split('(').next().unwrap_or_default().to_owned();
            let inner = inner.iter().map(|(_, name)| name.clone());
            let path: Vec<String> = module.iter().cloned().chain(inner).chain([name]).collect();
            tests.push(path.join("::"));
            is_test = false;
        }
    }
    tests
}

/// Returns all tests in this crate. Paths start with `raft::` for tests in `src`, and with the name
/// of a directory in `tests` otherwise.
fn all_tests() -> BTreeSet<String> {
    let mut tests = BTreeSet::new();
    for (root, prefix) in [("src", &["raft".to_owned()][..]), ("tests", &[])] {
        let root = Path::new(CRATE_DIR).join(root);
        let mut files = Vec::new();
        collect_source_files(&root, &mut files);
        for file in files {
            let module = [prefix, &module_path(&root, &file)].concat();
            let source = fs::read_to_string(&file).expect("failed to read file");
            tests.extend(parse_tests(&module, &source));
        }
    }
    tests
}

/// A row of a Markdown table, and the tests listed in it.
#[derive(Debug)]
struct Row {
    section: String,
    name: String,
    tests: Vec<String>,
}

/// Parses the rows of all tables in a Markdown page.
fn parse_rows(page: &str) -> Vec<Row> {
    let mut section = String::new();
    let mut rows = Vec::new();
    for line in page.lines() {
        if line.starts_with('#') {
            section = line.trim_start_matches(['#', ' ']).to_owned();
        }
        let cells: Vec<&str> = line.split('|').map(str::trim).collect();
        let is_row = line.starts_with("| ") && !line.starts_with("| ---");
        if !is_row || cells[cells.len() - 2] == "Tests" || cells[2] == "Ported tests" {
            continue;
        }
        let quoted = line.split('`').skip(1).step_by(2);
        rows.push(Row {
            section: section.clone(),
            name: cells[1].to_owned(),
            tests: quoted
                .filter(|quoted| quoted.contains("::") && !quoted.contains(['(', ' ']))
                .map(str::to_owned)
                .collect(),
        });
    }
    rows
}

/// Checks that each row names at least one test, and that all of them exist.
fn assert_tests_exist(rows: &[Row]) {
    let all = all_tests();
    let is_unknown = |test: &&String| !all.contains(*test);
    let unknown: Vec<_> = rows.iter().flat_map(|row| &row.tests).collect();
    let unknown: Vec<_> = unknown.into_iter().filter(is_unknown).collect();
    assert!(unknown.is_empty(), "no such tests: {unknown:#?}");
    let untested = rows.iter().filter(|row| row.tests.is_empty());
    let untested: Vec<_> = untested.map(|row| &row.name).collect();
    assert!(untested.is_empty(), "these rows name no test: {untested:?}");
}

/// The headings of all sections with a table, in order.
fn section_headings(rows: &[Row]) -> Vec<&str> {
    let mut sections: Vec<&str> = rows.iter().map(|row| row.section.as_str()).collect();
    sections.dedup();
    sections
}

#[test]
fn tests_listed_in_feature_docs_exist() {
    let rows = parse_rows(&read_reference_page("raft-features.md"));
    assert_tests_exist(&rows);
    assert_eq!(
        section_headings(&rows),
        [
            "Elections",
            "Replication",
            "Reads",
            "Membership",
            "Transfer",
            "Snapshots",
            "Storage",
            "Quorum",
            "Presets",
        ]
    );
}

/// Converts `LeaderBcastBeat` to `leader_bcast_beat`.
fn snake_case(name: &str) -> String {
    let mut snake = String::new();
    let mut before = '_';
    for letter in name.chars() {
        if letter.is_uppercase() && before.is_lowercase() {
            snake.push('_');
        }
        snake.extend(letter.to_lowercase());
        before = letter;
    }
    snake
}

fn course_test_rows() -> Vec<Row> {
    let page = read_reference_page("course-tests.md");
    let part = page.split("\n## ").find(|part| part.starts_with("Part A:"));
    parse_rows(part.expect("no part A"))
}

#[test]
fn every_course_test_has_a_matching_port() {
    let rows = course_test_rows();
    assert_tests_exist(&rows);
    for (project, count) in [("2AA", 24), ("2AB", 26), ("2AC", 2), ("2C", 7), ("3A", 16)] {
        let section = format!("Project {project}");
        let project_rows = rows.iter().filter(|row| row.section == section);
        let names: BTreeSet<&str> = project_rows.map(|row| row.name.as_str()).collect();
        assert_eq!(names.len(), count, "{project}");
    }
    assert_eq!(rows.len(), 75);
    for row in &rows {
        let project = row.section.trim_start_matches("Project ").to_lowercase();
        let module = format!("course::tinykv_{project}");
        let name = format!("::{}_", snake_case(&row.name));
        for test in &row.tests {
            let matches_row = test.starts_with(&module) && test.contains(&name);
            assert!(matches_row, "{test} is not named after {}", row.name);
        }
    }
}

#[test]
fn every_ported_course_test_is_documented() {
    let rows = course_test_rows();
    let named: BTreeSet<&String> = rows.iter().flat_map(|row| &row.tests).collect();
    let all = all_tests();
    let ours: BTreeSet<&String> = all.iter().filter(|test| test.starts_with("course::")).collect();
    assert!(ours.len() >= 75);
    assert_eq!(named, ours);
}

#[test]
fn parse_tests_returns_module_paths() {
    let source = "#[test]\nfn one() {\n}\n\nfn none() {\n}\n\nmod inner {\n    #[test]\n    \
                  #[should_panic]\n    fn two() {\n    }\n}\n\n#[test]\nfn three() {\n}\n";
    let module = ["features".to_owned()];
    let expected = ["features::one", "features::inner::two", "features::three"];
    assert_eq!(parse_tests(&module, source), expected);
    assert!(all_tests().contains("features::documents::tests_listed_in_feature_docs_exist"));
}

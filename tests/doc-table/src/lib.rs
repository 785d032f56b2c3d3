//! Keeps the generated parts of the documentation up to date: the rows of tables, which come from
//! data in a test, and excerpts of the source code. It also prints the tables of course tests.

mod excerpts;

use std::{
    collections::BTreeSet,
    env, fs,
    path::{Path, PathBuf},
};

/// Set this environment variable to rewrite the pages. It also updates the transcripts.
const UPDATE_ENV_VAR: &str = "UPDATE_GOLDENFILES";

/// Asserts that the first table below `heading` in the file `page` has exactly these rows. With
/// `UPDATE_GOLDENFILES=1`, writes them to the page instead.
///
/// # Panics
///
/// Panics if the rows differ, or if there is no such page, heading or table.
pub fn assert_rows(page: &str, heading: &str, rows: &[String]) {
    let generated = replace_rows(&read(page), heading, rows)
        .unwrap_or_else(|| panic!("{page} has no table below {heading:?}"));
    assert_page(page, &generated, &format!("the table below {heading:?}"));
}

/// Asserts that each Rust block in the file `page` quotes its source exactly. With
/// `UPDATE_GOLDENFILES=1`, copies the current source to the page instead.
///
/// A block starts with ``// PATH, in `FUNCTION` ``, and marks omitted lines with `// ...`.
///
/// # Panics
///
/// Panics if an excerpt differs, or if its first or last line is no longer in that function.
pub fn assert_excerpts(page: &str) {
    let generated = excerpts::refresh_page(&read(page), read)
        .unwrap_or_else(|problem| panic!("edit {page}: {problem}"));
    assert_page(page, &generated, "an excerpt");
}

/// Prints a table of course tests for `cargo xtask course --list`, which runs the tests whose names
/// end in `lists_every_course_test`. The first cell of a row names the course's test.
///
/// # Panics
///
/// Panics unless the rows name `count` different tests.
#[expect(clippy::print_stdout, reason = "the table is the caller's output")]
pub fn print_course_tests(heading: &str, columns: &[&str], rows: &[String], count: usize) {
    let names: BTreeSet<_> = rows.iter().map(|row| row.split(" | ").next()).collect();
    assert_eq!((rows.len(), names.len()), (count, count), "rows and different tests of {heading}");
    let rule = " --- |".repeat(columns.len());
    println!("## {heading}\n| {} |\n|{rule}\n{}", columns.join(" | "), rows.join("\n"));
}

fn path_in_repository(file: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(file)
}

fn read(file: &str) -> String {
    fs::read_to_string(path_in_repository(file))
        .unwrap_or_else(|error| panic!("failed to read {file}: {error}"))
}

fn assert_page(page: &str, generated: &str, part: &str) {
    if generated == read(page) {
        return;
    }
    assert!(
        env::var_os(UPDATE_ENV_VAR).is_some(),
        "{part} in {page} is outdated: rerun with {UPDATE_ENV_VAR}=1"
    );
    fs::write(path_in_repository(page), generated).expect("failed to write the page");
}

fn replace_rows(page: &str, heading: &str, rows: &[String]) -> Option<String> {
    let mut lines: Vec<&str> = page.lines().collect();
    let section = lines.iter().position(|line| line.starts_with('#') && line.ends_with(heading))?;
    let rule = lines[section..].iter().position(|line| line.starts_with("| ---"))?;
    let start = section + rule + 1;
    let old_count = lines[start..].iter().take_while(|line| line.starts_with('|')).count();
    lines.splice(start..start + old_count, rows.iter().map(String::as_str));
    Some(lines.join("\n") + "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn guided_read_matches_the_source() {
        assert_excerpts("docs/guide/following-a-write.md");
    }

    #[test]
    #[should_panic(expected = "different tests of 2A")]
    fn repeated_course_test_does_not_replace_missing_one() {
        print_course_tests("2A", &["Test", "Port"], &["| A | a |".into(), "| A | b |".into()], 2);
    }

    #[test]
    fn replaces_only_the_table_below_the_heading() {
        let page = |row: &str| format!("# A\n| a |\n| --- |\n| 1 |\n# B\n| b |\n| --- |\n{row}\n");
        let rows = ["| 3 |".to_owned()];
        assert_eq!(replace_rows(&page("| 2 |"), "B", &rows), Some(page("| 3 |")));
        assert_eq!(replace_rows(&page("| 2 |"), "C", &rows), None);
    }
}

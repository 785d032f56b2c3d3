//! Generates the rows of a table in the documentation from data in a test.

use std::{env, fs, path::Path};

/// Set this environment variable to rewrite the tables. It also updates the transcripts.
const UPDATE_ENV_VAR: &str = "UPDATE_GOLDENFILES";

/// Asserts that the first table below `heading` in the file `page` has exactly these rows. With
/// `UPDATE_GOLDENFILES=1`, writes them to the page instead.
///
/// # Panics
///
/// Panics if the rows differ, or if there is no such page, heading or table.
pub fn assert_rows(page: &str, heading: &str, rows: &[String]) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(page);
    let text = fs::read_to_string(&path).expect("failed to read the page");
    let generated = replace_rows(&text, heading, rows)
        .unwrap_or_else(|| panic!("{page} has no table below {heading:?}"));
    if generated == text {
        return;
    }
    assert!(
        env::var_os(UPDATE_ENV_VAR).is_some(),
        "the table below {heading:?} in {page} is outdated: rerun with {UPDATE_ENV_VAR}=1"
    );
    fs::write(path, generated).expect("failed to write the page");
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
    fn replaces_only_the_table_below_the_heading() {
        let page = |row: &str| format!("# A\n| a |\n| --- |\n| 1 |\n# B\n| b |\n| --- |\n{row}\n");
        let rows = ["| 3 |".to_owned()];
        assert_eq!(replace_rows(&page("| 2 |"), "B", &rows), Some(page("| 3 |")));
        assert_eq!(replace_rows(&page("| 2 |"), "C", &rows), None);
    }
}

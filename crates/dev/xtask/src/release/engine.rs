//! Checks that there is one engine version for each release.
//!
//! Links made on a hosted site open in the permanent copy of its minor version, so the engine of a
//! released version must never change.

use std::path::Path;

use anyhow::{Context, Result};

use crate::exec;
use crate::files::read_text;

/// The run hashes, after a line with the engine version. A test keeps both up to date.
const GOLDEN_FILE: &str = "tests/golden/run-hashes.txt";

/// Compares the engine in the working tree `root`, whose version is `version`, with that of the
/// latest release that has another one. A release's own tag therefore does not excuse it. Without
/// such a tag, or without Git, there is nothing to compare.
pub(crate) fn find_problems(root: &Path, version: &str) -> Result<Vec<String>> {
    let newest_first = ["tag", "--list", "v[0-9]*", "--merged=HEAD", "--sort=-version:refname"];
    let tags = git(root, &newest_first).unwrap_or_default();
    let current = read_text(&root.join(GOLDEN_FILE))?;
    let is_prerelease = |tag: &str| tag.contains('-');
    for tag in tags.lines().filter(|tag| !is_prerelease(tag)) {
        let released = git(root, &["show", &format!("{tag}:{GOLDEN_FILE}")])?;
        if current.lines().ne(released.lines()) {
            return check_increments(tag, &released, version, &current);
        }
    }
    Ok(Vec::new())
}

/// `released` and `current` are the golden files of `tag` and of `version`, which differ.
fn check_increments(
    tag: &str,
    released: &str,
    version: &str,
    current: &str,
) -> Result<Vec<String>> {
    let mut problems = Vec::new();
    let next = engine_version(released)? + 1;
    if engine_version(current)? != next {
        problems.push(format!("the engine has changed since {tag}: set ENGINE_VERSION to {next}"));
    }
    if minor_version(version) == minor_version(tag.trim_start_matches('v')) {
        problems.push(format!(
            "the engine has changed since {tag}: increment the minor version in Cargo.toml"
        ));
    }
    Ok(problems)
}

fn git(root: &Path, arguments: &[&str]) -> Result<String> {
    let stdout = exec::run(exec::command("git").current_dir(root).args(arguments))?;
    Ok(String::from_utf8(stdout)?.trim().to_owned())
}

fn engine_version(golden: &str) -> Result<u32> {
    let number = golden.lines().next().and_then(|line| line.strip_prefix("engine version "));
    Ok(number.with_context(|| format!("{GOLDEN_FILE} has no engine version"))?.parse()?)
}

/// Returns `0.1` for `0.1.2`.
fn minor_version(version: &str) -> Vec<&str> {
    version.split('.').take(2).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[ignore = "needs Git"]
    fn changed_engine_needs_next_engine_and_minor_version() -> Result<()> {
        exec::remove_dir(&exec::report_dir("engine-tests")?)?;
        exec::report_dir("engine-tests/tests/golden")?;
        let root = exec::report_dir("engine-tests")?;
        let count_problems = |version: &str, engine: u32, hash: &str| -> Result<usize> {
            std::fs::write(root.join(GOLDEN_FILE), format!("engine version {engine}\n1 {hash}\n"))?;
            Ok(find_problems(&root, version)?.len())
        };
        git(&root, &["init"])?;
        std::fs::write(
            root.join(".git/config"),
            "[user]\nname = a\nemail = a@b\n[commit]\ngpgSign = false\n[tag]\ngpgSign = false\n",
        )?;
        assert_eq!(count_problems("0.1.0", 7, "aa")?, 0, "nothing is released");
        git(&root, &["add", "."])?;
        git(&root, &["commit", "--message", "Release"])?;
        git(&root, &["tag", "v0.1.0"])?;

        assert_eq!(count_problems("0.1.1", 7, "aa")?, 0);
        assert_eq!(count_problems("0.2.0", 7, "aa")?, 0);
        assert_eq!(count_problems("0.2.0", 8, "bb")?, 0);
        assert_eq!(count_problems("0.1.1", 7, "bb")?, 2, "the hashes changed silently");
        assert_eq!(count_problems("0.1.1", 8, "bb")?, 1, "a patch has a new engine");
        assert_eq!(count_problems("0.2.0", 9, "bb")?, 1, "a release has two new engines");

        count_problems("0.1.1", 8, "bb")?;
        git(&root, &["commit", "--all", "--message", "Patch"])?;
        git(&root, &["tag", "v0.1.1"])?;
        assert_eq!(count_problems("0.1.1", 8, "bb")?, 1, "the patch is already tagged");
        Ok(())
    }
}

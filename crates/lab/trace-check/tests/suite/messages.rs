//! Tests that the message keys in the checkers' code match the Fluent files.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use i18n::Lang;

/// Paths of the source code that creates messages, relative to the repository root.
const SOURCE_PATHS: [&str; 11] = [
    "crates/lab/trace-check/src",
    "crates/lab/lab/src/cause.rs",
    "crates/lab/lab/src/context.rs",
    "crates/lab/lab/src/contract.rs",
    "crates/lab/lab/src/generated/story.rs",
    "crates/lab/lab/src/lead_up.rs",
    "crates/lab/lab/src/ranking.rs",
    "crates/lab/lab/src/tester_check.rs",
    "crates/lab/lab/src/topic.rs",
    "crates/lab/lab/src/verdict.rs",
    "crates/dev/cli/src/check_raft/report.rs",
];

fn repo_path(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..").join(path)
}

/// Returns the contents of a file, or the concatenated contents of all files in a directory.
fn read_recursively(path: &Path) -> String {
    match fs::read_dir(path) {
        Ok(entries) => entries
            .map(|entry| read_recursively(&entry.expect("failed to read directory entry").path()))
            .collect(),
        Err(_) => fs::read_to_string(path).expect("failed to read file"),
    }
}

/// Returns the variable names that each Fluent message uses, keyed by message key.
fn message_variables(lang: Lang) -> BTreeMap<String, BTreeSet<String>> {
    let file = read_recursively(&repo_path(&format!("www/locales/checker.{}.ftl", lang.tag())));
    // Continuation lines start with a space or a closing brace.
    let file = file.replace("\n ", " ").replace("\n}", "}");
    let name = |rest: &str| rest.split(' ').next().map(str::to_owned);
    let messages = file.lines().filter_map(|line| line.split_once(" = "));
    messages
        .map(|(key, text)| (key.to_owned(), text.split('$').skip(1).filter_map(name).collect()))
        .collect()
}

/// The message keys of the rules in raftkit's `contract` package.
fn contract_keys() -> Vec<String> {
    let read = |name| read_recursively(&repo_path("crates/lab/raftkit/contract").join(name));
    let code = ["contract.go", "rules.go"].map(read).concat();
    let literals = code.split("(\"").filter_map(|rest| rest.split('"').next());
    let names = literals.filter(|literal| literal.contains('-') && !literal.contains(' '));
    names.map(|name| format!("contract-{name}")).collect()
}

#[test]
fn all_languages_have_the_same_keys_and_variables() {
    for lang in Lang::ALL {
        assert_eq!(message_variables(lang), message_variables(Lang::En), "{lang:?}");
    }
}

#[test]
fn keys_in_the_code_match_the_fluent_file() {
    let defined = message_variables(Lang::En);
    let defined: BTreeSet<&str> = defined.keys().map(String::as_str).collect();
    let prefixes: BTreeSet<_> = defined.iter().filter_map(|key| key.split('-').next()).collect();
    let code = SOURCE_PATHS.map(|path| read_recursively(&repo_path(path))).concat();
    let is_key = |literal: &&str| {
        literal
            .split_once('-')
            .is_some_and(|(prefix, _)| prefixes.contains(prefix) && prefix != "contract")
    };
    let derived_keys = |key: &str| match key.split('-').next() {
        Some("deviation") => vec![format!("{key}-summary"), format!("{key}-advice")],
        Some("topic") => vec![format!("{key}-advice")],
        _ => Vec::new(),
    };
    let literals = || code.split('"').filter(is_key);
    let derived = literals().flat_map(derived_keys).chain(contract_keys());
    let derived: Vec<String> = derived.collect();
    let used: BTreeSet<&str> = literals().chain(derived.iter().map(String::as_str)).collect();
    let unmatched: Vec<_> = used.symmetric_difference(&defined).collect();
    assert!(unmatched.is_empty(), "{unmatched:?}");
}

/// The page formats code in advice, but shows titles verbatim.
#[test]
fn titles_have_no_backticks() {
    for lang in Lang::ALL {
        let path = format!("www/locales/checker.{}.ftl", lang.tag());
        let file = read_recursively(&repo_path(&path));
        for (key, text) in file.lines().filter_map(|line| line.split_once(" = ")) {
            let prefix = key.split('-').next();
            let is_title = matches!(prefix, Some("contract" | "deviation" | "rule" | "tester"));
            assert!(!is_title || key.ends_with("advice") || !text.contains('`'), "{key}");
        }
    }
}

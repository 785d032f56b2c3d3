//! Tests the keys of the checkers' Fluent files that the compiler cannot check.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use i18n::Lang;

fn repo_path(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..").join(path)
}

fn read_file(path: &Path) -> String {
    fs::read_to_string(path).expect("failed to read file")
}

/// Returns the variable names that each Fluent message uses, keyed by message key.
fn message_variables(lang: Lang) -> BTreeMap<String, BTreeSet<String>> {
    let file = read_file(&repo_path(&format!("crates/lab/locales/checker.{}.ftl", lang.tag())));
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
    let read = |name| read_file(&repo_path("crates/lab/raftkit/contract").join(name));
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
fn contract_rules_match_the_fluent_file() {
    let keys = message_variables(Lang::En).into_keys();
    let defined: BTreeSet<String> = keys.filter(|key| key.starts_with("contract-")).collect();
    assert_eq!(defined, BTreeSet::from_iter(contract_keys()));
}

/// The code derives these keys from that of the title.
#[test]
fn deviations_and_topics_have_advice() {
    let defined = message_variables(Lang::En);
    let is_title = |key: &&String| !key.ends_with("-summary") && !key.ends_with("-advice");
    for title in defined.keys().filter(is_title) {
        let suffixes: &[&str] = match title.split('-').next() {
            Some("deviation") => &["summary", "advice"],
            Some("topic") => &["advice"],
            _ => &[],
        };
        for suffix in suffixes {
            assert!(defined.contains_key(&format!("{title}-{suffix}")), "{title}-{suffix}");
        }
    }
}

/// The page formats code in advice, but shows titles verbatim.
#[test]
fn titles_have_no_backticks() {
    for lang in Lang::ALL {
        let path = format!("crates/lab/locales/checker.{}.ftl", lang.tag());
        let file = read_file(&repo_path(&path));
        for (key, text) in file.lines().filter_map(|line| line.split_once(" = ")) {
            let prefix = key.split('-').next();
            let is_title = matches!(prefix, Some("contract" | "deviation" | "rule" | "tester"));
            assert!(!is_title || key.ends_with("advice") || !text.contains('`'), "{key}");
        }
    }
}

#[test]
fn page_does_not_redefine_a_key() {
    let page = read_file(&repo_path("crates/lab/locales/page.en.ftl"));
    for key in message_variables(Lang::En).keys() {
        assert!(!page.contains(&format!("\n{key} =")), "{key}");
    }
}

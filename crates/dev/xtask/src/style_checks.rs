//! Repository rules that no other tool checks: file and line lengths, lints required in the core
//! crates, locale keys, unused CSS classes, and crate layering.
//!
//! Each rule is a pure function over text with its own tests. One test applies all rules to the
//! working tree, so `cargo test` finds every violation.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};

use crate::exec;
use crate::layering;
use crate::steps::Progress;

/// A file must have fewer lines than this.
const FILE_LINES_MAX: usize = 800;
/// Maximum line width.
const COLUMNS_MAX: usize = 100;

/// The core crates, which must be deterministic.
const CORE: [&str; 9] = [
    "core/types",
    "core/raft",
    "core/raftstore",
    "core/scheduler",
    "check/linearizability",
    "check/invariants",
    "core/cluster",
    "check/simulator",
    "check/mutants",
];
/// Each core crate must have this attribute in its root file.
const NO_FLOATS: &str = "#![deny(clippy::float_arithmetic)]";
/// The `clippy.toml` of each core crate must ban at least these.
const BANNED: [&str; 6] = [
    "f32",
    "f64",
    "std::collections::HashMap",
    "std::collections::HashSet",
    "std::time::Instant",
    "std::time::SystemTime",
];

/// The UI languages. The first is the reference for the others.
const LOCALES: [&str; 2] = ["en", "zh-CN"];
/// File name prefixes of the locale files. Each must exist in every language.
const TEXTS: [&str; 7] = [
    "",
    "checker.",
    "more.",
    "own-raft.",
    "scripts.",
    "submissions.",
    "terms.",
];

/// Checks all rules and prints the violations.
pub(crate) fn run(progress: &Progress) -> Result<()> {
    let problems = problems(&exec::root())?;
    for problem in &problems {
        progress.println(&format!("  {problem}"));
    }
    if problems.is_empty() {
        Ok(())
    } else {
        bail!("{} breaches of our rules", problems.len())
    }
}

/// Returns all violations in a working tree.
fn problems(root: &Path) -> Result<Vec<String>> {
    let mut problems = Vec::new();
    for file in sources(root)? {
        let name = file
            .strip_prefix(root)
            .unwrap_or(&file)
            .display()
            .to_string();
        let text = read(&file)?;
        problems.extend(
            sizes(&text)
                .into_iter()
                .map(|problem| format!("{name}:{problem}")),
        );
    }
    problems.extend(layering::problems()?);
    for name in CORE {
        let folder = root.join("crates").join(name);
        let bans = std::fs::read_to_string(folder.join("clippy.toml")).unwrap_or_default();
        let missing = BANNED
            .iter()
            .filter(|banned| !bans.contains(&format!("\"{banned}\"")));
        problems.extend(
            missing.map(|banned| format!("crates/{name}/clippy.toml does not ban {banned}")),
        );
        let crate_root = std::fs::read_to_string(folder.join("src/lib.rs")).unwrap_or_default();
        if !crate_root.contains(NO_FLOATS) {
            problems.push(format!("crates/{name}/src/lib.rs lacks `{NO_FLOATS}`"));
        }
    }
    problems.extend(locales(&root.join("www/locales"))?);
    problems.extend(styles(root)?);
    problems.extend(crate::links::problems(root)?);
    Ok(problems)
}

/// Returns all Rust source files in the repository.
fn sources(root: &Path) -> Result<Vec<PathBuf>> {
    let mut folders = vec![root.join("crates"), root.join("tests")];
    let mut files = Vec::new();
    while let Some(folder) = folders.pop() {
        let entries = std::fs::read_dir(&folder)
            .with_context(|| format!("cannot read {}", folder.display()))?;
        for entry in entries {
            let path = entry.context("cannot read a folder")?.path();
            if path.is_dir() {
                if path.file_name().is_none_or(|name| name != "target") {
                    folders.push(path);
                }
            } else if path.extension().is_some_and(|extension| extension == "rs") {
                files.push(path);
            }
        }
    }
    files.sort();
    Ok(files)
}

fn read(path: &Path) -> Result<String> {
    std::fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))
}

/// Reports an overlong file and overlong lines, each with a line number.
fn sizes(text: &str) -> Vec<String> {
    let mut problems = Vec::new();
    let lines = text.lines().count();
    if lines >= FILE_LINES_MAX {
        problems.push(format!(
            "1: {lines} lines, a file has fewer than {FILE_LINES_MAX}"
        ));
    }
    for (index, line) in text.lines().enumerate() {
        let columns = line.chars().count();
        if columns > COLUMNS_MAX {
            problems.push(format!(
                "{}: {columns} columns, at most {COLUMNS_MAX}",
                index + 1
            ));
        }
    }
    problems
}

/// Reports locale keys that are missing in some language.
fn locales(folder: &Path) -> Result<Vec<String>> {
    let mut problems = Vec::new();
    for texts in TEXTS {
        let [first, others @ ..] = LOCALES.map(|language| format!("{texts}{language}.ftl"));
        let names = others.iter().chain([&first]);
        if let Some(name) = names.clone().find(|name| !folder.join(name).exists()) {
            problems.push(format!("www/locales/{name} is missing"));
            continue;
        }
        let known = keys(&read(&folder.join(&first))?);
        for name in &others {
            let other = keys(&read(&folder.join(name))?);
            let missing = known.difference(&other);
            problems.extend(missing.map(|key| format!("{name} lacks the key `{key}`")));
            let extra = other.difference(&known);
            problems.extend(extra.map(|key| format!("{first} lacks the key `{key}`")));
        }
    }
    Ok(problems)
}

/// Reports CSS classes that neither the page nor its scripts use.
fn styles(root: &Path) -> Result<Vec<String>> {
    let mut users = read(&root.join("index.html"))? + &read(&root.join("www/icons.svg"))?;
    for file in sources(root)? {
        let folders = [
            "crates/web/app",
            "crates/web/app-logic",
            "crates/lab/lab-worker",
        ];
        if folders.iter().any(|one| file.starts_with(root.join(one))) {
            users.push_str(&read(&file)?);
        }
    }
    let mut sheets = String::new();
    for (folder, text) in [("www", &mut users), ("www/styles", &mut sheets)] {
        for entry in std::fs::read_dir(root.join(folder)).context("cannot read the styles")? {
            let path = entry.context("cannot read a folder")?.path();
            if path
                .extension()
                .is_some_and(|ending| ending == "js" || ending == "css")
            {
                text.push_str(&read(&path)?);
            }
        }
    }
    let unused = unused_classes(&sheets, &users).into_iter();
    Ok(unused
        .map(|class| format!("www/styles: nothing has the class `{class}`"))
        .collect())
}

/// Returns the classes in `sheets` that do not occur as a word in `users`.
fn unused_classes<'a>(sheets: &'a str, users: &str) -> BTreeSet<&'a str> {
    let is_name = |letter: char| letter.is_ascii_alphanumeric() || letter == '-';
    let used: BTreeSet<&str> = users.split(|letter| !is_name(letter)).collect();
    let selectors = sheets.split('{').filter_map(|text| text.rsplit('}').next());
    selectors
        .flat_map(|selector| selector.split('.').skip(1))
        .filter_map(|class| class.split(|letter| !is_name(letter)).next())
        .filter(|class| class.starts_with(|first: char| first.is_ascii_alphabetic()))
        // `is-*` class names are built at run time from state names.
        .filter(|class| !class.starts_with("is-") && !used.contains(class))
        .collect()
}

/// Returns the message keys in a Fluent file, including attributes as `key.attribute`.
fn keys(text: &str) -> BTreeSet<String> {
    let mut keys = BTreeSet::new();
    let mut message = String::new();
    for line in text.lines() {
        let Some((key, _)) = line.split_once('=') else {
            continue;
        };
        if let Some(attribute) = key.trim().strip_prefix('.') {
            keys.insert(format!("{message}.{}", attribute.trim()));
        } else if line.starts_with(|first: char| first.is_ascii_alphabetic() || first == '-') {
            message = key.trim().to_owned();
            keys.insert(message.clone());
        }
    }
    keys
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn working_tree_passes_style_checks() {
        let problems = problems(&exec::root()).expect("the working tree can be read");
        assert!(problems.is_empty(), "{}", problems.join("\n"));
    }

    #[test]
    fn reports_long_files_and_lines() {
        let long_file = "\n".repeat(FILE_LINES_MAX);
        assert_eq!(sizes(&long_file).len(), 1);
        assert_eq!(
            sizes(&"\n".repeat(FILE_LINES_MAX - 1)),
            Vec::<String>::new()
        );
        assert_eq!(sizes(&"ä".repeat(COLUMNS_MAX)), Vec::<String>::new());
        assert_eq!(sizes(&"ä".repeat(COLUMNS_MAX + 1)).len(), 1);
    }

    #[test]
    fn reports_unused_css_class() {
        let sheets = ".bar { top: 1.5px } @media print { .bar .gone:hover { top: 0 } } .is-on {}";
        let unused: Vec<_> = unused_classes(sheets, r#"class="bar""#)
            .into_iter()
            .collect();
        assert_eq!(unused, ["gone"]);
    }

    #[test]
    fn parses_fluent_keys() {
        let english =
            "# words = none\nstart = Start\n    .title = Starts\nterm-{ x }\n-brand = R\n";
        let wanted: Vec<_> = keys(english).into_iter().collect();
        assert_eq!(wanted, ["-brand", "start", "start.title"]);
    }
}

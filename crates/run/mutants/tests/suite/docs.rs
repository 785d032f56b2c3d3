//! Tests that the web app and the documentation list every injected bug and invariant.

use std::collections::BTreeSet;
use std::path::Path;

use mutants::CATALOG;
use types::verdict::Invariant;

fn read_repo_file(path: &str) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
    std::fs::read_to_string(root.join(path)).expect("failed to read the file")
}

#[test]
fn docs_reference_existing_bugs() {
    let quoted = |page: &'static str| -> Vec<String> {
        let rows = page.lines().filter(|line| line.starts_with("| ") && line.contains('`'));
        let names = rows.flat_map(|row| row.split('`').skip(1).step_by(2));
        names.map(str::to_owned).collect()
    };
    let mutations = quoted(include_str!("../../../../../docs/reference/injected-bugs.md"));
    for bug in CATALOG {
        assert!(mutations.iter().any(|name| name == bug.name), "{}", bug.name);
    }
    for name in quoted(include_str!("../../PITFALLS.md")) {
        assert!(mutants::static_bug_name(&name).is_some(), "{name}");
    }
}

/// The engine's comments do not name pitfalls, so these links are the only connection.
#[test]
fn every_pitfall_links_to_existing_code() {
    let rows = include_str!("../../PITFALLS.md").lines().filter(|line| line.starts_with('|'));
    let header_rows = 2;
    for row in rows.skip(header_rows) {
        let links = row.trim_end_matches(" |").rsplit("| ").next().expect("a row has cells");
        for link in links.split(", ") {
            let link = link.strip_prefix('[').and_then(|link| link.strip_suffix(')'));
            let (name, path) = link.and_then(|link| link.split_once("](")).expect(row);
            let code = read_repo_file(&format!("crates/run/mutants/{path}"));
            assert!(name == "tests" || code.contains(name), "{path} has no {name}");
        }
    }
}

#[test]
fn docs_list_every_invariant() {
    let rows = include_str!("../../../../../docs/internals/checking.md").lines();
    let first_cells = rows.filter_map(|row| row.strip_prefix("| ")?.split(" |").next());
    let listed: BTreeSet<String> = first_cells
        .filter(|cell| cell.get(1..).is_some_and(|number| number.parse::<u8>().is_ok()))
        .map(str::to_owned)
        .collect();
    assert_eq!(listed, BTreeSet::from(Invariant::ALL.map(Invariant::label)));
}

/// A scenario can inject any bug, including those that the page's menus do not offer.
#[test]
fn web_app_has_a_title_for_every_bug() {
    let texts = read_repo_file("crates/web/app/src/features/bugs/en.ftl");
    let untitled: Vec<&str> = CATALOG
        .iter()
        .map(|bug| bug.name)
        .chain(mutants::STORES.iter().map(|bug| bug.name))
        .chain(mutants::SCHEDULER_BUGS.iter().map(|bug| bug.name))
        .filter(|name| !texts.contains(&format!("\nbug-{} =", name.replace('_', "-"))))
        .collect();
    assert_eq!(untitled, Vec::<&str>::new());
}

//! Checks the direction of dependencies between workspace crates.
//!
//! A crate may depend only on crates listed above it in `ARCHITECTURE.md`. Some crates are
//! restricted further, and only a few may depend on browser crates. `check_graph` is a pure
//! function of the graph, so tests can pass it invalid dependencies.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};
use serde::Deserialize;

use crate::{exec, files::read_text};

/// Crates with an explicit allowlist of workspace dependencies.
const ALLOWED_DEPENDENCIES: [(&str, &[&str]); 13] = [
    ("raft", &["wasm-test", "types"]),
    ("port", &["types"]),
    ("protocol", &["i18n", "symptoms", "types"]),
    ("trace", &[]),
    ("trace-check", &["i18n", "types", "linearizability", "trace"]),
    ("wasi-host", &[]),
    ("lab", &["i18n", "types", "cluster", "simulator", "trace", "trace-check", "wasi-host"]),
    (
        "lab-worker",
        &[
            "i18n",
            "types",
            "trace",
            "port",
            "protocol",
            "trace-check",
            "wasi-host",
            "lab",
            "lab-protocol",
        ],
    ),
    ("app-logic", &["i18n", "symptoms", "types", "protocol", "lab-protocol"]),
    ("app", &["i18n", "symptoms", "types", "port", "protocol", "lab-protocol", "app-logic"]),
    ("lab-protocol", &["i18n", "types", "protocol"]),
    // `cargo xtask serve` must compile these crates before it can build the page, so they must not
    // depend on other workspace crates.
    ("xtask", &[]),
    ("bindgen", &[]),
];

/// The crates that may depend on browser crates.
const BROWSER_DEPENDENT_CRATES: [&str; 7] =
    ["wasm-test", "port", "lab-worker", "worker", "app-logic", "app", "tests"];

/// Name prefixes of browser crates.
const BROWSER_CRATE_PREFIXES: [&str; 7] =
    ["js-sys", "web-sys", "yew", "idb", "serde-wasm-bindgen", "wasm-bindgen", "gloo"];

/// The dependencies of each workspace crate, including dev and build dependencies.
type Graph = BTreeMap<String, BTreeSet<String>>;

/// Returns the layering violations in this workspace.
pub(crate) fn find_problems() -> Result<Vec<String>> {
    Ok(check_graph(&read_layers()?, &read_workspace_graph()?))
}

/// Returns all forbidden dependencies in `graph`. `layers` lists the workspace crates in table
/// order.
fn check_graph(layers: &[String], graph: &Graph) -> Vec<String> {
    let layer = |name: &str| layers.iter().position(|layer| layer == name);
    let mut violations = Vec::new();
    for (from, targets) in graph {
        if layer(from).is_none() {
            violations.push(format!("{from} is not in the table of ARCHITECTURE.md"));
        }
        let allowlist = ALLOWED_DEPENDENCIES.iter().find(|(name, _)| name == from);
        for to in targets {
            let reason = match layer(to) {
                None if is_browser_crate(to)
                    && !BROWSER_DEPENDENT_CRATES.contains(&from.as_str()) =>
                {
                    "this crate must not depend on browser crates"
                }
                Some(_)
                    if allowlist.is_some_and(|(_, allowed)| !allowed.contains(&to.as_str())) =>
                {
                    "the dependency is not in this crate's allowlist"
                }
                Some(above) if layer(from).is_some_and(|below| below <= above) => {
                    "a crate may only depend on crates above it in ARCHITECTURE.md"
                }
                _ => continue,
            };
            violations.push(format!("{from} uses {to}: {reason}"));
        }
    }
    violations
}

fn is_browser_crate(name: &str) -> bool {
    // Despite their prefix, the `wasm-bindgen-cli` crates run on the build machine, not in a
    // browser.
    !name.starts_with("wasm-bindgen-cli")
        && BROWSER_CRATE_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
}

/// Reads the workspace crates from the table in `ARCHITECTURE.md`, in order.
fn read_layers() -> Result<Vec<String>> {
    let text = read_text(&exec::root().join("ARCHITECTURE.md"))?;
    let name = |line: &str| Some(line.strip_prefix("| [`")?.split_once("`](")?.0.to_owned());
    Ok(text.lines().filter_map(name).collect())
}

/// Reads the workspace dependency graph from `cargo metadata`.
fn read_workspace_graph() -> Result<Graph> {
    #[derive(Deserialize)]
    struct Metadata {
        packages: Vec<Package>,
    }
    #[derive(Deserialize)]
    struct Package {
        name: String,
        dependencies: Vec<Dependency>,
    }
    #[derive(Deserialize)]
    struct Dependency {
        name: String,
    }
    let mut command = exec::cargo();
    command.args(["metadata", "--no-deps", "--format-version", "1"]);
    let metadata: Metadata = serde_json::from_slice(&exec::run(&mut command)?)
        .context("cannot read the output of `cargo metadata`")?;
    let packages = metadata.packages.into_iter().map(|package| {
        let names = package.dependencies.into_iter().map(|dep| dep.name);
        (package.name, names.collect())
    });
    Ok(packages.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_only_forbidden_dependencies() {
        let layers = read_layers().expect("failed to read the crate table");
        for (from, to, is_allowed) in [
            ("types", "raft", false),
            ("raft", "raft", false),
            ("raft", "types", true),
            ("protocol", "raft", false),
            ("app", "cluster", false),
            ("app", "yew", true),
            ("xtask", "cli", false),
            ("xtask", "gloo-timers", false),
            ("cluster", "wasm-bindgen-futures", false),
            ("bindgen", "wasm-bindgen-cli-support", true),
            ("worker", "cluster", true),
            ("tests", "worker", true),
            ("newcomer", "serde", false),
        ] {
            let graph = [(from.to_owned(), [to.to_owned()].into())].into();
            let violations = check_graph(&layers, &graph);
            assert_eq!(violations.is_empty(), is_allowed, "{from}, {to}: {violations:?}");
        }
    }
}

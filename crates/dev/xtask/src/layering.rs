//! Checks that the crate families are layers.
//!
//! A crate's family is its directory under `crates/`. `check_workspace` is a pure function of the
//! crates and their dependencies, so tests can pass it invalid ones.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};
use serde::Deserialize;

use crate::exec;

/// Name prefixes of browser crates.
const BROWSER_CRATE_PREFIXES: [&str; 7] =
    ["js-sys", "web-sys", "yew", "idb", "serde-wasm-bindgen", "wasm-bindgen", "gloo"];

/// Any crate may use these as dev-dependencies.
const TEST_HELPERS: [&str; 4] = ["doc-table", "format-schema", "harness", "wasm-test"];

/// `cargo xtask serve` must compile these crates before it can build the page, so they must not
/// depend on other workspace crates.
const BUILD_TOOLS: [&str; 2] = ["xtask", "bindgen"];

/// The page's crate. It only renders frames, so it must not link [`ENGINE`].
const PAGE: &str = "app";

/// The crates of the playground's page and workers, which the lab must not use.
const PAGE_CRATES: [&str; 4] = [PAGE, "app-logic", "protocol", "worker"];
/// The crate that everything that runs a store depends on.
const ENGINE: &str = "raft";

/// The families, from the lowest layer up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Family {
    Core,
    Check,
    Run,
    I18n,
    Teach,
    Web,
    Dev,
    Tests,
    Lab,
}

impl Family {
    /// Returns the family of a file, given its path relative to the workspace root.
    fn of(path: &Path) -> Option<Self> {
        if path.starts_with("tests") {
            return Some(Self::Tests);
        }
        let directory = path.strip_prefix("crates").ok()?.iter().next()?;
        Some(match directory.to_str()? {
            "core" => Self::Core,
            "check" => Self::Check,
            "run" => Self::Run,
            "i18n" => Self::I18n,
            "teach" => Self::Teach,
            "lab" => Self::Lab,
            "web" => Self::Web,
            "dev" => Self::Dev,
            _ => return None,
        })
    }
}

/// The output of `cargo metadata --no-deps`.
#[derive(Deserialize)]
struct Workspace {
    workspace_root: PathBuf,
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    manifest_path: PathBuf,
    dependencies: Vec<Dependency>,
}

#[derive(Deserialize)]
struct Dependency {
    name: String,
    /// `None` for a normal dependency.
    kind: Option<DependencyKind>,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum DependencyKind {
    Dev,
    Build,
}

impl Workspace {
    fn read() -> Result<Self> {
        let mut command = exec::cargo();
        command.args(["metadata", "--no-deps", "--format-version", "1"]);
        serde_json::from_slice(&exec::run(&mut command)?)
            .context("cannot read the output of `cargo metadata`")
    }

    fn package(&self, name: &str) -> Option<&Package> {
        self.packages.iter().find(|package| package.name == name)
    }

    fn family(&self, package: &Package) -> Option<Family> {
        Family::of(package.manifest_path.strip_prefix(&self.workspace_root).ok()?)
    }

    /// Returns `root` and the crates that it links, directly or through other workspace crates.
    fn linked_crates<'a>(&'a self, root: &'a str) -> BTreeSet<&'a str> {
        let mut linked = BTreeSet::new();
        let mut pending = vec![root];
        while let Some(name) = pending.pop() {
            if linked.insert(name)
                && let Some(package) = self.package(name)
            {
                let normal =
                    package.dependencies.iter().filter(|dependency| dependency.kind.is_none());
                pending.extend(normal.map(|dependency| dependency.name.as_str()));
            }
        }
        linked
    }

    /// Returns the rule that `package` breaks by using `dependency`, if any.
    fn broken_rule(&self, package: &Package, dependency: &Dependency) -> Option<&'static str> {
        let from = self.family(package)?;
        let Some(target) = self.package(&dependency.name) else {
            let may_use_browser = matches!(from, Family::Web | Family::Tests | Family::Lab);
            return (is_browser_crate(&dependency.name) && !may_use_browser)
                .then_some("only crates/web, crates/lab and tests may use browser crates");
        };
        let to = self.family(target)?;
        let is_test_helper = TEST_HELPERS.contains(&target.name.as_str());
        if is_test_helper && dependency.kind == Some(DependencyKind::Dev) {
            None
        } else if BUILD_TOOLS.contains(&package.name.as_str()) {
            Some("build tools must not depend on workspace crates")
        } else if to == Family::Lab && from != Family::Lab {
            Some("nothing outside crates/lab may depend on the lab")
        } else if from == Family::Lab
            && (to == Family::Teach || PAGE_CRATES.contains(&&*target.name))
        {
            Some("the lab must not depend on the playground's page or lessons")
        } else if to > from {
            Some("a family may only depend on the families above it in ARCHITECTURE.md")
        } else {
            None
        }
    }
}

/// Returns the layering violations in this workspace.
pub(crate) fn find_problems() -> Result<Vec<String>> {
    Ok(check_workspace(&Workspace::read()?))
}

fn check_workspace(workspace: &Workspace) -> Vec<String> {
    let mut problems = Vec::new();
    for package in &workspace.packages {
        let name = &package.name;
        if workspace.family(package).is_none() {
            problems
                .push(format!("{name} is in no family; see ARCHITECTURE.md for the directories"));
        }
        for dependency in &package.dependencies {
            if let Some(rule) = workspace.broken_rule(package, dependency) {
                problems.push(format!("{name} uses {}: {rule}", dependency.name));
            }
        }
    }
    if workspace.linked_crates(PAGE).contains(ENGINE) {
        problems
            .push(format!("{PAGE} links the engine; `cargo tree -p {PAGE} -i {ENGINE}` shows how"));
    }
    problems
}

fn is_browser_crate(name: &str) -> bool {
    // Despite their prefix, the `wasm-bindgen-cli` crates run on the build machine, not in a
    // browser.
    !name.starts_with("wasm-bindgen-cli")
        && BROWSER_CRATE_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
}

#[cfg(test)]
mod tests {
    use super::*;

    const DIRECTORIES: [&str; 14] = [
        "crates/core/types",
        "crates/core/raft",
        "crates/check/invariants",
        "crates/run/cluster",
        "crates/i18n",
        "crates/teach/scenario",
        "crates/lab/lab",
        "crates/web/protocol",
        "crates/web/app",
        "crates/dev/cli",
        "crates/dev/xtask",
        "crates/dev/bindgen",
        "tests/wasm-test",
        "tests",
    ];

    fn package(directory: &str) -> Package {
        Package {
            name: directory.rsplit('/').next().expect("empty directory").to_owned(),
            manifest_path: Path::new("/repo").join(directory).join("Cargo.toml"),
            dependencies: Vec::new(),
        }
    }

    fn workspace(edges: &[(&str, &str)], kind: Option<DependencyKind>) -> Workspace {
        let mut packages = Vec::from(DIRECTORIES.map(package));
        for &(from, to) in edges {
            let package = packages.iter_mut().find(|package| package.name == from);
            package
                .expect("unknown crate")
                .dependencies
                .push(Dependency { name: to.to_owned(), kind });
        }
        Workspace { workspace_root: "/repo".into(), packages }
    }

    fn is_allowed(from: &str, to: &str) -> bool {
        check_workspace(&workspace(&[(from, to)], None)).is_empty()
    }

    fn is_allowed_in_tests(from: &str, to: &str) -> bool {
        check_workspace(&workspace(&[(from, to)], Some(DependencyKind::Dev))).is_empty()
    }

    #[test]
    fn families_only_depend_on_lower_layers() {
        let layers =
            ["raft", "invariants", "cluster", "i18n", "scenario", "protocol", "cli", "tests"];
        for (index, lower) in layers.iter().enumerate() {
            for higher in &layers[index + 1..] {
                assert!(is_allowed(higher, lower), "{higher} uses {lower}");
                assert!(!is_allowed(lower, higher), "{lower} uses {higher}");
                assert!(!is_allowed_in_tests(lower, higher), "tests of {lower} use {higher}");
            }
        }
        assert!(is_allowed("raft", "types"));
    }

    #[test]
    fn lab_and_teach_are_independent() {
        assert!(!is_allowed("lab", "scenario"));
        assert!(!is_allowed("scenario", "lab"));
        assert!(is_allowed("lab", "i18n"));
        assert!(!is_allowed("lab", "protocol"));
        assert!(!is_allowed("lab", "app"));
        for outside in ["app", "cli", "tests"] {
            assert!(!is_allowed(outside, "lab"), "{outside}");
        }
    }

    #[test]
    fn only_web_and_tests_use_browser_crates() {
        assert!(is_allowed("app", "yew"));
        assert!(is_allowed("tests", "web-sys"));
        assert!(is_allowed("lab", "js-sys"));
        assert!(!is_allowed("cli", "gloo-timers"));
        assert!(!is_allowed_in_tests("cluster", "wasm-bindgen-test"));
        assert!(is_allowed("bindgen", "wasm-bindgen-cli-support"));
    }

    #[test]
    fn test_shim_is_only_a_dev_dependency() {
        assert!(is_allowed_in_tests("raft", "wasm-test"));
        assert!(!is_allowed("raft", "wasm-test"));
    }

    #[test]
    fn build_tools_use_no_workspace_crates() {
        assert!(!is_allowed("xtask", "types"));
        assert!(is_allowed("xtask", "serde"));
    }

    #[test]
    fn page_does_not_link_engine_indirectly() {
        let edges = [("app", "protocol"), ("protocol", "cluster"), ("cluster", "raft")];
        assert_eq!(check_workspace(&workspace(&edges, None)).len(), 1);
        assert!(check_workspace(&workspace(&edges[..2], None)).is_empty());
        assert!(is_allowed_in_tests("app", "raft"));
    }

    #[test]
    fn crate_outside_families_is_reported() {
        let mut workspace = workspace(&[], None);
        workspace.packages.push(package("crates/misc/newcomer"));
        assert_eq!(check_workspace(&workspace).len(), 1);
    }
}

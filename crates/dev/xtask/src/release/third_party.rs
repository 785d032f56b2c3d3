//! The licenses of the crates that are compiled into a release. Most of them require that their
//! notice accompanies every copy.

use std::collections::BTreeSet;
use std::path::PathBuf;

use anyhow::{Context, Result};
use serde::Deserialize;

use crate::exec;
use crate::files::read_text;
use crate::tools::WASM_TARGET;

const LICENSE_FILE_PREFIXES: [&str; 4] = ["LICENSE", "COPYING", "COPYRIGHT", "NOTICE"];

/// The output of `cargo metadata`.
#[derive(Deserialize)]
struct Metadata {
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    version: String,
    /// An SPDX expression.
    license: Option<String>,
    repository: Option<String>,
    manifest_path: PathBuf,
}

/// Returns a section for each crate, with its license, its repository and its license files.
pub(super) fn list_licenses() -> Result<String> {
    let mut cargo = exec::cargo();
    cargo.args(["metadata", "--format-version", "1", "--filter-platform", WASM_TARGET]);
    let metadata: Metadata = serde_json::from_slice(&exec::run(&mut cargo)?)
        .context("cannot read the output of `cargo metadata`")?;
    let linked = linked_crates()?;
    metadata
        .packages
        .iter()
        .filter(|package| linked.contains(&package.title()))
        .map(Package::section)
        .collect()
}

/// The crates in the page and the lab. Ours are followed by their paths, so they match no title.
fn linked_crates() -> Result<BTreeSet<String>> {
    let mut tree = exec::cargo();
    tree.args(["tree", "--package", "programs", "--package", "lab-app", "--target", WASM_TARGET]);
    tree.args(["--edges", "normal,no-proc-macro", "--prefix", "none"]);
    Ok(String::from_utf8(exec::run(&mut tree)?)?.lines().map(str::to_owned).collect())
}

impl Package {
    /// The name and the version, as `cargo tree` prints them.
    fn title(&self) -> String {
        format!("{} v{}", self.name, self.version)
    }

    fn section(&self) -> Result<String> {
        let mut lines = vec!["=".repeat(80), self.title()];
        lines.extend(self.license.clone());
        lines.extend(self.repository.clone());
        for file in self.license_files()? {
            lines.extend([String::new(), read_text(&file)?]);
        }
        Ok(lines.join("\n") + "\n\n")
    }

    fn license_files(&self) -> Result<BTreeSet<PathBuf>> {
        let dir = self.manifest_path.parent().context("a manifest has no directory")?;
        let mut files = BTreeSet::new();
        for entry in std::fs::read_dir(dir)? {
            let path = entry?.path();
            let name = path.file_name().unwrap_or_default().to_string_lossy().to_uppercase();
            if path.is_file() && LICENSE_FILE_PREFIXES.iter().any(|start| name.starts_with(start)) {
                files.insert(path);
            }
        }
        Ok(files)
    }
}

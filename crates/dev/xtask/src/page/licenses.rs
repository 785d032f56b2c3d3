//! The licenses that a site must include: ours, `NOTICE` for the ports of TinyKV's tests, and those
//! of the crates that are compiled in, most of which require their notice in every copy.

use std::collections::BTreeSet;
use std::path::PathBuf;

use anyhow::{Context, Result};
use serde::Deserialize;

use crate::exec;
use crate::files::{Files, read_text};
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

impl Files {
    /// Adds the license files of a site whose programs are in `packages`.
    pub(super) fn add_licenses(&mut self, packages: &[&str]) -> Result<()> {
        for name in ["LICENSE-APACHE", "LICENSE-MIT", "NOTICE"] {
            self.add_file_by_base_name(&exec::root().join(name))?;
        }
        self.add("THIRD-PARTY-LICENSES", list_licenses(packages)?.into_bytes());
        Ok(())
    }
}

/// Returns a section for each crate, with its license, its repository and its license files.
fn list_licenses(packages: &[&str]) -> Result<String> {
    let mut cargo = exec::cargo();
    cargo.args(["metadata", "--format-version", "1", "--filter-platform", WASM_TARGET]);
    let metadata: Metadata = serde_json::from_slice(&exec::run(&mut cargo)?)
        .context("cannot read the output of `cargo metadata`")?;
    let linked = linked_crates(packages)?;
    metadata
        .packages
        .iter()
        .filter(|package| linked.contains(&package.title()))
        .map(Package::section)
        .collect()
}

/// The crates in `packages`. Ours are followed by their paths, so they match no title.
fn linked_crates(packages: &[&str]) -> Result<BTreeSet<String>> {
    let mut tree = exec::cargo();
    tree.args(["tree", "--target", WASM_TARGET]);
    tree.args(packages.iter().flat_map(|package| ["--package", package]));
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn site_has_notice_and_licenses_of_linked_crates_only() -> Result<()> {
        let mut site = Files::default();
        site.add_licenses(&["programs"])?;
        assert!(site.text("NOTICE")?.contains("PingCAP"));
        assert!(site.text("LICENSE-APACHE")?.contains("Version 2.0"));
        let licenses = site.text("THIRD-PARTY-LICENSES")?;
        assert!(licenses.contains("\nbytes v1.") && licenses.contains("2018 Carl Lerche"));
        assert!(licenses.contains("\nyew v0."));
        assert!(!licenses.contains("\nraftstore v") && !licenses.contains("\nthirtyfour v"));
        Ok(())
    }
}

//! SHA-256 checksum files in the format of `sha256sum --check`.

use std::path::{Component, Path};

use anyhow::{Context, Result, ensure};

use crate::files::{Files, hex_digest};

pub(super) const FILE: &str = "SHA256SUMS";

/// Returns the contents of the checksum file for `files`.
pub(super) fn of(files: &Files) -> String {
    let line = |(name, bytes)| format!("{}  {name}\n", hex_digest(bytes));
    files.iter().map(line).collect()
}

/// Reads the files listed in the checksum file in `folder`. Fails if any is missing or modified.
pub(super) fn read_checked(folder: &Path) -> Result<Files> {
    let list = std::fs::read_to_string(folder.join(FILE));
    let list = list.with_context(|| format!("it has no {FILE}"))?;
    let mut files = Files::default();
    for line in list.lines() {
        let is_plain = |part| matches!(part, Component::Normal(_));
        let entry = line.split_once("  ");
        let entry = entry.filter(|(_, name)| Path::new(*name).components().all(is_plain));
        let (sum, name) = entry.with_context(|| format!("{FILE} has a bad line: {line}"))?;
        files.read(name, &folder.join(name))?;
        ensure!(
            files.get(name).map(hex_digest).as_deref() == Some(sum),
            "{name} differs from its checksum: download the archive again"
        );
    }
    Ok(files)
}

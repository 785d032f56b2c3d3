//! SHA-256 checksum files in the format of `sha256sum --check`.

use std::path::{Component, Path};

use anyhow::{Context, Result, ensure};

use crate::files::{Files, hex_digest};

pub(super) const FILE_NAME: &str = "SHA256SUMS";

/// Returns the contents of the checksum file for `files`.
pub(super) fn generate(files: &Files) -> String {
    let line = |(name, bytes)| format!("{}  {name}\n", hex_digest(bytes));
    files.iter().map(line).collect()
}

/// Reads the files listed in the checksum file in `dir`. Fails if any is missing or modified.
pub(super) fn read_verified(dir: &Path) -> Result<Files> {
    let list = std::fs::read_to_string(dir.join(FILE_NAME));
    let list = list.with_context(|| format!("{FILE_NAME} is missing"))?;
    let mut files = Files::default();
    for line in list.lines() {
        let is_normal = |part| matches!(part, Component::Normal(_));
        let entry = line.split_once("  ");
        let entry = entry.filter(|(_, name)| Path::new(*name).components().all(is_normal));
        let (sum, name) =
            entry.with_context(|| format!("{FILE_NAME} has an invalid line: {line}"))?;
        files.add_from_disk(name, &dir.join(name))?;
        ensure!(
            files.get(name).map(hex_digest).as_deref() == Some(sum),
            "{name} does not match its checksum: download the archive again"
        );
    }
    Ok(files)
}

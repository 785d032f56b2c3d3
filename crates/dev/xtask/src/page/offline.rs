//! `files.json`: the files that the service worker (`www/offline.js`) caches, with their hashes.

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use base64::{Engine, prelude::BASE64_STANDARD};
use serde::Serialize;
use sha2::{Digest, Sha256};

use super::INDEX_HTML;
use crate::files::{Files, hex_digest};

/// Length of a build ID in characters.
const BUILD_ID_LEN: usize = 16;
/// The file name of the manifest.
const MANIFEST_FILE: &str = "files.json";
/// The files that the page needs besides its assets.
const PAGE_FILES: [&str; 3] = [INDEX_HTML, "early.js", "favicon.svg"];

#[derive(Serialize)]
struct Manifest<'a> {
    /// The build ID, derived from the hashes of all files.
    build: String,
    /// The hashes of the files, in Subresource Integrity format. `index.html` has none, because
    /// some hosts add an analytics tag to it.
    files: BTreeMap<&'a str, String>,
}

impl Files {
    /// Adds or replaces `files.json`.
    pub(crate) fn add_offline_manifest(&mut self) -> Result<()> {
        let mut files = BTreeMap::new();
        for (name, bytes) in self.iter() {
            if name.starts_with("assets/") || PAGE_FILES.contains(&name) {
                let digest = BASE64_STANDARD.encode(Sha256::digest(bytes));
                files.insert(name, format!("sha256-{digest}"));
            }
        }
        let hashes = serde_json::to_vec(&files).context("cannot serialize the hashes")?;
        let mut build = hex_digest(&hashes);
        build.truncate(BUILD_ID_LEN);
        files.remove(INDEX_HTML);
        let manifest = Manifest { build, files };
        let manifest = serde_json::to_vec(&manifest).context("cannot serialize the manifest")?;
        self.add(MANIFEST_FILE, manifest);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn build_manifest(files: &[(&str, &str)]) -> serde_json::Value {
        let mut page = Files::default();
        for (name, text) in files {
            page.add(name, text.as_bytes().to_vec());
        }
        page.add_offline_manifest().expect("failed to add manifest");
        let first = page.get(MANIFEST_FILE).expect("manifest should exist").to_vec();
        page.add_offline_manifest().expect("failed to add manifest");
        assert_eq!(
            page.get(MANIFEST_FILE),
            Some(first.as_slice()),
            "manifest must not list itself"
        );
        serde_json::from_slice(&first).expect("manifest should be valid JSON")
    }

    #[test]
    fn manifest_lists_hashes_of_cached_files() {
        let manifest = build_manifest(&[
            ("index.html", "abc"),
            ("assets/0/scenarios/a.toml", "abc"),
            ("examples/course.html", ""),
            ("embed.js", ""),
            ("offline.js", ""),
        ]);
        // The standard SHA-256 test vector for "abc".
        let abc = "sha256-ungWv48Bz+pBQUDeXa4iI7ADYaOWF3qctBD/YfIAFa0=";
        assert_eq!(manifest["files"], serde_json::json!({ "assets/0/scenarios/a.toml": abc }));
    }

    #[test]
    fn build_id_changes_with_any_file() {
        let build = |page, script| {
            let manifest = build_manifest(&[("index.html", page), ("assets/0/app.js", script)]);
            manifest["build"].as_str().expect("missing build ID").to_owned()
        };
        let first = build("a", "b");
        assert_eq!(first, build("a", "b"));
        assert_ne!(first, build("c", "b"));
        assert_ne!(first, build("a", "c"));
    }
}

//! `files.json`: the files that the service worker (`www/offline.js`) caches, with their hashes.

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use base64::{Engine, prelude::BASE64_STANDARD};
use serde::Serialize;
use sha2::{Digest, Sha256};

use crate::files::{Files, hex_digest};

/// Length of a build ID in characters.
const BUILD_LENGTH: usize = 16;
/// The file name of the manifest.
const NAME: &str = "files.json";
/// Listed separately, because some hosts redirect this name to the directory URL.
const PAGE: &str = "index.html";
/// Prefixes of the files that are not cached: the book, embed files and the lab's downloads.
const OTHERS: [&str; 6] = [
    "docs/",
    "embed.",
    "examples/",
    "offline.js",
    "own-raft",
    "raftkit.go",
];

#[derive(Serialize)]
struct List<'a> {
    /// The build ID, derived from the hashes of all files.
    build: String,
    /// The hash of `index.html`.
    page: String,
    /// The hashes of all other files, in Subresource Integrity format.
    files: BTreeMap<&'a str, String>,
}

impl Files {
    /// Adds or replaces `files.json`.
    pub(crate) fn add_offline_manifest(&mut self) -> Result<()> {
        let is_copied = |name: &&str| !OTHERS.iter().any(|other| name.starts_with(other));
        let names = self.names().filter(is_copied).filter(|name| *name != NAME);
        let hash = |name| {
            let digest = Sha256::digest(self.get(name).unwrap_or_default());
            format!("sha256-{}", BASE64_STANDARD.encode(digest))
        };
        let mut files: BTreeMap<&str, String> = names.map(|name| (name, hash(name))).collect();
        let all = serde_json::to_vec(&files).context("the hashes are no JSON")?;
        let mut build = hex_digest(&all);
        build.truncate(BUILD_LENGTH);
        let list = List {
            build,
            page: files.remove(PAGE).context("there is no index.html")?,
            files,
        };
        let list = serde_json::to_vec(&list).context("the list is no JSON")?;
        self.add(NAME, list);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(files: &[(&str, &str)]) -> serde_json::Value {
        let mut all = Files::default();
        for (name, text) in files {
            all.add(name, text.as_bytes().to_vec());
        }
        all.add_offline_manifest().expect("a list");
        let first = all.get(NAME).expect("it is there").to_vec();
        all.add_offline_manifest().expect("a list");
        assert_eq!(all.get(NAME), Some(first.as_slice()), "it lists itself");
        serde_json::from_slice(&first).expect("JSON")
    }

    #[test]
    fn manifest_lists_hashes_of_cached_files() {
        let list = list(&[
            ("index.html", "abc"),
            ("scenarios/a.toml", "abc"),
            ("examples/course.html", ""),
            ("embed.js", ""),
            ("offline.js", ""),
            ("own-raft.css", ""),
        ]);
        // The standard SHA-256 test vector for "abc".
        let abc = "sha256-ungWv48Bz+pBQUDeXa4iI7ADYaOWF3qctBD/YfIAFa0=";
        assert_eq!(list["page"], abc);
        assert_eq!(
            list["files"],
            serde_json::json!({ "scenarios/a.toml": abc })
        );
    }

    #[test]
    fn build_id_changes_with_any_file() {
        let build = |page, script| {
            let list = list(&[("index.html", page), ("app.js", script)]);
            list["build"].as_str().expect("a name").to_owned()
        };
        let first = build("a", "b");
        assert_eq!(first, build("a", "b"));
        assert_ne!(first, build("c", "b"));
        assert_ne!(first, build("a", "c"));
    }
}

//! The fixtures are working solutions to the courses' labs, so the site must not publish them. A
//! release archive has the same files as the site, apart from its checksums and a few notes.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

use aho_corasick::AhoCorasick;
use anyhow::{Result, ensure};
use tests::harness::{dist_dir, repo_root};

/// HTML and JSON escape these characters. The text between them stays the same, also in the sources
/// that a compiled solution contains.
const ESCAPED: [char; 7] = ['\n', '\t', '<', '>', '&', '"', '\''];
/// Shorter fragments, such as `defer rf.mu.Unlock()`, occur in any Go program.
const MIN_FRAGMENT_BYTES: usize = 24;
/// Enough for the two lines of the example, and for the course's names that the kit must use too.
const MAX_FRAGMENTS_PER_FILE: usize = 12;
/// The signatures of gzip, ZIP and Zstandard, whose contents the scan cannot read.
const COMPRESSED: [&[u8]; 3] = [b"\x1f\x8b", b"PK\x03\x04", b"\x28\xb5\x2f\xfd"];

fn read_files(dir: &Path) -> Result<BTreeMap<PathBuf, Vec<u8>>> {
    let mut files = BTreeMap::new();
    for entry in std::fs::read_dir(dir)? {
        let path = entry?.path();
        if path.is_dir() {
            files.extend(read_files(&path)?);
        } else {
            let bytes = std::fs::read(&path)?;
            files.insert(path, bytes);
        }
    }
    Ok(files)
}

fn fragments(code: &str) -> BTreeSet<&str> {
    code.split(ESCAPED).map(str::trim).filter(|text| text.len() >= MIN_FRAGMENT_BYTES).collect()
}

#[test]
fn site_contains_no_lab_solution() -> Result<()> {
    let mut fixtures = BTreeMap::new();
    for (path, bytes) in read_files(&repo_root().join("crates/lab/fixtures"))? {
        if path.extension().is_some_and(|extension| extension == "go") {
            fixtures.insert(path, String::from_utf8(bytes)?);
        }
    }
    let patterns: Vec<&str> = fixtures.values().flat_map(|code| fragments(code)).collect();
    let searcher = AhoCorasick::new(&patterns)?;

    let mut published = BTreeMap::new();
    for (path, bytes) in read_files(&dist_dir())? {
        let is_compressed = COMPRESSED.iter().any(|signature| bytes.starts_with(signature));
        ensure!(!is_compressed, "{} is compressed, and cannot be scanned", path.display());
        for found in searcher.find_overlapping_iter(&bytes) {
            published.insert(patterns[found.pattern()], path.clone());
        }
    }
    ensure!(published.contains_key("rf.votedFor = args.CandidateId"), "the example is missing");

    let mut leaks = Vec::new();
    for (fixture, code) in &fixtures {
        let places: Vec<_> =
            fragments(code).iter().filter_map(|text| published.get(text)).collect();
        if places.len() > MAX_FRAGMENTS_PER_FILE {
            let (count, fixture) = (places.len(), fixture.display());
            leaks.push(format!(
                "{count} fragments of {fixture} in {:?}",
                BTreeSet::from_iter(places)
            ));
        }
    }
    ensure!(leaks.is_empty(), "the site contains:\n{}", leaks.join("\n"));
    Ok(())
}

//! `assets/HASH/`: the files that a tab loads. The directory is named after their contents, so no
//! cache and no deploy can give a tab a file of another build.

use std::collections::BTreeMap;

use anyhow::Result;

use super::INDEX_HTML;
use crate::files::{Files, hex_digest};

/// Length of the directory's name in characters.
const HASH_LEN: usize = 16;
/// Prefixes of the files that are not assets, because their URLs must not change.
const PUBLIC_PREFIXES: [&str; 10] = [
    INDEX_HTML,
    "early.js",
    "embed.d.ts",
    "embed.js",
    "examples/",
    "favicon.svg",
    "lab/",
    "offline.js",
    "scripts.",
    "texts.js",
];
/// These assets also keep their public URLs, which instructors link to.
const SCENARIO_PREFIX: &str = "scenarios/";
const WORKER_ENTRY_POINT: &str = "worker.js";

impl Files {
    /// Returns the site with its assets in their own directory.
    pub(crate) fn with_hashed_assets(&self) -> Result<Self> {
        let mut site = Self::default();
        for (name, bytes) in self.iter() {
            if is_public(name) || name.starts_with(SCENARIO_PREFIX) {
                site.add(name, bytes.to_vec());
            }
        }
        let assets = self.collect_assets()?;
        let hash = hex_digest(assets.list_checksums().as_bytes());
        let path = |name: &str| format!("assets/{}/{name}", &hash[..HASH_LEN]);
        for (name, bytes) in assets.iter() {
            site.add(&path(name), bytes.to_vec());
        }
        for page in self.names().filter(|name| name.ends_with(INDEX_HTML)) {
            let mut html = self.text(page)?.to_owned();
            for name in assets.names() {
                html = html.replace(&format!("./{name}"), &format!("./{}", path(name)));
            }
            site.add(page, html.into_bytes());
        }
        Ok(site)
    }

    fn collect_assets(&self) -> Result<Self> {
        let mut assets = Self::default();
        for (name, bytes) in self.iter() {
            if name.ends_with("-worker.js") {
                // A worker is a single script, so that it can start from memory.
                let parts = [bytes, self.bytes("spawn.js")?, self.bytes(WORKER_ENTRY_POINT)?];
                assets.add(name, parts.join(b"\n;\n".as_slice()));
            } else if !is_public(name) && name != WORKER_ENTRY_POINT {
                assets.add(name, bytes.to_vec());
            }
        }
        // With compression, `Content-Length` does not tell the page how much to expect.
        let sizes: BTreeMap<&str, usize> =
            assets.iter().map(|(name, bytes)| (name, bytes.len())).collect();
        let sizes = format!("export default {};\n", serde_json::to_string(&sizes)?);
        assets.add("sizes.js", sizes.into_bytes());
        Ok(assets)
    }
}

fn is_public(name: &str) -> bool {
    PUBLIC_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn build_site(scenario: &str) -> Result<Files> {
        let mut files = Files::default();
        files.add(INDEX_HTML, "./boot.js".into());
        files.add("boot.js", "boot".into());
        files.add("embed.js", "embed".into());
        files.add("scenarios/a.toml", scenario.into());
        files.with_hashed_assets()
    }

    #[test]
    fn page_links_to_assets_and_public_files_stay() -> Result<()> {
        let site = build_site("a")?;
        assert_eq!(site.text(site.text(INDEX_HTML)?.trim_start_matches("./"))?, "boot");
        let public: Vec<&str> = site.names().filter(|name| !name.starts_with("assets/")).collect();
        assert_eq!(public, ["embed.js", INDEX_HTML, "scenarios/a.toml"]);
        Ok(())
    }

    #[test]
    fn directory_changes_with_any_asset() -> Result<()> {
        assert_eq!(build_site("a")?, build_site("a")?);
        assert_ne!(build_site("a")?.text(INDEX_HTML)?, build_site("b")?.text(INDEX_HTML)?);
        Ok(())
    }
}

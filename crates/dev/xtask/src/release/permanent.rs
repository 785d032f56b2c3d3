//! Adds a permanent copy of each published release to a site, so that links and embeds keep working
//! when a later engine is deployed.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use super::{PACKAGE_NAME, archive};
use crate::files::Files;

/// The directory of the permanent copy of this version. All versions that share it have the same
/// engine, so it can open their links.
pub(super) const OWN_DIRECTORY: &str =
    concat!("v", env!("CARGO_PKG_VERSION_MAJOR"), ".", env!("CARGO_PKG_VERSION_MINOR"));

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Version {
    major: u32,
    minor: u32,
    patch: u32,
}

impl Version {
    /// Returns `None` for other files, including prereleases.
    fn from_archive(path: &Path) -> Option<Self> {
        let name = path.file_name()?.to_str()?;
        let version =
            name.strip_prefix(PACKAGE_NAME)?.strip_prefix('-')?.strip_suffix(".tar.gz")?;
        let mut numbers = version.splitn(3, '.').map(|number| number.parse().ok());
        Some(Self { major: numbers.next()??, minor: numbers.next()??, patch: numbers.next()?? })
    }

    fn directory(self) -> String {
        format!("v{}.{}", self.major, self.minor)
    }
}

/// Unpacks the latest patch release of each version in `archives` into `site/vX.Y/`.
pub(super) fn add_copies(archives: &Path, site: &Path) -> Result<()> {
    let entries = std::fs::read_dir(archives)
        .with_context(|| format!("cannot read the releases in {}", archives.display()))?;
    let mut releases: BTreeMap<Version, PathBuf> = BTreeMap::new();
    for entry in entries {
        let path = entry?.path();
        releases.extend(Version::from_archive(&path).map(|version| (version, path)));
    }
    for (version, path) in releases.iter().rev() {
        let copy = site.join(version.directory());
        if !copy.exists() {
            archive::unpack(path, &copy)?;
        }
    }
    Ok(())
}

/// Makes the share links and embed snippets of `page` point to the permanent copy of its version.
pub(super) fn point_links_at_copy(page: &mut Files) -> Result<()> {
    let meta = format!(r#"<meta name="permanent-url" content="{OWN_DIRECTORY}/"><title>"#);
    page.replace_text("index.html", "<title>", &meta)?;
    let url = format!(r#"new URL("../{OWN_DIRECTORY}/""#);
    page.replace_text("examples/snippets.js", r#"new URL("../""#, &url)?;
    page.add_offline_manifest()
}

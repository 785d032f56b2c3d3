//! The layout of a built page, and a second build to deploy over it.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use tempfile::TempDir;

use super::{copy_dir, dist_dir};

/// The name of the asset directory of a derived [`NextBuild`].
const NEXT_HASH: &str = "0123456789abcdef";

/// Returns the directory with the assets of the build in `dist`, as `assets/HASH`.
///
/// # Errors
///
/// Fails if there is none.
pub fn asset_dir(dist: &Path) -> Result<String> {
    let mut entries = std::fs::read_dir(dist.join("assets"))?.flatten();
    let entry = entries.find(|entry| entry.path().is_dir()).context("no assets")?;
    Ok(format!("assets/{}", entry.file_name().to_string_lossy()))
}

/// Another build of the page. It is the directory that `E2E_NEXT_DIST` names. By default, it is a
/// copy of the page under another hash, because compiling a second build would take minutes.
#[derive(Debug)]
pub struct NextBuild {
    pub dir: PathBuf,
    _temporary: Option<TempDir>,
}

impl NextBuild {
    /// # Errors
    ///
    /// Fails if the page cannot be copied.
    pub fn new() -> Result<Self> {
        if let Some(dir) = std::env::var_os("E2E_NEXT_DIST") {
            return Ok(Self { dir: dir.into(), _temporary: None });
        }
        let temporary = tempfile::tempdir()?;
        let dir = temporary.path().join("site");
        copy_dir(&dist_dir(), &dir)?;
        let old = asset_dir(&dir)?;
        let new = format!("assets/{NEXT_HASH}");
        std::fs::rename(dir.join(&old), dir.join(&new))?;
        let page = std::fs::read_to_string(dir.join("index.html"))?;
        std::fs::write(dir.join("index.html"), page.replace(&old, &new))?;

        let list = std::fs::read_to_string(dir.join("files.json"))?;
        let mut list: serde_json::Value = serde_json::from_str(&list.replace(&old, &new))?;
        list["build"] = NEXT_HASH.into();
        std::fs::write(dir.join("files.json"), list.to_string())?;
        Ok(Self { dir, _temporary: Some(temporary) })
    }
}

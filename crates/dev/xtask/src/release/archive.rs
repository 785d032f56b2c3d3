//! Packs and unpacks sites with the system's `tar` and npm. Using libraries instead would slow down
//! every user's first build.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering};

use anyhow::{Context, Result};

use super::{PACKAGE_NAME, VERSION, checksums};
use crate::files::Files;
use crate::{exec, tools};

/// Packs the directory [`PACKAGE_NAME`] in `dir` and returns the path of the archive.
pub(super) fn pack(dir: &Path) -> Result<PathBuf> {
    let archive = format!("{PACKAGE_NAME}-{VERSION}.tar.gz");
    let mut tar = exec::command("tar");
    // Prevents macOS from adding an AppleDouble metadata file for each file.
    tar.current_dir(dir).env("COPYFILE_DISABLE", "1");
    exec::run(tar.args(["-czf", &archive, PACKAGE_NAME]))?;
    Ok(dir.join(archive))
}

/// Like [`pack`], but creates an npm package.
pub(super) fn pack_for_npm(dir: &Path) -> Result<PathBuf> {
    let mut npm = tools::npm_command("the npm package")?;
    npm.current_dir(dir.join(PACKAGE_NAME));
    exec::run(npm.args(["pack", "--pack-destination"]).arg(dir))?;
    Ok(dir.join(format!("{PACKAGE_NAME}-{VERSION}.tgz")))
}

/// Reads the site from an archive or npm package and verifies its checksums.
pub(super) fn read(archive: &Path) -> Result<Files> {
    static NEXT_ID: AtomicU32 = AtomicU32::new(0);
    let (process, id) = (std::process::id(), NEXT_ID.fetch_add(1, Ordering::Relaxed));
    let dir = exec::report_dir(&format!("unpacked/{process}-{id}"))?;
    let mut tar = exec::command("tar");
    tar.arg("-xzf").arg(std::path::absolute(archive)?);
    tar.args(["--strip-components", "1", "-C"]).arg(&dir);
    let files = exec::run(&mut tar).and_then(|_| checksums::read_verified(&dir));
    exec::remove_dir(&dir)?;
    files.with_context(|| format!("{} is not a complete release", archive.display()))
}

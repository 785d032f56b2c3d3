//! Packs sites with the system's `tar` and npm. Using libraries instead would slow down
//! every user's first build.

use std::fs::File;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use super::{PACKAGE_NAME, VERSION};
use crate::{exec, tools};

/// Packs the directory [`PACKAGE_NAME`] in `dir` and returns the path of the archive.
pub(super) fn pack(dir: &Path) -> Result<PathBuf> {
    let archive = format!("{PACKAGE_NAME}-{VERSION}.tar.gz");
    let mut tar = exec::tar(dir);
    // Prevents macOS from adding an AppleDouble metadata file for each file.
    tar.env("COPYFILE_DISABLE", "1");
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

/// Unpacks the site in `archive` into the new directory `dir`.
pub(super) fn unpack(archive: &Path, dir: &Path) -> Result<()> {
    std::fs::create_dir_all(dir).with_context(|| format!("cannot create {}", dir.display()))?;
    let file = File::open(archive).with_context(|| format!("cannot read {}", archive.display()))?;
    exec::run(exec::tar(dir).args(["-xzf", "-", "--strip-components", "1"]).stdin(file))?;
    Ok(())
}

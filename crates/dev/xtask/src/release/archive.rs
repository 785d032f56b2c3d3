//! Packs and unpacks sites with the system's `tar` and npm. Using libraries instead would slow down
//! every user's first build.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicU32, Ordering};

use anyhow::{Context, Result, ensure};

use super::{NAME, VERSION, checksums};
use crate::files::Files;
use crate::{exec, tools};

/// Packs the directory [`NAME`] in `folder` and returns the path of the archive.
pub(super) fn pack(folder: &Path) -> Result<PathBuf> {
    let archive = format!("{NAME}-{VERSION}.tar.gz");
    let mut tar = exec::command("tar");
    // Prevents macOS from adding an AppleDouble metadata file for each file.
    tar.current_dir(folder).env("COPYFILE_DISABLE", "1");
    run(tar.args(["-czf", &archive, NAME]))?;
    Ok(folder.join(archive))
}

/// Like [`pack`], but creates an npm package.
pub(super) fn pack_for_npm(folder: &Path) -> Result<PathBuf> {
    let mut npm = tools::npm("the npm package")?;
    npm.current_dir(folder.join(NAME));
    run(npm.args(["pack", "--pack-destination"]).arg(folder))?;
    Ok(folder.join(format!("{NAME}-{VERSION}.tgz")))
}

/// Reads the site from an archive or npm package and verifies its checksums.
pub(super) fn read(archive: &Path) -> Result<Files> {
    static READ: AtomicU32 = AtomicU32::new(0);
    let (process, nth) = (std::process::id(), READ.fetch_add(1, Ordering::Relaxed));
    let folder = exec::report_dir(&format!("unpacked/{process}-{nth}"))?;
    let mut tar = exec::command("tar");
    tar.arg("-xzf").arg(std::path::absolute(archive)?);
    tar.args(["--strip-components", "1", "-C"]).arg(&folder);
    let files = run(&mut tar).and_then(|()| checksums::read_checked(&folder));
    exec::remove(&folder)?;
    files.with_context(|| format!("{} is no complete release", archive.display()))
}

fn run(command: &mut Command) -> Result<()> {
    let words = exec::shown(command);
    let output = command.output();
    let output = output.with_context(|| format!("cannot start `{words}`"))?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "`{words}` failed: {errors}");
    Ok(())
}

//! `cargo xtask release`: a site with a folder for each engine version, as an archive and as an npm
//! package. `docs/releases.md` tells how to host it.

mod archive;
mod checksums;
mod site;
#[cfg(test)]
mod tests;

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use clap::Args;

use self::site::Site;
use crate::files::Files;
use crate::page::Trunk;
use crate::steps::Steps;
use crate::{exec, page};

/// The name of the npm package, and the start of the archive's name.
const NAME: &str = "raft-playground";
/// The version of the release, which all crates share. It is not that of the engine.
const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Options of `release`.
#[derive(Debug, Args)]
pub(crate) struct Release {
    /// Archives of earlier releases. Their engines stay in this one. If several have the same
    /// engine, the last one counts.
    #[arg(long, num_args = 1.., value_name = "ARCHIVE")]
    earlier: Vec<PathBuf>,
    /// Take the built page in this folder instead of building it.
    #[arg(long, value_name = "FOLDER")]
    page: Option<PathBuf>,
    /// Fail unless this tag is `v` and the version in `Cargo.toml`.
    #[arg(long)]
    tag: Option<String>,
}

/// Makes a release.
pub(crate) fn run(options: &Release, steps: &mut Steps) -> Result<()> {
    if let Some(tag) = &options.tag {
        ensure!(
            tag.strip_prefix('v') == Some(VERSION),
            "the tag is {tag}, but Cargo.toml has the version {VERSION}: change one of them"
        );
    }
    // A wrong archive shows before the long build.
    let earlier = steps.run("earlier releases", |_| {
        let archives = options.earlier.iter();
        archives.map(|path| archive::read(path)).collect()
    });
    let earlier: Vec<Files> = earlier?;
    if options.page.is_none() {
        page::build_release(steps)?;
    }
    let page = Files::from_folder(&options.page.clone().unwrap_or_else(page::dist))?;
    let site = Site::new(page, &earlier)?;
    let folder = exec::report_dir("release-files")?;
    steps.run("archive and package", |_| write(&site.files()?, &folder))?;
    let engines: Vec<String> = site.engines().map(|engine| format!("e{engine}")).collect();
    println!(
        "release {VERSION} with {} is in {}",
        engines.join(", "),
        folder.display()
    );
    Ok(())
}

/// Replaces `folder` by the site, its archive, its package, and the checksums of these two.
fn write(site: &Files, folder: &Path) -> Result<()> {
    exec::remove(folder)?;
    site.write(&folder.join(NAME))?;
    let mut packed = Files::default();
    packed.copy_file(&archive::pack(folder)?)?;
    packed.copy_file(&archive::pack_for_npm(folder)?)?;
    std::fs::write(folder.join(checksums::FILE), checksums::of(&packed))
        .context("cannot write the checksums")
}

/// Makes two sites for the end-to-end tests, and returns their folder. Both have the next engine.
/// `both` also has the engine of `page`, from an archive. `newest` has lost it.
pub(crate) fn for_tests(page: &Path, trunk: &Trunk, steps: &mut Steps) -> Result<PathBuf> {
    let next = trunk.build_next_engine(steps)?;
    let folder = exec::report_dir("releases")?;
    steps.run("releases", |_| {
        exec::remove(&folder)?;
        let first = Site::new(Files::from_folder(page)?, &[])?;
        first.files()?.write(&folder.join(NAME))?;
        let earlier = archive::read(&archive::pack(&folder)?)?;
        let newest = Site::new(next.clone(), &[])?;
        newest.files()?.write(&folder.join("newest"))?;
        let both = Site::new(next, &[earlier])?;
        both.files()?.write(&folder.join("both"))
    })?;
    Ok(folder)
}

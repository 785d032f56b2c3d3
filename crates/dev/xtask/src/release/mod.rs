//! `cargo xtask release`: builds a site with one directory per engine version, and packs it as an
//! archive and an npm package. See `docs/guide/hosting.md` for hosting instructions.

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

/// The npm package name and the prefix of the archive name.
const PACKAGE_NAME: &str = "raft-playground";
/// The release version shared by all crates, which is separate from the engine version.
const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Options of `release`.
#[derive(Debug, Args)]
pub(crate) struct Release {
    /// Archives of earlier releases. Their engines are included in this release. If several have
    /// the same engine version, the last one is used.
    #[arg(long, num_args = 1.., value_name = "ARCHIVE")]
    earlier: Vec<PathBuf>,
    /// Use the page in this directory instead of building it.
    #[arg(long, value_name = "DIR")]
    page: Option<PathBuf>,
    /// Fail unless this tag is `v` followed by the version in `Cargo.toml`.
    #[arg(long)]
    tag: Option<String>,
}

/// Builds a release in `target/release-files`.
pub(crate) fn run(options: &Release, steps: &mut Steps) -> Result<()> {
    if let Some(tag) = &options.tag {
        ensure!(
            tag.strip_prefix('v') == Some(VERSION),
            "the tag is {tag}, but Cargo.toml has the version {VERSION}: change one of them"
        );
    }
    // Validate the archives before starting the slow build.
    let earlier = steps.run("earlier releases", |_| {
        let archives = options.earlier.iter();
        archives.map(|path| archive::read(path)).collect()
    });
    let earlier: Vec<Files> = earlier?;
    if options.page.is_none() {
        page::build_release(steps)?;
    }
    let page = Files::from_dir(&options.page.clone().unwrap_or_else(page::dist_dir))?;
    let site = Site::new(page, &earlier)?;
    let dir = exec::report_dir("release-files")?;
    steps.run("archive and package", |_| write_release(&site.files()?, &dir))?;
    let engines: Vec<String> = site.engine_versions().map(|engine| format!("e{engine}")).collect();
    println!("release {VERSION} with {} is in {}", engines.join(", "), dir.display());
    Ok(())
}

/// Replaces the contents of `dir` with the site, its archive and npm package, and their
/// checksums.
fn write_release(site: &Files, dir: &Path) -> Result<()> {
    exec::remove_dir(dir)?;
    site.write(&dir.join(PACKAGE_NAME))?;
    let mut packed = Files::default();
    packed.add_file_by_base_name(&archive::pack(dir)?)?;
    packed.add_file_by_base_name(&archive::pack_for_npm(dir)?)?;
    std::fs::write(dir.join(checksums::FILE_NAME), checksums::generate(&packed))
        .context("cannot write the checksums")
}

/// Builds two sites for the end-to-end tests and returns their parent directory. The site in
/// `newest/` contains only the next engine version. The site in `both/` also contains the engine
/// version of `page`.
pub(crate) fn build_test_sites(page: &Path, trunk: &Trunk, steps: &mut Steps) -> Result<PathBuf> {
    let next = trunk.build_page_with_next_engine_version(steps)?;
    let dir = exec::report_dir("releases")?;
    steps.run("releases", |_| {
        exec::remove_dir(&dir)?;
        let first = Site::new(Files::from_dir(page)?, &[])?;
        first.files()?.write(&dir.join(PACKAGE_NAME))?;
        let earlier = archive::read(&archive::pack(&dir)?)?;
        let newest = Site::new(next.clone(), &[])?;
        newest.files()?.write(&dir.join("newest"))?;
        let both = Site::new(next, &[earlier])?;
        both.files()?.write(&dir.join("both"))
    })?;
    Ok(dir)
}

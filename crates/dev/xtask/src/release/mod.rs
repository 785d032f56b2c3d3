//! `cargo xtask release`: packs the built page as an archive and an npm package. See
//! `docs/guide/hosting.md` for hosting instructions.

mod archive;
pub(crate) mod engine;
mod permanent;
#[cfg(test)]
mod tests;
#[cfg(all(test, unix))]
mod workflow_tests;

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use clap::Args;
use serde_json::json;

use crate::files::Files;
use crate::steps::Steps;
use crate::{exec, page};

/// The npm package name and the prefix of the archive name.
const PACKAGE_NAME: &str = "raft-playground";
/// The release version shared by all crates, which is separate from the engine version.
pub(crate) const VERSION: &str = env!("CARGO_PKG_VERSION");
/// A list of checksums in the format of `sha256sum --check`.
const CHECKSUM_FILE: &str = "SHA256SUMS";

/// Options of `release`.
#[derive(Debug, Args)]
pub(crate) struct Release {
    /// Use the page in this directory instead of building it.
    #[arg(long, value_name = "DIR")]
    page: Option<PathBuf>,
    /// Fail unless this tag is `v` followed by the version in `Cargo.toml`.
    #[arg(long)]
    tag: Option<String>,
    /// Write a site for hosting instead, with each release archive in this directory under `vX.Y/`.
    #[arg(long, value_name = "DIR")]
    published: Option<PathBuf>,
}

/// Builds a release in `target/release-files`.
pub(crate) fn run(options: &Release, steps: &mut Steps) -> Result<()> {
    if let Some(tag) = &options.tag {
        ensure!(
            tag.strip_prefix('v') == Some(VERSION),
            "the tag is {tag}, but Cargo.toml has the version {VERSION}: change one of them"
        );
    }
    if options.page.is_none() {
        page::build_release(steps)?;
    }
    let page = Files::from_dir(&options.page.clone().unwrap_or_else(page::dist_dir))?;
    let dir = exec::report_dir("release-files")?;
    steps.run("Package the release", |_| match &options.published {
        Some(archives) => write_hosted_site(page, archives, &dir.join(PACKAGE_NAME)),
        None => write_release(&build_site(page)?, &dir),
    })?;
    println!("release {VERSION} is in {}", dir.display());
    Ok(())
}

/// Adds the package metadata and the checksums to a built page.
fn build_site(mut site: Files) -> Result<Files> {
    for name in ["index.html", "NOTICE"] {
        ensure!(
            site.get(name).is_some(),
            "the page has no {name}: build it with `cargo xtask build`"
        );
    }
    site.add("README.md", include_str!("README.md").into());
    site.add("package.json", package_json().into_bytes());
    site.add(CHECKSUM_FILE, site.list_checksums().into_bytes());
    Ok(site)
}

fn package_json() -> String {
    let package = json!({
        "name": PACKAGE_NAME,
        "version": VERSION,
        "description": "A real Raft cluster in a browser tab: static files for a course to host",
        "license": env!("CARGO_PKG_LICENSE"),
        "types": "embed.d.ts",
    });
    format!("{package:#}\n")
}

/// Replaces the contents of `dir` with the site and a permanent copy of each release in `archives`.
fn write_hosted_site(mut page: Files, archives: &Path, dir: &Path) -> Result<()> {
    exec::remove_dir(dir)?;
    permanent::add_copies(archives, dir)?;
    if dir.join(permanent::OWN_DIRECTORY).exists() {
        permanent::point_links_at_copy(&mut page)?;
    }
    build_site(page)?.write(dir)
}

/// Replaces the contents of `dir` with the site, its archive and npm package, and their
/// checksums.
fn write_release(site: &Files, dir: &Path) -> Result<()> {
    exec::remove_dir(dir)?;
    site.write(&dir.join(PACKAGE_NAME))?;
    let mut packed = Files::default();
    packed.add_file_by_base_name(&archive::pack(dir)?)?;
    packed.add_file_by_base_name(&archive::pack_for_npm(dir)?)?;
    std::fs::write(dir.join(CHECKSUM_FILE), packed.list_checksums())
        .context("cannot write the checksums")
}

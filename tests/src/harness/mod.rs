//! The end-to-end test harness: a server for the built page, browser sessions and failure
//! artifacts.
//!
//! Tests poll for conditions with a timeout. They sleep for a fixed time only when that duration is
//! itself under test.

mod audit;
mod browser;
mod database;
mod deploy;
mod fixture;
mod helpers;
mod page;
mod pool;
mod processes;
mod server;
mod user;
mod wait;
mod webkit;

pub use audit::{
    DEFAULT_WINDOW, DISABLE_ANIMATIONS, LAPTOP, PHONE, RUN_AXE, SMALL_LAPTOP, SMALL_PHONE, TABLET,
    WAIT_THREE_FRAMES, audit_page, emulate_viewport, find_layout_issues, inject_axe, resize_window,
};
pub use browser::{Kind, LAN_HOST, Options, Profile, Session};
pub use database::{Database, StoredRow, storage_name};
pub use deploy::{NextBuild, asset_dir};
pub use fixture::{
    Fixture, ONE_REGION, SIMULATED_DISKS, dist_dir, log_line, run_exclusive, run_parallel,
};
pub use helpers::{copy_dir, drop_file, wait_for_text};
pub use page::Page;
pub use processes::{CpuTimes, Lineage, find_descendants};
pub use server::{CSP_REPORT_PATH, FileFault, Hosting, Request, SUB_PATH, Server};
pub use user::{Dot, Selector, by};
pub use wait::{TIMEOUT, until};

use std::path::PathBuf;

use anyhow::{Context, Result};

/// Returns the root of the source tree.
///
/// # Panics
///
/// Panics if the package directory has no parent.
#[must_use]
pub fn repo_root() -> PathBuf {
    let package = PathBuf::from(env!("CARGO_MANIFEST_DIR"));
    package.parent().expect("the `tests` package should have a parent directory").to_owned()
}

/// Returns a subdirectory of `target/`, creating it if needed. Set `E2E_TARGET` to use a different
/// parent when running two suites concurrently.
///
/// # Errors
///
/// Fails if the directory cannot be created.
pub fn target_dir(name: &str) -> Result<PathBuf> {
    let parent =
        std::env::var_os("E2E_TARGET").map_or_else(|| repo_root().join("target"), PathBuf::from);
    let dir = parent.join(name);
    std::fs::create_dir_all(&dir).with_context(|| format!("cannot create {}", dir.display()))?;
    Ok(dir)
}

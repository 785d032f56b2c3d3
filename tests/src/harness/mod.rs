//! The test harness: a server with the built page, browsers, and the files that are saved after a
//! failure.
//!
//! A test waits for conditions with a deadline. It waits for a fixed time only if that time is what
//! it tests.

mod bench;
mod browser;
mod database;
mod page;
mod pool;
mod processes;
mod server;
mod user;
mod wait;

pub use bench::{Bench, ONE_REGION, SIMULATED, alone, beside, say};
pub use browser::{Kind, Options, Profile, Session};
pub use database::{Database, StoredRow, storage_name};
pub use page::Page;
pub use server::{Hosting, REPORTS, Request, SUB_PATH, Server};
pub use user::{Dot, Selector, by};
pub use wait::{PATIENCE, until};

use std::path::PathBuf;

use anyhow::{Context, Result};

/// The root of the source tree.
///
/// # Panics
///
/// If this package is not directly in the root.
#[must_use]
pub fn root() -> PathBuf {
    let package = PathBuf::from(env!("CARGO_MANIFEST_DIR"));
    package
        .parent()
        .expect("the package `tests` lies in the root")
        .to_owned()
}

/// A folder in `target/`, which is created if it is missing. `E2E_TARGET` selects another place,
/// for two suites that run at once.
///
/// # Errors
///
/// If it cannot be created.
pub fn target(name: &str) -> Result<PathBuf> {
    let parent =
        std::env::var_os("E2E_TARGET").map_or_else(|| root().join("target"), PathBuf::from);
    let folder = parent.join(name);
    std::fs::create_dir_all(&folder)
        .with_context(|| format!("cannot create {}", folder.display()))?;
    Ok(folder)
}

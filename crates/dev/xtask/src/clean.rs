//! `cargo xtask clean`: removes build artifacts.

use anyhow::Result;
use clap::Args;

use crate::page::trunk_cache;
use crate::{exec, tools};

/// Options of `clean`.
#[derive(Debug, Args)]
pub(crate) struct Clean {
    /// Also remove the installed tools, which are shared by all clones, and our substitute for
    /// `wasm-bindgen` in Trunk's cache.
    #[arg(long)]
    tools: bool,
}

/// Removes `target/`, `dist/` and, with `--tools`, the installed tools.
pub(crate) fn run(options: &Clean) -> Result<()> {
    let root = exec::root();
    if options.tools {
        exec::remove_dir(&tools::cache_dir()?)?;
        trunk_cache::remove_substitute(&trunk_cache::cache_dir()?)?;
    }
    exec::remove_dir(&root.join("dist"))?;
    if cfg!(windows) {
        // Windows cannot delete the running program.
        println!("Run `cargo clean` to remove the compiled code as well.");
        return Ok(());
    }
    exec::remove_dir(&exec::target_dir())?;
    exec::remove_dir(&root.join("target"))
}

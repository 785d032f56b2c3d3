//! `cargo xtask clean`: removes build artifacts.

use anyhow::Result;
use clap::Args;

use crate::{exec, tools};

/// Options of `clean`.
#[derive(Debug, Args)]
pub(crate) struct Clean {
    /// Also remove the installed tools, which are shared by all clones.
    #[arg(long)]
    tools: bool,
}

/// Removes `target/`, `dist/` and, with `--tools`, the installed tools.
pub(crate) fn run(options: &Clean) -> Result<()> {
    let root = exec::root();
    let mut dirs = vec![root.join("dist"), exec::target_dir(), root.join("target")];
    if options.tools {
        dirs.push(tools::cache_dir()?);
    }
    for dir in dirs {
        exec::remove_dir(&dir)?;
    }
    Ok(())
}

//! `cargo xtask clean`: removes build artifacts.

use anyhow::Result;
use clap::Args;

use crate::{exec, tools};

/// Options of `clean`.
#[derive(Debug, Args)]
pub(crate) struct Clean {
    /// Remove the installed tools, too. All clones of this user share them.
    #[arg(long)]
    tools: bool,
}

/// Removes `target/`, `dist/` and, with `--tools`, the installed tools.
pub(crate) fn run(options: &Clean) -> Result<()> {
    let root = exec::root();
    let mut folders = vec![root.join("dist"), exec::target_dir(), root.join("target")];
    if options.tools {
        folders.push(tools::cache_dir()?);
    }
    for folder in folders {
        exec::remove(&folder)?;
    }
    Ok(())
}

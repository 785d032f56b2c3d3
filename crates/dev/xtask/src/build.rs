//! `cargo xtask build`: the page for visitors, in `dist/`. It can also build with trunk, for
//! comparison.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result};
use clap::Args;

use crate::exec;
use crate::page::{self, Mode};
use crate::steps::Steps;
use crate::tools::{self, BINARYEN, Ready};

/// Options of `build`.
#[derive(Debug, Args)]
pub(crate) struct Build {
    /// Build the page that `cargo xtask serve` shows: much faster to build, but larger and slower.
    #[arg(long)]
    quick: bool,
}

/// Builds the page.
pub(crate) fn run(options: &Build, steps: &mut Steps) -> Result<()> {
    if options.quick {
        tools::prepare(&[], steps)?;
        into_dist(Mode::Quick, steps)?;
    } else {
        build(steps)?;
    }
    println!(
        "the page is in {}; serve that folder from any path",
        dist().display()
    );
    Ok(())
}

/// The folder of the built page.
pub(crate) fn dist() -> PathBuf {
    exec::root().join("dist")
}

/// Builds the page for visitors, and installs the tools for it.
pub(crate) fn build(steps: &mut Steps) -> Result<()> {
    let tools = tools::prepare(&[BINARYEN], steps)?;
    let optimiser = Some(&tools);
    into_dist(Mode::Release { optimiser }, steps)
}

fn into_dist(mode: Mode, steps: &mut Steps) -> Result<()> {
    let files = page::build(mode, steps)?;
    let dist = dist();
    exec::remove(&dist)?;
    files.write(&dist)
}

/// Finishes the page in the folder in which trunk builds.
pub(crate) fn finish_page() -> Result<()> {
    let folder = std::env::var_os("TRUNK_STAGING_DIR").context("only trunk calls this")?;
    page::finish_in(&PathBuf::from(folder))
}

/// Builds the page for visitors with trunk.
pub(crate) fn with_trunk(tools: &Ready, steps: &mut Steps) -> Result<()> {
    // Trunk calls cargo for one program after the other. This call links several at the same time.
    page::compile_for_release(steps)?;
    steps.run("page (trunk)", |progress| {
        exec::logged(
            trunk(tools)?.args(["build", "--release"]),
            &exec::report_dir("logs")?.join("trunk.log"),
            progress,
        )
    })
}

/// A trunk command with its tools on `PATH`. It uses no network.
fn trunk(tools: &Ready) -> Result<Command> {
    let mut command = exec::command(tools.program("trunk")?);
    command
        .env("PATH", tools.path()?)
        .env("TRUNK_SKIP_VERSION_CHECK", "true");
    // By convention any value of NO_COLOR counts, but trunk accepts only `true` and `false`.
    if std::env::var_os("NO_COLOR").is_some() {
        command.env("NO_COLOR", "true");
    }
    Ok(command)
}

//! Forwards the commands that depend on the simulator to `crates/dev/cli`. That crate is built on
//! demand so that it does not slow down building the page.

use std::path::PathBuf;
use std::process::{Command, ExitCode};
use std::{env::consts::EXE_SUFFIX, ffi::OsString};

use anyhow::{Context, Result, ensure};
use clap::Args;

use crate::exec;
use crate::steps::Steps;

/// The name of the package and its binary.
const PACKAGE: &str = "cli";

/// Arguments that are passed on unchanged, including `--help`.
#[derive(Debug, Args)]
#[command(disable_help_flag = true)]
pub(crate) struct Arguments {
    /// Run the command with `--help` for details.
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    args: Vec<OsString>,
}

impl Arguments {
    /// Runs `program` with these arguments, and returns its exit code. File arguments are relative
    /// to the current directory, so `program` must not change it.
    pub(crate) fn forward_to(&self, program: &mut Command) -> Result<ExitCode> {
        let status = program.args(&self.args).status().context("cannot start the CLI")?;
        let code = status.code().and_then(|code| u8::try_from(code).ok());
        Ok(code.map_or(ExitCode::FAILURE, ExitCode::from))
    }
}

/// Builds the CLI if needed and runs `command` in the current directory. Returns its exit code,
/// which is the verdict for `check-links`.
pub(crate) fn run(command: &str, arguments: &Arguments) -> Result<ExitCode> {
    arguments.forward_to(Command::new(build_optimized()?).arg(command))
}

/// Builds the CLI as its users run it, and returns its path.
pub(crate) fn build_optimized() -> Result<PathBuf> {
    // The `test` profile optimizes the engine.
    let mut cargo = cargo_build_command();
    let build_status = cargo.args(["--profile", "test"]).status().context("cannot start cargo")?;
    ensure!(build_status.success(), "failed to build the CLI");
    Ok(binary_path(PACKAGE))
}

/// Builds the CLI, reusing the crates that the native tests compiled with `cargo_args`.
pub(crate) fn build(cargo_args: &[&str], steps: &mut Steps) -> Result<PathBuf> {
    let mut cargo = cargo_build_command();
    // With a test among the targets, Cargo enables the same features as for the tests.
    cargo.args(["--package", PACKAGE, "--test", "e2e"]).args(cargo_args);
    steps.run_command("Compile the command line", &mut cargo)?;
    Ok(binary_path(PACKAGE))
}

fn cargo_build_command() -> Command {
    let mut cargo = exec::cargo();
    cargo.args(["build", "--bin", PACKAGE]);
    cargo
}

pub(crate) fn binary_path(name: &str) -> PathBuf {
    let name = format!("{name}{EXE_SUFFIX}");
    exec::target_dir().join("debug").join(name)
}

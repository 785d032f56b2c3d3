//! Forwards the commands that depend on the simulator to `crates/dev/cli`. That crate is built on
//! demand so that it does not slow down building the page.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::{Command, ExitCode};

use anyhow::{Context, Result, ensure};
use clap::Args;

use crate::exec;
use crate::page::{Profile, Trunk};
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

/// Builds the CLI if needed and runs `command` in the current directory. Returns its exit code,
/// which is the verdict for `check-links` and `check-raft`.
pub(crate) fn run(command: &str, arguments: &Arguments) -> Result<ExitCode> {
    let build_status = cargo_build_command().status().context("cannot start cargo")?;
    ensure!(build_status.success(), "failed to build the CLI");
    // Keep the working directory, because file arguments are relative to it.
    let status = Command::new(binary_path())
        .arg(command)
        .args(&arguments.args)
        .status()
        .context("cannot start the CLI")?;
    let code = status.code().and_then(|code| u8::try_from(code).ok());
    Ok(code.map_or(ExitCode::FAILURE, ExitCode::from))
}

/// Builds the page, then runs `check-raft`, which executes the page's test runner in Node.
pub(crate) fn check_raft(mut arguments: Arguments, steps: &mut Steps) -> Result<ExitCode> {
    let runner = exec::report_dir("page/quick")?;
    Trunk::prepare(Profile::Quick, steps)?.build(&runner, steps)?;
    arguments.args.splice(0..0, ["--runner".into(), runner.into()]);
    run("check-raft", &arguments)
}

/// Builds the CLI, reusing the crates compiled for the native tests.
pub(crate) fn build(steps: &mut Steps) -> Result<PathBuf> {
    steps.run_command(PACKAGE, &mut cargo_build_command())?;
    Ok(binary_path())
}

fn cargo_build_command() -> Command {
    let mut cargo = exec::cargo();
    cargo.args(["build", "--workspace", "--bin", PACKAGE]);
    cargo
}

fn binary_path() -> PathBuf {
    let name = format!("{PACKAGE}{}", std::env::consts::EXE_SUFFIX);
    exec::target_dir().join("debug").join(name)
}

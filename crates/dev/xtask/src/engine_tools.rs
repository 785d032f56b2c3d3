//! The commands that need the engine. They are in `crates/dev/cli`, which is built only for them,
//! so that building the page does not wait for it.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::{Command, ExitCode};

use anyhow::{Context, Result, ensure};
use clap::Args;

use crate::exec;
use crate::page::{Profile, Trunk};
use crate::steps::Steps;

/// The name of the package and of its program.
const PACKAGE: &str = "cli";

/// Arguments that are passed on unchanged, including `--help`.
#[derive(Debug, Args)]
#[command(disable_help_flag = true)]
pub(crate) struct Arguments {
    /// See the `--help` of the command.
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    all: Vec<OsString>,
}

/// Builds the program if needed, and runs one of its commands in the caller's folder. Returns the
/// program's exit code, which is the verdict for `check-log` and `check-raft`.
pub(crate) fn run(command: &str, arguments: &Arguments) -> Result<ExitCode> {
    let built = cargo_build().status().context("cannot start cargo")?;
    ensure!(built.success(), "the engine does not compile");
    // File names are relative to the user's folder.
    let mut program = Command::new(program());
    let status = program.arg(command).args(&arguments.all).status();
    let status = status.context("the program cannot start")?;
    let code = status.code().and_then(|code| u8::try_from(code).ok());
    Ok(code.map_or(ExitCode::FAILURE, ExitCode::from))
}

/// Builds the page, and runs `check-raft` with its lab worker in Node.
pub(crate) fn check_raft(mut arguments: Arguments, steps: &mut Steps) -> Result<ExitCode> {
    let runner = exec::report_dir("page/quick")?;
    Trunk::prepare(Profile::Quick, steps)?.build(&runner, steps)?;
    arguments
        .all
        .splice(0..0, ["--runner".into(), runner.into()]);
    run("check-raft", &arguments)
}

/// Builds the program from the crates that the native tests have compiled.
pub(crate) fn build(steps: &mut Steps) -> Result<PathBuf> {
    steps.logged(PACKAGE, &mut cargo_build())?;
    Ok(program())
}

fn cargo_build() -> Command {
    let mut cargo = exec::cargo();
    cargo.args(["build", "--workspace", "--bin", PACKAGE]);
    cargo
}

fn program() -> PathBuf {
    let name = format!("{PACKAGE}{}", std::env::consts::EXE_SUFFIX);
    exec::target_dir().join("debug").join(name)
}

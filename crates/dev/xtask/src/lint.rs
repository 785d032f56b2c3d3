//! `cargo xtask lint`: runs rustfmt, native and WebAssembly Clippy, rustdoc, `tsc`, `gofmt`,
//! `go vet`, `actionlint` and our style checks.

use anyhow::{Result, ensure};
use clap::Args;

use crate::exec;
use crate::steps::Steps;
use crate::style_checks;
use crate::tools::{self, TYPESCRIPT};
use crate::{go, lab};

/// Go verifies this module against its checksum database.
const ACTIONLINT: &str = "github.com/rhysd/actionlint/cmd/actionlint@v1.7.12";

/// Options of `lint`.
#[derive(Debug, Args)]
pub(crate) struct Lint {
    /// Format the sources first. Without this option, no files are modified.
    #[arg(long)]
    fix: bool,
}

/// Runs all checks and reports every failure.
pub(crate) fn run(options: &Lint, steps: &mut Steps) -> Result<()> {
    let tools = tools::prepare(&[TYPESCRIPT], steps)?;
    let mut failed = Vec::new();
    let format = options.fix.then_some(("Format the Rust code", "fmt --all"));
    for (title, arguments) in format.into_iter().chain(CARGO_CHECKS) {
        let mut cargo = exec::cargo();
        cargo.args(arguments.split_whitespace());
        cargo.env("RUSTDOCFLAGS", "-D warnings");
        if steps.run_command(title, &mut cargo).is_err() {
            failed.push(title);
        }
    }
    for (title, project) in SCRIPT_CHECKS {
        let mut tsc = exec::command(tools.program_path(TYPESCRIPT.program)?);
        if steps.run_command(title, tsc.args(["--project", project])).is_err() {
            failed.push(title);
        }
    }
    failed.extend(lab::go_lint::run(options.fix, steps)?);
    let mut actionlint = exec::command("go");
    // Disable the optional linters, so that the result does not depend on what is installed.
    actionlint.args(["run", ACTIONLINT, "-shellcheck=", "-pyflakes="]);
    go::add_to_path(go::prepare(steps)?.as_deref(), &mut actionlint)?;
    if steps.run_command("Check the workflows", &mut actionlint).is_err() {
        failed.push("Check the workflows");
    }
    if steps.run("Check the repository's rules", style_checks::run).is_err() {
        failed.push("Check the repository's rules");
    }
    ensure!(failed.is_empty(), "failed: {}", failed.join(", "));
    Ok(())
}

/// The TypeScript projects, as `(title, path)`. Windows and workers have different globals.
const SCRIPT_CHECKS: [(&str, &str); 2] = [
    ("Check the page's scripts", "www/jsconfig.json"),
    ("Check the workers' scripts", "www/jsconfig.workers.json"),
];

/// The Cargo checks, as `(title, arguments)`. All native checks select the whole workspace so that
/// they share build artifacts.
const CARGO_CHECKS: [(&str, &str); 5] = [
    ("Check Rust formatting", "fmt --all --check"),
    ("Run Clippy", "clippy --workspace --all-targets --keep-going -- -D warnings"),
    // These targets are checked separately, because `--all-targets` skips targets that set
    // `test = false`.
    (
        "Run Clippy on the end-to-end tests",
        "clippy --workspace --test e2e --test shots --bench page \
         -- -D warnings",
    ),
    (
        "Run Clippy for WebAssembly",
        "clippy --target wasm32-unknown-unknown -p worker -p app -p lab-worker \
         -p tests --all-targets --keep-going -- -D warnings",
    ),
    ("Check the API documentation", "doc --workspace --no-deps --document-private-items"),
];

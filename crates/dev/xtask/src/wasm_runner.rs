//! Cargo's runner for WebAssembly tests: `cargo test --target wasm32-unknown-unknown`.

use std::ffi::OsString;
use std::process::ExitCode;

use anyhow::{Context, Result};
use clap::Args;

use crate::browsers::{Browser, InstalledBrowser};
use crate::exec;
use crate::steps::Steps;
use crate::tools::{InstalledTools, TEST_RUNNER};

/// Timeout for running one test binary, in seconds.
const SUITE_TIMEOUT_SECS: &str = "600";
/// Timeout for starting the browser's WebDriver server, in seconds.
const DRIVER_TIMEOUT_SECS: &str = "60";

/// Options of `wasm-runner`.
#[derive(Debug, Args)]
#[command(disable_help_flag = true)]
pub(crate) struct WasmRunner {
    /// The test binary and its arguments.
    #[arg(allow_hyphen_values = true, trailing_var_arg = true)]
    arguments: Vec<OsString>,
}

/// Installs the missing tools and runs a test binary in Chromium, or in Firefox if `BROWSER` is
/// `firefox`.
pub(crate) fn run(options: &WasmRunner, steps: &mut Steps) -> Result<ExitCode> {
    let browser = match std::env::var("BROWSER").as_deref() {
        Ok("firefox") => Browser::Firefox,
        _ => Browser::Chromium,
    };
    let browser = browser.prepare(steps)?;
    let tools = InstalledTools::default().with_test_runner(steps)?;
    let mut command = exec::command(tools.program_path(TEST_RUNNER)?);
    // Keep the package directory as the working directory, because the runner serves files from
    // there.
    command.current_dir(std::env::current_dir()?);
    configure(&mut command, &tools, &browser)?;
    let status =
        command.args(&options.arguments).status().context("cannot start the test runner")?;
    Ok(if status.success() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Sets the environment variables for `wasm-bindgen-test-runner` on `command`, which is either the
/// runner itself or a Cargo command that calls it.
pub(crate) fn configure(
    command: &mut std::process::Command,
    tools: &InstalledTools,
    browser: &InstalledBrowser,
) -> Result<()> {
    let capabilities = exec::report_dir("webdriver")?.join(format!("{:?}.json", browser.browser));
    std::fs::write(&capabilities, browser.capabilities()?.to_string())?;
    command
        // Cargo splits this variable at spaces, so it must not be a path.
        .env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", TEST_RUNNER)
        .env("PATH", tools.search_path()?)
        // Run tests in a worker by default. Suites that need a DOM override this.
        .env("WASM_BINDGEN_USE_DEDICATED_WORKER", "1")
        .env("WASM_BINDGEN_TEST_TIMEOUT", SUITE_TIMEOUT_SECS)
        .env("WASM_BINDGEN_TEST_DRIVER_TIMEOUT", DRIVER_TIMEOUT_SECS)
        .env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", capabilities);
    browser.configure(command);
    Ok(())
}

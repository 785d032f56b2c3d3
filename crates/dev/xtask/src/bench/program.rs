//! Builds and runs `tests/core-bench`, natively or under Node. It prints its samples as JSON.

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use serde::de::DeserializeOwned;

use crate::exec;
use crate::steps::Steps;
use crate::tools::{InstalledTools, WASM_TARGET};

const PACKAGE: &str = "core-bench";
/// A Node script that loads the benchmark's WebAssembly module and prints the result of its `run`
/// function.
const NODE_SCRIPT: &str = "const [path, name, reference, rounds] = process.argv.slice(1); \
    console.log(require(path).run(name, reference, Number(rounds)));";

/// The platform that a benchmark runs on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Platform {
    Native,
    Wasm,
}

/// All platforms, in table order.
pub(super) const PLATFORMS: [Platform; 2] = [Platform::Native, Platform::Wasm];

impl Platform {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Native => "native",
            Self::Wasm => "wasm",
        }
    }
}

/// A compiled benchmark program.
#[derive(Debug)]
pub(super) struct Program {
    platform: Platform,
    path: PathBuf,
}

impl Program {
    /// Builds the benchmark. `cargo_args` are passed to Cargo.
    pub(super) fn build(
        platform: Platform,
        cargo_args: &[&str],
        tools: &InstalledTools,
        steps: &mut Steps,
    ) -> Result<Self> {
        let step = format!(
            "build {PACKAGE}, {}{}",
            platform.name(),
            cargo_args.concat()
        );
        let path = steps.run(&step, |progress| {
            let (target, log) = (
                exec::target_dir(),
                exec::report_dir("logs")?.join("bench.log"),
            );
            let mut cargo = exec::cargo();
            match platform {
                Platform::Native => cargo.args(["build", "--bins"]),
                // Only Node needs the library to be built as a `cdylib`.
                Platform::Wasm => cargo.args([
                    "rustc",
                    "--lib",
                    "--crate-type",
                    "cdylib",
                    "--target",
                    WASM_TARGET,
                ]),
            };
            cargo
                .args(cargo_args)
                .args(["--release", "--manifest-path"]);
            cargo.arg(format!("tests/{PACKAGE}/Cargo.toml"));
            cargo.env("CARGO_TARGET_DIR", &target);
            exec::run_logged(&mut cargo, &log, progress)?;
            if platform == Platform::Native {
                return Ok(target.join("release").join(PACKAGE));
            }
            let module = PACKAGE.replace('-', "_");
            let dir = target.join("bench-programs").join(step.replace(' ', "-"));
            let mut bindgen = exec::command(tools.program_path("wasm-bindgen")?);
            bindgen.args(["--target", "nodejs", "--no-typescript", "--out-dir"]);
            bindgen.arg(&dir);
            bindgen.arg(
                target
                    .join(WASM_TARGET)
                    .join(format!("release/{module}.wasm")),
            );
            exec::run_logged(&mut bindgen, &log, progress)?;
            Ok(dir.join(format!("{module}.js")))
        })?;
        Ok(Self { platform, path })
    }

    /// Runs a benchmark case and parses the samples that it prints.
    pub(super) fn collect_samples<T: DeserializeOwned>(
        &self,
        arguments: &[&str],
    ) -> Result<Vec<T>> {
        let mut command = match self.platform {
            Platform::Native => exec::command(&self.path),
            Platform::Wasm => {
                let mut command = exec::node()?;
                command.args(["-e", NODE_SCRIPT]).arg(&self.path);
                command
            }
        };
        let stdout = exec::run(command.args(arguments))?;
        serde_json::from_slice(&stdout).context("the benchmark printed no samples")
    }
}

/// Returns the median, or an error if `values` is empty.
pub(super) fn median(mut values: Vec<f64>) -> Result<f64> {
    ensure!(!values.is_empty(), "no samples were collected");
    values.sort_by(f64::total_cmp);
    let (low, high) = ((values.len() - 1) / 2, values.len() / 2);
    Ok(f64::midpoint(values[low], values[high]))
}

//! Builds and runs `tests/core-bench`, natively or under Node. It prints its samples as JSON.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use serde::de::DeserializeOwned;

use crate::exec;
use crate::steps::Steps;
use crate::tools::{self, WASM_TARGET};

const MANIFEST: &str = "tests/core-bench/Cargo.toml";
/// A Node script that loads the benchmark's WebAssembly module and prints the result of its `run`
/// function.
const NODE_SCRIPT: &str = "const [path, name, rounds] = process.argv.slice(1); \
    console.log(require(path).run(name, Number(rounds)));";

/// A compiled benchmark program.
#[derive(Debug)]
pub(super) enum Program {
    /// The path of an executable.
    Native(PathBuf),
    /// The path of the JavaScript bindings of a WebAssembly module.
    Wasm(PathBuf),
}

impl Program {
    /// Builds the executable. `cargo_args` are passed to Cargo.
    pub(super) fn build_native(cargo_args: &[&str], steps: &mut Steps) -> Result<Self> {
        compile(exec::cargo().args(["build", "--bins"]).args(cargo_args), steps)?;
        Ok(Self::Native(exec::target_dir().join("release/core-bench")))
    }

    /// Builds the WebAssembly module and its bindings. `cargo_args` are passed to Cargo.
    pub(super) fn build_wasm(cargo_args: &[&str], steps: &mut Steps) -> Result<Self> {
        let tools = tools::prepare(&[], steps)?.with_wasm_bindgen(steps)?;
        let mut cargo = exec::cargo();
        // Only Node needs the library to be built as a `cdylib`.
        cargo.args(["rustc", "--lib", "--crate-type", "cdylib"]);
        compile(cargo.args(["--target", WASM_TARGET]).args(cargo_args), steps)?;
        let dir = exec::target_dir().join("bench-programs");
        let mut bindgen = tools.bindgen_command("release/core_bench.wasm", "nodejs", &dir)?;
        steps.run_command("Generate JavaScript for the benchmark", &mut bindgen)?;
        Ok(Self::Wasm(dir.join("core_bench.js")))
    }

    /// Runs a benchmark case and parses the samples that it prints.
    pub(super) fn collect_samples<T: DeserializeOwned>(
        &self,
        arguments: &[&str],
    ) -> Result<Vec<T>> {
        let stdout = match self {
            Self::Native(path) => exec::run(exec::command(path).args(arguments))?,
            Self::Wasm(path) => {
                let mut node = exec::node()?;
                exec::run(node.args(["-e", NODE_SCRIPT]).arg(path).args(arguments))?
            }
        };
        serde_json::from_slice(&stdout).context("the benchmark printed no samples")
    }
}

fn compile(cargo: &mut Command, steps: &mut Steps) -> Result<()> {
    cargo.args(["--release", "--manifest-path", MANIFEST]);
    cargo.env("CARGO_TARGET_DIR", exec::target_dir());
    steps.run_command("Compile the benchmark", cargo)
}

/// Returns the median, or an error if `values` is empty.
pub(super) fn median(mut values: Vec<f64>) -> Result<f64> {
    ensure!(!values.is_empty(), "no samples were collected");
    values.sort_by(f64::total_cmp);
    let low = (values.len() - 1) / 2;
    let high = values.len() / 2;
    Ok(f64::midpoint(values[low], values[high]))
}

//! Runs `gofmt` and `go vet` on the Go kit and its fixtures.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use crate::steps::Steps;
use crate::{exec, files, go};

/// One invocation of `go vet`.
struct Vet {
    title: &'static str,
    module: &'static str,
    packages: &'static [&'static str],
    is_wasm: bool,
}

/// The fixtures' other packages do not compile on their own: they need the course's files from
/// `crates/lab/fixtures/lab/mutex`, or Badger.
const VETS: [Vet; 4] = [
    Vet {
        title: "Vet the Go kit",
        module: "crates/lab/raftkit",
        packages: &["./..."],
        is_wasm: false,
    },
    // Only these packages have code that is specific to WebAssembly.
    Vet {
        title: "Vet the Go kit for WebAssembly",
        module: "crates/lab/raftkit",
        packages: &[".", "./internal/host"],
        is_wasm: true,
    },
    Vet {
        title: "Vet the 6.824 fixture",
        module: "crates/lab/fixtures/lab",
        packages: &["./kvraft", "./labrpc", "./mutex", "./shardctrler", "./shardkv"],
        is_wasm: false,
    },
    Vet {
        title: "Vet the TinyKV fixture",
        module: "crates/lab/fixtures/tinykv",
        packages: &["./log", "./proto/...", "./raft"],
        is_wasm: false,
    },
];

/// Installs Go if necessary, runs all checks, and returns the titles of those that failed. If `fix`
/// is true, the sources are formatted first.
pub(crate) fn run(fix: bool, steps: &mut Steps) -> Result<Vec<&'static str>> {
    let go_dir = go::prepare(steps)?;
    let go_dir = go_dir.as_deref();
    let mut failed = Vec::new();
    if steps.run("Check Go formatting", |_| check_format(go_dir, fix)).is_err() {
        failed.push("Check Go formatting");
    }
    for vet in &VETS {
        if steps.run_command(vet.title, &mut vet.command(go_dir)?).is_err() {
            failed.push(vet.title);
        }
    }
    Ok(failed)
}

fn check_format(go_dir: Option<&Path>, fix: bool) -> Result<()> {
    let sources = files::find_sources(&super::source_dir(), "go")?;
    let mut gofmt = exec::command(find_gofmt(go_dir)?);
    go::add_to_path(go_dir, &mut gofmt)?;
    gofmt.arg(if fix { "-w" } else { "-l" }).args(sources);
    // `gofmt -l` succeeds even if it lists files.
    let unformatted = String::from_utf8(exec::run(&mut gofmt)?)?;
    ensure!(unformatted.is_empty(), "run `cargo xtask lint --fix` to format:\n{unformatted}");
    Ok(())
}

/// Returns the `gofmt` in the `GOROOT` of the Go that the tests use. Some distributions move it to
/// a directory on `PATH` instead.
fn find_gofmt(go_dir: Option<&Path>) -> Result<PathBuf> {
    let mut go = exec::command("go");
    go::add_to_path(go_dir, &mut go)?;
    let goroot = String::from_utf8(exec::run(go.args(["env", "GOROOT"]))?)?;
    let gofmt = exec::find_in(&Path::new(goroot.trim()).join("bin"), "gofmt");
    Ok(gofmt.unwrap_or_else(|| "gofmt".into()))
}

impl Vet {
    fn command(&self, go_dir: Option<&Path>) -> Result<Command> {
        let mut command = exec::command("go");
        command.arg("vet").args(self.packages).current_dir(exec::root().join(self.module));
        if self.is_wasm {
            command.env("GOOS", "wasip1").env("GOARCH", "wasm");
        }
        go::add_to_path(go_dir, &mut command)?;
        Ok(command)
    }
}

//! Builds the Go lab in `crates/lab/fixtures/lab` as a student would.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use tokio::process::Command;

use super::{Page, by, repo_root};

/// Copies a directory recursively.
pub fn copy_dir(from: &Path, to: &Path) -> Result<()> {
    std::fs::create_dir_all(to)?;
    for entry in std::fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy_dir(&entry.path(), &target)?;
        } else {
            std::fs::copy(entry.path(), &target)?;
        }
    }
    Ok(())
}

/// Builds the reference solution in `mutex/`, and returns the path of the WebAssembly module.
/// `change` is an optional `(old, new)` replacement to apply to `raft.go` first.
pub async fn build_lab(dir: &Path, change: Option<(&str, &str)>) -> Result<PathBuf> {
    build_patched_lab(dir, "mutex/raft.go", change).await
}

/// Builds the lab package that contains `file`, and returns the path of the WebAssembly module.
/// `change` is an optional `(old, new)` replacement to apply to `file` first.
pub async fn build_patched_lab(
    dir: &Path,
    file: &str,
    change: Option<(&str, &str)>,
) -> Result<PathBuf> {
    let lab = dir.join(if change.is_some() { "bug" } else { "good" });
    copy_dir(&repo_root().join("crates/lab/fixtures/lab"), &lab)?;
    if let Some((old, new)) = change {
        let path = lab.join(file);
        let code = std::fs::read_to_string(&path)?;
        ensure!(code.contains(old), "`{old}` not found in the solution");
        std::fs::write(&path, code.replacen(old, new, 1))?;
    }
    let solution = file.split('/').next().unwrap_or_default();
    run_raftkit(&lab, &format!("./{solution}")).await
}

/// Runs `raftkit.go` on the package `solution`, as a student would, and returns the path of the
/// resulting WebAssembly module.
pub async fn run_raftkit(lab: &Path, solution: &str) -> Result<PathBuf> {
    let page = std::env::var("E2E_DIST").context("E2E_DIST is not set")?;
    let kit = Path::new(&page).join("raftkit.go");
    let mut command = Command::new("go");
    command.arg("run").arg(kit).arg(solution).current_dir(lab);
    let output = command.output().await.context("failed to run go")?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{stderr}");
    Ok(lab.join("raft.wasm"))
}

/// Chooses a file in the *Run your own Raft* dialog.
pub async fn choose_file(page: &Page, file: &Path) -> Result<()> {
    let field = page.find(&by("lab-file")).await?;
    field.send_keys(file.to_string_lossy()).await?;
    Ok(())
}

//! Builds the Go lab in `crates/lab/fixtures/lab` as a student would, and opens the lab's page.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tests::harness::{
    Fixture, Options, Page, SUB_PATH, TIMEOUT, by, copy_dir, dist_dir, repo_root,
};
use tokio::process::Command;

/// Timeout for compiling the lab and running its tests until one exposes the bug.
pub(crate) const SEARCH_TIMEOUT: Duration = Duration::from_secs(180);

/// Builds the reference solution in `mutex/`, and returns the path of the WebAssembly module.
/// `change` is an optional `(old, new)` replacement to apply to `raft.go` first.
pub(crate) async fn build_lab(dir: &Path, change: Option<(&str, &str)>) -> Result<PathBuf> {
    build_patched_lab(dir, "mutex/raft.go", change).await
}

/// Builds the lab package that contains `file`, and returns the path of the WebAssembly module.
/// `change` is an optional `(old, new)` replacement to apply to `file` first.
pub(crate) async fn build_patched_lab(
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
pub(crate) async fn run_raftkit(lab: &Path, solution: &str) -> Result<PathBuf> {
    let kit = lab_dir().join("raftkit.go");
    let mut command = Command::new("go");
    command.arg("run").arg(kit).arg(solution).current_dir(lab);
    let output = command.output().await.context("failed to run go")?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{stderr}");
    Ok(lab.join("raft.wasm"))
}

/// Chooses a file with the page's file button.
pub(crate) async fn choose_file(page: &Page, file: &Path) -> Result<()> {
    let field = page.find(&by("lab-file")).await?;
    field.send_keys(file.to_string_lossy()).await?;
    Ok(())
}

/// Stops the search for failing schedules, which would otherwise take a CPU core from other tests
/// for minutes.
pub(crate) async fn stop_search(page: &Page) -> Result<()> {
    page.find_within(&by("lab-stop"), TIMEOUT * 4).await?;
    page.click(&by("lab-stop")).await?;
    // Results that arrive until the search has stopped can still move the page's buttons.
    page.find(&by("lab-go-on")).await.map(drop)
}

/// The directory of the built lab.
pub(crate) fn lab_dir() -> PathBuf {
    dist_dir().join("lab")
}

pub(crate) fn check_raft_command() -> Result<Command> {
    let program = std::env::var("E2E_CHECK_RAFT").context("E2E_CHECK_RAFT is not set")?;
    let mut command = Command::new(program);
    command.arg("--runner").arg(lab_dir());
    Ok(command)
}

/// Opens the lab of a site under a subpath. `suffix` is the query and the fragment.
pub(crate) async fn open_lab(fixture: &Fixture, suffix: &str) -> Result<Page> {
    open_lab_with(fixture, &Options::default(), suffix).await
}

pub(crate) async fn open_lab_with(
    fixture: &Fixture,
    options: &Options,
    suffix: &str,
) -> Result<Page> {
    let url = fixture.server.url(&format!("{SUB_PATH}lab/{suffix}"));
    let page = Page::new(fixture.browser(options).await?, &url);
    page.session.driver.goto(url.as_str()).await?;
    page.find(&by("lab-page")).await?;
    Ok(page)
}

/// Chooses the option with this text in the list with this test ID.
pub(crate) async fn select_option(page: &Page, list: &str, text: &str) -> Result<()> {
    let script = "
        const list = document.querySelector(`[data-testid=${a[0]}]`);
        list.value = [...list.options].find((option) => option.text === a[1]).value;
        list.dispatchEvent(new Event('change', { bubbles: true }));
        return null;";
    page.eval_async::<Value>(script, &[json!(list), json!(text)]).await.map(drop)
}

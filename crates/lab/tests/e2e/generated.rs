//! Tests generated fault schedules and their shrinking on the Go fixtures.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use tests::harness::{by, copy_dir, repo_root, run_parallel, until, wait_for_text};

use crate::support::{
    build_lab, check_raft_command, choose_file, open_lab, run_raftkit, select_option,
};

const SHRINK_TIMEOUT: Duration = Duration::from_secs(180);
/// A server that never reads its persisted state. Only a restart exposes this.
const STATE_NOT_RESTORED: (&str, &str) = ("rf.readPersist(persister.ReadRaftState())", "");
/// A store that answers a request with the result of the entry that replaced it. Only a request to
/// a stale leader exposes this.
const ANSWERS_BY_INDEX: (&str, &str) = (" && request.Command == string(entry.Data)", "");

#[derive(Debug, Deserialize)]
struct Report {
    verdict: String,
    bugs: Vec<ReportedBug>,
}

#[derive(Debug, Deserialize)]
struct ReportedBug {
    line: Option<String>,
    /// `None` unless a generated run found the bug.
    steps: Option<Vec<String>>,
}

async fn run_generated(program: &Path, part: &str, runs: u32) -> Result<Report> {
    check_raft(program, &["--test", part, &format!("--generated={runs}")]).await
}

async fn check_raft(program: &Path, options: &[&str]) -> Result<Report> {
    let mut command = check_raft_command()?;
    command.arg(program);
    command.args(["--json", "--jobs", "1"]);
    let output = command.kill_on_drop(true).args(options).output().await?;
    let report = serde_json::from_slice(&output.stdout);
    report.with_context(|| String::from_utf8_lossy(&output.stderr).into_owned())
}

async fn build_tinykv(dir: &Path, (old, new): (&str, &str)) -> Result<PathBuf> {
    copy_dir(&repo_root().join("crates/lab/fixtures/tinykv"), dir)?;
    let path = dir.join("kv/raftstore/peer.go");
    let code = std::fs::read_to_string(&path)?;
    ensure!(code.contains(old), "`{old}` not found in the solution");
    std::fs::write(&path, code.replacen(old, new, 1))?;
    Ok(run_raftkit(dir, "./kv").await?.with_file_name("store.wasm"))
}

#[tokio::test]
async fn page_shows_shrunk_failure_as_steps() -> Result<()> {
    run_parallel(|fixture| async move {
        let dir = tempfile::tempdir()?;
        let program = build_lab(dir.path(), Some(STATE_NOT_RESTORED)).await?;
        let page = open_lab(&fixture, "").await?;
        choose_file(&page, &program).await?;
        page.find_within(&by("lab-select"), SHRINK_TIMEOUT).await?;
        select_option(&page, "lab-select", "TestGeneratedFaults3C").await?;
        page.find_within(&by("lab-show"), SHRINK_TIMEOUT).await?;
        let steps = until("the run has been shrunk", SHRINK_TIMEOUT, || async {
            page.click(&by("lab-show")).await?;
            let story = page.find_within(&by("lab-story"), SHRINK_TIMEOUT).await?;
            let text = story.text().await?;
            if text.contains("shrunk from") {
                return Ok(Some(text));
            }
            page.click(&by("lab-back")).await.map(|()| None)
        })
        .await?;
        let is_minimal = steps.starts_with("2 steps on 3 servers");
        ensure!(is_minimal && steps.contains("crashes"), "{steps}");
        // A headless browser denies access to the clipboard.
        let capture = "navigator.clipboard.writeText = async (text) => { window.copied = text; }";
        page.eval_async::<serde_json::Value>(capture, &[]).await?;
        page.click(&by("lab-story-copy")).await?;
        wait_for_text(&page, "lab-story-copy", "Copied").await?;
        let copied: String = page.eval("return window.copied", &[]).await?;
        ensure!(copied.contains("crashes"), "{copied}");
        Ok(())
    })
    .await
}

mod chromium {
    use super::*;

    #[tokio::test]
    async fn time_limit_ends_search_without_reporting_a_hang() -> Result<()> {
        run_parallel(|_| async {
            let dir = tempfile::tempdir()?;
            let program = build_lab(dir.path(), None).await?;
            let options = ["--generated=1000000", "--time-limit=1"];
            let report =
                tokio::time::timeout(SHRINK_TIMEOUT, check_raft(&program, &options)).await??;
            ensure!(report.bugs.is_empty(), "{report:?}");
            Ok(())
        })
        .await
    }

    #[tokio::test]
    async fn skip_unstarted_omits_tests_of_empty_functions() -> Result<()> {
        run_parallel(|_| async {
            let dir = tempfile::tempdir()?;
            let empty = ") Snapshot(index int, snapshot []byte) {}\nfunc (rf *Raft) unused(";
            let program = build_lab(dir.path(), Some((") Snapshot(", empty))).await?;
            let options = ["--test=SnapshotBasic", "--schedules=1", "--skip-unstarted"];
            ensure!(check_raft(&program, &options).await?.bugs.is_empty());
            ensure!(!check_raft(&program, &options[..2]).await?.bugs.is_empty());
            Ok(())
        })
        .await
    }

    mod nightly {
        use super::*;

        #[tokio::test]
        #[ignore = "slow: repeats another test with more cases"]
        async fn correct_fixtures_pass_generated_faults() -> Result<()> {
            run_parallel(|_| async {
                let dir = tempfile::tempdir()?;
                let raft = build_lab(dir.path(), None).await?;
                let store = build_tinykv(&dir.path().join("tinykv"), ("", "")).await?;
                for (program, runs) in [(raft, 8), (store, 4)] {
                    let report = run_generated(&program, "", runs).await?;
                    ensure!(report.verdict == "passed", "{report:?}");
                }
                Ok(())
            })
            .await
        }

        #[tokio::test]
        #[ignore = "slow: repeats another test with more cases"]
        async fn no_shrink_keeps_all_steps() -> Result<()> {
            run_parallel(|_| async {
                let dir = tempfile::tempdir()?;
                let program = build_lab(dir.path(), Some(STATE_NOT_RESTORED)).await?;
                let report =
                    check_raft(&program, &["--test=3C", "--generated=8", "--no-shrink"]).await?;
                let ReportedBug { steps, .. } = report.bugs.first().context("no bug was found")?;
                ensure!(steps.as_ref().is_some_and(|steps| steps.len() > 5), "{steps:#?}");
                Ok(())
            })
            .await
        }

        #[tokio::test]
        #[ignore = "slow: shrinks TinyKV runs"]
        async fn tinykv_wrong_response_is_found_and_shrunk() -> Result<()> {
            run_parallel(|_| async {
                let dir = tempfile::tempdir()?;
                let program = build_tinykv(dir.path(), ANSWERS_BY_INDEX).await?;
                let report = run_generated(&program, "2B", 4).await?;
                let ReportedBug { line, steps } =
                    report.bugs.first().context("no bug was found")?;
                ensure!(line.as_ref().is_none_or(|line| line.starts_with("peer.go:")), "{line:?}");
                ensure!(steps.as_ref().is_some_and(|steps| steps.len() <= 12), "{steps:#?}");
                Ok(())
            })
            .await
        }
    }
}

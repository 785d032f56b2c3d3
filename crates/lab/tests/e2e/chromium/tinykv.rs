//! Tests running a student's TinyKV with complete stores.

use std::{path::Path, process::Output};

use anyhow::{Context, Result, ensure};
use tests::harness::{copy_dir, repo_root, run_parallel, wait_for_text};
use tokio::process::Command;

use crate::support::{check_raft_command, choose_file, lab_dir, open_lab, run_raftkit};

/// Number of schedules to run. The two course tests and the two generated tests each run once, and
/// one course test may run again without delays. The test that `raftkit` adds starts once all four
/// have passed.
const SCHEDULE_COUNT: &str = "6";

#[tokio::test]
async fn correct_tinykv_passes_check_raft() -> Result<()> {
    run_parallel(|_| async {
        let dir = tempfile::tempdir()?;
        let module = repo_root().join("crates/lab/fixtures/tinykv");
        let output = build_and_run(&module, &dir.path().join("store.wasm"), "").await?;
        ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn failed_unit_test_shows_the_call_that_broke_a_rule() -> Result<()> {
    run_parallel(|fixture| async move {
        let dir = tempfile::tempdir()?;
        copy_dir(&repo_root().join("crates/lab/fixtures/tinykv"), dir.path())?;
        let file = dir.path().join("raft/raft.go");
        let source = std::fs::read_to_string(&file)?;
        std::fs::write(&file, source.replace("Reject: !granted", "Reject: true"))?;
        let page = open_lab(&fixture, "").await?;
        choose_file(&page, &run_raftkit(dir.path(), "./raft").await?).await?;
        wait_for_text(&page, "lab-bug", "rejects an eligible candidate").await?;
        wait_for_text(&page, "lab-bug", "handleRequestVote").await?;
        wait_for_text(&page, "lab-bug", "Call: ").await
    })
    .await
}

#[tokio::test]
async fn split_in_memory_is_reported_as_not_saved() -> Result<()> {
    run_parallel(|_| check_split("batch := &engine_util.WriteBatch{}", "saves neither")).await
}

/// Inserts `mistake` where the fixture handles each region of a split, and checks that `check-raft`
/// reports one bug with the `expected` text.
async fn check_split(mistake: &str, expected: &str) -> Result<()> {
    let temp = tempfile::tempdir()?;
    let dir = temp.path();
    copy_dir(&repo_root().join("crates/lab/fixtures/tinykv"), dir)?;
    std::fs::copy(dir.join("testdata/split_test.go"), dir.join("kv/test_raftstore/split_test.go"))?;
    let file = dir.join("kv/raftstore/region.go");
    let source = std::fs::read_to_string(&file)?;
    let call = "if err := s.adopt(region, batch)";
    std::fs::write(&file, source.replace(call, &format!("{mistake}; {call}")))?;
    let output = build_and_run(dir, &dir.join("store.wasm"), "OneSplit").await?;
    let stdout = String::from_utf8_lossy(&output.stdout);
    for expected in [expected, "creates its peer of region 4", "(region.go:", "Bugs found: 1."] {
        ensure!(stdout.contains(expected), "no `{expected}` in {stdout}");
    }
    Ok(())
}

/// Builds the stores of the TinyKV in `module` into `program`, and runs `check-raft` on the tests
/// whose name contains `filter`.
async fn build_and_run(module: &Path, program: &Path, filter: &str) -> Result<Output> {
    let mut build = Command::new("go");
    build.arg("run").arg(lab_dir().join("raftkit.go"));
    build.arg("-o").arg(program).arg("kv");
    build.current_dir(module);
    let output = build.output().await.context("failed to run go")?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{stderr}");
    let mut check = check_raft_command()?;
    check.arg(program).args(["--test", filter]);
    check.args(["--schedules", SCHEDULE_COUNT, "--jobs", "1"]);
    check.output().await.context("failed to run check-raft")
}

mod nightly {
    use super::*;

    #[tokio::test]
    #[ignore = "slow: builds three more TinyKVs"]
    async fn partly_saved_and_divergent_splits_are_reported() -> Result<()> {
        run_parallel(|_| async {
            let discard = "batch = &engine_util.WriteBatch{}";
            for (id, expected) in [(1, "still includes its keys"), (4, "does not save the state")] {
                let mistake = format!("batch := batch; if region.Id == {id} {{ {discard} }}");
                check_split(&mistake, expected).await?;
            }
            let swap = "if p := region.Peers; region.Id == 4 && s.id == 2 \
                { p[0].Id, p[1].Id = p[1].Id, p[0].Id }";
            check_split(swap, "split off region 4 with different peers").await
        })
        .await
    }

    #[tokio::test]
    #[ignore = "slow: builds a second TinyKV"]
    async fn ignored_applied_index_is_one_bug() -> Result<()> {
        run_parallel(|_| async {
            let dir = tempfile::tempdir()?;
            copy_dir(&repo_root().join("crates/lab/fixtures/tinykv"), dir.path())?;
            let file = dir.path().join("raft/rawnode.go");
            let source = std::fs::read_to_string(&file)?;
            std::fs::write(&file, source.replace("= applied, applied", "= applied, 0"))?;
            let output = build_and_run(dir.path(), &dir.path().join("store.wasm"), "").await?;
            let stdout = String::from_utf8_lossy(&output.stdout);
            for expected in ["restarts with applied index", "`Config.Applied`", "Bugs found: 1."] {
                ensure!(stdout.contains(expected), "no `{expected}` in {stdout}");
            }
            Ok(())
        })
        .await
    }
}

//! Tests running a student's TinyKV with complete stores.

use std::{path::Path, process::Output};

use anyhow::{Context, Result, ensure};
use tests::harness::{
    Fixture, Page, by, choose_file, copy_dir, repo_root, run_parallel, run_raftkit,
};
use tokio::process::Command;

use crate::{
    lab::{stop_search, wait_for_text},
    screens::audit_page,
};

/// Number of schedules to run. The two course tests and the two generated tests each run once, and
/// one course test may run again without delays. The test that `raftkit` adds starts once all four
/// have passed.
const SCHEDULE_COUNT: &str = "6";

/// Covers both `check-raft` and manual commands in one test, so that the program is built only
/// once.
#[tokio::test]
async fn tinykv_passes_check_raft_and_accepts_commands() -> Result<()> {
    run_parallel(|fixture| async move {
        let dir = tempfile::tempdir()?;
        let program = dir.path().join("store.wasm");
        build_and_check_tinykv(&program).await?;
        check_manual_commands(&fixture, &program).await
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
        let page = fixture.page("&lab=1").await?;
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

/// Builds the TinyKV fixture and checks that `check-raft` finds no failure. Unlike the 6.824 labs,
/// a TinyKV store reads and writes files.
async fn build_and_check_tinykv(program: &Path) -> Result<()> {
    let output =
        build_and_run(&repo_root().join("crates/lab/fixtures/tinykv"), program, "").await?;
    let stdout = String::from_utf8_lossy(&output.stdout);
    ensure!(output.status.code() == Some(0), "{stdout}");
    Ok(())
}

/// Builds the stores of the TinyKV in `module` into `program`, and runs `check-raft` on the tests
/// whose name contains `filter`.
async fn build_and_run(module: &Path, program: &Path, filter: &str) -> Result<Output> {
    let page = std::env::var("E2E_DIST").context("E2E_DIST is not set")?;
    let tools = std::env::var("E2E_TOOLS").context("E2E_TOOLS is not set")?;
    let mut build = Command::new("go");
    build.arg("run").arg(Path::new(&page).join("raftkit.go"));
    build.arg("-o").arg(program).arg("kv");
    build.current_dir(module);
    let output = build.output().await.context("failed to run go")?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{stderr}");
    let mut check = Command::new(tools);
    check.arg("check-raft").arg(program).args(["--test", filter]);
    check.args(["--schedules", SCHEDULE_COUNT, "--runner", &page, "--jobs", "1"]);
    check.output().await.context("failed to run check-raft")
}

/// Checks that a put reaches a store's disk, and that a get returns the value after that store has
/// crashed.
async fn check_manual_commands(fixture: &Fixture, program: &Path) -> Result<()> {
    let page = fixture.page("&lab=1").await?;
    choose_file(&page, program).await?;
    stop_search(&page).await?;
    page.click(&by("lab-servers")).await?;
    page.fill(&by("lab-key"), "colour").await?;
    page.fill(&by("lab-value"), "green").await?;
    page.click(&by("lab-put")).await?;
    let store = by("store").with("store", "2");
    page.click(&store).await?;
    page.find(&by("lab-disk").with("store", "2")).await?;
    wait_for_text(&page, "lab-rows", "data colour").await?;
    page.find(&by("lab-state-field").with("field", "applied_index")).await?;
    page.click(&by("do-crash")).await?;
    page.find(&store.with("status", "crashed")).await?;
    page.click(&by("lab-get")).await?;
    wait_for_text(&page, "lab-answer", "green").await?;
    change_peers_and_split(&page).await?;
    audit_page(&page, fixture.kind, "live stores").await
}

/// Removes store 4 from the region, adds it back, and splits the region between two keys.
async fn change_peers_and_split(page: &Page) -> Result<()> {
    page.fill(&by("lab-key"), "shape").await?;
    page.click(&by("lab-put")).await?;
    let store = || by("store").with("store", "4");
    page.click(&store()).await?;
    wait_for_text(page, "lab-rows", "data shape").await?;
    page.click(&by("do-remove-peer")).await?;
    page.find(&store().with("role", "none")).await?;
    page.click(&by("do-add-peer")).await?;
    page.find(&store().with("role", "follower")).await?;
    page.click(&by("do-split")).await?;
    page.click(&by("split-half")).await?;
    wait_for_text(page, "region-bar", "shape").await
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

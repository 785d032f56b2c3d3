//! Tests that a schedule produces the same run of a student's program in every browser and in Node.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use lab::{FromRunner, Schedule, ToRunner};
use serde::Deserialize;
use serde_json::{Value, json};
use tests::harness::{Hosting, Options, Page, run_parallel, until};
use types::codec;

use crate::support::{build_lab, check_raft_command};

/// Timeout for running all schedules. Fifty of them take a minute on a busy machine.
const ALL_SCHEDULES_TIMEOUT: Duration = Duration::from_secs(240);

/// The URL path of the program on the page's host.
const PROGRAM_PATH: &str = "/own.wasm";

/// Script that runs the requests `a[1]` against the program `a[0]` in a worker, and collects the
/// responses in `window.responses`.
const RUN_SCHEDULES: &str = "
    const module = await WebAssembly.compile(await (await fetch(a[0])).arrayBuffer());
    const worker = startWorker('runner');
    const requests = a[1].map((request) => new Uint8Array(request).buffer);
    window.responses = [];
    worker.onmessage = ({ data }) => {
        if (typeof data === 'string') throw new Error(data);
        const bytes = [...new Uint8Array(data)];
        // The first byte is the message type. 1 is a progress heartbeat.
        if (bytes[0] === 1) return;
        // Keep only run results, not the initial description of the program.
        if (bytes[0] === 2) window.responses.push(bytes);
        if (requests.length > 0) worker.postMessage(requests.shift());
    };
    worker.postMessage(module);
    return null;";

/// A run as reported by `check-raft --json`.
#[derive(Deserialize)]
struct RunSummary {
    test: u16,
    schedule: u32,
    hash: String,
}

#[derive(Deserialize)]
struct Report {
    runs: Vec<RunSummary>,
}

/// Runs `count` schedules in Node.
async fn run_in_node(program: &Path, count: usize) -> Result<Vec<RunSummary>> {
    let mut command = check_raft_command()?;
    command.arg(program).args(["--json"]);
    command.args(["--schedules", &count.to_string(), "--jobs", "1"]);
    let output = command.output().await.context("failed to run check-raft")?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    // Accept exit code 3 (some tests did not run), because `count` may be too small to cover them
    // all.
    ensure!(
        matches!(output.status.code(), Some(0 | 2)),
        "check-raft rejected the correct solution: {stderr}"
    );
    Ok(serde_json::from_slice::<Report>(&output.stdout)?.runs)
}

#[tokio::test]
async fn student_runs_match_between_browser_and_node() -> Result<()> {
    compare_browser_with_node(3).await
}

async fn compare_browser_with_node(count: usize) -> Result<()> {
    run_parallel(|fixture| async move {
        let dir = tempfile::tempdir()?;
        let program = build_lab(dir.path(), None).await?;
        let runs = run_in_node(&program, count).await?;
        ensure!(runs.len() == count);
        let hosting = Hosting {
            pages: [(PROGRAM_PATH.to_owned(), std::fs::read(&program)?)].into(),
            ..Hosting::default()
        };
        let server = fixture.serve(hosting).await?;
        let session = fixture.browser(&Options::default()).await?;
        let page = Page::new(session, &server.url("/lab/"));
        page.session.driver.goto(page.url.as_str()).await?;
        let encode_request = |run: &RunSummary| {
            codec::encode(&ToRunner {
                schedule: Schedule { test: run.test, number: run.schedule },
                ..ToRunner::default()
            })
        };
        let requests: Vec<Vec<u8>> = runs.iter().map(encode_request).collect();
        page.eval_async::<Value>(RUN_SCHEDULES, &[json!(PROGRAM_PATH), json!(requests)]).await?;
        let results = until("all runs have finished", ALL_SCHEDULES_TIMEOUT, || async {
            let read_results = "return window.responses.length === a[0] ? window.responses : null;";
            page.eval_async::<Option<Vec<Vec<u8>>>>(read_results, &[json!(count)]).await
        })
        .await?;
        for (run, bytes) in runs.iter().zip(results) {
            let FromRunner::Done(result) = codec::decode(&bytes)? else {
                anyhow::bail!("no result for schedule {}", run.schedule);
            };
            let hash = format!("{:016x}", result.hash);
            let RunSummary { test, schedule, .. } = run;
            ensure!(
                hash == run.hash,
                "test {test}, schedule {schedule}: browser hash {hash}, Node hash {}",
                run.hash
            );
        }
        Ok(())
    })
    .await
}

mod nightly {
    use super::*;

    #[tokio::test]
    #[ignore = "slow: more schedules"]
    async fn fifty_student_runs_match_between_browser_and_node() -> Result<()> {
        compare_browser_with_node(50).await
    }
}

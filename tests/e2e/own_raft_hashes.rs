//! Tests that a schedule produces the same run of a student's program in every browser and in Node.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use lab::{FromRunner, Schedule, ToRunner};
use serde::Deserialize;
use serde_json::{Value, json};
use tests::harness::{Hosting, Options, Page, run_parallel, until};
use tokio::process::Command;
use types::codec;

use crate::own_raft::build;

/// Fifty schedules take a minute on a busy machine.
const LONG_TIMEOUT: Duration = Duration::from_secs(240);

/// The URL path of the program on the page's host.
const PROGRAM: &str = "/own.wasm";

/// Runs the requests `a[1]` against the program `a[0]` in a worker, and collects the responses in
/// `window.answers`.
const RUN: &str = "
    const module = await WebAssembly.compile(await (await fetch(a[0])).arrayBuffer());
    const worker = new Worker('./worker.js', { type: 'module', name: 'runner' });
    const orders = a[1].map((order) => new Uint8Array(order).buffer);
    window.answers = [];
    worker.onmessage = ({ data }) => {
        if (typeof data === 'string') throw new Error(data);
        const bytes = [...new Uint8Array(data)];
        // The first byte says which message it is: 1 is a sign of life.
        if (bytes[0] === 1) return;
        // The first answer is about the program, and long.
        if (bytes[0] === 2) window.answers.push(bytes);
        if (orders.length > 0) worker.postMessage(orders.shift());
    };
    worker.postMessage(null);
    worker.postMessage(module);
    return null;";

/// A run as reported by `check-raft --json`.
#[derive(Deserialize)]
struct Ran {
    test: u16,
    schedule: u32,
    hash: String,
}

#[derive(Deserialize)]
struct Answer {
    runs: Vec<Ran>,
}

/// Runs `count` schedules in Node.
async fn in_node(program: &Path, count: usize) -> Result<Vec<Ran>> {
    let tools = std::env::var("E2E_TOOLS").context("E2E_TOOLS names no program")?;
    let page = std::env::var("E2E_DIST").context("E2E_DIST names no page")?;
    let mut command = Command::new(tools);
    command
        .arg("check-raft")
        .arg(program)
        .args(["--json", "--runner", &page]);
    command.args(["--schedules", &count.to_string(), "--jobs", "1"]);
    let output = command.output().await.context("the tools do not start")?;
    let errors = String::from_utf8_lossy(&output.stderr);
    // A few schedules do not cover every test, which gives exit code 3.
    ensure!(
        matches!(output.status.code(), Some(0 | 3)),
        "no correct solution: {errors}"
    );
    Ok(serde_json::from_slice::<Answer>(&output.stdout)?.runs)
}

#[tokio::test]
async fn runs_match_between_browser_and_node() -> Result<()> {
    compare(3).await
}

#[tokio::test]
#[ignore = "further seeds"]
async fn fifty_runs_match_between_browser_and_node() -> Result<()> {
    compare(50).await
}

async fn compare(count: usize) -> Result<()> {
    run_parallel(|bench| async move {
        let folder = tempfile::tempdir()?;
        let program = build(folder.path(), None).await?;
        let runs = in_node(&program, count).await?;
        ensure!(runs.len() == count);
        let hosting = Hosting {
            pages: [(PROGRAM.to_owned(), std::fs::read(&program)?)].into(),
            ..Hosting::default()
        };
        let server = bench.host(hosting).await?;
        let session = bench.browser(&Options::default()).await?;
        let page = Page::new(session, &server.url("/offline.js"));
        page.session.driver.goto(page.url.as_str()).await?;
        let order = |run: &Ran| {
            codec::encode(&ToRunner {
                schedule: Schedule {
                    test: run.test,
                    number: run.schedule,
                },
                include_lines: false,
            })
        };
        let orders: Vec<Vec<u8>> = runs.iter().map(order).collect();
        page.task::<Value>(RUN, &[json!(PROGRAM), json!(orders)])
            .await?;
        let results = until("all runs have ended", LONG_TIMEOUT, || async {
            let all = "return window.answers.length === a[0] ? window.answers : null;";
            page.task::<Option<Vec<Vec<u8>>>>(all, &[json!(count)])
                .await
        })
        .await?;
        for (run, bytes) in runs.iter().zip(results) {
            let FromRunner::Done(result) = codec::decode(&bytes)? else {
                anyhow::bail!("no result of schedule {}", run.schedule);
            };
            let hash = format!("{:016x}", result.hash);
            let Ran { test, schedule, .. } = run;
            ensure!(
                hash == run.hash,
                "test {test}, schedule {schedule}: {hash}, {}",
                run.hash
            );
        }
        Ok(())
    })
    .await
}

//! Transfers a multi-chunk snapshot in the page, and measures the transfer time of a large one.

use anyhow::{Result, ensure};
use serde::Deserialize;
use serde_json::json;
use tests::harness::{Database, Fixture, Page, by, run_exclusive, run_parallel};
use types::action::Action;
use types::id::StoreId;
use types::scheduler::OperatorRequest;

use crate::figures::{Measured, write, writing_time};
use crate::rows::{MANY, led, store_without_peer};

/// The size of a value in bytes.
const BYTES: u64 = 16 << 10;
/// Minimal latency. Otherwise the per-chunk link latency would dominate the time.
const FAST_LINKS: &str = "&latency_ms_min=1&latency_ms_max=1";
/// Number of concurrent writes. Frames contain the latest operations with their values.
const AT_ONCE: u64 = 32;
/// Number of operations in a frame. This many small writes push the large ones out.
const SHOWN: u64 = 64;

/// Puts the keys from `a[0]` up to but not including `a[1]`, with `a[2]` bytes each. Waits until no
/// operation is open.
const FILL: &str = "
    const key = (n) => Array.from(new TextEncoder().encode('key ' + String(n).padStart(5, '0')));
    const value = new Array(a[2]).fill(118);
    for (let n = a[0]; n < a[1]; n += 1) {
        const command = { Put: { key: key(n), value } };
        await window.playground.act(JSON.stringify({ Submit: { command, via: null } }));
    }
    const deadline = performance.now() + 50000;
    for (;;) {
        const frame = JSON.parse(window.playground.frame());
        if (frame.operations.every((operation) => operation.state.Done)) return null;
        if (performance.now() > deadline) throw new Error('a put is not answered');
        await new Promise((resolve) => setTimeout(resolve, 20));
    }";

/// Executes the action `a[0]` and waits until the database `a[1]` has `a[2]` data rows. Returns the
/// elapsed milliseconds and the peak number of snapshot rows.
const FETCH: &str = "
    const began = performance.now();
    await window.playground.act(a[0]);
    const open = () => new Promise((resolve, reject) => {
        const request = indexedDB.open(a[1]);
        request.onupgradeneeded = () => request.transaction.abort();
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
    });
    const database = await open();
    const count = (table) => new Promise((resolve, reject) => {
        const request = database.transaction(table, 'readonly').objectStore(table).count();
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
    });
    let chunks = 0;
    try {
        for (;;) {
            chunks = Math.max(chunks, await count('snapshots'));
            if (await count('data') === a[2]) return { ms: performance.now() - began, chunks };
            if (performance.now() > began + 55000) throw new Error('it does not arrive');
            await new Promise((resolve) => setTimeout(resolve, 10));
        }
    } finally {
        database.close();
    }";

#[derive(Debug, Deserialize)]
struct Fetched {
    ms: f64,
    chunks: u64,
}

async fn fill(page: &Page, values: u64) -> Result<()> {
    for from in (0..values).step_by(AT_ONCE as usize) {
        let with = [json!(from), json!(from + AT_ONCE), json!(BYTES)];
        let _: serde_json::Value = page.task(FILL, &with).await?;
    }
    let with = [json!(values), json!(values + SHOWN), json!(1)];
    let _: serde_json::Value = page.task(FILL, &with).await?;
    Ok(())
}

/// Adds a peer of the shown region to store `to`, and waits until it has all `values` values.
async fn fetch(page: &Page, database: &Database, to: StoreId, values: u64) -> Result<Fetched> {
    let region = page.frame().await?.region.id;
    let request = OperatorRequest::AddPeer { region, store: to };
    let action = serde_json::to_string(&Action::Operator { request })?;
    let with = [json!(action), json!(database.name()), json!(values + SHOWN)];
    page.task(FETCH, &with).await
}

/// Fills a region with `values` values, then adds a peer.
async fn transfer(bench: &Fixture, values: u64, more: &str) -> Result<Fetched> {
    let page = bench
        .live_page(&format!("{MANY}{FAST_LINKS}{more}"))
        .await?;
    led(&page).await?;
    fill(&page, values).await?;
    let to = store_without_peer(&page).await?;
    let database = Database::of(&bench.cluster("c"), to);
    let fetched = fetch(&page, &database, to, values).await?;
    ensure!(fetched.chunks > 1, "it came without chunks: {fetched:?}");
    page.data_is(&by("check-invariants"), "state", "hold")
        .await?;
    Ok(fetched)
}

#[tokio::test]
async fn new_peer_receives_multi_chunk_snapshot() -> Result<()> {
    run_parallel(|bench| async move {
        let more = "&snapshot_chunk_bytes=4096";
        transfer(&bench, 32, more).await.map(drop)
    })
    .await
}

#[tokio::test]
#[ignore = "a measurement"]
async fn measure_sixteen_megabyte_snapshot_transfer() -> Result<()> {
    if writing_time().is_none() {
        // Only `cargo xtask figures` measures times.
        return Ok(());
    }
    run_exclusive(|bench| async move {
        let values = (16 << 20) / BYTES;
        let fetched = transfer(&bench, values, "").await?;
        let megabytes = (values * BYTES) as f64 / 1e6;
        let figures = [
            Measured::ms("a new peer gets 16 MB by snapshot", fetched.ms),
            Measured {
                name: "throughput of a snapshot of 16 MB",
                value: megabytes / (fetched.ms / 1e3),
                unit: "MB/s",
            },
        ];
        write(&bench, "-snapshot", &figures)
    })
    .await
}

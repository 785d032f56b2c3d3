//! Measures how long it takes to transfer a large snapshot.

use anyhow::{Context, Result, ensure};
use frames::action::Action;
use serde::Deserialize;
use serde_json::json;
use tests::harness::{Database, Fixture, Page, by, run_exclusive};
use types::{id::StoreId, scheduler::OperatorRequest};

use crate::{Measurement, save_measurements};

/// Size in bytes of each value that is written to fill the region.
const VALUE_BYTES: u64 = 16 << 10;
/// Cluster settings as query parameters. The network latency is minimal, because it applies to each
/// snapshot chunk and would otherwise dominate the measurement.
const CLUSTER_PARAMS: &str = "&scheduler=on&replicas=3&latency_ms_min=1&latency_ms_max=1";
/// Number of concurrent writes. It is kept low because each frame includes the values of the latest
/// operations.
const CONCURRENT_WRITES: u64 = 32;
/// Number of recent operations that a frame includes. This many small writes evict the large values
/// from the frame.
const OPERATIONS_PER_FRAME: u64 = 64;

/// Script that writes the keys numbered `a[0]..a[1]` with values of `a[2]` bytes, and waits until
/// all writes have completed.
const FILL_SCRIPT: &str = "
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
        if (performance.now() > deadline) throw new Error('a put timed out');
        await new Promise((resolve) => setTimeout(resolve, 20));
    }";

/// Script that executes the action `a[0]` and waits until the database `a[1]` has `a[2]` data rows.
/// Returns the elapsed milliseconds and the peak number of snapshot rows.
const TRANSFER_SCRIPT: &str = "
    const started = performance.now();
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
            if (await count('data') === a[2]) return { ms: performance.now() - started, chunks };
            if (performance.now() > started + 55000) throw new Error('snapshot timed out');
            await new Promise((resolve) => setTimeout(resolve, 10));
        }
    } finally {
        database.close();
    }";

#[derive(Debug, Deserialize)]
struct TransferStats {
    ms: f64,
    chunks: u64,
}

async fn fill_region(page: &Page, values: u64) -> Result<()> {
    for from in (0..values).step_by(CONCURRENT_WRITES as usize) {
        let args = [json!(from), json!(from + CONCURRENT_WRITES), json!(VALUE_BYTES)];
        let _: serde_json::Value = page.eval_async(FILL_SCRIPT, &args).await?;
    }
    let args = [json!(values), json!(values + OPERATIONS_PER_FRAME), json!(1)];
    let _: serde_json::Value = page.eval_async(FILL_SCRIPT, &args).await?;
    Ok(())
}

/// Adds a peer of the displayed region on store `to`, and waits until that store's database
/// contains all of the region's data.
async fn add_peer_and_wait(
    page: &Page,
    database: &Database,
    to: StoreId,
    values: u64,
) -> Result<TransferStats> {
    let region = page.frame().await?.region.id;
    let request = OperatorRequest::AddPeer { region, store: to };
    let action = serde_json::to_string(&Action::Operator { request })?;
    let args = [json!(action), json!(database.name()), json!(values + OPERATIONS_PER_FRAME)];
    page.eval_async(TRANSFER_SCRIPT, &args).await
}

/// Writes `values` values to a region, then adds a peer and measures its snapshot transfer.
async fn measure_snapshot_transfer(fixture: &Fixture, values: u64) -> Result<TransferStats> {
    let page = fixture.live_page(CLUSTER_PARAMS).await?;
    fill_region(&page, values).await?;
    let stores = page.frame().await?.stores;
    let spare = stores.iter().find(|store| store.peer.is_none());
    let to = spare.context("every store has a peer")?.id;
    let database = Database::new(&fixture.cluster_name("c"), to);
    let stats = add_peer_and_wait(&page, &database, to, values).await?;
    ensure!(stats.chunks > 1, "expected more than one chunk: {stats:?}");
    page.wait_for_data(&by("check-invariants"), "state", "hold").await?;
    Ok(stats)
}

#[tokio::test]
async fn measure_sixteen_megabyte_snapshot_transfer() -> Result<()> {
    run_exclusive(|fixture| async move {
        let values = (16 << 20) / VALUE_BYTES;
        let stats = measure_snapshot_transfer(&fixture, values).await?;
        let megabytes = (values * VALUE_BYTES) as f64 / 1e6;
        let figures = [
            Measurement::ms("16 MB snapshot, transfer time", stats.ms),
            Measurement::new("16 MB snapshot, throughput", megabytes / (stats.ms / 1e3), "MB/s"),
        ];
        save_measurements(&fixture, "-snapshot", &figures)
    })
    .await
}

//! Tests that workers are independent: neither a hung store nor a busy page blocks the others.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use frames::{OperationState, ProcessStatus};
use protocol::{Hook, ReplayError, ReplayJob};
use serde_json::json;
use tests::harness::{
    Database, Hosting, Page, TIMEOUT, asset_dir, by, dist_dir, log_line, run_exclusive,
    run_parallel, storage_name, until,
};
use types::{id::StoreId, raft::Role, time::US_PER_MS};

/// Duration of a busy loop that outlasts the test unless its worker is terminated, in milliseconds.
const HANG_MS: u32 = 120_000;
/// Duration of a busy loop that ends during the test, in milliseconds.
const SHORT_BUSY_LOOP_MS: u32 = 1_500;

/// Script that waits until a store's lock changes holder, and returns whether the marker row exists
/// at that point. `a[0]` is the lock name, `a[1]` the ID of its current holder, and `a[2]` the
/// database name.
const READ_MARKER_AFTER_HANDOVER: &str = r"
    const deadline = performance.now() + 20000;
    for (;;) {
        const held = (await navigator.locks.query()).held;
        const holder = held.find((lock) => lock.name === a[0])?.clientId;
        if (holder !== undefined && holder !== a[1]) break;
        if (performance.now() > deadline) throw new Error('timed out waiting for the lock');
    }
    const database = await new Promise((resolve, reject) => {
        const request = indexedDB.open(a[2]);
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
    });
    const row = await new Promise((resolve, reject) => {
        const request = database.transaction('meta', 'readonly').objectStore('meta').get('hook');
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
    });
    database.close();
    return row !== undefined;
";

/// Waits until the worker of a crashed store has exited. Call this before blocking the main thread:
/// in Firefox, a worker that is terminating a nested worker hangs while the main thread is blocked.
async fn wait_for_worker_exit(page: &Page, cluster: &str, store: StoreId) -> Result<()> {
    let lock = format!("{}/{}", storage_name(cluster), store.get());
    let is_held = "return (await navigator.locks.query()).held.some((lock) => lock.name === a[0])";
    until(format!("{lock} is released"), TIMEOUT, || async {
        let is_held: bool = page.eval_async(is_held, &[json!(lock)]).await?;
        Ok((!is_held).then_some(()))
    })
    .await?;
    // The lock is released shortly before the worker exits, so wait for a few more round trips.
    for _ in 0..10 {
        page.state_hashes().await?;
    }
    Ok(())
}

#[tokio::test]
async fn hung_leader_does_not_block_cluster_or_page() -> Result<()> {
    run_exclusive(|fixture| async move {
        let page = fixture.live_page("").await?;
        let old = page.wait_for_leader().await?;
        let store = old.id;
        page.inject_fault(Hook::BusyLoop { store, ms: HANG_MS, then_write: false }).await?;
        // The page handles input and renders during the hang. The list of events shows the reason
        // for the election.
        page.click(&by("tab-events")).await?;
        let reason = by("late").with("store", &store.get().to_string());
        page.find(&reason).await?;
        page.wait_for_frame("another store is the leader", |frame| {
            let mut leaders = frame.stores.iter().filter(|store| store.role == Role::Leader);
            leaders.any(|leader| leader.term > old.term).then_some(())
        })
        .await?;
        page.put("meanwhile", "2").await?;
        page.wait_for_state(store, &ProcessStatus::Late).await?;
        page.crash(store).await?;
        page.start_store(store).await?;
        page.wait_for_convergence().await?;

        // A store whose busy loop ends catches up without a restart.
        page.inject_fault(Hook::BusyLoop { store, ms: SHORT_BUSY_LOOP_MS, then_write: false })
            .await?;
        page.put("later", "3").await?;
        page.wait_for_convergence().await?;
        ensure!(page.get("meanwhile").await?.as_deref() == Some("2"));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn killed_worker_cannot_write_after_new_worker_gets_lock() -> Result<()> {
    run_exclusive(|fixture| async move {
        let page = fixture.live_page("").await?;
        // Let the store finish its transactions, which would block reads of its database.
        page.wait_for_convergence().await?;
        let store = page.wait_for_leader().await?.id;
        let cluster = fixture.cluster_name("c");
        let database = Database::new(&cluster, store);
        let lock = format!("{}/{}", storage_name(&cluster), store.get());
        let holder: String = page
            .eval_async(
                "const held = (await navigator.locks.query()).held;
                 return held.find((lock) => lock.name === a[0]).clientId;",
                &[json!(lock)],
            )
            .await?;
        page.inject_fault(Hook::BusyLoop { store, ms: SHORT_BUSY_LOOP_MS, then_write: true })
            .await?;
        let started = Instant::now();
        // If the test stalls, the loop may be over already, but then its marker row exists.
        until("the busy loop has started", TIMEOUT, || async {
            let mut stores = page.frame().await?.stores.into_iter();
            let is_late =
                stores.any(|shown| shown.id == store && shown.status == ProcessStatus::Late);
            Ok((is_late || database.has_marker_row(&page).await?).then_some(()))
        })
        .await?;
        page.crash(store).await?;
        page.start_store(store).await?;
        let marker_before: bool = page
            .eval_async(
                READ_MARKER_AFTER_HANDOVER,
                &[json!(lock), json!(holder), json!(database.name())],
            )
            .await?;
        log_line(&format!(
            "the new worker started {:.1} s after the busy loop; the old worker's write {}",
            started.elapsed().as_secs_f32(),
            if marker_before { "was visible" } else { "was not visible" }
        ));
        page.wait_for_state(store, &ProcessStatus::Up).await?;
        // Sleep until the busy loop would have ended. If the old worker is still running, it will
        // have written the marker row by then.
        let deadline = Duration::from_millis(u64::from(SHORT_BUSY_LOOP_MS) + 1_000);
        tokio::time::sleep(deadline.saturating_sub(started.elapsed())).await;
        let marker_after = database.has_marker_row(&page).await?;
        ensure!(
            marker_before == marker_after,
            "the killed worker wrote after its successor's first read"
        );
        page.wait_for_convergence().await?;
        Ok(())
    })
    .await
}

#[tokio::test]
async fn cluster_progresses_while_main_thread_is_blocked() -> Result<()> {
    run_exclusive(|fixture| async move {
        // Use short election timeouts, so that even three elections finish while the page is
        // blocked.
        let page = fixture.live_page("&election_ticks=5&heartbeat_ticks=1").await?;
        let old = page.wait_for_leader().await?;
        page.put("before", "1").await?;
        page.pause().await?;
        page.crash(old.id).await?;
        page.wait_for_state(old.id, &ProcessStatus::Crashed).await?;
        wait_for_worker_exit(&page, &fixture.cluster_name("c"), old.id).await?;
        let put = json!({ "Put": { "key": b"meanwhile".to_vec(), "value": b"2".to_vec() } });
        let submit = json!({ "Submit": { "command": put, "via": null } });
        let before: u64 = page
            .eval_async(
                "const { playground } = window;
                 await playground.run('\"Play\"');
                 await playground.act(a[0]);
                 const before = JSON.parse(playground.frame()).now;
                 const end = performance.now() + 2000;
                 while (performance.now() < end);
                 return before;",
                &[json!(submit.to_string())],
            )
            .await?;
        let after = page.state_hashes().await?.now.get();
        let elapsed_ms = after.saturating_sub(before) / US_PER_MS;
        log_line(&format!(
            "{elapsed_ms} ms of virtual time passed while the page was blocked for 2 s"
        ));
        ensure!(elapsed_ms >= 1_500, "only {elapsed_ms} ms of virtual time passed");
        let frame = page.wait_for_frame("the put is done", |frame| {
            let put = frame.operations.last()?;
            matches!(put.state, OperationState::Done { .. }).then(|| frame.clone())
        });
        let frame = frame.await?;
        let Some(OperationState::Done { at, .. }) = frame.operations.last().map(|put| &put.state)
        else {
            anyhow::bail!("the put is missing from the frame");
        };
        let at = at.get();
        ensure!(at > before, "the put was done before the block");
        ensure!(at <= after, "the put was done {} us after the block", at - after);
        let new = page.wait_for_leader().await?;
        ensure!(new.id != old.id && new.term > old.term, "{} leads", new.id);
        Ok(())
    })
    .await
}

/// Script that starts a worker for each role in `a[0]` and sends it an undecodable request. Returns
/// the error that each worker reports.
const SEND_UNDECODABLE_REQUESTS: &str = "
    return await Promise.all(a[0].map((name) => new Promise((resolve) => {
        const worker = startWorker(name);
        worker.onmessage = ({ data }) => typeof data === 'string' && resolve(data);
        setTimeout(() => resolve('no error'), a[1]);
        worker.postMessage(new Uint8Array(16).fill(255).buffer);
    })));";

#[tokio::test]
async fn workers_report_undecodable_requests() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        let roles = ["store", "replay", "finder", "lesson"];
        let arguments = [json!(roles), json!(TIMEOUT.as_millis() / 2)];
        let errors: Vec<String> = page.eval_async(SEND_UNDECODABLE_REQUESTS, &arguments).await?;
        let is_reported = |error: &String| error.contains("invalid request");
        ensure!(errors.iter().all(is_reported), "{roles:?}: {errors:?}");
        Ok(())
    })
    .await
}

#[tokio::test]
async fn replay_job_fails_when_its_worker_cannot_load() -> Result<()> {
    run_parallel(|fixture| async move {
        // A file of another size would count as a failed download, and be retried.
        let path = format!("{}/replay-worker_bg.wasm", asset_dir(&dist_dir())?);
        let mut program = std::fs::read(dist_dir().join(&path))?;
        program[0] = b'?';
        fixture.server.reconfigure(Hosting {
            pages: [(format!("/{path}"), program)].into(),
            ..Hosting::default()
        });
        let page = fixture.page("").await?;
        let result = page.run_replay_job(ReplayJob::Share { is_live: true }).await?;
        ensure!(matches!(result, Err(ReplayError::Ended { .. })), "{result:?}");
        Ok(())
    })
    .await
}

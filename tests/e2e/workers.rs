//! Tests that workers are independent: neither a hung store nor a busy page blocks the others.

use anyhow::{Result, ensure};
use frames::{OperationState, ProcessStatus};
use protocol::{Hook, ReplayError, ReplayJob};
use serde_json::json;
use tests::harness::{
    Hosting, Page, TIMEOUT, asset_dir, by, dist_dir, log_line, run_exclusive, run_parallel,
    storage_name, until,
};
use types::{id::StoreId, raft::Role, time::US_PER_MS};

/// Duration of a busy loop that outlasts the test unless its worker is terminated, in milliseconds.
const HANG_MS: u32 = 120_000;
/// Duration of a busy loop that ends during the test, in milliseconds.
const SHORT_BUSY_LOOP_MS: u32 = 1_500;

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
        page.inject_fault(Hook::BusyLoop { store, ms: HANG_MS }).await?;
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
        page.inject_fault(Hook::BusyLoop { store, ms: SHORT_BUSY_LOOP_MS }).await?;
        page.put("later", "3").await?;
        page.wait_for_convergence().await?;
        ensure!(page.get("meanwhile").await?.as_deref() == Some("2"));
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

//! Tests of the checks that run in the conductor and in the replay worker.

use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use frames::{Frame, ProcessStatus, action::Action, workload::Workload};
use protocol::{Hook, ReplayError, ReplayJob, ReplayMoment, ReplayResult, Run};
use serde_json::json;
use tests::harness::{Page, by, run_exclusive, run_parallel, until};
use thirtyfour::By;
use types::{id::StoreId, store::Command, verdict::HistoryVerdict};

use crate::reload::wait_until_actions_saved;

/// An injected bug must be reported within this time.
const DETECTION_TIMEOUT: Duration = Duration::from_secs(60);

/// Injects the `commit_quorum_too_small` bug, and waits until it is active on the store.
async fn inject_commit_quorum_bug(page: &Page, store: StoreId) -> Result<()> {
    let name = Some("commit_quorum_too_small".to_owned());
    page.act(Action::Rule { store, name }).await?;
    page.wait_for_frame("the store has the bug", |frame| {
        let found = frame.stores.iter().find(|other| other.id == store)?;
        found.rules_in_force.is_some().then_some(())
    })
    .await
}

#[tokio::test]
async fn violation_pauses_conductor_until_user_resumes() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&stores=4").await?;
        let leader = page.wait_for_leader().await?.id;
        // Once the bug is active, any write can cause the violation and pause the cluster.
        page.put("before", "1").await?;
        page.wait_for_convergence().await?;
        inject_commit_quorum_bug(&page, leader).await?;
        let mut others: Vec<StoreId> = (1..=4).map(StoreId::new).collect();
        others.retain(|store| *store != leader);
        page.partition(&[vec![leader, others[0]], others[1..].to_vec()]).await?;
        page.submit(Command::put("half", "2"), Some(leader)).await?;
        let card = by("verdict").with("kind", "invariant");
        page.find_within(&card, DETECTION_TIMEOUT).await?;
        let frame = page.pause().await?;
        let broken = frame.checks.broken.context("no violation in the frame")?;
        ensure!(
            broken.moment.event <= frame.event && broken.moment.at == frame.now,
            "time advanced from {:?} to {} at {}",
            broken.moment,
            frame.event,
            frame.now
        );
        // Selecting a store leaves the violation. The caption must lead back to it.
        page.click(&by("store").with("store", &leader.get().to_string())).await?;
        page.find(&by("inspector")).await?;
        page.click(&by("banner-why")).await?;
        page.click(&by("verdict-go-on")).await?;
        page.wait_for_frame("the simulation resumes", |later| {
            (later.event > frame.event && later.checks.broken == Some(broken)).then_some(())
        })
        .await?;
        ensure!(page.is_visible(&card).await?, "the verdict disappeared");
        Ok(())
    })
    .await
}

#[tokio::test]
async fn reloads_and_crashes_report_no_violation() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        for round in 0..2 {
            if round > 0 {
                wait_until_actions_saved(&page).await?;
                page.open().await?;
            }
            let leader = page.wait_for_leader().await?;
            page.put("key", &round.to_string()).await?;
            page.crash(leader.id).await?;
            page.wait_for_state(leader.id, &ProcessStatus::Crashed).await?;
            page.wait_for_leader().await?;
            page.start_store(leader.id).await?;
            page.wait_for_convergence().await?;
            ensure!(page.get("key").await? == Some(round.to_string()));
            let checks = page.frame().await?.checks;
            ensure!(checks.broken.is_none(), "{:?}", checks.broken);
            ensure!(checks.checked > 50, "only {} checked", checks.checked);
        }
        Ok(())
    })
    .await
}

/// Waits until the linearizability checker has caught up and has checked at least `operations`.
async fn wait_for_history_check(page: &Page, operations: u64) -> Result<Frame> {
    page.wait_for_frame("the history is checked", |frame| {
        let history = &frame.checks.history;
        (history.checked >= operations && history.behind == 0).then(|| frame.clone())
    })
    .await
}

#[tokio::test]
async fn client_history_is_checked_across_worker_restarts() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.wait_for_leader().await?;
        page.put("key", "1").await?;
        ensure!(page.get("key").await?.as_deref() == Some("1"));
        let frame = wait_for_history_check(&page, 2).await?;
        ensure!(frame.checks.history.verdict == HistoryVerdict::Linearizable);
        page.wait_for_data(&by("check-history"), "state", "yes").await?;
        page.stop_replay_worker().await?;
        page.put("key", "2").await?;
        ensure!(page.get("key").await?.as_deref() == Some("2"));
        let frame = wait_for_history_check(&page, 4).await?;
        ensure!(frame.checks.history.verdict == HistoryVerdict::Linearizable);
        // After a reload, the key holds a value that no operation in the new history wrote. The
        // checker must accept it.
        page.open().await?;
        page.wait_for_leader().await?;
        ensure!(page.get("key").await?.as_deref() == Some("2"));
        let frame = wait_for_history_check(&page, 1).await?;
        ensure!(frame.checks.history.verdict == HistoryVerdict::Linearizable);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn restarted_replay_worker_resumes_checking_long_history() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        let workload =
            Workload { per_second: 200, clients: 16, keys: 1_000, ..Workload::default() };
        page.act(Action::Workload(Some(workload))).await?;
        page.control_playback(Run::Speed(5_000)).await?;
        // By now the checker state has been saved, and the conductor has dropped the first events.
        let is_long = |frame: &Frame| (frame.checks.history.checked >= 1_100).then_some(());
        page.wait_for_frame("1,100 operations are checked", is_long).await?;
        page.stop_replay_worker().await?;
        page.act(Action::Workload(None)).await?;
        page.put("the last", "write").await?;
        let done = page.frame().await?.load.done;
        let frame = wait_for_history_check(&page, done + 1).await?;
        ensure!(frame.checks.history.verdict == HistoryVerdict::Linearizable);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn replay_worker_reproduces_live_hashes() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        let leader = page.wait_for_leader().await?;
        page.put("key", "1").await?;
        inject_commit_quorum_bug(&page, leader.id).await?;
        page.crash(leader.id).await?;
        page.wait_for_state(leader.id, &ProcessStatus::Crashed).await?;
        page.wait_for_leader().await?;
        let (store, name) = (leader.id, None);
        page.act(Action::Rule { store, name }).await?;
        page.start_store(leader.id).await?;
        page.pause_when_converged().await?;
        let early = page.wait_for_all_hashes().await?;
        page.play().await?;
        page.put("key", "2").await?;
        page.pause_when_converged().await?;
        let late = page.wait_for_all_hashes().await?;
        page.play().await?;
        for hashes in [&late, &early] {
            let moment = ReplayMoment { event: hashes.event, now: Some(hashes.now) };
            let replayed = page.run_replay_job(ReplayJob::Replay(moment)).await??;
            let ReplayResult::Replayed(frame, found) = replayed else { bail!("{replayed:?}") };
            ensure!(found == *hashes, "{found:?}, live {hashes:?}");
            ensure!(frame.event == hashes.event && frame.run_hash == hashes.run);
        }
        let unknown =
            ReplayMoment { event: types::event::EventId { segment: 9, seq: 9 }, now: None };
        let result = page.run_replay_job(ReplayJob::Replay(unknown)).await?;
        let event = unknown.event;
        ensure!(result == Err(ReplayError::NoSuchEvent { event }), "{result:?}");
        Ok(())
    })
    .await
}

/// Terminates the replay worker while `job` is waiting for it, and returns the job's result.
async fn terminate_worker_during_job(
    page: &Page,
    job: ReplayJob,
) -> Result<Result<ReplayResult, ReplayError>> {
    page.inject_fault(Hook::BusyReplay { ms: 20_000 }).await?;
    let job = page.start_replay(job).await?;
    // The conductor dispatches queued jobs before it answers a hash query.
    let event = page.state_hashes().await?.event;
    page.wait_for_frame("the cluster advances during a replay", |frame| {
        (frame.event.seq > event.seq + 20).then_some(())
    })
    .await?;
    page.stop_replay_worker().await?;
    page.wait_for_replay_result(&job).await
}

/// Makes the replay worker panic while `job` is waiting for it, and returns the job's result.
async fn panic_worker_during_job(
    page: &Page,
    job: ReplayJob,
) -> Result<Result<ReplayResult, ReplayError>> {
    // Send all three messages from one script, so that the job arrives before the panic.
    let script = "window.playground.hook(a[0]);
        window.playground.hook(a[1]);
        return await window.playground.replay(a[2]);";
    let messages = [
        serde_json::to_string(&Hook::BusyReplay { ms: 1_000 })?,
        serde_json::to_string(&Hook::PanicReplay)?,
        serde_json::to_string(&job)?,
    ];
    let args = messages.map(|text| json!(text));
    let result: String = page.eval_async(script, &args).await?;
    Ok(serde_json::from_str(&result)?)
}

#[tokio::test]
async fn killing_replay_worker_does_not_affect_cluster() -> Result<()> {
    run_exclusive(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.wait_for_leader().await?;
        page.put("key", "1").await?;
        let event = page.frame().await?.event;
        let job = || ReplayJob::Replay(ReplayMoment { event, now: None });
        // Load the recording first. A job that is still waiting for it survives the worker.
        page.run_replay_job(job()).await??;
        for panics in [false, true] {
            let result = if panics {
                panic_worker_during_job(&page, job()).await?
            } else {
                terminate_worker_during_job(&page, job()).await?
            };
            ensure!(matches!(result, Err(ReplayError::Ended { .. })), "{result:?}");
            page.put("key", "2").await?;
            page.pause_when_converged().await?;
            let hashes = page.wait_for_all_hashes().await?;
            let moment = ReplayMoment { event: hashes.event, now: Some(hashes.now) };
            let replayed = page.run_replay_job(ReplayJob::Replay(moment)).await??;
            let ReplayResult::Replayed(_, found) = replayed else { bail!("{replayed:?}") };
            ensure!(found == hashes, "{found:?}, live {hashes:?}");
            let checks = page.frame().await?.checks;
            ensure!(checks.broken.is_none());
            page.play().await?;
        }
        let what = "no notification is shown";
        until(what, Duration::from_secs(5), || async {
            let notices = page.session.driver.find_all(By::Css("[data-testid=notice]")).await?;
            Ok(notices.is_empty().then_some(()))
        })
        .await
    })
    .await
}

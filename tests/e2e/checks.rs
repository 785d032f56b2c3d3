//! Tests of the checks that run in the conductor and in the replay worker.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use protocol::{Hook, ReplayError, ReplayJob, ReplayMoment, Run};
use tests::harness::{Page, by, run_exclusive, run_parallel, until};
use thirtyfour::By;
use types::action::Action;
use types::frame::Frame;
use types::id::StoreId;
use types::store::Command;
use types::verdict::HistoryVerdict;
use types::workload::Workload;

/// An injected bug must be reported within this time.
const DETECTION_TIMEOUT: Duration = Duration::from_secs(60);

/// Injects the `half_commits` bug, and waits until it is active on the store.
async fn inject_half_commits_bug(page: &Page, store: StoreId) -> Result<()> {
    let name = Some("half_commits".to_owned());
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
        inject_half_commits_bug(&page, leader).await?;
        let mut others: Vec<StoreId> = (1..=4).map(StoreId::new).collect();
        others.retain(|store| *store != leader);
        page.partition(&[vec![leader, others[0]], others[1..].to_vec()])
            .await?;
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
        // Selecting a store closes the violation panel. The banner must lead back to it.
        page.click(&by("store").with("store", &leader.get().to_string()))
            .await?;
        page.find(&by("inspector")).await?;
        page.click(&by("banner-stopped").inside("banner-why"))
            .await?;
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
            let leader = page.wait_for_leader().await?;
            page.put("key", &round.to_string()).await?;
            page.crash(leader.id).await?;
            page.wait_for_leader().await?;
            page.start_store(leader.id).await?;
            page.wait_for_convergence().await?;
            ensure!(page.get("key").await? == Some(round.to_string()));
            let checks = page.frame().await?.checks;
            ensure!(checks.broken.is_none(), "{:?}", checks.broken);
            ensure!(checks.checked > 50, "only {} checked", checks.checked);
            page.open().await?;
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
        page.wait_for_data(&by("check-history"), "state", "yes")
            .await?;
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
        let workload = Workload {
            per_second: 200,
            clients: 16,
            keys: 1_000,
            ..Workload::default()
        };
        page.act(Action::Workload(Some(workload))).await?;
        page.control_playback(Run::Speed(5_000)).await?;
        // By now the checker state has been saved, and the conductor has dropped the first events.
        let is_long = |frame: &Frame| (frame.checks.history.checked >= 1_100).then_some(());
        page.wait_for_frame("1,100 operations are checked", is_long)
            .await?;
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
        inject_half_commits_bug(&page, leader.id).await?;
        page.crash(leader.id).await?;
        page.wait_for_leader().await?;
        let (store, name) = (leader.id, None);
        page.act(Action::Rule { store, name }).await?;
        page.start_store(leader.id).await?;
        page.wait_for_convergence().await?;
        page.pause().await?;
        let early = page.state_hashes().await?;
        page.play().await?;
        page.put("key", "2").await?;
        page.pause().await?;
        let late = page.state_hashes().await?;
        page.play().await?;
        for hashes in [&late, &early] {
            let moment = ReplayMoment {
                event: hashes.event,
                now: Some(hashes.now),
            };
            let replayed = page.run_replay_job(ReplayJob::Replay(moment)).await??;
            let found = replayed.hashes.as_ref();
            ensure!(found == Some(hashes), "{replayed:?}, live {hashes:?}");
            let frame = replayed.frame.context("the replay returned no frame")?;
            ensure!(frame.event == hashes.event && frame.run_hash == hashes.run);
        }
        let unknown = ReplayMoment {
            event: types::event::EventId { segment: 9, seq: 9 },
            now: None,
        };
        let result = page.run_replay_job(ReplayJob::Replay(unknown)).await?;
        let event = unknown.event;
        ensure!(
            result == Err(ReplayError::NoSuchEvent { event }),
            "{result:?}"
        );
        Ok(())
    })
    .await
}

#[tokio::test]
async fn killing_replay_worker_does_not_affect_cluster() -> Result<()> {
    run_exclusive(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.wait_for_leader().await?;
        page.put("key", "1").await?;
        for panics in [false, true] {
            let ms = if panics { 1_000 } else { 20_000 };
            page.inject_fault(Hook::BusyReplay { ms }).await?;
            if panics {
                page.inject_fault(Hook::PanicReplay).await?;
            }
            let event = page.frame().await?.event;
            let moment = ReplayMoment { event, now: None };
            let job = page.start_replay(ReplayJob::Replay(moment)).await?;
            if !panics {
                page.wait_for_frame("the cluster advances during a replay", |frame| {
                    (frame.event.seq > event.seq + 20).then_some(())
                })
                .await?;
                page.stop_replay_worker().await?;
            }
            let result = page.wait_for_replay_result(&job).await?;
            ensure!(
                matches!(result, Err(ReplayError::Ended { .. })),
                "{result:?}"
            );
            page.put("key", "2").await?;
            page.pause().await?;
            let hashes = page.state_hashes().await?;
            let moment = ReplayMoment {
                event: hashes.event,
                now: Some(hashes.now),
            };
            let replayed = page.run_replay_job(ReplayJob::Replay(moment)).await??;
            let found = replayed.hashes.as_ref();
            ensure!(found == Some(&hashes), "{replayed:?}, live {hashes:?}");
            let checks = page.frame().await?.checks;
            ensure!(checks.broken.is_none());
            page.play().await?;
        }
        let what = "no notification is shown";
        until(what, Duration::from_secs(5), || async {
            let notices = page.session.driver.find_all(By::Css(".toast")).await?;
            Ok(notices.is_empty().then_some(()))
        })
        .await
    })
    .await
}

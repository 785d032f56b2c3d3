//! Tests of the live checks, injected bugs, and the replay worker.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use protocol::{Hook, ReplayError, ReplayJob, ReplayMoment, Run};
use serde::Deserialize;
use tests::harness::{Fixture, Page, by, log_line, run_exclusive, run_parallel, until};
use thirtyfour::{By, components::SelectElement};
use types::action::Action;
use types::frame::{Frame, StoreFrame};
use types::id::StoreId;
use types::store::{AdminCommand, AdminRequest, Command};
use types::verdict::{HistoryVerdict, Invariant};
use types::workload::Workload;

/// An injected bug must be reported within this time.
const DETECTION_TIMEOUT: Duration = Duration::from_secs(60);

/// A named value in the panel that reports a violation.
#[derive(Debug, Deserialize)]
struct VerdictField {
    field: String,
    value: String,
}

async fn verdict_field(page: &Page, name: &str) -> Result<String> {
    let fields: Vec<VerdictField> = page.data(&by("verdict").descendants("field")).await?;
    let found = fields.into_iter().find(|field| field.field == name);
    Ok(found
        .with_context(|| format!("the verdict has no field {name}"))?
        .value)
}

/// Injects a bug into a store through its menu, like a user. An empty `rule` removes the bug.
async fn inject_bug(page: &Page, store: StoreId, rule: &str) -> Result<()> {
    let store_card = by("store").with("store", &store.get().to_string());
    page.open_menu(&store_card, &store.to_string()).await?;
    let list = page.find(&by("menu-rules")).await?;
    page.expand(&by("menu-rules")).await?;
    SelectElement::new(&list)
        .await?
        .select_by_value(rule)
        .await?;
    let what = format!("{store} uses the rule {rule:?}");
    page.wait_for_frame(&what, |frame| {
        let found = frame.stores.iter().find(|other| other.id == store)?;
        (found.rules_in_force.as_deref().unwrap_or_default() == rule).then_some(())
    })
    .await
}

/// Partitions the leader and one follower from the other two stores, then writes through the
/// leader.
async fn write_without_quorum(page: &Page, leader: &StoreFrame) -> Result<()> {
    page.put("before", "1").await?;
    let others: Vec<StoreId> = (1..=4)
        .map(StoreId::new)
        .filter(|store| *store != leader.id)
        .collect();
    page.partition(&[vec![leader.id, others[0]], others[1..].to_vec()])
        .await?;
    let put = Command::put("half", "2");
    page.submit(put, Some(leader.id)).await.map(drop)
}

async fn open_four_stores(fixture: &Fixture) -> Result<(Page, StoreFrame)> {
    let page = fixture.page("&stores=4").await?;
    let leader = page.leader().await?;
    Ok((page, leader))
}

#[tokio::test]
async fn violation_reports_invariant_store_and_event() -> Result<()> {
    run_parallel(|fixture| async move {
        let (page, leader) = open_four_stores(&fixture).await?;
        inject_bug(&page, leader.id, "half_commits").await?;
        let store_card = by("store").with("store", &leader.id.get().to_string());
        page.find(
            &store_card
                .clone()
                .inside("bug-mark")
                .with("rule", "half_commits"),
        )
        .await?;
        write_without_quorum(&page, &leader).await?;
        let started = std::time::Instant::now();
        let card = by("verdict").with("kind", "invariant");
        page.find_within(&card, DETECTION_TIMEOUT).await?;
        log_line(&format!(
            "detected after {:.1} s",
            started.elapsed().as_secs_f32()
        ));
        ensure!(verdict_field(&page, "invariant").await? == "R6");
        ensure!(verdict_field(&page, "store").await? == leader.id.to_string());
        let frame = page.pause().await?;
        let broken = frame.checks.broken.context("no violation in the frame")?;
        ensure!(broken.invariant == Invariant::CommittedOnQuorum);
        ensure!(broken.store == leader.id);
        ensure!(verdict_field(&page, "event").await? == broken.moment.event.to_string());
        ensure!(
            broken.moment.event <= frame.event && broken.moment.at == frame.now,
            "time advanced from {:?} to {} at {}",
            broken.moment,
            frame.event,
            frame.now
        );
        page.wait_for_data(&by("check-invariants"), "state", "broken")
            .await?;
        // The stores do not respond while the cluster is paused by the violation. Check that the
        // explanation is still reachable after selecting one.
        page.click(&store_card).await?;
        page.find(&by("inspector")).await?;
        page.click(&by("banner-stopped").inside("banner-why"))
            .await?;
        page.click(&by("verdict-go-on")).await?;
        page.wait_for_frame("the simulation resumes", |later| {
            (later.event > frame.event && later.checks.broken == Some(broken)).then_some(())
        })
        .await?;
        ensure!(page.is_visible(&card).await?, "the verdict disappeared");
        page.click(&by("verdict-close")).await?;
        page.find(&by("inspector")).await?;
        page.click(&by("check-invariants")).await?;
        page.find(&card).await?;
        Ok(())
    })
    .await
}

#[tokio::test]
async fn replica_ignoring_snapshot_is_reported_as_stalled() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        let leader = page.leader().await?.id;
        let store = StoreId::new(if leader == StoreId::new(4) { 5 } else { 4 });
        inject_bug(&page, store, "snapshot_ignored").await?;
        page.act(Action::Crash { store }).await?;
        page.put("one", "1").await?;
        page.put("two", "2").await?;
        let region = page.frame().await?.region.id;
        let command = AdminCommand::CompactLog { keep: 0 };
        let request = AdminRequest { region, command };
        let compact = Action::Admin {
            store: leader,
            request,
        };
        page.act(compact).await?;
        page.wait_for_frame("the leader lacks entries that the store needs", |frame| {
            let find_store = |id| frame.stores.iter().find(|store| store.id == id);
            (find_store(leader)?.truncated.index > find_store(store)?.last.index).then_some(())
        })
        .await?;
        page.act(Action::Start { store }).await?;
        let chip = by("check-progress");
        page.find_within(&chip, DETECTION_TIMEOUT).await?;
        page.wait_for_data(&chip, "state", "snapshot").await?;
        let title = page.find(&chip).await?.attr("title").await?;
        let title = title.context("the chip has no tooltip")?;
        ensure!(
            title.contains(&format!("{region} on {store} has waited")),
            "{title}"
        );
        Ok(())
    })
    .await
}

#[tokio::test]
async fn same_faults_without_bug_report_no_violation() -> Result<()> {
    run_parallel(|fixture| async move {
        let (page, leader) = open_four_stores(&fixture).await?;
        inject_bug(&page, leader.id, "half_commits").await?;
        inject_bug(&page, leader.id, "").await?;
        write_without_quorum(&page, &leader).await?;
        page.run(Run::Speed(5_000)).await?;
        let deadline = page.frame().await?.now.plus(5_000_000);
        let later = page
            .wait_for_frame("five seconds pass", |frame| {
                (frame.now >= deadline).then(|| frame.clone())
            })
            .await?;
        ensure!(later.checks.broken.is_none(), "{:?}", later.checks.broken);
        ensure!(
            later.checks.checked > 100,
            "only {} checked",
            later.checks.checked
        );
        page.wait_for_data(&by("check-invariants"), "state", "hold")
            .await?;
        ensure!(!page.is_visible(&by("verdict")).await?);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn reloads_and_crashes_report_no_violation() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        for round in 0..2 {
            let leader = page.leader().await?;
            page.put("key", &round.to_string()).await?;
            page.crash(leader.id).await?;
            page.leader().await?;
            page.start(leader.id).await?;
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
        page.leader().await?;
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
        page.leader().await?;
        ensure!(page.get("key").await?.as_deref() == Some("2"));
        let frame = wait_for_history_check(&page, 1).await?;
        ensure!(frame.checks.history.verdict == HistoryVerdict::Linearizable);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn new_replay_worker_resumes_long_history() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.leader().await?;
        let workload = Workload {
            per_second: 200,
            clients: 16,
            keys: 1_000,
            ..Workload::default()
        };
        page.act(Action::Workload(Some(workload))).await?;
        page.run(Run::Speed(5_000)).await?;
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
        let leader = page.leader().await?;
        page.put("key", "1").await?;
        inject_bug(&page, leader.id, "half_commits").await?;
        page.crash(leader.id).await?;
        page.leader().await?;
        let (store, name) = (leader.id, None);
        page.act(Action::Rule { store, name }).await?;
        page.start(leader.id).await?;
        page.wait_for_convergence().await?;
        page.pause().await?;
        let early = page.hashes().await?;
        page.play().await?;
        page.put("key", "2").await?;
        page.pause().await?;
        let late = page.hashes().await?;
        page.play().await?;
        for hashes in [&late, &early] {
            let moment = ReplayMoment {
                event: hashes.event,
                now: Some(hashes.now),
            };
            let replayed = page.replay(ReplayJob::Replay(moment)).await??;
            let found = replayed.hashes.as_ref();
            ensure!(found == Some(hashes), "{replayed:?}, live {hashes:?}");
            let frame = replayed.frame.context("the replay returned no frame")?;
            ensure!(frame.event == hashes.event && frame.run_hash == hashes.run);
        }
        let unknown = ReplayMoment {
            event: types::event::EventId { segment: 9, seq: 9 },
            now: None,
        };
        let result = page.replay(ReplayJob::Replay(unknown)).await?;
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
        page.leader().await?;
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
            let result = page.replay_result(&job).await?;
            ensure!(
                matches!(result, Err(ReplayError::Ended { .. })),
                "{result:?}"
            );
            page.put("key", "2").await?;
            page.pause().await?;
            let hashes = page.hashes().await?;
            let moment = ReplayMoment {
                event: hashes.event,
                now: Some(hashes.now),
            };
            let replayed = page.replay(ReplayJob::Replay(moment)).await??;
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

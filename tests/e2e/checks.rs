//! Tests of the live checks, injected bugs, and the replay worker.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use protocol::{Hook, ReplayError, ReplayJob, ReplayMoment, Run};
use serde::Deserialize;
use tests::harness::{Fixture, Page, by, run_exclusive, run_parallel, say, until};
use thirtyfour::{By, components::SelectElement};
use types::action::Action;
use types::frame::{Frame, StoreFrame};
use types::id::StoreId;
use types::store::{AdminCommand, AdminRequest, Command};
use types::verdict::{HistoryVerdict, Invariant};
use types::workload::Workload;

/// An injected bug must be reported within this time.
const NAMED: Duration = Duration::from_secs(60);

/// An attribute of a verdict's panel.
#[derive(Debug, Deserialize)]
struct Field {
    field: String,
    value: String,
}

async fn field(page: &Page, name: &str) -> Result<String> {
    let fields: Vec<Field> = page.data(&by("verdict").descendants("field")).await?;
    let found = fields.into_iter().find(|field| field.field == name);
    Ok(found
        .with_context(|| format!("no {name} on the card"))?
        .value)
}

/// Injects a bug into a store through its menu, like a user.
async fn choose_rules(page: &Page, store: StoreId, rule: &str) -> Result<()> {
    let store_card = by("store").with("store", &store.get().to_string());
    page.open_menu(&store_card, &store.to_string()).await?;
    let list = page.find(&by("menu-rules")).await?;
    page.expand(&by("menu-rules")).await?;
    SelectElement::new(&list)
        .await?
        .select_by_value(rule)
        .await?;
    let what = format!("{store} decides by {rule:?}");
    page.frame_with(&what, |frame| {
        let found = frame.stores.iter().find(|one| one.id == store)?;
        (found.rules_in_force.as_deref().unwrap_or_default() == rule).then_some(())
    })
    .await
}

/// Partitions the leader and one follower from the other two stores, then writes through the
/// leader.
async fn write_on_one_half(page: &Page, leader: &StoreFrame) -> Result<()> {
    page.put("before", "1").await?;
    let others: Vec<StoreId> = (1..=4)
        .map(StoreId::new)
        .filter(|store| *store != leader.id)
        .collect();
    page.cut(&[vec![leader.id, others[0]], others[1..].to_vec()])
        .await?;
    let put = Command::put("half", "2");
    page.submit(put, Some(leader.id)).await.map(drop)
}

async fn four(bench: &Fixture) -> Result<(Page, StoreFrame)> {
    let page = bench.page("&stores=4").await?;
    let leader = page.leader().await?;
    Ok((page, leader))
}

#[tokio::test]
async fn violation_reports_invariant_store_and_event() -> Result<()> {
    run_parallel(|bench| async move {
        let (page, leader) = four(&bench).await?;
        choose_rules(&page, leader.id, "half_commits").await?;
        let store_card = by("store").with("store", &leader.id.get().to_string());
        page.find(
            &store_card
                .clone()
                .inside("bug-mark")
                .with("rule", "half_commits"),
        )
        .await?;
        write_on_one_half(&page, &leader).await?;
        let begun = std::time::Instant::now();
        let card = by("verdict").with("kind", "invariant");
        page.find_within(&card, NAMED).await?;
        say(&format!(
            "named after {:.1} s",
            begun.elapsed().as_secs_f32()
        ));
        ensure!(field(&page, "invariant").await? == "R6");
        ensure!(field(&page, "store").await? == leader.id.to_string());
        let frame = page.pause().await?;
        let broken = frame.checks.broken.context("the frame does not say so")?;
        ensure!(broken.invariant == Invariant::CommittedOnQuorum);
        ensure!(broken.store == leader.id);
        ensure!(field(&page, "event").await? == broken.moment.event.to_string());
        ensure!(
            broken.moment.event <= frame.event && broken.moment.at == frame.now,
            "time went on from {:?} to {} at {}",
            broken.moment,
            frame.event,
            frame.now
        );
        page.data_is(&by("check-invariants"), "state", "broken")
            .await?;
        // After selecting a store, the user can still see why no store responds.
        page.click(&store_card).await?;
        page.find(&by("inspector")).await?;
        page.click(&by("banner-stopped").inside("banner-why"))
            .await?;
        page.click(&by("verdict-go-on")).await?;
        page.frame_with("time passes again", |later| {
            (later.event > frame.event && later.checks.broken == Some(broken)).then_some(())
        })
        .await?;
        ensure!(page.shows(&card).await?, "the verdict is gone");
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
    run_parallel(|bench| async move {
        let page = bench.page("").await?;
        let leader = page.leader().await?.id;
        let store = StoreId::new(if leader == StoreId::new(4) { 5 } else { 4 });
        choose_rules(&page, store, "snapshot_ignored").await?;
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
        page.frame_with("the leader lacks entries that the store needs", |frame| {
            let of = |id| frame.stores.iter().find(|store| store.id == id);
            (of(leader)?.truncated.index > of(store)?.last.index).then_some(())
        })
        .await?;
        page.act(Action::Start { store }).await?;
        let chip = by("check-progress");
        page.find_within(&chip, NAMED).await?;
        page.data_is(&chip, "state", "snapshot").await?;
        let title = page.find(&chip).await?.attr("title").await?;
        let title = title.context("the chip explains nothing")?;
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
    run_parallel(|bench| async move {
        let (page, leader) = four(&bench).await?;
        choose_rules(&page, leader.id, "half_commits").await?;
        choose_rules(&page, leader.id, "").await?;
        write_on_one_half(&page, &leader).await?;
        page.run(Run::Speed(5_000)).await?;
        let after = page.frame().await?.now.plus(5_000_000);
        let later = page
            .frame_with("five seconds pass", |frame| {
                (frame.now >= after).then(|| frame.clone())
            })
            .await?;
        ensure!(later.checks.broken.is_none(), "{:?}", later.checks.broken);
        ensure!(
            later.checks.checked > 100,
            "only {} seen",
            later.checks.checked
        );
        page.data_is(&by("check-invariants"), "state", "hold")
            .await?;
        ensure!(!page.shows(&by("verdict")).await?);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn reloads_and_crashes_report_no_violation() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.live_page("").await?;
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
            ensure!(checks.checked > 50, "only {} seen", checks.checked);
            page.open().await?;
        }
        Ok(())
    })
    .await
}

async fn wait_for_check(page: &Page, operations: u64) -> Result<Frame> {
    page.frame_with("the history is judged", |frame| {
        let history = &frame.checks.history;
        (history.checked >= operations && history.behind == 0).then(|| frame.clone())
    })
    .await
}

#[tokio::test]
async fn client_history_is_checked_across_worker_restarts() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.live_page("").await?;
        page.leader().await?;
        page.put("key", "1").await?;
        ensure!(page.get("key").await?.as_deref() == Some("1"));
        let frame = wait_for_check(&page, 2).await?;
        ensure!(frame.checks.history.verdict == HistoryVerdict::Linearizable);
        page.data_is(&by("check-history"), "state", "yes").await?;
        page.end_replay().await?;
        page.put("key", "2").await?;
        ensure!(page.get("key").await?.as_deref() == Some("2"));
        let frame = wait_for_check(&page, 4).await?;
        ensure!(frame.checks.history.verdict == HistoryVerdict::Linearizable);
        // A key from before the reload has a value that no recorded operation wrote.
        page.open().await?;
        page.leader().await?;
        ensure!(page.get("key").await?.as_deref() == Some("2"));
        let frame = wait_for_check(&page, 1).await?;
        ensure!(frame.checks.history.verdict == HistoryVerdict::Linearizable);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn new_replay_worker_resumes_long_history() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("").await?;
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
        let before = |frame: &Frame| (frame.checks.history.checked >= 1_100).then_some(());
        page.frame_with("the history is long", before).await?;
        page.end_replay().await?;
        page.act(Action::Workload(None)).await?;
        page.put("the last", "write").await?;
        let done = page.frame().await?.load.done;
        let frame = wait_for_check(&page, done + 1).await?;
        ensure!(frame.checks.history.verdict == HistoryVerdict::Linearizable);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn replay_worker_reproduces_live_hashes() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.live_page("").await?;
        let leader = page.leader().await?;
        page.put("key", "1").await?;
        choose_rules(&page, leader.id, "half_commits").await?;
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
            let frame = replayed.frame.context("no frame of the moment")?;
            ensure!(frame.event == hashes.event && frame.run_hash == hashes.run);
        }
        let nowhere = ReplayMoment {
            event: types::event::EventId { segment: 9, seq: 9 },
            now: None,
        };
        let refused = page.replay(ReplayJob::Replay(nowhere)).await?;
        let event = nowhere.event;
        ensure!(
            refused == Err(ReplayError::NoSuchEvent { event }),
            "{refused:?}"
        );
        Ok(())
    })
    .await
}

#[tokio::test]
async fn killing_replay_worker_does_not_affect_cluster() -> Result<()> {
    run_exclusive(|bench| async move {
        let page = bench.live_page("").await?;
        page.leader().await?;
        page.put("key", "1").await?;
        for panics in [false, true] {
            let ms = if panics { 1_000 } else { 20_000 };
            page.hook(Hook::BusyReplay { ms }).await?;
            if panics {
                page.hook(Hook::PanicReplay).await?;
            }
            let event = page.frame().await?.event;
            let moment = ReplayMoment { event, now: None };
            let begun = page.begin_replay(ReplayJob::Replay(moment)).await?;
            if !panics {
                page.frame_with("the cluster goes on beside a busy replay", |frame| {
                    (frame.event.seq > event.seq + 20).then_some(())
                })
                .await?;
                page.end_replay().await?;
            }
            let ended = page.replay_result(&begun).await?;
            ensure!(matches!(ended, Err(ReplayError::Ended { .. })), "{ended:?}");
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
        let what = "nothing of a replay's end is told to a person";
        until(what, Duration::from_secs(5), || async {
            let notices = page.session.driver.find_all(By::Css(".toast")).await?;
            Ok(notices.is_empty().then_some(()))
        })
        .await
    })
    .await
}

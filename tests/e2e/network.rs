//! Tests of network partitions.

use anyhow::{Result, bail, ensure};
use tests::harness::{Page, by, run_parallel};
use types::action::OperationId;
use types::frame::{Frame, OperationState, ProcessStatus, StoreFrame};
use types::id::StoreId;
use types::raft::Role;
use types::store::Command;
use types::time::VirtualTime;

/// Separates these stores from the others with the partition tool, like a user.
async fn partition_stores(page: &Page, minority: &[StoreId]) -> Result<Frame> {
    page.click(&by("do-partition")).await?;
    for store in minority {
        let store = by("store").with("store", &store.get().to_string());
        page.click(&store).await?;
        page.wait_for_data(&store, "far", "true").await?;
    }
    page.click(&by("partition-apply")).await?;
    page.wait_for_frame("the network is partitioned", |frame| {
        (!frame.cut.is_empty()).then(|| frame.clone())
    })
    .await
}

async fn submit_via(page: &Page, command: Command, via: StoreId) -> Result<OperationId> {
    page.submit(command, Some(via)).await
}

fn find_store(frame: &Frame, store: StoreId) -> Result<StoreFrame> {
    let found = frame.stores.iter().find(|candidate| candidate.id == store);
    found
        .cloned()
        .ok_or_else(|| anyhow::anyhow!("{store} is not in the frame"))
}

/// Waits until the other side of the partition has elected a leader in a newer term.
async fn wait_for_majority_leader(
    page: &Page,
    old: &StoreFrame,
    minority: &[StoreId],
) -> Result<StoreFrame> {
    page.wait_for_frame("the majority elects a new leader", |frame| {
        let is_new_leader = |store: &&StoreFrame| {
            store.role == Role::Leader
                && store.life == ProcessStatus::Up
                && store.term > old.term
                && !minority.contains(&store.id)
        };
        frame.stores.iter().find(is_new_leader).cloned()
    })
    .await
}

/// Checks that a put and a get time out when they are sent to the store `via`.
async fn check_requests_time_out(page: &Page, via: StoreId) -> Result<()> {
    let put = Command::put("lost", "2");
    let get = Command::get("before");
    let ids = [
        submit_via(page, put, via).await?,
        submit_via(page, get, via).await?,
    ];
    for id in ids {
        let state = page.wait_for_operation(id).await?.state;
        ensure!(
            matches!(state, OperationState::Unknown { .. }),
            "{id} ended as {state:?}"
        );
    }
    Ok(())
}

async fn check_logs_converge(page: &Page) -> Result<()> {
    let converged = page.wait_for_convergence().await?;
    let mut logs = Vec::new();
    for store in &converged.stores {
        let view = page.store(store.id).await?;
        let Some(peer) = view.peers.into_iter().next() else {
            bail!("no peer on {}", store.id)
        };
        let log: Vec<_> = peer.log.into_iter().map(|entry| entry.entry).collect();
        logs.push((store.id, peer.hard_state.commit, log, peer.data));
    }
    for (id, commit, log, data) in &logs {
        ensure!(*commit == logs[0].1, "{id} has committed up to {commit}");
        ensure!(*log == logs[0].2, "logs of {id} and {} differ", logs[0].0);
        ensure!(
            *data == logs[0].3,
            "the data of {id} differs from that of {}",
            logs[0].0
        );
    }
    Ok(())
}

#[tokio::test]
async fn isolated_leader_stalls_and_logs_converge_after_heal() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&client_timeout_ms=1000").await?;
        let old = page.leader().await?;
        page.put("before", "1").await?;
        let converged = page.wait_for_convergence().await?;
        let other = converged
            .stores
            .iter()
            .map(|store| store.id)
            .find(|id| *id != old.id);
        let Some(other) = other else {
            bail!("the cluster has no follower")
        };
        let minority = [old.id, other];
        let old_commit = find_store(&partition_stores(&page, &minority).await?, old.id)?.commit;

        check_requests_time_out(&page, old.id).await?;

        let new = wait_for_majority_leader(&page, &old, &minority).await?;
        page.put_via("beyond", "3", new.id).await?;
        let frame = page.frame().await?;
        let (stale, current) = (find_store(&frame, old.id)?, find_store(&frame, new.id)?);
        ensure!(
            stale.commit == old_commit,
            "{} committed {} behind the partition",
            old.id,
            stale.commit
        );
        ensure!(
            stale.last.index > old_commit,
            "{} did not append the commands",
            old.id
        );
        ensure!(
            current.commit > old_commit,
            "the majority committed nothing"
        );

        page.click(&by("heal")).await?;
        page.wait_for_frame("the network is healed", |frame| {
            frame.cut.is_empty().then_some(())
        })
        .await?;
        check_logs_converge(&page).await?;
        ensure!(page.get("beyond").await?.as_deref() == Some("3"));
        ensure!(page.get("before").await?.as_deref() == Some("1"));
        ensure!(
            page.get("lost").await?.is_none(),
            "the uncommitted write survived"
        );
        Ok(())
    })
    .await
}

/// Waits until this store starts a pre-vote, because its election timer expired after `since`.
async fn wait_for_pre_vote(page: &Page, store: StoreId, since: VirtualTime) -> Result<StoreFrame> {
    let what = format!("{store} starts a pre-vote after {since}");
    page.wait_for_frame(&what, |frame| {
        let found = find_store(frame, store).ok()?;
        let started = found.timer.map(|(started, _)| started)?;
        (found.role == Role::PreCandidate && started > since).then_some(found)
    })
    .await
}

#[tokio::test]
async fn etcd_preset_keeps_term_of_isolated_store() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&preset=etcd").await?;
        page.wait_for_data(&by("preset"), "value", "etcd").await?;
        ensure!(page.text(&by("preset")).await? == "etcd");
        let leader = page.leader().await?.id;
        let converged = page.wait_for_convergence().await?;
        let Some(isolated) = converged.stores.iter().find(|store| store.id != leader) else {
            bail!("the cluster has no follower")
        };

        let cut = partition_stores(&page, &[isolated.id]).await?;
        let before = find_store(&cut, isolated.id)?.term;
        let first = wait_for_pre_vote(&page, isolated.id, cut.now).await?;
        let shown = by("store").with("store", &isolated.id.get().to_string());
        page.wait_for_data(&shown, "role", "pre-candidate").await?;
        let since = first.timer.map_or(cut.now, |(started, _)| started);
        let second = wait_for_pre_vote(&page, isolated.id, since).await?;
        for attempt in [first, second] {
            ensure!(
                attempt.term == before,
                "{} went from term {before} to {}",
                isolated.id,
                attempt.term
            );
        }

        let current = page.leader().await?;
        page.click(&by("heal")).await?;
        let rejoined = page.wait_for_frame("the store is a follower again", |frame| {
            let found = find_store(frame, isolated.id).ok()?;
            (found.role == Role::Follower && found.leader.is_some()).then_some(found)
        });
        let rejoined = rejoined.await?;
        ensure!(
            (rejoined.leader, rejoined.term) == (Some(current.id), current.term),
            "after rejoining, the leader is {:?} in term {}, expected {} in term {}",
            rejoined.leader,
            rejoined.term,
            current.id,
            current.term
        );
        Ok(())
    })
    .await
}

#[tokio::test]
async fn clicking_link_opens_latency_settings() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.leader().await?;
        let link = by("link-hit").with("from", "1").with("to", "2");
        page.click(&link).await?;
        for (entry, latency) in [("menu-slow-link", Some(200)), ("menu-usual-link", None)] {
            page.click(&by(entry)).await?;
            let has_latency = |frame: &Frame| {
                let actual = frame.links.iter().map(|link| link.plan.latency_ms_min);
                let expected = latency.into_iter().flat_map(|ms| [ms; 2]);
                actual.eq(expected).then_some(())
            };
            page.wait_for_frame("the link latency changes", has_latency)
                .await?;
            if latency.is_some() {
                let label = page.text(&by("link-own")).await?;
                ensure!(label == "200 ms", "{label}");
            }
        }
        Ok(())
    })
    .await
}

//! Tests of crashes scheduled for critical moments, with real workers and disks.

use anyhow::{Context, Result, ensure};
use tests::harness::{TIMEOUT, by, run_parallel, until};
use types::{frame::ProcessStatus, id::StoreId};

use crate::rows::{On, at, choose, field, follower, rows_of};

/// The term and the vote on the disk of a store.
async fn hard_state(on: On<'_>, store: StoreId) -> Result<[Option<String>; 2]> {
    let rows = rows_of(on, store).await?;
    let row = rows.iter().find(|row| row.table == "raft_local_state");
    let row = row.context("the disk has no state of Raft")?;
    Ok(["hard_state.term", "hard_state.vote"].map(|name| field(row, name).map(str::to_owned)))
}

#[tokio::test]
async fn crash_before_vote_persists_no_vote() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.live_page("&stores=5&replicas=5").await?;
        let on = (&*bench, &page);
        page.put("key", "1").await?;
        page.wait_for_convergence().await?;
        let (leader, voter) = (page.leader().await?, follower(&page).await?);
        let before = hard_state(on, voter).await?;
        ensure!(
            before[0] == Some(leader.term.get().to_string()),
            "{before:?}"
        );
        choose(&page, voter, "menu-crash-before-vote").await?;
        until("the store says that it waits", TIMEOUT, || async {
            let text = page.text(&at(voter)).await?;
            Ok(text.contains("crashes on vote").then_some(()))
        })
        .await?;
        choose(&page, voter, "menu-campaign").await?;
        page.wait_for_state(voter, &ProcessStatus::Crashed).await?;
        page.find(&by("notice").with("notice", "Crashed")).await?;
        page.click(&by("dock-events")).await?;
        page.find(&by("fact").with("fact", "crashed")).await?;
        let after = hard_state(on, voter).await?;
        ensure!(after == before, "{before:?} became {after:?}");
        choose(&page, voter, "menu-start").await?;
        page.wait_for_state(voter, &ProcessStatus::Up).await?;
        page.put("key", "2").await
    })
    .await
}

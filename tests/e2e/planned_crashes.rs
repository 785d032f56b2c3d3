//! Tests of crashes scheduled for critical moments, with real workers and disks.

use anyhow::{Context, Result, ensure};
use tests::harness::{TIMEOUT, by, run_parallel, until};
use types::{frame::ProcessStatus, id::StoreId};

use crate::rows::{TestEnv, click_store_menu, field, find_follower, read_rows, store_selector};

/// The term and the vote on the disk of a store.
async fn hard_state(env: TestEnv<'_>, store: StoreId) -> Result<[Option<String>; 2]> {
    let rows = read_rows(env, store).await?;
    let row = rows.iter().find(|row| row.table == "raft_local_state");
    let row = row.context("no Raft state on disk")?;
    Ok(["hard_state.term", "hard_state.vote"].map(|name| field(row, name).map(str::to_owned)))
}

#[tokio::test]
async fn crash_before_vote_persists_no_vote() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("&stores=5&replicas=5").await?;
        let env = (&*fixture, &page);
        page.put("key", "1").await?;
        page.wait_for_convergence().await?;
        let (leader, voter) = (page.leader().await?, find_follower(&page).await?);
        let before = hard_state(env, voter).await?;
        ensure!(
            before[0] == Some(leader.term.get().to_string()),
            "{before:?}"
        );
        click_store_menu(&page, voter, "menu-crash-before-vote").await?;
        until("the store shows the scheduled crash", TIMEOUT, || async {
            let text = page.text(&store_selector(voter)).await?;
            Ok(text.contains("crashes on vote").then_some(()))
        })
        .await?;
        click_store_menu(&page, voter, "menu-campaign").await?;
        page.wait_for_state(voter, &ProcessStatus::Crashed).await?;
        page.find(&by("notice").with("notice", "Crashed")).await?;
        page.click(&by("dock-events")).await?;
        page.find(&by("fact").with("fact", "crashed")).await?;
        let after = hard_state(env, voter).await?;
        ensure!(after == before, "{before:?} became {after:?}");
        click_store_menu(&page, voter, "menu-start").await?;
        page.wait_for_state(voter, &ProcessStatus::Up).await?;
        page.put("key", "2").await
    })
    .await
}

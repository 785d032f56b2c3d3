//! Tests of scheduled crashes, with real workers and disks.

use anyhow::{Context, Result, ensure};
use tests::harness::run_parallel;
use types::{frame::ProcessStatus, id::StoreId};

use crate::rows::{TestEnv, click_store_menu, field_value, find_follower, read_rows};

/// The term and the vote on the disk of a store.
async fn read_hard_state(env: TestEnv<'_>, store: StoreId) -> Result<[Option<String>; 2]> {
    let rows = read_rows(env, store).await?;
    let row = rows.iter().find(|row| row.table == "raft_local_state");
    let row = row.context("no Raft state on disk")?;
    Ok(
        ["hard_state.term", "hard_state.vote"]
            .map(|name| field_value(row, name).map(str::to_owned)),
    )
}

#[tokio::test]
async fn scheduled_crash_before_vote_leaves_hard_state_unchanged() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("&stores=5&replicas=5").await?;
        let env = (&*fixture, &page);
        page.put("key", "1").await?;
        page.wait_for_convergence().await?;
        let (leader, voter) = (page.wait_for_leader().await?, find_follower(&page).await?);
        let before = read_hard_state(env, voter).await?;
        ensure!(
            before[0] == Some(leader.term.get().to_string()),
            "{before:?}"
        );
        click_store_menu(&page, voter, "menu-crash-before-vote").await?;
        click_store_menu(&page, voter, "menu-campaign").await?;
        page.wait_for_state(voter, &ProcessStatus::Crashed).await?;
        let after = read_hard_state(env, voter).await?;
        ensure!(after == before, "{before:?} became {after:?}");
        click_store_menu(&page, voter, "menu-start").await?;
        page.wait_for_state(voter, &ProcessStatus::Up).await?;
        page.put("key", "2").await
    })
    .await
}

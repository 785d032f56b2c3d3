//! Tests of the scheduler's own database.

use anyhow::Result;
use tests::harness::{by, run_parallel};
use types::id::StoreId;

use crate::rows::{
    MULTI_REGION, SPLIT_KEY, field_value, split_region, wait_for_row, wait_for_stable_leader,
};

#[tokio::test]
async fn restarted_scheduler_persists_new_region() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page(MULTI_REGION).await?;
        wait_for_stable_leader(&page).await?;
        page.put("apple", "1").await?;
        page.wait_for_data(&by("scheduler"), "life", "up").await?;
        for life in ["crashed", "up"] {
            page.click(&by("do-scheduler-power")).await?;
            page.wait_for_data(&by("scheduler"), "life", life).await?;
        }
        let second = split_region(&page, SPLIT_KEY).await?;
        let env = (&*fixture, &page);
        wait_for_row(env, StoreId::SCHEDULER, "the new region", |row| {
            row.table == "scheduler"
                && field_value(row, "region_id") == Some(&second.get().to_string())
                && field_value(row, "start_key") == Some(SPLIT_KEY)
        })
        .await
        .map(drop)
    })
    .await
}

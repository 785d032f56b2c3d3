//! Tests that each store is rendered from its local state, even if that state is stale.

use anyhow::{Result, ensure};
use serde_json::Value;
use tests::harness::{TIMEOUT, by, run_parallel, until};
use types::{action::Action, raft::Role, scheduler::OperatorRequest};

#[tokio::test]
async fn isolated_leader_shows_no_new_region_and_no_replies() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&scheduler=on").await?;
        page.put("a", "1").await?;
        let frame = page.wait_for_convergence().await?;
        let old = page.leader().await?.id;
        let card = || by("store").with("store", &old.get().to_string());
        page.click(&card()).await?;
        let others = frame.stores.iter().map(|store| store.id);
        let others = others.filter(|store| *store != old).collect();
        page.partition(&[vec![old], others]).await?;
        page.wait_for_frame("the others elect a leader", |frame| {
            let mut others = frame.stores.iter().filter(|store| store.id != old);
            others.any(|store| store.role == Role::Leader).then_some(())
        })
        .await?;
        let (region, key) = (frame.region.id, Some("m".into()));
        let request = OperatorRequest::Split { region, key };
        page.act(Action::Operator { request }).await?;
        until("four stores have both regions", TIMEOUT, || async {
            let chips: Vec<Value> = page.data(&by("chip")).await?;
            Ok((chips.len() >= 9).then_some(()))
        })
        .await?;
        ensure!(page.data::<Value>(&card().inside("chip")).await?.len() == 1);
        let inspector = page.text(&by("inspector")).await?;
        ensure!(
            inspector.matches("no reply for").count() == 4,
            "{inspector}"
        );
        Ok(())
    })
    .await
}

//! Tests of the first minute of a visit: the welcome card, search, a new cluster, and the event
//! list.

use anyhow::{Result, ensure};
use serde_json::json;
use tests::harness::{Page, TIMEOUT, by, run_parallel, until};
use types::frame::{Frame, ProcessStatus};
use types::id::StoreId;

use crate::rows::press;

const ENTER: &str = "\u{e007}";
const ESCAPE: &str = "\u{e00c}";

/// Waits until an element is gone.
async fn wait_until_hidden(page: &Page, id: &str) -> Result<()> {
    until(format!("{id} is gone"), TIMEOUT, || async {
        Ok((!page.is_visible(&by(id)).await?).then_some(()))
    })
    .await
}

#[tokio::test]
async fn welcome_suggests_crash_and_closes_on_first_action() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&welcome=1").await?;
        page.wait_for_data(&by("welcome-step"), "step", "crash")
            .await?;
        let leader = page.leader().await?.id;
        page.click(&by("welcome-do")).await?;
        page.wait_for_state(leader, &ProcessStatus::Crashed).await?;
        wait_until_hidden(&page, "welcome").await
    })
    .await
}

#[tokio::test]
async fn welcome_shows_only_on_first_visit() -> Result<()> {
    run_parallel(|fixture| async move {
        let with_hooks = fixture.page("").await?;
        ensure!(!with_hooks.is_visible(&by("welcome")).await?);
        // Open the page without test hooks, as a real visitor would.
        let url = fixture
            .server
            .url(&format!("/?cluster={}", fixture.cluster("v")));
        let page = Page::new(with_hooks.session.clone(), &url);
        page.session.driver.goto(&url).await?;
        page.wait_for_phase("open").await?;
        page.find(&by("welcome")).await?;
        press(&page, ESCAPE).await?;
        wait_until_hidden(&page, "welcome").await?;
        page.session.driver.refresh().await?;
        page.wait_for_phase("open").await?;
        page.find(&by("inspector")).await?;
        ensure!(
            !page.is_visible(&by("welcome")).await?,
            "welcome shown again"
        );
        Ok(())
    })
    .await
}

#[tokio::test]
async fn key_space_appears_with_second_region() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&scheduler=on").await?;
        page.leader().await?;
        for key in ["apple", "pear"] {
            page.put(key, "1").await?;
        }
        ensure!(!page.is_visible(&by("ruler")).await?);
        ensure!(!page.is_visible(&by("scheduler")).await?);
        press(&page, &format!("sk{ENTER}")).await?;
        page.find(&by("region").with("start", "k")).await?;
        page.find(&by("scheduler")).await?;
        Ok(())
    })
    .await
}

#[tokio::test]
async fn search_finds_and_runs_command() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.leader().await?;
        press(&page, "/").await?;
        page.fill(&by("search-text"), "crash s3").await?;
        page.find(&by("search-hit").with("hit", "crash")).await?;
        press(&page, ENTER).await?;
        page.wait_for_state(StoreId::new(3), &ProcessStatus::Crashed)
            .await?;
        wait_until_hidden(&page, "search").await
    })
    .await
}

#[tokio::test]
async fn error_pasted_into_search_opens_finder() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.click(&by("search-open")).await?;
        page.find(&by("search-text")).await?;
        let paste = "const event = new Event('paste', { bubbles: true, cancelable: true });
            event.clipboardData = { getData: () => arguments[0] };
            document.querySelector('[data-testid=search-text]').dispatchEvent(event);
            return true;";
        let line =
            json!("panic: [region 1] 2 unexpected raft log index: lastIndex 9 < appliedIndex 26");
        let _: bool = page.eval(paste, &[line]).await?;
        page.find(&by("finder-found").with("symptom", "last-below-applied"))
            .await?;
        Ok(())
    })
    .await
}

#[tokio::test]
async fn creating_cluster_preserves_previous_cluster() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.leader().await?;
        page.put("old", "1").await?;
        page.click(&by("cluster-menu")).await?;
        page.click(&by("menu-new-cluster")).await?;
        page.click(&by("preset-etcd")).await?;
        page.click(&by("stores-3")).await?;
        page.click(&by("dialog-apply")).await?;
        page.wait_for_data(&by("preset"), "value", "etcd").await?;
        page.wait_until_open().await?;
        let has_three_stores = |frame: &Frame| (frame.stores.len() == 3).then_some(());
        page.wait_for_frame("there are three stores", has_three_stores)
            .await?;
        page.leader().await?;
        ensure!(
            page.get("old").await?.is_none(),
            "found the old cluster's key"
        );
        page.session.driver.goto(&page.url).await?;
        page.wait_until_open().await?;
        ensure!(page.get("old").await?.as_deref() == Some("1"));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn repeated_campaigns_collapse_into_one_linked_event() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        let leader = page.leader().await?.id;
        let frame = page.frame().await?;
        let stores = frame.stores.iter().map(|store| store.id);
        let (isolated, rest): (Vec<_>, Vec<_>) =
            stores.partition(|store| *store == StoreId::new(1 + leader.get() % 5));
        page.partition(&[isolated.clone(), rest]).await?;
        page.click(&by("dock-events")).await?;
        let number = isolated[0].get().to_string();
        let lines = by("fact")
            .with("store", &number)
            .with("fact", "role-changed");
        until("one event counts three campaigns", TIMEOUT, || async {
            #[derive(serde::Deserialize)]
            struct Line {
                count: String,
            }
            let lines: Vec<Line> = page.data(&lines).await?;
            let counts = lines.iter().filter_map(|line| line.count.parse().ok());
            Ok(counts.max().filter(|count: &u64| *count >= 3))
        })
        .await?;
        page.click(&by("feed-moment")).await?;
        page.wait_for_data(&by("past"), "moving", "false").await?;
        let candidate = by("store").with("store", &number);
        page.wait_for_data(&candidate, "role", "candidate").await
    })
    .await
}

//! Limits on the number of requests and layouts. Timings are measured in `tests/bench`.

use std::time::Duration;

use anyhow::{Result, ensure};
use tests::harness::{Fixture, Hosting, Options, Page, Server, run_parallel, target_dir};

/// How long to keep counting requests after the first leader is elected.
const REQUEST_WINDOW: Duration = Duration::from_secs(30);
/// Maximum number of requests from the start of a page load to the end of `REQUEST_WINDOW`.
const MAX_REQUESTS: usize = 50;
/// Length of the period over which layouts are counted.
const LAYOUT_WINDOW: Duration = Duration::from_secs(2);
/// Maximum layouts and style recalculations per second on a paused page.
const MAX_PAUSED_LAYOUT_RATE: f64 = 5.0;

/// Opens the default cluster in a new browser, and waits until it has a leader.
async fn open_as_first_visit(fixture: &Fixture, server: &Server) -> Result<Page> {
    let options = Options { throttle_background: true, ..Options::default() };
    let session = fixture.browser(&options).await?;
    let url = server.url(&format!("/?hooks=1&cluster={}", fixture.cluster_name("c")));
    let page = Page::new(session, &url);
    page.open().await?;
    page.wait_for_frame("a leader is elected", crate::rows::find_leader).await?;
    Ok(page)
}

/// Returns the paths requested from `server`, excluding test hooks. Fails if there are more than
/// `MAX_REQUESTS`.
fn check_request_budget(server: &Server) -> Result<Vec<String>> {
    let all: Vec<String> = server
        .requests()
        .into_iter()
        .map(|request| request.path)
        .filter(|path| is_production_path(path))
        .collect();
    ensure!(all.len() <= MAX_REQUESTS, "{} requests: {all:?}", all.len());
    Ok(all)
}

/// Returns whether real users also request `path`. Only tests load the `/hooks` files.
fn is_production_path(path: &str) -> bool {
    !path.starts_with("/hooks")
}

#[tokio::test]
async fn initial_load_makes_few_requests() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.wait_for_leader().await?;
        // Wait for the files that the page loads lazily once the cluster is running.
        tokio::time::sleep(Duration::from_secs(2)).await;
        check_request_budget(&fixture.server).map(drop)
    })
    .await
}

#[tokio::test]
async fn paused_page_does_not_recompute_layout() -> Result<()> {
    run_parallel(|fixture| async move {
        let server = fixture.serve(Hosting::default()).await?;
        let page = open_as_first_visit(&fixture, &server).await?;
        page.pause().await?;
        // Transitions that have already started must finish first.
        tokio::time::sleep(LAYOUT_WINDOW).await;
        let before = page.session.metrics().await?;
        tokio::time::sleep(LAYOUT_WINDOW).await;
        let after = page.session.metrics().await?;
        let increase = |name: &str| after[name] - before[name];
        for name in ["LayoutCount", "RecalcStyleCount"] {
            let rate = increase(name) / increase("Timestamp");
            ensure!(rate <= MAX_PAUSED_LAYOUT_RATE, "{name}: {rate} per second");
        }
        Ok(())
    })
    .await
}

mod release {
    use super::*;

    /// Checks the number of requests during a first visit. Also saves the requested paths, so that
    /// `cargo xtask bench page --check` can add up the file sizes.
    #[tokio::test]
    #[ignore = "slow: takes 30 seconds"]
    async fn first_visit_makes_few_requests() -> Result<()> {
        run_parallel(|fixture| async move {
            let server = fixture.serve(Hosting::default()).await?;
            let _page = open_as_first_visit(&fixture, &server).await?;
            tokio::time::sleep(REQUEST_WINDOW).await;
            let fetched = check_request_budget(&server)?;
            let file = target_dir("bench")?.join("fetched.json");
            Ok(std::fs::write(file, serde_json::to_string(&fetched)?)?)
        })
        .await
    }
}

//! Limits on the number of requests and layouts, and on what is downloaded. Timings are measured
//! in `tests/bench`.

use std::time::Duration;

use anyhow::{Result, ensure};
use tests::harness::{
    Fixture, Hosting, Options, Page, Server, asset_dir, by, dist_dir, run_parallel, target_dir,
};

use crate::element::open_course_page;

/// How long to keep counting requests after the first leader is elected.
const REQUEST_WINDOW: Duration = Duration::from_secs(30);
/// Maximum number of requests from the start of a page load to the end of `REQUEST_WINDOW`.
const MAX_REQUESTS: usize = 50;
/// Length of the period over which layouts are counted.
const LAYOUT_WINDOW: Duration = Duration::from_secs(2);
/// Maximum layouts and style recalculations per second on a paused page.
const MAX_PAUSED_LAYOUT_RATE: f64 = 5.0;

/// A part that few visits need: a text that only it contains, and a file that must have it.
struct Part {
    text: &'static str,
    file: &'static str,
}

const CHINESE: Part = Part { text: "language-label = 语言", file: "texts.zh-CN.json" };
const TOML_PARSER: Part = Part { text: "unclosed inline table", file: "teach-worker_bg.wasm" };
const SUBMISSION_CHECKER: Part =
    Part { text: "the coordinator validated the task", file: "submissions-worker_bg.wasm" };

/// Fails if one of the assets among `paths` contains `part`.
fn check_absent(part: &Part, paths: &[String]) -> Result<()> {
    let has_part = |path: &str| -> Result<bool> {
        let bytes = std::fs::read(dist_dir().join(path.trim_start_matches('/')))?;
        Ok(String::from_utf8_lossy(&bytes).contains(part.text))
    };
    let (text, file) = (part.text, format!("{}/{}", asset_dir(&dist_dir())?, part.file));
    ensure!(has_part(&file)?, "{file} no longer contains {text:?}");
    for path in paths.iter().filter(|path| path.starts_with("/assets/")) {
        ensure!(!has_part(path)?, "{path} was downloaded, and contains {text:?}");
    }
    Ok(())
}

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
async fn initial_load_requests_only_what_it_uses() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.wait_for_leader().await?;
        // Wait for the files that the page loads lazily once the cluster is running.
        tokio::time::sleep(Duration::from_secs(2)).await;
        let fetched = check_request_budget(&fixture.server)?;
        check_absent(&CHINESE, &fetched)?;
        check_absent(&TOML_PARSER, &fetched)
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

    /// Saves the requested paths, so that `cargo xtask bench page` can add up the file sizes.
    fn save_requests(visit: &str, paths: &[String]) -> Result<()> {
        let file = target_dir("bench")?.join(format!("fetched-{visit}.json"));
        Ok(std::fs::write(file, serde_json::to_string(paths)?)?)
    }

    #[tokio::test]
    #[ignore = "slow: takes 30 seconds"]
    async fn first_visit_makes_few_requests() -> Result<()> {
        run_parallel(|fixture| async move {
            let server = fixture.serve(Hosting::default()).await?;
            let _page = open_as_first_visit(&fixture, &server).await?;
            tokio::time::sleep(REQUEST_WINDOW).await;
            save_requests("first-visit", &check_request_budget(&server)?)
        })
        .await
    }

    #[tokio::test]
    async fn figure_requests_only_what_it_uses() -> Result<()> {
        run_parallel(|fixture| async move {
            let body = r#"<raft-playground scenario="figure-8"></raft-playground>"#;
            let (_site, page) = open_course_page(&fixture, body, &Options::default()).await?;
            page.enter_embed("raft-playground").await?;
            page.find(&by("store").with("role", "leader")).await?;
            tokio::time::sleep(Duration::from_secs(2)).await;
            let fetched = check_request_budget(&fixture.server)?;
            save_requests("figure", &fetched)?;
            check_absent(&CHINESE, &fetched)?;
            check_absent(&SUBMISSION_CHECKER, &fetched)
        })
        .await
    }
}

//! Tests of restricted browser environments and worker failures.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use protocol::Hook;
use tests::harness::{
    CSP_REPORT_PATH, Fixture, Hosting, ONE_REGION, Options, Page, SUB_PATH, Server, TIMEOUT, by,
    run_parallel, until,
};

/// A strict content security policy that the page must support. It allows scripts only from the
/// page's own origin.
const STRICT_CSP: &str = "script-src 'self' 'wasm-unsafe-eval'";
const SAME_ORIGIN_CSP: &str = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; \
    style-src 'self' 'unsafe-inline'; worker-src 'self' blob:; img-src 'self' data: blob:; \
    connect-src 'self' blob:";

/// Checks that the cluster serves a write and a read.
async fn check_put_and_get(page: &Page) -> Result<()> {
    page.wait_for_leader().await?;
    page.put("color", "red").await?;
    let value = page.get("color").await?;
    ensure!(value.as_deref() == Some("red"), "read {value:?}");
    Ok(())
}

/// Checks that the page reports that its disks are in memory, and why.
async fn check_memory_banner(page: &Page) -> Result<()> {
    let disks: String =
        page.eval("return document.documentElement.dataset.disks ?? ''", &[]).await?;
    ensure!(disks == "memory", "unexpected disk mode {disks:?}");
    page.text(&by("banner-memory")).await?;
    page.text(&by("banner-reason")).await.map(drop)
}

#[tokio::test]
async fn blocked_indexeddb_falls_back_to_memory_with_banner() -> Result<()> {
    run_parallel(|fixture| async move {
        let options = Options { no_site_data: true, ..Options::default() };
        let page = Page::new(fixture.browser(&options).await?, &fixture.page_url(""));
        page.open().await?;
        check_memory_banner(&page).await?;
        check_put_and_get(&page).await
    })
    .await
}

#[tokio::test]
async fn worker_compiles_program_that_it_cannot_receive() -> Result<()> {
    run_parallel(|fixture| async move {
        let lose_modules = "const post = Worker.prototype.postMessage;
            Worker.prototype.postMessage = function (data, transfer) {
                post.call(this, data?.module instanceof WebAssembly.Module ? null : data, transfer);
            };";
        let prelude = Some(lose_modules.to_owned());
        fixture.server.reconfigure(Hosting { prelude, ..Hosting::default() });
        check_put_and_get(&fixture.live_page("&stores=3").await?).await
    })
    .await
}

/// Opens the page in a sandboxed frame on another origin, and switches the driver to the frame.
pub(crate) async fn open_in_sandboxed_frame(
    fixture: &Fixture,
    inner: &Server,
) -> Result<(Server, Page)> {
    let url = inner.url(&format!("/?hooks=1&cluster={}{ONE_REGION}", fixture.cluster_name("c")));
    let html = format!(
        "<!doctype html><title>Course</title><iframe sandbox=\"allow-scripts\" width=\"1200\" \
         height=\"800\" src=\"{}\"></iframe>",
        url.replace('&', "&amp;")
    );
    let pages = BTreeMap::from([("/course.html".to_owned(), html.into_bytes())]);
    let outer = fixture.serve(Hosting { pages, ..Hosting::default() }).await?;
    let page = Page::new(fixture.browser(&Options::default()).await?, &outer.url("/course.html"));
    page.session.driver.goto(page.url.as_str()).await?;
    page.session.driver.enter_frame(0).await?;
    Ok((outer, page))
}

#[tokio::test]
async fn sandboxed_frame_with_cors_uses_memory_disks() -> Result<()> {
    run_parallel(|fixture| async move {
        let inner = fixture.serve(Hosting { cors: true, ..Hosting::default() }).await?;
        let (_outer, page) = open_in_sandboxed_frame(&fixture, &inner).await?;
        page.wait_until_open().await?;
        check_memory_banner(&page).await?;
        check_put_and_get(&page).await
    })
    .await
}

/// Waits until the page shows a startup error whose `data-failed` code is `expected`.
async fn wait_for_startup_error(page: &Page, expected: &str) -> Result<()> {
    let script = "
        const failed = document.getElementById('failed');
        const seen = failed && getComputedStyle(failed).display !== 'none';
        return [document.documentElement.dataset.failed ?? '', seen ? failed.innerText : ''];";
    until(format!("the page reports {expected}"), TIMEOUT, || async {
        let (failed, text): (String, String) = page.eval(script, &[]).await?;
        Ok((failed == expected && text.trim().len() > 20).then_some(()))
    })
    .await
}

#[tokio::test]
async fn sandboxed_frame_without_cors_shows_static_error() -> Result<()> {
    run_parallel(|fixture| async move {
        let inner = fixture.serve(Hosting::default()).await?;
        let (_outer, page) = open_in_sandboxed_frame(&fixture, &inner).await?;
        wait_for_startup_error(&page, "sandbox").await
    })
    .await
}

#[tokio::test]
async fn missing_webassembly_or_workers_shows_error() -> Result<()> {
    run_parallel(|fixture| async move {
        let session = fixture.browser(&Options::default()).await?;
        for (name, failure) in [("WebAssembly", "no-wasm"), ("Worker", "no-worker")] {
            let prelude = Some(format!("delete globalThis.{name};"));
            let server = fixture.serve(Hosting { prelude, ..Hosting::default() }).await?;
            let page = Page::new(session.clone(), &server.url("/"));
            page.session.driver.goto(page.url.as_str()).await?;
            wait_for_startup_error(&page, failure).await?;
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn second_tab_can_take_over_cluster() -> Result<()> {
    run_parallel(|fixture| async move {
        let first = fixture.live_page("").await?;
        check_put_and_get(&first).await?;

        let driver = &first.session.driver;
        let (first_tab, second_tab) = (driver.window().await?, driver.new_tab().await?);
        driver.switch_to_window(second_tab.clone()).await?;
        let second = first.clone();
        driver.goto(second.url.as_str()).await?;
        second.wait_for_phase("elsewhere").await?;
        second.text(&by("blocking-screen")).await?;
        second.click(&by("take-over")).await?;
        second.wait_until_open().await?;
        check_put_and_get(&second).await?;

        driver.switch_to_window(first_tab).await?;
        first.wait_for_phase("taken-over").await?;
        first.text(&by("blocking-screen")).await.map(drop)
    })
    .await
}

#[tokio::test]
async fn conductor_panic_is_reported_and_preserves_disks() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.wait_for_leader().await?;
        page.put("kept", "1").await?;
        let before = page.frame().await?.event.segment;
        page.inject_fault(Hook::PanicConductor).await?;
        page.wait_for_phase("died").await?;
        page.text(&by("blocked-message")).await?;
        page.click(&by("restart")).await?;
        page.wait_until_open().await?;
        let after = page.wait_for_frame("the conductor has restarted", |frame| {
            (frame.event.segment > before).then_some(frame.event.segment)
        });
        ensure!(after.await? == before + 1);
        page.wait_for_leader().await?;
        let kept = page.get("kept").await?;
        ensure!(kept.as_deref() == Some("1"), "read {kept:?}");
        Ok(())
    })
    .await
}

/// Checks that the browser reported no violations of the content security policy.
async fn check_no_csp_violations(page: &Page, server: &Server) -> Result<()> {
    // Make one more request, so that any earlier violation reports reach the server first.
    let _: u16 = page.eval_async("return (await fetch('./early.js')).status", &[]).await?;
    let reports = server.requests().into_iter().filter(|request| request.path == CSP_REPORT_PATH);
    let reports = reports.count();
    ensure!(reports == 0, "{reports} CSP violations; see the browser console");
    Ok(())
}

#[tokio::test]
async fn page_runs_under_strict_csp_without_external_requests() -> Result<()> {
    run_parallel(|fixture| async move {
        let session = fixture.browser(&Options::default()).await?;
        for policy in [STRICT_CSP, SAME_ORIGIN_CSP] {
            let hosting = Hosting { policy: Some(policy.to_owned()), ..Hosting::default() };
            let server = fixture.serve(hosting).await?;
            let url =
                server.url(&format!("/?hooks=1&cluster={}{ONE_REGION}", fixture.cluster_name("c")));
            let page = Page::new(session.clone(), &url);
            page.open().await?;
            check_put_and_get(&page).await?;
            for id in ["section-raft", "section-regions", "section-process", "tab-disk"] {
                page.click(&by("store").with("store", "1")).await?;
                page.click(&by(id)).await?;
            }
            check_no_csp_violations(&page, &server).await?;
            let names = "return performance.getEntriesByType('resource').map((e) => e.name)";
            let names: Vec<String> = page.eval(names, &[]).await?;
            let is_own =
                |name: &&String| name.starts_with(&server.url("/")) || is_blob_or_data_url(name);
            let external: Vec<_> = names.iter().filter(|name| !is_own(name)).collect();
            ensure!(external.is_empty(), "external requests: {external:?}");
            let missing = server.requests().into_iter().find(|request| request.status != 200);
            ensure!(missing.is_none(), "a request failed: {missing:?}");
        }
        Ok(())
    })
    .await
}

fn is_blob_or_data_url(name: &str) -> bool {
    name.starts_with("blob:") || name.starts_with("data:")
}

#[tokio::test]
async fn page_runs_from_subpath() -> Result<()> {
    run_parallel(|fixture| async move {
        let path = format!("{SUB_PATH}?hooks=1&cluster={}{ONE_REGION}", fixture.cluster_name("c"));
        let page =
            Page::new(fixture.browser(&Options::default()).await?, &fixture.server.url(&path));
        page.open().await?;
        check_put_and_get(&page).await?;
        let outside =
            fixture.server.requests().into_iter().find(|request| {
                !request.path.starts_with(SUB_PATH) && request.path != "/favicon.ico"
            });
        ensure!(outside.is_none(), "request outside the subpath: {outside:?}");
        Ok(())
    })
    .await
}

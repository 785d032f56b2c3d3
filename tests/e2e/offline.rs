//! Tests of the offline cache.

use anyhow::Result;
use protocol::ReplayJob;
use serde_json::Value;
use tests::harness::{
    FileFault, Hosting, NextBuild, Page, Server, TIMEOUT, asset_dir, dist_dir, run_parallel, until,
};

use crate::deploys::{deployed, expired_pages, wait_for_build};

/// Script that fills the offline cache immediately. `boot.js` would do so only after a delay.
pub(crate) const FILL_CACHE_NOW: &str = "
    await navigator.serviceWorker.register('./offline.js');
    const { active } = await navigator.serviceWorker.ready;
    active.postMessage(document.querySelector('script[type=module]').src);";

/// Script that waits until the service worker is active and has cached the deployed build.
pub(crate) const WAIT_FOR_CACHE: &str = "
    await navigator.serviceWorker.ready;
    const list = await (await fetch('./files.json', { cache: 'no-store' })).json();
    for (;;) {
        const names = (await caches.keys()).filter((name) => name.endsWith(list.build));
        const page = new URL('./', location.href.split('?')[0]);
        for (const cacheName of names) if (await caches.match(page, { cacheName })) return;
        await new Promise((resolve) => setTimeout(resolve, 100));
    }";

/// Reloads the page. The driver's reload command would bypass the service worker in Firefox.
pub(crate) async fn reload_page(page: &Page) -> Result<()> {
    let reload = "window.isOld = true; location.reload(); return null;";
    page.eval::<Value>(reload, &[]).await?;
    until("the page has reloaded", TIMEOUT, || async {
        let is_new = "return !window.isOld || null";
        Ok(page.eval::<Option<bool>>(is_new, &[]).await.ok().flatten())
    })
    .await?;
    page.wait_for_phase("open").await
}

/// Reloads the page while offline.
pub(crate) async fn reload_offline(page: &Page, server: &Server) -> Result<()> {
    server.reconfigure(Hosting { is_down: true, ..Hosting::default() });
    reload_page(page).await
}

async fn wait_for_cache_count(page: &Page, expected: u32) -> Result<()> {
    until(format!("there are {expected} caches"), TIMEOUT, || async {
        let count: u32 = page.eval_async("return (await caches.keys()).length", &[]).await?;
        Ok((count == expected).then_some(()))
    })
    .await
}

#[tokio::test]
async fn new_build_replaces_cached_build_atomically() -> Result<()> {
    run_parallel(|fixture| async move {
        let server = &fixture.server;
        let next = NextBuild::new()?;
        server.reconfigure(expired_pages());
        let page = fixture.page("").await?;
        page.eval_async::<Value>(FILL_CACHE_NOW, &[]).await?;
        page.eval_async::<Value>(WAIT_FOR_CACHE, &[]).await?;

        // While the next build is only partially uploaded, the original build stays cached. The
        // open tab gets its replay worker from there.
        let faults = [("app.js", FileFault::Unavailable)].into();
        server.reconfigure(Hosting { faults, ..deployed(&next) });
        page.eval_async::<Value>(FILL_CACHE_NOW, &[]).await?;
        wait_for_cache_count(&page, 2).await?;
        page.run_replay_job(ReplayJob::Share { is_live: true }).await??;
        reload_offline(&page, server).await?;
        wait_for_build(&page, &asset_dir(&dist_dir())?).await?;

        // The service worker serves the cached page if the host responds slowly.
        server.reconfigure(deployed(&next));
        let next_assets = asset_dir(&next.dir)?;
        until("the page comes from the host", TIMEOUT, || async {
            reload_page(&page).await?;
            Ok(page.session.page_source().await?.contains(&next_assets).then_some(()))
        })
        .await?;
        page.eval_async::<Value>(FILL_CACHE_NOW, &[]).await?;
        wait_for_cache_count(&page, 1).await?;
        reload_offline(&page, server).await?;
        wait_for_build(&page, &next_assets).await?;

        // Simulate a development server at the same URL.
        server.reconfigure(Hosting::default());
        reload_page(&page).await?;
        wait_for_cache_count(&page, 0).await
    })
    .await
}

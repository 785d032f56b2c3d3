//! A tab runs one build, whatever the server does.

use anyhow::{Result, ensure};
use frames::ProcessStatus;
use tests::harness::{Hosting, NextBuild, Page, TIMEOUT, asset_dir, by, run_parallel, until};
use types::id::StoreId;

/// GitHub Pages, once everything in the browser's cache has expired.
pub(crate) fn expired_pages() -> Hosting {
    Hosting { expired: Some("/"), ..Hosting::github_pages() }
}

/// Files expire one by one, so a cached app can meet the engine of the next build.
fn expired_engine() -> Hosting {
    Hosting { expired: Some("/cluster-worker"), ..Hosting::github_pages() }
}

pub(crate) fn deployed(build: &NextBuild) -> Hosting {
    Hosting { dist: Some(build.dir.clone()), ..expired_pages() }
}

/// Waits until the page has opened its cluster with the assets in `assets`, and with no others.
pub(crate) async fn wait_for_build(page: &Page, assets: &str) -> Result<()> {
    let script = "
        const urls = performance.getEntriesByType('resource').map((entry) => entry.name)
            .filter((url) => url.includes('/assets/'));
        return document.documentElement.dataset.phase === 'open'
            && urls.length > 0 && urls.every((url) => url.includes(arguments[0]));";
    until(format!("the page runs {assets}"), TIMEOUT, || async {
        // Scripts fail while the page is reloading.
        Ok(page.eval(script, &[assets.into()]).await.unwrap_or(false).then_some(()))
    })
    .await
}

async fn crash_and_restart(page: &Page) -> Result<()> {
    let store = StoreId::new(1);
    page.crash(store).await?;
    page.wait_for_state(store, &ProcessStatus::Crashed).await?;
    page.start_store(store).await?;
    page.wait_for_state(store, &ProcessStatus::Up).await.map(drop)
}

#[tokio::test]
async fn store_restarts_without_network() -> Result<()> {
    run_parallel(|fixture| async move {
        fixture.server.reconfigure(expired_pages());
        let page = fixture.live_page("&stores=3").await?;
        page.wait_for_convergence().await?;
        fixture.server.reconfigure(Hosting { is_down: true, ..Hosting::default() });
        crash_and_restart(&page).await
    })
    .await
}

#[tokio::test]
async fn tab_outlives_deploy_and_reload_updates_it() -> Result<()> {
    run_parallel(|fixture| async move {
        let next = NextBuild::new()?;
        fixture.server.reconfigure(expired_pages());
        let page = fixture.live_page("&stores=3").await?;
        page.wait_for_convergence().await?;
        fixture.server.reconfigure(deployed(&next));
        crash_and_restart(&page).await?;

        // The first write needs the replay worker, which the server has deleted.
        page.put("kept", "1").await?;
        page.click(&by("download-reload")).await?;
        wait_for_build(&page, &asset_dir(&next.dir)?).await?;
        page.wait_until_open().await?;
        page.wait_for_leader().await?;
        ensure!(page.get("kept").await?.as_deref() == Some("1"));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn reload_after_deploy_uses_no_cached_file_of_old_build() -> Result<()> {
    run_parallel(|fixture| async move {
        let next = NextBuild::new()?;
        fixture.server.reconfigure(expired_engine());
        let page = fixture.page("").await?;
        fixture.server.reconfigure(deployed(&next));
        crate::offline::reload_page(&page).await?;
        wait_for_build(&page, &asset_dir(&next.dir)?).await
    })
    .await
}

#[tokio::test]
async fn cached_page_without_its_engine_updates() -> Result<()> {
    run_parallel(|fixture| async move {
        let next = NextBuild::new()?;
        fixture.server.reconfigure(expired_engine());
        let page = fixture.page("").await?;
        page.session.driver.goto("about:blank").await?;
        fixture.server.reconfigure(deployed(&next));
        page.session.driver.goto(&page.url).await?;
        // The page reloads by itself only if it misses the engine before the app has started.
        let script = "document.querySelector('[data-testid=download-reload]')?.click();
            return document.documentElement.dataset.phase === 'open';";
        until("the cluster opens", TIMEOUT, || async {
            Ok(page.eval(script, &[]).await.unwrap_or(false).then_some(()))
        })
        .await?;
        wait_for_build(&page, &asset_dir(&next.dir)?).await
    })
    .await
}

#[tokio::test]
async fn cached_page_without_its_assets_updates_itself() -> Result<()> {
    run_parallel(|fixture| async move {
        let next = NextBuild::new()?;
        let page = crate::downloads::visit(&fixture, &fixture.server.url("/early.js")).await?;
        let url = fixture.page_url("&disks=simulated");
        fixture.server.reconfigure(Hosting::github_pages());
        let cache_page = "return (await fetch(a[0])).text()";
        page.eval_async::<String>(cache_page, &[url.clone().into()]).await?;
        fixture.server.reconfigure(deployed(&next));
        page.session.driver.goto(url).await?;
        wait_for_build(&page, &asset_dir(&next.dir)?).await?;
        let requests = fixture.server.requests();
        let mut missing = requests.iter().filter(|request| request.status == 404);
        ensure!(missing.any(|request| request.path.ends_with("boot.js")), "nothing was cached");
        Ok(())
    })
    .await
}

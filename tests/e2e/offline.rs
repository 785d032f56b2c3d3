//! Tests of the offline cache.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use serde::Deserialize;
use serde_json::{Value, json};
use tests::harness::{Hosting, Options, Page, SUB_PATH, Server, TIMEOUT, run_parallel, until};

/// Script that fills the offline cache immediately. `boot.js` would do so only after a delay.
const FILL_CACHE_NOW: &str = "
    await navigator.serviceWorker.register('./offline.js');
    (await navigator.serviceWorker.ready).active.postMessage(null);";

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

/// Script that creates a build named `a[0]`: it tags the page and `boot.js` with that name, and
/// updates their hashes in the file list. `a[1]` is code to prepend to `boot.js`.
pub(crate) const CREATE_BUILD: &str = "
    const hash = async (text) => {
        const bytes = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(text));
        return 'sha256-' + btoa(String.fromCharCode(...new Uint8Array(bytes)));
    };
    const read = async (name) => (await fetch(name, { cache: 'no-store' })).text();
    const page = (await read('./')).replace('<html', `<html data-page='${a[0]}'`);
    const script = `document.documentElement.dataset.script = '${a[0]}';` + a[1]
        + await read('boot.js');
    const list = JSON.parse(await read('files.json'));
    list.build = a[0];
    list.page = await hash(page);
    list.files['boot.js'] = await hash(script);
    return { page, script, list: JSON.stringify(list) };";

/// Script that returns the build names that `CREATE_BUILD` added to the page and to `boot.js`. Both
/// are empty for the original build.
const READ_BUILD_NAMES: &str = "
    const { page, script } = document.documentElement.dataset;
    return [page ?? '', script ?? ''];";

#[derive(Deserialize)]
pub(crate) struct Build {
    page: String,
    script: String,
    list: String,
}

impl Build {
    /// Returns a server configuration that serves this build. If `with_script` is false, the
    /// build's `boot.js` is left out to simulate a partial upload.
    pub(crate) fn to_hosting(&self, with_script: bool) -> Hosting {
        let mut pages = BTreeMap::from([
            (SUB_PATH.to_owned(), self.page.clone().into_bytes()),
            (format!("{SUB_PATH}files.json"), self.list.clone().into_bytes()),
        ]);
        if with_script {
            pages.insert(format!("{SUB_PATH}boot.js"), self.script.clone().into_bytes());
        }
        Hosting { pages, ..cacheable_hosting() }
    }
}

pub(crate) fn cacheable_hosting() -> Hosting {
    Hosting { cacheable: true, ..Hosting::default() }
}

/// Reloads the page and returns the names of the builds that the HTML and `boot.js` came from. The
/// driver's reload command would bypass the service worker in Firefox.
async fn reload_page(page: &Page) -> Result<[String; 2]> {
    let reload = "window.isOld = true; location.reload(); return null;";
    page.eval::<Value>(reload, &[]).await?;
    until("the page has reloaded", TIMEOUT, || async {
        let is_new = "return !window.isOld || null";
        Ok(page.eval::<Option<bool>>(is_new, &[]).await.ok().flatten())
    })
    .await?;
    page.wait_for_phase("open").await?;
    page.eval(READ_BUILD_NAMES, &[]).await
}

/// Reloads until the page comes from `build`. The service worker may serve the cached build first
/// if the host responds slowly.
async fn wait_for_build(page: &Page, build: &str) -> Result<()> {
    until(format!("the page is the {build} build"), TIMEOUT, || async {
        let [page, script] = reload_page(page).await?;
        ensure!(
            page == script,
            "the page is from build {page:?}, but its script is from {script:?}"
        );
        Ok((page == build).then_some(()))
    })
    .await
}

/// Reloads the page while offline.
pub(crate) async fn reload_offline(page: &Page, server: &Server) -> Result<[String; 2]> {
    server.reconfigure(Hosting { is_down: true, ..Hosting::default() });
    reload_page(page).await
}

#[tokio::test]
async fn new_build_replaces_cached_build_atomically() -> Result<()> {
    run_parallel(|fixture| async move {
        let server = fixture.serve(cacheable_hosting()).await?;
        let session = fixture.browser(&Options::default()).await?;
        let page = Page::new(session, &server.url(&format!("{SUB_PATH}?disks=simulated")));
        page.session.driver.goto(page.url.as_str()).await?;
        page.wait_for_phase("open").await?;
        page.eval_async::<Value>(FILL_CACHE_NOW, &[]).await?;
        page.eval_async::<Value>(WAIT_FOR_CACHE, &[]).await?;
        let second: Build = page.eval_async(CREATE_BUILD, &[json!("second"), json!("")]).await?;
        let third: Build = page.eval_async(CREATE_BUILD, &[json!("third"), json!("")]).await?;

        // While the second build is only partially uploaded, the original build stays cached.
        server.reconfigure(second.to_hosting(false));
        reload_page(&page).await?;
        ensure!(reload_offline(&page, &server).await? == ["", ""]);

        server.reconfigure(second.to_hosting(true));
        wait_for_build(&page, "second").await?;
        page.eval_async::<Value>(FILL_CACHE_NOW, &[]).await?;
        page.eval_async::<Value>(WAIT_FOR_CACHE, &[]).await?;
        ensure!(reload_offline(&page, &server).await? == ["second", "second"]);

        // Simulate a development server at the same URL.
        server.reconfigure(Hosting { cacheable: false, ..third.to_hosting(true) });
        wait_for_build(&page, "third").await?;
        let count_caches = "return (await caches.keys()).length;";
        ensure!(page.eval_async::<u64>(count_caches, &[]).await? == 0);
        Ok(())
    })
    .await
}

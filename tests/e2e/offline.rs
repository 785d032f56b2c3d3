//! Tests of the copy that a browser keeps of the page.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use serde::Deserialize;
use serde_json::{Value, json};
use tests::harness::{Hosting, Options, PATIENCE, Page, SUB_PATH, Server, beside, until};

/// Makes the copy now. `boot.js` does it later, when a visitor has stayed for a while.
const COPY: &str = "
    await navigator.serviceWorker.register('./offline.js');
    (await navigator.serviceWorker.ready).active.postMessage(null);";

/// Waits until there is a copy of the build on the host.
pub(crate) const COPIED: &str = "
    const list = await (await fetch('./files.json', { cache: 'no-store' })).json();
    for (;;) {
        const names = (await caches.keys()).filter((name) => name.endsWith(list.build));
        const page = new URL('./', location.href.split('?')[0]);
        for (const cacheName of names) if (await caches.match(page, { cacheName })) return;
        await new Promise((resolve) => setTimeout(resolve, 100));
    }";

/// Makes another build: the page and a script name it, and the list has their new hashes. `a[1]` is
/// code that runs first in the script.
const NEXT_BUILD: &str = "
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

/// Makes the timers of a script a hundred times faster. `boot.js` makes the copy when a visitor has
/// stayed for a while.
const FAST_TIMERS: &str = "const setTimeout = (task, ms) => self.setTimeout(task, ms / 100);";

/// The builds of the page and of its script; empty for the first one.
const SHOWN: &str = "
    const { page, script } = document.documentElement.dataset;
    return [page ?? '', script ?? ''];";

#[derive(Deserialize)]
struct Build {
    page: String,
    script: String,
    list: String,
}

impl Build {
    /// Hosts this build. Without its script, it is a host in the middle of an upload.
    fn hosted(&self, with_script: bool) -> Hosting {
        let mut pages = BTreeMap::from([
            (SUB_PATH.to_owned(), self.page.clone().into_bytes()),
            (
                format!("{SUB_PATH}files.json"),
                self.list.clone().into_bytes(),
            ),
        ]);
        if with_script {
            pages.insert(
                format!("{SUB_PATH}boot.js"),
                self.script.clone().into_bytes(),
            );
        }
        Hosting {
            pages,
            ..static_host()
        }
    }
}

fn static_host() -> Hosting {
    Hosting {
        copies: true,
        ..Hosting::default()
    }
}

/// Loads the page again, and returns the builds of the page and of its script. The driver's own
/// command would bypass the copy in Firefox.
async fn again(page: &Page) -> Result<[String; 2]> {
    let reload = "window.isOld = true; location.reload(); return null;";
    page.script::<Value>(reload, &[]).await?;
    until("the page is loaded again", PATIENCE, || async {
        let is_new = "return !window.isOld || null";
        Ok(page
            .script::<Option<bool>>(is_new, &[])
            .await
            .ok()
            .flatten())
    })
    .await?;
    page.phase("open").await?;
    page.script(SHOWN, &[]).await
}

/// Loads the page again until it is this build. While the host is too slow, it stays the old one.
async fn turns_into(page: &Page, build: &str) -> Result<()> {
    until(
        format!("the page is the {build} build"),
        PATIENCE,
        || async {
            let [page, script] = again(page).await?;
            ensure!(
                page == script,
                "the page is of {page:?}, its script of {script:?}"
            );
            Ok((page == build).then_some(()))
        },
    )
    .await
}

/// Loads the page again without a network.
async fn without_network(page: &Page, server: &Server) -> Result<[String; 2]> {
    server.change(Hosting {
        is_down: true,
        ..Hosting::default()
    });
    again(page).await
}

#[tokio::test]
async fn after_one_visit_the_page_opens_without_a_network() -> Result<()> {
    beside(|bench| async move {
        let server = bench.host(static_host()).await?;
        let session = bench.browser(&Options::default()).await?;
        let page = Page::new(session, &server.url(&format!("{SUB_PATH}?stores=3")));
        // Any file of the host will do to make a build.
        let file = server.url(&format!("{SUB_PATH}offline.js"));
        page.session.driver.goto(file.as_str()).await?;
        let fast = [json!("fast"), json!(FAST_TIMERS)];
        let fast: Build = page.task(NEXT_BUILD, &fast).await?;
        server.change(fast.hosted(true));

        page.session.driver.goto(page.url.as_str()).await?;
        page.phase("open").await?;
        page.task::<Value>(COPIED, &[]).await?;
        ensure!(without_network(&page, &server).await? == ["fast", "fast"]);
        let leader = "return document.querySelector('[data-leader]')?.dataset.leader || null";
        let leader = until("a store leads", PATIENCE, || async {
            page.script::<Option<String>>(leader, &[]).await
        });
        leader.await?;
        Ok(())
    })
    .await
}

#[tokio::test]
async fn a_new_build_replaces_the_old_one_whole_at_the_next_visit() -> Result<()> {
    beside(|bench| async move {
        let server = bench.host(static_host()).await?;
        let session = bench.browser(&Options::default()).await?;
        let page = Page::new(session, &server.url(SUB_PATH));
        page.session.driver.goto(page.url.as_str()).await?;
        page.phase("open").await?;
        page.task::<Value>(COPY, &[]).await?;
        page.task::<Value>(COPIED, &[]).await?;
        let second: Build = page.task(NEXT_BUILD, &[json!("second"), json!("")]).await?;
        let third: Build = page.task(NEXT_BUILD, &[json!("third"), json!("")]).await?;

        // While only a part of a build is on the host, the copy stays that of the first one.
        server.change(second.hosted(false));
        again(&page).await?;
        ensure!(without_network(&page, &server).await? == ["", ""]);

        server.change(second.hosted(true));
        turns_into(&page, "second").await?;
        page.task::<Value>(COPY, &[]).await?;
        page.task::<Value>(COPIED, &[]).await?;
        ensure!(without_network(&page, &server).await? == ["second", "second"]);

        // Somebody works on the page at the same address.
        server.change(Hosting {
            copies: false,
            ..third.hosted(true)
        });
        turns_into(&page, "third").await?;
        let copies = "return (await caches.keys()).length;";
        ensure!(page.task::<u64>(copies, &[]).await? == 0);
        Ok(())
    })
    .await
}

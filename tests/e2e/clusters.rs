//! Tests that multiple clusters in one browser never overwrite each other's data.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use app_logic::commands::CONTINUE_FROM_PAST;
use cluster::{Recording, SavedCluster};
use frames::{ProcessStatus, StoreFrame, action::Action};
use serde_json::{Value, json};
use tests::harness::{
    Hosting, ONE_REGION, Options, Page, TIMEOUT, asset_dir, by, dist_dir, run_parallel,
    storage_name, until,
};
use types::{
    id::StoreId,
    store::{AdminCommand, AdminRequest},
    time::VirtualTime,
};

use crate::rows::press;

/// Query parameters for timeouts that are so long that a stalled worker causes neither an election
/// nor a client timeout. Call [`elect_leader`] to get a leader.
pub(crate) const LONG_TIMEOUTS: &str = "&election_ticks=400&client_timeout_ms=60000";

/// Script that returns the encoded state that is saved in the cluster database `a[0]`.
const READ_SAVED_CLUSTER: &str = "
    const database = await new Promise((resolve, reject) => {
        const request = indexedDB.open(a[0]);
        request.onsuccess = () => resolve(request.result);
        request.onerror = () => reject(request.error);
    });
    const table = database.transaction('cluster').objectStore('cluster');
    const row = await new Promise((resolve) => {
        table.get('saved').onsuccess = (event) => resolve(event.target.result);
    });
    database.close();
    return Array.from(new Uint8Array(row.bytes));";

/// Script that deletes the recording in the cluster database `a[0]`.
const CLEAR_RECORDING: &str = "
    const request = indexedDB.open(a[0]);
    await new Promise((resolve) => { request.onsuccess = resolve; });
    const transaction = request.result.transaction('recording', 'readwrite');
    transaction.objectStore('recording').clear();
    await new Promise((resolve) => { transaction.oncomplete = resolve; });
    request.result.close();
    return null;";

/// Waits until the run is saved up to the time `now`. Saving is asynchronous, so a reload can lose
/// the latest events.
pub(crate) async fn wait_until_saved(page: &Page, now: VirtualTime) -> Result<()> {
    let read_name = "return document.documentElement.dataset.cluster";
    let name: String = page.eval(read_name, &[]).await?;
    let database = [json!(storage_name(&name))];
    until("the run is saved", TIMEOUT, || async {
        let bytes: Vec<u8> = page.eval_async(READ_SAVED_CLUSTER, &database).await?;
        Ok((SavedCluster::decode(&bytes)?.now >= now).then_some(()))
    })
    .await
}

/// Starts an election on `store` once all stores are up, and returns the elected leader.
pub(crate) async fn elect_leader(page: &Page, store: StoreId) -> Result<StoreFrame> {
    let is_ready = |store: &StoreFrame| store.status == ProcessStatus::Up && store.peer.is_some();
    let region = page.wait_for_frame("all stores are up", |frame| {
        frame.stores.iter().all(is_ready).then_some(frame.region.id)
    });
    let (region, command) = (region.await?, AdminCommand::Campaign);
    let request = AdminRequest { region, command };
    page.act(Action::Admin { store, request }).await?;
    page.wait_for_leader().await
}

/// Opens another tab in the same browser and switches to it.
pub(crate) async fn open_tab(page: &Page, url: &str) -> Result<Page> {
    let driver = &page.session.driver;
    let window = driver.new_tab().await?;
    driver.switch_to_window(window).await?;
    let page = Page::new(page.session.clone(), url);
    page.open().await?;
    Ok(page)
}

/// Returns the page's URL, or `None` while the page is navigating.
async fn current_url(page: &Page) -> Option<String> {
    page.eval("return location.href", &[]).await.ok()
}

/// Continues in a copy from the current playback position, and returns the cluster's URL.
pub(crate) async fn create_copy(page: &Page) -> Result<String> {
    let before: String = page.eval("return location.href", &[]).await?;
    page.find(&by("past")).await?;
    page.click(&by("speed-menu")).await?;
    page.click(&by(&format!("menu-{}", CONTINUE_FROM_PAST.command().id()))).await?;
    until("the URL changes", TIMEOUT, || async {
        Ok(current_url(page).await.filter(|after| *after != before))
    })
    .await
}

#[tokio::test]
async fn share_link_in_second_tab_leaves_cluster_in_first() -> Result<()> {
    run_parallel(|fixture| async move {
        let first = fixture.live_page("").await?;
        let first_window = first.session.driver.window().await?;
        first.wait_for_leader().await?;
        first.click(&by("share-open")).await?;
        let link = first.find(&by("share-link")).await?.value().await?.unwrap_or_default();
        let run = link.find("#run=").map_or("", |start| &link[start..]);
        ensure!(!run.is_empty(), "{link} has no run");
        let second = open_tab(&first, &format!("{}{run}", first.url)).await?;
        second.find(&by("past")).await?;
        first.session.driver.switch_to_window(first_window).await?;
        first.put("still", "here").await.map(drop)
    })
    .await
}

#[tokio::test]
async fn copy_continues_the_run_and_then_restarts_from_its_disks() -> Result<()> {
    run_parallel(|fixture| async move {
        let params = format!("&stores=3{LONG_TIMEOUTS}");
        let page = fixture.live_page(&params).await?;
        let leader = elect_leader(&page, StoreId::new(1)).await?;
        page.put("before", "1").await?;
        page.put("left", "2").await?;
        press(&page, ",").await?;
        page.wait_for_data(&by("past"), "seeking", "false").await?;
        let copy_url = create_copy(&page).await?;
        page.wait_until_open().await?;
        page.put("after", "3").await?;
        let current = page.wait_for_leader().await?;
        let identity = |store: &StoreFrame| (store.id, store.term, store.incarnation);
        ensure!(identity(&current) == identity(&leader), "{current:?}");

        let follower = StoreId::new(3);
        page.wait_for_convergence().await?;
        page.crash(follower).await?;
        page.put("later", "4").await?;
        wait_until_saved(&page, page.frame().await?.now).await?;
        page.session.driver.goto(fixture.server.url("/?view=submissions")).await?;
        let name = copy_url.split(['=', '&']).nth(1).unwrap_or_default();
        page.eval_async::<Value>(CLEAR_RECORDING, &[json!(storage_name(name))]).await?;
        page.session.driver.goto(copy_url.as_str()).await?;
        page.wait_until_open().await?;
        page.start_store(follower).await?;
        let current = elect_leader(&page, leader.id).await?;
        ensure!(current.incarnation > leader.incarnation, "the stores were not restarted");
        for key in ["before", "after", "later"] {
            ensure!(page.get(key).await?.is_some(), "{key} is lost");
        }
        Ok(())
    })
    .await
}

/// Script that makes every write in a worker fail as if browser storage were full.
pub(crate) const SIMULATE_FULL_STORAGE: &str = "
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (...row) {
        const { transaction } = this;
        const value = new DOMException('', 'QuotaExceededError');
        Object.defineProperty(transaction, 'error', { value, configurable: true });
        queueMicrotask(() => { try { transaction.abort(); } catch {} });
        return put.apply(this, row);
    };\n";

#[tokio::test]
async fn full_storage_allows_reads_and_exports() -> Result<()> {
    run_parallel(|fixture| async move {
        let server = fixture.serve(Hosting::default()).await?;
        let page_url = |cluster: &str| {
            let query = format!("/?hooks=1&cluster={cluster}{ONE_REGION}");
            server.url(&query)
        };
        let session = fixture.browser(&Options::default()).await?;
        let other = Page::new(session.clone(), &page_url("other"));
        other.open().await?;
        let page = Page::new(session, &page_url("mine"));
        page.open().await?;
        page.wait_for_leader().await?;
        page.put("kept", "1").await?;
        page.wait_for_convergence().await?;
        let path = format!("{}/cluster-worker.js", asset_dir(&dist_dir())?);
        let worker = std::fs::read_to_string(dist_dir().join(&path))?;
        let full = format!("{SIMULATE_FULL_STORAGE}{worker}").into_bytes();
        server.reconfigure(Hosting {
            pages: BTreeMap::from([(format!("/{path}"), full)]),
            ..Hosting::default()
        });
        page.open().await?;
        let text = page.text(&by("banner-memory")).await?;
        ensure!(text.contains("storage is full"), "banner: {text:?}");
        page.wait_for_leader().await?;
        ensure!(page.get("kept").await?.as_deref() == Some("1"));
        let disks = page.disk_images().await?;
        ensure!(disks.iter().all(|(_, disk)| !disk.rows.is_empty()));
        let recording = Recording::decode(&page.recording().await?)?;
        ensure!(recording.segments.len() == 2, "the recording is incomplete");

        page.click(&by("do-your-clusters")).await?;
        page.click(&by("stored-cluster").with("cluster", "other").inside("cluster-delete")).await?;
        page.click(&by("cluster-delete-yes")).await?;
        let names = "return (await indexedDB.databases()).map((found) => found.name)";
        until("the other cluster is deleted", TIMEOUT, || async {
            let names: Vec<String> = page.eval_async(names, &[]).await?;
            let exists = names.iter().any(|name| name.starts_with(&storage_name("other")));
            Ok((!exists).then_some(()))
        })
        .await?;
        page.click(&by("dialog-close")).await?;
        server.reconfigure(Hosting::default());
        page.click(&by("banner-retry")).await?;
        page.click(&by("confirm-yes")).await?;
        let read_disks = "return document.documentElement.dataset.disks ?? ''";
        until("the disks are in IndexedDB", TIMEOUT, || async {
            let disks: Option<String> = page.eval(read_disks, &[]).await.ok();
            Ok(disks.filter(|disks| disks == "indexeddb").map(drop))
        })
        .await?;
        page.wait_until_open().await?;
        page.wait_for_leader().await?;
        ensure!(page.get("kept").await?.as_deref() == Some("1"));
        Ok(())
    })
    .await
}

mod nightly {
    use super::*;

    #[tokio::test]
    #[ignore = "slow: repeats another test with more cases"]
    async fn copies_created_in_two_tabs_get_separate_clusters() -> Result<()> {
        run_parallel(|fixture| async move {
            let first = fixture.live_page("&scenario=election").await?;
            let driver = &first.session.driver;
            let first_window = driver.window().await?;
            first.find(&by("past")).await?;
            // Open the second tab before the first tab creates its copy.
            let scenario_url = first.url.replace("cluster=c", "cluster=d");
            let second = open_tab(&first, &scenario_url).await?;
            second.find(&by("past")).await?;
            let second_window = driver.window().await?;
            driver.switch_to_window(first_window.clone()).await?;
            let first_url = create_copy(&first).await?;
            first.wait_until_open().await?;
            first.wait_for_leader().await?;
            first.put("kept", "1").await?;
            wait_until_saved(&first, first.frame().await?.now).await?;
            driver.switch_to_window(second_window.clone()).await?;
            let second_url = create_copy(&second).await?;
            driver.switch_to_window(first_window).await?;
            driver.goto(first_url.as_str()).await?;
            first.wait_until_open().await?;
            first.wait_for_leader().await?;
            let kept = first.get("kept").await?;
            ensure!(kept.as_deref() == Some("1"), "an acknowledged key reads {kept:?}");
            ensure!(first_url != second_url, "both tabs are at {first_url}");
            driver.switch_to_window(second_window).await?;
            second.wait_until_open().await?;
            second.wait_for_leader().await.map(drop)
        })
        .await
    }
}

mod chromium {
    use super::*;

    #[tokio::test]
    async fn duplicate_cluster_name_prompts_user() -> Result<()> {
        run_parallel(|fixture| async move {
            let page = fixture.live_page("&stores=3").await?;
            page.wait_for_leader().await?;
            page.put("kept", "1").await?;
            page.click(&by("settings-open")).await?;
            page.click(&by("menu-new-cluster")).await?;
            page.fill(&by("other-cluster"), &fixture.cluster_name("c")).await?;
            page.click(&by("dialog-apply")).await?;
            page.find(&by("banner-settings")).await?;
            page.wait_until_open().await?;
            page.wait_for_leader().await?;
            ensure!(page.get("kept").await?.as_deref() == Some("1"));
            page.click(&by("banner-beside")).await?;
            until("another cluster is open", TIMEOUT, || async {
                let url = current_url(&page).await;
                Ok(url.filter(|url| url.contains("cluster=cluster-")).map(drop))
            })
            .await?;
            page.wait_until_open().await?;
            ensure!(!page.is_visible(&by("banner-settings")).await?);
            page.wait_for_leader().await?;
            ensure!(page.get("kept").await?.is_none(), "the old cluster is open");
            Ok(())
        })
        .await
    }
}

//! Tests of a release that hosts two versions of the simulation engine on one static server: the
//! current version and the next one.
//!
//! The next engine is compiled from the same sources with the feature `next-engine`, which changes
//! its version and its random number sequence. `cargo xtask test --all` builds that engine and the
//! test sites.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use cluster::{ENGINE_VERSION, Recording, sim::Simulation};
use protocol::link::encode_fragment;
use serde_json::{Value, json};
use simulator::golden::{self, Golden};
use tests::harness::{
    Fixture, Hosting, ONE_REGION, Options, Page, SIMULATED_DISKS, SUB_PATH, Server, TIMEOUT, by,
    run_parallel, until,
};
use types::time::VirtualTime;

use crate::{clusters::SIMULATE_FULL_STORAGE, lab::DROP_FILE, offline::WAIT_FOR_CACHE, screens};

const OLD_ENGINE: u32 = ENGINE_VERSION;
const NEW_ENGINE: u32 = ENGINE_VERSION + 1;
/// A recording made by the current engine.
const RECORDING: &[u8] = include_bytes!("../fixtures/run.recording");

/// Script that lists the engine directories in each cached build.
const LIST_CACHED_ENGINE_DIRS: &str = r"
    const names = (await caches.keys()).filter((name) => !name.endsWith(' ')).sort();
    return await Promise.all(names.map(async (name) => {
        const files = await (await caches.open(name)).keys();
        return [...new Set(files.map(({ url }) => /\/(e\d+\/)/.exec(url)?.[1] ?? ''))];
    }));";

/// A release site served from a subdirectory, and the browser page that visits it.
struct TestSite {
    server: Server,
    page: Page,
}

impl TestSite {
    /// Serves a prebuilt site and opens a browser. Pass `both` as `site` to include both engines,
    /// or `newest` to include only the next one.
    async fn new(fixture: &Fixture, site: &str, hosting: Hosting) -> Result<Self> {
        let sites = std::env::var_os("E2E_RELEASES").map(PathBuf::from);
        let sites =
            sites.context("run `cargo xtask test --all --only e2e-chromium -- releases`")?;
        let server = Server::start(&sites.join(site), hosting).await?;
        let session = fixture.browser(&Options::default()).await?;
        let page = Page::new(session, &server.url(SUB_PATH));
        Ok(Self { server, page })
    }

    fn url(&self, path: &str) -> String {
        self.server.url(&format!("{SUB_PATH}{path}"))
    }

    async fn navigate(&self, path: &str) -> Result<()> {
        let driver = &self.page.session.driver;
        // A URL that differs only in its fragment would not trigger a load.
        driver.goto("about:blank").await?;
        Ok(driver.goto(self.url(path)).await?)
    }

    /// Waits until the page has loaded engine version `engine` from the directory `e<engine>/`.
    async fn wait_for_engine(&self, engine: u32) -> Result<()> {
        let script = "const { engine, phase } = document.documentElement.dataset;
            return location.href.startsWith(a[0]) && engine == a[1] && phase === 'open';";
        let args = [json!(self.url(&format!("e{engine}/"))), json!(engine)];
        until(format!("engine {engine} is open"), TIMEOUT, || async {
            // Ignore errors, because scripts fail while the page is navigating.
            let is_open = self.page.eval_async::<bool>(script, &args).await;
            Ok(is_open.unwrap_or(false).then_some(()))
        })
        .await
    }

    async fn open(&self, path: &str, engine: u32) -> Result<()> {
        self.navigate(path).await?;
        self.wait_for_engine(engine).await
    }

    /// Creates a share link in the page at `path`. Returns the link and the hash of its run.
    async fn create_share_link(&self, path: &str, engine: u32) -> Result<(String, u64)> {
        let page = &self.page;
        self.open(&format!("{path}?hooks=1{SIMULATED_DISKS}"), engine).await?;
        page.wait_until_open().await?;
        page.crash(page.wait_for_leader().await?.id).await?;
        page.pause().await?;
        let hash = page.state_hashes().await?.run;
        page.click(&by("share-open")).await?;
        let read = "return document.querySelector('[data-testid=share-link]')?.value ?? null";
        let link = until("the share link is shown", TIMEOUT, || page.eval(read, &[])).await?;
        Ok((link, hash))
    }
}

async fn wait_for_run_hash(page: &Page, hash: u64) -> Result<()> {
    page.wait_for_data(&by("past"), "moving", "false").await?;
    let hash = format!("{hash:016x}");
    page.wait_for_data(&by("run-hash"), "value", &hash).await
}

/// Checks that the notice selected by `data-text="<text>"` mentions engine version `engine`.
async fn assert_engine_notice(page: &Page, text: &str, engine: u32) -> Result<()> {
    let line = page.text(&by("engine-line").with("text", text)).await?;
    let name = format!("engine {engine}");
    ensure!(line.to_lowercase().contains(&name), "unexpected text: {line:?}");
    Ok(())
}

/// Returns a copy of `recording` that is labeled with engine version `engine`.
fn with_engine_version(recording: &[u8], engine: u32) -> Result<Recording> {
    let mut recording = Recording::decode(recording)?;
    for segment in &mut recording.segments {
        segment.engine_version = engine;
    }
    Ok(recording)
}

fn final_run_hash(recording: &[u8]) -> Result<u64> {
    let last = Recording::decode(recording)?.segments.pop();
    Ok(last.context("no segment")?.end.run_hash)
}

fn hosting_with_files<const N: usize>(files: [(&str, Vec<u8>); N]) -> Hosting {
    let pages = files.map(|(name, bytes)| (format!("{SUB_PATH}{name}"), bytes));
    Hosting { pages: BTreeMap::from(pages), cors: true, ..Hosting::default() }
}

#[tokio::test]
#[ignore = "requires a second engine build"]
async fn golden_hash_is_specific_to_engine() -> Result<()> {
    run_parallel(|fixture| async move {
        let (seed, hash) = Golden::parse(golden::FILE).context("invalid golden file")?.runs[0];
        let end = VirtualTime::new(golden::VIRTUAL_SECONDS * 1_000_000);
        let mut run = Simulation::<cluster::Server>::new(simulator::random_config(seed, end));
        run.run_until(end);
        let relabeled = with_engine_version(run.recording(), NEW_ENGINE)?.encode();
        let files = [("golden", run.recording().to_vec()), ("claimed", relabeled)];
        let site = TestSite::new(&fixture, "both", hosting_with_files(files)).await?;

        site.open(&format!("?recording=golden{SIMULATED_DISKS}"), OLD_ENGINE).await?;
        wait_for_run_hash(&site.page, hash).await?;
        assert_engine_notice(&site.page, "made", OLD_ENGINE).await?;

        // The next engine produces a different run from the same seed and inputs.
        site.open(&format!("?recording=claimed{SIMULATED_DISKS}"), NEW_ENGINE).await?;
        let notice = by("notice").with("notice", "NoRecording");
        let notice = site.page.text(&notice).await?;
        ensure!(notice.contains("at event"), "unexpected notice: {notice:?}");
        Ok(())
    })
    .await
}

#[tokio::test]
#[ignore = "requires a second engine build"]
async fn share_link_opens_in_engine_that_created_it() -> Result<()> {
    run_parallel(|fixture| async move {
        let site = TestSite::new(&fixture, "both", Hosting::default()).await?;
        let page = &site.page;
        let (link, hash) = site.create_share_link(&format!("e{OLD_ENGINE}/"), OLD_ENGINE).await?;
        let (dir, run) = link.split_once('#').context("the link has no fragment")?;
        ensure!(dir == site.url(&format!("e{OLD_ENGINE}/")), "{link}");
        // Links from before the first release have no engine directory.
        site.open(&format!("?stores=3#{run}"), OLD_ENGINE).await?;
        wait_for_run_hash(page, hash).await?;
        assert_engine_notice(page, "made", OLD_ENGINE).await?;

        let (link, hash) = site.create_share_link("", NEW_ENGINE).await?;
        let (_, run) = link.split_once('#').context("the link has no fragment")?;
        site.open(&format!("e{OLD_ENGINE}/?stores=3#{run}"), NEW_ENGINE).await?;
        wait_for_run_hash(page, hash).await?;
        assert_engine_notice(page, "made-by-newest", NEW_ENGINE).await
    })
    .await
}

#[tokio::test]
#[ignore = "requires a second engine build"]
async fn dropped_recording_opens_in_original_engine() -> Result<()> {
    run_parallel(|fixture| async move {
        let site = TestSite::new(&fixture, "both", Hosting::default()).await?;
        site.open(&format!("?{SIMULATED_DISKS}"), NEW_ENGINE).await?;
        let file = [json!("run.raftrec"), json!(RECORDING)];
        site.page.eval_async::<Value>(DROP_FILE, &file).await?;
        site.wait_for_engine(OLD_ENGINE).await?;
        wait_for_run_hash(&site.page, final_run_hash(RECORDING)?).await?;
        assert_engine_notice(&site.page, "made", OLD_ENGINE).await
    })
    .await
}

#[tokio::test]
#[ignore = "requires a second engine build"]
async fn cross_origin_embeds_resume_older_engine_runs() -> Result<()> {
    run_parallel(|fixture| async move {
        let site = TestSite::new(&fixture, "both", Hosting::default()).await?;
        let (page, script) = (&site.page, site.url("embed.js"));
        let link = site.url(&encode_fragment(&Recording::decode(RECORDING)?.encode_link()));
        let embeds = [
            (format!("link=\"{link}\""), OLD_ENGINE),
            ("recording=\"run.raftrec\"".to_owned(), OLD_ENGINE),
            ("stores=\"3\"".to_owned(), NEW_ENGINE),
        ];
        for (attribute, engine) in embeds {
            let html = format!(
                "<!doctype html><script src=\"{script}\" defer></script>\
                 <raft-playground {attribute}></raft-playground>"
            );
            let files = [("unit", html.into()), ("run.raftrec", RECORDING.into())];
            let course = fixture.serve(hosting_with_files(files)).await?;
            let driver = &page.session.driver;
            driver.goto(course.url(&format!("{SUB_PATH}unit"))).await?;
            let get_state = "return await document.querySelector('raft-playground').ask('state');";
            page.eval_async::<Value>(get_state, &[]).await?;
            driver.enter_frame(0).await?;
            site.wait_for_engine(engine).await?;
            match engine {
                OLD_ENGINE => assert_engine_notice(page, "made", OLD_ENGINE).await?,
                _ => ensure!(!page.is_visible(&by("engine-line")).await?),
            }
            let notice = by("notice").with("notice", "NoRecording");
            ensure!(!page.is_visible(&notice).await?, "{attribute} was rejected");
            driver.enter_default_frame().await?;
        }
        Ok(())
    })
    .await
}

#[tokio::test]
#[ignore = "requires a second engine build"]
async fn removed_engine_is_reported() -> Result<()> {
    run_parallel(|fixture| async move {
        let site = TestSite::new(&fixture, "newest", Hosting::default()).await?;
        let page = &site.page;
        let run = encode_fragment(&Recording::decode(RECORDING)?.encode_link());
        site.open(&format!("?{SIMULATED_DISKS}{run}"), NEW_ENGINE).await?;
        assert_engine_notice(page, "missing", OLD_ENGINE).await?;

        site.navigate(&format!("e{OLD_ENGINE}/{run}")).await?;
        let title = "return document.querySelector('ul') && document.querySelector('h1').innerText";
        let title: String = until("the title is shown", TIMEOUT, || page.eval(title, &[])).await?;
        ensure!(title.contains(&format!("needs engine {OLD_ENGINE}")), "{title}");
        screens::audit_page(page, fixture.kind, "a removed engine").await
    })
    .await
}

#[tokio::test]
async fn single_engine_page_reports_required_engine() -> Result<()> {
    run_parallel(|fixture| async move {
        let run = encode_fragment(&with_engine_version(RECORDING, 300)?.encode_link());
        let page = fixture.page(&run).await?;
        assert_engine_notice(&page, "missing", 300).await?;
        page.session.driver.goto("about:blank").await?;

        let page = Page::new(page.session, &fixture.page_url(SIMULATED_DISKS));
        page.open().await?;
        let file = [json!("run"), json!(with_engine_version(RECORDING, 7)?.encode())];
        page.eval_async::<Value>(DROP_FILE, &file).await?;
        assert_engine_notice(&page, "missing", 7).await?;
        page.wait_for_leader().await.map(drop)
    })
    .await
}

/// Opens the next engine's default cluster with simulated full storage, and deletes all clusters
/// that the page offers to delete.
async fn delete_other_clusters(site: &TestSite) -> Result<()> {
    let (page, path) = (&site.page, format!("e{NEW_ENGINE}/?stores=3"));
    site.open(&path, NEW_ENGINE).await?;
    let read = "return (await fetch('worker.js')).text()";
    let full = format!("{SIMULATE_FULL_STORAGE}{}", page.eval_async::<String>(read, &[]).await?);
    let files = [(&*format!("e{NEW_ENGINE}/worker.js"), full.into_bytes())];
    site.server.reconfigure(hosting_with_files(files));
    site.open(&path, NEW_ENGINE).await?;
    page.click(&by("banner-delete")).await?;
    page.click(&by("banner-delete-yes")).await?;
    let is_gone = "return (await indexedDB.databases()).every(({ name }) => name !== a[0]) || null";
    let name = [json!(format!("rp-e{NEW_ENGINE}/week"))];
    until("the cluster is deleted", TIMEOUT, || page.eval_async::<Option<bool>>(is_gone, &name))
        .await?;
    site.server.reconfigure(Hosting::default());
    Ok(())
}

#[tokio::test]
#[ignore = "requires a second engine build"]
async fn each_engine_keeps_its_own_clusters() -> Result<()> {
    run_parallel(|fixture| async move {
        let site = TestSite::new(&fixture, "both", Hosting::default()).await?;
        let page = &site.page;
        let query = format!("?hooks=1&cluster=week&stores=3{ONE_REGION}");
        let read_key = async |path: &str, engine| {
            site.open(&format!("{path}{query}"), engine).await?;
            page.wait_until_open().await?;
            page.wait_for_leader().await?;
            page.get("key").await
        };
        let (old, new) = (format!("e{OLD_ENGINE}/"), format!("e{NEW_ENGINE}/"));
        ensure!(read_key(&old, OLD_ENGINE).await?.is_none());
        page.put("key", "old").await?;
        // A URL without an engine redirects to the engine that has the cluster.
        ensure!(read_key("", OLD_ENGINE).await?.as_deref() == Some("old"));
        assert_engine_notice(page, "older", OLD_ENGINE).await?;
        page.pause().await?;
        screens::audit_page(page, fixture.kind, "the engine notice").await?;

        ensure!(read_key(&new, NEW_ENGINE).await?.is_none(), "opened the old cluster");
        assert_engine_notice(page, "clusters", OLD_ENGINE).await?;
        page.put("key", "new").await?;
        delete_other_clusters(&site).await?;

        site.navigate("versions.html").await?;
        let links = "const links = [...document.querySelectorAll('li p a')];
            return links.length ? links.map((link) => link.href) : null";
        let links: Vec<String> =
            until("the list is shown", TIMEOUT, || page.eval(links, &[])).await?;
        let saved = [(new, "default"), (old, "week")];
        let saved = saved.map(|(dir, name)| site.url(&format!("{dir}?cluster={name}")));
        ensure!(links == saved, "{links:?}");
        screens::audit_page(page, fixture.kind, "the list of versions").await?;
        ensure!(read_key("", OLD_ENGINE).await?.as_deref() == Some("old"));
        Ok(())
    })
    .await
}

#[tokio::test]
#[ignore = "requires a second engine build"]
async fn each_engine_opens_offline_from_own_cache() -> Result<()> {
    run_parallel(|fixture| async move {
        let hosting = Hosting { no_cache: true, ..Hosting::default() };
        let site = TestSite::new(&fixture, "both", hosting).await?;
        let page = &site.page;
        // Fill the offline cache now. `boot.js` would do so only after a delay.
        let cache_now = "await import(new URL('offline.start.js', location.href));";
        for engine in [NEW_ENGINE, OLD_ENGINE] {
            site.open(&format!("e{engine}/?{SIMULATED_DISKS}"), engine).await?;
            page.eval_async::<Value>(cache_now, &[]).await?;
            page.eval_async::<Value>(WAIT_FOR_CACHE, &[]).await?;
        }
        site.navigate("versions.html").await?;
        page.eval_async::<Value>(WAIT_FOR_CACHE, &[]).await?;
        let dirs: Vec<Vec<String>> = page.eval_async(LIST_CACHED_ENGINE_DIRS, &[]).await?;
        let expected = [String::new(), format!("e{OLD_ENGINE}/"), format!("e{NEW_ENGINE}/")];
        ensure!(dirs == expected.map(|dir| [dir]), "{dirs:?}");
        site.server.reconfigure(Hosting { is_down: true, ..Hosting::default() });
        site.open(&format!("?{SIMULATED_DISKS}"), NEW_ENGINE).await?;
        // Only the old engine can replay this recording, so its workers must have been cached.
        let run = encode_fragment(&Recording::decode(RECORDING)?.encode_link());
        site.open(&format!("?{SIMULATED_DISKS}{run}"), OLD_ENGINE).await?;
        wait_for_run_hash(page, final_run_hash(RECORDING)?).await
    })
    .await
}

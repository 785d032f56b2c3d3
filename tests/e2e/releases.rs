//! Tests of a release with two engines on one static server: the current one and the next one.
//!
//! The next engine is compiled from the same sources with the feature `next-engine`, which changes
//! its version and its random numbers. `cargo xtask test --all` builds it and makes the sites.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use cluster::{ENGINE_VERSION, Recording, sim::Simulation};
use protocol::link::fragment;
use serde_json::{Value, json};
use simulator::golden::{self, Golden};
use tests::harness::{
    Fixture, Hosting, ONE_REGION, Options, Page, SIMULATED, SUB_PATH, Server, TIMEOUT, by,
    run_parallel, until,
};
use types::time::VirtualTime;

use crate::{clusters::FULL, offline::COPIED, own_raft::DROP, screens};

const OLD: u32 = ENGINE_VERSION;
const NEW: u32 = ENGINE_VERSION + 1;
/// A recording made by the current engine.
const RECORDING: &[u8] = include_bytes!("../fixtures/run.recording");

/// Lists the engine directories in each cached build.
const FOLDERS_OF_COPIES: &str = r"
    const names = (await caches.keys()).filter((name) => !name.endsWith(' ')).sort();
    return await Promise.all(names.map(async (name) => {
        const files = await (await caches.open(name)).keys();
        return [...new Set(files.map(({ url }) => /\/(e\d+\/)/.exec(url)?.[1] ?? ''))];
    }));";

/// A site in a subdirectory of its host, and a browser.
struct Visit {
    server: Server,
    page: Page,
}

impl Visit {
    /// `site` is `both`, or `newest` to omit the current engine.
    async fn new(bench: &Fixture, site: &str, hosting: Hosting) -> Result<Self> {
        let sites = std::env::var_os("E2E_RELEASES").map(PathBuf::from);
        let sites =
            sites.context("run `cargo xtask test --all --only e2e-chromium -- releases`")?;
        let server = Server::start(&sites.join(site), hosting).await?;
        let session = bench.browser(&Options::default()).await?;
        let page = Page::new(session, &server.url(SUB_PATH));
        Ok(Self { server, page })
    }

    fn url(&self, path: &str) -> String {
        self.server.url(&format!("{SUB_PATH}{path}"))
    }

    async fn go(&self, path: &str) -> Result<()> {
        let driver = &self.page.session.driver;
        // A URL that differs only in its fragment would not trigger a load.
        driver.goto("about:blank").await?;
        Ok(driver.goto(self.url(path)).await?)
    }

    /// Waits until this engine's page has opened from its own directory.
    async fn arrives(&self, engine: u32) -> Result<()> {
        let script = "const { engine, phase } = document.documentElement.dataset;
            return location.href.startsWith(a[0]) && engine == a[1] && phase === 'open';";
        let wanted = [json!(self.url(&format!("e{engine}/"))), json!(engine)];
        until(format!("engine {engine} is open"), TIMEOUT, || async {
            // Scripts fail during navigation.
            let is_there = self.page.task::<bool>(script, &wanted).await;
            Ok(is_there.unwrap_or(false).then_some(()))
        })
        .await
    }

    async fn open(&self, path: &str, engine: u32) -> Result<()> {
        self.go(path).await?;
        self.arrives(engine).await
    }

    /// Creates a share link in the page at `path`. Returns the link and the hash of its run.
    async fn share(&self, path: &str, engine: u32) -> Result<(String, u64)> {
        let page = &self.page;
        self.open(&format!("{path}?hooks=1{SIMULATED}"), engine)
            .await?;
        page.opened().await?;
        page.crash(page.leader().await?.id).await?;
        page.pause().await?;
        let hash = page.hashes().await?.run;
        page.click(&by("share-open")).await?;
        let read = "return document.querySelector('[data-testid=share-link]')?.value ?? null";
        let link = until("a link", TIMEOUT, || page.script(read, &[])).await?;
        Ok((link, hash))
    }
}

async fn shows_run(page: &Page, hash: u64) -> Result<()> {
    page.data_is(&by("past"), "moving", "false").await?;
    let hash = format!("{hash:016x}");
    page.data_is(&by("run-hash"), "value", &hash).await
}

/// Waits for the line with this text, which must name the engine.
async fn says(page: &Page, text: &str, engine: u32) -> Result<()> {
    let line = page.text(&by("engine-line").with("text", text)).await?;
    let name = format!("engine {engine}");
    ensure!(line.to_lowercase().contains(&name), "it says {line:?}");
    Ok(())
}

/// The same recording, relabeled with another engine version.
fn relabelled(recording: &[u8], engine: u32) -> Result<Recording> {
    let mut recording = Recording::decode(recording)?;
    for segment in &mut recording.segments {
        segment.engine_version = engine;
    }
    Ok(recording)
}

fn last_hash(recording: &[u8]) -> Result<u64> {
    let last = Recording::decode(recording)?.segments.pop();
    Ok(last.context("no segment")?.end.run_hash)
}

fn with_files<const N: usize>(files: [(&str, Vec<u8>); N]) -> Hosting {
    let pages = files.map(|(name, bytes)| (format!("{SUB_PATH}{name}"), bytes));
    Hosting {
        pages: BTreeMap::from(pages),
        cors: true,
        ..Hosting::default()
    }
}

#[tokio::test]
#[ignore = "a second engine"]
async fn golden_hash_is_specific_to_engine() -> Result<()> {
    run_parallel(|bench| async move {
        let (seed, hash) = Golden::parse(golden::FILE).context("the hashes")?.runs[0];
        let end = VirtualTime::new(golden::VIRTUAL_SECONDS * 1_000_000);
        let mut run = Simulation::<cluster::Server>::new(simulator::random_config(seed, end));
        run.run_until(end);
        let claimed = relabelled(run.recording(), NEW)?.encode();
        let files = [("golden", run.recording().to_vec()), ("claimed", claimed)];
        let visit = Visit::new(&bench, "both", with_files(files)).await?;

        visit
            .open(&format!("?recording=golden{SIMULATED}"), OLD)
            .await?;
        shows_run(&visit.page, hash).await?;
        says(&visit.page, "made", OLD).await?;

        // The next engine produces a different run from the same seed and inputs.
        visit
            .open(&format!("?recording=claimed{SIMULATED}"), NEW)
            .await?;
        let refusal = by("notice").with("notice", "NoRecording");
        let refusal = visit.page.text(&refusal).await?;
        ensure!(refusal.contains("at event"), "it says {refusal:?}");
        Ok(())
    })
    .await
}

#[tokio::test]
#[ignore = "a second engine"]
async fn link_opens_in_original_engine() -> Result<()> {
    run_parallel(|bench| async move {
        let visit = Visit::new(&bench, "both", Hosting::default()).await?;
        let page = &visit.page;
        let (link, hash) = visit.share(&format!("e{OLD}/"), OLD).await?;
        let (folder, run) = link.split_once('#').context("a link to a run")?;
        ensure!(folder == visit.url(&format!("e{OLD}/")), "{link}");
        // Links from before the first release have no engine directory.
        visit.open(&format!("?stores=3#{run}"), OLD).await?;
        shows_run(page, hash).await?;
        says(page, "made", OLD).await?;

        let (link, hash) = visit.share("", NEW).await?;
        let (_, run) = link.split_once('#').context("a link to a run")?;
        visit.open(&format!("e{OLD}/?stores=3#{run}"), NEW).await?;
        shows_run(page, hash).await?;
        says(page, "made-by-newest", NEW).await
    })
    .await
}

#[tokio::test]
#[ignore = "a second engine"]
async fn dropped_recording_opens_in_original_engine() -> Result<()> {
    run_parallel(|bench| async move {
        let visit = Visit::new(&bench, "both", Hosting::default()).await?;
        visit.open(&format!("?{SIMULATED}"), NEW).await?;
        let file = [json!("run.raftrec"), json!(RECORDING)];
        visit.page.task::<Value>(DROP, &file).await?;
        visit.arrives(OLD).await?;
        shows_run(&visit.page, last_hash(RECORDING)?).await?;
        says(&visit.page, "made", OLD).await
    })
    .await
}

#[tokio::test]
#[ignore = "a second engine"]
async fn cross_origin_embeds_resume_older_engine_runs() -> Result<()> {
    run_parallel(|bench| async move {
        let visit = Visit::new(&bench, "both", Hosting::default()).await?;
        let (page, script) = (&visit.page, visit.url("embed.js"));
        let link = visit.url(&fragment(&Recording::decode(RECORDING)?.encode_link()));
        let embeds = [
            (format!("link=\"{link}\""), OLD),
            ("recording=\"run.raftrec\"".to_owned(), OLD),
            ("stores=\"3\"".to_owned(), NEW),
        ];
        for (attribute, engine) in embeds {
            let html = format!(
                "<!doctype html><script src=\"{script}\" defer></script>\
                 <raft-playground {attribute}></raft-playground>"
            );
            let files = [("unit", html.into()), ("run.raftrec", RECORDING.into())];
            let course = bench.host(with_files(files)).await?;
            let driver = &page.session.driver;
            driver.goto(course.url(&format!("{SUB_PATH}unit"))).await?;
            let ask = "return await document.querySelector('raft-playground').ask('state');";
            page.task::<Value>(ask, &[]).await?;
            driver.enter_frame(0).await?;
            visit.arrives(engine).await?;
            match engine {
                OLD => says(page, "made", OLD).await?,
                _ => ensure!(!page.shows(&by("engine-line")).await?),
            }
            let refusal = by("notice").with("notice", "NoRecording");
            ensure!(!page.shows(&refusal).await?, "{attribute} is refused");
            driver.enter_default_frame().await?;
        }
        Ok(())
    })
    .await
}

#[tokio::test]
#[ignore = "a second engine"]
async fn removed_engine_is_reported() -> Result<()> {
    run_parallel(|bench| async move {
        let visit = Visit::new(&bench, "newest", Hosting::default()).await?;
        let page = &visit.page;
        let run = fragment(&Recording::decode(RECORDING)?.encode_link());
        visit.open(&format!("?{SIMULATED}{run}"), NEW).await?;
        says(page, "missing", OLD).await?;

        visit.go(&format!("e{OLD}/{run}")).await?;
        let title = "return document.querySelector('ul') && document.querySelector('h1').innerText";
        let title: String = until("a sentence", TIMEOUT, || page.script(title, &[])).await?;
        ensure!(title.contains(&format!("needs engine {OLD}")), "{title}");
        screens::check(page, bench.kind, "an engine that is gone").await
    })
    .await
}

#[tokio::test]
async fn single_engine_page_reports_required_engine() -> Result<()> {
    run_parallel(|bench| async move {
        let run = fragment(&relabelled(RECORDING, 300)?.encode_link());
        let page = bench.page(&run).await?;
        says(&page, "missing", 300).await?;
        page.session.driver.goto("about:blank").await?;

        let page = Page::new(page.session, &bench.page_url(SIMULATED));
        page.open().await?;
        let file = [json!("run"), json!(relabelled(RECORDING, 7)?.encode())];
        page.task::<Value>(DROP, &file).await?;
        says(&page, "missing", 7).await?;
        page.leader().await.map(drop)
    })
    .await
}

/// Opens the next engine's default cluster with storage full, and deletes every offered cluster.
async fn delete_other_clusters(visit: &Visit) -> Result<()> {
    let (page, path) = (&visit.page, format!("e{NEW}/?stores=3"));
    visit.open(&path, NEW).await?;
    let read = "return (await fetch('worker.js')).text()";
    let full = format!("{FULL}{}", page.task::<String>(read, &[]).await?);
    let files = [(&*format!("e{NEW}/worker.js"), full.into_bytes())];
    visit.server.change(with_files(files));
    visit.open(&path, NEW).await?;
    page.click(&by("banner-delete")).await?;
    page.click(&by("banner-delete-yes")).await?;
    let is_gone = "return (await indexedDB.databases()).every(({ name }) => name !== a[0]) || null";
    let name = [json!(format!("rp-e{NEW}/week"))];
    until("it is deleted", TIMEOUT, || {
        page.task::<Option<bool>>(is_gone, &name)
    })
    .await?;
    visit.server.change(Hosting::default());
    Ok(())
}

#[tokio::test]
#[ignore = "a second engine"]
async fn each_engine_keeps_its_own_clusters() -> Result<()> {
    run_parallel(|bench| async move {
        let visit = Visit::new(&bench, "both", Hosting::default()).await?;
        let page = &visit.page;
        let query = format!("?hooks=1&cluster=week&stores=3{ONE_REGION}");
        let value = async |path: &str, engine| {
            visit.open(&format!("{path}{query}"), engine).await?;
            page.opened().await?;
            page.leader().await?;
            page.get("key").await
        };
        let (old, new) = (format!("e{OLD}/"), format!("e{NEW}/"));
        ensure!(value(&old, OLD).await?.is_none());
        page.put("key", "old").await?;
        // A URL without an engine redirects to the engine that has the cluster.
        ensure!(value("", OLD).await?.as_deref() == Some("old"));
        says(page, "older", OLD).await?;
        page.pause().await?;
        screens::check(page, bench.kind, "the line of an engine").await?;

        ensure!(value(&new, NEW).await?.is_none(), "it is the old cluster");
        says(page, "clusters", OLD).await?;
        page.put("key", "new").await?;
        delete_other_clusters(&visit).await?;

        visit.go("versions.html").await?;
        let links = "const links = [...document.querySelectorAll('li p a')];
            return links.length ? links.map((link) => link.href) : null";
        let links: Vec<String> = until("a list", TIMEOUT, || page.script(links, &[])).await?;
        let saved = [(new, "default"), (old, "week")];
        let saved = saved.map(|(folder, name)| visit.url(&format!("{folder}?cluster={name}")));
        ensure!(links == saved, "{links:?}");
        screens::check(page, bench.kind, "the list of versions").await?;
        ensure!(value("", OLD).await?.as_deref() == Some("old"));
        Ok(())
    })
    .await
}

#[tokio::test]
#[ignore = "a second engine"]
async fn each_engine_opens_offline_from_own_cache() -> Result<()> {
    run_parallel(|bench| async move {
        let hosting = Hosting {
            always_asks: true,
            ..Hosting::default()
        };
        let visit = Visit::new(&bench, "both", hosting).await?;
        let page = &visit.page;
        // `boot.js` would do this after a delay.
        let copy = "await import(new URL('offline.start.js', location.href));";
        for engine in [NEW, OLD] {
            visit
                .open(&format!("e{engine}/?{SIMULATED}"), engine)
                .await?;
            page.task::<Value>(copy, &[]).await?;
            page.task::<Value>(COPIED, &[]).await?;
        }
        visit.go("versions.html").await?;
        page.task::<Value>(COPIED, &[]).await?;
        let folders: Vec<Vec<String>> = page.task(FOLDERS_OF_COPIES, &[]).await?;
        let own = [String::new(), format!("e{OLD}/"), format!("e{NEW}/")];
        ensure!(folders == own.map(|folder| [folder]), "{folders:?}");
        visit.server.change(Hosting {
            is_down: true,
            ..Hosting::default()
        });
        visit.open(&format!("?{SIMULATED}"), NEW).await?;
        // Only the workers of the old engine can replay this.
        let run = fragment(&Recording::decode(RECORDING)?.encode_link());
        visit.open(&format!("?{SIMULATED}{run}"), OLD).await?;
        shows_run(page, last_hash(RECORDING)?).await
    })
    .await
}

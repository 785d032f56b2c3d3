//! Tests that a recording is exact, and that a seed gives the same run everywhere.

use std::ops::Range;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use cluster::Server;
use cluster::replay::{SegmentEnd, StoreEnd, replay};
use cluster::sim::{Simulation, SimulationConfig};
use cluster::{ExternalInput, Recording};
use protocol::{Hashes, Run};
use raftstore::audit;
use tests::harness::{
    ONE_REGION, Options, Page, SIMULATED, TIMEOUT, by, run_exclusive, run_parallel, say, target,
    until,
};
use types::action::Action;
use types::frame::{ProcessStatus, StoreFrame};
use types::id::StoreId;
use types::raft::Role;
use types::settings::Settings;
use types::time::VirtualTime;

use crate::rows::press;

/// How long a seed runs in workers, and how fast.
const SEED_RUNS: VirtualTime = VirtualTime::new(8_000_000);
const SEED_SPEED: u32 = 4_000;
/// Maximum attempts per seed. A run is retried if a store responded late.
const TRIES: u32 = 6;

/// The hashes that the page shows, in the form of a replay.
fn as_end(hashes: &Hashes) -> SegmentEnd {
    let stores = hashes.stores.iter().map(|hash| StoreEnd {
        store: hash.store,
        incarnation: hash.incarnation,
        state: hash.state,
    });
    SegmentEnd {
        event: hashes.event,
        now: hashes.now,
        run: hashes.run,
        conductor: hashes.conductor,
        stores: stores.collect(),
    }
}

/// Waits for a download to complete.
pub(crate) async fn downloaded(folder: &Path) -> Result<PathBuf> {
    until("the download is complete", TIMEOUT, || async {
        let mut files = Vec::new();
        for entry in std::fs::read_dir(folder)? {
            files.push(entry?.path());
        }
        let partial = |file: &PathBuf| {
            let ending = file.extension().and_then(|ending| ending.to_str());
            // Chromium begins with a hidden file, such as `.org.chromium.Chromium.a1B2c3`.
            let name = file.file_name().unwrap_or_default().to_string_lossy();
            name.starts_with('.') || matches!(ending, Some("crdownload" | "part" | "tmp"))
        };
        // The browser can rename a file between two polls.
        let has_bytes = |file: &PathBuf| file.metadata().is_ok_and(|about| about.len() > 0);
        let whole = files.len() == 1 && !partial(&files[0]) && has_bytes(&files[0]);
        Ok(whole.then(|| files.swap_remove(0)))
    })
    .await
}

/// Clicks an entry in the cluster's menu, and returns the downloaded file.
async fn download(page: &Page, entry: &str, folder: &Path, keep: &Path) -> Result<Vec<u8>> {
    page.click(&by("cluster-menu")).await?;
    page.click(&by(entry)).await?;
    let file = downloaded(folder).await?;
    let bytes = std::fs::read(&file)?;
    std::fs::write(keep, &bytes)?;
    std::fs::remove_file(file)?;
    Ok(bytes)
}

/// Checks a file with `crates/dev/cli`, if `cargo xtask` runs this suite.
fn check_with_cli(judge: &str, file: &Path) -> Result<()> {
    let Some(tools) = std::env::var_os("E2E_TOOLS") else {
        return Ok(());
    };
    let output = std::process::Command::new(tools)
        .arg(judge)
        .arg(file)
        .output()?;
    let words = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.success(),
        "tools {judge} {}: {words}",
        file.display()
    );
    Ok(())
}

/// Crashes a store, makes a partition, writes, and reloads the page.
async fn story(page: &Page) -> Result<()> {
    let first = page.leader().await?.id;
    page.put("one", "1").await?;
    page.crash(first).await?;
    page.wait_for_state(first, &ProcessStatus::Crashed).await?;
    page.leader().await?;
    page.put("two", "2").await?;
    page.start(first).await?;
    page.wait_for_state(first, &ProcessStatus::Up).await?;
    let leader = page.leader().await?.id;
    let stores: Vec<StoreId> = page.frame().await?.stores.iter().map(|s| s.id).collect();
    let others = stores
        .iter()
        .copied()
        .filter(|store| *store != leader)
        .collect();
    page.cut(&[vec![leader], others]).await?;
    let new = page
        .frame_with("the others elect", |frame| {
            let leads = |store: &&StoreFrame| store.role == Role::Leader && store.id != leader;
            frame.stores.iter().find(leads).map(|store| store.id)
        })
        .await?;
    page.put_via("three", "3", new).await?;
    page.session.driver.refresh().await?;
    page.opened().await?;
    page.leader().await?;
    page.put("four", "4").await?;
    page.act(Action::Heal).await?;
    page.wait_for_convergence().await?;
    page.put("five", "5").await?;
    page.run(Run::Speed(500)).await?;
    page.put("six", "6").await
}

#[tokio::test]
async fn recording_replays_natively_to_same_hashes() -> Result<()> {
    run_exclusive(|bench| async move {
        let folder = tempfile::tempdir()?;
        let downloads = Some(folder.path().to_owned());
        let options = Options {
            downloads,
            ..Options::default()
        };
        let page = Page::new(bench.browser(&options).await?, &bench.page_url(""));
        page.open().await?;
        story(&page).await?;
        page.pause().await?;
        page.run(Run::Step).await?;
        page.run(Run::Step).await?;
        let shown = page.hashes().await?;

        let kept = target("e2e")?.join(format!("{}.recording", bench.file_stem()));
        let bytes = download(&page, "menu-recording", folder.path(), &kept).await?;
        ensure!(
            page.hashes().await? == shown,
            "the download moved something"
        );
        let recording = Recording::decode(&bytes)?;
        ensure!(
            recording.segments.len() == 2,
            "{} segments",
            recording.segments.len()
        );
        let replayed = replay(&recording).with_context(|| kept.display().to_string())?;
        let end = replayed.segments.last().context("no segment")?;
        ensure!(
            *end == as_end(&shown),
            "replayed {end:#?}, shown {shown:#?}"
        );
        ensure!(end.stores.len() == 5, "not all stores are up: {end:?}");
        check_with_cli("replay", &kept)?;

        let kept = target("e2e")?.join(format!("{}.disks", bench.file_stem()));
        let bytes = download(&page, "menu-disks", folder.path(), &kept).await?;
        let disks = types::export::decode(&bytes)?;
        let report = audit::check(&disks);
        ensure!(report.stores.len() == 5, "{} disks", report.stores.len());
        ensure!(
            report.is_clean(),
            "{}: {:#?}",
            kept.display(),
            report.findings
        );
        check_with_cli("check-disk", &kept)
    })
    .await
}

/// Runs a seed in workers for a fixed time, then pauses. Returns `None` if a store responded late.
async fn run_live(page: &Page) -> Result<Option<Hashes>> {
    page.open().await?;
    page.run(Run::Speed(SEED_SPEED)).await?;
    page.frame_with("the seed's time is over", |frame| {
        (frame.now >= SEED_RUNS).then_some(())
    })
    .await?;
    page.pause().await?;
    let hashes = page.hashes().await?;
    let recording = Recording::decode(&page.recording().await?)?;
    let [segment] = recording.segments.as_slice() else {
        bail!("more than one segment")
    };
    let late = segment
        .inputs
        .iter()
        .find(|recorded| !matches!(recorded.input, ExternalInput::Loaded { .. }));
    if let Some(late) = late {
        say(&format!("chance struck: {late:?}"));
        return Ok(None);
    }
    Ok(Some(hashes))
}

#[tokio::test]
async fn seed_matches_between_workers_and_native() -> Result<()> {
    live_as_natively(40..41).await
}

#[tokio::test]
#[ignore = "further seeds"]
async fn more_seeds_match_between_workers_and_native() -> Result<()> {
    live_as_natively(41..45).await
}

async fn live_as_natively(seeds: Range<u64>) -> Result<()> {
    run_exclusive(|bench| async move {
        let weather = [
            ("loss_permille", 60),
            ("duplicate_permille", 60),
            ("reorder_permille", 90),
        ];
        let session = bench.browser(&Options::default()).await?;
        for seed in seeds {
            let mut settings = Settings {
                seed,
                ..Settings::default()
            };
            let mut query = format!("&seed={seed}");
            for (name, value) in weather {
                settings.set(name, &value.to_string())?;
                query.push_str(&format!("&{name}={value}"));
            }
            let mut live = None;
            for attempt in 0..TRIES {
                let cluster = bench.cluster(&format!("x{seed}-{attempt}"));
                let url = bench
                    .server
                    .url(&format!("/?hooks=1&cluster={cluster}{ONE_REGION}{query}"));
                live = run_live(&Page::new(session.clone(), &url)).await?;
                if live.is_some() {
                    break;
                }
            }
            let live = live.with_context(|| format!("seed {seed}: late in {TRIES} runs"))?;
            let mut config = SimulationConfig::without_faults(seed);
            config.cluster.settings = settings;
            let mut native = Simulation::<Server>::new(config);
            native.run_until(live.now);
            let (native, live) = (native.end(), as_end(&live));
            ensure!(
                native == live,
                "seed {seed}: natively {native:#?}, in workers {live:#?}"
            );
            say(&format!(
                "seed {seed}: event {}, run hash {:016x}",
                live.event, live.run
            ));
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn recording_exports_while_cluster_runs() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.live_page("").await?;
        page.leader().await?;
        page.put("one", "1").await?;
        let recording = Recording::decode(&page.recording().await?)?;
        let replayed = replay(&recording)?;
        ensure!(
            replayed.segments.len() == 1,
            "{} segments",
            replayed.segments.len()
        );
        page.put("two", "2").await
    })
    .await
}

#[tokio::test]
async fn cluster_and_timeline_export_in_both_image_formats() -> Result<()> {
    run_parallel(|bench| async move {
        let folder = tempfile::tempdir()?;
        let options = Options {
            downloads: Some(folder.path().to_owned()),
            ..Options::default()
        };
        let page = Page::new(bench.browser(&options).await?, &bench.page_url(SIMULATED));
        page.open().await?;
        page.leader().await?;
        for part in ["stage", "dock"] {
            for format in ["svg", "png"] {
                page.click(&by("share-open")).await?;
                page.click(&by(&format!("picture-{part}-{format}"))).await?;
                let file = downloaded(folder.path()).await?;
                let bytes = std::fs::read(&file)?;
                let kept = format!("{}-{part}.{format}", bench.file_stem());
                std::fs::write(target("e2e")?.join(kept), &bytes)?;
                std::fs::remove_file(file)?;
                let is_picture = match format {
                    "png" => bytes.starts_with(b"\x89PNG") && bytes.len() > 20_000,
                    _ => {
                        let text = String::from_utf8(bytes)?;
                        text.starts_with("<svg") && text.contains("S1")
                    }
                };
                ensure!(is_picture, "the {format} of the {part} is empty");
                press(&page, "\u{e00c}").await?;
            }
        }
        Ok(())
    })
    .await
}

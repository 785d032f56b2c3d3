//! Load times, CPU and memory usage, and seek latency of the page.

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering},
    },
    time::Duration,
};

use anyhow::Result;
use frames::{ProcessStatus, action::Action};
use serde::Deserialize;
use serde_json::{Value, json};
use tests::harness::{Fixture, Hosting, ONE_REGION, Options, Page, Server, Session, run_exclusive};
use types::store::Command;

use crate::{Measurement, save_measurements};

/// Number of samples per timing. The result is the median.
const TIMING_SAMPLES: usize = 10;
/// Number of distinct keys that the write workload cycles through.
const KEY_COUNT: usize = 50;
/// Number of seeks measured for each kind of seek target.
const SEEK_COUNT: u64 = 40;
/// How long CPU usage is measured.
const SAMPLE_WINDOW: Duration = Duration::from_secs(6);
/// How long the client writes before memory is measured again.
const WRITE_DURATION: Duration = Duration::from_secs(300);
/// How long CPU usage is measured on a hidden page. It exceeds the ten seconds after which an idle
/// cluster is suspended.
const HIDDEN_SAMPLE_WINDOW: Duration = Duration::from_secs(20);
/// Time to wait after a first visit until the page has been cached for offline use.
const OFFLINE_CACHE_DELAY: Duration = Duration::from_secs(40);
/// Script that waits until the cluster has a leader. Returns [`LoadTimings`].
const WAIT_FOR_LEADER: &str = "
    const leads = (store) => store.role === 'Leader' && store.status === 'Up';
    const seen = {};
    for (;;) {
        const now = performance.now();
        if (document.getElementById('stage')) seen.stage ??= now;
        const frame = window.playground && JSON.parse(window.playground.frame());
        if (frame) seen.open ??= now;
        if (frame && frame.stores.some(leads)) return { ...seen, leader: now };
        if (now > 30000) throw new Error('no leader');
        await new Promise((resolve) => setTimeout(resolve, 4));
    }";

/// Script that starts the crashed store `a[0]` and returns the milliseconds until it is up.
const RESTART_STORE: &str = "
    const started = performance.now();
    await window.playground.act(JSON.stringify({ Start: { store: a[0] } }));
    for (;;) {
        const frame = JSON.parse(window.playground.frame());
        if (frame.stores.find((store) => store.id === a[0]).status === 'Up') break;
        if (performance.now() > started + 30000) throw new Error('restart timed out');
        await new Promise((resolve) => setTimeout(resolve, 4));
    }
    return performance.now() - started;";

/// Script that starts counting animation frames in `window.frames_drawn`.
pub(crate) const START_FRAME_COUNTER: &str = "
    window.frames_drawn = 0;
    const next = () => { window.frames_drawn += 1; requestAnimationFrame(next); };
    requestAnimationFrame(next);";

/// Script that cycles through the actions in `a[0]`, submitting 20 per second until
/// `window.stop_writes` is set.
const START_WRITES: &str = "
    let nth = 0;
    const next = async () => {
        if (window.stop_writes) return;
        await window.playground.act(a[0][nth++ % a[0].length]);
        setTimeout(next, 50);
    };
    await next();";

/// Script that returns the number of animation frames since [`START_FRAME_COUNTER`] ran.
pub(crate) const GET_FRAME_COUNT: &str = "return window.frames_drawn ?? 0";

/// Script that seeks to each target in `a[0]` and returns the milliseconds that each seek took.
const MEASURE_SEEKS: &str = "
    const times = [];
    for (const to of a[0]) {
        const started = performance.now();
        const result = await window.playground.replay(JSON.stringify({ Go: { to, region: 1 } }));
        if (!JSON.parse(result).Ok) throw new Error(result.slice(0, 200));
        times.push(performance.now() - started);
    }
    return times;";

/// Script that returns the durations, in milliseconds, of the long tasks (over 50 ms) that started
/// between 1 and 10 seconds after navigation.
const GET_LONG_TASKS: &str = "
    const tasks = [];
    const observer = new PerformanceObserver((list) => tasks.push(...list.getEntries()));
    observer.observe({ type: 'longtask', buffered: true });
    await new Promise((resolve) => setTimeout(resolve, 100));
    observer.disconnect();
    const early = (task) => task.startTime > 1000 && task.startTime < 10000;
    return tasks.filter(early).map((task) => task.duration);";

/// When each stage of the page load completed, in milliseconds since navigation.
#[derive(Debug, Deserialize)]
struct LoadTimings {
    stage: f64,
    open: f64,
    leader: f64,
}

pub(crate) fn median(times: impl Iterator<Item = f64>) -> f64 {
    let mut times: Vec<f64> = times.collect();
    times.sort_by(f64::total_cmp);
    let middle = times.len() / 2;
    if times.len() % 2 == 1 { times[middle] } else { (times[middle - 1] + times[middle]) / 2.0 }
}

#[tokio::test]
async fn measure_first_election_and_store_restart() -> Result<()> {
    run_exclusive(|fixture| async move {
        let session = fixture.browser(&Options::default()).await?;
        let mut loads: Vec<LoadTimings> = Vec::new();
        for i in 0..TIMING_SAMPLES {
            let cluster = fixture.cluster_name(&format!("n{i}"));
            let url = fixture
                .server
                .url(&format!("/?hooks=1&speed=1&seed={i}&cluster={cluster}{ONE_REGION}"));
            session.driver.goto(url.as_str()).await?;
            let page = Page::new(session.clone(), &url);
            loads.push(page.eval_async(WAIT_FOR_LEADER, &[]).await?);
        }
        let page = Page::new(session.clone(), &fixture.page_url(""));
        page.open().await?;
        let first = page.wait_for_leader().await?.id;
        let followers = page.frame().await?.stores.into_iter().map(|store| store.id);
        let victims: Vec<_> = followers.filter(|store| *store != first).collect();
        page.put("some", "data").await?;
        let mut restart = Vec::new();
        for i in 0..TIMING_SAMPLES {
            let victim = victims[i % victims.len()];
            page.crash(victim).await?;
            page.wait_for_state(victim, &ProcessStatus::Crashed).await?;
            restart.push(page.eval_async(RESTART_STORE, &[json!(victim.get())]).await?);
        }
        let median_of = |field: fn(&LoadTimings) -> f64| median(loads.iter().map(field));
        let figures = [
            Measurement::ms("stage drawn", median_of(|timings| timings.stage)),
            Measurement::ms("cluster open", median_of(|timings| timings.open)),
            Measurement::ms("leader seen", median_of(|timings| timings.leader)),
            Measurement::ms("restart of a crashed store", median(restart.into_iter())),
        ];
        save_measurements(&fixture, "", &figures)
    })
    .await
}

/// The rendering cost of a page during a measurement.
struct PageCost {
    /// Main thread time per drawn frame, in milliseconds.
    frame: f64,
    /// Frames drawn per second.
    frames: f64,
    /// Layouts per second.
    layouts: f64,
    /// Style recalculations per second.
    styles: f64,
}

impl PageCost {
    async fn sample(page: &Page, session: &Session) -> Result<Self> {
        let before = session.metrics().await?;
        let first: f64 = page.eval(GET_FRAME_COUNT, &[]).await?;
        tokio::time::sleep(SAMPLE_WINDOW).await;
        let after = session.metrics().await?;
        let last: f64 = page.eval(GET_FRAME_COUNT, &[]).await?;
        let value = |name: &str| {
            let get = |metrics: &BTreeMap<String, f64>| metrics.get(name).copied();
            get(&after).unwrap_or_default() - get(&before).unwrap_or_default()
        };
        let seconds = value("Timestamp").max(f64::MIN_POSITIVE);
        Ok(Self {
            frame: value("TaskDuration") * 1_000.0 / (last - first).max(1.0),
            frames: (last - first) / seconds,
            layouts: value("LayoutCount") / seconds,
            styles: value("RecalcStyleCount") / seconds,
        })
    }
}

/// A browser and the server that it loads the page from.
pub(crate) struct Browser {
    pub(crate) session: Arc<Session>,
    pub(crate) server: Server,
}

/// Starts Chromium with background throttling enabled, and a dedicated HTTP server.
pub(crate) async fn start_chromium(fixture: &Fixture) -> Result<Browser> {
    let options = Options { throttle_background: true, ..Options::default() };
    let session = fixture.browser(&options).await?;
    let server = fixture.serve(Hosting::default()).await?;
    Ok(Browser { session, server })
}

/// Opens a new cluster with the default settings, and waits for its leader.
pub(crate) async fn open_cluster(
    fixture: &Fixture,
    browser: &Browser,
    stores: u32,
) -> Result<Page> {
    static OPENED: AtomicU32 = AtomicU32::new(0);
    let Browser { session, server } = browser;
    let number = OPENED.fetch_add(1, Ordering::Relaxed);
    let cluster = fixture.cluster_name(&format!("n{number}"));
    let url = server.url(&format!("/?hooks=1&speed=1&stores={stores}&cluster={cluster}"));
    session.driver.goto(url.as_str()).await?;
    let page = Page::new(session.clone(), &url);
    page.eval_async::<LoadTimings>(WAIT_FOR_LEADER, &[]).await?;
    Ok(page)
}

pub(crate) fn cpu_percent(name: &str, value: f64) -> Measurement {
    Measurement::new(name, value, "% of a core")
}

pub(crate) fn per_second(name: &str, value: f64) -> Measurement {
    Measurement::new(name, value, "per second")
}

#[tokio::test]
async fn measure_idle_cost_memory_and_seeks() -> Result<()> {
    run_exclusive(|fixture| async move {
        let browser = start_chromium(&fixture).await?;
        let session = &browser.session;
        let page = open_cluster(&fixture, &browser, 5).await?;
        let mut figures = measure_idle_page(&page, session).await?;
        let memory = || session.page_memory().unwrap_or_default();
        figures.push(Measurement::new("memory, at the start", memory(), "MB"));
        run_write_workload(&page, WRITE_DURATION).await?;
        figures.push(Measurement::new("memory, after writes", memory(), "MB"));
        figures.extend(measure_seeks(&page).await?);
        figures.push(Measurement::new("memory, after seeks", memory(), "MB"));
        save_measurements(&fixture, "-page", &figures)
    })
    .await
}

/// Measures the rendering cost of a visible page while the cluster only sends heartbeats.
async fn measure_idle_page(page: &Page, session: &Session) -> Result<Vec<Measurement>> {
    tokio::time::sleep(Duration::from_secs(10)).await;
    let long: Vec<f64> = page.eval_async(GET_LONG_TASKS, &[]).await?;
    let idle = PageCost::sample(page, session).await?;
    // Count frames in a second sample, because `requestAnimationFrame` forces rendering and would
    // inflate the idle cost.
    page.eval_async::<Value>(START_FRAME_COUNTER, &[]).await?;
    let five = PageCost::sample(page, session).await?;
    let longest = long.iter().copied().fold(0.0, f64::max);
    Ok(vec![
        per_second("layouts, idle", idle.layouts),
        Measurement::new("frames", five.frames, "per second, more is better"),
        Measurement::ms("main thread per frame, 5 stores", five.frame),
        Measurement::new("long tasks after the first second", long.len() as f64, "tasks"),
        Measurement::ms("longest task", longest),
    ])
}

/// Measures the replay worker's 95th percentile seek time. The cluster is paused, as it is whenever
/// the user views the past.
async fn measure_seeks(page: &Page) -> Result<Vec<Measurement>> {
    page.eval_async::<Value>("window.stop_writes = true;", &[]).await?;
    page.pause().await?;
    let now = page.frame().await?.now.get();
    let ago = |us: u64| json!({ "Time": now.saturating_sub(us) });
    let near = (0..SEEK_COUNT).map(|i| ago(i * 7_919_000 % 10_000_000));
    let far = (0..SEEK_COUNT).map(|i| ago(i * 79_190_000 % now));
    let back = (0..SEEK_COUNT).map(|_| json!("Back"));
    let mut figures = vec![];
    for (name, targets) in [
        ("first seek", vec![ago(1_000_000)]),
        ("seek within the last ten seconds", near.collect()),
        ("random seek", far.collect()),
        ("one step back", back.collect()),
    ] {
        let times = page.eval_async(MEASURE_SEEKS, &[json!(targets)]).await?;
        figures.push(Measurement::ms(name, percentile_95(times)));
    }
    Ok(figures)
}

pub(crate) fn percentile_95(mut times: Vec<f64>) -> f64 {
    times.sort_by(f64::total_cmp);
    times[(times.len() * 95 / 100).min(times.len() - 1)]
}

/// Starts a stream of writes and waits for `time`, then checks that one more write succeeds.
async fn run_write_workload(page: &Page, time: Duration) -> Result<()> {
    let put =
        |i| Action::Submit { command: Command::put(format!("key-{i}"), "a value"), via: None };
    let puts: Vec<String> =
        (0..KEY_COUNT).map(|i| serde_json::to_string(&put(i))).collect::<Result<_, _>>()?;
    page.eval_async::<Value>(START_WRITES, &[json!(puts)]).await?;
    tokio::time::sleep(time).await;
    page.put("the last", "write").await
}

#[tokio::test]
async fn measure_paused_and_hidden_cost() -> Result<()> {
    run_exclusive(|fixture| async move {
        let browser = start_chromium(&fixture).await?;
        let session = &browser.session;
        let page = open_cluster(&fixture, &browser, 5).await?;
        page.pause().await?;
        tokio::time::sleep(Duration::from_secs(2)).await;
        let cost = PageCost::sample(&page, session).await?;
        tokio::time::sleep(OFFLINE_CACHE_DELAY).await;
        let paused = session.cpu_usage(SAMPLE_WINDOW).await;
        page.play().await?;
        // Minimize the window instead of opening another tab, whose CPU usage would be counted too.
        session.driver.minimize_window().await?;
        tokio::time::sleep(Duration::from_secs(12)).await;
        let hidden = session.cpu_usage(HIDDEN_SAMPLE_WINDOW).await;
        session.driver.maximize_window().await?;
        let figures = [
            per_second("layouts, paused", cost.layouts),
            per_second("style recalculations, paused", cost.styles),
            cpu_percent("CPU, paused", paused),
            cpu_percent("CPU, hidden", hidden),
        ];
        save_measurements(&fixture, "-rest", &figures)
    })
    .await
}

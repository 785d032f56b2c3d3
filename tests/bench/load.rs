//! Throughput, CPU usage and input latency under load, compared with the floor in `floor.js`.
//!
//! Frames are read in JavaScript instead of being deserialized as `Frame`, so that builds of other
//! versions can be measured too.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use frames::{action::Action, workload::Workload};
use serde::Deserialize;
use serde_json::{Value, json};
use tests::harness::{Fixture, Hosting, Page, by, log_line, run_exclusive, until};
use tokio::time::sleep;

use crate::{
    Measurement,
    page::{Browser, cpu_percent, open_cluster, per_second, percentile_95, start_chromium},
    save_measurements,
};

/// Writes per second at which CPU usage is compared with the floor. Every build accepts this rate.
const MODERATE_RATE: u32 = 200;
/// Writes per second under full load.
pub(crate) const FULL_RATE: u32 = 5_000;
/// Time for a new browser to finish its startup work, which would count as CPU usage.
const BROWSER_WARM_UP: Duration = Duration::from_secs(5);
/// Time to reach a steady state before each measurement.
pub(crate) const WARM_UP: Duration = Duration::from_secs(3);
/// The default duration of a measurement.
pub(crate) const WINDOW: Duration = Duration::from_secs(8);
/// The duration of a measurement at [`MODERATE_RATE`] or of the floor. It is long because IndexedDB
/// does background work in bursts.
const LONG_WINDOW: Duration = Duration::from_secs(20);
/// Timeout for splits and for the checker, which are slow on an overloaded machine.
const SLOW_TIMEOUT: Duration = Duration::from_secs(120);
/// The pause between two clicks.
const CLICK_INTERVAL: Duration = Duration::from_millis(250);
/// The buttons that are clicked in turn. Each redraws the side panel and undoes the other.
const CLICKED_BUTTONS: [&str; 2] = ["tab-data", "tab-store"];

/// Script that starts the floor at `a[0]` writes per second.
const START_FLOOR: &str = "
    window.relay = new Worker('floor.js');
    window.relay.postMessage({ perSecond: a[0] });";

/// Script that returns the floor's [`WriteCounters`].
const GET_FLOOR_COUNTERS: &str = "
    window.relay.postMessage(null);
    const { data } = await new Promise((resolve) => { window.relay.onmessage = resolve; });
    return { real_ms: performance.now(), virtual_ms: 0, writes: data };";

/// Script that returns the page's [`WriteCounters`].
pub(crate) const GET_COUNTERS: &str = "
    const { now, load } = JSON.parse(window.playground.frame());
    return { real_ms: performance.now(), virtual_ms: now / 1000, writes: load.done };";

/// Script that sends the action `a[0]` and returns whether the cluster accepted it.
const TRY_ACTION: &str = "
    return 'Ok' in JSON.parse(await window.playground.act(JSON.stringify(a[0])));";

/// Script that returns the frame's checks once the workload has stopped and the linearizability
/// checker has caught up.
const GET_FINAL_CHECKS: &str = "
    const { load, checks } = JSON.parse(window.playground.frame());
    return !load.running && checks.history.behind === 0 ? checks : null;";

/// Script that starts the next splits on the way to `a[0]` regions of equal size, and returns the
/// current number of regions. A region runs one split at a time, so each is split in half.
const SPLIT_REGIONS: &str = "
    const { regions, admin } = JSON.parse(window.playground.frame());
    const text = (bytes) => String.fromCharCode(...bytes);
    const boundary = (nth) => 'k' + String(nth * 1000 / a[0]).padStart(3, '0');
    const boundaries = Array.from({ length: a[0] - 1 }, (_, nth) => boundary(nth + 1));
    const pending = admin.filter(({ state }) => state === 'Pending' || state === 'Waiting')
        .map(({ action }) => action.Operator?.request.Split?.region);
    for (const { region } of regions) {
        const [start, end] = [text(region.start), text(region.end)];
        const inside = boundaries.filter((key) => key > start && (end === '' || key < end));
        if (inside.length === 0 || pending.includes(region.id)) continue;
        const key = Array.from(new TextEncoder().encode(inside[inside.length >> 1]));
        const request = { Split: { region: region.id, key } };
        await window.playground.act(JSON.stringify({ Operator: { request } }));
    }
    await new Promise((resolve) => setTimeout(resolve, 250));
    return regions.length;";

/// Script that starts recording the time from each click to the next paint, as the Event Timing API
/// reports it. Only clicks on the elements that match the selectors in `a[0]` are counted. Returns
/// the centers of those elements.
const OBSERVE_CLICKS: &str = "
    const clicks = window.clicks = { count: 0, durations: new Map() };
    clicks.observer = new PerformanceObserver((list) => {
        for (const { interactionId: id, duration } of list.getEntries())
            if (id) clicks.durations.set(id, Math.max(duration, clicks.durations.get(id) ?? 0));
    });
    clicks.observer.observe({ type: 'event', durationThreshold: 16 });
    clicks.listener = ({ target }) => { if (target.closest(a[0].join())) clicks.count += 1; };
    document.addEventListener('click', clicks.listener, true);
    return a[0].map((selector) => {
        const box = document.querySelector(selector).getBoundingClientRect();
        return [box.x + box.width / 2, box.y + box.height / 2].map(Math.round);
    });";

/// Script that returns the latency of each click since [`OBSERVE_CLICKS`], in milliseconds. The API
/// omits clicks that took less than 16 ms, so those count as 16 ms.
const GET_CLICK_LATENCIES: &str = "
    await new Promise(requestAnimationFrame);
    await new Promise((resolve) => setTimeout(resolve, 500));
    window.clicks.observer.disconnect();
    document.removeEventListener('click', window.clicks.listener, true);
    const slow = [...window.clicks.durations.values()];
    return Array.from({ length: window.clicks.count }, (_, nth) => slow[nth] ?? 16);";

/// Cumulative counters at one instant.
#[derive(Debug, Deserialize)]
pub(crate) struct WriteCounters {
    real_ms: f64,
    virtual_ms: f64,
    /// The number of acknowledged writes.
    writes: f64,
}

impl WriteCounters {
    /// Acknowledged writes per second of real time.
    pub(crate) fn write_rate_since(&self, earlier: &Self) -> f64 {
        (self.writes - earlier.writes) * 1_000.0 / (self.real_ms - earlier.real_ms)
    }
}

/// Averages over one measurement.
struct Sample {
    /// CPU usage of all browser processes, in percent of one core.
    cpu: f64,
    /// Acknowledged writes per second of real time.
    write_rate: f64,
    /// Virtual time in percent of real time. Below 100, the machine cannot keep up.
    speed: f64,
}

impl Sample {
    /// Measures for `window`. The script `get_counters` must return a [`WriteCounters`].
    async fn take(page: &Page, get_counters: &str, window: Duration) -> Result<Self> {
        let before: WriteCounters = page.eval_async(get_counters, &[]).await?;
        let cpu = page.session.cpu_usage(window).await;
        let after: WriteCounters = page.eval_async(get_counters, &[]).await?;
        let virtual_ms = after.virtual_ms - before.virtual_ms;
        Ok(Self {
            cpu,
            write_rate: after.write_rate_since(&before),
            speed: virtual_ms * 100.0 / (after.real_ms - before.real_ms),
        })
    }

    fn compare(&self, case: &str, floor: &Self) -> [Measurement; 2] {
        [
            per_second(&format!("{case}, writes"), self.write_rate)
                .with_reference(floor.write_rate),
            cpu_percent(&format!("{case}, CPU"), self.cpu).with_reference(floor.cpu),
        ]
    }

    fn speed(&self, case: &str) -> Measurement {
        Measurement::new(&format!("{case}, speed"), self.speed, "% of real time")
    }
}

async fn measure_floor(browser: &Browser, rate: u32) -> Result<Sample> {
    let Browser { session, server } = browser;
    let page = Page::new(session.clone(), &server.url("/floor.html"));
    session.driver.goto(page.url.as_str()).await?;
    page.eval_async::<Value>(START_FLOOR, &[json!(rate)]).await?;
    sleep(WARM_UP).await;
    let sample = Sample::take(&page, GET_FLOOR_COUNTERS, LONG_WINDOW).await?;
    page.eval::<Value>("window.relay.terminate()", &[]).await?;
    Ok(sample)
}

/// Starts a write-only workload and returns its rate. A build that rejects `rate` runs at
/// [`MODERATE_RATE`] instead.
pub(crate) async fn start_writes(page: &Page, rate: u32, keys: u32) -> Result<u32> {
    for per_second in [rate, MODERATE_RATE] {
        let action = Action::Workload(Some(Workload {
            clients: 16,
            per_second,
            write_percent: 100,
            keys,
            ..Workload::default()
        }));
        let is_accepted: bool = page.eval_async(TRY_ACTION, &[json!(action)]).await?;
        if is_accepted {
            return Ok(per_second);
        }
    }
    anyhow::bail!("the page rejected the workload")
}

/// Stops the workload and returns whether the checks passed: no invariant is violated, and the
/// history was found to be linearizable.
async fn stop_and_check(page: &Page) -> Result<bool> {
    page.eval_async::<bool>(TRY_ACTION, &[json!(Action::Workload(None))]).await?;
    // Let the last operations finish and reach the checker.
    sleep(WARM_UP).await;
    let checks: Value =
        until("the checker has caught up", SLOW_TIMEOUT, || page.eval_async(GET_FINAL_CHECKS, &[]))
            .await?;
    log_line(&format!("checks: {checks}"));
    let history = &checks["history"];
    let is_linearizable = history["verdict"] == "Linearizable" && history["checked"] != 0;
    Ok(is_linearizable && checks["broken"].is_null())
}

/// Clicks with the mouse for `window`, and returns the 95th percentile of the time to the next
/// paint.
pub(crate) async fn click_latency(
    page: &Page,
    buttons: [&str; 2],
    window: Duration,
) -> Result<f64> {
    let selectors = buttons.map(|id| by(id).to_string());
    let centers: Vec<[i64; 2]> = page.eval_async(OBSERVE_CLICKS, &[json!(selectors)]).await?;
    let started = Instant::now();
    let mut count = 0;
    while started.elapsed() < window {
        for [x, y] in &centers {
            let chain = page.session.action_chain();
            chain.move_to(*x, *y).click().perform().await?;
            count += 1;
            sleep(CLICK_INTERVAL).await;
        }
    }
    let latencies: Vec<f64> = page.eval_async(GET_CLICK_LATENCIES, &[]).await?;
    let hits = latencies.len();
    ensure!(hits == count, "only {hits} of {count} clicks hit a button");
    Ok(percentile_95(latencies))
}

async fn measure_clicks(page: &Page, case: &str, window: Duration) -> Result<Measurement> {
    let latency = click_latency(page, CLICKED_BUTTONS, window).await?;
    Ok(Measurement::new(&format!("{case}, click to paint"), latency, "ms, p95"))
}

/// Splits the workload's 1,000 keys evenly. `regions` must be a divisor of 1,000.
pub(crate) async fn split_into(page: &Page, regions: u32) -> Result<()> {
    until(format!("the cluster has {regions} regions"), SLOW_TIMEOUT, || async {
        let count: u32 = page.eval_async(SPLIT_REGIONS, &[json!(regions)]).await?;
        Ok((count >= regions).then_some(()))
    })
    .await
}

/// A workload at [`FULL_RATE`].
struct FullLoadCase {
    name: &'static str,
    keys: u32,
    window: Duration,
}

const FULL_LOAD_CASES: [FullLoadCase; 2] = [
    FullLoadCase { name: "full load", keys: 8, window: Duration::from_secs(60) },
    FullLoadCase { name: "1,000 keys", keys: 1_000, window: Duration::from_secs(15) },
];

/// Measures a new cluster under full load while a user clicks. Also returns whether the result is
/// valid, which requires that the checks passed unless the build cannot run at the full rate.
async fn measure_full_load(
    page: &Page,
    case: FullLoadCase,
    floor: &Sample,
) -> Result<(Vec<Measurement>, bool)> {
    let FullLoadCase { name: case, keys, window } = case;
    let rate = start_writes(page, FULL_RATE, keys).await?;
    sleep(WARM_UP).await;
    let (sample, clicks) = tokio::try_join!(
        Sample::take(page, GET_COUNTERS, window),
        measure_clicks(page, case, window)
    )?;
    let passed = stop_and_check(page).await?;
    let mut figures = vec![per_second(&format!("{case}, requested"), f64::from(rate))];
    figures.extend(sample.compare(case, floor));
    let name = format!("{case}, checks passed");
    let checks = Measurement::new(&name, f64::from(u8::from(passed)), "1 for yes");
    figures.extend([sample.speed(case), clicks, checks]);
    Ok((figures, passed || rate < FULL_RATE))
}

async fn start_chromium_with_floor(fixture: &Fixture) -> Result<Browser> {
    let browser = start_chromium(fixture).await?;
    let files = [("/floor.html", "<!doctype html>"), ("/floor.js", include_str!("floor.js"))];
    let pages = files.map(|(path, text)| (path.to_owned(), text.as_bytes().to_vec()));
    browser.server.reconfigure(Hosting { pages: pages.into(), ..Hosting::default() });
    sleep(BROWSER_WARM_UP).await;
    Ok(browser)
}

#[tokio::test]
async fn measure_throughput() -> Result<()> {
    run_exclusive(|fixture| async move {
        let browser = start_chromium_with_floor(&fixture).await?;
        let full_floor = measure_floor(&browser, FULL_RATE).await?;
        let moderate_floor = measure_floor(&browser, MODERATE_RATE).await?;

        let page = open_cluster(&fixture, &browser, 3).await?;
        sleep(WARM_UP).await;
        let idle = Sample::take(&page, GET_COUNTERS, WINDOW).await?;
        let mut figures = vec![cpu_percent("idle, CPU", idle.cpu)];
        start_writes(&page, MODERATE_RATE, Workload::default().keys).await?;
        sleep(WARM_UP).await;
        let moderate = Sample::take(&page, GET_COUNTERS, LONG_WINDOW).await?;
        figures.extend(moderate.compare("200/s", &moderate_floor));

        let page = open_cluster(&fixture, &browser, 3).await?;
        start_writes(&page, MODERATE_RATE, 1_000).await?;
        sleep(WARM_UP).await;
        let many_keys = Sample::take(&page, GET_COUNTERS, LONG_WINDOW).await?;
        figures.extend(many_keys.compare("200/s to 1,000 keys", &moderate_floor));

        let mut is_valid = true;
        for case in FULL_LOAD_CASES {
            // Save after each case, so that a later failure does not discard the results.
            save_measurements(&fixture, "-load", &figures)?;
            let page = open_cluster(&fixture, &browser, 3).await?;
            let (measured, passed) = measure_full_load(&page, case, &full_floor).await?;
            figures.extend(measured);
            is_valid &= passed;
        }
        save_measurements(&fixture, "-load", &figures)?;
        ensure!(is_valid, "the checks failed or were inconclusive");
        Ok(())
    })
    .await
}

/// Measures nine stores without a workload. Every region has a replica on every store.
#[tokio::test]
async fn measure_scale() -> Result<()> {
    run_exclusive(|fixture| async move {
        let browser = start_chromium(&fixture).await?;
        sleep(BROWSER_WARM_UP).await;
        let page = open_cluster(&fixture, &browser, 9).await?;
        let mut figures = Vec::new();
        for (case, regions) in [("1 region", 1), ("10 regions", 10), ("100 regions", 100_u32)] {
            split_into(&page, regions).await?;
            sleep(WARM_UP).await;
            let case = format!("9 stores, {case}");
            let sample = Sample::take(&page, GET_COUNTERS, WINDOW).await?;
            // Click afterward, so that the CPU usage is that of an untouched page.
            let clicks = measure_clicks(&page, &case, WINDOW).await?;
            let cpu = cpu_percent(&format!("{case}, CPU"), sample.cpu);
            figures.extend([cpu, sample.speed(&case), clicks]);
            save_measurements(&fixture, "-scale", &figures)?;
        }
        Ok(())
    })
    .await
}

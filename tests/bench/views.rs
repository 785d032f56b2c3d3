//! What the ring and the map cost under full load. If `E2E_BASELINE` names the directory of another
//! build, its default view is the reference for both.

use std::path::Path;

use anyhow::Result;
use serde_json::Value;
use tests::harness::{Fixture, Hosting, Server, by, log_line, run_exclusive};
use tokio::time::sleep;

use crate::{
    Measurement,
    load::{
        FULL_RATE, GET_COUNTERS, WARM_UP, WINDOW, WriteCounters, click_latency, split_into,
        start_writes,
    },
    page::{
        Browser, GET_FRAME_COUNT, START_FRAME_COUNTER, median, open_cluster, per_second,
        start_chromium,
    },
    save_measurements,
};

/// Number of samples per view. The result is the median.
const ROUNDS: usize = 3;
/// Tabs that every build has. The other measurements come first, with the data table open.
const CLICKED_TABS: [&str; 2] = ["tab-events", "tab-store"];

#[derive(Debug)]
struct Sample {
    frame_rate: f64,
    write_rate: f64,
    click_ms: f64,
}

impl Sample {
    /// Measures a new cluster with three stores and four regions, after clicking `view_button`.
    async fn take(fixture: &Fixture, browser: &Browser, view_button: Option<&str>) -> Result<Self> {
        let page = open_cluster(fixture, browser, 3).await?;
        split_into(&page, 4).await?;
        if let Some(button) = view_button {
            page.click(&by(button)).await?;
        }
        start_writes(&page, FULL_RATE, 1_000).await?;
        sleep(WARM_UP).await;

        let before: WriteCounters = page.eval_async(GET_COUNTERS, &[]).await?;
        page.eval_async::<Value>(START_FRAME_COUNTER, &[]).await?;
        sleep(WINDOW).await;
        let frames: f64 = page.eval(GET_FRAME_COUNT, &[]).await?;
        let after: WriteCounters = page.eval_async(GET_COUNTERS, &[]).await?;
        let sample = Self {
            frame_rate: frames / WINDOW.as_secs_f64(),
            write_rate: after.write_rate_since(&before),
            click_ms: click_latency(&page, CLICKED_TABS, WINDOW).await?,
        };
        log_line(&format!("{}: {sample:.0?}", view_button.unwrap_or("baseline")));
        Ok(sample)
    }
}

fn summarize(view: &str, samples: &[Sample]) -> [Measurement; 3] {
    let of = |field: fn(&Sample) -> f64| median(samples.iter().map(field));
    [
        per_second(&format!("{view}, frames"), of(|sample| sample.frame_rate)),
        per_second(&format!("{view}, writes"), of(|sample| sample.write_rate)),
        Measurement::ms(&format!("{view}, click to paint"), of(|sample| sample.click_ms)),
    ]
}

#[tokio::test]
async fn measure_ring_and_map() -> Result<()> {
    run_exclusive(|fixture| async move {
        let browser = start_chromium(&fixture).await?;
        let mut baseline = None;
        if let Some(dir) = std::env::var_os("E2E_BASELINE") {
            let server = Server::start(Path::new(&dir), Hosting::default()).await?;
            baseline = Some(Browser { session: browser.session.clone(), server });
        }

        let mut ring = Vec::new();
        let mut map = Vec::new();
        let mut reference = Vec::new();
        // Alternate, so that changes in the machine's speed affect all three.
        for _ in 0..ROUNDS {
            ring.push(Sample::take(&fixture, &browser, Some("stage-mode-ring")).await?);
            if let Some(baseline) = &baseline {
                reference.push(Sample::take(&fixture, baseline, None).await?);
            }
            map.push(Sample::take(&fixture, &browser, Some("stage-mode-map")).await?);
        }

        let mut figures = [summarize("ring", &ring), summarize("map", &map)];
        if baseline.is_some() {
            for view in &mut figures {
                for (figure, old) in view.iter_mut().zip(summarize("baseline", &reference)) {
                    figure.reference = Some(old.value);
                }
            }
        }
        save_measurements(&fixture, "-views", figures.as_flattened())
    })
    .await
}

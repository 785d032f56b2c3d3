//! Memory usage during a long workload.

use std::time::{Duration, Instant};

use anyhow::Result;
use frames::workload::Workload;
use tests::harness::{Session, log_line, run_exclusive};
use tokio::time::sleep;

use crate::{
    Measurement,
    load::{GET_COUNTERS, WriteCounters, start_writes},
    page::{open_cluster, per_second, start_chromium},
    save_measurements,
};

/// Writes per second.
const RATE: u32 = 1_000;
/// Memory usage should not grow between these two minutes.
const FIRST_MINUTE: u64 = 5;
const LAST_MINUTE: u64 = 15;
/// Number of memory samples, taken one second apart to average out garbage collection.
const MEMORY_SAMPLES: u64 = 20;
/// Number of consecutive garbage collections. Some objects are freed only after their referrers.
const GC_PASSES: usize = 3;

async fn measure_mean_memory(session: &Session) -> f64 {
    let mut sum = 0.0;
    for _ in 0..MEMORY_SAMPLES {
        sleep(Duration::from_secs(1)).await;
        sum += session.page_memory().unwrap_or_default();
    }
    sum / MEMORY_SAMPLES as f64
}

/// Returns the memory retained after garbage collection, in MB. Growth indicates a leak.
async fn measure_retained_memory(session: &Session) -> Result<f64> {
    let mut min = f64::MAX;
    for _ in 0..GC_PASSES {
        session.collect_garbage().await?;
        sleep(Duration::from_secs(1)).await;
        min = min.min(session.page_memory().unwrap_or_default());
    }
    Ok(min)
}

#[tokio::test]
async fn measure_fifteen_minute_workload() -> Result<()> {
    run_exclusive(|fixture| async move {
        let browser = start_chromium(&fixture).await?;
        let session = &browser.session;
        let page = open_cluster(&fixture, &browser, 3).await?;
        let rate = start_writes(&page, RATE, Workload::default().keys).await?;
        let mut figures = vec![per_second("15 minutes, requested", f64::from(rate))];
        let (started, mut compared) = (Instant::now(), Vec::new());
        let first: WriteCounters = page.eval_async(GET_COUNTERS, &[]).await?;
        for minute in 1..=LAST_MINUTE {
            let due = Duration::from_secs(minute * 60 - MEMORY_SAMPLES);
            sleep(due.saturating_sub(started.elapsed())).await;
            let name = format!("memory, minute {minute}");
            let used = measure_mean_memory(session).await;
            log_line(&format!("{name}: {used:.1} MB"));
            figures.push(Measurement::new(&name, used, "MB"));
            if minute == FIRST_MINUTE || minute == LAST_MINUTE {
                let retained = measure_retained_memory(session).await?;
                let name = format!("{name}, after GC");
                figures.push(Measurement::new(&name, retained, "MB"));
                compared.push((used, retained));
            }
        }
        let last: WriteCounters = page.eval_async(GET_COUNTERS, &[]).await?;
        let (early, late) = (compared[0], compared[1]);
        figures.extend([
            Measurement::new("memory growth", late.0 - early.0, "MB"),
            Measurement::new("memory growth, after GC", late.1 - early.1, "MB"),
            per_second("15 minutes, writes", last.write_rate_since(&first)),
        ]);
        save_measurements(&fixture, "-memory", &figures)
    })
    .await
}

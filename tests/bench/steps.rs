//! The time until the first step of an operation appears.

use std::time::{Duration, Instant};

use anyhow::Result;
use protocol::Run;
use tests::harness::{by, run_exclusive};

use crate::{
    Measurement,
    page::{open_cluster, start_chromium},
    save_measurements,
};

/// The length of the run before the write, in virtual microseconds.
const RUN_US: u64 = 300_000_000;

#[tokio::test]
async fn measure_first_step_in_five_minute_run() -> Result<()> {
    run_exclusive(|fixture| async move {
        let browser = start_chromium(&fixture).await?;
        let page = open_cluster(&fixture, &browser, 5).await?;
        page.control_playback(Run::Speed(10_000)).await?;
        let has_run = |frame: &frames::Frame| (frame.now.get() >= RUN_US).then_some(());
        page.wait_for_frame_within("five minutes", Duration::from_secs(300), has_run).await?;
        page.control_playback(Run::Speed(1_000)).await?;
        page.click(&by("toolbar").inside("do-write")).await?;
        page.wait_for_convergence().await?;
        let button = page.find(&by("caption").inside("steps-open")).await?;

        let start = Instant::now();
        button.click().await?;
        page.find(&by("operation-step")).await?;
        let ms = start.elapsed().as_secs_f64() * 1_000.0;
        save_measurements(&fixture, "-steps", &[Measurement::ms("first step", ms)])
    })
    .await
}

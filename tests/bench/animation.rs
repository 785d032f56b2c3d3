//! The frame rate and the CPU usage of moving messages, compared with the floor in
//! `animation-floor.js`.

use std::time::Duration;

use anyhow::Result;
use serde_json::Value;
use tests::harness::{Hosting, Page, run_exclusive};
use tokio::time::sleep;

use crate::{
    Measurement,
    page::{GET_FRAME_COUNT, START_FRAME_COUNTER, cpu_percent, start_chromium},
    save_measurements,
};

/// Time for the browser to finish its startup work, and for the first election.
const WARM_UP: Duration = Duration::from_secs(12);

const WINDOW: Duration = Duration::from_secs(15);

const FLOOR_PAGE: &str = "<!doctype html><canvas></canvas><script src=floor.js></script>";

struct Sample {
    frames_per_second: f64,
    /// CPU usage of all browser processes, in percent of one core.
    cpu: f64,
}

impl Sample {
    async fn take(page: &Page) -> Result<Self> {
        page.session.driver.goto(page.url.as_str()).await?;
        sleep(WARM_UP).await;
        let cpu = page.session.cpu_usage(WINDOW).await;
        // Count frames afterward, because the counter would make an idle page draw.
        page.eval_async::<Value>(START_FRAME_COUNTER, &[]).await?;
        sleep(WINDOW).await;
        let frames: f64 = page.eval(GET_FRAME_COUNT, &[]).await?;
        Ok(Self { frames_per_second: frames / WINDOW.as_secs_f64(), cpu })
    }
}

#[tokio::test]
async fn measure_moving_messages() -> Result<()> {
    run_exclusive(|fixture| async move {
        let browser = start_chromium(&fixture).await?;
        let files =
            [("/floor.html", FLOOR_PAGE), ("/floor.js", include_str!("animation-floor.js"))];
        let pages = files.map(|(path, text)| (path.to_owned(), text.as_bytes().to_vec()));
        browser.server.reconfigure(Hosting { pages: pages.into(), ..Hosting::default() });

        let open = |path| Page::new(browser.session.clone(), &browser.server.url(path));
        let floor = Sample::take(&open("/floor.html")).await?;
        let page = Sample::take(&open("/")).await?;
        let unit = "per second, more is better";
        let figures = [
            Measurement::new("moving messages, frames", page.frames_per_second, unit)
                .with_reference(floor.frames_per_second),
            cpu_percent("moving messages, CPU", page.cpu).with_reference(floor.cpu),
        ];
        save_measurements(&fixture, "-animation", &figures)
    })
    .await
}

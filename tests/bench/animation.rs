//! The frame rate and the CPU usage of the first screen, of a resting tab and of writes, compared
//! with the floor in `animation-floor.js`.

use std::time::Duration;

use anyhow::Result;
use serde_json::Value;
use tests::harness::{Hosting, Page, run_exclusive};
use tokio::time::sleep;

use crate::{
    Measurement,
    page::{cpu_percent, start_chromium},
    save_measurements,
};

/// Time for the browser to finish its startup work, and for the first election.
const WARM_UP: Duration = Duration::from_secs(12);

/// Time without input after which the page rests.
const UNTIL_REST: Duration = Duration::from_secs(62);

const WINDOW: Duration = Duration::from_secs(15);

const FLOOR_PAGE: &str = "<!doctype html><canvas></canvas><script src=floor.js></script>";

/// Script that counts the pictures on any canvas, each of which starts by clearing it.
const COUNT_PICTURES: &str = "
    const context = CanvasRenderingContext2D.prototype;
    const clear = context.clearRect;
    window.pictures = 0;
    context.clearRect = function (...area) {
        window.pictures += 1;
        clear.apply(this, area);
    };";

/// Script that clicks *Write* so often that a write is always under way.
const KEEP_WRITING: &str = "
    const write = () => document.querySelector('[data-testid=do-write]').click();
    write();
    setInterval(write, 2000);";

struct Sample {
    frames_per_second: f64,
    /// CPU usage of all browser processes, in percent of one core.
    cpu: f64,
}

impl Sample {
    /// Opens `page`, waits for `delay`, and measures it from the moment that `script` has run.
    async fn take(page: &Page, delay: Duration, script: &str) -> Result<Self> {
        page.session.driver.goto(page.url.as_str()).await?;
        sleep(delay).await;
        page.eval::<Value>(&format!("{COUNT_PICTURES}{script}"), &[]).await?;
        let cpu = page.session.cpu_usage(WINDOW).await;
        let pictures: f64 = page.eval("return window.pictures", &[]).await?;
        Ok(Self { frames_per_second: pictures / WINDOW.as_secs_f64(), cpu })
    }

    fn measurements(&self, name: &str, floor: &Self) -> [Measurement; 2] {
        let unit = "per second, more is better";
        [
            Measurement::new(&format!("{name}, frames"), self.frames_per_second, unit)
                .with_reference(floor.frames_per_second),
            cpu_percent(&format!("{name}, CPU"), self.cpu).with_reference(floor.cpu),
        ]
    }
}

#[tokio::test]
async fn measure_first_screen_and_writes() -> Result<()> {
    run_exclusive(|fixture| async move {
        let browser = start_chromium(&fixture).await?;
        let files =
            [("/floor.html", FLOOR_PAGE), ("/floor.js", include_str!("animation-floor.js"))];
        let pages = files.map(|(path, text)| (path.to_owned(), text.as_bytes().to_vec()));
        browser.server.reconfigure(Hosting { pages: pages.into(), ..Hosting::default() });

        let open = |path| Page::new(browser.session.clone(), &browser.server.url(path));
        let floor = Sample::take(&open("/floor.html"), WARM_UP, "").await?;
        let idle = Sample::take(&open("/"), WARM_UP, "").await?;
        let resting = Sample::take(&open("/"), UNTIL_REST, "").await?;
        let writing = Sample::take(&open("/"), WARM_UP, KEEP_WRITING).await?;
        let figures: Vec<_> = [("first screen", idle), ("resting", resting), ("writing", writing)]
            .iter()
            .flat_map(|(name, sample)| sample.measurements(name, &floor))
            .collect();
        save_measurements(&fixture, "-animation", &figures)
    })
    .await
}

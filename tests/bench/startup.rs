//! The load time of a first visit: from navigation to the first drawn cluster, with gzip, over a
//! [`SlowLink`]. If `E2E_BASELINE` names the directory of another build, it is measured too.

use std::path::Path;
use std::sync::Arc;

use anyhow::Result;
use serde_json::json;
use tests::harness::{
    Hosting, Options, Page, Server, Session, TIMEOUT, dist_dir, run_exclusive, until,
};

use crate::{Measurement, page::median, save_measurements, slow_link::SlowLink};

/// Number of measured visits per build. The result is the median.
const VISITS: usize = 7;

/// Script that sets `window.drawnAt` when the first frame with a store has been rendered.
const WATCH_FOR_CLUSTER: &str = "
    new MutationObserver((_, observer) => {
        if (!document.querySelector('[data-testid=store]')) return;
        observer.disconnect();
        requestAnimationFrame(() => setTimeout(() => { window.drawnAt = performance.now(); }));
    }).observe(document, { childList: true, subtree: true });";

/// A served build and its load times, in milliseconds.
struct Build {
    server: Server,
    load_times: Vec<f64>,
}

impl Build {
    async fn serve(dir: &Path, session: &Arc<Session>) -> Result<Self> {
        let hosting = Hosting { gzip: true, cacheable: true, ..Hosting::default() };
        let server = Server::start(dir, hosting).await?;
        // The server compresses each file when it is first requested, so discard one visit.
        measure_visit(&server, session).await?;
        Ok(Self { server, load_times: Vec::new() })
    }

    fn median_load_time(&self) -> f64 {
        median(self.load_times.iter().copied())
    }
}

/// Returns the load time of one visit, in milliseconds.
async fn measure_visit(server: &Server, session: &Arc<Session>) -> Result<f64> {
    // Each link is a new origin, for which the browser has no cached files and no saved cluster.
    let link = SlowLink::start(server.host()).await?;
    let url = link.url();
    session.driver.goto(url.as_str()).await?;
    let page = Page::new(Arc::clone(session), &url);
    let drawn_at =
        until("the cluster is drawn", TIMEOUT, || page.eval("return window.drawnAt ?? null", &[]))
            .await?;
    // Stop the cluster, so that it does not slow down the next visit.
    session.driver.goto("about:blank").await?;
    Ok(drawn_at)
}

#[tokio::test]
async fn measure_load_time() -> Result<()> {
    run_exclusive(|fixture| async move {
        let options = Options { throttle_background: true, ..Options::default() };
        let session = fixture.browser(&options).await?;
        let script = json!({ "source": WATCH_FOR_CLUSTER });
        session.driver.cdp().send_raw("Page.addScriptToEvaluateOnNewDocument", script).await?;

        let mut builds = vec![Build::serve(&dist_dir(), &session).await?];
        if let Some(baseline) = std::env::var_os("E2E_BASELINE") {
            builds.push(Build::serve(Path::new(&baseline), &session).await?);
        }
        // Alternate between the builds, so that changes in the machine's speed affect both.
        for _ in 0..VISITS {
            for build in &mut builds {
                build.load_times.push(measure_visit(&build.server, &session).await?);
            }
        }

        let mut load_time = Measurement::ms("load time at 10 Mbit/s", builds[0].median_load_time());
        load_time.reference = builds.get(1).map(Build::median_load_time);
        save_measurements(&fixture, "-startup", &[load_time])
    })
    .await
}

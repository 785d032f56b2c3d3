//! The load time of a first visit: from navigation to the first drawn cluster and to its first
//! leader, with gzip, over a [`SlowLink`]. If `E2E_BASELINE` names the directory of another build,
//! it is measured too.

use std::path::Path;
use std::sync::Arc;

use anyhow::Result;
use serde::Deserialize;
use serde_json::json;
use tests::harness::{
    Hosting, Options, Page, Server, Session, TIMEOUT, dist_dir, run_exclusive, until,
};

use crate::{Measurement, page::median, save_measurements, slow_link::SlowLink};

/// Number of measured visits per build. The result is the median.
const VISITS: usize = 7;

/// Script that records a [`Visit`] in `window.visit`. It uses only the DOM, so that it works with
/// other builds.
const WATCH_FOR_CLUSTER: &str = "
    window.visit = {};
    const watch = (name, selector) => new MutationObserver((_, observer) => {
        if (!document.querySelector(selector)) return;
        observer.disconnect();
        requestAnimationFrame(() => setTimeout(() => { visit[name] = performance.now(); }));
    }).observe(document, { childList: true, subtree: true, attributeFilter: ['data-role'] });
    watch('drawn', '[data-testid=store]');
    watch('elected', '[data-testid=store][data-role=leader]');";

/// When the stores and their first leader were drawn, in milliseconds since the navigation.
#[derive(Deserialize)]
struct Visit {
    drawn: f64,
    elected: f64,
}

/// A served build and its measured visits.
struct Build {
    server: Server,
    visits: Vec<Visit>,
}

impl Build {
    async fn serve(dir: &Path, session: &Arc<Session>) -> Result<Self> {
        let hosting = Hosting { gzip: true, cacheable: true, ..Hosting::default() };
        let server = Server::start(dir, hosting).await?;
        // The server compresses each file when it is first requested, so discard one visit.
        measure_visit(&server, session).await?;
        Ok(Self { server, visits: Vec::new() })
    }

    fn median_of(&self, time: fn(&Visit) -> f64) -> f64 {
        median(self.visits.iter().map(time))
    }
}

async fn measure_visit(server: &Server, session: &Arc<Session>) -> Result<Visit> {
    // Each link is a new origin, for which the browser has no cached files and no saved cluster.
    let link = SlowLink::start(server.host()).await?;
    let url = link.url();
    session.driver.goto(url.as_str()).await?;
    let page = Page::new(Arc::clone(session), &url);
    let script = "return visit.elected ? visit : null";
    let visit = until("a leader is drawn", TIMEOUT, || page.eval(script, &[])).await?;
    // Stop the cluster, so that it does not slow down the next visit.
    session.driver.goto("about:blank").await?;
    Ok(visit)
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
                build.visits.push(measure_visit(&build.server, &session).await?);
            }
        }

        let compare = |name, time: fn(&Visit) -> f64| Measurement {
            reference: builds.get(1).map(|baseline| baseline.median_of(time)),
            ..Measurement::ms(name, builds[0].median_of(time))
        };
        let figures = [
            compare("load time at 10 Mbit/s", |visit| visit.drawn),
            compare("first election at 10 Mbit/s", |visit| visit.elected),
        ];
        save_measurements(&fixture, "-startup", &figures)
    })
    .await
}

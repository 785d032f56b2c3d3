//! Clicks random controls of the page, without waiting for anything.
//!
//! The seed fixes the choices, but not the page's timing, so a failure lists the clicks.

use anyhow::{Context, Result, bail, ensure};
use cluster::rng::Rng;
use serde::Deserialize;
use serde_json::json;
use tests::harness::{Fixture, Options, Page, run_parallel};
use thirtyfour::Key;

/// How often Escape is pressed, in thousandths, so that the test does not stay in one dialog.
const ESCAPE_PERMILLE: u64 = 80;

/// The result of `random_clicks.js`.
#[derive(Deserialize)]
struct Inspection {
    problem: Option<String>,
    target: Option<Target>,
}

#[derive(Deserialize)]
struct Target {
    x: i64,
    y: i64,
    name: String,
}

/// Checks the page, and chooses the next control. There is none while the page loads, or while a
/// menu only shows a message's fields.
async fn inspect(page: &Page, choice: u64) -> Result<Option<Target>> {
    let console = page.session.console_log().await?;
    ensure!(!console.contains("SEVERE"), "the console has an error: {console}");
    let found: Inspection = page.eval(include_str!("random_clicks.js"), &[json!(choice)]).await?;
    if let Some(problem) = found.problem {
        bail!("{problem}");
    }
    Ok(found.target)
}

async fn click_randomly(fixture: &Fixture, seed: u64, clicks: usize) -> Result<()> {
    let downloads = tempfile::tempdir()?;
    let options = Options { downloads: Some(downloads.path().to_owned()), ..Options::default() };
    let session = fixture.browser(&options).await?;
    // Discard what earlier tests have logged in this browser.
    session.console_log().await?;
    let url = fixture.server.url(&format!("/?hooks=1&speed=1&cluster=clicks-{seed}&seed={seed}"));
    let page = Page::new(session.clone(), &url);
    page.open().await?;

    let mut rng = Rng::new(&seed);
    let mut clicked = Vec::new();
    for _ in 0..clicks {
        let target = inspect(&page, rng.below(1 << 30))
            .await
            .with_context(|| format!("seed {seed}, after {}", clicked.join(", ")))?;
        if let Some(target) = target
            && !rng.chance(ESCAPE_PERMILLE)
        {
            session.action_chain().move_to(target.x, target.y).click().perform().await?;
            clicked.push(target.name);
        } else {
            session.action_chain().send_keys(Key::Escape).perform().await?;
            clicked.push("Escape".to_owned());
        }
    }
    let escapes = clicked.iter().filter(|name| *name == "Escape").count();
    ensure!(escapes < clicks / 2, "seed {seed} got stuck: {}", clicked.join(", "));
    Ok(session.driver.goto("about:blank").await?)
}

#[tokio::test]
async fn random_clicks_cause_no_error() -> Result<()> {
    run_parallel(|fixture| async move { click_randomly(&fixture, 1, 150).await }).await
}

mod nightly {
    use super::*;

    #[tokio::test]
    #[ignore = "takes minutes"]
    async fn thousands_of_random_clicks_cause_no_error() -> Result<()> {
        for seed in 2..12 {
            run_parallel(|fixture| async move { click_randomly(&fixture, seed, 300).await })
                .await?;
        }
        Ok(())
    }
}

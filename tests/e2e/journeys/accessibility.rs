//! Replays and embeds pass the accessibility audit.

use anyhow::{Result, ensure};
use serde_json::json;
use tests::harness::{Options, Page, RUN_AXE, by, inject_axe, run_parallel};

/// Pages that show a prerecorded run or an embed, as `(test ID to wait for, query parameters)`.
const REPLAY_AND_EMBED_PAGES: [(&str, &str); 5] = [
    ("run-heading", "&theme=light&scenario=figure-8"),
    ("guesses", "&theme=light&symptom=find%20no%20region"),
    ("shown-bug", "&theme=light&bug=snapshot_keeps_stale_log"),
    ("log", "&theme=light&embed=1&scenario=figure-8&show=stage+log"),
    ("client", "&theme=light&embed=1&show=stage+client"),
];

#[tokio::test]
#[ignore = "slow: audits many screens"]
async fn axe_finds_no_issues_in_replays_and_embeds() -> Result<()> {
    run_parallel(|fixture| async move {
        let mut issues = Vec::new();
        let session = fixture.browser(&Options::default()).await?;
        for (state, query) in REPLAY_AND_EMBED_PAGES {
            let page = Page::new(session.clone(), &fixture.page_url(query));
            page.open().await?;
            if state == "guesses" {
                page.click(&by("finder-guess")).await?;
            }
            if !query.contains("embed") {
                page.find(&by(state)).await?;
            }
            inject_axe(&page).await?;
            let found: Vec<String> = page.eval_async(RUN_AXE, &[json!("html")]).await?;
            issues.extend(found.into_iter().map(|issue| format!("{state}: {issue}")));
        }
        ensure!(issues.is_empty(), "{}", issues.join("\n"));
        Ok(())
    })
    .await
}

//! Tests of the page under a browser's translator.

use anyhow::{Result, ensure};
use tests::harness::{
    Fixture, Hosting, Options, Page, TIMEOUT, by, run_parallel, until, wait_for_text,
};

fn switch_on_translator(fixture: &Fixture) {
    let prelude = Some(include_str!("translator.js").to_owned());
    fixture.server.reconfigure(Hosting { prelude, ..Hosting::default() });
}

/// Yew would go on updating the text nodes that the translator has replaced anywhere else.
async fn ensure_only_prose_is_translated(page: &Page) -> Result<()> {
    let script = "return [...document.querySelectorAll('font:not([translate=yes] *)')]
        .map((font) => font.textContent)";
    let texts: Vec<String> = page.eval(script, &[]).await?;
    ensure!(texts.is_empty(), "these texts would go stale: {texts:?}");
    Ok(())
}

#[tokio::test]
async fn live_state_stays_true_under_translator() -> Result<()> {
    run_parallel(|fixture| async move {
        switch_on_translator(&fixture);
        let page = fixture.page("").await?;
        let leader = page.wait_for_leader().await?.id;
        page.crash(leader).await?;
        wait_for_text(&page, "caption", "is now the leader").await?;
        page.click(&by("search-open")).await?;
        page.fill(&by("search-text"), "snapshot").await?;
        page.find(&by("search-hit")).await?;
        ensure_only_prose_is_translated(&page).await
    })
    .await
}

#[tokio::test]
async fn each_step_of_a_lesson_is_translated() -> Result<()> {
    run_parallel(|fixture| async move {
        switch_on_translator(&fixture);
        let session = fixture.browser(&Options::default()).await?;
        for query in ["", "&embed=1"] {
            let url = fixture.server.url(&format!("/?hooks=1&lesson=majority-quorum{query}"));
            let page = Page::new(session.clone(), &url);
            page.open().await?;
            wait_for_text(&page, "lesson-step", "«").await?;
            let first = page.text(&by("lesson-step")).await?;
            ensure_only_prose_is_translated(&page).await?;

            page.click(&by("lesson-next").enabled()).await?;
            until("the next step is translated", TIMEOUT, || async {
                let text = page.text(&by("lesson-step")).await?;
                Ok((text != first && text.contains('«')).then_some(()))
            })
            .await?;
            ensure_only_prose_is_translated(&page).await?;
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn challenge_and_its_hints_are_translated() -> Result<()> {
    run_parallel(|fixture| async move {
        switch_on_translator(&fixture);
        let session = fixture.browser(&Options::default()).await?;
        for query in ["cluster=challenge&disks=simulated", "embed=1"] {
            let path = format!("/?hooks=1&scenario=scenarios/challenges/figure-8.toml&{query}");
            let page = Page::new(session.clone(), &fixture.server.url(&path));
            page.open().await?;
            page.click(&by("challenge-hint")).await?;
            wait_for_text(&page, "hint", "«").await?;
            ensure_only_prose_is_translated(&page).await?;
        }
        Ok(())
    })
    .await
}

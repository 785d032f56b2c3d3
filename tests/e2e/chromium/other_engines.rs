//! Data from another engine version is explained to the user, and never deleted.

use anyhow::{Result, ensure};
use cluster::Recording;
use protocol::link::encode_fragment;
use serde_json::{Value, json};
use tests::harness::{Options, Page, by, drop_file, run_parallel};

const OTHER_ENGINE: u32 = 7;

/// Script that creates an empty database named `a[0]`.
const CREATE_DATABASE: &str = "
    const request = indexedDB.open(a[0]);
    await new Promise((resolve) => { request.onsuccess = resolve; });
    request.result.close();
    return null;";

/// Script that returns whether the database named `a[0]` exists.
const HAS_DATABASE: &str =
    "return (await indexedDB.databases()).some(({ name }) => name === a[0]);";

fn recording_of_other_engine() -> Result<Recording> {
    let mut recording = Recording::decode(include_bytes!("../../fixtures/run.recording"))?;
    for segment in &mut recording.segments {
        segment.engine_version = OTHER_ENGINE;
    }
    Ok(recording)
}

/// Checks that the page shows a notice of this kind, and that it names the other engine.
async fn expect_engine_notice(page: &Page, kind: &str) -> Result<()> {
    let text = page.text(&by("notice").with("notice", kind)).await?;
    ensure!(text.contains(&format!("engine {OTHER_ENGINE}")), "unexpected notice: {text:?}");
    Ok(())
}

#[tokio::test]
async fn share_link_names_required_engine() -> Result<()> {
    run_parallel(|fixture| async move {
        let fragment = encode_fragment(&recording_of_other_engine()?.encode_link());
        let page = fixture.page(&fragment).await?;
        expect_engine_notice(&page, "NoRecording").await
    })
    .await
}

#[tokio::test]
async fn dropped_recording_names_required_engine() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        drop_file(&page, "run", &recording_of_other_engine()?.encode()).await?;
        expect_engine_notice(&page, "NoRecording").await
    })
    .await
}

#[tokio::test]
async fn saved_cluster_is_reported_and_kept() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = Page::new(fixture.browser(&Options::default()).await?, &fixture.page_url(""));
        let database = [json!(format!("rp-e{OTHER_ENGINE}/{}", fixture.cluster_name("c")))];
        // Any page of this origin can create the database, and this one starts no cluster.
        page.session.driver.goto(fixture.server.url("/?view=submissions")).await?;
        page.eval_async::<Value>(CREATE_DATABASE, &database).await?;

        page.open().await?;
        expect_engine_notice(&page, "Notice").await?;
        page.wait_for_leader().await?;
        ensure!(page.eval_async::<bool>(HAS_DATABASE, &database).await?, "it was deleted");
        Ok(())
    })
    .await
}

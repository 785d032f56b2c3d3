//! Tests of the page embedded in an iframe.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use serde_json::json;
use tests::harness::{
    Database, Fixture, Hosting, Options, Page, Server, TIMEOUT, by, run_parallel, until,
};
use types::frame::ProcessStatus;
use types::id::StoreId;

use crate::rows::{at, field, number, press};

/// A server with a course page, on its own origin. Its frame shows the page of the bench's server,
/// with hooks and real disks.
async fn course(bench: &Fixture) -> Result<Server> {
    let settings = "stores=3&amp;scheduler=off&amp;replicas=3&amp;disks=real";
    let inner = format!("/?hooks=1&amp;embed=1&amp;{settings}");
    let inner = bench.server.url(&inner);
    let html = format!(
        "<!doctype html><title>Unit 4</title><iframe src=\"{inner}\" width=\"720\" \
         height=\"420\"></iframe>"
    );
    let pages = BTreeMap::from([("/course.html".to_owned(), html.into_bytes())]);
    bench
        .host(Hosting {
            pages,
            ..Hosting::default()
        })
        .await
}

/// Opens the course page in a browser, and switches the driver to its frame.
async fn opened(page: &Page) -> Result<()> {
    page.session.driver.goto(page.url.as_str()).await?;
    page.session.driver.enter_frame(0).await?;
    page.opened().await
}

async fn cluster(page: &Page) -> Result<String> {
    page.script("return document.documentElement.dataset.cluster", &[])
        .await
}

#[tokio::test]
async fn cross_origin_embed_handles_crash_shortcut() -> Result<()> {
    run_parallel(|bench| async move {
        let outer = course(&bench).await?;
        let session = bench.browser(&Options::default()).await?;
        let page = Page::new(session, &outer.url("/course.html"));
        opened(&page).await?;
        let layout: Vec<serde_json::Value> = page.data(&by("app")).await?;
        ensure!(layout == [json!({ "testid": "app", "layout": "embed" })]);
        for part in ["ruler", "inspector", "client-key", "dock", "settings-open"] {
            ensure!(!page.shows(&by(part)).await?, "{part} is shown");
        }
        let leader = page.leader().await?;
        ensure!(page.frame().await?.stores.len() == 3);
        page.put("apple", "1").await?;
        // A frame gets key presses only after a click into it.
        page.click(&at(leader.id)).await?;
        press(&page, "k").await?;
        page.wait_for_state(leader.id, &ProcessStatus::Crashed)
            .await?;
        let new = page.leader().await?;
        ensure!(new.id != leader.id && new.term > leader.term);
        let name = cluster(&page).await?;
        for store in (1..=3).map(StoreId::new).filter(|id| *id != leader.id) {
            let database = Database::of(&name, store);
            let (database, page) = (&database, &page);
            until(
                format!("{store} knows the new term"),
                TIMEOUT,
                || async move {
                    let rows = database.rows(page).await?;
                    let knows = |row: &tests::harness::StoredRow| {
                        field(row, "hard_state.term").is_some()
                            && number(row, "hard_state.term") > leader.term.get()
                    };
                    Ok(rows.iter().any(knows).then_some(()))
                },
            )
            .await?;
        }
        press(&page, "r").await?;
        page.wait_for_state(leader.id, &ProcessStatus::Up).await?;
        ensure!(page.get("apple").await?.as_deref() == Some("1"));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn embed_allows_second_tab_and_restores_state() -> Result<()> {
    run_parallel(|bench| async move {
        let outer = course(&bench).await?;
        let session = bench.browser(&Options::default()).await?;
        let page = Page::new(session, &outer.url("/course.html"));
        opened(&page).await?;
        page.leader().await?;
        page.put("apple", "1").await?;
        let first = cluster(&page).await?;
        // Opens a second tab with the same course page.
        let driver = &page.session.driver;
        let tab = driver.window().await?;
        let other = driver.new_tab().await?;
        driver.switch_to_window(other).await?;
        opened(&page).await?;
        page.leader().await?;
        let second = cluster(&page).await?;
        ensure!(first != second, "both tabs have {first}");
        ensure!(page.get("apple").await?.is_none(), "they share a disk");
        driver.close_window().await?;
        driver.switch_to_window(tab).await?;
        opened(&page).await?;
        page.leader().await?;
        ensure!(cluster(&page).await? == first, "another cluster came back");
        ensure!(page.get("apple").await?.as_deref() == Some("1"));
        // The user resets the cluster with its button.
        page.click(&by("do-reset")).await?;
        page.click(&by("confirm-yes")).await?;
        page.frame_with("it begins anew", |frame| {
            frame.operations.is_empty().then_some(())
        })
        .await?;
        page.leader().await?;
        ensure!(
            page.get("apple").await?.is_none(),
            "the key outlived the reset"
        );
        Ok(())
    })
    .await
}

#[tokio::test]
async fn malicious_url_values_show_errors_and_start_nothing() -> Result<()> {
    run_parallel(|bench| async move {
        let session = bench.browser(&Options::default()).await?;
        let hostile =
            "/?hooks=1&embed=%3Cimg%20src%3Dx%20onerror%3Dalert(1)%3E&theme=..%2F..&lang=%00";
        let page = Page::new(session, &bench.server.url(hostile));
        page.session.driver.goto(page.url.as_str()).await?;
        page.phase("bad-url").await?;
        let text = page.text(&by("blocked-message")).await?;
        for name in ["embed", "theme", "lang"] {
            ensure!(text.contains(name), "{name} is not named in {text:?}");
        }
        ensure!(
            text.contains("<img src=x"),
            "the value is not shown as text: {text:?}"
        );
        let images: u32 = page
            .script("return document.querySelectorAll('img').length", &[])
            .await?;
        ensure!(images == 0, "the value became a part of the page");
        let disks: Option<String> = page
            .script("return document.documentElement.dataset.disks ?? null", &[])
            .await?;
        ensure!(disks.is_none(), "a cluster was opened");
        Ok(())
    })
    .await
}

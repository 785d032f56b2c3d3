//! The pictures of the guides for instructors.

use std::{collections::BTreeMap, time::Duration};

use anyhow::Result;
use serde_json::{Value, json};
use tests::harness::{Fixture, Hosting, Options, Page, Server, by, run_exclusive};

use crate::{resize, save_screenshot};

const COURSE_PAGE: &str = r#"<!doctype html><meta charset="utf-8"><title>Course</title>
    <body style="font: 17px/1.5 Georgia, serif; max-width: 860px; margin: 20px auto">"#;
const FIGURE: &str = r#"<h2>Committing entries from earlier terms</h2>
    <p>A leader may commit an entry by counting replicas only if the entry is from its own term.
    Step through the figure to see why.</p>
    <raft-playground scenario="figure-8"></raft-playground>"#;
const CHALLENGE_FILE: &str = include_str!("../../www/examples/week5.toml");

/// WebDriver code of the key that a presentation remote sends.
const PAGE_DOWN: &str = "\u{e00f}";
/// How long a transition or an election takes at most.
const SETTLE_TIME: Duration = Duration::from_millis(2_500);

/// Script that runs the lines `a[0]` in the page's embed.
const RUN_LINES: &str = "await customElements.whenDefined('raft-playground');
    let answer = null;
    for (const line of a[0]) answer = await document.querySelector('raft-playground').ask(line);
    return answer;";
/// Script that drops the challenge file `a[0]` on the page.
const DROP_FILE: &str = "const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([a[0]], 'week5.toml'));
    dispatchEvent(new DragEvent('drop', { dataTransfer, cancelable: true }));";

async fn open_browser(fixture: &Fixture, size: (u32, u32)) -> Result<Page> {
    let page = Page::new(fixture.browser(&Options::default()).await?, &fixture.server.url("/"));
    resize(&page, size).await?;
    Ok(page)
}

/// Opens a course page with this content, on another origin, and waits for its embed.
async fn open_course_page(fixture: &Fixture, page: &Page, content: &str) -> Result<Server> {
    let script = fixture.server.url("/embed.js");
    let html = format!(r#"{COURSE_PAGE}<script src="{script}" defer></script>{content}"#);
    let pages = BTreeMap::from([("/course.html".to_owned(), html.into_bytes())]);
    let site = fixture.serve(Hosting { pages, ..Hosting::default() }).await?;
    page.session.driver.goto(site.url("/course.html")).await?;
    run_lines(page, &["state"]).await?;
    Ok(site)
}

async fn run_lines(page: &Page, lines: &[&str]) -> Result<Value> {
    page.eval_async(RUN_LINES, &[json!(lines)]).await
}

async fn capture(page: &Page, name: &str) -> Result<()> {
    tokio::time::sleep(SETTLE_TIME).await;
    save_screenshot(page, name).await
}

fn challenge(fixture: &Fixture, attributes: &str) -> String {
    let file = fixture.server.url("/examples/week5.toml");
    format!(r#"<raft-playground scenario="{file}" {attributes}></raft-playground>"#)
}

/// Returns the link that a student submits after running `lines` in the challenge.
async fn submit(fixture: &Fixture, attributes: &str, lines: &[&str]) -> Result<String> {
    // In the same browser, the challenge would continue with the previous student's moves.
    let page = open_browser(fixture, (1100, 520)).await?;
    let _site = open_course_page(fixture, &page, &challenge(fixture, attributes)).await?;
    run_lines(&page, &[&["speed 1", "same-logs"], lines, &["play"]].concat()).await?;
    tokio::time::sleep(SETTLE_TIME).await;
    let link = serde_json::from_value(run_lines(&page, &["link"]).await?)?;
    page.session.shut_down().await;
    Ok(link)
}

#[tokio::test]
async fn capture_course_pages() -> Result<()> {
    run_exclusive(|fixture| async move {
        let page = open_browser(&fixture, (940, 680)).await?;
        let _site = open_course_page(&fixture, &page, FIGURE).await?;
        capture(&page, "course-page").await?;
        resize(&page, (940, 930)).await?;
        let content = format!("<h2>Challenge for week 5</h2>{}", challenge(&fixture, ""));
        let _site = open_course_page(&fixture, &page, &content).await?;
        capture(&page, "challenge").await
    })
    .await
}

#[tokio::test]
async fn capture_lecture() -> Result<()> {
    run_exclusive(|fixture| async move {
        let page = open_browser(&fixture, (1280, 720)).await?;
        let driver = &page.session.driver;
        driver.goto(fixture.server.url("/?scenario=figure-8")).await?;
        page.find(&by("run-heading")).await?;
        for key in ["f", PAGE_DOWN, PAGE_DOWN] {
            tokio::time::sleep(SETTLE_TIME).await;
            driver.action_chain().send_keys(key).perform().await?;
        }
        capture(&page, "lecture").await
    })
    .await
}

#[tokio::test]
async fn capture_submissions() -> Result<()> {
    const PARTITION: &str = "partition S1 S2 | S3 S4 S5";
    run_exclusive(|fixture| async move {
        let ada = submit(&fixture, "", &[PARTITION, "campaign S4"]).await?;
        let bob = submit(&fixture, "", &["campaign S2"]).await?;
        let chen = submit(&fixture, "", &[PARTITION, "campaign S5"]).await?;
        let dana: String = ada.chars().take(100).collect();
        let tampered = r#"allow="pause partition campaign""#;
        let eve = submit(&fixture, tampered, &["pause S2", PARTITION, "campaign S4"]).await?;

        let page = open_browser(&fixture, (1100, 520)).await?;
        page.session.driver.goto(fixture.server.url("/?view=submissions")).await?;
        let list = format!("Ada\t{ada}\nBob\t{bob}\nChen\t{chen}\nDana\t{dana}\nEve\t{eve}");
        page.paste(&by("list"), &list).await?;
        page.eval_async::<Value>(DROP_FILE, &[json!(CHALLENGE_FILE)]).await?;
        page.find(&by("file-name")).await?;
        page.click(&by("check")).await?;
        page.wait_for_data(&by("result"), "state", "done").await?;
        capture(&page, "submissions").await
    })
    .await
}

//! Completes lessons with the visible controls, and saves a screenshot of each step to
//! `target/lessons`.

use std::{fs, path::Path};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use serde_json::json;
use tests::harness::{Fixture, Options, Page, TIMEOUT, by, run_parallel, target_dir, until};

use crate::{
    keyboard::{ENTER, wait_for_focus},
    rows::press,
};

const TRANSCRIPTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/transcripts/lessons");

#[derive(Clone, Copy)]
struct Window {
    width: u32,
    height: u32,
    lang: &'static str,
}

const LAPTOP: Window = Window { width: 1280, height: 640, lang: "en" };
const PHONE: Window = Window { width: 390, height: 664, lang: "en" };

/// Where the lesson waits for the reader.
#[derive(Debug, PartialEq, Eq, Deserialize)]
struct Position {
    step: usize,
    tasks_done: usize,
    state: String,
}

/// Waits until the lesson has left `previous`, and has nothing left to run or to load.
async fn wait_for_next_position(page: &Page, previous: Option<&Position>) -> Result<Position> {
    let script = "await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
        const data = document.querySelector('[data-testid=lesson-step]')?.dataset;
        const busy = '[aria-busy=true], [data-seeking=true], [data-state=playing]';
        if (!data || document.querySelector(busy)) return null;
        return { step: +data.step, tasks_done: +data.done, state: data.state };";
    until(format!("the lesson leaves {previous:?}"), TIMEOUT * 3, || async {
        let position: Option<Position> = page.eval_async(script, &[]).await?;
        Ok(position.filter(|position| Some(position) != previous))
    })
    .await
}

/// Completes the open lesson, and returns what is wrong with its steps.
async fn complete(page: &Page, id: &str, window: Window) -> Result<Vec<String>> {
    let transcript = fs::read_to_string(Path::new(TRANSCRIPTS).join(format!("{id}.txt")))?;
    let steps: Vec<&str> = transcript.split("## Step").skip(1).collect();
    let mut problems = Vec::new();
    let mut position = wait_for_next_position(page, None).await?;
    loop {
        let name = format!("{id}-{}-{}-{:02}", window.width, window.lang, position.step + 1);
        if page.is_visible(&by("lesson-answer")).await? {
            page.click(&by("lesson-answer").with("answer", "0")).await?;
        }
        if position.tasks_done == 0 {
            let file = target_dir("lessons")?.join(format!("{name}.png"));
            fs::write(file, page.session.screenshot().await?)?;
        }
        let hidden: Vec<String> = page.eval(include_str!("../lesson_layout.js"), &[]).await?;
        problems.extend(hidden.iter().map(|problem| format!("{name}: {problem}")));
        // The transcript ends before the summary.
        let Some(expected) = steps.get(position.step) else {
            return Ok(problems);
        };
        // A step inside an operation displays the past instead of the live frame.
        if position.tasks_done == 0 && !expected.contains("\n    inside") {
            let now = page.frame().await?.now.get();
            ensure!(expected.contains(&format!(" {now} us")), "at {now} us, unlike step{expected}");
        }
        ensure!(position.state != "off-script", "{name} has left its script");
        let button = if position.state == "open" { "lesson-task-ready" } else { "lesson-next" };
        page.click(&by(button)).await?;
        position = wait_for_next_position(page, Some(&position)).await?;
    }
}

async fn complete_all(fixture: &Fixture, ids: &[String], window: Window) -> Result<()> {
    let session = fixture.browser(&Options::default()).await?;
    let metrics = json!({
        "width": window.width, "height": window.height, "deviceScaleFactor": 1, "mobile": false,
    });
    session.driver.cdp().send_raw("Emulation.setDeviceMetricsOverride", metrics).await?;
    let mut problems = Vec::new();
    for id in ids {
        let page = Page::new(
            session.clone(),
            &fixture.page_url(&format!("&lesson={id}&lang={}", window.lang)),
        );
        page.open().await?;
        problems.extend(complete(&page, id, window).await.with_context(|| id.clone())?);
    }
    ensure!(problems.is_empty(), "{}", problems.join("\n"));
    Ok(())
}

#[tokio::test]
async fn lessons_with_the_most_views_fit_a_phone() -> Result<()> {
    let ids = ["client-retries", "inside-write", "region-split", "scaling-out"].map(str::to_owned);
    run_parallel(|fixture| async move { complete_all(&fixture, &ids, PHONE).await }).await
}

/// Presses Enter until the summary, and checks that this never skips anything.
async fn complete_with_enter(fixture: &Fixture, ids: &[String]) -> Result<()> {
    let session = fixture.browser(&Options::default()).await?;
    for id in ids {
        let page = Page::new(session.clone(), &fixture.page_url(&format!("&lesson={id}")));
        page.open().await?;
        let mut position = wait_for_next_position(&page, None).await?;
        while page.is_visible(&by("lesson-next")).await? {
            let context = || format!("{id} at {position:?}");
            if page.is_visible(&by("lesson-answer")).await? {
                enter(&page, "lesson-answer").await.with_context(context)?;
            }
            let button = if position.state == "open" { "lesson-task-ready" } else { "lesson-next" };
            enter(&page, button).await.with_context(context)?;
            position = wait_for_next_position(&page, Some(&position)).await?;
        }
    }
    Ok(())
}

async fn enter(page: &Page, test_id: &str) -> Result<()> {
    wait_for_focus(page, test_id).await?;
    press(page, ENTER).await
}

#[tokio::test]
async fn enter_alone_completes_a_lesson() -> Result<()> {
    let ids = ["majority-quorum".to_owned()];
    run_parallel(|fixture| async move { complete_with_enter(&fixture, &ids).await }).await
}

mod nightly {
    use super::*;

    fn every_lesson() -> Result<Vec<String>> {
        let mut ids = Vec::new();
        for path in glob::glob("transcripts/lessons/[!.]*.txt")? {
            ids.push(path?.file_stem().unwrap_or_default().to_string_lossy().into_owned());
        }
        Ok(ids)
    }

    async fn complete_every_lesson(window: Window) -> Result<()> {
        let ids = every_lesson()?;
        run_parallel(|fixture| async move { complete_all(&fixture, &ids, window).await }).await
    }

    #[tokio::test]
    #[ignore = "slow: more lessons"]
    async fn enter_alone_completes_every_lesson() -> Result<()> {
        let ids = every_lesson()?;
        run_parallel(|fixture| async move { complete_with_enter(&fixture, &ids).await }).await
    }

    #[tokio::test]
    #[ignore = "slow: more lessons"]
    async fn every_lesson_is_completed_on_a_laptop() -> Result<()> {
        complete_every_lesson(LAPTOP).await
    }

    #[tokio::test]
    #[ignore = "slow: more lessons"]
    async fn every_lesson_is_completed_on_a_phone() -> Result<()> {
        complete_every_lesson(PHONE).await
    }

    #[tokio::test]
    #[ignore = "slow: more lessons"]
    async fn every_lesson_is_completed_in_chinese() -> Result<()> {
        complete_every_lesson(Window { lang: "zh", ..LAPTOP }).await?;
        complete_every_lesson(Window { lang: "zh", ..PHONE }).await
    }
}

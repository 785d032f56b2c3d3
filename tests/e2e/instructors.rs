//! Tests the snippets in `docs/guide/instructors.md`. The course page is on a different origin than
//! the playground.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tests::harness::{
    Fixture, Hosting, Kind, Options, Page, Server, TIMEOUT, by, run_parallel, until,
};

use crate::{recording::downloaded, rows::press, scenarios::choose, screens};

pub(crate) const MANUAL: &str = include_str!("../../docs/guide/instructors.md");
const PLAYGROUND: &str = "https://your.host/playground/";
const COURSE: &str = "https://your.course/";

/// WebDriver codes of the keys that a presentation remote sends.
const PAGE_DOWN: &str = "\u{e00f}";
const PAGE_UP: &str = "\u{e00e}";

/// A lesson in one language.
const LESSON: &str = r#"
[lesson]
title = "Mine"
idea = "A cluster starts."
minutes = 1
paper = "5.2"
alone = "Crash a store."

[[steps]]
text = "Only in English."
"#;

/// The code blocks of the manual in this language, in order.
fn snippets(language: &str) -> Vec<&'static str> {
    let blocks = MANUAL.split("```").skip(1).step_by(2);
    let code = |block: &'static str| block.strip_prefix(language)?.strip_prefix('\n');
    blocks.filter_map(code).collect()
}

/// Serves the files of the manual, `more` beside them, and `html` as the course page.
async fn course(bench: &Fixture, html: &str, more: &[(&str, &str)], cors: bool) -> Result<Server> {
    let html = format!("<!doctype html><title>Course</title>{html}");
    let html = html.replace(PLAYGROUND, &bench.server.url("/"));
    let mut files = vec![("course.html", html.as_str())];
    files.push((
        "lost-write.toml",
        include_str!("../../www/examples/lost-write.toml"),
    ));
    for file in snippets("toml") {
        let named = file
            .strip_prefix("# ")
            .and_then(|file| file.split_once('\n'));
        files.push(named.context("a file of the manual has no name")?);
    }
    let page = |(name, text): &(&str, &str)| (format!("/{name}"), text.as_bytes().to_vec());
    let pages: BTreeMap<_, _> = files.iter().chain(more).map(page).collect();
    let hosting = Hosting {
        pages,
        cors,
        ..Hosting::default()
    };
    bench.host(hosting).await
}

async fn visit(bench: &Fixture, address: &str) -> Result<Page> {
    let page = Page::new(bench.browser(&Options::default()).await?, address);
    page.session.driver.goto(address).await?;
    Ok(page)
}

/// The `nth` URL in the manual, 0-based.
pub(crate) fn page_url(bench: &Fixture, nth: usize) -> String {
    let address = snippets("text")[nth].trim();
    address.replace(PLAYGROUND, &bench.server.url("/"))
}

/// Opens the `nth` URL in the manual, using the files of `course`.
async fn visit_snippet(bench: &Fixture, nth: usize, course: &Server) -> Result<Page> {
    let address = page_url(bench, nth);
    // Use a private cluster that needs only one worker.
    let own = format!("&cluster={}&disks=simulated&welcome=0", bench.cluster("c"));
    visit(
        bench,
        &(address.replace(COURSE, &course.url("/")) + own.as_str()),
    )
    .await
}

async fn ask(page: &Page, line: &str) -> Result<Value> {
    let ask = "await customElements.whenDefined('raft-playground');
        return await document.querySelector('raft-playground').ask(a[0]);";
    page.task(ask, &[json!(line)]).await
}

/// Waits until the first matching element contains `wanted`. Tolerates navigation.
async fn reads(page: &Page, selector: &str, wanted: &str) -> Result<()> {
    let text = "return document.querySelector(arguments[0])?.textContent ?? ''";
    until(
        format!("{selector} says {wanted:?}"),
        TIMEOUT * 2,
        || async {
            let text: String = page
                .script(text, &[json!(selector)])
                .await
                .unwrap_or_default();
            Ok(text.contains(wanted).then_some(()))
        },
    )
    .await
}

/// Switches the driver to the embed's frame.
async fn enter(page: &Page) -> Result<()> {
    let driver = &page.session.driver;
    until("the embed has a frame", TIMEOUT, || async {
        Ok(driver.enter_frame(0).await.ok())
    })
    .await
}

#[test]
fn example_files_match_manual() {
    for file in [
        include_str!("../../www/examples/week5.toml"),
        include_str!("../../www/examples/lecture.toml"),
    ] {
        assert!(MANUAL.contains(file), "{file}");
    }
}

#[tokio::test]
async fn figure_opens_by_url_and_in_course_page() -> Result<()> {
    run_parallel(|bench| async move {
        let site = course(&bench, snippets("html")[0], &[], false).await?;
        let page = visit_snippet(&bench, 0, &site).await?;
        page.find(&by("scene")).await?;
        press(&page, "f").await?;
        reads(&page, "[data-testid=headline]", "ntry 7").await?;
        page.session.driver.goto(site.url("/course.html")).await?;
        ensure!(ask(&page, "state").await?["term"] == 8);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn exercise_works_on_host_without_cors() -> Result<()> {
    run_parallel(|bench| async move {
        let site = course(&bench, snippets("html")[1], &[("grades.toml", "")], false).await?;
        let page = visit(&bench, &site.url("/course.html")).await?;
        let state = ask(&page, "state").await?;
        ensure!(state["leader"] == 1 && state["term"] == 1, "{state}");
        ensure!(ask(&page, "crash S1").await.is_err(), "it is not allowed");
        for line in ["partition S1 S2 | S3 S4 S5", "campaign S5", "leads(S5)"] {
            ask(&page, line).await?;
        }
        enter(&page).await?;
        reads(&page, ".em-top", "Two leaders").await?;
        reads(&page, ".em-caption", "S4 or S5").await?;
        page.click(&by("hand-in")).await?;
        let link = page.find(&by("share-link")).await?.value().await?;
        ensure!(link.is_some_and(|link| link.contains("#run=")));
        // The element fetches only the files named in its attributes.
        let borrow = "return await fetchFile(a[0]).then(() => true, () => false)";
        for (file, is_lent) in [("/week5.toml", true), ("/grades.toml", false)] {
            ensure!(page.task::<bool>(borrow, &[json!(site.url(file))]).await? == is_lent);
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn embed_loads_lesson_file_and_reports_errors() -> Result<()> {
    run_parallel(|bench| async move {
        let stuck = format!("{LESSON}setup = [\n'restart S1']");
        let files = [
            ("lesson.toml", LESSON),
            ("stuck.toml", &stuck),
            ("word.toml", "title = 'a'\n\ngoal = 'leeds(S1)'"),
            ("run.toml", "before = [\n'crash S1',\n'crash S1']"),
        ];
        let html = format!("<script src=\"{PLAYGROUND}embed.js\"></script>");
        let site = course(&bench, &html, &files, false).await?;
        let page = visit(&bench, &site.url("/course.html")).await?;
        let (step, notice) = ("[data-testid=lesson-step]", "[data-testid=notice]");
        for (attributes, selector, wanted) in [
            ("scenario=lesson.toml lang=zh", step, "Only in English."),
            ("lesson=lesson.toml", step, "Only in English."),
            (
                "lesson=stuck.toml",
                "[role=alert].ls-body",
                "stuck.toml, line 12: ",
            ),
            ("scenario=word.toml", notice, "word.toml, line 3: "),
            ("scenario=run.toml", notice, "run.toml, line 3: "),
            (
                "scenario=none.toml",
                notice,
                "none.toml could not be loaded",
            ),
        ] {
            let element = json!(format!("<raft-playground {attributes}></raft-playground>"));
            let show = "document.body.innerHTML = arguments[0]; return null";
            page.script::<Value>(show, &[element]).await?;
            // The cluster runs in every case.
            ask(&page, "state").await?;
            enter(&page).await?;
            reads(&page, selector, wanted).await?;
            page.session.driver.enter_default_frame().await?;
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn saved_scenario_becomes_exercise() -> Result<()> {
    run_parallel(|bench| async move {
        let folder = tempfile::tempdir()?;
        let options = Options {
            downloads: Some(folder.path().to_owned()),
            ..Options::default()
        };
        let page = Page::new(
            bench.browser(&options).await?,
            &bench.page_url("&disks=simulated"),
        );
        page.open().await?;
        let leader = page.leader().await?.id;
        page.click(&by("share-open")).await?;
        page.click(&by("share-scenario")).await?;
        let saved = std::fs::read_to_string(downloaded(folder.path()).await?)?;
        let goal = format!("goal = \"leads({leader}); down(S1) or down(S2)\"\n# ");
        let edited = saved.replace("# title", "title").replace("# goal", &goal);

        page.open().await?;
        choose(&page, &edited).await?;
        reads(&page, "[data-testid=file]", "Week 5").await?;
        page.opened().await?;
        page.frame_with("the script has ended", |frame| {
            frame.pace.running.then_some(())
        })
        .await?;
        ensure!(page.leader().await?.id == leader);
        let follower = if leader.get() == 1 { 2 } else { 1 };
        page.crash(types::id::StoreId::new(follower)).await?;
        page.data_is(&by("goal"), "reached", "true").await?;
        page.pause().await?;
        screens::check(&page, Kind::chosen()?, "an exercise").await?;
        page.click(&by("hand-in")).await?;
        page.find(&by("share-link")).await?;
        screens::check(&page, Kind::chosen()?, "a link to hand in").await?;

        let example = "/?hooks=1&scenario=examples/week5.toml&disks=simulated";
        page.session.driver.goto(bench.server.url(example)).await?;
        reads(&page, "[data-testid=file]", "Two leaders").await?;
        page.find(&by("tab-raft")).await?;
        ensure!(
            !page.shows(&by("inspector-crash")).await?,
            "it is not allowed"
        );
        page.click(&by("exercise-leave")).await?;
        until("the page has its own cluster", TIMEOUT, || async {
            let address = page.session.driver.current_url().await?;
            Ok((address.query() == Some("cluster=default&hooks=1")).then_some(()))
        })
        .await
    })
    .await
}

#[tokio::test]
async fn remote_control_navigates_playlist() -> Result<()> {
    const CHAPTER: &str = "[data-testid=chapter][aria-current=true]";
    const WHERE: &str = "const busy = document.querySelector('[data-testid=presenter]').ariaBusy;
        return busy === 'true' ? null : document.querySelector(arguments[0]).textContent;";
    run_parallel(|bench| async move {
        let site = course(&bench, "", &[], true).await?;
        let page = visit_snippet(&bench, 1, &site).await?;
        reads(&page, CHAPTER, "1Election").await?;
        let press_until = async |key: &str, chapter: &str| {
            until(format!("{chapter} is shown"), TIMEOUT * 2, || async {
                let shown: Option<String> = page.script(WHERE, &[json!(CHAPTER)]).await?;
                match shown {
                    Some(shown) if shown.starts_with(chapter) => return Ok(Some(())),
                    Some(_) => press(&page, key).await?,
                    None => {}
                }
                Ok(None)
            })
            .await
        };
        press_until(PAGE_DOWN, "2A lost write").await?;
        reads(&page, "[data-testid=headline]", "Only S1 has the entry").await?;
        screens::check(&page, Kind::chosen()?, "a chapter").await?;
        press_until(PAGE_DOWN, "3").await?;
        page.session.driver.refresh().await?;
        reads(&page, CHAPTER, "3").await?;
        press_until(PAGE_UP, "2").await?;
        page.click(&by("chapter")).await?;
        reads(&page, CHAPTER, "1Election").await
    })
    .await
}

//! Tests of the gallery's snippets on course sites that filter or rewrite HTML.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use tests::harness::{Fixture, Hosting, Options, Page, Server, TIMEOUT, by, run_parallel, until};

use crate::examples::wait_for_snippets;

/// Script that filters the HTML `arguments[0]` as Canvas does. Its allowlist is a subset of the one
/// in `canvas_sanitize.rb`. An unknown element is replaced by its content.
const SANITIZE: &str = "
    const allowed = { P: [], A: ['href', 'target'], IFRAME: ['src', 'width', 'height'] };
    const { body } = new DOMParser().parseFromString(arguments[0], 'text/html');
    for (const element of body.querySelectorAll('*')) {
        const names = allowed[element.tagName]?.concat('title', 'style');
        if (!names) element.replaceWith(...element.childNodes);
        for (const name of element.getAttributeNames()) {
            if (!names?.includes(name)) element.removeAttribute(name);
        }
    }
    return body.innerHTML;";

/// Resizes the sender of `lti.frameResize`, as Canvas does.
const RESIZE_LISTENER: &str = "<script>addEventListener('message', ({ source, data }) => {
        if (!data.includes('lti.frameResize')) return;
        const frames = [...document.querySelectorAll('iframe')];
        frames.find((frame) => frame.contentWindow === source).height = JSON.parse(data).height;
    });</script>";

/// Script that returns the snippet `a[0]` with `embed.js` inlined as a `data:` URL.
const INLINE_SCRIPT: &str = "
    const url = new URL('../embed.js', location.href).href;
    const source = await (await fetch(url)).text();
    return a[0].replace(url, () => `data:text/javascript;base64,${btoa(source)}`);";

/// Opens the gallery, and returns its snippet of this kind for Figure 8.
async fn copy_from_gallery(fixture: &Fixture, kind: &str) -> Result<(Page, String)> {
    let session = fixture.browser(&Options::default()).await?;
    let page = Page::new(session, &fixture.server.url("/examples/gallery.html?lang=en"));
    page.session.driver.goto(page.url.as_str()).await?;
    wait_for_snippets(&page).await?;
    let read = "return document.querySelector(arguments[0]).textContent";
    let snippet = page.eval(read, &[json!(format!("#figure-8 .snippet--{kind} pre"))]).await?;
    Ok((page, snippet))
}

async fn open_course_page(fixture: &Fixture, page: &Page, body: &str) -> Result<Server> {
    let html = format!("<!doctype html><title>Course</title>{body}");
    let pages = BTreeMap::from([("/course.html".to_owned(), html.into_bytes())]);
    let site = fixture.serve(Hosting { pages, ..Hosting::default() }).await?;
    page.session.driver.goto(site.url("/course.html")).await?;
    Ok(site)
}

async fn wait_until_true(page: &Page, expression: &str) -> Result<()> {
    let script = format!("return Boolean({expression})");
    until(expression, TIMEOUT, || async {
        Ok(page.eval::<bool>(&script, &[]).await?.then_some(()))
    })
    .await
}

/// Waits until the figure is paused at the stage with this letter, where `leader` leads.
async fn wait_for_stage(page: &Page, letter: char, leader: &str) -> Result<()> {
    let caption = "document.querySelector('[data-testid=stage-caption]')?.textContent";
    wait_until_true(page, &format!("{caption}?.startsWith('({letter})')")).await?;
    page.wait_for_data(&by("store").with("store", leader), "role", "leader").await?;
    page.wait_for_data(&by("transport-play"), "running", "false").await
}

#[tokio::test]
async fn last_element_of_a_plain_page_gets_the_height_that_it_needs() -> Result<()> {
    const BODY: &str = r#"<script>
        addEventListener('message', ({ data }) => {
            window.needed = /"event":"size","height":(\d+)/.exec(data)?.[1] ?? window.needed;
        });
        </script><raft-playground scenario="figure-8"></raft-playground>"#;
    const FITS: &str = "
        const frame = document.querySelector('raft-playground').shadowRoot?.querySelector('iframe');
        return frame?.style.height === `${window.needed}px`";
    run_parallel(|fixture| async move {
        let (_site, page) =
            crate::element::open_course_page(&fixture, BODY, &Options::default()).await?;
        until("the frame has the height that it reports", TIMEOUT, || async {
            Ok(page.eval::<bool>(FITS, &[]).await?.then_some(()))
        })
        .await
    })
    .await
}

#[tokio::test]
async fn iframe_survives_allowlist_and_steps_through_stages() -> Result<()> {
    run_parallel(|fixture| async move {
        let (page, snippet) = copy_from_gallery(&fixture, "iframe").await?;
        let html: String = page.eval(SANITIZE, &[json!(snippet)]).await?;
        ensure!(html.contains("title=") && html.contains("<a href="), "{html}");
        let body = format!("{RESIZE_LISTENER}{html}<p style=\"height: 9000px\"></p>{html}");
        let _site = open_course_page(&fixture, &page, &body).await?;
        wait_until_true(&page, "document.querySelector('iframe').height !== '520'").await?;

        let driver = &page.session.driver;
        driver.enter_frame(0).await?;
        wait_for_stage(&page, 'a', "1").await?;
        for (button, letter, leader) in [
            ("player-next", 'b', "5"),
            ("player-back", 'a', "1"),
            ("player-next", 'b', "5"),
            ("do-reset", 'a', "1"),
        ] {
            page.click(&by(button)).await?;
            wait_for_stage(&page, letter, leader).await?;
        }
        page.click(&by("transport-play")).await?;
        page.wait_for_data(&by("store").with("store", "5"), "role", "leader").await?;

        // The allowlist has removed `loading="lazy"`, but the second figure waits anyway.
        driver.enter_default_frame().await?;
        driver.enter_frame(1).await?;
        let is_waiting = "document.documentElement.dataset.phase === 'off-screen'";
        wait_until_true(&page, &format!("{is_waiting} && !window.conductor")).await?;
        driver.enter_default_frame().await?;
        page.eval::<Value>("scrollTo(0, 99999); return null", &[]).await?;
        driver.enter_frame(1).await?;
        wait_for_stage(&page, 'a', "1").await
    })
    .await
}

#[tokio::test]
async fn element_runs_when_script_is_inlined() -> Result<()> {
    run_parallel(|fixture| async move {
        let (page, snippet) = copy_from_gallery(&fixture, "script").await?;
        let filtered: String = page.eval(SANITIZE, &[json!(snippet)]).await?;
        ensure!(filtered.trim_start().starts_with("<a href="), "no fallback link: {filtered}");
        let html: String = page.eval_async(INLINE_SCRIPT, &[json!(snippet)]).await?;
        ensure!(!html.contains("/embed.js\""), "{html}");
        // The element finds the playground through its link, which may be relative.
        let html = html.replace("<a href=\"http:", "<a href=\"");
        ensure!(html.contains("<a href=\"//"), "{html}");
        let _site = open_course_page(&fixture, &page, &html).await?;
        let term = "await customElements.whenDefined('raft-playground');
            return (await document.querySelector('raft-playground').ask('state')).term";
        ensure!(page.eval_async::<u64>(term, &[]).await? == 2);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn narrow_iframe_shows_caption_and_terms_in_theme_of_its_page() -> Result<()> {
    const IS_UNCOVERED: &str = "(element) => {
        const { left, bottom } = element.getBoundingClientRect();
        return element.contains(document.elementFromPoint(left + 2, bottom - 2));
    }";
    run_parallel(|fixture| async move {
        let (page, iframe) = copy_from_gallery(&fixture, "iframe").await?;
        let script = fixture.server.url("/embed.js");
        let body = format!(
            "<div style='width: 358px'>{iframe}</div><script src='{script}'></script>\
             <raft-playground hidden style='display: none; color: #eee'></raft-playground>"
        );
        let _site = open_course_page(&fixture, &page, &body).await?;
        let address = "document.querySelector('raft-playground').address";
        wait_until_true(&page, &format!("{address}.includes('theme=dark')")).await?;
        page.session.driver.enter_frame(0).await?;
        wait_for_stage(&page, 'a', "1").await?;
        wait_until_true(&page, "document.documentElement.dataset.theme === 'light'").await?;
        wait_until_true(&page, "document.querySelector('.store__term').checkVisibility()").await?;
        let parts = "[...document.querySelectorAll('.stage-captions, .logs__table')]";
        wait_until_true(&page, &format!("{parts}.every({IS_UNCOVERED})")).await
    })
    .await
}

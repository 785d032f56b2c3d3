//! Tests of screens and input methods other than the developer's.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use tests::harness::{Fixture, Options, Page, SIMULATED_DISKS, TIMEOUT, by, run_parallel, until};

/// Opens the page in a browser of its own, because emulated settings would outlive the test.
async fn open_page(fixture: &Fixture) -> Result<Page> {
    let session = fixture.browser(&Options { dark: true, ..Options::default() }).await?;
    let page = Page::new(session, &fixture.page_url(SIMULATED_DISKS));
    page.open().await?;
    page.wait_for_leader().await?;
    page.pause().await?;
    Ok(page)
}

#[tokio::test]
async fn scrubber_and_selected_tab_are_visible_in_forced_colors() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = open_page(&fixture).await?;
        let media = json!({ "features": [{ "name": "forced-colors", "value": "active" }] });
        page.session.driver.cdp().send_raw("Emulation.setEmulatedMedia", media).await?;
        let script = "return ['body', '.scrubber__thumb'].map(
            (selector) => getComputedStyle(document.querySelector(selector)).backgroundColor)";
        let [background, thumb]: [String; 2] = page.eval(script, &[]).await?;
        ensure!(thumb != background, "the thumb has the page's color, {background}");
        let script = "return ['true', 'false'].map((state) => getComputedStyle(
            document.querySelector(`[role=tab][aria-selected=${state}]`)).outlineStyle)";
        let outlines: [String; 2] = page.eval(script, &[]).await?;
        ensure!(outlines == ["solid", "none"], "the selected tab is not marked: {outlines:?}");
        Ok(())
    })
    .await
}

#[tokio::test]
async fn canvas_follows_pixel_ratio() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = open_page(&fixture).await?;
        let script = "const canvas = document.querySelector('canvas');
            return Math.round(canvas.width / canvas.clientWidth)";
        for ratio in [2, 3, 1_u32] {
            let screen = json!({
                "width": 1280, "height": 640, "deviceScaleFactor": ratio, "mobile": false
            });
            let cdp = page.session.driver.cdp();
            cdp.send_raw("Emulation.setDeviceMetricsOverride", screen).await?;
            // Unlike a real screen, the override does not make Chromium evaluate media queries.
            for media in ["screen", ""] {
                cdp.send_raw("Emulation.setEmulatedMedia", json!({ "media": media })).await?;
            }
            until(format!("the canvas has a ratio of {ratio}"), TIMEOUT, || async {
                Ok((page.eval::<u32>(script, &[]).await? == ratio).then_some(()))
            })
            .await?;
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn canvas_follows_theme() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = open_page(&fixture).await?;
        // While time is paused, the canvas has last drawn with the color of the current term.
        let script = "const canvas = document.querySelector('canvas');
            const store = getComputedStyle(document.querySelector('[data-role=leader]'));
            const expected = store.getPropertyValue('--term-line').trim();
            return [canvas.getContext('2d').strokeStyle, expected]";
        page.click(&by("settings-open")).await?;
        for theme in ["light", "dark"] {
            page.click(&by(&format!("theme-{theme}"))).await?;
            let [drawn, expected]: [String; 2] = page.eval(script, &[]).await?;
            ensure!(drawn == expected, "the {theme} theme has {expected}, but the canvas {drawn}");
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn keys_that_end_a_composition_do_nothing() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        page.click(&by("search-open")).await?;
        page.fill(&by("search-text"), "crash S1").await?;
        page.find(&by("search-hit")).await?;
        let press = "const init = { key: a[0], keyCode: a[1], bubbles: true, cancelable: true };
            document.activeElement.dispatchEvent(new KeyboardEvent('keydown', init));
            await new Promise(requestAnimationFrame);";
        for key in ["Enter", "Escape"] {
            page.eval_async::<Value>(press, &[json!(key), json!(229)]).await?;
            ensure!(page.is_visible(&by("search")).await?, "{key} closed the search");
        }
        page.eval_async::<Value>(press, &[json!("Enter"), json!(13)]).await?;
        page.wait_until_hidden(&by("search")).await
    })
    .await
}

#[tokio::test]
async fn canvas_keeps_its_scale_when_its_context_is_restored() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = open_page(&fixture).await?;
        // A browser without a GPU has no graphics process to crash.
        let script = "const canvas = document.querySelector('canvas');
            const context = canvas.getContext('2d');
            context.scale(7, 7);
            canvas.dispatchEvent(new Event('contextrestored'));
            return context.getTransform().a === devicePixelRatio";
        ensure!(page.eval::<bool>(script, &[]).await?, "the context has not been set up again");
        Ok(())
    })
    .await
}

#[tokio::test]
async fn light_theme_opts_out_of_automatic_darkening() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&theme=light").await?;
        let script = "return getComputedStyle(document.documentElement).colorScheme";
        let scheme: String = page.eval(script, &[]).await?;
        ensure!(scheme.contains("only"), "Chromium may darken the scheme `{scheme}`");
        Ok(())
    })
    .await
}

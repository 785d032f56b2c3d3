//! Checks the accessibility and the layout of a page at several window sizes.

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use super::{Kind, Page};

/// The size of the browser window in the tests.
pub const DEFAULT_WINDOW: (u32, u32) = (1440, 900);

// What a browser leaves of the screen of a laptop, a small laptop, a phone and a small phone.
pub const LAPTOP: (u32, u32) = (1440, 790);
pub const SMALL_LAPTOP: (u32, u32) = (1280, 640);
pub const PHONE: (u32, u32) = (390, 664);
pub const SMALL_PHONE: (u32, u32) = (320, 568);

pub const TABLET: (u32, u32) = (1024, 700);

const MIN_FONT_PX: u32 = 12;

/// Script that lists text that is too small, clipped or covered.
const CHECK_LAYOUT: &str = include_str!("layout.js");
/// Script that waits for three animation frames.
pub const WAIT_THREE_FRAMES: &str = "
    for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame);
    return null;";
/// Script that runs axe-core on the matching parts of the page: first all rules, then the color
/// rules in the other theme.
pub const RUN_AXE: &str = "
    const context = a[0] === 'html' ? document : { include: [[a[0]]] };
    const root = document.documentElement;
    const issues = new Set();
    for (const [theme, runOnly] of [['light'], ['dark', ['color-contrast']]]) {
        root.dataset.theme = theme;
        const options = { resultTypes: ['violations'], preload: false, iframes: false };
        if (runOnly) options.runOnly = runOnly;
        const { violations } = await axe.run(context, options);
        for (const { id, nodes } of violations) {
            for (const { target, failureSummary } of nodes) {
                issues.add(`${id} (${theme}): ${target.join(' ')}: ${failureSummary}`);
            }
        }
    }
    root.dataset.theme = 'light';
    return [...issues];";
/// Script that disables animations, so that axe-core does not check colors and positions
/// mid-transition.
pub const DISABLE_ANIMATIONS: &str = "const style = document.createElement('style');
    style.textContent = `*, *::before, *::after {
        transition: none !important; animation-duration: 0s !important;
    }`;
    document.head.append(style);";

pub async fn resize_window(page: &Page, size: (u32, u32)) -> Result<()> {
    emulate_viewport(page, size, true).await
}

/// Emulates a viewport size, and waits until the page has adapted its layout. If `with_window` is
/// false, the browser window keeps its size, which is faster but can make clicks miss.
pub async fn emulate_viewport(
    page: &Page,
    (width, height): (u32, u32),
    with_window: bool,
) -> Result<()> {
    let metrics = json!({
        "width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 720,
        "dontSetVisibleSize": !with_window,
    });
    let driver = &page.session.driver;
    let method = "Emulation.setDeviceMetricsOverride";
    driver.cdp().send_raw(method, metrics).await?;
    // The page switches its layout in the first frame, and the stage adapts in the second.
    page.eval_async::<Value>(WAIT_THREE_FRAMES, &[]).await?;
    Ok(())
}

/// Returns the text layout issues on the page. Only issues that persist for three animation frames
/// are reported, because the stage adapts to a size change one frame later.
pub async fn find_layout_issues(page: &Page) -> Result<Vec<String>> {
    let min_font_px = [json!(MIN_FONT_PX)];
    let found: Vec<String> = page.eval(CHECK_LAYOUT, &min_font_px).await?;
    if found.is_empty() {
        return Ok(found);
    }
    page.eval_async::<Value>(WAIT_THREE_FRAMES, &[]).await?;
    page.eval(CHECK_LAYOUT, &min_font_px).await
}

/// Injects axe-core and disables animations.
pub async fn inject_axe(page: &Page) -> Result<()> {
    if page.eval("return 'axe' in window", &[]).await? {
        return Ok(());
    }
    let file = std::env::var("E2E_AXE").context("E2E_AXE is not set")?;
    let axe = std::fs::read_to_string(&file).with_context(|| format!("failed to read {file}"))?;
    let _: Value = page.eval(&format!("{axe}; window.axe = axe;"), &[]).await?;
    let _: Value = page.eval(DISABLE_ANIMATIONS, &[]).await?;
    Ok(())
}

/// Checks the current state with axe-core and at three window sizes. Firefox is skipped, because
/// its DOM is the same and it does not support every size.
pub async fn audit_page(page: &Page, kind: Kind, state: &str) -> Result<()> {
    if kind != Kind::Chromium {
        return Ok(());
    }
    inject_axe(page).await?;
    let mut issues: Vec<String> = page.eval_async(RUN_AXE, &[json!("html")]).await?;
    // The default size comes last and stays in effect.
    for size in [SMALL_PHONE, SMALL_LAPTOP, DEFAULT_WINDOW] {
        emulate_viewport(page, size, size == DEFAULT_WINDOW).await?;
        let found = find_layout_issues(page).await?;
        let (width, height) = size;
        issues.extend(found.iter().map(|issue| format!("{width}x{height}: {issue}")));
    }
    ensure!(issues.is_empty(), "{state}:\n{}", issues.join("\n"));
    Ok(())
}

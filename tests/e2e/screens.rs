//! Tests every state, menu and dialog of the page. axe-core must find no accessibility problem. No
//! text may be too small, cut off or covered in any window.

use std::collections::BTreeSet;

use anyhow::{Context, Result, ensure};
use protocol::SCENES;
use serde_json::{Value, json};
use tests::harness::{Kind, Page, TIMEOUT, by, run_parallel, until};
use types::{
    frame::{Frame, ProcessStatus, StoreFrame},
    raft::Role,
};

use crate::{
    own_log::{DROP, FREE_TEXT, REPLACED},
    own_raft::says,
    rows::{press, settled},
    scenarios::choose,
};

const ESCAPE: &str = "\u{e00c}";
const ENTER: &str = "\u{e007}";

/// Supported window sizes: a laptop, a large screen, a projector, an old screen, a laptop at 200%
/// zoom, and a phone.
const SIZES: [(u32, u32); 6] = [
    (1440, 900),
    (1920, 1080),
    (1280, 720),
    (1024, 768),
    (720, 450),
    (390, 844),
];
/// The smallest text size in pixels, and the smallest one in the presenter view.
const TEXT: (u32, u32) = (12, 16);

/// Lists the problems of the text on the page.
const LAYOUT: &str = include_str!("layout.js");
const THREE_FRAMES: &str = "for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame);
    return null;";
/// Runs axe-core on the matching parts of the page: first all rules, then the color rules in the
/// other theme.
const FAULTS: &str = "
    const context = a[0] === 'html' ? document : { include: [[a[0]]] };
    const root = document.documentElement;
    const faults = new Set();
    for (const [theme, runOnly] of [['light'], ['dark', ['color-contrast']]]) {
        root.dataset.theme = theme;
        const options = { resultTypes: ['violations'], preload: false, iframes: false };
        if (runOnly) options.runOnly = runOnly;
        const { violations } = await axe.run(context, options);
        for (const { id, nodes } of violations) {
            for (const { target, failureSummary } of nodes) {
                faults.add(`${id} (${theme}): ${target.join(' ')}: ${failureSummary}`);
            }
        }
    }
    root.dataset.theme = 'light';
    return [...faults];";
/// Disables animations, so that axe-core does not check colors and positions mid-transition.
const STILL: &str = "const style = document.createElement('style');
    style.textContent = `*, *::before, *::after {
        transition: none !important; animation-duration: 0s !important;
    }`;
    document.head.append(style);";

/// Slow messages, so that there is always one to select.
const SLOW: &str = "&theme=light&latency_ms_min=60&latency_ms_max=90";

pub(crate) async fn resize(page: &Page, size: (u32, u32)) -> Result<()> {
    emulate(page, size, true).await
}

/// Emulates a viewport size. Skipping the window resize is faster, but clicks can then miss.
async fn emulate(page: &Page, (width, height): (u32, u32), with_window: bool) -> Result<()> {
    let metrics = json!({
        "width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 720,
        "dontSetVisibleSize": !with_window,
    });
    let driver = &page.session.driver;
    let order = "Emulation.setDeviceMetricsOverride";
    driver.cdp().send_raw(order, metrics).await?;
    Ok(())
}

/// Lists text layout problems, given a minimum font size of `least` pixels. The stage adapts to a
/// resize a frame later, so only problems that persist are reported.
async fn layout_faults(page: &Page, least: u32) -> Result<Vec<String>> {
    let least = [json!(least)];
    let found: Vec<String> = page.script(LAYOUT, &least).await?;
    if found.is_empty() {
        return Ok(found);
    }
    page.task::<Value>(THREE_FRAMES, &[]).await?;
    page.script(LAYOUT, &least).await
}

/// Visits each state of the page, and calls `look` with the state's name and a selector for its new
/// content.
async fn walk(page: &Page, mut look: impl AsyncFnMut(&str, &str) -> Result<()>) -> Result<()> {
    page.leader().await?;
    page.put("apple", "red").await?;
    look("start", "html").await?;
    for tab in [
        "tab-store",
        "tab-log",
        "tab-storage",
        "tab-data",
        "tab-raft",
    ] {
        page.click(&by(tab)).await?;
        let waits = "return document.querySelector('.in-wait') === null";
        until(format!("{tab} is shown"), TIMEOUT, || async {
            Ok(page.script::<bool>(waits, &[]).await?.then_some(()))
        })
        .await?;
        look(tab, ".insp").await?;
    }
    for panel in ["dock-client", "dock-events", "dock-timeline"] {
        page.click(&by(panel)).await?;
        look(panel, ".dock").await?;
    }
    page.click(&by("settings-open")).await?;
    page.find(&by("dialog")).await?;
    look("settings", ".dialog").await?;
    // The key space and the scheduler, with their menus.
    page.click(&by("details")).await?;
    press(page, ESCAPE).await?;
    for menu in ["cluster-menu", "region-menu", "until-menu"] {
        page.click(&by(menu)).await?;
        page.find(&by("menu")).await?;
        look(menu, ".menu").await?;
        press(page, ESCAPE).await?;
    }
    page.open_menu(&by("store").with("store", "1"), "S1")
        .await?;
    look("store menu", ".menu").await?;
    press(page, ESCAPE).await?;
    press(page, "?").await?;
    page.find(&by("dialog").with("dialog", "shortcuts")).await?;
    look("shortcuts", ".dialog").await?;
    press(page, ESCAPE).await?;
    press(page, "w").await?;
    page.fill(&by("finder-text"), "find no region").await?;
    page.find(&by("finder-found")).await?;
    look("finder", ".dialog").await?;
    press(page, ESCAPE).await?;
    page.click(&by("search-open")).await?;
    page.find(&by("search")).await?;
    look("search", ".dialog").await?;
    press(page, ESCAPE).await?;
    own_logs(page, &mut look).await?;
    for entry in ["menu-workload", "menu-new-cluster", "menu-reset"] {
        page.click(&by("cluster-menu")).await?;
        page.click(&by(entry)).await?;
        page.find(&by("dialog")).await?;
        look(entry, ".dialog").await?;
        press(page, ESCAPE).await?;
    }
    disturbed(page, &mut look).await?;
    press(page, "f").await?;
    page.find(&by("presenter")).await?;
    look("presenter", "html").await?;
    press(page, ESCAPE).await?;
    page.find(&by("inspector")).await.map(drop)
}

/// Visits the reports for the example log, a log with entries, and a log that leads to the kit.
async fn own_logs(page: &Page, look: &mut impl AsyncFnMut(&str, &str) -> Result<()>) -> Result<()> {
    page.click(&by("cluster-menu")).await?;
    page.click(&by("own-log-open")).await?;
    page.click(&by("own-log-example")).await?;
    page.find(&by("own-log-report")).await?;
    look("own log", ".dialog").await?;
    let _: Value = page.task(DROP, &[json!(REPLACED)]).await?;
    says(page, "own-log-proof", "S1").await?;
    look("own log with entries", ".dialog").await?;
    let _: Value = page.task(DROP, &[json!(FREE_TEXT)]).await?;
    page.find(&by("own-log-own-raft")).await?;
    look("own log without a verdict", ".dialog").await?;
    press(page, ESCAPE).await
}

/// A held message, a partition and a crash.
async fn disturbed(
    page: &Page,
    look: &mut impl AsyncFnMut(&str, &str) -> Result<()>,
) -> Result<()> {
    until("a message is there to pick", TIMEOUT, || async {
        let travels = |frame: &Frame| (!frame.messages.is_empty()).then_some(());
        page.frame_with("a message travels", travels).await?;
        if page.pause().await?.messages.is_empty() {
            page.play().await?;
            return Ok(None);
        }
        Ok(Some(()))
    })
    .await?;
    press(page, "n").await?;
    page.find(&by("menu")).await?;
    look("message menu", ".menu").await?;
    press(page, ESCAPE).await?;
    page.play().await?;
    for key in ["p", "1", "2"] {
        press(page, key).await?;
    }
    page.find(&by("partition-apply")).await?;
    look("partition preview", ".stage").await?;
    press(page, ENTER).await?;
    page.find(&by("island")).await?;
    look("partition", ".stage").await?;
    press(page, "h").await?;
    joint(page, look).await?;
    // Only three of the stores vote now.
    let leader = settled(page).await?.id;
    page.crash(leader).await?;
    page.wait_for_state(leader, &ProcessStatus::Crashed).await?;
    settled(page).await?;
    look("crash", ".stage").await
}

/// A change of several voters: the selection, then the joint configuration.
async fn joint(page: &Page, look: &mut impl AsyncFnMut(&str, &str) -> Result<()>) -> Result<()> {
    // Stores that come back from a partition can end the leader's term.
    let is_calm = |frame: &Frame| {
        let leader = frame.stores.iter().find(|one| one.role == Role::Leader)?;
        let state = |one: &StoreFrame| (one.leader, one.term, one.applied);
        let wanted = (Some(leader.id), leader.term, leader.last.index);
        let mut others = frame.stores.iter().filter(|one| one.id != leader.id);
        (frame.cut.is_empty() && others.all(|one| state(one) == wanted)).then_some(())
    };
    page.frame_with("all follow one leader", is_calm).await?;
    for key in ["j", "4", "5"] {
        press(page, key).await?;
    }
    page.find(&by("voters-apply")).await?;
    look("choice of voters", ".stage").await?;
    press(page, ENTER).await?;
    page.find(&by("joint")).await?;
    look("joint consensus", ".stage").await?;
    page.play().await
}

/// Injects axe-core and disables animations.
async fn prepare(page: &Page) -> Result<()> {
    if page.script("return 'axe' in window", &[]).await? {
        return Ok(());
    }
    let file = std::env::var("E2E_AXE").context("E2E_AXE names no axe.min.js")?;
    let axe = std::fs::read_to_string(&file).with_context(|| format!("no {file}"))?;
    let _: Value = page
        .script(&format!("{axe}; window.axe = axe;"), &[])
        .await?;
    let _: Value = page.script(STILL, &[]).await?;
    Ok(())
}

/// Checks the current state with axe-core and at every window size. Firefox is skipped, because its
/// DOM is the same and it does not support every size.
pub(crate) async fn check(page: &Page, kind: Kind, state: &str) -> Result<()> {
    if kind != Kind::Chromium {
        return Ok(());
    }
    prepare(page).await?;
    let mut faults: Vec<String> = page.task(FAULTS, &[json!("html")]).await?;
    // The default size comes last and stays in effect.
    for size in SIZES.into_iter().rev() {
        emulate(page, size, size == SIZES[0]).await?;
        let found = layout_faults(page, TEXT.0).await?;
        let (width, height) = size;
        faults.extend(found.iter().map(|one| format!("{width}x{height}: {one}")));
    }
    ensure!(faults.is_empty(), "{state}:\n{}", faults.join("\n"));
    Ok(())
}

/// External runs and embeds: the test ID to wait for, and the URL parameters.
const RUNS: [(&str, &str); 6] = [
    ("scene", "&theme=light&scenario=figure-8"),
    ("guesses", "&theme=light&symptom=find%20no%20region"),
    ("compare", "&theme=light&bug=half_commits"),
    ("guide", "&theme=light&symptom=snapshot_keeps_the_old_log"),
    (
        "log",
        "&theme=light&embed=1&scenario=figure-8&show=stage+log",
    ),
    ("client", "&theme=light&embed=1&show=stage+client"),
];

#[tokio::test]
async fn axe_finds_no_issues_in_external_runs_and_embeds() -> Result<()> {
    run_parallel(|bench| async move {
        let mut faults = Vec::new();
        let first = bench.page(RUNS[0].1).await?;
        for (state, address) in RUNS {
            let page = Page::new(first.session.clone(), &bench.page_url(address));
            page.open().await?;
            let opens = match state {
                "guesses" => Some("finder-guess"),
                "compare" => Some("bug-compare"),
                "guide" => Some("finder-show"),
                _ => None,
            };
            if let Some(button) = opens {
                page.click(&by(button)).await?;
            }
            if !address.contains("embed") {
                page.find(&by(state)).await?;
            }
            prepare(&page).await?;
            let found: Vec<String> = page.task(FAULTS, &[json!("html")]).await?;
            faults.extend(found.into_iter().map(|fault| format!("{state}: {fault}")));
        }
        ensure!(faults.is_empty(), "{}", faults.join("\n"));
        Ok(())
    })
    .await
}

/// Checks that all text in the current state fits at these window sizes.
async fn fits(
    page: &Page,
    state: &str,
    sizes: &[(u32, u32)],
    wrong: &mut BTreeSet<String>,
) -> Result<()> {
    for &size in sizes {
        emulate(page, size, false).await?;
        let drawn = "await new Promise((done) => setTimeout(done, 60));
            await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));";
        let _: Value = page.task(drawn, &[]).await?;
        let least = if state == "presenter" && size == (1280, 720) {
            TEXT.1
        } else {
            TEXT.0
        };
        let found = layout_faults(page, least).await?;
        let (width, height) = size;
        let named = found
            .into_iter()
            .map(|one| format!("{width}x{height} {state}: {one}"));
        wrong.extend(named);
    }
    resize(page, SIZES[0]).await
}

fn none(wrong: BTreeSet<String>) -> Result<()> {
    let list: Vec<String> = wrong.into_iter().collect();
    ensure!(
        list.is_empty(),
        "{} faults:\n{}",
        list.len(),
        list.join("\n")
    );
    Ok(())
}

#[tokio::test]
async fn all_states_pass_axe_and_fit_small_windows() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page(SLOW).await?;
        if bench.kind != Kind::Chromium {
            // Only verify that each state is reachable. See `check`.
            return walk(&page, async |_: &str, _: &str| Ok(())).await;
        }
        prepare(&page).await?;
        let mut wrong = BTreeSet::new();
        let mut look = async |state: &str, part: &str| -> Result<()> {
            let found: Vec<String> = page.task(FAULTS, &[json!(part)]).await?;
            wrong.extend(found.into_iter().map(|fault| format!("{state}: {fault}")));
            fits(&page, state, &[SIZES[2], SIZES[4], SIZES[5]], &mut wrong).await
        };
        walk(&page, &mut look).await?;
        resize(&page, SIZES[5]).await?;
        for panel in ["timeline", "log", "inspect", "client", "events"] {
            page.click(&by(&format!("mobile-tab-{panel}"))).await?;
            let part = if panel == "timeline" {
                "html"
            } else {
                ".mo-panel"
            };
            let found: Vec<String> = page.task(FAULTS, &[json!(part)]).await?;
            wrong.extend(found.into_iter().map(|fault| format!("{panel}: {fault}")));
        }
        none(wrong)
    })
    .await
}

async fn walk_fits(lang: &'static str, sizes: &'static [(u32, u32)]) -> Result<()> {
    run_parallel(|bench| async move {
        if bench.kind != Kind::Chromium {
            return Ok(());
        }
        let page = bench.page(&format!("{SLOW}&lang={lang}")).await?;
        let _: Value = page.script(STILL, &[]).await?;
        let mut wrong = BTreeSet::new();
        walk(&page, async |state: &str, _: &str| {
            fits(&page, state, sizes, &mut wrong).await
        })
        .await?;
        none(wrong)
    })
    .await
}

#[tokio::test]
async fn chinese_text_fits_small_windows() -> Result<()> {
    walk_fits("zh", &[SIZES[3], SIZES[5]]).await
}

#[tokio::test]
#[ignore = "further windows"]
async fn english_text_fits_other_windows() -> Result<()> {
    walk_fits("en", &[SIZES[0], SIZES[1], SIZES[3]]).await
}

#[tokio::test]
#[ignore = "further windows"]
async fn chinese_text_fits_other_windows() -> Result<()> {
    walk_fits("zh", &[SIZES[2], SIZES[4]]).await
}

/// Scenarios with the longest labels, which the prepared scenes do not reach.
const CROWDED: [(&str, &str); 3] = [
    (
        "joint-pending",
        include_str!("../fixtures/joint-pending.toml"),
    ),
    (
        "snapshot-chunks",
        include_str!("../fixtures/snapshot-chunks.toml"),
    ),
    (
        "planned-crashes",
        include_str!("../fixtures/planned-crashes.toml"),
    ),
];

/// Clicks the timeline at the fraction `a[0]` of the way from the playhead to the end of the run.
const SEEK: &str = "const lanes = document.getElementById('lanes');
    const from = lanes.querySelector('.ln-playhead path').getBoundingClientRect().x;
    const clientX = from + (lanes.getBoundingClientRect().right - from) * a[0];
    lanes.dispatchEvent(new MouseEvent('click', { bubbles: true, clientX }));";

/// Waits until the page has drawn a moment of a recording later than `after`, and returns its time.
async fn moment_after(page: &Page, after: u64) -> Result<u64> {
    let script = "if (document.querySelector('.is-opening, .in-wait')) return 0;
        const bar = document.querySelector('[data-testid=past][data-moving=false]');
        return Number(bar?.dataset.now ?? 0);";
    until("the moment is drawn", TIMEOUT, || async {
        let now: u64 = page.script(script, &[]).await?;
        Ok((now > after).then_some(now))
    })
    .await
}

/// Checks the open scene at its key moment, halfway from there to its end, and at its end. Then
/// closes the scene.
async fn scene_fits(
    page: &Page,
    scene: &str,
    sizes: &[(u32, u32)],
    wrong: &mut BTreeSet<String>,
) -> Result<()> {
    let mut now = moment_after(page, 0).await?;
    fits(page, scene, sizes, wrong).await?;
    for fraction in [0.5, 1.0] {
        // The narrow layout of the last check may still be shown.
        page.find(&by("dock").inside("playhead")).await?;
        let _: Value = page.task(SEEK, &[json!(fraction)]).await?;
        now = moment_after(page, now).await?;
        fits(page, &format!("{scene} at {now} µs"), sizes, wrong).await?;
    }
    page.click(&by("past-live")).await?;
    until("the scene is closed", TIMEOUT, || async {
        Ok((!page.shows(&by("past")).await?).then_some(()))
    })
    .await
}

async fn scenes_fit(lang: &'static str, sizes: &'static [(u32, u32)]) -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page(&format!("&lang={lang}")).await?;
        page.pause().await?;
        resize(&page, SIZES[0]).await?;
        let _: Value = page.script(STILL, &[]).await?;
        let mut wrong = BTreeSet::new();
        for scene in SCENES {
            page.click(&by("cluster-menu")).await?;
            page.click(&by(&format!("scene-{scene}"))).await?;
            scene_fits(&page, scene, sizes, &mut wrong).await?;
        }
        for (scene, file) in CROWDED {
            choose(&page, file).await?;
            moment_after(&page, 0).await?;
            page.click(&by("dock-client")).await?;
            fits(&page, &format!("{scene}, client"), sizes, &mut wrong).await?;
            page.click(&by("dock-timeline")).await?;
            // The inspector showed the leader. S3 is the store that receives a snapshot.
            page.click(&by("store").with("store", "3")).await?;
            page.data_is(&by("inspector"), "store", "3").await?;
            scene_fits(&page, scene, sizes, &mut wrong).await?;
        }
        none(wrong)
    })
    .await
}

#[tokio::test]
async fn scenes_fit_in_english() -> Result<()> {
    scenes_fit("en", &[SIZES[0]]).await
}

#[tokio::test]
async fn scenes_fit_in_chinese() -> Result<()> {
    scenes_fit("zh", &[SIZES[0]]).await
}

#[tokio::test]
#[ignore = "further windows"]
async fn scenes_fit_small_windows_in_english() -> Result<()> {
    scenes_fit("en", &[SIZES[2], SIZES[5]]).await
}

#[tokio::test]
#[ignore = "further windows"]
async fn scenes_fit_small_windows_in_chinese() -> Result<()> {
    scenes_fit("zh", &[SIZES[2], SIZES[5]]).await
}

/// Lists the role bars and tick labels of the timeline that are in view, each with whether the
/// screenshot `a[0]` has any pixel in its box that is much darker than the light background.
const PAINTED: &str = "const image = new Image();
    image.src = `data:image/png;base64,${a[0]}`;
    await image.decode();
    const canvas = new OffscreenCanvas(innerWidth, innerHeight).getContext('2d');
    canvas.drawImage(image, 0, 0, innerWidth, innerHeight);
    const lanes = document.getElementById('lanes');
    const view = lanes.getBoundingClientRect();
    return [...lanes.querySelectorAll('.ln-leader, .ln-follower, .ln-tick')].flatMap((shape) => {
        const box = shape.getBoundingClientRect();
        // The margin excludes the line and the clock at the right edge.
        const [left, right] = [Math.max(box.left, view.left), Math.min(box.right, view.right - 30)];
        if (right - left < 5) return [];
        const { data } = canvas.getImageData(left, box.top, right - left, box.height);
        return [[shape.getAttribute('class'), data.some((value) => value < 190)]];
    });";

/// Chromium used to skip the shapes that were out of view when the timeline was first painted.
#[tokio::test]
async fn timeline_is_painted_after_switching_tabs() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("&theme=light").await?;
        page.leader().await?;
        page.frame_with("the bars are long enough", |frame| {
            (frame.now.get() > 2_000_000).then_some(())
        })
        .await?;
        page.pause().await?;
        // The bug depends on whether the first paint precedes the animation, so switch repeatedly.
        for _ in 0..3 {
            page.click(&by("dock-client")).await?;
            page.find(&by("client-key")).await?;
            page.click(&by("dock-timeline")).await?;
            page.find(&by("timeline")).await?;
            page.task::<Value>(THREE_FRAMES, &[]).await?;
            let png = page.session.driver.screenshot_as_png_base64().await?;
            let shapes: Vec<(String, bool)> = page.task(PAINTED, &[json!(png)]).await?;
            ensure!(shapes.len() > 5, "too few shapes in view: {shapes:?}");
            let blank: Vec<_> = shapes
                .iter()
                .filter(|(_, is_painted)| !is_painted)
                .collect();
            ensure!(blank.is_empty(), "not painted: {blank:?}");
        }
        Ok(())
    })
    .await
}

//! Tests every state, menu and dialog of the page. axe-core must find no accessibility problem. No
//! text may be too small, cut off or covered in any window.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use app_logic::commands::CHANGE_VOTERS;
use frames::{Frame, ProcessStatus, StoreFrame, action::Action};
use protocol::BUILT_IN_SCENARIOS;
use serde_json::{Value, json};
use tests::harness::{
    DEFAULT_WINDOW, DISABLE_ANIMATIONS, Kind, LAPTOP, PHONE, Page, RUN_AXE, SMALL_LAPTOP,
    SMALL_PHONE, TABLET, TIMEOUT, audit_page, by, emulate_viewport, find_layout_issues, inject_axe,
    resize_window, run_parallel, until, wait_for_text,
};
use types::raft::Role;

use crate::{
    chromium::scenarios::open_scenario,
    replica_reads::{crash_all, read_from_replica, write_without_follower},
    rows::{click_store_menu, press, run_from_search, wait_for_stable_leader},
};

/// WebDriver code of the Escape key.
const ESCAPE: &str = "\u{e00c}";
const END: &str = "\u{e010}";
const ENTER: &str = "\u{e007}";

/// Query parameters for a round-trip time that exceeds the heartbeat interval, so that there is
/// always an in-flight message to select.
const SLOW_NETWORK: &str = "&theme=light&scheduler=on&latency_ms_min=60&latency_ms_max=90";

/// Opens each state of the page, and calls `visit` with the state's name and a selector for its
/// new content.
async fn visit_all_states(
    page: &Page,
    mut visit: impl AsyncFnMut(&str, &str) -> Result<()>,
) -> Result<()> {
    page.wait_for_leader().await?;
    page.put("apple", "red").await?;
    visit("start", "html").await?;
    // A running cluster would keep re-rendering the page during the checks.
    page.pause().await?;
    page.click(&by("store").with("store", "1")).await?;
    for tab in ["tab-store", "tab-disk", "tab-data", "tab-events"] {
        page.click(&by(tab)).await?;
        visit(tab, "[data-testid=side-panel]").await?;
    }
    page.click(&by("timeline-toggle")).await?;
    visit("timeline", "[data-testid=playback]").await?;
    page.click(&by("timeline-toggle")).await?;

    for clicks in DIALOGS {
        for button in clicks {
            page.click(&by(button)).await?;
        }
        visit(&clicks.join(", "), "dialog").await?;
        press(page, ESCAPE).await?;
    }
    page.click(&by("search-open")).await?;
    page.paste(&by("search-text"), "find no region").await?;
    page.find(&by("search-hit")).await?;
    visit("search", "dialog").await?;
    press(page, ESCAPE).await?;

    visit_fault_states(page, &mut visit).await?;
    press(page, "f").await?;
    page.find(&by("presenter")).await?;
    visit("presenter", "html").await?;
    press(page, ESCAPE).await?;
    page.find(&by("side-panel")).await.map(drop)
}

/// The buttons to click for each menu and dialog.
const DIALOGS: [&[&str]; 15] = [
    &["settings-open", "menu-your-clusters"],
    &["store-menu"],
    &["do-membership"],
    &["do-split"],
    &["more-menu"],
    &["more-menu", "menu-workload"],
    &["speed-menu"],
    &["learn-open"],
    &["learn-open", "tab-figures"],
    &["debug-open"],
    &["settings-open"],
    &["settings-open", "menu-cluster-settings"],
    &["settings-open", "menu-new-cluster"],
    &["settings-open", "menu-shortcuts"],
    &["start-over"],
];

/// Visits the message menu, a partition, a membership change and a crash. The cluster must be
/// paused.
async fn visit_fault_states(
    page: &Page,
    visit: &mut impl AsyncFnMut(&str, &str) -> Result<()>,
) -> Result<()> {
    press(page, "n").await?;
    page.find(&by("menu")).await?;
    visit("message menu", "dialog").await?;
    press(page, ESCAPE).await?;
    let term = page.wait_for_leader().await?.term;
    page.click(&by("do-partition")).await?;
    page.find(&by("partition-apply")).await?;
    visit("default partition", ".stage").await?;
    for key in ["1", "2"] {
        press(page, key).await?;
    }
    page.find(&by("partition-apply")).await?;
    visit("partition preview", ".stage").await?;
    press(page, ENTER).await?;
    page.find(&by("island")).await?;
    // Run until an election starts. After a shorter partition, the cluster would seem converged
    // while the election timer of a disconnected follower is about to fire.
    page.play().await?;
    page.wait_for_frame("the partition causes an election", |frame| {
        let mut stores = frame.stores.iter();
        stores.any(|store| store.term > term).then_some(())
    })
    .await?;
    page.pause().await?;
    visit("partition", ".stage").await?;
    press(page, "h").await?;
    page.play().await?;
    visit_joint_consensus(page, visit).await?;
    // After the membership change, only three of the stores are voters.
    let leader = wait_for_stable_leader(page).await?.id;
    page.crash(leader).await?;
    page.wait_for_state(leader, &ProcessStatus::Crashed).await?;
    wait_for_stable_leader(page).await?;
    visit("crash", ".stage").await
}

/// Visits the voter selection, and then the joint configuration.
async fn visit_joint_consensus(
    page: &Page,
    visit: &mut impl AsyncFnMut(&str, &str) -> Result<()>,
) -> Result<()> {
    // Wait for convergence first, because stores that rejoin after a partition can depose the
    // leader.
    let is_converged = |frame: &Frame| {
        let leader = frame.stores.iter().find(|store| store.role == Role::Leader)?;
        let state = |store: &StoreFrame| (store.leader, store.term, store.applied);
        let expected = (Some(leader.id), leader.term, leader.last.index);
        let mut others = frame.stores.iter().filter(|store| store.id != leader.id);
        (frame.cut.is_empty() && others.all(|store| state(store) == expected)).then_some(())
    };
    page.wait_for_frame("all stores follow one leader", is_converged).await?;
    page.pause().await?;
    run_from_search(page, CHANGE_VOTERS.id).await?;
    page.find(&by("voters-apply")).await?;
    for key in ["4", "5"] {
        press(page, key).await?;
    }
    page.find(&by("voters-apply")).await?;
    visit("choice of voters", ".stage").await?;
    press(page, ENTER).await?;
    page.find(&by("joint")).await?;
    visit("joint consensus", ".stage").await?;
    page.play().await
}

/// Checks that all text in the current state fits at these window sizes, and then restores the
/// default size. Listing the default size last saves a resize.
async fn check_text_fits(
    page: &Page,
    state: &str,
    sizes: &[(u32, u32)],
    issues: &mut BTreeSet<String>,
) -> Result<()> {
    for &size in sizes {
        emulate_viewport(page, size, size == DEFAULT_WINDOW).await?;
        let found = find_layout_issues(page).await?;
        let (width, height) = size;
        let labeled = found.into_iter().map(|issue| format!("{width}x{height} {state}: {issue}"));
        issues.extend(labeled);
    }
    if sizes.last() != Some(&DEFAULT_WINDOW) {
        resize_window(page, DEFAULT_WINDOW).await?;
    }
    Ok(())
}

fn assert_no_issues(issues: BTreeSet<String>) -> Result<()> {
    let list: Vec<String> = issues.into_iter().collect();
    ensure!(list.is_empty(), "{} issues:\n{}", list.len(), list.join("\n"));
    Ok(())
}

#[tokio::test]
async fn all_states_pass_axe_and_fit_small_windows() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page(&format!("{SLOW_NETWORK}&welcome=1")).await?;
        if fixture.kind != Kind::Chromium {
            // In Firefox, only verify that each state is reachable. `audit_page` explains why.
            return visit_all_states(&page, async |_: &str, _: &str| Ok(())).await;
        }
        inject_axe(&page).await?;
        let mut issues = BTreeSet::new();
        let mut visit = async |state: &str, selector: &str| -> Result<()> {
            let found: Vec<String> = page.eval_async(RUN_AXE, &[json!(selector)]).await?;
            issues.extend(found.into_iter().map(|issue| format!("{state}: {issue}")));
            check_text_fits(&page, state, &[SMALL_LAPTOP, SMALL_PHONE], &mut issues).await
        };
        visit_all_states(&page, &mut visit).await?;
        assert_no_issues(issues)
    })
    .await
}

/// Script that returns the position of each store.
const LIST_STORE_POSITIONS: &str = "return [...document.querySelectorAll('.store')]
    .map((store) => store.getBoundingClientRect()).map(({ x, y }) => [x, y].map(Math.round))";

/// Isolates the leader and pauses once there is a new one. Fails if a store has moved.
async fn isolate_leader(page: &Page) -> Result<()> {
    let old = page.wait_for_leader().await?;
    page.put("apple", "red").await?;
    let before: Value = page.eval(LIST_STORE_POSITIONS, &[]).await?;
    let stores = page.frame().await?.stores;
    let others = stores.iter().map(|store| store.id).filter(|id| *id != old.id).collect();
    page.partition(&[vec![old.id], others]).await?;
    page.pause_when("the majority has a leader", |frame| {
        let mut stores = frame.stores.iter();
        stores.any(|store| store.role == Role::Leader && store.term > old.term).then_some(())
    })
    .await?;
    let after: Value = page.eval(LIST_STORE_POSITIONS, &[]).await?;
    ensure!(before == after, "the stores moved from {before} to {after}");
    Ok(())
}

async fn check_every_panel(page: &Page, state: &str, issues: &mut BTreeSet<String>) -> Result<()> {
    let mut check = async |panel: &str| -> Result<()> {
        let found = find_layout_issues(page).await?;
        issues.extend(found.into_iter().map(|issue| format!("{state}, {panel}: {issue}")));
        Ok(())
    };
    check("at first").await?;
    let list_tabs = "return [...document.querySelectorAll('[role=tab]')].map((tab) => tab.id)";
    for tab in page.eval::<Vec<String>>(list_tabs, &[]).await? {
        page.click(&by(&tab)).await?;
        check(&tab).await?;
    }
    if page.is_visible(&by("sheet-close")).await? {
        page.click(&by("sheet-close")).await?;
    }
    if page.is_visible(&by("timeline-toggle")).await? {
        page.click(&by("timeline-toggle")).await?;
        check("timeline").await?;
        page.click(&by("timeline-toggle")).await?;
    }
    Ok(())
}

#[tokio::test]
async fn stale_read_and_lost_quorum_pass_axe_and_fit_all_windows() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = &fixture.page("&theme=light&stores=3").await?;
        let audit = async |state: &str| {
            page.pause().await?;
            audit_page(page, fixture.kind, state).await?;
            page.play().await
        };
        page.wait_for_leader().await?;
        let (isolated, others) = write_without_follower(page, "apple").await?;
        read_from_replica(page, "apple", &format!("stale-{}", isolated.get())).await?;
        page.find(&by("verdict").with("kind", "attributed")).await?;
        audit("stale read").await?;
        let before: Value = page.eval(LIST_STORE_POSITIONS, &[]).await?;
        crash_all(page, &others).await?;
        page.find(&by("caption").inside("caption-restart")).await?;
        let after: Value = page.eval(LIST_STORE_POSITIONS, &[]).await?;
        ensure!(before == after, "the stores moved from {before} to {after}");
        page.act(Action::Heal).await?;
        click_store_menu(page, others[0], "menu-wipe").await?;
        page.click(&by("confirm-yes")).await?;
        click_store_menu(page, others[1], "menu-wipe").await?;
        wait_for_text(page, "sure", "lose quorum permanently").await?;
        page.click(&by("confirm-yes")).await?;
        wait_for_text(page, "report-title", "lost its quorum for good").await?;
        page.find(&by("caption").inside("do-reset")).await?;
        audit("outage").await?;

        page.click(&by("caption-rewind")).await?;
        wait_for_position_after(page, 0).await?;
        ensure!(!page.text(&by("report-title")).await?.contains("for good"));
        Ok(())
    })
    .await
}

async fn check_all_states_fit(lang: &'static str, sizes: &'static [(u32, u32)]) -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page(&format!("{SLOW_NETWORK}&lang={lang}")).await?;
        let _: Value = page.eval(DISABLE_ANIMATIONS, &[]).await?;
        let mut issues = BTreeSet::new();
        visit_all_states(&page, async |state: &str, _: &str| {
            check_text_fits(&page, state, sizes, &mut issues).await
        })
        .await?;
        assert_no_issues(issues)
    })
    .await
}

/// Scenarios that produce the longest labels, which none of the built-in scenarios show.
const LONG_LABEL_SCENARIOS: [(&str, &str); 3] = [
    ("joint-pending", include_str!("../fixtures/joint-pending.toml")),
    ("snapshot-chunks", include_str!("../fixtures/snapshot-chunks.toml")),
    ("planned-crashes", include_str!("../fixtures/planned-crashes.toml")),
];

/// Waits until the page has rendered a playback position later than `after`, and returns that
/// position in microseconds.
async fn wait_for_position_after(page: &Page, after: u64) -> Result<u64> {
    let script = "const bar = document.querySelector('[data-testid=past][data-seeking=false]');
        return Number(bar?.dataset.now ?? 0);";
    until("the moment is drawn", TIMEOUT, || async {
        let now: u64 = page.eval(script, &[]).await?;
        Ok((now > after).then_some(now))
    })
    .await
}

/// Checks that the text of the open scenario fits where the scenario opens, and at its end. Then
/// closes the scenario.
async fn check_scenario_fits(
    page: &Page,
    scenario: &str,
    sizes: &[(u32, u32)],
    issues: &mut BTreeSet<String>,
) -> Result<()> {
    let start = wait_for_position_after(page, 0).await?;
    check_text_fits(page, scenario, sizes, issues).await?;
    page.find(&by("scrubber")).await?.send_keys(END).await?;
    wait_for_position_after(page, start).await?;
    check_text_fits(page, &format!("the end of {scenario}"), sizes, issues).await?;
    page.click(&by("home")).await?;
    page.wait_until_hidden(&by("past")).await
}

async fn check_all_scenarios_fit(lang: &'static str, sizes: &'static [(u32, u32)]) -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page(&format!("&lang={lang}")).await?;
        page.pause().await?;
        resize_window(&page, DEFAULT_WINDOW).await?;
        let _: Value = page.eval(DISABLE_ANIMATIONS, &[]).await?;
        let mut issues = BTreeSet::new();
        for scenario in BUILT_IN_SCENARIOS {
            page.click(&by("learn-open")).await?;
            page.click(&by("tab-figures")).await?;
            page.click(&by(&format!("scenario-{scenario}"))).await?;
            check_scenario_fits(&page, scenario, sizes, &mut issues).await?;
        }
        for (scenario, file) in LONG_LABEL_SCENARIOS {
            open_scenario(&page, file).await?;
            wait_for_position_after(&page, 0).await?;
            page.click(&by("tab-data")).await?;
            check_text_fits(&page, &format!("{scenario}, client"), sizes, &mut issues).await?;
            // The leader has been checked. Now inspect S3, which is the store that receives a
            // snapshot.
            page.click(&by("store").with("store", "3")).await?;
            page.wait_for_data(&by("inspector"), "store", "3").await?;
            check_scenario_fits(&page, scenario, sizes, &mut issues).await?;
        }
        assert_no_issues(issues)
    })
    .await
}

mod chromium {
    use super::*;

    #[tokio::test]
    async fn chinese_text_fits_small_windows() -> Result<()> {
        check_all_states_fit("zh", &[SMALL_PHONE]).await
    }

    #[tokio::test]
    async fn scenarios_fit_laptop_window_in_english() -> Result<()> {
        check_all_scenarios_fit("en", &[DEFAULT_WINDOW]).await
    }

    mod nightly {
        use super::*;

        #[tokio::test]
        #[ignore = "slow: repeats another test with more cases"]
        async fn partitioned_cluster_fits_with_every_panel_open() -> Result<()> {
            run_parallel(|fixture| async move {
                let mut issues = BTreeSet::new();
                for (stores, lang) in [(3, "en"), (5, "en"), (5, "zh"), (9, "zh"), (9, "en")] {
                    let query = format!("&stores={stores}&lang={lang}&preset=raft&welcome=1");
                    let page = fixture.page(&query).await?;
                    isolate_leader(&page).await?;
                    for size in [LAPTOP, SMALL_LAPTOP, PHONE, SMALL_PHONE] {
                        resize_window(&page, size).await?;
                        let state = format!("{}x{}, {stores} stores, {lang}", size.0, size.1);
                        check_every_panel(&page, &state, &mut issues).await?;
                    }
                    resize_window(&page, DEFAULT_WINDOW).await?;
                }
                assert_no_issues(issues)
            })
            .await
        }

        #[tokio::test]
        #[ignore = "slow: more window sizes"]
        async fn english_text_fits_desktop_windows() -> Result<()> {
            check_all_states_fit("en", &[TABLET, PHONE, LAPTOP]).await
        }

        #[tokio::test]
        #[ignore = "slow: more window sizes"]
        async fn chinese_text_fits_projector_and_zoomed_windows() -> Result<()> {
            check_all_states_fit("zh", &[TABLET, SMALL_LAPTOP]).await
        }

        #[tokio::test]
        #[ignore = "slow: repeats another test with more cases"]
        async fn scenarios_fit_laptop_window_in_chinese() -> Result<()> {
            check_all_scenarios_fit("zh", &[DEFAULT_WINDOW]).await
        }

        #[tokio::test]
        #[ignore = "slow: more window sizes"]
        async fn scenarios_fit_small_windows_in_english() -> Result<()> {
            check_all_scenarios_fit("en", &[SMALL_LAPTOP, PHONE]).await
        }

        #[tokio::test]
        #[ignore = "slow: more window sizes"]
        async fn scenarios_fit_small_windows_in_chinese() -> Result<()> {
            check_all_scenarios_fit("zh", &[SMALL_LAPTOP, PHONE]).await
        }
    }
}

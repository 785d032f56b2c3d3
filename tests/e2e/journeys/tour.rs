//! The README's tour and the guide both work, however fast or slowly the user clicks.

use std::time::Duration;

use anyhow::{Result, ensure};
use frames::{Frame, ProcessStatus, RegionEventKind};
use tests::harness::{Kind, Page, Selector, audit_page, by, resize_window, run_parallel};
use types::{id::StoreId, raft::Role};

/// Longer than the time in which the caption attributes events to an action.
const LONG_PAUSE: Duration = Duration::from_secs(4);

/// A user who clicks each button as soon as it is enabled, and then waits for `pause`.
struct Visitor {
    page: Page,
    pause: Duration,
}

impl Visitor {
    async fn click(&self, selector: &Selector) -> Result<()> {
        self.page.click(selector).await?;
        tokio::time::sleep(self.pause).await;
        Ok(())
    }

    async fn click_operation(&self, id: &str) -> Result<()> {
        self.click(&by("toolbar").inside(&format!("do-{id}"))).await
    }

    async fn wait_until(&self, what: &str, check: impl Fn(&Frame) -> bool) -> Result<()> {
        self.page.wait_for_frame(what, |frame| check(frame).then_some(())).await
    }

    /// Waits until the stores agree on a leader, and returns the followers.
    async fn wait_for_followers(&self) -> Result<Vec<StoreId>> {
        let followers = |frame: &Frame| {
            let leader = frame.stores.iter().find(|store| store.role == Role::Leader)?.id;
            let others = frame.stores.iter().filter(|store| store.id != leader);
            others.map(|store| (store.leader == Some(leader)).then_some(store.id)).collect()
        };
        self.page.wait_for_frame("all stores follow one leader", followers).await
    }
}

/// The tool isolates the first leader, which a slow browser may have deposed already.
fn has_leader_in_majority(frame: &Frame) -> bool {
    let majority = frame.cut.iter().max_by_key(|group| group.len());
    let mut leaders = frame.stores.iter().filter(|store| store.role == Role::Leader);
    majority.is_some_and(|majority| leaders.any(|leader| majority.contains(&leader.id)))
}

fn has_installed_snapshot(frame: &Frame, store: StoreId) -> bool {
    frame.region_events.iter().any(|event| {
        event.store == store && matches!(event.kind, RegionEventKind::SnapshotInstalled { .. })
    })
}

async fn follow_readme_tour(pause: Duration) -> Result<()> {
    run_parallel(|fixture| async move {
        let visitor = Visitor { page: fixture.live_page("&scheduler=on&welcome=1").await?, pause };
        let page = &visitor.page;
        page.wait_for_leader().await?;
        visitor.click_operation("write").await?;
        page.find(&by("data-cell")).await?;
        visitor.click(&by("steps-open")).await?;
        visitor.click(&by("home")).await?;

        visitor.click_operation("partition").await?;
        visitor.click(&by("partition-apply")).await?;
        visitor.wait_until("the majority has a leader", has_leader_in_majority).await?;
        visitor.click_operation("heal").await?;

        let crashed = visitor.wait_for_followers().await?[0];
        visitor.click_operation("crash").await?;
        visitor.click(&by("store").with("store", &crashed.get().to_string())).await?;
        for operation in ["write", "write", "compact", "start"] {
            visitor.click_operation(operation).await?;
        }
        let has_caught_up = |frame: &Frame| has_installed_snapshot(frame, crashed);
        visitor.wait_until("the restarted store installs a snapshot", has_caught_up).await?;

        let removed = visitor.wait_for_followers().await?[0];
        visitor.click_operation("membership").await?;
        visitor.click(&by(&format!("menu-remove-peer-{removed}"))).await?;
        visitor.click_operation("split").await?;
        visitor.click(&by("split-apply")).await?;
        let is_done = |frame: &Frame| {
            frame.regions.len() == 2
                && frame.regions.iter().all(|entry| entry.region.peers.len() == 4)
        };
        visitor.wait_until("there are two regions with four peers", is_done).await?;
        page.click(&by("tab-start")).await?;
        page.find(&by("guide-finished")).await?;

        let frame = page.frame().await?;
        ensure!(frame.regions[1].region.start == "m", "the split is not at the median key");
        ensure!(frame.stores.iter().all(|store| store.status == ProcessStatus::Up));
        for (key, value) in [("x", "1"), ("a", "2"), ("m", "3")] {
            ensure!(page.get(key).await?.as_deref() == Some(value), "{key} is lost");
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn readme_tour_works_without_pauses() -> Result<()> {
    follow_readme_tour(Duration::ZERO).await
}

#[tokio::test]
#[ignore = "slow: waits after every click"]
async fn readme_tour_works_with_long_pauses() -> Result<()> {
    follow_readme_tour(LONG_PAUSE).await
}

#[tokio::test]
async fn guide_leads_through_six_operations() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&scheduler=on&welcome=1").await?;
        page.wait_for_leader().await?;
        check_tabs_stay_in_place(&page, fixture.kind).await?;
        for name in [
            "write",
            "inside",
            "partition",
            "heal",
            "crash",
            "write-more",
            "compact",
            "snapshot",
            "membership",
            "split",
        ] {
            let step = by(&format!("guide-{name}"));
            page.wait_for_data(&step, "done", "false").await?;
            page.click(&step).await?;
            if name == "inside" {
                page.wait_for_data(&by("past"), "seeking", "false").await?;
                page.click(&by("tab-start")).await?;
            }
            page.wait_for_data(&step, "done", "true").await?;
            if name == "partition" {
                // An election after healing would disable the next step under the pointer.
                let has_leader = |frame: &Frame| has_leader_in_majority(frame).then_some(());
                page.wait_for_frame("the majority has a leader", has_leader).await?;
            }
        }
        page.find(&by("guide-finished")).await?;
        check_tabs_stay_in_place(&page, fixture.kind).await?;

        page.pause().await?;
        audit_page(&page, fixture.kind, "ring with two regions").await?;
        page.click(&by("stage-mode-map")).await?;
        audit_page(&page, fixture.kind, "region map").await
    })
    .await
}

/// The ratio of the ring's width to its height, which is 1.05 for a regular pentagon.
const READ_RING_ASPECT: &str = "
    const boxes = [...document.querySelectorAll('.store')].map((el) => el.getBoundingClientRect());
    const extent = (values) => Math.max(...values) - Math.min(...values);
    return extent(boxes.map(({ x }) => x)) / extent(boxes.map(({ y }) => y));";

mod chromium {
    use super::*;

    #[tokio::test]
    async fn guide_on_a_phone_leaves_room_for_the_ring_and_the_logs() -> Result<()> {
        run_parallel(|fixture| async move {
            let page = fixture.page("&scheduler=on&welcome=1").await?;
            resize_window(&page, (390, 664)).await?;
            page.wait_for_leader().await?;
            page.click(&by("guide-go")).await?;
            page.wait_for_data(&by("guide-line"), "step", "guide-inside").await?;
            let aspect: f64 = page.eval(READ_RING_ASPECT, &[]).await?;
            ensure!(aspect < 1.1, "the ring is flattened by {aspect}");
            ensure!(page.is_visible(&by("log-row").with("store", "5")).await?);
            let script = "return document.querySelector('#logs thead').offsetHeight";
            ensure!(page.eval::<u32>(script, &[]).await? > 0, "the logs have no indexes");

            page.click(&by("caption").inside("steps-open")).await?;
            page.wait_for_data(&by("past"), "seeking", "false").await?;
            page.wait_for_data(&by("guide-line"), "step", "guide-partition").await?;
            page.click(&by("guide-go")).await?;
            page.wait_for_data(&by("guide-line"), "step", "guide-heal").await?;
            page.find(&by("logs")).await.map(drop)
        })
        .await
    }
}

/// Clicks every tab at three window sizes, and returns to the guide.
async fn check_tabs_stay_in_place(page: &Page, browser: Kind) -> Result<()> {
    const READ_TABS: &str = "
        await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
        return [...document.querySelectorAll('.side-panel [role=tab]')].map((tab) => {
            const { x, y } = tab.getBoundingClientRect();
            return [tab.dataset.testid, Math.round(x), Math.round(y)];
        });";
    // Only Chromium's window can be as narrow as a phone.
    if browser != Kind::Chromium {
        return Ok(());
    }
    for size in [(390, 664), (1280, 640), (1440, 790)] {
        resize_window(page, size).await?;
        let before: Vec<(String, i32, i32)> = page.eval_async(READ_TABS, &[]).await?;
        for (tab, ..) in before.iter().rev() {
            page.click(&by(tab)).await?;
            let after: Vec<(String, i32, i32)> = page.eval_async(READ_TABS, &[]).await?;
            ensure!(after == before, "{tab} at {size:?} moves {before:?} to {after:?}");
        }
    }
    Ok(())
}

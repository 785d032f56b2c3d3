//! Tests of commands that need a drag gesture, the conductor worker or real disks. The component
//! tests cover the buttons, menu entries and shortcuts.

use anyhow::{Result, ensure};
use tests::harness::{Page, TIMEOUT, by, run_parallel, until};
use types::frame::ProcessStatus;
use types::id::StoreId;

use crate::rows::{click_store_menu, find_follower, wait_for_empty_disk};

/// Waits until the stores have stopped moving on the stage.
async fn wait_for_animations(page: &Page) -> Result<()> {
    // Transitions start only after the last frame is painted. Colors in collapsed groups may keep
    // changing, so they are ignored.
    let body = "const painted = () => new Promise(requestAnimationFrame);
        await painted();
        await painted();
        return document.getAnimations()
            .some((animation) => animation.transitionProperty === 'transform');";
    until("all animations have ended", TIMEOUT, || async {
        let is_moving: bool = page.eval_async(body, &[]).await?;
        Ok((!is_moving).then_some(()))
    })
    .await
}

/// Draws a partition line that isolates a store. It runs between the store and the straight line
/// through its two neighbors in the ring.
async fn draw_partition_around(page: &Page, store: StoreId) -> Result<()> {
    wait_for_animations(page).await?;
    let script = "const middle = (dial) => {
            const box = dial.getBoundingClientRect();
            return [box.x + box.width / 2, box.y + box.height / 2];
        };
        const all = [...document.querySelectorAll('[data-testid=store]')];
        const ring = all.map((element) => ({
            store: element.dataset.store,
            at: middle(element.querySelector('.dial')),
        }));
        const mean = (axis) => ring.reduce((sum, dial) => sum + dial.at[axis], 0) / ring.length;
        const [x, y] = [mean(0), mean(1)];
        const angle = ({ at }) => Math.atan2(at[1] - y, at[0] - x);
        ring.sort((a, b) => angle(a) - angle(b));
        const index = ring.findIndex((dial) => dial.store === arguments[0]);
        const near = (step) => ring[(index + step + ring.length) % ring.length].at;
        const [a, b] = [near(-1), near(1)];
        const between = (axis) => (ring[index].at[axis] + (a[axis] + b[axis]) / 2) / 2;
        const length = Math.hypot(b[0] - a[0], b[1] - a[1]);
        const half = (axis) => (b[axis] - a[axis]) / length * 70;
        const end = (sign) => [between(0) + sign * half(0), between(1) + sign * half(1)];
        return [...end(-1), ...end(1)].map(Math.round);";
    let number = serde_json::json!(store.get().to_string());
    let [x, y, to_x, to_y]: [i64; 4] = page.eval(script, &[number]).await?;
    page.session
        .action_chain()
        .move_to(x, y)
        .click_and_hold()
        .move_to((x + to_x) / 2, (y + to_y) / 2)
        .move_to(to_x, to_y)
        .release()
        .perform()
        .await?;
    Ok(())
}

#[tokio::test]
async fn drawing_partition_line_isolates_leader() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        let leader = page.wait_for_leader().await?.id;
        page.click(&by("do-partition")).await?;
        draw_partition_around(&page, leader).await?;
        page.wait_for_frame("the leader is isolated", |frame| {
            frame.cut.contains(&vec![leader]).then_some(())
        })
        .await
    })
    .await
}

#[tokio::test]
async fn reset_deletes_all_keys() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.put("key", "1").await?;
        page.click(&by("cluster-menu")).await?;
        page.click(&by("menu-reset")).await?;
        page.click(&by("confirm-yes")).await?;
        page.wait_for_frame("the cluster is reset", |frame| {
            frame.operations.is_empty().then_some(())
        })
        .await?;
        page.wait_for_leader().await?;
        ensure!(page.get("key").await?.is_none());
        Ok(())
    })
    .await
}

#[tokio::test]
async fn wipe_clears_database_and_starts_new_store() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("&stores=3").await?;
        let wiped = find_follower(&page).await?;
        page.crash(wiped).await?;
        page.wait_for_state(wiped, &ProcessStatus::Crashed).await?;
        click_store_menu(&page, wiped, "menu-wipe").await?;
        page.click(&by("confirm-yes")).await?;
        page.wait_for_state(StoreId::new(4), &ProcessStatus::Up).await?;
        wait_for_empty_disk((&fixture, &page), wiped).await
    })
    .await
}

//! Tests every command of the page by its button, its menu entry and its key. The test reads the
//! rows on the disk of another store to check the effect.

use anyhow::{Result, ensure};
use protocol::Run;
use tests::harness::{Fixture, Page, Selector, StoredRow, TIMEOUT, by, run_parallel, until};
use types::frame::{Frame, ProcessStatus};
use types::id::StoreId;
use types::time::ClockRate;

use crate::rows::{
    MULTI_REGION, SPLIT_KEY, TestEnv, click_store_menu, field, numeric_field, peer_on, press,
    read_rows, running_members, select_store, show_region, stable_leader, store_selector,
    store_without_peer, wait_for_empty_disk, wait_for_key, wait_for_membership, wait_for_region,
    wait_for_region_row, wait_for_row, wait_for_term_after, wait_for_truncation,
};

/// The simulation speed in these tests. It is faster than real time because they mostly wait for
/// elections and for the scheduler.
const FAST_SPEED: Run = Run::Speed(3_000);

/// Opens the page with several regions, in fast virtual time.
async fn open_fast_page(fixture: &Fixture, query: &str) -> Result<Page> {
    let page = fixture.page(&format!("{MULTI_REGION}{query}")).await?;
    page.run(FAST_SPEED).await?;
    Ok(page)
}

/// How the user starts a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Input {
    Button,
    Menu,
    Key(&'static str),
}

/// Returns the selector of the button that runs `command`.
fn command_button(command: &str) -> Selector {
    match command {
        "crash" | "start" => by(&format!("inspector-{command}")),
        "lead" | "campaign" | "snapshot" | "add-peer" | "remove-peer" | "split" | "compact" => {
            by("inspector").inside(&format!("do-{command}"))
        }
        _ => by(&format!("do-{command}")),
    }
}

/// Runs a command on a store. `tab` is the inspector tab that contains the command's button.
async fn run_command_in_tab(
    page: &Page,
    store: StoreId,
    command: &str,
    input: Input,
    tab: &str,
) -> Result<()> {
    match input {
        Input::Button => {
            select_store(page, store).await?;
            page.click(&by(tab)).await?;
            page.click(&command_button(command)).await
        }
        Input::Menu => click_store_menu(page, store, &format!("menu-{command}")).await,
        Input::Key(key) => {
            select_store(page, store).await?;
            press(page, key).await
        }
    }
}

/// Runs a command on a store's process or machine.
async fn run_store_command(page: &Page, store: StoreId, command: &str, input: Input) -> Result<()> {
    run_command_in_tab(page, store, command, input, "tab-store").await
}

/// Runs a command on a store's peer of the shown region.
async fn run_peer_command(page: &Page, store: StoreId, command: &str, input: Input) -> Result<()> {
    run_command_in_tab(page, store, command, input, "tab-raft").await
}

/// Runs a command that targets no store, using a button or an entry in `menu`.
async fn run_global_command(page: &Page, command: &str, input: Input, menu: &str) -> Result<()> {
    match input {
        Input::Button => page.click(&by(&format!("do-{command}"))).await,
        Input::Menu => {
            page.click(&by(menu)).await?;
            page.click(&by(&format!("menu-{command}"))).await
        }
        Input::Key(key) => press(page, key).await,
    }
}

/// Runs a command on the leader that makes the others elect a new one. Waits until the disk of
/// another store has the later term. Returns the old leader.
async fn depose_leader(ctx: TestEnv<'_>, command: &str, input: Input) -> Result<StoreId> {
    let leader = stable_leader(ctx.1).await?;
    let others = running_members(ctx.1, &[leader.id]).await?;
    run_store_command(ctx.1, leader.id, command, input).await?;
    for other in others {
        wait_for_term_after(ctx, other, leader.term.get()).await?;
    }
    Ok(leader.id)
}

/// Writes a key through the leader, and waits until the disk of `store` has it.
async fn put_and_wait(ctx: TestEnv<'_>, store: StoreId, key: &str) -> Result<()> {
    let leader = stable_leader(ctx.1).await?;
    ctx.1.put_via(key, "1", leader.id).await?;
    wait_for_key(ctx, store, key).await
}

/// Takes down one of three replicas, then another, and brings the first back. The third now needs
/// the first to elect a leader and to commit, so the effect of each command is visible on the disk
/// of another store.
async fn check_stop_and_resume(
    ctx: TestEnv<'_>,
    (stop, resume): (&str, &str),
    inputs: [Input; 6],
) -> Result<()> {
    let [stop_1, stop_2, stop_3, resume_1, resume_2, resume_3] = inputs;
    let first = depose_leader(ctx, stop, stop_1).await?;
    let second = stable_leader(ctx.1).await?;
    run_store_command(ctx.1, second.id, stop, stop_2).await?;
    run_store_command(ctx.1, first, resume, resume_1).await?;
    ctx.1.wait_for_state(first, &ProcessStatus::Up).await?;
    for store in running_members(ctx.1, &[first, second.id]).await? {
        wait_for_term_after(ctx, store, second.term.get()).await?;
        put_and_wait(ctx, store, &format!("{stop}-1")).await?;
    }
    run_store_command(ctx.1, second.id, resume, resume_2).await?;
    ctx.1.wait_for_state(second.id, &ProcessStatus::Up).await?;
    let leader = depose_leader(ctx, stop, stop_3).await?;
    put_and_wait(ctx, second.id, &format!("{stop}-2")).await?;
    run_store_command(ctx.1, leader, resume, resume_3).await?;
    ctx.1.wait_for_state(leader, &ProcessStatus::Up).await?;
    put_and_wait(ctx, leader, &format!("{stop}-3")).await
}

#[tokio::test]
async fn crash_start_pause_resume_work_by_button_menu_and_key() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = open_fast_page(&fixture, "").await?;
        let ctx = (&*fixture, &page);
        let inputs = |stop_key, resume_key| {
            [
                Input::Button,
                Input::Menu,
                Input::Key(stop_key),
                Input::Button,
                Input::Menu,
                Input::Key(resume_key),
            ]
        };
        check_stop_and_resume(ctx, ("crash", "start"), inputs("k", "r")).await?;
        check_stop_and_resume(ctx, ("pause", "pause"), inputs("z", "z")).await?;
        let (follower, ..) = two_followers_and_term(&page).await?;
        for (input, rate) in [
            (Input::Button, ClockRate::HALF),
            (Input::Menu, ClockRate::NORMAL),
        ] {
            run_store_command(&page, follower, "slow-clock", input).await?;
            let has_rate = |frame: &Frame| {
                let mut stores = frame.stores.iter();
                stores.find(|store| store.id == follower && store.clock_rate == rate)?;
                Some(())
            };
            page.wait_for_frame("the clock rate changes", has_rate)
                .await?;
        }
        Ok(())
    })
    .await
}

/// Waits until the stores have stopped moving: after a partition is removed, they return to their
/// places.
async fn wait_for_animations(page: &Page) -> Result<()> {
    // Transitions start only after the last frame is painted. Colors in collapsed groups may keep
    // changing, so they are ignored.
    let body = "const painted = () => new Promise(requestAnimationFrame);
        await painted();
        await painted();
        return document.getAnimations().some((it) => it.transitionProperty === 'transform');";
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

/// Separates the leader from the others by a partition, and waits until they elect another one.
async fn partition_leader(ctx: TestEnv<'_>, tool: Input, method: &str) -> Result<()> {
    let page = ctx.1;
    let leader = stable_leader(page).await?;
    let others = running_members(page, &[leader.id]).await?;
    match tool {
        Input::Button => page.click(&by("do-partition")).await?,
        Input::Menu => run_global_command(page, "partition", tool, "cluster-menu").await?,
        Input::Key(key) => press(page, key).await?,
    }
    if method == "line" {
        draw_partition_around(page, leader.id).await?;
    } else {
        press(page, &leader.id.get().to_string()).await?;
        page.wait_for_data(&store_selector(leader.id), "far", "true")
            .await?;
        match method {
            "enter" => press(page, "\u{e007}").await?,
            button => page.click(&by(button)).await?,
        }
    }
    for other in others {
        wait_for_term_after(ctx, other, leader.term.get()).await?;
    }
    Ok(())
}

async fn heal_network(page: &Page, input: Input) -> Result<()> {
    match input {
        Input::Button => page.click(&by("do-heal")).await?,
        input => run_global_command(page, "heal", input, "cluster-menu").await?,
    }
    let is_healed =
        |frame: &Frame| (frame.cut.is_empty() && frame.blocked.is_empty()).then_some(());
    page.wait_for_frame("the network is healed", is_healed)
        .await
}

#[tokio::test]
async fn partition_and_heal_work_by_button_menu_and_key() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = open_fast_page(&fixture, "").await?;
        let ctx = (&*fixture, &page);
        // Each iteration deposes the new leader, which works only if the network was healed.
        for (input, heal) in [
            (Input::Button, Input::Button),
            (Input::Menu, Input::Menu),
            (Input::Key("x"), Input::Key("h")),
        ] {
            depose_leader(ctx, "isolate", input).await?;
            heal_network(&page, heal).await?;
        }
        for (tool, method) in [
            (Input::Button, "partition-apply"),
            (Input::Menu, "partition-one-way"),
            (Input::Key("p"), "enter"),
            (Input::Button, "line"),
        ] {
            partition_leader(ctx, tool, method).await?;
            let one_way = page.frame().await?.cut.is_empty();
            ensure!(
                one_way == (method == "partition-one-way"),
                "{method} created the wrong kind of partition"
            );
            heal_network(&page, Input::Key("h")).await?;
        }
        for input in [Input::Button, Input::Menu] {
            // No store receives the leader's messages.
            depose_leader(ctx, "mute", input).await?;
            heal_network(&page, Input::Button).await?;
            // A store that receives no messages starts an election, and its term reaches the
            // others.
            let leader = stable_leader(&page).await?;
            let others = running_members(&page, &[leader.id]).await?;
            run_store_command(&page, others[0], "deafen", input).await?;
            wait_for_term_after(ctx, leader.id, leader.term.get()).await?;
            heal_network(&page, Input::Menu).await?;
        }
        let (follower, ..) = two_followers_and_term(&page).await?;
        put_and_wait(ctx, follower, "whole").await
    })
    .await
}

/// Returns two running followers and the leader's term.
async fn two_followers_and_term(page: &Page) -> Result<(StoreId, StoreId, u64)> {
    let leader = stable_leader(page).await?;
    let others = running_members(page, &[leader.id]).await?;
    ensure!(others.len() >= 2, "too few followers: {others:?}");
    Ok((others[0], others[1], leader.term.get()))
}

/// The highest commit index of all stores.
async fn max_commit_index(page: &Page) -> Result<u64> {
    let stores = page.frame().await?.stores;
    let commits = stores.iter().map(|store| store.commit.get());
    Ok(commits.max().unwrap_or_default())
}

async fn check_campaign_and_transfer(ctx: TestEnv<'_>) -> Result<()> {
    let page = ctx.1;
    for input in [Input::Button, Input::Menu, Input::Key("e")] {
        let (target, other, term) = two_followers_and_term(page).await?;
        run_peer_command(page, target, "campaign", input).await?;
        wait_for_term_after(ctx, other, term).await?;
    }
    for input in [Input::Button, Input::Menu, Input::Key("t")] {
        let (target, other, term) = two_followers_and_term(page).await?;
        let peer = peer_on(page, target).await?;
        run_peer_command(page, target, "lead", input).await?;
        let vote = wait_for_term_after(ctx, other, term).await?;
        ensure!(vote == peer, "{other} voted for {vote}, not for {peer}");
    }
    Ok(())
}

async fn check_compaction(ctx: TestEnv<'_>) -> Result<()> {
    let page = ctx.1;
    for input in [Input::Button, Input::Menu, Input::Key("c")] {
        page.put("apple", "2").await?;
        let before = max_commit_index(page).await?;
        let (target, other, _) = two_followers_and_term(page).await?;
        match input {
            Input::Menu => run_global_command(page, "compact", input, "region-menu").await?,
            input => run_peer_command(page, target, "compact", input).await?,
        }
        wait_for_truncation(ctx, other, before).await?;
    }
    Ok(())
}

/// Waits until the disk of `store` shows a certain stage of a snapshot. Returns false if it was
/// missed: on a busy machine, the snapshot may already have replaced the log up to `index`.
async fn observe_snapshot_stage(
    ctx: TestEnv<'_>,
    store: StoreId,
    index: u64,
    what: &str,
    is_stage: fn(&StoredRow) -> bool,
) -> Result<bool> {
    until(format!("{store} {what}"), TIMEOUT, || async move {
        let rows = read_rows(ctx, store).await?;
        if rows.iter().any(is_stage) {
            return Ok(Some(true));
        }
        let is_apply_state = |row: &StoredRow| row.table == "raft_apply_state";
        let is_applied = |row: &StoredRow| {
            is_apply_state(row) && numeric_field(row, "truncated_state.index") > index
        };
        Ok(rows.iter().any(is_applied).then_some(false))
    })
    .await
}

/// Manually sends a snapshot to an up-to-date follower, and checks that it replaces the log.
/// Virtual time is slowed down, so that the follower's disk shows the snapshot arriving and being
/// applied. Returns whether both stages were observed.
async fn send_and_observe_snapshot(ctx: TestEnv<'_>, input: Input) -> Result<bool> {
    let page = ctx.1;
    let (target, other, _) = two_followers_and_term(page).await?;
    page.put("apple", "3").await?;
    let before = max_commit_index(page).await?;
    page.run(Run::Speed(100)).await?;
    run_peer_command(page, target, "snapshot", input).await?;
    let is_receiving = |row: &StoredRow| row.table == "snapshots";
    let mut saw_both =
        observe_snapshot_stage(ctx, target, before, "receives a snapshot", is_receiving).await?;
    if saw_both {
        page.run(Run::Speed(20)).await?;
        let is_applying = |row: &StoredRow| field(row, "state") == Some("Applying");
        saw_both =
            observe_snapshot_stage(ctx, target, before, "applies a snapshot", is_applying).await?;
    }
    page.run(FAST_SPEED).await?;
    wait_for_region_row(ctx, target, "raft_apply_state", "a truncated log", |row| {
        numeric_field(row, "truncated_state.index") > before
    })
    .await?;
    wait_for_region_row(ctx, target, "region_local_state", "the region", |row| {
        field(row, "state") == Some("Normal")
    })
    .await?;
    wait_for_key(ctx, target, "apple").await?;
    // Check that the other follower's log was not truncated.
    let row =
        wait_for_region_row(ctx, other, "raft_apply_state", "its apply state", |_| true).await?;
    ensure!(numeric_field(&row, "truncated_state.index") < before);
    Ok(saw_both)
}

async fn check_snapshots(ctx: TestEnv<'_>) -> Result<()> {
    for input in [Input::Button, Input::Menu] {
        let mut attempts = 0;
        while !send_and_observe_snapshot(ctx, input).await? {
            attempts += 1;
            ensure!(attempts < 5, "missed a snapshot stage in 5 attempts");
        }
    }
    Ok(())
}

async fn check_add_and_remove_peer(ctx: TestEnv<'_>) -> Result<()> {
    let page = ctx.1;
    for input in [Input::Button, Input::Menu] {
        let (follower, ..) = two_followers_and_term(page).await?;
        let store = store_without_peer(page).await?;
        run_peer_command(page, store, "add-peer", input).await?;
        wait_for_membership(ctx, follower, store, true).await?;
        wait_for_key(ctx, store, "apple").await?;
        page.wait_for_data(&store_selector(store), "role", "follower")
            .await?;
        run_peer_command(page, store, "remove-peer", input).await?;
        wait_for_membership(ctx, follower, store, false).await?;
        wait_for_region_row(ctx, store, "region_local_state", "a tombstone", |row| {
            field(row, "state") == Some("Tombstone")
        })
        .await?;
        page.wait_for_data(&store_selector(store), "role", "none")
            .await?;
    }
    Ok(())
}

/// Replaces a follower in one step, and checks that the stage shows the joint configuration.
async fn check_joint_consensus(ctx: TestEnv<'_>) -> Result<()> {
    let page = ctx.1;
    let (removed, ..) = two_followers_and_term(page).await?;
    let added = store_without_peer(page).await?;
    press(page, "j").await?;
    for store in [removed, added] {
        press(page, &store.get().to_string()).await?;
    }
    page.click(&by("voters-apply")).await?;
    page.find(&by("joint")).await?;
    let [removed_pips, added_pips] = [removed, added].map(|store| {
        let pip = |set: &&str| {
            by("joint-pip")
                .with("set", set)
                .with("store", &store.get().to_string())
        };
        ["joint-old", "joint-new"].map(|set| pip(&set))
    });
    page.find(&removed_pips[0]).await?;
    page.find(&added_pips[1]).await?;
    page.run(Run::Play).await?;
    wait_for_key(ctx, added, "apple").await?;
    page.wait_for_data(&store_selector(removed), "role", "none")
        .await?;
    page.click(&by("dock-events")).await?;
    let events = page.text(&by("feed")).await?;
    ensure!(events.contains("old voters and"), "{events}");
    page.click(&by("dock-timeline")).await
}

async fn check_splits(ctx: TestEnv<'_>) -> Result<()> {
    let page = ctx.1;
    for (input, key, end) in [
        (Input::Button, SPLIT_KEY, ""),
        (Input::Menu, "g", SPLIT_KEY),
        (Input::Key("s"), "d", "g"),
    ] {
        let first = page.frame().await?.region.id;
        let count = page.frame().await?.regions.len();
        let (target, other, _) = two_followers_and_term(page).await?;
        match input {
            Input::Menu => run_global_command(page, "split", input, "region-menu").await?,
            input => run_peer_command(page, target, "split", input).await?,
        }
        page.fill(&by("split-key"), key).await?;
        page.click(&by("split-apply")).await?;
        let new = page.wait_for_frame("the new region appears", |frame| {
            let is_new = |it: &&types::frame::RegionFrame| it.region.start == key.as_bytes();
            let new = frame.regions.iter().find(is_new)?;
            (frame.regions.len() == count + 1).then_some(new.region.id)
        });
        wait_for_region(ctx, other, new.await?, (key, end)).await?;
        wait_for_region(ctx, other, first, ("", key)).await?;
        show_region(page, first).await?;
    }
    Ok(())
}

#[tokio::test]
async fn region_commands_work_by_button_menu_and_key() -> Result<()> {
    run_parallel(|fixture| async move {
        // Use small chunks, so that a snapshot transfer lasts long enough to observe.
        let page = open_fast_page(&fixture, "&snapshot_chunk_bytes=16").await?;
        let ctx = (&*fixture, &page);
        page.put("apple", "1").await?;
        check_campaign_and_transfer(ctx).await?;
        check_snapshots(ctx).await?;
        check_compaction(ctx).await?;
        check_add_and_remove_peer(ctx).await?;
        check_joint_consensus(ctx).await?;
        check_splits(ctx).await?;
        ensure!(page.get("apple").await?.as_deref() == Some("2"));
        Ok(())
    })
    .await
}

/// Waits until the database of `store` contains its store ID.
async fn wait_for_store_meta(ctx: TestEnv<'_>, store: StoreId) -> Result<()> {
    wait_for_row(ctx, store, "its store ID", |row| {
        row.table == "meta" && numeric_field(row, "store_id") == store.get()
    })
    .await
    .map(drop)
}

/// Waits for a store that is not in `before`.
async fn wait_for_new_store(page: &Page, before: &[StoreId]) -> Result<StoreId> {
    page.wait_for_frame("a new store is up", |frame| {
        let mut stores = frame.stores.iter();
        let new =
            stores.find(|store| !before.contains(&store.id) && store.life == ProcessStatus::Up)?;
        Some(new.id)
    })
    .await
}

async fn store_ids(page: &Page) -> Result<Vec<StoreId>> {
    let stores = page.frame().await?.stores;
    Ok(stores.iter().map(|store| store.id).collect())
}

async fn confirm_dialog(page: &Page) -> Result<()> {
    page.click(&by("confirm-yes")).await
}

async fn check_wipe_store(ctx: TestEnv<'_>) -> Result<()> {
    let page = ctx.1;
    for input in [Input::Button, Input::Menu] {
        let store = store_without_peer(page).await?;
        let before = store_ids(page).await?;
        run_store_command(page, store, "crash", Input::Menu).await?;
        page.wait_for_state(store, &ProcessStatus::Crashed).await?;
        run_store_command(page, store, "wipe", input).await?;
        confirm_dialog(page).await?;
        let replacement = wait_for_new_store(page, &before).await?;
        wait_for_store_meta(ctx, replacement).await?;
        wait_for_empty_disk(ctx, store).await?;
    }
    Ok(())
}

/// Waits until the scheduler's `data-balance` attribute equals `expected`.
async fn wait_for_balance_state(page: &Page, expected: &str) -> Result<()> {
    page.wait_for_data(&by("scheduler"), "balance", expected)
        .await
}

/// Adds stores, and checks that each one gets a region when the scheduler balances.
async fn check_add_store_and_balance(ctx: TestEnv<'_>) -> Result<()> {
    let page = ctx.1;
    for (input, off_input) in [
        (Input::Button, Input::Menu),
        (Input::Menu, Input::Key("b")),
        (Input::Key("a"), Input::Button),
    ] {
        let before = store_ids(page).await?;
        run_global_command(page, "add-store", input, "cluster-menu").await?;
        let new = wait_for_new_store(page, &before).await?;
        wait_for_store_meta(ctx, new).await?;
        // Without balancing, a new store stays empty.
        wait_virtual_ms(page, 1_500).await?;
        let rows = read_rows(ctx, new).await?;
        let is_region_state = |row: &StoredRow| row.table == "region_local_state";
        ensure!(
            !rows.iter().any(is_region_state),
            "{new} was given a region"
        );
        let balance = match input {
            Input::Key(_) => Input::Key("b"),
            other => other,
        };
        run_global_command(page, "balance", balance, "scheduler-menu").await?;
        wait_for_balance_state(page, "true").await?;
        wait_for_row(ctx, new, "a replica", |row| {
            row.table == "region_local_state" && field(row, "state") == Some("Normal")
        })
        .await?;
        run_global_command(page, "balance", off_input, "scheduler-menu").await?;
        wait_for_balance_state(page, "false").await?;
    }
    Ok(())
}

/// Drains a store, and waits until it has no replicas.
async fn drain_store(ctx: TestEnv<'_>, store: StoreId, other: StoreId, input: Input) -> Result<()> {
    run_store_command(ctx.1, store, "empty", input).await?;
    wait_for_membership(ctx, other, store, false).await?;
    ctx.1
        .wait_for_frame_within("the store has no replicas", 3 * TIMEOUT, |frame| {
            let mut stores = frame.stores.iter();
            let drained = stores.find(|candidate| candidate.id == store)?;
            (drained.regions == 0).then_some(())
        })
        .await
}

/// With replica repair enabled, drains a store, returns it to service, drains it again, and then
/// removes it.
async fn check_drain_and_remove_store(ctx: TestEnv<'_>) -> Result<()> {
    let page = ctx.1;
    run_global_command(page, "repair", Input::Menu, "scheduler-menu").await?;
    page.wait_for_frame("replica repair is enabled", |frame| {
        (frame.settings.repair).then_some(())
    })
    .await?;
    for input in [Input::Button, Input::Menu] {
        let (store, other, _) = two_followers_and_term(page).await?;
        drain_store(ctx, store, other, input).await?;
        run_store_command(page, store, "reuse", input).await?;
        // Remove another replica. The drained store has the fewest, so it gets the replacement.
        let leader = stable_leader(page).await?.id;
        let rest = running_members(page, &[leader, other]).await?;
        run_peer_command(page, rest[0], "remove-peer", Input::Menu).await?;
        wait_for_membership(ctx, other, store, true).await?;
        drain_store(ctx, store, other, input).await?;
        run_store_command(page, store, "remove-store", input).await?;
        confirm_dialog(page).await?;
        wait_for_empty_disk(ctx, store).await?;
        ensure!(
            !store_ids(page).await?.contains(&store),
            "{store} is still shown"
        );
    }
    Ok(())
}

async fn check_reset(ctx: TestEnv<'_>) -> Result<()> {
    let page = ctx.1;
    for input in [Input::Button, Input::Menu] {
        page.put("absent", "1").await?;
        let (follower, ..) = two_followers_and_term(page).await?;
        wait_for_key(ctx, follower, "absent").await?;
        if input == Input::Button {
            page.click(&by("settings-open")).await?;
        }
        run_global_command(page, "reset", input, "cluster-menu").await?;
        confirm_dialog(page).await?;
        page.wait_for_frame("the cluster is reset", |frame| {
            (frame.stores.len() == 5 && frame.operations.is_empty()).then_some(())
        })
        .await?;
        stable_leader(page).await?;
        let rows = read_rows(ctx, follower).await?;
        ensure!(!rows.iter().any(|row| field(row, "key") == Some("absent")));
        ensure!(page.get("absent").await?.is_none());
    }
    Ok(())
}

#[tokio::test]
async fn add_wipe_and_balance_work_by_button_menu_and_key() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = open_fast_page(&fixture, "").await?;
        let ctx = (&*fixture, &page);
        stable_leader(&page).await?;
        page.put("apple", "1").await?;
        // A split gives the new region ID to the right half, so the page keeps showing the leftmost
        // region.
        for key in ["f", "e", "d", "c", "b"] {
            crate::rows::split_region(&page, key).await?;
        }
        check_add_store_and_balance(ctx).await?;
        ensure!(page.get("apple").await?.as_deref() == Some("1"));
        // Wipe last, because the scheduler keeps assigning replicas to a wiped store for a while.
        check_wipe_store(ctx).await
    })
    .await
}

#[tokio::test]
async fn remove_stores_and_reset_via_button_and_menu() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = open_fast_page(&fixture, "").await?;
        let ctx = (&*fixture, &page);
        stable_leader(&page).await?;
        page.put("apple", "1").await?;
        check_drain_and_remove_store(ctx).await?;
        ensure!(page.get("apple").await?.as_deref() == Some("1"));
        check_reset(ctx).await
    })
    .await
}

/// Waits until this many virtual milliseconds have passed.
async fn wait_virtual_ms(page: &Page, ms: u64) -> Result<()> {
    let deadline = page.frame().await?.now.get() + ms * 1_000;
    let has_passed = |frame: &Frame| (frame.now.get() >= deadline).then_some(());
    page.wait_for_frame("virtual time reaches the deadline", has_passed)
        .await
}

#[tokio::test]
async fn isolated_scheduler_defers_requests_without_blocking_cluster() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = open_fast_page(&fixture, "").await?;
        let ctx = (&*fixture, &page);
        stable_leader(&page).await?;
        page.wait_for_data(&by("scheduler"), "life", "up").await?;
        for input in [Input::Button, Input::Menu] {
            page.put("apple", "1").await?;
            run_global_command(&page, "cut-scheduler", input, "scheduler-menu").await?;
            page.wait_for_data(&by("scheduler"), "cut", "true").await?;
            let (follower, ..) = two_followers_and_term(&page).await?;
            let store = store_without_peer(&page).await?;
            run_peer_command(&page, store, "add-peer", input).await?;
            // A leader sends ten region heartbeats in this time, so the scheduler would have
            // answered with a new peer.
            wait_virtual_ms(&page, 1_000).await?;
            put_and_wait(ctx, follower, "beside").await?;
            let members = page.frame().await?.region.peers;
            ensure!(
                members.iter().all(|peer| peer.store != store),
                "{members:?}"
            );
            run_global_command(&page, "cut-scheduler", input, "scheduler-menu").await?;
            page.wait_for_data(&by("scheduler"), "cut", "false").await?;
            wait_for_membership(ctx, follower, store, true).await?;
            wait_for_key(ctx, store, "apple").await?;
            run_peer_command(&page, store, "remove-peer", input).await?;
            wait_for_membership(ctx, follower, store, false).await?;
        }
        Ok(())
    })
    .await
}

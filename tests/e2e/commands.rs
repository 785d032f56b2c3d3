//! Tests every command of the page by its button, its menu entry and its key. The test reads the
//! rows on the disk of another store to check the effect.

use anyhow::{Result, ensure};
use protocol::Run;
use tests::harness::{Fixture, Page, Selector, StoredRow, TIMEOUT, by, run_parallel, until};
use types::frame::{Frame, ProcessStatus};
use types::id::StoreId;
use types::time::ClockRate;

use crate::rows::{
    KEY, MANY, On, at, choose, field, held, holds_key, holds_region, is_bare, later_term, members,
    number, peer_on, press, region_row, rows_of, says_peer, select, settled, show,
    store_without_peer, truncated_at,
};

/// Virtual time runs faster here, because most of it is spent waiting for elections and for the
/// scheduler.
const FAST: Run = Run::Speed(3_000);

/// Opens the page with several regions, in fast virtual time.
async fn open(bench: &Fixture, more: &str) -> Result<Page> {
    let page = bench.page(&format!("{MANY}{more}")).await?;
    page.run(FAST).await?;
    Ok(page)
}

/// How the user starts a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum By {
    Button,
    Menu,
    Key(&'static str),
}

/// The button of a command.
fn button(command: &str) -> Selector {
    match command {
        "crash" | "start" => by(&format!("inspector-{command}")),
        "lead" | "campaign" | "snapshot" | "add-peer" | "remove-peer" | "split" | "compact" => {
            by("inspector").inside(&format!("do-{command}"))
        }
        _ => by(&format!("do-{command}")),
    }
}

/// Runs a command on a store.
async fn to(page: &Page, store: StoreId, command: &str, how: By, tab: &str) -> Result<()> {
    match how {
        By::Button => {
            select(page, store).await?;
            page.click(&by(tab)).await?;
            page.click(&button(command)).await
        }
        By::Menu => choose(page, store, &format!("menu-{command}")).await,
        By::Key(key) => {
            select(page, store).await?;
            press(page, key).await
        }
    }
}

/// Runs a command on a store's process or machine.
async fn machine(page: &Page, store: StoreId, command: &str, how: By) -> Result<()> {
    to(page, store, command, how, "tab-store").await
}

/// Runs a command on a store's peer of the shown region.
async fn region(page: &Page, store: StoreId, command: &str, how: By) -> Result<()> {
    to(page, store, command, how, "tab-raft").await
}

/// Runs a command that targets no store, using a button or an entry in `menu`.
async fn general(page: &Page, command: &str, how: By, menu: &str) -> Result<()> {
    match how {
        By::Button => page.click(&by(&format!("do-{command}"))).await,
        By::Menu => {
            page.click(&by(menu)).await?;
            page.click(&by(&format!("menu-{command}"))).await
        }
        By::Key(key) => press(page, key).await,
    }
}

/// Runs a command on the leader that makes the others elect a new one. Waits until the disk of
/// another store has the later term. Returns the old leader.
async fn deposed(on: On<'_>, command: &str, how: By) -> Result<StoreId> {
    let leader = settled(on.1).await?;
    let others = members(on.1, &[leader.id]).await?;
    machine(on.1, leader.id, command, how).await?;
    for other in others {
        later_term(on, other, leader.term.get()).await?;
    }
    Ok(leader.id)
}

/// Writes a key through the leader, and waits until the disk of `store` has it.
async fn written(on: On<'_>, store: StoreId, key: &str) -> Result<()> {
    let leader = settled(on.1).await?;
    on.1.put_via(key, "1", leader.id).await?;
    holds_key(on, store, key).await
}

/// Takes down one of three replicas, then another, and brings the first back. The third now needs
/// the first to elect a leader and to commit, so the effect of each command is visible on the disk
/// of another store.
async fn in_turn(on: On<'_>, (end, begin): (&str, &str), ways: [By; 6]) -> Result<()> {
    let [first, second, third, back, again, last] = ways;
    let one = deposed(on, end, first).await?;
    let other = settled(on.1).await?;
    machine(on.1, other.id, end, second).await?;
    machine(on.1, one, begin, back).await?;
    on.1.wait_for_state(one, &ProcessStatus::Up).await?;
    for store in members(on.1, &[one, other.id]).await? {
        later_term(on, store, other.term.get()).await?;
        written(on, store, &format!("{end}-1")).await?;
    }
    machine(on.1, other.id, begin, again).await?;
    on.1.wait_for_state(other.id, &ProcessStatus::Up).await?;
    let leader = deposed(on, end, third).await?;
    written(on, other.id, &format!("{end}-2")).await?;
    machine(on.1, leader, begin, last).await?;
    on.1.wait_for_state(leader, &ProcessStatus::Up).await?;
    written(on, leader, &format!("{end}-3")).await
}

#[tokio::test]
async fn crash_start_pause_and_resume_via_all_inputs() -> Result<()> {
    run_parallel(|bench| async move {
        let page = open(&bench, "").await?;
        let on = (&*bench, &page);
        let ways = |key, back| {
            [
                By::Button,
                By::Menu,
                By::Key(key),
                By::Button,
                By::Menu,
                By::Key(back),
            ]
        };
        in_turn(on, ("crash", "start"), ways("k", "r")).await?;
        in_turn(on, ("pause", "pause"), ways("z", "z")).await?;
        let (one, ..) = followers(&page).await?;
        for (how, rate) in [(By::Button, ClockRate::HALF), (By::Menu, ClockRate::NORMAL)] {
            machine(&page, one, "slow-clock", how).await?;
            let runs_so = |frame: &Frame| {
                let mut stores = frame.stores.iter();
                stores.find(|store| store.id == one && store.clock_rate == rate)?;
                Some(())
            };
            page.frame_with("its clock has this speed", runs_so).await?;
        }
        Ok(())
    })
    .await
}

/// Waits until the stores have stopped moving: after a partition is removed, they return to their
/// places.
async fn stand_still(page: &Page) -> Result<()> {
    // Transitions start only after the last frame is painted. Colors in collapsed groups may keep
    // changing, so they are ignored.
    let body = "const painted = () => new Promise(requestAnimationFrame);
        await painted();
        await painted();
        return document.getAnimations().some((one) => one.transitionProperty === 'transform');";
    until("nothing moves any more", TIMEOUT, || async {
        let moves: bool = page.task(body, &[]).await?;
        Ok((!moves).then_some(()))
    })
    .await
}

/// Draws a partition line that isolates a store. It runs between the store and the straight line
/// through its two neighbors in the ring.
async fn draw_around(page: &Page, store: StoreId) -> Result<()> {
    stand_still(page).await?;
    let script = "const middle = (dial) => {
            const box = dial.getBoundingClientRect();
            return [box.x + box.width / 2, box.y + box.height / 2];
        };
        const all = [...document.querySelectorAll('[data-testid=store]')];
        const ring = all.map((element) => ({
            store: element.dataset.store,
            at: middle(element.querySelector('.dial')),
        }));
        const mean = (axis) => ring.reduce((sum, one) => sum + one.at[axis], 0) / ring.length;
        const [x, y] = [mean(0), mean(1)];
        const angle = ({ at }) => Math.atan2(at[1] - y, at[0] - x);
        ring.sort((one, other) => angle(one) - angle(other));
        const place = ring.findIndex((one) => one.store === arguments[0]);
        const near = (step) => ring[(place + step + ring.length) % ring.length].at;
        const [a, b] = [near(-1), near(1)];
        const between = (axis) => (ring[place].at[axis] + (a[axis] + b[axis]) / 2) / 2;
        const length = Math.hypot(b[0] - a[0], b[1] - a[1]);
        const half = (axis) => (b[axis] - a[axis]) / length * 70;
        const end = (way) => [between(0) + way * half(0), between(1) + way * half(1)];
        return [...end(-1), ...end(1)].map(Math.round);";
    let number = serde_json::json!(store.get().to_string());
    let [x, y, to_x, to_y]: [i64; 4] = page.script(script, &[number]).await?;
    page.session
        .pointer()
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
async fn walled(on: On<'_>, tool: By, build: &str) -> Result<()> {
    let page = on.1;
    let leader = settled(page).await?;
    let others = members(page, &[leader.id]).await?;
    match tool {
        By::Button => page.click(&by("do-partition")).await?,
        By::Menu => general(page, "partition", tool, "cluster-menu").await?,
        By::Key(key) => press(page, key).await?,
    }
    if build == "line" {
        draw_around(page, leader.id).await?;
    } else {
        press(page, &leader.id.get().to_string()).await?;
        page.data_is(&at(leader.id), "far", "true").await?;
        match build {
            "enter" => press(page, "\u{e007}").await?,
            button => page.click(&by(button)).await?,
        }
    }
    for other in others {
        later_term(on, other, leader.term.get()).await?;
    }
    Ok(())
}

async fn healed(page: &Page, how: By) -> Result<()> {
    match how {
        By::Button => page.click(&by("do-heal")).await?,
        how => general(page, "heal", how, "cluster-menu").await?,
    }
    let whole = |frame: &Frame| (frame.cut.is_empty() && frame.blocked.is_empty()).then_some(());
    page.frame_with("every way is open", whole).await
}

#[tokio::test]
async fn partition_and_heal_via_all_inputs() -> Result<()> {
    run_parallel(|bench| async move {
        let page = open(&bench, "").await?;
        let on = (&*bench, &page);
        // The next partition separates another leader, which shows that the network was healed.
        for (how, heal) in [
            (By::Button, By::Button),
            (By::Menu, By::Menu),
            (By::Key("x"), By::Key("h")),
        ] {
            deposed(on, "isolate", how).await?;
            healed(&page, heal).await?;
        }
        for (tool, build) in [
            (By::Button, "partition-apply"),
            (By::Menu, "partition-one-way"),
            (By::Key("p"), "enter"),
            (By::Button, "line"),
        ] {
            walled(on, tool, build).await?;
            let one_way = page.frame().await?.cut.is_empty();
            ensure!(
                one_way == (build == "partition-one-way"),
                "{build} cuts otherwise"
            );
            healed(&page, By::Key("h")).await?;
        }
        for how in [By::Button, By::Menu] {
            // No store receives the leader's messages.
            deposed(on, "mute", how).await?;
            healed(&page, By::Button).await?;
            // A store that receives no messages starts an election, and its term reaches the
            // others.
            let leader = settled(&page).await?;
            let others = members(&page, &[leader.id]).await?;
            machine(&page, others[0], "deafen", how).await?;
            later_term(on, leader.id, leader.term.get()).await?;
            healed(&page, By::Menu).await?;
        }
        let (one, ..) = followers(&page).await?;
        written(on, one, "whole").await
    })
    .await
}

/// Two followers, and the leader's term.
async fn followers(page: &Page) -> Result<(StoreId, StoreId, u64)> {
    let leader = settled(page).await?;
    let others = members(page, &[leader.id]).await?;
    ensure!(others.len() >= 2, "{others:?} follow");
    Ok((others[0], others[1], leader.term.get()))
}

/// The highest commit index of all stores.
async fn commit(page: &Page) -> Result<u64> {
    let stores = page.frame().await?.stores;
    let commits = stores.iter().map(|store| store.commit.get());
    Ok(commits.max().unwrap_or_default())
}

async fn campaigns_and_transfers(on: On<'_>) -> Result<()> {
    let page = on.1;
    for how in [By::Button, By::Menu, By::Key("e")] {
        let (one, other, term) = followers(page).await?;
        region(page, one, "campaign", how).await?;
        later_term(on, other, term).await?;
    }
    for how in [By::Button, By::Menu, By::Key("t")] {
        let (one, other, term) = followers(page).await?;
        let peer = peer_on(page, one).await?;
        region(page, one, "lead", how).await?;
        let vote = later_term(on, other, term).await?;
        ensure!(vote == peer, "{other} voted for {vote}, not for {peer}");
    }
    Ok(())
}

async fn compactions(on: On<'_>) -> Result<()> {
    let page = on.1;
    for how in [By::Button, By::Menu, By::Key("c")] {
        page.put("apple", "2").await?;
        let before = commit(page).await?;
        let (one, other, _) = followers(page).await?;
        match how {
            By::Menu => general(page, "compact", how, "region-menu").await?,
            how => region(page, one, "compact", how).await?,
        }
        truncated_at(on, other, before).await?;
    }
    Ok(())
}

/// Waits until the disk of `store` shows a certain stage of a snapshot. Returns false if it was
/// missed: on a busy machine, the snapshot may already have replaced the log up to `index`.
async fn is_seen(
    on: On<'_>,
    store: StoreId,
    index: u64,
    what: &str,
    is_it: fn(&StoredRow) -> bool,
) -> Result<bool> {
    until(format!("{store} {what}"), TIMEOUT, || async move {
        let rows = rows_of(on, store).await?;
        if rows.iter().any(is_it) {
            return Ok(Some(true));
        }
        let has = |row: &StoredRow| row.table == "raft_apply_state";
        let is_over = |row: &StoredRow| has(row) && number(row, "truncated_state.index") > index;
        Ok(rows.iter().any(is_over).then_some(false))
    })
    .await
}

/// Manually sends a snapshot to an up-to-date follower, and checks that it replaces the log.
/// Virtual time is slowed down, so that the follower's disk shows the snapshot arriving and being
/// applied. Returns whether both stages were observed.
async fn snapshot_comes(on: On<'_>, how: By) -> Result<bool> {
    let page = on.1;
    let (one, other, _) = followers(page).await?;
    page.put("apple", "3").await?;
    let before = commit(page).await?;
    page.run(Run::Speed(100)).await?;
    region(page, one, "snapshot", how).await?;
    let receives = |row: &StoredRow| row.table == "snapshots";
    let mut all = is_seen(on, one, before, "receives a snapshot", receives).await?;
    if all {
        page.run(Run::Speed(20)).await?;
        let applies = |row: &StoredRow| field(row, "state") == Some("Applying");
        all = is_seen(on, one, before, "applies a snapshot", applies).await?;
    }
    page.run(FAST).await?;
    region_row(on, one, "raft_apply_state", "no log before it", |row| {
        number(row, "truncated_state.index") > before
    })
    .await?;
    region_row(on, one, "region_local_state", "the region", |row| {
        field(row, "state") == Some("Normal")
    })
    .await?;
    holds_key(on, one, "apple").await?;
    // No other store lost a part of its log.
    let row = region_row(on, other, "raft_apply_state", "its apply state", |_| true).await?;
    ensure!(number(&row, "truncated_state.index") < before);
    Ok(all)
}

async fn snapshots(on: On<'_>) -> Result<()> {
    for how in [By::Button, By::Menu] {
        let mut tries = 0;
        while !snapshot_comes(on, how).await? {
            tries += 1;
            ensure!(tries < 5, "nobody looked in time, again and again");
        }
    }
    Ok(())
}

async fn memberships(on: On<'_>) -> Result<()> {
    let page = on.1;
    for how in [By::Button, By::Menu] {
        let (one, ..) = followers(page).await?;
        let store = store_without_peer(page).await?;
        region(page, store, "add-peer", how).await?;
        says_peer(on, one, store, true).await?;
        holds_key(on, store, "apple").await?;
        page.data_is(&at(store), "role", "follower").await?;
        region(page, store, "remove-peer", how).await?;
        says_peer(on, one, store, false).await?;
        region_row(on, store, "region_local_state", "a tombstone", |row| {
            field(row, "state") == Some("Tombstone")
        })
        .await?;
        page.data_is(&at(store), "role", "none").await?;
    }
    Ok(())
}

/// Replaces a follower in one step, and checks that the stage shows the joint configuration.
async fn voters(on: On<'_>) -> Result<()> {
    let page = on.1;
    let (gone, ..) = followers(page).await?;
    let new = store_without_peer(page).await?;
    press(page, "j").await?;
    for store in [gone, new] {
        press(page, &store.get().to_string()).await?;
    }
    page.click(&by("voters-apply")).await?;
    page.find(&by("joint")).await?;
    let [old, then] = [gone, new].map(|store| {
        let of = |set: &&str| {
            by("joint-pip")
                .with("set", set)
                .with("store", &store.get().to_string())
        };
        ["joint-old", "joint-new"].map(|set| of(&set))
    });
    page.find(&old[0]).await?;
    page.find(&then[1]).await?;
    page.run(Run::Play).await?;
    holds_key(on, new, "apple").await?;
    page.data_is(&at(gone), "role", "none").await?;
    page.click(&by("dock-events")).await?;
    let events = page.text(&by("feed")).await?;
    ensure!(events.contains("old voters and"), "{events}");
    page.click(&by("dock-timeline")).await
}

async fn splits(on: On<'_>) -> Result<()> {
    let page = on.1;
    for (how, key, end) in [
        (By::Button, KEY, ""),
        (By::Menu, "g", KEY),
        (By::Key("s"), "d", "g"),
    ] {
        let first = page.frame().await?.region.id;
        let count = page.frame().await?.regions.len();
        let (one, other, _) = followers(page).await?;
        match how {
            By::Menu => general(page, "split", how, "region-menu").await?,
            how => region(page, one, "split", how).await?,
        }
        page.fill(&by("split-key"), key).await?;
        page.click(&by("split-apply")).await?;
        let new = page.frame_with("there is one more region", |frame| {
            let starts = |one: &&types::frame::RegionFrame| one.region.start == key.as_bytes();
            let new = frame.regions.iter().find(starts)?;
            (frame.regions.len() == count + 1).then_some(new.region.id)
        });
        holds_region(on, other, new.await?, (key, end)).await?;
        holds_region(on, other, first, ("", key)).await?;
        show(page, first).await?;
    }
    Ok(())
}

#[tokio::test]
async fn region_commands_via_all_inputs() -> Result<()> {
    run_parallel(|bench| async move {
        // Small chunks, so that a snapshot takes a while.
        let page = open(&bench, "&snapshot_chunk_bytes=16").await?;
        let on = (&*bench, &page);
        page.put("apple", "1").await?;
        campaigns_and_transfers(on).await?;
        snapshots(on).await?;
        compactions(on).await?;
        memberships(on).await?;
        voters(on).await?;
        splits(on).await?;
        ensure!(page.get("apple").await?.as_deref() == Some("2"));
        Ok(())
    })
    .await
}

/// Waits until the database of `store` contains its store ID.
async fn has_disk(on: On<'_>, store: StoreId) -> Result<()> {
    held(on, store, "its own name", |row| {
        row.table == "meta" && number(row, "store_id") == store.get()
    })
    .await
    .map(drop)
}

/// Waits for a store that is not in `before`.
async fn newcomer(page: &Page, before: &[StoreId]) -> Result<StoreId> {
    page.frame_with("there is another store", |frame| {
        let mut stores = frame.stores.iter();
        let new =
            stores.find(|store| !before.contains(&store.id) && store.life == ProcessStatus::Up)?;
        Some(new.id)
    })
    .await
}

async fn all(page: &Page) -> Result<Vec<StoreId>> {
    let stores = page.frame().await?.stores;
    Ok(stores.iter().map(|store| store.id).collect())
}

async fn confirm(page: &Page) -> Result<()> {
    page.click(&by("confirm-yes")).await
}

async fn stores_are_wiped(on: On<'_>) -> Result<()> {
    let page = on.1;
    for how in [By::Button, By::Menu] {
        let store = store_without_peer(page).await?;
        let before = all(page).await?;
        machine(page, store, "crash", By::Menu).await?;
        page.wait_for_state(store, &ProcessStatus::Crashed).await?;
        machine(page, store, "wipe", how).await?;
        confirm(page).await?;
        let replacement = newcomer(page, &before).await?;
        has_disk(on, replacement).await?;
        is_bare(on, store).await?;
    }
    Ok(())
}

/// Waits until the page shows this state of balancing.
async fn balances(page: &Page, wanted: &str) -> Result<()> {
    page.data_is(&by("scheduler"), "balance", wanted).await
}

/// Adds stores, and checks that each one gets a region when the scheduler balances.
async fn stores_come_and_are_used(on: On<'_>) -> Result<()> {
    let page = on.1;
    for (how, off) in [
        (By::Button, By::Menu),
        (By::Menu, By::Key("b")),
        (By::Key("a"), By::Button),
    ] {
        let before = all(page).await?;
        general(page, "add-store", how, "cluster-menu").await?;
        let new = newcomer(page, &before).await?;
        has_disk(on, new).await?;
        // Without balancing, a new store stays empty.
        pass(page, 1_500).await?;
        let rows = rows_of(on, new).await?;
        let holds = |row: &StoredRow| row.table == "region_local_state";
        ensure!(!rows.iter().any(holds), "{new} was given a region");
        let balance = match how {
            By::Key(_) => By::Key("b"),
            other => other,
        };
        general(page, "balance", balance, "scheduler-menu").await?;
        balances(page, "true").await?;
        held(on, new, "a region of its own", |row| {
            row.table == "region_local_state" && field(row, "state") == Some("Normal")
        })
        .await?;
        general(page, "balance", off, "scheduler-menu").await?;
        balances(page, "false").await?;
    }
    Ok(())
}

/// Drains a store, and waits until it has no replicas.
async fn emptied(on: On<'_>, store: StoreId, other: StoreId, how: By) -> Result<()> {
    machine(on.1, store, "empty", how).await?;
    says_peer(on, other, store, false).await?;
    on.1.frame_within("the store holds nothing", 3 * TIMEOUT, |frame| {
        let mut stores = frame.stores.iter();
        let emptied = stores.find(|candidate| candidate.id == store)?;
        (emptied.regions == 0).then_some(())
    })
    .await
}

/// Drains a store with repair on, uses it again, drains it again, and then removes it.
async fn stores_go(on: On<'_>) -> Result<()> {
    let page = on.1;
    general(page, "repair", By::Menu, "scheduler-menu").await?;
    page.frame_with("lost replicas are replaced", |frame| {
        (frame.settings.repair).then_some(())
    })
    .await?;
    for how in [By::Button, By::Menu] {
        let (store, other, _) = followers(page).await?;
        emptied(on, store, other, how).await?;
        machine(page, store, "reuse", how).await?;
        // This store has the fewest replicas, so it gets the missing one.
        let leader = settled(page).await?.id;
        let rest = members(page, &[leader, other]).await?;
        region(page, rest[0], "remove-peer", By::Menu).await?;
        says_peer(on, other, store, true).await?;
        emptied(on, store, other, how).await?;
        machine(page, store, "remove-store", how).await?;
        confirm(page).await?;
        is_bare(on, store).await?;
        ensure!(!all(page).await?.contains(&store), "{store} is still shown");
    }
    Ok(())
}

async fn resets(on: On<'_>) -> Result<()> {
    let page = on.1;
    for how in [By::Button, By::Menu] {
        page.put("absent", "1").await?;
        let (one, ..) = followers(page).await?;
        holds_key(on, one, "absent").await?;
        if how == By::Button {
            page.click(&by("settings-open")).await?;
        }
        general(page, "reset", how, "cluster-menu").await?;
        confirm(page).await?;
        page.frame_with("the cluster is as it began", |frame| {
            (frame.stores.len() == 5 && frame.operations.is_empty()).then_some(())
        })
        .await?;
        settled(page).await?;
        let rows = rows_of(on, one).await?;
        ensure!(!rows.iter().any(|row| field(row, "key") == Some("absent")));
        ensure!(page.get("absent").await?.is_none());
    }
    Ok(())
}

#[tokio::test]
async fn add_wipe_and_balance_stores_via_all_inputs() -> Result<()> {
    run_parallel(|bench| async move {
        let page = open(&bench, "").await?;
        let on = (&*bench, &page);
        settled(&page).await?;
        page.put("apple", "1").await?;
        // The part after the key gets the new id, and the page still shows the first part.
        for key in ["f", "e", "d", "c", "b"] {
            crate::rows::split(&page, key).await?;
        }
        stores_come_and_are_used(on).await?;
        ensure!(page.get("apple").await?.as_deref() == Some("1"));
        // This comes last: for a while, the scheduler still assigns replicas to stores that are
        // gone.
        stores_are_wiped(on).await
    })
    .await
}

#[tokio::test]
async fn remove_stores_and_reset_via_button_and_menu() -> Result<()> {
    run_parallel(|bench| async move {
        let page = open(&bench, "").await?;
        let on = (&*bench, &page);
        settled(&page).await?;
        page.put("apple", "1").await?;
        stores_go(on).await?;
        ensure!(page.get("apple").await?.as_deref() == Some("1"));
        resets(on).await
    })
    .await
}

/// Waits until this many virtual milliseconds have passed.
async fn pass(page: &Page, ms: u64) -> Result<()> {
    let until = page.frame().await?.now.get() + ms * 1_000;
    let has_passed = |frame: &Frame| (frame.now.get() >= until).then_some(());
    page.frame_with("time passes", has_passed).await
}

#[tokio::test]
async fn isolated_scheduler_defers_requests_without_blocking_cluster() -> Result<()> {
    run_parallel(|bench| async move {
        let page = open(&bench, "").await?;
        let on = (&*bench, &page);
        settled(&page).await?;
        page.data_is(&by("scheduler"), "life", "up").await?;
        for how in [By::Button, By::Menu] {
            page.put("apple", "1").await?;
            general(&page, "cut-scheduler", how, "scheduler-menu").await?;
            page.data_is(&by("scheduler"), "cut", "true").await?;
            let (one, ..) = followers(&page).await?;
            let store = store_without_peer(&page).await?;
            region(&page, store, "add-peer", how).await?;
            // A leader sends ten region heartbeats in this time, so the scheduler would have
            // answered with a new peer.
            pass(&page, 1_000).await?;
            written(on, one, "beside").await?;
            let members = page.frame().await?.region.peers;
            ensure!(
                members.iter().all(|peer| peer.store != store),
                "{members:?}"
            );
            general(&page, "cut-scheduler", how, "scheduler-menu").await?;
            page.data_is(&by("scheduler"), "cut", "false").await?;
            says_peer(on, one, store, true).await?;
            holds_key(on, store, "apple").await?;
            region(&page, store, "remove-peer", how).await?;
            says_peer(on, one, store, false).await?;
        }
        Ok(())
    })
    .await
}

//! Tests the commands for voters, crashes, network links, clocks, workloads and copies by running
//! them from the search dialog. Covers a cluster on real disks, an embed, and touch input.

use anyhow::{Result, ensure};
use app_logic::{
    cluster::links::Links,
    commands::{
        CHANGE_VOTERS, CLOCK, CONTINUE_FROM_PAST, Command, LINK_COMMANDS, START_WORKLOAD,
        STEP_BACK, STOP_WORKLOAD,
    },
};
use cluster::{
    ExternalInput, Recording,
    replay::{Goal, Playback},
};
use frames::{Frame, permission::PERMISSIONS};
use mutants::RULE_REGISTRIES;
use serde_json::{Value, json};
use tests::harness::{Page, Selector, TIMEOUT, by, resize_window, run_parallel, until};
use types::id::StoreId;

use crate::rows::{find_follower, find_leader, press, store_selector, wait_for_leader};

/// The crash, clock, link and workload commands, ordered so that each is enabled when its turn
/// comes and none crashes `store`.
fn commands_in_runnable_order(store: StoreId) -> Vec<Command> {
    let on_store = CLOCK.commands.iter().map(|command| command.on(store));
    let on_links = LINK_COMMANDS.iter().map(|command| command.on(Links::Of(store)));
    let workload = [START_WORKLOAD.command(), STOP_WORKLOAD.command()];
    on_store.chain(on_links).chain(workload).collect()
}

async fn count_recorded_actions(page: &Page) -> Result<usize> {
    let recording = Recording::decode(&page.recording().await?)?;
    let inputs = recording.segments.iter().flat_map(|segment| &segment.inputs);
    Ok(inputs.filter(|recorded| matches!(recorded.input, ExternalInput::Act(_))).count())
}

/// Runs a command through the search dialog.
pub(crate) async fn run_command(page: &Page, command: Command) -> Result<()> {
    press(page, "/").await?;
    page.click(&search_command(page, command).await?).await
}

/// Enters a command in the open search dialog, and returns the selector of its search result. The
/// selector matches only once the command is enabled, which may take another frame.
async fn search_command(page: &Page, command: Command) -> Result<Selector> {
    let id = command.id();
    let query = match command.store() {
        None => id.to_owned(),
        Some(store) => format!("{id} {store}"),
    };
    crate::rows::search_for(page, &query).await?;
    Ok(by("search-hit").with("hit", id).with("runnable", "true"))
}

/// Taps the center of an element once nothing covers it.
async fn tap(page: &Page, selector: &Selector) -> Result<()> {
    const FIND_CENTER: &str = "const element = document.querySelector(arguments[0]);
        if (!element) return null;
        element.scrollIntoView({ block: 'nearest' });
        const box = element.getBoundingClientRect();
        const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
        return element.contains(document.elementFromPoint(x, y)) ? { x, y } : null;";
    let args = [json!(selector.to_string())];
    let find_center = || page.eval::<Option<Value>>(FIND_CENTER, &args);
    let point = until(format!("{selector} can be tapped"), TIMEOUT, find_center).await?;
    let touch = async |kind, points| {
        let touch = json!({ "type": kind, "touchPoints": points });
        let browser = page.session.driver.cdp();
        browser.send_raw("Input.dispatchTouchEvent", touch).await
    };
    touch("touchStart", json!([point])).await?;
    touch("touchEnd", json!([])).await?;
    Ok(())
}

/// Waits until the recording has more than `before` actions, and returns their number.
async fn wait_until_command_recorded(
    page: &Page,
    command: Command,
    before: usize,
) -> Result<usize> {
    until(format!("{} is recorded", command.id()), TIMEOUT, || async {
        let count = count_recorded_actions(page).await?;
        Ok((count > before).then_some(count))
    })
    .await
}

/// Pauses the cluster while it has a leader, and returns a follower. On real disks, an election can
/// start at any time until the cluster is paused.
async fn pause_and_find_follower(page: &Page) -> Result<StoreId> {
    until("the cluster is paused with a leader", TIMEOUT, || async {
        wait_for_leader(page).await?;
        if find_leader(&page.pause().await?).is_none() {
            page.play().await?;
            return Ok(None);
        }
        find_follower(page).await.map(Some)
    })
    .await
}

/// Removes a follower with joint consensus, by deselecting it in the voter selection tool.
async fn remove_follower(page: &Page) -> Result<()> {
    let store = pause_and_find_follower(page).await?;
    run_command(page, CHANGE_VOTERS.command()).await?;
    page.click(&store_selector(store)).await?;
    page.click(&by("voters-apply")).await?;
    page.find(&by("joint")).await?;
    page.play().await?;
    let has_left = |frame: &Frame| {
        let mut stores = frame.stores.iter();
        let is_gone = stores.any(|other| other.id == store && other.peer.is_none());
        is_gone.then_some(())
    };
    page.wait_for_frame("the store has left", has_left).await
}

/// Steps back one event, continues in a copy from there, and checks that it keeps the data.
async fn copy_from_past(page: &Page) -> Result<()> {
    page.pause().await?;
    run_command(page, STEP_BACK.command()).await?;
    page.wait_for_data(&by("past"), "seeking", "false").await?;
    run_command(page, CONTINUE_FROM_PAST.command()).await?;
    page.wait_until_hidden(&by("past")).await?;
    page.wait_until_open().await?;
    page.play().await?;
    ensure!(page.get("key").await?.is_some());
    Ok(())
}

/// Runs every command, and checks that the recording can be replayed and copied.
async fn check_all_commands(page: &Page) -> Result<()> {
    page.put("key", "1").await?;
    remove_follower(page).await?;
    let store = find_follower(page).await?;
    page.pause().await?;
    let mut count = count_recorded_actions(page).await?;
    for command in commands_in_runnable_order(store) {
        run_command(page, command).await?;
        count = wait_until_command_recorded(page, command, count).await?;
    }
    page.play().await?;
    page.put("key", "2").await?;
    let recording = Recording::decode(&page.recording().await?)?;
    let mut playback = Playback::new(recording, RULE_REGISTRIES);
    playback.seek(Goal::Time(playback.span().1))?;
    ensure!(playback.matches_recording(), "the replay diverged");
    copy_from_past(page).await
}

#[tokio::test]
async fn commands_work_in_live_cluster() -> Result<()> {
    run_parallel(|fixture| async move { check_all_commands(&fixture.live_page("").await?).await })
        .await
}

#[tokio::test]
async fn commands_work_by_touch_on_phone() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = &fixture.page("").await?;
        let store = find_follower(page).await?;
        page.pause().await?;
        resize_window(page, (390, 844)).await?;
        page.find(&by("navigation-menu")).await?;
        let run_command = async |command| {
            tap(page, &by("search-open")).await?;
            tap(page, &search_command(page, command).await?).await
        };
        let mut count = count_recorded_actions(page).await?;
        run_command(CHANGE_VOTERS.command()).await?;
        tap(page, &store_selector(store)).await?;
        tap(page, &by("voters-apply")).await?;
        count = wait_until_command_recorded(page, CHANGE_VOTERS.command(), count).await?;
        page.pause().await?;
        for command in commands_in_runnable_order(store) {
            run_command(command).await?;
            count = wait_until_command_recorded(page, command, count).await?;
        }
        run_command(STEP_BACK.command()).await?;
        page.wait_for_data(&by("past"), "seeking", "false").await?;
        run_command(CONTINUE_FROM_PAST.command()).await?;
        until("a copy is open", TIMEOUT, || async {
            let url = page.session.driver.current_url().await?;
            Ok(url.as_str().contains("cluster=copy-").then_some(()))
        })
        .await?;
        resize_window(page, (1440, 900)).await
    })
    .await
}

mod nightly {
    use super::*;

    #[tokio::test]
    #[ignore = "slow: repeats another test with more cases"]
    async fn commands_work_in_embed_with_allow_list() -> Result<()> {
        run_parallel(|fixture| async move {
            let all = [commands_in_runnable_order(StoreId::new(1)), vec![CHANGE_VOTERS.command()]]
                .concat();
            let is_needed = |perm| all.iter().any(|command| command.allowed_by() == Some(perm));
            let needed = PERMISSIONS.into_iter().filter(|(_, perm)| is_needed(*perm));
            let names: Vec<&str> = needed.map(|(name, _)| name).collect();
            let query = format!("&embed=1&allow={}", names.join("+"));
            check_all_commands(&fixture.page(&query).await?).await
        })
        .await
    }
}

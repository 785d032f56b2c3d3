//! Tests with motion, where the picture trails the newest frame. Only a test that runs alone gets a
//! browser that does not reduce motion. They assert the order of events, and never their duration.

use anyhow::{Result, ensure};
use serde::Deserialize;
use serde_json::json;
use tests::harness::{Options, Page, TIMEOUT, by, run_exclusive, until};

use crate::element::open_course_page;

/// Script that records each [`Picture`] in `window.pictures`, and presses *Next* `a[0]` times.
const PRESS_NEXT: &str = "
    const find = (id, filter = '') => document.querySelector(`[data-testid=${id}]${filter}`);
    const pictures = window.pictures = [];
    const record = () => pictures.push({
        caption: find('stage-caption').textContent,
        roles: [1, 5].map((store) => find('store', `[data-store='${store}']`).dataset.role ?? ''),
        is_running: find('transport-play').dataset.running === 'true',
    });
    record();
    const changes = { subtree: true, childList: true, attributes: true, characterData: true };
    new MutationObserver(record).observe(document.body, changes);
    for (let press = 0; press < a[0]; press += 1) find('player-next').click();";

/// Script that adds an embed with the attributes `a[0]`, and waits for its event `a[1]`. Returns
/// the leader in the latest `state` event.
const LEADER_AT_EVENT: &str = "
    await customElements.whenDefined('raft-playground');
    const cluster = document.createElement('raft-playground');
    for (const [name, value] of Object.entries(a[0])) cluster.setAttribute(name, value);
    let leader = null;
    cluster.addEventListener('state', (event) => { leader = event.detail.leader; });
    document.body.replaceChildren(cluster);
    return await new Promise((resolve) => cluster.addEventListener(a[1], () => resolve(leader)));";

/// What Figure 8 shows after a change of the document.
#[derive(Debug, Deserialize)]
struct Picture {
    caption: String,
    /// The roles of S1 and S5.
    roles: [String; 2],
    is_running: bool,
}

/// Presses *Next*, and returns the pictures up to the one that is paused at `stage`.
async fn press_next(page: &Page, presses: u32, stage: &str) -> Result<Vec<Picture>> {
    page.eval_async::<()>(PRESS_NEXT, &[json!(presses)]).await?;
    until(format!("the figure waits at {stage}"), TIMEOUT, || async {
        let pictures: Vec<Picture> = page.eval("return window.pictures", &[]).await?;
        let is_there = |last: &Picture| last.caption.starts_with(stage) && !last.is_running;
        Ok(pictures.last().is_some_and(is_there).then_some(pictures))
    })
    .await
}

#[tokio::test]
async fn next_plays_one_stage_and_second_press_jumps() -> Result<()> {
    run_exclusive(|fixture| async move {
        let session = fixture.browser(&Options::default()).await?;
        let page = Page::new(session, &fixture.server.url("/?embed=1&scenario=figure-8"));
        page.session.driver.goto(page.url.as_str()).await?;
        page.wait_for_data(&by("store").with("store", "1"), "role", "leader").await?;
        page.find(&by("stage-caption")).await?;

        let played = press_next(&page, 1, "(b)").await?;
        let is_on_the_way = |picture: &Picture| picture.caption.starts_with("On the way to stage");
        ensure!(played.iter().any(is_on_the_way), "the figure has jumped: {played:?}");
        for picture in played.iter().filter(|picture| picture.caption.starts_with("(b)")) {
            ensure!(picture.roles[1] == "leader", "the caption is early: {picture:?}");
        }

        // Between these two stages, S1 runs for election.
        let jumped = press_next(&page, 2, "(c)").await?;
        ensure!(jumped.iter().all(|picture| picture.roles[0] != "candidate"), "{jumped:?}");
        page.wait_for_data(&by("store").with("store", "5"), "status", "crashed").await
    })
    .await
}

#[tokio::test]
async fn host_page_gets_the_state_of_a_preparation_and_of_a_goal_in_time() -> Result<()> {
    run_exclusive(|fixture| async move {
        let (_outer, page) = open_course_page(&fixture, "<body>", &Options::default()).await?;

        // Its script elects S2, and then S1.
        let prepared = json!({ "scenario": "challenge-figure-8" });
        let leader: Option<u64> =
            page.eval_async(LEADER_AT_EVENT, &[prepared, json!("state")]).await?;
        ensure!(leader == Some(1), "the first state is from the preparation: {leader:?}");

        let goal = json!({ "stores": 3, "goal": "leaders = 1", "speed": 0.5 });
        let leader: Option<u64> = page.eval_async(LEADER_AT_EVENT, &[goal, json!("goal")]).await?;
        ensure!(leader.is_some(), "the goal was reported before its state");
        Ok(())
    })
    .await
}

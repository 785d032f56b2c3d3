//! Tests that forms use the latest input, however fast it is typed, and show the actual state.
//! These tests never wait between keystrokes.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use tests::harness::{Page, Selector, TIMEOUT, by, run_parallel, until};
use types::frame::ProcessStatus;
use types::id::StoreId;
use types::settings::Settings;

use crate::rows::{
    MULTI_REGION, click_store_menu, press, running_members, select_store, store_selector,
    wait_for_empty_disk, wait_for_leader,
};

const ENTER: &str = "\u{e007}";

/// Selects an option in a dropdown, like a user.
pub(crate) async fn select_option(page: &Page, list: &Selector, value: &str) -> Result<()> {
    page.expand(list).await?;
    let script = "const list = document.querySelector(arguments[0]);
        list.value = arguments[1];
        list.dispatchEvent(new Event('change', { bubbles: true }));
        return true;";
    let args = [list.to_string().into(), value.into()];
    let _: bool = page.eval(script, &args).await?;
    Ok(())
}

/// Waits until a dropdown or an input has the value `expected`.
async fn wait_for_value(page: &Page, field: &Selector, expected: &str) -> Result<()> {
    let script = "return document.querySelector(arguments[0])?.value ?? null";
    let what = format!("{field} shows {expected:?}");
    until(what, TIMEOUT, || async {
        let args = [field.to_string().into()];
        let value: Option<String> = page.eval(script, &args).await?;
        Ok((value.as_deref() == Some(expected)).then_some(()))
    })
    .await
}

#[tokio::test]
async fn split_uses_quickly_typed_key() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page(MULTI_REGION).await?;
        wait_for_leader(&page).await?;
        for key in ["apple", "pear"] {
            page.put(key, "1").await?;
        }
        press(&page, &format!("sk{ENTER}")).await?;
        page.wait_for_frame("a region starts at the typed key", |frame| {
            let mut regions = frame.regions.iter();
            regions.any(|entry| entry.region.start == "k").then_some(())
        })
        .await
    })
    .await
}

#[tokio::test]
async fn two_stores_can_be_isolated_at_once() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&stores=5").await?;
        page.leader().await?;
        press(&page, "4x5xkr").await?;
        page.wait_for_frame("S4 and S5 are isolated and S5 has restarted", |frame| {
            let is_isolated = |id| frame.cut.contains(&vec![StoreId::new(id)]);
            let mut stores = frame.stores.iter();
            let last = stores.find(|store| store.id == StoreId::new(5))?;
            let is_restarted = last.life == ProcessStatus::Up && last.incarnation.get() == 2;
            (is_isolated(4) && is_isolated(5) && is_restarted).then_some(())
        })
        .await
    })
    .await
}

#[tokio::test]
async fn bug_dropdown_follows_selected_store() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&stores=3").await?;
        page.leader().await?;
        page.click(&by("tab-store")).await?;
        let list = by("inspector-rules");
        let [first, second] = [1, 2].map(StoreId::new);
        select_store(&page, first).await?;
        select_option(&page, &list, "votes_for_everybody").await?;
        wait_for_value(&page, &list, "votes_for_everybody").await?;
        select_store(&page, second).await?;
        wait_for_value(&page, &list, "").await?;
        select_store(&page, first).await?;
        wait_for_value(&page, &list, "votes_for_everybody").await?;
        select_option(&page, &list, "").await?;
        page.wait_for_frame("no store has an injected bug", |frame| {
            let mut stores = frame.stores.iter();
            stores
                .all(|store| store.rules_in_force.is_none())
                .then_some(())
        })
        .await
    })
    .await
}

#[tokio::test]
async fn new_cluster_form_reflects_preset() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&stores=5&preset=mit6824").await?;
        page.leader().await?;
        page.click(&by("cluster-menu")).await?;
        page.click(&by("menu-new-cluster")).await?;
        let (preset, replicas) = (by("presets"), by("field-replicas"));
        page.wait_for_data(&preset, "value", "mit6824").await?;
        wait_for_value(&page, &replicas, "5").await?;
        page.click(&by("preset-tinykv")).await?;
        page.click(&by("stores-7")).await?;
        wait_for_value(&page, &replicas, "7").await?;
        page.click(&by("preset-mit6824")).await?;
        page.click(&by("stores-3")).await?;
        wait_for_value(&page, &replicas, "3").await
    })
    .await
}

#[tokio::test]
async fn warns_about_settings_that_prevent_election() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&stores=3&loss_permille=1000").await?;
        page.find(&by("banner-no-leader")).await?;
        page.click(&by("banner-change")).await?;
        page.find(&by("dialog-warning")).await?;
        page.fill(&by("field-loss_permille"), "0").await?;
        until("the warning is gone", TIMEOUT, || async {
            let is_shown = page.is_visible(&by("dialog-warning")).await?;
            Ok((!is_shown).then_some(()))
        })
        .await
    })
    .await
}

/// The position of each store on the stage.
async fn store_positions(page: &Page) -> Result<BTreeMap<String, String>> {
    let script = "return Object.fromEntries(Array.from(
        document.querySelectorAll('[data-testid=store]'),
        (store) => [store.dataset.store, store.style.transform]))";
    page.eval(script, &[]).await
}

#[tokio::test]
async fn wiped_store_keeps_position_and_shows_lost_vote() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page(MULTI_REGION).await?;
        let leader = wait_for_leader(&page).await?;
        let wiped = running_members(&page, &[leader]).await?;
        let wiped = *wiped.first().context("no follower")?;
        let before = store_positions(&page).await?;
        click_store_menu(&page, wiped, "menu-crash").await?;
        page.wait_for_state(wiped, &ProcessStatus::Crashed).await?;
        click_store_menu(&page, wiped, "menu-wipe").await?;
        page.click(&by("confirm-yes")).await?;
        let number = wiped.get().to_string();
        page.find(&by("gone-voter").with("store", &number)).await?;
        let replacement = StoreId::new(Settings::default().stores + 1);
        page.find(&store_selector(replacement)).await?;
        let mut after = store_positions(&page).await?;
        let position = after.remove(&replacement.get().to_string());
        after.insert(number, position.context("the new store has no position")?);
        ensure!(before == after, "{before:?} became {after:?}");
        wait_for_empty_disk((&fixture, &page), wiped).await
    })
    .await
}

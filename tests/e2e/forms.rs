//! Tests that forms use the latest input, however fast it is typed, and show the actual state.
//! These tests never wait between keystrokes.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use tests::harness::{Page, Selector, TIMEOUT, by, run_parallel, until};
use types::frame::ProcessStatus;
use types::id::StoreId;
use types::settings::Settings;

use crate::rows::{MANY, at, choose, is_bare, led, members, press, select};

const ENTER: &str = "\u{e007}";

/// Selects an option in a dropdown, like a user.
pub(crate) async fn pick(page: &Page, list: &Selector, value: &str) -> Result<()> {
    page.expand(list).await?;
    let choose = "const list = document.querySelector(arguments[0]);
        list.value = arguments[1];
        list.dispatchEvent(new Event('change', { bubbles: true }));
        return true;";
    let with = [list.to_string().into(), value.into()];
    let _: bool = page.script(choose, &with).await?;
    Ok(())
}

/// Waits until a list or a field shows this value.
async fn shows(page: &Page, field: &Selector, wanted: &str) -> Result<()> {
    let script = "return document.querySelector(arguments[0])?.value ?? null";
    let what = format!("{field} shows {wanted:?}");
    until(what, TIMEOUT, || async {
        let with = [field.to_string().into()];
        let value: Option<String> = page.script(script, &with).await?;
        Ok((value.as_deref() == Some(wanted)).then_some(()))
    })
    .await
}

#[tokio::test]
async fn a_region_is_split_at_the_key_that_was_typed_without_a_pause() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page(MANY).await?;
        led(&page).await?;
        for key in ["apple", "pear"] {
            page.put(key, "1").await?;
        }
        press(&page, &format!("sk{ENTER}")).await?;
        page.frame_with("a region begins at the key", |frame| {
            let mut regions = frame.regions.iter();
            regions.any(|one| one.region.start == "k").then_some(())
        })
        .await
    })
    .await
}

#[tokio::test]
async fn two_stores_can_be_isolated_at_once() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("&stores=5").await?;
        page.leader().await?;
        press(&page, "4x5xkr").await?;
        page.frame_with("both are alone, and the second one starts again", |frame| {
            let is_alone = |id| frame.cut.contains(&vec![StoreId::new(id)]);
            let mut stores = frame.stores.iter();
            let last = stores.find(|store| store.id == StoreId::new(5))?;
            let is_back = last.life == ProcessStatus::Up && last.incarnation.get() == 2;
            (is_alone(4) && is_alone(5) && is_back).then_some(())
        })
        .await
    })
    .await
}

#[tokio::test]
async fn the_list_of_injected_bugs_shows_that_of_the_selected_store() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("&stores=3").await?;
        page.leader().await?;
        page.click(&by("tab-store")).await?;
        let list = by("inspector-rules");
        let [one, other] = [1, 2].map(StoreId::new);
        select(&page, one).await?;
        pick(&page, &list, "votes_for_everybody").await?;
        shows(&page, &list, "votes_for_everybody").await?;
        select(&page, other).await?;
        shows(&page, &list, "").await?;
        select(&page, one).await?;
        shows(&page, &list, "votes_for_everybody").await?;
        pick(&page, &list, "").await?;
        page.frame_with("it decides by the correct rules", |frame| {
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
    run_parallel(|bench| async move {
        let page = bench.page("&stores=5&preset=mit6824").await?;
        page.leader().await?;
        page.click(&by("cluster-menu")).await?;
        page.click(&by("menu-new-cluster")).await?;
        let (preset, replicas) = (by("presets"), by("field-replicas"));
        page.data_is(&preset, "value", "mit6824").await?;
        shows(&page, &replicas, "5").await?;
        page.click(&by("preset-tinykv")).await?;
        page.click(&by("stores-7")).await?;
        shows(&page, &replicas, "7").await?;
        page.click(&by("preset-mit6824")).await?;
        page.click(&by("stores-3")).await?;
        shows(&page, &replicas, "3").await
    })
    .await
}

#[tokio::test]
async fn warns_about_settings_that_prevent_election() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("&stores=3&loss_permille=1000").await?;
        page.find(&by("banner-no-leader")).await?;
        page.click(&by("banner-change")).await?;
        page.find(&by("dialog-warning")).await?;
        page.fill(&by("field-loss_permille"), "0").await?;
        until("the warning is gone", TIMEOUT, || async {
            let is_shown = page.shows(&by("dialog-warning")).await?;
            Ok((!is_shown).then_some(()))
        })
        .await
    })
    .await
}

/// The position of each store on the stage.
async fn places(page: &Page) -> Result<BTreeMap<String, String>> {
    let script = "return Object.fromEntries(Array.from(
        document.querySelectorAll('[data-testid=store]'),
        (store) => [store.dataset.store, store.style.transform]))";
    page.script(script, &[]).await
}

#[tokio::test]
async fn wiped_store_keeps_position_and_shows_lost_vote() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.live_page(MANY).await?;
        let leader = led(&page).await?;
        let lost = members(&page, &[leader]).await?;
        let lost = *lost.first().context("nobody follows")?;
        let before = places(&page).await?;
        choose(&page, lost, "menu-crash").await?;
        page.wait_for_state(lost, &ProcessStatus::Crashed).await?;
        choose(&page, lost, "menu-wipe").await?;
        page.click(&by("confirm-yes")).await?;
        let number = lost.get().to_string();
        page.find(&by("gone-voter").with("store", &number)).await?;
        let replacement = StoreId::new(Settings::default().stores + 1);
        page.find(&at(replacement)).await?;
        let mut after = places(&page).await?;
        let its = after.remove(&replacement.get().to_string());
        after.insert(number, its.context("it stands nowhere")?);
        ensure!(before == after, "{before:?} became {after:?}");
        is_bare((&bench, &page), lost).await
    })
    .await
}

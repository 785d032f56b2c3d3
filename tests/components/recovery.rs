//! Tests of the quorum loss warning and the recovery banner.

use types::{action::Action, id::RegionId};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

#[wasm_bindgen_test]
async fn banner_offers_recovery_and_lists_lost_writes() {
    let mut page = Page::with_leader("scheduler=off&stores=3").await;
    let leader = page.wait_for_leader().await;
    let followers = page.followers();
    let groups = vec![vec![leader, followers[0]], vec![followers[1]]];
    page.act(Action::Partition { groups }).await;
    page.put("drink", "juice").await;
    let banner = by("banner-recovery");
    assert!(!page.has_element(&banner));
    for store in [leader, followers[0]] {
        page.act(Action::Crash { store }).await;
    }
    page.run_ms(100).await;
    assert!(page.text(&banner).contains("R1 has no quorum"));

    page.take_actions();
    page.click(&format!("{banner} button")).await;
    page.click(&by("confirm-yes")).await;
    let region = RegionId::new(1);
    assert_eq!(page.take_actions(), [Action::Recover { region }]);
    page.run_until(|frame| frame.recovery.reports.first().cloned()).await;
    assert!(page.text(&banner).contains("put drink = juice"));
    page.click(&by("recovery-close")).await;
    assert!(!page.has_element(&banner));
}

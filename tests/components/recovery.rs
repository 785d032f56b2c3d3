//! Tests of an unsafe recovery, from the offer to the report.

use frames::action::Action;
use types::id::RegionId;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::page::{Page, by};

#[wasm_bindgen_test]
async fn recovery_from_menu_lists_lost_writes() {
    let mut page = Page::with_leader("scheduler=off&stores=3").await;
    let leader = page.wait_for_leader().await;
    let followers = page.followers();
    let groups = vec![vec![leader, followers[0]], vec![followers[1]]];
    page.act(Action::Partition { groups }).await;
    page.put("drink", "juice").await;
    assert!(!page.has_element(&by("caption-restart")));
    for store in [leader, followers[0]] {
        page.act(Action::Crash { store }).await;
    }
    page.run_ms(100).await;
    assert!(page.text(&by("caption")).contains("quorum"));
    assert!(page.has_element(&by("caption-restart")));

    page.take_actions();
    page.click_more("recover").await;
    page.click(&by("confirm-yes")).await;
    let region = RegionId::new(1);
    assert_eq!(page.take_actions(), [Action::Recover { region }]);
    page.run_until(|frame| frame.recovery.reports.first().cloned()).await;
    assert_eq!(page.text(&by("check-invariants")), "1 write lost");
    assert!(page.text(&by("recovery-report")).contains("put drink = juice"));
    page.run_ms(500).await;
    assert!(page.text(&by("history-total")).contains("apart from"));
    page.click(&by("tab-data")).await;
    assert_eq!(page.data_attr(&by("operation"), "state"), "lost");
}

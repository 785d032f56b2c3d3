//! Tests of commands on individual messages.

use anyhow::{Context, Result, ensure};
use protocol::Run;
use tests::harness::{Page, by, run_parallel};
use types::frame::{Frame, LossReason, MessageDetail, MessageFrame};
use types::id::StoreId;
use types::raft::{LogIndex, MessageKind};
use types::store::Command;

use crate::rows::press;

/// Nearly uniform latency, so that all messages arrive before the leader sends again.
const SLOW: &str = "&latency_ms_min=40&latency_ms_max=45";

/// The appends that contain this entry.
fn appends(frame: &Frame, index: LogIndex) -> Vec<MessageFrame> {
    let carries = |message: &&MessageFrame| {
        let carried = match message.detail {
            MessageDetail::Entries(first, last) => (first..=last).contains(&index),
            _ => false,
        };
        message.kind == MessageKind::Append && carried
    };
    frame.messages.iter().filter(carries).cloned().collect()
}

/// Steps through single events until `fits` accepts a frame.
async fn step_until<T>(page: &Page, what: &str, fits: impl Fn(&Frame) -> Option<T>) -> Result<T> {
    for _ in 0..200 {
        let frame = page.frame().await?;
        if let Some(found) = fits(&frame) {
            return Ok(found);
        }
        page.run(Run::Step).await?;
        page.frame_with("an event has happened", |next| {
            (next.event > frame.event).then_some(())
        })
        .await?;
    }
    anyhow::bail!("after 200 events not yet: {what}")
}

fn last_of(frame: &Frame, store: StoreId) -> LogIndex {
    let mut stores = frame.stores.iter();
    let found = stores.find(|one| one.id == store);
    found.map_or(LogIndex::ZERO, |store| store.last.index)
}

#[tokio::test]
async fn dropping_append_affects_only_that_message() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page(SLOW).await?;
        let leader = page.leader().await?.id;
        page.wait_for_convergence().await?;
        page.pause().await?;
        let before = step_until(&page, "nothing is on its way", |frame| {
            frame.messages.is_empty().then(|| frame.clone())
        })
        .await?;
        let index = last_of(&before, leader).next();
        let put = Command::put("figure", "8");
        page.submit(put, Some(leader)).await?;
        let followers = before.stores.len() - 1;
        let flying = step_until(&page, "the entry is on its way to all", |frame| {
            let flying = appends(frame, index);
            (flying.len() == followers).then_some(flying)
        });
        let unlucky = flying.await?.pop().context("no append")?;
        let drawn = || by("message").with("name", &unlucky.id.to_string());
        page.press_on(&drawn().inside("pill")).await?;
        page.data_is(&drawn(), "picked", "true").await?;
        page.click(&by("menu-drop")).await?;
        page.frame_with("a person dropped it", |frame| {
            let by_hand = |lost: &&types::frame::LostMessage| lost.reason == LossReason::User;
            let mut lost = frame.lost.iter().filter(by_hand);
            lost.any(|lost| lost.message.id == unlucky.id).then_some(())
        })
        .await?;

        let end = step_until(&page, "all others hold the entry", |frame| {
            let holds = |store: StoreId| last_of(frame, store) >= index;
            let stores = frame.stores.iter().map(|store| store.id);
            let mut others = stores.filter(|store| *store != unlucky.to);
            others.all(holds).then(|| frame.clone())
        })
        .await?;
        ensure!(
            last_of(&end, unlucky.to) < index,
            "{} holds what never arrived",
            unlucky.to
        );
        Ok(())
    })
    .await
}

#[tokio::test]
async fn keyboard_selects_delays_holds_and_releases_message() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page(SLOW).await?;
        page.leader().await?;
        page.pause().await?;
        page.submit(Command::get("any"), None).await?;
        step_until(&page, "something is on its way", |frame| {
            (!frame.messages.is_empty()).then_some(())
        })
        .await?;
        press(&page, "n").await?;
        page.click(&by("menu-delay-2000")).await?;
        page.frame_with("one is two seconds late", |frame| {
            let is_late = |one: &MessageFrame| one.due > one.sent.plus(2_000_000);
            frame.messages.iter().any(is_late).then_some(())
        })
        .await?;
        press(&page, "n").await?;
        page.click(&by("menu-hold")).await?;
        let held = page.frame_with("one is held", |frame| {
            let mut messages = frame.messages.iter();
            messages.find(|one| one.held.is_some()).map(|one| one.id)
        });
        let held = held.await?;
        let drawn = || by("message").with("name", &held.to_string());
        page.data_is(&drawn(), "held", "hand").await?;
        page.press_on(&drawn().inside("pill")).await?;
        // The disabled command shows the reason.
        page.find(&by("menu-delay")).await?;
        page.click(&by("menu-release")).await?;
        page.frame_with("it is let go", |frame| {
            let mut messages = frame.messages.iter();
            let standing = messages.any(|one| one.id == held && one.held.is_some());
            (!standing).then_some(())
        })
        .await
    })
    .await
}

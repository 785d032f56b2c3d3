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
const UNIFORM_LATENCY: &str = "&latency_ms_min=40&latency_ms_max=45";

/// Returns the in-flight append messages that contain the entry at `index`.
fn appends_with_entry(frame: &Frame, index: LogIndex) -> Vec<MessageFrame> {
    let carries = |message: &&MessageFrame| {
        let carried = match message.detail {
            MessageDetail::Entries(first, last) => (first..=last).contains(&index),
            _ => false,
        };
        message.kind == MessageKind::Append && carried
    };
    frame.messages.iter().filter(carries).cloned().collect()
}

/// Steps one event at a time until `find` returns `Some` for a frame, and returns that value.
async fn step_until<T>(page: &Page, what: &str, find: impl Fn(&Frame) -> Option<T>) -> Result<T> {
    for _ in 0..200 {
        let frame = page.frame().await?;
        if let Some(found) = find(&frame) {
            return Ok(found);
        }
        page.run(Run::Step).await?;
        page.wait_for_frame("the next event is processed", |next| {
            (next.event > frame.event).then_some(())
        })
        .await?;
    }
    anyhow::bail!("gave up after 200 events waiting until {what}")
}

fn last_index(frame: &Frame, store: StoreId) -> LogIndex {
    let mut stores = frame.stores.iter();
    let found = stores.find(|other| other.id == store);
    found.map_or(LogIndex::ZERO, |store| store.last.index)
}

#[tokio::test]
async fn dropping_append_affects_only_that_message() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page(UNIFORM_LATENCY).await?;
        let leader = page.leader().await?.id;
        page.wait_for_convergence().await?;
        page.pause().await?;
        let before = step_until(&page, "no message is in flight", |frame| {
            frame.messages.is_empty().then(|| frame.clone())
        })
        .await?;
        let index = last_index(&before, leader).next();
        let put = Command::put("figure", "8");
        page.submit(put, Some(leader)).await?;
        let followers = before.stores.len() - 1;
        let in_flight = step_until(&page, "the entry is sent to all followers", |frame| {
            let in_flight = appends_with_entry(frame, index);
            (in_flight.len() == followers).then_some(in_flight)
        });
        let dropped = in_flight.await?.pop().context("no append")?;
        let selector = || by("message").with("name", &dropped.id.to_string());
        page.click_center(&selector().inside("pill")).await?;
        page.wait_for_data(&selector(), "picked", "true").await?;
        page.click(&by("menu-drop")).await?;
        page.wait_for_frame("the message is dropped", |frame| {
            let by_user = |lost: &&types::frame::LostMessage| lost.reason == LossReason::User;
            let mut lost = frame.lost.iter().filter(by_user);
            lost.any(|lost| lost.message.id == dropped.id).then_some(())
        })
        .await?;

        let end = step_until(&page, "all other stores have the entry", |frame| {
            let has_entry = |store: StoreId| last_index(frame, store) >= index;
            let stores = frame.stores.iter().map(|store| store.id);
            let mut others = stores.filter(|store| *store != dropped.to);
            others.all(has_entry).then(|| frame.clone())
        })
        .await?;
        ensure!(
            last_index(&end, dropped.to) < index,
            "{} has the entry from the dropped message",
            dropped.to
        );
        Ok(())
    })
    .await
}

#[tokio::test]
async fn keyboard_selects_delays_holds_and_releases_message() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page(UNIFORM_LATENCY).await?;
        page.leader().await?;
        page.pause().await?;
        page.submit(Command::get("any"), None).await?;
        step_until(&page, "a message is in flight", |frame| {
            (!frame.messages.is_empty()).then_some(())
        })
        .await?;
        press(&page, "n").await?;
        page.click(&by("menu-delay-2000")).await?;
        page.wait_for_frame("a message is delayed by 2 s", |frame| {
            let is_late = |message: &MessageFrame| message.due > message.sent.plus(2_000_000);
            frame.messages.iter().any(is_late).then_some(())
        })
        .await?;
        press(&page, "n").await?;
        page.click(&by("menu-hold")).await?;
        let held = page.wait_for_frame("a message is held", |frame| {
            let mut messages = frame.messages.iter();
            messages
                .find(|message| message.held.is_some())
                .map(|message| message.id)
        });
        let held = held.await?;
        let selector = || by("message").with("name", &held.to_string());
        page.wait_for_data(&selector(), "held", "hand").await?;
        page.click_center(&selector().inside("pill")).await?;
        // Wait for the message's menu to open.
        page.find(&by("menu-delay")).await?;
        page.click(&by("menu-release")).await?;
        page.wait_for_frame("the message is released", |frame| {
            let mut messages = frame.messages.iter();
            let is_held = messages.any(|message| message.id == held && message.held.is_some());
            (!is_held).then_some(())
        })
        .await
    })
    .await
}

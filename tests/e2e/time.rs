//! Tests of pausing and stepping with real store workers, and of how in-flight messages are drawn.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use protocol::Run;
use serde_json::json;
use tests::harness::{Dot, Page, TIMEOUT, run_parallel, until};
use types::action::Action;
use types::frame::{Frame, MessageFrame};
use types::raft::MessageKind;
use types::store::Command;
use types::time::VirtualTime;

/// How long to check that nothing happens during a pause.
const OBSERVATION_PERIOD: Duration = Duration::from_secs(2);
/// The number of single steps that the stepping test takes.
const STEP_COUNT: u64 = 12;

/// Script that fakes the page's visibility. Only the page's own scripts are affected.
const SET_VISIBILITY: &str = "
    Object.defineProperty(document, 'hidden', { configurable: true, get: () => !a[0] });
    document.dispatchEvent(new Event('visibilitychange'));";

/// Pauses with messages in flight and a pending disk write, retrying with varying delays. A script
/// in the page submits the writes and pauses, because WebDriver commands would be too slow.
async fn pause_while_busy(page: &Page) -> Result<Frame> {
    let put = |number| Action::Submit {
        command: Command::put(format!("busy-{number}"), "1"),
        via: None,
    };
    let puts: Vec<String> = (0..4)
        .map(|number| serde_json::to_string(&put(number)))
        .collect::<Result<_, _>>()?;
    let body = "for (const put of a[0]) await window.playground.act(put);
        await new Promise((resolve) => setTimeout(resolve, a[1]));
        await window.playground.run('\"Pause\"');";
    let attempts = Cell::new(0);
    until(
        "paused with messages and a write in flight",
        TIMEOUT,
        || async {
            let wait_ms = attempts.replace(attempts.get() + 1) * 3 % 40;
            let () = page
                .eval_async(body, &[json!(puts), json!(wait_ms)])
                .await?;
            let frame = page.pause().await?;
            let is_writing = frame.stores.iter().any(|store| store.writing.is_some());
            if is_writing && !frame.messages.is_empty() {
                return Ok(Some(frame));
            }
            page.play().await?;
            Ok(None)
        },
    )
    .await
}

#[tokio::test]
async fn paused_stores_process_nothing() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.wait_for_leader().await?;
        let paused = pause_while_busy(&page).await?;
        let first = page.state_hashes().await?;
        ensure!(
            first.stores.len() == paused.stores.len(),
            "a store has no hash: {first:?}"
        );
        let started = Instant::now();
        while started.elapsed() < OBSERVATION_PERIOD {
            let now = page.state_hashes().await?;
            ensure!(
                now == first,
                "the state changed while paused: {first:?} became {now:?}"
            );
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        page.play().await?;
        page.wait_for_frame("events resume", |frame| {
            (frame.event > first.event).then_some(())
        })
        .await
    })
    .await
}

#[tokio::test]
async fn step_delivers_exactly_one_event() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.wait_for_leader().await?;
        let mut before = pause_while_busy(&page).await?;
        for _ in 0..STEP_COUNT {
            page.control_playback(Run::Step).await?;
            let what = format!("a step from {} was taken", before.event);
            let after = page.wait_for_frame(&what, |frame| {
                (frame.event > before.event).then(|| frame.clone())
            });
            let after = after.await?;
            ensure!(
                after.event == before.event.next(),
                "{} to {}",
                before.event,
                after.event
            );
            ensure!(!after.pace.running, "the cluster kept running after a step");
            let hashes = page.state_hashes().await?;
            ensure!(
                hashes.event == after.event && hashes.now == after.now,
                "{hashes:?}"
            );
            before = after;
        }
        Ok(())
    })
    .await
}

fn expected_message_dot(message: &MessageFrame) -> Dot {
    Dot {
        message_id: message.id.to_string(),
        from: message.from.get().to_string(),
        to: message.to.get().to_string(),
        kind: message.kind.name().to_owned(),
        term: message.term.get().to_string(),
        duplicate: message.duplicate.to_string(),
    }
}

/// Waits until the drawn dots match the messages in `frame`, and checks that they stay unchanged.
async fn assert_dots_match_messages(page: &Page, frame: &Frame) -> Result<()> {
    let mut expected: Vec<Dot> = frame.messages.iter().map(expected_message_dot).collect();
    expected.sort();
    let drawn = || async {
        let mut dots = page.message_dots().await?;
        dots.sort();
        anyhow::Ok(dots)
    };
    let same = until(
        "the dots match the messages",
        Duration::from_secs(5),
        || async { Ok((drawn().await? == expected).then_some(())) },
    );
    if let Err(error) = same.await {
        let dots = drawn().await?;
        return Err(error).with_context(|| format!("drawn {dots:#?}, in flight {expected:#?}"));
    }
    ensure!(drawn().await? == expected, "the dots changed while paused");
    Ok(())
}

#[tokio::test]
async fn drawn_messages_match_in_flight_messages() -> Result<()> {
    run_parallel(|fixture| async move {
        let network_faults = "&duplicate_permille=300&reorder_permille=200&loss_permille=50";
        let page = fixture.live_page(network_faults).await?;
        page.wait_for_leader().await?;
        let mut kinds = BTreeSet::new();
        let mut duplicates = 0;
        for _ in 0..4 {
            let mut frame = pause_while_busy(&page).await?;
            for _ in 0..6 {
                assert_dots_match_messages(&page, &frame).await?;
                kinds.extend(frame.messages.iter().map(|message| message.kind));
                duplicates += frame
                    .messages
                    .iter()
                    .filter(|message| message.duplicate)
                    .count();
                page.control_playback(Run::Step).await?;
                let event = frame.event;
                frame = page
                    .wait_for_frame("a step was taken", |next| {
                        (next.event > event).then(|| next.clone())
                    })
                    .await?;
            }
            page.play().await?;
        }
        ensure!(
            kinds.contains(&MessageKind::Append),
            "no append was seen: {kinds:?}"
        );
        ensure!(
            kinds.contains(&MessageKind::AppendResponse),
            "no append response was seen: {kinds:?}"
        );
        ensure!(duplicates > 0, "no duplicate was seen");
        Ok(())
    })
    .await
}

#[tokio::test]
async fn idle_cluster_suspends_while_page_is_hidden() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.live_page("").await?;
        page.wait_for_leader().await?;
        page.control_playback(Run::Speed(10_000)).await?;
        let idle_until = VirtualTime::new(15_000_000);
        let before = page.wait_for_frame("the cluster has been idle for 15 s", |frame| {
            (frame.now > idle_until).then_some(frame.now)
        });
        let before = before.await?;
        let () = page.eval_async(SET_VISIBILITY, &[json!(false)]).await?;
        // At 10x speed, this would be 50 virtual seconds if the cluster kept running.
        tokio::time::sleep(Duration::from_secs(5)).await;
        let () = page.eval_async(SET_VISIBILITY, &[json!(true)]).await?;
        let shown = page.wait_for_frame("the page shows the cluster again", |frame| {
            (frame.now > before).then_some(frame.now)
        });
        let elapsed_us = shown.await?.since(before);
        ensure!(
            elapsed_us < 25_000_000,
            "{elapsed_us} us elapsed while hidden"
        );
        page.wait_for_frame("the cluster resumes", |frame| {
            (frame.now.since(before) > elapsed_us + 5_000_000).then_some(())
        })
        .await
    })
    .await
}

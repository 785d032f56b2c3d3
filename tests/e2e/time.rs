//! Tests of how in-flight messages are drawn, and of virtual time on a hidden page.

use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use frames::{Frame, MessageFrame};
use protocol::Run;
use serde_json::json;
use tests::harness::{Dot, Page, TIMEOUT, run_parallel, until};
use types::{raft::MessageKind, store::Command, time::VirtualTime};

/// How long virtual time must stand still to count as suspended. A hidden page that is not
/// suspended advances it once per second.
const OBSERVATION_PERIOD: Duration = Duration::from_secs(2);
/// The minimum and maximum number of steps at which the drawn messages are checked.
const CHECKED_STEPS: (u32, u32) = (24, 300);

/// Script that fakes the page's visibility. Only the page's own scripts are affected.
const SET_VISIBILITY: &str = "
    Object.defineProperty(document, 'hidden', { configurable: true, get: () => !a[0] });
    document.dispatchEvent(new Event('visibilitychange'));";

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
    let same = until("the dots match the messages", Duration::from_secs(5), || async {
        Ok((drawn().await? == expected).then_some(()))
    });
    if let Err(error) = same.await {
        let dots = drawn().await?;
        return Err(error).with_context(|| format!("drawn {dots:#?}, in flight {expected:#?}"));
    }
    ensure!(drawn().await? == expected, "the dots changed while paused");
    Ok(())
}

#[tokio::test]
async fn idle_cluster_suspends_while_page_is_hidden() -> Result<()> {
    run_parallel(|fixture| async move {
        // Simulated stores are never late, so no election interrupts the idle period.
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        page.control_playback(Run::Speed(10_000)).await?;
        let idle_until = VirtualTime::new(15_000_000);
        page.wait_for_frame("the cluster has been idle for 15 s", |frame| {
            (frame.now > idle_until).then_some(())
        })
        .await?;
        let () = page.eval_async(SET_VISIBILITY, &[json!(false)]).await?;
        // Query the conductor for the time, because it rarely sends frames to a hidden page.
        let suspended_at = until("virtual time stands still", TIMEOUT, || async {
            let before = page.state_hashes().await?.now;
            tokio::time::sleep(OBSERVATION_PERIOD).await;
            Ok((page.state_hashes().await?.now == before).then_some(before))
        })
        .await?;
        let () = page.eval_async(SET_VISIBILITY, &[json!(true)]).await?;
        // A single clock reading advances time by at most 20 s, so this needs a running clock.
        page.wait_for_frame("the cluster resumes", |frame| {
            (frame.now > suspended_at.plus(25_000_000)).then_some(())
        })
        .await
    })
    .await
}

mod chromium {
    use super::*;

    #[tokio::test]
    async fn drawn_messages_match_in_flight_messages() -> Result<()> {
        run_parallel(|fixture| async move {
            let network_faults = "&duplicate_permille=300&reorder_permille=200&loss_permille=50";
            let page = fixture.page(network_faults).await?;
            page.pause_when_converged().await?;
            for number in 0..4 {
                let put = Command::put(format!("key-{number}"), "1");
                page.submit(put, None).await?;
            }
            let has_kind = |frame: &Frame, kind: MessageKind| {
                frame.messages.iter().any(|message| message.kind == kind)
            };
            let mut frame = page
                .step_until("an append is in flight", |frame| {
                    has_kind(frame, MessageKind::Append).then(|| frame.clone())
                })
                .await?;
            let (mut saw_response, mut saw_duplicate) = (false, false);
            let (min_steps, max_steps) = CHECKED_STEPS;
            for step in 1..=max_steps {
                assert_dots_match_messages(&page, &frame).await?;
                saw_response |= has_kind(&frame, MessageKind::AppendResponse);
                saw_duplicate |= frame.messages.iter().any(|message| message.duplicate);
                if step >= min_steps && saw_response && saw_duplicate {
                    return Ok(());
                }
                frame = page.step().await?;
            }
            bail!("saw an append response: {saw_response}, saw a duplicate: {saw_duplicate}")
        })
        .await
    }
}

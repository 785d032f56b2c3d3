//! A share link opens the same moment of a run.

use anyhow::{Context, Result, ensure};
use frames::ProcessStatus;
use tests::harness::{TIMEOUT, by, run_parallel, until};

use crate::clusters::create_copy;

#[tokio::test]
async fn share_link_opens_at_same_event() -> Result<()> {
    run_parallel(|fixture| async move {
        let teacher = fixture.page("&stores=5&replicas=5").await?;
        let first = teacher.wait_for_leader().await?.id;
        teacher.crash(first).await?;
        teacher.wait_for_state(first, &ProcessStatus::Crashed).await?;
        teacher.wait_for_leader().await?;
        teacher.pause().await?;
        let moment = teacher.state_hashes().await?;
        teacher.click(&by("share-open")).await?;
        let read = "return document.querySelector('[data-testid=share-link]')?.value ?? null";
        let link = until("the share link is shown", TIMEOUT, || async {
            teacher.eval::<Option<String>>(read, &[]).await
        })
        .await?;
        ensure!(link.len() < 2_000, "{} characters", link.len());
        let (_, run) = link.split_once('#').context("the link has no fragment")?;
        // Pasting the link into an open tab changes only the fragment.
        let student = fixture.page("&stores=3").await?;
        student.click(&by("learn-open")).await?;
        student.click(&by("tab-figures")).await?;
        student.click(&by("scenario-election")).await?;
        // Wait until the heading has faded in, because its disappearance is awaited below.
        let figure = by("run-heading").with("kind", "figure");
        student.text(&figure).await?;
        let url = student.session.driver.current_url().await?;
        student.session.driver.goto(format!("{url}#{run}")).await?;
        // Unlike a navigation, this returns before the page has reloaded itself.
        student.wait_until_hidden(&figure).await?;
        student.wait_for_data(&by("past"), "seeking", "false").await?;
        student.wait_for_data(&by("clock"), "event", &moment.event.to_string()).await?;
        let hash = format!("{:016x}", moment.run);
        student.wait_for_data(&by("clock"), "runHash", &hash).await?;
        // A copy continues the run from the shared position as a new cluster.
        create_copy(&student).await?;
        student.wait_until_open().await?;
        // Until the copy has sent a frame, the latest one is that of the student's three stores.
        student
            .wait_for_frame("the shared run continues", |frame| {
                (frame.stores.len() == 5 && frame.now > moment.now).then_some(())
            })
            .await?;
        student.wait_for_state(first, &ProcessStatus::Crashed).await?;
        student.put("key", "1").await
    })
    .await
}

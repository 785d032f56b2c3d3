//! A student finds a bug in their own Raft, and fixes it.

use anyhow::{Result, ensure};
use tests::harness::{TIMEOUT, build_lab, by, choose_file, run_parallel, until};

use crate::lab::{SEARCH_TIMEOUT, stop_search, wait_for_text};
use crate::screens::audit_page;

/// Script that sets `window.hasPlayed` once playback starts. Playback stops by itself, so polling
/// the play button could miss it.
const OBSERVE_PLAYBACK: &str = "
    new MutationObserver(() => {
        window.hasPlayed ||= !!document.querySelector(
            '[data-testid=transport-play][data-running=true]');
    }).observe(document.body, { subtree: true, attributeFilter: ['data-running'] });
    return null;";

/// An `(old, new)` source patch that makes a server grant its vote to every candidate.
const DOUBLE_VOTE_BUG: (&str, &str) =
    ("canVote := rf.votedFor == -1 || rf.votedFor == args.CandidateId", "canVote := true");

/// The source line that must be reported for `DOUBLE_VOTE_BUG`.
const BUGGY_LINE: &str = "rf.votedFor = args.CandidateId";

#[tokio::test]
#[ignore = "requires Go"]
async fn bug_is_located_and_reported_fixed_after_rebuild() -> Result<()> {
    run_parallel(|fixture| async move {
        let dir = tempfile::tempdir()?;
        let (bad, good) = (
            build_lab(dir.path(), Some(DOUBLE_VOTE_BUG)).await?,
            build_lab(dir.path(), None).await?,
        );
        let page = fixture.page("&welcome=1").await?;
        page.wait_for_leader().await?;
        page.click(&by("debug-open")).await?;
        page.click(&by("lab-open")).await?;
        choose_file(&page, &bad).await?;
        page.find_within(&by("lab-watch"), SEARCH_TIMEOUT).await?;
        page.click(&by("lab-watch")).await?;
        wait_for_text(&page, "lab-run", BUGGY_LINE).await?;
        // The stage shows the run at the second vote and marks the voter.
        page.find(&by("store").with("mark", "violation")).await?;
        wait_for_text(&page, "lab-output", "=== RUN").await?;
        audit_page(&page, fixture.kind, "a run").await?;
        page.click(&by("lab-moment")).await?;
        wait_for_text(&page, "lab-output", "0.").await?;
        wait_for_text(&page, "lab-fields", "votedFor").await?;
        // The playback buttons control the student's run, not the cluster in the background.
        let _: serde_json::Value = page.eval_async(OBSERVE_PLAYBACK, &[]).await?;
        page.click(&by("lab-play")).await?;
        until("playback has started", TIMEOUT, || async {
            let has_played: bool = page.eval("return !!window.hasPlayed", &[]).await?;
            Ok(has_played.then_some(()))
        })
        .await?;
        page.click(&by("lab-back")).await?;
        // Every further failing schedule would have to be rerun with the fixed build.
        stop_search(&page).await?;
        wait_for_text(&page, "lab-title", "found").await?;
        audit_page(&page, fixture.kind, "the tests").await?;
        // Load the fixed build while a run of the buggy build is on the stage.
        page.click(&by("lab-watch")).await?;
        page.find(&by("store").with("mark", "violation")).await?;
        choose_file(&page, &good).await?;
        page.find_within(&by("lab-earlier").with("fate", "gone"), SEARCH_TIMEOUT).await?;
        ensure!(!page.is_visible(&by("store")).await?, "the old run is still shown");
        stop_search(&page).await?;
        page.click(&by("lab-go-on")).await?;
        page.find(&by("lab-stop")).await?;
        page.click(&by("home")).await?;
        page.put("apple", "red").await
    })
    .await
}

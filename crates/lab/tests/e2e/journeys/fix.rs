//! A student finds a bug in their own Raft, and fixes it.

use anyhow::{Result, ensure};
use tests::harness::{audit_page, by, run_parallel, wait_for_text};

use crate::support::{SEARCH_TIMEOUT, build_lab, choose_file, open_lab, stop_search};

/// An `(old, new)` source patch that makes a server grant its vote to every candidate.
const DOUBLE_VOTE_BUG: (&str, &str) =
    ("canVote := rf.votedFor == -1 || rf.votedFor == args.CandidateId", "canVote := true");

/// The source line that must be reported for `DOUBLE_VOTE_BUG`.
const BUGGY_LINE: &str = "rf.votedFor = args.CandidateId";

#[tokio::test]
async fn bug_is_located_and_reported_fixed_after_rebuild() -> Result<()> {
    run_parallel(|fixture| async move {
        let dir = tempfile::tempdir()?;
        let (bad, good) = (
            build_lab(dir.path(), Some(DOUBLE_VOTE_BUG)).await?,
            build_lab(dir.path(), None).await?,
        );
        let page = open_lab(&fixture, "").await?;
        choose_file(&page, &bad).await?;
        page.find_within(&by("lab-show"), SEARCH_TIMEOUT).await?;
        page.click(&by("lab-show")).await?;
        wait_for_text(&page, "lab-selected", BUGGY_LINE).await?;
        wait_for_text(&page, "lab-facts", "votedFor").await?;
        wait_for_text(&page, "lab-output", "=== RUN").await?;
        audit_page(&page, fixture.kind, "a report").await?;
        page.click(&by("lab-event")).await?;
        wait_for_text(&page, "lab-servers", "After event 1").await?;
        page.click(&by("lab-back")).await?;
        // Every further failing schedule would have to be rerun with the fixed build.
        stop_search(&page).await?;
        wait_for_text(&page, "lab-title", "found").await?;
        audit_page(&page, fixture.kind, "the tests").await?;
        // Load the fixed build while a report of the buggy build is open.
        page.click(&by("lab-show")).await?;
        page.find(&by("lab-servers")).await?;
        choose_file(&page, &good).await?;
        page.find_within(&by("lab-earlier").with("fate", "gone"), SEARCH_TIMEOUT).await?;
        ensure!(!page.is_visible(&by("lab-report")).await?, "the old run is still shown");
        stop_search(&page).await?;
        page.click(&by("lab-go-on")).await?;
        page.find(&by("lab-stop")).await.map(drop)
    })
    .await
}

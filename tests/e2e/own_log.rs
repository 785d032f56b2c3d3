//! Tests of the log checker: dropping a log file, reporting the violated invariant, and opening a
//! run that demonstrates the bug.

use anyhow::{Result, ensure};
use serde_json::json;
use tests::harness::{by, run_parallel};

use crate::{own_raft::wait_for_text, rows::press, screens::audit_page};

/// Script that drops a file with the text `a[0]` on the page.
pub(crate) const DROP_LOG: &str = "
    const data = new DataTransfer();
    data.items.add(new File([a[0]], 'raft.log'));
    const options = { dataTransfer: data, bubbles: true, cancelable: true };
    document.body.dispatchEvent(new DragEvent('drop', options));
    return null;";

/// A log in which S1 overwrites an entry that it has committed.
pub(crate) const REPLACED_ENTRY_LOG: &str = r#"
{"us":10,"id":1,"life":1,"term":3,"vote":2,"commit":4,"last":4,"log":[[0,0],[1,1],[3,2]]}
{"us":20,"id":2,"life":1,"term":3,"leads":true,"commit":4,"last":4,"log":[[0,0],[1,1],[3,2]]}
{"us":30,"id":1,"life":1,"term":4,"vote":2,"commit":4,"last":4,"log":[[0,0],[1,1],[3,3]]}
"#;

/// A log in which S1 votes twice in one term.
const DOUBLE_VOTE_LOG: &str = r#"
{"id":0,"life":1,"term":2,"vote":0,"leads":true}
{"id":1,"life":1,"term":2,"vote":0}
{"id":2,"life":1,"term":2,"vote":0}
{"id":1,"life":1,"term":2,"vote":2}
"#;

/// A student's free-form log with two leaders in one term.
pub(crate) const FREE_TEXT_LOG: &str = "S0 becomes leader in term 2\nS1 becomes leader in term 2\n\
    --- FAIL: TestReElection3A (5.01s)\n    config.go:400: term 2 has 2 (>1) leaders\n";

#[tokio::test]
async fn dropped_log_shows_violation_and_example_run() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        let _: serde_json::Value = page.eval_async(DROP_LOG, &[json!(DOUBLE_VOTE_LOG)]).await?;
        let report = by("own-log-report").with("verdict", "broken");
        page.find(&report).await?;
        page.find(&by("own-log-proof").with("rule", "R9")).await?;
        page.click(&by("own-log-watch")).await?;
        page.wait_for_data(&by("past"), "moving", "false").await?;
        page.find(&by("shown-bug")).await.map(drop)
    })
    .await
}

#[tokio::test]
async fn uncheckable_log_suggests_running_own_raft() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        let _: serde_json::Value = page.eval_async(DROP_LOG, &[json!(FREE_TEXT_LOG)]).await?;
        let report = by("own-log-report").with("verdict", "nothing");
        page.find(&report).await?;
        page.click(&by("own-log-own-raft")).await?;
        page.find(&by("own-raft-leave")).await.map(drop)
    })
    .await
}

#[tokio::test]
async fn example_log_shows_violation() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("").await?;
        page.wait_for_leader().await?;
        page.click(&by("cluster-menu")).await?;
        page.click(&by("own-log-open")).await?;
        page.click(&by("own-log-example")).await?;
        page.find(&by("own-log-proof").with("rule", "R9")).await?;
        // Replay the log on the stage, which marks the violating store and both relevant events.
        page.click(&by("own-log-run")).await?;
        page.find(&by("store").with("mark", "is-broken")).await?;
        let marks = "return document.querySelectorAll('[data-testid=timeline-moment]').length;";
        ensure!(page.eval_async::<u32>(marks, &[]).await? == 2);
        wait_for_text(&page, "own-fields", "vote").await?;
        audit_page(&page, fixture.kind, "the run in a log").await?;
        page.click(&by("own-back")).await?;
        // The test failure quoted in the log report links to the symptom finder.
        page.click(&by("own-log-finder")).await?;
        page.find(&by("dialog").with("dialog", "finder")).await?;
        press(&page, "\u{e00c}").await
    })
    .await
}

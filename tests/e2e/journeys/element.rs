//! A course page controls an embedded cluster.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use tests::harness::{Options, TIMEOUT, run_parallel, until};

use crate::element::{WAIT_FOR_NEW_LEADER, open_course_page};

#[tokio::test]
async fn host_page_observes_cluster_and_crashes_leader() -> Result<()> {
    run_parallel(|fixture| async move {
        let body = "<raft-playground stores=\"3\" goal=\"down(S1); always up(S2 S3)\">\
            </raft-playground><script>
            addEventListener('goal', (event) => { window.goal = event.detail; }, true);
            </script>";
        let (_outer, page) = open_course_page(&fixture, body, &Options::default()).await?;
        let first: u64 = page.eval_async(WAIT_FOR_NEW_LEADER, &[Value::Null]).await?;
        let send = "return await document.querySelector('raft-playground').ask(a[0]);";
        let crash = json!(format!("crash S{first}"));
        page.eval_async::<Value>(send, &[crash]).await?;
        let second: u64 = page.eval_async(WAIT_FOR_NEW_LEADER, &[json!(first)]).await?;
        ensure!(first != second);
        let link: String = page.eval_async(send, &[json!("link")]).await?;
        let prefix = fixture.server.url("/#run=");
        ensure!(link.starts_with(&prefix), "{link}");
        let goal = "return window.goal?.reached ?? null";
        let reached = until("the goal is decided", TIMEOUT, || async {
            page.eval::<Option<bool>>(goal, &[]).await
        });
        ensure!(reached.await? == (first == 1));
        Ok(())
    })
    .await
}

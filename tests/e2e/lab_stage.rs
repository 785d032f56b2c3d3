//! Tests of a student's recorded run on the stage: its frames, the *Find the line* lesson, and the
//! *Why?* explanations.

use anyhow::{Result, ensure};
use lab::SavedRun;
use lab_protocol::{FromLab, StageRequest, ToLab, Watch};
use lab_worker::Player;
use serde_json::json;
use tests::harness::{by, repo_root, run_parallel};
use types::{codec, time::VirtualTime};

use crate::{lab::wait_for_text, screens::audit_page};

/// Script that clicks the lesson's source line that contains `a[0]`.
const CLICK_LINE: &str = "const lines = [...document.querySelectorAll('[data-testid=lab-line]')];
    lines.find((line) => line.textContent.includes(a[0])).click();
    return null;";

/// Script that sends the bytes `a[0]` to the trace worker and returns the FNV-1a hash of its
/// response.
const HASH_WORKER_RESPONSE: &str = "
    const worker = startWorker('trace');
    const answered = new Promise((resolve) => { worker.onmessage = resolve; });
    worker.postMessage(new Uint8Array(a[0]).buffer);
    const bytes = new Uint8Array((await answered).data);
    worker.terminate();
    return bytes.reduce((hash, byte) => Math.imul(hash ^ byte, 16777619), 2166136261) >>> 0;";

#[tokio::test]
async fn trace_worker_response_matches_native_replay() -> Result<()> {
    run_parallel(|fixture| async move {
        let run = SavedRun::read(&std::fs::read(repo_root().join("www/lab.lesson.run"))?)?;
        let watch = Watch { at: VirtualTime::new(2_516_747), ..Watch::default() };
        let result = Player::default().open_trace(&watch, run.result.lines.clone())?;
        ensure!(result.frame.is_some(), "{result:?}");
        let request = StageRequest::OpenTrace(watch.clone(), run.result.lines);
        let request = codec::encode(&ToLab::Stage(0, request));
        let native = codec::encode(&vec![
            FromLab::Watch(watch, Box::new(Ok(result))),
            FromLab::View(Box::default()),
        ]);
        let fnv_step = |hash: u32, byte: &u8| (hash ^ u32::from(*byte)).wrapping_mul(16_777_619);
        let page = fixture.page("&lab=1").await?;
        let hash: u32 = page.eval_async(HASH_WORKER_RESPONSE, &[json!(request)]).await?;
        ensure!(hash == native.iter().fold(2_166_136_261, fnv_step));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn lesson_traces_wrong_vote_to_source_line() -> Result<()> {
    run_parallel(|fixture| async move {
        let page = fixture.page("&lab=lesson").await?;
        page.find(&by("store").with("mark", "violation")).await?;
        ensure!(!page.is_visible(&by("store-menu")).await?, "a trace offers an empty menu");
        // The card shows the request and the voter's state changes.
        let evidence = "return document.querySelector('[data-testid=lab-lesson]').textContent";
        let evidence: String = page.eval(evidence, &[]).await?;
        ensure!(evidence.contains("LastLogTerm") && evidence.contains("votedFor"), "{evidence}");
        wait_for_text(&page, "lab-faults", "test_test.go").await?;
        for (line, guess) in [
            ("rf.mu.Lock()", "missed"),
            ("rf.votedFor = args.CandidateId", "near"),
            ("isUpToDate :=", "found"),
        ] {
            let _: serde_json::Value = page.eval_async(CLICK_LINE, &[line.into()]).await?;
            page.find(&by("lab-guess").with("guess", guess)).await?;
        }
        audit_page(&page, fixture.kind, "the lesson").await?;
        page.click(&by("lab-lesson-done")).await?;
        page.find(&by("lab-kit")).await.map(drop)
    })
    .await
}

//! A recorded run on the stage: the lesson *Find the line*, *Why?*, and its frames.

use anyhow::{Context, Result, ensure};
use lab::SavedRun;
use lab_protocol::{FromLab, StageRequest, ToLab};
use lab_worker::Player;
use protocol::{FromConductor, OtherRun, ReplayResult, ToConductor};
use serde_json::json;
use tests::harness::{by, root, run_parallel};
use types::{codec, time::VirtualTime};

use crate::{own_raft::says, screens::check};

/// Chooses the line of the lesson that has the text `a[0]`.
const CHOOSE: &str = "const lines = [...document.querySelectorAll('[data-testid=own-line]')];
    lines.find((line) => line.textContent.includes(a[0])).click();
    return null;";

/// Sends the bytes `a[0]` to the trace worker and returns the FNV-1a hash of its response.
const ASK_WORKER: &str = "
    const worker = new Worker('worker.js', { type: 'module', name: 'trace' });
    const answered = new Promise((resolve) => { worker.onmessage = resolve; });
    worker.postMessage(null);
    worker.postMessage(new Uint8Array(a[0]).buffer);
    const bytes = new Uint8Array((await answered).data);
    worker.terminate();
    return bytes.reduce((hash, byte) => Math.imul(hash ^ byte, 16777619), 2166136261) >>> 0;";

#[tokio::test]
async fn trace_frames_match_native_frames() -> Result<()> {
    run_parallel(|bench| async move {
        let run = SavedRun::read(&std::fs::read(root().join("www/own-raft.lesson.run"))?)?;
        let run = OtherRun::Trace {
            lines: run.result.lines,
            at: VirtualTime::new(2_516_747),
            server: None,
            entry: 0,
            schedule: None,
        };
        let watch = ToConductor::Watch { id: 1, run };
        let question = StageRequest::Conductor(Box::new(watch.clone()));
        let question = codec::encode(&ToLab::Stage(0, question));
        let answer = Player::default()
            .handle_message(watch)
            .context("no answer")?;
        let has_frame = |result: &ReplayResult| result.frame.is_some();
        ensure!(
            matches!(&answer, FromConductor::Replay { result: Ok(it), .. } if has_frame(it)),
            "{answer:?}"
        );
        let native = codec::encode(&vec![
            FromLab::Conductor(Box::new(answer)),
            FromLab::View(Box::default()),
        ]);
        let add = |hash: u32, byte: &u8| (hash ^ u32::from(*byte)).wrapping_mul(16_777_619);
        let page = bench.page("&own_raft=1").await?;
        let hash: u32 = page.task(ASK_WORKER, &[json!(question)]).await?;
        ensure!(hash == native.iter().fold(2_166_136_261, add));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn lesson_leads_from_vote_to_buggy_line() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("&own_raft=lesson").await?;
        page.find(&by("store").with("mark", "is-broken")).await?;
        // The stage shows the request and the voter's state changes.
        let facts = "return document.querySelector('#own-evidence').textContent";
        let facts: String = page.script(facts, &[]).await?;
        ensure!(
            facts.contains("LastLogTerm") && facts.contains("votedFor"),
            "{facts}"
        );
        says(&page, "own-faults", "test_test.go").await?;
        page.click(&by("own-why").with("topic", "vote")).await?;
        says(
            &page,
            "own-answer-why",
            "although its log is more up to date",
        )
        .await?;
        page.find(&by("own-evidence")).await?.click().await?;
        says(&page, "own-answer-why", r#""call":"RequestVote""#).await?;
        for (line, guess) in [
            ("rf.mu.Lock()", "missed"),
            ("rf.votedFor = args.CandidateId", "near"),
            ("isUpToDate :=", "found"),
        ] {
            let _: serde_json::Value = page.task(CHOOSE, &[line.into()]).await?;
            page.find(&by("own-guess").with("guess", guess)).await?;
        }
        check(&page, bench.kind, "the lesson").await?;
        page.click(&by("own-lesson-done")).await?;
        page.find(&by("own-kit")).await.map(drop)
    })
    .await
}

//! Tests of *Run your own Raft*: from the first screen to the first invariant violation, and back.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::json;
use tests::harness::{Page, TIMEOUT, by, root, run_parallel, until};
use tokio::process::Command;
use types::frame::Frame;

use crate::{rows::press, screens::check};

/// A server grants its vote to every candidate.
const BUG: (&str, &str) = (
    "canVote := rf.votedFor == -1 || rf.votedFor == args.CandidateId",
    "canVote := true",
);
/// The line that such a server should not reach.
const LINE: &str = "rf.votedFor = args.CandidateId";
/// The expected cards for `tests/lab/failures`: each title, and text that the card must contain.
const ENDS: [(&str, &str); 8] = [
    ("A server panics", "return rf.log[len(rf.log)+3].Term"),
    ("Deadlock", "applyUnderLock is blocked sending on a channel"),
    ("Deadlock", "rf.mu.Lock() // never unlocked"),
    ("The test times out", "waitForCommit sleeps in a loop"),
    (
        "Out of memory",
        "copies = append(copies, make([]Entry, 1<<18))",
    ),
    ("Infinite recursion", "func (rf *Raft) recurseForever"),
    (
        "Followers keep rejecting the same entries",
        "TestStandstill3B",
    ),
    ("The test times out", "spin never returns"),
];
/// Timeout for compiling the lab and running its tests until one exposes the bug.
const SEARCH: Duration = Duration::from_secs(180);

/// Drops a file with the name `a[0]` and the bytes `a[1]` on the page.
pub(crate) const DROP: &str = "
    const data = new DataTransfer();
    data.items.add(new File([new Uint8Array(a[1])], a[0]));
    const options = { dataTransfer: data, bubbles: true, cancelable: true };
    document.body.dispatchEvent(new DragEvent('drop', options));
    return null;";

/// A module without any function.
const EMPTY: &[u8] = b"\0asm\x01\0\0\0";

/// Encodes a short WebAssembly section.
fn section(kind: u8, content: &[u8]) -> Vec<u8> {
    let length = u8::try_from(content.len()).expect("a short section");
    assert!(length < 0x80, "its length would need two bytes");
    [&[kind, length], content].concat()
}

fn name(text: &str) -> Vec<u8> {
    let length = u8::try_from(text.len()).expect("a short name");
    [&[length], text.as_bytes()].concat()
}

/// A module that imports one function.
fn importing(module: &str, function: &str) -> Vec<u8> {
    let of_type = section(1, &[1, 0x60, 0, 0]);
    let import = [vec![1], name(module), name(function), vec![0, 0]].concat();
    [EMPTY.to_vec(), of_type, section(2, &import)].concat()
}

/// A module built by a different kit version.
fn of_other_kit() -> Vec<u8> {
    let packed = [name("raftkit"), br#"{"kit":0,"tests":["TestA"]}"#.to_vec()].concat();
    [importing("raftkit", "trace"), section(0, &packed)].concat()
}

fn copy(from: &Path, to: &Path) -> Result<()> {
    std::fs::create_dir_all(to)?;
    for entry in std::fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        match entry.path().is_dir() {
            true => copy(&entry.path(), &target)?,
            false => std::fs::copy(entry.path(), &target).map(drop)?,
        }
    }
    Ok(())
}

/// Builds a solution of our lab, with one change in its code.
pub(crate) async fn build(folder: &Path, change: Option<(&str, &str)>) -> Result<PathBuf> {
    build_changed(folder, "mutex/raft.go", change).await
}

/// Builds the directory that contains a file of our lab, with one change to that file.
pub(crate) async fn build_changed(
    folder: &Path,
    file: &str,
    change: Option<(&str, &str)>,
) -> Result<PathBuf> {
    let lab = folder.join(if change.is_some() { "bug" } else { "good" });
    copy(&root().join("tests/lab"), &lab)?;
    if let Some((old, new)) = change {
        let path = lab.join(file);
        let code = std::fs::read_to_string(&path)?;
        ensure!(code.contains(old), "the solution has no line `{old}`");
        std::fs::write(&path, code.replacen(old, new, 1))?;
    }
    let solution = file.split('/').next().unwrap_or_default();
    run_kit(&lab, &format!("./{solution}")).await
}

/// Runs the kit as a student would, and returns the path of its output.
async fn run_kit(lab: &Path, solution: &str) -> Result<PathBuf> {
    let page = std::env::var("E2E_DIST").context("E2E_DIST names no page")?;
    let kit = Path::new(&page).join("raftkit.go");
    let mut command = Command::new("go");
    command.arg("run").arg(kit).arg(solution).current_dir(lab);
    let output = command.output().await.context("Go does not start")?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{errors}");
    Ok(lab.join("raft.wasm"))
}

pub(crate) async fn choose_file(page: &Page, file: &Path) -> Result<()> {
    let field = page.find(&by("own-file")).await?;
    field.send_keys(file.to_string_lossy()).await?;
    Ok(())
}

/// Stops the search, which would otherwise take a CPU core from other tests for minutes.
pub(crate) async fn stop_search(page: &Page) -> Result<()> {
    page.find_within(&by("own-stop"), TIMEOUT * 4).await?;
    page.click(&by("own-stop")).await
}

async fn drop_file(page: &Page, name: &str, bytes: &[u8]) -> Result<()> {
    let _: serde_json::Value = page.task(DROP, &[json!(name), json!(bytes)]).await?;
    Ok(())
}

/// Waits until an element contains `text`.
pub(crate) async fn says(page: &Page, id: &str, text: &str) -> Result<()> {
    until(format!("{id} says {text}"), TIMEOUT, || async {
        let shown = page.find(&by(id)).await?.text().await.unwrap_or_default();
        Ok(shown.contains(text).then_some(()))
    })
    .await
}

#[tokio::test]
async fn invalid_or_malicious_file_is_rejected() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("&own_raft=1").await?;
        let cases = [
            (
                "notes.txt",
                b"S1 leads term 4".to_vec(),
                "notes.txt is not a WebAssembly module",
            ),
            (
                "bad.wasm",
                b"\0asm\x01\0\0\0\xff".to_vec(),
                "bad.wasm is not a WebAssembly module",
            ),
            (
                "lab.wasm",
                EMPTY.to_vec(),
                "lab.wasm was not built with the kit",
            ),
            (
                "old.wasm",
                of_other_kit(),
                "old.wasm was built with a different version of the kit",
            ),
            (
                "js.wasm",
                importing("gojs", "syscall/js.valueGet"),
                "gojs.syscall/js.valueGet",
            ),
        ];
        for (name, bytes, text) in cases {
            drop_file(&page, name, &bytes).await?;
            says(&page, "own-refused", text).await?;
        }
        check(&page, bench.kind, "a refused file").await?;
        // Switch the language without a reload.
        page.click(&by("settings-open")).await?;
        page.click(&by("lang-zh")).await?;
        says(&page, "own-refused", "js.wasm 没有启动").await
    })
    .await
}

#[tokio::test]
async fn cluster_pauses_while_lab_is_open() -> Result<()> {
    run_parallel(|bench| async move {
        let page = bench.page("&welcome=1").await?;
        let leader = page.leader().await?;
        page.put("apple", "red").await?;
        page.click(&by("own-raft-open")).await?;
        page.find(&by("own-kit")).await?;
        let stands = |frame: &Frame| (!frame.pace.running).then_some(frame.now);
        let now = page.frame_with("time stands", stands).await?;
        // Shortcuts do not affect the hidden cluster.
        press(&page, " ").await?;
        ensure!(page.frame().await?.now == now);
        page.click(&by("own-raft-leave")).await?;
        let later = |frame: &Frame| (frame.now > now).then_some(());
        page.frame_with("time passes", later).await?;
        ensure!(page.leader().await?.term == leader.term);
        ensure!(page.get("apple").await?.as_deref() == Some("red"));
        Ok(())
    })
    .await
}

#[tokio::test]
async fn every_failure_kind_has_card_with_source_line() -> Result<()> {
    run_parallel(|bench| async move {
        let folder = tempfile::tempdir()?;
        copy(&root().join("tests/lab"), folder.path())?;
        for file in ["config.go", "persister.go", "raft.go"] {
            let from = folder.path().join("mutex").join(file);
            std::fs::copy(from, folder.path().join("failures").join(file))?;
        }
        let program = run_kit(folder.path(), "./failures").await?;
        let page = bench.page("&own_raft=1").await?;
        choose_file(&page, &program).await?;
        let all = "return [...document.querySelectorAll('[data-testid=own-bug]')].map((bug) =>
            bug.innerText.replaceAll('\\n', ' '));";
        let cards = until("there is a card for each end", SEARCH, || async {
            let cards: Vec<String> = page.task(all, &[]).await?;
            Ok((cards.len() >= ENDS.len()).then_some(cards))
        })
        .await?;
        stop_search(&page).await?;
        for (title, line) in ENDS {
            let is_there = |card: &String| card.starts_with(title) && card.contains(line);
            ensure!(cards.iter().any(is_there), "{title}, {line}: {cards:#?}");
        }
        check(&page, bench.kind, "every end of a run").await
    })
    .await
}

#[tokio::test]
async fn bug_is_located_and_reported_fixed_after_rebuild() -> Result<()> {
    run_parallel(|bench| async move {
        let folder = tempfile::tempdir()?;
        let (bad, good) = (
            build(folder.path(), Some(BUG)).await?,
            build(folder.path(), None).await?,
        );
        let page = bench.page("&welcome=1").await?;
        page.leader().await?;
        page.click(&by("own-raft-open")).await?;
        choose_file(&page, &bad).await?;
        page.find_within(&by("own-watch"), SEARCH).await?;
        page.click(&by("own-watch")).await?;
        says(&page, "own-run", LINE).await?;
        // The stage shows the run at the second vote and marks the voter.
        page.find(&by("store").with("mark", "is-broken")).await?;
        says(&page, "own-output", "=== RUN").await?;
        check(&page, bench.kind, "a run").await?;
        page.click(&by("own-moment")).await?;
        says(&page, "own-output", "0.").await?;
        says(&page, "own-fields", "votedFor").await?;
        // Clicks control the run, not the background cluster.
        page.click(&by("own-play")).await?;
        page.find(&by("transport-play").with("running", "true"))
            .await?;
        page.click(&by("own-back")).await?;
        says(&page, "own-title", "found").await?;
        check(&page, bench.kind, "the tests").await?;
        // The new build arrives while a run of the old one is on the stage.
        page.click(&by("own-watch")).await?;
        page.find(&by("store").with("mark", "is-broken")).await?;
        choose_file(&page, &good).await?;
        page.find_within(&by("own-earlier").with("fate", "gone"), SEARCH)
            .await?;
        ensure!(
            !page.shows(&by("store")).await?,
            "the old run is on the stage"
        );
        page.click(&by("own-stop")).await?;
        page.click(&by("own-go-on")).await?;
        page.click(&by("own-raft-leave")).await?;
        page.put("apple", "red").await
    })
    .await
}

#[tokio::test]
async fn cli_does_not_pass_tests_that_never_passed() -> Result<()> {
    let tools = std::env::var("E2E_TOOLS").context("E2E_TOOLS names no program")?;
    let page = std::env::var("E2E_DIST").context("E2E_DIST names no page")?;
    let folder = tempfile::tempdir()?;
    let skeleton = (
        "if rf.state != leader || rf.killed() {\n\t\treturn -1",
        "if true {\n\t\treturn -1",
    );
    let program = build(folder.path(), Some(skeleton)).await?;
    // Even-numbered schedules have delays, so a failure there is inconclusive.
    for (arguments, code, text) in [
        (
            ["InitialElection", "--schedules", "1"],
            0,
            "Tests: 1 passed",
        ),
        (["BasicAgree", "--schedules", "1"], 1, "1 failed"),
        (["BasicAgree", "--schedule", "2"], 2, "inconclusive: hash"),
        (["3A", "--schedules", "1"], 3, "0 inconclusive, 2 not run"),
    ] {
        let mut check = Command::new(&tools);
        check.arg("check-raft").arg(&program);
        check.args(["--runner", &page, "--jobs", "1", "--test"]);
        let output = check.args(arguments).output().await?;
        let printed = String::from_utf8_lossy(&output.stdout);
        let is_expected = output.status.code() == Some(code) && printed.contains(text);
        ensure!(is_expected, "{arguments:?}: {output:?}");
    }
    Ok(())
}

#[tokio::test]
async fn page_does_not_pass_an_inconclusive_test() -> Result<()> {
    run_parallel(|bench| async move {
        let folder = tempfile::tempdir()?;
        let head = "func TestReElection3A(t *testing.T) {";
        let skips = format!("{head} t.Skip()");
        let program = build_changed(folder.path(), "mutex/test_test.go", Some((head, &skips)));
        let page = bench.page("&own_raft=1").await?;
        choose_file(&page, &program.await?).await?;
        let row = by("own-test").with("verdict", "inconclusive");
        page.find_within(&row, SEARCH).await?;
        stop_search(&page).await?;
        says(&page, "own-title", "inconclusive").await?;
        check(&page, bench.kind, "an inconclusive test").await
    })
    .await
}

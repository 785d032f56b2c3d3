//! Tests the edit loop of *Run your own Raft* with `raftkit.go -watch`.

use std::{
    path::{Path, PathBuf},
    process::Stdio,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tests::harness::{
    Kind, Options, Page, TIMEOUT, audit_page, by, copy_dir, log_line, repo_root, run_parallel,
    until, wait_for_text,
};
use tokio::{
    io::{AsyncBufReadExt, BufReader, Lines},
    process::{Child, ChildStderr, Command},
};

use crate::support::{open_lab_with, stop_search};

/// Timeout for a build and the runs that follow it.
const BUILD_TIMEOUT: Duration = Duration::from_secs(180);
/// A line of `Start` in the reference solution.
const APPEND: &str = "rf.log = append(rf.log, Entry{rf.currentTerm, command})";
/// Replaces [`APPEND`] to lock the mutex twice.
const DOUBLE_LOCK: &str = "rf.GetState(); rf.log = append(rf.log, Entry{rf.currentTerm, command})";

/// Script that selects the test `TestBasicAgree3B`.
const SELECT_TEST: &str = "
    const list = document.querySelector('[data-testid=lab-select]');
    list.value = [...list.options].find((option) => option.text === 'TestBasicAgree3B').value;
    list.dispatchEvent(new Event('change', { bubbles: true }));
    return null;";

/// A running `raftkit -watch`, which is killed on drop.
struct Kit {
    process: Child,
    output: Lines<BufReader<ChildStderr>>,
}

impl Kit {
    /// Compiles the downloaded `raftkit.go`. Killing `go run` would leave the kit running.
    async fn compile(lab: &Path) -> Result<()> {
        until("the kit has been downloaded", TIMEOUT, || async {
            let text = std::fs::read_to_string(lab.join("raftkit.go")).unwrap_or_default();
            Ok(text.contains("pageURL = \"http").then_some(()))
        })
        .await?;
        let mut go = Command::new("go");
        let output = go.args(["build", "raftkit.go"]).current_dir(lab).output();
        let output = output.await.context("failed to run go")?;
        ensure!(output.status.success(), "{output:?}");
        Ok(())
    }

    /// Starts the kit and returns it with its link.
    async fn start(lab: &Path) -> Result<(Self, String)> {
        // Keep the saved link out of the user's cache directory, but share Go's build cache.
        let go_cache = Command::new("go").args(["env", "GOCACHE"]).output().await?;
        let mut process = Command::new(lab.join("raftkit"))
            .args(["-watch", "-no-open", "./mutex"])
            .current_dir(lab)
            .env("GOCACHE", String::from_utf8(go_cache.stdout)?.trim())
            .env("XDG_CACHE_HOME", lab.join("cache"))
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()?;
        let output = BufReader::new(process.stderr.take().context("no stderr")?).lines();
        let mut kit = Self { process, output };
        let link = kit.wait_for_line("#kit=").await?;
        Ok((kit, link))
    }

    async fn wait_for_line(&mut self, text: &str) -> Result<String> {
        loop {
            let line = tokio::time::timeout(BUILD_TIMEOUT, self.output.next_line()).await??;
            let line = line.with_context(|| format!("the kit exited before printing {text}"))?;
            if line.contains(text) {
                return Ok(line.trim().to_owned());
            }
        }
    }
}

/// The student's `raft.go`.
struct Source {
    path: PathBuf,
    correct: String,
}

impl Source {
    /// Saves the solution with `header` before it, and `append` in place of [`APPEND`].
    fn save(&self, header: &str, append: &str) -> Result<()> {
        ensure!(self.correct.contains(APPEND));
        let text = format!("{header}{}", self.correct.replace(APPEND, append));
        Ok(std::fs::write(&self.path, text)?)
    }
}

/// Saves `raftkit.go` in `lab`. WebKit's driver has no download directory, so the test reads the
/// file that the page offers.
async fn download_kit(page: &Page, lab: &Path) -> Result<()> {
    const INTERCEPT_DOWNLOAD: &str = "window.download = new Promise((done) => {
        const create = URL.createObjectURL;
        URL.createObjectURL = (blob) => {
            if (!blob.type.includes('javascript')) done(blob);
            return create(blob);
        };
        HTMLAnchorElement.prototype.click = () => {};
    });";
    if page.session.kind != Kind::WebKit {
        return page.click(&by("lab-kit")).await;
    }
    page.eval::<()>(INTERCEPT_DOWNLOAD, &[]).await?;
    page.click(&by("lab-kit")).await?;
    let text: String = page.eval_async("return (await download).text();", &[]).await?;
    Ok(std::fs::write(lab.join("raftkit.go"), text)?)
}

async fn wait_for_fate(page: &Page, fate: &str) -> Result<()> {
    let status = by("lab-earlier").with("fate", fate);
    page.find_within(&status, BUILD_TIMEOUT).await.map(drop)
}

#[tokio::test]
async fn saving_a_file_retests_its_bugs() -> Result<()> {
    run_parallel(|fixture| async move {
        let dir = tempfile::tempdir()?;
        let lab = dir.path();
        copy_dir(&repo_root().join("crates/lab/fixtures/lab"), lab)?;
        let path = lab.join("mutex/raft.go");
        let correct = std::fs::read_to_string(&path)?;
        let source = Source { path, correct };
        let options = Options { downloads: Some(lab.to_owned()), ..Options::default() };
        let page = open_lab_with(&fixture, &options, "").await?;
        download_kit(&page, lab).await?;
        Kit::compile(lab).await?;
        let (mut kit, link) = Kit::start(lab).await?;
        page.session.driver.goto(link.as_str()).await?;
        kit.wait_for_line("Built").await?;
        page.find_within(&by("lab-select"), BUILD_TIMEOUT).await?;
        page.eval_async::<Value>(SELECT_TEST, &[]).await?;
        let skipped = by("lab-test").with("verdict", "skipped");
        page.find(&skipped).await?;

        source.save("", DOUBLE_LOCK)?;
        kit.wait_for_line("Built").await?;
        wait_for_fate(&page, "new").await?;
        wait_for_text(&page, "lab-bug", "Deadlock").await?;

        // The bug moves to another line. Its status changes when the first rerun has finished.
        let saved = Instant::now();
        source.save("// A comment.\n\n", DOUBLE_LOCK)?;
        let built = kit.wait_for_line("Built").await?;
        wait_for_fate(&page, "stays").await?;
        let seconds = saved.elapsed().as_secs_f64();
        log_line(&format!("Save to first rerun: {seconds:.1} s. {built}"));

        source.save("", "missing()")?;
        kit.wait_for_line("undefined: missing").await?;
        wait_for_text(&page, "lab-refused", "undefined: missing").await?;
        stop_search(&page).await?;
        audit_page(&page, fixture.kind, "a compile error").await?;

        kit.process.kill().await?;
        wait_for_text(&page, "lab-refused", "Not connected").await?;
        source.save("", APPEND)?;
        let (_kit, same_link) = Kit::start(lab).await?;
        ensure!(same_link == link);
        wait_for_fate(&page, "gone").await?;

        page.session.driver.refresh().await?;
        page.find_within(&skipped, BUILD_TIMEOUT).await?;
        stop_search(&page).await
    })
    .await
}

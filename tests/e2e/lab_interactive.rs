//! Tests interactive control of a student's servers. The lab worker runs in Node and receives the
//! same messages as in the page.

use std::{path::Path, process::Stdio};

use anyhow::{Context, Result, bail, ensure};
use frames::{
    Frame, ProcessStatus,
    action::{Action, ActionOutcome, Misuse},
};
use lab_protocol::{FromLab, StageRequest, ToLab, Watch};
use protocol::{FromConductor, Goal, ReplayJob, ReplayResult, ToConductor};
use tests::harness::{Dot, Page, TIMEOUT, build_lab, by, choose_file, run_parallel, until};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    process::{Child, ChildStdin, ChildStdout, Command},
};
use types::{
    codec,
    id::{RegionId, StoreId},
    raft::Role,
    time::VirtualTime,
    verdict::Invariant,
};

use crate::{
    lab::{stop_search, wait_for_text},
    rows::press,
    screens::audit_page,
};

const NODE_LAUNCHER_SCRIPT: &str = include_str!("../../crates/dev/cli/src/check_raft/launcher.mjs");
/// An `(old, new)` source patch that stops a leader from stepping down when it sees a newer term.
const NO_STEP_DOWN_ON_HIGHER_TERM: (&str, &str) = ("\trf.state = follower\n\tif term", "\tif term");
/// The lab test to run. `TEST_INDEX` is its position in the test list.
const TEST_NAME: &str = "TestFailAgree3B";
const TEST_INDEX: u16 = 4;
const FIVE_SERVERS: StageRequest = StageRequest::StartServers { delay_us: 8_000 };

/// The lab worker, running in a Node process that is killed on drop.
struct LabWorker {
    _process: Child,
    stdin: ChildStdin,
    stdout: ChildStdout,
}

impl LabWorker {
    async fn spawn(program: &Path) -> Result<Self> {
        let page = std::env::var("E2E_DIST").context("E2E_DIST is not set")?;
        let mut command = Command::new("node");
        command.args(["--input-type=module", "--eval", NODE_LAUNCHER_SCRIPT, "--", &page]);
        command.arg(program).arg("trace").kill_on_drop(true);
        command.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut process = command.spawn().context("failed to run node")?;
        let (stdin, stdout) = (process.stdin.take(), process.stdout.take());
        let mut worker = Self {
            _process: process,
            stdin: stdin.context("stdin is not piped")?,
            stdout: stdout.context("stdout is not piped")?,
        };
        worker.send(&std::fs::read(program)?).await?;
        Ok(worker)
    }

    async fn send(&mut self, bytes: &[u8]) -> Result<()> {
        let length = u32::try_from(bytes.len())?;
        self.stdin.write_all(&length.to_le_bytes()).await?;
        self.stdin.write_all(bytes).await?;
        Ok(self.stdin.flush().await?)
    }

    /// Sends `request`, and returns the first reply.
    async fn request(&mut self, request: StageRequest) -> Result<Option<FromLab>> {
        self.send(&codec::encode(&ToLab::Stage(0, request))).await?;
        let length = self.stdout.read_u32_le().await.context("failed to read the response")?;
        let mut bytes = vec![0; usize::try_from(length)?];
        self.stdout.read_exact(&mut bytes).await?;
        Ok(codec::decode::<Vec<FromLab>>(&bytes)?.into_iter().next())
    }

    async fn open(&mut self, request: StageRequest) -> Result<ReplayResult> {
        match self.request(request).await? {
            Some(FromLab::Watch(_, result)) => Ok((*result)?),
            other => bail!("{other:?}"),
        }
    }

    async fn call(&mut self, message: ToConductor) -> Result<FromConductor> {
        let request = StageRequest::Conductor(Box::new(message));
        match self.request(request).await? {
            Some(FromLab::Conductor(response)) => Ok(*response),
            other => bail!("{other:?}"),
        }
    }

    async fn request_replay(&mut self, message: ToConductor) -> Result<ReplayResult> {
        match self.call(message).await? {
            FromConductor::Replay { result, .. } => Ok(result?),
            other => bail!("{other:?}"),
        }
    }

    async fn send_action(&mut self, action: Action) -> Result<Result<ActionOutcome, Misuse>> {
        match self.call(ToConductor::Act { id: 1, action }).await? {
            FromConductor::Acted { result, .. } => Ok(result),
            other => bail!("{other:?}"),
        }
    }

    /// Seeks to `ms` virtual milliseconds. Returns the frame and any invariant violated by then.
    async fn seek(&mut self, ms: u64) -> Result<(Frame, Option<Invariant>)> {
        let job = ReplayJob::Go {
            to: Goal::Time(VirtualTime::new(ms * 1_000)),
            region: RegionId::new(1),
        };
        let result = self.request_replay(ToConductor::Replay { id: 1, job }).await?;
        let violated = result.violation.map(|violation| violation.invariant);
        Ok((*result.frame.context("no frame")?, violated))
    }
}

/// The running leader with the highest term.
fn find_leader(frame: &Frame) -> Result<StoreId> {
    let is_leader = |store: &&frames::StoreFrame| {
        store.role == Role::Leader && store.status == ProcessStatus::Up
    };
    let leaders = frame.stores.iter().filter(is_leader);
    let newest = leaders.max_by_key(|store| store.term);
    newest.map(|store| store.id).context("no leader")
}

/// Returns an action that partitions `server` from all other servers.
fn isolation_action(frame: &Frame, server: StoreId) -> Action {
    let others = frame.stores.iter().map(|store| store.id);
    let others = others.filter(|store| *store != server).collect();
    Action::Partition { groups: vec![vec![server], others] }
}

fn put_action(text: &'static str) -> Action {
    Action::Submit {
        command: types::store::Command::Put {
            cf: types::store::ColumnFamily::Default,
            key: text.into(),
            value: Vec::new().into(),
        },
        via: None,
    }
}

/// Isolates the leader, then crashes and restarts its successor. Returns the observed frames.
async fn run_fault_sequence(worker: &mut LabWorker) -> Result<Vec<Frame>> {
    worker.open(FIVE_SERVERS).await?;
    let (initial, _) = worker.seek(1_500).await?;
    let first = find_leader(&initial)?;
    worker.send_action(isolation_action(&initial, first)).await??;
    let (partitioned, _) = worker.seek(3_500).await?;
    let second = find_leader(&partitioned)?;
    ensure!(
        second != first && partitioned.blocked.len() == 8,
        "expected a partition and a leader other than {first}"
    );
    worker.send_action(put_action("101")).await??;
    let (written, _) = worker.seek(4_000).await?;
    let commits = written.stores.iter().map(|store| store.commit.get());
    ensure!(commits.clone().filter(|commit| *commit == 1).count() == 4);
    worker.send_action(Action::Heal).await??;
    worker.send_action(Action::Crash { store: second }).await??;
    let second_crash = worker.send_action(Action::Crash { store: second }).await?;
    ensure!(second_crash == Err(Misuse::NotRunning { store: second }));
    let (crashed, _) = worker.seek(6_000).await?;
    ensure!(find_leader(&crashed)? != second);
    worker.send_action(Action::Start { store: second }).await??;
    worker.send_action(put_action("102")).await??;
    let (recovered, violated) = worker.seek(7_500).await?;
    ensure!(violated.is_none(), "{violated:?}");
    let all_caught_up = recovered
        .stores
        .iter()
        .all(|store| store.status == ProcessStatus::Up && store.commit.get() >= 2);
    ensure!(all_caught_up, "{:#?}", recovered.stores);
    Ok(vec![initial, partitioned, written, crashed, recovered])
}

/// Crashes the leader in the middle of a lab test, and checks that the run is unchanged up to that
/// point.
async fn check_crash_during_test(worker: &mut LabWorker, program: &Path, dir: &Path) -> Result<()> {
    let tools = std::env::var("E2E_TOOLS").context("E2E_TOOLS is not set")?;
    let page = std::env::var("E2E_DIST").context("E2E_DIST is not set")?;
    let trace = dir.join("run.jsonl");
    let mut command = Command::new(tools);
    command.arg("check-raft").arg(program).arg("--trace").arg(&trace);
    command.args(["--runner", &page, "--test", TEST_NAME, "--schedule", "1"]);
    let output = command.output().await.context("failed to run check-raft")?;
    ensure!(output.status.success(), "{output:?}");
    let watch = Watch {
        at: VirtualTime::new(1_234_000),
        schedule: Some((TEST_INDEX, 1)),
        ..Watch::default()
    };
    let lines = std::fs::read(&trace)?;
    let opened = worker.open(StageRequest::OpenTrace(watch, lines)).await?;
    let shown = opened.frame.context("no frame")?;
    let store = find_leader(&shown)?;
    worker.send_action(Action::Crash { store }).await??;
    let (before, _) = worker.seek(1_233).await?;
    ensure!(before.stores == shown.stores, "the run diverged before the crash");
    // The lab test has already isolated one of its three servers, which blocks four one-way links.
    // After the user's action, the lab test injects no more faults.
    ensure!(shown.blocked.len() == 4, "{:?}", shown.blocked);
    worker.seek(1_500).await?;
    worker.send_action(Action::Heal).await??;
    let (after, _) = worker.seek(4_000).await?;
    let new = find_leader(&after)?;
    ensure!(new != store && after.blocked.is_empty(), "{:?}", after.blocked);
    Ok(())
}

#[tokio::test]
async fn interactive_session_is_deterministic() -> Result<()> {
    run_parallel(|_| async {
        let dir = tempfile::tempdir()?;
        let program = build_lab(dir.path(), None).await?;
        let mut worker = LabWorker::spawn(&program).await?;
        let first = run_fault_sequence(&mut worker).await?;
        ensure!(run_fault_sequence(&mut worker).await? == first, "the runs differ");
        // Rewinding and then performing a different action makes the run diverge.
        let (earlier, _) = worker.seek(3_500).await?;
        ensure!(earlier.stores == first[1].stores);
        worker.send_action(Action::Heal).await??;
        let (other, _) = worker.seek(5_000).await?;
        ensure!(
            other.blocked.is_empty()
                && other.stores.iter().all(|store| store.status == ProcessStatus::Up)
        );
        check_crash_during_test(&mut worker, &program, dir.path()).await
    })
    .await
}

/// Script that checks whether a message stays in flight for at least three more milliseconds. The
/// servers run in steps of one millisecond, so a message that is about to arrive cannot be held.
const HAS_HOLDABLE_MESSAGE: &str = "
    const now = Number(document.querySelector('[data-testid=past]').dataset.now);
    const messages = [...document.querySelectorAll('[data-testid=message]')];
    return messages.some(({ dataset }) => dataset.sent <= now && dataset.due >= now + 3000);";

/// Script that clicks the element `a[0]` unless another message covers it, and returns whether it
/// did. The check and the click are atomic, because other messages may still be moving.
const CLICK_IF_ON_TOP: &str = "
    const pill = document.querySelector(a[0]);
    if (!pill) return false;
    const { x, y, width, height } = pill.getBoundingClientRect();
    const top = document.elementFromPoint(x + width / 2, y + height / 2);
    if (!pill.closest('[data-testid=message]').contains(top)) return false;
    top.dispatchEvent(new MouseEvent('click', { bubbles: true }));
    return true;";

/// Advances paused servers by one step, and waits for the result.
async fn step_forward(page: &Page) -> Result<()> {
    page.click(&by("transport-step")).await?;
    page.wait_for_data(&by("past"), "moving", "false").await
}

/// Checks that a held message stays in flight while time passes, until the user releases it.
async fn check_message_hold_and_release(page: &Page) -> Result<()> {
    let (held, play) = (by("message").with("held", "hand"), by("transport-play"));
    page.click(&play).await?;
    page.wait_for_data(&play, "running", "false").await?;
    until("a message can be held", TIMEOUT, || async {
        step_forward(page).await?;
        let can_hold: bool = page.eval(HAS_HOLDABLE_MESSAGE, &[]).await?;
        Ok(can_hold.then_some(()))
    })
    .await?;
    // Select the message that arrives last.
    press(page, "N").await?;
    page.click(&by("menu-hold")).await?;
    page.find(&held).await?;
    for running in ["true", "false"] {
        page.click(&play).await?;
        page.wait_for_data(&play, "running", running).await?;
    }
    // Another message may be covering the held one. If so, advance time until it can be clicked.
    let pill = [serde_json::json!(held.to_string())];
    until("the held message is clicked", TIMEOUT, || async {
        let is_clicked: bool = page.eval_async(CLICK_IF_ON_TOP, &pill).await?;
        if !is_clicked {
            step_forward(page).await?;
        }
        Ok(is_clicked.then_some(()))
    })
    .await?;
    page.click(&by("menu-release")).await?;
    until("no message is held", TIMEOUT, || async {
        Ok(page.datasets::<Dot>(&held).await?.is_empty().then_some(()))
    })
    .await
}

#[tokio::test]
async fn interactive_servers_accept_commands_and_faults() -> Result<()> {
    run_parallel(|fixture| async move {
        let dir = tempfile::tempdir()?;
        let program = build_lab(dir.path(), None).await?;
        let page = fixture.page("&lab=1").await?;
        choose_file(&page, &program).await?;
        stop_search(&page).await?;
        page.click(&by("lab-servers")).await?;
        page.find(&by("lab-live")).await?;
        page.click(&by("store").with("store", "1")).await?;
        page.find(&by("lab-fields").with("server", "1")).await?;
        page.click(&by("lab-command-send")).await?;
        wait_for_text(&page, "lab-fields", "commitIndex 1").await?;
        // Hold a message before crashing a server, because messages to a crashed server may be
        // lost.
        check_message_hold_and_release(&page).await?;
        page.click(&by("transport-play")).await?;
        page.click(&by("store").with("store", "1")).await?;
        page.find(&by("lab-fields").with("server", "1")).await?;
        page.click(&by("do-crash")).await?;
        page.find(&by("store").with("store", "1").with("status", "crashed")).await?;
        audit_page(&page, fixture.kind, "live servers").await?;
        page.click(&by("lab-back")).await?;
        page.find(&by("lab-title")).await?;
        Ok(())
    })
    .await
}

mod chromium {
    use super::*;

    #[tokio::test]
    async fn violation_stops_interactive_servers() -> Result<()> {
        run_parallel(|_| async {
            let dir = tempfile::tempdir()?;
            let program = build_lab(dir.path(), Some(NO_STEP_DOWN_ON_HIGHER_TERM)).await?;
            let mut worker = LabWorker::spawn(&program).await?;
            worker.open(FIVE_SERVERS).await?;
            let (initial, _) = worker.seek(1_500).await?;
            let first = find_leader(&initial)?;
            worker.send_action(isolation_action(&initial, first)).await??;
            let (_, early) = worker.seek(3_500).await?;
            worker.send_action(Action::Heal).await??;
            let (end, violated) = worker.seek(9_000).await?;
            ensure!(early.is_none() && violated.is_some(), "{early:?}, {violated:?}");
            ensure!(end.now < VirtualTime::new(9_000_000), "the run did not stop");
            Ok(())
        })
        .await
    }
}

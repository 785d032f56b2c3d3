//! Tests interactive control of a student's servers. The lab worker runs in Node and receives the
//! same messages as in the page.

use std::path::Path;
use std::process::Stdio;

use anyhow::{Context, Result, bail, ensure};
use lab_protocol::{FromLab, StageRequest, ToLab};
use protocol::{FromConductor, Goal, OtherRun, ReplayJob, ReplayResult, ToConductor};
use tests::harness::{Dot, Page, TIMEOUT, by, run_parallel, until};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    process::{Child, ChildStdin, ChildStdout, Command},
};
use types::{
    action::{Action, ActionOutcome, Misuse},
    codec,
    frame::{Frame, ProcessStatus},
    id::{RegionId, StoreId},
    raft::Role,
    time::VirtualTime,
    verdict::Invariant,
};

use crate::{
    own_raft::{build, choose_file, says, stop_search},
    rows::press,
    screens::check,
};

const LAUNCHER: &str = include_str!("../../crates/dev/cli/src/check_raft/launcher.mjs");
/// A leader keeps its role when it learns of a newer term.
const NO_STEP_DOWN: (&str, &str) = ("\trf.state = follower\n\tif term", "\tif term");
/// A test of our lab, and its index in the test list.
const TEST: &str = "TestFailAgree3B";
const TEST_PLACE: u16 = 4;
const SERVERS: OtherRun = OtherRun::Servers {
    servers: 5,
    delay_us: 8_000,
    seed: 1,
};

/// The worker, in a process that is killed on drop.
struct Stage {
    _process: Child,
    questions: ChildStdin,
    answers: ChildStdout,
}

impl Stage {
    async fn open(program: &Path) -> Result<Self> {
        let page = std::env::var("E2E_DIST").context("E2E_DIST names no page")?;
        let mut command = Command::new("node");
        command.args(["--input-type=module", "--eval", LAUNCHER, "--", &page]);
        command.arg(program).arg("trace").kill_on_drop(true);
        command.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut process = command.spawn().context("Node does not start")?;
        let (questions, answers) = (process.stdin.take(), process.stdout.take());
        let mut stage = Self {
            _process: process,
            questions: questions.context("no input")?,
            answers: answers.context("no output")?,
        };
        stage.send(&std::fs::read(program)?).await?;
        Ok(stage)
    }

    async fn send(&mut self, bytes: &[u8]) -> Result<()> {
        let length = u32::try_from(bytes.len())?;
        self.questions.write_all(&length.to_le_bytes()).await?;
        self.questions.write_all(bytes).await?;
        Ok(self.questions.flush().await?)
    }

    async fn ask(&mut self, message: ToConductor) -> Result<FromConductor> {
        let request = ToLab::Stage(0, StageRequest::Conductor(Box::new(message)));
        self.send(&codec::encode(&request)).await?;
        let length = self.answers.read_u32_le().await.context("no answer")?;
        let mut bytes = vec![0; usize::try_from(length)?];
        self.answers.read_exact(&mut bytes).await?;
        match codec::decode::<Vec<FromLab>>(&bytes)?.into_iter().next() {
            Some(FromLab::Conductor(answer)) => Ok(*answer),
            other => bail!("{other:?}"),
        }
    }

    async fn replay(&mut self, message: ToConductor) -> Result<ReplayResult> {
        match self.ask(message).await? {
            FromConductor::Replay { result, .. } => Ok(result?),
            other => bail!("{other:?}"),
        }
    }

    async fn act(&mut self, action: Action) -> Result<Result<ActionOutcome, Misuse>> {
        match self.ask(ToConductor::Act { id: 1, action }).await? {
            FromConductor::Acted { result, .. } => Ok(result),
            other => bail!("{other:?}"),
        }
    }

    /// Seeks to `ms` virtual milliseconds. Returns the frame and any invariant violated by then.
    async fn go(&mut self, ms: u64) -> Result<(Frame, Option<Invariant>)> {
        let job = ReplayJob::Go {
            to: Goal::Time(VirtualTime::new(ms * 1_000)),
            region: RegionId::new(1),
        };
        let result = self.replay(ToConductor::Replay { id: 1, job }).await?;
        let broken = result.violation.map(|violation| violation.invariant);
        Ok((*result.frame.context("no frame")?, broken))
    }
}

/// The running leader with the highest term.
fn leader(frame: &Frame) -> Result<StoreId> {
    let leads = |store: &&types::frame::StoreFrame| {
        store.role == Role::Leader && store.life == ProcessStatus::Up
    };
    let leaders = frame.stores.iter().filter(leads);
    let newest = leaders.max_by_key(|store| store.term);
    newest.map(|store| store.id).context("nobody leads")
}

/// Separates a server from all others.
fn isolated(frame: &Frame, server: StoreId) -> Action {
    let others = frame.stores.iter().map(|store| store.id);
    let others = others.filter(|store| *store != server).collect();
    Action::Partition {
        groups: vec![vec![server], others],
    }
}

fn command(text: &'static str) -> Action {
    Action::Submit {
        command: types::store::Command::Put {
            cf: types::store::ColumnFamily::Default,
            key: text.into(),
            value: Vec::new().into(),
        },
        via: None,
    }
}

/// Isolates the leader, then crashes and restarts the next one. Returns the observed frames.
async fn play(stage: &mut Stage) -> Result<Vec<Frame>> {
    let run = SERVERS;
    stage.replay(ToConductor::Watch { id: 1, run }).await?;
    let (begin, _) = stage.go(1_500).await?;
    let first = leader(&begin)?;
    stage.act(isolated(&begin, first)).await??;
    let (parted, _) = stage.go(3_500).await?;
    let second = leader(&parted)?;
    ensure!(
        second != first && parted.blocked.len() == 8,
        "{first} leads"
    );
    stage.act(command("101")).await??;
    let (written, _) = stage.go(4_000).await?;
    let commits = written.stores.iter().map(|store| store.commit.get());
    ensure!(commits.clone().filter(|commit| *commit == 1).count() == 4);
    stage.act(Action::Heal).await??;
    stage.act(Action::Crash { store: second }).await??;
    let refused = stage.act(Action::Crash { store: second }).await?;
    ensure!(refused == Err(Misuse::NotRunning { store: second }));
    let (crashed, _) = stage.go(6_000).await?;
    ensure!(leader(&crashed)? != second);
    stage.act(Action::Start { store: second }).await??;
    stage.act(command("102")).await??;
    let (whole, broken) = stage.go(7_500).await?;
    ensure!(broken.is_none(), "{broken:?}");
    let has_all = whole
        .stores
        .iter()
        .all(|store| store.life == ProcessStatus::Up && store.commit.get() >= 2);
    ensure!(has_all, "{:#?}", whole.stores);
    Ok(vec![begin, parted, written, crashed, whole])
}

/// The user crashes the leader in the middle of a test. The run is unchanged up to that point.
async fn goes_on_from_a_test(stage: &mut Stage, program: &Path, folder: &Path) -> Result<()> {
    let tools = std::env::var("E2E_TOOLS").context("E2E_TOOLS names no program")?;
    let page = std::env::var("E2E_DIST").context("E2E_DIST names no page")?;
    let trace = folder.join("run.jsonl");
    let mut command = Command::new(tools);
    command
        .arg("check-raft")
        .arg(program)
        .arg("--trace")
        .arg(&trace);
    command.args(["--runner", &page, "--test", TEST, "--schedule", "1"]);
    let output = command.output().await.context("the tools do not start")?;
    ensure!(output.status.success(), "{output:?}");
    let run = OtherRun::Trace {
        lines: std::fs::read(&trace)?,
        at: VirtualTime::new(1_234_000),
        server: None,
        entry: 0,
        schedule: Some((TEST_PLACE, 1)),
    };
    let opened = stage.replay(ToConductor::Watch { id: 1, run }).await?;
    let shown = opened.frame.context("no frame")?;
    let store = leader(&shown)?;
    stage.act(Action::Crash { store }).await??;
    let (before, _) = stage.go(1_233).await?;
    ensure!(before.stores == shown.stores, "it is another run");
    // The test had already isolated a third server, and injects no further faults.
    ensure!(shown.blocked.len() == 4, "{:?}", shown.blocked);
    stage.go(1_500).await?;
    stage.act(Action::Heal).await??;
    let (after, _) = stage.go(4_000).await?;
    let new = leader(&after)?;
    ensure!(
        new != store && after.blocked.is_empty(),
        "{:?}",
        after.blocked
    );
    Ok(())
}

#[tokio::test]
async fn interactive_session_is_deterministic() -> Result<()> {
    run_parallel(|_| async {
        let folder = tempfile::tempdir()?;
        let program = build(folder.path(), None).await?;
        let mut stage = Stage::open(&program).await?;
        let first = play(&mut stage).await?;
        ensure!(play(&mut stage).await? == first, "another run");
        // An action at an earlier moment makes the run diverge.
        let (earlier, _) = stage.go(3_500).await?;
        ensure!(earlier.stores == first[1].stores);
        stage.act(Action::Heal).await??;
        let (other, _) = stage.go(5_000).await?;
        ensure!(
            other.blocked.is_empty()
                && other.stores.iter().all(|one| one.life == ProcessStatus::Up)
        );
        goes_on_from_a_test(&mut stage, &program, folder.path()).await
    })
    .await
}

/// A held message stays in flight while time passes, until the user releases it.
async fn hold_and_release(page: &Page) -> Result<()> {
    let (held, play) = (by("message").with("held", "hand"), by("transport-play"));
    page.click(&play).await?;
    page.data_is(&play, "running", "false").await?;
    // Heartbeats are sent together, so an extra step is harmless.
    until("a message is on its way", TIMEOUT, || async {
        page.click(&by("past-forward")).await?;
        Ok((!page.dots().await?.is_empty()).then_some(()))
    })
    .await?;
    press(page, "n").await?;
    page.click(&by("menu-hold")).await?;
    page.find(&held).await?;
    for running in ["true", "false"] {
        page.click(&play).await?;
        page.data_is(&play, "running", running).await?;
    }
    // Another message may be covering it. If so, advance time.
    let pill = held.clone().inside("pill");
    let is_on_top = "const pill = document.querySelector(a[0]);
        const { x, y, width, height } = pill.getBoundingClientRect();
        const top = document.elementFromPoint(x + width / 2, y + height / 2);
        return pill.closest('[data-testid=message]').contains(top);";
    until("the held message is on top", TIMEOUT, || async {
        let is_on_top: bool = page
            .task(is_on_top, &[serde_json::json!(pill.to_string())])
            .await?;
        if !is_on_top {
            page.click(&by("past-forward")).await?;
        }
        Ok(is_on_top.then_some(()))
    })
    .await?;
    page.press_on(&pill).await?;
    page.click(&by("menu-release")).await?;
    until("no message is held", TIMEOUT, || async {
        Ok(page.data::<Dot>(&held).await?.is_empty().then_some(()))
    })
    .await
}

#[tokio::test]
async fn servers_without_test_can_be_crashed_on_stage() -> Result<()> {
    run_parallel(|bench| async move {
        let folder = tempfile::tempdir()?;
        let program = build(folder.path(), None).await?;
        let page = bench.page("&own_raft=1").await?;
        choose_file(&page, &program).await?;
        stop_search(&page).await?;
        page.click(&by("own-servers")).await?;
        page.find(&by("own-live")).await?;
        page.click(&by("store").with("store", "1")).await?;
        page.find(&by("own-fields").with("server", "1")).await?;
        page.click(&by("own-command-send")).await?;
        says(&page, "own-fields", "commitIndex 1").await?;
        // Before the crash, because a message to a crashed server may be lost already.
        hold_and_release(&page).await?;
        page.click(&by("transport-play")).await?;
        page.click(&by("store").with("store", "1")).await?;
        page.find(&by("own-fields").with("server", "1")).await?;
        page.click(&by("do-crash")).await?;
        page.find(&by("store").with("store", "1").with("life", "crashed"))
            .await?;
        check(&page, bench.kind, "live servers").await?;
        page.click(&by("own-back")).await?;
        page.find(&by("own-title")).await?;
        Ok(())
    })
    .await
}

#[tokio::test]
async fn violation_stops_interactive_servers() -> Result<()> {
    run_parallel(|_| async {
        let folder = tempfile::tempdir()?;
        let program = build(folder.path(), Some(NO_STEP_DOWN)).await?;
        let mut stage = Stage::open(&program).await?;
        let run = SERVERS;
        stage.replay(ToConductor::Watch { id: 1, run }).await?;
        let (begin, _) = stage.go(1_500).await?;
        let first = leader(&begin)?;
        stage.act(isolated(&begin, first)).await??;
        let (_, early) = stage.go(3_500).await?;
        stage.act(Action::Heal).await??;
        let (end, broken) = stage.go(9_000).await?;
        ensure!(early.is_none() && broken.is_some(), "{early:?}, {broken:?}");
        ensure!(end.now < VirtualTime::new(9_000_000), "the servers went on");
        Ok(())
    })
    .await
}

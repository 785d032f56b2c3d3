//! Controls and inspects the cluster through the page's test hooks (`?hooks=1`).

use std::{sync::Arc, time::Duration};

use anyhow::{Context, Result, bail};
use frames::{
    Frame, OperationState, ProcessStatus, StoreFrame,
    action::{Action, ActionError, ActionOutcome},
};
use protocol::{
    Answer, Hashes, Hook, Query, QueryError, ReplayError, ReplayJob, ReplayResult, Run,
};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use types::{
    disk::DiskImage,
    event::EventId,
    id::{OperationId, StoreId},
    raft::Role,
    store::{Command, CommandResult},
    view::RowsView,
};

use super::{
    browser::{Session, from_json},
    wait::{TIMEOUT, until},
};

/// Maximum number of events that [`Page::step_until`] processes.
const MAX_STEPS: u32 = 1_000;

/// A browser window that shows the page with `?hooks=1`.
#[derive(Debug, Clone)]
pub struct Page {
    /// The browser that owns the window.
    pub session: Arc<Session>,
    /// The page's URL.
    pub url: String,
}

impl Page {
    /// Creates a handle without navigating to `url` yet.
    #[must_use]
    pub fn new(session: Arc<Session>, url: &str) -> Self {
        Self { session, url: url.to_owned() }
    }

    /// Navigates to the page and waits until the cluster is open and rendered.
    ///
    /// # Errors
    ///
    /// Fails if navigation fails or the cluster does not open in time.
    pub async fn open(&self) -> Result<()> {
        self.session.driver.goto(self.url.as_str()).await?;
        self.wait_until_open().await
    }

    /// Waits until the cluster is open and rendered.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn wait_until_open(&self) -> Result<()> {
        self.wait_for_phase("open").await?;
        until("the first frame is rendered", TIMEOUT, || async {
            Ok(self.try_latest_frame().await?.map(drop))
        })
        .await
    }

    /// Waits until the page's `data-phase` attribute equals `expected`.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn wait_for_phase(&self, expected: &str) -> Result<()> {
        let description = format!("the page is in phase {expected}");
        let script = "return document.documentElement.dataset.phase ?? ''";
        until(description, TIMEOUT, || async {
            let phase: String = self.eval(script, &[]).await?;
            Ok((phase == expected).then_some(()))
        })
        .await
    }

    /// Runs a script and returns its result.
    ///
    /// # Errors
    ///
    /// Fails if the script throws or its result cannot be deserialized as `T`.
    pub async fn eval<T: DeserializeOwned>(&self, script: &str, args: &[Value]) -> Result<T> {
        let driver = &self.session.driver;
        let returned = driver.execute(script, args.to_vec()).await;
        from_json(returned.with_context(|| format!("script: {script}"))?.json())
    }

    /// Runs `body` as an async function and returns its result. The arguments are in the array `a`.
    ///
    /// # Errors
    ///
    /// Fails if the script throws or its result cannot be deserialized as `T`.
    pub async fn eval_async<T: DeserializeOwned>(&self, body: &str, args: &[Value]) -> Result<T> {
        let script = format!(
            "const done = arguments[arguments.length - 1];
             const a = Array.prototype.slice.call(arguments, 0, -1);
             (async () => {{ {body} }})().then(
                 (ok) => done({{ ok: ok ?? null }}),
                 (error) => done({{ error: String(error) + '\\n' + (error?.stack ?? '') }}));"
        );
        let returned = self
            .session
            .driver
            .execute_async(script, args.to_vec())
            .await
            .with_context(|| format!("task: {body}"))?;
        let value = returned.json();
        if let Some(error) = value.get("error") {
            bail!("the page threw {error} in: {body}");
        }
        from_json(value.get("ok").unwrap_or(&Value::Null))
    }

    async fn call_hook<Q: Serialize, A: DeserializeOwned>(
        &self,
        method: &str,
        request: &Q,
    ) -> Result<A> {
        let text = serde_json::to_string(request).context("failed to serialize the request")?;
        let body = "return await window.playground[a[0]](a[1]);";
        let answer: String = self.eval_async(body, &[json!(method), json!(text)]).await?;
        serde_json::from_str(&answer).with_context(|| format!("{method}({text}) returned {answer}"))
    }

    async fn call_hook_without_response<Q: Serialize>(
        &self,
        method: &str,
        message: &Q,
    ) -> Result<()> {
        let text = serde_json::to_string(message).context("failed to serialize the message")?;
        let body = "await window.playground[a[0]](a[1]);";
        let _: Value = self.eval_async(body, &[json!(method), json!(text)]).await?;
        Ok(())
    }

    /// Sends an action to the cluster.
    ///
    /// # Errors
    ///
    /// Fails if the action is rejected or the page does not respond.
    pub async fn act(&self, action: Action) -> Result<ActionOutcome> {
        let outcome: Result<ActionOutcome, ActionError> = self.call_hook("act", &action).await?;
        outcome.with_context(|| format!("action rejected: {action:?}"))
    }

    /// Crashes a store.
    ///
    /// # Errors
    ///
    /// Fails if the store is not running.
    pub async fn crash(&self, store: StoreId) -> Result<()> {
        self.act(Action::Crash { store }).await.map(drop)
    }

    /// Starts a store.
    ///
    /// # Errors
    ///
    /// Fails if the store is already running.
    pub async fn start_store(&self, store: StoreId) -> Result<()> {
        self.act(Action::Start { store }).await.map(drop)
    }

    /// Partitions the network into groups.
    ///
    /// # Errors
    ///
    /// Fails unless the groups contain every store exactly once.
    pub async fn partition(&self, groups: &[Vec<StoreId>]) -> Result<()> {
        self.act(Action::Partition { groups: groups.to_vec() }).await.map(drop)
    }

    /// Submits a key-value command through the simulated client, without waiting for its result.
    ///
    /// # Errors
    ///
    /// Fails if the command is rejected.
    pub async fn submit(&self, command: Command, via: Option<StoreId>) -> Result<OperationId> {
        match self.act(Action::Submit { command, via }).await? {
            ActionOutcome::Submitted(id) => Ok(id),
            ActionOutcome::Done | ActionOutcome::StoreAssigned(_) => {
                bail!("submitting a command returned no operation ID")
            }
        }
    }

    /// Waits for the result of an operation. A client timeout does not end the wait, because the
    /// reply of a stalled store still resolves the operation.
    ///
    /// # Errors
    ///
    /// Fails on timeout, or if the operation does not succeed.
    pub async fn wait_for_result(&self, id: OperationId) -> Result<CommandResult> {
        until(format!("{id} completes"), TIMEOUT, || async {
            let found =
                self.frame().await?.operations.into_iter().find(|operation| operation.id == id);
            match found.map(|operation| operation.state) {
                None | Some(OperationState::Open | OperationState::Unknown { .. }) => Ok(None),
                Some(OperationState::Done { result, .. }) => Ok(Some(result)),
                Some(other) => bail!("{id} ended as {other:?}"),
            }
        })
        .await
    }

    /// Executes a command and returns its result. The client routes it to the leader.
    ///
    /// # Errors
    ///
    /// Fails if the command does not succeed.
    pub async fn execute(&self, command: Command) -> Result<CommandResult> {
        let id = self.submit(command.clone(), None).await?;
        let result = self.wait_for_result(id).await;
        result.with_context(|| format!("{command:?} did not succeed"))
    }

    /// Writes a key through the client.
    ///
    /// # Errors
    ///
    /// Fails if the write is not acknowledged.
    pub async fn put(&self, key: &str, value: &str) -> Result<()> {
        let result = self.execute(Command::put(key.to_owned(), value.to_owned())).await?;
        anyhow::ensure!(result == CommandResult::Put, "unexpected result: {result:?}");
        Ok(())
    }

    /// Reads a key through the client.
    ///
    /// # Errors
    ///
    /// Fails if the read does not succeed.
    pub async fn get(&self, key: &str) -> Result<Option<String>> {
        match self.execute(Command::get(key.to_owned())).await? {
            CommandResult::Get { value } => {
                Ok(value.map(|value| String::from_utf8_lossy(&value).into_owned()))
            }
            other => bail!("unexpected result: {other:?}"),
        }
    }

    /// Sends a playback command, such as play, pause or a speed change.
    ///
    /// # Errors
    ///
    /// Fails if the page rejects the command.
    pub async fn control_playback(&self, run: Run) -> Result<()> {
        self.call_hook_without_response("run", &run).await
    }

    /// Pauses virtual time and waits for a frame that confirms it. Returns that frame.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn pause(&self) -> Result<Frame> {
        self.control_playback(Run::Pause).await?;
        self.wait_for_frame("the cluster is paused", |frame| {
            (!frame.pace.running).then(|| frame.clone())
        })
        .await
    }

    /// Resumes virtual time and waits for a frame that confirms it.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn play(&self) -> Result<()> {
        self.control_playback(Run::Play).await?;
        self.wait_for_frame("the cluster is running", |frame| frame.pace.running.then_some(()))
            .await
    }

    /// Pauses a running cluster in a state for which `find` returns `Some`, and returns that value.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn pause_when<T>(
        &self,
        description: &str,
        find: impl Fn(&Frame) -> Option<T>,
    ) -> Result<T> {
        let find = &find;
        until(description, TIMEOUT, || async move {
            if find(&self.frame().await?).is_none() {
                return Ok(None);
            }
            // The cluster is ahead of the displayed frame, so check the paused state too.
            let found = find(&self.pause().await?);
            if found.is_none() {
                self.play().await?;
            }
            Ok(found)
        })
        .await
    }

    /// Like [`Page::wait_for_convergence`], but pauses the cluster in that state. No store response
    /// or disk write is then outstanding, so nothing changes during the pause.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn pause_when_converged(&self) -> Result<Frame> {
        self.pause_when("all stores have flushed the same log", converged_frame).await
    }

    /// Processes one event of a paused cluster, and returns the resulting frame.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn step(&self) -> Result<Frame> {
        let before = self.frame().await?.event;
        self.control_playback(Run::Step).await?;
        self.wait_for_frame("a step was taken", |frame| {
            (frame.event > before).then(|| frame.clone())
        })
        .await
    }

    /// Steps a paused cluster at least once, until `find` returns `Some`. Returns that value.
    ///
    /// # Errors
    ///
    /// Fails if that takes too many steps.
    pub async fn step_until<T>(
        &self,
        description: &str,
        find: impl Fn(&Frame) -> Option<T>,
    ) -> Result<T> {
        for _ in 0..MAX_STEPS {
            if let Some(found) = find(&self.step().await?) {
                return Ok(found);
            }
        }
        bail!("gave up after {MAX_STEPS} steps waiting until {description}")
    }

    /// Injects a fault into a worker.
    ///
    /// # Errors
    ///
    /// Fails if the page rejects the request.
    pub async fn inject_fault(&self, hook: Hook) -> Result<()> {
        self.call_hook_without_response("hook", &hook).await
    }

    async fn query(&self, query: Query) -> Result<Answer> {
        let answer: Result<Answer, QueryError> = self.call_hook("query", &query).await?;
        answer.with_context(|| format!("query failed: {query:?}"))
    }

    /// Submits a job to the replay worker and waits for its result.
    ///
    /// # Errors
    ///
    /// Fails if the page does not respond.
    pub async fn run_replay_job(
        &self,
        job: ReplayJob,
    ) -> Result<Result<ReplayResult, ReplayError>> {
        self.call_hook("replay", &job).await
    }

    /// Submits a job to the replay worker without waiting. Pass the returned handle to
    /// [`Page::wait_for_replay_result`].
    ///
    /// # Errors
    ///
    /// Fails if the page rejects the job.
    pub async fn start_replay(&self, job: ReplayJob) -> Result<String> {
        let text = serde_json::to_string(&job).context("failed to serialize the job")?;
        let body = "const name = 'e2eJob' + performance.now();
            window[name] = window.playground.replay(a[0]);
            return name;";
        self.eval_async(body, &[json!(text)]).await
    }

    /// Waits for the result of a job started with `start_replay`.
    ///
    /// # Errors
    ///
    /// Fails if the page does not respond.
    pub async fn wait_for_replay_result(
        &self,
        handle: &str,
    ) -> Result<Result<ReplayResult, ReplayError>> {
        let answer: String =
            self.eval_async("return await window[a[0]];", &[json!(handle)]).await?;
        serde_json::from_str(&answer)
            .with_context(|| format!("the replay worker returned {answer}"))
    }

    /// Terminates the replay worker.
    ///
    /// # Errors
    ///
    /// Fails if the page rejects the request.
    pub async fn stop_replay_worker(&self) -> Result<()> {
        self.call_hook_without_response("endReplay", &()).await
    }

    /// Returns the state hashes of the conductor (the worker that coordinates the cluster) and of
    /// all running stores.
    ///
    /// # Errors
    ///
    /// Fails if the page does not respond.
    pub async fn state_hashes(&self) -> Result<Hashes> {
        match self.query(Query::Hashes).await? {
            Answer::Hashes(hashes) => Ok(hashes),
            other => bail!("expected hashes, got {other:?}"),
        }
    }

    /// Like [`Page::state_hashes`], but waits until the hashes include every store. The conductor
    /// omits a store that does not respond within 100 ms. All stores must be up.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn wait_for_all_hashes(&self) -> Result<Hashes> {
        let frame = self.frame().await?;
        let count = frame.stores.len() + usize::from(frame.scheduler.is_some());
        until("every store has sent its hash", TIMEOUT, || async {
            let hashes = self.state_hashes().await?;
            Ok((hashes.stores.len() == count).then_some(hashes))
        })
        .await
    }

    /// Returns the rows on a store's disk.
    ///
    /// # Errors
    ///
    /// Fails if the disk cannot be read.
    pub async fn rows(&self, store: StoreId) -> Result<RowsView> {
        match self.query(Query::Rows(store)).await? {
            Answer::Rows(rows) => Ok(rows),
            other => bail!("expected the rows of {store}, got {other:?}"),
        }
    }

    /// Returns the cluster's full recording.
    ///
    /// # Errors
    ///
    /// Fails if the page does not respond.
    pub async fn recording(&self) -> Result<Vec<u8>> {
        match self.query(Query::Recording).await? {
            Answer::Recording(bytes) => Ok(bytes),
            other => bail!("expected the recording, got {other:?}"),
        }
    }

    /// Returns the disk images of all stores.
    ///
    /// # Errors
    ///
    /// Fails if a disk cannot be read.
    pub async fn disk_images(&self) -> Result<Vec<(StoreId, DiskImage)>> {
        match self.query(Query::Disks).await? {
            Answer::Disks(disks) => Ok(disks),
            other => bail!("expected the disks, got {other:?}"),
        }
    }

    async fn try_latest_frame(&self) -> Result<Option<Frame>> {
        let script = "return window.playground ? window.playground.frame() : 'null'";
        // Firefox returns no value while it is navigating.
        let Some(text) = self.eval::<Option<String>>(script, &[]).await? else {
            return Ok(None);
        };
        serde_json::from_str(&text).with_context(|| format!("invalid frame: {text}"))
    }

    /// Returns the latest [`Frame`]. With motion, the page displays it a little later.
    ///
    /// # Errors
    ///
    /// Fails if there is no frame yet.
    pub async fn frame(&self) -> Result<Frame> {
        self.try_latest_frame().await?.context("no frame yet")
    }

    /// Polls frames until `find` returns `Some`, and returns that value.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn wait_for_frame<T>(
        &self,
        description: &str,
        find: impl Fn(&Frame) -> Option<T>,
    ) -> Result<T> {
        self.wait_for_frame_within(description, TIMEOUT, find).await
    }

    /// Like [`Page::wait_for_frame`], with a custom timeout.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn wait_for_frame_within<T>(
        &self,
        description: &str,
        timeout: Duration,
        find: impl Fn(&Frame) -> Option<T>,
    ) -> Result<T> {
        let find = &find;
        until(description, timeout, || async move {
            Ok(self.try_latest_frame().await?.as_ref().and_then(find))
        })
        .await
    }

    /// Waits until a majority of the stores recognize the same running leader, and returns it.
    /// Also waits until the page displays that moment, because its buttons act on what it displays.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn wait_for_leader(&self) -> Result<StoreFrame> {
        let with_leader = |frame: &Frame| Some((majority_leader(frame)?, frame.event));
        let (leader, event) =
            self.wait_for_frame("a majority follows one leader", with_leader).await?;
        self.wait_until_displayed(event).await?;
        Ok(leader)
    }

    /// Waits until the page's clock has reached `event`, if it has a clock that shows the present.
    async fn wait_until_displayed(&self, event: EventId) -> Result<()> {
        let script = "const clock = document.querySelector('[data-testid=clock]');
            if (!clock || document.querySelector('[data-testid=past]')) return true;
            const [segment, seq] = (clock.dataset.event ?? '0.0').split('.').map(Number);
            const event = arguments[0];
            return segment > event.segment || (segment === event.segment && seq >= event.seq);";
        until(format!("the page displays event {event}"), TIMEOUT, || async {
            let is_displayed: bool = self.eval(script, &[json!(event)]).await?;
            Ok(is_displayed.then_some(()))
        })
        .await
    }

    /// Waits until a store's process is in the state `expected`.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn wait_for_state(
        &self,
        store: StoreId,
        expected: &ProcessStatus,
    ) -> Result<StoreFrame> {
        let description = format!("{store} is {expected:?}");
        self.wait_for_frame(&description, |frame| {
            let found = frame.stores.iter().find(|candidate| candidate.id == store)?;
            (found.status == *expected).then(|| found.clone())
        })
        .await
    }

    /// Waits until all stores are up and have applied and flushed the same entries.
    ///
    /// # Errors
    ///
    /// Fails on timeout.
    pub async fn wait_for_convergence(&self) -> Result<Frame> {
        self.wait_for_frame("all stores have flushed the same log", converged_frame).await
    }
}

/// Returns a copy of `frame` if all stores are up and have applied and flushed the same entries.
fn converged_frame(frame: &Frame) -> Option<Frame> {
    let leader = majority_leader(frame)?;
    let is_caught_up = |store: &StoreFrame| {
        let is_in_term = store.status == ProcessStatus::Up && store.term == leader.term;
        let has_log = store.last == leader.last && store.commit == leader.last.index;
        let is_flushed = store.flushed == leader.last.index && store.writing.is_none();
        is_in_term && has_log && is_flushed
    };
    frame.stores.iter().all(is_caught_up).then(|| frame.clone())
}

/// Returns the running leader with the highest term if a majority of the stores follow it.
fn majority_leader(frame: &Frame) -> Option<StoreFrame> {
    let is_leader =
        |store: &&StoreFrame| store.role == Role::Leader && store.status == ProcessStatus::Up;
    let newest = frame.stores.iter().filter(is_leader).max_by_key(|store| store.term)?;
    let is_follower = |store: &&StoreFrame| {
        store.status == ProcessStatus::Up
            && store.term == newest.term
            && store.leader == Some(newest.id)
    };
    let followers = frame.stores.iter().filter(is_follower).filter(|store| store.id != newest.id);
    (2 * (followers.count() + 1) > frame.stores.len()).then(|| newest.clone())
}

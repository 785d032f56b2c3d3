//! The environment of a test. It is created before the test, and always removed afterwards.

use std::future::Future;
use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow};
use futures_util::{FutureExt, future::LocalBoxFuture};
use tokio::sync::{RwLock, Semaphore};

use super::browser::{Kind, Options, Session};
use super::page::Page;
use super::pool::{self, Waiting, lasting};
use super::server::{Hosting, Server};
use super::target;

/// The settings of most tests: one region with a replica on every store.
pub const ONE_REGION: &str = "&scheduler=off&replicas=9";
/// Lets one worker run the whole cluster, with its disks in memory.
pub const SIMULATED: &str = "&disks=simulated";

/// So many tests run at once, on two cores. More are slower, because each open page draws while it
/// waits.
static PLACES: Semaphore = Semaphore::const_new(2);
/// Shared by most tests, and reserved by those that need all of the machine.
static MACHINE: RwLock<()> = RwLock::const_new(());
/// By this time, all tests are waiting.
const ALL_WAIT: Duration = Duration::from_secs(1);

/// The environment of a test.
#[derive(Debug)]
pub struct Bench {
    /// The browser that the suite uses.
    pub kind: Kind,
    /// The test's name, which is also part of its cluster's name.
    pub name: String,
    /// The server with the built page, without special headers.
    pub server: Server,
    /// Whether no other test runs at the same time.
    is_alone: bool,
    sessions: Mutex<Vec<Arc<Session>>>,
}

/// Runs a test at the same time as others.
///
/// # Errors
///
/// The error of the test. Screenshots and logs are written to `target/e2e/` first.
pub async fn beside<F, Fut>(body: F) -> Result<()>
where
    F: FnOnce(Arc<Bench>) -> Fut,
    Fut: Future<Output = Result<()>>,
{
    run(
        false,
        Box::new(|bench| async { body(bench).await }.boxed_local()),
    )
    .await
}

/// Runs a test that needs the whole machine, because it depends on real time.
///
/// # Errors
///
/// As [`beside`].
pub async fn alone<F, Fut>(body: F) -> Result<()>
where
    F: FnOnce(Arc<Bench>) -> Fut,
    Fut: Future<Output = Result<()>>,
{
    run(
        true,
        Box::new(|bench| async { body(bench).await }.boxed_local()),
    )
    .await
}

/// A test without its type, so that the code around it is compiled once.
type Body<'a> = Box<dyn FnOnce(Arc<Bench>) -> LocalBoxFuture<'a, Result<()>> + 'a>;

async fn run(alone: bool, body: Body<'_>) -> Result<()> {
    let waiting = Waiting::new();
    // Tests that share the machine take the lock from their start. So the tests that reserve it run
    // last, and wait only once until the machine is free.
    let (_shared, _reserved) = if alone {
        tokio::time::sleep(ALL_WAIT).await;
        (None, Some(MACHINE.write().await))
    } else {
        (Some(MACHINE.read().await), None)
    };
    let _place = PLACES.acquire().await.context("the suite is over")?;
    drop(waiting);
    lasting(carry_out(alone, body)).await
}

/// The full name of the running test.
fn test_path() -> String {
    std::thread::current().name().unwrap_or("main").to_owned()
}

async fn carry_out(alone: bool, body: Body<'_>) -> Result<()> {
    if alone {
        pool::end_all(|session| session.is_calm).await;
    }
    let started = Instant::now();
    let bench = Arc::new(Bench::new(alone).await?);
    let outcome = AssertUnwindSafe(body(Arc::clone(&bench)))
        .catch_unwind()
        .await;
    let outcome = outcome.unwrap_or_else(|panic| Err(anyhow!("{}", panic_message(&*panic))));
    bench.clear_away(outcome.is_err()).await;
    pool::end_unless_wanted().await;
    let seconds = started.elapsed().as_secs_f32();
    say(&format!(
        "{} in {}: {seconds:.1} s",
        bench.name,
        bench.kind.name()
    ));
    outcome
}

/// Prints a line that stays in the log of the suite.
#[expect(
    clippy::print_stdout,
    reason = "a test's own words belong to its output"
)]
pub fn say(line: &str) {
    println!("{line}");
}

fn panic_message(panic: &(dyn std::any::Any + Send)) -> String {
    let text = panic.downcast_ref::<String>().cloned();
    text.or_else(|| panic.downcast_ref::<&str>().map(|text| (*text).to_owned()))
        .unwrap_or_else(|| "the test panicked".to_owned())
}

impl Bench {
    async fn new(is_alone: bool) -> Result<Self> {
        let path = test_path();
        let name = path.rsplit("::").next().unwrap_or(&path).to_owned();
        let server = Server::start(&dist(), Hosting::default()).await?;
        let bench = Self {
            kind: Kind::chosen()?,
            name,
            server,
            is_alone,
            sessions: Mutex::new(Vec::new()),
        };
        bench.forget()?;
        Ok(bench)
    }

    /// Removes the files of an earlier run of this test.
    fn forget(&self) -> Result<()> {
        let stem = self.file_stem();
        for entry in std::fs::read_dir(target("e2e")?)? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if name
                .strip_prefix(&stem)
                .is_some_and(|rest| rest.starts_with(['-', '.']))
            {
                std::fs::remove_file(entry.path())?;
            }
        }
        Ok(())
    }

    /// Starts another server with the same page.
    ///
    /// # Errors
    ///
    /// If it cannot start.
    pub async fn host(&self, hosting: Hosting) -> Result<Server> {
        Server::start(&dist(), hosting).await
    }

    /// The name of a cluster for this test: its purpose and the test's name, shortened.
    #[must_use]
    pub fn cluster(&self, purpose: &str) -> String {
        let name: String = self
            .name
            .chars()
            .map(|c| if c == '_' { '-' } else { c })
            .collect();
        let mut name = format!("{purpose}-{name}");
        name.truncate(60);
        name.trim_end_matches('-').to_owned()
    }

    /// A browser with an empty page. With the usual options it may have served other tests.
    ///
    /// # Errors
    ///
    /// If the browser or its driver is missing or does not start.
    pub async fn browser(&self, options: &Options) -> Result<Arc<Session>> {
        let usual = match self.kind {
            Kind::Chromium => Options {
                downloads: options.downloads.clone(),
                ..Options::default()
            },
            Kind::Firefox => Options::default(),
        };
        // A test that disturbs its browser has its own.
        let shares = *options == usual;
        let idle = if shares {
            pool::take(!self.is_alone)
        } else {
            None
        };
        let session = match idle {
            Some(session) => session,
            None => self.start(options, shares).await?,
        };
        if let Some(folder) = &options.downloads {
            session.download_to(folder).await?;
        }
        self.sessions().push(Arc::clone(&session));
        Ok(session)
    }

    async fn start(&self, options: &Options, is_shared: bool) -> Result<Arc<Session>> {
        let number = self.sessions().len();
        let log = target("e2e")?.join(format!("{}-driver-{number}.log", self.file_stem()));
        let options = Options {
            calm: !self.is_alone,
            ..options.clone()
        };
        let session = Session::start(self.kind, &options, &log, is_shared).await?;
        Ok(Arc::new(session))
    }

    /// Opens the page with the test's cluster in a browser. The cluster is simulated in one worker,
    /// so it needs no worker and no database for each store. `more` is added to its query.
    ///
    /// # Errors
    ///
    /// If the page does not open.
    pub async fn page(&self, more: &str) -> Result<Page> {
        self.live_page(&format!("{SIMULATED}{more}")).await
    }

    /// Like [`Bench::page`], but each store has a worker and a database, as for visitors. Tests of
    /// disks, workers, reloads and real time need that.
    ///
    /// # Errors
    ///
    /// If the page does not open.
    pub async fn live_page(&self, more: &str) -> Result<Page> {
        let session = self.browser(&Options::default()).await?;
        let page = Page::new(session, &self.address(more));
        page.open().await?;
        Ok(page)
    }

    /// The address of the page with the test's cluster. It has one region on every store, unless
    /// the additional parameters in `more` change that.
    #[must_use]
    pub fn address(&self, more: &str) -> String {
        self.server.url(&format!(
            "/?hooks=1&cluster={}{ONE_REGION}{more}",
            self.cluster("c")
        ))
    }

    /// The start of the names of this test's files. It contains the browser's name.
    #[must_use]
    pub fn file_stem(&self) -> String {
        format!("{}-{}", self.kind.name(), self.name)
    }

    fn sessions(&self) -> std::sync::MutexGuard<'_, Vec<Arc<Session>>> {
        self.sessions.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn clear_away(&self, failed: bool) {
        let sessions: Vec<Arc<Session>> = self.sessions().drain(..).collect();
        for (number, session) in sessions.iter().enumerate() {
            if failed && let Err(error) = self.keep(session, number).await {
                say(&format!(
                    "nothing could be kept of browser {number}: {error:#}"
                ));
            }
            if failed || !session.is_shared || pool::give_back(session).await.is_err() {
                session.end().await;
            }
        }
    }

    /// Saves what helps to understand a failure.
    async fn keep(&self, session: &Session, number: usize) -> Result<()> {
        if session.is_gone() {
            return Ok(());
        }
        let folder = target("e2e")?;
        let file = |what: &str| folder.join(format!("{}-{number}{what}", self.file_stem()));
        let kept = [
            write(&file(".png"), session.screenshot().await),
            write(
                &file(".html"),
                session.source().await.map(String::into_bytes),
            ),
            write(
                &file("-console.log"),
                session.console().await.map(String::into_bytes),
            ),
            write(
                &file("-frame.json"),
                session.last_frame().await.map(String::into_bytes),
            ),
        ];
        for line in kept {
            say(&line);
        }
        Ok(())
    }
}

fn write(path: &Path, bytes: Result<Vec<u8>>) -> String {
    let written = bytes.and_then(|bytes| Ok(std::fs::write(path, bytes)?));
    match written {
        Ok(()) => format!("kept {}", path.display()),
        Err(error) => format!("not kept {}: {error:#}", path.display()),
    }
}

/// The folder with the built page.
fn dist() -> PathBuf {
    std::env::var_os("E2E_DIST").map_or_else(|| super::root().join("dist"), PathBuf::from)
}

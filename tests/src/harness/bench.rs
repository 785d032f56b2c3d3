//! The per-test fixture. It is set up before each test and always torn down afterward.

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
use super::pool::{self, Waiting, in_shared_runtime};
use super::server::{Hosting, Server};
use super::target;

/// Query parameters used by most tests: a single region with a replica on every store.
pub const ONE_REGION: &str = "&scheduler=off&replicas=9";
/// Query parameter that runs the whole cluster in one worker, with in-memory disks.
pub const SIMULATED: &str = "&disks=simulated";

/// Limits the number of concurrent tests on a two-core machine. Running more is slower, because
/// every open page keeps rendering while it waits.
static SLOTS: Semaphore = Semaphore::const_new(2);
/// Most tests take a read lock. Tests that need the whole machine take the write lock.
static MACHINE: RwLock<()> = RwLock::const_new(());
/// Time for all tests to start and queue up.
const ALL_WAIT: Duration = Duration::from_secs(1);

/// The per-test fixture.
#[derive(Debug)]
pub struct Fixture {
    /// The browser under test.
    pub kind: Kind,
    /// The test's name, which is also part of its cluster's name.
    pub name: String,
    /// A server for the built page, with the default configuration.
    pub server: Server,
    /// Whether the test has exclusive use of the machine.
    is_alone: bool,
    sessions: Mutex<Vec<Arc<Session>>>,
}

/// Runs a test concurrently with other tests.
///
/// # Errors
///
/// Returns the test's error, after saving screenshots and logs to `target/e2e/`.
pub async fn run_parallel<F, Fut>(body: F) -> Result<()>
where
    F: FnOnce(Arc<Fixture>) -> Fut,
    Fut: Future<Output = Result<()>>,
{
    run(
        false,
        Box::new(|bench| async { body(bench).await }.boxed_local()),
    )
    .await
}

/// Runs a timing-sensitive test with exclusive use of the machine.
///
/// # Errors
///
/// See [`run_parallel`].
pub async fn run_exclusive<F, Fut>(body: F) -> Result<()>
where
    F: FnOnce(Arc<Fixture>) -> Fut,
    Fut: Future<Output = Result<()>>,
{
    run(
        true,
        Box::new(|bench| async { body(bench).await }.boxed_local()),
    )
    .await
}

/// A type-erased test body, so that the surrounding code is compiled only once.
type Body<'a> = Box<dyn FnOnce(Arc<Fixture>) -> LocalBoxFuture<'a, Result<()>> + 'a>;

async fn run(alone: bool, body: Body<'_>) -> Result<()> {
    let waiting = Waiting::new();
    // Concurrent tests take the lock immediately, so exclusive tests run last and wait only once
    // for the machine to become free.
    let (_shared, _reserved) = if alone {
        tokio::time::sleep(ALL_WAIT).await;
        (None, Some(MACHINE.write().await))
    } else {
        (Some(MACHINE.read().await), None)
    };
    let _place = SLOTS.acquire().await.context("the suite is over")?;
    drop(waiting);
    in_shared_runtime(carry_out(alone, body)).await
}

/// Returns the full name of the running test.
fn test_path() -> String {
    std::thread::current().name().unwrap_or("main").to_owned()
}

async fn carry_out(alone: bool, body: Body<'_>) -> Result<()> {
    if alone {
        pool::end_all(|session| session.is_calm).await;
    }
    let started = Instant::now();
    let bench = Arc::new(Fixture::new(alone).await?);
    let outcome = AssertUnwindSafe(body(Arc::clone(&bench)))
        .catch_unwind()
        .await;
    let outcome = outcome.unwrap_or_else(|panic| Err(anyhow!("{}", panic_message(&*panic))));
    bench.tear_down(outcome.is_err()).await;
    pool::shut_down_if_unused().await;
    let seconds = started.elapsed().as_secs_f32();
    say(&format!(
        "{} in {}: {seconds:.1} s",
        bench.name,
        bench.kind.name()
    ));
    outcome
}

/// Prints a line to the test log.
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

impl Fixture {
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
        bench.remove_artifacts()?;
        Ok(bench)
    }

    /// Removes the artifacts of this test's previous run.
    fn remove_artifacts(&self) -> Result<()> {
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

    /// Starts an additional server for the built page.
    ///
    /// # Errors
    ///
    /// Fails if the server cannot start.
    pub async fn host(&self, hosting: Hosting) -> Result<Server> {
        Server::start(&dist(), hosting).await
    }

    /// Builds a cluster name from `purpose` and the test's name, truncated to 60 bytes.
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

    /// Returns a browser with a blank page. With default options, it may be reused from a pool.
    ///
    /// # Errors
    ///
    /// Fails if the browser or its driver is missing or does not start.
    pub async fn browser(&self, options: &Options) -> Result<Arc<Session>> {
        let usual = match self.kind {
            Kind::Chromium => Options {
                downloads: options.downloads.clone(),
                ..Options::default()
            },
            Kind::Firefox => Options::default(),
        };
        // Tests with custom options get a dedicated browser.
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

    /// Opens the page with a simulated cluster, which avoids starting a worker and a database per
    /// store. `more` is appended to the query string.
    ///
    /// # Errors
    ///
    /// Fails if the page does not open.
    pub async fn page(&self, more: &str) -> Result<Page> {
        self.live_page(&format!("{SIMULATED}{more}")).await
    }

    /// Like [`Fixture::page`], but each store has its own worker and database, as in production.
    /// Use this to test disks, workers, reloads and timing.
    ///
    /// # Errors
    ///
    /// Fails if the page does not open.
    pub async fn live_page(&self, more: &str) -> Result<Page> {
        let session = self.browser(&Options::default()).await?;
        let page = Page::new(session, &self.page_url(more));
        page.open().await?;
        Ok(page)
    }

    /// Returns the page URL for the test's cluster. The cluster has a single region replicated on
    /// every store, unless the query parameters in `more` override that.
    #[must_use]
    pub fn page_url(&self, more: &str) -> String {
        self.server.url(&format!(
            "/?hooks=1&cluster={}{ONE_REGION}{more}",
            self.cluster("c")
        ))
    }

    /// Returns the file name prefix for this test's artifacts, which includes the browser name.
    #[must_use]
    pub fn file_stem(&self) -> String {
        format!("{}-{}", self.kind.name(), self.name)
    }

    fn sessions(&self) -> std::sync::MutexGuard<'_, Vec<Arc<Session>>> {
        self.sessions.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn tear_down(&self, failed: bool) {
        let sessions: Vec<Arc<Session>> = self.sessions().drain(..).collect();
        for (number, session) in sessions.iter().enumerate() {
            if failed && let Err(error) = self.keep(session, number).await {
                say(&format!(
                    "nothing could be kept of browser {number}: {error:#}"
                ));
            }
            if failed || !session.is_shared || pool::release(session).await.is_err() {
                session.end().await;
            }
        }
    }

    /// Saves a screenshot, the HTML, the console log and the last frame for debugging a failure.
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

/// Returns the directory that contains the built page.
fn dist() -> PathBuf {
    std::env::var_os("E2E_DIST").map_or_else(|| super::root().join("dist"), PathBuf::from)
}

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
use super::pool::{self, WaitingGuard, in_shared_runtime};
use super::server::{Hosting, Server};
use super::target_dir;

/// Query parameters used by most tests: a single region with a replica on every store.
pub const ONE_REGION: &str = "&scheduler=off&replicas=9";
/// Query parameters that apply unless a test sets them. The page's own default speed is made for
/// watching, and would make the tests up to fifty times slower.
const DEFAULT_PARAMS: [(&str, &str); 2] = [("preset", "tinykv"), ("speed", "1")];

/// Query parameter that runs the whole cluster in one worker, with in-memory disks.
pub const SIMULATED_DISKS: &str = "&disks=simulated";

/// Limits the number of concurrent tests on a two-core machine. Running more is slower, because
/// every open page keeps rendering while it waits.
static TEST_SLOTS: Semaphore = Semaphore::const_new(2);
/// Most tests take a read lock. Tests that need the whole machine take the write lock.
static MACHINE_LOCK: RwLock<()> = RwLock::const_new(());
/// How long an exclusive test waits, so that the concurrent tests can queue up first.
const EXCLUSIVE_START_DELAY: Duration = Duration::from_secs(1);

/// The resources of one end-to-end test: its HTTP server and its browser sessions.
#[derive(Debug)]
pub struct Fixture {
    /// The browser under test.
    pub kind: Kind,
    /// The test's name, which is also part of its cluster's name.
    pub name: String,
    /// A server for the built page, with the default configuration.
    pub server: Server,
    /// Whether the test has exclusive use of the machine.
    is_exclusive: bool,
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
    run_with_locks(false, Box::new(|fixture| async { body(fixture).await }.boxed_local())).await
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
    run_with_locks(true, Box::new(|fixture| async { body(fixture).await }.boxed_local())).await
}

/// A type-erased test body, so that the setup and teardown code is not monomorphized per test.
type Body<'a> = Box<dyn FnOnce(Arc<Fixture>) -> LocalBoxFuture<'a, Result<()>> + 'a>;

async fn run_with_locks(exclusive: bool, body: Body<'_>) -> Result<()> {
    let waiting = WaitingGuard::new();
    // Exclusive tests sleep first so that all concurrent tests take the lock before them. The suite
    // then has to wait only once for the concurrent tests to finish.
    let (_shared, _exclusive) = if exclusive {
        tokio::time::sleep(EXCLUSIVE_START_DELAY).await;
        (None, Some(MACHINE_LOCK.write().await))
    } else {
        (Some(MACHINE_LOCK.read().await), None)
    };
    // WebKit draws in software at the full frame rate, which needs both cores.
    let slots = if Kind::from_env()? == Kind::WebKit { 2 } else { 1 };
    let _permit = TEST_SLOTS.acquire_many(slots).await.context("the semaphore is closed")?;
    drop(waiting);
    in_shared_runtime(run_with_fixture(exclusive, body)).await
}

/// Returns the full name of the running test.
fn current_test_name() -> String {
    std::thread::current().name().unwrap_or("main").to_owned()
}

async fn run_with_fixture(exclusive: bool, body: Body<'_>) -> Result<()> {
    if exclusive {
        pool::shut_down_idle(|session| session.is_low_cpu).await;
    }
    let started = Instant::now();
    let fixture = Arc::new(Fixture::new(exclusive).await?);
    let result = AssertUnwindSafe(body(Arc::clone(&fixture)))
        .catch_unwind()
        .await
        .unwrap_or_else(|panic| Err(anyhow!("{}", panic_message(&*panic))));
    fixture.tear_down(result.is_err()).await;
    pool::shut_down_if_unused().await;
    let seconds = started.elapsed().as_secs_f32();
    log_line(&format!("{} in {}: {seconds:.1} s", fixture.name, fixture.kind.name()));
    result
}

/// Prints a line to the test log.
#[expect(clippy::print_stdout, reason = "the test runner captures stdout")]
pub fn log_line(line: &str) {
    println!("{line}");
}

fn panic_message(panic: &(dyn std::any::Any + Send)) -> String {
    let text = panic.downcast_ref::<String>().cloned();
    text.or_else(|| panic.downcast_ref::<&str>().map(|text| (*text).to_owned()))
        .unwrap_or_else(|| "the test panicked".to_owned())
}

impl Fixture {
    async fn new(is_exclusive: bool) -> Result<Self> {
        let path = current_test_name();
        let name = path.rsplit("::").next().unwrap_or(&path).to_owned();
        let server = Server::start(&dist_dir(), Hosting::default()).await?;
        let fixture = Self {
            kind: Kind::from_env()?,
            name,
            server,
            is_exclusive,
            sessions: Mutex::new(Vec::new()),
        };
        fixture.remove_artifacts()?;
        Ok(fixture)
    }

    /// Removes the artifacts of this test's previous run.
    fn remove_artifacts(&self) -> Result<()> {
        let stem = self.file_stem();
        for entry in std::fs::read_dir(target_dir("e2e")?)? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if name.strip_prefix(&stem).is_some_and(|rest| rest.starts_with(['-', '.'])) {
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
    pub async fn serve(&self, hosting: Hosting) -> Result<Server> {
        Server::start(&dist_dir(), hosting).await
    }

    /// Builds a cluster name from `purpose` and the test's name, truncated to 60 bytes.
    #[must_use]
    pub fn cluster_name(&self, purpose: &str) -> String {
        let name: String = self.name.chars().map(|c| if c == '_' { '-' } else { c }).collect();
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
        let pool_options = match self.kind {
            Kind::Chromium => {
                Options { downloads: options.downloads.clone(), ..Options::default() }
            }
            Kind::Firefox | Kind::WebKit => Options::default(),
        };
        // Tests with custom options get a dedicated browser.
        let is_shared = *options == pool_options;
        let idle = if is_shared { pool::take(!self.is_exclusive) } else { None };
        let session = match idle {
            Some(session) => session,
            None => self.start_browser(options, is_shared).await?,
        };
        if let Some(dir) = &options.downloads {
            session.set_download_dir(dir).await?;
        }
        self.sessions().push(Arc::clone(&session));
        Ok(session)
    }

    async fn start_browser(&self, options: &Options, is_shared: bool) -> Result<Arc<Session>> {
        let number = self.sessions().len();
        let log = target_dir("e2e")?.join(format!("{}-driver-{number}.log", self.file_stem()));
        let options = Options { low_cpu: !self.is_exclusive, ..options.clone() };
        let session = Session::start(self.kind, &options, &log, is_shared).await?;
        Ok(Arc::new(session))
    }

    /// Opens the page with a simulated cluster, which avoids starting a worker and a database per
    /// store. `params` is appended to the query string.
    ///
    /// # Errors
    ///
    /// Fails if the page does not open.
    pub async fn page(&self, params: &str) -> Result<Page> {
        self.live_page(&format!("{SIMULATED_DISKS}{params}")).await
    }

    /// Like [`Fixture::page`], but each store has its own worker and database, as in production.
    /// Use this to test disks, workers, reloads and timing.
    ///
    /// # Errors
    ///
    /// Fails if the page does not open.
    pub async fn live_page(&self, params: &str) -> Result<Page> {
        let session = self.browser(&Options::default()).await?;
        let page = Page::new(session, &self.page_url(params));
        page.open().await?;
        Ok(page)
    }

    /// Returns the page URL for the test's cluster. The cluster has a single region replicated on
    /// every store, unless the query parameters in `params` override that.
    #[must_use]
    pub fn page_url(&self, params: &str) -> String {
        let defaults: String = DEFAULT_PARAMS
            .iter()
            .filter(|(name, _)| !params.contains(&format!("&{name}=")))
            .map(|(name, value)| format!("&{name}={value}"))
            .collect();
        let cluster = self.cluster_name("c");
        self.server.url(&format!("/?hooks=1&cluster={cluster}{ONE_REGION}{defaults}{params}"))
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
            if failed && let Err(error) = self.save_artifacts(session, number).await {
                log_line(&format!("failed to save artifacts of browser {number}: {error:#}"));
            }
            if failed || !session.is_shared || pool::release(session).await.is_err() {
                session.shut_down().await;
            }
        }
    }

    /// Saves a screenshot, the HTML, the console log and the last frame for debugging a failure.
    async fn save_artifacts(&self, session: &Session, number: usize) -> Result<()> {
        if session.is_closed() {
            return Ok(());
        }
        let dir = target_dir("e2e")?;
        let file = |suffix: &str| dir.join(format!("{}-{number}{suffix}", self.file_stem()));
        let reports = [
            save_artifact(&file(".png"), session.screenshot().await),
            save_artifact(&file(".html"), session.page_source().await.map(String::into_bytes)),
            save_artifact(
                &file("-console.log"),
                session.console_log().await.map(String::into_bytes),
            ),
            save_artifact(&file("-frame.json"), session.last_frame().await.map(String::into_bytes)),
        ];
        for line in reports {
            log_line(&line);
        }
        Ok(())
    }
}

fn save_artifact(path: &Path, bytes: Result<Vec<u8>>) -> String {
    let written = bytes.and_then(|bytes| Ok(std::fs::write(path, bytes)?));
    match written {
        Ok(()) => format!("saved {}", path.display()),
        Err(error) => format!("failed to save {}: {error:#}", path.display()),
    }
}

/// Returns the directory that contains the built page.
#[must_use]
pub fn dist_dir() -> PathBuf {
    std::env::var_os("E2E_DIST").map_or_else(|| super::repo_root().join("dist"), PathBuf::from)
}

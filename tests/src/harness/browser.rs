//! Starts a browser and its driver as child processes.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context, Result, anyhow, bail, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use thirtyfour::action_chain::ActionChain;
use thirtyfour::{Capabilities, WebDriver};
use tokio::process::{Child, Command};

use super::processes::{kill_below, load_below, page_memory_below};
use super::wait::until;

/// How long a driver or a browser may take to start or to end.
const START: Duration = Duration::from_secs(60);
const END: Duration = Duration::from_secs(5);
/// How long a script in the page may run.
const SCRIPT: Duration = Duration::from_secs(60);

/// Chromium needs these flags to run as root, without a screen and without a network.
const CHROMIUM_FLAGS: &[&str] = &[
    "--no-sandbox",
    "--headless=new",
    "--disable-gpu",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--no-first-run",
    "--disable-quic",
    "--disable-dev-shm-usage",
    "--window-size=1440,900",
];
/// Without these flags, Chromium slows background pages down. Only some tests want that.
const CHROMIUM_AWAKE: &[&str] = &[
    "--disable-background-timer-throttling",
    "--disable-backgrounding-occluded-windows",
    "--disable-renderer-backgrounding",
];

/// With these flags, Chromium leaves the processors to other tests.
const CHROMIUM_CALM: &[&str] = &[
    "--force-prefers-reduced-motion",
    // A test is over before optimised WebAssembly is worth its compilation.
    "--js-flags=--liftoff-only",
    // Each of these keeps a process that no test needs.
    "--disable-features=BackForwardCache,SpareRendererForSitePerProcess,WebUIOmniboxAimPopup,\
     WebUIOmniboxPopup",
    "--enable-features=NetworkServiceInProcess2",
    "--in-process-gpu",
];

/// Frames per second of a Firefox that draws less.
const CALM_FRAMES: u32 = 15;

/// The browsers in which tests run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Chromium or Chrome.
    Chromium,
    /// Firefox, or its extended support release.
    Firefox,
}

/// The options for starting a browser.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Options {
    /// A profile that is kept after the browser ends; otherwise it gets a new one.
    pub profile: Option<PathBuf>,
    /// Refuse storage, as if the user had blocked all site data.
    pub no_site_data: bool,
    /// The folder for downloads.
    pub downloads: Option<PathBuf>,
    /// Use the dark theme instead of the light one.
    pub dark: bool,
    /// Slow background pages down, like a normal Chromium.
    pub sleepy: bool,
    /// Leave the processors to other tests: fewer frames in Firefox, and in Chromium, which has no
    /// such setting, reduced motion, no optimised WebAssembly, and no processes in reserve.
    pub calm: bool,
}

/// A folder with a browser's profile. It is removed when this is dropped.
#[derive(Debug)]
pub struct Profile(TempDir);

/// A running browser and its driver. Both end when this is dropped.
#[derive(Debug)]
pub struct Session {
    /// The kind of browser.
    pub kind: Kind,
    /// The connection to the driver.
    pub driver: WebDriver,
    /// Whether other tests use it afterwards.
    pub(crate) is_shared: bool,
    /// Whether it leaves the processors to other tests ([`Options::calm`]).
    pub(crate) is_calm: bool,
    log: PathBuf,
    process: Mutex<Child>,
    pid: u32,
    gone: AtomicBool,
    _profile: Option<Profile>,
}

impl Kind {
    /// The browser named in the environment; Chromium by default.
    ///
    /// # Errors
    ///
    /// If the name is unknown.
    pub fn chosen() -> Result<Self> {
        match std::env::var("E2E_BROWSER").as_deref() {
            Ok("chromium") | Err(_) => Ok(Self::Chromium),
            Ok("firefox") => Ok(Self::Firefox),
            Ok(other) => bail!("E2E_BROWSER is {other:?}; use chromium or firefox"),
        }
    }

    /// The name, as in `E2E_BROWSER`.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Chromium => "chromium",
            Self::Firefox => "firefox",
        }
    }

    fn browser(self) -> Result<PathBuf> {
        match self {
            Self::Chromium => program("CHROMIUM", &["chromium", "chromium-browser"]),
            Self::Firefox => program("FIREFOX", &["firefox-esr", "firefox"]),
        }
    }

    fn driver(self) -> Result<PathBuf> {
        match self {
            Self::Chromium => program("CHROMEDRIVER", &["chromedriver"]),
            Self::Firefox => program("GECKODRIVER", &["geckodriver"]),
        }
    }
}

/// The program named in the environment, or else the first of `names` on `PATH`.
fn program(variable: &str, names: &[&str]) -> Result<PathBuf> {
    if let Some(path) = std::env::var_os(variable) {
        let path = PathBuf::from(path);
        ensure!(
            path.exists(),
            "{variable} names {}, which is not there",
            path.display()
        );
        return Ok(path);
    }
    let paths = std::env::var_os("PATH").unwrap_or_default();
    let folders: Vec<PathBuf> = std::env::split_paths(&paths).collect();
    let found = names.iter().find_map(|name| {
        folders
            .iter()
            .map(|folder| folder.join(name))
            .find(|path| path.is_file())
    });
    found.ok_or_else(|| {
        anyhow!(
            "no {} on PATH; `cargo xtask test` installs it, or set {variable}",
            names.join(" or ")
        )
    })
}

impl Profile {
    /// Creates a new profile.
    ///
    /// # Errors
    ///
    /// If the folder cannot be created.
    pub fn new() -> Result<Self> {
        let folder = tempfile::Builder::new().prefix("rp-e2e-").tempdir();
        Ok(Self(folder.context("no room for a profile")?))
    }

    /// The folder of the profile.
    #[must_use]
    pub fn path(&self) -> PathBuf {
        self.0.path().to_owned()
    }
}

impl Session {
    /// Starts a driver, which starts a browser.
    ///
    /// # Errors
    ///
    /// If one of them is missing or does not start. The driver's output is in `log`.
    pub(crate) async fn start(
        kind: Kind,
        options: &Options,
        log: &Path,
        is_shared: bool,
    ) -> Result<Self> {
        let (path, own) = match &options.profile {
            Some(path) => (path.clone(), None),
            None => {
                let profile = Profile::new()?;
                (profile.path(), Some(profile))
            }
        };
        // Chromium's driver picks a port that is free for IPv4, and ends if IPv6 has it in use.
        let (mut process, port) = match start_driver(kind, log).await {
            Ok(started) => started,
            Err(_) => start_driver(kind, log).await?,
        };
        let pid = process.id().context("the driver ended at once")?;
        let capabilities = match kind {
            Kind::Chromium => chromium(options, &path)?,
            Kind::Firefox => firefox(options, &path)?,
        };
        let url = format!("http://127.0.0.1:{port}");
        let builder = WebDriver::builder(url, capabilities).request_timeout(START);
        let driver = match builder.await {
            Ok(driver) => driver,
            Err(error) => {
                kill_below(pid);
                drop(process.kill().await);
                let log = log.display();
                return Err(error).with_context(|| {
                    format!("{} does not start; its driver's log is {log}", kind.name())
                });
            }
        };
        driver.set_script_timeout(SCRIPT).await?;
        let process = Mutex::new(process);
        Ok(Self {
            kind,
            driver,
            is_shared,
            is_calm: options.calm,
            log: log.to_owned(),
            process,
            pid,
            gone: AtomicBool::new(false),
            _profile: own,
        })
    }

    /// Chooses the folder for downloads. Firefox has it from its profile.
    ///
    /// # Errors
    ///
    /// If the browser does not answer.
    pub(crate) async fn download_to(&self, folder: &Path) -> Result<()> {
        if self.kind == Kind::Chromium {
            let behaviour = json!({ "behavior": "allow", "downloadPath": folder });
            let cdp = self.driver.cdp();
            cdp.send_raw("Browser.setDownloadBehavior", behaviour)
                .await?;
        }
        Ok(())
    }

    /// Closes all tabs but one, and empties that one. A new tab would be a new process.
    ///
    /// # Errors
    ///
    /// If the browser is gone or does not answer.
    pub(crate) async fn renew(&self) -> Result<()> {
        ensure!(!self.is_gone(), "the browser was killed");
        let mut windows = self.driver.windows().await?;
        let kept = windows.pop().context("the browser has no tab")?;
        for window in windows {
            self.driver.switch_to_window(window).await?;
            self.driver.close_window().await?;
        }
        self.driver.switch_to_window(kept).await?;
        if self.kind == Kind::Chromium {
            let order = "Emulation.clearDeviceMetricsOverride";
            self.driver.cdp().send_raw(order, json!({})).await?;
        }
        self.driver.goto("about:blank").await?;
        Ok(())
    }

    /// Actions of a pointer that jumps to its goal. The driver would take a quarter of a second for
    /// each way.
    #[must_use]
    pub fn pointer(&self) -> ActionChain {
        self.driver
            .action_chain_with_delay(None, Some(Duration::ZERO))
    }

    /// Kills all processes of the browser at once.
    ///
    /// # Errors
    ///
    /// If none is running.
    pub async fn kill_browser(&self) -> Result<()> {
        let killed = kill_below(self.pid);
        ensure!(killed > 0, "the driver has no browser to kill");
        self.gone.store(true, Ordering::SeqCst);
        self.end().await;
        Ok(())
    }

    /// Whether the browser was killed.
    #[must_use]
    pub fn is_gone(&self) -> bool {
        self.gone.load(Ordering::SeqCst)
    }

    /// Ends the browser and its driver. It asks them to quit before it kills them.
    pub async fn end(&self) {
        let quit = self.driver.clone().quit();
        drop(tokio::time::timeout(END, quit).await);
        self.end_now();
        self.gone.store(true, Ordering::SeqCst);
    }

    fn end_now(&self) {
        kill_below(self.pid);
        if let Ok(mut process) = self.process.lock() {
            drop(process.start_kill());
        }
    }

    /// Measures for this time how much processor time all processes of the browser use, in percent
    /// of one core.
    pub async fn load(&self, time: Duration) -> f64 {
        load_below(self.pid, time).await
    }

    /// The memory of the shown page with all of its workers, in MB, without the browser itself.
    /// Absent if the system does not report it.
    #[must_use]
    pub fn page_memory(&self) -> Option<f64> {
        page_memory_below(self.pid)
    }

    /// Makes Chromium free the garbage of the page and its workers, as if memory were short.
    ///
    /// # Errors
    ///
    /// If this is another browser, or it does not answer.
    pub async fn collect_garbage(&self) -> Result<()> {
        let (cdp, level) = (self.driver.cdp(), json!({ "level": "critical" }));
        cdp.send_raw("Memory.simulatePressureNotification", level)
            .await?;
        cdp.send_raw("HeapProfiler.collectGarbage", json!({}))
            .await?;
        Ok(())
    }

    /// Chromium's counters for the shown page since it was opened: layouts, seconds in tasks, ...
    ///
    /// # Errors
    ///
    /// If this is another browser, or it does not answer.
    pub async fn metrics(&self) -> Result<BTreeMap<String, f64>> {
        let cdp = self.driver.cdp();
        cdp.send_raw("Performance.enable", json!({})).await?;
        let answer = cdp.send_raw("Performance.getMetrics", json!({})).await?;
        let metrics = answer["metrics"].as_array().context("no metrics")?;
        let metric = |one: &Value| Some((one["name"].as_str()?.to_owned(), one["value"].as_f64()?));
        Ok(metrics.iter().filter_map(metric).collect())
    }

    /// A screenshot of the page, as PNG.
    ///
    /// # Errors
    ///
    /// If the browser does not answer.
    pub async fn screenshot(&self) -> Result<Vec<u8>> {
        let shot = tokio::time::timeout(END, self.driver.screenshot_as_png()).await;
        Ok(shot.context("no screenshot in time")??)
    }

    /// The present HTML of the page.
    ///
    /// # Errors
    ///
    /// If the browser does not answer.
    pub async fn source(&self) -> Result<String> {
        let source = tokio::time::timeout(END, self.driver.source()).await;
        Ok(source.context("no document in time")??)
    }

    /// The console messages since the last call. Firefox has no such list, and writes them to the
    /// driver's log.
    ///
    /// # Errors
    ///
    /// If the browser does not answer.
    pub async fn console(&self) -> Result<String> {
        if self.kind == Kind::Firefox {
            return Ok(format!("see {}\n", self.log.display()));
        }
        let log = tokio::time::timeout(END, self.driver.browser_log()).await;
        let entries = log.context("no console in time")??;
        Ok(entries.iter().map(|entry| format!("{entry:?}\n")).collect())
    }

    /// The last frame that the page drew, as JSON text.
    ///
    /// # Errors
    ///
    /// If the browser does not answer.
    pub async fn last_frame(&self) -> Result<String> {
        let script = "return window.playground ? window.playground.frame() : null";
        let frame = tokio::time::timeout(END, self.driver.execute(script, Vec::new())).await;
        let frame = frame.context("no frame in time")??;
        Ok(frame.json().as_str().unwrap_or("none").to_owned())
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        self.end_now();
    }
}

async fn start_driver(kind: Kind, log: &Path) -> Result<(Child, u16)> {
    let browser = kind.browser()?;
    let mut command = Command::new(kind.driver()?);
    let (arguments, announced): (&[&str], &str) = match kind {
        Kind::Chromium => (&["--port=0"], "started successfully on port "),
        Kind::Firefox => (
            &["--port", "0", "--websocket-port", "0"],
            "Listening on 127.0.0.1:",
        ),
    };
    let file = std::fs::File::create(log).with_context(|| format!("no {}", log.display()))?;
    let also = file.try_clone().context("no second handle")?;
    command
        .args(arguments)
        .stdin(Stdio::null())
        .stdout(file)
        .stderr(also)
        .kill_on_drop(true);
    let mut child = command
        .spawn()
        .with_context(|| format!("the driver for {} does not start", browser.display()))?;
    let what = format!(
        "the driver of {} says its port ({})",
        kind.name(),
        log.display()
    );
    let port = until(what, START, || {
        let ended = child.try_wait();
        let text = std::fs::read_to_string(log);
        async move {
            if let Some(status) = ended? {
                bail!("it ended with {status}");
            }
            Ok(port_in(&text?, announced))
        }
    });
    let port = port.await?;
    Ok((child, port))
}

/// The number directly after `announced`, as soon as the line is complete.
fn port_in(text: &str, announced: &str) -> Option<u16> {
    let rest = text.split_once(announced)?.1;
    let end = rest.find(|c: char| !c.is_ascii_digit())?;
    rest[..end].parse().ok()
}

fn chromium(options: &Options, profile: &Path) -> Result<Capabilities> {
    let mut arguments: Vec<String> = CHROMIUM_FLAGS.iter().map(|flag| (*flag).into()).collect();
    if !options.sleepy {
        arguments.extend(CHROMIUM_AWAKE.iter().map(|flag| (*flag).into()));
    }
    arguments.push(format!("--user-data-dir={}", profile.display()));
    if options.dark {
        arguments.push("--force-dark-mode".to_owned());
    }
    if options.calm {
        arguments.extend(CHROMIUM_CALM.iter().map(|flag| (*flag).into()));
    }
    let mut preferences = serde_json::Map::new();
    if options.no_site_data {
        preferences.insert(
            "profile.default_content_setting_values.cookies".into(),
            json!(2),
        );
    }
    // The headless shell has the same engine, and draws no window around the page. But it has no
    // preferences, and no tab of it is ever in the background.
    let shell = program("CHROMIUM_SHELL", &["chromium-headless-shell"]).ok();
    let (name, binary) = match shell {
        Some(shell) if options.calm && !options.no_site_data && !options.sleepy => {
            ("chrome-headless-shell", shell)
        }
        _ => ("chrome", Kind::Chromium.browser()?),
    };
    let mut capabilities = Capabilities::new();
    capabilities.set("browserName", name)?;
    capabilities.set("goog:loggingPrefs", json!({ "browser": "ALL" }))?;
    capabilities.set(
        "goog:chromeOptions",
        json!({ "binary": binary, "args": arguments, "prefs": preferences }),
    )?;
    Ok(capabilities)
}

fn firefox(options: &Options, profile: &Path) -> Result<Capabilities> {
    let mut preferences = vec![
        // The browser must not send requests of its own.
        ("app.normandy.enabled", json!(false)),
        ("app.update.enabled", json!(false)),
        ("browser.region.network.url", json!("")),
        (
            "browser.safebrowsing.downloads.remote.enabled",
            json!(false),
        ),
        ("captivedetect.canonicalURL", json!("")),
        ("network.captive-portal-service.enabled", json!(false)),
        ("network.connectivity-service.enabled", json!(false)),
        // After a kill, the browser must start normally.
        ("browser.sessionstore.resume_from_crash", json!(false)),
        ("toolkit.startup.max_resumed_crashes", json!(-1)),
        // Writes the console to the driver's log.
        ("devtools.console.stdout.content", json!(true)),
    ];
    if options.no_site_data {
        preferences.push(("network.cookie.cookieBehavior", json!(2)));
    }
    if options.dark {
        preferences.push(("ui.systemUsesDarkTheme", json!(1)));
    }
    if options.calm {
        preferences.push(("layout.frame_rate", json!(CALM_FRAMES)));
    }
    if let Some(folder) = &options.downloads {
        preferences.push(("browser.download.folderList", json!(2)));
        preferences.push(("browser.download.dir", json!(folder)));
        preferences.push(("browser.download.useDownloadDir", json!(true)));
        preferences.push(("browser.download.alwaysOpenPanel", json!(false)));
    }
    // Firefox ignores preferences from the driver if a profile is given, so they are written into
    // the profile.
    let lines = preferences
        .iter()
        .map(|(name, value)| format!("user_pref({name:?}, {value});\n"));
    std::fs::write(profile.join("user.js"), lines.collect::<String>())
        .context("cannot write the profile's preferences")?;
    let arguments = json!([
        "-headless",
        "-width",
        "1440",
        "-height",
        "900",
        "-profile",
        profile
    ]);
    let mut capabilities = Capabilities::new();
    capabilities.set("browserName", "firefox")?;
    capabilities.set(
        "moz:firefoxOptions",
        json!({ "binary": Kind::Firefox.browser()?, "args": arguments }),
    )?;
    Ok(capabilities)
}

/// Reads the return value of a script.
pub(crate) fn read<T: serde::de::DeserializeOwned>(value: &Value) -> Result<T> {
    let text = value.to_string();
    serde_json::from_value(value.clone()).with_context(|| {
        let end = text
            .char_indices()
            .nth(400)
            .map_or(text.len(), |(at, _)| at);
        format!("the page answered {}", &text[..end])
    })
}

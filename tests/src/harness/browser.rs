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

use super::processes::{
    CpuTimes, descendant_cpu_usage, kill_descendants, kill_descendants_named, renderer_memory_mb,
};
use super::wait::until;
use super::webkit::Display;

/// Timeout for starting a driver or a browser.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(60);
/// Timeout for quitting and for collecting artifacts, when the browser may be unresponsive.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(5);
/// Timeout for scripts that run in the page.
const SCRIPT_TIMEOUT: Duration = Duration::from_secs(60);

/// Flags for running Chromium as root, headless and offline.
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
    // The page follows the browser's language, and the tests must not.
    "--lang=en-US",
    "--accept-lang=en-US",
];
/// Flags that disable background throttling. Used unless [`Options::throttle_background`] is set.
const CHROMIUM_NO_THROTTLING_FLAGS: &[&str] = &[
    "--disable-background-timer-throttling",
    "--disable-backgrounding-occluded-windows",
    "--disable-renderer-backgrounding",
];

/// Flags that reduce Chromium's CPU usage while other tests are running.
const CHROMIUM_LOW_CPU_FLAGS: &[&str] = &[
    "--force-prefers-reduced-motion",
    // Tests are too short to benefit from the optimizing WebAssembly compiler.
    "--js-flags=--liftoff-only",
    // Each of these features keeps an unneeded process alive.
    "--disable-features=BackForwardCache,SpareRendererForSitePerProcess,WebUIOmniboxAimPopup,\
     WebUIOmniboxPopup",
    "--enable-features=NetworkServiceInProcess2",
    "--in-process-gpu",
];

/// Firefox's frame rate when `Options::low_cpu` is set.
const LOW_CPU_FRAME_RATE: u32 = 15;

/// A supported browser.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Chromium or Chrome.
    Chromium,
    /// Firefox or Firefox ESR.
    Firefox,
    /// WebKitGTK's MiniBrowser, on a virtual display.
    WebKit,
}

/// Browser launch options.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Options {
    /// A profile directory that outlives the browser. `None` uses a temporary profile.
    pub profile: Option<PathBuf>,
    /// Deny storage access, as if the user had blocked all site data.
    pub no_site_data: bool,
    /// The download directory.
    pub downloads: Option<PathBuf>,
    /// Use the dark theme instead of the light one.
    pub dark: bool,
    /// Throttle background pages, as Chromium does by default.
    pub throttle_background: bool,
    /// Reduce CPU usage. Firefox lowers its frame rate. Chromium has no such setting, so it uses
    /// reduced motion, unoptimized WebAssembly and no spare processes.
    pub low_cpu: bool,
}

/// A name of this machine that Chromium does not treat as a secure context.
pub const LAN_HOST: &str = "classroom.test";

/// A temporary browser profile directory, removed on drop.
#[derive(Debug)]
pub struct Profile(TempDir);

/// A running browser and its driver. Both are killed on drop.
#[derive(Debug)]
pub struct Session {
    pub kind: Kind,
    /// The WebDriver connection.
    pub driver: WebDriver,
    /// Whether the session is returned to the pool for other tests.
    pub(crate) is_shared: bool,
    /// Whether the session was started with [`Options::low_cpu`].
    pub(crate) is_low_cpu: bool,
    log: PathBuf,
    process: Mutex<Child>,
    pid: u32,
    closed: AtomicBool,
    _profile: Option<Profile>,
    _display: Option<Display>,
}

impl Kind {
    /// Returns the browser selected by `E2E_BROWSER`, defaulting to Chromium.
    ///
    /// # Errors
    ///
    /// Fails if the name is unknown.
    pub fn from_env() -> Result<Self> {
        match std::env::var("E2E_BROWSER").as_deref() {
            Ok("chromium") | Err(_) => Ok(Self::Chromium),
            Ok("firefox") => Ok(Self::Firefox),
            Ok("webkit") => Ok(Self::WebKit),
            Ok(other) => bail!("E2E_BROWSER is {other:?}; use chromium, firefox or webkit"),
        }
    }

    /// Returns the value of `E2E_BROWSER` that selects this browser.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Chromium => "chromium",
            Self::Firefox => "firefox",
            Self::WebKit => "webkit",
        }
    }

    fn driver_path(self) -> Result<PathBuf> {
        match self {
            Self::Chromium => find_executable("CHROMEDRIVER", &["chromedriver"]),
            Self::Firefox => find_executable("GECKODRIVER", &["geckodriver"]),
            Self::WebKit => find_executable("WEBKITDRIVER", &["WebKitWebDriver"]),
        }
    }
}

/// Returns the path in the environment variable `variable`, or else the first of `names` on `PATH`.
fn find_executable(variable: &str, names: &[&str]) -> Result<PathBuf> {
    if let Some(path) = std::env::var_os(variable) {
        let path = PathBuf::from(path);
        ensure!(path.exists(), "{variable} is set to {}, which does not exist", path.display());
        return Ok(path);
    }
    let paths = std::env::var_os("PATH").unwrap_or_default();
    let dirs: Vec<PathBuf> = std::env::split_paths(&paths).collect();
    names
        .iter()
        .find_map(|name| dirs.iter().map(|dir| dir.join(name)).find(|path| path.is_file()))
        .ok_or_else(|| {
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
    /// Fails if the directory cannot be created.
    pub fn new() -> Result<Self> {
        let dir = tempfile::Builder::new()
            .prefix("rp-e2e-")
            .tempdir()
            .context("failed to create a profile")?;
        Ok(Self(dir))
    }

    /// Returns the profile directory.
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
    /// Fails if the driver or the browser is missing or does not start. The driver's output is
    /// written to `log`.
    pub(crate) async fn start(
        kind: Kind,
        options: &Options,
        log: &Path,
        is_shared: bool,
    ) -> Result<Self> {
        let (path, temp_profile) = match &options.profile {
            Some(path) => (path.clone(), None),
            None => {
                let profile = Profile::new()?;
                (profile.path(), Some(profile))
            }
        };
        let display = if kind == Kind::WebKit { Some(Display::start().await?) } else { None };
        let (mut process, port) = match &display {
            Some(display) => display.start_driver(&kind.driver_path()?, &path, log).await?,
            // Retry once: ChromeDriver picks a free IPv4 port and exits if it is in use on IPv6.
            None => match start_driver(kind, log).await {
                Ok(started) => started,
                Err(_) => start_driver(kind, log).await?,
            },
        };
        let pid = process.id().context("the driver exited immediately")?;
        let capabilities = match kind {
            Kind::Chromium => chromium_capabilities(options, &path)?,
            Kind::Firefox => firefox_capabilities(options, &path)?,
            Kind::WebKit => Capabilities::new(),
        };
        let url = format!("http://127.0.0.1:{port}");
        let builder = WebDriver::builder(url, capabilities).request_timeout(STARTUP_TIMEOUT);
        let driver = match builder.await {
            Ok(driver) => driver,
            Err(error) => {
                kill_descendants(pid);
                drop(process.kill().await);
                let log = log.display();
                return Err(error).with_context(|| {
                    format!("failed to start {}; see the driver log {log}", kind.name())
                });
            }
        };
        driver.set_script_timeout(SCRIPT_TIMEOUT).await?;
        if kind == Kind::WebKit {
            driver.set_window_rect(0, 0, 1440, 900).await?;
        }
        let process = Mutex::new(process);
        Ok(Self {
            kind,
            driver,
            is_shared,
            is_low_cpu: options.low_cpu,
            log: log.to_owned(),
            process,
            pid,
            closed: AtomicBool::new(false),
            _profile: temp_profile,
            _display: display,
        })
    }

    /// Sets Chromium's download directory. Firefox reads it from its profile instead.
    ///
    /// # Errors
    ///
    /// Fails if the browser does not respond.
    pub(crate) async fn set_download_dir(&self, dir: &Path) -> Result<()> {
        if self.kind == Kind::Chromium {
            let behavior = json!({ "behavior": "allow", "downloadPath": dir });
            let cdp = self.driver.cdp();
            cdp.send_raw("Browser.setDownloadBehavior", behavior).await?;
        }
        Ok(())
    }

    /// Closes all tabs except one, and navigates the remaining tab to `about:blank`. Reusing a tab
    /// avoids starting a new process.
    ///
    /// # Errors
    ///
    /// Fails if the browser was killed or does not respond.
    pub(crate) async fn reset(&self) -> Result<()> {
        ensure!(!self.is_closed(), "the browser was killed");
        let mut windows = self.driver.windows().await?;
        let last_window = windows.pop().context("the browser has no tab")?;
        for window in windows {
            self.driver.switch_to_window(window).await?;
            self.driver.close_window().await?;
        }
        self.driver.switch_to_window(last_window).await?;
        if self.kind == Kind::Chromium {
            let command = "Emulation.clearDeviceMetricsOverride";
            self.driver.cdp().send_raw(command, json!({})).await?;
        }
        self.driver.goto("about:blank").await?;
        Ok(())
    }

    /// Returns an action chain with instant pointer moves. By default, each move takes 250 ms.
    #[must_use]
    pub fn action_chain(&self) -> ActionChain {
        self.driver.action_chain_with_delay(None, Some(Duration::ZERO))
    }

    /// Kills all browser processes immediately.
    ///
    /// # Errors
    ///
    /// Fails if no browser process is running.
    pub async fn kill_browser(&self) -> Result<()> {
        let killed = kill_descendants(self.pid);
        ensure!(killed > 0, "no browser process is running");
        self.closed.store(true, Ordering::SeqCst);
        self.shut_down().await;
        Ok(())
    }

    /// Kills WebKit's network process, which also hosts IndexedDB. The browser keeps running, but
    /// no longer accepts commands from its driver.
    ///
    /// # Errors
    ///
    /// Fails if this browser has no such process.
    pub fn kill_network_process(&self) -> Result<()> {
        // Linux truncates the names of processes.
        ensure!(kill_descendants_named(self.pid, "WebKitNetwork") > 0, "no network process");
        Ok(())
    }

    /// Returns whether the browser has been killed or shut down.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        self.closed.load(Ordering::SeqCst)
    }

    /// Shuts down the browser and its driver, attempting a graceful exit before killing them.
    pub async fn shut_down(&self) {
        let quit = self.driver.clone().quit();
        drop(tokio::time::timeout(COMMAND_TIMEOUT, quit).await);
        self.kill_processes();
        self.closed.store(true, Ordering::SeqCst);
    }

    fn kill_processes(&self) {
        kill_descendants(self.pid);
        if let Ok(mut process) = self.process.lock() {
            drop(process.start_kill());
        }
    }

    /// Measures the CPU usage of all browser processes over `duration`, in percent of one core.
    pub async fn cpu_usage(&self, duration: Duration) -> f64 {
        descendant_cpu_usage(self.pid, duration).await
    }

    /// Returns the CPU time that the browser's processes have used so far.
    #[must_use]
    pub fn cpu_times(&self) -> CpuTimes {
        CpuTimes::of_descendants(self.pid)
    }

    /// Returns the memory used by the page and its workers, excluding the browser itself, in MB.
    /// Returns `None` if the system does not report it.
    #[must_use]
    pub fn page_memory(&self) -> Option<f64> {
        renderer_memory_mb(self.pid)
    }

    /// Forces garbage collection in the page and its workers by simulating memory pressure.
    ///
    /// # Errors
    ///
    /// Fails if the browser is not Chromium or does not respond.
    pub async fn collect_garbage(&self) -> Result<()> {
        let cdp = self.driver.cdp();
        cdp.send_raw("Memory.simulatePressureNotification", json!({ "level": "critical" })).await?;
        cdp.send_raw("HeapProfiler.collectGarbage", json!({})).await?;
        Ok(())
    }

    /// Returns Chromium's performance metrics for the page, such as layout count and task duration.
    ///
    /// # Errors
    ///
    /// Fails if the browser is not Chromium or does not respond.
    pub async fn metrics(&self) -> Result<BTreeMap<String, f64>> {
        let cdp = self.driver.cdp();
        cdp.send_raw("Performance.enable", json!({})).await?;
        let response = cdp.send_raw("Performance.getMetrics", json!({})).await?;
        let metrics = response["metrics"].as_array().context("no metrics")?;
        let metric =
            |entry: &Value| Some((entry["name"].as_str()?.to_owned(), entry["value"].as_f64()?));
        Ok(metrics.iter().filter_map(metric).collect())
    }

    /// Takes a PNG screenshot of the page.
    ///
    /// # Errors
    ///
    /// Fails if the browser does not respond.
    pub async fn screenshot(&self) -> Result<Vec<u8>> {
        let shot = tokio::time::timeout(COMMAND_TIMEOUT, self.driver.screenshot_as_png()).await;
        Ok(shot.context("timed out taking a screenshot")??)
    }

    /// Returns the page's current HTML.
    ///
    /// # Errors
    ///
    /// Fails if the browser does not respond.
    pub async fn page_source(&self) -> Result<String> {
        let source = tokio::time::timeout(COMMAND_TIMEOUT, self.driver.source()).await;
        Ok(source.context("timed out reading the page source")??)
    }

    /// Returns the console messages since the last call. Only Chromium's driver reports them. For
    /// other browsers, the result points to the driver's log.
    ///
    /// # Errors
    ///
    /// Fails if the browser does not respond.
    pub async fn console_log(&self) -> Result<String> {
        if self.kind != Kind::Chromium {
            return Ok(format!("see {}\n", self.log.display()));
        }
        let log = tokio::time::timeout(COMMAND_TIMEOUT, self.driver.browser_log()).await;
        let entries = log.context("timed out reading the console log")??;
        Ok(entries.iter().map(|entry| format!("{entry:?}\n")).collect())
    }

    /// Returns the latest `Frame` (the cluster state that the page displays) as JSON.
    ///
    /// # Errors
    ///
    /// Fails if the browser does not respond.
    pub async fn last_frame(&self) -> Result<String> {
        let script = "return window.playground ? window.playground.frame() : null";
        let frame = tokio::time::timeout(COMMAND_TIMEOUT, self.driver.execute(script, Vec::new()))
            .await
            .context("timed out reading the last frame")??;
        Ok(frame.json().as_str().unwrap_or("none").to_owned())
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        self.kill_processes();
    }
}

async fn start_driver(kind: Kind, log: &Path) -> Result<(Child, u16)> {
    let mut command = Command::new(kind.driver_path()?);
    let (arguments, prefix): (&[&str], &str) = if kind == Kind::Chromium {
        (&["--port=0"], "started successfully on port ")
    } else {
        (&["--port", "0", "--websocket-port", "0"], "Listening on 127.0.0.1:")
    };
    let file =
        std::fs::File::create(log).with_context(|| format!("cannot create {}", log.display()))?;
    let stderr = file.try_clone().context("cannot clone the log file handle")?;
    command.args(arguments).stdin(Stdio::null()).stdout(file).stderr(stderr).kill_on_drop(true);
    let mut child =
        command.spawn().with_context(|| format!("failed to start the {} driver", kind.name()))?;
    let description = format!("the {} driver reports its port ({})", kind.name(), log.display());
    let port = until(description, STARTUP_TIMEOUT, || {
        let exit_status = child.try_wait();
        let text = std::fs::read_to_string(log);
        async move {
            if let Some(status) = exit_status? {
                bail!("the driver exited with {status}");
            }
            Ok(parse_port(&text?, prefix))
        }
    })
    .await?;
    Ok((child, port))
}

/// Parses the port number that follows `prefix` in the driver's output. Returns `None` if the
/// driver has not printed the complete number yet.
fn parse_port(text: &str, prefix: &str) -> Option<u16> {
    let rest = text.split_once(prefix)?.1;
    let end = rest.find(|c: char| !c.is_ascii_digit())?;
    rest[..end].parse().ok()
}

fn chromium_capabilities(options: &Options, profile: &Path) -> Result<Capabilities> {
    let mut arguments: Vec<String> = CHROMIUM_FLAGS.iter().map(|flag| (*flag).into()).collect();
    if !options.throttle_background {
        arguments.extend(CHROMIUM_NO_THROTTLING_FLAGS.iter().map(|flag| (*flag).into()));
    }
    arguments.push(format!("--host-resolver-rules=MAP {LAN_HOST} 127.0.0.1"));
    arguments.push("--no-proxy-server".to_owned());
    arguments.push(format!("--user-data-dir={}", profile.display()));
    // Blink numbers the dark scheme 0, and the light one 1.
    arguments.push(format!("--blink-settings=preferredColorScheme={}", u8::from(!options.dark)));
    if options.low_cpu {
        arguments.extend(CHROMIUM_LOW_CPU_FLAGS.iter().map(|flag| (*flag).into()));
    } else {
        arguments.push("--force-prefers-no-reduced-motion".to_owned());
    }
    let mut preferences = serde_json::Map::new();
    if options.no_site_data {
        preferences.insert("profile.default_content_setting_values.cookies".into(), json!(2));
    }
    // The headless shell uses the same engine without the browser UI, but it supports neither
    // preferences nor background tabs.
    let shell = find_executable("CHROMIUM_SHELL", &["chromium-headless-shell"]).ok();
    let can_use_shell = options.low_cpu && !options.no_site_data && !options.throttle_background;
    let (name, binary) = match shell {
        Some(shell) if can_use_shell => ("chrome-headless-shell", Some(shell)),
        _ => ("chrome", find_executable("CHROMIUM", &["chromium", "chromium-browser"]).ok()),
    };
    let mut chrome_options = json!({ "args": arguments, "prefs": preferences });
    if let Some(binary) = binary {
        chrome_options["binary"] = json!(binary);
    }
    let mut capabilities = Capabilities::new();
    capabilities.set("browserName", name)?;
    capabilities.set("goog:loggingPrefs", json!({ "browser": "ALL" }))?;
    capabilities.set("goog:chromeOptions", chrome_options)?;
    Ok(capabilities)
}

fn firefox_capabilities(options: &Options, profile: &Path) -> Result<Capabilities> {
    let mut preferences = vec![
        // Disable background network requests.
        ("app.normandy.enabled", json!(false)),
        ("app.update.enabled", json!(false)),
        ("browser.region.network.url", json!("")),
        ("browser.safebrowsing.downloads.remote.enabled", json!(false)),
        ("captivedetect.canonicalURL", json!("")),
        ("network.captive-portal-service.enabled", json!(false)),
        ("network.connectivity-service.enabled", json!(false)),
        // Skip crash recovery when Firefox restarts after a test has killed it.
        ("browser.sessionstore.resume_from_crash", json!(false)),
        ("toolkit.startup.max_resumed_crashes", json!(-1)),
        // Ignore the user's own settings.
        ("intl.accept_languages", json!("en-US")),
        ("ui.systemUsesDarkTheme", json!(u8::from(options.dark))),
        ("ui.prefersReducedMotion", json!(0)),
        // Write console output to the driver's log.
        ("devtools.console.stdout.content", json!(true)),
    ];
    if options.no_site_data {
        preferences.push(("network.cookie.cookieBehavior", json!(2)));
    }
    if options.low_cpu {
        preferences.push(("layout.frame_rate", json!(LOW_CPU_FRAME_RATE)));
    }
    if let Some(dir) = &options.downloads {
        preferences.push(("browser.download.folderList", json!(2)));
        preferences.push(("browser.download.dir", json!(dir)));
        preferences.push(("browser.download.useDownloadDir", json!(true)));
        preferences.push(("browser.download.alwaysOpenPanel", json!(false)));
    }
    // Firefox ignores preferences from the driver if a profile is given, so they are written into
    // the profile.
    let lines = preferences.iter().map(|(name, value)| format!("user_pref({name:?}, {value});\n"));
    std::fs::write(profile.join("user.js"), lines.collect::<String>())
        .context("cannot write the profile's preferences")?;
    let arguments = json!(["-headless", "-width", "1440", "-height", "900", "-profile", profile]);
    let binary = find_executable("FIREFOX", &["firefox-esr", "firefox"])?;
    let mut capabilities = Capabilities::new();
    capabilities.set("browserName", "firefox")?;
    capabilities.set("moz:firefoxOptions", json!({ "binary": binary, "args": arguments }))?;
    Ok(capabilities)
}

/// Deserializes a script's return value.
pub(crate) fn from_json<T: serde::de::DeserializeOwned>(value: &Value) -> Result<T> {
    let text = value.to_string();
    serde_json::from_value(value.clone()).with_context(|| {
        let end = text.char_indices().nth(400).map_or(text.len(), |(at, _)| at);
        format!("unexpected script result: {}", &text[..end])
    })
}

//! Finds Chromium or Chrome, and a ChromeDriver of the same major version.

use std::process::Command;
use std::{
    fs::File,
    path::{Path, PathBuf},
    process::Stdio,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

use crate::browsers::Programs;
use crate::exec;
use crate::steps::Steps;
use crate::system_packages::{self, SystemPackage};
use crate::tools::{self, SELENIUM_MANAGER};

const CHROMIUM: SystemPackage = SystemPackage {
    programs: &["chromium", "chromium-browser", "google-chrome"],
    // The CJK fonts are for the Chinese UI. Most tests prefer the headless shell, but it is
    // optional. It is therefore given as an apt pattern, which does not fail if no package matches.
    packages: &["chromium", "fonts-noto-cjk", "'?exact-name(chromium-headless-shell)'"],
};
const CHROMEDRIVER: SystemPackage =
    SystemPackage { programs: &["chromedriver"], packages: &["chromium-driver"] };

/// The environment variable that selects the browser.
const BROWSER_VARIABLE: &str = "CHROMIUM";
/// How long the browser may take to start.
const START_TIMEOUT: Duration = Duration::from_secs(60);
/// The environment variable that selects a driver, which is then used without any check.
const DRIVER_VARIABLE: &str = "CHROMEDRIVER";

/// The output of Selenium Manager.
#[derive(Deserialize)]
struct ManagerOutput {
    browser_path: PathBuf,
    driver_path: PathBuf,
    error: String,
}

/// Returns the browser and its driver. Installs whichever is missing.
pub(crate) fn prepare(steps: &mut Steps) -> Result<Programs> {
    let browser = match std::env::var(BROWSER_VARIABLE) {
        Ok(name) => Some(
            exec::find_program(&name)
                .with_context(|| format!("{BROWSER_VARIABLE} is {name}, which is not a program"))?,
        ),
        Err(_) => CHROMIUM
            .programs
            .iter()
            .filter_map(|name| exec::find_program(name))
            .min_by_key(|program| is_snap(program)),
    };
    // A downloaded Chrome would lack its system libraries on Linux.
    if browser.is_none() && cfg!(target_os = "linux") {
        return install_debian_packages(steps);
    }
    if let Some(driver) = std::env::var_os(DRIVER_VARIABLE) {
        return Ok(Programs { browser, driver: driver.into() });
    }
    let version = browser.as_deref().and_then(major_version);
    if let Some(driver) = CHROMEDRIVER.find_program()
        && version.is_some_and(|version| major_version(&driver) == Some(version))
    {
        return Ok(Programs { browser, driver });
    }
    let manager = tools::prepare(&[SELENIUM_MANAGER], steps)?;
    let manager = exec::command(manager.program_path(SELENIUM_MANAGER.program)?);
    let cache = tools::cache_dir()?.join("selenium");
    match steps.run("Find or download ChromeDriver", |_| {
        download_driver(manager, browser.as_deref(), &cache)
    }) {
        Err(_) if is_debian_chromium_without_driver() => install_debian_packages(steps),
        result => result,
    }
}

/// Whether `program` is a snap, or the script with which Ubuntu starts one.
fn is_snap(program: &Path) -> bool {
    program.starts_with("/snap")
        || std::fs::read_to_string(program).is_ok_and(|script| script.contains("/snap/bin/"))
}

/// Starts `browser` as its driver will: with a profile in the temporary directory, where the
/// browser reports its port.
pub(crate) fn check_start(browser: &Path) -> Result<()> {
    let profile = std::env::temp_dir().join(format!("raft-playground-{}", std::process::id()));
    let log = exec::report_dir("logs")?.join("browser-start.log");
    let mut command = exec::command(browser);
    command.args(["--headless", "--no-sandbox", "--no-first-run", "--remote-debugging-port=0"]);
    // Without this, Chrome 138 and later relaunches itself and exits in an administrator's terminal
    // on Windows.
    command.arg("--enable-automation");
    command.arg(format!("--user-data-dir={}", profile.display())).arg("about:blank");
    command.stdout(Stdio::null()).stderr(File::create(&log)?);
    let mut process =
        command.spawn().with_context(|| format!("cannot start {}", browser.display()))?;

    let started = Instant::now();
    let has_port = || profile.join("DevToolsActivePort").exists();
    while !has_port() && process.try_wait()?.is_none() && started.elapsed() < START_TIMEOUT {
        std::thread::sleep(Duration::from_millis(50));
    }
    let is_usable = has_port();
    process.kill()?;
    process.wait()?;
    // The browser's helper processes may still hold some of its files.
    drop(std::fs::remove_dir_all(&profile));

    let problem = if is_snap(browser) {
        "is a snap, which cannot write to the temporary directory"
    } else {
        "does not start"
    };
    ensure!(
        is_usable,
        "{} {problem} (see {}). Install Google Chrome, or set {BROWSER_VARIABLE} to another \
         browser's path",
        browser.display(),
        log.display()
    );
    Ok(())
}

fn is_debian_chromium_without_driver() -> bool {
    let has = |program| exec::find_program(program).is_some();
    has("apt-get") && has("chromium") && !has("chromedriver")
}

fn install_debian_packages(steps: &mut Steps) -> Result<Programs> {
    let [browser, driver] = system_packages::prepare([CHROMIUM, CHROMEDRIVER], steps)?;
    Ok(Programs { browser: Some(browser), driver })
}

/// Returns the major version that a browser or a driver prints, or `None` if it does not run.
fn major_version(program: &Path) -> Option<u32> {
    let output = exec::capture_stdout(program, &["--version"])?;
    output.split_whitespace().find_map(|word| word.split_once('.')?.0.parse().ok())
}

/// Has Selenium Manager download the driver for `browser` into `cache`. Without `browser`, it looks
/// for Chrome in the usual places, and downloads that too if necessary.
fn download_driver(mut manager: Command, browser: Option<&Path>, cache: &Path) -> Result<Programs> {
    manager.args(["--browser", "chrome", "--skip-driver-in-path", "--avoid-stats"]);
    manager.args(["--output", "mixed", "--cache-path"]).arg(cache);
    if let Some(browser) = browser {
        manager.arg("--browser-path").arg(browser);
    }
    run_manager(&mut manager).with_context(|| {
        let version = browser.and_then(major_version);
        let version = version.map_or_else(|| "stable".to_owned(), |major| major.to_string());
        format!(
            "cannot download ChromeDriver. Run `npx @puppeteer/browsers install \
             chromedriver@{version}`, and set the environment variable {DRIVER_VARIABLE} to its \
             path. Or set SE_DRIVER_MIRROR_URL to a mirror of Chrome for Testing"
        )
    })
}

fn run_manager(manager: &mut Command) -> Result<Programs> {
    let stdout = manager.output().context("cannot start Selenium Manager")?.stdout;
    let output: ManagerOutput =
        serde_json::from_slice(&stdout).context("Selenium Manager gave no result")?;
    ensure!(output.driver_path.is_file(), "{}", output.error);
    Ok(Programs { browser: Some(output.browser_path), driver: output.driver_path })
}

#[cfg(all(test, unix))]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::stand_in::{Server, write_program};

    #[test]
    fn start_check_automates_and_blames_only_a_snap() -> Result<()> {
        let browser = exec::report_dir("snap tests")?.join("chromium-browser");
        write_program(&browser, "/snap/bin/chromium")?;
        assert!(is_snap(&browser) && !is_snap(Path::new("/bin/sh")));
        let error = check_start(&browser).expect_err("the browser reports no port").to_string();
        assert!(error.contains("is a snap") && error.contains("set CHROMIUM"), "{error}");

        write_program(&browser, "crashed")?;
        let error = check_start(&browser).expect_err("the browser reports no port").to_string();
        assert!(error.contains("does not start"), "{error}");

        // Like an elevated Chrome on Windows, this one exits unless it is automated.
        let elevated = r#"; for flag; do case $flag in
            --enable-automation) automated=1;; --user-data-dir=*) dir=${flag#*=};; esac; done
            [ $automated ] && mkdir -p "$dir" && touch "$dir/DevToolsActivePort""#;
        write_program(&browser, elevated)?;
        check_start(&browser)
    }

    #[test]
    #[ignore = "installs Selenium Manager"]
    fn matching_driver_is_downloaded_or_the_error_has_a_command() -> Result<()> {
        let dir = exec::report_dir("driver tests 驱动")?;
        exec::remove_dir(&dir)?;
        let chrome = dir.join("chrome");
        write_program(&chrome, "Google Chrome 131.0.6778.85")?;
        let server = Server::start(&dir)?;
        let versions = ["130.0.1.1", "131.0.2.2", "132.0.3.3"].map(|version| {
            let url = server.url(&format!("{version}.tar.gz"));
            let drivers = ["linux64", "mac-arm64", "mac-x64"]
                .map(|platform| json!({ "platform": platform, "url": url }));
            let downloads = json!({ "chrome": [], "chromedriver": drivers });
            json!({ "version": version, "revision": "1", "downloads": downloads })
        });
        let list = json!({ "timestamp": "", "versions": versions }).to_string();
        std::fs::write(dir.join("known-good-versions-with-downloads.json"), list)?;
        let tools = tools::prepare(&[SELENIUM_MANAGER], &mut Steps::new())?;
        let download = || {
            let mut manager = exec::command(tools.program_path(SELENIUM_MANAGER.program)?);
            manager.env("SE_DRIVER_MIRROR_URL", server.url(""));
            download_driver(manager, Some(&chrome), &dir.join("cache"))
        };

        let error = format!("{:#}", download().expect_err("the archive is missing"));
        assert!(error.contains("`npx @puppeteer/browsers install chromedriver@131`"), "{error}");

        write_program(&dir.join("chromedriver"), "ChromeDriver 131.0.2.2")?;
        exec::run(exec::tar(&dir).args(["-czf", "131.0.2.2.tar.gz", "chromedriver"]))?;
        let programs = download()?;
        assert_eq!(programs.browser, Some(chrome));
        assert_eq!(major_version(&programs.driver), Some(131));
        Ok(())
    }
}

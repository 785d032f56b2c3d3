//! Locates or installs the browsers and drivers that the tests need.
//!
//! A missing browser or driver is an error, never a reason to skip a test.

use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;
use serde_json::{Value, json};

use crate::files::read_text;
use crate::steps::Steps;
use crate::system_packages::{self, SystemPackage};
use crate::tools::{self, GECKODRIVER};
use crate::{chromium, exec};

const FIREFOX: SystemPackage = SystemPackage {
    programs: &[
        "firefox-esr",
        "firefox",
        "/Applications/Firefox.app/Contents/MacOS/firefox",
        r"C:\Program Files\Mozilla Firefox\firefox.exe",
    ],
    packages: &["firefox-esr"],
};
const WEBKIT_DRIVER: SystemPackage =
    SystemPackage { programs: &["WebKitWebDriver"], packages: &["webkit2gtk-driver"] };
/// WebKitGTK has no headless mode, so it runs on a virtual display.
const XVFB: SystemPackage = SystemPackage { programs: &["Xvfb"], packages: &["xvfb"] };

/// A browser in which tests run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Browser {
    /// Chromium or Chrome.
    Chromium,
    /// Firefox or Firefox ESR.
    Firefox,
    /// WebKitGTK, which shares most of its engine with Safari. Only on Linux.
    WebKit,
}

/// The paths of a browser and its driver.
#[derive(Debug)]
pub(crate) struct Programs {
    /// `None` leaves it to the driver to find the browser.
    pub(crate) browser: Option<PathBuf>,
    pub(crate) driver: PathBuf,
}

/// A browser that is ready for the tests.
#[derive(Debug)]
pub(crate) struct InstalledBrowser {
    pub(crate) browser: Browser,
    programs: Programs,
}

impl Browser {
    /// Finds the browser and its driver, installing them if possible.
    pub(crate) fn prepare(self, steps: &mut Steps) -> Result<InstalledBrowser> {
        let programs = match self {
            Self::Chromium => {
                let programs = chromium::prepare(steps)?;
                programs.browser.as_deref().map(chromium::check_start).transpose()?;
                programs
            }
            Self::Firefox => {
                let [browser] = system_packages::prepare([FIREFOX], steps)?;
                let tools = tools::prepare(&[GECKODRIVER], steps)?;
                let driver = tools.program_path(GECKODRIVER.program)?;
                Programs { browser: Some(browser), driver }
            }
            Self::WebKit => {
                let [driver, _] = system_packages::prepare([WEBKIT_DRIVER, XVFB], steps)?;
                Programs { browser: None, driver }
            }
        };
        Ok(InstalledBrowser { browser: self, programs })
    }
}

impl InstalledBrowser {
    /// Sets the environment variables that select this browser and its driver.
    pub(crate) fn configure(&self, command: &mut Command) {
        // The test runner uses the first driver that it finds in the environment, so clear the
        // others.
        for name in ["CHROMEDRIVER", "GECKODRIVER"] {
            command.env_remove(name).env_remove(format!("{name}_REMOTE"));
        }
        let (name, browser, driver) = match self.browser {
            Browser::Chromium => ("chromium", "CHROMIUM", "CHROMEDRIVER"),
            Browser::Firefox => ("firefox", "FIREFOX", "GECKODRIVER"),
            Browser::WebKit => ("webkit", "WEBKIT", "WEBKITDRIVER"),
        };
        command.env("E2E_BROWSER", name);
        // WebKitGTK has no options for these. The other browsers' are in their capabilities.
        command.env("TZ", "UTC").env("LANGUAGE", "en_US").env("GTK_THEME", "Adwaita");
        command.envs(self.programs.browser.iter().map(|path| (browser, path)));
        command.env(driver, &self.programs.driver);
    }

    /// Returns the WebDriver capabilities for `wasm-bindgen-test-runner`: those in
    /// `tests/webdriver.json`, with the path of the browser.
    pub(crate) fn capabilities(&self) -> Result<Value> {
        let text = read_text(&exec::root().join("tests/webdriver.json"))?;
        let mut capabilities: Value = serde_json::from_str(&text)?;
        if let (Browser::Chromium, Some(path)) = (self.browser, &self.programs.browser) {
            capabilities["goog:chromeOptions"]["binary"] = json!(path);
        }
        Ok(capabilities)
    }
}

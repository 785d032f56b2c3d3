//! Locates or installs the browsers and drivers that the tests need.
//!
//! A missing browser or driver is an error, never a reason to skip a test.

use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;

use crate::steps::Steps;
use crate::system_packages::{self, SystemPackage};
use crate::tools::{self, GECKODRIVER};

const CHROMIUM: SystemPackage = SystemPackage {
    programs: &[
        "chromium",
        "chromium-browser",
        "google-chrome",
        "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
        r"C:\Program Files\Google\Chrome\Application\chrome.exe",
    ],
    // The CJK fonts are for the Chinese UI. Most tests prefer the headless shell, but it is
    // optional. It is therefore given as an apt pattern, which does not fail if no package matches.
    packages: &["chromium", "fonts-noto-cjk", "'?exact-name(chromium-headless-shell)'"],
};
const CHROMEDRIVER: SystemPackage =
    SystemPackage { programs: &["chromedriver"], packages: &["chromium-driver"] };
const FIREFOX: SystemPackage = SystemPackage {
    programs: &[
        "firefox-esr",
        "firefox",
        "/Applications/Firefox.app/Contents/MacOS/firefox",
        r"C:\Program Files\Mozilla Firefox\firefox.exe",
    ],
    packages: &["firefox-esr"],
};

/// A browser in which tests run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Browser {
    /// Chromium or Chrome.
    Chromium,
    /// Firefox or Firefox ESR.
    Firefox,
}

/// The paths of a browser and its driver.
#[derive(Debug)]
pub(crate) struct InstalledBrowser {
    pub(crate) browser: Browser,
    program: PathBuf,
    driver: PathBuf,
}

impl Browser {
    /// Finds the browser and its driver, installing them if possible.
    pub(crate) fn prepare(self, steps: &mut Steps) -> Result<InstalledBrowser> {
        let (program, driver) = match self {
            Self::Chromium => {
                let found = system_packages::prepare(&[CHROMIUM, CHROMEDRIVER], steps)?;
                (found[0].clone(), found[1].clone())
            }
            Self::Firefox => {
                let found = system_packages::prepare(&[FIREFOX], steps)?;
                let tools = tools::prepare(&[GECKODRIVER], steps)?;
                (found[0].clone(), tools.program_path("geckodriver")?)
            }
        };
        Ok(InstalledBrowser { browser: self, program, driver })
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
        let (name, program, driver) = match self.browser {
            Browser::Chromium => ("chromium", "CHROMIUM", "CHROMEDRIVER"),
            Browser::Firefox => ("firefox", "FIREFOX", "GECKODRIVER"),
        };
        command.env("E2E_BROWSER", name);
        command.env(program, &self.program);
        command.env(driver, &self.driver);
    }
}

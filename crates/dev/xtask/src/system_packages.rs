//! Installs Debian packages for programs that cannot be installed in the tool cache.
//!
//! Uses `apt-get` if it is available and we have root access, and asks first if there is a
//! terminal. Otherwise the error message includes the command to run.

use std::path::PathBuf;

use anyhow::{Result, bail, ensure};

use crate::exec;
use crate::steps::{StepDisplay, Steps};

/// A required program and the packages that provide it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SystemPackage {
    /// Alternative names or absolute paths of the program. The first one that is found is used.
    pub(crate) programs: &'static [&'static str],
    pub(crate) packages: &'static [&'static str],
}

/// Returns the paths of the `needed` programs, installing any that are missing.
pub(crate) fn prepare<const N: usize>(
    needed: [SystemPackage; N],
    steps: &mut Steps,
) -> Result<[PathBuf; N]> {
    let missing: Vec<&SystemPackage> =
        needed.iter().filter(|package| package.find_program().is_none()).collect();
    if !missing.is_empty() {
        let programs: Vec<&str> = missing.iter().map(|package| package.programs[0]).collect();
        let programs = programs.join(" and ");
        let title = format!("Install {programs}");
        steps.run(&title, |progress| install(&missing, &programs, progress))?;
    }
    if let Some(package) = needed.iter().find(|package| package.find_program().is_none()) {
        bail!("{} is still missing after installing it", package.programs[0]);
    }
    Ok(needed.map(|package| package.find_program().unwrap_or_default()))
}

impl SystemPackage {
    pub(crate) fn find_program(&self) -> Option<PathBuf> {
        self.programs.iter().find_map(|name| exec::find_program(name))
    }
}

/// Installs the `missing` packages. `programs` names them in error messages.
fn install(missing: &[&SystemPackage], programs: &str, progress: &StepDisplay) -> Result<()> {
    ensure!(
        exec::find_program("apt-get").is_some(),
        "cannot find {programs}: use your system's package manager to install it, then try again"
    );
    let packages: Vec<&str> =
        missing.iter().flat_map(|package| package.packages).copied().collect();
    let names = packages.join(" ");
    let manual_command = format!("sudo apt-get install -y --no-install-recommends {names}");
    let is_root = exec::capture_stdout("id", &["-u"]).is_some_and(|id| id == "0");
    let may_install = is_root || exec::capture_stdout("sudo", &["-n", "true"]).is_some();
    let announcement = format!("  This installs system packages with apt-get: {names}");
    ensure!(
        may_install && progress.confirm(&announcement),
        "cannot find {programs}: run `{manual_command}`, then try again"
    );
    let logs = exec::report_dir("logs")?;
    let apt_get = |arguments: &str, log: &str| {
        let line = format!("DEBIAN_FRONTEND=noninteractive apt-get {arguments}");
        let mut command = exec::command(if is_root { "sh" } else { "sudo" });
        if !is_root {
            command.args(["-n", "sh"]);
        }
        exec::run_logged(command.args(["-c", &line]), &logs.join(log), progress)
    };
    // Ignore a failed update, because the packages may still be installable.
    drop(apt_get("update", "install-lists.log"));
    let install = format!("install -y --no-install-recommends {names}");
    apt_get(&install, "install-packages.log")
}

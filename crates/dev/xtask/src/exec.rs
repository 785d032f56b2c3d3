//! Helpers for running subprocesses and logging their output.

use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};
use std::{collections::VecDeque, sync::LazyLock};

use anyhow::{Context, Result, bail, ensure};

use crate::steps::StepDisplay;

/// Minimum interval between progress lines when the output is not a terminal.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(20);

/// Maximum number of log lines printed for a failed step.
const MAX_LOG_LINES: usize = 60;

/// Returns the workspace root.
pub(crate) fn root() -> PathBuf {
    // Read `CARGO_MANIFEST_DIR` at run time, because clones that share a target directory also
    // share this binary.
    let package = std::env::var_os("CARGO_MANIFEST_DIR")
        .map_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")), PathBuf::from);
    package.ancestors().nth(3).map_or_else(|| PathBuf::from("."), Path::to_path_buf)
}

/// Returns Cargo's target directory. Only Cargo knows all the places that can configure it.
pub(crate) fn target_dir() -> PathBuf {
    static CONFIGURED: LazyLock<Option<PathBuf>> = LazyLock::new(|| {
        let output = run(cargo().args(["metadata", "--no-deps", "--format-version", "1"])).ok()?;
        let metadata: serde_json::Value = serde_json::from_slice(&output).ok()?;
        Some(metadata["target_directory"].as_str()?.into())
    });
    CONFIGURED.clone().unwrap_or_else(|| root().join("target"))
}

/// Creates and returns a directory for logs, screenshots or measurements. The directory is always
/// inside the working tree, even if Cargo's target directory is not.
pub(crate) fn report_dir(name: &str) -> Result<PathBuf> {
    let dir = root().join("target").join(name);
    std::fs::create_dir_all(&dir).with_context(|| format!("cannot create {}", dir.display()))?;
    Ok(dir)
}

/// Creates a command that runs in the workspace root, without the variables set by `cargo run`.
///
/// A nested Cargo would pass those variables to build scripts and rebuild unchanged crates.
pub(crate) fn command(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    command.current_dir(root()).stdin(Stdio::null());
    for (name, _) in std::env::vars_os() {
        let name = name.to_string_lossy().into_owned();
        if name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_") {
            command.env_remove(&name);
        }
    }

    // The tests talk to WebDriver and to their own servers, which a proxy cannot reach.
    let names = ["no_proxy", "NO_PROXY"];
    let exempt = with_loopback(names.iter().find_map(|name| std::env::var(name).ok()).as_deref());
    command.envs(names.map(|name| (name, &exempt)));
    command
}

/// Adds this machine to the user's list of hosts that need no proxy.
fn with_loopback(hosts: Option<&str>) -> String {
    const LOOPBACK: &str = "localhost,127.0.0.1,::1";
    match hosts {
        None | Some("") => LOOPBACK.to_owned(),
        Some(hosts) if hosts == "*" || hosts.ends_with(LOOPBACK) => hosts.to_owned(),
        Some(hosts) => format!("{hosts},{LOOPBACK}"),
    }
}

/// Creates a command for the same Cargo that launched this program.
pub(crate) fn cargo() -> Command {
    let mut cargo = command(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    if cfg!(target_os = "linux") && std::env::var_os("MALLOC_CONF").is_none() {
        // rustc uses jemalloc and runs faster with transparent huge pages.
        cargo.env("MALLOC_CONF", "thp:always,metadata_thp:always");
    }
    cargo
}

/// Creates a `tar` command that runs in `dir`. Pass it only relative paths, because the `tar` of
/// Windows cannot read every Unicode argument.
pub(crate) fn tar(dir: &Path) -> Command {
    // Git for Windows puts GNU tar first on `PATH`, which cannot unpack a zip file.
    let mut tar = match std::env::var_os("SystemRoot") {
        Some(windows) => command(Path::new(&windows).join("System32/tar.exe")),
        None => command("tar"),
    };
    tar.current_dir(dir);
    tar
}

/// Formats a command for display.
pub(crate) fn format_command(command: &Command) -> String {
    let program = Path::new(command.get_program()).file_name();
    let parts: Vec<_> =
        program.into_iter().chain(command.get_args()).map(OsStr::to_string_lossy).collect();
    parts.join(" ")
}

/// Runs a command and writes its output to `log`. On failure, prints the end of the log.
pub(crate) fn run_logged(command: &mut Command, log: &Path, progress: &StepDisplay) -> Result<()> {
    let command_line = format_command(command);
    let mut file = File::create(log).with_context(|| format!("cannot write {}", log.display()))?;
    let (reader, writer) = io::pipe().context("cannot create a pipe")?;
    let stderr = writer.try_clone().context("cannot clone the pipe")?;
    command.stdout(writer).stderr(stderr);
    // Without these, Cargo draws its progress bar only on a terminal.
    command.env("CARGO_TERM_PROGRESS_WHEN", "always").env("CARGO_TERM_PROGRESS_WIDTH", "120");
    command.env("CARGO_TERM_COLOR", "never");
    let mut child = command.spawn().with_context(|| format!("cannot start `{command_line}`"))?;
    // The command still holds the write ends of the pipe. Replacing them closes the pipe.
    command.stdout(Stdio::null()).stderr(Stdio::null());
    let mut reader = BufReader::new(reader);
    let mut tail = VecDeque::with_capacity(MAX_LOG_LINES);
    let mut last_report = Instant::now();
    while let Some(line) = read_line(&mut reader).context("cannot read the command's output")? {
        if let Some(detail) = progress_detail(&line) {
            progress.set_detail(detail);
            if last_report.elapsed() > PROGRESS_INTERVAL {
                last_report = Instant::now();
                progress.log_detail();
            }
        }
        if cargo_count(&line).is_none() {
            writeln!(file, "{line}").context("cannot write the log")?;
            if !line.is_empty() {
                tail.push_back(line);
            }
        }
        if tail.len() > MAX_LOG_LINES {
            tail.pop_front();
        }
    }
    let status = child.wait().with_context(|| format!("cannot wait for `{command_line}`"))?;
    if status.success() {
        return Ok(());
    }
    progress.println(&format!("--- the last lines of {}", log.display()));
    for line in &tail {
        progress.println(&format!("  {line}"));
    }
    progress.println("---");
    bail!("`{command_line}` failed ({status}); the full output is in {}", log.display());
}

/// Reads the next line, or returns `None` at the end. Progress bars end with a carriage return.
fn read_line(reader: &mut impl BufRead) -> io::Result<Option<String>> {
    let mut line = Vec::new();
    for byte in reader.bytes() {
        let byte = byte?;
        line.push(byte);
        if matches!(byte, b'\n' | b'\r') {
            break;
        }
    }
    if line.is_empty() {
        return Ok(None);
    }
    Ok(Some(String::from_utf8_lossy(&line).trim_end().to_owned()))
}

/// Returns what follows Cargo's progress bar, such as `45/210: raft, web-sys`, or `None` if `line`
/// is something else.
fn cargo_count(line: &str) -> Option<&str> {
    let (_, count) = line.trim_start().strip_prefix("Building [")?.split_once("] ")?;
    Some(count)
}

/// Returns the part of a line that shows progress, or `None` if Cargo's count says more.
fn progress_detail(line: &str) -> Option<&str> {
    match line.split_whitespace().next()? {
        "Compiling" | "Checking" | "Documenting" => None,
        _ => cargo_count(line).or(Some(line)),
    }
}

/// Recursively removes a directory if it exists.
pub(crate) fn remove_dir(dir: &Path) -> Result<()> {
    if !dir.exists() {
        return Ok(());
    }
    std::fs::remove_dir_all(dir).with_context(|| format!("cannot remove {}", dir.display()))
}

/// Runs a command and returns its stdout. If the command fails, the error includes its stderr.
pub(crate) fn run(command: &mut Command) -> Result<Vec<u8>> {
    let command_line = format_command(command);
    let output = command.output().with_context(|| format!("cannot start `{command_line}`"))?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "`{command_line}` failed ({}): {stderr}", output.status);
    Ok(output.stdout)
}

/// Returns a command that runs Node.
pub(crate) fn node() -> Result<Command> {
    let node = find_program("node").context("Node is not on PATH: install Node 26")?;
    Ok(command(node))
}

/// Returns the trimmed stdout of a command, or `None` if the program is missing or fails.
pub(crate) fn capture_stdout(program: impl AsRef<OsStr>, arguments: &[&str]) -> Option<String> {
    let stdout = run(command(program).args(arguments)).ok()?;
    Some(String::from_utf8_lossy(&stdout).trim().to_owned())
}

/// Looks up a program on `PATH`, unless its name is an absolute path.
pub(crate) fn find_program(program: &str) -> Option<PathBuf> {
    which::which(program).ok()
}

/// Looks up a program or another file in `dir`, with the extension that it has on this system.
pub(crate) fn find_in(dir: &Path, name: &str) -> Option<PathBuf> {
    let program = which::which_in(name, Some(dir), dir).ok();
    program.or_else(|| Some(dir.join(name)).filter(|file| file.exists()))
}

/// Returns `PATH` with `dirs` prepended.
pub(crate) fn prepend_to_path(dirs: &[PathBuf]) -> Result<OsString> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::join_paths(dirs.iter().cloned().chain(std::env::split_paths(&path)))
        .context("cannot add the tool directories to PATH")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loopback_bypasses_the_proxy() {
        assert_eq!(with_loopback(None), "localhost,127.0.0.1,::1");
        assert_eq!(with_loopback(Some(".edu")), ".edu,localhost,127.0.0.1,::1");
        assert_eq!(with_loopback(Some("*")), "*");
    }

    #[test]
    fn progress_shows_cargo_count_instead_of_crate_lines() -> io::Result<()> {
        let output = "   Compiling raft v0.1.0\n    Building [=>  ] 4/21: raft   \r\
                      \x20   Building [==> ] 5/21: app\r\ntest a ... ok";
        let mut reader = output.as_bytes();
        let mut details = Vec::new();
        while let Some(line) = read_line(&mut reader)? {
            details.extend(progress_detail(&line).map(str::to_owned));
        }
        assert_eq!(details, ["4/21: raft", "5/21: app", "test a ... ok"]);
        Ok(())
    }

    #[test]
    fn formats_command_without_directory() {
        let mut command = Command::new("/usr/bin/cargo");
        command.args(["test", "--workspace"]);
        assert_eq!(format_command(&command), "cargo test --workspace");
    }
}

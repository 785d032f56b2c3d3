//! A test runner in a Node subprocess.

use std::io::{Read, Write};
use std::path::Path;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use lab::{FromRunner, Program, Refusal, RunResult, ToRunner, limit_memory};
use types::codec;

const LAUNCHER_SCRIPT: &str = include_str!("launcher.mjs");
/// Startup timeout, long enough for Node to compile the program on a busy machine.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(120);

/// A Node subprocess that runs one test at a time. It is killed on drop.
pub(super) struct Runner {
    process: Child,
    stdin: ChildStdin,
    responses: Receiver<FromRunner>,
}

impl Runner {
    /// Starts Node with the runner in `dir` and the user's `program`, and returns the program's
    /// metadata too.
    pub(super) fn start(dir: &Path, program: &Path) -> Result<(Self, Program)> {
        let bytes =
            std::fs::read(program).with_context(|| format!("cannot read {}", program.display()))?;
        let mut process = Command::new("node")
            .args(["--input-type=module", "--eval", LAUNCHER_SCRIPT, "--"])
            .arg(dir)
            .arg(program)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .context("cannot start `node`: install Node 26 or later")?;
        let (Some(mut stdin), Some(mut output)) = (process.stdin.take(), process.stdout.take())
        else {
            bail!("cannot connect to Node's stdin or stdout");
        };
        let (sender, responses) = channel();
        send_request(&mut stdin, &limit_memory(&bytes))
            .context("Node exited before it read the program: install Node 26 or later")?;
        thread::spawn(move || {
            while let Some(response) = read_response(&mut output) {
                if sender.send(response).is_err() {
                    break;
                }
            }
        });
        let response = responses.recv_timeout(STARTUP_TIMEOUT);
        let runner = Self { process, stdin, responses };
        let name = program.display();
        let Ok(FromRunner::Opened(opened)) = response else {
            // Node has already printed the reason to stderr.
            bail!("Node cannot run {name}: check that it is the file that raftkit.go wrote");
        };
        match opened {
            Ok(program) => Ok((runner, program)),
            Err(Refusal::NoModule | Refusal::TooLarge) => {
                bail!("{name} is not a WebAssembly module: pass the file that raftkit.go wrote")
            }
            Err(Refusal::NoKit) => {
                bail!("{name} was not built by raftkit.go: run `go run raftkit.go` first")
            }
            Err(Refusal::OtherKit) => {
                bail!("{name} was built by another version of raftkit.go: download it again")
            }
            Err(Refusal::Forbidden(function)) => {
                bail!("{name} imports `{function}`, which is not allowed: remove its uses")
            }
        }
    }

    /// Runs one test under one schedule. Returns `None` if `deadline` has passed, or if the process
    /// exited, which it also does in an infinite loop.
    pub(super) fn run(
        &mut self,
        request: &ToRunner,
        deadline: Option<Instant>,
    ) -> Option<RunResult> {
        send_request(&mut self.stdin, &codec::encode(request)).ok()?;
        loop {
            let left = match deadline {
                Some(deadline) => deadline.checked_duration_since(Instant::now())?,
                None => Duration::MAX,
            };
            let response = self.responses.recv_timeout(left).ok()?;
            if let FromRunner::Done(result) = response {
                return Some(*result);
            }
        }
    }
}

impl Drop for Runner {
    fn drop(&mut self) {
        // The process may have already exited.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn send_request(stdin: &mut impl Write, bytes: &[u8]) -> Result<()> {
    let length = u32::try_from(bytes.len())?;
    stdin.write_all(&length.to_le_bytes())?;
    Ok(stdin.write_all(bytes)?)
}

fn read_response(output: &mut impl Read) -> Option<FromRunner> {
    let mut length = [0; 4];
    output.read_exact(&mut length).ok()?;
    let mut bytes = vec![0; usize::try_from(u32::from_le_bytes(length)).ok()?];
    output.read_exact(&mut bytes).ok()?;
    codec::decode(&bytes).ok()
}

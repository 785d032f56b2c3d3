//! Starts WebKitGTK's driver. The browser has no headless mode, so each one gets a virtual display.

use std::fs::File;
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::Path;
use std::process::Stdio;

use anyhow::{Context, Result};
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

use super::wait::{TIMEOUT, until};

/// How hot a WebAssembly function must be before WebKit compiles it. On two cores, WebKit has one
/// compiler thread. At the default threshold, the app's functions fill its queue at startup, and on
/// a busy machine the next module waits behind them for longer than [`TIMEOUT`].
const JIT_THRESHOLD: &str = "100000";

/// An X server. It is killed on drop.
#[derive(Debug)]
pub(crate) struct Display {
    /// The value of `DISPLAY`.
    name: String,
    _server: Child,
}

impl Display {
    pub(crate) async fn start() -> Result<Self> {
        let mut command = Command::new("Xvfb");
        // With `-displayfd`, the server picks a free number, and prints it once it is ready.
        command.args(["-displayfd", "1", "-screen", "0", "1920x1080x24", "-nolisten", "tcp"]);
        command.stdout(Stdio::piped()).stderr(Stdio::null()).kill_on_drop(true);
        let mut server = command.spawn().context("cannot start Xvfb")?;
        let output = server.stdout.take().context("Xvfb has no output")?;
        let number = BufReader::new(output).lines().next_line().await?.context("Xvfb exited")?;
        Ok(Self { name: format!(":{number}"), _server: server })
    }

    /// Starts `driver` on this display, with `home` as its home directory. Returns its port too.
    pub(crate) async fn start_driver(
        &self,
        driver: &Path,
        home: &Path,
        log: &Path,
    ) -> Result<(Child, u16)> {
        let address = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?;
        let log = File::create(log).with_context(|| format!("cannot create {}", log.display()))?;
        let mut command = Command::new(driver);
        command.arg(format!("--port={}", address.port()));
        command.env("DISPLAY", &self.name).env_remove("WAYLAND_DISPLAY").env("HOME", home);
        command.env("JSC_thresholdForBBQOptimizeAfterWarmUp", JIT_THRESHOLD);
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log).kill_on_drop(true);
        let process = command.spawn().context("failed to start the WebKit driver")?;
        until("the WebKit driver listens", TIMEOUT, async || Ok(TcpStream::connect(address).ok()))
            .await?;
        Ok((process, address.port()))
    }
}

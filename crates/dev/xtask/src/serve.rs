//! `cargo xtask serve`: installs the missing tools and runs `trunk serve`.

use std::net::{Ipv4Addr, TcpListener};

use anyhow::{Context, Result, ensure};
use clap::Args;

use crate::page::{Profile, Trunk};
use crate::steps::Steps;

/// Options of `serve`.
#[derive(Debug, Args)]
pub(crate) struct Serve {
    /// The port to serve on.
    #[arg(long, default_value_t = 8080)]
    port: u16,
    /// Serve the release page, which is smaller and faster but takes minutes longer to build.
    #[arg(long)]
    release: bool,
    /// Do not open a browser.
    #[arg(long)]
    no_open: bool,
}

/// Serves the page until the user interrupts the program.
pub(crate) fn run(options: &Serve, steps: &mut Steps) -> Result<()> {
    let port = options.port;
    // Fail early, because Trunk only reports a port conflict after the build.
    TcpListener::bind((Ipv4Addr::LOCALHOST, port))
        .with_context(|| format!("port {port} is in use: choose another with --port"))?;
    let profile = if options.release { Profile::Release } else { Profile::Quick };
    println!("Building the playground. On two cores, the first build takes 5 to 10 minutes.");
    let mut trunk = Trunk::prepare(profile, steps)?.command("serve")?;
    steps.print_times();
    trunk.args(["--port", &port.to_string()]);
    if !options.no_open && has_display() {
        trunk.arg("--open");
    }
    let status = trunk.status().context("cannot start Trunk")?;
    ensure!(status.success(), "`trunk serve` failed ({status})");
    Ok(())
}

fn has_display() -> bool {
    let is_set = |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty());
    let desktop = cfg!(any(target_os = "macos", target_os = "windows"));
    std::env::var_os("CI").is_none() && (desktop || is_set("DISPLAY") || is_set("WAYLAND_DISPLAY"))
}

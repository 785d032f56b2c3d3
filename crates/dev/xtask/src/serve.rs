//! `cargo xtask serve`: installs the missing tools and runs `trunk serve`.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener, TcpStream};
use std::process::Child;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use clap::{Args, ValueEnum};

use crate::lab;
use crate::page::{Profile, Trunk};
use crate::steps::Steps;

const POLL_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Page {
    Playground,
    /// Run your own Raft.
    Lab,
}

/// Options of `serve`.
#[derive(Debug, Args)]
pub(crate) struct Serve {
    /// The page to open, and to rebuild after each change.
    #[arg(value_enum, default_value_t = Page::Playground)]
    page: Page,
    /// The address to listen on. In a container, use 0.0.0.0.
    #[arg(long, default_value_t = Ipv4Addr::LOCALHOST.into())]
    address: IpAddr,
    /// The port to serve on. For the lab, the default is 8081.
    #[arg(long, default_value_t = 8080, default_value_if("page", "lab", "8081"))]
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
    let socket = SocketAddr::new(options.address, options.port);
    // Fail early, because Trunk only reports a port conflict after the build.
    TcpListener::bind(socket).with_context(|| {
        format!("cannot listen on {socket}: if the port is in use, choose another with --port")
    })?;
    let profile = if options.release { Profile::Release } else { Profile::Quick };
    println!("Building the playground. On two cores, the first build takes 3 to 10 minutes.");
    let trunk = Trunk::prepare(profile, steps)?;
    let (mut command, path) = match options.page {
        Page::Playground => (trunk.command("serve")?, String::new()),
        Page::Lab => (lab::serve_command(&trunk, steps)?, format!("{}/", lab::SITE_DIR)),
    };
    command.args(["--address", &socket.ip().to_string(), "--port", &socket.port().to_string()]);
    // Trunk starts one Cargo for each program, and they all report waiting for each other's locks.
    // Warnings, errors, and the start and end of each build are still printed.
    command.args(["--log", "warn,trunk::build=info"]).env("CARGO_TERM_QUIET", "true");
    println!("Assemble the page with Trunk and start its server …");
    let mut server = command.spawn().context("cannot start Trunk")?;
    let socket = local_address(socket);
    wait_until_served(&mut server, socket)?;

    let url = format!("http://{socket}/{path}");
    if !options.no_open
        && has_display()
        && let Err(error) = open::that_detached(&url)
    {
        println!("Cannot open a browser: {error}");
    }
    println!("\nWhen you save a file, the page is rebuilt and reloaded. Press Ctrl+C to stop.");
    println!("The page is at {url}");
    let status = server.wait().context("cannot wait for Trunk")?;
    ensure!(status.success(), "`trunk serve` failed ({status})");
    Ok(())
}

/// Returns the address at which this machine reaches a server that listens on `socket`.
fn local_address(mut socket: SocketAddr) -> SocketAddr {
    match socket.ip() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => socket.set_ip(Ipv4Addr::LOCALHOST.into()),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => socket.set_ip(Ipv6Addr::LOCALHOST.into()),
        _ => {}
    }
    socket
}

/// Waits until Trunk serves the page. After a failed build, it listens but has no page.
fn wait_until_served(server: &mut Child, socket: SocketAddr) -> Result<()> {
    while !status_line(socket).is_ok_and(|line| line.contains(" 200 ")) {
        if let Some(status) = server.try_wait()? {
            bail!("`trunk serve` failed ({status})");
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    Ok(())
}

/// Requests the page, and returns the first line of the response.
fn status_line(socket: SocketAddr) -> io::Result<String> {
    let mut stream = TcpStream::connect(socket)?;
    write!(stream, "HEAD / HTTP/1.0\r\nHost: {socket}\r\n\r\n")?;
    let mut line = String::new();
    BufReader::new(stream).read_line(&mut line)?;
    Ok(line)
}

fn has_display() -> bool {
    let is_set = |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty());
    let desktop = cfg!(any(target_os = "macos", target_os = "windows"));
    std::env::var_os("CI").is_none() && (desktop || is_set("DISPLAY") || is_set("WAYLAND_DISPLAY"))
}

//! `cargo xtask serve`: serves the page on this machine, and builds it again when a source changes.

use std::net::{Ipv4Addr, TcpListener};
use std::process::Stdio;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use clap::Args;

use crate::examples::Examples;
use crate::exec;
use crate::page::{self, Mode, Site};
use crate::steps::{self, Steps};
use crate::tools::{self, BINARYEN};

/// If the port is taken, this many higher ports are tried for a suggestion.
const PORTS_TRIED: u16 = 50;

/// How often the sources are checked for changes.
const LOOK_EVERY: Duration = Duration::from_millis(500);

/// Options of `serve`.
#[derive(Debug, Args)]
pub(crate) struct Serve {
    /// The port to serve on.
    #[arg(long, default_value_t = 8080)]
    port: u16,
    /// Build the page for visitors: small and fast, but minutes slower to build.
    #[arg(long)]
    release: bool,
    /// Do not open a browser.
    #[arg(long)]
    no_open: bool,
    /// Also serve the examples of embeds, as pages of another site.
    #[arg(long)]
    examples: bool,
}

/// Builds the page, and serves it until the user interrupts the program.
pub(crate) fn run(options: &Serve, steps: &mut Steps) -> Result<()> {
    let port = options.port;
    // This is checked first, so that the user does not wait for a build before the error.
    let Ok(listener) = TcpListener::bind((Ipv4Addr::LOCALHOST, port)) else {
        bail!("port {port} is taken by another program; {}", offer(port));
    };
    let examples = match options.examples {
        true => Some(Examples::new(port, steps)?),
        false => None,
    };
    let needed = if options.release {
        &[BINARYEN][..]
    } else {
        &[]
    };
    let tools = tools::prepare(needed, steps)?;
    let mode = if options.release {
        Mode::Release {
            optimiser: Some(&tools),
        }
    } else {
        println!(
            "a quick build: about 4 minutes the first time on two cores, then seconds \
             (`cargo xtask serve --release` builds the small, fast page)"
        );
        Mode::Quick
    };
    let settings = page::settings()?;
    let look = || page::fingerprint(&exec::root(), &settings.watch);
    let mut seen = look();
    let files = page::build(mode, steps)?;
    if let Some(examples) = &examples {
        examples.update(&files, steps)?;
    }
    let site = Site::new(files, settings.serve.headers.clone());
    steps.print_times();
    let address = format!("http://127.0.0.1:{port}/");
    println!("\nthe playground is at {address} (Ctrl-C ends it)");
    if let Some(examples) = &examples {
        println!("the examples are at {}", examples.address()?);
    }
    if !options.no_open && has_display() {
        open(&address);
    }
    thread::scope(|scope| {
        scope.spawn(|| site.serve(&listener));
        if let Some(examples) = &examples {
            scope.spawn(|| examples.site.serve(&examples.listener));
        }
        loop {
            thread::sleep(LOOK_EVERY);
            let now = look();
            if now == seen {
                continue;
            }
            seen = now;
            site.begin_build();
            let began = Instant::now();
            let built = page::build(mode, steps);
            match &built {
                Ok(_) => println!("changed in {}: reload it", steps::seconds(began.elapsed())),
                Err(error) => eprintln!("\nerror: {error:#}\nwaiting for the next change"),
            }
            if let (Some(examples), Ok(files)) = (&examples, &built) {
                examples.update(files, steps)?;
            }
            site.end_build(built.map_err(|error| page::failure(&error)));
        }
    })
}

fn offer(taken: u16) -> String {
    let mut ports = taken.saturating_add(1)..=taken.saturating_add(PORTS_TRIED);
    let free = ports.find(|port| TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).is_ok());
    free.map_or_else(
        || "choose another with --port".to_owned(),
        |free| format!("port {free} is free: `cargo xtask serve --port {free}`"),
    )
}

fn has_display() -> bool {
    let set = |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty());
    let desktop = cfg!(any(target_os = "macos", target_os = "windows"));
    std::env::var_os("CI").is_none() && (desktop || set("DISPLAY") || set("WAYLAND_DISPLAY"))
}

/// Opens the user's browser. If this fails, the user can still open the printed address.
fn open(address: &str) {
    let program = match std::env::consts::OS {
        "macos" => "open",
        "windows" => "explorer",
        _ => "xdg-open",
    };
    let mut command = exec::command(program);
    command
        .arg(address)
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    let _ = command.spawn();
}

//! The `cargo xtask` commands that need the engine: soaks, replays and offline checks.
//!
//! They are a separate program so that `cargo xtask` itself compiles quickly. It builds this
//! program on demand and forwards the arguments, output and exit code. [`Command`] lists the
//! commands.

#![allow(clippy::print_stdout, reason = "this is a command-line tool")]

mod check_disk;
mod check_links;
mod input;
mod progress;
mod replay;
mod soak;

use std::process::ExitCode;

use clap::Parser;

/// Run, replay and check clusters without a browser.
#[derive(Debug, Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask", about)]
enum Command {
    /// Replay a recording and verify that it reproduces the recorded hashes.
    Replay(replay::Replay),
    /// Check exported disks offline.
    CheckDisk(check_disk::CheckDisk),
    /// Check which submissions reach the goal of a challenge. Exits with 0 if all do, 1 if any does
    /// not, and 2 if a link, the list or the challenge cannot be checked.
    CheckLinks(check_links::CheckLinks),
    /// Run and check simulator seeds on all cores, and report coverage.
    Soak(soak::Soak),
}

fn main() -> ExitCode {
    let result = match Command::parse() {
        // This command reports its verdict in the exit code.
        Command::CheckLinks(command) => return check_links::run(&command),
        Command::Replay(command) => replay::run(&command),
        Command::CheckDisk(command) => check_disk::run(&command),
        Command::Soak(command) => soak::run(&command),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("\nerror: {error:#}");
            ExitCode::FAILURE
        }
    }
}

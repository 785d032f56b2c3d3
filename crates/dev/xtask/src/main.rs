//! `cargo xtask`: the development tasks for this repository.
//!
//! Each command has its own module. Checks (`lint`, `test`) never modify tracked files, except for
//! `lint --fix`. Tools are installed at pinned versions in the user's cache directory, without
//! touching existing installations. This program must be compiled before the page can be served, so
//! it has few dependencies and no async runtime.

#![allow(clippy::print_stdout, reason = "this is a command-line tool")]

mod bench;
mod browsers;
mod chromium;
mod clean;
mod course;
mod engine_tools;
mod examples;
mod exec;
mod files;
mod go;
mod lab;
mod layering;
mod links;
mod lint;
mod page;
mod release;
mod results;
mod serve;
mod shots;
#[cfg(all(test, unix))]
mod stand_in;
mod steps;
mod style_checks;
mod system_packages;
mod test;
mod tools;
mod wasm_runner;

use std::process::ExitCode;

use anyhow::Result;
use clap::{Parser, Subcommand};

use crate::steps::Steps;

/// Build, serve and check the playground.
#[derive(Debug, Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask", about)]
struct Options {
    /// The command to run.
    #[command(subcommand)]
    command: Command,
}

/// All commands, with one module each.
#[derive(Debug, Subcommand)]
enum Command {
    /// Install the missing tools and run `trunk serve`.
    Serve(serve::Serve),
    /// Run the native, WebAssembly and end-to-end tests.
    Test(test::Test),
    /// Install the missing tools, then build the playground, the lab and the book into `dist/`.
    Build,
    /// Pack the page as an archive and an npm package in `target/release-files/`.
    Release(release::Release),
    /// Check formatting, clippy, documentation and the repository's style rules.
    Lint(lint::Lint),
    /// Replay a recording and verify that it reproduces the recorded hashes.
    Replay(engine_tools::Arguments),
    /// Check exported disks offline.
    CheckDisk(engine_tools::Arguments),
    /// Check which submissions reach the goal of a challenge. Exits with 0 if all do, 1 if any does
    /// not, and 2 if a link, the list or the challenge cannot be checked.
    CheckLinks(engine_tools::Arguments),
    /// Run the tests of your own Raft over many schedules. Exits with 1 if it finds a bug, with 0
    /// if it finds none, and with 2 if the check is incomplete.
    CheckRaft(engine_tools::Arguments),
    /// Run and check simulator seeds on all cores, and report coverage.
    Soak(engine_tools::Arguments),
    /// Run the course tests with a given number of seeds.
    Course(course::Course),
    /// Remove build artifacts.
    Clean(clean::Clean),
    /// Take screenshots of the page into `target/shots/`.
    Shots(shots::Shots),
    /// Measure the performance of the Raft core or of the page.
    #[command(subcommand)]
    Bench(bench::Bench),
    /// Trunk's `pre_build` hook: installs what Trunk needs.
    #[command(hide = true)]
    PreparePage,
    /// Trunk's `post_build` hook: adds the generated files.
    #[command(hide = true)]
    FinishPage,
    /// The same hook for the lab's page.
    #[command(hide = true)]
    FinishLab,
    /// Cargo's runner for WebAssembly tests.
    #[command(hide = true)]
    WasmRunner(wasm_runner::WasmRunner),
}

fn main() -> ExitCode {
    let options = Options::parse();
    let mut steps = Steps::new();
    let result = run(options, &mut steps);
    steps.print_times();
    match result {
        Ok(code) => code,
        Err(error) => {
            eprintln!("\nerror: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(options: Options, steps: &mut Steps) -> Result<ExitCode> {
    match options.command {
        Command::Replay(arguments) => return engine_tools::run("replay", &arguments),
        Command::CheckDisk(arguments) => return engine_tools::run("check-disk", &arguments),
        Command::CheckLinks(arguments) => return engine_tools::run("check-links", &arguments),
        Command::CheckRaft(arguments) => return lab::check_raft(&arguments, steps),
        Command::Soak(arguments) => return engine_tools::run("soak", &arguments),
        Command::WasmRunner(command) => return wasm_runner::run(&command, steps),
        Command::FinishPage => page::post_process_page(),
        Command::FinishLab => lab::finish_page(),
        Command::PreparePage => page::trunk_cache::provide_tools(steps),
        Command::Serve(command) => serve::run(&command, steps),
        Command::Test(command) => test::run(&command, steps),
        Command::Build => page::build_release(steps),
        Command::Release(command) => release::run(&command, steps),
        Command::Lint(command) => lint::run(&command, steps),
        Command::Course(command) => course::run(&command, steps),
        Command::Clean(command) => clean::run(&command),
        Command::Shots(command) => shots::run(&command, steps),
        Command::Bench(command) => bench::run(&command, steps),
    }?;
    Ok(ExitCode::SUCCESS)
}

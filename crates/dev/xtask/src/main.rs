//! `cargo xtask`: the development tasks for this repository.
//!
//! Each command has its own module. Checks (`lint`, `test`) never modify tracked files, except for
//! `lint --fix`. Tools are installed at pinned versions in the user's cache directory, without
//! touching existing installations. This program must be compiled before the page can be served, so
//! it has few dependencies and no async runtime.

#![allow(clippy::print_stdout, reason = "printing is what a task runner is for")]

mod bench;
mod browsers;
mod clean;
mod course;
mod engine_tools;
mod examples;
mod exec;
mod figures;
mod files;
mod go_tests;
mod layering;
mod links;
mod lint;
mod page;
mod release;
mod results;
mod serve;
mod shots;
mod steps;
mod style_checks;
mod system_packages;
mod test;
mod tools;
#[cfg(test)]
mod workflows;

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
    /// Run the tests: native, in WebAssembly, and of the page in a browser.
    Test(test::Test),
    /// Install the missing tools, then build the release page and the documentation into `dist/`.
    Build,
    /// Make a release in `target/release-files/`: a site with all engine versions, as an archive
    /// and as an npm package.
    Release(release::Release),
    /// Check formatting, clippy, documentation and the rules of this repository.
    Lint(lint::Lint),
    /// Run a recording again and compare every hash.
    Replay(engine_tools::Arguments),
    /// Check exported disks offline.
    CheckDisk(engine_tools::Arguments),
    /// Check which links of students reach the goal of an exercise. Exit code: 0 all, 1 not all, 2
    /// nothing to judge.
    CheckLinks(engine_tools::Arguments),
    /// Check whether a log breaks a rule of Raft. Exit code: 0 no, 1 yes, 2 nothing to judge.
    CheckLog(engine_tools::Arguments),
    /// Run the tests of your own Raft over many schedules. Exit code: 0 no bug, 1 a bug, 2 no
    /// verdict.
    CheckRaft(engine_tools::Arguments),
    /// Run seeds of the simulator on all cores, check each run, and count what was covered.
    Soak(engine_tools::Arguments),
    /// Run the tests of the courses with a chosen number of seeds.
    Course(course::Course),
    /// Remove what was built.
    Clean(clean::Clean),
    /// Take screenshots of the page into `target/shots/`.
    Shots(shots::Shots),
    /// Compare the Raft core with raft-rs.
    Bench(bench::Bench),
    /// Trunk's `pre_build` hook: adds the WebAssembly target.
    #[command(hide = true)]
    AddTarget,
    /// Trunk's `post_build` hook: adds the generated files.
    #[command(hide = true)]
    FinishPage,
    /// Print the sizes of the built page and everything that the tests measured.
    Figures(figures::Figures),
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
        Command::CheckLog(arguments) => return engine_tools::run("check-log", &arguments),
        Command::CheckRaft(arguments) => return engine_tools::check_raft(arguments, steps),
        Command::Soak(arguments) => return engine_tools::run("soak", &arguments),
        Command::FinishPage => page::finish(),
        Command::AddTarget => tools::add_wasm_target(),
        Command::Serve(command) => serve::run(&command, steps),
        Command::Test(command) => test::run(&command, steps),
        Command::Build => page::build_release(steps),
        Command::Release(command) => release::run(&command, steps),
        Command::Lint(command) => lint::run(&command, steps),
        Command::Course(command) => course::run(&command, steps),
        Command::Clean(command) => clean::run(&command),
        Command::Shots(command) => shots::run(&command, steps),
        Command::Bench(command) => bench::run(&command, steps),
        Command::Figures(command) => figures::run(&command, steps),
    }?;
    Ok(ExitCode::SUCCESS)
}

//! Builds, serves and checks *Run your own Raft*. Nothing here runs unless the user asks for the
//! lab, a release or all checks, so the playground works without `crates/lab`.

pub(crate) mod go_lint;
pub(crate) mod go_tests;
mod raftkit;

use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use anyhow::Result;

use crate::engine_tools::{self, Arguments};
use crate::exec;
use crate::files::{Files, find_sources};
use crate::page::{self, Profile, Trunk};
use crate::steps::Steps;
use crate::style_checks;

/// The lab's directory in a site.
pub(crate) const SITE_DIR: &str = "lab";
/// The package and the binary of the command line.
const CLI: &str = "check-raft";
/// The directory of a built playground. If it is set, the lab's build includes that site.
const PLAYGROUND_VARIABLE: &str = "XTASK_PLAYGROUND";

fn source_dir() -> PathBuf {
    exec::root().join("crates/lab")
}

/// Compiles the lab's programs, and returns the Trunk command that completes its page.
fn trunk_command(trunk: &Trunk, subcommand: &str, steps: &mut Steps) -> Result<Command> {
    page::compile_programs("the lab", "lab-app", trunk.profile, steps)?;
    exec::report_dir("page")?;
    let mut command = trunk.command(subcommand)?;
    command.current_dir(source_dir().join("app"));
    Ok(command)
}

/// Builds the lab into its directory in `site`.
pub(crate) fn add_to_site(trunk: &Trunk, site: &Path, steps: &mut Steps) -> Result<()> {
    let mut command = trunk_command(trunk, "build", steps)?;
    steps.run_command("Assemble the lab with Trunk", command.arg("--dist").arg(site.join(SITE_DIR)))
}

/// Returns the command that serves the lab, and a playground for its links to lead to.
pub(crate) fn serve_command(trunk: &Trunk, steps: &mut Steps) -> Result<Command> {
    let playground = exec::report_dir("page/beside-lab")?;
    trunk.build(&playground, steps)?;
    let mut command = trunk_command(trunk, "serve", steps)?;
    command.env(PLAYGROUND_VARIABLE, playground);
    Ok(command)
}

/// Trunk's `post_build` hook for the lab.
pub(crate) fn finish_page() -> Result<()> {
    page::rewrite_staged_files(|mut files| {
        files.add_stylesheet(&source_dir().join("app"))?;
        let mut lab = files.with_hashed_assets()?;
        lab.add_raftkit()?;
        let Some(playground) = std::env::var_os(PLAYGROUND_VARIABLE) else {
            return Ok(lab);
        };
        let mut site = Files::from_dir(playground.as_ref())?;
        for (name, bytes) in lab.iter() {
            site.add(&format!("{SITE_DIR}/{name}"), bytes.to_vec());
        }
        Ok(site)
    })
}

/// Builds the command line, reusing the crates compiled for the native tests.
pub(crate) fn build_cli(steps: &mut Steps) -> Result<PathBuf> {
    let mut cargo = exec::cargo();
    cargo.args(["build", "--workspace", "--profile", "test", "--bin", CLI]);
    steps.run_command("Compile the lab's command line", &mut cargo)?;
    Ok(engine_tools::binary_path(CLI))
}

/// `cargo xtask check-raft`, which runs the page's worker in Node.
pub(crate) fn check_raft(arguments: &Arguments, steps: &mut Steps) -> Result<ExitCode> {
    let site = exec::report_dir("page/check-raft")?;
    add_to_site(&Trunk::install(Profile::Quick, steps)?, &site, steps)?;
    let mut cli = Command::new(build_cli(steps)?);
    arguments.forward_to(cli.arg("--runner").arg(site.join(SITE_DIR)))
}

/// Reports missing translations and unused CSS classes.
pub(crate) fn find_style_problems() -> Result<Vec<String>> {
    let app = source_dir().join("app");
    let mut sources = find_sources(&app, "rs")?;
    sources.push(app.join("index.html"));
    let mut problems = style_checks::check_css_classes(&find_sources(&app, "css")?, &sources)?;
    let locales = source_dir().join("locales");
    problems.extend(style_checks::check_locales(&locales, &["checker.", "page."])?);
    Ok(problems)
}

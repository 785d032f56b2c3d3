//! Builds the page with Trunk, and adds the generated files in Trunk's `post_build` hook.

mod book;
mod engine;
mod locals;
mod minify;
mod offline;
mod raftkit;
mod sections;

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use crate::exec;
use crate::files::Files;
use crate::steps::Steps;
use crate::tools::{self, BINARYEN, InstalledTools, TRUNK, WASM_TARGET};

const INDEX_HTML: &str = "index.html";

/// The file name suffix of a WebAssembly module. The module's JavaScript bindings have the same
/// name with the suffix `.js`.
const MODULE_SUFFIX: &str = "_bg.wasm";

/// The modules that every visit loads.
const STARTUP_MODULES: [&str; 2] = ["app_bg.wasm", "cluster-worker_bg.wasm"];

/// Cargo arguments that select the page's programs and the WebAssembly tests. The tests then reuse
/// the crates that Trunk has compiled, because Cargo resolves the same features.
pub(crate) const PROGRAM_AND_TEST_PACKAGE_ARGS: [&str; 4] =
    ["--package", "programs", "--package", "tests"];

/// The Cargo profile of the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Profile {
    /// Optimized for build time. Used by `trunk serve`.
    Quick,
    /// Optimized for size and speed. Used by `trunk build --release`.
    Release,
}

/// An installation of Trunk and its helper tools, which Trunk would otherwise download from GitHub.
pub(crate) struct Trunk {
    tools: InstalledTools,
    profile: Profile,
}

impl Trunk {
    /// Installs the missing tools, and compiles the page's programs at the same time.
    pub(crate) fn prepare(profile: Profile, steps: &mut Steps) -> Result<Self> {
        tools::prepare(&[], steps)?;
        let needed = match profile {
            Profile::Quick => &[TRUNK][..],
            Profile::Release => &[TRUNK, BINARYEN],
        };
        let (compiled, tools) = steps.run_concurrently(
            |steps| compile_programs(profile, steps),
            |steps| tools::prepare(needed, steps)?.with_wasm_bindgen(steps),
        )?;
        compiled?;
        let tools = tools?;
        Ok(Self { tools, profile })
    }

    /// Creates a `trunk build` or `trunk serve` command.
    pub(crate) fn command(&self, subcommand: &str) -> Result<Command> {
        let mut command = exec::command(self.tools.program_path("trunk")?);
        command.arg(subcommand).env("PATH", self.search_path()?);
        command.args((self.profile == Profile::Release).then_some("--release"));
        command.env("TRUNK_SKIP_VERSION_CHECK", "true");
        // By convention NO_COLOR may have any value, but Trunk accepts only `true` and `false`.
        if std::env::var_os("NO_COLOR").is_some() {
            command.env("NO_COLOR", "true");
        }
        Ok(command)
    }

    /// Returns `PATH` with Trunk and its tools prepended.
    pub(crate) fn search_path(&self) -> Result<OsString> {
        self.tools.search_path()
    }

    /// Builds the page into `dir`.
    pub(crate) fn build(&self, dir: &Path, steps: &mut Steps) -> Result<()> {
        steps.run_command("trunk", self.command("build")?.arg("--dist").arg(dir))
    }

    /// Builds a page whose engine version is one higher than the current one, so that the release
    /// tests can simulate an upgrade.
    pub(crate) fn build_page_with_next_engine_version(&self, steps: &mut Steps) -> Result<Files> {
        let dir = exec::report_dir("page/next-engine")?;
        let mut command = self.command("build")?;
        command.args(["--features", "next-engine", "--dist"]);
        steps.run_command("next-engine", command.arg(&dir))?;
        let mut page = Files::from_dir(&dir)?;
        page.set_engine_version(page.engine_version()? + 1)?;
        page.add_offline_manifest()?;
        Ok(page)
    }

    /// Builds the `hooks` program into `target/page/hooks`. End-to-end tests use it to control the
    /// simulation. Only the test server serves it, and it is not part of the page.
    pub(crate) fn build_test_hooks(&self, steps: &mut Steps) -> Result<()> {
        let mut compile = cargo_build_command("quick");
        compile.args(PROGRAM_AND_TEST_PACKAGE_ARGS);
        steps.run_command("hooks", compile.args(["--bin", "hooks"]))?;
        let dir = exec::report_dir("page/hooks")?;
        let mut bindgen = self.tools.bindgen_command("quick/hooks.wasm", "web", &dir)?;
        steps.run_command("bind-hooks", &mut bindgen)
    }
}

/// Compiles the page's WebAssembly binaries in parallel before Trunk runs, because Trunk would link
/// them one at a time.
pub(crate) fn compile_programs(profile: Profile, steps: &mut Steps) -> Result<()> {
    let name = match profile {
        Profile::Quick => "quick",
        Profile::Release => "release",
    };
    let mut cargo = cargo_build_command(name);
    steps.run_command(&format!("compile-{name}"), cargo.args(["--package", "programs"]))
}

fn cargo_build_command(profile: &str) -> Command {
    let mut command = exec::cargo();
    command.args(["build", "--target", WASM_TARGET, "--profile", profile]);
    command
}

/// Returns the output directory of the release build.
pub(crate) fn dist_dir() -> PathBuf {
    exec::root().join("dist")
}

/// Reports the page's dependencies that have different features in the WebAssembly tests. Each one
/// makes the tests compile most of the page a second time.
pub(crate) fn find_feature_mismatches() -> Result<Vec<String>> {
    let list_features = |packages: &[&str]| -> Result<BTreeSet<String>> {
        let mut tree = exec::cargo();
        tree.args(["tree", "--target", WASM_TARGET, "--edges", "normal,build"]);
        tree.args(["--prefix", "none", "--format", "{p} [{f}]"]);
        let text = String::from_utf8(exec::run(tree.args(packages))?)?;
        let lines = text.lines().map(|line| line.replace(" (*)", ""));
        Ok(lines.collect())
    };
    let page = list_features(&["--package", "programs"])?;
    let tests = list_features(&PROGRAM_AND_TEST_PACKAGE_ARGS)?;
    let describe = |package| format!("{package}: enable the features that `tests` adds to it");
    Ok(page.difference(&tests).map(describe).collect())
}

/// `cargo xtask build`: installs the missing tools, runs `trunk build --release` and adds the book.
pub(crate) fn build_release(steps: &mut Steps) -> Result<()> {
    Trunk::prepare(Profile::Release, steps)?.build(&dist_dir(), steps)?;
    book::build(&dist_dir(), steps)
}

/// Trunk's `post_build` hook. Post-processes the page in Trunk's staging directory.
pub(crate) fn post_process_page() -> Result<()> {
    let dir = std::env::var_os("TRUNK_STAGING_DIR").context("this command must be run by Trunk")?;
    let dir = PathBuf::from(dir);
    let mut files = Files::from_dir(&dir)?;
    if files.text(INDEX_HTML)?.contains("__TRUNK_ADDRESS__") {
        // Relax the content security policy for the inline reload script that `trunk serve` adds.
        files.replace_text(INDEX_HTML, "script-src ", "script-src 'unsafe-inline' ")?;
    }
    files.minify()?;
    if std::env::var_os("TRUNK_PROFILE").is_some_and(|profile| profile == "release") {
        // Make the modules of a first visit compress better.
        for name in STARTUP_MODULES {
            let module = locals::renumber(files.bytes(name)?);
            files.add(name, module.with_context(|| format!("cannot parse {name}"))?);
        }
    }
    files.add_raftkit()?;
    files.add_offline_manifest()?;
    files.write(&dir)
}

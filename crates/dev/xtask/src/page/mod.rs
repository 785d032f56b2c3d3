//! Builds the page with Trunk, and adds the generated files in Trunk's `post_build` hook.

mod assets;
mod book;
mod licenses;
mod offline;
pub(crate) mod styles;
mod texts;
pub(crate) mod trunk_cache;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use crate::files::Files;
use crate::steps::Steps;
use crate::tools::{self, BINARYEN, InstalledTools, TRUNK, Tool, WASM_BINDGEN, WASM_TARGET};
use crate::{exec, lab};

const INDEX_HTML: &str = "index.html";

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

impl Profile {
    /// The profile of the Trunk build that runs this process as a hook.
    fn of_trunk_hook() -> Self {
        let is_release = std::env::var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release");
        if is_release { Self::Release } else { Self::Quick }
    }

    /// The tools that a build needs, besides `wasm-bindgen`.
    fn tools(self) -> &'static [Tool] {
        match self {
            Self::Quick => &[TRUNK],
            Self::Release => &[TRUNK, BINARYEN],
        }
    }
}

/// An installation of Trunk and its helper tools, which Trunk would otherwise download from GitHub.
pub(crate) struct Trunk {
    tools: InstalledTools,
    pub(crate) profile: Profile,
}

impl Trunk {
    /// Installs the missing tools, and compiles the page's programs.
    pub(crate) fn prepare(profile: Profile, steps: &mut Steps) -> Result<Self> {
        // The downloads come first, so that a bad one stops the run at once.
        let tools = tools::prepare(profile.tools(), steps)?;
        let bindgen = tools::find_bindgen_program(WASM_BINDGEN.program, steps)?;
        let (compiled, tools) = steps.run_concurrently(
            |steps| compile_programs("the page", "programs", profile, steps),
            |steps| tools.with_bindgen_program(WASM_BINDGEN.program, bindgen, steps),
        )?;
        Ok(Self { tools: compiled.and(tools)?, profile })
    }

    /// Installs the missing tools.
    pub(crate) fn install(profile: Profile, steps: &mut Steps) -> Result<Self> {
        let tools = tools::prepare(profile.tools(), steps)?.with_wasm_bindgen(steps)?;
        Ok(Self { tools, profile })
    }

    /// Creates a `trunk build` or `trunk serve` command.
    pub(crate) fn command(&self, subcommand: &str) -> Result<Command> {
        let mut command = exec::command(self.program()?);
        command.arg(subcommand).env("PATH", self.tools.search_path()?);
        if self.profile == Profile::Release {
            command.arg("--release");
        }
        command.env("TRUNK_SKIP_VERSION_CHECK", "true");
        // By convention NO_COLOR may have any value, but Trunk accepts only `true` and `false`.
        if std::env::var_os("NO_COLOR").is_some() {
            command.env("NO_COLOR", "true");
        }
        Ok(command)
    }

    /// Returns the path of the `trunk` program.
    pub(crate) fn program(&self) -> Result<PathBuf> {
        self.tools.program_path(TRUNK.program)
    }

    /// Builds the page into `dir`.
    pub(crate) fn build(&self, dir: &Path, steps: &mut Steps) -> Result<()> {
        steps.run_command(
            "Assemble the page with Trunk",
            self.command("build")?.arg("--dist").arg(dir),
        )
    }

    /// Builds the `hooks` program into `target/page/hooks`. End-to-end tests use it to control the
    /// simulation. Only the test server serves it, and it is not part of the page.
    pub(crate) fn build_test_hooks(&self, steps: &mut Steps) -> Result<()> {
        let mut compile = cargo_build_command("quick");
        compile.args(PROGRAM_AND_TEST_PACKAGE_ARGS);
        steps.run_command("Compile the page's test hooks", compile.args(["--bin", "hooks"]))?;
        let dir = exec::report_dir("page/hooks")?;
        let mut bindgen = self.tools.bindgen_command("quick/hooks.wasm", "web", &dir)?;
        steps.run_command("Generate JavaScript for the test hooks", &mut bindgen)
    }
}

/// Compiles the WebAssembly binaries of `package` in parallel before Trunk runs, because Trunk
/// would link them one at a time. `page` names them in the step's title.
pub(crate) fn compile_programs(
    page: &str,
    package: &str,
    profile: Profile,
    steps: &mut Steps,
) -> Result<()> {
    let (mut cargo, title) = match profile {
        Profile::Quick => (cargo_build_command("quick"), format!("Compile {page}")),
        Profile::Release => (cargo_build_command("release"), format!("Compile {page} for release")),
    };
    steps.run_command(&title, cargo.args(["--package", package]))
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
    let page = list_features(&["--package", "programs"])?;
    let tests = list_features(&PROGRAM_AND_TEST_PACKAGE_ARGS)?;
    Ok(page
        .difference(&tests)
        .map(|package| format!("{package}: enable the features that `tests` adds to it"))
        .collect())
}

/// Returns a line for each WebAssembly dependency of `packages`, with its enabled features.
fn list_features(packages: &[&str]) -> Result<BTreeSet<String>> {
    let mut tree = exec::cargo();
    tree.args(["tree", "--target", WASM_TARGET, "--edges", "normal,build"]);
    tree.args(["--prefix", "none", "--format", "{p} [{f}]"]);
    let text = String::from_utf8(exec::run(tree.args(packages))?)?;
    Ok(text.lines().map(|line| line.replace(" (*)", "")).collect())
}

/// `cargo xtask build`: runs `trunk build --release`, and adds the lab and the book.
pub(crate) fn build_release(steps: &mut Steps) -> Result<()> {
    let trunk = Trunk::prepare(Profile::Release, steps)?;
    trunk.build(&dist_dir(), steps)?;
    lab::add_to_site(&trunk, &dist_dir(), steps)?;
    remove_trunk_locks(&dist_dir())?;
    // Trunk's hook has listed only the playground's crates.
    let mut licenses = Files::default();
    licenses.add_licenses(&["programs", "lab-app"])?;
    licenses.write(&dist_dir())?;
    book::build(&dist_dir(), steps)
}

/// Removes the lock files that Trunk 0.22 leaves in its output, so that `site` is ready to host.
fn remove_trunk_locks(site: &Path) -> Result<()> {
    for dir in [site, &site.join(lab::SITE_DIR)] {
        let lock = dir.join(".trunk-lock");
        if lock.exists() {
            std::fs::remove_file(&lock)
                .with_context(|| format!("cannot remove {}", lock.display()))?;
        }
    }
    Ok(())
}

/// Trunk's `post_build` hook. Adds the generated files to Trunk's staging directory.
pub(crate) fn post_process_page() -> Result<()> {
    rewrite_staged_files(|mut files| {
        // Trunk's `copy-dir` would fail on the dangling link with which Emacs locks a file.
        let www = exec::root().join("www");
        for dir in ["examples", lab::SITE_DIR, "scenarios"] {
            files.add_dir(&www.join(dir), &www)?;
        }
        files.add_stylesheet(&exec::root().join("crates/web/app"))?;
        files.add_texts()?;
        let mut site = files.with_hashed_assets()?;
        site.add_offline_manifest()?;
        if Profile::of_trunk_hook() == Profile::Release {
            site.add_licenses(&["programs"])?;
        }
        Ok(site)
    })
}

/// Replaces the files that Trunk has built with the result of `finish`.
pub(crate) fn rewrite_staged_files(finish: impl FnOnce(Files) -> Result<Files>) -> Result<()> {
    let dir: PathBuf =
        std::env::var_os("TRUNK_STAGING_DIR").context("this command must be run by Trunk")?.into();
    let mut files = Files::from_dir(&dir)?;
    if files.text(INDEX_HTML)?.contains("__TRUNK_ADDRESS__") {
        // Relax the content security policy for the inline reload script that `trunk serve` adds.
        files.replace_text(INDEX_HTML, "script-src ", "script-src 'unsafe-inline' ")?;
    }
    let site = finish(files)?;
    exec::remove_dir(&dir)?;
    site.write(&dir)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removes_only_the_lock_files() -> Result<()> {
        let names = [".trunk-lock", "lab/.trunk-lock", "docs/.nojekyll", INDEX_HTML];
        let mut files = Files::default();
        for name in names {
            files.add(name, Vec::new());
        }
        let site = exec::report_dir("trunk lock test")?;
        files.write(&site)?;
        remove_trunk_locks(&site)?;
        assert_eq!(names.map(|name| site.join(name).exists()), [false, false, true, true]);
        // Trunk 0.21 leaves none.
        remove_trunk_locks(&site)
    }
}

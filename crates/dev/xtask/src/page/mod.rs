//! Builds the page from the description that trunk uses, but without trunk.
//!
//! Cargo gets the same arguments as from trunk, so nothing is compiled twice if both are used.

mod engine;
mod files;
mod http;
mod list;
mod raftkit;
mod shorten;
mod source;
mod watch;

use std::collections::BTreeSet;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;
use std::time::SystemTime;

use anyhow::{Context, Result, anyhow, ensure};
use sha2::{Digest, Sha256};

use crate::exec;
use crate::steps::{Progress, Steps};
use crate::tools::{self, Ready, WASM_TARGET};

pub(crate) use self::files::Files;
pub(crate) use self::http::Site;
use self::source::{Html, Link, Program};
pub(crate) use self::source::{Settings, WatchSection};
pub(crate) use self::watch::fingerprint;

/// The package that makes the scripts for WebAssembly modules, and the name of its program.
const BINDGEN: &str = "bindgen";

/// The package with the tests in WebAssembly.
const TESTS: &str = "tests";

/// The end of a module's name. Its script has `.js` there.
const MODULE: &str = "_bg.wasm";

/// How the page is compiled.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Mode<'a> {
    /// Fast to build, for development. The same as `trunk serve`.
    Quick,
    /// The same for tests, which also need the other tools of `wasm-bindgen`.
    Tested,
    /// Like the one for tests, with another engine.
    NextEngine,
    /// For visitors. The same as `trunk build --release`.
    Release {
        /// The tools with `wasm-opt`. If absent, the modules are not optimised further.
        optimiser: Option<&'a Ready>,
    },
}

/// The text that the page shows after a failed build, with the compiler's errors.
pub(crate) fn failure(error: &anyhow::Error) -> String {
    let log = exec::report_dir("logs").map(|logs| logs.join("page.log"));
    let log = log.and_then(|log| Ok(std::fs::read_to_string(log)?));
    let log = log.unwrap_or_default();
    let errors = log.find("\nerror").map_or("", |at| &log[at..]);
    format!("The page was not built.\n\n{error:#}\n{errors}")
}

/// Builds the page again and compares it with trunk's release build.
///
/// It compares the modules before `wasm-opt`, which takes a minute and gives equal output for equal
/// input.
pub(crate) fn compare_with_trunk(dist: &Path, steps: &mut Steps) -> Result<()> {
    let ours = build(Mode::Release { optimiser: None }, steps)?;
    let mut theirs = Files::default();
    theirs.copy_all(dist)?;
    let bound = exec::target_dir().join("wasm-bindgen/release");
    for module in ours.names().filter(|name| name.ends_with(MODULE)) {
        theirs.copy_file(&bound.join(module))?;
        theirs.copy_file(&bound.join(module.replace(MODULE, ".js")))?;
    }
    theirs.finish()?;
    let different = ours.differences(&theirs);
    ensure!(
        different.is_empty(),
        "`trunk build` and `cargo xtask build` differ in: {}",
        different.join(", ")
    );
    Ok(())
}

/// Finishes the page in the folder in which trunk builds.
pub(crate) fn finish_in(folder: &Path) -> Result<()> {
    let mut files = Files::default();
    files.copy_all(folder)?;
    files.finish()?;
    files.write(folder)
}

impl Files {
    /// What follows when all files of a page are there.
    fn finish(&mut self) -> Result<()> {
        self.shorten();
        self.add_raftkit()?;
        self.add_list()
    }
}

impl Mode<'_> {
    fn name(self) -> &'static str {
        match self {
            Self::Quick | Self::Tested => "quick",
            Self::NextEngine => "next-engine",
            Self::Release { optimiser: None } => "release",
            Self::Release { optimiser: Some(_) } => "optimised",
        }
    }
}

/// Reads `Trunk.toml`.
pub(crate) fn settings() -> Result<Settings> {
    Settings::parse(&read("Trunk.toml")?)
}

/// Builds the page and returns its files.
pub(crate) fn build(mode: Mode, steps: &mut Steps) -> Result<Files> {
    let settings = settings()?;
    let text = read("index.html")?;
    let html = Html::parse(&text).context("cannot read index.html")?;
    let programs = html.programs();
    steps.run("compile the page", |progress| {
        compile(mode, &programs, progress)
    })?;
    steps.run("put the page together", |progress| {
        assemble(mode, &html, &settings, progress)
    })
}

/// Builds one of the page's workers, and returns the folder with its script and module.
pub(crate) fn build_program(name: &str, steps: &mut Steps) -> Result<PathBuf> {
    let text = read("index.html")?;
    let html = Html::parse(&text).context("cannot read index.html")?;
    let mut programs = html.programs().into_iter();
    let program = programs.find(|program| program.name == name);
    let program = program.with_context(|| format!("index.html names no program `{name}`"))?;
    steps.run(name, |progress| {
        compile(Mode::Quick, &[program], progress)?;
        bind(program, Mode::Quick, progress)
    })
}

/// Turns a built page into that of the next engine, for the tests of releases. It compiles the
/// workers again, with the feature that changes the engine's version and its random numbers.
pub(crate) fn with_next_engine(mut page: Files, steps: &mut Steps) -> Result<Files> {
    let text = read("index.html")?;
    let html = Html::parse(&text).context("cannot read index.html")?;
    let mut programs = html.programs();
    programs.retain(|program| ["cluster-worker", "replay-worker"].contains(&&*program.name));
    let mut command = page_build(Mode::NextEngine, &programs)?;
    select_tested(&mut command)?;
    command.args(["--features", "programs/next-engine"]);
    steps.run("the next engine", |progress| {
        cargo("next-engine", &mut command, progress)?;
        for program in programs {
            page.copy_all(&bind(program, Mode::NextEngine, progress)?)?;
        }
        Ok(())
    })?;
    page.set_engine(page.engine()? + 1)?;
    page.finish()?;
    Ok(page)
}

/// Only compiles the page's programs for visitors.
pub(crate) fn compile_for_release(steps: &mut Steps) -> Result<()> {
    let text = read("index.html")?;
    let html = Html::parse(&text).context("cannot read index.html")?;
    let mode = Mode::Release { optimiser: None };
    steps.run("compile the page", |progress| {
        compile(mode, &html.programs(), progress)
    })
}

/// Compiles the page's programs, and at the same time the tool that makes their scripts. The tool
/// has another profile and folder, so neither build blocks the other.
fn compile(mode: Mode, programs: &[&Program], progress: &Progress) -> Result<()> {
    tools::add_wasm_target(progress)?;
    thread::scope(|scope| {
        let tool = scope.spawn(|| cargo("bindgen", &mut bindgen_build(mode), progress));
        let modules = cargo("page", &mut page_build(mode, programs)?, progress);
        let tool = tool.join().map_err(|_| anyhow!("a thread panicked"))?;
        modules.and(tool)
    })
}

/// Collects the files that the description names.
fn assemble(mode: Mode, html: &Html, settings: &Settings, progress: &Progress) -> Result<Files> {
    let mut files = Files::default();
    let style = |path: &Path| read(&path.to_string_lossy());
    let page = html.finished(&settings.build, style)?;
    files.add("index.html", page.into_bytes());
    for (_, link) in &html.links {
        match link {
            Link::File(path) => files.copy_file(&exec::root().join(path))?,
            Link::Folder(path) => files.copy_folder(&exec::root().join(path))?,
            // A style is a part of the page. The files of a program are made below.
            Link::Style(_) | Link::Program(_) => {}
        }
    }
    let bound = thread::scope(|scope| {
        let bind = |program| scope.spawn(move || bind(program, mode, progress));
        let threads: Vec<_> = html.programs().into_iter().map(bind).collect();
        let join = |thread: thread::ScopedJoinHandle<'_, Result<PathBuf>>| {
            thread.join().map_err(|_| anyhow!("a thread panicked"))?
        };
        threads.into_iter().map(join).collect::<Result<Vec<_>>>()
    })?;
    for folder in bound {
        files.copy_all(&folder)?;
    }
    files.finish()?;
    Ok(files)
}

/// Makes the script and the module for a compiled program, unless they are up to date. Returns
/// their folder.
fn bind(program: &Program, mode: Mode, progress: &Progress) -> Result<PathBuf> {
    let name = &program.name;
    let (target, logs) = (exec::target_dir(), exec::report_dir("logs")?);
    let compiled = target.join(WASM_TARGET).join(profile(mode, program));
    let module = compiled.join(format!("{name}.wasm"));
    let tool = format!("{BINDGEN}{}", std::env::consts::EXE_SUFFIX);
    let tool = target.join("debug").join(tool);
    let folder = target.join("page").join(mode.name()).join(name);
    let (script, bound) = (format!("{name}.js"), format!("{name}_bg.wasm"));
    let others = [&tool, &exec::root().join("index.html")];
    if modified(&folder.join(&script)) == modified(&module)
        && others
            .iter()
            .all(|other| modified(other) < modified(&folder.join(&bound)))
    {
        return Ok(folder);
    }
    // A folder gets its final name only when it is complete.
    let partial = folder.with_extension("partial");
    for stale in [&partial, &folder] {
        exec::remove(stale)?;
    }
    let mut command = exec::command(tool);
    command.arg(&module).arg(name).arg(&partial);
    exec::logged(
        &mut command,
        &logs.join(format!("bind-{name}.log")),
        progress,
    )?;
    if let Mode::Release {
        optimiser: Some(tools),
    } = mode
    {
        let bound = partial.join(&bound);
        let mut command = exec::command(tools.program("wasm-opt")?);
        command.arg(&bound).args(&program.optimise);
        command.arg("-o").arg(&bound);
        exec::logged(
            &mut command,
            &logs.join(format!("optimise-{name}.log")),
            progress,
        )?;
    }
    // Cargo may bring back an older module, for example after a change of features. So the script
    // gets the time of its module, and not only a later one.
    if let Some(time) = modified(&module) {
        let script = File::options().append(true).open(partial.join(&script))?;
        script.set_modified(time)?;
    }
    std::fs::rename(&partial, &folder)
        .with_context(|| format!("cannot make {}", folder.display()))?;
    Ok(folder)
}

/// When a file was last changed; absent if there is none.
fn modified(file: &Path) -> Option<SystemTime> {
    file.metadata()
        .and_then(|metadata| metadata.modified())
        .ok()
}

fn cargo(name: &str, command: &mut Command, progress: &Progress) -> Result<()> {
    let log = exec::report_dir("logs")?.join(format!("{name}.log"));
    exec::logged(command, &log, progress)
}

fn bindgen_build(mode: Mode) -> Command {
    if matches!(mode, Mode::Tested | Mode::Release { optimiser: None }) {
        return tools::wasm_bindgen_build();
    }
    let mut command = exec::cargo();
    command.args(["build", "--package", BINDGEN, "--no-default-features"]);
    command
}

/// Compiles all programs in one call. They use the same features, so the result is the same as
/// that of trunk's separate calls.
fn page_build(mode: Mode, programs: &[&Program]) -> Result<Command> {
    let mut command = exec::cargo();
    command.args(["build", "--target", WASM_TARGET, "--profile"]);
    let first = programs.first().context("index.html names no program")?;
    command.arg(profile(mode, first));
    for program in programs {
        command.args(["--package", &program.package, "--bin", &program.name]);
    }
    if matches!(mode, Mode::Tested) {
        command.args(["--package", TESTS]);
    }
    Ok(command)
}

/// Selects the same packages as the quick build for tests. Cargo merges the features of all
/// selected packages, so the engine would be compiled again for another selection.
pub(crate) fn select_tested(command: &mut Command) -> Result<()> {
    let text = read("index.html")?;
    let html = Html::parse(&text).context("cannot read index.html")?;
    let packages: BTreeSet<&str> = html.programs().iter().map(|one| &*one.package).collect();
    for package in packages.into_iter().chain([TESTS]) {
        command.args(["--package", package]);
    }
    Ok(())
}

fn profile<'a>(mode: Mode, program: &'a Program) -> &'a str {
    match mode {
        Mode::Quick | Mode::Tested | Mode::NextEngine => &program.quick_profile,
        Mode::Release { .. } => "release",
    }
}

fn read(name: &str) -> Result<String> {
    let path: PathBuf = exec::root().join(name);
    std::fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))
}

/// The SHA-256 of some bytes, in hexadecimal digits.
pub(crate) fn hex_digest(bytes: &[u8]) -> String {
    let digest = Sha256::digest(bytes);
    digest.iter().map(|byte| format!("{byte:02x}")).collect()
}

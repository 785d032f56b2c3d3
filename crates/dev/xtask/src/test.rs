//! `cargo xtask test`: runs the tests in groups, each with its own timing and log.
//!
//! Later groups run even if an earlier one fails, so that one run reports all failures.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, anyhow, bail};
use clap::{Args, ValueEnum};

use crate::browsers::{Browser, Installed};
use crate::engine_tools;
use crate::exec;
use crate::go_tests;
use crate::page::{self, Profile, Trunk};
use crate::results::{Failed, Results};
use crate::steps::Steps;
use crate::tools::{self, AXE, GECKODRIVER, InstalledTools, MDBOOK, REVEAL, WASM_TARGET};
use crate::{examples, release};

/// Timeouts in seconds for a browser suite and for starting its driver.
const BROWSER_SECONDS_MAX: &str = "600";
const DRIVER_SECONDS_MAX: &str = "60";

/// Failed end-to-end tests are retried once on their own if no more than this many failed.
const MAX_RETRIES: usize = 3;

/// End-to-end tests whose results do not depend on the browser, so they are skipped in Firefox.
const ONLY_IN_CHROMIUM: &[&str] = &[
    "basics::cluster_works_with",
    "checks::",
    "clusters::duplicate_cluster_name",
    "course::",
    "disks::twenty_crashes",
    "element::embed_enforces_allow",
    "embed::malicious_url_values",
    "figures::",
    "finder::",
    "forms::",
    "submissions::honest_links",
    "submissions::many_different_runs",
    "message_commands::",
    "instructors::saved_scenario_becomes",
    "instructors::embed_loads_lesson",
    "lessons::",
    "links::",
    "first_visit::",
    "explanations::",
    "network::",
    "own_log::uncheckable_log_suggests",
    "own_log::example_log_shows",
    "own_raft::cluster_pauses_while",
    "own_raft_bugs::",
    "own_raft_interactive::violation_stops_interactive",
    "own_tinykv::",
    "past::",
    "recording::more_seeds_match",
    "regions::",
    "registry::",
    "releases::dropped_recording_opens",
    "releases::golden_hash_is",
    "releases::single_engine_page",
    "releases::removed_engine_is",
    "scenarios::",
    "screens::axe_finds",
    "screens::scenes_fit",
    "store_state::",
    "time::step_delivers_exactly",
    "time::paused_dots_match",
    "transfer::",
    "trunk_serve::",
    "commands::",
    "browser_faults::invalid_url_shows",
    "workloads::",
];

/// Options of `test`.
#[derive(Debug, Args)]
pub(crate) struct Test {
    /// Also test the release page in Firefox, and run the ignored tests: more seeds, and those that
    /// need additional tools.
    #[arg(long)]
    all: bool,
    /// Run only these groups.
    #[arg(long, value_delimiter = ',', value_name = "GROUP")]
    only: Vec<Group>,
    /// Passed on to every test program, for example to filter tests by name.
    #[arg(last = true)]
    rest: Vec<String>,
}

/// The groups of tests, in the order of the table of results.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
enum Group {
    /// Unit, integration and documentation tests, without a browser.
    Native,
    /// The kit for students' programs, in Go.
    Go,
    /// The engine in WebAssembly under Node.
    Node,
    /// The engine's disk in a worker in Chromium.
    Chromium,
    /// The page in Chromium.
    E2eChromium,
    /// The engine in a worker in Firefox.
    Firefox,
    /// The page for visitors in Firefox.
    E2eFirefox,
}

/// The groups that run without `--all`.
const DEFAULT_GROUPS: [Group; 5] = [
    Group::Native,
    Group::Go,
    Group::Node,
    Group::Chromium,
    Group::E2eChromium,
];

impl Group {
    fn name(self) -> String {
        let value = self.to_possible_value();
        value.map_or_else(String::new, |value| value.get_name().to_owned())
    }

    fn browser(self) -> Option<Browser> {
        match self {
            Self::Native | Self::Go | Self::Node => None,
            Self::Chromium | Self::E2eChromium => Some(Browser::Chromium),
            Self::Firefox | Self::E2eFirefox => Some(Browser::Firefox),
        }
    }

    /// Returns the command that reruns a single failed test.
    fn rerun_command(self, test: &Failed, all: bool) -> String {
        let Failed { name, target, .. } = test;
        let ignored = if all { "--include-ignored " } else { "" };
        match self {
            Self::Go => format!("cd crates/lab/raftkit && go test -run '^{name}$' ./..."),
            Self::Native => format!("cargo test {target} -- {ignored}--exact '{name}'"),
            _ => {
                let all = if all { "--all " } else { "" };
                format!("cargo xtask test {all}--only {} -- {name}", self.name())
            }
        }
    }
}

/// The result of a group or one of its stages.
#[derive(Default)]
struct Outcome {
    results: Results,
    error: Option<anyhow::Error>,
}

/// The tools, browsers and site that the test groups need.
struct Prepared {
    tools: InstalledTools,
    browsers: Vec<Installed>,
    /// `None` if no end-to-end tests were selected.
    site: Option<TestSite>,
    /// The Go directory, which end-to-end tests need to build student programs. `None` if Go is on
    /// `PATH`.
    go: Option<PathBuf>,
}

/// The page and other assets served to the end-to-end tests.
struct TestSite {
    /// The page built with the `quick` profile.
    page: PathBuf,
    /// Environment variables that point to the other assets.
    folders: Vec<(&'static str, PathBuf)>,
    /// `PATH` with Trunk and its tools.
    trunk_path: OsString,
}

impl TestSite {
    fn build(options: &Test, tools: &InstalledTools, steps: &mut Steps) -> Result<Self> {
        let trunk = Trunk::prepare(Profile::Quick, steps)?;
        let page = exec::report_dir("page/quick")?;
        trunk.build(&page, steps)?;
        trunk.build_hooks(steps)?;
        let mut folders = vec![
            ("E2E_EXAMPLES", examples::build(&page, tools, steps)?),
            ("E2E_AXE", tools.program(AXE.program)?),
        ];
        if options.all {
            folders.push(("E2E_RELEASES", release::for_tests(&page, &trunk, steps)?));
        }
        Ok(Self {
            page,
            folders,
            trunk_path: trunk.path()?,
        })
    }
}

/// Runs the selected groups.
pub(crate) fn run(options: &Test, steps: &mut Steps) -> Result<()> {
    let groups: BTreeSet<Group> = match options.only.as_slice() {
        [] if options.all => Group::value_variants().iter().copied().collect(),
        [] => DEFAULT_GROUPS.into(),
        only => only.iter().copied().collect(),
    };
    let needs_go = [
        Group::Native,
        Group::Go,
        Group::E2eChromium,
        Group::E2eFirefox,
    ];
    // Do this before spawning threads, because packages cannot be installed concurrently.
    let go = match needs_go.iter().any(|group| groups.contains(group)) {
        true => go_tests::prepare(steps)?,
        false => None,
    };
    let go = go.as_deref();
    let has = |group| groups.contains(&group);
    let ((), (in_go, prepared)) = steps.both(
        |steps| compile(&groups, steps),
        |steps| {
            // A name filter selects Rust tests only.
            let is_wanted = has(Group::Go) && options.rest.is_empty();
            let in_go = is_wanted.then(|| (Group::Go, in_go(go, steps)));
            (in_go, prepare(options, &groups, go, steps))
        },
    )?;
    let run =
        |these: &[Group], steps: &mut Steps| run_all(these, &prepared, &groups, options, steps);
    // End-to-end tests are often idle, so run the other groups alongside them.
    let (of_page, others) = steps.both(
        |steps| run(&[Group::E2eChromium, Group::E2eFirefox], steps),
        |steps| {
            let mut others = run(&[Group::Node, Group::Chromium, Group::Firefox], steps);
            others.extend(has(Group::Native).then(|| (Group::Native, native(options, go, steps))));
            others
        },
    )?;
    let mut outcomes: Vec<_> = in_go.into_iter().chain(of_page).chain(others).collect();
    outcomes.sort_by_key(|(group, _)| *group);
    conclude(options, outcomes, steps)
}

/// Precompiles the native tests. Errors are reported later, when the group runs.
fn compile(groups: &BTreeSet<Group>, steps: &mut Steps) {
    if groups.contains(&Group::Native) {
        let mut command = workspace_test();
        command.args(["--no-run", "--tests"]);
        drop(stage("compile", &mut command, steps));
    }
}

/// Sequentially runs the groups in `these` that are also in `chosen`.
fn run_all(
    these: &[Group],
    prepared: &Result<Prepared>,
    chosen: &BTreeSet<Group>,
    options: &Test,
    steps: &mut Steps,
) -> Vec<(Group, Result<Outcome>)> {
    let run = |group: &Group| match prepared {
        Ok(prepared) => (*group, prepared.run(*group, options, steps)),
        Err(error) => (*group, Err(anyhow!("{error:#}"))),
    };
    let these = these.iter().filter(|group| chosen.contains(group));
    these.map(run).collect()
}

/// Builds the page and installs the tools that the groups need.
fn prepare(
    options: &Test,
    groups: &BTreeSet<Group>,
    go: Option<&Path>,
    steps: &mut Steps,
) -> Result<Prepared> {
    let has = |wanted: &[Group]| wanted.iter().any(|group| groups.contains(group));
    let mut needed = Vec::new();
    let needs_page = has(&[Group::E2eChromium, Group::E2eFirefox]);
    if needs_page {
        needed.extend([AXE, REVEAL]);
        needed.extend(options.all.then_some(MDBOOK));
    }
    if has(&[Group::Firefox, Group::E2eFirefox]) {
        needed.push(GECKODRIVER);
    }
    let mut tools = tools::prepare(&needed, steps)?;
    let mut browsers = Vec::new();
    for browser in [Browser::Chromium, Browser::Firefox] {
        if groups.iter().any(|group| group.browser() == Some(browser)) {
            browsers.push(browser.prepare(&tools, steps)?);
        }
    }
    // These can run beside the native build. The later steps wait for its lock on `target/debug`.
    if needs_page {
        page::compile(Profile::Quick, steps)?;
    }
    if has(&[Group::E2eFirefox]) {
        page::compile(Profile::Release, steps)?;
    }
    if has(&[Group::Node, Group::Chromium, Group::Firefox]) {
        tools = tools.with_test_runner(steps)?;
    }
    let site = needs_page.then(|| TestSite::build(options, &tools, steps));
    let site = site.transpose()?;
    if has(&[Group::E2eFirefox]) {
        page::build_release(steps)?;
    }
    Ok(Prepared {
        tools,
        browsers,
        site,
        go: go.map(Path::to_path_buf),
    })
}

/// Runs the native workspace tests.
fn native(options: &Test, go: Option<&Path>, steps: &mut Steps) -> Result<Outcome> {
    let mut command = workspace_test();
    go_tests::choose(go, &mut command)?;
    if cfg!(unix) && exec::find("nice").is_some() {
        // These tests use virtual time, so give the browsers CPU priority.
        command.args(["--config", "target.'cfg(unix)'.runner = 'nice'"]);
    }
    command.args(["--no-fail-fast", "--"]);
    stage("native", command.args(options.arguments()), steps)
}

/// Runs the Go tests.
fn in_go(go: Option<&Path>, steps: &mut Steps) -> Result<Outcome> {
    let mut command = go_tests::command();
    go_tests::choose(go, &mut command)?;
    let log = exec::report_dir("logs")?.join("go.log");
    let ran = steps.run("go", |progress| exec::logged(&mut command, &log, progress));
    Ok(Outcome {
        results: go_tests::results(&std::fs::read_to_string(&log)?),
        error: ran.err(),
    })
}

impl Prepared {
    fn run(&self, group: Group, options: &Test, steps: &mut Steps) -> Result<Outcome> {
        match group {
            Group::Native => native(options, self.go.as_deref(), steps),
            Group::Go => in_go(self.go.as_deref(), steps),
            Group::Node => {
                // This test writes the native hashes that the Node run is compared against.
                stage("fresh", workspace_test().args(["--test", "fresh"]), steps)?;
                self.in_wasm(group, &["disk::"], options, steps)
            }
            // Chromium uses the same WebAssembly engine as Node, so skip the hash tests.
            Group::Chromium => self.in_wasm(group, &["fresh::", "golden::"], options, steps),
            Group::Firefox => self.in_wasm(group, &["fresh::"], options, steps),
            Group::E2eChromium | Group::E2eFirefox => self.end_to_end(group, options, steps),
        }
    }

    /// Sets the environment for the browser of this group.
    fn choose_browser(&self, group: Group, command: &mut Command) {
        let mut browsers = self.browsers.iter();
        if let Some(chosen) = browsers.find(|one| Some(one.browser) == group.browser()) {
            chosen.configure(command);
        }
    }

    /// Runs the engine tests in WebAssembly, skipping the modules in `without`.
    fn in_wasm(
        &self,
        group: Group,
        without: &[&str],
        options: &Test,
        steps: &mut Steps,
    ) -> Result<Outcome> {
        let mut command = exec::cargo();
        // The `quick` profile reuses most artifacts from the page build.
        command.args(["test", "--profile", "quick", "--target", WASM_TARGET]);
        command.args(page::WITH_TESTS);
        command.args(["--test", "wasm", "--"]);
        command.args(without.iter().flat_map(|module| ["--skip", module]));
        command.args(&options.rest);
        let runner = self.tools.program("wasm-bindgen-test-runner")?;
        command.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", runner);
        if group.browser().is_some() {
            command.env("WASM_BINDGEN_USE_DEDICATED_WORKER", "1");
        }
        command.env("WASM_BINDGEN_TEST_TIMEOUT", BROWSER_SECONDS_MAX);
        command.env("WASM_BINDGEN_TEST_DRIVER_TIMEOUT", DRIVER_SECONDS_MAX);
        let capabilities = exec::root().join("tests/webdriver.json");
        command.env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", capabilities);
        self.choose_browser(group, &mut command);
        stage(&group.name(), &mut command, steps)
    }

    /// Runs the end-to-end suite. Failed tests are retried once on their own, because a busy
    /// machine can cause browser timeouts.
    fn end_to_end(&self, group: Group, options: &Test, steps: &mut Steps) -> Result<Outcome> {
        let site = self.site.as_ref().context("the page was not built")?;
        let page = match group {
            Group::E2eFirefox => page::dist(),
            _ => site.page.clone(),
        };
        let cli = engine_tools::build(steps)?;
        let command = || -> Result<Command> {
            let mut command = e2e("e2e")?;
            command.env("E2E_DIST", &page).env("E2E_TOOLS", &cli);
            command.env("E2E_TRUNK_PATH", &site.trunk_path);
            command.envs(site.folders.iter().cloned());
            self.choose_browser(group, &mut command);
            go_tests::choose(self.go.as_deref(), &mut command)?;
            // `--show-output` puts each test's duration in the log.
            command
                .args(["--", "--show-output"])
                .args(options.arguments());
            Ok(command)
        };
        let mut first = command()?;
        if group == Group::E2eFirefox && options.rest.is_empty() {
            first.args(ONLY_IN_CHROMIUM.iter().flat_map(|name| ["--skip", name]));
        }
        let mut outcome = stage(&group.name(), &mut first, steps)?;
        let failed = &outcome.results.failed;
        if (1..=MAX_RETRIES).contains(&failed.len()) {
            let names: Vec<&String> = failed.iter().map(|failed| &failed.name).collect();
            let mut second = command()?;
            second.arg("--exact").args(&names);
            let again = stage(&format!("{}-again", group.name()), &mut second, steps)?;
            println!("ran twice: {names:?}");
            outcome.results.passed += again.results.passed;
            outcome.results.failed = again.results.failed;
            outcome.error = again.error;
        }
        Ok(outcome)
    }
}

impl Test {
    /// Returns the arguments passed to every test binary.
    fn arguments(&self) -> impl Iterator<Item = &str> {
        let ignored = self.all.then_some("--include-ignored");
        ignored
            .into_iter()
            .chain(self.rest.iter().map(String::as_str))
    }
}

/// The base command for all native tests, including the end-to-end suites. Cargo unifies features
/// across the selected packages, so a different selection could rebuild the engine.
fn workspace_test() -> Command {
    let mut command = exec::cargo();
    command.args(["test", "--workspace"]);
    command
}

/// Returns the command for an end-to-end suite.
pub(crate) fn e2e(suite: &str) -> Result<Command> {
    let mut command = workspace_test();
    command.args(["--test", suite]);
    command
        // Start all tests at once. The suite does its own scheduling.
        .env("RUST_TEST_THREADS", "200")
        .env("E2E_DIST", page::dist())
        .env("E2E_BENCH", exec::report_dir("bench")?);
    Ok(command)
}

/// Runs a test command and parses its results, even if it fails.
fn stage(name: &str, command: &mut Command, steps: &mut Steps) -> Result<Outcome> {
    let log = exec::report_dir("logs")?.join(format!("{name}.log"));
    // Without this, the end of the log would be a stack trace instead of the message.
    command.env("RUST_BACKTRACE", "0");
    let ran = steps.run(name, |progress| exec::logged(command, &log, progress));
    let text = std::fs::read(&log).with_context(|| format!("cannot read {}", log.display()))?;
    Ok(Outcome {
        results: Results::of(&String::from_utf8_lossy(&text)),
        error: ran.err(),
    })
}

/// Prints the failed tests and a summary table. A group in which no test ran counts as failed.
fn conclude(
    options: &Test,
    outcomes: Vec<(Group, Result<Outcome>)>,
    steps: &mut Steps,
) -> Result<()> {
    steps.print_times();
    let mut table = format!(
        "\n{:14}{:>8}{:>8}{:>9}\n",
        "group", "passed", "failed", "ignored"
    );
    let (mut passed, mut failed, mut errors) = (0, 0, Vec::new());
    for (group, outcome) in outcomes {
        let name = group.name();
        let error = |error| Outcome {
            error: Some(error),
            ..Outcome::default()
        };
        let Outcome { results, error } = outcome.unwrap_or_else(error);
        for test in &results.failed {
            println!("\n{} failed in {name}", test.name);
            for line in &test.output {
                println!("  {line}");
            }
            println!(
                "to run only this test: {}",
                group.rerun_command(test, options.all)
            );
        }
        let is_empty = results.passed == 0 && options.rest.is_empty();
        let error = error.map(|error| format!("{error:#}"));
        let error = error.or_else(|| is_empty.then(|| "no test ran".to_owned()));
        // An aborted test binary counts as a failure even if no test failed.
        let failures = results.failed.len().max(usize::from(error.is_some()));
        errors.extend(error.map(|error| format!("{name}: {error}")));
        passed += results.passed;
        failed += failures;
        let (passed, ignored) = (results.passed, results.ignored);
        table += &format!("{name:14}{passed:>8}{failures:>8}{ignored:>9}\n");
    }
    println!("{table}\n{passed} passed, {failed} failed");
    match errors.is_empty() {
        true => Ok(()),
        false => bail!("{}", errors.join("\n       ")),
    }
}

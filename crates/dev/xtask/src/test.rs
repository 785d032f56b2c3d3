//! `cargo xtask test`: runs the tests in groups, each with its own timing and log.
//!
//! Later groups run even if an earlier one fails, so that one run reports all failures.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, anyhow, ensure};
use clap::{Args, ValueEnum};

use crate::browsers::{Browser, InstalledBrowser};
use crate::engine_tools;
use crate::exec;
use crate::go_tests;
use crate::page::{self, Profile, Trunk};
use crate::results::{FailedTest, Results};
use crate::steps::Steps;
use crate::tools::{self, AXE, GECKODRIVER, InstalledTools, MDBOOK, REVEAL, WASM_TARGET};
use crate::{examples, wasm_runner};

/// The main user journeys: the end-to-end tests that run by default. Chromium runs the others with
/// `--all`, and Firefox with `--extended`. `.ci/release` runs the journeys in both browsers.
const JOURNEYS: &[&str] = &[
    "basics::cluster_elects_leader_and_serves_put_and_get",
    "keyboard::enter_isolates_offered_store_and_returns_focus",
    "element::host_page_observes_cluster_and_crashes_leader",
    "finder::finder_loads_on_demand_and_plays_bug_demo",
    "full_scenario::keys_survive_split_faults_peer_move_and_reload",
    "lessons::completing_lesson_offers_next_one",
    "offline::page_opens_offline_after_one_visit",
    "operations::toolbar_performs_six_operations_on_fresh_cluster",
    "lab::bug_is_located_and_reported_fixed_after_rebuild",
    "lab_watch::saving_a_file_retests_its_bugs",
    "past::share_link_opens_at_same_event",
    "screens::axe_finds_no_issues_in_replays_and_embeds",
    "submissions::exercise_is_solved_submitted_and_checked",
];

/// End-to-end tests whose results do not depend on the browser, so they are skipped in Firefox.
const CHROMIUM_ONLY_TESTS: &[&str] = &[
    "basics::cluster_works_with",
    "budgets::",
    "checks::",
    "clusters::duplicate_cluster_name",
    "course::",
    "disks::acknowledged_writes_survive_twenty",
    "element::embed_enforces_allow",
    "embed::malicious_url_values",
    "finder::",
    "forms::",
    "submissions::untampered_links",
    "submissions::many_different_runs",
    "message_commands::",
    "instructors::saved_scenario_becomes",
    "instructors::embed_loads_lesson",
    "lessons::",
    "links::",
    "first_visit::",
    "explanations::",
    "lab::cluster_pauses_while",
    "lab_bugs::",
    "lab_generated::no_shrink",
    "lab_generated::skip_unstarted",
    "lab_generated::time_limit",
    "lab_generated::correct_fixtures",
    "lab_generated::tinykv_wrong_response",
    "lab_interactive::violation_stops_interactive",
    "lab_tinykv::",
    "past::",
    "recording::worker_runs_match_native_runs_on_many",
    "registry::",
    "other_engines::",
    "scenarios::",
    "screens::axe_finds",
    "screens::chinese_text_fits",
    "screens::english_text_fits",
    "screens::partitioned_cluster_fits",
    "screens::scenarios_fit",
    "time::drawn_messages_match",
    "trunk_serve::",
    "commands::",
];

/// Records the files of a first visit for `cargo xtask figures --check`. It joins the journeys with
/// `--release`.
const FIRST_VISIT_TEST: &str = "budgets::first_visit_makes_few_requests";

/// Slow tests that repeat another test with more seeds, bugs or window sizes, or at a higher level.
/// They run only with `--extended`, every night.
const EXTENDED_TESTS: &[&str] = &[
    "_on_many_seeds",
    "_for_many_bugs",
    "_on_many_new_seeds",
    "soak::long_multiraft_soak_covers_all_events",
    "admin_commands_survive_extended_crash_point_set",
    "every_course_test_passes_with_non_default_seed",
    "failover_with_crash_is_safe",
    FIRST_VISIT_TEST,
    "clusters::branches_created_in_two_tabs_get_separate_clusters",
    "disks::acknowledged_writes_survive_crashes",
    "disks::acknowledged_writes_survive_twenty_browser_kills",
    "lab::cli_reports_infinite_loop",
    "lab_bugs::common_mistakes_are_reported_with_source_lines",
    "lab_generated::correct_fixtures_pass_generated_faults",
    "lab_generated::no_shrink_keeps_all_steps",
    "lab_generated::tinykv_wrong_response_is_found_and_shrunk",
    "lab_hashes::fifty_student_runs_match_between_browser_and_node",
    "lab_tinykv::ignored_applied_index_is_one_bug_in_new_raft",
    "lessons::every_lesson_in_the_list_opens",
    "past::replay_matches_live_view_for_100_events",
    "registry::commands_work_in_embed_with_allow_list",
    "screens::chinese_text_fits_projector_and_zoomed_windows",
    "screens::english_text_fits_desktop_windows",
    "screens::partitioned_cluster_fits_with_every_panel_open",
    "screens::scenarios_fit_laptop_window_in_chinese",
    "screens::scenarios_fit_small_windows",
    "submissions::untampered_links_pass_verification",
];

/// Matches the slowest Go tests, which run only with `--all`.
const SLOW_GO_TESTS: &str = "Editions|TestBothTinyKVPrograms|TestWatcherPublishes";

/// Options of `test`.
#[derive(Debug, Args)]
pub(crate) struct Test {
    /// Also run the other end-to-end tests in Chromium, the workers' tests in Firefox, the slow Go
    /// tests, and the ignored tests that use new seeds or need additional tools.
    #[arg(long)]
    all: bool,
    /// Also run the slowest tests, which repeat other tests with more seeds, bugs or window sizes,
    /// the other tests in Firefox, and the `core` group.
    #[arg(long, requires = "all")]
    extended: bool,
    /// Run the end-to-end tests on the release page, which takes minutes longer to build.
    #[arg(long)]
    release: bool,
    /// Run only these groups.
    #[arg(long, value_delimiter = ',', value_name = "GROUP")]
    only: Vec<Group>,
    /// Passed to every test binary, for example to filter tests by name.
    #[arg(last = true)]
    rest: Vec<String>,
}

/// The test groups, in the order of the summary table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
enum Group {
    /// Unit, integration and documentation tests, without a browser.
    Native,
    /// The Go tests of raftkit.
    Go,
    /// Components, store workers, IndexedDB and golden hashes, under `wasm-bindgen-test` in
    /// Chromium.
    Chromium,
    /// The `raft`, `raftstore` and course tests, under `wasm-bindgen-test` in Chromium.
    Core,
    /// End-to-end tests in Chromium.
    E2eChromium,
    /// The `chromium` group's tests in Firefox. Components run only with `--extended`.
    Firefox,
    /// End-to-end tests in Firefox.
    E2eFirefox,
}

/// The groups that run without `--all`.
const DEFAULT_GROUPS: [Group; 4] = [Group::Native, Group::Go, Group::Chromium, Group::E2eChromium];

impl Group {
    fn name(self) -> String {
        self.to_possible_value().map_or_else(String::new, |value| value.get_name().to_owned())
    }

    fn browser(self) -> Option<Browser> {
        match self {
            Self::Native | Self::Go => None,
            Self::Chromium | Self::Core | Self::E2eChromium => Some(Browser::Chromium),
            Self::Firefox | Self::E2eFirefox => Some(Browser::Firefox),
        }
    }

    /// Returns the command that reruns a single failed test.
    fn rerun_command(self, test: &FailedTest, options: &Test) -> String {
        let FailedTest { name, target, .. } = test;
        let ignored = if options.all { "--include-ignored " } else { "" };
        match self {
            Self::Go => format!("cd crates/lab/raftkit && go test -run '^{name}$' ./..."),
            Self::Native => format!("cargo test {target} -- {ignored}--exact '{name}'"),
            _ => {
                let all = if options.all || name == FIRST_VISIT_TEST { "--all " } else { "" };
                let release = if options.release { "--release " } else { "" };
                format!("cargo xtask test {all}{release}--only {} -- {name}", self.name())
            }
        }
    }
}

/// The result of a test group, or of one test command in it.
#[derive(Default)]
struct TestReport {
    results: Results,
    error: Option<anyhow::Error>,
}

impl TestReport {
    fn merge(&mut self, other: Self) {
        self.results.passed += other.results.passed;
        self.results.ignored += other.results.ignored;
        self.results.failed.extend(other.results.failed);
        self.error = self.error.take().or(other.error);
    }
}

/// The report of each group, or the error that kept the group from running.
type Reports = BTreeMap<Group, Result<TestReport>>;

/// The tools, browsers and site that the test groups need.
struct TestEnvironment {
    tools: InstalledTools,
    browsers: Vec<InstalledBrowser>,
    /// The site for the end-to-end tests, or `None` if none were selected.
    site: Option<TestSite>,
    /// The Go directory, which end-to-end tests need to build student programs. `None` if Go is on
    /// `PATH`.
    go: Option<PathBuf>,
    /// The native hashes of this commit's seeds, which the browsers must reproduce with `--all`.
    fresh_runs: Option<String>,
}

/// The page and other assets served to the end-to-end tests.
struct TestSite {
    /// The page built with the `quick` profile.
    page: PathBuf,
    /// Environment variables that point to the other assets.
    asset_paths: Vec<(&'static str, PathBuf)>,
    /// `PATH` with Trunk and its tools.
    trunk_path: OsString,
}

impl TestSite {
    fn build(tools: &InstalledTools, steps: &mut Steps) -> Result<Self> {
        let trunk = Trunk::prepare(Profile::Quick, steps)?;
        let page = exec::report_dir("page/quick")?;
        trunk.build(&page, steps)?;
        trunk.build_test_hooks(steps)?;
        let asset_paths = vec![
            ("E2E_EXAMPLES", examples::build(&page, tools, steps)?),
            ("E2E_AXE", tools.program_path(AXE.program)?),
        ];
        Ok(Self { page, asset_paths, trunk_path: trunk.search_path()? })
    }
}

/// Runs the selected groups.
pub(crate) fn run(options: &Test, steps: &mut Steps) -> Result<()> {
    let groups: BTreeSet<Group> = match options.only.as_slice() {
        [] if options.extended => Group::value_variants().iter().copied().collect(),
        [] if options.all => DEFAULT_GROUPS.into_iter().chain([Group::Firefox]).collect(),
        [] => DEFAULT_GROUPS.into(),
        only => only.iter().copied().collect(),
    };
    let needs_go = [Group::Native, Group::Go, Group::E2eChromium, Group::E2eFirefox];
    // Install Go before spawning threads, because system packages cannot be installed concurrently.
    let go = if needs_go.iter().any(|group| groups.contains(group)) {
        go_tests::prepare(steps)?
    } else {
        None
    };
    let go = go.as_deref();
    // The native tests have a lower priority, and use the time that the other groups leave.
    let (reports, native_report) = steps.run_concurrently(
        |steps| run_go_and_browser_groups(options, &groups, go, steps),
        |steps| groups.contains(&Group::Native).then(|| run_native_tests(options, go, steps)),
    )?;
    let mut reports = reports?;
    reports.extend(native_report.map(|report| (Group::Native, report)));
    print_summary(options, reports, steps)
}

/// Runs all selected groups except [`Group::Native`].
fn run_go_and_browser_groups(
    options: &Test,
    groups: &BTreeSet<Group>,
    go: Option<&Path>,
    steps: &mut Steps,
) -> Result<Reports> {
    let mut reports = Reports::new();
    // Test name filters apply only to Rust tests, so skip the Go tests if one is given.
    if groups.contains(&Group::Go) && options.rest.is_empty() {
        reports.insert(Group::Go, run_go_tests(options, go, steps));
    }
    let environment = prepare_environment(options, groups, go, steps);
    let run_batch = |batch: &[Group], steps: &mut Steps| {
        run_groups(batch, &environment, groups, options, steps)
    };
    // End-to-end tests are often idle, so run the other groups alongside them.
    let (e2e_reports, wasm_reports) = steps.run_concurrently(
        |steps| run_batch(&[Group::E2eChromium, Group::E2eFirefox], steps),
        |steps| run_batch(&[Group::Chromium, Group::Core, Group::Firefox], steps),
    )?;
    reports.extend(e2e_reports);
    reports.extend(wasm_reports);
    Ok(reports)
}

/// Sequentially runs the groups in `batch` that are also in `selected`.
fn run_groups(
    batch: &[Group],
    environment: &Result<TestEnvironment>,
    selected: &BTreeSet<Group>,
    options: &Test,
    steps: &mut Steps,
) -> Reports {
    let mut reports = Reports::new();
    for &group in batch.iter().filter(|group| selected.contains(group)) {
        let report = match environment {
            Ok(environment) => environment.run(group, options, steps),
            Err(error) => Err(anyhow!("{error:#}")),
        };
        reports.insert(group, report);
    }
    reports
}

/// Builds the page and installs the tools that the groups need.
fn prepare_environment(
    options: &Test,
    groups: &BTreeSet<Group>,
    go: Option<&Path>,
    steps: &mut Steps,
) -> Result<TestEnvironment> {
    let has = |wanted: &[Group]| wanted.iter().any(|group| groups.contains(group));
    let mut needed = Vec::new();
    let needs_page = has(&[Group::E2eChromium, Group::E2eFirefox]);
    if needs_page {
        needed.extend([AXE, REVEAL]);
        if options.all {
            needed.push(MDBOOK);
        }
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
    // Compile the page first, because that can run in parallel with the native build. The later
    // steps must wait until the native build releases its lock on `target/debug`.
    if needs_page {
        page::compile_programs(Profile::Quick, steps)?;
    }
    if needs_page && options.release {
        page::compile_programs(Profile::Release, steps)?;
    }
    if has(&[Group::Chromium, Group::Core, Group::Firefox]) {
        tools = tools.with_test_runner(steps)?;
    }
    let site = if needs_page { Some(TestSite::build(&tools, steps)?) } else { None };
    if needs_page && options.release {
        page::build_release(steps)?;
    }
    let needs_fresh_runs = options.all && has(&[Group::Chromium, Group::Firefox]);
    // A failure must not cancel the browser tests. Only the test that needs the hashes fails.
    let fresh_runs = if needs_fresh_runs { run_fresh_seeds(steps).ok() } else { None };
    Ok(TestEnvironment { tools, browsers, site, go: go.map(Path::to_path_buf), fresh_runs })
}

/// Runs this commit's seeds natively, and returns their hashes.
fn run_fresh_seeds(steps: &mut Steps) -> Result<String> {
    steps.run_command("fresh", workspace_test_command().args(["--test", "fresh"]))?;
    let path = exec::root().join("target/fresh-seeds.txt");
    std::fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))
}

/// Compiles and runs the native workspace tests.
fn run_native_tests(options: &Test, go: Option<&Path>, steps: &mut Steps) -> Result<TestReport> {
    steps.run_command("compile", workspace_test_command().arg("--no-run"))?;
    let mut command = workspace_test_command();
    go_tests::add_to_path(go, &mut command)?;
    if cfg!(unix) && exec::find_program("nice").is_some() {
        // Lower the priority of the native tests in favor of the browser tests. Native tests use
        // virtual time, so running slowly does not affect their results.
        command.args(["--config", "target.'cfg(unix)'.runner = 'nice'"]);
    }
    command.args(["--no-fail-fast", "--"]);
    run_test_command("native", command.args(options.test_binary_args()), steps)
}

/// Runs the Go tests.
fn run_go_tests(options: &Test, go: Option<&Path>, steps: &mut Steps) -> Result<TestReport> {
    let mut command = go_tests::command();
    if !options.all {
        command.args(["-skip", SLOW_GO_TESTS]);
    }
    if !options.extended {
        command.arg("-short");
    }
    go_tests::add_to_path(go, &mut command)?;
    let log = exec::report_dir("logs")?.join("go.log");
    let result = steps.run("go", |progress| exec::run_logged(&mut command, &log, progress));
    Ok(TestReport {
        results: go_tests::parse_results(&std::fs::read_to_string(&log)?),
        error: result.err(),
    })
}

impl TestEnvironment {
    fn run(&self, group: Group, options: &Test, steps: &mut Steps) -> Result<TestReport> {
        match group {
            Group::Native => run_native_tests(options, self.go.as_deref(), steps),
            Group::Go => run_go_tests(options, self.go.as_deref(), steps),
            Group::Chromium | Group::Firefox => {
                // Browsers differ mostly in their workers and IndexedDB.
                let skips_components =
                    group == Group::Firefox && !options.extended && options.rest.is_empty();
                let targets = if skips_components { "--test wasm" } else { "--tests" };
                let selection = format!("--package tests {targets}");
                let mut command = self.wasm_test_command(group, &selection)?;
                command.envs(self.fresh_runs.iter().map(|runs| ("FRESH_RUNS", runs)));
                run_test_command(&group.name(), command.args(options.test_binary_args()), steps)
            }
            // Skip the `#[ignore]` tests. They only repeat other tests with more seeds, and already
            // run natively.
            Group::Core => {
                let mut core = self.wasm_test_command(group, "-p raft -p raftstore --tests")?;
                let mut report = run_test_command("core", core.args(&options.rest), steps)?;
                let mut course = self.wasm_test_command(group, "-p scenario --test course")?;
                report.merge(run_test_command("course", course.args(&options.rest), steps)?);
                Ok(report)
            }
            Group::E2eChromium | Group::E2eFirefox => self.run_e2e_tests(group, options, steps),
        }
    }

    fn browser(&self, group: Group) -> Result<&InstalledBrowser> {
        self.browsers
            .iter()
            .find(|installed| Some(installed.browser) == group.browser())
            .context("the browser was not installed")
    }

    /// Returns the command that runs the `selection` of targets under `wasm-bindgen-test`.
    fn wasm_test_command(&self, group: Group, selection: &str) -> Result<Command> {
        let mut command = exec::cargo();
        // With this profile and `programs`, Cargo reuses the crates that were built for the page.
        command.args(["test", "--profile", "quick", "--package", "programs"]);
        command.args(["--target", WASM_TARGET, "--no-fail-fast"]);
        command.args(selection.split(' ')).arg("--");
        wasm_runner::configure(&mut command, &self.tools, self.browser(group)?)?;
        Ok(command)
    }

    /// Runs the end-to-end suite.
    fn run_e2e_tests(&self, group: Group, options: &Test, steps: &mut Steps) -> Result<TestReport> {
        let site = self.site.as_ref().context("the page was not built")?;
        let page = if options.release { page::dist_dir() } else { site.page.clone() };
        let cli = engine_tools::build(steps)?;
        let mut command = e2e_command(["--test", "e2e"]);
        command.env("E2E_DIST", &page).env("E2E_TOOLS", &cli);
        command.env("E2E_TRUNK_PATH", &site.trunk_path);
        command.envs(site.asset_paths.iter().cloned());
        self.browser(group)?.configure(&mut command);
        go_tests::add_to_path(self.go.as_deref(), &mut command)?;
        // `--show-output` puts each test's duration in the log.
        command.args(["--", "--show-output"]);
        command.args(options.test_binary_args());
        let runs_all = if group == Group::E2eFirefox { options.extended } else { options.all };
        let runs_journeys = !runs_all && options.rest.is_empty();
        let mut journeys = JOURNEYS.to_vec();
        if runs_journeys && options.release && group == Group::E2eChromium {
            command.arg("--include-ignored");
            journeys.push(FIRST_VISIT_TEST);
        }
        if runs_journeys {
            command.arg("--exact").args(&journeys);
        } else if group == Group::E2eFirefox && options.rest.is_empty() {
            command.args(CHROMIUM_ONLY_TESTS.iter().flat_map(|name| ["--skip", name]));
        }
        let report = run_test_command(&group.name(), &mut command, steps)?;
        if runs_journeys && report.error.is_none() {
            ensure!(
                report.results.passed == journeys.len(),
                "`JOURNEYS` names a test that does not exist or is ignored"
            );
        }
        Ok(report)
    }
}

impl Test {
    /// Returns the arguments passed to every test binary.
    fn test_binary_args(&self) -> Vec<&str> {
        let mut args: Vec<&str> = self.rest.iter().map(String::as_str).collect();
        if self.all {
            args.push("--include-ignored");
        }
        // A test that is requested by name always runs.
        if self.all && !self.extended && self.rest.is_empty() {
            args.extend(EXTENDED_TESTS.iter().flat_map(|name| ["--skip", name]));
        }
        args
    }
}

/// Returns the base command for all native tests, including the end-to-end suites. It always
/// selects the whole workspace, because a different selection could change the enabled features and
/// trigger a rebuild.
fn workspace_test_command() -> Command {
    let mut command = exec::cargo();
    command.args(["test", "--workspace"]);
    command
}

/// Returns the command for an end-to-end suite.
pub(crate) fn e2e_command(target: [&str; 2]) -> Command {
    let mut command = workspace_test_command();
    command.args(target);
    command
        // Start all tests at once, because the suite limits its own concurrency.
        .env("RUST_TEST_THREADS", "200")
        .env("E2E_DIST", page::dist_dir());
    command
}

/// Runs a test command and parses its results, even if it fails.
fn run_test_command(name: &str, command: &mut Command, steps: &mut Steps) -> Result<TestReport> {
    let log = exec::report_dir("logs")?.join(format!("{name}.log"));
    // Disable backtraces, so that the log ends with the failure message.
    command.env("RUST_BACKTRACE", "0");
    let result = steps.run(name, |progress| exec::run_logged(command, &log, progress));
    let text = std::fs::read(&log).with_context(|| format!("cannot read {}", log.display()))?;
    Ok(TestReport { results: Results::parse(&String::from_utf8_lossy(&text)), error: result.err() })
}

/// Prints the failed tests and a summary table. A group in which no test ran counts as failed.
fn print_summary(options: &Test, reports: Reports, steps: &mut Steps) -> Result<()> {
    steps.print_times();
    let mut table = format!("\n{:14}{:>8}{:>8}{:>9}\n", "group", "passed", "failed", "ignored");
    let mut total_passed = 0;
    let mut total_failed = 0;
    let mut errors = Vec::new();
    for (group, report) in reports {
        let name = group.name();
        let mut report = report
            .unwrap_or_else(|error| TestReport { error: Some(error), ..TestReport::default() });
        let Results { passed, ignored, .. } = report.results;
        for test in &report.results.failed {
            print_failure(group, test, options);
        }
        if passed == 0 && options.rest.is_empty() {
            report.error.get_or_insert_with(|| anyhow!("no test ran"));
        }
        let mut failed = report.results.failed.len();
        if let Some(error) = report.error {
            errors.push(format!("{name}: {error:#}"));
            // An aborted test binary counts as a failure even if no test failed.
            failed = failed.max(1);
        }
        total_passed += passed;
        total_failed += failed;
        table += &format!("{name:14}{passed:>8}{failed:>8}{ignored:>9}\n");
    }
    println!("{table}\n{total_passed} passed, {total_failed} failed");
    ensure!(errors.is_empty(), "{}", errors.join("\n       "));
    Ok(())
}

fn print_failure(group: Group, test: &FailedTest, options: &Test) {
    println!("\n{} failed in {}", test.name, group.name());
    for line in &test.output {
        println!("  {line}");
    }
    println!("to run only this test: {}", group.rerun_command(test, options));
}

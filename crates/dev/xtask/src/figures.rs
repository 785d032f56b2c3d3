//! `cargo xtask figures`: measures the page's download size, latency and resource usage.
//!
//! Measurements are saved in `target/bench/` as lists of `{name, value, unit, reference, ratio}`,
//! one file per source. `tests/bench` measures the page in Chromium, and this module measures
//! sizes. `--check` enforces the size limits, and `tests/e2e/budgets.rs` enforces limits on counts.
//! Timings have no limits because they depend on the machine.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use serde::{Deserialize, Serialize};

use crate::browsers::Browser;
use crate::steps::Steps;
use crate::tools::InstalledTools;
use crate::{engine_tools, exec, go_tests, page, test};

/// A Node script that prints each file's size after Brotli compression at maximum quality, which is
/// Node's default.
const COMPRESS_SCRIPT: &str = "const { brotliCompressSync } = require('zlib'); \
    const size = (file) => brotliCompressSync(require('fs').readFileSync(file)).length; \
    console.log(JSON.stringify(process.argv.slice(1).map(size)));";

/// The target values of all measurements, in display order.
const GOALS: [(&str, f64); 39] = [
    (INITIAL_DOWNLOAD_LABEL, 480.0),
    (DEFERRED_DOWNLOAD_LABEL, 378.0),
    (REQUEST_COUNT_LABEL, 40.0),
    ("stage drawn", 350.0),
    ("cluster open", 700.0),
    ("leader seen", 1_400.0),
    ("restart of a crashed store", 100.0),
    ("CPU, idle", 40.0),
    ("CPU, paused", 1.0),
    ("CPU, hidden", 2.0),
    ("frames", 30.0),
    ("frames, during student tests", 30.0),
    ("main thread per frame, 5 stores", 4.0),
    ("main thread per frame, 9 stores", 6.0),
    ("layouts, idle", 10.0),
    ("layouts, paused", 0.0),
    ("style recalculations, paused", 0.0),
    ("long tasks after the first second", 0.0),
    ("longest task", 50.0),
    ("memory, at the start", 120.0),
    ("memory, after writes", 120.0),
    ("memory, after seeks", 120.0),
    ("workload, writes in ten minutes", 29_000.0),
    ("workload, memory after two minutes", 120.0),
    ("workload, memory after ten minutes", 120.0),
    ("workload, retained after two minutes", 120.0),
    ("workload, retained after ten minutes", 120.0),
    ("workload, frames", 30.0),
    ("first seek", 400.0),
    ("seek within the last ten seconds", 100.0),
    ("random seek", 400.0),
    ("one step back", 50.0),
    ("own run of 60 s, open", 1_000.0),
    ("own run of 60 s, memory", 150.0),
    ("own run of 60 s, frames", 30.0),
    ("own run of 60 s, random seek", 100.0),
    ("own run of 120 s, random seek", 100.0),
    ("a log of 10 MB", 1_000.0),
    ("a log of 100 MB", 10_000.0),
];

/// The measurements whose goals are also hard limits.
const LIMITED: [&str; 2] = [INITIAL_DOWNLOAD_LABEL, DEFERRED_DOWNLOAD_LABEL];

const DEFERRED_DOWNLOAD_LABEL: &str = "fetched afterward, with Brotli";
const INITIAL_DOWNLOAD_LABEL: &str = "fetched until the stage is drawn, with Brotli";
const REQUEST_COUNT_LABEL: &str = "requests";

/// Options of `figures`.
#[derive(Debug, Args)]
pub(crate) struct Figures {
    /// Measure the existing build in `dist/`.
    #[arg(long)]
    no_build: bool,
    /// Check the measurements from the last test run against their limits.
    #[arg(long)]
    check: bool,
}

/// A named measurement with its unit.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Figure {
    pub(crate) name: String,
    pub(crate) value: f64,
    pub(crate) unit: String,
    /// The baseline or target value, if any.
    pub(crate) reference: Option<f64>,
    /// Improvement factor over the reference. Higher is better.
    pub(crate) ratio: Option<f64>,
}

/// The paths that a browser requested.
#[derive(Debug, Deserialize)]
struct FetchedPaths {
    until_stage: BTreeSet<String>,
    all: Vec<String>,
}

/// Measures the page, prints the results with their targets, and saves them. With `--check`, skips
/// the benchmarks and fails if a size exceeds its limit.
pub(crate) fn run(options: &Figures, steps: &mut Steps) -> Result<()> {
    if !options.check {
        run_benchmarks(options, steps)?;
    }
    let mut figures = steps.run("sizes", |_| measure_sizes(&page::dist_dir()))?;
    // `--check` uses the results of a normal test run, which include no timings.
    if !options.check {
        for suffix in ["", "-page", "-rest", "-own", "-stage", "-workload"] {
            figures.extend(load_saved_json::<Vec<Figure>>(&format!(
                "chromium{suffix}"
            ))?);
        }
    }
    for figure in &mut figures {
        figure.reference = find_goal(&figure.name);
    }
    let path = save_figures("figures", &figures)?;
    println!(
        "\n{}\nwritten to {}",
        format_table(&figures),
        path.display()
    );
    let exceeded = describe_exceeded_limits(&figures);
    if options.check {
        ensure!(
            exceeded.is_empty(),
            "limits exceeded: {}",
            exceeded.join(", ")
        );
    }
    Ok(())
}

fn run_benchmarks(options: &Figures, steps: &mut Steps) -> Result<()> {
    if !options.no_build {
        page::build_release(steps)?;
    }
    page::Trunk::prepare(page::Profile::Quick, steps)?.build_test_hooks(steps)?;
    let chromium = Browser::Chromium.prepare(&InstalledTools::default(), steps)?;
    let go = go_tests::prepare(steps)?;
    let mut command = test::e2e_command(["--test", "e2e"]);
    chromium.configure(&mut command);
    go_tests::add_to_path(go.as_deref(), &mut command)?;
    // The filters select the benchmarks, and the test that records the requests of a first visit.
    command.args(["--bench", "page", "--", "--include-ignored"]);
    command.args(["::measure_", "budgets::first_visit"]);
    command.env("E2E_TOOLS", engine_tools::build(steps)?);
    steps.run_command("measure", &mut command)
}

/// Saves measurements to `target/bench/NAME.json` and returns the path.
pub(crate) fn save_figures(name: &str, figures: &[Figure]) -> Result<PathBuf> {
    let path = exec::report_dir("bench")?.join(format!("{name}.json"));
    let text =
        serde_json::to_string_pretty(figures).context("cannot serialize the measurements")?;
    std::fs::write(&path, text).with_context(|| format!("cannot write {}", path.display()))?;
    Ok(path)
}

/// Reads the measurements saved in `target/bench/NAME.json`.
fn load_saved_json<T: serde::de::DeserializeOwned>(name: &str) -> Result<T> {
    let path = exec::report_dir("bench")?.join(format!("{name}.json"));
    let text = std::fs::read_to_string(&path).with_context(|| {
        format!(
            "{} is missing: run `cargo xtask figures` without --check",
            path.display()
        )
    })?;
    serde_json::from_str(&text).with_context(|| format!("cannot parse {}", path.display()))
}

/// Measures the download sizes of a first visit.
fn measure_sizes(dist: &Path) -> Result<Vec<Figure>> {
    let fetched: FetchedPaths = load_saved_json("fetched")?;
    let size = |paths: &BTreeSet<String>| -> Result<f64> {
        let files: Vec<PathBuf> = paths
            .iter()
            .map(|path| url_path_to_file(dist, path))
            .collect();
        let files: Vec<PathBuf> = files.into_iter().filter(|file| file.is_file()).collect();
        Ok(compressed_sizes(&files)?.iter().sum::<usize>() as f64 / 1_024.0)
    };
    let mut until_stage = fetched.until_stage;
    until_stage.insert("/".to_owned());
    let all: BTreeSet<String> = fetched.all.iter().cloned().collect();
    if all.is_empty() {
        bail!("no browser requests were recorded");
    }
    Ok(vec![
        Figure::new(DEFERRED_DOWNLOAD_LABEL, size(&(&all - &until_stage))?, "KB"),
        Figure::new(INITIAL_DOWNLOAD_LABEL, size(&until_stage)?, "KB"),
        Figure::new(REQUEST_COUNT_LABEL, fetched.all.len() as f64, "in 30 s"),
    ])
}

fn url_path_to_file(dist: &Path, path: &str) -> PathBuf {
    match path.trim_start_matches('/') {
        "" => dist.join("index.html"),
        name => dist.join(name),
    }
}

/// Returns the Brotli-compressed size of each file. Uses Node, which is already required.
fn compressed_sizes(files: &[PathBuf]) -> Result<Vec<usize>> {
    let stdout = exec::run(exec::node()?.args(["-e", COMPRESS_SCRIPT]).args(files))?;
    serde_json::from_slice(&stdout).context("cannot parse the sizes printed by Node")
}

impl Figure {
    fn new(name: &str, value: f64, unit: &str) -> Self {
        Self {
            name: name.to_owned(),
            value,
            unit: unit.to_owned(),
            reference: None,
            ratio: None,
        }
    }
}

fn find_goal(name: &str) -> Option<f64> {
    let found = GOALS.iter().find(|(known, _)| *known == name);
    found.map(|(_, goal)| *goal)
}

fn find_limit(name: &str) -> Option<f64> {
    find_goal(name).filter(|_| LIMITED.contains(&name))
}

/// Describes the measurements that exceed their limits.
fn describe_exceeded_limits(figures: &[Figure]) -> Vec<String> {
    let describe = |figure: &Figure| {
        let limit = find_limit(&figure.name)?;
        let Figure {
            name, value, unit, ..
        } = figure;
        (*value > limit).then(|| format!("{name} {value:.0} {unit} (limit: {limit})"))
    };
    figures.iter().filter_map(describe).collect()
}

fn format_table(figures: &[Figure]) -> String {
    let mut lines = vec![format!("{:46}{:>9}{:>9}{:>9}", "", "now", "goal", "limit")];
    for (name, goal) in GOALS {
        let Some(figure) = figures.iter().find(|figure| figure.name == name) else {
            continue;
        };
        let limit = find_limit(name).map_or_else(String::new, |limit| limit.to_string());
        let (value, unit) = (figure.value, &figure.unit);
        lines.push(format!("{name:46}{value:>9.1}{goal:>9}{limit:>9}  {unit}"));
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn size_limits_are_enforced_but_timing_goals_are_not() {
        let figures = [
            Figure::new(DEFERRED_DOWNLOAD_LABEL, 9_999.0, "KB"),
            Figure::new(INITIAL_DOWNLOAD_LABEL, 1.0, "KB"),
            Figure::new("stage drawn", 9_999.0, "ms"),
        ];
        let exceeded = describe_exceeded_limits(&figures);
        assert_eq!(exceeded.len(), 1, "{exceeded:?}");
        assert!(
            exceeded[0].starts_with(DEFERRED_DOWNLOAD_LABEL),
            "{exceeded:?}"
        );
    }

    #[test]
    fn table_shows_value_and_goal() {
        let text = format_table(&[Figure::new("stage drawn", 612.34, "ms")]);
        let line = text.lines().nth(1).expect("table should have a row");
        let columns: Vec<&str> = line.split_whitespace().collect();
        assert_eq!(columns, ["stage", "drawn", "612.3", "350", "ms"]);
    }

    #[test]
    fn compressed_sizes_returns_one_size_per_file() {
        let file = exec::root().join("index.html");
        let sizes =
            compressed_sizes(&[file.clone(), file.clone()]).expect("failed to compress files");
        let raw = file.metadata().expect("failed to read file metadata").len() as usize;
        assert_eq!(sizes[0], sizes[1]);
        assert!(sizes[0] > 0 && sizes[0] < raw, "{sizes:?} of {raw}");
    }
}

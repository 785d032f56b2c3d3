//! What each feature costs at its usual size, which is the reference, and at ten times that.
//!
//! The cases are in `scaling/cases.js`. `E2E_CASES` selects those whose name contains it.

use std::process::Stdio;

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use serde_json::{Value, json};
use tests::harness::{Fixture, Hosting, Options, Page, log_line, run_exclusive};
use tokio::process::Command;

use crate::{Measurement, save_measurements};

const FILES: [(&str, &str); 3] = [
    ("/scaling.html", "<!doctype html><body>"),
    ("/cases.js", include_str!("scaling/cases.js")),
    ("/user.js", include_str!("scaling/user.js")),
];

/// Script that returns the name and the two sizes of each case.
const LIST_CASES: &str = "
    const { CASES } = await import('/cases.js');
    const sizes = ([name, [size, , large]]) => [name, size, large ?? size * 10];
    return Object.entries(CASES).map(sizes);";

/// Script that prepares the case `a[0]` with the size `a[1]`.
const START_CASE: &str = "
    const { CASES } = await import('/cases.js');
    window.steps = CASES[a[0]][1](a[1]);";

/// Script that runs the next step. It returns `null` before WebDriver's timeout, to be run again.
const RUN_STEP: &str = "
    window.step ??= window.steps.next();
    const timeout = new Promise((resolve) => setTimeout(resolve, 20000));
    const result = await Promise.race([window.step, timeout]);
    if (!result) return null;
    window.step = null;
    return result.done ? 'done' : result.value ?? 'unmeasured';";

/// What a case yields.
#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum Step {
    Done,
    Unmeasured,
    /// Asks for the page's memory, under this name.
    Memory(String),
    Kilobytes(String, f64),
    /// Asks for the CPU time of the command line with these arguments, among the named files.
    Cli(Vec<String>, Vec<(String, String)>),
    /// Asks the server to serve a text under a path.
    Serve(String, String),
    /// The name of what the browser has done since the last step.
    #[serde(untagged)]
    Work(String),
}

/// Opens the page that runs the cases, in a new browser.
async fn open_host(fixture: &Fixture) -> Result<Page> {
    serve(fixture, None);
    let session = fixture.browser(&Options::default()).await?;
    let page = Page::new(session, &fixture.server.url(FILES[0].0));
    page.session.driver.goto(&page.url).await?;
    Ok(page)
}

fn serve(fixture: &Fixture, extra: Option<(&str, &str)>) {
    let pages = FILES.into_iter().chain(extra).map(|(path, text)| (path.into(), text.into()));
    fixture.server.reconfigure(Hosting { pages: pages.collect(), ..Hosting::default() });
}

async fn run_case(fixture: &Fixture, case: &str, size: f64) -> Result<Vec<Measurement>> {
    let page = open_host(fixture).await?;
    page.eval_async::<Value>(START_CASE, &[json!(case), json!(size)]).await?;
    let mut figures = Vec::new();
    loop {
        let before = page.session.cpu_times();
        let step = loop {
            if let Some(step) = page.eval_async(RUN_STEP, &[]).await? {
                break step;
            }
        };
        let (name, value, unit) = match step {
            Step::Done => break,
            Step::Unmeasured => continue,
            Step::Serve(path, text) => {
                serve(fixture, Some((&path, &text)));
                continue;
            }
            Step::Work(name) => (name, page.session.cpu_times().ms_since(&before), "CPU ms"),
            Step::Memory(name) => (name, page.session.page_memory().unwrap_or_default(), "MB"),
            Step::Kilobytes(name, value) => (name, value, "KB"),
            Step::Cli(args, files) => (args[0].clone(), run_cli(&args, &files).await?, "CPU ms"),
        };
        figures.push(Measurement::new(&format!("{case}: {name}"), value, unit));
    }
    page.session.shut_down().await;
    Ok(figures)
}

/// Returns the CPU time in milliseconds. The contents of `files` are hexadecimal.
async fn run_cli(args: &[String], files: &[(String, String)]) -> Result<f64> {
    let dir = tempfile::tempdir()?;
    for (name, hex) in files {
        let bytes = (0..hex.len()).step_by(2).map(|at| u8::from_str_radix(&hex[at..at + 2], 16));
        std::fs::write(dir.path().join(name), bytes.collect::<Result<Vec<_>, _>>()?)?;
    }
    let program = std::env::var_os("E2E_CLI").context("E2E_CLI is not set")?;
    let before = finished_children_cpu_ms()?;
    let mut command = Command::new(program);
    let output = command.args(args).current_dir(&dir).stdin(Stdio::null()).output().await?;
    // Some of the submissions miss their goal.
    let expected = i32::from(args[0] == "check-links");
    ensure!(output.status.code() == Some(expected), "{}", String::from_utf8_lossy(&output.stderr));
    Ok(finished_children_cpu_ms()? - before)
}

/// The sum of `cutime` and `cstime`, which Linux counts in ticks of 10 ms.
fn finished_children_cpu_ms() -> Result<f64> {
    let stat = std::fs::read_to_string("/proc/self/stat").context("this needs Linux")?;
    let fields = stat.rsplit(')').next().unwrap_or_default().split_whitespace();
    Ok(fields.skip(13).take(2).map(str::parse::<f64>).sum::<Result<f64, _>>()? * 10.0)
}

#[tokio::test]
async fn compare_sizes() -> Result<()> {
    run_exclusive(|fixture| async move {
        let host = open_host(&fixture).await?;
        let mut cases: Vec<(String, f64, f64)> = host.eval_async(LIST_CASES, &[]).await?;
        host.session.shut_down().await;
        let filter = std::env::var("E2E_CASES").unwrap_or_default();
        cases.retain(|(name, ..)| name.contains(&filter));

        let mut figures = Vec::new();
        for (case, usual, large) in cases {
            log_line(&format!("{usual} and {large} {case}"));
            let reference = run_case(&fixture, &case, usual).await?;
            for mut figure in run_case(&fixture, &case, large).await? {
                let small = reference.iter().find(|small| small.name == figure.name);
                figure.reference = small.map(|small| small.value);
                figures.push(figure);
            }
            // Save after each case, so that a later failure does not discard the results.
            save_measurements(&fixture, "-scaling", &figures)?;
        }
        Ok(())
    })
    .await
}

//! Benches that the end-to-end suite measures in Chromium.

use anyhow::Result;

use super::Bench;
use crate::browsers::Browser;
use crate::figures::{self, Figure};
use crate::steps::Steps;
use crate::tools::Ready;
use crate::{build, exec, test};

/// `cargo xtask bench embed`: what ten running embeds on one page cost.
pub(super) fn embed(_: &Bench, steps: &mut Steps) -> Result<Vec<Figure>> {
    let test = "element::ten_embeds_on_one_page_each_answer_a_request";
    let goals = [
        ("last of ten embeds ready", 3_000.0),
        ("memory of each embed", 40.0),
        ("processors, ten embeds out of view", 0.0),
    ];
    measure("embed", test, &goals, steps)
}

/// `cargo xtask bench handins`: how long the check of a large course takes.
pub(super) fn handins(_: &Bench, steps: &mut Steps) -> Result<Vec<Figure>> {
    let test = "handins::many_different_runs";
    measure(
        "handins",
        test,
        &[("200 hand-ins of a minute", 120.0)],
        steps,
    )
}

/// Measures the page in `dist/`, and builds it first if there is none. The table shows the goals
/// as the reference.
fn measure(
    name: &str,
    test: &str,
    goals: &[(&str, f64)],
    steps: &mut Steps,
) -> Result<Vec<Figure>> {
    if !build::dist().join("index.html").exists() {
        build::build(steps)?;
    }
    let chromium = Browser::Chromium.prepare(&Ready::default(), steps)?;
    let log = exec::report_dir("logs")?.join(format!("bench-{name}.log"));
    let mut command = test::e2e("e2e")?;
    chromium.tell(&mut command);
    command.args(["--", test]);
    // Any time at all makes the suite measure.
    command.env("E2E_WRITING_SECONDS", "0");
    steps.run("measure", |progress| {
        exec::logged(&mut command, &log, progress)
    })?;
    let mut figures: Vec<Figure> = figures::read(&format!("chromium-{name}"))?;
    for figure in &mut figures {
        let goal = goals.iter().find(|(name, _)| *name == figure.name);
        figure.reference = goal.map(|(_, goal)| *goal);
        // Less is better.
        let goal = figure.reference.filter(|goal| *goal > 0.0);
        figure.ratio = goal.map(|goal| goal / figure.value);
    }
    Ok(figures)
}

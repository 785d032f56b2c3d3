//! Throughput, latency and batch size of a workload, below the lanes of the timeline.

use std::fmt::Write as _;

use types::{
    time::VirtualTime,
    workload::{LoadSample, SAMPLE_INTERVAL_US},
};
use yew::prelude::*;

use crate::{
    state::decimals::px,
    view::{context::ViewContext, dock::lanes::View},
};

/// The top edges of the latency and batch size graphs, in pixels below the top of the throughput
/// graph. These must match the heights of `.ld-label`.
const LATENCY_TOP: f64 = 24.0;
const BATCH_TOP: f64 = 56.0;
/// The height of all graphs together, in pixels.
const TOTAL_HEIGHT: f64 = 80.0;
/// The space above the tallest bar of a graph, in pixels.
const GAP: f64 = 3.0;
/// The range of the logarithmic latency graph, in doublings of 1 ms (about 4 s).
const MAX_LATENCY_LOG2_MS: f64 = 12.0;

/// The height of the graphs in pixels, or 0 before the first workload.
#[must_use]
pub fn graphs_height(cx: ViewContext<'_>) -> f64 {
    match cx.state.history.timeline.load_samples().is_empty() {
        true => 0.0,
        false => TOTAL_HEIGHT,
    }
}

/// The last sample that was complete at the shown moment, unless the workload had ended by then.
fn current_sample(cx: ViewContext<'_>) -> Option<&LoadSample> {
    let current = cx.state.frame.as_ref()?.now.get() / SAMPLE_INTERVAL_US;
    let mut samples = cx.state.history.timeline.load_samples().iter();
    let sample = samples.rfind(|sample| sample.number < current)?;
    (sample.number + 1 == current).then_some(sample)
}

/// Renders the values at the shown moment, to the left of the graphs.
pub(super) fn render_current_values(cx: ViewContext<'_>) -> Html {
    if cx.state.history.timeline.load_samples().is_empty() {
        return Html::default();
    }
    let label = |id: &'static str, key: &str, value: Option<u64>, unit: &str| {
        let text = value.map_or("–".to_owned(), |value| format!("{value}{unit}"));
        let class = classes!("ld-label", id);
        html! { <p {class} data-testid={id} title={cx.t(key)}>{ text }</p> }
    };
    let sample = current_sample(cx);
    let rate = sample.map(|sample| u64::from(sample.done) * 1_000_000 / SAMPLE_INTERVAL_US);
    let acknowledged = sample.filter(|sample| sample.done > 0);
    let p99 = acknowledged.map(|sample| sample.p99_us / 1_000);
    let p50 = acknowledged.map(|sample| sample.p50_us / 1_000);
    html! {
        <>
            { label("load-rate", "workload-rate", rate, "/s") }
            { label("load-p99", "workload-p99", p99, " ms") }
            { label("load-p50", "workload-p50", p50, " ms") }
            { label("load-batch", "workload-batch", sample.and_then(LoadSample::batch_size), "") }
        </>
    }
}

/// The graph titles, drawn over the oldest bars. If the workload runs below the requested rate, the
/// reason replaces the first title. `top` is the bottom edge of the lanes.
pub(super) fn render_graph_titles(cx: ViewContext<'_>, top: f64) -> Html {
    if cx.state.history.timeline.load_samples().is_empty() {
        return Html::default();
    }
    let name = |class: &'static str, key: &str, y: f64| {
        html! { <span {class} style={format!("top:{}px", px(top + y))}>{ cx.t(key) }</span> }
    };
    let (class, key) = match current_sample(cx) {
        Some(_) if cx.state.slowdown().is_some() => ("ld-name is-warning", "workload-overloaded"),
        Some(sample) if sample.has_backpressure() => {
            ("ld-name is-warning", "workload-backpressure")
        }
        _ => ("ld-name", "workload-rate-name"),
    };
    html! {
        <>
            { name(class, key, 0.0) }
            { name("ld-name", "workload-latency-name", LATENCY_TOP) }
            { name("ld-name", "workload-batch-name", BATCH_TOP) }
        </>
    }
}

/// Renders the graphs, with one bar per sample. `top` is the bottom edge of the lanes. The result
/// does not depend on the current time, so the DOM changes only with the samples or the viewport.
pub(super) fn render_graphs(cx: ViewContext<'_>, view: &View<'_>, top: f64) -> Html {
    let begin = |number: u64| VirtualTime::new(number * SAMPLE_INTERVAL_US);
    let is_visible = |sample: &&LoadSample| {
        view.is_drawn(begin(sample.number)) || view.is_drawn(begin(sample.number + 1))
    };
    let samples = || cx.state.history.timeline.load_samples().iter().filter(is_visible);
    let (mut max_done, mut max_batch) = (1, 1);
    for sample in samples() {
        max_done = sample.done.max(max_done);
        max_batch = sample.batch_size().unwrap_or(0).max(max_batch);
    }
    let [mut rate, mut p99, mut p50, mut batch] = [const { String::new() }; 4];
    for sample in samples() {
        let left = px(view.x(begin(sample.number)));
        let right = px(view.x(begin(sample.number + 1)));
        let bar = |path: &mut String, from: f64, to: f64, share: f64| {
            // A sample with no completed operations still gets a thin line, to show that the
            // workload ran. Whole pixels are much cheaper to format than decimals.
            let height = ((to - from - GAP) * share).max(1.0) as u64;
            let bottom = (top + to) as u64;
            let _ = write!(path, "M{left} {bottom}v-{height}H{right}v{height}z");
        };
        let share = f64::from(sample.done) / f64::from(max_done);
        bar(&mut rate, 0.0, LATENCY_TOP, share);
        if sample.done > 0 {
            let share = |us| log2_ms(us) / MAX_LATENCY_LOG2_MS;
            bar(&mut p99, LATENCY_TOP, BATCH_TOP, share(sample.p99_us));
            bar(&mut p50, LATENCY_TOP, BATCH_TOP, share(sample.p50_us));
        }
        if let Some(size) = sample.batch_size() {
            let share = size as f64 / max_batch as f64;
            bar(&mut batch, BATCH_TOP, TOTAL_HEIGHT, share);
        }
    }
    if rate.is_empty() {
        return Html::default();
    }
    let graph = |class: &'static str, key: &str, path: String| {
        html! { <path {class} d={path}><title>{ cx.t(key) }</title></path> }
    };
    html! {
        <g data-testid="load-graph">
            { graph("load-rate", "workload-rate", rate) }
            { graph("load-p99", "workload-p99", p99) }
            { graph("load-p50", "workload-p50", p50) }
            { graph("load-batch", "workload-batch", batch) }
        </g>
    }
}

/// A piecewise linear approximation of log2 of the duration in milliseconds, exact at powers of
/// two.
fn log2_ms(us: u64) -> f64 {
    let ms = (us / 1_000).max(1);
    let whole = ms.ilog2();
    (f64::from(whole) + ms as f64 / (1_u64 << whole) as f64 - 1.0).min(MAX_LATENCY_LOG2_MS)
}

//! Throughput and latency of a workload, below the lanes of the timeline.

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

/// The height of both graphs together, in pixels.
const TOTAL_HEIGHT: f64 = 64.0;
/// The height of one graph in pixels, excluding the gap between the graphs.
const GRAPH_HEIGHT: f64 = 28.0;
/// The range of the logarithmic latency graph, in doublings of 1 ms (about 4 s).
const MAX_LATENCY_LOG2_MS: f64 = 12.0;

/// The height of the graphs in pixels, or 0 before the first workload.
#[must_use]
pub fn graphs_height(cx: ViewContext<'_>) -> f64 {
    match cx.state.timeline.load_samples().is_empty() {
        true => 0.0,
        false => TOTAL_HEIGHT,
    }
}

const fn ops_per_second(sample: &LoadSample) -> u64 {
    sample.done as u64 * 1_000_000 / SAMPLE_INTERVAL_US
}

/// Renders the throughput and latency at the shown moment, to the left of the graphs.
pub(super) fn render_current_values(cx: ViewContext<'_>) -> Html {
    let (load, Some(frame)) = (cx.state.timeline.load_samples(), &cx.state.frame) else {
        return Html::default();
    };
    if load.is_empty() {
        return Html::default();
    }
    let current = frame.now.get() / SAMPLE_INTERVAL_US;
    let sample = load.iter().rfind(|sample| sample.number + 1 == current);
    let latency = sample.filter(|sample| sample.done > 0);
    let number = |number: Option<u64>| number.map_or("–".to_owned(), |one| one.to_string());
    html! {
        <>
            <p class="ld-label" data-testid="load-rate" title={cx.t("workload-rate")}>
                { number(sample.map(ops_per_second)) }{ "/s" }
            </p>
            <p class="ld-label is-latency" title={cx.t("workload-latency")}>
                { number(latency.map(|sample| sample.latency_us / 1_000)) }{ " ms" }
            </p>
        </>
    }
}

/// The graph titles, drawn over the oldest bars. `top` is the bottom edge of the lanes.
pub(super) fn render_graph_titles(cx: ViewContext<'_>, top: f64) -> Html {
    let name = |key: &str, y: f64| {
        html! { <span class="ld-name" style={format!("top:{}px", px(y))}>{ cx.t(key) }</span> }
    };
    html! {
        if !cx.state.timeline.load_samples().is_empty() {
            { name("workload-rate-name", top) }
            { name("workload-latency-name", top + TOTAL_HEIGHT / 2.0) }
        }
    }
}

/// Renders both graphs, with one bar per sample. `top` is the bottom edge of the lanes.
pub(super) fn render_graphs(cx: ViewContext<'_>, view: &View<'_>, top: f64) -> Html {
    let begin = |number: u64| VirtualTime::new(number * SAMPLE_INTERVAL_US);
    let is_visible = |sample: &&LoadSample| {
        view.is_drawn(begin(sample.number)) || view.is_drawn(begin(sample.number + 1))
    };
    let samples = || cx.state.timeline.load_samples().iter().filter(is_visible);
    let Some(max) = samples().map(|sample| sample.done.max(1)).max() else {
        return Html::default();
    };
    let (mut rate, mut latency) = (String::new(), String::new());
    for sample in samples() {
        let (left, right) = (
            view.x(begin(sample.number)),
            view.x(begin(sample.number + 1)),
        );
        let bar = |path: &mut String, bottom: f64, share: f64| {
            // A sample with no completed operations still gets a thin line, to show that the
            // workload ran.
            let y = px(bottom - (GRAPH_HEIGHT * share).max(1.0));
            let _ = write!(
                path,
                "M{} {}V{y}H{}V{}z",
                px(left),
                px(bottom),
                px(right),
                px(bottom)
            );
        };
        bar(
            &mut rate,
            top + TOTAL_HEIGHT / 2.0,
            f64::from(sample.done) / f64::from(max),
        );
        if sample.done > 0 {
            bar(
                &mut latency,
                top + TOTAL_HEIGHT,
                log2_ms(sample.latency_us) / MAX_LATENCY_LOG2_MS,
            );
        }
    }
    html! {
        <g data-testid="load-graph">
            <path class="ld-rate" d={rate}><title>{ cx.t("workload-rate") }</title></path>
            <path class="ld-latency" d={latency}><title>{ cx.t("workload-latency") }</title></path>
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

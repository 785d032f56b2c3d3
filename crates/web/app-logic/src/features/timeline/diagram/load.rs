//! The graphs of a workload's throughput, latency and batch size, below the rows.

use std::fmt::Write as _;

use frames::workload::{LoadSample, SAMPLE_INTERVAL_US};
use types::time::VirtualTime;

use super::{DiagramSource, Projection, Span};
use crate::text::decimals::px;

/// The space above the tallest bar of a graph.
const GAP: f64 = 3.0;
/// The range of the logarithmic latency graph, in doublings of 1 ms (about 4 s).
const MAX_LATENCY_LOG2_MS: f64 = 12.0;

/// Why a workload runs below the requested rate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LoadLimit {
    /// This computer cannot keep up.
    Overloaded,
    /// Too many requests are in flight.
    Backpressure,
}

/// One measurement of the workload over time.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Series {
    /// SVG path data with a bar for each sample.
    pub path: String,
    /// The value at the displayed time, if a workload was running.
    pub current: Option<u64>,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LoadGraphs {
    /// Acknowledged operations per second.
    pub rate: Series,
    pub p99_ms: Series,
    pub p50_ms: Series,
    /// Log entries per disk write.
    pub batch_size: Series,
    pub limit: Option<LoadLimit>,
}

impl LoadGraphs {
    /// The height of each of the three graphs. Both latencies share one.
    pub const GRAPH_HEIGHT: f64 = 30.0;
    pub const HEIGHT: f64 = 3.0 * Self::GRAPH_HEIGHT;

    pub(super) fn new(source: &DiagramSource<'_>, projection: &Projection) -> Option<Self> {
        let samples = source.history.timeline.load_samples();
        if samples.is_empty() {
            return None;
        }
        let mut graphs = Self::default();
        let drawn: Vec<&LoadSample> =
            samples.iter().filter(|sample| span(sample, projection).is_some()).collect();
        graphs.draw(&drawn, projection);
        // The interval of the displayed time is not complete yet.
        let interval = source.frame.now.get() / SAMPLE_INTERVAL_US;
        if let Some(sample) = samples.iter().rfind(|sample| sample.number + 1 == interval) {
            graphs.set_current(sample, source.is_overloaded);
        }
        Some(graphs)
    }

    fn draw(&mut self, samples: &[&LoadSample], projection: &Projection) {
        let max_done = samples.iter().map(|sample| sample.done).fold(1, u32::max);
        let max_batch = samples.iter().filter_map(|sample| sample.batch_size()).fold(1, u64::max);
        let [rate_y, latency_y, batch_y] =
            [1.0, 2.0, 3.0].map(|graphs| projection.bottom() + graphs * Self::GRAPH_HEIGHT);
        for sample in samples {
            let Some(span) = span(sample, projection) else {
                continue;
            };
            self.rate.add_bar(span, rate_y, f64::from(sample.done) / f64::from(max_done));
            if sample.done > 0 {
                self.p99_ms.add_bar(span, latency_y, latency_share(sample.p99_us));
                self.p50_ms.add_bar(span, latency_y, latency_share(sample.p50_us));
            }
            if let Some(size) = sample.batch_size() {
                self.batch_size.add_bar(span, batch_y, size as f64 / max_batch as f64);
            }
        }
    }

    fn set_current(&mut self, sample: &LoadSample, is_overloaded: bool) {
        self.rate.current = Some(u64::from(sample.done) * 1_000_000 / SAMPLE_INTERVAL_US);
        self.batch_size.current = sample.batch_size();
        if sample.done > 0 {
            self.p99_ms.current = Some(sample.p99_us / 1_000);
            self.p50_ms.current = Some(sample.p50_us / 1_000);
        }
        self.limit = if is_overloaded {
            Some(LoadLimit::Overloaded)
        } else {
            sample.has_backpressure().then_some(LoadLimit::Backpressure)
        };
    }
}

impl Series {
    /// A `share` of zero still gets a thin line, to show that the workload ran.
    fn add_bar(&mut self, span: Span, baseline: f64, share: f64) {
        // Whole pixels are much cheaper to format than decimals.
        let height = ((LoadGraphs::GRAPH_HEIGHT - GAP) * share).max(1.0) as u64;
        let _ = write!(
            self.path,
            "M{} {}v-{height}H{}v{height}z",
            px(span.left),
            baseline as u64,
            px(span.right)
        );
    }
}

fn span(sample: &LoadSample, projection: &Projection) -> Option<Span> {
    let begin = VirtualTime::new(sample.number * SAMPLE_INTERVAL_US);
    projection.span(begin, Some(begin.plus(SAMPLE_INTERVAL_US)))
}

fn latency_share(latency_us: u64) -> f64 {
    ((latency_us as f64 / 1e3).log2() / MAX_LATENCY_LOG2_MS).clamp(0.0, 1.0)
}

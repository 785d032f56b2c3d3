//! The time axis.

use types::time::VirtualTime;

use super::projection::{DRAWN, Projection};
use crate::features::timeline::viewport::tick_interval;

const MIN_TICK_GAP: f64 = 76.0;
/// The minimum distance between a labeled tick and the playhead, which has a label too.
const MIN_PLAYHEAD_GAP: f64 = 52.0;

#[derive(Debug, Clone, PartialEq)]
pub struct Axis {
    pub ticks: Vec<Tick>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Tick {
    pub x: f64,
    /// The time in seconds, or `None` if the playhead would cover the label.
    pub label: Option<String>,
}

impl Axis {
    pub(super) fn new(projection: &Projection, playhead: Option<VirtualTime>) -> Self {
        let interval_us = tick_interval(projection.scale, MIN_TICK_GAP);
        let decimals = 6_usize.saturating_sub(interval_us.ilog10() as usize);
        let first_us = projection.origin.get() as f64 + DRAWN.start() / projection.scale * 1e6;
        let ticks = (first_us.max(0.0) as u64 / interval_us..)
            .map(|number| VirtualTime::new(number * interval_us))
            .take_while(|at| projection.x(*at) < *DRAWN.end())
            .map(|at| {
                let x = projection.x(at);
                let is_covered =
                    playhead.is_some_and(|now| (projection.x(now) - x).abs() < MIN_PLAYHEAD_GAP);
                let seconds = at.get() as f64 / 1e6;
                Tick { x, label: (!is_covered).then(|| format!("{seconds:.decimals$}")) }
            })
            .collect();
        Self { ticks }
    }
}

//! A figure that is embedded in another page, and its connection to that page.

mod captions;
pub(crate) mod explore;
mod figure;
#[cfg(test)]
mod guards;
pub mod host;
mod update;

pub use self::{
    captions::{CaptionsView, FigureCaption},
    explore::{FullPage, Shows},
    figure::{Figure, has_long_logs, reset_figure},
    update::HostMsg,
};
use crate::features::embed::host::RateLimiter;

/// The state of an embed's connection to its host page.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Host {
    /// Rate limiter for the host page's requests.
    limiter: RateLimiter,

    /// The cluster state that was last reported to the host page.
    last_report: Option<serde_json::Value>,
    /// The lesson step that was last reported to the host page.
    step: Option<usize>,
    /// The number of script lines that the lesson worker has not answered.
    open_lines: usize,
    /// Whether the host page knows that the cluster is ready.
    has_reported_ready: bool,
}

//! A figure that is embedded in another page, and its connection to that page.

mod figure;
pub mod host;
pub(crate) mod stages;
pub(crate) mod update;

pub use self::{
    figure::{Figure, FullPage, Steps},
    stages::{StageCaption, StagesView},
};
use crate::features::embed::host::RateLimiter;

/// The state of an embed's connection to its host page.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Host {
    /// Rate limiter for the host page's requests.
    pub(crate) limiter: RateLimiter,
    /// Whether the embed is out of view, or its tab is hidden.
    pub(crate) is_hidden: bool,
    /// The cluster state that was last reported to the host page.
    pub(crate) last_report: Option<serde_json::Value>,
    /// The lesson step that was last reported to the host page.
    pub(crate) step: Option<usize>,
    /// Whether the ready notification has yet to be sent to the host page. It is sent with the
    /// first frame.
    pub(crate) is_ready_pending: bool,
}

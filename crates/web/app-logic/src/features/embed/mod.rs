//! A figure that is embedded in another page, and its connection to that page.

pub mod host;
pub(crate) mod update;

use types::until::Until;

use crate::{features::embed::host::RateLimiter, session::past::ScenarioPart};

/// The state of an embed's connection to its host page.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Host {
    /// Rate limiter for the host page's requests.
    pub(crate) limiter: RateLimiter,
    /// Whether the embed is out of view, or its tab is hidden.
    pub(crate) is_hidden: bool,
    /// The scenario named in the URL, or `None` until its file has loaded.
    pub(crate) script: Option<protocol::scenario::ScenarioScript>,
    /// Whether the live cluster is before, at or after the key moment of `script`.
    pub(crate) part: Option<ScenarioPart>,
    /// The run mode to restore when the embed is visible again, or `None` to stay paused.
    pub(crate) resumes: Option<protocol::Run>,
    /// The event at which virtual time pauses next.
    pub(crate) awaited: Option<Until>,
    /// The cluster state that was last reported to the host page.
    pub(crate) last_report: Option<serde_json::Value>,
    /// The lesson step that was last reported to the host page.
    pub(crate) step: Option<usize>,
    /// Whether the cluster has reached the initial state given in the URL.
    pub(crate) is_ready: bool,
    /// Whether the ready notification has yet to be sent to the host page. It is sent with the
    /// first frame.
    pub(crate) is_ready_pending: bool,
    /// `Some(true)` if the goal was reached, `Some(false)` if it was missed, or `None` while
    /// undecided.
    pub is_reached: Option<bool>,
}

//! The URLs of links to a run.

use ui::browser::{document, resolve_url, window};

/// The URL for links that must keep working: the permanent copy of this release if the site has
/// one, and otherwise this page. `cargo xtask release` adds the `meta` element.
#[must_use]
pub fn permanent_url() -> String {
    let meta = document().query_selector("meta[name=permanent-url]").ok().flatten();
    let path = meta.and_then(|meta| meta.get_attribute("content"));
    resolve_url(path.as_deref().unwrap_or("./")).unwrap_or_default()
}

/// A relative URL that opens the same run as this page. It keeps the current URL fragment, and adds
/// the `recording` parameter if one is given.
#[must_use]
pub fn current_run_url(recording: Option<&str>) -> String {
    let query = recording.map(|url| format!("recording={}", js_sys::encode_uri_component(url)));
    let fragment = window().location().hash().unwrap_or_default();
    format!("?{}{fragment}", query.unwrap_or_default())
}

//! Messaging between an embed and its host page. Separately, `www/embed.frame.js` sends the embed's
//! height and unhandled key presses to the host page, and reports when the embed is out of view.

use wasm_bindgen::prelude::*;
use web_sys::{MessageEvent, Window};
use yew::Callback;

use crate::{platform::browser, state::host::PREFIX, update::Event};

/// The host page's window.
#[derive(Debug)]
pub struct HostWindow(Window);

impl HostWindow {
    /// Installs a permanent message listener. Returns `None` if the page is not in a frame.
    #[must_use]
    pub fn listen(events: &Callback<Event>) -> Option<Self> {
        let page = browser::window();
        let window = page.parent().ok().flatten()?;
        let (host_window, events) = (window.clone(), events.clone());
        browser::listen("message", move |event: MessageEvent| {
            let source = event.source().map(JsValue::from);
            let is_from = |window: &Window| source.as_ref() == Some(window.as_ref());
            let is_known = is_from(&host_window) || is_from(&page);
            let text = event.data().as_string();
            if let Some(text) = text.filter(|text| is_known && text.starts_with(PREFIX)) {
                events.emit(Event::Host(text));
            }
        });
        (window != browser::window()).then_some(Self(window))
    }

    /// Posts a message to the host window, which may have any origin.
    pub fn post_to_host(&self, message: &str) {
        let _ = self.0.post_message(&JsValue::from_str(message), "*");
    }
}

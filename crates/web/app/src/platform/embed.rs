//! Messages to and from the page around an embed. `www/embed.frame.js` sends that page the height
//! that the embed needs and the keys that it does not use, and tells us when nobody can see it.

use wasm_bindgen::prelude::*;
use web_sys::{MessageEvent, Window};
use yew::Callback;

use crate::{platform::browser, state::host::MARK, update::Event};

/// The window around the embed.
#[derive(Debug)]
pub struct Around(Window);

impl Around {
    /// Listens for as long as the page exists; returns nothing if there is no window around this
    /// one.
    #[must_use]
    pub fn listen(events: &Callback<Event>) -> Option<Self> {
        let page = browser::window();
        let window = page.parent().ok().flatten()?;
        let (around, events) = (window.clone(), events.clone());
        browser::listen("message", move |event: MessageEvent| {
            let source = event.source().map(JsValue::from);
            let is_from = |window: &Window| source.as_ref() == Some(window.as_ref());
            let is_known = is_from(&around) || is_from(&page);
            let text = event.data().as_string();
            if let Some(text) = text.filter(|text| is_known && text.starts_with(MARK)) {
                events.emit(Event::Host(text));
            }
        });
        (window != browser::window()).then_some(Self(window))
    }

    /// Sends a message. Only that window gets it, but it may belong to any site.
    pub fn tell(&self, message: &str) {
        let _ = self.0.post_message(&JsValue::from_str(message), "*");
    }
}

//! Messaging between an embed and its host page. Separately, `www/embed.frame.js` sends the embed's
//! height and unhandled key presses to the host page, and reports when the embed is out of view.

use app_logic::{Event, features::embed::host::PREFIX};
use gloo_events::EventListener;
use ui::browser;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, Window};
use yew::Callback;

pub(super) struct HostWindow {
    /// The host page's window, or `None` if the embed was opened in its own tab.
    parent: Option<Window>,
    _listener: EventListener,
}

impl HostWindow {
    /// Passes the requests of the host page, and of the embed's own script, to `events`.
    pub(super) fn listen(events: Callback<Event>) -> Self {
        let page = browser::window();
        let parent = page.parent().ok().flatten().filter(|parent| *parent != page);
        let senders: Vec<JsValue> = parent.iter().chain([&page]).map(JsValue::from).collect();
        let listener = EventListener::new(&page, "message", move |event| {
            let event: &MessageEvent = event.unchecked_ref();
            if event.source().is_some_and(|source| senders.contains(&source))
                && let Some(text) = event.data().as_string()
                && text.starts_with(PREFIX)
            {
                events.emit(Event::Host(text));
            }
        });
        Self { parent, _listener: listener }
    }

    /// Posts a message to the host page, which may have any origin.
    pub(super) fn post(&self, message: &str) {
        if let Some(parent) = &self.parent {
            let _ = parent.post_message(&message.into(), "*");
        }
    }
}

//! The connection to the worker behind *Run your own Raft*.

use app_logic::Event;
use gloo_timers::callback::Timeout;
use lab_protocol::{FromLab, ToLab};
use wasm_bindgen::JsValue;
use yew::Callback;

use super::{preferences, worker::LazyWorker};
use crate::platform::browser;

const KIT_LINK_KEY: &str = "raft-playground-kit";
/// How long the worker may take to reply before it is considered hung, in real milliseconds.
const HANG_TIMEOUT_MS: f64 = 10_000.0;

pub(super) struct LabWorker {
    worker: LazyWorker<ToLab, Vec<FromLab>>,
    events: Callback<Event>,
    /// When the oldest unanswered request was sent.
    waiting_since_ms: Option<f64>,
    timeout: Option<Timeout>,
    is_started: bool,
    /// The result of [`kit_link`] when the page loaded.
    kit_link: String,
}

impl LabWorker {
    /// Creates the handle. The worker is not started until the first request.
    pub(super) fn new(events: Callback<Event>) -> Self {
        Self {
            worker: LazyWorker::new("trace", events.reform(Event::Lab)),
            events,
            waiting_since_ms: None,
            timeout: None,
            is_started: false,
            kit_link: kit_link().unwrap_or_default(),
        }
    }

    fn prepare_request(&mut self) {
        self.waiting_since_ms.get_or_insert_with(browser::now_ms);
        if !std::mem::replace(&mut self.is_started, true) {
            self.worker.send(&ToLab::Restore {
                kit_link: self.kit_link.clone(),
                choices: preferences::LAB_CHOICES.load().unwrap_or_default(),
            });
        }
    }

    pub(super) fn send(&mut self, request: &ToLab) {
        self.prepare_request();
        self.worker.send(request);
    }

    /// Sends the user's compiled program or a saved run to the worker, which opens it.
    pub(super) fn open(&mut self, file: &JsValue) {
        self.prepare_request();
        self.worker.send_value(file);
    }

    /// Records that the worker has replied. On an error, terminates the worker.
    pub(super) fn on_reply(&mut self, is_error: bool) {
        self.waiting_since_ms = None;
        if is_error {
            self.terminate();
        }
    }

    /// Terminates the worker. The next request starts a new one.
    pub(super) fn terminate(&mut self) {
        self.waiting_since_ms = None;
        self.is_started = false;
        self.worker.terminate();
    }

    /// Emits [`Event::LabTimeout`] once the oldest unanswered request is overdue.
    pub(super) fn start_timer(&mut self, reply_count: u32) {
        let now = browser::now_ms();
        let left_ms = self.waiting_since_ms.unwrap_or(now) + HANG_TIMEOUT_MS - now;
        let events = self.events.clone();
        self.timeout = Some(Timeout::new(left_ms.max(0.0) as u32, move || {
            events.emit(Event::LabTimeout(reply_count));
        }));
    }
}

/// The fragment of the link that `raftkit.go -watch` prints, if that link opened this tab. It is
/// also kept in `sessionStorage`, because the page drops the fragment when it updates its URL.
fn kit_link() -> Option<String> {
    let storage = browser::window().session_storage().ok().flatten();
    let fragment = browser::window().location().hash().ok()?;
    if !fragment.starts_with("#kit=") {
        return storage?.get_item(KIT_LINK_KEY).ok()?;
    }
    if let Some(storage) = storage {
        // If the storage is full, only the fragment survives a reload.
        let _ = storage.set_item(KIT_LINK_KEY, &fragment);
    }
    Some(fragment)
}

//! The conductor's worker.

use std::{cell::RefCell, rc::Rc};

use js_sys::{Array, ArrayBuffer, Function, Reflect, Uint8Array};
use protocol::{FromConductor, ToConductor, memory, start};
use serde::Serialize;
use types::codec;
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use web_sys::{ErrorEvent, MessageEvent, Worker};
use yew::Callback;

use crate::{
    platform::{browser, hooks::Hooks},
    update::Event,
};

/// The property of the window with the worker that `early.js` started.
const EARLY: &str = "conductor";
const SCRIPT: &str = "worker.js";
/// After so many messages, the page lets the browser collect garbage. It draws after each message,
/// and leaves about a quarter of a megabyte behind.
pub(super) const MESSAGES_KEPT: u32 = 30;
/// The event that makes the page send [`ToConductor::Seen`].
const SEEN: &str = "visibilitychange";

struct Running {
    worker: Worker,
    on_seen: Function,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(ErrorEvent)>,
}

/// The connection to the conductor.
pub struct Link {
    running: Option<Running>,
    events: Callback<Event>,
    hooks: Option<Hooks>,
    /// Also receives the bytes of every message; absent if not needed.
    tap: Tap,
}

type Tap = Rc<RefCell<Option<Callback<ArrayBuffer>>>>;

impl Link {
    /// Starts no worker yet. Its messages go to `events`, except those for the hooks.
    #[must_use]
    pub fn new(events: Callback<Event>, hooks: Option<Hooks>) -> Self {
        Self {
            running: None,
            events,
            hooks,
            tap: Tap::default(),
        }
    }

    /// Starts the worker with this role. An older worker ends first.
    pub fn start(&mut self, role: &str) {
        let early = started_early(role);
        self.stop();
        match early.map_or_else(|| spawn(role), Ok) {
            Ok(worker) => self.running = Some(self.listen(worker)),
            Err(error) => self.events.emit(Event::NoWorker(browser::words(&error))),
        }
    }

    /// Ends the worker, and with it its stores.
    pub fn stop(&mut self) {
        // The worker that `early.js` started may no longer be wanted.
        started_early("");
        if let Some(running) = self.running.take() {
            let (page, on_seen) = (browser::document(), &running.on_seen);
            let _ = page.remove_event_listener_with_callback(SEEN, on_seen);
            running.worker.set_onmessage(None);
            running.worker.set_onerror(None);
            running.worker.terminate();
        }
    }

    /// Passes the bytes of every message to `receiver` from now on.
    pub fn tap(&self, receiver: Callback<ArrayBuffer>) {
        self.tap.replace(Some(receiver));
    }

    /// Whether somebody receives the bytes of every message.
    #[must_use]
    pub fn is_tapped(&self) -> bool {
        self.tap.borrow().is_some()
    }

    /// Sends a message if the worker runs.
    pub fn send(&self, message: &ToConductor) {
        self.send_bytes(&packed(message));
    }

    /// Sends an encoded message if the worker runs.
    pub fn send_bytes(&self, buffer: &ArrayBuffer) {
        let Some(running) = &self.running else { return };
        if let Err(error) = post(&running.worker, buffer) {
            self.events.emit(Event::Died(browser::words(&error)));
        }
    }

    fn listen(&self, worker: Worker) -> Running {
        let (events, hooks) = (self.events.clone(), self.hooks.clone());
        let tap = Rc::clone(&self.tap);
        let on_message = Closure::new(move |message: MessageEvent| {
            memory::collect_garbage_after(MESSAGES_KEPT);
            let (bytes, hooks) = (message.data(), hooks.as_ref());
            let buffer = bytes.dyn_ref::<ArrayBuffer>();
            if let (Some(tap), Some(buffer)) = (&*tap.borrow(), buffer) {
                tap.emit(buffer.clone());
            }
            let event = read(&bytes);
            match (event, hooks) {
                (Event::Conductor(message), Some(hooks)) if hooks.take(&message, &bytes) => {}
                (event, Some(_)) => events.emit(event),
                (event, None) => {
                    buffer.inspect(|buffer| memory::free(buffer));
                    events.emit(event);
                }
            }
        });
        let events = self.events.clone();
        let on_error = Closure::new(move |error: ErrorEvent| {
            error.prevent_default();
            let words = match error.message() {
                text if text.is_empty() => format!("{SCRIPT} could not be loaded"),
                text => text,
            };
            events.emit(Event::Died(words));
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        let told = worker.clone();
        let on_seen = Closure::<dyn Fn()>::new(move || {
            let seen = !browser::document().hidden();
            let _ = post(&told, &packed(&ToConductor::Seen(seen)));
        });
        let on_seen: Function = on_seen.into_js_value().unchecked_into();
        let _ = browser::document().add_event_listener_with_callback(SEEN, &on_seen);
        for event in early_messages(&worker) {
            let _ = worker.dispatch_event(event.unchecked_ref());
        }
        Running {
            worker,
            on_seen,
            _on_message: on_message,
            _on_error: on_error,
        }
    }
}

pub(super) fn packed(message: &impl Serialize) -> ArrayBuffer {
    Uint8Array::from(codec::encode(message).as_slice()).buffer()
}

pub(super) fn post(worker: &Worker, buffer: &ArrayBuffer) -> Result<(), JsValue> {
    worker.post_message_with_transfer(buffer, &Array::of1(buffer))
}

/// The worker that `early.js` started, so that the engine compiles at the same time as the page. It
/// ends if it has another role.
fn started_early(role: &str) -> Option<Worker> {
    let name = JsValue::from_str(EARLY);
    let worker = Reflect::get(&browser::window(), &name).ok()?;
    let _ = Reflect::delete_property(&browser::window(), &name);
    let worker: Worker = worker.dyn_into().ok()?;
    let started = Reflect::get(&worker, &JsValue::from_str("role")).ok();
    if started.and_then(|started| started.as_string()).as_deref() == Some(role) {
        return Some(worker);
    }
    worker.terminate();
    None
}

/// The messages that this worker sent before the page listened.
fn early_messages(worker: &Worker) -> Vec<JsValue> {
    let heard = Reflect::get(worker, &JsValue::from_str("heard"));
    let heard = heard.ok().and_then(|heard| heard.dyn_into::<Array>().ok());
    heard.map(|heard| heard.to_vec()).unwrap_or_default()
}

fn read(data: &JsValue) -> Event {
    if let Some(buffer) = data.dyn_ref::<ArrayBuffer>() {
        let bytes = Uint8Array::new(buffer).to_vec();
        return match codec::decode::<FromConductor>(&bytes) {
            Ok(message) => Event::Conductor(Box::new(message)),
            Err(error) => Event::Unreadable(error.to_string()),
        };
    }
    // The script sends a text if the engine did not start.
    match data.as_string() {
        Some(words) => Event::Died(words),
        None => Event::Unreadable("not a buffer".to_owned()),
    }
}

/// Starts a worker with this name from the script of all workers.
pub(super) fn spawn(name: &str) -> Result<Worker, JsValue> {
    let script = browser::address_of(SCRIPT)?;
    let by_address = || start::by_address(name, &script).ok();
    let worker = (!browser::is_opaque()).then(by_address).flatten();
    let worker = worker.map_or_else(|| start::by_import(name, &script), Ok)?;
    // The first message could carry a compiled module, but there is none yet.
    worker.post_message(&JsValue::NULL)?;
    Ok(worker)
}

//! The page's connection to the worker that runs the conductor.

use std::{cell::RefCell, rc::Rc};

use js_sys::{Array, ArrayBuffer, Function, Reflect};
use port::{Client, memory};
use protocol::{FromConductor, ToConductor};
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use web_sys::Worker;
use yew::Callback;

use crate::{
    platform::{browser, hooks::Hooks},
    update::Event,
};

/// The `window` property that holds the worker started by `early.js`.
const EARLY_WORKER_PROPERTY: &str = "conductor";
const WORKER_SCRIPT: &str = "worker.js";
/// Number of messages between garbage collections. Rendering a message allocates about 250 KB.
const MESSAGES_PER_GC: u32 = 30;
/// The event that makes the page send [`ToConductor::Visible`].
const VISIBILITY_EVENT: &str = "visibilitychange";

struct Running {
    client: Rc<Client<ToConductor, FromConductor>>,
    on_visibility_change: Function,
}

/// The connection to the conductor.
pub struct Link {
    running: Option<Running>,
    events: Callback<Event>,
    hooks: Option<Hooks>,
    /// An optional subscriber to the raw bytes of every message.
    tap: Tap,
}

type Tap = Rc<RefCell<Option<Callback<ArrayBuffer>>>>;

impl Link {
    /// Creates the connection without starting the worker. Incoming messages go to `events`, except
    /// responses to test hooks.
    #[must_use]
    pub fn new(events: Callback<Event>, hooks: Option<Hooks>) -> Self {
        memory::collect_garbage_every(MESSAGES_PER_GC);
        Self {
            running: None,
            events,
            hooks,
            tap: Tap::default(),
        }
    }

    /// Starts a worker with this role, terminating any previous one.
    pub fn start(&mut self, role: &str) {
        let early = take_early_worker(role);
        self.stop();
        match early.map_or_else(|| spawn(role), Ok) {
            Ok(worker) => self.running = Some(self.listen(&worker)),
            Err(error) => self.events.emit(Event::NoWorker(error.to_string())),
        }
    }

    /// Terminates the conductor's worker, which also stops all stores.
    pub fn stop(&mut self) {
        // Also terminate the worker that `early.js` started, if it has not been taken yet.
        take_early_worker("");
        if let Some(running) = self.running.take() {
            let (page, on_visibility_change) = (browser::document(), &running.on_visibility_change);
            let _ =
                page.remove_event_listener_with_callback(VISIBILITY_EVENT, on_visibility_change);
        }
    }

    /// Passes the bytes of every message to `receiver` from now on.
    pub fn set_raw_subscriber(&self, receiver: Callback<ArrayBuffer>) {
        self.tap.replace(Some(receiver));
    }

    /// Whether a subscriber to the raw messages is installed.
    #[must_use]
    pub fn has_raw_subscriber(&self) -> bool {
        self.tap.borrow().is_some()
    }

    /// Sends a message if the worker is running.
    pub fn send(&self, message: &ToConductor) {
        if let Some(running) = &self.running {
            running.client.send(message);
        }
    }

    /// Sends an encoded message if the worker is running.
    pub fn send_bytes(&self, message: &[u8]) {
        if let Some(running) = &self.running {
            running.client.send_encoded(message);
        }
    }

    fn listen(&self, worker: &Worker) -> Running {
        let (events, hooks) = (self.events.clone(), self.hooks.clone());
        let tap = Rc::clone(&self.tap);
        let client = Rc::new(Client::with_buffers(worker.clone(), move |received| {
            let (message, buffer) = match received {
                Ok(received) => received,
                Err(port::Error::Unreadable(why)) => return events.emit(Event::Unreadable(why)),
                Err(error) => return events.emit(Event::Died(error.to_string())),
            };
            if let Some(tap) = &*tap.borrow() {
                tap.emit(buffer.clone());
            }
            match &hooks {
                Some(hooks) if hooks.intercept(&message, &buffer) => return,
                Some(_) => {}
                None => memory::free_buffer(&buffer),
            }
            events.emit(Event::Conductor(Box::new(message)));
        }));
        let weak = Rc::downgrade(&client);
        let on_visibility_change = Closure::<dyn Fn()>::new(move || {
            if let Some(client) = weak.upgrade() {
                client.send(&ToConductor::Visible(!browser::document().hidden()));
            }
        });
        let on_visibility_change: Function = on_visibility_change.into_js_value().unchecked_into();
        let _ = browser::document()
            .add_event_listener_with_callback(VISIBILITY_EVENT, &on_visibility_change);
        for event in early_messages(worker) {
            let _ = worker.dispatch_event(event.unchecked_ref());
        }
        Running {
            client,
            on_visibility_change,
        }
    }
}

/// Takes the worker that `early.js` started while the page was loading. If that worker's role is
/// not `role`, terminates it and returns `None`.
fn take_early_worker(role: &str) -> Option<Worker> {
    let name = JsValue::from_str(EARLY_WORKER_PROPERTY);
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

/// The messages that `worker` sent before the page installed its listener.
fn early_messages(worker: &Worker) -> Vec<JsValue> {
    let buffered = Reflect::get(worker, &JsValue::from_str("buffered"));
    let buffered = buffered
        .ok()
        .and_then(|buffered| buffered.dyn_into::<Array>().ok());
    buffered
        .map(|buffered| buffered.to_vec())
        .unwrap_or_default()
}

/// Spawns a worker with this role from the shared worker script.
pub(crate) fn spawn(role: &str) -> Result<Worker, port::Error> {
    port::spawn(role, &browser::resolve_url(WORKER_SCRIPT)?)
}

//! The workers that help the page: the symptom finder, the reader of logs, and the lessons. Each is
//! fetched when the user needs it for the first time.

use js_sys::{ArrayBuffer, Uint8Array};
use protocol::{lesson::FromLesson, memory};
use serde::{Serialize, de::DeserializeOwned};
use types::codec;
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use web_sys::{ErrorEvent, MessageEvent, Worker};
use yew::Callback;

use crate::{
    platform::{
        browser,
        worker::{MESSAGES_KEPT, packed, post, spawn},
    },
    update::Event,
};

/// Makes an event of a worker's answer: bytes, or why there are none.
type Read = fn(Result<Vec<u8>, String>) -> Event;

/// The connection to a worker.
pub struct Helper {
    name: &'static str,
    events: Callback<Event>,
    read: Read,
    worker: Option<Worker>,
    /// Whether a question has no answer yet.
    is_busy: bool,
    next: Option<ArrayBuffer>,
}

impl Helper {
    const fn new(name: &'static str, events: Callback<Event>, read: Read) -> Self {
        Self {
            name,
            events,
            read,
            worker: None,
            is_busy: false,
            next: None,
        }
    }

    /// The symptom finder.
    #[must_use]
    pub const fn finder(events: Callback<Event>) -> Self {
        Self::new("finder", events, |bytes| Event::Finder(decoded(bytes)))
    }

    /// The reader of the user's log.
    #[must_use]
    pub const fn log_reader(events: Callback<Event>) -> Self {
        Self::new("reader", events, |bytes| Event::OwnLog(decoded(bytes)))
    }

    /// The lessons.
    #[must_use]
    pub const fn lesson(events: Callback<Event>) -> Self {
        Self::new("lesson", events, |bytes| {
            Event::Lesson(decoded(bytes).unwrap_or_else(FromLesson::Refused))
        })
    }

    /// Runs of the user's own servers.
    #[must_use]
    pub const fn watched(events: Callback<Event>) -> Self {
        Self::new("trace", events, |bytes| Event::Watched(decoded(bytes)))
    }

    /// Sends a message. The first one starts the worker.
    pub fn send(&mut self, message: &impl Serialize) {
        let buffer = packed(message);
        if let Some(worker) = self.started() {
            let _ = post(worker, &buffer);
        }
    }

    /// Sends something that cannot be encoded, such as a compiled program.
    pub fn send_value(&mut self, value: &JsValue) {
        if let Some(worker) = self.started() {
            let _ = worker.post_message(value);
        }
    }

    /// Sends a question, or keeps it until the last one is answered. It replaces an older waiting
    /// question, so that fast typing never fills a queue.
    pub fn ask(&mut self, question: &impl Serialize) {
        self.next = Some(packed(question));
        if !self.is_busy {
            self.answered();
        }
    }

    /// The worker has answered: sends it the newest question.
    pub fn answered(&mut self) {
        let next = self.next.take();
        self.is_busy = next.is_some_and(|question| {
            let worker = self.started();
            worker.is_some_and(|worker| post(worker, &question).is_ok())
        });
    }

    /// Gives up what the worker does, and sends this to a new one.
    pub fn restart(&mut self, message: &JsValue) {
        self.end();
        if let Some(worker) = self.started() {
            let _ = worker.post_message(message);
        }
    }

    /// Ends the worker.
    pub fn end(&mut self) {
        if let Some(worker) = self.worker.take() {
            worker.terminate();
        }
    }

    /// The worker; absent if the browser allows none.
    fn started(&mut self) -> Option<&Worker> {
        if self.worker.is_none() {
            match self.start() {
                Ok(worker) => self.worker = Some(worker),
                Err(error) => self.events.emit((self.read)(Err(browser::words(&error)))),
            }
        }
        self.worker.as_ref()
    }

    fn start(&self) -> Result<Worker, JsValue> {
        let worker = spawn(self.name)?;
        let (events, read) = (self.events.clone(), self.read);
        let on_message = Closure::<dyn Fn(MessageEvent)>::new(move |message: MessageEvent| {
            memory::collect_garbage_after(MESSAGES_KEPT);
            let data = message.data();
            let buffer = data.dyn_ref::<ArrayBuffer>();
            let bytes = buffer.map(|buffer| Uint8Array::new(buffer).to_vec());
            // The script sends a text if the worker did not start.
            events.emit(read(
                bytes.ok_or_else(|| data.as_string().unwrap_or_default()),
            ));
        });
        let events = self.events.clone();
        let on_error = Closure::<dyn Fn(ErrorEvent)>::new(move |error: ErrorEvent| {
            error.prevent_default();
            events.emit(read(Err(error.message())));
        });
        worker.set_onmessage(Some(on_message.into_js_value().unchecked_ref()));
        worker.set_onerror(Some(on_error.into_js_value().unchecked_ref()));
        Ok(worker)
    }
}

fn decoded<T: DeserializeOwned>(bytes: Result<Vec<u8>, String>) -> Result<T, String> {
    codec::decode(&bytes?).map_err(|error| error.to_string())
}

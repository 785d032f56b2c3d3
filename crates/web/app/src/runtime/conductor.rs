//! The page's connection to the worker that runs the conductor.

use std::{cell::RefCell, rc::Rc};

use app_logic::Event;
use js_sys::ArrayBuffer;
use port::{Client, memory};
use protocol::{FromConductor, ToConductor};
use web_sys::Worker;
use yew::Callback;

use super::test_hooks::TestHooks;

/// The connection to the conductor.
pub(super) struct Conductor {
    client: Option<Client<ToConductor, FromConductor>>,
    role: &'static str,
    events: Callback<Event>,
    hooks: Option<TestHooks>,
    /// An optional subscriber to the raw bytes of every message.
    tap: Tap,
    /// The events that are held back while the conductor is parked.
    held: Rc<RefCell<Option<Vec<Event>>>>,
}

type Tap = Rc<RefCell<Option<Callback<ArrayBuffer>>>>;

impl Conductor {
    /// Creates the connection without starting the worker. Incoming messages go to `events`, except
    /// responses to test hooks.
    pub(super) fn new(events: Callback<Event>, hooks: Option<TestHooks>) -> Self {
        Self { client: None, role: "", events, hooks, tap: Tap::default(), held: Rc::default() }
    }

    /// Starts a worker with this role, terminating any previous one.
    pub(super) fn start(&mut self, role: &'static str) {
        self.stop();
        self.role = role;
        self.client = Some(self.listen(port::spawn(role)));
    }

    /// Whether the worker has the role that never opens browser storage.
    pub(super) fn is_simulated(&self) -> bool {
        self.role == "simulated"
    }

    /// Terminates the conductor's worker, which also stops all stores.
    pub(super) fn stop(&mut self) {
        self.client = None;
    }

    /// Returns the connection, with its events held back, and leaves one without a worker.
    pub(super) fn park(&mut self) -> Self {
        self.held.replace(Some(Vec::new()));
        std::mem::replace(self, Self::new(self.events.clone(), self.hooks.clone()))
    }

    /// Passes on the events that were held back, and asks for a frame.
    pub(super) fn unpark(&self) {
        for event in self.held.take().unwrap_or_default() {
            self.events.emit(event);
        }
        self.send(&ToConductor::Credit);
    }

    /// Passes the bytes of every message to `receiver` from now on.
    pub(super) fn set_raw_subscriber(&self, receiver: Callback<ArrayBuffer>) {
        self.tap.replace(Some(receiver));
    }

    pub(super) fn clear_raw_subscriber(&self) {
        self.tap.take();
    }

    /// Whether a subscriber to the raw messages is installed.
    pub(super) fn has_raw_subscriber(&self) -> bool {
        self.tap.borrow().is_some()
    }

    /// Sends a message if the worker is running.
    pub(super) fn send(&self, message: &ToConductor) {
        if let Some(client) = &self.client {
            client.send(message);
        }
    }

    /// Sends an encoded message if the worker is running.
    pub(super) fn send_bytes(&self, message: &[u8]) {
        if let Some(client) = &self.client {
            client.send_encoded(message);
        }
    }

    fn listen(&self, worker: Worker) -> Client<ToConductor, FromConductor> {
        let (target, held) = (self.events.clone(), Rc::clone(&self.held));
        let events = Callback::from(move |event| match &mut *held.borrow_mut() {
            Some(held) => held.push(event),
            None => target.emit(event),
        });
        let hooks = self.hooks.clone();
        let tap = Rc::clone(&self.tap);
        Client::with_buffers(worker, move |received| {
            let (message, buffer) = match received {
                Ok(received) => received,
                Err(port::Error::Unreadable(why)) => return events.emit(Event::Unreadable(why)),
                Err(error) => return events.emit(Event::ConductorExited(error.to_string())),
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
        })
    }
}

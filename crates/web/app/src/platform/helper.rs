//! The workers that help the page: the symptom finder, the reader of logs, and the lessons. Each is
//! fetched when the user needs it for the first time.

use port::Client;
use serde::{Serialize, de::DeserializeOwned};
use wasm_bindgen::JsValue;
use yew::Callback;

use crate::platform::worker::spawn;

/// A worker that starts with the first message to it.
pub struct Helper<Req, Resp> {
    role: &'static str,
    answers: Callback<Result<Resp, String>>,
    client: Option<Client<Req, Resp>>,
    /// Whether a question has no answer yet.
    is_busy: bool,
    next: Option<Req>,
}

impl<Req: Serialize, Resp: DeserializeOwned + 'static> Helper<Req, Resp> {
    /// Starts no worker yet. Its responses and errors go to `answers`.
    #[must_use]
    pub const fn new(role: &'static str, answers: Callback<Result<Resp, String>>) -> Self {
        Self {
            role,
            answers,
            client: None,
            is_busy: false,
            next: None,
        }
    }

    pub fn send(&mut self, message: &Req) {
        if let Some(client) = self.start() {
            client.send(message);
        }
    }

    /// Sends something that cannot be encoded, such as a compiled program.
    pub fn send_value(&mut self, value: &JsValue) {
        if let Some(client) = self.start() {
            client.send_value(value);
        }
    }

    /// Sends a question, or keeps it until the last one is answered. It replaces an older waiting
    /// question, so that fast typing never fills a queue.
    pub fn ask(&mut self, question: Req) {
        self.next = Some(question);
        if !self.is_busy {
            self.answered();
        }
    }

    /// The worker has answered: sends it the newest question.
    pub fn answered(&mut self) {
        let next = self.next.take().inspect(|question| self.send(question));
        self.is_busy = next.is_some() && self.client.is_some();
    }

    /// Gives up what the worker does, and sends this to a new one.
    pub fn restart(&mut self, message: &JsValue) {
        self.end();
        self.send_value(message);
    }

    /// Ends the worker.
    pub fn end(&mut self) {
        self.client = None;
    }

    /// Starts the worker unless it is running. Returns `None` if the browser allows no worker.
    pub fn start(&mut self) -> Option<&Client<Req, Resp>> {
        if self.client.is_none() {
            let answers = self.answers.clone();
            let emit = move |answer: Result<Resp, port::Error>| {
                answers.emit(answer.map_err(|error| error.to_string()));
            };
            match spawn(self.role) {
                Ok(worker) => self.client = Some(Client::new(worker, emit)),
                Err(error) => emit(Err(error)),
            }
        }
        self.client.as_ref()
    }
}

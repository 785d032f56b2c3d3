//! The client side of a worker connection, held by the page or worker that spawned the worker.

use std::{marker::PhantomData, rc::Rc};

use js_sys::{ArrayBuffer, Function};
use serde::{Serialize, de::DeserializeOwned};
use types::codec;
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use web_sys::{Event, MessageEvent, Worker};

use crate::{
    Error, decode, decode_and_free, error_message, log_post_error, post_bytes,
    server::accept_message,
};

thread_local! {
    /// An `error` handler for terminated workers. It prevents the browser from reporting their late
    /// errors as uncaught errors in the page or worker that spawned them.
    static IGNORE_ERROR_HANDLER: Function = {
        let ignore = Closure::<dyn Fn(Event)>::new(|event: Event| event.prevent_default());
        ignore.into_js_value().unchecked_into()
    };
}

/// A handle to a worker that receives `Req` and responds with `Resp`. Dropping the client
/// terminates the worker.
pub struct Client<Req, Resp> {
    worker: Worker,
    _on_message: Closure<dyn Fn(MessageEvent)>,
    _on_error: Closure<dyn Fn(Event)>,
    types: PhantomData<fn(Req) -> Resp>,
}

impl<Req: Serialize, Resp: DeserializeOwned> Client<Req, Resp> {
    /// Passes each response and each error of `worker` to `on_message`.
    pub fn new(worker: Worker, on_message: impl Fn(Result<Resp, Error>) + 'static) -> Self {
        Self::connect(worker, move |data| {
            on_message(data.and_then(|data| decode_and_free(&data)));
        })
    }

    /// Like [`Client::new`], but also passes the `ArrayBuffer` of each response to `on_message`
    /// instead of freeing it.
    pub fn with_buffers(
        worker: Worker,
        on_message: impl Fn(Result<(Resp, ArrayBuffer), Error>) + 'static,
    ) -> Self {
        Self::connect(worker, move |data| {
            on_message(data.and_then(|data| Ok((decode(&data)?, data.unchecked_into()))));
        })
    }

    fn connect(worker: Worker, on_data: impl Fn(Result<JsValue, Error>) + 'static) -> Self {
        let on_data = Rc::new(on_data);
        let on_crash = Rc::clone(&on_data);
        let on_message = Closure::<dyn Fn(MessageEvent)>::new(move |event: MessageEvent| {
            if !accept_message() {
                return;
            }
            let data = event.data();
            match data.as_string() {
                Some(reason) => on_data(Err(Error::Failed(reason))),
                None => on_data(Ok(data)),
            }
        });
        let on_error = Closure::<dyn Fn(Event)>::new(move |event: Event| {
            // Stop the browser from also reporting the error in the worker's owner.
            event.prevent_default();
            if accept_message() {
                let message = error_message(&event)
                    .unwrap_or_else(|| "the browser did not start the worker".to_owned());
                on_crash(Err(Error::Crashed(message)));
            }
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onmessageerror(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Self { worker, _on_message: on_message, _on_error: on_error, types: PhantomData }
    }

    pub fn send(&self, request: &Req) {
        self.send_encoded(&codec::encode(request));
    }

    /// Forwards a request that is already encoded.
    pub fn send_encoded(&self, request: &[u8]) {
        post_bytes(request, |buffer, transfer| {
            self.worker.post_message_with_transfer(buffer, transfer)
        });
    }

    /// Sends a JavaScript value that cannot be serialized. The worker must receive it with
    /// [`listen`](crate::listen).
    pub fn send_value(&self, value: &JsValue) {
        log_post_error(self.worker.post_message(value));
    }
}

impl<Req, Resp> Drop for Client<Req, Resp> {
    fn drop(&mut self) {
        self.worker.terminate();
        self.worker.set_onmessage(None);
        self.worker.set_onmessageerror(None);
        IGNORE_ERROR_HANDLER.with(|ignore| self.worker.set_onerror(Some(ignore)));
    }
}

//! The page's side of the test hooks (`?hooks=1`), through which tests send messages to the
//! conductor. Only tests load the module that converts the messages to JSON, `tests/src/hooks.rs`.

use js_sys::{ArrayBuffer, Function, Object, Reflect};
use port::memory;
use protocol::{FromConductor, RequestId};
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use yew::Callback;

use crate::platform::browser;

/// The first request id used by hooks. The page uses lower ids.
pub const FIRST_REQUEST_ID: RequestId = 0x8000_0000;
/// The name of the `window` property shared by the page and the tests. The object has the functions
/// `send` and `receive`, which take bytes, and `frame`, the bytes of the newest frame.
pub const PORT_PROPERTY: &str = "playgroundPort";

/// The object through which tests exchange messages with the conductor.
#[derive(Debug, Clone)]
pub struct Hooks(Object);

impl Hooks {
    /// Exposes the hooks on `window`. Messages from tests to the conductor are passed to `send`.
    #[must_use]
    pub fn install(send: Callback<ArrayBuffer>) -> Self {
        let hooks = Self(Object::new());
        let send = Closure::<dyn Fn(ArrayBuffer)>::new(move |bytes| send.emit(bytes));
        set_property(&hooks.0, "send", &send.into_js_value());
        set_property(browser::window().unchecked_ref(), PORT_PROPERTY, &hooks.0);
        hooks
    }

    /// Forwards `message` to the test if it responds to a test's request, and returns whether it
    /// did. `bytes` is the encoded message. Frames are stored for the test but not intercepted.
    #[must_use]
    pub fn intercept(&self, message: &FromConductor, bytes: &JsValue) -> bool {
        let id = match message {
            FromConductor::Frame(_) => {
                let last = Reflect::get(&self.0, &JsValue::from_str("frame"));
                if let Some(last) = last.ok().and_then(|last| last.dyn_into().ok()) {
                    memory::free_buffer(&last);
                }
                set_property(&self.0, "frame", bytes);
                return false;
            }
            FromConductor::Acted { id, .. }
            | FromConductor::Answer { id, .. }
            | FromConductor::Replay { id, .. } => *id,
            _ => return false,
        };
        if id >= FIRST_REQUEST_ID {
            let receive = Reflect::get(&self.0, &JsValue::from_str("receive"));
            let receive = receive
                .ok()
                .and_then(|receive| receive.dyn_into::<Function>().ok());
            let _ = receive.map(|receive| receive.call1(&JsValue::NULL, bytes));
        }
        id >= FIRST_REQUEST_ID
    }
}

fn set_property(object: &Object, name: &str, value: &JsValue) {
    let _ = Reflect::set(object, &JsValue::from_str(name), value);
}

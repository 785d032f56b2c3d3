//! The page's side of the test hooks (`?hooks=1`), through which tests send messages to the
//! conductor. Only tests load the module that converts the messages to JSON, `tests/src/hooks.rs`.

use js_sys::{ArrayBuffer, Function, Object, Uint8Array};
use port::memory;
use protocol::{FromConductor, RequestId};
use ui::browser::{self, property, set_property};
use wasm_bindgen::{JsCast, JsValue, closure::Closure};
use yew::Callback;

/// The first request id used by hooks. The page uses lower ids.
pub const FIRST_REQUEST_ID: RequestId = 0x8000_0000;
/// The name of the `window` property shared by the page and the tests. The object has the functions
/// `send` and `receive`, which take bytes, and `frame`, the bytes of the newest frame.
pub const PORT_PROPERTY: &str = "playgroundPort";

/// The object through which tests exchange messages with the conductor.
#[derive(Debug, Clone)]
pub(super) struct TestHooks(Object);

impl TestHooks {
    /// Exposes the hooks on `window`. Messages from tests to the conductor are passed to `send`.
    #[must_use]
    pub(super) fn install(send: Callback<Vec<u8>>) -> Self {
        let hooks = Self(Object::new());
        let send = Closure::<dyn Fn(ArrayBuffer)>::new(move |bytes: ArrayBuffer| {
            send.emit(Uint8Array::new(&bytes).to_vec());
        });
        set_property(&hooks.0, "send", &send.into_js_value());
        set_property(browser::window().unchecked_ref(), PORT_PROPERTY, &hooks.0);
        hooks
    }

    /// Forwards `message` to the test if it responds to a test's request, and returns whether it
    /// did. `bytes` is the encoded message. Frames are stored for the test but not intercepted.
    #[must_use]
    pub(super) fn intercept(&self, message: &FromConductor, bytes: &JsValue) -> bool {
        let id = match message {
            FromConductor::Frame(_) => {
                if let Ok(last) = property(&self.0, "frame").dyn_into::<ArrayBuffer>() {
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
        if id >= FIRST_REQUEST_ID
            && let Ok(receive) = property(&self.0, "receive").dyn_into::<Function>()
        {
            let _ = receive.call1(&JsValue::NULL, bytes);
        }
        id >= FIRST_REQUEST_ID
    }
}

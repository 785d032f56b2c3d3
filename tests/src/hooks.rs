//! Test hooks, enabled by `?hooks=1`, that let end-to-end test scripts call the conductor. Messages
//! are JSON text, so that 64-bit hashes stay exact. The page's counterpart is
//! [`app::runtime::test_hooks`].

use std::{cell::RefCell, collections::BTreeMap, rc::Rc};

use app::runtime::test_hooks::{FIRST_REQUEST_ID, PORT_PROPERTY};
use frames::Frame;
use js_sys::{ArrayBuffer, Function, Object, Promise, Reflect, Uint8Array};
use protocol::{FromConductor, RequestId, ToConductor};
use serde::{Serialize, de::DeserializeOwned};
use types::codec;
use wasm_bindgen::{JsCast, JsValue, closure::Closure};

/// Requests that are waiting for a response.
#[derive(Default)]
struct PendingRequests {
    last_id: RequestId,
    resolvers: BTreeMap<RequestId, Function>,
}

/// The connection to the conductor, relayed by the page.
#[derive(Clone)]
struct Port {
    page: Object,
    pending: Rc<RefCell<PendingRequests>>,
}

/// Defines `window.playground`.
pub fn install() {
    let window = js_sys::global();
    let page = get_property(&window, PORT_PROPERTY);
    let port = Port { page: page.unchecked_into(), pending: Rc::default() };
    let object = Object::new();
    port.define_request(&object, "act", |id, action| ToConductor::Act { id, action });
    port.define_request(&object, "query", |id, query| ToConductor::Query { id, query });
    port.define_request(&object, "replay", |id, job| ToConductor::Replay {
        id,
        run: protocol::JobRun::Cluster,
        job,
    });
    port.define_notification(&object, "endReplay", |()| ToConductor::EndReplay);
    port.define_notification(&object, "run", ToConductor::Run);
    port.define_notification(&object, "hook", ToConductor::Hook);
    let frame_port = port.clone();
    let frame = Closure::<dyn Fn() -> String>::new(move || to_json(&frame_port.latest_frame()));
    set_property(&object, "frame", &frame.into_js_value());
    let receive = Closure::<dyn Fn(ArrayBuffer)>::new({
        let port = port.clone();
        move |bytes: ArrayBuffer| port.receive(&bytes)
    });
    set_property(&port.page, "receive", &receive.into_js_value());
    set_property(&window, "playground", &object);
}

impl Port {
    fn send(&self, message: &ToConductor) {
        let bytes = Uint8Array::from(codec::encode(message).as_slice()).buffer();
        let send: Function = get_property(&self.page, "send").unchecked_into();
        let _ = send.call1(&JsValue::NULL, &bytes);
    }

    /// Returns the latest cluster state that the page has received from the conductor.
    fn latest_frame(&self) -> Option<Box<Frame>> {
        let bytes: ArrayBuffer = get_property(&self.page, "frame").dyn_into().ok()?;
        match decode(&bytes)? {
            FromConductor::Frame(frame) => Some(frame),
            _ => None,
        }
    }

    fn receive(&self, bytes: &ArrayBuffer) {
        match decode(bytes) {
            Some(FromConductor::Acted { id, result }) => self.resolve_request(id, &result),
            Some(FromConductor::Answer { id, result }) => self.resolve_request(id, &result),
            Some(FromConductor::Replay { id, result }) => self.resolve_request(id, &result),
            _ => {}
        }
    }

    fn resolve_request<T: Serialize>(&self, id: RequestId, result: &T) {
        let resolver = self.pending.borrow_mut().resolvers.remove(&id);
        if let Some(resolver) = resolver {
            let _ = resolver.call1(&JsValue::NULL, &JsValue::from_str(&to_json(result)));
        }
    }

    /// Defines a JavaScript method that sends a request to the conductor. Its promise resolves with
    /// the response.
    fn define_request<T: DeserializeOwned + 'static>(
        &self,
        object: &Object,
        name: &str,
        message: fn(RequestId, T) -> ToConductor,
    ) {
        let port = self.clone();
        let closure = Closure::<dyn Fn(String) -> Promise>::new(move |text: String| {
            let content = match serde_json::from_str(&text) {
                Ok(content) => content,
                Err(error) => return Promise::reject(&JsValue::from_str(&error.to_string())),
            };
            let id = {
                let mut pending = port.pending.borrow_mut();
                pending.last_id = (pending.last_id + 1) & !FIRST_REQUEST_ID;
                FIRST_REQUEST_ID | pending.last_id
            };
            let promise = Promise::new(&mut |resolve, _| {
                port.pending.borrow_mut().resolvers.insert(id, resolve);
            });
            port.send(&message(id, content));
            promise
        });
        set_property(object, name, &closure.into_js_value());
    }

    /// Defines a JavaScript method that sends a one-way message to the conductor. Its promise
    /// resolves as soon as the message is sent.
    fn define_notification<T: DeserializeOwned + 'static>(
        &self,
        object: &Object,
        name: &str,
        message: fn(T) -> ToConductor,
    ) {
        let port = self.clone();
        let closure =
            Closure::<dyn Fn(String) -> Promise>::new(
                move |text: String| match serde_json::from_str(&text) {
                    Ok(content) => {
                        port.send(&message(content));
                        Promise::resolve(&JsValue::from_str("null"))
                    }
                    Err(error) => Promise::reject(&JsValue::from_str(&error.to_string())),
                },
            );
        set_property(object, name, &closure.into_js_value());
    }
}

fn decode(bytes: &ArrayBuffer) -> Option<FromConductor> {
    codec::decode(&Uint8Array::new(bytes).to_vec()).ok()
}

fn to_json<T: Serialize>(value: &T) -> String {
    serde_json::to_string(value)
        .unwrap_or_else(|error| serde_json::json!({ "json": error.to_string() }).to_string())
}

fn get_property(object: &Object, name: &str) -> JsValue {
    Reflect::get(object, &JsValue::from_str(name)).unwrap_or_default()
}

fn set_property(object: &Object, name: &str, value: &JsValue) {
    let _ = Reflect::set(object, &JsValue::from_str(name), value);
}

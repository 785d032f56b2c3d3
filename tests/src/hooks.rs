//! `?hooks=1`: lets scripts of end-to-end tests talk to the conductor. They exchange JSON text, so
//! that 64-bit hashes stay exact. The page's side is [`app::platform::hooks`].

use std::{cell::RefCell, collections::BTreeMap, rc::Rc};

use app::platform::hooks::{FIRST_REQUEST_ID, PORT};
use js_sys::{ArrayBuffer, Function, Object, Promise, Reflect, Uint8Array};
use protocol::{BUILD, FromConductor, RequestId, ToConductor};
use serde::{Serialize, de::DeserializeOwned};
use types::{codec, frame::Frame};
use wasm_bindgen::{JsCast, JsValue, closure::Closure};

/// A request that waits for its answer.
#[derive(Default)]
struct Waiting {
    next: RequestId,
    resolvers: BTreeMap<RequestId, Function>,
}

/// The connection through the page.
#[derive(Clone)]
struct Port {
    page: Object,
    waiting: Rc<RefCell<Waiting>>,
}

/// Defines `window.playground`.
pub fn install() {
    let window = js_sys::global();
    let page = get(&window, PORT);
    let port = Port {
        page: page.unchecked_into(),
        waiting: Rc::default(),
    };
    let object = Object::new();
    port.method(&object, "act", |id, action| ToConductor::Act { id, action });
    port.method(&object, "query", |id, query| ToConductor::Query {
        id,
        query,
    });
    port.method(&object, "replay", |id, job| ToConductor::Replay { id, job });
    port.order(&object, "endReplay", |()| ToConductor::EndReplay);
    port.order(&object, "run", ToConductor::Run);
    port.order(&object, "hook", ToConductor::Hook);
    let from = port.clone();
    let frame = Closure::<dyn Fn() -> String>::new(move || json(&from.frame()));
    put(&object, "frame", &frame.into_js_value());
    put(&object, "build", &JsValue::from_str(BUILD));
    let receive = Closure::<dyn Fn(ArrayBuffer)>::new({
        let port = port.clone();
        move |bytes: ArrayBuffer| port.receive(&bytes)
    });
    put(&port.page, "receive", &receive.into_js_value());
    put(&window, "playground", &object);
}

impl Port {
    fn send(&self, message: &ToConductor) {
        let bytes = Uint8Array::from(codec::encode(message).as_slice()).buffer();
        let send: Function = get(&self.page, "send").unchecked_into();
        let _ = send.call1(&JsValue::NULL, &bytes);
    }

    /// The newest frame.
    fn frame(&self) -> Option<Box<Frame>> {
        let bytes: ArrayBuffer = get(&self.page, "frame").dyn_into().ok()?;
        match read(&bytes)? {
            FromConductor::Frame(frame) => Some(frame),
            _ => None,
        }
    }

    fn receive(&self, bytes: &ArrayBuffer) {
        match read(bytes) {
            Some(FromConductor::Acted { id, result }) => self.resolve(id, &result),
            Some(FromConductor::Answer { id, result }) => self.resolve(id, &result),
            Some(FromConductor::Replay { id, result }) => self.resolve(id, &result),
            _ => {}
        }
    }

    fn resolve<T: Serialize>(&self, ask: RequestId, result: &T) {
        let resolver = self.waiting.borrow_mut().resolvers.remove(&ask);
        if let Some(resolver) = resolver {
            let _ = resolver.call1(&JsValue::NULL, &JsValue::from_str(&json(result)));
        }
    }

    fn method<T: DeserializeOwned + 'static>(
        &self,
        object: &Object,
        name: &str,
        message: fn(RequestId, T) -> ToConductor,
    ) {
        let port = self.clone();
        let method = Closure::<dyn Fn(String) -> Promise>::new(move |text: String| {
            let content = match serde_json::from_str(&text) {
                Ok(content) => content,
                Err(error) => return Promise::reject(&JsValue::from_str(&error.to_string())),
            };
            let ask = {
                let mut waiting = port.waiting.borrow_mut();
                waiting.next = (waiting.next + 1) & !FIRST_REQUEST_ID;
                FIRST_REQUEST_ID | waiting.next
            };
            let promise = Promise::new(&mut |resolve, _| {
                port.waiting.borrow_mut().resolvers.insert(ask, resolve);
            });
            port.send(&message(ask, content));
            promise
        });
        put(object, name, &method.into_js_value());
    }

    /// A method that is done as soon as its message was sent.
    fn order<T: DeserializeOwned + 'static>(
        &self,
        object: &Object,
        name: &str,
        message: fn(T) -> ToConductor,
    ) {
        let port = self.clone();
        let method =
            Closure::<dyn Fn(String) -> Promise>::new(
                move |text: String| match serde_json::from_str(&text) {
                    Ok(content) => {
                        port.send(&message(content));
                        Promise::resolve(&JsValue::from_str("null"))
                    }
                    Err(error) => Promise::reject(&JsValue::from_str(&error.to_string())),
                },
            );
        put(object, name, &method.into_js_value());
    }
}

fn read(bytes: &ArrayBuffer) -> Option<FromConductor> {
    codec::decode(&Uint8Array::new(bytes).to_vec()).ok()
}

fn json<T: Serialize>(value: &T) -> String {
    serde_json::to_string(value).unwrap_or_else(|error| format!("{{\"json\":\"{error}\"}}"))
}

fn get(object: &Object, name: &str) -> JsValue {
    Reflect::get(object, &JsValue::from_str(name)).unwrap_or_default()
}

fn put(object: &Object, name: &str, value: &JsValue) {
    let _ = Reflect::set(object, &JsValue::from_str(name), value);
}

//! The symptom finder's web worker. It reads its texts once, and then answers questions.

#[cfg(target_arch = "wasm32")]
mod worker {
    use js_sys::{Array, ArrayBuffer, Uint8Array};
    use symptoms::{Answer, Library, Question};
    use types::codec;
    use wasm_bindgen::{JsCast, closure::Closure};
    use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

    /// Starts to answer questions, and tells the page that the worker is ready.
    pub(crate) fn start() {
        let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
        let library = match Library::read() {
            Ok(library) => library,
            Err(error) => wasm_bindgen::throw_str(&error.to_string()),
        };
        let to_page = scope.clone();
        let on_message = Closure::<dyn Fn(MessageEvent)>::new(move |message: MessageEvent| {
            let buffer = message.data().dyn_into::<ArrayBuffer>().ok();
            let bytes = buffer.map(|buffer| Uint8Array::new(&buffer).to_vec());
            if let Some(question) = bytes.and_then(|bytes| codec::decode::<Question>(&bytes).ok()) {
                send(&to_page, &library.answer(&question));
            }
        });
        scope.set_onmessage(Some(on_message.into_js_value().unchecked_ref()));
        send(&scope, &Answer::default());
    }

    fn send(scope: &DedicatedWorkerGlobalScope, answer: &Answer) {
        let buffer = Uint8Array::from(codec::encode(answer).as_slice()).buffer();
        // This fails only for values that cannot be sent, and bytes always can.
        let _ = scope.post_message_with_transfer(&buffer, &Array::of1(&buffer));
    }
}

fn main() {
    #[cfg(target_arch = "wasm32")]
    worker::start();
}

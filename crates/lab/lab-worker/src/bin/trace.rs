//! The worker that shows a run of the user's own servers. It speaks like the conductor.

#[cfg(target_arch = "wasm32")]
fn main() {
    use js_sys::WebAssembly::Module;
    use js_sys::{Array, ArrayBuffer, Uint8Array};
    use lab_worker::{Player, UserProgram};
    use types::codec;
    use wasm_bindgen::{JsCast, closure::Closure};
    use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    let page = scope.clone();
    let mut player = Player::default();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let data = event.data();
        // The program of the user. The page has opened it before.
        let program = data.dyn_ref::<Module>();
        if let Some(Ok((program, packed))) = program.map(|module| lab::open(module)) {
            player.take_program(UserProgram {
                machine: Box::new(program),
                program: packed,
            });
            return;
        }
        if let Some(trace) = data.dyn_ref::<Uint8Array>() {
            player.take_trace(trace.to_vec());
            protocol::memory::free(&trace.buffer());
            return;
        }
        let bytes = data.dyn_ref::<ArrayBuffer>();
        let bytes = bytes.map(|bytes| Uint8Array::new(bytes).to_vec());
        let message = bytes.and_then(|bytes| codec::decode(&bytes).ok());
        if let Some(answer) = message.and_then(|message| player.answer(message)) {
            let buffer = Uint8Array::from(codec::encode(&answer).as_slice()).buffer();
            // This fails only for values that cannot be sent, and bytes always can.
            let _ = page.post_message_with_transfer(&buffer, &Array::of1(&buffer));
        }
    });
    scope.set_onmessage(Some(on_message.into_js_value().unchecked_ref()));
}

#[cfg(not(target_arch = "wasm32"))]
fn main() {}

//! Runs a student's program, one schedule after the other. It is a worker in a browser, and a
//! process of Node for `cargo xtask check-raft`.

#[cfg(target_arch = "wasm32")]
mod worker {
    use js_sys::WebAssembly::Module;
    use js_sys::{Array, ArrayBuffer, Date, Uint8Array};
    use lab::{FromRunner, Observer, Program, RunResult, SLICE_US, ToRunner, open};
    use types::codec;
    use wasi_host::End;
    use wasm_bindgen::{JsCast, closure::Closure};
    use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

    /// A run tells this often that it goes on, in real milliseconds.
    const ALIVE_MS: f64 = 500.0;

    /// A program that can run.
    struct Opened {
        module: wasi_host::Program,
        program: Program,
    }

    /// Waits for the module, and then for orders.
    pub(crate) fn start() {
        let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
        let to_owner = scope.clone();
        let mut opened = None;
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |message: MessageEvent| {
            let data = message.data();
            if let Some(module) = data.dyn_ref::<Module>() {
                let answer = open(module).map(|(module, program)| {
                    opened.insert(Opened { module, program }).program.clone()
                });
                tell(&to_owner, &FromRunner::Opened(answer));
            } else if let Some(buffer) = data.dyn_ref::<ArrayBuffer>()
                && let Ok(order) = codec::decode::<ToRunner>(&Uint8Array::new(buffer).to_vec())
                && let Some(opened) = &mut opened
            {
                let result = opened.run(order, &to_owner);
                tell(&to_owner, &FromRunner::Done(Box::new(result)));
            }
        });
        scope.set_onmessage(Some(on_message.into_js_value().unchecked_ref()));
    }

    impl Opened {
        fn run(&mut self, order: ToRunner, owner: &DedicatedWorkerGlobalScope) -> RunResult {
            let Self { module, program } = self;
            let mut observer = Observer::new(program, order.schedule, order.wants_lines);
            module.start(&order.schedule.settings(program));
            let mut told = Date::now();
            loop {
                let end = module.step(SLICE_US);
                observer.read(&module.take_output());
                let virtual_ms = module.now_ns() / 1_000_000;
                if let Some(end) = end.or_else(|| observer.is_enough().then_some(End::TimeOver)) {
                    return observer.finish(&end, virtual_ms);
                }
                if Date::now() - told > ALIVE_MS {
                    told = Date::now();
                    tell(owner, &FromRunner::Alive(virtual_ms));
                }
            }
        }
    }

    fn tell(owner: &DedicatedWorkerGlobalScope, message: &FromRunner) {
        let buffer = Uint8Array::from(codec::encode(message).as_slice()).buffer();
        // This fails only for values that cannot be sent, and bytes always can.
        let _ = owner.post_message_with_transfer(&buffer, &Array::of1(&buffer));
    }
}

fn main() {
    #[cfg(target_arch = "wasm32")]
    worker::start();
}

//! Starts real workers, and controls what happens around them.

pub(crate) mod controls;
pub(crate) mod live_cluster;
pub(crate) mod storage;
pub(crate) mod store_worker;

use std::fmt::Debug;

use gloo_timers::future::TimeoutFuture;
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::{Worker, WorkerOptions, WorkerType};

/// Real-time limit for each wait, in microseconds.
const TIMEOUT_US: u64 = 60_000_000;
const POLL_INTERVAL_MS: u32 = 10;

/// Starts a worker that runs this test binary in `role`.
fn spawn_worker(role: &str) -> Worker {
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    options.set_name(role);
    let worker = Worker::new_with_options("/wasm/worker.js", &options).expect("the worker starts");
    worker.post_message(&wasm_bindgen::module()).expect("a module can be sent");
    worker
}

/// The worker entry point, called by `worker.js`.
#[wasm_bindgen]
#[expect(unreachable_pub, reason = "`wasm_bindgen` exports only public functions")]
pub fn start_worker() {
    match port::worker_role().as_str() {
        "replay" => worker::start_replay(),
        _ => worker::start(),
    }
}

/// Calls `probe` until it returns `Ok`.
pub(crate) async fn poll<T, E: Debug>(what: &str, probe: impl AsyncFn() -> Result<T, E>) -> T {
    let deadline = port::real_us() + TIMEOUT_US;
    loop {
        match probe().await {
            Ok(found) => return found,
            Err(last) => assert!(port::real_us() < deadline, "no {what}: {last:?}"),
        }
        TimeoutFuture::new(POLL_INTERVAL_MS).await;
    }
}

pub(crate) async fn wait_until(what: &str, condition: impl AsyncFn() -> bool) {
    poll(what, async || if condition().await { Ok(()) } else { Err(()) }).await;
}

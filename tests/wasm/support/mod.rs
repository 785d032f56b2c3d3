//! Starts real workers, and controls what happens around them.

pub(crate) mod controls;
pub(crate) mod live_cluster;
mod spawn;
pub(crate) mod storage;
pub(crate) mod store_worker;

use std::fmt::Debug;

use gloo_timers::future::TimeoutFuture;

/// Real-time limit for each wait, in microseconds.
const TIMEOUT_US: u64 = 60_000_000;
const POLL_INTERVAL_MS: u32 = 10;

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

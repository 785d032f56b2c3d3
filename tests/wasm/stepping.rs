//! Tests of single-stepping a cluster with real store workers.

use gloo_timers::future::TimeoutFuture;
use protocol::{Hook, Run, ToConductor};
use types::{frame::Frame, settings::Settings};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::live_cluster::LiveCluster;

/// How long the stores take to respond. It is below the conductor's timeout of 100 ms.
const STORE_DELAY_MS: u32 = 60;

async fn pause(cluster: &LiveCluster) -> Frame {
    cluster.send(&ToConductor::Run(Run::Pause));
    let paused = |frame: &Frame| (!frame.pace.running).then(|| frame.clone());
    cluster.wait_for_frame("pause", paused).await
}

#[wasm_bindgen_test]
async fn step_is_shown_only_after_slow_store_responds() {
    let cluster = LiveCluster::start("slow-step", Settings::default()).await;
    let mut settled = pause(&cluster).await;
    for _ in 0..10 {
        for store in &settled.stores {
            cluster.send(&ToConductor::Hook(Hook::BusyLoop {
                store: store.id,
                ms: STORE_DELAY_MS,
                then_write: false,
            }));
        }
        cluster.send(&ToConductor::Run(Run::Step));
        let is_next = |frame: &Frame| (frame.event > settled.event).then(|| frame.clone());
        let first = cluster.wait_for_frame("next event", is_next).await;

        TimeoutFuture::new(2 * STORE_DELAY_MS).await;
        settled = pause(&cluster).await;
        assert_eq!(first.event, settled.event);
        assert_eq!(first.stores, settled.stores);
        assert_eq!(first.messages, settled.messages);
    }
}

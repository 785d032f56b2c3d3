//! Fuzzes the code that reads IndexedDB rows: the row viewer, the disk audit and store startup.

#![no_main]

use cluster::{RuleRegistries, Server};
use libfuzzer_sys::fuzz_target;
use raftstore::{audit, rows};
use types::{
    codec,
    disk::DiskImage,
    event::EventId,
    id::{Incarnation, PeerId, RegionId, StoreId},
    io::{BootConfig, Delivered, Envelope, Input, Output},
    settings::Settings,
    store::{PeerMeta, Region, RegionEpoch},
    time::StoreTime,
};

const EVENT: EventId = EventId { segment: 1, seq: 1 };
/// Maximum number of inputs to process after the store boots. Enough to reach an election timeout.
const MAX_INPUTS: usize = 50;

fn boot_config(store: StoreId) -> BootConfig {
    let peer = |id| PeerMeta { id: PeerId::new(id), store: StoreId::new(id) };
    BootConfig {
        store,
        incarnation: Incarnation::new(2),
        seed: 1,
        first_region: Region {
            id: RegionId::new(1),
            start: Default::default(),
            end: Default::default(),
            epoch: RegionEpoch::default(),
            peers: (1..=3).map(peer).collect(),
        },
        options: Settings::default().store_options(),
        scheduler: Settings::default().scheduler_options(),
        has_consecutive_region_ids: false,
        rules: None,
    }
}

fuzz_target!(|bytes: &[u8]| {
    let Ok((store, mut image)) = codec::decode::<(StoreId, DiskImage)>(bytes) else {
        return;
    };
    // Sort and deduplicate the rows, because a real database returns unique keys in order.
    image.rows.sort_by(|a, b| a.key.cmp(&b.key));
    image.rows.dedup_by(|a, b| a.key == b.key);
    // Recompute the checksums. Otherwise, nearly every mutation would fail the checksum test.
    for row in &mut image.rows {
        row.value.crc = rows::checksum(&row.key, &row.value.bytes);
    }
    let _ = scheduler::rows_view(store, image.clone());
    let _ = audit::check(&[(store, image.clone())]);

    let (config, rules) = (boot_config(store), RuleRegistries::default());
    let (mut now, mut output) = (StoreTime::ZERO, Output::default());
    let Ok(mut server) = Server::boot(&config, &rules, &image, now, EVENT, &mut output) else {
        return;
    };
    for _ in 0..MAX_INPUTS {
        let input = match (output.write.take(), output.wake_at) {
            (Some(write), _) => Input::Durable(write.seq),
            (None, Some(wake_at)) => {
                now = now.max(wake_at);
                Input::Wake
            }
            (None, None) => return,
        };
        let inputs = vec![Delivered { event: EVENT, input }];
        server.handle(&Envelope { now, inputs }, &mut output);
    }
});

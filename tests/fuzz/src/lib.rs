//! Code shared by the fuzz targets.

use cluster::{Recording, replay::replay_with_registries};
use mutants::RULE_REGISTRIES;
use types::codec;

/// Maximum virtual duration to simulate, in microseconds. Longer runs are only decoded, which keeps
/// each execution short.
pub const MAX_RUN_US: u64 = 5_000_000;

/// Size of a chunk header, whose format is described in `cluster::recording`.
const HEADER_BYTES: usize = 26;

/// Overwrites the hash of every chunk with the correct one, as an attacker would. Without this,
/// nearly every mutation would be rejected by the hash check.
pub fn repair_hashes(mut chunks: &mut [u8]) {
    while let Some((header, rest)) = chunks.split_at_mut_checked(HEADER_BYTES) {
        let length = u32::from_le_bytes([header[14], header[15], header[16], header[17]]);
        let Some((payload, rest)) = rest.split_at_mut_checked(length as usize) else {
            return;
        };
        header[18..].copy_from_slice(&codec::hash(payload).to_le_bytes());
        chunks = rest;
    }
}

/// Decodes and replays a recording. Errors are expected; only a panic is a bug.
pub fn open_recording(chunks: &[u8]) {
    let Ok(recording) = Recording::decode(chunks) else {
        return;
    };
    let is_short = |segment: &cluster::Segment| segment.end.now.get() <= MAX_RUN_US;
    if recording.segments.iter().all(is_short) {
        let _ = replay_with_registries(&recording, &RULE_REGISTRIES);
    }
}

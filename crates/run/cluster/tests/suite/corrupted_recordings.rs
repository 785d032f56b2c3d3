//! Tests that maliciously modified recordings are decoded or rejected without a panic.

use cluster::{
    Recording, RuleRegistries,
    replay::{Goal, Playback},
    simulator::{Simulation, SimulationConfig},
};
use types::{codec, time::VirtualTime};

use crate::support::{crash, leader};

/// Size of a chunk header: magic, version, segment, number, length and hash.
const HEADER_BYTES: usize = 26;

/// A small, portable seeded RNG.
struct Rng(u64);

impl Rng {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        usize::try_from(self.0 >> 33).expect("value fits in usize") % limit
    }
}

/// Splits a recording into its chunks.
fn split_chunks(mut bytes: &[u8]) -> Vec<Vec<u8>> {
    let mut chunks = Vec::new();
    while !bytes.is_empty() {
        let length = bytes[14..18].try_into().expect("truncated header");
        let length = usize::try_from(u32::from_le_bytes(length)).expect("chunk too large");
        let (chunk, rest) = bytes.split_at(HEADER_BYTES + length);
        chunks.push(chunk.to_vec());
        bytes = rest;
    }
    chunks
}

/// Modifies or removes some bytes and recomputes the hash, as an attacker would.
fn corrupt_chunk(bytes: &[u8], rng: &mut Rng) -> Vec<u8> {
    let (header, payload) = bytes.split_at(HEADER_BYTES);
    let mut payload = payload.to_vec();
    for _ in 0..=rng.below(3) {
        let at = rng.below(payload.len());
        match rng.below(4) {
            0 => payload[at] = 0xff,
            1 => payload[at] = payload[at].wrapping_add(1),
            2 => payload[at] ^= 1 << rng.below(8),
            _ => drop(payload.drain(at..(at + 1 + rng.below(4)).min(payload.len() - 1).max(at))),
        }
    }
    let length = u32::try_from(payload.len()).expect("chunk too large");
    let mut corrupted = header[..14].to_vec();
    corrupted.extend_from_slice(&length.to_le_bytes());
    corrupted.extend_from_slice(&codec::hash(&payload).to_le_bytes());
    corrupted.extend(payload);
    corrupted
}

#[test]
fn corrupted_recordings_do_not_panic() {
    let mut sim = Simulation::new(SimulationConfig::without_faults(3));
    sim.run_ms(2_000);
    let first = leader(&sim, &[]).expect("no leader");
    crash(&mut sim, first);
    sim.run_ms(3_000);
    let whole = split_chunks(sim.recording());
    let mut rng = Rng(7);
    let mut decoded = 0;
    for nth in 0..20_000 {
        let mut chunks = whole.clone();
        let index = rng.below(chunks.len());
        chunks[index] = corrupt_chunk(&chunks[index], &mut rng);
        let Ok(recording) = Recording::decode_any(&chunks.concat()) else {
            continue;
        };
        decoded += 1;
        // A recording that decodes must also play without a panic, up to its first divergence.
        if nth % 20 == 0 {
            let mut playback = Playback::new(recording, RuleRegistries::default());
            let _ = playback.seek(Goal::Time(VirtualTime::new((1 << 53) - 1)));
        }
    }
    assert!(decoded > 2_000, "only {decoded} corrupted recordings were decoded");
}

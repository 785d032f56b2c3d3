//! Decodes and replays a recording file.

#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    let mut chunks = bytes.to_vec();
    fuzz::repair_hashes(&mut chunks);
    fuzz::open_recording(&chunks);
});

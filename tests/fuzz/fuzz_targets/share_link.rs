//! Decodes arbitrary input as the URL fragment of a share link.

#![no_main]

use cluster::Recording;
use libfuzzer_sys::fuzz_target;

const MAX_UNPACKED_BYTES: usize = 1 << 20;

fuzz_target!(|fragment: &str| {
    let Some(packed) = protocol::link::decode_fragment(fragment) else {
        return;
    };
    if let Ok(chunks) = Recording::decompress_link(&packed, MAX_UNPACKED_BYTES) {
        let mut chunks = chunks.into_owned();
        fuzz::repair_hashes(&mut chunks);
        fuzz::open_recording(&chunks);
    }
});

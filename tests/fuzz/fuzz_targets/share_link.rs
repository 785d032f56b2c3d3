//! Decodes arbitrary input as the URL fragment of a share link, and as the run that it carries.

#![no_main]

use cluster::Recording;
use libfuzzer_sys::fuzz_target;

const MAX_UNPACKED_BYTES: usize = 1 << 20;

fuzz_target!(|packed: &[u8]| {
    let _ = protocol::link::decode_fragment(&format!("#run={}", String::from_utf8_lossy(packed)));
    if let Ok(chunks) = Recording::decompress_link(packed, MAX_UNPACKED_BYTES) {
        let mut chunks = chunks.into_owned();
        fuzz::repair_hashes(&mut chunks);
        fuzz::open_recording(&chunks);
    }
});

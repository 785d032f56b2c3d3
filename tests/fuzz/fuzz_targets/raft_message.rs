//! Decodes arbitrary bytes as a Raft message.

#![no_main]

use libfuzzer_sys::fuzz_target;
use types::codec;
use types::raft::Message;

fuzz_target!(|bytes: &[u8]| {
    if let Ok(message) = codec::decode::<Message>(bytes) {
        let again = codec::decode::<Message>(&codec::encode(&message));
        assert_eq!(again.ok(), Some(message));
    }
});

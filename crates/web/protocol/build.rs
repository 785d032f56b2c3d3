//! Derives the protocol version, so that the page and the conductor can detect a mismatch.

mod source_hash;

fn main() -> std::io::Result<()> {
    source_hash::export_hash_as_env(
        "RAFT_PLAYGROUND_BUILD",
        &[
            "teach/symptoms",
            "teach/teach-types",
            "core/types",
            "sim/frames",
            "web/port",
            "web/protocol",
        ],
    )
}

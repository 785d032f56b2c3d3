//! Computes a build ID so that workers can detect a version mismatch. They must agree on the
//! message format and on store behavior.

#[path = "../protocol/source_hash.rs"]
mod source_hash;

fn main() -> std::io::Result<()> {
    let crates = [
        "core/types",
        "sim/frames",
        "core/raft",
        "core/raftstore",
        "core/scheduler",
        "check/linearizability",
        "check/invariants",
        "sim/cluster",
        "sim/mutants",
        "teach/teach-types",
        "web/port",
        "web/protocol",
        "web/worker",
    ];
    source_hash::export_hash_as_env("RAFT_PLAYGROUND_ENGINE", &crates)
}

//! Names the build, so that workers of different builds notice each other: they must agree on
//! their messages, and on what every store does.

#[path = "../protocol/source_hash.rs"]
mod source_hash;

fn main() -> std::io::Result<()> {
    let crates = [
        "core/types",
        "core/raft",
        "core/raftstore",
        "core/scheduler",
        "check/linearizability",
        "check/invariants",
        "core/cluster",
        "check/mutants",
        "web/port",
        "web/protocol",
        "web/worker",
    ];
    source_hash::set("RAFT_PLAYGROUND_ENGINE", &crates)
}

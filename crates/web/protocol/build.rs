//! Names the messages between page and conductor, so that a page and a conductor that would
//! misunderstand each other notice it.

mod source_hash;

fn main() -> std::io::Result<()> {
    source_hash::set(
        "RAFT_PLAYGROUND_BUILD",
        &["teach/symptoms", "core/types", "web/port", "web/protocol"],
    )
}

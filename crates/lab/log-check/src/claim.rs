//! What one line says about one server.

use trace::Log;

/// Who wrote the line. It decides how much the line proves.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum Source {
    /// A state line: the whole state of a server, written while it could not change.
    #[default]
    State,
    /// The core of etcd or raft-rs, which writes its own lines.
    Core,
}

/// What one line says about one server. What it does not say is absent.
#[derive(Debug, Clone, Default)]
pub(crate) struct Claim<'a> {
    pub(crate) source: Source,
    /// The server's name, as it is written.
    pub(crate) server: &'a [u8],
    /// The Raft group; empty if the line does not name one.
    pub(crate) group: &'a [u8],
    /// Differs after each start of the server.
    pub(crate) life: Option<&'a [u8]>,
    /// Whether the server starts with this line.
    pub(crate) starts: bool,
    pub(crate) term: Option<u64>,
    /// The name of the server that it voted for in this term, or a name that no server has.
    pub(crate) vote: Option<&'a [u8]>,
    pub(crate) leads: Option<bool>,
    pub(crate) commit: Option<u64>,
    pub(crate) last: Option<u64>,
    pub(crate) applied: Option<u64>,
    pub(crate) log: Log,
    /// The hash of a text that stands for the data at `applied`.
    pub(crate) sum: Option<u64>,
    /// Microseconds from any instant.
    pub(crate) us: Option<u64>,
    /// How the log of a voter ended, and that of the candidate which got its vote: terms and
    /// indexes.
    pub(crate) compared: Option<[(u64, u64); 2]>,
}

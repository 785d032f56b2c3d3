//! The server state reported by a single log line.

use trace::{Log, ServerState};

/// The origin of a line, which determines how much can be inferred from it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum Source {
    /// A state line: an atomic snapshot of a server's state.
    #[default]
    State,
    /// A log message from etcd/raft or raft-rs.
    Core,
}

/// The server state reported by a single log line. Fields that the line omits are `None`.
#[derive(Debug, Clone, Default)]
pub(crate) struct Claim<'a> {
    pub(crate) source: Source,
    /// The server name as it appears in the log.
    pub(crate) server: &'a [u8],
    /// The Raft group; empty if the line does not name one.
    pub(crate) group: &'a [u8],
    /// The incarnation ID, which changes on every restart.
    pub(crate) incarnation: Option<&'a [u8]>,
    /// Whether this line marks a server start.
    pub(crate) starts: bool,
    pub(crate) term: Option<u64>,
    /// The candidate voted for in this term, or a placeholder such as `-1` for no vote.
    pub(crate) vote: Option<&'a [u8]>,
    pub(crate) leads: Option<bool>,
    pub(crate) commit: Option<u64>,
    pub(crate) last: Option<u64>,
    pub(crate) applied: Option<u64>,
    pub(crate) log: Log,
    /// A hash of the state machine checksum that the server logged for index `applied`.
    pub(crate) sum: Option<u64>,
    /// Timestamp in microseconds, relative to an arbitrary origin.
    pub(crate) us: Option<u64>,
    /// The last `(term, index)` of the voter's log and of the candidate's log, in that order.
    pub(crate) compared: Option<[(u64, u64); 2]>,
}

impl Claim<'_> {
    /// Builds a `ServerState` from `term` and the reported role and indexes. The caller fills in
    /// the vote and the log.
    pub(crate) fn state(&self, term: u64) -> ServerState {
        ServerState {
            term,
            leads: self.leads,
            commit: self.commit,
            applied: self.applied,
            last: self.last,
            ..ServerState::default()
        }
    }
}

//! Implements the *Why?* feature for student implementations, which explains a server's role, vote
//! or commit index.
//!
//! Every sentence of an explanation cites the trace lines that support it. A trace shows a server's
//! inputs and actions, but not its branch conditions or timers. Anything that depends on those is
//! reported as unknown.

mod commit;
mod election;
mod past;

use i18n::{Arg, Message};
use trace::Code;

use crate::describe::message;

use self::past::Past;
use super::outcome::server_name;

/// The aspect of a server to explain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Topic {
    /// Why the server is a leader, candidate or follower, or is down.
    Role,
    /// Why the server granted or rejected votes in its current term.
    Vote,
    /// Why the commit index has its current value and has not advanced further.
    Commit,
}

/// A question about one server at a point in time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Question {
    pub topic: Topic,
    /// The TinyKV region. Always 1 for the MIT labs.
    pub region: u32,
    /// The server ID, or the store ID in TinyKV.
    pub store: u32,
    /// Virtual microseconds since the start of the run. Later lines are ignored.
    pub us: u64,
}

/// The answer to a [`Question`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explanation {
    /// The answer in one sentence.
    pub summary: Message,
    /// The contributing events, in chronological order.
    pub reasons: Vec<Reason>,
}

/// A part of an [`Explanation`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reason {
    /// A description of the event.
    pub sentence: Message,
    /// The time of the event, in virtual microseconds.
    pub us: u64,
    /// The server on which the event occurred.
    pub store: u32,
    /// The source location in the student's code or in the test, if known.
    pub code: Option<Code>,
    /// The supporting trace lines. Never empty.
    pub evidence: Vec<String>,
}

/// Answers a question from the output of a run. Lines that are not part of the trace are skipped.
#[must_use]
pub fn explain(lines: &[u8], question: Question) -> Explanation {
    let past = Past::from_trace(lines, question.region, question.us);
    let mut explanation = match (past.latest_state(question.store), question.topic) {
        (None, _) => Explanation {
            summary: message!("explain-no-state", server = Name(question.store)),
            reasons: Vec::new(),
        },
        (Some(now), Topic::Role) => election::explain_role(&past, now),
        (Some(now), Topic::Vote) => election::explain_vote(&past, now),
        (Some(now), Topic::Commit) => commit::explain_commit(&past, now),
    };
    explanation.reasons.sort_by_key(|reason| reason.us);
    explanation
}

/// Formats a server as a message argument: `S2`.
#[derive(Debug, Clone, Copy)]
struct Name(u32);

impl From<Name> for Arg {
    fn from(server: Name) -> Self {
        server_name(server.0).into()
    }
}

/// Formats a list of servers as a message argument: `S0, S1 and S4`.
struct Names(Vec<u32>);

impl From<Names> for Arg {
    fn from(servers: Names) -> Self {
        let list = |ids: &[u32]| Self::join("text-list", ids.iter().copied().map(Name));
        match servers.0.as_slice() {
            [first @ .., last] if !first.is_empty() => {
                Self::join("text-and", [list(first), Name(*last).into()])
            }
            ids => list(ids),
        }
    }
}

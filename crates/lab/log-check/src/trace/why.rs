//! *Why?* for a student's own servers: why one has its role, its vote or its commit index.
//!
//! Each sentence rests on lines of the trace. A trace shows what a server got and what it did, but
//! not its conditions and timers. So what these decide is called unknown.

mod commit;
mod election;
mod past;

use i18n::{Arg, Message};
use trace::Code;

use crate::describe::message;

use self::past::Past;
use super::outcome::name;

/// What is asked about a server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Topic {
    /// Why it leads, asks for votes, follows, or is down.
    Role,
    /// Why it gave or refused its vote in its term.
    Vote,
    /// Why its commit index is as high as it is, and no higher.
    Commit,
}

/// A question about one server at one moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Question {
    /// What is asked.
    pub topic: Topic,
    /// The region of a TinyKV. The servers of a lab are region 1.
    pub region: u32,
    /// The server, or the store of a TinyKV.
    pub store: u32,
    /// Virtual microseconds since the run began. Later lines do not count.
    pub us: u64,
}

/// The answer to a [`Question`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explanation {
    /// The answer in one sentence.
    pub summary: Message,
    /// What led there, in the order of time.
    pub reasons: Vec<Reason>,
}

/// A part of an [`Explanation`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reason {
    /// What happened.
    pub sentence: Message,
    /// When, in virtual microseconds.
    pub us: u64,
    /// The server that it happened to.
    pub store: u32,
    /// The line of the student's code or of the test; absent if the trace names none.
    pub code: Option<Code>,
    /// The lines of the trace that prove it. Never empty.
    pub evidence: Vec<String>,
}

/// Answers a question from the lines of a run. Lines that are not of the trace are skipped.
#[must_use]
pub fn explain(lines: &[u8], question: Question) -> Explanation {
    let past = Past::read(lines, question.region, question.us);
    let mut explanation = match (past.newest_state(question.store), question.topic) {
        (None, _) => Explanation {
            summary: message!("explain-no-state", server = Name(question.store)),
            reasons: Vec::new(),
        },
        (Some(now), Topic::Role) => election::role(&past, now),
        (Some(now), Topic::Vote) => election::vote(&past, now),
        (Some(now), Topic::Commit) => commit::commit(&past, now),
    };
    explanation.reasons.sort_by_key(|reason| reason.us);
    explanation
}

/// A server in a message: `S2`.
#[derive(Debug, Clone, Copy)]
struct Name(u32);

impl From<Name> for Arg {
    fn from(server: Name) -> Self {
        name(server.0).into()
    }
}

/// Servers in a message: `S0, S1 and S4`.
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

//! What clients ask and what they get.

use serde::{Deserialize, Serialize};

use crate::json::Value;

use super::line::{Causes, Object};
use super::outcome::Code;

/// What a client calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Call {
    /// Reads a key.
    Get,
    /// Sets the value of a key.
    Put,
    /// Adds text at the end of a value.
    Append,
    /// Removes a key.
    Delete,
    /// Reads a range, and the value of this key is not among the results.
    Scan,
}

impl Call {
    pub(super) const fn is_read(self) -> bool {
        matches!(self, Self::Get | Self::Scan)
    }
}

/// A client asks.
#[derive(Debug, Clone, Copy)]
pub struct Ask<'a> {
    /// The number of the request.
    pub ask: u64,
    /// The client.
    pub client: u32,
    /// What it calls.
    pub call: Call,
    /// The key.
    pub key: &'a [u8],
    /// What it writes.
    pub text: Text<'a>,
    /// Since 2025: the version that the key must have; 0 if it must be absent.
    pub version: Option<u64>,
    /// The test's line.
    pub causes: Causes<'a>,
}

/// A client has its answer.
#[derive(Debug, Clone, Copy)]
pub struct Answer<'a> {
    /// The number of the request.
    pub ask: u64,
    /// What it reads.
    pub text: Text<'a>,
    /// Since 2025: the version of the key.
    pub version: Option<u64>,
    /// In the lab's words: `OK`, `ErrVersion`, `ErrNoKey`, `ErrMaybe`. Empty in older editions.
    pub error: &'a [u8],
}

/// A value of a key. All of its letters stand for themselves in JSON.
#[derive(Debug, Clone, Copy)]
pub enum Text<'a> {
    /// There is none.
    Absent,
    /// It is too long for the trace.
    Unknown,
    /// It begins with so many bytes of the value in another request, and goes on like this.
    Told {
        /// The other request, and the number of bytes.
        after: Option<(u64, u64)>,
        /// The rest.
        rest: &'a [u8],
    },
}

impl<'a> Text<'a> {
    fn read(fields: &Object<'a>) -> Option<Self> {
        let Some(value) = fields.get("value") else {
            return Some(Self::Absent);
        };
        if value.text() == b"null" {
            return Some(Self::Unknown);
        }
        let after = fields.get("after").map(Value::pair);
        Some(Self::Told {
            after: after.map_or(Some(None), |pair| pair.map(Some))?,
            rest: value.name()?,
        })
    }
}

/// Reads a line with `ask`.
pub(super) fn ask<'a>(ask: u64, fields: &Object<'a>) -> Option<Ask<'a>> {
    Some(Ask {
        ask,
        client: fields.id("client")?,
        call: match fields.text("call") {
            b"Get" => Call::Get,
            b"Put" => Call::Put,
            b"Append" => Call::Append,
            b"Delete" => Call::Delete,
            b"Scan" => Call::Scan,
            _ => return None,
        },
        key: fields.text("key"),
        text: Text::read(fields)?,
        version: fields.number("version"),
        causes: fields.causes(),
    })
}

/// Reads a line with `answer`.
pub(super) fn answer<'a>(ask: u64, fields: &Object<'a>) -> Option<Answer<'a>> {
    Some(Answer {
        ask,
        text: Text::read(fields)?,
        version: fields.number("version"),
        error: fields.text("error"),
    })
}

/// A request in all its life.
#[derive(Debug, Clone)]
pub(super) struct ClientRequest {
    pub(super) ask: u64,
    pub(super) client: u32,
    pub(super) call: Call,
    pub(super) key: Box<[u8]>,
    /// What it wrote, or read.
    pub(super) text: Vec<u8>,
    /// Since 2025: the version that the key had to have, or the one that was read; 0 if the key was
    /// absent.
    pub(super) version: Option<u64>,
    pub(super) outcome: Outcome,
    /// When it was asked and answered.
    pub(super) asked: Instant,
    pub(super) answered: Option<Instant>,
    /// The test's line.
    pub(super) code: Option<Code>,
}

/// A place in the trace. Only the order of lines counts, because some take no time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Instant {
    pub(super) line: u64,
    pub(super) us: u64,
}

/// What is known of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    /// It may have happened, or will, or never.
    Unknown,
    Done,
    /// It had no effect: the key had another version.
    Refused,
}

impl ClientRequest {
    /// Whether it was answered before another request was asked.
    pub(super) fn is_before(&self, other: &Self) -> bool {
        self.answered.is_some_and(|answered| answered < other.asked)
    }

    /// Whether it can have changed the key.
    pub(super) fn can_write(&self) -> bool {
        !self.call.is_read() && self.outcome != Outcome::Refused
    }
}

//! Explains in one sentence why a client response is not linearizable.
//!
//! `linearizability` has already proved that no ordering of the requests is valid. A more specific
//! explanation is given only if a few requests prove it by themselves.

use i18n::Message;
use serde::{Deserialize, Serialize};
use trace::Call;

use crate::describe::message;

use super::outcome::{BrokenRule, Event, Moment};
use super::request::{ClientRequest, Outcome};

/// A response that violates linearizability.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct WrongAnswer {
    flaw: Flaw,
    call: Call,
    client: u32,
    key: String,
    version: u64,
    /// The client that issued the conflicting request.
    other: u32,
}

/// The kind of anomaly.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum Flaw {
    /// A read misses an earlier write.
    MissesPut,
    MissesAppend,
    /// A read misses a value that an earlier read returned.
    MissesRead,
    /// A read contains the same append twice.
    AppendedTwice,
    /// A read returns a value that was never written.
    Unwritten,
    /// A read returns the value of a rejected put.
    RefusedPut,
    /// Two puts succeed with the same expected version.
    TwoPuts,
    /// A put is rejected even though its version matches.
    PutFits,
    /// Only the history as a whole proves the violation.
    NoOrder,
}

/// A client request or response.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Exchange {
    call: Call,
    key: String,
    text: String,
    state: Phase,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum Phase {
    Asks,
    Done,
    Refused,
}

/// Explains why the history of a key is not linearizable. `wrong` is the first request that cannot
/// be linearized, and `others` are the remaining requests for the key.
pub(super) fn explain<'a>(wrong: &'a ClientRequest, others: &[&'a ClientRequest]) -> BrokenRule {
    let all: Vec<&ClientRequest> = others.iter().copied().chain([wrong]).collect();
    let refused = all.iter().copied();
    let refused = refused.filter_map(|read| Some((read, refused_put(read, &all)?)));
    let refused = refused.min_by_key(|(read, _)| read.asked);
    let wrong = refused.map_or(wrong, |(read, _)| read);
    let found = match (wrong.call, wrong.version) {
        _ if refused.is_some() => refused.map(|(_, put)| (Flaw::RefusedPut, put)),
        (Call::Get, Some(version)) => read_of_version(wrong, version, others),
        (Call::Get | Call::Scan, None) => read(wrong, others),
        (_, Some(version)) => put(wrong, version, others),
        _ => None,
    };
    let (flaw, proof) = found.map_or((Flaw::NoOrder, None), |(flaw, proof)| (flaw, Some(proof)));
    let mut moments: Vec<(u64, Moment)> = Vec::new();
    let mut add = |request: &ClientRequest, is_answer: bool| {
        let at = if is_answer { request.answered } else { None };
        let at = at.unwrap_or(request.asked);
        moments.push((at.line, moment(request, at.us, is_answer)));
    };
    if let Some(proof) = proof {
        add(proof, proof.answered.is_some());
    }
    // The trace does not record when a scan started.
    if wrong.call != Call::Scan {
        add(wrong, false);
    }
    add(wrong, true);
    moments.sort_by_key(|(line, _)| *line);
    let moments = moments.into_iter().map(|(_, moment)| moment).collect();
    let answer = WrongAnswer {
        flaw,
        call: wrong.call,
        client: wrong.client,
        key: shown(&wrong.key),
        version: wrong.version.unwrap_or(0),
        other: proof.map_or(0, |proof| proof.client),
    };
    BrokenRule::of_answer(answer, moments)
}

type Proof<'a> = Option<(Flaw, &'a ClientRequest)>;

/// Returns the most recent request, which makes the clearest evidence.
fn newest<'a>(requests: impl Iterator<Item = &'a &'a ClientRequest>) -> Option<&'a ClientRequest> {
    let found = requests.max_by_key(|request| request.answered.unwrap_or(request.asked));
    found.copied()
}

/// Explains a bad read in a lab edition without versions.
fn read<'a>(wrong: &ClientRequest, others: &'a [&'a ClientRequest]) -> Proof<'a> {
    let writes = || others.iter().filter(|one| one.can_write());
    let appends = || writes().filter(|one| one.call == Call::Append);
    // Whether only appends can have changed the key after `since`.
    let is_last_put = |since: &ClientRequest| {
        let mut puts = writes().filter(|one| one.call != Call::Append && one.ask != since.ask);
        puts.all(|put| put.is_before(since))
    };
    let earlier = || others.iter().filter(|one| one.is_before(wrong));
    let is_missed = |one: &&&ClientRequest| {
        one.can_write() && one.call != Call::Delete && !contains(&wrong.text, &one.text)
    };
    if let Some(missed) = newest(earlier().filter(|one| is_missed(one) && is_last_put(one))) {
        let flaw = match missed.call {
            Call::Append => Flaw::MissesAppend,
            _ => Flaw::MissesPut,
        };
        return Some((flaw, missed));
    }
    let is_twice = |one: &&&ClientRequest| {
        let others = || writes().filter(|other| other.ask != one.ask);
        count(&wrong.text, &one.text) > 1 && !others().any(|other| contains(&other.text, &one.text))
    };
    if let Some(twice) = newest(appends().filter(is_twice)) {
        return Some((Flaw::AppendedTwice, twice));
    }
    let has_read = |one: &&&ClientRequest| one.call == Call::Get && is_last_put(one);
    let lacks = |one: &&&ClientRequest| has_read(one) && !wrong.text.starts_with(&one.text);
    if let Some(read) = newest(earlier().filter(lacks)) {
        return Some((Flaw::MissesRead, read));
    }
    if appends().next().is_some() {
        return None;
    }
    // The requests that may have written a value. The initial empty value has no writer.
    let authors = |text: &Vec<u8>| {
        let text = text.clone();
        writes().filter(move |one| one.text == text)
    };
    let is_older = |than: &ClientRequest| authors(&wrong.text).all(|one| one.is_before(than));
    if !wrong.text.is_empty() && authors(&wrong.text).next().is_none() {
        return Some((Flaw::Unwritten, newest(earlier())?));
    }
    let missed = |one: &&&ClientRequest| one.can_write() && one.text != wrong.text && is_older(one);
    if let Some(missed) = newest(earlier().filter(missed)) {
        return Some((Flaw::MissesPut, missed));
    }
    let is_newer = |one: &&&ClientRequest| {
        let mut authors = authors(&one.text).peekable();
        one.call == Call::Get
            && one.text != wrong.text
            && authors.peek().is_some()
            && authors.all(|author| is_older(author))
    };
    newest(earlier().filter(is_newer)).map(|read| (Flaw::MissesRead, read))
}

/// Explains a bad read that returned `version`.
fn read_of_version<'a>(
    wrong: &ClientRequest,
    version: u64,
    others: &'a [&'a ClientRequest],
) -> Proof<'a> {
    let is_done = |one: &&&ClientRequest| one.outcome == Outcome::Done;
    let earlier = || {
        others
            .iter()
            .filter(|one| one.is_before(wrong))
            .filter(is_done)
    };
    let missed = earlier().filter(|one| one.call == Call::Put && one.version >= Some(version));
    if let Some(missed) = newest(missed) {
        return Some((Flaw::MissesPut, missed));
    }
    let newer = earlier().filter(|one| one.call == Call::Get && one.version > Some(version));
    if let Some(read) = newest(newer) {
        return Some((Flaw::MissesRead, read));
    }
    let is_author = |one: &&ClientRequest| one.call == Call::Put && one.text == wrong.text;
    if version == 0 || others.iter().any(is_author) {
        return None;
    }
    Some((Flaw::Unwritten, newest(earlier())?))
}

/// Returns the put that wrote the value of `read`, if that put was reported as rejected.
fn refused_put<'a>(read: &ClientRequest, all: &[&'a ClientRequest]) -> Option<&'a ClientRequest> {
    let before = read
        .version
        .filter(|_| read.call == Call::Get)?
        .checked_sub(1)?;
    let is_author = |one: &&&ClientRequest| {
        one.call == Call::Put && one.version == Some(before) && one.text == read.text
    };
    let authors = || all.iter().filter(is_author);
    match authors().any(|one| one.can_write()) {
        true => None,
        false => authors().next().copied(),
    }
}

/// Explains a bad result of a put that expected `version`.
fn put<'a>(wrong: &ClientRequest, version: u64, others: &'a [&'a ClientRequest]) -> Proof<'a> {
    let puts = || {
        others
            .iter()
            .filter(|one| one.call == Call::Put && one.can_write())
    };
    let at = |version| puts().filter(move |one| one.version == Some(version));
    if wrong.outcome == Outcome::Done {
        let done = at(version).filter(|one| one.outcome == Outcome::Done);
        return newest(done).map(|other| (Flaw::TwoPuts, other));
    }
    // Look for proof that the key had this version and that no other put can have changed it.
    let gives = |one: &&&ClientRequest| match one.call {
        Call::Get => one.version == Some(version),
        _ => one.version.map(|before| before.saturating_add(1)) == Some(version),
    };
    let earlier = others.iter().filter(|one| one.is_before(wrong));
    let known = newest(
        earlier
            .filter(|one| one.outcome == Outcome::Done)
            .filter(gives),
    )?;
    at(version)
        .next()
        .is_none()
        .then_some((Flaw::PutFits, known))
}

fn contains(text: &[u8], part: &[u8]) -> bool {
    part.is_empty() || count(text, part) > 0
}

/// Counts the non-overlapping occurrences of `part`.
fn count(text: &[u8], part: &[u8]) -> usize {
    let (mut at, mut count) = (0, 0);
    while let Some(first) = part.first()
        && let Some(next) = text[at..].iter().position(|byte| byte == first)
    {
        at += next;
        let is_here = text[at..].starts_with(part);
        count += usize::from(is_here);
        at += if is_here { part.len() } else { 1 };
    }
    count
}

fn moment(request: &ClientRequest, us: u64, is_answer: bool) -> Moment {
    let state = match request.outcome {
        Outcome::Refused if is_answer => Phase::Refused,
        _ if is_answer => Phase::Done,
        _ => Phase::Asks,
    };
    Moment {
        us,
        server: request.client,
        is_proof: is_answer,
        code: request.code.clone(),
        event: Event::Client(Exchange {
            call: request.call,
            key: shown(&request.key),
            text: shown(&request.text),
            state,
        }),
    }
}

/// Maximum characters shown of a key or value. The end is kept, because it is the newest part.
const SHOWN_MAX: usize = 24;

/// Decodes raftkit's percent-encoding (such as `%22`) and truncates the text for display.
fn shown(text: &[u8]) -> String {
    let mut bytes = Vec::new();
    let mut left = text;
    while let Some((first, rest)) = left.split_first() {
        let code = rest.get(..2).filter(|_| *first == b'%');
        let code = code.and_then(|code| std::str::from_utf8(code).ok());
        let byte = code.and_then(|code| u8::from_str_radix(code, 16).ok());
        bytes.push(byte.unwrap_or(*first));
        left = if byte.is_some() { &rest[2..] } else { rest };
    }
    let text = String::from_utf8_lossy(&bytes);
    let count = text.chars().count();
    if count <= SHOWN_MAX {
        return text.into_owned();
    }
    let end: String = text.chars().skip(count - SHOWN_MAX).collect();
    format!("…{end}")
}

impl WrongAnswer {
    pub(super) fn title(&self) -> Message {
        let call = match self.call {
            Call::Get => "Get",
            Call::Put => "Put",
            Call::Append => "Append",
            Call::Delete => "Delete",
            Call::Scan => "Scan",
        };
        let text = match self.flaw {
            Flaw::MissesPut if self.call == Call::Scan => "rule-client-scan-misses",
            Flaw::MissesPut => "rule-client-misses-put",
            Flaw::MissesAppend => "rule-client-misses-append",
            Flaw::MissesRead => "rule-client-misses-read",
            Flaw::AppendedTwice => "rule-client-appended-twice",
            Flaw::Unwritten => "rule-client-unwritten",
            Flaw::RefusedPut => "rule-client-rejected-put",
            Flaw::TwoPuts => "rule-client-two-puts",
            Flaw::PutFits => "rule-client-valid-put-rejected",
            Flaw::NoOrder => "rule-client-not-linearizable",
        };
        let request = format!("{call}({})", self.key);
        let (client, other) = (self.client.to_string(), self.other.to_string());
        let (version, key) = (self.version.to_string(), self.key.as_str());
        message!(text, request, client, other, version, key)
    }

    /// Returns the message keys of the run-independent summary and of the advice.
    pub(super) const fn kind(&self) -> (&'static str, &'static str) {
        match self.flaw {
            Flaw::MissesPut if matches!(self.call, Call::Scan) => {
                ("summary-client-misses", "advice-client-scan-after-writes")
            }
            Flaw::MissesPut | Flaw::MissesAppend | Flaw::MissesRead => {
                ("summary-client-misses", "advice-client-read-by-log")
            }
            Flaw::AppendedTwice => ("summary-client-twice", "advice-client-deduplicate"),
            Flaw::Unwritten => ("summary-client-unwritten", "advice-client-match-request"),
            Flaw::RefusedPut => ("summary-client-rejected", "advice-client-return-maybe"),
            Flaw::TwoPuts => ("summary-client-two-puts", "advice-client-compare-version"),
            Flaw::PutFits => (
                "summary-client-valid-put-rejected",
                "advice-client-compare-version",
            ),
            Flaw::NoOrder => (
                "summary-client-not-linearizable",
                "advice-client-match-request",
            ),
        }
    }
}

impl Exchange {
    /// Describes the client's request or response.
    pub(super) fn title(&self, client: u32) -> Message {
        let text = match (self.call, self.state) {
            (Call::Get, Phase::Asks) => "event-client-requests",
            (Call::Get, _) if self.text.is_empty() => "event-client-reads-nothing",
            (Call::Get, _) => "event-client-reads",
            (Call::Delete, _) => "event-client-deletes",
            (Call::Scan, _) => "event-client-scan-lacks",
            (_, Phase::Refused) => "event-client-is-rejected",
            (Call::Put, Phase::Asks) => "event-client-puts",
            (Call::Put, _) => "event-client-has-put",
            (Call::Append, Phase::Asks) => "event-client-appends",
            (Call::Append, _) => "event-client-has-appended",
        };
        let (key, value) = (self.key.as_str(), self.text.as_str());
        message!(text, client = u64::from(client), key, value)
    }
}

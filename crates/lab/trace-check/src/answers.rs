//! Explains in one sentence why a client response is not linearizable.
//!
//! `linearizability` has already proved that no ordering of the requests is valid. A more specific
//! explanation is given only if a few requests prove it by themselves.

use i18n::Message;
use memchr::memmem;
use serde::{Deserialize, Serialize};
use trace::Call;

use crate::text::message;

use crate::outcome::{Event, Moment, TraceViolation, ViolationKind};
use crate::request::{ClientRequest, Outcome};

/// A response that violates linearizability.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct InvalidResponse {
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
    /// A read does not reflect a put that completed before the read started.
    MissesPut,
    MissesAppend,
    /// A read returns an older value than an earlier read did.
    MissesRead,
    /// A read contains the same append twice.
    AppendedTwice,
    /// A read returns a value that was never written.
    Unwritten,
    /// A read returns the value of a rejected put.
    RefusedPut,
    /// Two puts succeed with the same expected version.
    TwoPuts,
    /// A put is rejected even though its expected version matches the version of the key.
    PutFits,
    /// The history is not linearizable, but no small set of requests explains why.
    NoOrder,
}

/// A client request or response.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Exchange {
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
pub(crate) fn explain_invalid_response<'a>(
    wrong: &'a ClientRequest,
    others: &[&'a ClientRequest],
) -> TraceViolation {
    let all: Vec<&ClientRequest> = others.iter().copied().chain([wrong]).collect();
    let rejected = all.iter().copied();
    let rejected = rejected.filter_map(|read| Some((read, find_rejected_put(read, &all)?)));
    let rejected = rejected.min_by_key(|(read, _)| read.invoked);
    let wrong = rejected.map_or(wrong, |(read, _)| read);
    let found = match (wrong.call, wrong.version) {
        _ if rejected.is_some() => rejected.map(|(_, put)| (Flaw::RefusedPut, put)),
        (Call::Get, Some(version)) => explain_versioned_read(wrong, version, others),
        (Call::Get | Call::Scan, None) => explain_unversioned_read(wrong, others),
        (_, Some(version)) => explain_versioned_put(wrong, version, others),
        _ => None,
    };
    let (flaw, proof) = found.map_or((Flaw::NoOrder, None), |(flaw, proof)| (flaw, Some(proof)));
    let mut moments: Vec<(u64, Moment)> = Vec::new();
    let mut add = |request: &ClientRequest, is_response: bool| {
        let at = if is_response { request.completed } else { None };
        let at = at.unwrap_or(request.invoked);
        moments.push((at.line, build_client_moment(request, at.us, is_response)));
    };
    if let Some(proof) = proof {
        add(proof, proof.completed.is_some());
    }
    // The trace does not record when a scan started.
    if wrong.call != Call::Scan {
        add(wrong, false);
    }
    add(wrong, true);
    moments.sort_by_key(|(line, _)| *line);
    let moments = moments.into_iter().map(|(_, moment)| moment).collect();
    let response = InvalidResponse {
        flaw,
        call: wrong.call,
        client: wrong.client,
        key: format_value(&wrong.key),
        version: wrong.version.unwrap_or(0),
        other: proof.map_or(0, |proof| proof.client),
    };
    TraceViolation::new(ViolationKind::Answer(response), moments)
}

type Proof<'a> = Option<(Flaw, &'a ClientRequest)>;

/// Returns the most recent of the given requests, because it is the clearest evidence to show.
fn most_recent_request<'a>(
    requests: impl Iterator<Item = &'a &'a ClientRequest>,
) -> Option<&'a ClientRequest> {
    let found = requests.max_by_key(|request| request.completed.unwrap_or(request.invoked));
    found.copied()
}

/// Explains a non-linearizable read of a key without versions, as in the labs before 2025.
fn explain_unversioned_read<'a>(
    wrong: &ClientRequest,
    others: &'a [&'a ClientRequest],
) -> Proof<'a> {
    let writes = || others.iter().filter(|req| req.can_write());
    let appends = || writes().filter(|req| req.call == Call::Append);
    // Whether all other puts and deletes completed before the request `since` started, so that only
    // appends can have changed the key afterward.
    let is_last_put = |since: &ClientRequest| {
        let mut puts = writes().filter(|req| req.call != Call::Append && req.id != since.id);
        puts.all(|put| put.is_before(since))
    };
    let earlier = || others.iter().filter(|req| req.is_before(wrong));
    let is_missed = |req: &&&ClientRequest| {
        req.can_write() && req.call != Call::Delete && !contains_bytes(&wrong.text, &req.text)
    };
    if let Some(missed) =
        most_recent_request(earlier().filter(|req| is_missed(req) && is_last_put(req)))
    {
        let flaw = match missed.call {
            Call::Append => Flaw::MissesAppend,
            _ => Flaw::MissesPut,
        };
        return Some((flaw, missed));
    }
    let is_twice = |req: &&&ClientRequest| {
        let others = || writes().filter(|other| other.id != req.id);
        !req.text.is_empty()
            && memmem::find_iter(&wrong.text, &req.text).count() > 1
            && !others().any(|other| contains_bytes(&other.text, &req.text))
    };
    if let Some(twice) = most_recent_request(appends().filter(is_twice)) {
        return Some((Flaw::AppendedTwice, twice));
    }
    let has_read = |req: &&&ClientRequest| req.call == Call::Get && is_last_put(req);
    let lacks = |req: &&&ClientRequest| has_read(req) && !wrong.text.starts_with(&req.text);
    if let Some(read) = most_recent_request(earlier().filter(lacks)) {
        return Some((Flaw::MissesRead, read));
    }
    if appends().next().is_some() {
        return None;
    }
    // Returns the requests that may have written a value. The initial empty value has no writer.
    let writers = |text: &Vec<u8>| {
        let text = text.clone();
        writes().filter(move |req| req.text == text)
    };
    let is_older = |than: &ClientRequest| writers(&wrong.text).all(|req| req.is_before(than));
    if !wrong.text.is_empty() && writers(&wrong.text).next().is_none() {
        return Some((Flaw::Unwritten, most_recent_request(earlier())?));
    }
    let missed = |req: &&&ClientRequest| req.can_write() && req.text != wrong.text && is_older(req);
    if let Some(missed) = most_recent_request(earlier().filter(missed)) {
        return Some((Flaw::MissesPut, missed));
    }
    let is_newer = |req: &&&ClientRequest| {
        let mut writers = writers(&req.text).peekable();
        req.call == Call::Get
            && req.text != wrong.text
            && writers.peek().is_some()
            && writers.all(|writer| is_older(writer))
    };
    most_recent_request(earlier().filter(is_newer)).map(|read| (Flaw::MissesRead, read))
}

/// Explains a non-linearizable read that returned `version`.
fn explain_versioned_read<'a>(
    wrong: &ClientRequest,
    version: u64,
    others: &'a [&'a ClientRequest],
) -> Proof<'a> {
    let is_done = |req: &&&ClientRequest| req.outcome == Outcome::Done;
    let earlier = || others.iter().filter(|req| req.is_before(wrong)).filter(is_done);
    let missed = earlier().filter(|req| req.call == Call::Put && req.version >= Some(version));
    if let Some(missed) = most_recent_request(missed) {
        return Some((Flaw::MissesPut, missed));
    }
    let newer = earlier().filter(|req| req.call == Call::Get && req.version > Some(version));
    if let Some(read) = most_recent_request(newer) {
        return Some((Flaw::MissesRead, read));
    }
    let is_writer = |req: &&ClientRequest| req.call == Call::Put && req.text == wrong.text;
    if version == 0 || others.iter().any(is_writer) {
        return None;
    }
    Some((Flaw::Unwritten, most_recent_request(earlier())?))
}

/// Returns the put that wrote the value returned by `read`, but only if the server reported that
/// put as rejected.
fn find_rejected_put<'a>(
    read: &ClientRequest,
    all: &[&'a ClientRequest],
) -> Option<&'a ClientRequest> {
    let before = read.version.filter(|_| read.call == Call::Get)?.checked_sub(1)?;
    let is_writer = |req: &&&ClientRequest| {
        req.call == Call::Put && req.version == Some(before) && req.text == read.text
    };
    let writers = || all.iter().filter(is_writer);
    match writers().any(|req| req.can_write()) {
        true => None,
        false => writers().next().copied(),
    }
}

/// Explains the non-linearizable result of a put that expected `version`.
fn explain_versioned_put<'a>(
    wrong: &ClientRequest,
    version: u64,
    others: &'a [&'a ClientRequest],
) -> Proof<'a> {
    let puts = || others.iter().filter(|req| req.call == Call::Put && req.can_write());
    let at = |version| puts().filter(move |req| req.version == Some(version));
    if wrong.outcome == Outcome::Done {
        let done = at(version).filter(|req| req.outcome == Outcome::Done);
        return most_recent_request(done).map(|other| (Flaw::TwoPuts, other));
    }
    // Look for proof that the key had this version and that no other put can have changed it.
    let proves_version = |req: &&&ClientRequest| match req.call {
        Call::Get => req.version == Some(version),
        _ => req.version.map(|before| before.saturating_add(1)) == Some(version),
    };
    let earlier = others.iter().filter(|req| req.is_before(wrong));
    let known = most_recent_request(
        earlier.filter(|req| req.outcome == Outcome::Done).filter(proves_version),
    )?;
    at(version).next().is_none().then_some((Flaw::PutFits, known))
}

fn contains_bytes(text: &[u8], part: &[u8]) -> bool {
    memmem::find(text, part).is_some()
}

fn build_client_moment(request: &ClientRequest, us: u64, is_response: bool) -> Moment {
    let state = match request.outcome {
        Outcome::Rejected if is_response => Phase::Refused,
        _ if is_response => Phase::Done,
        _ => Phase::Asks,
    };
    Moment {
        us,
        server: request.client,
        is_proof: is_response,
        code: request.code.clone(),
        event: Event::Client(Exchange {
            call: request.call,
            key: format_value(&request.key),
            text: format_value(&request.text),
            state,
        }),
    }
}

/// Maximum number of characters displayed for a key or value. Truncation keeps the end, which holds
/// the most recent appends.
const MAX_DISPLAY_CHARS: usize = 24;

/// Decodes raftkit's percent-encoding (such as `%22`) and truncates the text for display.
fn format_value(text: &[u8]) -> String {
    let mut bytes = Vec::new();
    let mut remaining = text;
    while let Some((first, rest)) = remaining.split_first() {
        let code = rest.get(..2).filter(|_| *first == b'%');
        let code = code.and_then(|code| std::str::from_utf8(code).ok());
        let byte = code.and_then(|code| u8::from_str_radix(code, 16).ok());
        bytes.push(byte.unwrap_or(*first));
        remaining = if byte.is_some() { &rest[2..] } else { rest };
    }
    let text = String::from_utf8_lossy(&bytes);
    let count = text.chars().count();
    if count <= MAX_DISPLAY_CHARS {
        return text.into_owned();
    }
    let end: String = text.chars().skip(count - MAX_DISPLAY_CHARS).collect();
    format!("…{end}")
}

impl InvalidResponse {
    pub(crate) fn title(&self) -> Message {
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
        let request = format!("{:?}({})", self.call, self.key);
        let (client, other) = (self.client.to_string(), self.other.to_string());
        let (version, key) = (self.version.to_string(), self.key.as_str());
        message!(text, request, client, other, version, key)
    }

    /// Returns the message keys for a generic summary of this kind of violation and for advice on
    /// fixing it.
    pub(crate) const fn summary_keys(&self) -> (&'static str, &'static str) {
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
            Flaw::PutFits => ("summary-client-valid-put-rejected", "advice-client-compare-version"),
            Flaw::NoOrder => ("summary-client-not-linearizable", "advice-client-match-request"),
        }
    }
}

impl Exchange {
    /// Describes the client's request or response.
    pub(crate) fn title(&self, client: u32) -> Message {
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

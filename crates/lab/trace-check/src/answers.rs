//! Explains in one sentence why a client response is not linearizable.
//!
//! `linearizability` has already proved that no ordering of the requests is valid. A more specific
//! explanation is given only if a few requests prove it by themselves.

use i18n::{Key, Message, key, message};
use memchr::memmem;
use serde::{Deserialize, Serialize};
use trace::Call;

use crate::outcome::{Event, Moment, TraceViolation, ViolationKind};
use crate::request::{ClientRequest, Instant, RequestOutcome};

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
pub(crate) enum Flaw {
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
pub(crate) enum Phase {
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
    let read_of_rejected_put = all
        .iter()
        .filter_map(|&read| Some((read, find_rejected_put(read, &all)?)))
        .min_by_key(|(read, _)| read.invoked);
    let (wrong, found) = match read_of_rejected_put {
        Some((read, put)) => (read, Some((Flaw::RefusedPut, put))),
        None => (wrong, find_flaw(wrong, others)),
    };
    let flaw = found.map_or(Flaw::NoOrder, |(flaw, _)| flaw);
    let proof = found.map(|(_, proof)| proof);
    let moments = build_moments(wrong, proof);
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

/// A flaw, and the other request that proves it.
type Proof<'a> = Option<(Flaw, &'a ClientRequest)>;

fn find_flaw<'a>(wrong: &ClientRequest, others: &'a [&'a ClientRequest]) -> Proof<'a> {
    match (wrong.call, wrong.version) {
        (Call::Get, Some(version)) => explain_versioned_read(wrong, version, others),
        (Call::Get | Call::Scan, None) => explain_unversioned_read(wrong, others),
        (_, Some(version)) => explain_versioned_put(wrong, version, others),
        _ => None,
    }
}

/// Returns the events of both requests in trace order.
fn build_moments(wrong: &ClientRequest, proof: Option<&ClientRequest>) -> Vec<Moment> {
    let mut events: Vec<(Instant, &ClientRequest, bool)> = Vec::new();
    if let Some(proof) = proof {
        events.push((proof.latest_instant(), proof, proof.completed.is_some()));
    }
    // The trace does not record when a scan started.
    if wrong.call != Call::Scan {
        events.push((wrong.invoked, wrong, false));
    }
    events.push((wrong.latest_instant(), wrong, true));
    events.sort_by_key(|(at, ..)| at.line);
    events
        .into_iter()
        .map(|(at, request, is_response)| build_client_moment(request, at.us, is_response))
        .collect()
}

/// Returns the most recent of the given requests, because it is the clearest evidence to show.
fn most_recent<'a>(requests: impl Iterator<Item = &'a ClientRequest>) -> Option<&'a ClientRequest> {
    requests.max_by_key(|request| request.latest_instant())
}

/// The requests that completed before `later` was invoked.
fn before<'a>(
    later: &ClientRequest,
    requests: &[&'a ClientRequest],
) -> impl Iterator<Item = &'a ClientRequest> {
    requests.iter().copied().filter(|request| request.is_before(later))
}

/// The requests that may have modified the key.
fn writes<'a>(requests: &[&'a ClientRequest]) -> impl Iterator<Item = &'a ClientRequest> {
    requests.iter().copied().filter(|request| request.can_write())
}

/// Whether all other puts and deletes completed before `request` started, so that only appends can
/// have changed the key afterward.
fn follows_all_puts(request: &ClientRequest, all: &[&ClientRequest]) -> bool {
    writes(all)
        .filter(|write| write.call != Call::Append && write.id != request.id)
        .all(|put| put.is_before(request))
}

/// Explains a non-linearizable read of a key without versions, as in the labs before 2025.
fn explain_unversioned_read<'a>(wrong: &ClientRequest, others: &[&'a ClientRequest]) -> Proof<'a> {
    let missed_writes = before(wrong, others)
        .filter(|request| request.can_write() && request.call != Call::Delete)
        .filter(|write| {
            !contains_bytes(&wrong.text, &write.text) && follows_all_puts(write, others)
        });
    if let Some(missed) = most_recent(missed_writes) {
        let flaw = if missed.call == Call::Append { Flaw::MissesAppend } else { Flaw::MissesPut };
        return Some((flaw, missed));
    }
    let repeated_appends = writes(others)
        .filter(|write| write.call == Call::Append && is_repeated_in(wrong, write, others));
    if let Some(append) = most_recent(repeated_appends) {
        return Some((Flaw::AppendedTwice, append));
    }
    let longer_reads = before(wrong, others)
        .filter(|request| request.call == Call::Get && follows_all_puts(request, others))
        .filter(|read| !wrong.text.starts_with(&read.text));
    if let Some(read) = most_recent(longer_reads) {
        return Some((Flaw::MissesRead, read));
    }
    if writes(others).any(|write| write.call == Call::Append) {
        return None;
    }
    explain_read_without_appends(wrong, others)
}

/// Whether `read` returned the text of `append` twice, although no other request wrote that text.
fn is_repeated_in(read: &ClientRequest, append: &ClientRequest, all: &[&ClientRequest]) -> bool {
    !append.text.is_empty()
        && memmem::find_iter(&read.text, &append.text).count() > 1
        && !writes(all)
            .any(|other| other.id != append.id && contains_bytes(&other.text, &append.text))
}

/// Explains a non-linearizable read of a key whose value is always that of a single write.
fn explain_read_without_appends<'a>(
    wrong: &ClientRequest,
    others: &[&'a ClientRequest],
) -> Proof<'a> {
    // The initial empty value has no writer.
    let writers_of = |read: &ClientRequest| -> Vec<&ClientRequest> {
        writes(others).filter(|write| write.text == read.text).collect()
    };
    let sources = writers_of(wrong);
    if !wrong.text.is_empty() && sources.is_empty() {
        return Some((Flaw::Unwritten, most_recent(before(wrong, others))?));
    }
    let is_newer = |write: &ClientRequest| sources.iter().all(|source| source.is_before(write));
    let other_values = || before(wrong, others).filter(|request| request.text != wrong.text);
    let newer_writes = other_values().filter(|request| request.can_write() && is_newer(request));
    if let Some(missed) = most_recent(newer_writes) {
        return Some((Flaw::MissesPut, missed));
    }
    let newer_reads = other_values().filter(|request| request.call == Call::Get).filter(|read| {
        let writers = writers_of(read);
        !writers.is_empty() && writers.into_iter().all(is_newer)
    });
    most_recent(newer_reads).map(|read| (Flaw::MissesRead, read))
}

/// Explains a non-linearizable read that returned `version`.
fn explain_versioned_read<'a>(
    wrong: &ClientRequest,
    version: u64,
    others: &[&'a ClientRequest],
) -> Proof<'a> {
    let earlier =
        || before(wrong, others).filter(|request| request.outcome == RequestOutcome::Done);
    let missed_puts =
        earlier().filter(|request| request.call == Call::Put && request.version >= Some(version));
    if let Some(missed) = most_recent(missed_puts) {
        return Some((Flaw::MissesPut, missed));
    }
    let newer_reads =
        earlier().filter(|request| request.call == Call::Get && request.version > Some(version));
    if let Some(read) = most_recent(newer_reads) {
        return Some((Flaw::MissesRead, read));
    }
    let is_written = others.iter().any(|other| other.call == Call::Put && other.text == wrong.text);
    if version == 0 || is_written {
        return None;
    }
    Some((Flaw::Unwritten, most_recent(earlier())?))
}

/// Returns the put that wrote the value returned by `read`, but only if the server reported that
/// put as rejected.
fn find_rejected_put<'a>(
    read: &ClientRequest,
    all: &[&'a ClientRequest],
) -> Option<&'a ClientRequest> {
    let previous_version = read.version.filter(|_| read.call == Call::Get)?.checked_sub(1)?;
    let mut writers = all
        .iter()
        .copied()
        .filter(|request| request.call == Call::Put)
        .filter(|put| put.version == Some(previous_version) && put.text == read.text);
    if writers.clone().any(ClientRequest::can_write) { None } else { writers.next() }
}

/// Explains the non-linearizable result of a put that expected `version`.
fn explain_versioned_put<'a>(
    wrong: &ClientRequest,
    version: u64,
    others: &[&'a ClientRequest],
) -> Proof<'a> {
    let mut rivals =
        writes(others).filter(|write| write.call == Call::Put && write.version == Some(version));
    if wrong.outcome == RequestOutcome::Done {
        let done = rivals.filter(|put| put.outcome == RequestOutcome::Done);
        return most_recent(done).map(|other| (Flaw::TwoPuts, other));
    }
    // Look for proof that the key had this version and that no other put can have changed it.
    let proofs = before(wrong, others)
        .filter(|request| request.outcome == RequestOutcome::Done)
        .filter(|request| match request.call {
            Call::Get => request.version == Some(version),
            _ => request.version.map(|expected| expected.saturating_add(1)) == Some(version),
        });
    let proof = most_recent(proofs)?;
    rivals.next().is_none().then_some((Flaw::PutFits, proof))
}

fn contains_bytes(text: &[u8], part: &[u8]) -> bool {
    memmem::find(text, part).is_some()
}

fn build_client_moment(request: &ClientRequest, us: u64, is_response: bool) -> Moment {
    let state = match request.outcome {
        RequestOutcome::Rejected if is_response => Phase::Refused,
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
        let byte = rest
            .get(..2)
            .filter(|_| *first == b'%')
            .and_then(|code| std::str::from_utf8(code).ok())
            .and_then(|code| u8::from_str_radix(code, 16).ok());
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
            Flaw::MissesPut if self.call == Call::Scan => key!("rule-client-scan-misses"),
            Flaw::MissesPut => key!("rule-client-misses-put"),
            Flaw::MissesAppend => key!("rule-client-misses-append"),
            Flaw::MissesRead => key!("rule-client-misses-read"),
            Flaw::AppendedTwice => key!("rule-client-appended-twice"),
            Flaw::Unwritten => key!("rule-client-unwritten"),
            Flaw::RefusedPut => key!("rule-client-rejected-put"),
            Flaw::TwoPuts => key!("rule-client-two-puts"),
            Flaw::PutFits => key!("rule-client-valid-put-rejected"),
            Flaw::NoOrder => key!("rule-client-not-linearizable"),
        };
        message!(
            text,
            request = format!("{:?}({})", self.call, self.key),
            client = self.client.to_string(),
            other = self.other.to_string(),
            version = self.version.to_string(),
            key = self.key.as_str(),
        )
    }

    /// Returns the key of a summary that is the same for all responses with this flaw.
    pub(crate) const fn summary_key(&self) -> Key {
        match self.flaw {
            Flaw::MissesPut | Flaw::MissesAppend | Flaw::MissesRead => {
                key!("summary-client-misses")
            }
            Flaw::AppendedTwice => key!("summary-client-twice"),
            Flaw::Unwritten => key!("summary-client-unwritten"),
            Flaw::RefusedPut => key!("summary-client-rejected"),
            Flaw::TwoPuts => key!("summary-client-two-puts"),
            Flaw::PutFits => key!("summary-client-valid-put-rejected"),
            Flaw::NoOrder => key!("summary-client-not-linearizable"),
        }
    }
}

impl Exchange {
    /// Describes the client's request or response.
    pub(crate) fn title(&self, client: u32) -> Message {
        let text = match (self.call, self.state) {
            (Call::Get, Phase::Asks) => key!("event-client-requests"),
            (Call::Get, _) if self.text.is_empty() => key!("event-client-reads-nothing"),
            (Call::Get, _) => key!("event-client-reads"),
            (Call::Delete, _) => key!("event-client-deletes"),
            (Call::Scan, _) => key!("event-client-scan-lacks"),
            (_, Phase::Refused) => key!("event-client-is-rejected"),
            (Call::Put, Phase::Asks) => key!("event-client-puts"),
            (Call::Put, _) => key!("event-client-has-put"),
            (Call::Append, Phase::Asks) => key!("event-client-appends"),
            (Call::Append, _) => key!("event-client-has-appended"),
        };
        message!(
            text,
            client = u64::from(client),
            key = self.key.as_str(),
            value = self.text.as_str()
        )
    }
}

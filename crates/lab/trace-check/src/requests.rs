//! Collects the client history and checks it with `linearizability`.

use std::collections::{BTreeMap, BTreeSet};

use linearizability::{Action, Budget, History, Operation, Verdict, check};
use trace::{Call, Completion, Invocation, Line, StateLine, Text};

use crate::answers;
use crate::cluster::MAX_SERVERS;
use crate::outcome::TraceViolation;
use crate::request::{ClientRequest, Instant, RequestOutcome};

/// Maximum number of client requests checked. Later requests are ignored.
const MAX_REQUESTS: usize = 50_000;
/// Maximum total size of the recorded keys and values. Later requests are ignored.
const MAX_BYTES: usize = 32 << 20;
/// The search budget for a linearizability check. It keeps the check under one second, even in a
/// browser. Most checks need about 1% of these steps.
const SEARCH_BUDGET: Budget = Budget { steps: 10_000_000, cache_size: 1 << 17 };

/// The requests of all clients of a test.
#[derive(Debug, Default)]
pub(crate) struct Requests {
    /// The recorded requests, sorted by ID.
    all: Vec<ClientRequest>,
    lines: u64,
    bytes: usize,
    /// Whether a limit was reached, so that later requests are ignored.
    is_full: bool,
    /// Keys for which the trace omits at least one value, for example because it is too long.
    unknown: BTreeSet<Box<[u8]>>,
    /// The incarnation of each server that has started but not yet reported a state.
    starting: BTreeMap<u32, u64>,
    size: usize,
    /// Servers that started without persisted state. Cleared whenever a server starts with
    /// persisted state.
    empty_servers: BTreeSet<u32>,
}

impl Requests {
    /// Processes an event at time `us`, in microseconds.
    pub(crate) fn record(&mut self, us: u64, line: &Line<'_>) {
        self.lines += 1;
        let now = Instant { line: self.lines, us };
        match line {
            Line::Invocation(invocation) => self.on_invocation(now, invocation),
            Line::Completion(completion) => self.on_completion(now, completion),
            Line::Start { server, incarnation, size, .. } if is_checked_server(*server) => {
                self.starting.insert(*server, *incarnation);
                self.size = usize::try_from(*size).unwrap_or(usize::MAX);
            }
            Line::State(state) => self.on_state(state),
            _ => {}
        }
    }

    /// Detects a new cluster from the first state line of each server, and drops the completed
    /// requests if no server has persisted state.
    ///
    /// Pending requests are kept, because the same cluster may have restarted before persisting
    /// anything.
    fn on_state(&mut self, state: &StateLine<'_>) {
        if self.starting.get(&state.server) != Some(&state.incarnation) {
            return;
        }
        self.starting.remove(&state.server);
        if state.term > 0 || state.last > Some(0) {
            self.empty_servers.clear();
            return;
        }
        self.empty_servers.insert(state.server);
        if self.empty_servers.len() >= self.size {
            self.empty_servers.clear();
            self.all.retain(|request| request.completed.is_none());
        }
    }

    fn on_invocation(&mut self, now: Instant, invocation: &Invocation<'_>) {
        let is_old = self.all.last().is_some_and(|last| last.id >= invocation.id);
        if is_old || !self.has_room() {
            return;
        }
        let text = self.decode_value(invocation.key, invocation.text);
        self.bytes += invocation.key.len();
        self.all.push(ClientRequest {
            id: invocation.id,
            client: invocation.client,
            call: invocation.call,
            key: invocation.key.into(),
            text,
            version: invocation.version,
            outcome: RequestOutcome::Unknown,
            invoked: now,
            completed: None,
            code: invocation.causes.location(),
        });
    }

    fn on_completion(&mut self, now: Instant, completion: &Completion<'_>) {
        let nth = self.index_of(completion.id).filter(|_| self.has_room());
        let Some(nth) = nth else {
            return;
        };
        let request = &mut self.all[nth];
        let has_versions = request.version.or(completion.version).is_some();
        request.outcome = match (request.call, completion.error) {
            (_, "OK") | (Call::Get, "ErrNoKey") => RequestOutcome::Done,
            (_, "") if !has_versions => RequestOutcome::Done,
            (Call::Put, "ErrVersion" | "ErrNoKey") if request.version.is_some() => {
                RequestOutcome::Rejected
            }
            _ => RequestOutcome::Unknown,
        };
        if request.outcome != RequestOutcome::Unknown {
            request.completed = Some(now);
        }
        if request.call == Call::Get && completion.error == "ErrNoKey" {
            request.version = Some(0);
        } else if request.call == Call::Get {
            request.version = completion.version;
            let key = request.key.clone();
            self.all[nth].text = self.decode_value(&key, completion.text);
        }
    }

    /// Whether more requests can be recorded. Once full, the history stays full, because later
    /// responses may depend on dropped requests.
    fn has_room(&mut self) -> bool {
        self.is_full |= self.all.len() >= MAX_REQUESTS || self.bytes > MAX_BYTES;
        !self.is_full
    }

    /// Returns the index of the request with this ID.
    fn index_of(&self, id: u64) -> Option<usize> {
        self.all.binary_search_by_key(&id, |request| request.id).ok()
    }

    /// Decodes a prefix-compressed value, which may refer to the value of an earlier request.
    fn decode_value(&mut self, key: &[u8], text: Text<'_>) -> Vec<u8> {
        let value = match text {
            Text::Absent => Some(Vec::new()),
            Text::Unknown => None,
            Text::Known { after, rest } => {
                let prefix = after.map_or(Some(&[][..]), |(id, length)| {
                    let text = &self.all[self.index_of(id)?].text;
                    text.get(..usize::try_from(length).ok()?)
                });
                prefix.map(|prefix| [prefix, rest].concat())
            }
        };
        if value.is_none() {
            self.unknown.insert(key.into());
        }
        let value = value.unwrap_or_default();
        self.bytes += value.len();
        value
    }

    /// Returns the first linearizability violation, or `None` if there is none or the check is
    /// inconclusive.
    pub(crate) fn check_linearizability(&self) -> Option<TraceViolation> {
        let checked: Vec<&ClientRequest> = self
            .all
            .iter()
            .filter(|request| !request.call.is_read() || request.outcome == RequestOutcome::Done)
            .filter(|request| !self.unknown.contains(&request.key))
            .collect();
        let has_versions = checked.iter().any(|request| request.version.is_some());
        let history = History::new(to_linearizability_operations(&checked)).ok()?;
        // In labs without versions, reading a missing key returns an empty string.
        let report = check(&history.with_absent_as_empty(!has_versions), SEARCH_BUDGET);
        let Verdict::NotLinearizable { key, blocked, .. } = report.verdict else {
            return None;
        };
        let wrong = checked[blocked];
        let others = checked.into_iter().filter(|other| *other.key == *key && other.id != wrong.id);
        Some(answers::explain_invalid_response(wrong, &others.collect::<Vec<_>>()))
    }
}

fn is_checked_server(server: u32) -> bool {
    usize::try_from(server).is_ok_and(|id| id < MAX_SERVERS)
}

/// Encodes a value with its version. Callers pass empty `text` for a value that was never observed,
/// so that all puts that could have written it are equivalent.
fn encode_versioned(version: u64, text: &[u8]) -> Vec<u8> {
    [&version.to_be_bytes(), text].concat()
}

/// The value of each key at each version, where known.
struct VersionedValues<'a>(BTreeMap<(&'a [u8], u64), &'a [u8]>);

impl<'a> VersionedValues<'a> {
    fn new(requests: &[&'a ClientRequest]) -> Self {
        let mut values = BTreeMap::new();
        // A put creates the version after the one that it expects. Reads take precedence.
        for (call, offset) in [(Call::Put, 1), (Call::Get, 0)] {
            for request in requests.iter().filter(|request| request.call == call) {
                if let (RequestOutcome::Done, Some(version)) = (request.outcome, request.version) {
                    values.insert((&*request.key, version.saturating_add(offset)), &*request.text);
                }
            }
        }
        Self(values)
    }

    fn to_action(&self, request: &ClientRequest) -> Action {
        let value = request.text.clone();
        match (request.call, request.version) {
            (Call::Get, None) | (Call::Scan, _) => Action::Get { value: Some(value) },
            (Call::Get, Some(0)) => Action::Get { value: None },
            (Call::Get, Some(version)) => {
                Action::Get { value: Some(encode_versioned(version, &value)) }
            }
            (Call::Put, Some(version)) => {
                let old_value = self.0.get(&(&*request.key, version)).copied().unwrap_or_default();
                let next = version.saturating_add(1);
                let is_known = self.0.contains_key(&(&*request.key, next));
                Action::CompareAndSet {
                    expected: (version > 0).then(|| encode_versioned(version, old_value)),
                    value: encode_versioned(next, if is_known { &value } else { &[] }),
                    ok: request.outcome == RequestOutcome::Done,
                }
            }
            (Call::Put, None) => Action::Put { value },
            (Call::Append, _) => Action::Append { value },
            (Call::Delete, _) => Action::Delete,
        }
    }
}

fn to_linearizability_operations(requests: &[&ClientRequest]) -> Vec<Operation> {
    let values = VersionedValues::new(requests);
    // Give each request its own client ID, because the line numbers alone determine the order of
    // requests.
    (0..)
        .zip(requests)
        .map(|(client, request)| Operation {
            client,
            key: request.key.to_vec(),
            action: values.to_action(request),
            invoked: request.invoked.line,
            returned: request.completed.map(|completed| completed.line),
        })
        .collect()
}

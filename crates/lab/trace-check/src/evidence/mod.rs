//! Extracts the context of an event from the trace: the message that a server received, its state
//! changes, its persisted state, and the message that it sent. This module does no checking.

mod lines;

use trace::{
    Applied, Field, FieldNames, Fields, Line, Request, Saved, StateLine, Step, Value, store_of,
};

use self::lines::Lines;
use crate::outcome::{Event, Moment};
use crate::persisted::{SavedDifference, diff_saved_state};
use crate::rpc::{Position, Rpc};

/// Number of apply messages shown before the one that an event refers to.
const APPLY_CONTEXT_BEFORE: usize = 2;
/// Number of apply messages shown after the one that an event refers to.
const APPLY_CONTEXT_AFTER: usize = 1;

/// What a server received, changed, persisted and sent at one [`Moment`] of a violation.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Evidence {
    /// The server's resulting term and leader flag, or `None` if it has not reported a state.
    pub role: Option<(u64, Option<bool>)>,
    /// The message that the server received immediately before the event.
    pub received: Option<TracedMessage>,
    /// Whether the server was leader before and after the event. `None` unless the role or a
    /// leader's term changed.
    pub leads: Option<(bool, bool)>,
    /// The numeric fields that changed.
    pub changes: Vec<Change>,
    /// The resulting log, or `None` if the trace does not include it.
    pub log: Option<TermRuns>,
    /// The previous log, if it differs.
    pub old_log: Option<TermRuns>,
    /// Persisted values that differ from the in-memory state.
    pub saved: Vec<SavedDifference>,
    /// A side effect of the event, such as a timer reset or a write to disk.
    pub effect: Option<Effect>,
    /// The request or response that the server sent.
    pub sent: Option<TracedMessage>,
    /// The part of the evidence to highlight.
    pub subject: Subject,
    /// The index of the event among [`trace::events`].
    pub position: usize,
}

/// The part of an [`Evidence`] that the UI highlights as the event being explained.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Subject {
    /// The changes to the fields or the role.
    #[default]
    Change,
    /// The vote, and the voter's log for the up-to-date check.
    VoteAndLog,
    /// The server's log.
    Log,
    /// The received message.
    Received,
    /// The sent message.
    Sent,
    /// The side effect.
    Effect,
}

/// An RPC request or response.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TracedMessage {
    /// The RPC method name.
    pub call: String,
    /// Whether this is a response.
    pub is_response: bool,
    /// The ID of the server at the other end of the RPC, or its store ID in TinyKV.
    pub other: u32,
    /// When the request was sent, in virtual microseconds since the start of the run.
    pub requested_us: u64,
    /// When the server sent this response, in virtual microseconds. Only set if sending the
    /// response is the event being explained.
    pub responded_us: Option<u64>,
    /// The numeric and Boolean fields, named as in the student's code.
    pub fields: Vec<(String, String)>,
    /// The entries, or `None` if the message has no entries field or their indexes are unknown.
    pub entries: Option<TermRuns>,
}

impl TracedMessage {
    fn is_same_message(&self, other: &Self) -> bool {
        self.is_response == other.is_response
            && self.other == other.other
            && self.requested_us == other.requested_us
    }
}

/// A change to a field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    /// The field name in the student's code.
    pub name: String,
    /// The old value.
    pub from: String,
    /// The new value.
    pub to: String,
}

/// Log entries, run-length encoded by term.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TermRuns {
    /// The last index covered by the snapshot, or 0 if there is none.
    pub snapshot: u64,
    /// The first index, the last index, and the term of each run of entries.
    pub runs: Vec<(u64, u64, u64)>,
}

impl TermRuns {
    /// The log of a server, or `None` if the kit could not read it.
    #[must_use]
    pub fn of(state: &trace::ServerState) -> Option<Self> {
        let log = state.known_log()?;
        // A peer's log starts with a term 0 placeholder for its snapshot.
        let runs: Vec<_> = log.reported_spans().filter(|(.., term)| *term > 0).collect();
        let snapshot = runs.first().map_or(log.last, |(first, ..)| first.saturating_sub(1));
        Some(Self { snapshot, runs })
    }

    /// The index of the last entry.
    #[must_use]
    pub fn last(&self) -> u64 {
        self.runs.last().map_or(self.snapshot, |(_, last, _)| *last)
    }
}

/// A server action other than a field change or an RPC.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    /// The server starts.
    Starts,
    /// The server resets its election timer.
    RestartsTimer,
    /// The leader sets the given follower's match index to the given index.
    Counts(u32, u64),
    /// The server delivers these apply messages to its service. The second field is the index of
    /// the highlighted message.
    Applies(Vec<Applied>, usize),
    /// A TinyKV peer responds before persisting the state that it acknowledges.
    HasNotSaved,
    /// A store persists the given applied index, if any, and the given number of key-value pairs.
    Writes(Option<u64>, u64),
    /// A store persists a region with the given `conf_ver` and `version`.
    SavesRegion(u64, u64),
}

/// Extracts the evidence for each event in `moments` from `trace`. An item is `None` for a client
/// event, or if the event's line is not in `trace`.
#[must_use]
pub fn extract_evidence(trace: &[u8], moments: &[Moment]) -> Vec<Option<Evidence>> {
    if moments.is_empty() {
        return Vec::new();
    }
    let lines = Lines::new(trace);
    let names = lines.field_names();
    let compares_logs = moments.iter().any(|moment| matches!(moment.event, Event::LogEnds { .. }));
    let mut shown_arrivals: Vec<Position> = Vec::new();
    let for_moment = |moment: &Moment| {
        let mut reader = Reader::for_moment(&lines, &names, moment)?;
        let mut evidence = reader.read_evidence();
        // If two events were triggered by the same message, show that message only once.
        if reader.arrival.is_some_and(|arrival| shown_arrivals.contains(&arrival)) {
            evidence.received = None;
        }
        shown_arrivals.extend(reader.arrival);
        match moment.event {
            Event::LogEnds { .. } => evidence.subject = Subject::Log,
            Event::Votes { .. } if compares_logs => {
                evidence.subject = Subject::VoteAndLog;
            }
            _ => {}
        }
        Some(evidence)
    };
    let mut all: Vec<Option<Evidence>> = moments.iter().map(for_moment).collect();
    hide_repeated_sends(&mut all, moments);
    all
}

/// Removes a sent message from an event if sending it is the same server's next event.
fn hide_repeated_sends(all: &mut [Option<Evidence>], moments: &[Moment]) {
    for nth in 1..all.len() {
        if let [.., Some(previous), Some(next)] = &mut all[..=nth]
            && next.subject == Subject::Sent
            && moments[nth - 1].server == moments[nth].server
            && let Some(next_sent) = &next.sent
        {
            previous.sent.take_if(|sent| sent.is_same_message(next_sent));
        }
    }
}

/// The kind of trace line that records an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Source {
    State(Field),
    Request,
    SentResponse,
    ReceivedResponse,
    StaleMatch,
    Timer,
    Start,
    Applied,
    Store,
}

/// Returns the kind of trace line that records `event`.
const fn event_source(event: &Event) -> Source {
    match event {
        Event::Votes { .. } | Event::ClearsVote { .. } | Event::LostVote { .. } => {
            Source::State(Field::Vote)
        }
        Event::Leads { .. } | Event::StepsDown { .. } => Source::State(Field::Leads),
        Event::LogEndsAt { .. }
        | Event::HasTerm { .. }
        | Event::HasEntry { .. }
        | Event::Loses { .. }
        | Event::TakesSnapshot { .. } => Source::State(Field::Log),
        Event::Commits { .. } | Event::LowersCommit { .. } => Source::State(Field::Commit),
        Event::LowersApplied { .. } | Event::ResumesAt { .. } => Source::State(Field::Applied),
        Event::Sends { .. } => Source::Request,
        Event::Acknowledges { .. } | Event::Accepts { .. } | Event::RefusesVote { .. } => {
            Source::SentResponse
        }
        Event::HasAnswer { .. } => Source::ReceivedResponse,
        Event::SetsMatchIndex { .. } => Source::StaleMatch,
        Event::RestartsTimer => Source::Timer,
        Event::Restarts => Source::Start,
        Event::Applies { .. } | Event::AppliesSnapshot { .. } => Source::Applied,
        Event::Saves { .. } => Source::Store,
        _ => Source::State(Field::Term),
    }
}

/// Collects evidence from the trace lines around one [`Moment`].
struct Reader<'a> {
    lines: &'a Lines<'a>,
    names: &'a FieldNames,
    server: u32,
    /// The index of the trace line that records the event.
    place: Position,
    source: Source,
    /// The index of the trace line that records the arrival of the triggering message, if any.
    arrival: Option<Position>,
}

impl<'a> Reader<'a> {
    /// Creates a reader at the trace line that records `moment`. The timestamp alone is not enough
    /// to find it, because several lines from one server can share a timestamp.
    fn for_moment(lines: &'a Lines<'a>, names: &'a FieldNames, moment: &Moment) -> Option<Self> {
        moment.store()?;
        let server = moment.server;
        let candidates = |source| {
            lines.range_at_time(moment.us).map(move |place| Self {
                lines,
                names,
                server,
                place,
                source,
                arrival: None,
            })
        };
        let wanted = event_source(&moment.event);
        candidates(wanted)
            .find(|reader| reader.matches_source() && reader.matches_event(&moment.event))
            .or_else(|| candidates(wanted).find(Reader::matches_source))
            // If no line shows the change, fall back to any state line of the server at that time,
            // and then to a response that it sent.
            .or_else(|| candidates(wanted).rfind(|reader| reader.current_state_line().is_some()))
            .or_else(|| candidates(Source::SentResponse).find(Reader::matches_source))
    }

    fn current_state_line(&self) -> Option<StateLine<'a>> {
        match self.lines.line(self.place)? {
            Line::State(state) if state.server == self.server => Some(state),
            _ => None,
        }
    }

    /// Whether the current line belongs to this server and is of the kind given by `self.source`.
    fn matches_source(&self) -> bool {
        let Self { lines, place, .. } = *self;
        match (self.source, lines.line(place)) {
            (Source::State(field), _) => self.current_state_line().is_some_and(|state| {
                let before = lines.state_before(place, self.server);
                before.is_none_or(|before| has_field_changed(field, &before, &state))
            }),
            (Source::SentResponse, Some(Line::Progress { rpc, step })) => {
                let request = lines.find_request(place, rpc);
                matches!(step, Step::Returned(_) | Step::Responded | Step::Unsaved)
                    && request.is_some_and(|(_, request)| request.to == self.server)
            }
            (Source::ReceivedResponse, Some(Line::Progress { step: Step::Returned(_), .. }))
            | (Source::Request, Some(Line::Request(_)))
            | (Source::StaleMatch, Some(Line::StaleMatch { .. }))
            | (Source::Timer, Some(Line::Timer { .. }))
            | (Source::Start, Some(Line::Start { .. }))
            | (Source::Applied, Some(Line::Applied { .. }))
            | (Source::Store, Some(Line::Store(_) | Line::PeerCreated(_))) => {
                lines.acting_server(place) == Some(self.server)
            }
            _ => false,
        }
    }

    /// Whether the current line has the index, term or server that `event` refers to. Returns
    /// `true` if there is nothing to compare for this kind of event.
    fn matches_event(&self, event: &Event) -> bool {
        match (event, self.lines.line(self.place)) {
            (Event::Commits { index }, Some(Line::State(state))) => state.commit >= Some(*index),
            (Event::Sends { term }, Some(Line::Request(request))) => {
                request.fields.term() == Some(*term)
            }
            (Event::Applies { index }, Some(Line::Applied { message, .. })) => {
                matches!(message, Applied::Command { index: one, .. } if one == *index)
            }
            (Event::AppliesSnapshot { .. }, Some(Line::Applied { message, .. })) => {
                matches!(message, Applied::Snapshot { .. })
            }
            (
                Event::Acknowledges { to } | Event::Accepts { to } | Event::RefusesVote { to },
                Some(Line::Progress { rpc, .. }),
            ) => {
                let request = self.lines.find_request(self.place, rpc);
                request.is_some_and(|(_, request)| request.from == *to)
            }
            _ => true,
        }
    }

    fn read_evidence(&mut self) -> Evidence {
        let lines = self.lines;
        let mut evidence = Evidence { effect: self.side_effect(), ..Evidence::default() };
        match lines.line(self.place) {
            Some(Line::Request(request)) => {
                let sent = build_traced_request(lines.time_us(self.place), &request, request.to);
                evidence.sent = Some(sent);
                evidence.subject = Subject::Sent;
            }
            Some(Line::Progress { rpc, .. })
                if self.source == Source::SentResponse
                    && let Some(rpc) = lines.find_rpc(self.place, rpc) =>
            {
                // Use the state that the server had when it sent the response.
                self.place = rpc.responded.unwrap_or(self.place);
                self.arrival = rpc.arrived;
                let mut sent = self.response_to(&rpc, rpc.request.from);
                sent.responded_us = Some(lines.time_us(self.place));
                evidence.sent = Some(sent);
                evidence.subject = Subject::Sent;
                evidence.effect = rpc.is_unsaved.then_some(Effect::HasNotSaved);
            }
            Some(Line::Progress { .. }) => {
                self.arrival = Some(self.place);
                evidence.subject = Subject::Received;
            }
            Some(
                Line::Applied { .. } | Line::Start { .. } | Line::Store(_) | Line::PeerCreated(_),
            ) => {}
            _ => {
                let responded = lines.rpc_answered_after(self.place, self.server);
                evidence.sent =
                    responded.as_ref().map(|rpc| self.response_to(rpc, rpc.request.from));
                let arrival = responded.and_then(|rpc| rpc.arrived.filter(|at| *at <= self.place));
                self.arrival = arrival.or_else(|| lines.arrival_before(self.place, self.server));
            }
        }
        evidence.received = self.arrival.and_then(|place| self.received_message(place));
        if evidence.effect.is_some() && evidence.subject == Subject::Change {
            evidence.subject = Subject::Effect;
        }
        self.read_state(&mut evidence);
        evidence.position = self.place;
        evidence
    }

    fn read_state(&self, evidence: &mut Evidence) {
        let before = self.lines.state_before(self.place, self.server);
        let own = self.current_state_line();
        let Some(now) = own.as_ref().or(before.as_ref()) else {
            return;
        };
        if evidence.effect == Some(Effect::Starts) {
            return;
        }
        evidence.role = Some((now.term, now.leads));
        evidence.log = TermRuns::of(now);
        let disk = self.lines.persisted_state_before(self.place, self.server);
        evidence.saved = disk.map_or_else(Vec::new, |disk| diff_saved_state(disk, now, self.names));
        let (Some(before), Some(now), Source::State(subject)) = (&before, &own, self.source) else {
            return;
        };
        evidence.leads = before
            .leads
            .zip(now.leads)
            .filter(|(led, leads)| led != leads || *leads && before.term != now.term);
        evidence.old_log =
            TermRuns::of(before).filter(|old| evidence.log.as_ref().is_some_and(|log| log != old));
        evidence.changes = [Field::Term, Field::Vote, Field::Commit, Field::Applied]
            .into_iter()
            .filter_map(|field| {
                let from = before.format_field(field)?;
                let to = format_new_value(field, now)?;
                let name = self.names.display_name(field).to_owned();
                (from != to).then_some(Change { name, from, to })
            })
            .collect();
        evidence.subject = match subject {
            Field::Log => Subject::Log,
            _ => Subject::Change,
        };
    }

    fn side_effect(&self) -> Option<Effect> {
        Some(match self.lines.line(self.place)? {
            Line::Start { .. } => Effect::Starts,
            Line::Timer { .. } => Effect::RestartsTimer,
            Line::StaleMatch { follower, index, .. } => Effect::Counts(store_of(follower), index),
            Line::Applied { incarnation, .. } => {
                let Self { lines, place, .. } = *self;
                let mut all: Vec<Applied> = lines
                    .applied_messages((0..place).rev(), self.server, incarnation)
                    .take(APPLY_CONTEXT_BEFORE)
                    .collect();
                all.reverse();
                let nth = all.len();
                let later = lines.applied_messages(place..lines.end(), self.server, incarnation);
                all.extend(later.take(1 + APPLY_CONTEXT_AFTER));
                Effect::Applies(all, nth)
            }
            Line::Store(store) => match store.saved {
                Saved::Applied { index, rows, .. } => Effect::Writes(index, rows),
                Saved::Region { version, conf, .. } => Effect::SavesRegion(conf, version),
            },
            _ => return None,
        })
    }

    /// Returns the request or response whose arrival is recorded at line `place`.
    fn received_message(&self, place: Position) -> Option<TracedMessage> {
        let Line::Progress { rpc, step } = self.lines.line(place)? else {
            return None;
        };
        let rpc = self.lines.find_rpc(place, rpc)?;
        Some(match step {
            Step::Returned(_) => self.response_to(&rpc, rpc.request.to),
            _ => build_traced_request(self.lines.time_us(rpc.sent), &rpc.request, rpc.request.from),
        })
    }

    /// Returns the response to `rpc`, with server `other` at the other end. The response has no
    /// fields if it was lost, because the trace only records them on delivery.
    fn response_to(&self, rpc: &Rpc<'_>, other: u32) -> TracedMessage {
        let reply = rpc.reply.as_ref().map(|(_, fields)| fields);
        build_traced_response(self.lines.time_us(rpc.sent), &rpc.request, other, reply)
    }
}

fn has_field_changed(field: Field, one: &StateLine<'_>, other: &StateLine<'_>) -> bool {
    match field {
        Field::Leads => one.leads != other.leads,
        Field::Log => one.known_log() != other.known_log(),
        _ => one.format_field(field) != other.format_field(field),
    }
}

/// Formats a field's new value. An ellipsis stands for an intermediate value that the field had
/// within the same critical section.
fn format_new_value(field: Field, state: &StateLine<'_>) -> Option<String> {
    let between = match field {
        Field::Vote => state.causes.assignment(Field::Clear),
        Field::Applied => state.causes.assignment(Field::Rewind),
        _ => None,
    };
    let dots = if between.is_some() { "… → " } else { "" };
    Some(format!("{dots}{}", state.format_field(field)?))
}

fn build_traced_request(us: u64, request: &Request<'_>, other: u32) -> TracedMessage {
    let fields = &request.fields;
    let has_entries = fields.iter().any(|(_, value)| matches!(value, Value::Entries(_)));
    let previous = fields.prev_log_index().and_then(|index| u64::try_from(index).ok());
    let entries = previous.filter(|_| has_entries).map(|mut last| {
        let run = |(count, term): (u64, u64)| {
            let first = last.saturating_add(1);
            last = last.saturating_add(count);
            (first, last, term)
        };
        let runs = fields.entries().iter().copied().map(run).collect();
        TermRuns { snapshot: 0, runs }
    });
    TracedMessage {
        is_response: false,
        entries,
        ..build_traced_response(us, request, other, Some(fields))
    }
}

fn build_traced_response(
    us: u64,
    request: &Request<'_>,
    other: u32,
    fields: Option<&Fields<'_>>,
) -> TracedMessage {
    let mut all = Vec::new();
    for (name, value) in fields.into_iter().flat_map(Fields::iter) {
        let is_id = name.ends_with("Id") || name.ends_with("ID");
        match *value {
            // Omit the sender's ID, which is displayed separately.
            Value::Number(number) if is_id && number == i64::from(request.from) => {}
            // Omit `size`, which raftkit adds for byte payloads and is not in the student's code.
            Value::Number(_) if name == "size" => {}
            Value::Number(number) => all.push((name.to_owned(), number.to_string())),
            Value::Flag(flag) => all.push((name.to_owned(), flag.to_string())),
            Value::Entries(_) | Value::Other => {}
        }
    }
    TracedMessage {
        call: request.call.to_owned(),
        is_response: true,
        other: store_of(other),
        requested_us: us,
        responded_us: None,
        fields: all,
        entries: None,
    }
}

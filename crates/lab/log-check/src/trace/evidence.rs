//! What the trace shows of one moment: the message that a server got, what it changed, what it had
//! saved, and what it sent. These are facts in the order of time. None of them is a verdict.

mod lines;

use trace::{
    Applied, Field, FieldNames, Fields, Line, Request, Saved, State, Step, Value, store_of,
};

use self::lines::{Lines, Place};
use super::history::{SavedDifference, differences};
use super::outcome::{Event, Moment};

/// So many of the messages to the service are shown before the one in question, and after it.
const APPLIED_BEFORE: usize = 2;
const APPLIED_AFTER: usize = 1;

/// The facts of one moment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Evidence {
    /// The server's term afterwards, and whether it leads; absent if it has told no state.
    pub role: Option<(u64, Option<bool>)>,
    /// The message that arrived right before.
    pub received: Option<TracedMessage>,
    /// Whether it led before and leads now. Present if that has changed, or the term of a leader.
    pub leads: Option<(bool, bool)>,
    /// The numbers that have changed.
    pub changes: Vec<Change>,
    /// The log afterwards; absent if the trace does not tell it.
    pub log: Option<TermRuns>,
    /// The log before, if it was another one.
    pub old_log: Option<TermRuns>,
    /// What it has saved, where that differs from its memory.
    pub saved: Vec<SavedDifference>,
    /// What else it did.
    pub effect: Option<Effect>,
    /// The request or the answer that it sent.
    pub sent: Option<TracedMessage>,
    /// What the moment is about.
    pub subject: Subject,
    /// The index of the entry that it is about; absent if there is none.
    pub entry: Option<u64>,
}

/// The part of its evidence that a moment is about.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Subject {
    /// One of the changes.
    #[default]
    Change,
    /// A vote, and the log with which the voter must compare that of the candidate.
    VoteAndLog,
    /// Whether the server leads.
    Role,
    /// Its log.
    Log,
    /// The message that it got.
    Received,
    /// The message that it sent.
    Sent,
    /// What else it did.
    Effect,
}

/// A request or an answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TracedMessage {
    /// The function that the request calls.
    pub call: String,
    /// Whether it is the answer.
    pub is_answer: bool,
    /// The other server, or the store of the other peer.
    pub other: u32,
    /// When the request left, in virtual microseconds since the run began.
    pub asked_us: u64,
    /// When the server sent this answer, if the moment is its arrival.
    pub answered_us: Option<u64>,
    /// Its numbers and flags, with the student's names.
    pub fields: Vec<(String, String)>,
    /// The entries in it; absent if it has no such field, or if their indexes are unknown.
    pub entries: Option<TermRuns>,
}

/// A field that gets another value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    /// Its name in the student's code.
    pub name: String,
    /// The value before.
    pub from: String,
    /// The value afterwards.
    pub to: String,
    /// Whether the moment is about this field.
    pub is_subject: bool,
}

/// Entries, by their terms.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TermRuns {
    /// The last entry in the snapshot of a log; 0 without one.
    pub snapshot: u64,
    /// The first index, the last index, and the term of each run of entries.
    pub runs: Vec<(u64, u64, u64)>,
}

impl TermRuns {
    /// The index of the last entry.
    #[must_use]
    pub fn last(&self) -> u64 {
        self.runs.last().map_or(self.snapshot, |(_, last, _)| *last)
    }
}

/// What a server does beside its fields and its messages.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    /// It starts.
    Starts,
    /// It restarts its election timer.
    RestartsTimer,
    /// As a leader, it writes down that this follower has the entries up to this index.
    Counts(u32, u64),
    /// Its service gets these messages. The number is the place of the one of this moment.
    Applies(Vec<Applied>, usize),
    /// The peer of a TinyKV has not saved what its answer says yes to.
    HasNotSaved,
    /// A store saves an applied index, if any, and so many rows.
    Writes(Option<u64>, u64),
    /// A store saves a region with these versions of its members and of its keys.
    SavesRegion(u64, u64),
}

/// The facts of each moment; none for the moment of a client, or if its line is not in `trace`.
#[must_use]
pub fn evidence(trace: &[u8], moments: &[Moment]) -> Vec<Option<Evidence>> {
    if moments.is_empty() {
        return Vec::new();
    }
    let lines = Lines::of(trace);
    let names = lines.field_names();
    let compares_logs = moments
        .iter()
        .any(|it| matches!(it.event, Event::LogEnds { .. }));
    let mut told: Vec<Place> = Vec::new();
    let of_moment = |moment: &Moment| {
        let mut reader = Reader::find(&lines, &names, moment)?;
        let mut evidence = reader.read(&moment.event);
        // Two moments of one step would both have its message.
        evidence
            .received
            .take_if(|_| told.iter().any(|it| Some(*it) == reader.arrival));
        told.extend(reader.arrival);
        match moment.event {
            Event::LogEnds { .. } => evidence.subject = Subject::Log,
            Event::Votes { .. } if compares_logs => {
                evidence.subject = Subject::VoteAndLog;
                evidence.entry = evidence.log.as_ref().map(TermRuns::last);
            }
            _ => {}
        }
        Some(evidence)
    };
    let mut all: Vec<Option<Evidence>> = moments.iter().map(of_moment).collect();
    for nth in 1..all.len() {
        if let [.., Some(one), Some(next)] = &mut all[..=nth]
            && next.subject == Subject::Sent
            && moments[nth - 1].server == moments[nth].server
        {
            let request = |it: &TracedMessage| (it.is_answer, it.other, it.asked_us);
            one.sent
                .take_if(|sent| Some(request(sent)) == next.sent.as_ref().map(request));
        }
    }
    all
}

/// The kind of line that tells an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Source {
    State(Field),
    Request,
    OwnAnswer,
    OthersAnswer,
    Counted,
    Timer,
    Start,
    Applied,
    Store,
}

const fn source(event: &Event) -> Source {
    match event {
        Event::Votes { .. } | Event::ClearsVote { .. } | Event::ForgotVote { .. } => {
            Source::State(Field::Vote)
        }
        Event::Leads { .. } | Event::StepsDown { .. } => Source::State(Field::Leads),
        Event::LogEndsAt { .. }
        | Event::HasTerm { .. }
        | Event::HasEntry { .. }
        | Event::Loses { .. }
        | Event::TakesSnapshot { .. } => Source::State(Field::Log),
        Event::Commits { .. } | Event::CommitFalls { .. } => Source::State(Field::Commit),
        Event::AppliedFalls { .. } => Source::State(Field::Applied),
        Event::Sends { .. } => Source::Request,
        Event::SaysYes { .. } | Event::RefusesVote { .. } | Event::Refuses { .. } => {
            Source::OwnAnswer
        }
        Event::HasAnswer { .. } => Source::OthersAnswer,
        Event::Believes { .. } => Source::Counted,
        Event::RestartsTimer => Source::Timer,
        Event::Restarts => Source::Start,
        Event::Applies { .. } | Event::AppliesSnapshot { .. } => Source::Applied,
        Event::Saves { .. } => Source::Store,
        _ => Source::State(Field::Term),
    }
}

const fn entry(event: &Event) -> Option<u64> {
    match *event {
        Event::HasEntry { index, .. }
        | Event::Loses { index, .. }
        | Event::LogEnds { index, .. }
        | Event::TakesSnapshot { index }
        | Event::Commits { index }
        | Event::Applies { index }
        | Event::AppliesSnapshot { index }
        | Event::Believes { index, .. } => Some(index),
        _ => None,
    }
}

/// Reads the lines around one moment.
struct Reader<'a> {
    lines: &'a Lines<'a>,
    names: &'a FieldNames,
    server: u32,
    /// The line of the moment, and its kind.
    place: Place,
    source: Source,
    /// The line with which the received message arrived.
    arrival: Option<Place>,
}

impl<'a> Reader<'a> {
    /// Finds the line of a moment. Several lines of a server can have the same time.
    fn find(lines: &'a Lines<'a>, names: &'a FieldNames, moment: &Moment) -> Option<Self> {
        moment.store()?;
        let reader = |(place, source)| Self {
            lines,
            names,
            server: moment.server,
            place,
            source,
            arrival: None,
        };
        let all = |source| {
            lines
                .at(moment.us)
                .map(move |place| reader((place, source)))
        };
        let wanted = source(&moment.event);
        let mut fitting = all(wanted).filter(Reader::fits);
        // Some events are told by an answer alone, or by a state in which they hold already.
        let any_state = || all(wanted).rfind(|it| it.own_state().is_some());
        let found = fitting.clone().find(|it| it.tells(&moment.event));
        let found = found.or_else(|| fitting.next()).or_else(any_state);
        found.or_else(|| all(Source::OwnAnswer).find(Reader::fits))
    }

    fn own_state(&self) -> Option<State<'a>> {
        match self.lines.line(self.place)? {
            Line::State(state) if state.server == self.server => Some(state),
            _ => None,
        }
    }

    /// Whether the line is of the server, and of the right kind.
    fn fits(&self) -> bool {
        let (lines, place) = (self.lines, self.place);
        match (self.source, lines.line(place)) {
            (Source::State(field), _) => self.own_state().is_some_and(|state| {
                let before = lines.state_before(place, self.server);
                before.is_none_or(|before| differs(field, &before, &state))
            }),
            (Source::OwnAnswer, Some(Line::Progress { rpc, step })) => {
                let request = lines.request(place, rpc);
                matches!(step, Step::Back(_) | Step::Answered | Step::Unsaved)
                    && request.is_some_and(|(_, request)| request.to == self.server)
            }
            (
                Source::OthersAnswer,
                Some(Line::Progress {
                    step: Step::Back(_),
                    ..
                }),
            )
            | (Source::Request, Some(Line::Request(_)))
            | (Source::Counted, Some(Line::Counted { .. }))
            | (Source::Timer, Some(Line::Timer { .. }))
            | (Source::Start, Some(Line::Start { .. }))
            | (Source::Applied, Some(Line::Applied { .. }))
            | (Source::Store, Some(Line::Store(_))) => lines.actor(place) == Some(self.server),
            _ => false,
        }
    }

    /// Whether the line has the values of the event, as far as they are compared.
    fn tells(&self, event: &Event) -> bool {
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
                Event::SaysYes { to } | Event::RefusesVote { to } | Event::Refuses { from: to, .. },
                Some(Line::Progress { rpc, .. }),
            ) => {
                let request = self.lines.request(self.place, rpc);
                request.is_some_and(|(_, request)| request.from == *to)
            }
            _ => true,
        }
    }

    fn read(&mut self, event: &Event) -> Evidence {
        let lines = self.lines;
        let mut evidence = Evidence {
            effect: self.effect(),
            entry: entry(event),
            ..Evidence::default()
        };
        match lines.line(self.place) {
            Some(Line::Request(request)) => {
                let sent = request_message(lines.us(self.place), &request, request.to);
                let runs = sent.entries.iter().flat_map(|entries| &entries.runs);
                let newest = runs.rev().max_by_key(|(.., term)| *term);
                evidence.entry = newest.map(|(first, ..)| *first);
                (evidence.sent, evidence.subject) = (Some(sent), Subject::Sent);
            }
            Some(Line::Progress { rpc, .. }) if self.source == Source::OwnAnswer => {
                // The server's state counts as it was when the answer left.
                self.place = lines.answered(self.place, rpc).unwrap_or(self.place);
                let answered_us = Some(lines.us(self.place));
                evidence.sent = self
                    .answer(rpc)
                    .map(|it| TracedMessage { answered_us, ..it });
                evidence.subject = Subject::Sent;
                evidence.effect = lines
                    .is_unsaved(self.place, rpc)
                    .then_some(Effect::HasNotSaved);
                self.arrival = lines.arrival(self.place, rpc);
            }
            Some(Line::Progress { .. }) => {
                (self.arrival, evidence.subject) = (Some(self.place), Subject::Received);
            }
            Some(Line::Applied { .. } | Line::Start { .. } | Line::Store(_)) => {}
            _ => {
                let answered = lines.answer_after(self.place, self.server);
                evidence.sent = answered.and_then(|rpc| self.answer(rpc));
                let arrival = answered.and_then(|rpc| lines.arrival(self.place, rpc));
                self.arrival = arrival.or_else(|| lines.arrival_before(self.place, self.server));
            }
        }
        evidence.received = self.arrival.and_then(|place| self.received(place));
        if evidence.effect.is_some() && evidence.subject == Subject::Change {
            evidence.subject = Subject::Effect;
        }
        self.read_state(&mut evidence);
        evidence.entry = evidence.entry.filter(|index| *index > 0);
        evidence
    }

    fn read_state(&self, evidence: &mut Evidence) {
        let before = self.lines.state_before(self.place, self.server);
        let own = self.own_state();
        let Some(now) = own.as_ref().or(before.as_ref()) else {
            return;
        };
        if evidence.effect == Some(Effect::Starts) {
            return;
        }
        evidence.role = Some((now.term, now.leads));
        evidence.log = log(now);
        let disk = self.lines.disk_before(self.place, self.server);
        evidence.saved = disk.map_or_else(Vec::new, |disk| differences(disk, now, self.names));
        let (Some(before), Some(now), Source::State(subject)) = (&before, &own, self.source) else {
            return;
        };
        let leads = before.leads.zip(now.leads);
        evidence.leads =
            leads.filter(|(led, leads)| led != leads || *leads && before.term != now.term);
        evidence.old_log =
            log(before).filter(|old| evidence.log.as_ref().is_some_and(|it| it != old));
        let fields = [Field::Term, Field::Vote, Field::Commit, Field::Applied];
        let change = |field: Field| {
            let (from, to) = (number(field, before)?, value_after(field, now)?);
            let name = self.names.label(field).to_owned();
            (from != to).then_some(Change {
                name,
                from,
                to,
                is_subject: field == subject,
            })
        };
        evidence.changes = fields.into_iter().filter_map(change).collect();
        evidence.subject = match subject {
            Field::Leads => Subject::Role,
            Field::Log => Subject::Log,
            _ => Subject::Change,
        };
    }

    fn effect(&self) -> Option<Effect> {
        Some(match self.lines.line(self.place)? {
            Line::Start { .. } => Effect::Starts,
            Line::Timer { .. } => Effect::RestartsTimer,
            Line::Counted {
                follower, index, ..
            } => Effect::Counts(store_of(follower), index),
            Line::Applied { life, .. } => {
                let (lines, place) = (self.lines, self.place);
                let earlier = lines.applied((0..place).rev(), self.server, life);
                let mut all: Vec<Applied> = earlier.take(APPLIED_BEFORE).collect();
                all.reverse();
                let nth = all.len();
                let later = lines.applied(place..lines.end(), self.server, life);
                all.extend(later.take(1 + APPLIED_AFTER));
                Effect::Applies(all, nth)
            }
            Line::Store(store) => match store.saved {
                Saved::Applied { index, rows, .. } => Effect::Writes(index, rows),
                Saved::Region { version, conf, .. } => Effect::SavesRegion(conf, version),
            },
            _ => return None,
        })
    }

    /// The message that arrives with a line.
    fn received(&self, place: Place) -> Option<TracedMessage> {
        let Line::Progress { rpc, step } = self.lines.line(place)? else {
            return None;
        };
        let (us, request) = self.lines.request(place, rpc)?;
        Some(match step {
            Step::Back(reply) => answer_message(us, &request, request.to, Some(&reply)),
            _ => request_message(us, &request, request.from),
        })
    }

    /// The server's answer to a request. The trace has its fields only if it arrives.
    fn answer(&self, rpc: u64) -> Option<TracedMessage> {
        let (us, request) = self.lines.request(self.place, rpc)?;
        let reply = self.lines.reply(self.place, rpc);
        Some(answer_message(us, &request, request.from, reply.as_ref()))
    }
}

fn differs(field: Field, one: &State<'_>, other: &State<'_>) -> bool {
    match field {
        Field::Leads => one.leads != other.leads,
        Field::Log => one.log != other.log,
        _ => number(field, one) != number(field, other),
    }
}

/// The new value of a field. If it had another one under the same lock, dots stand for that.
fn value_after(field: Field, state: &State<'_>) -> Option<String> {
    let between = match field {
        Field::Vote => state.causes.assignment(Field::Clear),
        Field::Applied => state.causes.assignment(Field::Back),
        _ => None,
    };
    let dots = if between.is_some() { "… → " } else { "" };
    Some(format!("{dots}{}", number(field, state)?))
}

fn number(field: Field, state: &State<'_>) -> Option<String> {
    match field {
        Field::Term => Some(state.term.to_string()),
        Field::Vote => state.vote.map(|vote| vote.to_string()),
        Field::Commit => state.commit.map(|commit| commit.to_string()),
        Field::Applied => state.applied.map(|applied| applied.to_string()),
        _ => None,
    }
}

fn log(state: &State<'_>) -> Option<TermRuns> {
    let log = state.log.as_ref()?;
    // The log of a peer begins with the end of its snapshot, which has term 0.
    let runs: Vec<_> = log
        .reported_spans()
        .filter(|(.., term)| *term > 0)
        .collect();
    let snapshot = runs
        .first()
        .map_or(log.last, |(first, ..)| first.saturating_sub(1));
    Some(TermRuns { snapshot, runs })
}

fn request_message(us: u64, request: &Request<'_>, other: u32) -> TracedMessage {
    let fields = &request.fields;
    let has_entries = fields
        .iter()
        .any(|(_, value)| matches!(value, Value::Entries(_)));
    let previous = fields.previous().and_then(|it| u64::try_from(it).ok());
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
        is_answer: false,
        entries,
        ..answer_message(us, request, other, Some(fields))
    }
}

fn answer_message(
    us: u64,
    request: &Request<'_>,
    other: u32,
    fields: Option<&Fields<'_>>,
) -> TracedMessage {
    let mut all = Vec::new();
    for (name, value) in fields.into_iter().flat_map(Fields::iter) {
        let is_id = name.ends_with("Id") || name.ends_with("ID");
        match *value {
            // The sender is named anyway.
            Value::Number(number) if is_id && number == i64::from(request.from) => {}
            // The kit writes this for bytes.
            Value::Number(_) if name == "size" => {}
            Value::Number(number) => all.push((name.to_owned(), number.to_string())),
            Value::Flag(flag) => all.push((name.to_owned(), flag.to_string())),
            Value::Entries(_) | Value::Other => {}
        }
    }
    TracedMessage {
        call: request.call.to_owned(),
        is_answer: true,
        other: store_of(other),
        asked_us: us,
        answered_us: None,
        fields: all,
        entries: None,
    }
}

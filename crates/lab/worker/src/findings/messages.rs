//! The last requests between each pair of servers, and what became of them.

use std::collections::{BTreeMap, BTreeSet};

use i18n::{Arg, format::format_seconds, key, message};
use lab::Program;
use lab_protocol::{
    report::{MessageRow, Messages},
    view::{Quote, Span, Text},
};
use trace::{Code, Fields, Kind, Line, Request, Step, Timed, Value, store_of};
use types::time::US_PER_MS;

use super::{CONTEXT_LINES, events::TraceIndex, evidence::field_span, servers::Servers};
use crate::view::{function_label, quote_source, search::format_short_duration, server_name, t};

/// The table covers at least this many microseconds, which is how long both courses' testers wait
/// for a leader.
const MIN_PERIOD_US: u64 = 5_000_000;
/// Shorter calls cannot make a follower time out, so their duration is not shown.
const SLOW_CALL_US: u64 = 300_000;
/// Enough for seven servers that all request votes, with two leaders.
const MAX_ROWS: usize = 60;
const MAX_QUOTES: usize = 2;

/// What had become of a request when the run ended.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Fate {
    Lost,
    /// Neither delivered nor reported as lost.
    Pending,
    /// The receiver did not reply, or its reply was lost.
    Unanswered,
    /// The trace has nothing yet about a reply.
    Delivered,
    /// The sender received a reply with these Boolean fields, such as `Success: false`.
    Answered(String),
}

/// One direction between two servers of a Raft group.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Route {
    group: u32,
    from: u32,
    to: u32,
}

#[derive(Debug)]
struct Exchange<'a> {
    route: Route,
    request: Request<'a>,
    sent_us: u64,
    /// When the sender received the reply, or the request or its reply was lost.
    finished_us: Option<u64>,
    fate: Fate,
    /// The reply, if it reports a failure.
    rejection: Option<Fields<'a>>,
}

/// The requests of a run.
#[derive(Debug, Default)]
struct Traffic<'a> {
    /// By request ID, which increases with time.
    exchanges: BTreeMap<u64, Exchange<'a>>,
    unfinished: BTreeSet<u64>,
    /// The sender and the receiver of each link that is down.
    cut: BTreeSet<(u32, u32)>,
    /// The types of the requests that each line has sent.
    calls_by_line: BTreeMap<String, BTreeSet<&'a str>>,
    /// TinyKV's messages are one-way, so their senders never wait.
    is_tinykv: bool,
    end_us: u64,
}

/// The requests of one type that one line has sent on one route, oldest first.
#[derive(Debug)]
struct Batch<'a> {
    route: Route,
    /// The route's receiver, and those of any routes that were merged into it.
    receivers: Vec<u32>,
    call: &'a str,
    code: Option<Code>,
    exchanges: Vec<&'a Exchange<'a>>,
    /// Whether the route's link is down when the run ends, which explains any loss.
    is_cut: bool,
    /// Whether this is only the last request of a route that has since been silent.
    is_earlier: bool,
}

/// Describes the requests from `quiet_us`, the time of the report's last event, until `end_us`.
/// Returns `None` if the run has no requests.
pub(super) fn last_messages(
    index: &TraceIndex<'_>,
    program: &Program,
    quiet_us: u64,
    end_us: u64,
) -> Option<Messages> {
    let mut traffic = Traffic { end_us, ..Traffic::default() };
    let mut servers = Servers::default();
    for timed in index.events() {
        servers.apply(&timed);
        traffic.record(timed);
    }
    if traffic.exchanges.is_empty() {
        return None;
    }

    let start_us = quiet_us.min(end_us.saturating_sub(MIN_PERIOD_US));
    let mut batches = merge_cut_routes(traffic.batches(start_us, program));
    sort_batches(&mut batches);
    let omitted = batches.len().saturating_sub(MAX_ROWS);
    batches.truncate(MAX_ROWS);

    let course_note =
        if traffic.is_tinykv { key!("messages-tinykv") } else { key!("messages-mit") };
    let mut notes = vec![t(course_note)];
    if batches.iter().any(|batch| batch.is_earlier) {
        notes.push(t(key!("messages-earlier")));
    }
    if omitted > 0 {
        notes.push(t(message!("messages-omitted", count = omitted)));
    }
    Some(Messages {
        heading: t(message!(
            "messages-title",
            start = format_seconds(start_us),
            end = format_seconds(end_us)
        )),
        rows: batches.iter().map(|batch| traffic.row(batch, &servers)).collect(),
        notes,
        quotes: quote_senders(&batches, program),
    })
}

impl<'a> Exchange<'a> {
    fn advance(&mut self, step: Step<'a>, us: u64) {
        match step {
            Step::Delivered | Step::Unsaved | Step::Responded => self.fate = Fate::Delivered,
            Step::Lost => {
                self.fate = if self.fate == Fate::Pending { Fate::Lost } else { Fate::Unanswered };
                self.finished_us = Some(us);
            }
            Step::Returned(reply) => {
                self.fate = Fate::Answered(format_flags(&reply));
                self.finished_us = Some(us);
                if reply.is_success(Kind::from_method(self.request.call)) == Some(false) {
                    self.rejection = Some(reply);
                }
            }
        }
    }
}

impl<'a> Traffic<'a> {
    fn record(&mut self, Timed { us, group, line }: Timed<'a>) {
        match line {
            Line::State(state) => self.is_tinykv |= state.members.is_some(),
            Line::Link { from, to, is_up: true, .. } => {
                self.cut.remove(&(from, to));
            }
            Line::Link { from, to, .. } => {
                self.cut.insert((from, to));
            }
            Line::Request(request) => {
                let rpc = request.rpc;
                if let Some(code) = request.causes.location() {
                    self.calls_by_line.entry(code.place()).or_default().insert(request.call);
                }
                let exchange = Exchange {
                    route: Route { group, from: store_of(request.from), to: store_of(request.to) },
                    request,
                    sent_us: us,
                    finished_us: None,
                    fate: Fate::Pending,
                    rejection: None,
                };
                self.exchanges.insert(rpc, exchange);
                self.unfinished.insert(rpc);
            }
            Line::Progress { rpc, step } => {
                if let Some(exchange) = self.exchanges.get_mut(&rpc) {
                    exchange.advance(step, us);
                    if exchange.finished_us.is_some() {
                        self.unfinished.remove(&rpc);
                    }
                }
            }
            Line::Crash { server, .. } if !self.is_tinykv => self.drop_calls(group, server),
            _ => {}
        }
    }

    /// The kit stops tracing the calls of a killed server, so their fate is unknown.
    fn drop_calls(&mut self, group: u32, server: u32) {
        let is_own = |rpc: &u64| {
            let route = self.exchanges.get(rpc).map(|exchange| exchange.route);
            route.is_some_and(|route| route.group == group && route.from == server)
        };
        let dropped: Vec<u64> = self.unfinished.extract_if(.., is_own).collect();
        for rpc in dropped {
            self.exchanges.remove(&rpc);
        }
    }

    /// The line that sent `request`, or its caller if it is a wrapper or sends several types.
    fn locate(&self, request: &Request<'_>, program: &Program) -> Option<Code> {
        let mut code = request.causes.location()?;
        if self.calls_by_line.get(&code.place()).is_some_and(|calls| calls.len() > 1) {
            code = code.into_caller();
            program.outline.name_function(&mut code);
        }
        program.outline.skip_setters(&mut code);
        Some(code)
    }

    /// How long the sender was blocked in its call, in microseconds.
    fn wait_us(&self, exchange: &Exchange<'_>) -> u64 {
        if self.is_tinykv {
            return 0;
        }
        exchange.finished_us.unwrap_or(self.end_us).saturating_sub(exchange.sent_us)
    }

    /// Groups the requests that were sent or still awaited after `start_us`. A route without any
    /// gets its last earlier request.
    fn batches(&self, start_us: u64, program: &Program) -> Vec<Batch<'_>> {
        let is_recent = |exchange: &Exchange<'_>| {
            exchange.sent_us.saturating_add(self.wait_us(exchange)) >= start_us
        };
        let mut shown: Vec<&Exchange<'_>> =
            self.exchanges.values().filter(|exchange| is_recent(exchange)).collect();
        let mut seen: BTreeSet<Route> = shown.iter().map(|exchange| exchange.route).collect();
        shown.extend(self.exchanges.values().rev().filter(|exchange| seen.insert(exchange.route)));

        let mut batches = BTreeMap::new();
        for exchange in shown {
            let code = self.locate(&exchange.request, program);
            let (route, call) = (exchange.route, exchange.request.call);
            let key = (route, call, code.as_ref().map(Code::place));
            let is_earlier = !is_recent(exchange);
            let is_cut = self.cut.contains(&(route.from, route.to));
            let new = || Batch {
                route,
                receivers: vec![route.to],
                call,
                code,
                exchanges: Vec::new(),
                is_cut,
                is_earlier,
            };
            batches.entry(key).or_insert_with(new).exchanges.push(exchange);
        }
        batches.into_values().collect()
    }

    fn row(&self, batch: &Batch<'_>, servers: &Servers) -> MessageRow {
        let Route { group, from, .. } = batch.route;
        let to = Arg::join(key!("text-list"), batch.receivers.iter().copied().map(server_name));
        let route = message!("messages-route", from = server_name(from), to);
        let mut by_fate: BTreeMap<&Fate, Vec<&Exchange<'_>>> = BTreeMap::new();
        for exchange in &batch.exchanges {
            by_fate.entry(&exchange.fate).or_default().push(exchange);
        }
        let last_answered =
            batch.exchanges.iter().rfind(|exchange| matches!(exchange.fate, Fate::Answered(_)));
        let describe = |(fate, all): (&&Fate, &Vec<&Exchange<'_>>)| {
            let text = self.describe_fate(fate, all);
            if fate.is_missing() && !batch.is_cut { Span::Strong(text) } else { Span::Plain(text) }
        };
        MessageRow {
            route: servers.in_group(group, route).into(),
            is_cut: batch.is_cut,
            call: batch.call.to_owned(),
            location: batch.code.as_ref().and_then(Code::known_place),
            fates: by_fate.iter().map(describe).collect(),
            rejection: last_answered.map(|last| rejection_spans(last)).unwrap_or_default(),
            last_us: batch.exchanges.last().map_or(0, |exchange| exchange.sent_us),
            is_earlier: batch.is_earlier,
        }
    }

    /// Counts the `exchanges` that have this `fate`.
    fn describe_fate(&self, fate: &Fate, exchanges: &[&Exchange<'_>]) -> Text {
        let count = Arg::Count(exchanges.len() as u64);
        let text = match fate {
            Fate::Lost => message!("messages-lost", count),
            Fate::Pending => message!("messages-pending", count),
            Fate::Unanswered => message!("messages-unanswered", count),
            Fate::Delivered => message!("messages-delivered", count),
            Fate::Answered(flags) if flags.is_empty() => message!("messages-answered", count),
            Fate::Answered(flags) => {
                message!("messages-answered-with", count, flags = flags.as_str())
            }
        };
        let wait_us = exchanges.iter().map(|exchange| self.wait_us(exchange)).max().unwrap_or(0);
        if wait_us < SLOW_CALL_US {
            return text.into();
        }
        let time = format_short_duration(wait_us / US_PER_MS);
        match fate {
            Fate::Pending | Fate::Delivered => t(message!("messages-waiting", text, time)),
            _ => t(message!("messages-waited", text, time)),
        }
    }
}

impl Fate {
    const fn is_missing(&self) -> bool {
        matches!(self, Self::Lost | Self::Pending | Self::Unanswered)
    }
}

impl Batch<'_> {
    fn is_cut_off(&self) -> bool {
        let has_arrived =
            |exchange: &&Exchange<'_>| !matches!(exchange.fate, Fate::Lost | Fate::Pending);
        self.is_cut && !self.exchanges.iter().any(has_arrived)
    }

    /// The number of recent requests or replies that are missing although the link is up.
    fn missing(&self) -> usize {
        if self.is_earlier || self.is_cut {
            return 0;
        }
        self.exchanges.iter().filter(|exchange| exchange.fate.is_missing()).count()
    }
}

/// Merges a sender's batches that never got past their cut links, because they all say the same.
fn merge_cut_routes(batches: Vec<Batch<'_>>) -> Vec<Batch<'_>> {
    let (cut_off, mut others): (Vec<_>, Vec<_>) = batches.into_iter().partition(Batch::is_cut_off);
    let mut merged: BTreeMap<_, Batch<'_>> = BTreeMap::new();
    for batch in cut_off {
        let place = batch.code.as_ref().map(Code::place);
        let key = (batch.route.group, batch.route.from, batch.call, place, batch.is_earlier);
        if let Some(first) = merged.get_mut(&key) {
            first.receivers.extend(batch.receivers);
            first.exchanges.extend(batch.exchanges);
            first.exchanges.sort_by_key(|exchange| exchange.sent_us);
        } else {
            merged.insert(key, batch);
        }
    }
    others.extend(merged.into_values());
    others
}

/// Lists the groups that miss the most messages first, and each group's cut links last.
fn sort_batches(batches: &mut [Batch<'_>]) {
    let mut missing: BTreeMap<u32, usize> = BTreeMap::new();
    let mut senders = BTreeSet::new();
    for batch in batches.iter().filter(|batch| !batch.is_earlier) {
        *missing.entry(batch.route.group).or_default() += batch.missing();
        senders.insert((batch.route.group, batch.route.from));
    }
    batches.sort_by_key(|batch| {
        let Route { group, from, .. } = batch.route;
        let is_silent = !senders.contains(&(group, from));
        (
            std::cmp::Reverse(missing.get(&group).copied()),
            group,
            batch.is_cut,
            is_silent,
            batch.route,
        )
    });
}

/// Quotes the lines whose requests are missing or sent most often.
fn quote_senders(batches: &[Batch<'_>], program: &Program) -> Vec<Quote> {
    let mut recent: Vec<&Batch<'_>> = batches.iter().filter(|batch| !batch.is_earlier).collect();
    recent.sort_by_key(|batch| {
        std::cmp::Reverse((batch.missing(), !batch.is_cut, batch.exchanges.len()))
    });
    let mut places = BTreeSet::new();
    recent
        .into_iter()
        .filter_map(|batch| batch.code.as_ref())
        .filter(|code| places.insert(code.place()))
        .take(MAX_QUOTES)
        .map(|code| quote_source(program, code, function_label(code), CONTEXT_LINES))
        .collect()
}

fn format_flags(reply: &Fields<'_>) -> String {
    let flags = reply.iter().filter_map(|(name, value)| match value {
        Value::Flag(flag) => Some(format!("{name}: {flag}")),
        _ => None,
    });
    flags.collect::<Vec<_>>().join(", ")
}

/// The numbers in a rejected request and in its reply, or nothing if it was not rejected.
fn rejection_spans(exchange: &Exchange<'_>) -> Vec<Span> {
    let Some(reply) = &exchange.rejection else {
        return Vec::new();
    };
    let mut spans = Vec::new();
    let parts: [(Text, &Fields<'_>); 2] = [
        (t(key!("messages-request")), &exchange.request.fields),
        (t(key!("messages-reply")), reply),
    ];
    for (label, fields) in parts {
        spans.push(Span::Plain(label));
        for (name, value) in fields.iter() {
            if let Value::Number(number) = value {
                spans.push(field_span(name, None, &number.to_string(), false));
            }
        }
    }
    spans
}

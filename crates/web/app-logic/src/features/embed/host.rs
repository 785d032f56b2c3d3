//! The message protocol between an embed and its host page.
//!
//! A request is a string such as `raft-playground/1 7 crash S2`: the version, a request id and a
//! command. Responses and events are JSON with the same prefix. Requests are untrusted input.

use frames::StoreFrame;
use protocol::{RequestId, Run};
use serde_json::{Value, json};
use types::time::VirtualTime;

use crate::{
    cluster::is_alive,
    features::checks::Findings,
    run::{Session, options, theme::Theme},
    text::variants::role_name,
};

/// The prefix of every message.
pub const PREFIX: &str = "raft-playground/";
/// The protocol version.
const VERSION: &str = "1";
/// Maximum length of a command, in bytes.
const MAX_COMMAND_BYTES: usize = 1_000;
/// Maximum number of requests per second.
const MAX_REQUESTS_PER_SECOND: u32 = 60;

/// A request from the host page.
#[derive(Debug, Clone, PartialEq)]
pub struct Request {
    /// The request id, echoed in the response.
    pub id: RequestId,
    pub command: HostCommand,
}

/// A command from the host page.
#[derive(Debug, Clone, PartialEq)]
pub enum HostCommand {
    /// Changes the run mode, for example to play or pause.
    Run(Run),
    /// Seeks to the given virtual time in the past.
    Go(VirtualTime),
    /// Moves to the stage with this label or number, or to the `next`, `previous` or `last` one.
    Stage(String),
    /// Returns to the present.
    GoLive,
    /// Reports whether the embed is in the viewport.
    InView(bool),
    /// Reports that the host page has changed its theme.
    Theme(Theme),
    /// Reads the state of the cluster.
    State,
    /// Creates a link to the given time, or to the present for `None`.
    Link(Option<VirtualTime>),
    /// Any other command is a scenario line, which the lesson worker parses.
    Line(String),
}

/// A rejected request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rejection {
    /// The request id, if it could be parsed.
    pub id: Option<RequestId>,
    pub reason: RequestError,
}

/// Why a request is malformed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    #[error("the request is too long")]
    TooLong,
    #[error("expected a version, an id and a command")]
    Incomplete,
    #[error("only version 1 is supported")]
    Version,
    #[error("speed must be auto, or 0.01 to 10")]
    Speed,
    #[error("unknown event")]
    Event,
    #[error("expected a time in seconds")]
    Time,
}

/// Parses a request. Returns `None` for messages without the protocol prefix.
///
/// # Errors
///
/// Returns a `Rejection` if the request is malformed, too long or has an unsupported version.
pub fn parse_request(message: &str) -> Option<Result<Request, Rejection>> {
    let mut parts = message.strip_prefix(PREFIX)?.splitn(3, ' ');
    let version = parts.next();
    let id = parts.next().and_then(|number| number.parse().ok());
    let request = match (version, id, parts.next()) {
        (Some(VERSION), Some(id), Some(line)) if line.len() <= MAX_COMMAND_BYTES => {
            parse_command(line.trim()).map(|command| Request { id, command })
        }
        (Some(VERSION), Some(_), Some(_)) => Err(RequestError::TooLong),
        (Some(VERSION), ..) => Err(RequestError::Incomplete),
        _ => Err(RequestError::Version),
    };
    Some(request.map_err(|reason| Rejection { id, reason }))
}

fn parse_command(line: &str) -> Result<HostCommand, RequestError> {
    let (verb, rest) = line.split_once(' ').unwrap_or((line, ""));
    let command = match (verb, rest) {
        ("play", "") => HostCommand::Run(Run::Play),
        ("pause", "") => HostCommand::Run(Run::Pause),
        ("step", "") => HostCommand::Run(Run::Step),
        ("live", "") => HostCommand::GoLive,
        ("back", "") => HostCommand::InView(true),
        ("away", "") => HostCommand::InView(false),
        ("theme", "light") => HostCommand::Theme(Theme::Light),
        ("theme", "dark") => HostCommand::Theme(Theme::Dark),
        ("state", "") => HostCommand::State,
        ("link", "") => HostCommand::Link(None),
        ("link", time) => HostCommand::Link(Some(parse_time(time)?)),
        ("go", time) => HostCommand::Go(parse_time(time)?),
        ("stage", name) => HostCommand::Stage(name.to_owned()),
        ("speed", factor) => {
            let speed = options::parse_speed(factor).ok_or(RequestError::Speed)?;
            HostCommand::Run(speed.into())
        }
        ("until", event) => {
            let until = options::parse_until(event).ok_or(RequestError::Event)?;
            HostCommand::Run(Run::Until(until))
        }
        _ => HostCommand::Line(line.to_owned()),
    };
    Ok(command)
}

/// Parses a virtual time in seconds.
fn parse_time(text: &str) -> Result<VirtualTime, RequestError> {
    options::parse_decimal(text, 6).map(VirtualTime::new).ok_or(RequestError::Time)
}

/// Rate limiter for requests.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct RateLimiter {
    since_ms: f64,
    count: u32,
}

impl RateLimiter {
    /// Counts a request against the limit.
    ///
    /// # Errors
    ///
    /// Fails if the limit for the current second is exceeded. The error is `true` for the first
    /// rejected request and `false` for later ones, so that the caller can report the limit only
    /// once.
    pub fn acquire(&mut self, real_ms: f64) -> Result<(), bool> {
        if real_ms - self.since_ms >= 1_000.0 {
            self.since_ms = real_ms;
            self.count = 0;
        }
        self.count = self.count.saturating_add(1);
        match self.count {
            0..=MAX_REQUESTS_PER_SECOND => Ok(()),
            count => Err(count == MAX_REQUESTS_PER_SECOND + 1),
        }
    }
}

/// Adds the protocol prefix to a message for the host page.
fn add_prefix(message: &Value) -> String {
    format!("{PREFIX}{VERSION} {message}")
}

/// The response to a request that succeeded.
#[must_use]
pub fn response(id: RequestId, value: impl Into<Value>) -> String {
    add_prefix(&json!({ "answer": id, "value": value.into() }))
}

/// The response to a request that failed.
#[must_use]
pub fn error_response(id: RequestId, reason: &str) -> String {
    add_prefix(&json!({ "answer": id, "error": reason }))
}

/// Formats an event message for the host page. `detail` is a JSON object.
#[must_use]
pub fn format_event(session: &Session, name: &str, detail: &Value) -> String {
    let now_us = session.frame().map_or(0, |frame| frame.now.get());
    add_prefix(&json!({ "event": name, "time": now_us as f64 / 1e6, "detail": detail }))
}

/// The state of the cluster as JSON, without the time.
#[must_use]
pub fn state_json(session: &Session) -> Value {
    let leader = session.cluster().leader();
    let stores: Vec<Value> =
        session.frame().into_iter().flat_map(|frame| &frame.stores).map(store_json).collect();
    json!({
        "leader": leader.map(|leader| leader.id.get()),
        "term": leader.map(|leader| leader.term.get()),
        "commit": session.cluster().commit_index().get(),
        "broken": violation_label(session),
        "stores": stores,
    })
}

/// The label of the violated invariant, for example `R7`.
fn violation_label(session: &Session) -> Option<String> {
    Some(Findings::until_displayed(session)?.violated()?.label())
}

fn store_json(store: &StoreFrame) -> Value {
    json!({
        "id": store.id.get(),
        "runs": is_alive(&store.status),
        "role": role_name(store.role),
        "term": store.term.get(),
        "commit": store.commit.get(),
        "last": store.last.index.get(),
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use frames::until::UntilEvent;

    use super::*;
    use crate::{commands::tests::open_page, fixtures::frame};

    fn parse_valid(line: &str) -> HostCommand {
        let request =
            parse_request(&format!("raft-playground/1 7 {line}")).expect("prefix should match");
        let request = request.unwrap_or_else(|rejection| panic!("{line}: {rejection:?}"));
        assert_eq!(request.id, 7);
        request.command
    }

    #[test]
    fn valid_requests_are_parsed() {
        assert_eq!(parse_valid("play"), HostCommand::Run(Run::Play));
        assert_eq!(parse_valid("speed 0.1"), HostCommand::Run(Run::Speed(100)));
        assert_eq!(
            parse_valid("until leader"),
            HostCommand::Run(Run::Until(UntilEvent::Leader.anywhere()))
        );
        assert_eq!(parse_valid("go 1.5"), HostCommand::Go(VirtualTime::new(1_500_000)));
        assert_eq!(parse_valid("link"), HostCommand::Link(None));
        for line in ["pause S4", "crash S2", "put play = 1"] {
            assert_eq!(parse_valid(line), HostCommand::Line(line.to_owned()));
        }
    }

    #[test]
    fn unrelated_messages_are_ignored() {
        for message in ["", "{}", "webpackHotUpdate", "raft-playgroun", "\0"] {
            assert_eq!(parse_request(message), None, "{message:?}");
        }
    }

    #[test]
    fn malformed_requests_are_rejected() {
        let long = format!("1 1 {}", "x".repeat(10_000));
        for rest in [
            "",
            "1",
            "1 1",
            "2 1 play",
            "1.0 1 play",
            "1 -1 play",
            "1 99999999999 play",
            "1 one play",
            "1  play",
            "1 1 speed 1e9",
            "1 1 speed NaN",
            "1 1 go -1",
            "1 1 go inf",
            "1 1 go",
            "1 1 until <b>",
            "1 1 link 1; drop",
            long.as_str(),
        ] {
            let result = parse_request(&format!("{PREFIX}{rest}")).expect("prefix should match");
            assert!(result.is_err(), "{rest:?}");
        }
    }

    #[test]
    fn rate_limit_is_reported_once_and_resets() {
        let mut limiter = RateLimiter::default();
        let results: Vec<_> = (0..1_000).map(|_| limiter.acquire(10.0)).collect();
        assert_eq!(results.iter().filter(|result| result.is_ok()).count(), 60);
        let first = results.iter().filter(|result| **result == Err(true));
        assert_eq!(first.count(), 1);
        assert_eq!(limiter.acquire(1_010.0), Ok(()));
    }

    #[test]
    fn error_response_escapes_reason() {
        let reason = "\"</script>\\\n\u{1}é";
        let message = error_response(7, reason);
        let json = message.strip_prefix("raft-playground/1 ").expect("missing prefix");
        let response: Value = serde_json::from_str(json).expect("valid JSON");
        assert_eq!(response, json!({ "answer": 7, "error": reason }));
    }

    #[test]
    fn state_has_the_declared_fields() {
        let types = include_str!("../../../../../../www/embed.d.ts");
        let (_, rest) = types.split_once("interface RaftPlaygroundState {").expect("no type");
        let (body, _) = rest.split_once("\n}").expect("unterminated type");
        let fields = body.lines().filter_map(|line| line.trim().split_once(": "));
        let declared: BTreeSet<&str> = fields.map(|(name, _)| name).collect();

        let state = state_json(&open_page(frame(0)).session);
        let objects = [&state, &state["stores"][0]].into_iter().filter_map(Value::as_object);
        let sent: BTreeSet<&str> = objects.flat_map(|map| map.keys()).map(String::as_str).collect();
        assert_eq!(sent, declared);
    }

    #[test]
    fn state_event_is_json_with_all_stores() {
        let model = open_page(frame(1_500_000));
        let event = format_event(&model.session, "state", &state_json(&model.session));
        let json = event.strip_prefix("raft-playground/1 ").expect("missing prefix");
        let event: serde_json::Value = serde_json::from_str(json).expect("valid JSON");
        assert_eq!(event["time"], 1.5);
        let detail = &event["detail"];
        assert_eq!((&detail["leader"], &detail["term"]), (&1.into(), &6.into()));
        assert_eq!(detail["stores"].as_array().map(Vec::len), Some(5));
        assert_eq!(detail["stores"][1]["role"], "follower");
        assert!(detail["broken"].is_null());
    }
}

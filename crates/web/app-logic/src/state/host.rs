//! The message protocol between an embed and its host page.
//!
//! A request is a string such as `raft-playground/1 7 crash S2`: the version, a request id and a
//! command. Responses and events are JSON with the same prefix. Requests are untrusted input.

use protocol::{AskId, Run};
use types::{
    frame::{Frame, StoreFrame},
    raft::Role,
    time::VirtualTime,
    verdict::{HistoryVerdict, Invariant},
};

use super::{State, decimals::decimals, embed, is_alive};

/// The prefix of every message.
pub const MARK: &str = "raft-playground/";
/// The protocol version.
const VERSION: &str = "1";
/// Maximum length of a command, in bytes.
const LENGTH_MAX: usize = 1_000;
/// Maximum number of requests per second.
const COUNT_MAX: u32 = 60;

/// A request from the host page.
#[derive(Debug, Clone, PartialEq)]
pub struct Request {
    /// The request id, echoed in the response.
    pub ask: AskId,
    pub order: Order,
}

/// A command from the host page.
#[derive(Debug, Clone, PartialEq)]
pub enum Order {
    /// Changes how virtual time passes.
    Run(Run),
    /// Shows a moment of the past.
    Go(VirtualTime),
    /// Returns to the present.
    GoLive,
    /// The embed came into view, or out of it.
    InView(bool),
    /// Reads the state of the cluster.
    State,
    /// Creates a link to the given time, or to the present for `None`.
    Link(Option<VirtualTime>),
    /// Any other command is a scenario line, which the lesson worker parses.
    Line(String),
}

/// A rejected request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Refusal {
    /// The request id, if it could be parsed.
    pub ask: Option<AskId>,
    pub reason: &'static str,
}

/// Parses a request. Returns `None` for messages without the protocol prefix.
///
/// # Errors
///
/// Returns a `Refusal` if the request is malformed, too long or has an unsupported version.
pub fn read(message: &str) -> Option<Result<Request, Refusal>> {
    let mut words = message.strip_prefix(MARK)?.splitn(3, ' ');
    let version = words.next();
    let ask = words.next().and_then(|number| number.parse().ok());
    let order = match (version, ask, words.next()) {
        (Some(VERSION), Some(_), Some(line)) if line.len() <= LENGTH_MAX => order(line.trim()),
        (Some(VERSION), Some(_), Some(_)) => Err("the request is too long"),
        (Some(VERSION), ..) => Err("a request has a version, a number and a line"),
        _ => Err("this embed speaks version 1"),
    };
    Some(match (order, ask) {
        (Ok(order), Some(ask)) => Ok(Request { ask, order }),
        (result, ask) => {
            let reason = result.err().unwrap_or_default();
            Err(Refusal { ask, reason })
        }
    })
}

fn order(line: &str) -> Result<Order, &'static str> {
    let (verb, rest) = line.split_once(' ').unwrap_or((line, ""));
    let order = match (verb, rest) {
        ("play", "") => Order::Run(Run::Play),
        ("pause", "") => Order::Run(Run::Pause),
        ("step", "") => Order::Run(Run::Step),
        ("live", "") => Order::GoLive,
        ("back", "") => Order::InView(true),
        ("away", "") => Order::InView(false),
        ("state", "") => Order::State,
        ("link", "") => Order::Link(None),
        ("link", time) => Order::Link(Some(moment(time)?)),
        ("go", time) => Order::Go(moment(time)?),
        ("speed", factor) => {
            let speed = embed::permille(factor).ok_or("a speed is 0.01 to 10")?;
            Order::Run(Run::Speed(speed))
        }
        ("until", event) => {
            let until = embed::until(event).ok_or("there is no such event to wait for")?;
            Order::Run(Run::Until(until))
        }
        _ => Order::Line(line.to_owned()),
    };
    Ok(order)
}

/// Parses a virtual time in seconds.
fn moment(text: &str) -> Result<VirtualTime, &'static str> {
    let us = embed::decimal(text, 6).map(VirtualTime::new);
    us.ok_or("a moment is a number of seconds")
}

/// Rate limiter for requests.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Budget {
    since_ms: f64,
    count: u32,
}

impl Budget {
    /// Counts a request against the limit.
    ///
    /// # Errors
    ///
    /// Fails if the limit for this second is exceeded. The error is `true` for the first rejection.
    pub fn take(&mut self, real_ms: f64) -> Result<(), bool> {
        if real_ms - self.since_ms >= 1_000.0 {
            (self.since_ms, self.count) = (real_ms, 0);
        }
        self.count = self.count.saturating_add(1);
        match self.count {
            0..=COUNT_MAX => Ok(()),
            count => Err(count == COUNT_MAX + 1),
        }
    }
}

/// Adds the protocol prefix to a message for the host page.
#[must_use]
pub fn message(json: &str) -> String {
    format!("{MARK}{VERSION} {json}")
}

/// The response to a request: a JSON value or an error message.
#[must_use]
pub fn answer(ask: AskId, result: Result<&str, &str>) -> String {
    let (name, value) = match result {
        Ok(value) => ("value", value.to_owned()),
        Err(reason) => ("error", quoted(reason)),
    };
    message(&format!(r#"{{"answer":{ask},"{name}":{value}}}"#))
}

/// Quotes `text` as a JSON string. Control characters become spaces.
#[must_use]
pub fn quoted(text: &str) -> String {
    let mut json = String::from("\"");
    for sign in text.chars() {
        match sign {
            '"' | '\\' => json.extend(['\\', sign]),
            _ if sign.is_control() => json.push(' '),
            _ => json.push(sign),
        }
    }
    json + "\""
}

impl State {
    /// An event for the host page. `detail` is a JSON object.
    #[must_use]
    pub fn event(&self, name: &str, detail: &str) -> String {
        let now = self.frame.as_ref().map_or(0, |frame| frame.now.get());
        let time = decimals(now as f64 / 1e6, 6);
        message(&format!(
            r#"{{"event":"{name}","time":{time},"detail":{detail}}}"#
        ))
    }

    /// The state of the cluster as JSON, without the time.
    #[must_use]
    pub fn report(&self) -> String {
        let leader = self.leader();
        let number = |number: Option<u64>| number.map_or("null".to_owned(), |one| one.to_string());
        let stores = self.frame.iter().flat_map(|frame| &frame.stores);
        let stores: Vec<String> = stores.map(store).collect();
        format!(
            r#"{{"leader":{},"term":{},"commit":{},"broken":{},"stores":[{}]}}"#,
            number(leader.map(|leader| leader.id.get())),
            number(leader.map(|leader| leader.term.get())),
            self.commit().get(),
            self.frame.as_deref().map_or("null".to_owned(), broken),
            stores.join(",")
        )
    }
}

/// The violated invariant, for example `"R7"`.
fn broken(frame: &Frame) -> String {
    let is_unlinearizable = matches!(frame.checks.history.verdict, HistoryVerdict::Broken(_));
    let broken = frame.checks.broken.map(|broken| broken.invariant);
    let broken = broken.or(is_unlinearizable.then_some(Invariant::Linearizable));
    broken.map_or("null".to_owned(), |one| {
        format!("\"{}{}\"", one.letter(), one.number())
    })
}

fn store(store: &StoreFrame) -> String {
    let role = match store.role {
        Role::Leader => "leader",
        Role::Candidate => "candidate",
        Role::PreCandidate => "pre-candidate",
        Role::Follower => "follower",
    };
    format!(
        r#"{{"id":{},"runs":{},"role":"{role}","term":{},"commit":{},"last":{}}}"#,
        store.id.get(),
        is_alive(&store.life),
        store.term.get(),
        store.commit.get(),
        store.last.index.get()
    )
}

#[cfg(test)]
mod tests {
    use types::until::UntilEvent;

    use super::*;
    use crate::{commands::tests::page, state::tests::frame};

    fn order_of(line: &str) -> Order {
        let request = read(&format!("raft-playground/1 7 {line}")).expect("it is for us");
        let request = request.unwrap_or_else(|refusal| panic!("{line}: {refusal:?}"));
        assert_eq!(request.ask, 7);
        request.order
    }

    #[test]
    fn valid_requests_are_parsed() {
        assert_eq!(order_of("play"), Order::Run(Run::Play));
        assert_eq!(order_of("speed 0.1"), Order::Run(Run::Speed(100)));
        assert_eq!(
            order_of("until leader"),
            Order::Run(Run::Until(UntilEvent::Leader.anywhere()))
        );
        assert_eq!(order_of("go 1.5"), Order::Go(VirtualTime::new(1_500_000)));
        assert_eq!(order_of("link"), Order::Link(None));
        for line in ["pause S4", "crash S2", "put play = 1"] {
            assert_eq!(order_of(line), Order::Line(line.to_owned()));
        }
    }

    #[test]
    fn unrelated_messages_are_ignored() {
        for message in ["", "{}", "webpackHotUpdate", "raft-playgroun", "\0"] {
            assert_eq!(read(message), None, "{message:?}");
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
            let result = read(&format!("{MARK}{rest}")).expect("it is for us");
            let refusal = result.expect_err(rest);
            assert!(!refusal.reason.is_empty(), "{rest:?}");
        }
    }

    #[test]
    fn rate_limit_is_reported_once_and_resets() {
        let mut budget = Budget::default();
        let results: Vec<_> = (0..1_000).map(|_| budget.take(10.0)).collect();
        assert_eq!(results.iter().filter(|one| one.is_ok()).count(), 60);
        let first = results.iter().filter(|one| **one == Err(true));
        assert_eq!(first.count(), 1);
        assert_eq!(budget.take(1_010.0), Ok(()));
    }

    #[test]
    fn quoted_produces_valid_json() {
        let text = "\"</script>\\\n\u{1}é";
        let read: String = serde_json::from_str(&quoted(text)).expect("it is JSON");
        assert_eq!(read, "\"</script>\\  é");
    }

    #[test]
    fn report_is_json_with_all_stores() {
        let state = page(frame(1_500_000));
        let event = state.event("state", &state.report());
        let json = event.strip_prefix("raft-playground/1 ").expect("the mark");
        let event: serde_json::Value = serde_json::from_str(json).expect("it is JSON");
        assert_eq!(event["time"], 1.5);
        let detail = &event["detail"];
        assert_eq!((&detail["leader"], &detail["term"]), (&1.into(), &6.into()));
        assert_eq!(detail["stores"].as_array().map(Vec::len), Some(5));
        assert_eq!(detail["stores"][1]["role"], "follower");
        assert!(detail["broken"].is_null());
    }
}

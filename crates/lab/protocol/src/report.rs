//! The report of one run. It is complete when it arrives, so selecting an event needs no request.

use serde::{Deserialize, Serialize};

use crate::view::{Button, Fact, Quote, Remark, Span, Text};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The test and the schedule.
    pub label: Text,
    pub title: Text,
    /// The state of the search, which continues meanwhile.
    pub search: Vec<Text>,
    /// The links to other failed runs.
    pub buttons: Vec<Button>,
    /// Whether the user must open a new build themselves, because no kit is watching.
    pub offers_reload: bool,
    /// `None` while the schedule is running.
    pub findings: Option<Findings>,
}

/// What the trace of a run shows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Findings {
    /// The line at which the failure shows, unless an event quotes it.
    pub quote: Option<Quote>,
    pub advice: Option<Text>,
    /// The test's verdict and message.
    pub outcome: Option<Remark>,
    /// The state of the cluster at the end of a run without a violation.
    pub end: Option<Text>,
    /// Says whether the events prove a violation, or are merely the last ones.
    pub heading: Text,
    /// Oldest first.
    pub events: Vec<ReportEvent>,
    /// The index of the event that is selected at first.
    pub initial_event: usize,
    /// What preceded the failure, and need not be its cause.
    pub notes: Vec<Text>,
    pub story: Option<Story>,
    /// `None` if the run has a violation, or no messages.
    pub messages: Option<Messages>,
}

/// The last requests between each pair of servers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Messages {
    /// Names the period that the rows cover.
    pub heading: Text,
    pub rows: Vec<MessageRow>,
    /// How to read the rows.
    pub notes: Vec<Text>,
    /// The lines that sent the most notable rows.
    pub quotes: Vec<Quote>,
}

/// The requests of one type that one line has sent from one server to another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageRow {
    /// The sender and the receiver, or all receivers that it could not reach over cut links.
    pub route: Text,
    /// Whether the test has disconnected them when the run ends.
    pub is_cut: bool,
    /// The RPC method, or TinyKV's message type.
    pub call: String,
    /// The file and line that sent the requests.
    pub location: Option<String>,
    /// How many were lost, delivered or answered.
    pub fates: Vec<Span>,
    /// The fields of the last answered request and of its reply, if that reports a failure.
    pub rejection: Vec<Span>,
    /// When the last request was sent, in virtual microseconds.
    pub last_us: u64,
    /// Whether the route was silent during the period, so that this is its last earlier request.
    pub is_earlier: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportEvent {
    pub title: Text,
    /// Virtual microseconds since the start of the run.
    pub us: u64,
    /// Whether this is one of the events that together prove the bug.
    pub is_proof: bool,
    /// What the server received, changed, persisted and sent.
    pub facts: Vec<Fact>,
    /// The source line, with the lines around it.
    pub quote: Option<Quote>,
    /// The state right after the event: of its Raft group, or else of all groups.
    pub groups: Vec<GroupTable>,
    /// The latest faults that the test has injected.
    pub faults: Vec<TimedText>,
    /// What the program printed around the event.
    pub output: Vec<TimedText>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimedText {
    /// Virtual microseconds since the start of the run.
    pub us: u64,
    pub text: Text,
}

/// The servers of one Raft group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupTable {
    /// `None` if the lab has only one group.
    pub name: Option<Text>,
    pub servers: Vec<ServerRow>,
}

/// A value is `None` if the server is down, or the trace does not report it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerRow {
    pub server: u32,
    /// Whether the event happened on this server.
    pub is_subject: bool,
    pub role: Role,
    pub term: Option<u64>,
    pub commit: Option<u64>,
    pub log: Option<Span>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    Leader,
    Candidate,
    Follower,
    /// The kit cannot tell whether the server leads.
    Unknown,
    /// The server has started, and has not reported its state yet.
    Starting,
    Down,
}

/// The steps of a generated run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Story {
    pub title: Text,
    pub steps: Vec<TimedText>,
    /// The lines that the user can copy, after the report's label.
    pub text: Vec<Text>,
}

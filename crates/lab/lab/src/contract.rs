//! The rules that raftkit's `contract` package checks on each call in TinyKV's unit tests.

use i18n::Message;
use serde::{Deserialize, Serialize};
use trace_check::{Code, find_line};

use crate::{Program, Topic};

/// A call that has broken a rule of the course.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrokenRule {
    /// Starts with the name of the topic: `terms-step-down`.
    name: String,
    pub(crate) topic: Topic,
    /// The type of the message and the role of the peer, or else the name of the function.
    call: String,
    /// The function that should have followed the rule.
    pub(crate) code: Code,
    /// Whether `code` is a helper that was found by its name, and so may not be responsible.
    pub(crate) is_hint: bool,
}

impl BrokenRule {
    /// Returns `None` if `name` has no known topic. `handler` is the last function that received
    /// the message.
    pub(crate) fn new(name: &str, call: &str, handler: Code, program: &Program) -> Option<Self> {
        // Handlers usually leave this work to a helper.
        let patterns: &[&str] = match name {
            "log-last-index" => &["func *raftlog) lastindex("],
            "log-term" => &["func *raftlog) term(i", "func *raftlog) term("],
            "campaigns-request" => &["msgtype _msgrequestvote,"],
            "replication-request" => &["func sendappend("],
            "commits-majority" => &["func *raft) commit ("],
            _ => &[],
        };
        let helper = find_line(&program.files, patterns);
        Some(Self {
            name: name.to_owned(),
            topic: name.split('-').next()?.parse().ok()?,
            call: call.to_owned(),
            is_hint: helper.is_some(),
            code: helper.unwrap_or(handler),
        })
    }

    /// Whether this rule is likely to be why a test of `topic` fails. Solutions that pass also
    /// break rules, but any test can depend on a new peer's state, on the log and on the timer.
    pub(crate) fn is_relevant(&self, topic: Option<Topic>) -> bool {
        Some(self.topic) == topic
            || matches!(self.topic, Topic::Restart | Topic::Log | Topic::Timer)
    }

    pub(crate) fn summary(&self) -> Message {
        Message::new(format!("contract-{}", self.name))
    }

    pub(crate) fn detail(&self) -> Message {
        Message::new("failure-call-detail")
            .with("call", self.call.as_str())
            .with("advice", self.topic.advice())
    }
}

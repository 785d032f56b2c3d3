//! The rules that raftkit's `contract` package checks on each call in TinyKV's unit tests.

use i18n::Message;
use log_check::trace::{Code, find_line};
use serde::{Deserialize, Serialize};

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
}

impl BrokenRule {
    /// Returns `None` if `name` has no known topic. `handler` is the last function that received the
    /// message.
    pub(crate) fn new(name: &str, call: &str, handler: Code, program: &Program) -> Option<Self> {
        // Handlers usually leave this work to a helper.
        let helper: &[&str] = match name {
            "log-last-index" => &["func *raftlog) lastindex("],
            "log-term" => &["func *raftlog) term("],
            "campaigns-request" => &["msgtype _msgrequestvote,"],
            "replication-request" => &["func sendappend("],
            "commits-majority" => &["func *raft) commit ("],
            _ => &[],
        };
        Some(Self {
            name: name.to_owned(),
            topic: name.split('-').next()?.parse().ok()?,
            call: call.to_owned(),
            code: find_line(&program.files, helper).unwrap_or(handler),
        })
    }

    pub(crate) fn summary(&self) -> Message {
        Message::new(format!("contract-{}", self.name))
    }

    pub(crate) fn title(&self) -> Message {
        let title = Message::new("failure-at").with("failure", self.summary());
        title.with("place", self.call.as_str())
    }
}

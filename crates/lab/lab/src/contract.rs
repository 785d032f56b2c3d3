//! The rules that raftkit's `contract` package checks on each call in TinyKV's unit tests.

use i18n::{Message, message};
use serde::{Deserialize, Serialize};
use trace_check::Code;

use crate::Topic;

/// A call that has broken a rule of the course.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrokenRule {
    /// Starts with the name of the topic: `terms-step-down`.
    name: String,
    pub(crate) topic: Topic,
    /// The type of the message and the role of the peer, or else the name of the function.
    call: String,
    /// The last function that received the message. The trace shows no line within it.
    pub(crate) code: Code,
}

impl BrokenRule {
    /// Returns `None` if `name` has no known topic. `handler` is the last function that received
    /// the message.
    pub(crate) fn new(name: &str, call: &str, handler: &str) -> Option<Self> {
        Some(Self {
            name: name.to_owned(),
            topic: name.split('-').next()?.parse().ok()?,
            call: call.to_owned(),
            code: Code::from_function(handler)?,
        })
    }

    /// Whether this rule is likely to be why a test of `topic` fails. Solutions that pass also
    /// break rules, but any test can depend on a new peer's state, on the log and on the timer.
    pub(crate) fn is_relevant(&self, topic: Option<Topic>) -> bool {
        Some(self.topic) == topic
            || matches!(self.topic, Topic::Restart | Topic::Log | Topic::Timer)
    }

    pub(crate) fn summary(&self) -> Message {
        Message::computed(format!("contract-{}", self.name))
    }

    pub(crate) fn detail(&self) -> Message {
        message!("failure-call-detail", call = self.call.as_str(), advice = self.topic.advice())
    }
}

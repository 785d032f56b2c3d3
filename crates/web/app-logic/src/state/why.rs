//! A *Why?* query and the replay worker's response.

use protocol::AskId;
use types::{
    event::EventId,
    frame::{Happening, MessageFrame, StoreFrame, WhyTopic},
};

use super::{State, feed::What};

/// A *Why?* query and, once available, its answer.
#[derive(Debug, Clone, PartialEq)]
pub struct Why {
    pub topic: WhyTopic,
    /// The store's state at the time of the query, or `None` for a query about an operation.
    pub store: Option<Box<StoreFrame>>,
    /// The causes, oldest first, or `None` until the replay worker responds.
    pub reasons: Option<Vec<Happening>>,
    pub(crate) ask: AskId,
}

impl State {
    /// The event that caused a store to send this response, if it is still in the feed. The
    /// response may have been sent later, after a disk write.
    #[must_use]
    pub fn cause_of(&self, answer: &MessageFrame) -> Option<EventId> {
        let causes = self.feed.lines.iter().filter_map(|line| match &line.what {
            What::Fact(fact) => {
                let is_its = fact.store == answer.from && fact.fact.region == answer.region;
                (is_its && fact.fact.body.has_reasons()).then_some(fact.fact.cause)
            }
            _ => None,
        });
        causes.filter(|cause| *cause <= answer.id.event).max()
    }
}

//! Why something is as it is: the question, and the answer of the replay worker.

use protocol::AskId;
use types::{
    event::EventId,
    frame::{Happening, MessageFrame, StoreFrame, WhyTopic},
};

use super::{State, feed::What};

/// The question, and its answer as soon as it is known.
#[derive(Debug, Clone, PartialEq)]
pub struct Why {
    /// What the question is about.
    pub topic: WhyTopic,
    /// The store in question as it was then; absent if the question is about an operation.
    pub store: Option<Box<StoreFrame>>,
    /// The reasons, oldest first; absent until the replay worker has answered.
    pub reasons: Option<Vec<Happening>>,
    pub(crate) ask: AskId,
}

impl State {
    /// The event that made a store answer with this message, if a report of it is still known. The
    /// answer itself may have left later, after the store's disk.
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

//! A *Why?* query and the replay worker's response.

mod answer;

use protocol::RequestId;
use types::{
    event::EventId,
    frame::{MessageFrame, StoreFrame, TimelineItem, WhyTopic},
};

pub use self::answer::{Answer, Reason, WhyView};
use crate::{Effect, Model, features::events::feed::What};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WhyMsg {
    Close,
}

pub(crate) fn update(model: &mut Model, msg: WhyMsg) -> Vec<Effect> {
    match msg {
        WhyMsg::Close => model.findings.why = None,
    }
    Vec::new()
}

/// A *Why?* query and, once available, its answer.
#[derive(Debug, Clone, PartialEq)]
pub struct Why {
    pub topic: WhyTopic,
    /// The store's state at the time of the query, or `None` for a query about an operation.
    pub store: Option<Box<StoreFrame>>,
    /// The causes, oldest first, or `None` until the replay worker responds.
    pub reasons: Option<Vec<TimelineItem>>,
    pub(crate) request_id: RequestId,
}

impl Model {
    /// The event that caused a store to send this response, if it is still in the feed. The
    /// response may have been sent later, after a disk write.
    #[must_use]
    pub fn response_cause(&self, response: &MessageFrame) -> Option<EventId> {
        let causes = self.session.history.feed.lines.iter().filter_map(|line| match &line.what {
            What::Fact(fact) => {
                let is_sender = fact.store == response.from && fact.fact.region == response.region;
                (is_sender && fact.fact.body.is_explainable()).then_some(fact.fact.cause)
            }
            _ => None,
        });
        causes.filter(|cause| *cause <= response.id.event).max()
    }
}

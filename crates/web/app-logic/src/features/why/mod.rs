//! A *Why?* query and the replay worker's response.

mod answer;

use frames::{StoreFrame, TimelineItem, WhyTopic, steps::Subject};
use protocol::{ReplayError, ReplayJob, RequestId, ToConductor};

use crate::{
    Effect,
    features::stage::Stage,
    session::{Session, notices::PageNotice, requests::Purpose},
};

pub use self::answer::{Answer, Reason, WhyView};

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum WhyMsg {
    /// Explains why the selected store has its role.
    AskAboutSelected,
    /// Sends a *Why?* query about this topic.
    Ask(WhyTopic),
    Close,
}

#[derive(Debug, Clone, PartialEq, Default)]
pub struct WhyDialog {
    /// The open query, if any.
    pub query: Option<Why>,
}

/// A *Why?* query and, once available, its answer.
#[derive(Debug, Clone, PartialEq)]
pub struct Why {
    pub topic: WhyTopic,
    /// The store's state at the time of the query, or `None` for a query about an operation.
    pub store: Option<Box<StoreFrame>>,
    pub(crate) subject: Option<Subject>,
    /// The causes, oldest first, or `None` until the replay worker responds.
    pub reasons: Option<Vec<TimelineItem>>,
    pub(crate) request_id: RequestId,
}

impl WhyDialog {
    pub(crate) fn update(
        &mut self,
        msg: WhyMsg,
        session: &mut Session,
        stage: &Stage,
    ) -> Vec<Effect> {
        match (msg, stage.selected) {
            (WhyMsg::Ask(topic), _) => return self.ask(session, topic),
            (WhyMsg::AskAboutSelected, Some(store)) => {
                return self.ask(session, WhyTopic::Role(store));
            }
            (WhyMsg::AskAboutSelected, None) => {}
            (WhyMsg::Close, _) => self.query = None,
        }
        Vec::new()
    }

    /// Sends a *Why?* query.
    fn ask(&mut self, session: &mut Session, topic: WhyTopic) -> Vec<Effect> {
        let Some(region) = session.frame.as_ref().map(|frame| frame.region.id) else {
            return Vec::new();
        };
        let store = match topic {
            WhyTopic::Role(store)
            | WhyTopic::Vote(store)
            | WhyTopic::Entry(store, _)
            | WhyTopic::Report(store, _)
            | WhyTopic::Cut(store) => session.cluster().store(store).cloned(),
            WhyTopic::Operation(_) | WhyTopic::NoLeader => None,
        };
        session.overlay = None;
        let id = session.new_request(Purpose::Why);
        let subject = session.frame.as_ref().and_then(|frame| topic.subject(frame));
        self.query =
            Some(Why { topic, store: store.map(Box::new), subject, reasons: None, request_id: id });
        let job = ReplayJob::Why { topic, region, is_live: session.past.is_none() };
        vec![Effect::send(ToConductor::Replay { id, job })]
    }

    pub(crate) fn on_result(
        &mut self,
        session: &mut Session,
        id: RequestId,
        result: Result<Vec<TimelineItem>, ReplayError>,
    ) {
        let Some(why) = self.query.as_mut().filter(|why| why.request_id == id) else {
            return;
        };
        match result {
            Ok(reasons) => why.reasons = Some(reasons),
            Err(error) => {
                self.query = None;
                session.notify(PageNotice::NoMoment(error));
            }
        }
    }
}

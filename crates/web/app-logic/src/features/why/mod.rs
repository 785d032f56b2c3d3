//! A *Why?* query and the replay worker's response.

mod answer;

use frames::{StoreFrame, TimelineItem, WhyTopic, steps::Subject};
use protocol::{ReplayError, ReplayJob};

use crate::{
    features::request::{Context, Request, Requests},
    run::{Session, notices::PageNotice, queries::Purpose},
};

pub use self::answer::{Answer, Reason, WhyView};

#[derive(Debug, Clone, PartialEq)]
pub enum WhyMsg {
    /// Explains why the selected store has its role.
    AskAboutSelected,
    /// Sends a *Why?* query about this topic.
    Ask(WhyTopic),
    /// The replay worker has found the causes.
    Answered(Result<Vec<TimelineItem>, ReplayError>),
    /// The replay worker will not answer.
    JobsCanceled,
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
}

impl WhyDialog {
    pub(crate) fn update(&mut self, msg: WhyMsg, context: &Context, requests: &mut Requests) {
        match msg {
            WhyMsg::Ask(topic) => self.ask(topic, context.session, requests),
            WhyMsg::AskAboutSelected => {
                if let Some(store) = context.session.selected() {
                    self.ask(WhyTopic::Role(store), context.session, requests);
                }
            }
            WhyMsg::Answered(Ok(reasons)) => {
                if let Some(why) = &mut self.query {
                    why.reasons = Some(reasons);
                }
            }
            WhyMsg::Answered(Err(error)) => {
                self.query = None;
                requests.push(Request::Notify(PageNotice::NoMoment(error)));
            }
            WhyMsg::JobsCanceled => drop(self.query.take_if(|why| why.reasons.is_none())),
            WhyMsg::Close => {
                self.query = None;
                requests.push(Request::Discard(Purpose::Why));
            }
        }
    }

    fn ask(&mut self, topic: WhyTopic, session: &Session, requests: &mut Requests) {
        let Some(frame) = session.frame() else {
            return;
        };
        let store = match topic {
            WhyTopic::Role(store)
            | WhyTopic::Vote(store)
            | WhyTopic::Entry(store, _)
            | WhyTopic::Report(store, _)
            | WhyTopic::Cut(store) => session.cluster().store(store).cloned(),
            WhyTopic::Operation(_) | WhyTopic::NoLeader => None,
        };
        self.query = Some(Why {
            topic,
            store: store.map(Box::new),
            subject: topic.subject(frame),
            reasons: None,
        });
        let job = ReplayJob::Why { topic, region: frame.region.id, is_live: session.is_present() };
        requests.close_overlay();
        requests.push(Request::Job(Purpose::Why, job));
    }
}

//! The client's operation, in the line below its routes.

use i18n::message;
use types::{
    refusal::{Attempt, AttemptReply},
    store::ReplyError,
};

use crate::{
    Page,
    features::stage::{ClientScene, Severity},
    text::Message,
};

#[derive(Debug, Clone, PartialEq)]
pub struct ClientRequest {
    pub command: String,
    /// The latest refusal.
    pub refusal: Option<Message>,
    pub status: Message,
    pub severity: Severity,
    /// Whether a store has executed the operation after the refusal.
    pub has_recovered: bool,
}

impl ClientRequest {
    #[must_use]
    pub fn new(page: &Page) -> Option<Self> {
        let (frame, client) = (page.session.frame()?, ClientScene::shown(page)?);
        let id = client.id?;
        let refused = frame.attempts_of(id).rfind(|attempt| attempt.refusal().is_some());
        let latest = frame.attempts_of(id).next_back().filter(|last| last.refusal().is_none());
        let executed = latest.filter(|last| last.reply == Some(AttemptReply::Executed));
        let mut status = client.status?;
        if let Some(attempt) = executed.filter(|_| !client.is_waiting) {
            status = message!("attempt-reply", store = attempt.store.to_string(), reply = status);
        }

        let is_about_version =
            matches!(refused.and_then(Attempt::refusal), Some(ReplyError::EpochNotMatch { .. }));
        let explain = |attempt: Option<&Attempt>, reply: Message| match attempt {
            Some(attempt) if attempt.is_lookup => message!("map-lookup", reply),
            Some(attempt) if is_about_version => {
                message!("map-attempt", version = attempt.version, reply)
            }
            _ => reply,
        };
        Some(Self {
            command: client.operation?,
            refusal: client.refusal.map(|reply| explain(refused, reply)),
            status: explain(latest, status),
            severity: client.severity,
            has_recovered: client.has_recovered,
        })
    }
}

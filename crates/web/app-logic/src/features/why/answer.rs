//! The question and the answer of a *Why?* query, as text.

use frames::{Frame, ProcessStatus, StoreFrame, TimelineItem, WhyTopic, steps::Subject};
use i18n::{Key, key, message};
use protocol::Goal;
use types::{
    id::{OperationId, StoreId},
    raft::{LogIndex, LogPosition, RaftFact, Role, VoteVerdict},
    time::VirtualTime,
    view::{FIRST_TERM, FactBody},
};

use super::Why;
use crate::{
    Page,
    cluster::is_alive,
    features::{
        glossary::{describe_entry, explain_entry, is_replacement_committed},
        lessons::shows_lesson,
    },
    text::{Locale, Message, facts, format::truncate, variants},
};

const MAX_COMMAND_CHARS: usize = 40;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WhyView {
    pub question: String,
    pub store: Option<StoreId>,
    /// `None` while the run is being replayed.
    pub answer: Option<Answer>,
    /// What to step through, for a question about an entry or an operation.
    pub subject: Option<Subject>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    /// Oldest first.
    pub reasons: Vec<Reason>,
    /// The present state of the entry, operation or store in question.
    pub conclusion: Option<String>,
}

/// An action or an event that led to the state in question.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reason {
    pub actor: String,
    pub text: String,
    pub at: VirtualTime,
    pub goal: Goal,
}

impl WhyView {
    /// Returns `None` if no question is open.
    #[must_use]
    pub fn new(page: &Page, locale: &Locale) -> Option<Self> {
        let why = page.why.query.as_ref()?;
        let frame = page.session.frame()?;
        let answer = why.reasons.as_ref().map(|items| Answer {
            reasons: items.iter().map(|item| Reason::new(page, frame, locale, item)).collect(),
            conclusion: conclusion(page, locale, why, items),
        });
        Some(Self {
            question: locale.translate(&question(frame, why)),
            store: why.store.as_ref().map(|store| store.id),
            answer,
            subject: why.subject.clone(),
        })
    }
}

impl Reason {
    fn new(page: &Page, frame: &Frame, locale: &Locale, item: &TimelineItem) -> Self {
        match item {
            TimelineItem::Fact(fact) => {
                let event = facts::describe(fact, frame, &page.session.history().feed.peers);
                let parts = [Some(event), compared_logs(&fact.fact.body)];
                Self {
                    actor: fact.store.to_string(),
                    text: parts.iter().flatten().map(|part| locale.translate(part)).collect(),
                    at: fact.at,
                    goal: Goal::Event(fact.fact.cause),
                }
            }
            TimelineItem::Act { at, action, .. } => {
                let is_scripted = page.session.shows_recording() || shows_lesson(page);
                Self {
                    actor: locale.t(if is_scripted {
                        key!("feed-someone")
                    } else {
                        key!("feed-you")
                    }),
                    text: locale.translate(&variants::describe_action(action)),
                    at: *at,
                    goal: Goal::Time(*at),
                }
            }
        }
    }
}

/// The last log positions that a voter compared before granting its vote.
fn compared_logs(body: &FactBody) -> Option<Message> {
    let FactBody::Raft(RaftFact::VoteDecided {
        verdict: VoteVerdict::Granted,
        candidate_last,
        own_last,
        ..
    }) = body
    else {
        return None;
    };
    let message = message!("why-logs", theirs = candidate_last.to_string());
    Some(message!(message, own = own_last.to_string()))
}

fn question(frame: &Frame, why: &Why) -> Message {
    let region = frame.region.id.to_string();
    match (why.topic, &why.store) {
        (WhyTopic::Operation(id), _) => {
            let operation = frame.operations.iter().find(|operation| operation.id == id);
            let command = operation.map(|operation| variants::command_text(&operation.command));
            message!(
                "why-operation",
                command = truncate(&command.unwrap_or_default(), MAX_COMMAND_CHARS)
            )
        }
        (WhyTopic::NoLeader, _) => message!("why-nobody-leads", region),
        (_, None) => message!("why-label"),
        (topic, Some(store)) => {
            let index = match topic {
                WhyTopic::Entry(_, index) => index,
                _ => LogIndex::ZERO,
            };
            message!(
                question_about_store(topic, store),
                store = store.id.to_string(),
                term = store.term.get().to_string(),
                index = index.to_string(),
                region,
                candidate = store.vote.map(|vote| vote.to_string()).unwrap_or_default()
            )
        }
    }
}

fn question_about_store(topic: WhyTopic, store: &StoreFrame) -> Key {
    match (topic, store.role) {
        (WhyTopic::Report(..), _) => key!("why-report"),
        (WhyTopic::Cut(_), _) => key!("why-cut"),
        (WhyTopic::Vote(_), _) if store.vote.is_some() => key!("why-vote"),
        (WhyTopic::Vote(_), _) => key!("why-no-vote"),
        (WhyTopic::Entry(_, index), _) if index <= store.commit => key!("why-committed"),
        (WhyTopic::Entry(..), _) => key!("why-not-committed"),
        _ if !is_alive(&store.status) => key!("why-down"),
        _ if store.status == ProcessStatus::Paused => key!("why-store-paused"),
        _ if store.peer.is_none() => key!("why-no-replica"),
        (_, Role::Leader) => key!("why-leader"),
        (_, Role::Candidate | Role::PreCandidate) => key!("why-candidate"),
        (_, Role::Follower) => key!("why-follower"),
    }
}

fn conclusion(page: &Page, locale: &Locale, why: &Why, items: &[TimelineItem]) -> Option<String> {
    let frame = page.session.frame()?;
    let (store, index) = match why.topic {
        WhyTopic::Role(_) => return Some(locale.t(role_note(frame, why.store.as_ref()?)?)),
        WhyTopic::Entry(store, index) => (store, index),
        WhyTopic::Operation(id) => {
            let Some((store, at)) = items.iter().rev().find_map(proposal) else {
                return Some(locale.t(missing_entry_note(frame, id)));
            };
            match is_replacement_committed(page.cluster(), store, at) {
                Some(true) => return Some(locale.t(key!("why-replaced"))),
                Some(false) => return Some(locale.t(key!("why-overwritten"))),
                None => (store, at.index),
            }
        }
        _ => return None,
    };
    Some(describe_entry(page, locale, &explain_entry(page.cluster(), store, index)?))
}

fn role_note(frame: &Frame, store: &StoreFrame) -> Option<Key> {
    match store.peer {
        _ if !is_alive(&store.status) => None,
        None if frame.region.peer_on(store.id).is_some() => Some(key!("why-replica-comes")),
        None => Some(key!("why-no-member")),
        Some(_) => {
            let starts_late = !frame.settings.dialect().empty_log_at_start;
            (starts_late && store.term == FIRST_TERM).then_some(key!("why-first-term"))
        }
    }
}

fn missing_entry_note(frame: &Frame, id: OperationId) -> Key {
    let needs_no_entry = frame
        .operations
        .iter()
        .any(|operation| operation.id == id && operation.command.consistency().is_some());
    if needs_no_entry { key!("why-read-outside-log") } else { key!("why-not-taken") }
}

/// The leader that appended the entry, and its position, if `item` is a proposal.
fn proposal(item: &TimelineItem) -> Option<(StoreId, LogPosition)> {
    match item {
        TimelineItem::Fact(fact) => match fact.fact.body {
            FactBody::Proposed { at, .. } => Some((fact.store, at)),
            _ => None,
        },
        TimelineItem::Act { .. } => None,
    }
}

//! The lines of the *Events* tab as plain data.

use frames::{FactFrame, Frame, action::Action, steps::Subject};
use i18n::message;
use types::{
    id::{RegionId, StoreId},
    raft::{RaftFact, Role, Term},
    time::VirtualTime,
    view::FactBody,
};

use crate::{
    Page,
    features::lessons::shows_lesson,
    run::history::feed::{Line, Repeats, What},
    text::{
        Arg, Message, facts,
        format::{format_seconds, group_digits},
        variants,
    },
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EventView {
    pub number: u64,
    pub at: VirtualTime,
    /// Whether the event happens after the displayed moment.
    pub is_later: bool,
    pub author: Author,
    pub text: Message,
    /// The name of the kind of fact.
    pub fact: Option<&'static str>,
    /// How often the event has occurred.
    pub count: u64,
    pub term: Option<Term>,
    /// The affected region, if the cluster has several.
    pub region: Option<RegionId>,
    /// What to step through, for an action that has steps.
    pub subject: Option<Subject>,
}

/// Who a line is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Author {
    Store(StoreId),
    /// A store whose worker did not respond in time.
    LateStore(StoreId),
    User,
    /// The sender of a read or a write in a recording or a lesson.
    Client,
    /// What performs their other actions.
    Script,
    /// The line is a note about the list itself.
    Page,
}

impl Author {
    /// The subject of the line's sentence. A note has none.
    #[must_use]
    pub fn name(self) -> Arg {
        match self {
            Self::Store(store) | Self::LateStore(store) => store.to_string().into(),
            Self::User => message!("feed-you").into(),
            Self::Client => message!("feed-client").into(),
            Self::Script => message!("feed-script").into(),
            Self::Page => String::new().into(),
        }
    }
}

impl EventView {
    /// The newest `limit` events that pass the filter.
    #[must_use]
    pub fn list(page: &Page, limit: usize) -> Vec<Self> {
        let Some(frame) = page.session.frame() else {
            return Vec::new();
        };
        page.session
            .history()
            .feed
            .lines
            .iter()
            .filter(|line| {
                line.matches(page.events) && !page.bugs.reveals_bug(&page.session, &line.what)
            })
            // The present has no later events, only some that the playhead is about to reach.
            .filter(|line| line.at <= frame.now || !page.session.is_present())
            .take(limit)
            .map(|line| Self::new(page, frame, line))
            .collect()
    }

    #[must_use]
    pub fn new(page: &Page, frame: &Frame, line: &Line) -> Self {
        let is_prepared = page.session.shows_recording() || shows_lesson(page);
        let actor = match line.what {
            _ if !is_prepared => Author::User,
            What::Action(Action::Submit { .. }) => Author::Client,
            _ => Author::Script,
        };
        let (author, text) = match &line.what {
            What::Fact(fact) => {
                let text = facts::describe(fact, frame, &page.session.history().feed.peers);
                let text = match &line.repeats {
                    Some(repeats) => describe_repeats(text, fact, repeats),
                    None => text,
                };
                (Author::Store(fact.store), text)
            }
            What::Action(action) => (actor, variants::describe_action(action)),
            What::Links { blocked, unblocked } => {
                (actor, variants::describe_link_change(blocked, unblocked))
            }
            What::Late(store) => (Author::LateStore(*store), message!("feed-late")),
            What::Reloaded => (Author::Page, message!("feed-reloaded")),
            What::Skipped(count) => {
                (Author::Page, message!("feed-skipped", count = Arg::Count(*count)))
            }
        };
        let fact = match &line.what {
            What::Fact(fact) => Some(&**fact),
            _ => None,
        };
        Self {
            number: line.number,
            at: line.at,
            is_later: line.at > frame.now,
            author,
            text,
            fact: fact.map(|fact| facts::variant_name(&fact.fact.body)),
            count: line.repeats.as_ref().map_or(1, |repeats| repeats.count),
            term: fact.and_then(|fact| facts::term(&fact.fact.body)),
            region: fact
                .and_then(|fact| fact.fact.affected_region())
                .filter(|_| frame.regions.len() > 1),
            subject: match &line.what {
                What::Action(action) if action.has_steps() => {
                    let repeats = count_later_repeats(page, line, action);
                    Some(Subject::Action { action: action.clone(), near: line.at, repeats })
                }
                _ => None,
            },
        }
    }
}

/// How often `action` was performed again after `line`, at the same instant.
fn count_later_repeats(page: &Page, line: &Line, action: &Action) -> usize {
    let lines = &page.session.history().feed.lines;
    lines
        .iter()
        .filter(|other| other.at == line.at && other.number > line.number)
        .filter(|other| matches!(&other.what, What::Action(repeated) if repeated == action))
        .count()
}

/// `text` describes `last`, the latest occurrence.
fn describe_repeats(text: Message, last: &FactFrame, repeats: &Repeats) -> Message {
    let count = group_digits(repeats.count);
    let body = &last.fact.body;
    let is_campaign =
        matches!(body, FactBody::Raft(RaftFact::RoleChanged { role: Role::Candidate, .. }));
    match facts::term(&repeats.first.fact.body).zip(facts::term(body)) {
        Some((from, to)) if is_campaign => message!(
            "feed-campaigned",
            count,
            from = from.get().to_string(),
            to = to.get().to_string()
        ),
        _ => message!(
            "feed-repeated",
            words = text,
            count,
            since = format_seconds(repeats.first.at.get())
        ),
    }
}

#[cfg(test)]
mod tests {
    use protocol::lesson::StepState;
    use types::store::Command;

    use super::*;
    use crate::{features::lessons::tests::with_lesson_step, text::english};

    #[test]
    fn prepared_run_names_who_acts() {
        let mut model = with_lesson_step(StepState::Reading);
        let write = Action::Submit { command: Command::put("x", "1"), via: None };
        for action in [write, Action::Heal] {
            model.session.live.history.feed.record_action(VirtualTime::new(1_000), &action, &[]);
        }
        let name = |event: &EventView| english().format_arg(&event.author.name());
        let names: Vec<String> = EventView::list(&model, 2).iter().map(name).collect();
        assert_eq!(names, ["The script", "The client"]);
    }
}

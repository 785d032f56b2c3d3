//! The *Why?* panel: the chain of events that led to a state or an action.

use protocol::Goal;
use types::{
    action::OperationId,
    frame::{Frame, ProcessStatus, TimelineItem, WhyTopic},
    id::StoreId,
    raft::{LogPosition, RaftFact, Role, VoteVerdict},
    time::VirtualTime,
    view::{FIRST_TERM, FactBody},
};
use yew::prelude::*;

use crate::{
    i18n::{
        facts,
        format::{format_seconds, truncate},
        variants,
    },
    state::{is_alive, page::Verdict, why::Why},
    update::{PageMsg, PastMsg},
    view::{
        button::icon_button,
        context::{Ui, ViewContext},
        explanation,
        icons::icon,
        stage::header::on_click,
    },
};

/// The *Why?* button for `topic`.
pub fn render_why_button<'a>(cx: impl Into<Ui<'a>>, topic: WhyTopic) -> Html {
    let cx = cx.into();
    html! {
        <button type="button" class="why-ask" data-testid="why-this"
            onclick={on_click(cx, PastMsg::WhyTopic(topic))}>{ cx.t("why-ask") }</button>
    }
}

/// Renders the *Why?* panel in place of the inspector, or returns `None` if it is closed.
pub fn render_panel(cx: ViewContext<'_>) -> Option<Html> {
    let why = cx.state.findings.why.as_ref()?;
    let frame = cx.state.frame.as_deref()?;
    let reasons = match &why.reasons {
        None => html! { <p class="in-note">{ cx.t("why-wait") }</p> },
        Some(reasons) => {
            let standing = describe_topic_status(cx, frame, why, reasons);
            if reasons.is_empty() && standing.is_none() {
                html! { <p class="in-note">{ cx.t("why-nothing") }</p> }
            } else {
                html! {
                    <ol class="why" data-testid="why-reasons">
                        { for reasons.iter().map(|reason| render_reason(cx, frame, reason)) }
                        if let Some(text) = standing { <li><p>{ text }</p></li> }
                    </ol>
                }
            }
        }
    };
    let store = why.store.as_ref().map(|store| store.id.get().to_string());
    Some(html! {
        <aside class="insp card is-why" data-testid="why" data-store={store}
            aria-label={cx.t("why-label")}>
            <header class="cd-head">
                { icon("help") }
                <div>
                    <small>{ cx.t("why-label") }</small><h2>{ format_question(cx, frame, why) }</h2>
                </div>
                { icon_button(cx, "ib sm", "why-close", "x", cx.t("close"),
                    PageMsg::ShowVerdict(None)) }
            </header>
            <div class="in-body">{ reasons }<p class="cd-note">{ cx.t("why-note") }</p></div>
        </aside>
    })
}

/// The last sentence of the *Why?* answer, or `None` if the panel is closed.
pub fn conclusion_text(cx: ViewContext<'_>) -> Option<String> {
    let why = cx.state.findings.why.as_ref();
    let why = why.filter(|_| cx.state.findings.verdict == Some(Verdict::Why))?;
    let (frame, reasons) = (cx.state.frame.as_deref()?, why.reasons.as_ref()?);
    describe_topic_status(cx, frame, why, reasons).or_else(|| {
        let (actor, text, ..) = describe_event(cx, frame, reasons.last()?);
        Some(format!("{actor} {text}"))
    })
}

fn format_question(cx: ViewContext<'_>, frame: &Frame, why: &Why) -> String {
    if let WhyTopic::Operation(id) = why.topic {
        let operation = frame.operations.iter().find(|one| one.id == id);
        let command = operation.map(|one| variants::command_text(&one.command));
        let command = truncate(&command.unwrap_or_default(), 40);
        return cx.tr("why-operation", [("command", command.into())]);
    }
    let region = &frame.region;
    if why.topic == WhyTopic::NoLeader {
        return cx.tr("why-nobody-leads", [("region", region.id.to_string().into())]);
    }
    let Some(store) = &why.store else {
        return cx.t("why-label");
    };
    let key = match (why.topic, store.role) {
        (WhyTopic::Report(..), _) => "why-report",
        (WhyTopic::Cut(_), _) => "why-cut",
        (WhyTopic::Vote(_), _) if store.vote.is_some() => "why-vote",
        (WhyTopic::Vote(_), _) => "why-no-vote",
        (WhyTopic::Entry(_, index), _) if index <= store.commit => "why-committed",
        (WhyTopic::Entry(..), _) => "why-not-committed",
        _ if !is_alive(&store.status) => "why-down",
        _ if store.status == ProcessStatus::Paused => "why-store-paused",
        _ if store.peer.is_none() => "why-no-replica",
        (_, Role::Leader) => "why-leader",
        (_, Role::Candidate | Role::PreCandidate) => "why-candidate",
        (_, Role::Follower) => "why-follower",
    };
    let index = match why.topic {
        WhyTopic::Entry(_, index) => index.to_string(),
        _ => String::new(),
    };
    cx.tr(
        key,
        [
            ("store", store.id.to_string().into()),
            ("term", store.term.get().to_string().into()),
            ("index", index.into()),
            ("region", region.id.to_string().into()),
            ("candidate", store.vote.map(|vote| vote.to_string()).unwrap_or_default().into()),
        ],
    )
}

/// Describes the current status of what the user asked about: whether an entry or operation is
/// committed, or whether a store is a member of the region. Returns `None` for other topics.
fn describe_topic_status(
    cx: ViewContext<'_>,
    frame: &Frame,
    why: &Why,
    reasons: &[TimelineItem],
) -> Option<String> {
    let (store, index) = match why.topic {
        WhyTopic::Role(_) => {
            let store = why.store.as_ref().filter(|store| is_alive(&store.status))?;
            let is_member = frame.region.peer_on(store.id).is_some();
            return match store.peer {
                None if is_member => Some(cx.t("why-replica-comes")),
                None => Some(cx.t("why-no-member")),
                Some(_) if store.term == FIRST_TERM => first_term_note(cx, frame),
                Some(_) => None,
            };
        }
        WhyTopic::Entry(store, index) => (store, index),
        WhyTopic::Operation(id) => match reasons.iter().rev().find_map(find_proposal) {
            Some((store, at)) => match cx.state.is_replacement_committed(store, at) {
                Some(true) => return Some(cx.t("why-replaced")),
                Some(false) => return Some(cx.t("why-overwritten")),
                None => (store, at.index),
            },
            None if is_read_outside_log(frame, id) => return Some(cx.t("why-read-outside-log")),
            None => return Some(cx.t("why-not-taken")),
        },
        _ => return None,
    };
    let story = cx.state.explain_entry(store, index)?;
    Some(explanation::describe_entry(cx, &story))
}

/// Whether operation `id`, which has no log entry, is a read that does not need one.
fn is_read_outside_log(frame: &Frame, id: OperationId) -> bool {
    let operation = frame.operations.iter().find(|one| one.id == id);
    operation.is_some_and(|one| one.command.consistency().is_some())
}

/// Returns a note that explains why a region's first election is not for term 1. Returns `None` if
/// the cluster starts with empty logs, because its terms then start at 1.
fn first_term_note(cx: ViewContext<'_>, frame: &Frame) -> Option<String> {
    let begins_at_one = frame.settings.dialect().empty_log_at_start;
    (!begins_at_one).then(|| cx.t("why-first-term"))
}

/// If `reason` is a proposal, returns the leader that appended it and the entry's log position.
fn find_proposal(reason: &TimelineItem) -> Option<(StoreId, LogPosition)> {
    match reason {
        TimelineItem::Fact(fact) => match fact.fact.body {
            FactBody::Proposed { at, .. } => Some((fact.store, at)),
            _ => None,
        },
        TimelineItem::Act { .. } => None,
    }
}

/// Describes the last log positions that a voter compared before granting its vote. Returns an
/// empty string for other events.
fn describe_log_comparison(cx: ViewContext<'_>, body: &FactBody) -> String {
    match body {
        FactBody::Raft(RaftFact::VoteDecided {
            verdict: VoteVerdict::Granted,
            candidate_last,
            own_last,
            ..
        }) => cx.tr(
            "why-logs",
            [("theirs", candidate_last.to_string().into()), ("own", own_last.to_string().into())],
        ),
        _ => String::new(),
    }
}

/// Returns the actor, the description, the time and the seek target of the event `reason`.
fn describe_event(
    cx: ViewContext<'_>,
    frame: &Frame,
    reason: &TimelineItem,
) -> (String, String, VirtualTime, Goal) {
    match reason {
        TimelineItem::Fact(fact) => (
            fact.store.to_string(),
            format!(
                "{}{}",
                cx.format(&facts::describe(fact, frame, &cx.state.history.feed.peers)),
                describe_log_comparison(cx, &fact.fact.body)
            ),
            fact.at,
            Goal::Event(fact.fact.cause),
        ),
        TimelineItem::Act { at, action, .. } => {
            let text = cx.format(&variants::describe_action(action));
            (cx.actor_name(), text, *at, Goal::Time(*at))
        }
    }
}

fn render_reason(cx: ViewContext<'_>, frame: &Frame, reason: &TimelineItem) -> Html {
    let (actor, text, at, goal) = describe_event(cx, frame, reason);
    html! {
        <li>
            <p><b>{ actor }</b>{ " " }{ text }</p>
            <button type="button" class="why-at" title={cx.t("why-go")}
                onclick={cx.on(PastMsg::GoTo(goal))}>{ format_seconds(at.get()) }</button>
        </li>
    }
}

//! The presenter view: one large sentence, the stage, the timeline and the log, without controls.

use types::{
    frame::Frame,
    raft::{RaftFact, Role, Term, VoteVerdict},
    view::FactBody,
};
use yew::prelude::*;

use crate::{
    i18n::format::join_stores,
    state::feed::{Line, What},
    view::{
        context::{ViewContext, bool_attr},
        dock::{feed, lanes, log},
        lecture, ruler, run_heading, stage, why,
    },
};

/// How many entries of each log fit beside the timeline.
const LOG_COLUMNS: u64 = 8;

/// Renders the presenter view.
pub fn render_presenter_view(cx: ViewContext<'_>) -> Html {
    html! {
        <div class="app presents" data-testid="presenter"
            aria-busy={bool_attr(cx.state.is_opening_run())}>
            { lecture::render_chapters(cx) }
            <header class="pr-head">
                <p data-testid="headline" role="status">{ render_headline(cx) }</p>
                <span class="clock"><b id="clock"></b><span>{ "s" }</span></span>
            </header>
            { ruler::render_bare_key_space(cx) }
            { stage::render_stage(cx) }
            if cx.state.is_log_scenario() {
                <section id="dock" class="pr-dock is-log" aria-label={cx.t("dock-label")}>
                    <header>{ log::render_header(cx, LOG_COLUMNS) }</header>
                    { log::render_matrix(cx, LOG_COLUMNS) }
                </section>
            } else {
                <section id="dock" class="pr-dock" aria-label={cx.t("dock-label")}>
                    { lanes::render_lanes(cx) }
                    { log::render_matrix(cx, LOG_COLUMNS) }
                </section>
            }
        </div>
    }
}

/// The headline: a *Why?* answer, the scenario's main point, or else the latest event.
fn render_headline(cx: ViewContext<'_>) -> Html {
    if let Some(answer) = why::conclusion_text(cx) {
        return answer.into();
    }
    let is_point = cx.state.is_at_scenario_key_moment_or_end();
    let Some(text) = run_heading::scenario_caption(cx).filter(|_| is_point) else {
        return latest_event_text(cx).into();
    };
    let point = text.split_inclusive(['.', '。']).next().unwrap_or_default();
    let more = text[point.len()..].trim().to_owned();
    html! { <>{ point.to_owned() }<small>{ more }</small></> }
}

fn latest_event_text(cx: ViewContext<'_>) -> String {
    let (Some(frame), Some(line)) = (&cx.state.frame, cx.state.headline()) else {
        return stage::describe_leader(cx);
    };
    let Some((actor, what)) = feed::describe_line(cx, frame, line) else {
        return String::new();
    };
    let what = ("what", cx.format(&what).into());
    let What::Fact(fact) = &line.what else {
        return cx.tr("present-action", [("who", actor.into()), what]);
    };
    if let FactBody::Raft(RaftFact::RoleChanged { role: Role::Leader, term, .. }) = &fact.fact.body
        && let Some(voters) = format_voters(cx, frame, &actor, *term)
    {
        return cx.tr(
            "present-leads",
            [
                ("store", actor.into()),
                ("term", term.get().to_string().into()),
                ("voters", voters.into()),
            ],
        );
    }
    cx.tr("present-store", [("store", actor.into()), what])
}

/// Formats the stores that voted for `leader` in `term`, such as "S2 and S3". The leader's own vote
/// is omitted. Returns `None` if the event feed has no such votes.
fn format_voters(cx: ViewContext<'_>, frame: &Frame, leader: &str, term: Term) -> Option<String> {
    let vote = |line: &Line| {
        let What::Fact(fact) = &line.what else {
            return None;
        };
        let FactBody::Raft(RaftFact::VoteDecided {
            candidate,
            term: of,
            verdict: VoteVerdict::Granted,
            pre_vote: false,
            ..
        }) = &fact.fact.body
        else {
            return None;
        };
        let region = frame.regions.iter().find(|one| one.region.id == fact.fact.region)?;
        let chosen = region.region.peer(*candidate)?.store.to_string();
        (*of == term && chosen == leader && fact.store.to_string() != leader).then_some(fact.store)
    };
    let mut voters: Vec<_> = cx.state.history.feed.lines.iter().filter_map(vote).collect();
    voters.sort();
    voters.dedup();
    let last = voters.pop()?.to_string();
    if voters.is_empty() {
        return Some(last);
    }
    let rest = join_stores(&voters, ", ");
    Some(cx.tr("present-list", [("rest", rest.into()), ("last", last.into())]))
}

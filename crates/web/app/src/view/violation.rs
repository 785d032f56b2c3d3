//! The violation panel: what happened, the events that led to it, and the details.

use protocol::Goal;
use types::{
    frame::Frame,
    time::VirtualTime,
    verdict::{TraceStep, Violation},
};
use yew::prelude::*;

use super::{
    button::button,
    context::ViewContext,
    dock::feed::describe_line,
    icons::icon,
    verdict::{render_detail_row, render_panel_layout},
};
use crate::{
    i18n::{Message, format::format_seconds, injected_bugs, verdicts},
    state::feed::{Line, What},
    update::{PastMsg, StoreMsg, TimeMsg},
};

/// Maximum number of trace steps shown.
const MAX_TRACE_STEPS: usize = 60;

/// Renders the violation panel.
pub fn render_panel(cx: ViewContext<'_>, frame: &Frame, violation: &Violation) -> Html {
    let key = verdicts::invariant_key(violation.invariant);
    let at = format_seconds(violation.moment.at.get());
    let caption = cx.tr("verdict-at", [("at", at.into())]);
    let state = cx.state;
    let happened = verdicts::describe_violation(
        violation,
        state.replica_count_at_violation(),
        state.other_leader_in_violation_term(),
    );
    let rule = cx.locale.attribute(key, "rule");
    let rule = rule.map(|rule| cx.tr("verdict-rule", [("rule", rule.into())]));
    let show = PastMsg::GoTo(Goal::Event(violation.moment.event));
    let body = html! {
        <div class="in-body">
            <p class="cd-rule" data-testid="verdict-happened">{ cx.format(&happened) }</p>
            if state.visible_violation().is_none() {
                { button(cx, "btn primary cd-on", "verdict-show", "step", "verdict-show", show) }
            }
            <p class="cd-note">{ rule }</p>
            { render_injected_bug(cx, frame, violation) }
            <h3>{ cx.t("verdict-steps") }</h3>
            { render_causes(cx, frame, violation) }
            if state.past.is_none() {
                <p class="cd-note">{ cx.t("verdict-stopped") }</p>
                if !state.is_running() {
                    { button(cx, "btn primary cd-on", "verdict-go-on", "", "verdict-go-on",
                        TimeMsg::PlayOrPause) }
                }
            }
            { render_details(cx, frame, violation) }
        </div>
    };
    render_panel_layout(cx, "invariant", caption, cx.t(key), body)
}

/// Renders a note that names the injected bug, if the violating store has one.
fn render_injected_bug(cx: ViewContext<'_>, frame: &Frame, violation: &Violation) -> Html {
    let mut stores = frame.stores.iter();
    let store = stores.find(|store| store.id == violation.store);
    let rule = store.and_then(|store| store.rules_in_force.as_ref());
    let Some(rule) = rule else {
        return Html::default();
    };
    let sentence = Message::new("verdict-culprit")
        .with("store", violation.store.to_string())
        .with("rule", injected_bugs::title(rule));
    html! { <p class="in-note bad">{ icon("bolt") }<span>{ cx.format(&sentence) }</span></p> }
}

/// Renders the events that led to the violation, ending with the violation itself.
fn render_causes(cx: ViewContext<'_>, frame: &Frame, violation: &Violation) -> Html {
    let reasons = cx.state.violation_causes();
    let is_last = |line: &Line| match &line.what {
        What::Fact(fact) => fact.store == violation.store && fact.at == violation.moment.at,
        _ => false,
    };
    let last = violation.trace.last();
    let last = last.filter(|_| !reasons.last().is_some_and(|line| is_last(line)));
    let line = |line: &&Line| {
        let (actor, text) = describe_line(cx, frame, line)?;
        let at = line.latest_event_time();
        Some(render_event(cx, actor, &text, at, is_last(line)))
    };
    html! {
        <ol class="cd-steps" data-testid="verdict-steps">
            { for reasons.iter().filter_map(line) }
            if let Some(step) = last {
                { render_event(cx, step.store.to_string(),
                    &verdicts::describe_trace_event(&step.seen, &frame.region),
                    step.moment.at, true) }
            }
        </ol>
    }
}

/// Renders an event. Clicking it seeks to the event's time.
fn render_event(
    cx: ViewContext<'_>,
    actor: String,
    text: &Message,
    at: VirtualTime,
    is_violation: bool,
) -> Html {
    html! {
        <li class={is_violation.then_some("bad")}>
            <b>{ actor }</b>
            <span>{ cx.format(text) }</span>
            <button type="button" class="why-at" title={cx.t("feed-show")}
                onclick={cx.on(PastMsg::GoTo(Goal::Time(at)))}>{ format_seconds(at.get()) }</button>
        </li>
    }
}

/// Renders the checker's full report in a collapsed section: the violation's fields and its trace.
fn render_details(cx: ViewContext<'_>, frame: &Frame, violation: &Violation) -> Html {
    let (letter, number) = (violation.invariant.label_prefix(), violation.invariant.number());
    let steps = &violation.trace[violation.trace.len().saturating_sub(MAX_TRACE_STEPS)..];
    let note = cx.tr(
        "verdict-steps-shown",
        [
            ("shown", steps.len().to_string().into()),
            ("all", violation.trace.len().to_string().into()),
        ],
    );
    html! {
        <details class="cd-all" data-testid="verdict-details">
            <summary>{ icon("chevron") }{ cx.t("verdict-details") }</summary>
            <dl class="kv">
                { render_detail_row("invariant", cx.t("verdict-invariant"),
                    format!("{letter}{number}")) }
                { render_detail_row("store", cx.t("verdict-who"), violation.store.to_string()) }
                { render_detail_row("event", cx.t("field-event"),
                    violation.moment.event.to_string()) }
                { render_detail_row("term", cx.t("field-term"), violation.term.get().to_string()) }
                { render_detail_row("index", cx.t("column-index"), violation.index.to_string()) }
                { render_detail_row("region", cx.t("heading-region"),
                    violation.region.to_string()) }
            </dl>
            <p class="cd-note">{ note }</p>
            <ol class="cd-steps">
                { for steps.iter().map(|one| render_trace_step(cx, frame, one)) }
            </ol>
        </details>
    }
}

fn render_trace_step(cx: ViewContext<'_>, frame: &Frame, step: &TraceStep) -> Html {
    let text = cx.format(&verdicts::describe_trace_event(&step.seen, &frame.region));
    let at = format_seconds(step.moment.at.get());
    html! {
        <li>
            <button type="button" class="cd-who"
                onclick={cx.on(StoreMsg::Select(Some(step.store)))}>
                { step.store.to_string() }
            </button>
            <span>{ text }</span>
            <time title={step.moment.event.to_string()}>{ at }</time>
        </li>
    }
}

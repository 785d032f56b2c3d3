//! Renders the evidence for each step of a failing run: in the run's card, above the timeline, and
//! next to the servers on the stage.

use lab_protocol::view::{Fact, Run, Span, Step};
use types::{id::StoreId, raft::Term};
use yew::prelude::*;

use super::{
    localized_context, render_each,
    run::{seek_button, step_css_classes},
    text_element, translate, translated_element,
};
use crate::{
    i18n::Arg,
    view::context::{ViewContext, term_class},
};

pub(super) fn render_step_evidence(cx: ViewContext<'_>, step: &Step) -> Html {
    let Some(evidence) = &step.evidence else {
        return Html::default();
    };
    let row = |fact: &Fact| {
        html! {
            <div class={fact.is_subject.then_some("is-subject")}>
                { translated_element(cx, "dt", &fact.name) }
                <dd>{ render_spans(cx, &fact.spans) }</dd>
            </div>
        }
    };
    html! {
        <dl class="own-facts" data-testid="own-facts">{ render_each(&evidence.facts, &row) }</dl>
    }
}

fn term_color_class(term: u64) -> &'static str {
    term_class(Term::try_from(term).unwrap_or_default())
}

fn render_spans(cx: ViewContext<'_>, spans: &[Span]) -> Html {
    let entries = |(indexes, term): &(String, u64)| {
        html! {
            <span class={term_color_class(*term)}>
                { indexes.clone() }{ text_element("b", format!("T{term}")) }
            </span>
        }
    };
    render_each(spans, &|span| match span {
        Span::Plain(text) => translated_element(cx, "span", text),
        Span::Strong(text) => translated_element(cx, "strong", text),
        Span::Role(old, new) => {
            html! {
                <span>{ translate(cx, old) + " → " }{ translated_element(cx, "b", new) }</span>
            }
        }
        Span::Field { name, old, value, is_persisted } => html! {
            <code class={is_persisted.then_some("own-saved")}>
                { format!("{name} ") }
                if let Some(old) = old { { old.clone() }{ text_element("span", " → ".to_owned()) } }
                { text_element("b", value.clone()) }
            </code>
        },
        Span::Entries(before, ranges) => html! {
            <span class="own-runs">
                { before.as_ref().map(|before| translated_element(cx, "span", before)) }
                { render_each(ranges, &entries) }
            </span>
        },
    })
}

/// Returns the run shown on the stage and its numbered steps, omitting steps without evidence.
fn shown_run_and_steps(cx: ViewContext<'_>) -> Option<(&Run, Vec<(usize, &Step)>)> {
    let run = cx.state.lab.run().filter(|run| run.now_us.is_some())?;
    let steps = (1..).zip(&run.card.steps);
    let steps = steps.filter(|(_, step)| step.evidence.is_some());
    Some((run, steps.collect()))
}

/// Renders the evidence for each step side by side, above the timeline.
pub(super) fn render_step_details(cx: ViewContext<'_>) -> Option<Html> {
    let (run, steps) = shown_run_and_steps(cx).filter(|(_, steps)| !steps.is_empty())?;
    let close_up = |&(number, step): &(usize, &Step)| {
        let (server, evidence) = (step.server?, step.evidence.as_ref()?);
        let is_now = step.us == run.now_us;
        let head = html! {
            <>
                { text_element("i", number.to_string()) }{ text_element("b", format!("S{server}")) }
                if let Some((term, role)) = &evidence.role {
                    <span>{ role.as_ref().map(|role| translate(cx, role)) }</span>
                    <span class={classes!("own-term", term_color_class(*term))}>
                        { cx.tr("fact-term", [("term", Arg::Number(*term))]) }
                    </span>
                }
            </>
        };
        Some(html! {
            <li class={step_css_classes(step, is_now.then_some("is-now"))}>
                { seek_button(cx, (None, Some("own-close-up")), step, is_now, head) }
                { render_step_evidence(cx, step) }
            </li>
        })
    };
    Some(html! {
        <section aria-label={cx.t("facts-label")}>
            <ol class="own-close-ups">
                { render_each(&steps, &|one| close_up(one).unwrap_or_default()) }
            </ol>
        </section>
    })
}

/// Renders the notes on a server's card. One note lists persisted values that differ from those in
/// memory. When the playhead is at a step of the run, further notes list this server's steps.
#[must_use]
pub fn render_store_notes(cx: ViewContext<'_>, store: StoreId) -> Option<Html> {
    let cx = localized_context(cx)?;
    let (run, mut steps) = shown_run_and_steps(cx)?;
    let is_here = |server: u32| u64::from(server) == store.get();
    let is_at_step = steps.iter().any(|(_, step)| step.us == run.now_us);
    steps.retain(|(_, step)| is_at_step && step.server.is_some_and(is_here));
    let unsaved = run.unsaved.iter().find(|(server, _)| is_here(*server));
    let note = |&(number, step): &(usize, &Step)| {
        let label = step.evidence.as_ref().and_then(|it| it.label.as_ref());
        let mut class = step_css_classes(step, (step.us == run.now_us).then_some("is-now"));
        class.push("own-label");
        html! {
            <span {class}>
                { text_element("i", number.to_string()) }
                { label.map(|label| translated_element(cx, "span", label)) }
            </span>
        }
    };
    (unsaved.is_some() || !steps.is_empty()).then(|| {
        html! {
            <span class="p-own">
                if let Some((_, values)) = unsaved {
                    <span class="own-label" data-testid="own-saved">
                        { cx.t("fact-saved") }{ render_spans(cx, values) }
                    </span>
                }
                { render_each(&steps, &note) }
            </span>
        }
    })
}

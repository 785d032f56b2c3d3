//! The state of a server that proves what happened in a step.

use lab_protocol::view::{Fact, Span};
use ui::hooks::use_translation;
use yew::prelude::*;

/// The design tokens define the classes `term-0` to `term-5`.
const TERM_COLORS: u64 = 6;

#[derive(Properties, PartialEq)]
pub(super) struct StepEvidenceProps {
    pub(super) facts: Vec<Fact>,
}

#[component]
pub(super) fn StepEvidence(props: &StepEvidenceProps) -> Html {
    let t = use_translation();
    html! {
        <dl class="evidence" data-testid="lab-facts">
            for fact in &props.facts {
                <div class={classes!(
                    "evidence__fact",
                    fact.is_subject.then_some("evidence__fact--subject"),
                )}>
                    <dt>{ t.format_arg(&fact.name) }</dt>
                    <dd class="evidence__values"><Values spans={fact.spans.clone()} /></dd>
                </div>
            }
        </dl>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct ValuesProps {
    pub(super) spans: Vec<Span>,
}

#[component]
pub(super) fn Values(props: &ValuesProps) -> Html {
    let t = use_translation();
    let values = props.spans.iter().map(|span| match span {
        Span::Plain(text) => html! { <span>{ t.format_arg(text) }</span> },
        Span::Strong(text) => html! { <b>{ t.format_arg(text) }</b> },
        Span::Role(old, new) => html! {
            <span>{ t.format_arg(old) }{ " → " }<b>{ t.format_arg(new) }</b></span>
        },
        Span::Field { name, old, value, is_persisted } => html! {
            <code class={is_persisted.then_some("evidence__persisted")}>
                { name }{ " " }
                if let Some(old) = old {
                    { old }{ " → " }
                }
                <b>{ value }</b>
            </code>
        },
        Span::Entries(before, ranges) => html! {
            <span class="evidence__entries">
                { before.as_ref().map(|text| t.format_arg(text)) }
                for (indexes, term) in ranges {
                    <span class={term_chip(*term)}>
                        { indexes }{ " " }<b>{ format!("T{term}") }</b>
                    </span>
                }
            </span>
        },
    });
    values.collect()
}

fn term_chip(term: u64) -> Classes {
    classes!("evidence__term", format!("term-{}", term % TERM_COLORS))
}

//! The state of a server that proves what happened in a step.

use i18n::{Arg, key, message};
use lab_protocol::view::{Evidence, Span};
use types::raft::Term;
use yew::prelude::*;

use crate::{features::term_class, hooks::use_translation};

#[derive(Properties, PartialEq)]
pub(super) struct StepEvidenceProps {
    pub(super) evidence: Evidence,
}

#[function_component]
pub(super) fn StepEvidence(props: &StepEvidenceProps) -> Html {
    let t = use_translation();
    let Evidence { role, facts } = &props.evidence;
    html! {
        <>
            if let Some((term, role)) = role {
                <p class="evidence__values">
                    <span class={term_chip(*term)}>
                        { t.t(message!("fact-term", term = Arg::Number(*term))) }
                    </span>
                    <span>{ role.as_ref().map(|role| t.format_arg(role)) }</span>
                </p>
            }
            <dl class="evidence" data-testid="lab-facts">
                for fact in facts {
                    <div class={classes!(
                        "evidence__fact",
                        fact.is_subject.then_some("evidence__fact--subject"),
                    )}>
                        <dt>{ t.format_arg(&fact.name) }</dt>
                        <dd class="evidence__values"><Values spans={fact.spans.clone()} /></dd>
                    </div>
                }
            </dl>
        </>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct UnsavedStateProps {
    pub(super) servers: Vec<(u32, Vec<Span>)>,
}

/// The persisted values that differ from those in memory.
#[function_component]
pub(super) fn UnsavedState(props: &UnsavedStateProps) -> Html {
    let t = use_translation();
    html! {
        <ul>
            for (server, spans) in &props.servers {
                <li class="evidence__values" data-testid="lab-saved">
                    <b>{ format!("S{server}") }</b>{ t.t(key!("fact-saved")) }
                    <Values spans={spans.clone()} />
                </li>
            }
        </ul>
    }
}

#[derive(Properties, PartialEq)]
struct ValuesProps {
    spans: Vec<Span>,
}

#[function_component]
fn Values(props: &ValuesProps) -> Html {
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
    classes!("evidence__term", term_class(Term::try_from(term).unwrap_or_default()))
}

//! The numbered events of a report. The selected one shows its details.

use i18n::format::format_seconds;
use lab_protocol::report::ReportEvent;
use ui::hooks::use_translation;
use yew::prelude::*;

use super::evidence::StepEvidence;
use crate::source::SourceExcerpt;

#[derive(Properties, PartialEq)]
pub(super) struct EventListProps {
    pub(super) events: Vec<ReportEvent>,
    pub(super) selected: usize,
    pub(super) onselect: Callback<usize>,
}

#[component]
pub(super) fn EventList(props: &EventListProps) -> Html {
    let t = use_translation();
    let rows = props.events.iter().enumerate().map(|(index, event)| {
        let is_selected = index == props.selected;
        let class = classes!(
            "steps__step",
            event.is_proof.then_some("steps__step--proof"),
            is_selected.then_some("steps__step--selected"),
        );
        html! {
            <li {class}>
                <button type="button" class="steps__header" data-testid="lab-event"
                    aria-current={is_selected.then_some("true")}
                    onclick={props.onselect.reform(move |_| index)}>
                    <b>{ t.format_arg(&event.title) }</b>
                    <code>{ event.quote.as_ref().and_then(|quote| quote.location.clone()) }</code>
                    <time>{ format_seconds(event.us) }</time>
                </button>
            </li>
        }
    });
    html! {
        <>
            <ol class="steps steps--selectable">{ for rows }</ol>
            if let Some(event) = props.events.get(props.selected) {
                <div class="report__event" data-testid="lab-selected">
                    if let Some(quote) = &event.quote {
                        <SourceExcerpt quote={quote.clone()} />
                    }
                    if !event.facts.is_empty() {
                        <StepEvidence facts={event.facts.clone()} />
                    }
                </div>
            }
        </>
    }
}

//! The collapsible sections of the *Store* tab.

use app_logic::features::inspector::{InspectorMsg, Section, unavailable_reason};
use ui::Icon;
use yew::prelude::*;

use crate::hooks::{use_dispatch, use_selector, use_translation};

#[derive(Debug, Properties, PartialEq)]
pub(super) struct CollapsibleProps {
    pub section: Section,
    /// Mounted only while the section is open.
    pub children: Html,
}

#[component]
pub(super) fn Collapsible(props: &CollapsibleProps) -> Html {
    let t = use_translation();
    let dispatch = use_dispatch();
    let section = props.section;
    let is_open = *use_selector(move |page| page.inspector.is_open(section));
    html! {
        <section class="inspector__section">
            <h3>
                <button type="button" class="inspector__toggle" aria-expanded={is_open.to_string()}
                    data-testid={format!("section-{}", section.name())}
                    onclick={dispatch.on(InspectorMsg::ToggleSection(section))}>
                    { t.t(section.label()) }
                    <Icon name="chevron" />
                </button>
            </h3>
            if is_open {
                <div class="inspector__section-content">{ props.children.clone() }</div>
            }
        </section>
    }
}

/// Says why a section has nothing to show.
#[component]
pub(super) fn Unavailable() -> Html {
    let t = use_translation();
    let reason = use_selector(unavailable_reason);
    html! { <p class="muted">{ t.translate(&reason) }</p> }
}

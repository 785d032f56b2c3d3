//! Explains the term or log entry that the user points at. An element opts in with the attribute
//! `data-about`, which [`Term`] sets.

mod citations;
mod tooltip;

use i18n::Key;
use yew::prelude::*;

pub use self::{citations::Citations, tooltip::GlossaryTooltip};
use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub struct TermProps {
    /// The key of the term's message.
    pub name: Key,
    /// The text to show instead of that message.
    #[prop_or_default]
    pub children: Children,
}

/// A term of the glossary. It is not a tab stop: the search has the same explanations.
#[component]
pub fn Term(props: &TermProps) -> Html {
    let t = use_translation();
    html! {
        <span class="glossary-term" data-about={props.name.as_str()}>
            if props.children.is_empty() {
                { t.t(props.name) }
            } else {
                { props.children.clone() }
            }
        </span>
    }
}

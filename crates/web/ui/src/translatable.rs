//! Prose that a browser's translator may rewrite.

use yew::prelude::*;

use crate::hooks::use_translation;

#[derive(Properties, PartialEq)]
pub struct TranslatableProps {
    /// Must change whenever a text in `children` does.
    pub version: AttrValue,
    pub children: Html,
}

/// A translator replaces text nodes, which Yew then cannot update. This component therefore
/// replaces all of its elements instead, and all other text must be inside `translate="no"`. That
/// attribute cannot be on an ancestor, because some translators skip its whole subtree.
#[component]
pub fn Translatable(props: &TranslatableProps) -> Html {
    let t = use_translation();
    html! {
        <div key={format!("{} {}", t.lang.tag(), props.version)} class="contents" translate="yes">
            { props.children.clone() }
        </div>
    }
}

//! The glossary.

use yew::prelude::*;

#[function_component]
pub fn GlossaryTooltip() -> Html {
    Html::default()
}

//! The checks.

use yew::prelude::*;

#[function_component]
pub fn CheckStatus() -> Html {
    Html::default()
}

#[function_component]
pub fn ChecksPanel() -> Html {
    Html::default()
}

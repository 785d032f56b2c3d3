//! A run with an injected bug beside the same run without it.

use yew::prelude::*;

#[function_component]
pub fn Comparison() -> Html {
    Html::default()
}

//! The bugs.

use yew::prelude::*;

#[function_component]
pub fn Comparison() -> Html {
    Html::default()
}

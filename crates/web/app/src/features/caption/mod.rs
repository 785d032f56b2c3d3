//! The caption.

use yew::prelude::*;

#[function_component]
pub fn Caption() -> Html {
    Html::default()
}

//! The client.

use yew::prelude::*;

#[function_component]
pub fn ClientDialogs() -> Html {
    Html::default()
}

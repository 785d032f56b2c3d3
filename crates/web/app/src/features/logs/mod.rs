//! The logs.

use yew::prelude::*;

#[function_component]
pub fn Logs() -> Html {
    Html::default()
}

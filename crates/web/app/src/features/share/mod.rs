//! The share.

use yew::prelude::*;

#[function_component]
pub fn ShareDialog() -> Html {
    Html::default()
}

//! The guide.

use yew::prelude::*;

#[function_component]
pub fn Guide() -> Html {
    Html::default()
}

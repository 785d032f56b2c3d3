//! The search.

use yew::prelude::*;

#[function_component]
pub fn SearchDialog() -> Html {
    Html::default()
}

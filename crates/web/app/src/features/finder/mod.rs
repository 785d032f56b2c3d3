//! The finder.

use yew::prelude::*;

#[function_component]
pub fn FinderDialog() -> Html {
    Html::default()
}
